//! Measures the cost of a frame (shapes and tessellation) without a GPU: `cargo bench -p potholes --bench frame`.
//!
//! The targets for a whole 1280 by 800 frame are 1 ms for 9 nodes with 200 messages, 2 ms for 100 nodes with 2,000 messages, and
//! 4 ms for a timeline of 100,000 arrows.

#[path = "../drawing/tests/support/mod.rs"]
mod support;

use std::cell::{Cell, RefCell};

use actions::command::MenuCommand;
use actions::{Action, Selection};
use divan::Bencher;
use drawing::canvas::{self, Canvas};
use drawing::plot::time_series::{self, TimeSeriesPanel};
use drawing::theme;
use drawing::timeline::axis::AxisSpacing;
use drawing::timeline::{self, Timeline};
use drawing::whiteboard::{StateView, StateViewInputs};
use eframe::egui::{CentralPanel, ClippedPrimitive, Context, Frame, Pos2, RawInput, Rect, Ui, vec2};
use run::{Playback, Run};
use sim::{RunPosition, Time};
use state::State;
use state::learning::lesson::ActiveLesson;
use state::storage::saved_state::SavedState;
use window::App;

fn main() {
    // egui allocates and frees megabytes of vertices per frame. Freeing one large block makes the allocator keep such memory.
    drop(std::hint::black_box(Vec::<u8>::with_capacity(31 << 20)));
    divan::main();
}

/// Benchmarks the frames of a headless window, after three warm-up frames.
fn frames(bencher: Bencher<'_, '_>, paint: impl FnMut(&mut Ui)) {
    let mut frame = painted(paint);
    for _ in 0..3 {
        frame();
    }
    bencher.bench_local(frame);
}

/// Returns a closure that paints and tessellates one frame of a headless window per call.
fn painted(mut paint: impl FnMut(&mut Ui)) -> impl FnMut() -> Vec<ClippedPrimitive> {
    let context = Context::default();
    theme::install_theme(&context);
    context.enable_accesskit();
    let mut time = 0.0;
    move || {
        time += 1.0 / 60.0;
        let input = RawInput {
            screen_rect: Some(Rect::from_min_size(Pos2::ZERO, vec2(1280.0, 800.0))),
            time: Some(time),
            ..RawInput::default()
        };
        let mut output = context.run_ui(input, |ui| {
            CentralPanel::default().frame(Frame::new()).show(ui, |ui| paint(ui));
        });
        let shapes = std::mem::take(&mut output.shapes);
        let meshes = context.tessellate(shapes, output.pixels_per_point);
        output.drop_without_applying_deltas();
        meshes
    }
}

fn cluster(bencher: Bencher<'_, '_>, nodes: u16, messages: u64) {
    let (view, story) = support::crowd(nodes, messages);
    let mut canvas = Canvas::default();
    frames(bencher, |ui| {
        canvas.show(ui, canvas::CanvasInputs::new(&view, &story, &Selection::None));
    });
}

#[divan::bench]
fn nodes_9_messages_200(bencher: Bencher<'_, '_>) {
    cluster(bencher, 9, 200);
}

#[divan::bench]
fn nodes_100_messages_2000(bencher: Bencher<'_, '_>) {
    cluster(bencher, 100, 2_000);
}

/// A timeline of 100,000 arrows spread over `seconds`. A 10 s run is fully visible; longer runs show an 8 s window.
#[divan::bench(args = [10, 50, 100, 1000])]
fn arrows_100000_over_seconds(bencher: Bencher<'_, '_>, seconds: u64) {
    arrows(bencher, seconds, |_, _, _| {});
}

/// A fully visible timeline of 100,000 arrows, with the displayed moment changing in every frame.
#[divan::bench]
fn arrows_100000_while_time_moves(bencher: Bencher<'_, '_>) {
    arrows(bencher, 10, |_, shown, frame| {
        shown.moment = RunPosition::end_of(Time::millis(1_000 + 10 * (frame % 800)));
    });
}

