//! Tries many runs: sweeps over seeds, the search for a failure, and checks of every order.

pub mod every_order;
pub mod failure_search;
pub mod order_check;
pub mod randomize;
pub mod sweep;
