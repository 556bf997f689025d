//! Routes a call of a built-in to its implementation, and implements those that accept any type.

use super::binary_operator::BinaryOp;
use super::error::*;
use super::evaluator::Evaluator;
use super::function_names::is_closure_name;
use super::meter::check_string_length;
use super::value::{Array, FnPointer, Map, Value};
use super::{format, rhai_builtins::call_rhai_builtin};
use rhai::{EvalAltResult, FnPtr, ImmutableString, Position};
use std::sync::Arc;

impl Evaluator<'_> {
    pub(super) fn call_nullary_builtin(&mut self, name: &str) -> EvalResult {
        match name {
            "exit" => Err(Box::new(EvalInterrupt::Exit)),
            "print" | "debug" => self.print(""),
            "get_fn_metadata_list" => self.function_metadata_list(None, None),
            _ => match self.host.call(name, &[], self.call_position, self.meter) {
                Some(outcome) => outcome,
                None => call_rhai_builtin(name, None, &[], self.meter),
            },
        }
    }

    /// Calls a built-in, or one of the host's functions, with `receiver` as its first argument.
    pub(super) fn call_builtin(
        &mut self,
        name: &str,
        receiver: &mut Value,
        mut args: Vec<Value>,
    ) -> EvalResult {
        self.meter.charge_steps(2)?;
        let position = self.call_position;
        let specific = match receiver {
            Value::Array(array) if args.is_empty() && name == "len" => {
                return Ok(Value::from_usize(array.len()));
            }
            Value::Array(_) => self.call_array_builtin(name, receiver, &args)?,
            Value::Map(_) => self.call_map_builtin(name, receiver, &args)?,
            Value::Function(function) if name == "call" => {
                return self.call_function_pointer(&Arc::clone(function), None, args);
            }
            _ => None,
        };
        let result = match specific {
            Some(result) => Some(result),
            None => self.call_fallback_builtin(name, receiver, &args)?,
        };
        if let Some(result) = result {
            return if result.is_container() { self.meter.charge_new_value(result) } else { Ok(result) };
        }
        args.insert(0, receiver.clone());
        let outcome = self.host.call(name, &args, position, self.meter);
        outcome.unwrap_or_else(|| call_rhai_builtin(name, Some(receiver), &args[1..], self.meter))
    }

    fn call_fallback_builtin(&mut self, name: &str, receiver: &mut Value, args: &[Value]) -> BuiltinResult {
        use Value::{Int, Str};
        let result = match (name, &*receiver, args) {
            ("min", Int(a), [Int(b)]) => Int(*a.min(b)),
            ("max", Int(a), [Int(b)]) => Int(*a.max(b)),
            ("type_of", _, []) => receiver.type_name().into(),
            ("take", _, []) => std::mem::take(receiver),
            ("exit", _, []) => return Err(Box::new(EvalInterrupt::Exit)),
            ("to_string" | "to_debug" | "print" | "debug", _, []) => {
                let mut text = String::new();
                let write = if name.ends_with("debug") { format::write_debug } else { format::write_display };
                write(receiver, &mut text, self.meter)?;
                if name.starts_with("to_") {
                    self.meter.charge_new_value(text.as_str().into())?
                } else {
                    self.print(&text)?
                }
            }
            ("append", Str(_), [item]) => {
                self.compound_assign(&BinaryOp::new("+"), receiver, item.clone())?;
                Value::Unit
            }
            ("curry", _, _) => self.curry(receiver.clone(), args.to_vec())?,
            ("name" | "is_anonymous", Value::Function(_), []) => self.read_property(receiver, name)?,
            ("Fn", Str(name), []) => Value::Function(self.create_function_pointer(name)?),
            ("pad", Str(text), [Int(length), padding @ (Str(_) | Value::Char(_))]) => {
                *receiver = self.pad_string(text, *length, padding)?;
                Value::Unit
            }
            ("is_shared", _, []) => Value::Bool(false),
            ("is_def_var", Str(name), []) => Value::Bool(
                self.script.lookup_name(name).and_then(|it| self.local_variable_index(it)).is_some(),
            ),
            ("is_def_fn", Str(name), [Int(arity)]) => self.is_function_defined(None, name, *arity)?,
            ("is_def_fn", Str(this_type), [Str(name), Int(arity)]) => {
                self.is_function_defined(Some(this_type), name, *arity)?
            }
            ("get_fn_metadata_list", Str(name), []) => self.function_metadata_list(Some(name), None)?,
            ("get_fn_metadata_list", Str(name), [Int(arity)]) => {
                self.function_metadata_list(Some(name), Some(*arity))?
            }
            ("parse_json", Str(text), []) => {
                self.meter.charge_steps(text.len() as u64)?;
                format::parse_json(text)?
            }
            ("tag" | "set_tag", ..) => {
                throw_text("values have no tags: keep the number in a map beside the value")?
            }
            // An operator called through a pointer, such as `Fn("+")`.
            (_, _, [right]) if BinaryOp::is_operator_symbol(name) => {
                self.apply_binary(&BinaryOp::new(name), receiver.clone(), right.clone())?
            }
            ("call" | "eval" | "Fn", ..) => {
                function_not_found_error(name, [&*receiver].into_iter().chain(args))?
            }
            _ => return Ok(None),
        };
        Ok(Some(result))
    }

    /// Creates a pointer to the function called `name`. Fails if `name` is not a valid function name; the function need not
    /// exist.
    pub(super) fn create_function_pointer(&mut self, name: &ImmutableString) -> EvalResult<Arc<FnPointer>> {
        self.meter.charge_steps(name.len() as u64)?;
        FnPtr::new(name.clone()).or_else(|error| rhai_runtime_error(*error))?;
        Ok(FnPointer::new(name.clone(), Array::default()))
    }

    /// Appends `padding` to `text` repeatedly until it is `length` characters long. Empty padding is an error here, whereas
    /// Rhai's own `pad` would loop forever.
    fn pad_string(&mut self, text: &str, length: i64, padding: &Value) -> EvalResult {
        let mut unit = String::new();
        format::write_display(padding, &mut unit, self.meter)?;
        let length = usize::try_from(length.max(0)).unwrap_or(usize::MAX);
        check_string_length(length)?;
        self.meter.charge_steps((text.len() + unit.len() + length) as u64 / 16)?;
        let missing = length.saturating_sub(text.chars().count());
        if missing > 0 && unit.is_empty() {
            return throw_text("pad needs a padding that is not empty");
        }
        let mut padded = text.to_owned();
        padded.extend(unit.chars().cycle().take(missing));
        check_string_length(padded.len())?;
        self.meter.charge_new_value(padded.as_str().into())
    }

    /// Evaluates `value.name` for a value that is not a map, such as `list.len`. Fails if the value's type has no such built-in
    /// property.
    pub(super) fn read_property(&mut self, value: &Value, name: &str) -> EvalResult {
        match (value, name) {
            (Value::Array(array), "len") => Ok(Value::from_usize(array.len())),
            (Value::Array(array), "is_empty") => Ok(Value::Bool(array.is_empty())),
            (Value::Function(function), "name") => Ok(Value::Str(function.name.clone())),
            (Value::Function(function), "is_anonymous") => Ok(Value::Bool(is_closure_name(&function.name))),
            _ if value.is_container() || matches!(value, Value::Unit) || name == "tag" => {
                let (type_name, name) = (value.type_name(), truncate_name(name));
                let text = format!("a value of type {type_name} has no property “{name}”");
                rhai_runtime_error(EvalAltResult::ErrorDotExpr(text, Position::NONE))
            }
            _ => {
                let getter = format!("get${}", truncate_name(name));
                call_rhai_builtin(&getter, Some(&mut value.clone()), &[], self.meter)
            }
        }
    }

    fn print(&mut self, text: &str) -> EvalResult {
        self.host.call("print", &[text.into()], self.call_position, self.meter).unwrap_or(Ok(Value::Unit))
    }

    fn is_function_defined(&mut self, this_type: Option<&str>, name: &str, arity: i64) -> EvalResult {
        self.meter.charge_steps(self.script.functions.len() as u64)?;
        Ok(Value::Bool(self.script.functions.iter().any(|function| {
            self.script.name_text(function.name) == name
                && usize::try_from(arity) == Ok(function.parameters.len())
                && function.this_type.as_deref() == this_type
        })))
    }

    /// Describes the program's functions, for `get_fn_metadata_list`.
    fn function_metadata_list(&mut self, name: Option<&str>, arity: Option<i64>) -> EvalResult {
        let script = self.script;
        let mut list = Vec::new();
        for function in &script.functions {
            self.meter.charge_steps(40 + 4 * function.parameters.len() as u64)?;
            let text = script.name_text(function.name);
            let arity_differs = arity.is_some_and(|it| usize::try_from(it) != Ok(function.parameters.len()));
            if arity_differs || name.is_some_and(|name| name != text) {
                continue;
            }
            let parameters: Vec<Value> =
                function.parameters.iter().map(|name| script.name_text(*name).into()).collect();
            let fields = [
                ("access", if function.is_private { "private" } else { "public" }.into()),
                ("is_anonymous", Value::Bool(is_closure_name(text))),
                ("name", text.into()),
                ("params", parameters.into()),
            ];
            list.push(Map::from_fields(fields).into());
        }
        self.meter.charge_new_value(list.into())
    }
}
