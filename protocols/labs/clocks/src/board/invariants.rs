//! The invariants of each clock, and the coverage goals that a sweep must reach.

use super::Fact;
use super::fact::ClockCorrection;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// A post is ordered after every post that its client or server had already seen, except posts that the server
    /// forgot in a crash.
    #[always]
    CausalOrder,
    /// If a happens before b, then a has the smaller Lamport timestamp (Lamport 1978).
    #[always]
    LamportClockCondition,
    /// A post's vector timestamp counts exactly the posts that happen before it, plus the post itself (Mattern 1989).
    #[always]
    VectorClockCondition,
    /// If a happens before b, then a has the smaller hybrid timestamp (Kulkarni et al. 2014, theorem 1).
    #[always]
    HybridClockCondition,
    /// A hybrid logical clock is never more than max_offset ahead of the highest reading of its node's wall clock
    /// (Kulkarni et al. 2014, corollary 1 and section 4.1).
    #[always]
    BoundedOffset,
    /// The wall-clock timestamps of a server's posts never decrease.
    #[always]
    MonotonicTimestamps,
    /// A post's TrueTime interval contains the time server's time at the moment when the post is timestamped (Corbett
    /// et al. 2012, section 3).
    #[always]
    IntervalAccuracy,
    /// If one post is published before another is timestamped, the first has the smaller commit timestamp (Corbett et
    /// al. 2012, section 4.1.2).
    #[always]
    ExternalConsistency,
    /// A server pins a post only while it holds the most recently granted lease.
    #[always]
    LeaseExclusivity,
    /// A post gets an earlier wall-clock timestamp than a post that happened before it.
    #[sometimes]
    CausalityInverted,
    /// Two concurrent posts get different Lamport timestamps, so a smaller timestamp does not imply happens-before.
    #[sometimes]
    LamportClocksOrderConcurrentPosts,
    /// Vector clocks show that two posts are concurrent.
    #[sometimes]
    TwoPostsConcurrent,
    /// A hybrid clock increments its logical counter because the wall clock has not passed the latest timestamp seen.
    #[sometimes]
    HybridClockUsesCounter,
    /// A post is published before another is timestamped, yet has the larger hybrid timestamp.
    #[sometimes]
    HybridClocksMissRealTimeOrder,
    /// Two concurrent posts have disjoint TrueTime intervals, which show which post came first.
    #[sometimes]
    TruetimeOrdersConcurrentPosts,
    /// The TrueTime intervals of two concurrent posts overlap, so their order is unknown.
    #[sometimes]
    IntervalsOverlap,
    /// A server rejects another server's post because its timestamp is too far ahead of the local clock.
    #[sometimes(when = Fact::Refused { .. })]
    RemoteTimestampRejected,
    /// A server rejects a client's post because the client has seen a timestamp too far ahead of the server's clock.
    #[sometimes(when = Fact::Declined { .. })]
    ClientPostRejected,
    /// A client's request carries the timestamps of a post that the server has not yet received.
    #[sometimes]
    ClientCarriesNewTimestamps,
    /// A server corrects a small clock error gradually.
    #[sometimes(when = Fact::Adjusted { how: ClockCorrection::Slewed, .. })]
    ClockSlewed,
    /// A server corrects a large clock error by jumping its clock forward.
    #[sometimes(when = Fact::Adjusted { how: ClockCorrection::Stepped, .. })]
    ClockStepped,
    /// A server holds a clock that is far ahead until real time catches up.
    #[sometimes(when = Fact::Adjusted { how: ClockCorrection::FrozenUntilCaughtUp, .. })]
    ClockHeld,
    /// The lease is granted to a different server.
    #[sometimes]
    LeaseChangesHands,
    /// A lease expires because its holder could not renew it in time.
    #[sometimes(when = Fact::Lapsed { .. })]
    LeaseExpires,
    /// A server restarts with a post that is durable but not yet published.
    #[sometimes]
    UnpublishedPostSurvivesCrash,
    /// A crash loses a post that was not yet durable or published.
    #[sometimes]
    UnsyncedPostLost,
    /// A server recognises a retried request as a duplicate.
    #[sometimes(when = Fact::Duplicate { .. })]
    DuplicateRequestDetected,
    /// A client gives up on a request without knowing its outcome.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
}
