//! The most used methods of strings. The prelude builds the others from these.

use std::ops::Range;
use std::sync::Arc;

use super::containers::update_dict;
use super::native::{Args, Native, native};
use crate::fault::{Outcome, type_error, unsupported, value_error};
use crate::heap::{Object, Value};
use crate::limits::check_string_size;
use crate::names::name;
use crate::vm::Vm;
use crate::vm::repr::is_printable;

pub const STR: &[Native] = &[
    native("__str__()", |_, args| Ok(args.this)),
    native("join(iterable)", |vm, args| {
        if ![name!("__iter__"), name!("__getitem__")]
            .iter()
            .any(|&method| vm.heap.special(args[0], method).is_some())
        {
            return type_error("can only join an iterable");
        }
        vm.collect(args[0]).and_then(|parts| vm.join(&vm.expect_str(args.this)?, &parts))
    }),
    native("format(**)", |vm, args| {
        let named = vm.heap.new_dict();
        update_dict(vm, &Args { this: named, all: &args.all[args.positional().len()..], ..*args })?;
        vm.brace_format(args.this, args.positional(), named)
    }),
    native("format_map(mapping)", |vm, args| vm.brace_format(args.this, &[], args[0])),
    native("lower()", |vm, args| change_case(vm, args, str::to_lowercase)),
    native("upper()", |vm, args| change_case(vm, args, str::to_uppercase)),
    native("strip(characters?)", |vm, args| strip(vm, args, |text, drops| text.trim_matches(drops))),
    native("lstrip(characters?)", |vm, args| strip(vm, args, |text, drops| text.trim_start_matches(drops))),
    native("rstrip(characters?)", |vm, args| strip(vm, args, |text, drops| text.trim_end_matches(drops))),
    native("split(sep=, maxsplit=)", split),
    native("replace(old, new, count?)", replace),
    native("find(part, start?, end?)", |vm, args| find(vm, args, false)),
    native("rfind(part, start?, end?)", |vm, args| find(vm, args, true)),
    native("index(part, start?, end?)", |vm, args| found(find(vm, args, false)?)),
    native("rindex(part, start?, end?)", |vm, args| found(find(vm, args, true)?)),
    native("count(part, start?, end?)", |vm, args| {
        let (part, Some(window)) = (vm.scan_str(args[0])?, Window::new(vm, args)?) else {
            return Ok(Value::Int(0));
        };
        let count = window.text().matches(&*part).count();
        vm.charge((count + window.text().len() / 4) as u64).map(|()| count.into())
    }),
    native("startswith(prefix, start?, end?)", |vm, args| {
        has_affix(vm, args, "startswith", |text, prefix| text.starts_with(prefix))
    }),
    native("endswith(suffix, start?, end?)", |vm, args| {
        has_affix(vm, args, "endswith", |text, suffix| text.ends_with(suffix))
    }),
    native("isspace()", |vm, args| consists_of(vm, args, is_space)),
    native("isalpha()", |vm, args| consists_of(vm, args, |c| c.is_alphabetic() && !c.is_numeric())),
    native("isalnum()", |vm, args| consists_of(vm, args, char::is_alphanumeric)),
    native("isnumeric()", |vm, args| consists_of(vm, args, char::is_numeric)),
    native("isdigit()", |vm, args| is_digits(vm, args, true)),
    native("isdecimal()", |vm, args| is_digits(vm, args, false)),
    native("isascii()", |vm, args| Ok(Value::Bool(vm.scan_str(args.this)?.is_ascii()))),
    native("isprintable()", |vm, args| Ok(Value::Bool(unicode_text(vm, args)?.chars().all(is_printable)))),
    native("islower()", |vm, args| has_case(vm, args, char::is_lowercase, char::is_uppercase)),
    native("isupper()", |vm, args| has_case(vm, args, char::is_uppercase, char::is_lowercase)),
];

fn is_space(character: char) -> bool {
    character.is_whitespace() || ('\x1c'..='\x1f').contains(&character)
}

/// The receiver's text, charged for a look-up of each character in Unicode's tables.
fn unicode_text(vm: &mut Vm, args: &Args) -> Outcome<Arc<str>> {
    let text = vm.scan_str(args.this)?;
    vm.charge(if text.is_ascii() { 0 } else { 2 * text.len() as u64 }).map(|()| text)
}

fn change_case(vm: &mut Vm, args: &Args, change: fn(&str) -> String) -> Outcome {
    unicode_text(vm, args).and_then(|text| vm.heap.new_str(&change(&text)))
}

fn consists_of(vm: &mut Vm, args: &Args, class: fn(char) -> bool) -> Outcome {
    unicode_text(vm, args).map(|text| Value::Bool(!text.is_empty() && text.chars().all(class)))
}

fn is_digits(vm: &mut Vm, args: &Args, allows_superscripts: bool) -> Outcome {
    let text = unicode_text(vm, args)?;
    if text.chars().any(|c| c > '\u{ff}' && c.is_numeric()) {
        return unsupported("classifying digits outside Latin-1");
    }
    Ok(Value::Bool(
        !text.is_empty()
            && text.chars().all(|c| c.is_ascii_digit() || allows_superscripts && "¹²³".contains(c)),
    ))
}

