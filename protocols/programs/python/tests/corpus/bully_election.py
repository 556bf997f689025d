from collections import Counter, deque

net, stats = deque([("election", 0, 0)]), Counter()

class Node:
    def __init__(self, pid):
        self.pid, self.leader, self.running = pid, None, False

    def on_election(self, src):
        if self.running:
            return
        self.running = True
        higher = [p for p in alive if p > self.pid]
        kind = "election" if higher else "coordinator"
        net.extend((kind, self.pid, p) for p in higher or alive)

    def on_coordinator(self, src):
        self.leader = src

alive = {p: Node(p) for p in (0, 1, 3, 4)}
while net:
    kind, src, dst = net.popleft()
    stats[kind] += 1
    getattr(alive[dst], f"on_{kind}")(src)
print([n.leader for n in alive.values()], stats, stats.total())
