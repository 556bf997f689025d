//! Plans the jobs for transaction histories. One examination decides all isolation levels.
//!
//! If values repeat, it cannot tell which write a read observed and leaves many levels undecided. If the history has
//! timing, a search for a serial order then takes over: see [`super::real_time_order`].

use std::sync::Arc;

use crate::isolation::lattice::{Model, OperationGranularity};
use crate::isolation::{
    AnomalyFinding, AnomalyProof, IsolationCheck, IsolationReport, KeyDataType, LevelsRequiringSessionOrder,
    ModelVerdict, RequestedModels, TransactionHistory, UndecidedReason, WitnessOrder as Found,
    explain_finding,
};
use crate::names::Guarantee;
use crate::read::ImportedHistory;

use super::model_map::{CheckedModelResult, ModelStatus};
use super::real_time_order::RealTimeOrderCheckJob;
use super::{
    CheckJob, Counterexample, DEFAULT_MEMORY_LIMIT_BYTES, DEFAULT_STEP_BUDGET, GuaranteeResult,
    GuaranteeWitness, HistoryCheckOptions, counterexample_from_explanation,
};

/// Creates the jobs that check the `requested` guarantees on a history of transactions, in the order in which they must run.
pub(super) fn plan_transaction_jobs(
    history: &Arc<TransactionHistory>,
    requested: &[Guarantee],
    request: &HistoryCheckOptions,
) -> Vec<Box<dyn CheckJob>> {
    let model = |guarantee: &Guarantee| {
        super::consistency_model_for_guarantee(
            *guarantee,
            OperationGranularity::Transactions,
            history.conventions(),
        )
    };
    let requested_models: Vec<(Guarantee, Model)> =
        requested.iter().filter_map(|guarantee| Some((*guarantee, model(guarantee)?))).collect();
    let goal = match requested_models.as_slice() {
        [(_, only)] if *only != Model::RepeatableRead => RequestedModels::One(*only),
        _ => RequestedModels::All,
    };
    let steps = request.steps.unwrap_or(DEFAULT_STEP_BUDGET);
    let isolation_check = IsolationCheck::new(Arc::clone(history), goal, steps)
        .with_memory_limit(request.memory.unwrap_or(DEFAULT_MEMORY_LIMIT_BYTES));
    let mut jobs: Vec<Box<dyn CheckJob>> = vec![Box::new(IsolationJob { requested_models, isolation_check })];
    if history.data_type() == KeyDataType::Registers && history.has_real_time() {
        jobs.extend(RealTimeOrderCheckJob::for_transactions(history, request).map(|search| {
            let job = SerialOrderJob { search, history: Arc::clone(history), needs_name: true, naming: None };
            Box::new(job) as Box<dyn CheckJob>
        }));
    }
    jobs
}

/// The steps allowed for naming a violation that is already proved.
const NAMING_STEP_BUDGET: u64 = 5_000_000;

/// The job that searches for a serial order. If there is none, it looks for a dependency cycle, which names the anomaly.
struct SerialOrderJob {
    search: RealTimeOrderCheckJob,
    history: Arc<TransactionHistory>,
    /// False if an earlier job has already explained the violation.
    needs_name: bool,
    naming: Option<IsolationCheck>,
}

impl SerialOrderJob {
    fn named_counterexample(&self, imported: &ImportedHistory) -> Option<Counterexample> {
        let naming = self.naming.as_ref()?;
        let ModelVerdict::Broken(finding) = naming.report()?.verdict_for(Model::StrictSerializable) else {
            return None;
        };
        matches!(
            finding.proof,
            AnomalyProof::Cycle(_) | AnomalyProof::Cases(_) | AnomalyProof::LostUpdate { .. }
        )
        .then(|| {
            let mut explanation = explain_finding(naming.history(), &finding);
            let premise =
                "Where a value was written more than once, real-time order shows which write was read.";
            explanation.because.insert(0, premise.to_owned());
            counterexample_from_explanation(imported, explanation)
        })
    }
}

