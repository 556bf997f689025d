//! Tests that a message diagram tells the truth about its run.

use run::moves::{Granularity, ModeCommand, Move};
use run::pictures::diagram::{
    BarSpec, Colouring, DetailSpec, DiagramSpec, HiddenReason, LiveDiagram, MessageDiagram, PeriodKind,
    Template, Tint,
};
use run::pictures::scene::{Mark, Target};
use run::{Playback, Run};
use sim::command::chaos::ChaosLevel;
use sim::command::{Command, parse_command, parse_timed_command};
use sim::trace::EventKind;
use sim::trace::timeline_data::{MessageOutcome, RoleCategory};
use sim::{ActorId, EventId, MessageId, RunPosition, Time};

fn playback(lab: &str, settings: &str, commands: &[&str], until_millis: u64) -> Playback {
    let mut run = Run::new(catalog::lab(lab).unwrap());
    for assignment in settings.split_whitespace() {
        run.parameters.assign(assignment).unwrap();
    }
    run.commands = commands.iter().map(|text| parse_timed_command(text).unwrap()).collect();
    let mut playback = Playback::new(run);
    playback.advance_to(Time::millis(until_millis));
    playback
}

fn lanes(actors: &str) -> DiagramSpec {
    DiagramSpec {
        actors: actors.split(' ').map(|actor| actor.parse().unwrap()).collect(),
        ..DiagramSpec::default()
    }
}

fn mark(target: Target) -> Mark {
    Mark { index: 0, phrase: String::new(), label: None, target, moment: None, description: String::new() }
}

/// c1's write is held in the network until c2 has written.
fn late_write() -> Playback {
    let commands = ["50ms put c1 tue=Raj", "140ms hold c1->n1", "150ms put c2 wed=Tom", "2.6s release"];
    playback("lock", "load=off latency_min=20ms latency_max=20ms no_fencing=on", &commands, 3_000)
}

fn assert_matches_trace(diagram: &MessageDiagram, playback: &Playback, context: &str) {
    let trace = playback.trace();
    let shown = playback.shown_event_count();
    let mut seen = std::collections::BTreeSet::new();
    for arrow in &diagram.arrows {
        for message in arrow.messages() {
            let record = trace.timeline.arrow(message).unwrap();
            let ends = (diagram.lanes[arrow.from].actor, diagram.lanes[arrow.to].actor);
            let fate = if record.end_event < shown { record.end } else { MessageOutcome::InFlight };
            assert_eq!((ends, arrow.fate), ((record.from, record.to), fate), "{context}: {arrow:?}");
            assert!(record.sent_by < shown && seen.insert(message), "{context}: {arrow:?}");
        }

        let record = trace.timeline.arrow(arrow.message).unwrap();
        let point = |event| &diagram.points[diagram.point_index(event).unwrap()];
        assert_eq!(
            (arrow.sent_by, point(arrow.sent_by).lane),
            (record.sent_by, Some(arrow.from)),
            "{context}"
        );
        assert_eq!(arrow.ended_by, (record.end_event < shown).then_some(record.end_event), "{context}");
        if let Some(end) = arrow.ended_by {
            assert!(point(arrow.sent_by).column < point(end).column, "{context}: {arrow:?}");
            assert_eq!(point(end).lane, (!arrow.fate.is_lost()).then_some(arrow.to), "{context}");
        }
    }

    for (index, point) in diagram.points.iter().enumerate() {
        assert!(
            point.event < shown && point.column == diagram.column_of(point.event),
            "{context}: {point:?}"
        );
        for earlier in &diagram.points[..index] {
            // A message must never seem to have arrived before one that its receiver had already sent.
            let needs_own_column = earlier.lane == point.lane
                && matches!(trace.event(point.event).unwrap().kind, EventKind::Deliver(_))
                && diagram.arrows.iter().any(|arrow| arrow.sent_by == earlier.event);
            assert!(earlier.column + usize::from(needs_own_column) <= point.column, "{context}: {point:?}");
        }
    }

    let tally = &diagram.tally;
    assert_eq!((tally.drawn, tally.drawn + tally.folded), (diagram.arrows.len() as u64, seen.len() as u64));
    assert_eq!(tally.drawn + tally.folded + tally.hidden_count(), tally.total, "{context}");
    let sent = trace.timeline.arrows.iter().filter(|arrow| arrow.sent <= playback.shown_moment().at).count();
    assert_eq!(tally.total, sent as u64, "{context}");
}

