//! Reads the nodes' past and present roles from a run's timeline.

use crate::report::RunExecution;
use crate::run::Run;
use sim::collections::ordered::SortedMap;
use sim::environment::groups::Groups;
use sim::environment::random::KeyedRng;
use sim::ids::ActorId;
use sim::trace::timeline_data::{ActorStatePeriod, RoleCategory, TimelineActorState};

/// The states of `node`, latest first. A pause does not interrupt a state.
fn periods_in_reverse(execution: &RunExecution, node: ActorId) -> impl Iterator<Item = ActorStatePeriod> {
    let bands = execution.trace().timeline.lane(node).map_or(&[][..], |lane| &lane.bands);
    let mut bands = bands.iter().rev().filter(|band| band.state != TimelineActorState::Paused).peekable();
    std::iter::from_fn(move || {
        let mut first = bands.next()?;
        while let Some(earlier) = bands.next_if(|band| band.state == first.state) {
            first = earlier;
        }
        Some(*first)
    })
}

/// The states of `node`, earliest first.
pub(super) fn periods(execution: &RunExecution, node: ActorId) -> Vec<ActorStatePeriod> {
    let mut periods = Vec::from_iter(periods_in_reverse(execution, node));
    periods.reverse();
    periods
}

pub(super) fn groups(run: &Run) -> Groups {
    run.lab().sites(&run.parameters).groups().clone()
}

/// The members of a random replicated group. It draws nothing if there is none.
pub(super) fn draw_group(run: &Run, rng: &mut KeyedRng) -> Option<Vec<ActorId>> {
    let groups = groups(run);
    let count = Some(groups.replicated().count() as u64).filter(|count| *count > 0)?;
    let group = groups.replicated().nth(rng.random_below(count) as usize);
    group.map(|group| group.members.clone())
}

/// Every node that has been a leader, in `group` if one is given, with the period in which it last became one. The latest comes
/// first.
pub(super) fn leaders(
    execution: &RunExecution,
    group: Option<&[ActorId]>,
) -> Vec<(ActorId, ActorStatePeriod)> {
    let is_leading = |band: &ActorStatePeriod| matches!(band.state, TimelineActorState::Role(role) if role.rank == RoleCategory::Leader);
    let nodes =
        execution.trace().timeline.lanes.iter().map(|lane| lane.actor).filter(|actor| actor.is_node());
    let nodes = nodes.filter(|node| group.is_none_or(|group| group.contains(node)));
    let mut leaders = Vec::from_iter(
        nodes.filter_map(|node| Some((node, periods_in_reverse(execution, node).find(is_leading)?))),
    );
    leaders.sort_by_key(|(_, band)| std::cmp::Reverse(band.event));
    leaders
}

/// If `node` has returned to an earlier role, returns that role's frequency rank in the run (1 is the rarest) and the event in
/// which it returned.
pub(super) fn has_returned_to_role(execution: &RunExecution, node: ActorId) -> Option<(u32, sim::EventId)> {
    let lanes = &execution.trace().timeline.lanes;
    let label = |state: TimelineActorState| {
        if let TimelineActorState::Role(role) = state { Some(role.label) } else { None }
    };
    let mut bands = periods_in_reverse(execution, node);
    let current = bands.next()?;
    let role = label(current.state)?;
    bands.find(|band| label(band.state) == Some(role))?;
    let nodes = lanes.iter().map(|lane| lane.actor).filter(|actor| actor.is_node());
    let mut counts = SortedMap::<&str, u32>::new();
    for other in
        nodes.flat_map(|node| periods_in_reverse(execution, node)).filter_map(|band| label(band.state))
    {
        *counts.entry(other).or_default() += 1;
    }
    let own_count = *counts.get(&role)?;
    let rarer = counts.values().filter(|count| **count < own_count).count();
    Some((1 + rarer as u32, current.event))
}
