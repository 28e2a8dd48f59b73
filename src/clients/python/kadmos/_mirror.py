"""A copy of all keys with a prefix, which follows a change stream."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Generator
from contextlib import closing
from dataclasses import replace
from typing import Generic, TypeVar

from ._cluster import Cluster, Request
from ._connections import BROKEN, Response
from ._deadline import Deadline
from ._errors import LOG, KadmosError, TimedOutError, failure
from ._keys import read, read_request
from ._values import Entry, Json, entry_of, prefix_path

T = TypeVar("T")
READ_SECONDS = 5
"""How long a value that cannot be read may delay the other keys."""
REREAD_SECONDS = 15
RECONNECT_SECONDS = 0.25


class Mirror(Generic[T]):
    """Applies events while the caller iterates, so it needs no thread, and a slow caller only skips states."""

    def __init__(self, cluster: Cluster, prefix: str, max_bytes: float, view: Callable[[Entry], T]) -> None:
        self.cluster = cluster
        self.path = prefix_path(prefix, follow="", initial="", values="true")
        self.max_bytes = max_bytes
        self.view = view
        self.values: dict[str, T] = {}
        self.unread: dict[str, Json] = {}  # the events whose values could not be read
        self.reread_at = Deadline.after(0)
        self.is_synced = False

    def follow(self) -> Generator[dict[str, T], None, None]:
        with closing(self.events()) as events:
            for event, data in events:
                self.apply(event, data)
                has_recovered = self.reread()
                if self.is_synced and (event or has_recovered):
                    yield self.values

    def apply(self, event: str, data: Json) -> None:
        if event == "reset":
            self.values, self.unread, self.is_synced = {}, {}, False
        elif event == "synced":
            self.is_synced = True
        elif event in ("delete", "expire"):
            self.store(data["key"], None)
        elif event == "put":
            self.load(data)

    def store(self, key: str, entry: Entry | None) -> None:
        self.unread.pop(key, None)
        if entry:
            self.values[key] = self.view(entry)
        else:
            self.values.pop(key, None)

    def load(self, data: Json) -> None:
        key = data["key"]
        if data["bytes"] > self.max_bytes:
            self.omit(data, failure(f"the value of {key} has more than the {self.max_bytes} bytes of max_bytes"))
        elif "value" in data:
            self.store(key, entry_of(key, data))
        else:
            request = replace(read_request(key), max_bytes=self.max_bytes, retry_for=READ_SECONDS)
            try:
                self.store(key, read(self.cluster, key, request))
            except KadmosError as error:
                self.omit(data, error)
                self.unread[key], self.reread_at = data, Deadline.after(REREAD_SECONDS)

    def omit(self, data: Json, reason: KadmosError) -> None:
        LOG.warning("The mirror omits the value of %s: %s", data["key"], reason)
        self.store(data["key"], entry_of(data["key"], data, reason))

    def reread(self) -> bool:
        """Repeats failed reads until one fails again, which moves it to the end. Returns whether any succeeded."""
        count = len(self.unread)
        while self.unread and self.reread_at.has_passed():
            self.load(next(iter(self.unread.values())))
        return len(self.unread) < count

    def events(self) -> Generator[tuple[str, Json], None, None]:
        """Yields each event, and an empty name for a sign of life. Resumes after the last event, on any node."""
        last_id = None
        while True:
            request = Request("GET", self.path, {"Last-Event-ID": last_id}, proof="Kadmos-Initial", is_stream=True)
            request.missing_feature = _missing_feature
            try:
                stream = self.cluster.send(request)
            except TimedOutError as error:
                if last_id is None:
                    raise
                LOG.warning("The mirror is out of date: %s", error)
                continue
            with stream:
                for fields in _blocks(stream):
                    yield fields.get("event", ""), json.loads(fields.get("data", "{}"))
                    last_id = fields.get("id", last_id)
            time.sleep(RECONNECT_SECONDS)


def _blocks(stream: Response) -> Generator[dict[str, str], None, None]:
    """Yields the fields of each complete event, until the stream ends or breaks."""
    fields: dict[str, str] = {}
    try:
        while (line := stream.readline()).endswith(b"\n"):
            if line == b"\n":
                yield fields
                fields = {}
            else:
                name, _, text = line.decode().partition(":")
                fields[name] = text.strip()
    except BROKEN as error:
        LOG.debug("The stream of a mirror broke: %r", error)


def _missing_feature(response: Response) -> str | None:
    """Version 0.4.0 ignores the parameter `initial`, and rejects the event IDs of such a stream."""
    is_stream = response.headers.get_content_type() == "text/event-stream"
    rejects_id = response.status == 400 and "Last-Event-ID" in response.problem().get("detail", "")
    return "mirrors" if rejects_id or (is_stream and "Kadmos-Initial" not in response.headers) else None
