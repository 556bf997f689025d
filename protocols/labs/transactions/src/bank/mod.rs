//! The bank workload shared by two-phase commit and sagas: accounts, money, clients, a write-ahead log and
//! common views.

pub(crate) mod client;
pub(crate) mod deadline_timer;
pub(crate) mod names;
pub(crate) mod phrases;
pub(crate) mod refusals;
pub(crate) mod response;
pub(crate) mod views_and_metrics;
pub(crate) mod write_ahead_log;

pub use client::{AddressedRequest, Bank, BankCustomer, Client, ClientFact};
pub use deadline_timer::DeadlineTimer;
pub use response::{BankResponse, RejectionReason};
pub use write_ahead_log::{Fold, WriteAheadLog};

use sim::client::excerpt;
use sim::kit::Setting;
use sim::prelude::*;
use std::iter::Sum;
use std::ops::{Add, AddAssign, Neg, Sub};

/// The maximum number of customer accounts, which excludes the shop's account ([`Account::SELLER`]).
const MAX_ACCOUNTS: u8 = 24;

/// Account names, by index. The last one is [`Account::SELLER`].
const ACCOUNTS: [&str; MAX_ACCOUNTS as usize + 1] = [
    "rent", "food", "fuel", "books", "gifts", "trips", "tools", "music", "games", "shoes", "plants", "bikes",
    "soap", "chairs", "lamps", "coats", "films", "boats", "maps", "kites", "clocks", "pens", "paint", "toys",
    "till",
];

/// An account, identified by its index. Accounts are named after budget categories, such as `rent`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, sim::Display, sim::ToValue)]
#[display("{}", self.name())]
pub struct Account(pub u8);

impl Account {
    /// The account of the shop, named `till`, which receives customers' payments.
    pub const SELLER: Account = Account(MAX_ACCOUNTS);

    pub fn name(self) -> &'static str {
        ACCOUNTS.get(usize::from(self.0)).copied().unwrap_or("nowhere")
    }

    pub fn from_name(name: &str) -> Option<Self> {
        let at = ACCOUNTS.iter().position(|known| *known == name)?;
        u8::try_from(at).ok().map(Account)
    }
}

/// An amount of money. Negative only as a difference, or when an injected bug has overdrawn an account.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, sim::Display, sim::ToValue,
)]
#[display("{it}")]
#[value(self.0)]
pub struct Coins(pub i64);

impl Setting for Coins {
    fn read(parameters: &Parameters, id: &str) -> Self {
        Coins(parameters.get_integer(id))
    }
}

impl Add for Coins {
    type Output = Coins;
    fn add(self, other: Coins) -> Coins {
        Coins(self.0.saturating_add(other.0))
    }
}

impl AddAssign for Coins {
    fn add_assign(&mut self, other: Coins) {
        *self = *self + other;
    }
}

impl Sub for Coins {
    type Output = Coins;
    fn sub(self, other: Coins) -> Coins {
        Coins(self.0.saturating_sub(other.0))
    }
}

impl Neg for Coins {
    type Output = Coins;
    fn neg(self) -> Coins {
        Coins(self.0.saturating_neg())
    }
}

impl Sum for Coins {
    fn sum<I: Iterator<Item = Coins>>(amounts: I) -> Coins {
        amounts.fold(Coins(0), Add::add)
    }
}

/// The placement of accounts on shards. It is round-robin, so that consecutive accounts are on different
/// shards.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct AccountPlacement {
    /// The node number of the first shard. The other shards are numbered consecutively.
    pub first: u16,
    /// The number of shards.
    pub shards: u16,
    /// The number of customer accounts across all shards. It excludes [`Account::SELLER`], which receives their payments.
    pub accounts: u8,
    /// The initial balance of each account.
    pub opening: Coins,
}

impl AccountPlacement {
    pub fn shards(&self) -> impl DoubleEndedIterator<Item = ActorId> + use<> {
        (self.first..self.first + self.shards).map(ActorId::node)
    }

    pub fn is_shard(&self, actor: ActorId) -> bool {
        actor.is_node() && (self.first..self.first + self.shards).contains(&actor.number())
    }

    pub fn accounts(&self) -> impl DoubleEndedIterator<Item = Account> + use<> {
        (0..self.accounts).map(Account)
    }

    pub fn accounts_on(&self, shard: ActorId) -> impl DoubleEndedIterator<Item = Account> + use<> {
        let branches = *self;
        branches.accounts().filter(move |account| branches.shard_of(*account) == shard)
    }

