//! What clients of such a bank remember, and ask of their own accord.

use super::{Account, Cell, Order, too_little, total};
use crate::bank::Coins;
use serde::Serialize;
use sim::ActorId;
use sim::client::unique;
use sim::rand::RngExt;
use sim::random::Draw;
use sim::story::{Operation, ToValue, Value};
use std::sync::Arc;

/// A household with no more than this is left alone, and so is one with as many bookings.
const SPENT: Coins = Coins(10);
const MANY: usize = 12;
/// A client that hears of neither goes on after so many requests: each version of an account has all its bookings, so they must
/// stay few.
const REQUESTS: u64 = 40;

/// How clients spend, by the settings of a lab.
#[derive(Clone, Copy, Debug)]
pub struct Habits {
    pub clients: u16,
    /// Households that they use at a time.
    pub households: u32,
    /// Of 100 requests.
    pub reads_share: u64,
    pub opening: Coins,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Purse {
    /// How many requests were made.
    asked: u64,
    /// What the money of the last one is for. No two requests have the same.
    pub what: Arc<str>,
    /// The first household that is still used.
    household: u32,
    /// How many requests were made before it came to that one.
    before: u64,
}

impl Purse {
    pub fn choose(&self, habits: Habits, mut draw: Draw) -> Order {
        let pair = self.household + draw.random_range(0..habits.households.max(1));
        let [mut one, mut other] = Account::both(pair);
        if draw.random_range(0..2) == 0 {
            (one, other) = (other, one);
        }
        let amount = Coins(10 * draw.random_range(1..=7));
        match (draw.random_range(0..100) < habits.reads_share, draw.random_range(0..4)) {
            (true, _) => Order::look(one),
            (false, 0) => Order::pay(one, other, amount),
            (false, 1) => Order::add(one, amount),
            (false, _) => Order::take(&[one], amount),
        }
    }

    /// Finds a name for what this client asks next.
    pub fn next(&mut self, client: ActorId, habits: Habits) {
        let place = u64::from(client.number()) - 1;
        self.what = unique(self.asked * u64::from(habits.clients.max(1)) + place);
        self.asked += 1;
        if self.asked - self.before > REQUESTS {
            (self.household, self.before) = (self.household + 1, self.asked);
        }
    }

    /// It was done. Its steps for the history, with what it saw; and what the client was told.
    pub fn done(&mut self, order: &Order, seen: &[(Account, Cell)], habits: Habits) -> (Vec<Value>, String) {
        let (left, bookings) = seen.iter().fold((Coins(0), 0), |(left, bookings), (_, cell)| {
            (left + total(cell, habits.opening), bookings + cell.len())
        });
        self.leave(order, left, bookings, habits);
        let found = seen.iter().map(|(account, cell)| format!("{account} {}", total(cell, habits.opening)));
        let told = if order.only_looks() { found.collect::<Vec<_>>().join(", ") } else { "ok".to_owned() };
        (order.steps(&self.what, Some(seen)), told)
    }

    /// It was not done, for only so much is left. What the history keeps of that: the reason, and the reads on which it rests,
    /// which checkers judge like any others; and what the client was told.
    pub fn refused(
        &mut self,
        order: &Order,
        left: Coins,
        seen: &[(Account, Cell)],
        habits: Habits,
    ) -> (Vec<Value>, String) {
        self.leave(order, left, 0, habits);
        let told = too_little(left);
        ([told.to_value()].into_iter().chain(order.reads(seen)).collect(), told)
    }

    /// Goes on to the next household, where one that is used has spent its money.
    fn leave(&mut self, order: &Order, left: Coins, bookings: usize, habits: Habits) {
        let own = self.household..self.household + habits.households;
        // Who has seen one account only cannot tell what is left.
        if (left <= SPENT && order.looks.len() > 1 || bookings >= MANY)
            && let Some(pair) =
                order.looks.last().map(|account| account.pair()).filter(|pair| own.contains(pair))
        {
            (self.household, self.before) = (pair + 1, self.asked);
        }
    }
}

/// The command by which a hand asks for the same.
pub fn by_hand(operation: &Operation) -> Option<String> {
    let (verb, words) = Order::command(&operation.input)?;
    Some(format!("{verb} {} {words}", operation.client))
}
