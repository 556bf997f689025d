import collections

cap = collections.defaultdict(lambda: collections.defaultdict(int))
for (u, v), c in dict(sa=10, sb=5, ab=15, at=4, bt=10).items():
    cap[u][v] = c

def augmenting_path(s, t):
    q = collections.deque([(s, [])])
    seen = {s}
    while q:
        u, path = q.popleft()
        if u == t:
            return path
        for v, c in cap[u].items():
            if c and v not in seen:
                seen.add(v)
                q.append((v, path + [(u, v)]))

flow = 0
while path := augmenting_path("s", "t"):
    push = min(cap[u][v] for u, v in path)
    for u, v in path:
        cap[u][v] -= push
        cap[v][u] += push
    flow += push
    print(path, "total", flow)
