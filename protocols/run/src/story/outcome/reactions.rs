//! Finds what the protocol did about a fault: the kinds of fact and message that the twin lacks, and changes of leader.

use crate::explain::explanation::TraceExplainer;
use crate::sorting::SharedSort;
use crate::story::steps::{Beat, Purpose};
use sim::ids::{ActorId, EventId};
use sim::kit::{join_as_prose_list, with_indefinite_article};
use sim::names::NameKind;
use sim::time::{Span, Time};
use sim::trace::timeline_data::{MessageArrow, RoleCategory, TimelineActorState};
use sim::trace::{FactRecord, Trace};
use std::ops::Range;

/// At most this many facts, and as many messages, are read from each run for one phase.
const MAX_READ: usize = 2_000;
/// The twin is read from this long before the phase, so that a rare but routine event is less likely to look new.
const LOOK_BACK: Span = Span::secs(1);
/// By this time a cluster has started, which involves much that is not routine.
const STARTED: Time = Time::millis(1_000);

/// A part of an episode, such as the time from the fault to its repair.
pub(super) struct Phase<'a> {
    pub trace: &'a Trace,
    pub twin: &'a Trace,
    pub events: Range<EventId>,
    /// Whether the nodes run a program, whose facts are only the lines of its log.
    pub runs_program: bool,
}

/// The first item of one kind, and how many there are.
struct Kind<T> {
    name: &'static str,
    first: T,
    count: usize,
    /// How many the twin has.
    usual_count: usize,
}

