//! The adversary's fault policy, which is chosen at random once per run.

use super::job::ExplorationPlan;
use super::moves::{self, Move};
use super::trigger::FaultTrigger;
use super::{Draw, rng_for};
use sim::environment::random::KeyedRng;
use sim::lab::FaultClass;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Style {
    /// Makes several kinds of move, mostly after unusual events.
    Mixed,
    /// Makes one kind of move, and makes it often, even after routine events.
    SingleMove,
    /// Deposes every leader soon, often in favour of the previous one. Where there is no leader, it is like `Mixed`.
    Failovers,
    /// Injects one partition, crash or pause, and no further faults.
    SingleOutage,
}

pub(super) struct Policy {
    /// Determines the move that each kind of trigger usually leads to.
    pub seed: u64,
    pub style: Style,
    /// Each move appears as many times as its weight.
    pub moves: Vec<Move>,
    /// The most requests that accompany a fault.
    pub max_requests: u64,
    pub spares_open_requests: bool,
    /// The longest pause after a fault, and the longest time without one, in milliseconds.
    pub max_rest_ms: u64,
    pub max_idle_ms: u64,
    /// Whether to deliver stale messages when a node returns to an earlier role.
    pub revives_messages: bool,
    /// Whether to crash a node between two disk writes of one handler. Other crashes lose every unsynced write.
    pub interrupts_writes: bool,
}

impl Policy {
    pub fn new(plan: ExplorationPlan, classes: &[FaultClass]) -> Self {
        let seed = plan.policy_seed;
        let mut rng = rng_for(seed, "policy", 0);
        let style = match rng.random_below(8) {
            _ if plan.is_single_outage => Style::SingleOutage,
            0..2 => Style::SingleMove,
            2..5 if classes.contains(&FaultClass::Partition) => Style::Failovers,
            _ => Style::Mixed,
        };
        Self {
            seed,
            style,
            moves: draw_moves(style, moves::allowed(classes), &mut rng),
            // Bursts of requests with every one of many faults would make a failure slow to shrink.
            max_requests: rng.pick(if style == Style::SingleMove { &[0, 0, 1, 1] } else { &[0, 1, 1, 4] }),
            spares_open_requests: rng.one_in(3),
            max_rest_ms: rng.pick(&[54, 180, 540, 1_080]),
            max_idle_ms: rng.pick(&[600, 1_200, 2_400]),
            revives_messages: classes.contains(&FaultClass::Delay)
                && match style {
                    Style::SingleOutage => false,
                    Style::Failovers => !rng.one_in(3),
                    Style::Mixed | Style::SingleMove => rng.one_in(3),
                },
            interrupts_writes: classes.contains(&FaultClass::Crash)
                && matches!(style, Style::Mixed | Style::SingleMove)
                && rng.one_in(4),
        }
    }

    /// The chance of a reaction to `trigger`, in basis points. `rule` is the policy's random stream for that kind of trigger.
    pub fn reaction_odds(&self, trigger: &FaultTrigger, rule: &mut KeyedRng) -> u32 {
        if self.style == Style::SingleMove {
            return rule.pick(&[0, 0, 2_000, 10_000]);
        }
        // Most kinds of trigger are ignored by most policies. The rarer the kind, the likelier a reaction.
        let odds: &[u32] = match trigger {
            _ if trigger.is_role_change => &[0, 0, 3_000, 6_000, 9_000, 10_000],
            _ if trigger.is_routine => &[0, 0, 0, 0, 0, 0, 200, 1_000],
            _ => &[0, 0, 0, 0, 2_000, 5_000, 8_000, 10_000],
        };
        let percentage = match trigger {
            _ if trigger.is_routine => 20,
            _ if trigger.sent_message.is_some() => 40,
            _ => 100,
        };
        rule.pick(odds) * percentage / 100
    }
}

/// As in swarm testing, each policy omits some moves, so that they cannot mask the others.
fn draw_moves(style: Style, allowed: Vec<(Move, u64)>, rng: &mut KeyedRng) -> Vec<Move> {
    if style == Style::SingleMove && !allowed.is_empty() {
        // The weights count for little here, so that every move gets some runs of its own.
        let ((one, weight), (other, other_weight)) = (rng.pick(&allowed), rng.pick(&allowed));
        return vec![if weight > other_weight && rng.one_in(2) { one } else { other }];
    }
    let (mut kept, thin) = (allowed.clone(), rng.pick(&[2, 12]));
    kept.retain(|(kind, weight)| match style {
        Style::SingleOutage => {
            matches!(kind, Move::Isolate | Move::IsolateHoldingMessages | Move::Crash | Move::Pause)
        }
        _ => rng.random_below(weight + thin) < *weight,
    });
    let weighted = if kept.is_empty() { allowed } else { kept };
    weighted.into_iter().flat_map(|(kind, weight)| std::iter::repeat_n(kind, weight as usize)).collect()
}
