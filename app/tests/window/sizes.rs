//! Lays out and tessellates the window at many sizes, from the smallest phone to a 4K display, with normal and triple-size text.
//! It covers every lab, early and late in a long run, and every step of every lesson. Nothing may panic, and something must be
//! drawn. The same window is reused as its size changes, as when a user resizes it.
//!
//! Quick depth takes a sample of the labs, lessons, moments and sizes.

use actions::Page;
use actions::{Action, LessonAction, Overlay, Selection, SidePanelTab};
use drawing::canvas::overlap::{self, PaintedElement, PaintedElementKind};
use eframe::egui::epaint::Primitive;
use eframe::egui::{Context, Pos2, RawInput, Rect, Vec2, ViewportId, pos2, vec2};
use egui_kittest::kittest::Queryable;
use lessons::StepPhase;
use run::{Playback, Run};
use sim::{ActorId, RunPosition, Time};
use state::State;
use state::storage::saved_state::SavedState;
use testkit::{every_nth_unless_deep, pick_by_test_depth};
use window::App;

use crate::support::sample_labs;

/// Window sizes in pixels: the smallest phone, a typical phone, a laptop and a 4K display.
const SIZES: [Vec2; 4] = [vec2(320.0, 480.0), vec2(390.0, 844.0), vec2(1280.0, 800.0), vec2(3840.0, 2160.0)];
/// Further sizes that cover the remaining layouts, including a phone in landscape.
const OTHERS: [Vec2; 4] = [vec2(844.0, 390.0), vec2(600.0, 800.0), vec2(1024.0, 700.0), vec2(1920.0, 1080.0)];
/// The text scale factors to test.
const TEXT: [f32; 2] = [1.0, 3.0];

/// A headless window.
struct Window {
    context: Context,
    app: App,
    time: f64,
}

impl Window {
    fn new(state: State) -> Self {
        let context = Context::default();
        drawing::theme::install_theme(&context);
        Self { context, app: App::from_state(state), time: 0.0 }
    }

    /// Runs one frame at this window size and text scale.
    fn frame(&mut self, size: Vec2, text: f32) {
        self.app.state_mut().saved.preferences.text_scale = text;
        self.context.set_zoom_factor(text);
        self.time += 1.0 / 60.0;
        let mut input = RawInput {
            screen_rect: Some(Rect::from_min_size(Pos2::ZERO, size / text)),
            time: Some(self.time),
            focused: true,
            ..RawInput::default()
        };
        if let Some(viewport) = input.viewports.get_mut(&ViewportId::ROOT) {
            viewport.native_pixels_per_point = Some(1.0);
        }
        let mut output = self.context.run_ui(input, |ui| self.app.run_frame(ui));
        let shapes = std::mem::take(&mut output.shapes);
        let painted = self.context.tessellate(shapes, output.pixels_per_point);
        output.drop_without_applying_deltas();
        let corners = painted.iter().map(|part| match &part.primitive {
            Primitive::Mesh(mesh) => mesh.vertices.len(),
            Primitive::Callback(_) | Primitive::Clear(_) => 0,
        });
        let corners: usize = corners.sum();
        assert!(corners > 200, "{corners} corners of triangles are painted at {size} with text of {text}");
    }
}

fn lab(lab: &'static dyn sim::Lab, end: Time) -> State {
    let mut run = Run::new(lab);
    run.end = end;
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(run), saved);
    state.playback.jump_to(RunPosition::end_of(end));
    state
}

#[test]
fn every_lab_at_every_size() {
    let end = Time::millis(pick_by_test_depth(3_000, 70_000));
    for about in every_nth_unless_deep(catalog::LABS, 13) {
        let mut window = Window::new(lab(*about, end));
        // Late in the run, select a node and switch the phone's sheet to another tab.
        let looks = [
            (Time::millis(300), Selection::None, SidePanelTab::Verdict),
            (end, Selection::Actor(ActorId::node(1)), SidePanelTab::LabSpecificViews),
        ];
        for (moment, selection, tab) in looks {
            window.app.state_mut().playback.jump_to(RunPosition::end_of(moment));
            window.app.state_mut().selection = selection;
            for text in TEXT {
                for size in SIZES {
                    window.app.state_mut().saved.layout.sheet = tab;
                    window.frame(size, text);
                }
                window.app.state_mut().saved.layout.sheet = SidePanelTab::Timeline;
                window.frame(SIZES[1], text);
            }
        }
    }
}

