//! The search of every order of moves: published state counts, agreement with the kernel, planted bugs and refusals.

mod algorithms;
mod brute_force;
mod differential;
mod finer_moves;
mod generator;
mod hidden_state;
mod limits;
mod refusals;
mod sampling;
mod timed_runs;
mod two_phase_commit;
mod workloads;

use run::search::every_order::{Answer, Check, Failure, Goal, Limit, Options, Scope};
use run::{Playback, Run};
use sim::lab::code::ProgramSource;
use sim::{Lab, Time};

/// A run of `code` without background load.
fn program_run(code: &str, settings: &[&str]) -> Run {
    let mut run = Run::new(&yours::LAB);
    run.parameters.set_code(Some(ProgramSource::new(code)));
    for setting in ["load=off"].iter().chain(settings) {
        run.parameters.assign(setting).unwrap();
    }
    run
}

/// The default run of a textbook algorithm, without background load.
fn algorithm_run(id: &str) -> Run {
    let algorithm = yours::algorithms::built_in().iter().find(|algorithm| algorithm.about().id == id);
    let mut run = Run::new(*algorithm.unwrap());
    run.parameters.assign("load=off").unwrap();
    run
}

/// Shows the moment at which the nodes have just started.
fn started(run: Run) -> Playback {
    let mut playback = Playback::new(run);
    playback.advance_to(Time::ZERO);
    playback
}

fn scope(text: &str) -> Scope {
    text.parse().unwrap()
}

/// Runs a check to its end.
fn finish(playback: &Playback, scope: &Scope, goal: Goal) -> Check {
    let mut check = Check::new(playback, scope, Options { goal, ..Options::default() })
        .unwrap_or_else(|refusal| panic!("{scope}: {refusal}"));
    while !check.advance(10_000) {}
    check
}

/// Checks a program that runs on one node and has no clients.
fn check_alone(code: &str, scope_text: &str) -> Check {
    let playback = started(program_run(code, &["nodes=1", "clients=0"]));
    finish(&playback, &scope(scope_text), Goal::FirstFailure)
}

/// The failure that `check` found, or `None` if no order fails. A failure must replay, and any other answer fails the test.
#[track_caller]
fn failure(check: &Check) -> Option<&Failure> {
    let failure = match check.answer() {
        Some(Answer::Fails(failure)) => failure,
        Some(Answer::NoOrderFails | Answer::Unfinished(Limit::NoSuccess)) => return None,
        _ => panic!("the check has no verdict: {:?}", check.headline()),
    };

    let replayed = check.replay(failure.route).unwrap();
    let is_violated = replayed
        .guarantee_statuses()
        .iter()
        .any(|status| status.guarantee == failure.guarantee && status.is_violated());
    assert!(is_violated, "{} holds after {:?}", failure.guarantee, moves_of(check, failure));
    Some(failure)
}

fn moves_of(check: &Check, failure: &Failure) -> Vec<String> {
    check.commands(failure.route).iter().map(ToString::to_string).collect()
}

/// The number of moves in the shortest failing run.
#[track_caller]
fn shortest_failure(check: &Check) -> Option<usize> {
    failure(check).map(|failure| check.commands(failure.route).len())
}
