//! Evaluates statements and expressions, and holds the variables.

use super::error::{
    EvalInterrupt, EvalResult, rhai_runtime_error, throw_text, truncate_name, type_mismatch_error,
};
use super::meter::{ResourceMeter, limit_exceeded_error};
use super::syntax::{Expr, ExprKind, ForLoop, LoopExpr, NameId, Script, SwitchExpr};
use super::value::{Array, FnPointer, Map, SCALAR_SIZE_BYTES, Value};
use super::{format, rhai_builtins};
use rhai::{EvalAltResult, ImmutableString, Position};
use sim::prelude::*;

/// The maximum number of variables in one function.
const MAX_VARIABLES_PER_FUNCTION: usize = 200;
/// The maximum nesting of expressions across all active calls. It keeps the recursive interpreter from overflowing its own stack.
const MAX_EVALUATION_DEPTH: u32 = 300;

/// The functions through which a program acts on its node.
pub trait Host {
    /// Calls the host function `name`, such as `send`, from source position `at`. Returns `None` if no function of that name
    /// takes these arguments. The argument of `print` is already formatted as text.
    fn call(
        &mut self,
        name: &str,
        args: &[Value],
        at: Position,
        meter: &mut ResourceMeter,
    ) -> Option<EvalResult>;
}

/// How arguments are passed to a function that the program defines.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum PassingMode {
    /// Arguments are passed by value, and the caller has already charged the meter for copying them.
    Copied,
    /// Arguments are passed by value, but the cost of copying one is charged only if the function changes or captures it. Passing
    /// a long log to a helper that only reads it is therefore cheap.
    Borrowed,
    /// Arguments are passed by value, and the function can also access the caller's variables. Rhai writes such a call as `f!()`.
    CopiedWithCallerVariables,
}

pub(super) struct Variable {
    pub name: NameId,
    /// The variable's value. Once a closure captures the variable, this is a [`Value::CapturedVariable`] that refers to the
    /// value.
    pub value: Value,
    pub is_constant: bool,
    /// Whether this is a parameter whose copy has not been charged to the meter yet. The charge is made when the parameter is
    /// first changed or captured.
    pub is_copy_deferred: bool,
}

/// The constants that a program's top-level statements have defined.
#[derive(Default)]
pub struct Globals {
    variables: Vec<Variable>,
    /// The values of the variables that top-level closures have captured, indexed by [`Value::CapturedVariable`]. Each event
    /// starts with a fresh copy, so nodes cannot communicate through them.
    captured_values: Vec<Option<Value>>,
}

impl Globals {
    pub fn get(&self, script: &Script, name: &str) -> Option<&Value> {
        self.variables.iter().rfind(|it| script.name_text(it.name) == name).map(|it| &it.value)
    }

    /// The name of the first top-level variable that was declared with `let` instead of `const`, if there is one.
    pub fn first_non_constant_name<'a>(&self, script: &'a Script) -> Option<&'a str> {
        self.variables.iter().find(|it| !it.is_constant).map(|it| script.name_text(it.name))
    }
}

/// Receives the source line of every statement, condition and `switch` arm that runs. The default records nothing.
#[derive(Default)]
pub struct LineRecorder<'a> {
    /// Whether each line has run, indexed by its number.
    pub reached: &'a mut [bool],
    /// Collects the lines of an event that is being explained.
    pub in_this_event: Option<&'a mut SortedSet<u32>>,
}

impl<'a> LineRecorder<'a> {
    pub fn new(reached: &'a mut [bool]) -> Self {
        Self { reached, in_this_event: None }
    }
}

/// The interpreter's state while it runs one handler, or the program's top-level statements.
pub struct Evaluator<'a> {
    pub(super) script: &'a Script,
    globals: &'a Globals,
    pub(super) host: &'a mut dyn Host,
    pub(super) meter: &'a mut ResourceMeter,
    /// The variables of all active calls. The current function's begin at `frame_start_index`.
    pub(super) variables: Vec<Variable>,
    pub(super) frame_start_index: usize,
    /// The values of the variables that closures have captured, indexed by [`Value::CapturedVariable`]. An entry is `None` while
    /// its value is taken out to be modified.
    pub(super) captured_values: Vec<Option<Value>>,
    pub(super) this: Option<Value>,
    pub(super) call_depth: u32,
    /// The source position of the current function call, which is passed to [`Host::call`].
    pub(super) call_position: Position,
    nesting_depth: u32,
    lines: LineRecorder<'a>,
}

