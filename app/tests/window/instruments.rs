//! UI tests of the analysis tools: causes, a node's point of view, exports, replays and branches.

use eframe::egui::Theme;
use run::format::export::{ExportFormat, ExportSelection, ExportSource};
use sim::trace::timeline_data::RoleCategory;
use sim::trace::timeline_data::TimelineActorState;

use super::*;
use crate::instruments::snapshot;

/// A Raft run with these commands, paused at `millis`.
fn broken(millis: u64, commands: &[&str]) -> State {
    let mut run = Run::new(catalog::lab("raft").expect("the catalogue has it"));
    run.seed = 7;
    run.commands = commands
        .iter()
        .map(|text| run::format::text_format::parse_timed_command(text).expect("a command"))
        .collect();
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(run), saved);
    state.playback.jump_to(RunPosition::end_of(Time::millis(millis)));
    state
}

/// The most recent leader and the event that elected it.
fn election(state: &State) -> (ActorId, sim::EventId) {
    let lanes = state.playback.timeline().lanes.iter();
    let bands = lanes.flat_map(|lane| lane.bands.iter().map(move |band| (lane.actor, band)));
    let leads = |state: TimelineActorState| matches!(state, TimelineActorState::Role(role) if role.rank == RoleCategory::Leader);
    let last = bands.filter(|(_, band)| leads(band.state)).max_by_key(|(_, band)| band.event);
    last.map(|(actor, band)| (actor, band.event)).expect("somebody leads")
}

#[test]
fn why_highlights_the_causes() {
    let mut window = harness(DESK, broken(2_500, &["1200ms crash @leader"]));
    window.run();
    let (leader, event) = election(window.state().state());
    assert!(window.state().state().causal_filter().is_none(), "nothing is asked about");
    window.state_mut().state_mut().apply_action(Action::Select(Selection::Actor(leader)));
    window.state_mut().state_mut().apply_action(Action::ShowEvent(event));
    window.state_mut().state_mut().apply_action(Action::OpenWhy(event));
    window.run();
    window.get_by_label("Why did this happen?");
    let state = window.state().state();
    let cone = state.highlighted_causal_cone().expect("its causes are lit");
    assert!(cone.causal_past().len() > 20 && cone.causal_future().len() > 20);
    let steps = state.playback.explain_event(event);
    let told: Vec<&str> = steps.iter().map(|step| step.sentence.as_str()).collect();
    assert!(told[0].contains("becomes the leader"), "{told:?}");
    assert!(told.iter().any(|sentence| sentence.contains("each send a RequestVote reply")), "{told:?}");
    assert!(told.iter().any(|sentence| sentence.contains("starts an election")), "{told:?}");
    assert!(told.iter().any(|sentence| sentence.contains("crash")), "{told:?}");
    window.get_by_label_contains("happened before this event");
    // Clicking a cause jumps to it.
    let (at, sentence) = (steps[2].at, steps[2].sentence.clone());
    window.get_by_label_contains(&sentence).scroll_to_me();
    window.run();
    window.get_by_label_contains(&sentence).click();
    window.run();
    assert_eq!(window.state().state().playback.shown_moment().at, at);
    assert_eq!(window.state().state().why, Some(steps[2].event));
    window.key_press(Key::Escape);
    window.run();
    assert!(window.state().state().causal_filter().is_none());

    let mut state = broken(2_500, &["1200ms crash @leader"]);
    let (leader, event) = election(&state);
    state.apply_action(Action::Select(Selection::Actor(leader)));
    state.apply_action(Action::OpenWhy(event));
    snapshot("why", PHONE, Theme::Light, state);
}

