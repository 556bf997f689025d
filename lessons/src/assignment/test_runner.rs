//! Temporary.

pub use super::test_result::{FailureReason, TestFailure, TestOutcome, TestResult};
