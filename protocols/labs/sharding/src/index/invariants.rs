//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// The operator console never has more than one index server restarting at a time.
    #[always]
    RollingRestart,
    /// A storage server never serves a client after its lease has expired by its own clock.
    #[always]
    ValidLease,
    /// An index server restarts at the operator console's command and reloads its index.
    #[sometimes]
    PlannedRestart,
    /// The operator console delays a restart because another index server is not known to be serving.
    #[sometimes(when = Fact::Waits { .. })]
    RestartDelayed,
    /// The operator console restarts and finds its last restart command on its disk.
    #[sometimes(when = Fact::ConsoleStarted { unsure: true })]
    ConsoleRecovery,
    /// A storage server has no valid lease and stops serving clients.
    #[sometimes]
    OutOfService,
    /// A storage server that was out of service renews its lease and serves clients again.
    #[sometimes]
    BackInService,
    /// Every storage server is out of service or down at the same time.
    #[sometimes]
    TotalOutage,
    /// An index server's response arrives after the storage server has stopped waiting for it.
    #[sometimes(when = Fact::Late { .. })]
    LateResponse,
    /// An index server drops a lookup because its queue is full.
    #[sometimes(when = Fact::Full { .. })]
    QueueFull,
    /// A client gives up because no storage server served its request in time.
    #[sometimes(when = Fact::Failed)]
    RequestFailed,
}
