//! Checks the invariants incrementally as events occur.
//!
//! [`Monitor`] tracks every unfinished transaction and its state at each participant, the sequence of
//! balances that the commit decisions imply, and each participant's actual total. After each fact, it can
//! therefore check that all participants agree, that money is conserved, and that an audit read a state that
//! existed while it ran.

use self::ParticipantState::{Aborted, Committed, Prepared, VoteLost};
use super::Invariant::*;
use super::{Actor, BalanceChange, Fact, Invariant, Settings, Shard, TransactionId, TwoPhaseCommit};
use crate::bank::refusals::RefusalLedger;
use crate::bank::response::{format_balances, total_balance};
use crate::bank::{Account, AccountPlacement, ClientFact, Coins, describe_overdraft, describe_wrong_total};
use sim::kit::monitor::{ClusterHealth, push_bounded};
use sim::prelude::*;
use sim::protocol::MonitorEvent;
use smallvec::SmallVec;

/// A transaction's state at one participant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ParticipantState {
    /// The participant voted yes at this time and is in doubt.
    Prepared(Time),
    Committed,
    Aborted,
    /// The participant voted yes and then lost the vote in a crash.
    VoteLost,
}

impl ParticipantState {
    /// The verb for a violation message: "aborted" if the participant aborted the transaction, or "lost" if it lost its yes vote
    /// in a crash. Returns `None` in any other state.
    fn aborted_or_lost_verb(self) -> Option<&'static str> {
        match self {
            Aborted => Some("aborted"),
            VoteLost => Some("lost"),
            Prepared(_) | Committed => None,
        }
    }
}

#[derive(Clone, Debug)]
struct TrackedParticipant {
    state: ParticipantState,
    changes: Arc<[BalanceChange]>,
}

impl TrackedParticipant {
    fn is_in_doubt(&self) -> bool {
        matches!(self.state, Prepared(_))
    }
}

/// What the monitor knows about an unfinished transaction.
#[derive(Clone, Debug)]
struct TrackedTransaction {
    client: ActorId,
    request_number: Option<u64>,
    /// The length of `Monitor::committed_balance_deltas` when this transaction began. Entries from this index onwards are the
    /// commits made since then.
    commit_count_at_begin: u64,
    /// Whether the commit decision is durable or some participant has committed.
    is_committed: bool,
    /// Whether audits must see the transaction from now on, because it is committed or was acknowledged to
    /// the client.
    is_counted_in_expected_balances: bool,
    /// Whether the transaction can never commit, for example because its coordinator has aborted it or lost it in a crash.
    can_never_commit: bool,
    /// Whether the client received an acknowledgement.
    is_acknowledged: bool,
    participants: SortedMap<ActorId, TrackedParticipant>,
}

