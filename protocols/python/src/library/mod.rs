//! The part of the standard library that is written in Python, and the list of what CPython has beyond it.

use std::collections::BTreeMap;
use std::sync::LazyLock;

/// The files that make up the `builtins` module, in the order in which they run.
pub const PRELUDE: &[&str] = &[
    include_str!("prelude/classes.py"),
    include_str!("prelude/statements.py"),
    include_str!("prelude/exceptions.py"),
    include_str!("prelude/values.py"),
    include_str!("prelude/text.py"),
];

pub fn source(module: &str) -> Option<&'static str> {
    macro_rules! modules {
        ($($name:literal)*) => {
            match module {
                $($name => Some(include_str!(concat!($name, ".py"))),)*
                _ => None,
            }
        };
    }
    modules! {
        "abc" "bisect" "collections" "collections.abc" "contextlib" "copy" "dataclasses" "enum" "functools" "heapq"
        "inspect" "io" "itertools" "json" "math" "operator" "random" "string" "sys" "types" "typing"
    }
}

/// The modules and classes that have an attribute with this name in CPython, but not here.
pub fn owners_lacking(attribute: &str) -> &'static [&'static str] {
    static OWNERS: LazyLock<BTreeMap<&str, Vec<&str>>> = LazyLock::new(|| {
        let mut owners = BTreeMap::<_, Vec<_>>::new();
        for (owner, attributes) in
            include_str!("lacking.txt").lines().filter_map(|line| line.split_once(": "))
        {
            attributes.split(' ').for_each(|attribute| owners.entry(attribute).or_default().push(owner));
        }
        owners
    });
    OWNERS.get(attribute).map_or(&[], Vec::as_slice)
}
