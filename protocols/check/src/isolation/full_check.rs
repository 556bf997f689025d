//! Checks a transaction history against one model or all of them, in bounded steps.
//!
//! The check first indexes reads and writes and finds the non-cycle anomalies, then builds the dependency graph and
//! searches it for cycles. Each model that is still undecided then gets its own [`ModelCheckTask`]: [`super::weak`] for the
//! weak levels, and [`super::search`] for the strong ones. The strongest go first, because a model that holds decides
//! all weaker ones. A task that uses up its share of the budget leaves its model undecided.

use crate::sorting::SharedSort;
use std::fmt;
use std::sync::Arc;

use litemap::LiteMap;
use serde::{Deserialize, Serialize};

use super::cycles::{AnomaliesLeftUndecided, CycleSearch};
use super::dependency_graph::DependencyGraphBuilder;
use super::evidence::{AnomalyFinding, AnomalyFindings, AnomalyProof};
use super::explain::EdgeExplainer;
use super::graph::{EdgeKind, EdgeList, Graph};
use super::history::{KeyDataType, TransactionHistory};
use super::lattice::{Anomaly, CycleShape, ExtraOrderingEdges, Model, ModelSet, ModelStatus, ModelStatuses};
use super::read_write_index::{ReadWriteIndex, ReadWriteIndexBuilder};
use super::search::{self, TargetIsolationLevel, VersionOrderSearch};
use super::weak::{WeakIsolationCheck, WeakIsolationLevel};

/// Which models to decide.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestedModels {
    /// Decide only this model.
    One(Model),
    /// Decide all models.
    All,
}

/// An order of transactions that proves that a history satisfies a model, such as a serial order for serializability.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WitnessOrder {
    /// The transaction numbers in order. For serializability this is a serial order. For weaker models without snapshots it is
    /// the commit order, which also gives the version order of each key.
    Order(Vec<u32>),
    /// The transaction numbers in an order in which each appears twice: first where it takes its snapshot, and again where it
    /// commits.
    Snapshots(Vec<u32>),
}

/// Why a model is undecided.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum UndecidedReason {
    /// The step budget or memory limit was exhausted.
    #[serde(rename = "Budget")]
    BudgetExhausted,
    /// The check is inconclusive because a read returned a value that was written more than once, so its writer is ambiguous.
    Unclear {
        /// The ambiguous version.
        version: u32,
    },
    /// The model depends on real time, but the history has no timing.
    #[serde(rename = "NoTimes")]
    NoTimingInformation,
    /// No anomaly that the model forbids was found, but no stronger model was shown to hold either, and a history of reads and
    /// writes is not enough to prove this one directly.
    #[serde(rename = "NotShown")]
    NotDecidableFromReadsAndWrites,
}

impl fmt::Display for UndecidedReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            UndecidedReason::BudgetExhausted => "the search used up its budget; allow more time or use a shorter history",
            UndecidedReason::Unclear { .. } => {
                "a read returned a value that was written more than once, so its writer is ambiguous; write each \
                 value to a key only once"
            }
            UndecidedReason::NoTimingInformation => {
                "this guarantee depends on real time, but the history does not record when each transaction began \
                 and ended"
            }
            UndecidedReason::NotDecidableFromReadsAndWrites => {
                "no forbidden anomaly was found, but reads and writes alone cannot prove that this guarantee holds"
            }
        })
    }
}

/// Whether a history satisfies a model, and why.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ModelVerdict {
    /// The history satisfies the model. The field is an order of its transactions that proves this.
    Holds(WitnessOrder),
    /// The model is violated by this anomaly.
    Broken(AnomalyFinding),
    /// The model is undecided.
    Undecided(UndecidedReason),
}

/// The results of an [`IsolationCheck`]: the anomalies found, and which models hold, are violated or remain undecided.
#[derive(Clone, Debug)]
pub struct IsolationReport {
    /// The anomalies found, with one example of each kind.
    pub findings: Vec<AnomalyFinding>,
    /// For each finding, the models that it rules out.
    ruled_out_models_by_finding: Vec<ModelSet>,
    /// Which models hold and which are violated.
    pub statuses: ModelStatuses,
    /// The reason for each model that was checked but left undecided.
    undecided_reasons: LiteMap<Model, UndecidedReason>,
    /// For each model that was proved directly rather than through a stronger one, the order of transactions that proves it.
    witness_order_by_model: LiteMap<Model, WitnessOrder>,
    reason_for_unlisted_models: UndecidedReason,
}

