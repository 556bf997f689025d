//! The array built-ins that take no callback.

use super::error::{BuiltinResult, EvalResult, rhai_runtime_error};
use super::evaluator::Evaluator;
use super::value::{Array, SCALAR_SIZE_BYTES, Value};
use rhai::{EvalAltResult, Position};
use std::cmp::Ordering;
use std::ops::{Range, RangeInclusive};
use std::sync::Arc;

/// When an array is searched, comparing this many items costs one step of the program's computation budget.
const COMPARISONS_PER_BUDGET_STEP: usize = 4;

/// Describes how a built-in such as `push` or `remove` changes an array. It holds the range to replace, the new items, and a
/// function that turns the removed items into the built-in's return value.
type SplicePlan = (Range<usize>, Vec<Value>, fn(Vec<Value>) -> Value);

/// Converts a script's `index` to a position in an array of `length` items, or returns `None` if it is out of bounds. A negative
/// index counts from the end.
pub(super) fn resolve_index(length: usize, index: i64) -> Option<usize> {
    let distance = usize::try_from(index.unsigned_abs()).ok()?;
    if index < 0 { length.checked_sub(distance) } else { (distance < length).then_some(distance) }
}

/// An offset clamped to `0..=length`. A negative offset counts from the end.
pub(super) fn clamp_offset(length: usize, offset: i64) -> usize {
    resolve_index(length, offset).unwrap_or(if offset < 0 { 0 } else { length })
}

/// A count clamped to `0..=limit`.
fn clamp_count(count: i64, limit: usize) -> usize {
    usize::try_from(count.max(0)).map_or(limit, |count| count.min(limit))
}

/// Converts the `arguments` of an array built-in, either `start, count` or a range, to an index range clamped to `length`.
/// Returns `None` for any other arguments.
fn range_from_arguments(length: usize, arguments: &[Value]) -> Option<Range<usize>> {
    let (start, count) = match arguments {
        [Value::Int(start), Value::Int(count)] => (*start, *count),
        [Value::Opaque(range)] => {
            let (start, end, extra) = match range.read_lock::<Range<i64>>() {
                Some(range) => (range.start, range.end, 0),
                None => range.read_lock::<RangeInclusive<i64>>().map(|it| (*it.start(), *it.end(), 1))?,
            };
            let start = start.max(0);
            (start, end.saturating_sub(start).saturating_add(extra))
        }
        _ => return None,
    };
    let start = clamp_offset(length, start);
    Some(start..start + clamp_count(count, length - start))
}

/// Copies the items, except each one that `is_repeat` considers a repeat of the last item copied.
pub(super) fn dedup_consecutive(
    items: &Array,
    mut is_repeat: impl FnMut(&Value, &Value) -> EvalResult<bool>,
) -> EvalResult<Vec<Value>> {
    let mut kept: Vec<Value> = Vec::new();
    for item in items.iter() {
        if !kept.last().map_or(Ok(false), |last| is_repeat(last, item))? {
            kept.push(item.clone());
        }
    }
    Ok(kept)
}

