//! Calls Rhai's own built-ins for numbers, characters, strings, blobs and ranges.
//!
//! They never receive an array, a map or a function, so their work is proportional to the strings and blobs that they are
//! given. The exceptions are checked in [`reject_unbounded_rhai_call`] before the call.

use super::engine::{RHAI_ENGINES, RhaiEngines, rhai_engine};
use super::error::{
    EvalInterrupt, EvalResult, function_not_found_error, rhai_runtime_error, type_mismatch_error,
};
use super::function_names::is_mutating_builtin;
use super::meter::{ResourceMeter, check_string_length};
use super::value::{Array, FnPointer, Map, OpaqueRhaiValue, Value};
use rhai::{CallFnOptions, Dynamic, EvalAltResult, FnPtr, NativeCallContext, Position, Scope};
use std::hash::{BuildHasher, Hash, Hasher};
use std::ops::{Range, RangeInclusive};
use std::sync::Arc;

/// The interpreter steps charged for each call into the Rhai engine, in addition to the cost of its arguments and result.
const STEPS_PER_RHAI_CALL: u64 = 20;
/// Passing this many bytes to or from a Rhai built-in costs one step of the program's computation budget. Rhai handles this many
/// bytes of a string or a blob in about the time of one step.
const RHAI_BYTES_PER_BUDGET_STEP: u64 = 8;
/// The maximum number of arguments that any Rhai built-in takes, not counting the first one (the receiver).
const MAX_BUILTIN_ARGUMENTS: usize = 4;

/// Converts a [`Value`] to Rhai's own value type, `Dynamic`. A function pointer loses its bound arguments.
pub fn to_dynamic(value: &Value) -> Dynamic {
    match value {
        Value::Unit | Value::Float(_) | Value::CapturedVariable(_) => Dynamic::UNIT,
        Value::Bool(flag) => (*flag).into(),
        Value::Int(number) => (*number).into(),
        Value::Char(letter) => (*letter).into(),
        Value::Str(text) => text.clone().into(),
        Value::Array(array) => Dynamic::from_array(array.iter().map(to_dynamic).collect()),
        Value::Map(map) => {
            Dynamic::from_map(map.iter().map(|(key, item)| (key.as_str().into(), to_dynamic(item))).collect())
        }
        Value::Function(function) => FnPtr::new(function.name.clone()).map_or(Dynamic::UNIT, Dynamic::from),
        Value::Opaque(opaque) => opaque.value.clone(),
    }
}

/// Converts a Rhai `Dynamic` to a [`Value`]. Strings are copied, which drops any spare capacity.
pub fn from_dynamic(value: &Dynamic) -> Value {
    if let Ok(number) = value.as_int() {
        Value::Int(number)
    } else if let Ok(flag) = value.as_bool() {
        Value::Bool(flag)
    } else if let Ok(text) = value.as_immutable_string_ref() {
        text.as_str().into()
    } else if let Ok(letter) = value.as_char() {
        Value::Char(letter)
    } else if value.is_unit() {
        Value::Unit
    } else if let Ok(items) = value.as_array_ref() {
        items.iter().map(from_dynamic).collect::<Vec<_>>().into()
    } else if let Ok(map) = value.as_map_ref() {
        map.iter().map(|(key, item)| (key.as_str().into(), from_dynamic(item))).collect::<Map>().into()
    } else if let Some(pointer) = value.read_lock::<FnPtr>() {
        let bound: Vec<Value> = pointer.iter_curry().map(from_dynamic).collect();
        Value::Function(FnPointer::new(pointer.fn_name().into(), Array::from(bound)))
    } else {
        let heap_bytes = value.as_blob_ref().map_or(0, |blob| blob.len());
        Value::Opaque(Arc::new(OpaqueRhaiValue { value: value.flatten_clone(), heap_bytes }))
    }
}

/// Hashes `value` as Rhai's parser hashes the literal patterns of a `switch`. Returns `None` if the value is or contains a
/// function or an opaque value, which cannot match a literal.
pub(super) fn switch_case_hash(value: &Value) -> Option<u64> {
    let mut hasher = match rhai::config::hashing::get_hashing_seed() {
        Some([a, b, c, d]) if a | b | c | d != 0 => {
            ahash::RandomState::with_seeds(*a, *b, *c, *d).build_hasher()
        }
        _ => ahash::AHasher::default(),
    };
    (value.size().unserializable_count == 0).then(|| to_dynamic(value))?.hash(&mut hasher);
    Some(hasher.finish())
}

