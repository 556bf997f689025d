//! Turns a story's steps into the marks of one message diagram, and chooses the few messages that connect them.

use super::steps::{Beat, Narrator, Purpose};
use super::{HarmKind, Step};
use crate::diagram::DiagramSpec;
use crate::scene::{Figure, FigureContent, Mark, Scene, Target};
use crate::sorting::SharedSort;
use sim::command::Command;
use sim::ids::{ActorId, EventId, MessageId};
use sim::names::NameKind;
use sim::trace::EventKind;

/// Each step needs a letter of its own.
const MAX_MARKS: usize = 26;
/// How many messages are followed back from a step, to show what led to it.
const MAX_HOPS: usize = 4;
/// Messages that no step mentions are added only within these limits, beyond which labels collide.
const MAX_ARROWS: usize = 14;
const MAX_LANES: usize = 6;
const MAX_LABEL_CHARS: usize = 28;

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
        actors.order_by(|actor| (!actor.is_client(), *actor));
        messages.order_with(Ord::cmp);
        let arrows = messages.iter().filter_map(|id| self.failure.trace.story.arrow(*id));
        let events = marks.iter().flat_map(|mark| mark.target.events.iter().copied());
        let since = arrows.map(|arrow| arrow.sent_by).chain(events).min()?;

        let spec =
            DiagramSpec { actors, messages, since, is_limited_to_marks: true, ..DiagramSpec::default() };
        let title = Some(self.failure.harm.name.clone());
        let figure = Figure { title, caption: None, content: FigureContent::Messages(spec) };
        Some(Scene { figures: vec![figure], marks, since })
    }

    /// Overload and instability build up over thousands of messages, none of which is the cause. A program that is stuck, on the
    /// other hand, is waiting for one in particular.
    fn is_about_messages(&self, beats: &[Beat]) -> bool {
        let failure = self.failure;
        let is_gradual = failure.is_gradual() && !failure.runs_program();
        let has_message = |beat: &&Beat| !beat.messages.is_empty() || self.causes(beat).next().is_some();
        !is_gradual && failure.harm.kind != HarmKind::Churn && beats.iter().filter(has_message).count() > 1
    }

    fn target(&self, beat: &Beat) -> Target {
        let record = self.failure.trace.event(beat.event);
        // A command happens on no lane, so its mark goes to the actors that it strikes.
        let is_command = record.is_some_and(|record| record.actor.is_none());
        let mut messages = beat.messages.clone();
        if let Some(EventKind::Lost(id)) = record.map(|record| record.kind)
            && !messages.contains(&id)
        {
            messages.push(id);
        }
        let has_lane = |actor: &ActorId| self.failure.trace.story.lane(*actor).is_some();
        let actors = beat.actors.iter().copied().filter(has_lane).filter(|_| is_command).take(1).collect();
        Target { events: vec![beat.event], messages, actors, ..Target::default() }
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
            facts.rev().max_by_key(|fact| fact.matters).map(|fact| fact.name)
        };
        let fact = beat.fact.or_else(|| {
            // The diagram labels a request itself, and a program's facts are only its log.
            reported_fact().filter(|_| beat.purpose != Purpose::Request && !self.failure.runs_program())
        });
        let title = || Some(trace.names().get(NameKind::Fact, fact?)?.title().to_owned());
        beat.label.clone().or_else(title)
    }

    /// The messages that led to `beat`, from the one that it handles backwards, as far as a timer or a command.
    fn causes(&self, beat: &Beat) -> impl Iterator<Item = MessageId> {
        let kinds = self.failure.triggers(beat.event).map_while(|event| self.failure.trace.event(event));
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
        for id in beats.iter().filter_map(|beat| self.causes(beat).next()) {
            self.add_message(&mut selection, id);
        }

        let requests = self.witnesses.iter().filter_map(|operation| self.request_of(operation));
        let responses = self.witnesses.iter().filter_map(|operation| operation.completed_by);
        let responses = responses.filter(|event| beats.iter().any(|beat| beat.event >= *event));
        let mut context = Vec::from_iter(requests);
        context.extend(responses.filter_map(|event| Some(self.failure.delivered(event)?.0)));
        for hop in 1..MAX_HOPS {
            // A chain of routine messages would lead back through every heartbeat.
            let is_notable = |id: &MessageId| trace.story.arrow(*id).is_some_and(|arrow| !arrow.routine);
            context.extend(beats.iter().filter_map(|beat| self.causes(beat).take_while(is_notable).nth(hop)));
        }
        let last = beats.iter().map(|beat| beat.event).max().unwrap_or(EventId(0));
        for beat in beats.iter().filter(|beat| beat.purpose == Purpose::Misfire) {
            let sent = self.failure.sent_in(beat.event);
            context.extend(sent.filter(|(_, arrow)| arrow.end_event <= last).map(|(id, _)| id));
        }

        for id in context {
            let mut larger = selection.clone();
            self.add_message(&mut larger, id);
            let has_room = larger.actors.len() <= MAX_LANES.max(selection.actors.len());
            if has_room && larger.messages.len() <= MAX_ARROWS {
                selection = larger;
            }
        }
        selection
    }

    fn add_message(&self, selection: &mut Selection, id: MessageId) {
        if let Some(arrow) = self.failure.trace.story.arrow(id).filter(|_| !selection.messages.contains(&id))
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

/// What a fault is called beside its mark.
pub(super) fn fault_label(command: &Command) -> Option<&'static str> {
    Some(match command {
        Command::Cut { .. } | Command::CutOneWay { .. } => "Partition",
        Command::Mend(_) | Command::Heal(_) => "Healed",
        Command::Crash { .. } => "Crash",
        Command::Restart(_) => "Restart",
        Command::Pause { .. } => "Pause",
        Command::Resume(_) => "Resumes",
        Command::Slow { .. } => "Slowdown",
        Command::Clock { .. } => "Clock fault",
        Command::Disk { .. } => "Disk fault",
        Command::Lie { .. } => "Turns Byzantine",
        Command::Link { .. } => "Link fault",
        Command::Drop(_) | Command::DropNext { .. } => "Dropped",
        Command::Delay { .. } => "Delayed",
        Command::Deliver(_) => "Delivered",
        Command::Duplicate(_) => "Duplicated",
        Command::Bend { .. } => "Tampered with",
        Command::Hold(_) => "Messages held",
        Command::Release(_) => "Messages released",
        Command::Fire { .. } => "Timer fires early",
        Command::Set { .. } => "Setting changed",
        Command::Redraw(_) | Command::Verb { .. } | Command::Site { .. } | Command::Apart { .. } => {
            return None;
        }
    })
}
