//! Compares steps and local variables with CPython's `sys.settrace`, and checks that a probe changes nothing.

use super::{Event, show};
use crate::conformance::{assert_reference_version, check_recording};
use crate::support::{AMPLE_LIMITS, Recorder, assert_same_lines, programs, run, run_cpython};
use python::trace::{Origin, Place, Probe, SkipReason, Subject, Trace, candidates_for_line};
use python::{Machine, Program};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::Path;

const RECORDING: &str = "tests/tracing/settrace.out";
const RECORDED_SEEDS: Range<u32> = 0..6;

fn fixture(name: &str) -> String {
    std::fs::read_to_string(Path::new("tests/tracing").join(name)).unwrap()
}

fn generated(seed: u32) -> String {
    run(&format!("SEED = {seed}\n{}", fixture("generate.py")), AMPLE_LIMITS).unwrap()
}

fn recorded_programs() -> impl Iterator<Item = String> {
    [fixture("constructs.py")].into_iter().chain(RECORDED_SEEDS.map(generated))
}

/// One line of text for each step of `main`, with its depth, function, line and local variables.
fn our_steps(source: &str) -> String {
    let event = Event::new(Event::load(source), "main").unwrap();
    let trace = event.trace();
    let indices: Vec<_> =
        (0..).zip(&trace.steps).filter(|(_, step)| !step.is_resumption).map(|it| it.0).collect();
    let mut text = String::new();
    for (pause, index) in trace.pauses(&indices, &event.replay()).iter().zip(&indices) {
        let (step, frame) = (&trace.steps[*index as usize], pause.frames.last().unwrap());
        assert_eq!((frame.step, pause.frames.len()), (*index, usize::from(step.depth) + 1));
        text += &format!("{} {} {}", step.depth, trace.calls[step.call as usize].function, step.line);
        for (name, value) in BTreeMap::from_iter(frame.locals.iter().map(|it| (&it.name, it.value))) {
            text += &format!(" {name}={}", show(&pause.machine, value, 4));
        }
        text.push('\n');
    }
    text
}

fn cpython_steps(sources: &[String]) -> Vec<String> {
    let output = run_cpython(&format!("SOURCES = {sources:?}\n{}", fixture("settrace.py")));
    let steps: Vec<_> = output.split_terminator("---\n").map(str::to_owned).collect();
    assert_eq!(steps.len(), sources.len());
    steps
}

/// Keeps only how each step's variables differ from those of the previous step in the same function.
fn differences(steps: &str) -> String {
    let (mut text, mut latest) = (String::new(), BTreeMap::new());
    for step in steps.lines() {
        let words: Vec<_> = step.split(' ').collect();
        let (position, variables) = (&words[..3], BTreeSet::from_iter(words[3..].iter().copied()));
        let previous = latest.insert(position[1], variables.clone()).unwrap_or_default();
        text += &format!("{} ({})", position.join(" "), variables.len());
        text.extend(variables.difference(&previous).flat_map(|variable| [" ", variable]));
        text.push('\n');
    }
    text
}

#[test]
fn steps_and_locals_are_those_recorded_from_cpython() {
    let steps: String = recorded_programs().map(|source| differences(&our_steps(&source))).collect();
    assert_same_lines(&steps, &std::fs::read_to_string(RECORDING).unwrap(), RECORDING);
}

#[testkit::needs(deep, "python3")]
#[test]
fn the_recorded_steps_are_what_cpython_reports() {
    assert_reference_version();
    let steps: String =
        cpython_steps(&Vec::from_iter(recorded_programs())).iter().map(|steps| differences(steps)).collect();
    check_recording(Path::new(RECORDING), &steps);
}

#[testkit::needs(deep, "python3")]
#[test]
fn steps_and_locals_of_random_programs_agree_with_cpython() {
    assert_reference_version();
    let sources: Vec<_> = (0..300).map(generated).collect();
    let mut disagreements = Vec::new();
    for ((seed, source), theirs) in (0..).zip(&sources).zip(cpython_steps(&sources)) {
        let ours = our_steps(source);
        if ours != theirs {
            let first = ours.lines().zip(theirs.lines()).find(|(ours, theirs)| ours != theirs);
            disagreements.push(format!("seed {seed}: {first:?}"));
        }
    }
    assert!(disagreements.is_empty(), "{}", disagreements.join("\n"));
}