#[test]
fn changing_the_run_clears_the_highlighted_causes() {
    let mut state = broken(2_500, &[]);
    let (_, event) = election(&state);
    state.apply_action(Action::OpenWhy(event));
    let before = state.highlighted_causal_cone().expect("lit").causal_future().len();
    let moment = state.playback.position_after_event(event).expect("it happened");
    state.playback.jump_to(moment);
    state.apply_action(Action::Do(sim::command::parse_command("crash n1").expect("a command")));
    assert!(
        state.highlighted_causal_cone().is_none_or(|cone| cone.causal_future().len() < before),
        "that future is gone"
    );
}

#[test]
fn a_node_knows_only_what_it_has_received() {
    let mut window =
        harness(DESK, broken(2_400, &["1s partition n5 | n1 n2 n3 n4 c1 c2", "1500ms crash n1"]));
    window.run();
    let cut = ActorId::node(5);
    window.state_mut().state_mut().apply_action(Action::Select(Selection::Actor(cut)));
    window.run();
    window.get_by_label("Details").click();
    window.run();
    window.get_by_label("What can n5 know?").click();
    window.run();
    let state = window.state().state();
    assert_eq!(state.point_of_view_actor(), Some(cut));
    let guess = state.displayed_view().actor(ActorId::node(1)).expect("a guess").clone();
    assert_ne!(guess.status, ActorStatus::Down, "nobody told n5 of the crash");
    assert!(guess.subline.contains("n5's knowledge of n1 dates from"), "{}", guess.subline);
    assert!(guess.fields.is_empty(), "what n1 holds n5 cannot see");
    assert!(!state.displayed_view().actor(cut).expect("itself").fields.is_empty());
    assert!(state.displayed_view().broken.iter().all(|broken| broken.pothole), "a cut nobody sees");
    assert!(state.displayed_view().state_panels[0].rows().iter().all(|row| row.actor == cut));
    // The node's latest knowledge of the others predates the partition.
    let cone_of_others = state
        .causal_filter()
        .and_then(|lens| lens.dimmed_lane_interval(ActorId::node(1)))
        .expect("n1 is veiled");
    assert!(cone_of_others.0.is_some_and(|until| until <= Time::millis(1_100)), "{cone_of_others:?}");
    window.get_by_label("showing only what n5 can know");
    window.key_press(Key::Q);
    window.run();
    assert_eq!(window.state().state().point_of_view_actor(), None);
    assert_eq!(status(&window, 1), ActorStatus::Down);
}

#[test]
fn a_run_is_exported_from_the_dialog() {
    let mut window = harness(DESK, broken(2_400, &["1200ms crash @leader"]));
    window.run();
    window.key_press_modifiers(Modifiers::COMMAND, Key::S);
    window.run();
    let scratch = tempfile::tempdir().expect("a folder for the test");
    let folder = scratch.path();
    for format in ExportFormat::ALL {
        window.key_press_modifiers(Modifiers::COMMAND, Key::S);
        window.run();
        window.get_by_label(format.display_name()).click();
        window.run();
        let state = window.state_mut().state_mut();
        let part = ExportRequest {
            format,
            window: "1s..2s".to_owned(),
            causes: false,
            name: folder.join(format!("run{}", format.file_extension())).to_string_lossy().into_owned(),
        };
        state.apply_action(Action::Export(part));
        window.run();
        let file =
            std::fs::read(folder.join(format!("run{}", format.file_extension()))).expect("it was written");
        assert!(file.len() > 500, "{format:?}");
    }
    // An invalid time range is reported, and no file is written.
    window.state_mut().state_mut().apply_action(Action::Export(ExportRequest {
        format: ExportFormat::Svg,
        window: "2s..1s".to_owned(),
        causes: false,
        name: folder.join("backwards.svg").to_string_lossy().into_owned(),
    }));
    window.run();
    assert!(!folder.join("backwards.svg").exists());
    let toasts = window.state().state().toasts.visible_toasts();
    assert!(toasts.iter().any(|toast| !toast.text.starts_with("Saved")), "{toasts:?}");
}