#[test]
fn every_arrow_of_every_lab_is_a_traced_message() {
    let mut losses = 0;
    let mut folds = 0;
    let mut faults = 0;
    for lab in catalog::labs().iter() {
        for seed in 1..=testkit::pick_by_test_depth(1, 6) {
            let mut run = Run::new(*lab).with_seed(seed);
            run.chaos = ChaosLevel::High;
            run.end = Time::millis(6_000);
            let mut playback = Playback::new(run);
            playback.set_max_events(testkit::pick_by_test_depth(8_000, 60_000));
            let mut live = LiveDiagram::default();
            for (millis, shows_all) in [(300, true), (1_700, false), (4_000, false)] {
                playback.advance_to(Time::millis(millis));
                live.update(&playback, &DiagramSpec::default(), &[], shows_all);
                let diagram = live.diagram();
                assert_matches_trace(
                    diagram,
                    &playback,
                    &format!("{}, seed {seed}, {millis} ms", lab.about().id),
                );
                losses += diagram.arrows.iter().filter(|arrow| arrow.fate.is_lost()).count();
                folds += diagram.tally.folded;
                faults +=
                    diagram.periods.iter().filter(|period| period.kind != PeriodKind::Operation).count();
            }
        }
    }
    assert!(losses > 0 && folds > 0 && faults > 0, "{losses} losses, {folds} folds and {faults} faults");
}

#[test]
fn a_held_write_is_drawn_with_its_repeats_its_leases_and_its_harm() {
    let playback = late_write();
    let bar = BarSpec {
        noun: "lease".into(),
        start: "granted".into(),
        ends: vec!["expired".into(), "freed".into()],
    };
    let spec = DiagramSpec { value: Some("list".into()), bars: vec![bar], ..lanes("n2 c1 c2 n1") };
    let diagram = MessageDiagram::of(&playback, &spec, &[]);
    assert_matches_trace(&diagram, &playback, "lock");

    let held = diagram.arrows.iter().find(|arrow| arrow.was_held).unwrap();
    assert!(held.label.contains("Raj") && !held.folded.is_empty(), "{held:?}");
    let leases = diagram.periods.iter().filter(|period| period.kind == PeriodKind::Bar);
    assert!(leases.map(|period| period.tint).eq([1, 2].map(|number| Tint::Actor(ActorId::client(number)))));
    let harm = diagram.points.iter().rfind(|point| !point.values.is_empty()).unwrap();
    assert!(
        harm.is_violation && harm.values[0].contains("Raj") && !harm.values[0].contains("Tom"),
        "{harm:?}"
    );
    assert!(diagram.columns.iter().any(|column| column.wait.is_some()));
    assert!(diagram.unknown_names().is_empty());
}

#[test]
fn repeats_that_differ_in_a_timestamp_are_folded_only_on_request() {
    let playback = late_write();
    let requests = |spec: &DiagramSpec| {
        let diagram = MessageDiagram::of(&playback, spec, &[]);
        assert_matches_trace(&diagram, &playback, "lock");
        diagram.arrows.iter().filter(|arrow| arrow.label == "acquire").count()
    };
    assert!(requests(&lanes("n2 c2")) > 1);
    assert_eq!(requests(&DiagramSpec { folded_kinds: vec!["lock".into()], ..lanes("n2 c2") }), 1);
}

#[test]
fn an_event_that_is_marked_together_with_a_violation_shares_its_blame() {
    let playback = late_write();
    let spec = DiagramSpec { value: Some("list".into()), ..lanes("c1 c2 n1") };
    let plain = MessageDiagram::of(&playback, &spec, &[]);
    let first = plain.points.iter().position(|point| !point.values.is_empty()).unwrap();
    let harm = plain.points.iter().find(|point| point.is_violation).unwrap();
    assert!(!plain.points[first].is_violation);

    let events = vec![plain.points[first].event, harm.event];
    let marked = MessageDiagram::of(&playback, &spec, &[mark(Target { events, ..Target::default() })]);
    assert!(marked.points[first].is_violation);
}

