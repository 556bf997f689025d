//! What the textbook algorithms' timelines and flows show in known runs.

use crate::drawing::lanes;
use sim::command::chaos::ChaosLevel;
use sim::whiteboard::{Diagram, ItemStyle, Panel, PanelRequest, TraceSoFar};
use sim::{Lab, Time};
use tests::run_helpers::{build_run_setup, run_to_end};

const QUIET: [&str; 3] = ["load=off", "latency_min=20ms", "latency_max=20ms"];
const JOB: &str = "100ms count c1 a rose is a rose";

/// Plays a quiet run until `end_ms`, and draws one panel for all of it.
fn panel(lab: &str, settings: &[&str], commands: &[&str], end_ms: u64, id: &str) -> Panel {
    let algorithm =
        *yours::algorithms::built_in().iter().find(|algorithm| algorithm.about().id == lab).unwrap();
    let settings = [&QUIET[..], settings].concat();
    let end = Time::millis(end_ms);
    let played =
        run_to_end(algorithm, build_run_setup(algorithm, 1, ChaosLevel::None, end, &settings, commands));

    let request = PanelRequest { panel: Some(id), ..PanelRequest::default() };
    let past = TraceSoFar::new(&played.trace, played.simulation.events(), end, None).with_request(request);
    let panels = played.simulation.whiteboard(&past).unwrap().panels;
    panels.into_iter().find(|panel| panel.id == id).unwrap()
}

#[test]
fn a_delivery_stays_visible_after_its_node_crashes() {
    let commands = ["100ms broadcast c1 stolen", "200ms crash n1"];
    let drawn = |settings: &[&str]| lanes(&panel("reliable-broadcast", settings, &commands, 800, "timeline"));
    assert_eq!(drawn(&["no_relay=on"]), ["down | delivers stolen", "delivers stolen", "", ""]);
    assert_eq!(drawn(&[])[3], "delivers stolen");
}

#[test]
fn a_message_that_overtakes_its_cause_is_held_back() {
    let commands =
        ["100ms broadcast c1 where", "130ms delay n1->n3 data by 200ms", "200ms broadcast c2 library"];
    let correct = panel("causal-broadcast", &[], &commands, 500, "timeline");
    assert_eq!(lanes(&correct)[2], "holds back library | where, library");
    assert!(correct.items().iter().any(|item| item.text == "“library” [1, 1, 0]"));

    let faulty = panel("causal-broadcast", &["fifo_only=on"], &commands, 500, "timeline");
    assert_eq!(lanes(&faulty)[2], "library | where");
}

#[test]
fn a_tie_shows_a_deferred_reply_or_two_critical_sections() {
    let commands = ["100ms enter c1", "100ms enter c2"];
    let drawn = |settings: &[&str]| lanes(&panel("ricart-agrawala", settings, &commands, 500, "timeline"));
    assert_eq!(drawn(&[]), ["defers n2 | critical section", "", ""]);
    assert_eq!(drawn(&["no_tie_break=on"]), ["critical section", "critical section", ""]);
}

#[test]
fn a_crash_ends_a_bar() {
    let drawn = panel("bully", &[], &["1s crash n5"], 2_000, "timeline");
    let Diagram::Lanes(timeline) = drawn.diagram else { panic!("a timeline has lanes") };
    let leader = timeline.lanes[4].bars.iter().find(|bar| bar.item.text == "leader").unwrap();
    assert_eq!(leader.to, Time::millis(1_000));
}

#[test]
fn a_backup_task_is_a_second_bar() {
    let drawn = panel("mapreduce", &["straggler=n5"], &[JOB], 3_000, "timeline");
    assert_eq!(lanes(&drawn), ["job", "map0 | map3 | reduce0", "map1 | reduce1", "map2", "map3"]);
}

#[test]
fn the_flow_follows_the_words_and_shows_lost_output() {
    let finished = panel("mapreduce", &[], &[JOB], 3_000, "flow");
    for text in ["(rose, 1)", "rose: 1+1", "rose: 2"] {
        assert!(finished.items().iter().any(|item| item.text == text), "{text}");
    }

    let stuck = panel("mapreduce", &["keep_lost_maps=on"], &[JOB, "900ms crash n5"], 3_000, "flow");
    let lost = stuck.items().into_iter().find(|item| item.style == ItemStyle::Down);
    assert_eq!(lost.unwrap().text, "map3\nlost with n5");
}

#[test]
fn a_replaced_panel_opens_its_successor() {
    let diagram = |lab, command, id| panel(lab, &[], &[command], 150, id).diagram;
    let broadcast = "100ms broadcast c1 where";
    assert!(matches!(diagram("reliable-broadcast", broadcast, "log"), Diagram::Lanes(_)));
    assert!(matches!(diagram("causal-broadcast", broadcast, "log-2"), Diagram::Lanes(_)));
    assert!(matches!(diagram("mapreduce", JOB, "table"), Diagram::Graph(_)));
}

#[test]
fn a_lookup_s_hops_are_numbered_and_a_finger_still_points_to_a_crashed_node() {
    let drawn = panel("chord", &[], &["3s crash n6", "3s lookup c2 54"], 3_250, "ring");
    let Diagram::Graph(ring) = drawn.diagram else { panic!("a ring is a graph") };
    let label = |from: usize, to: usize| {
        &ring.edges.iter().find(|edge| (edge.from_card, edge.to_card) == (from, to)).unwrap().label
    };

    assert_eq!([&label(1, 4).text, &label(4, 6).text, &label(6, 7).text], ["hop 1", "hop 2", "hop 3"]);
    assert_eq!(label(1, 5).style, ItemStyle::Pending);
    assert_eq!(ring.cards[5].lines[0].text, "at 42");
}
