//! Says where and when each operation of a proof took place, precisely enough to tell the operations apart.

use std::collections::BTreeSet;

use ::check::check::CounterexampleOperation;

/// Returns each operation's position in the file and its times. Either is empty if the history does not record it.
pub(super) fn locate(operations: &[CounterexampleOperation]) -> Vec<[String; 2]> {
    let instants: BTreeSet<i64> =
        operations.iter().flat_map(|it| [it.invoked, it.answered]).flatten().collect();
    let decimals = [3, 6].into_iter().find(|decimals| {
        BTreeSet::from_iter(instants.iter().map(|nanos| format_seconds(*nanos, *decimals))).len()
            == instants.len()
    });
    let needs_numbers = operations.iter().any(|one| {
        operations.iter().any(|other| {
            one.operation != other.operation
                && one.line == other.line
                && (one.line.is_some() || one.invoked == other.invoked)
        })
    });
    operations.iter().map(|it| [format_position(it, needs_numbers), format_times(it, decimals)]).collect()
}

/// Formats a position such as `lines 3 to 7`, or `line 1, operation 4` if the lines alone are ambiguous.
fn format_position(operation: &CounterexampleOperation, needs_number: bool) -> String {
    let lines = operation.line.map(|from| match operation.completed_line {
        Some(to) if from != to => format!("lines {from} to {to}"),
        _ => format!("line {from}"),
    });
    let number = needs_number.then(|| match operation.index {
        Some(index) => format!("index {index}"),
        None => format!("operation {}", operation.operation),
    });
    let is_open = operation.line.is_some() && operation.completed_line.is_none();
    let parts = [lines, number, is_open.then(|| "no response".to_owned())];
    Vec::from_iter(parts.into_iter().flatten()).join(", ")
}

/// Formats times such as `1.200 s to 1.250 s`. Without `decimals`, they are plain numbers, because a file whose times are less
/// than a microsecond apart may well count something other than nanoseconds.
fn format_times(operation: &CounterexampleOperation, decimals: Option<u32>) -> String {
    let Some(from) = operation.invoked else { return String::new() };
    match (operation.answered, decimals) {
        (Some(to), Some(decimals)) => {
            format!("{} to {}", format_seconds(from, decimals), format_seconds(to, decimals))
        }
        (None, Some(decimals)) => format!("from {}", format_seconds(from, decimals)),
        (Some(to), None) => format!("time {from} to {to}"),
        (None, None) => format!("from time {from}"),
    }
}

/// Rounds with integers, because an `f64` cannot hold the nanoseconds since 1970.
fn format_seconds(nanos: i64, decimals: u32) -> String {
    let (unit, per_second) = (10_u64.pow(9 - decimals), 10_u64.pow(decimals));
    let units = (nanos.unsigned_abs() + unit / 2) / unit;
    let sign = if nanos < 0 && units > 0 { "-" } else { "" };
    format!("{sign}{}.{:0width$} s", units / per_second, units % per_second, width = decimals as usize)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_differ_in_any_layout_and_at_any_time_scale() {
        const EPOCH: i64 = 1_700_000_000_000_000_000;
        for (line_step, start, tick, expected) in [
            (1, 0, 1_000_000, ["line 2", "0.002 s to 0.003 s"]),
            (0, 0, 1, ["line 1, operation 1", "time 2 to 3"]),
            (1, -9_000, 1_000, ["line 2", "-0.000007 s to -0.000006 s"]),
            (1, EPOCH, 1_000, ["line 2", "1700000000.000002 s to 1700000000.000003 s"]),
            (1, EPOCH, 1, ["line 2", "time 1700000000000000002 to 1700000000000000003"]),
        ] {
            let operations = [0_u64, 1].map(|number| CounterexampleOperation {
                name: None,
                operation: number,
                client: "c1".to_owned(),
                label: "read: 1".to_owned(),
                line: Some(1 + number * line_step),
                completed_line: Some(1 + number * line_step),
                index: None,
                invoked: Some(start + 2 * number as i64 * tick),
                answered: Some(start + (2 * number as i64 + 1) * tick),
                source: false,
            });
            assert_eq!(locate(&operations)[1], expected);
        }
    }
}
