"""One HTTP exchange with one node, over a connection that is kept for the next."""

from __future__ import annotations

import http.client
import json
import os
import re
import selectors
import ssl
from collections import deque
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from typing import NamedTuple, cast
from urllib.parse import urlsplit

from ._credentials import TlsFiles
from ._deadline import Deadline
from ._errors import KadmosError, failure, invalid
from ._values import Json

BROKEN = (OSError, http.client.HTTPException)
MAX_IDLE_CONNECTIONS = 16
MAX_IDLE_SECONDS = 30
BLOCK_BYTES = 1 << 16


class Response(http.client.HTTPResponse):
    """The response of a node or a proxy."""

    body = b""
    node: Node
    requested_at: Deadline
    follows_unknown = False
    """Whether an earlier attempt of the request may have been applied."""

    def begin(self) -> None:
        """Detects a connection that ends within the headers, which http.client would accept."""
        source = self.fp
        read = source.readline

        def read_whole_line(limit: int = -1) -> bytes:
            if not (line := read(limit)).endswith(b"\n"):
                raise http.client.RemoteDisconnected("the connection ended before the response")
            return line

        vars(source)["readline"] = read_whole_line
        try:
            super().begin()
        finally:
            del source.readline

    def json(self) -> Json:
        """The body if it is a JSON object, and otherwise no fields."""
        try:
            parsed = json.loads(self.body)
        except ValueError:
            return {}
        return parsed if isinstance(parsed, dict) else {}

    def heartbeat(self) -> int:
        """The seconds between the heartbeats of a stream. A proxy may drop the header."""
        seconds = self.headers.get("Kadmos-Heartbeat", "")
        return int(seconds) if re.fullmatch("[1-9][0-9]{0,3}", seconds) else 20

    def problem(self) -> Json:
        return self.json() if self.status >= 400 else {}

    def is_from_proxy(self) -> bool:
        """Whether an error lacks the problem type that every error of a node has."""
        return not str(self.problem().get("type")).startswith("/problems/")

    def error(self, *, outcome_unknown: bool = False) -> KadmosError:
        problem = self.problem()
        detail = problem.get("detail", "comes from a proxy or another server, not from a node")
        if self.status < 400 and (location := self.headers["Location"]):
            detail = f"redirects to {location}, but the URL must be final, and a proxy must leave paths unchanged"
        advice = "; KADMOS_TOKEN, token or token_file must hold a valid token" if self.status == 401 else ""
        message = f"{self.status} {detail}{advice}" + (f" ({problem['type']})" if "type" in problem else "")
        return failure(message, problem.get("type", ""), self.status, outcome_unknown=outcome_unknown)


class Connection(NamedTuple):
    """A connection, with what it has been opened for. A forked process must not share it."""

    http: http.client.HTTPConnection
    process: int
    tls: ssl.SSLContext | None


class Node:
    """The connections to one node. Thread-safe."""

    def __init__(self, url: str, tls: Callable[[], TlsFiles]) -> None:
        if "@" in url:
            raise invalid("a URL must not contain credentials; use KADMOS_TOKEN or the option token")
        form = re.fullmatch(r"(?i)https?://(?:[\w.-]+|\[[\da-f:.]+])(?::(\d+))?(?:/[^?#\s]*)?", url, re.ASCII)
        if not form or int(form[1] or 0) > 0xFFFF:
            raise invalid(f"a URL in KADMOS_URL or urls must have the form http://host:8080, not {url!r}")
        self.url = url.rstrip("/")
        self._parts = urlsplit(self.url)
        self._tls = tls() if self._parts.scheme == "https" else None
        self._idle: deque[tuple[Connection, Deadline]] = deque()

    def connect(self, timeout: float, *, is_new: bool) -> Connection:
        """Returns an open connection, on which nothing of a request has been sent."""
        tls = self._tls.context() if self._tls else None
        for connection, expiry in () if is_new else self._take_idle():
            is_current = connection.process == os.getpid() and connection.tls is tls and not expiry.has_passed()
            if is_current and not _has_ended(connection.http):
                connection.http.sock.settimeout(timeout)
                return connection
            connection.http.close()
        opened = (
            http.client.HTTPSConnection(self._parts.netloc, timeout=timeout, context=tls)
            if tls
            else http.client.HTTPConnection(self._parts.netloc, timeout=timeout)
        )
        opened.response_class = Response
        opened.connect()
        return Connection(opened, os.getpid(), tls)

    def exchange(
        self, connection: http.client.HTTPConnection, method: str, path: str, headers: Mapping[str, str], body: bytes
    ) -> Response:
        """Sends a request in blocks, because the timeout applies to each call of the socket, and reads the headers."""
        length = {"Content-Length": str(len(body))} if body or method not in ("GET", "HEAD") else {}
        try:
            connection.request(method, self._parts.path + path, headers={**headers, **length})
        except (ValueError, http.client.InvalidURL):  # whose message could show the token
            raise invalid("the token, the headers and the query must have only visible ASCII characters") from None
        try:
            for start in range(0, len(body), BLOCK_BYTES):
                connection.send(body[start : start + BLOCK_BYTES])
        except (ConnectionError, ssl.SSLEOFError):
            pass  # a node may reject a request before it has read the body; otherwise the next line fails too
        return cast(Response, connection.getresponse())

    def keep(self, connection: Connection) -> None:
        """Takes back a connection whose response has been read."""
        if connection.http.sock is None or len(self._idle) >= MAX_IDLE_CONNECTIONS:
            connection.http.close()
        else:
            self._idle.append((connection, Deadline.after(MAX_IDLE_SECONDS)))

    def close(self) -> None:
        for connection, _ in self._take_idle():
            connection.http.close()

    def _take_idle(self) -> Iterator[tuple[Connection, Deadline]]:
        with suppress(IndexError):  # none is left
            while True:
                yield self._idle.pop()


def _has_ended(connection: http.client.HTTPConnection) -> bool:
    """An idle connection is readable only if the node has closed it."""
    with selectors.DefaultSelector() as selector:
        selector.register(connection.sock, selectors.EVENT_READ)
        return bool(selector.select(0))


def is_certificate_rejected(error: BaseException) -> bool:
    """With TLS 1.3, a node rejects a client's certificate only after the client has sent its request."""
    return bool(re.search("ALERT_.*(CERTIFICATE|UNKNOWN_CA)", str(getattr(error, "reason", ""))))


def tls_advice(error: BaseException) -> str | None:
    """What to change if TLS has failed in a way that a retry would not remove."""
    reason = str(getattr(error, "reason", ""))
    if isinstance(error, ssl.SSLCertVerificationError):
        return "KADMOS_CA_FILE or ca_file must name the issuer of a valid certificate for this host"
    if is_certificate_rejected(error):
        return "KADMOS_CERT_FILE or cert_file must name a certificate that the node accepts"
    if reason in ("WRONG_VERSION_NUMBER", "RECORD_LAYER_FAILURE"):
        return "the URL must begin with http:// if the port does not use TLS"
    return None
