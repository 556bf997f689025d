//! Describes native functions, and checks the arguments of a call against the description.

use std::ops::Index;

use super::{Home, TABLES};
use crate::fault::{Outcome, type_error};
use crate::heap::{Handle, Value};
use crate::names::Name;
use crate::types;
use crate::vm::Vm;

pub struct Native {
    name: &'static str,
    /// The parameters in parentheses. An attribute such as `__name__` has no parentheses.
    parameters: &'static str,
    required: usize,
    optional: usize,
    /// One star accepts any positional arguments, and two accept any keyword arguments as well.
    stars: usize,
    run: fn(&mut Vm, &Args) -> Outcome,
}

/// Describes a function by a signature such as `split(sep=, maxsplit=)`, which leaves out the receiver.
///
/// `name?` is optional, and `name=` can also be passed by keyword. The last parameter may be `*` or `**`.
pub const fn native(signature: &'static str, run: fn(&mut Vm, &Args) -> Outcome) -> Native {
    let (bytes, mut index) = (signature.as_bytes(), 0);
    let mut native = Native { name: signature, parameters: "", required: 0, optional: 0, stars: 0, run };
    while index < bytes.len() {
        match bytes[index] {
            b'(' => (native.name, native.parameters) = signature.split_at(index),
            b'?' | b'=' => native.optional += 1,
            b'*' => native.stars += 1,
            b',' | b')' if bytes[index - 1].is_ascii_alphabetic() => native.required += 1,
            _ => {}
        }
        index += 1;
    }
    native
}

/// The result of a function that is called for its effect.
pub fn none<T>(_: T) -> Value {
    Value::None
}

/// Indexing gives a positional argument, or unset if it was omitted.
#[derive(Clone, Copy)]
pub struct Args<'a> {
    /// The object that a method was called on.
    pub receiver: Value,
    /// The built-in value that the receiver stands for.
    pub this: Value,
    /// The positional arguments, followed by the values of `keywords`.
    pub all: &'a [Value],
    pub keywords: &'a [Name],
}

impl Index<usize> for Args<'_> {
    type Output = Value;

    #[inline]
    fn index(&self, index: usize) -> &Value {
        self.positional().get(index).unwrap_or(&Value::Unset)
    }
}

fn invalid_keyword<T>(keyword: &str, function: &str) -> Outcome<T> {
    type_error(format!("'{keyword}' is an invalid keyword argument for {function}()"))
}

impl<'a> Args<'a> {
    #[inline]
    pub fn new(all: &'a [Value], keywords: &'a [Name]) -> Self {
        Self { receiver: Value::Unset, this: Value::Unset, all, keywords }
    }

