//! Finds the instruction that gave a subject its value.

use super::copies::{Write, path_to};
use super::inputs::{Read, Wanted};
use super::place::{Place, Slot, is_mutable_container, parts};
use super::probe::{self, Change, Detail, last_change, machine_at, snapshots};
use super::record::{Moment, RecordId};
use super::{Condition, Origin, Replay, Source, Subject, Trace};
use crate::bytecode::Op;
use crate::heap::{Object, Value};
use crate::machine::Machine;
use std::sync::Arc;

const MAX_CONDITIONS: usize = 8;

impl Trace {
    /// Records the event. Returns `None` if the replay never attached its probe.
    pub fn record(replay: Replay) -> Option<Self> {
        let (mut trace, _) = probe::record(Detail::WithValues, &[], replay)?;
        trace.link_tests();
        Some(trace)
    }

    /// Like [`Trace::record`], but quicker. Only the steps on `line` have values, and the result is fit only for [`Trace::pauses`].
    pub fn record_line(line: u32, replay: Replay) -> Option<Self> {
        probe::record(Detail::WithValuesOnLine(line), &[], replay).map(|(trace, _)| trace)
    }

    /// The step that last changed each place, and its line. This takes one replay, which is cheaper than [`Trace::record`].
    pub fn last_changes(places: &[Place], replay: Replay) -> Vec<Option<(u32, u32)>> {
        let Some((trace, changes)) = probe::record(Detail::WithoutValues, places, replay) else {
            return vec![None; places.len()];
        };
        let step = |change: Option<Change>| Some(trace.get(trace.writer(change?)?).step);
        changes.into_iter().map(|change| step(change).map(|it| (it, trace.steps[it as usize].line))).collect()
    }

    /// The machine at a subject's moment, and the subject's value if it has one.
    pub fn value(&self, subject: &Subject, replay: Replay) -> Option<(Machine, Option<Value>)> {
        let machine = machine_at(subject.moment, replay)?;
        let value = match &subject.source {
            Source::Place(place) => machine.read(place).value(),
            Source::Part { container, part } => {
                Place::of(&machine, *container, part).and_then(|place| machine.read(&place).value())
            }
            Source::Variable { value, .. } | Source::Computed { value, .. } => Some(*value),
        };
        Some((machine, value))
    }

    pub fn origin(&self, subject: &Subject, replay: Replay) -> Origin {
        self.find_origin(subject, replay).unwrap_or(Origin::Unknown)
    }

    /// A step as an [`Origin::Line`], with everything that it read.
    pub fn explain_step(&self, step: u32, replay: Replay) -> Origin {
        let mut own = (0..self.records.len() as RecordId).filter(|&id| self.get(id).step == step);
        let Some(first) = own.next() else {
            let is_known = (step as usize) < self.steps.len();
            return if is_known {
                Origin::Line { step, inputs: Vec::new(), conditions: Vec::new() }
            } else {
                Origin::Unknown
            };
        };
        let own: Vec<_> = [first].into_iter().chain(own).collect();
        let mut consumed: Vec<_> = own.iter().flat_map(|&id| self.operands_of(id)).collect();
        consumed.sort_unstable();
        let mut wanted = Wanted::default();
        for &id in own.iter().filter(|id| consumed.binary_search(id).is_err()) {
            let Wanted { values, paths } = self.stored(id).unwrap_or_else(|| Wanted::values(&[id]));
            wanted.values.extend(values);
            wanted.paths.extend(paths);
        }
        self.line(first, wanted, replay)
    }

    fn find_origin(&self, subject: &Subject, replay: Replay) -> Option<Origin> {
        let moment = subject.moment;
        match subject.source {
            Source::Computed { user, ref operands, .. } => {
                Some(self.line(user?, Wanted::values(operands), replay))
            }
            Source::Variable { call, slot, value } => {
                self.origin_of_variable(call, slot, value, moment, replay)
            }
            Source::Part { container, ref part } => {
                let place = Place::of(&machine_at(moment, replay)?, container, part)?;
                self.origin_of_place(&place, moment, replay)
            }
            Source::Place(ref place @ Place { holder, slot: Slot::Saved(slot) }) => {
                let value = machine_at(moment, replay)?.read(place).value().unwrap_or(Value::Unset);
                match self.calls.iter().position(|call| call.generator == Some(holder)) {
                    Some(call) => self.origin_of_variable(call as u32, slot, value, moment, replay),
                    None => self.origin_of_place(place, moment, replay),
                }
            }
            Source::Place(ref place) => self.origin_of_place(place, moment, replay),
        }
    }

