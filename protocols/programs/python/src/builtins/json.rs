//! Fast paths for the `json` module. They handle plain data, and return `None` for anything else, including every error, which
//! the module's own code then handles.

use super::native::{Args, Native, native};
use super::shortcuts::Attempt;
use crate::fault::Outcome;
use crate::heap::{Heap, Object, Value};
use crate::names::{Name, ascii_character, name};
use crate::types;
use crate::vm::Vm;
use crate::vm::format::float_repr;

/// Deeper values, which include every cycle, are left to the module.
const MAX_DEPTH: u32 = 32;
const STEPS_PER_VALUE: u64 = 2;

pub const FUNCTIONS: &[Native] = &[
    native("_write_plain_json(value, item_separator, key_separator, sort_keys)", |vm, args| {
        let (item_separator, key_separator) = (vm.scan_str(args[1])?, vm.scan_str(args[2])?);
        let sorts_keys = vm.is_true(args[3])?;
        Ok(write(vm, args[0], [&item_separator, &key_separator], sorts_keys)?.unwrap_or(Value::None))
    }),
    // The result is in a tuple, because it may itself be `None`.
    native("_read_plain_json(text)", |vm, args| {
        Ok(read(vm, args[0])?.map_or(Value::None, |value| vm.heap.new_tuple(vec![value])))
    }),
];

/// The shortcut of `json.dumps`. The data is the module's writer for any value.
pub fn dumps(vm: &mut Vm, encode: Value, args: &Args) -> Attempt {
    let &[value] = args.positional() else { return Ok(None) };
    let (mut separators, mut sorts_keys) = ([", ", ": "], false);
    for (keyword, option) in args.named() {
        match (vm.heap.name_text(keyword), option, vm.heap.get(option)) {
            ("sort_keys", Value::Bool(truth), _) => sorts_keys = truth,
            ("separators", _, Object::Tuple(pair)) if pair[..] == b",:".map(ascii_character) => {
                separators = [",", ":"];
            }
            // These make no difference to plain data.
            ("default" | "ensure_ascii", ..) => {}
            _ => return Ok(None),
        }
    }
    let Some(text) = write(vm, value, separators, sorts_keys)? else {
        return vm.call_with(encode, Value::Unset, args.all, args.keywords).map(Some);
    };
    // The body's `JSONEncoder` takes a serial number, and serial numbers decide the order of a set of instances.
    vm.heap.instances_made = vm.heap.instances_made.wrapping_add(1);
    Ok(Some(text))
}

/// The shortcut of `json.loads`. The data is the module's parser for any text.
pub fn loads(vm: &mut Vm, parse: Value, args: &Args) -> Attempt {
    match (args.all, args.keywords) {
        (&[text], []) if vm.heap.as_str(text).is_some() => {
            read(vm, text)?.map_or_else(|| vm.call(parse, &[text]), Ok).map(Some)
        }
        _ => Ok(None),
    }
}

/// The shortcut of `JSONEncoder._scalar`.
pub fn scalar(vm: &mut Vm, _: Value, args: &Args) -> Attempt {
    let (&[_, value], []) = (args.all, args.keywords) else { return Ok(None) };
    let value = plain_payload(&mut vm.heap, value);
    let needs_no_escape = |byte: u8| matches!(byte, b' '..=b'~') && !matches!(byte, b'"' | b'\\');
    let text = match (value, vm.heap.get(value)) {
        (Value::Int(number), _) => number.to_string(),
        (_, Object::Str(text)) if text.utf8.bytes().all(needs_no_escape) => {
            ["\"", &*text.utf8, "\""].concat()
        }
        (_, Object::List(_) | Object::Tuple(_) | Object::Dict(_)) => return Ok(Some(Value::None)),
        _ => return Ok(None),
    };
    vm.charge_scan(text.len())?;
    vm.heap.new_str(&text).map(Some)
}