    /// Returns the shard that stores `account`. The shop's account, [`Account::SELLER`], is on the last shard.
    pub fn shard_of(&self, account: Account) -> ActorId {
        match account {
            Account::SELLER => ActorId::node(self.first + self.shards.max(1) - 1),
            Account(index) => ActorId::node(self.first + u16::from(index) % self.shards.max(1)),
        }
    }

    pub fn total_money(&self) -> Coins {
        Coins(self.opening.0.saturating_mul(i64::from(self.accounts)))
    }

    pub fn has_account(&self, account: Account) -> bool {
        account.0 < self.accounts
    }
}

pub fn parse_account(text: &str) -> Result<Account, String> {
    let account = Account::from_name(text).filter(|account| *account != Account::SELLER);
    account.ok_or_else(|| unknown_account_error(text, &ACCOUNTS))
}

pub(crate) fn unknown_account_error(name: &str, known_names: &[&str]) -> String {
    let examples = join_with(known_names.iter().take(6), ", ");
    format!("there is no account “{}”. The first few accounts are {examples}", excerpt(name))
}

pub fn parse_coins(text: &str) -> Result<Coins, String> {
    match text.parse::<i64>() {
        Ok(amount) if (1..=1_000_000).contains(&amount) => Ok(Coins(amount)),
        _ => Err(format!("“{}” is not a valid amount. Use a whole number from 1 to 1000000", excerpt(text))),
    }
}

/// Returns a sentence that reports that `account`, stored at participant `node`, has the negative balance `balance`.
pub(crate) fn describe_overdraft(node: ActorId, account: Account, balance: Coins) -> String {
    format!("account “{account}” at participant {node} has a balance of {balance}")
}

/// Returns a sentence that reports that the money in accounts and in transit does not add up to the expected `total`.
pub(crate) fn describe_wrong_total(in_accounts: Coins, in_transit: Coins, total: Coins) -> String {
    let found = in_accounts + in_transit;
    let pending = match in_transit < Coins(0) {
        true => format!("less {} still to be debited", -in_transit),
        false => format!("{in_transit} in transit"),
    };
    format!("the bank's total is {found} instead of {total} ({in_accounts} in accounts, {pending})")
}

/// The names of the invariants that `report` lists as violated, without duplicates and in the order of `all`.
#[cfg(test)]
pub(crate) fn violated_invariant_names(
    report: &sim::protocol::MonitorReport,
    all: &[sim::lab::Invariant],
) -> Vec<&'static str> {
    let broken = |index: &usize| report.all_violations().any(|(broken, _)| broken == *index);
    (0..all.len()).filter(broken).map(|index| all[index].name).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::lab::parameter::ParameterKind;

    const BRANCHES: AccountPlacement =
        AccountPlacement { first: 3, shards: 3, accounts: 7, opening: Coins(100) };

    #[test]
    fn accounts_are_spread_round_robin_over_shards() {
        let mut all: Vec<Account> = BRANCHES.shards().flat_map(|shard| BRANCHES.accounts_on(shard)).collect();
        all.sort_unstable();
        assert_eq!(all, BRANCHES.accounts().collect::<Vec<_>>());
        for pair in all.windows(2) {
            assert_ne!(BRANCHES.shard_of(pair[0]), BRANCHES.shard_of(pair[1]));
        }
        assert!(BRANCHES.is_shard(BRANCHES.shard_of(Account::SELLER)));
        assert_eq!(BRANCHES.total_money(), Coins(700));
    }

    #[test]
    fn there_is_a_name_for_each_account_that_a_lab_may_have() {
        for parameters in
            [crate::two_phase::settings::Settings::PARAMETERS, crate::saga::settings::Settings::PARAMETERS]
        {
            let accounts = parameters.iter().find(|parameter| parameter.id == "accounts").unwrap();
            assert!(
                matches!(accounts.kind, ParameterKind::Count { max, .. } if max == i64::from(MAX_ACCOUNTS))
            );
        }
    }

    #[test]
    fn names_are_unique_and_found() {
        for index in 0..=MAX_ACCOUNTS {
            assert_eq!(Account::from_name(Account(index).name()), Some(Account(index)));
        }
        assert_eq!(parse_account("fuel"), Ok(Account(2)));
        assert!(
            BRANCHES.has_account(Account(6))
                && !BRANCHES.has_account(Account(7))
                && !BRANCHES.has_account(Account::SELLER)
        );
        for wrong in ["nowhere", "till", "", "Rent"] {
            assert!(parse_account(wrong).is_err(), "{wrong}");
        }
        for wrong in ["0", "-1", "x", "", "1000001", "99999999999999999999"] {
            assert!(parse_coins(wrong).is_err(), "{wrong}");
        }
    }
}
