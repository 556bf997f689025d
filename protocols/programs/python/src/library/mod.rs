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
        "abc" "array" "base64" "binascii" "bisect" "cmath" "collections.abc" "collections" "contextlib" "copy"
        "csv" "dataclasses" "datetime" "decimal" "difflib" "enum" "fnmatch" "fractions" "functools" "graphlib"
        "hashlib" "heapq" "hmac" "inspect" "io" "ipaddress" "itertools" "json" "logging" "math" "operator"
        "pprint" "queue" "random" "re" "shlex" "statistics" "string" "struct" "sys" "textwrap" "types"
        "typing" "uuid" "zlib"
    }
}

/// Whether CPython has this top-level module on every platform, so that a program can count on it.
pub fn is_standard_module(name: &str) -> bool {
    include_str!("standard_modules.txt").split_ascii_whitespace().any(|module| module == name)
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
