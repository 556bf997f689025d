//! A link shows what it holds, and becomes the learner's work only if they ask.

use actions::{Action, LessonAction, RunEdit, SidePanelTab};
use eframe::egui::Theme;
use egui_kittest::Harness;
use egui_kittest::kittest::Queryable;
use lessons::Assignment;
use lessons::assignment::format::variants::personalize;
use state::State;
use state::storage::saved_state::SavedState;
use window::App;

use super::drafts::{apply, editor, press, replace_text};
use super::named_tests::wait_for;
use super::{DESK, PHONE, harness, snapshot};

const RIGHT: &str = "class Node:\n    def request(self, r):\n        reply(r, {'echo': r['echo']})";
const WRONG: &str = "class Node:\n    def request(self, r):\n        reply(r, {'echo': 0})";
const ECHO: &str = "---\ntitle: Echo\nlab: yours workload=echo language=python nodes=1 clients=1\nfor: 1s\n\
    test: echoes | 2 | A request gets its own text back.\n  set: load=off\n  at: 100ms echo c1 hello\n  \
    require: successes(*) = 1 | the request succeeds\n---\nEcho it.\n\
    ```program main.py\nclass Node:\n    def request(self, r): pass\n```\n";
const QUIZ: &str = include_str!("../scripts/variants.md");
const PUZZLE: &str = "---\ntitle: P\nlab: raft nodes=3 load=off\nfor: 2s\npar: 1\ngoal: down(n2)\ndebrief: D\n---\nCrash n2.\n";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Place {
    Lab,
    Lesson,
    Assignment,
}

const PLACES: [Place; 3] = [Place::Lab, Place::Lesson, Place::Assignment];

fn opened(text: &str) -> State {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.open_assignment(Assignment::parse("task.md", text).unwrap());
    state.apply_action(Action::Close);
    state.run_frames_until_idle();
    state
}

/// A learner who has run `program`.
fn author(place: Place, program: &str) -> State {
    let mut state = State::at_welcome_screen(SavedState::default());
    match place {
        Place::Lab => state.apply_action(Action::OpenLab("yours")),
        Place::Lesson => {
            state.apply_action(Action::Lesson(LessonAction::Begin("first-program~mend".to_owned())))
        }
        Place::Assignment => state = opened(ECHO),
    }
    state.apply_action(Action::Edit(RunEdit::Code(program.to_owned())));
    state.run_frames_until_idle();
    state
}

fn link_of(state: &State) -> String {
    let link =
        if state.assignment.is_some() { state.submission_link() } else { state.url_fragment().unwrap() };
    format!("#{link}")
}

/// Starts the app at `link`, with what `last` has saved.
fn visit(last: &State, link: &str) -> State {
    let mut state = State::restore(SavedState::from_json(&last.to_saved_state().to_json()).unwrap());
    state.open_startup_link(link, true);
    state.run_frames_until_idle();
    state
}

fn reload(state: &mut State) -> State {
    state.run_frames_until_idle();
    let address = state.remember_url_fragment().unwrap();
    visit(state, &format!("#{address}"))
}

/// The saved texts, without the edited copies of links.
fn own_work(state: &State) -> Vec<(String, String)> {
    let own = state.saved.programs.iter().filter(|(key, _)| !key.contains("copy of"));
    own.map(|(key, entry)| (key.clone(), entry.run.clone())).collect()
}

fn at_editor(state: State) -> Harness<'static, App> {
    let mut window = harness(DESK, state);
    apply(&mut window, Action::Close);
    window
}

#[test]
fn an_old_link_shows_its_own_program_and_leads_back_to_the_newer_one() {
    for place in PLACES {
        let mut state = author(place, WRONG);
        let old = link_of(&state);
        state.save_program_draft(RIGHT);

        let mut window = at_editor(visit(&state, &old));
        assert_eq!(editor(&window), WRONG, "{place:?}");
        window.get_by_label_contains("is from a link");
        press(&mut window, &["Go to my own work"]);
        assert_eq!(editor(&window), RIGHT, "{place:?}");
        assert!(window.query_by_label_contains("is from a link").is_none());
    }
}

#[test]
fn a_link_to_a_hosted_lesson_shows_its_program_once_the_lesson_arrives() {
    let lesson = "---\ntitle: Echo\nlab: yours workload=echo language=python nodes=1 load=off\n---\n\
        ## Echo {#echo}\nEcho it.\nshow: program\ndo: echo c1 hello\nuntil: answered(c1)\n";
    let run = author(Place::Lab, WRONG).playback.shareable_link();

    let mut state = visit(&author(Place::Lab, RIGHT), &format!("#{run}&lesson=echo.md.1"));
    state.on_file_fetched("echo.md", Ok(lesson.into()));
    assert!(state.lesson.is_some() && state.is_work_from_link());
    assert_eq!(state.editor_text(), Some(WRONG));
}

