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
use self::registers::RegisterSequentialConsistencyCheck;
use self::search::SequentialConsistencySearch;
use super::ConsistencyOptions;
use crate::history::History;
use crate::linearizability_monitor::linearize_without_search;
use crate::models::{Any, MultiRegisterModel};
use crate::names::DataModelName;

/// The progress or result of a search for a legal order of a history's operations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum OrderSearchStatus {
    /// The search has not reached an answer yet.
    Running,
    /// A legal order exists, given as operation indexes.
    Holds(Vec<u32>),
    /// No legal order exists.
    Violated,
    /// The chosen algorithm cannot decide this history, for example because a read has several possible writers.
    Unsupported,
    /// The check exceeded its resource limit.
    LimitExceeded,
}

/// The default memory limit of a search, in bytes.
const DEFAULT_SEARCH_MEMORY_BYTES: u64 = 1_000_000_000;

/// A resumable search for a legal order of a history's operations. Call `work` until `answer` is no longer `Running`.
pub(super) trait ResumableOrderSearch: Send {
    /// The result of the check, or `Running` if it needs more work.
    fn answer(&self) -> &OrderSearchStatus;

    /// Works for about `budget` steps and subtracts the steps used.
    fn work(&mut self, budget: &mut u64);
}

/// Picks the algorithm that checks `history` for sequential consistency. For registers, it first tries a quick linearizability
/// test and then dependency analysis. It uses depth-first search for other data models, and for register histories that those two
/// cannot handle.
pub(super) fn choose_sequential_consistency_search(
    model: DataModelName,
    history: &History,
    options: &ConsistencyOptions,
) -> Box<dyn ResumableOrderSearch> {
    if model.is_register_like() {
        // Most sequentially consistent histories are also linearizable.
        if let Some(order) = linearize_without_search(history) {
            return Box::new(AlreadyDecidedOrderSearch(OrderSearchStatus::Holds(order)));
        }
        let cells = RegisterSequentialConsistencyCheck::new(
            history,
            options.memory.unwrap_or(DEFAULT_SEARCH_MEMORY_BYTES),
        );
        if *cells.answer() != OrderSearchStatus::Unsupported {
            return Box::new(cells);
        }
    }
    new_depth_first_order_search(model, history, options)
}

/// Creates the depth-first search for a sequentially consistent order. It works for any data model, but can be much slower than
/// the check for registers.
pub(super) fn new_depth_first_order_search(
    model: DataModelName,
    history: &History,
    options: &ConsistencyOptions,
) -> Box<dyn ResumableOrderSearch> {
    // Cells have had their initial writes removed by `rename`.
    let initial_writes = if model.is_register_like() { 0 } else { options.synthetic_operations };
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

/// A [`ResumableOrderSearch`] that does no work, because its answer was known when it was created.
struct AlreadyDecidedOrderSearch(OrderSearchStatus);

impl ResumableOrderSearch for AlreadyDecidedOrderSearch {
    fn answer(&self) -> &OrderSearchStatus {
        &self.0
    }

    fn work(&mut self, _budget: &mut u64) {}
}
