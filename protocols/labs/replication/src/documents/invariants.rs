//! The lab's invariants and coverage goals.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Devices that have received the same changes show the same document (Shapiro et al. 2011).
    #[always("convergent")]
    StrongConvergence,
    /// A device applies a change only after applying every change that its author had seen.
    #[always("causal")]
    CausalDelivery,
    /// A device shows every item, tag, value and increment that it has received or acknowledged, unless it was removed
    /// or overwritten (of two concurrent values for a key, only one is kept).
    #[always("nothing is lost")]
    NoLostEdits,
    /// If a user overwrites a value after seeing it, no device that has received the new value shows the old one.
    #[always("later beats earlier")]
    LaterWriteWins,
    /// Two items that one user inserted next to each other are never separated by a concurrent insertion.
    #[always("words stay whole")]
    NoInterleaving,
    /// A device that has received a deletion does not show the deleted item or the removed tag.
    #[always("deleted stays deleted")]
    DeletedStaysDeleted,
    /// Within a bounded time after all faults heal, every device has received every change (Shapiro et al. 2011,
    /// section 2.2).
    #[always("every change arrives", after_healing, only_claimed)]
    EventualDelivery,
    /// Two devices each change the document without having seen the other's change.
    #[sometimes("two change it at once")]
    SometimesConcurrentEdits,
    /// A device buffers a change until the changes that it depends on arrive.
    #[sometimes("a change waits", when = Fact::Waits { .. })]
    SometimesBufferedChange,
    /// A tag survives its removal because another device added it concurrently (add-wins).
    #[sometimes("a tag outlives its removal")]
    SometimesConcurrentAddWins,
    /// A device discards a tombstone after every device has confirmed the deletion.
    #[sometimes("a deleted item is forgotten", when = Fact::Forgets { .. })]
    SometimesTombstoneCollection,
    /// A device recognises a retried request and does not execute it again.
    #[sometimes("a repeated request is recognised", when = Fact::Recognised { .. })]
    SometimesDuplicateRequest,
    /// A client gives up on a request without learning its outcome.
    #[sometimes("somebody gives up", when = Fact::GaveUp { .. })]
    SometimesClientGivesUp,
}
