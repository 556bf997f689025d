//! The invariants (section 4.5), and what a sweep must have reached.

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Section 4.5.1: no two replicas execute different requests under one number.
    #[always("agreement")]
    Agreement,
    /// Section 4.2: pre-prepare and prepare agree on one order within a view, for two quorums share one who tells the truth.
    #[always("no two requests prepare under one number of one view")]
    Prepared,
    /// Section 4.4: the order that a replica enters a view with has every request that was executed after the last stable
    /// checkpoint.
    #[always("a new view keeps what was executed")]
    Kept,
    /// Section 4.3: whoever vouches for a state after a number, or takes one over, has the same.
    #[always("states after the same number are the same")]
    States,
    /// Section 4.1: f+1 equal replies hold one of a replica that tells the truth. A direct read returns a value that
    /// some replica has stored.
    #[always("what a client believes was executed")]
    TrueAnswers,
    /// Section 2: whatever a replica goes by as another's word is signed by that one's hand.
    #[always("nobody speaks for another")]
    Own,
    /// Sections 4.2 to 4.4: 2f+1 words are those of 2f+1 replicas.
    #[always("one vote each")]
    OneVote,
    /// Another primary takes over.
    #[sometimes("a view is changed")]
    Changed,
    /// Requests that prepared in an earlier view keep their numbers.
    #[sometimes("a new view takes over an order")]
    TakenOver,
    /// A number was skipped, and a later one prepared (section 4.4).
    #[sometimes("a null request fills a gap")]
    Null,
    /// A replica asks for a view because f+1 others do (section 4.5.2).
    #[sometimes("a view is joined")]
    Joined,
    /// The next primary does not begin its view either (section 4.5.2).
    #[sometimes("a view is waited for in vain")]
    Expired,
    /// 2f+1 vouch for a state, and what lies before it is forgotten.
    #[sometimes("a checkpoint becomes stable")]
    Stable,
    /// A replica is so far behind that others have forgotten what it missed.
    #[sometimes("a state is taken over")]
    Installed,
    /// A backup holds two orders for one number, both signed by the primary.
    #[sometimes("a liar contradicts itself")]
    Equivocation,
    /// Somebody spoke in another's name.
    #[sometimes("a forged signature is refused")]
    Forged,
    /// What is said to have prepared, or to be stable, is not proven.
    #[sometimes("a false certificate is refused")]
    FalseCertificate,
    /// A new primary leaves out what its own certificates hold.
    #[sometimes("a false new view is refused")]
    FalseView,
    /// A state has not the digest that 2f+1 vouch for.
    #[sometimes("a false state is refused")]
    FalseState,
    /// It believes what f+1 say.
    #[sometimes("a client hears replies that differ")]
    Differ,
    /// A request that was executed already comes again (section 4.1).
    #[sometimes("a retry is recognised")]
    Retry,
    /// It has its effect under the first alone.
    #[sometimes("a request has two numbers")]
    Twice,
    /// It executes again what was committed.
    #[sometimes("a replica recovers with less than it had executed")]
    Recovered,
    /// It does not know what became of its request.
    #[sometimes("a client gives up")]
    GaveUp,
}
