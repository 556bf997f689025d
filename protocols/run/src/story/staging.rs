//! Puts the steps of a story or an outcome on one message diagram, and chooses the few messages that connect them.

use super::Step;
use super::steps::{Beat, Purpose, request_of};
use crate::pictures::diagram::DiagramSpec;
use crate::pictures::scene::{Figure, FigureContent, Mark, Scene, Target};
use crate::sorting::SharedSort;
use sim::command::{ActorSelector, Command};
use sim::ids::{ActorId, EventId, MessageId, OperationId};
use sim::trace::timeline_data::OperationRecord;
use sim::trace::{EventKind, Trace};
use text::shorten;

/// How many messages are followed back from a step, to show what led to it.
pub(super) const MAX_HOPS: usize = 6;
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

/// The requests and events that a story's diagram shows in addition to its steps.
pub(super) struct Staging<'a> {
    pub trace: &'a Trace,
    /// The requests that the steps may be about.
    pub requests: Vec<&'a OperationRecord>,
    /// Those of them that are drawn even without a step.
    pub witnesses: Vec<OperationId>,
    /// The diagram reaches at least this event.
    pub last_event: EventId,
    /// Maps a disk sync that only releases messages to the event that sent them.
    pub deciding_event: &'a dyn Fn(EventId) -> EventId,
}

impl Staging<'_> {
    /// The scene for `steps`, each of which was made from one of `beats`. `label` gives a few words for a beat's mark.
    pub fn scene(
        &self,
        title: &str,
        beats: &[Beat],
        steps: &[Step],
        label: impl Fn(&Beat) -> Option<String>,
    ) -> Option<Scene> {
        let told = beats.iter().zip(steps).enumerate().filter(|(_, (beat, _))| !beat.is_summary);
        let marks = Vec::from_iter(told.map(|(index, (beat, step))| Mark {
            index,
            phrase: step.text.clone(),
            label: label(beat).map(|label| shorten::to_fit(&label, MAX_LABEL_CHARS)),
            target: self.target(beat),
            moment: Some(step.moment),
            description: format!("at {}", step.at),
        }));

        let Selection { mut actors, mut messages } = self.select(beats, &marks);
        self.order_lanes(&mut actors, beats);
        messages.order_with(Ord::cmp);
        let arrows = messages.iter().filter_map(|id| self.trace.timeline.arrow(*id));
        let events = marks.iter().flat_map(|mark| mark.target.events.iter().copied());
        let since = arrows.map(|arrow| arrow.sent_by).chain(events).min()?;

        let spec =
            DiagramSpec { actors, messages, since, is_limited_to_marks: true, ..DiagramSpec::default() };
        let content = FigureContent::Messages(Box::new(spec));
        let figure = Figure { title: Some(title.to_owned()), caption: None, content };
        Some(Scene { figures: vec![figure], marks, since: EventId(0), candidates: None })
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
                ActorSelector::Site(site) => self.trace.timeline.sites.members_of(site).contains(&actor),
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
        match self.trace.event(beat.event).map(|record| record.kind) {
            Some(EventKind::Lost(id)) => {
                let others = beat.messages.iter().copied().filter(|other| *other != id);
                Target { messages: std::iter::once(id).chain(others).collect(), ..event }
            }
            // A command happens on no lane, so its mark goes to the actor that it strikes.
            Some(EventKind::Command(_)) => {
                let has_lane = |actor: &ActorId| self.trace.timeline.lane(*actor).is_some();
                Target { actors: beat.actors.iter().copied().filter(has_lane).take(1).collect(), ..event }
            }
            _ => event,
        }
    }

    /// The messages that led to `event`, from the one that it handles backwards, as far as a timer or a command.
    pub fn causes(&self, event: EventId) -> impl Iterator<Item = MessageId> {
        let kinds = self.trace.triggers(event).map_while(|event| self.trace.event(event));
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
        let trace = self.trace;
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
        let arrow = |id: &MessageId| self.trace.timeline.arrow(*id);
        let is_told = |event: EventId| beats.iter().any(|beat| beat.event == event);
        let last = beats.iter().map(|beat| beat.event).fold(self.last_event, EventId::max);

        let mut groups = Vec::new();
        for operation in self.requests.iter().copied().filter(|operation| operation.invoked_by <= last) {
            let end = operation.completed_by.filter(|event| *event <= last);
            let is_witness = self.witnesses.contains(&operation.id);
            if is_witness || is_told(operation.invoked_by) || end.is_some_and(is_told) {
                // Of several attempts, the one that matters is the one that was answered.
                let chain = Vec::from_iter(
                    end.into_iter().flat_map(|event| self.causes(event).take(MAX_REQUEST_HOPS)),
                );
                let attempt =
                    chain.iter().find(|id| arrow(id).is_some_and(|sent| sent.from == operation.client));
                let request = attempt.copied().or_else(|| request_of(self.trace, operation));
                groups.push(request.into_iter().chain(chain.first().copied()).collect());
            }
        }

        // A path that starts at another step or at a client shows how the two are connected.
        let is_source = |id: &MessageId| {
            arrow(id).is_some_and(|sent| {
                sent.from.is_client() && !sent.routine || is_told((self.deciding_event)(sent.sent_by))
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
            let sent = self.trace.sent_in(beat.event).filter(|(_, arrow)| arrow.end_event <= last);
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
        if let Some(arrow) = self.trace.timeline.arrow(id).filter(|_| !selection.messages.contains(&id)) {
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
