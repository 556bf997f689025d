//! Cluster fixtures for the tests, benchmarks and screenshots of the canvas, the timeline and the strip.
//!
//! [`desk`] is a five-node Raft cluster whose first leader is partitioned from the others. [`crowd`] has any number of nodes and
//! messages in flight, and [`busy`] is a story with any number of arrows.

#![allow(dead_code, reason = "each user of this file takes a part of it")]

pub mod strips;

use sim::command::{ActorSelector, Command};
use sim::trace::timeline_data::{
    ActorStatePeriod, ExecutedCommand, MessageArrow, MessageOutcome, OperationOutcome, OperationRecord, Role,
    RoleCategory, TimelineActorState, TimelineLane, Value,
};
use sim::view::{
    ActiveFault, ActorStatus, ActorView, InFlightMessageView, LogCell, LogCellState, LogRow, StatePanel,
    StatePanelBody,
};
use sim::{ActorId, ClusterView, EventId, MessageId, OperationId, RunPosition, Span, Time, TimelineData};

/// The ID of the node with this number, such as `n1`.
pub const fn n(number: u16) -> ActorId {
    ActorId::node(number)
}

/// The ID of the client with this number, such as `c1`.
pub const fn c(number: u16) -> ActorId {
    ActorId::client(number)
}

fn role(rank: RoleCategory, version: u64) -> Role {
    let label = match rank {
        RoleCategory::Leader => "leader",
        RoleCategory::Candidate => "candidate",
        RoleCategory::Follower => "follower",
        RoleCategory::Learner => "learner",
        RoleCategory::Client => "client",
    };
    Role { rank, label, version }
}

/// Builds a [`TimelineData`]. Arrows can be added in any order.
struct Scribe {
    story: TimelineData,
    events: u64,
}

impl Scribe {
    fn new(nodes: u16, clients: u16) -> Self {
        let lanes = (1..=nodes).map(n).chain((1..=clients).map(c)).map(|actor| TimelineLane {
            actor,
            name: actor.to_string().into(),
            bands: vec![ActorStatePeriod {
                from: Time::ZERO,
                event: EventId(0),
                state: TimelineActorState::Up,
            }],
        });
        let kinds = vec!["vote", "granted", "append", "ok", "heartbeat"];
        Self { story: TimelineData { lanes: lanes.collect(), kinds, ..TimelineData::default() }, events: 0 }
    }

    fn band(&mut self, actor: ActorId, ms: u64, state: TimelineActorState) {
        self.events += 1;
        let event = EventId(self.events);
        if let Some(lane) = self.story.lanes.iter_mut().find(|lane| lane.actor == actor) {
            lane.bands.push(ActorStatePeriod { from: Time::millis(ms), event, state });
        }
    }

    fn becomes(&mut self, actor: ActorId, ms: u64, rank: RoleCategory, term: u64) {
        self.band(actor, ms, TimelineActorState::Role(role(rank, term)));
    }

    fn send(
        &mut self,
        (from, to): (ActorId, ActorId),
        (sent, ended): (u64, u64),
        kind: u16,
        end: MessageOutcome,
        rank: RoleCategory,
    ) {
        self.events += 1;
        let ended = if end == MessageOutcome::InFlight { Time::MAX } else { Time::millis(ended) };
        self.story.arrows.push(MessageArrow {
            sent: Time::millis(sent),
            ended,
            sent_by: EventId(self.events),
            end_event: EventId(self.events + 1),
            from,
            to,
            kind,
            end,
            is_request: matches!(kind, 0 | 2 | 4),
            routine: kind == 4 || (kind == 3 && rank == RoleCategory::Follower && sent % 5 != 0),
            rank,
        });
    }

