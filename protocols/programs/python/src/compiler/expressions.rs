//! Compiles expressions. Each leaves one value on the stack.

use num_traits::ToPrimitive;

use super::scopes::ScopeKind;
use super::stepping::NO_LINE;
use super::{Compiler, Emitted};
use crate::bytecode::{Access, Label, Op, OtherOp};
use crate::heap::Value;
use crate::limits::MAX_PARAMETERS;
use crate::names::name;
use crate::syntax::Parsed;
use crate::syntax::ast::*;

impl<'a> Compiler<'a> {
    pub(super) fn expression(&mut self, id: ExprId) -> Emitted {
        let (expr, at) = &self.tree.expressions[id.0];
        self.nested(*at, |compiler| compiler.on_line_of(id, |compiler| compiler.expression_here(expr)))
    }

    pub(super) fn expressions(&mut self, ids: &[ExprId]) -> Emitted {
        ids.iter().try_for_each(|&id| self.expression(id))
    }

    pub(super) fn expression_or(&mut self, id: Option<ExprId>, default: Value) -> Emitted {
        match id {
            Some(id) => self.expression(id),
            None => self.operation(&[], Op::Constant(default)),
        }
    }

    pub(super) fn operation(&mut self, operands: &[ExprId], op: impl Into<Op>) -> Emitted {
        self.expressions(operands)?;
        self.emit(op);
        Ok(())
    }

    fn expression_here(&mut self, expr: &'a Expr) -> Emitted {
        match expr {
            Expr::Literal(literal) => self.literal(literal),
            Expr::Name(name) => {
                if name == "complex" {
                    self.require("cmath");
                }
                self.variable(Access::Load, name);
            }
            Expr::Joined(parts) => self.operation(parts, OtherOp::BuildString(parts.len() as u32))?,
            &Expr::Formatted { value, conversion, spec } => {
                self.expression(value)?;
                self.operation(spec.as_slice(), OtherOp::Format { conversion, has_spec: spec.is_some() })?;
            }
            Expr::Collection(Collection::Set, items) if items.len() > 2 && self.constant_set(items)? => {
                self.apply_builtin("set")
            }
            Expr::Collection(kind, items) => self.collection(*kind, items)?,
            Expr::Dict(entries) => self.dict(entries)?,
            Expr::Comprehension(element, clauses) => self.comprehension(*element, clauses)?,
            Expr::Starred(_) => return self.at.error("can't use starred expression here"),
            Expr::Attribute(object, name) => {
                let name = self.identifier(name);
                self.operation(&[*object], Op::LoadAttribute(name))?;
            }
            &Expr::Item(container, key) => self.operation(&[container, key], Op::LoadItem)?,
            Expr::Slice(bounds) => {
                bounds.iter().try_for_each(|&bound| self.expression_or(bound, Value::None))?;
                self.emit(OtherOp::BuildSlice);
            }
            Expr::Call(callee, arguments) => self.call_expression(*callee, arguments)?,
            &Expr::Unary(op, operand) => match (op, self.node(operand)) {
                (UnaryOp::Minus, Expr::Literal(Literal::Int(number))) => self.literal(&Literal::Int(-number)),
                _ => self.operation(&[operand], OtherOp::Unary(op))?,
            },
            &Expr::Binary(op, left, right) => self.operation(&[left, right], Op::Binary(op))?,
            &Expr::Not(operand) => self.operation(&[operand], Op::Not)?,
            &Expr::And(left, right) | &Expr::Or(left, right) => {
                let end = self.label();
                self.operation(&[left], Op::JumpOrPop(matches!(expr, Expr::Or(..)), end))?;
                self.expression(right)?;
                self.place(end);
            }
            Expr::Compare(first, chain) => self.comparisons(*first, chain)?,
            &Expr::Conditional { test, then, otherwise } => {
                let (alternative, end) = (self.label(), self.label());
                self.jump_if(test, false, alternative)?;
                self.expression(then)?;
                self.step_line = NO_LINE;
                self.emit(Op::Jump(end));
                self.place(alternative);
                self.expression(otherwise)?;
                self.place(end);
            }
            Expr::Walrus(name, value) => {
                self.operation(&[*value], Op::Copy(0))?;
                let (name, scope) = (self.identifier(name), self.outside_comprehensions());
                self.scopes[scope].bind(name);
                self.refer(Access::Store, name);
            }
            Expr::Lambda(function) => self.function(function)?,
            &Expr::Await(awaitable) => {
                self.expression(awaitable)?;
                self.await_top()?;
            }
            Expr::Yield(_) | Expr::YieldFrom(_) if self.scope().kind != ScopeKind::Function => {
                return self.at.error("'yield' outside function");
            }
            &Expr::Yield(value) => {
                self.expression_or(value, Value::None)?;
                self.yield_top();
            }
            Expr::YieldFrom(_) if self.code().is_async => {
                return self.at.error("'yield from' inside async function");
            }
            &Expr::YieldFrom(source) => {
                self.code().is_generator = true;
                self.operation(&[source], OtherOp::Iterate)?;
                self.emit(Op::Constant(Value::None));
                self.emit(Op::Delegate);
            }
        }
        Ok(())
    }

