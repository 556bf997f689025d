//! Turns a story's steps into the marks of one message diagram, and chooses the few messages that connect them.

use super::steps::{Beat, Narrator, Purpose};
use super::{HarmKind, Step};
use crate::pictures::diagram::DiagramSpec;
use crate::pictures::scene::{Figure, FigureContent, Mark, Scene, Target};
use crate::sorting::SharedSort;
use sim::command::{ActorSelector, Command};
use sim::ids::{ActorId, EventId, MessageId};
use sim::names::NameKind;
use sim::trace::EventKind;
use sim::trace::timeline_data::OperationRecord;
use text::shorten;

/// Each step needs a letter of its own.
const MAX_MARKS: usize = 26;
/// How many messages are followed back from a step, to show what led to it.
const MAX_HOPS: usize = 6;
/// How many are followed back from a response, in search of its request.
const MAX_REQUEST_HOPS: usize = 40;
/// Messages that no step mentions are added only within these limits, beyond which labels collide.
const MAX_ARROWS: usize = 16;
const MAX_LANES: usize = 6;
pub(super) const MAX_LABEL_CHARS: usize = 28;

/// The lanes and the arrows of the diagram.
#[derive(Clone, Default)]
struct Selection {
    actors: Vec<ActorId>,
    messages: Vec<MessageId>,
}

