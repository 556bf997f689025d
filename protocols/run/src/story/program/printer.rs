//! Shows a program's values briefly. What is left out depends on the number of parts, and never on their names.

use super::changes::{Change, contains, contents, field, is_scalar, items, name_of};
use crate::debug::{Key, Tree, changed_paths};
use crate::sorting::SharedSort;
use crate::story::staging::MAX_LABEL_CHARS;
use sim::lab::code::Language;
use text::shorten;

/// A text that is longer than this is cut short, with an ellipsis.
const MAX_TEXT_CHARS: usize = 60;
/// A list of at most this many items, with a single value among them, is a tuple, which would mislead if it were shortened.
const MAX_TUPLE_LENGTH: usize = 3;
/// Of two long values that start alike, this many characters are shown before the first difference.
const CONTEXT_CHARS: usize = 12;
/// The number of single values that are usually shown of one value.
pub(super) const MAX_PARTS: usize = 6;

/// Formats a program's values without quotation marks or message IDs.
#[derive(Clone, Copy)]
pub(super) struct Printer<'a> {
    pub language: Language,
    /// How many single values may be shown of one value.
    pub max_parts: usize,
    /// The values that should survive an abbreviation.
    pub wanted: &'a [Tree],
}

impl Printer<'_> {
    /// The value in backticks.
    pub fn show(&self, tree: &Tree) -> String {
        quoted(&self.plain(tree))
    }

    pub fn plain(&self, tree: &Tree) -> String {
        self.write(tree, &mut { self.max_parts })
    }

    /// Words a change as a clause, such as “`counts[n1]` goes from `5` to `3`”.
    pub fn describe(&self, change @ Change { path, was, now, index }: &Change) -> String {
        if let (Some(was), Some(now)) = (was, now)
            && self.plain(was) == self.plain(now)
        {
            return self.describe_hidden(change, was, now);
        }

        let list = |tree: &Tree| self.show(if let [item] = items(tree) { item } else { tree });
        let how = match (was, now, index) {
            (Some(was), Some(now), Some(index)) => {
                let is_log =
                    items(was).iter().chain(items(now)).all(|it| !is_scalar(it) && items(it).is_empty());
                let place = if is_log { format!(" at index {index}") } else { String::new() };
                match (items(was), items(now)) {
                    ([], _) => format!("gains {}{place}", list(now)),
                    (_, []) => format!("loses {}{place}", list(was)),
                    _ => format!("has {} instead of {}{place}", list(now), list(was)),
                }
            }
            (None | Some(Tree::Null), Some(now), _) => format!("becomes {}", self.show(now)),
            (Some(was), Some(now), _) => format!("goes from {} to {}", self.show(was), self.show(now)),
            (Some(was), None, _) => format!("({}) is gone", self.show(was)),
            (None, None, _) => "is gone".to_owned(),
        };
        format!("{} {how}", show_path(path))
    }

    /// Abbreviates a change for a diagram, as in `counts[n1] = 3` or `log + milk`, unless that would take too many words.
    pub fn label(&self, Change { path, was, now, index }: &Change) -> Option<String> {
        let scalar = |tree: &Tree| is_scalar(tree).then(|| self.plain(tree));
        let detail = match (was.as_ref().map(items), now, index) {
            (Some([]), Some(now), Some(_)) if let [item] = items(now) => format!("+ {}", scalar(item)?),
            (_, Some(now), None) => format!("= {}", scalar(now)?),
            (_, None, _) => "is gone".to_owned(),
            _ => return None,
        };
        let label = format!("{} {detail}", show_path(path).replace('`', ""));
        (label.chars().count() <= MAX_LABEL_CHARS).then_some(label)
    }

    /// Words a change whose two sides look alike when they are abbreviated, by the first part in which they differ.
    fn describe_hidden(&self, change: &Change, was: &Tree, now: &Tree) -> String {
        let mut inner = changed_paths(was, now, 1).pop().unwrap_or_default();
        if inner.is_empty() {
            let [was, now] = contrast([was, now]);
            return format!("{} goes from {was} to {now}", show_path(&change.path));
        }

        let [was, now] = [was, now].map(|side| side.get(&inner).cloned());
        if let (Some(Key::Index(position)), Some(offset)) = (inner.first_mut(), change.index) {
            *position += offset as u64;
        }
        self.describe(&Change { path: [&change.path[..], &inner].concat(), was, now, index: None })
    }

    fn write(&self, tree: &Tree, room: &mut usize) -> String {
        let is_python = self.language == Language::Python;
        *room = room.saturating_sub(usize::from(tree.parts().next().is_none()));
        match (tree, field(tree, "type"), field(tree, "bytes").and(field(tree, "label"))) {
            (Tree::Null, ..) if !is_python => "()".to_owned(),
            (Tree::Bool(flag), ..) if !is_python => flag.to_string(),
            (Tree::Text(text), ..) if !text.is_empty() => shorten::after(text, MAX_TEXT_CHARS),
            (Tree::List(_) | Tree::Set(_), ..) => format!("[{}]", self.join(tree, room)),
            // A library's own encoding means nothing to a reader.
            (_, _, Some(label)) => self.write(label, room),
            (_, Some(Tree::Text(kind)), _) => {
                let (kind, fields) = (shorten::after(kind, MAX_TEXT_CHARS), self.join(tree, room));
                if fields.is_empty() { kind } else { format!("{kind}{{{fields}}}") }
            }
            (Tree::Map(_) | Tree::Record { .. }, ..) => format!("{{{}}}", self.join(tree, room)),
            _ => shorten::after(&tree.to_string(), MAX_TEXT_CHARS),
        }
    }

    /// Lists as many parts as there is room for: first the wanted ones, and then single values.
    fn join(&self, tree: &Tree, room: &mut usize) -> String {
        let mut parts = Vec::from_iter(contents(tree).enumerate().map(|(at, (key, part))| {
            let is_wanted = self.wanted.iter().any(|value| contains(part, value, false));
            ((!is_wanted, !matches!(key, Key::Index(_)) && !is_scalar(part), at), key, part)
        }));
        parts.order_by(|(rank, ..)| *rank);
        let (mut shown, is_list) = (Vec::new(), !items(tree).is_empty());
        let is_tuple = is_list && parts.len() <= MAX_TUPLE_LENGTH && items(tree).iter().any(is_scalar);
        for ((.., at), key, part) in &parts {
            if *room == 0 && !is_tuple {
                break;
            }
            let text = self.write(part, room);
            let name = shorten::after(&name_of(key), MAX_TEXT_CHARS);
            shown.push((*at, if is_list { text } else { format!("{name}: {text}") }));
        }
        shown.order_by(|(at, _)| *at);
        let (mut texts, mut next) = (Vec::new(), 0);
        for (at, text) in &shown {
            texts.extend((is_list && *at > next).then_some("…"));
            texts.push(text);
            next = at + 1;
        }
        texts.extend((if is_list { next } else { shown.len() } < parts.len()).then_some("…"));
        texts.join(", ")
    }
}

