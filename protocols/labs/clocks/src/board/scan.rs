//! Checks the invariants by comparing all posts. It is slow, and independent of the monitor, which is tested
//! against it. It takes happens-before from the vector timestamps, which only the monitor can verify.

use super::{Actor, Invariant, MessageBoard, Post, Settings};
use sim::prelude::*;

/// Every post held by a server that is up.
fn all_stored_posts(cluster: &Cluster<'_, MessageBoard>) -> Vec<Arc<Post>> {
    let shelves = cluster.running(Actor::server).flat_map(|(_, server)| server.posts_by_origin());
    let by_id = shelves.flat_map(|shelf| shelf.iter()).map(|post| (post.id, Arc::clone(post)));
    by_id.collect::<SortedMap<_, _>>().into_values().collect()
}

/// Compares the posts on all running servers, and returns each violation as the invariant and a description.
pub(super) fn find_violations(cluster: &Cluster<'_, MessageBoard>) -> Vec<(Invariant, String)> {
    find_causal_order_violations(&all_stored_posts(cluster), cluster.settings)
}

/// Checks that the posts' timestamps and their order on the board agree with the happens-before relation. Returns the invariant
/// and a description for each violation by a pair of `posts`.
pub(super) fn find_causal_order_violations(
    posts: &[Arc<Post>],
    settings: &Settings,
) -> Vec<(Invariant, String)> {
    use Invariant::*;
    let mut violations = Vec::new();
    for a in posts {
        for b in posts.iter().filter(|b| a.stamps.vector < b.stamps.vector) {
            let mut report = |invariant: Invariant, problem: &str| {
                let sentence = format!("post {} happened before post {}, but {problem}", a.id, b.id);
                violations.push((invariant, sentence));
            };
            if a.stamps.lamport >= b.stamps.lamport {
                let problem = "the earlier post does not have a smaller Lamport timestamp";
                report(LamportClockCondition, problem);
            }
            if a.stamps.hybrid >= b.stamps.hybrid {
                let problem = "the earlier post does not have a smaller hybrid timestamp";
                report(HybridClockCondition, problem);
            }
            if settings.sort_key(a) >= settings.sort_key(b) {
                report(CausalOrder, "the message board does not list the earlier post first");
            }
            if a.id.origin == b.id.origin && a.stamps.wall > b.stamps.wall {
                report(MonotonicTimestamps, "the earlier post has a later wall-clock timestamp");
            }
        }
    }
    violations
}
