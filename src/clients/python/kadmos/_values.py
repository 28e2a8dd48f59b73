"""Keys, values and durations, and their forms on the wire."""

from __future__ import annotations

import base64
import json
import math
import re
from dataclasses import dataclass
from datetime import datetime
from enum import Enum
from typing import Any, Union
from urllib.parse import quote, urlencode

from ._errors import KadmosError, failure, invalid

Value = Union[str, bytes, bytearray, memoryview]
Json = dict[str, Any]


class _Default(Enum):
    OMITTED = "omitted"


OMITTED: Any = _Default.OMITTED
"""The default of an option that must not be None, because a missing ETag, TTL or lock would silently turn it off."""


@dataclass(frozen=True)
class Entry:
    """A key with its value, as it is stored."""

    key: str
    _value: bytes | KadmosError
    etag: str
    content_type: str
    content_encoding: str | None
    expires_at: datetime | None

    def __repr__(self) -> str:
        """Shows only the size of the value, which may be a secret."""
        value = f"<{len(self.value)} bytes>" if self.has_value else "<omitted>"
        fields = ", ".join(f"{name}={field!r}" for name, field in vars(self).items() if name != "_value")
        return f"Entry({fields}, value={value})"

    @property
    def has_value(self) -> bool:
        """False only if a mirror or snapshot omits the value. Then `value` and `text` raise the reason."""
        return isinstance(self._value, bytes)

    @property
    def value(self) -> bytes:
        if isinstance(self._value, KadmosError):
            raise self._value.with_traceback(None)
        return self._value

    @property
    def text(self) -> str:
        """The value, which must be UTF-8."""
        try:
            return self.value.decode()
        except UnicodeDecodeError as error:
            raise failure(f"the value of {self.key} must be UTF-8 to be read as text") from error

    @property
    def lock_value(self) -> str | None:
        """The value that the holder has given to this lock. None if the entry is not a lock with a value."""
        if not self.content_type.endswith("kadmos-lock=1"):
            return None
        try:
            fields = json.loads(self.value)
        except (ValueError, RecursionError):  # a lock may have any body
            return None
        value = fields.get("value") if isinstance(fields, dict) else None
        return value if isinstance(value, str) else None


def entry_of(key: str, fields: Json, value: bytes | KadmosError | None = None) -> Entry:
    """The entry in a listing, an event or a result, whose fields have the value unless it is given."""
    if value is None:
        value = fields["text"].encode() if "text" in fields else base64.b64decode(fields["value"])
    expiry = fields.get("expiresAt")
    expires_at = datetime.fromisoformat(expiry.replace("Z", "+00:00")) if expiry else None
    return Entry(key, value, fields["etag"], fields["contentType"], fields.get("contentEncoding"), expires_at)


def to_bytes(value: object, name: str = "a value") -> bytes:
    if isinstance(value, (bytes, bytearray, memoryview)):
        return bytes(value)
    if not isinstance(value, str):
        raise invalid(f"{name} must be str or bytes, not {type(value).__name__}")
    try:
        return value.encode()
    except UnicodeEncodeError as error:
        raise invalid(f"{name} must be valid Unicode") from error


def content_type_of(value: Value) -> str:
    return "text/plain;charset=utf-8" if isinstance(value, str) else "application/octet-stream"


def duration(seconds: float, name: str = "ttl") -> str | None:
    if seconds is OMITTED:
        return None
    if not isinstance(seconds, (int, float)) or not 0 < seconds < math.inf:
        raise invalid(f"{name} must be a positive number of seconds, not {seconds!r}")
    return f"{math.ceil(seconds * 1000)}ms"


def condition(if_match: str | None, if_absent: bool) -> Json:
    if not if_match and not (if_match is None and if_absent):
        raise invalid(f"if_match must be an ETag, not {if_match!r}; for an entry that may be absent, add if_absent")
    return present(ifMatch=None if if_match is OMITTED else if_match, ifNoneMatch="*" if if_absent else None)


def present(**fields: object) -> Json:
    return {name: value for name, value in fields.items() if value is not None}


def encode_key(key: str | bytes) -> str:
    """A leading or repeated slash is encoded, because some proxies merge slashes, and so reach another key."""
    return re.sub("(?<![^/])/", "%2F", quote(key))


def key_path(key: str, **parameters: object) -> str:
    """The path and query of a request for one key. A proxy would resolve dot segments, and so reach another key."""
    if not isinstance(key, str) or not key or {".", ".."} & set(key.split("/")):
        raise invalid(f"a key must be a str that is not empty and has no segment . or .., not {key!r}")
    return f"/kv/{encode_key(to_bytes(key, 'a key'))}?{urlencode(present(**parameters), quote_via=quote)}"


def prefix_path(prefix: str, **parameters: object) -> str:
    return f"/kv/?{urlencode(present(prefix=to_bytes(prefix, 'a prefix'), **parameters), quote_via=quote)}"
