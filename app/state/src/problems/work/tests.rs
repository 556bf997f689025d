//! Tests that a learner's work on a problem is saved and restored.

use actions::{Action, ProblemAction, ProblemView, RunEdit};
use lessons::assignment::format::incident::DiagnosisVerdict;
use sim::Time;

use super::*;
use crate::problems::attempt::Attempt;
use crate::problems::investigation::Investigation;
use crate::problems::practice;

const PUZZLE: &str = "---\ntitle: P\nlab: raft nodes=3 load=off\nfor: 2s\npar: 1\ngoal: down(n2)\nclue: A\nclue: B\ndebrief: D\n---\n";
const BUG: &str =
    "---\ntitle: R\nlab: yours workload=echo nodes=1\nfor: 3s\nsurvives: 1\ndebrief: D\n---\nEcho it.\n";
const BRIEF: &str = "---\ntitle: B\nlab: raft nodes=3\nfor: 1s\nseeds: 1\nchange: nodes\nscenario: S\n\
    require: messages <= 8\ndebrief: D\n---\n";
const HOMEWORK: &str = "---\ntitle: H\nlab: raft nodes=3 load=off\nfor: 1s\npoints: 5\nexercise: 2 lamport\ngoal: down(n2)\n---\nCrash n2.\n";

fn open_in(state: &mut State, text: &str) {
    state.open_assignment(Assignment::parse("p.md", text).unwrap());
    state.apply_action(Action::Close);
    state.run_frames_until_idle();
}

fn started(text: &str) -> State {
    let mut state = State::at_welcome_screen(SavedState::default());
    open_in(&mut state, text);
    state
}

/// A new tab at `address`, after `last` has saved.
fn tab(last: &State, address: &str) -> State {
    let mut state = State::restore(SavedState::from_json(&last.to_saved_state().to_json()).unwrap());
    state.open_startup_link(&format!("#{address}"), true);
    state.run_frames_until_idle();
    state
}

fn open(state: &State) -> &ActiveAssignment {
    state.assignment.as_ref().unwrap()
}

fn attempt(state: &State) -> &Attempt {
    state.shown_problem().unwrap().1
}

fn investigation(state: &State) -> &Investigation {
    attempt(state).investigation.iter().flatten().next().unwrap()
}

/// Reloads, reloads after another tab has saved something else, and leaves and comes back. None of these may change the work.
fn interrupt(state: &mut State) {
    let address = state.remember_url_fragment().unwrap();
    let work = |it: &State| {
        let choices = serde_json::to_value(open(it).choices(it.playback.run())).unwrap();
        (choices, it.page, open(it).winning_score(), it.saved.progress.clone(), it.saved.programs.clone())
    };
    let (before, link) = (work(state), open(state).unanswered_link_param());
    *state = tab(state, &address);
    assert_eq!(work(state), before);
    state.apply_action(Action::OpenLab("2pc"));
    state.remember_url_fragment().unwrap();
    assert_eq!(work(&tab(state, &address)), before);
    state.apply_action(Action::OpenText(format!("#{link}")));
    state.run_frames_until_idle();
    assert_eq!(work(state), before);
}

fn issue(state: &mut State, command: &str) {
    state.apply_action(Action::Do(sim::command::parse_command(command).unwrap()));
    state.run_frames_until_idle();
}

fn act(state: &mut State, actions: impl IntoIterator<Item = ProblemAction>) {
    actions.into_iter().for_each(|action| state.apply_problem_action(action));
    state.run_frames_until_idle();
}

fn test_nodes(state: &mut State, nodes: &str) {
    act(state, [ProblemAction::Set("nodes", nodes.to_owned()), ProblemAction::Test]);
}

