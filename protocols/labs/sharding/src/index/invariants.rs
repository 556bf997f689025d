//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// The operator console never has more than one index server restarting at a time.
    #[always("one index server is away by order")]
    OneRestartAtATime,
    /// A storage server never serves a client after its lease has expired by its own clock.
    #[always("who serves knows what it belongs to")]
    ServesOnlyWithValidLease,
    /// An index server restarts at the operator console's command and reloads its index.
    #[sometimes("an index server restarts by order")]
    SometimesPlannedRestart,
    /// The operator console delays a restart because another index server is not known to be serving.
    #[sometimes("an order waits", when = Fact::Waits { .. })]
    SometimesDelayedRestart,
    /// The operator console restarts and finds its last restart command on its disk.
    #[sometimes("an order survives a crash", when = Fact::Watches { unsure: true })]
    SometimesConsoleRecoversRestartCommand,
    /// A storage server has no valid lease and stops serving clients.
    #[sometimes("a storage server is out of service")]
    SometimesStorageOutage,
    /// A storage server that was out of service renews its lease and serves clients again.
    #[sometimes("a storage server is back")]
    SometimesStorageRecovery,
    /// Every storage server is out of service or down at the same time.
    #[sometimes("nobody is in service")]
    SometimesTotalStorageOutage,
    /// An index server's response arrives after the storage server has stopped waiting for it.
    #[sometimes("an answer comes too late", when = Fact::Late { .. })]
    SometimesLateLookupResponse,
    /// An index server drops a lookup because its queue is full.
    #[sometimes("a line is full", when = Fact::Full { .. })]
    SometimesFullLookupQueue,
    /// A client gives up because no storage server served its request in time.
    #[sometimes("a client fails", when = Fact::ClientGaveUp)]
    SometimesClientGivesUp,
}
