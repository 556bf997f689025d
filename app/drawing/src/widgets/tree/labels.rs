//! Summarises the entries of a list of records in one line each.

use run::sorting::SharedSort;
use sim::debug::{Key, Path, Tree};

use super::{compare, text};

/// The length at which one value in a label is cut short.
const MAX_VALUE_CHARS: usize = 22;
/// The length of the longest text that counts as a word, such as the name of an operation.
const MAX_WORD_CHARS: usize = 12;
/// The number of an entry's scalars that are considered for its label.
const MAX_SCALARS: usize = 24;
/// The number of a list's newest entries from which its labels are chosen.
const SAMPLED_ENTRIES: usize = 32;
/// The usual names of the field that says under which leader an entry was made.
const EPOCH_FIELDS: [&str; 4] = ["term", "ballot", "view", "epoch"];
/// The fields that every request has besides its content. An entry often holds a whole request.
const ENVELOPE_FIELDS: [&str; 3] = ["msg_id", "src", "dest"];

/// How the entries of one list are labelled on all nodes.
pub(super) struct Labels {
    /// The numeric field that selects a cell's colour: the term or the ballot, or else the field that changes least often.
    colour_field: Option<Key>,
    /// Whether the entries are of several types, such as the variants of an enum.
    shows_type: bool,
    /// The length of the longest label among the newest entries.
    pub max_chars: usize,
}

fn type_name(tree: &Tree) -> Option<&str> {
    match tree {
        Tree::Record { name, .. } if !name.is_empty() => Some(name),
        _ => None,
    }
}

fn is_named(key: Option<&Key>, names: &[&str]) -> bool {
    key.and_then(field_name).is_some_and(|name| names.contains(&name))
}

/// The name that `key` gives to its value. Positions, including those in a tuple variant, have none.
fn field_name(key: &Key) -> Option<&str> {
    match key {
        Key::Field(name) if name.starts_with(|it: char| it.is_ascii_digit()) => None,
        Key::Field(name) | Key::Entry(name) => Some(name.trim_matches('"')),
        Key::Index(_) => None,
    }
}

/// Whether the value says what kind of entry this is, so that it needs no name.
fn is_kind(path: &[Key], term: &Tree) -> bool {
    type_name(term).is_some()
        || is_named(path.last(), &["type"]) && matches!(term, Tree::Text(_) | Tree::Symbol(_))
}

fn word(term: &Tree) -> String {
    type_name(term).map_or_else(|| text::preview(term, MAX_VALUE_CHARS).replace('"', ""), str::to_owned)
}

impl Labels {
    pub fn of(lists: &[Option<Tree>]) -> Self {
        let samples =
            lists.iter().map(compare::entries).map(|it| &it[it.len().saturating_sub(SAMPLED_ENTRIES)..]);
        let sample = samples.clone().max_by_key(|sample| sample.len()).unwrap_or_default();
        let fields = sample.last().into_iter().flat_map(Tree::parts).take(MAX_SCALARS);
        let colour_field =
            fields.filter(|(_, part)| matches!(part, Tree::Int(_))).map(|(key, _)| key).min_by_key(|key| {
                let path = std::slice::from_ref(key);
                let changes = sample.windows(2).filter(|pair| pair[0].get(path) != pair[1].get(path)).count();
                (!is_named(Some(key), &EPOCH_FIELDS), changes, key.clone())
            });
        let newest_type = sample.last().and_then(type_name);
        let shows_type = samples.clone().flatten().any(|entry| type_name(entry) != newest_type);
        let labels = Self { colour_field, shows_type, max_chars: 0 };
        let lengths = samples.flatten().map(|entry| labels.summarize(entry).0.chars().count());
        Self { max_chars: lengths.max().unwrap_or(0), ..labels }
    }

    /// The parts of `entry` that make up its label: the term or the ballot, the type, other words, the rest, and the envelope.
    ///
    /// The order depends only on the entry, so that it reads the same on every node and at every moment.
    fn terms<'a>(&self, entry: &'a Tree) -> Vec<(Path, &'a Tree)> {
        let mut terms =
            Vec::from_iter((self.shows_type && type_name(entry).is_some()).then(|| (Vec::new(), entry)));
        collect_terms(entry, Vec::new(), &mut terms);
        terms.order_by(|(path, term)| match term {
            _ if is_named(path.first(), &EPOCH_FIELDS) => 0_u8,
            _ if is_kind(path, term) => 1,
            _ if is_named(path.last(), &ENVELOPE_FIELDS) => 4,
            // The items of a tuple have no names, so they keep their order.
            _ if path.last().and_then(field_name).is_none() => 3,
            Tree::Text(text) | Tree::Symbol(text)
                if text.len() <= MAX_WORD_CHARS && text.chars().all(char::is_alphabetic) =>
            {
                2
            }
            _ => 3,
        });
        terms
    }

    /// The label of the cell for `entry`, such as `term=2 write key=0 value=7`, and the number that selects its colour.
    pub fn summarize(&self, entry: &Tree) -> (String, u64) {
        let terms = self.terms(entry);
        let (mut label, mut previous) = (String::new(), None);
        for (path, term) in &terms {
            let named =
                path.iter().rposition(|key| field_name(key).is_some()).filter(|_| !is_kind(path, term));
            let field = named.map(|at| &path[..=at]);
            match field.and_then(<[Key]>::last).and_then(field_name) {
                // The items of a tuple share its name.
                Some(_) if field == previous => label.push(','),
                Some(name) => label.extend([" ", name, "="]),
                None => label.push(' '),
            }
            label += &word(term);
            previous = field;
        }
        let label = label.trim_start().to_owned();
        let colour = match self.colour_field.as_ref().and_then(|key| entry.get(std::slice::from_ref(key))) {
            Some(Tree::Int(number)) => number.unsigned_abs(),
            _ => label.bytes().map(u64::from).sum(),
        };
        (label, colour)
    }

    /// The values in the label of `entry` with their whole paths, one per line.
    pub fn explain(&self, entry: &Tree) -> String {
        let line = |(path, term): &(Path, &Tree)| {
            let value = type_name(term).map_or_else(|| text::preview(term, 80), str::to_owned);
            if path.is_empty() { value } else { format!("{} = {value}", text::path_name(path)) }
        };
        self.terms(entry).iter().map(line).collect::<Vec<_>>().join("\n")
    }
}

/// Adds the first scalars in `tree` to `found`, and its innermost records, whose types name operations such as `Put`. A
/// dictionary's parts are in the order of their keys, so that equal entries look alike.
fn collect_terms<'a>(tree: &'a Tree, path: Path, found: &mut Vec<(Path, &'a Tree)>) {
    let parts: Vec<_> = match tree {
        Tree::Map(parts) if parts.len() <= MAX_SCALARS => {
            compare::by_key(parts).into_iter().map(|(key, part)| (key.clone(), part)).collect()
        }
        _ => tree.parts().take(MAX_SCALARS).collect(),
    };
    let is_innermost = type_name(tree).is_some() && parts.iter().all(|(_, part)| type_name(part).is_none());
    if parts.is_empty() || is_innermost && !path.is_empty() {
        found.push((path.clone(), tree));
    }
    for (key, part) in parts {
        if found.len() < MAX_SCALARS {
            collect_terms(part, [path.as_slice(), &[key]].concat(), found);
        }
    }
}
