import heapq
from dataclasses import dataclass, field

@dataclass(order=True)
class Event:
    time: float
    action: object = field(compare=False)

events, last = [], {}

def on_beat(now, node):
    last[node] = now
    heapq.heappush(events, Event(now + 1.5, lambda t: on_timeout(t, node, now)))

def on_timeout(now, node, armed):
    if last[node] == armed:
        print(f"[{now:06.2f}] suspect {node}")

for node, times in dict(web=range(7), db=[0, 1], cache=[0, 2.2, 3, 5]).items():
    for t in times:
        heapq.heappush(events, Event(t, lambda now, n=node: on_beat(now, n)))
while events[0].time < 7:
    e = heapq.heappop(events)
    e.action(e.time)
print(last)
