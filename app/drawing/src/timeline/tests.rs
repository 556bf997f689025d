//! Tests of the timeline: image snapshots, and pointer, touch and keyboard interaction.

use actions::{Action, Selection};
use eframe::egui::{ColorImage, Key, Theme, Ui, pos2, vec2};
use egui_kittest::{Harness, kittest::Queryable};
use sim::{OperationId, RunPosition, Time, TimelineData};

use super::{AxisSpacing, Timeline, TimelineAreas, TimelineInputs};
use crate::canvas::overlap::PaintedElementKind;
use crate::canvas::sample;
use crate::raster::{ScreenshotOptions, kittest::assert_matches_snapshot, take_screenshot};
use crate::theme;

struct Desk {
    timeline: Timeline,
    story: TimelineData,
    moment: RunPosition,
    whole: Time,
    selection: Selection,
    actions: Vec<Action>,
    theme_applied: bool,
}

impl Desk {
    fn ui(&mut self, ui: &mut Ui) {
        if !self.theme_applied {
            theme::install_theme(ui.ctx());
            self.theme_applied = true;
            ui.ctx().request_repaint();
            return;
        }
        let shown = TimelineInputs::new(&self.story, self.moment, self.whole, &self.selection);
        for action in self.timeline.show(ui, shown) {
            match &action {
                Action::Seek(moment) => self.moment = *moment,
                Action::Select(selection) => self.selection = selection.clone(),
                _ => {}
            }
            self.actions.push(action);
        }
    }
}

fn desk() -> Harness<'static, Desk> {
    let desk = Desk {
        timeline: Timeline::default(),
        story: sample::desk_story(),
        moment: RunPosition::at(Time::millis(2690)),
        whole: Time::millis(4000),
        selection: Selection::None,
        actions: vec![],
        theme_applied: false,
    };
    let mut harness = Harness::builder()
        .with_size(vec2(720.0, 300.0))
        .build_ui_state(|ui, desk: &mut Desk| desk.ui(ui), desk);
    harness.run();
    harness
}

fn regions(harness: &Harness<'_, Desk>) -> TimelineAreas {
    TimelineAreas::new(harness.get_by_label("Timeline, current time").rect(), None)
}

#[test]
fn a_click_seeks_and_a_drag_scrubs() {
    let mut h = desk();
    let lanes = regions(&h).lanes_area;
    let quiet = pos2(lanes.left() + lanes.width() * 0.72, lanes.top() + 4.0);
    h.hover_at(quiet);
    h.drag_at(quiet);
    h.drop_at(quiet);
    h.run();
    let seconds = h.state().moment.at.seconds();
    assert!((seconds - 2.88).abs() < 0.02, "{seconds}");
    h.drag_at(quiet);
    h.hover_at(quiet - vec2(40.0, 0.0));
    h.run_steps(2);
    h.hover_at(pos2(lanes.left() + lanes.width() / 4.0, quiet.y));
    h.run_steps(2);
    h.drop_at(pos2(lanes.left() + lanes.width() / 4.0, quiet.y));
    h.run();
    assert!((h.state().moment.at.seconds() - 1.0).abs() < 0.02, "{}", h.state().moment);
}

#[test]
fn a_swipe_scrolls_overflowing_lanes() {
    let mut h = desk();
    h.set_size(vec2(390.0, 150.0));
    theme::set_touch_mode(&h.ctx, true);
    h.run();
    let (lanes, before) = (regions(&h).lanes_area, h.state().moment);
    // Start above the scrubber, whose touch target is as tall as a finger.
    let from = lanes.center() + vec2(0.0, 10.0);
    h.hover_at(from);
    h.drag_at(from);
    h.run_steps(2);
    for step in 1..=4 {
        h.hover_at(from - vec2(0.0, 9.0 * step as f32));
        h.run_steps(2);
    }
    h.drop_at(from - vec2(0.0, 36.0));
    h.run();
    let scrolled = h.state().timeline.lane_scroll_offset;
    assert!(scrolled > 20.0 && h.state().moment == before, "{scrolled}, {}", h.state().moment);
    // A horizontal drag moves the playhead.
    h.hover_at(from);
    h.drag_at(from);
    h.run_steps(2);
    h.hover_at(from - vec2(60.0, 0.0));
    h.run_steps(2);
    h.drop_at(from - vec2(60.0, 0.0));
    h.run();
    assert!(h.state().timeline.lane_scroll_offset == scrolled && h.state().moment != before);
}

#[test]
fn the_scrubber_goes_over_the_whole_run() {
    let mut h = desk();
    h.state_mut().whole = Time::millis(40_000);
    h.run();
    let rail = regions(&h).scrubber_track;
    h.hover_at(rail.center());
    h.drag_at(rail.center());
    h.drop_at(rail.center());
    h.run();
    assert!((h.state().moment.at.seconds() - 20.0).abs() < 0.2, "{}", h.state().moment);
    h.get_by_label("Position in the whole run").focus();
    h.run();
    h.key_press(Key::ArrowLeft);
    h.run();
    assert!((h.state().moment.at.seconds() - 19.6).abs() < 0.2, "{}", h.state().moment);
}

