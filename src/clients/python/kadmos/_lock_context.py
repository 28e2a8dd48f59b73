"""The ways to run code under a lock: `with`, `async with`, and as a decorator."""

from __future__ import annotations

import inspect
import sys
import threading
from collections.abc import AsyncGenerator, Callable, Generator
from concurrent.futures import Future
from contextlib import AbstractAsyncContextManager, AbstractContextManager
from functools import partial, wraps
from types import FrameType
from typing import Any, TypeVar, cast

from ._errors import invalid
from ._holder import Holder, current_owner, running_loop
from ._lock import Lock

T = TypeVar("T")
F = TypeVar("F", bound=Callable[..., Any])


class LockContext:
    """Acquires the lock anew for each block or call. Threads and tasks can share it."""

    def __init__(self, new_holder: Callable[[], Holder]) -> None:
        self._new_holder = new_holder
        self._holders: list[Holder] = []  # more than one only if a block continues after its lock was lost

    def __enter__(self) -> Lock:
        holder = self._new_holder()
        try:
            holder.begin(sys._getframe(1), blocks_thread=True)
            lock = holder.acquire()
        except BaseException:
            holder.end()
            raise
        self._holders.append(holder)
        return lock

    def __exit__(self, kind: type[BaseException] | None, *error: object) -> None:
        self._leave(sys._getframe(1)).release(has_failed=kind is not None)

    async def __aenter__(self) -> Lock:
        from asyncio import wrap_future

        holder, acquired = self._new_holder(), None
        try:
            holder.begin(sys._getframe(1), blocks_thread=False)
            acquired = _in_thread(holder.acquire, is_release=False)
            lock = await wrap_future(acquired)
        except BaseException:
            holder.end()
            if acquired:
                holder.acquisition.cancellation.cancel()
                _in_thread(partial(_release_if_granted, holder, acquired), is_release=True)
            raise
        self._holders.append(holder)
        return lock

    async def __aexit__(self, kind: type[BaseException] | None, *error: object) -> None:
        from asyncio import wrap_future

        holder = self._leave(sys._getframe(1))
        await wrap_future(_in_thread(partial(holder.release, has_failed=kind is not None), is_release=True))

    def _leave(self, caller: FrameType) -> Holder:
        """A block can end in another function or thread than it began. It is then taken to be the oldest one."""
        owner = current_owner()
        holder = max(list(self._holders), key=lambda each: (each.caller is caller, each.owner == owner))
        self._holders.remove(holder)
        holder.end()
        return holder

    def __call__(self, function: F) -> F:
        """Holds the lock while the body of a function, a coroutine or a generator runs."""
        protect = _protector_of(function) or _protector_of(type(function).__call__) or _protect_function
        return cast(F, wraps(function)(protect(partial(LockContext, self._new_holder), function)))


Locked = Callable[[], LockContext]
Function = Callable[..., Any]


def _in_thread(work: Callable[[], T], *, is_release: bool) -> Future[T]:
    """Avoids the executor of the event loop, whose threads the waiting tasks would all occupy."""
    result: Future[T] = Future()
    result.set_running_or_notify_cancel()

    def run() -> None:
        try:
            result.set_result(work())
        except BaseException as error:
            result.set_exception(error)

    try:
        threading.Thread(target=run, name="kadmos-lock", daemon=not is_release).start()
    except RuntimeError:  # no thread is left
        if not is_release:
            raise
        run()
    return result


def _release_if_granted(holder: Holder, acquired: Future[Lock]) -> None:
    if acquired.exception() is None:
        holder.release(has_failed=True)


def _protector_of(function: Function) -> Callable[[Locked, Function], Function] | None:
    """Returns None unless the body of the function runs after its call has returned."""
    if inspect.iscoroutinefunction(function):
        return _protect_coroutine
    if inspect.isasyncgenfunction(function):
        return _protect_async_generator
    return _protect_generator if inspect.isgeneratorfunction(function) else None


def _protect_function(locked: Locked, function: Function) -> Function:
    """Another decorator may hide a coroutine or a generator. Only the result shows whether that has run it."""
    hidden = _protector_of(inspect.unwrap(function))

    def protected(*arguments: Any, **options: Any) -> Any:
        if hidden is _protect_coroutine and running_loop():
            return _protect_coroutine(locked, function)(*arguments, **options)
        with locked():
            result = function(*arguments, **options)
        if inspect.iscoroutine(result):
            return _protect_coroutine(locked, lambda: result)()
        if inspect.isasyncgen(result):
            return _protect_async_generator(locked, lambda: result)()
        if hidden and inspect.isgenerator(result):
            return _protect_generator(locked, lambda: result)()
        is_manager = isinstance(result, (AbstractContextManager, AbstractAsyncContextManager))
        if hidden and (inspect.isawaitable(result) if hidden is _protect_coroutine else is_manager):
            raise invalid(f"{function!r} would run without the lock; put the lock below its other decorators")
        return result

    return protected


def _protect_coroutine(locked: Locked, function: Function) -> Function:
    async def protected(*arguments: Any, **options: Any) -> Any:
        async with locked():
            return await function(*arguments, **options)

    return protected


def _protect_generator(locked: Locked, function: Function) -> Function:
    def protected(*arguments: Any, **options: Any) -> Generator[Any, Any, Any]:
        with locked():
            return (yield from function(*arguments, **options))

    return protected


def _protect_async_generator(locked: Locked, function: Function) -> Function:
    """Passes on values and exceptions like `yield from`, which an asynchronous generator cannot use."""

    async def protected(*arguments: Any, **options: Any) -> AsyncGenerator[Any, Any]:
        async with locked():
            items = function(*arguments, **options)
            step = items.asend(None)
            while True:
                try:
                    item = await step
                except StopAsyncIteration:
                    return
                try:
                    step = items.asend((yield item))
                except GeneratorExit:
                    await items.aclose()
                    raise
                except BaseException as error:
                    step = items.athrow(error)

    return protected
