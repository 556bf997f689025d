//! Randomised configurations for sweeps. Each seed also picks the lab's settings, adds faults that hit two nodes at
//! once or a single client, and occasionally runs for an hour instead of half a minute.
//!
//! [`randomized_run`] returns an ordinary run. All random choices end up in its parameters, commands and length, so replaying
//! it does not involve this module. It is checked against the guarantees that the lab claims under those settings.

use crate::run::{MAX_RUN_LENGTH, Run};
use sim::command::chaos::ChaosLevel;
use sim::command::{ActorSelector, ClockChange, Command, DiskFaultOrRepair, MessageSelector, TimedCommand};
use sim::environment::random::{KeyedRng, RandomPurpose};
use sim::ids::ActorId;
use sim::lab::parameter::{Parameter, ParameterKind, ParameterValue};
use sim::lab::{FaultClass, StopReason};
use sim::names::NameKind;
use sim::time::{RunPosition, Span, Time};
use sim::trace::TraceRecorder;

/// The ID of the random stream used to randomise a run's settings and faults. It keeps those choices independent of the ones made
/// by random fault injection (chaos).
const SETTINGS_RANDOM_STREAM_ID: u64 = 0x76_6172_7900;
/// The percentage of randomised runs that are extended to an hour of virtual time.
const LONG_RUN_PROBABILITY_PERCENT: u64 = 1;
/// The virtual duration (one hour) to which a small share of randomised runs is extended.
const LONG_RUN_VIRTUAL_DURATION: Time = Time(3_600_000_000_000);
/// The approximate maximum number of events in a randomised run. A run that would take many more is shortened, because some
/// settings cause millions of events per second.
const MAX_EVENTS_PER_RUN: u64 = 400_000;
/// The approximate maximum number of events in a randomised run that was extended to an hour. A run that would take more is
/// shortened.
const MAX_EVENTS_PER_LONG_RUN: u64 = 3_000_000;
/// The smallest value to choose at random for a duration setting whose default is zero (disabled). Without this floor, such a
/// setting would often come out at about a microsecond.
const MIN_RANDOM_OPTIONAL_DURATION: Span = Span::millis(10);
/// The shortest virtual duration to which a randomised run is cut when it would exceed its event limit.
const MIN_RUN_LENGTH: Time = Time(5_000_000_000);
/// The length of the trial simulation used to estimate a run's event count.
const TRIAL_DURATION_FOR_EVENT_ESTIMATE: Time = Time(2_000_000_000);
/// The latest time at which `add_random_faults` starts a fault, as a percentage of the run's length. It is below 80 because
/// random fault injection (chaos) heals all faults at 80 % of the run.
const FAULT_START_WINDOW_PERCENT: u64 = 70;

/// Returns `run` with this seed and with settings and faults chosen at random from it. Settings that `run` has changed
/// from their defaults are kept.
pub fn randomized_run(run: &Run, seed: u64) -> Run {
    let mut run = run.with_seed(seed);
    let mut rng = KeyedRng::new(seed, RandomPurpose::RandomFaultInjection, SETTINGS_RANDOM_STREAM_ID, 0, 0);
    let original = run.parameters.clone();
    randomize_settings(&mut run, &mut rng);
    let long = rng.random_below(100) < LONG_RUN_PROBABILITY_PERCENT;
    if long {
        run.end = run.end.max(LONG_RUN_VIRTUAL_DURATION).min(MAX_RUN_LENGTH);
    }
    let max_events = if long { MAX_EVENTS_PER_LONG_RUN } else { MAX_EVENTS_PER_RUN };
    if !try_shorten_to_event_limit(&mut run, TRIAL_DURATION_FOR_EVENT_ESTIMATE, max_events) {
        run.parameters = original;
        try_shorten_to_event_limit(&mut run, TRIAL_DURATION_FOR_EVENT_ESTIMATE, max_events);
    }
    if run.chaos != ChaosLevel::None {
        add_random_faults(&mut run, &mut rng);
        run.sort_commands();
    }
    if long {
        // A long-lasting fault may have built up a large backlog.
        let end = run.end;
        try_shorten_to_event_limit(&mut run, end, MAX_EVENTS_PER_LONG_RUN);
        run.commands.retain(|timed| timed.at.at <= run.end);
    }
    run
}

// --- settings ---

/// Randomises a subset of the parameters. The size of the subset also varies with the seed.
fn randomize_settings(run: &mut Run, rng: &mut KeyedRng) {
    let lab = run.lab();
    // Skip the settings that only make runs faster and those that leave nothing to check.
    let named = |sets: &[&str], id: &str| sets.iter().any(|set| set.split('=').next() == Some(id));
    let share = [500, 1_500, 3_000, 6_000][rng.random_below(4) as usize];
    for (at, parameter) in lab.parameters().iter().enumerate() {
        // Each parameter has its own random stream, so pinning one does not change the others.
        let mut own = KeyedRng::new(
            run.seed,
            RandomPurpose::RandomFaultInjection,
            SETTINGS_RANDOM_STREAM_ID,
            1,
            sim::trace::digest::hash_of(lab.names().original_id(NameKind::Setting, parameter.id)),
        );
        let is_free = !parameter.pothole
            && run.parameters.value_at(at) == Some(parameter.default)
            && !named(lab.quick(), parameter.id)
            && !named(lab.quiet(), parameter.id);
        if is_free && own.chance_in_basis_points(share) {
            run.parameters.set_value(at, random_parameter_value(parameter, &mut own));
        }
    }
}