/// The built-in value of an instance such as a `StrEnum` member or a `defaultdict`, if the instance overrides none of the methods
/// that the module calls. Otherwise the value itself.
fn plain_payload(heap: &mut Heap, value: Value) -> Value {
    const STR_METHODS: &[Name] = &[
        name!("__contains__"),
        name!("__iter__"),
        name!("__radd__"),
        name!("isascii"),
        name!("isprintable"),
    ];
    const DICT_METHODS: &[Name] = &[name!("items")];
    const SEQUENCE_METHODS: &[Name] = &[name!("__iter__")];
    let &Object::Instance(instance) = heap.get(value) else { return value };
    let base = heap.class_of(instance.payload);
    let methods = match base {
        types::INT => return instance.payload,
        types::STR => STR_METHODS,
        types::DICT => DICT_METHODS,
        types::LIST | types::TUPLE => SEQUENCE_METHODS,
        _ => return value,
    };
    let is_inherited = |&name: &Name| {
        heap.special(value, name) == heap.inherited(base, 0, name)
            && heap.lookup(instance.attributes, name).is_none()
    };
    if methods.iter().all(is_inherited) { instance.payload } else { value }
}

fn write(vm: &mut Vm, value: Value, separators: [&str; 2], sorts_keys: bool) -> Attempt {
    let mut writer = Writer { text: String::with_capacity(128), separators, sorts_keys };
    if writer.value(vm, value, 0)? { vm.heap.new_str(&writer.text).map(Some) } else { Ok(None) }
}

fn read(vm: &mut Vm, text: Value) -> Attempt {
    let text = vm.scan_str(text)?;
    let mut reader = Reader { rest: &text };
    Ok(reader.value(vm, 0)?.filter(|_| reader.skip_space().is_empty()))
}

struct Writer<'a> {
    text: String,
    /// What follows an item, and what follows a key.
    separators: [&'a str; 2],
    sorts_keys: bool,
}

impl Writer<'_> {
    /// Appends `value`, and returns whether it is plain data.
    fn value(&mut self, vm: &mut Vm, value: Value, depth: u32) -> Outcome<bool> {
        vm.charge(STEPS_PER_VALUE)?;
        let value = plain_payload(&mut vm.heap, value);
        let text = match (value, vm.heap.get(value)) {
            (Value::None, _) => return vm.write(&mut self.text, "null").map(|()| true),
            (Value::Bool(truth), _) => truth.to_string(),
            (Value::Int(number), _) => number.to_string(),
            (Value::Float(number), _) if number.is_finite() => float_repr(number),
            (_, Object::Str(text)) => {
                let text = text.utf8.clone();
                vm.charge_scan(text.len())?;
                if !text.bytes().all(|byte| matches!(byte, b' '..=b'~') && byte != b'\\') {
                    return Ok(false);
                }
                self.text.push('"');
                if text.contains('"') {
                    vm.write(&mut self.text, &text.replace('"', "\\\""))?;
                } else {
                    vm.write(&mut self.text, &text)?;
                }
                self.text.push('"');
                return Ok(true);
            }
            (_, Object::List(items) | Object::Tuple(items)) if depth < MAX_DEPTH => {
                let entries = items.iter().map(|item| (Value::Unset, *item)).collect();
                return self.container(vm, ["[", "]"], entries, depth);
            }
            (_, Object::Dict(dict)) if depth < MAX_DEPTH => {
                let mut entries: Vec<_> = dict.iter().map(|entry| (entry.key, entry.value)).collect();
                let is_text = |key: &Value| matches!(vm.heap.get(*key), Object::Str(_));
                if !entries
                    .iter()
                    .all(|(key, _)| is_text(key) || !self.sorts_keys && matches!(key, Value::Int(_)))
                {
                    return Ok(false);
                }
                if self.sorts_keys {
                    let key_bytes: usize =
                        entries.iter().filter_map(|(key, _)| vm.heap.as_str(*key)).map(str::len).sum();
                    vm.charge_scan(
                        (key_bytes + 8 * entries.len()).saturating_mul(entries.len().max(1).ilog2() as usize),
                    )?;
                    entries.sort_unstable_by_key(|(key, _)| vm.heap.as_str(*key));
                }
                return self.container(vm, ["{", "}"], entries, depth);
            }
            _ => return Ok(false),
        };
        vm.write(&mut self.text, &text).map(|()| true)
    }

    /// Appends the entries of a dictionary, or those of a list if their keys are unset.
    fn container(
        &mut self,
        vm: &mut Vm,
        [open, close]: [&str; 2],
        entries: Vec<(Value, Value)>,
        depth: u32,
    ) -> Outcome<bool> {
        vm.charge_scan(entries.len())?;
        vm.write(&mut self.text, open)?;
        for (index, (key, value)) in entries.into_iter().enumerate() {
            if index > 0 {
                vm.write(&mut self.text, self.separators[0])?;
            }
            if key.is_set() {
                if let Value::Int(number) = key {
                    vm.write(&mut self.text, &format!("\"{number}\""))?;
                } else if !self.value(vm, key, depth)? {
                    return Ok(false);
                }
                vm.write(&mut self.text, self.separators[1])?;
            }
            if !self.value(vm, value, depth + 1)? {
                return Ok(false);
            }
        }
        vm.write(&mut self.text, close).map(|()| true)
    }
}

