//! The lock service: a single node that grants the lock to one client at a time, with increasing fencing
//! tokens.
//!
//! A token is durable before the client receives it. The lock is a lease, so that a crashed client does not
//! hold it forever. A waiting client keeps its position in the queue as long as it keeps retrying. By default
//! a restarted service does not know who holds the lock, and waits until any lease must have expired. With
//! `durable_leases` it recovers the holder from its log and renews the lease, as etcd does.

use super::Message::{Granted, Lock, Unlock};
use super::token::Macaroon;
use super::{Caveat, Context, DiskRecord, Durable, Event, Fact, LockCredential, StoreTokenCheck, Timer};
use sim::prelude::*;

/// The current grant of the lock.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct LockGrant {
    pub client: ActorId,
    /// When the client requested the lock, on the client's clock. It also serves as the request's ID.
    requested_at: Time,
    /// The fencing token issued with this grant.
    pub lock: u64,
    /// The expiry time on the service's clock.
    pub until: Time,
}

#[derive(Clone, Copy, Debug, Serialize)]
struct QueuedRequest {
    client: ActorId,
    requested_at: Time,
    /// When the client's most recent lock request arrived, on the service's monotonic clock.
    received_at: Time,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct LockService {
    /// The last fencing token issued.
    last_fencing_token: u64,
    unsynced_writes: UnsyncedWrites,
    current_grant: Option<LockGrant>,
    wait_queue: VecDeque<QueuedRequest>,
    /// The earliest time at which the service may grant the lock again, on the clock that `read_lease_clock` reads. The service
    /// pauses grants after a lease expires or after a restart, in case the previous holder is still active.
    grants_blocked_until: Time,
    /// When the current lease or the wait for old leases ends on the monotonic clock. Only explanations use it.
    #[serde(skip)]
    monotonic_deadline: Time,
}

/// Reads the clock that leases expire by: the wall clock or the monotonic clock, depending on the settings.
pub fn read_lease_clock(context: &Context<'_>) -> Time {
    // Both clocks count from the same epoch here, because the setting can change while a lease is held.
    match context.settings().leases_use_wall_clock() {
        true => context.wall_clock(),
        false => context.monotonic_time().on_wall_clock(),
    }
}

impl LockService {
    pub fn start(durable: &Durable, context: &mut Context<'_>) -> Self {
        let last_fencing_token = durable.given;
        let mut service = Self { last_fencing_token, ..Self::default() };
        if let Some((client, requested_at)) = durable.holder {
            // It cannot know how long it was down, so the lease gets its full length again.
            let ttl = context.settings().lock_ttl;
            let until = read_lease_clock(context) + ttl;
            service.monotonic_deadline = context.monotonic_time() + ttl;
            service.current_grant = Some(LockGrant { client, requested_at, lock: last_fencing_token, until });
            context.rule("recover", || {
                let ttl = ttl.rounded();
                format!("renews {client}'s lease for {ttl}, because its log names {client} as the holder")
            });
            context.report_fact(Fact::Recovers { client, lock: last_fencing_token });
            context.set_timer(Timer::Expire, ttl);
        } else if last_fencing_token > 0 && context.settings().durable_leases {
            // The last lease may have expired just before the crash.
            service.block_grants_for(context.settings().lock_delay, context);
        } else if last_fencing_token > 0 {
            let span = context.settings().max_lock_downtime();
            context.rule("recover", || {
                format!("grants nothing for {}, because an old lease may still be valid", span.rounded())
            });
            context.report_fact(Fact::Blocked { span });
            service.block_grants_for(span, context);
        }
        service
    }

    pub fn current_grant(&self) -> Option<&LockGrant> {
        self.current_grant.as_ref()
    }

    /// The earliest time at which the service may grant the lock again, on the clock that `read_lease_clock` reads. The service
    /// pauses grants after a lease expires or after a restart, in case the previous holder is still active.
    pub fn grants_blocked_until(&self) -> Time {
        self.grants_blocked_until
    }

