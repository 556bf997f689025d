import queue

def elect(ids):
    right = dict(zip(ids, ids[1:] + ids[:1]))
    wire = queue.Queue()
    for i in ids:
        wire.put((right[i], i))
    hops = 0
    while wire.qsize():
        me, candidate = wire.get_nowait()
        hops += 1
        if candidate == me:
            return me, hops
        elif candidate > me:
            wire.put((right[me], candidate))

# best, worst and a mixed arrangement
for ring in ([1, 2, 3, 4, 5], [5, 4, 3, 2, 1], [3, 5, 1, 4, 2]):
    leader, hops = elect(ring)
    print(f"{ring}: leader {leader} "
          f"after {hops} messages")
