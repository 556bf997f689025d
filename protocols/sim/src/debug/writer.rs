//! Builds a [`Tree`] from a value that describes itself part by part.

use super::tree::{Key, Tree, push_quoted};
use std::sync::Arc;

/// The number of parts in one tree. Aliasing lets a small heap unfold into an enormous tree.
const MAX_PARTS: u64 = 400_000;
/// The depth of one tree, which bounds the recursion of everything that reads it.
const MAX_DEPTH: usize = 48;
/// A string counts as one part for each this many bytes.
const BYTES_PER_PART: usize = 32;
/// Stands for the parts beyond those limits.
const ELLIPSIS: &str = "…";

/// The kind of a value that has parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Container<'a> {
    /// A [`Tree::List`].
    List,
    /// A [`Tree::Set`], whose items must be written in sorted order.
    Set,
    /// A [`Tree::Map`].
    Map,
    /// A [`Tree::Record`] with this name.
    Record(&'a str),
}

/// Receives one value, and keeps the part of it at a path.
///
/// A container is written as [`Self::open`], its parts and [`Self::close`]. Each part is announced by [`Self::item`],
/// [`Self::field`] or [`Self::entry`], which return whether the part is wanted. An unwanted part need not be written.
///
/// Whatever is equal to the previous version of the value is shared with that version, so an unchanged value allocates nothing.
pub struct TreeWriter<'a> {
    path: &'a [Key],
    /// The containers that are open. The first `path.len()` of them only lead to the wanted part.
    open: Vec<OpenContainer<'a>>,
    /// The finished parts of the open containers that differ from their previous versions.
    parts: Vec<(Key, Tree)>,
    next: Slot<'a>,
    result: Option<Tree>,
    part_count: u64,
    /// The value of `part_count` at which the current outermost part is cut short, so that later ones have room too.
    part_limit: u64,
    key_text: String,
}

/// Where the next value goes.
#[derive(Default)]
struct Slot<'a> {
    is_wanted: bool,
    /// It is `None` for an item, and for a key that is the same as in the previous version.
    key: Option<Key>,
    previous: Option<&'a Tree>,
}

struct OpenContainer<'a> {
    slot: Slot<'a>,
    /// The previous version if it is of the same kind, or else an empty container of this kind.
    like: Like<'a>,
    /// The number of parts that have been announced.
    length: usize,
    /// Where its parts start in [`TreeWriter::parts`]. It is `None` while they all equal those of the previous version.
    first_part: Option<usize>,
    is_cut: bool,
}

enum Like<'a> {
    Previous(&'a Tree),
    List,
    Set,
    Map,
    Record(Arc<str>),
    /// The container is not a part of the result.
    Nothing,
}

impl<'a> OpenContainer<'a> {
    fn previous_parts(&self) -> (&'a [Tree], &'a [(Key, Tree)]) {
        if let Like::Previous(tree) = self.like { tree.slices() } else { (&[], &[]) }
    }

    /// Moves the first `count` parts, which equal those of the previous version, to `parts`. Returns where they start.
    fn diverge(&mut self, count: usize, parts: &mut Vec<(Key, Tree)>) -> usize {
        let (items, entries) = self.previous_parts();
        *self.first_part.get_or_insert_with(|| {
            let first = parts.len();
            parts.extend(items.iter().take(count).map(|item| (Key::Index(0), item.clone())));
            parts.extend(entries.iter().take(count).cloned());
            first
        })
    }
}

impl<'a> TreeWriter<'a> {
    /// `previous` is an earlier version of the part at `path`.
    pub fn new(path: &'a [Key], previous: Option<&'a Tree>) -> Self {
        Self {
            path,
            open: Vec::new(),
            parts: Vec::new(),
            next: Slot { is_wanted: true, key: None, previous },
            result: None,
            part_count: 0,
            part_limit: MAX_PARTS,
            key_text: String::new(),
        }
    }

    /// The part at the path, or `None` if the value has no such part.
    pub fn finish(self) -> Option<Tree> {
        self.result
    }

    /// The number of parts that have been announced, which measures the work done.
    pub fn part_count(&self) -> u64 {
        self.part_count
    }

