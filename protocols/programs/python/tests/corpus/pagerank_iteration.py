"""PageRank by power iteration."""
import math

def pagerank(links, damping=0.85, tol=1e-6):
    rank = dict.fromkeys(links, 1 / len(links))
    while True:
        new = dict.fromkeys(links, (1 - damping) / len(links))
        for page, targets in links.items():
            targets = targets or list(links)
            for t in targets:
                new[t] += damping * rank[page] / len(targets)
        if all(math.isclose(new[p], rank[p], abs_tol=tol) for p in links):
            return new
        rank = new

print(__doc__)
r = pagerank({"home": ["blog", "faq"], "blog": ["home"], "faq": [], "ad": ["home"]})
for page in sorted(r, key=r.get, reverse=True):
    print(f"{page:.<8}{r[page]:.4f} {'#' * int(r[page] * 40)}")
print(round(math.fsum(r.values()), 6))