impl Narrator<'_> {
    /// The scene for `steps`, each of which was made from one of `beats`. A story that is not about messages has none.
    ///
    /// `has_planted_bug` says whether the rule that misfired is a bug, and not the effect of a setting.
    pub(super) fn scene(&self, beats: &[Beat], steps: &[Step], has_planted_bug: bool) -> Option<Scene> {
        if !self.is_about_messages(beats) || beats.len() > MAX_MARKS {
            return None;
        }

        let told = beats.iter().zip(steps).enumerate().filter(|(_, (beat, _))| !beat.is_summary);
        let marks = Vec::from_iter(told.map(|(index, (beat, step))| {
            let label = self.label(beat, beats, has_planted_bug);
            Mark {
                index,
                phrase: step.text.clone(),
                label: label.map(|label| shorten::to_fit(&label, MAX_LABEL_CHARS)),
                target: self.target(beat),
                moment: Some(step.moment),
                description: format!("at {}", step.at),
            }
        }));

        let Selection { mut actors, mut messages } = self.select(beats, &marks);
        self.order_lanes(&mut actors, beats);
        messages.order_with(Ord::cmp);
        let arrows = messages.iter().filter_map(|id| self.failure.trace.timeline.arrow(*id));
        let events = marks.iter().flat_map(|mark| mark.target.events.iter().copied());
        let since = arrows.map(|arrow| arrow.sent_by).chain(events).min()?;

        let spec =
            DiagramSpec { actors, messages, since, is_limited_to_marks: true, ..DiagramSpec::default() };
        let title = Some(self.failure.harm.name.clone());
        let figure = Figure { title, caption: None, content: FigureContent::Messages(Box::new(spec)) };
        Some(Scene { figures: vec![figure], marks, since: EventId(0), candidates: None })
    }

    /// Whether a message is lost, leads from one step to another, or gives a client the evidence of the harm.
    fn is_about_messages(&self, beats: &[Beat]) -> bool {
        // Overload and instability build up over thousands of messages, none of which is the cause. A program that is stuck, on the
        // other hand, is waiting for one in particular.
        let failure = self.failure;
        if failure.is_gradual() && !failure.runs_program() || failure.harm.kind == HarmKind::Churn {
            return false;
        }

        // A lab that misses a deadline without losing any message is slow or down, which its own picture shows better.
        let has_loss = beats.iter().any(|beat| !beat.messages.is_empty());
        if has_loss || failure.is_deadline() && !failure.runs_program() {
            return has_loss;
        }

        let is_from_step = |id: MessageId| {
            let sent_by = failure.trace.timeline.arrow(id).map(|arrow| self.deciding_event(arrow.sent_by));
            beats.iter().any(|beat| Some(beat.event) == sent_by)
        };
        let is_connected = |beat: &Beat| self.causes(beat.event).take(MAX_HOPS).any(is_from_step);
        let is_answered = |witness: &&OperationRecord| {
            witness.completed_by.and_then(|event| failure.delivered(event)).is_some()
        };
        beats.iter().any(is_connected) || !beats.is_empty() && self.witnesses.iter().any(is_answered)
    }

    /// Puts clients above nodes, but keeps each side of the first partition together, so that one line can show it.
    fn order_lanes(&self, actors: &mut [ActorId], beats: &[Beat]) {
        actors.order_by(|actor| (!actor.is_client(), *actor));

        let mut faults = beats.iter().flat_map(|beat| &beat.faults);
        let Some(groups) = faults.find_map(|timed| match &timed.command {
            Command::Partition { groups, .. } => Some(groups),
            _ => None,
        }) else {
            return;
        };

        let side_of = |actor: ActorId| {
            let includes = |selector: &ActorSelector| match selector {
                ActorSelector::Site(site) => {
                    self.failure.trace.timeline.sites.members_of(site).contains(&actor)
                }
                other => other.actor() == Some(actor),
            };
            groups.iter().position(|group| group.iter().any(includes))
        };
        // If the command names only one side, the rest are on the other. Clients are on neither, unless it names some of them.
        let splits_clients = actors.iter().any(|actor| actor.is_client() && side_of(*actor).is_some());
        let takes_side = |actor: &ActorId| {
            side_of(*actor).is_some() || groups.len() == 1 && (actor.is_node() || splits_clients)
        };

        let Some(top) = actors.iter().copied().find(takes_side).map(side_of) else { return };
        actors.order_by(|actor| match side_of(*actor) {
            side if side != top && takes_side(actor) => (true, side, actor.is_client(), *actor),
            _ => (false, None, !actor.is_client(), *actor),
        });
    }

    fn target(&self, beat: &Beat) -> Target {
        let event = Target { events: vec![beat.event], ..Target::default() };
        match self.failure.trace.event(beat.event).map(|record| record.kind) {
            Some(EventKind::Lost(id)) => {
                let others = beat.messages.iter().copied().filter(|other| *other != id);
                Target { messages: std::iter::once(id).chain(others).collect(), ..event }
            }
            // A command happens on no lane, so its mark goes to the actor that it strikes.
            Some(EventKind::Command(_)) => {
                let has_lane = |actor: &ActorId| self.failure.trace.timeline.lane(*actor).is_some();
                Target { actors: beat.actors.iter().copied().filter(has_lane).take(1).collect(), ..event }
            }
            _ => event,
        }
    }

    /// A few words for the mark of `beat`, which is one of `beats`.
    fn label(&self, beat: &Beat, beats: &[Beat], has_planted_bug: bool) -> Option<String> {
        let trace = &self.failure.trace;
        let harm = &self.failure.harm;
        if beat.purpose == Purpose::Misfire && has_planted_bug {
            return Some("The bug".to_owned());
        }

        let at_harm =
            beats.iter().rfind(|other| other.event == harm.event && other.purpose != Purpose::Fault);
        if at_harm.is_some_and(|last| std::ptr::eq(last, beat)) && !self.failure.is_deadline() {
            // The figure's title has the full name.
            let is_short = harm.name.chars().count() <= MAX_LABEL_CHARS * 2 / 3;
            return Some(if is_short { harm.name.clone() } else { "Violation".to_owned() });
        }

        let reported_fact = || {
            let facts = trace.facts.iter_for_event(beat.event).filter(|fact| !fact.is_from_kernel());
            facts.rev().max_by_key(|fact| fact.is_key_event).map(|fact| fact.name)
        };
        let fact = beat.fact.or_else(|| {
            // The diagram labels a request itself, and a program's facts are only its log.
            reported_fact().filter(|_| beat.purpose != Purpose::Request && !self.failure.runs_program())
        });
        let title = || Some(trace.names().get(NameKind::Fact, fact?)?.title().to_owned());
        beat.label.clone().or_else(title)
    }

    /// The messages that led to `event`, from the one that it handles backwards, as far as a timer or a command.
    fn causes(&self, event: EventId) -> impl Iterator<Item = MessageId> {
        let kinds = self.failure.triggers(event).map_while(|event| self.failure.trace.event(event));
        let chain = kinds.map(|record| record.kind).take_while(|kind| {
            matches!(kind, EventKind::Deliver(_) | EventKind::Lost(_) | EventKind::DiskSynced)
        });
        chain.filter_map(|kind| match kind {
            EventKind::Deliver(id) | EventKind::Lost(id) => Some(id),
            _ => None,
        })
    }

    /// Chooses whatever the marks point at, and then as much of what surrounds them as stays legible, nearest first.
    fn select(&self, beats: &[Beat], marks: &[Mark]) -> Selection {
        let trace = &self.failure.trace;
        let beats = Vec::from_iter(beats.iter().filter(|beat| !beat.is_summary));
        let mut selection = Selection::default();
        for target in marks.iter().map(|mark| &mark.target) {
            let own = target.events.iter().filter_map(|event| trace.event(*event)?.actor);
            own.chain(target.actors.iter().copied()).for_each(|actor| selection.add_actor(actor));
            target.messages.iter().for_each(|id| self.add_message(&mut selection, *id));
        }
        for id in beats.iter().filter_map(|beat| self.causes(beat.event).next()) {
            self.add_message(&mut selection, id);
        }

        // One of the messages that a lasting fault cost stands for all, and preferably one that needs no further lane.
        for beat in &beats {
            let has_lane = |id: &&MessageId| {
                trace.timeline.arrow(**id).is_some_and(|arrow| selection.actors.contains(&arrow.to))
            };
            if let Some(id) = beat.messages.iter().find(has_lane).or(beat.messages.first()) {
                self.add_message(&mut selection, *id);
            }
        }

        for group in self.context(&beats) {
            let mut larger = selection.clone();
            group.into_iter().for_each(|id| self.add_message(&mut larger, id));
            let has_room = larger.actors.len() <= MAX_LANES.max(selection.actors.len());
            if has_room && larger.messages.len() <= MAX_ARROWS {
                selection = larger;
            }
        }
        selection
    }

    /// The messages around `beats`, most useful first, in groups that make sense only as a whole.
    fn context(&self, beats: &[&Beat]) -> Vec<Vec<MessageId>> {
        let arrow = |id: &MessageId| self.failure.trace.timeline.arrow(*id);
        let is_told = |event: EventId| beats.iter().any(|beat| beat.event == event);
        let last = beats.iter().map(|beat| beat.event).fold(self.failure.harm.event, EventId::max);

        let mut groups = Vec::new();
        for operation in self.told_requests().filter(|operation| operation.invoked_by <= last) {
            let end = operation.completed_by.filter(|event| *event <= last);
            let is_witness = self.witnesses.iter().any(|witness| witness.id == operation.id);
            if is_witness || is_told(operation.invoked_by) || end.is_some_and(is_told) {
                // Of several attempts, the one that matters is the one that was answered.
                let chain = Vec::from_iter(
                    end.into_iter().flat_map(|event| self.causes(event).take(MAX_REQUEST_HOPS)),
                );
                let attempt =
                    chain.iter().find(|id| arrow(id).is_some_and(|sent| sent.from == operation.client));
                let request = attempt.copied().or_else(|| self.request_of(operation));
                groups.push(request.into_iter().chain(chain.first().copied()).collect());
            }
        }

        // A path that starts at another step or at a client shows how the two are connected.
        let is_source = |id: &MessageId| {
            arrow(id).is_some_and(|sent| {
                sent.from.is_client() && !sent.routine || is_told(self.deciding_event(sent.sent_by))
            })
        };
        let chains =
            Vec::from_iter(beats.iter().map(|beat| Vec::from_iter(self.causes(beat.event).take(MAX_HOPS))));
        let mut paths = Vec::from_iter(
            chains.iter().filter_map(|chain| Some(chain[..=chain.iter().position(is_source)?].to_vec())),
        );
        paths.order_by(Vec::len);
        groups.extend(paths);

        for beat in beats.iter().filter(|beat| beat.purpose != Purpose::Request) {
            let sent = self.failure.sent_in(beat.event).filter(|(_, arrow)| arrow.end_event <= last);
            if beat.purpose == Purpose::Misfire || sent.clone().count() == 1 {
                groups.extend(sent.filter(|(_, arrow)| !arrow.routine).map(|(id, _)| vec![id]));
            }
        }

        // A response means little without its request.
        for chain in &chains {
            if let [response, request, ..] = &chain[..]
                && arrow(response).zip(arrow(request)).is_some_and(|(back, out)| back.to == out.from)
            {
                groups.push(vec![*request]);
            }
        }
        groups
    }

    fn add_message(&self, selection: &mut Selection, id: MessageId) {
        if let Some(arrow) =
            self.failure.trace.timeline.arrow(id).filter(|_| !selection.messages.contains(&id))
        {
            selection.messages.push(id);
            selection.add_actor(arrow.from);
            selection.add_actor(arrow.to);
        }
    }
}

impl Selection {
    fn add_actor(&mut self, actor: ActorId) {
        if !self.actors.contains(&actor) {
            self.actors.push(actor);
        }
    }
}

/// What a fault is called beside its mark. The diagram itself names a fault that lasts, and shows a loss.
pub(super) fn fault_label(command: &Command) -> Option<&'static str> {
    Some(match command {
        Command::Reconnect(_) | Command::Heal(_) => "Healed",
        Command::Crash { .. } => "Crash",
        Command::Restart(_) => "Restart",
        Command::Resume(_) => "Resumes",
        Command::Delay { .. } => "Delayed",
        Command::Deliver(_) => "Delivered",
        Command::Duplicate(_) => "Duplicated",
        Command::Tamper { .. } => "Tampered with",
        Command::Release(_) => "Messages released",
        Command::Fire { .. } => "Timer fires early",
        _ => return None,
    })
}
