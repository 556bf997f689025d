//! The ways in which evaluation can leave an expression early.

use super::value::{Map, Value};
use rhai::{EvalAltResult, Position};
use text::shorten;

pub type EvalResult<T = Value> = Result<T, Box<EvalInterrupt>>;

/// The result of trying to call a built-in function. `Ok(None)` means that no built-in of that name takes the given arguments.
pub type BuiltinResult = EvalResult<Option<Value>>;

#[derive(Debug)]
pub enum EvalInterrupt {
    Break(Value),
    Continue,
    Return(Value),
    /// `exit()` ends the event without an error.
    Exit,
    /// A value that the program threw with `throw`, or the error text of a failed built-in such as `send`, with its source
    /// position.
    Thrown(Value, Position),
    /// A runtime error that Rhai defines, such as a type mismatch or an index out of bounds.
    Error(EvalAltResult),
    /// The program exceeded a resource limit, such as the one on steps or memory. Holds the error message and the source
    /// position. `try` cannot catch this.
    LimitExceeded(String, Position),
}

/// Truncates an identifier so that an error message can quote it.
pub fn truncate_name(name: &str) -> String {
    shorten::prefix(name, 100).to_owned()
}

/// Fails with one of Rhai's runtime errors.
pub fn rhai_runtime_error<T>(error: EvalAltResult) -> EvalResult<T> {
    Err(Box::new(EvalInterrupt::Error(error)))
}

/// Fails as if the program had thrown this text.
pub fn throw_text<T>(text: &str) -> EvalResult<T> {
    Err(Box::new(EvalInterrupt::Thrown(text.into(), Position::NONE)))
}

/// Fails because `found` is not of the expected type.
pub fn type_mismatch_error<T>(expected: &str, found: &Value) -> EvalResult<T> {
    let (expected, found) = (expected.to_owned(), found.type_name().to_owned());
    rhai_runtime_error(EvalAltResult::ErrorMismatchDataType(expected, found, Position::NONE))
}

/// Fails because no function of this name takes these arguments.
pub fn function_not_found_error<'a, T>(
    name: &str,
    args: impl IntoIterator<Item = &'a Value>,
) -> EvalResult<T> {
    let types: Vec<&str> = args.into_iter().take(8).map(Value::type_name).collect();
    let signature = format!("{} ({})", truncate_name(name), types.join(", "));
    rhai_runtime_error(EvalAltResult::ErrorFunctionNotFound(signature, Position::NONE))
}

impl EvalInterrupt {
    /// Sets the error's source position, unless it already has one.
    pub fn with_position_if_missing(mut self: Box<Self>, position: Position) -> Box<Self> {
        match &mut *self {
            Self::Thrown(_, known) | Self::LimitExceeded(_, known) if known.is_none() => *known = position,
            EvalInterrupt::Error(error) if error.position().is_none() => {
                error.set_position(position);
            }
            _ => {}
        }
        self
    }

    pub fn is_catchable(&self) -> bool {
        match self {
            EvalInterrupt::Thrown(..) => true,
            EvalInterrupt::Error(error) => error.is_catchable(),
            _ => false,
        }
    }

    /// The value that `catch (e)` binds.
    pub(super) fn to_caught_error_value(&self) -> Value {
        match self {
            EvalInterrupt::Thrown(value, _) => value.clone(),
            EvalInterrupt::Error(error) => {
                let position = error.position();
                let number = |number: Option<usize>| Value::from_usize(number.unwrap_or_default());
                let variant = format!("{error:?}");
                let fields = [
                    ("error", variant.split('(').next().unwrap_or_default().into()),
                    ("line", number(position.line())),
                    ("message", message_without_position(error).as_str().into()),
                    ("position", number(position.position())),
                ];
                Map::from_fields(fields.into_iter().chain(error_fields_for_catch(error))).into()
            }
            _ => Value::Unit,
        }
    }

    pub fn position(&self) -> Position {
        match self {
            EvalInterrupt::Thrown(_, position) | EvalInterrupt::LimitExceeded(_, position) => *position,
            EvalInterrupt::Error(error) => error.position(),
            _ => Position::NONE,
        }
    }
}

/// An error's message without the line and column that Rhai appends.
pub(super) fn message_without_position(error: &EvalAltResult) -> String {
    error.to_string().split(" (line ").next().unwrap_or_default().to_owned()
}

/// The error-specific fields of the map that `catch (e)` binds, such as `length` and `index` for an out-of-bounds access.
fn error_fields_for_catch(error: &EvalAltResult) -> Vec<(&'static str, Value)> {
    use EvalAltResult::*;
    match error {
        ErrorArrayBounds(length, index, _)
        | ErrorStringBounds(length, index, _)
        | ErrorBitFieldBounds(length, index, _) => {
            vec![("length", Value::from_usize(*length)), ("index", Value::Int(*index))]
        }
        ErrorMismatchDataType(requested, actual, _) => {
            vec![("requested", requested.as_str().into()), ("actual", actual.as_str().into())]
        }
        ErrorFunctionNotFound(name, _) | ErrorNonPureMethodCallOnConstant(name, _) => {
            vec![("function", name.as_str().into())]
        }
        ErrorVariableNotFound(name, _) | ErrorDataRace(name, _) | ErrorAssignmentToConstant(name, _) => {
            vec![("variable", name.as_str().into())]
        }
        ErrorIndexingType(types, _) => vec![("type", types.as_str().into())],
        _ => Vec::new(),
    }
}
