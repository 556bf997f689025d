"""The functions that a Potholes node can call, and a runner for CPython.

    python3 potholes.py node.py [DISK_FOLDER]

runs the `class Node` in node.py as a process that speaks Maelstrom's protocol. That file can import others from
its folder. All times are in milliseconds.
"""

from __future__ import annotations

import builtins

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Coroutine, Generator
    from typing import Any

__all__ = [
    "me", "nodes", "others", "groups", "my_group", "send", "reply", "fail", "set_timer", "cancel_timer",
    "write", "disk_append", "disk_truncate", "flush", "now", "wall_clock", "log",
    "rpc", "RpcError", "sleep", "spawn", "gather", "CancelledError", "invariant",
]  # fmt: skip


def me() -> str:
    """Returns this node's ID, such as "n1"."""
    return _host("me")


def nodes() -> list[str]:
    """Returns the IDs of all nodes."""
    return _host("nodes")


def others() -> list[str]:
    """Returns the IDs of all nodes except this one."""
    return _host("others")


def groups() -> dict[str, list[str]]:
    """Returns the members of each group, as the lab or the program's GROUPS declares them."""
    return _host("groups")


def my_group() -> str:
    """Returns the name of this node's group."""
    node = me()
    for name, members in groups().items():
        if node in members:
            return name
    raise LookupError(f"{node} is in no group. Declare GROUPS at the top level, and set nodes to the number that it lists")


def send(dest: str, body: dict[str, Any]) -> None:
    """Sends a message, which must have a "type", to a node or a service."""
    _host("send", dest, body)


def reply(request: dict[str, Any], body: dict[str, Any] | None = None) -> None:
    """Responds to a request. The type defaults to the request's type followed by "_ok"."""
    _host("reply", request, {} if body is None else body)


def fail(request: dict[str, Any], code: int, text: str = "") -> None:
    """Responds with one of Maelstrom's error codes."""
    _host("reply", request, {"type": "error", "code": code, "text": text})


def set_timer(name: str, ms: float) -> None:
    """Calls the node's `timer(name)` once, after `ms`. Setting a pending timer restarts it."""
    _host("set_timer", name, ms)


def cancel_timer(name: str) -> None:
    """Cancels a timer if it is pending."""
    _host("cancel_timer", name)


def write(key: str, value: Any) -> None:
    """Stores a copy of `value` on disk. A crash may lose it until `flush` has synced it."""
    _host("write", key, value)


def disk_append(key: str, item: Any) -> None:
    """Appends a copy of `item` to a list on disk."""
    _host("disk_append", key, item)


def disk_truncate(key: str, length: int) -> None:
    """Keeps the first `length` items of a list on disk."""
    _host("disk_truncate", key, length)


def flush() -> Awaitable[None]:
    """Syncs all earlier writes. Later messages are held until then, so awaiting the result is optional."""
    return _Sync(_host("flush"))


def now() -> int:
    """Reads the node's monotonic clock."""
    return _host("monotonic_ns") // 1_000_000


def wall_clock() -> int:
    """Reads the node's time of day, which can jump in either direction."""
    return _host("wall_clock")


def log(*values: object) -> None:
    """Shows a line on the timeline."""
    print(*values)


def invariant(check: Callable[[dict[str, Any]], bool | None]) -> Callable[[dict[str, Any]], bool | None]:
    """Marks a condition on all nodes' states. The simulator checks it after every event; CPython cannot."""
    _invariants.append(check)
    return check


class RpcError(Exception):
    """An error response to `rpc`."""

    def __init__(self, code: int, text: str) -> None:
        super().__init__(f"error {code}: {text}")
        self.code = code
        self.text = text


class CancelledError(BaseException):
    """Raised inside a task that has been cancelled, and by awaiting that task."""


