//! Reads and changes what a chain such as `this.log[i].term` refers to.

use super::arrays::resolve_index;
use super::binary_operator::BinaryOp;
use super::error::{EvalResult, rhai_runtime_error, throw_text, truncate_name, type_mismatch_error};
use super::evaluator::{Evaluator, unbound_this_error};
use super::rhai_builtins;
use super::syntax::{ChainAccess, ChainLink, Expr, ExprKind, NameId};
use super::value::{Array, SCALAR_SIZE_BYTES, Value};
use rhai::{EvalAltResult, ImmutableString, Position};
use smallvec::SmallVec;
use std::sync::Arc;

/// One link of a chain, such as `.term`, `[i]` or `.push(x)`, with its index or arguments already evaluated.
struct EvaluatedChainLink<'a> {
    link: &'a ChainLink,
    index: Value,
    arguments: Vec<Value>,
}

impl EvaluatedChainLink<'_> {
    /// Returns the map key that this link names, as in `.term` or `["term"]`. Fails if the index is not a string.
    fn map_key(&self) -> EvalResult<&ImmutableString> {
        match (&self.link.access, &self.index) {
            (ChainAccess::Property(key), _) | (_, Value::Str(key)) => Ok(key),
            (_, other) => type_mismatch_error("string", other),
        }
    }

    /// Returns the position in `items` that this link's index selects. A negative index counts from the end. Fails if the index
    /// is not an integer or is out of bounds.
    fn array_index(&self, items: &Array) -> EvalResult<usize> {
        let Value::Int(index) = self.index else { return type_mismatch_error("i64", &self.index) };
        let error =
            || rhai_runtime_error(EvalAltResult::ErrorArrayBounds(items.len(), index, Position::NONE));
        resolve_index(items.len(), index).map_or_else(error, Ok)
    }
}

/// A callback that modifies a value in place, such as an assignment or a call of `push`, and returns the operation's result.
pub(super) type MutationFn<'c, 'a> = &'c mut dyn FnMut(&mut Evaluator<'a>, &mut Value) -> EvalResult;

