"""Regular expressions on strings, matched by backtracking. Being Python, a match is metered like any other code."""

NOFLAG = 0
I, M, S, U, X, A = IGNORECASE, MULTILINE, DOTALL, UNICODE, VERBOSE, ASCII = 2, 8, 16, 32, 64, 256
_FLAGS = dict(zip("imsuxa", (I, M, S, U, X, A)))
_CONTROLS = dict(zip("abfnrtv\\", "\a\b\f\n\r\t\v\\"))
_DIGITS, _UNBOUNDED = "0123456789", 1 << 62
_CATEGORIES = {"d": str.isdecimal, "s": str.isspace, "w": lambda letter: letter.isalnum() or letter == "_"}
_cache = {}


class error(Exception):
    def __init__(self, msg: str, pattern: str | None = None, pos: int | None = None) -> None:
        self.msg, self.pattern, self.pos = msg, pattern, pos
        super().__init__(msg if pos is None else f"{msg} at position {pos}")


class _Parser:
    """Compiles a pattern to the instructions of `_execute`. Jumps are relative, so pieces can be joined and repeated."""

    def __init__(self, source: str, flags: int) -> None:
        self.source, self.position, self.flags, self.groups, self.names = source, 0, flags, 0, {}

    def fail(self, message: str, position: int) -> None:
        raise error(message, self.source, position)

    def eat(self, text: str) -> bool:
        found = self.source.startswith(text, self.position)
        self.position += found * len(text)
        return found

    def take(self, count: int = 1) -> str:
        self.position += count
        return self.source[self.position - count : self.position]

    def take_while(self, letters: str) -> str:
        rest = self.source[self.position :]
        return self.take(len(rest) - len(rest.lstrip(letters)))

    def take_through(self, end: str) -> str:
        text = self.take(len(self.source[self.position :].split(end, 1)[0]))
        self.eat(end)
        return text

    def peek(self) -> str:
        while self.flags & X and (self.take_while(" \t\n\r\v\f") or self.source.startswith("#", self.position)):
            if self.eat("#"):
                self.take_through("\n")
        return self.source[self.position : self.position + 1]

    def alternatives(self) -> list:
        code = []
        while self.peek() not in "|)":
            code += self.repeated(self.atom())
        if not self.eat("|"):
            return code
        others = self.alternatives()
        return [("fork", 0, len(code) + 1), *code, ("jump", len(others), None), *others]

    def bounds(self) -> tuple | None:
        if bounds := {"*": (0, _UNBOUNDED), "+": (1, _UNBOUNDED), "?": (0, 1)}.get(self.peek()):
            self.take()
            return bounds
        start = self.position
        if self.eat("{") and not self.eat("}"):
            low = self.take_while(_DIGITS)
            high = self.take_while(_DIGITS) if self.eat(",") else low
            if self.eat("}"):
                return int(low or 0), int(high or _UNBOUNDED)
        self.position = start
        return None

    def repeated(self, body: list) -> list:
        if not (bounds := self.bounds()):
            return body
        (low, high), is_lazy, loop = bounds, self.eat("?"), -self.position
        if len(body) == 1 and body[0][0] == "letter" and not is_lazy:
            code = [("run", body[0][1], bounds)]
        else:
            count, size, code = 1 if high == _UNBOUNDED else high - low, len(body) + 3, body * low
            for after in reversed(range(0, count * size, size)):
                fork = ("fork", after + size - 1, 0) if is_lazy else ("fork", 0, after + size - 1)
                code += [fork, ("mark", loop, None), *body, ("again", loop, (-size if high == _UNBOUNDED else 0, after))]
        return [("atomic", code, None)] if self.eat("+") else code

    def atom(self) -> list:
        letter, multiline = self.take(), self.flags & M
        if letter in "*+?":
            self.fail("nothing to repeat", self.position - 1)
        if letter == "(":
            return self.group(self.position - 1)
        if letter == "[":
            return self.letter_set(self.position - 1)
        if letter == ".":
            return [("letter", len if self.flags & S else "\n".__ne__, None)]
        if letter == "^":
            return [("assert", lambda text, at: at == 0 or multiline and text[at - 1] == "\n", None)]
        if letter == "$":
            return [("assert", lambda text, at: text[at : at + (1 if multiline else 2)] in "\n", None)]
        if letter == "\\":
            if code := self.zero_width_escape() or self.back_reference():
                return code
            letter = self.escape()
        if isinstance(letter, str):
            letter = {letter, letter.swapcase() if self.flags & I else letter}.__contains__
        return [("letter", letter, None)]

    def zero_width_escape(self) -> list | None:
        is_word = self.category("w")

        def is_boundary(text: str, at: int) -> bool:
            return is_word(text[max(at - 1, 0) : at]) != is_word(text[at : at + 1])

        tests = {"A": lambda text, at: at == 0, "Z": lambda text, at: at == len(text), "b": is_boundary}
        tests["B"] = lambda text, at: text and not is_boundary(text, at)
        return [("assert", tests[self.take()], None)] if self.source[self.position :][:1] in tests else None

    def back_reference(self) -> list | None:
        if self.source.startswith("0", self.position) or not (number := self.take_while(_DIGITS)):
            return None
        if int(number) > self.groups:
            self.fail(f"invalid group reference {number}", self.position - len(number))
        return self.same_as(int(number))

    def same_as(self, group: int) -> list:
        return [("same", 2 * group, str.lower if self.flags & I else str)]

    def category(self, name: str):
        test, wanted, any_script = _CATEGORIES[name.lower()], name.islower(), not self.flags & A
        return test if wanted and any_script else lambda letter: (test(letter) and (any_script or letter.isascii())) == wanted

    def escape(self):
        """A letter, or a test for a category of letters."""
        letter = self.take()
        if not letter:
            self.fail("bad escape (end of pattern)", self.position - 2)
        if letter.lower() in _CATEGORIES:
            return self.category(letter)
        if letter in "xuU":
            return chr(int(self.take(2 << "xuU".index(letter)), 16))
        if letter in "01234567N":
            _unsupported(f"the escape \\{letter} in a regular expression")
        if letter not in _CONTROLS and letter.isascii() and letter.isalnum():
            self.fail(f"bad escape \\{letter}", self.position - 2)
        return _CONTROLS.get(letter, letter)

    def letter_set(self, start: int) -> list:
        is_negated, ignores_case, parts, known = self.eat("^"), self.flags & I, [], {}

        def member():
            return self.escape() if self.eat("\\") else self.take() or self.fail("unterminated character set", start)

        while not (parts and self.eat("]")):
            low = high = member()
            if not self.source.startswith("-]", self.position) and self.eat("-"):
                if callable(high := member()) or callable(low) or high < low:
                    self.fail(f"bad character range {low}-{high}", self.position - 3)
            parts.append(low if callable(low) else lambda letter, low=low, high=high: low <= letter <= high)

        def test(letter: str) -> bool:
            if letter not in known:
                forms = (letter, letter.swapcase()) if ignores_case else letter
                known[letter] = any(part(form) for part in parts for form in forms) != is_negated
            return known[letter]

        return [("letter", test, None)]

    def enclosed(self, start: int) -> list:
        code = self.alternatives()
        return code if self.eat(")") else self.fail("missing ), unterminated subpattern", start)

    def group(self, start: int) -> list:
        if self.eat("?P<"):
            self.names[self.take_through(">")] = self.groups + 1
        elif self.eat("?"):
            return self.extension(start)
        self.groups += 1
        slot = 2 * self.groups
        return [("mark", slot, None), *self.enclosed(start), ("mark", slot + 1, None)]

    def extension(self, start: int) -> list:
        for sign in "=", "!", "<=", "<!":
            if self.eat(sign):
                code = self.enclosed(start)
                return [("look", code, ("=" in sign, _width(code) if "<" in sign else 0))]
        if self.eat(">"):
            return [("atomic", self.enclosed(start), None)]
        if self.eat("P="):
            return self.same_as(self.names[self.take_through(")")])
        outer = self.flags
        self.flags |= sum(map(_FLAGS.get, set(self.take_while("imsuxa"))))
        if self.eat(")"):
            return []
        if not self.eat(":"):
            _unsupported(f"(?{self.take()} in a regular expression")
        code, self.flags = self.enclosed(start), outer
        return code


