//! Cells whose values are written once.
//!
//! Each operation on a cell is a transaction of its own. One order of them all that keeps each session's is what strong session
//! serializability asks for, so the checker of transactions finds it, or shows that there is none.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{Answer, Way};
use crate::history::{History, Operation, Outcome};
use crate::isolation::{
    self, Builder, Conventions, Draft, Examination, Goal, Model, Objects, Step, Transactions, Witness,
};
use crate::judge::{known_call, open_call};
use crate::models::{Cell, CellCall};
use crate::table::NumberedMap;
use crate::value::Value;

/// The judging of one history.
pub(super) struct Cells {
    answer: Answer,
    examination: Option<Examination>,
    /// For each transaction the place of its operation.
    places: Vec<u32>,
}

impl Cells {
    pub(super) fn new(history: &History, memory: u64) -> Self {
        match transactions(history) {
            Ok((transactions, places)) => {
                let goal = Goal::One(Model::StrongSessionSerializable);
                let examination = Examination::new(Arc::new(transactions), goal, u64::MAX).within(memory);
                Self { answer: Answer::Open, examination: Some(examination), places }
            }
            Err(answer) => Self { answer, examination: None, places: Vec::new() },
        }
    }
}

impl Way for Cells {
    fn answer(&self) -> &Answer {
        &self.answer
    }

    fn work(&mut self, budget: &mut u64) {
        let Some(examination) = self.examination.as_mut().filter(|_| self.answer == Answer::Open) else {
            return;
        };
        examination.work(budget);
        let Some(report) = examination.report() else { return };
        self.answer = match report.answer(Model::StrongSessionSerializable) {
            isolation::Answer::Holds(Witness::Order(order) | Witness::Snapshots(order)) => {
                Answer::Holds(order.iter().map(|number| self.places[*number as usize]).collect())
            }
            isolation::Answer::Broken(_) => Answer::Broken,
            isolation::Answer::Undecided(_) => Answer::TooLarge,
        };
    }
}

/// An operation on a cell: what it saw and what it wrote, as numbers of values.
struct Deed {
    place: usize,
    key: Value,
    saw: Option<usize>,
    wrote: Option<usize>,
}

/// Who wrote each value of a key.
type Writers = NumberedMap<(Value, Value), Vec<usize>>;

/// The operations that happened for certain as transactions, and the place of each; or what is plain without them.
fn transactions(history: &History) -> Result<(Transactions, Vec<u32>), Answer> {
    let all = history.operations();
    let mut writers = Writers::default();
    let mut deeds: Vec<Deed> = Vec::new();
    for (place, operation) in all.iter().enumerate() {
        let call = if is_answered(operation) {
            known_call(&Cell::KeyValue, operation)
        } else {
            open_call(&Cell::KeyValue, operation)
        };
        match &call {
            None | Some(CellCall::Read(None)) => continue,
            // It saw anything but that.
            Some(CellCall::Refused { .. } | CellCall::Append(_)) => return Err(Answer::Unfit),
            Some(CellCall::Mismatch { expected, seen }) if expected == seen => return Err(Answer::Broken),
            Some(_) => {}
        }
        let key = operation.key.clone().map_or(Value::Nil, Value::Text);
        let mut number = |value: &Value| {
            let entry = writers.entry((key.clone(), value.clone()));
            let number = entry.index();
            entry.or_default();
            number
        };
        let saw = call.as_ref().and_then(CellCall::sees).map(&mut number);
        let wrote = call.as_ref().and_then(CellCall::leaves).map(number);
        if let Some(wrote) = wrote {
            writers[wrote].push(place);
        }
        deeds.push(Deed { place, key, saw, wrote });
    }
    let certain = certain(all, &deeds, &writers)?;
    let mut builder = Builder::new(Objects::Registers, Conventions::jepsen());
    let mut places = Vec::new();
    let mut last: BTreeMap<u64, &Operation> = BTreeMap::new();
    for Deed { place, key, saw, wrote } in deeds.into_iter().filter(|deed| certain[deed.place]) {
        let operation = &all[place];
        if last.insert(operation.process, operation).is_some_and(|last| !last.precedes(operation)) {
            // Two at once, or one after one of unknown outcome: no sequence.
            return Err(Answer::Unfit);
        }
        let value =
            |number: usize| writers.get_index(number).map_or(Value::Nil, |((_, value), _)| value.clone());
        let read = saw.map(|saw| Step::Read { key: key.clone(), seen: Some(value(saw)) });
        let write = wrote.map(|wrote| Step::Write { key: key.clone(), value: value(wrote) });
        let steps = read.into_iter().chain(write).collect();
        let draft = Draft { process: operation.process, outcome: Outcome::Ok, steps, ..Draft::default() };
        builder.add(&draft).map_err(|_| Answer::TooLarge)?;
        places.push(place as u32);
    }
    Ok((builder.finish(), places))
}

fn is_answered(operation: &Operation) -> bool {
    matches!(operation.outcome, Outcome::Ok | Outcome::Failed)
}

/// Which operations happened for certain: those answered, and what they saw, and what that was made from.
fn certain(all: &[Operation], deeds: &[Deed], writers: &Writers) -> Result<Vec<bool>, Answer> {
    let mut certain = vec![false; all.len()];
    let mut saw_of = vec![None; all.len()];
    deeds.iter().for_each(|deed| saw_of[deed.place] = deed.saw);
    let answered = deeds.iter().map(|deed| deed.place).filter(|place| is_answered(&all[*place]));
    let mut waiting: Vec<usize> = answered.collect();
    while let Some(place) = waiting.pop() {
        if std::mem::replace(&mut certain[place], true) {
            continue;
        }
        let Some(((_, value), writers)) = saw_of[place].and_then(|saw| writers.get_index(saw)) else {
            continue;
        };
        match (writers.as_slice(), *value == Value::Nil) {
            ([], true) => {}
            ([], false) => return Err(Answer::Broken),
            ([one], false) => waiting.push(*one),
            // It is not plain whose value was seen.
            _ => return Err(Answer::Unfit),
        }
    }
    Ok(certain)
}
