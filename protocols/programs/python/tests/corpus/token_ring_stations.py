from collections import deque

def station(name, frames):
    sent = 0
    while frames:
        token = yield
        print(f"token {token}: {name} sends {frames.pop(0)!r}")
        sent += 1
    return name, sent

ring = deque(station(n, list(f)) for n, f in [("A", "xy"), ("B", "p"), ("C", "klm")])
for s in ring:
    s.send(None)
token = 0
while ring:
    token += 1
    try:
        ring[0].send(token)
        ring.rotate(-1)
    except StopIteration as done:
        print("leaves:", done.value)
        ring.popleft()
