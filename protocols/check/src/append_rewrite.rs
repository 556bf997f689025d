//! Rewrites appends as compare-and-sets, so that [zones](crate::linearizable::zones) can decide histories of strings
//! and lists.
//!
//! Call the values written or appended to a key its *fragments*. If the fragments are distinct and none is a prefix of
//! another, every value splits into fragments in exactly one way: at most one written fragment, followed by appended ones.
//! A read therefore reveals which fragments were added and in which order.
//!
//! An append whose fragment was read is then a compare-and-set from the preceding prefix to the prefix that ends in its
//! fragment, and both values are unique. An append whose fragment was never read is equivalent to a write of an unread
//! value, because its effect on the previous value is never observed. Either way each value is written once, so zones
//! apply.
//!
//! If a fragment was observed in two different places, or twice in one value, the append is assigned to the first
//! occurrence. The other then correctly appears as a value that was never written.
//!
//! # Repeated fragments
//! A fragment may be appended several times, but not written several times. A value that ends in such a fragment could come
//! from any of its appends. All assignments are tried if there are few, and the history is linearizable if it is
//! under any of them. If one append precedes another in real time, it must come first in a value that contains both,
//! which usually leaves one assignment.

use std::collections::BTreeMap;
use std::sync::Arc;

use smallvec::SmallVec;

use crate::history::{History, HistoryError, Operation, Outcome};
use crate::linearizability_monitor::linearize_without_search;
use crate::value::Value;

/// The maximum number of ways to match one key's repeated appends to the values that were read. A key with more is not rewritten.
const MAX_WRITE_READ_MATCHINGS: usize = 256;
/// The maximum number of operations to rewrite for one key, summed over all attempts. Each way of matching the key's reads to its
/// appends is one attempt, which rewrites all of its operations. A key that could exceed the limit is left unchanged.
const MAX_OPERATION_REWRITES_PER_KEY: usize = 20_000_000;

/// A history whose appends have been rewritten as compare-and-sets and writes.
#[derive(Clone, Debug)]
pub struct RewrittenAppendHistory {
    /// The rewritten history, with one operation for each original one. On rewritten keys, appends have become compare-and-sets
    /// or writes, and each string or list has been replaced by an integer ID.
    pub history: History,
    /// The keys whose rewrite is only one of several possible ones. If a value was appended to a key more than once, a read could
    /// have seen any of those appends. A key is listed if there were several ways to match reads to appends and none was
    /// linearizable. `history` uses the first, so a violation in it may not be the whole explanation.
    pub ambiguous: Vec<Option<Arc<str>>>,
}

/// Rewrites appends as compare-and-sets and writes, so that the history can be checked like one of plain registers. A key is left
/// unchanged if it has no appends or cannot be rewritten, for example because one appended string is a prefix of another. Returns
/// `None` if no key was rewritten.
///
/// # Errors
/// Never in practice: the result is as well formed as the input.
pub fn rewrite_appends_as_cas(history: &History) -> Result<Option<RewrittenAppendHistory>, HistoryError> {
    let mut by_key: BTreeMap<Option<&Arc<str>>, Vec<u32>> = BTreeMap::new();
    for (op_index, operation) in history.operations().iter().enumerate() {
        by_key.entry(operation.key.as_ref()).or_default().push(op_index as u32);
    }
    let mut changed: Option<Vec<Operation>> = None;
    let mut ambiguous = Vec::new();
    for (key, op_indexes) in by_key {
        let operations: Vec<&Operation> =
            op_indexes.iter().map(|op_index| &history.operations()[*op_index as usize]).collect();
        let Some(unfolding) = PerKeyAppendRewriter::from_operations(&operations) else { continue };
        let Some((rewritten, is_ambiguous)) = unfolding.rewrite_preferring_linearizable_matching(&operations)
        else {
            continue;
        };
        if is_ambiguous {
            ambiguous.push(key.cloned());
        }
        let all = changed.get_or_insert_with(|| history.operations().to_vec());
        for (op_index, operation) in op_indexes.into_iter().zip(rewritten) {
            all[op_index as usize] = operation;
        }
    }
    let unfolded =
        |operations| Ok(RewrittenAppendHistory { history: History::from_operations(operations)?, ambiguous });
    changed.map(unfolded).transpose()
}

