//! The home page and search, used with a pointer, a keyboard and a screen reader.

use super::{DESK, PHONE, harness, lab, snapshot, until};
use actions::Page;
use actions::command::MenuCommand;
use actions::{Action, Overlay};
use eframe::egui::accesskit::Role;
use eframe::egui::{Context, Event, Key, Modifiers, RawInput, Rect, Theme, vec2};
use egui_kittest::Harness;
use egui_kittest::kittest::{NodeT, Queryable};
use sim::view::ActorStatus;
use sim::{ActorId, RunPosition, Time};
use state::State;
use state::pages::{gallery, home};
use state::storage::saved_state::SavedState;
use window::App;

/// A returning user who has finished three lessons and left a run in which n2 has crashed.
fn returns() -> State {
    let mut state = lab("raft", 8, &[]);
    state.playback.jump_to(RunPosition::end_of(Time::millis(1_500)));
    state.apply_action(Action::Do(sim::command::parse_command("crash n2").expect("a command")));
    state.playback.jump_to(RunPosition::end_of(Time::millis(2_200)));
    for done in ["lost-write", "slow-or-dead", "leader-nobody-hears"] {
        state.saved.progress.entry(done.to_owned()).or_default().finished = true;
    }
    state.saved.progress.entry("undoing".to_owned()).or_default().done.insert("hold".to_owned());
    State::restore(SavedState::from_json(&state.to_saved_state().to_json()).expect("what we wrote reads"))
}

fn open(window: &mut Harness<'_, App>, address: &str) {
    window.state_mut().open_link(address).expect("the address exists");
    window.run_steps(3);
}

fn description(window: &Harness<'_, App>, role: Role, name: &str) -> String {
    let node = window.get_all_by_role_and_label(role, name).next().expect("there is one");
    node.accesskit_node().description().unwrap_or_default()
}

#[test]
fn the_home_page_fits_in_three_screens() {
    for size in [vec2(1366.0, 768.0), vec2(820.0, 1180.0), PHONE] {
        let mut window = harness(size, returns());
        window.run_steps(3);
        let last =
            window.get_by_role_and_label(Role::Link, MenuCommand::ShowWelcomeScreen.entry().label).rect();
        assert!(last.bottom() <= 3.0 * size.y, "{last:?} at {size}");
    }
}

#[test]
fn the_navigation_marks_the_current_page_and_back_returns() {
    const PAGES: [&str; 5] = ["Lessons", "Practice", "Labs", "Failures", "Project"];
    for size in [DESK, vec2(320.0, 568.0)] {
        let mut window = harness(size, returns());
        window.run_steps(2);
        for page in PAGES {
            window.get_by_role_and_label(Role::Link, page).click();
            window.run_steps(3);
            let marked =
                PAGES.into_iter().filter(|name| description(&window, Role::Link, name) == "Current page");
            assert_eq!(Vec::from_iter(marked), [page], "at {size}");
            assert_eq!(window.state().state().url_fragment(), Some(page.to_lowercase()));
        }

        let state = window.state_mut().state_mut();
        for address in ["failures", "labs", "practice", "lessons", "home"] {
            assert!(state.go_to_browser_entry(state.browser_entry_index() - 1));
            assert_eq!(state.url_fragment().as_deref(), Some(address));
        }
    }
}

#[test]
fn the_open_section_takes_the_focus_unless_a_pointer_chose_it() {
    let mut window = harness(DESK, returns());
    open(&mut window, "#practice");
    assert!(window.get_by_role_and_label(Role::Button, "Break it").is_focused());

    window.get_by_role_and_label(Role::Link, "Lessons").click();
    window.run_steps(3);
    assert!(!window.get_by_role_and_label(Role::Button, "Core course").is_focused());
}

