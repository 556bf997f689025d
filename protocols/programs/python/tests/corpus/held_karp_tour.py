from itertools import combinations, permutations

D = [[0, 2, 9, 10, 7], [1, 0, 6, 4, 3], [15, 7, 0, 8, 3],
     [6, 3, 12, 0, 11], [9, 7, 5, 6, 0]]
cities = range(1, len(D))

def held_karp():
    best = {(frozenset([c]), c): D[0][c] for c in cities}
    for size in cities[1:]:
        for S in map(frozenset, combinations(cities, size)):
            for c in S:
                best[S, c] = min(best[S - {c}, p] + D[p][c] for p in S if p != c)
    return min(best[frozenset(cities), c] + D[c][0] for c in cities)

def length(tour):
    return sum(D[a][b] for a, b in zip((0, *tour), (*tour, 0)))

brute = min(permutations(cities), key=length)
print("dynamic programming:", held_karp())
print("brute force:", length(brute), brute)
