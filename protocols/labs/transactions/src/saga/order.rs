//! Types shared by the orchestrator and participants: an order's ID, its purchase, its steps and their
//! idempotency keys.

use self::SagaStep::{BookSeat, ChargeBuyer, PaySeller};
use crate::bank::{Account, AccountPlacement, Coins};
use sim::client::excerpt;
use sim::prelude::*;

/// A show that the shop sells seats for, identified by its index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display)]
#[display("{}", self.name())]
pub struct TheatreShow(pub u8);

pub const MAX_THEATRE_SHOWS: u8 = 6;

pub(super) const THEATRE_SHOW_NAMES: [&str; MAX_THEATRE_SHOWS as usize] =
    ["jazz", "opera", "film", "ballet", "circus", "play"];

impl TheatreShow {
    pub fn name(self) -> &'static str {
        THEATRE_SHOW_NAMES.get(usize::from(self.0)).copied().unwrap_or("nothing")
    }

    pub fn parse(text: &str) -> Result<Self, String> {
        let index =
            THEATRE_SHOW_NAMES.iter().position(|known| *known == text).and_then(|at| u8::try_from(at).ok());
        index.map(TheatreShow).ok_or_else(|| {
            format!("there is no show “{}”. The shows are {}", excerpt(text), THEATRE_SHOW_NAMES.join(", "))
        })
    }

    /// The participant that stores this show's free seats and handles its bookings. Shows are placed like accounts: show `n` is
    /// on the same shard as account `n + 1`.
    pub fn selling_shard(self, placement: &AccountPlacement) -> ActorId {
        placement.shard_of(Account(self.0 + 1))
    }
}

/// A purchase of one seat at a theatre show, with the account to charge and the price.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display)]
#[display("{show} from {account}")]
pub struct Purchase {
    pub show: TheatreShow,
    pub account: Account,
    pub price: Coins,
}

impl Purchase {
    /// The purchase in words: "“jazz” show, paid from account “rent”".
    pub(super) fn describe(self) -> String {
        format!("“{}” show, paid from account “{}”", self.show, self.account)
    }
}

/// An operation that a client asks the ticket shop to perform: a purchase or an audit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum TicketShopRequest {
    /// Buys a seat for `show`, paid from `account`.
    #[says("{show} from {account}")]
    Buy { show: TheatreShow, account: Account },
    /// Reads all accounts, without isolation.
    #[says("audit")]
    Read,
}

/// An order ID. The orchestrator numbers orders consecutively from 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, sim::Display)]
#[display("{it}")]
pub struct OrderId(pub u64);

/// A step of an order, which runs as a local transaction at one participant. An order that fails before its seat booking is
/// confirmed is undone by compensating the charge and the booking. After that point of no return (the pivot), paying the seller
/// is retried until it succeeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum SagaStep {
    /// Debits the price from the buyer's account.
    ChargeBuyer,
    /// Reserves one of the show's free seats.
    BookSeat,
    /// Credits the price to the seller's account.
    PaySeller,
}

pub const SAGA_STEPS: [SagaStep; 3] = [ChargeBuyer, BookSeat, PaySeller];

impl SagaStep {
    /// The participant that runs this step of the purchase `item`: the shard that stores the account or the seats that the step
    /// changes.
    pub fn executing_shard(self, item: &Purchase, placement: &AccountPlacement) -> ActorId {
        match self {
            ChargeBuyer => placement.shard_of(item.account),
            BookSeat => item.show.selling_shard(placement),
            PaySeller => placement.shard_of(Account::SELLER),
        }
    }
}

/// An idempotency key: identifies one step of an order, or its compensation, so that a participant can detect
/// duplicates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display)]
#[display("{} {order}", self.short_action_name())]
pub struct IdempotencyKey {
    pub order: OrderId,
    pub step: SagaStep,
    /// Whether this is the compensation rather than the step itself.
    pub undo: bool,
}

impl IdempotencyKey {
    /// The step or compensation as a noun phrase: "the refund for order 3".
    pub(super) fn describe(self) -> String {
        format!("the {} for order {}", self.descriptive_action_name(), self.order)
    }

    pub(super) fn descriptive_action_name(self) -> &'static str {
        match (self.step, self.undo) {
            (ChargeBuyer, false) => "charge",
            (ChargeBuyer, true) => "refund",
            (BookSeat, false) => "seat booking",
            (BookSeat, true) => "seat release",
            (PaySeller, false) => "payment",
            (PaySeller, true) => "payment reversal",
        }
    }

    /// A one-word name for the step or compensation, such as `refund`.
    pub fn short_action_name(self) -> &'static str {
        match (self.step, self.undo) {
            (ChargeBuyer, false) => "charge",
            (ChargeBuyer, true) => "refund",
            (BookSeat, false) => "book",
            (BookSeat, true) => "unbook",
            (PaySeller, false) => "pay",
            (PaySeller, true) => "unpay",
        }
    }
}
