//! The invariants: what clients may expect of each workload, and what a sweep must have reached.

#[derive(Clone, Copy, Debug, sim::Invariants)]
pub enum Invariant {
    /// A program that makes a mistake stops its node.
    #[always("no mistake")]
    NoMistake,
    /// What comes back fits what was asked: its type, its fields, the same words of an echo.
    #[always("answers fit")]
    AnswersFit,
    /// No two clients, and no client twice, get the same id.
    #[always("no id twice", only_claimed)]
    NoIdTwice,
    /// A read or a poll returns only what a client has added, and a listed offset is one that a client has committed.
    #[always("nothing made up", only_claimed)]
    NothingMadeUp,
    /// What was acknowledged is in every read that is asked a while after, once everything is mended: see `settle`.
    #[always("nothing lost", once_mended, only_claimed)]
    NothingLost,
    /// A read is what was added, give or take what nobody knows the outcome of, once everything is mended.
    #[always("the sum is right", once_mended, only_claimed)]
    SumIsRight,
    /// Nobody gets the lock before whoever had it asks to give it back.
    #[always("one holder", only_claimed)]
    OneHolder,
    /// Whoever asks who leads is told the same for the same term.
    #[always("one leader a term", only_claimed)]
    OneLeader,
    /// An offset of a log has one message, whoever is told of it.
    #[always("one message a place", only_claimed)]
    OnePlace,
    /// Who polls a log gets its messages in their order, and misses none that was acknowledged before it asked.
    #[always("nothing skipped", only_claimed)]
    NothingSkipped,
    /// Whoever refuses everything breaks no other promise: once everything is mended, each kind of request is answered again.
    #[always("requests are served", once_mended, only_claimed)]
    Served,
    /// It starts with what its disk kept, and nothing else.
    #[sometimes("a node starts again")]
    StartsAgain,
    /// It does not know what became of its request.
    #[sometimes("a client gives up")]
    GivesUp,
}
