//! Checks the invariants incrementally as events occur.
//!
//! [`Monitor`] derives happens-before from the posts that servers report creating and receiving, never from
//! the timestamps. For each server it keeps a `CausalPast`, and checks every new post against it. Clients
//! are processes too: whatever a client saw before its request happens before its post, whether or not a
//! timestamp reflects that. Only the monitor knows the true time of an event and the time server's reading at
//! that moment.

use super::Invariant::*;
use super::fact::{format_nanos, to_signed_nanos};
use super::post::SortKey;
use super::settings::PostSortOrder::{self, *};
use super::{Actor, Fact, Invariant, MessageBoard, Post, PostId, Settings};
use crate::logical::{HybridClock, LamportClock, VectorClock};
use sim::kit::monitor::push_bounded;
use sim::prelude::*;
use std::cmp::Ordering;
use std::fmt::Display;

/// Every order in which the message board can sort its posts. The monitor tracks all of them, because the user can switch on a
/// bug that changes the order in the middle of a run.
const ALL_SORT_ORDERS: [PostSortOrder; 4] = [Hybrid, Lamport, Commit, Wall];

/// A summary of the posts that happened before some point: how many came from each server, and their highest timestamp on each
/// clock.
#[derive(Clone, Debug, Default)]
struct CausalPast {
    post_counts: VectorClock,
    /// Whether posts may be missing from this summary, because it depends on a post or request that the monitor was no longer
    /// tracking.
    may_be_incomplete: bool,
    /// For each order in [`ALL_SORT_ORDERS`], the sort key of the post in this causal past that the board would list last.
    max_sort_keys: [Option<SortKey>; ALL_SORT_ORDERS.len()],
    max_lamport_timestamp: Option<LamportClock>,
    max_hybrid_timestamp: Option<HybridClock>,
    max_wall_time: Option<Time>,
}

impl CausalPast {
    fn new(servers: u16) -> Self {
        Self { post_counts: VectorClock::new(servers), ..Self::default() }
    }

    /// Updates this summary's maximum timestamps, and its maximum key under each sort order, to account for `post`.
    fn raise_max_timestamps(&mut self, post: &Post) {
        for (key, order) in self.max_sort_keys.iter_mut().zip(ALL_SORT_ORDERS) {
            *key = (*key).max(Some(Settings::sort_key_for_order(order, post)));
        }
        self.max_lamport_timestamp = self.max_lamport_timestamp.max(Some(post.stamps.lamport));
        self.max_hybrid_timestamp = self.max_hybrid_timestamp.max(Some(post.stamps.hybrid));
        self.max_wall_time = self.max_wall_time.max(Some(post.stamps.wall));
    }

    /// The sort key of the post in this causal past that the board lists last under `order`, or `None` if there are no posts.
    fn max_sort_key(&self, order: PostSortOrder) -> Option<SortKey> {
        self.max_sort_keys[ALL_SORT_ORDERS.iter().position(|by| *by == order)?]
    }

    /// Adds the posts summarised by `other` to this summary. Pass `None` if the monitor has already discarded the other summary;
    /// this one is then marked as possibly incomplete.
    fn merge(&mut self, other: Option<&Self>) {
        self.may_be_incomplete |= other.is_none_or(|other| other.may_be_incomplete);
        let Some(other) = other else { return };
        self.post_counts.merge(&other.post_counts);
        for (key, other) in self.max_sort_keys.iter_mut().zip(other.max_sort_keys) {
            *key = (*key).max(other);
        }
        self.max_lamport_timestamp = self.max_lamport_timestamp.max(other.max_lamport_timestamp);
        self.max_hybrid_timestamp = self.max_hybrid_timestamp.max(other.max_hybrid_timestamp);
        self.max_wall_time = self.max_wall_time.max(other.max_wall_time);
    }
}

/// A post and its causal past, which includes the post itself.
#[derive(Clone, Debug)]
struct TrackedPost {
    post: Arc<Post>,
    causal_past: Arc<CausalPast>,
}

/// What the monitor knows about a client.
#[derive(Clone, Debug)]
struct TrackedClient {
    /// The causal past of everything that the client has seen.
    causal_past: Arc<CausalPast>,
    /// The client's causal past at each of its recent requests, by request number.
    causal_past_by_request: VecDeque<(u64, Arc<CausalPast>)>,
}