impl<'a> Evaluator<'a> {
    pub fn new(
        script: &'a Script,
        globals: &'a Globals,
        host: &'a mut dyn Host,
        meter: &'a mut ResourceMeter,
    ) -> Self {
        Self {
            script,
            globals,
            host,
            meter,
            variables: Vec::new(),
            frame_start_index: 0,
            captured_values: Vec::new(),
            this: None,
            call_depth: 0,
            call_position: Position::NONE,
            nesting_depth: 0,
            lines: LineRecorder::default(),
        }
    }

    pub fn with_line_recorder(self, lines: LineRecorder<'a>) -> Self {
        Self { lines, ..self }
    }

    #[inline]
    fn record_executed_line(&mut self, expression: &Expr) {
        let Some(line) = expression.position.line() else { return };
        if let Some(flag) = self.lines.reached.get_mut(line) {
            *flag = true;
        }
        if let Some(lines) = &mut self.lines.in_this_event {
            lines.insert(line as u32);
        }
    }

    /// Runs the statements outside of functions.
    pub fn run_top_level(mut self) -> EvalResult<Globals> {
        match self.run_statements(&self.script.top_level_statements) {
            Err(error) if !matches!(*error, EvalInterrupt::Return(_) | EvalInterrupt::Exit) => Err(error),
            _ => Ok(Globals { variables: self.variables, captured_values: self.captured_values }),
        }
    }

    /// Calls the program's function `name` with `argument`, and with `state` as `this`. A function that declares no parameter is
    /// called without the argument. Does nothing if there is no such function.
    pub fn run_handler(mut self, name: &str, argument: Value, state: &mut Value) -> EvalResult<()> {
        let script = self.script;
        let with_arity = |arity| script.find_function(script.lookup_name(name)?, arity, Some(state));
        let Some(handler) = with_arity(1).or_else(|| with_arity(0)) else { return Ok(()) };
        self.load_captured_constants()?;
        let arguments = std::iter::once(argument).take(handler.parameters.len()).collect();
        match self.call_script_fn(handler, Some(state), arguments, PassingMode::Copied) {
            Err(interrupt) if !matches!(*interrupt, EvalInterrupt::Exit) => Err(interrupt),
            _ => self.meter.check_value_limits(state),
        }
    }

    /// Calls the program's function `name` with one argument and without `this`. Returns `()` if there is no such function.
    pub fn run_function(mut self, name: &str, argument: Value) -> EvalResult {
        let script = self.script;
        let function = script.lookup_name(name).and_then(|name| script.find_function(name, 1, None));
        let Some(function) = function else { return Ok(Value::Unit) };
        self.load_captured_constants()?;
        self.call_script_fn(function, None, vec![argument], PassingMode::Borrowed)
    }

    fn load_captured_constants(&mut self) -> EvalResult<()> {
        let cells = &self.globals.captured_values;
        self.meter.charge_steps(cells.len() as u64)?;
        self.meter.charge_allocation(cells.iter().flatten().map(|value| value.size().bytes).sum())?;
        self.captured_values = cells.clone();
        Ok(())
    }

    /// Evaluates an expression to a value that the caller may keep. Unlike `evaluate_without_copy_charge`, it charges for a copy if the
    /// value is read from a variable or from `this`.
    #[inline]
    pub(super) fn evaluate(&mut self, expr: &'a Expr) -> EvalResult {
        let value = self.evaluate_without_copy_charge(expr)?;
        if matches!(expr.kind, ExprKind::Variable(_) | ExprKind::This | ExprKind::AccessChain(..)) {
            self.meter.charge_copy(&value).map_err(|error| error.with_position_if_missing(expr.position))?;
        }
        Ok(value)
    }