#[test]
fn operations_flags_and_messages_are_selected() {
    let mut h = desk();
    h.get_by_label("Operation by c2: write milk").click();
    h.run();
    assert_eq!(h.state().selection, Selection::Operation(OperationId(1)));
    h.get_by_label("partition n1 | n2 n3 n4 n5 at 1.600 s").click();
    h.run();
    let shown = h.state().actions.iter().any(|action| matches!(action, Action::ShowEvent(_)));
    assert!(shown, "{:?}", h.state().actions);
    let lanes = regions(&h).lanes_area;
    let rows = super::LaneLayout::new(&h.state().story, lanes.height());
    let story = &h.state().story;
    let arrow = story.arrows.iter().find(|arrow| arrow.kind == 2 && arrow.to == sample::n(5)).unwrap();
    let x = |time: Time| lanes.left() + lanes.width() * (time.seconds() / 4.0) as f32;
    let y = |actor| lanes.top() + rows.lane_y(actor).unwrap();
    let at = pos2(x(arrow.sent), y(arrow.from)).lerp(pos2(x(arrow.ended), y(arrow.to)), 0.93);
    h.hover_at(at);
    h.drag_at(at);
    h.drop_at(at);
    h.run();
    assert!(matches!(h.state().selection, Selection::Message(_)), "{:?}", h.state().actions);
}

#[test]
fn keys_move_the_moment() {
    let mut h = desk();
    h.get_by_label("Timeline, current time").focus();
    h.run();
    h.key_press(Key::ArrowLeft);
    h.run();
    assert_eq!(h.state().moment.at, Time::millis(2650));
    h.key_press(Key::Home);
    h.run();
    assert_eq!(h.state().moment.at, Time::ZERO);
}

#[test]
fn spacing_is_chosen_from_the_menu() {
    let mut h = desk();
    h.get_by_label("Timeline, current time").click_secondary();
    h.run();
    h.get_by_label("Space events evenly").click();
    h.run();
    assert_eq!(h.state().timeline.axis_spacing(), AxisSpacing::ByMessageCount);
    assert!(h.query_by_label("Space events evenly").is_none());
}

fn painted(
    size: [f32; 2],
    theme: Theme,
    story: &TimelineData,
    adjust: impl Fn(&mut TimelineInputs<'_>, &mut Timeline),
) -> ColorImage {
    let mut timeline = Timeline::default();
    let selection = Selection::None;
    let shot = ScreenshotOptions { size: vec2(size[0], size[1]), theme, ..ScreenshotOptions::default() };
    take_screenshot(shot, |ui| {
        theme::canvas_background_frame(ui).show(ui, |ui| {
            let mut shown = TimelineInputs::new(
                story,
                RunPosition::end_of(Time::millis(2690)),
                Time::millis(4000),
                &selection,
            );
            adjust(&mut shown, &mut timeline);
            timeline.show(ui, shown);
        });
    })
}

/// An oversized label causes no panic and is still shown.
#[test]
fn a_label_may_be_wider_than_the_timeline() {
    let (_, mut story) = sample::desk();
    for operation in &mut story.operations {
        operation.label = "a transfer of everything to everybody who has ever had an account here".into();
    }
    for width in [60.0, 200.0, 390.0] {
        let seen = std::cell::Cell::new(false);
        painted([width, 300.0], Theme::Dark, &story, |_, timeline| {
            seen.set(
                timeline
                    .painted_elements()
                    .iter()
                    .any(|thing| thing.what == PaintedElementKind::OperationLabel),
            );
        });
        assert!(seen.get() || width < 100.0, "{width}");
    }
}

#[test]
fn pictures() {
    let palette = theme::Palette::for_theme(true);
    let (_, story) = sample::desk();
    let desk = painted([703.0, 268.0], Theme::Dark, &story, |_, _| {});
    for colour in [palette.leader, palette.candidate, palette.accent, palette.follower] {
        assert!(desk.pixels().contains(&colour), "{colour:?}");
    }
    assert!(!desk.pixels().contains(&palette.broken));
    assert_matches_snapshot("time-desk", &desk);
    assert_matches_snapshot("time-phone", &painted([390.0, 214.0], Theme::Light, &story, |_, _| {}));
    let broken = painted([703.0, 268.0], Theme::Dark, &story, |shown, _| {
        shown.proof = &[OperationId(1), OperationId(2)];
        shown.broken_at = Some(Time::millis(2600));
    });
    assert!(broken.pixels().contains(&palette.broken), "a proof is red");
    assert_matches_snapshot("time-broken", &broken);
    let hidden = painted([703.0, 268.0], Theme::Dark, &story, |shown, _| {
        (shown.moment, shown.future) = (RunPosition::end_of(Time::millis(2050)), false);
        (shown.proof, shown.broken_at) = (&[OperationId(2)], Some(Time::millis(2600)));
    });
    assert!(
        !hidden.pixels().contains(&palette.broken),
        "nothing tells what will come while a prediction is open"
    );
    let many = sample::busy(7, 100_000, Time::millis(10_000));
    let dense = painted([703.0, 268.0], Theme::Dark, &many, |shown, timeline| {
        (shown.whole, shown.moment) = (Time::millis(10_000), RunPosition::end_of(Time::millis(9_000)));
        timeline.zoom_to_whole_run(shown);
    });
    assert_matches_snapshot("time-dense", &dense);
}
