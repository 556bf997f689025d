//! Tests of the canvas: its geometry as text, image snapshots, and pointer and keyboard interaction.

use actions::{Action, Selection};
use eframe::egui::{ColorImage, Key, Modifiers, Pos2, Theme, Ui, accesskit, pos2, vec2};
use egui_kittest::{Harness, kittest::Queryable};
use sim::command::{ActorSelector, Command};
use sim::lab::roster::{ActorIcon, Roster, node_ids};
use sim::{ClusterView, Time, TimelineData};

use super::network_geometry::{
    DeliveryState, FirstMessageTimeByLink, LinkFault, NetworkGeometry, NetworkGeometryInputs,
    PartitionBoundary,
};
use super::overlap::{ElementOutline, PaintedElementKind};
use super::sample::{self, c, n};
use super::{ActorLayout, Canvas, CanvasInputs, partition};
use crate::raster::{ScreenshotOptions, kittest::assert_matches_snapshot, take_screenshot};
use crate::theme;

fn describe(view: &ClusterView, story: &TimelineData, selection: &Selection) -> String {
    let actors: Vec<_> = view.actors.iter().map(|actor| actor.id).collect();
    let arrangement = ActorLayout::new(&actors, vec2(703.0, 348.0), 40.0);
    let cuts = view.broken.iter().filter(|broken| super::network_geometry::is_partition(broken));
    let frontiers: Vec<PartitionBoundary> = cuts
        .map(|broken| PartitionBoundary::new(&arrangement, view, &broken.sides, broken.one_way))
        .collect();
    let talked = FirstMessageTimeByLink::default();
    let scene = NetworkGeometryInputs {
        under: &[],
        arrangement: &arrangement,
        view,
        timeline: story,
        selection,
        frontiers: &frontiers,
        talked: &talked.since,
    };
    NetworkGeometryDump(&scene, &NetworkGeometry::new(&scene)).to_string()
}

#[test]
fn columns_link_only_actors_that_communicate() {
    let (mut view, story) = sample::services();
    let actors: Vec<_> = view.actors.iter().map(|actor| actor.id).collect();
    let arrangement = ActorLayout::in_columns(&actors, &sample::service_columns(), vec2(703.0, 348.0), 40.0);
    let mut talked = FirstMessageTimeByLink::default();
    talked.scan_new_messages(&story);
    let describe = |view: &ClusterView, talked: &FirstMessageTimeByLink| {
        let scene = NetworkGeometryInputs {
            under: &[],
            arrangement: &arrangement,
            view,
            timeline: &story,
            selection: &Selection::None,
            frontiers: &[],
            talked: &talked.since,
        };
        NetworkGeometryDump(&scene, &NetworkGeometry::new(&scene)).to_string()
    };
    let text = describe(&view, &talked);
    assert!(text.contains("link n1-c1\n") && text.contains("link n1-n2\n"), "{text}");
    assert!(!text.contains("link n2-n3") && !text.contains("link n5-c1"), "{text}");
    let around = text.lines().find(|line| line.starts_with("link n1-n6")).unwrap();
    assert!(around.contains("bowed"), "it goes around n3, which stands between: {text}");
    assert_eq!(describe(&view, &talked), text);
    // Before any message is sent, adjacent columns are linked.
    view.moment = sim::RunPosition::START;
    view.in_flight.clear();
    let text = describe(&view, &talked);
    assert!(text.contains("link n1-n4\n") && !text.contains("link n1-n6"), "{text}");
}

#[test]
fn a_line_across_columns_cuts_what_it_crosses() {
    let mut h = window(sample::services());
    h.state_mut().columns = sample::service_columns();
    h.run();
    let (gateway, service) = (middle(&h, "Node n1, 12 open"), middle(&h, "Node n2, cart"));
    let at = gateway.lerp(service, 0.5);
    h.hover_at(at - vec2(14.0, 14.0));
    h.drag_at(at - vec2(14.0, 14.0));
    h.hover_at(at);
    h.run_steps(2);
    h.hover_at(at + vec2(10.0, 10.0));
    h.run_steps(2);
    h.drop_at(at + vec2(10.0, 10.0));
    h.run();
    let done: Vec<String> =
        h.state().issued_commands().iter().map(|command| partition::format_partition(command)).collect();
    assert_eq!(done, ["n1 | n2"], "what was not crossed stays");
}

