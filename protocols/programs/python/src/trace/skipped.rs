//! Explains why a line did not run, by finding where the event came closest to it.

use super::flow::successors;
use super::record::{Ending, RecordId};
use super::{SkipReason, Trace};
use crate::bytecode::{ANNOTATOR_NAME, Access, Code, CodeId, Op, OtherOp};
use crate::heap::Value;
use crate::names::name;
use crate::program::Program;
use std::collections::{BTreeSet, VecDeque};

/// What the event would have had to reach in one function.
enum Goal {
    Line(u32),
    Instructions(Vec<usize>),
}

impl Program {
    /// The functions of the learner's files, without their top levels and the bodies of their classes.
    fn functions(&self) -> impl Iterator<Item = (CodeId, &Code)> {
        let is_class =
            |code: &Code| code.ops.iter().any(|op| matches!(op, Op::Other(OtherOp::ClassVariable(..))));
        let codes = (0..self.0.prelude[0].0).map(|id| (CodeId(id), self.0.code(CodeId(id))));
        let is_top_level = move |id: CodeId| self.0.files.iter().any(|file| file.code == id);
        codes.filter(move |(id, code)| !is_top_level(*id) && code.name != ANNOTATOR_NAME && !is_class(code))
    }

    /// Whether an event that set these flags of [`crate::Machine::swap_reached`] can have had a step on `line`.
    pub fn may_have_run(&self, line: u32, reached: &[bool]) -> bool {
        (0..self.0.prelude[0].0).map(|id| self.0.code(CodeId(id))).filter(|code| has_line(code, line)).any(
            |code| {
                let is_on_line = |at: usize| {
                    code.steps.lines[at] == line || code.steps.marks_at(at..at + 1).any(|it| it == line)
                };
                let flags = reached.iter().skip(code.first_instruction).zip(&code.ops).enumerate();
                flags
                    .filter(|(_, (flag, _))| **flag)
                    .any(|(at, (_, op))| (at..at + op.unfused().1).any(is_on_line))
            },
        )
    }
}

fn has_line(code: &Code, line: u32) -> bool {
    line > 0 && (code.steps.lines.contains(&line) || code.steps.marks.iter().any(|mark| mark.1 == line))
}

impl Trace {
    /// Returns `None` if the line did run.
    pub fn why_skipped(&self, line: u32) -> Option<SkipReason<'_>> {
        if self.steps.iter().any(|step| step.line == line) {
            return None;
        }
        // An enclosing function comes before a comprehension or a lambda on the same line.
        let Some((id, code)) = self.program.functions().find(|(_, code)| has_line(code, line)) else {
            return Some(SkipReason::NoCode);
        };
        if self.is_truncated {
            return Some(SkipReason::Truncated);
        }
        if self.steps.iter().any(|step| self.calls[step.call as usize].code == id) {
            return Some(self.closest_approach(id, &Goal::Line(line)).unwrap_or(SkipReason::NoCode));
        }
        Some(self.why_not_called(id).unwrap_or(SkipReason::NotCalled(&code.name)))
    }

    /// Searches outwards through the functions that mention a function, for one that ran but did not get that far.
    fn why_not_called(&self, function: CodeId) -> Option<SkipReason<'static>> {
        let ran: BTreeSet<_> =
            self.records.iter().map(|it| (self.calls[it.call as usize].code.0, it.at)).collect();
        let functions: Vec<_> = self.program.functions().collect();
        let (mut seen, mut queue) = (BTreeSet::from([function.0]), VecDeque::from([function]));
        while let Some(callee) = queue.pop_front() {
            for &(caller, code) in &functions {
                let is_site =
                    |at: &usize| self.mentions(code, *at, callee) && !ran.contains(&(caller.0, *at));
                let sites: Vec<_> = (0..code.ops.len()).filter(is_site).collect();
                if sites.is_empty() {
                    continue;
                }
                if ran.range((caller.0, 0)..(caller.0 + 1, 0)).next().is_none() {
                    queue.extend(seen.insert(caller.0).then_some(caller));
                } else if let Some(reason) = self.closest_approach(caller, &Goal::Instructions(sites)) {
                    return Some(reason);
                }
            }
        }
        None
    }

    /// Whether an instruction loads something with a function's name, or makes the function if it has none.
    fn mentions(&self, code: &Code, at: usize, function: CodeId) -> bool {
        let callee = self.program.0.code(function);
        let mut names = callee.qualified_name.rsplit('.');
        let (own, outer) = (names.next(), names.next());
        let is_method = outer.is_some_and(|outer| !outer.starts_with('<'));
        let name = match code.ops[at].unfused().0 {
            Op::Other(OtherOp::MakeFunction(id, _)) => return id == function && callee.name.starts_with('<'),
            Op::LoadMethod(name) | Op::LoadAttribute(name) => {
                // Another file's function is an attribute of its module.
                let is_attribute = is_method || outer.is_none() && self.program.0.files.len() > 1;
                return is_attribute && own == Some(self.text(name));
            }
            Op::LoadGlobal(name) | Op::Other(OtherOp::Global(Access::Load, name)) => name,
            Op::LoadLocal(slot) | Op::LoadCell(slot) => code.locals[slot as usize],
            _ => return false,
        };
        let is_constructor = own == Some(self.text(name!("__init__")));
        Some(self.text(name)) == if is_method { outer.filter(|_| is_constructor) } else { own }
    }

    /// Finds the last record from which the fewest decisions lead to the goal. Whatever followed it led away.
    fn closest_approach(&self, function: CodeId, goal: &Goal) -> Option<SkipReason<'static>> {
        let code = self.program.0.code(function);
        let distances = distances(code, goal);
        let records = (0..self.records.len() as RecordId).rev();
        let mut own = records
            .filter(|&id| self.calls[self.get(id).call as usize].code == function && self.op(id).is_some());
        let closest =
            own.clone().filter_map(|id| Some((distances[self.get(id).at]?, id))).min_by_key(|it| it.0);
        let Some((_, id)) = closest else {
            let call = self.get(own.next()?).call;
            let step = self.steps.iter().position(|step| step.call == call && step.is_resumption)?;
            let (step, resumed_at) = (step as u32, self.records.iter().find(|it| it.call == call)?.at);
            // The `try` itself ran in an earlier event.
            let leads_to_goal = |(at, op): (usize, &Op)| {
                matches!(*op, Op::Other(OtherOp::Try { handler, .. })
                    if distances[code.labels[handler.0 as usize]].is_some() && protects(code, at, resumed_at))
            };
            let reason = if code.ops.iter().enumerate().any(leads_to_goal) {
                SkipReason::NoException { step }
            } else {
                SkipReason::ResumedPast { step }
            };
            return self.calls[call as usize].is_resumed.then_some(reason);
        };
        let step = self.get(id).step;
        match (self.get(id).ending, self.op(id)?) {
            (Ending::Raised, _) => Some(SkipReason::Raised { step }),
            (Ending::Suspended, _) => Some(SkipReason::Suspended { step }),
            (_, Op::Other(OtherOp::Try { .. })) => Some(SkipReason::NoException { step }),
            _ => Some(SkipReason::Condition { step, outcome: self.outcome(id)? }),
        }
    }
}

