//! Compiles `match` statements. Subjects are kept in slots, so a pattern can fail anywhere without leaving values on the stack.

use std::collections::BTreeMap;

use super::{Compiler, Emitted};
use crate::bytecode::{Access, Label, MatchStep, Op, OtherOp, Slot};
use crate::heap::Value;
use crate::syntax::ast::{Case, Expr, ExprId, Literal, Pattern, Relation};

/// The slots that hold captured values until the whole pattern has matched.
type Captures<'a> = BTreeMap<&'a str, Slot>;

impl<'a> Compiler<'a> {
    pub(super) fn match_statement(&mut self, subject: ExprId, cases: &'a [Case]) -> Emitted {
        self.expression(subject)?;
        let (subject, end) = (self.save(), self.label());
        for (index, case) in cases.iter().enumerate() {
            (self.at, self.step_line) = (case.at, case.at.line);
            self.mark_line();
            if case.guard.is_none() && index + 1 < cases.len() {
                self.check_refutable(&case.pattern)?;
            }
            let (next, mut captures) = (self.label(), Captures::new());
            self.pattern(&case.pattern, subject, next, &mut captures)?;
            for (name, slot) in captures {
                self.emit(Op::LoadLocal(slot));
                self.variable(Access::Store, name);
            }
            if let Some(guard) = case.guard {
                self.jump_if(guard, false, next)?;
            }
            self.block(&case.body)?;
            self.emit(Op::Jump(end));
            self.place(next);
        }
        self.place(end);
        Ok(())
    }

    fn check_refutable(&self, pattern: &Pattern) -> Emitted {
        match pattern {
            Pattern::Wildcard => self.at.error("wildcard makes remaining patterns unreachable"),
            Pattern::Capture(inner, name) if matches!(**inner, Pattern::Wildcard) => {
                self.at.error(&format!("name capture '{name}' makes remaining patterns unreachable"))
            }
            _ => Ok(()),
        }
    }

    fn capture_top(&mut self, name: &'a str, captures: &mut Captures<'a>) {
        let slot = *captures.entry(name).or_insert_with(|| self.temporary());
        self.emit(Op::StoreLocal(slot));
    }

    fn pattern(
        &mut self,
        pattern: &'a Pattern,
        subject: Slot,
        failed: Label,
        captures: &mut Captures<'a>,
    ) -> Emitted {
        let load_subject = Op::LoadLocal(subject);
        let step = |step| OtherOp::Match(step, failed);
        match pattern {
            Pattern::Wildcard => {}
            &Pattern::Value(value) => {
                let is_singleton =
                    matches!(self.node(value), Expr::Literal(Literal::None | Literal::Bool(_)));
                self.emit(load_subject);
                self.operation(
                    &[value],
                    if is_singleton { Op::Is { negated: false } } else { Op::Compare(Relation::Eq) },
                )?;
                self.emit(Op::JumpIf(false, failed));
            }
            Pattern::Capture(inner, name) => {
                self.pattern(inner, subject, failed, captures)?;
                self.emit(load_subject);
                self.capture_top(name, captures);
            }
            Pattern::Or(choices) => {
                choices[..choices.len() - 1].iter().try_for_each(|choice| self.check_refutable(choice))?;
                let matched = self.label();
                for choice in choices {
                    let next = self.label();
                    self.pattern(choice, subject, next, captures)?;
                    self.emit(Op::Jump(matched));
                    self.place(next);
                }
                self.emit(Op::Jump(failed));
                self.place(matched);
            }
            Pattern::Sequence { items, star } => {
                self.emit(load_subject);
                self.emit(step(MatchStep::Sequence { length: items.len() as u32, has_star: star.is_some() }));
                self.emit(load_subject);
                self.emit(OtherOp::Unpack {
                    count: items.len() as u32,
                    star: star.map(|index| index as u32),
                });
                let slots: Vec<_> = items.iter().map(|_| self.save()).collect();
                items
                    .iter()
                    .zip(slots)
                    .try_for_each(|(item, slot)| self.pattern(item, slot, failed, captures))?;
            }
            Pattern::Mapping { entries, rest } => {
                self.emit(load_subject);
                self.emit(step(MatchStep::Mapping));
                for (key, inner) in entries {
                    self.emit(load_subject);
                    self.operation(&[*key], step(MatchStep::Key))?;
                    let value = self.save();
                    self.pattern(inner, value, failed, captures)?;
                }
                if let Some(name) = rest {
                    self.emit(load_subject);
                    self.apply_builtin("dict");
                    for (key, _) in entries {
                        self.emit(Op::Copy(0));
                        self.operation(&[*key], OtherOp::DeleteItem)?;
                    }
                    self.capture_top(name, captures);
                }
            }
            Pattern::Class(class, fields) => {
                self.emit(load_subject);
                self.operation(&[*class], step(MatchStep::Instance))?;
                for (position, (name, inner)) in fields.iter().enumerate() {
                    let field = name.as_ref().map_or(Value::from(position), |name| self.intern(name).value());
                    self.emit(load_subject);
                    self.operation(&[*class], Op::Constant(field))?;
                    self.emit(step(MatchStep::Field));
                    let value = self.save();
                    self.pattern(inner, value, failed, captures)?;
                }
            }
        }
        Ok(())
    }
}