#[test]
fn a_week_opens_on_its_lessons() {
    for size in [DESK, PHONE] {
        let mut window = harness(size, returns());
        window.run_steps(2);
        window.get_by_role_and_label(Role::Button, "Week 6: Consistency and quorums").click_accesskit();
        window.run_steps(5);
        let title = &lessons::find("consistency-hierarchy").expect("a lesson").title;
        let tile = window.get_by_role_and_label(Role::Button, title);
        assert!(tile.is_focused() && (0.0..size.y / 2.0).contains(&tile.rect().top()), "at {size}");
    }
}

#[test]
fn a_first_visit_has_begun_no_lesson() {
    let mut window = harness(DESK, State::restore(SavedState::default()));
    for address in ["#home", "#lessons"] {
        open(&mut window, address);
        assert!(description(&window, Role::Button, "When is a write safe?").starts_with("Start here. "));
    }
}

#[test]
fn the_number_of_results_is_announced() {
    let mut window = harness(DESK, returns());
    open(&mut window, "#labs");
    window.get_by_role_and_label(Role::Button, "Search").click();
    window.run_steps(4);
    window.get_by_role(Role::TextInput).type_text("bayou");
    window.run_steps(3);
    let count = window.get_all_by_role(Role::ListBoxOption).count();
    let text = format!("{count} results");
    let label = window.get_by_label(&text);
    assert_eq!(label.accesskit_node().live(), eframe::egui::accesskit::Live::Polite);
}

#[test]
fn a_returning_user_resumes_in_one_click() {
    let mut window = harness(DESK, returns());
    window.run();
    window.get_by_label("Continue where you left off");
    assert!(window.query_by_label("Play").is_none(), "no controls of a run that is not seen");
    window.get_by_role_and_label(Role::Button, "Continue").click();
    window.run();
    let state = window.state().state();
    assert_eq!((state.page, state.playback.run().commands.len()), (None, 1));
    window.get_by_label_contains("Node n2, down");
    // The logo leads back to the home page.
    window.get_by_label("Potholes").click();
    window.run();
    assert_eq!(window.state().state().page, Some(Page::Home));
    window.key_press(Key::Escape);
    window.run();
    assert_eq!(window.state().state().page, None);
}

#[test]
fn every_item_has_a_name_and_opens() {
    let sizes = [DESK, vec2(1024.0, 768.0), vec2(844.0, 390.0), PHONE, vec2(390.0, 664.0), PHONE / 2.0];
    for size in testkit::every_nth_unless_deep(sizes, 5) {
        let mut window = harness(size, returns());
        let whole = Rect::from_min_size(eframe::egui::Pos2::ZERO, size);
        let mut buttons: Vec<(String, Rect)> = Vec::new();
        for address in ["#lessons", "#lessons=electives", "#labs", "#failures"] {
            open(&mut window, address);
            let all = window.get_all_by_role(Role::Button);
            buttons.extend(all.map(|node| (node.accesskit_node().label().unwrap_or_default(), node.rect())));
        }
        let titles = lessons::all().iter().map(|lesson| lesson.title.clone());
        let labs = catalog::LABS.iter().map(|lab| lab.about().title.to_owned());
        let failures = gallery::all_gallery_failures().map(|failure| format!("Play {}", failure.title));
        for name in titles.chain(labs).chain(failures) {
            let found: Vec<Rect> =
                buttons.iter().filter(|(label, _)| *label == name).map(|(_, rect)| *rect).collect();
            // A lesson may also be on a route.
            assert!(!found.is_empty(), "{name} at {size}");
            for rect in found {
                assert!(rect.left() >= 0.0 && rect.right() <= whole.right(), "{name} at {size}: {rect:?}");
                assert!(rect.height() >= 40.0, "{name} at {size}: {rect:?}");
            }
        }
    }
    let mut window = harness(PHONE, returns());
    open(&mut window, "#labs");
    window
        .get_by_role_and_label(Role::Button, catalog::lab("dynamo").expect("a lab").about().title)
        .click_accesskit();
    until(&mut window, |state| state.playback.run().lab_id() == "dynamo");
    assert_eq!(window.state().state().page, None);
}

