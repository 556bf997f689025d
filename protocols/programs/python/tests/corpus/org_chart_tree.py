import csv
import io

DATA = "name,boss,pay\nIda,,90\nJo,Ida,70\nKai,Ida,65\nLu,Jo,50\n"

class Employee:
    def __init__(self, name, boss, pay):
        self.name, self.boss, self.pay = name, boss, int(pay)
        self.reports = []

    def budget(self):
        return self.pay + sum(r.budget() for r in self.reports)

    def show(self, depth=0):
        print("│ " * depth + "├ {0.name} ({1}k)".format(self, self.budget()))
        for r in self.reports:
            r.show(depth + 1)

staff = {row["name"]: Employee(**row) for row in csv.DictReader(io.StringIO(DATA))}
for e in staff.values():
    if e.boss:
        staff[e.boss].reports.append(e)
staff["Ida"].show()
