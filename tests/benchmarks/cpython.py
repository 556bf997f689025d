"""Times a lin-kv program's handlers under CPython, and prints the result as JSON.

A small simulation without faults records every call into potholes.py's scheduler, and every result of a call to the
host. Only a replay of that recording is timed, so the time covers the program and the scheduler but no host.
"""

import argparse
import gc
import heapq
import itertools
import json
import random
import statistics
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from types import ModuleType
from typing import Any

Message = dict[str, Any]
Handler = Callable[..., None]

NS_PER_MS = 1_000_000
SEED = 1

# These follow the defaults of the `yours` lab.
CLIENTS = 3
KEYS = 3
LATENCY_MS = (10, 40)
MEAN_THINK_MS = 300
CLIENT_TIMEOUT_MS = 1000


@dataclass(frozen=True)
class Program:
    """The paths of potholes.py and of a node's source."""

    module: Path
    source: Path

    def load(self, host: Callable[..., object]) -> dict[str, Handler]:
        """Returns a new node's entry points. The scheduler's state is global, so each node has its own modules."""
        scheduler = load_module("potholes", self.module)
        scheduler["_host"] = host
        node_class = load_module("node", self.source)["Node"]
        handlers = {event: scheduler[f"_on_{event}"] for event in ("request", "message", "timer", "alarm")}
        return {"start": lambda: scheduler["_on_start"](node_class, {}, 1), **handlers}


def load_module(name: str, path: Path) -> dict[str, Any]:
    module = sys.modules[name] = ModuleType(name)
    exec(compile(path.read_bytes(), path, "exec"), vars(module))  # noqa: S102
    return vars(module)


@dataclass
class Recording:
    """All that the nodes received. Values are stored as JSON, because a handler may change what it is given."""

    events: list[tuple[str, str, str]] = field(default_factory=list)  # node, entry point, arguments
    host_results: list[str] = field(default_factory=list)


class Cluster:
    """Nodes and clients on a reliable network, in virtual time."""

    def __init__(self, program: Program, size: int) -> None:
        self.now_ns = 0
        self.queue: list[tuple[int, int, Callable[[], None]]] = []
        self.sequence = itertools.count()
        self.rng = random.Random(SEED)
        self.recording = Recording()
        self.peer_messages = 0
        self.nodes = {f"n{i + 1}": Host(self, f"n{i + 1}", program) for i in range(size)}
        self.clients = {f"c{i + 1}": Client(self, f"c{i + 1}", f"n{i % size + 1}") for i in range(CLIENTS)}

    def schedule(self, delay_ms: float, action: Callable[[], None]) -> None:
        heapq.heappush(self.queue, (self.now_ns + round(delay_ms * NS_PER_MS), next(self.sequence), action))

    def send(self, source: str, dest: str, body: Message) -> None:
        message = json.loads(json.dumps({**body, "src": source}, sort_keys=True))
        receiver = self.nodes.get(dest) or self.clients[dest]
        self.peer_messages += source in self.nodes and dest in self.nodes
        self.schedule(self.rng.uniform(*LATENCY_MS), lambda: receiver.receive(message))

    def run(self, seconds: int) -> None:
        random.seed(SEED)
        for node in self.nodes.values():
            node.handle("start")
        for client in self.clients.values():
            client.think()
        while self.queue[0][0] <= seconds * 1000 * NS_PER_MS:
            self.now_ns, _, action = heapq.heappop(self.queue)
            action()


