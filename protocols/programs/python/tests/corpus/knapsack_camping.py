from collections import namedtuple

Item = namedtuple("Item", "name weight value")

def knapsack(items, cap):
    dp = [[0] * (cap + 1) for _ in range(len(items) + 1)]
    for i, item in enumerate(items, 1):
        for w in range(cap + 1):
            dp[i][w] = dp[i - 1][w]
            if item.weight <= w:
                dp[i][w] = max(dp[i][w], dp[i - 1][w - item.weight] + item.value)
    chosen = []
    for i in reversed(range(len(items))):
        if dp[i + 1][cap] != dp[i][cap]:
            chosen.append(items[i])
            cap -= items[i].weight
    return dp[-1][-1], chosen

gear = [Item("tent", 5, 10), Item("stove", 4, 7), Item("map", 1, 6), Item("food", 3, 9)]
best, packed = knapsack(gear, cap=9)
print(best, *packed, sep="\n")
