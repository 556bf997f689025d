//! The steps of one process since it started, as a persistent list that keyframes and branches share.

use super::process::{ProcessInput, ProcessOutput};
use sim::trace::digest::hash_of;
use std::fmt;
use std::sync::{Arc, Weak};

/// One input and the output that it caused.
pub(super) struct HistoryStep {
    pub input: ProcessInput,
    pub output: Arc<ProcessOutput>,
    /// The hash of the seed and of all inputs up to this one.
    pub input_history_hash: u64,
    previous: Option<Arc<HistoryStep>>,
}

/// Frees the list in a loop, because recursion would overflow the stack.
impl Drop for HistoryStep {
    fn drop(&mut self) {
        let mut previous = self.previous.take();
        while let Some(mut step) = previous.and_then(Arc::into_inner) {
            previous = step.previous.take();
        }
    }
}

/// A process's seed and steps. Cloning it takes constant time.
#[derive(Clone)]
pub(super) struct ProcessHistory {
    seed: u64,
    step_count: u64,
    latest: Option<Arc<HistoryStep>>,
}

impl fmt::Debug for ProcessHistory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} steps from seed {}", self.step_count, self.seed)
    }
}

impl ProcessHistory {
    pub fn new(seed: u64) -> Self {
        Self { seed, step_count: 0, latest: None }
    }

    pub fn seed(&self) -> u64 {
        self.seed
    }

    pub fn step_count(&self) -> u64 {
        self.step_count
    }

    pub fn latest(&self) -> Option<&HistoryStep> {
        self.latest.as_deref()
    }

    /// Returns a weak reference to the latest step, or `None` if there are no steps. It expires when the last history that
    /// contains the step is dropped.
    pub fn weak_latest_step(&self) -> Option<Weak<HistoryStep>> {
        self.latest.as_ref().map(Arc::downgrade)
    }

    /// Returns the hash of the seed, all inputs so far and `input`, which identifies the step that `input` would add.
    pub fn input_history_hash_after(&self, input: &ProcessInput) -> u64 {
        hash_of(&(self.latest().map_or(self.seed, |step| step.input_history_hash), input))
    }

    pub fn with_step(&self, input: ProcessInput, output: Arc<ProcessOutput>) -> Self {
        let input_history_hash = self.input_history_hash_after(&input);
        let step = HistoryStep { input, output, input_history_hash, previous: self.latest.clone() };
        Self { seed: self.seed, step_count: self.step_count + 1, latest: Some(Arc::new(step)) }
    }

    pub fn steps_newest_first(&self) -> impl Iterator<Item = &HistoryStep> {
        std::iter::successors(self.latest(), |step| step.previous.as_deref())
    }

    /// The steps, oldest first.
    pub fn steps(&self) -> Vec<&HistoryStep> {
        let mut steps: Vec<&HistoryStep> = self.steps_newest_first().collect();
        steps.reverse();
        steps
    }
}
