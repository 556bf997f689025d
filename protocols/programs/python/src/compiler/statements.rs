//! Compiles statements, except for the control flow in [`super::control`].

use super::scopes::{Binding, ScopeKind};
use super::stepping::NO_LINE;
use super::{Compiler, Emitted, Import};
use crate::bytecode::{Access, Op, OtherOp};
use crate::syntax::ast::*;

impl<'a> Compiler<'a> {
    pub(super) fn block(&mut self, block: &'a Block) -> Emitted {
        for (statement, at) in block {
            self.step_line = at.line;
            self.nested(*at, |compiler| compiler.statement(statement))?;
        }
        self.step_line = NO_LINE;
        Ok(())
    }

    fn statement(&mut self, statement: &'a Stmt) -> Emitted {
        match statement {
            Stmt::Pass => self.mark_line(),
            Stmt::Break => self.leave_iteration(true)?,
            Stmt::Continue => self.leave_iteration(false)?,
            &Stmt::Expr(value) if matches!(self.node(value), Expr::Literal(_)) => {
                let is_docstring =
                    matches!(self.node(value), Expr::Literal(Literal::Str(_))) && self.code().ops.is_empty();
                if !is_docstring {
                    self.mark_line();
                }
            }
            &Stmt::Expr(value) => {
                self.expression(value)?;
                self.step_line = NO_LINE;
                self.emit(Op::Pop);
            }
            Stmt::Assign(targets, value) => {
                self.expression(*value)?;
                (1..targets.len()).for_each(|_| self.emit(Op::Copy(0)));
                targets.iter().try_for_each(|&target| self.assign(target))?;
            }
            &Stmt::Augmented(op, target, value) => self.augmented(op, target, value)?,
            Stmt::Annotated { target, annotation, value } => {
                if let Some(value) = value {
                    self.expression(*value)?;
                    self.assign(*target)?;
                }
                if let Expr::Name(name) = self.node(*target) {
                    self.annotate(name, annotation)?;
                }
            }
            &Stmt::Delete(target) => self.delete(target)?,
            &Stmt::Return(value) => self.return_statement(value)?,
            Stmt::Raise { exception: None, .. } => self.emit(OtherOp::Reraise),
            &Stmt::Raise { exception: Some(exception), cause } => {
                self.expression(exception)?;
                self.operation(cause.as_slice(), OtherOp::Raise { has_cause: cause.is_some() })?;
            }
            &Stmt::Assert(test, message) => {
                let end = self.label();
                self.jump_if(test, true, end)?;
                self.load_builtin("AssertionError");
                self.expressions(message.as_slice())?;
                self.call(u32::from(message.is_some()));
                self.emit(OtherOp::Raise { has_cause: false });
                self.place(end);
            }
            Stmt::Global(names) => self.declare(names, Binding::Global)?,
            Stmt::Nonlocal(names) => self.declare(names, Binding::Nonlocal)?,
            Stmt::Import(modules) => modules.iter().for_each(|module| self.import(module)),
            Stmt::ImportFrom(module, names) => self.import_from(module, names)?,
            Stmt::If(branches, otherwise) => self.if_statement(branches, otherwise)?,
            Stmt::While(test, body, otherwise) => self.while_loop(*test, body, otherwise)?,
            Stmt::For(header, body, otherwise) => self.for_loop(*header, body, otherwise)?,
            Stmt::Try(statement) => self.try_finally(statement)?,
            Stmt::With { items, body, is_async } => self.with(items, body, *is_async)?,
            Stmt::Match(subject, cases) => self.match_statement(*subject, cases)?,
            Stmt::Function(function) => {
                self.function(function)?;
                self.variable(Access::Store, &function.name);
            }
            Stmt::Class(class) => {
                self.class(class)?;
                self.variable(Access::Store, &class.name);
            }
        }
        Ok(())
    }

    /// Pops the top of the stack into `target`.
    pub(super) fn assign(&mut self, target: ExprId) -> Emitted {
        self.on_line_of(target, |compiler| compiler.assign_here(target))
    }

    fn assign_here(&mut self, target: ExprId) -> Emitted {
        match self.node(target) {
            Expr::Name(name) => self.variable(Access::Store, name),
            Expr::Attribute(object, name) => {
                let name = self.identifier(name);
                self.operation(&[*object], Op::StoreAttribute(name))?;
            }
            &Expr::Item(container, key) => self.operation(&[container, key], Op::StoreItem)?,
            Expr::Collection(Collection::List | Collection::Tuple, targets) => {
                let star = self.first_starred(targets);
                self.emit(OtherOp::Unpack {
                    count: targets.len() as u32,
                    star: star.map(|index| index as u32),
                });
                for (index, &target) in targets.iter().enumerate() {
                    match *self.node(target) {
                        Expr::Starred(rest) if star == Some(index) => self.assign(rest)?,
                        _ => self.assign(target)?,
                    }
                }
            }
            _ => {
                return self
                    .at
                    .error("cannot assign to expression here. Maybe you meant '==' instead of '='?");
            }
        }
        Ok(())
    }