struct Reader<'a> {
    rest: &'a str,
}

impl<'a> Reader<'a> {
    fn skip_space(&mut self) -> &'a str {
        self.rest = self.rest.trim_start_matches([' ', '\t', '\n', '\r']);
        self.rest
    }

    fn eat(&mut self, word: &str) -> bool {
        self.skip_space().strip_prefix(word).map(|rest| self.rest = rest).is_some()
    }

    fn value(&mut self, vm: &mut Vm, depth: u32) -> Outcome<Option<Value>> {
        vm.charge(STEPS_PER_VALUE)?;
        if depth > MAX_DEPTH {
            return Ok(None);
        }
        if self.eat("[") {
            let mut items = Vec::new();
            while !self.eat("]") {
                let is_separated = items.is_empty() || self.eat(",");
                let Some(item) = self.value(vm, depth + 1)?.filter(|_| is_separated) else { return Ok(None) };
                items.push(item);
            }
            return Ok(Some(vm.heap.new_list(items)));
        }
        if self.eat("{") {
            let (dict, mut is_first) = (vm.heap.new_dict(), true);
            while !self.eat("}") {
                let is_separated = std::mem::take(&mut is_first) || self.eat(",");
                let Some(key) = self.key(vm)?.filter(|_| is_separated && self.eat(":")) else {
                    return Ok(None);
                };
                let Some(value) = self.value(vm, depth + 1)? else { return Ok(None) };
                vm.dict_insert(dict, key, value)?;
            }
            return Ok(Some(dict));
        }
        if self.rest.starts_with('"') {
            return self.string(vm);
        }
        let words = [("null", Value::None), ("true", Value::Bool(true)), ("false", Value::Bool(false))];
        Ok(words
            .into_iter()
            .find(|(word, _)| self.eat(word))
            .map(|(_, value)| value)
            .or_else(|| self.number()))
    }

    /// Reads a key. If the program has it as a literal, the two share one string, which makes lookups faster.
    fn key(&mut self, vm: &mut Vm) -> Outcome<Option<Value>> {
        if let Some(rest) = self.skip_space().strip_prefix('"')
            && let Some(end) = rest.bytes().position(|byte| matches!(byte, b'"' | b'\\' | ..b' '))
            && let Some(after) = rest[end..].strip_prefix('"')
            && let Some(name) = vm.program.names.get(&rest[..end])
        {
            self.rest = after;
            return Ok(Some(name.value()));
        }
        self.string(vm)
    }

    /// Reads a string that has no escapes other than `\"`.
    fn string(&mut self, vm: &mut Vm) -> Outcome<Option<Value>> {
        if !self.eat("\"") {
            return Ok(None);
        }
        let mut text = String::new();
        loop {
            let Some(end) = self.rest.find(|c| c == '"' || c == '\\' || c < ' ') else { return Ok(None) };
            let (plain, rest) = self.rest.split_at(end);
            if let Some(rest) = rest.strip_prefix('"') {
                self.rest = rest;
                return if text.is_empty() {
                    vm.heap.new_str(plain)
                } else {
                    vm.heap.new_str(&(text + plain))
                }
                .map(Some);
            }
            let Some(rest) = rest.strip_prefix("\\\"") else { return Ok(None) };
            text.push_str(plain);
            text.push('"');
            self.rest = rest;
        }
    }

    /// Reads a number of moderate length that has no exponent.
    fn number(&mut self) -> Option<Value> {
        let end = self.rest.find(|c| !matches!(c, '-' | '.' | '0'..='9')).unwrap_or(self.rest.len());
        let (number, rest) = self.rest.split_at(end);
        let unsigned = number.strip_prefix('-').unwrap_or(number);
        let whole = unsigned.split('.').next()?;
        if end > 40 || whole.is_empty() || whole.len() > 1 && whole.starts_with('0') || number.ends_with('.')
        {
            return None;
        }
        self.rest = rest;
        if whole == unsigned {
            number.parse().ok().map(Value::Int)
        } else {
            number.parse().ok().map(Value::Float)
        }
    }
}