#[test]
fn a_brief_label_names_only_the_kind() {
    let playback = late_write();
    let grant = |spec: &DiagramSpec| MessageDiagram::of(&playback, spec, &[]).arrows[1].label.clone();
    assert_eq!(grant(&lanes("n2 c1")), "token 1");
    assert_eq!(grant(&DiagramSpec { brief_kinds: vec!["granted".into()], ..lanes("n2 c1") }), "lock grant");
}

#[test]
fn a_post_and_its_broadcast_share_a_dot() {
    let playback = playback("clocks", "load=off gossip_interval=60s", &["2s post c1 soup to n2"], 2_500);
    let spec = DiagramSpec { only: vec!["posts".into()], value: Some("posted.3".into()), ..lanes("n2 n3") };
    let diagram = MessageDiagram::of(&playback, &spec, &[]);
    assert_matches_trace(&diagram, &playback, "clocks");

    let post = diagram.points.iter().find(|point| !point.values.is_empty()).unwrap();
    let broadcast = diagram.arrows.iter().find(|arrow| arrow.sent_by > post.event).unwrap();
    assert_eq!(diagram.column_of(broadcast.sent_by), post.column);
}

#[test]
fn a_spec_can_word_arrows_and_lanes() {
    let spec = DiagramSpec {
        only: vec!["write".into()],
        dashed_kinds: vec!["write".into()],
        labels: Vec::from_iter(Template::parse("write:save_{}")),
        captions: vec![(ActorId::node(1), "database".into())],
        hides_requests: true,
        ..lanes("c2 n1")
    };
    let diagram = MessageDiagram::of(&late_write(), &spec, &[]);
    assert_eq!((diagram.arrows[0].label.as_str(), diagram.arrows[0].is_dashed), ("save [Tom]", true));
    assert_eq!(diagram.lanes[1].kind, "database");
    assert!(diagram.periods.iter().all(|period| period.kind != PeriodKind::Operation));
}

#[test]
fn a_note_outlives_its_node() {
    let commands = ["50ms send c1 20 from n1 to n2", "500ms crash n2"];
    let playback = playback("snapshot", "load=off", &commands, 600);
    let spec = DiagramSpec { notes: Vec::from_iter(Template::parse("got:gets_{1}")), ..lanes("n1 n2") };
    let points = MessageDiagram::of(&playback, &spec, &[]).points;
    assert!(points.iter().any(|point| point.lane == Some(1) && point.note.as_deref() == Some("gets 20")));
}

#[test]
fn a_slow_network_is_a_band_across_all_lanes() {
    let commands = ["10ms link all delay 100ms", "500ms link all ok"];
    let playback = playback("lock", "load=off latency_min=20ms latency_max=20ms", &commands, 600);
    let periods = MessageDiagram::of(&playback, &lanes("n2 c1 n1"), &[]).periods;
    let [band] = &periods[..] else { panic!("{periods:?}") };
    assert_eq!((band.lane, band.kind), (0, PeriodKind::Congestion { last_lane: 2 }));
    assert!(band.label.starts_with("slow network") && band.end.is_some(), "{band:?}");
}

#[test]
fn a_snapshot_has_a_cut_and_a_bar_for_each_recording() {
    let playback = playback(
        "snapshot",
        "load=off nodes=3 latency_min=20ms latency_max=20ms",
        &["50ms snapshot c1 at n1"],
        300,
    );
    let spec = DiagramSpec {
        cut: Some("records".into()),
        role_bars: vec![("recording".into(), "recording".into())],
        ..lanes("n1 n2 n3")
    };
    let diagram = MessageDiagram::of(&playback, &spec, &[]);
    let starts = Vec::from_iter(diagram.periods.iter().map(|period| period.start));
    assert!(diagram.cut.iter().all(Option::is_some));
    assert_eq!(starts, diagram.cut, "a branch records its channels from its point of the cut");
}

#[test]
fn a_field_that_is_no_subject_can_colour_the_arrows() {
    let commands =
        ["200ms byzantine n1 equivocate", "200ms put c1 order=attack", "200ms put c2 order=retreat"];
    let playback = playback("pbft", "three_f=on load=off clients=2", &commands, 500);
    let spec = DiagramSpec {
        only: vec!["pre-prepare".into()],
        subjects: vec![("sequence-number".into(), "1".into())],
        colouring: Colouring::Subject("digest".into()),
        ..DiagramSpec::default()
    };
    let diagram = MessageDiagram::of(&playback, &spec, &[]);
    assert_eq!(
        diagram.arrows.iter().map(|arrow| arrow.tint).collect::<Vec<_>>(),
        [Tint::Value(0), Tint::Value(1)]
    );
    assert!(diagram.unknown_names().is_empty());
}

