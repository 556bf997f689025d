//! The lab's views: each node's chain or log in the inspector, and panels under the canvas for all ledgers and the shop's
//! orders.

use super::{
    Actor, BlockId, BlockTree, Durable, LOG_OPERATOR, LedgerKind, LedgerProtocol, Miner, Payment, Settings,
    Shop, SignedLogNode, fact,
};
use crate::whiteboard_helpers;
use sim::kit::inspector::*;
use std::sync::Arc;

/// How many of each node's newest blocks or log entries the “Chains” and “Logs” panels show.
const MAX_SHOWN_LEDGER_LENGTH: u64 = 100;

pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let (shop, buyers, all) =
        ([settings.shop_id()], client_ids(settings.clients), node_ids(1, settings.nodes + 1));
    let cast = match settings.ledger {
        LedgerKind::Chain => {
            Roster::default().with_kind("miner", ActorIcon::Miner, &all).with_connections(&all, &all)
        }
        LedgerKind::Log => Roster::default()
            .with_kind("witness", ActorIcon::Observer, &all)
            .with_kind("log operator", ActorIcon::Log, &[LOG_OPERATOR])
            .with_connections(&[LOG_OPERATOR, settings.shop_id()], &all),
    };
    cast.with_kind("shop", ActorIcon::Bank, &shop)
        .with_kind("buyer", ActorIcon::Client, &buyers)
        .with_connections(&buyers, &shop)
}

pub(super) fn describe_actor(actor: ActorId, state: Option<&Actor>, durable: &Durable, view: &mut ActorView) {
    match state {
        Some(Actor::Miner(miner)) => fill_miner_view(miner, view),
        Some(Actor::Reader(reader)) => fill_log_node_view(reader, view),
        Some(Actor::Client(client)) => client.fill_view(view, |what| format!("buy {what}")),
        None if actor.is_client() => {}
        None => {
            let length = durable.blocks.len().max(durable.entries.len());
            view.add_field("height", "ledger length on disk", length, "");
        }
    }
}

fn fill_miner_view(miner: &Miner, view: &mut ActorView) {
    let (height, hidden) = (miner.chain.height(), miner.secret.hidden);
    let role_name = if miner.role == fact::SHOP_ROLE { "Shop" } else { "Miner" };
    view.role = Some(if hidden > 0 { fact::WITHHOLDING_MINER_ROLE } else { miner.role });
    view.headline = format!("{role_name} with a chain of {}", pluralize(height, "block"));
    view.badge = format!("block {height}");
    if hidden > 0 {
        view.subline = format!("Withholding {}", pluralize(hidden, "block"));
    } else if miner.dropped > 0 {
        view.subline = format!("Has abandoned {}", pluralize(miner.dropped, "block"));
    }
    view.add_field("height", "chain height", height, "adds");
    view.add_field("work", "total work", miner.chain.total_work(), "adds");
    view.add_field("dropped", "blocks abandoned", miner.dropped, "reorganises");
    view.add_field("hidden", "secret blocks", hidden, "hides");
    view.add_field("mempool", "mempool", join_item_names(miner.pool.values()), "");
    if miner.role == fact::SHOP_ROLE {
        fill_shop_view(&miner.shop, view);
    }
}

fn join_item_names<'a>(payments: impl Iterator<Item = &'a Payment>) -> String {
    join_or_fallback(payments.map(|payment| &payment.text), ", ", "none")
}

fn fill_shop_view(shop: &Shop, view: &mut ActorView) {
    let orders = join_item_names(shop.orders.values().map(|order| &order.payment));
    view.add_field("orders", "open orders", orders, "");
    view.add_field("delivered", "orders delivered", shop.delivered.len(), "delivers");
}