    /// The queued clients, in order.
    pub fn queued_clients(&self) -> impl Iterator<Item = ActorId> {
        self.wait_queue.iter().map(|waiting| waiting.client)
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message: Lock { asked } } => self.on_acquire(from, asked, context),
            Event::Message { from, message: Unlock { asked } } => self.on_release(from, asked, context),
            Event::Timer(Timer::Expire) => self.expire_lease_and_regrant(context),
            Event::Synced(sync) => self.unsynced_writes.on_synced(sync),
            _ => {}
        }
    }

    fn block_grants_for(&mut self, span: Span, context: &mut Context<'_>) {
        self.grants_blocked_until = read_lease_clock(context) + span;
        self.monotonic_deadline = context.monotonic_time() + span;
        context.set_timer(Timer::Expire, span);
    }

    /// Changes the holder, and logs the change if leases are durable.
    fn set_holder(&mut self, grant: Option<LockGrant>, context: &mut Context<'_>) {
        self.current_grant = grant;
        self.monotonic_deadline =
            grant.map_or(Time::ZERO, |_| context.monotonic_time() + context.settings().lock_ttl);
        if context.settings().durable_leases {
            let holder = grant.map(|grant| (grant.client, grant.requested_at));
            self.unsynced_writes.write_and_sync(DiskRecord::LockHolder(holder), context);
        }
    }

    fn on_acquire(&mut self, client: ActorId, requested_at: Time, context: &mut Context<'_>) {
        context.report_fact(Fact::LockRequested { client });
        let (now, received_at) = (read_lease_clock(context), context.monotonic_time());
        if let Some(grant) = self.current_grant.filter(|grant| grant.client == client && grant.until > now) {
            // The holder is retrying, so the grant was lost or is still in flight.
            return self.send_grant(grant, context);
        }
        match self.wait_queue.iter_mut().find(|waiting| waiting.client == client) {
            Some(waiting) if waiting.requested_at >= requested_at => {}
            Some(waiting) => (waiting.requested_at, waiting.received_at) = (requested_at, received_at),
            None => {
                self.wait_queue.push_back(QueuedRequest { client, requested_at, received_at });
                if let Some(LockGrant { client: holder, .. }) = self.current_grant {
                    context.report_fact(Fact::Queued { client, holder });
                }
            }
        }
        self.expire_lease_and_regrant(context);
    }

    fn on_release(&mut self, sender: ActorId, requested_at: Time, context: &mut Context<'_>) {
        self.wait_queue.retain(|waiting| waiting.client != sender || waiting.requested_at > requested_at);
        let any = context.settings().potholes.release_any;
        let is_own = |grant: &LockGrant| grant.client == sender && grant.requested_at == requested_at;
        let Some(LockGrant { client, .. }) = self.current_grant.filter(|grant| any || is_own(grant)) else {
            return context.rule("release", || {
                format!("ignores a release from {sender}, which no longer holds the lock")
            });
        };
        context.rule("release", || {
            describe_release(client, sender, self.current_grant.as_ref().is_some_and(is_own))
        });
        context.concerns(&(client, sender));
        context.report_fact(Fact::Freed { by: sender, client });
        self.set_holder(None, context);
        self.expire_lease_and_regrant(context);
    }

    /// Revokes the current lease if it has expired. If the lock is then free and grants are not blocked, grants it to the next
    /// queued client.
    fn expire_lease_and_regrant(&mut self, context: &mut Context<'_>) {
        let now = read_lease_clock(context);
        if let Some(LockGrant { client, until, .. }) = self.current_grant {
            if until > now {
                return context.set_timer(Timer::Expire, until.since(now));
            }
            let left = self.monotonic_deadline.since(context.monotonic_time()).rounded();
            self.set_holder(None, context);
            context.rule("expire", || match left > Span::ZERO {
true => format!("takes the lock from {client}, because its wall clock reads {now} and the lease ran until \
                     {until}, although the lease has {left} left by its monotonic clock"),
false => format!("takes the lock from {client}, because its clock reads {now} and the lease ended at {until}"), });
            context.concerns(&client);
            context.report_fact(Fact::Expired { client });
            self.block_grants_for(context.settings().lock_delay, context);
        }
        if self.grants_blocked_until > now {
            return context.set_timer(Timer::Expire, self.grants_blocked_until.since(now));
        }
        let left = std::mem::take(&mut self.monotonic_deadline).since(context.monotonic_time()).rounded();
        if left > Span::ZERO {
            context.rule("expire", || format!("stops waiting for old leases to expire, because its wall clock reads {now}, although the \
                     wait has {left} left by its monotonic clock"));
        }
        let ttl = context.settings().lock_ttl;
        let ignores_request_age = context.settings().potholes.grant_after_expiry;
        while let Some(QueuedRequest { client, requested_at, received_at }) = self.wait_queue.pop_front() {
            let (age, token) = (context.monotonic_time().since(received_at), self.last_fencing_token + 1);
            let is_live = age < ttl || ignores_request_age;
            context.rule("grant", || {
                let decision = if is_live { format!("grants token {token} to") } else { "drops".to_owned() };
                let link =
                    if is_live && age >= ttl { ", although a lease lasts only" } else { "; a lease lasts" };
                let (age, ttl) = (age.rounded(), ttl.rounded());
                format!("{decision} {client}, whose request is {age} old{link} {ttl}")
            });
            context.concerns(&client);
            if is_live {
                return self.grant_lock(client, requested_at, context);
            }
            context.report_fact(Fact::RequestExpired { client });
        }
        context.cancel_timer(Timer::Expire);
    }

    fn grant_lock(&mut self, client: ActorId, requested_at: Time, context: &mut Context<'_>) {
        self.last_fencing_token += 1;
        let (lock, ttl) = (self.last_fencing_token, context.settings().lock_ttl);
        self.unsynced_writes.write_and_sync(DiskRecord::Given(lock), context);
        let grant = LockGrant { client, requested_at, lock, until: read_lease_clock(context) + ttl };
        context.report_fact(Fact::Granted { client, lock });
        context.set_timer(Timer::Expire, ttl);
        self.set_holder(Some(grant), context);
        self.send_grant(grant, context);
    }

    fn send_grant(&self, LockGrant { client, requested_at, lock, .. }: LockGrant, context: &mut Context<'_>) {
        let settings = context.settings();
        let pass = if settings.store == StoreTokenCheck::SignedToken {
            let token = Macaroon::new(lock).with_caveat(Caveat::Lock(lock));
            let is_guest = settings.read_only_client() == Some(client);
            LockCredential::Token(if is_guest { token.with_caveat(Caveat::ReadOnly) } else { token }.into())
        } else {
            LockCredential::Number(lock)
        };
        if matches!(&pass, LockCredential::Token(token) if token.caveats().contains(&Caveat::ReadOnly)) {
            context.rule("grant", || format!("signs token {lock} for {client} with a read-only caveat"));
        }
        self.unsynced_writes.send_after_sync(client, Granted { asked: requested_at, pass }, context);
    }
}

/// Explains why a lock node frees `holder`'s lock. `names_lease` is whether the release was meant for the current lease.
pub(super) fn describe_release(holder: ActorId, sender: ActorId, names_lease: bool) -> String {
    let lapse = match (names_lease, holder == sender) {
        (true, _) => String::new(),
        (false, true) => {
            ", although the release is for a different lock request than the current lease".to_owned()
        }
        (false, false) => format!(", although {sender} does not hold it"),
    };
    format!("frees {holder}'s lock at the request of {sender}{lapse}")
}
