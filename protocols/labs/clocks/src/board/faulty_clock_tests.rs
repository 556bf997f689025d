//! Tests with deliberately faulty clocks. They timestamp and merge like [`super::server_id`], and their facts
//! and posts are fed to the monitor and the scan, to show that a bug in each clock violates that clock's
//! invariant.

use super::monitor::Monitor;
use super::scan::find_causal_order_violations;
use super::settings::PostSortOrder;
use super::{Fact, Invariant, Post, PostId, Settings, Timestamps};
use crate::logical::{HybridClock, LamportClock, VectorClock};
use crate::sync::{NtpExchange, max_relative_drift_ppb};
use crate::truetime::{TimeInterval, TrueTime};
use sim::Monitor as _;
use sim::environment::clock::{Clock, InherentClockError};
use sim::prelude::*;
use sim::protocol::{MonitorEvent, Place};
use std::sync::Arc;

const N2: ActorId = ActorId::node(2);
const N3: ActorId = ActorId::node(3);

/// A bug planted in a server's clocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ClockBug {
    None,
    /// The Lamport clock ignores received timestamps.
    LamportNeverMerges,
    /// The Lamport clock merges received timestamps, but does not advance for its own posts.
    LamportNeverTicks,
    /// The vector clock ignores received timestamps.
    VectorNeverMerges,
    /// The vector clock also counts receives, and so claims posts that never existed.
    VectorCountsReceives,
    /// The hybrid clock ignores received timestamps.
    HybridNeverMerges,
    /// The hybrid clock does not increment its counter while the wall clock is behind.
    HybridCounterStuck,
}

/// One server's clocks, with an optional bug.
#[derive(Clone, Debug)]
struct ServerClocks {
    id: ActorId,
    bug: ClockBug,
    /// How far its wall clock is ahead.
    wall_clock_lead: Span,
    post_count: u32,
    lamport: LamportClock,
    vector: VectorClock,
    hybrid: HybridClock,
}

impl ServerClocks {
    fn new(id: ActorId, wall_clock_lead: Span, bug: ClockBug) -> Self {
        let (lamport, hybrid) = (LamportClock::default(), HybridClock::default());
        Self {
            id,
            bug,
            wall_clock_lead,
            post_count: 0,
            lamport,
            vector: VectorClock::new(test_settings().servers),
            hybrid,
        }
    }

    fn timestamp_post(&mut self, at: Time) -> Post {
        self.post_count += 1;
        let wall = at + self.wall_clock_lead;
        self.vector.tick(Settings::server_index(self.id));
        if self.bug != ClockBug::LamportNeverTicks {
            self.lamport.tick();
        }
        if self.bug == ClockBug::HybridCounterStuck {
            self.hybrid = self.hybrid.max(HybridClock { latest: wall, count: 0 });
        } else {
            self.hybrid.tick(wall);
        }
        let interval = TimeInterval { earliest: Time(at.0 - 1_000_000), latest: at + Span::millis(1) };
        Post {
            id: PostId { origin: self.id, number: self.post_count },
            client: ActorId::client(self.id.number()),
            request: u64::from(self.post_count),
            text: "tea".into(),
            stamps: Timestamps {
                wall,
                lamport: self.lamport,
                vector: self.vector.clone(),
                hybrid: self.hybrid,
                interval,
                commit: interval.latest,
            },
        }
    }

    fn receive_post(&mut self, post: &Post, at: Time) {
        if self.bug != ClockBug::LamportNeverMerges {
            self.lamport.merge(post.stamps.lamport);
        }
        if self.bug != ClockBug::VectorNeverMerges {
            self.vector.merge(&post.stamps.vector);
        }
        if self.bug == ClockBug::VectorCountsReceives {
            self.vector.tick(Settings::server_index(self.id));
        }
        if self.bug != ClockBug::HybridNeverMerges {
            self.hybrid.merge(post.stamps.hybrid, at + self.wall_clock_lead);
        }
    }
}

/// The default settings.
fn test_settings() -> Settings {
    Settings::of(&Parameters::defaults(Settings::PARAMETERS))
}

