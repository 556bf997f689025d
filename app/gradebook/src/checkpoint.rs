//! What a child process reports while it grades, so that reaching a limit loses only the unfinished work.

use lessons::assignment::judge::test_result::{TestOutcome, TestResult};
use serde::{Deserialize, Serialize};

use crate::marking::Marked;

#[derive(Serialize, Deserialize)]
pub enum Checkpoint {
    /// The result before any named test has run, in which they are all undecided.
    Started(Box<Marked>),
    /// The next named test has finished.
    Tested(Box<TestResult>),
    /// The grade is final, and only its feedback may still improve.
    Graded(Box<Marked>),
}

/// The result of a child that stopped for this `reason` after it had written `checkpoints`. It is undecided unless one is final.
pub fn result_after(checkpoints: impl IntoIterator<Item = Checkpoint>, reason: &str) -> Marked {
    let mut marked = Marked::default();
    let mut finished = Vec::new();
    for checkpoint in checkpoints {
        match checkpoint {
            Checkpoint::Started(started) => marked = *started,
            Checkpoint::Tested(result) => finished.push(*result),
            Checkpoint::Graded(graded) => return *graded,
        }
    }

    let score = &mut marked.score;
    score.run.why.push(reason.to_owned());
    score.run.why.extend(finished.iter().filter_map(TestResult::explain));
    let mut finished = finished.into_iter();
    for test in &mut score.tests {
        match finished.next() {
            Some(result) => *test = result,
            None => {
                test.outcome = TestOutcome::Undecided(format!("this test did not finish, because {reason}"))
            }
        }
        score.run_credit += test.earned() / marked.total;
    }
    marked
}
