//! A client with one connection. It sends one statement at a time: the next in its part of the script, or one that the learner types.

use super::message::Request;
use super::wording::describe_result;
use super::{Context, DATABASE, Event, Fact, Message, Settings, Timer, connection_of};
use sim::prelude::*;
use sql::SqlError;
use sql::observation::Reply;
use sql::program::{Cursor, Outgoing};
use sql::script::{ScriptError, ScriptStep, fill_in};
use sql::syntax::{Name, Statement};

/// The number of keepalives that a busy connection sends within the timeout.
const KEEPALIVES_PER_TIMEOUT: u64 = 4;

/// What the learner can tell a connection to do.
#[derive(Clone, Debug, Serialize)]
pub enum Order {
    Next,
    Type(Arc<str>, #[serde(skip)] Statement),
    Disconnect,
}

#[derive(Clone, Debug, Serialize)]
pub struct Connection {
    /// `None` once the script has ended for this connection.
    pub cursor: Option<Cursor>,
    pub outstanding: Option<Outstanding>,
    /// The statements that are due once there is a response.
    pub queue: VecDeque<Order>,
    pub is_in_transaction: bool,
    session: u32,
    statements_sent: u32,
    /// How many turns have passed, counting those of all connections.
    turn: u32,
}

/// A statement without a response.
#[derive(Clone, Debug, Serialize)]
pub struct Outstanding {
    pub request: Request,
    pub is_from_script: bool,
    into: Vec<Name>,
    operation: OperationId,
}

impl Order {
    pub fn parse(verb: &str, words: &[Arc<str>]) -> Result<Self, String> {
        match (verb, words) {
            ("sql", []) => Err("add a statement, as in “sql c1 select * from accounts”".to_owned()),
            ("sql", words) => {
                let text: Arc<str> = words.join(" ").into();
                let statement = text.parse().map_err(|error: SqlError| error.message)?;
                Ok(Self::Type(text, statement))
            }
            ("next", []) => Ok(Self::Next),
            ("disconnect", []) => Ok(Self::Disconnect),
            _ => Err(format!("it takes only a connection, as in “{verb} c1”")),
        }
    }
}

fn program<'a>(context: &Context<'a>) -> &'a [ScriptStep] {
    context.event_settings().workload().program(connection_of(context.me()))
}

impl Connection {
    pub fn start(context: &mut Context<'_>) -> Self {
        let mut connection = Self {
            cursor: None,
            outstanding: None,
            queue: VecDeque::new(),
            is_in_transaction: false,
            session: 1,
            statements_sent: 0,
            turn: 0,
        };

        if !program(context).is_empty() {
            context.set_timer(Timer::Turn, context.settings().statement_interval);
            connection.move_cursor(Cursor::start(program(context)), context);
        }
        connection
    }

    /// The script's statement that this connection would send now, with the values that the database would get.
    pub fn upcoming(&self, me: ActorId, settings: &Settings) -> Option<Outgoing> {
        let cursor = self.cursor.as_ref().filter(|_| self.outstanding.is_none())?;
        let outgoing = cursor.peek(settings.workload().program(connection_of(me)))?;
        Some(Outgoing { text: fill_in(&outgoing.text, cursor.variables()).into(), ..outgoing })
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::LabCommand { verb, words } => match Order::parse(&verb, &words) {
                Ok(Order::Disconnect) => self.lose_connection(context),
                Ok(Order::Next) if self.cursor.is_none() => {
                    context.refuse_command(&format!("{} has no more statements in the script", context.me()));
                }
                order => self.queue.extend(order),
            },
            Event::Message { message: Message::Response { number, result }, .. } if self.awaits(number) => {
                self.on_response(&result, context)
            }
            Event::Message { message: Message::StillWaiting { number }, .. } if self.awaits(number) => {
                context.set_timer(Timer::GiveUp, context.settings().connection_timeout);
            }
            Event::Message { message: Message::Close { session }, .. } if session == self.session => {
                self.lose_connection(context)
            }
            Event::Timer(Timer::GiveUp) => self.lose_connection(context),
            Event::Timer(Timer::Keepalive) => {
                context.send(DATABASE, Message::Keepalive { session: self.session })
            }
            Event::Timer(Timer::Turn) => self.on_turn(context),
            _ => {}
        }

