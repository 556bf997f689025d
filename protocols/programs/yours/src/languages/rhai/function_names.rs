//! What a function's name alone reveals: whether it is a built-in that changes its first argument, or a closure.

/// The built-ins that can change their first argument, in alphabetical order.
const MUTATING_BUILTINS: &[&str] = &[
    "append",
    "chop",
    "clear",
    "crop",
    "dedup",
    "drain",
    "fill_with",
    "for_each",
    "insert",
    "make_lower",
    "make_upper",
    "mixin",
    "pad",
    "pop",
    "push",
    "remove",
    "replace",
    "retain",
    "reverse",
    "set",
    "set_bit",
    "set_bits",
    "shift",
    "sort",
    "sort_by",
    "sort_desc",
    "splice",
    "split",
    "take",
    "trim",
    "truncate",
    "write_ascii",
    "write_be",
    "write_le",
    "write_utf8",
];

pub(super) fn is_mutating_builtin(name: &str) -> bool {
    MUTATING_BUILTINS.binary_search(&name).is_ok()
}

/// Whether this is a name that the parser generated for a closure.
pub(super) fn is_closure_name(name: &str) -> bool {
    name.starts_with("anon$")
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_mutating_names_are_sorted_for_binary_search() {
        assert!(super::MUTATING_BUILTINS.is_sorted());
    }
}
