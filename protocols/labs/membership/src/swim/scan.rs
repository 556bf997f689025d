//! Checks the members' current beliefs, independently of the monitor.

use super::{Actor, FailureDetector, Invariant, MemberStatus, Swim};
use sim::protocol::Cluster;

/// The invariants that the current state violates, each with an explanation.
pub(super) fn find_violations(cluster: &Cluster<'_, Swim>) -> impl Iterator<Item = (Invariant, String)> {
    // A heartbeat revives its sender at the same incarnation. SWIM needs a higher one.
    let margin = u64::from(cluster.settings.detector == FailureDetector::Swim);
    cluster.running(Actor::member).flat_map(move |(id, member)| {
        member.membership().filter_map(move |(about, belief)| {
            let is_revived = |died: &u64| belief.word == MemberStatus::Alive && belief.number < died + margin;
            let died = belief.died.filter(is_revived)?;
            let sentence = format!(
                "{id} considers {about} alive at incarnation {}, although it knows that {about} was \
                 declared dead at incarnation {died}",
                belief.number
            );
            Some((Invariant::MonotonicIncarnations, sentence))
        })
    })
}
