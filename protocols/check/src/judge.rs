//! The live verdict: is what happened so far linearizable?
//!
//! A [`Judge`] is fed the events of a run as they come, and judges each part of the object (each key) apart: of cells by zones
//! while each value is written at most once, decided at once; from then on, and of all other objects, by the general search,
//! which works in slices through [`Judge::work`] and is "not decided yet" until it has caught up.
//!
//! The verdict is that of everything fed so far. Once broken a history stays broken, so the one position at
//! which it broke answers for every earlier moment too: [`Judge::verdict_at`].

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::history::{History, HistoryError, Invocation, Operation, Outcome};
use crate::linearizable::search::{Progress, Search};
use crate::linearizable::zones::Zones;
use crate::models::{Any, Cell, Model, ModelError};
use crate::names::ModelName;
use crate::proof::{Explain, Explains};
use crate::table::NumberedMap;
use crate::value::Values;

/// Whether a history is linearizable.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    /// There is an order of the operations that explains every answer.
    Holds,
    /// There is none from the event at position `at` on.
    Broken {
        /// Position of the event that broke it. While keys are still being searched, an earlier one may turn up.
        at: u64,
        /// The key on which it broke, where the history has keys.
        key: Option<Arc<str>>,
    },
    /// The general search has not caught up yet.
    NotDecided,
}

