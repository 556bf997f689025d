//! The inner loop, which runs the common cases of the common instructions.
//!
//! Nothing here fails or writes to the heap, so the loop keeps its state in registers. It stops before any instruction
//! that needs more, and the main loop runs that one in full.

use super::numbers::small_arithmetic;
use super::{Frame, Vm};
use crate::builtins::NativeId;
use crate::bytecode::Op;
use crate::heap::{Dict, Heap, Instance, Object, Value};
use crate::limits::MAX_STACK_VALUES;
use crate::names::Name;
use crate::syntax::ast::Relation;
use crate::types;

/// A function with more local variables is called by the main loop, which charges for them.
const MAX_LOCALS: usize = 32;
/// If the stack has less room than this, the inner loop may have stopped only for that reason.
pub(super) const STACK_ROOM: usize = MAX_LOCALS + 2;

impl Vm<'_> {
    /// Runs simple instructions until at least `max_steps` are used, and returns how many were. It does not return from the frame
    /// that has `entry` callers.
    #[inline(never)]
    pub(super) fn run_simple(&mut self, entry: usize, max_steps: u64) -> u64 {
        let (heap, slots, mut height) = (&self.heap, &mut self.stack.slots[..], self.stack.height);
        let (mut ops, mut next_op, mut base) =
            (&self.frame.code.ops[..], self.frame.next_op, self.frame.base);
        let allowed = max_steps.min(i64::MAX as u64) as i64;
        let mut steps_left = allowed;
        macro_rules! or_stop {
            ($result:expr) => {
                match $result {
                    Some(value) => value,
                    None => break,
                }
            };
        }
        // Goes to the instruction at `$target`, after running `$count` of them.
        macro_rules! go {
            ($target:expr, after $count:expr) => {{
                (next_op, steps_left) = ($target, steps_left.wrapping_sub($count));
                continue;
            }};
            (after $count:expr) => {
                go!(next_op.wrapping_add($count), after $count)
            };
        }
        macro_rules! jump_if {
            ($condition:expr, $label:expr, after $count:expr) => {
                if $condition {
                    go!(self.frame.code.labels[$label.0 as usize], after $count)
                } else {
                    go!(after $count)
                }
            };
        }
        macro_rules! local {
            ($slot:expr) => {
                *or_stop!(slots.get_mut(base.wrapping_add($slot as usize)))
            };
        }
        // The value that is `$depth` below the top.
        macro_rules! top {
            ($depth:expr) => {
                *or_stop!(slots.get_mut(height.wrapping_sub(1 + $depth)))
            };
        }
        macro_rules! push {
            ($value:expr) => {{
                let value = $value;
                *or_stop!(slots.get_mut(height)) = value;
                height = height.wrapping_add(1);
            }};
        }
        macro_rules! discard {
            ($count:expr) => {
                height = height.wrapping_sub($count)
            };
        }
        while steps_left > 0 {
            match *or_stop!(ops.get(next_op)) {
                Op::Constant(value) => push!(value),
                Op::Pop => discard!(1),
                Op::LoadLocal(slot) => push!(or_stop!(local!(slot).if_set())),
                Op::StoreLocal(slot) => {
                    local!(slot) = top!(0);
                    discard!(1);
                }
                Op::LoadGlobal(name) => {
                    push!(or_stop!(global(heap, self.frame.globals, self.machine.builtins, name)));
                }
                Op::LoadAttribute(name) => top!(0) = or_stop!(attribute(heap, top!(0), name)),
                Op::LoadLocalAttribute(slot, name) => {
                    push!(or_stop!(attribute(heap, local!(slot), name)));
                    go!(after 2)
                }
                Op::LoadLocalItem(slot, key) => {
                    push!(or_stop!(find(heap, local!(slot), key).flatten()));
                    go!(after 3)
                }
                Op::LoadMethod(name) => {
                    let (callable, receiver) = or_stop!(method(heap, top!(0), name));
                    push!(receiver);
                    top!(1) = callable;
                }
                Op::LoadItem => {
                    top!(1) = or_stop!(item(heap, top!(1), top!(0)));
                    discard!(1);
                }
                Op::Not => top!(0) = Value::Bool(!or_stop!(truth(heap, top!(0)))),
                Op::Binary(op) | Op::InPlace(op) => {
                    let (Value::Int(left), Value::Int(right)) = (top!(1), top!(0)) else { break };
                    top!(1) = Value::Int(or_stop!(small_arithmetic(op, left, right)));
                    discard!(1);
                }
                Op::Compare(relation) => {
                    top!(1) = Value::Bool(or_stop!(compare(heap, relation, top!(1), top!(0))));
                    discard!(1);
                }
                Op::CompareAndJumpIf(relation, wanted, target) => {
                    let holds = or_stop!(compare(heap, relation, top!(1), top!(0)));
                    discard!(2);
                    jump_if!(holds == wanted, target, after 2)
                }
                Op::Is { negated } => {
                    let (left, right) = (top!(1), top!(0));
                    top!(1) = Value::Bool((left == right) != negated);
                    discard!(1);
                }
                Op::Jump(target) => jump_if!(true, target, after 1),
                Op::JumpIf(wanted, target) => {
                    let holds = or_stop!(truth(heap, top!(0)));
                    discard!(1);
                    jump_if!(holds == wanted, target, after 1)
                }
                Op::JumpOrPop(wanted, target) => {
                    let jumps = or_stop!(truth(heap, top!(0))) == wanted;
                    discard!(usize::from(!jumps));
                    jump_if!(jumps, target, after 1)
                }
                Op::Call { count, keywords: 0, is_method } => {
                    let mut given = (count as usize).wrapping_add(usize::from(is_method));
                    let callee = height.wrapping_sub(given).wrapping_sub(1);
                    let (callable, arguments) =
                        or_stop!(or_stop!(slots.get_mut(callee..height)).split_first_mut());
                    let (function, receiver) = match *callable {
                        Value::Object(handle) => match *heap.arena.get(handle) {
                            Object::Function(ref function) => (function, Value::Unset),
                            Object::Method { function, receiver }
                                if is_method && let Object::Function(function) = heap.get(function) =>
                            {
                                (function, receiver)
                            }
                            _ => break,
                        },
                        Value::Native(native) => {
                            *callable = or_stop!(call_native(heap, native, arguments));
                            height = callee.wrapping_add(1);
                            go!(after 1)
                        }
                        _ => break,
                    };
                    // A method call has a slot for the receiver, which is unset if the object's own dictionary had the callable.
                    let lacks_receiver = is_method && !arguments[0].is_set();
                    let code = self.program.code(function.code);
                    if code.plain_parameters != Some(given)
                        || lacks_receiver != receiver.is_set()
                        || code.locals.len() > MAX_LOCALS
                        || self.callers.len() >= self.machine.recursion_limit
                        || height.wrapping_add(self.blocks.len()) > MAX_STACK_VALUES - MAX_LOCALS
                        || height.wrapping_add(STACK_ROOM) > slots.len()
                    {
                        break;
                    }
                    (ops, base) = (&code.ops[..], callee.wrapping_add(1));
                    if lacks_receiver {
                        slots[base] = receiver;
                    }
                    while given < code.locals.len() {
                        slots[height] = Value::Unset;
                        (given, height) = (given + 1, height + 1);
                    }
                    self.frame.next_op = next_op.wrapping_add(1);
                    self.callers.push(self.frame);
                    self.frame = Frame {
                        code,
                        globals: function.globals,
                        id: function.code,
                        next_op: 0,
                        base,
                        first_block: self.blocks.len(),
                        instance: Value::Unset,
                    };
                    go!(0, after 2)
                }
                Op::Return if self.callers.len() > entry && !self.frame.instance.is_set() => {
                    slots[base.wrapping_sub(1)] = top!(0);
                    height = base;
                    self.blocks.truncate(self.frame.first_block);
                    self.frame = or_stop!(self.callers.pop());
                    (ops, base) = (&self.frame.code.ops[..], self.frame.base);
                    go!(self.frame.next_op, after 1)
                }
                _ => break,
            }
            go!(after 1)
        }
        (self.frame.next_op, self.stack.height) = (next_op, height);
        allowed.abs_diff(steps_left)
    }
}

