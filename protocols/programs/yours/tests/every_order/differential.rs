//! Compares the search with trying every sequence of moves in the real kernel.

use super::brute_force::{End, Findings, Observation, Position};
use super::generator::{Case, pick};
use super::{finish, shortest_failure};
use run::Playback;
use run::search::every_order::{Check, Ending, Goal, Outcome, Outlook, Response};
use sim::Command;
use sim::command::moves::{Granularity, ModeCommand};
use sim::trace::timeline_data::OperationOutcome;
use std::collections::{BTreeMap, BTreeSet};
use testkit::pick_by_test_depth;

/// Replays each listed outcome in the kernel, move by move. Returns what the kernel shows, and after how many moves.
pub fn replay_outcomes(check: &Check, start: &Position, case: &Case) -> BTreeMap<Observation, usize> {
    assert!(check.has_every_outcome(), "{:?}: {case}", check.headline());
    let mut outcomes = BTreeMap::new();
    for outcome in check.outcomes() {
        let commands = check.commands(outcome.route);
        let mut end = None;
        for command in &commands {
            let position: &Position = end.as_ref().unwrap_or(start);
            assert!(
                position.moves().contains(command),
                "“{command}” is not on offer in {commands:?}: {case}"
            );
            end = Some(position.after(command));
        }

        let end = end.as_ref().unwrap_or(start);
        let route = Vec::from_iter(commands.iter().map(ToString::to_string));
        let observation =
            end.observe(&end.moves()).unwrap_or_else(|| panic!("{route:?} has not ended: {case}"));
        assert!(describes(outcome, end, observation.0), "{route:?} ends in {observation:?}: {case}");

        let shortest = outcomes.entry(observation).or_insert(commands.len());
        *shortest = commands.len().min(*shortest);
    }
    outcomes
}

/// Whether `outcome` has the ending and the latest responses that the kernel shows.
fn describes(outcome: &Outcome, position: &Position, end: End) -> bool {
    let listed_end = match outcome.ending {
        Ending::Answered => End::Answered,
        Ending::Stuck { .. } => End::Stuck,
        Ending::Fails(_) => End::Fails,
    };

    let mut operations = position.operations().to_vec();
    let mut sent =
        outcome.results.iter().rev().filter(|result| !matches!(result.response, Response::NotSent));
    let are_responses_right = sent.all(|result| {
        let Some(index) = operations.iter().rposition(|operation| operation.client == result.client) else {
            return false;
        };
        let operation = operations.remove(index);
        match (&result.response, operation.outcome) {
            (Response::Answered(text), OperationOutcome::Ok) => {
                operation.result_text().is_none_or(|result| text.contains(&result))
            }
            (Response::Waiting, OperationOutcome::Pending)
            | (Response::TimedOut, OperationOutcome::Unknown)
            | (Response::Failed(_), OperationOutcome::Failed) => true,
            _ => false,
        }
    });
    listed_end == end && are_responses_right
}

/// What the comparisons have covered, to show that they are not vacuous.
#[derive(Debug, Default)]
struct Coverage {
    cases: u64,
    states: u64,
    sequences: u64,
    ends: BTreeSet<End>,
    move_kinds: BTreeSet<String>,
    passing_cases: u64,
    /// Cases in which only some of the first moves are safe.
    mixed_outlooks: u64,
}

impl Coverage {
    /// Compares the two searches from the moment shown, unless there are too many sequences.
    fn compare(&mut self, playback: &Playback, case: &Case) {
        let check = finish(playback, &case.scope, Goal::Guide);
        let start = Position::new(playback, &case.scope, check.granularity());
        let listed = replay_outcomes(&check, &start, case);
        let Some(findings) = Findings::of_every_sequence(&start, pick_by_test_depth(1_500, 30_000)) else {
            return;
        };
        assert_eq!(listed, findings.outcomes, "{case}");

        let expected = findings.first_moves.iter().filter_map(|(_, failure)| *failure).min();
        assert_eq!(shortest_failure(&check), expected, "{case}");

        // A check that stops at the first failure may not need such fine moves.
        let stopping = finish(playback, &case.scope, Goal::FirstFailure);
        let length = shortest_failure(&stopping);
        assert_eq!(length.is_some(), expected.is_some(), "{case}");
        assert!(length == expected || stopping.granularity() < check.granularity(), "{case}");

        for (command, failure) in &findings.first_moves {
            let outlook = check.outlook(command).map(|outlook| match outlook {
                Outlook::Safe => None,
                Outlook::CanFail { moves } => Some(moves as usize),
            });
            assert_eq!(outlook, Some(*failure), "the outlook of “{command}”: {case}");
        }

        let has_safe_move = findings.first_moves.iter().any(|(_, failure)| failure.is_none());
        let moves = check.outcomes().iter().flat_map(|outcome| check.commands(outcome.route));
        self.cases += 1;
        self.states += check.counts().states;
        self.sequences += findings.positions;
        self.ends.extend(listed.keys().map(|(end, _)| *end));
        self.move_kinds.extend(moves.map(|command| command.keyword().to_owned()));
        self.passing_cases += u64::from(expected.is_none());
        self.mixed_outlooks += u64::from(expected.is_some() && has_safe_move);
    }
}

#[test]
fn outcomes_lengths_and_outlooks_equal_those_of_brute_force() {
    let seeds = pick_by_test_depth(12, 150);
    let mut coverage = Coverage::default();
    for case in (0..seeds).map(Case::new) {
        coverage.compare(&case.board(), &case);
    }

    println!("{coverage:?}");
    assert!(coverage.cases >= seeds / 3, "{coverage:?}");
    assert!((1..coverage.cases).contains(&coverage.passing_cases), "{coverage:?}");
    assert!(coverage.sequences > 3 * coverage.states, "few states were merged: {coverage:?}");
}

#[test]
fn they_also_agree_in_the_middle_of_a_run() {
    let seeds = pick_by_test_depth(30, 300);
    let mut coverage = Coverage::default();
    for mut case in (1_000..1_000 + seeds).map(Case::new) {
        if let Some(playback) = play_random_moves(&mut case) {
            coverage.compare(&playback, &case);
        }
    }

    println!("{coverage:?}");
    assert!(coverage.cases >= seeds / 3, "{coverage:?}");

    // Few shortest routes have a duplicate, so covering every kind of move takes many cases.
    if testkit::is_deep_test_run() {
        assert!(coverage.mixed_outlooks > 0, "{coverage:?}");
        assert_eq!(coverage.ends.len(), 3, "{coverage:?}");
        for kind in ["deliver", "fire", "drop", "duplicate", "crash", "restart", "moves"] {
            assert!(coverage.move_kinds.contains(kind), "no route has “{kind}”: {coverage:?}");
        }
    }
}

/// Makes a few moves, and takes them out of the case's scope. Returns `None` if they end the run.
fn play_random_moves(case: &mut Case) -> Option<Playback> {
    let mut playback = case.board();
    let granularity = *pick(&[Granularity::Plain, Granularity::Syncs, Granularity::All], &mut case.random);
    playback.issue_command(ModeCommand::On(granularity).into()).unwrap();

    let mut position = Position::new(&playback, &case.scope, granularity);
    let mut played: Vec<Command> = Vec::new();
    for _ in 0..case.random.random_between(2, 6) {
        let command = pick(&position.moves(), &mut case.random).clone();
        playback.issue_command(command.clone()).unwrap();
        position = position.after(&command);
        played.push(command);
        if position.observe(&position.moves()).is_some() {
            return None;
        }
    }

    case.scope = case.scope.after(&played);
    Some(playback)
}
