//! The invariants, and what a sweep must have reached.

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Devices that have the same changes show the same document (Shapiro et al. 2011, “strong eventual consistency”).
    #[always("convergent")]
    Convergent,
    /// A device carries out a change only after all that its author had seen.
    #[always("causal")]
    Causal,
    /// A device shows every item, tag, value and increment that it has received or acknowledged, unless somebody has removed or
    /// replaced it. Of two concurrent values for one key, only one is kept.
    #[always("nothing is lost")]
    NothingLost,
    /// If a value is set after its author saw another one, no device that has received it shows the earlier value.
    #[always("later beats earlier")]
    LaterWins,
    /// Between two items that one person typed next to each other stands only what came from somebody who had seen one of them.
    #[always("words stay whole")]
    Whole,
    /// A device that has received a deletion does not show the deleted item or the removed tag.
    #[always("deleted stays deleted")]
    Deleted,
    /// Some time after everything was mended each device has every change (the report's “eventual delivery”, section 2.2).
    #[always("every change arrives", once_mended, only_claimed)]
    Arrives,
    /// Neither had seen the other's change.
    #[sometimes("two change it at once")]
    AtOnce,
    /// It rests on a change that is not here yet.
    #[sometimes("a change waits")]
    Waits,
    /// Somebody else had tagged it meanwhile.
    #[sometimes("a tag outlives its removal")]
    Outlives,
    /// All devices know that it is deleted, and have said so.
    #[sometimes("a deleted item is forgotten")]
    Forgotten,
    /// Its person had heard nothing.
    #[sometimes("a repeated request is recognised")]
    Recognised,
    /// It does not know what became of its request.
    #[sometimes("somebody gives up")]
    GaveUp,
}
