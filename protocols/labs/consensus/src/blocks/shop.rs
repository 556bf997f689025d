//! The shop's orders and deliveries. Both ledger types use this code.

use super::{Coin, Context, DiskRecord, Fact, LedgerKind, Message, OrderOutcome, Payment};
use sim::kit::monitor::push_bounded;
use sim::prelude::*;

/// The number of recent sales that the shop keeps for display in the “Orders” table.
const MAX_REMEMBERED_RECENT_SALES: usize = 5;

/// A buyer's order that the shop has received but not yet delivered or declined.
#[derive(Clone, Debug, Serialize)]
pub struct PurchaseOrder {
    pub payment: Payment,
    /// The buyer, which receives the response.
    pub by: ActorId,
    /// The number that the buyer gave its request. The shop's reply repeats it, so that the buyer can match the two.
    request_number: u64,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Shop {
    /// The open orders, by the coin that pays for each.
    pub orders: SortedMap<Coin, PurchaseOrder>,
    /// The coins for which the shop has delivered goods, kept so that a retried order is not delivered twice.
    pub delivered: Arc<SortedSet<Coin>>,
    /// The most recent sales, oldest first.
    pub sold: VecDeque<Payment>,
}

impl Shop {
    pub fn from_delivered_coins(delivered: &Arc<SortedSet<Coin>>) -> Self {
        Self { delivered: Arc::clone(delivered), ..Self::default() }
    }

    /// The coins of all open orders.
    pub fn coins_of_open_orders(&self) -> Vec<Coin> {
        self.orders.keys().copied().collect()
    }

    /// Names the goods in the open order that `coin` pays for.
    pub(super) fn ordered_item(&self, coin: &Coin) -> &str {
        self.orders.get(coin).map_or("the goods", |order| &*order.payment.text)
    }

    /// Records `buyer`'s order as waiting for its payment to be confirmed, and returns true. If the shop has already
    /// delivered for this coin, the order is a retry: replies “delivered” again and returns false.
    pub fn try_open_order(
        &mut self,
        buyer: ActorId,
        request_number: u64,
        payment: &Payment,
        unsynced: UnsyncedWrites,
        context: &mut Context<'_>,
    ) -> bool {
        if self.delivered.contains(&payment.coin) {
            let reply = Message::Reply { number: request_number, answer: OrderOutcome::Delivered };
            unsynced.send_after_sync(buyer, reply, context);
            return false;
        }
        self.orders
            .insert(payment.coin, PurchaseOrder { payment: payment.clone(), by: buyer, request_number });
        true
    }

    /// Closes the open order paid with `coin`, and sends the buyer the outcome `answer`. The reply waits until the shop's pending
    /// writes, including the record of a delivery, are on disk. `ledger_position` is the payment's block height or log position,
    /// from 1, and is ignored unless the goods are delivered.
    pub fn settle_order(
        &mut self,
        coin: Coin,
        answer: OrderOutcome,
        ledger_position: u64,
        unsynced: &mut UnsyncedWrites,
        context: &mut Context<'_>,
    ) {
        let Some(PurchaseOrder { payment, by, request_number }) = self.orders.remove(&coin) else { return };
        let text = Arc::clone(&payment.text);
        if answer == OrderOutcome::Delivered {
            Arc::make_mut(&mut self.delivered).insert(coin);
            push_bounded(&mut self.sold, payment.clone(), MAX_REMEMBERED_RECENT_SALES);
            let write = match context.settings().ledger {
                LedgerKind::Chain => DiskRecord::SaleRecorded(payment.clone()),
                LedgerKind::Log => DiskRecord::Delivered(coin),
            };
            unsynced.write_and_sync(write, context);
            context.report_fact(Fact::Delivers { text, to: by, at: ledger_position, payment });
        } else {
            context.report_fact(Fact::Declines { text, to: by });
        }
        unsynced.send_after_sync(by, Message::Reply { number: request_number, answer }, context);
    }
}
