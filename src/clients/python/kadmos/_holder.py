"""One use of a lock, from the wait to the release."""

from __future__ import annotations

import inspect
import math
import sys
import threading
from collections.abc import Iterator
from contextvars import ContextVar
from itertools import takewhile
from types import FrameType

from ._acquisition import LAST_REQUEST, Acquisition
from ._cluster import Cluster
from ._errors import LOG, KadmosError, invalid
from ._lock import Lock
from ._process import PerProcess

_active: PerProcess[set[Holder]] = PerProcess(set)
_enclosing: ContextVar[tuple[Holder, ...]] = ContextVar("kadmos-holders", default=())


class Holder:
    """Is created and ended by the thread or task that uses the lock. Any thread can acquire and release for it."""

    def __init__(self, cluster: Cluster, key: str, ttl: float, wait: float | None, value: str | None) -> None:
        if ttl is None or (wait is not None and not wait >= 0):
            raise invalid("a lock must have a ttl, and wait must not be negative")
        self.acquisition = Acquisition(cluster, key, ttl, math.inf if wait is None else wait, value)
        self.owner = current_owner()
        self.caller: FrameType | None = None
        self._key = key
        self._urls = {node.url for node in cluster.nodes}
        self._has_value = value is not None
        self._loop = running_loop()
        self._frame: FrameType | None = None
        self._lock: Lock | None = None

    def begin(self, caller: FrameType, *, blocks_thread: bool) -> None:
        """Raises if the wait could never end. A wait with a limit ends with a 423 instead."""
        active = _active.get()
        enclosing = [other for other in _enclosing.get() if other in active]
        if self.acquisition.end.remaining() == math.inf:
            # The thread alone proves nothing: a pool may enter a block on one thread, and leave it on another.
            if any(self._waits_for(other) and other._frame in list(_stack(caller)) for other in enclosing):
                raise invalid(f"deadlock: the caller already holds the lock {self._key}, which is not reentrant")
            blocked = [other for other in list(active) if blocks_thread and self._loop and other._loop is self._loop]
            if any(self._waits_for(other) for other in blocked):
                raise invalid(f"deadlock: another task of this event loop uses the lock {self._key}; use `async with`")
        self.caller = caller
        self._frame = next((frame for frame in _stack(caller) if not _enters_for_its_caller(frame)), None)
        helpers = {frame.f_code.co_name for frame in takewhile(_enters_for_its_caller, _stack(caller))}
        if helpers & {"enter_context", "enter_async_context"}:  # an ExitStack can be handed to another thread or task
            self._frame, self._loop = None, None if blocks_thread else self._loop
        _enclosing.set((*enclosing, self))
        active.add(self)

    def end(self) -> None:
        _active.get().discard(self)
        self._frame = self._loop = self.owner = self.caller = None

    def _waits_for(self, other: Holder) -> bool:
        is_same = other._key == self._key and not other._urls.isdisjoint(self._urls)
        return is_same and (other._lock is None or other._lock.is_held())

    def acquire(self) -> Lock:
        acquisition = self.acquisition
        try:
            self._lock = Lock(acquisition.cluster, self._key, acquisition.ttl, acquisition.run(), self._has_value)
            threading.Thread(target=self._lock._renew_until_end, name="kadmos-lock", daemon=True).start()
        except BaseException as cause:  # also KeyboardInterrupt, which may come between a grant and its response
            if self._lock:
                self.release(has_failed=True)
            else:
                acquisition.abandon(cause)
            raise
        return self._lock

    def release(self, *, has_failed: bool) -> None:
        """Raises if the lock was lost or is left to expire, unless that would hide the failure of the work."""
        try:
            if self._lock:
                self._lock._release(LAST_REQUEST if has_failed else math.inf)
        except KadmosError as error:
            if not has_failed:
                raise
            LOG.warning("The lock %s was not released: %s", self._key, error)


def current_owner() -> object:
    """The running task, or else the thread."""
    return (running_loop() and sys.modules["asyncio"].current_task()) or threading.get_ident()


def running_loop() -> object:
    """Does not import asyncio, which would slow down the start of every program."""
    try:
        return sys.modules["asyncio"].get_running_loop()
    except (KeyError, AttributeError, RuntimeError):  # it is not imported, is being imported, or runs no loop
        return None


def _stack(frame: FrameType | None) -> Iterator[FrameType]:
    while frame:
        yield frame
        frame = frame.f_back


def _enters_for_its_caller(frame: FrameType) -> bool:
    """A generator or another context manager leaves the stack, although its caller still holds the lock."""
    modules = {each.f_globals.get("__name__") for each in (frame, frame.f_back) if each}
    is_manager = "contextlib" in modules or frame.f_code.co_name in ("__enter__", "__aenter__")
    return is_manager or bool(frame.f_code.co_flags & inspect.CO_GENERATOR)
