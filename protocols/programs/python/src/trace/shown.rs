//! Chooses the values that are shown beside a line.

use super::preview::preview;
use super::record::RecordId;
use super::{Shown, Trace};
use crate::bytecode::{Access, MatchStep, Op, OtherOp};
use crate::heap::{Heap, Object, Value};
use crate::types;

const MAX_VALUES_PER_STEP: usize = 8;
/// The built-in methods whose receiver counts as assigned.
#[rustfmt::skip]
const MUTATORS: &[&str] = &[
    "add", "append", "appendleft", "clear", "discard", "extend", "insert", "pop", "popitem", "popleft", "remove", "reverse",
    "setdefault", "sort", "update",
];

/// Whether a value is worth showing or following, unlike a function, a class or a module.
pub(super) fn is_data(heap: &Heap, value: Value) -> bool {
    match (value, heap.get(value)) {
        (Value::Native(_) | Value::Unset, _) => false,
        (_, Object::Function(_) | Object::Method { .. } | Object::Class(_) | Object::Super { .. }) => false,
        _ => heap.class_of(value) != types::MODULE,
    }
}

impl Trace {
    /// Shows the operands of an instruction that is about to run, except for the beginning of a longer path such as `self.log[1]`.
    pub(super) fn show_operands(&mut self, heap: &Heap, id: RecordId) {
        let Some(op) = self.op(id) else { return };
        let skipped = match op {
            Op::Pop | Op::LoadAttribute(_) | Op::LoadMethod(_) | Op::Other(OtherOp::Await) => return,
            Op::LoadItem | Op::Other(OtherOp::DeleteItem | OtherOp::DeleteAttribute(_)) => 0..1,
            Op::Other(OtherOp::Match(MatchStep::Key | MatchStep::Field, _)) => 0..1,
            Op::StoreAttribute(_) | Op::StoreItem => 1..2,
            Op::Call { is_method: true, .. } => match self.native_method(id) {
                Some((name, _)) if name != "get" && !is_mutator(name) => 0..1,
                _ => 0..2,
            },
            _ => 0..0,
        };
        let is_assignment = self.assigned_operand(id).is_some();
        for index in (0..self.operands_of(id).len()).filter(|index| !skipped.contains(index)) {
            let operand = self.operands_of(id)[index];
            let is_named = match self.op(operand) {
                Some(Op::LoadAttribute(_) | Op::LoadItem) => true,
                // The value of a call that is assigned at once is shown as its target.
                Some(Op::Call { .. }) => {
                    let callee = self.op(self.operands_of(operand)[0]);
                    let is_implicit = matches!(
                        callee,
                        Some(Op::Other(OtherOp::LoadBuiltin(_) | OtherOp::MakeFunction(..)))
                    );
                    !(is_implicit || is_assignment && index == 0)
                }
                _ => self.variable(operand).is_some_and(|name| name != "self"),
            };
            if is_named {
                self.show(heap, self.get(operand).step, operand, self.get(operand).value, false);
            }
        }
    }

    /// Shows what an instruction that has just finished assigned or modified.
    pub(super) fn show_assignment(&mut self, heap: &Heap, id: RecordId) {
        let modified = match (self.op(id), self.native_method(id)) {
            (Some(Op::Other(OtherOp::DeleteItem)), _) => Some(self.operands_of(id)[0]),
            (_, Some((name, receiver))) if is_mutator(name) => Some(receiver),
            _ => None,
        };
        if let Some((target, source)) =
            modified.map(|it| (it, it)).or(self.assigned_operand(id).map(|it| (id, it)))
        {
            self.show(heap, self.get(id).step, target, self.get(source).value, true);
        }
    }

    /// The operand that an instruction assigns to a variable, an attribute or an item.
    pub(super) fn assigned_operand(&self, id: RecordId) -> Option<RecordId> {
        let is_assignment = match self.op(id)? {
            Op::StoreAttribute(_) | Op::StoreItem => true,
            Op::StoreLocal(_) | Op::Other(OtherOp::StoreCell(_) | OtherOp::Global(Access::Store, _)) => {
                self.variable(id).is_some()
            }
            _ => false,
        };
        is_assignment.then(|| self.operands_of(id)[0])
    }

    fn show(&mut self, heap: &Heap, step: u32, named: RecordId, value: Value, is_assigned: bool) {
        if self.shown_line.is_some_and(|line| line != self.steps[step as usize].line) {
            return;
        }
        let values = &self.steps[step as usize].values;
        let assigned = values.iter().take_while(|shown| shown.is_assigned).count();
        if (if is_assigned { assigned } else { values.len() }) >= MAX_VALUES_PER_STEP
            || !is_data(heap, value)
            || matches!(heap.get(value), Object::Generator(_) | Object::Iterator(_) | Object::DictView(..))
        {
            return;
        }
        let (expression, preview) = (self.expression(named).into(), preview(heap, value).into());
        let shown = Shown { expression, preview, is_assigned };
        let values = &mut self.steps[step as usize].values;
        let is_repeated =
            |other: &Shown| other.expression == shown.expression && other.preview == shown.preview;
        if shown.expression != shown.preview
            && !values.iter().any(|it| is_repeated(it) && it.is_assigned >= is_assigned)
        {
            values.retain(|other| !is_repeated(other));
            values.insert(if is_assigned { assigned } else { values.len() }, shown);
            values.truncate(MAX_VALUES_PER_STEP);
        }
    }
}

fn is_mutator(method: &str) -> bool {
    MUTATORS.contains(&method)
}
