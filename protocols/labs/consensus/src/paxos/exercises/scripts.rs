//! Random runs in which several ballots compete for one slot. Each proposer crashes before it learns the result, so no node
//! knows that a value is chosen.

use super::NODES;
use sim::lab::cases::Script;
use sim::prelude::*;

/// With these delays, a request at time t has its Prepares in flight at t + 17 ms, and its Accepts at t + 39 ms.
const SETTINGS: &str = "nodes=5 clients=4 load=off latency_min=10ms latency_max=10ms sync_min=2ms sync_max=2ms \
                        backoff=5ms heartbeat=60s timeout=60s client_deadline=600s";
const BALLOT_INTERVAL_MS: u64 = 100;
const PRESENTS: [&str; 6] = ["bike", "book", "kite", "lamp", "drum", "vase"];

/// What the network does with a message.
#[derive(Clone, Copy)]
enum Delivery {
    OnTime,
    Lost,
    /// Delayed by this many milliseconds.
    Late(u64),
}

/// The commands of a series of ballots, each for another client's present.
struct Ballots {
    presents: [&'static str; 6],
    count: usize,
    commands: Vec<String>,
}

impl Ballots {
    fn new(rng: &mut KeyedRng) -> Self {
        Self { presents: shuffled(PRESENTS, rng), count: 0, commands: Vec::new() }
    }

    /// Adds a ballot. `deliveries` says what happens to the Prepare and the Accept for each other acceptor.
    fn add(&mut self, proposer: ActorId, mut deliveries: impl FnMut(ActorId) -> (Delivery, Delivery)) {
        let present = self.presents[self.count];
        self.count += 1;
        let start = self.count as u64 * BALLOT_INTERVAL_MS;
        self.commands.push(format!("{start}ms put c{} list={present} to {proposer}", self.count));

        for acceptor in node_ids(1, NODES).into_iter().filter(|node| *node != proposer) {
            let (prepare, accept) = deliveries(acceptor);
            for (delivery, kind, at) in [(prepare, "prepare", start + 17), (accept, "accept", start + 39)] {
                self.commands.push(match delivery {
                    Delivery::OnTime => continue,
                    Delivery::Lost => format!("{at}ms drop {proposer}->{acceptor} {kind}"),
                    Delivery::Late(by) => format!("{at}ms delay {proposer}->{acceptor} {kind} by {by}ms"),
                });
            }
        }

        self.commands.push(format!("{}ms crash {proposer}; {}ms restart {proposer}", start + 50, start + 52));
    }

    fn into_script(self) -> Script {
        let end = Time::millis((self.count as u64 + 1) * BALLOT_INTERVAL_MS);
        Script { settings: SETTINGS.to_owned(), commands: self.commands.join("; "), seed: 1, end }
    }
}

fn shuffled<T, const N: usize>(mut items: [T; N], rng: &mut KeyedRng) -> [T; N] {
    for last in (1..N).rev() {
        items.swap(last, usize::try_from(rng.random_below(last as u64 + 1)).unwrap_or_default());
    }
    items
}

fn shuffled_nodes(rng: &mut KeyedRng) -> [ActorId; 5] {
    shuffled([1, 2, 3, 4, 5].map(ActorId::node), rng)
}

/// Four ballots whose messages are often late or lost.
pub(super) fn unreliable_ballots(rng: &mut KeyedRng) -> Script {
    let nodes = shuffled_nodes(rng);
    let mut ballots = Ballots::new(rng);
    let mut any_delivery = || match rng.random_below(3) {
        0 => Delivery::OnTime,
        1 => Delivery::Lost,
        _ => Delivery::Late(rng.random_between(70, 270)),
    };

    for index in 0..4 {
        // The next proposer hears of this ballot, so that it picks a higher one.
        let majority = [nodes[index + 1], nodes[(index + 2) % nodes.len()]];
        ballots.add(nodes[index], |acceptor| {
            let prepare = if majority.contains(&acceptor) { Delivery::OnTime } else { any_delivery() };
            (prepare, any_delivery())
        });
    }
    ballots.into_script()
}

/// Two ballots that leave different values on two sides of the cluster, and a third that hears from a random majority.
pub(super) fn split_votes(rng: &mut KeyedRng) -> Script {
    let [first, ally, second, third, fourth] = shuffled_nodes(rng);
    let mut ballots = Ballots::new(rng);
    let on_time_if = |arrives: bool| if arrives { Delivery::OnTime } else { Delivery::Lost };

    ballots
        .add(first, |acceptor| (Delivery::OnTime, on_time_if(acceptor == ally && rng.random_below(3) > 0)));

    // The first side promises too late for its value to be adopted.
    ballots.add(second, |acceptor| match acceptor == first || acceptor == ally {
        true => (Delivery::Late(20), Delivery::Lost),
        false => (Delivery::OnTime, on_time_if(rng.random_below(3) > 0)),
    });

    let [proposer, ..] = shuffled([ally, ally, third, fourth], rng);
    let others = shuffled_nodes(rng).into_iter().filter(|node| *node != proposer);
    let majority: Vec<ActorId> = others.take(2).collect();
    ballots.add(proposer, |acceptor| (on_time_if(majority.contains(&acceptor)), Delivery::Lost));
    ballots.into_script()
}
