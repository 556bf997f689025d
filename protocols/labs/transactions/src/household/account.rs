//! The data model: accounts that are paired into households, each holding a list of entries.

use crate::bank::{Coins, unknown_account_error};
use sim::prelude::*;
use std::fmt;

/// The names of the account holders. Each consecutive pair is a household.
pub(super) const FIRST_NAMES: [&str; 24] = [
    "ann", "bob", "cleo", "dan", "eva", "finn", "gina", "hugo", "ines", "jan", "kim", "leo", "mia", "noah",
    "olga", "paul", "rita", "sam", "tara", "udo", "vera", "will", "yara", "zack",
];

/// The largest number allowed at the end of an account name that a user types. Once every name in `FIRST_NAMES` is taken, further
/// accounts reuse them with a number, such as `ann2`.
const MAX_ACCOUNT_NAME_NUMBER: u32 = 1_000_000;

/// An account. Accounts `2n` and `2n + 1` form household `n`, which may spend up to their combined balance.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, sim::ToValue)]
pub struct Account(pub u32);

impl Account {
    /// The two accounts of household `household`.
    pub fn of_household(household: u32) -> [Account; 2] {
        [Account(household * 2), Account(household * 2 + 1)]
    }

    /// The index of this account's household.
    pub fn household(self) -> u32 {
        self.0 / 2
    }

    fn holder_name_repeat_index(self) -> u32 {
        self.0 / FIRST_NAMES.len() as u32
    }

    /// The account holder's name without the number that distinguishes accounts of the same name: `ann` for both `ann` and
    /// `ann2`.
    pub fn holder_name_without_number(self) -> &'static str {
        FIRST_NAMES[self.0 as usize % FIRST_NAMES.len()]
    }

    /// Parses an account name such as `ann` or `ann2`.
    ///
    /// # Errors
    ///
    /// If there is no such account, returns a message that lists some valid names.
    pub fn parse(text: &str) -> Result<Self, String> {
        let name = text.trim_end_matches(|letter: char| letter.is_ascii_digit());
        let index = FIRST_NAMES.iter().zip(0..).find(|(known, _)| **known == name).map(|(_, index)| index);
        let round: Option<u32> = match &text[name.len()..] {
            "" => Some(1),
            number => number.parse().ok().filter(|round| (2..=MAX_ACCOUNT_NAME_NUMBER).contains(round)),
        };
        let account =
            index.zip(round).map(|(index, round)| Account(index + (round - 1) * FIRST_NAMES.len() as u32));
        account.ok_or_else(|| unknown_account_error(text, &FIRST_NAMES))
    }
}

impl fmt::Display for Account {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.holder_name_without_number())?;
        let repeat = self.holder_name_repeat_index();
        if repeat > 0 { write!(f, "{}", repeat + 1) } else { Ok(()) }
    }
}

/// An entry in an account: the name of the transaction and a signed amount. Entries are unique within an
/// account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Display, sim::ToValue)]
#[display("{what}{:+}", amount.0)]
pub struct LedgerEntry {
    /// The name of the transaction that made this entry, such as “milk”.
    pub what: Arc<str>,
    /// The change to the balance, which is negative for a withdrawal.
    pub amount: Coins,
}

/// The stored value of an account: all of its entries, oldest first.
pub type LedgerEntries = Arc<[LedgerEntry]>;

/// An account's balance: the initial balance `initial_balance` plus all entries.
pub fn balance(entries: &[LedgerEntry], initial_balance: Coins) -> Coins {
    initial_balance + entries.iter().map(|booking| booking.amount).sum()
}

/// Formats an account's ledger entries as `milk-60, tea+20`. Each is a transaction's name followed by the signed amount.
pub fn format_entries(entries: &[LedgerEntry]) -> String {
    join_with(entries, ", ")
}

/// Formats an account with its entries as `ann = [milk-60, tea-20]`.
pub fn format_account(account: Account, entries: &[LedgerEntry]) -> String {
    format!("{account} = [{}]", format_entries(entries))
}

/// Returns the response text for a withdrawal that was declined because the household (pair of accounts) has only `balance`.
pub fn insufficient_funds_text(balance: Coins) -> String {
    format!("declined because the household's balance is only {balance}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn account_names_round_trip() {
        for account in (0..100).map(Account) {
            assert_eq!(Account::parse(&account.to_string()), Ok(account));
            assert!(Account::of_household(account.household()).contains(&account));
        }
        assert_eq!(Account(24).to_string(), "ann2");
        for wrong in ["", "nobody", "ann1", "ann0", "ann1000001", "ann99999999999", "2", "Ann"] {
            assert!(Account::parse(wrong).is_err(), "{wrong}");
        }
    }
}
