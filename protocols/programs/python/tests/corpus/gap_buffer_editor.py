class Editor:
    def __init__(self):
        self.before, self.after = [], []

    def run(self, command):
        match command.split():
            case ["type", *words]:
                self.before.extend(" ".join(words))
            case [("left" | "right") as way, n]:
                a, b = self.before, self.after
                if way == "right":
                    a, b = b, a
                for _ in range(min(int(n), len(a))):
                    b.append(a.pop())
            case ["backspace"]:
                del self.before[-1:]
            case _:
                return "?"
        return "".join([*self.before, "|", *self.after[::-1]])

ed = Editor()
for cmd in "type helo worldd; left 8; type l; right 99; backspace; jump".split(";"):
    print(cmd.strip().ljust(18), ed.run(cmd))