#[test]
fn every_step_of_every_lesson_at_every_size() {
    let (mut steps, mut done) = (0, 0);
    let sample = ["lost-write", "lock-expired", "ask-the-tail"].map(|id| lessons::find(id).unwrap());
    for lesson in pick_by_test_depth(sample.to_vec(), lessons::all().iter().collect()) {
        let mut state = State::new(Playback::new(Run::new(catalog::LABS[0])), SavedState::default());
        state.apply_action(Action::Lesson(LessonAction::Begin(lesson.id.clone())));
        let mut window = Window::new(state);
        for step in 0..lesson.steps.len() {
            // Test two sizes at the start of the step and the others once it is solved, alternating from step to step.
            for solve in [false, true] {
                let state = window.app.state_mut();
                let course = state.lesson.as_mut().unwrap();
                assert_eq!(course.step_index(), step, "{}", lesson.id);
                if solve {
                    course.perform_solution(&mut state.playback).unwrap();
                    done += usize::from(course.phase() == StepPhase::Done);
                }
                let first = if solve == (step % 2 == 0) { 2 } else { 0 };
                for at in [first, first + 1] {
                    window.app.state_mut().saved.layout.sheet =
                        [SidePanelTab::Lesson, SidePanelTab::Timeline][(step / 4 + at) % 2];
                    window.frame(SIZES[at], TEXT[(step / 2 + at) % 2]);
                }
            }
            steps += 1;
            window.app.state_mut().apply_action(Action::Lesson(LessonAction::NextStep));
        }
    }
    assert!(steps > pick_by_test_depth(10, 60) && done == steps, "{done} of {steps} steps were done");
}

#[test]
fn every_page_and_panel_at_the_smallest_and_the_largest() {
    let mut window = Window::new(lab(catalog::LABS[0], Time::millis(3_000)));
    let pages = [
        Action::Navigate(Page::Home),
        Action::Navigate(Page::LESSONS),
        Action::Navigate(Page::Labs),
        Action::Open(Overlay::UserViolationList),
        Action::Open(Overlay::Glossary),
        Action::Open(Overlay::Settings),
        Action::Navigate(Page::Failures),
        Action::Open(Overlay::CreateAssignment),
        Action::Open(Overlay::ConsistencyModels),
    ];
    for page in every_nth_unless_deep(pages, 2) {
        window.app.state_mut().apply_action(page);
        for text in TEXT {
            for size in every_nth_unless_deep([SIZES[0], OTHERS[0], SIZES[3]], 2) {
                window.frame(size, text);
            }
        }
    }
    window.app.state_mut().apply_action(Action::ShowTab(SidePanelTab::Inspector));
    for tab in [
        SidePanelTab::Commands,
        SidePanelTab::Settings,
        SidePanelTab::ClientRequests,
        SidePanelTab::ViolationSearch,
        SidePanelTab::Comparison,
    ] {
        let layout = &mut window.app.state_mut().saved.layout;
        (layout.sheet, layout.tab) = (tab, tab);
        for text in TEXT {
            for size in every_nth_unless_deep([SIZES[0], OTHERS[0], SIZES[3]], 2) {
                window.frame(size, text);
            }
        }
    }
}

#[test]
fn the_first_screen_and_a_lab_survive_continuous_resizing() {
    for state in [State::at_welcome_screen(SavedState::default()), lab(catalog::LABS[0], Time::millis(3_000))]
    {
        let mut window = Window::new(state);
        for text in TEXT {
            SIZES.into_iter().chain(OTHERS).for_each(|size| window.frame(size, text));
        }
    }
}