impl IsolationReport {
    /// Returns a witness (an order of transactions) that proves that `model` holds, and the model that it was found for. If
    /// `model` has no witness of its own, this takes one from the strongest model that implies `model` and has one. Returns
    /// `None` if there is no such witness.
    pub fn witness_for(&self, model: Model) -> Option<(Model, &WitnessOrder)> {
        if let Some(own) = self.witness_order_by_model.get(&model) {
            return Some((model, own));
        }
        let above =
            self.witness_order_by_model.iter().filter(|(shown, _)| shown.is_at_least_as_strong_as(model));
        above
            .max_by_key(|(shown, _)| shown.all_implied_models().count())
            .map(|(shown, witness)| (*shown, witness))
    }

    /// The verdict for a model, with its justification.
    pub fn verdict_for(&self, model: Model) -> ModelVerdict {
        match self.statuses.get(model) {
            ModelStatus::Violated => {
                let shows = self.findings.iter().zip(&self.ruled_out_models_by_finding);
                // Prefer the shortest proof that gives its reasons, and then the anomaly that rules out the fewest models.
                let best = shows.filter(|(_, ruled_out)| ruled_out.contains(model)).min_by_key(
                    |(finding, ruled_out)| {
                        let lacks_reasons = matches!(finding.proof, AnomalyProof::Exhausted { .. });
                        (
                            lacks_reasons,
                            finding.proof.transactions().len(),
                            ruled_out.count(),
                            finding.anomaly,
                        )
                    },
                );
                match best {
                    Some((finding, _)) => ModelVerdict::Broken(finding.clone()),
                    None => ModelVerdict::Undecided(UndecidedReason::NotDecidableFromReadsAndWrites),
                }
            }
            ModelStatus::Holds => match self.witness_for(model) {
                Some((_, witness)) => ModelVerdict::Holds(witness.clone()),
                None => ModelVerdict::Undecided(UndecidedReason::NotDecidableFromReadsAndWrites),
            },
            ModelStatus::Undecided => {
                let ran_out = self.undecided_reasons.iter().any(|(open, reason)| {
                    *reason == UndecidedReason::BudgetExhausted && open.is_at_least_as_strong_as(model)
                });
                let other =
                    if ran_out { UndecidedReason::BudgetExhausted } else { self.reason_for_unlisted_models };
                ModelVerdict::Undecided(self.undecided_reasons.get(&model).copied().unwrap_or(other))
            }
        }
    }
}

/// A check of one consistency model that the search for dependency cycles left undecided. It runs either a polynomial-time
/// [`WeakIsolationCheck`] or a SAT-based [`VersionOrderSearch`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ModelCheckTask {
    WeakLevelCheck(WeakIsolationLevel, ExtraOrderingEdges),
    VersionOrderSearch(TargetIsolationLevel, ExtraOrderingEdges),
}

