//! A message board server: timestamps posts with five clocks, publishes them, receives other servers' posts,
//! and pins posts while it holds the lease.
//!
//! - Timestamping: `Server::on_post` reads all clocks at once and logs the post. `Server::publish_ready_posts`
//!   publishes it after commit wait.
//! - Receiving: `Server::on_replicated_posts` merges received timestamps into the logical clocks.
//! - Anti-entropy: each server periodically asks another for missing posts (`Server::on_gossip_request`).
//! - Clock synchronisation: `Server::on_time_response`.
//! - The lease: [`super::lease`].

use super::durable::PostRequestOutcome;
use super::fact::{self, ClockCorrection};
use super::lease::LeaseState;
use super::message::{ClientRequest, Response};
use super::post::PostBuffer;
use super::settings::ClockCorrectionPolicy;
use super::{
    Context, DurableState, Event, Fact, LogEntry, MaxSeenTimestamps, Message, Post, PostId, Settings, Timer,
    Timestamps,
};
use crate::logical::{HybridClock, LamportClock, VectorClock};
use crate::sync::{ClockCorrectionMethod, CorrectedWallClock, NtpExchange, signed_difference_nanos};
use crate::truetime::{TimeInterval, TrueTime};
use sim::prelude::*;

/// The maximum number of unpublished posts, which are waiting for a disk sync or in commit wait. At this limit, a server ignores
/// new posts.
const MAX_UNPUBLISHED_POSTS: usize = 24;
/// The maximum number of posts in one message.
const MAX_POSTS_PER_MESSAGE: usize = 16;
/// The smallest clock correction that a server reports as an event, in nanoseconds.
const MIN_REPORTED_CLOCK_CORRECTION_NANOS: u64 = 100_000;
/// The longest interval between a server's requests to the time server until its clock is first synchronised.
const INITIAL_TIME_SYNC_INTERVAL: Span = Span::millis(100);

/// A post that a server has timestamped but not yet made visible. It is waiting for a disk sync or for commit wait to end.
#[derive(Clone, Debug, Serialize)]
pub struct UnpublishedPost {
    /// The post, with its timestamps.
    pub post: Arc<Post>,
    /// The sync that makes the post durable, or `None` once it has completed.
    pub sync: Option<SyncId>,
}

/// A server that holds a replica of the message board, and timestamps posts with its wall, Lamport, vector, hybrid logical and
/// TrueTime clocks.
#[derive(Clone, Debug, Serialize)]
pub struct Server {
    server_index: u16,
    lamport_clock: LamportClock,
    vector_clock: VectorClock,
    hybrid_clock: HybridClock,
    wall_clock: CorrectedWallClock,
    truetime: TrueTime,
    /// The highest commit timestamp that this server has assigned.
    last_commit_timestamp: Time,
    /// The posts visible to readers at this server. There is one buffer for each server that accepts posts, in the order of
    /// `Settings::server_index`.
    posts_by_origin: Vec<PostBuffer>,
    unpublished_posts: VecDeque<UnpublishedPost>,
    /// The sequence number of the latest request sent to the time server to synchronise the clock.
    last_time_poll_number: u64,
    /// The outcome of each client's last request to post.
    last_outcome_by_client: SortedMap<ActorId, PostRequestOutcome>,
    /// The post that this server last pinned to the top of the board, as `(lease epoch, text)`. Pinning requires a lease, and the
    /// epoch identifies the one that the server held.
    last_pinned_post: Option<(u64, Arc<str>)>,
    lease_state: LeaseState,
}

