//! The changes that a learner can make. Each leaves a valid history, or is refused.

use super::history::{
    Call, END_OF_TIME, History, MAX_CLIENTS, MAX_KEYS, MAX_OPERATIONS, MIN_DURATION, Operation,
};

const NEW_KEYS: [&str; MAX_KEYS] = ["x", "y", "z"];
const NEW_VALUES: [&str; MAX_OPERATIONS] =
    ["soup", "stew", "tea", "milk", "rice", "pie", "jam", "cake", "salt", "figs", "eggs", "oats"];
const NEW_DURATION: usize = 3;

/// A change to a history. Operations and clients are given by their indexes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Edit {
    /// Moves an operation to the free place on a client's lane that is nearest to `start`.
    Move {
        operation: usize,
        client: usize,
        start: usize,
    },
    /// Moves an operation's start as near to a time as its neighbours allow.
    SetStart {
        operation: usize,
        time: usize,
    },
    SetEnd {
        operation: usize,
        time: usize,
    },
    SetResult {
        operation: usize,
        result: Option<String>,
    },
    SetKey {
        operation: usize,
        key: String,
    },
    /// Adds an operation for this client, or else for the least busy one.
    Add {
        client: Option<usize>,
        is_write: bool,
    },
    Remove {
        operation: usize,
    },
    AddClient,
    /// Removes a client with its operations.
    RemoveClient {
        client: usize,
    },
}

impl History {
    /// The history after `edit`.
    ///
    /// # Errors
    /// Says why the edit is impossible, in a sentence for the learner.
    pub fn edited(&self, edit: &Edit) -> Result<History, String> {
        let mut history = self.clone();
        history.apply(edit)?;

        // A read cannot keep the value of a write that is gone.
        for index in 0..history.operations.len() {
            if history.source(index).is_none() {
                history.operations[index].call = Call::Read(None);
            }
        }
        Ok(history)
    }

    /// The keys that an operation can be given: those in use, and a new one if there is room.
    pub fn offered_keys(&self) -> Vec<&str> {
        let mut keys = self.keys();
        let unused = NEW_KEYS.into_iter().find(|key| !keys.contains(key));
        keys.extend(unused.filter(|_| keys.len() < MAX_KEYS));
        keys
    }

    /// The times at which the operation could start on a client's lane, in order.
    pub fn free_starts(&self, operation: usize, client: usize) -> Vec<usize> {
        let duration = self.operations[operation].end - self.operations[operation].start;
        let is_free = |start: &usize| self.is_idle(client, *start, start + duration, Some(operation));
        (0..=END_OF_TIME - duration).filter(is_free).collect()
    }

    /// The times between which the operation can be stretched without touching its client's other operations.
    pub fn room_around(&self, operation: usize) -> (usize, usize) {
        let own = &self.operations[operation];
        let lane = || self.operations.iter().filter(|other| other.client == own.client);
        let earliest = lane().filter(|other| other.precedes(own)).map(|other| other.end).max();
        let latest = lane().filter(|other| own.precedes(other)).map(|other| other.start).min();
        (earliest.unwrap_or(0), latest.unwrap_or(END_OF_TIME))
    }

