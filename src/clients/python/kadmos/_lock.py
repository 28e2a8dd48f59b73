"""A lock that a thread renews."""

from __future__ import annotations

import math
import os
import threading
import uuid
from collections.abc import Iterator
from contextlib import contextmanager

from ._cluster import Cluster, Request
from ._connections import Response
from ._deadline import Deadline
from ._errors import LOCK_LOST, LOG, KadmosError, TimedOutError, failure, invalid
from ._values import duration, key_path

LONG_POLL = 5
"""A request that timed out may acquire the lock later, so a waiting client repeats it this often."""
LAST_REQUEST = 3
"""The seconds for a request that is sent although the caller's time is over."""
MAX_LATE_GRANTS = 10
CHECK_INTERVAL = 0.25


class Lock:
    """One acquisition of a lock. Thread-safe.

    The TTL counts from before the last request that was confirmed. The lock is lost when two thirds have passed, which
    leaves the holder a third to stop. A lost lock is never held again, even if a late renewal succeeds.
    """

    def __init__(self, cluster: Cluster, key: str, ttl: float, grant: Response) -> None:
        self.key = key
        self.fence = int(grant.headers["Kadmos-Fence"])
        self.lease: str = grant.headers["Kadmos-Lease"]
        self._cluster = cluster
        self._ttl = ttl
        self._confirmed_at = grant.requested_at
        self._loss: str | None = None
        self._released = threading.Event()
        self._process = os.getpid()
        self._state = threading.RLock()

    def is_held(self) -> bool:
        """Whether the lock is neither lost nor released. It reads the clock, so it is also right after a pause."""
        with self._state:
            if self._after(2).has_passed():
                self._lose("no renewal was confirmed within two thirds of its TTL")
            return self._loss is None and not self._released.is_set()

    def _after(self, thirds: int) -> Deadline:
        return self._confirmed_at.plus(self._ttl * thirds / 3)

    def _lose(self, reason: str) -> None:
        with self._state:
            if self._loss is None and not self._released.is_set():
                self._loss = f"the lock {self.key} was lost, because {reason}"

    def _send(self, path: str, deadline: Deadline) -> Response:
        """Leaves a silent node after a tenth of the TTL, so that a renewal can try three nodes."""
        request = Request("POST", path, proof="Kadmos-Replicas", deadline=deadline, timeout=_patience(self._ttl / 10))
        request.missing_feature = lambda response: "leases" if response.status == 400 else None
        return self._cluster.send(request)

    def _renew_until_end(self) -> None:
        while not self._released.wait(min(self._after(1).remaining(), CHECK_INTERVAL)) and self.is_held():
            if self._after(1).has_passed():
                self._renew()
        if self._loss:
            LOG.warning("%s", self._loss)

    def _renew(self) -> None:
        try:
            renewal = self._send(key_path(self.key, renew=self.lease, ttl=duration(self._ttl)), self._after(2))
        except KadmosError as error:  # any but a lost lock may pass, such as a token that is about to be replaced
            if error.type == LOCK_LOST or self._after(2).has_passed():
                self._lose(f"it could not be renewed: {error}")
            self._released.wait(CHECK_INTERVAL)
            return
        with self._state:
            if self.is_held():
                self._confirmed_at = renewal.requested_at

    def _release(self, limit: float) -> None:
        """Raises if the lock was lost, or is left to expire."""
        if os.getpid() != self._process:
            return  # a forked child leaves the `with` block too, but the lock is its parent's
        was_held = self.is_held()
        self._released.set()
        seconds = min(max(self._after(3).remaining(), LAST_REQUEST), limit)
        try:
            self._send(key_path(self.key, unlock=self.lease), Deadline.after(seconds))
        except KadmosError:
            if was_held:
                raise
        if self._loss:
            raise failure(self._loss, LOCK_LOST)


@contextmanager
def hold(cluster: Cluster, key: str, ttl: float, wait: float | None) -> Iterator[Lock]:
    if ttl is None or (wait is not None and not wait >= 0):
        raise invalid("a lock must have a ttl, and wait must not be negative")
    path, holder = key_path(key, lease="", ttl=duration(ttl)), uuid.uuid4().hex.encode()
    lock = None
    try:
        lock = Lock(cluster, key, ttl, _acquire(cluster, key, path, holder, ttl, math.inf if wait is None else wait))
        threading.Thread(target=lock._renew_until_end, name="kadmos-lock", daemon=True).start()
        yield lock
    except BaseException:  # also KeyboardInterrupt, which may come between the node's grant and its response
        try:
            if lock:
                lock._release(LAST_REQUEST)
            else:
                cluster.send(Request("UNLOCK", key_path(key), body=holder, accept=[423], timeout=1, retry_for=1))
        except KadmosError as error:  # which must not hide the first error
            (LOG.warning if lock else LOG.debug)("The lock %s was not released: %s", key, error)
        raise
    lock._release(math.inf)


def _acquire(cluster: Cluster, key: str, path: str, holder: bytes, ttl: float, wait: float) -> Response:
    end, limit = Deadline.after(wait), Deadline.after(wait + LAST_REQUEST)
    request = Request("LOCK", path, {"Content-Type": "text/plain"}, holder, True, [423], "Kadmos-Version")
    request.deadline, request.timeout = limit, _patience(ttl / 3)
    request.missing_feature = lambda it: "leases" if _is_plain_lock(it) else None
    late_grants = 0
    while late_grants < MAX_LATE_GRANTS:
        grant = cluster.send(request)
        if grant.status != 423:
            # A node omits the fencing token of a write that many others have already followed.
            if "Kadmos-Fence" in grant.headers and not grant.requested_at.plus(ttl / 3).has_passed():
                return grant
            late_grants += 1
        elif end.has_passed():
            error = TimedOutError(f"423 another client still holds the lock {key}")
            error.status = 423
            raise error
        else:
            poll = key_path(key, wait=duration(min(end.remaining(), LONG_POLL) + 0.001))
            cluster.send(Request("GET", poll, {"If-None-Match": "*"}, accept=[304, 404], deadline=limit))
    raise failure(f"the ttl of {key} must be longer, because the cluster needs over a third of it to respond")


def _is_plain_lock(response: Response) -> bool:
    return response.status == 200 and "Kadmos-Version" in response.headers and "Kadmos-Lease" not in response.headers


def _patience(seconds: float) -> float:
    return min(max(seconds, 1), 10)
