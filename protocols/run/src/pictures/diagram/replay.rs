//! Collects by replay what the trace does not record: the contents of messages, the values of fields and the faults in force.

use std::collections::BTreeMap;

use sim::collections::ordered::{SortedMap, SortedSet};
use sim::command::Command;
use sim::debug::{Key, Root, Tree};
use sim::ids::{ActorId, EventId, MessageId};
use sim::kit::{join_as_prose_list, pluralize};
use sim::names::NameKind;
use sim::trace::EventKind;
use sim::trace::subject::{MessageContents, Subject};
use sim::view::ActiveFault;

use super::field_bars::FieldBars;
use super::spec::{ValueSpec, values_named};
use super::{Colouring, DetailSpec, DiagramSpec, Source, Template};
use crate::Playback;
use crate::debug::Replay;
use crate::moves::ModeCommand;

pub(super) struct Observer {
    replay: Replay,
    /// The first message that was sent during the replay.
    first_sent: MessageId,
    /// The messages that were in flight at the start.
    carried_over: SortedSet<MessageId>,
    pub contents: SortedMap<MessageId, MessageContents>,
    /// The name of the subject or field that colours the arrows, and each message's value for it.
    colour_name: Option<String>,
    pub colours: SortedMap<MessageId, String>,
    /// The name of the subject or field that is added to the labels, and each message's value for it.
    detail_name: Option<String>,
    pub details: SortedMap<MessageId, String>,
    /// The names in the spec's labels, and each message's value for each.
    placeholder_names: SortedSet<String>,
    pub placeholders: BTreeMap<(MessageId, String), String>,
    pub held: SortedSet<MessageId>,
    pub faults: Vec<FaultPeriod>,
    pub field_bars: FieldBars,
    fields: Vec<String>,
    /// The chosen fields of each actor at the start.
    pub first_values: SortedMap<ActorId, Vec<String>>,
    values: SortedMap<ActorId, Vec<String>>,
    pub changes: Vec<(EventId, String)>,
    /// All the chosen fields of an actor, after each event that changed any.
    history: Vec<(EventId, ActorId, Vec<String>)>,
    /// The IDs of all fields that have been seen.
    known_fields: SortedSet<&'static str>,
}

pub(super) struct FaultPeriod {
    pub fault: ActiveFault,
    pub start: Option<EventId>,
    pub end: Option<EventId>,
}

/// How a run has used the two halves of a subject such as `key=cart`.
pub struct SubjectUse {
    /// Whether a message has a subject or a field with that name.
    pub has_name: bool,
    /// Whether a message or a fact has that value as a text.
    pub has_text: bool,
}

impl SubjectUse {
    /// Replays the run up to the moment shown.
    pub fn in_run(playback: &Playback, name: &str, value: &str) -> Self {
        let detail = Some(DetailSpec { name: name.to_owned(), ..DetailSpec::default() });
        let mut observer =
            Observer::new(playback, &DiagramSpec { detail, ..DiagramSpec::default() }, EventId(0));
        observer.advance_to(playback, playback.shown_event_count());

        let text = Subject::Text(value.into());
        let has_text = observer.contents.values().any(|message| message.subjects.contains(&text))
            || playback.trace().facts.iter().any(|fact| fact.subjects().contains(&text));
        Self { has_name: !observer.details.is_empty(), has_text }
    }
}

impl Observer {
    pub fn new(playback: &Playback, spec: &DiagramSpec, start: EventId) -> Self {
        let replay = Replay::before(playback, start);
        let in_flight = replay.simulation.messages_since(MessageId(0));
        let carried_over: SortedSet<MessageId> = in_flight.iter().map(|message| message.id).collect();
        let names = playback.trace().names();
        let fields = spec.values().filter_map(|value| match value {
            ValueSpec::Field(field) => Some(names.current_id(NameKind::Field, field).to_owned()),
            ValueSpec::Fact { .. } => None,
        });

        let mut observer = Self {
            first_sent: replay.simulation.messages(),
            carried_over,
            replay,
            contents: SortedMap::new(),
            colour_name: match &spec.colouring {
                Colouring::Subject(name) => Some(name.clone()),
                _ => None,
            },
            colours: SortedMap::new(),
            detail_name: spec.detail.as_ref().map(|detail| detail.name.clone()),
            details: SortedMap::new(),
            placeholder_names: spec.labels.iter().flat_map(Template::names).map(str::to_owned).collect(),
            placeholders: BTreeMap::new(),
            held: SortedSet::new(),
            faults: Vec::new(),
            field_bars: FieldBars::new(&spec.field_bars),
            fields: fields.collect(),
            first_values: SortedMap::new(),
            values: SortedMap::new(),
            changes: Vec::new(),
            history: Vec::new(),
            known_fields: SortedSet::new(),
        };

        observer.observe_messages(in_flight);
        observer.observe_faults(None);
        for lane in &playback.timeline().lanes {
            let values = observer.read_fields(lane.actor);
            observer.values.insert(lane.actor, values);
            observer.field_bars.observe(observer.replay.simulation.as_ref(), lane.actor, None);
        }
        observer.first_values = observer.values.clone();
        observer
    }

