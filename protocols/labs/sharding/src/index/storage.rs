//! A storage server, which serves clients only while it holds a lease on its membership data from the index.
//!
//! A lease runs from when its lookup was sent. The server renews it halfway through, keeps retrying if there is no response, and
//! stops serving when it expires. The server checks its clock on every request, because the expiry timer fires late after a
//! pause.
//!
//! With `on_path=on` there is no lease, and the server does a lookup for each client request, as S3's servers do.
//!
//! The retry policy decides whether a brief disruption stays brief. With exponential backoff and full jitter (Brooker,
//! “Exponential Backoff and Jitter”, AWS Architecture Blog, 2015), servers that lost their leases together come back one by one.
//! If they retry immediately and at every index server, they form a thundering herd.

use super::Message::{Get, Here, Lookup, LookupResult, OutOfService};
use super::client::random_server;
use super::{Context, Event, Fact, Settings, Timer};
use sim::kit::monitor::push_bounded;
use sim::prelude::*;

/// The maximum number of client requests that may wait for a lookup. Beyond that, the oldest is dropped.
const MAX_REQUESTS_AWAITING_LOOKUP: usize = 100;

/// A client's request that is waiting for a lookup.
#[derive(Clone, Copy, Debug, Serialize)]
struct RequestAwaitingLookup {
    /// The ID of the lookup whose response this request is waiting for.
    lookup_id: u64,
    client: ActorId,
    /// The client's request ID.
    request_id: u64,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct StorageServer {
    /// When the lease expires, on this server's clock. `None` if the server has no lease.
    lease_expires_at: Option<Time>,
    /// The ID of the latest lookup that this server sent to the index. IDs count up from 1.
    last_lookup_id: u64,
    /// The ID of the latest lookup that succeeded.
    last_successful_lookup_id: u64,
    /// When the latest lookup was sent, if it is still outstanding.
    pending_lookup_sent_at: Option<Time>,
    /// The number of consecutive lookup timeouts.
    consecutive_timeouts: u32,
    /// Whether the server does a lookup per request instead of holding a lease.
    uses_lookup_per_request: bool,
    /// The client requests that are waiting for a lookup.
    requests_awaiting_lookup: VecDeque<RequestAwaitingLookup>,
}

impl StorageServer {
    /// Starts the server. At the start of a run it holds a lease and first renews it at a random time. After a crash it has none.
    pub fn start(incarnation: u32, context: &mut Context<'_>) -> Self {
        let Settings { on_path, lease, .. } = *context.settings();
        // A response can outlive a crash, so each incarnation has its own range of lookup IDs.
        let last_lookup_id = u64::from(incarnation) << 32;
        let mut storage = Self { uses_lookup_per_request: on_path, last_lookup_id, ..Self::default() };
        if on_path {
            context.report_fact(Fact::InService);
        } else if incarnation == 0 {
            storage.lease_expires_at = Some(context.monotonic_time() + lease);
            let first = Span(context.new_rng().random_range(0..lease.0 / 2));
            context.set_timer(Timer::Renew, first);
            context.set_timer(Timer::Expire, lease);
            context.report_fact(Fact::InService);
        } else {
            context.report_fact(Fact::OutOfService);
            storage.request_lease(context);
        }
        storage
    }

    /// Whether the server believes that it may serve clients. With leases, this is true from getting a lease until its expiry
    /// timer fires. It is always true if the server consults the index on every request instead.
    pub fn is_in_service(&self) -> bool {
        self.uses_lookup_per_request || self.lease_expires_at.is_some()
    }

    /// Returns the lease's expiry time, or `None` if there is no lease or the server's clock shows that it has expired. The
    /// injected bug `timer_trusted` skips the clock check, so the lease counts as valid until its expiry timer fires.
    fn valid_lease_expiry(&self, context: &Context<'_>) -> Option<Time> {
        let trusts = context.settings().potholes.timer_trusted;
        self.lease_expires_at.filter(|until| trusts || context.monotonic_time() < *until)
    }

