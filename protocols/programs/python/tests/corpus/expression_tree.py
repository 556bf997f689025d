from abc import ABC, abstractmethod

class Expr(ABC):
    @abstractmethod
    def eval(self, **env): ...
    def __add__(self, other):
        return BinOp("+", self, other)
    def __mul__(self, other):
        return BinOp("*", self, other)

class Var(Expr):
    def __init__(self, name):
        self.text = name
    def eval(self, **env):
        return env[self.text]

class BinOp(Expr):
    def __init__(self, op, a, b):
        self.op, self.args = op, (a, b)
        self.text = f"({a.text} {op} {b.text})"
    def eval(self, **env):
        a, b = (e.eval(**env) for e in self.args)
        return a + b if self.op == "+" else a * b

x, y = map(Var, "xy")
e = (x + y) * x + y
print(e.text, "=", e.eval(x=3, y=0.1))
