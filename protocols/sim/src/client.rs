//! A closed-loop client: it sends one request at a time, retries after a timeout, and eventually gives up without learning
//! the outcome. A lab implements [`Requests`] to say what the client sends, to which node, and what a response means.
//!
//! The user's requests wait in a queue and take priority over generated ones. A request keeps its number across retries,
//! so that a node can tell a retry from a new request. [`LeaderSearch`] adds redirects, and [`crate::kit::open_loop`] has a
//! client that does not wait for responses.

use crate::command::GoalOutcome;
use crate::ids::{ActorId, OperationId};
use crate::protocol::context::Context;
use crate::protocol::{Event, Protocol};
use crate::time::Span;
use crate::trace::timeline_data::{OperationOutcome, OperationRecord, Role, RoleCategory, Value};
use crate::view::ActorView;
use rand::RngExt;
use serde::Serialize;
use std::collections::VecDeque;
use std::fmt::Debug;
use std::ops::RangeInclusive;
use std::sync::Arc;
use text::shorten;

pub use crate::kit::routing::{LeaderSearch, next_node, random_actor_among, random_node};

/// The maximum number of user requests that can wait at one client. Further ones are dropped.
const MAX_QUEUED_REQUESTS: usize = 100;

/// The goal of a user's request in this client's queue: the client must send it.
struct Sending(ActorId);

/// The annotation that [`Context::describe_response`] records.
pub struct ResponseNote {
    pub operation: OperationId,
    pub text: String,
}

/// The three timers that a [`Client`] sets and handles, as values of the lab's timer type `T`.
#[derive(Clone, Copy, Debug)]
pub struct ClientTimers<T> {
    /// The timer that fires when the pause between requests (the think time) ends, so that the client generates its next request.
    pub think: T,
    /// The timer that fires when an attempt times out, so that the client resends the request.
    pub retry: T,
    /// The timer that fires at the request's deadline, so that the client abandons it.
    pub give_up: T,
}

/// A client's timing: how long it pauses between requests, and when it abandons one.
#[derive(Clone, Copy, Debug)]
pub struct RequestPacing {
    /// The mean time between a response and the next request, or `None` if the client sends only the user's requests.
    pub think: Option<Span>,
    /// How long after its start a request is abandoned.
    pub give_up: Span,
}

/// Defines [`Requests::TIMERS`] and [`Requests::pace`] inside an `impl` block, for a lab that uses the usual names: the
/// timers `ClientNextRequest`, `ClientRetry` and `ClientGiveUp`, and the [common settings](crate::kit::common) `load`, `think` and `give_up`.
///
/// Write `sim::default_pacing!(Timer, Settings);`. If `load` is not a switch, add a function that says whether it is on:
/// `sim::default_pacing!(Timer, Settings, |settings| settings.load != Load::Off);`.
#[macro_export]
macro_rules! default_pacing {
    ($timer:ty, $settings:ty) => {
        $crate::default_pacing!($timer, $settings, |settings| settings.load);
    };
    ($timer:ty, $settings:ty, $has_load:expr) => {
        const TIMERS: $crate::client::ClientTimers<$timer> = $crate::client::ClientTimers {
            think: <$timer>::Think,
            retry: <$timer>::Retry,
            give_up: <$timer>::GiveUp,
        };

        fn pace(settings: &$settings) -> $crate::client::RequestPacing {
            let has_load: fn(&$settings) -> bool = $has_load;
            let think = has_load(settings).then_some(settings.think_time);
            $crate::client::RequestPacing { think, give_up: settings.client_deadline }
        }
    };
}

