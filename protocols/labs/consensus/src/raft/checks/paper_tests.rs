//! The classic table-driven unit tests for Raft, after raft-rs's test_raft_paper. Each gives one node a constructed message and
//! checks its reaction. A log is written as the terms of its entries.
//!
//! The test message replaces a vote request that is held on the link, so that it arrives like any other message.

use crate::raft::node::Role;
use crate::raft::{
    Actor, Configuration, Entry, EntryId, EntryPayload, LogIndex, Message, MessageBody, RaftNode, RaftStore,
    Settings, Snapshot, Term,
};
use crate::store::KeyValueStore;
use sim::command::chaos::ChaosLevel;
use sim::lab::{RunSetup, Simulation};
use sim::trace::TraceRecorder;
use sim::{ActorId, Parameters, RunPosition, Span, Time, TimedCommand, World};
use std::cell::RefCell;
use std::sync::Arc;

thread_local! {
    static INJECTED_MESSAGE: RefCell<Option<Message>> = const { RefCell::new(None) };
}

/// Takes the message that [`TestCluster::inject_message`] wants to substitute for a tampered one.
pub(crate) fn take_injected_message() -> Option<Message> {
    INJECTED_MESSAGE.with(|slot| slot.borrow_mut().take())
}

const fn node_id(number: u16) -> ActorId {
    ActorId::node(number)
}

/// A cluster in which every message is held until the test delivers it.
struct TestCluster {
    world: World<RaftStore>,
    commands: Vec<TimedCommand>,
}

impl TestCluster {
    fn new(nodes: u16, set: &[&str]) -> Self {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        let nodes = format!("nodes={nodes}");
        let fixed = [
            "load=off",
            "clients=1",
            "prevote=off",
            "leader_stickiness=off",
            "snapshot_every=0",
            "processing_time=0s",
        ];
        let long_timeouts =
            ["election_min=30s", "election_max=60s", "sync_min=1us", "sync_max=1us", "heartbeat=20s"];
        for assignment in [&*nodes].iter().chain(&fixed).chain(&long_timeouts).chain(set) {
            parameters.assign(assignment).unwrap();
        }
        let end = Time::millis(1_000_000);
        let setup = RunSetup { parameters, seed: 1, chaos: ChaosLevel::None, end, commands: [].into() };
        let mut bench = Self { world: World::new(setup), commands: Vec::new() };
        bench.run_for(Span::millis(1));
        bench.run_command("hold all");
        bench
    }

    fn run_for(&mut self, span: Span) {
        let until = self.world.moment().at + span;
        self.world.advance(RunPosition::end_of(until), u64::MAX, &mut TraceRecorder::discarding());
    }

    fn run_command(&mut self, command: &str) {
        let at = RunPosition::at(self.world.moment().at + Span::micros(10));
        self.commands.push(TimedCommand::new(at, sim::command::parse_command(command).unwrap()));
        self.world.set_commands(self.commands.clone().into());
        self.run_for(Span::millis(1));
    }

    /// Lets `to` receive this message, as if `from` had sent it.
    fn inject_message(&mut self, from: ActorId, to: ActorId, term: u64, body: MessageBody) {
        INJECTED_MESSAGE.with(|slot| *slot.borrow_mut() = Some(Message { term: Term(term), body }));
        self.run_command(&format!("duplicate {from}→{to} request-vote"));
        self.run_command(&format!("tamper {from}→{to} request-vote injected"));
        self.run_command(&format!("deliver {from}→{to} request-vote"));
        self.run_for(Span::millis(1));
    }

    fn node(&self, id: ActorId) -> &RaftNode {
        self.world.actor(id).and_then(Actor::server).unwrap()
    }

    fn log_terms(&self, id: ActorId) -> Vec<u64> {
        self.node(id).durable_state().log.iter().map(|(id, _)| id.term.0).collect()
    }

    /// Descriptions of the messages in flight from `from` to `to`, newest last.
    fn messages_in_flight(&self, from: ActorId, to: ActorId) -> Vec<String> {
        let flights = self.world.view().in_flight.into_iter();
        flights.filter(|f| f.from == from && f.to == to).map(|f| f.detail).collect()
    }
}

fn entries_with_terms(terms: &[u64]) -> Arc<[Entry]> {
    terms.iter().map(|term| Entry { term: Term(*term), payload: EntryPayload::NoOp }).collect()
}

fn append_entries_message(previous: (u64, u64), terms: &[u64], committed: u64) -> MessageBody {
    let previous = EntryId::new(previous.0, previous.1);
    MessageBody::AppendEntries {
        previous,
        entries: entries_with_terms(terms),
        committed: LogIndex(committed),
        round: 0,
    }
}

