//! Converts Python values to the debugger's trees. No Python code runs, so looking at a value never changes a run.

use python::{Machine, Value, View};
use sim::debug::{Container, Key, Tree, TreeWriter};

/// The classes of `potholes.py` whose fields belong to the scheduler.
pub(super) const TASK_CLASSES: [&str; 3] = ["_Future", "_Task", "_Sync"];
/// Stands for an object inside itself.
const CYCLE: &str = "<cycle>";
/// The number of parts of a dictionary's key or a set's item that are read to name it or to sort it.
const MAX_KEY_PARTS: u32 = 100;
const MAX_KEY_DEPTH: usize = 8;
/// The number of items and bytes of keys that one walk may copy. A writer limits only what is written to it.
const MAX_COPIED: usize = 4_000_000;

pub(crate) fn to_tree(machine: &Machine, value: Value) -> Tree {
    let mut writer = TreeWriter::new(&[], None);
    write(machine, value, &mut writer);
    writer.finish().unwrap_or(Tree::Null)
}

pub(crate) fn write(machine: &Machine, value: Value, writer: &mut TreeWriter<'_>) {
    Walk::new(machine).write(value, writer);
}

/// The key by which a dictionary's tree knows the entry for `key`.
pub(crate) fn key_of(machine: &Machine, key: Value) -> Key {
    Key::Entry(Walk::new(machine).describe_key(key).into())
}

/// The value whose tree is the item or the field `key` of the tree of `value`.
pub(crate) fn part(machine: &Machine, value: Value, key: &Key) -> Option<Value> {
    let item = |items: &[Value], index: &u64| items.get(usize::try_from(*index).ok()?).copied();
    let field = |fields: Vec<(&str, Value)>, name: &str| Some(fields.into_iter().find(|it| it.0 == name)?.1);
    match (machine.view(value), key) {
        (View::List(items) | View::Tuple(items), Key::Index(index)) => item(items, index),
        (View::Tuple(items), Key::Field(name)) => field(named_items(machine, value, items)?, name),
        (View::Deque(items), Key::Index(index)) => item(&items, index),
        (View::Set(items), Key::Index(index)) => item(&Walk::new(machine).sorted(items), index),
        (View::Instance { fields, .. }, Key::Field(name)) => field(fields, name),
        _ => None,
    }
}

/// The fields of `tuple`, if it is a named tuple.
fn named_items<'a>(machine: &'a Machine, tuple: Value, items: &[Value]) -> Option<Vec<(&'a str, Value)>> {
    if machine.type_name(tuple) == "tuple" {
        return None;
    }
    match machine.view(machine.attribute(tuple, "_fields")?) {
        View::Tuple(names) if names.len() == items.len() => {
            names.iter().zip(items).map(|(name, item)| Some((machine.as_exact_str(*name)?, *item))).collect()
        }
        _ => None,
    }
}

struct Walk<'a> {
    machine: &'a Machine,
    ancestors: Vec<Value>,
    /// While a key is being described, how many more of its parts may be read. Keys have their own writers, whose limits would
    /// otherwise multiply.
    key_parts_left: Option<u32>,
    copied: usize,
}

impl<'a> Walk<'a> {
    fn new(machine: &'a Machine) -> Self {
        Self { machine, ancestors: Vec::new(), key_parts_left: None, copied: 0 }
    }

    fn write(&mut self, value: Value, writer: &mut TreeWriter<'_>) {
        match &mut self.key_parts_left {
            Some(left) if *left == 0 || self.ancestors.len() > MAX_KEY_DEPTH => return writer.symbol("…"),
            Some(left) => {
                *left -= 1;
                self.copied += self.machine.as_exact_str(value).map_or(0, str::len);
            }
            None => {}
        }
        match value {
            Value::Int(number) => writer.int(number),
            Value::None => writer.tree(&Tree::Null),
            Value::Bool(flag) => writer.tree(&Tree::Bool(flag)),
            _ if self.copied > MAX_COPIED => writer.symbol("…"),
            _ if let Some(text) = self.machine.as_exact_str(value) => writer.text(text),
            _ if self.ancestors.contains(&value) => writer.symbol(CYCLE),
            _ => {
                self.ancestors.push(value);
                self.write_object(value, writer);
                self.ancestors.pop();
            }
        }
    }

