//! A link opens on what its sender saw, for anyone and on every visit.

use eframe::egui::OutputCommand;
use egui_kittest::kittest::NodeT;

use super::*;

type Window = Harness<'static, App>;

const PAID_TWICE: &str = include_str!("../../state/gallery/paid-twice.txt");
const STEP_C: &str = "C. Participant n2";

/// Runs frames until the seek, the story and the layout are done.
pub(super) fn settle(window: &mut Window) {
    pass(window, 2);
    window.state_mut().state_mut().run_frames_until_idle();
    pass(window, 4);
}

pub(super) fn act(window: &mut Window, action: Action) {
    window.state_mut().state_mut().apply_action(action);
    settle(window);
}

fn click(window: &mut Window, label: &str) {
    window.get_by_label_contains(label).click_accesskit();
    settle(window);
}

fn start(saved: &SavedState, link: &str) -> State {
    let mut state = State::restore(SavedState::from_json(&saved.to_json()).unwrap());
    state.open_startup_link(&format!("https://example.org/#{link}"), saved.has_open_run());
    state
}

pub(super) fn visit(size: Vec2, saved: &SavedState, link: &str) -> Window {
    let mut window = harness(size, start(saved, link));
    settle(&mut window);
    window
}

/// The window of a newcomer who follows a link to a failure, as the command line or an earlier release writes it.
pub(super) fn story(size: Vec2) -> Window {
    let opened = Run::parse(PAID_TWICE, catalog::LABS).unwrap();
    visit(size, &SavedState::default(), &opened.run.to_link(opened.shown, None))
}

/// The window of a learner who has caused that failure and opened its verdict.
fn own_failure(size: Vec2) -> Window {
    let mut state = lab();
    state.playback = Playback::open(Run::parse(PAID_TWICE, catalog::LABS).unwrap());
    let mut window = harness(size, state);
    settle(&mut window);
    act(&mut window, Action::ShowTab(SidePanelTab::Verdict));
    window
}

/// What a visitor has saved who left the same lab with a panel, the lanes and a chart open.
fn saved_by_regular(lab: &'static str) -> SavedState {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.apply_action(Action::OpenLab(lab));
    state.apply_action(Action::ShowView(actions::CHARTS_TAB_ID.to_owned()));
    state.apply_action(Action::TogglePlot("latency".to_owned()));
    state.apply_action(Action::ShowTab(SidePanelTab::Settings));
    state.apply_action(Action::ShowTab(SidePanelTab::Timeline));
    state.to_saved_state()
}

/// Leaves the page. Returns its address and what it has saved.
fn leave(window: &mut Window) -> (String, SavedState) {
    let state = window.state_mut().state_mut();
    (state.remember_url_fragment().unwrap(), state.to_saved_state())
}

#[derive(Debug, PartialEq)]
struct Sight {
    link: String,
    selection: Selection,
    is_scene: bool,
    /// The titles of the figures and panels, the steps of a story, and the tabs.
    landmarks: Vec<String>,
    has_card: bool,
}

fn sight(window: &Window) -> Sight {
    let names = window.query_all_by(|_| true).filter_map(|node| {
        let node = node.accesskit_node();
        let name = node.label().or(node.value())?;
        let is_landmark = matches!(node.role(), Role::Heading | Role::Tab | Role::Image | Role::Canvas)
            || name.starts_with("View: ")
            || name.starts_with(STEP_C)
            || name == "Show less";
        is_landmark.then(|| format!("{name} {:?}", node.is_selected()))
    });
    let state = window.state().state();
    Sight {
        link: state.share_link(),
        selection: state.selection.clone(),
        is_scene: window.state().scene_rect().is_some(),
        landmarks: names.collect(),
        has_card: window.query_all_by_role_and_label(Role::Button, "Crash").next().is_some(),
    }
}

/// Opens the sender's link as a newcomer and as a regular, each on a first visit, a second visit and after a reload.
#[track_caller]
fn assert_everyone_sees_the_same(size: Vec2, sender: &Window) {
    let sent = sight(sender);
    for saved in [SavedState::default(), saved_by_regular(sender.state().state().lab().about().id)] {
        let mut first = visit(size, &saved, &sent.link);
        assert_eq!(sight(&first), sent, "first visit");

        let (address, left) = leave(&mut first);
        // A lesson's finished step starts again.
        if !sent.link.contains("&done=on") {
            assert_eq!(sight(&visit(size, &left, &address)), sent, "reload");
        }

        // Between the visits, they look at something else in the same run.
        act(&mut first, Action::Select(Selection::Actor(ActorId::node(1))));
        act(&mut first, Action::ShowTab(SidePanelTab::Commands));
        assert_eq!(sight(&visit(size, &leave(&mut first).1, &sent.link)), sent, "second visit");
    }
}

