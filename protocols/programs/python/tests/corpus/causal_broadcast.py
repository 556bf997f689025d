from itertools import permutations

class Replica:
    def __init__(self):
        self.vc, self.held, self.log = [0, 0], [], []

    def ready(self, msg):
        src, vc, _ = msg
        return vc[src] == self.vc[src] + 1 and \
            all(t <= self.vc[i] for i, t in enumerate(vc) if i != src)

    def receive(self, msg):
        self.held.append(msg)
        while m := next(filter(self.ready, self.held), None):
            self.held.remove(m)
            self.vc[m[0]] += 1
            self.log.append(m[2])

for order in permutations([(0, [1, 0], "ask"), (1, [1, 1], "answer"), (0, [2, 0], "bump")]):
    r = Replica()
    for msg in order:
        r.receive(msg)
    print([text for *_, text in order], "=>", r.log)
