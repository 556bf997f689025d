"""The benchmark's programs and problems."""

import re
from dataclasses import dataclass
from pathlib import Path

from measure import BenchmarkError, output_of

ROOT = Path(__file__).resolve().parents[2]
STORE_FOLDER = ROOT / "tests/programs/store"
PRACTICE_FOLDERS = ("lessons/practice/", "app/practice/")  # Older revisions have the second.
RAFT_CHALLENGE = "build-raft-store"


@dataclass(frozen=True)
class Store:
    """A program in tests/programs/store, with the size of its cluster and the simulated length of a timed run."""

    name: str
    nodes: int
    seconds: int

    def bundle(self, folder: Path, *bugs: str) -> Path:
        """Writes the program as one file, with the named bugs planted in it."""
        patches = [STORE_FOLDER / f"bugs/{bug}.patch" for bug in bugs]
        path = folder / ("-".join([self.name, *bugs]) + ".py")
        path.write_text(output_of("sh", STORE_FOLDER / "bundle.sh", self.name, *patches), encoding="utf-8")
        return path

    def lab_arguments(self, fault_model: str) -> list[str]:
        settings = ["workload=lin-kv", "services=off", f"nodes={self.nodes}", f"fault_model={fault_model}"]
        return ["yours", *(f"--set={setting}" for setting in settings)]


KV = Store("kv", nodes=3, seconds=300)
SHARDED = Store("shardkv", nodes=9, seconds=120)
STORES = (KV, SHARDED)


@dataclass(frozen=True)
class Problem:
    """The text of an assignment, and of a program that should pass it."""

    assignment: str
    solution: str


def read_problems(revision: str) -> dict[str, Problem]:
    """Returns a revision's find-the-bug problems and its last Build Raft challenge, by name."""
    problems = {}
    for path in map(Path, git("ls-tree", "--name-only", revision, "--", *PRACTICE_FOLDERS).splitlines()):
        if path.match("bug-*.md"):
            source = f"{revision}:{path}"
            text = git("show", source)
            problems[path.stem] = Problem(text, code_block("solution", text, source))
    if not problems:
        raise BenchmarkError(f"{revision} has no bug-*.md in {' or '.join(PRACTICE_FOLDERS)}. Use a later revision")
    problems[RAFT_CHALLENGE] = read_challenge(f"{revision}:lessons/text/{RAFT_CHALLENGE}.md")
    return problems


def read_challenge(source: str) -> Problem:
    """Turns a lesson's programming step into an assignment with the same settings and number of tests."""
    text = git("show", source)
    lab = only_match(r"^first: lab ([^;\n]+)", text, source)
    tests = only_match(r"^until: survived\(\) >= (\d+)$", text, source)
    solution = code_block("program model", text, source)
    # `grade` holds a copy of a built-in lesson for review, unless the starter code is that copy too.
    starter = f"```program\n{solution}Node.request = lambda self, r: None\n```"
    assignment = f"---\ntitle: A challenge\nlab: {lab}\nsurvives: {tests}\n---\n{starter}\nPass the tests.\n"
    return Problem(assignment, solution)


def code_block(label: str, text: str, source: str) -> str:
    return only_match(rf"^```{label}\n(.*?)^```$", text, source)


def only_match(pattern: str, text: str, source: str) -> str:
    matches: list[str] = re.findall(pattern, text, re.MULTILINE | re.DOTALL)
    if len(matches) != 1:
        raise BenchmarkError(f"{source} has {len(matches)} matches of {pattern} instead of one. Update {__file__}")
    return matches[0]


def git(*arguments: str) -> str:
    return output_of("git", "-C", ROOT, *arguments)
