from collections import deque

GRAPH = {0: [1, 2], 1: [0, 2, 3], 2: [0, 1], 3: [1]}
mail = deque([(None, 0, 0)])

class Receive:
    def __await__(self):
        return (yield)

async def node(me):
    parent, _ = await Receive()
    others = [n for n in GRAPH[me] if n != parent]
    mail.extend((me, n, 0) for n in others)
    size = 1
    for _ in others:
        size += (await Receive())[1]
    print(f"{me=} {parent=} {size=}")
    if parent is not None:
        mail.append((me, parent, size))

tasks = {n: node(n) for n in GRAPH}
for task in tasks.values():
    task.send(None)
while mail:
    src, dst, n = mail.popleft()
    try:
        tasks[dst].send((src, n))
    except StopIteration:
        del tasks[dst]
