//! Converts a Python node's attributes to the plain values that the inspector, the search and stories read.
//!
//! No Python code runs, so looking at a node never changes a run. The work is bounded, whatever cycles the node's objects form.

use super::PythonNode;
use super::tree::TASK_CLASSES;
use crate::compare::{Shape, Shaped};
use crate::display::whiteboard::Tail;
use crate::languages::rhai as lang;
use crate::languages::rhai::Map;
use crate::languages::value_conversion::describe_value;
use python::{Machine, Value, View};
use sim::trace::digest::hash_of;
use text::shorten;

const MAX_ATTRIBUTES: usize = 200;
const MAX_DEPTH: usize = 20;
const MAX_STRING_CHARS: usize = 1_000;
/// The number of values that are converted for a whole node. One attribute may use half of those that are left.
const MAX_VALUES: usize = 100_000;
const MAX_VALUES_OF_CONSTANT: usize = 4_000;
/// A tail is converted after every event.
const MAX_VALUES_OF_TAIL: usize = 200;

/// What stands for an object that is not data, such as a task or a function.
#[derive(Clone, Copy)]
pub(super) enum Placeholder {
    TypeName,
    Nothing,
}

pub(super) fn attributes(node: &PythonNode, placeholder: Placeholder) -> lang::Value {
    let mut walk =
        Walk { machine: &node.machine, ancestors: vec![node.instance], values_left: MAX_VALUES, placeholder };
    let fields = node.attributes().into_iter().take(MAX_ATTRIBUTES).map(|(name, value)| {
        let reserve = walk.values_left / 2;
        walk.values_left -= reserve;
        let converted = walk.convert(value);
        walk.values_left += reserve;
        (shorten(name), converted)
    });
    Map::from_fields(fields).into()
}

impl super::PythonProgram {
    /// Converts a global variable of any file, or else an attribute of `class Node`.
    pub fn constant(&self, name: &str) -> Option<lang::Value> {
        let machine = &self.machine;
        let value = self.global(name).or_else(|| machine.attribute(self.class, name))?;
        Some(small_value(machine, value))
    }
}

/// Converts a value that is expected to be small, such as a constant.
pub(super) fn small_value(machine: &Machine, value: Value) -> lang::Value {
    let placeholder = Placeholder::TypeName;
    Walk { machine, ancestors: Vec::new(), values_left: MAX_VALUES_OF_CONSTANT, placeholder }.convert(value)
}

impl PythonNode {
    /// Converts the last items of an attribute, without the first `skipped`.
    pub fn tail(&self, name: &str, skipped: usize) -> Tail {
        let machine = &self.machine;
        let Some(field) = machine.attribute(self.instance, name) else { return Tail::default() };

        let placeholder = Placeholder::TypeName;
        let mut walk = Walk { machine, ancestors: Vec::new(), values_left: MAX_VALUES_OF_TAIL, placeholder };
        if let Some(entries) = machine.entries(field) {
            let length = entries.len();
            let last = entries.rev().take(Tail::range(length, skipped).len());
            let mut items = Vec::from_iter(last.map(|(_, item)| walk.convert(item)));
            items.reverse();
            return Tail { length, items };
        }

        let mut tail = |items: &[Value]| Tail {
            length: items.len(),
            items: walk.list(&items[Tail::range(items.len(), skipped)]),
        };
        match machine.view(field) {
            View::List(items) | View::Tuple(items) => tail(items),
            View::Deque(items) | View::Set(items) => tail(&items),
            _ => tail(&[field]),
        }
    }
}

#[derive(Clone, Copy)]
pub(super) struct Object<'a> {
    pub machine: &'a Machine,
    pub value: Value,
}

