//! Decides what a call refers to, and calls the program's own functions.

use super::error::{EvalInterrupt, EvalResult, type_mismatch_error};
use super::evaluator::{Evaluator, PassingMode};
use super::meter::limit_exceeded_error;
use super::syntax::{Expr, ExprKind, FunctionCall, FunctionDefinition, NameId};
use super::value::{FnPointer, Value};
use rhai::Position;
use std::sync::Arc;

/// The maximum depth of calls to the program's own functions.
const MAX_CALL_DEPTH: u32 = 32;

impl<'a> Evaluator<'a> {
    pub(super) fn call_script_fn(
        &mut self,
        function: &'a FunctionDefinition,
        mut this: Option<&mut Value>,
        arguments: Vec<Value>,
        passing: PassingMode,
    ) -> EvalResult {
        self.meter.charge_steps(3 + arguments.len() as u64)?;
        if self.call_depth >= MAX_CALL_DEPTH {
            let text = format!("calls nest more than {MAX_CALL_DEPTH} deep: is there endless recursion?");
            return limit_exceeded_error(text);
        }
        let (caller_frame, caller_variables) = (self.frame_start_index, self.variables.len());
        let caller_this = std::mem::replace(&mut self.this, this.as_deref_mut().map(std::mem::take));
        if passing != PassingMode::CopiedWithCallerVariables {
            self.frame_start_index = caller_variables;
        }
        self.call_depth += 1;
        let mut parameters = function.parameters.iter().zip(arguments);
        let bound = parameters.try_for_each(|(name, value)| self.push_variable(*name, value, false));
        let outcome = bound.and_then(|()| {
            for parameter in &mut self.variables[caller_variables..] {
                parameter.is_copy_deferred = passing == PassingMode::Borrowed;
            }
            self.run_statements(&function.body)
        });
        self.call_depth -= 1;
        self.variables.truncate(caller_variables);
        self.frame_start_index = caller_frame;
        if let (Some(this), Some(changed)) = (this, std::mem::replace(&mut self.this, caller_this)) {
            *this = changed;
        }
        outcome.or_else(|interrupt| match *interrupt {
            EvalInterrupt::Return(value) => Ok(value),
            _ => Err(interrupt),
        })
    }

    /// Evaluates `name(a, b)`. A built-in may change its first argument if that is a variable, as in `push(list, 1)`.
    pub(super) fn evaluate_call(&mut self, call: &'a FunctionCall, position: Position) -> EvalResult {
        let (name, text) = (call.name, self.script.name_text(call.name));
        let definition = self.script.find_function(name, call.arguments.len(), None);
        let passing = if call.shares_caller_scope {
            PassingMode::CopiedWithCallerVariables
        } else {
            PassingMode::Copied
        };
        let Some((first, rest)) = call.arguments.split_first() else {
            self.call_position = position;
            return match definition {
                Some(function) => self.call_script_fn(function, None, Vec::new(), passing),
                None => self.call_nullary_builtin(text),
            };
        };
        match text {
            "curry" => return self.evaluate_curry(first, rest),
            "is_shared" if rest.is_empty() => {
                self.evaluate_without_copy_charge(first)?;
                return Ok(Value::Bool(self.captured_variable_cell(first).is_some()));
            }
            _ => {}
        }
        let are_arguments_pure = call.is_first_arg_pure && call.are_remaining_args_pure;
        if let Some(function) = definition.filter(|_| !call.shares_caller_scope && are_arguments_pure) {
            let mut arguments = Vec::with_capacity(call.arguments.len());
            for argument in &call.arguments {
                arguments.push(if self.can_pass_by_borrow(argument) {
                    self.evaluate_without_copy_charge(argument)?
                } else {
                    self.evaluate(argument)?
                });
            }
            return self.call_script_fn(function, None, arguments, PassingMode::Borrowed);
        }
        // Rhai reads a variable in the first position after evaluating the other arguments.
        let is_variable = matches!(first.kind, ExprKind::Variable(_) | ExprKind::This);
        let mutates = self.script.names[name.0].is_mutating_builtin;
        let only_reads = definition.is_none() && !mutates;
        let early = match is_variable {
            true => None,
            false if only_reads && call.are_remaining_args_pure => {
                Some(self.evaluate_without_copy_charge(first)?)
            }
            false => Some(self.evaluate(first)?),
        };
        let mut arguments = self.evaluate_expressions(rest)?;
        let mutates_variable = definition.is_none() && mutates && is_variable;
        if mutates_variable && self.is_modifiable_in_place(first, None).unwrap_or(false) {
            return self.modify_variable(first, &mut |machine, receiver| {
                machine.call_position = position;
                machine.call_builtin(text, receiver, std::mem::take(&mut arguments))
            });
        }
        let mut receiver = match early {
            Some(value) => value,
            None if only_reads => self.evaluate_without_copy_charge(first)?,
            None => self.evaluate(first)?,
        };
        self.call_position = position;
        match definition {
            Some(function) => {
                arguments.insert(0, receiver);
                self.call_script_fn(function, None, arguments, passing)
            }
            None => self.call_builtin(text, &mut receiver, arguments),
        }
    }

    /// If `expression` is a variable that a closure has captured, returns the [`Value::CapturedVariable`] that points to its
    /// shared storage.
    fn captured_variable_cell(&self, expression: &Expr) -> Option<Value> {
        let ExprKind::Variable(name) = expression.kind else { return None };
        let value = &self.variables[self.local_variable_index(name)?].value;
        matches!(value, Value::CapturedVariable(_)).then(|| value.clone())
    }

