"""A program written against the module of version 0.5.0. Its argument selects a part."""

import os
import sys
import time

import kadmos


def functions():
    def forgets_to_return(old):
        int(old) + 1

    created = kadmos.call("PUT", "released/py", "ttl=1h", b"41", {"If-None-Match": "*", "Content-Type": None})
    assert created.status == 201 and created.getheader("Kadmos-Version") == created.headers["ETag"].strip('"')
    assert kadmos.call("GET", "released/none", accept=[404]).status == 404
    assert b"released/py" in kadmos.call("GET", "", "prefix=released/").body
    assert "must be" in failure(lambda: kadmos.update("released/py", forgets_to_return), RuntimeError)
    assert kadmos.call("GET", "released/py").body == b"41"
    kadmos.update("released/py", lambda old: "Müller")
    assert kadmos.call("GET", "released/py").body == "Müller".encode()
    assert failure(lambda: kadmos.call("GET", "released/none"), RuntimeError).startswith("404 ")
    failure(lambda: kadmos.call("GET", "released/none", "wait=60", until=time.time() + 1, timeout=1), TimeoutError)

    assert "update_bytes" in failure(lambda: kadmos.Client().update("released/py", lambda old: b"\xff"), RuntimeError)
    assert kadmos.call("GET", "released/py").body == "Müller".encode()
    with kadmos.lock("released/py-fork", ttl=600):
        if os.fork() == 0:
            sys.exit()
        os.wait()
        assert kadmos.call("GET", "released/py-fork").status == 200


def certificate():
    assert "KADMOS_CA_FILE" in failure(lambda: next(kadmos.mirror("released/")), RuntimeError)


def silence():
    with kadmos.lock("released/py-lock", ttl=15) as (fence, is_held):
        assert fence > 0 and is_held()
    assert not is_held()


def failure(action, expected):
    try:
        action()
    except (RuntimeError, TimeoutError) as error:
        assert isinstance(error, RuntimeError) == (expected is RuntimeError) != isinstance(error, TimeoutError), error
        return str(error)
    raise AssertionError("no error")


globals()[sys.argv[1]]()