/// A timeline of 100,000 arrows that zooms in a little in every frame.
#[divan::bench]
fn arrows_100000_looked_at_closer(bencher: Bencher<'_, '_>) {
    arrows(bencher, 10, |timeline, shown, frame| {
        timeline.zoom_to_range(shown, Time::ZERO, Time::millis(10_000 - frame % 800));
    });
}

/// The `nth` frame after switching to another story of 100,000 arrows, so that nothing cached can be reused. Later frames count
/// the arrows that did not fit in the first frame's budget.
#[divan::bench(args = [1, 2, 3])]
fn arrows_100000_seen_first(bencher: Bencher<'_, '_>, nth: usize) {
    let end = Time::millis(10_000);
    let stories = [0, 1].map(|more| support::busy(9, 100_000 + more, end));
    let mut timeline = Timeline::default();
    let story = Cell::new(0);
    let frame = RefCell::new(painted(|ui| {
        let moment = RunPosition::end_of(Time::millis(5_000));
        let shown = timeline::TimelineInputs::new(&stories[story.get()], moment, end, &Selection::None);
        timeline.zoom_to_range(&shown, Time::ZERO, end);
        timeline.show(ui, shown);
    }));
    let before = || {
        story.set(1 - story.get());
        (1..nth).for_each(|_| drop(frame.borrow_mut()()));
    };
    bencher.with_inputs(before).bench_local_values(|()| frame.borrow_mut()());
}

/// A fully visible run of 100,000 messages that grows by 1/60 s and 160 messages per frame, spaced by time or by event.
#[divan::bench(args = ["time", "events"])]
fn arrows_100000_while_it_grows(bencher: Bencher<'_, '_>, spacing: &str) {
    let mut story = support::busy(9, 100_000, Time::millis(10_000));
    let more = support::busy(9, 200_000, Time::millis(20_000));
    let mut timeline = Timeline::default();
    if spacing == "events" {
        timeline.set_axis_spacing(AxisSpacing::ByMessageCount);
    }
    frames(bencher, |ui| {
        let grown = story.arrows.len();
        more.arrows.range(grown..grown + 160).for_each(|arrow| story.arrows.push(arrow));
        story.end = story.arrows.last().map_or(story.end, |last| last.sent);
        let shown = timeline::TimelineInputs::new(
            &story,
            RunPosition::end_of(story.end),
            story.end,
            &Selection::None,
        );
        timeline.zoom_to_range(&shown, Time::ZERO, story.end);
        timeline.show(ui, shown);
    });
}