    /// Evaluates an expression without charging the resource meter for a copy of the result. The result may share memory with a
    /// variable, so the caller must drop it before any variable changes. Otherwise that change would make an uncharged copy.
    pub(super) fn evaluate_without_copy_charge(&mut self, expression: &'a Expr) -> EvalResult {
        // Most expressions are leaves, which can skip the general dispatch.
        let leaf = match &expression.kind {
            _ if self.nesting_depth + 1 >= MAX_EVALUATION_DEPTH => None,
            ExprKind::Constant(value) => Some((value.clone(), 0)),
            ExprKind::This => self.this.clone().map(|this| (this, 0)),
            ExprKind::AccessChain(root, links) => self.try_read_property_chain(root, links),
            _ => None,
        };
        match leaf {
            Some((value, steps)) => self.meter.charge_steps(1 + steps).map(|()| value),
            None => self.with_deeper_nesting(|evaluator| evaluator.evaluate_by_kind(expression)),
        }
        .map_err(|interrupt| interrupt.with_position_if_missing(expression.position))
    }

    /// Runs `inner` one nesting level deeper and charges one step. Fails if that would exceed [`MAX_EVALUATION_DEPTH`].
    #[inline]
    pub(super) fn with_deeper_nesting(&mut self, inner: impl FnOnce(&mut Self) -> EvalResult) -> EvalResult {
        self.meter.charge_steps(1)?;
        if self.nesting_depth >= MAX_EVALUATION_DEPTH {
            let text = format!("calls and expressions nest more than {MAX_EVALUATION_DEPTH} deep");
            return limit_exceeded_error(text);
        }
        self.nesting_depth += 1;
        let outcome = inner(self);
        self.nesting_depth -= 1;
        outcome
    }

    #[inline(never)]
    fn evaluate_by_kind(&mut self, expression: &'a Expr) -> EvalResult {
        match &expression.kind {
            ExprKind::Constant(value) => Ok(value.clone()),
            ExprKind::Variable(name) => self.read_variable(*name),
            ExprKind::This => self.this.clone().map_or_else(unbound_this_error, Ok),
            ExprKind::AccessChain(root, links) => self.evaluate_chain(root, links),
            ExprKind::Call(call) => self.evaluate_call(call, expression.position),
            ExprKind::Unary(operator, operand) => self.evaluate_unary(operator, operand),
            ExprKind::Binary(parts) => self.evaluate_binary(&parts.0, &parts.1, &parts.2),
            ExprKind::Assign(parts) => self.assign(&parts.0, parts.1.as_ref(), &parts.2),
            ExprKind::InterpolatedString(parts) => self.interpolate(parts),
            ExprKind::Array(items) => self.evaluate_array(items),
            ExprKind::Map(keys, entries) => self.evaluate_map(keys, entries),
            ExprKind::And(parts) => self.evaluate_short_circuit(parts, false),
            ExprKind::Or(parts) => self.evaluate_short_circuit(parts, true),
            ExprKind::Coalesce(parts) => self.evaluate_coalesce(parts),
            ExprKind::Block(statements) => self.run_block(statements),
            ExprKind::If(condition, then, otherwise) => {
                let branch = if self.evaluate_condition(condition)? { then } else { otherwise };
                self.run_block(branch)
            }
            ExprKind::Switch(switch) => self.evaluate_switch(switch),
            ExprKind::Loop(repeat) => self.run_loop(repeat),
            ExprKind::For(each) => self.run_for_loop(each),
            ExprKind::Let { name, is_constant, value } => self.define_variable(*name, *is_constant, value),
            ExprKind::Try(body, variable, handler) => self.run_try(body, *variable, handler),
            ExprKind::Break(value) => self.interrupt_with_value(value, EvalInterrupt::Break),
            ExprKind::Continue => Err(Box::new(EvalInterrupt::Continue)),
            ExprKind::Return(value) => self.interrupt_with_value(value, EvalInterrupt::Return),
            ExprKind::Throw(value) => {
                self.interrupt_with_value(value, |value| EvalInterrupt::Thrown(value, Position::NONE))
            }
            ExprKind::CaptureVariables(names) => self.capture_variables(names),
            ExprKind::Unsupported => throw_text("this syntax is not supported"),
        }
    }

