//! Random runs in which a few transfers finish, and a fault then interrupts one more.

use sim::lab::cases::Script;
use sim::prelude::*;

/// n1 coordinates n2 and n3. A transfer that starts at time t has its PREPAREs in flight at t + 35 ms, its votes at t + 47 ms
/// and its COMMITs at t + 60 ms.
const SETTINGS: &str = "coordinators=1 shards=2 accounts=2 clients=4 load=off latency_min=10ms latency_max=10ms \
                        sync_min=2ms sync_max=2ms inquiry_interval=100ms cooperative=off timeout=60s client_deadline=600s";
const TRANSFER_INTERVAL_MS: u64 = 100;

/// Runs up to `max_earlier` transfers, and then the interrupted one. `faults` is given a participant, and returns commands with
/// their times in milliseconds since that transfer began.
fn interrupted_transfer(
    rng: &mut KeyedRng,
    max_earlier: u64,
    faults: fn(ActorId) -> Vec<(u64, String)>,
) -> Script {
    let count = rng.random_range(0..=max_earlier) + 1;
    let mut commands = Vec::new();
    for number in 1..=count {
        let start = number * TRANSFER_INTERVAL_MS;
        // An earlier transfer that exceeds the balance uses up an ID, but leaves no record.
        let amount = if number < count && rng.random_below(3) == 0 { 500 } else { 20 };
        commands.push(format!("{start}ms transfer c{number} rent->food {amount}"));
    }

    let start = count * TRANSFER_INTERVAL_MS;
    let participant = ActorId::node(if rng.random_below(2) == 0 { 2 } else { 3 });
    commands.extend(faults(participant).iter().map(|(after, fault)| format!("{}ms {fault}", start + after)));
    Script {
        settings: SETTINGS.to_owned(),
        commands: commands.join("; "),
        seed: 1,
        end: Time::millis(start + 400),
    }
}

pub(super) fn coordinator_crashes_before_deciding(rng: &mut KeyedRng) -> Script {
    interrupted_transfer(rng, 3, |participant| {
        // The other participant's timer comes later, so that either of them can be the first to ask.
        let other = 5 - participant.number();
        vec![
            (35, format!("delay n1->n{other} prepare by 3ms")),
            (47, "crash n1".into()),
            (147, "restart n1".into()),
        ]
    })
}

pub(super) fn coordinator_crashes_after_deciding(rng: &mut KeyedRng) -> Script {
    interrupted_transfer(rng, 3, |participant| {
        vec![
            (0, format!("drop next 2 n1->{participant} commit")),
            (60, "crash n1".into()),
            (80, "restart n1".into()),
        ]
    })
}

/// The coordinator restarts before the last transfer reaches it, and that transfer misses a vote.
pub(super) fn vote_is_missing(rng: &mut KeyedRng) -> Script {
    interrupted_transfer(rng, 3, |participant| {
        vec![
            (1, "crash n1".into()),
            (2, "restart n1".into()),
            (3, format!("drop next 1 n1->{participant} prepare")),
        ]
    })
}

pub(super) fn participant_crashes_in_doubt(rng: &mut KeyedRng) -> Script {
    interrupted_transfer(rng, 2, |participant| {
        vec![(47, format!("crash {participant}")), (80, format!("restart {participant}"))]
    })
}

pub(super) fn participant_crashes_after_committing(rng: &mut KeyedRng) -> Script {
    interrupted_transfer(rng, 2, |participant| {
        vec![(70, format!("crash {participant}")), (90, format!("restart {participant}"))]
    })
}
