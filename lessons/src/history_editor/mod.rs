//! A small history of reads and writes that a learner edits, and the consistency models that it satisfies.
//!
//! The window's history editor shows it on a page of its own, and in lesson steps that set a [`Task`].
//!
//! Every edit keeps each written value unique to its key, because only then are the `check` crate's verdicts exact. The checkers
//! also supply the orders and the counterexamples, except each client's order under causal consistency, which `client_order`
//! finds.

mod client_order;
mod edit;
mod history;
mod model;
mod task;
mod text;
mod verdicts;

pub use edit::Edit;
pub use history::{
    Call, END_OF_TIME, History, MAX_CLIENTS, MAX_KEYS, MAX_OPERATIONS, MIN_DURATION, NOTHING, Operation,
    client_name,
};
pub use model::Model;
pub use task::{Freedom, Goal, Setup, Task};
pub use verdicts::{Proof, Verdicts};