/// Why an event was refused. The judge is as it was before.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum JudgeError {
    /// The event does not fit the history.
    #[error(transparent)]
    History(#[from] HistoryError),
    /// The operation does not fit the model.
    #[error(transparent)]
    Model(#[from] ModelError),
}

/// A history judged as it grows. To go back in time ask [`Self::verdict_at`]; to take another turn, feed a new judge.
pub struct Judge {
    history: History,
    core: Box<dyn Judging>,
    /// Whether it is told of events: else it only keeps the history, and decides nothing.
    is_told: bool,
}

impl Judge {
    /// A judge of an empty history.
    pub fn new<M: Model>(model: M) -> Self {
        Self::by(judge_of(model, None), true)
    }

    pub(crate) fn by(core: Box<dyn Judging>, is_told: bool) -> Self {
        Self { history: History::new(), core, is_told }
    }

    /// What was fed so far.
    pub fn history(&self) -> &History {
        &self.history
    }

    /// An operation begins at position `at`. Returns its place in the history.
    ///
    /// # Errors
    /// If the event does not fit the history, or the operation the model.
    pub fn invoke(&mut self, at: u64, invocation: Invocation) -> Result<u32, JudgeError> {
        self.core.check(&invocation.clone().begun(at))?;
        let place = self.history.invoke(at, invocation)?;
        if self.is_told {
            self.core.invoke(&self.history, place);
        }
        Ok(place)
    }

    /// The outcome of operation `id` becomes known at position `at`. `output` is what it returned: the value
    /// of a read, what a failed compare-and-set saw, else nothing.
    ///
    /// # Errors
    /// If the event does not fit the history, or the output the model.
    pub fn complete(
        &mut self,
        at: u64,
        id: u64,
        outcome: Outcome,
        output: Values,
    ) -> Result<u32, JudgeError> {
        if let Some(begun) = self.history.get(id) {
            self.core.check(&Operation { outcome, output: output.clone(), ..begun.clone() })?;
        }
        let place = self.history.complete(at, id, outcome, output)?;
        if self.is_told {
            self.core.complete(&self.history, place);
        }
        Ok(place)
    }

    /// Lets the searches that are behind work for at most `steps` candidates. Returns the steps left over.
    pub fn work(&mut self, steps: u64) -> u64 {
        self.core.work(steps)
    }

    /// The verdict on everything fed so far.
    pub fn verdict(&self) -> Verdict {
        self.verdict_at(u64::MAX)
    }

    /// The verdict on the events up to and including `position`.
    pub fn verdict_at(&self, position: u64) -> Verdict {
        if self.is_told { self.core.verdict_at(position) } else { Verdict::NotDecided }
    }

    /// An order of the operations, by id, that explains every answer, if the verdict is [`Verdict::Holds`].
    /// Operations that may as well not have happened are left out.
    pub fn witness(&self) -> Option<Vec<u64>> {
        self.core.witness(&self.history)
    }

    /// Begins the search for the proof, if the verdict is [`Verdict::Broken`].
    pub fn explain(&self) -> Option<Box<dyn Explains>> {
        self.core.explain(&self.history)
    }
}

/// Judges linearizability, whatever the model. Whoever has the history tells it of each event, in order.
pub(crate) trait Judging: Send {
    /// Whether an operation means something to the model.
    fn check(&self, operation: &Operation) -> Result<(), ModelError>;
    /// The operation at this place of the history began.
    fn invoke(&mut self, history: &History, place: u32);
    /// The outcome of the operation at this place is known.
    fn complete(&mut self, history: &History, place: u32);
    /// Lets the searches that are behind work for at most `steps` candidates. Returns the steps left over.
    fn work(&mut self, steps: u64) -> u64;
    /// Whether the searches keep all that they may: then they find nothing more.
    fn is_full(&self) -> bool;
    fn verdict_at(&self, position: u64) -> Verdict;
    fn witness(&self, history: &History) -> Option<Vec<u64>>;
    fn explain(&self, history: &History) -> Option<Box<dyn Explains>>;
}

/// Whoever judges a history of that model; `None` where no operation of it can be judged alone.
pub(crate) fn judging(model: ModelName, end: Option<End>) -> Option<Box<dyn Judging>> {
    Some(match model {
        ModelName::Register => judge_of(Cell::Register, end),
        ModelName::CasRegister => judge_of(Cell::CasRegister, end),
        ModelName::Kv => judge_of(Cell::KeyValue, end),
        ModelName::ListAppend | ModelName::RwRegister => return judging(ModelName::MultiRegister, end),
        other => judge_of(Any::of(other, None)?, end),
    })
}

/// The same for a model that is known.
pub(crate) fn judge_of<M: Model>(model: M, end: Option<End>) -> Box<dyn Judging> {
    let (parts, homes, behind) = Default::default();
    Box::new(Core { model, parts, homes, behind, turn: 0, broken: None, end, kept: 0 })
}

/// What is different where the history is over when it is judged.
#[derive(Clone, Copy, Debug)]
pub(crate) struct End {
    /// So many bytes all searches together may keep.
    pub memory: u64,
}

enum Way<M: Model> {
    Fast(Zones),
    Search(Box<Search<M>>),
}

/// The operations on one key.
struct Part<M: Model> {
    /// Places in the history; the position in this list is the operation's number for zones and the search.
    operations: Vec<u32>,
    way: Way<M>,
    /// How many bytes its search kept when that was last counted.
    kept: u64,
}

/// How many candidates a search may try before others have their turn.
const TURN: u64 = 20_000;

struct Core<M: Model> {
    model: M,
    /// By key.
    parts: NumberedMap<Option<Arc<str>>, Part<M>>,
    /// For each operation of the history its part and its number there.
    homes: Vec<(u32, u32)>,
    /// Parts whose search is behind.
    behind: BTreeSet<u32>,
    /// The one whose turn it is.
    turn: u32,
    broken: Option<(u64, u32)>,
    /// Of a history that is over it says that it broke when nothing that is known in the end could mend it any more. That is
    /// found sooner than the very event.
    end: Option<End>,
    /// How many bytes all searches keep.
    kept: u64,
}

impl<M: Model> Judging for Core<M> {
    fn check(&self, operation: &Operation) -> Result<(), ModelError> {
        self.model.call(operation).map(drop)
    }

    fn invoke(&mut self, history: &History, place: u32) {
        let operation = &history.operations()[place as usize];
        let call = open_call(&self.model, operation);
        let cell = call.as_ref().and_then(|call| self.model.as_cell(call));
        let part = self.part_of(operation, cell.is_some());
        let home = &mut self.parts[part as usize];
        self.homes.push((part, home.operations.len() as u32));
        home.operations.push(place);
        match &mut home.way {
            Way::Fast(zones) => {
                let told = cell
                    .map(|cell| zones.breach().is_some() || zones.invoke(operation.invoked, cell).is_ok());
                if told == Some(false) {
                    self.start_search(history, part, operation.invoked);
                }
            }
            Way::Search(search) => {
                search.invoke(call);
                self.behind.insert(part);
            }
        }
    }

    fn complete(&mut self, history: &History, place: u32) {
        let operation = &history.operations()[place as usize];
        let Some(at) = operation.completed else { return };
        let call = known_call(&self.model, operation);
        let (part, number) = self.homes[place as usize];
        match &mut self.parts[part as usize].way {
            Way::Fast(zones) => {
                if zones.breach().is_some() {
                    return;
                }
                let cell = call.as_ref().and_then(|call| self.model.as_cell(call));
                let told = zones.complete(number, at, operation.outcome, cell);
                match zones.breach().map(|breach| breach.at) {
                    Some(at) => self.note_break(at, part),
                    None if told.is_err() => self.start_search(history, part, at),
                    None => {}
                }
            }
            Way::Search(search) => {
                search.complete(number, at, operation.outcome, call);
                self.behind.insert(part);
            }
        }
    }

    /// A search that takes long lets the others have their turn.
    fn work(&mut self, steps: u64) -> u64 {
        let mut left = steps;
        while left > 0
            && !self.is_full()
            && let Some(part) = self.behind.range(self.turn..).next().or(self.behind.first()).copied()
        {
            let home = &mut self.parts[part as usize];
            let Way::Search(search) = &mut home.way else {
                self.behind.remove(&part);
                continue;
            };
            let mut turn = left.min(TURN);
            left -= turn;
            if let Some(End { memory }) = self.end {
                search.allow(memory - (self.kept - home.kept));
            }
            search.work(&mut turn);
            left += turn;
            self.kept += search.kept();
            self.kept -= std::mem::replace(&mut home.kept, search.kept());
            self.turn = part + 1;
            match search.progress() {
                Progress::NotDecided => continue,
                Progress::Holds => {}
                Progress::Broken { at } => self.note_break(at, part),
            }
            self.behind.remove(&part);
        }
        left
    }

    fn is_full(&self) -> bool {
        self.end.is_some_and(|end| self.kept > end.memory)
    }

    fn verdict_at(&self, position: u64) -> Verdict {
        if let Some((at, part)) = self.broken
            && at <= position
        {
            return Verdict::Broken { at, key: self.key_of(part) };
        }
        let is_behind = |part: &u32| match &self.parts[*part as usize].way {
            Way::Fast(_) => false,
            Way::Search(search) => search.decided_before() <= position,
        };
        if self.behind.iter().any(is_behind) { Verdict::NotDecided } else { Verdict::Holds }
    }

    fn witness(&self, history: &History) -> Option<Vec<u64>> {
        if self.verdict_at(u64::MAX) != Verdict::Holds {
            return None;
        }
        // Each key has an order of its own. Every operation is given the latest invocation among those up to it
        // in its key's order: a moment within its interval, so sorting by these moments merges the orders.
        let mut moments: Vec<(u64, u32, u32, u64)> = Vec::new();
        for (part_number, part) in self.parts.values().enumerate() {
            let order = match &part.way {
                Way::Fast(zones) => zones.order(),
                Way::Search(search) => search.order(),
            };
            let mut moment = 0;
            for (rank, number) in order.into_iter().enumerate() {
                let operation = &history.operations()[part.operations[number as usize] as usize];
                moment = moment.max(operation.invoked);
                moments.push((moment, part_number as u32, rank as u32, operation.id));
            }
        }
        moments.sort_unstable();
        Some(moments.into_iter().map(|(_, _, _, id)| id).collect())
    }

    fn explain(&self, history: &History) -> Option<Box<dyn Explains>> {
        let (at, part) = self.broken?;
        // What was open when it broke, and did not happen in the end, needs no reason in hindsight.
        let known = if self.end.is_some() { history.end()? } else { at };
        let Part { operations, way, .. } = &self.parts[part as usize];
        let all = operations.iter().map(|place| &history.operations()[*place as usize]);
        let then: Vec<Operation> =
            all.filter(|one| one.invoked <= at).filter_map(|one| one.as_of(known)).collect();
        let suspects = match way {
            Way::Fast(zones) => zones.breach().map(|breach| breach.suspects.to_vec()),
            Way::Search(_) => None,
        };
        let several_keys = self.parts.len() > 1;
        let model = self.model.clone();
        let explain = Explain::new(model, known, self.key_of(part), several_keys, then, suspects);
        Some(Box::new(explain.within(self.end.map_or(u64::MAX, |end| end.memory))))
    }
}

impl<M: Model> Core<M> {
    fn note_break(&mut self, at: u64, part: u32) {
        if self.broken.is_none_or(|(earlier, _)| at < earlier) {
            self.broken = Some((at, part));
        }
    }

    fn key_of(&self, part: u32) -> Option<Arc<str>> {
        self.parts.get_index(part as usize)?.0.clone()
    }

    fn part_of(&mut self, operation: &Operation, is_cell: bool) -> u32 {
        let entry = self.parts.entry(self.model.part(operation).cloned());
        let number = entry.index() as u32;
        entry.or_insert_with(|| {
            let way = match is_cell {
                true => Way::Fast(Zones::new()),
                false => Way::Search(Box::new(search_of(&self.model, &[], 0, self.end.is_some()))),
            };
            Part { operations: Vec::new(), way, kept: 0 }
        });
        number
    }

    /// Zones do not decide this part any more: the search takes its history from the beginning up to a position. What is told
    /// may be known to its end.
    fn start_search(&mut self, history: &History, part: u32, until: u64) {
        let home = &mut self.parts[part as usize];
        let operations: Vec<&Operation> =
            home.operations.iter().map(|place| &history.operations()[*place as usize]).collect();
        home.way = Way::Search(Box::new(search_of(&self.model, &operations, until, self.end.is_some())));
        self.behind.insert(part);
    }
}

/// A search fed with the events of `operations` up to a position.
fn search_of<M: Model>(model: &M, operations: &[&Operation], until: u64, is_over: bool) -> Search<M> {
    let model_of = model.clone();
    let mut search = if is_over { Search::whole(model_of) } else { Search::new(model_of) };
    let events = events_of(operations.iter().copied());
    for (at, number, completes) in events.into_iter().take_while(|(at, ..)| *at <= until) {
        let operation = operations[number as usize];
        if completes {
            search.complete(number, at, operation.outcome, known_call(model, operation));
        } else {
            search.invoke(open_call(model, operation));
        }
    }
    search
}

/// The events of `operations` in order: position, number of the operation, whether it completes there.
pub(crate) fn events_of<'o>(operations: impl IntoIterator<Item = &'o Operation>) -> Vec<(u64, u32, bool)> {
    let mut events = Vec::new();
    for (number, operation) in (0..).zip(operations) {
        events.push((operation.invoked, number, false));
        events.extend(operation.completed.map(|completed| (completed, number, true)));
    }
    events.sort_unstable();
    events
}

/// An order of the operations on cells that keeps time, as their places, where that is found at once.
pub(crate) fn order_at_once(history: &History) -> Option<Vec<u32>> {
    let mut judge = judging(ModelName::Kv, None)?;
    for (_, place, completes) in events_of(history.operations()) {
        if completes {
            judge.complete(history, place);
        } else {
            judge.invoke(history, place);
        }
        if judge.verdict_at(u64::MAX) != Verdict::Holds {
            return None;
        }
    }
    judge.witness(history)?.into_iter().map(|id| history.place(id)).collect()
}

/// What the operation did or saw, as far as its outcome says; `None` if it surely did not happen.
pub(crate) fn known_call<M: Model>(model: &M, operation: &Operation) -> Option<M::Call> {
    // It was checked when it was invoked and when it completed.
    model.call(operation).ok().flatten()
}

/// What the operation asks for, whatever came of it.
pub(crate) fn open_call<M: Model>(model: &M, operation: &Operation) -> Option<M::Call> {
    let mut open = operation.clone();
    open.outcome = Outcome::Open;
    open.output = Values::new();
    known_call(model, &open)
}
