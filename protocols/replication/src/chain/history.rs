//! The history of the store: its writes in the order that the first copy gave them. What all have is folded into values; the
//! rest, and the newest of those, are kept as they came.

use serde::Serialize;
use sim::ActorId;
use sim::ordered::SortedMap;
use sim::view::{Cell, CellState, Row};
use std::collections::VecDeque;
use std::sync::Arc;

/// So many changes of who orders writes are remembered.
const STARTS: usize = 64;
/// Of the writes that could be folded, so many stay as they came, for a screen and for a follower that is a little behind.
const SHOWN: usize = 12;

/// Names a write: its place in the history, from 1, and the configuration whose first copy ordered it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Id {
    pub place: u64,
    pub config: u64,
}

/// A write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Update {
    pub id: Id,
    /// Who asked for it, and the number of that request.
    pub client: ActorId,
    pub number: u64,
    pub key: Arc<str>,
    pub value: Arc<str>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct History {
    /// The last write that is folded into the values.
    folded: Id,
    values: Arc<SortedMap<Arc<str>, Arc<str>>>,
    /// The writes after it.
    updates: VecDeque<Update>,
    /// The newest request of each client that is in here, and its place.
    requests: SortedMap<ActorId, (u64, u64)>,
    /// The first write of each configuration that has any, oldest first.
    starts: Vec<Id>,
}

impl History {
    pub fn last(&self) -> Id {
        self.updates.back().map_or(self.folded, |update| update.id)
    }

    pub fn folded(&self) -> Id {
        self.folded
    }

    pub fn updates(&self) -> impl DoubleEndedIterator<Item = &Update> + ExactSizeIterator {
        self.updates.iter()
    }

    /// The write at a place, where it is known which one that is.
    pub fn at(&self, place: u64) -> Option<Id> {
        if place == 0 {
            return Some(Id::default());
        }
        let start = self.starts.iter().rev().find(|start| start.place <= place)?;
        (place <= self.last().place).then_some(Id { place, config: start.config })
    }

    /// How many of its last writes another history lacks.
    pub fn surplus(&self, other: &History) -> u64 {
        let last = self.last().place;
        let common = (0..=last).rev().find(|place| other.at(*place) == self.at(*place));
        last - common.unwrap_or_default()
    }

    pub fn take(&mut self, update: Update) {
        if self.last().config != update.id.config {
            if self.starts.len() == STARTS {
                self.starts.remove(0);
            }
            self.starts.push(update.id);
        }
        self.requests.insert(update.client, (update.number, update.id.place));
        self.updates.push_back(update);
    }

    /// Folds writes up to this place into the values, but for the newest.
    pub fn fold(&mut self, upto: u64) {
        while self.updates.len() > SHOWN
            && let Some(update) = self.updates.pop_front_if(|update| update.id.place <= upto)
        {
            self.folded = update.id;
            Arc::make_mut(&mut self.values).insert(update.key, update.value);
        }
    }

    /// Whether there is enough to fold up to this place to be worth a write.
    pub fn is_long(&self, upto: u64) -> bool {
        self.updates.len() > 2 * SHOWN
            && self.updates.get(SHOWN).is_some_and(|update| update.id.place <= upto)
    }

    /// What follows this place; none where some of that is folded.
    pub fn after(&self, place: u64) -> Option<Arc<[Update]>> {
        let first = self.updates.partition_point(|update| update.id.place <= place);
        let later = || self.updates.range(first..).cloned().collect();
        (place >= self.folded.place).then(later)
    }

    /// The value of a key as of this place, or later where that is folded.
    pub fn value(&self, key: &str, upto: u64) -> Option<&Arc<str>> {
        let newest = self.updates.iter().rev().find(|update| &*update.key == key && update.id.place <= upto);
        newest.map(|update| &update.value).or_else(|| self.values.get(key))
    }

    /// The place of the newest write to a key; 0 where it is folded.
    pub fn newest(&self, key: &str) -> u64 {
        let newest = self.updates.iter().rev().find(|update| &*update.key == key);
        newest.map_or(0, |update| update.id.place)
    }

    /// As a strip shows it: what is committed up to that place, and of the rest what is on disk.
    pub fn row(&self, actor: ActorId, committed: u64, disk: &History) -> Row {
        let state = |update: &Update| match update.id {
            it if it.place <= committed => CellState::Committed,
            it if disk.at(it.place) == Some(it) => CellState::Durable,
            _ => CellState::Written,
        };
        let cells = self.updates().map(|update| Cell {
            column: update.id.place,
            version: update.id.config,
            text: update.value.clone(),
            state: state(update),
        });
        Row { actor, cells: cells.collect(), first: self.folded().place + 1 }
    }

    /// The newest request of a client that is in here, and its place.
    pub fn request(&self, client: ActorId) -> Option<(u64, u64)> {
        self.requests.get(&client).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn history(ids: &[(u64, u64)]) -> History {
        let mut history = History::default();
        for (place, config) in ids.iter().copied() {
            let (client, value) = (ActorId::client(1), format!("v{place}").into());
            let id = Id { place, config };
            history.take(Update { id, client, number: place, key: "x".into(), value });
        }
        history
    }

    #[test]
    fn folded_writes_keep_their_names_and_their_values() {
        let mut long = history(&(1..=40).map(|place| (place, place / 10)).collect::<Vec<_>>());
        let whole = long.clone();
        long.fold(35);
        assert_eq!((long.folded().place, long.last().place), (28, 40));
        assert!((0..=41).all(|place| long.at(place) == whole.at(place)));
        assert_eq!(long.value("x", 30).map(|value| &**value), Some("v30"));
        assert_eq!(long.value("x", 7).map(|value| &**value), Some("v28"), "what is folded is newer");
        assert_eq!((long.after(27), long.after(38).map(|after| after.len())), (None, Some(2)));
    }

    #[test]
    fn a_surplus_is_what_another_history_lacks() {
        let old = history(&[(1, 1), (2, 1), (3, 1), (4, 1)]);
        let new = history(&[(1, 1), (2, 1), (3, 2)]);
        assert_eq!((old.surplus(&new), new.surplus(&old), old.surplus(&old)), (2, 1, 0));
    }
}
