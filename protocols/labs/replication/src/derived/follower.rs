//! Change data capture by polling. A derived copy requests the changes after its log position, and uses the send time of its
//! latest answered poll to bound its staleness.

use super::settings::node_id_of;
use super::{Context, Fact, FreshnessPolicy, Message, ServiceKind, Settings, Timer};
use sim::prelude::*;

/// The part of a derived copy (cache, search index or assistant) that polls the store's change log and tracks how stale
/// the copy may be.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct ChangeLogFollower {
    /// The copy has applied every change up to this log position.
    applied_change_log_position: u64,
    /// When this node sent the latest poll that the store has answered, on this node's clock. The node has every write that was
    /// acknowledged before then. `None` until the store first answers.
    last_answered_poll_sent_at: Option<Time>,
    /// When this node last started, on its own clock. Until the store answers a poll, the staleness reported with a rejected read
    /// is counted from this time.
    started_at: Time,
}

impl ChangeLogFollower {
    pub fn start(kind: ServiceKind, context: &mut Context<'_>) -> Self {
        context.report_fact(Fact::Starts { kind });
        let follower = Self { started_at: context.monotonic_time(), ..Self::default() };
        follower.poll_store_for_changes(context);
        follower
    }

    pub fn applied_change_log_position(self) -> u64 {
        self.applied_change_log_position
    }

    /// Returns an upper bound on how stale this copy is at `now`: the age of the latest poll that the store answered, on this
    /// node's clock. Returns `None` if the store has answered no poll yet. The injected bug `silence_is_fresh` replaces the bound
    /// with zero.
    pub fn estimated_staleness(self, now: Time, settings: &Settings) -> Option<Span> {
        let synced_at = self.last_answered_poll_sent_at?;
        Some(if settings.potholes.silence_is_fresh { Span::ZERO } else { now.since(synced_at) })
    }

    pub fn poll_store_for_changes(self, context: &mut Context<'_>) {
        let (place, asked) = (self.applied_change_log_position, context.monotonic_time());
        context.send(node_id_of(ServiceKind::PrimaryStore), Message::Poll { place, asked });
        context.set_timer(Timer::Poll, context.settings().poll_interval);
    }

    /// Handles a poll response that covers the change log from just past `after_position` through `end_position`. If this copy
    /// has not reached `after_position`, it would miss changes, so this does nothing and returns false. Otherwise it records that
    /// the copy was up to date at `poll_sent_at`, advances its position, and returns true so that the caller applies the changes.
    pub fn advance_position_unless_gap(
        &mut self,
        poll_sent_at: Time,
        after_position: u64,
        end_position: u64,
        context: &mut Context<'_>,
    ) -> bool {
        let applied = self.applied_change_log_position;
        if after_position > applied {
            context.rule("follow", || {
                format!("ignores the changes after position {after_position}, because it has only reached position {applied}")
            });
            return false;
        }
        if self.last_answered_poll_sent_at.is_none() {
            context.report_fact(Fact::CaughtUp { place: end_position });
        }
        if end_position > applied {
            context.rule("follow", || {
                format!("advances from position {applied} to position {end_position} of the change log")
            });
        }
        if end_position < applied {
            context.rule("follow", || { format!("receives an overtaken poll response that ends at position {end_position}, and stays at position {applied}") });
        }
        self.applied_change_log_position = applied.max(end_position);
        // Responses can be reordered.
        self.last_answered_poll_sent_at = self.last_answered_poll_sent_at.max(Some(poll_sent_at));
        true
    }

    /// Returns true if this derived copy has synced with the store recently enough to serve `client`'s read. Otherwise
    /// rejects the request with `Message::TooStale`, so that the client reads from the store, and returns false.
    pub fn admit_read(self, client: ActorId, request_id: u64, context: &mut Context<'_>) -> bool {
        let settings = context.settings();
        let age = self.estimated_staleness(context.monotonic_time(), settings);
        let bound = (settings.freshness != FreshnessPolicy::Any).then_some(settings.max_staleness);
        let is_fresh = age.is_some_and(|age| bound.is_none_or(|bound| age <= bound));
        let true_age = self.last_answered_poll_sent_at.map(|at| context.monotonic_time().since(at));
        context.rule("freshness", || {
            let decision = if is_fresh { "accepts" } else { "rejects" };
            let reason = match (true_age.map(Span::rounded), bound) {
                (None, _) => "it has not synced with the store yet",
                (_, None) => "staleness is not bounded",
                (Some(age), Some(bound)) => {
                    &format!("it was last known to be up to date {age} ago (the limit is {bound})")
                }
            };
            let is_too_old = true_age.zip(bound).is_some_and(|(age, bound)| age > bound);
            let link = if is_fresh && is_too_old { "although" } else { "because" };
            format!("{decision} {client}'s read, {link} {reason}")
        });
        if !is_fresh {
            let silent = age.unwrap_or_else(|| context.monotonic_time().since(self.started_at)).0 / 1_000_000;
            // Round down to tenths of a second for display, unless that would give zero.
            let silent = Span::millis(if silent < 100 { silent } else { silent / 100 * 100 });
            context.report_fact(Fact::TooStale { client, silent });
            context.send(client, Message::TooStale { number: request_id });
        }
        is_fresh
    }
}
