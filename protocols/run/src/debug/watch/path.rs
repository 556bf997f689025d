//! The watch expressions of labs and programs that are not in Python: paths such as `self.log[3].term`.
//!
//! A user cannot tell a record from a map by looking, so `.term` and `["term"]` select the same part of either.

use crate::debug::{Key, Path, Root, Tree, TreeWriter};
use sim::{ActorId, Simulation};
use text::shorten;

/// The value that is shown while the path leads nowhere.
pub(super) const MISSING: &str = "(no such value)";
const USAGE: &str = "only a Python program's nodes can evaluate expressions. Use a path that starts with self or disk, \
                     such as self.log[3].term";
const MAX_LISTED_PARTS: usize = 30;

/// One `.name` or `[key]`.
struct Selector {
    /// The name or the key, without quotes.
    text: String,
    is_quoted: bool,
}

impl Selector {
    fn index(&self) -> Option<i64> {
        self.text.parse().ok().filter(|_| !self.is_quoted)
    }

    fn key_in(&self, tree: &Tree) -> Option<Key> {
        let keys = match (tree, self.index()) {
            (Tree::List(items) | Tree::Set(items), Some(index)) => {
                let from_start = if index < 0 { index + items.len() as i64 } else { index };
                vec![Key::Index(u64::try_from(from_start).ok()?)]
            }
            (Tree::Record { .. }, _) => vec![Key::Field(self.text.as_str().into())],
            _ if self.is_quoted => vec![Key::text(&self.text), Key::Entry(self.text.as_str().into())],
            _ => vec![Key::Entry(self.text.as_str().into()), Key::text(&self.text)],
        };
        keys.into_iter().find(|key| tree.get(std::slice::from_ref(key)).is_some())
    }
}

pub(super) struct PathExpression {
    pub is_on_disk: bool,
    selectors: Vec<Selector>,
    /// The keys that the first selectors have turned out to mean. Only the part that they lead to has to be read.
    known: Path,
    /// The longest start of the path that has led to a value without the next part, and that value.
    miss: Option<(Path, Tree)>,
}

impl PathExpression {
    pub fn parse(source: &str) -> Result<Self, String> {
        let (root, mut rest) = split_word(source.trim());
        if !["self", "this", "disk"].contains(&root) {
            return Err(USAGE.to_owned());
        }
        let mut selectors = Vec::new();
        while !rest.is_empty() {
            let (selector, after) = split_selector(rest).ok_or(USAGE)?;
            selectors.push(selector);
            rest = after;
        }
        Ok(Self { is_on_disk: root == "disk", selectors, known: Path::new(), miss: None })
    }

    /// The value, if there is one, and the number of parts that were read.
    pub fn read(
        &mut self,
        simulation: &dyn Simulation,
        actor: ActorId,
        previous: Option<&Tree>,
    ) -> (Option<Tree>, u64) {
        let mut writer = TreeWriter::new(&self.known, previous);
        simulation
            .write_value(if self.is_on_disk { Root::Disk(actor) } else { Root::State(actor) }, &mut writer);
        let parts = writer.part_count();
        (writer.finish().and_then(|tree| self.follow(&tree)), parts)
    }

    /// Applies the selectors whose keys are not yet known to `tree`, which is the part at the known ones.
    fn follow(&mut self, mut tree: &Tree) -> Option<Tree> {
        let mut path = self.known.clone();
        for selector in &self.selectors[path.len()..] {
            let Some(key) = selector.key_in(tree) else {
                if self.miss.as_ref().is_none_or(|(longest, _)| longest.len() <= path.len()) {
                    self.miss = Some((path, tree.clone()));
                }
                return None;
            };
            tree = tree.get(std::slice::from_ref(&key))?;
            // An index from the end means another item each time the list grows.
            if self.known.len() == path.len() && selector.index().is_none_or(|index| index >= 0) {
                self.known.push(key.clone());
            }
            path.push(key);
        }
        Some(tree.clone())
    }

    /// Says where the path fails, and what is there instead.
    pub fn describe_miss(&self) -> String {
        let root = if self.is_on_disk { "disk" } else { "self" };
        let Some((path, tree)) = &self.miss else { return format!("There is no {root} to read") };
        let name: String = [root.to_owned()].into_iter().chain(path.iter().map(Key::to_string)).collect();
        let keys = Vec::from_iter(tree.parts().take(MAX_LISTED_PARTS).map(|(key, _)| match key {
            Key::Field(name) => name.to_string(),
            other => other.to_string(),
        }));
        let instead = match tree {
            Tree::List(items) | Tree::Set(items) => {
                format!("It had {}", sim::kit::pluralize(items.len() as u64, "item"))
            }
            _ if keys.is_empty() => format!("It was {}", shorten::to_fit(&tree.to_string(), 60)),
            _ => format!("It has {}", keys.join(", ")),
        };
        format!("{name} has no part “{}”. {instead}", shorten::to_fit(&self.selectors[path.len()].text, 60))
    }
}

fn split_word(text: &str) -> (&str, &str) {
    text.split_at(text.find(|letter: char| !letter.is_alphanumeric() && letter != '_').unwrap_or(text.len()))
}

fn split_selector(text: &str) -> Option<(Selector, &str)> {
    let selector = |text: &str, is_quoted| Selector { text: text.to_owned(), is_quoted };
    if let Some(after_dot) = text.strip_prefix('.') {
        let (name, rest) = split_word(after_dot);
        return (!name.is_empty()).then(|| (selector(name, false), rest));
    }
    let inside = text.strip_prefix('[')?.trim_start();
    if let Some(quote) = inside.chars().next().filter(|first| matches!(first, '"' | '\'')) {
        let (key, rest) = inside[1..].split_once(quote)?;
        return Some((selector(key, true), rest.trim_start().strip_prefix(']')?));
    }
    let (key, rest) = inside.split_once(']')?;
    (!key.is_empty()).then(|| (selector(key.trim_end(), false), rest))
}