/// The lab-specific part of a client. The implementing type holds the state that the client keeps between requests.
pub trait Requests: Clone + Debug + Serialize + Send + Sync + 'static {
    /// The lab's protocol.
    type Protocol: Protocol;
    /// An operation that the client can perform.
    type Request: Clone + Debug + Serialize + Send + Sync + 'static;

    /// The values of the lab's timer type that the client sets for its think time, retries and deadline. The
    /// [`default_pacing!`](crate::default_pacing) macro can define both this and [`Requests::pace`].
    const TIMERS: ClientTimers<<Self::Protocol as Protocol>::Timer>;
    /// The outcome that the history records for an abandoned request.
    const GIVEN_UP: OperationOutcome = OperationOutcome::Unknown;

    /// Reads the think time and deadline from the lab's settings.
    fn pace(settings: &<Self::Protocol as Protocol>::Settings) -> RequestPacing;

    /// Parses a user's command from its verb and the arguments that follow the client's name.
    ///
    /// # Errors
    /// Returns a message that describes the expected arguments.
    fn read(verb: &str, args: &[Arc<str>]) -> Result<Self::Request, String>;

    /// Like [`Requests::read`], for requests that depend on the settings.
    fn read_under(
        _settings: &<Self::Protocol as Protocol>::Settings,
        verb: &str,
        args: &[Arc<str>],
    ) -> Result<Self::Request, String> {
        Self::read(verb, args)
    }

    /// Generates the workload's next request. If it returns `None`, the client stays idle until the user sends a request.
    fn choose(client: &mut Client<Self>, context: &mut Context<'_, Self::Protocol>) -> Option<Self::Request>;

    /// Records the start of a request in the history, by calling [`Context::invoke_operation`]. Returns the operation's ID and
    /// the node to send the request to first.
    fn begin(
        &mut self,
        request: &Self::Request,
        context: &mut Context<'_, Self::Protocol>,
    ) -> (OperationId, ActorId);

    /// Sends `open`, the request in progress. `is_retry` is true for a retry after a timeout. Returns the timeout of this
    /// attempt, or `None` to wait without retrying.
    fn send(
        &mut self,
        open: &mut OutstandingRequest<Self::Request>,
        is_retry: bool,
        context: &mut Context<'_, Self::Protocol>,
    ) -> Option<Span>;

    /// Called when the client abandons the request `open` at its deadline. Implementations typically report this with
    /// [`Context::report_fact`].
    fn gave_up(
        &mut self,
        open: &OutstandingRequest<Self::Request>,
        context: &mut Context<'_, Self::Protocol>,
    );

    /// Handles a message that the client receives. If it is the response to the request in progress, call
    /// [`Client::take_request_for_response`] and then [`Client::complete_request`].
    fn on_message(
        client: &mut Client<Self>,
        from: ActorId,
        message: <Self::Protocol as Protocol>::Message,
        context: &mut Context<'_, Self::Protocol>,
    );
}

/// The request that a client has in progress.
#[derive(Clone, Debug, Serialize)]
pub struct OutstandingRequest<R> {
    /// The operation to perform.
    pub request: R,
    /// The request's sequence number at this client, starting at 1.
    pub number: u64,
    /// The ID of its operation in the history.
    pub id: OperationId,
    /// The node that received the latest attempt.
    pub node: ActorId,
}

/// A closed-loop client: it has at most one request in progress, retries it after a timeout and abandons it at a deadline. `M`
/// supplies the lab-specific behaviour and state.
#[derive(Clone, Debug, Serialize)]
pub struct Client<M: Requests> {
    last_request_number: u64,
    outstanding_request: Option<OutstandingRequest<M::Request>>,
    queued_requests: VecDeque<M::Request>,
    /// The client's lab-specific state.
    pub memory: M,
}

impl<M: Requests> Client<M> {
    /// Creates an idle client with the lab-specific state `memory`, and schedules its first request if the generated workload is
    /// enabled.
    pub fn start(memory: M, context: &mut Context<'_, M::Protocol>) -> Self {
        let client = Self {
            last_request_number: 0,
            outstanding_request: None,
            queued_requests: VecDeque::new(),
            memory,
        };
        client.schedule_next_request(context);
        client
    }

    /// The request in progress, if any.
    pub fn outstanding_request(&self) -> Option<&OutstandingRequest<M::Request>> {
        self.outstanding_request.as_ref()
    }

    /// The first request in the queue.
    pub fn next_queued_request(&self) -> Option<&M::Request> {
        self.queued_requests.front()
    }

    /// The requests in the queue, in the order in which the client will send them.
    pub fn queued_requests(&self) -> impl Iterator<Item = &M::Request> {
        self.queued_requests.iter()
    }

    /// The number of requests in the queue.
    pub fn queued_count(&self) -> u64 {
        self.queued_requests.len() as u64
    }

    /// The sequence number of the most recently started request, or 0 before the first. This is also the number of requests
    /// started.
    pub fn last_request_number(&self) -> u64 {
        self.last_request_number
    }