#[test]
fn a_phone_in_landscape_says_that_the_work_is_from_a_link() {
    for place in [Place::Lesson, Place::Assignment] {
        let state = visit(&author(place, RIGHT), &link_of(&author(place, WRONG)));
        let mut window = harness(eframe::egui::vec2(PHONE.y, PHONE.x), state);
        apply(&mut window, Action::Close);
        window.get_by_label_contains("is from a link");
    }
}

#[test]
fn a_submitted_starter_gets_its_own_marks_and_cannot_be_submitted_again() {
    let mut state = opened(ECHO);
    let blank = link_of(&state);
    state.save_program_draft(RIGHT);
    let mut window = at_editor(state);
    press(&mut window, &["Submit"]);
    wait_for(&mut window, "2 of 2 points");
    let before = own_work(window.state().state());

    apply(&mut window, Action::OpenText(blank));
    press(&mut window, &["Submit"]);
    wait_for(&mut window, "0 of 2 points");
    assert!(window.query_by_label("Submission link").is_none() && window.query_by_label("Done").is_none());
    assert_eq!(own_work(window.state().state()), before);

    press(&mut window, &["Go to my own work"]);
    window.get_by_label("Done");
}

#[test]
fn debugging_a_classmates_program_leaves_a_newcomer_without_work() {
    let link = link_of(&author(Place::Assignment, WRONG));
    let mut window = at_editor(visit(&State::at_welcome_screen(SavedState::default()), &link));
    apply(&mut window, Action::ShowTab(SidePanelTab::ViolationSearch));
    press(&mut window, &["Test"]);
    wait_for(&mut window, "Debug this failure of echoes");
    press(&mut window, &["Debug this failure of echoes"]);
    wait_for(&mut window, "The test “echoes” fails in this run");

    let mut state = reload(window.state_mut().state_mut());
    assert!(state.is_work_from_link() && state.editor_text() == Some(WRONG));
    assert_eq!(own_work(&state), []);
    state.open_assignment(Assignment::parse("task.md", ECHO).unwrap());
    assert_eq!(state.editor_text(), opened(ECHO).editor_text());
}

#[test]
fn typing_into_a_links_program_loses_neither_text() {
    for place in PLACES {
        let (link, mine) = (link_of(&author(place, WRONG)), author(place, RIGHT));
        let before = own_work(&mine);
        let mut window = at_editor(visit(&mine, &link));
        let (run, typed) = (format!("{WRONG}\n# run"), format!("{WRONG}\n# run\n# typed"));
        replace_text(&mut window, &run);
        press(&mut window, &["Run it"]);
        replace_text(&mut window, &typed);

        let mut window = at_editor(reload(window.state_mut().state_mut()));
        assert_eq!(editor(&window), typed, "{place:?}");
        assert!(window.state().state().is_work_from_link());
        assert_eq!(own_work(window.state().state()), before, "{place:?}");

        apply(&mut window, Action::OpenText(link));
        apply(&mut window, Action::Close);
        assert_eq!(editor(&window), WRONG, "{place:?}: the link has not changed");
        press(&mut window, &["Go to my own work"]);
        assert_eq!(editor(&window), RIGHT, "{place:?}");
        press(&mut window, &["More program actions", "Load my edited copy (5 lines)"]);
        assert_eq!(editor(&window), typed, "{place:?}");
    }
}

#[test]
fn adopting_a_links_program_keeps_the_learners_own_as_an_earlier_draft() {
    for place in PLACES {
        let link = link_of(&author(place, WRONG));
        let mut window = at_editor(visit(&author(place, RIGHT), &link));
        press(&mut window, &["Make it mine"]);

        let state = reload(window.state_mut().state_mut());
        assert!(!state.is_work_from_link(), "{place:?}");
        assert_eq!((state.editor_text(), state.saved_program_draft()), (Some(WRONG), Some(WRONG)));
        assert_eq!(state.earlier_drafts(), [RIGHT], "{place:?}");
    }
}

#[test]
fn a_links_program_completes_a_lesson_step_only_once_it_is_adopted() {
    let link = link_of(&author(Place::Lesson, RIGHT));
    let mut window = at_editor(visit(&State::at_welcome_screen(SavedState::default()), &link));
    let is_counted = |state: &State| {
        state.saved.progress.get("first-program").is_some_and(|progress| progress.done.contains("mend"))
    };
    press(&mut window, &["Test"]);
    wait_for(&mut window, "Continue");
    assert!(!is_counted(window.state().state()) && window.state().state().saved_program_draft().is_none());

    press(&mut window, &["Make it mine"]);
    assert!(is_counted(window.state().state()));
}