fn arrows(
    bencher: Bencher<'_, '_>,
    seconds: u64,
    mut change: impl FnMut(&mut Timeline, &mut timeline::TimelineInputs<'_>, u64),
) {
    let end = Time::millis(1_000 * seconds);
    let story = support::busy(9, 100_000, end);
    let mut timeline = Timeline::default();
    let mut shown = timeline::TimelineInputs::new(
        &story,
        RunPosition::end_of(Time::millis(5_000)),
        Time::millis(10_000),
        &Selection::None,
    );
    if seconds == 10 {
        timeline.zoom_to_whole_run(&shown);
    }
    let mut frame = 0;
    frames(bencher, |ui| {
        frame += 1;
        change(&mut timeline, &mut shown, frame);
        timeline.show(ui, shown);
    });
}

fn state_view() -> impl FnMut(&mut Ui, &sim::view::StatePanel) {
    let playback = run::Playback::new(run::Run::new(catalog::LABS[0]));
    let mut view = StateView::default();
    move |ui, state| {
        view.show(
            ui,
            StateViewInputs {
                state,
                playback: &playback,
                tabs: &[],
                lists_pictures: false,
                selection: &Selection::None,
            },
        );
    }
}

#[divan::bench]
fn strip_of_9_logs(bencher: Bencher<'_, '_>) {
    let strip = support::long_strip(9, 10_000);
    let mut panel = state_view();
    frames(bencher, |ui| {
        panel(ui, &strip);
    });
}

/// Each kind of strip, at its size in the desktop layout.
#[divan::bench(args = ["table", "wide", "ring-many", "bars-many", "gauges", "scale"])]
fn strip_of_kind(bencher: Bencher<'_, '_>, kind: &str) {
    let found = support::strips::all().into_iter().find(|(name, _)| *name == kind);
    let Some((_, strip)) = found else { return };
    let mut panel = state_view();
    frames(bencher, |ui| {
        let size = vec2(ui.available_width(), 220.0);
        ui.allocate_ui(size, |ui| {
            panel(ui, &strip);
        });
    });
}

/// Thirty actors in columns, with messages routed around the actors in between.
#[divan::bench]
fn columns_of_30_messages_200(bencher: Bencher<'_, '_>) {
    let (view, story) = support::crowd(30, 200);
    let columns = support::crowd_columns();
    let mut canvas = Canvas::default();
    frames(bencher, |ui| {
        let shown = canvas::CanvasInputs::new(&view, &story, &Selection::None);
        canvas.show(ui, canvas::CanvasInputs { columns: &columns, ..shown });
    });
}

/// Four plots of a finished 30 s run. With `moves`, the displayed moment changes in every frame.
#[divan::bench(args = [false, true])]
fn four_plots_while_time_moves(bencher: Bencher<'_, '_>, moves: bool) {
    let mut playback = a_run();
    let chosen = ["operations", "latency", "fact committed 0", "fact applied 0"].map(str::to_owned);
    let (mut panel, mut timeline) = (TimeSeriesPanel::default(), Timeline::default());
    let mut ms = 0;
    frames(bencher, |ui| {
        if moves {
            ms = (ms + 17) % 30_000;
            playback.seek(RunPosition::end_of(Time::millis(ms)));
        }
        let time = timeline::TimelineInputs::new(
            playback.timeline(),
            playback.shown_moment(),
            playback.run().end,
            &Selection::None,
        );
        let shown = time_series::TimeSeriesInputs {
            playback: &playback,
            chosen: &chosen,
            tabs: &["Logs", "Figures"],
            time,
            seconds_in_sight: true,
        };
        ui.allocate_ui(vec2(ui.available_width(), 360.0), |ui| panel.show(ui, &mut timeline, shown));
    });
}

/// A nine-node run, simulated for 30 s.
fn a_run() -> Playback {
    let mut run = Run::new(catalog::LABS[0]);
    for set in ["nodes=9", "clients=4", "think_time=100ms"] {
        // These are all parameters of the lab. An unknown one would be ignored.
        let _ = run.parameters.assign(set);
    }
    let mut playback = Playback::new(run);
    playback.jump_to(RunPosition::end_of(Time::millis(30_000)));
    playback
}

/// Settings under which clients send requests as often as they can.
const BUSY: &[&str] = &["clients=9", "think_time=20ms"];

/// The app showing a nine-node run with these settings and commands at time `at`, without the first-visit introduction.
fn window_at(settings: &[&str], commands: &[&str], end: Time, at: Time) -> App {
    let mut run = Run::new(catalog::LABS[0]);
    for set in [&["nodes=9"], settings].concat() {
        // These are all parameters of the lab. An unknown one would be ignored.
        let _ = run.parameters.assign(set);
    }
    run.end = end;
    run.commands =
        commands.iter().filter_map(|text| run::format::text_format::parse_timed_command(text).ok()).collect();
    let mut saved = SavedState::default();
    saved.layout.first = false;
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(run), saved);
    state.playback.jump_to(RunPosition::end_of(end));
    state.playback.jump_to(RunPosition::end_of(at));
    App::from_state(state)
}