#[test]
fn a_link_from_a_story_s_step_has_the_story_and_no_card() {
    for size in testkit::every_nth_unless_deep([LAPTOP, PHONE], 2) {
        let mut window = story(size);
        click(&mut window, STEP_C);
        press(&mut window, "Show all");
        let seen = sight(&window);
        assert!(seen.is_scene && !seen.has_card && seen.selection != Selection::None, "{seen:?}");
        assert_everyone_sees_the_same(size, &window);
    }
}

#[test]
fn a_link_from_a_failed_run_s_workbench_stays_on_the_workbench() {
    let mut window = story(LAPTOP);
    press(&mut window, "Workbench");
    act(&mut window, Action::Select(Selection::Actor(ActorId::node(1))));
    assert!(!sight(&window).is_scene && sight(&window).has_card);
    assert_everyone_sees_the_same(LAPTOP, &window);
}

#[test]
fn a_link_from_the_verdict_has_its_story_at_any_step() {
    let mut window = own_failure(LAPTOP);
    assert_everyone_sees_the_same(LAPTOP, &window);

    click(&mut window, "Show the steps on a diagram");
    click(&mut window, STEP_C);
    assert!(window.state().state().playback.harm().is_none() && sight(&window).is_scene);
    assert_everyone_sees_the_same(LAPTOP, &window);
}

#[test]
fn a_link_from_a_phone_has_its_tab() {
    let mut window = own_failure(PHONE);
    act(&mut window, Action::ShowTab(SidePanelTab::Timeline));
    assert_everyone_sees_the_same(PHONE, &window);
}

#[test]
fn a_link_from_a_lab_has_its_figure_and_its_things_to_try() {
    let mut window = visit(LAPTOP, &SavedState::default(), "lab=spanner");
    act(&mut window, Action::Seek(RunPosition::end_of(Time::millis(400))));
    assert!(sight(&window).link.contains("&explore=paused"));
    assert_everyone_sees_the_same(LAPTOP, &window);
}

#[test]
fn a_link_has_the_default_charts_if_its_sender_had_them() {
    let mut window = harness(LAPTOP, lab());
    act(&mut window, Action::ShowView(actions::CHARTS_TAB_ID.to_owned()));
    let sender = window.state().state();
    let receiver = visit(LAPTOP, &saved_by_regular("raft"), &sender.share_link());
    assert_eq!(receiver.state().state().selected_chart_ids(), sender.selected_chart_ids());
}

#[test]
fn a_link_from_the_board_or_from_its_workbench_opens_there() {
    let mut window = visit(LAPTOP, &SavedState::default(), "lab=bully");
    press(&mut window, "Be the network");
    press(&mut window, "Crash n1");
    assert_everyone_sees_the_same(LAPTOP, &window);

    press(&mut window, "Workbench");
    assert!(!sight(&window).is_scene);
    assert_everyone_sees_the_same(LAPTOP, &window);
}

#[test]
fn a_link_from_the_debugger_has_its_tabs() {
    let mut window = own_failure(LAPTOP);
    window.key_press_modifiers(Modifiers::SHIFT, Key::D);
    settle(&mut window);
    window.get_by_role_and_label(Role::Tab, "Disk").click_accesskit();
    act(&mut window, Action::Select(Selection::Actor(ActorId::node(2))));
    assert!(sight(&window).link.contains("&values=disk"));
    assert_everyone_sees_the_same(LAPTOP, &window);
}

#[test]
fn a_link_from_a_comparison_opens_no_further_panel() {
    let mut window = story(LAPTOP);
    click(&mut window, "side by side");
    assert!(window.state().state().beside.is_some());
    assert_everyone_sees_the_same(LAPTOP, &window);
}

