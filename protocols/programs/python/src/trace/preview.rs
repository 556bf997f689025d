//! Writes a value on one short line, without running code.

use super::Part;
use crate::heap::{Heap, Object, Value};
use std::fmt::Write as _;

/// No further item is written once a preview has this many bytes.
const MAX_BYTES: usize = 48;
/// A preview has no room for more items than this.
const MAX_ITEMS: usize = MAX_BYTES / 2;

pub(super) fn preview(heap: &Heap, value: Value) -> String {
    let mut text = String::new();
    write_value(heap, value, &mut text);
    text
}

/// The expression for a part of what `container` evaluates to.
pub(super) fn part_of(heap: &Heap, container: &str, part: &Part) -> String {
    match part {
        Part::Attribute(name) => format!("{container}.{name}"),
        Part::Index(index) => format!("{container}[{index}]"),
        Part::Key(key) => format!("{container}[{}]", preview(heap, *key)),
        Part::Member(_) => format!("item of {container}"),
    }
}

pub(super) fn scalar(value: Value) -> Option<String> {
    Some(match value {
        Value::None => "None".to_owned(),
        Value::Bool(truth) => if truth { "True" } else { "False" }.to_owned(),
        Value::Int(number) => number.to_string(),
        Value::Float(number) => format!("{number:?}"),
        _ => return None,
    })
}

fn write_value(heap: &Heap, value: Value, out: &mut String) {
    if let Some(name) = heap.lookup_text(heap.attributes(value), "_name_").and_then(|name| heap.as_str(name))
    {
        return out.extend([heap.type_name(value), ".", name]);
    }
    let payload = heap.payload(value);
    let items =
        || (0..MAX_ITEMS).map_while(|index| Some((None, heap.item(payload, index)?))).collect::<Vec<_>>();
    match heap.get(payload) {
        _ if let Some(text) = scalar(payload) => *out += &text,
        Object::BigInt(number) if number.bits() <= 160 => _ = write!(out, "{number}"),
        object @ (Object::Str(text) | Object::Bytes(text)) => {
            let start = String::from_iter(text.utf8.chars().take(MAX_BYTES));
            let prefix = if matches!(object, Object::Bytes(_)) { "b" } else { "" };
            _ = write!(out, "{prefix}{start:?}{}", if start.len() < text.utf8.len() { "…" } else { "" });
        }
        Object::List(_) | Object::Deque(_) => write_items(heap, ["[", "", "]"], &items(), out),
        Object::Tuple(only) if only.len() == 1 => write_items(heap, ["(", "", ",)"], &items(), out),
        Object::Tuple(_) => write_items(heap, ["(", "", ")"], &items(), out),
        Object::Set(set) if set.length == 0 => *out += "set()",
        Object::Set(set) => {
            let members: Vec<_> = set.iter().take(MAX_ITEMS).map(|(_, key)| (None, key)).collect();
            write_items(heap, ["{", "", "}"], &members, out);
        }
        Object::Dict(_) => write_items(heap, ["{", ": ", "}"], &entries(heap, payload), out),
        Object::Range(range) if range.step == 1 => _ = write!(out, "range({}, {})", range.start, range.stop),
        Object::Instance(instance) => {
            *out += heap.type_name(value);
            write_items(heap, ["(", "=", ")"], &entries(heap, instance.attributes), out);
        }
        _ => out.extend([heap.type_name(value), "(…)"]),
    }
}

fn entries(heap: &Heap, dict: Value) -> Vec<(Option<Value>, Value)> {
    heap.dict(dict).iter().take(MAX_ITEMS).map(|entry| (Some(entry.key), entry.value)).collect()
}

/// Each bracket lengthens `out`, so this also ends for a container that holds itself.
fn write_items(
    heap: &Heap,
    [open, between, close]: [&str; 3],
    items: &[(Option<Value>, Value)],
    out: &mut String,
) {
    *out += open;
    for (index, &(key, value)) in items.iter().enumerate() {
        *out += if index > 0 { ", " } else { "" };
        if out.len() >= MAX_BYTES {
            out.push('…');
            break;
        }
        if let Some(key) = key {
            match heap.as_str(key).filter(|name| between == "=" && name.len() <= MAX_BYTES) {
                Some(name) => *out += name,
                None => write_value(heap, key, out),
            }
            *out += between;
        }
        write_value(heap, value, out);
    }
    *out += close;
}