/// A cluster whose follower n2 has this log and is in the term of its last entry. Vote requests from n1 and n3 to n2 are held.
fn cluster_with_follower(terms: &[u64]) -> TestCluster {
    let mut bench = TestCluster::new(3, &[]);
    bench.run_command("fire n1 election");
    bench.run_command("fire n3 election");
    let term = terms.last().copied().unwrap_or(0);
    bench.inject_message(node_id(1), node_id(2), term, append_entries_message((0, 0), terms, 0));
    assert_eq!(bench.log_terms(node_id(2)), terms);
    bench
}

#[test]
fn a_node_votes_once_per_term() {
    for (vote, asks, granted) in [(None, 1, true), (None, 3, true), (Some(1), 1, true), (Some(1), 3, false)] {
        let mut bench = cluster_with_follower(&[1]);
        let last = EntryId::new(1, 1);
        if let Some(vote) = vote {
            bench.inject_message(
                node_id(vote),
                node_id(2),
                2,
                MessageBody::RequestVote { last, transfer: false },
            );
        }
        bench.inject_message(
            node_id(asks),
            node_id(2),
            2,
            MessageBody::RequestVote { last, transfer: false },
        );
        let answer = bench.messages_in_flight(node_id(2), node_id(asks)).pop().unwrap();
        let expected = if granted { "vote granted in term 2" } else { "vote denied in term 2" };
        assert_eq!(answer, expected, "after a vote for {vote:?}, n{asks} asks");
    }
}

#[test]
fn stickiness_survives_late_term_change() {
    let mut bench = TestCluster::new(3, &["reads=lease"]);
    bench.run_command("fire n1 election");
    bench.run_command("fire n3 election");
    bench.inject_message(node_id(1), node_id(2), 1, append_entries_message((0, 0), &[1], 0));
    // n3's response to an earlier pre-vote arrives late, and moves n2 to term 2.
    bench.inject_message(
        node_id(3),
        node_id(2),
        2,
        MessageBody::PreVoteReply { about: Term(1), granted: false },
    );
    assert_eq!(bench.node(node_id(2)).term(), Term(2));
    bench.inject_message(
        node_id(3),
        node_id(2),
        2,
        MessageBody::RequestVote { last: EntryId::new(1, 1), transfer: false },
    );
    assert_eq!(
        bench.messages_in_flight(node_id(2), node_id(3)),
        ["vote denied in term 2"],
        "n1 trusts its lease still"
    );
}

#[test]
fn sole_voter_leads_once_vote_is_durable() {
    let members =
        |who: &[u16]| EntryPayload::Members(Configuration::new(who.iter().map(|number| node_id(*number))));
    for longest in ["40ms", "60ms", "80ms", "100ms"] {
        let mut bench = TestCluster::new(3, &["sync_min=20ms", &format!("sync_max={longest}")]);
        bench.run_command("fire n1 election");
        bench.run_for(Span::millis(100));
        let alone = [members(&[1, 2]), members(&[2])].map(|payload| Entry { term: Term(1), payload });
        let previous = EntryId::ZERO;
        let body = MessageBody::AppendEntries {
            previous,
            entries: Arc::new(alone),
            committed: LogIndex(2),
            round: 0,
        };
        bench.inject_message(node_id(1), node_id(2), 1, body);
        // n2's log is still being synced when it writes its vote.
        bench.inject_message(node_id(1), node_id(2), 1, MessageBody::TimeoutNow);
        while !bench.node(node_id(2)).is_leader() {
            bench.run_for(Span::micros(100));
        }
        let term = bench.node(node_id(2)).term();
        bench.run_command("crash n2 keep 0");
        bench.run_command("restart n2");
        assert_eq!(bench.node(node_id(2)).term(), term, "syncs of at most {longest}");
    }
}

#[test]
fn new_server_snapshot_has_configuration() {
    let mut bench = TestCluster::new(3, &["spares=1", "snapshot_every=2"]);
    bench.run_command("fire n1 election");
    for act in ["release n1→n2", "release n2→n1", "release c1→n1"] {
        bench.run_command(act);
    }
    bench.run_for(Span::millis(200));
    bench.run_command("hold n2→n1");
    assert!(bench.node(node_id(1)).is_leader());
    // Entry 2 is on n1 alone when n4 catches up; entry 3 makes n4 a member.
    for act in ["put c1 list=a to n1", "release n1→n4", "release n4→n1", "restart n4", "add n4"] {
        bench.run_command(act);
    }
    bench.run_for(Span::millis(200));
    assert_eq!(
        bench.node(node_id(4)).durable_state().latest_configuration().map(|(index, _)| index),
        Some(LogIndex(3))
    );
    for _ in 0..3 {
        if bench.node(node_id(1)).commit_index() < LogIndex(2) {
            bench.run_command("deliver n2→n1 append-entries-ok");
        }
    }
    for _ in 0..2 {
        bench.run_command("fire n1 heartbeat");
        bench.run_for(Span::millis(100));
    }
    assert_eq!(bench.node(node_id(4)).commit_index(), LogIndex(2));
    let snapshot = bench.node(node_id(4)).durable_state().snapshot.clone().unwrap();
    assert_eq!((snapshot.last.index, &snapshot.members), (LogIndex(2), &Configuration::with_voter_count(3)));
}