/// A node in the trie of the values that were read from one key. A child's value is its parent's value with one more fragment
/// appended.
#[derive(Clone, Debug)]
struct TrieNode {
    /// Maps the ID of a fragment to the index of the child node, whose value is this node's value followed by that fragment.
    children: BTreeMap<u32, u32>,
    parent: u32,
    depth: u32,
}

/// A string or list element that is appended or written to a key, together with the operations that do so.
#[derive(Clone, Debug)]
struct AppendedFragment {
    /// The operations that append or write this fragment, as indexes into the key's operations.
    writing_ops: Vec<u32>,
    is_full_overwrite: bool,
    /// The trie nodes of the values that end with this fragment, in the order in which they were added to the trie.
    nodes_ending_with_fragment: Vec<u32>,
}

/// Rewrites one key's appends as compare-and-sets. It holds the fragments that were appended or written to the key, and a trie of
/// the values that reads returned.
#[derive(Debug)]
struct PerKeyAppendRewriter<'a> {
    fragment_dictionary: AppendFragmentInterner<'a>,
    fragments: Vec<AppendedFragment>,
    /// The nodes of the trie of values that reads returned. Node 0 is the root, which stands for the empty value.
    trie_nodes: Vec<TrieNode>,
}

/// Assigns IDs to the fragments (strings or list elements) that are appended or written to one key, and splits the key's values
/// back into those fragments.
#[derive(Clone, Debug)]
pub(crate) enum AppendFragmentInterner<'a> {
    Texts(BTreeMap<&'a str, u32>),
    /// The IDs of the appended elements, for a key that holds a list.
    Elements(BTreeMap<&'a Value, u32>),
}

impl<'a> AppendFragmentInterner<'a> {
    /// Creates an empty interner for values like `value`: one for strings if `value` is a string, and otherwise one for list
    /// elements.
    pub(crate) fn empty_for_value(value: &Value) -> Self {
        match value {
            Value::Text(_) => AppendFragmentInterner::Texts(BTreeMap::new()),
            _ => AppendFragmentInterner::Elements(BTreeMap::new()),
        }
    }

    /// Returns the ID of the appended or written value `piece`, assigning it `next_id` if it is new. Returns `None` if `piece` is
    /// an empty string or is of the wrong kind: an interner holds either only strings or only non-string list elements.
    pub(crate) fn intern_fragment(&mut self, piece: &'a Value, next_id: u32) -> Option<u32> {
        match (self, piece) {
            (AppendFragmentInterner::Texts(texts), Value::Text(text)) if !text.is_empty() => {
                Some(*texts.entry(text).or_insert(next_id))
            }
            (AppendFragmentInterner::Elements(_), Value::Text(_)) | (AppendFragmentInterner::Texts(_), _) => {
                None
            }
            (AppendFragmentInterner::Elements(elements), piece) => {
                Some(*elements.entry(piece).or_insert(next_id))
            }
        }
    }

    /// Whether no appended or written fragment is a prefix of another. If so, a value can be split into fragments in only one
    /// way.
    pub(crate) fn is_prefix_free(&self) -> bool {
        let AppendFragmentInterner::Texts(texts) = self else { return true };
        // In sorted order, a string comes directly before its extensions.
        texts.keys().zip(texts.keys().skip(1)).all(|(one, next)| !next.starts_with(one))
    }

    /// Splits a value into its fragments, in order. Returns `None` if it does not consist of known fragments.
    pub(crate) fn split_into_fragments(&self, value: &Value) -> Option<Vec<u32>> {
        match (self, value) {
            (_, Value::Nil) => Some(Vec::new()),
            (AppendFragmentInterner::Texts(texts), Value::Text(text)) => {
                let mut rest: &str = text;
                let mut parts = Vec::new();
                while !rest.is_empty() {
                    // The only possible prefix is the greatest fragment that sorts at or before the rest.
                    let (piece, number) = texts.range(..=rest).next_back()?;
                    rest = rest.strip_prefix(piece)?;
                    parts.push(*number);
                }
                Some(parts)
            }
            (AppendFragmentInterner::Elements(elements), Value::List(list)) => {
                list.iter().map(|element| elements.get(element).copied()).collect()
            }
            _ => None,
        }
    }
}

impl<'a> PerKeyAppendRewriter<'a> {
    /// Creates a rewriter from the operations on one key. Returns `None` if they include no append or cannot be rewritten, for
    /// example because one appended string is a prefix of another.
    fn from_operations(operations: &[&'a Operation]) -> Option<Self> {
        let appends = |operation: &&&Operation| operation.function == "append";
        let first = operations.iter().find(appends)?;
        let mut fragment_dictionary = AppendFragmentInterner::empty_for_value(first.input.first()?);
        let mut fragments: Vec<AppendedFragment> = Vec::new();
        for (number, operation) in operations.iter().enumerate() {
            match (&*operation.function, operation.input.as_slice()) {
                ("read" | "get", _) => {}
                ("append" | "write" | "put", [piece]) => {
                    let is_full_overwrite = operation.function != "append";
                    // A list that is written as a whole is not a fragment.
                    if is_full_overwrite && matches!(fragment_dictionary, AppendFragmentInterner::Elements(_))
                    {
                        return None;
                    }
                    let at = fragment_dictionary.intern_fragment(piece, fragments.len() as u32)?;
                    match fragments.get_mut(at as usize) {
                        None => fragments.push(AppendedFragment {
                            writing_ops: vec![number as u32],
                            is_full_overwrite,
                            nodes_ending_with_fragment: Vec::new(),
                        }),
                        Some(same) if !is_full_overwrite && !same.is_full_overwrite => {
                            same.writing_ops.push(number as u32)
                        }
                        Some(_) => return None,
                    }
                }
                _ => return None,
            }
        }
        if !fragment_dictionary.is_prefix_free() {
            return None;
        }
        let nothing = TrieNode { children: BTreeMap::new(), parent: 0, depth: 0 };
        Some(Self { fragment_dictionary, fragments, trie_nodes: vec![nothing] })
    }

    /// Rewrites one key's appends as compare-and-sets and writes. If a value was appended more than once, there may be several
    /// ways to match reads to appends, and the first linearizable one is used. If none of several is linearizable, the first is
    /// used and the returned flag is true. Returns `None` if there are too many to try.
    fn rewrite_preferring_linearizable_matching(
        mut self,
        operations: &[&Operation],
    ) -> Option<(Vec<Operation>, bool)> {
        let seen: Vec<Option<u32>> = operations
            .iter()
            .map(|operation| match operation.output.first() {
                Some(value) if operation.outcome == Outcome::Ok => Some(self.intern_trie_node(value)),
                _ => None,
            })
            .collect();
        let assignments = self.candidate_write_read_matchings(operations)?;
        if assignments.len() * operations.len() > MAX_OPERATION_REWRITES_PER_KEY {
            return None;
        }
        let only = assignments.len() == 1;
        let mut first = None;
        for targets in assignments {
            let rewritten = self.rewrite_with_matching(operations, &seen, &targets);
            let is_orderable = |operations| {
                History::from_operations(operations).is_ok_and(|one| linearize_without_search(&one).is_some())
            };
            if only || is_orderable(rewritten.clone()) {
                return Some((rewritten, false));
            }
            first.get_or_insert(rewritten);
        }
        Some((first?, true))
    }

    /// Adds a value that a read returned to the trie, and returns the index of its node. A value that no sequence of writes and
    /// appends could have built gets a new node of its own. No write or append is ever matched to that node.
    fn intern_trie_node(&mut self, value: &Value) -> u32 {
        let Some(parts) = self.fragment_dictionary.split_into_fragments(value) else {
            return self.add_trie_node(0);
        };
        let mut at = 0;
        for (index, piece) in parts.into_iter().enumerate() {
            if self.fragments[piece as usize].is_full_overwrite && index > 0 {
                // A write replaces the whole value, so its fragment cannot follow another.
                return self.add_trie_node(0);
            }
            at = match self.trie_nodes[at as usize].children.get(&piece) {
                Some(next) => *next,
                None => {
                    let next = self.add_trie_node(at);
                    self.trie_nodes[at as usize].children.insert(piece, next);
                    self.fragments[piece as usize].nodes_ending_with_fragment.push(next);
                    next
                }
            };
        }
        at
    }

    fn add_trie_node(&mut self, parent: u32) -> u32 {
        let depth = self.trie_nodes[parent as usize].depth + 1;
        self.trie_nodes.push(TrieNode { children: BTreeMap::new(), parent, depth });
        self.trie_nodes.len() as u32 - 1
    }

    /// Lists every way to decide which write or append produced each value that was read. Each such matching has one entry per
    /// operation: the index in `trie_nodes` of the value that the operation produced, or `None` if no read saw it. Returns `None`
    /// if there are more than [`MAX_WRITE_READ_MATCHINGS`] matchings.
    fn candidate_write_read_matchings(&self, operations: &[&Operation]) -> Option<Vec<Vec<Option<u32>>>> {
        let mut assignments = vec![vec![None; operations.len()]];
        for AppendedFragment { writing_ops, nodes_ending_with_fragment, .. } in &self.fragments {
            if let [only] = writing_ops.as_slice() {
                assignments.iter_mut().for_each(|assignment| {
                    assignment[*only as usize] = nodes_ending_with_fragment.first().copied()
                });
                continue;
            }
            for end in nodes_ending_with_fragment.iter().take(writing_ops.len()) {
                let mut more = Vec::new();
                for assignment in &assignments {
                    for one in writing_ops.iter().filter(|one| assignment[**one as usize].is_none()) {
                        let clashes = |other: &u32| {
                            let earlier = assignment[*other as usize];
                            earlier.is_some_and(|earlier| {
                                self.append_order_contradicts_real_time(
                                    operations,
                                    (*one, *end),
                                    (*other, earlier),
                                )
                            })
                        };
                        if !writing_ops.iter().any(clashes) {
                            let mut assignment = assignment.clone();
                            assignment[*one as usize] = Some(*end);
                            more.push(assignment);
                        }
                    }
                }
                if more.is_empty() {
                    // No append can have produced it, so it remains a value that was never written.
                    break;
                }
                if more.len() > MAX_WRITE_READ_MATCHINGS {
                    return None;
                }
                assignments = more;
            }
        }
        Some(assignments)
    }

    /// Whether matching these two appends to these values would contradict real-time order. `one` and `other` are each (the
    /// append's index in `operations`, trie node of the value that it would produce). They contradict it if one value is a prefix
    /// of the other, but the append of the longer value finished before the other append began.
    fn append_order_contradicts_real_time(
        &self,
        operations: &[&Operation],
        one: (u32, u32),
        other: (u32, u32),
    ) -> bool {
        let contradicts = |(early, deep): (u32, u32), (late, shallow): (u32, u32)| {
            operations[early as usize].precedes_in_real_time(operations[late as usize])
                && self.is_trie_ancestor_or_self(shallow, deep)
        };
        contradicts(one, other) || contradicts(other, one)
    }

    /// Whether the string or list at `ancestor` is a prefix of, or equal to, the one at `node`. Both are indexes into
    /// `trie_nodes`.
    fn is_trie_ancestor_or_self(&self, ancestor: u32, mut node: u32) -> bool {
        while self.trie_nodes[node as usize].depth > self.trie_nodes[ancestor as usize].depth {
            node = self.trie_nodes[node as usize].parent;
        }
        node == ancestor
    }

    /// Rewrites one key's operations as register reads, writes and compare-and-sets. Each string or list is replaced by its index
    /// in the trie of values read. Both slices have one entry per operation: `observed_nodes` holds the index of the value that
    /// it read, and `produced_nodes` the index of the value that it left in the key.
    fn rewrite_with_matching(
        &self,
        operations: &[&Operation],
        observed_nodes: &[Option<u32>],
        produced_nodes: &[Option<u32>],
    ) -> Vec<Operation> {
        let rewrite = |(number, operation): (usize, &&Operation)| {
            let mut rewritten = (*operation).clone();
            if matches!(&*operation.function, "read" | "get") {
                rewritten.function = "read".into();
                rewritten.output = observed_nodes[number].map(trie_node_value).into_iter().collect();
                return rewritten;
            }
            (rewritten.function, rewritten.input) = match produced_nodes[number] {
                Some(to) if operation.function == "append" => (
                    "cas".into(),
                    SmallVec::from([
                        trie_node_value(self.trie_nodes[to as usize].parent),
                        trie_node_value(to),
                    ]),
                ),
                Some(to) => ("write".into(), SmallVec::from([trie_node_value(to)])),
                // Unobserved values get unique negative numbers.
                None => ("write".into(), SmallVec::from([Value::Int(-1 - number as i64)])),
            };
            rewritten.output.clear();
            rewritten
        };
        operations.iter().enumerate().map(rewrite).collect()
    }
}

/// Returns the register value that replaces a string or list in the rewritten history. `node` is that string's or list's index in
/// the trie of values read. The root (the empty value) becomes nil, and any other node becomes its index as an integer.
fn trie_node_value(node: u32) -> Value {
    match node {
        0 => Value::Nil,
        node => Value::Int(i64::from(node)),
    }
}
