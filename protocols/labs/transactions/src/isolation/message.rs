//! The messages between a connection and the server.

use super::wording::describe_result;
use sim::prelude::*;
use sql::SqlError;
use sql::observation::Reply;
use sql::syntax::Statement;

#[derive(Clone, Debug, Serialize)]
pub struct Request {
    /// A client starts a new session whenever it loses its connection.
    pub session: u32,
    /// The client's statements are numbered across its sessions.
    pub number: u32,
    pub text: Arc<str>,
    #[serde(skip)]
    pub statement: Statement,
}

#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    #[says("{}", sim::client::excerpt(&request.text))]
    #[detail("{}", request.text)]
    #[asks]
    Statement { request: Request },
    #[says("{}", sim::client::excerpt(&describe_result(result, &[])))]
    #[detail("{}", describe_result(result, &[]))]
    Response { number: u32, result: Result<Reply, SqlError> },
    #[says("keepalive")]
    #[routine]
    Keepalive { session: u32 },
    #[says("still waiting")]
    #[routine]
    StillWaiting { number: u32 },
    /// Either end can send this.
    #[says("close")]
    Close { session: u32 },
}
