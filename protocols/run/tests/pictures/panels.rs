//! A scene's panel: its subject, its actors, its period, and the arrows that stand for messages.

use run::Playback;
use run::pictures::scene::{PanelSpec, Target, panel_shows};
use sim::ids::EventId;
use sim::whiteboard::{Diagram, ItemStyle, LaneArrow, Panel, Swimlanes, TokenChange};
use sim::{ActorId, Span, Time};

use crate::pictures::marked_failures::played;

const TWO_PROPOSERS: &str = "load=off; latency_min=20ms; latency_max=20ms; heartbeat=60s; \
    50ms cas c1 list nothing bike to n1; 50ms cas c2 list nothing book to n5";
/// c1's write is held back until c2 has taken over the lock and written.
const LATE_WRITE: &str = "load=off; latency_min=20ms; latency_max=20ms; no_fencing=on; \
    50ms put c1 tue=Raj; 145ms hold c1->n1; 150ms put c2 wed=Tom; 3s release";

fn spec(id: &str, subjects: &[(&str, &str)]) -> PanelSpec {
    let subjects = subjects.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
    PanelSpec { id: id.to_owned(), subjects, ..PanelSpec::default() }
}

fn has_item(panel: &Panel, words: &str) -> bool {
    panel_shows(panel, &Target { item_words: vec![words.to_owned()], ..Target::default() })
}

fn lanes(panel: &Panel) -> &Swimlanes {
    let Diagram::Lanes(lanes) = &panel.diagram else { panic!("{} has no lanes", panel.id) };
    lanes
}

fn ends(lanes: &Swimlanes, arrow: &LaneArrow) -> [Option<ActorId>; 2] {
    [arrow.from.0, arrow.to.0].map(|lane| lanes.lanes[lane].heading.actor())
}

fn first_event_from(playback: &Playback, millis: u64) -> EventId {
    EventId(playback.trace().events.iter().take_while(|event| event.at < Time::millis(millis)).count() as u64)
}

#[test]
fn a_panel_keeps_its_subject_while_the_run_goes_on() {
    let playback = played("paxos", 2_000, TWO_PROPOSERS);
    assert!(has_item(&playback.panel(&spec("votes", &[])).unwrap(), "bike chosen"), "the lab picks slot 2");

    let first = playback.panel(&spec("votes", &[("slot", "1")])).unwrap();
    assert!(has_item(&first, "book chosen") && !has_item(&first, "bike"));
    assert!(has_item(&first, "ballot 1 n5 rejected"), "a cell is found by its row and its column");
}

#[test]
fn a_ballot_can_show_its_promises_and_what_each_acceptor_held() {
    let script = "load=off; heartbeat=60s; 40ms partition n4 n5; 50ms put c1 list=bike to n1; \
        490ms crash n1; 495ms reconnect; 500ms put c2 list=book to n5";
    let request = spec("votes", &[("slot", "1"), ("promises", "5")]);
    let panel = played("paxos", 4_000, script).panel(&request).unwrap();
    assert!(has_item(&panel, "n2 report bike") && has_item(&panel, "n4 report no value"), "{panel:?}");
    assert!(!has_item(&panel, "n1 report"));
}

#[test]
fn the_ring_compares_its_split_with_that_of_fewer_tokens() {
    let counts = |tokens: u32, subjects, column: usize| {
        let script = format!("load=off; placement=ring; points={tokens}; servers=4; shards=24; keys=24");
        let panel = played("sharding", 500, &script).panel(&spec("ring", subjects)).unwrap();
        let Diagram::TokenRing(ring) = panel.diagram else { panic!("no ring") };
        Vec::from_iter(ring.table.rows.iter().map(|row| row.cells[column].clone().unwrap().text))
    };
    assert_eq!(counts(32, &[("baseline", "1")], 0), counts(1, &[], 0));
    assert_eq!(counts(32, &[("baseline", "1")], 1), counts(32, &[], 0));
}

#[test]
fn an_unknown_panel_subject_or_value_is_refused() {
    let playback = played("paxos", 100, "load=off");
    let error = |id, subjects| playback.panel(&spec(id, subjects)).unwrap_err();
    assert!(error("vote", &[]).contains("logs and votes"));
    assert!(error("votes", &[("term", "1")]).contains("it takes slot, promises, majorities and ballots"));
    assert!(error("votes", &[("slot", "one")]).contains("cannot show slot=one"));
}

#[test]
fn the_lock_blames_the_late_write() {
    let panel = played("lock", 3_200, LATE_WRITE).panel(&spec("leases", &[])).unwrap();
    let lanes = lanes(&panel);
    let blamed = Vec::from_iter(lanes.arrows.iter().filter(|arrow| arrow.item.style == ItemStyle::Violation));
    assert_eq!(blamed.len(), 1, "{panel:#?}");
    assert_eq!(ends(lanes, blamed[0]), [Some(ActorId::client(1)), Some(ActorId::node(1))]);
    assert!(blamed[0].to.1.since(blamed[0].from.1) > Span::secs(2));
}

