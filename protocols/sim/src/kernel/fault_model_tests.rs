//! Compares the kernel, under random overlapping faults, repairs and expiries, with a model that only keeps a list of faults.

use super::faults::ProtocolDependentEffect;
use super::step::KernelStep;
use super::{ActorIndex, Kernel};
use crate::command::{LinkQualityOverrides, parse_command};
use crate::environment::network::Network;
use crate::ids::EventId;
use crate::lab::info::ActorCounts;
use crate::time::{RunPosition, Span, Time};
use crate::trace::TraceRecorder;
use crate::view::ActorStatus;
use proptest::prelude::*;
use std::sync::Arc;

const NODES: usize = 4;
/// The actors, in the kernel's order.
const NAMES: [&str; 5] = ["n1", "n2", "n3", "n4", "c1"];

type Link = (usize, usize);

/// One consequence of a command. A command that affects several links or conditions has several.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Property {
    Blocked(Link),
    Loss(Link),
    Delay(Link),
    Paused(usize),
    Slow(usize),
    Drift(usize),
    Byzantine(usize),
    DiskSlow(usize),
    DiskFailing(usize),
    DiskFull(usize),
}

use Property::*;

impl Property {
    fn actors(self) -> [usize; 2] {
        match self {
            Blocked((a, b)) | Loss((a, b)) | Delay((a, b)) => [a, b],
            Paused(a) | Slow(a) | Drift(a) | Byzantine(a) | DiskSlow(a) | DiskFailing(a) | DiskFull(a) => {
                [a, a]
            }
        }
    }
}

/// A command, and what the model makes of it.
#[derive(Clone, Debug)]
enum Action {
    /// Gives each property a value for some milliseconds, or permanently.
    Fault(String, Vec<(Property, u64)>, Option<u64>),
    /// Ends every fault on these properties.
    Repair(String, Vec<Property>),
    /// Ends the partition that blocks exactly these links.
    Reconnect(String, Vec<Property>),
    Heal(Vec<usize>),
    Crash(usize),
    Restart(usize),
}

fn names(actors: &[usize]) -> String {
    actors.iter().map(|actor| NAMES[*actor]).collect::<Vec<_>>().join(" ")
}

impl Action {
    fn command(&self) -> String {
        match self {
            Action::Fault(text, _, Some(millis)) => format!("{text} for {millis}ms"),
            Action::Fault(text, ..) | Action::Repair(text, _) | Action::Reconnect(text, _) => text.clone(),
            Action::Heal(nodes) => format!("heal {}", names(nodes)),
            Action::Crash(node) => format!("crash {}", NAMES[*node]),
            Action::Restart(node) => format!("restart {}", NAMES[*node]),
        }
    }
}

struct Fault {
    property: Property,
    value: u64,
    ends_at_ms: u64,
    /// The links that the fault's partition blocked when it began.
    partition: Vec<Property>,
}

#[derive(Default)]
struct Model {
    faults: Vec<Fault>,
    down: [bool; NAMES.len()],
    /// Whether a `heal` of some nodes has split a partition. The model does not know the names of the pieces.
    has_pieces: bool,
}

impl Model {
    fn value(&self, property: Property) -> Option<u64> {
        self.faults.iter().rev().find(|fault| fault.property == property).map(|fault| fault.value)
    }

    fn apply(&mut self, action: &Action, now_ms: u64) {
        match action {
            Action::Fault(_, values, millis) => {
                let ends_at_ms = millis.map_or(u64::MAX, |millis| now_ms + millis);
                for &(property, value) in values {
                    if !matches!(property, Paused(actor) if self.down[actor]) {
                        let partition = values.iter().map(|(property, _)| *property).collect();
                        self.faults.push(Fault { property, value, ends_at_ms, partition });
                    }
                }
            }
            Action::Repair(_, properties) => {
                self.faults.retain(|fault| !properties.contains(&fault.property))
            }
            Action::Reconnect(_, links) => self.faults.retain(|fault| fault.partition != *links),
            Action::Heal(nodes) => {
                let is_healed = |actor: &usize| nodes.is_empty() || *actor >= NODES || nodes.contains(actor);
                self.faults.retain(|fault| !fault.property.actors().iter().all(is_healed));
                (0..NODES).filter(is_healed).for_each(|node| self.down[node] = false);
                self.has_pieces = true;
            }
            Action::Crash(node) => {
                self.down[*node] = true;
                self.faults.retain(|fault| fault.property != Paused(*node));
            }
            Action::Restart(node) => self.down[*node] = false,
        }
        self.has_pieces &= self.faults.iter().any(|fault| matches!(fault.property, Blocked(_)));
    }
}

fn all_links() -> impl Iterator<Item = Link> + Clone {
    (0..NAMES.len()).flat_map(|a| (0..NAMES.len()).map(move |b| (a, b))).filter(|(a, b)| a != b)
}

