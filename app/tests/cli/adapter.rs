//! `potholes adapt` and the MIT 6.5840 adapter, on the Rafts in `tests/programs/go-raft`.

use std::process::Command;

use serde_json::Value as Json;

use crate::support::{Folder, Said, say_if};

const FIXTURES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/programs/go-raft");
/// The most runs that finding a bug and shrinking it may take. A search run costs about 0.6 CPU-seconds, and a
/// shrinking run about 0.1.
const MAX_SEARCH_RUNS: u64 = 50;
const MAX_SHRINKING_RUNS: u64 = 300;
const CHAOS_AND_SNAPSHOTS: &str = "--chaos high --arg -snapshot-every=4";

fn say(command: &str, more: &[&str]) -> Said {
    say_if(&command.split(' ').chain(more.iter().copied()).collect::<Vec<_>>(), false)
}

fn output_of(command: &mut Command) -> String {
    let output = command.output().unwrap();
    let text = String::from_utf8(output.stdout).unwrap();
    assert!(output.status.success(), "{command:?}: {text}{}", String::from_utf8_lossy(&output.stderr));
    text
}

/// Writes a course checkout into a new folder. `recipe` is a year, or the names of bugs and variants.
fn checkout(recipe: &str) -> Folder {
    let folder = Folder::new();
    output_of(
        Command::new("go")
            .args(["run", "./course", &folder.file("")])
            .args(recipe.split(' '))
            .env("CGO_ENABLED", "0")
            .current_dir(FIXTURES),
    );
    folder
}

/// A node that was built with every check on.
struct Node {
    recipe: String,
    folder: Folder,
}

impl Node {
    fn build(recipe: &str) -> Self {
        let folder = checkout(recipe);
        let said = say("adapt", &[&folder.file(""), "-o", &folder.file("raft-node")]);
        assert!(
            said.code == 0 && !said.out.contains("No field was matched"),
            "{recipe}: {}{}",
            said.out,
            said.err
        );
        Self { recipe: recipe.to_owned(), folder }
    }

    /// Runs a command that prints JSON, and returns its exit code and its last document.
    fn run(&self, command: &str) -> (u8, Json) {
        let said = say(command, &["-w", "lin-kv", "--json", "--bin", &self.folder.file("raft-node")]);
        let last = serde_json::Deserializer::from_str(&said.out).into_iter::<Json>().last();
        let Some(Ok(json)) = last else { panic!("{}: {}{}", self.recipe, said.out, said.err) };
        (said.code, json)
    }

    /// Checks that a sweep finds no violation, and that requests succeed in it.
    fn assert_no_alarm(&self, seeds: u64, options: &str) {
        let (code, json) = self.run(&format!("sweep --seeds 0..{seeds} --for 10s {options}"));
        let summary = &json["summary"];
        let succeeded = summary["operations"]["ok"].as_u64();
        assert!(
            code == 0 && summary["seeds"] == seeds && succeeded >= Some(seeds),
            "{} {options}: {json}",
            self.recipe
        );
    }

    /// Checks that the search which `adapt` suggests finds a violation of `rule`, and returns its report.
    fn assert_breaks(&self, rule: &str, more_options: &str) -> Json {
        let command =
            format!("break --set services=off --set convergence_time=6s --budget 10m {more_options}");
        let (code, search) = self.run(command.trim_end());
        let found = &search["found"];
        assert!(
            code == 1 && found["headline"].to_string().contains(rule),
            "{}: {}",
            self.recipe,
            found["sentence"]
        );
        search
    }
}

#[test]
fn wrong_paths_are_explained() {
    for (command, advice) in [("adapt no-such-labs", "no-such-labs: "), ("adapt -o .", "is a folder")] {
        let said = say(command, &[]);
        assert!(said.code == 2 && said.err.contains(advice), "{command}: {}", said.err);
    }
}

#[testkit::needs(deep, "go")]
#[test]
fn the_adapter_passes_its_own_tests() {
    output_of(
        Command::new("go")
            .args("test -trimpath -vet=off ./internal/... ./labrpc ./mathrand ./setup ./tester1".split(' '))
            .env("CGO_ENABLED", "0")
            .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/adapters/mit-6.5840")),
    );
}