    /// Every message that was in flight at some time during the replay, in order.
    pub fn messages(&self) -> impl Iterator<Item = MessageId> {
        self.carried_over().chain((self.first_sent.0..self.replay.simulation.messages().0).map(MessageId))
    }

    pub fn carried_over(&self) -> impl Iterator<Item = MessageId> {
        self.carried_over.iter().copied()
    }

    pub fn advance_to(&mut self, playback: &Playback, end: EventId) {
        let trace = playback.trace();
        // Commands that have not run yet can be edited without a new branch.
        self.replay.simulation.set_commands(playback.run().simulator_setup().commands);

        while self.replay.simulation.events() < end {
            let event = self.replay.simulation.events();
            let may_change_faults = trace.event(event).is_some_and(|record| match record.kind {
                EventKind::Command(index) => !trace
                    .timeline
                    .marks
                    .get(index as usize)
                    .is_some_and(|command| command.is_client_request()),
                kind => kind == EventKind::FaultEnded,
            });
            if may_change_faults {
                // The command may release them.
                let flights = self.replay.simulation.view().in_flight;
                self.held.extend(flights.iter().filter(|flight| flight.held).map(|flight| flight.id));
            }

            let next_message = self.replay.simulation.messages();
            if self.replay.step() == 0 {
                return;
            }

            if self.replay.simulation.messages() > next_message {
                self.observe_messages(self.replay.simulation.messages_since(next_message));
            }
            if may_change_faults {
                self.observe_faults(Some(event));
                // A crash ends its node's bars.
                for lane in &trace.timeline.lanes {
                    self.field_bars.observe(self.replay.simulation.as_ref(), lane.actor, Some(event));
                }
            }
            for event in (event.0..self.replay.simulation.events().0).map(EventId) {
                if let Some(actor) = trace.event(event).and_then(|record| record.actor) {
                    self.observe_fields(actor, event);
                    self.field_bars.observe(self.replay.simulation.as_ref(), actor, Some(event));
                }
            }
        }
    }

    fn observe_messages(&mut self, messages: Vec<MessageContents>) {
        for message in messages {
            let value = |name: &Option<String>| Some((message.id, self.value_in(&message, name.as_ref()?)?));
            let colour = value(&self.colour_name);
            let detail = value(&self.detail_name);
            self.colours.extend(colour);
            self.details.extend(detail);

            for name in self.placeholder_names.iter() {
                if let Some(value) = self.value_in(&message, name) {
                    self.placeholders.insert((message.id, name.clone()), value.replace('"', ""));
                }
            }
            self.contents.insert(message.id, message);
        }
    }

    /// The value that a message in flight has under `name`, as a subject or else as a field.
    fn value_in(&self, message: &MessageContents, name: &str) -> Option<String> {
        values_named(&message.subjects, name, "0").next().or_else(|| {
            let body =
                sim::debug::read(self.replay.simulation.as_ref(), Root::Message(message.id), &[], None)?;
            find_field(&body, &[Key::Field(name.into()), Key::text(name)])
                .map(|field| format_field(without_wrappers(field)))
        })
    }

    /// The chosen fields that `actor` has after `event`.
    pub fn values_after(&self, actor: ActorId, event: EventId) -> Vec<String> {
        let latest =
            self.history.iter().rfind(|(changed_by, owner, _)| *owner == actor && *changed_by <= event);
        let values = latest.map(|(.., values)| values).or_else(|| self.first_values.get(&actor));
        values.into_iter().flatten().filter(|value| !value.is_empty()).cloned().collect()
    }

    fn observe_faults(&mut self, event: Option<EventId>) {
        let mut faults = self.replay.simulation.view().broken;
        // The trace has the crashes and pauses, and a dropped message is drawn as a loss.
        faults.retain(|fault| {
            !fault.pothole
                && ModeCommand::of(&fault.mend).is_none()
                && !matches!(fault.mend, Command::Restart(_) | Command::Resume(_) | Command::DropNext { .. })
        });

        for period in self.faults.iter_mut().filter(|period| period.end.is_none()) {
            match faults.iter().position(|fault| *fault == period.fault) {
                Some(index) => drop(faults.remove(index)),
                None => period.end = event,
            }
        }
        self.faults.extend(faults.into_iter().map(|fault| FaultPeriod { fault, start: event, end: None }));
    }

    /// The value of each chosen field, which is empty if the actor does not have it.
    fn read_fields(&mut self, actor: ActorId) -> Vec<String> {
        if self.fields.is_empty() && self.field_bars.is_unused() {
            return Vec::new();
        }
        let fields = self.replay.simulation.actor_view(actor).map(|view| view.fields).unwrap_or_default();
        self.known_fields.extend(fields.iter().map(|field| field.id));
        let value = |id: &String| fields.iter().find(|field| field.id == id).map(|field| field.value.clone());
        self.fields.iter().map(|id| value(id).unwrap_or_default()).collect()
    }

