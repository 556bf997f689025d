"""Comma-separated values in the default dialect."""


def _rows(lines, delimiter: str, quote: str, skips_spaces: bool):
    row, cell, state = [], "", "start"
    for line in lines:
        for letter in line:
            if state == "quoted":
                cell, state = (cell, "closed") if letter == quote else (cell + letter, state)
            elif letter == quote and state != "plain":
                cell, state = cell + quote * (state == "closed"), "quoted"
            elif letter == delimiter:
                row, cell, state = row + [cell], "", "start"
            elif letter not in "\r\n" and not (skips_spaces and letter == " " and state == "start"):
                cell, state = cell + letter, "plain"
        if state != "quoted":
            yield row + [cell] if line.strip("\r\n") else []
            row, cell, state = [], "", "start"
    if state == "quoted":
        yield row + [cell]


class reader:
    def __init__(self, lines, /, *, delimiter: str = ",", quotechar: str = '"', skipinitialspace: bool = False) -> None:
        self.line_num, self._rows = 0, _rows(map(self._count, lines), delimiter, quotechar, skipinitialspace)

    def _count(self, line: str) -> str:
        self.line_num += 1
        return line

    def __iter__(self):
        return self

    def __next__(self) -> list:
        return next(self._rows)


class DictReader(reader):
    def __init__(self, f, fieldnames=None, restkey=None, restval=None, **options) -> None:
        super().__init__(f, **options)
        self.fieldnames, self.restkey, self.restval = fieldnames or next(self._rows, None), restkey, restval

    def __next__(self) -> dict:
        row = next(filter(None, self._rows))
        record = dict.fromkeys(self.fieldnames, self.restval) | dict(zip(self.fieldnames, row))
        if rest := row[len(self.fieldnames) :]:
            record[self.restkey] = rest
        return record


class writer:
    def __init__(self, file, /, *, delimiter: str = ",", quotechar: str = '"', lineterminator: str = "\r\n") -> None:
        self._file, self._delimiter, self._quote, self._ending = file, delimiter, quotechar, lineterminator

    def _cell(self, value) -> str:
        text, quote = "" if value is None else str(value), self._quote
        is_plain = set(text).isdisjoint(self._delimiter + quote + self._ending)
        return text if is_plain else quote + text.replace(quote, 2 * quote) + quote

    def writerow(self, row) -> int:
        cells = list(map(self._cell, row))
        return self._file.write((2 * self._quote if cells == [""] else self._delimiter.join(cells)) + self._ending)

    def writerows(self, rows) -> None:
        for row in rows:
            self.writerow(row)


class DictWriter(writer):
    def __init__(self, f, fieldnames, restval="", extrasaction: str = "raise", **options) -> None:
        super().__init__(f, **options)
        self.fieldnames, self.restval, self.extrasaction = fieldnames, restval, extrasaction

    def writeheader(self) -> int:
        return super().writerow(self.fieldnames)

    def writerow(self, row: dict) -> int:
        if self.extrasaction == "raise" and (extra := [repr(key) for key in row if key not in self.fieldnames]):
            raise ValueError("dict contains fields not in fieldnames: " + ", ".join(extra))
        return super().writerow([row.get(name, self.restval) for name in self.fieldnames])