    /// Adds a request from `from` to each node in `to`, and each node's response.
    fn round(&mut self, from: ActorId, to: &[ActorId], sent: u64, kind: u16, rank: RoleCategory) {
        for (index, &other) in (0u64..).zip(to) {
            let flight = 34 + 11 * (index + from.number() as u64) % 29 + 9 * index;
            self.send((from, other), (sent, sent + flight), kind, MessageOutcome::Delivered, rank);
            let answer = if kind == 0 { 1 } else { 3 };
            let back = sent + flight + 1;
            self.send(
                (other, from),
                (back, back + 40 + 7 * index),
                answer,
                MessageOutcome::Delivered,
                RoleCategory::Follower,
            );
        }
    }

    fn lose(&mut self, from: ActorId, to: &[ActorId], sent: u64, kind: u16, rank: RoleCategory) {
        for (index, &other) in (0u64..).zip(to) {
            self.send(
                (from, other),
                (sent, sent + 12 + 14 * index),
                kind,
                MessageOutcome::LostToPartition,
                rank,
            );
        }
    }

    fn operation(
        &mut self,
        client: ActorId,
        what: &str,
        from: u64,
        to: Option<u64>,
        outcome: OperationOutcome,
    ) {
        let id = OperationId(self.story.operations.len() as u64);
        let (function, value) = what.split_once(' ').unwrap_or((what, ""));
        self.story.operations.push(OperationRecord {
            id,
            client,
            process: u64::from(client.number()),
            function: if function == "read" { "read" } else { "write" },
            key: "".into(),
            input: [Value::from(value)].into_iter().collect(),
            output: if function == "read:" {
                [Value::from(value)].into_iter().collect()
            } else {
                Default::default()
            },
            invoked: Time::millis(from),
            invoked_by: EventId(0),
            completed: to.map(Time::millis),
            completed_by: None,
            outcome,
            answered_by: None,
            label: what.into(),
        });
    }

    fn mark(&mut self, ms: u64, word: &str, text: &str) {
        self.story.marks.push(ExecutedCommand {
            at: Time::millis(ms),
            event: EventId(1),
            command: sim::command::parse_command(text).ok(),
            word: word.into(),
            text: text.into(),
            nothing_to_do: false,
            why: "".into(),
            by_chaos: false,
        });
    }

    fn done(mut self, end: Time) -> TimelineData {
        let mut arrows: Vec<MessageArrow> = self.story.arrows.iter().collect();
        arrows.sort_by_key(|arrow| arrow.sent);
        self.story.arrows = arrows.into_iter().collect();
        let flights = self.story.arrows.iter().filter(|arrow| arrow.ended != Time::MAX);
        self.story.longest_flight = flights.map(|arrow| arrow.ended.0 - arrow.sent.0).max().unwrap_or(0);
        self.story.end = end;
        self.story
    }
}

/// The timeline data for [`desk`].
pub fn desk_story() -> TimelineData {
    let mut scribe = Scribe::new(5, 2);
    for node in 1..=5 {
        scribe.becomes(n(node), 0, RoleCategory::Follower, 0);
    }
    scribe.becomes(n(1), 210, RoleCategory::Candidate, 1);
    scribe.round(n(1), &[n(2), n(3), n(4), n(5)], 210, 0, RoleCategory::Candidate);
    scribe.becomes(n(1), 330, RoleCategory::Leader, 1);
    for sent in [335, 545, 640, 945, 1040, 1240] {
        let kind = if [545, 1040].contains(&sent) { 2 } else { 4 };
        scribe.round(n(1), &[n(2), n(3), n(4), n(5)], sent, kind, RoleCategory::Leader);
    }
    scribe.mark(1600, "partition", "partition n1 | n2 n3 n4 n5");
    for sent in [1540, 1845, 2140, 2445] {
        scribe.lose(n(1), &[n(2), n(3), n(4), n(5)], sent, 4, RoleCategory::Leader);
    }
    scribe.becomes(n(3), 2120, RoleCategory::Candidate, 2);
    scribe.round(n(3), &[n(2), n(4), n(5)], 2130, 0, RoleCategory::Candidate);
    scribe.lose(n(3), &[n(1)], 2130, 0, RoleCategory::Candidate);
    scribe.becomes(n(3), 2250, RoleCategory::Leader, 2);
    scribe.round(n(3), &[n(2), n(4), n(5)], 2255, 2, RoleCategory::Leader);
    scribe.send((n(3), n(4)), (2600, 0), 2, MessageOutcome::InFlight, RoleCategory::Leader);
    for (to, ms) in [(2, 2640), (5, 2650)] {
        scribe.send((n(3), n(to)), (2600, ms), 2, MessageOutcome::Delivered, RoleCategory::Leader);
    }
    scribe.send((n(2), n(3)), (2641, 0), 3, MessageOutcome::InFlight, RoleCategory::Follower);
    scribe.send((n(5), n(3)), (2651, 0), 3, MessageOutcome::InFlight, RoleCategory::Follower);
    scribe.operation(c(1), "write rice", 500, Some(750), OperationOutcome::Ok);
    scribe.operation(c(2), "write milk", 1000, Some(1230), OperationOutcome::Ok);
    scribe.operation(c(2), "write salt", 2550, None, OperationOutcome::Pending);
    scribe.done(Time::millis(2690))
}

