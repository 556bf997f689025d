//! A client's transaction: a withdrawal, deposit, transfer or read. Converts to and from commands and history
//! steps.

use super::account::{Account, LedgerEntries, LedgerEntry, balance};
use crate::bank::{Coins, parse_coins};
use sim::prelude::*;
use std::fmt;

/// The maximum number of accounts in one withdrawal.
const MAX_WITHDRAWAL_ACCOUNTS: usize = 12;

/// A transaction that a client wants to run: the accounts to read (`looks`) and the amounts to add to accounts (`books`).
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct TransactionRequest {
    /// The accounts to read. These are both accounts of each household involved, because overdrafts depend on the pair's combined
    /// balance. A deposit reads only the account that it credits.
    pub looks: Arc<[Account]>,
    /// The write set: the amount to add to each account. It is empty for a read-only transaction.
    pub books: Arc<[(Account, Coins)]>,
}

impl TransactionRequest {
    fn new(accounts_read: &[Account], writes: Vec<(Account, Coins)>) -> Self {
        let pairs: SortedSet<u32> = accounts_read.iter().map(|account| account.household()).collect();
        Self { looks: pairs.into_iter().flat_map(Account::of_household).collect(), books: writes.into() }
    }

    pub fn read_household(account: Account) -> Self {
        Self::new(&[account], Vec::new())
    }

    /// Withdraws `amount` from each of the accounts.
    pub fn withdrawal(accounts: &[Account], amount: Coins) -> Self {
        Self::new(accounts, accounts.iter().map(|account| (*account, -amount)).collect())
    }

    /// A transaction that deposits `amount` into `account`. A deposit cannot cause an overdraft, so it does not read the
    /// household's other account.
    pub fn deposit(account: Account, amount: Coins) -> Self {
        Self { looks: [account].into(), books: [(account, amount)].into() }
    }

    pub fn transfer(from: Account, to: Account, amount: Coins) -> Self {
        Self::new(&[from, to], vec![(from, -amount), (to, amount)])
    }

    /// Whether the transaction writes no account.
    pub fn is_read_only(&self) -> bool {
        self.books.is_empty()
    }

    /// The entry that this transaction, named `transaction_name`, appends to `account`, if any.
    pub fn entry_appended_to(&self, account: Account, transaction_name: &Arc<str>) -> Option<LedgerEntry> {
        let (_, amount) = self.books.iter().find(|(booked, _)| *booked == account)?;
        Some(LedgerEntry { what: Arc::clone(transaction_name), amount: *amount })
    }

    /// Checks whether the transaction would overdraw a household (pair of accounts), given the entries in `values_read`. If so,
    /// returns that household's combined balance before the transaction, or the lowest if there are several.
    pub fn lowest_insufficient_balance(
        &self,
        values_read: &SortedMap<Account, LedgerEntries>,
        initial_balance: Coins,
    ) -> Option<Coins> {
        let holds = |account: &Account| {
            balance(values_read.get(account).map_or(&[], |cell| &cell[..]), initial_balance)
        };
        let pairs = self.looks.chunks(2).map(|both| {
            let booked = self.books.iter().filter(|(account, _)| both.contains(account));
            let change: Coins = booked.map(|(_, amount)| *amount).sum();
            (both.iter().map(holds).sum::<Coins>(), change)
        });
        let short = pairs.filter(|(there, change)| *change < Coins(0) && *there + *change < Coins(0));
        short.map(|(there, _)| there).min()
    }

    /// Parses a user command into a transaction. `verb` is `read`, `add` (deposit) or `pay` (transfer), and anything else is
    /// treated as a withdrawal. `args` holds the accounts and any amount, such as `ann 20`.
    ///
    /// # Errors
    ///
    /// Returns a message that describes the expected arguments.
    pub fn parse(verb: &str, args: &[Arc<str>]) -> Result<Self, String> {
        let written = args.join(" ");
        let args = written.replace('→', " ").replace("->", " ");
        if args != written && verb != "transfer" {
            return Err("an arrow is only valid in a transfer. Use “transfer c1 ann→bob 20”".to_owned());
        }
        let args: Vec<&str> = args.split_whitespace().collect();
        match (verb, &args[..]) {
            ("read", [account]) => Ok(Self::read_household(Account::parse(account)?)),
            ("read", _) => Err("read needs one account, as in “read c1 ann”".to_owned()),
            ("deposit", [account, amount]) => {
                Ok(Self::deposit(Account::parse(account)?, parse_coins(amount)?))
            }
            ("deposit", _) => {
                Err("deposit needs an account and an amount, as in “deposit c1 ann 20”".to_owned())
            }
            ("transfer", [from, to, amount]) => {
                let (from, to) = (Account::parse(from)?, Account::parse(to)?);
                if from == to {
                    return Err(format!("cannot transfer from account “{from}” to itself"));
                }
                Ok(Self::transfer(from, to, parse_coins(amount)?))
            }
            ("transfer", _) => {
                Err("transfer needs two accounts and an amount, as in “transfer c1 ann→bob 20”".to_owned())
            }
            (_, [accounts @ .., amount]) if !accounts.is_empty() => {
                let amount = parse_coins(amount)?;
                let all = accounts.iter().map(|word| Account::parse(word)).collect::<Result<Vec<_>, _>>()?;
                let has_duplicates = all.iter().collect::<SortedSet<_>>().len() < all.len();
                if has_duplicates || all.len() > MAX_WITHDRAWAL_ACCOUNTS {
                    return Err(format!(
                        "list at most {MAX_WITHDRAWAL_ACCOUNTS} accounts, and each account only once"
                    ));
                }
                Ok(Self::withdrawal(&all, amount))
            }
            _ => Err("withdraw needs an account and an amount, as in “withdraw c1 ann 60”".to_owned()),
        }
    }

