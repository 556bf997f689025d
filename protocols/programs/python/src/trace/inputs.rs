//! Reduces an expression to its inputs: the variables, paths and calls that it read.

use super::place::{Place, Slot};
use super::preview::part_of;
use super::probe::snapshots;
use super::record::{Extra, Item, Moment, RecordId};
use super::shown::is_data;
use super::{Input, Part, Replay, Source, Subject, Trace};
use crate::bytecode::{Access, MatchStep, Op, OtherOp};
use crate::heap::Value;
use crate::machine::Machine;
use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

const MAX_INPUTS: usize = 12;
/// More reads than inputs are collected, because functions and modules are dropped only later.
const MAX_READS: usize = 3 * MAX_INPUTS;
/// Bounds the work for a long comprehension.
const MAX_VISITED: usize = 2_000;

/// An input whose machine has not been copied yet.
#[derive(Clone)]
pub(super) struct Read {
    /// The record that read it.
    pub id: RecordId,
    pub expression: String,
    /// A part that is still to be appended to the expression.
    pub part: Option<Part>,
    pub value: Value,
    pub subject: Subject,
}

/// The records whose inputs are wanted.
#[derive(Default)]
pub(super) struct Wanted {
    /// The values themselves.
    pub values: Vec<RecordId>,
    /// Paths such as `self.log[index]`, of which only what chose the place is wanted.
    pub paths: Vec<RecordId>,
}

impl Wanted {
    pub fn values(values: &[RecordId]) -> Self {
        Self { values: values.to_vec(), paths: Vec::new() }
    }
}

impl Trace {
    /// What the instruction `user` read through some of its operands. Keys and indices come after the values that they select.
    pub(super) fn reads(&self, user: RecordId, wanted: Wanted) -> Vec<Read> {
        let mut pending: VecDeque<_> = wanted.values.into();
        wanted.paths.into_iter().for_each(|path| self.add_selectors(path, &mut pending));
        let (mut reads, mut visited) = (Vec::<Read>::new(), BTreeSet::new());
        while reads.len() < MAX_READS
            && visited.len() < MAX_VISITED
            && let Some(id) = pending.pop_front()
        {
            if !visited.insert(id) {
                continue;
            }
            // These are the tests inside the expression, as in `a if test else b`.
            let is_inside = |test: &RecordId| Some(*test) > self.get(user).control && *test != user;
            let inner = self.governors(id).take_while(is_inside).take(MAX_INPUTS);
            pending.extend(inner.filter(|&test| self.get(test).call == self.get(user).call));
            match self.read_by(id) {
                Some(read) => {
                    let is_same =
                        |other: &Read| other.value == read.value && other.expression == read.expression;
                    if read.part.is_none() && self.access(id).is_some() {
                        self.add_selectors(id, &mut pending);
                    }
                    if read.expression != "self"
                        && !reads.iter().any(|it| is_same(it) && it.part == read.part)
                    {
                        reads.push(read);
                    }
                }
                None => self.sources_of(id).into_iter().rev().for_each(|source| pending.push_front(source)),
            }
        }
        reads
    }

    /// Adds the keys along a path, and its beginning if that is a call or a variable that the function assigned.
    fn add_selectors(&self, mut path: RecordId, pending: &mut VecDeque<RecordId>) {
        while let Some((base, _)) = self.access(path) {
            let keys = self.arguments_of(path).iter().filter(|&&operand| operand != base);
            pending.extend(keys);
            path = base;
        }
        let is_chosen = match self.op(path) {
            Some(Op::LoadLocal(slot)) => {
                slot as usize >= self.calls[self.get(path).call as usize].parameters.len()
            }
            Some(Op::LoadCell(_) | Op::LoadGlobal(_)) => false,
            _ => true,
        };
        pending.extend(is_chosen.then_some(path));
    }

    /// The records from which a value that is not itself an input was computed.
    fn sources_of(&self, id: RecordId) -> Vec<RecordId> {
        let mut sources = self.operands_of(id).to_vec();
        let inner = (id + 1..self.get(id).next).take(MAX_VISITED).filter(|&inner| {
            let call = self.get(inner).call;
            call != self.get(id).call && self.is_anonymous(call)
        });
        for inner in inner {
            if let Some(
                Op::JumpIf(..) | Op::Yield | Op::Return | Op::Other(OtherOp::Append(_) | OtherOp::Insert(_)),
            ) = self.op(inner)
            {
                sources.extend(self.operands_of(inner).last());
            }
        }
        sources
    }

    /// The object that a record took a part of, and that part.
    fn access(&self, id: RecordId) -> Option<(RecordId, Part)> {
        let (operands, value) = (self.operands_of(id), |id| self.get(id).value);
        if let Extra::Unpacked(index) = self.get(id).extra {
            return Some((operands[0], Part::Key(Value::Int(index))));
        }
        if let Some((method, receiver)) = self.native_method(id) {
            let key = match (method, self.arguments_of(id)) {
                ("get" | "pop" | "setdefault", &[key, ..]) => value(key),
                ("pop", []) => Value::Int(-1),
                ("popleft", []) => Value::Int(0),
                _ => return None,
            };
            return Some((receiver, Part::Key(key)));
        }
        let part = match self.op(id)? {
            Op::LoadAttribute(name) => Part::Attribute(self.text(name).into()),
            Op::LoadItem if self.is_slicing(id) => return None,
            Op::LoadItem => Part::Key(value(operands[1])),
            Op::Other(OtherOp::Match(MatchStep::Key, _)) if value(id).is_set() => {
                Part::Key(value(operands[1]))
            }
            Op::Other(OtherOp::Match(MatchStep::Field, _)) if value(id).is_set() => {
                Part::Attribute(self.constant_text(value(operands[2]))?.into())
            }
            _ => return None,
        };
        Some((operands[0], part))
    }