/// The newest transaction that a coordinator began for a client. The monitor keeps this after it has dropped the
/// [`TrackedTransaction`], so that it can still check a reply that reaches the client late.
#[derive(Clone, Copy, Debug)]
struct LatestClientTransaction {
    id: TransactionId,
    /// A participant that aborted the transaction or lost its vote in a crash. The string is the verb for the violation message:
    /// "aborted" or "lost".
    aborted_by: Option<(ActorId, &'static str)>,
}

/// The amount that a transaction adds to each account that it writes.
type BalanceDeltas = SmallVec<(Account, Coins), 2>;

/// How often the monitor checks whether a participant has been in doubt for too long, while no fault is active.
const IN_DOUBT_CHECK_INTERVAL: Span = Span::millis(250);

#[derive(Clone, Debug, Default)]
pub struct Monitor {
    placement: AccountPlacement,
    /// How long a participant may stay in doubt after all faults have healed.
    max_time_in_doubt: Span,
    health: ClusterHealth,
    /// When the monitor last checked whether a participant has been in doubt for too long.
    in_doubt_checked_at: Time,
    transactions: Arc<SortedMap<TransactionId, TrackedTransaction>>,
    /// The most recent committed transactions that their coordinators have finished with. In a correct run no node mentions them
    /// again, but they are kept so that the monitor can resume checking one if a node does.
    recently_completed_transactions: Arc<VecDeque<(TransactionId, TrackedTransaction)>>,
    /// The newest transaction of each `(client, coordinator)` pair.
    latest_transaction_by_session: SortedMap<(ActorId, ActorId), LatestClientTransaction>,
    /// The balance that each account should have, by account index. It counts every transaction that was committed or
    /// acknowledged to its client, whether or not the participants have applied it yet.
    expected_balances: Vec<Coins>,
    /// Each committed transaction with its balance changes, in commit order.
    committed_balance_deltas: ChunkedVec<(TransactionId, BalanceDeltas)>,
    /// The total balance of each participant's accounts.
    total_balance_by_shard: SortedMap<ActorId, Coins>,
    refusals: RefusalLedger<TransactionId>,
    /// How many records each node has written.
    log_record_count_by_node: SortedMap<ActorId, u64>,
}

impl sim::Monitor<TwoPhaseCommit> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        let placement = settings.account_placement();
        let account_count = |shard| i64::try_from(placement.accounts_on(shard).count()).unwrap_or(0);
        let opened = |shard| Coins(placement.opening.0 * account_count(shard));
        Self {
            placement,
            max_time_in_doubt: settings.max_time_in_doubt(),

            expected_balances: vec![placement.opening; usize::from(placement.accounts)],

            total_balance_by_shard: placement.shards().map(|shard| (shard, opened(shard))).collect(),
            ..Self::default()
        }
    }

    fn observe(
        &mut self,
        at: Time,
        actor: ActorId,
        event: &MonitorEvent<'_, TwoPhaseCommit>,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        self.health.observe(at, event, report);
        match event {
            MonitorEvent::Fact(fact @ Fact::Client(_)) => self.check_fact_invariants(at, actor, fact, report),
            MonitorEvent::Fact(fact) => {
                self.check_fact_invariants(at, actor, fact, report);
                if let Some(Actor::Shard(shard)) = state {
                    self.check_balances_and_locks(actor, shard, transaction_resolved_by(fact), report);
                }
                self.check_conservation(at, actor, fact, report);
            }
            MonitorEvent::Crashed => self.on_crashed(actor, report),
            MonitorEvent::Started => self.on_node_started(at, actor, state, report),
            _ => {}
        }
        if let MonitorEvent::Fact(fact) = event
            && let Some((client, id)) = self.track_refusals(actor, fact, state)
        {
            let sentence =
                format!("transaction {id} committed, but client {client} was told that its request failed");
            report.violation(Atomic, sentence);
            report.concerns(&(id, client));
        }
        if let Some((log, _)) = state.and_then(Actor::log_with_durable_len) {
            self.log_record_count_by_node.insert(actor, log.records().len());
        }
    }

    fn due(&self) -> Option<Time> {
        self.health.healthy_since().map(|_| self.in_doubt_checked_at + IN_DOUBT_CHECK_INTERVAL)
    }

    fn on_due(&mut self, at: Time, report: &mut MonitorReport) {
        self.check_time_in_doubt(at, report);
    }
}

/// The maximum number of committed transactions that the monitor remembers after their coordinators have finished with them.
const MAX_RETAINED_COMPLETED_TRANSACTIONS: usize = 64;

impl Monitor {
    fn tracked_transaction_mut(&mut self, id: TransactionId) -> Option<&mut TrackedTransaction> {
        self.transactions.contains_key(&id).then(|| Arc::make_mut(&mut self.transactions).get_mut(&id))?
    }

    /// Records that `client` was told by `coordinator` that its latest transaction committed. Reports a violation if a
    /// participant had aborted or lost that transaction.
    fn on_commit_acknowledged_to_client(
        &mut self,
        client: ActorId,
        coordinator: ActorId,
        report: &mut MonitorReport,
    ) {
        let Some(&latest) = self.latest_transaction_by_session.get(&(client, coordinator)) else { return };
        let id = latest.id;
        if let Some((shard, how)) = latest.aborted_by {
            let sentence = format!(
                "transaction {id} was acknowledged to client {client}, but participant {shard} had {how} it"
            );
            report.violation(Durability, sentence);
            report.concerns(&(id, client, shard));
        }
        self.apply_to_expected_balances(id);
        if let Some(tracked) = self.tracked_transaction_mut(id) {
            tracked.is_acknowledged = true;
        } else if let Some((_, tracked)) =
            Arc::make_mut(&mut self.recently_completed_transactions).iter_mut().find(|it| it.0 == id)
        {
            tracked.is_acknowledged = true;
        }
    }

    /// Follows each request to its outcomes. Returns the client and transaction if `fact` shows that a refused request committed.
    fn track_refusals(
        &mut self,
        actor: ActorId,
        fact: &Fact,
        state: Option<&Actor>,
    ) -> Option<(ActorId, TransactionId)> {
        match (fact, state) {
            (Fact::Begun { id, .. }, Some(Actor::Coordinator(coordinator))) => {
                let number = coordinator.open_transactions().get(id)?.number;
                self.tracked_transaction_mut(*id)?.request_number = Some(number);
                None
            }
            (Fact::Committed { id, .. }, _) => {
                let TrackedTransaction { client, request_number, .. } = *self.transactions.get(id)?;
                self.refusals.record_commit(client, request_number?, *id).then_some((client, *id))
            }
            (Fact::Client(ClientFact::ResponseReceived { .. }), Some(Actor::Client(client))) => {
                Some((actor, self.refusals.record_refusal(actor, client.memory.last_refused.as_ref()?)?))
            }
            _ => None,
        }
    }

