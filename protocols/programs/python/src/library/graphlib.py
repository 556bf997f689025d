"""Topological sorting."""


class CycleError(ValueError):
    pass


class TopologicalSorter:
    def __init__(self, graph: dict | None = None) -> None:
        self._successors, self._waiting, self._ready, self._running = {}, {}, None, set()
        for node, predecessors in (graph or {}).items():
            self.add(node, *predecessors)

    def add(self, node, *predecessors) -> None:
        if self._ready is not None:
            raise ValueError("Nodes cannot be added after a call to prepare()")
        self._successors.setdefault(node, [])
        self._waiting[node] = self._waiting.get(node, 0) + len(predecessors)
        for predecessor in predecessors:
            self._successors.setdefault(predecessor, []).append(node)

    def prepare(self) -> None:
        if self._ready is not None:
            raise ValueError("cannot prepare() more than once")
        self._ready = [node for node in self._successors if not self._waiting.get(node)]
        seen, path = set(), {_MISSING: iter(self._successors)}
        while path:
            node = next(path[next(reversed(path))], _MISSING)
            if node is _MISSING:
                path.popitem()
            elif node in path:
                walk = [*path, node]
                raise CycleError("nodes are in a cycle", walk[walk.index(node) :])
            elif node not in seen:
                seen.add(node)
                path[node] = iter(self._successors[node])

    def is_active(self) -> bool:
        if self._ready is None:
            raise ValueError("prepare() must be called first")
        return bool(self._ready or self._running)

    __bool__ = is_active

    def get_ready(self) -> tuple:
        ready, self._ready = tuple(self._ready) if self.is_active() else (), []
        self._running.update(ready)
        return ready

    def done(self, *nodes) -> None:
        for node in nodes:
            if node not in self._running:
                raise ValueError(f"node {node!r} was not passed out (still not ready)")
            self._running.remove(node)
            for successor in self._successors[node]:
                self._waiting[successor] -= 1
                if not self._waiting[successor]:
                    self._ready.append(successor)

    def static_order(self):
        self.prepare()
        while ready := self.get_ready():
            yield from ready
            self.done(*ready)