    #[inline]
    pub fn positional(&self) -> &'a [Value] {
        &self.all[..self.all.len() - self.keywords.len()]
    }

    pub fn named(&self) -> impl Iterator<Item = (Name, Value)> {
        self.keywords.iter().copied().zip(self.all[self.positional().len()..].iter().copied())
    }

    /// The keyword arguments with the given names, which are the only ones that `function` accepts.
    pub fn options<const N: usize>(&self, vm: &Vm, function: &str, names: [&str; N]) -> Outcome<[Value; N]> {
        let mut values = [Value::Unset; N];
        for (keyword, value) in self.named() {
            let keyword = vm.heap.name_text(keyword);
            let Some(index) = names.iter().position(|&name| name == keyword) else {
                return invalid_keyword(keyword, function);
            };
            values[index] = value;
        }
        Ok(values)
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct NativeId {
    table: u8,
    index: u8,
}

impl NativeId {
    pub(crate) const LEN: Self = Self::named(Home::Builtins, "len");
    pub(crate) const MIN: Self = Self::named(Home::Builtins, "min");
    pub(crate) const MAX: Self = Self::named(Home::Builtins, "max");
    pub(crate) const DICT_GET: Self = Self::named(Home::Methods(&[types::DICT]), "get");

    /// A number that no other native function has.
    pub(crate) fn number(self) -> u16 {
        u16::from_le_bytes([self.index, self.table])
    }

    /// Finds a built-in function, or a method that belongs to a single class.
    const fn named(home: Home, name: &str) -> Self {
        let (mut table, mut index) = (0, 0);
        loop {
            let is_home = match (home, TABLES[table].0) {
                (Home::Builtins, Home::Builtins) => true,
                (Home::Methods([wanted]), Home::Methods([class])) => wanted.0 == class.0,
                _ => false,
            };
            if is_home && TABLES[table].1[index].name.eq_ignore_ascii_case(name) {
                return Self { table: table as u8, index: index as u8 };
            }
            (table, index) =
                if index + 1 < TABLES[table].1.len() { (table, index + 1) } else { (table + 1, 0) };
        }
    }

    pub(super) fn all() -> impl Iterator<Item = Self> {
        (0..).zip(TABLES).flat_map(|(table, (_, natives))| {
            (0..natives.len() as u8).map(move |index| Self { table, index })
        })
    }

    #[inline]
    pub(super) fn home(self) -> Home {
        TABLES[usize::from(self.table)].0
    }

    #[inline]
    fn get(self) -> &'static Native {
        &TABLES[usize::from(self.table)].1[usize::from(self.index)]
    }

    pub(crate) fn name(self) -> &'static str {
        self.get().name
    }

    #[inline]
    pub(crate) fn is_getter(self) -> bool {
        self.get().parameters.is_empty()
    }

    #[inline]
    pub(crate) fn is_method(self) -> bool {
        matches!(self.home(), Home::Methods(_))
    }

    pub(crate) fn belongs_to(self, class: Handle) -> bool {
        matches!(self.home(), Home::Methods(classes) if classes.contains(&class))
    }

    pub(crate) fn call(self, vm: &mut Vm, mut args: Args) -> Outcome {
        let native = self.get();
        if let Home::Methods(classes) = self.home() {
            let receiver = args[0];
            let layout = match vm.heap.class(vm.heap.class_of(receiver)).layout {
                types::BOOL => types::INT,
                layout => layout,
            };
            if !receiver.is_set() || classes != [types::OBJECT] && !classes.contains(&layout) {
                return native.wrong_receiver(vm, classes[0], receiver);
            }
            args = Args { receiver, this: vm.heap.payload(receiver), all: &args.all[1..], ..args };
        }
        let given = args.positional().len();
        if given < native.required || native.stars == 0 && given > native.required + native.optional {
            return native.wrong_count(vm, &args);
        }
        if args.keywords.is_empty() || native.stars == 2 {
            return (native.run)(vm, &args);
        }
        let values = native.place_keywords(vm, &args)?;
        (native.run)(vm, &Args { all: &values, keywords: &[], ..args })
    }
}

impl Native {
    #[inline(never)]
    fn place_keywords(&self, vm: &mut Vm, args: &Args) -> Outcome<Vec<Value>> {
        vm.charge(8)?;
        if !self.parameters.contains('=') {
            return type_error(format!("{}() takes no keyword arguments", self.qualified_name(vm, args)));
        }
        let mut values = args.positional().to_vec();
        values.resize(self.required + self.optional, Value::Unset);
        for (keyword, value) in args.named() {
            let keyword = vm.heap.name_text(keyword);
            let mut parameters = self.parameters[1..].split([',', ')']);
            match parameters.position(|parameter| parameter.trim_start().strip_suffix('=') == Some(keyword)) {
                Some(index) if !values[index].is_set() => values[index] = value,
                _ => return invalid_keyword(keyword, self.name),
            }
        }
        Ok(values)
    }

    fn qualified_name(&self, vm: &Vm, args: &Args) -> String {
        if args.this.is_set() {
            format!("{}.{}", vm.heap.type_name(args.this), self.name)
        } else {
            self.name.to_owned()
        }
    }

    #[cold]
    fn wrong_receiver(&self, vm: &Vm, class: Handle, receiver: Value) -> Outcome {
        let (name, class) = (self.name, &vm.heap.class(class).name);
        vm.wrong_type(
            &format!("descriptor '{name}' for '{class}' objects doesn't apply to a '{{}}' object"),
            &[receiver],
        )
    }

    #[cold]
    fn wrong_count(&self, vm: &Vm, args: &Args) -> Outcome {
        let (name, given) = (self.qualified_name(vm, args), args.positional().len());
        let (bound, count) = match (self.required, self.optional + self.stars) {
            (0, 0) => return type_error(format!("{name}() takes no arguments ({given} given)")),
            (1, 0) => return type_error(format!("{name}() takes exactly one argument ({given} given)")),
            (required, 0) => ("", required),
            (required, _) if given < required => ("at least ", required),
            (required, optional) => ("at most ", required + optional),
        };
        type_error(format!(
            "{} expected {bound}{count} argument{}, got {given}",
            self.name,
            if count == 1 { "" } else { "s" }
        ))
    }
}