/// A test harness that feeds facts to a monitor and collects its reports.
struct MonitorHarness {
    monitor: Monitor,
    sort_order: PostSortOrder,
    /// The indices of the invariants reported as violated.
    violated_invariants: SortedSet<usize>,
}

impl MonitorHarness {
    fn new(sort_order: PostSortOrder) -> Self {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        Self {
            monitor: Monitor::new(&Settings::of(&parameters), &parameters),
            sort_order,
            violated_invariants: SortedSet::new(),
        }
    }

    /// Feeds the monitor a fact, with an accurate time server.
    fn observe(&mut self, at: Time, actor: ActorId, fact: &Fact) {
        self.observe_with_true_time(at, at, actor, fact);
    }

    /// Feeds the monitor a fact, while the time server's clock reads `time`.
    fn observe_with_true_time(&mut self, time: Time, at: Time, actor: ActorId, fact: &Fact) {
        let mut report = MonitorReport::with_clocks(Time::ZERO, Some(time));
        self.monitor.observe(at, actor, &MonitorEvent::Fact(fact), None, &mut report);
        self.violated_invariants.extend(report.all_violations().map(|(place, _)| place));
    }

    /// Reports a client's request and the resulting post.
    fn observe_request_and_post(&mut self, at: Time, post: Post) -> Arc<Post> {
        let asked = Fact::RequestSent { number: post.request, text: "post tea".into(), node: post.id.origin };
        self.observe(at, post.client, &asked);
        self.observe_posted(at, post)
    }

    /// Reports that a post was timestamped.
    fn observe_posted(&mut self, at: Time, post: Post) -> Arc<Post> {
        let post = Arc::new(post);
        self.observe(at, post.id.origin, &Fact::Posted { post: Arc::clone(&post), order: self.sort_order });
        post
    }

    fn stamp_and_post(&mut self, at: u64, clocks: &mut ServerClocks) -> Arc<Post> {
        self.observe_request_and_post(ms(at), clocks.timestamp_post(ms(at)))
    }

    fn receive_post(&mut self, at: u64, clocks: &mut ServerClocks, post: &Arc<Post>) {
        clocks.receive_post(post, ms(at));
        let wall = ms(at) + clocks.wall_clock_lead;
        self.observe(
            ms(at),
            clocks.id,
            &Fact::Received { post: Arc::clone(post), hybrid: clocks.hybrid, wall },
        );
    }

    /// Reports that a post was published, without delivering it to any server.
    fn observe_published(&mut self, at: u64, post: &Post) {
        let (id, text, commit) = (post.id, Arc::clone(&post.text), post.stamps.commit);
        self.observe(ms(at), id.origin, &Fact::Published { id, text, commit, waited: true });
    }

    /// The indices of the invariants reported as violated.
    fn violated_invariant_indices(&self) -> Vec<usize> {
        self.violated_invariants.iter().copied().collect()
    }
}

const fn ms(n: u64) -> Time {
    Time::millis(n)
}

/// Runs a scenario in which n3 has this bug and n2's wall clock is `max_offset` ms fast, and returns the violated
/// invariants. n2 posts twice, n3 receives both and posts twice, and n2 receives those and posts again.
fn scenario_violations(ahead: u64, order: PostSortOrder, bug: ClockBug) -> Vec<usize> {
    let mut harness = MonitorHarness::new(order);
    let mut n2 = ServerClocks::new(N2, Span::millis(ahead), ClockBug::None);
    let mut n3 = ServerClocks::new(N3, Span::ZERO, bug);
    let first = [harness.stamp_and_post(1_000, &mut n2), harness.stamp_and_post(1_100, &mut n2)];
    first.iter().for_each(|post| harness.receive_post(1_200, &mut n3, post));
    let second = [harness.stamp_and_post(1_210, &mut n3), harness.stamp_and_post(1_220, &mut n3)];
    second.iter().for_each(|post| harness.receive_post(1_300, &mut n2, post));
    harness.stamp_and_post(1_310, &mut n2);
    harness.violated_invariant_indices()
}