impl<'a> Evaluator<'a> {
    /// Evaluates the indexes and method arguments in `links` from left to right. As in Rhai, this happens before the value at the
    /// start of the chain is evaluated.
    fn evaluate_links(&mut self, links: &'a [ChainLink]) -> EvalResult<SmallVec<EvaluatedChainLink<'a>, 3>> {
        self.meter.charge_steps(links.len() as u64)?;
        let mut steps = SmallVec::new();
        for link in links {
            let (index, arguments) = match &link.access {
                ChainAccess::Property(_) => (Value::Unit, Vec::new()),
                ChainAccess::Index(index) => (self.evaluate(index)?, Vec::new()),
                ChainAccess::Method(_, arguments) => (Value::Unit, self.evaluate_expressions(arguments)?),
            };
            steps.push(EvaluatedChainLink { link, index, arguments });
        }
        Ok(steps)
    }

    /// A fast path for reading a chain of plain properties, such as `this.term` or `m.entry.term`, without cloning the
    /// intermediate values. Returns the value and the number of interpreter steps to charge for it, or `None` if the chain needs
    /// [`Self::evaluate_chain`].
    pub(super) fn try_read_property_chain(&self, root: &Expr, links: &[ChainLink]) -> Option<(Value, u64)> {
        let mut value = match root.kind {
            _ if !matches!(links.last()?.access, ChainAccess::Property(_)) => return None,
            ExprKind::This => self.this.as_ref()?,
            ExprKind::Variable(name) => &self.variables[self.local_variable_index(name)?].value,
            _ => return None,
        };
        let mut steps = 1;
        for link in links {
            let ChainAccess::Property(key) = &link.access else { return None };
            value = value.as_map()?.get_by_interned_key(key)?;
            steps += 1 + key.len() as u64 / 32;
        }
        Some((value.clone(), steps))
    }

    pub(super) fn evaluate_chain(&mut self, root: &'a Expr, links: &'a [ChainLink]) -> EvalResult {
        let mut steps = self.evaluate_links(links)?;
        // Up to the first method call, the chain refers to a part of the root. After it, to a temporary value.
        let mut is_in_root = matches!(root.kind, ExprKind::Variable(_) | ExprKind::This);
        let mut value = self.evaluate_without_copy_charge(root)?;
        for link_index in 0..steps.len() {
            let link = steps[link_index].link;
            if link.is_null_safe && matches!(value, Value::Unit) {
                break;
            }
            let ChainAccess::Method(name, _) = link.access else {
                let read = self.read_chain_link(&value, &steps[link_index]);
                value = read.map_err(|interrupt| interrupt.with_position_if_missing(link.position))?;
                continue;
            };
            let mut arguments = std::mem::take(&mut steps[link_index].arguments);
            let mutates = self.may_mutate_receiver(&value, name, &arguments);
            let outcome = if mutates && is_in_root && self.is_modifiable_in_place(root, Some(name))? {
                // Releasing this handle lets the method change the value in place.
                drop(value);
                self.modify_variable_at(root, &steps[..link_index], false, &mut |machine, receiver| {
                    machine.call_method(receiver, name, std::mem::take(&mut arguments), link.position)
                })
            } else {
                if mutates {
                    self.meter.charge_copy(&value)?;
                }
                self.call_method(&mut value, name, arguments, link.position)
            };
            value = outcome.map_err(|interrupt| interrupt.with_position_if_missing(link.position))?;
            is_in_root = false;
        }
        Ok(value)
    }

    fn read_chain_link(&mut self, value: &Value, step: &EvaluatedChainLink<'a>) -> EvalResult {
        match (value, &step.link.access) {
            (Value::Map(map), _) => {
                let key = step.map_key()?;
                self.meter.charge_string_scan(key)?;
                Ok(map.get_by_interned_key(key).cloned().unwrap_or_default())
            }
            (_, ChainAccess::Property(name)) => self.read_property(value, name),
            (Value::Array(array), _) => Ok(array[step.array_index(array)?].clone()),
            _ => rhai_builtins::read_element_via_rhai(value, &step.index, self.meter),
        }
    }

    pub(super) fn assign(
        &mut self,
        target: &'a Expr,
        op: Option<&'a BinaryOp>,
        value: &'a Expr,
    ) -> EvalResult {
        let mut value = self.evaluate(value)?;
        let (root, links) = match &target.kind {
            ExprKind::AccessChain(root, links) => (&**root, &links[..]),
            _ => (target, &[][..]),
        };
        let steps = self.evaluate_links(links)?;
        let change: MutationFn<'_, 'a> = &mut |machine, target_value| {
            let value = std::mem::take(&mut value);
            match op {
                Some(operator) => machine.compound_assign(operator, target_value, value)?,
                None => *target_value = value,
            }
            Ok(Value::Unit)
        };
        if self.is_modifiable_in_place(root, None)? {
            return self.modify_variable_at(root, &steps, true, change);
        }
        // As in Rhai, assigning to a part of a global constant changes only a temporary copy.
        let mut copy = self.evaluate(root)?;
        match root.kind {
            ExprKind::Variable(name) if steps.is_empty() => self.constant_assignment_error(name),
            _ => self.mutate_value_at(&mut copy, &steps, true, change),
        }
    }

    /// Whether the expression `root` can be modified in place. That is true of `this` and of local variables that are not
    /// constants. `method` is the method being called on `root`, or `None` for an assignment.
    ///
    /// Fails if `root` is a local constant and the operation is an assignment or a mutating built-in. Any other method on a
    /// constant works on a copy.
    pub(super) fn is_modifiable_in_place(&self, root: &Expr, method: Option<NameId>) -> EvalResult<bool> {
        let ExprKind::Variable(name) = root.kind else { return Ok(matches!(root.kind, ExprKind::This)) };
        match (self.local_variable_index(name).map(|index| self.variables[index].is_constant), method) {
            (Some(false), _) => Ok(true),
            (Some(true), None) => self.constant_assignment_error(name),
            (Some(true), Some(method)) if self.script.names[method.0].is_mutating_builtin => {
                let method = self.script.name_text(method).to_owned();
                rhai_runtime_error(EvalAltResult::ErrorNonPureMethodCallOnConstant(method, Position::NONE))
            }
            _ => Ok(false),
        }
    }

    fn constant_assignment_error<T>(&self, name: NameId) -> EvalResult<T> {
        let name = truncate_name(self.script.name_text(name));
        rhai_runtime_error(EvalAltResult::ErrorAssignmentToConstant(name, Position::NONE))
    }

    /// Applies `change` to the whole value of `root`, which must be `this` or a mutable variable, and returns the result of
    /// `change`.
    pub(super) fn modify_variable(&mut self, root: &Expr, change: MutationFn<'_, 'a>) -> EvalResult {
        self.modify_variable_at(root, &[], false, change)
    }

    /// Applies `change` to the element at `path` inside `root`, which must be `this` or a mutable variable. The root's value is
    /// moved out during the change so that it need not be cloned. `inserts_key` allows a missing last key to be inserted.
    fn modify_variable_at(
        &mut self,
        root: &Expr,
        path: &[EvaluatedChainLink<'a>],
        inserts_key: bool,
        change: MutationFn<'_, 'a>,
    ) -> EvalResult {
        let variable = match root.kind {
            ExprKind::Variable(name) => self.local_variable_index(name).map(|index| (name, index)),
            _ => None,
        };
        let Some((name, index)) = variable else {
            let Some(mut this) = self.this.take() else { return unbound_this_error() };
            let outcome = self.mutate_path_within_limits(&mut this, path, inserts_key, change);
            self.this = Some(this);
            return outcome;
        };
        self.charge_deferred_copy(index)?;
        if let Value::CapturedVariable(cell) = self.variables[index].value {
            let Some(mut value) = self.captured_values[cell].take() else {
                return self.data_race_error(name);
            };
            let outcome = self.mutate_path_within_limits(&mut value, path, inserts_key, change);
            self.captured_values[cell] = Some(value);
            return outcome;
        }
        let mut value = std::mem::take(&mut self.variables[index].value);
        let outcome = self.mutate_path_within_limits(&mut value, path, inserts_key, change);
        self.variables[index].value = value;
        outcome
    }

    /// Applies `change` to the element at `path` inside `root`, then checks `root` against the size and depth limits. The check
    /// runs even after an error, because the program may catch the error and keep the value.
    fn mutate_path_within_limits(
        &mut self,
        root: &mut Value,
        path: &[EvaluatedChainLink<'a>],
        inserts_key: bool,
        change: MutationFn<'_, 'a>,
    ) -> EvalResult {
        let outcome = self.mutate_value_at(root, path, inserts_key, change);
        if outcome.as_ref().err().is_none_or(|interrupt| interrupt.is_catchable()) {
            self.meter.check_value_limits(root)?;
        }
        outcome
    }

    /// Follows `path` from `value`, applies `change` to the element that it reaches, and returns the result of `change`. If
    /// `inserts_key` is set, a missing map key at the end of the path is inserted first.
    fn mutate_value_at(
        &mut self,
        value: &mut Value,
        path: &[EvaluatedChainLink<'a>],
        inserts_key: bool,
        change: MutationFn<'_, 'a>,
    ) -> EvalResult {
        let Some((step, rest)) = path.split_first() else { return change(self, value) };
        let outcome = self.with_deeper_nesting(|machine| match (&mut *value, &step.link.access) {
            (Value::Unit, _) if step.link.is_null_safe => Ok(Value::Unit),
            (_, ChainAccess::Method(..)) => throw_text("the result of a method cannot be assigned to"),
            (Value::Map(map), _) => {
                let key = step.map_key()?;
                machine.meter.charge_string_scan(key)?;
                let index = match map.find_interned_key_index(key) {
                    Ok(index) => index,
                    Err(index) if inserts_key && rest.is_empty() => {
                        machine.meter.charge_item_moves(map.keys().len() - index)?;
                        machine.meter.charge_allocation(2 * SCALAR_SIZE_BYTES)?;
                        Arc::make_mut(map).insert_at(index, key.clone(), Value::Unit);
                        index
                    }
                    Err(_) => {
                        return machine.mutate_value_at(&mut Value::Unit, rest, inserts_key, change);
                    }
                };
                Arc::make_mut(map)
                    .update_value_at(index, |item| machine.mutate_value_at(item, rest, inserts_key, change))
            }
            (_, ChainAccess::Property(name)) if inserts_key && rest.is_empty() => {
                let (name, type_name) = (truncate_name(name), value.type_name());
                let text = format!("“{name}” cannot be set on a value of type {type_name}");
                rhai_runtime_error(EvalAltResult::ErrorDotExpr(text, Position::NONE))
            }
            (_, ChainAccess::Property(name)) => {
                let mut copy = machine.read_property(value, name)?;
                machine.mutate_value_at(&mut copy, rest, inserts_key, change)
            }
            (Value::Array(array), _) => {
                let index = step.array_index(array)?;
                Arc::make_mut(array)
                    .update_item_at(index, |item| machine.mutate_value_at(item, rest, inserts_key, change))
            }
            // A character of a string, a bit of a number or a byte of a blob.
            _ => {
                let mut part = rhai_builtins::read_element_via_rhai(value, &step.index, machine.meter)?;
                let result = machine.mutate_value_at(&mut part, rest, inserts_key, change)?;
                *value = rhai_builtins::with_element_replaced(value, &step.index, &part, machine.meter)?;
                Ok(result)
            }
        });
        outcome.map_err(|interrupt| interrupt.with_position_if_missing(step.link.position))
    }
}
