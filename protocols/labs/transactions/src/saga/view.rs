//! The inspector fields and strips of this lab.
//!
//! Conditions can refer to these fields. The orchestrator has `open`, `undoing` and `outbox`. A participant
//! has one field per account and per show, plus `keys` and `outbox`. A client has `asks`, `waits` and
//! `queue`.

use super::fact::{ORCHESTRATOR_ROLE, PARTICIPANT_ROLE};
use super::scan::{LogsByNode, money_and_seat_totals, node_logs};
use super::{Actor, IdempotencyKey, Orchestrator, OrderId, OrderStage, SAGA_STEPS, Saga, SagaLog, SagaStep};
use super::{Settings, Shard, StepOutcome, TheatreShow};
use crate::bank::{Account, views_and_metrics as drawn};
use sim::kit::inspector::*;
use sim::view::Gauge;

/// The maximum number of rows in the table of orders. It shows the newest orders.
const MAX_SHOWN_ORDERS: usize = 12;

pub(super) fn describe_actor(id: ActorId, state: Option<&Actor>, log: &SagaLog, view: &mut ActorView) {
    match state {
        Some(Actor::Orchestrator(orchestrator)) => describe_orchestrator(orchestrator, view),
        Some(Actor::Shard(shard)) => describe_participant(shard, view),
        Some(Actor::Client(client)) => client.fill_view(view, |request| request.ask.label()),
        None if id.is_client() => {}
        None => {
            for (account, coins) in log.changed_balances() {
                view.add_field(account.name(), account.name(), coins, "applied");
            }
            view.add_field("open", "open orders on disk", log.open.len(), "begun");
            add_log_fields(log, view);
        }
    }
}

fn describe_orchestrator(orchestrator: &Orchestrator, view: &mut ActorView) {
    view.set_heading(ORCHESTRATOR_ROLE, "Orchestrator");
    let open = &orchestrator.log().open;
    let undoing = open.values().filter(|open| matches!(open.stage, OrderStage::Undoing(..))).count();
    view.subline = match (open.len(), undoing) {
        (0, _) => "No open orders".to_owned(),
        (n, 0) => pluralize(n as u64, "open order"),
        (n, m) => format!("{n} open, {m} compensating"),
    };
    if !open.is_empty() {
        view.badge = format!("{} open", open.len());
    }
    let steps = open.iter().map(|(order, open)| open.stage.pending_step_idempotency_key(*order));
    view.add_field("open", "open orders", open.len(), "begun");
    view.add_field(
        "steps",
        "current step of each order",
        join_or_fallback(steps, ", ", "none"),
        "step-requested",
    );
    view.add_field("compensating", "orders being compensated", undoing, "step-requested");
    add_log_fields(orchestrator.log(), view);
}

fn describe_participant(shard: &Shard, view: &mut ActorView) {
    view.set_heading(PARTICIPANT_ROLE, "Participant");
    view.subline = "Stores accounts and seats".to_owned();
    for (account, coins) in shard.balances() {
        view.add_field(account.name(), account.name(), coins, "applied");
    }
    for (show, seats) in shard.free_seats() {
        view.add_field(show.name(), show.name(), seats, "applied");
    }
    view.add_field("keys", "idempotency keys", shard.log().keys.len(), "applied");
    add_log_fields(shard.log(), view);
}

fn add_log_fields(log: &SagaLog, view: &mut ActorView) {
    view.add_field("outbox", "outbox", join_or_fallback(log.outbox.keys(), ", ", "none"), "");
    view.add_field("records", "log records", log.records().len(), "");
}

// --- strips ---

pub(super) fn state_panels(cluster: &Cluster<'_, Saga>) -> Vec<StatePanel> {
    let (orders, accounts) = (orders_panel(cluster), accounts_panel(cluster));
    vec![orders, accounts, conserved_totals_panel(cluster), write_ahead_logs_panel(cluster)]
}

