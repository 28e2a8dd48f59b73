"""Runs the commands of ClientDriver with the Python client."""

import hashlib
import os
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import kadmos

started = []


def new_client():
    global db
    db = kadmos.Client(retry_for=int(os.environ["RETRY_FOR"]), token_file=os.environ.get("TOKEN_FILE"))
    return "ok"


def serve(guard=None):
    while (words := input().split()) != ["unlock"]:
        try:
            print(run(guard, *(None if word == "-" else word for word in words)), flush=True)
        except kadmos.KadmosError as error:
            print(f"error {error.status} {error.type or '-'} {str(error.outcome_unknown).lower()} {error}", flush=True)


def run(guard, command, key=None, a=None, b=None):
    def move(values):
        values[a] = values.get(a, "") + values.pop(key)

    def transact():
        operations = [kadmos.Check(b, if_absent=True), kadmos.Put(key, a), kadmos.Get(key), kadmos.Get(b)]
        return " ".join(map(show, db.transact(operations, **given(guard=guard))))

    commands = {
        "get": lambda: show(db.get(key)),
        "get-hex": lambda: db.get(key).value.hex(),
        "put": lambda: db.put(key, a, **given(if_match=b)),
        "put-hex": lambda: db.put(key, bytes.fromhex(a), ttl=3600, content_type=b),
        "create": lambda: db.put(key, a, if_absent=True),
        "delete": lambda: db.delete(key, **given(if_match=a)) or "ok",
        "add": lambda: db.add(key, int(a), initial_ttl=3600),
        "keys": lambda: " ".join(db.keys(key, after=a, before=b)),
        "list": lambda: " ".join(map(show, db.list(key, after=a, before=b))),
        "append": lambda: db.update(key, lambda old: (old or "") + a),
        "append-hex": lambda: db.update_bytes(key, lambda old: old + bytes.fromhex(a)).hex(),
        "return-nothing": lambda: db.update(key, lambda old: None),
        "move": lambda: db.update_all([key, a], move, **given(guard=guard))[a],
        "transact": transact,
        "accepted-empty-options": lambda: accepted_empty_options(key),
        "put-unchanged": lambda: put_unchanged(key, a),
        "lock": lambda: lock(key, int(a), b and int(b)),
        "lock-with": lambda: lock(key, 3600, b and int(b), a),
        "update-lock": lambda: guard.update(key) or "ok",
        "lock-value": lambda: db.get(key).lock_value or "none",
        "lock-values": lambda: " ".join(entry.lock_value or "none" for entry in db.list(key)),
        "held": lambda: str(guard.is_held()).lower(),
        "busy": lambda: busy(int(key)),
        "lock-until-interrupt": lambda: lock_until_interrupt(key),
        "mirror": lambda: mirror(key),
        "await": lambda: next(a for values in copy if show(values.get(key)) == a),
        "await-empty": lambda: next("ok" for values in copy if not values),
        "peek": lambda: show(latest.get(key)),
        "next": lambda: show(next(copy).get(key)),
        "close-mirror": close_mirror,
        "snapshot": lambda: show_all(db.snapshot(key)),
        "snapshots": lambda: snapshots(key),
        "next-snapshot": lambda: show_all(next(source)),
        "close-snapshots": close_snapshots,
        "describe": lambda: describe(db.get(key)),
        "describe-list": lambda: " ".join(map(describe, db.list(key))),
        "describe-snapshot": lambda: describe(db.snapshot(key)[key]),
        "describe-snapshots": lambda: describe(next(db.snapshots(key))[key]),
        "print": lambda: db.get(key),
        "start-puts": lambda: start(int(a), lambda index: db.put(f"{key}{index}", "v")),
        "start-adds": lambda: start(int(a), lambda index: db.add(key)),
        "new-client": new_client,
        "start-locks": lambda: start(int(a), db.lock(key, 3600)(lambda index: None)),
        "join": lambda: sum(call.exception() is None for call in started),
    }
    return commands[command]()


def given(**options):
    return {name: value for name, value in options.items() if value is not None}


def put_unchanged(key, value):
    entry = db.get(key)
    return db.put(key, value, if_match=entry and entry.etag, if_absent=not entry)


def accepted_empty_options(key):
    calls = [
        lambda: db.put(key, "x", if_match=None),
        lambda: db.put(key, "x", if_match=""),
        lambda: db.put(key, "x", ttl=None),
        lambda: db.delete(key, if_match=None),
        lambda: db.add(key, initial_ttl=None),
        lambda: db.transact([kadmos.Put(key, "x", if_match=None)]),
        lambda: db.transact([kadmos.Put(key, "x", ttl=None)]),
        lambda: db.transact([kadmos.Delete(key, if_match=None)]),
        lambda: db.transact([kadmos.Delete(key)], guard=None),
        lambda: db.update_all([key], dict.clear, guard=None),
        lambda: db.lock(key + "-lock", None).__enter__(),
        lambda: list(db.keys(None)),
        lambda: db.snapshot(None),
        lambda: next(db.mirror(None)),
    ]
    return " ".join(str(index) for index, call in enumerate(calls) if not is_refused_locally(call)) or "none"


def is_refused_locally(call):
    try:
        call()
    except kadmos.KadmosError as error:
        return error.status == 0 and "must" in str(error)
    return False


def show(entry):
    return "absent" if entry is None else entry.text if entry.has_value else "omitted"


def describe(entry):
    return f"{entry.etag} {entry.content_type} {entry.content_encoding} {hashlib.sha256(entry.value).hexdigest()}"


def lock(key, ttl, wait, value=None):
    try:
        with db.lock(key, ttl, wait=wait, value=value) as held:
            print(held.fence, flush=True)
            serve(held)
    except TimeoutError as error:
        if error.status == 423:
            return "taken"
        raise
    return "ok"


def busy(seconds):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        pass
    return "ok"


def lock_until_interrupt(key):
    def interrupt():
        input()
        signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)

    signal.signal(signal.SIGINT, signal.default_int_handler)
    threading.Thread(target=interrupt).start()
    try:
        with db.lock(key, 3600):
            return "acquired"
    except KeyboardInterrupt:
        return "interrupted"


def mirror(prefix):
    def states():
        global latest
        for latest in source:
            yield latest

    global copy, source
    copy, source = states(), db.mirror(prefix)
    return len(next(copy))


def close_mirror():
    threading.Timer(0.2, source.close).start()
    list(copy)
    return "ok"


def show_all(state):
    return " ".join(f"{key}={show(entry)}" for key, entry in state.items())


def snapshots(prefix):
    global source
    source = db.snapshots(prefix)
    return show_all(next(source))


def close_snapshots():
    threading.Timer(0.2, source.close).start()
    return "changed" if list(source) else "ok"


def start(count, call):
    threads = ThreadPoolExecutor(count)
    started[:] = [threads.submit(call, index) for index in range(count)]
    return "ok"


new_client()
serve()
