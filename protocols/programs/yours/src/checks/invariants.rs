//! The guarantees of each workload, and the situations that a sweep should reach.

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// The program never throws an uncaught error or exceeds a resource limit, either of which stops its node.
    #[always]
    NoProgramErrors,
    /// Every response matches its request and has the type and fields that the workload requires.
    #[always]
    ValidResponses,
    /// No ID is ever issued twice, whether to the same client or to different clients.
    #[always(only_claimed)]
    UniqueIds,
    /// Reads and polls return only values that clients have added, a counter is always the sum of some of the additions, and
    /// every listed offset was committed by a client.
    #[always(only_claimed)]
    NoFabricatedValues,
    /// Once all faults have healed and `convergence_time` has passed, every read includes every acknowledged value.
    #[always(after_healing, only_claimed)]
    NoLostValues,
    /// Once all faults have healed and `convergence_time` has passed, a read returns the sum of all acknowledged additions.
    /// Recent additions and those with an unknown outcome may or may not be counted.
    #[always(after_healing, only_claimed)]
    CounterAccuracy,
    /// No client is granted the lock until the previous holder has asked to release it.
    #[always(only_claimed)]
    MutualExclusion,
    /// All responses for the same term name the same leader. With `election_safety`, only one node takes that role in a term.
    #[always(only_claimed)]
    ElectionSafety,
    /// Every client sees the same message at a given offset of a log. In a run without faults, no message is at two offsets.
    #[always(only_claimed)]
    ConsistentOffsets,
    /// A poll returns a log's messages in offset order and skips none that was acknowledged before the poll was sent.
    #[always(only_claimed)]
    NoSkippedMessages,
    /// Once all faults have healed, requests of every type succeed again.
    #[always(after_healing, only_claimed)]
    Availability,
    /// A node restarts with only the data on its disk.
    #[sometimes]
    NodeRestarts,
    /// A client times out and does not know whether its request took effect.
    #[sometimes]
    ClientTimesOut,
    /// While a majority of the nodes is up and connected, and the others are down or cut off from it, its clients' requests
    /// succeed. In an election, its nodes agree on a leader among themselves.
    #[always(only_claimed)]
    MajorityProgress,
    /// While one node is down or cut off, every acknowledged write can be read from the others.
    #[always(only_claimed)]
    SurvivesNodeLoss,
    /// The invariants that your program defines hold after every event.
    #[always(only_claimed)]
    OwnInvariants,
}