/// The whole window, with all panels, on a nine-node run with at least 200 messages in flight. It uses the default client load,
/// or the maximum load if `busy` is set.
#[divan::bench(args = [false, true])]
fn whole_window_9_nodes_200_messages(bencher: Bencher<'_, '_>, busy: bool) {
    let at = Time::millis(6_000);
    let settings: &[&str] = if busy { BUSY } else { &[] };
    let mut app = window_at(settings, &["4s link all delay 2s"], at, at);
    let flights = app.state().playback.view().in_flight.len();
    assert!(flights >= 200, "only {flights} messages are under way");
    frames(bencher, |ui| app.run_frame(ui));
}

/// The whole window on a run that has sent at least 100,000 messages.
#[divan::bench]
fn whole_window_100000_arrows(bencher: Bencher<'_, '_>) {
    let end = Time::millis(60_000);
    let mut app = window_at(BUSY, &[], end, end);
    let arrows = app.state().playback.timeline().arrows.len();
    assert!(arrows >= 100_000, "only {arrows} messages were sent");
    frames(bencher, |ui| app.run_frame(ui));
}

/// The whole window on each lab's default run, while it plays in real time from its tenth second.
#[divan::bench(args = catalog::LABS.iter().map(|lab| lab.about().id), sample_count = 240, sample_size = 1)]
fn playing(bencher: Bencher<'_, '_>, lab: &str) {
    play(bencher, state_at(lab, Time::millis(10_000), &[]));
}

/// The same after this many seconds, with and without a short pause whose outcome is on screen. Here the state knows that it is
/// playing, which makes it build the cluster's view once more in each frame, so compare the two by their difference.
#[divan::bench(consts = [10, 100], args = ["raft", "sharding", "scale"], sample_count = 240, sample_size = 1)]
fn playing_after_a_fault<const SECONDS: u64>(bencher: Bencher<'_, '_>, lab: &str) {
    let mut state = state_at(lab, Time::millis(1_000 * SECONDS), &["2s pause n2 for 1s"]);
    state.apply_action(Action::ShowOutcome);
    play(bencher, started(state));
}

#[divan::bench(consts = [10, 100], args = ["raft", "sharding", "scale"], sample_count = 240, sample_size = 1)]
fn playing_without_a_fault<const SECONDS: u64>(bencher: Bencher<'_, '_>, lab: &str) {
    play(bencher, started(state_at(lab, Time::millis(1_000 * SECONDS), &[])));
}

fn state_at(lab: &str, now: Time, commands: &[&str]) -> State {
    let mut run = Run::new(catalog::lab(lab).expect("the lab exists"));
    run.end = run.end.max(now + sim::Span::secs(20));
    run.commands.extend(commands.iter().filter_map(|text| sim::command::parse_timed_command(text).ok()));

    let mut saved = SavedState::default();
    saved.layout.first = false;
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(run), saved);
    state.playback.jump_to(RunPosition::end_of(now));
    state
}

/// Presses Play at a speed of zero, so that only the benchmark moves the run.
fn started(mut state: State) -> State {
    state.run_frames_until_idle();
    state.pace.factor = 0.0;
    state.apply_action(Action::Menu(MenuCommand::Play));
    state
}

fn play(bencher: Bencher<'_, '_>, state: State) {
    let mut now = state.playback.shown_moment().at;
    let mut app = App::from_state(state);
    frames(bencher, |ui| {
        now += sim::Span::micros(16_667);
        app.state_mut().playback.jump_to(RunPosition::end_of(now));
        app.run_frame(ui);
    });
}

/// The whole window on a finished step of `two-proposers`, in a run that has `factor` times the step's events.
#[divan::bench(args = [1, 10])]
fn lesson_step_two_proposers(bencher: Bencher<'_, '_>, factor: u64) {
    lesson_step(bencher, "two-proposers", "two", "get c3 list to n5", factor);
}

