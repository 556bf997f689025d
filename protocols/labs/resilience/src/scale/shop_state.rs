//! The shop's business logic and state, shared by the monolith and the microservices.
//!
//! For each step, the state records its progress on each client's latest order. That makes steps idempotent, and keeps a
//! compensated step from being applied if its request arrives after the compensation.

use super::{Order, OrderId, OrderStep};
use OrderStepDecision::{Duplicate, New, Superseded};
use sim::prelude::*;
use sim::trace::digest::mix_into_hash;

/// How far one step, such as reserving or charging, has been applied to a client's latest order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct OrderStepProgress {
    /// The request ID of the order.
    pub number: u64,
    /// The number of items that the step has been applied to.
    pub pieces: u32,
    /// The amount charged so far.
    pub coins: u64,
    /// Whether the step has been compensated.
    pub undone: bool,
}

/// The change to the shop's state from applying or compensating one step of an order. A microservice writes it to disk as one
/// record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct OrderStepChange {
    pub client: ActorId,
    pub step: OrderStep,
    pub order: Order,
    /// The step's progress after the change.
    pub mark: OrderStepProgress,
}

/// The result of evaluating a requested step against the current state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OrderStepDecision {
    /// The step or compensation has not been applied yet. Holds the change that applies it.
    New(OrderStepChange),
    /// The step or compensation has already been applied, so nothing changes.
    Duplicate,
    /// The order has been superseded or rolled back, so the step must be ignored.
    Superseded,
}

/// The shop's business state. For each client, it holds the latest recorded order and the progress of each order step, such as
/// reserving or charging.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ShopState {
    progress_by_client_and_step: SortedMap<(ActorId, OrderStep), OrderStepProgress>,
    /// The latest recorded order of each client.
    latest_order_by_client: SortedMap<ActorId, Order>,
    /// A running checksum of all changes. Replicas that applied the same changes in the same order have the same value.
    checksum: u64,
}

impl ShopState {
    /// Decides what applying `step` to the first `item_count` items of an order would change, without changing the state. `price`
    /// is per item. `misreads_gift_flag` simulates a node that missed a deployment: its outdated code reads the order's gift flag
    /// as "charge again", and charges twice.
    pub fn evaluate_step(
        &self,
        step: OrderStep,
        id: OrderId,
        order: &Order,
        item_count: u32,
        price: u64,
        misreads_gift_flag: bool,
    ) -> OrderStepDecision {
        let done = match self.progress_of(id.client, step).filter(|mark| mark.number >= id.number) {
            Some(mark) if mark.number > id.number || mark.undone => return Superseded,
            Some(mark) if mark.pieces >= item_count => return Duplicate,
            Some(mark) => mark,
            None => OrderStepProgress { number: id.number, pieces: 0, coins: 0, undone: false },
        };
        let due = u64::from(item_count - done.pieces) * price;
        let coins = match step {
            OrderStep::ChargeClient if misreads_gift_flag && order.gift => done.coins + due * 2,
            OrderStep::ChargeClient => done.coins + due,
            _ => 0,
        };
        let mark = OrderStepProgress { pieces: item_count, coins, ..done };
        New(OrderStepChange { client: id.client, step, order: *order, mark })
    }

    /// Decides what compensating (undoing) `step` of an order would change, without changing the state. A step that has not been
    /// applied yet can be compensated too, so that its request is ignored if it arrives later.
    pub fn evaluate_compensation(&self, step: OrderStep, id: OrderId, order: &Order) -> OrderStepDecision {
        match self.progress_of(id.client, step) {
            Some(mark) if mark.number > id.number => Superseded,
            Some(mark) if mark.number == id.number && mark.undone => Duplicate,
            _ => {
                let mark = OrderStepProgress { number: id.number, pieces: 0, coins: 0, undone: true };
                New(OrderStepChange { client: id.client, step, order: *order, mark })
            }
        }
    }

