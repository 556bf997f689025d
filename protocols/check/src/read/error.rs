//! The errors for unreadable history files. Each says where the problem is, what it is and how to fix it.

use std::fmt;

use thiserror::Error;

use super::source::LineColumn;

/// Why a file could not be read as a history. Lines and columns start at 1, and columns count bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReadError {
    /// The line of the error, unless it concerns the whole file.
    pub line: Option<u64>,
    /// The column of the error, if known.
    pub column: Option<u64>,
    /// What is wrong.
    pub cause: ReadErrorCause,
}

impl ReadError {
    pub(crate) fn at_location(location: LineColumn, cause: ReadErrorCause) -> Self {
        Self { line: Some(location.line), column: Some(location.column), cause }
    }

    pub(crate) fn on_line(line: u64, cause: ReadErrorCause) -> Self {
        Self { line: Some(line), column: None, cause }
    }

    pub(crate) fn for_whole_file(cause: ReadErrorCause) -> Self {
        Self { line: None, column: None, cause }
    }

    /// The location as `12:5`, the way compilers print it after a file name. Empty if the error concerns the whole
    /// file.
    pub fn location_text(&self) -> String {
        match (self.line, self.column) {
            (Some(line), Some(column)) => format!("{line}:{column}"),
            (Some(line), None) => line.to_string(),
            _ => String::new(),
        }
    }
}

impl fmt::Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.line, self.column) {
            (Some(line), Some(column)) => write!(f, "line {line}, column {column}: {}", self.cause),
            (Some(line), None) => write!(f, "line {line}: {}", self.cause),
            _ => write!(f, "{}", self.cause),
        }
    }
}

impl std::error::Error for ReadError {}