fn fill_log_node_view(log_node: &SignedLogNode, view: &mut ActorView) {
    let size = log_node.history.size();
    let log = pluralize(size, "entry");
    let (what, since) = match log_node.role {
        fact::LOG_OPERATOR_ROLE => ("Operator", "writes"),
        fact::SHOP_ROLE => ("Shop", "reads"),
        _ => ("Witness", "reads"),
    };
    view.set_heading(log_node.role, &format!("{what} with a log of {log}"));
    view.badge = log;
    view.add_field("height", "log entries", size, since);
    if let Some([one, other]) = log_node.proof {
        view.subline = "Holds two signed logs that contradict each other".to_owned();
        view.badge = "split view".to_owned();
        let sizes = format!("{} and {}", one.size, other.size);
        view.add_field("proof", "sizes of the conflicting logs", sizes, "catches");
    }
    if log_node.role == fact::SHOP_ROLE {
        fill_shop_view(&log_node.shop, view);
    }
}

// --- state panels ---

pub(super) fn state_panels(cluster: &Cluster<'_, LedgerProtocol>) -> Vec<StatePanel> {
    match cluster.settings.ledger {
        LedgerKind::Chain => vec![main_chains_panel(cluster), orders_table(cluster)],
        LedgerKind::Log => vec![payment_logs_panel(cluster), orders_table(cluster)],
    }
}

/// Labels a payment with its item or, if the payee is not the shop, with the payee, as in `→n1`.
fn payment_label(payment: &Payment, settings: &Settings) -> Arc<str> {
    let Payment { to, text, .. } = payment;
    if *to == settings.shop_id() { Arc::clone(text) } else { format!("→{to}").into() }
}

/// Returns the height of the last block that both main chains share, or 0 if they share none.
fn common_prefix_height(one: &BlockTree, other: &BlockTree) -> u64 {
    let is_shared = |height: &u64| one.block_id_at_height(*height) == other.block_id_at_height(*height);
    (1..=one.height().min(other.height())).rfind(is_shared).unwrap_or(0)
}

/// Builds the panel that shows each running node's main chain. Blocks are coloured by branch, and the shop's branch has
/// the first colour.
fn main_chains_panel(cluster: &Cluster<'_, LedgerProtocol>) -> StatePanel {
    let (settings, none) = (cluster.settings, BlockTree::default());
    let shop = cluster.actor_state(settings.shop_id()).and_then(Actor::miner);
    let first =
        shop.or_else(|| Some(cluster.running(Actor::miner).next()?.1)).map_or(&none, |miner| &miner.chain);
    let mut branches: Vec<BlockId> = Vec::new();
    let rows = cluster.running(Actor::miner).map(|(actor, miner)| {
        let (chain, height) = (&miner.chain, miner.chain.height());
        let shared = common_prefix_height(chain, first);
        // A chain that only extends the shop's chain is not a separate branch.
        let mut branch = 1;
        if shared < first.height() && shared < height {
            let id = chain.block_id_at_height(shared + 1);
            branch = 2 + whiteboard_helpers::find_or_append_index(&mut branches, id) as u64;
        }
        let shown = chain.blocks_between(height.saturating_sub(MAX_SHOWN_LEDGER_LENGTH), height);
        let cells = shown.map(|block| {
            let column = block.id.height;
            let deep = column + settings.confirmations <= height + 1;
            let state = match column > miner.published_chain_height() {
                true => LogCellState::Volatile,
                false if deep => LogCellState::Committed,
                false => LogCellState::Durable,
            };
            let text: Arc<str> = match &block.payments[..] {
                [] => block.miner.to_string().into(),
                [one] => payment_label(one, settings),
                [one, rest @ ..] => format!("{} +{}", payment_label(one, settings), rest.len()).into(),
            };
            LogCell { column, version: if column > shared { branch } else { 1 }, text, state }
        });
        LogRow { actor, cells: cells.collect(), first: 1 }
    });
    let legend = "Each block shows its payments, or else its miner. Filled blocks have enough confirmations for the \
        shop. Dashed blocks are secret.";
    StatePanel::cell_rows("Chains", legend, rows)
}

