//! Fills in the [`StepTable`], by moving a current line the way CPython 3.11's compiler does.

use super::{Compiler, Emitted};
use crate::bytecode::StepTable;
use crate::syntax::ast::{Collection, Expr, ExprId};
use std::ops::Range;

/// The line of an instruction that stands for nothing in the source, such as the jump at the end of a block.
pub(super) const NO_LINE: u32 = 0;

impl Compiler<'_> {
    /// Only the learner's code has a table.
    pub(super) fn step_table(&mut self) -> Option<&mut StepTable> {
        let code = self.code();
        code.is_user.then_some(&mut code.steps)
    }

    /// Notes a line that has no instruction of its own.
    pub(super) fn mark_line(&mut self) {
        let line = self.step_line;
        if let Some(table) = self.step_table() {
            table.marks.push((table.lines.len(), line));
        }
    }

    /// Gives a function that has only a docstring one step, on its first line.
    pub(super) fn mark_if_empty(&mut self) {
        let line = self.at.line;
        if let Some(table) = self.step_table().filter(|it| it.lines.is_empty() && it.marks.is_empty()) {
            table.marks.push((0, line));
        }
    }

    /// Runs `compile` with the line of an expression as the current line.
    pub(super) fn on_line_of(&mut self, id: ExprId, compile: impl FnOnce(&mut Self) -> Emitted) -> Emitted {
        let (line, first) = (self.line_of(id), self.code().ops.len());
        let outer = std::mem::replace(&mut self.step_line, line);
        compile(self)?;
        self.step_line = outer;
        if self.code().is_user {
            self.fold_constants(id, first);
        }
        Ok(())
    }

    /// The line on which an expression starts. An attribute and a method call are on the line of their name instead.
    pub(super) fn line_of(&self, mut id: ExprId) -> u32 {
        match *self.node(id) {
            Expr::Attribute(..) => {}
            Expr::Call(callee, _) if matches!(self.node(callee), Expr::Attribute(..)) => id = callee,
            _ => {
                while let Expr::Attribute(left, _) | Expr::Call(left, _) | Expr::Item(left, _) = self.node(id)
                {
                    id = *left;
                }
            }
        }
        let parentheses = &self.tree.parentheses;
        match parentheses.binary_search_by_key(&id.0, |(id, _)| id.0) {
            Ok(index) => parentheses[index].1,
            Err(_) => self.tree.expressions[id.0].1.line,
        }
    }

    /// CPython loads a display of constants in one instruction, so its later lines have no steps.
    fn fold_constants(&mut self, id: ExprId, first: usize) {
        if let Expr::Collection(kind, items) = self.node(id)
            && (*kind == Collection::Tuple || items.len() > 2)
            && items.iter().all(|&item| self.is_constant(item))
        {
            let line = self.line_of(id);
            self.code().steps.lines[first..].fill(line);
        }
    }

    /// Puts some instructions on the line of the one that follows them.
    pub(super) fn join_next_line(&mut self, instructions: Range<usize>) {
        if let Some(table) = self.step_table() {
            let line = table.lines[instructions.end];
            table.lines[instructions].fill(line);
        }
    }

    /// Notes that the jump just emitted tests the operand of a `not`.
    pub(super) fn negate_last_test(&mut self) {
        if let Some(table) = self.step_table() {
            table.negated.push(table.lines.len() - 1);
        }
    }
}