#[test]
fn the_desk_as_text() {
    let (view, story) = sample::desk();
    let text = describe(&view, &story, &Selection::Actor(n(5)));
    assert!(text.contains("link n1-n2 cut\n") && text.contains("link n2-n3\n"), "{text}");
    assert!(text.contains("link n1-n5 cut selected\n"), "{text}");
    assert!(text.contains("append n3→n4 #1 75 % Leader\n"), "{text}");
    assert!(text.contains("ok n2→n3 #1 41 % Follower\n"), "{text}");
    assert!(text.contains("lost ") && text.contains(" LostToPartition "), "{text}");
}

#[test]
fn faults_as_text() {
    let (mut view, story) = sample::broken_desk();
    view.in_flight[2].will_be_lost = true;
    let text = describe(&view, &story, &Selection::None);
    assert!(text.contains("link n3-n5 partition n3→n5\n"), "{text}");
    assert!(text.contains("append n3→n4 #1 held Leader\n"), "{text}");
    assert!(text.contains("ok n2→n3 #1 waits behind 0 Follower\n"), "{text}");
}

#[test]
fn many_messages_become_dots_and_fans() {
    let (view, story) = sample::crowd(9, 200);
    let text = describe(&view, &story, &Selection::None);
    assert!(text.contains("fan of 4\n"));
    assert_eq!(text.matches(" Leader\n").count() + text.matches(" Follower\n").count(), 200);
}

#[test]
fn messages_never_leave_their_link() {
    let (mut view, story) = sample::desk();
    for flight in &mut view.in_flight {
        (flight.sent, flight.arrives) = (Time::MAX, Time::ZERO);
    }
    let text = describe(&view, &story, &Selection::None);
    assert_eq!(text.matches("50 %").count(), 3, "{text}");
}

struct Window {
    canvas: Canvas,
    view: ClusterView,
    story: TimelineData,
    selection: Selection,
    preview: Option<Command>,
    actions: Vec<Action>,
    columns: Vec<Vec<sim::ActorId>>,
    theme_applied: bool,
}

impl Window {
    fn new((view, story): (ClusterView, TimelineData)) -> Self {
        let (canvas, selection) = (Canvas::default(), Selection::None);
        Self {
            canvas,
            view,
            story,
            selection,
            preview: None,
            actions: vec![],
            columns: vec![],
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
        let extras = super::LabMenuEntries { lies: &["equivocate"], timers: &["election"] };
        let shown = CanvasInputs {
            extras,
            reserved: 40.0,
            preview: self.preview.as_ref(),
            columns: &self.columns,
            ..CanvasInputs::new(&self.view, &self.story, &self.selection)
        };
        for action in self.canvas.show(ui, shown) {
            match &action {
                Action::Select(selection) => self.selection = selection.clone(),
                Action::Toggle(actor) => self.selection = self.selection.with_actor_toggled(*actor),
                Action::Preview(preview) => self.preview = preview.clone(),
                _ => {}
            }
            self.actions.push(action);
        }
    }

    fn issued_commands(&self) -> Vec<&Command> {
        let done = self
            .actions
            .iter()
            .filter_map(|action| if let Action::Do(command) = action { Some(command) } else { None });
        done.collect()
    }
}

fn window(sample: (ClusterView, TimelineData)) -> Harness<'static, Window> {
    let mut harness = Harness::builder()
        .with_size(vec2(720.0, 420.0))
        .build_ui_state(|ui, window: &mut Window| window.ui(ui), Window::new(sample));
    harness.run();
    harness
}

