//! What teachers need: embedding, presenting, assignments, the gallery.

use super::{DESK, PHONE, harness, lab, snapshot, until};
use actions::Page;
use actions::{Action, Overlay, WindowLayoutMode};
use eframe::egui::accesskit::Role;
use eframe::egui::{Key, Modifiers, Theme};
use egui_kittest::Harness;
use egui_kittest::kittest::Queryable;
use sim::{RunPosition, Time};
use state::State;
use state::pages::gallery::{self, FailureSymptom};
use state::storage::saved_state::SavedState;
use window::App;

/// A Raft run that is opened from its link, with the options `words` appended.
fn linked(words: &str) -> State {
    let mut state = lab("raft", 8, &[]);
    state.playback.jump_to(RunPosition::end_of(Time::millis(2_000)));
    let link = state.playback.shareable_link();
    let mut opened = State::restore(SavedState::default());
    opened.open_link_or_run_text(&format!("https://example.org/#{link}{words}")).expect("the link reads");
    while opened.seek_progress.is_some() || opened.playback.seek_target().is_some() {
        opened.tick(0.0);
    }
    opened
}

#[test]
fn an_embedded_run_has_no_panels_until_they_are_asked_for() {
    let mut window = harness(DESK, linked("&embed"));
    window.run();
    assert!(window.query_by_label("Search").is_none() && window.query_by_label("Potholes").is_none());
    window.get_by_label("Cluster");
    window.get_by_label("Play").click();
    window.run_steps(4);
    window.get_by_label("Pause").click();
    window.run();
    assert!(window.state().state().playback.shown_moment().at > Time::millis(2_000));
    window.get_by_label("Open full view").click();
    window.run();
    window.get_by_label("Potholes");
    assert_eq!(window.state().state().stage, WindowLayoutMode::AllPanels);
}

#[test]
fn a_presentation_is_large_and_driven_by_keys() {
    let mut window = harness(DESK, linked(""));
    window.run();
    let small = window.get_by_label("Cluster").rect();
    window.key_press_modifiers(Modifiers::SHIFT, Key::P);
    window.run_steps(3);
    window.run();
    assert!(window.query_by_label("Play").is_none(), "no buttons");
    assert!(window.ctx.zoom_factor() > 1.4 && small.width() > 0.0);
    // Every lane must be visible, because an audience cannot scroll.
    let (time, story) =
        (window.get_by_label("Timeline, current time").rect(), window.state().state().playback.timeline());
    let least = drawing::timeline::min_height(story);
    assert!(time.height() >= least, "{} of {least}", time.height());
    let before = window.state().state().playback.shown_moment();
    window.key_press(Key::ArrowRight);
    window.run();
    assert!(window.state().state().playback.shown_moment() > before);
    window.key_press(Key::Escape);
    window.run_steps(3);
    window.run();
    assert!((window.ctx.zoom_factor() - 1.0).abs() < 0.01);
    window.get_by_label("Play");
}

#[test]
fn a_clicker_leads_an_audience_from_stop_to_stop() {
    let long = "A leader that is cut off cannot know that there is a new one, and so it goes on as if nothing had happened";
    let words = format!("&present&show=logs&stop=500ms A log, on five nodes&stop=1s {long}");
    for size in testkit::every_nth_unless_deep([DESK, PHONE], 2) {
        let mut window = harness(size, linked(&words));
        window.run();
        let top = |window: &Harness<'_, App>| window.get_by_label("Cluster").rect().top();
        let before = top(&window);
        for (key, said) in [
            (Key::PageDown, "A log, on five nodes"),
            (Key::Space, long),
            (Key::PageUp, "A log, on five nodes"),
        ] {
            window.key_press(key);
            until(&mut window, |state| {
                !state.pace.is_playing()
                    && state.current_lecture_caption() == said
                    && state.seek_progress.is_none()
            });
            window.run_steps(2);
            let told = window.get_by_label(said).rect();
            assert!(told.bottom() <= top(&window), "{told:?} lies over the cluster");
            assert_eq!(top(&window), before, "nothing moves from stop to stop");
        }
        assert!(window.query_by_label("Timeline, current time").is_none(), "only what was asked for");
        window.get_by_role_and_label(Role::Table, "Logs");
    }
    let mut article = harness(DESK, linked(&words.replace("present", "embed")));
    article.run();
    article.get_by_label("Next").click();
    until(&mut article, |state| {
        state.current_lecture_caption() == "A log, on five nodes" && !state.pace.is_playing()
    });
}

#[test]
fn an_assignment_is_created_shared_solved_and_submitted() {
    let mut state = linked("");
    state.apply_action(Action::Open(Overlay::CreateAssignment));
    let mut window = harness(DESK, state);
    window.run();
    let fields: Vec<_> = window.get_all_by_role(Role::TextInput).collect();
    assert_eq!(fields.len(), 2);
    window.get_by_label("Task description").focus();
    window.run();
    window.get_by_label("Task description").type_text("Stop the second node");
    window.run();
    window.get_by_label("Condition that completes the task").focus();
    window.run();
    window.get_by_label("Condition that completes the task").type_text("down(n2)");
    window.run();
    window.get_by_role_and_label(Role::Button, "Copy assignment link").click();
    window.run_steps(2);
    window.state_mut().state_mut().apply_action(Action::Close);
    window.run_steps(2);
    window.get_by_label("Stop the second node");
    window.get_by_label("To do");
    window
        .state_mut()
        .state_mut()
        .apply_action(Action::Do(sim::command::parse_command("crash n2").expect("a command")));
    until(&mut window, |state| state.assignment.as_ref().is_some_and(|given| given.is_passed()));
    window.run_steps(2);
    window.get_by_label("Done");
    window.get_by_role_and_label(Role::Button, "Submit");
}