/// The number of recent requests per client whose causal past the monitor remembers. The latest one is not enough, because a
/// server may accept a post long after its client gave up.
const MAX_TRACKED_REQUESTS: usize = 32;

/// What the monitor knows about a server.
#[derive(Clone, Debug, Default)]
struct TrackedServer {
    causal_past: CausalPast,
    /// The last [`MAX_TRACKED_POSTS`] posts that this server accepted, oldest first. The monitor needs their causal pasts when a
    /// crash loses the newest posts, or when another actor receives a post late.
    recent_posts: VecDeque<TrackedPost>,
    /// The highest wall-clock reading that the server has reported.
    max_wall_clock_reading: Time,
}

/// The number of recent posts that the monitor tracks per server. It exceeds `POST_BUFFER_CAPACITY`, the number that a server
/// keeps.
const MAX_TRACKED_POSTS: usize = 96;
/// The number of recent posts that each new post is compared with, to find concurrent ones.
const MAX_POSTS_CHECKED_FOR_CONCURRENCY: usize = 12;

/// Checks each clock's timestamps against the true causal order and true time.
#[derive(Clone, Debug, Default)]
pub struct Monitor {
    server_count: u16,
    /// How far a hybrid clock may run ahead of its server's wall clock.
    max_hybrid_clock_lead: Span,
    servers: SortedMap<ActorId, TrackedServer>,
    clients: SortedMap<ActorId, TrackedClient>,
    recent_posts: VecDeque<Arc<Post>>,
    /// The highest commit timestamp of any published post, with that post's ID and text.
    max_published_commit_timestamp: Option<(Time, PostId, Arc<str>)>,
    /// The highest hybrid timestamp of any published post.
    max_published_hybrid_timestamp: Option<HybridClock>,
    /// The epoch and holder of the last lease granted.
    latest_leaseholder_with_epoch: Option<(u64, ActorId)>,
}

impl sim::Monitor<MessageBoard> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        let (server_count, max_hybrid_clock_lead) = (settings.servers, settings.max_offset);
        let node = TrackedServer { causal_past: CausalPast::new(server_count), ..TrackedServer::default() };
        let servers = settings.server_ids().map(|id| (id, node.clone())).collect();
        Self { server_count, max_hybrid_clock_lead, servers, ..Self::default() }
    }

    fn on_fact(&mut self, at: Time, me: ActorId, fact: &Fact, _: Option<&Actor>, report: &mut MonitorReport) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::Posted { post, order } => self.on_posted(at, post, *order, report),
            Fact::Published { id, text, commit, .. } => self.on_post_published(me, *commit, *id, text),
            Fact::Received { post, hybrid, wall } => {
                let past = self.causal_past_of(post.id);
                let Some(node) = self.servers.get_mut(&me) else { return };
                node.causal_past.merge(past.as_deref());
                self.check_hybrid_clock_lead(me, post, *hybrid, *wall, report);
            }
            Fact::RequestSent { number, .. } => self.on_request(me, *number),
            Fact::ResponseReceived { post: Some(post), .. } => self.on_response(me, *post),

            Fact::Granted { epoch, holder } => {
                let previous = self.latest_leaseholder_with_epoch.replace((*epoch, *holder));
                let has_changed = previous.is_some_and(|(_, before)| before != *holder);
                report.goal_reached_if(has_changed, LeaseChangesHands);
            }
            Fact::Pinned { epoch, text } => self.check_writer_holds_latest_lease(me, *epoch, text, report),
            _ => {}
        }
    }

    /// Resets a restarted server's causal past to that of the last post in its log.
    fn on_start(&mut self, _: Time, who: ActorId, state: Option<&Actor>, report: &mut MonitorReport) {
        let Some(Actor::Server(server)) = state else { return };
        let Some(node) = self.servers.get_mut(&who) else { return };
        report.goal_reached_if(server.unpublished_posts().next().is_some(), UnpublishedPostSurvivesCrash);
        let (found, seen) = (server.last_own_post_number(), node.recent_posts.len());
        node.recent_posts.retain(|seen| seen.post.id.number <= found);
        report.goal_reached_if(node.recent_posts.len() < seen, UnsyncedPostLost);
        let empty = || CausalPast::new(self.server_count);
        node.causal_past = node.recent_posts.back().map_or_else(empty, |seen| (*seen.causal_past).clone());
    }

    fn reference(&self) -> Option<ActorId> {
        Some(Settings::TIME_SERVER)
    }
}