/// Shows two values with their quotation marks, which tell `1` from `"1"`, from just before their first difference.
fn contrast(values: [&Tree; 2]) -> [String; 2] {
    let texts = values.map(Tree::to_string);
    let common = texts[0].chars().zip(texts[1].chars()).take_while(|(one, other)| one == other).count();
    let skipped = common.saturating_sub(CONTEXT_CHARS);
    texts.map(|text| {
        let rest =
            String::from_iter((skipped > 0).then_some('…').into_iter().chain(text.chars().skip(skipped)));
        quoted(&shorten::after(&rest, MAX_TEXT_CHARS))
    })
}

fn quoted(text: &str) -> String {
    format!("`{}`", text.replace('`', "'"))
}

/// An entry of a state in backticks, such as `peers[n1].version`.
pub(super) fn show_path(path: &[Key]) -> String {
    let part = |(depth, key): (usize, &Key)| {
        let name = shorten::after(&name_of(key), MAX_TEXT_CHARS);
        match key {
            _ if depth == 0 => name,
            Key::Field(_) => format!(".{name}"),
            _ => format!("[{name}]"),
        }
    };
    quoted(&if path.is_empty() { "state".to_owned() } else { path.iter().enumerate().map(part).collect() })
}

#[cfg(test)]
mod tests {
    use super::super::changes::{compare, parse_json};
    use super::*;

