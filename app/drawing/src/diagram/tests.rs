//! Tests of the message diagram's layout, and of using it with the pointer and the keyboard.

use actions::{Action, Selection};
use eframe::egui::{Key, Pos2, Rect, Vec2, vec2};
use egui_kittest::Harness;
use egui_kittest::kittest::Queryable;
use run::pictures::diagram::{DiagramSpec, MessageDiagram};
use run::pictures::scene::{Mark, Target};
use run::{Playback, Run};
use sim::command::chaos::ChaosLevel;
use sim::command::{parse_command, parse_timed_command};
use sim::{ActorId, Time};

use super::DiagramView;
use super::forecast::Ghosts;
use super::geometry::Flow;
use super::labels::Style;
use super::layout::Layout;
use crate::theme;

const DESK: Vec2 = vec2(840.0, 420.0);
const PHONE: Vec2 = vec2(380.0, 290.0);

/// Roughly what the fonts would measure.
fn measure(text: &str, _: Style, wrap_width: f32) -> Vec2 {
    let widths = text.lines().map(|line| line.chars().count() as f32 * 7.5);
    widths.fold(Vec2::ZERO, |size, width| {
        vec2(size.x.max(width.min(wrap_width)), size.y + 16.0 * (width / wrap_width).ceil())
    })
}

fn lay_out(diagram: &MessageDiagram, marks: &[Mark], room: Vec2, spacing: Option<f32>) -> Layout {
    Layout::new(diagram, marks, Flow::for_width(room.x), room, spacing, 1.0, &measure)
}

/// c1 writes under a lock, and its write is held in the network.
fn held_write() -> Playback {
    let mut run = Run::new(catalog::lab("lock").unwrap());
    for assignment in ["load=off", "latency_min=20ms", "latency_max=20ms"] {
        run.parameters.assign(assignment).unwrap();
    }
    let commands = ["50ms put c1 tue=Raj", "140ms hold c1->n1", "150ms put c2 wed=Tom"];
    run.commands = commands.map(|text| parse_timed_command(text).unwrap()).to_vec();
    Playback::new(run)
}

fn lock_lanes() -> DiagramSpec {
    let actors = ["n2", "c1", "c2", "n1"].map(|actor| actor.parse().unwrap()).to_vec();
    DiagramSpec { actors, ..DiagramSpec::default() }
}

#[test]
fn no_label_overlaps_or_is_clipped_and_every_mark_has_a_badge_in_any_lab() {
    for lab in testkit::every_nth_unless_deep(catalog::labs().iter(), 3) {
        let mut run = Run::new(*lab);
        run.chaos = ChaosLevel::High;
        let mut playback = Playback::new(run);
        playback.set_max_events(3_000);
        playback.advance_to(Time::millis(2_500));
        let diagram = MessageDiagram::of(&playback, &DiagramSpec::default(), &[]);
        let mark = |(index, point): (usize, &run::pictures::diagram::Point)| Mark {
            index,
            phrase: String::new(),
            label: Some("a marked event".to_owned()),
            target: Target { events: vec![point.event], ..Target::default() },
            moment: None,
            description: String::new(),
        };
        let marks: Vec<Mark> = diagram.points.iter().step_by(7).take(4).enumerate().map(mark).collect();

        for room in [DESK, PHONE] {
            let layout = lay_out(&diagram, &marks, room, None);
            let id = lab.about().id;
            let bounds = Rect::from_min_size(Pos2::ZERO, layout.geometry.size);
            assert_eq!(layout.geometry.flow.across(bounds.size()), layout.geometry.flow.across(room), "{id}");
            for (index, label) in layout.labels.iter().enumerate() {
                assert!(bounds.contains_rect(label.rect), "{id}: {label:?}");
                if let Some(mark) = label.badge.filter(|_| label.leader.is_none())
                    && let Some((_, outline)) = layout.outlines.iter().find(|(owner, _)| *owner == mark)
                {
                    assert!(outline.expand(8.0).intersects(label.badge_rect()), "{id}: {label:?} is adrift");
                }
                assert!(
                    !layout.labels[..index].iter().any(|other| other.rect.intersects(label.rect)),
                    "{id}: {label:?}"
                );
            }
            assert!(
                (0..marks.len()).all(|mark| layout.labels.iter().any(|label| label.badge == Some(mark))),
                "{id}"
            );
        }
    }
}

#[test]
fn a_growing_diagram_is_seldom_respaced() {
    let mut playback = held_write();
    let mut previous: Vec<f32> = Vec::new();
    let mut spacing = None;
    let mut growths = 0;
    let mut moves = 0;
    for millis in (0..2_400).step_by(10) {
        playback.advance_to(Time::millis(millis));
        let spec = DiagramSpec { folded_kinds: vec!["lock".into()], ..lock_lanes() };
        let geometry = lay_out(&MessageDiagram::of(&playback, &spec, &[]), &[], DESK, spacing).geometry;
        let columns = geometry.columns;
        spacing = Some(geometry.spacing);
        growths += usize::from(columns.len() > previous.len());
        moves += usize::from(columns.iter().zip(&previous).any(|(now, before)| now != before));
        previous = columns;
    }
    assert!(moves * 3 <= growths, "{moves} moves while it grew {growths} times");
}

#[test]
fn text_is_enlarged_only_with_room_and_never_while_the_diagram_grows() {
    let mut playback = held_write();
    playback.advance_to(Time::millis(100));
    let diagram = MessageDiagram::of(&playback, &lock_lanes(), &[]);
    let scale = |room: Vec2, previous: Option<f32>| {
        let with_scale =
            |scale| Layout::new(&diagram, &[], Flow::for_width(room.x), room, None, scale, &measure);
        Layout::with_largest_text(room, diagram.lanes.len(), previous, with_scale).geometry.text_scale
    };

    let wide = vec2(1400.0, 800.0);
    assert!(scale(wide, None) > 1.0);
    assert_eq!(scale(wide, Some(1.0)), 1.0);
    assert_eq!(scale(PHONE, None), 1.0);
}