/// The same for a step of `lock-expired`.
#[divan::bench(args = [1, 10])]
fn lesson_step_lock_expired(bencher: Bencher<'_, '_>, factor: u64) {
    lesson_step(bencher, "lock-expired", "delay", "get c3 wed", factor);
}

/// Finishes a lesson's step, and then repeats `request` until the run has `factor` times as many events.
fn lesson_step(bencher: Bencher<'_, '_>, lesson: &str, step: &str, request: &str, factor: u64) {
    let index = lessons::find(lesson).and_then(|found| found.steps.iter().position(|other| other.id == step));
    let opened = index.and_then(|index| ActiveLesson::open_built_in_at_step(lesson, index, true).ok());
    let (Some((open, mut playback)), Ok(request)) = (opened, sim::command::parse_command(request)) else {
        panic!("cannot open step {step} of {lesson}");
    };

    let wanted = playback.shown_event_count().0 * factor;
    while playback.shown_event_count().0 < wanted {
        assert!(playback.issue_command(request.clone()).is_ok(), "the run has ended");
        playback.jump_to(RunPosition::end_of(playback.shown_moment().at + sim::Span::millis(400)));
    }

    let mut saved = SavedState::default();
    saved.layout.first = false;
    let mut state = State::new(playback, saved);
    state.lesson = Some(open);
    state.reveal_panels_for_lesson_step();
    state.run_frames_until_idle();
    let mut app = App::from_state(state);
    frames(bencher, |ui| app.run_frame(ui));
}

/// The canvas, plots and timeline together, on a nine-node run.
#[divan::bench]
fn the_desk_of_9_with_plots(bencher: Bencher<'_, '_>) {
    let mut playback = a_run();
    playback.jump_to(RunPosition::end_of(Time::millis(12_345)));
    let chosen = ["operations", "latency"].map(str::to_owned);
    let (mut canvas, mut panel, mut timeline) =
        (Canvas::default(), TimeSeriesPanel::default(), Timeline::default());
    frames(bencher, |ui| {
        let width = ui.available_width();
        let (view, story) = (playback.view(), playback.timeline());
        let time = timeline::TimelineInputs::new(
            story,
            playback.shown_moment(),
            playback.run().end,
            &Selection::None,
        );
        ui.allocate_ui(vec2(width, 348.0), |ui| {
            canvas.show(ui, canvas::CanvasInputs::new(view, story, &Selection::None));
        });
        let shown = time_series::TimeSeriesInputs {
            playback: &playback,
            chosen: &chosen,
            tabs: &["Logs", "Figures"],
            time,
            seconds_in_sight: true,
        };
        ui.allocate_ui(vec2(width, 200.0), |ui| panel.show(ui, &mut timeline, shown));
        ui.allocate_ui(vec2(width, 250.0), |ui| timeline.show(ui, time));
    });
}

/// The canvas, strip and timeline together, on the [`support::desk`] fixture.
#[divan::bench]
fn the_desk(bencher: Bencher<'_, '_>) {
    let (view, story) = support::desk();
    let (mut canvas, mut panel, mut timeline) = (Canvas::default(), state_view(), Timeline::default());
    frames(bencher, |ui| {
        let room = ui.available_size();
        let part = |ui: &mut Ui, height: f32, paint: &mut dyn FnMut(&mut Ui)| {
            ui.allocate_ui(vec2(room.x, height), |ui| paint(ui));
        };
        part(ui, 348.0, &mut |ui| {
            canvas.show(ui, canvas::CanvasInputs::new(&view, &story, &Selection::None));
        });
        if let Some(strip) = view.state_panels.first() {
            part(ui, 140.0, &mut |ui| {
                panel(ui, strip);
            });
        }
        part(ui, 268.0, &mut |ui| {
            timeline.show(
                ui,
                timeline::TimelineInputs::new(&story, view.moment, Time::millis(4_000), &Selection::None),
            );
        });
    });
}
