//! Orders, their IDs, and the steps that each order goes through under either architecture.

use crate::calls::message::{ItemKey, parse_item_key};
use sim::prelude::*;

/// The number of different items that the shop sells.
pub const CATALOGUE_ITEM_COUNT: u16 = 8;
/// The item that an external partner supplies. With microservices, reserving it requires a call to that partner.
pub const EXTERNALLY_SUPPLIED_ITEM: ItemKey = ItemKey(CATALOGUE_ITEM_COUNT - 1);

/// An order for a quantity of one item.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display)]
#[display("{} #{nth}", self.label_without_sequence_number())]
pub struct Order {
    /// The item ordered.
    pub good: ItemKey,
    /// The quantity ordered.
    pub pieces: u32,
    /// Whether the order is a gift. An older version of the shop used the same flag to mean “charge again”.
    pub gift: bool,
    /// The order's sequence number at its client, starting at 1, which makes each of the client's orders unique.
    pub nth: u64,
}

impl Order {
    /// The price per item, in coins.
    pub fn unit_price(&self) -> u64 {
        2 + u64::from(self.good.0)
    }

    /// Formats the order without its sequence number, such as `3 milk gift`.
    pub fn label_without_sequence_number(&self) -> String {
        format!("{} {}{}", self.pieces, self.good, if self.gift { " gift" } else { "" })
    }

    /// Parses the arguments of an order, such as `3 milk` or `3 milk gift`.
    ///
    /// # Errors
    /// Returns a message that describes the expected arguments.
    pub fn parse(args: &[Arc<str>]) -> Result<Self, String> {
        let usage = "buy needs a quantity and an item, as in “buy c1 3 milk” or “buy c1 3 milk gift”";
        let (pieces, good, gift) = match args {
            [pieces, good] => (pieces, good, false),
            [pieces, good, gift] if &**gift == "gift" => (pieces, good, true),
            _ => return Err(usage.to_owned()),
        };
        let good = parse_item_key(good)?;
        if good.0 >= CATALOGUE_ITEM_COUNT {
            return Err(format!("the shop does not sell {good}"));
        }
        let Ok(count @ 1..=MAX_QUANTITY) = pieces.parse::<u32>() else {
            let text = sim::client::excerpt(pieces);
            return Err(format!("“{text}” is not a valid quantity. Use a number from 1 to {MAX_QUANTITY}"));
        };
        Ok(Self { good, pieces: count, gift, nth: 0 })
    }
}

/// The maximum quantity in one order.
pub const MAX_QUANTITY: u32 = 100;

/// Identifies an order by its client and request ID. A client has one request at a time, with increasing IDs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct OrderId {
    pub client: ActorId,
    /// The client's request number.
    pub number: u64,
}

/// Whether an order is in progress, being rolled back, complete or rolled back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum OrderStage {
    InProgress,
    RollingBack,
    Completed,
    RolledBack,
}

/// The durable state of a client's latest order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct OrderRecord {
    /// The client's request number.
    pub number: u64,
    pub order: Order,
    pub stage: OrderStage,
}

impl OrderRecord {
    pub fn is_finished(&self) -> bool {
        matches!(self.stage, OrderStage::Completed | OrderStage::RolledBack)
    }
}

/// The steps of an order, in the sequence in which they run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum OrderStep {
    /// Look up the price.
    LookUpPrice,
    /// Reserve the items in the inventory.
    ReserveItems,
    /// Charge the client.
    ChargeClient,
    /// Record the order. This is the commit point.
    RecordOrder,
}

pub const ORDER_STEPS: [OrderStep; 4] =
    [OrderStep::LookUpPrice, OrderStep::ReserveItems, OrderStep::ChargeClient, OrderStep::RecordOrder];

impl OrderStep {
    pub fn next(self) -> Option<OrderStep> {
        ORDER_STEPS.into_iter().find(|step| *step > self)
    }

    /// Returns the verb for this step, such as `charge`. If `is_compensation` is true, returns the verb for undoing the step,
    /// such as `refund`.
    pub fn action_name(self, is_compensation: bool) -> &'static str {
        match (self, is_compensation) {
            (OrderStep::LookUpPrice, _) => "price",
            (OrderStep::ReserveItems, false) => "reserve",
            (OrderStep::ReserveItems, true) => "release",
            (OrderStep::ChargeClient, false) => "charge",
            (OrderStep::ChargeClient, true) => "refund",
            (OrderStep::RecordOrder, _) => "record",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(words: &str) -> Result<Order, String> {
        Order::parse(&words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn orders_round_trip_through_text() {
        for (good, gift) in [(0, false), (3, true), (CATALOGUE_ITEM_COUNT - 1, false)] {
            let order = Order { good: ItemKey(good), pieces: 12, gift, nth: 0 };
            assert_eq!(read(&order.label_without_sequence_number()), Ok(order));
        }
        for wrong in ["", "milk", "0 milk", "101 milk", "x milk", "3 beer", "3 item8", "3 milk soon"] {
            assert!(read(wrong).is_err(), "{wrong}");
        }
    }
}