impl ModelCheckTask {
    /// Every supported combination of isolation level and extra ordering edges, strongest model first.
    const ALL: [ModelCheckTask; 16] = [
        ModelCheckTask::VersionOrderSearch(TargetIsolationLevel::Serializable, ExtraOrderingEdges::RealTime),
        ModelCheckTask::VersionOrderSearch(
            TargetIsolationLevel::Serializable,
            ExtraOrderingEdges::SessionOrder,
        ),
        ModelCheckTask::VersionOrderSearch(
            TargetIsolationLevel::Serializable,
            ExtraOrderingEdges::DataDependenciesOnly,
        ),
        ModelCheckTask::VersionOrderSearch(
            TargetIsolationLevel::SnapshotIsolation,
            ExtraOrderingEdges::RealTime,
        ),
        ModelCheckTask::VersionOrderSearch(
            TargetIsolationLevel::SnapshotIsolation,
            ExtraOrderingEdges::SessionOrder,
        ),
        ModelCheckTask::VersionOrderSearch(
            TargetIsolationLevel::SnapshotIsolation,
            ExtraOrderingEdges::DataDependenciesOnly,
        ),
        ModelCheckTask::VersionOrderSearch(
            TargetIsolationLevel::ParallelSnapshotIsolation,
            ExtraOrderingEdges::SessionOrder,
        ),
        ModelCheckTask::VersionOrderSearch(
            TargetIsolationLevel::ParallelSnapshotIsolation,
            ExtraOrderingEdges::DataDependenciesOnly,
        ),
        ModelCheckTask::VersionOrderSearch(
            TargetIsolationLevel::PrefixConsistency,
            ExtraOrderingEdges::SessionOrder,
        ),
        ModelCheckTask::VersionOrderSearch(
            TargetIsolationLevel::PrefixConsistency,
            ExtraOrderingEdges::DataDependenciesOnly,
        ),
        ModelCheckTask::WeakLevelCheck(WeakIsolationLevel::Causal, ExtraOrderingEdges::SessionOrder),
        ModelCheckTask::WeakLevelCheck(WeakIsolationLevel::Causal, ExtraOrderingEdges::DataDependenciesOnly),
        ModelCheckTask::WeakLevelCheck(WeakIsolationLevel::ReadAtomic, ExtraOrderingEdges::SessionOrder),
        ModelCheckTask::WeakLevelCheck(
            WeakIsolationLevel::ReadAtomic,
            ExtraOrderingEdges::DataDependenciesOnly,
        ),
        ModelCheckTask::WeakLevelCheck(
            WeakIsolationLevel::MonotonicAtomicView,
            ExtraOrderingEdges::SessionOrder,
        ),
        ModelCheckTask::WeakLevelCheck(
            WeakIsolationLevel::MonotonicAtomicView,
            ExtraOrderingEdges::DataDependenciesOnly,
        ),
    ];

    fn checked_model(self) -> Model {
        match self {
            ModelCheckTask::WeakLevelCheck(level, order) => level.to_consistency_model(order),
            ModelCheckTask::VersionOrderSearch(target, order) => target.to_consistency_model(order),
        }
    }

    fn extra_ordering_edges(self) -> ExtraOrderingEdges {
        match self {
            ModelCheckTask::WeakLevelCheck(_, order) | ModelCheckTask::VersionOrderSearch(_, order) => order,
        }
    }

    /// The extra models that hold if this check succeeds, besides [`Self::checked_model`] and those that it implies. Some of them
    /// can hold even when the checked model is violated, because they allow a read to contradict its own transaction's earlier
    /// steps.
    fn models_proved_besides_target(self) -> &'static [Model] {
        use Model::*;
        match self {
            ModelCheckTask::VersionOrderSearch(
                TargetIsolationLevel::Serializable,
                ExtraOrderingEdges::DataDependenciesOnly,
            ) => &[OneCopySerializable, RepeatableRead, UpdateSerializable],
            ModelCheckTask::VersionOrderSearch(TargetIsolationLevel::Serializable, _) => {
                &[SessionSerializable, RepeatableRead, UpdateSerializable]
            }
            ModelCheckTask::VersionOrderSearch(TargetIsolationLevel::SnapshotIsolation, _) => {
                &[ForwardConsistentView, MonotonicSnapshotRead]
            }
            // Adya's PL-2+ only forbids cycles with at most one anti-dependency.
            ModelCheckTask::VersionOrderSearch(TargetIsolationLevel::ParallelSnapshotIsolation, _) => {
                &[ConsistentView]
            }
            ModelCheckTask::VersionOrderSearch(TargetIsolationLevel::PrefixConsistency, _)
            | ModelCheckTask::WeakLevelCheck(..) => &[],
        }
    }

    /// Whether a successful run of this check would prove that `model` holds.
    fn can_prove_model_holds(self, model: Model) -> bool {
        let shown =
            [self.checked_model()].into_iter().chain(self.models_proved_besides_target().iter().copied());
        shown.into_iter().any(|shown| shown.is_at_least_as_strong_as(model))
    }
}

#[derive(Clone, Debug)]
enum IsolationCheckStage {
    IndexingHistory(Box<ReadWriteIndexBuilder>),
    BuildingGraph(Box<DependencyGraphBuilder>),
    SearchingCycles(Box<CycleSearch>),
    ChoosingNextTask,
    CheckingWeakLevel(Box<WeakIsolationCheck>, ModelCheckTask),
    SearchingVersionOrder(Box<VersionOrderSearch>, ModelCheckTask),
    Done,
}

