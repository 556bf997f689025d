//! Lets the debugger observe a program's handlers while a part of a run is replayed.

use super::Debuggee;
use crate::ids::{ActorId, EventId};
use std::any::Any;
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

/// What the debugger wants from a replay. A lab finds it with [`Context::take_probe`](crate::Context::take_probe).
pub enum Probe {
    /// Asks for a copy of the node that handles `event`. It stays `None` if the event runs no Python.
    Capture { event: EventId, debuggee: Option<Box<dyn Debuggee>> },
    /// Asks that the watchpoint be shown each handler that runs in `events` on `node`, or on any node.
    Watch { node: Option<ActorId>, events: Range<EventId>, watchpoint: Box<dyn Watchpoint> },
}

/// A cheap test that a lab applies to each handler. Only the lab that made it knows its type.
pub trait Watchpoint: Any + Send {
    /// The events that have hit it since the last call, in order. A backward search calls this once for each stretch that it
    /// replays, and replays the latest stretch first.
    fn take_hits(&mut self) -> Vec<EventId>;
}

/// Identifies a program's call of `send`, `reply` or `rpc`. A message keeps it while it waits for a sync, and so does a duplicate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SendCall {
    pub event: EventId,
    /// The number of messages that the node had sent since it started.
    pub number: u32,
}

/// The kernel's place for a probe. A clone is empty. The mutex is never locked: it only keeps the kernel `Sync`.
#[derive(Default)]
pub(crate) struct ProbeSlot(Mutex<Option<Box<Probe>>>);

impl ProbeSlot {
    #[inline]
    pub fn get(&mut self) -> &mut Option<Box<Probe>> {
        self.0.get_mut().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Clone for ProbeSlot {
    fn clone(&self) -> Self {
        Self::default()
    }
}
