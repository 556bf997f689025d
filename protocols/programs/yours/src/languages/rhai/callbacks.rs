//! The array built-ins that take a callback, such as `map`, `filter` and `sort`.

use super::arrays::{clamp_offset, dedup_consecutive};
use super::error::{BuiltinResult, EvalResult, function_not_found_error};
use super::evaluator::Evaluator;
use super::value::{Array, FnPointer, Value};
use std::sync::Arc;

/// The built-ins whose callback may be given as a function name in a string, as in `list.map("double")`, as well as by a function
/// pointer.
const BUILTINS_ACCEPTING_CALLBACK_NAMES: &[&str] =
    &["map", "filter", "index_of", "some", "all", "dedup", "reduce", "reduce_rev", "sort", "drain", "retain"];

pub(super) fn is_true(value: &Value) -> bool {
    matches!(value, Value::Bool(true))
}

impl Evaluator<'_> {
    /// Calls `callback` for one item of an array or a map. `leading_argument`, such as the accumulator of `reduce`, is passed
    /// first. The callback's remaining parameters decide how it gets the item: as `this` if it has none, as an argument if it has
    /// one, and as an argument followed by `index` if it has two.
    pub(super) fn invoke_callback_on_item(
        &mut self,
        callback: &FnPointer,
        item: &mut Value,
        leading_argument: Option<Value>,
        index: Option<usize>,
    ) -> EvalResult {
        let mut arguments: Vec<Value> = leading_argument.into_iter().collect();
        let accepts =
            |extra| self.resolve_function_pointer(callback, arguments.len() + extra, Some(item)).is_some();
        let extra = (0..2 + usize::from(index.is_some())).find(|extra| accepts(*extra));
        let is_plain_builtin = extra.is_none() && arguments.is_empty() && callback.bound_arguments.is_empty();
        if extra == Some(0) || is_plain_builtin {
            return self.call_function_pointer(callback, Some(item), arguments);
        }
        arguments.push(item.clone());
        arguments.extend(index.filter(|_| extra == Some(2)).map(Value::from_usize));
        self.call_function_pointer(callback, None, arguments)
    }

    /// Calls `callback` for the item at `index`. A shared array is copied on write only if the callback can modify the item.
    fn invoke_callback_at_index(
        &mut self,
        array: &mut Arc<Array>,
        index: usize,
        callback: &FnPointer,
        leading_argument: Option<Value>,
    ) -> EvalResult {
        if self.uses_this(callback) {
            Arc::make_mut(array).update_item_at(index, |item| {
                self.invoke_callback_on_item(callback, item, leading_argument, Some(index))
            })
        } else {
            self.invoke_callback_on_item(callback, &mut array[index].clone(), leading_argument, Some(index))
        }
    }

    /// Calls a built-in that takes a callback, or returns `None` if there is none that takes these arguments.
    pub(super) fn call_callback_builtin(
        &mut self,
        name: &str,
        receiver: &mut Value,
        arguments: &[Value],
    ) -> BuiltinResult {
        let (callback, rest) = match (name, arguments) {
            ("zip", [other @ Value::Array(_), Value::Function(callback)]) => {
                (Arc::clone(callback), std::slice::from_ref(other))
            }
            ("push" | "contains" | "curry", _) => return Ok(None),
            (_, [Value::Function(callback), rest @ ..]) => (Arc::clone(callback), rest),
            (_, [Value::Str(text), rest @ ..]) if BUILTINS_ACCEPTING_CALLBACK_NAMES.contains(&name) => {
                // `index_of("x")` searches for the string unless the program has a function of that name.
                let known = self.script.lookup_name(text);
                let is_function =
                    known.is_some_and(|it| !self.script.names[it.0].overload_indices.is_empty());
                if name == "index_of" && !is_function {
                    return Ok(None);
                }
                (self.create_function_pointer(text)?, rest)
            }
            _ => return Ok(None),
        };
        // The callback receives copies of the items, and may change the variable that holds the array.
        self.meter.charge_copy(receiver)?;
        let Value::Array(array) = receiver else { return Ok(None) };
        let (callback, length) = (&*callback, array.len());
        let result = match (name, rest) {
            ("for_each", []) => {
                let takes_index = self.needs_index_argument(callback, 0);
                for index in 0..length {
                    let arguments = takes_index.then(|| Value::from_usize(index)).into_iter().collect();
                    Arc::make_mut(array).update_item_at(index, |item| {
                        self.call_function_pointer(callback, Some(item), arguments)
                    })?;
                }
                Value::Unit
            }
            ("map", []) => self.build_array(length, |machine, index| {
                machine.invoke_callback_at_index(array, index, callback, None)
            })?,
            ("zip", [Value::Array(other)]) => {
                let takes_index = self.needs_index_argument(callback, 2);
                self.build_array(length.min(other.len()), |machine, index| {
                    let pair = [array[index].clone(), other[index].clone()];
                    let arguments = pair.into_iter().chain(takes_index.then(|| Value::from_usize(index)));
                    machine.call_function_pointer(callback, None, arguments.collect())
                })?
            }
            ("filter" | "drain" | "retain", []) => {
                let (mut accepted, mut rejected) = (Vec::new(), Vec::new());
                for index in 0..length {
                    let passes = is_true(&self.invoke_callback_at_index(array, index, callback, None)?);
                    if passes { &mut accepted } else { &mut rejected }.push(array[index].clone());
                }
                let (result, remaining) =
                    if name == "retain" { (rejected, accepted) } else { (accepted, rejected) };
                if name != "filter" {
                    *receiver = remaining.into();
                }
                result.into()
            }
            ("some" | "all", []) | ("index_of" | "find" | "find_map", [] | [Value::Int(_)]) => {
                let start = rest.first().and_then(Value::as_int).map_or(0, |at| clamp_offset(length, at));
                self.find_item_with_callback(name, array, start, callback)?
            }
            ("reduce" | "reduce_rev", [] | [_]) => {
                let mut total = rest.first().cloned().unwrap_or_default();
                for count in 0..length {
                    let index = if name == "reduce" { count } else { length - 1 - count };
                    total = self.invoke_callback_at_index(array, index, callback, Some(total))?;
                }
                total
            }
            ("dedup", []) => {
                // As in Rhai, an error in the callback means that the items differ. Exceeding a limit is still an error.
                let is_repeat = |a: &_, b: &_| match self.call_comparator(callback, a, b) {
                    Err(error) if error.is_catchable() => self.meter.charge_steps(50).map(|()| false),
                    outcome => outcome.map(|verdict| is_true(&verdict)),
                };
                *receiver = dedup_consecutive(array, is_repeat)?.into();
                Value::Unit
            }
            ("sort" | "sort_by", []) => {
                *receiver = self.merge_sort(&array.to_contiguous(), callback)?.into();
                Value::Unit
            }
            ("order" | "order_by", []) => self.merge_sort(&array.to_contiguous(), callback)?.into(),
            _ => return function_not_found_error(name, std::iter::once(&*receiver).chain(arguments)),
        };
        Ok(Some(result))
    }

    /// Whether `callback` expects the item's index as an extra argument: it accepts `arity + 1` arguments, but not `arity`.
    fn needs_index_argument(&self, callback: &FnPointer, arity: usize) -> bool {
        let accepts = |count| self.resolve_function_pointer(callback, count, None).is_some();
        !accepts(arity) && accepts(arity + 1)
    }

    /// Builds an array item by item, failing as soon as it is too large.
    fn build_array(
        &mut self,
        length: usize,
        mut make: impl FnMut(&mut Self, usize) -> EvalResult,
    ) -> EvalResult {
        let (mut items, mut bytes) = (Vec::with_capacity(length), 0);
        for index in 0..length {
            let item = make(self, index)?;
            bytes += item.size().bytes;
            self.meter.check_value_bytes(bytes)?;
            items.push(item);
        }
        Ok(items.into())
    }

    /// Implements `some`, `all`, `index_of`, `find` and `find_map`, which stop at the first item that decides their result.
    fn find_item_with_callback(
        &mut self,
        name: &str,
        array: &mut Arc<Array>,
        start: usize,
        callback: &FnPointer,
    ) -> EvalResult {
        for index in start..array.len() {
            let verdict = self.invoke_callback_at_index(array, index, callback, None)?;
            match (name, is_true(&verdict)) {
                ("some", true) | ("all", false) => return Ok(Value::Bool(name == "some")),
                ("index_of", true) => return Ok(Value::from_usize(index)),
                ("find", true) => return Ok(array[index].clone()),
                ("find_map", _) if !matches!(verdict, Value::Unit) => return Ok(verdict),
                _ => {}
            }
        }
        Ok(match name {
            "some" | "all" => Value::Bool(name == "all"),
            "index_of" => Value::Int(-1),
            _ => Value::Unit,
        })
    }

    fn call_comparator(&mut self, callback: &FnPointer, a: &Value, b: &Value) -> EvalResult {
        self.meter.charge_copy(a)?;
        self.meter.charge_copy(b)?;
        self.call_function_pointer(callback, None, vec![a.clone(), b.clone()])
    }

    /// A stable sort that tolerates an inconsistent comparison, on which the standard library's sort may panic.
    fn merge_sort(&mut self, items: &[Value], callback: &FnPointer) -> EvalResult<Vec<Value>> {
        if items.len() < 2 {
            return Ok(items.to_vec());
        }
        let (left, right) = items.split_at(items.len() / 2);
        let mut left = self.merge_sort(left, callback)?.into_iter().peekable();
        let mut right = self.merge_sort(right, callback)?.into_iter().peekable();
        let mut merged = Vec::with_capacity(items.len());
        while let (Some(earlier), Some(later)) = (left.peek(), right.peek()) {
            let verdict = self.call_comparator(callback, later, earlier)?;
            let later_is_less = matches!(verdict, Value::Int(..0) | Value::Bool(true));
            merged.extend(if later_is_less { right.next() } else { left.next() });
        }
        merged.extend(left.chain(right));
        Ok(merged)
    }
}