#[test]
fn finished_and_next_lessons_are_marked() {
    let mut window = harness(DESK, returns());
    window.run();
    let told = |name: &str| description(&window, Role::Button, name);
    assert!(told("When is a write safe?").starts_with("Done. "));
    let next = returns().suggested_lesson().expect("not all are done");
    assert!(told(&next.title).starts_with("Next. "));
    window.get_by_label("3 of 48 done");

    open(&mut window, "#lessons=electives");
    assert!(description(&window, Role::Button, "Sagas: compensating transactions").starts_with("1 of "));
    window.get_by_label(&format!("0 of {} done", lessons::all().len() - 36));

    open(&mut window, "#home");
    window.get_by_role_and_label(Role::Link, &format!("Next lesson: {}", next.title)).click();
    window.run_steps(2);
    let state = window.state().state();
    assert_eq!(state.lesson.as_ref().map(|course| course.lesson_id()), Some(next.id.as_str()));
}

#[test]
fn home_search_finds_a_run_by_its_common_name() {
    let mut window = harness(DESK, returns());
    window.run();
    window.key_press_modifiers(Modifiers::COMMAND, Key::K);
    window.run();
    window.get_by_role(Role::TextInput).type_text("split brain");
    window.run();
    assert!(
        window.query_by_label("When is a write safe?").is_none(),
        "what was found stands in place of the page"
    );
    window.key_press(Key::Enter);
    window.run_steps(2);
    let state = window.state().state();
    assert!(state.page.is_none() && state.pace.is_playing());
    // A glossary hit shows its definition.
    let mut window = harness(PHONE, returns());
    window.run();
    window.key_press_modifiers(Modifiers::COMMAND, Key::K);
    window.run();
    window.get_by_role(Role::TextInput).type_text("quorum");
    window.run();
    let word = window.get_all_by_role_and_label(Role::ListBoxOption, "quorum").next().expect("the word");
    assert!(word.accesskit_node().description().unwrap_or_default().contains("A set of nodes large enough"));
}

#[test]
fn the_glossary_lists_every_term_and_can_be_filtered() {
    let mut state = lab("raft", 8, &[]);
    state.apply_action(Action::Open(Overlay::Glossary));
    let mut window = harness(DESK, state);
    window.run_steps(3);
    let top = |name: &str| window.get_by_label(name).rect().top();
    assert!(top("split vote") < top("bulkhead"), "the open lab's terms come first");
    window.get_by_label("Filter the glossary").focus();
    window.run_steps(2);
    window.get_by_label("Filter the glossary").type_text("sequencer");
    window.run_steps(2);
    window.get_by_label("fencing token");
    window.get_by_label_contains("Also: sequencer.");
    assert!(window.query_by_label("bulkhead").is_none());
}

#[test]
fn clicking_a_suggested_query_searches_for_it() {
    let mut window = harness(DESK, returns());
    window.run();
    window.get_by_label("Search for Redis").click();
    window.run();
    window.key_press(Key::Enter);
    window.run_steps(2);
    assert!(window.state().state().pace.is_playing() && window.state().state().page.is_none());
}

/// Runs one headless frame with these input events.
fn frame(app: &mut App, context: &Context, events: Vec<Event>) {
    let screen_rect = Some(Rect::from_min_size(eframe::egui::Pos2::ZERO, DESK));
    let input = RawInput { screen_rect, events, focused: true, ..RawInput::default() };
    context.run_ui(input, |ui| app.run_frame(ui)).drop_without_applying_deltas();
}

