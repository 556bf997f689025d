//! Dynamo (DeCandia et al., SOSP 2007, sections 4.2 to 4.5): a ring, any node as coordinator, N = 3, R = W = 2, version
//! vectors, and siblings for concurrent writes. Omits virtual nodes, hinted handoff and read repair.

use crate::support::{NoFact, Run, Silent, verb};
use serde::Serialize;
use sim::environment::network::{LatencyModel, LinkProfile, Network};
use sim::lab::{CommandSpec, FaultClass, Invariant};
use sim::protocol::ActorCounts;
use sim::trace::timeline_data::{OperationOutcome, Value};
use sim::{ActorId, Context, Event, Message, OperationId, Parameters, Protocol, RecoveryInfo, Span};
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Clone, Debug)]
struct Dynamo;

const NODES: u16 = 5;

/// A version vector: the number of writes that each node has coordinated.
type Clock = BTreeMap<u16, u32>;

#[derive(Clone, Debug, PartialEq, Serialize)]
struct Version {
    clock: Clock,
    value: Arc<str>,
}

#[derive(Clone, Debug, Serialize)]
enum Rpc {
    Put(u64, Arc<str>, Clock),
    Get(u64),
    Store(u64, Version),
    Stored(u64),
    Fetch(u64),
    Fetched(u64, Vec<Version>),
    Done(u64, Vec<Version>),
}

impl Message for Rpc {
    fn kind(&self) -> &'static str {
        match self {
            Rpc::Put(..) => "put",
            Rpc::Get(..) => "get",
            Rpc::Store(..) => "store",
            Rpc::Stored(..) => "stored",
            Rpc::Fetch(..) => "fetch",
            Rpc::Fetched(..) => "fetched",
            Rpc::Done(..) => "done",
        }
    }
    fn asks(&self) -> bool {
        matches!(self, Rpc::Put(..) | Rpc::Get(..) | Rpc::Store(..) | Rpc::Fetch(..))
    }
    fn label(&self) -> String {
        self.kind().to_owned()
    }
}

#[derive(Clone, Debug, Default, Serialize)]
struct State {
    siblings: Vec<Version>,
    /// The requests that this node coordinates: the client, the number of responses and the merged versions.
    pending: BTreeMap<u64, (ActorId, u16, Vec<Version>)>,
    /// A client's open operation and, below, the versions it last read.
    operation: Option<OperationId>,
    read: Vec<Version>,
}

crate::timers!(Timer: Patience = "patience");

fn older(a: &Clock, b: &Clock) -> bool {
    a.iter().all(|(who, n)| b.get(who).is_some_and(|m| m >= n))
}

/// Keeps what no other version supersedes.
fn merge(into: &mut Vec<Version>, version: Version) {
    if !into.iter().any(|known| older(&version.clock, &known.clock)) {
        into.retain(|known| !older(&known.clock, &version.clock));
        into.push(version);
    }
}

/// The preference list. There is only one key, so it is constant.
fn preference() -> impl Iterator<Item = ActorId> {
    [2, 3, 4].into_iter().map(ActorId::node)
}

const VERBS: &[CommandSpec] = &[verb("put", true), verb("get", true)];

impl Protocol for Dynamo {
    type Settings = ();
    type Message = Rpc;
    type Actor = State;
    type Durable = Vec<Version>;
    type Write = Version;
    type Timer = Timer;
    type Fact = NoFact;
    type Monitor = Silent;

    crate::minimal!("dynamo", verbs: VERBS);

    fn invariants() -> &'static [Invariant] {
        &[]
    }
    fn faults(_: &Parameters) -> Vec<FaultClass> {
        vec![FaultClass::Crash, FaultClass::Partition]
    }
    fn settings(_: &Parameters) {}
    fn population((): &()) -> ActorCounts {
        ActorCounts { nodes: NODES, spares: 0, clients: 2 }
    }
    fn network((): &()) -> Network {
        let profile = LinkProfile::lossless(LatencyModel::Fixed(Span::millis(2)));
        Network::full_mesh(profile.clone(), profile)
    }
    fn sync_latency((): &()) -> (Span, Span) {
        (Span::millis(1), Span::millis(1))
    }
    fn apply_write(durable: &mut Vec<Version>, write: &Version) {
        merge(durable, write.clone());
    }
    fn start(durable: &Vec<Version>, _: RecoveryInfo, _: &mut Context<'_, Self>) -> State {
        State { siblings: durable.clone(), ..State::default() }
    }

    fn handle(state: &mut State, event: Event<Self>, context: &mut Context<'_, Self>) {
        match event {
            Event::LabCommand { verb, words } => ask(state, &verb, &words, context),
            Event::Message { from, message } => answer(state, from, message, context),
            _ => {}
        }
    }
}

