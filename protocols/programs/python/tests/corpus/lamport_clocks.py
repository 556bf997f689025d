class Process:
    history = []

    def __init__(self, name):
        self.name = name
        self.clock = 0

    def event(self, what, seen=0):
        self.clock = max(self.clock, seen) + 1
        self.history.append((self.clock, self.name, what))
        return self.clock

    def on_message(self, stamp):
        self.event("receive", seen=stamp)

p, q, r = [Process(n) for n in "PQR"]
slow = p.event("send")
p.event("compute")
q.on_message(p.event("send"))
r.on_message(q.event("send"))
r.on_message(slow)
for entry in sorted(Process.history):
    print("t=%02d %s %s" % entry)
