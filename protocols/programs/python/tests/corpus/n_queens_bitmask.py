from typing import List

class Solution:
    def solveNQueens(self, n: int) -> List[List[str]]:
        res = []

        def place(rows, cols, d1, d2):
            if len(rows) == n:
                res.append([f"{r:0{n}b}".replace("0", ".").replace("1", "Q") for r in rows])
                return
            free = ~(cols | d1 | d2) & ((1 << n) - 1)
            while free:
                bit = free & -free
                free ^= bit
                place(rows + [bit], cols | bit, (d1 | bit) << 1, (d2 | bit) >> 1)

        place([], 0, 0, 0)
        return res

boards = Solution().solveNQueens(6)
print(f"{len(boards)=}")
print("\n".join(boards[0]))
