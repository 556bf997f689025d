import heapq
from collections import defaultdict

ROADS = """dorm gym 4
dorm cafe 1
cafe gym 2
gym lab 5
cafe library 7.5"""
graph = defaultdict(dict)
for line in ROADS.splitlines():
    u, v, w = line.split()
    graph[u][v] = graph[v][u] = float(w)

def dijkstra(start):
    pq, done = [(0, [start])], set()
    while pq:
        cost, path = heapq.heappop(pq)
        if path[-1] in done:
            continue
        done.add(path[-1])
        yield cost, path
        for nxt, w in graph[path[-1]].items():
            heapq.heappush(pq, (cost + w, [*path, nxt]))

for cost, path in dijkstra("dorm"):
    print(f"{cost:5.1f} min  {' > '.join(path)}")