/// A resumable check of a transaction history's isolation levels.
#[derive(Clone, Debug)]
pub struct IsolationCheck {
    history: Arc<TransactionHistory>,
    requested_models: RequestedModels,
    /// The steps left for the whole check.
    total_steps_left: u64,
    /// How many more steps the running per-model check may take before its model is left undecided.
    current_model_check_steps_left: u64,
    /// The memory limit for the check of any one model, in bytes.
    max_bytes_per_model_check: u64,
    /// Whether a search was abandoned because it exceeded the memory limit.
    has_exceeded_memory: bool,
    stage: IsolationCheckStage,
    read_write_index: Option<ReadWriteIndex>,
    graph: Graph,
    first_real_time_auxiliary_node: u32,
    findings: AnomalyFindings,
    inconclusive_anomalies: AnomaliesLeftUndecided,
    pending_tasks: std::collections::VecDeque<ModelCheckTask>,
    satisfied_models: Vec<Model>,
    undecided_reasons: LiteMap<Model, UndecidedReason>,
    witness_order_by_model: LiteMap<Model, WitnessOrder>,
    report: Option<IsolationReport>,
}

impl IsolationCheck {
    /// Starts checking `history`, with a total budget of about `step_budget` steps. A step is one visit to an edge, a read or a
    /// write.
    pub fn new(
        history: Arc<TransactionHistory>,
        requested_models: RequestedModels,
        step_budget: u64,
    ) -> Self {
        let stage = IsolationCheckStage::IndexingHistory(Box::new(ReadWriteIndexBuilder::new(&history)));
        Self {
            history,
            requested_models,
            total_steps_left: step_budget,
            current_model_check_steps_left: 0,
            max_bytes_per_model_check: u64::MAX,
            has_exceeded_memory: false,
            stage,
            read_write_index: None,
            graph: Graph::default(),
            first_real_time_auxiliary_node: 0,
            findings: AnomalyFindings::default(),
            inconclusive_anomalies: AnomaliesLeftUndecided::new(),
            pending_tasks: Default::default(),
            satisfied_models: Vec::new(),
            undecided_reasons: LiteMap::default(),
            witness_order_by_model: LiteMap::default(),
            report: None,
        }
    }

    /// Limits each search's memory to about `bytes`. A model whose search needs more is left undecided.
    #[must_use]
    pub fn with_memory_limit(self, bytes: u64) -> Self {
        Self { max_bytes_per_model_check: bytes, ..self }
    }

    /// Whether a search was abandoned because of the limit set by [`Self::with_memory_limit`].
    pub fn ran_out_of_memory(&self) -> bool {
        self.has_exceeded_memory
    }

    /// A partial report for a check that is still running. It lists the anomalies found so far, which later work cannot retract,
    /// and shows no model as holding.
    pub(crate) fn report_so_far(&self) -> IsolationReport {
        let findings: Vec<AnomalyFinding> = self.findings.iter().cloned().collect();
        IsolationReport {
            ruled_out_models_by_finding: findings
                .iter()
                .map(|finding| finding.anomaly.ruled_out_models())
                .collect(),
            findings,
            statuses: ModelStatuses::from_results(self.findings.anomalies(), std::iter::empty()),
            undecided_reasons: LiteMap::default(),
            witness_order_by_model: LiteMap::default(),
            reason_for_unlisted_models: UndecidedReason::BudgetExhausted,
        }
    }

    /// Checks `history` against `models` in a single call, within about `step_budget` steps, and returns the report.
    pub fn run_to_completion(
        history: Arc<TransactionHistory>,
        models: RequestedModels,
        step_budget: u64,
    ) -> IsolationReport {
        let mut examination = Self::new(history, models, step_budget);
        loop {
            examination.advance(u64::MAX);
            if let Some(report) = examination.report.take() {
                return report;
            }
        }
    }

    /// The history being checked.
    pub fn history(&self) -> &Arc<TransactionHistory> {
        &self.history
    }

    /// The report, once [`Self::advance`] has returned true.
    pub fn report(&self) -> Option<&IsolationReport> {
        self.report.as_ref()
    }

    /// Runs about `steps` more steps of the check. Returns true when the check has finished.
    pub fn advance(&mut self, mut steps: u64) -> bool {
        self.advance_with_budget(&mut steps)
    }