    // --- variables ---

    /// The index in `variables` of the current function's innermost variable called `name`, if there is one.
    pub(super) fn local_variable_index(&self, name: NameId) -> Option<usize> {
        let first = self.frame_start_index;
        self.variables[first..].iter().rposition(|variable| variable.name == name).map(|index| first + index)
    }

    /// Looks up a local variable or, failing that, a global constant.
    fn lookup_variable(&self, name: NameId) -> Option<&Variable> {
        let local = self.local_variable_index(name).map(|index| &self.variables[index]);
        local.or_else(|| self.globals.variables.iter().rfind(|variable| variable.name == name))
    }

    /// Evaluates an identifier to a local variable, a global constant, or a pointer to the function of that name.
    pub(super) fn read_variable(&self, name: NameId) -> EvalResult {
        let info = &self.script.names[name.0];
        match self.lookup_variable(name) {
            Some(Variable { value: Value::CapturedVariable(cell), .. }) => {
                self.captured_values[*cell].clone().map_or_else(|| self.data_race_error(name), Ok)
            }
            Some(variable) => Ok(variable.value.clone()),
            None if info.overload_indices.is_empty() => rhai_runtime_error(
                EvalAltResult::ErrorVariableNotFound(truncate_name(&info.text), Position::NONE),
            ),
            None => Ok(Value::Function(FnPointer::new(info.text.clone(), Array::default()))),
        }
    }

    pub(super) fn data_race_error<T>(&self, name: NameId) -> EvalResult<T> {
        let name = truncate_name(self.script.name_text(name));
        rhai_runtime_error(EvalAltResult::ErrorDataRace(name, Position::NONE))
    }

    pub(super) fn push_variable(&mut self, name: NameId, value: Value, is_constant: bool) -> EvalResult<()> {
        if self.variables.len() - self.frame_start_index >= MAX_VARIABLES_PER_FUNCTION {
            let text = format!("a function has at most {MAX_VARIABLES_PER_FUNCTION} variables");
            return limit_exceeded_error(text);
        }
        self.variables.push(Variable { name, value, is_constant, is_copy_deferred: false });
        Ok(())
    }

    /// Charges the resource meter for copying the variable at `variable_index`, if that charge is still outstanding. It is
    /// outstanding only for a parameter passed with [`PassingMode::Borrowed`]. Call this before changing or capturing the
    /// variable.
    pub(super) fn charge_deferred_copy(&mut self, variable_index: usize) -> EvalResult<()> {
        let variable = &mut self.variables[variable_index];
        let is_due = std::mem::take(&mut variable.is_copy_deferred);
        if is_due { self.meter.charge_copy(&variable.value) } else { Ok(()) }
    }

    /// Whether `argument` can be passed to a function without charging for a copy up front. That is safe if the call cannot
    /// change the original. A function called without `this` can reach its caller's variables only through closures, so the
    /// result is false only if `argument` reads a captured variable.
    pub(super) fn can_pass_by_borrow(&self, argument: &Expr) -> bool {
        match &argument.kind {
            ExprKind::AccessChain(root, _) => self.can_pass_by_borrow(root),
            ExprKind::Variable(name) => {
                !self.lookup_variable(*name).is_some_and(|it| matches!(it.value, Value::CapturedVariable(_)))
            }
            _ => true,
        }
    }

    fn define_variable(&mut self, name: NameId, is_constant: bool, value: &'a Expr) -> EvalResult {
        let value = self.evaluate(value)?;
        self.push_variable(name, value, is_constant)?;
        Ok(Value::Unit)
    }

    fn capture_variables(&mut self, names: &[NameId]) -> EvalResult {
        for name in names {
            self.meter.charge_steps(1)?;
            let Some(index) = self.local_variable_index(*name) else { continue };
            self.charge_deferred_copy(index)?;
            let variable = &mut self.variables[index].value;
            if !matches!(variable, Value::CapturedVariable(_)) {
                self.meter.charge_allocation(SCALAR_SIZE_BYTES)?;
                let value = std::mem::replace(variable, Value::CapturedVariable(self.captured_values.len()));
                self.captured_values.push(Some(value));
            }
        }
        Ok(Value::Unit)
    }