/// What identifies `post` in a violation. The whole post would also name its timestamps, which other posts share.
fn post_subjects(post: &Post) -> (PostId, &str) {
    (post.id, &*post.text)
}

/// Names an earlier post in a sentence. `None` stands for a post that is no longer among the recent ones.
fn name_earlier(post: Option<&Post>) -> String {
    post.map_or("a post".to_owned(), |it| format!("the post “{}”", it.text))
}

impl Monitor {
    /// The monitor's state for a client, created on first use.
    fn client_state(&mut self, client: ActorId) -> &mut TrackedClient {
        let empty = || Arc::new(CausalPast::new(self.server_count));
        let new = || TrackedClient { causal_past: empty(), causal_past_by_request: VecDeque::new() };
        self.clients.entry(client).or_insert_with(new)
    }

    /// Remembers which posts happened before `client` sent the request with the sequence number `number`.
    fn on_request(&mut self, client: ActorId, number: u64) {
        let TrackedClient { causal_past, causal_past_by_request } = self.client_state(client);
        push_bounded(causal_past_by_request, (number, Arc::clone(causal_past)), MAX_TRACKED_REQUESTS);
    }

    /// Adds a post that a client has seen, and that post's causal past, to the client's past.
    fn on_response(&mut self, client: ActorId, post: PostId) {
        let known = self.causal_past_of(post);
        Arc::make_mut(&mut self.client_state(client).causal_past).merge(known.as_deref());
    }

    /// A post's causal past, including the post itself, if the monitor still has it.
    fn causal_past_of(&self, post: PostId) -> Option<Arc<CausalPast>> {
        let node = self.servers.get(&post.origin)?;
        node.recent_posts.iter().find(|seen| seen.post.id == post).map(|seen| Arc::clone(&seen.causal_past))
    }

