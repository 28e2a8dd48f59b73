"""One HTTP exchange with one node, over a connection that is kept for the next."""

from __future__ import annotations

import http.client
import json
import os
import re
import selectors
import ssl
from collections import deque
from collections.abc import Callable, Mapping
from typing import cast
from urllib.parse import urlsplit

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

    def problem(self) -> Json:
        return self.json() if self.status >= 400 else {}

    def error(self, *, outcome_unknown: bool = False) -> KadmosError:
        problem = self.problem()
        detail = problem.get("detail", "comes from a proxy or another server, not from a node")
        advice = "; KADMOS_TOKEN, token or token_file must hold a valid token" if self.status == 401 else ""
        message = f"{self.status} {detail}{advice}" + (f" ({problem['type']})" if "type" in problem else "")
        return failure(message, problem.get("type", ""), self.status, outcome_unknown=outcome_unknown)


class Node:
    """The connections to one node. Thread-safe."""

    def __init__(self, url: str, tls: Callable[[], ssl.SSLContext]) -> None:
        if "@" in url:
            raise invalid("a URL must not contain credentials; use KADMOS_TOKEN or the option token")
        form = re.fullmatch(r"(?i)https?://(?:[\w.-]+|\[[\da-f:.]+])(?::(\d+))?(?:/[^?#\s]*)?", url, re.ASCII)
        if not form or int(form[1] or 0) > 0xFFFF:
            raise invalid(f"a URL in KADMOS_URL or urls must have the form http://host:8080, not {url!r}")
        self.url = url.rstrip("/")
        self._parts = urlsplit(self.url)
        self._tls = tls() if self._parts.scheme == "https" else None
        self._idle: deque[tuple[http.client.HTTPConnection, int, Deadline]] = deque()

    def connect(self, timeout: float) -> http.client.HTTPConnection:
        """Returns an open connection, on which nothing of a request has been sent."""
        while self._idle:
            try:
                connection, process, expiry = self._idle.pop()
            except IndexError:  # another thread was faster
                break
            if process == os.getpid() and not expiry.has_passed() and not _has_ended(connection):
                connection.sock.settimeout(timeout)
                return connection
            connection.close()
        if self._tls:
            connection = http.client.HTTPSConnection(self._parts.netloc, timeout=timeout, context=self._tls)
        else:
            connection = http.client.HTTPConnection(self._parts.netloc, timeout=timeout)
        connection.response_class = Response
        connection.connect()
        return connection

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

    def keep(self, connection: http.client.HTTPConnection) -> None:
        """Takes back a connection whose response has been read. A forked process must not share it."""
        if connection.sock is None or len(self._idle) >= MAX_IDLE_CONNECTIONS:
            connection.close()
        else:
            self._idle.append((connection, os.getpid(), Deadline.after(MAX_IDLE_SECONDS)))

    def close(self) -> None:
        idle, self._idle = self._idle, deque()
        for connection, _, _ in list(idle):
            connection.close()


def _has_ended(connection: http.client.HTTPConnection) -> bool:
    """An idle connection is readable only if the node has closed it."""
    with selectors.DefaultSelector() as selector:
        selector.register(connection.sock, selectors.EVENT_READ)
        return bool(selector.select(0))


def tls_context(ca_file: str | None, cert_file: str | None, key_file: str | None) -> ssl.SSLContext:
    if bool(cert_file) != bool(key_file):
        raise invalid("KADMOS_CERT_FILE and KADMOS_KEY_FILE (cert_file and key_file) must be set together")
    try:
        context = ssl.create_default_context(cafile=ca_file)
    except OSError as error:
        raise invalid(f"KADMOS_CA_FILE or ca_file must name PEM certificates, not {ca_file}: {error}") from error
    try:
        if cert_file:
            context.load_cert_chain(cert_file, key_file, password="")
    except OSError as error:
        raise invalid(f"{cert_file} and {key_file} must be a PEM certificate and its key: {error}") from error
    return context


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
