//! The names of models and guarantees, as used on the command line and in files.

use thiserror::Error;

/// The error returned when a string is not the name of any known model, guarantee or similar item.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("unknown {name_kind} “{name}”; choose from {valid_names}")]
pub struct UnknownNameError {
    /// The kind of name, such as "model" or "guarantee".
    name_kind: &'static str,
    /// The name that was given.
    name: String,
    /// The valid names, separated by commas.
    valid_names: String,
}

impl UnknownNameError {
    pub(crate) fn new(name_kind: &'static str, name: &str, valid_names: String) -> Self {
        Self { name_kind, name: name.chars().take(40).collect(), valid_names }
    }
}

/// Defines an enum whose variants convert to and from string names.
macro_rules! names {
    ($(#[$about:meta])* $type:ident, $what:literal, $($(#[$doc:meta])* $variant:ident = $name:literal,)+) => {
        $(#[$about])*
        #[derive(
            Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize,
        )]
        pub enum $type {
            $($(#[$doc])* #[serde(rename = $name)] $variant,)+
        }

        impl $type {
            /// All variants, in declaration order.
            pub const ALL: &[$type] = &[$($type::$variant),+];

            /// The name used on the command line and in files.
            pub fn name(self) -> &'static str {
                match self {
                    $($type::$variant => $name,)+
                }
            }

            /// All names, separated by commas, for error messages.
            pub fn known() -> String {
                let names: Vec<&str> = Self::ALL.iter().map(|one| one.name()).collect();
                names.join(", ")
            }
        }

        impl std::fmt::Display for $type {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(self.name())
            }
        }

        impl std::str::FromStr for $type {
            type Err = $crate::names::UnknownNameError;

            fn from_str(name: &str) -> Result<Self, $crate::names::UnknownNameError> {
                let found = Self::ALL.iter().find(|one| one.name() == name);
                found.copied().ok_or_else(|| $crate::names::UnknownNameError::new($what, name, Self::known()))
            }
        }
    };
}

pub(crate) use names;

names! {
    /// The type of object under test.
    DataModelName, "model",
    /// A register with reads and writes.
    Register = "register",
    /// A register with compare-and-set.
    CasRegister = "cas-register",
    /// A key-value store with get, put, append and compare-and-set.
    Kv = "kv",
    /// A multi-value register per key, which keeps concurrent writes as siblings.
    MvRegister = "mv-register",
    /// A counter with additions and reads.
    Counter = "counter",
    /// A set with additions and whole-set reads.
    Set = "set",
    /// A FIFO queue.
    Queue = "queue",
    /// A queue that may return its elements in any order.
    UnorderedQueue = "unordered-queue",
    /// An append-only log with offsets.
    Log = "log",
    /// Kafka-style logs, with producers that send and consumers that poll.
    Kafka = "kafka",
    /// A lock that any process may release.
    Mutex = "mutex",
    /// A lock that only its holder may release, with fencing tokens.
    Lock = "lock",
    /// Accounts with transfers between them.
    Bank = "bank",
    /// A generator of unique IDs.
    UniqueIds = "unique-ids",
    /// Registers with atomic multi-key operations.
    MultiRegister = "multi-register",
    /// Transactions that append to lists and read them.
    ListAppend = "list-append",
    /// Transactions that write and read registers.
    RwRegister = "rw-register",
}

impl DataModelName {
    /// Whether the model stores a single value per key: a register, a compare-and-set register or a key-value store.
    pub fn is_register_like(self) -> bool {
        matches!(self, DataModelName::Register | DataModelName::CasRegister | DataModelName::Kv)
    }

    /// Whether histories of this model consist of transactions, as for list-append and rw-register.
    pub fn is_transactional(self) -> bool {
        matches!(self, DataModelName::ListAppend | DataModelName::RwRegister)
    }
}