    fn check_fact_invariants(&mut self, at: Time, node: ActorId, fact: &Fact, report: &mut MonitorReport) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::Begun { id, client, .. } => self.on_transaction_begun(*id, *client),
            Fact::Prepared { id, changes } => self.on_prepared(at, node, *id, changes),
            Fact::Logged { id } => self.on_commit_decided(*id),
            Fact::Decided { id, commit: false, .. } => self.mark_abandoned(*id),
            // A participant that tells a peer that it has not voted yes will never vote yes.
            Fact::Helped { id, commit: false, .. } => self.mark_abandoned(*id),
            Fact::Committed { id, .. } => self.on_committed(node, *id, report),
            Fact::Aborted { id, .. } => self.on_aborted(node, *id, report),
            Fact::Forgot { id } => self.on_coordinator_forgot_transaction(*id),
            Fact::Read { id, balances } => self.check_audit(*id, balances, report),
            Fact::Client(ClientFact::ResponseReceived { answer, node: coordinator, .. })
                if &**answer == "ok" =>
            {
                self.on_commit_acknowledged_to_client(node, *coordinator, report);
            }
            _ => {}
        }
    }

    // --- transaction lifecycle ---

    fn on_transaction_begun(&mut self, id: TransactionId, client: ActorId) {
        let tracked = TrackedTransaction {
            client,
            request_number: None,
            commit_count_at_begin: self.committed_balance_deltas.len(),
            is_committed: false,
            is_counted_in_expected_balances: false,
            can_never_commit: false,
            is_acknowledged: false,
            participants: SortedMap::new(),
        };
        Arc::make_mut(&mut self.transactions).insert(id, tracked);
        self.latest_transaction_by_session
            .insert((client, id.coordinator), LatestClientTransaction { id, aborted_by: None });
    }

    fn on_prepared(&mut self, at: Time, node: ActorId, id: TransactionId, changes: &Arc<[BalanceChange]>) {
        let Some(tracked) = self.tracked_transaction_mut(id) else { return };
        let participant = TrackedParticipant { state: Prepared(at), changes: changes.clone() };
        tracked.participants.insert(node, participant);
    }

    fn on_commit_decided(&mut self, id: TransactionId) {
        if let Some(tracked) = self.tracked_transaction_mut(id) {
            tracked.is_committed = true;
        }
        self.apply_to_expected_balances(id);
    }

    /// Adds a transaction's changes to `expected_balances`, against which audits are checked. Does nothing if they have already
    /// been added.
    fn apply_to_expected_balances(&mut self, id: TransactionId) {
        let tracked = self.tracked_transaction_mut(id);
        let Some(tracked) = tracked.filter(|it| !it.is_counted_in_expected_balances) else { return };
        tracked.is_counted_in_expected_balances = true;
        let changes = tracked.participants.values().flat_map(|part| part.changes.iter());
        let deltas: BalanceDeltas = changes.map(|change| (change.account, change.delta())).collect();
        for (account, by) in &deltas {
            if let Some(balance) = self.expected_balances.get_mut(usize::from(account.0)) {
                *balance += *by;
            }
        }
        self.committed_balance_deltas.push((id, deltas));
    }

    fn on_committed(&mut self, node: ActorId, id: TransactionId, report: &mut MonitorReport) {
        self.on_commit_decided(id);
        let Some(tracked) = self.tracked_transaction_mut(id) else { return };
        if let Some(part) = tracked.participants.get_mut(&node) {
            part.state = Committed;
        }
        let failure =
            tracked.participants.iter().find_map(|(id, it)| Some((id, it.state.aborted_or_lost_verb()?)));
        let Some((other, how)) = failure else { return };
        let sentence =
            format!("participant {node} committed transaction {id}, but participant {other} {how} it");
        report.violation(Atomic, sentence);
        report.concerns(&(id, node, other));
    }

    fn on_aborted(&mut self, node: ActorId, id: TransactionId, report: &mut MonitorReport) {
        self.resume_tracking_transaction(id);
        let Some(tracked) = self.tracked_transaction_mut(id) else { return };
        let before = tracked.participants.get(&node);
        let is_unilateral = before.is_some_and(TrackedParticipant::is_in_doubt) && !tracked.can_never_commit;
        let changes = before.map_or_else(Arc::default, |part| Arc::clone(&part.changes));
        tracked.participants.insert(node, TrackedParticipant { state: Aborted, changes });
        self.check_aborted_or_lost_vote(node, id, report);
        report.violation_if(is_unilateral, BindingVotes, || {
            format!(
                "participant {node} voted yes on transaction {id} and then aborted it, although the \
                 coordinator had not decided to abort"
            )
        });
        report.concerns(&(id, node));
        self.remove_if_finished(id);
    }

    /// Checks the invariants if participant `node` aborted transaction `id` or lost its vote in a crash. Reports a violation if
    /// another participant committed the transaction, or if the client was told that it committed.
    fn check_aborted_or_lost_vote(&mut self, node: ActorId, id: TransactionId, report: &mut MonitorReport) {
        let Some(tracked) = self.transactions.get(&id) else { return };
        let Some(part) = tracked.participants.get(&node) else { return };
        let Some(how) = part.state.aborted_or_lost_verb() else { return };
        if let Some((other, _)) = tracked.participants.iter().find(|(_, part)| part.state == Committed) {
            let sentence =
                format!("participant {node} {how} transaction {id}, but participant {other} committed it");
            report.violation(Atomic, sentence);
            report.concerns(&(id, node, other));
        }
        let client = tracked.client;
        report.violation_if(tracked.is_acknowledged, Durability, || {
            format!("transaction {id} was acknowledged to client {client}, but participant {node} {how} it")
        });
        report.concerns(&(id, client, node));
        let latest = self.latest_transaction_by_session.get_mut(&(client, id.coordinator));
        if let Some(newest) = latest.filter(|newest| newest.id == id) {
            newest.aborted_by.get_or_insert((node, how));
        }
    }

    /// Records that the coordinator will never commit the transaction.
    fn mark_abandoned(&mut self, id: TransactionId) {
        if let Some(tracked) = self.tracked_transaction_mut(id) {
            tracked.can_never_commit = true;
        }
        self.remove_if_finished(id);
    }

    /// Stops tracking a transaction that will never commit, once no participant is in doubt about it.
    fn remove_if_finished(&mut self, id: TransactionId) {
        let Some(tracked) = self.transactions.get(&id) else { return };
        let in_doubt = tracked.participants.values().any(TrackedParticipant::is_in_doubt);
        if tracked.can_never_commit && !tracked.is_committed && !tracked.is_acknowledged && !in_doubt {
            Arc::make_mut(&mut self.transactions).remove(&id);
        }
    }

    fn on_coordinator_forgot_transaction(&mut self, id: TransactionId) {
        let over = |it: &TrackedTransaction| it.participants.values().all(|part| part.state == Committed);
        if self.transactions.get(&id).is_some_and(over)
            && let Some(tracked) = Arc::make_mut(&mut self.transactions).remove(&id)
        {
            let completed = Arc::make_mut(&mut self.recently_completed_transactions);
            push_bounded(completed, (id, tracked), MAX_RETAINED_COMPLETED_TRANSACTIONS);
        }
    }

    /// Resumes tracking a finished transaction that a node has mentioned again.
    fn resume_tracking_transaction(&mut self, id: TransactionId) {
        if let Some(at) = self.recently_completed_transactions.iter().position(|(ended, _)| *ended == id)
            && let Some((_, tracked)) = Arc::make_mut(&mut self.recently_completed_transactions).remove(at)
        {
            Arc::make_mut(&mut self.transactions).insert(id, tracked);
        }
    }

    /// Checks that audit `id` read a consistent snapshot: the accounts must have had all of these `balances` at the same time, at
    /// some point since the audit began.
    fn check_audit(&mut self, id: TransactionId, balances: &[(Account, Coins)], report: &mut MonitorReport) {
        let Some(tracked) = Arc::make_mut(&mut self.transactions).remove(&id) else { return };
        let mut then = self.expected_balances.clone();
        let same = |then: &[Coins]| {
            balances.iter().all(|(account, coins)| then.get(usize::from(account.0)) == Some(coins))
        };
        let mut at = self.committed_balance_deltas.len();
        while !same(&then) && at > 0 {
            at -= 1;
            for (account, by) in self.balance_deltas_at(at) {
                if let Some(balance) = then.get_mut(usize::from(account.0)) {
                    *balance = *balance - *by;
                }
            }
        }
        let flaw = match same(&then) {
            true if at >= tracked.commit_count_at_begin => return,
            true => "missed a transfer that had committed before the coordinator began the audit",
            false => "the accounts never had those balances while the audit ran",
        };
        let (found, listed) = (total_balance(balances), format_balances(balances));
        report.violation(
            StrictSerializable,
            format!("audit {id} read a total of {found} ({listed}), but {flaw}"),
        );
        report.concerns(&(id, tracked.client, self.oldest_missed_transfer(balances)));
    }

    /// The balance changes of the transaction at `index` in the commit order.
    fn balance_deltas_at(&self, index: u64) -> &[(Account, Coins)] {
        match self.committed_balance_deltas.get(index) {
            Some((_, deltas)) => deltas.as_slice(),
            None => &[],
        }
    }

    /// The oldest committed transfer that is missing from at least one of the `balances` that an audit read.
    fn oldest_missed_transfer(&self, balances: &[(Account, Coins)]) -> Option<TransactionId> {
        // Undoes an account's transfers, newest first, until it has the balance that was read.
        let oldest_missed_on = |&(account, read): &(Account, Coins)| {
            let mut balance = *self.expected_balances.get(usize::from(account.0))?;
            let mut index = self.committed_balance_deltas.len();
            while balance != read {
                index = index.checked_sub(1)?;
                for (_, by) in self.balance_deltas_at(index).iter().filter(|(of, _)| *of == account) {
                    balance = balance - *by;
                }
            }
            Some(index)
        };
        let index = balances.iter().filter_map(oldest_missed_on).min()?;
        self.committed_balance_deltas.get(index).map(|(id, _)| *id)
    }

    // --- crashes ---

    fn on_crashed(&mut self, node: ActorId, report: &mut MonitorReport) {
        let is_own = |id: &TransactionId| id.coordinator == node;
        if !self.transactions.iter().any(|(id, tracked)| is_own(id) && !tracked.is_committed) {
            return;
        }
        let mut left_in_doubt = false;
        let own = Arc::make_mut(&mut self.transactions).iter_mut().filter(|(id, _)| is_own(id));
        for (_, tracked) in own.filter(|(_, tracked)| !tracked.is_committed) {
            left_in_doubt |= !tracked.can_never_commit && !tracked.participants.is_empty();
            tracked.can_never_commit = true;
        }
        report.goal_reached_if(left_in_doubt, CrashBeforeDecision);
        let ids: Vec<_> = self.transactions.keys().copied().filter(is_own).collect();
        ids.into_iter().for_each(|id| self.remove_if_finished(id));
    }

    /// Updates the state of each transaction from the log that a node recovered.
    fn on_node_started(
        &mut self,
        at: Time,
        node: ActorId,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        let written = self.log_record_count_by_node.get(&node).copied().unwrap_or(0);
        let found = state.and_then(Actor::log_with_durable_len).map_or(0, |(log, _)| log.records().len());
        report.goal_reached_if(found < written, UnsyncedLogRecordLost);
        if let Some(Actor::Coordinator(coordinator)) = state {
            // These decisions became durable before the crash, but may not have been announced.
            coordinator.write_ahead_log().log().unfinished.keys().for_each(|id| self.on_commit_decided(*id));
        }
        let Some(Actor::Shard(shard)) = state else { return };
        let log = shard.log();
        log.prepared.keys().for_each(|id| self.resume_tracking_transaction(*id));
        let mut lost = Vec::new();
        for (id, tracked) in Arc::make_mut(&mut self.transactions) {
            let Some(part) = tracked.participants.get_mut(&node) else {
                // The record became durable, but the node crashed before it could report its vote.
                if let Some(prepared) = log.prepared.get(id) {
                    let changes = Arc::clone(&prepared.changes);
                    tracked.participants.insert(node, TrackedParticipant { state: Prepared(at), changes });
                }
                continue;
            };
            let before = part.state;
            part.state = if log.prepared.contains_key(id) {
                if matches!(before, Prepared(_)) { before } else { Prepared(at) }
            } else if log.committed.contains(id) || (log.is_finished_everywhere(*id) && before == Committed) {
                Committed
            } else if matches!(before, Prepared(_) | Committed) {
                let sentence = format!(
                    "participant {node} voted yes on transaction {id} and then lost that vote in a crash"
                );
                report.violation(BindingVotes, sentence);
                report.concerns(&(id, node));
                lost.push(*id);
                VoteLost
            } else {
                before
            };
        }
        lost.into_iter().for_each(|id| self.check_aborted_or_lost_vote(node, id, report));
        self.check_balances_and_locks(node, shard, None, report);
    }

    // --- conservation, locks and termination ---

    /// Checks that none of a participant's accounts is overdrawn, and that each of its locks belongs to a transaction that it
    /// knows. Also records the sum of its balances. `cause` is the transaction that has just been resolved, if any.
    fn check_balances_and_locks(
        &mut self,
        node: ActorId,
        shard: &Shard,
        cause: Option<TransactionId>,
        report: &mut MonitorReport,
    ) {
        for (account, coins) in shard.balances().filter(|(_, coins)| *coins < Coins(0)) {
            report.violation(NoOverdraft, describe_overdraft(node, account, coins));
            report.concerns(&(cause, node, account));
        }
        self.total_balance_by_shard.insert(node, shard.balances().map(|(_, coins)| coins).sum());
        if let Some((account, id)) = shard.find_orphaned_lock() {
            report.violation(NoOrphanedLocks, describe_orphaned_lock(node, account, id));
            report.concerns(&(id, node, account));
        }
    }

    /// Reports shards that have been in doubt for too long since the last fault ended.
    fn check_time_in_doubt(&mut self, at: Time, report: &mut MonitorReport) {
        self.in_doubt_checked_at = at;
        let Some(healthy_since) = self.health.healthy_since() else { return };
        for (id, tracked) in self.transactions.iter() {
            for (shard, part) in &tracked.participants {
                if let Prepared(since) = part.state
                    && at > healthy_since.max(since) + self.max_time_in_doubt
                {
                    let sentence = format!(
                        "participant {shard} has been in doubt about transaction {id} since \
                             {since}, although all faults have healed"
                    );
                    report.violation(Termination, sentence);
                    report.concerns(&(id, shard));
                }
            }
        }
    }

    fn check_conservation(&mut self, at: Time, node: ActorId, fact: &Fact, report: &mut MonitorReport) {
        self.check_time_in_doubt(at, report);
        let in_accounts: Coins = self.total_balance_by_shard.values().copied().sum();
        let committed = self.transactions.values().filter(|tracked| tracked.is_committed);
        let in_doubt = committed.flat_map(|it| it.participants.values()).filter(|part| part.is_in_doubt());
        let on_its_way: Coins = in_doubt.flat_map(|part| part.changes.iter()).map(BalanceChange::delta).sum();
        let total = self.placement.total_money();
        let describe = || {
            let wrong = describe_wrong_total(in_accounts, on_its_way, total);
            match fact {
                Fact::Aborted { id, .. } => {
                    format!("{wrong} once participant {node} has aborted transaction {id}")
                }
                Fact::Logged { id } => format!("{wrong} once transaction {id} has committed"),
                _ => wrong,
            }
        };
        report.violation_if(in_accounts + on_its_way != total, Conservation, describe);
        report.concerns(&transaction_resolved_by(fact).map(|id| (id, node)));
    }
}