    /// Checks the timestamps of a post that a server has just accepted, and starts tracking the post. They must agree with real
    /// time, and must come after those of every post that happened before it. `order` says which timestamp the board sorts by.
    fn on_posted(&mut self, at: Time, post: &Arc<Post>, order: PostSortOrder, report: &mut MonitorReport) {
        let key = Settings::sort_key_for_order(order, post);
        Self::check_truetime_interval(at, post, report);
        self.check_external_consistency(post, report);
        self.report_concurrent_post_coverage(post, report);
        let mut requests =
            self.clients.get(&post.client).into_iter().flat_map(|it| &it.causal_past_by_request);
        let asked = requests.find(|(number, _)| *number == post.request).map(|(_, past)| &**past);
        let Some(node) = self.servers.get_mut(&post.id.origin) else { return };
        let known = &node.causal_past.post_counts;
        let has_news = |told: &CausalPast| told.post_counts.partial_cmp(known).is_none_or(Ordering::is_gt);
        report.goal_reached_if(asked.is_some_and(has_news), ClientCarriesNewTimestamps);
        node.causal_past.merge(asked);
        node.causal_past.post_counts.tick(Settings::server_index(post.id.origin));
        let (Post { id, client, text, stamps, .. }, past) = (&**post, &node.causal_past);
        let find_earlier = |is_meant: &dyn Fn(&Post) -> bool| {
            let is_earlier = |it: PostId| {
                it != *id && it.number <= past.post_counts.counter_at_index(Settings::server_index(it.origin))
            };
            self.recent_posts.iter().rfind(|it| is_earlier(it.id) && is_meant(it)).map(|it| &**it)
        };
        if let Some(SortKey { id: before, .. }) = past.max_sort_key(order).filter(|before| *before >= key) {
            let found = find_earlier(&|it| it.id == before);
            let earlier = name_earlier(found);
            let sentence = format!(
                "the board lists {client}'s post “{text}” before {earlier} ({before}) that causally precedes it"
            );
            report.violation(CausalOrder, sentence);
            report.concerns(&(client, post_subjects(post), before, found.map(|it| &*it.text)));
        }
        let mut report_inversion =
            |invariant, clock: &str, own: &dyn Display, found: Option<&Post>, before: &dyn Display| {
                let earlier = name_earlier(found);
                let sentence = format!(
                    "post {id} “{text}” has {clock} timestamp {own}, but {earlier} that happened before it \
                     already has {before}"
                );
                report.violation(invariant, sentence);
                report.concerns(&(post_subjects(post), found.map(post_subjects)));
            };
        if let Some(before) = past.max_lamport_timestamp.filter(|before| *before >= stamps.lamport) {
            let earlier = find_earlier(&|it| it.stamps.lamport == before);
            report_inversion(LamportClockCondition, "Lamport", &stamps.lamport, earlier, &before);
        }
        if let Some(before) = past.max_hybrid_timestamp.filter(|before| *before >= stamps.hybrid) {
            let earlier = find_earlier(&|it| it.stamps.hybrid == before);
            report_inversion(HybridClockCondition, "hybrid", &stamps.hybrid, earlier, &before);
        }
        let (vector, history) = (&stamps.vector, &past.post_counts);
        let is_wrong = history != vector && !(past.may_be_incomplete && history < vector);
        if is_wrong {
            let found = find_earlier(&|it| {
                it.id.number > vector.counter_at_index(Settings::server_index(it.id.origin))
            });
            let omitted = name_earlier(found);
            let gap =
                if vector < history { format!(", so the timestamp omits {omitted}") } else { String::new() };
            let sentence = format!(
                "post {id} “{text}” has vector timestamp {vector}, but its causal history is {history}{gap}"
            );
            report.violation(VectorClockCondition, sentence);
            report.concerns(&(post_subjects(post), found.map(post_subjects)));
        }
        report.goal_reached_if(past.max_wall_time > Some(stamps.wall), CausalityInverted);
        let last = node.recent_posts.back().map(|seen| &seen.post);
        if let Some(last) = last.filter(|last| last.stamps.wall > stamps.wall) {
            let sentence = format!(
                "{}'s wall clock went backwards, from {} for post {} to {} for post {id}",
                id.origin, last.stamps.wall, last.id, stamps.wall
            );
            report.violation(MonotonicTimestamps, sentence);
            report.concerns(&(post_subjects(post), post_subjects(last)));
        }
        node.causal_past.raise_max_timestamps(post);
        let tracked = TrackedPost { post: Arc::clone(post), causal_past: Arc::new(node.causal_past.clone()) };
        push_bounded(&mut node.recent_posts, tracked, MAX_TRACKED_POSTS);
        self.check_hybrid_clock_lead(post.id.origin, post, stamps.hybrid, stamps.wall, report);
    }

    /// Checks that `server`'s hybrid clock is at most `max_hybrid_clock_lead` ahead of the highest reading of its wall clock so far,
    /// including `wall`. `post` is the post that the server has just timestamped or received.
    fn check_hybrid_clock_lead(
        &mut self,
        server: ActorId,
        post: &Post,
        hybrid: HybridClock,
        wall: Time,
        report: &mut MonitorReport,
    ) {
        let Some(node) = self.servers.get_mut(&server) else { return };
        node.max_wall_clock_reading = node.max_wall_clock_reading.max(wall);
        report.goal_reached_if(hybrid.count > 0, HybridClockUsesCounter);
        if hybrid.latest > node.max_wall_clock_reading + self.max_hybrid_clock_lead {
            let by = format_nanos(to_signed_nanos(hybrid.latest.since(node.max_wall_clock_reading)));
            let sentence =
                format!("{server}'s hybrid clock is {by} ahead of the highest reading of its wall clock");
            report.violation(BoundedOffset, sentence);
            report.concerns(&(server, post_subjects(post)));
        }
    }