fn middle(harness: &Harness<'_, Window>, name: &str) -> Pos2 {
    harness.get_by_label(name).rect().center()
}

const N1: &str = "Node n1, stale leader, term 1";
const N2: &str = "Node n2, follower, term 2";
const N3: &str = "Node n3, leader, term 2";

#[test]
fn a_click_selects() {
    let mut h = window(sample::desk());
    h.get_by_label(N3).click();
    h.run();
    assert_eq!(h.state().selection, Selection::Actor(n(3)));
    h.get_by_label("Message append n3→n4 #1").click();
    h.run();
    assert!(matches!(h.state().selection, Selection::Message(_)), "{:?}", h.state().selection);
    h.get_by_label("Client c1, write tea, about to").click_accesskit();
    h.run();
    assert_eq!(h.state().selection, Selection::Actor(c(1)));
}

#[test]
fn a_click_on_a_line_selects_the_link_and_beside_it_nothing() {
    let mut h = window(sample::desk());
    let at = middle(&h, N2).lerp(middle(&h, N3), 0.3);
    h.hover_at(at);
    h.drag_at(at);
    h.drop_at(at);
    h.run();
    assert_eq!(h.state().selection, Selection::Link(n(2), n(3)));
    let empty = pos2(20.0, 410.0);
    h.hover_at(empty);
    h.drag_at(empty);
    h.drop_at(empty);
    h.run();
    assert_eq!(h.state().selection, Selection::None);
}

#[test]
fn a_line_across_links_cuts() {
    let mut h = window(sample::crowd(3, 0));
    let (a, b, other) = {
        let at = |name: &str| middle(&h, name);
        (at("Node n1, leader, term 3"), at("Node n2, follower, term 3"), at("Node n3, follower, term 3"))
    };
    let (from, to) = (a.lerp(b, 0.5) - vec2(20.0, 60.0), a.lerp(other, 0.5) + vec2(-20.0, 60.0));
    h.hover_at(from);
    h.drag_at(from);
    h.hover_at(from.lerp(to, 0.5));
    h.run_steps(2);
    h.hover_at(to);
    h.run_steps(2);
    let previewed = h.state().preview.as_ref().map(partition::format_partition);
    assert_eq!(previewed.as_deref(), Some("n1 | n2 n3"), "shown while it is drawn");
    assert!(h.state().issued_commands().is_empty());
    h.drop_at(to);
    h.run();
    assert_eq!(
        h.state().issued_commands(),
        [&partition::partition_command(vec![vec![n(1)], vec![n(2), n(3)]])]
    );
    assert_eq!(h.state().preview, None);
}

/// Five nodes, of which only neighbours on the ring are connected.
fn ring_of_workers() -> Harness<'static, Window> {
    let cast = Roster::default().with_kind("worker", ActorIcon::Accelerator, &node_ids(1, 5));
    let cast = (1..=5).fold(cast, |cast, number| cast.with_connections(&[n(number)], &[n(number % 5 + 1)]));
    let mut h = window(sample::crowd(5, 0));
    h.state_mut().canvas.set_actor_descriptions(&cast);
    h.run();
    h
}

#[test]
fn only_the_links_of_the_cast_are_drawn_unless_another_is_selected() {
    let mut h = ring_of_workers();
    assert!(h.query_by_label("Link n1-n2").is_some() && h.query_by_label("Link n1-n3").is_none());
    h.state_mut().selection = Selection::Link(n(1), n(3));
    h.run();
    h.get_by_label("Link n1-n3");
}

#[test]
fn a_partition_also_cuts_the_links_that_are_not_drawn() {
    let mut h = ring_of_workers();
    let x = middle(&h, "Node n1, leader, term 3").lerp(middle(&h, "Node n2, follower, term 3"), 0.5).x;
    h.hover_at(pos2(x, 20.0));
    h.drag_at(pos2(x, 20.0));
    for y in [200.0, 405.0] {
        h.hover_at(pos2(x, y));
        h.run_steps(2);
    }
    h.drop_at(pos2(x, 405.0));
    h.run();
    let done: Vec<String> =
        h.state().issued_commands().iter().map(|command| partition::format_partition(command)).collect();
    assert_eq!(done[0].replace(" c1", "").replace(" c2", ""), "n1 | n2 n3 n4 n5");
}

