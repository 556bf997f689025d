//! The clients' history and the consistency models as figures, and Dynamo's figures of quorums, partitions and versions.

use run::Playback;
use run::pictures::scene::{PanelSpec, Target, panel_shows};
use sim::whiteboard::{Diagram, ItemStyle, Panel};

use crate::pictures::marked_failures::played;

const STORE: &str = "load=off; nodes=3; latency_min=20ms; latency_max=20ms; anti_entropy_interval=600s";
/// n3 misses the second write.
const MENU: &str =
    "r=1; w=1; 50ms put c1 list=soup to n1; 300ms partition n3 | n1 n2; 310ms put c1 list=stew to n1";
const CART: &str = "50ms put c1 list=pen to n1; 300ms get c2 list to n1; 300ms get c3 list to n1; \
    600ms put c2 list=ink to n1; 610ms put c3 list=tape to n1";

fn store(script: &str) -> Playback {
    played("dynamo", 1_000, &format!("{STORE}; {script}"))
}

fn panel(playback: &Playback, id: &str, subjects: &[(&str, &str)]) -> Panel {
    let subjects = subjects.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
    playback.panel(&PanelSpec { id: id.to_owned(), subjects, ..PanelSpec::default() }).unwrap()
}

fn has_item(panel: &Panel, words: &str) -> bool {
    panel_shows(panel, &Target { item_words: vec![words.to_owned()], ..Target::default() })
}

fn violations(panel: &Panel) -> Vec<&str> {
    let wrong = panel.items().into_iter().filter(|item| item.style == ItemStyle::Violation);
    wrong.filter_map(|item| item.text.lines().next()).collect()
}

#[test]
fn a_linearizable_history_has_a_point_inside_each_operation() {
    let history = panel(&store(&format!("{MENU}; 500ms get c2 list to n1")), "history", &[]);
    let Diagram::Lanes(lanes) = &history.diagram else { panic!("no lanes") };
    for lane in &lanes.lanes {
        assert_eq!(lane.bars.len(), lane.points.len());
        assert!(lane.bars.iter().zip(&lane.points).all(|(bar, (at, _))| bar.from < *at && *at < bar.to));
    }
    assert!(has_item(&history, "c2 point 3") && violations(&history).is_empty());
}

#[test]
fn free_play_judges_a_history_only_by_a_model_that_the_lab_promises() {
    let playback = store(&format!("{MENU}; 500ms get c2 list to n3"));
    let offered = Vec::from_iter(playback.extra_pictures().into_iter().map(|(id, _)| id));
    assert!(offered.ends_with(&["history".to_owned(), "models".to_owned()]), "{offered:?}");
    assert!(violations(&playback.extra_picture("history").unwrap()).is_empty());

    assert!(played("swim", 1_000, "nodes=4").extra_picture("history").is_none());
}

#[test]
fn a_stale_read_is_red_only_under_a_model_that_forbids_it() {
    let playback = store(&format!("{MENU}; 500ms get c2 list to n3"));
    let history = panel(&playback, "history", &[]);
    assert_eq!(violations(&history), ["read soup"]);
    assert!(has_item(&history, "stew is acknowledged"));

    let sequential = panel(&playback, "history", &[("model", "sequential")]);
    assert!(has_item(&sequential, "c2 point 2") && violations(&sequential).is_empty());
}

#[test]
fn the_run_is_in_the_strongest_model_that_it_satisfies() {
    let strongest = |reads: &str, subjects| {
        let models = panel(&store(&format!("{MENU}; {reads}")), "models", subjects);
        let Diagram::NestedSets(sets) = models.diagram else { panic!("no sets") };
        sets.iter().position(|set| !set.members.is_empty())
    };
    assert_eq!(strongest("500ms get c2 list to n1", &[]), Some(3));
    assert_eq!(strongest("500ms get c2 list to n3", &[]), Some(2));
    assert_eq!(strongest("500ms get c2 list to n1; 600ms get c2 list to n3", &[]), Some(0));
    assert_eq!(strongest("500ms get c2 list to n1", &[("run", "hidden")]), None);
}

#[test]
fn any_lab_has_a_history_however_long_its_run() {
    for lab in ["raft", "dynamo", "chain", "percolator"] {
        let playback = played(lab, 20_000, "clients=3");
        assert!(panel(&playback, "history", &[]).items().len() < 50, "{lab}");
        panel(&playback, "models", &[]);
    }
}

#[test]
fn quorums_overlap_at_the_replica_that_answered_both_requests() {
    let playback = store(
        "quorum=strict; 10ms partition n3 | n1 n2; 50ms put c1 list=tea to n1; 140ms crash n1; 700ms reconnect; \
         710ms get c2 list to n3",
    );
    let responses = panel(&playback, "responses", &[]);
    assert!(
        has_item(&responses, "overlap n2 tea") && has_item(&responses, "read quorum n3"),
        "{responses:?}"
    );
    assert!(!has_item(&responses, "write quorum n3") && !has_item(&responses, "read quorum n1"));
}

#[test]
fn the_quorums_are_not_red_for_a_stale_read_that_the_settings_allow() {
    let playback = store(&format!("{MENU}; 500ms get c2 list to n3"));
    let quorums = playback.extra_picture("quorums").unwrap();
    let verdict = quorums.notes.iter().find(|note| note.text.starts_with("Stale read"));
    assert_eq!(verdict.map(|note| note.style), Some(ItemStyle::InTransition), "{:?}", quorums.notes);
}

#[test]
fn a_partition_has_two_sides_until_it_heals() {
    let sides = panel(&store(MENU), "sides", &[]);
    assert!(has_item(&sides, "side0 n1 stew") && has_item(&sides, "side1 n3 soup"), "{sides:?}");
    assert!(panel(&store(&format!("{MENU}; 900ms reconnect")), "sides", &[]).outlines.is_empty());
}

#[test]
fn concurrent_versions_are_siblings_unless_the_vectors_lack_dots() {
    let graph = panel(&store(CART), "version-graph", &[]);
    assert!(has_item(&graph, "ink sibling") && has_item(&graph, "pen superseded"));
    assert!(graph.items().iter().any(|item| item.text == "vector [1, 0, 1]"));
    assert!(violations(&graph).is_empty());

    let graph = panel(&store(&format!("no_dots=on; {CART}")), "version-graph", &[]);
    assert_eq!(violations(&graph), ["ink"]);
    assert!(graph.items().iter().any(|item| item.text == "vector [3, 0, 0]"));
}
