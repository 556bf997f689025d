"""Compares sequences by their longest common blocks."""

from collections import namedtuple as _namedtuple

Match = _namedtuple("Match", "a b size")


class SequenceMatcher:
    def __init__(self, isjunk=None, a="", b="", autojunk: bool = True) -> None:
        if isjunk or autojunk and len(b) >= 200:
            _unsupported("the junk heuristics of difflib")
        self.a, self.b = a, b

    def find_longest_match(self, alo: int = 0, ahi: int | None = None, blo: int = 0, bhi: int | None = None) -> Match:
        best, runs = Match(alo, blo, 0), {}
        for i, item in enumerate(self.a[alo:ahi], alo):
            runs = {j + 1: runs.get(j, 0) + 1 for j, other in enumerate(self.b[blo:bhi], blo) if other == item}
            for end, size in runs.items():
                if size > best.size:
                    best = Match(i + 1 - size, end - size, size)
        return best

    def _blocks(self, alo: int, ahi: int | None, blo: int, bhi: int | None) -> list:
        i, j, size = best = self.find_longest_match(alo, ahi, blo, bhi)
        return [*self._blocks(alo, i, blo, j), best, *self._blocks(i + size, ahi, j + size, bhi)] if size else []

    def get_matching_blocks(self) -> list:
        return self._blocks(0, None, 0, None) + [Match(len(self.a), len(self.b), 0)]

    def get_opcodes(self) -> list:
        edits, a_end, b_end = [], 0, 0
        for i, j, size in self.get_matching_blocks():
            edits.append(("insert" if i == a_end else "delete" if j == b_end else "replace", a_end, i, b_end, j))
            edits.append(("equal", i, a_end := i + size, j, b_end := j + size))
        return [edit for edit in edits if edit[1] < edit[2] or edit[3] < edit[4]]

    def ratio(self) -> float:
        total = len(self.a) + len(self.b)
        return 2 * sum(block.size for block in self.get_matching_blocks()) / total if total else 1.0


def get_close_matches(word: str, possibilities, n: int = 3, cutoff: float = 0.6) -> list:
    ranked = sorted([(SequenceMatcher(None, other, word).ratio(), other) for other in possibilities], reverse=True)
    return [other for ratio, other in ranked[:n] if ratio >= cutoff]
