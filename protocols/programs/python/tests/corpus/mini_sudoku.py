import textwrap

board = [[int(c) for c in row] for row in textwrap.wrap("1000003004000002", 4)]

def options(r, c):
    used = {*board[r], *(row[c] for row in board)}
    used |= {board[r - r % 2 + i][c - c % 2 + j] for i in (0, 1) for j in (0, 1)}
    return set(range(1, 5)).difference(used)

def solve(pos=0):
    if pos == 16: return True
    r, c = divmod(pos, 4)
    if board[r][c]: return solve(pos + 1)
    for n in options(r, c):
        board[r][c] = n
        if solve(pos + 1): return True
    board[r][c] = 0
    return False

print("solved" if solve() else "impossible")
for row in board:
    print(*row)
