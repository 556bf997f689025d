class Acceptor:
    promised = 0
    accepted = (0, None)

    def prepare(self, n):
        if n > self.promised:
            self.promised = n
            return self.accepted

    def accept(self, n, value):
        if n < self.promised:
            return False
        self.promised, self.accepted = n, (n, value)
        return True

def propose(n, value, reachable):
    promises = [p for a in reachable if (p := a.prepare(n))]
    if len(promises) < 3:
        return "no quorum"
    value = max(promises)[1] or value
    return value if sum(a.accept(n, value) for a in reachable) >= 3 else "rejected"

nodes = [Acceptor() for _ in range(5)]
print(propose(2, "tea", nodes[:3]))
print(propose(1, "juice", nodes))
print(propose(3, "coffee", nodes[2:]))
