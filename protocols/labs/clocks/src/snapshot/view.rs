//! The inspector fields of each actor, and two strips: the latest snapshots beside the current balances, and
//! the total money.

use super::{Actor, BankBranch, ChandyLamport, fact};
use sim::kit::inspector::*;
use sim::view::Gauge;

pub(super) fn describe_actor(_: ActorId, state: Option<&Actor>, _: &(), view: &mut ActorView) {
    match state {
        Some(Actor::Branch(branch)) => describe_branch(branch, view),
        Some(Actor::Client(client)) => client.fill_view(view, |request| request.request.label()),
        None => {}
    }
}

fn describe_branch(branch: &BankBranch, view: &mut ActorView) {
    let recording: Vec<String> = branch.recordings.keys().map(ToString::to_string).collect();
    view.role = Some(if recording.is_empty() { fact::BANK_BRANCH_ROLE } else { fact::RECORDING_BRANCH_ROLE });
    view.headline = format!("Holds {}", pluralize(branch.account, "coin"));
    if !recording.is_empty() {
        view.headline += &format!(", recording snapshot {}", recording.join(", "));
    }
    // Omit the unit, because with it only some balances would fit in the node's disc.
    view.badge = branch.account.to_string();
    view.add_field("balance", "balance", branch.account, "received");
    view.add_field(
        "unacknowledged",
        "money sent but not acknowledged",
        branch.unacknowledged_money(),
        "paid",
    );
    for (snapshot, recording) in &branch.recordings {
        view.subline = format!("waiting for markers from {}", join_with(&recording.open, ", "));
        let in_flight: u64 = recording.channels.values().sum();
        let value = format!("snapshot {snapshot}: balance {}, with {in_flight} in flight", recording.account);
        view.add_field("recorded", "recorded state", value, "records");
    }
    let part_count = branch.running.as_ref().map(|running| running.parts.len());
    view.add_field_if_some("parts", "local states collected", part_count, "begins");
    if let Some(taken) = &branch.taken {
        let (accounts, channels) = taken.balance_and_in_flight_totals();
        view.add_field("total", "total in latest snapshot", accounts + channels, "taken");
        view.add_field("in-flight", "in flight in latest snapshot", channels, "taken");
    }
}

// --- strips ---

pub(super) fn state_panels(cluster: &Cluster<'_, ChandyLamport>) -> Vec<StatePanel> {
    vec![balances_panel(cluster), total_money_panel(cluster)]
}

/// A table of the current balances, with a further column for each snapshot.
fn balances_panel(cluster: &Cluster<'_, ChandyLamport>) -> StatePanel {
    let branches = || cluster.running(Actor::branch).map(|(_, branch)| branch);
    let taken: Vec<_> = branches().filter_map(|branch| branch.taken.as_ref()).collect();
    let running: Vec<_> = branches().filter_map(|branch| branch.running.as_ref()).collect();
    let mut columns = vec!["now".to_owned()];
    columns.extend(running.iter().map(|running| format!("recording {}", running.id)));
    columns.extend(taken.iter().map(|taken| format!("snapshot {}", taken.id)));
    let rows = cluster.running(Actor::branch).map(|(id, branch)| {
        let mut entries = vec![TableEntry::new(branch.account.to_string())];
        entries.extend(running.iter().map(|running| {
            let recording = branch.recordings.get(&running.id);
            let recorded = recording.map(|recording| (recording.account, recording.channels.values().sum()));
            let part = running.parts.get(&id).copied().or(recorded);
            part.map(|part| recorded_state_cell(part).emphasised(Emphasis::InTransition)).unwrap_or_default()
        }));
        let parts = taken.iter().map(|taken| taken.parts.get(&id).copied());
        entries.extend(parts.map(|part| part.map(recorded_state_cell).unwrap_or_default()));
        TableRow::for_actor(id, entries)
    });
    let legend = "Each node's balance now and in each snapshot. The number after a plus sign is money in flight to \
        that node.";
    StatePanel::table("Accounts, and snapshots of them", legend, columns, rows)
}

fn recorded_state_cell((account, in_flight): (u64, u64)) -> TableEntry {
    TableEntry::new(if in_flight == 0 { account.to_string() } else { format!("{account} + {in_flight}") })
}

/// Gauges for the money currently in accounts and in flight, and for the total of each node's latest
/// snapshot.
fn total_money_panel(cluster: &Cluster<'_, ChandyLamport>) -> StatePanel {
    let total = cluster.settings.total_money();
    let gauge = |name: &str, coins: u64, (accounts, in_flight): (u64, u64)| {
        let detail = format!("{accounts} in accounts, {in_flight} in flight");
        Gauge::new(name, coins as f64, "coins", &detail).with_expected(total as f64)
    };
    let here: u64 = cluster.running(Actor::branch).map(|(_, branch)| branch.account).sum();
    let mut gauges = vec![gauge("current balances", here, (here, total.saturating_sub(here)))];
    for taken in cluster.running(Actor::branch).filter_map(|(_, branch)| branch.taken.as_ref()) {
        let (accounts, channels) = taken.balance_and_in_flight_totals();
        gauges.push(gauge(&format!("snapshot {}", taken.id), accounts + channels, (accounts, channels)));
    }
    let legend = "The money in all accounts right now, compared with the totals in the latest snapshots.";
    StatePanel::gauges("All money", legend, gauges)
}