def rpc(dest: str, body: dict[str, Any], timeout_ms: float = 1000) -> Awaitable[dict[str, Any]]:
    """Sends a request at once. Awaiting the result gives the response, or raises TimeoutError or RpcError."""
    global _last_rpc_id
    deadline = _deadline(timeout_ms)
    _last_rpc_id += 1
    msg_id = _last_rpc_id
    _host("send", dest, {**body, "msg_id": msg_id})
    response = _Future()
    _calls[msg_id] = (response, dest, body["type"], timeout_ms)
    _set_alarm(msg_id, deadline)
    return response


def sleep(ms: float) -> Awaitable[None]:
    """Waits for `ms`, while the node handles other events."""
    global _last_sleep_id
    alarm = _Future()
    _last_sleep_id += 1
    _set_alarm(_last_sleep_id, _deadline(ms))
    _sleeps[_last_sleep_id] = alarm
    return alarm


def spawn(coroutine: Awaitable[Any]) -> _Future:
    """Runs a coroutine in the background. If it raises an exception while nothing awaits it, the node stops."""
    return _as_future(coroutine)


def gather(*awaitables: Awaitable[Any], return_exceptions: bool = False) -> Awaitable[list[Any]]:
    """Runs the awaitables concurrently. Awaiting the result gives their results in order, or raises the first exception."""
    parts = [_as_future(awaitable) for awaitable in awaitables]
    whole = _Future()
    remaining = len(parts)

    def collect(part: _Future) -> None:
        nonlocal remaining
        remaining -= 1
        if whole.is_done:
            return
        if part.error is not None and not return_exceptions:
            whole.finish(error=part.error)
        elif remaining == 0:
            whole.finish([it.value if it.error is None else it.error for it in parts])

    for part in parts:
        part.when_done(collect)
    if not parts:
        whole.finish([])
    return whole


# The scheduler. The host calls the `_on_` functions, one event at a time.

_RPC_IDS_PER_START = 1_000_000_000
_MAX_NODES = 100
_MAX_DELAY_MS = 3_600_000

_node: Any = None
_invariants: list[Callable[..., Any]] = []
_ready: list[tuple[Callable[[_Future], None], _Future]] = []
_calls: dict[int, tuple[_Future, str, str, float]] = {}  # Each has its destination, type and timeout.
_sleeps: dict[int, _Future] = {}
_syncs: dict[int, _Future] = {}
_alarms: dict[int, int] = {}  # The deadlines by ID. A sleep's ID is far below any call's.
_next_alarm: int | None = None
_last_rpc_id = 0
_last_sleep_id = 0


class _Future:
    """A result that may not be known yet."""

    def __init__(self) -> None:
        self.is_done = False
        self.value: Any = None
        self.error: BaseException | None = None
        self.callbacks: list[Callable[[_Future], None]] = []

    def done(self) -> bool:
        return self.is_done

    def cancelled(self) -> bool:
        return isinstance(self.error, CancelledError)

    def cancel(self) -> bool:
        """Returns False if it is too late."""
        was_pending = not self.is_done
        self.finish(error=CancelledError())
        return was_pending

    def result(self) -> Any:
        if not self.is_done:
            raise RuntimeError("the task has no result yet. Await it, or check done() first")
        if self.error is not None:
            raise self.error
        return self.value

    def finish(self, value: Any = None, error: BaseException | None = None) -> None:
        if not self.is_done:
            self.is_done = True
            self.value = value
            self.error = error
            if len(self.callbacks) == 1:
                _ready.append((self.callbacks.pop(), self))
            elif self.callbacks:
                self.schedule_callbacks()

    def schedule_callbacks(self) -> None:
        _ready.extend([(callback, self) for callback in self.callbacks])
        self.callbacks = []

    def when_done(self, callback: Callable[[_Future], None]) -> None:
        if self.is_done:
            _ready.append((callback, self))
        else:
            self.callbacks.append(callback)

    def __await__(self) -> Generator[_Future, None, Any]:
        if not self.is_done:
            yield self
        if self.error is not None:
            raise self.error
        return self.value


