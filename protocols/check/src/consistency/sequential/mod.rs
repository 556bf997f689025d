//! Sequential consistency (Lamport 1979): one order of all operations that keeps the order of each session, and in which
//! every answer is right. Unlike linearizability it says nothing of time, and must be judged over all keys at once.
//!
//! So a read may show what by the clock another session only asks to write later: that is not linearizable, and sequential
//! none the less.
//!
//! What is linearizable is sequential, too, and that is mostly found at once. To decide it is NP-complete even where each
//! value is written once (Gibbons and Korach 1997). [`cells`] decides nearly all such histories by what must come before
//! what; [`search`] decides any model's, within a budget.

mod cells;
mod search;
mod together;

use self::cells::Cells;
use self::search::Search;
use self::together::Together;
use super::Setting;
use crate::history::History;
use crate::judge::order_at_once;
use crate::models::{Any, Registers};
use crate::names::ModelName;

/// How far it is decided.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Answer {
    /// Not yet.
    Open,
    /// There is an order: operations as places in the history.
    Holds(Vec<u32>),
    /// There is none.
    Broken,
    /// It is not plain which of several writes was seen, or something else that this way cannot decide.
    Unfit,
    /// It would take more memory than is given to it.
    TooLarge,
}

/// So many bytes a search may keep where nobody says.
const MEMORY: u64 = 1_000_000_000;

/// A way to decide it, in steps.
pub(super) trait Way: Send {
    /// How far it is.
    fn answer(&self) -> &Answer;

    /// Works for about so many steps, and takes them off.
    fn work(&mut self, budget: &mut u64);
}

/// The way for a history: what must come before what where that is enough, else the search.
pub(super) fn decide(model: ModelName, history: &History, setting: &Setting) -> Box<dyn Way> {
    if model.is_cell() {
        // Most histories that have an order have one that keeps even time.
        if let Some(order) = order_at_once(history) {
            return Box::new(Decided(Answer::Holds(order)));
        }
        let cells = Cells::new(history, setting.memory.unwrap_or(MEMORY));
        if *cells.answer() != Answer::Unfit {
            return Box::new(cells);
        }
    }
    search(model, history, setting)
}

/// The search, whatever the history.
pub(super) fn search(model: ModelName, history: &History, setting: &Setting) -> Box<dyn Way> {
    // Cells have had their initial writes removed by `rename`.
    let initial_writes = if model.is_cell() { 0 } else { setting.made_up };
    let model = match Any::of(model, setting.accounts.clone()) {
        Some(model) => model,
        // All keys together are one object.
        None => Any::Registers(Registers::default()),
    };
    let most = setting.memory.unwrap_or(MEMORY);
    let is_one = matches!(model, Any::Registers(_));
    let several = history.operations().windows(2).any(|pair| pair[0].key != pair[1].key);
    if several && !is_one {
        Box::new(Search::new(Together(model), history, most, initial_writes))
    } else {
        Box::new(Search::new(model, history, most, initial_writes))
    }
}

/// What is plain at once.
struct Decided(Answer);

impl Way for Decided {
    fn answer(&self) -> &Answer {
        &self.0
    }

    fn work(&mut self, _budget: &mut u64) {}
}
