//! One of Redlock's five nodes (Redis documentation, “Distributed locks with Redis”). It holds a single key,
//! which is set only if absent and expires after a TTL.
//!
//! The key's value identifies the client and its request time, so that no client can delete another's key.
//! The node has no disk. After a crash, it ignores requests until any key that it granted must have expired
//! (“delayed restarts”). As in Redis, keys expire by the wall clock.

use super::service::read_lease_clock;
use super::{Context, Event, Fact, LockCredential, Message};
use sim::prelude::*;

#[derive(Clone, Copy, Debug, Serialize)]
pub struct RedlockGrant {
    pub client: ActorId,
    requested_at: Time,
    /// When the key expires, on the node's wall clock.
    pub until: Time,
}

#[derive(Clone, Debug, Serialize)]
pub struct RedlockNode {
    held_lock: Option<RedlockGrant>,
    /// The node ignores requests until this time on its monotonic clock. After a restart it waits for one TTL, because a lock
    /// that it granted before the crash may still be valid.
    ignores_requests_until: Time,
}

impl RedlockNode {
    pub fn start(recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let mut ignores_requests_until = Time::ZERO;
        if recovery.starts > 0 {
            let span = context.settings().lock_ttl;
            context.report_fact(Fact::Blocked { span });
            ignores_requests_until = context.monotonic_time() + span;
        }
        Self { held_lock: None, ignores_requests_until }
    }

    pub fn held_lock(&self) -> Option<&RedlockGrant> {
        self.held_lock.as_ref()
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        let Event::Message { from, message } = event else { return };
        if context.monotonic_time() < self.ignores_requests_until {
            return context.rule("vote", || {
                "ignores requests because a lock that it granted before crashing may not have expired yet"
                    .to_owned()
            });
        }
        let now = read_lease_clock(context);
        if let Some(RedlockGrant { client, .. }) = self.held_lock.take_if(|key| key.until <= now) {
            context.report_fact(Fact::Expired { client });
        }
        match message {
            Message::Lock { asked: requested_at } => {
                let until = now + context.settings().lock_ttl;
                let key = *self.held_lock.get_or_insert(RedlockGrant { client: from, requested_at, until });
                if (key.client, key.requested_at) != (from, requested_at) {
                    context.rule("vote", || {
                        let RedlockGrant { client, until, .. } = key;
                        format!("refuses {from}, because its vote for {client} is valid until {until}")
                    });
                    return context.send(from, Message::Taken { asked: requested_at });
                }
                context.rule("vote", || {
                    format!("votes for {from} until {}, because no other vote is valid", key.until)
                });
                context.report_fact(Fact::Votes { client: from });
                context.send(from, Message::Granted { asked: requested_at, pass: LockCredential::Number(0) });
            }
            Message::Unlock { asked: requested_at } => {
                let any = context.settings().potholes.release_any;
                let is_own = |key: &RedlockGrant| (key.client, key.requested_at) == (from, requested_at);
                if let Some(key @ RedlockGrant { client, .. }) =
                    self.held_lock.take_if(|key| any || is_own(key))
                {
                    context.rule("release", || super::service::describe_release(client, from, is_own(&key)));
                    context.concerns(&(client, from));
                    context.report_fact(Fact::Freed { by: from, client });
                }
            }
            _ => {}
        }
    }
}