#[test]
fn a_click_on_a_name_plate_selects_its_actor() {
    let mut h = ring_of_workers();
    let name =
        h.state().canvas.painted_elements().iter().find(|thing| thing.what == PaintedElementKind::Name(n(3)));
    let Some(ElementOutline::Box(name)) = name.map(|thing| thing.outline) else { panic!("n3 has no name") };
    assert!(!name.contains(middle(&h, "Node n3, follower, term 3")), "the disc holds the icon");
    h.hover_at(name.center());
    h.drag_at(name.center());
    h.drop_at(name.center());
    h.run();
    assert_eq!(h.state().selection, Selection::Actor(n(3)));
}

#[test]
fn escape_cancels_the_line() {
    let mut h = window(sample::crowd(3, 0));
    let at = middle(&h, "Node n1, leader, term 3");
    h.drag_at(at + vec2(60.0, -120.0));
    h.hover_at(at + vec2(60.0, 120.0));
    h.run_steps(2);
    h.key_press(Key::Escape);
    h.run_steps(2);
    h.drop_at(at + vec2(60.0, 120.0));
    h.run();
    assert!(h.state().issued_commands().is_empty(), "{:?}", h.state().issued_commands());
}

#[test]
fn two_actions_to_a_crash() {
    let mut h = window(sample::desk());
    h.get_by_label(N2).click_secondary();
    h.run();
    h.get_by_label("Crash").click();
    h.run();
    let crash = Command::Crash { who: ActorSelector::Actor(n(2)), keep: None, torn: false };
    assert_eq!(h.state().issued_commands(), [&crash]);
    assert!(h.query_by_label("Crash").is_none(), "the menu has closed");
}

#[test]
fn two_actions_to_lose_a_message() {
    let mut h = window(sample::desk());
    h.get_by_label("Message ok n2→n3 #1").click_secondary();
    h.run();
    h.get_by_label("Drop").click();
    h.run();
    assert!(
        matches!(h.state().issued_commands()[..], [Command::Drop(_)]),
        "{:?}",
        h.state().issued_commands()
    );
}

#[test]
fn dragging_between_nodes_opens_the_link_menu() {
    let mut h = window(sample::desk());
    let (from, to) = (middle(&h, N2), middle(&h, N3));
    h.drag_at(from);
    h.hover_at(from.lerp(to, 0.5));
    h.run_steps(2);
    h.hover_at(to);
    h.run_steps(2);
    h.drop_at(to);
    h.run();
    assert_eq!(h.state().selection, Selection::Link(n(2), n(3)));
    h.get_by_label("Block n2→n3 only").click();
    h.run();
    let one_way = Command::PartitionOneWay {
        from: vec![ActorSelector::Actor(n(2))],
        to: vec![ActorSelector::Actor(n(3))],
        span: None,
    };
    assert_eq!(h.state().issued_commands(), [&one_way]);
}

#[test]
fn x_isolates_the_selected_nodes() {
    let mut h = window(sample::desk());
    h.get_by_label(N2).click();
    h.run();
    h.get_by_label(N3).click_modifiers(Modifiers::COMMAND);
    h.run();
    assert_eq!(h.state().selection, Selection::Actors(vec![n(2), n(3)]));
    h.key_press(Key::X);
    h.run();
    assert_eq!(
        h.state().issued_commands(),
        [&partition::partition_command(vec![vec![n(2), n(3)], vec![n(1), n(4), n(5)]])]
    );
}

