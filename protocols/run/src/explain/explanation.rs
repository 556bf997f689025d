//! Explains an event by following its chain of causes backwards through the trace.
//!
//! At each event, the walk follows the most informative [cause](crate::explain::causal_cone::direct_causes): the command that forced the
//! event, or else its trigger (the event that sent the message or set the timer), or else the actor's previous event.
//! The explanation keeps only the notable steps: facts, commands, an expected message that was lost, and the fault that
//! caused the loss.

use crate::sorting::SharedSort;
use sim::collections::ordered::SortedSet;
use sim::environment::groups::Groups;
use sim::ids::{ActorId, EventId, MessageId, OperationId};
use sim::kit::{join_as_prose_list, with_indefinite_article};
use sim::names::NameKind;
use sim::time::Time;
use sim::trace::timeline_data::{
    MessageArrow, MessageOutcome, OperationOutcome, OperationRecord, RoleCategory, TimelineActorState, Value,
};
use sim::trace::{EventKind, EventRecord, Trace};
use std::borrow::Cow;
use std::cell::OnceCell;

use crate::explain::causal_cone;
use crate::explain::loss_cause::MessageLossCauseFinder;

/// One step of a causal explanation.
#[derive(Clone, Debug, PartialEq)]
pub struct ExplanationStep {
    /// The time of the step.
    pub at: Time,
    /// The event that this step describes. The UI can jump to it.
    pub event: EventId,
    /// A one-sentence description of what happened.
    pub sentence: String,
    /// The node's own explanation of its decision in this event: the protocol rule that it followed and the values involved.
    /// `None` if it recorded none.
    pub note: Option<String>,
}

/// The maximum number of events visited when following one chain of causes.
const MAX_CAUSAL_CHAIN_WALK_EVENTS: u32 = 2_000;
/// How many of a node's earlier events are searched for the responses that, together with the latest one, formed a quorum.
const QUORUM_LOOKBACK_EVENTS: usize = 200;
/// The maximum number of events collected from the causal past of a violation.
const MAX_VIOLATION_ANCESTOR_EVENTS: usize = 100_000;
/// The maximum number of steps in the explanation of an event, including the event itself.
const MAX_EXPLANATION_STEPS: usize = 10;
/// The maximum number of steps in the explanation of a violation, unless its counterexample has more operations.
const MAX_VIOLATION_EXPLANATION_STEPS: usize = 10;

/// The suffix for the description of a command that came from random fault injection (chaos) rather than from the user.
const RANDOM_FAULT_DESCRIPTION_SUFFIX: &str = " (chaos)";

/// Describes the events of a trace in words and explains their causes.
pub(crate) struct TraceExplainer<'a> {
    trace: &'a Trace,
    /// Finds the fault command that caused a message to be lost. It is created on first use, because it has to parse the run's
    /// commands.
    loss_cause_finder: OnceCell<MessageLossCauseFinder<'a>>,
}

/// Describes an operation's outcome as its client saw it.
pub(crate) fn describe_outcome(operation: &OperationRecord) -> String {
    let OperationRecord { client, label, .. } = operation;
    let from = operation.answered_by.map_or_else(String::new, |node| format!(" from {node}"));
    match (operation.outcome, operation.output.first()) {
        (OperationOutcome::Pending, _) => format!("{client} sends the request “{label}”"),
        (OperationOutcome::Unknown, _) => format!("{client}'s request “{label}” times out"),
        (OperationOutcome::Failed, None) => format!("{client}'s request “{label}” fails"),
        (OperationOutcome::Failed, Some(value)) => {
            format!("{client}'s request “{label}” fails with “{value}”")
        }
        (OperationOutcome::Ok, None) => format!("{client} gets an acknowledgement{from} for “{label}”"),
        (OperationOutcome::Ok, _) if operation.function == "txn" => {
            format!("{client}'s transaction “{}” commits", operation.result_label())
        }
        (OperationOutcome::Ok, Some(Value::Nil)) => {
            format!("{client} receives an empty result{from} in response to “{label}”")
        }
        (OperationOutcome::Ok, Some(value)) => {
            format!("{client} receives “{}”{from} in response to “{label}”", value.to_string().trim_start())
        }
    }
}