    /// Jumps if a condition has the given truth value, testing each operand of `and`, `or` and `not` only once.
    pub(super) fn jump_if(&mut self, test: ExprId, truth: bool, target: Label) -> Emitted {
        self.branch(test, truth, target, false)
    }

    fn branch(&mut self, test: ExprId, truth: bool, target: Label, is_negated: bool) -> Emitted {
        let (expr, at) = &self.tree.expressions[test.0];
        self.nested(*at, |compiler| match *expr {
            Expr::Not(operand) => compiler.branch(operand, !truth, target, !is_negated),
            Expr::And(left, right) | Expr::Or(left, right) => {
                let (decisive, end) = (matches!(expr, Expr::Or(..)), compiler.label());
                compiler.branch(left, decisive, if decisive == truth { target } else { end }, is_negated)?;
                compiler.branch(right, truth, target, is_negated)?;
                compiler.place(end);
                Ok(())
            }
            _ => {
                // CPython stays on the line of a comparison for the rest of the condition.
                if matches!(expr, Expr::Compare(..)) {
                    compiler.step_line = at.line;
                }
                compiler.operation(&[test], Op::JumpIf(truth, target))?;
                if is_negated {
                    compiler.negate_last_test();
                }
                Ok(())
            }
        })
    }

    fn outside_comprehensions(&self) -> usize {
        let mut scope = self.current;
        while self.scopes[scope].kind == ScopeKind::Comprehension {
            scope = self.scopes[scope].parent;
        }
        scope
    }

    pub(super) fn await_top(&mut self) -> Emitted {
        if !self.scopes[self.outside_comprehensions()].code.is_async {
            return self.at.error("'await' outside async function");
        }
        self.code().is_async = true;
        self.emit(OtherOp::Await);
        self.emit(Op::Constant(Value::None));
        self.emit(Op::Delegate);
        Ok(())
    }

    pub(super) fn yield_top(&mut self) {
        self.code().is_generator = true;
        if self.code().is_async {
            self.apply_builtin("_AsyncItem");
        }
        self.emit(Op::Yield);
    }

    fn literal(&mut self, literal: &Literal) {
        let constant = match literal {
            Literal::None => Some(Value::None),
            Literal::Ellipsis => Some(Value::Ellipsis),
            Literal::Bool(truth) => Some(Value::Bool(*truth)),
            Literal::Float(number) => Some(Value::Float(*number)),
            Literal::Imaginary(number) => {
                self.require("cmath");
                self.load_builtin("complex");
                [0.0, *number].into_iter().for_each(|part| self.emit(Op::Constant(Value::Float(part))));
                return self.call(2);
            }
            Literal::Str(text) => Some(self.intern(text).value()),
            Literal::Int(number) => {
                self.generated_bytes += number.bits() as usize / 8;
                number.to_i64().map(Value::Int)
            }
            Literal::Bytes(bytes) => {
                self.generated_bytes += bytes.len();
                None
            }
        };
        if let Some(constant) = constant {
            return self.emit(Op::Constant(constant));
        }
        let index = self.code().literals.len() as u32;
        self.code().literals.push(literal.clone());
        self.emit(OtherOp::Literal(index));
    }

    /// If all the items are constants, compiles them to a frozen set and returns true. CPython does so, and it affects the order.
    pub(super) fn constant_set(&mut self, items: &[ExprId]) -> Parsed<bool> {
        let is_constant = items.iter().all(|&item| self.is_constant(item));
        if is_constant {
            self.collection(Collection::Tuple, items)?;
            ["frozenset", "tuple", "frozenset"].into_iter().for_each(|class| self.apply_builtin(class));
        }
        Ok(is_constant)
    }

    pub(super) fn is_constant(&self, id: ExprId) -> bool {
        match self.node(id) {
            Expr::Literal(_) => true,
            Expr::Unary(_, operand) => self.is_constant(*operand),
            Expr::Collection(Collection::Tuple, items) => items.iter().all(|&item| self.is_constant(item)),
            _ => false,
        }
    }

    pub(super) fn first_starred(&self, items: &[ExprId]) -> Option<usize> {
        items.iter().position(|&item| matches!(self.node(item), Expr::Starred(_)))
    }