#[inline(always)]
fn as_dict(heap: &Heap, value: Value) -> Option<&Dict> {
    let Value::Object(handle) = value else { return None };
    if let Object::Dict(dict) = heap.arena.get(handle) { Some(dict) } else { None }
}

#[inline(always)]
fn find(heap: &Heap, dict: Value, name: Name) -> Option<Option<Value>> {
    as_dict(heap, dict)?.find_quickly(name.hash.into(), name.value())
}

#[inline(always)]
fn global(heap: &Heap, globals: Value, builtins: Value, name: Name) -> Option<Value> {
    match find(heap, globals, name)? {
        None => find(heap, builtins, name)?,
        found => found,
    }
}

#[inline(always)]
fn attribute(heap: &Heap, object: Value, name: Name) -> Option<Value> {
    let Value::Object(handle) = object else { return None };
    match heap.arena.get(handle) {
        &Object::Instance(Instance { class, attributes, .. }) if !heap.class(class).intercepts => {
            find(heap, attributes, name)?
        }
        _ => None,
    }
}

/// The callable and the receiver, if the object or its own class has the attribute.
#[inline(always)]
fn method(heap: &Heap, object: Value, name: Name) -> Option<(Value, Value)> {
    let class = match *heap.get(object) {
        Object::Dict(_) => heap.class(types::DICT),
        Object::List(_) => heap.class(types::LIST),
        Object::Instance(Instance { class, attributes, .. }) => {
            let class = Some(heap.class(class)).filter(|class| !class.intercepts)?;
            match find(heap, attributes, name)? {
                Some(own) => return Some((own, Value::Unset)),
                None => class,
            }
        }
        _ => return None,
    };
    let found = find(heap, class.attributes, name)??;
    let is_method = match found {
        Value::Native(native) => native.is_method() && !native.is_getter(),
        _ => matches!(heap.get(found), Object::Function(_)),
    };
    is_method.then_some((found, object))
}

