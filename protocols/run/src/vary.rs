//! A sweep that looks where nobody looked: each seed also draws the lab's settings, faults that strike two at once or one
//! client alone, and now and then an hour instead of half a minute.
//!
//! [`varied`] gives a run like any other: what was drawn stands in its parameters, its commands and its length, so the
//! command line that replays it needs nothing of this. Its claims are those that the lab makes under these settings.

use crate::run::{LONGEST, Run};
use sim::chaos::Level;
use sim::command::{ClockChange, Command, DiskChange, MessageSelector, TimedCommand, Who};
use sim::ids::ActorId;
use sim::lab::{FaultClass, Stop};
use sim::parameter::{Kind, Parameter, Value};
use sim::random::{Draw, Purpose};
use sim::time::{Moment, Span, Time};
use sim::trace::Recorder;

/// Tells these draws from those of chaos itself.
const STREAM: u64 = 0x76_6172_7900;
/// Of 100 runs without a length of their own, how many last an hour.
const LONG_ONES: u64 = 1;
/// So long.
const LONG: Time = Time(3_600_000_000_000);
/// A run that would take many more events than this is made shorter: settings may ask for millions a second.
const MOST_EVENTS: u64 = 400_000;
/// As [`MOST_EVENTS`], of runs that last an hour.
const MOST_EVENTS_LONG: u64 = 3_000_000;
/// Something that does not happen by default happens no more often than this.
const NOT_SOONER: Span = Span::millis(10);
/// A run is not made shorter than this.
const SHORTEST: Time = Time(5_000_000_000);
/// How much of a run is tried to see how many events it would take.
const TRIED: Time = Time(2_000_000_000);
/// The share of a run, in percent, before which what is drawn here begins; chaos heals everything at 80.
const BEGINS_BEFORE: u64 = 70;

/// The run of that seed under settings and faults drawn by it. What the run sets itself stays as it is set.
pub fn varied(run: &Run, seed: u64) -> Run {
    let mut run = run.with_seed(seed);
    let mut draw = Draw::new(seed, Purpose::Chaos, STREAM, 0, 0);
    let asked = run.parameters.clone();
    settings(&mut run, &mut draw);
    let long = draw.below(100) < LONG_ONES;
    if long {
        run.end = run.end.max(LONG).min(LONGEST);
    }
    let most = if long { MOST_EVENTS_LONG } else { MOST_EVENTS };
    if !shorten(&mut run, TRIED, most) {
        run.parameters = asked;
        shorten(&mut run, TRIED, most);
    }
    if run.chaos != Level::None {
        faults(&mut run, &mut draw);
        run.sort();
    }
    if long {
        // Much may have piled up behind a fault that lasts for long.
        let end = run.end;
        shorten(&mut run, end, MOST_EVENTS_LONG);
        run.commands.retain(|timed| timed.at.at <= run.end);
    }
    run
}

// --- settings ---

/// Draws some of the parameters: in one run a few, in another most.
fn settings(run: &mut Run, draw: &mut Draw) {
    let lab = run.lab();
    // Stand-ins that only save time, and switches that leave nothing to judge, are not drawn.
    let named = |sets: &[&str], id: &str| sets.iter().any(|set| set.split('=').next() == Some(id));
    let share = [500, 1_500, 3_000, 6_000][draw.below(4) as usize];
    for (at, parameter) in lab.parameters().iter().enumerate() {
        // Each has its number from the seed whether it is used or not: fixing one leaves the others as they are.
        let mut own = Draw::new(run.seed, Purpose::Chaos, STREAM, 1, sim::digest::of(parameter.id));
        let is_free = !parameter.pothole
            && run.parameters.value(at) == Some(parameter.default)
            && !named(lab.quick(), parameter.id)
            && !named(lab.quiet(), parameter.id);
        if is_free && own.chance(share) {
            run.parameters.set_value(at, value(parameter, &mut own));
        }
    }
}