/// Groups `items` by name, and keeps the kinds that are much more common than among `usual`.
fn unusual_kinds<T>(
    items: impl Iterator<Item = (&'static str, T)>,
    usual: impl Iterator<Item = &'static str>,
) -> Vec<Kind<T>> {
    let mut kinds: Vec<Kind<T>> = Vec::new();
    for (name, item) in items {
        match kinds.iter_mut().find(|kind| kind.name == name) {
            Some(kind) => kind.count += 1,
            None => kinds.push(Kind { name, first: item, count: 1, usual_count: 0 }),
        }
    }

    for name in usual {
        kinds.iter_mut().filter(|kind| kind.name == name).for_each(|kind| kind.usual_count += 1);
    }
    kinds.retain(|kind| kind.usual_count == 0 || kind.count > 3 * kind.usual_count + 3);
    kinds
}

impl Phase<'_> {
    /// Adds at most `count` beats for events that `beats` does not tell yet.
    pub fn add_reactions(&self, count: usize, beats: &mut Vec<Beat>) {
        let mut candidates = self.changes_of_leader();
        let (significant, minor): (Vec<_>, Vec<_>) =
            self.new_facts().into_iter().partition(|fact| fact.is_key_event);
        candidates.extend(significant.iter().map(|fact| self.beat_of(fact)));

        // Lesser events are told only to fill a story that would otherwise say little.
        let limit = beats.len() + count.min(candidates.len().max(2));
        candidates.extend(minor.iter().map(|fact| self.beat_of(fact)));
        candidates.extend(self.new_messages());

        for candidate in candidates {
            let is_told = |beat: &Beat| {
                beat.purpose == Purpose::Link
                    && (beat.event == candidate.event || beat.fact.is_some() && beat.fact == candidate.fact)
            };
            if beats.len() < limit && !beats.iter().any(is_told) {
                beats.push(candidate);
            }
        }
    }

    fn beat_of(&self, fact: &FactRecord<'_>) -> Beat {
        let title = self.trace.names().get(NameKind::Fact, fact.name).filter(|_| !self.runs_program);
        Beat { label: title.map(|name| name.title().to_owned()), ..Beat::of_fact(fact, Purpose::Link) }
    }

    /// The period of the twin to compare with a period of the run that ends at `end`.
    fn twin_period(&self, end: Time) -> Range<Time> {
        let start = self.trace.time_of(self.events.start);
        Time(start.0.saturating_sub(LOOK_BACK.0)).max(STARTED).min(start)..end + Span::nanos(1)
    }

    fn end_time(&self) -> Time {
        self.trace.time_of(EventId(self.events.end.0.saturating_sub(1)))
    }

    /// The first fact of each kind that the nodes report only because of the faults, in order.
    fn new_facts(&self) -> Vec<FactRecord<'_>> {
        let facts = &self.trace.facts;
        let start = facts.first_fact_index_from_event(self.events.start);
        let end = facts.first_fact_index_from_event(self.events.end);
        let read = start..end.min(start + MAX_READ);
        let last = facts.get(read.end).filter(|_| read.end < end).map_or(self.end_time(), |fact| fact.at);

        let period = self.twin_period(last);
        let usual = self.twin.facts.range(self.twin.facts.partition_point(|fact| fact.at < period.start)..);
        let usual = usual.take(3 * MAX_READ).take_while(|fact| period.contains(&fact.at));

        // The kernel's facts only repeat the commands, unless a node stops by itself.
        let is_own = |fact: &FactRecord<'_>| {
            let is_command = || {
                matches!(
                    self.trace.event(fact.event).map(|record| record.kind),
                    Some(sim::trace::EventKind::Command(_))
                )
            };
            fact.actor.is_node() && fact.name != "started" && !(fact.is_from_kernel() && is_command())
        };
        let own = facts.range(read).filter(is_own).map(|fact| (fact.name, fact));
        let kinds = unusual_kinds(own, usual.filter(|fact| fact.actor.is_node()).map(|fact| fact.name));
        kinds.into_iter().map(|kind| kind.first).collect()
    }

    /// A beat for the first message of each kind that the nodes send only because of the faults.
    fn new_messages(&self) -> Vec<Beat> {
        let kind_of = |trace: &Trace, arrow: &MessageArrow| {
            trace.timeline.kinds.get(usize::from(arrow.kind)).copied().unwrap_or_default()
        };
        let arrows = &self.trace.timeline.arrows;
        let start = arrows.partition_point(|arrow| arrow.sent < self.trace.time_of(self.events.start));
        let own = arrows.range(start..).take(MAX_READ).filter(|arrow| self.events.contains(&arrow.sent_by));
        let last = arrows.get(start + MAX_READ).map_or(Time::MAX, |arrow| arrow.sent).min(self.end_time());

        let period = self.twin_period(last);
        let twin_arrows = &self.twin.timeline.arrows;
        let usual = twin_arrows.range(twin_arrows.partition_point(|arrow| arrow.sent < period.start)..);
        let usual = usual.take(3 * MAX_READ).take_while(|arrow| period.contains(&arrow.sent));

        let own = own
            .filter(|arrow| arrow.from.is_node() && arrow.to.is_node())
            .map(|arrow| (kind_of(self.trace, &arrow), arrow));
        let kinds = unusual_kinds(own, usual.map(|arrow| kind_of(self.twin, &arrow)));
        // A kind that is merely more common is being resent, which the first loss explains better.
        kinds
            .iter()
            .filter(|kind| kind.usual_count == 0)
            .map(|kind| self.beat_of_message(&kind.first))
            .collect()
    }

    fn beat_of_message(&self, arrow: &MessageArrow) -> Beat {
        if let Some(fact) = self.telling_fact(arrow.from, arrow.sent_by) {
            return Beat { fact: None, ..self.beat_of(&fact) };
        }

        let copies =
            Vec::from_iter(self.trace.sent_in(arrow.sent_by).filter(|(_, other)| other.kind == arrow.kind));
        let mut receivers = Vec::from_iter(copies.iter().map(|(_, copy)| copy.to));
        receivers.extend(receivers.is_empty().then_some(arrow.to));
        receivers.order_with(Ord::cmp);
        receivers.dedup();
        let receivers = match receivers.len() {
            ..=4 => join_as_prose_list(&receivers),
            count => format!("{count} nodes"),
        };

        let noun = with_indefinite_article(&TraceExplainer::new(self.trace).message_type_noun(arrow));
        let clause = format!("{} sends {noun} to {receivers}", arrow.from);
        Beat {
            messages: copies.iter().take(1).map(|(id, _)| *id).collect(),
            ..Beat::new(arrow.sent_by, Purpose::Link, clause)
        }
    }

    /// The last significant fact that `actor` reports in `event`.
    fn telling_fact(&self, actor: ActorId, event: EventId) -> Option<FactRecord<'_>> {
        let mut facts = self.trace.facts.iter_for_event(event);
        facts.rfind(|fact| fact.actor == actor && fact.is_key_event && !fact.is_from_kernel())
    }

    /// Beats for the last node to take a leading role, and for the first to give one up, unless the twin has such changes too.
    fn changes_of_leader(&self) -> Vec<Beat> {
        let period = self.trace.time_of(self.events.start)..self.end_time() + Span::nanos(1);
        let mut changes = leader_changes(self.trace, period.clone());
        changes.retain(|change| self.events.contains(&change.event));
        let usual = leader_changes(self.twin, period);
        changes.retain(|change| {
            !usual.iter().any(|other| (other.node, other.takes_over) == (change.node, change.takes_over))
        });

        let elected = changes.iter().filter(|change| change.takes_over).max_by_key(|change| change.event);
        let deposed = changes.iter().filter(|change| !change.takes_over).min_by_key(|change| change.event);
        let beat = |change: &LeaderChange| match self
            .telling_fact(change.node, change.event)
            .filter(|_| !self.runs_program)
        {
            Some(fact) => self.beat_of(&fact),
            None => {
                let title = self.trace.names().title(NameKind::Role, change.role);
                let verb = if change.takes_over { "becomes" } else { "stops being" };
                Beat::new(change.event, Purpose::Link, format!("{} {verb} the {title}", change.node))
            }
        };
        elected.into_iter().chain(deposed).map(beat).collect()
    }
}

/// A running node takes a leading role, or gives it up.
struct LeaderChange {
    node: ActorId,
    event: EventId,
    role: &'static str,
    takes_over: bool,
}

fn leader_changes(trace: &Trace, period: Range<Time>) -> Vec<LeaderChange> {
    let mut changes = Vec::new();
    for lane in trace.timeline.lanes.iter().filter(|lane| lane.actor.is_node()) {
        let first = lane.bands.partition_point(|band| band.from < period.start).saturating_sub(1);
        for [before, after] in lane.bands[first..]
            .array_windows()
            .take_while(|[_, after]| period.contains(&after.from))
            .take(MAX_READ)
        {
            let (TimelineActorState::Role(old), TimelineActorState::Role(new)) = (before.state, after.state)
            else {
                continue;
            };
            let takes_over = new.rank == RoleCategory::Leader;
            if takes_over != (old.rank == RoleCategory::Leader) {
                let role = if takes_over { new.label } else { old.label };
                changes.push(LeaderChange { node: lane.actor, event: after.event, role, takes_over });
            }
        }
    }
    changes
}
