//! Reconstructs from the facts which transactions waited for and held each lock, and what they read and wrote.

use crate::bank::response::total_balance;
use crate::bank::{Account, Coins, RejectionReason};
use crate::two_phase::locks::LockMode;
use crate::two_phase::transaction::split_by_shard;
use crate::two_phase::{BalanceChange, BankRequest, Fact, Settings, TransactionId, Vote};
use crate::whiteboard_helpers::diagram_time_range;
use sim::EventId;
use sim::prelude::drawing::*;

/// When something happened, and in which event.
pub(super) type Moment = (Time, EventId);

pub(super) struct Transaction {
    pub began: Time,
    pub client: ActorId,
    pub request: BankRequest,
    pub status: Status,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Status {
    Running,
    InDoubt,
    Committed,
    Aborted,
    /// The coordinator gave up waiting at this time, and aborted the transaction.
    TimedOut(Time),
    /// An audit has finished at this time, with this total.
    Reported(Time, Coins),
}

/// One transaction's use of one account's lock.
pub(super) struct Claim {
    pub id: TransactionId,
    pub account: Account,
    pub mode: LockMode,
    pub wait: Option<Wait>,
    pub acquired: Option<Moment>,
    /// When the transaction released the lock or left its queue.
    pub ended: Option<Time>,
}

pub(super) struct Wait {
    pub since: Moment,
    /// The transactions that were in the way.
    pub blockers: Vec<TransactionId>,
    /// Whether wait-die aborted the transaction instead of letting it wait.
    pub is_refused: bool,
}

impl Claim {
    /// When the transaction stopped waiting, or `None` if it still waits.
    pub fn wait_ended(&self) -> Option<Time> {
        self.acquired.map(|(at, _)| at).or(self.ended)
    }
}

pub(super) struct Read {
    pub id: TransactionId,
    pub account: Account,
    pub moment: Moment,
    pub is_locked: bool,
}

pub(super) struct Write {
    pub id: TransactionId,
    pub change: BalanceChange,
    pub moment: Moment,
}

#[derive(Default)]
pub(super) struct LockHistory {
    pub transactions: SortedMap<TransactionId, Transaction>,
    /// The claims, reads and writes are each in order of time.
    pub claims: Vec<Claim>,
    pub reads: Vec<Read>,
    pub writes: Vec<Write>,
    /// The indices of the claims that have not ended.
    open_claims: Vec<usize>,
}

impl LockHistory {
    pub fn of(settings: &Settings, past: &TraceSoFar<'_>) -> Self {
        let period = diagram_time_range(past);
        let operations = past.operations(period);
        let placement = settings.account_placement();
        let mut history = Self::default();
        let mut prepared = SortedMap::new();

        for (at, node, event, fact) in past.facts_with_events::<Fact>(period) {
            let moment = (at, event);
            let is_here = |claim: &Claim| placement.shard_of(claim.account) == node;
            match fact {
                Fact::Begun { id, client, text, .. } => {
                    let earlier = &operations[..operations.partition_point(|sent| sent.invoked <= at)];
                    let latest = earlier.iter().rfind(|operation| operation.client == *client);
                    if let Some(request) =
                        latest.and_then(request_of).filter(|request| request.label() == **text)
                    {
                        let transaction =
                            Transaction { began: at, client: *client, request, status: Status::Running };
                        history.transactions.insert(*id, transaction);
                    }
                }
                Fact::Executed { id, locked } => {
                    for account in history.accounts_used(*id, node, settings) {
                        history.reads.push(Read { id: *id, account, moment, is_locked: *locked });
                        if *locked {
                            history.claim(*id, account).acquired.get_or_insert(moment);
                        }
                    }
                }
                Fact::Waits { id, account, holder, .. } | Fact::Died { id, account, holder } => {
                    // A participant locks accounts in order, so the transaction holds the earlier ones.
                    let accounts = history.accounts_used(*id, node, settings);
                    for held in accounts.into_iter().filter(|held| held < account) {
                        history.claim(*id, held).acquired.get_or_insert(moment);
                    }

                    let is_refused = matches!(fact, Fact::Died { .. });
                    history.wait(*id, *account, Wait { since: moment, blockers: vec![*holder], is_refused });
                    if is_refused {
                        history.release(at, |claim| claim.id == *id && is_here(claim));
                    }
                }
                Fact::Prepared { id, changes } => {
                    prepared.insert((*id, node), changes);
                    history.set_status(*id, Status::InDoubt);
                    if settings.potholes.unlock_at_vote {
                        history.release(at, |claim| claim.id == *id && is_here(claim));
                    }
                }
                Fact::Committed { id, .. } => {
                    let changes = prepared.get(&(*id, node)).into_iter().flat_map(|changes| changes.iter());
                    history.writes.extend(changes.map(|change| Write { id: *id, change: *change, moment }));
                    history.set_status(*id, Status::Committed);
                    history.release(at, |claim| claim.id == *id && is_here(claim));
                }
                Fact::Aborted { id, .. } | Fact::Voted { id, vote: Vote::ReadOnly } => {
                    history.release(at, |claim| claim.id == *id && is_here(claim));
                    if matches!(fact, Fact::Aborted { .. }) {
                        history.set_status(*id, Status::Aborted);
                    }
                }
                Fact::Decided { id, commit: false, reason } => {
                    let is_timeout = *reason == Some(RejectionReason::TimedOut);
                    history.set_status(*id, if is_timeout { Status::TimedOut(at) } else { Status::Aborted });

                    // A participant that finds too little money unlocks without reporting a fact.
                    if let Some(RejectionReason::NotEnough(account)) = reason {
                        let shard = placement.shard_of(*account);
                        history.release(at, |claim| {
                            claim.id == *id && placement.shard_of(claim.account) == shard
                        });
                    }
                }
                Fact::Read { id, balances } => {
                    history.set_status(*id, Status::Reported(at, total_balance(balances)))
                }
                // A restart keeps only the locks of prepared transactions.
                Fact::ParticipantStarted { .. } => {
                    history.release(at, |claim| is_here(claim) && !prepared.contains_key(&(claim.id, node)));
                }
                _ => {}
            }
        }
        history
    }

