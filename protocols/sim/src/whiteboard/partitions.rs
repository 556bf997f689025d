//! Shows network partitions in a diagram of lanes.

use super::{ClickAction, DiagramItem, ItemStyle, Swimlanes, TraceSoFar};
use crate::command::{ActorSelector, Command};
use crate::ids::ActorId;
use crate::time::Time;
use crate::trace::timeline_data::{ExecutedCommand, MessageArrow, MessageOutcome};
use text::english::join_as_prose_list;

impl TraceSoFar<'_> {
    /// Adds a bar to each node's lane for every period in which a partition blocked its messages to or from other nodes. A bar
    /// runs from the last `partition` before the first such message until the partition ends. A lane's node is taken from the [`ClickAction::SelectActor`]
    /// of its heading, and lanes without one are skipped.
    pub fn add_partition_bars(&self, lanes: &mut Swimlanes) {
        let messages = self.messages((lanes.start_time, lanes.end_time));
        if messages.iter().all(|(arrow, _)| arrow.end != MessageOutcome::LostToPartition) {
            return;
        }
        for lane in &mut lanes.lanes {
            let ClickAction::SelectActor(actor) = lane.heading.click_action else { continue };
            let own = messages.iter().map(|(arrow, _)| arrow).filter(|arrow| {
                (arrow.from == actor || arrow.to == actor) && arrow.from.is_node() && arrow.to.is_node()
            });
            // The first blocked message on each link, in the current partition.
            let mut blocked: Vec<&MessageArrow> = Vec::new();
            let mut last = lanes.start_time;
            let mut end_bar = |blocked: &mut Vec<&MessageArrow>, last: Time, limit: Time| {
                if let Some(first) = blocked.first() {
                    let cut = self.last_cut_at(first.ended);
                    lane.add_bar(
                        cut.map_or(first.sent, |cut| cut.at).max(lanes.start_time),
                        self.partition_end_time(last, limit),
                        partition_bar_label(actor, blocked, cut),
                    );
                }
                blocked.clear();
            };
            for arrow in own.map(Some).chain([None]) {
                let is_blocked_link = |arrow: &MessageArrow| {
                    blocked.iter().any(|it| (it.from, it.to) == (arrow.from, arrow.to))
                };
                match arrow {
                    Some(arrow) if arrow.end == MessageOutcome::LostToPartition => {
                        if !is_blocked_link(arrow) {
                            // A later partition that blocks another link needs another label.
                            if let Some((first, cut)) = blocked.first().zip(self.last_cut_at(arrow.ended))
                                && first.ended < cut.at
                            {
                                end_bar(&mut blocked, last.min(cut.at), cut.at);
                            }
                            blocked.push(arrow);
                        }
                        last = arrow.sent;
                    }
                    Some(arrow) if arrow.end != MessageOutcome::Delivered || !is_blocked_link(arrow) => {}
                    _ => end_bar(&mut blocked, last, arrow.map_or(self.now(), |delivered| delivered.sent)),
                }
            }
        }
    }

    fn last_cut_at(&self, at: Time) -> Option<&ExecutedCommand> {
        let marks = &self.trace().timeline.marks;
        marks[..marks.partition_point(|mark| mark.at <= at)].iter().rfind(|mark| {
            matches!(mark.command, Some(Command::Partition { .. } | Command::PartitionOneWay { .. }))
        })
    }

    /// Returns when the partition that blocked a message at time `blocked_at` ended, or `limit` if it had not ended by then.
    fn partition_end_time(&self, blocked_at: Time, limit: Time) -> Time {
        let marks = &self.trace().timeline.marks;
        let later = marks[marks.partition_point(|mark| mark.at <= blocked_at)..].iter();
        let mut ends = later.take_while(|mark| mark.at <= limit && mark.event < self.next_event_id());
        let end = ends
            .find(|mark| matches!(mark.command, Some(Command::Reconnect(_) | Command::Heal(_))))
            .map_or(limit, |mark| mark.at);
        // A partition with a duration ends without a command.
        let duration = self.last_cut_at(blocked_at).and_then(|mark| match mark.command.as_ref()? {
            Command::Partition { span, .. } | Command::PartitionOneWay { span, .. } => {
                Some(mark.at + (*span)?)
            }
            _ => None,
        });
        duration.filter(|expiry| *expiry >= blocked_at).map_or(end, |expiry| expiry.min(end))
    }
}

/// Names the nodes that `actor` cannot reach, if there are few. It may not have exchanged a message with all that `partition` separates it from.
fn partition_bar_label(
    actor: ActorId,
    blocked: &[&MessageArrow],
    cut: Option<&ExecutedCommand>,
) -> DiagramItem {
    let mut peers: Vec<ActorId> =
        blocked.iter().map(|it| if it.from == actor { it.to } else { it.from }).collect();
    let is_own = |group: &Vec<ActorSelector>| group.contains(&ActorSelector::Actor(actor));
    if let Some(Command::Partition { groups, .. }) = cut.and_then(|mark| mark.command.as_ref())
        && groups.iter().any(is_own)
    {
        let others = groups.iter().filter(|it| !is_own(it)).flatten();
        peers.extend(others.filter_map(ActorSelector::actor).filter(|it| it.is_node()));
    }
    peers.sort_unstable();
    peers.dedup();
    let from = if peers.len() > 2 { String::new() } else { format!(" from {}", join_as_prose_list(&peers)) };
    DiagramItem::new(&format!("partitioned{from}"), ItemStyle::Down)
}
