//! Identifies the sender of a request, so that a node can respond to it at once or later.

use sim::ActorId;

/// The sender of a request, and the request ID that the response must echo.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ReplyTo {
    pub client: ActorId,
    pub request_id: u64,
}
