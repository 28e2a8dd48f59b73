"""Uses the client in the ways that only Python has. Process pools import this module again."""

import asyncio
import contextlib
import functools
import gc
import multiprocessing
import signal
import threading
import time
import unittest
import unittest.mock
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor

import kadmos

db = kadmos.Client(retry_for=300)
TTL = 3600


def passed_on(function):
    return functools.wraps(function)(lambda *arguments: function(*arguments))


@db.lock("python/pool-lock", TTL)
def count_in_worker(_):
    db.put("python/count", str(int(db.get("python/count").text) + 1))


def await_end_of_threads(name):
    for thread in threading.enumerate():
        if thread.name == name:
            thread.join()


class Locks(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        self.key = "python/" + self.id()
        self.lock = db.lock(self.key, TTL)

    def tearDown(self):
        self.assertFalse(self.is_locked())

    def is_locked(self):
        return db.get(self.key) is not None

    async def test_a_decorator_protects_every_kind_of_function(self):
        async def coroutine(*_):
            await asyncio.sleep(0)
            return self.is_locked()

        def generator():
            yield self.is_locked()

        async def async_generator():
            yield self.is_locked()

        self.assertTrue(await self.lock(coroutine)())
        self.assertTrue(self.lock(self.is_locked)())
        self.assertTrue(await self.lock(type("Job", (), {"__call__": coroutine})())())
        for wrap in (lambda function: function, passed_on, functools.partial):
            protected = self.lock(wrap(coroutine))
            self.assertEqual(await asyncio.gather(protected(), protected()), [True, True])
            self.assertEqual(list(self.lock(wrap(generator))()), [True])
            self.assertEqual([item async for item in self.lock(wrap(async_generator))()], [True])
        with self.assertRaises(KeyError):
            async with contextlib.asynccontextmanager(self.lock(async_generator))() as was_locked:
                self.assertTrue(was_locked)
                raise KeyError
        with self.assertRaisesRegex(kadmos.KadmosError, "without the lock"):
            self.lock(contextlib.contextmanager(generator))()

    async def test_tasks_take_turns_without_the_executor_of_the_loop(self):
        asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(1))
        fences = []

        async def work():
            async with self.lock as held:
                fences.append(held.fence)
                await asyncio.to_thread(db.transact, [kadmos.Put("python/page", "1")], guard=held)
                fences.append(held.fence)

        await asyncio.gather(*(work() for _ in range(4)))
        self.assertEqual(fences, sorted(fences))
        self.assertEqual(len(set(fences)), 4)

    async def test_a_cancelled_task_leaves_no_lock(self):
        has_entered = asyncio.Event()

        @self.lock
        async def work():
            has_entered.set()
            await asyncio.sleep(TTL)

        holder = asyncio.create_task(work())
        await has_entered.wait()
        threads = set(threading.enumerate())
        with self.assertRaises(asyncio.TimeoutError):
            await asyncio.wait_for(work(), 1)
        for thread in set(threading.enumerate()) - threads:
            thread.join()
        holder.cancel()
        await asyncio.wait([holder])
        while self.is_locked():  # a slow node may have granted the cancelled request
            await asyncio.sleep(0.1)

    async def test_a_deadlock_is_an_error(self):
        async def block_the_loop():
            with db.lock(self.key, TTL):
                self.fail("entered")

        with self.lock:
            with self.assertRaisesRegex(kadmos.KadmosError, "async with"):
                await asyncio.create_task(block_the_loop())
            with self.assertRaisesRegex(kadmos.KadmosError, "not reentrant"):
                async with self.lock:
                    self.fail("entered")
            with self.assertRaises(TimeoutError), db.lock(self.key, TTL, wait=0):
                self.fail("entered")

    def test_nesting_is_an_error(self):
        with self.lock:
            with self.assertRaisesRegex(kadmos.KadmosError, "not reentrant"), self.lock:
                self.fail("entered")

    def test_a_caller_waits_for_a_lock_that_it_has_handed_to_a_thread(self):
        with contextlib.ExitStack() as stack:
            first = stack.enter_context(db.lock(self.key, TTL))
            threading.Timer(0.2, stack.pop_all().close).start()
        with self.lock as second:
            self.assertGreater(second.fence, first.fence)

    async def test_a_task_waits_for_a_lock_that_it_has_handed_on(self):
        self.test_a_caller_waits_for_a_lock_that_it_has_handed_to_a_thread()
        stack = contextlib.AsyncExitStack()
        await stack.enter_async_context(db.lock(self.key, TTL))
        worker = asyncio.create_task(stack.aclose())
        async with self.lock:
            await worker

    def test_a_function_may_return_a_listing_for_another_holder(self):
        db.put("python/jobs/1", "")
        handle = self.lock(lambda key: key)
        self.assertEqual(list(map(handle, self.lock(db.keys)("python/jobs/"))), ["python/jobs/1"])

    def test_a_block_that_has_lost_a_shared_lock_does_not_release_its_successor(self):
        def block():
            with self.lock as held:
                yield held

        first, second = block(), block()
        lost = next(first)
        db.delete(self.key)
        self.assertRaises(kadmos.KadmosError, db.transact, [kadmos.Put("python/page", "1")], guard=lost)
        next(second)
        self.assertRaisesRegex(kadmos.KadmosError, "was lost", list, first)
        self.assertTrue(self.is_locked())
        list(second)

    async def test_a_release_needs_no_thread(self):
        with contextlib.ExitStack() as stack:
            async with self.lock:
                stack.enter_context(unittest.mock.patch("threading.Thread.start", side_effect=RuntimeError))

    def test_a_pool_thread_waits_for_a_block_that_it_has_entered_for_another_caller(self):
        other = db.lock(self.key, TTL)
        with ThreadPoolExecutor(1) as pool:
            first = pool.submit(self.lock.__enter__).result()
            second = pool.submit(other.__enter__)
            time.sleep(0.2)
            self.lock.__exit__(None, None, None)
            self.assertGreater(second.result().fence, first.fence)
        other.__exit__(None, None, None)


class Processes(unittest.TestCase):
    def test_workers_use_the_client_of_the_module_or_a_copy(self):
        for method in ("fork", "spawn"):
            db.put("python/count", "0")
            with ProcessPoolExecutor(2, multiprocessing.get_context(method)) as pool:
                list(pool.map(count_in_worker, range(4)))
                self.assertEqual(pool.submit(db.get, "python/count").result().text, "4")
                self.assertEqual(pool.submit(db.put, "python/count", "", if_absent=True).exception().status, 412)

    def test_parent_and_child_both_continue_a_mirror(self):
        def await_change():
            next(state for state in states if "python/forked/k" in state)

        states = db.mirror("python/forked/")
        next(states)
        child = multiprocessing.get_context("fork").Process(target=await_change)
        child.start()
        db.put("python/forked/k", "v")
        await_change()
        child.join()
        self.assertEqual(child.exitcode, 0)

    def test_a_mirror_ends_with_its_loop_or_in_a_signal_handler(self):
        for _ in db.mirror("python/none/"):
            break
        gc.collect()
        await_end_of_threads("kadmos-mirror")
        states = db.mirror("python/none/")
        signal.signal(signal.SIGALRM, lambda *_: states.close())
        next(states)
        signal.setitimer(signal.ITIMER_REAL, 0.2)
        self.assertEqual(list(states), [])
        await_end_of_threads("kadmos-mirror")


if __name__ == "__main__":
    unittest.main()