fn flight(
    id: u64,
    (from, to): (ActorId, ActorId),
    (sent, arrives): (u64, u64),
    kind: &'static str,
    label: &str,
) -> InFlightMessageView {
    InFlightMessageView {
        id: MessageId(id),
        from,
        to,
        kind,
        number: 1,
        label: label.to_owned(),
        detail: format!("{kind} {from}→{to}, term 2"),
        is_request: kind != "ok",
        routine: false,
        bytes: 100,
        sent: Time::millis(sent),
        arrives: Time::millis(arrives),
        held: false,
        waiting: false,
        will_be_lost: false,
    }
}

fn pairs(actors: &[ActorId]) -> Vec<(ActorId, ActorId)> {
    let nodes: Vec<ActorId> = actors.iter().copied().filter(|actor| actor.is_node()).collect();
    let mut links = Vec::new();
    for (index, &a) in nodes.iter().enumerate() {
        links.extend(nodes[index + 1..].iter().map(|&b| (a, b)));
    }
    for &client in actors.iter().filter(|actor| actor.is_client()) {
        links.extend(nodes.iter().map(|&node| (node, client)));
    }
    links
}

fn node(number: u16, rank: RoleCategory, term: u64) -> ActorView {
    let mut actor = ActorView::new(n(number));
    actor.role = Some(role(rank, term));
    actor.headline = format!("{:?} of term {term}", rank);
    if rank == RoleCategory::Follower {
        actor.timer = Some((Span::millis(300), Span::millis(40 + 220 / u64::from(number))));
    }
    actor
}

/// A five-node Raft cluster in which n1 is partitioned and has not yet learned that n3 is the leader.
pub fn desk() -> (ClusterView, TimelineData) {
    let mut actors = vec![
        node(1, RoleCategory::Leader, 1),
        node(2, RoleCategory::Follower, 2),
        node(3, RoleCategory::Leader, 2),
        node(4, RoleCategory::Follower, 2),
        node(5, RoleCategory::Follower, 2),
        ActorView::new(c(1)),
        ActorView::new(c(2)),
    ];
    actors[0].stale = true;
    actors[5].waiting = Some(("write tea".into(), "about to".into()));
    actors[6].waiting = Some(("write salt".into(), "waits for n3".into()));
    let links = pairs(&actors.iter().map(|actor| actor.id).collect::<Vec<_>>());
    let story = desk_story();
    let id = |from, to| {
        let found = story
            .arrows
            .iter()
            .rposition(|arrow| arrow.from == from && arrow.to == to && arrow.end == MessageOutcome::InFlight);
        found.map_or(u64::MAX, |at| at as u64)
    };
    let view = ClusterView {
        moment: RunPosition { at: Time::millis(2690), after: 4 },
        events: EventId(400),
        in_flight: vec![
            flight(id(n(3), n(4)), (n(3), n(4)), (2600, 2720), "append", "add salt"),
            flight(id(n(2), n(3)), (n(2), n(3)), (2641, 2760), "ok", "ok"),
            flight(id(n(5), n(3)), (n(5), n(3)), (2651, 2755), "ok", "ok"),
        ],
        broken: vec![ActiveFault {
            text: "n1 | n2 n3 n4 n5".into(),
            verb: "reconnect",
            mend: Command::Reconnect(Some(Box::new(Command::Partition {
                groups: vec![
                    vec![ActorSelector::Actor(n(1))],
                    (2..=5).map(|node| ActorSelector::Actor(n(node))).collect(),
                ],
                span: None,
            }))),
            pothole: false,
            sides: vec![vec![n(1)], vec![n(2), n(3), n(4), n(5)]],
            one_way: false,
        }],
        state_panels: vec![desk_strip()],
        links,
        unavailable: None,
        actors,
    };
    (view, story)
}

