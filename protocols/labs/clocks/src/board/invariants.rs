//! The invariants of each clock, and the coverage goals that a sweep must reach.

use super::Fact;
use super::fact::ClockCorrection;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// A post is ordered after every post that its client or server had already seen, except posts that the server
    /// forgot in a crash.
    #[always("causal-order")]
    CausalOrderRespected,
    /// If a happens before b, then a has the smaller Lamport timestamp (Lamport 1978).
    #[always("Lamport's clock condition")]
    LamportClockRespectsCausality,
    /// A post's vector timestamp counts exactly the posts that happen before it, plus the post itself (Mattern 1989).
    #[always("vectors tell before from neither")]
    VectorClockMatchesCausalPast,
    /// If a happens before b, then a has the smaller hybrid timestamp (Kulkarni et al. 2014, theorem 1).
    #[always("hybrid clock condition")]
    HybridClockRespectsCausality,
    /// A hybrid logical clock is never more than max_offset ahead of the highest reading of its node's wall clock
    /// (Kulkarni et al. 2014, corollary 1 and section 4.1).
    #[always("bounded-ahead")]
    HybridClockLeadIsBounded,
    /// The wall-clock timestamps of a server's posts never decrease.
    #[always("never-back")]
    WallClockMonotonic,
    /// A post's TrueTime interval contains the time server's time at the moment when the post is timestamped (Corbett
    /// et al. 2012, section 3).
    #[always("the interval holds the time")]
    TrueTimeBoundsRealTime,
    /// If one post is published before another is timestamped, the first has the smaller commit timestamp (Corbett et
    /// al. 2012, section 4.1.2).
    #[always("external-order")]
    ExternalConsistency,
    /// A server pins a post only while it holds the most recently granted lease.
    #[always("one-holder")]
    AtMostOneLeaseholder,
    /// A post gets an earlier wall-clock timestamp than a post that happened before it.
    #[sometimes("wall clocks invert cause and effect")]
    SometimesWallClockInversion,
    /// Two concurrent posts get different Lamport timestamps, so a smaller timestamp does not imply happens-before.
    #[sometimes("Lamport orders what neither knew of")]
    SometimesLamportOrdersConcurrentPosts,
    /// Vector clocks show that two posts are concurrent.
    #[sometimes("neither was before the other")]
    SometimesConcurrentPosts,
    /// A hybrid clock increments its logical counter because the wall clock has not passed the latest timestamp seen.
    #[sometimes("a hybrid clock counts")]
    SometimesHybridCounterIncrements,
    /// A post is published before another is timestamped, yet has the larger hybrid timestamp.
    #[sometimes("a hybrid clock misses what nobody told it")]
    SometimesHybridRealTimeInversion,
    /// Two concurrent posts have disjoint TrueTime intervals, which show which post came first.
    #[sometimes("intervals order what no message did")]
    SometimesDisjointTrueTimeIntervals,
    /// The TrueTime intervals of two concurrent posts overlap, so their order is unknown.
    #[sometimes("two intervals overlap")]
    SometimesTrueTimeOverlap,
    /// A server rejects another server's post because its timestamp is too far ahead of the local clock.
    #[sometimes("a stamp is not followed", when = Fact::Refused { .. })]
    SometimesFutureTimestampRejected,
    /// A server rejects a client's post because the client has seen a timestamp too far ahead of the server's clock.
    #[sometimes("a client's post is not taken", when = Fact::Declined { .. })]
    SometimesClientPostRejected,
    /// A client's request carries the timestamps of a post that the server has not yet received.
    #[sometimes("a client tells a node what it did not know of")]
    SometimesRelayedTimestamp,
    /// A server corrects a small clock error gradually.
    #[sometimes("a clock is slewed", when = Fact::Adjusted { how: ClockCorrection::Slewed, .. })]
    SometimesClockSlew,
    /// A server corrects a large clock error by jumping its clock forward.
    #[sometimes("a clock is stepped", when = Fact::Adjusted { how: ClockCorrection::Stepped, .. })]
    SometimesClockStep,
    /// A server holds a clock that is far ahead until real time catches up.
    #[sometimes("a clock stands still", when = Fact::Adjusted { how: ClockCorrection::FrozenUntilCaughtUp, .. })]
    SometimesFrozenClock,
    /// The lease is granted to a different server.
    #[sometimes("the lease changes hands")]
    SometimesLeaseholderChange,
    /// A lease expires because its holder could not renew it in time.
    #[sometimes("a lease runs out", when = Fact::Lapsed { .. })]
    SometimesLeaseExpiry,
    /// A server restarts with a post that is durable but not yet published.
    #[sometimes("a post survives a crash before it is told")]
    SometimesPostRecovery,
    /// A crash loses a post that was not yet durable or published.
    #[sometimes("a post is lost before it is durable")]
    SometimesUnsyncedPostLoss,
    /// A server recognises a retried request as a duplicate.
    #[sometimes("a request is known by its number", when = Fact::Recognised { .. })]
    SometimesDuplicateRequest,
    /// A client gives up on a request without knowing its outcome.
    #[sometimes("a client gives up", when = Fact::GaveUp { .. })]
    SometimesClientGivesUp,
}
