//! What every textbook algorithm must satisfy, and the format that defines one.

use run::Run;
use sim::command::chaos::ChaosLevel;
use sim::lab::code::ProgramSource;
use sim::lab::parameter::ParameterKind;
use sim::rules::RuleCard;
use sim::trace::timeline_data::OperationOutcome;
use sim::{Lab, Time};
use testkit::{every_nth_unless_deep, pick_by_test_depth};
use tests::run_helpers::{FinishedRun, build_run_setup, high_chaos_run, run_to_end, violated_guarantees};
use yours::algorithms::{Algorithm, Files, built_in};

const SEEDS: u64 = 200;
const END: Time = Time::millis(20_000);

fn algorithms() -> impl Iterator<Item = &'static Algorithm> {
    built_in().iter().copied()
}

fn find(id: &str) -> &'static Algorithm {
    algorithms().find(|it| it.about().id == id).unwrap()
}

fn chaos_run(algorithm: &'static Algorithm, assignment: &str) -> Run {
    let mut run = high_chaos_run(algorithm);
    run.end = END;
    run.parameters.assign(assignment).unwrap();
    run
}

fn calm_run(algorithm: &'static Algorithm, program: &str) -> Run {
    let mut run = Run::new(algorithm);
    run.end = END;
    run.parameters.set_code(Some(ProgramSource::new(program)));
    run
}

fn play(algorithm: &'static Algorithm, assignments: &[&str], commands: &[&str]) -> FinishedRun {
    run_to_end(
        algorithm,
        build_run_setup(algorithm, 1, ChaosLevel::None, Time::millis(10_000), assignments, commands),
    )
}

/// Loads the bully algorithm with more lines in its header.
fn bully_with(lines: &str) -> Result<&'static Algorithm, String> {
    let files = find("bully").files();
    let definition = files.definition.replacen("---\n", &format!("---\n{lines}\n"), 1).leak();
    Algorithm::load(Files { definition, ..files })
}

#[test]
fn each_is_short_and_does_real_work() {
    for algorithm in algorithms() {
        let (id, files) = (algorithm.about().id, algorithm.files());
        assert_eq!(algorithm.compile(), Ok(()), "{id}");
        let picture = ["\nLABELS", "\nDRAW"].iter().filter_map(|name| files.program.find(name)).min();
        let code = files.program[..picture.unwrap_or(files.program.len())].trim_end();
        assert!(code.lines().count() <= 120, "{id}.py has more than 120 lines before its picture");
        assert!(files.program.contains("\nDRAW"), "{id}.py does not define DRAW");
        assert!(files.definition.contains("\nliveness:"), "{id}.md has no “liveness:” line");
        assert!(!algorithm.potholes().is_empty(), "{id}.md has no “pothole:” line");
        let card = RuleCard::parse(algorithm.card()).unwrap();
        assert!(!card.differences_from_real_system.is_empty(), "{id}.md has no “Differences” section");
        let played = play(algorithm, &[], &[]);
        assert!(played.violations().is_empty(), "{id}: {:?}", played.violations());
        assert_eq!(algorithm.setting_warnings(played.simulation.parameters()), [""; 0], "{id}");
        let story = &played.trace.timeline;
        let successes = story.operations.iter().filter(|it| it.outcome == OperationOutcome::Ok).count();
        assert!(successes >= 3, "{id}: a default run needs 3 successful requests, but has {successes}");
        assert!(
            story.arrows.iter().any(|arrow| arrow.from.is_node() && arrow.to.is_node()),
            "{id}: in a default run, no node sends a message to another"
        );
        for operation in story.operations.iter() {
            let command = sim::command::parse_command(&algorithm.by_hand(operation).unwrap()).unwrap();
            assert!(algorithm.check(&command, played.simulation.parameters()).is_ok(), "{id}: {command}");
        }
    }
}

#[test]
fn each_keeps_its_guarantees_within_its_fault_model() {
    for algorithm in algorithms() {
        let ParameterKind::Count { min, max } = Run::new(algorithm).parameters.find("nodes").unwrap().1.kind
        else {
            panic!("nodes is a count")
        };
        let sizes = [min, max].map(|count| (format!("nodes={count}"), pick_by_test_depth(0, 5)));
        for (assignment, seeds) in
            [("load=on".to_owned(), pick_by_test_depth(1, SEEDS))].into_iter().chain(sizes)
        {
            let run = chaos_run(algorithm, &assignment);
            for result in (0..seeds).map(|seed| run::search::sweep::execute_with_seed(&run, seed)) {
                let mut problems: Vec<String> =
                    result.violations.iter().map(|it| format!("{}: {}", it.replay, it.sentence)).collect();
                problems.extend(result.open);
                assert!(problems.is_empty(), "{}: {problems:?}", run.lab_id());
            }
        }
    }
}

#[test]
fn each_survives_the_scenarios_that_it_lists() {
    for algorithm in algorithms() {
        let mut run = Run::new(algorithm);
        let scripts = algorithm.fault_scripts(&run.parameters);
        assert_eq!(scripts.len(), algorithm.files().definition.matches("\ntry:").count(), "{}", run.lab_id());
        for script in scripts {
            (run.end, run.commands) = (script.last().unwrap().at.at + sim::Span::secs(3), script);
            assert!(violated_guarantees(&run, 1).is_empty(), "{}", run.lab_id());
        }
    }
}

