//! The time server, whose monotonic clock is the reference time for all other nodes. It also grants the
//! lease.
//!
//! The others need only one steadily running clock to agree on, whether or not it is accurate. A lease is not
//! granted to another server until it has expired on this node's clock. That holds even across a restart,
//! after which the node no longer knows when it granted the lease.

use super::{Context, DurableState, Event, Fact, LogEntry, Message};
use sim::prelude::*;

/// A lease, as the time server records it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct LeaseGrant {
    /// The epoch number, which increases with each new holder.
    pub epoch: u64,
    /// The server that holds the lease.
    pub holder: ActorId,
    /// The expiry time on the time server's monotonic clock.
    pub until: Time,
    /// The expiry time on the time server's wall clock.
    pub until_wall: Time,
}

/// The node with the reference clock, to which the message board's servers synchronise. It also grants the lease that lets one
/// server at a time pin posts to the top of the board.
#[derive(Clone, Debug, Serialize)]
pub struct TimeServer {
    latest_grant: Option<LeaseGrant>,
}

impl TimeServer {
    /// Starts the time server, or recovers it after a crash. The log does not say when a lease was granted, so a logged lease
    /// restarts with its full duration.
    pub fn start(log: &DurableState, _recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        context.report_fact(Fact::TimeServerStarted);
        let latest_grant = log.lease.map(|(epoch, holder)| {
            context.note_decision(|| {
                format!(
                    "does not know when it granted lease {epoch} to {holder}, so assumes that the lease has \
                     just started"
                )
            });
            Self::new_grant(epoch, holder, context)
        });
        Self { latest_grant }
    }

    /// The most recent lease, which may have expired.
    pub fn latest_lease_grant(&self) -> Option<&LeaseGrant> {
        self.latest_grant.as_ref()
    }

    /// Builds a lease that starts now and lasts for the full lease duration.
    fn new_grant(epoch: u64, holder: ActorId, context: &Context<'_>) -> LeaseGrant {
        let duration = context.settings().lease_duration;
        let (until, until_wall) = (context.monotonic_time() + duration, context.wall_clock() + duration);
        LeaseGrant { epoch, holder, until, until_wall }
    }

    pub(super) fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        let Event::Message { from, message } = event else { return };
        self.on_message(from, &message, context);
    }

    /// Handles a time request or a lease request.
    pub fn on_message(&mut self, from: ActorId, message: &Message, context: &mut Context<'_>) {
        match *message {
            Message::Poll { number, sent } => {
                let received = context.monotonic_time();
                context.send(from, Message::Time { number, sent, received, answered: received });
            }
            Message::LeaseRequest { number } => self.on_lease_request(from, number, context),
            _ => {}
        }
    }

    fn on_lease_request(&mut self, from: ActorId, number: u64, context: &mut Context<'_>) {
        let held = self.latest_grant.filter(|it| it.holder != from && !Self::has_lease_expired(it, context));
        if let Some(LeaseGrant { epoch, holder, .. }) = held {
            context.rule("grant", || {
                format!("refuses the lease because {holder}'s lease {epoch} has not expired")
            });
            return context.send(from, Message::LeaseRefused { holder });
        }
        let epoch = self.latest_grant.map_or(1, |it| if it.holder == from { it.epoch } else { it.epoch + 1 });
        let grant = Self::new_grant(epoch, from, context);
        let (wall, now) = (context.wall_clock(), context.monotonic_time());
        let previous = self.latest_grant.replace(grant);
        context.write(LogEntry::Granted { epoch, holder: from });
        let sync = context.sync();
        context.rule("grant", || match previous {
Some(old) if old.holder == from => format!("renews {from}'s lease {epoch} until {} by its wall clock", grant.until_wall),
Some(LeaseGrant { holder, until, until_wall, .. }) if until > now => format!("grants lease {epoch} to {from}, because its wall clock reads {wall} and {holder}'s lease ran until \
                 {until_wall}, although that lease has {} left by its monotonic clock", until.since(now).rounded()),
            Some(LeaseGrant { holder, .. }) => format!("grants lease {epoch} to {from}, because {holder}'s lease has expired and no renewal has arrived"),
            None => format!("grants lease {epoch} to {from}, because no other lease is valid by its clock"), });
        context.concerns(&Fact::Granted { epoch, holder: from });
        context.report_fact(Fact::Granted { epoch, holder: from });
        context.send_after_sync(sync, from, Message::Lease { number, epoch, until: grant.until_wall });
    }

    fn has_lease_expired(grant: &LeaseGrant, context: &Context<'_>) -> bool {
        if context.settings().potholes.wall_clock_lease {
            context.wall_clock() >= grant.until_wall
        } else {
            context.monotonic_time() >= grant.until
        }
    }
}
