"""Compares the CPU time and peak memory that two `potholes` executables need to run and test Python programs."""

import argparse
import platform
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from inputs import RAFT_CHALLENGE, ROOT, SHARDED, STORES, Problem, Store, read_problems
from measure import (
    BenchmarkError,
    Command,
    Cost,
    Measurement,
    measure,
    measure_interleaved,
    output_of,
    print_heading,
    print_note,
    print_row,
    total,
)

FAULT_MODEL = "frequent-duplicates"
LENGTH_FACTOR = 10
BREAK_BUDGET = "600k"
GRADING_LIMIT_SECONDS = 7200


@dataclass(frozen=True)
class Build:
    """An executable, with the problems of the revision that it was built from."""

    label: str
    executable: Path
    problems: dict[str, Problem]


@dataclass
class Comparison:
    """The benchmark's sections. A failed check does not stop them, because a full comparison takes a long time."""

    builds: tuple[Build, Build]
    problem_names: list[str]
    repeats: int
    scratch: Path
    failed_checks: int = 0

    def check(self, holds: bool, complaint: str) -> None:
        if not holds:
            self.failed_checks += 1
            print_note(f"INVALID: {complaint}")

    def simulate(
        self, store: Store, lengths: list[int], chaos: str = "none", fault_model: str = FAULT_MODEL
    ) -> list[tuple[Measurement, Measurement]]:
        """Runs a store for each length, in simulated seconds. Prints and returns both builds' measurements."""
        arguments = [*store.lab_arguments(fault_model), f"--code={store.bundle(self.scratch)}", f"--chaos={chaos}"]
        commands: list[Command] = [
            [build.executable, "run", *arguments, f"--for={seconds}s", "--json"]
            for seconds in lengths
            for build in self.builds
        ]
        results = measure_interleaved(commands, self.repeats)
        pairs = list(zip(results[::2], results[1::2], strict=True))
        for seconds, (old, new) in zip(lengths, pairs, strict=True):
            before, after = (run.output["events"] / run.cost.seconds for run in (old, new))
            remark = f"{new.output['events']:,} events, {before:,.0f} -> {after:,.0f} per s ({after / before:.2f}x)"
            print_row(f"{store.name} {seconds} s, chaos {chaos}", old.cost, new.cost, remark)
            self.check(old.output["trace_hash"] == new.output["trace_hash"], "the trace hashes differ")
            self.check(new.output["virtual_ns"] == seconds * 10**9, "the run ended early")
            violated = [claim["guarantee"] for claim in new.output["claims"] if claim["holds"] is False]
            self.check(not violated, f"the run violates {violated}, so its cost includes explaining a failure")
        return pairs

    def throughput(self) -> None:
        for store in STORES:
            for chaos in ("none", "high"):
                self.simulate(store, [store.seconds], chaos)

    def scaling(self) -> None:
        for store in STORES:
            seconds = store.seconds // 2
            short_runs, long_runs = self.simulate(store, [seconds, seconds * LENGTH_FACTOR])
            for build, short, long in zip(self.builds, short_runs, long_runs, strict=True):
                time, memory = long.cost.seconds / short.cost.seconds, long.cost.megabytes / short.cost.megabytes
                print_note(
                    f"{build.label}: {LENGTH_FACTOR}x the length, {time:.1f}x the time, {memory:.1f}x the memory"
                )

    def cpython(self) -> None:
        module = self.scratch / "potholes.py"
        module.write_text(output_of(self.builds[0].executable, "--python-module"), encoding="utf-8")
        script = Path(__file__).with_name("cpython.py")
        for store in STORES:
            # Without chaos, this fault model duplicates no messages, and neither does the host in cpython.py.
            [(old, new)] = self.simulate(store, [store.seconds], fault_model="all")
            options = f"--nodes={store.nodes}", f"--seconds={store.seconds}", f"--repeats={self.repeats}"
            replay = measure([sys.executable, script, module, store.bundle(self.scratch), *options]).output
            seconds, operations = replay["seconds"], new.output["operations"]
            print_note(
                f"{platform.python_implementation()} {platform.python_version()}, handlers only: "
                f"{seconds:.2f} s for {replay['handler_calls']:,} calls. "
                f"A whole run takes {old.cost.seconds / seconds:.1f}x (old) and {new.cost.seconds / seconds:.1f}x (new)"
            )
            print_note(
                f"It answered {replay['responses']:,} requests with "
                f"{replay['peer_messages'] / replay['responses']:.1f} messages each; Potholes answered "
                f"{operations['ok'] + operations['failed']:,} with {new.output['measures']['messages']:.1f}"
            )

    def grade(self, build: Build, name: str) -> Measurement:
        assignment, solution = self.scratch / f"{name}.md", self.scratch / f"{name}.py"
        assignment.write_text(build.problems[name].assignment, encoding="utf-8")
        solution.write_text(build.problems[name].solution, encoding="utf-8")
        limit = f"--time-limit={GRADING_LIMIT_SECONDS}"
        return measure([build.executable, "grade", "--json", limit, "--assignment", assignment, solution])

    def problems(self) -> None:
        costs: dict[str, list[Cost]] = {build.label: [] for build in self.builds}
        for name in self.problem_names:
            old, new = (self.grade(build, name) for build in self.builds)
            print_row(name, old.cost, new.cost)
            for build, grade in zip(self.builds, (old, new), strict=True):
                self.check(grade.output.get("done") is True, f"no pass in the {build.label} build: {grade.output}")
                costs[build.label].append(grade.cost)
        old_total, new_total = map(total, costs.values())
        print_row(f"total of {len(self.problem_names)}", old_total, new_total)

    def project(self) -> None:
        old, new = self.builds
        challenge = self.grade(old, RAFT_CHALLENGE)
        self.check(challenge.output.get("done") is True, f"no pass in the old build: {challenge.output}")
        for stage in sorted((ROOT / "lessons" / "project").glob("*.md")):
            result = measure([new.executable, "test", "--json", "--solution", "--assignment", stage])
            print_row(stage.stem, challenge.cost, result.cost)
            failed = [test["name"] for test in result.output["tests"] if test["outcome"] != "passed"]
            self.check(not failed, f"the solution fails {', '.join(failed)}")

    def find_and_shrink(self) -> None:
        program = SHARDED.bundle(self.scratch, "handover")
        arguments = [*SHARDED.lab_arguments(FAULT_MODEL), f"--code={program}", f"--budget={BREAK_BUDGET}", "--json"]
        old, new = (measure([build.executable, "break", *arguments]) for build in self.builds)
        print_row(program.stem, old.cost, new.cost)
        for build, search in zip(self.builds, (old, new), strict=True):
            found = search.output.get("found")
            self.check(bool(found), f"the {build.label} build found no failure")
            if found:
                print_note(
                    f"{build.label}: violates {found['broken']!r} at {found['at_ns'] / 1e9:.1f} s, "
                    f"with {len(found['commands'])} commands left after {found['shrinking_runs']} shrinking runs"
                )


