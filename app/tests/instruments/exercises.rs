//! A lesson's exercises, notes and proofs in the window.

use actions::{Action, LessonAction};
use eframe::egui::{Key, Theme};
use egui_kittest::Harness;
use egui_kittest::kittest::Queryable;
use lessons::exercise::{Exercise, Kind, answer};
use lessons::{Lesson, StepPhase};
use state::State;
use state::learning::lesson::ActiveLesson;
use window::App;

use super::{DESK, PHONE, harness, lab};

fn open(kind: Kind) -> State {
    let text = format!(
        "---\ntitle: Practice\nlab: raft\n---\n## Try it {{#try}}\nTake your time.\nexercise: {}\n",
        kind.id()
    );
    let (lesson, playback) = ActiveLesson::begin(Lesson::parse("t.md", &text).unwrap().into()).unwrap();
    let mut state = lab("raft", 1, &[]);
    (state.lesson, state.playback) = (Some(lesson), playback);
    state
}

fn press(window: &mut Harness<'_, App>, label: &str) {
    window.run_steps(2);
    window.query_by_label(label).unwrap_or_else(|| window.get_by_label_contains(label)).click();
    window.run_steps(3);
}

fn type_answer(window: &mut Harness<'_, App>, text: &str) {
    window.get_by_label_contains("Your answer").focus();
    window.run_steps(2);
    window.get_by_label_contains("Your answer").type_text(text);
    window.run_steps(2);
    window.key_press(Key::Enter);
    window.run_steps(3);
}

fn is_done(window: &Harness<'_, App>) -> bool {
    let state = window.state().state();
    let is_done = state.lesson.as_ref().unwrap().phase() == StepPhase::Done;
    assert_eq!(state.saved.progress.contains_key("t.md"), is_done);
    is_done
}

/// The labels of the controls that enter the solution.
fn presses(kind: Kind) -> Vec<String> {
    let exercise = Exercise::generate(kind, 1);
    let (solution, names) = (exercise.solution(), exercise.names());
    let pick = |word: &str| match (kind, word) {
        (_, "order") => "Linearizable: select".to_owned(),
        (_, "refute") => "Not linearizable: select".to_owned(),
        (Kind::Schedule, _) => format!("Transaction {word}"),
        _ => exercise.facts().swap_remove(answer::list(word, &names).unwrap()[0]),
    };
    let enter = |word: &str| match (kind, word.split_once('=')) {
        (_, None) => vec![pick(word)],
        (Kind::Lamport, Some((name, value))) => vec![format!("L({name}) = {value}")],
        (Kind::Vector, Some((name, values))) => {
            let entries =
                (1..).zip(values.split(',')).map(|(node, value)| format!("V({name})[n{node}] = {value}"));
            std::iter::once(pick(name)).chain(entries).collect()
        }
        (_, Some((name, value))) => vec![format!("{name} = {value}")],
    };
    solution.split(' ').flat_map(enter).collect()
}

#[test]
fn every_exercise_can_be_solved_with_a_pointer_alone() {
    for (kind, size) in testkit::every_nth_unless_deep(
        Kind::ALL.into_iter().flat_map(|kind| [(kind, DESK), (kind, PHONE)]),
        5,
    ) {
        let mut window = harness(size, open(kind));
        presses(kind).iter().for_each(|label| press(&mut window, label));
        assert!(!is_done(&window));
        press(&mut window, "Check");
        assert!(is_done(&window), "{kind:?} at {size}");
    }
}

#[test]
fn a_diagram_can_be_operated_with_the_keyboard() {
    let mut window = harness(DESK, open(Kind::Election));
    for label in presses(Kind::Election).iter().map(String::as_str).chain(["Check"]) {
        let is_reached = (0..40).any(|_| {
            window.key_press(Key::Tab);
            window.run_steps(2);
            window.get_by_label(label).is_focused()
        });
        assert!(is_reached, "{label}");
        window.key_press(Key::Space);
        window.run_steps(3);
    }
    assert!(is_done(&window));
}

#[test]
fn only_the_learners_own_correct_answer_completes_the_step() {
    let mut window = harness(DESK, open(Kind::Election));
    type_answer(&mut window, "n1 n2 n3 n4 n5");
    window.get_by_label_contains("cannot get a majority");
    press(&mut window, "Solution");
    assert!(!is_done(&window) && window.query_by_label("Check").is_none());
    press(&mut window, "Another one");
    type_answer(&mut window, &Exercise::generate(Kind::Election, 2).solution());
    assert!(is_done(&window));
}

#[test]
fn shortcuts_leave_the_hidden_run_alone() {
    let mut window = harness(DESK, open(Kind::Cut));
    window.key_press(Key::Space);
    window.run_steps(2);
    assert!(!window.state().state().pace.is_playing());
}

#[test]
fn search_finds_a_proof() {
    use state::palette_search::{SearchIndex, all_entries};
    let state = lab("raft", 1, &[]);
    let found = SearchIndex::new(&state, all_entries(&state)).search(&state, "election safety proof");
    assert_eq!(found[0].label, "Proof: Election Safety");
}

#[test]
fn a_counterexample_is_highlighted_in_the_diagram() {
    let mut window = harness(DESK, open(Kind::Lamport));
    type_answer(&mut window, "a=1 b=1 c=1 d=1 e=1 f=1 g=1 h=1 i=1");
    let state = std::mem::replace(window.state_mut().state_mut(), lab("raft", 1, &[]));
    super::snapshot("exercise_mistake", PHONE, Theme::Dark, state);
}

#[test]
fn a_proof_opens_its_failing_runs_and_returns_to_the_learners_run() {
    let mut state = lab("raft", 1, &[]);
    state.apply_action(Action::Lesson(LessonAction::Begin("vote-remembered~proof".to_owned())));
    state.playback.issue_command(sim::command::parse_command("crash n1").unwrap()).unwrap();
    let place = |state: &State| {
        (state.playback.run().clone(), state.lesson.as_ref().unwrap().phase(), state.saved.progress.len())
    };
    let (before, step) = (place(&state), state.to_saved_state().lesson);
    let mut window = harness(DESK, state);
    let broken = lessons::Condition::parse("broken(election-safety)").unwrap();
    for link in ["Break step 3", "Break step 2"] {
        press(&mut window, link);
        let state = window.state().state();
        assert!(broken.holds(&state.playback, Default::default()), "{link}");
        assert_eq!(state.to_saved_state().lesson, step);
    }
    press(&mut window, "Back to the lesson");
    assert_eq!(place(window.state().state()), before);
    press(&mut window, "Skip");
    press(&mut window, "Proof: Election Safety");
    window.get_by_label("Pothole: Vote not persisted");
}