#[test]
fn back_and_forward_keep_track_of_whose_program_is_open() {
    let mut state = author(Place::Lab, RIGHT);
    state.apply_action(Action::OpenText(link_of(&author(Place::Lab, WRONG))));
    let linked = state.run_navigation_index();
    for (index, program) in [(linked - 1, RIGHT), (linked, WRONG)] {
        assert!(state.navigate_to_history_index(index));
        assert_eq!((state.editor_text(), state.is_work_from_link()), (Some(program), program == WRONG));
    }
}

#[test]
fn a_reload_shows_the_latest_typing_even_after_another_tab_has_saved() {
    for place in PLACES {
        let mut state = author(place, WRONG);
        state.save_program_draft(RIGHT);
        let alone = reload(&mut state);

        let address = format!("#{}", state.remember_url_fragment().unwrap());
        state.apply_action(Action::OpenLab("raft"));
        state.remember_url_fragment();
        for reloaded in [alone, visit(&state, &address)] {
            assert_eq!(
                (reloaded.editor_text(), reloaded.is_work_from_link()),
                (Some(RIGHT), false),
                "{place:?}"
            );
        }
    }
}

#[test]
fn a_link_shows_its_own_answers_and_another_students_variant_stays_theirs() {
    let answered = |student: &str, answer: &str| {
        let mut state = opened(&personalize(QUIZ, student, &[]));
        let text = personalize(QUIZ, student, &[answer.to_owned()]);
        let params = format!("&assignment={}", lessons::format::link_encoding::encode_text_for_url(&text));
        state.apply_action(Action::Assign(Some(params)));
        state
    };
    let text = |state: &State| state.assignment.as_ref().unwrap().definition().text.clone();
    let mine = answered("ada", "q=7 f=6");

    for (student, answer) in [("ada", ""), ("ada", "q=1 f=1"), ("ben", "q=6 f=4")] {
        let sender = answered(student, answer);
        let mut window = harness(DESK, visit(&mine, &link_of(&sender)));
        window.run_steps(3);
        assert_eq!(text(window.state().state()), text(&sender));
        assert_eq!(window.query_all_by_label("Make it mine").next().is_some(), student == "ada");
        assert_eq!(own_work(window.state().state()), own_work(&mine));

        press(&mut window, &["Go to my own work"]);
        assert_eq!(text(window.state().state()), text(&mine), "{student} {answer}");
    }
}

#[test]
fn a_friends_solution_wins_a_puzzle_only_once_it_is_adopted() {
    let mut friend = opened(PUZZLE);
    friend.apply_action(Action::Do(sim::command::parse_command("crash n2").unwrap()));
    friend.run_frames_until_idle();

    let mut window = harness(DESK, visit(&opened(PUZZLE), &link_of(&friend)));
    wait_for(&mut window, "Solved at par, with 1 command");
    assert!(window.query_by_label("Start again").is_none());
    assert!(window.state().state().saved.progress.is_empty() && own_work(window.state().state()).is_empty());

    press(&mut window, &["Make it mine"]);
    wait_for(&mut window, "Start again");
    assert!(window.state().state().saved.progress["problem P"].finished);
}

#[test]
fn matches_the_snapshots() {
    let linked = |place| {
        let mut state = visit(&author(place, RIGHT), &link_of(&author(place, WRONG)));
        state.apply_action(Action::ShowTab(SidePanelTab::CodeEditor));
        state
    };
    snapshot("linked-program", DESK, Theme::Light, linked(Place::Lab));
    snapshot("linked-submission", PHONE, Theme::Dark, linked(Place::Assignment));
}

#[test]
fn an_assignment_s_program_does_not_become_the_lab_s() {
    let mut state = author(Place::Lab, RIGHT);
    state.open_assignment(Assignment::parse("task.md", ECHO).unwrap());
    state.apply_action(Action::Edit(RunEdit::Code(WRONG.to_owned())));

    state.apply_action(Action::OpenLab("yours"));
    assert_eq!(state.program_text(), Some(RIGHT));
}

#[test]
fn drafts_of_the_same_length_have_different_labels() {
    let mut state = author(Place::Lab, RIGHT);
    for program in [WRONG, "class Node: pass"] {
        state.apply_action(Action::Edit(RunEdit::Code(program.to_owned())));
    }

    let mut window = at_editor(state);
    press(&mut window, &["More program actions"]);
    assert_eq!(window.query_all_by_label_contains("earlier draft (3 lines, version ").count(), 2);
}

#[test]
fn the_language_reference_closes_with_the_editor() {
    let mut window = at_editor(author(Place::Lab, RIGHT));
    press(&mut window, &["Python reference", "Be the network"]);
    assert!(window.state().scene_rect().is_some());
}
