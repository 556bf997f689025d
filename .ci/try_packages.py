"""Installs the wheel and the archive outside the checkout, and tries each with nothing else on the search path.

    python3 .ci/try_packages.py target/packages

Run it after `cargo web package`, because it compares the served files with those in web/dist.
"""

import argparse
import os
import shutil
import subprocess
import sys
import tarfile
import tempfile
import urllib.request
from pathlib import Path

from same_results import PROJECT, ROOT, STAGE, check, check_same_results, run_json

MANUAL = ROOT / "web" / "manual"
DIST = ROOT / "web" / "dist"
EXECUTABLE = "potholes.exe" if os.name == "nt" else "potholes"


def first_block(page: str, language: str) -> str:
    """Returns the first code block of the manual's page that is in this language."""
    after_fence = (MANUAL / page).read_text(encoding="utf-8").split(f"```{language}", 1)[1]
    return after_fence.split("\n", 1)[1].split("```", 1)[0]


def only_package(packages: Path, pattern: str) -> Path:
    found = list(packages.glob(pattern))
    check(len(found) == 1, f"{packages} should have one {pattern} file, but has {len(found)}")
    return found[0]


def install_wheel(wheel: Path, folder: Path) -> Path:
    """Installs the wheel in a new virtual environment, and returns its executable."""
    subprocess.run([sys.executable, "-m", "venv", folder], check=True)
    programs = folder / ("Scripts" if os.name == "nt" else "bin")
    python = programs / ("python.exe" if os.name == "nt" else "python")
    subprocess.run([python, "-m", "pip", "install", "--quiet", "--no-index", wheel], check=True)
    subprocess.run([python, "-I", "-c", "from potholes import reply, send"], check=True)
    return programs / EXECUTABLE


def unpack_archive(archive: Path, folder: Path) -> Path:
    """Unpacks the archive, and returns its executable."""
    with tarfile.open(archive) as files:
        files.extractall(folder, filter="data")
    return folder / archive.name.removesuffix(".tar.gz") / "bin" / EXECUTABLE


def use_home(home: Path) -> Path:
    """Gives child processes an empty home folder, and returns their cache folder. Windows keeps the user's own."""
    home.mkdir()
    os.environ["HOME"] = str(home)
    os.environ.pop("XDG_CACHE_HOME", None)
    if os.name == "nt":
        return Path(os.environ["LOCALAPPDATA"])
    return home / ("Library/Caches" if sys.platform == "darwin" else ".cache")


def download_site(potholes: Path, work: Path) -> dict[str, bytes]:
    """Returns every file of the web app and the manual, by its path, as `potholes serve` sends it."""
    built = [path.with_suffix("") for path in DIST.glob("*.br")] + list((DIST / "manual").rglob("*.html"))
    names = ["", "manual/", *(path.relative_to(DIST).as_posix() for path in built)]
    command = [str(potholes), "serve", "--host", "127.0.0.1", "--port", "0"]
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    site = {}
    with subprocess.Popen(command, cwd=work, stdout=subprocess.PIPE, encoding="utf-8") as server:
        try:
            address = next((line.strip() for line in server.stdout or [] if line.startswith("http://")), "")
            check(address != "", "`serve` prints no address")
            for name in names:
                with direct.open(address + name, timeout=120) as response:
                    site[name] = response.read()
        finally:
            server.kill()
    return site


def check_no_solutions(place: str, contents: bytes) -> None:
    """Checks that `contents` has none of the project's solutions. Its starter code shows that the search works."""

    def is_included(path: Path) -> bool:
        return path.read_bytes().strip() in contents

    check(any(map(is_included, (PROJECT / "starters").rglob("*.py"))), f"{place} contains no starter code")
    solutions = list((PROJECT / "solutions").rglob("*.py"))
    check(bool(solutions), f"{PROJECT} has no solutions to search for")
    for solution in solutions:
        check(not is_included(solution), f"{place} contains {solution}")


def try_program(label: str, potholes: Path, work: Path) -> None:
    cache = use_home(work)
    os.environ["PATH"] = str(potholes.parent)

    (work / "first.py").write_text(first_block("first-node.md", "python"), encoding="utf-8")
    search = run_json([str(potholes)], first_block("first-node.md", "sh").splitlines()[0].split()[1:], work)
    check(bool(search["found"]), "`break` finds no violation in the manual's first example")
    print(f"{label}: `break` finds a violation of {search['found']['broken']}")

    starter = work / "première étape"
    subprocess.run([potholes, "init", STAGE, starter], stdout=subprocess.DEVNULL, check=True)
    summary = run_json([str(potholes)], ["test", str(starter)], work)["summary"]
    check(summary["passed"] > 0 and summary["failed"] > 0, f"`test` reports {summary} for a starter")
    print(f"{label}: `test` runs on a starter folder")

    site = download_site(potholes, work)
    for name, contents in site.items():
        built = DIST / name / "index.html" if (DIST / name).is_dir() else DIST / name
        check(contents == built.read_bytes(), f"`serve` sends a /{name} that differs from {built}")
    check(any(cache.glob("potholes/page-*/manual/index.html")), f"the manual is not unpacked in {cache}")
    print(f"{label}: `serve` serves the web app and the manual")

    check_no_solutions(f"{label}'s executable", potholes.read_bytes())
    check_no_solutions(f"{label}'s web app", b"".join(site.values()))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--runs-per-lab", type=int, metavar="N", help="compare only N trace hashes of each lab")
    parser.add_argument("packages", type=Path, help="the folder with the wheel and the archive")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="Zoë's café ", ignore_cleanup_errors=True) as folder:
        work = Path(folder)
        installed = install_wheel(only_package(arguments.packages, "*.whl"), work / "venv")
        unpacked = unpack_archive(only_package(arguments.packages, "*.tar.gz"), work / "archive")
        # uv and pipx on Windows, and `cargo binstall` everywhere, copy the executable without its `share` folder.
        copied = work / "copy" / "bin" / EXECUTABLE
        copied.parent.mkdir(parents=True)
        shutil.copy(installed, copied)

        for label, potholes in {"the copy": copied, "the wheel": installed, "the archive": unpacked}.items():
            try_program(label, potholes, work / f"home of {label}")
        check_same_results([str(installed)], arguments.runs_per_lab)
        if unpacked.read_bytes() != installed.read_bytes():
            print("the archive's executable differs from the wheel's")
            check_same_results([str(unpacked)], arguments.runs_per_lab)


if __name__ == "__main__":
    main()