/// A value within the parameter's range: mostly some times more or less than the default, sometimes anything, or an end.
fn value(parameter: &Parameter, draw: &mut Draw) -> Value {
    let mut number = |default: u64, min: u64, max: u64| match draw.below(20) {
        0 => min,
        1 => max,
        2 | 3 => between(draw, min, max),
        _ => between(draw, (default / 4).max(min), default.saturating_mul(4).clamp(min, max)),
    };
    match (parameter.kind, parameter.default) {
        (Kind::Count { min, max }, Value::Count(default)) if min >= 0 => {
            Value::Count(number(default as u64, min as u64, max as u64) as i64)
        }
        (Kind::Span { min, max }, Value::Span(default)) => {
            // What is never to happen, unless asked for, would otherwise mostly happen a million times a second.
            let min = if default == Span::ZERO { min.max(NOT_SOONER) } else { min };
            let micros = |span: Span| span.0 / 1_000;
            Value::Span(Span(number(micros(default), micros(min), micros(max)) * 1_000).max(min))
        }
        (Kind::Choice(words), _) => Value::Choice(draw.below(words.len() as u64) as u8),
        (Kind::Switch, Value::Switch(on)) => Value::Switch(!on),
        (_, default) => default,
    }
}

/// A number from one to the other, both included, each order of magnitude as likely as the next.
fn between(draw: &mut Draw, low: u64, high: u64) -> u64 {
    let (first, last) = ((low + 1) as f64, (high + 1) as f64);
    let drawn = libm::exp(libm::log(first) + (libm::log(last) - libm::log(first)) * draw.unit());
    // Two digits are enough, and can be read.
    let drawn = (drawn as u64).saturating_sub(1);
    let unit = 10u64.pow(drawn.checked_ilog10().unwrap_or(0).saturating_sub(1));
    (drawn / unit * unit).clamp(low, high)
}

/// Ends the run where it would take too many events, going by how many it takes up to some time. Whether it gets there at
/// all: a cluster may be told to send a million messages at a time.
fn shorten(run: &mut Run, upto: Time, most: u64) -> bool {
    let mut world = run.lab().start(run.setup());
    let tried = upto.min(run.end);
    let stop = world.advance(Moment::end_of(tried), most, &mut Recorder::silent());
    let (events, gone) = (world.events().0.max(1), world.moment().at.0.clamp(1, tried.0));
    let room = u128::from(gone) * u128::from(most) / u128::from(events);
    let end = u64::try_from(room).unwrap_or(u64::MAX).max(SHORTEST.0).min(run.end.0);
    if end < run.end.0 {
        run.end = Time::millis(end / 1_000_000);
    }
    !matches!(stop, Stop::Stuck(_))
}

// --- faults ---