impl Server {
    /// Starts a server, or recovers it from its log after a crash. The wall, Lamport, vector and hybrid clocks resume from the
    /// timestamps of the last logged post. TrueTime starts unsynchronised.
    pub fn start(log: &DurableState, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let (servers, server_index) = (context.settings().servers, Settings::server_index(context.me()));
        let newest = log.posts.iter().next_back();
        let stamps = newest.map(|post| &post.stamps);
        let mut posts_by_origin = vec![PostBuffer::default(); usize::from(servers)];
        let (seen, unpublished): (Vec<_>, _) = log.posts.iter().partition(|it| it.id.number <= log.told);
        seen.into_iter().for_each(|post| posts_by_origin[usize::from(server_index)].push(Arc::clone(post)));
        context.report_fact(Fact::ServerStarted { posts: log.posts.last_post_number() });
        context.set_timer(Timer::Poll, Span(1));
        context.set_timer(Timer::Gossip, context.settings().gossip_interval);
        let already_durable = |post: &Arc<Post>| UnpublishedPost { post: Arc::clone(post), sync: None };
        Self {
            server_index,
            lamport_clock: stamps.map_or(LamportClock::default(), |stamps| stamps.lamport),
            vector_clock: stamps.map_or_else(|| VectorClock::new(servers), |stamps| stamps.vector.clone()),
            hybrid_clock: stamps.map_or(HybridClock::default(), |stamps| stamps.hybrid),
            wall_clock: CorrectedWallClock::new(stamps.map_or(Time::ZERO, |stamps| stamps.wall)),
            truetime: TrueTime::default(),
            last_commit_timestamp: stamps.map_or(Time::ZERO, |stamps| stamps.commit),
            posts_by_origin,
            unpublished_posts: unpublished.into_iter().map(already_durable).collect(),
            last_time_poll_number: recovery.first_request_number(),
            last_outcome_by_client: log.requests.clone(),
            last_pinned_post: None,
            lease_state: LeaseState::start(recovery, context),
        }
    }

    // --- accessors ---

    /// The current values of the three logical clocks.
    pub fn logical_clocks(&self) -> (LamportClock, &VectorClock, HybridClock) {
        (self.lamport_clock, &self.vector_clock, self.hybrid_clock)
    }

    /// The corrected wall clock.
    pub fn wall_clock(&self) -> &CorrectedWallClock {
        &self.wall_clock
    }

    /// The TrueTime clock.
    pub fn truetime(&self) -> &TrueTime {
        &self.truetime
    }

    /// The published posts, indexed by the server that accepted them.
    pub fn posts_by_origin(&self) -> &[PostBuffer] {
        &self.posts_by_origin
    }

    /// The posts that this server has accepted but not yet made visible. They are waiting for a disk sync or for commit wait to
    /// end.
    pub fn unpublished_posts(&self) -> impl Iterator<Item = &UnpublishedPost> {
        self.unpublished_posts.iter()
    }

    /// The number of posts that this server has timestamped.
    pub fn last_own_post_number(&self) -> u32 {
        let published = self.last_post_number_from(self.server_index).unwrap_or(0);
        self.unpublished_posts.back().map_or(published, |pending| pending.post.id.number)
    }

    /// The number of the last published post from the server with this index, if that server exists.
    fn last_post_number_from(&self, server_index: u16) -> Option<u32> {
        self.posts_by_origin.get(usize::from(server_index)).map(PostBuffer::last_post_number)
    }

    /// This server's lease state.
    pub fn lease_state(&self) -> &LeaseState {
        &self.lease_state
    }

    /// The post that this server last pinned to the top of the board, as `(lease epoch, text)`. Pinning requires a lease, and the
    /// epoch identifies the one that the server held.
    pub fn last_pinned_post(&self) -> Option<&(u64, Arc<str>)> {
        self.last_pinned_post.as_ref()
    }

