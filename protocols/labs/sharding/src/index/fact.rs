//! The facts that this lab's actors report to monitors, timeline bands, measures and lesson conditions.

use sim::kit::strip_incarnation_bits;
use sim::prelude::*;

pub(super) const CONSOLE_ROLE: Role = Role::new(RoleCategory::Learner, "console", 0);
pub(super) const LOADING_ROLE: Role = Role::new(RoleCategory::Candidate, "loading", 0);
pub(super) const INDEX_SERVER_ROLE: Role = Role::new(RoleCategory::Leader, "index", 0);
pub(super) const IN_SERVICE_ROLE: Role = Role::new(RoleCategory::Follower, "in service", 0);
pub(super) const OUT_OF_SERVICE_ROLE: Role = Role::new(RoleCategory::Candidate, "out of service", 0);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    /// The operator console, the node that orders index servers to restart, has started. `unsure` is true if it found a restart
    /// command on its disk that may not have completed.
    #[says("{}", describe_console_start(me, *unsure))]
    #[values()]
    #[role(CONSOLE_ROLE)]
    ConsoleStarted { unsure: bool },
    #[says("operator console {me} delays the restart of index server {node} ({} queued)", pluralize(*waiting, "restart"))]
    #[matters]
    Waits { node: ActorId, waiting: u64 },
    #[says("operator console {me} tells index server {node} to restart")]
    #[matters]
    RestartSent { node: ActorId, order: u64 },
    /// An index server started loading its index, after a planned restart if `ordered` and otherwise after a crash.
    #[says("index server {me} starts loading its index after {}", if *ordered { "a planned restart" } else { "a crash" })]
    #[values(u8::from(*ordered))]
    #[role(LOADING_ROLE)]
    Loads { ordered: bool },
    #[says("index server {me} has loaded its index and is serving lookups")]
    #[role(INDEX_SERVER_ROLE)]
    IndexLoaded,
    #[says("index server {me} has {} in its queue", pluralize(*length, "lookup"))]
    Queue { length: u64 },
    #[says("index server {me} drops a lookup from storage server {node} because its queue is full")]
    #[matters]
    Full { node: ActorId },
    #[says("index server {me} sheds a lookup from storage server {node} that has waited too long")]
    #[matters]
    Sheds { node: ActorId },
    #[says("storage server {me} is in service")]
    #[role(IN_SERVICE_ROLE)]
    InService,
    /// A storage server renewed its lease with the response to lookup `number`. `back` is true if it had been out of service.
    #[says(
        "storage server {me} receives the response to its lookup request {} and renews its lease{}",
        strip_incarnation_bits(*number),
        if *back { ", which puts the server back in service" } else { "" }
    )]
    #[values(strip_incarnation_bits(*number), u8::from(*back))]
    #[role(if *back { IN_SERVICE_ROLE } else { return None })]
    #[matters(*back)]
    Leased { number: u64, back: bool },
    #[says("storage server {me} is out of service because it has no valid lease")]
    #[role(OUT_OF_SERVICE_ROLE)]
    OutOfService,
    /// A storage server sent the lookup with ID `number` to index server `node`, after `tries` consecutive timeouts.
    #[says("storage server {me} sends lookup request {} to index server {node}{}", strip_incarnation_bits(*number), timeout_count_suffix(*tries))]
    #[matters(*tries > 0)]
    LookupSent { node: ActorId, number: u64, tries: u64 },
    #[says("storage server {me} serves client {client}")]
    Served { client: ActorId },
    #[says("storage server {me} discards index server {node}'s late response to lookup request {}", strip_incarnation_bits(*number))]
    #[matters]
    Late { node: ActorId, number: u64 },
    #[says("client {me} sends a request to storage server {node}")]
    RequestSent { node: ActorId },
    #[says("client {me} receives a response from storage server {node}")]
    ResponseReceived { node: ActorId },
    #[says("client {me} is turned away because storage server {node} is out of service")]
    TurnedAway { node: ActorId },
    #[says("client {me} gives up because no storage server served its request in time")]
    #[matters]
    Failed,
}

fn timeout_count_suffix(timeout_count: u64) -> String {
    match timeout_count {
        0 => String::new(),
        _ => format!(" after {}", pluralize(timeout_count, "timeout")),
    }
}

fn describe_console_start(me: ActorId, has_unconfirmed_restart: bool) -> String {
    if has_unconfirmed_restart {
        format!("operator console {me} restarts without knowing whether its last restart command completed")
    } else {
        format!("operator console {me} starts")
    }
}