#[test]
fn correct_clocks_violate_nothing() {
    for order in [PostSortOrder::Hybrid, PostSortOrder::Lamport, PostSortOrder::Commit] {
        for ahead in [0, 300, 499] {
            assert!(
                scenario_violations(ahead, order, ClockBug::None).is_empty(),
                "{order:?}, {ahead} ms ahead"
            );
        }
    }
}

#[test]
fn detects_broken_lamport_clock() {
    for bug in [ClockBug::LamportNeverMerges, ClockBug::LamportNeverTicks] {
        assert_eq!(
            scenario_violations(300, PostSortOrder::Hybrid, bug),
            [Invariant::LamportClockCondition.place()],
            "{bug:?}"
        );
    }
    let sorted_by_it = [Invariant::CausalOrder.place(), Invariant::LamportClockCondition.place()];
    assert_eq!(scenario_violations(300, PostSortOrder::Lamport, ClockBug::LamportNeverMerges), sorted_by_it);
}

#[test]
fn detects_miscounting_vector_clock() {
    for bug in [ClockBug::VectorNeverMerges, ClockBug::VectorCountsReceives] {
        assert_eq!(
            scenario_violations(300, PostSortOrder::Hybrid, bug),
            [Invariant::VectorClockCondition.place()],
            "{bug:?}"
        );
    }
}

/// The monitor has no history for the post that n3 received, so the vector may exceed the known past but not
/// fall short of it.
#[test]
fn detects_omission_with_partial_history() {
    let broken = |counts: [u32; 3]| {
        let mut harness = MonitorHarness::new(PostSortOrder::Commit);
        let mut n3 = ServerClocks::new(N3, Span::ZERO, ClockBug::None);
        harness.stamp_and_post(1_000, &mut n3);
        let mut n2 = ServerClocks::new(N2, Span::ZERO, ClockBug::None);
        let forgotten = Arc::new(n2.timestamp_post(ms(1_100)));
        harness.receive_post(1_200, &mut n3, &forgotten);
        let mut post = n3.timestamp_post(ms(1_300));
        post.stamps.vector = VectorClock(counts.into_iter().collect());
        harness.observe_request_and_post(ms(1_300), post);
        harness.violated_invariant_indices()
    };
    assert!(broken([1, 2, 0]).is_empty());
    assert!(broken([7, 2, 3]).is_empty());
    assert_eq!(broken([1, 1, 0]), [Invariant::VectorClockCondition.place()]);
}

#[test]
fn detects_broken_hybrid_clock() {
    for bug in [ClockBug::HybridNeverMerges, ClockBug::HybridCounterStuck] {
        assert_eq!(
            scenario_violations(300, PostSortOrder::Lamport, bug),
            [Invariant::HybridClockCondition.place()],
            "{bug:?}"
        );
    }
    let sorted_by_it = [Invariant::CausalOrder.place(), Invariant::HybridClockCondition.place()];
    assert_eq!(scenario_violations(300, PostSortOrder::Hybrid, ClockBug::HybridNeverMerges), sorted_by_it);
}

#[test]
fn detects_excessive_hybrid_lead() {
    let allowed = test_settings().max_offset.0 / 1_000_000;
    // n3 receives the post 100 ms later, by which time its own clock has advanced that much.
    assert!(scenario_violations(allowed + 100, PostSortOrder::Hybrid, ClockBug::None).is_empty());
    assert_eq!(
        scenario_violations(allowed + 101, PostSortOrder::Hybrid, ClockBug::None),
        [Invariant::BoundedOffset.place()]
    );
}

#[test]
fn detects_wall_clock_inversion() {
    assert!(scenario_violations(0, PostSortOrder::Wall, ClockBug::None).is_empty());
    assert_eq!(
        scenario_violations(300, PostSortOrder::Wall, ClockBug::None),
        [Invariant::CausalOrder.place()]
    );
}