    /// The transaction's reads and appends, as recorded in the history. The reads include their results if
    /// `values_read` is given.
    pub fn to_history_ops(
        &self,
        name: &Arc<str>,
        values_read: Option<&[(Account, LedgerEntries)]>,
    ) -> Vec<Value> {
        let booked = |account: Account| {
            let booking = self.entry_appended_to(account, name)?;
            Some(Value::List(["append".into(), account.to_value(), booking.to_value()].into()))
        };
        let books = self.books.iter().filter_map(|(account, _)| booked(*account));
        self.to_history_read_ops(values_read.unwrap_or_default()).chain(books).collect()
    }

    /// One history operation, `["r", account, entries]`, for each account in the read set. The entries come from `values_read`,
    /// and are omitted for an account that is not in it.
    pub fn to_history_read_ops(
        &self,
        values_read: &[(Account, LedgerEntries)],
    ) -> impl Iterator<Item = Value> {
        self.looks.iter().map(|account| {
            let found = values_read.iter().find(|(of, _)| of == account).map(|(_, cell)| cell.to_value());
            Value::List(["r".into(), account.to_value()].into_iter().chain(found).collect())
        })
    }

    /// Recovers the user command for a transaction from its operations in the history, as written by
    /// [`TransactionRequest::to_history_ops`]. Returns the verb and its arguments, such as `("deposit", "ann 20")`. The caller must
    /// insert the client's name between them.
    pub fn command_from_history_ops(steps: &[Value]) -> Option<(&'static str, String)> {
        let of = |step: &Value| match step {
            Value::List(parts) => Some(parts.iter().map(ToString::to_string).collect()),
            _ => None,
        };
        let steps: Vec<Vec<String>> = steps.iter().filter_map(of).collect();
        let booked = steps.iter().filter(|step| step[0] == "append").filter_map(|step| {
            let [_, account, booking] = &step[..] else { return None };
            let sign = booking.rfind(['+', '-'])?;
            Some((account.as_str(), booking[sign..].parse::<i64>().ok()?))
        });
        let booked: Vec<(&str, i64)> = booked.collect();
        match &booked[..] {
            [] => Some(("read", steps.first()?.get(1)?.clone())),
            [(account, amount @ 1..)] => Some(("deposit", format!("{account} {amount}"))),
            [(from, amount), (to, 1..)] => Some(("transfer", format!("{from}→{to} {}", -amount))),
            [(_, amount), ..] => {
                Some(("withdraw", format!("{} {}", join_with(booked.iter().map(|it| it.0), " "), -amount)))
            }
        }
    }
}

/// Formats as `ann -60`, `ann +20`, `ann→bob 20` or `read ann and bob`.
impl fmt::Display for TransactionRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.books[..] {
            [] => write!(f, "read {}", join_with(self.looks.iter(), " and ")),
            [(from, _), (to, amount)] if *amount > Coins(0) => write!(f, "{from}→{to} {amount}"),
            [(_, amount), ..] => {
                write!(f, "{} {:+}", join_with(self.books.iter().map(|(account, _)| account), " "), amount.0)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn order(verb: &str, words: &str) -> Result<TransactionRequest, String> {
        TransactionRequest::parse(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn commands_round_trip_through_history_steps() {
        for (verb, words) in [
            ("read", "ann"),
            ("withdraw", "ann 60"),
            ("deposit", "bob 20"),
            ("withdraw", "bob cleo 5"),
            ("transfer", "ann→bob 20"),
            ("transfer", "eva→ann2 1"),
        ] {
            let read = order(verb, words).unwrap();
            let steps = read.to_history_ops(&"milk".into(), None);
            assert_eq!(
                TransactionRequest::command_from_history_ops(&steps),
                Some((verb, words.to_owned())),
                "{steps:?}"
            );
        }
        assert_eq!(order("read", "bob"), order("read", "ann"), "who reads sees both");
    }

    #[test]
    fn invalid_commands_are_rejected() {
        for (verb, words) in [
            ("read", ""),
            ("read", "ann bob"),
            ("read", "nobody"),
            ("deposit", "ann"),
            ("deposit", "ann bob 20"),
            ("withdraw", ""),
            ("withdraw", "60"),
            ("withdraw", "ann"),
            ("withdraw", "ann ann 60"),
            ("withdraw", "ann much"),
            ("withdraw", "ann→bob 20"),
            ("deposit", "ann->20"),
            ("transfer", "ann 20"),
            ("transfer", "ann→ann 20"),
            ("transfer", "ann→bob -20"),
        ] {
            assert!(order(verb, words).is_err(), "{verb} {words}");
        }
    }
}
