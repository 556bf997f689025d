//! Finds the order in which one client can have seen the writes of a causally consistent history.
//!
//! The checker decides causal consistency without constructing these orders, but they are what the editor shows as its proof.

use super::history::History;

/// A set of operations, with one bit for each index.
type Set = usize;

/// Orders all writes and the client's reads so that causes come first and each read returns the latest write to its key.
pub(super) fn client_order(history: &History, client: usize) -> Option<Vec<usize>> {
    let operations = history.operations();
    let mut members = history.chronological_order();
    members.retain(|index| operations[*index].is_write() || operations[*index].client == client);

    let mut search = Search {
        history,
        causes: causes(history),
        members,
        order: Vec::new(),
        is_visited: vec![false; 1 << operations.len()],
    };
    let all = search.members.iter().fold(0, |set, index| set | 1 << index);
    search.extend(all).then_some(search.order)
}

/// For each operation, those that causally precede it.
fn causes(history: &History) -> Vec<Set> {
    let operations = history.operations();
    let mut causes = vec![0; operations.len()];
    for (later, effect) in operations.iter().enumerate() {
        for (earlier, cause) in operations.iter().enumerate() {
            let is_read_from = !effect.is_write() && history.source(later) == Some(earlier);
            if is_read_from || cause.client == effect.client && cause.precedes(effect) {
                causes[later] |= 1 << earlier;
            }
        }
    }

    for middle in 0..operations.len() {
        for later in 0..operations.len() {
            if causes[later] & 1 << middle != 0 {
                causes[later] |= causes[middle];
            }
        }
    }
    causes
}

struct Search<'a> {
    history: &'a History,
    causes: Vec<Set>,
    members: Vec<usize>,
    order: Vec<usize>,
    /// By the set of operations that remain.
    is_visited: Vec<bool>,
}

impl Search<'_> {
    fn extend(&mut self, remaining: Set) -> bool {
        if remaining == 0 {
            return true;
        }
        if std::mem::replace(&mut self.is_visited[remaining], true) {
            return false;
        }

        for position in 0..self.members.len() {
            let next = self.members[position];
            let is_ready = remaining & 1 << next != 0 && self.causes[next] & remaining == 0;
            if is_ready && !self.overwrites_unread_value(next, remaining) {
                self.order.push(next);
                if self.extend(remaining & !(1 << next)) {
                    return true;
                }
                self.order.pop();
            }
        }
        false
    }

    /// Whether `next` would replace a value that a remaining read has yet to return.
    fn overwrites_unread_value(&self, next: usize, remaining: Set) -> bool {
        let operations = self.history.operations();
        let is_waiting = |read: &usize| {
            remaining & 1 << read != 0
                && !operations[*read].is_write()
                && operations[*read].key == operations[next].key
                && self.history.source(*read).is_none_or(|write| remaining & 1 << write == 0)
        };
        operations[next].is_write() && self.members.iter().any(is_waiting)
    }
}
