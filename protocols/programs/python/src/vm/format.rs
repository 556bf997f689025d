//! The format specification mini-language, and the notation of floats.

use num_traits::Signed;

use super::Vm;
use crate::fault::{Outcome, limit, value_error};
use crate::heap::{Object, Value};
use crate::limits::check_string_size;
use crate::names::name;
use crate::types;

/// Enough to print every float exactly.
const MAX_FLOAT_PRECISION: usize = 1100;

/// `[[fill]align][sign][z][#][0][width][grouping][.precision][kind]`
#[derive(Default)]
pub struct Spec {
    pub fill: Option<char>,
    pub align: Option<char>,
    pub sign: Option<char>,
    pub drops_negative_zero: bool,
    pub is_alternate: bool,
    pub pads_with_zeros: bool,
    pub width: usize,
    pub grouping: Option<char>,
    pub precision: Option<usize>,
    pub kind: Option<char>,
}

/// Takes the first character of `text` if it is one of `choices`.
pub fn take_one_of(text: &mut &str, choices: &str) -> Option<char> {
    let first = text.chars().next().filter(|&first| choices.contains(first))?;
    *text = &text[first.len_utf8()..];
    Some(first)
}

/// Takes leading digits. The result saturates at the same value on every platform.
pub fn take_number(text: &mut &str) -> Option<usize> {
    let digits;
    (digits, *text) = text.split_at(text.bytes().take_while(u8::is_ascii_digit).count());
    (!digits.is_empty()).then(|| digits.parse().unwrap_or(i32::MAX) as usize)
}

impl Spec {
    fn parse(mut text: &str) -> Option<Self> {
        let mut characters = text.chars();
        let fill = characters.next().filter(|_| characters.as_str().starts_with(['<', '>', '^', '=']));
        text = &text[fill.map_or(0, char::len_utf8)..];
        let rest = &mut text;
        let spec = Self {
            fill,
            align: take_one_of(rest, "<>^="),
            sign: take_one_of(rest, "+- "),
            drops_negative_zero: take_one_of(rest, "z").is_some(),
            is_alternate: take_one_of(rest, "#").is_some(),
            pads_with_zeros: take_one_of(rest, "0").is_some(),
            width: take_number(rest).unwrap_or(0),
            grouping: take_one_of(rest, ",_"),
            precision: if take_one_of(rest, ".").is_some() { Some(take_number(rest)?) } else { None },
            kind: rest.chars().next(),
        };
        rest.chars().nth(1).is_none().then_some(spec)
    }

    /// Rejects the options that do not go with the presentation type `kind`.
    fn check(&self, kind: char, class: &str) -> Outcome<()> {
        let option = match (kind, self.grouping, class) {
            ('s' | 'c' | 'n', Some(mark), _) | ('b' | 'o' | 'x' | 'X', Some(mark @ ','), _) => {
                return value_error(format!("Cannot specify '{mark}' with '{kind}'."));
            }
            ('d' | 'b' | 'o' | 'x' | 'X', _, "int" | "bool") if self.precision.is_some() => "Precision",
            ('s', _, "str") if self.sign.is_some() => "Sign",
            ('s', _, "str") if self.is_alternate => "Alternate form (#)",
            ('s', _, "str") if self.align == Some('=') => "'=' alignment",
            _ => return Ok(()),
        };
        value_error(format!(
            "{option} not allowed in {} format specifier",
            if kind == 's' { "string" } else { "integer" }
        ))
    }

    fn fill(&self) -> char {
        self.fill.unwrap_or(if self.pads_with_zeros { '0' } else { ' ' })
    }

    fn pad(&self, prefix: &str, body: &str, default_align: char) -> String {
        let missing = self.width.saturating_sub(prefix.len() + body.chars().count());
        let counts = match self.align.unwrap_or(default_align) {
            '<' => [0, 0, missing],
            '^' => [missing / 2, 0, missing.div_ceil(2)],
            '=' => [0, missing, 0],
            _ => [missing, 0, 0],
        };
        let [before, between, after] = counts.map(|count| self.fill().encode_utf8(&mut [0; 4]).repeat(count));
        [&before, prefix, &between, body, &after].concat()
    }