        self.send_what_is_due(context);
        self.keep_alive(context);
    }

    fn awaits(&self, number: u32) -> bool {
        self.outstanding.as_ref().is_some_and(|outstanding| outstanding.request.number == number)
    }

    /// Every connection counts the turns by itself, so they follow one order without talking to each other.
    fn on_turn(&mut self, context: &mut Context<'_>) {
        let settings = context.event_settings();
        if self.cursor.is_none() {
            return;
        }
        context.set_timer(Timer::Turn, settings.statement_interval);

        if settings.load {
            let is_behind = self.queue.len() >= program(context).len();
            if settings.connection_at(self.turn) == connection_of(context.me()) && !is_behind {
                self.queue.push_back(Order::Next);
            }
            self.turn += 1;
        }
    }

    fn send_what_is_due(&mut self, context: &mut Context<'_>) {
        while self.outstanding.is_none()
            && let Some(order) = self.queue.pop_front()
        {
            match order {
                Order::Type(text, statement) => {
                    self.send(Outgoing { statement, text, into: Vec::new() }, false, context)
                }
                _ if let Some(outgoing) = self.upcoming(context.me(), context.settings()) => {
                    self.send(outgoing, true, context)
                }
                _ => {}
            }
        }
    }

    fn send(
        &mut self,
        Outgoing { statement, text, into }: Outgoing,
        is_from_script: bool,
        context: &mut Context<'_>,
    ) {
        self.statements_sent += 1;
        let request =
            Request { session: self.session, number: self.statements_sent, text: text.clone(), statement };
        let verb = if is_from_script { "next" } else { "sql" };
        let operation = context.invoke_operation(verb, "", [Value::Text(text.clone())], text.to_string());

        context.report_fact(Fact::Sends { text, number: request.number });
        context.send(DATABASE, Message::Statement { request: request.clone() });
        context.set_timer(Timer::GiveUp, context.settings().connection_timeout);
        self.outstanding = Some(Outstanding { request, is_from_script, into, operation });
    }

    fn on_response(&mut self, result: &Result<Reply, SqlError>, context: &mut Context<'_>) {
        let Some(Outstanding { request, is_from_script, into, operation }) = self.outstanding.take() else {
            return;
        };
        let Request { number, statement, .. } = request;
        context.cancel_timer(Timer::GiveUp);
        self.is_in_transaction = (self.is_in_transaction || matches!(statement, Statement::Begin(_)))
            && !statement.ends_transaction();

        let description: Arc<str> = describe_result(result, &into).into();
        context.describe_response(operation, &description);
        match result {
            Ok(_) => {
                context.complete_operation(
                    operation,
                    OperationOutcome::Ok,
                    [Value::Text(description.clone())],
                    Some(DATABASE),
                );
                context.report_fact(Fact::Receives { result: description, number });
            }
            Err(error) => {
                let code: Arc<str> = error.state.code().into();
                context.complete_operation(operation, OperationOutcome::Failed, [], Some(DATABASE));
                context.report_fact(Fact::ReceivesError {
                    code,
                    message: error.message.as_str().into(),
                    number,
                });
            }
        }

        if let Some(mut cursor) = self.cursor.take_if(|_| is_from_script) {
            let moved = cursor.receive(program(context), result).map(|()| cursor);
            self.move_cursor(moved, context);
        }
    }

    fn move_cursor(&mut self, moved: Result<Cursor, ScriptError>, context: &mut Context<'_>) {
        match moved {
            Ok(cursor) if cursor.is_at_end(program(context)) => context.report_fact(Fact::Finishes),
            Ok(cursor) => self.cursor = Some(cursor),
            Err(ScriptError { line, error }) => {
                context.report_fact(Fact::ScriptFails { line, message: error.message.into() });
                self.end_session(context);
            }
        }
    }

    /// The client cannot know whether its outstanding statement has run, so it abandons the script.
    fn lose_connection(&mut self, context: &mut Context<'_>) {
        if let Some(outstanding) = self.outstanding.take() {
            context.complete_operation(outstanding.operation, OperationOutcome::Unknown, [], None);
        }
        context.cancel_timer(Timer::GiveUp);
        context.report_fact(Fact::LosesConnection);

        if self.cursor.take().is_some() {
            context.report_fact(Fact::Finishes);
        }
        self.end_session(context);
    }

    fn end_session(&mut self, context: &mut Context<'_>) {
        context.send(DATABASE, Message::Close { session: self.session });
        self.session += 1;
        self.is_in_transaction = false;
        self.queue.clear();
    }

    fn keep_alive(&self, context: &mut Context<'_>) {
        if !self.is_in_transaction && self.outstanding.is_none() {
            context.cancel_timer(Timer::Keepalive);
        } else if !context.is_timer_set(Timer::Keepalive) {
            context.set_timer(
                Timer::Keepalive,
                Span(context.settings().connection_timeout.0 / KEEPALIVES_PER_TIMEOUT),
            );
        }
    }
}
