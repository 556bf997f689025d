//! Where the lab's picture and the timeline are, and what they show, when a link opens.

use drawing::canvas::overlap::PaintedElementKind;

use super::*;

const LOCK: &str = include_str!("../../state/gallery/etcd-lock.txt");
const CONNECTIONS: &str = include_str!("../../state/gallery/too-many-clients.txt");
const TIMELINE: &str = "Timeline, current time";

/// The window of a first-time visitor who follows a link to this run, with the options `words` appended, and opens the workbench.
fn visit(size: Vec2, run: &str, words: &str) -> Harness<'static, App> {
    let opened = Run::parse(run, catalog::LABS).unwrap();
    let mut state = State::restore(SavedState::default());
    state.open_startup_link(&format!("#{}{words}", opened.run.to_link(opened.shown, None)), false);
    state.run_frames_until_idle();
    let mut window = harness(size, state);
    pass(&mut window, 4);
    leave_scene(&mut window);
    window
}

fn seconds_in_view(window: &Harness<'_, App>) -> (f64, f64) {
    let (first, last) = window.state().timeline().visible_time_range().unwrap();
    (first.seconds(), last.seconds())
}

#[test]
fn a_failure_link_shows_the_story_and_the_picture_on_any_screen() {
    for (size, words) in [
        (DESK, ""),
        (PHONE, ""),
        (DESK, "&beside=no_fencing=off"),
        (PHONE, "&beside=no_fencing=off"),
        (DESK, "&embed&show=overview"),
    ] {
        let mut window = visit(size, LOCK, words);
        if size == PHONE {
            window.get_by_label("What happened".to_uppercase().as_str());
            window.get_by_role_and_label(Role::Tab, "Overview").click();
            pass(&mut window, 4);
        }
        let app = window.state();
        assert!(
            app.state().visible_summary().is_some()
                && !app.last_painted_overview_diagram().text_rects().is_empty(),
            "{size} {words}"
        );
    }
}

#[test]
fn the_timeline_fits_a_failure_until_the_user_zooms_and_the_link_keeps_that_range() {
    let mut window = visit(DESK, LOCK, "&lanes=open");
    let (first, last) = seconds_in_view(&window);
    assert!((0.5..1.0).contains(&first) && (5.1..6.8).contains(&last), "{first} to {last}");
    assert!(!window.state().state().share_link().contains("range="));

    window.hover_at(window.get_by_label(TIMELINE).rect().center());
    window.event(Event::Zoom(4.0));
    pass(&mut window, 4);
    let (zoomed, link) = (seconds_in_view(&window), window.state().state().share_link());
    assert!(zoomed.1 - zoomed.0 < 2.0, "{zoomed:?}");
    let again = seconds_in_view(&visit(DESK, LOCK, &link[link.find("&range=").unwrap()..]));
    assert!((again.0 - zoomed.0).abs() < 0.01 && (again.1 - zoomed.1).abs() < 0.01, "{again:?} {zoomed:?}");
}

#[test]
fn the_victim_and_the_selected_actor_have_their_lanes_in_view() {
    let has_lane = |window: &Harness<'_, App>, actor| {
        window
            .state()
            .timeline()
            .painted_elements()
            .iter()
            .any(|thing| thing.what == PaintedElementKind::Name(actor))
    };
    let window = visit(DESK, CONNECTIONS, "&lanes=open");
    assert!(has_lane(&window, ActorId::node(2)) && has_lane(&window, ActorId::client(4)));
    assert!(has_lane(&visit(DESK, CONNECTIONS, "&select=n11&lanes=open"), ActorId::node(11)));
}

#[test]
fn on_a_phone_the_timeline_tab_shows_the_timeline() {
    for words in ["", "&beside=no_fencing=off"] {
        let mut window = visit(PHONE, LOCK, words);
        window.get_by_label("Timeline").click();
        pass(&mut window, 4);
        assert!(
            window.query_by_label("Timeline").is_some() && window.query_by_label(TIMELINE).is_some(),
            "{words}"
        );
    }
}

#[test]
fn a_link_may_name_things_that_its_run_does_not_have() {
    let selections = [
        "n999",
        "n1,c99",
        "n1-n99",
        "message-4000000000",
        "event-4000000000",
        "operation-999",
        "violation-99",
    ];
    let others = ["&why=4000000000", "&pov=n99", "&range=500s-900s", "&view=charts&charts=none,,x"];
    for words in selections
        .map(|selection| format!("&select={selection}"))
        .into_iter()
        .chain(others.map(str::to_owned))
    {
        assert!(visit(DESK, LOCK, &words).query_by_label(TIMELINE).is_some(), "{words}");
    }
}

#[test]
fn a_story_scrolls_on_a_phone() {
    let mut window = visit(PHONE, LOCK, "");
    window.get_by_label("Copy as Markdown").scroll_to_me();
    pass(&mut window, 10);
    assert!(window.get_by_label("Copy as Markdown").rect().bottom() < PHONE.y);
}

#[test]
fn the_editor_keeps_its_height_beside_the_result_of_a_test() {
    let mut state = lab();
    state.apply_action(Action::OpenLab("yours"));
    let mut window = harness(DESK, state);
    pass(&mut window, 2);
    let editor = window.get_by_role(Role::MultilineTextInput).rect();
    for result in [SidePanelTab::ViolationSearch, SidePanelTab::Verdict] {
        window.state_mut().state_mut().apply_action(Action::ShowTab(result));
        pass(&mut window, 2);
        assert_eq!(window.get_by_role(Role::MultilineTextInput).rect(), editor);
        window.get_by_label("Close").click();
        pass(&mut window, 2);
        window.get_by_label_contains("View: ");
    }
}

#[test]
fn a_fault_s_flag_names_its_link() {
    let window = visit(DESK, include_str!("../../state/gallery/paid-twice.txt"), "");
    assert!(labels::painted(&window.output().shapes).iter().any(|label| label.text == "drop n2→n1"));
}

/// Asserts that there is a scroll bar beside the widget with this name, and that the two do not overlap.
#[track_caller]
fn assert_scroll_bar_beside(window: &Harness<'_, App>, label: &str) {
    let widget = window.get_all_by_label_contains(label).next_back().unwrap().rect();
    let gaps = window.get_all_by_role(Role::ScrollBar).map(|bar| bar.rect().left() - widget.right());
    let gaps = Vec::from_iter(gaps);
    assert!(gaps.iter().any(|gap| (-0.5..16.0).contains(gap)), "{label}: {gaps:?}");
}

#[test]
fn scroll_bars_cover_neither_the_lab_menu_nor_a_completed_lesson() {
    let short = vec2(1280.0, 560.0);
    let mut window = harness(vec2(600.0, 560.0), lab());
    pass(&mut window, 3);
    press(&mut window, catalog::LABS[0].about().title);
    assert_scroll_bar_beside(&window, "About this lab");

    for size in [short, PHONE] {
        let lesson = lessons::find("two-proposers").unwrap();
        let last = lesson.steps.len() - 1;
        let mut window = harness(size, scenes::at_step(lesson.into(), last, true));
        pass(&mut window, 4);
        assert_scroll_bar_beside(&window, "Break it yourself");
    }
}
