//! The kernel's state for actors, disks and faults, as plain data.

use super::ActorIndex;
use super::pending_timers::PendingTimers;
use crate::clock::{Clock, InherentClockError};
use crate::ids::{ActorId, EventId, SyncId};
use crate::time::Time;
use crate::timeline_data::Role;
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

/// The kernel's state for one node's disk: its syncs in progress, the messages that wait for them, and its faults.
#[derive(Clone, Debug, Default)]
pub(crate) struct DiskState {
    pub pending_syncs: VecDeque<PendingSync>,
    pub next_sync_id: u64,
    /// The number of completed syncs. All syncs with a lower ID are complete.
    pub completed_sync_count: u64,
    pub last_sync_completes_at: Time,
    pub slowdown_factor: u32,
    pub is_failing: bool,
    pub is_full: bool,
    /// Whether the next recovery reports a torn write.
    pub has_torn_write: bool,
    pub is_corrupt: bool,
    pub was_wiped: bool,
    /// The generation number that identifies the latest disk fault. A scheduled fault end with a different generation is stale
    /// and is ignored.
    pub active_fault_generation: u32,
    /// The handles of the messages that wait for a sync, each with that sync's ID.
    pub messages_awaiting_sync: VecDeque<(SyncId, u32)>,
    /// Whether a write or sync has failed and the node has not been notified yet.
    pub has_unreported_failure: bool,
}

/// An actor's active Byzantine behaviour.
#[derive(Clone, Debug)]
pub(crate) struct ByzantineFault {
    pub behaviour: Arc<str>,
    /// The actors towards which the faulty actor misbehaves. Empty means all actors.
    pub targets: SmallVec<[ActorIndex; 4]>,
}

/// The kernel's state for one actor.
#[derive(Clone, Debug)]
pub(crate) struct ActorState {
    pub id: ActorId,
    pub status: ActorStatus,
    /// The generation numbers that identify the actor's latest pause, slowdown, clock drift and Byzantine fault, in that order. A
    /// scheduled fault end with a different generation is stale and is ignored.
    pub latest_generation_by_fault_kind: [u32; 4],
    pub slowdown_factor: u32,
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
    pub byzantine_fault: Option<ByzantineFault>,
    pub abort_reason: Option<AbortReason>,
    pub role: Option<Role>,
    /// The Jepsen-style process ID under which a client's operations appear in the history. The client gets a new one after an
    /// operation whose outcome is unknown.
    pub history_process_id: u64,
}

/// A temporary fault whose end is scheduled. The `u32` in each variant is the fault's generation number, which shows whether the
/// fault has since been replaced or removed.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ExpiringFault {
    Partition(u32),
    Pause(ActorIndex, u32),
    Slowdown(ActorIndex, u32),
    ClockDrift(ActorIndex, u32),
    Byzantine(ActorIndex, u32),
    Disk(ActorIndex, u32),
    LinkQualityOverride(u32),
}
