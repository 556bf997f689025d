//! Copies the machine wherever a run of one line may begin, which is much cheaper than recording the event.
//!
//! A debugger that wants the runs for which a condition holds can skip each event in which it holds on no copy.

use super::{Probe, Replay};
use crate::heap::{Object, Value};
use crate::machine::Machine;
use crate::vm::Vm;
use crate::vm::probing::FrameView;
use std::sync::Arc;

const MAX_CANDIDATES: usize = 100;

/// A moment at which a step may begin.
#[derive(Debug)]
pub struct Candidate {
    pub machine: Machine,
    /// The innermost frame's variables that have a value.
    pub locals: Vec<(Arc<str>, Value)>,
}

#[derive(Debug)]
pub(super) struct LineFilter {
    line: u32,
    /// The depth and the index of the latest instruction, if all of it is on the line and its frame is still running.
    pub previous: Option<(usize, usize)>,
    candidates: Vec<Candidate>,
}

/// The state before each step on `line`, and perhaps at some other moments. Returns `None` if there are too many.
pub fn candidates_for_line(line: u32, replay: Replay) -> Option<Vec<Candidate>> {
    let filter = LineFilter { line, previous: None, candidates: Vec::new() };
    let candidates = replay(Probe::filtering(filter)).into_filter()?.candidates;
    (candidates.len() < MAX_CANDIDATES).then_some(candidates)
}

impl LineFilter {
    pub fn before_instruction(&mut self, vm: &Vm, frame: FrameView) {
        let (table, at) = (&frame.code.steps, frame.next_op);
        let fused = at..at + frame.code.ops[at].unfused().1;
        let lines = &table.lines[fused.clone()];
        let mut marks = table.marks_at(fused).peekable();
        let is_within = marks.peek().is_none() && lines.iter().all(|line| *line == self.line);
        let previous = std::mem::replace(&mut self.previous, is_within.then_some((frame.depth, at)));
        let continues =
            is_within && previous.is_some_and(|(depth, index)| depth == frame.depth && index < at);
        let touches = lines.contains(&self.line) || marks.any(|line| line == self.line);
        if touches && !continues && self.candidates.len() < MAX_CANDIDATES {
            let variables = frame.code.locals.iter().zip(frame.locals).filter_map(|(&name, &held)| {
                let value = if let Object::Cell(value) = *vm.heap.get(held) { value } else { held };
                Some((vm.program.names.text(name).into(), value.if_set()?))
            });
            self.candidates.push(Candidate { machine: vm.snapshot(), locals: variables.collect() });
        }
    }
}
