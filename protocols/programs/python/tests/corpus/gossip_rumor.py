import random

class Peer:
    def __init__(self):
        self.rumors = set()

    def on_gossip(self, rumors):
        missing = self.rumors - rumors
        self.rumors |= rumors
        return missing

rng = random.Random(2024)
peers = [Peer() for _ in range(16)]
peers[0].rumors.add("exam moved")
peers[9].rumors.add("free pizza")
while any(len(p.rumors) < 2 for p in peers):
    order = peers[:]
    rng.shuffle(order)
    for p in order:
        other = rng.choice([q for q in peers if q is not p])
        p.rumors.update(other.on_gossip(p.rumors))
    print("".join(".o@"[len(p.rumors)] for p in peers))