    const PRINTER: Printer<'_> =
        Printer { language: Language::Python, max_parts: MAX_PARTS, wanted: &[Tree::Int(77)] };

    #[test]
    fn only_the_entries_that_change_are_described() {
        let before =
            r#"{"counts": {"n1": 5, "n2": 1}, "gone": 1, "seen": [1, 2, 4], "tag": [1, "n2"], "vote": "n1"}"#;
        let after = r#"{"counts": {"n1": 3, "n2": 1}, "seen": [1, 2, 3, 4], "tag": [2, "n1"], "vote": null}"#;
        let mut all = Vec::new();
        compare(&mut Vec::new(), parse_json(before).as_ref(), parse_json(after).as_ref(), &mut all);
        let expected = [
            "`counts[n1]` goes from `5` to `3`",
            "`seen` gains `3`",
            "`tag` goes from `[1, n2]` to `[2, n1]`",
            "`vote` goes from `n1` to `None`",
            "`gone` (`1`) is gone",
        ];
        assert_eq!(Vec::from_iter(all.iter().map(|it| PRINTER.describe(it))), expected);
        assert_eq!(Vec::from_iter(all.iter().map(Change::is_regression)), [true, false, false, true, true]);
    }

    #[test]
    fn a_value_never_goes_from_one_text_to_the_same_text() {
        let describe = |before: &str, after: &str| {
            let [before, after] = [before, after].map(|value| parse_json(&format!(r#"{{"x": {value}}}"#)));
            let mut all = Vec::new();
            compare(&mut Vec::new(), before.as_ref(), after.as_ref(), &mut all);
            Vec::from_iter(all.iter().map(|change| PRINTER.describe(change)))
        };
        assert_eq!(describe("1", r#""1""#), [r#"`x` goes from `1` to `"1"`"#]);
        assert_eq!(describe("[1,2,3,4,5,6,7,8]", "[1,2,3,4,5,6,7,9]"), ["`x[7]` goes from `8` to `9`"]);
        assert_eq!(describe("[0, [1,2,3,4,5,6,7,8]]", "[0, [1,2,3,4,5,6,7,8,9]]"), ["`x[1][8]` becomes `9`"]);

        let long = |end: &str| format!(r#""{}{end}""#, "a".repeat(100));
        assert_eq!(
            describe(&long("tea"), &long("milk")),
            [r#"`x` goes from `…aaaaaaaaaaaatea"` to `…aaaaaaaaaaaamilk"`"#]
        );
    }

    #[test]
    fn reordering_a_dictionary_is_no_change() {
        let entries = ["a", "b"].map(|key| (Key::text(key), Tree::Int(1)));
        let reversed = entries.iter().rev().cloned().collect();
        let [before, after] = [entries.into(), reversed].map(|it| Tree::List([Tree::Map(it)].into()));
        let mut all = Vec::new();
        compare(&mut Vec::new(), Some(&before), Some(&after), &mut all);
        assert!(all.is_empty());
    }

    #[test]
    fn a_long_value_keeps_what_is_wanted_and_marks_the_gap() {
        assert!(PRINTER.show(&Tree::Text("x".repeat(200).into())).ends_with("…`"));
        assert_eq!(
            PRINTER.show(&Tree::List((0..100).map(Tree::Int).collect())),
            "`[0, 1, 2, 3, 4, …, 77, …]`"
        );
    }
}
