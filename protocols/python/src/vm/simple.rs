//! The inner loop, which runs the common cases of the common instructions.
//!
//! Nothing here fails or writes to the heap, so the loop keeps its state in registers. It stops before any instruction
//! that needs more, and the main loop runs that one in full.

use super::numbers::small_arithmetic;
use super::{Frame, Vm};
use crate::builtins::NativeId;
use crate::bytecode::{Code, Op, OtherOp};
use crate::heap::{Class, Dict, Handle, Heap, Object, Value};
use crate::limits::MAX_STACK_VALUES;
use crate::names::{Interner, Name, name};
use crate::syntax::ast::{Relation, UnaryOp};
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
        let (heap, slots, mut height) = (&*self.heap, &mut self.stack.slots[..], self.stack.height);
        let (mut next_op, mut base) = (self.frame.next_op, self.frame.base);
        // `deadline` is the index at which the steps run out if no jump is taken. `ops` ends there too, so the loop needs no counter.
        let allowed = max_steps.min(i64::MAX as u64 / 2) as i64;
        let mut deadline = allowed.wrapping_add(next_op as i64);
        let mut ops = ops_before(self.frame.code, deadline);
        let mut instances = Instances { heap, last: None };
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
                let target: usize = $target;
                deadline =
                    deadline.wrapping_add(target as i64).wrapping_sub(next_op.wrapping_add($count) as i64);
                (next_op, ops) = (target, ops_before(self.frame.code, deadline));
                continue;
            }};
            (after $count:expr) => {{
                next_op = next_op.wrapping_add($count);
                continue;
            }};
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
        while let Some(op) = ops.get(next_op) {
            match *op {
                Op::Constant(value) => push!(value),
                Op::Pop => discard!(1),
                Op::LoadLocal(slot) => push!(or_stop!(local!(slot).if_set())),
                Op::LoadLocals(first, second) => {
                    let values = [or_stop!(local!(first).if_set()), or_stop!(local!(second).if_set())];
                    *or_stop!(or_stop!(slots.get_mut(height..)).first_chunk_mut()) = values;
                    height = height.wrapping_add(2);
                    go!(after 2)
                }
                Op::Copy(depth) => push!(top!(depth as usize)),
                Op::LoadCell(slot) => push!(or_stop!(heap.cell(local!(slot)).if_set())),
                // Here and in `Return`, `if_set` splits the copy in two. A wide read just after two narrow writes would stall the CPU.
                Op::StoreLocal(slot) => {
                    local!(slot) = or_stop!(top!(0).if_set());
                    discard!(1);
                }
                Op::LoadGlobal(name)
                    if self.frame.code.is_user
                        && let Some(cache) = &heap.arena.globals =>
                {
                    push!(or_stop!(or_stop!(cache.values.get(name.handle.index())).if_set()));
                }
                Op::LoadGlobal(name) => {
                    push!(or_stop!(global(heap, self.frame.globals, self.machine.builtins, name)));
                }
                Op::LoadAttribute(name) => top!(0) = or_stop!(instances.attribute(top!(0), name)),
                Op::LoadLocalAttribute(slot, name) => {
                    push!(or_stop!(instances.attribute(local!(slot), name)));
                    go!(after 2)
                }
                Op::LoadLocalItem(slot, key) => {
                    push!(or_stop!(find(heap, local!(slot), key).flatten()));
                    go!(after 3)
                }
                Op::LoadMethod(name) => {
                    let (callable, receiver) = or_stop!(instances.method(top!(0), name));
                    push!(receiver);
                    top!(1) = callable;
                }
                Op::LoadLocalMethod(slot, name) => {
                    let found = or_stop!(instances.method(local!(slot), name));
                    *or_stop!(or_stop!(slots.get_mut(height..)).first_chunk_mut::<2>()) = found.into();
                    height = height.wrapping_add(2);
                    go!(after 2)
                }
                // Handlers often store the value that is already there, which needs no write.
                Op::StoreAttribute(name)
                    if instances.attribute(top!(0), name) == Some(top!(1))
                        && name != name!("__class__")
                        && name != name!("__dict__") =>
                {
                    discard!(2)
                }
                Op::StoreItem if get(heap, top!(1), top!(0)).flatten() == Some(top!(2)) => discard!(3),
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
                Op::BinaryWith(op, right) => {
                    let Value::Int(left) = &mut top!(0) else { break };
                    *left = or_stop!(small_arithmetic(op, *left, right));
                    go!(after 2)
                }
                Op::Other(OtherOp::Unary(UnaryOp::Minus)) => {
                    let Value::Int(number) = &mut top!(0) else { break };
                    *number = or_stop!(number.checked_neg());
                }
                Op::CompareWithAndJumpIf(relation, wanted, target, right) => {
                    let holds = or_stop!(compare(heap, &self.program.names, relation, top!(0), right));
                    discard!(1);
                    jump_if!(holds == wanted, target, after 3)
                }
                Op::Compare(relation) => {
                    top!(1) =
                        Value::Bool(or_stop!(compare(heap, &self.program.names, relation, top!(1), top!(0))));
                    discard!(1);
                }
                Op::CompareAndJumpIf(relation, wanted, target) => {
                    let holds = or_stop!(compare(heap, &self.program.names, relation, top!(1), top!(0)));
                    discard!(2);
                    jump_if!(holds == wanted, target, after 2)
                }
                Op::Is { negated } => {
                    let (left, right) = (top!(1), top!(0));
                    top!(1) = Value::Bool((left == right) != negated);
                    discard!(1);
                }
                Op::IsAndJumpIf(wanted, target, right) => {
                    let is_same = top!(0) == right;
                    discard!(1);
                    jump_if!(is_same == wanted, target, after 3)
                }
                Op::In { negated } => {
                    top!(1) = Value::Bool(or_stop!(get(heap, top!(0), top!(1))).is_some() != negated);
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
                    let given = (count as usize).wrapping_add(usize::from(is_method));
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
                    let omitted = (or_stop!(code.plain_parameters) as usize).wrapping_sub(given);
                    if omitted > function.defaults.len()
                        || lacks_receiver != receiver.is_set()
                        || code.locals.len() > MAX_LOCALS
                        || self.callers.len() >= self.machine.recursion_limit
                        || height.wrapping_add(self.blocks.len()) > MAX_STACK_VALUES - MAX_LOCALS
                        || height.wrapping_add(STACK_ROOM) > slots.len()
                    {
                        break;
                    }
                    base = callee.wrapping_add(1);
                    if lacks_receiver {
                        slots[base] = receiver;
                    }
                    if given < code.locals.len() {
                        let mut defaults = function.defaults[function.defaults.len() - omitted..].iter();
                        for local in &mut slots[height..base + code.locals.len()] {
                            *local = defaults.next().copied().unwrap_or(Value::Unset);
                        }
                        height = base + code.locals.len();
                    }
                    self.callers.push(Frame { next_op: next_op.wrapping_add(1), ..self.frame });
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
                    slots[base.wrapping_sub(1)] = or_stop!(top!(0).if_set());
                    height = base;
                    self.blocks.truncate(self.frame.first_block);
                    self.frame = or_stop!(self.callers.pop());
                    base = self.frame.base;
                    go!(self.frame.next_op, after 1)
                }
                _ => break,
            }
            go!(after 1)
        }
        (self.frame.next_op, self.stack.height) = (next_op, height);
        allowed.abs_diff(deadline.wrapping_sub(next_op as i64))
    }
}