#[test]
fn detects_a_wall_clock_that_goes_backwards() {
    let broken = |later: u64| {
        let mut harness = MonitorHarness::new(PostSortOrder::Hybrid);
        let mut n2 = ServerClocks::new(N2, Span::millis(100), ClockBug::None);
        harness.stamp_and_post(1_000, &mut n2);
        n2.wall_clock_lead = Span::ZERO;
        harness.stamp_and_post(1_000 + later, &mut n2);
        harness.violated_invariant_indices()
    };
    assert!(broken(100).is_empty());
    assert_eq!(broken(99), [Invariant::MonotonicTimestamps.place()]);
}

#[test]
fn detects_an_interval_that_excludes_true_time() {
    let broken = |earliest: u64, latest: u64| {
        let mut harness = MonitorHarness::new(PostSortOrder::Hybrid);
        let mut post = ServerClocks::new(N2, Span::ZERO, ClockBug::None).timestamp_post(ms(1_000));
        post.stamps.interval =
            TimeInterval { earliest: Time(earliest * 1_000), latest: Time(latest * 1_000) };
        harness.observe_request_and_post(ms(1_000), post);
        harness.violated_invariant_indices()
    };
    assert!(broken(1_000_000, 1_002_000).is_empty());
    assert_eq!(broken(1_000_001, 1_002_000), [Invariant::IntervalAccuracy.place()], "it begins too late");
    assert!(broken(998_000, 1_000_000).is_empty());
    assert_eq!(broken(998_000, 999_999), [Invariant::IntervalAccuracy.place()], "it ends too early");
}

/// c2 gets a response from n2, whose clocks are all ahead, and then posts at n3, which has received nothing.
/// The cases vary whether c2's timestamps travel with its request, and whether it sent the request before the
/// response.
#[test]
fn causality_passes_through_clients() {
    let broken = |travel: bool, asked_before: bool| {
        let mut harness = MonitorHarness::new(PostSortOrder::Hybrid);
        let mut n2 = ServerClocks::new(N2, Span::millis(300), ClockBug::None);
        let mut n3 = ServerClocks::new(N3, Span::ZERO, ClockBug::None);
        let client = ActorId::client(2);
        let asks = Fact::RequestSent { number: 9, text: "post tea".into(), node: N3 };
        harness.stamp_and_post(1_000, &mut n2);
        let told = harness.stamp_and_post(1_010, &mut n2);
        if asked_before {
            harness.observe(ms(1_020), client, &asks);
        }
        let answer = Fact::ResponseReceived { text: "post tea".into(), node: N2, post: Some(told.id) };
        harness.observe(ms(1_100), client, &answer);
        if !asked_before {
            harness.observe(ms(1_110), client, &asks);
        }
        if travel {
            n3.receive_post(&told, ms(1_120));
        }
        let post = Post { client, request: 9, ..n3.timestamp_post(ms(1_120)) };
        harness.observe_posted(ms(1_120), post);
        harness.violated_invariant_indices()
    };
    assert!(broken(true, false).is_empty());
    assert!(broken(false, true).is_empty(), "what it was told after it had asked is not before");
    let all = [
        Invariant::CausalOrder,
        Invariant::LamportClockCondition,
        Invariant::VectorClockCondition,
        Invariant::HybridClockCondition,
    ]
    .map(Invariant::place);
    assert_eq!(broken(false, false), all);
}

/// The time server's clock is fast and n2's is slow, both at the drift limit, and no synchronisation happens
/// for twenty minutes. By then, an uncertainty that grows at only twice the drift is too small.
#[test]
fn detects_slow_uncertainty_growth() {
    let drift = 10_000_000;
    let clock = |drift| Clock::with_inherent_error(InherentClockError { skew: 0, drift });
    let (server, mine) = (clock(drift), clock(-drift));
    let broken = |rate: i64| {
        let mut truetime = TrueTime::default();
        let shows = |clock: &Clock, at| clock.monotonic_time(ms(at));
        let (received, answered) = (shows(&server, 1_010), shows(&server, 1_010));
        let exchange =
            NtpExchange { sent: shows(&mine, 1_000), received, answered, heard: shows(&mine, 1_020) };
        truetime.add_exchange(&exchange, rate);
        let at = ms(1_201_000);
        let mut post = ServerClocks::new(N2, Span::ZERO, ClockBug::None).timestamp_post(at);
        post.stamps.interval = truetime.now(mine.monotonic_time(at), rate).unwrap();
        let mut harness = MonitorHarness::new(PostSortOrder::Hybrid);
        let stamped = Fact::Posted { post: Arc::new(post), order: PostSortOrder::Hybrid };
        harness.observe_with_true_time(server.monotonic_time(at), at, N2, &stamped);
        harness.violated_invariant_indices()
    };
    assert!(broken(max_relative_drift_ppb(drift)).is_empty());
    assert_eq!(broken(2 * drift), [Invariant::IntervalAccuracy.place()]);
}

