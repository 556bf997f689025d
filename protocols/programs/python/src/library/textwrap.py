"""Wraps and indents text."""

import re as _re

# A line may break around spaces, after a hyphen inside a word, and around a dash between words.
_LETTER, _WORD_END = r"[^\W\d]", r"""[\w"',.!?&]"""
_HYPHEN = rf"(?:(?<={_LETTER * 2}-)|(?<={_LETTER}-{_LETTER}-))(?={_LETTER}-?{_LETTER})"
_BREAK = rf"( +|(?<={_WORD_END})--+(?=\w))|{_HYPHEN}"


def dedent(text: str) -> str:
    lines = [line if line.strip(" \t") else "" for line in text.split("\n")]
    margins = [line.removesuffix(line.lstrip(" \t")) for line in lines if line]
    common = min(margins, default="")
    while not all(margin.startswith(common) for margin in margins):
        common = common[:-1]
    return "\n".join([line[len(common) :] for line in lines])


def indent(text: str, prefix: str, predicate=None) -> str:
    return "".join([prefix + line if (predicate or str.strip)(line) else line for line in text.splitlines(True)])


def _take_line(chunks, room: int, break_long_words: bool, break_on_hyphens: bool) -> list:
    line, left = [], room
    while chunks and len(chunks[0]) <= left:
        line.append(chunks.popleft())
        left -= len(line[-1])
    if chunks and len(word := chunks[0]) > room:
        if break_long_words:
            piece = word[: left if room > 0 else 1]
            if break_on_hyphens and "-" in piece.lstrip("-"):
                piece = piece[: piece.rfind("-") + 1]
            line.append(piece)
            chunks[0] = word[len(piece) :]
        elif not line:
            line.append(chunks.popleft())
    return line if line and line[-1].strip() else line[:-1]


def wrap(
    text: str, width: int = 70, *, initial_indent: str = "", subsequent_indent: str = "", break_long_words: bool = True,
    break_on_hyphens: bool = True, max_lines: int | None = None, placeholder: str = " [...]",
) -> list:  # fmt: skip
    if width <= 0:
        raise ValueError(f"invalid width {width} (must be > 0)")
    text, lines = text.expandtabs().translate(dict.fromkeys(b"\n\r\v\f", " ")), []
    chunks = _deque(filter(None, _re.split(_BREAK if break_on_hyphens and "-" in text else "( +)", text)))
    while chunks:
        margin = subsequent_indent if lines else initial_indent
        if lines and not chunks[0].strip():
            chunks.popleft()
        line = _take_line(chunks, width - len(margin), break_long_words, break_on_hyphens)
        if line and len(lines) + 1 == max_lines and ("".join(chunks).strip() or len(margin + "".join(line)) > width):
            while line and (not line[-1].strip() or len(margin + "".join(line) + placeholder) > width):
                line.pop()
            if not line and lines and len(last := lines[-1].rstrip() + placeholder) <= width:
                return lines[:-1] + [last]
            return lines + [margin + "".join(line) + (placeholder if line else placeholder.lstrip())]
        if line:
            lines.append(margin + "".join(line))
    return lines


def fill(text: str, width: int = 70, **options) -> str:
    return "\n".join(wrap(text, width, **options))


def shorten(text: str, width: int, **options) -> str:
    return fill(" ".join(text.split()), width, max_lines=1, **options)
