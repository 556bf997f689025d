//! Hints for errors that come from Python and JavaScript habits, and that can be recognised from the error's text alone.
//!
//! The text is all that [`Fact::Fails`](crate::Fact::Fails) holds, so these hints read the same in the editor, on the timeline
//! and in the verdict. Each hint follows the error's own wording.

pub(super) const MISSING_VALUE_SYNTAX_HINT: &str =
    "Rhai writes a missing value as (), as in if x == () { … }";
pub(super) const LOGICAL_OPERATOR_HINT: &str = "Rhai writes “and”, “or” and “not” as &&, || and !";
pub(super) const PASS_KEYWORD_HINT: &str = "Rhai has no “pass”. Leave the braces empty";
pub(super) const SLICE_HINT: &str =
    "Rhai has no slices. Use items.extract(start) or items.extract(start, length)";
const BOOLEAN_CONDITION_HINT: &str = "A condition must be true or false, so compare explicitly, as in x != (), n != 0 or \
                         !items.is_empty(). For a default value, write x ?? 0";
const MAP_KEYS_ARE_STRINGS_HINT: &str =
    "A map's keys must be strings, so convert a number first, as in map[`${n}`]";
const UNSET_FIELD_HINT: &str = "Set each field in fn start first, as in this.items = [] or this.votes = #{}. An empty map is #{}, not {}";
const USE_LEN_METHOD_HINT: &str = "Use len(), as in items.len()";
const USE_MIN_MAX_FUNCTIONS_HINT: &str =
    "Use max(a, b) or min(a, b), which take two numbers. Integer division with / drops the remainder";

/// Hints for undefined variables. Each entry is `(space-separated variable names, hint)`.
#[rustfmt::skip]
const UNDEFINED_VARIABLE_HINTS: &[(&str, &str)] = &[
    ("None undefined", MISSING_VALUE_SYNTAX_HINT),
    ("True False", "Write true and false in lower case"),
    ("self", "The node's state is called “this”, as in this.term"),
    ("pass", PASS_KEYWORD_HINT),
    ("console", "Use log(value)"),
    ("Object", "Use map.keys() or map.values()"),
    ("Array", "Write [] for an empty array, and fill it with items.pad(length, value)"),
    ("Math", "Use max(a, b), min(a, b), abs(x) or random(6). Integer division with / drops the remainder"),
    ("JSON", "Messages and the disk take maps and arrays as they are. To get a string, write `${value}`"),
    ("Date", "Use now(), which returns milliseconds"),
    ("random", "For a random number from 0 to 5, call random(6). To declare a variable, use “let”"),
    ("me nodes others now", "To call a built-in function, add parentheses, as in others(). To declare a variable, use “let”"),
    ("n1 n2 n3 n4 n5", "A node's ID is a string, as in \"n1\". To declare a variable, use “let”"),
];

/// Hints for calls to unknown functions. Each entry is `(space-separated function names, hint)`.
#[rustfmt::skip]
const UNKNOWN_FUNCTION_HINTS: &[(&str, &str)] = &[
    ("append add", "Add an item to an array with items.push(x)"),
    ("extend concat update", "Combine two arrays or two maps with a += b"),
    ("includes has", "Use items.contains(x), or x in items"),
    ("contains", MAP_KEYS_ARE_STRINGS_HINT),
    ("size length", USE_LEN_METHOD_HINT),
    ("items entries", "Loop with for key in map.keys() { … }, and read map[key]"),
    ("get setdefault", "To read a map's entry with a default, write map[key] ?? 0, where key is a string"),
    ("indexOf index findIndex", "Use items.index_of(x), which returns -1 if x is missing"),
    ("forEach", "Write for x in items { … }"),
    ("every any", "Use items.all(|x| x > 0) or items.some(|x| x > 0)"),
    ("enumerate", "Write for (item, index) in items { … }"),
    ("range", "Write a range as 0..n, as in for i in 0..n { … }"),
    ("slice", SLICE_HINT),
    ("set Set", "Rhai has no sets. Use an array, as in if x !in items { items.push(x); }"),
    ("list dict copy", "Write [] for an empty array and #{} for an empty map. Assigning a value copies it"),
    ("pop remove discard delete", "Use items.pop(), items.shift(), items.remove(index), items.retain(|x| x != value) or \
                                   map.remove(\"key\")"),
    ("sorted", "Sort an array in place with items.sort()"),
    ("sum", "Add up an array with items.reduce(|total, x| total + x, 0)"),
    ("max min floor", USE_MIN_MAX_FUNCTIONS_HINT),
    ("str String toString join format", "Build a string with backticks, as in `term ${this.term}`"),
    ("int parseInt Number", "Convert a string with parse_int(text). Dividing integers already gives an integer"),
    ("startswith startsWith endswith endsWith", "Use starts_with() or ends_with()"),
    ("print log", "To show several values, write log(`term ${this.term}`)"),
    ("setTimeout setInterval", "Call set_timer(\"again\", 100), and continue in fn timer(name)"),
    ("- difference", "For the difference of two arrays, write a.filter(|x| x !in b)"),
    ("* fill", "To fill an array, write items.pad(length, value)"),
    ("not", LOGICAL_OPERATOR_HINT),
    ("!", BOOLEAN_CONDITION_HINT),
];

