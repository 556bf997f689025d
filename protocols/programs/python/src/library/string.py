"""Character sets and templates."""

ascii_lowercase = "abcdefghijklmnopqrstuvwxyz"
ascii_uppercase = ascii_lowercase.upper()
ascii_letters = ascii_lowercase + ascii_uppercase
digits, octdigits, hexdigits = "0123456789", "01234567", "0123456789abcdefABCDEF"
punctuation = "".join([letter for letter in map(chr, range(33, 127)) if not letter.isalnum()])
whitespace = " \t\n\r\v\f"
printable = digits + ascii_letters + punctuation + whitespace


def capwords(s: str, sep: str | None = None) -> str:
    return (sep or " ").join([word.capitalize() for word in s.split(sep)])


class Template:
    def __init_subclass__(cls) -> None:
        _unsupported("subclassing string.Template")

    def __init__(self, template: str) -> None:
        self.template = template

    def substitute(self, mapping: dict | None = None, /, **keywords) -> str:
        return self._fill(mapping, keywords, is_strict=True)

    def safe_substitute(self, mapping: dict | None = None, /, **keywords) -> str:
        return self._fill(mapping, keywords, is_strict=False)

    def _fill(self, mapping: dict | None, keywords: dict, is_strict: bool) -> str:
        result, sign, rest = self.template.partition("$")
        while sign:
            if rest.startswith("{") and "}" in rest:
                name, after = rest[1:].split("}", 1)
            else:
                after = rest.lstrip(ascii_letters + digits + "_")
                name = rest.removesuffix(after)
            if rest.startswith("$"):
                rest = rest[1:]
            elif name.isidentifier():
                try:
                    sign, rest = str((keywords if name in keywords or mapping is None else mapping)[name]), after
                except KeyError:
                    if is_strict:
                        raise
            elif is_strict:
                lines = self.template.removesuffix(rest).split("\n")
                raise ValueError(f"Invalid placeholder in string: line {len(lines)}, col {len(lines[-1])}")
            result += sign
            text, sign, rest = rest.partition("$")
            result += text
        return result
