//! Targeted candidates, which inject faults just after the protocol reports a fact.
//!
//! A protocol is most vulnerable just after a state change, such as a vote, a log append or a response. This strategy
//! executes a run without chaos and injects a fault after one of its facts. It then executes the run again and aims the next
//! fault at the consequences. Figure 8 of the Raft paper, for example, needs three leaders that each fail just after being
//! elected.

use crate::report::RunExecution;
use crate::run::Run;
use sim::command::{ActorSelector, Command, TimedCommand};
use sim::ids::ActorId;
use sim::lab::FaultClass;
use sim::ordered::SortedSet;
use sim::random::{KeyedRng, RandomPurpose};
use sim::time::{RunPosition, Span, Time};
use sim::trace::Trace;

/// How many events at the start of a run are simulated to find logged protocol events, such as votes, after which to inject a
/// fault.
const MAX_EVENTS_SCANNED_FOR_TARGETS: u64 = 30_000;
/// The maximum number of faults that [`with_targeted_faults`] adds to one run.
const MAX_TARGETED_FAULTS: u64 = 3;
/// The maximum time between consecutive faults.
const MAX_TIME_BETWEEN_FAULTS: Span = Span::millis(3_000);
/// Controls how the logged protocol event that a fault follows is picked. With a probability of 1 in this number, it is picked
/// uniformly from all eligible events. Otherwise a kind of event is picked first, so that rare kinds are as likely as common
/// ones.
const UNIFORM_TARGET_CHOICE_ONE_IN: u64 = 3;

/// Returns `run` with up to [`MAX_TARGETED_FAULTS`] faults added. Each comes just after a protocol event that the lab logs, such
/// as a vote being granted. The result depends only on `run` and `candidate_number`.
pub fn with_targeted_faults(run: &Run, candidate_number: u64) -> Run {
    let mut rng = KeyedRng::new(
        run.seed,
        RandomPurpose::RandomFaultInjection,
        sim::digest::hash_of("aimed"),
        candidate_number,
        0,
    );
    let nodes = run.lab().population(&run.parameters).nodes;
    let faults = run.lab().faults(&run.parameters);
    let mut aimed = run.clone();
    if nodes == 0 {
        return aimed;
    }
    let mut since = Time::ZERO;
    for _ in 0..=rng.random_below(MAX_TARGETED_FAULTS) {
        let mut once = RunExecution::new(&aimed);
        once.poll_run_ended(MAX_EVENTS_SCANNED_FOR_TARGETS);
        let trace = once.trace();
        let until = if since == Time::ZERO { Time::MAX } else { since + MAX_TIME_BETWEEN_FAULTS };
        let Some((moment, actor)) = pick_random_injection_point(trace, (since, until), &mut rng) else {
            break;
        };
        since = moment.at;
        let near = if actor.is_node() {
            actor
        } else {
            ActorId::node(1 + rng.random_below(u64::from(nodes)) as u16)
        };
        let other = ActorId::node(1 + rng.random_below(u64::from(nodes)) as u16);
        let lasting = Span::millis(rng.random_between(50, 3_000));
        for (at, command) in random_fault_commands(&faults, near, other, moment, lasting, &mut rng) {
            aimed.commands.push(TimedCommand::new(at, command));
        }
        aimed.sort_commands();
    }
    aimed.commands.retain(|timed| timed.at.at <= run.end);
    aimed
}

/// Picks a random protocol event that the lab logged after `since` and no later than `until`. Returns the position just after it
/// and the actor that logged it, or `None` if there is no such event.
fn pick_random_injection_point(
    trace: &Trace,
    (since, until): (Time, Time),
    rng: &mut KeyedRng,
) -> Option<(RunPosition, ActorId)> {
    let from = trace.facts.partition_point(|fact| fact.at <= since);
    let to = trace.facts.partition_point(|fact| fact.at <= until);
    let mut places: Vec<usize> = (from..to).collect();
    let name = |at: &usize| trace.facts.get(*at).map(|fact| fact.name);
    if rng.random_below(UNIFORM_TARGET_CHOICE_ONE_IN) > 0 {
        let names: SortedSet<_> = places.iter().filter_map(name).collect();
        let wanted = random_index(names.len(), rng).and_then(|at| names.iter().nth(at).copied());
        places.retain(|at| name(at) == wanted);
    }
    moment_after_trace_fact(trace, *places.get(random_index(places.len(), rng)?)?)
}

/// Picks a random index below `length`, or `None` if that is 0.
fn random_index(length: usize, rng: &mut KeyedRng) -> Option<usize> {
    (length > 0).then(|| rng.random_below(length as u64) as usize)
}

/// Returns the position just after the event that logged `trace.facts[fact_index]`, and the actor that logged it.
fn moment_after_trace_fact(trace: &Trace, fact_index: usize) -> Option<(RunPosition, ActorId)> {
    let fact = trace.facts.get(fact_index)?;
    let before = super::moment_before_event(trace, fact.event)?;
    Some((RunPosition { after: before.after.saturating_add(1), ..before }, fact.actor))
}

/// Picks a random fault from the classes in `faults`, and returns the commands that inflict it on `target` at `at` for
/// `duration`. Partitions may also involve `partition_peer`. Returns no commands if none of the classes is suitable.
fn random_fault_commands(
    faults: &[FaultClass],
    target: ActorId,
    partition_peer: ActorId,
    at: RunPosition,
    duration: Span,
    rng: &mut KeyedRng,
) -> Vec<(RunPosition, Command)> {
    let has = |class: &FaultClass| faults.contains(class);
    let (who, span) = (ActorSelector::Actor(target), Some(duration));
    let later = RunPosition::at(at.at + duration);
    let mut choices: Vec<Vec<(RunPosition, Command)>> = Vec::new();
    if has(&FaultClass::Crash) {
        let keep = (rng.random_below(2) == 0).then_some(0);
        choices.push(vec![
            (at, Command::Crash { who: who.clone(), keep, torn: false }),
            (later, Command::Restart(who.clone())),
        ]);
    }
    if has(&FaultClass::Partition) {
        let mut groups = vec![vec![who.clone()]];
        if rng.random_below(2) == 0 && partition_peer != target {
            groups[0].push(ActorSelector::Actor(partition_peer));
        }
        choices.push(vec![(at, Command::Cut { groups, span })]);
    }
    if has(&FaultClass::OneWayPartition) && partition_peer != target {
        let (from, to) = (vec![who.clone()], vec![ActorSelector::Actor(partition_peer)]);
        choices.push(vec![(at, Command::CutOneWay { from, to, span })]);
    }
    if has(&FaultClass::Pause) {
        choices.push(vec![(at, Command::Pause { who: who.clone(), span })]);
    }
    if choices.is_empty() {
        return Vec::new();
    }
    let pick = rng.random_below(choices.len() as u64) as usize;
    choices.swap_remove(pick)
}