    /// Fills in the inspector fields that all clients share, such as the request in progress and the queue length.
    /// `format_request` gives the display text of a request.
    pub fn fill_view(&self, view: &mut ActorView, format_request: impl Fn(&M::Request) -> String) {
        view.role = Some(Role { rank: RoleCategory::Client, label: "client", version: 0 });
        view.headline = "Client".to_owned();
        match (self.outstanding_request(), self.next_queued_request()) {
            (Some(open), _) => {
                let format_request = format_request(&open.request);
                view.add_field("request", "request", &format_request, "request-sent");
                view.add_field("waiting-for", "waiting for", open.node, "request-sent");
                view.subline = format!("Waiting for {}", open.node);
                view.waiting = Some((format_request, format!("waiting for {}", open.node)));
            }
            (None, Some(next)) => view.waiting = Some((format_request(next), "next request".to_owned())),
            (None, None) => view.subline = "No request in progress".to_owned(),
        }
        if self.queued_count() > 0 {
            view.add_field("queue", "queued requests", self.queued_count(), "");
        }
    }

    /// Handles an event. Timers other than [`Requests::TIMERS`] are ignored.
    pub fn handle(&mut self, event: Event<M::Protocol>, context: &mut Context<'_, M::Protocol>) {
        match event {
            Event::Message { from, message } => M::on_message(self, from, message, context),
            Event::Timer(timer) if timer == M::TIMERS.think => {
                if self.outstanding_request.is_none()
                    && M::pace(context.settings()).think.is_some()
                    && let Some(request) = M::choose(self, context)
                {
                    self.start_request(request, context);
                }
            }
            Event::Timer(timer) if timer == M::TIMERS.retry => self.send_outstanding_request(true, context),
            Event::Timer(timer) if timer == M::TIMERS.give_up => self.abandon_request(context),
            Event::LabCommand { verb, words } => {
                if let Ok(request) = M::read_under(context.settings(), &verb, &words) {
                    if self.queued_requests.len() < MAX_QUEUED_REQUESTS {
                        self.queued_requests.push_back(request);
                        if self.outstanding_request.is_some() {
                            let me = context.me();
                            context.await_goal(
                                Sending(me),
                                format!(
                                    "{me} has not sent the request, because it was busy with an earlier one"
                                ),
                            );
                        }
                    } else {
                        context.refuse_command(&format!("{MAX_QUEUED_REQUESTS} requests are already queued"));
                    }
                    self.start_next_request(context);
                }
            }
            Event::Timer(_) | Event::Synced(_) | Event::DiskFailed { .. } => {}
        }
    }

    // --- requests ---

    /// Puts a request at the front of the queue.
    pub fn push_request_to_front(&mut self, request: M::Request) {
        self.queued_requests.push_front(request);
    }

    /// Starts a request immediately. No other request may be in progress.
    pub fn start_request(&mut self, request: M::Request, context: &mut Context<'_, M::Protocol>) {
        self.last_request_number += 1;
        let (id, node) = self.memory.begin(&request, context);
        self.outstanding_request =
            Some(OutstandingRequest { request, number: self.last_request_number, id, node });
        context.cancel_timer(M::TIMERS.think);
        context.set_timer(M::TIMERS.give_up, M::pace(context.settings()).give_up);
        self.send_outstanding_request(false, context);
    }

    /// Sends the request in progress, if any, and restarts its retry timer. `is_retry` tells [`Requests::send`] whether the
    /// previous attempt timed out.
    pub fn send_outstanding_request(&mut self, is_retry: bool, context: &mut Context<'_, M::Protocol>) {
        let Some(open) = &mut self.outstanding_request else { return };
        match self.memory.send(open, is_retry, context) {
            Some(wait) => context.set_timer(M::TIMERS.retry, wait),
            None => context.cancel_timer(M::TIMERS.retry),
        }
    }

    /// If the generated workload is enabled, sets the timer for the next request to a random 0.5 to 1.5 times the think time.
    fn schedule_next_request(&self, context: &mut Context<'_, M::Protocol>) {
        if let Some(Span(think)) = M::pace(context.settings()).think {
            let span = Span(think / 2 + context.new_rng().random_range(0..think.max(1)));
            context.set_timer(M::TIMERS.think, span.max(Span::micros(1)));
        }
    }