/// A run that loses a write: a leader that acknowledges without a majority is partitioned, and then the partition heals.
fn lost_write() -> State {
    let mut run = Run::new(catalog::lab("raft").expect("the catalogue has it"));
    for set in ["nodes=3", "ack_before_majority=on"] {
        run.parameters.assign(set).expect("a parameter");
    }
    run.commands = ["1s partition @leader", "2s heal"]
        .map(|text| run::format::text_format::parse_timed_command(text).expect("a command"))
        .to_vec();
    run.end = Time::millis(6_000);
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(run), saved);
    state.playback.jump_to(RunPosition::end_of(Time::millis(6_000)));
    while state.playback.advance_seek_and_checks(100_000) != run::PlaybackProgress::Done {}
    state
}

#[test]
fn the_point_of_no_return_is_computed_in_the_background() {
    let state = lost_write();
    let (_, broken, _) = run::explain::failure_forecast::first_violation(&state.playback).expect("it breaks");
    let mut window = harness(vec2(1280.0, 1200.0), state);
    window.run();
    window.state_mut().state_mut().apply_action(Action::ShowTab(SidePanelTab::Verdict));
    window.run();
    window.get_by_label("Find the point of no return");
    window.state_mut().state_mut().apply_action(Action::WhatIf(WhatIfAnalysisAction::Begin(15)));
    for _ in 0..6_000 {
        pass(&mut window, 1);
        if window.state().state().failure_forecast().is_some_and(|futures| !futures.is_running()) {
            break;
        }
        testkit::sleep_between_polls();
    }
    window.run(); // fails while anything still asks to be repainted
    let state = window.state().state();
    let fate = state.failure_forecast().expect("it was asked for").forecaster();
    assert!(fate.is_done() && fate.finished_continuation_count() == fate.plan().continuation_count());
    assert!(fate.plan().base_run_violation_time() == broken && fate.plan().fork_points().len() > 10);
    assert!(state.forecast_matches_current_run());
    window.get_by_label_contains("of replays that fail");
    // A replay that avoids the failure opens as a playable branch.
    let escaped = fate.estimates().iter().rposition(|point| point.escapes.is_some()).expect("some escape");
    let at = fate.plan().fork_points()[escaped].at;
    let ask = WhatIfAnalysisAction::Open { step: escaped, breaks: false };
    window.state_mut().state_mut().apply_action(Action::WhatIf(ask));
    window.run();
    let state = window.state().state();
    assert_eq!(state.playback.shown_moment(), at);
    assert!(state.playback.branches().iter().any(|branch| branch.name.contains("no violation")));
    assert!(!state.forecast_matches_current_run());
    window.state_mut().state_mut().apply_action(Action::WhatIf(WhatIfAnalysisAction::ReturnToOriginalRun));
    window.run();
    assert!(window.state().state().forecast_matches_current_run());
    window.state_mut().state_mut().apply_action(Action::ShowTab(SidePanelTab::Verdict));
    window.run();
}