    fn apply(&mut self, edit: &Edit) -> Result<(), String> {
        match *edit {
            Edit::Move { operation, client, start } => {
                let own = self.operation(operation)?;
                self.require_client(client)?;
                let nearest =
                    self.free_starts(operation, client).into_iter().min_by_key(|free| free.abs_diff(start));
                let start = nearest.ok_or("That client has no room for the operation")?;
                self.operations[operation] =
                    Operation { client, start, end: start + own.end - own.start, ..own };
            }
            Edit::SetStart { operation, time } => {
                let latest = self.operation(operation)?.end - MIN_DURATION;
                self.operations[operation].start = time.min(latest).max(self.room_around(operation).0);
            }
            Edit::SetEnd { operation, time } => {
                let earliest = self.operation(operation)?.start + MIN_DURATION;
                self.operations[operation].end = time.max(earliest).min(self.room_around(operation).1);
            }
            Edit::SetResult { operation, ref result } => {
                let own = self.operation(operation)?;
                let is_written = |result: &str| self.values(&own.key).any(|value| value == result);
                if own.is_write() || !result.as_deref().is_none_or(is_written) {
                    return Err(
                        "Only a read has a result, which must be a value that is written to its key".into()
                    );
                }
                self.operations[operation].call = Call::Read(result.clone());
            }
            Edit::SetKey { operation, ref key } => self.set_key(operation, key)?,
            Edit::Add { client, is_write } => self.add(client, is_write)?,
            Edit::Remove { operation } => {
                self.operation(operation)?;
                self.operations.remove(operation);
            }
            Edit::AddClient if self.clients == MAX_CLIENTS => {
                return Err(format!("The editor holds up to {MAX_CLIENTS} clients"));
            }
            Edit::AddClient => self.clients += 1,
            Edit::RemoveClient { .. } if self.clients == 1 => return Err("A history needs a client".into()),
            Edit::RemoveClient { client } => {
                self.require_client(client)?;
                self.clients -= 1;
                self.operations.retain(|operation| operation.client != client);
                for operation in &mut self.operations {
                    operation.client -= usize::from(operation.client > client);
                }
            }
        }
        Ok(())
    }

    fn operation(&self, index: usize) -> Result<Operation, &'static str> {
        self.operations.get(index).cloned().ok_or("That operation has been removed")
    }

    fn require_client(&self, client: usize) -> Result<(), &'static str> {
        if client < self.clients { Ok(()) } else { Err("That client has been removed") }
    }

    fn set_key(&mut self, operation: usize, key: &str) -> Result<(), String> {
        let own = self.operation(operation)?;
        if !self.offered_keys().contains(&key) {
            return Err(format!("The editor holds up to {MAX_KEYS} keys"));
        }

        if own.is_write() && own.key != key && self.values(key).any(|value| Some(value) == own.value()) {
            self.operations[operation].call = Call::Write(self.unused_value());
        }
        self.operations[operation].key = key.to_owned();
        Ok(())
    }

    fn add(&mut self, client: Option<usize>, is_write: bool) -> Result<(), String> {
        if self.operations.len() == MAX_OPERATIONS {
            return Err(format!("The editor holds up to {MAX_OPERATIONS} operations"));
        }

        // The best place is on a quiet lane, has the full length, and comes just after that client's last operation.
        let lane = |client: usize| self.operations.iter().filter(move |operation| operation.client == client);
        let mut places = Vec::new();
        for client in (0..self.clients).filter(|candidate| client.is_none_or(|client| client == *candidate)) {
            let preferred = lane(client).map(|operation| operation.end).max().unwrap_or(0) + 1;
            for duration in [NEW_DURATION, MIN_DURATION] {
                let starts = (0..=END_OF_TIME - duration)
                    .filter(|start| self.is_idle(client, *start, start + duration, None));
                places.extend(starts.map(|start| {
                    let cost = (lane(client).count(), duration < NEW_DURATION, start.abs_diff(preferred));
                    (cost, client, start, start + duration)
                }));
            }
        }
        let (_, client, start, end) = places
            .into_iter()
            .min()
            .ok_or("There is no room for another operation. Shorten or remove one")?;

        let key = self.operations.last().map_or(NEW_KEYS[0], |operation| &operation.key).to_owned();
        let call = if is_write {
            Call::Write(self.unused_value())
        } else {
            let earlier = |write: &&Operation| write.is_write() && write.key == key && write.start < end;
            let latest = self.operations.iter().filter(earlier).max_by_key(|write| write.start);
            Call::Read(latest.and_then(Operation::value).map(str::to_owned))
        };
        self.operations.push(Operation { client, start, end, key, call });
        Ok(())
    }

    /// A value that no operation has. It is a number if the others are.
    fn unused_value(&self) -> String {
        let used = Vec::from_iter(self.operations.iter().filter_map(Operation::value));
        let is_numeric = !used.is_empty() && used.iter().all(|value| value.parse::<u32>().is_ok());

        let words = NEW_VALUES.into_iter().filter(|_| !is_numeric).map(str::to_owned);
        let numbers = (1..=MAX_OPERATIONS + 1).map(|number| number.to_string());
        words.chain(numbers).find(|value| !used.contains(&value.as_str())).unwrap_or_default()
    }
}
