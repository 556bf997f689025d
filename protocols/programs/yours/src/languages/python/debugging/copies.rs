//! Copies the handlers that are likely to run a watched line, so that finding the line's runs takes no second replay.
//!
//! A copy has to be made before its handler runs, and costs more than most handlers do. So only the kinds of input that have
//! recently reached the line are copied.

use super::handler::{Arguments, Handler};
use crate::actors::node::Input;
use crate::languages::python::PythonNode;
use sim::{EventId, Message as _};
use std::collections::{BTreeMap, VecDeque};

/// A kind of input is no longer copied after this many misses in a row, which cost about as much as a replay from a checkpoint.
const MAX_MISSES: u32 = 250;
/// The limit on the live data of the waiting copies, counted as if they shared none.
const MAX_COPIED_BYTES: u64 = 32 << 20;

#[derive(Default)]
pub(super) struct Copies {
    /// For each kind of input that is being copied, the number of its handlers that have missed since the last hit.
    misses: BTreeMap<&'static str, u32>,
    /// Each hit that has not been taken, oldest first, with its handler if that was copied.
    hits: VecDeque<(EventId, Option<Handler>)>,
    last_event: Option<EventId>,
}

impl Copies {
    /// Copies a handler that is about to run, if it is likely to be a hit.
    pub fn before_handler(&self, node: &PythonNode, arguments: &Arguments<'_>) -> Option<Handler> {
        let bytes = node.machine.live_bytes() + arguments.environment.disk.used_bytes();
        let has_room = bytes * self.hits.len() as u64 <= MAX_COPIED_BYTES;
        (has_room && self.misses.contains_key(kind_of(arguments.input)))
            .then(|| Handler::new(node, arguments))
    }

    pub fn after_handler(&mut self, event: EventId, input: &Input, copy: Option<Handler>, is_hit: bool) {
        // The steps of an event are numbered across all its handlers, so one of several is of no use.
        let is_first = self.last_event.replace(event) != Some(event);
        let has_hit = self.hits.pop_back_if(|(last, _)| *last == event).is_some();
        if is_hit || has_hit {
            self.hits.push_back((event, copy.filter(|_| is_first)));
        }
        let kind = kind_of(input);
        match self.misses.get_mut(kind) {
            _ if is_hit => _ = self.misses.insert(kind, 0),
            Some(misses) if *misses < MAX_MISSES => *misses += 1,
            Some(_) => _ = self.misses.remove(kind),
            None => {}
        }
    }

    /// Removes the oldest hit, and returns its handler if that was copied.
    pub fn take_oldest(&mut self) -> Option<Handler> {
        self.hits.pop_front()?.1
    }
}

fn kind_of(input: &Input) -> &'static str {
    match input {
        Input::Message { message, .. } => message.kind(),
        Input::Synced => "(sync)",
        _ => input.handler(),
    }
}