    /// If the client is idle, starts the next queued request or else schedules a generated one.
    fn start_next_request(&mut self, context: &mut Context<'_, M::Protocol>) {
        if self.outstanding_request.is_some() {
            return;
        }
        match self.queued_requests.pop_front() {
            Some(request) => {
                // The user's newest requests are the ones that stay in the queue.
                let (me, mut staying) = (context.me(), self.queued_requests.iter());
                context.settle_goals(|goal: &Sending| {
                    (goal.0 == me && staying.next().is_none()).then_some(GoalOutcome::Reached)
                });
                self.start_request(request, context);
            }
            None => self.schedule_next_request(context),
        }
    }

    // --- responses ---

    /// Gives the request in progress the next sequence number, so that any response to its earlier copies is ignored.
    pub fn renumber_outstanding_request(&mut self) {
        if let Some(open) = &mut self.outstanding_request {
            self.last_request_number += 1;
            open.number = self.last_request_number;
        }
    }

    /// Returns the request in progress if its sequence number is `request_number`. Otherwise, records a note that a late response is
    /// being ignored, and returns `None`.
    pub fn outstanding_request_for_response(
        &mut self,
        request_number: u64,
        context: &mut Context<'_, M::Protocol>,
    ) -> Option<&mut OutstandingRequest<M::Request>> {
        let open = self.outstanding_request.as_mut().filter(|open| open.number == request_number);
        if open.is_none() {
            context.note_decision(|| format!("ignores a late response to request {request_number}"));
        }
        open
    }

    /// Removes and returns the request in progress, if any, for a lab that matches responses to requests in its own way. The
    /// caller must then call [`Client::complete_request`].
    pub fn take_outstanding_request(&mut self) -> Option<OutstandingRequest<M::Request>> {
        self.outstanding_request.take()
    }

    /// Resends the request in progress to `node`, without counting this as a retry.
    pub fn redirect_request(&mut self, node: ActorId, context: &mut Context<'_, M::Protocol>) {
        if let Some(open) = &mut self.outstanding_request {
            open.node = node;
        }
        self.send_outstanding_request(false, context);
    }

    /// Like [`Client::outstanding_request_for_response`], but removes the request. The caller must then call [`Client::complete_request`].
    pub fn take_request_for_response(
        &mut self,
        request_number: u64,
        context: &mut Context<'_, M::Protocol>,
    ) -> Option<OutstandingRequest<M::Request>> {
        self.outstanding_request_for_response(request_number, context)?;
        self.outstanding_request.take()
    }

    /// Records the response of node `responder` in the history, and moves on to the next request.
    pub fn complete_request(
        &mut self,
        id: OperationId,
        outcome: OperationOutcome,
        output: impl IntoIterator<Item = Value>,
        responder: ActorId,
        context: &mut Context<'_, M::Protocol>,
    ) {
        context.complete_operation(id, outcome, output, Some(responder));
        self.finish_request(context);
    }

    fn abandon_request(&mut self, context: &mut Context<'_, M::Protocol>) {
        let Some(open) = self.outstanding_request.take() else { return };
        self.memory.gave_up(&open, context);
        context.complete_operation(open.id, M::GIVEN_UP, None, None);
        self.finish_request(context);
    }

    fn finish_request(&mut self, context: &mut Context<'_, M::Protocol>) {
        self.outstanding_request = None;
        context.cancel_timer(M::TIMERS.retry);
        context.cancel_timer(M::TIMERS.give_up);
        self.start_next_request(context);
    }
}

// --- parsing the user's requests ---

/// Truncates user input, so that it can be quoted in an error message.
pub fn excerpt(word: &str) -> String {
    shorten::prefix(word, 20).to_owned()
}

/// Parses a node ID, such as `n2`.
///
/// # Errors
/// Fails if `word` is not a node ID.
pub fn parse_node(word: &str) -> Result<ActorId, String> {
    match word.parse::<ActorId>() {
        Ok(node) if node.is_node() => Ok(node),
        _ => Err(format!("“{}” is not a node. Use a node ID such as n1", excerpt(word))),
    }
}