/// Queues `count` messages at the receiving end of `link`.
fn queue_messages(view: &mut ClusterView, link: (ActorId, ActorId), count: u32) {
    view.actors[usize::from(link.1.number()) - 1].queue = count;
    for _ in 0..count {
        let id = 1_000 + view.in_flight.len() as u64;
        view.in_flight.push(InFlightMessageView { waiting: true, ..flight(id, link, (0, 10), "ask", "get") });
    }
}

/// The [`desk`] cluster with enough faults to show every badge.
pub fn broken_desk() -> (ClusterView, TimelineData) {
    let (mut view, story) = desk();
    view.actors[1].status = ActorStatus::Down;
    view.actors[1].role = None;
    view.actors[1].timer = None;
    view.actors[2].slow = 10;
    queue_messages(&mut view, (n(1), n(3)), 7);
    view.actors[3].status = ActorStatus::Paused;
    queue_messages(&mut view, (n(1), n(4)), 12);
    view.actors[4].disk = "slow 10x".into();
    view.actors[4].clock_offset = 12_000_000;
    view.actors[4].unsynced = 3;
    view.in_flight[0].held = true;
    view.in_flight[1].waiting = true;
    let crashed = Command::Restart(ActorSelector::Actor(n(2)));
    view.broken.push(ActiveFault {
        text: "n2 down".into(),
        verb: "restart",
        mend: crashed,
        pothole: false,
        sides: vec![vec![n(2)]],
        one_way: false,
    });
    view.broken.push(ActiveFault {
        text: "n3→n5".into(),
        verb: "reconnect",
        mend: Command::Reconnect(Some(Box::new(Command::PartitionOneWay {
            from: vec![ActorSelector::Actor(n(3))],
            to: vec![ActorSelector::Actor(n(5))],
            span: None,
        }))),
        pothole: false,
        sides: vec![vec![n(3)], vec![n(5)]],
        one_way: true,
    });
    (view, story)
}

/// Three nodes and a client, as a new user first sees them.
pub fn first() -> (ClusterView, TimelineData) {
    let mut actors = vec![
        node(1, RoleCategory::Leader, 1),
        node(2, RoleCategory::Follower, 1),
        node(3, RoleCategory::Follower, 1),
        ActorView::new(c(1)),
    ];
    actors[3].waiting = Some(("milk".into(), String::new()));
    let links = pairs(&actors.iter().map(|actor| actor.id).collect::<Vec<_>>());
    let mut scribe = Scribe::new(3, 1);
    scribe.send((n(1), n(2)), (1000, 0), 2, MessageOutcome::InFlight, RoleCategory::Leader);
    scribe.send((n(3), n(1)), (1020, 0), 3, MessageOutcome::InFlight, RoleCategory::Follower);
    let story = scribe.done(Time::millis(1050));
    let view = ClusterView {
        moment: RunPosition::end_of(Time::millis(1050)),
        events: EventId(20),
        in_flight: vec![
            flight(0, (n(1), n(2)), (1000, 1100), "append", "add milk"),
            flight(1, (n(3), n(1)), (1020, 1130), "ok", "ok"),
        ],
        broken: vec![],
        state_panels: vec![],
        links,
        unavailable: None,
        actors,
    };
    (view, story)
}

