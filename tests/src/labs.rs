//! Requirements for every built-in lab, apart from those that the conformance tests check.

use std::collections::BTreeSet;

use sim::Parameters;
use sim::lab::{InvariantMode, Lab};

fn claimed_guarantees(lab: &dyn Lab) -> BTreeSet<&'static str> {
    lab.claims(&Parameters::defaults(lab.parameters())).iter().map(|claim| claim.guarantee).collect()
}

#[test]
fn every_lab_has_metadata_guarantees_and_invariants() {
    for lab in catalog::LABS {
        let about = lab.about();
        let id = about.id;
        for (what, words) in [("title", about.title), ("source", about.source), ("summary", about.summary)] {
            assert!(!words.is_empty(), "{id} has no {what}");
        }
        assert!(!claimed_guarantees(*lab).is_empty(), "{id} promises nothing");
        assert!(!lab.faults(&Parameters::defaults(lab.parameters())).is_empty(), "{id} stands no fault");
        let modes: Vec<InvariantMode> = lab.invariants().iter().map(|invariant| invariant.mode).collect();
        assert!(modes.contains(&InvariantMode::Always), "{id} has no invariant that must always hold");
        assert!(
            modes.contains(&InvariantMode::Sometimes),
            "{id} has nothing that shows that a sweep got somewhere"
        );
        for parameter in lab.parameters() {
            assert!(!parameter.doc.is_empty(), "{id}: {} has no doc", parameter.id);
            let written = parameter.format_value(parameter.default);
            assert_eq!(parameter.parse_value(&written), Ok(parameter.default), "{id}: {}", parameter.id);
        }
    }
}

#[test]
fn what_a_pothole_breaks_is_a_guarantee_or_an_invariant_of_its_lab() {
    for lab in catalog::LABS {
        assert!(!lab.potholes().is_empty(), "{} cannot be broken by a mistake", lab.about().id);
        let guarantees = claimed_guarantees(*lab);
        for pothole in lab.potholes() {
            let known =
                |name: &&str| guarantees.contains(*name) || lab.invariants().iter().any(|i| i.name == *name);
            let unknown: Vec<_> = pothole.breaks.iter().filter(|name| !known(name)).collect();
            assert!(unknown.is_empty(), "{}: {} breaks {unknown:?}", lab.about().id, pothole.id);
        }
    }
}

#[test]
fn labs_and_lessons_refer_to_each_other() {
    for lab in catalog::LABS {
        let about = lab.about();
        assert!(lessons::find(about.lesson).is_some(), "{}: there is no lesson “{}”", about.id, about.lesson);
    }
    for lesson in lessons::all() {
        assert!(catalog::lab(&lesson.lab).is_some(), "{}: there is no lab “{}”", lesson.id, lesson.lab);
    }
}

/// Only the conformance tests write these samples. This catches a new family that never calls
/// [`assert_every_lab_is_tested`](crate::assert_every_lab_is_tested).
#[test]
fn every_lab_has_been_through_the_conformance_tests() {
    for id in catalog::LABS.iter().map(|lab| lab.about().id) {
        let samples = crate::layers::workspace_root().join(format!("tests/text/{id}.txt"));
        assert!(samples.exists(), "{id} has no text samples: run its tests::conformance!(LAB) with UPDATE=1");
    }
}

#[test]
#[should_panic(expected = "tests::conformance!(LAB)")]
fn a_lab_without_conformance_tests_is_reported() {
    crate::assert_every_lab_is_tested(1);
}

#[test]
fn lab_ids_are_unique() {
    for (at, one) in catalog::LABS.iter().enumerate() {
        let found = catalog::lab(one.about().id).map(|found| found.about().title);
        assert_eq!(found, Some(one.about().title));
        assert!(catalog::LABS[..at].iter().all(|other| other.about().id != one.about().id));
    }
    assert!(catalog::lab("no such lab").is_none());
}

#[test]
fn every_pothole_is_a_switch_that_is_off_and_its_assignment_is_valid() {
    for lab in catalog::LABS {
        let defaults = sim::Parameters::defaults(lab.parameters());
        for pothole in lab.potholes() {
            assert!(!defaults.get_switch(pothole.id), "{} is on by default", pothole.id);
            let mut set = defaults.clone();
            set.assign(pothole.set).unwrap();
            assert!(set.get_switch(pothole.id), "{} does not put {} in", pothole.set, pothole.id);
            assert!(!pothole.breaks.is_empty(), "{} breaks nothing", pothole.id);
        }
    }
}

/// Simulates a run. Returns its operations, and a description of each one's client, function, key and input.
fn simulate_and_describe_operations(
    run: &run::Run,
) -> (Vec<sim::trace::timeline_data::OperationRecord>, BTreeSet<String>) {
    let mut execution = run::report::RunExecution::new(run);
    execution.poll_run_ended(u64::MAX);
    let operations: Vec<_> = execution.trace().timeline.operations.to_vec();
    let described = |one: &sim::trace::timeline_data::OperationRecord| {
        format!("{} {} {} {:?}", one.client, one.function, one.key, one.input)
    };
    let described = operations.iter().map(described).collect();
    (operations, described)
}

/// A search turns automatic requests into commands. Each request must have a command that sends the same request, and the lab's
/// `quiet` settings must stop all others.
#[test]
fn every_automatic_request_can_be_sent_as_a_command() {
    for lab in catalog::LABS {
        let id = lab.about().id;
        let mut run = run::Run::new(*lab);
        run.end = sim::Time::millis(3_000);
        lab.quick().iter().for_each(|set| run.parameters.assign(set).unwrap());
        let (operations, described) = simulate_and_describe_operations(&run);
        assert!(!operations.is_empty(), "{id}: nobody asks for anything");
        assert!(!lab.quiet().is_empty(), "{id} has no way to be quiet");
        lab.quiet().iter().for_each(|set| run.parameters.assign(set).unwrap());
        let (none, _) = simulate_and_describe_operations(&run);
        assert!(none.is_empty(), "{id} is not quiet: {none:?}");
        for operation in &operations {
            let text = lab.by_hand(operation).unwrap_or_else(|| panic!("{id}: {operation:?}"));
            let command =
                sim::command::parse_command(&text).unwrap_or_else(|wrong| panic!("{id}: {text}: {wrong}"));
            assert!(lab.check(&command, &run.parameters).is_ok(), "{id}: {text}");
            let at = sim::RunPosition::at(operation.invoked);
            run.commands.push(sim::command::TimedCommand::new(at, command));
        }
        run.end = sim::Time::millis(20_000);
        let (_, by_hand) = simulate_and_describe_operations(&run);
        let missing: Vec<_> = described.difference(&by_hand).collect();
        assert!(missing.is_empty(), "{id}: asked for in vain: {missing:?}");
    }
}
