//! Watches the learner's instructions one at a time, to record their lines and their tests. It changes nothing that they do.

use super::Vm;
use crate::bytecode::Op;
use crate::heap::Value;

/// A comparison or a truth test that is about to run.
pub(super) struct PendingTest {
    /// The index of its instruction.
    at: usize,
    left: Value,
    right: Option<(&'static str, Value)>,
    /// Whether the inner loop has run it, which also runs the rest of a fused sequence.
    pub was_fused: bool,
}

impl Vm<'_> {
    /// Records the outcome of the `previous` instruction's test and the line of the next instruction, whose test it returns.
    #[cold]
    pub(super) fn record_step(&mut self, previous: Option<PendingTest>) -> Option<PendingTest> {
        let (code, at) = (self.frame.code, self.frame.next_op);
        let outcome = previous.and_then(|test| Some((self.outcome_of(&test)?, test)));
        let coverage = self.machine.coverage.as_mut().filter(|_| code.is_user)?;
        if let Some((holds, test)) = outcome {
            coverage.record_test(&self.heap, code.lines[test.at], test.left, test.right, holds);
        }
        coverage.lines.insert(code.lines[at]);
        let (left, right) = match code.ops[at] {
            Op::Compare(relation) | Op::CompareAndJumpIf(relation, ..) => {
                (self.peek(1), Some((relation.symbol(), self.peek(0))))
            }
            Op::CompareWithAndJumpIf(relation, .., right) => (self.peek(0), Some((relation.symbol(), right))),
            Op::In { negated } => (self.peek(1), Some((if negated { "not in" } else { "in" }, self.peek(0)))),
            // A Boolean comes from a comparison, which is recorded already, or is as clear as its line.
            Op::Not | Op::JumpIf(..) | Op::JumpOrPop(..) if !matches!(self.peek(0), Value::Bool(_)) => {
                (self.peek(0), None)
            }
            _ => return None,
        };
        Some(PendingTest { at, left, right, was_fused: false })
    }

    /// Returns `None` if `test` has not run after all, or has no Boolean result.
    fn outcome_of(&self, test: &PendingTest) -> Option<bool> {
        let has_jumped = |length| self.frame.next_op != test.at + length;
        match self.frame.code.ops[test.at] {
            _ if self.frame.next_op == test.at => None,
            Op::CompareAndJumpIf(_, truth, _) if test.was_fused => Some(has_jumped(2) == truth),
            Op::CompareWithAndJumpIf(_, truth, ..) => test.was_fused.then(|| has_jumped(3) == truth),
            Op::JumpIf(truth, _) | Op::JumpOrPop(truth, _) => Some(has_jumped(1) == truth),
            op => match self.peek(0) {
                Value::Bool(result) => Some(result != matches!(op, Op::Not)),
                _ => None,
            },
        }
    }
}