#[test]
fn detects_publish_before_commit_time() {
    let broken = |told: bool, commit: u64| {
        let mut harness = MonitorHarness::new(PostSortOrder::Hybrid);
        let mut early = ServerClocks::new(N2, Span::ZERO, ClockBug::None).timestamp_post(ms(1_000));
        early.stamps.commit = ms(commit);
        let early = harness.observe_request_and_post(ms(1_000), early);
        if told {
            harness.observe_published(1_010, &early);
        }
        // n3 has not received that post, and its own commit timestamp is 1,021 ms.
        harness.stamp_and_post(1_020, &mut ServerClocks::new(N3, Span::ZERO, ClockBug::None));
        harness.violated_invariant_indices()
    };
    assert!(broken(true, 1_001).is_empty());
    assert!(broken(false, 1_050).is_empty(), "it waits: nobody can know");
    assert_eq!(broken(true, 1_050), [Invariant::ExternalConsistency.place()]);
    assert_eq!(
        broken(true, 1_021),
        [Invariant::ExternalConsistency.place()],
        "at the same time is not later"
    );
}

#[test]
fn detects_a_pin_under_a_superseded_lease() {
    let granted = |epoch, holder| (ActorId::node(1), Fact::Granted { epoch, holder });
    let pinned = |actor, epoch| (actor, Fact::Pinned { epoch, text: "tea".into() });
    let broken = |facts: &[(ActorId, Fact)]| {
        let mut harness = MonitorHarness::new(PostSortOrder::Hybrid);
        facts.iter().for_each(|(actor, fact)| harness.observe(ms(1_000), *actor, fact));
        harness.violated_invariant_indices()
    };
    let (first, second) = (granted(1, N2), granted(2, N3));
    assert!(broken(&[first.clone(), pinned(N2, 1), second.clone(), pinned(N3, 2)]).is_empty());
    let holder = [Invariant::LeaseExclusivity.place()];
    assert_eq!(broken(&[first.clone(), second.clone(), pinned(N2, 1)]), holder);
    assert_eq!(broken(&[first, second, pinned(N2, 2)]), holder, "the number is right, and it is not its");
}

/// The scan is given two posts from n2, and the second has one faulty timestamp.
#[test]
fn the_scan_detects_each_faulty_clock() {
    let broken = |change: &dyn Fn(&mut Timestamps, &Timestamps)| {
        let mut n2 = ServerClocks::new(N2, Span::ZERO, ClockBug::None);
        let (one, mut two) = (n2.timestamp_post(ms(1_000)), n2.timestamp_post(ms(1_100)));
        change(&mut two.stamps, &one.stamps);
        let broken = find_causal_order_violations(&[Arc::new(one), Arc::new(two)], &test_settings());
        broken.into_iter().map(|(invariant, _)| invariant.place()).collect::<Vec<_>>()
    };
    assert!(broken(&|_, _| {}).is_empty());
    assert_eq!(broken(&|two, one| two.lamport = one.lamport), [Invariant::LamportClockCondition.place()]);
    assert_eq!(
        broken(&|two, one| two.hybrid = one.hybrid),
        [Invariant::HybridClockCondition.place()],
        "the name decides the board"
    );
    let early = HybridClock::default();
    assert_eq!(
        broken(&|two, _| two.hybrid = early),
        [Invariant::HybridClockCondition.place(), Invariant::CausalOrder.place()]
    );
    assert_eq!(broken(&|two, _| two.wall = ms(999)), [Invariant::MonotonicTimestamps.place()]);
}