#[test]
fn a_fault_can_be_injected_by_keyboard_alone() {
    let mut h = window(sample::desk());
    h.get_by_label("Client c1, write tea, about to").focus();
    h.run();
    h.key_press(Key::ArrowRight);
    h.run();
    assert!(h.get_by_label(N1).is_focused());
    h.key_press(Key::Space);
    h.run();
    assert_eq!(h.state().selection, Selection::Actor(n(1)));
    h.key_press(Key::Menu);
    h.run();
    h.get_by_label("Disk: wipe").click_accesskit();
    h.run();
    assert!(
        matches!(h.state().issued_commands()[..], [Command::Disk { .. }]),
        "{:?}",
        h.state().issued_commands()
    );
}

#[test]
fn a_paused_canvas_does_not_repaint() {
    let mut h = window(sample::broken_desk());
    // `run` fails if anything keeps requesting a repaint.
    h.run();
    let before = h.state().canvas.label_cache.cache_miss_count();
    h.run_steps(3);
    assert_eq!(h.state().canvas.label_cache.cache_miss_count(), before, "no label is laid out twice");
}

#[test]
fn links_have_names() {
    let h = window(sample::desk());
    assert!(h.query_by_role_and_label(accesskit::Role::Button, "Link n2-n3").is_some());
    assert!(h.query_by_role_and_label(accesskit::Role::Button, "Link n1-n2, partitioned").is_some());
}

fn canvas_picture(
    size: [f32; 2],
    theme: Theme,
    (view, story): (ClusterView, TimelineData),
    columns: &[Vec<sim::ActorId>],
    adjust: impl Fn(&mut CanvasInputs<'_>),
) -> ColorImage {
    let mut canvas = Canvas::default();
    let selection = Selection::Actor(n(1));
    let shot = ScreenshotOptions { size: vec2(size[0], size[1]), theme, ..ScreenshotOptions::default() };
    take_screenshot(shot, |ui| {
        theme::canvas_background_frame(ui).show(ui, |ui| {
            let mut shown =
                CanvasInputs { reserved: 40.0, columns, ..CanvasInputs::new(&view, &story, &selection) };
            adjust(&mut shown);
            canvas.show(ui, shown);
        });
    })
}

#[test]
fn pictures() {
    let palette = theme::Palette::for_theme(true);
    let desk = canvas_picture([703.0, 348.0], Theme::Dark, sample::desk(), &[], |_| {});
    for colour in [palette.leader, palette.accent, palette.follower, palette.text] {
        assert!(desk.pixels().contains(&colour), "{colour:?} is on the desk");
    }
    assert!(
        !desk.pixels().contains(&palette.broken) && !desk.pixels().contains(&palette.holds),
        "verdicts alone are green and red"
    );
    assert_matches_snapshot("canvas-desk", &desk);
    let broken = canvas_picture([703.0, 348.0], Theme::Light, sample::broken_desk(), &[], |_| {});
    assert_matches_snapshot("canvas-broken", &broken);
    let columns = sample::service_columns();
    let services = canvas_picture([390.0, 294.0], Theme::Light, sample::services(), &columns, |shown| {
        shown.version_word = "";
        shown.selection = &Selection::None;
    });
    assert_matches_snapshot("canvas-services", &services);
    let first = canvas_picture([1280.0, 380.0], Theme::Dark, sample::first(), &[], |shown| {
        (shown.plain, shown.you, shown.reserved) = (true, Some(c(1)), 0.0);
        shown.selection = &Selection::None;
    });
    assert!(!first.pixels().contains(&palette.accent), "nothing is selected at first");
    assert_matches_snapshot("canvas-first", &first);
}

/// Renders the canvas, strip and timeline of a Raft run in which the leader is partitioned.
#[test]
fn a_real_run() {
    let text = "potholes 1\nlab raft 1\nset nodes=5\nset clients=2\nseed 7\nchaos none\nfor 30s\nat 1.5s partition @leader\nat 2.2s crash n5\n";
    let opened = run::Run::parse(text, catalog::LABS).unwrap();
    let mut playback = run::Playback::new(opened.run);
    for ms in [1460, 1700, 2690] {
        playback.jump_to(sim::RunPosition::end_of(Time::millis(ms)));
        let (mut canvas, mut timeline, mut strip) = (
            Canvas::default(),
            crate::timeline::Timeline::default(),
            crate::whiteboard::StateView::default(),
        );
        let selection = Selection::None;
        let (view, story) = (playback.view(), playback.timeline());
        let shot = ScreenshotOptions { size: vec2(703.0, 756.0), ..ScreenshotOptions::default() };
        let painted = take_screenshot(shot, |ui| {
            theme::canvas_background_frame(ui).show(ui, |ui| {
                ui.spacing_mut().item_spacing = vec2(0.0, 0.0);
                let part = |ui: &mut Ui, height: f32, paint: &mut dyn FnMut(&mut Ui)| {
                    ui.allocate_ui(vec2(703.0, height), |ui| paint(ui));
                };
                part(ui, 348.0, &mut |ui| {
                    canvas.show(
                        ui,
                        CanvasInputs { reserved: 40.0, ..CanvasInputs::new(view, story, &selection) },
                    );
                });
                let logs = view.state_panels.first().unwrap();
                part(ui, crate::whiteboard::StateView::preferred_height(logs), &mut |ui| {
                    strip.show(
                        ui,
                        crate::whiteboard::StateViewInputs {
                            state: logs,
                            playback: &playback,
                            tabs: &[],
                            lists_pictures: false,
                            selection: &selection,
                        },
                    );
                });
                part(ui, crate::timeline::preferred_height(story), &mut |ui| {
                    let whole = Time::millis(30_000);
                    let mut shown =
                        crate::timeline::TimelineInputs::new(story, view.moment, whole, &selection);
                    shown.in_flight = &view.in_flight;
                    timeline.show(ui, shown);
                });
            });
        });
        assert!(
            painted.pixels().contains(&theme::Palette::for_theme(true).leader),
            "somebody leads at {ms} ms"
        );
    }
}

/// Formats a [`NetworkGeometry`] as text for tests, with one line per link, message, broadcast and lost message.
struct NetworkGeometryDump<'a>(&'a NetworkGeometryInputs<'a>, &'a NetworkGeometry);

