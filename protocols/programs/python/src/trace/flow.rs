//! Control flow: the edges between instructions, and the test on which each record depends.
//!
//! A test governs what runs after it until control reaches its immediate post-dominator, which is the first instruction that
//! every path from the test passes. The test before an early `return` therefore governs the rest of its function.

use super::Trace;
use super::record::{Extra, RecordId};
use crate::bytecode::{Code, Label, Op, OtherOp};
use std::collections::BTreeMap;

/// The instructions that can run after the one at `at`, unless it raises, each with the label through which it is reached. The
/// index after the last instruction stands for leaving the function.
pub(super) fn successors(code: &Code, at: usize) -> impl Iterator<Item = (usize, Option<Label>)> {
    let (next, label) = match code.ops[at] {
        Op::Jump(label) => (None, Some(label)),
        Op::JumpIf(_, label)
        | Op::JumpOrPop(_, label)
        | Op::Next(label)
        | Op::Other(OtherOp::Match(_, label)) => (Some(at + 1), Some(label)),
        Op::Return | Op::Other(OtherOp::Raise { .. } | OtherOp::Reraise) => (Some(code.ops.len()), None),
        _ => (Some(at + 1), None),
    };
    next.map(|next| (next, None)).into_iter().chain(label.map(|it| (code.labels[it.0 as usize], Some(it))))
}

/// The immediate post-dominator of each instruction, by the algorithm of Cooper, Harvey and Kennedy on the reversed graph.
fn post_dominators(code: &Code) -> Vec<Option<usize>> {
    let exit = code.ops.len();
    let mut unvisited = vec![Vec::new(); exit + 1];
    (0..exit).for_each(|at| successors(code, at).for_each(|(next, _)| unvisited[next].push(at)));
    let (mut postorder, mut ranks, mut path) = (Vec::new(), vec![None; exit + 1], vec![exit]);
    while let Some(&at) = path.last() {
        ranks[at] = Some(postorder.len());
        match unvisited[at].pop() {
            Some(previous) => path.extend(ranks[previous].is_none().then_some(previous)),
            None => postorder.extend(path.pop()),
        }
    }
    let mut dominators = vec![None; exit + 1];
    dominators[exit] = Some(exit);
    let mut has_changed = true;
    while std::mem::take(&mut has_changed) {
        for &at in postorder.iter().rev().skip(1) {
            let known = successors(code, at).map(|(next, _)| next).filter(|&next| dominators[next].is_some());
            let common = known.reduce(|mut left, mut right| {
                while left != right {
                    let lower = if ranks[left] < ranks[right] { &mut left } else { &mut right };
                    *lower = dominators[*lower].unwrap_or(exit);
                }
                left
            });
            has_changed |= std::mem::replace(&mut dominators[at], common) != common;
        }
    }
    dominators
}

impl Trace {
    /// Fills in the `control` of every record.
    pub(super) fn link_tests(&mut self) {
        let mut dominators = BTreeMap::new();
        // For each call, the tests that still govern it, each with the instruction at which it stops doing so.
        let mut open = vec![Vec::<(RecordId, Option<usize>)>::new(); self.calls.len()];
        for id in 0..self.records.len() as RecordId {
            let record = self.get(id);
            let (tests, at) = (&mut open[record.call as usize], record.at);
            if let Some(index) = tests.iter().position(|&(_, end)| end == Some(at)) {
                tests.truncate(index);
            }
            if let (Extra::Found, [_]) = (&record.extra, self.operands_of(id)) {
                // An exception has jumped over the ends of the blocks that it left.
                tests.retain(|&(test, end)| end.is_none_or(|end| end > at || end < self.get(test).at));
            }
            let inherited = || self.get(self.steps[record.step as usize].caller?).control;
            let control = tests.last().map(|&(test, _)| test).or_else(inherited);
            if self.outcome(id).is_some() && !self.is_constant_test(id) {
                let code = self.calls[record.call as usize].code.0;
                let end =
                    dominators.entry(code).or_insert_with(|| post_dominators(self.code_of(record.call)))[at];
                // The earlier test stays reachable through this one's `control`.
                tests.pop_if(|(_, other)| *other == end);
                tests.push((id, end));
            }
            self.records[id as usize].control = control;
        }
    }

    /// Whether a test is that of `while True`.
    fn is_constant_test(&self, id: RecordId) -> bool {
        matches!(*self.operands_of(id), [operand] if matches!(self.op(operand), Some(Op::Constant(_))))
    }

    /// The tests that govern a record, innermost first.
    pub(super) fn governors(&self, id: RecordId) -> impl Iterator<Item = RecordId> {
        std::iter::successors(self.get(id).control, |&test| self.get(test).control)
    }
}
