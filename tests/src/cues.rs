//! Checks that the `Tell` and `Blame` lines of each rule card match sentences that its lab generates. If a sentence is reworded
//! and its cue is not, stories lose that event without any error.

use conformance::run_helpers::high_chaos_run;
use run::Run;
use run::randomize::randomized_run;
use sim::rules::{Cue, RuleCard};
use sim::trace::TraceRecorder;
use sim::{Lab, RunPosition, Trace};

/// The labs whose runs are so slow, or whose sentences so rare, that only the deep tests check them.
const SLOW_LABS: [&str; 6] = ["blocks", "log", "paxos", "pbft", "resilience", "scale"];
/// The most events read from one run. Some potholes cause a storm of messages.
const MAX_EVENTS: u64 = 60_000;
const PLACEHOLDERS: [&str; 8] =
    ["{culprit}", "{other}", "{named}", "{crashed}", "{server}", "{healed}", "{stalled}", "{value}"];

/// Whether `sentence` has the cue's words in order. What a placeholder matches depends on the failure, so it is skipped.
fn matches(cue: &Cue, sentence: &str) -> bool {
    let mut words = cue.parts.iter().filter(|part| !PLACEHOLDERS.contains(&part.as_str()));
    words.try_fold(sentence, |rest, part| Some(rest.split_once(part.as_str())?.1)).is_some()
}

/// The sentences that a story of this run can draw on: its facts, and the explanations of its rules.
fn sentences(run: &Run) -> Vec<String> {
    let (lab, end) = (run.lab(), RunPosition::end_of(run.end));
    let firings = lab.start(run.simulator_setup()).advance_collecting_rules(end, MAX_EVENTS);
    let mut trace = Trace::default();
    lab.start(run.simulator_setup()).advance(end, MAX_EVENTS, &mut TraceRecorder::for_trace(&mut trace));
    let rules = firings.iter().map(|it| format!("{} {}", it.actor, it.explanation));
    rules.chain(trace.facts.iter().map(|fact| fact.sentence.to_string())).collect()
}

/// The seed with which a pothole is known to do harm, and so to cause most of the events that its cues name.
fn recorded_seed(lab_id: &str, set: &str) -> Option<u64> {
    let start = format!("{lab_id} {set} ");
    include_str!("../potholes.txt").lines().find_map(|line| line.strip_prefix(&start)?.parse().ok())
}

/// Runs the lab with each pothole until all of its cues have matched. Returns those that have not after this many seeds.
fn unmatched_cues(lab: &'static dyn Lab, card: &str, seeds: u64) -> Vec<String> {
    let card = RuleCard::parse(card).unwrap();
    let mut unmatched: Vec<&Cue> = card.cues().iter().collect();
    let mut entries: Vec<&str> = card.cues().iter().map(|cue| cue.pothole_id.as_str()).collect();
    entries.dedup();
    for seed in 0..seeds {
        for &entry in &entries {
            // An entry is a pothole's ID, or a risky setting such as `prevote=off`.
            let set = lab.potholes().iter().find(|it| it.id == entry).map_or(entry, |it| it.set);
            let first = recorded_seed(&card.lab_id, set).filter(|_| seed == 0);
            let mut run = high_chaos_run(lab).with_seed(first.unwrap_or(seed));
            run.parameters.assign(set).unwrap();
            if unmatched.iter().any(|cue| cue.pothole_id == entry) {
                let said = sentences(&if seed % 2 == 0 { run } else { randomized_run(&run, seed) });
                unmatched.retain(|cue| !said.iter().any(|sentence| matches(cue, sentence)));
            }
        }
    }
    unmatched
        .iter()
        .map(|cue| format!("{}, {}: {}", card.lab_id, cue.pothole_id, cue.parts.join(" … ")))
        .collect()
}

fn assert_cues_match(is_slow: bool, seeds: u64) {
    let labs = catalog::LABS.iter().filter(|lab| SLOW_LABS.contains(&lab.about().id) == is_slow);
    let unmatched: Vec<_> = labs.flat_map(|lab| unmatched_cues(*lab, lab.card(), seeds)).collect();
    assert!(
        unmatched.is_empty(),
        "no sentence in {seeds} seeds matches these lines of card.md: {unmatched:#?}"
    );
}

#[test]
fn every_cue_matches_a_sentence_of_its_lab() {
    assert_cues_match(false, 100);
}

#[testkit::needs(deep)]
#[test]
fn every_cue_of_a_slow_lab_matches_a_sentence() {
    assert_cues_match(true, 400);
}

#[test]
fn a_cue_that_no_sentence_matches_is_reported() {
    let card = "# lock\n## Potholes\n- clients=2: Two clients compete.\n  - Tell: grants … the lock to … {named}\n  \
                - Tell: hands the lock to\n  - Blame: grants … {nmaed}";
    assert_eq!(
        unmatched_cues(catalog::lab("lock").unwrap(), card, 1),
        ["lock, clients=2: hands the lock to", "lock, clients=2: grants … {nmaed}"]
    );
}
