//! Reads the nodes' past and present roles from a run's timeline.

use crate::report::RunExecution;
use sim::ids::ActorId;
use sim::timeline_data::{ActorStatePeriod, RoleCategory, TimelineActorState};

/// The successive states of `node`. A pause does not interrupt a state.
pub(super) fn periods(execution: &RunExecution, node: ActorId) -> Vec<ActorStatePeriod> {
    let lane = execution.trace().story.lanes.iter().filter(|lane| lane.actor == node);
    let bands = lane.flat_map(|lane| &lane.bands).filter(|band| band.state != TimelineActorState::Paused);
    let mut periods = Vec::from_iter(bands.copied());
    periods.dedup_by_key(|band| band.state);
    periods
}

/// Every node that has been a leader, with the period in which it last became one. The latest comes first.
pub(super) fn leaders(execution: &RunExecution) -> Vec<(ActorId, ActorStatePeriod)> {
    let is_leading = |band: &ActorStatePeriod| matches!(band.state, TimelineActorState::Role(role) if role.rank == RoleCategory::Leader);
    let nodes = execution.trace().story.lanes.iter().map(|lane| lane.actor).filter(|actor| actor.is_node());
    let mut leaders = Vec::from_iter(
        nodes.filter_map(|node| Some((node, periods(execution, node).into_iter().rfind(is_leading)?))),
    );
    leaders.sort_by_key(|(_, band)| std::cmp::Reverse(band.event));
    leaders
}

/// If `node` has returned to an earlier role, returns that role's frequency rank in the run (1 is the rarest) and the event in
/// which it returned.
pub(super) fn has_returned_to_role(execution: &RunExecution, node: ActorId) -> Option<(u32, sim::EventId)> {
    let lanes = &execution.trace().story.lanes;
    let label = |state: TimelineActorState| {
        if let TimelineActorState::Role(role) = state { Some(role.label) } else { None }
    };
    let mut bands = periods(execution, node).into_iter().rev();
    let current = bands.next()?;
    let role = label(current.state)?;
    bands.find(|band| label(band.state) == Some(role))?;
    let all = Vec::from_iter(
        lanes
            .iter()
            .filter(|lane| lane.actor.is_node())
            .flat_map(|lane| periods(execution, lane.actor))
            .filter_map(|band| label(band.state)),
    );
    let count = |role: &str| all.iter().filter(|other| **other == role).count();
    let roles: sim::ordered::SortedSet<&str> = all.iter().copied().collect();
    let rarer = roles.iter().filter(|other| count(other) < count(role)).count();
    Some((1 + rarer as u32, current.event))
}