    /// The number of consecutive lookup timeouts.
    pub fn consecutive_timeouts(&self) -> u32 {
        self.consecutive_timeouts
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message: LookupResult { number } } => {
                self.on_lookup_response(from, number, context)
            }
            Event::Message { from, message: Get { number } } => self.on_get(from, number, context),
            Event::Timer(Timer::Renew) => self.request_lease(context),
            Event::Timer(Timer::LookupTimeout) => self.on_lookup_timeout(context),
            Event::Timer(Timer::Expire) => {
                self.lease_expires_at = None;
                context.report_fact(Fact::OutOfService);
                context.rule("expire", || {
                    "stops serving clients, because its lease expired before it was renewed".to_owned()
                });
            }
            _ => {}
        }
    }

    /// Asks a random index server to renew the lease, by sending it a lookup. If the injected bug `no_backoff` is on, a retry
    /// goes to every index server.
    fn request_lease(&mut self, context: &mut Context<'_>) {
        self.last_lookup_id += 1;
        self.pending_lookup_sent_at = Some(context.monotonic_time());
        let chosen = random_server(context.settings().index_server_ids(), context);
        let broadcast = context.settings().potholes.no_backoff && self.consecutive_timeouts > 0;
        let (number, tries) = (self.last_lookup_id, u64::from(self.consecutive_timeouts));
        if !broadcast {
            context.rule("renew", || {
                format!("asks {chosen}, a randomly chosen index server, to renew its lease")
            });
        }
        for node in context.settings().index_server_ids().filter(|node| broadcast || *node == chosen) {
            context.report_fact(Fact::LookupSent { node, number, tries });
            context.send(node, Lookup { number });
        }
        context.set_timer(Timer::LookupTimeout, context.settings().timeout);
    }

    /// Abandons a lookup that timed out, and retries after a backoff.
    fn on_lookup_timeout(&mut self, context: &mut Context<'_>) {
        self.pending_lookup_sent_at = None;
        self.consecutive_timeouts = self.consecutive_timeouts.saturating_add(1);
        if context.settings().potholes.no_backoff {
            context.rule("retry", || {
                let timeouts = pluralize(self.consecutive_timeouts.into(), "timeout");
                format!("retries immediately at every index server after {timeouts}")
            });
            return self.request_lease(context);
        }
        let Settings { timeout, backoff, .. } = *context.settings();
        let limit = (timeout * (1 << self.consecutive_timeouts.min(20))).min(backoff);
        let pause = Span(context.new_rng().random_below(limit.0));
        context.rule("retry", || {
            let millis = pause.0 / 1_000_000;
            format!("backs off for {millis} ms before retrying (a random delay of up to {limit})")
        });
        context.set_timer(Timer::Renew, pause.max(Span::micros(1)));
    }

    /// Handles the response of index server `from` to the lookup with ID `number`. With leases, it renews the lease if that
    /// lookup is still outstanding, and otherwise discards the response. With a lookup per request, it serves the client that was
    /// waiting for the lookup.
    fn on_lookup_response(&mut self, from: ActorId, number: u64, context: &mut Context<'_>) {
        if self.uses_lookup_per_request {
            return self.serve_request_after_lookup(from, number, context);
        }
        let (now, lease) = (context.monotonic_time(), context.settings().lease);
        let is_current = |asked: &Time| number == self.last_lookup_id && now < *asked + lease;
        let Some(asked) = self.pending_lookup_sent_at.filter(is_current) else {
            let shown = sim::kit::strip_incarnation_bits(number);
            if self.last_successful_lookup_id == number {
                return context
                    .rule("lease", || format!("ignores a duplicate response to lookup request {shown}"));
            }
            context.rule("lease", || {
                format!("discards {from}'s response, because lookup {shown} has already timed out")
            });
            return context.report_fact(Fact::Late { node: from, number });
        };
        self.last_successful_lookup_id = number;
        let left = (asked + lease).since(now);
        context.report_fact(Fact::Leased { number, back: self.lease_expires_at.is_none() });
        context
            .rule("lease", || format!("renews its lease, which now has {} of {lease} left", left.rounded()));
        self.lease_expires_at = Some(asked + lease);
        (self.pending_lookup_sent_at, self.consecutive_timeouts) = (None, 0);
        context.cancel_timer(Timer::LookupTimeout);
        context.set_timer(Timer::Expire, left);
        // Renew after half the lease, with jitter so that servers do not stay in lockstep.
        let jitter = Span(context.new_rng().random_range(0..lease.0 / 8));
        context.set_timer(Timer::Renew, Span(lease.0 / 2) + jitter);
    }

    /// Handles a client's request. With leases, the server serves it if its lease is valid, and otherwise rejects it. With a
    /// lookup per request, the server queries the index and holds the request until the index responds.
    fn on_get(&mut self, from: ActorId, request_id: u64, context: &mut Context<'_>) {
        if self.uses_lookup_per_request {
            self.defer_request_until_lookup(from, request_id, context);
        } else if let Some(until) = self.valid_lease_expiry(context) {
            let now = context.monotonic_time();
            context.rule("serve", || {
                let (left, over) = (until.since(now).rounded(), now.since(until).rounded());
                if now < until {
                    return format!("serves {from}, because its lease has {left} left");
                }
                format!("serves {from} without checking the clock, although its lease expired {over} ago")
            });
            context.concerns(&from);
            context.report_fact(Fact::Served { client: from });
            context.send(from, Here { number: request_id });
        } else {
            context.rule("serve", || format!("rejects {from}'s request, because it has no valid lease"));
            context.send(from, OutOfService { number: request_id });
        }
    }

    /// Holds a client's request and sends a lookup for it.
    fn defer_request_until_lookup(&mut self, client: ActorId, request_id: u64, context: &mut Context<'_>) {
        self.last_lookup_id += 1;
        let node = random_server(context.settings().index_server_ids(), context);
        context.report_fact(Fact::LookupSent { node, number: self.last_lookup_id, tries: 0 });
        context.rule("serve", || {
            format!("holds {client}'s request until index server {node} responds to a lookup")
        });
        context.send(node, Lookup { number: self.last_lookup_id });
        let held = RequestAwaitingLookup { lookup_id: self.last_lookup_id, client, request_id };
        push_bounded(&mut self.requests_awaiting_lookup, held, MAX_REQUESTS_AWAITING_LOOKUP);
    }

    /// Serves the client request that was waiting for lookup `lookup_id`, which index server `from` has just answered. The server
    /// cannot tell whether the client is still waiting.
    fn serve_request_after_lookup(&mut self, from: ActorId, lookup_id: u64, context: &mut Context<'_>) {
        let index = self.requests_awaiting_lookup.iter().position(|held| held.lookup_id == lookup_id);
        let Some(held) = index.and_then(|index| self.requests_awaiting_lookup.remove(index)) else {
            return context.report_fact(Fact::Late { node: from, number: lookup_id });
        };
        context.report_fact(Fact::Served { client: held.client });
        context.send(held.client, Here { number: held.request_id });
    }
}
