"""Shell-style wildcards."""

import re as _re


def _translate(part: _re.Match) -> str:
    if part[2]:
        return f"[{'^' if part[1] else ''}{'-'.join(map(_re.escape, part[2].split('-')))}]"
    return {"*": ".*", "?": "."}.get(part[0]) or _re.escape(part[0])


def fnmatch(name: str, pat: str) -> bool:
    return bool(_re.fullmatch(_re.sub(r"\[(!?+)(.[^]]*)]|\W", _translate, pat), name, _re.DOTALL))


fnmatchcase = fnmatch


def filter(names, pat: str) -> list:
    return [name for name in names if fnmatch(name, pat)]
