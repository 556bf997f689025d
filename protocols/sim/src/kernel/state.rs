//! The kernel's state for actors, disks and faults, as plain data.

use super::ActorIndex;
use super::overrides::{Overrides, expires_by_field};
use super::pending_timers::PendingTimers;
use crate::environment::clock::{Clock, InherentClockError};
use crate::ids::{ActorId, EventId, SyncId};
use crate::time::Time;
use crate::trace::timeline_data::Role;
use crate::view::{AbortReason, ActorStatus};
use smallvec::SmallVec;
use std::collections::VecDeque;
use std::sync::Arc;

/// An input for an actor's handler, such as a message or an expired timer. It waits in the actor's queue while the actor is busy
/// or paused.
#[derive(Clone, Copy, Debug)]
pub(crate) enum QueuedActorInput {
    Message(u32),
    TimerFired {
        packed_timer_id: u64,
        generation: u32,
    },
    SyncCompleted {
        id: SyncId,
        triggering_event: EventId,
    },
    DiskFailed {
        is_disk_full: bool,
        triggering_event: EventId,
    },
    /// A lab-specific command, given by its index in [`super::Kernel::issued_lab_commands`].
    LabCommand(u32),
}

/// A lab-specific command that was issued to an actor, stored without its target. For `put c1 x=1`, it holds `put` and `x=1`.
#[derive(Clone, Debug)]
pub(crate) struct IssuedLabCommand {
    pub command_name: Arc<str>,
    pub args: Arc<[Arc<str>]>,
    pub triggering_event: EventId,
}

/// A sync in progress.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PendingSync {
    pub id: SyncId,
    /// The number of writes that the node had issued since the start of the run when this sync began. All writes up to that count
    /// are durable once it completes.
    pub cumulative_writes_covered: u64,
    pub triggering_event: EventId,
}

/// The kernel's state for one node's disk: its syncs in progress, the messages that wait for them, and any damage.
#[derive(Clone, Debug, Default)]
pub(crate) struct DiskState {
    pub pending_syncs: VecDeque<PendingSync>,
    pub next_sync_id: u64,
    /// The number of completed syncs. All syncs with a lower ID are complete.
    pub completed_sync_count: u64,
    pub last_sync_completes_at: Time,
    /// Whether the next recovery reports a torn write.
    pub has_torn_write: bool,
    pub is_corrupt: bool,
    pub was_wiped: bool,
    /// The handles of the messages that wait for a sync, each with that sync's ID.
    pub messages_awaiting_sync: VecDeque<(SyncId, u32)>,
    /// Whether a write or sync has failed and the node has not been notified yet.
    pub has_unreported_failure: bool,
}

/// An actor's active Byzantine behaviour.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ByzantineFault {
    pub behaviour: Arc<str>,
    /// The actors towards which the faulty actor misbehaves. Empty means all actors.
    pub targets: SmallVec<ActorIndex, 4>,
}

/// The active faults of one actor and its disk.
#[derive(Clone, Debug, Default)]
pub(crate) struct ActorFaults {
    pub pause: Overrides<()>,
    pub slowdown: Overrides<u32>,
    /// The clock's drift, in parts per billion.
    pub drift: Overrides<i64>,
    /// `None` makes a Byzantine actor honest for a while.
    pub byzantine: Overrides<Option<ByzantineFault>>,
    pub disk_slowdown: Overrides<u32>,
    pub disk_failing: Overrides<()>,
    pub disk_full: Overrides<()>,
}

expires_by_field!(ActorFaults { pause, slowdown, drift, byzantine, disk_slowdown, disk_failing, disk_full });

impl ActorFaults {
    /// How many times longer the actor's processing takes.
    #[inline]
    pub fn slowdown_factor(&self) -> u32 {
        self.slowdown.get().copied().unwrap_or(1)
    }

    /// How many times longer a sync takes.
    pub fn disk_slowdown_factor(&self) -> u32 {
        self.disk_slowdown.get().copied().unwrap_or(1)
    }

    #[inline]
    pub fn byzantine_fault(&self) -> Option<&ByzantineFault> {
        self.byzantine.get()?.as_ref()
    }

    pub fn has_disk_fault(&self) -> bool {
        self.disk_slowdown.is_active() || self.disk_failing.is_active() || self.disk_full.is_active()
    }

    /// Whether any fault is active, even one that is overridden by the normal value for now.
    pub fn is_any_active(&self) -> bool {
        self.pause.is_active()
            || self.slowdown.is_active()
            || self.drift.is_active()
            || self.byzantine.is_active()
            || self.has_disk_fault()
    }
}

/// The kernel's state for one actor.
#[derive(Clone, Debug)]
pub(crate) struct ActorState {
    pub id: ActorId,
    pub status: ActorStatus,
    pub faults: ActorFaults,
    pub clock: Clock,
    /// The clock's inherent skew and drift.
    pub inherent_clock_error: InherentClockError,
    /// The sum of the steps that commands applied to the wall clock, in nanoseconds.
    pub total_clock_step_nanos: i64,
    pub timers: PendingTimers,
    pub busy_until: Time,
    pub is_wakeup_scheduled: bool,
    pub queued_inputs: VecDeque<QueuedActorInput>,
    /// The virtual time, in nanoseconds, at which `sequence_number_this_instant` and `rng_count_this_instant` were last reset.
    pub instant_counters_reset_at_nanos: u64,
    pub sequence_number_this_instant: u32,
    pub rng_count_this_instant: u32,
    pub last_event: EventId,
    pub boot_count: u32,
    /// Incremented by each crash, which invalidates the events scheduled before it.
    pub incarnation: u32,
    pub disk: DiskState,
    pub abort_reason: Option<AbortReason>,
    pub role: Option<Role>,
    /// The Jepsen-style process ID under which a client's operations appear in the history. The client gets a new one after an
    /// operation whose outcome is unknown.
    pub history_process_id: u64,
    /// The size of all the messages that it has sent to nodes, across restarts.
    pub bytes_sent: u64,
}

/// Where a temporary fault is held, so that it can be found when it expires.
#[derive(Clone, Copy, Debug)]
pub(crate) enum FaultTarget {
    Actor(ActorIndex),
    Partition,
    Links,
}