/// A table of the newest orders and the state of their three steps.
fn orders_panel(cluster: &Cluster<'_, Saga>) -> StatePanel {
    let logs = node_logs(cluster);
    let keyed = logs.iter().flat_map(|(_, log)| log.keys.keys().map(|key| &key.order));
    let known = SortedSet::from_iter(keyed.chain(logs.iter().flat_map(|(_, log)| log.open.keys())).copied());
    let rows = known.iter().skip(known.len().saturating_sub(MAX_SHOWN_ORDERS)).map(|order| {
        let stage = logs.iter().find_map(|(_, log)| log.open.get(order)).map(|open| open.stage);
        let entries = SAGA_STEPS.map(|step| step_status_table_cell(*order, step, stage, &logs));
        TableRow::with_label(Some(Settings::ORCHESTRATOR), format!("order {order}"), entries)
    });
    let legend = "The state of each step in the participants' logs. A coloured step is in progress.";
    StatePanel::table("Orders", legend, ["charge", "book", "pay"], rows)
}

fn step_status_table_cell(
    order: OrderId,
    step: SagaStep,
    stage: Option<OrderStage>,
    logs: &LogsByNode<'_>,
) -> TableEntry {
    let mark = |undo| logs.iter().find_map(|(_, log)| log.keys.get(&IdempotencyKey { order, step, undo }));
    let asked = stage.is_some_and(|stage| stage.pending_step_idempotency_key(order).step == step);
    let text = match (mark(false).map(|mark| mark.outcome), mark(true).map(|mark| mark.times)) {
        (None, None) if asked => "requested".to_owned(),
        (None, None) => String::new(),
        (Some(StepOutcome::Succeeded), None) => "done".to_owned(),
        (Some(StepOutcome::Rejected(reason)), None) => reason.detail(),
        (_, Some(0)) => "cancelled".to_owned(),
        (_, Some(1)) => "compensated".to_owned(),
        (_, Some(times)) => format!("compensated {times} times"),
    };
    let times = mark(false).map_or(0, |mark| mark.times);
    let text = if times > 1 { format!("{text}, {times} times") } else { text };
    TableEntry::new(text).emphasised(if asked { Emphasis::InTransition } else { Emphasis::Plain })
}

fn accounts_panel(cluster: &Cluster<'_, Saga>) -> StatePanel {
    let settings = cluster.settings;
    let (branches, shows) = (&settings.account_placement(), settings.shows);
    let accounts: Vec<Account> = branches.accounts().chain([Account::SELLER]).collect();
    let columns = accounts.iter().map(|it| it.name()).chain((0..shows).map(|it| TheatreShow(it).name()));
    let shards = node_logs(cluster).into_iter().filter(|(node, _)| branches.is_shard(*node));
    let rows = shards.map(|(node, log)| {
        let tone = if cluster.actor_state(node).is_some() { Emphasis::Plain } else { Emphasis::Faint };
        let entry = |owner: ActorId, text: String| {
            if owner == node { TableEntry::new(text).emphasised(tone) } else { TableEntry::default() }
        };
        let balance = |account| log.balance(account, branches.opening).to_string();
        let free = |show| format!("{} free", log.free_seats(show, settings.seats));
        let money = accounts.iter().map(|account| entry(branches.shard_of(*account), balance(*account)));
        let seats = (0..shows).map(TheatreShow).map(|show| entry(show.selling_shard(branches), free(show)));
        TableRow::for_actor(node, money.chain(seats))
    });
    let legend = "The balances and free seats that each participant stores, excluding anything in transit.";
    StatePanel::table("Accounts and seats", legend, columns, rows)
}

fn conserved_totals_panel(cluster: &Cluster<'_, Saga>) -> StatePanel {
    let (books, settings) = (money_and_seat_totals(cluster), cluster.settings);
    let detail = format!("{} free, {} held or sold", books.free_seats, books.taken_seats);
    let seats = Gauge::new("total seats", (books.free_seats + books.taken_seats) as f64, "seats", &detail)
        .with_expected((u64::from(settings.shows) * settings.seats) as f64);
    let total = settings.account_placement().total_money();
    let money = drawn::money_gauge(books.money_in_accounts, books.money_in_transit, total);
    let legend = "The totals include money in transit and seats that are held or sold.";
    StatePanel::gauges("All money, all seats", legend, [money, seats])
}

fn write_ahead_logs_panel(cluster: &Cluster<'_, Saga>) -> StatePanel {
    let logs = drawn::node_logs(cluster, Actor::log_and_durable_count)
        .map(|(node, log, durable_count)| (node, log.records(), durable_count));
    drawn::log_strip(logs, |record| (record.order_id().0, record.to_string()))
}