fn has_case(vm: &mut Vm, args: &Args, wanted: fn(char) -> bool, opposite: fn(char) -> bool) -> Outcome {
    unicode_text(vm, args).map(|text| Value::Bool(text.chars().any(wanted) && !text.chars().any(opposite)))
}

type Trim = for<'a> fn(&'a str, &dyn Fn(char) -> bool) -> &'a str;

fn strip(vm: &mut Vm, args: &Args, trim: Trim) -> Outcome {
    let text = vm.scan_str(args.this)?;
    let Some(characters) = args[0].if_given() else { return vm.heap.new_str(trim(&text, &is_space)) };
    let characters = vm.expect_str(characters)?;
    vm.charge(text.len() as u64 * (characters.len() as u64 + 8) / 16)?;
    vm.heap.new_str(trim(&text, &|character| characters.contains(character)))
}

/// A limit on the number of splits or replacements. A negative one means no limit.
fn max_count(vm: &mut Vm, value: Value) -> Outcome<usize> {
    Ok(usize::try_from(vm.index_or(value, -1)?).unwrap_or(usize::MAX))
}

fn split(vm: &mut Vm, args: &Args) -> Outcome {
    let (text, max_splits) = (vm.scan_str(args.this)?, max_count(vm, args[1])?);
    let separator = args[0].if_given().map(|separator| vm.scan_str(separator)).transpose()?;
    let (mut rest, mut parts) = (Some(&*text), Vec::new());
    while let Some(mut text) = rest {
        let halves = match separator.as_deref() {
            Some("") => return value_error("empty separator"),
            Some(separator) => text.split_once(separator),
            None if text.chars().all(is_space) => break,
            None => {
                text = text.trim_start_matches(is_space);
                text.split_once(is_space)
            }
        };
        let part;
        (part, rest) = halves.filter(|_| parts.len() < max_splits).unzip();
        vm.charge(2)?;
        parts.push(vm.heap.new_str(part.unwrap_or(text))?);
    }
    Ok(vm.heap.new_list(parts))
}

fn replace(vm: &mut Vm, args: &Args) -> Outcome {
    if let Some(index) = (0..2).find(|&index| vm.heap.as_str(args[index]).is_none()) {
        return vm
            .wrong_type(&format!("replace() argument {} must be str, not {{}}", index + 1), &[args[index]]);
    }
    let (text, old, new) = (vm.scan_str(args.this)?, vm.scan_str(args[0])?, vm.expect_str(args[1])?);
    let count = text.matches(&*old).take(max_count(vm, args[2])?).count();
    vm.charge(2 * count as u64)?;
    check_string_size(count as u64 * new.len() as u64)?;
    vm.heap.new_str(&text.replacen(&*old, &new, count))
}

/// The part of the receiver that the arguments `start` and `end` select.
struct Window {
    whole: Arc<str>,
    bytes: Range<usize>,
    first_character: usize,
}

impl Window {
    /// Returns `None` if the window starts after it ends, in which case it does not even contain the empty string.
    fn new(vm: &mut Vm, args: &Args) -> Outcome<Option<Self>> {
        let (slice, requested) =
            (vm.fit_slice([args[1], args[2], Value::None], args.this)?, vm.index_or(args[1], 0)?);
        let Object::Str(text) = vm.heap.get(args.this).clone() else {
            unreachable!("the receiver has been checked")
        };
        vm.charge_scan(if text.is_ascii() { 0 } else { 2 * text.length })?;
        let bytes = text.offset(slice.start as usize)..text.offset(slice.stop as usize);
        Ok((requested.max(slice.start) <= slice.stop).then_some(Self {
            whole: text.utf8,
            bytes,
            first_character: slice.start as usize,
        }))
    }

    fn text(&self) -> &str {
        &self.whole[self.bytes.clone()]
    }
}

const NOT_FOUND: Value = Value::Int(-1);

fn find(vm: &mut Vm, args: &Args, from_end: bool) -> Outcome {
    let (part, Some(window)) = (vm.scan_str(args[0])?, Window::new(vm, args)?) else { return Ok(NOT_FOUND) };
    let text = window.text();
    let offset = if from_end { text.rfind(&*part) } else { text.find(&*part) };
    vm.charge_scan(offset.filter(|_| !from_end).unwrap_or(text.len()))?;
    Ok(offset.map_or(NOT_FOUND, |offset| (window.first_character + text[..offset].chars().count()).into()))
}

fn found(index: Value) -> Outcome {
    if index == NOT_FOUND { value_error("substring not found") } else { Ok(index) }
}

fn has_affix(vm: &mut Vm, args: &Args, method: &str, test: fn(&str, &str) -> bool) -> Outcome {
    if !matches!(vm.heap.get(vm.heap.payload(args[0])), Object::Str(_) | Object::Tuple(_)) {
        return vm
            .wrong_type(&format!("{method} first arg must be str or a tuple of str, not {{}}"), &[args[0]]);
    }
    let Some(window) = Window::new(vm, args)? else { return Ok(Value::Bool(false)) };
    let matches = |vm: &mut Vm, affix| Ok(test(window.text(), &vm.scan_str(affix)?));
    let found = if let Object::Tuple(_) = vm.heap.get(args[0]) {
        vm.any(args[0], &mut |vm, affix| matches(vm, affix))
    } else {
        matches(vm, args[0])
    };
    found.map(Value::Bool)
}