impl Evaluator<'_> {
    /// Calls a built-in on an array, or returns `None` if there is none that takes these arguments.
    pub(super) fn call_array_builtin(
        &mut self,
        name: &str,
        receiver: &mut Value,
        args: &[Value],
    ) -> BuiltinResult {
        if let Some(result) = self.call_callback_builtin(name, receiver, args)? {
            return Ok(Some(result));
        }
        let size = receiver.size().bytes;
        let Value::Array(array) = receiver else { return Ok(None) };
        let (items, length) = (&**array, array.len());
        let single = |removed: Vec<Value>| removed.into_iter().next().unwrap_or_default();
        let nothing = |_| Value::Unit;
        let (range, new, result): SplicePlan = match (name, args) {
            ("push", [item]) => {
                self.meter.charge_allocation(SCALAR_SIZE_BYTES)?;
                Arc::make_mut(array).push(item.clone());
                return Ok(Some(Value::Unit));
            }
            ("set", [Value::Int(index), item]) => match resolve_index(length, *index) {
                Some(index) => (index..index + 1, vec![item.clone()], nothing),
                None => return Ok(Some(Value::Unit)),
            },
            ("append", [Value::Array(other)]) => (length..length, other.copy_range(0..other.len()), nothing),
            ("insert", [Value::Int(index), item]) => {
                let index = clamp_offset(length, *index);
                (index..index, vec![item.clone()], nothing)
            }
            ("pad", [Value::Int(wanted), item]) => {
                let missing = u64::try_from(*wanted).unwrap_or(0).saturating_sub(length as u64);
                let bytes = missing.saturating_mul(item.size().bytes);
                self.meter.check_value_bytes(size.saturating_add(bytes))?;
                self.meter.charge_allocation(bytes)?;
                (length..length, vec![item.clone(); usize::try_from(missing).unwrap_or(0)], nothing)
            }
            ("pop", []) => (length.saturating_sub(1)..length, Vec::new(), single),
            ("shift", []) => (0..length.min(1), Vec::new(), single),
            ("remove", [Value::Int(index)]) => {
                (resolve_index(length, *index).map_or(0..0, |index| index..index + 1), Vec::new(), single)
            }
            ("clear", []) => (0..length, Vec::new(), nothing),
            ("truncate", [Value::Int(kept)]) => (clamp_count(*kept, length)..length, Vec::new(), nothing),
            ("chop", [Value::Int(kept)]) => (0..length - clamp_count(*kept, length), Vec::new(), nothing),
            ("split", [Value::Int(index)]) => (clamp_offset(length, *index)..length, Vec::new(), Value::from),
            ("reverse", []) => (0..length, (0..length).rev().map(|at| items[at].clone()).collect(), nothing),
            ("sort" | "sort_desc", []) => {
                (0..length, self.sort_scalars(&items.to_contiguous(), name == "sort_desc")?, nothing)
            }
            ("dedup", []) => {
                let kept = dedup_consecutive(items, |last, item| {
                    self.are_equal(last, item)
                        .or_else(|error| if error.is_catchable() { Ok(false) } else { Err(error) })
                })?;
                self.meter.charge_steps(length as u64)?;
                (0..length, kept, nothing)
            }
            ("splice", [selected @ .., Value::Array(new)]) => match range_from_arguments(length, selected) {
                Some(range) => (range, new.copy_range(0..new.len()), nothing),
                None => return Ok(None),
            },
            ("drain" | "retain", selected) => match range_from_arguments(length, selected) {
                Some(range) if name == "drain" => (range, Vec::new(), Value::from),
                Some(range) => {
                    self.meter.charge_steps(length as u64)?;
                    let before = items.copy_range(0..range.start);
                    let removed = [before, items.copy_range(range.end..length)].concat();
                    *receiver = items.copy_range(range).into();
                    return Ok(Some(removed.into()));
                }
                None => return Ok(None),
            },
            _ => return self.call_read_only_array_builtin(name, items, args),
        };
        self.meter.charge_item_moves(length - range.end)?;
        self.meter.charge_steps((2 + range.len() + new.len()) as u64 / 2)?;
        self.meter.charge_allocation(new.len() as u64 * SCALAR_SIZE_BYTES)?;
        Ok(Some(result(Arc::make_mut(array).splice(range, new))))
    }

    /// Calls the read-only array built-in `name`, such as `len` or `contains`. Returns `None` if no such built-in accepts these
    /// arguments.
    fn call_read_only_array_builtin(&mut self, name: &str, items: &Array, args: &[Value]) -> BuiltinResult {
        let length = items.len();
        let offset = |index: &i64| clamp_offset(length, *index);
        let index_value = |index: Option<usize>| index.map_or(Value::Int(-1), Value::from_usize);
        Ok(Some(match (name, args) {
            ("len", []) => Value::from_usize(length),
            ("is_empty", []) => Value::Bool(items.is_empty()),
            ("get", [Value::Int(index)]) => {
                resolve_index(length, *index).map(|index| items[index].clone()).unwrap_or_default()
            }
            ("contains", [wanted]) => Value::Bool(self.position_of(items, wanted, 0)?.is_some()),
            ("index_of", [wanted]) => index_value(self.position_of(items, wanted, 0)?),
            ("index_of", [item, Value::Int(from)]) => {
                index_value(self.position_of(items, item, offset(from))?)
            }
            ("order" | "order_desc", []) => {
                self.sort_scalars(&items.to_contiguous(), name == "order_desc")?.into()
            }
            _ => {
                let range = match (name, args) {
                    ("extract", [Value::Int(start)]) => Some(offset(start)..length),
                    ("extract", selected) => range_from_arguments(length, selected),
                    _ => None,
                };
                self.meter.charge_steps(range.as_ref().map_or(0, |range| range.len() as u64 / 2))?;
                return Ok(range.map(|range| items.copy_range(range).into()));
            }
        }))
    }

    fn position_of(&mut self, items: &Array, wanted: &Value, start: usize) -> EvalResult<Option<usize>> {
        for index in start..items.len() {
            if index % COMPARISONS_PER_BUDGET_STEP == 0 {
                self.meter.charge_steps(1)?;
            }
            if self.are_equal(&items[index], wanted)? {
                return Ok(Some(index));
            }
        }
        Ok(None)
    }

    /// Sorts items of one scalar type.
    fn sort_scalars(&mut self, items: &[Value], descending: bool) -> EvalResult<Vec<Value>> {
        let unsortable = |why| rhai_runtime_error(EvalAltResult::ErrorFunctionNotFound(why, Position::NONE));
        let [first, _, ..] = items else { return Ok(items.to_vec()) };
        let bytes: u64 = items.iter().map(|item| item.size().bytes).sum();
        self.meter.charge_steps(bytes / SCALAR_SIZE_BYTES * u64::from(items.len().ilog2()) / 2)?;
        if items.iter().any(|item| item.type_name() != first.type_name()) {
            return unsortable("elements of different types cannot be sorted".to_owned());
        }
        if first.is_container() || matches!(first, Value::Opaque(_)) {
            return unsortable(format!("elements of type {} cannot be sorted", first.type_name()));
        }
        let mut sorted = items.to_vec();
        sorted.sort_unstable_by(|a, b| match (a, b) {
            (Value::Int(a), Value::Int(b)) => a.cmp(b),
            (Value::Char(a), Value::Char(b)) => a.cmp(b),
            (Value::Str(a), Value::Str(b)) => a.cmp(b),
            (Value::Bool(a), Value::Bool(b)) => a.cmp(b),
            _ => Ordering::Equal,
        });
        if descending {
            sorted.reverse();
        }
        Ok(sorted)
    }
}
