//! Checks the invariants incrementally as events occur.

use super::Invariant::*;
use super::{Actor, DistributedLock, Fact, Invariant, Settings, StoreTokenCheck};
use sim::prelude::*;

/// Tracks grants, clients' leases and fencing tokens in order to check the lock's invariants.
#[derive(Clone, Debug, Default)]
pub struct Monitor {
    lease_ttl: Span,
    read_only_client: Option<ActorId>,
    /// When the lock service last received each client's lock request, on the service's clock.
    last_lock_request_by_client: SortedMap<ActorId, Time>,
    /// The client to which each lock node has granted its lock.
    holder_by_lock_node: SortedMap<ActorId, ActorId>,
    /// The clients that believe they hold the lock, each with `(time acquired, lease time left at that moment, fencing token)`.
    believed_lease_by_client: SortedMap<ActorId, (Time, Span, u64)>,
    /// The highest fencing token on any request that the store has served.
    highest_accepted_fencing_token: u64,
    /// The client that presented `highest_accepted_fencing_token`, if it is known.
    highest_accepted_token_holder: Option<ActorId>,
    /// The highest fencing token issued. With signed tokens, no client can present a higher one.
    highest_issued_fencing_token: u64,
    uses_signed_tokens: bool,
}

/// A fencing token as the subject of a violation. The field has the same name as in the facts, so that the subjects are equal.
#[derive(Serialize)]
struct TokenSubject {
    lock: u64,
}

/// Returns `None` for 0, which every holder has if the lock issues no fencing tokens.
fn token_subject(token: u64) -> Option<TokenSubject> {
    (token != 0).then_some(TokenSubject { lock: token })
}

/// The subjects of a write such as `mon milk`. Facts carry the whole entry, but the client's request is known by its value.
fn write_subjects(entry: &str) -> (&str, Option<&str>) {
    (entry, entry.split_once(' ').map(|(_, value)| value))
}

impl sim::Monitor<DistributedLock> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        let uses_signed_tokens = settings.store == StoreTokenCheck::SignedToken;
        let read_only_client = settings.read_only_client();
        Self { lease_ttl: settings.lock_ttl, read_only_client, uses_signed_tokens, ..Self::default() }
    }

    fn on_fact(&mut self, at: Time, id: ActorId, fact: &Fact, _: Option<&Actor>, report: &mut MonitorReport) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::LockRequested { client } => {
                _ = self.last_lock_request_by_client.insert(*client, report.actor_monotonic_time())
            }
            Fact::Granted { client, lock } => self.on_grant(id, *client, *lock, report),
            Fact::Votes { client } | Fact::Recovers { client, .. } => {
                _ = self.holder_by_lock_node.insert(id, *client)
            }
            Fact::Expired { .. } => _ = self.holder_by_lock_node.remove(&id),
            Fact::Freed { by, .. } => {
                let holder = self.holder_by_lock_node.remove(&id);
                let Some(holder) = holder.filter(|holder| holder != by) else { return };
                let sentence =
                    format!("{id} released {holder}'s lock at the request of another client, {by}");
                report.violation(OnlyHolderUnlocks, sentence);
                report.concerns(&(id, holder, by));
            }
            Fact::Holds { lock, left } => self.on_lock_acquired(at, id, *lock, *left, report),
            Fact::Released | Fact::ExpiryNoticed | Fact::GaveUp { .. } => {
                _ = self.believed_lease_by_client.remove(&id)
            }
            Fact::ListRead { client, lock } => {
                self.check_accepted_fencing_token(*client, *lock, None, report)
            }
            Fact::WriteAccepted { client, text, lock } => {
                self.check_accepted_fencing_token(*client, *lock, Some(&**text), report);
                if self.read_only_client == Some(*client) {
                    let sentence = format!("{id} accepted a write from {client}, whose token is read-only");
                    report.violation(Authorisation, sentence);
                    report.concerns(&(id, client, token_subject(*lock), write_subjects(text)));
                }
            }
            _ => {}
        }
    }

    fn on_start(&mut self, _: Time, _: ActorId, state: Option<&Actor>, _: &mut MonitorReport) {
        // Anything that the store lost in the crash was never revealed to a client.
        if let Some(Actor::Store(store)) = state {
            if store.state().newest != self.highest_accepted_fencing_token {
                self.highest_accepted_token_holder = None;
            }
            self.highest_accepted_fencing_token = store.state().newest;
        }
    }

    fn on_crash(&mut self, actor: ActorId) {
        self.holder_by_lock_node.remove(&actor);
    }
}

impl Monitor {
    fn on_grant(&mut self, lock_node: ActorId, client: ActorId, token: u64, report: &mut MonitorReport) {
        self.holder_by_lock_node.insert(lock_node, client);
        self.highest_issued_fencing_token = self.highest_issued_fencing_token.max(token);
        let last_request = self.last_lock_request_by_client.get(&client).copied().unwrap_or(Time::ZERO);
        let waited = report.actor_monotonic_time().since(last_request);
        report.violation_if(waited >= self.lease_ttl, NoExpiredGrants, || {
format!(
                "{lock_node} granted {client} the lock with fencing token {token}, but {client}'s last request was \
                 {} old, so the lease had already expired",
                waited.rounded()
            )
        });
        report.concerns(&(lock_node, client, token_subject(token)));
    }

