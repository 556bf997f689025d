//! Answers questions about a run: why an event happened, what caused a loss, and where two runs differ.

pub mod causal_cone;
pub mod compare;
pub mod explanation;
pub mod failure_forecast;
pub(crate) mod loss_cause;
pub mod responses;
