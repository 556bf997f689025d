//! The front end, the services and the store. All three serve requests, and the first two also make calls.

use super::cache::Cache;
use super::caller::{CallPurpose, FinishedCall, OutboundCallManager};
use super::client::{UserCommand, parse_command};
use super::server::{ReceivedRequest, RequestProcessingConfig, RequestProcessor, build_received_request};
use super::settings::{FRONT_END_NODE, QueueDiscipline, Settings};
use super::{Context, Event, Fact, ItemKey, Message, ResponseStatus, Timer};
use sim::prelude::*;

pub use super::fact::Tier;

impl Tier {
    pub fn of_node(node: ActorId, settings: &Settings) -> Self {
        match node {
            FRONT_END_NODE => Tier::FrontEnd,
            node if node == settings.store_node() => Tier::Store,
            _ => Tier::Service,
        }
    }

    /// The processing costs and queueing policy of this tier.
    pub fn request_processing_config(self, settings: &Settings) -> RequestProcessingConfig {
        let (queue, order) = (settings.queue_limit, settings.order);
        let (work, refusal, limit, order) = match self {
            Tier::FrontEnd => (settings.front_time, Span::ZERO, queue.saturating_mul(4), order),
            Tier::Service => (settings.service_time, settings.shed_time, queue, order),
            // The store models an off-the-shelf product: it serves in arrival order and ignores deadlines.
            Tier::Store => (settings.store_time, Span::ZERO, STORE_QUEUE_LIMIT, QueueDiscipline::Fifo),
        };
        RequestProcessingConfig { work, refusal, limit, looks: self != Tier::Store, order }
    }
}

/// The most requests that the backing store holds before it rejects new ones as overloaded.
const STORE_QUEUE_LIMIT: u32 = 2_000;

#[derive(Clone, Debug, Serialize)]
pub struct Node {
    tier: Tier,
    request_processor: RequestProcessor,
    outbound_calls: OutboundCallManager,
    cache: Cache,
    /// The highest limit on concurrent store reads (the bulkhead) that has applied since the node started. The
    /// `BulkheadRespected` invariant uses this instead of the current setting, which can be lowered while reads are still in
    /// flight.
    bulkhead_limit: u32,
}

impl Node {
    /// Creates the node's in-memory state. A service starts with a warm cache on its first start, and a cold one after a restart.
    pub fn start(recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let tier = Tier::of_node(context.me(), context.settings());
        context.report_fact(Fact::Serves { part: tier });
        let (request_processor, cache) = Default::default();
        let outbound_calls = OutboundCallManager::new(recovery);
        let &Settings { bulkhead: bulkhead_limit, clients, .. } = context.settings();
        let mut node = Self { tier, request_processor, outbound_calls, cache, bulkhead_limit };
        match (tier, recovery.starts) {
            (Tier::Service, 0) => node.warm_cache(context),
            (Tier::Service, _) => context.report_fact(Fact::CacheEmpty),
            (Tier::FrontEnd, 1..) => context.broadcast(client_ids(clients), &Message::Hello),
            _ => {}
        }
        node
    }

    /// Caches every key with a random remaining lifetime, so that a run begins in the steady state.
    fn warm_cache(&mut self, context: &mut Context<'_>) {
        let mut draw = context.new_rng();
        for key in (0..context.settings().keys).map(ItemKey) {
            let ttl = context.settings().apply_jitter(context.settings().cache_ttl, &mut draw);
            let past =
                if context.settings().potholes.no_jitter { 0 } else { draw.random_range(0..ttl.0.max(1)) };
            self.cache.insert(key, context.monotonic_time() + Span(ttl.0 - past.min(ttl.0)));
            context.report_fact(Fact::Cached { key, size: self.cache.cached_key_count() });
        }
    }

    pub fn tier(&self) -> Tier {
        self.tier
    }

    pub fn request_processor(&self) -> &RequestProcessor {
        &self.request_processor
    }

    pub fn outbound_calls(&self) -> &OutboundCallManager {
        &self.outbound_calls
    }

    pub fn cache(&self) -> &Cache {
        &self.cache
    }

    /// The maximum number of store reads that the node may have in flight.
    pub fn bulkhead_limit(&self) -> u32 {
        self.bulkhead_limit
    }