def _width(code: list) -> int:
    """The number of letters that a look-behind covers."""
    widths = [{0} for _ in range(len(code) + 1)]
    for index, (op, a, b) in reversed(list(enumerate(code))):
        jumps = (a, b) if op == "fork" else (a,) if op == "jump" else (0,)
        own = b if op == "run" else (0, 1) if op in ("same", "atomic") else (op == "letter",)
        widths[index] = {first + rest for first in own for jump in jumps for rest in widths[index + 1 + jump]}
    if len(widths[0]) > 1:
        raise error("look-behind requires fixed-width pattern")
    return widths[0].pop()


def _marked(marks: tuple | None, slot: int) -> int:
    while marks and marks[0] != slot:
        marks = marks[2]
    return marks[1] if marks else -1


def _execute(code: list, text: str, at: int, marks: tuple | None = None, min_end: int = 0) -> tuple | None:
    """Returns the end of the match and its marks, a linked list of (slot, position, older marks)."""
    choices, size, length = [(0, at, marks)], len(text), len(code)
    while choices:
        index, at, marks = choices.pop()
        while index < length:
            op, a, b = code[index]
            index += 1
            if op == "letter":
                if at == size or not a(text[at]):
                    break
                at += 1
            elif op == "fork":
                choices.append((index + b, at, marks))
                index += a
            elif op == "mark":
                marks = a, at, marks
            elif op == "run":
                shortest, longest = at + b[0], min(size, at + b[1])
                while at < longest and a(text[at]):
                    if at >= shortest:
                        choices.append((index, at, marks))
                    at += 1
                if at < shortest:
                    break
            elif op == "jump":
                index += a
            elif op == "again":
                index += b[_marked(marks, a) == at]  # An iteration that matched nothing ends the loop.
            elif state := _check(op, a, b, text, at, marks):
                at, marks = state
            else:
                break
        else:
            if at >= min_end:
                return at, marks
    return None