#[test]
fn text_typed_right_after_the_shortcut_reaches_the_search() {
    let key =
        |key, modifiers| Event::Key { key, physical_key: None, pressed: true, repeat: false, modifiers };
    for home in [None, Some(Page::Home)] {
        let mut state = lab("raft", 8, &[]);
        state.playback.jump_to(RunPosition::end_of(Time::millis(1_500)));
        state.apply_action(home.map_or(Action::Close, Action::Navigate));
        let context = Context::default();
        drawing::theme::install_theme(&context);
        let mut app = App::from_state(state);
        (0..3).for_each(|_| frame(&mut app, &context, Vec::new()));
        let mut events = vec![key(Key::K, Modifiers::COMMAND)];
        for sign in "crash n3".chars() {
            let letter = Key::from_name(&sign.to_uppercase().to_string()).unwrap_or(Key::Space);
            events.extend([key(letter, Modifiers::NONE), Event::Text(sign.to_string())]);
        }
        // Half of the text arrives with the shortcut, and the rest in the next frame.
        let rest = events.split_off(9);
        frame(&mut app, &context, events);
        frame(&mut app, &context, rest);
        frame(&mut app, &context, Vec::new());
        frame(&mut app, &context, vec![key(Key::Enter, Modifiers::NONE)]);
        (0..3).for_each(|_| frame(&mut app, &context, Vec::new()));
        let run = app.state().playback.run();
        let done: Vec<String> = run.commands.iter().map(|timed| timed.command.to_string()).collect();
        assert_eq!(done, ["crash n3"], "{home:?}: {:?}", app.state().toasts.visible_toasts());
        let down = app.state().playback.view().actor(ActorId::node(3)).expect("n3").status;
        assert_eq!(down, ActorStatus::Down);
    }
}

#[test]
fn a_newcomer_sees_the_first_screen_and_home_leads_back_to_it() {
    let mut window = harness(DESK, State::restore(SavedState::default()));
    window.run_steps(3);
    assert_eq!(window.state().state().page, None);
    window.get_by_label("Potholes").click();
    window.run_steps(2);
    window.run(); // at home nothing moves
    window.get_by_label("Start here");
    window.get_by_role_and_label(Role::Button, "Start").click();
    window.run_steps(2);
    let state = window.state().state();
    assert!(state.is_welcome_screen() && state.page.is_none() && state.pace.is_playing());
    assert!(home::labs_by_problem_topic().len() > 4);
}

#[test]
fn write_your_own_opens_the_editor_from_the_header() {
    for size in [DESK, PHONE, vec2(320.0, 568.0)] {
        let mut window = harness(size, returns());
        window.run();
        let link = window.get_by_role_and_label(Role::Link, "Write your own");
        let settings =
            window.get_by_role_and_label(Role::Button, MenuCommand::ShowPreferences.entry().label).rect();
        assert!(link.rect().right() <= settings.left() && link.rect().top() < settings.bottom(), "at {size}");
        link.click();
        window.run_steps(4);
        let state = window.state().state();
        assert_eq!((state.page, state.lab().about().id), (None, "yours"));
        window.get_by_role_and_label(Role::MultilineTextInput, "Your program");
    }
}

#[test]
fn write_your_own_returns_to_a_run_in_progress() {
    let mut state = lab("yours", 8, &[]);
    state.apply_action(Action::Do(sim::command::parse_command("crash n2").expect("a command")));
    state.apply_action(Action::Navigate(Page::Home));
    let mut window = harness(DESK, state);
    window.run_steps(2);
    window.get_by_role_and_label(Role::Link, "Write your own").click();
    window.run_steps(4);
    let state = window.state().state();
    assert_eq!((state.page, state.playback.run().commands.len()), (None, 1));
    window.get_by_role_and_label(Role::MultilineTextInput, "Your program");
}

#[test]
fn matches_the_snapshot() {
    snapshot("home-desk", DESK, Theme::Dark, returns());
    snapshot("home-phone", PHONE, Theme::Light, returns());
    let mut labs = returns();
    labs.apply_action(Action::Navigate(Page::Labs));
    snapshot("home-labs", DESK, Theme::Light, labs);
}

#[test]
fn a_finger_opens_the_lessons_from_the_menu_of_a_lab() {
    let mut window = harness(vec2(390.0, 664.0), lab("raft", 8, &[]));
    window.run();
    window.get_by_label("Menu").click();
    window.run();
    let at = window.get_by_label_contains("Lessons").rect().center();
    window.hover_at(at);
    window.drag_at(at);
    window.run();
    window.drop_at(at);
    window.run();
    assert_eq!(window.state().state().page, Some(Page::LESSONS));
}
