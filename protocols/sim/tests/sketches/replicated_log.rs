//! A small lab that embeds the kit's replicated log, with a leader-following client and a monitor, run under chaos.

#![allow(deprecated, reason = "the log is released, so it must keep working")]

use crate::support::{Run, setup};
use serde::Serialize;
use sim::chaos::ChaosLevel;
use sim::client::{Client, LeaderSearch, OutstandingRequest, Requests, UniqueValueGenerator};
use sim::kit::monitor::ClusterHealth;
use sim::kit::replicated_log::{self, DurableState, DurableWrite, LogHost, NotLeader, ReplicatedLog};
use sim::lab::{FaultClass, RunSetup};
use sim::network::Network;
use sim::ordered::SortedMap;
use sim::protocol::{ActorCounts, MonitorReport, Place};
use sim::timeline_data::OperationOutcome;
use sim::{ActorId, Event, OperationId, Parameter, Parameters, Protocol, RecoveryInfo, Span, Time};
use std::sync::Arc;

#[derive(Clone, Debug)]
struct Ledger;

type Context<'a> = sim::Context<'a, Ledger>;

#[derive(Clone, Debug, sim::Settings)]
struct Settings {
    /// The number of members.
    #[count(3, 1..=5, "nodes")]
    nodes: u16,
    /// A member ignores its disk when it restarts.
    #[switch(off)]
    amnesia: bool,
    #[common]
    load: bool,
    #[common(30ms)]
    think: Span,
    #[common(2s)]
    give_up: Span,
}

#[derive(Clone, Copy, Debug, Serialize)]
struct Command {
    client: ActorId,
    number: u64,
    value: u64,
}

#[derive(Clone, Debug, Serialize, sim::Message)]
enum Message {
    #[says("log")]
    Log { message: replicated_log::Message<Command> },
    #[says("propose")]
    Propose { command: Command },
    #[says("ok")]
    Done { number: u64 },
    #[says("redirect")]
    Redirect { number: u64, leader: Option<ActorId> },
}

#[derive(Clone, Debug, Serialize, sim::Fact)]
enum Fact {
    #[says("{me} applies {value} at index {index}")]
    Applied { index: u64, value: u64 },
    #[says("{me} gets an acknowledgement")]
    Acknowledged,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
enum Timer {
    Log,
    #[named("think")]
    ClientNextRequest,
    #[named("retry")]
    ClientRetry,
    #[named("give-up")]
    ClientGiveUp,
}

#[derive(Clone, Debug, Serialize)]
enum Actor {
    Member(ReplicatedLog<Command>),
    Client(Client<Writer>),
}

impl LogHost<Command> for Ledger {
    const TIMER: Timer = Timer::Log;

    fn election_timeout(_: &Settings) -> Span {
        Span::millis(100)
    }
    fn wrap_message(message: replicated_log::Message<Command>) -> Message {
        Message::Log { message }
    }
    fn wrap_write(write: DurableWrite<Command>) -> DurableWrite<Command> {
        write
    }
}

fn handle_at_member(log: &mut ReplicatedLog<Command>, event: Event<Ledger>, context: &mut Context<'_>) {
    match event {
        Event::Message { from, message: Message::Log { message } } => log.on_message(from, message, context),
        Event::Message { from, message: Message::Propose { command } } => {
            if let Err(NotLeader { leader }) = log.propose(command, context) {
                context.send(from, Message::Redirect { number: command.number, leader });
            }
        }
        Event::Timer(_) => log.on_timer(context),
        Event::Synced(sync) => log.on_synced(sync),
        Event::DiskFailed { full } => sim::kit::abort_on_disk_failure(full, context),
        _ => {}
    }
    while let Some((index, Command { client, number, value })) = log.take_next_committed() {
        context.report_fact(Fact::Applied { index, value });
        context.send(client, Message::Done { number });
    }
}

#[derive(Clone, Debug, Default, Serialize)]
struct Writer {
    search: LeaderSearch,
    values: UniqueValueGenerator,
}

impl Requests for Writer {
    type Protocol = Ledger;
    type Request = u64;

    sim::default_pacing!(Timer, Settings);

    fn read(_: &str, _: &[Arc<str>]) -> Result<u64, String> {
        Err("this lab has no commands".to_owned())
    }
    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<u64> {
        Some(client.memory.values.next_number(context.me(), CLIENTS))
    }
    fn begin(&mut self, value: &u64, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let node = sim::client::random_node(context.node_count(), context.new_rng());
        (
            context.invoke_operation("append", "", [(*value).into()], "append".to_owned()),
            self.search.restart_from_node(node),
        )
    }
    fn send(
        &mut self,
        open: &mut OutstandingRequest<u64>,
        again: bool,
        context: &mut Context<'_>,
    ) -> Option<Span> {
        if again {
            open.node = self.search.next_node(context.node_count());
        }
        let command = Command { client: context.me(), number: open.number, value: open.request };
        context.send(open.node, Message::Propose { command });
        Some(Span::millis(100))
    }
    fn gave_up(&mut self, _: &OutstandingRequest<u64>, _: &mut Context<'_>) {}
    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Done { number } => {
                let Some(open) = client.take_request_for_response(number, context) else { return };
                context.report_fact(Fact::Acknowledged);
                client.complete_request(open.id, OperationOutcome::Ok, None, from, context);
            }
            Message::Redirect { number, leader }
                if client.outstanding_request_for_response(number, context).is_some() =>
            {
                if let Some(leader) = client.memory.search.follow_redirect(leader) {
                    client.redirect_request(leader, context);
                }
            }
            _ => {}
        }
    }
}

