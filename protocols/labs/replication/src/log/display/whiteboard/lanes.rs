//! The whiteboard's timeline: the consumer group's rebalances, or a partition's leaders.

use super::AnomalyKind::{AckedRecordLost, DuplicateOfOffset, ReprocessedAt};
use super::{Actor, Fact, WhiteboardScene, produced_value};
use crate::log::coordinator::COORDINATOR_PARTITION;
use crate::whiteboard_helpers::draw_leadership_lane;
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, InTransition, Leader, Plain, Violation};

/// Builds one row (lane) of a timeline from events in time order, keeping track of the bar that has started but not yet ended.
struct LaneBuilder {
    lane: Lane,
    /// The start time and appearance of the timeline bar whose end is not known yet, if there is one.
    open_bar: Option<(Time, DiagramItem)>,
}

impl LaneBuilder {
    /// Ends the timeline bar in progress, if any, at time `at`, and starts the bar `next` there if one is given.
    fn replace_bar(&mut self, at: Time, next: Option<DiagramItem>) {
        if let Some((from, item)) = std::mem::replace(&mut self.open_bar, next.map(|item| (at, item))) {
            self.lane.add_bar(from, at, item);
        }
    }
}

fn group_generation_bar(number: u64, members: &str) -> Option<DiagramItem> {
    let item = DiagramItem::new(&format!("generation {number}"), ItemStyle::series_colour_for(number));
    Some(item.tooltip(&format!("The group's members are {members}.")))
}