    /// Lays out a number from its radix prefix, its whole digits, and the fraction or exponent that follows them.
    fn number(&self, is_negative: bool, radix_prefix: &str, digits: &str, suffix: &str) -> String {
        let sign = if is_negative { Some('-') } else { self.sign.filter(|&sign| sign != '-') };
        let prefix: String = sign.into_iter().chain(radix_prefix.chars()).collect();
        let align = self.align.unwrap_or(if self.pads_with_zeros { '=' } else { '>' });
        let mut body = digits.to_owned();
        if let Some(separator) = self.grouping.filter(|_| !digits.is_empty()) {
            let group = if matches!(self.kind, Some('b' | 'o' | 'x' | 'X')) { 4 } else { 3 };
            let min_length = if (self.fill(), align) == ('0', '=') {
                self.width.saturating_sub(prefix.len() + suffix.len())
            } else {
                0
            };
            let mut reversed = String::new();
            while !body.is_empty() || reversed.len() < min_length {
                if reversed.len() % (group + 1) == group {
                    reversed.push(separator);
                }
                reversed.push(body.pop().unwrap_or('0'));
            }
            body = reversed.chars().rev().collect();
        }
        body.push_str(suffix);
        if self.kind.is_some_and(|kind| kind.is_ascii_uppercase()) {
            body.make_ascii_uppercase();
        }
        self.pad(&prefix, &body, align)
    }

    fn float(&self, number: f64) -> String {
        let magnitude = number.abs() * if self.kind == Some('%') { 100.0 } else { 1.0 };
        let mut text = match magnitude {
            f64::INFINITY => "inf".to_owned(),
            _ if magnitude.is_nan() => "nan".to_owned(),
            _ => self.finite_float(magnitude),
        };
        let is_unsigned =
            number.is_nan() || self.drops_negative_zero && text.bytes().all(|byte| b"0.e+".contains(&byte));
        text.extend(self.kind.filter(|&kind| kind == '%'));
        let (digits, suffix) = text.split_at(text.bytes().take_while(u8::is_ascii_digit).count());
        self.number(number.is_sign_negative() && !is_unsigned, "", digits, suffix)
    }

    fn finite_float(&self, number: f64) -> String {
        let precision = self.precision.unwrap_or(6);
        let (mut text, exponent) = match (self.kind, self.precision) {
            (Some('f' | 'F' | '%'), _) => (format!("{number:.precision$}"), None),
            (Some('e' | 'E'), _) => split_exponent(&format!("{number:.precision$e}")),
            (None, None) => shortest(number),
            _ => self.general_float(number, precision.max(1) - 1),
        };
        if !text.contains('.') {
            if self.kind.is_none() && exponent.is_none() {
                text.push_str(".0");
            } else if self.is_alternate {
                text.push('.');
            }
        }
        text.extend(exponent.map(|exponent| format!("e{exponent:+03}")));
        text
    }

    /// The `g` format, with `decimals` significant digits after the first.
    fn general_float(&self, number: f64, decimals: usize) -> (String, Option<i32>) {
        let fixed_exponents = -4..decimals as i32 + i32::from(self.kind.is_some());
        let (mut text, exponent) = match split_exponent(&format!("{number:.decimals$e}")) {
            (_, Some(exponent)) if fixed_exponents.contains(&exponent) => {
                (format!("{number:.*}", (decimals as i32 - exponent) as usize), None)
            }
            scientific => scientific,
        };
        if text.contains('.') && !self.is_alternate {
            text.truncate(text.trim_end_matches('0').trim_end_matches('.').len());
        }
        (text, exponent)
    }
}

/// The fewest digits that identify a float.
fn shortest(number: f64) -> (String, Option<i32>) {
    let is_fixed = number == 0.0 || (1e-4..1e16).contains(&number);
    let text = if is_fixed { number.to_string() } else { format!("{number:e}") };
    // Between two equally close candidates, Rust picks the larger and Python the even one, as rounding to that length does.
    let decimals =
        text.bytes().skip_while(|&byte| byte != b'.').skip(1).take_while(u8::is_ascii_digit).count();
    let rounded = if is_fixed { format!("{number:.decimals$}") } else { format!("{number:.decimals$e}") };
    split_exponent(if rounded.parse() == Ok(number) { &rounded } else { &text })
}