names! {
    /// A consistency model or other property that a history may satisfy.
    Guarantee, "guarantee",
    /// Each operation takes effect atomically between its invocation and its completion.
    Linearizable = "linearizable",
    /// Some total order of all operations is legal and respects each process's program order.
    Sequential = "sequential",
    /// Each process sees writes in a single order that respects happens-before (causal memory).
    Causal = "causal",
    /// Each read is explained by some order of its causal past, which may differ from read to read.
    WeakCausal = "weak-causal",
    /// All processes see writes in one total order that respects happens-before.
    CausalConvergence = "causal-convergence",
    /// Each process's writes are seen in the order in which it issued them.
    Pram = "pram",
    /// A process's reads reflect its own earlier writes.
    ReadYourWrites = "read-your-writes",
    /// A process never reads an older state than it has already read.
    MonotonicReads = "monotonic-reads",
    /// A process's writes take effect in the order in which it issued them.
    MonotonicWrites = "monotonic-writes",
    /// A write is ordered after the writes that its process had read.
    WritesFollowReads = "writes-follow-reads",
    /// Once writes stop, all reads eventually agree.
    Convergent = "convergent",
    /// Reads lag behind writes by no more than a given bound.
    BoundedStaleness = "bounded-staleness",
    /// A read returns the last preceding write or a concurrent one.
    RegularRegister = "regular",
    /// No acknowledged write is lost.
    NoLostWrite = "no-lost-write",
    /// Operations receive responses.
    Progress = "progress",
    /// No dirty writes.
    ReadUncommitted = "read-uncommitted",
    /// Only committed data is read.
    ReadCommitted = "read-committed",
    /// Either all or none of a transaction's writes are visible.
    ReadAtomic = "read-atomic",
    /// Each transaction reads from one snapshot, and concurrent transactions cannot both write the same key.
    SnapshotIsolation = "snapshot-isolation",
    /// The items that a transaction has read do not change until it ends.
    RepeatableRead = "repeatable-read",
    /// The result equals that of some serial order of the transactions.
    Serializable = "serializable",
    /// Either all or none of a transaction takes effect.
    AtomicTransactions = "atomic",
    /// Snapshot isolation that respects session order.
    StrongSessionSnapshotIsolation = "strong-session-snapshot-isolation",
    /// Serializability that respects session order.
    StrongSessionSerializable = "strong-session-serializable",
    /// Serializability that respects real-time order.
    StrictSerializable = "strict-serializable",
    /// Banks: the total balance never changes.
    BalanceConservation = "conservation",
    /// Sets: an element that was acknowledged or observed appears in all later reads.
    NoLostOrStaleElement = "no-lost-or-stale",
    /// Counters: each read lies between the sum of the definite additions and the sum of the possible ones.
    CounterWithinBounds = "interval-counter",
    /// Kafka: every acknowledged message is eventually polled.
    NoUnpolledMessage = "no-unseen",
    /// Kafka: no message appears at two offsets.
    NoDuplicateMessage = "no-duplicate",
    /// Kafka: no offset holds two different messages.
    NoInconsistentOffsets = "no-inconsistent-offsets",
    /// Kafka: no poll returns a message whose send failed (aborted read).
    NoG1a = "no-G1a",
    /// Kafka: there is no cyclic information flow between transactions.
    NoG1c = "no-G1c",
    /// Kafka: no transaction polls its own uncommitted messages.
    NoPrecommittedRead = "no-precommitted-read",
    /// Kafka: a consumer's successive polls skip no message.
    NoPollSkip = "no-poll-skip",
    /// Kafka: a consumer's successive polls never move backwards.
    NoNonmonotonicPoll = "no-nonmonotonic-poll",
    /// Kafka: the polls within one operation skip no message.
    NoInternalPollSkip = "no-int-poll-skip",
    /// Kafka: the polls within one operation never move backwards.
    NoInternalNonmonotonicPoll = "no-int-nonmonotonic-poll",
    /// Kafka: a producer's successive sends get increasing offsets.
    NoNonmonotonicSend = "no-nonmonotonic-send",
    /// Kafka: the sends within one operation get increasing offsets.
    NoInternalNonmonotonicSend = "no-int-nonmonotonic-send",
    /// Banks: no read shows an overdrawn account.
    NoNegativeBalance = "no-negative-balance",
}

impl Guarantee {
    /// Whether the guarantee depends on session (program) order.
    pub fn depends_on_session_order(self) -> bool {
        use Guarantee::*;
        matches!(
            self,
            Sequential
                | Causal
                | WeakCausal
                | CausalConvergence
                | Pram
                | ReadYourWrites
                | MonotonicReads
                | MonotonicWrites
                | WritesFollowReads
                | StrongSessionSerializable
                | StrongSessionSnapshotIsolation
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_round_trip() {
        for model in DataModelName::ALL {
            assert_eq!(model.name().parse(), Ok(*model));
        }
        for guarantee in Guarantee::ALL {
            assert_eq!(guarantee.name().parse(), Ok(*guarantee));
        }
        let wrong = "set-full".parse::<DataModelName>().unwrap_err().to_string();
        assert!(wrong.starts_with("unknown model “set-full”; choose from register, cas-register,"));
    }
}
