//! Fills in templates: the `%` operator and `str.format`.

use super::Vm;
use super::format::{Spec, take_number, take_one_of};
use crate::fault::{Outcome, raise, type_error, value_error};
use crate::heap::Value;
use crate::names::name;
use crate::types;

/// The values that a template can refer to.
struct Fields<'a> {
    positional: &'a [Value],
    named: Value,
    /// The index of the next positional value that is taken without a number.
    next: usize,
    has_numbered_field: bool,
}

impl Fields<'_> {
    fn take(&mut self) -> Outcome {
        self.next += 1;
        self.positional
            .get(self.next - 1)
            .copied()
            .map_or_else(|| type_error("not enough arguments for format string"), Ok)
    }
}

/// Splits `text` at the brace that closes a replacement field.
fn split_field(text: &str) -> Option<(&str, &str)> {
    let mut depth = 1;
    text.split_once(|character| {
        depth += i32::from(character == '{') - i32::from(character == '}');
        depth == 0
    })
}

/// Splits a field's name before its first attribute or index.
fn split_accessor(path: &str) -> (&str, &str) {
    path.split_at(path.find(['.', '[']).unwrap_or(path.len()))
}

impl Vm<'_> {
    #[inline(never)]
    pub(super) fn percent_format(&mut self, mut template: &str, operand: Value) -> Outcome {
        self.charge_scan(template.len())?;
        let is_tuple = self.heap.is_instance(operand, types::TUPLE);
        let values = if is_tuple { self.collect(self.heap.payload(operand))? } else { vec![operand] };
        let mut fields = Fields { positional: &values, named: operand, next: 0, has_numbered_field: false };
        let mut out = String::new();
        while let Some((text, rest)) = template.split_once('%') {
            self.write(&mut out, text)?;
            template = rest;
            let field = self.nested(|vm| vm.percent_field(&mut template, &mut fields))?;
            self.write(&mut out, &field)?;
        }
        if fields.next < values.len() && self.heap.special(operand, name!("keys")).is_none() {
            return type_error("not all arguments converted during string formatting");
        }
        self.heap.new_str(&(out + template))
    }

    /// Reads the flags, width and precision of a `%` field.
    fn percent_spec(&mut self, rest: &mut &str, fields: &mut Fields) -> Outcome<Spec> {
        let mut spec = Spec::default();
        while let Some(flag) = take_one_of(rest, "-+ #0") {
            match flag {
                '-' => spec.align = Some('<'),
                '#' => spec.is_alternate = true,
                '0' => spec.pads_with_zeros = true,
                _ => spec.sign = spec.sign.max(Some(flag)),
            }
        }
        let mut number = |rest: &mut &str| match take_one_of(rest, "*") {
            Some(_) => self
                .clamped_index(fields.take()?)
                .map(|number| number.clamp(i32::MIN.into(), i32::MAX.into())),
            None => Ok(take_number(rest).unwrap_or(0) as i64),
        };
        let width = number(rest)?;
        spec.width = width.unsigned_abs() as usize;
        spec.align = spec.align.or((width < 0).then_some('<'));
        spec.pads_with_zeros &= spec.align.is_none();
        if take_one_of(rest, ".").is_some() {
            spec.precision = Some(number(rest)?.max(0) as usize);
        }
        take_one_of(rest, "hlL");
        Ok(spec)
    }

    fn percent_field(&mut self, rest: &mut &str, fields: &mut Fields) -> Outcome<String> {
        if take_one_of(rest, "%").is_some() {
            return Ok("%".to_owned());
        }
        let mut named = None;
        if let Some((key, after)) = rest.strip_prefix('(').and_then(|rest| rest.split_once(')')) {
            let key = self.heap.new_str(key)?;
            (named, *rest) = (Some(self.item(fields.named, key)?), after);
        }
        let mut spec = self.percent_spec(rest, fields)?;
        let Some(kind) = take_one_of(rest, "sracdiuoxXeEfFgG") else {
            return value_error(
                rest.chars().next().map_or("incomplete format".to_owned(), |c| {
                    format!("unsupported format character '{c}'")
                }),
            );
        };
        let value = named.map_or_else(|| fields.take(), Ok)?;
        let kind = if kind == 'c' && self.heap.as_str(value).is_some() { 's' } else { kind };
        let (value, kind) = match (kind, self.heap.payload(value)) {
            ('s' | 'r' | 'a', _) => {
                (spec.align, spec.pads_with_zeros) = (spec.align.or(Some('>')), false);
                (self.convert(value, Some(kind))?, 's')
            }
            ('d' | 'i' | 'u', Value::Float(number)) => (self.truncate(number)?, 'd'),
            ('d' | 'i' | 'u', _) => match self.try_integer(value)? {
                Some(integer) => (integer, 'd'),
                None => {
                    return self.wrong_type(
                        &format!("%{kind} format: a real number is required, not {{}}"),
                        &[value],
                    );
                }
            },
            ('c' | 'o' | 'x' | 'X', _) => match self.try_integer(value)? {
                Some(integer) => (integer, kind),
                None => {
                    return self
                        .wrong_type(&format!("%{kind} format: an integer is required, not {{}}"), &[value]);
                }
            },
            _ => (Value::Float(self.float(value)?), kind),
        };
        self.apply_spec(value, &Spec { kind: Some(kind), ..spec })
    }

    /// `str.format`, with the keyword arguments in the mapping `named`.
    pub fn brace_format(&mut self, template: Value, positional: &[Value], named: Value) -> Outcome {
        let template = self.expect_str(template)?;
        self.fill_braces(&template, &mut Fields { positional, named, next: 0, has_numbered_field: false })
    }

    fn fill_braces(&mut self, mut template: &str, fields: &mut Fields) -> Outcome {
        self.charge(template.len() as u64 / 2)?;
        let mut out = String::new();
        while let Some(position) = template.find(['{', '}']) {
            self.write(&mut out, &template[..position])?;
            let (brace, rest) = template[position..].split_at(1);
            if let Some(rest) = rest.strip_prefix(brace) {
                out.push_str(brace);
                template = rest;
            } else if brace == "}" || rest.is_empty() {
                return value_error(format!("Single '{brace}' encountered in format string"));
            } else {
                let Some((field, rest)) = split_field(rest) else {
                    return value_error("expected '}' before end of string");
                };
                let text = self.nested(|vm| vm.brace_field(field, fields))?;
                self.write(&mut out, &self.expect_str(text)?)?;
                template = rest;
            }
        }
        self.heap.new_str(&(out + template))
    }

    fn brace_field(&mut self, field: &str, fields: &mut Fields) -> Outcome {
        let (path, spec) = field.split_once(':').unwrap_or((field, ""));
        let (path, conversion) = path.split_once('!').unwrap_or((path, ""));
        let value = self.field_value(path, fields)?;
        let (value, spec) =
            (self.convert(value, conversion.chars().next())?, self.fill_braces(spec, fields)?);
        self.format(value, spec)
    }

    fn field_key(&mut self, text: &str) -> Outcome {
        text.parse::<u32>().map_or_else(|_| self.heap.new_str(text), |index| Ok(Value::Int(index.into())))
    }

    fn field_value(&mut self, path: &str, fields: &mut Fields) -> Outcome {
        let (first, mut accessors) = split_accessor(path);
        let key = if first.is_empty() { fields.next.into() } else { self.field_key(first)? };
        fields.next += usize::from(first.is_empty());
        fields.has_numbered_field |= !first.is_empty() && matches!(key, Value::Int(_));
        if fields.has_numbered_field && fields.next > 0 {
            let mut styles = ["automatic field numbering", "manual field specification"];
            styles.swap(0, usize::from(first.is_empty()));
            return value_error(format!("cannot switch from {}", styles.join(" to ")));
        }
        let mut value = match key {
            Value::Int(index) if let Some(&value) = fields.positional.get(index as usize) => value,
            Value::Int(index) => {
                return raise(
                    types::INDEX_ERROR,
                    format!("Replacement index {index} out of range for positional args tuple"),
                );
            }
            _ => self.item(fields.named, key)?,
        };
        while !accessors.is_empty() {
            (value, accessors) = if let Some((name, rest)) = accessors.strip_prefix('.').map(split_accessor) {
                let name = self.heap.new_str(name)?;
                (self.attribute(value, self.attribute_name(name)?)?, rest)
            } else if let Some((key, rest)) =
                accessors.strip_prefix('[').and_then(|rest| rest.split_once(']'))
            {
                let key = self.field_key(key)?;
                (self.item(value, key)?, rest)
            } else {
                return value_error("Missing ']' in format string");
            };
        }
        Ok(value)
    }
}
