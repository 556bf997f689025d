//! Tests that the labs' diagrams show what went wrong, with the values involved.

use run::{Playback, PlaybackProgress, Run};
use sim::whiteboard::{ClickAction, Diagram, DiagramItem, ItemStyle};
use sim::{RunPosition, Span, Time};

/// The items of a lab's diagram at the end of a run. In `parts`, commands start with their time and the rest are
/// settings.
fn items(lab: &str, millis: u64, parts: &str) -> Vec<DiagramItem> {
    played(lab, millis, parts).overview_diagrams().unwrap().items().into_iter().cloned().collect()
}

pub(crate) fn played(lab: &str, millis: u64, parts: &str) -> Playback {
    let mut run = Run::new(*catalog::LABS.iter().find(|it| it.about().id == lab).unwrap());
    let (commands, settings): (Vec<&str>, Vec<&str>) =
        parts.split("; ").partition(|part| part.starts_with(|c: char| c.is_ascii_digit()));
    settings.iter().for_each(|setting| run.parameters.assign(setting).unwrap());
    run.commands = commands.iter().map(|text| sim::command::parse_timed_command(text).unwrap()).collect();
    run.end = Time::millis(millis);
    let mut playback = Playback::new(run);
    playback.jump_to(RunPosition::end_of(Time::millis(millis)));
    while !matches!(playback.advance_seek_and_checks(u64::MAX), PlaybackProgress::Done) {}
    playback
}

/// Asserts that the diagram marks `expected` as wrong with the pothole, and marks nothing without it.
#[track_caller]
fn assert_marked(lab: &str, millis: u64, pothole: &str, parts: &str, expected: &str) {
    let wrong = |parts: &str| -> Vec<String> {
        let items = items(lab, millis, parts).into_iter();
        items.filter(|item| item.style == ItemStyle::Violation).map(|item| item.text).collect()
    };
    let marked = wrong(&format!("{pothole}=on; {parts}"));
    assert!(marked.iter().any(|text| text.contains(expected)), "{marked:?}");
    assert_eq!(wrong(parts), [""; 0]);
}

#[test]
fn swim_shows_a_member_that_blames_others_for_its_pause() {
    assert_marked("swim", 8_000, "suspect_after_pause", "load=off; 1s pause n3 for 5s", "declares 7 dead");
}

#[test]
fn sharding_shows_needless_moves_and_two_owners() {
    assert_marked("sharding", 7_000, "modulo_placement", "placement=ring; 5s join n6", "9 of 12 shards");
    assert_marked("sharding", 2_000, "serve_while_moving", "load=off; 1s join n6", "n6 both owned");
}

#[test]
fn index_shows_a_retry_storm_and_simultaneous_restarts() {
    let partition = "1s partition n2 n3 n4 | n5 n6 n7 n8 n9 n10 n11 n12 n13; 6s heal";
    assert_marked("index", 17_000, "no_backoff", partition, "135 lookups per second");
    assert_marked("index", 4_000, "restart_all_at_once", "3s planned-restart n1", "n2, n3 and n4 together");
}

#[test]
fn documents_shows_a_lost_edit() {
    let edits = "nodes=2; load=off; 1s partition n1 | n2; 2s add c2 tea; 2.5s add c1 rice; 4s reconnect";
    assert_marked("documents", 6_000, "newest_file_wins", edits, "tea (lost)");
}

#[test]
fn a_click_edits_the_document_on_that_device() {
    let items = items("documents", 2_000, "load=off; 1s partition n2 | n1 n3; 1.5s add c2 tea");
    let clicks = |text: &str| -> Vec<&ClickAction> {
        items.iter().filter(|item| item.text == text).map(|item| &item.click_action).collect()
    };
    assert_eq!(clicks("tea"), [&ClickAction::RunCommand("delete c2 tea".to_owned())]);
    assert_eq!(clicks("+ add item")[2], &ClickAction::PromptForCommand("add c3 {}".to_owned()));
}

#[test]
fn derived_shows_a_stale_read_and_a_leak() {
    let stale = "tenants=1; load=off; 500ms put c1 menu=milk; 1.5s partition n1 | n3; 2s put c1 menu=tea; 5s find c2 menu";
    assert_marked("derived", 6_000, "silence_is_fresh", stale, "milk (stale)");
    let leak = "load=off; 500ms put c1 menu=milk; 600ms put c2 menu=tea; 1.5s ask c1 menu; 2.5s ask c2 menu";
    assert_marked("derived", 4_000, "shared_answer_cache", leak, "“milk” from cafe/menu");
}

#[test]
fn each_partition_is_one_bar_in_the_lanes_of_the_nodes_that_it_separates() {
    let items =
        items("documents", 4_900, "load=off; 700ms partition n1 | n2 for 1s; 3.2s partition n1 | n2 n3");
    let bars = items.iter().filter_map(|item| item.text.strip_prefix("partitioned from "));
    assert_eq!(bars.collect::<Vec<_>>(), ["n2", "n2 and n3", "n1", "n1", "n1"]);
}

#[test]
fn a_second_partition_starts_a_new_bar() {
    let items = items("documents", 4_900, "load=off; 700ms partition n1 | n2; 3s partition n1 | n3");
    let bars = items.iter().filter_map(|item| item.text.strip_prefix("partitioned from "));
    assert_eq!(bars.collect::<Vec<_>>(), ["n2", "n2 and n3", "n1", "n1"]);
}

#[test]
fn an_arrow_starts_when_its_message_is_sent() {
    let handoff = "servers=2; spares=0; shards=2; keys=2; 2s leave n2";
    for (lab, parts) in [("sharding", handoff), ("derived", "tenants=1; 1s get c1 menu")] {
        let playback = played(lab, 3_000, &format!("load=off; latency_min=50ms; latency_max=50ms; {parts}"));
        let picture = playback.overview_diagrams().unwrap();
        let Diagram::Lanes(lanes) = &picture.panels[1].diagram else { panic!("{lab} has no timeline") };
        assert!(lanes.arrows[0].to.1.since(lanes.arrows[0].from.1) >= Span::millis(50), "{lab}");
    }
}

#[test]
fn pbft_marks_each_replica_whose_new_view_drops_a_request() {
    let parts = "load=off; unchecked_new_view=on; latency_min=20ms; latency_max=20ms; 1s put c1 list=tea; \
                 2s byzantine n2 rewrite; 2s crash n1";
    let marked = |millis: u64, text: &str| {
        let items = items("pbft", 5_000, &format!("{parts}; {millis}ms get c1 list"));
        items.iter().filter(|it| it.text == text).count()
    };
    // The primary chooses a lie for each backup at random, so only some timings give both of them a null request.
    assert!((3_000..3_040).any(|millis| marked(millis, "null\nwas tea") == 2));
    assert!((3_000..3_040).any(|millis| marked(millis, "omitted\nwas tea") > 0));
}
