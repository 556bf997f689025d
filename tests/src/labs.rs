//! Requirements for every built-in lab, apart from those that the conformance tests check.

use std::collections::BTreeSet;
use std::path::Path;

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

/// The module names of the labs that a family benchmarks, such as `dynamo` for `dynamo::LAB`.
fn benchmarked_lab_module_names(family: &str) -> BTreeSet<String> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../protocols").join(family).join("benches");
    let files = std::fs::read_dir(&folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let texts = files.map(|file| std::fs::read_to_string(file.unwrap().path()).unwrap());
    let counted = texts.filter(|text| text.contains("ItemsCount::new(events)"));
    let word = |text: &str| text.rsplit(|c: char| !c.is_alphanumeric() && c != '_').next().map(str::to_owned);
    let modules = |text: String| {
        let pieces: Vec<&str> = text.split("::LAB").collect();
        pieces[..pieces.len() - 1].iter().filter_map(|piece| word(piece)).collect::<Vec<_>>()
    };
    counted.flat_map(modules).collect()
}

/// Counts the uses of `tests::conformance!` in a folder.
fn conformance_macro_count(folder: &Path) -> usize {
    let files = std::fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let rust =
        files.map(|file| file.unwrap().path()).filter(|path| path.extension().is_some_and(|end| end == "rs"));
    rust.map(|path| std::fs::read_to_string(path).unwrap().matches("\ntests::conformance!(").count()).sum()
}

#[test]
fn every_lab_has_a_benchmark_and_conformance_tests() {
    let families: BTreeSet<&str> = catalog::LABS.iter().map(|lab| lab.about().family).collect();
    for family in families {
        let labs = catalog::LABS.iter().filter(|lab| lab.about().family == family).count();
        let measured = benchmarked_lab_module_names(family);
        assert_eq!(measured.len(), labs, "{family}: benchmarks of {measured:?}");
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../protocols").join(family).join("tests");
        assert_eq!(
            conformance_macro_count(&folder),
            labs,
            "{family}: a lab's tests lack tests::conformance!(LAB)"
        );
    }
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
) -> (Vec<sim::timeline_data::OperationRecord>, BTreeSet<String>) {
    let mut execution = run::report::RunExecution::new(run);
    execution.poll_run_ended(u64::MAX);
    let operations: Vec<_> = execution.trace().story.operations.to_vec();
    let described = |one: &sim::timeline_data::OperationRecord| {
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