impl CheckJob for SerialOrderJob {
    fn skip_already_decided_checks(
        &mut self,
        imported: &ImportedHistory,
        finished: &[GuaranteeResult],
    ) -> bool {
        self.needs_name = !has_violation(finished);
        self.search.skip_already_decided_checks(imported, finished)
    }

    fn advance(&mut self, imported: &ImportedHistory, steps: u64) -> bool {
        if self.naming.is_none() {
            if !self.search.advance(imported, steps) {
                return false;
            }
            if self.needs_name && has_violation(&self.search.guarantee_results(imported)) {
                let resolved = Arc::new(self.history.with_reads_resolved_by_real_time());
                let goal = RequestedModels::One(Model::StrictSerializable);
                self.naming = Some(IsolationCheck::new(resolved, goal, NAMING_STEP_BUDGET));
            }
        }
        self.naming.as_mut().is_none_or(|naming| naming.advance(steps))
    }

    fn guarantee_results(&self, imported: &ImportedHistory) -> Vec<GuaranteeResult> {
        let results = self.search.guarantee_results(imported);
        let Some(named) = self.named_counterexample(imported) else { return results };
        results.iter().map(|result| GuaranteeResult::violated(result.guarantee, named.clone())).collect()
    }
}

fn has_violation(results: &[GuaranteeResult]) -> bool {
    results.iter().any(|result| result.holds == Some(false))
}

/// The job that checks isolation levels.
struct IsolationJob {
    requested_models: Vec<(Guarantee, Model)>,
    isolation_check: IsolationCheck,
}

impl IsolationJob {
    /// Returns the evidence that `model` holds, usually an order of the transactions. If that order was found for a stronger
    /// model that was also requested and holds, the evidence just names that model.
    fn witness_for_model(&self, report: &IsolationReport, model: Model) -> GuaranteeWitness {
        let Some((by, found)) = report.witness_for(model) else { return GuaranteeWitness::default() };
        let mut witness = witness_from_order(found, by);
        if !matches!(report.verdict_for(by), ModelVerdict::Holds(_)) {
            // The stronger model is violated only by an internal anomaly, so its order is still valid.
            witness.sentence =
                "This order explains everything that the transactions read from each other. The only anomaly is \
                 internal to one transaction."
                    .to_owned();
            return witness;
        }
        let other = self.requested_models.iter().find(|(_, other)| *other == by).filter(|_| by != model);
        if let Some((guarantee, _)) = other {
            return GuaranteeWitness::implied_by(*guarantee);
        }
        if by != model {
            witness.sentence = format!("Implied by {}. {}", by.name_in_prose(), witness.sentence);
        }
        witness
    }
}

/// Builds the evidence that `model` holds from the transaction order that the isolation checker found, adding a sentence that
/// describes the order.
fn witness_from_order(witness_order: &Found, model: Model) -> GuaranteeWitness {
    let (txn_order, sentence) = match witness_order {
        Found::Snapshots(txn_order) => (
            txn_order,
            "An order of snapshots and commits explains every read. Each transaction appears in it twice: when it \
             takes its snapshot and when it commits.",
        ),
        Found::Order(txn_order) if requires_serial_order(model) => {
            (txn_order, "A serial order of the transactions explains every read.")
        }
        Found::Order(txn_order) => (txn_order, "There is a commit order in which every read is allowed."),
    };
    GuaranteeWitness {
        sentence: sentence.to_owned(),
        order: txn_order.iter().map(|op_index| u64::from(*op_index)).collect(),
    }
}

/// Whether `model` is a form of serializability. The witness for such a model is a serial order of the transactions.
fn requires_serial_order(model: Model) -> bool {
    model.is_at_least_as_strong_as(Model::ViewSerializable)
        || model.is_at_least_as_strong_as(Model::OneCopySerializable)
}

impl CheckJob for IsolationJob {
    fn advance(&mut self, _imported: &ImportedHistory, steps: u64) -> bool {
        self.isolation_check.advance(steps)
    }

