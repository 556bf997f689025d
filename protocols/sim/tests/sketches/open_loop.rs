//! The kit's open-loop client, against a server that answers at once unless it is down.

use crate::support::{Run, Silent};
use serde::Serialize;
use sim::environment::network::Network;
use sim::kit::open_loop::{OpenLoopClient, OpenLoopPacing, OpenLoopTimers, Request};
use sim::lab::FaultClass;
use sim::protocol::ActorCounts;
use sim::trace::timeline_data::OperationOutcome;
use sim::{ActorId, Context, Event, OperationId, Parameters, Protocol, RecoveryInfo, Span};

#[derive(Clone, Debug)]
struct Echo;

#[derive(Clone, Debug, Serialize)]
struct Ping;

#[derive(Clone, Debug, Serialize, sim::Message)]
enum Message {
    #[says("ping {number}")]
    Ping { number: u64 },
}

#[derive(Clone, Debug, Serialize, sim::Fact)]
enum Fact {
    #[says("{me} gives up")]
    GaveUp,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
enum Timer {
    Arrival,
    Retry(u64),
    GiveUp(u64),
}

impl Request for Ping {
    type Protocol = Echo;

    const TIMERS: OpenLoopTimers<Timer> =
        OpenLoopTimers { arrival: Timer::Arrival, retry: Timer::Retry, give_up: Timer::GiveUp };

    fn load((): &()) -> OpenLoopPacing {
        OpenLoopPacing {
            mean_arrival_interval: Some(Span::millis(50)),
            retry_timeout: Span::millis(100),
            deadline: Span::secs(1),
        }
    }
    fn invoke(&self, context: &mut Context<'_, Echo>) -> OperationId {
        context.invoke_operation("ping", "", None, "ping".to_owned())
    }
    fn send(&self, number: u64, _: Span, context: &mut Context<'_, Echo>) {
        context.send(ActorId::node(1), Message::Ping { number });
    }
}

impl Protocol for Echo {
    type Settings = ();
    type Message = Message;
    type Actor = Option<OpenLoopClient<Ping>>;
    type Durable = ();
    type Write = ();
    type Timer = Timer;
    type Fact = Fact;
    type Monitor = Silent;

    crate::minimal!("echo");

    fn faults(_: &Parameters) -> Vec<FaultClass> {
        Vec::new()
    }
    fn settings(_: &Parameters) {}
    fn population((): &()) -> ActorCounts {
        ActorCounts { nodes: 1, spares: 0, clients: 1 }
    }
    fn network((): &()) -> Network {
        Network::with_uniform_latency((Span::millis(1), Span::millis(2)))
    }
    fn start((): &(), _: RecoveryInfo, context: &mut Context<'_, Self>) -> Self::Actor {
        context.me().is_client().then(|| OpenLoopClient::start(context))
    }
    fn handle(actor: &mut Self::Actor, event: Event<Self>, context: &mut Context<'_, Self>) {
        match (actor, event) {
            (None, Event::Message { from, message }) => context.send(from, message),
            (Some(client), Event::Message { from, message: Message::Ping { number } }) => {
                client.complete(number, OperationOutcome::Ok, None, from, context);
            }
            (Some(client), Event::Timer(Timer::Arrival)) => {
                client.schedule_arrival(context);
                client.submit(Ping, context);
            }
            (Some(client), Event::Timer(Timer::Retry(number))) => client.send_attempt(number, context),
            (Some(client), Event::Timer(Timer::GiveUp(number))) => {
                client.give_up(number, |_| Fact::GaveUp, context)
            }
            _ => {}
        }
    }
}

#[test]
fn requests_keep_arriving_and_back_off_while_the_server_is_down() {
    let count = |run: &Run<Echo>, outcome| {
        run.trace.timeline.operations.iter().filter(|it| it.outcome == outcome).count()
    };
    let (up, down) =
        (Run::<Echo>::new(&[], &[]).after(5_000), Run::<Echo>::new(&[], &["0s crash n1"]).after(5_000));
    assert_eq!(up.trace.timeline.operations.len(), down.trace.timeline.operations.len());
    assert!(count(&up, OperationOutcome::Ok) > 80 && count(&up, OperationOutcome::Unknown) == 0);
    // An abandoned request was sent after 0, 100, 300 and 700 ms.
    let (abandoned, open) =
        (count(&down, OperationOutcome::Unknown), count(&down, OperationOutcome::Pending));
    assert!(abandoned > 60 && open > 10);
    assert!((4 * abandoned + open..=4 * (abandoned + open)).contains(&down.ends().len()));
}
