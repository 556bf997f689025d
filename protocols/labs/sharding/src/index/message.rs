//! The lab's messages (lookups, restart commands, status reports and client requests) and its durable state.

use sim::kit::strip_incarnation_bits;
use sim::prelude::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Message)]
#[bytes(60)]
pub enum Message {
    /// A lookup: a storage server asks an index server for the membership data that it needs in order to serve clients. `number`
    /// is the lookup ID, which the response repeats.
    #[says("lookup {}", strip_incarnation_bits(*number))]
    #[detail("lookup request {} asks the index for the storage server's membership data", strip_incarnation_bits(*number))]
    #[asks]
    Lookup { number: u64 },
    #[says("result {}", strip_incarnation_bits(*number))]
    #[detail("response to lookup request {}, with the storage server's membership data", strip_incarnation_bits(*number))]
    #[bytes(4_000)]
    LookupResult { number: u64 },
    /// The operator console tells an index server to restart. `order` is the command's sequence number.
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
    Report {
        serving: bool,
        order: u64,
        /// When the report was sent, on the index server's monotonic clock.
        sent: Time,
    },
    /// A client's request to a storage server. `number` is the request ID, which the reply repeats.
    #[asks]
    Get { number: u64 },
    #[says("ok")]
    #[named("reply")]
    Here { number: u64 },
    /// A storage server rejects the client request with ID `number`, because it has no valid lease.
    #[says("unavailable")]
    #[detail("the storage server is out of service")]
    #[named("reply")]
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
    /// The last restart command that this node issued or accepted, or `None` if there has been none.
    pub last_command: Option<RestartCommand>,
}
