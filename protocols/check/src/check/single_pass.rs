//! Guarantees that a single pass over the history decides, without a search.

use std::collections::BTreeMap;

use crate::history::{History, Outcome};
use crate::models::{BankCall, BankModel, to_call_unless_failed};
use crate::names::{DataModelName, Guarantee};
use crate::read::{HistoryContents, ImportedHistory};
use crate::value::Value;

use super::{
    CheckJob, Counterexample, CounterexampleOperation, GuaranteeResult, GuaranteeWitness, counters, queues,
};

/// The guarantees that one pass over a history of this data model can decide, without a search.
pub(super) fn guarantees_decidable_in_one_pass(model: DataModelName) -> &'static [Guarantee] {
    match model {
        DataModelName::Bank => &[Guarantee::NoNegativeBalance],
        DataModelName::Counter => &[Guarantee::Convergent],
        DataModelName::UniqueIds => &[Guarantee::Linearizable, Guarantee::Sequential],
        DataModelName::Queue | DataModelName::UnorderedQueue => &[Guarantee::NoLostWrite],
        _ => &[],
    }
}

/// The job that checks the guarantees that need no search, only one pass over the history: see
/// [`guarantees_decidable_in_one_pass`].
pub(super) struct SinglePassCheckJob {
    /// How long after the last addition a counter's reads may still be stale: see [`super::HistoryCheckOptions::settle`].
    pub(super) allowed_staleness_nanos: u64,
    pub(super) results: Vec<GuaranteeResult>,
}

impl CheckJob for SinglePassCheckJob {
    fn advance(&mut self, imported: &ImportedHistory, _steps: u64) -> bool {
        let HistoryContents::Objects(history) = &imported.subject else { return true };
        self.results = match imported.model {
            DataModelName::Bank => vec![check_no_negative_balance(imported, history)],
            DataModelName::Counter => {
                vec![counters::check_counters_converge(imported, history, self.allowed_staleness_nanos)]
            }
            DataModelName::UniqueIds => {
                let claim = check_unique_ids(imported, history);
                // Any order of the operations will do, so real time adds no constraint.
                vec![GuaranteeResult { guarantee: Guarantee::Sequential, ..claim.clone() }, claim]
            }
            DataModelName::Queue | DataModelName::UnorderedQueue => {
                vec![queues::check_at_least_once(imported, history)]
            }
            _ => Vec::new(),
        };
        true
    }

    fn guarantee_results(&self, _imported: &ImportedHistory) -> Vec<GuaranteeResult> {
        self.results.clone()
    }
}

/// Checks that no read shows an overdrawn account, as Jepsen's bank test does by default.
fn check_no_negative_balance(imported: &ImportedHistory, history: &History) -> GuaranteeResult {
    for (op_index, operation) in (0..).zip(history.operations()) {
        let Some(BankCall::Read(Some(balances))) = to_call_unless_failed(&BankModel::default(), operation)
        else {
            continue;
        };
        let Some((account, balance)) = balances.iter().find(|(_, balance)| *balance < 0) else { continue };
        let read = CounterexampleOperation::from_history_index(imported, op_index);
        let evidence = Counterexample {
            sentence: format!("{} read a balance of {balance} in account {account}.", read.client),
            operations: vec![read],
            because: vec!["A transfer must fail if it would overdraw the account.".to_owned()],
        };
        return GuaranteeResult::violated(Guarantee::NoNegativeBalance, evidence);
    }
    GuaranteeResult::satisfied_with_witness(
        Guarantee::NoNegativeBalance,
        GuaranteeWitness::from_description("No read shows a negative balance."),
    )
}

/// Checks that an ID generator never returned the same ID twice, which is all that it needs to be linearizable.
fn check_unique_ids(imported: &ImportedHistory, history: &History) -> GuaranteeResult {
    let mut first: BTreeMap<&Value, u32> = BTreeMap::new();
    let mut order = Vec::new();
    for (op_index, operation) in (0..).zip(history.operations()).filter(|(_, one)| one.outcome == Outcome::Ok)
    {
        order.push(u64::from(op_index));
        let Some(id) = operation.output.first() else { continue };
        let Some(earlier) = first.insert(id, op_index) else { continue };
        let (one, other) = (
            CounterexampleOperation::from_history_index(imported, earlier),
            CounterexampleOperation::from_history_index(imported, op_index),
        );
        let evidence = Counterexample {
            sentence: format!(
                "{} received the ID {id}, which was also issued to {}.",
                other.client, one.client
            ),
            operations: vec![one, other],
            because: vec!["An ID generator must never return the same ID twice.".to_owned()],
        };
        return GuaranteeResult::violated(Guarantee::Linearizable, evidence);
    }
    GuaranteeResult::satisfied_with_witness(
        Guarantee::Linearizable,
        GuaranteeWitness { sentence: "No ID was returned twice.".to_owned(), order },
    )
}