    fn write_object(&mut self, value: Value, writer: &mut TreeWriter<'_>) {
        let machine = self.machine;
        if let Some(entries) = machine.entries(value) {
            return self.write_entries(entries, writer);
        }
        let view = machine.view(value);
        self.copied += match &view {
            View::Deque(items) | View::Set(items) => items.len(),
            View::Instance { fields, .. } => fields.len(),
            View::BigInt(digits) => digits.len(),
            View::Bytes(bytes) => bytes.len(),
            _ => 0,
        };
        match view {
            View::Int(number) => writer.int(number),
            View::Float(number) => writer.tree(&Tree::Float(number)),
            View::Str(text) => writer.text(text),
            View::BigInt(digits) => writer.symbol(&digits),
            View::Bytes(bytes) => writer.symbol(&format!("b\"{}\"", bytes.escape_ascii())),
            View::Tuple(items) if let Some(fields) = named_items(machine, value, items) => {
                self.write_fields(machine.type_name(value), &fields, writer);
            }
            View::List(items) | View::Tuple(items) => self.write_items(Container::List, items, writer),
            View::Deque(items) => self.write_items(Container::List, &items, writer),
            View::Set(items) => {
                let items = self.sorted(items);
                self.write_items(Container::Set, &items, writer);
            }
            View::Enum { class, name, .. } => writer.symbol(&format!("{class}.{name}")),
            View::Instance { class, .. } if TASK_CLASSES.contains(&class) => writer.symbol("<task>"),
            View::Instance { class, fields } => self.write_fields(class, &fields, writer),
            View::Function { name, .. } => writer.symbol(&format!("<function {name}>")),
            View::Class { name } => writer.symbol(&format!("<class {name}>")),
            _ => writer.symbol(&format!("<{}>", machine.type_name(value))),
        }
    }

    fn write_items(&mut self, container: Container<'_>, items: &[Value], writer: &mut TreeWriter<'_>) {
        writer.open(container);
        for item in &items[writer.wanted_items(items.len())] {
            if !writer.item() || !self.write_part(*item, writer) {
                break;
            }
        }
        writer.close();
    }

    fn write_fields(&mut self, class: &str, fields: &[(&str, Value)], writer: &mut TreeWriter<'_>) {
        writer.open(Container::Record(class));
        for (name, value) in fields {
            if writer.field(name) && !self.write_part(*value, writer) {
                break;
            }
        }
        writer.close();
    }

    fn write_entries(&mut self, entries: impl Iterator<Item = (Value, Value)>, writer: &mut TreeWriter<'_>) {
        writer.open(Container::Map);
        for (key, value) in entries {
            let is_wanted = match self.machine.as_exact_str(key) {
                Some(text) => writer.text_entry(text),
                None => writer.entry(&self.describe_key(key)),
            };
            if is_wanted && !self.write_part(value, writer) || writer.is_full() {
                break;
            }
        }
        writer.close();
    }

    /// Returns whether further parts may be read.
    fn write_part(&mut self, value: Value, writer: &mut TreeWriter<'_>) -> bool {
        let has_room = self.key_parts_left != Some(0);
        self.write(value, writer);
        has_room
    }

    fn describe_key(&mut self, key: Value) -> String {
        if let Value::Int(number) = key {
            return number.to_string();
        }
        let mut writer = TreeWriter::new(&[], None);
        if self.key_parts_left.is_some() {
            self.write(key, &mut writer);
        } else {
            let mut walk =
                Self { key_parts_left: Some(MAX_KEY_PARTS), copied: self.copied, ..Self::new(self.machine) };
            walk.write(key, &mut writer);
            self.copied = walk.copied;
        }
        writer.finish().unwrap_or(Tree::Null).to_string()
    }

    /// Equal sets must look equal, in whatever order they were filled.
    fn sorted(&mut self, mut items: Vec<Value>) -> Vec<Value> {
        let machine = self.machine;
        items.sort_by_cached_key(|item| match *item {
            Value::Int(number) => (Some(number), None, String::new()),
            _ if let Some(text) = machine.as_exact_str(*item) => (None, Some(text), String::new()),
            _ => (None, None, self.describe_key(*item)),
        });
        items
    }
}
