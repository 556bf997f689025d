//! Truth, equality and ordering.

use std::cmp::Ordering;

use super::Vm;
use crate::fault::Outcome;
use crate::heap::{DictPart, Object, Range, Value};
use crate::names::{Name, name};
use crate::syntax::ast::Relation;

impl Relation {
    #[inline]
    pub(super) fn holds(self, ordering: Ordering) -> bool {
        // The bits stand for greater, equal and less.
        let orderings: u8 = match self {
            Self::Eq => 0b010,
            Self::Ne => 0b101,
            Self::Lt => 0b001,
            Self::Le => 0b011,
            Self::Gt => 0b100,
            Self::Ge => 0b110,
        };
        orderings >> (ordering as i8 + 1) & 1 == 1
    }

    #[inline]
    pub(super) fn is_equality(self) -> bool {
        matches!(self, Self::Eq | Self::Ne)
    }

    fn reflected(self) -> Self {
        [Self::Eq, Self::Ne, Self::Gt, Self::Ge, Self::Lt, Self::Le][self as usize]
    }

    fn method(self) -> Name {
        [name!("__eq__"), name!("__ne__"), name!("__lt__"), name!("__le__"), name!("__gt__"), name!("__ge__")]
            [self as usize]
    }
}

fn is_set_like(object: &Object) -> bool {
    matches!(object, Object::Set(_) | Object::DictView(DictPart::Keys | DictPart::Items, _))
}

fn same_members(a: Range, b: Range) -> bool {
    a.length() == b.length() && (0..a.length().min(2)).all(|index| a.at(index) == b.at(index))
}

