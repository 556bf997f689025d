//! The histories that the editor's page offers as starting points.

use lessons::history_editor::Model;

pub struct Example {
    pub title: &'static str,
    /// The model whose proof it opens with.
    pub model: Model,
    pub history: &'static str,
}

/// The page opens with the first. The others each violate their model.
pub const EXAMPLES: [Example; 8] = [
    Example {
        title: "Overlapping operations",
        model: Model::Linearizable,
        history: "c1: write x=soup 0-3, write x=stew 5-12; c2: read x=soup 4-8, read x=stew 12-15; c3: read x=stew 7-11",
    },
    Example {
        title: "A stale read",
        model: Model::Linearizable,
        history: "c1: write x=soup 0-3, write x=stew 4-8; c2: read x=soup 10-14",
    },
    Example {
        title: "Two stores combined",
        model: Model::Sequential,
        history: "c1: write x=1 1-5, read y=nothing 8-13; c2: write y=2 2-6, read x=nothing 9-14",
    },
    Example {
        title: "Readers that disagree",
        model: Model::Sequential,
        history: "c1: write x=soup 0-4; c2: write x=stew 1-5; c3: read x=soup 6-10, read x=stew 12-16; \
                  c4: read x=stew 6-10, read x=soup 12-16",
    },
    Example {
        title: "A client misses its own write",
        model: Model::ReadYourWrites,
        history: "c1: write x=soup 1-5, read x=nothing 9-13; c2: read x=soup 6-10",
    },
    Example {
        title: "Going back in time",
        model: Model::MonotonicReads,
        history: "c1: write x=soup 0-3, write x=stew 4-8; c2: read x=stew 7-11, read x=soup 12-16",
    },
    Example {
        title: "Writes seen out of order",
        model: Model::MonotonicWrites,
        history: "c1: write x=soup 0-3, write y=tea 4-7; c2: read y=tea 8-11, read x=nothing 12-16",
    },
    Example {
        title: "An answer without its question",
        model: Model::WritesFollowReads,
        history: "c1: write question=lunch 0-3; c2: read question=lunch 3-6, write answer=pizza 6-9; \
                  c3: read answer=pizza 9-12, read question=nothing 13-16",
    },
];
