//! The facts that this lab's actors report to monitors, plots, measures and lesson conditions.

use super::{ItemKey, ResponseStatus};
use sim::prelude::*;

/// A node's layer in the call chain, which runs from the front end through a service to the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Tier {
    /// The first tier, a single node that holds no data and forwards each request to a service.
    FrontEnd,
    /// The middle tier, whose nodes answer from their caches and read from the store on a miss.
    Service,
    /// The last tier, a single node that holds all the data permanently but is slow to read.
    Store,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} starts as {}", match part { Tier::FrontEnd => "the front end", Tier::Service => "a service", Tier::Store => "the store" })]
    #[values(display_role(*part).label)]
    #[role(display_role(*part))]
    Serves { part: Tier },
    /// A service's cache was emptied by a restart or a flush.
    #[says("{me}'s cache is empty")]
    #[matters]
    CacheEmpty,
    /// The backlog changed: `waiting` requests are queued, and `held` requests are waiting on a downstream call.
    #[says("{me} has {} in its queue{}", pluralize(u64::from(*waiting), "request"), match held {
        0 => String::new(),
        held => format!(" and {held} waiting on a downstream call"),
    })]
    #[values(waiting, held, waiting.saturating_add(*held))]
    Queue { waiting: u32, held: u32 },
    #[says("{me} {}", if *busy { "becomes busy" } else { "becomes idle" })]
    #[values(u32::from(*busy))]
    Works { busy: bool },
    #[says("{me} sheds a request from {whom}")]
    Shed { whom: ActorId },
    #[says("{me} drops a queued request that can no longer meet its deadline")]
    Expired,
    #[says("{me} serves a request from {whom} whose deadline has already passed")]
    ServedLate { whom: ActorId },
    #[says("{me} schedules a retry (attempt {attempt})")]
    Retries { attempt: u32 },
    #[says("{me} sends a hedged request to a second service")]
    Hedges,
    /// A call succeeded on attempt number `attempt`, which was not its first. `hedged` is true if other attempts were still in
    /// flight, as with a hedged request, and false for a plain retry.
    #[says("{me}'s {} (attempt {attempt}) {}", if *hedged { "hedged request" } else { "retry" }, if *hedged { "gets the first response" } else { "succeeds" })]
    #[values(attempt, if *hedged { "hedge" } else { "retry" })]
    AttemptSucceeded { attempt: u32, hedged: bool },
    /// A caller skipped a retry or a hedged request because its retry budget is exhausted.
    #[says("{me} does not retry because its retry budget is exhausted")]
    BudgetExhausted,
    #[says("{me}'s circuit breaker for {target} {}", if *open { "opens" } else { "closes" })]
    #[values(target, if *open { "open" } else { "closed" })]
    #[matters]
    Breaker { target: ActorId, open: bool },
    /// A service tried to start a store read, which a circuit breaker or a throttle may have blocked.
    #[says("{me} tries to read {key} from the store{}", match on_way {
        0 => ", but the call fails at once".to_owned(),
        reads => format!(" ({} in flight)", pluralize(u64::from(*reads), "read")),
    })]
    #[values(key.to_string(), on_way)]
    Fetches { key: ItemKey, on_way: u32 },
    #[says("{me} coalesces another request for {key} into the read that is already in flight")]
    #[values(key.to_string())]
    Coalesced { key: ItemKey },
    #[says("{me} caches {key} and now has {} in its cache", pluralize(u64::from(*size), "key"))]
    #[values(key.to_string(), size)]
    Cached { key: ItemKey, size: u32 },
    #[says("one of {me}'s devices gets a response after {} ms", span_in_millis(*took))]
    #[values(span_in_millis(*took))]
    ResponseReceived { took: Span },
    /// A client gave up on a call after `took`. `answer` is the call's final error.
    #[says("one of {me}'s devices gives up after {} ms{}", span_in_millis(*took), match answer {
        ResponseStatus::DeadlineExceeded => String::new(),
        refused => format!(" with the error “{}”", refused.label()),
    })]
    #[values(span_in_millis(*took), answer.label())]
    #[matters]
    GaveUp { took: Span, answer: ResponseStatus },
    #[says("{me}'s devices reconnect")]
    #[matters]
    Reconnects,
    #[says("{me}'s request rate {}", match times {
        1 => "returns to normal".to_owned(),
        times => format!("surges to {times} times its normal level"),
    })]
    #[matters]
    Surge { times: u32 },
}

/// Returns the role (category and label) with which the UI draws a node in `tier`. The front end is drawn as the leader because
/// it is the node that every client contacts.
pub(super) fn display_role(tier: Tier) -> Role {
    match tier {
        Tier::FrontEnd => Role::new(RoleCategory::Leader, "front", 0),
        Tier::Service => Role::new(RoleCategory::Follower, "service", 0),
        Tier::Store => Role::new(RoleCategory::Learner, "store", 0),
    }
}

fn span_in_millis(span: Span) -> u64 {
    span.0 / 1_000_000
}