/// In quick mode, the lessons trigger the other algorithms' potholes.
#[test]
fn a_sweep_finds_each_pothole() {
    for algorithm in pick_by_test_depth(vec![find("ricart-agrawala")], built_in().to_vec()) {
        for pothole in algorithm.potholes() {
            let run = chaos_run(algorithm, pothole.set);
            let is_found =
                |seed| violated_guarantees(&run, seed).iter().any(|id| pothole.breaks.contains(id));
            assert!((0..SEEDS).any(is_found), "{}: {}", run.lab_id(), pothole.id);
        }
    }
}

#[test]
fn a_program_that_does_nothing_fails() {
    for algorithm in every_nth_unless_deep(algorithms(), 4) {
        for body in ["pass", "reply(r)"] {
            let run =
                calm_run(algorithm, &format!("class Node:\n    def request(self, r):\n        {body}\n"));
            assert!(!violated_guarantees(&run, 1).is_empty(), "{}: {body}", run.lab_id());
        }
    }
}

#[test]
fn an_edited_program_is_judged_by_the_same_workload() {
    let with_invariant =
        |name: &str| format!("@invariant\ndef {name}(cluster):\n    assert False, 'no'\nDRAW");
    for (id, correct, wrong, guarantee) in [
        ("token-ring", "if self.waiting:", "if self.waiting and me() != 'n2':", "no-starvation"),
        ("ring-election", "> me()", "< me()", "highest-wins"),
        ("bully", "if peer < me():", "if False:", "eventual-leader"),
        ("bully", "\"wait_forever\"", "\"misspelt\"", "no-program-errors"),
        ("bully", "DRAW", with_invariant("mine").as_str(), "own-invariants"),
        ("bully", "DRAW", with_invariant("single_leader").as_str(), "single-leader"),
    ] {
        let mut run = calm_run(find(id), &find(id).files().program.replace(correct, wrong));
        run.commands
            .extend((id == "bully").then(|| sim::command::parse_timed_command("1s crash n5").unwrap()));
        assert!(violated_guarantees(&run, 1).contains(guarantee), "{id}: {wrong}");
    }
}

#[test]
fn assumptions_are_enforced_until_they_are_switched_off() {
    for (assumption, commands) in [
        ("reliable n1", ["1s crash n2", "2s crash n1"]),
        ("max-down 1", ["1s crash n2", "2s crash n1"]),
        ("crash-gap 2s", ["3s crash n2", "4s crash n1"]),
        ("crash-stop", ["1s crash n2", "2s restart n2"]),
        ("fifo", ["1s leader c1", "1001ms delay c1->n1 by 50ms"]),
    ] {
        let algorithm = bully_with(&format!("assume: {assumption}")).unwrap();
        for (switch, is_enforced) in [("assumptions=on", true), ("assumptions=off", false)] {
            let played = play(algorithm, &["load=off", switch], &commands);
            let refused: Vec<bool> =
                played.trace.timeline.marks.iter().map(|mark| mark.nothing_to_do).collect();
            assert_eq!(refused, [false, is_enforced], "{assumption}");
            let claims = algorithm.claims(played.simulation.parameters());
            assert_eq!(claims.iter().any(|claim| claim.guarantee == "single-leader"), is_enforced);
        }
    }
    let healed = play(bully_with("assume: crash-stop").unwrap(), &[], &["1s crash n5", "2s heal"]);
    assert_eq!(healed.simulation.who("leader"), Some(sim::ActorId::node(4)));
}

#[test]
fn a_mistake_in_a_definition_is_named() {
    for (line, expected) in [
        ("colour: red", "line 2: “colour” is not a key"),
        ("faults: flood", "“flood” should be one of crash"),
        ("request: release | {who} releases | Releases.", "cannot be the name of a request"),
        ("safety: linearizable", "expected “id | title"),
        ("setting: nodes | Nodes | on | Twice.", "two settings named “nodes”"),
        ("setting: size | Size | 12 in 1..9 | Too large.", "allowed: 1 to 9"),
        ("pothole: new | New | single-leader | errs", "the card needs a line “! new: …”"),
    ] {
        let error = bully_with(line).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn a_misspelt_guarantee_does_not_hold_forever() {
    let files =
        yours::algorithms::built_in().iter().find(|it| it.about().id == "token-ring").unwrap().files();
    let workload = files.workload.replace("\"mutual-exclusion\"", "\"mutal-exclusion\"").leak();
    let lab = yours::algorithms::Algorithm::load(yours::algorithms::Files { workload, ..files }).unwrap();
    let mut run = run::Run::new(lab);
    assert!(lab.setting_warnings(&run.parameters).concat().contains("mutual-exclusion"));
    let eager = "class Node:\n    def request(self, r):\n        log('enter')\n        reply(r)\n";
    run.parameters.set_code(Some(sim::ProgramSource::new(eager)));
    let report = run::execute_run(&run);
    assert_eq!(report.exit_code(), 3);
    assert!(report.stopped.unwrap().contains("mutal-exclusion"));
}