/// Handles `put c1 n1 value`: sends the request to that coordinator, with the client's last read as its context.
fn ask(state: &mut State, verb: &str, words: &[Arc<str>], context: &mut Context<'_, Dynamo>) {
    let coordinator = words.first().and_then(|word| word.parse().ok()).unwrap_or(ActorId::node(1));
    let value = words.get(1).cloned().unwrap_or_default();
    let (function, input) =
        if verb == "put" { ("write", Some(Value::Text(value.clone()))) } else { ("read", None) };
    let operation = context.invoke_operation(function, "x", input, format!("{function} {value}"));
    state.operation = Some(operation);
    let mut clock = Clock::new();
    for (who, n) in state.read.iter().flat_map(|version| &version.clock) {
        let known = clock.entry(*who).or_default();
        *known = (*known).max(*n);
    }
    context.send(
        coordinator,
        if verb == "put" { Rpc::Put(operation.0, value, clock) } else { Rpc::Get(operation.0) },
    );
}

fn answer(state: &mut State, from: ActorId, message: Rpc, context: &mut Context<'_, Dynamo>) {
    match message {
        Rpc::Put(id, value, mut clock) => {
            *clock.entry(context.me().number()).or_default() += 1;
            state.pending.insert(id, (from, 0, Vec::new()));
            preference().for_each(|to| {
                context.send(to, Rpc::Store(id, Version { clock: clock.clone(), value: value.clone() }))
            });
        }
        Rpc::Get(id) => {
            state.pending.insert(id, (from, 0, Vec::new()));
            preference().for_each(|to| context.send(to, Rpc::Fetch(id)));
        }
        Rpc::Store(id, version) => {
            merge(&mut state.siblings, version.clone());
            context.write(version);
            let sync = context.sync();
            context.send_after_sync(sync, from, Rpc::Stored(id));
        }
        Rpc::Fetch(id) => context.send(from, Rpc::Fetched(id, state.siblings.clone())),
        Rpc::Stored(id) => quorum(state, id, Vec::new(), context),
        Rpc::Fetched(id, versions) => quorum(state, id, versions, context),
        Rpc::Done(id, versions) => {
            if state.operation == Some(OperationId(id)) {
                let values = versions.iter().map(|version| Value::Text(version.value.clone()));
                context.complete_operation(OperationId(id), OperationOutcome::Ok, values, Some(from));
                state.read = versions;
            }
        }
    }
}

/// Counts a replica's response, and replies to the client once two of three have responded.
fn quorum(state: &mut State, id: u64, versions: Vec<Version>, context: &mut Context<'_, Dynamo>) {
    let Some((client, answers, merged)) = state.pending.get_mut(&id) else { return };
    *answers += 1;
    versions.into_iter().for_each(|version| merge(merged, version));
    if *answers == 2 {
        context.send(*client, Rpc::Done(id, merged.clone()));
    }
}

#[test]
fn concurrent_writes_become_siblings_until_a_later_write_merges_them() {
    let run: Run<Dynamo> = Run::new(
        &[],
        &[
            "0s put c1 n1 milk",
            "0s put c2 n5 tea",
            "50ms get c1 n1",
            "100ms put c1 n1 both",
            "150ms get c2 n5",
        ],
    )
    .after(300);
    let outputs: Vec<usize> =
        run.trace.timeline.operations.iter().map(|operation| operation.output.len()).collect();
    assert_eq!(outputs, [0, 0, 2, 0, 1], "two siblings, then one");
    assert!(run.trace.timeline.operations.iter().all(|operation| operation.outcome == OperationOutcome::Ok));
}

#[test]
fn it_takes_writes_with_one_replica_down_but_not_with_two() {
    let open = |crashes: &[&str]| {
        let commands = [crashes, &["1ms put c1 n1 milk"]].concat();
        let run = Run::<Dynamo>::new(&[], &commands).after(300);
        assert!(run.idle_commands().is_empty(), "nobody crashed: {:?}", run.idle_commands());
        run.trace.timeline.operations[0].outcome
    };
    assert_eq!(open(&["0s crash n2"]), OperationOutcome::Ok);
    assert_eq!(open(&["0s crash n2", "0s crash n3"]), OperationOutcome::Pending);
}
