from math import inf, log

class NegativeCycle(Exception):
    pass

def bellman_ford(edges, source):
    dist = {v: inf for pair in edges for v in pair}
    dist[source] = 0
    for _ in range(len(dist) - 1):
        for (u, v), w in edges.items():
            dist[v] = min(dist[v], dist[u] + w)
    if any(dist[u] + w < dist[v] - 1e-9 for (u, v), w in edges.items()):
        raise NegativeCycle("arbitrage from " + source)
    return dist

for back in (1.2, 1.5):
    rates = {("USD", "EUR"): .9, ("EUR", "GBP"): .85, ("GBP", "USD"): back}
    try:
        d = bellman_ford({k: -log(r) for k, r in rates.items()}, "USD")
    except NegativeCycle as e:
        print("found", e)
    else:
        print({k: round(v, 3) for k, v in d.items()})