#[derive(Clone, Copy, Debug, sim::Invariants)]
enum Invariant {
    /// All members apply the same commands in the same order.
    #[always("agreement")]
    Agreement,
    /// A command is acknowledged after the last fault has healed.
    #[sometimes("progress")]
    Progress,
}

#[derive(Clone, Default)]
struct Monitor {
    health: ClusterHealth,
    /// The longest sequence of indexes and values that any member has applied.
    applied: Vec<(u64, u64)>,
    /// How many commands each member has applied since it started.
    counts: SortedMap<ActorId, usize>,
}

impl sim::Monitor<Ledger> for Monitor {
    fn new(_: &Settings, _: &Parameters) -> Self {
        Self::default()
    }
    fn health(&mut self) -> Option<&mut ClusterHealth> {
        Some(&mut self.health)
    }
    fn on_crash(&mut self, actor: ActorId) {
        self.counts.remove(&actor);
    }
    fn on_fact(
        &mut self,
        at: Time,
        actor: ActorId,
        fact: &Fact,
        _: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        let &Fact::Applied { index, value } = fact else {
            return report.goal_reached_if(at > HEALED && !self.health.is_faulty(), Invariant::Progress);
        };
        let count = self.counts.entry(actor).or_default();
        match self.applied.get(*count) {
            None => self.applied.push((index, value)),
            Some(first) => report.violation_if(*first != (index, value), Invariant::Agreement, || {
                format!("{actor} applied {value} at index {index}, but another member applied {first:?}")
            }),
        }
        *count += 1;
    }
}

const CLIENTS: u16 = 2;
const PARAMETERS: &[Parameter] = Settings::PARAMETERS;
const END: Time = Time::millis(15_000);
/// Chaos heals all faults at 80 % of a run.
const HEALED: Time = Time::millis(12_000);

impl Protocol for Ledger {
    type Settings = Settings;
    type Message = Message;
    type Actor = Actor;
    type Durable = DurableState<Command>;
    type Write = DurableWrite<Command>;
    type Timer = Timer;
    type Fact = Fact;
    type Monitor = Monitor;

    crate::minimal!("ledger", parameters: PARAMETERS);

    fn invariants() -> &'static [sim::lab::Invariant] {
        Invariant::ALL
    }
    fn faults(_: &Parameters) -> Vec<FaultClass> {
        use FaultClass::*;
        vec![
            Crash,
            Partition,
            OneWayPartition,
            Loss,
            Duplication,
            Reordering,
            Delay,
            Pause,
            SlowDisk,
            FailingDisk,
        ]
    }
    fn settings(parameters: &Parameters) -> Settings {
        Settings::read(parameters)
    }
    fn population(settings: &Settings) -> ActorCounts {
        ActorCounts { nodes: settings.nodes, spares: 0, clients: CLIENTS }
    }
    fn network(_: &Settings) -> Network {
        Network::with_uniform_latency((Span::millis(1), Span::millis(8)))
    }
    fn sync_latency(_: &Settings) -> (Span, Span) {
        (Span::millis(1), Span::millis(10))
    }
    fn apply_write(disk: &mut DurableState<Command>, write: &DurableWrite<Command>) {
        disk.apply(write);
    }
    fn start(disk: &DurableState<Command>, _: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            return Actor::Client(Client::start(Writer::default(), context));
        }
        let members: Vec<ActorId> = (1..=context.node_count()).map(ActorId::node).collect();
        let disk = if context.settings().amnesia { &DurableState::default() } else { disk };
        Actor::Member(ReplicatedLog::start(&members, disk, context))
    }
    fn handle(actor: &mut Actor, event: Event<Self>, context: &mut Context<'_>) {
        match actor {
            Actor::Member(log) => handle_at_member(log, event, context),
            Actor::Client(client) => client.handle_event(event, context),
        }
    }
}

fn under_chaos(seed: u64, settings: &[&str]) -> Run<Ledger> {
    Run::of(RunSetup { chaos: ChaosLevel::High, end: END, ..setup::<Ledger>(seed, settings, &[]) })
        .after(15_000)
}

#[test]
fn members_agree_under_chaos_and_make_progress_after_it() {
    for nodes in ["nodes=1", "nodes=2", "nodes=3", "nodes=5"] {
        for seed in 0..testkit::pick_by_test_depth(5, 500) {
            let run = under_chaos(seed, &[nodes]);
            let standings = sim::Running::standings(&run.world);
            assert_eq!(standings[Invariant::Agreement.place()].broken, None, "{nodes}, seed {seed}");
            assert!(standings[Invariant::Progress.place()].reached.is_some(), "{nodes}, seed {seed}");
        }
    }
}

#[test]
fn members_that_forget_their_disks_disagree() {
    assert!((0..50).any(|seed| !under_chaos(seed, &["amnesia=on"]).trace.violations.is_empty()));
}