    fn observe_fields(&mut self, actor: ActorId, event: EventId) {
        let values = self.read_fields(actor);
        let previous = self.values.entry(actor).or_default();
        for (index, value) in values.iter().enumerate() {
            if !value.is_empty() && previous.get(index) != Some(value) {
                self.changes.push((event, value.clone()));
            }
        }
        if *previous != values {
            self.history.push((event, actor, values.clone()));
        }
        *previous = values;
    }

    /// See [`super::MessageDiagram::unknown_names`].
    pub fn unknown_names(&self, source: &Source<'_>) -> Vec<String> {
        let mut errors = Vec::new();
        let named = self.fields.iter().chain(source.spec.field_bars.iter().map(|bar| &bar.field));
        for field in named.filter(|field| !self.known_fields.contains(field.as_str())) {
            let known = join_as_prose_list(self.known_fields.iter());
            errors.push(format!("no actor has a field called “{field}”. The fields are {known}"));
        }

        let facts = &source.trace.facts;
        for value in source.spec.values() {
            let ValueSpec::Fact { id, index } = value else { continue };
            let name = source.trace.names().current_id(NameKind::Fact, id);
            let in_window = facts.first_fact_index_from_event(source.window.start)
                ..facts.first_fact_index_from_event(source.window.end);
            if let Some(fact) = facts.range(in_window).find(|fact| fact.name == name)
                && index >= fact.values.len()
            {
                let values = pluralize(fact.values.len() as u64, "value");
                errors.push(format!("the fact “{id}” has {values}, so there is no “{id}.{}”", index + 1));
            }
        }

        // A diagram that is still empty has nothing to compare with.
        if self.contents.is_empty() {
            return errors;
        }

        for template in &source.spec.labels {
            let is_of_kind = |id: &&MessageId| {
                let record = source.trace.timeline.arrow(**id);
                record.is_some_and(|record| source.is_among(&record, std::slice::from_ref(&template.kind)))
            };
            let messages: Vec<&MessageId> = self.contents.keys().filter(is_of_kind).collect();
            for name in template.names() {
                let has_it = |id: &&MessageId| self.placeholders.contains_key(&(**id, name.to_owned()));
                if !messages.is_empty() && !messages.iter().any(has_it) {
                    errors.push(format!(
                        "no “{}” message has a subject or a field called “{name}”",
                        template.kind
                    ));
                }
            }
        }

        let subjects = source.spec.subjects.iter().map(|(name, value)| (name, value.as_str()));
        let colour = self.colour_name.as_ref().filter(|_| self.colours.is_empty()).map(|name| (name, "0"));
        let detail = self.detail_name.as_ref().filter(|_| self.details.is_empty()).map(|name| (name, "0"));
        for (name, value) in subjects.chain(colour).chain(detail) {
            let has_it =
                |message: &MessageContents| values_named(&message.subjects, name, value).next().is_some();
            if !self.contents.values().any(has_it) {
                let all = self.contents.values().flat_map(|message| &message.subjects);
                let known: SortedSet<String> = all
                    .filter_map(|subject| match subject {
                        Subject::Id { kind, .. } => Some(kind.to_lowercase()),
                        _ => None,
                    })
                    .collect();
                let known =
                    if known.is_empty() { "none".to_owned() } else { join_as_prose_list(known.iter()) };
                errors.push(format!("no message has a subject called “{name}”. These messages have {known}"));
            }
        }
        errors
    }
}

/// A map from nodes to counters is written as a vector, such as `[1, 0, 0]`.
fn format_field(tree: &Tree) -> String {
    let is_counter = |entry: &(Key, Tree)| match entry {
        (Key::Entry(name), Tree::Int(_)) => name.trim_matches('"').parse::<ActorId>().is_ok(),
        _ => false,
    };
    match tree {
        Tree::Map(entries) if entries.len() > 1 && entries.iter().all(is_counter) => {
            let counters = Vec::from_iter(entries.iter().map(|(_, counter)| counter.to_string()));
            format!("[{}]", counters.join(", "))
        }
        _ => tree.to_string(),
    }
}

/// The value inside any records that have only one field, such as the 3 in `Number(3)`.
fn without_wrappers(tree: &Tree) -> &Tree {
    let mut parts = tree.parts();
    match (tree, parts.next(), parts.next()) {
        (Tree::Record { .. }, Some((_, only)), None) => without_wrappers(only),
        _ => tree,
    }
}

/// The first part of `tree`, at any depth, that has one of these keys.
fn find_field<'a>(tree: &'a Tree, keys: &[Key]) -> Option<&'a Tree> {
    tree.parts().find_map(|(key, part)| if keys.contains(&key) { Some(part) } else { find_field(part, keys) })
}