    /// Checks mutual exclusion when `client` acquires the lock with `time_left` remaining on its lease. Clocks may drift by 1%, so
    /// another client's lease counts as a conflict only if it is certainly still valid.
    fn on_lock_acquired(
        &mut self,
        at: Time,
        client: ActorId,
        token: u64,
        time_left: Span,
        report: &mut MonitorReport,
    ) {
        self.believed_lease_by_client.remove(&client);
        for (other, &(since, time_left, other_token)) in &self.believed_lease_by_client {
            let is_certainly_valid = since + (time_left - Span(time_left.0 / 64)) > at;
            if is_certainly_valid {
                let time_left = (since + time_left).since(at).rounded();
                let sentence =
                    format!("{client} acquired the lock while {other}'s lease still had {time_left} left");
                report.violation(MutualExclusion, sentence);
                report.concerns(&(client, token_subject(token), other, token_subject(other_token)));
            } else {
                report.goal_reached(TwoClientsClaimLock);
            }
        }
        self.believed_lease_by_client.insert(client, (at, time_left, token));
    }

    /// `written_entry` is the entry that the request writes, or `None` for a read.
    fn check_accepted_fencing_token(
        &mut self,
        client: ActorId,
        token: u64,
        written_entry: Option<&str>,
        report: &mut MonitorReport,
    ) {
        let is_forged = self.uses_signed_tokens && token > self.highest_issued_fencing_token;
        if is_forged {
            let sentence =
                format!("the store served {client} with fencing token {token}, which was never issued");
            report.violation(Authorisation, sentence);
            report.concerns(&(client, token_subject(token), written_entry.map(write_subjects)));
        }
        let seen = self.highest_accepted_fencing_token;
        if token < seen {
            let sentence = format!(
                "the store served {client} with fencing token {token} after it had already seen token {seen}"
            );
            report.violation(Fencing, sentence);
            report.concerns(&(client, token_subject(token), written_entry.map(write_subjects)));
            report.concerns(&(self.highest_accepted_token_holder, token_subject(seen)));
        } else if token > seen {
            self.highest_accepted_fencing_token = token;
            self.highest_accepted_token_holder = Some(client);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Monitor as _;
    use sim::protocol::MonitorEvent;

    const C1: ActorId = ActorId::client(1);
    const C2: ActorId = ActorId::client(2);
    const C3: ActorId = ActorId::client(3);
    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);

    /// Feeds the monitor these facts at the given times in milliseconds, and returns the violated invariants.
    fn after(facts: &[(u64, ActorId, Fact)]) -> Vec<&'static str> {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        parameters.assign("store=signed-token").unwrap();
        let mut monitor = Monitor::new(&Settings::of(&parameters), &parameters);
        let mut broken = Vec::new();
        for (at, actor, fact) in facts {
            let at = Time::millis(*at);
            let mut report = MonitorReport::with_clocks(at, None);
            monitor.observe(at, *actor, &MonitorEvent::Fact(fact), None, &mut report);
            broken.extend(report.all_violations().map(|(index, _)| Invariant::ALL[index].name));
        }
        broken
    }

    #[test]
    fn the_lock_is_exclusive_until_the_lease_expires() {
        let holds = |lock| Fact::Holds { lock, left: Span::secs(2) };
        assert_eq!(after(&[(0, C1, holds(1)), (1_000, C2, holds(2))]), ["mutual-exclusion"]);
        assert_eq!(after(&[(0, C1, holds(1)), (2_000, C2, holds(2))]), [""; 0]);
        assert_eq!(after(&[(0, C1, holds(1)), (900, C1, Fact::Released), (1_000, C2, holds(2))]), [""; 0]);
    }

    #[test]
    fn stale_and_read_only_tokens_are_detected() {
        let shown = |client, lock| (0, N1, Fact::ListRead { client, lock });
        let took = |client, lock| (0, N1, Fact::WriteAccepted { client, text: "tue milk".into(), lock });
        let gives = || (0, N2, Fact::Granted { client: C2, lock: 2 });
        assert_eq!(after(&[gives(), shown(C1, 1), shown(C2, 2), took(C2, 2)]), [""; 0]);
        assert_eq!(after(&[gives(), shown(C1, 1), shown(C2, 2), took(C1, 1)]), ["fencing"]);
        assert_eq!(after(&[gives(), took(C3, 1)]), ["authorisation"]);
    }

    #[test]
    fn grants_must_be_live_and_only_the_holder_may_release() {
        let heard = (0, N2, Fact::LockRequested { client: C1 });
        let gives = |at| (at, N2, Fact::Granted { client: C1, lock: 1 });
        let freed = |by| (3_000, N2, Fact::Freed { by, client: C1 });
        assert_eq!(after(&[heard.clone(), gives(1_999), freed(C1)]), [""; 0]);
        assert_eq!(after(&[heard.clone(), gives(2_000)]), ["no-expired-grants"]);
        assert_eq!(after(&[heard, gives(0), freed(C2)]), ["only-holder-unlocks"]);
    }
}