/// An online shop: two clients call a gateway, which calls three services, which call a sharded store. The gateway also calls the
/// last shard directly.
pub fn services() -> (ClusterView, TimelineData) {
    let mut actors: Vec<ActorView> = (1..=6).map(|number| ActorView::new(n(number))).collect();
    actors.extend([ActorView::new(c(1)), ActorView::new(c(2))]);
    for (at, badge) in
        ["12 open", "cart", "prices", "stock, 2 retries", "shard 1", "shard 2"].into_iter().enumerate()
    {
        actors[at].badge = badge.to_owned();
    }
    actors[3].slow = 10;
    actors[6].waiting = Some(("buy tea".into(), "waits for n1".into()));
    let mut scribe = Scribe::new(6, 2);
    let calls = [
        (c(1), n(1)),
        (c(2), n(1)),
        (n(1), n(2)),
        (n(1), n(3)),
        (n(1), n(4)),
        (n(2), n(5)),
        (n(3), n(5)),
        (n(4), n(6)),
        (n(1), n(6)),
    ];
    for (ms, pair) in (100..).step_by(20).zip(calls) {
        scribe.send(pair, (ms, ms + 15), 2, MessageOutcome::Delivered, RoleCategory::Follower);
    }
    scribe.send((n(1), n(6)), (600, 0), 2, MessageOutcome::InFlight, RoleCategory::Follower);
    scribe.send((n(2), n(5)), (610, 0), 3, MessageOutcome::InFlight, RoleCategory::Follower);
    let story = scribe.done(Time::millis(640));
    let links = pairs(&actors.iter().map(|actor| actor.id).collect::<Vec<_>>());
    let mut view = ClusterView {
        moment: RunPosition::end_of(Time::millis(640)),
        events: EventId(40),
        in_flight: vec![
            flight(9, (n(1), n(6)), (600, 680), "ask", "reserve"),
            flight(10, (n(2), n(5)), (610, 690), "ok", "ok"),
        ],
        broken: vec![],
        state_panels: vec![],
        links,
        unavailable: None,
        actors,
    };
    for (link, count) in [((c(1), n(1)), 12), ((n(1), n(4)), 3), ((n(2), n(5)), 140)] {
        queue_messages(&mut view, link, count);
    }
    (view, story)
}

/// The column layout for [`services`].
pub fn service_columns() -> Vec<Vec<ActorId>> {
    vec![vec![c(1), c(2)], vec![n(1)], vec![n(2), n(3), n(4)], vec![n(5), n(6)]]
}

/// The column layout for a [`crowd`] of thirty nodes.
pub fn crowd_columns() -> Vec<Vec<ActorId>> {
    vec![
        vec![c(1)],
        vec![n(1)],
        (2..=12).map(n).collect(),
        (13..=22).map(n).collect(),
        (23..=30).map(n).collect(),
    ]
}