/// Hints for runtime errors other than unknown functions and variables. Each entry is `(start of the error text, end of the error
/// text, hint)`.
#[rustfmt::skip]
const HINTS_BY_ERROR_PATTERN: &[(&str, &str, &str)] = &[
    ("Data type incorrect: ", "(expecting bool)", BOOLEAN_CONDITION_HINT),
    ("Expecting a boolean expression", "", BOOLEAN_CONDITION_HINT),
    ("“!” is given nothing", "", BOOLEAN_CONDITION_HINT),
    ("Data type incorrect: i64", "(expecting string)", MAP_KEYS_ARE_STRINGS_HINT),
    ("Data type incorrect: char", "(expecting string)", "A string needs double quotes, even if it has only one character"),
    ("Data type incorrect: range", "(expecting i64)", SLICE_HINT),
    ("Indexer unavailable: () ", "", UNSET_FIELD_HINT),
    ("“", "cannot be set on a value of type ()", UNSET_FIELD_HINT),
    ("a value of type () has no property", "", UNSET_FIELD_HINT),
    ("a value of type array has no property", "“length”", USE_LEN_METHOD_HINT),
    ("a value of type array has no property", "“size”", USE_LEN_METHOD_HINT),
    ("Unknown property 'length'", "'string'", USE_LEN_METHOD_HINT),
    ("Expecting an iterable value, not a number", "", "To count, write for i in 0..n { … }"),
    ("Non-pure method", "on constant", "Declare a variable with let if its contents change"),
    ("Cannot assign to constant", "", "Declare a variable with let if it changes, or keep it in “this”"),
    ("'", "is a reserved keyword", "Choose another name"),
    ("“this” is known only", "", "Look for a call such as helper(x) that should be this.helper(x). In a closure, use a local copy instead of “this”"),
];

/// Returns advice on fixing a runtime error, if there is any. `text` is the error's internal text, before it is reworded for
/// display.
pub(super) fn hint_for_error(text: &str) -> Option<&'static str> {
    let name = |before: &str, after: &str| Some(text.strip_prefix(before)?.split_once(after)?.0);
    let called = name("there is no function “", "”").or_else(|| name("“", "” is called like this"));
    if let Some(function) = called {
        return look_up_hint(UNKNOWN_FUNCTION_HINTS, function);
    }
    if let Some(variable) = name("there is no “", "” here") {
        return look_up_hint(UNDEFINED_VARIABLE_HINTS, variable);
    }
    let other =
        HINTS_BY_ERROR_PATTERN.iter().find(|(start, end, _)| text.starts_with(start) && text.ends_with(end));
    other.map(|(.., hint)| *hint).or_else(|| {
        let function = name("“", "” is given nothing")?;
        ["push", "contains", "len", "keys", "values"].contains(&function).then_some(UNSET_FIELD_HINT)
    })
}

fn look_up_hint(table: &[(&str, &'static str)], name: &str) -> Option<&'static str> {
    table.iter().find(|(names, _)| names.split(' ').any(|known| known == name)).map(|(_, hint)| *hint)
}
