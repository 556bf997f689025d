import operator
import re

OPS = {"+": (1, operator.add), "-": (1, operator.sub),
       "*": (2, operator.mul), "/": (2, operator.truediv)}

def postfix(expr):
    stack = []
    for tok in re.findall(r"\d+|[-+*/()]", expr):
        if tok.isdigit():
            yield int(tok)
        elif tok == ")":
            yield from iter(stack.pop, "(")
        else:
            while tok in OPS and stack and stack[-1] in OPS and OPS[stack[-1]][0] >= OPS[tok][0]:
                yield stack.pop()
            stack.append(tok)
    yield from reversed(stack)

for expr in ("3 + 4 * 2", "(1 + 20) / (9 - 3)"):
    values = []
    for t in postfix(expr):
        if isinstance(t, int):
            values.append(t)
        else:
            values[-2:] = [OPS[t][1](*values[-2:])]
    print(f"{expr} = {values[0]:g}")
