//! Converts a Python node's attributes to the plain values that the inspector, the search and stories read.
//!
//! No Python code runs, so looking at a node never changes a run. The work is bounded, whatever cycles the node's objects form.

use super::PythonNode;
use crate::lang::{self, Map};
use crate::value_conversion::describe_value;
use python::{Machine, Value, View};

const MAX_ATTRIBUTES: usize = 200;
const MAX_DEPTH: usize = 20;
const MAX_STRING_CHARS: usize = 1_000;
/// The number of values that are converted for a whole node. One attribute may use half of those that are left.
const MAX_VALUES: usize = 100_000;
const MAX_COMPARED_VALUES: usize = 4_000;
/// Two lists are compared by this many items before the end of the shorter one.
const COMPARED_ITEMS: usize = 6;

/// Converts the attributes of `node`. Given an `other` node, it shortens the lists that both have, and keeps them aligned.
pub(super) fn attributes(node: &PythonNode, other: Option<&PythonNode>) -> lang::Value {
    let values_left = if other.is_some() { MAX_COMPARED_VALUES } else { MAX_VALUES };
    let mut walk = Walk { machine: &node.machine, ancestors: vec![node.instance], values_left };
    let fields = node.attributes().into_iter().take(MAX_ATTRIBUTES).map(|(name, value)| {
        let reserve = walk.values_left / 2;
        walk.values_left -= reserve;
        let theirs = || other.and_then(|it| as_list(&it.machine, it.machine.attribute(it.instance, name)?));
        let converted = match as_list(&node.machine, value).and_then(|ours| Some((ours, theirs()?))) {
            Some((ours, theirs)) => {
                let (common, extra) = ours.split_at(ours.len().min(theirs.len()));
                let window = &common[common.len().saturating_sub(COMPARED_ITEMS)..];
                walk.list(&Vec::from_iter(window.iter().chain(extra.last()).copied())).into()
            }
            None => walk.convert(value),
        };
        walk.values_left += reserve;
        (shorten(name), converted)
    });
    Map::from_fields(fields).into()
}

impl super::PythonProgram {
    /// Converts a global variable, or else an attribute of `class Node`.
    pub fn constant(&self, name: &str) -> Option<lang::Value> {
        let machine = &self.machine;
        let value = machine
            .global(super::program::MODULE_NAME, name)
            .or_else(|| machine.attribute(self.class, name))?;
        Some(Walk { machine, ancestors: Vec::new(), values_left: MAX_COMPARED_VALUES }.convert(value))
    }
}

fn as_list(machine: &Machine, value: Value) -> Option<&[Value]> {
    let view = (machine.type_name(value) == "list").then(|| machine.view(value));
    if let Some(View::List(items)) = view { Some(items) } else { None }
}

fn shorten(text: &str) -> &str {
    shorten::prefix(text, MAX_STRING_CHARS)
}

struct Walk<'a> {
    machine: &'a Machine,
    ancestors: Vec<Value>,
    values_left: usize,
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
            View::Instance { fields, .. } => {
                let fields = &fields[..self.spend(fields.len())];
                Map::from_fields(fields.iter().map(|(name, item)| (shorten(name), self.convert(*item))))
                    .into()
            }
            _ => format!("<{}>", shorten(machine.type_name(value))).as_str().into(),
        }
    }

    fn list(&mut self, items: &[Value]) -> Vec<lang::Value> {
        items[..self.spend(items.len())].iter().map(|item| self.convert(*item)).collect()
    }
}