/// The transaction that `fact` commits or aborts, if any.
fn transaction_resolved_by(fact: &Fact) -> Option<TransactionId> {
    match fact {
        Fact::Logged { id } | Fact::Committed { id, .. } | Fact::Aborted { id, .. } => Some(*id),
        _ => None,
    }
}

pub(super) fn describe_orphaned_lock(node: ActorId, account: Account, id: TransactionId) -> String {
    format!("participant {node} holds a lock on account “{account}” for the unknown transaction {id}")
}

#[cfg(test)]
mod tests {
    use super::super::fact::AbortCause;
    use super::super::log::{LogRecord, TransactionLog};
    use super::*;
    use crate::bank::RejectionReason;
    use crate::bank::{Fold, violated_invariant_names};
    use sim::Monitor as _;

    const N1: ActorId = ActorId::node(1);
    const N3: ActorId = ActorId::node(3);
    const N4: ActorId = ActorId::node(4);
    const C1: ActorId = ActorId::client(1);
    const ID: TransactionId = TransactionId { coordinator: N1, life: 1, number: 1 };
    const RENT: Account = Account(0);
    const FOOD: Account = Account(1);

    fn new_monitor() -> Monitor {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        Monitor::new(&Settings::of(&parameters), &parameters)
    }

    /// A monitor during a fault, when no deadline applies.
    fn watch() -> Monitor {
        Monitor { health: ClusterHealth::FAULTY, ..new_monitor() }
    }

