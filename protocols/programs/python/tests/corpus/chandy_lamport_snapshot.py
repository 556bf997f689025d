from collections import deque

money = {n: 100 for n in "ABC"}
channels = {(a, b): deque() for a in money for b in money if a != b}
snapshot, in_flight, closed = {}, [], set()

def record(n):
    if n not in snapshot:
        snapshot[n] = money[n]
        for (a, _), q in channels.items():
            if a == n:
                q.append("MARK")

def deliver(a, b, msg):
    if msg == "MARK":
        record(b)
        closed.add((a, b))
    else:
        money[b] += msg
        if b in snapshot and (a, b) not in closed:
            in_flight.append(msg)

record("A")
for a, b, n in [("B", "A", 20), ("A", "C", 5), ("C", "B", 7)]:
    money[a] -= n
    channels[a, b].append(n)
while any(channels.values()):
    for link, q in channels.items():
        if q:
            deliver(*link, q.popleft())
print(snapshot, in_flight, sum(snapshot.values()) + sum(in_flight))