#[inline(always)]
fn item(heap: &Heap, container: Value, key: Value) -> Option<Value> {
    match (heap.get(container), key) {
        (Object::List(items) | Object::Tuple(items), Value::Int(index)) => {
            let index = if index < 0 { index.wrapping_add(items.len() as i64) } else { index };
            items.get(usize::try_from(index).ok()?).copied()
        }
        (Object::Dict(dict), _) => dict.find_quickly(heap.quick_hash(key)?, key)?,
        _ => None,
    }
}

#[inline(always)]
fn truth(heap: &Heap, value: Value) -> Option<bool> {
    match value {
        Value::Bool(truth) => Some(truth),
        Value::None => Some(false),
        Value::Int(number) => Some(number != 0),
        value => match heap.get(value) {
            Object::List(items) => Some(!items.is_empty()),
            Object::Dict(dict) => Some(dict.length() > 0),
            _ => None,
        },
    }
}

#[inline(always)]
fn compare(heap: &Heap, relation: Relation, left: Value, right: Value) -> Option<bool> {
    let is_equal = match (left, right) {
        (Value::Int(a), Value::Int(b)) => return Some(relation.holds(a.cmp(&b))),
        (Value::Object(a), Value::Object(b)) => match (heap.arena.get(a), heap.arena.get(b)) {
            (Object::Str(first), Object::Str(second)) if a == b || first.hash != second.hash => a == b,
            _ => return None,
        },
        _ => return None,
    };
    relation.is_equality().then_some(is_equal == (relation == Relation::Eq))
}

#[inline(always)]
fn call_native(heap: &Heap, native: NativeId, arguments: &[Value]) -> Option<Value> {
    match (native, arguments) {
        (NativeId::MIN, &[Value::Int(a), Value::Int(b)]) => Some(Value::Int(a.min(b))),
        (NativeId::MAX, &[Value::Int(a), Value::Int(b)]) => Some(Value::Int(a.max(b))),
        (NativeId::LEN, &[container]) => match heap.get(container) {
            Object::List(items) | Object::Tuple(items) => Some(items.len().into()),
            Object::Dict(dict) => Some(dict.length().into()),
            _ => None,
        },
        _ => None,
    }
}