    pub fn apply(&mut self, change: &OrderStepChange) {
        self.progress_by_client_and_step.insert((change.client, change.step), change.mark);
        if change.step == OrderStep::RecordOrder && change.mark.pieces == change.order.pieces {
            self.latest_order_by_client.insert(change.client, change.order);
        }
        mix_into_hash(&mut self.checksum, change);
    }

    /// Applies all steps of an order at once, as the monolith does.
    pub fn apply_all_order_steps(&mut self, id: OrderId, order: &Order, misreads_gift_flag: bool) {
        let (pieces, price) = (order.pieces, order.unit_price());
        for step in [OrderStep::ReserveItems, OrderStep::ChargeClient, OrderStep::RecordOrder] {
            if let New(change) = self.evaluate_step(step, id, order, pieces, price, misreads_gift_flag) {
                self.apply(&change);
            }
        }
    }

    pub fn progress_of(&self, client: ActorId, step: OrderStep) -> Option<OrderStepProgress> {
        self.progress_by_client_and_step.get(&(client, step)).copied()
    }

    /// The client's latest recorded order.
    pub fn latest_order(&self, client: ActorId) -> Option<&Order> {
        self.latest_order_by_client.get(&client)
    }

    /// The request ID of the client's latest recorded order, or 0 if there is none.
    pub fn latest_recorded_request_id(&self, client: ActorId) -> u64 {
        self.progress_of(client, OrderStep::RecordOrder).map_or(0, |mark| mark.number)
    }

    /// The upper 32 bits of the state's checksum.
    pub fn checksum(&self) -> u32 {
        u32::try_from(self.checksum >> 32).unwrap_or_default()
    }

    /// Returns (amount charged, amount owed) if the two differ for this order.
    pub fn charged_vs_owed_if_different(&self, id: OrderId, order: &Order) -> Option<(u64, u64)> {
        let mark = self.progress_of(id.client, OrderStep::ChargeClient)?;
        let owed = order.unit_price() * u64::from(mark.pieces);
        (mark.number == id.number && mark.coins != owed).then_some((mark.coins, owed))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::calls::message::ItemKey;

    const ID: OrderId = OrderId { client: ActorId::client(1), number: 7 };
    const ORDER: Order = Order { good: ItemKey(0), pieces: 3, gift: true, nth: 1 };

    fn done(books: &mut ShopState, found: OrderStepDecision) -> u64 {
        let OrderStepDecision::New(change) = found else { panic!("{found:?}") };
        books.apply(&change);
        change.mark.coins
    }

    #[test]
    fn steps_are_idempotent_and_compensation_is_final() {
        let mut books = ShopState::default();
        let charge = |books: &ShopState, upto| {
            books.evaluate_step(OrderStep::ChargeClient, ID, &ORDER, upto, 2, false)
        };
        let (found, rest) = (charge(&books, 1), 3);
        assert_eq!(done(&mut books, found), 2);
        assert_eq!(charge(&books, 1), OrderStepDecision::Duplicate);
        let found = charge(&books, rest);
        assert_eq!(done(&mut books, found), 6);
        let undo = books.evaluate_compensation(OrderStep::ChargeClient, ID, &ORDER);
        assert_eq!(done(&mut books, undo), 0);
        assert_eq!(
            books.evaluate_compensation(OrderStep::ChargeClient, ID, &ORDER),
            OrderStepDecision::Duplicate
        );
        assert_eq!(charge(&books, rest), OrderStepDecision::Superseded);
    }

    #[test]
    fn the_old_version_charges_a_gift_order_twice() {
        let (mut new, mut old) = (ShopState::default(), ShopState::default());
        new.apply_all_order_steps(ID, &ORDER, false);
        old.apply_all_order_steps(ID, &ORDER, true);
        assert_eq!(new.charged_vs_owed_if_different(ID, &ORDER), None);
        assert_eq!(old.charged_vs_owed_if_different(ID, &ORDER), Some((12, 6)));
        assert_ne!(new.checksum(), old.checksum());
        assert_eq!(new.latest_order(ID.client), old.latest_order(ID.client));
    }
}