    /// The input that a record is, unless it only combines its operands.
    fn read_by(&self, id: RecordId) -> Option<Read> {
        let record = self.get(id);
        let (value, mut moment) = (record.value.if_set()?, record.end);
        let computed =
            |user, operands: &[_]| Source::Computed { user: Some(user), operands: operands.to_vec(), value };
        let source = match (&record.extra, self.op(id)) {
            _ if let Some(read) = self.loop_item(id) => return Some(read),
            (&Extra::Result(result), _)
                if self.get(result).value == value && !self.is_anonymous(self.get(result).call) =>
            {
                computed(result, self.operands_of(result))
            }
            _ if let Some((base, part)) = self.access(id) => {
                if let Some(("pop" | "popleft", _)) = self.native_method(id) {
                    moment = record.start;
                }
                Source::Part { container: self.get(base).value, part }
            }
            (_, Some(Op::LoadLocal(slot))) if self.variable(id).is_some() => {
                Source::Variable { call: record.call, slot, value }
            }
            (&Extra::Holder(holder), Some(Op::LoadCell(_))) => {
                Source::Place(Place { holder, slot: Slot::Cell })
            }
            (
                &Extra::Holder(holder),
                Some(Op::LoadGlobal(name) | Op::Other(OtherOp::Global(Access::Load, name))),
            ) => Source::Place(Place { holder, slot: Slot::Name(self.text(name).into()) }),
            // A call such as `now()` has no other input to show.
            (_, Some(Op::Call { count: 0, is_method: false, .. })) if value != Value::None => {
                computed(id, &[])
            }
            _ => return None,
        };
        Some(Read {
            id,
            expression: self.expression(id),
            part: None,
            value,
            subject: Subject { source, moment },
        })
    }

    /// The part of a container that a loop's variable took.
    fn loop_item(&self, id: RecordId) -> Option<Read> {
        let (mut next, mut path) = (id, Vec::new());
        while let Extra::Unpacked(index) = self.get(next).extra {
            path.insert(0, index);
            next = self.operands_of(next)[0];
        }
        let Extra::Items(items) = &self.get(next).extra else { return None };
        let Item { container, part, .. } = items.iter().find(|item| item.path == path)?;
        let iterator = self.operands_of(next)[0];
        let source = Source::Part { container: *container, part: part.clone() };
        Some(Read {
            id,
            expression: self
                .find_value(iterator, *container, 4)
                .map_or_else(|| "…".to_owned(), |it| self.expression(it)),
            part: Some(part.clone()),
            value: self.get(id).value.if_set()?,
            subject: Subject { source, moment: self.get(next).end },
        })
    }

    /// The part of an expression that evaluated to `value`.
    fn find_value(&self, id: RecordId, value: Value, depth: u32) -> Option<RecordId> {
        if self.get(id).value == value {
            return Some(id);
        }
        let depth = depth.checked_sub(1)?;
        self.operands_of(id)
            .iter()
            .take(MAX_INPUTS)
            .find_map(|&operand| self.find_value(operand, value, depth))
    }

    /// Gives each read its machine, in one replay.
    pub(super) fn inputs(&self, groups: Vec<Vec<Read>>, replay: Replay) -> Vec<Vec<Input>> {
        let moments: BTreeSet<Moment> = groups.iter().flatten().map(|read| read.subject.moment).collect();
        let moments = Vec::from_iter(moments);
        let machines: Vec<_> =
            snapshots(&moments, replay).into_iter().map(|it| Arc::new(it.machine)).collect();
        let input = |read: Read| {
            let machine = machines.get(moments.binary_search(&read.subject.moment).ok()?)?;
            is_data(&machine.heap, read.value).then(|| self.input(read, machine.clone()))
        };
        groups
            .into_iter()
            .map(|reads| reads.into_iter().filter_map(input).take(MAX_INPUTS).collect())
            .collect()
    }

    fn input(
        &self,
        Read { id, mut expression, part, value, mut subject }: Read,
        machine: Arc<Machine>,
    ) -> Input {
        if let Some(part) = &part {
            expression = part_of(&machine.heap, &expression, part);
        }
        if let Source::Part { container, part } = &subject.source {
            let stored = Place::of(&machine, *container, part).map(|place| machine.read(&place).value());
            let is_default = stored == Some(None) && self.native_method(id).is_some();
            // A character of a string or a property of a library's class is not stored anywhere.
            if stored != Some(Some(value)) && !is_default {
                subject.source =
                    Source::Computed { user: Some(id), operands: self.operands_of(id).to_vec(), value };
            }
        }
        Input { expression: expression.into(), value, machine, subject }
    }
}
