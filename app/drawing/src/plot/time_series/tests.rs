//! Tests of a run's charts: layout as text, interaction and image snapshots.

use super::*;
use crate::raster::{ScreenshotOptions, kittest::assert_matches_snapshot, take_screenshot};
use eframe::egui::{Theme, accesskit};
use egui_kittest::{Harness, kittest::NodeT, kittest::Queryable};
use run::Run;
use sim::trace::timeline_data::TimelineData;

fn playback(ms: u64) -> Playback {
    let mut playback = Playback::new(Run::new(catalog::LABS[0]));
    playback.jump_to(RunPosition::end_of(Time::millis(ms)));
    playback
}

fn viewport<'a>(story: &'a TimelineData, moment: u64, until: u64) -> SharedPlotContext<'a> {
    let window = timeline::axis::VisibleRange { from: 0.0, span: 8.0 };
    let spacing = timeline::axis::AxisSpacing::ByTime;
    let time_axis = TimeAxis { across: Rangef::new(63.0, 685.0), window, spacing, arrows: &story.arrows };
    SharedPlotContext {
        time_axis,
        playhead_time: Time::millis(moment),
        data_end_seconds: Time::millis(until).seconds(),
        palette: Palette::for_theme(true),
    }
}

#[test]
fn a_plot_as_text() {
    let mut playback = playback(6_000);
    playback.issue_command(sim::command::parse_command("crash @leader").unwrap()).unwrap();
    playback.jump_to(RunPosition::end_of(Time::millis(7_500)));
    let wanted = plot::default_plots(playback.lab());
    let mut plots = PlotDataCache::default();
    plots.update_incrementally(&playback, &wanted, 0);
    let rect = Rect::from_min_size(pos2(0.0, 30.0), vec2(703.0, 92.0));
    let told = |moment, until| {
        let viewport = viewport(playback.timeline(), moment, until);
        viewport.lay_out_plot(rect, &plots.lines(&wanted[0])).to_string()
    };
    let all = told(6_000, 7_500);
    assert!(all.starts_with("axis 0 to 1"), "{all}");
    assert!(all.contains("succeeded 3: 62 points, 16 later\n"), "{all}");
    let held = told(6_000, 6_000);
    assert!(held.contains("succeeded 3: 62 points, 0 later\n"), "nothing later is drawn: {held}");
    assert!(told(7_500, 7_500).contains(", 0 later"));
}

#[test]
fn the_y_axis_does_not_reveal_a_hidden_future() {
    let mut playback = playback(20_000);
    playback.jump_to(RunPosition::end_of(Time::millis(1_000)));
    let plot = [Plot::for_fact_field("committed", 0)];
    let mut plots = PlotDataCache::default();
    plots.update_incrementally(&playback, &plot, 0);
    let rect = Rect::from_min_size(pos2(0.0, 30.0), vec2(703.0, 92.0));
    let axis = |until| {
        let placed = viewport(playback.timeline(), 1_000, until).lay_out_plot(rect, &plots.lines(&plot[0]));
        placed.y_scale.to
    };
    assert!(axis(20_000) > 50.0 && axis(1_000) < 10.0, "{} {}", axis(20_000), axis(1_000));
}

struct Window {
    curves: TimeSeriesPanel,
    time: Timeline,
    playback: Playback,
    chosen: Vec<String>,
    actions: Vec<Action>,
    theme_applied: bool,
}

impl Window {
    fn new(ms: u64, chosen: &[&str]) -> Self {
        Self {
            curves: TimeSeriesPanel::default(),
            time: Timeline::default(),
            playback: playback(ms),
            chosen: chosen.iter().map(|id| (*id).to_owned()).collect(),
            actions: vec![],
            theme_applied: false,
        }
    }

    fn ui(&mut self, ui: &mut Ui) {
        if !self.theme_applied {
            theme::install_theme(ui.ctx());
            self.theme_applied = true;
            ui.ctx().request_repaint();
            return;
        }
        let Self { curves, time, playback, chosen, actions, .. } = self;
        let none = actions::Selection::None;
        let time_shown = timeline::TimelineInputs::new(
            playback.timeline(),
            playback.shown_moment(),
            playback.run().end,
            &none,
        );
        let shown = TimeSeriesInputs {
            playback,
            chosen,
            tabs: &["Logs", CHARTS_TAB_ID],
            time: time_shown,
            seconds_in_sight: false,
        };
        actions.extend(curves.show(ui, time, shown));
    }
}

fn window(state: Window, size: [f32; 2]) -> Harness<'static, Window> {
    let mut harness = Harness::builder()
        .with_size(vec2(size[0], size[1]))
        .with_max_steps(32)
        .build_ui_state(|ui, window: &mut Window| window.ui(ui), state);
    harness.run();
    harness
}

/// The title of one of the first lab's charts.
fn title_of(id: &str) -> String {
    let playback = playback(5_000);
    plot::find_plot_by_id(playback.lab(), playback.trace(), id).unwrap().title
}

const DEFAULT_PLOTS: [&str; 2] = ["operations", "latency"];

