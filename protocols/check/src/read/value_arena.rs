//! The parsed but uninterpreted values of one event.
//!
//! A [`ParsedValueArena`] stores an event's values in document order, in two buffers that are reused for the next event, so
//! parsing does not allocate per event. A [`ParsedValueRef`] is one value in it. EDN and JSON are stored the same way, so later
//! stages handle both alike.

use text::shorten;

/// The syntactic type of a parsed EDN or JSON value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ParsedValueKind {
    /// EDN's `nil` or JSON's `null`.
    Nil,
    /// An integer that fits in 64 bits.
    Int,
    /// A quoted string.
    Text,
    /// Any other scalar, as written: a keyword (with its colon), `true`, `1.5`, `1/2`, `\a` or a symbol.
    BareWord,
    /// A list or vector: `[..]` or `(..)`.
    List,
    /// An EDN set: `#{..}`.
    Set,
    /// `{..}`, with alternating keys and values.
    Map,
}

#[derive(Clone, Copy, Debug)]
struct ParsedValueNode {
    kind: ParsedValueKind,
    /// The index of the first node after this one and its descendants.
    subtree_end_index: u32,
    /// For a [`ParsedValueKind::Int`], the integer. For a string or bare word, its byte range in `text_buffer`: the start in the
    /// high 32 bits and the end in the low 32 bits.
    int_value_or_packed_span: u64,
}

/// Storage for the parsed values of one event, flattened in document order. Its buffers are reused for the next event.
#[derive(Clone, Debug, Default)]
pub(crate) struct ParsedValueArena {
    nodes: Vec<ParsedValueNode>,
    text_buffer: String,
}

impl ParsedValueArena {
    /// The outermost value, or `None` if the arena is empty.
    pub(crate) fn root(&self) -> Option<ParsedValueRef<'_>> {
        (!self.nodes.is_empty()).then_some(ParsedValueRef { arena: self, node_index: 0 })
    }

    pub(super) fn clear(&mut self) {
        self.nodes.clear();
        self.text_buffer.clear();
    }

    /// The number of values in the arena, including nested ones.
    pub(super) fn len(&self) -> usize {
        self.nodes.len()
    }

    /// Discards all but the first `len` values.
    pub(super) fn truncate(&mut self, len: usize) {
        self.nodes.truncate(len);
    }

    pub(super) fn push_nil(&mut self) {
        self.push(ParsedValueKind::Nil, 0);
    }

    pub(super) fn push_int(&mut self, number: i64) {
        self.push(ParsedValueKind::Int, number as u64);
    }

    /// Appends a quoted string or a bare word (such as a keyword), depending on `kind`.
    pub(super) fn push_text(&mut self, kind: ParsedValueKind, text: &str) {
        let start = self.text_buffer.len() as u64;
        self.text_buffer.push_str(text);
        self.push(kind, start << 32 | self.text_buffer.len() as u64);
    }

    /// Starts a collection. Pass the returned index to [`Self::end_collection`] to end it.
    pub(super) fn begin_collection(&mut self, kind: ParsedValueKind) -> usize {
        self.push(kind, 0);
        self.nodes.len() - 1
    }

    pub(super) fn end_collection(&mut self, node_index: usize) {
        self.nodes[node_index].subtree_end_index = self.nodes.len() as u32;
    }

    fn push(&mut self, kind: ParsedValueKind, int_value_or_packed_span: u64) {
        let subtree_end_index = self.nodes.len() as u32 + 1;
        self.nodes.push(ParsedValueNode { kind, subtree_end_index, int_value_or_packed_span });
    }
}

/// A reference to one value in a [`ParsedValueArena`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct ParsedValueRef<'t> {
    arena: &'t ParsedValueArena,
    node_index: u32,
}

impl<'t> ParsedValueRef<'t> {
    fn arena_node(self) -> ParsedValueNode {
        self.arena.nodes[self.node_index as usize]
    }

    pub(crate) fn kind(self) -> ParsedValueKind {
        self.arena_node().kind
    }

    pub(crate) fn is_nil(self) -> bool {
        self.kind() == ParsedValueKind::Nil
    }

    /// Returns the value as an `i64`, or `None` if it is not an integer.
    pub(crate) fn as_int(self) -> Option<i64> {
        let node = self.arena_node();
        (node.kind == ParsedValueKind::Int).then_some(node.int_value_or_packed_span as i64)
    }

