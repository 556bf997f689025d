//! What each node's log says about one transaction, beside the accounts that the transaction changes.

use crate::bank::{Coins, views_and_metrics};
use crate::two_phase::fact::format_changes;
use crate::two_phase::{Actor, BalanceChange, LogRecord, TransactionId, TransactionLog, TwoPhaseCommit};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Pending, Plain, Violation};

pub(super) const ID: &str = "logs";

/// How many of a log's newest records are searched for the transaction.
const MAX_RECORDS_SEARCHED: usize = 400;

/// One node's records of the transaction.
#[derive(Default)]
struct Records<'a> {
    /// The changes in the prepare record, and whether that record is durable.
    prepare: Option<(&'a [BalanceChange], bool)>,
    /// Whether the outcome is commit, and whether its record is durable.
    outcome: Option<(bool, bool)>,
    has_ended: bool,
}

impl<'a> Records<'a> {
    fn find(log: &'a TransactionLog, durable_count: u64, id: Option<TransactionId>) -> Self {
        let mut records = Self::default();
        let newest =
            (1..=log.records().len()).rev().zip(log.records().iter().rev()).take(MAX_RECORDS_SEARCHED);
        for (position, record) in newest.filter(|(_, record)| record.transaction_id() == id) {
            let is_durable = position <= durable_count;
            match record {
                LogRecord::Prepare { changes, .. } => records.prepare = Some((&changes[..], is_durable)),
                LogRecord::Commit { .. } | LogRecord::Committed(_) => {
                    records.outcome = Some((true, is_durable))
                }
                LogRecord::Abort(_) | LogRecord::Aborted(_) => records.outcome = Some((false, is_durable)),
                LogRecord::End(_) => records.has_ended = true,
                LogRecord::Life(_) => {}
            }
        }
        records
    }

    fn has_committed(&self) -> bool {
        matches!(self.outcome, Some((true, _)))
    }

    fn changes(&self) -> &'a [BalanceChange] {
        self.prepare.map_or(&[][..], |(changes, _)| changes)
    }
}

pub(super) fn panel(
    cluster: &Cluster<'_, TwoPhaseCommit>,
    past: &TraceSoFar<'_>,
    id: Option<TransactionId>,
) -> Panel {
    let name = super::shown_name(past, id);
    let placement = cluster.settings.account_placement();
    let coordinator = id.map_or(ActorId::node(1), |id| id.coordinator);
    let logs = views_and_metrics::node_logs(cluster, Actor::log_with_durable_len);
    let logs = logs.filter(|(node, ..)| *node == coordinator || placement.is_shard(*node));
    let nodes =
        Vec::from_iter(logs.map(|(node, log, durable_count)| (node, Records::find(log, durable_count, id))));

    let voters = || nodes.iter().map(|(_, records)| records).filter(|records| records.prepare.is_some());
    let is_committed_everywhere = voters().all(Records::has_committed);
    let is_split = voters().any(Records::has_committed)
        && voters().any(|records| matches!(records.outcome, Some((false, _))));

    let mut grid = Grid::with_columns("", ["log: vote", "log: decision", "account"]);
    for (node, records) in &nodes {
        let role = if *node == coordinator { "coordinator" } else { "participant" };
        let style = if cluster.actor_state(*node).is_some() { Plain } else { Down };
        let heading = DiagramItem::new(&format!("{node}\n{role}"), style).selecting(*node);

        let prepare = records.prepare.map(|(changes, is_durable)| {
            record_cell(&format!("prepare {name}\n{}", format_changes(changes)), is_durable)
        });
        let decision = match records.outcome {
            Some((true, _)) if records.has_ended && !is_committed_everywhere => {
                DiagramItem::new(&format!("commit {name}\ndeleted"), Faint).struck_out()
            }
            Some((true, is_durable)) => record_cell(&format!("commit {name}"), is_durable),
            // An abort record is never forced, and means the same whether or not it has reached the disk.
            Some((false, _)) => DiagramItem::new(&format!("abort {name}"), Plain),
            None => DiagramItem::new("no record", Plain).bare(),
        };
        let account = (*node != coordinator).then(|| account_cell(cluster, *node, id, &name, records));
        grid.push_row(heading, [prepare, Some(decision), account]);
    }

    if is_split {
        let applied = voters().filter(|records| records.has_committed()).flat_map(Records::changes);
        let expected = placement.total_money();
        let total = expected + applied.map(BalanceChange::delta).sum::<Coins>();
        let cell = DiagramItem::new(&format!("{total}, not {expected}"), Violation);
        grid.push_row(DiagramItem::new("total", Plain), [None, None, Some(cell)]);
    }

    Panel::new(&format!("{name} in each node's log"), Diagram::Grid(grid))
        .with_id(ID)
        .with_subject("transaction", &name)
}

fn record_cell(text: &str, is_durable: bool) -> DiagramItem {
    match is_durable {
        true => DiagramItem::new(text, Plain).with_icon(ItemIcon::Disk).tooltip("This record is on disk."),
        false => DiagramItem::new(text, Pending).tooltip("This record is not on disk yet."),
    }
}

/// The current balances of the accounts that the transaction changes at `node`, or of the node's first account.
fn account_cell(
    cluster: &Cluster<'_, TwoPhaseCommit>,
    node: ActorId,
    id: Option<TransactionId>,
    name: &str,
    records: &Records<'_>,
) -> DiagramItem {
    let mut accounts = Vec::from_iter(records.changes().iter().map(|change| change.account));
    if accounts.is_empty() {
        accounts.extend(cluster.settings.account_placement().accounts_on(node).next());
    }
    let balances =
        accounts.iter().map(|account| format!("{account} {}", super::balance_of(cluster, *account)));
    let balances = join_with(balances, ", ");

    let shard = cluster.actor_state(node).and_then(Actor::shard);
    let mut holders =
        shard.into_iter().flat_map(|shard| shard.locks().iter()).flat_map(|(_, lock)| &lock.holders);
    match holders.any(|holder| Some(holder.age.id) == id) {
        true => {
            DiagramItem::new(&format!("{balances}\nlocked by {name}"), InTransition).with_icon(ItemIcon::Lock)
        }
        false if records.outcome.is_some() => {
            DiagramItem::new(&format!("{balances}\nunlocked"), Plain).bare()
        }
        false => DiagramItem::new(&balances, Plain).bare(),
    }
}