fn duration() -> impl Strategy<Value = Option<u64>> {
    prop::option::weighted(0.7, 1u64..12)
}

/// A partition's sides as text, and the links that it blocks. Half are from a short list, so that they recur in another order.
fn partition() -> impl Strategy<Value = (String, Vec<Property>)> {
    let common = prop::sample::select(vec![vec![0, 1, 1, 3, 3], vec![0, 1, 2, 2, 0], vec![0, 3, 3, 3, 1]]);
    let side_of = prop_oneof![common, prop::collection::vec(0usize..4, NAMES.len())];
    let order = Just((0..NAMES.len()).collect::<Vec<_>>()).prop_shuffle();
    (side_of, order, 0usize..3, prop::bool::weighted(0.3)).prop_filter_map(
        "a partition needs two sides",
        |(side_of, order, rotation, is_one_way)| {
            let side =
                |index| order.iter().copied().filter(|actor| side_of[*actor] == index).collect::<Vec<_>>();
            let mut sides: Vec<_> = (0..3).map(|index| side((index + rotation) % 3)).collect();
            sides.retain(|side| !side.is_empty());
            sides.truncate(if is_one_way { 2 } else { 3 });
            let index = |actor| sides.iter().position(|side| side.contains(&actor));
            let blocks =
                |(a, b): &Link| index(*a).zip(index(*b)).is_some_and(|(a, b)| a < b || a > b && !is_one_way);
            let text = sides.iter().map(|side| names(side)).collect::<Vec<_>>();
            let text = text.join(if is_one_way { " → " } else { " | " });
            (sides.len() > 1).then(|| (text, all_links().filter(blocks).map(Blocked).collect()))
        },
    )
}

/// A link selector as text, and the links that it selects.
fn links() -> impl Strategy<Value = (String, Vec<Link>)> {
    (prop::sample::select(all_links().collect::<Vec<_>>()), 0..4).prop_map(|((a, b), form)| match form {
        0 => ("all".to_owned(), all_links().collect()),
        1 => (NAMES[a].to_owned(), all_links().filter(|link| link.0 == a || link.1 == a).collect()),
        2 => (format!("{}-{}", NAMES[a], NAMES[b]), vec![(a, b), (b, a)]),
        _ => (format!("{}→{}", NAMES[a], NAMES[b]), vec![(a, b)]),
    })
}

fn action() -> impl Strategy<Value = Action> {
    let cut = (partition(), duration()).prop_map(|((sides, links), millis)| {
        Action::Fault(format!("partition {sides}"), links.into_iter().map(|link| (link, 1)).collect(), millis)
    });
    let reconnect =
        partition().prop_map(|(sides, links)| Action::Reconnect(format!("reconnect {sides}"), links));
    let link = (links(), 0..7, 0u64..3, duration()).prop_map(|((text, links), form, n, millis)| {
        let loss = links.iter().map(|link| (Loss(*link), n * 100));
        let delay = links.iter().map(|link| (Delay(*link), n));
        match form {
            0 | 1 => Action::Fault(format!("link {text} loss {n}%"), loss.collect(), millis),
            2 | 3 => Action::Fault(format!("link {text} delay {n}ns"), delay.collect(), millis),
            4 | 5 => Action::Fault(
                format!("link {text} loss {n}% delay {n}ns"),
                loss.chain(delay).collect(),
                millis,
            ),
            _ => Action::Repair(format!("link {text} ok"), loss.chain(delay).map(|it| it.0).collect()),
        }
    });
    let on_node = (0..2usize, 0..13, 1u64..4, duration()).prop_map(|(node, form, n, millis)| {
        let name = NAMES[node];
        let fault = |text, property, value| Action::Fault(text, vec![(property, value)], millis);
        match form {
            0 | 1 => fault(format!("pause {name}"), Paused(node), 1),
            2 => Action::Repair(format!("resume {name}"), vec![Paused(node)]),
            3 => fault(format!("slow {name} {n}x"), Slow(node), n),
            4 => fault(format!("clock {name} drift {}ppm", n - 1), Drift(node), (n - 1) * 1_000),
            5 => fault(
                format!("byzantine {name} {}", ["off", "a", "bb"][n as usize - 1]),
                Byzantine(node),
                n - 1,
            ),
            6 | 7 => fault(format!("disk {name} slow {n}x"), DiskSlow(node), n),
            8 => fault(format!("disk {name} fail"), DiskFailing(node), 1),
            9 => fault(format!("disk {name} full"), DiskFull(node), 1),
            10 => Action::Repair(
                format!("disk {name} ok"),
                vec![DiskSlow(node), DiskFailing(node), DiskFull(node)],
            ),
            11 => Action::Crash(node),
            _ => Action::Restart(node),
        }
    });
    let reconnect_all = Just(Action::Repair("reconnect".to_owned(), all_links().map(Blocked).collect()));
    let heal = prop::sample::subsequence((0..NODES).collect::<Vec<_>>(), 0..NODES).prop_map(Action::Heal);
    prop_oneof![6 => cut, 3 => reconnect, 1 => reconnect_all, 8 => link, 20 => on_node, 2 => heal]
}