    fn accounts_used(&self, id: TransactionId, node: ActorId, settings: &Settings) -> Vec<Account> {
        let placement = settings.account_placement();
        let Some(transaction) = self.transactions.get(&id) else { return Vec::new() };
        let parts = split_by_shard(transaction.request, &placement);
        parts.get(&node).map(|part| part.accounts(node, &placement)).unwrap_or_default()
    }

    fn set_status(&mut self, id: TransactionId, status: Status) {
        let Some(transaction) = self.transactions.get_mut(&id) else { return };
        if matches!(transaction.status, Status::Running | Status::InDoubt) {
            transaction.status = status;
        }
    }

    /// Returns the transaction's open claim on `account`, and opens one if there is none.
    fn claim(&mut self, id: TransactionId, account: Account) -> &mut Claim {
        let is_same = |index: &usize| (self.claims[*index].id, self.claims[*index].account) == (id, account);
        if let Some(index) = self.open_claims.iter().copied().find(is_same) {
            return &mut self.claims[index];
        }

        let mode = if self.is_audit(id) { LockMode::Shared } else { LockMode::Exclusive };
        let index = self.claims.len();
        self.claims.push(Claim { id, account, mode, wait: None, acquired: None, ended: None });
        self.open_claims.push(index);
        &mut self.claims[index]
    }

    fn wait(&mut self, id: TransactionId, account: Account, mut wait: Wait) {
        // The fact names only one blocker, but a writer waits for every reader.
        let open = self.open_claims.iter().map(|index| &self.claims[*index]);
        for holder in open.filter(|claim| claim.account == account && claim.acquired.is_some()) {
            let is_other_reader = holder.mode == LockMode::Shared && !wait.blockers.contains(&holder.id);
            if is_other_reader && !self.is_audit(id) && !wait.is_refused {
                wait.blockers.push(holder.id);
            }
        }

        let claim = self.claim(id, account);
        wait.since = claim.wait.as_ref().map_or(wait.since, |earlier| earlier.since);
        claim.wait = Some(wait);
    }

    fn release(&mut self, at: Time, is_released: impl Fn(&Claim) -> bool) {
        let claims = &mut self.claims;
        self.open_claims.retain(|index| {
            let claim = &mut claims[*index];
            claim.ended = is_released(claim).then_some(at);
            claim.ended.is_none()
        });
    }

    pub fn is_audit(&self, id: TransactionId) -> bool {
        self.transactions.get(&id).is_some_and(|transaction| transaction.request == BankRequest::Read)
    }
}

impl Transaction {
    /// A phrase such as `c1's transfer` or `c2's audit`.
    pub fn describe(&self) -> String {
        match self.request {
            BankRequest::Transfer { .. } => format!("{}'s transfer", self.client),
            BankRequest::Read => format!("{}'s audit", self.client),
        }
    }
}

fn request_of(operation: &OperationRecord) -> Option<BankRequest> {
    match &operation.input[..] {
        [] => Some(BankRequest::Read),
        [Value::Text(from), Value::Text(to), Value::Int(amount)] => Some(BankRequest::Transfer {
            from: Account::from_name(from)?,
            to: Account::from_name(to)?,
            amount: Coins(*amount),
        }),
        _ => None,
    }
}
