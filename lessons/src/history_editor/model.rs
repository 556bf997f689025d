//! The consistency models that the editor decides.

use std::str::FromStr;

use ::check::names::Guarantee;

use crate::format::suggestions::unknown_word_message;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Model {
    Linearizable,
    Sequential,
    Causal,
    ReadYourWrites,
    MonotonicReads,
    MonotonicWrites,
    WritesFollowReads,
}

impl Model {
    /// Each of the first three implies all that follow it.
    pub const ALL: [Model; 7] = [
        Model::Linearizable,
        Model::Sequential,
        Model::Causal,
        Model::ReadYourWrites,
        Model::MonotonicReads,
        Model::MonotonicWrites,
        Model::WritesFollowReads,
    ];

    pub(super) fn guarantee(self) -> Guarantee {
        match self {
            Model::Linearizable => Guarantee::Linearizable,
            Model::Sequential => Guarantee::Sequential,
            Model::Causal => Guarantee::Causal,
            Model::ReadYourWrites => Guarantee::ReadYourWrites,
            Model::MonotonicReads => Guarantee::MonotonicReads,
            Model::MonotonicWrites => Guarantee::MonotonicWrites,
            Model::WritesFollowReads => Guarantee::WritesFollowReads,
        }
    }

    /// Its name in lessons and links, which is also the one that `potholes check` uses.
    pub fn id(self) -> &'static str {
        self.guarantee().name()
    }

    pub fn is_session_guarantee(self) -> bool {
        !matches!(self, Model::Linearizable | Model::Sequential | Model::Causal)
    }

    /// A short label.
    pub fn title(self) -> &'static str {
        match self {
            Model::Linearizable => "Linearizable",
            Model::Sequential => "Sequential",
            Model::Causal => "Causal",
            Model::ReadYourWrites => "Read your writes",
            Model::MonotonicReads => "Monotonic reads",
            Model::MonotonicWrites => "Monotonic writes",
            Model::WritesFollowReads => "Writes follow reads",
        }
    }

    /// Its name within a sentence.
    pub fn noun(self) -> &'static str {
        match self {
            Model::Linearizable => "linearizability",
            Model::Sequential => "sequential consistency",
            Model::Causal => "causal consistency",
            Model::ReadYourWrites => "read-your-writes",
            Model::MonotonicReads => "monotonic reads",
            Model::MonotonicWrites => "monotonic writes",
            Model::WritesFollowReads => "writes-follow-reads",
        }
    }

    /// What it requires, as a clause.
    pub fn rule(self) -> &'static str {
        match self {
            Model::Linearizable => "each operation takes effect at one instant between its start and its end",
            Model::Sequential => "all operations fit into one order that keeps each client's own order",
            Model::Causal => {
                "each client sees the writes in an order that puts every cause before its effects"
            }
            Model::ReadYourWrites => "a client never reads a value older than its own latest write",
            Model::MonotonicReads => "a client never reads a value older than one that it has already read",
            Model::MonotonicWrites => "a client that sees a write also sees its writer's earlier writes",
            Model::WritesFollowReads => {
                "a client that sees a write also sees what its writer had read before"
            }
        }
    }
}

impl FromStr for Model {
    type Err = String;

    fn from_str(id: &str) -> Result<Self, String> {
        let model = Model::ALL.into_iter().find(|model| model.id() == id);
        model.ok_or_else(|| unknown_word_message("consistency model", id, &Model::ALL.map(Model::id)))
    }
}