/// Picks a value in the parameter's range: usually within a factor of four of the default, sometimes anywhere or at a
/// limit.
fn random_parameter_value(parameter: &Parameter, rng: &mut KeyedRng) -> ParameterValue {
    let mut number = |default: u64, min: u64, max: u64| match rng.random_below(20) {
        0 => min,
        1 => max,
        2 | 3 => log_uniform(rng, min, max),
        _ => log_uniform(rng, (default / 4).max(min), default.saturating_mul(4).clamp(min, max)),
    };
    match (parameter.kind, parameter.default) {
        (ParameterKind::Count { min, max }, ParameterValue::Count(default)) if min >= 0 => {
            ParameterValue::Count(number(default as u64, min as u64, max as u64) as i64)
        }
        (ParameterKind::Span { min, max }, ParameterValue::Span(default)) => {
            // Without this floor, an interval that is disabled by default would often be set to about a microsecond.
            let min = if default == Span::ZERO { min.max(MIN_RANDOM_OPTIONAL_DURATION) } else { min };
            let micros = |span: Span| span.0 / 1_000;
            ParameterValue::Span(Span(number(micros(default), micros(min), micros(max)) * 1_000).max(min))
        }
        (ParameterKind::Choice(words), _) => {
            ParameterValue::Choice(rng.random_below(words.len() as u64) as u8)
        }
        (ParameterKind::Switch, ParameterValue::Switch(on)) => ParameterValue::Switch(!on),
        (_, default) => default,
    }
}

/// Picks a number in `low..=high` from a log-uniform distribution.
fn log_uniform(rng: &mut KeyedRng, low: u64, high: u64) -> u64 {
    let (first, last) = ((low + 1) as f64, (high + 1) as f64);
    let drawn = libm::exp(libm::log(first) + (libm::log(last) - libm::log(first)) * rng.random_fraction());
    // Round to two significant digits for readability.
    let drawn = (drawn as u64).saturating_sub(1);
    let unit = 10u64.pow(drawn.checked_ilog10().unwrap_or(0).saturating_sub(1));
    (drawn / unit * unit).clamp(low, high)
}

/// Shortens `run` if it would take more than about `max_events` events, as estimated by a trial simulation up to `trial_end`.
/// Returns true unless the trial could not continue, as when the settings make a cluster send a million messages at once.
fn try_shorten_to_event_limit(run: &mut Run, trial_end: Time, max_events: u64) -> bool {
    let mut world = run.lab().start(run.simulator_setup());
    let tried = trial_end.min(run.end);
    let stop = world.advance(RunPosition::end_of(tried), max_events, &mut TraceRecorder::discarding());
    let (events, gone) = (world.events().0.max(1), world.moment().at.0.clamp(1, tried.0));
    let room = u128::from(gone) * u128::from(max_events) / u128::from(events);
    let end = u64::try_from(room).unwrap_or(u64::MAX).max(MIN_RUN_LENGTH.0).min(run.end.0);
    if end < run.end.0 {
        run.end = Time::millis(end / 1_000_000);
    }
    !matches!(stop, StopReason::Stuck(_))
}

// --- faults ---

