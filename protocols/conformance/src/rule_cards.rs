//! Checks a lab's rule card against its code.

use std::collections::BTreeSet;

use run::search::randomize::randomized_run;
use sim::command::chaos::ChaosLevel;
use sim::lab::{Lab, RunSetup};
use sim::rules::{Rule, RuleCard};
use sim::trace::TraceRecorder;
use sim::{RunPosition, Time};

use crate::run_helpers::{build_run_setup, high_chaos_run};
use crate::test_depth::are_deep_tests_requested;

/// The simulated end time of each run that checks which pseudocode rules are executed. If a rule comes with its own example run,
/// that run continues for this long after its last command.
const RULE_FIRING_RUN_DURATION: Time = Time::millis(10_000);
/// The maximum number of runs with random settings in which to look for each rule of the lab's pseudocode being executed. A rule
/// that is too rare to appear in them needs its own example run on the rule card.
const MAX_RANDOM_RUNS: u64 = 12;
/// The maximum length of a line of pseudocode on a rule card, in characters.
const MAX_PSEUDOCODE_LINE_CHARS: usize = 72;

/// Checks the lab's rule card, its pseudocode summary, against its code. The card must have all its sections, and every planted
/// bug must change one of its rules. Every rule must be executed in some run, and the code must report no rule that the card
/// lacks.
pub fn check_rule_card(lab: &'static dyn Lab) {
    let card = RuleCard::parse(lab.card()).unwrap_or_else(|error| panic!("{error}"));
    let mut problems = find_rule_card_problems(lab, &card);
    let mut fired = BTreeSet::new();
    for rule in card.rules.iter().filter(|rule| !rule.example_setup.is_empty()) {
        let in_example = collect_fired_rule_ids(lab, setup_for_rule_example(lab, rule));
        if !in_example.contains(rule.id.as_str()) {
            problems.push(format!("the example of {} does not make it fire", rule.id));
        }
        fired.extend(in_example);
    }
    let mut run = high_chaos_run(lab);
    run.end = RULE_FIRING_RUN_DURATION;
    let random = (0..MAX_RANDOM_RUNS).map(|seed| randomized_run(&run, seed).simulator_setup());
    for setup in [run.simulator_setup()].into_iter().chain(random) {
        fired.extend(collect_fired_rule_ids(lab, setup));
        if card.rules.iter().all(|rule| fired.contains(rule.id.as_str())) {
            break;
        }
    }
    let silent = card.rules.iter().filter(|rule| !fired.contains(rule.id.as_str()));
    problems.extend(silent.map(|rule| format!("{} never fires: give it an example", rule.id)));
    let unknown = fired.iter().filter(|id| card.rule(id).is_none());
    problems.extend(unknown.map(|id| format!("{id} fires, but is not on the card")));
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

fn find_rule_card_problems(lab: &dyn Lab, card: &RuleCard) -> Vec<String> {
    let mut problems = Vec::new();
    let sizes = [
        card.cited_document.len(),
        card.roles.len(),
        card.state_variables.len(),
        card.rules.len(),
        card.differences_from_real_system.len(),
    ];
    if card.lab_id != lab.about().id || sizes.contains(&0) {
        problems
            .push("the card needs the lab's ID, a source, roles, state, rules and differences".to_owned());
    }
    for pothole in lab.potholes() {
        if !card.rules.iter().any(|rule| rule.is_changed_by_pothole(pothole.id)) {
            problems.push(format!("the pothole {} changes no rule", pothole.id));
        }
    }
    for line in card.rules.iter().flat_map(|rule| &rule.pseudocode_lines) {
        for change in &line.buggy_variants {
            if !lab.potholes().iter().any(|pothole| pothole.id == change.pothole_id) {
                problems.push(format!("{} is not the ID of a pothole", change.pothole_id));
            }
        }
        let texts = line.buggy_variants.iter().map(|change| &change.buggy_line).chain([&line.text]);
        let long = texts.filter(|text| text.chars().count() > MAX_PSEUDOCODE_LINE_CHARS);
        problems
            .extend(long.map(|text| format!("longer than {MAX_PSEUDOCODE_LINE_CHARS} characters: {text}")));
    }
    problems
}

/// Builds the setup of an example run that should execute the pseudocode rule `rule`. It comes from `rule.example_setup`, whose
/// entries are commands if they start with a time, and settings otherwise. Quick tests add the lab's settings for faster runs.
fn setup_for_rule_example(lab: &dyn Lab, rule: &Rule) -> RunSetup {
    let (commands, settings): (Vec<&str>, Vec<&str>) = rule
        .example_setup
        .iter()
        .map(String::as_str)
        .partition(|part| part.starts_with(|c: char| c.is_ascii_digit()));
    let settings = if are_deep_tests_requested() { settings } else { [lab.quick(), &settings[..]].concat() };
    let mut setup = build_run_setup(lab, 1, ChaosLevel::None, RULE_FIRING_RUN_DURATION, &settings, &commands);
    setup.end = setup
        .commands
        .last()
        .map_or(RULE_FIRING_RUN_DURATION, |last| last.at.at + RULE_FIRING_RUN_DURATION.since(Time::ZERO));
    setup
}

/// Simulates a run and returns the IDs of the pseudocode rules that the protocol reported executing (firing). Also asserts that
/// collecting these reports does not change the final state, and that each has an explanation.
fn collect_fired_rule_ids(lab: &dyn Lab, setup: RunSetup) -> BTreeSet<&'static str> {
    let end = RunPosition::end_of(setup.end);
    let (mut reading, mut silent) = (lab.start(setup.clone()), lab.start(setup));
    let firings = reading.advance_collecting_rules(end, u64::MAX);
    silent.advance(end, u64::MAX, &mut TraceRecorder::discarding());
    assert_eq!(reading.state_digest(), silent.state_digest(), "reading the rules changed the run");
    let unexplained = firings.iter().find(|firing| firing.explanation.is_empty());
    assert_eq!(unexplained, None, "a rule fired without an explanation");
    firings.iter().map(|firing| firing.rule_id).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_incomplete_card_is_reported() {
        let text = format!(
            "# raft\n## Rules\n### a: A\n```\n{}\n! typo: b\n```",
            "x".repeat(MAX_PSEUDOCODE_LINE_CHARS + 1)
        );
        let problems = find_rule_card_problems(catalog::LABS[0], &RuleCard::parse(&text).unwrap()).join("\n");
        for expected in
            ["needs the lab's ID", "ack_before_fsync changes no rule", "typo is not", "longer than"]
        {
            assert!(problems.contains(expected), "{expected}: {problems}");
        }
    }
}
