"""The functions of the module that the manual of version 0.5.0 printed. They use a client from the environment."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Collection, Generator, Iterator, Mapping
from contextlib import contextmanager
from functools import cache
from urllib.parse import quote

from ._client import Client
from ._cluster import Request
from ._connections import Response
from ._errors import LOG, TimedOutError
from ._mirror import Mirror
from ._values import Value, to_bytes


@cache
def _client(retry_for: float = 60) -> Client:
    return Client(retry_for=retry_for)


def call(
    method: str,
    key: str,
    query: str = "",
    body: Value | None = None,
    headers: Mapping[str, str | None] | None = None,
    accept: Collection[int] = (),
    until: float | None = None,
    timeout: float = 10,
) -> Response:
    """Repeats any request under /kv/ until a `time.time()`. A write needs an Idempotency-Key among its headers."""
    sent = {name: value for name, value in (headers or {}).items() if value}
    request = Request(method, f"/kv/{quote(key)}?{query}", sent, b"" if body is None else to_bytes(body, "body"))
    request.is_write, request.accept, request.timeout = method not in ("GET", "HEAD"), accept, timeout
    request.retry_for = until - time.time() if until else None
    return _client()._cluster.send(request)


def update(key: str, change: Callable[[bytes | None], Value]) -> None:
    """Like `Client.update_bytes`."""
    _client(120).update_bytes(key, change)


@contextmanager
def lock(key: str, ttl: float) -> Iterator[tuple[int, Callable[[], bool]]]:
    """Like `Client.lock`. Yields the fencing token, and a function that says whether the lock is still held."""
    with _client().lock(key, ttl) as held:
        yield held.fence, held.is_held


def mirror(prefix: str) -> Generator[dict[str, bytes], None, None]:
    """Like `Client.mirror`, with bytes of any size. It waits without a limit until it can read every key."""
    while True:
        copy = Mirror(_client()._cluster, prefix, math.inf, lambda entry: entry.value if entry.has_value else b"")
        try:
            yield from (values for values in copy.follow() if not copy.unread)
        except TimedOutError as error:
            LOG.warning("The mirror has not begun: %s", error)
