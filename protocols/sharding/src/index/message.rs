//! The lab's messages (lookups, restart commands, status reports and client requests) and its durable state.

use sim::prelude::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Message)]
#[bytes(60)]
pub enum Message {
    /// A storage server's lookup of its membership data.
    #[says("lookup {number}")]
    #[detail("lookup request {number} asks the index for the storage server's membership data")]
    #[asks]
    Ask { number: u64 },
    #[says("result {number}")]
    #[detail("response to lookup request {number}, with the storage server's membership data")]
    #[bytes(4_000)]
    Answer { number: u64 },
    /// The console's command to restart an index server.
    #[says("restart")]
    #[detail("restart command {order}")]
    #[asks]
    Restart { order: u64 },
    /// An index server's status: whether its index is loaded, and the number of the last restart command that it executed.
    #[says("{}", if *serving { "serving" } else { "loading" })]
    #[detail(
        "the index server reports that it is {status}{after_restart}",
        status = if *serving { "serving lookups" } else { "loading its index" },
        after_restart = if *order == 0 { String::new() } else { format!(" after restart command {order}") }
    )]
    #[routine]
    Report { serving: bool, order: u64 },
    /// A client's request to a storage server.
    #[asks]
    Get { number: u64 },
    #[named("reply")]
    #[says("ok")]
    Here { number: u64 },
    /// A storage server rejects a request because it has no valid lease.
    #[named("reply")]
    #[says("unavailable")]
    #[detail("the storage server is out of service")]
    OutOfService { number: u64 },
}

/// A restart command: its sequence number and its target.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct RestartCommand {
    pub command_number: u64,
    pub target_server: ActorId,
}

/// A node's durable state: the last restart command that the console issued or that an index server accepted. The index itself
/// never changes in this lab.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct DurableRestartState {
    /// `None` until the first restart command.
    pub last_command: Option<RestartCommand>,
}