    /// Feeds the monitor these facts, one second apart, and returns the violated invariants.
    fn after(watch: &mut Monitor, facts: &[(ActorId, Fact)]) -> Vec<&'static str> {
        let mut report = MonitorReport::default();
        for (second, (who, fact)) in (1..).zip(facts) {
            watch.observe(Time::millis(second * 1_000), *who, &MonitorEvent::Fact(fact), None, &mut report);
        }
        violated_invariant_names(&report, Invariant::ALL)
    }

    fn begun() -> (ActorId, Fact) {
        (N1, Fact::Begun { id: ID, client: C1, text: "rent→food 20".into(), reads: false })
    }

    fn prepared(shard: ActorId, account: Account, by: i64) -> (ActorId, Fact) {
        let change = BalanceChange { account, before: Coins(100), after: Coins(100 + by) };
        (shard, Fact::Prepared { id: ID, changes: Arc::from([change]) })
    }

    fn committed(shard: ActorId) -> (ActorId, Fact) {
        (shard, Fact::Committed { id: ID, by: N1 })
    }

    fn aborted(shard: ActorId) -> (ActorId, Fact) {
        (shard, Fact::Aborted { id: ID, why: AbortCause::AbortReceivedFrom(N1) })
    }

    const LOGGED: (ActorId, Fact) = (N1, Fact::Logged { id: ID });

    fn both_yes() -> Vec<(ActorId, Fact)> {
        vec![begun(), prepared(N3, RENT, -20), prepared(N4, FOOD, 20)]
    }

    fn broken(facts: Vec<(ActorId, Fact)>) -> Vec<&'static str> {
        after(&mut watch(), &facts)
    }

    #[test]
    fn detects_a_split_decision() {
        let decided = (N1, Fact::Decided { id: ID, commit: false, reason: Some(RejectionReason::TimedOut) });
        let all = [both_yes(), vec![decided, aborted(N3), aborted(N4)]].concat();
        assert!(broken(all).is_empty());
        // No shard states are supplied, so the totals never change. An unapplied change counts as in transit.
        let split = [both_yes(), vec![LOGGED, committed(N3), aborted(N4)]].concat();
        let found = broken(split);
        assert!(found.contains(&"atomic") && found.contains(&"binding-votes"), "{found:?}");
    }

    #[test]
    fn detects_money_lost_at_one_shard() {
        let mut watch = watch();
        let all = [both_yes(), vec![LOGGED]].concat();
        assert!(after(&mut watch, &all).is_empty());
        watch.total_balance_by_shard.insert(N3, Coins(180));
        assert!(after(&mut watch, &[committed(N3)]).is_empty());
        watch.tracked_transaction_mut(ID).unwrap().participants.get_mut(&N4).unwrap().state =
            ParticipantState::VoteLost;
        assert_eq!(after(&mut watch, &[(N3, Fact::Blocked { in_doubt: 0, waiting: 0 })]), ["conservation"]);
    }

    #[test]
    fn detects_an_aborted_acknowledged_transfer() {
        let acknowledged = ok();
        let found = broken([both_yes(), vec![acknowledged.clone(), aborted(N3)]].concat());
        assert!(found.contains(&"durability"), "{found:?}");
        let found = broken([both_yes(), vec![aborted(N3), acknowledged]].concat());
        assert!(found.contains(&"durability"), "{found:?}");
    }

    #[test]
    fn detects_an_audit_that_saw_half_a_transfer() {
        let audit = TransactionId { number: 2, ..ID };
        let begun = (N1, Fact::Begun { id: audit, client: C1, text: "audit".into(), reads: true });
        let read = |rent, food| {
            let mut balances: Vec<_> = (0..6).map(|n| (Account(n), Coins(100))).collect();
            (balances[0].1, balances[1].1) = (Coins(rent), Coins(food));
            (N1, Fact::Read { id: audit, balances: balances.into() })
        };
        let during = |read| [both_yes(), vec![begun.clone(), LOGGED, read]].concat();
        assert!(broken(during(read(100, 100))).is_empty());
        assert!(broken(during(read(80, 120))).is_empty());
        assert_eq!(broken(during(read(80, 100))), ["strict-serializable"]);
        // A state from before the audit began is stale.
        let late = [both_yes(), vec![LOGGED, begun, read(100, 100)]].concat();
        assert_eq!(broken(late), ["strict-serializable"]);
    }

    #[test]
    fn deadlines_are_checked_without_faults_or_further_facts() {
        let (mut monitor, mut report) = (new_monitor(), MonitorReport::default());
        assert!(after(&mut monitor, &both_yes()).is_empty());
        let later = Time::millis(20_000);
        assert!(monitor.due().is_some_and(|due| due <= later));
        monitor.on_due(later, &mut report);
        assert_eq!(violated_invariant_names(&report, Invariant::ALL), ["termination"]);
    }

    #[test]
    fn detects_a_participant_stuck_in_doubt() {
        let mut watch = watch();
        assert!(after(&mut watch, &both_yes()).is_empty());
        let mut report = MonitorReport::default();
        watch.observe(Time::millis(3_000), N1, &MonitorEvent::Healed, None, &mut report);
        let quiet = vec![(N3, Fact::Blocked { in_doubt: 1, waiting: 0 }); 4];
        assert!(after(&mut watch.clone(), &quiet).is_empty());
        assert_eq!(after(&mut watch.clone(), &[&quiet[..], &quiet, &quiet].concat()), ["termination"]);
        watch.observe(Time::millis(4_000), N1, &MonitorEvent::Disturbed, None, &mut report);
        assert!(after(&mut watch, &[&quiet[..], &quiet, &quiet].concat()).is_empty());
    }

    fn change(account: Account, after: i64) -> BalanceChange {
        BalanceChange { account, before: Coins(100), after: Coins(after) }
    }

    /// Starts the monitor's n3 as `shard`, and returns the violated invariants.
    fn started(watch: &mut Monitor, shard: Shard) -> Vec<&'static str> {
        let mut report = MonitorReport::default();
        let actor = Actor::Shard(Box::new(shard));
        watch.observe(Time::millis(9_000), N3, &MonitorEvent::Started, Some(&actor), &mut report);
        violated_invariant_names(&report, Invariant::ALL)
    }

    fn log(records: &[LogRecord]) -> TransactionLog {
        let mut log = TransactionLog::default();
        records.iter().for_each(|record| log.apply(record));
        log
    }

    fn prepare(after: i64) -> LogRecord {
        let writers = Arc::from([N3, N4]);
        LogRecord::Prepare {
            id: ID,
            age: super::super::transaction::WaitDiePriority { began: Time::ZERO, id: ID },
            writers,
            changes: Arc::from([change(RENT, after)]),
            settled: ID,
        }
    }

    #[test]
    fn detects_a_yes_vote_lost_in_a_crash() {
        for (records, expected) in [(vec![], vec!["binding-votes"]), (vec![prepare(80)], vec![])] {
            let mut watch = watch();
            assert!(after(&mut watch, &both_yes()).is_empty());
            let branches = watch.placement;
            assert_eq!(started(&mut watch, Shard::from_log(N3, branches, &log(&records))), expected);
        }
    }

    fn ok() -> (ActorId, Fact) {
        (
            C1,
            Fact::Client(ClientFact::ResponseReceived {
                text: "rent→food 20".into(),
                answer: "ok".into(),
                node: N1,
            }),
        )
    }

    #[test]
    fn a_part_lost_in_a_crash_violates_atomicity_and_durability() {
        let empty = |watch: &Monitor| Shard::from_log(N3, watch.placement, &TransactionLog::default());
        let commit = vec![LOGGED, committed(N4), ok()];

        let mut crashes_last = watch();
        after(&mut crashes_last, &[both_yes(), commit.clone()].concat());
        let shard = empty(&crashes_last);
        let found = started(&mut crashes_last, shard.clone());
        assert!(found.contains(&"atomic") && found.contains(&"durability"), "{found:?}");

        let mut crashes_first = watch();
        after(&mut crashes_first, &both_yes());
        started(&mut crashes_first, shard);
        let found = after(&mut crashes_first, &commit);
        assert!(found.contains(&"atomic") && found.contains(&"durability"), "{found:?}");
    }

    #[test]
    fn detects_an_acknowledgement_after_every_shard_aborted() {
        let abort = (N1, Fact::Decided { id: ID, commit: false, reason: Some(RejectionReason::TimedOut) });
        assert_eq!(
            broken([both_yes(), vec![abort, aborted(N3), aborted(N4), ok()]].concat()),
            ["durability"]
        );
    }

    #[test]
    fn an_audit_must_see_a_transfer_that_was_acknowledged_but_never_logged() {
        let id = TransactionId { number: 2, ..ID };
        let begun = (N1, Fact::Begun { id, client: C1, text: "audit".into(), reads: true });
        let read = (N1, Fact::Read { id, balances: (0..6).map(|n| (Account(n), Coins(100))).collect() });
        assert!(broken([both_yes(), vec![begun.clone(), read.clone()]].concat()).is_empty());
        assert_eq!(broken([both_yes(), vec![ok(), begun, read]].concat()), ["strict-serializable"]);
    }

    #[test]
    fn detects_an_overdraft() {
        let mut watch = watch();
        let branches = watch.placement;
        let shard = |after| Shard::from_log(N3, branches, &log(&[prepare(after), LogRecord::Committed(ID)]));
        assert!(started(&mut watch, shard(0)).is_empty());
        assert_eq!(started(&mut watch, shard(-1)), ["no-overdraft"]);
    }

    #[test]
    fn detects_an_orphaned_lock() {
        let mut watch = watch();
        let shard = Shard::from_log(N3, watch.placement, &TransactionLog::default());
        assert!(started(&mut watch, shard.clone()).is_empty());
        assert_eq!(started(&mut watch, shard.with_orphaned_lock(RENT, ID)), ["no-orphaned-locks"]);
    }
}
