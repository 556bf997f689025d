//! The invariants, and what a sweep must have reached. That each payment stands in the books once, and none is missing of which a
//! client was told, is judged from what clients read there.

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// No job is paid for twice, whoever had to try again.
    #[always("paid once")]
    PaidOnce,
    /// Each job is done or set aside, at the latest a while after all is mended.
    #[always("every job ends", once_mended, only_claimed)]
    Ends,
    /// A job that kills its workers is set aside, and holds up no other for long.
    #[always("others go on", only_claimed)]
    OthersGoOn,
    /// A job's code, run again, asks for the steps that are on record.
    #[always("replay agrees")]
    Replay,
    /// Nobody gets a mail twice while nothing is broken.
    #[always("no repeat without a fault", only_claimed)]
    NoRepeat,
    /// Every job that is done or paid for sends each of its mails at least once. A paid job that is set aside or gets stuck before
    /// that breaks this guarantee.
    #[always("mailed at least once")]
    Mailed,
    /// Its money was taken, and the worker could not say so. Another tries again, and the tool knows the key.
    #[sometimes("a payment is tried again")]
    Known,
    /// The service has heard nothing of the first one, who has not died.
    #[sometimes("two workers do the same step")]
    Two,
    /// Whoever answers second is not heard.
    #[sometimes("an answer comes too late")]
    Late,
    /// Mail has no keys.
    #[sometimes("a mail is sent twice")]
    Twice,
    /// The service was down when a job should have gone on.
    #[sometimes("a timer is overdue")]
    Overdue,
    /// An order without an address comes in.
    #[sometimes("a job kills a worker")]
    Dies,
    /// It was given out too often.
    #[sometimes("a job is set aside")]
    Aside,
    /// It does not know what became of its order.
    #[sometimes("a client gives up")]
    GaveUp,
}
