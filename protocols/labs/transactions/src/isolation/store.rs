//! The server's durable state. Its log has the engine's inputs, and replaying them rebuilds every row version.

use super::message::Request;
use sim::prelude::*;
use sql::checker::History;
use sql::engine::Database;
use sql::observation::{Completion, ConnectionId};
use sql::syntax::Statement;

#[derive(Clone, Debug, Serialize)]
pub enum Write {
    /// The tables as the script sets them up.
    Create(Arc<Database>),
    Execute(ConnectionId, Request),
    Close {
        connection: ConnectionId,
        session: u32,
    },
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Store {
    pub is_created: bool,
    pub database: Database,
    pub sessions: SortedMap<ConnectionId, Session>,
    /// Everything that has passed between the clients and the engine. The checker sees nothing else.
    #[serde(skip)]
    pub exchanges: ChunkedVec<Exchange>,
}

/// What the server knows about a client's latest session.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Session {
    pub number: u32,
    pub is_open: bool,
    pub latest_request: Option<Request>,
}

/// A statement, and the responses that it led to.
#[derive(Clone, Debug)]
pub struct Exchange {
    connection: ConnectionId,
    /// `None` if the connection closed instead.
    statement: Option<Statement>,
    completions: Vec<Completion>,
}

impl Store {
    pub fn apply(&mut self, write: &Write) {
        self.carry_out(write);
    }

    /// Returns the statements that have completed as a result.
    pub fn carry_out(&mut self, write: &Write) -> Vec<Completion> {
        let (connection, statement) = match write {
            Write::Create(database) => {
                self.is_created = true;
                self.database = Database::clone(database);
                return Vec::new();
            }
            Write::Execute(connection, request) => {
                let session =
                    Session { number: request.session, is_open: true, latest_request: Some(request.clone()) };
                self.sessions.insert(*connection, session);
                (*connection, Some(request.statement.clone()))
            }
            Write::Close { connection, session } => {
                let latest_request = self.latest_request(*connection).cloned();
                self.sessions
                    .insert(*connection, Session { number: *session, is_open: false, latest_request });
                (*connection, None)
            }
        };

        let completions = match &statement {
            Some(statement) => self.database.execute(connection, statement),
            None => self.database.disconnect(connection),
        };
        self.exchanges.push(Exchange { connection, statement, completions: completions.clone() });
        completions
    }

    pub fn latest_request(&self, connection: ConnectionId) -> Option<&Request> {
        self.sessions.get(&connection)?.latest_request.as_ref()
    }

    /// Adds the exchanges from index `first` on to `history`.
    pub fn record_since(&self, first: u64, history: &mut History) {
        for Exchange { connection, statement, completions } in
            self.exchanges.range(first, self.exchanges.len())
        {
            match statement {
                Some(statement) => history.record(*connection, statement, completions),
                None => history.record_disconnect(*connection, completions),
            }
        }
    }
}
