//! What a lesson step or a story shows: one or two figures of the run, and the marks that tie its words to them.
//!
//! A scene says what matters and never where it goes, so the same scene works on a desk, on a phone and in an exported picture.

use sim::command::{ActorSelector, Command};
use std::sync::Arc;

use sim::command::moves::{ModeCommand, split_timer};
use sim::ids::{ActorId, EventId, MessageId};
use sim::time::RunPosition;
use sim::whiteboard::{DiagramItem, Handle, Panel};

use crate::pictures::diagram::DiagramSpec;
use crate::pictures::lineup::LineupSpec;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scene {
    /// One or two figures. The first gets more room.
    pub figures: Vec<Figure>,
    /// The marks that may be shown now, in the order in which the text has them.
    pub marks: Vec<Mark>,
    /// The first event that belongs to the step. An earlier violation raises no alarm.
    pub since: EventId,
    /// Present from the moment when a question that is answered by pointing is asked.
    pub candidates: Option<Candidates>,
}

/// The things in a figure that stand for the choices of a question.
#[derive(Clone, Debug, PartialEq)]
pub struct Candidates {
    /// The index of the figure. Only one shows them, because a candidate that appeared more often than another would stand out.
    pub figure: usize,
    /// Each with the index of its choice. A choice such as “None of them” has no target.
    pub targets: Arc<[(usize, Target)]>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Figure {
    /// The author's title, which replaces the figure's own.
    pub title: Option<String>,
    /// The author's key to the figure, such as “Beside each event: the ballot promised”.
    pub caption: Option<String>,
    pub content: FigureContent,
}

#[derive(Clone, Debug, PartialEq)]
pub enum FigureContent {
    /// The moving cluster with these actors, or with all of them if the list is empty.
    Cluster(Vec<ActorId>),
    Messages(Box<DiagramSpec>),
    Panel(PanelSpec),
    /// The function of the nodes' program, or the rule on the lab's card, that has this name.
    Code(String),
    /// The board on which the learner is the network.
    Moves(BoardSpec),
    /// The scope, the answer and the outcomes of the latest check of every order.
    Orders {
        is_editable: bool,
    },
    /// One fault in several systems, each with a run of its own.
    Systems(LineupSpec),
}

/// One of the lab's panels, and what it is to be about.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PanelSpec {
    pub id: String,
    /// Names and values, such as `slot` and `1`.
    pub subjects: Vec<(String, String)>,
    /// The actors that matter, or none if all do.
    pub actors: Vec<ActorId>,
    /// The first event that a time axis must cover.
    pub since: EventId,
    /// The names of the handles that the learner may drag.
    pub handles: Vec<String>,
}

impl PanelSpec {
    pub fn offers(&self, handle: &Handle) -> bool {
        self.handles.iter().any(|name| handle.is_named_by(name))
    }
}

/// What the board of moves shows and offers. An empty list is no limit.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BoardSpec {
    pub actors: Vec<ActorId>,
    /// The fields on the cards, each as `name` or `label:name`.
    pub fields: Vec<String>,
    /// Some of [`Self::OFFERS`].
    pub offers: Vec<String>,
    /// The IDs of the timers that can be fired.
    pub timers: Vec<String>,
    /// The IDs of the kinds of message in the inboxes.
    pub only: Vec<String>,
    pub except: Vec<String>,
    /// Whether the line that describes a move leaves out what the nodes report, which may use terms that have not been taught.
    pub hides_facts: bool,
    /// The requests to offer in place of those that are made from the lab's examples.
    pub requests: Vec<Command>,
    /// Earlier moves are not listed as the learner's.
    pub since: EventId,
}

impl BoardSpec {
    /// The kinds of move. A board that offers `crash` also offers `restart`.
    pub const OFFERS: [&str; 7] = ["deliver", "drop", "duplicate", "fire", "crash", "restart", "request"];
    /// Stands for an actor's one-line summary among the fields.
    pub const SUMMARY: &str = "summary";

    pub fn shows_actor(&self, actor: ActorId) -> bool {
        self.actors.is_empty() || self.actors.contains(&actor)
    }

    pub fn shows_message(&self, kind: &str) -> bool {
        crate::pictures::diagram::admits_kind(&self.only, &self.except, kind)
    }

