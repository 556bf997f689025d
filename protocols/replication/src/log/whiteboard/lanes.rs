//! The whiteboard's timeline: the consumer group's rebalances, or a partition's leaders.

use super::super::coordinator::COORDINATOR_PARTITION;
use super::{Actor, AnomalyKind, Fact, WhiteboardScene, produced_value};
use crate::whiteboard_helpers::draw_leadership_lane;
use sim::prelude::*;
use sim::whiteboard::{Diagram, DiagramItem, ItemStyle, Lane, Panel, Swimlanes};

/// A bar whose end is not known yet.
type OpenBar = Option<(Time, DiagramItem)>;

/// Ends the open bar at this time, and opens the next one if there is one.
fn replace_open_bar(lane: &mut Lane, open_bar: &mut OpenBar, at: Time, next: Option<DiagramItem>) {
    if let Some((from, item)) = std::mem::replace(open_bar, next.map(|item| (at, item))) {
        lane.add_bar(from, at, item);
    }
}

fn group_generation_bar(number: u64, members: &str) -> Option<DiagramItem> {
    let item = DiagramItem::new(&format!("generation {number}"), ItemStyle::series_colour_for(number));
    Some(item.tooltip(&format!("The group's members are {members}.")))
}

impl WhiteboardScene<'_> {
    fn timeline_period(&self) -> (Time, Time) {
        let (from, to) =
            self.past.time_window(Span::secs(if self.cluster.settings.consumers == 0 { 3 } else { 2 }));
        // What directly follows a violation helps to explain it.
        (from, to.max(self.past.now().min(to + Span::millis(400))))
    }

    pub(super) fn draw_group_timeline(&self) -> Panel {
        let mut lanes = Swimlanes::new(self.timeline_period());
        lanes.lanes.push(self.coordinator_lane());
        lanes.lanes.extend(self.cluster.settings.consumer_ids().map(|id| self.consumer_lane(id)));
        self.past.add_partition_bars(&mut lanes);
        let note = "A consumer's dots are the records that it finishes processing.";
        Panel::new("Consumer group over time", Diagram::Lanes(lanes)).with_note(note, ItemStyle::Faint)
    }

    fn coordinator_lane(&self) -> Lane {
        let broker =
            self.leader_of(COORDINATOR_PARTITION).map_or("offline".to_owned(), |id| format!("broker {id}"));
        let mut lane = Lane::new(DiagramItem::new(&format!("coordinator\n{broker}"), ItemStyle::Plain));
        let (period, mut open_bar) = (self.timeline_period(), None);
        for (at, _, fact) in &self.recent_facts {
            match fact {
                Fact::Generation { generation: number, members } => {
                    replace_open_bar(
                        &mut lane,
                        &mut open_bar,
                        *at,
                        group_generation_bar(*number, &join_and(members.iter())),
                    );
                }
                Fact::Silent { node } => {
                    replace_open_bar(
                        &mut lane,
                        &mut open_bar,
                        *at,
                        Some(DiagramItem::new("rebalance", ItemStyle::InTransition)),
                    );
                    // Labels are placed in order, and a timeout matters more than a commit.
                    lane.points.insert(
                        0,
                        (*at, DiagramItem::new(&format!("{node} timed out"), ItemStyle::InTransition)),
                    );
                }
                Fact::Committed { offset, .. } if (period.0..=period.1).contains(at) => {
                    lane.points.push((*at, DiagramItem::new(&format!("commit {offset}"), ItemStyle::Faint)));
                }
                _ => {}
            }
        }
        let group = &self.coordinator_state.group;
        if open_bar.is_none() && group.generation > 0 {
            open_bar = group_generation_bar(group.generation, &join_and(group.members.keys()))
                .map(|item| (period.0, item));
        }
        replace_open_bar(&mut lane, &mut open_bar, self.past.now(), None);
        lane
    }

    fn consumer_lane(&self, id: ActorId) -> Lane {
        let (period, mut open_bar) = (self.timeline_period(), None);
        let mut lane = self.past.lane_with_downtime(&format!("consumer {id}"), id, period);
        for (at, actor, fact) in &self.recent_facts {
            match fact {
                Fact::Joined { share, .. } if *actor == id => {
                    let text = format!("reads {share}");
                    let owns = share.starts_with('p').then(|| DiagramItem::new(&text, ItemStyle::Leader));
                    replace_open_bar(
                        &mut lane,
                        &mut open_bar,
                        *at,
                        owns.or(Some(DiagramItem::new("idle", ItemStyle::Faint))),
                    );
                }
                Fact::Generation { .. } => replace_open_bar(&mut lane, &mut open_bar, *at, None),
                Fact::Silent { node } if *node == id => replace_open_bar(&mut lane, &mut open_bar, *at, None),
                _ if !(period.0..=period.1).contains(at) => {}
                Fact::Done { value, partition, offset, .. } if *actor == id => {
                    let item = match self.anomaly_at(*partition, *offset) {
                        Some(AnomalyKind::ReprocessedAt(again)) if again == *at => {
                            DiagramItem::new(&format!("{value} again"), ItemStyle::Violation)
                        }
                        Some(AnomalyKind::ReprocessedAt(_)) => DiagramItem::new(value, ItemStyle::Violation),
                        _ => DiagramItem::new(value, ItemStyle::Plain),
                    };
                    lane.points
                        .push((*at, item.tooltip(&format!("Processed offset {offset} of p{partition}."))));
                }
                Fact::Outdated { node, .. } if *node == id => {
                    match lane.points.last_mut().filter(|(done, _)| at.since(*done) < Span::millis(200)) {
                        Some((_, record)) if !record.text.ends_with("rejected") => {
                            record.text += ", commit rejected"
                        }
                        Some(_) => {}
                        None => lane
                            .points
                            .push((*at, DiagramItem::new("commit rejected", ItemStyle::InTransition))),
                    }
                }
                _ => {}
            }
        }
        let is_rebalance = |fact: &Fact| matches!(fact, Fact::Generation { .. } | Fact::Silent { .. });
        if let Some(Actor::Consumer(consumer)) = self.cluster.actor_state(id)
            && !consumer.tasks.is_empty()
            && !self.recent_facts.iter().any(|(.., fact)| is_rebalance(fact))
        {
            let partitions = join_and(consumer.tasks.keys().map(|partition| format!("p{partition}")));
            open_bar = Some((period.0, DiagramItem::new(&format!("reads {partitions}"), ItemStyle::Leader)));
        }
        replace_open_bar(&mut lane, &mut open_bar, self.past.now(), None);
        lane
    }

    /// Draws a timeline of the producers' acknowledgements, and of when each broker was the leader or out of sync.
    pub(super) fn draw_leaders_timeline(&self, partition: u16) -> Panel {
        let period = self.timeline_period();
        let mut lanes = Swimlanes::new(period);
        let mut producers = Lane::new(DiagramItem::new("producers", ItemStyle::Plain));
        for (at, _, fact) in self.recent_facts.iter().filter(|(at, ..)| (period.0..=period.1).contains(at)) {
            let item = match fact {
                Fact::Answered { text, learned: Some(it), .. }
                    if it.is_produce_ack && it.partition == partition =>
                {
                    let is_lost = self.anomaly_at(partition, it.offset) == Some(AnomalyKind::AckedRecordLost);
                    let style = if is_lost { ItemStyle::Violation } else { ItemStyle::Plain };
                    DiagramItem::new(&format!("{} acked", produced_value(text)), style)
                }
                Fact::Retried { text, .. } if text.starts_with("send") => {
                    DiagramItem::new("retry", ItemStyle::InTransition)
                }
                _ => continue,
            };
            producers.points.push((*at, item));
        }
        lanes.lanes.push(producers);
        lanes.lanes.extend(self.cluster.settings.broker_ids().map(|id| self.broker_lane(id, partition)));
        self.past.add_partition_bars(&mut lanes);
        Panel::new("Leaders and in-sync replicas over time", Diagram::Lanes(lanes))
    }

    fn broker_lane(&self, id: ActorId, partition_number: u16) -> Lane {
        let (period, mut open_bar) = (self.timeline_period(), None);
        let mut lane = draw_leadership_lane(self.past, &format!("broker {id}"), id, period, "epoch");
        for (at, actor, fact) in &self.recent_facts {
            match fact {
                Fact::InSync { partition, in_sync }
                    if *partition == partition_number && in_sync.contains(&id) == open_bar.is_some() =>
                {
                    let lags =
                        open_bar.is_none().then(|| DiagramItem::new("out of sync", ItemStyle::InTransition));
                    replace_open_bar(&mut lane, &mut open_bar, *at, lags);
                }
                Fact::Cut { partition, .. } if (*partition, *actor) == (partition_number, id) => {
                    lane.points.push((*at, DiagramItem::new("truncates", ItemStyle::InTransition)));
                }
                Fact::Appended { value, offset, partition }
                    if (*partition, *actor) == (partition_number, id)
                        && self.anomaly_at(partition_number, *offset).is_some() =>
                {
                    let is_repeated = matches!(
                        self.anomaly_at(partition_number, *offset),
                        Some(AnomalyKind::DuplicateOfOffset(_))
                    );
                    let style = if is_repeated { ItemStyle::Violation } else { ItemStyle::Plain };
                    lane.points.push((*at, DiagramItem::new(&format!("appends {value}"), style)));
                }
                _ => {}
            }
        }
        replace_open_bar(&mut lane, &mut open_bar, self.past.now(), None);
        lane
    }
}