/// Whether the instruction at `target` is in the block that the `Try` at `start` opens.
fn protects(code: &Code, start: usize, target: usize) -> bool {
    // Each instruction comes with the number of blocks that are open before it.
    let (mut pending, mut seen) = (vec![(start + 1, 1_u32)], BTreeSet::new());
    while let Some((at, mut depth)) = pending.pop() {
        if depth == 0 || at == code.ops.len() || !seen.insert(at) {
            continue;
        }
        match code.ops[at] {
            Op::Other(OtherOp::Try { handler, .. }) => {
                depth += 1;
                pending.push((code.labels[handler.0 as usize], depth));
            }
            Op::Other(OtherOp::PopBlock) => depth -= 1,
            _ => {}
        }
        pending.extend(successors(code, at).map(|(next, _)| (next, depth)));
    }
    seen.contains(&target)
}

/// For each instruction, the fewest decisions on a path from it to the goal. Raising an exception counts as one.
fn distances(code: &Code, goal: &Goal) -> Vec<Option<u32>> {
    let count = code.ops.len();
    let (mut sources, mut queue) = (vec![Vec::new(); count + 1], VecDeque::new());
    for at in 0..count {
        let mut edges: Vec<_> = successors(code, at).collect();
        match code.ops[at] {
            Op::Other(OtherOp::Try { handler, .. }) => {
                edges.push((code.labels[handler.0 as usize], Some(handler)))
            }
            Op::JumpIf(false, _) if is_always_true(code, at) => edges.truncate(1),
            _ => {}
        }
        let cost = u32::from(edges.len() > 1);
        edges.iter().for_each(|&(next, _)| sources[next].push((at, cost)));
        match *goal {
            Goal::Instructions(ref sites) if sites.binary_search(&at).is_ok() => queue.push_front((at, 0)),
            Goal::Line(line) if code.steps.lines[at] == line => queue.push_front((at, 0)),
            Goal::Line(line)
                if edges
                    .iter()
                    .any(|&(next, label)| code.steps.marks_on_way_to(next, label).any(|it| it == line)) =>
            {
                if cost == 0 {
                    queue.push_front((at, 0))
                } else {
                    queue.push_back((at, 1))
                }
            }
            _ => {}
        }
    }
    let mut distances = vec![None; count];
    while let Some((at, distance)) = queue.pop_front() {
        if distances[at].is_none() {
            distances[at] = Some(distance);
            for &(source, cost) in &sources[at] {
                if cost == 0 {
                    queue.push_front((source, distance))
                } else {
                    queue.push_back((source, distance + 1))
                }
            }
        }
    }
    distances
}

fn is_always_true(code: &Code, test: usize) -> bool {
    matches!(code.ops[..test], [.., Op::Constant(Value::Bool(true))]) && !code.labels.contains(&test)
}