    pub(super) fn depth(&self) -> usize {
        self.open.len()
    }

    /// The number of parts that the innermost open container has so far.
    pub(super) fn announced_parts(&self) -> usize {
        self.open.last().map_or(0, |it| it.length)
    }

    /// Writes a value that is already a tree.
    pub fn tree(&mut self, tree: &Tree) {
        match tree.get(self.path.get(self.open.len()..).unwrap_or_default()).filter(|_| self.next.is_wanted) {
            Some(part) if self.open.len() < self.path.len() => self.result = Some(part.clone()),
            Some(part) => self.leaf(|previous| previous.is_same_as(part), || part.clone()),
            None => {}
        }
    }

    /// Writes an integer.
    pub fn int(&mut self, number: i64) {
        self.leaf(|previous| matches!(previous, Tree::Int(it) if *it == number), || Tree::Int(number));
    }

    /// Writes a [`Tree::Text`].
    pub fn text(&mut self, text: &str) {
        self.part_count += (text.len() / BYTES_PER_PART) as u64;
        self.leaf(|previous| matches!(previous, Tree::Text(it) if **it == *text), || Tree::Text(text.into()));
    }

    /// Writes a [`Tree::Symbol`].
    pub fn symbol(&mut self, text: &str) {
        self.part_count += (text.len() / BYTES_PER_PART) as u64;
        self.leaf(
            |previous| matches!(previous, Tree::Symbol(it) if **it == *text),
            || Tree::Symbol(text.into()),
        );
    }

    #[inline]
    fn leaf(&mut self, is_equal: impl FnOnce(&Tree) -> bool, make: impl FnOnce() -> Tree) {
        if self.next.is_wanted && self.open.len() >= self.path.len() {
            let slot = std::mem::take(&mut self.next);
            let changed = (!slot.previous.is_some_and(is_equal)).then(make);
            self.fill(slot, changed);
        }
    }

    /// Stores a finished value. `changed` is `None` if it equals the slot's previous value.
    #[inline]
    fn fill(&mut self, slot: Slot<'a>, changed: Option<Tree>) {
        let is_part = self.open.len() > self.path.len();
        if !(is_part && changed.is_none() && self.open.last().is_some_and(|it| it.first_part.is_none())) {
            self.store(slot.key, changed.or_else(|| slot.previous.cloned()));
        }
    }

    fn store(&mut self, key: Option<Key>, value: Option<Tree>) {
        let Some(parent) = self.open.get_mut(self.path.len()..).and_then(<[_]>::last_mut) else {
            self.result = value;
            return;
        };
        let index = parent.length.saturating_sub(1);
        parent.diverge(index, &mut self.parts);
        let key = key.or_else(|| Some(parent.previous_parts().1.get(index)?.0.clone()));
        self.parts.extend(value.map(|value| (key.unwrap_or(Key::Index(0)), value)));
    }

    /// Begins a container.
    pub fn open(&mut self, container: Container<'_>) {
        let slot = std::mem::take(&mut self.next);
        let like = match (container, slot.previous) {
            _ if !slot.is_wanted || self.open.len() < self.path.len() => Like::Nothing,
            (Container::List, Some(tree @ Tree::List(_)))
            | (Container::Set, Some(tree @ Tree::Set(_)))
            | (Container::Map, Some(tree @ Tree::Map(_))) => Like::Previous(tree),
            (Container::Record(own), Some(tree @ Tree::Record { name, .. })) if **name == *own => {
                Like::Previous(tree)
            }
            (Container::List, _) => Like::List,
            (Container::Set, _) => Like::Set,
            (Container::Map, _) => Like::Map,
            (Container::Record(name), _) => Like::Record(name.into()),
        };
        self.open.push(OpenContainer { slot, like, length: 0, first_part: None, is_cut: false });
    }