    // --- expressions ---

    fn interpolate(&mut self, parts: &'a [Expr]) -> EvalResult {
        let mut text = String::new();
        for part in parts {
            let value = self.evaluate_without_copy_charge(part)?;
            format::write_display(&value, &mut text, self.meter)?;
        }
        self.meter.charge_new_value(text.as_str().into())
    }

    fn evaluate_array(&mut self, items: &'a [Expr]) -> EvalResult {
        let values = self.evaluate_expressions(items)?;
        self.charge_container_literal(values.into(), items.len())
    }

    fn evaluate_map(&mut self, keys: &Arc<Vec<ImmutableString>>, entries: &'a [(usize, Expr)]) -> EvalResult {
        self.meter.charge_steps(keys.len() as u64 / 4)?;
        let mut values = vec![Value::Unit; keys.len()];
        for (index, value) in entries {
            values[*index] = self.evaluate(value)?;
        }
        self.charge_container_literal(Map::with_keys(Arc::clone(keys), values).into(), entries.len())
    }

    /// Charges for building an array or map literal of `item_count` items, checks its size and depth, and returns it. The caller
    /// has already charged for the items themselves.
    fn charge_container_literal(&mut self, mut value: Value, item_count: usize) -> EvalResult {
        self.meter.charge_steps(4)?;
        self.meter.charge_allocation((4 + item_count as u64) * SCALAR_SIZE_BYTES)?;
        self.meter.check_value_limits(&mut value)?;
        Ok(value)
    }

    pub(super) fn evaluate_expressions(&mut self, expressions: &'a [Expr]) -> EvalResult<Vec<Value>> {
        self.meter.charge_item_moves(expressions.len())?;
        let mut values = Vec::with_capacity(expressions.len());
        for expression in expressions {
            values.push(self.evaluate(expression)?);
        }
        Ok(values)
    }

    fn evaluate_condition(&mut self, expression: &'a Expr) -> EvalResult<bool> {
        self.record_executed_line(expression);
        match self.evaluate_without_copy_charge(expression)? {
            Value::Bool(flag) => Ok(flag),
            other => type_mismatch_error("bool", &other)
                .map_err(|error| error.with_position_if_missing(expression.position)),
        }
    }

    fn evaluate_short_circuit(&mut self, parts: &'a [Expr], deciding_value: bool) -> EvalResult {
        for part in parts {
            if self.evaluate_condition(part)? == deciding_value {
                return Ok(Value::Bool(deciding_value));
            }
        }
        Ok(Value::Bool(!deciding_value))
    }

    fn evaluate_coalesce(&mut self, parts: &'a [Expr]) -> EvalResult {
        for part in parts {
            match self.evaluate(part)? {
                Value::Unit => {}
                value => return Ok(value),
            }
        }
        Ok(Value::Unit)
    }

    // --- control flow ---

    /// Runs statements and returns the last one's value. The variables that they define stay in scope.
    pub(super) fn run_statements(&mut self, statements: &'a [Expr]) -> EvalResult {
        let Some((last, others)) = statements.split_last() else { return Ok(Value::Unit) };
        for statement in others {
            self.record_executed_line(statement);
            self.evaluate_without_copy_charge(statement)?;
        }
        self.record_executed_line(last);
        self.evaluate(last)
    }

    fn run_block(&mut self, statements: &'a [Expr]) -> EvalResult {
        self.with_new_scope(|evaluator| evaluator.run_statements(statements))
    }

    fn with_new_scope(&mut self, inner: impl FnOnce(&mut Self) -> EvalResult) -> EvalResult {
        let count = self.variables.len();
        let outcome = inner(self);
        self.variables.truncate(count);
        outcome
    }

    fn interrupt_with_value(&mut self, value: &'a Expr, interrupt: fn(Value) -> EvalInterrupt) -> EvalResult {
        self.meter.charge_steps(2)?;
        Err(Box::new(interrupt(self.evaluate(value)?)))
    }