#[test]
fn clicks_and_arrow_keys_seek() {
    let mut h = window(Window::new(5_000, &DEFAULT_PLOTS), [703.0, 240.0]);
    let rect = h.get_by_label("Operations per second").rect();
    let at = pos2(rect.left() + rect.width() * 0.5, rect.center().y);
    h.hover_at(at);
    h.drag_at(at);
    h.drop_at(at);
    h.run();
    let Some(Action::Seek(to)) = h.state().actions.last().cloned() else { panic!("{:?}", h.state().actions) };
    assert!((2.0..5.0).contains(&to.at.seconds()), "{to}");
    h.get_by_role_and_label(accesskit::Role::Slider, "Charts, current time").focus();
    h.run();
    h.key_press(Key::ArrowLeft);
    h.run();
    let Some(Action::Seek(to)) = h.state().actions.last().cloned() else { panic!("a seek") };
    assert!((4.8..5.0).contains(&to.at.seconds()), "{to}");
}

#[test]
fn plots_are_described_chosen_and_scrolled() {
    let chosen = ["operations", "latency", "fact committed 0", "measure leaderless", "fact never 0"];
    let mut h = window(Window::new(5_000, &chosen), [703.0, 200.0]);
    let described = |h: &Harness<'_, Window>, title: &str| {
        h.get_by_label(title).accesskit_node().description().unwrap_or_default()
    };
    let told = described(&h, "Operations per second");
    assert!(told.contains(": currently ") && told.contains(" per second, ranging from 0 to "), "{told}");
    let title = title_of("fact committed 0");
    assert!(h.query_by_label(&title).is_none(), "it is further down");
    h.get_by_role_and_label(accesskit::Role::Link, "Choose …").click();
    h.run();
    h.get_by_role_and_label(accesskit::Role::CheckBox, "Latency").click();
    h.run();
    assert_eq!(h.state().actions.last(), Some(&Action::TogglePlot("latency".to_owned())));
    h.key_press(Key::Escape);
    h.run();
    h.get_by_role_and_label(accesskit::Role::Link, "Sweep …").click();
    h.run();
    assert_eq!(h.state().actions.last(), Some(&Action::Open(Overlay::Figures)));
}

#[test]
fn repainting_stops_once_measures_are_computed() {
    let mut h = window(Window::new(9_000, &["measure availability"]), [703.0, 200.0]);
    // `run` fails if anything keeps requesting a repaint.
    h.run();
    let told =
        h.get_by_label(&title_of("measure availability")).accesskit_node().description().unwrap_or_default();
    assert!(told.contains(" %, ranging from "), "{told}");
}

#[test]
fn pictures() {
    for (name, theme, size, chosen) in [
        ("curves-desk", Theme::Dark, [703.0, 220.0], &DEFAULT_PLOTS[..]),
        ("curves-phone", Theme::Light, [358.0, 236.0], &DEFAULT_PLOTS[..]),
    ] {
        let mut state = Window::new(7_000, chosen);
        state.playback.issue_command(sim::command::parse_command("crash @leader").unwrap()).unwrap();
        state.playback.jump_to(RunPosition::end_of(Time::millis(12_000)));
        state.playback.jump_to(RunPosition::end_of(Time::millis(9_000)));
        let shot = ScreenshotOptions { size: vec2(size[0], size[1]), theme, scale: 1.0, frames: 30 };
        let painted = take_screenshot(shot, |ui| {
            theme::canvas_background_frame(ui).show(ui, |ui| state.ui(ui));
        });
        let palette = Palette::for_theme(theme == Theme::Dark);
        assert!(
            painted.pixels().contains(&palette.accent) && painted.pixels().contains(&palette.text),
            "{name}"
        );
        assert_matches_snapshot(name, &painted);
    }
}

#[test]
fn a_ratio_that_starts_without_a_denominator_has_an_axis() {
    let playback = playback(5_000);
    let plot = [plot::find_plot_by_id(playback.lab(), playback.trace(), "measure messages").unwrap()];
    let mut plots = PlotDataCache::default();
    while plots.update_incrementally(&playback, &plot, 100_000) {}
    let series = plots.lines(&plot[0])[0].series;
    assert!(series.points()[0].1.is_nan() && series.value_range(0.0, 5.0).unwrap().1.is_finite());
}

#[test]
fn a_count_is_exact_between_its_samples() {
    let mut state = Window::new(5_000, &["measure elections"]);
    let election = state.playback.trace().facts.iter().find(|it| it.name == "leader").unwrap().event;
    let [before, after] =
        [election.0 - 1, election.0].map(|it| state.playback.position_after_event(sim::EventId(it)).unwrap());
    state.playback.jump_to(before);
    let mut h = window(state, [703.0, 240.0]);
    let shown = |h: &Harness<'_, Window>| {
        format!("{:?}", h.get_by_label(&title_of("measure elections")).accesskit_node().data())
    };
    assert!(shown(&h).contains("currently 0"), "{}", shown(&h));
    h.state_mut().playback.jump_to(after);
    h.run();
    assert!(shown(&h).contains("currently 1"), "{}", shown(&h));
}
