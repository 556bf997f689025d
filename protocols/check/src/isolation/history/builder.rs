//! Builds a [`TransactionHistory`] history, validating and interning one transaction at a time.

use super::*;
use crate::intern::{InternMap, InternSet};

/// Builds a transaction history one transaction at a time.
#[derive(Clone, Debug)]
pub struct TransactionHistoryBuilder {
    history: TransactionHistory,
    initial_value: Value,
    key_ids: InternSet<Value>,
    /// Maps each key and value to its version number.
    version_ids: InternMap<(u32, Value), u32>,
    /// Maps the caller's ID for each process to the number of its most recently added transaction.
    last_txn_by_process: InternMap<u64, u32>,
    /// A reusable buffer for the tail of the list read being added. The tail is whatever follows the prefix that the read shares
    /// with [`TransactionHistory::longest_read_list`].
    non_prefix_elements_buffer: Vec<u32>,
}

impl TransactionHistoryBuilder {
    /// Creates a builder with an empty history.
    pub fn new(objects: KeyDataType, conventions: HistoryFormatAssumptions) -> Self {
        let initial_value = match (&conventions.initial, objects) {
            (InitialValue::Written(value), KeyDataType::Registers) => value.clone(),
            _ => Value::Nil,
        };
        Self {
            history: TransactionHistory::new(objects, conventions),
            initial_value,
            key_ids: InternSet::default(),
            version_ids: InternMap::default(),
            last_txn_by_process: InternMap::default(),
            non_prefix_elements_buffer: Vec::new(),
        }
    }

    /// The history so far.
    pub fn history(&self) -> &TransactionHistory {
        &self.history
    }

    /// Returns the finished history.
    pub fn finish(self) -> TransactionHistory {
        self.history
    }

    /// Adds a transaction and returns its number. Each process's transactions must be added in session order, but
    /// processes may be interleaved in any way.
    ///
    /// # Errors
    /// If the transaction is invalid for this history. Nothing is added in that case.
    pub fn add(&mut self, draft: &TransactionInput) -> Result<u32, TransactionHistoryError> {
        self.validate_micro_op_types(draft)?;
        self.validate_event_positions(draft)?;
        self.ensure_indexes_fit_u32(draft)?;
        let process = self.intern_process(draft.process);
        let is_acknowledged = draft.outcome == Outcome::Ok;
        for step in &draft.steps {
            let mop = self.intern_micro_op(step, is_acknowledged);
            self.history.micro_ops.push(mop);
        }
        let txn = self.history.len();
        let TransactionInput { label, began, ended, outcome, .. } = *draft;
        self.history.transactions.push(Transaction { label, process, began, ended, outcome });
        self.history.micro_op_end_offsets.push(self.history.micro_ops.len() as u32);
        self.last_txn_by_process[process as usize] = txn;
        Ok(txn)
    }