/// The most common screens: a desktop, a projector, and a phone in landscape, in portrait and with browser toolbars. Each is
/// tested with normal and double-size text.
const LOOKED_AT: [Vec2; 5] =
    [vec2(1280.0, 800.0), vec2(1024.0, 768.0), vec2(844.0, 390.0), vec2(390.0, 844.0), vec2(390.0, 664.0)];

/// Clusters of 3 to 13 nodes: each lab with its defaults, and some variations.
fn clusters() -> Vec<(String, Run)> {
    let mut clusters: Vec<(String, Run)> =
        catalog::LABS.iter().map(|lab| (lab.about().id.to_owned(), Run::new(*lab))).collect();
    for (lab, settings) in [
        ("raft", &["nodes=3", "clients=1"][..]),
        ("raft", &["nodes=9", "spares=4", "clients=4"]),
        ("dynamo", &["nodes=7", "clients=6"]),
        ("pbft", &["f=3"]),
        ("snapshot", &["nodes=8", "clients=5"]),
    ] {
        let mut run = Run::new(catalog::lab(lab).unwrap());
        for set in settings {
            run.parameters.assign(set).unwrap();
        }
        clusters.push((format!("{lab} {}", settings.join(" ")), run));
    }
    clusters
}

/// Commands that crowd the canvas: many messages in flight, then a partition, a crash and a slow node.
const BUSY: [&str; 4] =
    ["700ms link all delay 90ms", "1.6s partition n1 | n2 n3", "2.2s crash n2", "2.3s slow n3 10x"];

fn told(pairs: &[(PaintedElement, PaintedElement)]) -> String {
    let told = pairs.iter().take(4).map(|(a, b)| format!("{a:?}\n      on {b:?}")).collect::<Vec<_>>();
    format!("{} pairs:\n      {}", pairs.len(), told.join("\n      "))
}