fn desk_strip() -> StatePanel {
    let cell =
        |column: u64, version: u64, text: &str, state| LogCell { column, version, text: text.into(), state };
    let row = |actor, entries: &[(u64, &str, LogCellState)]| LogRow {
        actor,
        first: 1,
        cells: (1..)
            .zip(entries)
            .map(|(column, (term, text, state))| cell(column, *term, text, *state))
            .collect(),
    };
    use LogCellState::{Applied, Committed, Durable, Written};
    let start = [(1, "start", Applied), (1, "rice", Applied), (1, "milk", Committed)];
    let with = |more: &[(u64, &'static str, LogCellState)]| [&start[..], more].concat();
    StatePanel {
        title: "Logs",
        legend: "number and colour: term; filled: this node knows it is committed",
        body: StatePanelBody::Cells(vec![
            row(n(1), &start),
            row(n(2), &with(&[(2, "start", Committed), (2, "salt", Durable)])),
            row(n(3), &with(&[(2, "start", Committed), (2, "salt", Durable)])),
            row(n(4), &with(&[(2, "start", Committed)])),
            row(n(5), &with(&[(2, "start", Committed), (2, "salt", Written)])),
        ]),
    }
}

/// A strip of `rows` rows with `columns` entries each.
pub fn long_strip(rows: u16, columns: u64) -> StatePanel {
    let row = |actor| LogRow {
        actor,
        first: 4,
        cells: (4..=columns)
            .map(|column| LogCell {
                column,
                version: 1 + column / 40,
                text: "x=17".into(),
                state: if column + 3 < columns { LogCellState::Applied } else { LogCellState::Volatile },
            })
            .collect(),
    };
    StatePanel {
        title: "Logs",
        legend: "number and colour: term",
        body: StatePanelBody::Cells((1..=rows).map(|number| row(n(number))).collect()),
    }
}

/// A cluster of `nodes` nodes with `messages` messages in flight at 1 s, and a story from [`busy`].
pub fn crowd(nodes: u16, messages: u64) -> (ClusterView, TimelineData) {
    let mut actors: Vec<ActorView> = (1..=nodes)
        .map(|number| {
            node(number, if number == 1 { RoleCategory::Leader } else { RoleCategory::Follower }, 3)
        })
        .collect();
    actors.push(ActorView::new(c(1)));
    let flights = (0..messages)
        .map(|index| {
            let from = 1 + (index / 4 % u64::from(nodes)) as u16;
            let to = 1 + ((index * 7 + 3) % u64::from(nodes)) as u16;
            let to = if to == from { 1 + to % nodes } else { to };
            let (kind, label) = if index / 4 % 3 == 0 { ("ok", "ok") } else { ("append", "add x=1") };
            InFlightMessageView {
                number: 1 + (index / u64::from(nodes)) as u32,
                ..flight(index, (n(from), n(to)), (900 + index / 4 % 90, 1001 + index % 80), kind, label)
            }
        })
        .collect();
    let links = pairs(&actors.iter().map(|actor| actor.id).collect::<Vec<_>>());
    let view = ClusterView {
        moment: RunPosition::end_of(Time::millis(1000)),
        events: EventId(messages),
        in_flight: flights,
        broken: vec![],
        state_panels: vec![],
        links,
        unavailable: None,
        actors,
    };
    (view, busy(nodes, 2_000, Time::millis(1000)))
}

/// A story with `arrows` messages between `nodes` nodes, ending at `end`.
pub fn busy(nodes: u16, arrows: u64, end: Time) -> TimelineData {
    let mut scribe = Scribe::new(nodes, 1);
    scribe.becomes(n(1), 1, RoleCategory::Leader, 1);
    let mut story = scribe.done(end);
    story.longest_flight = 40_000_000;
    story.arrows = (0..arrows)
        .map(|index| {
            let sent = Time(end.0 / arrows.max(1) * index);
            let from = 1 + (index * 5 % u64::from(nodes)) as u16;
            let to = 1 + ((index * 11 + 2) % u64::from(nodes)) as u16;
            let lost = index % 17 == 0;
            MessageArrow {
                sent,
                ended: sent + Span(10_000_000 + index * 7919 % 30_000_000),
                sent_by: EventId(index),
                end_event: EventId(index + 1),
                from: n(from),
                to: n(to),
                kind: if lost { 0 } else { 2 },
                end: if lost { MessageOutcome::LostOnLink } else { MessageOutcome::Delivered },
                is_request: true,
                routine: index % 2 == 0,
                rank: if from == 1 { RoleCategory::Leader } else { RoleCategory::Follower },
            }
        })
        .collect();
    story
}