impl std::fmt::Display for NetworkGeometryDump<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let NetworkGeometryDump(scene, geometry) = self;
        for link in &geometry.links {
            let (a, b) = link.pair;
            write!(f, "link {a}-{b}")?;
            match link.cut {
                [true, true] => write!(f, " cut")?,
                [true, false] => write!(f, " partition {a}→{b}")?,
                [false, true] => write!(f, " partition {b}→{a}")?,
                [false, false] => {}
            }
            match link.trouble {
                Some(LinkFault::Degraded) => write!(f, " poor")?,
                Some(LinkFault::HoldsMessages) => write!(f, " held")?,
                None => {}
            }
            if !link.route.is_straight() {
                write!(f, " bowed {:.0}", link.route.bend)?;
            }
            writeln!(f, "{}", if link.selected { " selected" } else { "" })?;
        }
        for message in &geometry.messages {
            let Some(flight) = scene.view.in_flight.get(message.flight) else { continue };
            let [from, to] = scene.route_between(flight.from, flight.to).unwrap_or_default().ends;
            let part = message.flown / from.distance(to).max(1.0);
            let place = match message.place {
                DeliveryState::InFlight => format!("{:.0} %", part * 100.0),
                DeliveryState::Held => "held".into(),
                DeliveryState::Waiting(before) => format!("waits behind {before}"),
            };
            writeln!(
                f,
                "{} {}→{} #{} {place} {:?}",
                flight.kind, flight.from, flight.to, flight.number, message.rank
            )?;
        }
        for fan in &geometry.fans {
            writeln!(f, "fan of {}", fan.messages.len())?;
        }
        for loss in &geometry.losses {
            writeln!(f, "lost {} {:?} {:.0} %", loss.message, loss.end, loss.age * 100.0)?;
        }
        Ok(())
    }
}