def _check(op: str, a, b, text: str, at: int, marks: tuple | None):
    """Runs an instruction that leaves no choices behind. Returns the new position and marks, or a false value."""
    if op == "assert":
        return a(text, at) and (at, marks)
    if op == "atomic":
        return _execute(a, text, at, marks)
    if op == "same":
        start, end = _marked(marks, a), _marked(marks, a + 1)
        return end >= 0 and b(text[at : at + end - start]) == b(text[start:end]) and (at + end - start, marks)
    wanted, width = b
    found = at >= width and _execute(a, text, at - width, marks)
    return bool(found) == wanted and (at, found[1] if found else marks)


class Match:
    __class_getitem__ = classmethod(_GenericAlias)

    def __init__(self, pattern, string: str, start: int, end: int, marks: tuple | None) -> None:
        self.re, self.string, self._slots, self.lastindex = pattern, string, {0: start, 1: end}, None
        while marks:
            slot, position, marks = marks
            self._slots.setdefault(slot, position)
            if slot > 0 and not self.lastindex:
                self.lastindex = slot // 2
        self.lastgroup = pattern._names.get(self.lastindex)

    def span(self, group: int | str = 0) -> tuple:
        group = self.re.groupindex.get(group, group)
        if group not in range(self.re.groups + 1):
            raise IndexError("no such group")
        return self._slots.get(2 * group, -1), self._slots.get(2 * group + 1, -1)

    def start(self, group: int | str = 0) -> int:
        return self.span(group)[0]

    def end(self, group: int | str = 0) -> int:
        return self.span(group)[1]

    def __getitem__(self, group: int | str, default=None) -> str | None:
        start, end = self.span(group)
        return default if end < 0 else self.string[start:end]

    def group(self, first: int | str = 0, *others):
        return tuple(map(self.__getitem__, (first, *others))) if others else self[first]

    def groups(self, default=None) -> tuple:
        return tuple([self.__getitem__(index + 1, default) for index in range(self.re.groups)])

    def groupdict(self, default=None) -> dict:
        return {name: self.__getitem__(name, default) for name in self.re.groupindex}

    def expand(self, template: str) -> str:
        def fill(escape: Match) -> str:
            if group := escape[1] or escape[2]:
                return self[int(group) if group.isdigit() else group] or ""
            return "\0" if escape[3] == "0" else _CONTROLS.get(escape[3], escape[0])

        return sub(r"\\(?:([1-9]\d?)|g<(\w+)>|(.))", fill, template) if "\\" in template else template

    def __repr__(self) -> str:
        return f"<re.Match object; span={self.span()}, match={self[0]!r:.50}>"