    /// Like [`Self::advance`], but subtracts the steps used from `steps_left`.
    pub(crate) fn advance_with_budget(&mut self, steps_left: &mut u64) -> bool {
        while *steps_left > 0 && self.report.is_none() {
            let before = *steps_left;
            self.advance_stage(steps_left);
            let used = before - *steps_left;
            self.total_steps_left = self.total_steps_left.saturating_sub(used);
            self.current_model_check_steps_left = self.current_model_check_steps_left.saturating_sub(used);
            if matches!(self.stage, IsolationCheckStage::Done) {
                self.report = Some(self.build_report());
            }
        }
        self.report.is_some()
    }

    fn advance_stage(&mut self, steps_left: &mut u64) {
        let history = Arc::clone(&self.history);
        match &mut self.stage {
            IsolationCheckStage::IndexingHistory(gather) => {
                if gather.advance_indexing(&history, &mut self.findings, steps_left)
                    && let IsolationCheckStage::IndexingHistory(gather) =
                        std::mem::replace(&mut self.stage, IsolationCheckStage::Done)
                {
                    self.read_write_index = Some(gather.into_index());
                    self.stage =
                        IsolationCheckStage::BuildingGraph(Box::new(DependencyGraphBuilder::new(&history)));
                }
            }
            IsolationCheckStage::BuildingGraph(depend) => {
                let Some(read_write_index) = &self.read_write_index else { return };
                if depend.advance(&history, read_write_index, steps_left)
                    && let IsolationCheckStage::BuildingGraph(depend) =
                        std::mem::replace(&mut self.stage, IsolationCheckStage::Done)
                {
                    (self.graph, self.first_real_time_auxiliary_node) =
                        depend.into_graph_and_first_time_node();
                    self.stage = IsolationCheckStage::SearchingCycles(Box::new(CycleSearch::new(
                        &self.graph,
                        self.total_steps_left / 8,
                    )));
                }
            }
            IsolationCheckStage::SearchingCycles(cycles) => {
                let Some(read_write_index) = &self.read_write_index else { return };
                if cycles.advance(&history, read_write_index, &self.graph, &mut self.findings, steps_left)
                    && let IsolationCheckStage::SearchingCycles(cycles) =
                        std::mem::replace(&mut self.stage, IsolationCheckStage::Done)
                {
                    self.inconclusive_anomalies = cycles.into_inconclusive_anomalies();
                    self.resolve_models_from_cycle_search();
                    self.queue_model_checks();
                    self.stage = IsolationCheckStage::ChoosingNextTask;
                }
            }
            IsolationCheckStage::ChoosingNextTask => {
                *steps_left -= 1;
                self.stage = self.start_next_task();
            }
            IsolationCheckStage::CheckingWeakLevel(weak, task) => {
                let Some(read_write_index) = &self.read_write_index else { return };
                let task = *task;
                let mut slice = (*steps_left).min(self.current_model_check_steps_left.max(1));
                let before = slice;
                let done = weak.advance(read_write_index, &mut slice);
                *steps_left -= before - slice;
                if done {
                    match weak.commit_order_or_cycle(EdgeExplainer { history: &history, read_write_index }) {
                        Ok(order) => self.record_task_success(task, WitnessOrder::Order(order)),
                        Err(links) => {
                            self.findings
                                .record(weak.anomaly_reported_if_violated(), || AnomalyProof::Cycle(links));
                            self.stage = IsolationCheckStage::ChoosingNextTask;
                        }
                    }
                } else if self.current_model_check_steps_left <= before - slice {
                    self.record_budget_exhausted(task);
                }
            }
            IsolationCheckStage::SearchingVersionOrder(search, task) => {
                let Some(read_write_index) = &self.read_write_index else { return };
                let task = *task;
                let mut slice = (*steps_left).min(self.current_model_check_steps_left.max(1));
                let before = slice;
                search.advance(&history, read_write_index, &mut slice);
                *steps_left -= before - slice;
                match search.found_order_if_finished() {
                    Some(Some(found)) => {
                        let events =
                            found.iter().copied().filter(|place| read_write_index.is_committed(*place));
                        let witness = match task {
                            ModelCheckTask::VersionOrderSearch(
                                TargetIsolationLevel::SnapshotIsolation
                                | TargetIsolationLevel::PrefixConsistency,
                                _,
                            ) => WitnessOrder::Snapshots(events.collect()),
                            _ => WitnessOrder::Order(events.collect()),
                        };
                        self.record_task_success(task, witness);
                    }
                    Some(None) => {
                        let proof = search
                            .start_refutation()
                            .build_proof(EdgeExplainer { history: &history, read_write_index });
                        self.record_version_order_search_failure(task, proof);
                    }
                    None if search.memory_bytes() > self.max_bytes_per_model_check => {
                        self.has_exceeded_memory = true;
                        self.record_budget_exhausted(task);
                    }
                    None if self.current_model_check_steps_left <= before - slice => {
                        self.record_budget_exhausted(task)
                    }
                    None => {}
                }
            }
            IsolationCheckStage::Done => {}
        }
    }

