//! Records how one event ran the learner's file: which lines, and with which values their conditions were decided.

use crate::heap::{Heap, Object, Value};
use std::collections::BTreeSet;
use std::fmt::Write as _;

/// A loop would otherwise record a test for every item.
const MAX_TESTS_PER_LINE: usize = 4;
const MAX_TESTS: usize = 64;
/// An operand is cut short once it has this many bytes.
const MAX_OPERAND_BYTES: usize = 28;

/// A comparison or a truth test, and its outcome.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Test {
    pub line: u32,
    /// The value that it tests, or its left operand.
    pub left: String,
    /// Its operator and its right operand, if it is a comparison.
    pub right: Option<(&'static str, String)>,
    /// Whether `left` is a string.
    pub is_of_text: bool,
    pub holds: bool,
}

#[derive(Clone, Debug, Default)]
pub struct Coverage {
    pub lines: BTreeSet<u32>,
    /// In the order in which they ran, without repeats.
    pub tests: Vec<Test>,
}

impl Coverage {
    /// Records a test of `left`, or its comparison with an operator and a right operand. It runs no code and charges nothing.
    pub(crate) fn record_test(
        &mut self,
        heap: &Heap,
        line: u32,
        left: Value,
        right: Option<(&'static str, Value)>,
        holds: bool,
    ) {
        let on_line = self.tests.iter().filter(|it| it.line == line).count();
        if on_line == MAX_TESTS_PER_LINE || self.tests.len() == MAX_TESTS {
            return;
        }
        let right = right.map(|(operator, value)| (operator, preview(heap, value)));
        let is_of_text = matches!(heap.get(left), Object::Str(_));
        let test = Test { line, left: preview(heap, left), right, is_of_text, holds };
        if !self.tests.contains(&test) {
            self.tests.push(test);
        }
    }
}

fn preview(heap: &Heap, value: Value) -> String {
    let mut text = String::new();
    write_value(heap, value, &mut text);
    text
}

fn write_value(heap: &Heap, value: Value, out: &mut String) {
    let _ = match (heap.payload(value), heap.get(heap.payload(value))) {
        (Value::None, _) => write!(out, "None"),
        (Value::Bool(truth), _) => write!(out, "{}", if truth { "True" } else { "False" }),
        (Value::Int(number), _) => write!(out, "{number}"),
        (Value::Float(number), _) => write!(out, "{number:?}"),
        (_, Object::Str(text)) => {
            let start = String::from_iter(text.utf8.chars().take(MAX_OPERAND_BYTES));
            write!(
                out,
                "\"{}{}\"",
                start.escape_debug(),
                if start.len() < text.utf8.len() { "…" } else { "" }
            )
        }
        (_, Object::List(items)) => {
            return write_items(heap, ['[', ']'], &mut items.iter().map(|it| (*it, None)), out);
        }
        (_, Object::Tuple(items)) => {
            return write_items(heap, ['(', ')'], &mut items.iter().map(|it| (*it, None)), out);
        }
        (_, Object::Deque(deque)) => {
            return write_items(heap, ['[', ']'], &mut deque.items.iter().map(|it| (*it, None)), out);
        }
        (_, Object::Set(set)) if set.iter().next().is_none() => write!(out, "set()"),
        (_, Object::Set(set)) => {
            return write_items(heap, ['{', '}'], &mut set.iter().map(|(_, it)| (it, None)), out);
        }
        (_, Object::Dict(dict)) => {
            return write_items(heap, ['{', '}'], &mut dict.iter().map(|it| (it.key, Some(it.value))), out);
        }
        _ => write!(out, "{}(…)", heap.type_name(value)),
    };
}

/// Each bracket lengthens `out`, so this also ends for a container that holds itself.
fn write_items(
    heap: &Heap,
    [open, close]: [char; 2],
    items: &mut dyn Iterator<Item = (Value, Option<Value>)>,
    out: &mut String,
) {
    out.push(open);
    for (index, (item, value)) in items.enumerate() {
        out.push_str(if index > 0 { ", " } else { "" });
        if out.len() >= MAX_OPERAND_BYTES {
            out.push('…');
            break;
        }
        write_value(heap, item, out);
        if let Some(value) = value {
            out.push_str(": ");
            write_value(heap, value, out);
        }
    }
    out.push(close);
}
