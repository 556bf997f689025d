//! The lab's invariants and coverage goals.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Devices that have received the same changes show the same document (Shapiro et al. 2011).
    #[always]
    Convergent,
    /// A device applies a change only after applying every change that its author had seen.
    #[always]
    Causal,
    /// A device shows every item, tag, value and increment that it has received or acknowledged, unless it was removed
    /// or overwritten (of two concurrent values for a key, only one is kept).
    #[always]
    NoLostEdits,
    /// If a user overwrites a value after seeing it, no device that has received the new value shows the old one.
    #[always]
    CausalOverwrites,
    /// Two items that one user inserted next to each other are never separated by a concurrent insertion.
    #[always]
    NonInterleaving,
    /// A device that has received a deletion does not show the deleted item or the removed tag.
    #[always]
    NoResurrection,
    /// Within a bounded time after all faults heal, every device has received every change (Shapiro et al. 2011,
    /// section 2.2).
    #[always(after_healing, only_claimed)]
    EventualDelivery,
    /// Two devices each change the document without having seen the other's change.
    #[sometimes]
    TwoDevicesEditConcurrently,
    /// A device buffers a change until the changes that it depends on arrive.
    #[sometimes(when = Fact::Buffered { .. })]
    ChangeWaitsForDependencies,
    /// A tag survives its removal because another device added it concurrently (add-wins).
    #[sometimes]
    TagSurvivesConcurrentRemoval,
    /// A device discards a tombstone after every device has confirmed the deletion.
    #[sometimes(when = Fact::Collected { .. })]
    TombstoneGarbageCollected,
    /// A device recognises a retried request and does not execute it again.
    #[sometimes(when = Fact::DuplicateDetected { .. })]
    DuplicateRequestDetected,
    /// A client gives up on a request without learning its outcome.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
}
