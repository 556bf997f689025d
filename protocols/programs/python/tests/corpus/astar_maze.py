from queue import PriorityQueue

maze = [list(r) for r in ("...#....", ".#.#.##.", ".#...#..", "...#.#..")]
goal = (3, 7)
frontier = PriorityQueue()
frontier.put((0, (0, 0)))
cost, parent = {(0, 0): 0}, {}
while not frontier.empty():
    _, (r, c) = frontier.get()
    if (r, c) == goal:
        break
    for y, x in (r+1, c), (r-1, c), (r, c+1), (r, c-1):
        if 0 <= y < 4 and 0 <= x < 8 and maze[y][x] != "#":
            if cost[r, c] + 1 < cost.get((y, x), 999):
                cost[y, x] = cost[r, c] + 1
                parent[y, x] = r, c
                frontier.put((cost[y, x] + abs(goal[0]-y) + abs(goal[1]-x), (y, x)))
cell = goal
while cell:
    maze[cell[0]][cell[1]] = "*"
    cell = parent.get(cell)
print(cost[goal], *map("".join, maze), sep="\n")