#[test]
fn a_puzzle_keeps_its_commands_clues_and_win_and_can_be_started_again() {
    let mut state = started(PUZZLE);
    assert!(state.saved.programs.is_empty() && !open(&state).can_restart());
    issue(&mut state, "crash n1");
    issue(&mut state, "crash n3");
    state.apply_work_action(WorkAction::RevealClue(0));
    interrupt(&mut state);
    assert_eq!(state.saved.fact_count(&open(&state).work_name(), Fact::Clue), 1);
    state.apply_action(Action::Menu(actions::command::MenuCommand::Undo));
    state.run_frames_until_idle();
    issue(&mut state, "crash n2");
    interrupt(&mut state);
    assert_eq!(open(&state).winning_score(), Some(2));
    state.apply_work_action(WorkAction::Restart);
    state.run_frames_until_idle();
    interrupt(&mut state);
    assert!(state.playback.run().commands.is_empty() && !open(&state).is_passed());
    assert_eq!(state.saved.other_copies(open(&state)).len(), 1, "the discarded work can be restored");
}

#[test]
fn work_that_an_earlier_release_left_open_is_saved() {
    let mut state = started(PUZZLE);
    issue(&mut state, "crash n1");
    let mut state = State::restore(SavedState { programs: Default::default(), ..state.to_saved_state() });
    state.apply_action(Action::OpenLab("2pc"));
    open_in(&mut state, PUZZLE);
    assert_eq!(state.playback.run().commands.len(), 1);
}

#[test]
fn a_repair_stays_passed_without_another_test() {
    let mut state = started(BUG);
    state.apply_action(Action::Edit(RunEdit::Code(
        "fn request(r) { reply(r, #{ echo: r.echo }); }".to_owned(),
    )));
    state.run_frames_until_idle();
    interrupt(&mut state);
    actions::BREAK_IT.into_iter().for_each(|action| state.apply_action(action));
    while state.search.is_running() {
        state.tick(0.1);
    }
    state.run_frames_until_idle();
    interrupt(&mut state);
    let restarted = State::restore(state.to_saved_state());
    assert!(open(&restarted).is_passed());
    assert_eq!(restarted.current_activity_title_and_progress().1, "Done");

    // The solved copy has the repair, even if the learner went back to the bug before starting again.
    let repair = state.program_text().unwrap().to_owned();
    state.apply_action(Action::Edit(RunEdit::Code(state.starter_program().unwrap().to_owned())));
    state.apply_work_action(WorkAction::Restart);
    let copy = state.saved.other_copies(open(&state))[0].text.to_owned();
    state.apply_work_action(WorkAction::Restore(copy));
    assert_eq!((open(&state).is_passed(), state.editor_text()), (true, Some(repair.as_str())));
}

#[test]
fn a_brief_keeps_its_results_and_counts_each_failure_once() {
    let mut state = started(BRIEF);
    test_nodes(&mut state, "3");
    test_nodes(&mut state, "5");
    act(&mut state, [ProblemAction::Set("nodes", "7".to_owned())]);
    let results = |it: &State| {
        let results = serde_json::to_value(attempt(it).test.as_ref().unwrap().results()).unwrap();
        (results, attempt(it).previous_value(0, 0).unwrap().to_owned())
    };
    let before = results(&state);
    interrupt(&mut state);
    assert_eq!(results(&state), before);
    state.apply_work_action(WorkAction::Restart);
    test_nodes(&mut state, "1");
    interrupt(&mut state);
    assert_eq!((open(&state).winning_score(), open(&state).is_repeat), (Some(3), false));
}

#[test]
fn a_reload_during_a_test_does_not_escape_its_failure() {
    let mut state = started(BRIEF);
    let address = state.remember_url_fragment().unwrap();
    state.apply_problem_action(ProblemAction::Test);
    let mut state = tab(&state, &address);
    test_nodes(&mut state, "1");
    assert_eq!(open(&state).winning_score(), Some(2));
}

