//! The schedule: each transaction's snapshots, commits and aborts from top to bottom, beside the committed balances.

use super::abort_reason_label;
use super::attempts::{Attempt, Ending, Transaction, entries_at, format_coins};
use crate::bank::Coins;
use crate::household::{Account, balance};
use crate::percolator::AbortReason::{LockConflict, WriteConflict};
use crate::percolator::{Percolator, Timestamp};
use sim::EventId;
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, PendingSeriesColour, Plain, SeriesColour, Violation};

pub(super) const ID: &str = "schedule";

const MAX_STEPS: usize = 8;
/// The most columns that a scene may reserve for transactions that have yet to begin.
const MAX_RESERVED_COLUMNS: usize = 4;
const RESERVED_STEPS_PER_COLUMN: usize = 3;

/// A transaction's name, and the transaction once it has begun.
type Column<'a> = (String, Option<&'a Transaction<'a>>);

/// The start or the end of an attempt.
struct Step<'a> {
    column: usize,
    transaction: &'a Transaction<'a>,
    attempt: &'a Attempt,
    /// `None` for the start.
    ending: Option<Ending>,
    event: EventId,
    /// The timestamp that the step has, or else the highest of the steps before it.
    timestamp: Timestamp,
}

pub(super) fn panel(
    cluster: &Cluster<'_, Percolator>,
    past: &TraceSoFar<'_>,
    transactions: &[Transaction<'_>],
    accounts: &[Account],
) -> Panel {
    let opening = cluster.settings.initial_balance;
    let household = &accounts[..accounts.len().min(2)];
    let reserved = past.subject("transactions").and_then(|count| count.parse().ok());
    let reserved = reserved.unwrap_or(0_usize).min(MAX_RESERVED_COLUMNS);
    let columns = choose_columns(transactions, reserved);

    let names = columns.iter().map(|(name, _)| name.clone());
    let account_names = household.iter().map(ToString::to_string);
    let mut grid = Grid::with_columns("", names.chain(account_names).chain(["total".to_owned()]));

    let steps = order_steps(&columns);
    let (earlier, shown) = steps.split_at(steps.len().saturating_sub(MAX_STEPS));
    let balances_at = |timestamp: Timestamp| {
        Vec::from_iter(
            household.iter().map(|account| balance(&entries_at(cluster, *account, timestamp), opening)),
        )
    };
    let mut balances = balances_at(shown.first().map_or(Timestamp(u64::MAX), |step| step.attempt.start));
    let requests = columns.iter().map(|(_, transaction)| Some(request_cell(*transaction)));
    grid.push_row(DiagramItem::default(), requests.chain(balance_cells(&balances, None, Plain)));

    let mut is_running = vec![false; columns.len()];
    for step in earlier {
        is_running[step.column] = step.ending.is_none();
    }
    for (number, step) in (earlier.len() + 1..).zip(shown) {
        is_running[step.column] = step.ending.is_none();
        let transaction_cells = columns.iter().enumerate().map(|(column, (_, transaction))| {
            if column == step.column {
                return Some(step_cell(step, opening));
            }
            let running = transaction.filter(|other| is_running[column] && !other.request.is_read_only())?;
            Some(DiagramItem::new("still running", PendingSeriesColour(running.colour())))
        });

        let previous = std::mem::replace(&mut balances, balances_at(step.timestamp));
        let style = SeriesColour(step.transaction.colour());
        let cells = transaction_cells.chain(balance_cells(&balances, Some(&previous[..]), style));
        grid.push_row(DiagramItem::new(&number.to_string(), Faint), cells);
    }

    // Blank rows keep the table still while it grows.
    let row_count = 1 + (reserved * RESERVED_STEPS_PER_COLUMN).min(MAX_STEPS);
    grid.rows.resize(grid.rows.len().max(row_count), GridRow::default());

    Panel::new("Schedule", Diagram::Grid(grid)).with_id(ID).with_subject("transactions", &reserved)
}

/// Gives each transaction a column, after those that are reserved for T1, T2 and so on.
fn choose_columns<'a>(transactions: &'a [Transaction<'a>], reserved: usize) -> Vec<Column<'a>> {
    let mut columns: Vec<Column<'a>> = (1..=reserved).map(|number| (format!("T{number}"), None)).collect();
    for transaction in transactions {
        let name = transaction.name();
        match columns.iter_mut().find(|(other, occupant)| *other == name && occupant.is_none()) {
            Some((_, occupant)) => *occupant = Some(transaction),
            None => columns.push((name, Some(transaction))),
        }
    }
    columns
}

/// Says what a transaction is meant to do.
fn request_cell(transaction: Option<&Transaction<'_>>) -> DiagramItem {
    let Some(transaction) = transaction else { return DiagramItem::new("has not started yet", Faint).bare() };
    let text = match Vec::from_iter(transaction.request.changes())[..] {
        [(account, amount)] if amount < Coins(0) => format!("withdraws {}\nfrom {account}", -amount),
        _ => transaction.request.operation.label.to_string(),
    };
    DiagramItem::new(&text, Plain).bare()
}

/// Lists the steps in the order of their timestamps, which decides what each snapshot contains.
fn order_steps<'a>(columns: &[Column<'a>]) -> Vec<Step<'a>> {
    let mut steps = Vec::new();
    for (column, (_, transaction)) in columns.iter().enumerate() {
        let Some(transaction) = *transaction else { continue };
        for attempt in &transaction.attempts {
            let step = |event, ending| Step {
                column,
                transaction,
                attempt,
                ending,
                event,
                timestamp: attempt.start,
            };
            steps.push(step(attempt.began, None));
            steps.extend(attempt.end.map(|(event, ending)| step(event, Some(ending))));
        }
    }
    steps.sort_by_key(|step| step.event);

    let mut highest = Timestamp(0);
    for step in &mut steps {
        step.timestamp = match step.ending {
            None => step.attempt.start,
            Some(Ending::Committed(at)) => at,
            Some(_) => highest,
        };
        highest = highest.max(step.timestamp);
    }
    steps.sort_by_key(|step| step.timestamp);
    steps
}