    /// Decides each variant of read uncommitted and read committed from the cycle search's results, which is all that they need.
    /// A variant stays undecided if it needs timing that the history lacks, if the search ran out of budget, or if a read that
    /// matters has several possible writers. Otherwise it holds unless a recorded anomaly rules it out.
    fn resolve_models_from_cycle_search(&mut self) {
        let Some(facts) = &self.read_write_index else { return };
        let is_list = self.history.data_type() == KeyDataType::Lists;
        let ambiguous =
            facts.read_version_with_multiple_writers.map(|version| UndecidedReason::Unclear { version });
        for order in ExtraOrderingEdges::ALL {
            let timeless = (order == ExtraOrderingEdges::RealTime && !self.history.has_real_time())
                .then_some(UndecidedReason::NoTimingInformation);
            let (uncommitted, committed) = variants_up_to_read_committed(order);
            let asked = [(uncommitted, CycleShape::G0), (committed, CycleShape::G1c)];
            for (model, shape) in asked {
                let open = self
                    .inconclusive_anomalies
                    .contains(&Anomaly::Graph(shape, order))
                    .then_some(UndecidedReason::BudgetExhausted);
                // For registers, reads do not reveal the version order, so ambiguous reads do not affect read
                // uncommitted.
                let ambiguous = ambiguous.filter(|_| is_list || shape == CycleShape::G1c);
                match timeless.or(open).or(ambiguous) {
                    Some(reason) => {
                        self.undecided_reasons.insert(model, reason);
                    }
                    None => self.satisfied_models.push(model),
                }
            }
        }
    }

    /// Fills `pending_tasks` with the per-model checks to run: all of them, strongest first, or, for a single requested model,
    /// those that could prove it, weakest first.
    fn queue_model_checks(&mut self) {
        let model = match self.requested_models {
            RequestedModels::All => {
                self.pending_tasks = ModelCheckTask::ALL.into();
                return;
            }
            RequestedModels::One(model) => model,
        };
        let mut tasks: Vec<ModelCheckTask> =
            ModelCheckTask::ALL.into_iter().filter(|task| task.can_prove_model_holds(model)).collect();
        tasks.order_by(|task| task.checked_model().all_implied_models().count());
        self.pending_tasks = tasks.into();
    }

    fn model_statuses(&self) -> ModelStatuses {
        ModelStatuses::from_results(self.findings.anomalies(), self.satisfied_models.iter().copied())
    }