#[test]
fn votes_go_to_logs_at_least_as_new() {
    let table: [(&[u64], (u64, u64), bool); 6] = [
        (&[1], (1, 1), true),
        (&[1], (2, 1), true),
        (&[1, 1], (1, 1), false),
        (&[1], (1, 2), true),
        (&[1, 1], (1, 2), true),
        (&[2], (2, 1), false),
    ];
    for (log, (index, term), granted) in table {
        let mut bench = cluster_with_follower(log);
        let last = EntryId::new(index, term);
        bench.inject_message(node_id(3), node_id(2), 3, MessageBody::RequestVote { last, transfer: false });
        let answer = bench.messages_in_flight(node_id(2), node_id(3)).pop().unwrap();
        assert_eq!(answer.contains("granted"), granted, "{log:?} asked for by {last}");
    }
}

#[test]
fn appends_need_the_entry_before_them() {
    for ((index, term), accepted) in [((1, 1), true), ((2, 2), true), ((2, 1), false), ((3, 3), false)] {
        let mut bench = cluster_with_follower(&[1, 2]);
        bench.inject_message(node_id(1), node_id(2), 3, append_entries_message((index, term), &[], 0));
        let answer = bench.messages_in_flight(node_id(2), node_id(1)).pop().unwrap();
        assert_eq!(answer.starts_with("success"), accepted, "after {index}@{term}: {answer}");
    }
}

#[test]
fn appends_replace_what_conflicts_and_only_that() {
    type Row = ((u64, u64), &'static [u64], &'static [u64]);
    let table: [Row; 4] = [
        ((2, 2), &[3], &[1, 2, 3]),
        ((1, 1), &[3, 4], &[1, 3, 4]),
        ((0, 0), &[3], &[3]),
        // A matching prefix does not truncate.
        ((0, 0), &[1], &[1, 2]),
    ];
    for (previous, new, result) in table {
        let mut bench = cluster_with_follower(&[1, 2]);
        bench.inject_message(node_id(1), node_id(2), 4, append_entries_message(previous, new, 0));
        assert_eq!(bench.log_terms(node_id(2)), result, "{new:?} after {previous:?}");
    }
}

