import sys
from decimal import Decimal

def fewest(coins, amount):
    dp = [0] + [sys.maxsize] * amount
    for c in coins:
        for a in range(c, amount + 1):
            dp[a] = min(dp[a], dp[a - c] + 1)
    return -1 if dp[amount] == sys.maxsize else dp[amount]

def greedy(coins, amount):
    used = 0
    for c in sorted(coins, reverse=True):
        used += amount // c
        amount %= c
    return used

for price in ("4.70", "3.59", "5.00"):
    change = Decimal("5.00") - Decimal(price)
    args = [1, 10, 25], int(change * 100)
    sys.stdout.write(f"{change}: best {fewest(*args)}, greedy {greedy(*args)}\n")
