//! Describes the actors' states and disks to the debugger.

use crate::Actor;
use crate::languages::rhai::{Value, abbreviated_text};
use sim::debug::{Container, Tree, TreeWriter};

pub(crate) fn write_actor(actor: &Actor, writer: &mut TreeWriter<'_>) {
    match actor {
        Actor::Node(node) if let Some(python) = node.python() => python.write_state(writer),
        Actor::Node(node) => match node.fields() {
            Value::Map(fields) => {
                writer.open(Container::Record("Node"));
                for (name, value) in fields.iter() {
                    if writer.field(name) {
                        write(value, writer);
                    }
                }
                writer.close();
            }
            other => write(&other, writer),
        },
        Actor::Client(client) => crate::actors::client::write_state(client, writer),
        Actor::Service(service) => {
            writer.open(Container::Map);
            for (key, value) in service.0.entries(usize::MAX) {
                if writer.entry(key) {
                    writer.serialize(value);
                }
            }
            writer.close();
        }
    }
}

pub(crate) fn write_entries(entries: &mut dyn Iterator<Item = (&str, &Value)>, writer: &mut TreeWriter<'_>) {
    writer.open(Container::Map);
    for (key, value) in entries {
        if writer.text_entry(key) {
            write(value, writer);
        } else if writer.is_full() {
            break;
        }
    }
    writer.close();
}

fn write(value: &Value, writer: &mut TreeWriter<'_>) {
    match value {
        Value::Unit => writer.tree(&Tree::Null),
        Value::Bool(flag) => writer.tree(&Tree::Bool(*flag)),
        Value::Int(number) => writer.int(*number),
        Value::Float(number) => writer.tree(&Tree::Float(*number)),
        Value::Char(letter) => writer.symbol(&format!("{letter:?}")),
        Value::Str(text) => writer.text(text),
        Value::Array(items) => {
            writer.open(Container::List);
            for item in writer.wanted_items(items.len()).filter_map(|index| items.get(index)) {
                if !writer.item() {
                    break;
                }
                write(item, writer);
            }
            writer.close();
        }
        Value::Map(map) => write_entries(&mut map.iter().map(|(key, it)| (key.as_str(), it)), writer),
        Value::Function(_) | Value::CapturedVariable(_) | Value::Opaque(_) => {
            writer.symbol(&abbreviated_text(value))
        }
    }
}

/// The whole of a value that a program logged.
pub(crate) fn to_text(value: &Value) -> String {
    if let Some(text) = value.as_str() {
        return text.to_owned();
    }
    let mut writer = TreeWriter::new(&[], None);
    write(value, &mut writer);
    writer.finish().unwrap_or(Tree::Null).to_string()
}
