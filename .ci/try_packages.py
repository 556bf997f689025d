"""Installs the wheel and the archive outside the checkout, and tries each with no Rust on the path.

    python3 .ci/try_packages.py target/packages
"""

import json
import os
import subprocess
import sys
import tarfile
import tempfile
import urllib.request
import venv
from pathlib import Path

MANUAL = Path(__file__).resolve().parent.parent / "web" / "manual"
SOLUTIONS = MANUAL.parent.parent / "lessons" / "project" / "solutions"


def check(condition: bool, failure: str) -> None:
    if not condition:
        sys.exit(f"failed: {failure}")


def first_block(page: str, language: str) -> str:
    """Returns the first code block of the manual's page that is in this language."""
    after_fence = (MANUAL / page).read_text(encoding="utf-8").split(f"```{language}", 1)[1]
    return after_fence.split("\n", 1)[1].split("```", 1)[0]


def check_no_solutions(installed: Path) -> None:
    """Checks that neither the program nor the page contains a solution of the project."""
    solutions = {path: path.read_bytes().strip() for path in SOLUTIONS.rglob("*.py")}
    files = [path for path in installed.rglob("*") if path.is_file() and "potholes" in str(path.relative_to(installed))]
    check(bool(solutions and files), f"there is nothing to compare in {SOLUTIONS} and {installed}")
    for file in files:
        contents = file.read_bytes()
        for solution, text in solutions.items():
            check(text not in contents, f"{file} contains {solution}")


def try_program(programs: Path, work: Path) -> None:
    potholes = str(programs / "potholes")
    environment = os.environ | {"PATH": str(programs)}
    check_no_solutions(programs.parent)

    (work / "first.py").write_text(first_block("first-node.md", "python"), encoding="utf-8")
    arguments = first_block("first-node.md", "sh").splitlines()[0].split()[1:]
    search = subprocess.run([potholes, *arguments, "--json"], cwd=work, env=environment, stdout=subprocess.PIPE)
    check(search.returncode == 1, f"`break` exits with {search.returncode} for the manual's first example")
    print(f"{potholes}: `break` finds a violation of {json.loads(search.stdout)['found']['broken']}")

    command = [potholes, "serve", "--host", "127.0.0.1", "--port", "0"]
    with subprocess.Popen(command, cwd=work, env=environment, stdout=subprocess.PIPE, encoding="utf-8") as server:
        try:
            address = next((line.strip() for line in server.stdout or [] if line.startswith("http://")), "")
            check(address != "", "`serve` prints no address")
            direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            for path, expected in [("", b"<canvas"), ("potholes_bg.wasm", b"\0asm"), ("manual/", b"The Potholes manual")]:
                with direct.open(address + path, timeout=60) as response:
                    check(expected in response.read(), f"`serve` has the wrong /{path}")
        finally:
            server.kill()
    print(f"{potholes}: `serve` serves the web app and the manual")


def main(packages: Path) -> None:
    [wheel], [archive] = packages.glob("*.whl"), packages.glob("*.tar.gz")
    with tempfile.TemporaryDirectory() as folder:
        work = Path(folder)
        venv.create(work / "venv", with_pip=True)
        programs = work / "venv" / ("Scripts" if os.name == "nt" else "bin")
        python = str(programs / "python")
        subprocess.run([python, "-m", "pip", "install", "--quiet", "--no-index", str(wheel)], check=True)
        subprocess.run([python, "-c", "from potholes import reply, send"], cwd=work, check=True)
        try_program(programs, work)

        with tarfile.open(archive) as files:
            files.extractall(work, filter="data")
        try_program(work / archive.name.removesuffix(".tar.gz") / "bin", work)


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve())