#[test]
fn a_link_from_a_lesson_has_its_step_and_earns_no_progress() {
    let mut state = start(&SavedState::default(), "lesson=lock-expired.2");
    while state.pace.is_playing() {
        state.tick(0.1);
    }
    let mut window = harness(LAPTOP, state);
    settle(&mut window);
    assert_everyone_sees_the_same(LAPTOP, &window);

    act(&mut window, Action::Lesson(LessonAction::NextStep));
    assert!(is_done(&window));
    assert_everyone_sees_the_same(LAPTOP, &window);

    press(&mut window, "Workbench");
    act(&mut window, Action::Select(Selection::Actor(ActorId::node(1))));
    assert_everyone_sees_the_same(LAPTOP, &window);

    let receiver = visit(LAPTOP, &SavedState::default(), &sight(&window).link);
    let progress = receiver.state().state().saved.progress.get("lock-expired");
    assert!(is_done(&receiver) && progress.is_none_or(|progress| progress.done.is_empty()));
}

#[test]
fn a_link_from_a_teacher_s_own_lesson_has_that_lesson() {
    let text = "---\ntitle: Mine\nlab: raft\n---\n## One {#one}\nCrash it.\ndo: crash n1\nuntil: down(n1)\n";
    let mut state = lab();
    state.open_file("mine.md", text.as_bytes());
    let receiver = start(&SavedState::default(), &state.share_link());
    assert_eq!(receiver.lesson.unwrap().lesson().title, "Mine");
}

#[test]
fn a_link_from_a_failure_that_the_search_found_has_the_verdict_instead() {
    let mut window = own_failure(LAPTOP);
    act(&mut window, Action::ShowTab(SidePanelTab::ViolationSearch));
    let receiver = visit(LAPTOP, &SavedState::default(), &sight(&window).link);
    receiver.get_by_label_contains(STEP_C);
    assert_eq!(sight(&receiver).link, sight(&window).link);
}

#[test]
fn a_link_without_a_view_tells_its_story_on_every_visit() {
    let opened = Run::parse(PAID_TWICE, catalog::LABS).unwrap();
    let link = opened.run.to_link(opened.shown, None);
    let mut first = story(LAPTOP);
    let seen = sight(&first);
    assert!(seen.is_scene);

    for saved in [leave(&mut first).1, saved_by_regular("saga")] {
        assert_eq!(sight(&visit(LAPTOP, &saved, &link)), seen);
    }
}

#[test]
fn share_copies_the_link_from_its_menu() {
    let mut window = harness(LAPTOP, lab());
    settle(&mut window);
    press(&mut window, "Share");
    window.get_by_label_contains("Copy link").click_accesskit();
    window.step();
    let link = window.state().state().share_link();
    assert_eq!(window.output().platform_output.commands, [OutputCommand::CopyText(link)]);
}

#[test]
fn a_lab_has_its_address_until_it_is_touched() {
    for lab in crate::support::sample_labs(catalog::labs(), &["spanner", "chord", "yours"]) {
        let address = format!("lab={}", lab.about().id);
        for (size, saved) in [(PHONE, SavedState::default()), (LAPTOP, saved_by_regular(lab.about().id))] {
            let mut window = harness(size, start(&saved, &address));
            pass(&mut window, 3);
            let (shown, left) = leave(&mut window);
            assert_eq!(shown, address);
            assert!(start(&left, &address).pace.is_playing(), "a reload starts it again");

            act(&mut window, Action::Select(Selection::Actor(ActorId::node(1))));
            assert!(Run::from_link(&leave(&mut window).0, catalog::labs()).is_ok());
        }
    }
}

#[test]
fn a_reload_keeps_a_command_that_the_lab_s_address_does_not_have_yet() {
    let mut state = start(&SavedState::default(), "lab=raft");
    state.tick(0.1);
    assert_eq!(state.remember_url_fragment().unwrap(), "lab=raft");
    state.apply_action(Action::Do(sim::command::parse_command("crash n2").unwrap()));
    assert_eq!(start(&state.to_saved_state(), "lab=raft").playback.run().commands.len(), 1);
}

