//! `repr` and `str`.

use std::sync::Arc;

use num_bigint::BigInt;

use super::Vm;
use super::format::float_repr;
use super::numbers::quadratic_cost;
use crate::fault::{Outcome, value_error};
use crate::heap::{Object, Value};
use crate::limits::{MAX_INT_DIGITS, check_string_size};
use crate::names::name;
use crate::types;

pub fn is_printable(character: char) -> bool {
    let is_invisible = matches!(character, '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}');
    let is_private = matches!(character, '\u{e000}'..='\u{f8ff}' | '\u{fffe}' | '\u{ffff}' | '\u{f0000}'..);
    character == ' ' || !(character.is_control() || character.is_whitespace() || is_invisible || is_private)
}

fn push_escape(out: &mut String, character: char) {
    let code = u32::from(character);
    let (letter, digits) = match code {
        ..0x100 => ('x', 2),
        0x100..0x1_0000 => ('u', 4),
        _ => ('U', 8),
    };
    out.extend(['\\', letter]);
    out.extend((0..digits).rev().filter_map(|place| char::from_digit((code >> (4 * place)) & 15, 16)));
}

fn quote(text: &str, is_bytes: bool) -> String {
    let mark = if text.contains('\'') && !text.contains('"') { '"' } else { '\'' };
    let mut out = String::from(if is_bytes { "b" } else { "" });
    out.push(mark);
    for character in text.chars() {
        match character {
            '\n' | '\r' | '\t' | '\\' => out.extend(character.escape_default()),
            _ if character == mark => out.extend(['\\', mark]),
            ' '..='~' => out.push(character),
            _ if is_bytes || !is_printable(character) => push_escape(&mut out, character),
            _ => out.push(character),
        }
    }
    out.push(mark);
    out
}