fn split_exponent(scientific: &str) -> (String, Option<i32>) {
    let (mantissa, exponent) = scientific.split_once('e').unwrap_or((scientific, ""));
    (mantissa.to_owned(), exponent.parse().ok())
}

pub fn float_repr(number: f64) -> String {
    Spec::default().float(number)
}

impl Vm<'_> {
    /// The built-in `format`.
    pub fn format(&mut self, value: Value, spec: Value) -> Outcome {
        if spec == name!("").value() && matches!(self.heap.get(value), Object::Str(_)) {
            return Ok(value);
        }
        match self.call_override(value, name!("__format__"), &[spec])? {
            Some(text) => self.returned_str(text, "__format__"),
            None => self.default_format(value, spec),
        }
    }

    pub fn default_format(&mut self, value: Value, spec: Value) -> Outcome {
        if self.heap.as_str(spec) == Some("") {
            return self.str(value);
        }
        let payload = self.heap.payload(value);
        if !matches!(self.heap.class_of(payload), types::INT | types::BOOL | types::FLOAT | types::STR) {
            return self.wrong_type("unsupported format string passed to {}.__format__", &[value]);
        }
        let spec = self.scan_str(spec)?;
        self.format_builtin(payload, &spec).and_then(|text| self.heap.new_str(&text))
    }

    #[inline(never)]
    pub(super) fn format_builtin(&mut self, value: Value, spec: &str) -> Outcome<String> {
        let class = self.heap.type_name(value);
        let Some(spec) = Spec::parse(spec) else {
            return value_error(format!("Invalid format specifier '{spec}' for object of type '{class}'"));
        };
        spec.check(
            spec.kind.unwrap_or(match class {
                "str" => 's',
                "float" => 'g',
                _ => 'd',
            }),
            class,
        )?;
        self.apply_spec(value, &spec)
    }

    /// Formats a string or a number. For an integer, the precision is the least number of digits.
    #[inline(never)]
    pub(super) fn apply_spec(&mut self, value: Value, spec: &Spec) -> Outcome<String> {
        check_string_size(spec.width as u64)?;
        self.charge(12 + spec.width as u64 / 4)?;
        let precision = spec.precision.unwrap_or(0);
        match (self.heap.class_of(value), spec.kind) {
            (types::STR, None | Some('s')) => {
                let text: String =
                    self.scan_str(value)?.chars().take(spec.precision.unwrap_or(usize::MAX)).collect();
                Ok(spec.pad("", &text, '<'))
            }
            _ if precision > MAX_FLOAT_PRECISION => {
                limit(format!("too large: a precision is at most {MAX_FLOAT_PRECISION}"))
            }
            (types::INT | types::BOOL, Some('c')) => {
                let character = self.call_builtin(name!("chr"), &[value])?;
                Ok(spec.pad("", &self.expect_str(character)?, '>'))
            }
            (types::INT | types::BOOL, None | Some('d' | 'n' | 'b' | 'o' | 'x' | 'X')) => {
                let (radix, prefix) = match spec.kind {
                    Some('b') => (2, "0b"),
                    Some('o') => (8, "0o"),
                    Some('x') => (16, "0x"),
                    Some('X') => (16, "0X"),
                    _ => (10, ""),
                };
                let number = self.big(value)?;
                let digits = format!("{:0>precision$}", self.digits(&number, radix)?);
                Ok(spec.number(
                    number.is_negative(),
                    if spec.is_alternate { prefix } else { "" },
                    &digits,
                    "",
                ))
            }
            (
                types::INT | types::BOOL | types::FLOAT,
                None | Some('e' | 'E' | 'f' | 'F' | 'g' | 'G' | 'n' | '%'),
            ) => {
                let text = spec.float(self.float(value)?);
                self.charge(4 * (text.len() + precision) as u64).map(|()| text)
            }
            (_, kind) => value_error(format!(
                "Unknown format code '{}' for object of type '{}'",
                kind.unwrap_or('s'),
                self.heap.type_name(value)
            )),
        }
    }
}