#[test]
fn a_retry_after_a_lost_response_is_not_folded() {
    let commands = ["1s put c1 a=1", "1.5s drop next 1 *->c1", "1.5s push c1 list=jazz"];
    let playback = playback("raft", "nodes=3 clients=1 load=off timeout=200ms", &commands, 2_500);
    let diagram = MessageDiagram::of(&playback, &DiagramSpec::default(), &[]);
    let loss = diagram.arrows.iter().position(|arrow| arrow.fate.is_lost()).unwrap();
    assert!(diagram.arrows[loss..].iter().any(|arrow| diagram.lanes[arrow.from].actor.is_client()));
    assert_eq!(diagram.tally.folded, 0);
}

#[test]
fn a_subject_hides_only_messages_that_have_another_value() {
    let playback = playback("paxos", "load=off", &["1s put c1 a=1", "2s put c1 a=2"], 3_000);
    let about =
        |name: &str| DiagramSpec { subjects: vec![(name.into(), "2".into())], ..DiagramSpec::default() };
    let accepts =
        |diagram: &MessageDiagram| diagram.arrows.iter().filter(|arrow| arrow.label == "Accepted").count();
    let all = MessageDiagram::of(&playback, &DiagramSpec::default(), &[]);
    let second = MessageDiagram::of(&playback, &about("slot"), &[]);
    assert!(0 < accepts(&second) && accepts(&second) < accepts(&all));
    assert!(second.arrows.iter().any(|arrow| arrow.label == "Promise"), "an empty promise has no slot");
    assert!(
        second.tally.hidden.contains_key(&HiddenReason::OtherSubjects) && second.unknown_names().is_empty()
    );

    let misspelt = DiagramSpec { value: Some("promiced,chosen.9".into()), ..about("slott") };
    assert_eq!(MessageDiagram::of(&playback, &misspelt, &[]).unknown_names().len(), 3);
}

#[test]
fn the_future_is_drawn_only_once_it_has_been_seen() {
    let mut playback = late_write();
    let spec = DiagramSpec::default();
    let mut live = LiveDiagram::default();
    live.update(&playback, &spec, &[], false);
    let whole = live.diagram().clone();
    let revision = live.revision();

    playback.jump_to(RunPosition::end_of(Time::millis(100)));
    live.update(&playback, &spec, &[], false);
    assert_eq!((live.diagram(), live.revision()), (&whole, revision));
    assert_matches_trace(&MessageDiagram::of(&playback, &spec, &[]), &playback, "a fresh diagram");

    let mut run = playback.run().clone();
    run.commands.truncate(1);
    playback.switch_run_keeping_old_branch(run, RunPosition::end_of(Time::millis(100)));
    live.update(&playback, &spec, &[], false);
    assert_matches_trace(live.diagram(), &playback, "another branch");
}

#[test]
fn a_diagram_that_grew_equals_one_made_at_once() {
    let mut playback = Playback::new(late_write().run().clone());
    let spec = DiagramSpec { value: Some("list".into()), ..DiagramSpec::default() };
    let mut live = LiveDiagram::default();
    for millis in (0..3_000).step_by(37) {
        playback.advance_to(Time::millis(millis));
        live.update(&playback, &spec, &[], false);
    }
    assert_eq!(*live.diagram(), MessageDiagram::of(&playback, &spec, &[]));
}

#[test]
fn a_partition_is_a_band_only_between_lanes_that_it_separates() {
    let commands = ["50ms partition c1 | n1", "60ms put c1 tue=Raj"];
    let playback = playback("lock", "load=off latency_min=20ms latency_max=20ms", &commands, 300);
    let faults = |actors: &str, marks: &[Mark]| -> Vec<PeriodKind> {
        let periods = MessageDiagram::of(&playback, &lanes(actors), marks).periods;
        periods.iter().map(|period| period.kind).filter(|kind| *kind != PeriodKind::Operation).collect()
    };
    assert_eq!(faults("c1 n1", &[]), [PeriodKind::Partition]);
    assert_eq!(faults("c1 n2 n1", &[]), [PeriodKind::PartialPartition { lanes: 0b101 }]);

    let request = MessageDiagram::of(&playback, &lanes("c1 n2"), &[]).arrows[0].sent_by;
    let marks = [mark(Target { events: vec![request], ..Target::default() })];
    assert_eq!(faults("c1 n1", &marks), [PeriodKind::Partition]);
    let without_losses = DiagramSpec { only: vec!["lock".into()], ..lanes("c1 n1") };
    let periods = MessageDiagram::of(&playback, &without_losses, &marks).periods;
    assert!(periods.iter().all(|period| period.kind == PeriodKind::Operation), "{periods:?}");
}