/// What is wrong with a file.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum ReadErrorCause {
    // Errors in the file as a whole
    /// Reading the file failed. The string is the I/O error's message.
    #[error("cannot read the file: {0}")]
    Unreadable(String),
    /// The file has no operations.
    #[error("this file contains no operations")]
    NoOperations,
    /// The file's format could not be detected. `found` describes what the file contains, and `known` lists the supported
    /// formats.
    #[error(
        "cannot recognise the format of this history ({found}); specify it with --format, choosing from {known}"
    )]
    Unrecognised { found: String, known: String },
    /// The file's format was recognised but is not supported. `what` says what the file is, and `instead` advises what to use.
    #[error("{what}; {instead}")]
    Refused { what: &'static str, instead: &'static str },
    /// The file is binary.
    #[error("this is a binary file, but a history must be text. If it is text, save it with UTF-8 encoding")]
    BinaryFile,
    /// The file is not valid UTF-8.
    #[error("invalid UTF-8; a history must be UTF-8 text")]
    InvalidUtf8,
    /// A line is longer than the given limit, in bytes.
    #[error("this line is longer than the limit of {0} bytes; check that the file is a history")]
    LineTooLong(u64),

    // EDN and JSON syntax errors
    /// The file ends inside a list, map, set or string. `what` says which; it begins at `line` and `column`, and lacks its
    /// closing character `close`.
    #[error(
        "the file ends inside the {what} that begins at line {line}, column {column}; the file is truncated or a \
         closing {close} is missing"
    )]
    Unclosed { what: &'static str, close: char, line: u64, column: u64 },
    /// The closing bracket `found` does not match the open collection. `what` names that collection, which begins at `line` and
    /// `column` and must end with `close`.
    #[error(
        "unexpected `{found}`; first close the {what} that begins at line {line}, column {column} with {close}"
    )]
    WrongClose { found: char, what: &'static str, close: char, line: u64, column: u64 },
    /// A closing bracket has no opening one.
    #[error("unexpected `{0}` with no matching opening bracket")]
    ClosesNothing(char),
    /// A map has a key without a value.
    #[error("the map that ends here has a key without a value")]
    MapKeyWithoutValue,
    /// A token is not a valid EDN or JSON value. The string shows the token.
    #[error("{0} is not a valid value")]
    BadValue(String),
    /// A token starts or ends with a quotation mark that a word processor has curled. The string shows the token.
    #[error("{0} has a typographic quotation mark. Strings need straight double quotes, as in \"milk\"")]
    TypographicQuote(String),
    /// A string has a backslash followed by this character, which is not a known escape sequence.
    #[error("`\\{0}` is not a valid escape sequence")]
    BadEscape(char),
    /// A `\u` escape is an unpaired surrogate.
    #[error("`\\u{0:04x}` is an unpaired surrogate, which is not a valid character")]
    LoneSurrogate(u32),
    /// Values are nested more levels deep than the given limit.
    #[error("values are nested deeper than the limit of {0} levels")]
    TooDeep(u32),
    /// A string or token is longer than the given limit, in bytes.
    #[error("this string is longer than the limit of {0} bytes")]
    TokenTooLong(u64),
    /// An event contains more values than the given limit.
    #[error("this event contains more than the limit of {0} values")]
    EventTooLong(u64),

    // Errors in events
    /// A top-level value is not a map, so it cannot be an event. The string is an excerpt of the value.
    #[error(
        "expected an event, which is a map such as {{:type :invoke, :process 0, :f :read}}, but found {0}"
    )]
    NotAnEvent(String),
    /// An event has no `:type` field to say whether it is an invocation or a completion.
    #[error("this event has no :type; use invoke, ok, fail or info")]
    MissingEventType,
    /// An event has more than one field with this name.
    #[error("this event has more than one `{0}` field")]
    SaidTwice(String),
    /// An event's `:type` field, whose text is given, is not `invoke`, `ok`, `fail` or `info`.
    #[error("{0} is not a valid event type; use invoke, ok, fail or info")]
    BadType(String),
    /// An event's `:process` field, whose text is given, is neither a number nor a name.
    #[error("{0} is not a valid process; use a number or a name")]
    BadProcess(String),
    /// An event's `:f` field, whose text is given, is not a function name such as `:read`.
    #[error("{0} is not a valid function; use a name such as :read")]
    BadFunction(String),
    /// Neither the invocation nor the completion of an operation has an `:f` field that names its function.
    #[error("this operation has no function; add :f to its invocation or its completion")]
    MissingFunction,
    /// `process` invokes an operation while its operation from line `since` is still in flight.
    #[error(
        "process {process} invokes an operation here while its operation from line {since} is still in flight; \
         the lines may be out of order, or two histories may be mixed"
    )]
    Busy { process: String, since: u64 },
    /// `process` completes an operation but has none in flight. Its previous operation completed at line `since`.
    #[error(
        "process {process} completes an operation here, but has none in flight; its last operation completed at \
         line {since}"
    )]
    CompletedTwice { process: String, since: u64 },
    /// `process` has an invocation here, but its earlier completion at line `since` had none. A file must record either all of a
    /// process's invocations or none of them.
    #[error(
        "process {process} invokes an operation here, but its completion at line {since} had no invocation; a \
         history must record all of a process's invocations or none, so check the order of the lines"
    )]
    CompletedBefore { process: String, since: u64 },
    /// `process` completes the function `found`, but its invocation at line `since` named a different one, `began`.
    #[error("process {process} completes `{found}` here, but it invoked `{began}` at line {since}")]
    OtherFunction { process: String, found: String, began: String, since: u64 },
    /// A completion contradicts its invocation at line `since`, for example by naming a different key. `because` describes the
    /// mismatch.
    #[error("this response does not match its request at line {since}: {because}")]
    OtherAnswer { since: u64, because: String },
    /// The history has more operations than the given limit.
    #[error("the history has more than {0} operations; split it, for example by key")]
    TooMany(u64),

    // Errors in the meaning of operations
    /// An operation's arguments have the wrong number or shape. `takes` describes what `function` expects, and `found` is what it
    /// got.
    #[error("{function} expects {takes}, but got {found}")]
    BadArguments { function: String, takes: &'static str, found: String },
    /// Part of a transaction is not a valid read, write or append. The string is an excerpt of that part.
    #[error("{0} is not a valid transaction step; use [:r key value], [:w key value] or [:append key value]")]
    BadMop(String),
    /// A transaction cannot be added to the history, for example because it overlaps an earlier one of the same process. The
    /// string is the error message.
    #[error("{0}")]
    BadTransaction(String),
    /// The file mixes transactions with other operations. `found` describes this operation, and `before` the earlier ones.
    #[error(
        "this operation is {found}, but the earlier operations are {before}; a history must use a single model, \
         which you can specify with --model"
    )]
    Mixed { found: &'static str, before: &'static str },
    /// The requested data model, `model`, expects transactions, but an operation's value is not one. `found` is an excerpt of
    /// that value.
    #[error(
        "the {model} model expects transactions such as [[:r :x nil] [:append :x 1]] or [[:w :x 1]], but found \
         {found}; use --model to choose another model"
    )]
    NoTransaction { model: &'static str, found: String },
    /// The requested data model, such as `register` or `queue`, does not support the history's operations. `found` describes
    /// those operations, and `known` describes the ones that `model` supports.
    #[error("the {model} model does not support {found}; it supports {known}")]
    NotOfModel { model: &'static str, found: String, known: &'static str },
    /// The data model cannot be inferred from the history. `functions` lists the operation names that occur in it, such as
    /// `read`. `known` lists the models that support all of them, and may be empty.
    #[error("{}", cannot_infer_model_message(functions, known))]
    NoModel { functions: String, known: String },

    // Errors in text and document formats
    /// A line of a text format has the wrong syntax. `expected` describes the valid syntax, and `found` shows the line.
    #[error("expected {expected}, found {found}")]
    BadLine { expected: &'static str, found: String },
    /// The file has a problem that no other variant covers. The string is the error message.
    #[error("{0}")]
    BadDocument(String),
}

/// Builds the error message for a history whose data model cannot be inferred. `functions` lists the history's operation names,
/// and `fitting_models` lists the models that support all of them. The message suggests `--model` only if there is such a model.
fn cannot_infer_model_message(functions: &str, fitting_models: &str) -> String {
    if !fitting_models.is_empty() {
        return format!(
            "cannot infer the model from these operations ({functions}); specify it with --model, choosing from \
             {fitting_models}"
        );
    }
    let advice = match functions {
        "`echo`" => {
            "an echo service has no state, and `potholes node -w echo` checks each reply as it arrives"
        }
        _ => "rename them to the operations of one model, such as read, write and cas, or remove the others",
    };
    format!("no model supports these operations ({functions}), so the history cannot be checked; {advice}")
}