#[test]
fn a_graded_quorum_exercise_does_not_show_whether_the_answer_overlaps() {
    let text = "---\ntitle: T\nlab: raft\npoints: 1\nexercise: 1 majority\n---\n";
    let text = lessons::assignment::format::variants::personalize(text, "ada", &["q=14 f=0".to_owned()]);
    let mut state = linked("");
    state.open_file("t.md", text.as_bytes());
    let mut window = harness(DESK, state);
    window.run_steps(3);
    window.get_by_label("q = 1");
    assert_eq!(window.query_all_by_label_contains("in both quorums").count(), 0);
}

#[test]
fn a_student_opens_a_variant_answers_its_exercise_and_earns_full_marks() {
    let text = "---\ntitle: T\nvary: a = n1 n2 n3\nlab: raft nodes=3 load=off\nfor: 1s\npoints: 5\nexercise: 2 lamport\n\
        goal: down({a})\nsolution: 1ms crash {a}\n---\nCrash {a}.\n";
    let own = lessons::Assignment::parse(
        "t.md",
        &lessons::assignment::format::variants::personalize(text, "ada", &[]),
    )
    .unwrap();
    let mut state = linked("");
    state.open_file("t.md", text.as_bytes());
    let mut window = harness(DESK, state);
    let type_in = |window: &mut Harness<'_, App>, label: &str, text: &str| {
        window.run_steps(3);
        window.get_by_label_contains(label).focus();
        for letter in text.chars() {
            window.run_steps(1);
            window.get_by_label_contains(label).type_text(&letter.to_string());
        }
        window.run_steps(3);
    };
    type_in(&mut window, "Username or email address", "ada");
    window.get_by_label("Open my variant").click();
    window.run_steps(4);
    let mut apply = |action| window.state_mut().state_mut().apply_action(action);
    apply(Action::Do(own.solution.as_ref().unwrap().run.commands[0].command.clone()));
    until(&mut window, |state| state.assignment.as_ref().unwrap().is_passed());
    window.get_by_label("To do");
    type_in(&mut window, "Your answer:", &own.scheme().exercises()[0].1.solution());
    window.get_by_label("Done");

    let mut reloaded = State::restore(window.state().state().to_saved_state());
    reloaded.run_frames_until_idle();
    let folder = crate::support::Folder::new();
    let (file, link) = (folder.file("t.md"), format!("#{}", reloaded.submission_link()));
    std::fs::write(&file, text).unwrap();
    for (student, words) in [("ada@example.edu", "5 of 5 points"), ("bob", "not this student's ID")] {
        let said =
            crate::support::say_if(&["grade", "--assignment", &file, "--student", student, &link], false);
        assert!(said.out.contains(words), "{}{}", said.out, said.err);
    }
}

#[test]
fn the_ready_assignments_can_be_solved_in_the_window() {
    for (id, text) in testkit::every_nth_unless_deep(lessons::assignment::ready::ALL, 12) {
        let own = lessons::Assignment::parse(
            id,
            &lessons::assignment::format::variants::personalize(text, "ada", &[]),
        )
        .unwrap();
        let solution = own.solution.clone().unwrap().run;
        let mut state = State::restore(SavedState::default());
        state.open_assignment(own);
        state.run_frames_until_idle();
        // The window rounds a command's time, so keep the gaps between commands instead.
        let mut previous = Time::ZERO;
        for timed in solution.commands {
            let gap = timed.at.at.0 - std::mem::replace(&mut previous, timed.at.at).0;
            if gap > 0 {
                state.playback.jump_to(RunPosition::end_of(Time(state.playback.shown_moment().at.0 + gap)));
            }
            state.apply_action(Action::Do(timed.command));
        }
        state.playback.jump_to(RunPosition::end_of(solution.end));
        state.run_frames_until_idle();
        let open = state.assignment.as_ref().unwrap();
        assert!(
            open.is_passed(),
            "{id}: {:?}\n{}",
            open.unmet_requirements(),
            state.playback.run().to_text(None, None)
        );
    }
}

#[test]
fn a_failure_of_the_gallery_plays_to_where_it_breaks() {
    let failure =
        gallery::all_gallery_failures().find(|failure| failure.title.starts_with("Data residency")).unwrap();
    let FailureSymptom::Breaks(broken) = failure.outcome else { panic!("it should violate a guarantee") };
    let mut state = lab("pbft", 8, &[]);
    state.apply_action(Action::Navigate(Page::Failures));
    state.apply_action(Action::Pace(16.0));
    let mut window = harness(PHONE, state);
    window.run();
    window.get_by_label(&format!("Play {}", failure.title)).click_accesskit();
    until(&mut window, |state| state.playback.violation_time_and_event(broken).is_some());
    assert!(window.state().state().overlay.is_none());
    until(&mut window, |state| !state.pace.is_playing());
}

#[test]
fn matches_the_snapshot() {
    let mut form = linked("");
    form.apply_action(Action::Open(Overlay::CreateAssignment));
    snapshot("assignment-form", PHONE, Theme::Dark, form);
}