    fn validate_micro_op_types(&self, draft: &TransactionInput) -> Result<(), TransactionHistoryError> {
        let label = draft.label;
        let wrong = |does, key: &Value, hold| {
            Err(TransactionHistoryError::WrongStep { label, does, key: key.clone(), hold })
        };
        for step in &draft.steps {
            match (step, self.history.data_type) {
                (MicroOpInput::Append { key, .. }, KeyDataType::Registers) => {
                    return wrong("appends to", key, "registers");
                }
                (MicroOpInput::Write { key, .. }, KeyDataType::Lists) => {
                    return wrong("writes", key, "lists");
                }
                (MicroOpInput::Read { key, seen: Some(seen) }, KeyDataType::Lists)
                    if !matches!(seen, Value::Nil | Value::List(_)) =>
                {
                    return Err(TransactionHistoryError::NotAList {
                        label,
                        key: key.clone(),
                        seen: seen.clone(),
                    });
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn validate_event_positions(&self, draft: &TransactionInput) -> Result<(), TransactionHistoryError> {
        let label = draft.label;
        let at = |moment: Option<EventPositionAndTimestamp>| moment.map(|moment| moment.at);
        let (began, ended) = (at(draft.began), at(draft.ended));
        if began.max(ended).is_some_and(|at| at >= u64::MAX - 1) {
            return Err(TransactionHistoryError::TooLarge { label });
        }
        if let (Some(began), Some(ended)) = (began, ended)
            && ended < began
        {
            return Err(TransactionHistoryError::EndsBeforeItBegins { label, began, ended });
        }
        let Some(last) = self.last_txn_by_process.get(&draft.process) else { return Ok(()) };
        let before = &self.history.transactions[*last as usize];
        // An indeterminate transaction may have no end, but the next one must not begin before it did.
        match (began.or(ended), at(before.ended.or(before.began))) {
            (Some(began), Some(until)) if began < until => Err(TransactionHistoryError::Overlaps {
                label,
                process: draft.process,
                began,
                other: before.label,
                ended: until,
            }),
            _ => Ok(()),
        }
    }

    /// Checks that the history's 32-bit indexes have room for everything the transaction could add.
    fn ensure_indexes_fit_u32(&self, draft: &TransactionInput) -> Result<(), TransactionHistoryError> {
        let mut elements = draft.steps.len();
        for step in &draft.steps {
            if let MicroOpInput::Read { seen: Some(Value::List(list)), .. } = step {
                elements = elements.saturating_add(list.len() + 1);
            }
        }
        let TransactionHistory {
            transactions,
            micro_ops,
            version_table: versions,
            non_prefix_list_storage,
            ..
        } = &self.history;
        let largest =
            transactions.len().max(micro_ops.len()).max(versions.len()).max(non_prefix_list_storage.len());
        if largest.saturating_add(elements.saturating_mul(2)) >= MAX_HISTORY_TABLE_LEN {
            return Err(TransactionHistoryError::TooLarge { label: draft.label });
        }
        Ok(())
    }

    fn intern_micro_op(&mut self, input: &MicroOpInput, is_acknowledged: bool) -> MicroOp {
        match input {
            MicroOpInput::Append { key, value } => {
                let key = self.intern_key(key);
                MicroOp::Append { key, version: self.intern_version(key, value) }
            }
            MicroOpInput::Write { key, value } => {
                let key = self.intern_key(key);
                MicroOp::Write { key, version: self.intern_version(key, value) }
            }
            MicroOpInput::Read { key, seen } => {
                let key = self.intern_key(key);
                let seen = match seen {
                    Some(seen) if is_acknowledged && self.history.data_type == KeyDataType::Lists => {
                        let elements: &[Value] = if let Value::List(list) = seen { list } else { &[] };
                        ReadResult::List(self.intern_list(key, elements))
                    }
                    Some(seen) if is_acknowledged => ReadResult::Version(self.intern_version(key, seen)),
                    _ => ReadResult::Unknown,
                };
                MicroOp::Read { key, seen }
            }
        }
    }

    fn intern_list(&mut self, key: u32, elements: &[Value]) -> ObservedListHandle {
        let TransactionHistory { longest_read_list_by_key, version_table: versions, .. } = &self.history;
        let agrees = |(version, value): (&u32, &Value)| versions[*version as usize].value == *value;
        let shared = longest_read_list_by_key[key as usize]
            .iter()
            .zip(elements)
            .take_while(|pair| agrees(*pair))
            .count();
        let mut rest = std::mem::take(&mut self.non_prefix_elements_buffer);
        rest.clear();
        rest.extend(elements[shared..].iter().map(|value| self.intern_version(key, value)));
        let list = self.history.store_list(key, shared, &rest);
        self.non_prefix_elements_buffer = rest;
        list
    }

    fn intern_key(&mut self, name: &Value) -> u32 {
        let (number, is_new) = self.key_ids.insert_full(name.clone());
        let key_id = number as u32;
        if !is_new {
            return key_id;
        }
        let history = &mut self.history;
        history.key_names.push(name.clone());
        history.longest_read_list_by_key.push(Vec::new());
        let value = self.initial_value.clone();
        let initial = if history.data_type == KeyDataType::Lists {
            // This version stands for the empty list. It is not an element, so it is not interned.
            history.version_table.push(KeyVersion { key_id, value });
            history.version_table.len() as u32 - 1
        } else {
            self.intern_version(key_id, &value)
        };
        self.history.initial_version_by_key.push(initial);
        key_id
    }

    fn intern_version(&mut self, key_id: u32, value: &Value) -> u32 {
        let versions = &mut self.history.version_table;
        *self.version_ids.entry((key_id, value.clone())).or_insert_with(|| {
            versions.push(KeyVersion { key_id, value: value.clone() });
            versions.len() as u32 - 1
        })
    }

    fn intern_process(&mut self, process_id: u64) -> u32 {
        let (process, before) = self.last_txn_by_process.insert_full(process_id, 0);
        if before.is_none() {
            self.history.process_ids.push(process_id);
        }
        process as u32
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(elements: &[i64]) -> Option<Value> {
        Some(Value::from(elements.iter().map(|element| Value::Int(*element)).collect::<Vec<_>>()))
    }

    fn draft(process: u64, steps: Vec<MicroOpInput>) -> TransactionInput {
        TransactionInput { process, outcome: Outcome::Ok, steps, ..TransactionInput::default() }
    }

    fn append(key: &str, value: i64) -> MicroOpInput {
        MicroOpInput::Append { key: key.into(), value: value.into() }
    }

    fn read(key: &str, seen: Option<Value>) -> MicroOpInput {
        MicroOpInput::Read { key: key.into(), seen }
    }

    #[test]
    fn lists_come_back_as_they_were_read() {
        let mut builder =
            TransactionHistoryBuilder::new(KeyDataType::Lists, HistoryFormatAssumptions::jepsen());
        let reads: [&[i64]; 6] = [&[1, 2], &[], &[1, 2, 3], &[1, 3], &[1], &[2, 1, 3, 1]];
        let steps = std::iter::once(append("x", 1)).chain(reads.map(|seen| read("x", list(seen)))).collect();
        let txn = builder.add(&draft(7, steps)).unwrap();
        let history = builder.finish();
        assert_eq!(
            history.describe_transaction(txn),
            "append x 1, read x [1 2], read x [], read x [1 2 3], read x [1 3], read x [1], read x [2 1 3 1]"
        );
        assert_eq!(history.longest_read_list(0).len(), 3);
        assert_eq!(history.original_process_id(history.process_of(txn)), 7);
        let on_spine: Vec<Option<u32>> = history
            .micro_ops(txn)
            .filter_map(|mop| match mop {
                MicroOp::Read { seen: ReadResult::List(list), .. } => Some(list.len_if_prefix_of_longest()),
                _ => None,
            })
            .collect();
        assert_eq!(on_spine, [Some(2), Some(0), Some(3), None, Some(1), None]);
    }

    #[test]
    fn a_rejected_transaction_changes_nothing() {
        let mut builder =
            TransactionHistoryBuilder::new(KeyDataType::Lists, HistoryFormatAssumptions::jepsen());
        let spanning = |label, began, ended| TransactionInput {
            label,
            began: Some(EventPositionAndTimestamp::at_position(began)),
            ended: Some(EventPositionAndTimestamp::at_position(ended)),
            ..draft(1, vec![append("x", label as i64)])
        };
        builder.add(&spanning(1, 2, 5)).unwrap();
        let write = MicroOpInput::Write { key: "x".into(), value: 1.into() };
        let refusals = [
            (draft(1, vec![write]), "writes key x, but the keys in this history hold lists"),
            (
                draft(1, vec![read("x", Some(3.into()))]),
                "read 3 from key x, but the keys in a list-append history must hold lists",
            ),
            (spanning(2, 9, 8), "ends at position 8, before it begins at position 9"),
            (spanning(2, 4, 8), "but transaction 1 of the same process runs until position 5"),
            (spanning(2, u64::MAX - 1, u64::MAX), "limit on positions"),
        ];
        for (refused, because) in refusals {
            let error = builder.add(&refused).unwrap_err().to_string();
            assert!(error.contains(because), "{error}");
        }
        let history = builder.history();
        assert_eq!((history.len(), history.total_micro_op_count(), history.version_count()), (1, 1, 2));
        builder.add(&spanning(2, 6, 7)).unwrap();
        assert_eq!(builder.history().len(), 2);
    }

    #[test]
    fn an_implicit_first_write_is_the_initial_version() {
        let mut builder = TransactionHistoryBuilder::new(
            KeyDataType::Registers,
            HistoryFormatAssumptions::for_plume_format(),
        );
        let txn = builder.add(&draft(1, vec![read("x", Some(0.into()))])).unwrap();
        let history = builder.finish();
        let seen = history.micro_ops(txn).next();
        assert_eq!(
            seen,
            Some(MicroOp::Read { key: 0, seen: ReadResult::Version(history.initial_version(0)) })
        );
    }
}