#[inline(always)]
fn ops_before(code: &Code, end: i64) -> &[Op] {
    if end >= code.ops.len() as i64 { &code.ops } else { &code.ops[..end.max(0) as usize] }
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

/// `Some(None)` means that the dictionary lacks the key, and `None` that the main loop must look it up.
#[inline(always)]
fn get(heap: &Heap, dict: Value, key: Value) -> Option<Option<Value>> {
    as_dict(heap, dict)?.find_quickly(heap.quick_hash(key)?, key)
}

#[inline(always)]
fn global(heap: &Heap, globals: Value, builtins: Value, name: Name) -> Option<Value> {
    match find(heap, globals, name)? {
        None => find(heap, builtins, name)?,
        found => found,
    }
}

/// Looks up attributes. It remembers the last instance, which is nearly always `self`.
struct Instances<'a> {
    heap: &'a Heap,
    last: Option<(Handle, &'a Dict, &'a Class)>,
}

impl<'a> Instances<'a> {
    /// The attributes and the class of an instance whose class has no hooks or descriptors.
    #[inline(always)]
    fn plain(&mut self, object: Value) -> Option<(&'a Dict, &'a Class)> {
        let Value::Object(handle) = object else { return None };
        if self.last.is_none_or(|(last, ..)| last != handle) {
            let Object::Instance(instance) = self.heap.arena.get(handle) else { return None };
            let class = Some(self.heap.class(instance.class)).filter(|class| !class.intercepts)?;
            self.last = Some((handle, as_dict(self.heap, instance.attributes)?, class));
        }
        self.last.map(|(_, attributes, class)| (attributes, class))
    }

    #[inline(always)]
    fn attribute(&mut self, object: Value, name: Name) -> Option<Value> {
        self.plain(object)?.0.find_quickly(name.hash.into(), name.value())?
    }

    /// The callable and the receiver, if the object or its own class has the attribute.
    #[inline(always)]
    fn method(&mut self, object: Value, name: Name) -> Option<(Value, Value)> {
        let heap = self.heap;
        let class = match self.plain(object) {
            Some((attributes, class)) => match attributes.find_quickly(name.hash.into(), name.value())? {
                Some(own) => return Some((own, Value::Unset)),
                None => class,
            },
            None => match heap.get(object) {
                Object::Dict(_) => heap.class(types::DICT),
                Object::List(_) => heap.class(types::LIST),
                _ => return None,
            },
        };
        let found = find(heap, class.attributes, name)??;
        let is_method = match found {
            Value::Native(native) => native.is_method() && !native.is_getter(),
            _ => matches!(heap.get(found), Object::Function(_)),
        };
        is_method.then_some((found, object))
    }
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
fn compare(heap: &Heap, names: &Interner, relation: Relation, left: Value, right: Value) -> Option<bool> {
    let is_equal = match (left, right) {
        (Value::Int(a), Value::Int(b)) => return Some(relation.holds(a.cmp(&b))),
        (Value::Object(a), Value::Object(b)) if names.contains(a) && names.contains(b) => a == b,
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
        (NativeId::DICT_GET, &[dict, key, ref default @ ..]) if default.len() <= 1 => {
            Some(get(heap, dict, key)?.or(default.first().copied()).unwrap_or(Value::None))
        }
        (NativeId::LEN, &[container]) => match heap.get(container) {
            Object::List(items) | Object::Tuple(items) => Some(items.len().into()),
            Object::Dict(dict) => Some(dict.length().into()),
            _ => None,
        },
        _ => None,
    }
}