class _Task(_Future):
    """A running coroutine."""

    must_cancel = False

    def __init__(self, coroutine: Coroutine[_Future, None, Any]) -> None:
        _Future.__init__(self)
        self.coroutine = coroutine
        self.awaited: _Future | None = self
        _ready.append((self.resume, self))

    def cancel(self) -> bool:
        """Raises CancelledError where the coroutine is waiting, once the current handler returns or waits."""
        if self.is_done:
            return False
        awaited, self.must_cancel = self.awaited, True
        if awaited is not None and awaited is not self:
            self.awaited = self
            _ready.append((self.resume, self))
            if isinstance(awaited, _Task):
                awaited.cancel()
        return True

    def resume(self, awaited: _Future) -> None:
        if awaited is not self.awaited:
            return  # The task was cancelled while it waited for this.
        self.awaited = None
        try:
            if self.must_cancel:
                self.must_cancel = False
                self.awaited = self.coroutine.throw(CancelledError())
            else:
                self.awaited = self.coroutine.send(None)
            self.awaited.when_done(self.resume)
            if self.must_cancel:
                self.cancel()  # The coroutine has cancelled its own task.
        except StopIteration as end:
            self.finish(end.value)
        except CancelledError as error:
            self.finish(error=error)
        except Exception as error:
            if not self.callbacks:
                raise
            self.finish(error=error)


class _Sync:
    """A call of `flush`. Most are never awaited, so the host reports only those that are."""

    def __init__(self, number: int) -> None:
        self.number = number

    def __await__(self) -> Generator[_Future, None, None]:
        if _host("watch_sync", self.number):
            yield _syncs.setdefault(self.number, _Future())


def _is_coroutine(value: object) -> bool:
    return type(value).__name__ == "coroutine"


async def _wait_for(awaitable: Awaitable[Any]) -> Any:
    return await awaitable


def _as_future(awaitable: Awaitable[Any]) -> _Future:
    if isinstance(awaitable, _Future):
        return awaitable
    if not _is_coroutine(awaitable) and not hasattr(awaitable, "__await__"):
        raise TypeError(f"a {type(awaitable).__name__} cannot be awaited. Write spawn(self.work()) or gather(*calls)")
    return _Task(_wait_for(awaitable))


def _deadline(ms: float) -> int:
    if not 0 <= ms <= _MAX_DELAY_MS:
        raise ValueError(f"a delay must be 0 to {_MAX_DELAY_MS} milliseconds")
    return _host("monotonic_ns") + int(ms * 1_000_000)


def _set_alarm(alarm_id: int, deadline: int) -> None:
    _alarms[alarm_id] = deadline
    if _next_alarm is None or deadline < _next_alarm:
        _wake_at(deadline)


def _wake_at(deadline: int | None) -> None:
    global _next_alarm
    _next_alarm = deadline
    _host("wake_at", deadline)


def _remove_alarm(alarm_id: int) -> None:
    if _alarms.pop(alarm_id) == _next_alarm:
        _wake_at(min(_alarms.values()) if _alarms else None)


def _run_ready() -> None:
    if _ready:
        for callback, future in _ready:  # The callbacks may append more.
            callback(future)
        _ready.clear()


def _run_task(coroutine: Any) -> None:
    _Task(coroutine)
    _run_ready()


def _call_handler(name: str, argument: object) -> None:
    handler = getattr(_node, name, None)
    if not callable(handler) and callable(getattr(type(_node), name, None)):
        raise TypeError(f"the attribute self.{name} hides the handler {name}(). Rename the attribute")
    result = handler(argument) if callable(handler) else None
    if _is_coroutine(result):
        _Task(result)
    _run_ready()


def _on_start(node_class: type, disk: dict[str, Any], incarnation: int) -> None:
    global _node, _last_rpc_id
    # A response may outlive a crash, so each start of each node has its own range of IDs.
    _last_rpc_id = (incarnation * _MAX_NODES + nodes().index(me())) * _RPC_IDS_PER_START
    _node = node_class()
    _call_handler("start", disk)


