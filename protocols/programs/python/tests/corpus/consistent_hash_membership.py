from bisect import bisect_left, insort
from hashlib import md5

class Router:
    def __init__(self):
        self.ring = []
    @staticmethod
    def hash(text):
        return int(md5(text.encode()).hexdigest(), 16) % 1000
    def handle(self, event):
        name = event[1:]
        if event.startswith("+"):
            for v in range(4):
                insort(self.ring, (self.hash(f"{name}#{v}"), name))
        else:
            self.ring = [e for e in self.ring if e[1] != name]
    def owner(self, key):
        return self.ring[bisect_left(self.ring, (self.hash(key),)) % len(self.ring)][1]

router, old = Router(), {}
for event in ["+red", "+green", "+blue", "-red"]:
    router.handle(event)
    new = {k: router.owner(k) for k in map("key{}".format, range(30))}
    print(event, "moves", len(new.items() - old.items()))
    old = new
