//! Measures the kernel's events per second, with tracing and hashing on and notes off. The targets are 20 million for
//! ping-pong between two nodes, and 6 million for broadcasts among a hundred.

#[path = "../tests/support/mod.rs"]
mod support;

use divan::counter::ItemsCount;
use divan::{Bencher, black_box};
use serde::Serialize;
use sim::environment::network::{LatencyModel, LinkProfile, Network};
use sim::lab::{FaultClass, Invariant};
use sim::protocol::ActorCounts;
use sim::{
    ActorId, Context, Event, Message, Parameter, Parameters, Protocol, RecoveryInfo, RunPosition, Simulation,
    Span, Time, Trace, TraceRecorder, World,
};
use support::{NoFact, Silent, setup};

/// The number of events per measured run.
const EVENTS: u64 = 200_000;

fn main() {
    divan::main();
}

/// Two nodes play ping-pong; in a larger cluster, each node broadcasts periodically.
#[derive(Clone, Debug)]
struct Players;

#[derive(Clone, Debug, Serialize)]
enum Throw {
    Ball(u64),
    News(u64),
}

impl Message for Throw {
    fn kind(&self) -> &'static str {
        match self {
            Throw::Ball(_) => "ball",
            Throw::News(_) => "news",
        }
    }
    fn asks(&self) -> bool {
        true
    }
    fn label(&self) -> String {
        format!("{self:?}")
    }
}

#[derive(Clone, Debug, Default, Serialize)]
struct Player {
    caught: u64,
}

timers!(Timer: Tell = "tell");

const PARAMETERS: &[Parameter] = &[Parameter::integer("nodes", 2, 2, 100, "nodes", "How many.")];

impl Protocol for Players {
    type Settings = u16;
    type Message = Throw;
    type Actor = Player;
    type Durable = ();
    type Write = ();
    type Timer = Timer;
    type Fact = NoFact;
    type Monitor = Silent;

    minimal!("players", parameters: PARAMETERS);

    fn invariants() -> &'static [Invariant] {
        &[]
    }
    fn faults(_: &Parameters) -> Vec<FaultClass> {
        Vec::new()
    }
    fn settings(parameters: &Parameters) -> u16 {
        parameters.get_integer("nodes") as u16
    }
    fn population(nodes: &u16) -> ActorCounts {
        ActorCounts { nodes: *nodes, spares: 0, clients: 0 }
    }
    fn network(_: &u16) -> Network {
        let profile = LinkProfile::lossless(LatencyModel::Uniform(Span::millis(1), Span::millis(5)));
        Network::full_mesh(profile.clone(), profile)
    }
    fn sync_latency(_: &u16) -> (Span, Span) {
        (Span::ZERO, Span::ZERO)
    }
    fn apply_write((): &mut (), (): &()) {}
    fn start((): &(), _: RecoveryInfo, context: &mut Context<'_, Self>) -> Player {
        if *context.settings() > 2 {
            context.set_timer(Timer::Tell, Span::millis(u64::from(context.me().number())));
        } else if context.me().number() == 1 {
            context.send(ActorId::node(2), Throw::Ball(0));
        }
        Player::default()
    }
    fn handle(player: &mut Player, event: Event<Self>, context: &mut Context<'_, Self>) {
        match event {
            Event::Message { from, message: Throw::Ball(n) } => {
                player.caught += 1;
                context.send(from, Throw::Ball(n + 1));
            }
            Event::Message { message: Throw::News(n), .. } => player.caught = player.caught.max(n),
            Event::Timer(Timer::Tell) => {
                context.set_timer(Timer::Tell, Span::millis(100));
                for to in (1..=context.node_count()).map(ActorId::node) {
                    if to != context.me() {
                        context.send(to, Throw::News(player.caught + 1));
                    }
                }
            }
            _ => {}
        }
    }
}

fn run<P: Protocol>(bencher: Bencher<'_, '_>, set: &[&str], traced: bool) {
    bencher
        .counter(ItemsCount::new(EVENTS))
        .with_inputs(|| World::<P>::new(setup::<P>(1, set, &[])))
        .bench_local_values(|mut world| {
            let mut trace = Trace::default();
            let mut recorder =
                if traced { TraceRecorder::for_trace(&mut trace) } else { TraceRecorder::discarding() };
            let stop = world.advance(RunPosition::at(Time::MAX), EVENTS, &mut recorder);
            black_box((world.digest(), stop, trace))
        });
}

/// Two nodes and one message: the kernel's fast path.
#[divan::bench(args = [true, false])]
fn ping_pong(bencher: Bencher<'_, '_>, traced: bool) {
    run::<Players>(bencher, &["nodes=2"], traced);
}

/// A hundred nodes with thousands of messages in flight.
#[divan::bench(args = [true, false])]
fn broadcast(bencher: Bencher<'_, '_>, traced: bool) {
    run::<Players>(bencher, &["nodes=100"], traced);
}

/// Timers, syncs, work, losses: everything but a real protocol.
#[divan::bench(args = [true, false])]
fn chatter(bencher: Bencher<'_, '_>, traced: bool) {
    run::<support::chatter::Chatter>(bencher, &[], traced);
}

/// The cost of a keyframe: forking a hundred nodes with thousands of messages in flight.
#[divan::bench]
fn fork(bencher: Bencher<'_, '_>) {
    let mut world = World::<Players>::new(setup::<Players>(1, &["nodes=100"], &[]));
    world.advance(RunPosition::at(Time::MAX), EVENTS, &mut TraceRecorder::discarding());
    bencher.bench_local(|| world.fork());
}
