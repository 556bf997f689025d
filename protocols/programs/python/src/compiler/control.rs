//! Compiles branches, loops, `try` and `with`, and the jumps that leave them.

use super::scopes::ScopeKind;
use super::stepping::NO_LINE;
use super::{Compiler, Emitted};
use crate::bytecode::{Access, Label, Op, OtherOp, Slot};
use crate::heap::Value;
use crate::syntax::Parsed;
use crate::syntax::ast::{Block, Branch, Collection, Expr, ExprId, ForHeader, Try};

/// A construct that needs cleaning up when control leaves it.
#[derive(Clone, Copy)]
pub enum Enclosure<'a> {
    Loop {
        start: Label,
        end: Label,
        has_iterator: bool,
    },
    Try,
    /// Code that handles an exception, with the variable that holds it.
    Handler(Option<&'a str>),
    Finally(&'a Block),
    With {
        exit: Slot,
        is_async: bool,
        line: u32,
    },
}

impl<'a> Compiler<'a> {
    pub(super) fn if_statement(&mut self, branches: &'a [Branch], otherwise: &'a Block) -> Emitted {
        let end = self.label();
        for Branch { line, test, body } in branches {
            self.step_line = *line;
            let next = self.label();
            self.jump_if(*test, false, next)?;
            let imports = self.imports.len();
            self.block(body)?;
            // A module that is only imported for a type checker need not be compiled.
            if matches!(self.node(*test), Expr::Name(name) if name == "TYPE_CHECKING") {
                self.imports.truncate(imports);
            }
            if branches.len() > 1 || !otherwise.is_empty() {
                self.emit(Op::Jump(end));
            }
            self.place(next);
        }
        self.block(otherwise)?;
        self.place(end);
        Ok(())
    }

    pub(super) fn while_loop(&mut self, test: ExprId, body: &'a Block, otherwise: &'a Block) -> Emitted {
        let (start, exhausted) = (self.label(), self.label());
        self.place(start);
        self.jump_if(test, false, exhausted)?;
        self.loop_body((start, exhausted), false, body, otherwise)
    }

    pub(super) fn for_loop(&mut self, header: ForHeader, body: &'a Block, otherwise: &'a Block) -> Emitted {
        self.iterator(header)?;
        let labels = self.loop_head(header)?;
        self.loop_body(labels, true, body, otherwise)
    }

    pub(super) fn iterator(&mut self, header: ForHeader) -> Emitted {
        match self.node(header.iterable) {
            Expr::Collection(Collection::Set, items) if self.constant_set(items)? => {}
            _ => self.expression(header.iterable)?,
        }
        if header.is_async {
            self.apply_builtin("aiter")
        } else {
            self.emit(OtherOp::Iterate)
        }
        Ok(())
    }

    /// Assigns the next item of the iterator on the stack. Returns the loop's start, and the label to place after the loop.
    pub(super) fn loop_head(&mut self, header: ForHeader) -> Parsed<(Label, Label)> {
        let (start, exhausted) = (self.label(), self.label());
        self.place(start);
        if header.is_async {
            let has_item = self.label();
            self.emit(Op::Copy(0));
            self.apply_builtin("_next_async");
            self.await_top()?;
            self.emit(Op::JumpOrPop(true, has_item));
            self.emit(Op::Pop);
            self.emit(Op::Jump(exhausted));
            self.place(has_item);
            self.emit(OtherOp::Unpack { count: 1, star: None });
        } else {
            self.emit(Op::Next(exhausted));
        }
        self.assign(header.target)?;
        Ok((start, exhausted))
    }

    fn loop_body(
        &mut self,
        (start, exhausted): (Label, Label),
        has_iterator: bool,
        body: &'a Block,
        otherwise: &'a Block,
    ) -> Emitted {
        let end = self.label();
        self.enclosed(Enclosure::Loop { start, end, has_iterator }, body)?;
        self.emit(Op::Jump(start));
        self.place(exhausted);
        self.block(otherwise)?;
        self.place(end);
        Ok(())
    }

    fn enclosed(&mut self, enclosure: Enclosure<'a>, body: &'a Block) -> Emitted {
        self.scope().enclosures.push(enclosure);
        self.block(body)?;
        self.scope().enclosures.pop();
        Ok(())
    }

    fn clean_up(&mut self, enclosure: Enclosure<'a>) -> Emitted {
        if !matches!(enclosure, Enclosure::Loop { .. }) {
            self.emit(OtherOp::PopBlock);
        }
        match enclosure {
            Enclosure::Loop { has_iterator: true, .. } => self.emit(OtherOp::DropIterator),
            Enclosure::Handler(Some(name)) => {
                self.emit(Op::Constant(Value::None));
                self.variable(Access::Store, name);
                self.variable(Access::Delete, name);
            }
            Enclosure::Finally(body) => self.block(body)?,
            Enclosure::With { exit, is_async, line } => {
                self.step_line = line;
                self.emit(Op::Constant(Value::None));
                self.call_exit(exit, is_async)?;
                self.emit(Op::Pop);
                self.step_line = NO_LINE;
            }
            _ => {}
        }
        Ok(())
    }

    fn close_innermost(&mut self) -> Emitted {
        self.scope().enclosures.pop().map_or(Ok(()), |enclosure| self.clean_up(enclosure))
    }

    /// Cleans up all but the `kept` outermost enclosures, ahead of a jump.
    fn unwind(&mut self, kept: usize) -> Emitted {
        let all = self.scope().enclosures.clone();
        (kept..all.len()).try_for_each(|_| self.close_innermost())?;
        self.scope().enclosures = all;
        Ok(())
    }

    pub(super) fn leave_iteration(&mut self, is_break: bool) -> Emitted {
        for index in (0..self.scope().enclosures.len()).rev() {
            if let Enclosure::Loop { start, end, .. } = self.scope().enclosures[index] {
                let (kept, target) = if is_break { (index, end) } else { (index + 1, start) };
                self.unwind(kept)?;
                self.emit(Op::Jump(target));
                return Ok(());
            }
        }
        self.at.error(if is_break { "'break' outside loop" } else { "'continue' not properly in loop" })
    }

    pub(super) fn return_statement(&mut self, value: Option<ExprId>) -> Emitted {
        if self.scope().kind != ScopeKind::Function {
            return self.at.error("'return' outside function");
        }
        self.expression_or(value, Value::None)?;
        if !self.scope().enclosures.is_empty() {
            let result = self.save();
            self.unwind(0)?;
            self.emit(Op::LoadLocal(result));
        }
        self.emit(Op::Return);
        Ok(())
    }

    pub(super) fn try_finally(&mut self, statement: &'a Try) -> Emitted {
        if statement.finally.is_empty() {
            return self.try_except(statement);
        }
        let (handler, end) = (self.label(), self.label());
        self.emit(OtherOp::Try { handler, consumed: 0 });
        self.scope().enclosures.push(Enclosure::Finally(&statement.finally));
        self.try_except(statement)?;
        self.close_innermost()?;
        self.emit(Op::Jump(end));
        self.place(handler);
        self.emit(Op::Pop);
        self.enclosed(Enclosure::Handler(None), &statement.finally)?;
        self.emit(OtherOp::Reraise);
        self.place(end);
        Ok(())
    }

    fn try_except(&mut self, statement: &'a Try) -> Emitted {
        if statement.handlers.is_empty() {
            return self.block(&statement.body);
        }
        let (handler, end) = (self.label(), self.label());
        self.emit(OtherOp::Try { handler, consumed: 0 });
        self.enclosed(Enclosure::Try, &statement.body)?;
        self.clean_up(Enclosure::Try)?;
        self.block(&statement.otherwise)?;
        self.emit(Op::Jump(end));
        self.place(handler);
        for handler in &statement.handlers {
            let next = self.label();
            self.step_line = handler.line;
            if let Some(class) = handler.class {
                self.operation(&[class], OtherOp::MatchException)?;
                self.emit(Op::JumpIf(false, next));
            }
            match &handler.name {
                Some(name) => self.variable(Access::Store, name),
                None => self.emit(Op::Pop),
            }
            let enclosure = Enclosure::Handler(handler.name.as_deref());
            self.enclosed(enclosure, &handler.body)?;
            self.clean_up(enclosure)?;
            self.emit(Op::Jump(end));
            self.place(next);
        }
        self.emit(OtherOp::Reraise);
        self.place(end);
        Ok(())
    }

    pub(super) fn with(
        &mut self,
        items: &[(ExprId, Option<ExprId>)],
        body: &'a Block,
        is_async: bool,
    ) -> Emitted {
        let Some((&(manager, target), inner)) = items.split_first() else { return self.block(body) };
        let (handler, suppressed, end) = (self.label(), self.label(), self.label());
        let line = self.step_line;
        self.expression(manager)?;
        self.apply_builtin(if is_async { "_enter_async" } else { "_enter" });
        self.emit(OtherOp::Unpack { count: 2, star: None });
        let exit = self.save();
        if is_async {
            self.await_top()?;
        }
        self.emit(OtherOp::Try { handler, consumed: 1 });
        self.scope().enclosures.push(Enclosure::With { exit, is_async, line });
        match target {
            Some(target) => self.assign(target)?,
            None => self.emit(Op::Pop),
        }
        self.nested(self.at, |compiler| compiler.with(inner, body, is_async))?;
        self.close_innermost()?;
        self.emit(Op::Jump(end));
        self.place(handler);
        self.step_line = line;
        self.call_exit(exit, is_async)?;
        self.emit(Op::JumpIf(true, suppressed));
        self.emit(OtherOp::Reraise);
        self.place(suppressed);
        self.emit(OtherOp::PopBlock);
        self.place(end);
        Ok(())
    }

    /// Passes the exception on the stack, or `None`, to the `__exit__` method in the slot `exit`.
    fn call_exit(&mut self, exit: Slot, is_async: bool) -> Emitted {
        self.apply_builtin("_exception_info");
        self.emit(Op::LoadLocal(exit));
        self.emit(Op::Swap(1));
        self.emit(Op::CallUnpacked { has_keywords: false });
        if is_async { self.await_top() } else { Ok(()) }
    }
}