/// In every lab and at every size, names are visible and inside the canvas, and no labels overlap, even in a busy run.
#[test]
fn nothing_overlaps_on_the_canvas() {
    let mut wrong = Vec::new();
    let mut looks = 0;
    for (name, mut run) in every_nth_unless_deep(clusters(), 4) {
        run.end = Time::millis(3_000);
        run.commands =
            BUSY.iter().map(|text| run::format::text_format::parse_timed_command(text).unwrap()).collect();
        let mut saved = SavedState::default();
        saved.layout.reveal_all_panels();
        let mut window = Window::new(State::new(Playback::new(run), saved));
        for &ms in pick_by_test_depth(&[1_700][..], &[300, 750, 1_250, 1_700, 2_400, 2_950]) {
            window.app.state_mut().playback.jump_to(RunPosition::end_of(Time::millis(ms)));
            window.app.state_mut().selection =
                if ms == 1_700 { Selection::Actor(ActorId::node(1)) } else { Selection::None };
            for text in every_nth_unless_deep([1.0, 2.0], 2) {
                for size in every_nth_unless_deep(LOOKED_AT, 3) {
                    window.app.state_mut().saved.layout.sheet = SidePanelTab::Cluster;
                    window.frame(size, text);
                    looks += 1;
                    let told_here = format!("{name} at {ms} ms, {size} with text of {text}");
                    let things = window.app.canvas().painted_elements();
                    let pairs = overlap::overlapping_pairs(things);
                    if !pairs.is_empty() {
                        wrong.push(format!("{told_here}: {}", told(&pairs)));
                    }
                    let named = |id| things.iter().any(|thing| thing.what == PaintedElementKind::Name(id));
                    let actors = &window.app.state().playback.view().actors;
                    let is_folded = |actor: &sim::view::ActorView| {
                        actor.badge == "not started"
                            && things.iter().all(|thing| thing.what != PaintedElementKind::Actor(actor.id))
                    };
                    let without: Vec<ActorId> = actors
                        .iter()
                        .filter(|actor| !is_folded(actor))
                        .map(|actor| actor.id)
                        .filter(|id| !named(*id))
                        .collect();
                    if !without.is_empty() {
                        wrong.push(format!("{told_here}: without a name: {without:?}"));
                    }
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{} of {looks} looks:\n{}", wrong.len(), wrong.join("\n"));
}

/// Every actor shows its role on a laptop, and every group has its frame there and on a phone. Nothing overlaps at any size, even
/// during faults.
#[test]
fn every_lab_shows_its_parts_and_groups() {
    let mut wrong = Vec::new();
    for about in sample_labs(catalog::LABS, &["raft", "2pc", "chain", "regions", "sharding"]) {
        let mut window = Window::new(lab(about, Time::millis(600)));
        for fault in ["link all delay 90ms", "slow n1 10x", "pause n1", "crash n2"] {
            window.app.state_mut().apply_action(Action::Do(sim::command::parse_command(fault).unwrap()));
        }
        window.app.state_mut().saved.layout.sheet = SidePanelTab::Cluster;
        for size in LOOKED_AT {
            window.frame(size, 1.0);
            let (canvas, playback) = (window.app.canvas(), &window.app.state().playback);
            let mut complain = |what: String| wrong.push(format!("{} at {size}: {what}", about.about().id));
            let pairs = overlap::overlapping_pairs(canvas.painted_elements());
            if !pairs.is_empty() {
                complain(told(&pairs));
            }
            if size != LOOKED_AT[0] && size != LOOKED_AT[3] {
                continue;
            }
            let has_cast = *playback.actor_roles() != sim::lab::roster::Roster::default();
            let drawn =
                canvas.painted_elements().iter().filter(|it| matches!(it.what, PaintedElementKind::Actor(_)));
            let (named, all) = (canvas.actors_labelled_with_kind().len(), drawn.count());
            if has_cast && size == LOOKED_AT[0] && named < all {
                complain(format!("only {named} of {all} actors show their part"));
            }
            let has_sites = playback.view().actors.iter().any(|actor| actor.site.is_some());
            for group in
                playback.actor_roles().groups().iter().filter(|group| !has_sites && !group.members.is_empty())
            {
                if !canvas.actor_group_frames().iter().any(|region| *region.name == group.name) {
                    complain(format!("“{}” has no frame", group.name));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// No labels overlap on the timeline: early in a run, at a command, late in the run, or after going back.
#[test]
fn no_labels_overlap_on_the_timeline() {
    let mut wrong = Vec::new();
    for (name, mut run) in every_nth_unless_deep(clusters(), 9) {
        run.end = Time::millis(12_000);
        run.commands =
            BUSY.iter().map(|text| run::format::text_format::parse_timed_command(text).unwrap()).collect();
        run.commands.push(run::format::text_format::parse_timed_command("2.35s reconnect").unwrap());
        let mut saved = SavedState::default();
        saved.layout.reveal_all_panels();
        let mut window = Window::new(State::new(Playback::new(run), saved));
        for &ms in pick_by_test_depth(&[2_350][..], &[900, 2_350, 12_000, 2_300]) {
            window.app.state_mut().playback.jump_to(RunPosition::end_of(Time::millis(ms)));
            for text in [1.0, 2.0] {
                let tabs = [SidePanelTab::Timeline, SidePanelTab::Cluster];
                for (size, tab) in LOOKED_AT.into_iter().flat_map(|size| tabs.map(|tab| (size, tab))) {
                    window.app.state_mut().apply_action(Action::ShowTab(tab));
                    window.frame(size, text);
                    let things = window.app.timeline().painted_elements();
                    let pairs = overlap::overlapping_pairs(things);
                    if !pairs.is_empty() {
                        wrong
                            .push(format!("{name} at {ms} ms, {size} with text of {text}: {}", told(&pairs)));
                    }
                    let ticks =
                        things.iter().filter(|thing| thing.what == PaintedElementKind::AxisLabel).count();
                    // The closed timeline has no title, except for the bracket that refers to the picture's own axis.
                    let has_bracket = tab == SidePanelTab::Cluster
                        && things.iter().any(|thing| thing.what == PaintedElementKind::SectionTitle);
                    assert!(
                        ticks > 0 || has_bracket || text > 1.0,
                        "{name} at {ms} ms, {size} with text of {text}: no seconds"
                    );
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{} looks:\n{}", wrong.len(), wrong.join("\n"));
}

/// The marker stays where it is dropped, on the lanes and on the rail of the whole run.
#[test]
fn the_marker_stays_where_it_is_dropped() {
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(Run::new(catalog::LABS[0])), saved);
    state.playback.jump_to(RunPosition::end_of(Time::millis(3_500)));
    state.apply_action(Action::ShowTab(SidePanelTab::Timeline));
    let whole = state.playback.run().end;
    let mut state = Some(state);
    let build = move |cc: &mut eframe::CreationContext<'_>| {
        drawing::theme::install_theme(&cc.egui_ctx);
        App::from_state(state.take().unwrap())
    };
    let mut window = egui_kittest::Harness::builder().with_size(LOOKED_AT[0]).build_eframe(build);
    window.run_steps(4);
    let drag = |window: &mut egui_kittest::Harness<'_, App>, from: Pos2, to: Pos2| {
        window.hover_at(from);
        window.drag_at(from);
        for part in 1..=8 {
            window.hover_at(from.lerp(to, part as f32 / 8.0));
            window.run_steps(2);
        }
        window.drop_at(to);
        window.run_steps(30);
        window.state().state().playback.shown_moment().at.seconds()
    };
    let rail = window.get_by_label("Position in the whole run").rect().shrink2(vec2(6.0, 0.0));
    let at = |seconds: f64| rail.left() + rail.width() * (seconds / whole.seconds()) as f32;
    let shown = drag(&mut window, pos2(at(3.5), rail.center().y), pos2(at(20.0), rail.center().y));
    assert!((shown - 20.0).abs() < 0.2, "dropped at 20 s, it is at {shown} s");
    // Dragging the marker back and forth over the lanes must not scroll them, during the drag or on release.
    let (first, last) = window.state().timeline().visible_time_range().unwrap();
    let lanes = window.get_by_label("Timeline, current time").rect();
    let second = rail.width() / (last.since(first).seconds()) as f32;
    let y = lanes.top() + 52.0;
    let x = |seconds: f64| rail.left() + (seconds - first.seconds()) as f32 * second;
    for (from, to) in [(20.0, first.seconds() + 0.5), (first.seconds() + 0.5, last.seconds() - 0.3)] {
        let shown = drag(&mut window, pos2(x(from), y), pos2(x(to), y));
        assert!((shown - to).abs() < 0.05, "dropped at {to} s, it is at {shown} s");
        assert_eq!(window.state().timeline().visible_time_range(), Some((first, last)));
    }
}

/// Every entry of the lab menu is reachable: visible on a desktop, and by scrolling in a short window.
#[test]
fn the_lab_menu_fits_or_scrolls() {
    for (size, all) in [(LOOKED_AT[0], true), (LOOKED_AT[1], true), (vec2(700.0, 560.0), false)] {
        let mut state = Some(lab(catalog::LABS[0], Time::millis(1_000)));
        let build = move |cc: &mut eframe::CreationContext<'_>| {
            drawing::theme::install_theme(&cc.egui_ctx);
            App::from_state(state.take().unwrap())
        };
        let mut window = egui_kittest::Harness::builder().with_size(size).build_eframe(build);
        window.run_steps(4);
        window.get_by_label("Raft").click();
        window.run_steps(4);
        let inside = Rect::from_min_size(Pos2::ZERO, size);
        let last =
            |window: &egui_kittest::Harness<'_, App>| window.get_by_label_contains("Welcome screen").rect();
        assert_eq!(inside.contains_rect(last(&window)), all, "{size}: {:?}", last(&window));
        if !all {
            window.get_by_label_contains("Welcome screen").scroll_to_me();
            window.run_steps(30);
            assert!(inside.contains_rect(last(&window)), "{size}: it scrolls");
        }
    }
}