class Host:
    """Implements potholes.py's `_host` for one node."""

    def __init__(self, cluster: Cluster, name: str, program: Program) -> None:
        self.cluster = cluster
        self.name = name
        self.timers: dict[tuple[str, ...], Callable[[], None]] = {}
        self.handlers = program.load(self.record_call)

    def receive(self, message: Message) -> None:
        self.handle("request" if message["src"] in self.cluster.clients else "message", message)

    def handle(self, event: str, *arguments: object) -> None:
        self.cluster.recording.events.append((self.name, event, json.dumps(arguments)))
        self.handlers[event](*arguments)

    def set_timer(self, delay_ms: float, *event: str) -> None:
        def fire() -> None:
            if self.timers.get(event) is fire:
                self.handle(*event)

        self.timers[event] = fire
        self.cluster.schedule(delay_ms, fire)

    def record_call(self, *call: Any) -> object:
        result = self.execute(call)
        self.cluster.recording.host_results.append(json.dumps(result))
        return result

    def execute(self, call: tuple[Any, ...]) -> object:
        match call:
            case ["me"]:
                return self.name
            case ["nodes"]:
                return list(self.cluster.nodes)
            case ["monotonic_ns"]:
                return self.cluster.now_ns
            case ["send", dest, body]:
                self.cluster.send(self.name, dest, body)
            case ["reply", request, body]:
                response = {"type": f"{request['type']}_ok", **body, "in_reply_to": request["msg_id"]}
                self.cluster.send(self.name, request["src"], response)
            case ["set_timer", name, delay_ms]:
                self.set_timer(delay_ms, "timer", name)
            case ["wake_at", None]:
                self.timers.pop(("alarm",), None)
            case ["wake_at", deadline_ns]:
                self.set_timer((deadline_ns - self.cluster.now_ns) / NS_PER_MS, "alarm")
            case ["write" | "disk_append" | "disk_truncate" | "flush", *_]:
                pass  # No node restarts, so nothing reads the disk.
            case _:
                raise NotImplementedError(f"the benchmark's host lacks {call[0]}(). Add it to Host.execute")
        return None


class Client:
    """Sends reads, writes and compare-and-sets to one node, one at a time."""

    def __init__(self, cluster: Cluster, name: str, node: str) -> None:
        self.cluster = cluster
        self.name = name
        self.node = node
        self.msg_id = 0
        self.responses = 0
        self.written: dict[int, int] = {}

    def think(self) -> None:
        self.msg_id += 1
        self.cluster.schedule(self.cluster.rng.uniform(0, 2 * MEAN_THINK_MS), self.request)

    def request(self) -> None:
        msg_id, key = self.msg_id, self.cluster.rng.randrange(KEYS)
        bodies: list[Message] = [
            {"type": "read"},
            {"type": "write", "value": msg_id},
            {"type": "cas", "from": self.written.get(key, 0), "to": msg_id},
        ]
        body = self.cluster.rng.choice(bodies)
        if body["type"] != "read":
            self.written[key] = msg_id
        self.cluster.send(self.name, self.node, {**body, "key": key, "msg_id": msg_id})
        self.cluster.schedule(CLIENT_TIMEOUT_MS, lambda: self.give_up(msg_id))

    def give_up(self, msg_id: int) -> None:
        if msg_id == self.msg_id:
            self.think()

    def receive(self, message: Message) -> None:
        if message["in_reply_to"] == self.msg_id:
            self.responses += 1
            self.think()


def time_replay(program: Program, cluster: Cluster) -> float:
    """Returns the CPU seconds that new nodes take to handle what the cluster's nodes received."""
    results = iter([json.loads(result) for result in cluster.recording.host_results])
    nodes = {name: program.load(lambda *_: next(results)) for name in cluster.nodes}
    calls = [(nodes[name][event], json.loads(arguments)) for name, event, arguments in cluster.recording.events]
    random.seed(SEED)
    gc.freeze()  # Otherwise the handlers would pay for the collector's scans of the recording.
    start = time.process_time()
    for handler, arguments in calls:
        handler(*arguments)
    seconds = time.process_time() - start
    gc.unfreeze()
    if list(results):
        raise RuntimeError(f"the replay diverged from the recording. Check that {program.source} is deterministic")
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("module", type=Path, help="potholes.py")
    parser.add_argument("source", type=Path, help="the node's program")
    parser.add_argument("--nodes", type=int, required=True)
    parser.add_argument("--seconds", type=int, required=True, help="the simulated length of the run")
    parser.add_argument("--repeats", type=int, required=True)
    options = parser.parse_args()
    program = Program(options.module, options.source)
    cluster = Cluster(program, options.nodes)
    cluster.run(options.seconds)
    result = {
        "seconds": statistics.median(time_replay(program, cluster) for _ in range(options.repeats)),
        "handler_calls": len(cluster.recording.events),
        "responses": sum(client.responses for client in cluster.clients.values()),
        "peer_messages": cluster.peer_messages,
    }
    print(json.dumps(result))


if __name__ == "__main__":
    main()