    /// Starts the next task in `pending_tasks` that could still decide a consistency model, and discards those before it. Returns
    /// the stage that this check should enter to run it, or `Done` if nothing is left to check.
    fn start_next_task(&mut self) -> IsolationCheckStage {
        let Some(read_write_index) = &self.read_write_index else { return IsolationCheckStage::Done };
        loop {
            let statuses = self.model_statuses();
            if let RequestedModels::One(model) = self.requested_models
                && statuses.get(model) != ModelStatus::Undecided
            {
                return IsolationCheckStage::Done;
            }
            let Some(task) = self.pending_tasks.pop_front() else { return IsolationCheckStage::Done };
            let model = task.checked_model();
            let is_open = |model: &Model| statuses.get(*model) == ModelStatus::Undecided;
            let is_settled = !is_open(&model) && !task.models_proved_besides_target().iter().any(is_open);
            if is_settled || self.is_known_to_fail(task) {
                continue;
            }
            if task.extra_ordering_edges() == ExtraOrderingEdges::RealTime && !self.history.has_real_time() {
                self.undecided_reasons.insert(model, UndecidedReason::NoTimingInformation);
                continue;
            }
            self.current_model_check_steps_left = self.total_steps_left / 4;
            // The tasks assume that there is no G0 or G1c cycle.
            let inconclusive = |one: &Anomaly| matches!(one, Anomaly::Graph(CycleShape::G0 | CycleShape::G1c, by) if *by <= task.extra_ordering_edges());
            if self.inconclusive_anomalies.iter().any(inconclusive) {
                self.undecided_reasons.insert(model, UndecidedReason::BudgetExhausted);
                continue;
            }
            // If a list element has several possible writers, its anti-dependencies are unknown.
            if let (ModelCheckTask::VersionOrderSearch(..), KeyDataType::Lists, Some(version)) =
                (task, self.history.data_type(), read_write_index.read_version_with_multiple_writers)
            {
                self.undecided_reasons.insert(model, UndecidedReason::Unclear { version });
                continue;
            }
            match task {
                ModelCheckTask::WeakLevelCheck(level, order) => {
                    let weak = WeakIsolationCheck::new(
                        &self.history,
                        read_write_index,
                        &self.graph,
                        level,
                        order,
                        self.max_bytes_per_model_check,
                    );
                    if weak.estimated_steps(read_write_index) > self.total_steps_left {
                        self.undecided_reasons.insert(model, UndecidedReason::BudgetExhausted);
                        continue;
                    }
                    self.current_model_check_steps_left = self.total_steps_left;
                    return IsolationCheckStage::CheckingWeakLevel(Box::new(weak), task);
                }
                ModelCheckTask::VersionOrderSearch(target, order) => {
                    match VersionOrderSearch::new(
                        &self.history,
                        read_write_index,
                        &self.graph,
                        self.first_real_time_auxiliary_node,
                        target,
                        order,
                    ) {
                        Ok(search) => {
                            return IsolationCheckStage::SearchingVersionOrder(Box::new(search), task);
                        }
                        Err(cycle) => {
                            let explainer = EdgeExplainer { history: &self.history, read_write_index };
                            let links = search::explain_event_cycle(explainer, target, &cycle);
                            self.findings.record(Anomaly::NoOrder(model), || AnomalyProof::Cycle(links));
                        }
                    }
                }
            }
        }
    }

    /// Whether an anomaly that was already found shows that the per-model check `task` would fail, so that it need not run.
    fn is_known_to_fail(&self, task: ModelCheckTask) -> bool {
        let order = task.extra_ordering_edges();
        let shows = |shape| self.findings.implies_anomaly(Anomaly::Graph(shape, order));
        let level = match task {
            ModelCheckTask::WeakLevelCheck(WeakIsolationLevel::MonotonicAtomicView, _) => {
                return shows(CycleShape::G1) || self.findings.implies_anomaly(Anomaly::Vanished(order));
            }
            ModelCheckTask::WeakLevelCheck(WeakIsolationLevel::ReadAtomic, _) => {
                return shows(CycleShape::G1) || self.findings.implies_anomaly(Anomaly::Fractured(order));
            }
            ModelCheckTask::WeakLevelCheck(WeakIsolationLevel::Causal, _) => {
                return shows(CycleShape::G1) || self.findings.implies_anomaly(Anomaly::NotCausal(order));
            }
            ModelCheckTask::VersionOrderSearch(target, _) => target,
        };
        let forbidden = match level {
            TargetIsolationLevel::Serializable => CycleShape::G2,
            TargetIsolationLevel::SnapshotIsolation => CycleShape::GNonadjacent,
            TargetIsolationLevel::ParallelSnapshotIsolation => CycleShape::GSingle,
            TargetIsolationLevel::PrefixConsistency => {
                return shows(CycleShape::G1) || self.findings.implies_anomaly(Anomaly::NotCausal(order));
            }
        };
        shows(CycleShape::G1)
            || shows(forbidden)
            || self.findings.implies_anomaly(Anomaly::NoOrder(task.checked_model()))
    }

    fn record_task_success(&mut self, task: ModelCheckTask, witness: WitnessOrder) {
        self.stage = IsolationCheckStage::ChoosingNextTask;
        let ambiguous =
            self.read_write_index.as_ref().and_then(|facts| facts.read_version_with_multiple_writers);
        if let Some(version) = ambiguous {
            self.undecided_reasons.insert(task.checked_model(), UndecidedReason::Unclear { version });
            return;
        }
        for model in [task.checked_model()].iter().chain(task.models_proved_besides_target()) {
            self.satisfied_models.push(*model);
            self.witness_order_by_model.insert(*model, witness.clone());
        }
    }