    /// Ends the innermost open container.
    pub fn close(&mut self) {
        self.next = Slot::default();
        let Some(mut container) = self.open.pop() else { return };
        let (items, entries) = container.previous_parts();
        match container.like {
            Like::Nothing => return,
            Like::Previous(_)
                if container.first_part.is_none() && container.length == items.len() + entries.len() =>
            {
                return self.fill(container.slot, None);
            }
            _ => {}
        }
        let first = container.diverge(container.length, &mut self.parts);
        let parts = self.parts.drain(first..);
        let item = |(_, item): (Key, Tree)| item;
        let tree = match container.like {
            Like::List | Like::Previous(Tree::List(_)) => Tree::List(parts.map(item).collect()),
            Like::Set | Like::Previous(Tree::Set(_)) => Tree::Set(parts.map(item).collect()),
            Like::Record(ref name) | Like::Previous(&Tree::Record { ref name, .. }) => {
                Tree::Record { name: Arc::clone(name), fields: parts.collect() }
            }
            _ => Tree::Map(parts.collect()),
        };
        self.fill(container.slot, Some(tree));
    }

    /// Skips the unwanted items at the start of the open list, and returns the indices of those that are worth announcing.
    pub fn wanted_items(&mut self, length: usize) -> std::ops::Range<usize> {
        let wanted = self.open.len().checked_sub(1).and_then(|depth| self.path.get(depth));
        match (wanted, self.open.last_mut()) {
            (None, _) => 0..length,
            (Some(Key::Index(index)), Some(list)) if *index < length as u64 => {
                list.length = *index as usize;
                list.length..list.length + 1
            }
            _ => 0..0,
        }
    }

    /// Whether the open container will take no more parts, because it is too large or the wanted part has been found.
    pub fn is_full(&self) -> bool {
        self.result.is_some() || self.open.last().is_none_or(|it| it.is_cut || !it.slot.is_wanted)
    }

    /// Announces the next item of a list or a set.
    pub fn item(&mut self) -> bool {
        let index = self.announced_parts() as u64;
        self.part(|key| *key == Key::Index(index), |_| None, "")
    }

    /// Announces a field of a record.
    pub fn field(&mut self, name: &str) -> bool {
        self.part(
            |key| matches!(key, Key::Field(it) if **it == *name),
            |it| Some(Key::Field(it.into())),
            name,
        )
    }

    /// Announces an entry of a map. `key` is the key as [`Tree`] displays it.
    pub fn entry(&mut self, key: &str) -> bool {
        self.part(
            |other| matches!(other, Key::Entry(it) if **it == *key),
            |it| Some(Key::Entry(it.into())),
            key,
        )
    }

    /// Announces an entry whose key is a string.
    pub fn text_entry(&mut self, key: &str) -> bool {
        let mut text = std::mem::take(&mut self.key_text);
        text.clear();
        push_quoted(&mut text, key);
        let is_wanted = self.entry(&text);
        self.key_text = text;
        is_wanted
    }

    #[inline]
    fn part(&mut self, is_key: impl Fn(&Key) -> bool, make_key: fn(&str) -> Option<Key>, text: &str) -> bool {
        self.next.is_wanted = false;
        let depth = self.open.len();
        let Some(parent) = self.open.last_mut().filter(|it| it.slot.is_wanted && !it.is_cut) else {
            return false;
        };
        let index = parent.length;
        parent.length += 1;
        if let Some(wanted) = self.path.get(depth - 1) {
            self.next = Slot { is_wanted: is_key(wanted), key: None, previous: parent.slot.previous };
            return self.next.is_wanted;
        }
        self.part_count += 1 + (text.len() / BYTES_PER_PART) as u64;
        if depth == self.path.len() + 1 {
            self.part_limit = self.part_count.midpoint(MAX_PARTS);
        }
        parent.is_cut = self.part_count > self.part_limit || depth > self.path.len() + MAX_DEPTH;
        let (items, entries) = parent.previous_parts();
        let is_cut = parent.is_cut;
        self.next = match entries.get(index) {
            Some((key, previous)) if !is_cut && is_key(key) => {
                Slot { is_wanted: true, key: None, previous: Some(previous) }
            }
            _ => Slot {
                is_wanted: true,
                key: make_key(if is_cut { ELLIPSIS } else { text }),
                previous: items.get(index),
            },
        };
        if is_cut {
            self.symbol(ELLIPSIS);
        }
        !is_cut
    }
}
