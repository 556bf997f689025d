//! Change data capture by polling. A derived copy requests the changes after its log position, and uses the send time of its
//! latest answered poll to bound its staleness.

use super::settings::node_id_of;
use super::{Context, Fact, Freshness, Message, ServiceKind, Settings, Timer};
use sim::prelude::*;

#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct ChangeLogFollower {
    /// The copy has applied every change up to this log position.
    applied_change_log_position: u64,
    /// The send time of the latest answered poll, on the copy's clock. The copy has every write acknowledged before then. `None`
    /// until the first response.
    last_answered_poll_sent_at: Option<Time>,
    /// When the copy started, empty, on its own clock.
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

    /// Returns the copy's estimate of its staleness at local time `now`, or `None` if it has never synced.
    pub fn estimated_staleness(self, now: Time, settings: &Settings) -> Option<Span> {
        let age =
            |synced_at| if settings.potholes.silence_is_fresh { Span::ZERO } else { now.since(synced_at) };
        self.last_answered_poll_sent_at.map(age)
    }

    pub fn poll_store_for_changes(self, context: &mut Context<'_>) {
        let message =
            Message::Since { place: self.applied_change_log_position, asked: context.monotonic_time() };
        context.send(node_id_of(ServiceKind::PrimaryStore), message);
        context.set_timer(Timer::PollStoreForChanges, context.settings().poll);
    }

    /// Handles the response to the poll sent at `poll_sent_at`, which covers log positions `after_position` (exclusive) to `end_position`. Returns true
    /// if the caller should apply the changes, and false if that would leave a gap.
    pub fn try_advance(
        &mut self,
        poll_sent_at: Time,
        after_position: u64,
        end_position: u64,
        context: &mut Context<'_>,
    ) -> bool {
        if after_position > self.applied_change_log_position {
            context.rule("follow", || {
                format!(
                    "ignores the changes after position {after_position}, because it has only reached position {}",
                    self.applied_change_log_position
                )
            });
            return false;
        }
        if self.last_answered_poll_sent_at.is_none() {
            context.report_fact(Fact::CaughtUp { place: end_position });
        }
        if end_position > self.applied_change_log_position {
            context.rule("follow", || {
                format!(
                    "advances from position {} to position {end_position} of the change log",
                    self.applied_change_log_position
                )
            });
        }
        self.applied_change_log_position = self.applied_change_log_position.max(end_position);
        // Responses can be reordered.
        self.last_answered_poll_sent_at = self.last_answered_poll_sent_at.max(Some(poll_sent_at));
        true
    }

    /// Returns true if the copy is fresh enough to serve a read. Otherwise sends the client a staleness error.
    pub fn admit_read(self, client: ActorId, request_id: u64, context: &mut Context<'_>) -> bool {
        let settings = context.settings();
        let age = self.estimated_staleness(context.monotonic_time(), settings);
        let is_fresh =
            age.is_some_and(|age| settings.fresh == Freshness::UnboundedStaleness || age <= settings.max_age);
        let (bound, assumes) = (
            (settings.fresh != Freshness::UnboundedStaleness).then_some(settings.max_age),
            settings.potholes.silence_is_fresh,
        );
        context.rule("freshness", || {
            let decision = if is_fresh { "accepts" } else { "rejects" };
            let reason = match (age, bound) {
                (None, _) => "it has not synced with the store yet".to_owned(),
                (_, None) => "staleness is not bounded".to_owned(),
                _ if assumes => {
                    "it assumes that it is up to date, without checking when it last heard from the store"
                        .to_owned()
                }
                (Some(age), Some(bound)) => {
                    format!("it was last known to be up to date {} ago (the limit is {bound})", age.rounded())
                }
            };
            format!("{decision} {client}'s read, because {reason}")
        });
        if !is_fresh {
            let silent = age.unwrap_or_else(|| context.monotonic_time().since(self.started_at)).0 / 1_000_000;
            // Round down to tenths of a second for display, unless that would give zero.
            let silent = Span::millis(if silent < 100 { silent } else { silent / 100 * 100 });
            context.report_fact(Fact::Behind { client, silent });
            context.send(client, Message::Behind { number: request_id });
        }
        is_fresh
    }
}

crate::deprecated::aliases!(derived::follower);