def _on_request(request: dict[str, Any]) -> None:
    _call_handler("request", request)


def _on_timer(name: str) -> None:
    _call_handler("timer", name)


def _is_rpc_id(msg_id: object) -> bool:
    if not isinstance(msg_id, int) or not _RPC_IDS_PER_START < msg_id <= _last_rpc_id:
        return False
    return msg_id // _RPC_IDS_PER_START % _MAX_NODES == _last_rpc_id // _RPC_IDS_PER_START % _MAX_NODES


def _on_message(message: dict[str, Any]) -> None:
    msg_id: Any = message.get("in_reply_to")
    if isinstance(msg_id, int) and msg_id in _calls:
        response = _calls.pop(msg_id)[0]
        _remove_alarm(msg_id)
        if message["type"] == "error":
            response.finish(error=RpcError(message.get("code", 13), message.get("text", "")))
        else:
            response.finish(message)
        _run_ready()
    elif msg_id is None or not _is_rpc_id(msg_id):
        _call_handler("message", message)


def _timeout_text(dest: str, kind: str, timeout_ms: float) -> str:
    return f"{dest} did not respond to {kind!r} within {timeout_ms} ms"


def _on_alarm() -> None:
    for alarm_id, deadline in _alarms.items():
        if deadline == _next_alarm:
            _remove_alarm(alarm_id)
            if alarm_id in _sleeps:
                _sleeps.pop(alarm_id).finish()
            else:
                response, dest, kind, timeout_ms = _calls.pop(alarm_id)
                response.finish(error=TimeoutError(_timeout_text(dest, kind, timeout_ms)))
            break
    _run_ready()


def _on_sync(completed: int) -> None:
    for number in [number for number in _syncs if number <= completed]:
        _syncs.pop(number).finish()
    _run_ready()


def _copy_node(node_class: type, attributes: dict[str, Any]) -> object:
    if hasattr(node_class, "__dataclass_fields__"):
        # The generated methods would read the fields that were not copied.
        for method in ("__eq__", "__hash__", "__repr__"):
            setattr(node_class, method, getattr(object, method))
    node: object = object.__new__(node_class)
    for name, value in attributes.items():
        setattr(node, name, value)
    return node


def _add_builtins(module: object) -> None:
    for name in __all__:
        setattr(builtins, name, getattr(module, name))


# The rest of this file is for CPython only. The simulator has its own `_host`.

import ast
import json
import math
import os
import queue
import sys
import threading
import time
from pathlib import Path
from types import ModuleType


def _to_json(value: Any) -> Any:
    """Copies a value under the simulator's rules for messages and the disk."""
    if isinstance(value, dict):
        if not all(isinstance(key, str) for key in value):
            raise TypeError("the keys of a dict in a message or on disk must be strings")
        return {key: _to_json(value[key]) for key in sorted(value)}
    if isinstance(value, (list, tuple)):
        return [_to_json(item) for item in value]
    if isinstance(value, int) and not -(2**63) <= value < 2**63 or isinstance(value, float) and not math.isfinite(value):
        raise ValueError("a number in a message or on disk must be finite and fit in 64 bits")
    if value is None or isinstance(value, (str, int, float)):
        return value
    raise TypeError(f"Object of type {type(value).__name__} is not JSON serializable")