impl Shaped for Object<'_> {
    fn shape(&self, max_parts: usize) -> Shape<'_, Self> {
        fn last<T>(items: &[T], count: usize) -> impl Iterator<Item = &T> {
            items[items.len().saturating_sub(count)..].iter()
        }
        let wrap = |value: &Value| Self { value: *value, ..*self };
        let key = |key: &Value| match self.machine.view(*key) {
            View::Str(text) => hash_of(shorten(text)),
            View::Int(number) => number as u64,
            _ => 0,
        };
        if let Some(entries) = self.machine.entries(self.value) {
            let mut parts = Vec::from_iter(entries.rev().take(max_parts).map(|it| (key(&it.0), wrap(&it.1))));
            parts.reverse();
            return Shape::Map(parts);
        }
        match self.machine.view(self.value) {
            View::Int(number) => Shape::Number(number),
            View::Bool(flag) => Shape::Number(flag.into()),
            View::Str(text) | View::Enum { name: text, .. } => Shape::Text(text),
            View::List(items) | View::Tuple(items) => {
                Shape::List(items.len(), last(items, max_parts).map(wrap).collect())
            }
            View::Deque(items) => Shape::List(items.len(), last(&items, max_parts).map(wrap).collect()),
            View::Set(items) => {
                Shape::Map(last(&items, max_parts).map(|it| (key(it), wrap(&Value::None))).collect())
            }
            View::Instance { fields, .. } => {
                Shape::Map(last(&fields, max_parts).map(|it| (hash_of(it.0), wrap(&it.1))).collect())
            }
            _ => Shape::Nil,
        }
    }
}

fn shorten(text: &str) -> &str {
    shorten::prefix(text, MAX_STRING_CHARS)
}

struct Walk<'a> {
    machine: &'a Machine,
    ancestors: Vec<Value>,
    values_left: usize,
    placeholder: Placeholder,
}

impl Walk<'_> {
    /// Spends the budget for `count` values, and returns how many of them it covers.
    fn spend(&mut self, count: usize) -> usize {
        let covered = count.min(self.values_left);
        self.values_left -= covered;
        covered
    }

    fn convert(&mut self, value: Value) -> lang::Value {
        match value {
            Value::None => lang::Value::Unit,
            Value::Bool(flag) => lang::Value::Bool(flag),
            Value::Int(number) => lang::Value::Int(number),
            Value::Float(number) => lang::Value::Float(number),
            _ if self.values_left == 0
                || self.ancestors.len() > MAX_DEPTH
                || self.ancestors.contains(&value) =>
            {
                "…".into()
            }
            _ => {
                self.ancestors.push(value);
                let converted = self.convert_object(value);
                self.ancestors.pop();
                converted
            }
        }
    }

    fn convert_object(&mut self, value: Value) -> lang::Value {
        let machine = self.machine;
        match machine.view(value) {
            View::Str(text) | View::Enum { name: text, .. } => {
                let text = shorten(text);
                self.spend(text.len() / 32);
                text.into()
            }
            View::Int(number) => lang::Value::Int(number),
            View::BigInt(digits) => {
                self.spend(digits.len());
                shorten::to_fit(&digits, MAX_STRING_CHARS).as_str().into()
            }
            View::List(items) | View::Tuple(items) => self.list(items).into(),
            View::Deque(items) => self.list(&items).into(),
            View::Set(items) => {
                // Equal sets must look equal, in whatever order they were filled.
                let mut items = self.list(&items);
                items.sort_by(|a, b| (a.as_int(), a.as_str()).cmp(&(b.as_int(), b.as_str())));
                items.into()
            }
            View::Dict(entries) => {
                let entries = &entries[..self.spend(entries.len())];
                let entries = entries.iter().map(|(key, item)| match self.convert(*key) {
                    lang::Value::Str(key) => (key, self.convert(*item)),
                    key => (describe_value(&key).into(), self.convert(*item)),
                });
                entries.collect::<Map>().into()
            }
            View::Instance { class, .. } if TASK_CLASSES.contains(&class) => self.stand_in("task"),
            View::Instance { fields, .. } => {
                let fields = &fields[..self.spend(fields.len())];
                Map::from_fields(fields.iter().map(|(name, item)| (shorten(name), self.convert(*item))))
                    .into()
            }
            _ => self.stand_in(machine.type_name(value)),
        }
    }

    fn stand_in(&self, type_name: &str) -> lang::Value {
        match self.placeholder {
            Placeholder::TypeName => format!("<{}>", shorten(type_name)).as_str().into(),
            Placeholder::Nothing => lang::Value::Unit,
        }
    }

    fn list(&mut self, items: &[Value]) -> Vec<lang::Value> {
        items[..self.spend(items.len())].iter().map(|item| self.convert(*item)).collect()
    }
}