SECTIONS: dict[str, Callable[[Comparison], None]] = {
    "throughput": Comparison.throughput,
    "scaling": Comparison.scaling,
    "cpython": Comparison.cpython,
    "problems": Comparison.problems,
    "project": Comparison.project,
    "break": Comparison.find_and_shrink,
}


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", type=Path, help="the path of the baseline's executable")
    parser.add_argument("new", type=Path, help="the path of the executable to compare with it")
    parser.add_argument("old_revision", help="the git revision that the baseline was built from")
    parser.add_argument("--new-revision", default="HEAD", help="the other executable's revision [default: HEAD]")
    parser.add_argument("--sections", nargs="+", choices=SECTIONS, default=list(SECTIONS), help="[default: all]")
    parser.add_argument("--problems", nargs="+", metavar="NAME", help="the problems to grade [default: the baseline's]")
    parser.add_argument("--repeats", type=int, default=5, help="the number of runs behind a median [default: 5]")
    options = parser.parse_args()
    if options.repeats < 1:
        parser.error("--repeats must be at least 1")
    return options


def compare(options: argparse.Namespace) -> int:
    """Runs the selected sections, and returns the number of failed checks."""
    old = Build("old", options.old.absolute(), read_problems(options.old_revision))
    new = Build("new", options.new.absolute(), read_problems(options.new_revision))
    names = options.problems or list(old.problems)
    shared = sorted(old.problems.keys() & new.problems.keys())
    if missing := [name for name in names if name not in shared]:
        raise BenchmarkError(f"{missing[0]} is not in both revisions. Select --problems from: {' '.join(shared)}")
    for build, revision in (old, options.old_revision), (new, options.new_revision):
        print(f"{build.label}: {build.executable} ({output_of(build.executable, '--version').strip()}, {revision})")
    print("Times are CPU seconds, and each ratio is new / old.")
    with tempfile.TemporaryDirectory() as scratch:
        comparison = Comparison((old, new), names, options.repeats, Path(scratch))
        for section in options.sections:
            print_heading(section)
            SECTIONS[section](comparison)
    return comparison.failed_checks


def main() -> int:
    try:
        failed_checks = compare(parse_options())
    except (BenchmarkError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    print("\nSome checks failed: see the lines marked INVALID." if failed_checks else "\nAll checks passed.")
    return 1 if failed_checks else 0


if __name__ == "__main__":
    sys.exit(main())
