//! The parts of a cluster that hold the protocol's own types: each node's disk, and the payloads of messages in flight.

use super::Protocol;
use crate::kernel::ActorIndex;
use std::borrow::Cow;
use std::collections::VecDeque;

/// One node's simulated disk. Writes become durable in the order in which they were issued. Until then they wait in a cache, and
/// a crash may lose them.
#[derive(Clone, Debug)]
pub struct Disk<P: Protocol> {
    durable: P::Durable,
    /// The total number of writes applied to `durable`.
    durable_write_count: u64,
    unsynced: VecDeque<P::Write>,
    /// The durable state with the pending writes applied, computed on demand.
    contents_with_unsynced: Option<P::Durable>,
}

impl<P: Protocol> Default for Disk<P> {
    fn default() -> Self {
        Self {
            durable: P::Durable::default(),
            durable_write_count: 0,
            unsynced: VecDeque::new(),
            contents_with_unsynced: None,
        }
    }
}

impl<P: Protocol> Disk<P> {
    /// The state that is guaranteed to survive a crash now.
    pub fn durable(&self) -> &P::Durable {
        &self.durable
    }

    /// The total number of writes, durable or not.
    pub fn total_write_count(&self) -> u64 {
        self.durable_write_count + self.unsynced.len() as u64
    }

    /// The number of writes that a crash may lose.
    pub fn unsynced_write_count(&self) -> u32 {
        self.unsynced.len() as u32
    }

    /// The writes that a crash may lose, oldest first.
    pub fn unsynced_writes(&self) -> impl Iterator<Item = &P::Write> {
        self.unsynced.iter()
    }

    /// The state that the node would read now, including unsynced writes.
    pub fn contents_with_unsynced(&mut self) -> &P::Durable {
        let (durable, pending) = (&self.durable, &self.unsynced);
        self.contents_with_unsynced.get_or_insert_with(|| {
            let mut latest = durable.clone();
            pending.iter().for_each(|write| P::apply_write(&mut latest, write));
            latest
        })
    }

    /// Like [`Self::contents_with_unsynced`], but does not cache the result.
    pub(crate) fn peek_with_unsynced(&self) -> Cow<'_, P::Durable> {
        if let Some(latest) = &self.contents_with_unsynced {
            return Cow::Borrowed(latest);
        }
        let mut latest = Cow::Borrowed(&self.durable);
        self.unsynced.iter().for_each(|write| P::apply_write(latest.to_mut(), write));
        latest
    }

    pub(crate) fn write(&mut self, write: P::Write) {
        if let Some(latest) = &mut self.contents_with_unsynced {
            P::apply_write(latest, &write);
        }
        self.unsynced.push_back(write);
    }

    /// Makes unsynced writes durable, oldest first, until `write_count` writes are durable in total or none are left.
    pub(crate) fn make_durable_up_to(&mut self, write_count: u64) {
        while self.durable_write_count < write_count {
            let Some(write) = self.unsynced.pop_front() else { break };
            P::apply_write(&mut self.durable, &write);
            self.durable_write_count += 1;
        }
    }

    /// Simulates a power failure in which only the first `surviving_writes` unsynced writes survive.
    pub(crate) fn crash(&mut self, surviving_writes: u32) {
        self.make_durable_up_to(self.durable_write_count + u64::from(surviving_writes));
        self.unsynced.clear();
        self.contents_with_unsynced = None;
    }

    /// Erases the disk's contents, including unsynced writes. [`Self::total_write_count`] keeps its value rather than restarting
    /// at 0.
    pub(crate) fn wipe(&mut self) {
        *self = Self { durable_write_count: self.total_write_count(), ..Self::default() };
    }
}

/// Holds the payloads of the messages in flight and the actors' disks. The simulator's core is not generic over the protocol, so
/// it cannot hold these itself. It refers to them by index: a message handle or an actor index.
#[derive(Clone)]
pub struct ProtocolTypedStorage<P: Protocol> {
    pub(crate) messages: Vec<Option<P::Message>>,
    pub(crate) disks: Vec<Disk<P>>,
}

impl<P: Protocol> ProtocolTypedStorage<P> {
    #[inline]
    pub(crate) fn store_message_at_handle(&mut self, handle: u32, message: P::Message) {
        let handle = handle as usize;
        match self.messages.get_mut(handle) {
            Some(place) => *place = Some(message),
            None => {
                // Handles are allocated sequentially, so a gap occurs only if a duplicate is stored first.
                self.messages.resize(handle, None);
                self.messages.push(Some(message));
            }
        }
    }

    pub(crate) fn take_message(&mut self, handle: u32) -> Option<P::Message> {
        self.messages.get_mut(handle as usize).and_then(Option::take)
    }

    pub(crate) fn get_message(&self, handle: u32) -> Option<&P::Message> {
        self.messages.get(handle as usize).and_then(Option::as_ref)
    }

    pub(crate) fn disk_mut(&mut self, actor_index: ActorIndex) -> &mut Disk<P> {
        &mut self.disks[usize::from(actor_index)]
    }
}
