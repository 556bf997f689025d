//! Builds a lab's table of names, at compile time, from its own entries and those that it shares with other labs.

use sim::names::Name;

const EMPTY_FILLER_NAME: Name = Name::field("", "");

/// The total number of entries in `tables`.
pub(crate) const fn total_name_count(tables: &[&[Name]]) -> usize {
    match tables {
        [] => 0,
        [first, rest @ ..] => first.len() + total_name_count(rest),
    }
}

/// Concatenates `tables` into one array. `N` must equal their [`total_name_count`].
pub(crate) const fn concat_name_tables<const N: usize>(mut tables: &[&[Name]]) -> [Name; N] {
    let mut all = [EMPTY_FILLER_NAME; N];
    let mut filled = 0;
    while let [first, rest @ ..] = tables {
        let mut index = 0;
        while index < first.len() {
            all[filled + index] = first[index];
            index += 1;
        }
        filled += index;
        tables = rest;
    }
    all
}

/// Builds one [`Name::field`] per ID, using the ID itself as the title that the app's node inspector shows. This suits fields
/// named after accounts, such as "ann".
pub(crate) const fn field_names_from_ids<const N: usize>(ids: [&'static str; N]) -> [Name; N] {
    let mut all = [EMPTY_FILLER_NAME; N];
    let mut index = 0;
    while index < N {
        all[index] = Name::field(ids[index], ids[index]);
        index += 1;
    }
    all
}