    fn record_version_order_search_failure(&mut self, task: ModelCheckTask, proof: AnomalyProof) {
        self.stage = IsolationCheckStage::ChoosingNextTask;
        self.findings.record(Anomaly::NoOrder(task.checked_model()), || proof);
    }

    fn record_budget_exhausted(&mut self, task: ModelCheckTask) {
        self.stage = IsolationCheckStage::ChoosingNextTask;
        self.undecided_reasons.insert(task.checked_model(), UndecidedReason::BudgetExhausted);
    }

    fn build_report(&mut self) -> IsolationReport {
        let statuses = self.model_statuses();
        for order in ExtraOrderingEdges::ALL {
            let (uncommitted, committed) = variants_up_to_read_committed(order);
            for model in [uncommitted, committed] {
                let has_witness =
                    self.witness_order_by_model.keys().any(|shown| shown.is_at_least_as_strong_as(model));
                if statuses.get(model) == ModelStatus::Holds && !has_witness {
                    let order = self.topological_witness(model == committed, order);
                    self.witness_order_by_model.insert(model, WitnessOrder::Order(order));
                }
            }
        }
        let findings: Vec<AnomalyFinding> = self.findings.iter().cloned().collect();
        IsolationReport {
            ruled_out_models_by_finding: findings
                .iter()
                .map(|finding| finding.anomaly.ruled_out_models())
                .collect(),
            findings,
            statuses,
            undecided_reasons: std::mem::take(&mut self.undecided_reasons),
            witness_order_by_model: std::mem::take(&mut self.witness_order_by_model),
            reason_for_unlisted_models: match self
                .read_write_index
                .as_ref()
                .and_then(|facts| facts.read_version_with_multiple_writers)
            {
                Some(version) => UndecidedReason::Unclear { version },
                None => UndecidedReason::NotDecidableFromReadsAndWrites,
            },
        }
    }

    /// Returns a commit order, found by topological sort, that shows that the history satisfies read committed or read
    /// uncommitted. If `for_read_committed` is true, the order is for read committed and covers all transactions known to have
    /// committed. Otherwise it is for read uncommitted and covers only those whose commit was acknowledged.
    fn topological_witness(&self, for_read_committed: bool, extra_edges: ExtraOrderingEdges) -> Vec<u32> {
        let Some(facts) = &self.read_write_index else { return Vec::new() };
        let counts = |node: u32| {
            node >= self.history.len()
                || if for_read_committed {
                    facts.is_committed(node)
                } else {
                    facts.is_commit_acknowledged(node)
                }
        };
        let keeps = |kind: EdgeKind| match kind {
            EdgeKind::WriteWrite => true,
            EdgeKind::WriteRead => for_read_committed,
            EdgeKind::SessionOrder => extra_edges != ExtraOrderingEdges::DataDependenciesOnly,
            EdgeKind::RealTime | EdgeKind::ContinuesFromAuxiliaryNode => {
                extra_edges == ExtraOrderingEdges::RealTime
            }
            EdgeKind::ReadWrite | EdgeKind::InferredCommitOrder => false,
        };
        let mut edges = EdgeList::default();
        for (from, kind, to) in self.graph.all_edges() {
            if keeps(kind) && counts(from) && counts(to) {
                edges.push(from, kind, to);
            }
        }
        let sorted = Graph::new(self.graph.node_count(), edges).topological_order().unwrap_or_default();
        sorted.into_iter().filter(|node| *node < self.history.len() && counts(*node)).collect()
    }
}

/// Returns (read uncommitted, read committed), in the plain, strong session or strong (real-time) variant that `order` selects.
fn variants_up_to_read_committed(order: ExtraOrderingEdges) -> (Model, Model) {
    match order {
        ExtraOrderingEdges::DataDependenciesOnly => (Model::ReadUncommitted, Model::ReadCommitted),
        ExtraOrderingEdges::SessionOrder => {
            (Model::StrongSessionReadUncommitted, Model::StrongSessionReadCommitted)
        }
        ExtraOrderingEdges::RealTime => (Model::StrongReadUncommitted, Model::StrongReadCommitted),
    }
}