#[test]
fn followers_commit_what_the_append_vouches_for() {
    type Row = ((u64, u64), u64, &'static [u64], u64);
    let table: [Row; 4] =
        [((1, 1), 3, &[], 1), ((1, 1), 3, &[2], 2), ((2, 2), 3, &[], 2), ((2, 2), 4, &[], 2)];
    for (previous, committed, new, result) in table {
        let mut bench = cluster_with_follower(&[1, 2]);
        bench.inject_message(node_id(1), node_id(2), 3, append_entries_message(previous, new, committed));
        assert_eq!(
            bench.node(node_id(2)).commit_index(),
            LogIndex(result),
            "{previous:?} {new:?} committed {committed}"
        );
    }
}

/// A cluster of `nodes` nodes whose leader n1 is in `term`, with this log followed by its own no-op entry.
fn cluster_with_leader(nodes: u16, log: &[u64], term: u64, set: &[&str]) -> TestCluster {
    let mut bench = TestCluster::new(nodes, set);
    for other in 2..=nodes {
        bench.run_command(&format!("fire n{other} election"));
    }
    bench.inject_message(node_id(2), node_id(1), term - 1, append_entries_message((0, 0), log, 0));
    bench.run_command("fire n1 election");
    assert_eq!(bench.node(node_id(1)).term(), Term(term));
    for voter in 2..=nodes / 2 + 1 {
        bench.inject_message(
            node_id(voter),
            node_id(1),
            term,
            MessageBody::RequestVoteReply { granted: true },
        );
    }
    assert!(bench.node(node_id(1)).is_leader());
    bench
}

#[test]
fn single_round_election_outcomes() {
    use Answer::{No, Yes};
    #[derive(Clone, Copy, PartialEq)]
    enum Answer {
        Yes,
        No,
    }
    let table: [(u16, &[Answer], &str); 7] = [
        (3, &[Yes], "leader"),
        (3, &[], "candidate"),
        (5, &[Yes, Yes], "leader"),
        (5, &[Yes], "candidate"),
        (5, &[No, No], "candidate"),
        (5, &[Yes, No, No, No], "candidate"),
        (5, &[Yes, No, No, Yes], "leader"),
    ];
    for (nodes, answers, role) in table {
        let mut bench = TestCluster::new(nodes, &[]);
        for other in 2..=nodes {
            bench.run_command(&format!("fire n{other} election"));
        }
        bench.run_command("fire n1 election");
        for (voter, answer) in (2..).zip(answers) {
            bench.inject_message(
                node_id(voter),
                node_id(1),
                1,
                MessageBody::RequestVoteReply { granted: *answer == Yes },
            );
        }
        let is = match bench.node(node_id(1)).role() {
            Role::Leader(_) => "leader",
            Role::Candidate(_) => "candidate",
            _ => "follower",
        };
        assert_eq!(
            (is, bench.node(node_id(1)).term()),
            (role, Term(1)),
            "{nodes} nodes, {} answers",
            answers.len()
        );
    }
}

#[test]
fn the_same_vote_twice_is_one_vote() {
    let mut bench = TestCluster::new(5, &[]);
    bench.run_command("fire n2 election");
    bench.run_command("fire n1 election");
    for _ in 0..3 {
        bench.inject_message(node_id(2), node_id(1), 1, MessageBody::RequestVoteReply { granted: true });
    }
    assert!(!bench.node(node_id(1)).is_leader());
}

#[test]
fn a_reply_to_a_round_that_was_never_sent_breaks_the_premise_of_reads() {
    for (round, expected) in [(0, 0), (99, 1)] {
        let mut bench = cluster_with_leader(3, &[1], 2, &[]);
        bench.inject_message(
            node_id(2),
            node_id(1),
            2,
            MessageBody::AppendEntriesOk { index: LogIndex(1), round, idle: false },
        );
        let mut report = sim::prelude::MonitorReport::default();
        super::premises::check(node_id(1), bench.node(node_id(1)), &mut report);
        assert_eq!(report.all_violations().count(), expected, "round {round}");
    }
}

#[test]
fn figure_8_old_term_entry_not_committed() {
    for (pothole, expected) in [("off", [0, 0, 3]), ("on", [1, 2, 3])] {
        let set = format!("commit_old_terms={pothole}");
        let mut bench = cluster_with_leader(3, &[1, 2], 3, &[&set]);
        assert_eq!(bench.log_terms(node_id(1)), [1, 2, 3]);
        for (index, committed) in (1..).zip(expected) {
            let matched = MessageBody::AppendEntriesOk { index: LogIndex(index), round: 0, idle: false };
            bench.inject_message(node_id(2), node_id(1), 3, matched);
            let now = bench.node(node_id(1)).commit_index();
            assert_eq!(now, LogIndex(committed), "{set}: n2 has {index}");
        }
    }
}

#[test]
fn majority_match_index_commits() {
    // Each row gives the followers' match indexes. The leader's log has terms 1, 2 and 3, and it is in term 3.
    let table: [(u16, &[u64], u64); 6] = [
        (3, &[3], 3),
        (3, &[2], 0),
        (4, &[3, 2, 1], 0),
        (4, &[3, 3], 3),
        (5, &[3, 2, 2], 0),
        (5, &[3, 3], 3),
    ];
    for (nodes, matches, committed) in table {
        let mut bench = cluster_with_leader(nodes, &[1, 2], 3, &[]);
        for (node, index) in (2..).zip(matches) {
            let matched = MessageBody::AppendEntriesOk { index: LogIndex(*index), round: 0, idle: false };
            bench.inject_message(node_id(node), node_id(1), 3, matched);
        }
        assert_eq!(bench.node(node_id(1)).commit_index(), LogIndex(committed), "{nodes} nodes, {matches:?}");
    }
}

#[test]
fn a_newer_term_makes_anyone_follow() {
    for start in ["follower", "candidate", "leader"] {
        let mut bench = match start {
            "leader" => cluster_with_leader(3, &[1], 2, &[]),
            _ => cluster_with_follower(&[1]),
        };
        let who = if start == "leader" { node_id(1) } else { node_id(2) };
        if start == "candidate" {
            bench.run_command("fire n2 election");
        }
        bench.inject_message(node_id(3), who, 9, append_entries_message((0, 0), &[], 0));
        let node = bench.node(who);
        assert_eq!((node.term(), node.known_leader()), (Term(9), Some(node_id(3))), "{start}");
    }
}

#[test]
fn candidate_follows_current_leader() {
    for term in [1, 2] {
        let mut bench = TestCluster::new(3, &[]);
        bench.run_command("fire n3 election");
        bench.run_command("fire n1 election");
        bench.inject_message(node_id(3), node_id(1), term, append_entries_message((0, 0), &[], 0));
        let node = bench.node(node_id(1));
        assert_eq!((node.known_leader(), node.term()), (Some(node_id(3)), Term(term)));
    }
}

#[test]
fn stale_term_append_is_refused() {
    let mut bench = cluster_with_follower(&[1, 2, 3, 3]);
    bench.inject_message(node_id(1), node_id(2), 2, append_entries_message((1, 1), &[2, 2, 2], 4));
    assert_eq!(bench.log_terms(node_id(2)), [1, 2, 3, 3]);
    assert_eq!(bench.node(node_id(2)).commit_index(), LogIndex(0));
    assert!(bench.messages_in_flight(node_id(2), node_id(1)).pop().unwrap().starts_with("rejects"));
}

fn snapshot_message(last: EntryId) -> MessageBody {
    let snapshot =
        Snapshot { last, members: Configuration::with_voter_count(3), store: KeyValueStore::default() };
    MessageBody::InstallSnapshot { snapshot: Arc::new(snapshot), round: 0 }
}

#[test]
fn snapshot_replaces_only_conflicting_entries() {
    let mut bench = cluster_with_follower(&[1, 1, 2, 2]);
    bench.inject_message(node_id(1), node_id(2), 3, snapshot_message(EntryId::new(2, 1)));
    assert_eq!(
        (bench.log_terms(node_id(2)), bench.node(node_id(2)).commit_index()),
        (vec![2, 2], LogIndex(2))
    );
    bench.inject_message(node_id(1), node_id(2), 3, snapshot_message(EntryId::new(1, 1)));
    assert_eq!(
        (bench.log_terms(node_id(2)), bench.node(node_id(2)).commit_index()),
        (vec![2, 2], LogIndex(2))
    );
    bench.inject_message(node_id(1), node_id(2), 3, snapshot_message(EntryId::new(4, 3)));
    assert_eq!(
        (bench.log_terms(node_id(2)), bench.node(node_id(2)).last_entry_id()),
        (vec![], EntryId::new(4, 3))
    );
}

#[test]
fn figure_7_every_follower_ends_with_the_leaders_log() {
    let log: [u64; 10] = [1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
    let followers: [&[u64]; 6] = [
        &[1, 1, 1, 4, 4, 5, 5, 6, 6],
        &[1, 1, 1, 4],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
        &[1, 1, 1, 4, 4, 4, 4],
        &[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
    ];
    for terms in followers {
        let mut bench = cluster_with_leader(3, &log, 9, &["heartbeat=50ms"]);
        let last = terms.last().copied().unwrap_or_default();
        // n2 has this log, in a term before the leader's.
        bench.inject_message(node_id(3), node_id(2), last, append_entries_message((0, 0), terms, 0));
        assert_eq!(bench.log_terms(node_id(2)), terms);
        bench.run_command("drop next 1000 *→n3");
        bench.run_command("release n1→n2");
        bench.run_command("release n2→n1");
        bench.run_for(Span::secs(2));
        assert_eq!(bench.log_terms(node_id(2)), bench.log_terms(node_id(1)), "{terms:?}");
        assert_eq!(bench.log_terms(node_id(2)).last(), Some(&9));
    }
}

#[test]
fn timeouts_are_spread_over_the_whole_range() {
    let mut seen = [0u32; 4];
    for seed in 0..200 {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        for assignment in ["nodes=1", "load=off", "election_min=100ms", "election_max=200ms"] {
            parameters.assign(assignment).unwrap();
        }
        let end = Time::millis(1000);
        let mut world = World::<RaftStore>::new(RunSetup {
            parameters,
            seed,
            chaos: ChaosLevel::None,
            end,
            commands: [].into(),
        });
        world.advance(RunPosition::end_of(Time::ZERO), u64::MAX, &mut TraceRecorder::discarding());
        let (span, _) = world.view().actors[0].timer.unwrap();
        assert!((100_000_000..=200_000_000).contains(&span.0), "{span}");
        seen[usize::try_from((span.0 - 100_000_000) / 25_000_001).unwrap()] += 1;
    }
    assert!(seen.iter().all(|count| (25..80).contains(count)), "{seen:?}");
}