    // --- events ---

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::Poll) => self.poll_time_server(context),
            Event::Timer(Timer::CommitWait) => self.publish_ready_posts(context),
            Event::Timer(Timer::Gossip) => self.send_gossip_request(context),
            Event::Timer(Timer::Renew) => self.lease_state.request_lease(context),
            Event::Timer(Timer::LeaseExpiry) => {
                let wall = self.read_wall_clock(context);
                self.lease_state.on_expiry_timer(wall, context);
            }
            Event::Synced(sync) => {
                for pending in &mut self.unpublished_posts {
                    pending.sync.take_if(|awaited| *awaited <= sync);
                }
                self.publish_ready_posts(context);
            }
            _ => {}
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Time { number, sent, received, answered } if number == self.last_time_poll_number => {
                let exchange = NtpExchange { sent, received, answered, heard: context.monotonic_time() };
                self.on_time_response(&exchange, context);
            }
            Message::Posts { posts, skip } => self.on_replicated_posts(&posts, skip, context),
            Message::Gossip { counts } => self.on_gossip_request(from, &counts, context),
            Message::Lease { number, epoch, until } => {
                self.lease_state.on_lease_granted(number, epoch, until, context)
            }
            Message::LeaseRefused { holder } => self.lease_state.on_lease_refused(holder),
            Message::Request { number, ask, told } => match ask {
                ClientRequest::Post(text) => self.on_post(from, number, text, told.as_deref(), context),
                ClientRequest::Read => self.on_read(from, number, context),
                ClientRequest::Pin(text) => self.on_pin_post_request(from, number, text, context),
            },
            _ => {}
        }
    }

    fn on_read(&self, client: ActorId, number: u64, context: &mut Context<'_>) {
        let newest = self.last_post_in_sort_order(context.settings()).cloned();
        context.rule("read", || match &newest {
            Some(post) => format!("returns “{}”, which sorts last", post.text),
            None => "returns nothing, because the board is empty".to_owned(),
        });
        context.concerns(&newest.as_ref().map(|post| (post.id, &post.text)));
        context.send(client, Message::Reply { number, answer: Response::Last(newest) });
    }

    fn on_pin_post_request(
        &mut self,
        client: ActorId,
        number: u64,
        text: Arc<str>,
        context: &mut Context<'_>,
    ) {
        let wall = self.read_wall_clock(context);
        let lease = self.lease_state.unexpired_lease_epoch(wall, context);
        let now = context.monotonic_time();
        let expired = self.lease_state.held_lease().filter(|it| it.until <= now);
        context.rule("pin", || match lease {
Some(epoch) if let Some(held) = expired => format!("pins the post “{text}”, because its wall clock reads {wall} and lease {epoch} lasts until {}, \
                 although the lease expired {} ago by its monotonic clock", held.until_wall, now.since(held.until).rounded()),
            Some(epoch) => format!("pins the post, because lease {epoch} is valid by its own clock"),
            None => "redirects the client, because it holds no valid lease".to_owned(),
        });
        context.concerns(&text);
        let Some(epoch) = lease else {
            let answer = Response::NotMine(self.lease_state.known_leaseholder());
            return context.send(client, Message::Reply { number, answer });
        };
        context.report_fact(Fact::Pinned { epoch, text: Arc::clone(&text) });
        self.last_pinned_post = Some((epoch, text));
        context.send(client, Message::Reply { number, answer: Response::Pinned(epoch) });
    }

    /// The post that sorts last on the board.
    pub fn last_post_in_sort_order(&self, settings: &Settings) -> Option<&Arc<Post>> {
        self.posts_by_origin.iter().flat_map(PostBuffer::iter).max_by_key(|post| settings.sort_key(post))
    }

    // --- timestamping ---

    /// Reads this server's wall clock, including the correction from synchronising with the time server. The reading can go
    /// backwards only with the `step_backwards` bug.
    fn read_wall_clock(&mut self, context: &mut Context<'_>) -> Time {
        let may_go_back = context.settings().potholes.step_backwards;
        let last = self.wall_clock.last_reading();
        let now = self.wall_clock.read(context.wall_clock(), context.monotonic_time(), may_go_back);
        if now < last {
            context.rule("synchronise", || {
                format!("lets its wall clock go back from {last} to {now} instead of holding it")
            });
        }
        now
    }

    /// The current TrueTime interval, or `None` before the first synchronisation.
    fn truetime_now(&self, context: &Context<'_>) -> Option<TimeInterval> {
        self.truetime.now(context.monotonic_time(), context.settings().rate)
    }

    /// Returns how far the hybrid timestamp `stamp` is ahead of the wall-clock reading `wall`, if that is too far to accept. The
    /// limit is the `max_offset` setting. Returns `None` if the timestamp is within the limit, or if the `no_max_offset` bug
    /// disables the check.
    fn excessive_clock_lead(&self, stamp: HybridClock, wall: Time, context: &Context<'_>) -> Option<Span> {
        let ahead = stamp.latest.since(wall);
        (ahead > context.settings().max_offset && !context.settings().potholes.no_max_offset).then_some(ahead)
    }

    /// Merges received timestamps into the logical clocks.
    fn merge_timestamps(&mut self, seen: &MaxSeenTimestamps, wall: Time) {
        self.lamport_clock.merge(seen.lamport);
        self.vector_clock.merge(&seen.vector);
        self.hybrid_clock.merge(seen.hybrid, wall);
    }

    /// Timestamps and logs a client's new post, unless the request is a duplicate. The request is ignored if the clock is not
    /// synchronised yet or too many posts are pending. It is rejected if `seen`, the highest timestamps that the client has seen,
    /// is too far in the future.
    fn on_post(
        &mut self,
        client: ActorId,
        request: u64,
        text: Arc<str>,
        seen: Option<&MaxSeenTimestamps>,
        context: &mut Context<'_>,
    ) {
        if self.last_outcome_by_client.get(&client).is_some_and(|newest| request <= newest.number) {
            return self.on_duplicate_post(client, request, context);
        }
        let Some(interval) = self.truetime_now(context) else {
            return context
                .rule("stamp", || "ignores the post because its clock is not synchronised yet".to_owned());
        };
        if self.unpublished_posts.len() >= MAX_UNPUBLISHED_POSTS {
            return context.rule("stamp", || {
                format!(
                    "ignores the post because {MAX_UNPUBLISHED_POSTS} posts are already waiting to be published"
                )
            });
        }
        let wall = self.read_wall_clock(context);
        if let Some(seen) = seen {
            if let Some(ahead) = self.excessive_clock_lead(seen.hybrid, wall, context) {
                context.rule("stamp", || {
                    let ahead = ahead.rounded();
                    format!("rejects the post, whose client has seen a timestamp {ahead} in the future")
                });
                context.report_fact(Fact::Declined { client, ahead });
                context.write(LogEntry::Refused { client, request });
                let outcome = PostRequestOutcome { number: request, post: None };
                self.last_outcome_by_client.insert(client, outcome);
                return send_rejection_once_durable(client, request, context);
            }
            explain_excessive_lead(client, &text, seen.hybrid, wall, context);
            self.merge_timestamps(seen, wall);
        }
        self.vector_clock.tick(self.server_index);
        let stamps = Timestamps {
            wall,
            lamport: self.lamport_clock.tick(),
            vector: self.vector_clock.clone(),
            hybrid: self.hybrid_clock.tick(wall),
            interval,
            commit: interval.latest.max(self.last_commit_timestamp + Span(1)),
        };
        self.explain_timestamps(&text, &stamps, context);
        self.last_commit_timestamp = stamps.commit;
        let id =
            PostId { origin: context.me(), number: self.vector_clock.counter_at_index(self.server_index) };
        let post = Arc::new(Post { id, client, request, text, stamps });
        self.last_outcome_by_client.insert(client, PostRequestOutcome::accepted(&post));
        context.report_fact(Fact::Posted { post: Arc::clone(&post), order: context.settings().order });
        context.write(LogEntry::Post(Arc::clone(&post)));
        let sync = Some(context.sync());
        self.unpublished_posts.push_back(UnpublishedPost { post, sync });
    }

    fn explain_timestamps(&self, text: &str, stamps: &Timestamps, context: &mut Context<'_>) {
        let Timestamps { wall, lamport, vector, hybrid, interval, commit } = stamps;
        let Settings { potholes, apart, .. } = *context.settings();
        let uncertainty = |it: &TimeInterval| fact::format_nanos(fact::to_signed_nanos(it.uncertainty()));
        if potholes.fixed_uncertainty
            && let Some(wider) = self.truetime.now(context.monotonic_time(), apart)
        {
            context.rule("synchronise", || format!("still assumes an uncertainty of ±{} for “{text}”, instead of widening it to ±{} for the drift \
                     since it synchronised", uncertainty(interval), uncertainty(&wider)));
            context.concerns(text);
        }
        context.rule("stamp", || {
let sort_key = match potholes.order_by_wall {
true if hybrid.latest > *wall => format!(", and sorts it by the wall clock, although it has seen the later time {}", hybrid.latest),
true => ", and sorts it by the wall clock".to_owned(),
false => String::new(), };
format!("timestamps the post “{text}” with wall clock {wall}, Lamport {lamport}, vector {vector}, hybrid \
                 {hybrid} and commit {commit} (TrueTime: {interval}){sort_key}")
});
        context.concerns(text);
    }

    /// Handles a duplicate request. Repeats the response, unless the post is still pending and will be
    /// acknowledged later.
    fn on_duplicate_post(&mut self, client: ActorId, request: u64, context: &mut Context<'_>) {
        context.report_fact(Fact::Duplicate { client, number: request });
        let last = self.last_outcome_by_client.get(&client);
        let Some(known) = last.filter(|known| known.number == request) else { return };
        let Some(post) = &known.post else { return send_rejection_once_durable(client, request, context) };
        if !self.unpublished_posts.iter().any(|pending| pending.post.id == post.id) {
            let answer = Response::Posted(Arc::clone(post));
            context.send(client, Message::Reply { number: request, answer });
        }
    }

    /// Publishes this server's pending posts that are durable and whose commit timestamps have certainly passed (commit wait;
    /// Corbett et al., section 4.1.2). Publishing acknowledges the post, shows it to readers and sends it to the other servers.
    fn publish_ready_posts(&mut self, context: &mut Context<'_>) {
        while let Some(UnpublishedPost { post, sync: None }) = self.unpublished_posts.front() {
            let (rate, commit) = (context.settings().rate, post.stamps.commit);
            let waited = !context.settings().potholes.no_commit_wait;
            if waited {
                let Some(now) = self.truetime_now(context) else { return };
                if let Some(wait) = TrueTime::remaining_commit_wait(now, commit, rate) {
                    context.rule("commit-wait", || {
                        format!(
                            "stays in commit wait until {commit} has certainly passed; the time could \
                             still be as early as {}",
                            now.earliest
                        )
                    });
                    return context.set_timer(Timer::CommitWait, wait);
                }
            }
            let Some(UnpublishedPost { post, .. }) = self.unpublished_posts.pop_front() else { return };
            context.write(LogEntry::Told(post.id.number));
            let text = Arc::clone(&post.text);
            context.rule("commit-wait", || {
                let wait = if waited { "after" } else { "without" };
                format!("publishes “{text}” {wait} waiting until {commit} has certainly passed")
            });
            context.concerns(&(post.id, &text));
            context.report_fact(Fact::Published { id: post.id, text, commit, waited });
            let answer = Response::Posted(Arc::clone(&post));
            context.send(post.client, Message::Reply { number: post.request, answer });
            let news = Message::Posts { posts: [Arc::clone(&post)].into(), skip: false };
            context.broadcast(self.other_servers(context), &news);
            self.posts_by_origin[usize::from(self.server_index)].push(post);
        }
    }

    // --- receiving ---

    fn other_servers(&self, context: &Context<'_>) -> Vec<ActorId> {
        context.settings().server_ids().filter(|node| *node != context.me()).collect()
    }

    fn on_replicated_posts(&mut self, posts: &[Arc<Post>], may_skip_gap: bool, context: &mut Context<'_>) {
        for (index, post) in posts.iter().enumerate() {
            let server_index = Settings::server_index(post.id.origin);
            let Some(last) = self.last_post_number_from(server_index) else { return };
            if server_index == self.server_index || post.id.number <= last {
                continue;
            }
            if post.id.number > last + 1 && !(may_skip_gap && index == 0) {
                return context.note_decision(|| {
                    format!("ignores post {} until it has fetched an earlier post that is missing", post.id)
                });
            }
            if !self.try_add_remote_post(post, context) {
                return;
            }
        }
    }

    /// Adds another server's post to the board. Returns false, and rejects it, if its timestamp is too far
    /// ahead.
    fn try_add_remote_post(&mut self, post: &Arc<Post>, context: &mut Context<'_>) -> bool {
        let wall = self.read_wall_clock(context);
        if let Some(ahead) = self.excessive_clock_lead(post.stamps.hybrid, wall, context) {
            context.rule("merge", || {
                format!("rejects “{}”, whose timestamp is {} in the future", post.text, ahead.rounded())
            });
            context.report_fact(Fact::Refused { id: post.id, ahead });
            return false;
        }
        explain_excessive_lead(post.id.origin, &post.text, post.stamps.hybrid, wall, context);
        self.merge_timestamps(&MaxSeenTimestamps::from_timestamps(&post.stamps), wall);
        context.rule("merge", || {
            let (lamport, vector, hybrid) = self.logical_clocks();
            format!("advances to Lamport {lamport}, vector {vector} and hybrid {hybrid}")
        });
        context.concerns(&(post.id, &post.text));
        context.report_fact(Fact::Received { post: Arc::clone(post), hybrid: self.hybrid_clock, wall });
        self.posts_by_origin[usize::from(Settings::server_index(post.id.origin))].push(Arc::clone(post));
        true
    }

    // --- anti-entropy ---

    fn send_gossip_request(&mut self, context: &mut Context<'_>) {
        context.set_timer(Timer::Gossip, context.settings().gossip_interval);
        let others = self.other_servers(context);
        let pick = context.new_rng().random_below(others.len() as u64);
        let Some(other) = others.get(pick as usize) else { return };
        let counts = self.posts_by_origin.iter().map(PostBuffer::last_post_number).collect();
        context.send(*other, Message::Gossip { counts });
    }

    /// Sends another server the posts that are missing from its version vector.
    fn on_gossip_request(&mut self, from: ActorId, version_vector: &[u32], context: &mut Context<'_>) {
        let shelves = self.posts_by_origin.iter().zip(version_vector.iter().copied());
        for (shelf, count) in shelves.filter(|(shelf, count)| shelf.last_post_number() > *count) {
            let posts = shelf.posts_after(count).take(MAX_POSTS_PER_MESSAGE).cloned().collect();
            let skip = shelf.oldest_buffered_post_number() > count + 1;
            context.send(from, Message::Posts { posts, skip });
        }
    }

    // --- clock synchronisation ---

    fn poll_time_server(&mut self, context: &mut Context<'_>) {
        self.last_time_poll_number += 1;
        let known = self.truetime_now(context);
        if let Some(now) = known {
            let behind = self.nanos_behind_time_server(context);
            context.report_fact(Fact::Uncertainty { doubt: now.uncertainty(), behind });
        }
        let (number, sent) = (self.last_time_poll_number, context.monotonic_time());
        context.send(Settings::TIME_SERVER, Message::Poll { number, sent });
        let poll = context.settings().poll_interval;
        let interval = if known.is_some() { poll } else { poll.min(INITIAL_TIME_SYNC_INTERVAL) };
        context.set_timer(Timer::Poll, interval);
    }

    /// Estimates how many nanoseconds this server's corrected wall clock is behind the time server's clock. The result is
    /// negative if it is ahead, and 0 before the first synchronisation.
    fn nanos_behind_time_server(&self, context: &Context<'_>) -> i64 {
        let (monotonic, rate) = (context.monotonic_time(), context.settings().rate);
        let Some(likely) = self.truetime.estimated_current_time(monotonic, rate) else { return 0 };
        signed_difference_nanos(
            likely,
            self.wall_clock.non_monotonic_reading(context.wall_clock(), monotonic),
        )
    }

    /// Handles the time server's response, which narrows the uncertainty and corrects the wall clock.
    fn on_time_response(&mut self, exchange: &NtpExchange, context: &mut Context<'_>) {
        let settings = context.settings();
        self.truetime.add_exchange(exchange, settings.rate);
        let behind = self.nanos_behind_time_server(context);
        let small = behind.unsigned_abs() <= settings.step_threshold.0
            && settings.adjust == ClockCorrectionPolicy::Slew;
        let (method, how) = match (settings.potholes.step_backwards, small, behind < 0) {
            (false, true, _) => (ClockCorrectionMethod::Slewed(settings.slew_rate), ClockCorrection::Slewed),
            (_, _, false) => (ClockCorrectionMethod::Stepped, ClockCorrection::Stepped),
            (true, _, true) => (ClockCorrectionMethod::Stepped, ClockCorrection::SteppedBackwards),
            (false, false, true) => (ClockCorrectionMethod::Stepped, ClockCorrection::FrozenUntilCaughtUp),
        };
        // Read the clock before adjusting it, so that a held clock holds at the current reading.
        self.read_wall_clock(context);
        self.wall_clock.apply_correction(behind, context.monotonic_time(), method);
        if let Some(now) = self.truetime_now(context) {
            context.report_fact(Fact::Uncertainty { doubt: now.uncertainty(), behind });
        }
        if behind.unsigned_abs() >= MIN_REPORTED_CLOCK_CORRECTION_NANOS {
            context.rule("synchronise", || {
                let [offset, delay] = [behind, exchange.round_trip_nanos()].map(fact::format_nanos);
                let is_big_step_back = !small && matches!(how, ClockCorrection::SteppedBackwards);
                let lapse = if is_big_step_back {
                    ", and sets its wall clock back instead of holding it"
                } else {
                    ""
                };
                format!("measures a clock offset of {offset} and a round-trip delay of {delay}{lapse}")
            });
            context.report_fact(Fact::Adjusted { behind, how });
        }
        self.publish_ready_posts(context);
    }
}

/// Rejects the client's request `number` with `TimestampTooFarAhead`. The response is sent only once the logged rejection is
/// durable, so that a retry can never be accepted afterwards.
fn send_rejection_once_durable(client: ActorId, number: u64, context: &mut Context<'_>) {
    let sync = context.sync();
    context.send_after_sync(sync, client, Message::Reply { number, answer: Response::TimestampTooFarAhead });
}

/// Explains the adoption of a hybrid timestamp that `source` sent with the post `text`, if it should have been rejected.
fn explain_excessive_lead(
    source: ActorId,
    text: &str,
    stamp: HybridClock,
    wall: Time,
    context: &mut Context<'_>,
) {
    let (ahead, limit) = (stamp.latest.since(wall), context.settings().max_offset);
    if ahead > limit {
        context.rule("merge", || {
            format!(
                "accepts hybrid timestamp {stamp} from {source}, although that is {} ahead of its wall clock \
                 ({wall}) and max_offset is {limit}",
                ahead.rounded()
            )
        });
        context.concerns(&(source, text));
    }
}
