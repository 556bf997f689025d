//! Potholes' own words.

use crate::{Term, define_term};

#[rustfmt::skip]
pub(super) const TERMS: &[Term] = &[
    define_term("pothole", "",
        "A bug that is planted in a lab on purpose. You can switch it on to see which guarantee it violates.")
        .with_synonyms("planted bug, injected bug").with_informal_names("mistake").with_lesson("lost-write"),
    define_term("lab", "",
        "A simulated distributed system that you can run, configure and break."),
    define_term("run", "",
        "One execution of a lab, fully determined by its settings, its seed and the commands that you give."),
    define_term("seed", "",
        "The number that determines every random choice in a run. The same seed, settings and commands always give the same run.")
        .with_synonyms("random seed"),
    define_term("sweep", "",
        "A batch of runs with different seeds, used to search for violations or to collect measurements."),
    define_term("fault", "",
        "One component going wrong, as in a crash, a network partition, a slow disk or a clock jump. It becomes a failure only if the whole system stops providing its service.")
        .with_lesson("one-then-two"),
    define_term("chaos", "",
        "Faults that are injected at random during a run.")
        .with_synonyms("chaos testing, nemesis"),
    define_term("branch", "",
        "An alternative version of a run that shares its past up to some moment and then continues differently."),
    define_term("shrinking", "",
        "Reducing a failing run to a simpler one that still violates the same guarantee.")
        .with_synonyms("test-case minimisation"),
    define_term("guarantee", "",
        "A property that a system is meant to maintain despite faults. In each run, it either holds or is violated.")
        .with_synonyms("invariant"),
    define_term("coverage goal", "",
        "A situation that at least one run in a sweep should reach, to show that the sweep exercises the interesting cases.")
        .with_synonyms("sometimes assertion"),
    define_term("history", "",
        "The record of every client operation in a run, with its start, its end and its result.")
        .with_synonyms("operation history"),
    define_term("checker", "",
        "A program that decides whether a history satisfies a guarantee.")
        .with_synonyms("consistency checker"),
    define_term("deterministic simulation", "",
        "Running a whole distributed system with a simulated network, disks and clocks, so that any run can be reproduced exactly.")
        .with_synonyms("deterministic simulation testing, DST"),
    define_term("workload", "yours",
        "The operations that clients perform in a test, together with the guarantees that their results are checked against.")
        .with_lesson("first-program"),
    define_term("Rhai", "yours",
        "A scripting language in which you can write your own protocols in Potholes. Its syntax resembles Rust and JavaScript.")
        .with_lesson("first-program"),
    define_term("fault injection", "",
        "Causing faults on purpose, to test how a system copes with them.")
        .with_lesson("first-program"),
    define_term("time-travel debugger", "yours",
        "A debugger that replays a recorded run, so that it can step backwards and show any value at any earlier moment.")
        .with_synonyms("reverse debugging").with_lesson("follow-the-value"),
    define_term("data dependency", "yours",
        "An earlier value from which a value was computed. Following wrong values through their dependencies leads to a bug.")
        .with_lesson("follow-the-value"),
    define_term("call stack", "yours",
        "The function calls that are in progress at one moment, each with its own local variables.")
        .with_lesson("follow-the-value"),
];