#[test]
fn waiting_messages_have_their_own_tracks_and_a_preview_stays_in_its_strip() {
    let mut run = Run::new(catalog::lab("raft").unwrap());
    run.parameters.assign("nodes=3").unwrap();
    run.parameters.assign("prevote=off").unwrap();
    let mut playback = Playback::new(run);
    playback.advance_to(Time::millis(1));
    for command in ["moves on", "fire n1 election", "fire n3 election", "deliver n1->n2", "deliver n3->n2"] {
        playback.issue_command(parse_command(command).unwrap()).unwrap();
        while playback.advance_seek_and_checks(u64::MAX) != run::PlaybackProgress::Done {}
    }
    let spec = DiagramSpec { actors: [1, 2, 3].map(ActorId::node).to_vec(), ..DiagramSpec::default() };
    let diagram = MessageDiagram::of(&playback, &spec, &[]);
    let preview = playback.preview_move(&parse_command("deliver n2->n1").unwrap()).unwrap();
    let forecast = diagram.forecast(&preview, &spec);

    for room in [DESK, PHONE] {
        let Layout { geometry, labels, .. } = lay_out(&diagram, &[], room, None);
        let strip = geometry.strip.unwrap();
        let waiting = diagram.arrows.iter().zip(&geometry.arrows).filter(|(arrow, _)| arrow.is_waiting);
        let ends = Vec::from_iter(waiting.map(|(_, path)| *path.last().unwrap()));
        assert_eq!(ends.len(), 4);
        for (index, end) in ends.iter().enumerate() {
            assert!(ends[..index].iter().all(|other| other.distance(*end) > 12.0), "{ends:?}");
        }
        assert_eq!(labels.iter().filter(|label| label.text.contains("for n")).count(), ends.len());
        assert!(labels.iter().all(|label| !strip.intersects(label.rect)));

        let ghosts = Ghosts::new(&forecast, &diagram, &geometry, strip, &measure);
        assert_eq!(ghosts.lines.len(), 3);
        assert!(ghosts.lines.iter().all(|(line, _)| strip.contains(line[1])));
        assert!(ghosts.texts.len() >= 4 && ghosts.texts.iter().all(|(rect, _)| strip.contains_rect(*rect)));
    }
}

struct Stage {
    view: DiagramView,
    playback: Playback,
    selection: Selection,
}

fn stage() -> Harness<'static, Stage> {
    let mut playback = held_write();
    playback.advance_to(Time::millis(450));
    let stage = Stage { view: DiagramView::default(), playback, selection: Selection::None };
    let mut has_theme = false;
    let mut harness = Harness::builder().with_size(DESK).build_ui_state(
        move |ui, stage: &mut Stage| {
            if !std::mem::replace(&mut has_theme, true) {
                return theme::install_theme(ui.ctx());
            }
            let rect = ui.max_rect();
            for action in stage.view.show(ui, rect, &stage.playback, &lock_lanes(), &[], &stage.selection) {
                if let Action::Select(selection) = action {
                    stage.selection = selection;
                }
            }
        },
        stage,
    );
    harness.run_steps(3);
    harness
}

fn click(harness: &mut Harness<'_, Stage>, position: Pos2) {
    let position = position + harness.get_by_label("Message diagram").rect().min.to_vec2();
    harness.hover_at(position);
    harness.step();
    harness.drag_at(position);
    harness.step();
    harness.drop_at(position);
    harness.run_steps(2);
}

#[test]
fn clicks_select_actors_and_messages_and_shade_events() {
    let mut harness = stage();
    harness.get_by_label("Lane of c1").click();
    harness.run_steps(2);
    assert_eq!(harness.state().selection, Selection::Actor(ActorId::client(1)));

    let view = &harness.state().view;
    let diagram = view.live.diagram().clone();
    let geometry = view.layout.geometry.clone();
    let held = diagram.arrows.iter().position(|arrow| arrow.was_held).unwrap();
    click(&mut harness, *geometry.arrows[held].last().unwrap());
    assert_eq!(harness.state().selection, Selection::Message(diagram.arrows[held].message));

    click(&mut harness, geometry.points[0]);
    assert_eq!(harness.state().view.shaded, Some(diagram.points[0].event));
    click(&mut harness, geometry.points[0]);
    assert_eq!(harness.state().view.shaded, None);
}

#[test]
fn the_keyboard_reaches_events_actors_and_messages_in_flight() {
    let mut harness = stage();
    harness.get_by_label("Message diagram").focus();
    harness.run_steps(2);
    let mut press = |key| {
        harness.key_press(key);
        harness.run_steps(2);
        (harness.state().view.shaded, harness.state().selection.clone())
    };
    let first = press(Key::ArrowRight).0;
    let second = press(Key::ArrowRight).0;
    assert!(first.is_some() && first < second);
    assert_eq!(press(Key::ArrowDown).1, Selection::Actor(ActorId::node(2)));
    assert!(matches!(press(Key::Enter).1, Selection::Message(_)));
}

#[test]
fn show_all_reveals_what_was_folded_or_hidden() {
    let mut harness = stage();
    harness.state_mut().playback.advance_to(Time::millis(1_900));
    harness.run_steps(2);
    let missing = |harness: &Harness<'_, Stage>| {
        let tally = &harness.state().view.live.diagram().tally;
        tally.total - tally.drawn
    };
    assert!(missing(&harness) > 0);
    harness.get_by_label("Show all").click();
    harness.run_steps(3);
    assert_eq!(missing(&harness), 0);
}