#[test]
fn a_wrong_address_says_what_is_wrong_and_changes_nothing() {
    for (address, message) in [
        ("#lab=nope", "There is no lab called “nope”. Choose one under “Labs”"),
        ("#lesson=nope.1", "There is no lesson called “nope”. Choose one under “Lessons”"),
        ("#lesson=spanner", "There is no lesson called “spanner”. The lab of that name is at #lab=spanner"),
        (
            "#undoing",
            "There is nothing at the address “#undoing”. The lesson of that name is at #lesson=undoing",
        ),
        ("#course=3", "There is nothing at the address “#course=3”. Check that you copied all of it"),
    ] {
        let mut state = lab();
        let before = state.share_link();
        assert_eq!(state.open_link_or_run_text(address), Err(message.to_owned()));
        assert_eq!(state.share_link(), before);
    }

    let link = lab().playback.shareable_link();
    for option in ["lesson=nope.1", "view=nothing", "select=x", "require=nonsense"] {
        let state = State::from_link(&format!("#{link}&{option}"), u64::MAX).unwrap();
        assert_eq!((state.playback.shareable_link(), state.toasts.visible_toasts().len()), (link.clone(), 1));
    }
    assert_eq!(start(&SavedState::default(), "lesson=undoing").lesson.unwrap().lesson_id(), "undoing");
}

#[test]
fn a_run_still_opens_after_the_cluster_shrinks_below_a_crashed_node() {
    let mut state = lab();
    for command in ["crash n1", "crash n5"] {
        state.apply_action(Action::Do(sim::command::parse_command(command).unwrap()));
    }
    state.apply_action(Action::Edit(actions::RunEdit::Parameter("nodes=3".to_owned())));

    let linked = Run::from_link(&state.share_link(), catalog::LABS).unwrap().run;
    assert_eq!((&linked, linked.commands.len()), (state.playback.run(), 1));
    state.apply_action(Action::Menu(MenuCommand::Undo));
    assert_eq!(state.playback.run().commands.len(), 2);
}

#[test]
fn a_reload_does_not_lengthen_a_puzzle_of_moves() {
    let mut window = visit(DESK, &SavedState::default(), "problem=moves-stale-leader");
    let end = window.state().state().playback.run().end;
    act(&mut window, Action::Do(sim::command::parse_command("fire n3 election").unwrap()));
    let run = window.state().state().playback.run().clone();
    assert!(run.end > end);

    let (address, saved) = leave(&mut window);
    assert_eq!(start(&saved, &address).playback.run(), &run);
}

#[test]
fn a_step_whose_run_is_too_long_for_the_address_is_reloaded() {
    let mut window = visit(DESK, &SavedState::default(), "step=repair&lesson=zookeeper-lock.1");
    let (address, saved) = leave(&mut window);
    assert!(address.starts_with("step=repair&"), "{address}");

    let state = start(&saved, &address);
    assert_eq!((state.page, state.lesson.unwrap().current_step().id.as_str()), (None, "repair"));
}

#[test]
fn a_lesson_s_address_opens_its_first_step_and_an_old_number_the_step_that_had_it() {
    for (address, index) in [("lesson=who-may-read", 0), ("lesson=who-may-read.1", 1)] {
        assert_eq!(start(&SavedState::default(), address).lesson.unwrap().step_index(), index);
    }
}

#[test]
fn a_link_from_a_passed_challenge_shows_its_run_but_leaves_the_trials_to_do() {
    let sender = scenes::at_step(lessons::find("no-id-twice").unwrap().into(), 2, true);
    let window = visit(DESK, &SavedState::default(), &sender.share_link());

    let seen = &window.state().state().playback;
    assert_eq!((seen.run(), seen.shown_moment()), (sender.playback.run(), sender.playback.shown_moment()));
    assert!(!is_done(&window));
}

#[test]
fn an_unfinished_answer_survives_a_reload_and_can_be_checked_after_skipping() {
    let mut window = visit(PHONE, &SavedState::default(), "lesson=vector-clocks");
    let exercise = lessons::find("vector-clocks").unwrap().steps[1].id.clone();
    act(&mut window, Action::Lesson(LessonAction::Begin(format!("vector-clocks~{exercise}"))));
    click(&mut window, "Another one");
    window.get_by_label_contains("Your answer").focus();
    settle(&mut window);
    window.get_by_label_contains("Your answer").type_text("a=1,0,0");
    settle(&mut window);

    let (address, saved) = leave(&mut window);
    let mut window = visit(PHONE, &saved, &address);
    assert_eq!(window.get_by_label_contains("Your answer").value().as_deref(), Some("a=1,0,0"));

    press(&mut window, "Skip");
    press(&mut window, "Another one");
    window.get_by_role_and_label(Role::Button, "Check");
}
