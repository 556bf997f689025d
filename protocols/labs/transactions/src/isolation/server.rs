//! The database server. It passes each statement to the engine, and responds once the statement is in its log.

use super::fact::ExchangeNumber;
use super::message::Request;
use super::store::{Session, Store, Write};
use super::wording::{describe_result, describe_sighting};
use super::{Context, Event, Fact, Message, Timer, client_of, connection_of};
use sim::prelude::*;
use sql::SqlState;
use sql::observation::{Completion, ConnectionId};
use sql::syntax::{Action, IsolationLevel, Statement};

/// The engine keeps every row version and the checker every response, so a run cannot have many statements.
const MAX_STATEMENTS: u64 = 400;

#[derive(Clone, Debug, Serialize)]
pub struct Server {
    pub store: Store,
}

impl Server {
    pub fn start(disk: &Store, context: &mut Context<'_>) -> Self {
        let settings = context.event_settings();
        let mut server = Self { store: disk.clone() };
        if let Some(error) = settings.script_error() {
            context.halt_run(&format!("the script has an error at {error}"));
        }

        if !disk.is_created {
            let database = settings.workload().database(settings.level.in_sql(), settings.engine_potholes());
            server.log(Write::Create(Arc::new(database)), context);
        }

        // No connection survives a crash. Those that were waiting close first, or their statements would resume.
        let mut open = Vec::from_iter(
            disk.sessions
                .iter()
                .filter(|(_, session)| session.is_open)
                .map(|(connection, session)| (*connection, session.number)),
        );
        while let Some(index) = open.iter().position(|(connection, _)| !server.is_awaited(*connection)) {
            let (connection, session) = open.remove(index);
            server.close(connection, session, context);
        }
        server
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message: Message::Statement { request } } => {
                self.on_request(from, request, context)
            }
            Event::Message { from, message: Message::Keepalive { session } } => {
                self.on_keepalive(from, session, context)
            }
            Event::Message { from, message: Message::Close { session } } => {
                if !self.is_closed(connection_of(from), session) {
                    self.close(connection_of(from), session, context);
                }
            }
            Event::Timer(Timer::Silence(connection)) if self.is_in_transaction(connection) => {
                let session = self.session(connection).number;
                self.close(connection, session, context);
                context.send(client_of(connection), Message::Close { session });
            }
            _ => {}
        }
    }

    fn on_request(&mut self, client: ActorId, request: Request, context: &mut Context<'_>) {
        let connection = connection_of(client);
        let known = self.session(connection);
        if known.latest_request.is_some_and(|latest| latest.number >= request.number) {
            return;
        }
        if self.is_closed(connection, request.session) {
            return context.send(client, Message::Close { session: request.session });
        }
        if self.store.exchanges.len() >= MAX_STATEMENTS {
            let message = format!("a run can have at most {MAX_STATEMENTS} statements. Start a new run");
            let result = Err(SqlState::ProgramLimitExceeded.error(message));
            return context.send(client, Message::Response { number: request.number, result });
        }

        // A new session shows that the client has given up on the old one.
        if known.is_open && known.number < request.session {
            self.close(connection, known.number, context);
        }
        context.set_timer(Timer::Silence(connection), context.settings().connection_timeout);

        let number = request.number;
        if matches!(request.statement, Statement::Query(_)) && self.lacks_lasting_snapshot(connection) {
            context.report_fact(Fact::TakesSnapshot { client, number });
        }
        self.log(Write::Execute(connection, request), context);
        if let Some(holder) = self.holder_blocking(connection) {
            context.rule("wait", || {
                format!(
                    "makes {client} wait, because {holder}'s open transaction has locked or written the row"
                )
            });
            context.report_fact(Fact::Waits { client, holder, number });
        }
    }

    fn on_keepalive(&mut self, client: ActorId, session: u32, context: &mut Context<'_>) {
        let connection = connection_of(client);
        if self.is_closed(connection, session) {
            return context.send(client, Message::Close { session });
        }
        if self.session(connection).number != session {
            return;
        }

        context.set_timer(Timer::Silence(connection), context.settings().connection_timeout);
        if let Some(request) =
            self.store.latest_request(connection).filter(|_| self.holder_blocking(connection).is_some())
        {
            context.send(client, Message::StillWaiting { number: request.number });
        }
    }

    fn close(&mut self, connection: ConnectionId, session: u32, context: &mut Context<'_>) {
        if self.is_in_transaction(connection) {
            let client = client_of(connection);
            context.rule("close", || {
                format!("rolls back {client}'s transaction, because its session has ended")
            });
            context.report_fact(Fact::RollsBack { client });
        }
        self.log(Write::Close { connection, session }, context);
    }

    /// Passes `write` to the engine, and sends the responses once it is durable.
    fn log(&mut self, write: Write, context: &mut Context<'_>) {
        let completions = self.store.carry_out(&write);
        context.write(write);
        let sync = context.sync();

        for completion in completions {
            let Some(request) = self.store.latest_request(completion.connection) else { continue };
            self.report_response(request, &completion, context);

            let response = Message::Response { number: request.number, result: completion.result };
            context.send_after_sync(sync, client_of(completion.connection), response);
        }
    }

    fn report_response(&self, request: &Request, completion: &Completion, context: &mut Context<'_>) {
        let client = client_of(completion.connection);
        let query = if let Statement::Query(query) = &request.statement { Some(&**query) } else { None };
        let exchange = ExchangeNumber(self.store.exchanges.len());
        let result = describe_result(&completion.result, &[]);
        let reason = query
            .and_then(|query| describe_sighting(self.store.database.sighting(query, completion)?, query));
        let reason = reason.map(|phrase| format!(", {phrase}")).unwrap_or_default();

        let why = || format!("answers {client}'s “{}” with “{result}”{reason}", request.text);
        match query.map(|query| &query.action) {
            _ if completion.result.is_err() => context.rule("fail", why),
            Some(Action::Select { for_update: false, .. }) => context.rule("read", why),
            Some(_) => context.rule("write", why),
            None if request.statement.ends_transaction() => context.rule("end", why),
            None => {}
        }
        context.concerns(&exchange);

        let Request { text, number, .. } = request.clone();
        context.report_fact(Fact::Responds {
            client,
            text,
            result: result.into(),
            reason: reason.into(),
            exchange,
            number,
        });
    }

    fn session(&self, connection: ConnectionId) -> Session {
        self.store.sessions.get(&connection).cloned().unwrap_or_default()
    }

    fn is_closed(&self, connection: ConnectionId, session: u32) -> bool {
        let known = self.session(connection);
        session < known.number || session == known.number && !known.is_open
    }

    fn is_in_transaction(&self, connection: ConnectionId) -> bool {
        self.store.database.open_transaction(connection).is_some()
    }

    /// Whether a connection is in a transaction above read committed that has yet to run a query.
    fn lacks_lasting_snapshot(&self, connection: ConnectionId) -> bool {
        let database = &self.store.database;
        let open = database.open_transaction(connection).map(|id| database.transaction(id));
        open.is_some_and(|transaction| {
            transaction.level > IsolationLevel::ReadCommitted && transaction.snapshot.is_none()
        })
    }

    fn holder_blocking(&self, connection: ConnectionId) -> Option<ActorId> {
        self.store.database.blocking_connection(connection).map(client_of)
    }

    fn is_awaited(&self, holder: ConnectionId) -> bool {
        self.store
            .sessions
            .keys()
            .any(|connection| self.store.database.blocking_connection(*connection) == Some(holder))
    }
}