    /// The text of a quoted string or a bare word (such as a keyword), or `None` for any other value.
    pub(crate) fn as_text(self) -> Option<&'t str> {
        let node = self.arena_node();
        match node.kind {
            ParsedValueKind::Text | ParsedValueKind::BareWord => self.arena.text_buffer.get(
                (node.int_value_or_packed_span >> 32) as usize
                    ..(node.int_value_or_packed_span & 0xffff_ffff) as usize,
            ),
            _ => None,
        }
    }

    /// The name in a keyword, symbol or string: `:read`, `read` and `"read"` all give `read`.
    pub(crate) fn as_keyword_name(self) -> Option<&'t str> {
        let text = self.as_text()?;
        Some(if self.kind() == ParsedValueKind::BareWord {
            text.strip_prefix(':').unwrap_or(text)
        } else {
            text
        })
    }

    /// The elements of a list or set, or the alternating keys and values of a map. Empty for scalars.
    pub(crate) fn children(self) -> ParsedChildrenIter<'t> {
        let node = self.arena_node();
        let end_index = match node.kind {
            ParsedValueKind::List | ParsedValueKind::Set | ParsedValueKind::Map => node.subtree_end_index,
            _ => self.node_index + 1,
        };
        ParsedChildrenIter { arena: self.arena, node_index: self.node_index + 1, end_index }
    }

    /// The entries of a map. Empty for other values.
    pub(crate) fn map_entries(self) -> impl Iterator<Item = (ParsedValueRef<'t>, ParsedValueRef<'t>)> {
        let mut items = if self.kind() == ParsedValueKind::Map {
            self.children()
        } else {
            ParsedChildrenIter { arena: self.arena, node_index: 0, end_index: 0 }
        };
        std::iter::from_fn(move || Some((items.next()?, items.next()?)))
    }

    /// The elements of a list, if it has exactly `N`.
    pub(crate) fn as_fixed_list<const N: usize>(self) -> Option<[ParsedValueRef<'t>; N]> {
        if self.kind() != ParsedValueKind::List {
            return None;
        }
        let mut items = self.children();
        let mut parts = [self; N];
        for part in &mut parts {
            *part = items.next()?;
        }
        items.next().is_none().then_some(parts)
    }

    /// Formats the value for an error message, truncating it.
    pub(crate) fn excerpt_for_error(self) -> String {
        const MAX_ABBREVIATED_CHARS: usize = 40;
        let mut text = String::new();
        self.write_abbreviated(&mut text, MAX_ABBREVIATED_CHARS);
        shorten::after(&text, MAX_ABBREVIATED_CHARS)
    }

    fn write_abbreviated(self, text: &mut String, max_len: usize) {
        if text.len() > max_len {
            return;
        }
        let node = self.arena_node();
        match node.kind {
            ParsedValueKind::Nil => text.push_str("nil"),
            ParsedValueKind::Int => text.push_str(&(node.int_value_or_packed_span as i64).to_string()),
            ParsedValueKind::Text => {
                text.push('"');
                text.extend(self.as_text().unwrap_or_default().chars().take(max_len));
                text.push('"');
            }
            ParsedValueKind::BareWord => {
                text.extend(self.as_text().unwrap_or_default().chars().take(max_len))
            }
            ParsedValueKind::List | ParsedValueKind::Set | ParsedValueKind::Map => {
                let (open, close) = match node.kind {
                    ParsedValueKind::List => ("[", "]"),
                    ParsedValueKind::Set => ("#{", "}"),
                    _ => ("{", "}"),
                };
                text.push_str(open);
                for (index, item) in self.children().enumerate() {
                    if index > 0 {
                        text.push(' ');
                    }
                    item.write_abbreviated(text, max_len);
                    if text.len() > max_len {
                        break;
                    }
                }
                text.push_str(close);
            }
        }
    }
}

/// An iterator over the elements of a collection.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ParsedChildrenIter<'t> {
    arena: &'t ParsedValueArena,
    node_index: u32,
    end_index: u32,
}

impl<'t> Iterator for ParsedChildrenIter<'t> {
    type Item = ParsedValueRef<'t>;

    fn next(&mut self) -> Option<ParsedValueRef<'t>> {
        if self.node_index >= self.end_index {
            return None;
        }
        let item = ParsedValueRef { arena: self.arena, node_index: self.node_index };
        self.node_index = item.arena_node().subtree_end_index;
        Some(item)
    }
}
