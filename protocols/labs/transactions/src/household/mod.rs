//! The workload of the Percolator and Spanner labs: households of two accounts, which may spend up to their
//! combined balance.
//!
//! An account is an append-only list of entries, like a bank statement. The history therefore shows which
//! writes each read observed, which is all that the isolation checkers need. Once a household has spent its
//! money, clients move on to the next one, so that the lists stay short.

pub(crate) mod account;
pub(crate) mod generator;
pub(crate) mod history;
pub(crate) mod names;
pub(crate) mod request;
mod transaction_name;
pub(crate) mod view;

pub use account::{
    Account, LedgerEntries, LedgerEntry, balance, format_account, format_entries, insufficient_funds_text,
};
pub use generator::{HouseholdWorkload, WorkloadMix};
pub use request::TransactionRequest;
pub(crate) use transaction_name::{transaction_name, transaction_number, with_transaction_names};