impl Vm<'_> {
    pub fn expect_str(&self, value: Value) -> Outcome<Arc<str>> {
        match self.heap.get(self.heap.payload(value)) {
            Object::Str(text) => Ok(text.utf8.clone()),
            _ => self.wrong_type("must be str, not {}", &[value]),
        }
    }

    /// A string that the caller will read through, which is charged for here.
    pub fn scan_str(&mut self, value: Value) -> Outcome<Arc<str>> {
        let text = self.expect_str(value)?;
        self.charge(1 + text.len() as u64 / 4).map(|()| text)
    }

    /// Appends to a string that is being built, within the limits.
    pub fn write(&mut self, out: &mut String, text: &str) -> Outcome<()> {
        check_string_size((out.len() + text.len()) as u64)?;
        self.heap.meter.record_bytes(text.len() as u64);
        self.charge(1).map(|()| out.push_str(text))
    }

    pub fn join(&mut self, separator: &str, parts: &[Value]) -> Outcome {
        self.charge(parts.len() as u64)?;
        let mut out = String::with_capacity(64);
        for (index, &part) in parts.iter().enumerate() {
            let Some(text) = self.heap.as_str(part) else {
                self.charge_scan(out.len())?;
                return self.wrong_type(
                    &format!("sequence item {index}: expected str instance, {{}} found"),
                    &[part],
                );
            };
            out.extend([if index > 0 { separator } else { "" }, text]);
            check_string_size(out.len() as u64)?;
        }
        self.heap.new_str(&out)
    }

    /// Checks what a method such as `__str__` returned.
    pub(super) fn returned_str(&self, result: Value, method: &str) -> Outcome {
        match self.heap.as_str(result) {
            Some(_) => Ok(self.heap.payload(result)),
            None => self.wrong_type(&format!("{method} returned non-string (type {{}})"), &[result]),
        }
    }

    pub fn str(&mut self, value: Value) -> Outcome {
        match self.call_override(value, name!("__str__"), &[])? {
            Some(text) => self.returned_str(text, "__str__"),
            None if self.heap.class_of(value) == types::STR => Ok(value),
            None => self.repr(value),
        }
    }

    pub fn str_text(&mut self, value: Value) -> Outcome<Arc<str>> {
        self.str(value).and_then(|text| self.expect_str(text))
    }

    pub fn repr(&mut self, value: Value) -> Outcome {
        self.repr_text(value).and_then(|text| self.heap.new_str(&text))
    }

    pub fn repr_text(&mut self, value: Value) -> Outcome<String> {
        let mut out = String::new();
        self.write_repr(&mut out, value).map(|()| out)
    }

    /// Applies `!s`, `!r` or `!a`.
    pub fn convert(&mut self, value: Value, conversion: Option<char>) -> Outcome {
        match conversion {
            None => Ok(value),
            Some('s') => self.str(value),
            Some('r') => self.repr(value),
            Some('a') => {
                let (text, mut out) = (self.repr(value)?, String::new());
                self.scan_str(text)?
                    .chars()
                    .for_each(|c| if c.is_ascii() { out.push(c) } else { push_escape(&mut out, c) });
                self.heap.new_str(&out)
            }
            Some(other) => value_error(format!("Unknown conversion specifier {other}")),
        }
    }

    /// The digits of an integer's magnitude.
    pub(super) fn digits(&mut self, number: &BigInt, radix: u32) -> Outcome<String> {
        let bits = number.bits();
        self.charge(4 + bits / 8 + if radix == 10 { quadratic_cost(bits, bits) } else { 0 })?;
        let digits = number.magnitude().to_str_radix(radix);
        if radix == 10 && digits.len() > MAX_INT_DIGITS {
            return value_error(format!(
                "Exceeds the limit ({MAX_INT_DIGITS} digits) for integer string conversion; use sys.set_int_max_str_digits() to increase the limit"
            ));
        }
        Ok(digits)
    }

    fn write_repr(&mut self, out: &mut String, value: Value) -> Outcome<()> {
        let (open, close) = match self.heap.get(value) {
            Object::List(_) => ("[", "]"),
            Object::Tuple(items) => ("(", if items.len() == 1 { ",)" } else { ")" }),
            Object::Dict(_) => ("{", "}"),
            _ => return self.atom_repr(value).and_then(|text| self.write(out, &text)),
        };
        self.write(out, open)?;
        self.charge_scan(self.printing.len())?;
        if self.printing.contains(&value) {
            self.write(out, "...")?;
        } else {
            self.printing.push(value);
            let written = self.nested(|vm| vm.write_items(out, value));
            self.printing.pop();
            written?;
        }
        self.write(out, close)
    }

    fn write_items(&mut self, out: &mut String, container: Value) -> Outcome<()> {
        let (items, separators) = match self.mapping_entries(container)? {
            Some(entries) => (entries.into_iter().flat_map(<[Value; 2]>::from).collect(), [", ", ": "]),
            None => (self.collect(container)?, [", ", ", "]),
        };
        for (index, item) in items.into_iter().enumerate() {
            if index > 0 {
                self.write(out, separators[index % 2])?;
            }
            self.write_repr(out, item)?;
        }
        Ok(())
    }

    #[inline(never)]
    fn atom_repr(&mut self, value: Value) -> Outcome<String> {
        self.charge(2)?;
        Ok(match (value, self.heap.get(value)) {
            (Value::None, _) => "None".to_owned(),
            (Value::NotImplemented, _) => "NotImplemented".to_owned(),
            (Value::Ellipsis, _) => "Ellipsis".to_owned(),
            (Value::Bool(truth), _) => if truth { "True" } else { "False" }.to_owned(),
            (Value::Int(number), _) => number.to_string(),
            (Value::Float(number), _) => self.charge(40).map(|()| float_repr(number))?,
            (_, Object::BigInt(_)) => self.format_builtin(value, "d")?,
            (_, object @ (Object::Str(text) | Object::Bytes(text))) => {
                let quoted = quote(&text.utf8, matches!(object, Object::Bytes(_)));
                self.charge(quoted.len() as u64 / 4).map(|()| quoted)?
            }
            _ => {
                let text = self.call_special(value, name!("__repr__"), &[])?.unwrap_or(Value::None);
                self.expect_str(self.returned_str(text, "__repr__")?)?.to_string()
            }
        })
    }
}
