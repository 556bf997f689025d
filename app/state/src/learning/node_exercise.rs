//! The learner's work on a “be the node” exercise.

use lessons::exercise::node::NodeSpec;
use serde::{Deserialize, Serialize};
use sim::lab::cases::{Case, Harm};

/// How many seeds are tried for a case that differs from the current one.
const MAX_SEEDS_FOR_NEW_CASE: usize = 8;

#[derive(Clone, Debug)]
pub struct NodeAttempt {
    pub spec: NodeSpec,
    /// The current case, or why its seed has none.
    pub case: Result<Case, String>,
    pub answer: Answer,
    /// How many cases the learner has answered correctly.
    pub correct_count: u32,
    /// Whether the open run shows the harm of the learner's choice. The lesson's own run is then on top of the back stack.
    pub is_harm_shown: bool,
}

/// How the current case was answered. There is only one try, because a second would be right by elimination.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    Pending,
    Chosen(usize),
    /// The step was skipped.
    Revealed,
}

/// What is saved of an unfinished attempt.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(super) struct NodeScore {
    correct_count: u32,
    /// The seed of the case that was answered last.
    seed: u64,
}

impl NodeAttempt {
    pub(crate) fn new(spec: NodeSpec) -> Self {
        Self { spec, case: spec.case(), answer: Answer::Pending, correct_count: 0, is_harm_shown: false }
    }

    pub fn is_complete(&self) -> bool {
        self.correct_count >= self.spec.required
    }

    /// The score to save, if the current case has been answered.
    pub(super) fn score(&self) -> Option<NodeScore> {
        matches!(self.answer, Answer::Chosen(_))
            .then_some(NodeScore { correct_count: self.correct_count, seed: self.spec.seed })
    }

    /// Continues with the case after the last answered one, unless this attempt has got further.
    pub(super) fn continue_from(&mut self, score: NodeScore) {
        if self.answer != Answer::Pending || self.spec.seed > score.seed {
            return;
        }

        // The exercise may have required more answers when the score was saved.
        self.correct_count = score.correct_count.min(self.spec.required.saturating_sub(1));
        self.spec.seed = score.seed;
        self.case = self.spec.case();
        self.next_case();
    }

    /// The run in which the learner's choice does harm, if that choice was wrong.
    pub fn harm(&self) -> Option<&'static Harm> {
        let Answer::Chosen(choice) = self.answer else { return None };
        self.case.as_ref().ok()?.harm(choice)
    }

    pub(crate) fn choose(&mut self, choice: usize) {
        if let (Ok(case), Answer::Pending) = (&self.case, self.answer) {
            self.correct_count += u32::from(choice == case.answer);
            self.answer = Answer::Chosen(choice);
        }
    }

    pub(crate) fn reveal(&mut self) {
        if self.answer == Answer::Pending {
            self.answer = Answer::Revealed;
        }
    }

    pub(crate) fn next_case(&mut self) {
        let previous = self.case.as_ref().ok().map(|case| case.question.clone());
        self.answer = Answer::Pending;
        for _ in 0..MAX_SEEDS_FOR_NEW_CASE {
            self.spec.seed = self.spec.seed.wrapping_add(1);
            self.case = self.spec.case();
            if self.case.as_ref().is_ok_and(|case| Some(&case.question) != previous.as_ref()) {
                break;
            }
        }
    }
}
