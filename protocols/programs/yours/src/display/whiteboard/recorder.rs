//! Records what a program's timeline shows, because the trace has neither past states nor the contents of messages.
//!
//! The records are annotations of the trace, so they are not part of its hash.

use super::drawing::Drawing;
use super::items::{is_truthy, plain};
use super::labels::fill;
use crate::Context;
use crate::actors::message::Message;
use crate::languages::rhai::Value;
use sim::prelude::{ActorId, Arc};
use sim::{EventId, Message as _};
use std::ops::Range;

/// How many of a field's last items are read after each event.
const MAX_ITEMS: usize = 8;

pub(super) enum Record {
    /// The event changed what its node's lane shows.
    Fields {
        /// Whether the node has just started, so that no earlier bar continues.
        is_start: bool,
        /// All the bars that are open after the event.
        bars: Vec<Bar>,
        /// The labels of the items that the event added.
        points: Vec<String>,
    },
    /// The first message of its kind that the event sent.
    Sent { to: ActorId, kind: &'static str, label: String },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Bar {
    pub label: String,
    pub is_marked: bool,
}

/// A field that the timeline follows.
#[derive(Debug)]
struct Track {
    field: String,
    /// The value in a condition such as `state=held`.
    wanted: Option<String>,
    template: String,
    is_marked: bool,
}

impl Track {
    fn labels<'a>(&'a self, items: &'a [Value]) -> impl Iterator<Item = String> + 'a {
        let is_shown = move |item: &&Value| match &self.wanted {
            Some(wanted) => plain(item) == *wanted,
            None => is_truthy(item),
        };
        items.iter().filter(is_shown).filter_map(move |item| fill(&self.template, item))
    }
}

/// The items of a field that a [`Recorder`] asks for.
#[derive(Default)]
pub(crate) struct Tail {
    /// The number of items in the whole field. A value that is not a collection counts as one.
    pub length: usize,
    pub items: Vec<Value>,
}

impl Tail {
    /// The indexes of the last few of `length` items, without the first `skipped`.
    pub fn range(length: usize, skipped: usize) -> Range<usize> {
        length.saturating_sub(MAX_ITEMS).max(skipped).min(length)..length
    }

    pub fn of(field: &Value, skipped: usize) -> Self {
        let items: &[Value] = match field {
            Value::Array(list) => {
                return Self { length: list.len(), items: list.copy_range(Self::range(list.len(), skipped)) };
            }
            Value::Map(map) => map.values(),
            _ => std::slice::from_ref(field),
        };
        Self { length: items.len(), items: items[Self::range(items.len(), skipped)].to_vec() }
    }
}

/// Follows one node from its start.
#[derive(Clone, Debug)]
pub(crate) struct Recorder {
    bar_tracks: Arc<[Track]>,
    point_tracks: Arc<[Track]>,
    arrow_kinds: Arc<[String]>,
    /// The open bars, or `None` before the node's first event.
    bars: Option<Vec<Bar>>,
    /// The number of items that each of `point_tracks` had after the previous event.
    lengths: Vec<usize>,
    /// The version of the node's state after the previous event, if it has versions.
    version: Option<u64>,
    last_sent: Option<(EventId, &'static str)>,
}

impl Recorder {
    /// Returns `None` if the drawing has no timeline.
    pub fn new(drawing: &Drawing) -> Option<Self> {
        let spec = drawing.timeline()?;
        let tracks = |key: &str| -> Arc<[Track]> {
            let track = |name: &str| {
                let condition = name.split_once('=');
                Track {
                    field: condition.map_or(name, |(field, _)| field).to_owned(),
                    wanted: condition.map(|(_, wanted)| wanted.to_owned()),
                    template: spec.template(key, name).to_owned(),
                    is_marked: name == spec.text("mark"),
                }
            };
            spec.list(key).into_iter().map(track).collect()
        };

        let point_tracks = tracks("points");
        Some(Self {
            bar_tracks: tracks("timeline"),
            lengths: vec![0; point_tracks.len()],
            point_tracks,
            arrow_kinds: spec.list("arrows").into_iter().map(str::to_owned).collect(),
            bars: None,
            version: None,
            last_sent: None,
        })
    }

    /// Call this after each handler. `read` gives the tail of a field, without the given number of its first items.
    pub fn record_fields(
        &mut self,
        version: Option<u64>,
        read: impl Fn(&str, usize) -> Tail,
        context: &mut Context<'_>,
    ) {
        if version.is_some() && std::mem::replace(&mut self.version, version) == version {
            return;
        }

        let mut bars = Vec::new();
        for track in self.bar_tracks.iter() {
            let tail = read(&track.field, 0);
            for label in track.labels(&tail.items) {
                let bar = Bar { label, is_marked: track.is_marked };
                if !bars.contains(&bar) {
                    bars.push(bar);
                }
            }
        }

        let mut points = Vec::new();
        for (track, length) in self.point_tracks.iter().zip(&mut self.lengths) {
            let tail = read(&track.field, *length);
            points.extend(track.labels(&tail.items));
            *length = tail.length;
        }

        if self.bars.as_ref() != Some(&bars) || !points.is_empty() {
            let is_start = self.bars.replace(bars.clone()).is_none();
            context.annotate(Record::Fields { is_start, bars, points });
        }
    }

    pub fn record_send(&mut self, to: ActorId, message: &Message, context: &mut Context<'_>) {
        let kind = message.kind();
        let sent = Some((context.current_event(), kind));
        if self.last_sent != sent && to.is_node() && self.arrow_kinds.iter().any(|drawn| drawn == kind) {
            self.last_sent = sent;
            context.annotate(Record::Sent { to, kind, label: message.label() });
        }
    }
}