    fn writer(&self, change: Change) -> Option<RecordId> {
        *self.writers.get(change.moment as usize)?
    }

    fn origin_of_place(&self, place: &Place, moment: Moment, replay: Replay) -> Option<Origin> {
        let Some(change) = last_change(place, moment, replay) else {
            return Some(Origin::Earlier(place.clone()));
        };
        let Some(writer) = *self.writers.get(change.moment as usize)? else {
            return self.origin_in_arguments(Some(place), change.after.value(), replay);
        };
        let value = change.after.value().filter(|_| change.before.value() != change.after.value());
        let Some(value) = value.filter(|_| place.slot != Slot::Contents) else {
            return Some(self.mutation(writer, replay));
        };
        if let Some(wanted) = self.stored(writer) {
            return Some(self.line(writer, wanted, replay));
        }
        let machines = snapshots(&[self.get(writer).start, change.moment], replay);
        let [before, after] = &machines[..] else { return None };
        let write = Write { writer, place, value, before: &before.machine, after: &after.machine };
        if let Some(operands) = self.supplier(&write) {
            return Some(self.line(writer, Wanted::values(&operands), replay));
        }
        let Some(original) = self.original(&write) else { return Some(self.mutation(writer, replay)) };
        // A display or a slice that is copied at once, as the body of an `rpc` is, explains its own parts.
        if self.is_display(original.id) || self.is_slicing(original.id) {
            return self.find_origin(&original.subject, replay);
        }
        Some(self.line_with(writer, vec![original], replay))
    }

    fn origin_of_variable(
        &self,
        call: u32,
        slot: u32,
        value: Value,
        moment: Moment,
        replay: Replay,
    ) -> Option<Origin> {
        if self.is_truncated && moment as usize >= self.writers.len() {
            return None;
        }
        let earlier = self.records.partition_point(|record| record.start < moment) as RecordId;
        let store = (0..earlier).rfind(|&id| {
            self.get(id).call == call && matches!(self.op(id), Some(Op::StoreLocal(it)) if it == slot)
        });
        let details = &self.calls[call as usize];
        let since =
            store.map_or(if details.is_resumed { 0 } else { details.start }, |store| self.get(store).start);
        if let Value::Object(_) = value
            && let Some(change) =
                last_change(&Place::contents(value), moment, replay).filter(|it| it.moment > since)
            && change.before.has_holder
            && let Some(writer) = *self.writers.get(change.moment as usize)?
            && is_mutable_container(&machine_at(change.moment, replay)?.heap, value)
        {
            return Some(self.mutation(writer, replay));
        }
        if let Some(store) = store {
            return Some(self.line(store, Wanted::values(self.operands_of(store)), replay));
        }
        if let Some(creator) = details.creator {
            return Some(self.line(
                creator,
                Wanted::values(&self.bound_to(call, creator, slot as usize)),
                replay,
            ));
        }
        let saved = details.generator.map(|holder| Place { holder, slot: Slot::Saved(slot) });
        match saved {
            Some(place) if machine_at(0, replay)?.read(&place).value().is_some() => {
                Some(Origin::Earlier(place))
            }
            _ => self.origin_in_arguments(None, Some(value), replay),
        }
    }