/// Charges the steps for one call into Rhai: a fixed cost, plus a cost proportional to the size of the arguments `values`.
fn charge_rhai_call<'a>(
    values: impl IntoIterator<Item = &'a Value>,
    meter: &mut ResourceMeter,
) -> EvalResult<()> {
    let bytes: u64 = values.into_iter().map(|value| value.size().bytes).sum();
    meter.charge_steps(STEPS_PER_RHAI_CALL + bytes / RHAI_BYTES_PER_BUDGET_STEP)
}

/// Converts the result of a call into Rhai to this interpreter's value or error type, and charges `meter` for the returned value.
fn convert_rhai_result(result: Result<Dynamic, Box<EvalAltResult>>, meter: &mut ResourceMeter) -> EvalResult {
    let mut error = match result {
        Ok(value) => {
            let value = from_dynamic(&value);
            check_string_length(value.as_str().map_or(0, str::len))?;
            meter.charge_steps(value.size().bytes / RHAI_BYTES_PER_BUDGET_STEP)?;
            return meter.charge_new_value(value);
        }
        Err(error) => error,
    };
    while let EvalAltResult::ErrorInFunctionCall(_, _, inner, _) = *error {
        error = inner;
    }
    // Any position in it refers to the helpers, not to the program.
    error.clear_position();
    match *error {
        EvalAltResult::ErrorDataTooLarge(..) => check_string_length(usize::MAX).map(|()| Value::Unit),
        EvalAltResult::ErrorRuntime(value, _) => {
            Err(Box::new(EvalInterrupt::Thrown(from_dynamic(&value), Position::NONE)))
        }
        error => rhai_runtime_error(error),
    }
}

/// Rejects the calls that could take unbounded time or memory inside Rhai.
fn reject_unbounded_rhai_call(name: &str, receiver: Option<&Value>, arguments: &[Value]) -> EvalResult<()> {
    let text_of = |value: &Value| match value {
        Value::Char(letter) => Some(letter.to_string()),
        other => other.as_str().map(str::to_owned),
    };
    match (name, receiver, arguments) {
        // The host replaces `sleep(i64)`, and Rhai's would block the whole program.
        ("sleep", ..) => function_not_found_error(name, receiver.into_iter().chain(arguments)),
        ("replace", Some(Value::Str(text)), [from, to]) => match (text_of(from), text_of(to)) {
            (Some(from), Some(to)) => {
                let growth = text.matches(&from).count().saturating_mul(to.len().saturating_sub(from.len()));
                check_string_length(text.len().saturating_add(growth))
            }
            _ => Ok(()),
        },
        // A length that does not fit 32 bits would be treated differently in the browser.
        ("pad", Some(_), [Value::Int(length), _]) | ("blob", Some(Value::Int(length)), _) => {
            check_string_length(usize::try_from((*length).max(0)).unwrap_or(usize::MAX))
        }
        _ => Ok(()),
    }
}

/// Calls Rhai's own implementation of the built-in function or operator `name`, and charges `meter` for it. `receiver`, if given,
/// is the first argument, and the call may change it.
pub(super) fn call_rhai_builtin(
    name: &str,
    receiver: Option<&mut Value>,
    arguments: &[Value],
    meter: &mut ResourceMeter,
) -> EvalResult {
    let all = || receiver.as_deref().into_iter().chain(arguments);
    if arguments.len() > MAX_BUILTIN_ARGUMENTS || all().any(Value::is_container) {
        return function_not_found_error(name, all());
    }
    charge_rhai_call(all(), meter)?;
    meter.charge_steps(name.len() as u64)?;
    reject_unbounded_rhai_call(name, receiver.as_deref(), arguments)?;
    let mut values: Vec<Dynamic> = all().map(to_dynamic).collect();
    let state = rhai_engine().new_global_runtime_state();
    let context = NativeCallContext::from((rhai_engine(), name, None, &state, Position::NONE));
    let result = context.call_native_fn_raw(name, true, &mut values.iter_mut().collect::<Vec<_>>());
    let mut result = convert_rhai_result(result, meter)?;
    // An iterator over a string owns a copy of the characters, which Rhai does not reveal.
    if let (Value::Opaque(opaque), Some(Value::Str(text))) = (&mut result, receiver.as_deref())
        && let Some(opaque) = Arc::get_mut(opaque).filter(|opaque| !opaque.is_blob())
    {
        opaque.heap_bytes = 4 * text.len();
    }
    if let (Some(receiver), Some(changed)) = (receiver, values.into_iter().next())
        && is_mutating_builtin(name)
    {
        *receiver = convert_rhai_result(Ok(changed), meter)?;
    }
    Ok(result)
}

