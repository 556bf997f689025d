from collections import namedtuple

Probe = namedtuple("Probe", "origin to hops", defaults=[0])

def on_probe(probe, waits, seen):
    if probe.to in seen:
        return []
    seen.add(probe.to)
    return [probe._replace(to=n, hops=probe.hops + 1) for n in waits.get(probe.to, ())]

def detect(origin, waits):
    wire, seen = [Probe(origin, origin)], set()
    while wire:
        p = wire.pop(0)
        if p.hops and p.to == origin:
            return p._asdict()
        wire += on_probe(p, waits, seen)

waits = {"T1": ["T2"], "T2": ["T3", "T5"], "T3": ["T1"], "T4": ["T5"]}
for t in waits:
    print(t, detect(t, waits) or "not in a cycle")
