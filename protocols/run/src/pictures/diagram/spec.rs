//! What a message diagram is to show.

use sim::ids::{ActorId, EventId, MessageId};
use sim::trace::subject::Subject;

use super::Template;

/// The default shows every message but the routine ones, among whichever actors take part.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DiagramSpec {
    /// The lanes, in order. Without any, each actor that takes part gets one.
    pub actors: Vec<ActorId>,
    /// What to call these actors under their names, instead of their kinds.
    pub captions: Vec<(ActorId, String)>,
    /// If there are any, only the messages to these actors are shown, and the marked ones.
    pub receivers: Vec<ActorId>,
    /// The first event that may be shown.
    pub since: EventId,
    /// The IDs of the kinds of message to show. Without any, all are shown but the routine ones and those in `except`.
    pub only: Vec<String>,
    pub except: Vec<String>,
    /// The kinds of message whose repeats are folded even if they differ in a timestamp or a flag.
    pub folded_kinds: Vec<String>,
    /// The kinds of message that are labelled only with the name of their kind.
    pub brief_kinds: Vec<String>,
    pub dashed_kinds: Vec<String>,
    /// Labels for kinds of message. A placeholder names a subject or a field, and an empty one stands for the usual label.
    pub labels: Vec<Template>,
    /// If there are any, only these messages and the marked ones are shown.
    pub messages: Vec<MessageId>,
    /// Names and values, such as `slot` and `1`. A message or a fact is hidden if it has another value under that name.
    pub subjects: Vec<(String, String)>,
    /// The value to show beside each event that changes it: the ID of an actor's field, or a fact's ID and the position of one of its
    /// values, as in `accepts.3`. Several can be joined by commas.
    pub value: Option<String>,
    /// The IDs of the facts to label.
    pub facts: Vec<String>,
    /// Notes for kinds of fact. A placeholder is the position of one of the fact's values, from 1.
    pub notes: Vec<Template>,
    pub bars: Vec<BarSpec>,
    pub field_bars: Vec<FieldBarSpec>,
    /// The roles to draw as bars, each as the bar's label and the role's ID.
    pub role_bars: Vec<(String, String)>,
    /// The ID of the fact whose latest occurrence on each lane is a point of a cut.
    pub cut: Option<String>,
    /// Whether clients' pending requests have no bars.
    pub hides_requests: bool,
    /// Whether long waits have no breaks.
    pub hides_waits: bool,
    /// Whether slow links and the faults of single actors have no bands. Crashes, pauses and partitions keep theirs.
    pub hides_faults: bool,
    pub colouring: Colouring,
    pub detail: Option<DetailSpec>,
    /// Whether to keep only what the marks need: their causal past, the losses, and what the marked events send.
    pub is_limited_to_marks: bool,
    /// The event whose past and future are shaded until the learner picks another.
    pub shaded_event: Option<EventId>,
    /// Whether the learner has finished, so that the diagram needs no room to grow.
    pub is_finished: bool,
}

/// A period on an actor's lane, such as a lease, which one fact starts and another ends.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BarSpec {
    /// What the period is called. If the starting fact names an actor, the label is that actor's: “c1's lease”.
    pub noun: String,
    /// The ID of the fact that starts it.
    pub start: String,
    /// The IDs of the facts that end it.
    pub ends: Vec<String>,
}

/// A period on an actor's lane that lasts while one of its fields has a value.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FieldBarSpec {
    /// The bar's label, or the words before the field's value.
    pub noun: String,
    /// The ID of the field.
    pub field: String,
    /// The value that the field must have. Without one, any value that is not empty has a bar of its own.
    pub value: Option<String>,
}

/// A value to add to the label of each message that has it, as in “Accept bike (ballot 1)”.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DetailSpec {
    /// What the label calls it.
    pub noun: String,
    /// The name of a subject, or else of a field of the message.
    pub name: String,
}

/// What an arrow's colour stands for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Colouring {
    /// The actor that began the exchange, so that a response has the colour of its request.
    #[default]
    Origin,
    Sender,
    /// The value that the message has under this name, such as `ballot`, or else in a field of this name.
    Subject(String),
    None,
}

/// One of the values in [`DiagramSpec::value`].
pub(super) enum ValueSpec<'a> {
    Field(&'a str),
    Fact { id: &'a str, index: usize },
}

impl DiagramSpec {
    /// The facts whose values are shown.
    pub fn value_facts(&self) -> impl Iterator<Item = &str> {
        self.values().filter_map(|value| match value {
            ValueSpec::Fact { id, .. } => Some(id),
            ValueSpec::Field(_) => None,
        })
    }

    pub(super) fn values(&self) -> impl Iterator<Item = ValueSpec<'_>> {
        self.value.iter().flat_map(|values| values.split(',')).map(|value| {
            let fact = value.rsplit_once('.').and_then(|(id, position)| {
                Some(ValueSpec::Fact { id, index: position.parse::<usize>().ok()?.checked_sub(1)? })
            });
            fact.unwrap_or(ValueSpec::Field(value))
        })
    }

    /// Whether something with these subjects belongs in the diagram. It does if it has no value under a name.
    pub(super) fn admits(&self, subjects: &[Subject]) -> bool {
        self.subjects.iter().all(|(name, wanted)| {
            let mut values = values_named(subjects, name, wanted).peekable();
            values.peek().is_none() || values.any(|value| value == *wanted)
        })
    }
}

/// Whether a kind of message is among `only`, or that list is empty, and is not among `except`.
pub(crate) fn admits_kind(only: &[String], except: &[String], kind: &str) -> bool {
    let is_among = |kinds: &[String]| kinds.iter().any(|listed| listed == kind);
    (only.is_empty() || is_among(only)) && !is_among(except)
}

/// The values that `subjects` have under `name`. Only numbers have names, so if `example` is not a number, these are all the texts.
pub(super) fn values_named<'a>(
    subjects: &'a [Subject],
    name: &'a str,
    example: &str,
) -> impl Iterator<Item = String> + use<'a> {
    fn letters(word: &str) -> impl Iterator<Item = char> {
        word.chars().filter(char::is_ascii_alphanumeric).map(|letter| letter.to_ascii_lowercase())
    }

    let is_number = example.parse::<u64>().is_ok();
    subjects.iter().filter_map(move |subject| match subject {
        Subject::Id { kind, value } if letters(kind).eq(letters(name)) => Some(value.to_string()),
        Subject::Text(text) if !is_number => Some(text.to_string()),
        _ => None,
    })
}