    /// Whether the board offers this one of [`Self::OFFERS`].
    pub fn offers(&self, kind: &str) -> bool {
        admits(&self.offers, kind) || kind == "restart" && self.offers("crash")
    }

    /// Whether the board offers `command` whenever the run allows it. The command must have no former names.
    pub fn allows(&self, command: &Command) -> bool {
        let shows = |who: &ActorSelector| who.actor().is_none_or(|actor| self.shows_actor(actor));
        let shows_kind = |name: &std::sync::Arc<str>| {
            crate::format::request_types::recorded_kinds(name).any(|kind| self.shows_message(kind))
        };
        let is_shown = match command {
            Command::Deliver(which) | Command::Drop(which) | Command::Duplicate(which) => {
                which.to.iter().all(shows) && which.kind.iter().all(shows_kind)
            }
            Command::Fire { who, timer } => shows(who) && admits(&self.timers, split_timer(timer).0),
            Command::Resume(who) => return shows(who) && self.offers("restart"),
            // Syncs wait only if the author has asked for that, and then nothing works without them.
            Command::Moves(command) => return matches!(command, ModeCommand::Sync(_)),
            Command::LabCommand { .. } => return false,
            Command::Crash { who, .. } | Command::Restart(who) => shows(who),
            _ => false,
        };
        is_shown && self.offers(command.keyword())
    }

    /// The name of each field, after the label that the author gave it, if any.
    pub fn labelled_fields(&self) -> impl Iterator<Item = (Option<&str>, &str)> {
        self.fields.iter().map(|field| match field.split_once(':') {
            Some((label, name)) => (Some(label), name),
            None => (None, field.as_str()),
        })
    }

    /// Whether `name` is a field's ID, or its label with underscores for spaces.
    pub fn is_name_of(name: &str, id: &str, label: &str) -> bool {
        id == name || label.split(' ').eq(name.split('_'))
    }
}

fn admits(list: &[String], word: &str) -> bool {
    list.is_empty() || list.iter().any(|listed| listed == word)
}

/// A phrase of the text, and the things in the figures that it is about.
#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    /// Its position among the step's marks, which gives it its letter and its colour.
    pub index: usize,
    pub phrase: String,
    /// A few words to put beside the badge in the figure.
    pub label: Option<String>,
    pub target: Target,
    /// Where a click on it goes.
    pub moment: Option<RunPosition>,
    /// What it points at, as a clause for screen readers.
    pub description: String,
}

/// What a mark points at. A figure shows whichever parts it has.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Target {
    pub events: Vec<EventId>,
    pub messages: Vec<MessageId>,
    pub actors: Vec<ActorId>,
    /// Selects the items of a panel that have all of these words. If it is empty, the items of `events` are selected.
    pub item_words: Vec<String>,
}

impl Mark {
    /// Badges have letters, because a number could be mistaken for a ballot, a term or a vector.
    pub fn letter(&self) -> char {
        Self::letter_of(self.index)
    }

    /// The letter of the mark with this index.
    pub fn letter_of(index: usize) -> char {
        char::from(b'A' + (index % 26) as u8)
    }
}

impl Target {
    /// Whether this points at an item of a panel. An actor's item is its heading.
    pub fn selects(&self, item: &DiagramItem) -> bool {
        let is_heading = item.actor().is_some_and(|actor| self.actors.contains(&actor));

        // A mark on a message is not about whatever else happened when the message was sent.
        let is_named = if !self.item_words.is_empty() {
            self.finds_its_words_in(item)
        } else if !self.messages.is_empty() {
            item.message.is_some_and(|message| self.messages.contains(&message))
        } else {
            item.event.is_some_and(|event| self.events.contains(&event))
        };
        is_heading || is_named
    }

    fn finds_its_words_in(&self, item: &DiagramItem) -> bool {
        let own = || item.words.iter().chain([&item.text]).flat_map(|text| words_of(text));
        let mut wanted = self.item_words.iter().flat_map(|text| words_of(text));
        wanted.all(|word| own().any(|other| other.eq_ignore_ascii_case(word)))
    }
}

fn words_of(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty())
}

/// Whether the panel has an item that `target` points at.
pub fn panel_shows(panel: &Panel, target: &Target) -> bool {
    panel.items().into_iter().any(|item| target.selects(item))
}