#[test]
fn an_incident_keeps_each_stage() {
    let problem = &practice::find("incident-missing-list-entry").unwrap().assignment;
    let (mut state, incident) = (started(&problem.text), problem.scheme().incident);
    let log = lessons::assignment::audit::marked_incident_log(problem).unwrap();
    let line = log.into_iter().find(|(_, is_evidence)| *is_evidence).unwrap().0;
    let diagnose = |is_right: bool| {
        let cause = incident.causes.iter().position(|it| it.rebuttal.is_none() == is_right).unwrap();
        [ProblemAction::ChooseCause(cause), ProblemAction::SubmitDiagnosis]
    };
    let view = ProblemView { tab: "Logs".to_owned(), filters: [String::new(), "milk".to_owned()] };
    act(&mut state, [ProblemAction::ChooseEvidence(line), ProblemAction::Show(view.clone())]);
    act(&mut state, diagnose(false));
    act(
        &mut state,
        [ProblemAction::Experiment("crash n2".to_owned()), ProblemAction::LookAt(Time::millis(12_000))],
    );
    interrupt(&mut state);
    let resumed = investigation(&state);
    assert!(matches!(resumed.verdict, Some(DiagnosisVerdict::WrongCause(_))));
    assert_eq!((resumed.moment, resumed.experiment_commands().len()), (Time::millis(12_000), 1));
    assert_eq!(attempt(&state).view, view);

    act(&mut state, diagnose(true));
    let solution = &problem.solution.as_ref().unwrap().run.parameters;
    let remedy = incident.remedies.iter().position(|it| it.parameters == *solution).unwrap();
    act(&mut state, [ProblemAction::ChooseRemedy(remedy)]);
    interrupt(&mut state);
    assert_eq!(*state.playback.run(), Run::new(state.lab()));
    act(&mut state, [ProblemAction::Test]);
    interrupt(&mut state);
    assert_eq!(open(&state).winning_score(), Some(2));

    open_in(&mut state, &problem.text.replace("\ncause: ", "\ncause: Not so: "));
    assert!(!investigation(&state).is_diagnosed() && !open(&state).is_passed());
}

#[test]
fn each_student_keeps_their_own_answers_however_long_the_assignment_is() {
    for words in [0, 400_u32] {
        let text = HOMEWORK.to_owned() + Vec::from_iter((0..words).map(|it| digest(&it))).join(" ").as_str();
        let mut state = started(&personalize(&text, "ada", &[]));
        issue(&mut state, "crash n2");
        let lagging = state.remember_url_fragment().unwrap();
        assert_eq!(lagging.starts_with("resume="), words > 0);
        state.apply_action(Action::Assign(Some(open(&state).link_param_for("ada", &["1 2".to_owned()]))));
        state.apply_work_action(WorkAction::SetSubmitter("Ada".to_owned()));
        assert_eq!(open(&tab(&state, &lagging)).scheme.answers, ["1 2"]);
        interrupt(&mut state);
        assert!(open(&state).is_passed());
        open_in(&mut state, &text);
        assert_eq!(state.saved.last_student(open(&state).definition()), Some("ada"));
        open_in(&mut state, &personalize(&text, "ben", &[]));
        assert_eq!((open(&state).unanswered_count(), open(&state).is_passed()), (1, false));
    }
}

#[test]
fn two_tabs_keep_both_copies_and_all_failures() {
    for merges_first in [false, true] {
        let mut first = started(BRIEF);
        let mut second = tab(&first, &first.url_fragment().unwrap());
        test_nodes(&mut second, "5");
        if merges_first {
            first.saved.merge_from(&second.saved);
        }
        test_nodes(&mut first, "7");
        first.saved.merge_from(&second.saved);
        assert_eq!(first.saved.fact_count(&open(&first).work_name(), Fact::Failure), 2);
        for design in [attempt(&second).design.clone(), attempt(&first).design.clone()] {
            let copies = first.saved.other_copies(open(&first));
            assert_eq!(copies.len(), 1);
            let text = copies[0].text.to_owned();
            first.apply_work_action(WorkAction::Restore(text));
            first.run_frames_until_idle();
            assert_eq!(attempt(&first).design, design);
        }
    }
}