    /// Checks that the post's TrueTime interval contains the current time on the time server's clock. `at` is when the post was
    /// timestamped, and is used only in the violation message.
    fn check_truetime_interval(at: Time, post: &Post, report: &mut MonitorReport) {
        let (id, interval) = (post.id, post.stamps.interval);
        let Some(time) = report.reference_actor_time() else { return };
        let is_outside = interval.earliest > time || interval.latest < time;
        report.violation_if(is_outside, IntervalAccuracy, || {
            let error = format_nanos(
                to_signed_nanos(interval.earliest.since(time).max(time.since(interval.latest))).max(1_000),
            );
            let side = if time < interval.earliest { "before the start" } else { "past the end" };
            format!(
                "when post {id} was timestamped at {at}, the true time (the time server's clock) was about \
                 {error} {side} of the post's TrueTime interval"
            )
        });
        report.concerns(&(post_subjects(post), Settings::TIME_SERVER));
    }

    /// Checks external consistency: the new `post` must have a higher commit timestamp than every post that has already been
    /// published.
    fn check_external_consistency(&self, post: &Post, report: &mut MonitorReport) {
        let Post { id, text, stamps, .. } = post;
        let published = self.max_published_commit_timestamp.as_ref();
        if let Some((commit, earlier_id, earlier_text)) = published.filter(|it| it.0 >= stamps.commit) {
            let comparison = if *commit == stamps.commit {
                "their commit timestamps are equal".to_owned()
            } else {
                let by = commit.since(stamps.commit).rounded();
                format!("the earlier post's commit timestamp is {by} later")
            };
            let earlier = format!("post {earlier_id} “{earlier_text}”");
            let sentence = format!(
                "{earlier} was published before post {id} “{text}” was timestamped, but {comparison}"
            );
            report.violation(ExternalConsistency, sentence);
            report.concerns(&(post_subjects(post), earlier_id, &**earlier_text));
        }
        let is_inverted = self.max_published_hybrid_timestamp > Some(stamps.hybrid);
        report.goal_reached_if(is_inverted, HybridClocksMissRealTimeOrder);
    }

    /// Reports the test coverage goals that a new post reaches together with recent concurrent posts. One such goal is that two
    /// concurrent posts have overlapping TrueTime intervals. The post then joins the recent posts.
    fn report_concurrent_post_coverage(&mut self, post: &Arc<Post>, report: &mut MonitorReport) {
        let (earlier, b) = (self.recent_posts.iter().map(|other| &other.stamps), &post.stamps);
        for a in earlier.filter(|a| a.vector.partial_cmp(&b.vector).is_none()) {
            report.goal_reached(TwoPostsConcurrent);
            report.goal_reached_if(a.lamport != b.lamport, LamportClocksOrderConcurrentPosts);
            let is_before = a.interval.ends_before(&b.interval);
            report.goal_reached_if(is_before, TruetimeOrdersConcurrentPosts);
            let overlaps = !is_before && !b.interval.ends_before(&a.interval);
            report.goal_reached_if(overlaps, IntervalsOverlap);
        }
        push_bounded(&mut self.recent_posts, Arc::clone(post), MAX_POSTS_CHECKED_FOR_CONCURRENCY);
    }

    fn on_post_published(&mut self, server: ActorId, commit_timestamp: Time, id: PostId, text: &Arc<str>) {
        if self.max_published_commit_timestamp.as_ref().is_none_or(|(latest, ..)| *latest < commit_timestamp)
        {
            self.max_published_commit_timestamp = Some((commit_timestamp, id, Arc::clone(text)));
        }
        let Some(node) = self.servers.get(&server) else { return };
        let seen = node.recent_posts.iter().find(|seen| seen.post.stamps.commit == commit_timestamp);
        self.max_published_hybrid_timestamp =
            self.max_published_hybrid_timestamp.max(seen.map(|seen| seen.post.stamps.hybrid));
    }

    fn check_writer_holds_latest_lease(
        &self,
        server: ActorId,
        epoch: u64,
        post_text: &str,
        report: &mut MonitorReport,
    ) {
        let Some((newest, holder)) = self.latest_leaseholder_with_epoch else { return };
        if (epoch, server) != (newest, holder) {
            let sentence = format!(
                "{server} served a write (pinning the post “{post_text}”) under lease {epoch}, after lease {newest} had \
                 been granted to {holder}"
            );
            report.violation(LeaseExclusivity, sentence);
            // An epoch is a plain number, so it is a subject only as a fact's field.
            let leases = [Fact::Granted { epoch, holder: server }, Fact::Granted { epoch: newest, holder }];
            report.concerns(&(post_text, leases));
        }
    }
}
