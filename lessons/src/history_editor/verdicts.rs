//! Passes a history to the checkers, and turns their results into proofs about its operations.

use ::check::consistency::{ConsistencyCheck, ConsistencyOptions, ConsistencyResult};
use ::check::names::DataModelName;
use ::check::{
    Invocation, LinearizabilityMonitor, LinearizabilityVerdict, Outcome, SingleValueModel, Value, Values,
    ViolationProof,
};
use run::sorting::SharedSort;

use super::client_order::client_order;
use super::history::{History, Operation, client_name};
use super::model::Model;

/// Far more than the largest history needs.
const MAX_CHECKER_STEPS: u64 = 10_000_000;

/// Why a model holds or is violated. Operations are given by their indexes.
#[derive(Clone, Debug, PartialEq)]
pub enum Proof {
    /// The operations in order, each with the time at which it takes effect.
    Points(Vec<(usize, f32)>),
    /// One order of all operations.
    Order(Vec<usize>),
    /// For each client that reads, its own order of all writes and its reads.
    ClientOrders(Vec<(usize, Vec<usize>)>),
    /// No read breaks the model's rule.
    NoOffendingRead,
    /// These operations violate the model, whatever the others do.
    Refutation { operations: Vec<usize>, reason: String },
    /// The checker has no verdict, for this reason.
    Undecided(String),
}

impl Proof {
    /// Whether the model holds, or `None` if that is undecided.
    pub fn holds(&self) -> Option<bool> {
        match self {
            Proof::Undecided(_) => None,
            proof => Some(!matches!(proof, Proof::Refutation { .. })),
        }
    }
}

/// The proof for each model.
#[derive(Clone, Debug, PartialEq)]
pub struct Verdicts([Proof; Model::ALL.len()]);

impl Verdicts {
    pub fn of(history: &History) -> Self {
        let mut monitor = record(history);
        monitor.advance_searches(MAX_CHECKER_STEPS);

        let guarantees = Model::ALL.map(Model::guarantee);
        let options = ConsistencyOptions::default();
        let mut weaker =
            ConsistencyCheck::new(monitor.history(), DataModelName::Kv, &guarantees[1..], &options);
        weaker.advance(monitor.history(), MAX_CHECKER_STEPS);

        Verdicts(Model::ALL.map(|model| {
            let proof = match model {
                Model::Linearizable => linearizability_proof(history, &monitor),
                _ => weaker_proof(history, model, weaker.result_for(model.guarantee())),
            };
            proof.unwrap_or_else(|| Proof::Undecided("The checker ran out of time.".to_owned()))
        }))
    }

    pub fn proof(&self, model: Model) -> &Proof {
        &self.0[model as usize]
    }
}

/// Gives the checker the starts and ends in order. An operation's ID is its index.
fn record(history: &History) -> LinearizabilityMonitor {
    let mut events = Vec::new();
    for (index, operation) in history.operations().iter().enumerate() {
        events.extend([(operation.start, true, index), (operation.end, false, index)]);
    }
    // At equal times, ends come before starts.
    events.order_with(Ord::cmp);

    let mut monitor = LinearizabilityMonitor::new(SingleValueModel::KeyValue);
    for (position, (_, is_start, index)) in (0..).zip(events) {
        let operation = &history.operations()[index];
        let id = index as u64;
        let lane = operation.client as u32;
        let key = Some(operation.key.as_str().into());
        let value = operation.value().map_or(Value::Nil, Value::from);

        let recorded = match (is_start, operation.is_write()) {
            (true, true) => monitor.record_invocation(position, Invocation::write(id, lane, key, value)),
            (true, false) => monitor.record_invocation(position, Invocation::read(id, lane, key)),
            (false, true) => monitor.record_completion(position, id, Outcome::Ok, Values::new()),
            (false, false) => {
                monitor.record_completion(position, id, Outcome::Ok, Values::from_iter([value]))
            }
        };
        debug_assert!(recorded.is_ok(), "{recorded:?}");
    }
    monitor
}