/// Returns a phrase that says how a message was lost, such as "is blocked by a partition".
fn describe_loss(outcome: MessageOutcome) -> &'static str {
    match outcome {
        MessageOutcome::LostToPartition => "is blocked by a partition",
        MessageOutcome::DroppedByCommand => "is dropped",
        MessageOutcome::ReceiverDown => "is lost, because the receiver is down",
        MessageOutcome::QueueFull => "is lost, because the receiver's queue is full",
        MessageOutcome::NeverSent => "is never sent, because the sender crashes first",
        MessageOutcome::LostOnLink | MessageOutcome::InFlight | MessageOutcome::Delivered => {
            "is lost in the network"
        }
    }
}

impl<'a> TraceExplainer<'a> {
    pub fn new(trace: &'a Trace) -> Self {
        Self { trace, loss_cause_finder: OnceCell::new() }
    }

    fn loss_cause_finder(&self) -> &MessageLossCauseFinder<'a> {
        self.loss_cause_finder.get_or_init(|| {
            MessageLossCauseFinder::new(&self.trace.timeline.sites, &self.trace.timeline.marks)
        })
    }

    fn explanation_step(&self, event: EventId, sentence: String) -> Option<ExplanationStep> {
        let at = self.trace.event(event)?.at;
        Some(ExplanationStep { at, event, sentence, note: None })
    }

    fn message_arrow(&self, id: MessageId) -> Option<MessageArrow> {
        self.trace.timeline.arrow(id)
    }

    /// The title of a message's type: "vote request".
    pub fn message_type_title(&self, arrow: &MessageArrow) -> Cow<'static, str> {
        let kind = self.trace.timeline.kinds.get(usize::from(arrow.kind)).copied().unwrap_or("message");
        self.trace.names().title(NameKind::Message, kind)
    }

    /// Returns the message's type as a noun phrase, such as `vote request`. A type without a title, such as one defined by a
    /// learner's program, is quoted instead: `“ping” message`.
    pub fn message_type_noun(&self, arrow: &MessageArrow) -> String {
        let kind = self.trace.timeline.kinds.get(usize::from(arrow.kind)).copied().unwrap_or_default();
        match self.trace.names().get(NameKind::Message, kind) {
            Some(name) => name.title().to_owned(),
            None => format!("“{kind}” message"),
        }
    }

    /// Describes a lost message: "the heartbeat from n1 to n3 is blocked by a partition".
    pub fn describe_lost_message(&self, arrow: &MessageArrow) -> String {
        let (message, sender, receiver) = (self.message_type_noun(arrow), arrow.from, arrow.to);
        format!("the {message} from {sender} to {receiver} {is_lost}", is_lost = describe_loss(arrow.end))
    }

    /// Describes the command that the event ran or, failing that, the most significant fact that an actor reported during it.
    /// Returns `None` if the event has neither.
    fn describe_command_or_fact(&self, event: EventId, record: EventRecord) -> Option<String> {
        if let Some(mark) = self.describe_command(event, record) {
            return Some(mark);
        }
        let mut facts = self.trace.facts.iter_for_event(event);
        let first = facts.clone().next();
        let fact = facts.find(|fact| fact.is_key_event).or(first)?;
        Some(fact.sentence.to_string())
    }

    fn describe_command(&self, event: EventId, record: EventRecord) -> Option<String> {
        let EventKind::Command(at) = record.kind else { return None };
        let mark = self.trace.timeline.marks.get(at as usize).filter(|mark| mark.event == event)?;
        let told = crate::moves::describe_executed(self.trace, mark);
        let by = if mark.by_chaos { RANDOM_FAULT_DESCRIPTION_SUFFIX } else { "" };
        let nothing = if mark.nothing_to_do { ", which has no effect" } else { "" };
        Some(format!("{told}{by}{nothing}"))
    }

    /// Describes an event in one sentence. Uses the command that the event ran or the most significant fact that it reported, and
    /// otherwise just the kind of event, as in "n1 starts".
    pub fn describe_event(&self, event: EventId, record: EventRecord) -> String {
        self.describe_command_or_fact(event, record).unwrap_or_else(|| self.describe_event_kind(record))
    }

    /// Describes an event by its kind alone, such as "n1 starts".
    pub fn describe_event_kind(&self, record: EventRecord) -> String {
        let who = record.actor.map_or_else(|| "the cluster".to_owned(), |actor| actor.to_string());
        match record.kind {
            EventKind::ActorStarted => format!("{who} starts"),
            EventKind::Deliver(id) => match self.message_arrow(id) {
                Some(arrow) => format!("{who} receives {}'s {}", arrow.from, self.message_type_noun(&arrow)),
                None => format!("{who} receives a message"),
            },
            EventKind::Timer(_) => format!("one of {who}'s timers fires"),
            EventKind::DiskSynced => format!("{who}'s disk finishes syncing"),
            EventKind::DiskFailed => format!("{who}'s disk fails"),
            EventKind::Command(_) => "a command runs".to_owned(),
            EventKind::LabCommand => format!("{who} receives a command"),
            EventKind::FaultEnded => "a temporary fault ends".to_owned(),
            EventKind::Lost(id) => match self.message_arrow(id) {
                Some(arrow) => self.describe_lost_message(&arrow),
                None => "a message is lost".to_owned(),
            },
        }
    }

    /// Returns the responses that formed a quorum at `event`, newest first. `event` must deliver the last of them, which made the
    /// node act. For example, if it delivers the vote that elects a leader, the result holds all the votes collected. Empty for
    /// any other kind of event.
    pub fn quorum_responses(&self, event: EventId, record: EventRecord) -> Vec<MessageArrow> {
        let response = |record: EventRecord| match record.kind {
            EventKind::Deliver(id) => self.message_arrow(id),
            _ => None,
        };
        let matters = |event| self.trace.facts.iter_for_event(event).any(|fact| fact.is_key_event);
        let Some(last) = response(record).filter(|arrow| !arrow.is_request && matters(event)) else {
            return Vec::new();
        };
        let mut responses = vec![last];
        let (mut at, mut before) = (record.previous, event);
        for _ in 0..QUORUM_LOOKBACK_EVENTS {
            // An earlier significant event marks the end of the previous round.
            let Some(earlier) = self.trace.event(at).filter(|_| at < before && !matters(at)) else { break };
            let is_new = |arrow: &MessageArrow| {
                arrow.kind == last.kind && responses.iter().all(|known| known.from != arrow.from)
            };
            let found = response(earlier).filter(is_new);
            responses.extend(found);
            (before, at) = (at, earlier.previous);
        }
        responses
    }

    /// If `event` delivers the last response of a quorum, returns an explanation step that names all the nodes that responded.
    /// Returns `None` if [`Self::quorum_responses`] finds fewer than two.
    fn explain_quorum(&self, event: EventId, record: EventRecord) -> Option<ExplanationStep> {
        let responses = self.quorum_responses(event, record);
        let (last, first) = (*responses.first()?, responses.last()?.end_event);
        let mut senders: Vec<ActorId> = responses.iter().map(|arrow| arrow.from).collect();
        if senders.len() < 2 {
            return None;
        }
        senders.sort_unstable();
        let sentence = format!(
            "{senders} each send {message} to {receiver}",
            senders = join_as_prose_list(senders),
            message = with_indefinite_article(&self.message_type_noun(&last)),
            receiver = last.to
        );
        self.explanation_step(first, sentence)
    }

    /// For a timer that fired, finds the last lost message that would have reset or cancelled it.
    ///
    /// The event that set the timer shows which messages qualify. If a message set it (as a heartbeat sets the election
    /// timer), the next message from that sender would have reset it. If it was set along with a request, the response
    /// would have cancelled it, so either the request or the response was lost. A timer that re-arms itself, like the
    /// leader's heartbeat timer, fires regardless of losses.
    fn explain_timeout_by_lost_message(
        &self,
        event: EventId,
        record: EventRecord,
    ) -> Option<(ExplanationStep, MessageArrow)> {
        let (EventKind::Timer(_), Some(actor)) = (record.kind, record.actor) else { return None };
        let set = self.trace.event(record.trigger).filter(|_| record.trigger < event)?;
        let setter = match set.kind {
            EventKind::Deliver(id) => Some(self.message_arrow(id)?),
            _ => None,
        };
        let story = &self.trace.timeline;
        let arrows = || story.arrows.range(story.arrow_indices_between(set.at, record.at));
        let asked =
            |arrow: &MessageArrow| arrow.sent_by == record.trigger && arrow.from == actor && arrow.is_request;
        let recipients: Vec<_> = arrows().filter(asked).map(|arrow| arrow.to).collect();
        let stops = |arrow: &MessageArrow| match &setter {
            Some(setter) if arrow.to == actor => {
                arrow.from == setter.from && (arrow.is_request || arrow.kind == setter.kind)
            }
            _ if set.kind == record.kind => asked(arrow) && !arrow.routine,
            _ if arrow.from == actor => asked(arrow),
            _ => arrow.to == actor && recipients.contains(&arrow.from),
        };
        let lost =
            |arrow: &MessageArrow| arrow.end.is_lost() && arrow.ended >= set.at && arrow.ended <= record.at;
        let arrow = arrows().rev().filter(lost).find(stops)?;
        let sentence = self.describe_lost_message(&arrow);
        let at = if arrow.end_event < event { arrow.end_event } else { arrow.sent_by };
        Some((ExplanationStep { at: arrow.ended, event: at, sentence, note: None }, arrow))
    }

    /// Explains a timeout that was caused by a crashed or paused peer rather than by a lost message. The peer is the sender of
    /// the message on whose receipt the timer was set. Returns a step that describes its crash or pause, or `None` unless it was
    /// down or paused when the timer fired.
    fn explain_timeout_by_stopped_sender(&self, record: EventRecord) -> Option<ExplanationStep> {
        let EventKind::Timer(_) = record.kind else { return None };
        let set = self.trace.event(record.trigger)?;
        let EventKind::Deliver(id) = set.kind else { return None };
        let from = self.message_arrow(id)?.from;
        let band = self.trace.timeline.state_period_at(from, record.at)?;
        if !matches!(band.state, TimelineActorState::Down | TimelineActorState::Paused) {
            return None;
        }
        let told = self.trace.event(band.event).and_then(|record| self.describe_command(band.event, record));
        self.explanation_step(band.event, told.unwrap_or_else(|| format!("{from} stops responding")))
    }

    /// Returns an explanation step that describes the fault command, such as a partition, that caused this message to be lost.
    /// Returns `None` if no such command is found.
    fn explain_loss_cause(&self, arrow: &MessageArrow) -> Option<ExplanationStep> {
        let mark = self.loss_cause_finder().cause_of_loss(arrow)?;
        self.explanation_step(mark.event, self.describe_command(mark.event, self.trace.event(mark.event)?)?)
    }

    /// Returns the chain of causes of an event, starting with the event itself.
    pub fn explain_event(&self, event: EventId) -> Vec<ExplanationStep> {
        let mut steps: Vec<ExplanationStep> = Vec::new();
        let mut at = event;
        for _ in 0..MAX_CAUSAL_CHAIN_WALK_EVENTS {
            let Some(record) = self.trace.event(at) else { break };
            let told = self.describe_command_or_fact(at, record);
            if let Some(sentence) = told.or_else(|| (at == event).then(|| self.describe_event_kind(record))) {
                let repeated = steps.iter().any(|step| step.sentence == sentence);
                steps.extend(self.explanation_step(at, sentence).filter(|_| !repeated));
            }
            steps.extend(self.explain_quorum(at, record));
            let [trigger, previous, command] = causal_cone::direct_causes(self.trace, at, record);
            if let (Some((lost, arrow)), None) = (self.explain_timeout_by_lost_message(at, record), command) {
                let fault = self.explain_loss_cause(&arrow);
                steps.push(lost);
                steps.extend(fault);
                break;
            }
            if let (Some(stopped_sender_before_timeout), None) =
                (self.explain_timeout_by_stopped_sender(record), command)
            {
                steps.push(stopped_sender_before_timeout);
                break;
            }
            if matches!(record.kind, EventKind::Command(_)) || steps.len() >= MAX_EXPLANATION_STEPS {
                break;
            }
            // Prefer the command, then the trigger, and fall back on the actor's previous event.
            match command.or(trigger).or(previous) {
                Some(cause) => at = cause,
                None => break,
            }
        }
        steps.truncate(MAX_EXPLANATION_STEPS);
        steps
    }

    /// Explains why `actor` still acts as leader at `last_event` although a newer leader exists. The steps describe the new
    /// leader, any lost message that kept `actor` from learning of it, and lastly `actor`'s own election. Empty if there is no
    /// newer leader or `actor` has learned of it.
    pub fn explain_stale_leader(
        &self,
        actor: ActorId,
        groups: &Groups,
        last_event: EventId,
    ) -> Vec<ExplanationStep> {
        let (story, at) =
            (&self.trace.timeline, self.trace.event(last_event).map_or(Time::ZERO, |record| record.at));
        let leads = |state: TimelineActorState| match state {
            TimelineActorState::Role(role) if role.rank == RoleCategory::Leader => Some(role.version),
            _ => None,
        };
        let Some((own, version)) =
            story.state_period_at(actor, at).and_then(|band| Some((band, leads(band.state)?)))
        else {
            return Vec::new();
        };
        let lanes = story.lanes.iter().filter(|lane| groups.are_peers(actor, lane.actor));
        let bands = lanes.flat_map(|lane| lane.bands.iter().map(|band| (lane.actor, band)));
        let newer = bands
            .filter(|(_, band)| {
                band.event <= last_event && leads(band.state).is_some_and(|newer| newer > version)
            })
            .min_by_key(|(_, band)| band.event);
        let Some((leader, since)) = newer else { return Vec::new() };
        let theirs = self.trace.events.range(..=last_event.0 as usize);
        let mine = theirs.rev().zip((0..=last_event.0).rev()).find(|(record, _)| record.actor == Some(actor));
        if mine.is_none_or(|(_, event)| {
            causal_cone::compute_causal_past(self.trace, EventId(event)).contains(since.event)
        }) {
            return Vec::new();
        }
        let told = self.trace.event(since.event).map(|record| self.describe_event(since.event, record));
        let leader_change = told.unwrap_or_else(|| format!("{leader} is the leader"));
        let mut steps: Vec<ExplanationStep> = self
            .explanation_step(
                since.event,
                format!("{leader_change}, but {actor} has not learned of the new leader"),
            )
            .into_iter()
            .collect();
        let lost = |arrow: &MessageArrow| {
            arrow.from == leader && arrow.to == actor && arrow.end.is_lost() && arrow.end_event <= last_event
        };
        if let Some(arrow) = story.arrows.range(story.arrow_indices_between(since.from, at)).find(lost) {
            steps.extend(self.explanation_step(arrow.end_event, self.describe_lost_message(&arrow)));
            steps.extend(self.explain_loss_cause(&arrow));
        }
        steps.extend(self.explain_event(own.event).into_iter().take(1));
        steps
    }

    /// Returns the given events and their causal past, back to event `earliest_event`.
    fn causal_past_since(
        &self,
        events: impl IntoIterator<Item = EventId>,
        earliest_event: EventId,
    ) -> SortedSet<EventId> {
        let mut open: SortedSet<EventId> = events.into_iter().collect();
        // Causes precede their effects, so each event is visited once, in descending order.
        let mut seen = Vec::new();
        while let Some(event) = open.pop_last() {
            if seen.len() >= MAX_VIOLATION_ANCESTOR_EVENTS {
                break;
            }
            if event < earliest_event {
                continue;
            }
            seen.push(event);
            let Some(record) = self.trace.event(event) else { continue };
            open.extend(causal_cone::direct_causes(self.trace, event, record).into_iter().flatten());
        }
        seen.into_iter().rev().collect()
    }

    /// Describes a committed transaction in the lab's own terms, such as balances, instead of listing its reads and
    /// writes.
    fn describe_transaction(&self, operation: &OperationRecord, event: EventId) -> Option<String> {
        let is_told = operation.function == "txn" && operation.outcome == OperationOutcome::Ok;
        let fact = self.trace.facts.iter_for_event(event).find(|fact| is_told && fact.is_key_event)?;
        (fact.actor == operation.client).then(|| fact.sentence.to_string())
    }

    /// Returns the event IDs of the commands that influenced the events in `path`. A command counts if it is in `path`, if it
    /// caused a timeout in `path`, or if it caused the loss of a message that an event in `path` sent. Lost messages are
    /// considered only between `first_event` and `last_event`.
    fn commands_influencing_causal_path(
        &self,
        path: &SortedSet<EventId>,
        first_event: EventId,
        last_event: EventId,
    ) -> SortedSet<EventId> {
        let story = &self.trace.timeline;
        let mut commands = SortedSet::new();
        let at = |event: EventId| self.trace.event(event).map_or(Time::ZERO, |record| record.at);
        for arrow in story.arrows.range(story.arrow_indices_between(at(first_event), at(last_event))) {
            if arrow.end.is_lost() && path.contains(&arrow.sent_by) {
                commands.extend(self.loss_cause_finder().cause_of_loss(&arrow).map(|mark| mark.event));
            }
        }
        for event in path {
            let Some(record) = self.trace.event(*event) else { continue };
            match record.kind {
                EventKind::Command(_) => commands.extend([*event]),
                EventKind::Timer(_) => {
                    let lost = self
                        .explain_timeout_by_lost_message(*event, record)
                        .and_then(|(_, arrow)| self.explain_loss_cause(&arrow));
                    commands.extend(
                        lost.or_else(|| self.explain_timeout_by_stopped_sender(record))
                            .map(|step| step.event),
                    );
                }
                _ => {}
            }
        }
        commands
    }

    /// Explains how a violation came about, as steps in chronological order. They cover the counterexample's operations, and
    /// the commands and significant state changes that led to the last operation. Other commands from the same period are added
    /// if the limit on steps allows.
    pub fn explain_violation(&self, counterexample_operations: &[OperationId]) -> Vec<ExplanationStep> {
        let operations: Vec<_> = counterexample_operations
            .iter()
            .filter_map(|id| crate::format::history::find_operation(self.trace, *id))
            .collect();
        let Some(first) = operations.iter().map(|operation| operation.invoked_by).min() else {
            return Vec::new();
        };
        let last =
            operations.iter().map(|operation| operation.completed_by.unwrap_or(operation.invoked_by)).max();
        let Some(last) = last else { return Vec::new() };
        let path = self.causal_past_since([last], first);
        let mut moments: Vec<(u8, ExplanationStep)> = Vec::new();
        for operation in &operations {
            let event = operation.completed_by.unwrap_or(operation.invoked_by);
            let sentence =
                self.describe_transaction(operation, event).unwrap_or_else(|| describe_outcome(operation));
            moments.extend(self.explanation_step(event, sentence).map(|step| (0, step)));
        }
        let on_path = self.commands_influencing_causal_path(&path, first, last);
        let marks = self.trace.timeline.marks.iter();
        let within = |m: &&sim::trace::timeline_data::ExecutedCommand| {
            (first..=last).contains(&m.event) && !m.nothing_to_do
        };
        for mark in marks.filter(within).filter(|mark| !mark.is_client_request()) {
            let rank = match (on_path.contains(&mark.event), mark.by_chaos) {
                (true, false) => 1,
                (true, true) => 2,
                (false, _) => 4,
            };
            let told =
                self.trace.event(mark.event).and_then(|record| self.describe_command(mark.event, record));
            moments.extend(
                told.and_then(|told| self.explanation_step(mark.event, told)).map(|step| (rank, step)),
            );
        }
        // Skip facts about sending a response, because the client's step already covers them.
        let answers: Vec<EventId> = operations
            .iter()
            .filter_map(|operation| operation.completed_by)
            .flat_map(|event| [Some(event), self.trace.event(event).map(|record| record.trigger)])
            .flatten()
            .collect();
        let is_notable = |fact: &sim::trace::FactRecord<'_>| {
            fact.is_key_event && path.contains(&fact.event) && !answers.contains(&fact.event)
        };
        for fact in self.trace.facts.iter().filter(is_notable) {
            moments
                .extend(self.explanation_step(fact.event, fact.sentence.to_string()).map(|step| (3, step)));
        }
        // Keep the most informative steps, then put them in chronological order.
        moments.order_by(|(rank, step)| (*rank, step.event));
        // A restart is both a command and a fact, and the two read the same.
        let mut seen = SortedSet::new();
        moments.retain(|(_, step)| {
            seen.insert((step.at, step.sentence.trim_end_matches(RANDOM_FAULT_DESCRIPTION_SUFFIX).to_owned()))
        });
        moments.truncate(MAX_VIOLATION_EXPLANATION_STEPS.max(operations.len()));
        let mut steps: Vec<ExplanationStep> = moments.into_iter().map(|(_, step)| step).collect();
        steps.order_by(|step| step.event);
        steps
    }
}
