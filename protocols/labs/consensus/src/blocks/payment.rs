//! Coins and payments. Each coin can be spent once.

use sim::prelude::*;

/// A coin, identified by its original owner and a serial number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Coin {
    pub owner: ActorId,
    pub number: u64,
}

/// A transfer of a coin to a payee. At most one payment of each coin can be valid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Display)]
#[display("{} pays {to} for {text}", coin.owner)]
pub struct Payment {
    pub coin: Coin,
    pub to: ActorId,
    /// The label shown for this payment: the item being bought, such as `tea`. If an attacker has redirected the coin, the label
    /// also names the new payee, as in `tea→n1`.
    pub text: Arc<str>,
}

impl Payment {
    /// Returns a conflicting payment that sends the same coin to `to`. Its text is the item, an arrow and the new payee: a
    /// payment for `tea` that is redirected to node n1 has the text `tea→n1`.
    pub fn with_payee(&self, to: ActorId) -> Self {
        Self { coin: self.coin, to, text: format!("{}→{to}", self.text).into() }
    }

    /// Encodes the payment as a leaf of the Merkle tree.
    pub fn to_leaf_bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(self.text.len() + 16);
        bytes.extend(self.coin.owner.raw().to_le_bytes());
        bytes.extend(self.coin.number.to_le_bytes());
        bytes.extend(self.to.raw().to_le_bytes());
        bytes.extend(self.text.as_bytes());
        bytes
    }
}
