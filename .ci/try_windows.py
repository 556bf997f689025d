"""Tries the things that work differently on Windows. It needs Windows' Python, so `.ci/wine` runs it under Wine.

    python .ci/try_windows.py potholes.exe
"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from same_results import ROOT, check, check_same_results, run_json

# Only a failing check waits this long.
PATIENCE_SECONDS = 120

ASSIGNMENT = """\
---
title: Echo
lab: yours workload=echo nodes=3
for: 10s
survives: 5
---
```program
fn request(r) { throw "to do"; }
```
Reply with r.echo.
"""

ECHO = """\
class Node:
    def request(self, r):
        log("Привет, 世界")
        reply(r, {"echo": r["echo"]})
"""

# Each call passes through a built-in function, and so uses the interpreter's own stack.
RECURSION = """\
class Node:
    def request(self, r):
        sorted([r, r], key=self.request)
"""

# A node whose child keeps a file open. Windows refuses to delete that file until the child has ended.
PARENT = """\
import json, subprocess, sys
child = "import sys, time; file = open(sys.argv[1], 'w'); print(flush=True); time.sleep(3600)"
subprocess.Popen([sys.executable, "-c", child, sys.argv[1]], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                 stderr=subprocess.DEVNULL).stdout.readline()
for line in sys.stdin:
    message = json.loads(line)
    body = {**message["body"], "type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""

NODE = ["node", "-w", "echo", "--node-count", "1", "--no-store"]


def write(path: Path, text: str) -> str:
    """Saves a file as a Windows editor does, with CRLF, and returns its path."""
    path.write_text(text, encoding="utf-8", newline="\r\n")
    return str(path)


def run(line: list[str], folder: Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(line, check=False, cwd=folder, input="", capture_output=True, encoding="utf-8")


def wait_until(condition: Callable[[], bool], failure: str) -> None:
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not condition():
        check(time.monotonic() < deadline, failure)
        time.sleep(0.1)


def try_to_delete(path: Path) -> bool:
    try:
        path.unlink()
    except PermissionError:
        return False
    return True


def try_break_and_check(potholes: str, folder: Path) -> None:
    search = ["break", "raft", "--set", "ack_before_majority=on", "--save", "échec 1.run"]
    check(run_json([potholes], search, folder)["found"] is not None, "`break` misses the lost write")
    check(run([potholes, "replay", "échec 1.run"], folder).returncode == 1, "the saved run does not fail")
    run_json([potholes], ["run", "raft", "--for", "5s", "--history", "été 2.jsonl"], folder)
    verdict = run_json([potholes], ["check", "été 2.jsonl"], folder)["claims"][0]
    check((verdict["guarantee"], verdict["holds"]) == ("linearizable", True), f"`check` says {verdict}")


def try_python_nodes(potholes: str, folder: Path) -> None:
    subprocess.run([potholes, "--python-module", "."], cwd=folder, check=True)
    module, program = str(folder / "potholes.py"), write(folder / "echo.py", ECHO)
    for start in (["python", "--", module], ["python3", "--", module], ["./potholes.py", "--"]):
        line = [potholes, *NODE, "--time-limit", "2", "--json", "--log-stderr", "--bin", *start, program]
        result = run(line, folder)
        check(result.returncode == 0, f"{line} fails:\n{result.stdout}{result.stderr}")
        check(json.loads(result.stdout)["operations"]["ok"] > 0, f"{line} serves no request")
        check("Привет, 世界" in result.stderr, f"the node's log is garbled:\n{result.stderr}")


def try_process_cleanup(potholes: str, folder: Path) -> None:
    held = folder / "held"
    line = [potholes, *NODE, "--bin", write(folder / "parent.py", PARENT), "--arg", str(held), "--time-limit"]
    run([*line, "1"], folder)
    wait_until(lambda: try_to_delete(held), "a node's child outlives the run")
    with subprocess.Popen([*line, "3600"], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL) as process:
        try:
            wait_until(held.exists, "the node's child does not start")
            check(not try_to_delete(held), "an open file can be deleted, so this check proves nothing")
        finally:
            process.kill()
    wait_until(lambda: try_to_delete(held), "a node's child outlives a killed Potholes")


def grade(potholes: str, folder: Path, programs: dict[str, str], *options: str) -> list[Any]:
    """Returns the results for these programs, in the order of their file names."""
    write(folder / "echo.md", ASSIGNMENT)
    files = [write(folder / name, programs[name]) for name in sorted(programs)]
    line = [potholes, "grade", "--json", "--assignment", "echo.md", *options, *files]
    result = run(line, folder)
    results = [json.loads(row) for row in result.stdout.splitlines()]
    check(len(results) == len(programs), f"{len(results)} of {len(programs)} programs are graded:\n{result.stderr}")
    return results


def try_runaways(potholes: str, folder: Path) -> None:
    rows = [row.split(" | ", 2) for row in (ROOT / "app/tests/cli/runaways.txt").read_text(encoding="utf-8").splitlines()]
    runaways = {f"{name}.rhai": (reason, program) for name, reason, program in rows}
    runaways["nested.py"] = ("too deeply nested", RECURSION)
    results = grade(potholes, folder, {name: program for name, (_, program) in runaways.items()})
    for name, result in zip(sorted(runaways), results, strict=True):
        check(result["done"] is False and runaways[name][0] in result["why"][0], f"{name} gets {result}")
    report = run_json([potholes], ["run", "yours", "-w", "echo", "--code", "nested.py", "--for", "1s"], folder)
    check(any(claim["holds"] is False for claim in report["claims"]), "endless recursion is not reported")
    [passed] = grade(potholes, folder, {"echo.py": ECHO})
    [starved] = grade(potholes, folder, {"echo.py": ECHO}, "--memory-limit", "1MB")
    check(passed["done"] is True, f"a correct program gets {passed}")
    check(starved["done"] is None and "--memory-limit" in starved["why"][0], f"the memory limit gives {starved}")


def main() -> None:
    if os.name != "nt" or len(sys.argv) != 2:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory(prefix="Zoë's café ", ignore_cleanup_errors=True) as name:
        potholes = shutil.copy(sys.argv[1], name)
        for attempt in (try_python_nodes, try_process_cleanup, try_runaways, try_break_and_check):
            attempt(potholes, Path(name))
            print(f"{attempt.__name__}: ok", flush=True)
        check_same_results([potholes])


if __name__ == "__main__":
    main()
