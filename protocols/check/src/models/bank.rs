//! [`BankModel`]: accounts with transfers between them.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{CallsMadeLegal, Model, ModelError, expect_arguments};
use crate::history::{Operation, Outcome};
use crate::value::Value;

/// A bank in which `transfer` moves an amount between two accounts and `read` returns all balances. If
/// [`BankModel::initial`] is not given, the initial balances are inferred from the first read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct BankModel {
    /// A map of the balances before the first operation, if they are known.
    pub initial: Option<Value>,
}

/// A call on a [`BankModel`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum BankCall {
    /// Moves money from one account to another.
    Transfer { from: Value, to: Value, amount: i64 },
    /// Reads the balances, sorted by account. `None` if the result is unknown.
    Read(Option<Arc<[(Value, i64)]>>),
}

/// An amount for each account, sorted by account.
type Balances = Arc<[(Value, i128)]>;

/// The state of a [`BankModel`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct BankState {
    /// For each account, the amount transferred in minus the amount transferred out.
    net_transfers: Balances,
    /// The initial balance of each account, where known.
    initial_balances: Balances,
}

impl BankModel {
    /// Parses a value as balances sorted by account. A nil balance counts as zero.
    ///
    /// # Errors
    /// Unless the value is a map of integers, a list of (account, integer) pairs, or a list of integers for the accounts from 0.
    pub(crate) fn parse_balances(
        operation: &Operation,
        value: &Value,
    ) -> Result<Arc<[(Value, i64)]>, ModelError> {
        let pair = |item: &Value| match item {
            Value::List(pair) => <[Value; 2]>::try_from(pair.to_vec()).ok().map(|[name, held]| (name, held)),
            _ => None,
        };
        let pairs = match value {
            Value::Nil => Some(Vec::new()),
            Value::Map(pairs) => Some(pairs.to_vec()),
            Value::List(items) if !items.iter().any(|item| matches!(item, Value::List(_))) => {
                Some((0..).map(Value::Int).zip(items.iter().cloned()).collect())
            }
            Value::List(items) => items.iter().map(pair).collect::<Option<Vec<_>>>().map(|mut pairs| {
                pairs.sort();
                pairs
            }),
            _ => None,
        };
        let once = |pairs: &Vec<(Value, Value)>| pairs.windows(2).all(|two| two[0].0 != two[1].0);
        let Some(pairs) = pairs.filter(once) else {
            return Err(ModelError::wrong_type(operation, value, "a map or a list of balances"));
        };
        let balance = |(account, value): &(Value, Value)| match value {
            Value::Int(balance) => Ok((account.clone(), *balance)),
            Value::Nil => Ok((account.clone(), 0)),
            other => Err(ModelError::wrong_type(operation, other, "an integer balance")),
        };
        pairs.iter().map(balance).collect()
    }
}

fn find_account(balances: &Balances, account: &Value) -> Result<usize, usize> {
    balances.binary_search_by(|(other, _)| other.cmp(account))
}

fn with_balance_change(balances: &Balances, account: &Value, change: i128) -> Balances {
    let mut all = balances.to_vec();
    match find_account(balances, account) {
        Ok(at) => all[at].1 += change,
        Err(at) => all.insert(at, (account.clone(), change)),
    }
    all.into()
}

impl Model for BankModel {
    type State = BankState;
    type Call = BankCall;

    fn initial(&self) -> BankState {
        let number = |value: &Value| if let Value::Int(number) = value { i128::from(*number) } else { 0 };
        let initial_balances = match &self.initial {
            Some(Value::Map(pairs)) => {
                pairs.iter().map(|(account, value)| (account.clone(), number(value))).collect()
            }
            _ => Arc::from([]),
        };
        BankState { net_transfers: Arc::from([]), initial_balances }
    }

    fn call(&self, operation: &Operation) -> Result<Option<BankCall>, ModelError> {
        let call = match &*operation.function {
            "read" => {
                // The output of a failed read is the reason for the failure.
                let seen = operation.output.first().filter(|_| operation.outcome == Outcome::Ok);
                let seen = seen.map(|value| Self::parse_balances(operation, value));
                BankCall::Read(seen.transpose()?)
            }
            "transfer" => {
                let [from, to, amount] = expect_arguments::<3>(operation)?.clone();
                let Value::Int(amount) = amount else {
                    return Err(ModelError::wrong_type(operation, &amount, "an integer amount"));
                };
                BankCall::Transfer { from, to, amount }
            }
            _ => return Err(ModelError::no_such_function(operation, "bank", "transfer, read")),
        };
        Ok((operation.outcome != Outcome::Failed).then_some(call))
    }

    fn step(&self, state: &BankState, call: &BankCall) -> Option<BankState> {
        match call {
            BankCall::Transfer { from, to, amount } => {
                let amount = i128::from(*amount);
                let net_transfers = with_balance_change(
                    &with_balance_change(&state.net_transfers, from, -amount),
                    to,
                    amount,
                );
                Some(BankState { net_transfers, initial_balances: Arc::clone(&state.initial_balances) })
            }
            BankCall::Read(None) => Some(state.clone()),
            BankCall::Read(Some(seen)) => {
                let mut shown = Vec::new();
                for (account, balance) in seen.iter() {
                    let net_transfers =
                        find_account(&state.net_transfers, account).map_or(0, |at| state.net_transfers[at].1);
                    let held = i128::from(*balance) - net_transfers;
                    match find_account(&state.initial_balances, account) {
                        Ok(at) if state.initial_balances[at].1 != held => return None,
                        Ok(_) => {}
                        Err(_) if self.initial.is_some() && held != 0 => return None,
                        Err(_) => shown.push((account.clone(), held)),
                    }
                }
                if shown.is_empty() {
                    return Some(state.clone());
                }
                shown.extend(state.initial_balances.iter().cloned());
                shown.sort_unstable();
                Some(BankState {
                    net_transfers: Arc::clone(&state.net_transfers),
                    initial_balances: shown.into(),
                })
            }
        }
    }

    fn is_pure(&self, call: &BankCall) -> bool {
        // A read that reveals an initial balance constrains later reads, so it changes the state.
        match call {
            BankCall::Transfer { from, to, amount } => *amount == 0 || from == to,
            BankCall::Read(seen) => seen.is_none() || self.initial.is_some(),
        }
    }

    fn commute(&self, one: &BankCall, other: &BankCall) -> bool {
        matches!((one, other), (BankCall::Transfer { .. }, BankCall::Transfer { .. }))
    }

    fn size(&self, state: &BankState) -> u64 {
        (size_of_val(&*state.net_transfers) + size_of_val(&*state.initial_balances)) as u64
    }

    fn offers(&self, call: &BankCall) -> CallsMadeLegal {
        if matches!(call, BankCall::Read(_)) {
            CallsMadeLegal::MakesNoCallLegal
        } else {
            CallsMadeLegal::MayMakeAnyCallLegal
        }
    }
}
