from collections import defaultdict

N, F = 4, 1

class Node:
    def __init__(self):
        self.votes, self.sent, self.output = defaultdict(set), set(), None

    def handle(self, src, kind, v):
        self.votes[kind, v].add(src)
        if kind == "init":
            yield "echo"
        if len(self.votes["echo", v]) >= N - F or len(self.votes["ready", v]) > F:
            yield "ready"
        if len(self.votes["ready", v]) > 2 * F:
            self.output = v

for alive in (4, 3, 2):
    nodes, bus = [Node() for _ in range(alive)], [(0, "init", 42)]
    while bus:
        msg = bus.pop()
        for i, node in enumerate(nodes):
            for kind in node.handle(*msg):
                if kind not in node.sent:
                    node.sent.add(kind)
                    bus.append((i, kind, msg[-1]))
    print(alive, "alive:", [n.output for n in nodes])