    pub(super) fn collection(&mut self, kind: Collection, items: &[ExprId]) -> Emitted {
        let (plain, rest) = items.split_at(self.first_starred(items).unwrap_or(items.len()));
        if kind == Collection::Tuple && !rest.is_empty() {
            self.collection(Collection::List, items)?;
            self.apply_builtin("tuple");
            return Ok(());
        }
        self.operation(plain, OtherOp::Build(kind, plain.len() as u32))?;
        rest.iter().try_for_each(|&item| match *self.node(item) {
            Expr::Starred(iterable) => self.operation(&[iterable], OtherOp::Extend),
            _ => self.operation(&[item], OtherOp::Append(0)),
        })
    }

    fn dict(&mut self, entries: &[(Option<ExprId>, ExprId)]) -> Emitted {
        let plain: Vec<_> = entries.iter().map_while(|&(key, value)| Some([key?, value])).collect();
        // CPython loads constant keys together, after the values.
        let has_constant_keys = plain.len() > 1 && plain.iter().all(|&[key, _]| self.is_constant(key));
        for &[key, value] in &plain {
            let first = self.code().ops.len();
            self.expression(key)?;
            let key = first..self.code().ops.len();
            self.expression(value)?;
            if has_constant_keys {
                self.join_next_line(key);
            }
        }
        self.emit(OtherOp::BuildDict(plain.len() as u32));
        entries[plain.len()..].iter().try_for_each(|&(key, value)| match key {
            Some(key) => self.operation(&[key, value], OtherOp::Insert(0)),
            None => self.operation(&[value], OtherOp::Merge { in_call: false }),
        })
    }

    fn comparisons(&mut self, first: ExprId, chain: &[(Comparison, ExprId)]) -> Emitted {
        let (failed, end) = (self.label(), self.label());
        self.expression(first)?;
        for (index, &(comparison, operand)) in chain.iter().enumerate() {
            let compare = match comparison {
                Comparison::Rich(relation) => Op::Compare(relation),
                Comparison::Is { negated } => Op::Is { negated },
                Comparison::In { negated } => Op::In { negated },
            };
            self.expression(operand)?;
            if index + 1 == chain.len() {
                self.emit(compare);
            } else {
                [Op::Swap(1), Op::Copy(1), compare, Op::JumpOrPop(false, failed)]
                    .into_iter()
                    .for_each(|op| self.emit(op));
            }
        }
        if chain.len() > 1 {
            self.emit(Op::Jump(end));
            self.place(failed);
            self.emit(Op::Swap(1));
            self.emit(Op::Pop);
            self.place(end);
        }
        Ok(())
    }

    fn call_expression(&mut self, callee: ExprId, Arguments { positional, keywords }: &Arguments) -> Emitted {
        let unpacks =
            self.first_starred(positional).is_some() || keywords.iter().any(|(name, _)| name.is_none());
        if unpacks || keywords.len() > MAX_PARAMETERS {
            self.expression(callee)?;
            self.collection(Collection::List, positional)?;
            if !keywords.is_empty() {
                self.keyword_dict(keywords)?;
            }
            return self.operation(&[], Op::CallUnpacked { has_keywords: !keywords.is_empty() });
        }
        let mut count = (positional.len() + keywords.len()) as u32;
        let in_method = !self.scope().class_name.is_empty() && self.code().signature.positional > 0;
        match self.node(callee) {
            Expr::Attribute(object, name) => {
                let name = self.identifier(name);
                self.operation(&[*object], Op::LoadMethod(name))?;
            }
            Expr::Name(name) if name == "super" && count == 0 && in_method => {
                let receiver = self.code().locals[0];
                self.expression(callee)?;
                self.refer(Access::Load, name!("__class__"));
                self.refer(Access::Load, receiver);
                count = 2;
            }
            _ => self.expression(callee)?,
        }
        self.expressions(positional)?;
        let mut names = Vec::new();
        for (text, value) in keywords.iter().filter_map(|(text, value)| Some((text.as_ref()?, *value))) {
            let name = self.intern(text);
            if names.contains(&name) {
                return self.at.error(&format!("keyword argument repeated: {text}"));
            }
            names.push(name);
            self.expression(value)?;
        }
        let mut keywords = 0;
        if !names.is_empty() {
            keywords = self.code().keyword_lists.len() as u32;
            self.code().keyword_lists.push(names);
        }
        self.emit(Op::Call { count, keywords, is_method: matches!(self.node(callee), Expr::Attribute(..)) });
        Ok(())
    }

    pub(super) fn keyword_dict(&mut self, keywords: &[(Option<String>, ExprId)]) -> Emitted {
        let mut has_unpacked = false;
        self.emit(OtherOp::BuildDict(0));
        for (name, value) in keywords {
            if let Some(name) = name {
                self.string(name);
                self.operation(
                    &[*value],
                    if has_unpacked { OtherOp::BuildDict(1) } else { OtherOp::Insert(0) },
                )?;
            } else {
                has_unpacked = true;
                self.expression(*value)?;
            }
            if has_unpacked {
                self.emit(OtherOp::Merge { in_call: true });
            }
        }
        Ok(())
    }
}