    fn evaluate_switch(&mut self, switch: &'a SwitchExpr) -> EvalResult {
        let subject = self.evaluate(&switch.subject)?;
        self.meter.charge_steps((subject.size().bytes / 8) + switch.range_cases.len() as u64 / 2)?;
        let hash = rhai_builtins::switch_case_hash(&subject);
        let arms = hash.and_then(|hash| switch.arms_by_literal_hash.get(&hash)).into_iter().flatten();
        let number = subject.as_int().map(rhai::Dynamic::from_int);
        let ranges =
            switch.range_cases.iter().filter(|range| number.as_ref().is_some_and(|it| range.contains(it)));
        for arm in arms.copied().chain(ranges.map(rhai::RangeCase::index)) {
            let (guard, result) = &switch.arms[arm];
            if self.evaluate_condition(guard)? {
                self.record_executed_line(result);
                return self.evaluate(result);
            }
        }
        let Some(arm) = switch.default_arm else { return Ok(Value::Unit) };
        let (_, default) = &switch.arms[arm];
        self.record_executed_line(default);
        self.evaluate(default)
    }

    /// Runs a loop's body once. Returns the loop's value if the body breaks.
    fn run_loop_body(&mut self, body: &'a [Expr]) -> EvalResult<Option<Value>> {
        self.meter.charge_steps(1)?;
        match self.run_block(body) {
            Ok(_) => Ok(None),
            Err(interrupt) => match *interrupt {
                EvalInterrupt::Continue => Ok(None),
                EvalInterrupt::Break(value) => Ok(Some(value)),
                _ => Err(interrupt),
            },
        }
    }

    fn run_loop(&mut self, repeat: &'a LoopExpr) -> EvalResult {
        let mut tests = repeat.checks_condition_first;
        while !tests || self.evaluate_condition(&repeat.condition)? != repeat.exits_when_condition_is {
            if let Some(value) = self.run_loop_body(&repeat.body)? {
                return Ok(value);
            }
            tests = true;
        }
        Ok(Value::Unit)
    }

    fn run_for_loop(&mut self, for_loop: &'a ForLoop) -> EvalResult {
        let source = self.evaluate(&for_loop.iterable)?;
        let mut items = rhai_builtins::ForLoopItems::from_value(source)
            .map_err(|interrupt| interrupt.with_position_if_missing(for_loop.iterable.position))?;
        self.with_new_scope(|evaluator| {
            let first = evaluator.variables.len();
            for name in std::iter::once(for_loop.item_variable).chain(for_loop.counter_variable) {
                evaluator.push_variable(name, Value::Unit, false)?;
            }
            let mut count = 0;
            while let Some(item) = items.next(evaluator.meter)? {
                // As in Rhai, all iterations share one variable, which closures may have captured.
                let values = [item, Value::Int(count)];
                for (variable, value) in evaluator.variables[first..].iter_mut().zip(values) {
                    match variable.value {
                        Value::CapturedVariable(cell) => evaluator.captured_values[cell] = Some(value),
                        _ => variable.value = value,
                    }
                }
                if let Some(value) = evaluator.run_loop_body(&for_loop.body)? {
                    return Ok(value);
                }
                count += 1;
            }
            Ok(Value::Unit)
        })
    }

    fn run_try(&mut self, body: &'a [Expr], variable: Option<NameId>, handler: &'a [Expr]) -> EvalResult {
        let error = match self.run_block(body) {
            Err(error) if error.is_catchable() => error,
            outcome => return outcome,
        };
        self.meter.charge_steps(100)?;
        let handled = self.with_new_scope(|evaluator| {
            if let Some(name) = variable {
                let caught = evaluator.meter.charge_new_value(error.to_caught_error_value())?;
                evaluator.push_variable(name, caught, false)?;
            }
            evaluator.run_statements(handler)
        });
        match handled {
            // A bare `throw` rethrows.
            Err(interrupt) if matches!(*interrupt, EvalInterrupt::Thrown(Value::Unit, _)) => Err(error),
            outcome => outcome.map(|_| Value::Unit),
        }
    }
}

pub(super) fn unbound_this_error<T>() -> EvalResult<T> {
    rhai_runtime_error(EvalAltResult::ErrorUnboundThis(Position::NONE))
}