impl WhiteboardScene<'_> {
    fn timeline_period(&self) -> (Time, Time) {
        let seconds = if self.cluster.settings.consumers == 0 { 3 } else { 2 };
        let (from, to) = self.trace_so_far.timeline_window(Span::secs(seconds));
        // What directly follows a violation helps to explain it.
        (from, to.max(self.trace_so_far.now().min(to + Span::millis(400))))
    }

    pub(super) fn draw_group_timeline(&self) -> Panel {
        let mut lanes = Swimlanes::new(self.timeline_period());
        lanes.lanes.push(self.coordinator_lane());
        lanes.lanes.extend(self.cluster.settings.consumer_ids().map(|id| self.consumer_lane(id)));
        self.trace_so_far.add_partition_bars(&mut lanes);
        let note = "A consumer's dots are the records that it finishes processing.";
        Panel::new("Consumer group over time", Diagram::Lanes(lanes))
            .with_id("consumers")
            .with_note(note, Faint)
    }

    fn coordinator_lane(&self) -> Lane {
        let broker =
            self.leader_of(COORDINATOR_PARTITION).map_or("offline".into(), |id| format!("broker {id}"));
        let lane = Lane::new(DiagramItem::new(&format!("coordinator\n{broker}"), Plain));
        let (period, mut builder) = (self.timeline_period(), LaneBuilder { lane, open_bar: None });
        for (at, _, fact) in &self.recent_facts {
            match fact {
                Fact::Generation { generation, members } => {
                    let bar = group_generation_bar(*generation, &join_as_prose_list(members.iter()));
                    builder.replace_bar(*at, bar);
                }
                Fact::SessionExpired { node } => {
                    builder.replace_bar(*at, Some(DiagramItem::new("rebalance", InTransition)));
                    // Labels are placed in order, and a timeout matters more than a commit.
                    let timeout = DiagramItem::new(&format!("{node} timed out"), InTransition);
                    builder.lane.points.insert(0, (*at, timeout));
                }
                Fact::Committed { offset, .. } if (period.0..=period.1).contains(at) => {
                    builder.lane.points.push((*at, DiagramItem::new(&format!("commit {offset}"), Faint)));
                }
                _ => {}
            }
        }
        let group = &self.coordinator_state.group;
        if builder.open_bar.is_none() && group.generation > 0 {
            let bar = group_generation_bar(group.generation, &join_as_prose_list(group.members.keys()));
            builder.replace_bar(period.0, bar);
        }
        builder.replace_bar(self.trace_so_far.now(), None);
        builder.lane
    }

    fn consumer_lane(&self, id: ActorId) -> Lane {
        let period = self.timeline_period();
        let lane = self.trace_so_far.lane_with_downtime(&format!("consumer {id}"), id, period);
        let mut builder = LaneBuilder { lane, open_bar: None };
        for (at, actor, fact) in &self.recent_facts {
            match fact {
                Fact::Joined { share, .. } if *actor == id => {
                    let owns =
                        share.starts_with('p').then(|| DiagramItem::new(&format!("reads {share}"), Leader));
                    builder.replace_bar(*at, owns.or(Some(DiagramItem::new("idle", Faint))));
                }
                Fact::Generation { .. } => builder.replace_bar(*at, None),
                Fact::SessionExpired { node } if *node == id => builder.replace_bar(*at, None),
                _ if !(period.0..=period.1).contains(at) => {}
                Fact::Processed { value, partition, offset, .. } if *actor == id => {
                    let item = match self.anomaly_at(*partition, *offset) {
                        Some(ReprocessedAt(again)) if again == *at => {
                            DiagramItem::new(&format!("{value} again"), Violation)
                        }
                        Some(ReprocessedAt(_)) => DiagramItem::new(value, Violation),
                        _ => DiagramItem::new(value, Plain),
                    };
                    let tooltip = format!("Processed offset {offset} of p{partition}.");
                    builder.lane.points.push((*at, item.tooltip(&tooltip)));
                }
                Fact::Outdated { node, .. } if *node == id => {
                    let points = &mut builder.lane.points;
                    match points.last_mut().filter(|(done, _)| at.since(*done) < Span::millis(200)) {
                        Some((_, record)) if record.text.ends_with("rejected") => {}
                        Some((_, record)) => record.text += ", commit rejected",
                        None => points.push((*at, DiagramItem::new("commit rejected", InTransition))),
                    }
                }
                _ => {}
            }
        }
        let is_rebalance =
            |fact: &Fact| matches!(fact, Fact::Generation { .. } | Fact::SessionExpired { .. });
        if let Some(Actor::Consumer(consumer)) = self.cluster.actor_state(id)
            && !consumer.tasks.is_empty()
            && !self.recent_facts.iter().any(|(.., fact)| is_rebalance(fact))
        {
            let partitions =
                join_as_prose_list(consumer.tasks.keys().map(|partition| format!("p{partition}")));
            builder.open_bar = Some((period.0, DiagramItem::new(&format!("reads {partitions}"), Leader)));
        }
        builder.replace_bar(self.trace_so_far.now(), None);
        builder.lane
    }

    /// Draws a timeline of the producers' acknowledgements, and of when each broker was the leader or out of sync.
    pub(super) fn draw_leaders_timeline(&self, partition: u16) -> Panel {
        let period = self.timeline_period();
        let mut lanes = Swimlanes::new(period);
        let mut producers = Lane::new(DiagramItem::new("producers", Plain));
        for (at, _, fact) in self.recent_facts.iter().filter(|(at, ..)| (period.0..=period.1).contains(at)) {
            let item = match fact {
                Fact::ResponseReceived { text, learned: Some(it), .. }
                    if it.is_produce_ack && it.partition == partition =>
                {
                    let is_lost = self.anomaly_at(partition, it.offset) == Some(AckedRecordLost);
                    let style = if is_lost { Violation } else { Plain };
                    DiagramItem::new(&format!("{} acked", produced_value(text)), style)
                }
                Fact::Retried { text, .. } if text.starts_with("send") && !text.contains(" and ") => {
                    DiagramItem::new("retry", InTransition)
                }
                _ => continue,
            };
            producers.points.push((*at, item));
        }
        lanes.lanes.push(producers);
        lanes.lanes.extend(self.cluster.settings.broker_ids().map(|id| self.broker_lane(id, partition)));
        self.trace_so_far.add_partition_bars(&mut lanes);
        Panel::new("Leaders and in-sync replicas over time", Diagram::Lanes(lanes)).with_id("leaders")
    }

    fn broker_lane(&self, id: ActorId, shown: u16) -> Lane {
        let period = self.timeline_period();
        let lane = draw_leadership_lane(self.trace_so_far, &format!("broker {id}"), id, period, "epoch");
        let mut builder = LaneBuilder { lane, open_bar: None };
        for (at, actor, fact) in &self.recent_facts {
            let lags = builder.open_bar.is_some();
            match fact {
                Fact::InSync { partition, in_sync }
                    if *partition == shown && in_sync.contains(&id) == lags =>
                {
                    builder.replace_bar(*at, (!lags).then(|| DiagramItem::new("out of sync", InTransition)));
                }
                Fact::Truncated { partition, .. } if (*partition, *actor) == (shown, id) => {
                    builder.lane.points.push((*at, DiagramItem::new("truncates", InTransition)));
                }
                Fact::Appended { value, offset, partition } if (*partition, *actor) == (shown, id) => {
                    let Some(kind) = self.anomaly_at(shown, *offset) else { continue };
                    let style = if matches!(kind, DuplicateOfOffset(_)) { Violation } else { Plain };
                    builder.lane.points.push((*at, DiagramItem::new(&format!("appends {value}"), style)));
                }
                _ => {}
            }
        }
        builder.replace_bar(self.trace_so_far.now(), None);
        builder.lane
    }
}