/// Traces a whole program, checks that this changes nothing, and asks about `samples` of its steps and lines.
fn check_tracing(name: &str, source: &str, samples: usize) {
    let program = Program::compile(source, &[]).unwrap();
    let fresh = Machine::new(&program, AMPLE_LIMITS);
    let run = |probe: Option<Probe>| {
        let (mut machine, mut host) = (fresh.clone(), Recorder::default());
        if let Some(probe) = probe {
            machine.attach(probe);
        }
        machine.run_top_level(&mut host, "__main__").unwrap();
        ((host.output, machine.usage()), machine.detach())
    };
    let plain = run(None).0;
    let replay = |probe| {
        let (outcome, probe) = run(Some(probe));
        assert_eq!(outcome, plain, "{name}");
        probe
    };
    let trace = Trace::record(&replay).unwrap();
    let spread = |count: usize| (0..count as u32).step_by(count.div_ceil(samples).max(1)).skip(1);
    for step in spread(trace.steps.len()) {
        let mut origin = trace.explain_step(step, &replay);
        for _ in 0..3 {
            let Origin::Line { inputs, .. } = &origin else { break };
            let Some(input) = inputs.get(step as usize % inputs.len().max(1)) else { break };
            let (_, value) = trace.value(&input.subject, &replay).unwrap();
            assert!(value.is_none_or(|it| it == input.value), "{name}: {}", input.expression);
            origin = trace.origin(&input.subject, &replay);
        }
    }
    for line in spread(source.lines().count()) {
        let has_run = trace.steps.iter().any(|step| step.line == line);
        assert_eq!(trace.why_skipped(line).is_none(), has_run, "{name}, line {line}");
    }
}

#[test]
fn a_probe_changes_neither_the_output_nor_the_usage() {
    let source = format!("{}\nmain()\nprint(3 in (1, 2, 3), 'a' not in ['b'])", fixture("constructs.py"));
    check_tracing("constructs.py", &source, 12);
}

#[testkit::needs(deep)]
#[test]
fn every_program_can_be_traced() {
    for (path, source) in ["tests/probes", "tests/language", "tests/corpus"].into_iter().flat_map(programs) {
        check_tracing(&path.to_string_lossy(), &source, 3);
    }
}

#[test]
fn only_the_beginning_of_a_long_event_is_recorded() {
    let source = "def main():\n    for i in range(30000):\n        pass\n    done = True\n";
    let event = Event::new(Event::load(source), "main").unwrap();
    let trace = event.trace();
    assert!(trace.is_truncated && trace.steps.len() < 21_000);
    assert_eq!(trace.why_skipped(4), Some(SkipReason::Truncated));
    let last = trace.pauses(&[trace.steps.len() as u32 - 1], &event.replay()).remove(0);
    assert!(matches!(trace.origin(&last.frames[0].locals[0].subject, &event.replay()), Origin::Line { .. }));
}

#[testkit::needs(deep)]
#[test]
fn a_late_change_to_a_huge_list_has_an_unknown_origin() {
    let source = "early, late = [0] * 200_000, [0] * 200_000
def main():
    early.append(1)
    local = late
    for i in range(2000):
        str(i)
    local.append(1)
    pass
";
    let event = Event::new(Event::load(source), "main").unwrap();
    let (trace, replay) = (event.trace(), event.replay());
    let origin = |name| {
        let place = Place::contents(event.before.global("node", name).unwrap());
        trace.origin(&Subject::at_end(place), &replay)
    };
    assert!(matches!(origin("early"), Origin::Line { step: 0, .. }));
    assert!(matches!(origin("late"), Origin::Unknown));
    let last = trace.pauses(&[trace.steps.len() as u32 - 1], &replay).remove(0);
    let local = last.frames[0].locals.iter().find(|it| &*it.name == "local").unwrap();
    assert!(matches!(trace.origin(&local.subject, &replay), Origin::Unknown));
}

#[test]
fn each_generator_that_resumes_on_a_line_is_a_candidate() {
    let source = "def task():
    yield (yield (yield))
tasks = [task(), task()]
next(tasks[0]), next(tasks[1]), next(tasks[1])
def main():
    list(map(next, tasks))
";
    let event = Event::new(Event::load(source), "main").unwrap();
    assert_eq!(event.trace().steps.iter().filter(|step| step.line == 2).count(), 2);
    assert_eq!(candidates_for_line(2, &event.replay()).unwrap().len(), 2);
}

#[test]
fn the_reached_flags_tell_which_lines_can_have_run() {
    let source = fixture("constructs.py");
    let program = Program::compile(&source, &[]).unwrap();
    let mut event = Event::new(Event::load(&source), "main").unwrap();
    let lines = BTreeSet::from_iter(event.trace().steps.iter().map(|step| step.line));
    let mut reached = vec![false; program.instruction_count()];
    event.before.swap_reached(&mut reached);
    event.run(None).swap_reached(&mut reached);
    assert!(lines.iter().all(|&line| program.may_have_run(line, &reached)));
    let unreached = source.lines().position(|line| line.contains("never = ")).unwrap() as u32 + 1;
    assert!(!program.may_have_run(unreached, &reached));
}