    /// Evaluates `curry(f, a, b)`, which returns a copy of the function pointer `f` with `a` and `b` bound as its first
    /// arguments. The parser also turns each closure into such a call, with the captured variables as the arguments. Those are
    /// bound by reference, and all other arguments by value.
    fn evaluate_curry(&mut self, function: &'a Expr, arguments: &'a [Expr]) -> EvalResult {
        let function = self.evaluate(function)?;
        let mut bound = Vec::new();
        for argument in arguments {
            bound.push(match self.captured_variable_cell(argument) {
                Some(cell) => cell,
                None => self.evaluate(argument)?,
            });
        }
        self.curry(function, bound)
    }

    pub(super) fn curry(&mut self, function: Value, arguments: Vec<Value>) -> EvalResult {
        let Value::Function(mut function) = function else { return type_mismatch_error("Fn", &function) };
        self.meter.charge_steps(4)?;
        let bound = &mut Arc::make_mut(&mut function).bound_arguments;
        arguments.into_iter().for_each(|argument| bound.push(argument));
        self.meter.charge_new_value(Value::Function(function))
    }

    /// Returns the function stored under the key `name` if `receiver` is a map that has one, so that `map.name()` can call it.
    fn method_stored_in_map(&self, receiver: &Value, name: NameId) -> Option<Arc<FnPointer>> {
        let map = receiver.as_map().filter(|_| receiver.size().unserializable_count > 0)?;
        match map.get(self.script.name_text(name))? {
            Value::Function(function) => Some(Arc::clone(function)),
            _ => None,
        }
    }

    /// Whether `receiver.name(arguments)` can change the receiver.
    pub(super) fn may_mutate_receiver(&self, receiver: &Value, name: NameId, arguments: &[Value]) -> bool {
        let info = &self.script.names[name.0];
        let binds_this = |argument: &Value| match argument {
            Value::Function(function) => self.uses_this(function) || info.text == "call",
            _ => false,
        };
        info.is_mutating_builtin
            || self.script.find_function(name, arguments.len(), Some(receiver)).is_some()
            || self.method_stored_in_map(receiver, name).is_some()
            || (!matches!(receiver, Value::Function(_)) && arguments.iter().any(binds_this))
    }

    /// Whether calling `function` can modify the value bound to `this`. That is the case for a script function that uses `this`,
    /// and for a mutating built-in.
    pub(super) fn uses_this(&self, function: &FnPointer) -> bool {
        let name = self.script.lookup_name(&function.name);
        match name.map(|name| &self.script.names[name.0].overload_indices) {
            Some(functions) if !functions.is_empty() => {
                functions.iter().any(|index| self.script.functions[*index].uses_this)
            }
            _ => super::function_names::is_mutating_builtin(&function.name),
        }
    }

    /// Evaluates the method call `receiver.name(arguments)`.
    pub(super) fn call_method(
        &mut self,
        receiver: &mut Value,
        name: NameId,
        mut arguments: Vec<Value>,
        position: Position,
    ) -> EvalResult {
        self.call_position = position;
        let text = self.script.name_text(name);
        if text == "call" && !matches!(receiver, Value::Function(_)) {
            let function = if arguments.is_empty() { receiver.clone() } else { arguments.remove(0) };
            let Value::Function(function) = function else { return type_mismatch_error("Fn", &function) };
            return self.call_function_pointer(&function, Some(receiver), arguments);
        }
        if let Some(function) = self.method_stored_in_map(receiver, name) {
            return self.call_function_pointer(&function, Some(receiver), arguments);
        }
        match self.script.find_function(name, arguments.len(), Some(receiver)) {
            Some(function) => self.call_script_fn(function, Some(receiver), arguments, PassingMode::Copied),
            None => self.call_builtin(text, receiver, arguments),
        }
    }

    /// Finds the script function that `function` would call, given `extra_argument_count` arguments in addition to its bound
    /// ones. Returns `None` if the script defines no matching function.
    pub(super) fn resolve_function_pointer(
        &self,
        function: &FnPointer,
        extra_argument_count: usize,
        this: Option<&Value>,
    ) -> Option<&'a FunctionDefinition> {
        let arity = function.bound_arguments.len() + extra_argument_count;
        self.script.find_function(self.script.lookup_name(&function.name)?, arity, this)
    }

    /// Calls a function pointer. A built-in receives `this` as its first argument.
    pub(super) fn call_function_pointer(
        &mut self,
        function: &FnPointer,
        this: Option<&mut Value>,
        arguments: Vec<Value>,
    ) -> EvalResult {
        self.meter.charge_steps(4)?;
        self.meter.charge_string_scan(&function.name)?;
        let definition = self.resolve_function_pointer(function, arguments.len(), this.as_deref());
        let mut all = Vec::with_capacity(function.bound_arguments.len() + arguments.len());
        for value in function.bound_arguments.iter() {
            self.meter.charge_steps(1)?;
            all.push(match value {
                Value::CapturedVariable(cell) if definition.is_none() => {
                    self.captured_values[*cell].clone().unwrap_or_default()
                }
                value => value.clone(),
            });
            all.last().map_or(Ok(()), |value| self.meter.charge_copy(value))?;
        }
        all.extend(arguments);
        self.with_deeper_nesting(|machine| match (definition, this) {
            (Some(definition), this) => machine.call_script_fn(definition, this, all, PassingMode::Copied),
            (None, Some(this)) => machine.call_builtin(&function.name, this, all),
            (None, None) if all.is_empty() => machine.call_nullary_builtin(&function.name),
            (None, None) => machine.call_builtin(&function.name, &mut all.remove(0), all),
        })
    }
}