/// Builds the panel that shows each running node's copy of the log, and marks entries that differ from the shop's.
fn payment_logs_panel(cluster: &Cluster<'_, LedgerProtocol>) -> StatePanel {
    let shop = cluster.running(Actor::reader).last().map(|(_, reader)| reader.history.entries());
    let rows = cluster.running(Actor::reader).map(|(actor, reader)| {
        let (entries, size) = (reader.history.entries(), reader.history.size());
        let confirmed = || reader.witness_confirmed_log_size(cluster.settings.witness_majority_size());
        let settled = if actor == cluster.settings.shop_id() { confirmed() } else { size };
        let cells = (size.saturating_sub(MAX_SHOWN_LEDGER_LENGTH)..size).filter_map(|index| {
            let entry = entries.get(index)?;
            let other = shop.and_then(|shop| shop.get(index)).is_some_and(|one| one != entry);
            let state = if index < settled { LogCellState::Committed } else { LogCellState::Durable };
            let version = if other { 2 } else { 1 };
            Some(LogCell { column: index + 1, version, text: payment_label(entry, cluster.settings), state })
        });
        LogRow { actor, cells: cells.collect(), first: 1 }
    });
    let legend =
        "The payments in each node's copy of the log. Entries in another colour differ from the shop's copy.";
    StatePanel::cell_rows("Logs", legend, rows)
}

/// Builds the table of the shop's open orders and most recent deliveries.
fn orders_table(cluster: &Cluster<'_, LedgerProtocol>) -> StatePanel {
    let state = cluster.actor_state(cluster.settings.shop_id());
    let row = |payment: &Payment, delivered: bool| {
        let spend = state.and_then(|shop| locate_spend(shop, payment));
        let number = |number: Option<u64>| TableEntry::new(join_with(number, ""));
        let status = match (delivered, spend.is_some_and(|spend| spend.payee != payment.to)) {
            (true, false) => TableEntry::new("delivered"),
            (true, true) => TableEntry::new("delivered, not paid").emphasised(Emphasis::Divergent),
            (false, true) => TableEntry::new("not paid").emphasised(Emphasis::Divergent),
            (false, false) => TableEntry::new("pending").emphasised(Emphasis::InTransition),
        };
        let (position, depth) = spend.map(|spend| (spend.ledger_position, spend.confirmations)).unzip();
        let buyer = payment.coin.owner;
        let entries = vec![TableEntry::new(buyer.to_string()), number(position), number(depth), status];
        TableRow { actor: Some(buyer), name: Arc::clone(&payment.text), entries }
    };

    let shop = state.and_then(|it| it.miner().map(|it| &it.shop).or(it.reader().map(|it| &it.shop)));
    let open = shop.iter().flat_map(|shop| shop.orders.values()).map(|order| row(&order.payment, false));
    let rows = open.chain(shop.iter().flat_map(|shop| shop.sold.iter().rev()).map(|sold| row(sold, true)));
    let legend = "The shop's open orders and most recent deliveries.";
    StatePanel::table("Orders", legend, ["buyer", "paid in block", "confirmations", "status"], rows)
}

/// Where a ledger records the spending of a coin, and who receives the coin.
#[derive(Clone, Copy)]
struct RecordedSpend {
    /// The block height or log position, from 1.
    ledger_position: u64,
    confirmations: u64,
    payee: ActorId,
}

/// Returns the position and payee that the shop's ledger records for `payment`'s coin, or `None` if the coin is unspent.
fn locate_spend(shop: &Actor, payment: &Payment) -> Option<RecordedSpend> {
    if let Some(Miner { chain, .. }) = shop.miner() {
        let (height, payee) = chain.spend_height_and_payee(&payment.coin)?;
        let confirmations = chain.height() + 1 - height;
        return Some(RecordedSpend { ledger_position: height, confirmations, payee });
    }
    let history = &shop.reader()?.history;
    let (index, entry) = history.find_spend(&payment.coin)?;
    Some(RecordedSpend { ledger_position: index + 1, confirmations: history.size() - index, payee: entry.to })
}