    /// The operands of the instruction `creator` that supplied a parameter of its call.
    fn bound_to(&self, call: u32, creator: RecordId, slot: usize) -> Vec<RecordId> {
        let (parameters, arguments) = (&self.calls[call as usize].parameters, self.arguments_of(creator));
        let is_bound = |id: &RecordId, slot: usize| parameters.get(slot) == Some(&self.get(*id).value);
        let code = self.code_of(call);
        let (positional, named) = self.split_arguments(creator);
        if let Some((_, operand)) =
            named.into_iter().find(|(name, it)| *name == code.locals[slot] && is_bound(it, slot))
        {
            return vec![operand];
        }
        // A method or a constructor gets one more argument than the call states.
        let is_method = matches!(self.op(creator), Some(Op::Call { is_method: true, .. }));
        let offset = if is_method { [1, 0] } else { [0, 1] }.into_iter().find(|&offset| {
            positional
                .iter()
                .zip(offset..code.signature.positional)
                .all(|(operand, slot)| is_bound(operand, slot))
        });
        if let (Some(offset), Some(Op::Call { .. })) = (offset, self.op(creator))
            && (offset..code.signature.named).contains(&slot)
        {
            // A parameter without an argument has its default.
            return Vec::from_iter(positional.get(slot - offset).copied().filter(|it| is_bound(it, slot)));
        }
        let same = Vec::from_iter(self.operands_of(creator).iter().copied().filter(|it| is_bound(it, slot)));
        match same[..] {
            // The receiver of a bound method is a part of the callable.
            [] if slot == 0 && offset == Some(1) => {
                self.operands_of(creator).iter().take(1).copied().collect()
            }
            [] => arguments.to_vec(),
            _ => same,
        }
    }

    /// Looks among the embedder's arguments for the holder of `place`, or else for `value` itself.
    fn origin_in_arguments(
        &self,
        place: Option<&Place>,
        value: Option<Value>,
        replay: Replay,
    ) -> Option<Origin> {
        let (arguments, moment) = self.arguments.as_ref()?;
        let machine = Arc::new(machine_at(*moment, replay)?);
        let heap = &*machine.heap;
        // The instance whose method is called is not news.
        let mut fresh =
            arguments.iter().copied().enumerate().filter(|it| !matches!(heap.get(it.1), Object::Instance(_)));
        let inside = |(index, argument)| {
            let (mut path, container) = path_to(heap, argument, place?.holder)?;
            let is_place = |(part, _): &(_, Value)| Place::of(&machine, container, part).as_ref() == place;
            path.extend(parts(heap, container).into_iter().find(is_place).map(|(part, _)| part));
            Some((index, path))
        };
        let whole = |(index, argument)| (Some(argument) == value).then(|| (index, Vec::new()));
        let (index, path) = fresh.clone().find_map(inside).or_else(|| fresh.find_map(whole))?;
        Some(Origin::Argument { index, path, machine })
    }

    /// An instruction that modified a container, with all its operands.
    fn mutation(&self, writer: RecordId, replay: Replay) -> Origin {
        let (arguments, operands) = (self.arguments_of(writer), self.operands_of(writer));
        self.line(writer, Wanted::values(&[arguments, operands].concat()), replay)
    }

    fn line(&self, user: RecordId, wanted: Wanted, replay: Replay) -> Origin {
        self.line_with(user, self.reads(user, wanted), replay)
    }

    fn line_with(&self, user: RecordId, reads: Vec<Read>, replay: Replay) -> Origin {
        // The tests of one step make one condition, and only the latest iteration of a loop counts.
        let mut groups: Vec<(u32, Vec<RecordId>)> = Vec::new();
        let position = |step: u32| (self.steps[step as usize].call, self.steps[step as usize].line);
        for test in self.governors(user) {
            let step = self.get(test).step;
            match groups.iter().position(|(other, _)| position(*other) == position(step)) {
                Some(index) if groups[index].0 == step => groups[index].1.push(test),
                Some(_) => {}
                None if groups.len() == MAX_CONDITIONS => break,
                None => groups.push((step, vec![test])),
            }
        }
        let tested = groups.iter().map(|(_, tests)| {
            let operands =
                Vec::from_iter(tests.iter().rev().flat_map(|&test| self.operands_of(test)).copied());
            self.reads(tests[0], Wanted::values(&operands))
        });
        let mut inputs = self.inputs([reads].into_iter().chain(tested).collect(), replay).into_iter();
        let own = inputs.next().unwrap_or_default();
        let conditions = groups.iter().zip(inputs).filter_map(|(&(step, ref tests), inputs)| {
            Some(Condition { step, outcome: self.outcome(tests[0])?, inputs })
        });
        Origin::Line { step: self.get(user).step, inputs: own, conditions: conditions.collect() }
    }
}