    /// Returns the number of incoming requests that this node has processed but cannot answer until the next tier responds.
    pub fn requests_awaiting_callee_count(&self) -> u32 {
        match self.tier {
            Tier::FrontEnd => self.outbound_calls.open_call_count(),
            // Without coalescing, each waiting request is a separate call.
            Tier::Service => self.cache.waiter_count().max(self.outbound_calls.open_call_count()),
            Tier::Store => 0,
        }
    }

    pub(super) fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(timer) => self.on_timer(timer, context),
            Event::LabCommand { verb, words }
                if parse_command(&verb, &words) == Ok(UserCommand::FlushCache) =>
            {
                self.flush_cache(context)
            }
            _ => {}
        }
    }

    pub fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Request { call, attempt, key, left } => {
                let job = build_received_request(from, call, attempt, key, left, context);
                let policy = self.tier.request_processing_config(context.settings());
                let awaiting_callee = self.requests_awaiting_callee_count();
                self.request_processor.enqueue_or_shed(job, awaiting_callee, &policy, context);
            }
            Message::Reply { call, attempt, key, answer } => {
                // A response that is too late for its call can still fill the cache, unless coalescing is off.
                let fills_cache = answer == ResponseStatus::Ok && self.tier == Tier::Service;
                if fills_cache && !context.settings().potholes.cache_stampede {
                    self.fill_cache(key, context);
                }
                let done = self.outbound_calls.on_reply(from, call, attempt, answer, context);
                self.on_call_finished(done, context);
            }
            Message::Hello => {}
        }
        self.serve_next_request(context);
    }

    pub fn on_timer(&mut self, timer: Timer, context: &mut Context<'_>) {
        let mut done = None;
        match timer {
            Timer::Next => {
                if let Some(job) = self.request_processor.on_work_slice_done(context) {
                    self.on_request_processed(job, context);
                }
            }
            Timer::Attempt(call) => done = self.outbound_calls.on_attempt_timeout(call, context),
            Timer::Hedge(call) => self.outbound_calls.on_hedge_timer(call, context),
            Timer::Retry(call) => done = self.outbound_calls.on_backoff_elapsed(call, context),
            Timer::Deadline(call) => done = self.outbound_calls.on_deadline(call, context),
            Timer::NextCall(_) | Timer::SurgeEnd => {}
        }
        self.on_call_finished(done, context);
        self.serve_next_request(context);
    }

    /// Handles the `flush` command by emptying a service's cache.
    pub fn flush_cache(&mut self, context: &mut Context<'_>) {
        if self.tier != Tier::Service {
            context.refuse_command("only services have a cache");
            let reason = "ignores the flush command because only services have a cache";
            return context.note_decision(|| reason.to_owned());
        }
        self.cache.flush();
        context.report_fact(Fact::CacheEmpty);
    }

    /// Starts processing the next queued request, unless the node is already processing one. Then records any change in its
    /// backlog in the trace and, for a service, any change between busy and idle.
    fn serve_next_request(&mut self, context: &mut Context<'_>) {
        let policy = self.tier.request_processing_config(context.settings());
        self.request_processor.serve_next_if_idle(&policy, context);
        self.request_processor.report_backlog_if_changed(self.requests_awaiting_callee_count(), context);
        if self.tier == Tier::Service {
            self.request_processor.report_busy_state(context);
        }
    }

    /// Replies to a request whose processing has finished, or makes the downstream call that it needs.
    fn on_request_processed(&mut self, job: ReceivedRequest, context: &mut Context<'_>) {
        let key = job.key;
        match self.tier {
            Tier::Store => job.reply(ResponseStatus::Ok, context),
            Tier::FrontEnd => {
                let done = self.forward_to_next_tier(job, context);
                self.on_call_finished(done, context);
            }
            Tier::Service if self.cache.is_fresh(key, context.monotonic_time()) => {
                context.rule("cache", || format!("finds {key} in its cache"));
                job.reply(ResponseStatus::Ok, context);
            }
            Tier::Service if context.settings().potholes.cache_stampede => {
                let bulkhead = context.settings().bulkhead;
                context.rule("cache", || {
                    let count = self.outbound_calls.open_call_count();
                    let reason = if self.outbound_calls.open_call_keys().any(|other| other == key) {
                        "it is already reading that key"
                    } else if count >= bulkhead {
                        "its bulkhead is full"
                    } else {
                        // The correct rule would start this read too, so it is described in the same words.
                        return format!("misses {key} and needs a store read, with {count} in flight and a bulkhead of {bulkhead}");
                    };
                    let reads = pluralize(count.into(), "read");
                    format!("misses {key} and reads it from the store, although {reason} ({reads} in flight)")
                });
                context.concerns(&key);
                let done = self.forward_to_next_tier(job, context);
                self.report_store_read(key, context);
                self.on_call_finished(done, context);
            }
            Tier::Service => {
                if self.cache.coalesce_store_read(job) {
                    context.rule("cache", || {
                        format!("misses {key} and waits for the read that another request began")
                    });
                    context.report_fact(Fact::Coalesced { key });
                } else {
                    let bulkhead = context.settings().bulkhead;
                    context.rule("cache", || format!("misses {key} and needs a store read, with {} in flight and a bulkhead of {bulkhead}", self.outbound_calls.open_call_count()));
                }
                self.start_store_reads(context);
            }
        }
    }

    /// Starts a call to the next tier for the key that `request` asks for, with the same deadline. Returns the failed call
    /// at once if circuit breakers or throttles block every callee, and otherwise `None`.
    fn forward_to_next_tier(
        &mut self,
        request: ReceivedRequest,
        context: &mut Context<'_>,
    ) -> Option<FinishedCall> {
        let time_left = request.time_left(context);
        self.outbound_calls.start_call(CallPurpose::Job(request), request.key, time_left, context)
    }

    /// Starts store reads for the keys that missed the cache, oldest first, until the limit on concurrent reads (the bulkhead) is
    /// reached.
    fn start_store_reads(&mut self, context: &mut Context<'_>) {
        self.bulkhead_limit = self.bulkhead_limit.max(context.settings().bulkhead);
        while self.outbound_calls.open_call_count() < context.settings().bulkhead {
            let Some(key) = self.cache.pop_key_awaiting_store_read() else { break };
            let settings = context.settings();
            let time = settings.store_timeout * u64::from(settings.max_attempts_for(context.me()));
            let done = self.outbound_calls.start_call(CallPurpose::CacheFill, key, time, context);
            self.report_store_read(key, context);
            if let Some(done) = done {
                self.reply_to_store_read_waiters(&done, context);
            }
        }
    }

    fn report_store_read(&self, key: ItemKey, context: &mut Context<'_>) {
        context.report_fact(Fact::Fetches { key, on_way: self.outbound_calls.open_call_count() });
    }

    /// Sends the result of the outbound call `done` to the incoming requests that were waiting for it. Does nothing if `done` is
    /// `None`.
    fn on_call_finished(&mut self, done: Option<FinishedCall>, context: &mut Context<'_>) {
        let Some(done) = done else { return };
        match done.cause {
            CallPurpose::Job(job) => {
                if done.answer == ResponseStatus::Ok && self.tier == Tier::Service {
                    self.fill_cache(done.key, context);
                }
                job.reply(done.answer, context);
            }
            CallPurpose::CacheFill => {
                self.reply_to_store_read_waiters(&done, context);
                self.start_store_reads(context);
            }
            CallPurpose::Wish(_) => {}
        }
    }

    /// Replies to all requests that were waiting for a finished store read.
    fn reply_to_store_read_waiters(&mut self, store_read: &FinishedCall, context: &mut Context<'_>) {
        let is_ok = store_read.answer == ResponseStatus::Ok;
        let answer = if is_ok { ResponseStatus::Ok } else { ResponseStatus::DownstreamFailed };
        for job in self.cache.take_waiters(store_read.key) {
            job.reply(answer, context);
        }
    }

    fn fill_cache(&mut self, key: ItemKey, context: &mut Context<'_>) {
        let mut draw = context.new_rng();
        let ttl = context.settings().apply_jitter(context.settings().cache_ttl, &mut draw);
        self.cache.insert(key, context.monotonic_time() + ttl);
        context.rule("fill", || format!("caches {key} for {}", ttl.rounded()));
        context.concerns(&key);
        context.report_fact(Fact::Cached { key, size: self.cache.cached_key_count() });
    }
}

#[cfg(test)]
impl Node {
    /// An idle node with `count` requests in its queue.
    pub(super) fn with_queued_requests(tier: Tier, count: usize) -> Self {
        let (request_processor, outbound_calls) = (
            RequestProcessor::with_queued_requests(count),
            OutboundCallManager::new(RecoveryInfo::default()),
        );
        Self { tier, request_processor, outbound_calls, cache: Cache::default(), bulkhead_limit: 1 }
    }
}