#[test]
fn a_marked_event_shows_its_unchanged_value_and_a_label_its_detail() {
    let playback = late_write();
    let detail = Some(DetailSpec { noun: "ID".into(), name: "number".into() });
    let spec = DiagramSpec { value: Some("list".into()), detail, ..lanes("c2 n1") };
    let plain = MessageDiagram::of(&playback, &spec, &[]);
    let read =
        plain.arrows.iter().find(|arrow| arrow.label.starts_with("read (ID ")).unwrap().ended_by.unwrap();
    let values = |diagram: &MessageDiagram| diagram.points[diagram.point_index(read).unwrap()].values.clone();
    assert!(values(&plain).is_empty());

    let marked =
        MessageDiagram::of(&playback, &spec, &[mark(Target { events: vec![read], ..Target::default() })]);
    assert_eq!(values(&marked), ["nothing"]);
}

#[test]
fn a_long_run_keeps_its_latest_part_and_counts_the_rest() {
    let playback = playback("raft", "", &[], 30_000);
    let diagram = MessageDiagram::of(&playback, &DiagramSpec::default(), &[]);
    assert_matches_trace(&diagram, &playback, "raft");
    assert!(diagram.arrows.len() <= 160 && diagram.tally.hidden.contains_key(&HiddenReason::Earlier));
    assert!(!diagram.shows(&Target { messages: vec![MessageId(0)], ..Target::default() }));
}

#[test]
fn marks_keep_their_causes_and_an_event_has_a_past_and_a_future() {
    let playback = late_write();
    let whole = MessageDiagram::of(&playback, &lanes("n2 c1 c2 n1"), &[]);
    let write = whole.arrows.iter().find(|arrow| arrow.was_held).unwrap();
    let target = Target { events: vec![write.sent_by], ..Target::default() };

    let spec = DiagramSpec { is_limited_to_marks: true, ..DiagramSpec::default() };
    let limited = MessageDiagram::of(&playback, &spec, &[mark(target.clone())]);
    assert_matches_trace(&limited, &playback, "limited");
    assert!(limited.shows(&target) && limited.arrows.iter().any(|arrow| arrow.message == write.message));
    assert_eq!(limited.lane_of(ActorId::client(2)), None);
    assert!(!limited.shows(&Target { events: vec![EventId(u64::MAX)], ..Target::default() }));

    let listed = DiagramSpec { messages: vec![write.message], ..spec };
    assert_eq!(MessageDiagram::of(&playback, &listed, &[]).tally.drawn, 1);

    // c2 has not heard from c1's write, nor c1 from c2.
    let cone = whole.cone(write.sent_by).unwrap();
    assert_eq!(cone.past.iter().map(Option::is_some).collect::<Vec<_>>(), [true, true, false, true]);
    assert_eq!((cone.future[2], cone.future[3]), (None, write.ended_by.map(|end| whole.column_of(end))));
}

fn issue(playback: &mut Playback, command: Command) {
    playback.issue_command(command).unwrap();
    while playback.advance_seek_and_checks(u64::MAX) != run::PlaybackProgress::Done {}
}

/// Asserts that the waiting arrows are exactly the messages in the board's inboxes.
fn assert_matches_board(diagram: &MessageDiagram, playback: &Playback, context: &str) {
    let board = playback.board().unwrap();
    let has_lanes = |message: &&run::moves::Message| {
        diagram.lane_of(message.from).and(diagram.lane_of(message.to)).is_some()
    };
    let in_inboxes = board.messages().map(|waiting| &waiting.message).filter(has_lanes);
    let mut in_inboxes = Vec::from_iter(in_inboxes.map(|message| message.id));
    in_inboxes.sort();

    let waiting = diagram.arrows.iter().filter(|arrow| arrow.is_waiting);
    assert_eq!(Vec::from_iter(waiting.map(|arrow| arrow.message)), in_inboxes, "{context}");
}

