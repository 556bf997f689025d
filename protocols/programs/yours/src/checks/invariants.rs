//! The guarantees of each workload, and the situations that a sweep should reach.

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// The program never throws an uncaught error or exceeds a resource limit, either of which stops its node.
    #[always("no mistake")]
    NoProgramError,
    /// Every response matches its request and has the type and fields that the workload requires.
    #[always("answers fit")]
    ValidResponses,
    /// No ID is ever issued twice, whether to the same client or to different clients.
    #[always("no id twice", only_claimed)]
    UniqueIds,
    /// Reads and polls return only values that clients have added, a counter is always the sum of some of the additions, and
    /// every listed offset was committed by a client.
    #[always("nothing made up", only_claimed)]
    NoFabricatedValues,
    /// Once all faults have healed and `convergence_time` has passed, every read includes every acknowledged value.
    #[always("nothing lost", after_healing, only_claimed)]
    NoLostWrites,
    /// Once all faults have healed and `convergence_time` has passed, a read returns the sum of all acknowledged additions.
    /// Recent additions and those with an unknown outcome may or may not be counted.
    #[always("the sum is right", after_healing, only_claimed)]
    CounterMatchesAdditions,
    /// No client is granted the lock until the previous holder has asked to release it.
    #[always("one holder", only_claimed)]
    MutualExclusion,
    /// All responses for the same term name the same leader. With `election_safety`, only one node takes that role in a term.
    #[always("one leader a term", only_claimed)]
    OneLeaderPerTerm,
    /// Every client sees the same message at a given offset of a log. In a run without faults, no message is at two offsets.
    #[always("one message a place", only_claimed)]
    OneMessagePerOffset,
    /// A poll returns a log's messages in offset order and skips none that was acknowledged before the poll was sent.
    #[always("nothing skipped", only_claimed)]
    NoSkippedMessages,
    /// Once all faults have healed, requests of every type succeed again.
    #[always("requests are served", after_healing, only_claimed)]
    RequestsServedAfterHealing,
    /// A node restarts with only the data on its disk.
    #[sometimes("a node starts again")]
    SometimesNodeRestarts,
    /// A client times out and does not know whether its request took effect.
    #[sometimes("a client gives up")]
    SometimesClientTimesOut,
    /// While a majority of the nodes is up and connected, and the others are down or cut off from it, its clients' requests
    /// succeed. In an election, its nodes agree on a leader among themselves.
    #[always("majority-progress", only_claimed)]
    MajorityProgress,
    /// While one node is down or cut off, every acknowledged write can be read from the others.
    #[always("survives-node-loss", only_claimed)]
    SurvivesNodeLoss,
    /// The invariants that your program defines hold after every event.
    #[always("own-invariants", only_claimed)]
    OwnInvariants,
}