fn indexes(ids: Vec<u64>) -> Vec<usize> {
    ids.into_iter().map(|id| id as usize).collect()
}

fn linearizability_proof(history: &History, monitor: &LinearizabilityMonitor) -> Option<Proof> {
    if monitor.verdict() == LinearizabilityVerdict::Holds {
        return linearization_points(history, &indexes(monitor.linearization()?)).map(Proof::Points);
    }

    let mut search = monitor.start_counterexample_search()?;
    search.advance(MAX_CHECKER_STEPS);
    let violation = search.evidence()?;

    // The checker stops at a read from the future, so it would say that nobody writes the value.
    let operations = history.operations();
    for read in violation.operations.iter().map(|operation| operation.id as usize) {
        if let Some(write) =
            history.source(read).filter(|write| operations[read].precedes(&operations[*write]))
        {
            let writer = client_name(operations[write].client);
            let reason =
                format!("{} before {writer} begins to write that value.", operations[read].describe());
            return Some(Proof::Refutation { operations: vec![read, write], reason });
        }
    }
    Some(refutation(history, violation))
}

fn weaker_proof(history: &History, model: Model, result: ConsistencyResult) -> Option<Proof> {
    Some(match (result, model) {
        (ConsistencyResult::Holds(witness), Model::Sequential) => Proof::Order(indexes(witness.order?)),
        (ConsistencyResult::Holds(_), Model::Causal) => {
            let reads = |client: &usize| {
                history
                    .operations()
                    .iter()
                    .any(|operation| operation.client == *client && !operation.is_write())
            };
            let readers = (0..history.clients()).filter(reads);
            let orders = readers.map(|client| Some((client, client_order(history, client)?)));
            Proof::ClientOrders(orders.collect::<Option<_>>()?)
        }
        (ConsistencyResult::Holds(_), _) => Proof::NoOffendingRead,
        (ConsistencyResult::Broken(violation), Model::Sequential) => {
            let operations = counterexample(history, &violation?);
            Proof::Refutation { reason: conflicting_orders(history, &operations), operations }
        }
        (ConsistencyResult::Broken(violation), _) => refutation(history, &violation?),
        (ConsistencyResult::Undecided(reason), _) => Proof::Undecided(sim::kit::capitalized(&reason) + "."),
    })
}

/// The operations that the checker names, with the write that each of its reads returns.
fn counterexample(history: &History, violation: &ViolationProof) -> Vec<usize> {
    let named = || violation.operations.iter().map(|operation| operation.id as usize);
    let mut operations = history.chronological_order();
    operations.retain(|index| named().any(|other| other == *index || history.source(other) == Some(*index)));
    operations
}

fn refutation(history: &History, violation: &ViolationProof) -> Proof {
    let reason = violation.explain_with_client_names(&|lane| client_name(lane as usize)).headline;
    Proof::Refutation { operations: counterexample(history, violation), reason }
}

/// Spells out the clients' own orders that cannot be merged. The checker's headline names only one read, which is rarely to blame alone.
fn conflicting_orders(history: &History, counterexample: &[usize]) -> String {
    let mut reason = String::new();
    for client in 0..history.clients() {
        let operations = counterexample.iter().map(|index| &history.operations()[*index]);
        let own = operations.filter(|operation| operation.client == client);
        let steps = Vec::from_iter(own.map(Operation::describe_call));
        if steps.len() > 1 {
            reason += &format!("{} {}. ", client_name(client), steps.join(", then "));
        }
    }
    reason + "No single order of the operations explains every read."
}

/// Gives each operation of a linearization a time within its interval.
fn linearization_points(history: &History, order: &[usize]) -> Option<Vec<(usize, f32)>> {
    let operations = order.iter().map(|index| &history.operations()[*index]);
    let intervals =
        Vec::from_iter(operations.map(|operation| (operation.start as f32, operation.end as f32)));
    let times = run::pictures::history_figure::linearization_points(&intervals)?;
    Some(order.iter().copied().zip(times).collect())
}