/// Schedules random faults of the kinds that the lab is designed to tolerate. They cover cases that ordinary random fault
/// injection (chaos) does not: two nodes at once, a single client, or one direction of a link for a long time.
fn add_random_faults(run: &mut Run, rng: &mut KeyedRng) {
    let lab = run.lab();
    let population = lab.population(&run.parameters);
    let classes = lab.faults(&run.parameters);
    let of = |count: u16, rng: &mut KeyedRng| 1 + rng.random_below(u64::from(count.max(1))) as u16;
    for class in &classes {
        if !rng.chance_in_basis_points(1_500) {
            continue;
        }
        let at =
            Time::millis(rng.random_below((run.end.0 / 1_000_000 * FAULT_START_WINDOW_PERCENT / 100).max(1)));
        let span = Some(Span::millis(1 + rng.random_below((run.end.0 - at.0) / 1_000_000)));
        let first = of(population.nodes, rng);
        let second = (first + of(population.nodes.max(2) - 1, rng) - 1) % population.nodes.max(1) + 1;
        let client = ActorId::client(of(population.clients, rng));
        let (first, second) =
            (ActorSelector::Actor(ActorId::node(first)), ActorSelector::Actor(ActorId::node(second)));
        let others = || {
            let nodes = (1..=population.nodes).map(|number| ActorSelector::Actor(ActorId::node(number)));
            nodes.filter(|node| *node != first).collect::<Vec<ActorSelector>>()
        };
        let mut schedule = |at: Time, command: Command| {
            run.commands.push(TimedCommand::new(RunPosition::at(at), command));
        };
        match class {
            // Two clocks drift in opposite directions at the maximum rate for the rest of the run.
            FaultClass::ClockDrift { limit_ppb } => {
                for (who, drift) in [(first, *limit_ppb), (second, -*limit_ppb)] {
                    schedule(at, Command::Clock { who, change: ClockChange::Drift(drift), span: None });
                }
            }
            FaultClass::ClockStep => {
                let far = [10i64, 300, 10_000][rng.random_below(3) as usize] * 1_000_000;
                for (who, step) in [(first, far), (second, -far)] {
                    schedule(at, Command::Clock { who, change: ClockChange::Step(step), span: None });
                }
            }
            // Both ends of a link at once.
            FaultClass::Crash => {
                for who in [first, second] {
                    schedule(at, Command::Crash { who: who.clone(), keep: None, torn: false });
                    schedule(at + Span::millis(1 + rng.random_below(1_500)), Command::Restart(who));
                }
            }
            FaultClass::Pause => {
                let span = Some(Span::millis(100 + rng.random_below(5_000)));
                for who in [first, second] {
                    schedule(at, Command::Pause { who, span });
                }
            }
            FaultClass::SlowDisk => {
                for who in [first, second] {
                    schedule(at, Command::Disk { who, change: DiskFaultOrRepair::Slow(20), span });
                }
            }
            // A node that can only send or only receive, or a one-way partition between a client and a node.
            FaultClass::OneWayPartition => {
                let others = others();
                let (from, to) = match rng.random_below(4) {
                    0 if !others.is_empty() => (others, vec![first]),
                    1 if !others.is_empty() => (vec![first], others),
                    2 if population.clients > 0 => (vec![ActorSelector::Actor(client)], vec![first]),
                    _ if population.clients > 0 => (vec![first], vec![ActorSelector::Actor(client)]),
                    _ => continue,
                };
                schedule(at, Command::PartitionOneWay { from, to, span });
            }
            // Only one client's requests are lost.
            FaultClass::Loss if population.clients > 0 => {
                let count = [3, 30, 300][rng.random_below(3) as usize];
                let which = MessageSelector {
                    from: Some(ActorSelector::Actor(client)),
                    to: None,
                    kind: None,
                    number: 1,
                };
                schedule(at, Command::DropNext { count, which });
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chaotic(id: &str) -> Run {
        let mut run = Run::new(catalog::lab(id).unwrap());
        run.chaos = ChaosLevel::High;
        run
    }

    #[test]
    fn varied_runs_are_valid_and_deterministic() {
        for lab in catalog::LABS {
            let run = chaotic(lab.about().id);
            for seed in 0..testkit::pick_by_test_depth(2, 40) {
                let one = randomized_run(&run, seed);
                assert_eq!(one, randomized_run(&run, seed));
                for timed in &one.commands {
                    lab.check(&timed.command, &one.parameters).unwrap();
                }
                // The run must round-trip through its text, because that is how it is replayed.
                let text = one.to_text(None, None);
                assert_eq!(Run::parse(&text, catalog::LABS).unwrap().run, one, "{text}");
            }
        }
    }

    #[test]
    fn explicit_settings_are_kept_and_potholes_stay_off() {
        let mut run = chaotic("raft");
        run.parameters.assign("nodes=3").unwrap();
        let (mut lengths, mut differ) = (0, 0);
        let seeds = testkit::pick_by_test_depth(10, 200);
        for seed in 0..seeds {
            let one = randomized_run(&run, seed);
            assert_eq!(one.parameters.get_integer("nodes"), 3);
            assert!(run.lab().potholes().iter().all(|pothole| !one.parameters.get_switch(pothole.id)));
            lengths += u32::from(one.end > run.end);
            differ += u64::from(one.parameters != run.parameters);
        }
        assert!(differ > seeds * 3 / 4, "{differ} with other settings");
        assert!(lengths > 0 || !testkit::is_deep_test_run(), "no long run among {seeds}");
    }

    #[test]
    fn values_fill_the_range() {
        const COUNT: Parameter = Parameter::integer("c", 5, 1, 9, "", "");
        let mut rng = KeyedRng::new(1, RandomPurpose::RandomFaultInjection, 0, 0, 0);
        let mut seen = [false; 10];
        for _ in 0..500 {
            let ParameterValue::Count(n) = random_parameter_value(&COUNT, &mut rng) else {
                panic!("no count")
            };
            seen[n as usize] = true;
        }
        assert_eq!(seen, [false, true, true, true, true, true, true, true, true, true]);
        const SPAN: Parameter = Parameter::span("s", Span::millis(30), Span::ZERO, Span::secs(10), "");
        for _ in 0..500 {
            let drawn = random_parameter_value(&SPAN, &mut rng);
            assert_eq!(SPAN.parse_value(&SPAN.format_value(drawn)), Ok(drawn));
        }
    }
}