fn step_cell(step: &Step<'_>, opening: Coins) -> DiagramItem {
    let transaction = step.transaction;
    let style = SeriesColour(transaction.colour());
    let is_retry = transaction.attempts.first().is_some_and(|first| first.began != step.attempt.began);
    let item = match step.ending {
        None => {
            let title = if is_retry { "retries and reads" } else { "reads snapshot" };
            DiagramItem::new(&format!("{title}\n{}", step.attempt.format_reads(opening)), style)
        }
        Some(Ending::Committed(_)) => {
            let writes = step.attempt.format_writes(transaction.request, opening);
            DiagramItem::new(&format!("commits\n{writes}"), style).with_icon(ItemIcon::Yes)
        }
        Some(Ending::Aborted(reason)) => {
            let written = Vec::from_iter(transaction.request.changes().map(|(account, _)| account));
            let cause = match (reason, &written[..]) {
                (WriteConflict | LockConflict, [account]) => format!("also writes {account}"),
                _ => abort_reason_label(reason).to_owned(),
            };
            DiagramItem::new(&format!("aborts\n{cause}"), Plain)
                .with_icon(ItemIcon::No)
                .tooltip(&reason.to_string())
        }
        Some(Ending::Declined(left)) => {
            DiagramItem::new(&format!("is declined\nonly {} in total", format_coins(left)), Plain)
                .with_icon(ItemIcon::No)
        }
    };
    item.for_event(step.event)
}

/// The balances and their total. Those that differ from `previous` are new versions, and get a box in `style`.
/// A step that changes nothing gets no cells.
fn balance_cells(
    balances: &[Coins],
    previous: Option<&[Coins]>,
    style: ItemStyle,
) -> Vec<Option<DiagramItem>> {
    if previous == Some(balances) {
        return vec![None; balances.len() + 1];
    }

    let word = if previous.is_none() { "initial" } else { "new" };

    let mut cells = Vec::new();
    for (index, coins) in balances.iter().enumerate() {
        let text = format_coins(*coins);
        cells.push(Some(match previous.and_then(|previous| previous.get(index)) {
            None => DiagramItem::new(&text, style).bare().with_words(word),
            Some(old) if old == coins => DiagramItem::new(&text, Faint).bare(),
            Some(_) => DiagramItem::new(&text, style).with_words(word),
        }));
    }

    let total: Coins = balances.iter().copied().sum();
    cells.push(Some(match total < Coins(0) {
        true => DiagramItem::new(&format_coins(total), Violation).with_words("new negative"),
        false => DiagramItem::new(&format_coins(total), Plain).bare().with_words(word),
    }));
    cells
}