class Pattern:
    __class_getitem__ = classmethod(_GenericAlias)

    def __init__(self, pattern: str, flags: int) -> None:
        if isinstance(pattern, bytes):
            _unsupported("a regular expression on bytes")
        parser = _Parser(pattern, flags)
        self._code = parser.alternatives()
        if parser.peek():
            parser.fail("unbalanced parenthesis", parser.position)
        self.pattern, self.groups, self.groupindex = pattern, parser.groups, parser.names
        self.flags = parser.flags if parser.flags & A else parser.flags | U
        self._names = {index: name for name, index in parser.names.items()}

    def __repr__(self) -> str:
        return f"re.compile({self.pattern!r})" if self.flags == U else _unsupported("printing a pattern with flags")

    def _first(self, text: str, starts, min_end: int) -> Match | None:
        for start in starts:
            if found := _execute(self._code, text, start, None, min_end):
                return Match(self, text, start, *found)
        return None

    def match(self, string: str, pos: int = 0, endpos: int | None = None) -> Match | None:
        return self._first(text := _subject(string, endpos), [min(pos, len(text))], 0)

    def fullmatch(self, string: str, pos: int = 0, endpos: int | None = None) -> Match | None:
        return self._first(text := _subject(string, endpos), [min(pos, len(text))], len(text))

    def search(self, string: str, pos: int = 0, endpos: int | None = None) -> Match | None:
        return next(self.finditer(string, pos, endpos), None)

    def finditer(self, string: str, pos: int = 0, endpos: int | None = None):
        text, min_end = _subject(string, endpos), 0
        while found := self._first(text, range(pos, len(text) + 1), min_end):
            yield found
            start, pos = found.span()
            min_end = pos + (start == pos)

    def findall(self, string: str, pos: int = 0, endpos: int | None = None) -> list:
        matches = self.finditer(string, pos, endpos)
        return [found.groups("") if self.groups > 1 else found[self.groups] or "" for found in matches]

    def _splice(self, string: str, limit: int, replacements) -> list:
        parts, end = [], 0
        for _, found in zip(range(limit or _UNBOUNDED), self.finditer(string)):
            parts += string[end : found.start()], *replacements(found)
            end = found.end()
        return parts + [string[end:]]

    def split(self, string: str, maxsplit: int = 0) -> list:
        return self._splice(string, maxsplit, Match.groups)

    def subn(self, repl, string: str, count: int = 0) -> tuple:
        parts = self._splice(string, count, lambda found: [repl(found) if callable(repl) else found.expand(repl)])
        return "".join([part for part in parts if part is not None]), len(parts) // 2

    def sub(self, repl, string: str, count: int = 0) -> str:
        return self.subn(repl, string, count)[0]


def _subject(string: str, end: int | None) -> str:
    if not isinstance(string, str):
        raise TypeError(f"expected string or bytes-like object, got {type(string).__name__!r}")
    return string if end is None else string[:end]


def compile(pattern, flags: int = 0) -> Pattern:
    if isinstance(pattern, Pattern):
        return pattern
    if len(_cache) > 32:
        _cache.clear()
    return _cache.get((pattern, flags)) or _cache.setdefault((pattern, flags), Pattern(pattern, flags))


def _shortcut(method):
    return lambda pattern, string, flags=0: method(compile(pattern, flags), string)


match, fullmatch, search = map(_shortcut, (Pattern.match, Pattern.fullmatch, Pattern.search))
findall, finditer = map(_shortcut, (Pattern.findall, Pattern.finditer))


def split(pattern, string: str, maxsplit: int = 0, flags: int = 0) -> list:
    return compile(pattern, flags).split(string, maxsplit)


def sub(pattern, repl, string: str, count: int = 0, flags: int = 0) -> str:
    return compile(pattern, flags).sub(repl, string, count)


def subn(pattern, repl, string: str, count: int = 0, flags: int = 0) -> tuple:
    return compile(pattern, flags).subn(repl, string, count)


def escape(pattern: str) -> str:
    return "".join(["\\" + letter if letter in "\t\n\v\f\r #$&()*+-.?[\\]^{|}~" else letter for letter in pattern])
