//! The client, which drives its own transactions as in the paper (sections 4.2.1 and 4.2.2). A read-write
//! transaction reads under locks at the leaders, and then asks all groups to commit. A read-only transaction
//! takes no locks and may use any replica.

use self::AttemptPhase::{Committing, DecliningOverdraft, Locking, SnapshotRead};
use super::groups::{GroupLayout, LeaderCache};
use super::message::CommitRequest;
use super::{AttemptResponse, Ballot, Context, Fact, LockSet, Message, ReadMode, Settings, Spanner, Timer};
use super::{TransactionAttempt, truetime_now};
use crate::bank::phrases::operation_label;
use crate::bank::{self, ClientFact, Coins};
use crate::household::{Account, HouseholdWorkload, LedgerEntries, TransactionRequest};
use sim::client::strip_target_node_argument;
use sim::prelude::*;

type AddressedTransaction = bank::AddressedRequest<TransactionRequest>;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
enum AttemptPhase {
    /// A read-only transaction is reading the snapshot at this timestamp.
    SnapshotRead(Time),
    /// A read-write transaction is acquiring its locks and reading.
    Locking,
    /// The client is releasing its locks, because the transaction would overdraw a household (a pair of accounts) with this
    /// combined balance. It declines the transaction only if it held the locks throughout, since otherwise its reads may be
    /// inconsistent.
    DecliningOverdraft(Coins),
    Committing,
}

/// One attempt at a transaction.
#[derive(Clone, Debug, Serialize)]
struct ClientAttempt {
    txn: TransactionAttempt,
    phase: AttemptPhase,
    /// For a read-only transaction, the index of the replica to read from in every group.
    read_replica_index: u16,
    /// The indices of the Paxos groups that have not yet responded in this phase.
    awaited_groups: SortedSet<u16>,
    values_read: SortedMap<Account, LedgerEntries>,
    /// For each group, the ballot of the leader that granted the locks.
    lock_ballot_by_group: SortedMap<u16, Ballot>,
}

/// The state of a Spanner client, which generates transactions on household accounts and drives each one to completion.
#[derive(Clone, Debug, Default, Serialize)]
pub struct HouseholdClient {
    workload: HouseholdWorkload,
    leader_cache: LeaderCache,
    /// The number of attempts that this client has started, over all its transactions. Each attempt takes the new count as its
    /// number.
    attempt_count: u64,
    current_attempt: Option<ClientAttempt>,
}

impl Requests for HouseholdClient {
    type Protocol = Spanner;
    type Request = AddressedTransaction;

    sim::default_pacing!(Timer, Settings);

    /// Parses `ann 60` or `ann→bob 20`, or `ann` with an optional `to n2`.
    fn read(verb: &str, args: &[Arc<str>]) -> Result<AddressedTransaction, String> {
        let (args, node) = strip_target_node_argument(args)?;
        let ask = TransactionRequest::parse(verb, args)?;
        if node.is_some() && !ask.is_read_only() {
            return Err("only a read can be sent to a specific replica. Remove “to” and the node".to_owned());
        }
        Ok(AddressedTransaction { ask, node })
    }

    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<AddressedTransaction> {
        let (mix, draw) = (context.settings().workload_mix(), context.new_rng());
        Some(AddressedTransaction { ask: client.memory.workload.random_transaction(mix, draw), node: None })
    }