#[testkit::needs(deep, "go")]
#[test]
fn a_wasi_node_is_built_with_corrections() {
    let folder = checkout("2021");
    let (labs, module) = (folder.file(""), folder.file("node.wasm"));
    let build = |field| say("adapt --wasi", &[&labs, "-o", &folder.file("node"), "--", "-field", field]);
    let said = build("commit=typo");
    assert!(said.code == 2 && said.err.contains("committed, delivered"), "{}", said.err);
    let said = build("log=none");
    assert!(
        said.out.contains("No field was matched for \"log\"") && said.out.contains(&module),
        "{}{}",
        said.out,
        said.err
    );
    let said = say("run -w lin-kv --for 4s --bin", &[&module, "--at", "2s crash @leader"]);
    assert_eq!(said.code, 0, "{}{}", said.out, said.err);
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn a_search_finds_shrinks_and_names_each_classic_bug() {
    let source = |folder: &Folder| std::fs::read_to_string(folder.file("src/raft1/raft.go")).unwrap();
    let correct = source(&checkout("2025"));
    let mut slow_bugs = Vec::new();
    let bugs = std::fs::read_to_string(format!("{FIXTURES}/bugs.tsv")).unwrap();
    for line in bugs.lines() {
        let [bug, rule, _, _] = line.split('\t').collect::<Vec<_>>()[..] else { panic!("{line}") };
        let node = Node::build(bug);
        let faulty = source(&node.folder);
        assert_eq!(faulty.lines().zip(correct.lines()).filter(|(a, b)| a != b).count(), 1, "{bug}");

        let search = node.assert_breaks(rule, "");
        let found = &search["found"];
        let commands = found["commands"].as_array().unwrap().len();
        let runs = [&search["attempts"], &found["shrinking_runs"]].map(|count| count.as_u64().unwrap());
        if runs[0] > MAX_SEARCH_RUNS || runs[1] > MAX_SHRINKING_RUNS || commands > 20 {
            slow_bugs.push((bug, runs, commands));
        }
    }
    assert!(slow_bugs.len() <= 1, "{slow_bugs:?}");
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn three_correct_rafts_raise_no_alarm() {
    for year in ["2021", "2024", "2025"] {
        Node::build(year).assert_no_alarm(200, CHAOS_AND_SNAPSHOTS);
    }
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn no_ops_raise_no_alarm_whether_or_not_indexes_count_them() {
    Node::build("no-op").assert_no_alarm(30, CHAOS_AND_SNAPSHOTS);
    let node = Node::build("hidden-no-op");
    node.assert_no_alarm(30, CHAOS_AND_SNAPSHOTS);
    node.assert_no_alarm(30, "--chaos high --arg -snapshot-every=0");
    // Without snapshots, the checks that need the log stay on.
    Node::build("hidden-no-op minority-commit").assert_breaks("Majority Commit", "--arg -snapshot-every=0");
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn seeding_from_the_clock_gives_each_node_its_own_timeouts() {
    for variant in ["seed-once", "seed-each-time", "own-generator"] {
        // Faults would break the tie between nodes that have the same timeouts.
        Node::build(variant).assert_no_alarm(5, "--chaos none");
    }
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn a_log_of_apply_messages_and_an_enum_reply_are_checked() {
    Node::build("log-of-messages enum-reply").assert_no_alarm(30, CHAOS_AND_SNAPSHOTS);
    // This rule needs both the log and the reply's result.
    Node::build("log-of-messages enum-reply unchecked-prev-term").assert_breaks("Log Consistency Check", "");
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn accepting_without_storing_is_a_bug_only_if_the_leader_is_misled() {
    let search = Node::build("acknowledge-below-snapshot").assert_breaks("Log Consistency Check", "");
    assert!(search["attempts"].as_u64().unwrap() <= MAX_SEARCH_RUNS, "{}", search["attempts"]);
    Node::build("acknowledge-commit-index").assert_no_alarm(30, CHAOS_AND_SNAPSHOTS);
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn a_stale_reply_that_fits_next_index_is_found() {
    Node::build("stale-append-reply").assert_breaks("Match Index", "");
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn variadic_parameters_are_accepted() {
    Node::build("variadic").assert_no_alarm(2, "--chaos none");
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn an_unsaved_vote_is_told_apart_from_the_save_before_it() {
    let search = Node::build("unsaved-vote").assert_breaks("Persistent State", "");
    let sentence = search["found"]["sentence"].to_string();
    assert!(sentence.contains("last saved to disk while votedFor was"), "{sentence}");
}
