"""Dissemination: clients publish versions of a few files, and a node calls log("has", file, version) for each version that it adopts."""

import random

from workload import *


class Client:
    def __init__(self, name: str) -> None:
        self.name = name

    def next(self, last: Op | None) -> str:
        file = random.choice(["routes", "certs", "flags", "quotas", "hosts", "users"][: vary("files", 6, 1, 2)])
        return f"publish {file} {now() // 100 + 1}"


def subjects_of_version(file: str, version: int | str) -> list:
    # Files can share a version number, so only its label identifies the request.
    return [file, version, f"publish {file} {version}"]


class Checker(BaseChecker):
    def __init__(self) -> None:
        self.published: set[str] = set()
        self.versions: dict[str, dict[str, int]] = {}
        self.spreading: list[Op] = []
        self.due: dict[tuple[str, str], int] = {}  # by origin and file, the highest version that has had time to spread

    def started(self, node: str) -> None:
        self.versions[node] = {}

    def invoked(self, op: Op) -> None:
        self.published.add(f"{op.request['file']} {op.request['version']}")

    def completed(self, op: Op) -> None:
        if isinstance(op.request["version"], int):
            self.expect_success(op, "convergence")
            if op.ok:
                self.spreading.append(op)

    def logged(self, node: str, words: list[str]) -> None:
        match words:
            case ["has", file, version]:
                if f"{file} {version}" not in self.published:
                    return violation("newer-only", f"{node} adopted version {version} of {file}, which no client had published",
                                     about=[node, file, version])
                if int(version) < self.versions[node].get(file, 0):
                    violation("newer-only", f"{node} went back to version {version} of {file}",
                              about=[node] + subjects_of_version(file, version) + subjects_of_version(file, self.versions[node].get(file, 0)))
                self.versions[node][file] = int(version)

    def tick(self) -> None:
        if not is_overdue(0):
            return
        while self.spreading and is_overdue(self.spreading[0].end):
            op = self.spreading.pop(0)
            key = (op.node, str(op.request["file"]))
            self.due[key] = max(self.due.get(key, 0), op.request["version"])
        live = live_nodes()
        for (origin, file), version in self.due.items():
            held = [self.versions[node].get(file, 0) for node in live]
            if (origin in live or version in held) and min(held) < version:
                violation("convergence", f"{live[held.index(min(held))]} still lacks version {version} of {file}, which {origin} published",
                          about=[live[held.index(min(held))], origin] + subjects_of_version(file, version))
