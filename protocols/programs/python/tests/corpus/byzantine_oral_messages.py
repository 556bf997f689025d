from collections import Counter

def relay(src, dst, order, traitors):
    return ("stay", "go")[dst % 2] if src in traitors else order

def majority(votes):
    (value, n), = Counter(votes).most_common(1)
    return value if 2 * n > len(votes) else "stay"

def om(m, boss, others, order, traitors):
    heard = {g: relay(boss, g, order, traitors) for g in others}
    if m == 0:
        return heard
    echo = {g: om(m - 1, g, others - {g}, heard[g], traitors) for g in others}
    return {g: majority([heard[g]] + [echo[h][g] for h in others - {g}]) for g in others}

for n, bad in [(4, {3}), (4, {0}), (3, {1}), (7, {0, 5})]:
    result = om(len(bad), 0, set(range(1, n)), "go", bad)
    loyal = {g: v for g, v in result.items() if g not in bad}
    print(n, "generals, traitors", bad, loyal)