#[test]
fn a_submission_opens_as_it_was_sent_and_leaves_the_saved_work_alone() {
    let text = personalize(HOMEWORK, "ada", &[]);
    let (mut sender, mut reader) = (started(&text), started(&text));
    issue(&mut sender, "crash n2");
    issue(&mut reader, "crash n1");
    let shown = tab(&reader, &sender.submission_link());
    assert!(open(&shown).is_passed());
    assert_eq!(
        (shown.playback.run(), &shown.saved.programs),
        (sender.playback.run(), &reader.saved.programs)
    );
    assert_eq!(shown.saved.other_copies(open(&shown)).len(), 1);
}

#[test]
fn a_changed_problem_is_graded_again() {
    for (old, new, commands, is_passed) in [
        ("clue: A", "clue: C", 1, true),
        ("down(n2)", "down(n3)", 1, false),
        ("nodes=3", "nodes=4", 0, false),
    ] {
        let mut state = started(PUZZLE);
        issue(&mut state, "crash n2");
        open_in(&mut state, &PUZZLE.replace(old, new));
        assert_eq!(
            (state.playback.run().commands.len(), open(&state).is_passed()),
            (commands, is_passed),
            "{new}"
        );
    }
}

#[test]
fn damaged_work_wins_nothing() {
    for text in [PUZZLE, BRIEF] {
        let mut state = started(text);
        let (start, run) = (open(&state).start_digest(), state.playback.run().to_text(None, None));
        let entries = [
            serde_json::json!(7),
            serde_json::json!({ "passed": run }),
            serde_json::json!({ "run": "potholes 1\nlab dynamo 1\n", "passed": "?", "answers": ["x"] }),
            serde_json::json!({ "attempt": { "design": ["nodes=999"], "tested": ["gone=1"] } }),
        ];
        for choices in entries {
            let entry =
                serde_json::json!({ "start": start, "shown": RunPosition::START, "choices": choices });
            let key = open(&state).work_key();
            state.saved.store_text(&key, entry.to_string());
            open_in(&mut state, text);
            assert_eq!((open(&state).is_passed(), state.playback.run().lab_id()), (false, "raft"), "{entry}");
        }
    }
}

#[test]
fn a_short_address_waits_for_the_download_and_an_unknown_one_is_refused() {
    let mut state = State::at_welcome_screen(SavedState::default());
    for unknown in ["#problem=none", "#resume=none"] {
        assert!(state.open_link_or_run_text(unknown).is_err());
    }
    crate::downloads::mock_pending_download();
    state.open_link_or_run_text("#problem=two-bullies").unwrap();
    assert!(state.assignment.is_none());
    crate::downloads::receive_text_bundle(crate::downloads::tests::FILE.to_owned());
    state.tick(0.0);
    assert_eq!(open(&state).definition().title, "Two bullies");
}

#[test]
fn work_that_was_saved_under_former_names_continues() {
    let puzzle = "---\ntitle: P\nlab: raft nodes=3 leader_stickiness=off\nat: 1s partition n1\nfor: 2s\ngoal: down(n2)\n---\n";
    let mut state = started(puzzle);

    // This is what release 25c1b36 stored.
    let start = digest(&Some(("raft", 1u64, vec!["nodes=3", "sticky=off"], vec!["1s cut n1"])));
    let run = "potholes 1\nlab raft\nset nodes=3\nset sticky=off\nfor 2s\nat 1s cut n1\nat 1.5s mend\n";
    let choices = Choices { run: Some(run.to_owned()), ..Choices::default() };
    let work = Work { start, shown: RunPosition::START, choices, key_id: None };
    let key = open(&state).work_key();
    state = State::at_welcome_screen(SavedState::default());
    state.saved.store_text(&key, serde_json::to_string(&work).unwrap());

    open_in(&mut state, puzzle);
    let commands = state.playback.run().commands.iter().map(|timed| timed.command.to_string());
    assert_eq!(Vec::from_iter(commands), ["partition n1", "reconnect"]);
}
