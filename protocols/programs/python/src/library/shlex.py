"""Splits a command line as a POSIX shell does."""


def split(s: str) -> list:
    words, word, quote, letters = [], None, None, iter(s)
    for letter in letters:
        if letter == "\\" and quote != "'":
            if (escaped := next(letters, None)) is None:
                raise ValueError("No escaped character")
            word = (word or "") + (letter + escaped if quote and escaped not in '"\\' else escaped)
        elif letter in (quote or "'\""):
            word, quote = word or "", None if quote else letter
        elif quote or letter not in " \t\r\n":
            word = (word or "") + letter
        else:
            words, word = words + [word], None
    if quote:
        raise ValueError("No closing quotation")
    return [word for word in words + [word] if word is not None]