#[test]
fn a_later_step_has_its_own_period_and_no_earlier_alarm() {
    let playback = played("lock", 4_400, &format!("{LATE_WRITE}; 4s get c3 wed"));
    let has_alarm = |panel: &Panel| panel.notes.iter().any(|note| note.style == ItemStyle::Violation);
    assert!(has_alarm(&playback.panel(&spec("leases", &[])).unwrap()));

    let since = first_event_from(&playback, 4_300);
    let later = playback.panel(&PanelSpec { since, ..spec("leases", &[]) }).unwrap();
    assert!(!has_alarm(&later) && lanes(&later).start_time > Time::millis(4_000), "{later:#?}");
}

#[test]
fn other_actors_are_left_out_with_their_arrows() {
    let actors = vec![ActorId::client(2), ActorId::node(1)];
    let playback = played("lock", 3_200, LATE_WRITE);
    let panel = playback.panel(&PanelSpec { actors: actors.clone(), ..spec("leases", &[]) }).unwrap();
    let lanes = lanes(&panel);
    assert_eq!(lanes.lanes.len(), 2);
    assert_eq!(
        Vec::from_iter(lanes.arrows.iter().map(|arrow| ends(lanes, arrow))),
        [[Some(actors[0]), Some(actors[1])]]
    );
}

#[test]
fn a_relayed_post_does_not_cross_the_partition() {
    let script = "load=off; clients=1; 2s partition n2 | n4; 2100ms post c1 rain to n2; 4s post c1 sun to n3";
    let panel = played("clocks", 4_200, script).panel(&spec("posts", &[])).unwrap();
    let lanes = lanes(&panel);
    let styles = |from| {
        let link = [Some(ActorId::node(from)), Some(ActorId::node(4))];
        Vec::from_iter(
            lanes.arrows.iter().filter(|arrow| ends(lanes, arrow) == link).map(|arrow| arrow.item.style),
        )
    };
    assert_eq!(styles(2), [ItemStyle::Down]);
    assert_eq!(styles(3).len(), 2, "n3 relays “rain”, and then sends “sun”");
}

#[test]
fn the_board_shows_the_server_that_breaks_a_tie_only_on_request() {
    let script = "load=off; order=lamport; clients=2; 2s partition n2 | n3 n4; 2100ms post c1 heads to n2; 2100ms post c2 tails to n3";
    let playback = played("clocks", 2_400, script);
    let has_tie = |subjects: &[(&str, &str)]| {
        let panel = playback.panel(&spec("board", subjects)).unwrap();
        panel.items().iter().any(|item| item.text == "tails\n(1, n3)")
    };
    assert!(has_tie(&[("ties", "on")]) && !has_tie(&[]));
    assert!(!has_item(&playback.panel(&spec("board", &[("posts", "heads")])).unwrap(), "tails"));
}

#[test]
fn a_snapshot_shows_its_markers_and_a_wrong_total() {
    let script = "load=off; nodes=3; latency_min=20ms; latency_max=20ms; 50ms send c1 20 from n2 to n1; 50ms snapshot c2 at n1";
    let correct = played("snapshot", 300, script);
    let cut = correct.panel(&spec("cut", &[])).unwrap();
    let is_marker = |arrow: &&LaneArrow| arrow.item.words.iter().any(|word| word == "marker");
    assert_eq!(lanes(&cut).arrows.iter().filter(is_marker).count(), 6, "one for each channel");
    assert!(has_item(&correct.panel(&spec("recorded", &[])).unwrap(), "channels 20"));

    let sum =
        played("snapshot", 300, &format!("no_markers=on; {script}")).panel(&spec("recorded", &[])).unwrap();
    assert!(sum.items().iter().any(|item| item.text == "280" && item.style == ItemStyle::Violation));
}

#[test]
fn two_vectors_are_compared_entry_by_entry() {
    let script =
        "load=off; clients=2; 2s partition n4 | n2 n3; 2100ms post c1 fish to n2; 2200ms post c2 cake to n4";
    let request = spec("vectors", &[("first", "fish"), ("second", "cake")]);
    let panel = played("clocks", 2_500, script).panel(&request).unwrap();
    assert!(has_item(&panel, "fish n2 greater") && has_item(&panel, "cake n4 greater"));
    assert!(!has_item(&panel, "n3 greater"));
    assert!(!has_item(&played("clocks", 2_150, script).panel(&request).unwrap(), "greater"));
}