class _Process:
    """Implements `_host` with standard output, real clocks and a file."""

    def __init__(self, init: dict[str, Any], disk_folder: Path | None) -> None:
        self.node_id: str = init["node_id"]
        self.node_ids: list[str] = init["node_ids"]
        self.timers: dict[str | None, int] = {}  # None is the scheduler's alarm
        self.file = disk_folder / f"{self.node_id}.json" if disk_folder else None
        self.disk: dict[str, Any] = json.loads(self.file.read_text()) if self.file and self.file.exists() else {}
        self.started_ns = time.monotonic_ns()

    def count_start(self) -> int:
        """Returns how often the node has started. Only a node with a disk folder can tell."""
        if not self.file:
            return 1
        self.file.parent.mkdir(parents=True, exist_ok=True)
        with self.file.with_suffix(".starts").open("ab") as tally:
            tally.write(b".")
            return tally.tell()

    def me(self) -> str:
        return self.node_id

    def nodes(self) -> list[str]:
        return list(self.node_ids)

    def others(self) -> list[str]:
        return [node for node in self.node_ids if node != self.node_id]

    def groups(self) -> dict[str, list[str]]:
        listed = {name: group["nodes"] if isinstance(group, dict) else group for name, group in _groups.items()}
        in_order = sorted(listed, key=lambda name: min(int(node[1:]) for node in listed[name]))
        present = {name: [node for node in listed[name] if node in self.node_ids] for name in in_order}
        return {name: members for name, members in present.items() if members}

    def send(self, dest: str, body: dict[str, Any]) -> None:
        if not isinstance(body, dict) or not isinstance(body.get("type"), str):
            raise TypeError('a message must be a dict whose "type" is a string')
        print(json.dumps({"src": self.node_id, "dest": dest, "body": _to_json(body)}), file=sys.__stdout__, flush=True)

    def reply(self, request: dict[str, Any], body: dict[str, Any]) -> None:
        response = {"type": f"{request.get('type', '')}_ok", **body, "in_reply_to": request["msg_id"]}
        response.pop("src", None)  # A response that is passed on still names its first sender.
        self.send(request["src"], response)

    def set_timer(self, name: str, ms: float) -> None:
        self.timers[name] = _deadline(ms)

    def cancel_timer(self, name: str) -> None:
        self.timers.pop(name, None)

    def wake_at(self, deadline: int | None) -> None:
        self.timers.pop(None, None)
        if deadline is not None:
            self.timers[None] = deadline

    def write(self, key: str, value: Any) -> None:
        self.disk[key] = _to_json(value)

    def disk_append(self, key: str, item: Any) -> None:
        self.disk.setdefault(key, []).append(_to_json(item))

    def disk_truncate(self, key: str, length: int) -> None:
        del self.disk.setdefault(key, [])[length:]

    def flush(self) -> int:
        if self.file:
            with self.file.with_suffix(".tmp").open("w") as draft:
                json.dump(self.disk, draft)
                draft.flush()
                os.fsync(draft.fileno())
            os.replace(draft.name, self.file)
        return 0

    def watch_sync(self, number: int) -> bool:
        return False  # `flush` blocks, so no sync is ever pending.

    def monotonic_ns(self) -> int:
        return time.monotonic_ns() - self.started_ns

    def wall_clock(self) -> int:
        return time.time_ns() // 1_000_000

    def fire_due_timer(self) -> float | None:
        """Fires at most one timer, and returns how many seconds the process may then wait for a message."""
        if not self.timers:
            return None
        name, deadline = min(self.timers.items(), key=lambda timer: timer[1])
        if (remaining := deadline - self.monotonic_ns()) > 0:
            return remaining / 1e9
        del self.timers[name]
        if name is None:
            _on_alarm()
        else:
            _on_timer(name)
        return 0

    def deliver(self, message: dict[str, Any]) -> None:
        if not message["src"].startswith("c"):
            _on_message(message)
        elif message["type"] == "topology" and not _expects_topology:
            self.reply(message, {})
        else:
            _on_request(message)


_process: _Process | None = None
_expects_topology = False
_groups: dict[str, Any] = {}


def _host(name: str, *arguments: object) -> Any:
    if _process is None:
        raise RuntimeError("no node is running. Call this from a handler, and start with: python3 potholes.py node.py")
    return getattr(_process, name)(*arguments)