    fn begin(&mut self, request: &AddressedTransaction, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let (settings, order) = (context.settings(), &request.ask);
        let groups = settings.group_layout();
        self.workload.name_next_transaction(context.me(), settings.workload_mix());
        // Spread clients over the replicas, unless the command names one.
        let own_index = context.me().number() - 1;
        let read_replica_index = request.node.map_or(own_index, |node| groups.index_in_group(node));
        let (phase, node) = if order.is_read_only() {
            let now = truetime_now(context);
            let at = match settings.read_mode {
                ReadMode::Strong => now.latest,
                ReadMode::Stale => Time(now.earliest.0.saturating_sub(settings.staleness.0)),
            };
            let hidden_error = Span(settings.uncertainty.0 - settings.uncertainty.0 / 10).rounded();
            let is_understated = settings.potholes.uncertainty_too_small
                && settings.read_mode == ReadMode::Strong
                && super::has_truly_passed(at, context);
            context.rule("snapshot", || {
                let lapse = match is_understated {
                    true => format!(", although the true time can be up to {hidden_error} later"),
                    false => String::new(),
                };
                format!(
                    "picks read timestamp {at}, while TT.now() is {} to {}{lapse}",
                    now.earliest, now.latest
                )
            });
            context.concerns(&order.looks);
            let first = order.looks.first().map_or(0, |account| groups.group_storing(*account));
            (SnapshotRead(at), request.node.unwrap_or(groups.member_at_index(first, read_replica_index)))
        } else {
            (Locking, self.leader_cache.leader(coordinator_group(order, groups), groups))
        };
        let (since, client, what) = (context.wall_clock(), context.me(), Arc::clone(&self.workload.what));
        let txn = TransactionAttempt { since, client, number: self.attempt_count, what };
        self.current_attempt = Some(ClientAttempt {
            txn,
            phase,
            read_replica_index,
            awaited_groups: SortedSet::new(),
            values_read: SortedMap::new(),
            lock_ballot_by_group: SortedMap::new(),
        });
        let (text, steps) = (order.to_string(), order.to_history_ops(&self.workload.what, None));
        let id = context.invoke_operation("txn", "", steps, operation_label(&text));
        context.report_fact(Fact::Client(ClientFact::RequestSent { text: text.into(), node }));
        (id, node)
    }

    /// Starts a new attempt or, if `is_retry` is set, resends the current one to the next replica.
    fn send(
        &mut self,
        open: &mut OutstandingRequest<AddressedTransaction>,
        is_retry: bool,
        context: &mut Context<'_>,
    ) -> Option<Span> {
        let (groups, order) = (context.settings().group_layout(), &open.request.ask);
        let current = self.current_attempt.as_mut()?;
        if is_retry {
            let (text, node) = (order.to_string().into(), open.node);
            context.report_fact(Fact::Client(ClientFact::Retried { text, node }));
            if let SnapshotRead(_) = current.phase {
                let next = groups.member_at_index(0, current.read_replica_index + 1);
                current.read_replica_index = groups.index_in_group(next);
            } else {
                current.awaited_groups.iter().for_each(|it| self.leader_cache.try_next_replica(*it, groups));
            }
        } else {
            self.attempt_count += 1;
            current.txn.number = self.attempt_count;
            if !matches!(current.phase, SnapshotRead(_)) {
                current.phase = Locking;
            }
            (current.values_read, current.lock_ballot_by_group) = Default::default();
            current.awaited_groups = participant_groups(order, groups);
        }
        self.send_requests(order, context);
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, open: &OutstandingRequest<AddressedTransaction>, context: &mut Context<'_>) {
        let order = &open.request.ask;
        context.report_fact(Fact::Client(ClientFact::GaveUp { text: order.to_string().into() }));
        let Some(current) = self.current_attempt.as_mut().filter(|it| it.phase == Locking) else { return };
        current.phase = DecliningOverdraft(Coins(0));
        current.awaited_groups = participant_groups(order, context.settings().group_layout());
        self.send_requests(order, context);
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        use AttemptResponse::*;
        let Message::Reply { number, answer } = message else { return };
        let Some(open) = client.outstanding_request() else { return };
        let operation = open.id;
        let order = open.request.ask.clone();
        let (groups, mix) = (context.settings().group_layout(), context.settings().workload_mix());
        let HouseholdClient { current_attempt, leader_cache, workload, .. } = &mut client.memory;
        let Some(attempt) = current_attempt.as_mut().filter(|it| it.txn.number == number) else {
            return context.note_decision(|| format!("ignores a late response to attempt {number}"));
        };
        let group = groups.group_of_node(from);
        match (answer, attempt.phase) {
            (Seen { cells }, SnapshotRead(_)) => attempt.values_read.extend(cells.iter().cloned()),
            (Locked { held, cells }, Locking) => {
                attempt.values_read.extend(cells.iter().cloned());
                attempt.lock_ballot_by_group.insert(group, held);
            }
            (LocksReleased, DecliningOverdraft(_)) => {}
            (Committed { .. }, Committing) => attempt.awaited_groups.clear(),
            (Wounded, Locking) | (Aborted, DecliningOverdraft(_) | Committing) => {
                context.rule("transact", || {
                    let txn = &attempt.txn;
                    format!("retries transaction “{txn}” with its original age, because {from} aborted it")
                });
                context.describe_response(operation, format_args!("{from} aborted the attempt"));
                return client.send_outstanding_request(false, context);
            }
            _ => return,
        }
        if !matches!(attempt.phase, SnapshotRead(_)) {
            leader_cache.record_leader(from, groups);
        }
        attempt.awaited_groups.remove(&group);
        if !attempt.awaited_groups.is_empty() {
            return;
        }
        let seen: Vec<(Account, LedgerEntries)> = attempt.values_read.clone().into_iter().collect();
        let (outcome, (output, response)) = match attempt.phase {
            Locking => {
                let lacks = order.lowest_insufficient_balance(&attempt.values_read, mix.opening);
                attempt.phase = lacks.map_or(Committing, DecliningOverdraft);
                let txn = &attempt.txn;
                context.rule("transact", || match lacks {
                    None => format!(
                        "holds all locks for transaction “{txn}”, and asks group {} to coordinate the commit",
                        coordinator_group(&order, groups) + 1
                    ),
                    Some(left) => format!(
                        "releases the locks of transaction “{txn}”, because the combined balance is only {left}"
                    ),
                });
                attempt.awaited_groups = participant_groups(&order, groups);
                return client.memory.send_requests(&order, context);
            }
            DecliningOverdraft(left) => {
                (OperationOutcome::Failed, workload.record_insufficient_funds(&order, left, &seen, mix))
            }
            SnapshotRead(_) | Committing => {
                context.describe_response(operation, mix.format_balances(&seen));
                (OperationOutcome::Ok, workload.record_success(&order, &seen, mix))
            }
        };
        let Some(open) = client.take_outstanding_request() else { return };
        client.memory.current_attempt = None;
        let (text, answer) = (open.request.ask.to_string().into(), response.into());
        context.report_fact(Fact::Client(ClientFact::ResponseReceived { text, answer, node: from }));
        client.complete_request(open.id, outcome, output, from, context);
    }
}

