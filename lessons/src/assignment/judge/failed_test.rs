//! The feedback on a run in which a student's program fails. Shrinking that run is a step after grading, so it cannot affect a mark.

use crate::assignment::marking::grade::Grade;
use run::Run;
use run::search::failure_search::{FoundViolation, ProgramShrinker};
use sim::RunPosition;

/// A run in which the graded program violates a guarantee.
pub struct FailedTest {
    pub(crate) run: Run,
    pub(crate) violation: FoundViolation,
    /// The number of events that the search took to find it, or `None` if it is the submitted run.
    pub(crate) search_events: Option<u64>,
}

impl FailedTest {
    pub(crate) fn reason(&self) -> String {
        let run = match self.search_events {
            Some(_) => format!("another run of the same program (seed {})", self.run.seed),
            None => "the submitted run".to_owned(),
        };
        format!("{run} violates a guarantee: {}", self.violation.sentence)
    }

    pub(crate) fn remark(&self) -> String {
        self.how_to_see("that run")
    }

    fn how_to_see(&self, what: &str) -> String {
        let link = self.run.to_link(RunPosition::end_of(self.violation.at), None);
        let program = if self.run.has_external_program() { " --bin PROGRAM" } else { "" };
        format!("to see {what}, use `potholes run '#{link}'{program}`")
    }

    /// Shrinks the run of an interpreted program, and makes the feedback in `grade` refer to the result.
    pub fn shrink_feedback(&self, grade: &mut Grade) {
        if !ProgramShrinker::applies_to(&self.run, &self.violation) {
            return;
        }
        let failure = (self.run.clone(), self.violation.clone());
        let mut shrinker = ProgramShrinker::new(failure, Vec::new(), self.search_events.unwrap_or(0));
        while !shrinker.advance_and_check_done(u64::MAX) {}
        let (run, violation, _) = shrinker.smallest_failure();
        let shrunk = Self { run, violation, search_events: self.search_events };
        let remark = match self.search_events {
            Some(_) => {
                replace(&mut grade.why, &self.reason(), shrunk.reason());
                shrunk.remark()
            }
            None => shrunk.how_to_see("a shrunk run that violates the same guarantee"),
        };
        replace(&mut grade.remarks, &self.remark(), remark);
    }
}

fn replace(sentences: &mut [String], old: &str, new: String) {
    if let Some(sentence) = sentences.iter_mut().find(|it| it.as_str() == old) {
        *sentence = new;
    }
}