/// Adds faults of the classes that the lab stands, in forms that chaos does not have: two at once, one client alone, one
/// direction for long.
fn faults(run: &mut Run, draw: &mut Draw) {
    let lab = run.lab();
    let population = lab.population(&run.parameters);
    let classes = lab.faults(&run.parameters);
    let of = |count: u16, draw: &mut Draw| 1 + draw.below(u64::from(count.max(1))) as u16;
    for class in &classes {
        if !draw.chance(1_500) {
            continue;
        }
        let at = Time::millis(draw.below((run.end.0 / 1_000_000 * BEGINS_BEFORE / 100).max(1)));
        let span = Some(Span::millis(1 + draw.below((run.end.0 - at.0) / 1_000_000)));
        let first = of(population.nodes, draw);
        let second = (first + of(population.nodes.max(2) - 1, draw) - 1) % population.nodes.max(1) + 1;
        let client = ActorId::client(of(population.clients, draw));
        let (first, second) = (Who::Actor(ActorId::node(first)), Who::Actor(ActorId::node(second)));
        let others = || {
            let nodes = (1..=population.nodes).map(|number| Who::Actor(ActorId::node(number)));
            nodes.filter(|node| *node != first).collect::<Vec<Who>>()
        };
        let mut strike = |at: Time, command: Command| {
            run.commands.push(TimedCommand::new(Moment::at(at), command));
        };
        match class {
            // Apart as far as clocks may go, for as long as the run lasts.
            FaultClass::ClockDrift { limit_ppb } => {
                for (who, drift) in [(first, *limit_ppb), (second, -*limit_ppb)] {
                    strike(at, Command::Clock { who, change: ClockChange::Drift(drift), span: None });
                }
            }
            FaultClass::ClockStep => {
                let far = [10i64, 300, 10_000][draw.below(3) as usize] * 1_000_000;
                for (who, step) in [(first, far), (second, -far)] {
                    strike(at, Command::Clock { who, change: ClockChange::Step(step), span: None });
                }
            }
            // Both ends of a link at once.
            FaultClass::Crash => {
                for who in [first, second] {
                    strike(at, Command::Crash { who: who.clone(), keep: None, torn: false });
                    strike(at + Span::millis(1 + draw.below(1_500)), Command::Restart(who));
                }
            }
            FaultClass::Pause => {
                let span = Some(Span::millis(100 + draw.below(5_000)));
                for who in [first, second] {
                    strike(at, Command::Pause { who, span });
                }
            }
            FaultClass::SlowDisk => {
                for who in [first, second] {
                    strike(at, Command::Disk { who, change: DiskChange::Slow(20), span });
                }
            }
            // A node that talks and hears nothing, or a client that reaches one node in one direction only.
            FaultClass::OneWay => {
                let others = others();
                let (from, to) = match draw.below(4) {
                    0 if !others.is_empty() => (others, vec![first]),
                    1 if !others.is_empty() => (vec![first], others),
                    2 if population.clients > 0 => (vec![Who::Actor(client)], vec![first]),
                    _ if population.clients > 0 => (vec![first], vec![Who::Actor(client)]),
                    _ => continue,
                };
                strike(at, Command::CutOneWay { from, to, span });
            }
            // What one client asks is lost, and nobody else's.
            FaultClass::Loss if population.clients > 0 => {
                let count = [3, 30, 300][draw.below(3) as usize];
                let which =
                    MessageSelector { from: Some(Who::Actor(client)), to: None, kind: None, number: 1 };
                strike(at, Command::DropNext { count, which });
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
        run.chaos = Level::High;
        run
    }

    #[test]
    fn every_lab_accepts_what_is_drawn_and_a_seed_draws_the_same_again() {
        for lab in catalog::LABS {
            let run = chaotic(lab.about().id);
            for seed in 0..testkit::by_depth(2, 40) {
                let one = varied(&run, seed);
                assert_eq!(one, varied(&run, seed));
                for timed in &one.commands {
                    lab.check(&timed.command, &one.parameters).unwrap();
                }
                // It survives being written down: that is how it is replayed.
                let text = one.write(None, None);
                assert_eq!(Run::parse(&text, catalog::LABS).unwrap().run, one, "{text}");
            }
        }
    }

    #[test]
    fn what_was_set_stays_and_potholes_stay_off() {
        let mut run = chaotic("raft");
        run.parameters.assign("nodes=3").unwrap();
        let (mut lengths, mut differ) = (0, 0);
        let seeds = testkit::by_depth(10, 200);
        for seed in 0..seeds {
            let one = varied(&run, seed);
            assert_eq!(one.parameters.count("nodes"), 3);
            assert!(run.lab().potholes().iter().all(|pothole| !one.parameters.switch(pothole.id)));
            lengths += u32::from(one.end > run.end);
            differ += u64::from(one.parameters != run.parameters);
        }
        assert!(differ > seeds * 3 / 4, "{differ} with other settings");
        assert!(lengths > 0 || !testkit::is_deep(), "no long run among {seeds}");
    }

    #[test]
    fn values_fill_the_range() {
        const COUNT: Parameter = Parameter::count("c", 5, 1, 9, "", "");
        let mut draw = Draw::new(1, Purpose::Chaos, 0, 0, 0);
        let mut seen = [false; 10];
        for _ in 0..500 {
            let Value::Count(n) = value(&COUNT, &mut draw) else { panic!("no count") };
            seen[n as usize] = true;
        }
        assert_eq!(seen, [false, true, true, true, true, true, true, true, true, true]);
        const SPAN: Parameter = Parameter::span("s", Span::millis(30), Span::ZERO, Span::secs(10), "");
        for _ in 0..500 {
            let drawn = value(&SPAN, &mut draw);
            assert_eq!(SPAN.read(&SPAN.write(drawn)), Ok(drawn));
        }
    }
}
