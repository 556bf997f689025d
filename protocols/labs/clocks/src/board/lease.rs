//! A server's side of the lease protocol (Gray and Cheriton, SOSP 1989): acquiring the lease, renewing it and
//! giving it up in time.
//!
//! The server measures the lease on its monotonic clock from when it sent the *request*, which precedes the
//! grant. It also shortens the duration, because its clock may be slower than the grantor's. The lease
//! therefore expires at the holder before it expires at the grantor.

use super::{Context, Fact, Message, Settings, Timer};
use crate::sync::max_drift_nanos;
use sim::prelude::*;

/// A lease, as its holder records it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct HeldLease {
    /// The epoch number, which increases with each new holder.
    pub epoch: u64,
    /// The expiry time on the holder's monotonic clock.
    pub until: Time,
    /// The expiry time on the wall clock of the time server, which granted the lease.
    pub until_wall: Time,
}

/// A server's view of the lease: whether it holds it, who else might, and its latest request for it.
#[derive(Clone, Debug, Serialize)]
pub struct LeaseState {
    last_lease_request_number: u64,
    lease_requested_at: Time,
    held_lease: Option<HeldLease>,
    known_leaseholder: Option<ActorId>,
}

impl LeaseState {
    /// Creates the state of a server that has just started and holds no lease, and schedules its first lease request. `recovery`
    /// supplies request numbers that are unique across restarts, so responses to requests from before a crash are ignored.
    pub fn start(recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        Self::schedule_lease_request(false, context);
        Self {
            last_lease_request_number: recovery.first_request_number(),
            lease_requested_at: Time::ZERO,
            held_lease: None,
            known_leaseholder: None,
        }
    }

    /// The lease that this server holds. It may have expired without the server noticing yet.
    pub fn held_lease(&self) -> Option<&HeldLease> {
        self.held_lease.as_ref()
    }

    /// The server that held the lease when this server's request was last refused. `None` if there has been no refusal since this
    /// server started or was last granted the lease.
    pub fn known_leaseholder(&self) -> Option<ActorId> {
        self.known_leaseholder
    }

    /// The lease's epoch, if this server holds it and it has not expired.
    pub fn unexpired_lease_epoch(&self, wall: Time, context: &Context<'_>) -> Option<u64> {
        let HeldLease { epoch, until, until_wall } = self.held_lease?;
        let uses_wall_clock = context.settings().potholes.wall_clock_lease;
        let is_valid = if uses_wall_clock { wall < until_wall } else { context.monotonic_time() < until };
        is_valid.then_some(epoch)
    }

    /// Sets the timer for the next lease request. A renewal is due after a third of the lease duration, and any other request
    /// after a random 5 to 55 % of it.
    fn schedule_lease_request(is_renewal: bool, context: &mut Context<'_>) {
        let duration = context.settings().lease_duration.0;
        let mut random_delay = || duration / 20 + context.new_rng().random_below(duration / 2);
        let span = if is_renewal { duration / 3 } else { random_delay() };
        context.set_timer(Timer::Renew, Span(span.max(1)));
    }

    /// Requests or renews the lease.
    pub fn request_lease(&mut self, context: &mut Context<'_>) {
        self.last_lease_request_number += 1;
        self.lease_requested_at = context.monotonic_time();
        context.send(Settings::TIME_SERVER, Message::LeaseRequest { number: self.last_lease_request_number });
        Self::schedule_lease_request(self.held_lease.is_some(), context);
    }

    /// Takes or renews the lease that the time server granted in response to request `number`. `until_wall` is its expiry time on
    /// the time server's wall clock. The grant is ignored if it answers an older request, or arrives so late that it may have
    /// expired.
    pub fn on_lease_granted(&mut self, number: u64, epoch: u64, until_wall: Time, context: &mut Context<'_>) {
        if number != self.last_lease_request_number {
            return context.note_decision(|| {
                "ignores the response to an earlier lease request, because the start of that lease is unknown".to_owned()
            });
        }
        let duration = context.settings().lease_duration.0;
        let drift_margin = max_drift_nanos(duration, context.settings().apart).unsigned_abs();
        let until = self.lease_requested_at + Span(duration.saturating_sub(drift_margin));
        let left = until.since(context.monotonic_time());
        if left == Span::ZERO {
            return context.note_decision(|| {
                format!("ignores lease {epoch}, which arrived so late that it may have expired")
            });
        }
        if self.held_lease.is_none_or(|held| held.epoch != epoch) {
            context.report_fact(Fact::Holds { epoch });
        }
        self.held_lease = Some(HeldLease { epoch, until, until_wall });
        self.known_leaseholder = None;
        context.set_timer(Timer::LeaseExpiry, left);
    }

    /// Handles a refusal, by remembering which server holds the lease.
    pub fn on_lease_refused(&mut self, holder: ActorId) {
        self.known_leaseholder = Some(holder);
    }

    /// Handles the expiry timer. Drops the lease if it has expired, and otherwise checks again later.
    pub fn on_expiry_timer(&mut self, wall: Time, context: &mut Context<'_>) {
        if self.unexpired_lease_epoch(wall, context).is_some() {
            let again = Span(context.settings().lease_duration.0 / 8 + 1);
            context.note_decision(|| {
                "keeps the lease because it has not expired by the local wall clock".to_owned()
            });
            return context.set_timer(Timer::LeaseExpiry, again);
        }
        if let Some(held) = self.held_lease.take() {
            context.report_fact(Fact::Lapsed { epoch: held.epoch });
        }
    }
}