#[test]
fn in_move_mode_the_diagram_shows_the_inboxes_and_a_forecast_comes_true() {
    let mut ghosts = 0;
    for lab in testkit::every_nth_unless_deep(catalog::labs().iter(), 3) {
        let mut playback = Playback::new(Run::new(*lab));
        playback.advance_to(Time::millis(30));
        issue(&mut playback, ModeCommand::On(Granularity::Plain).into());

        let actors = playback.board().unwrap().actors.iter().map(|card| card.id).collect();
        let spec = DiagramSpec { actors, ..DiagramSpec::default() };
        let mut live = LiveDiagram::default();
        live.update(&playback, &spec, &[], false);
        for turn in 0..testkit::pick_by_test_depth(12_u64, 40) {
            let moves: Vec<Move> = playback.board().unwrap().moves().cloned().collect();
            let chosen =
                &moves[(sim::environment::random::finalize_hash(turn) % moves.len() as u64) as usize];
            let context = format!("{}, move {turn}: {}", lab.about().id, chosen.sentence);
            let before = live.diagram().clone();
            let forecast = before.forecast(&playback.preview_move(&chosen.command).unwrap(), &spec);

            issue(&mut playback, chosen.command.clone());
            live.update(&playback, &spec, &[], false);
            let after = live.diagram();
            assert_matches_trace(after, &playback, &context);
            assert_matches_board(after, &playback, &context);

            let is_new = |message: MessageId| before.arrows.iter().all(|arrow| arrow.message != message);
            let sent = after.arrows.iter().filter(|arrow| arrow.is_waiting && is_new(arrow.message));
            let mut sent = Vec::from_iter(sent.map(|arrow| (arrow.from, arrow.to)));
            let mut foretold = Vec::from_iter(forecast.sent.iter().map(|ghost| (ghost.from, ghost.to)));
            sent.sort_unstable();
            foretold.sort_unstable();
            assert_eq!(sent, foretold, "{context}");
            ghosts += sent.len();

            if let Some((index, fate)) = forecast.arrow {
                let arrow = after.arrows.iter().find(|arrow| arrow.message == before.arrows[index].message);
                assert_eq!(arrow.unwrap().fate, fate, "{context}");
            }
        }
    }
    assert!(ghosts > 0);
}

#[test]
fn moves_are_noted_by_their_effects_and_an_undone_delivery_waits_again() {
    let mut playback = playback("raft", "nodes=3 load=off prevote=off", &[], 1);
    let spec = lanes("n1 n2 n3");
    let mut live = LiveDiagram::default();
    let mut positions = Vec::new();
    for command in ["moves on", "fire n1 election", "drop n1->n3", "deliver n1->n2", "deliver n2->n1"] {
        issue(&mut playback, parse_command(command).unwrap());
        live.update(&playback, &spec, &[], false);
        positions.push(playback.shown_moment());
    }

    let diagram = live.diagram();
    let notes = Vec::from_iter(diagram.points.iter().filter_map(|point| point.note.as_deref()));
    assert_eq!(notes, ["election timer: candidate", "leader"]);
    let roles = [RoleCategory::Candidate, RoleCategory::Leader].map(PeriodKind::Role);
    assert_eq!(Vec::from_iter(diagram.periods.iter().map(|period| period.kind)), roles);
    assert!(diagram.columns.iter().all(|column| column.wait.is_none()));
    assert!(diagram.arrows.iter().all(|arrow| !arrow.was_held));

    playback.jump_to(positions[3]);
    while playback.advance_seek_and_checks(u64::MAX) != run::PlaybackProgress::Done {}
    live.update(&playback, &spec, &[], false);
    assert_matches_board(live.diagram(), &playback, "after undoing");

    let preview = playback.preview_move(&parse_command("deliver n2->n1").unwrap()).unwrap();
    let forecast = live.diagram().forecast(&preview, &spec);
    assert_eq!((forecast.lane, forecast.note.as_deref()), (Some(0), Some("leader")));
    let without_n3 = lanes("n1 n2");
    let partial = MessageDiagram::of(&playback, &without_n3, &[]).forecast(&preview, &without_n3);
    assert_eq!((partial.sent.len(), partial.hidden), (1, 1));
}