fn running_kernel() -> Kernel {
    let counts = ActorCounts { nodes: NODES as u16, spares: 0, clients: 1 };
    let (none, instant) = (|| Arc::from([]), (Span::ZERO, Span::ZERO));
    let mut kernel =
        Kernel::new(1, counts, Network::with_uniform_latency(instant), instant, 10, none(), none());
    kernel.actors.iter_mut().for_each(|actor| (actor.status, actor.boot_count) = (ActorStatus::Up, 1));
    kernel
}

fn execute(kernel: &mut Kernel, command: &str) {
    let (command, trace) = (parse_command(command).unwrap(), &mut TraceRecorder::default());
    for effect in kernel.apply_command(&command, EventId(0), trace).1 {
        match effect {
            ProtocolDependentEffect::CrashActor { actor_index, .. } => {
                kernel.crash_actor(actor_index, EventId(0), trace)
            }
            ProtocolDependentEffect::StartActor(actor_index) => {
                kernel.actor_mut(actor_index).status = ActorStatus::Up
            }
            _ => {}
        }
    }
}

fn assert_agree(kernel: &Kernel, model: &Model) -> Result<(), TestCaseError> {
    let now = kernel.now();
    for link in all_links() {
        let (from, to) = (link.0 as ActorIndex, link.1 as ActorIndex);
        let (loss, delay) = (model.value(Loss(link)).map(|n| n as u32), model.value(Delay(link)).map(Span));
        let quality = LinkQualityOverrides { loss, delay, ..LinkQualityOverrides::default() };
        let found = (kernel.links.get(from, to).is_open(), kernel.links.quality(from, to));
        prop_assert_eq!(found, (model.value(Blocked(link)).is_none(), quality), "{:?} at {}", link, now);
    }
    for (index, actor) in kernel.actors.iter().enumerate() {
        let status = match model.value(Paused(index)) {
            _ if model.down[index] => ActorStatus::Down,
            Some(_) => ActorStatus::Paused,
            None => ActorStatus::Up,
        };
        prop_assert_eq!(actor.status, status, "{} at {}", actor.id, now);
        let faults = &actor.faults;
        for (property, found, normal) in [
            (Slow(index), u64::from(faults.slowdown_factor()), 1),
            (Drift(index), actor.clock.drift_ppb() as u64, 0),
            (Byzantine(index), faults.byzantine_fault().map_or(0, |it| it.behaviour.len() as u64), 0),
            (DiskSlow(index), u64::from(faults.disk_slowdown_factor()), 1),
            (DiskFailing(index), u64::from(faults.disk_failing.is_active()), 0),
            (DiskFull(index), u64::from(faults.disk_full.is_active()), 0),
        ] {
            prop_assert_eq!(found, model.value(property).unwrap_or(normal), "{:?} at {}", property, now);
        }
    }
    if model.faults.is_empty() {
        prop_assert_eq!(kernel.is_cluster_fault_free(), !model.down.contains(&true), "at {}", now);
    }
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(testkit::pick_by_test_depth(500, 50_000)))]

    /// Commands and expiries fall on whole milliseconds, so they often coincide.
    #[test]
    fn each_fault_ends_when_it_should_and_disturbs_no_other(
        ticks in prop::collection::vec(prop::collection::vec(action(), 0..3), 1..30),
    ) {
        let (mut kernel, mut model) = (running_kernel(), Model::default());
        let advance = |kernel: &mut Kernel, until| {
            while let KernelStep::FaultEnded(_) = kernel.step(until, &mut TraceRecorder::default()) {}
        };
        for now_ms in 0..ticks.len() as u64 + 12 {
            // As in a run, the commands of an instant precede its events.
            advance(&mut kernel, RunPosition::at(Time::millis(now_ms)));
            for action in ticks.get(now_ms as usize).into_iter().flatten() {
                if !(model.has_pieces && matches!(action, Action::Reconnect(..))) {
                    execute(&mut kernel, action.command().trim());
                    model.apply(action, now_ms);
                    assert_agree(&kernel, &model)?;
                }
            }
            advance(&mut kernel, RunPosition::end_of(Time::millis(now_ms)));
            model.faults.retain(|fault| fault.ends_at_ms > now_ms);
            assert_agree(&kernel, &model)?;
        }
    }
}