/// Splits an optional `to n2` or `@n2` off the end of a command's arguments. Returns the remaining arguments and the node.
///
/// # Errors
/// Fails if the target is not a node ID.
pub fn strip_target_node_argument(args: &[Arc<str>]) -> Result<(&[Arc<str>], Option<ActorId>), String> {
    let wrong = |word: &str| format!("“{}” is not a node. Use a node ID, as in “to n2”", excerpt(word));
    match args {
        [rest @ .., to, name] if matches!(&**to, "to" | "@") => {
            Ok((rest, Some(parse_node(name).map_err(|_| wrong(name))?)))
        }
        [rest @ .., name] if name.starts_with('@') => {
            Ok((rest, Some(parse_node(&name[1..]).map_err(|_| wrong(&name[1..]))?)))
        }
        all => Ok((all, None)),
    }
}

/// Checks that `node`, the optional target of a request, has a node number in `accepting_nodes`.
///
/// # Errors
/// Returns a message that names the nodes that accept requests.
pub fn check_target_node(node: Option<ActorId>, accepting_nodes: RangeInclusive<u16>) -> Result<(), String> {
    let Some(node) = node.filter(|node| !accepting_nodes.contains(&node.number())) else { return Ok(()) };
    let (first, last) = accepting_nodes.into_inner();
    let others = if first == last { format!("n{first}") } else { format!("one of n{first} to n{last}") };
    Err(format!("{node} does not accept requests in this lab. Send the request to {others}"))
}

/// Returns the command that a user would type to repeat a key-value operation, such as `get c1 list`, `put c1 list=milk` or `del
/// c1 list`, or `None` for any other operation. A lab with these commands can implement [`Protocol::by_hand`] with this function.
pub fn key_value_operation_to_command(operation: &OperationRecord) -> Option<String> {
    let OperationRecord { client, key, .. } = operation;
    match (operation.function, operation.input.first()) {
        ("get" | "read", _) => Some(format!("get {client} {key}")),
        ("put" | "write", Some(value)) => Some(format!("put {client} {key}={value}")),
        ("delete", _) => Some(format!("del {client} {key}")),
        _ => None,
    }
}

// --- unique values ---

/// Maps each number to a distinct, readable value for a client to write: `milk`, `rice` and so on, then `milk2` once the words
/// run out. Histories are much faster to check if every write has a unique value.
pub fn unique_value(number: u64) -> Arc<str> {
    const GROCERY_ITEM_NAMES: [&str; 24] = [
        "milk", "rice", "tea", "salt", "bread", "eggs", "soap", "oats", "figs", "beans", "flour", "plums",
        "honey", "corn", "pears", "leeks", "nuts", "kale", "dates", "mint", "limes", "cocoa", "peas",
        "yeast",
    ];
    let count = GROCERY_ITEM_NAMES.len() as u64;
    let word = GROCERY_ITEM_NAMES[usize::try_from(number % count).unwrap_or_default()];
    let round = number / count;
    if round == 0 { word.into() } else { format!("{word}{}", round + 1).into() }
}

/// A per-client generator of [`unique_value`] values. Clients draw from disjoint sets, so no two writes in a run have the same
/// value.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct UniqueValueGenerator {
    generated_count: u64,
}

impl UniqueValueGenerator {
    /// Returns a number that no client in the run has been given before. `client` is the calling client and `client_count` is the
    /// number of clients, which together keep the clients' sequences disjoint.
    pub fn next_number(&mut self, client: ActorId, client_count: u16) -> u64 {
        self.generated_count += 1;
        (self.generated_count - 1) * u64::from(client_count) + u64::from(client.number()) - 1
    }

    /// Returns a readable value, such as `milk`, that no client in the run has been given before. `client` is the calling client and
    /// `client_count` is the number of clients.
    pub fn next_value(&mut self, client: ActorId, client_count: u16) -> Arc<str> {
        unique_value(self.next_number(client, client_count))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clients_share_the_numbers_without_overlap() {
        let share = |client| {
            let mut values = UniqueValueGenerator::default();
            [(); 3].map(|()| values.next_number(ActorId::client(client), 2))
        };
        assert_eq!([share(1), share(2)], [[0, 2, 4], [1, 3, 5]]);
    }

    #[test]
    fn values_are_unique() {
        let mut all: Vec<_> = (0..500).map(unique_value).collect();
        all.sort();
        all.dedup();
        assert_eq!(all.len(), 500);
    }
}