/// The index of the Paxos group that coordinates the two-phase commit. It is the group that stores the first account written, or
/// 0 for a read-only transaction.
fn coordinator_group(request: &TransactionRequest, groups: GroupLayout) -> u16 {
    request.books.first().map_or(0, |(account, _)| groups.group_storing(*account))
}

/// The indices of the Paxos groups that take part in the transaction. These store the accounts that it reads, which include all
/// that it writes.
fn participant_groups(request: &TransactionRequest, groups: GroupLayout) -> SortedSet<u16> {
    request.looks.iter().map(|account| groups.group_storing(*account)).collect()
}

impl HouseholdClient {
    /// Sends or resends the current phase's request (read, commit or release locks) to the Paxos groups that store the
    /// transaction's accounts.
    fn send_requests(&self, request: &TransactionRequest, context: &mut Context<'_>) {
        let Some(attempt) = &self.current_attempt else { return };
        let ClientAttempt { txn, phase, read_replica_index, awaited_groups, .. } = attempt;
        let groups = context.settings().group_layout();
        let (first, all) = (coordinator_group(request, groups), participant_groups(request, groups));
        let others = all.iter().copied().filter(|group| *group != first);
        let part: Arc<[u16]> = [first].into_iter().chain(others).collect();
        // While it holds locks, the client contacts every group, which keeps the locks from timing out.
        let holds = matches!(phase, Locking | Committing);
        for group in all.into_iter().filter(|group| holds || awaited_groups.contains(group)) {
            let here = |account: &Account| groups.group_storing(*account) == group;
            let accounts = request.looks.iter().copied().filter(here).collect();
            let books = request.books.iter().filter(|(account, _)| here(account));
            let held = attempt.lock_ballot_by_group.get(&group).copied().unwrap_or_default();
            let txn = txn.clone();
            let message = match (phase, request.books.first()) {
                (SnapshotRead(at), _) => {
                    let look = Message::SnapshotRead { number: txn.number, at: *at, accounts };
                    context.send(groups.member_at_index(group, *read_replica_index), look);
                    continue;
                }
                (Committing, Some(&(primary, _))) => {
                    let (books, to) = (books.copied().collect(), self.leader_cache.leader(first, groups));
                    Message::Commit(CommitRequest { txn, held, books, primary, groups: part.clone(), to })
                }
                (DecliningOverdraft(_), _) => Message::Release { txn, held },
                _ => {
                    let books = books.map(|(account, _)| *account).collect();
                    Message::Read { txn, claim: LockSet { looks: accounts, books } }
                }
            };
            context.send(self.leader_cache.leader(group, groups), message);
        }
    }
}