    fn delete(&mut self, target: ExprId) -> Emitted {
        match self.node(target) {
            Expr::Name(name) => self.variable(Access::Delete, name),
            Expr::Attribute(object, name) => {
                let name = self.identifier(name);
                self.operation(&[*object], OtherOp::DeleteAttribute(name))?;
            }
            &Expr::Item(container, key) => self.operation(&[container, key], OtherOp::DeleteItem)?,
            Expr::Collection(Collection::List | Collection::Tuple, targets) => {
                targets.iter().try_for_each(|&target| self.delete(target))?
            }
            _ => return self.at.error("cannot delete expression"),
        }
        Ok(())
    }

    fn augmented(&mut self, op: BinaryOp, target: ExprId, value: ExprId) -> Emitted {
        match self.node(target) {
            Expr::Name(name) => {
                self.operation(&[target, value], Op::InPlace(op))?;
                self.variable(Access::Store, name);
            }
            Expr::Attribute(object, name) => {
                let name = self.identifier(name);
                self.operation(&[*object], Op::Copy(0))?;
                self.emit(Op::LoadAttribute(name));
                self.operation(&[value], Op::InPlace(op))?;
                self.emit(Op::Swap(1));
                self.emit(Op::StoreAttribute(name));
            }
            &Expr::Item(container, key) => {
                self.operation(&[container, key], Op::Copy(1))?;
                self.emit(Op::Copy(1));
                self.emit(Op::LoadItem);
                self.operation(&[value], Op::InPlace(op))?;
                self.emit(Op::Swap(2));
                self.emit(Op::Swap(1));
                self.emit(Op::StoreItem);
            }
            _ => return self.at.error("illegal expression for augmented assignment"),
        }
        Ok(())
    }

    /// Only a class body evaluates its annotations, because dataclasses and named tuples read them.
    fn annotate(&mut self, name: &str, annotation: &Annotation) -> Emitted {
        let name = self.identifier(name);
        self.scope().bind(name);
        if self.scope().kind == ScopeKind::Class {
            self.load_builtin("_annotate");
            self.emit(Op::LoadLocal(0));
            self.emit(Op::Constant(name.value()));
            self.annotation(annotation)?;
            self.call(3);
            self.emit(Op::Pop);
        }
        Ok(())
    }

    pub(super) fn annotation(&mut self, annotation: &Annotation) -> Emitted {
        if self.quotes_annotations {
            self.string(&annotation.text)
        } else {
            self.expression(annotation.value)?
        }
        Ok(())
    }

    /// Has a module compiled, and run before the learner's file.
    pub(super) fn require(&mut self, module: &str) {
        self.imports.push(Import {
            module: module.to_owned(),
            at: self.at,
            is_unconditional: self.depth == 1,
        });
    }

    fn load_module(&mut self, module: &str) {
        self.require(module);
        let name = self.intern(module);
        self.emit(OtherOp::Import(name));
    }

    fn import(&mut self, Alias { name, rename }: &Alias) {
        self.load_module(name);
        match (rename, name.split_once('.')) {
            (None, Some((package, _))) => {
                self.emit(Op::Pop);
                self.load_module(package);
                self.variable(Access::Store, package);
            }
            _ => self.variable(Access::Store, rename.as_ref().unwrap_or(name)),
        }
    }

    fn import_from(&mut self, module: &str, names: &[Alias]) -> Emitted {
        if module == "__future__" {
            self.quotes_annotations |= names.iter().any(|alias| alias.name == "annotations");
            return Ok(());
        }
        self.load_module(module);
        if names.is_empty() {
            if self.scope().kind != ScopeKind::Module {
                return self.at.error("import * only allowed at module level");
            }
            self.load_builtin("_import_all");
            self.emit(Op::Swap(1));
            self.load_builtin("globals");
            self.call(0);
            self.call(2);
        }
        for Alias { name, rename } in names {
            let attribute = self.intern(name);
            self.emit(OtherOp::ImportFrom(attribute));
            self.variable(Access::Store, rename.as_ref().unwrap_or(name));
        }
        self.emit(Op::Pop);
        Ok(())
    }
}