#[test]
fn branches_are_named_compared_and_thrown_away() {
    let mut state = broken(3_000, &[]);
    state.playback.jump_to(RunPosition::end_of(Time::millis(1_500)));
    state.apply_action(Action::Do(sim::command::parse_command("crash @leader").expect("a command")));
    state.playback.jump_to(RunPosition::end_of(Time::millis(3_000)));
    let mut window = harness(DESK, state);
    window.run();
    window.get_by_label("2 branches").click();
    window.run();
    window.get_by_label("Branches of this run");
    window.get_by_label("Compare").click();
    window.run();
    let state = window.state().state();
    let (name, difference) = state.branch_comparison_status().expect("it is compared");
    let difference = difference.expect("they differ");
    assert_eq!(name, "first");
    assert!(difference.at >= Time::millis(1_500) && difference.at < Time::millis(1_700), "{difference:?}");
    assert_eq!(state.analysis_timeline_markers().len(), 1);
    window.get_by_label("This branch: the leader crashes");
    window.get_by_label_contains("Other branch: ");
    // Rename the first of the two branches.
    window.get_all_by_label("Rename").next().expect("a link").click();
    window.run();
    window.get_by_label("Branch name").type_text(" of all");
    window.run();
    window.get_by_label("Save name").click();
    window.run();
    let branch = window.state().state().playback.branches()[0].clone();
    assert!(branch.named && branch.name.contains(" of all"), "{}", branch.name);
    window.get_by_label("Go to the first difference").click();
    window.run();
    let at = window
        .state()
        .state()
        .branch_comparison_status()
        .and_then(|(_, difference)| difference.map(|d| d.at));
    assert_eq!(Some(window.state().state().playback.shown_moment().at), at);
    window.get_by_label("2 branches").click();
    window.run();
    window.get_by_label(&format!("Delete {}", branch.name)).click();
    window.run();
    assert_eq!(window.state().state().playback.branches().len(), 1);
}

/// An independent SVG renderer can draw the exported diagram.
#[test]
fn the_exported_svg_renders() {
    let state = broken(
        3_000,
        &["800ms partition n2 | n1 n3 n4 n5", "1200ms crash @leader", "1700ms pause n4 for 200ms", "2s heal"],
    );
    let playback = &state.playback;
    let title = window::files::export::title_for_export(playback.run());
    let source = ExportSource::new(playback.trace(), &title);
    let mut database = resvg::usvg::fontdb::Database::new();
    let fonts =
        std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../assets/fonts")).expect("the fonts");
    for font in
        fonts.filter_map(Result::ok).filter(|file| file.path().extension().is_some_and(|end| end == "ttf"))
    {
        database.load_font_data(std::fs::read(font.path()).expect("a font"));
    }
    let font_resolver = resvg::usvg::FontdbResolver::new(|| database);
    let resolvers = resvg::usvg::Resolvers { font: &font_resolver, ..Default::default() };
    for part in [
        ExportSelection::whole_trace(playback.trace()),
        ExportSelection::time_range(Time::millis(1_100), Time::millis(1_600)),
    ] {
        let file = window::files::export::render_export(&source, &part, ExportFormat::Svg, Theme::Light)
            .expect("it can be drawn");
        let text = str::from_utf8(&file).unwrap();
        for lane in &playback.timeline().lanes {
            assert!(text.contains(&format!(">{}</text>", lane.name)), "{}", lane.name);
        }
        assert!(text.contains("<title>Raft, seed ") && !text.contains("NaN"));

        let tree = resvg::usvg::Tree::from_data(&file, &Default::default(), &resolvers)
            .expect("a renderer reads it");
        let size = tree.size().to_int_size();
        let mut pixels = resvg::tiny_skia::Pixmap::new(size.width(), size.height()).expect("a size");
        resvg::render(&tree, resvg::tiny_skia::Transform::default(), &mut pixels.as_mut());
        let ground = pixels.pixel(2, 2).expect("a corner");
        let drawn = pixels.pixels().iter().filter(|pixel| **pixel != ground).count();
        assert!(drawn > 10_000, "{drawn} pixels");
    }
}

#[test]
fn run_until_keeps_the_focus_after_an_error() {
    let mut state = broken(1_000, &[]);
    state.apply_action(Action::Select(Selection::Actor(ActorId::node(2))));
    let mut window = harness(DESK, state);
    window.run();
    window.key_press(Key::U);
    window.run();
    window.get_by_label("Condition").type_text("brokn(linearizable)");
    window.key_press(Key::Enter);
    window.run();
    window.get_by_label_contains("did you mean “broken”");
    assert!(window.get_by_label("Condition").is_focused());
    // On the canvas this key crashes a node, but in the dialog it is just a letter.
    window.key_press(Key::C);
    window.run();
    assert!(window.state().state().playback.run().commands.is_empty());
}