#[test]
fn the_ring_shows_the_new_tokens_and_the_shards_that_they_take() {
    let script = "load=off; placement=ring; points=2; servers=4; spares=1; shards=24; keys=24; 300ms join n6";
    let panel = played("sharding", 2_000, script).panel(&spec("ring", &[])).unwrap();
    let Diagram::TokenRing(ring) = &panel.diagram else { panic!("no ring") };
    let next_token =
        |position| ring.tokens.iter().find(|token| token.position >= position).unwrap_or(&ring.tokens[0]);
    for key in &ring.keys {
        let token = next_token(key.position);
        assert_eq!(key.item.style, token.item.style);
        assert_eq!(key.caption.is_empty(), token.change == TokenChange::Unchanged);
    }
    assert_eq!(ring.keys.iter().filter(|key| !key.caption.is_empty()).count(), 4);
}

#[test]
fn a_stale_map_stands_beside_the_current_one_with_the_rejected_and_the_retried_route() {
    let script = "load=off; servers=3; spares=0; shards=3; keys=9; clients=2; \
        50ms put c1 k0=ada; 300ms leave n2; 1s get c1 k0";
    let panel = played("sharding", 2_000, script).panel(&spec("maps", &[])).unwrap();

    assert!(has_item(&panel, "current s0 n3") && has_item(&panel, "c2 s0 n2 stale"));
    assert!(!has_item(&panel, "c1 stale"), "c1 has refreshed its map");
    assert!(has_item(&panel, "first try s0 n2 rejected") && has_item(&panel, "retry s0 n3 served"));
    assert!(has_item(&panel, "n2 deleted") && has_item(&panel, "n3 stores ada"));
}

#[test]
fn a_write_to_a_former_owner_is_shown_beside_the_real_value() {
    let script = "load=off; servers=3; spares=0; shards=3; keys=9; clients=1; epoch_unchecked=on; \
        50ms put c1 k0=ada; 300ms leave n2; 1s put c1 k0=grace";
    let panel = played("sharding", 2_000, script).panel(&spec("maps", &[])).unwrap();

    assert!(has_item(&panel, "n2 grace not the owner") && has_item(&panel, "n3 stores ada"));
    assert!(!has_item(&panel, "rejected"));
}

/// The primary equivocates, and n3 misses the honest replicas' first commits.
fn equivocation(weak_quorums: &str) -> Playback {
    let script = format!(
        "load=off; latency_min=20ms; latency_max=20ms; sync_min=2ms; sync_max=2ms; weak_quorums={weak_quorums}; \
         100ms drop next 2 n2->n3 commit; 100ms drop next 2 n4->n3 commit; 100ms byzantine n1 equivocate; \
         200ms put c1 list=Ada; 201ms put c2 list=Ben"
    );
    played("pbft", 590, &script)
}

#[test]
fn only_one_of_an_equivocating_primary_s_requests_gets_a_quorum() {
    let panel = equivocation("off").panel(&spec("quorums", &[("number", "1")])).unwrap();

    assert_eq!(panel.outlines.len(), 1);
    assert!(has_item(&panel, "n1 Byzantine vote Ada") && has_item(&panel, "n1 Byzantine vote Ben"));
    assert!(has_item(&panel, "Ada quorum") && has_item(&panel, "Ben 3 needed"));
    assert!(has_item(&panel, "n3 executed Ada") && has_item(&panel, "agree"));
}

#[test]
fn a_second_quorum_would_need_an_honest_member_of_the_first() {
    let request = spec("quorums", &[("number", "1"), ("show", "overlap")]);

    assert!(has_item(&equivocation("off").panel(&request).unwrap(), "n4 refuses"));
    assert!(!has_item(&equivocation("on").panel(&request).unwrap(), "refuses"));
}

#[test]
fn small_quorums_share_only_the_byzantine_primary() {
    let playback = equivocation("on");

    let quorums = playback.panel(&spec("quorums", &[])).unwrap();
    assert_eq!(quorums.outlines.len(), 2);
    assert!(has_item(&quorums, "n1 in both quorums") && !has_item(&quorums, "honest in both quorums"));
    assert!(has_item(&quorums, "n3 executed Ben") && has_item(&quorums, "disagree"));

    let histories = playback.panel(&spec("histories", &[])).unwrap();
    assert!(has_item(&histories, "n2 1 Ada differs") && has_item(&histories, "n3 1 Ben differs"));
}

#[test]
fn paxos_outlines_the_majority_that_chose_a_value_and_calls_the_requests_proposals() {
    let playback = played("paxos", 2_000, TWO_PROPOSERS);
    let request = spec("votes", &[("slot", "1"), ("promises", "5"), ("majorities", "outlined")]);
    assert_eq!(playback.panel(&request).unwrap().outlines.len(), 2);
    assert_eq!(&*playback.trace().timeline.operations[0].label, "propose bike");
}
