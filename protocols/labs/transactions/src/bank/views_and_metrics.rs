//! Views and metrics shared by the labs: the total-money gauge, the log strip, and statistics over a trace.

use super::Coins;
use sim::kit::ResponseStats;
use sim::kit::inspector::*;
use sim::view::Gauge;

/// The maximum number of records shown per log. The newest are kept.
const MAX_SHOWN_LOG_RECORDS: usize = 200;

/// A gauge that compares the money in accounts and in transit with the expected `total`.
pub fn money_gauge(in_accounts: Coins, in_transit: Coins, total: Coins) -> Gauge {
    let detail = match in_transit.0 {
        0 => format!("{in_accounts} in accounts"),
        amount if amount > 0 => format!("{in_accounts} in accounts, {amount} in transit"),
        amount => format!("{in_accounts} in accounts, including {} about to be debited", -amount),
    };
    Gauge::new("total money", (in_accounts + in_transit).0 as f64, "coins", &detail)
        .with_expected(total.0 as f64)
}

/// Returns an actor's in-memory log and its number of durable records, or `None` for a client.
type ActorLogAccessor<P> = fn(&<P as Protocol>::Actor) -> Option<(&<P as Protocol>::Durable, u64)>;

/// Returns each node's log and its number of durable records. For a node that is down, the log comes from its
/// disk.
pub fn node_logs<'a, P: Protocol>(
    cluster: &'a Cluster<'_, P>,
    log: ActorLogAccessor<P>,
) -> impl Iterator<Item = (ActorId, &'a P::Durable, u64)> {
    let nodes = cluster.actors.iter().filter(|(id, ..)| id.is_node());
    nodes.map(move |(id, actor, durable)| {
        let (log, durable_count) = actor.and_then(log).unwrap_or((durable, u64::MAX));
        (*id, log, durable_count)
    })
}

/// Builds the inspector's "Logs" panel, with one row of cells for the newest records of each log. `logs` yields (node, records,
/// number of durable records). `describe` returns a number that selects a record's colour, and the record's text.
pub fn log_strip<'a, R: Clone + 'a>(
    logs: impl Iterator<Item = (ActorId, &'a ChunkedVec<R>, u64)>,
    describe: impl Fn(&R) -> (u64, String),
) -> StatePanel {
    let row = |(actor, records, durable_count): (ActorId, &ChunkedVec<R>, u64)| {
        let newest = (1..=records.len()).rev().zip(records.iter().rev()).take(MAX_SHOWN_LOG_RECORDS);
        let cell = |(column, record)| {
            let (version, text) = describe(record);
            let state = if column <= durable_count { LogCellState::Durable } else { LogCellState::Written };
            LogCell { column, version, text: text.into(), state }
        };
        let mut cells: Vec<LogCell> = newest.map(cell).collect();
        cells.reverse();
        LogRow { actor, cells, first: 1 }
    };
    let legend =
        "Each transaction has its own colour. A dashed outline marks a record that is not yet durable.";
    StatePanel::cell_rows("Logs", legend, logs.map(row))
}

/// Returns statistics on the operations that got a definite response in a run that ended at `end`, and the percentage of those
/// operations that were rejected.
pub fn stats_and_reject_percent(trace: &Trace, end: Time) -> (ResponseStats, f64) {
    let answers = ResponseStats::from_ok_or_failed_operations(trace, end);
    let refused =
        percent(trace.count_operations_with_outcome(OperationOutcome::Failed), answers.success_count());
    (answers, refused)
}