def _read_lines(lines: queue.SimpleQueue[bytes]) -> None:
    # A daemon thread that blocks on sys.stdin would make the interpreter abort at exit.
    with open(sys.stdin.fileno(), "rb", closefd=False) as stdin:
        for line in stdin:
            if line.strip():
                lines.put(line)
    lines.put(b"")


def _serve(node_class: type, disk_folder: Path | None) -> None:
    global _process
    lines: queue.SimpleQueue[bytes] = queue.SimpleQueue()
    threading.Thread(target=_read_lines, args=(lines,), daemon=True).start()
    inbox: list[dict[str, Any]] = []  # A peer's message can arrive before `init`.
    while True:
        timeout = _process.fire_due_timer() if _process else None
        try:
            line = lines.get(timeout=timeout)
        except queue.Empty:
            continue
        if not line:
            return
        envelope = json.loads(line)
        message = {**envelope["body"], "src": envelope["src"]}
        if _process is None and message["type"] == "init":
            _process = _Process(message, disk_folder)
            reply(message)
            _on_start(node_class, _to_json(_process.disk), _process.count_start())
        else:
            inbox.append(message)
        while _process and inbox:
            _process.deliver(inbox.pop(0))


def _find_groups(program: dict[str, Any], folder: Path) -> Any:
    """Returns GROUPS from the main file, from class Node or from another of the program's files."""
    modules = [vars(it) for it in list(sys.modules.values()) if Path(getattr(it, "__file__", None) or "/").parent == folder]
    return next((names["GROUPS"] for names in [program, vars(program["Node"]), *modules] if "GROUPS" in names), {})


def _find_files(main: Path) -> list[Path]:
    """Returns the main file and the files beside it that it imports, directly or not."""
    files = [main]
    for file in files:
        for node in ast.walk(ast.parse(file.read_bytes(), file)):
            modules = [alias.name for alias in node.names] if isinstance(node, ast.Import) else []
            if isinstance(node, ast.ImportFrom) and node.module:
                modules = [node.module]
            for module in modules:
                sibling = main.with_name(f"{module}.py")
                if module not in ("potholes", "textbook") and sibling not in files and sibling.is_file():
                    files.append(sibling)
    return files


def _run_program(files: list[Path]) -> ModuleType:
    """Runs the main file, with the `__name__` and the imports that it would have in the simulator."""
    main = files[0]
    sys.path.insert(0, str(main.parent))
    for file in files[1:]:
        if file.stem not in sys.builtin_module_names:
            sys.modules.pop(file.stem, None)  # The file hides any library module that this runner has imported.
    program = ModuleType(main.stem if len(files) > 1 else "node")
    program.__file__ = str(main)
    sys.modules[program.__name__] = program
    exec(compile(main.read_bytes(), main, "exec", dont_inherit=True), vars(program))  # noqa: S102
    return program


def _main(arguments: list[str]) -> None:
    global _expects_topology, _groups
    if len(arguments) not in (1, 2) or not Path(arguments[0]).is_file():
        sys.exit("usage: python3 potholes.py node.py [DISK_FOLDER]")
    sys.stdout = sys.stderr  # Standard output carries the messages.
    sys.modules["potholes"] = sys.modules[__name__]
    _add_builtins(sys.modules[__name__])
    files = _find_files(Path(arguments[0]).resolve())
    source = b"".join(file.read_bytes() for file in files)
    _expects_topology = b'"topology"' in source or b"'topology'" in source
    program = vars(_run_program(files))
    if "Node" not in program:
        sys.exit(f"{arguments[0]} has no class Node")
    if _invariants:
        print("check skipped: CPython cannot check invariants. Remove them, or run the program with --code.")
    _groups = _find_groups(program, Path(arguments[0]).resolve().parent)
    _serve(program["Node"], Path(arguments[1]) if len(arguments) == 2 else None)


if __name__ == "__main__":
    _main(sys.argv[1:])