fn call_syntax_wrapper(name: &str, arguments: &[&Value], meter: &mut ResourceMeter) -> EvalResult {
    meter.charge_steps(3 * STEPS_PER_RHAI_CALL)?;
    charge_rhai_call(arguments.iter().copied(), meter)?;
    let values: Vec<Dynamic> = arguments.iter().map(|value| to_dynamic(value)).collect();
    let RhaiEngines { engine_without_size_limits: engine, syntax_wrappers_ast, .. } = &*RHAI_ENGINES;
    let options = CallFnOptions::new().eval_ast(false);
    let result = engine.call_fn_with_options(options, &mut Scope::new(), syntax_wrappers_ast, name, values);
    convert_rhai_result(result, meter)
}

fn check_indexable(value: &Value, index: &Value) -> EvalResult<()> {
    // Rhai would read `x["tag"]` as a property.
    if value.is_container() || index.is_container() || index.as_str().is_some() {
        let types = format!("{} [{}]", value.type_name(), index.type_name());
        return rhai_runtime_error(EvalAltResult::ErrorIndexingType(types, Position::NONE));
    }
    Ok(())
}

/// Evaluates `value[index]`, where `value` is a string, a blob or an integer (which is indexed by bit).
pub(super) fn read_element_via_rhai(value: &Value, index: &Value, meter: &mut ResourceMeter) -> EvalResult {
    check_indexable(value, index)?;
    call_syntax_wrapper("index", &[value, index], meter)
}

/// Returns a copy of `value` with `value[index] = element` applied. `value` is a string, a blob or an integer, which is indexed
/// by bit.
pub(super) fn with_element_replaced(
    value: &Value,
    index: &Value,
    element: &Value,
    meter: &mut ResourceMeter,
) -> EvalResult {
    check_indexable(value, index)?;
    match (value, index) {
        _ if !element.is_container() => call_syntax_wrapper("with_index", &[value, index, element], meter),
        // A range of a string takes the text of any value.
        (Value::Str(_), Value::Opaque(_)) => {
            let mut text = String::new();
            super::format::write_display(element, &mut text, meter)?;
            call_syntax_wrapper("with_index", &[value, index, &text.as_str().into()], meter)
        }
        _ => type_mismatch_error("a character, a number or a boolean", element),
    }
}

/// The items of a `for` loop.
pub(super) enum ForLoopItems {
    /// An array, and the index of the next item.
    Array(Arc<Array>, usize),
    ExclusiveRange(Range<i64>),
    InclusiveRange(RangeInclusive<i64>),
    /// A value other than an array or an integer range, such as a string, over which Rhai iterates. It may be endless, so its
    /// items are fetched in growing batches.
    LazyBatches {
        source: Value,
        fetched_items: Arc<Array>,
        requested_item_count: usize,
        next_index: usize,
    },
}

impl ForLoopItems {
    pub fn from_value(source: Value) -> EvalResult<Self> {
        match &source {
            Value::Array(array) => return Ok(Self::Array(Arc::clone(array), 0)),
            Value::Map(_) | Value::Function(_) => {
                rhai_runtime_error(EvalAltResult::ErrorFor(Position::NONE))?
            }
            Value::Opaque(value) => {
                if let Some(range) = value.read_lock::<Range<i64>>() {
                    return Ok(Self::ExclusiveRange(range.clone()));
                }
                if let Some(range) = value.read_lock::<RangeInclusive<i64>>() {
                    return Ok(Self::InclusiveRange(range.clone()));
                }
            }
            _ => {}
        }
        Ok(Self::LazyBatches {
            source,
            fetched_items: Arc::default(),
            requested_item_count: 0,
            next_index: 0,
        })
    }

    pub fn next(&mut self, meter: &mut ResourceMeter) -> EvalResult<Option<Value>> {
        let (array, next_index) = match self {
            Self::ExclusiveRange(range) => return Ok(range.next().map(Value::Int)),
            Self::InclusiveRange(range) => return Ok(range.next().map(Value::Int)),
            Self::Array(array, next_index) => (array, next_index),
            Self::LazyBatches { source, fetched_items, requested_item_count, next_index } => {
                if *next_index == *requested_item_count {
                    *requested_item_count = (*requested_item_count * 2).max(32);
                    let count = Value::from_usize(*requested_item_count);
                    if let Value::Array(batch) = call_syntax_wrapper("first_items", &[source, &count], meter)?
                    {
                        meter.charge_steps(8 * batch.len() as u64)?;
                        *fetched_items = batch;
                    }
                }
                (fetched_items, next_index)
            }
        };
        *next_index += 1;
        Ok(array.get(*next_index - 1).cloned())
    }
}
