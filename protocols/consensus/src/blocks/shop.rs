//! What the shop was asked for, whichever way payments are kept.

use super::message::{Answer, Message};
use super::payment::{Coin, Payment};
use super::settings::Ledger;
use super::{Context, Fact, Write};
use serde::Serialize;
use sim::ActorId;
use sim::kit::Unsynced;
use sim::ordered::{SortedMap, SortedSet};
use std::collections::VecDeque;
use std::sync::Arc;

/// Sales that are shown.
const SHOWN: usize = 5;

/// Somebody wants something, and has paid with a coin.
#[derive(Clone, Debug, Serialize)]
pub struct Order {
    pub payment: Payment,
    pub by: ActorId,
    /// The number of their request.
    number: u64,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Shop {
    pub orders: SortedMap<Coin, Order>,
    pub delivered: Arc<SortedSet<Coin>>,
    /// The last ones that were delivered.
    pub sold: VecDeque<Payment>,
}

impl Shop {
    pub fn read(delivered: &Arc<SortedSet<Coin>>) -> Self {
        Self { delivered: Arc::clone(delivered), ..Self::default() }
    }

    /// What all its open orders were paid with.
    pub fn open(&self) -> Vec<Coin> {
        self.orders.keys().copied().collect()
    }

    /// Takes an order, once; whether it is still to be settled.
    pub fn take(
        &mut self,
        by: ActorId,
        number: u64,
        payment: &Payment,
        unsynced: Unsynced,
        context: &mut Context<'_>,
    ) -> bool {
        if self.delivered.contains(&payment.coin) {
            unsynced.send(by, Message::Reply { number, answer: Answer::Delivered }, context);
            return false;
        }
        self.orders.insert(payment.coin, Order { payment: payment.clone(), by, number });
        true
    }

    /// Settles an order; `at` says where the payment stands. Nobody hears of it before the disk has it.
    pub fn settle(
        &mut self,
        coin: Coin,
        answer: Answer,
        at: u64,
        unsynced: &mut Unsynced,
        context: &mut Context<'_>,
    ) {
        let Some(Order { payment, by, number }) = self.orders.remove(&coin) else { return };
        let text = Arc::clone(&payment.text);
        if answer == Answer::Delivered {
            Arc::make_mut(&mut self.delivered).insert(coin);
            self.sold.push_back(payment.clone());
            if self.sold.len() > SHOWN {
                self.sold.pop_front();
            }
            let write = match context.settings().ledger {
                Ledger::Chain => Write::Sale(payment.clone()),
                Ledger::Log => Write::Delivered(coin),
            };
            unsynced.write(write, context);
            context.fact(Fact::Delivers { text, to: by, at, payment });
        } else {
            context.fact(Fact::Declines { text, to: by });
        }
        unsynced.send(by, Message::Reply { number, answer }, context);
    }
}
