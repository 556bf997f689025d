//! Tests of the search for violations.

use super::*;
use crate::storage::saved_state::SavedState;
use actions::Action;

/// A planted bug to search for, and a guarantee that it violates.
struct Bug {
    lab: &'static str,
    run_millis: u64,
    pothole: &'static str,
    guarantee: &'static str,
}

/// This bug is found almost at once, in short runs.
const EASY: Bug =
    Bug { lab: "snapshot", run_millis: 1_000, pothole: "ignore_channels=on", guarantee: "consistent-cut" };
/// This bug takes dozens of attempts to find.
const MEDIUM: Bug =
    Bug { lab: "raft", run_millis: 8_000, pothole: "ack_before_majority=on", guarantee: "linearizable" };
/// This bug takes thousands of attempts to find.
const HARD: Bug = Bug { pothole: "ack_before_fsync=on", ..MEDIUM };

/// The window in the bug's lab, with only the setting in `assignment` changed.
fn state(bug: &Bug, assignment: &str) -> State {
    let mut run = Run::new(catalog::lab(bug.lab).unwrap());
    run.end = Time::millis(bug.run_millis);
    run.parameters.assign(assignment).unwrap();
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(run), saved);
    state.wide = true;
    state
}

fn choose_goal(state: &mut State, bug: &Bug) -> SearchGoal {
    let goal = SearchGoal::parse(state.playback.run(), bug.guarantee).unwrap();
    state.apply_action(Action::Search(actions::ViolationSearchAction::Choose(goal)));
    goal
}

fn until_ended(state: &mut State) {
    while state.search.is_running() {
        state.tick(0.1);
        testkit::sleep_between_polls();
    }
}

#[test]
fn a_planted_bug_is_found_shrunk_and_opened_at_the_violation() {
    let bug = testkit::pick_by_test_depth(EASY, HARD);
    let mut state = state(&bug, bug.pothole);
    let had = state.playback.run().clone();
    state.apply_action(Action::ShowTab(SidePanelTab::ViolationSearch));
    let goal = choose_goal(&mut state, &bug);
    state.apply_action(Action::Search(actions::ViolationSearchAction::StartSearch));
    assert!(state.search.is_running());
    until_ended(&mut state);
    let (found, broken, made) =
        state.search.latest_search().and_then(ViolationSearch::smallest_failing_run).expect("it is found");
    let (found, at) = (found.clone(), broken.at);
    assert!(made.after <= made.before && !broken.sentence.is_empty());
    while state.tick(0.1) {}
    assert_eq!(*state.playback.run(), found);
    assert_eq!(state.playback.shown_moment(), RunPosition::end_of(at));
    assert!(state.playback.violation_time_and_event(goal.guarantee_id(state.lab())).is_some());
    state.apply_action(Action::Search(actions::ViolationSearchAction::PlayFoundRun));
    let mut frames = 0;
    while state.tick(0.1) {
        frames += 1;
        assert!(frames < 5_000, "it stops at the break");
    }
    assert!(state.playback.shown_moment().at <= at, "{} after {at}", state.playback.shown_moment());
    assert_eq!(state.saved.field_guide.len(), 1);
    state.apply_action(Action::Menu(MenuCommand::Undo));
    state.apply_action(Action::Menu(MenuCommand::Undo));
    assert_eq!(*state.playback.run(), had, "what was there is a step of undo away");
}

#[test]
fn a_failure_that_is_opened_early_stays_until_the_learner_asks_for_the_shrunk_run() {
    let bug = testkit::pick_by_test_depth(EASY, MEDIUM);
    let mut state = state(&bug, bug.pothole);
    let own = state.playback.run().clone();
    state.apply_action(Action::ShowTab(SidePanelTab::ViolationSearch));
    let mut chase = run::search::failure_search::FailureSearch::new(&own, SearchGoal::AnyViolation);
    while chase.smallest_failure().is_none() {
        chase.advance_and_check_done(u64::MAX);
    }
    assert!(!chase.is_shrinking());
    let (first, broken, _) = chase.smallest_failure().unwrap();
    state.apply_action(Action::Search(actions::ViolationSearchAction::StartSearch));
    // Stands in for the background search, so that the test does not depend on its timing.
    let search = state.search.latest_search.as_mut().unwrap();
    search.status = FailureSearchStatus {
        progress: chase.progress(),
        tried: chase.total_runs_and_events(),
        best: chase.smallest_failure(),
        ended: false,
    };
    search.announced_failure = chase.smallest_failure();
    state.open_found_run(false);
    until_ended(&mut state);
    assert_eq!(*state.playback.run(), first);
    assert_eq!(*state.search.latest_search().unwrap().shown_failure(&first).unwrap().0, first);
    state.open_shrunk_run();
    let (small, smaller, _) =
        state.search.latest_search().and_then(ViolationSearch::smallest_failing_run).unwrap();
    assert!(small == state.playback.run() && *small != first, "{broken:?} {smaller:?}");
    state.apply_action(Action::Menu(MenuCommand::Undo));
    assert_eq!(*state.playback.run(), own);
}

#[test]
fn an_unsuccessful_search_reports_its_attempts_and_can_be_stopped() {
    let mut state = state(&MEDIUM, "nodes=3");
    state.apply_action(Action::Search(actions::ViolationSearchAction::StartSearch));
    while state.search.latest_search().is_some_and(|search| search.status.tried.0 < 3) {
        state.tick(0.1);
        testkit::sleep_between_polls();
    }
    state.apply_action(Action::Search(actions::ViolationSearchAction::StopSearch));
    until_ended(&mut state);
    let search = state.search.latest_search().unwrap();
    assert!(search.was_stopped() && search.smallest_failing_run().is_none());
    assert!(
        search.describe_progress().starts_with("Tried ") && search.describe_progress().contains("events"),
        "{}",
        search.describe_progress()
    );
    assert_eq!(state.search.seconds_until_next_poll(), None, "nothing is looked at any more");
}

#[test]
fn changing_a_setting_or_the_goal_restarts_the_search() {
    let bug = testkit::pick_by_test_depth(EASY, HARD);
    let mut state = state(&bug, "nodes=3");
    state.apply_action(Action::Search(actions::ViolationSearchAction::StartSearch));
    state.tick(0.1);
    assert!(state.search.is_running());
    state.apply_action(Action::Edit(actions::RunEdit::Parameter(bug.pothole.to_owned())));
    let goal = choose_goal(&mut state, &bug);
    until_ended(&mut state);
    let (found, broken, _) =
        state.search.latest_search().and_then(ViolationSearch::smallest_failing_run).expect("it is found");
    assert!(found.parameters.non_default_assignments().contains(&bug.pothole.to_owned()));
    assert_eq!(broken.goal, goal);
}

#[test]
fn every_goal_can_be_parsed_from_its_name() {
    for lab in catalog::LABS {
        let run = Run::new(*lab);
        let goals = available_search_goals(&run);
        assert!(goals.len() > 1);
        for (goal, name, _) in goals.iter().skip(1) {
            assert_eq!(SearchGoal::parse(&run, name).as_ref(), Ok(goal));
        }
    }
}