    fn guarantee_results(&self, imported: &ImportedHistory) -> Vec<GuaranteeResult> {
        let history = self.isolation_check.history();
        let judged = |report: &IsolationReport, guarantee: Guarantee, model: Model| match report
            .verdict_for(model)
        {
            ModelVerdict::Holds(_) => {
                GuaranteeResult::satisfied_with_witness(guarantee, self.witness_for_model(report, model))
            }
            ModelVerdict::Undecided(UndecidedReason::BudgetExhausted)
                if self.isolation_check.ran_out_of_memory() =>
            {
                GuaranteeResult::undecided_because(
                    guarantee,
                    "the search for an order of the transactions ran out of memory; allow more memory or use a \
                 shorter history",
                )
            }
            ModelVerdict::Undecided(reason) => {
                GuaranteeResult::undecided_because(guarantee, reason.to_string())
            }
            ModelVerdict::Broken(finding) => GuaranteeResult::violated(
                guarantee,
                counterexample_from_explanation(imported, explain_finding(history, &finding)),
            ),
        };
        let so_far = self.isolation_check.report_so_far();
        let report = self.isolation_check.report().unwrap_or(&so_far);
        let claim = |(guarantee, model): &(Guarantee, Model)| {
            let own = judged(report, *guarantee, *model);
            // Where session order always applies, repeatable read must also imply the session variant of read
            // committed.
            let sessions =
                history.conventions().sessions == LevelsRequiringSessionOrder::RequiredAtAllIsolationLevels;
            if *model == Model::RepeatableRead && sessions && own.holds == Some(true) {
                let weaker = judged(report, *guarantee, Model::StrongSessionMonotonicAtomicView);
                return if weaker.holds == Some(true) { own } else { weaker };
            }
            own
        };
        self.requested_models.iter().map(claim).collect()
    }

    fn model_results(&self, imported: &ImportedHistory) -> Vec<CheckedModelResult> {
        let Some(report) = self.isolation_check.report() else { return Vec::new() };
        let history = self.isolation_check.history();
        // Models that are violated by the same finding share its evidence.
        let mut proofs: Vec<(AnomalyFinding, Arc<Counterexample>)> = Vec::new();
        let mut known = Vec::new();
        for model in Model::ALL
            .into_iter()
            .filter(|model| model.operation_granularity() == OperationGranularity::Transactions)
        {
            let (standing, reason, evidence) = match report.verdict_for(model) {
                ModelVerdict::Holds(_) => match report.witness_for(model) {
                    Some((by, found)) if by == model => {
                        (ModelStatus::Holds, witness_from_order(found, model).sentence, None)
                    }
                    Some((by, _)) if !matches!(report.verdict_for(by), ModelVerdict::Holds(_)) => {
                        (ModelStatus::Holds, self.witness_for_model(report, model).sentence, None)
                    }
                    // It is implied by another model, which is also reported.
                    _ => continue,
                },
                ModelVerdict::Undecided(reason) => (ModelStatus::Undecided, reason_as_sentence(reason), None),
                ModelVerdict::Broken(finding) => {
                    let proof = match proofs.iter().find(|(other, _)| *other == finding) {
                        Some((_, proof)) => Arc::clone(proof),
                        None => {
                            let proof = Arc::new(counterexample_from_explanation(
                                imported,
                                explain_finding(history, &finding),
                            ));
                            proofs.push((finding, Arc::clone(&proof)));
                            proof
                        }
                    };
                    (ModelStatus::Violated, proof.sentence.clone(), Some(proof))
                }
            };
            known.push(CheckedModelResult { model, standing, reason, evidence });
        }
        known
    }
}

/// Formats a reason as a complete sentence.
fn reason_as_sentence(reason: UndecidedReason) -> String {
    let text = reason.to_string();
    let mut letters = text.chars();
    let first: String = letters.next().map_or_else(String::new, |first| first.to_uppercase().collect());
    format!("{first}{}.", letters.as_str())
}