impl Vm<'_> {
    #[inline(always)]
    pub fn is_true(&mut self, value: Value) -> Outcome<bool> {
        if let Value::Bool(truth) = value { Ok(truth) } else { self.truth(value) }
    }

    #[inline(never)]
    fn truth(&mut self, value: Value) -> Outcome<bool> {
        match value {
            Value::None | Value::Unset => Ok(false),
            Value::Int(number) => Ok(number != 0),
            Value::Float(number) => Ok(number != 0.0),
            _ if !self.can_override(value) => Ok(self.heap.length(value) != Some(0)),
            _ => match self.call_special(value, name!("__bool__"), &[])? {
                Some(Value::Bool(truth)) => Ok(truth),
                Some(other) => self.wrong_type("__bool__ should return bool, returned {}", &[other]),
                None => Ok(self.heap.special(value, name!("__len__")).is_none() || self.length(value)? > 0),
            },
        }
    }

    /// Equality as containers test it: an object always equals itself.
    pub fn equals(&mut self, left: Value, right: Value) -> Outcome<bool> {
        self.charge(1)?;
        Ok(left == right || self.holds(Relation::Eq, left, right)?)
    }

    pub fn holds(&mut self, relation: Relation, left: Value, right: Value) -> Outcome<bool> {
        let result = self.compare(relation, left, right)?;
        self.is_true(result)
    }

    #[inline(always)]
    pub fn compare(&mut self, relation: Relation, left: Value, right: Value) -> Outcome {
        match (left, right) {
            (Value::Int(a), Value::Int(b)) => Ok(Value::Bool(relation.holds(a.cmp(&b)))),
            _ => self.compare_objects(relation, left, right),
        }
    }

    #[inline(never)]
    fn compare_objects(&mut self, relation: Relation, left: Value, right: Value) -> Outcome {
        let result = if self.can_override(left) || self.can_override(right) {
            let right_first = self.is_more_derived(right, left);
            self.dispatch(
                [(left, relation.method(), right), (right, relation.reflected().method(), left)],
                right_first,
            )?
        } else {
            self.builtin_compare(relation, left, right)?
        };
        match result {
            Value::NotImplemented if relation.is_equality() => {
                Ok(Value::Bool((left == right) == (relation == Relation::Eq)))
            }
            Value::NotImplemented => self.wrong_type(
                &format!("'{}' not supported between instances of '{{}}' and '{{}}'", relation.symbol()),
                &[left, right],
            ),
            _ => Ok(result),
        }
    }

    /// Compares built-in values, or returns `NotImplemented`.
    pub fn builtin_compare(&mut self, relation: Relation, left: Value, right: Value) -> Outcome {
        use Object::*;
        let verdict = |is_equal| Value::Bool(is_equal == (relation == Relation::Eq));
        match (self.heap.get(left), self.heap.get(right)) {
            (Str(a), Str(b)) if relation.is_equality() && (left == right || a.hash != b.hash) => {
                Ok(verdict(left == right))
            }
            (Str(a), Str(b)) | (Bytes(a), Bytes(b)) => {
                let holds = relation.holds(a.utf8.cmp(&b.utf8));
                self.charge_scan(a.utf8.len().min(b.utf8.len()) / 8).map(|()| Value::Bool(holds))
            }
            (List(_), List(_)) | (Tuple(_), Tuple(_)) | (Deque(_), Deque(_)) => {
                self.nested(|vm| vm.compare_sequences(relation, left, right))
            }
            (a, b) if is_set_like(a) && is_set_like(b) => {
                self.nested(|vm| vm.compare_sets(relation, left, right)).map(Value::Bool)
            }
            (Vacant(_) | BigInt(_), _) => Ok(match self.compare_numbers(left, right) {
                Some(ordering) => Value::Bool(
                    ordering.map_or(relation == Relation::Ne, |ordering| relation.holds(ordering)),
                ),
                None => Value::NotImplemented,
            }),
            _ if !relation.is_equality() => Ok(Value::NotImplemented),
            (Dict(_), Dict(_)) => self.nested(|vm| vm.same_entries(left, right)).map(verdict),
            (Range(a), Range(b)) => Ok(verdict(same_members(*a, *b))),
            (Slice(a), Slice(b)) => Ok(verdict(a.iter().zip(b).all(|(a, b)| self.are_identical(*a, *b)))),
            (Method { function: f, receiver: a }, Method { function: g, receiver: b }) => {
                Ok(verdict(f == g && a == b))
            }
            _ => Ok(Value::NotImplemented),
        }
    }

    fn compare_sequences(&mut self, relation: Relation, left: Value, right: Value) -> Outcome {
        let by_length = self.heap.length(left).cmp(&self.heap.length(right));
        let mut index = 0;
        while (by_length.is_eq() || !relation.is_equality())
            && let (Some(a), Some(b)) = (self.heap.item(left, index), self.heap.item(right, index))
        {
            if !self.equals(a, b)? {
                return if relation.is_equality() {
                    Ok(Value::Bool(relation == Relation::Ne))
                } else {
                    self.compare(relation, a, b)
                };
            }
            index += 1;
        }
        Ok(Value::Bool(relation.holds(by_length)))
    }

    fn compare_sets(&mut self, relation: Relation, left: Value, right: Value) -> Outcome<bool> {
        if relation == Relation::Ne {
            return Ok(!self.compare_sets(Relation::Eq, left, right)?);
        }
        let by_length = self.heap.length(left).cmp(&self.heap.length(right));
        let (smaller, larger) = if by_length.is_le() { (left, right) } else { (right, left) };
        Ok(relation.holds(by_length)
            && !self.any(smaller, &mut |vm, item| Ok(!vm.contains(larger, item)?))?)
    }

    fn same_entries(&mut self, left: Value, right: Value) -> Outcome<bool> {
        if self.heap.length(left) != self.heap.length(right) {
            return Ok(false);
        }
        for (key, value) in self.mapping_entries(left)?.unwrap_or_default() {
            if !self.has_entry(right, key, value)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    pub(super) fn has_entry(&mut self, dict: Value, key: Value, value: Value) -> Outcome<bool> {
        self.dict_get(dict, key)?.map_or(Ok(false), |stored| self.equals(value, stored))
    }
}
