//! Sequential consistency (Lamport 1979): some legal total order of all operations respects each session's order.
//! Unlike linearizability, it ignores real time and is not local, so all keys must be checked together.
//!
//! A read may therefore return a value that another session writes only later in real time. Such a history is
//! sequentially consistent but not linearizable.
//!
//! Linearizability implies sequential consistency and can usually be shown quickly. In general the problem is
//! NP-complete, even if each value is written once (Gibbons and Korach 1997). [`registers`] decides nearly all such
//! histories from their dependencies, and [`search`] handles any model within a budget.

mod product_model;
mod registers;
mod search;

use self::product_model::PerKeyProductModel;
use self::registers::SequentialRegisterCheck;
use self::search::SequentialConsistencySearch;
use super::ConsistencyOptions;
use crate::history::History;
use crate::linearizability_monitor::linearize_without_search;
use crate::models::{Any, MultiRegisterModel};
use crate::names::DataModelName;

/// The status of the check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum OrderSearchStatus {
    /// Still running.
    Running,
    /// A legal order exists, given as operation indexes.
    Holds(Vec<u32>),
    /// No legal order exists.
    Violated,
    /// This method cannot decide the history, for example because a read's writer is ambiguous.
    Unsupported,
    /// The check exceeded its resource limit.
    LimitExceeded,
}

/// The default memory limit of a search, in bytes.
const DEFAULT_SEARCH_MEMORY_BYTES: u64 = 1_000_000_000;

/// A resumable decision procedure.
pub(super) trait Decider: Send {
    /// The current status.
    fn answer(&self) -> &OrderSearchStatus;

    /// Works for about `budget` steps and subtracts the steps used.
    fn work(&mut self, budget: &mut u64);
}

/// Chooses the procedure for a history: dependency analysis if it applies, and otherwise the general search.
pub(super) fn choose_sequential_search(
    model: DataModelName,
    history: &History,
    options: &ConsistencyOptions,
) -> Box<dyn Decider> {
    if model.is_register_like() {
        // Most sequentially consistent histories are also linearizable.
        if let Some(order) = linearize_without_search(history) {
            return Box::new(DeciderWithKnownAnswer(OrderSearchStatus::Holds(order)));
        }
        let cells =
            SequentialRegisterCheck::new(history, options.memory.unwrap_or(DEFAULT_SEARCH_MEMORY_BYTES));
        if *cells.answer() != OrderSearchStatus::Unsupported {
            return Box::new(cells);
        }
    }
    new_general_order_search(model, history, options)
}

/// Creates the general search, which handles any history.
pub(super) fn new_general_order_search(
    model: DataModelName,
    history: &History,
    options: &ConsistencyOptions,
) -> Box<dyn Decider> {
    // Cells have had their initial writes removed by `rename`.
    let initial_writes = if model.is_register_like() { 0 } else { options.made_up };
    let model = match Any::from_name(model, options.accounts.clone()) {
        Some(model) => model,
        // Treat all keys as one object.
        None => Any::Registers(MultiRegisterModel::default()),
    };
    let max_bytes = options.memory.unwrap_or(DEFAULT_SEARCH_MEMORY_BYTES);
    let is_single_object = matches!(model, Any::Registers(_));
    let has_several_keys = history.operations().windows(2).any(|pair| pair[0].key != pair[1].key);
    if has_several_keys && !is_single_object {
        Box::new(SequentialConsistencySearch::new(
            PerKeyProductModel(model),
            history,
            max_bytes,
            initial_writes,
        ))
    } else {
        Box::new(SequentialConsistencySearch::new(model, history, max_bytes, initial_writes))
    }
}

/// A procedure whose answer is already known.
struct DeciderWithKnownAnswer(OrderSearchStatus);

impl Decider for DeciderWithKnownAnswer {
    fn answer(&self) -> &OrderSearchStatus {
        &self.0
    }

    fn work(&mut self, _budget: &mut u64) {}
}
