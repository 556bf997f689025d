//! The inner loop, which runs the common cases of the common instructions.
//!
//! Nothing here fails or allocates, so the loop keeps its state in registers. It stops before any instruction
//! that needs more, and the main loop runs that one in full.

use super::numbers::small_arithmetic;
use super::quick::{self, Attribute, Instances, call_native, compare, find, global, item, truth};
use super::{Frame, Vm};
use crate::bytecode::{Code, Op, OtherOp};
use crate::heap::{IterKind, Object, Value};
use crate::limits::MAX_STACK_VALUES;
use crate::syntax::ast::{Relation, UnaryOp};

/// The main loop calls a property at a greater depth, so that an endless recursion meets the limit on nesting.
const MAX_GETTER_DEPTH: usize = 32;
/// A function with more local variables is called by the main loop, which charges for them.
const MAX_LOCALS: usize = 32;
/// If the stack has less room than this, the inner loop may have stopped only for that reason.
pub(super) const STACK_ROOM: usize = MAX_LOCALS + 2;

impl Vm<'_> {
    /// Runs simple instructions until at least `max_steps` are used, and returns how many were. It does not return from the frame
    /// that has `entry` callers.
    #[inline(never)]
    pub(super) fn run_simple(&mut self, entry: usize, max_steps: u64) -> u64 {
        let (mut heap, slots, mut height) = (&*self.heap, &mut self.stack.slots[..], self.stack.height);
        let (mut next_op, mut base) = (self.frame.next_op, self.frame.base);
        // `deadline` is the index at which the steps run out if no jump is taken. `ops` ends there too, so the loop needs no counter.
        let allowed = max_steps.min(i64::MAX as u64 / 2) as i64;
        let mut deadline = allowed.wrapping_add(next_op as i64);
        let mut ops = ops_before(self.frame.code, deadline);
        let mut instances = Instances::new(heap);
        let (reached, mut first_instruction) =
            (&mut self.machine.reached[..], self.frame.code.first_instruction);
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
        // Changes the heap, which ends the borrows of it.
        macro_rules! modify {
            ($change:expr) => {{
                $change;
                heap = &*self.heap;
                instances = Instances::new(heap);
            }};
        }
        macro_rules! has_room_for {
            ($code:expr) => {
                $code.locals.len() <= MAX_LOCALS
                    && self.callers.len() < self.machine.recursion_limit
                    && height.wrapping_add(self.blocks.len()) <= MAX_STACK_VALUES - MAX_LOCALS
                    && height.wrapping_add(STACK_ROOM) <= slots.len()
            };
        }
        // Starts a function whose local variables are at `base`, from a sequence of `$count` instructions.
        macro_rules! enter {
            ($function:expr, $code:expr, after $count:expr) => {{
                self.callers.push(Frame { next_op: next_op.wrapping_add($count), ..self.frame });
                self.frame = Frame {
                    code: $code,
                    globals: $function.globals,
                    id: $function.code,
                    next_op: 0,
                    base,
                    first_block: self.blocks.len(),
                    instance: Value::Unset,
                };
                first_instruction = $code.first_instruction;
                go!(0, after $count + 1)
            }};
        }
        // Evaluates to an attribute, or starts its getter, whose result will go to the stack at `$index`.
        macro_rules! attribute {
            ($object:expr, $name:expr, to $index:expr, after $count:expr) => {{
                let object = $object;
                match instances.attribute(object, $name) {
                    Some(value) => value,
                    None => match or_stop!(quick::attribute_via_class(heap, object, $name)) {
                        Attribute::Value(value) => value,
                        Attribute::Getter(getter) => {
                            let code = self.program.code(getter.code);
                            let is_shallow = self.callers.len() < MAX_GETTER_DEPTH;
                            if !(code.plain_parameters == Some(1) && is_shallow && has_room_for!(code)) {
                                break;
                            }
                            base = $index + 1;
                            height = base + code.locals.len();
                            slots[base] = object;
                            slots[base + 1..height].fill(Value::Unset);
                            enter!(getter, code, after $count)
                        }
                    },
                }
            }};
        }
        while let Some(op) = ops.get(next_op) {
            // Only the learner's instructions have flags. A fused sequence is on one line, so its first flag is enough.
            if let Some(flag) = reached.get_mut(first_instruction.wrapping_add(next_op)) {
                *flag = true;
            }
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
                    let index =
                        name.handle.index().wrapping_add(self.frame.code.first_cached_global as usize);
                    push!(or_stop!(or_stop!(cache.values.get(index)).if_set()));
                }
                Op::LoadGlobal(name) => {
                    push!(or_stop!(global(heap, self.frame.globals, self.machine.builtins, name)));
                }
                Op::LoadAttribute(name) => top!(0) = attribute!(top!(0), name, to height - 1, after 1),
                Op::LoadLocalAttribute(slot, name) => {
                    push!(attribute!(local!(slot), name, to height, after 2));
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
                Op::StoreAttribute(name) => {
                    let (value, object) = (top!(1), top!(0));
                    let (position, old) = or_stop!(instances.assignable(object, name));
                    if old != value {
                        let attributes = heap.attributes(object);
                        modify!(self.heap.dict_mut(attributes).entries[position].value = value);
                    }
                    discard!(2)
                }
                Op::StoreItem => {
                    let (value, dict) = (top!(2), top!(1));
                    let (position, old) = or_stop!(quick::locate(heap, dict, top!(0)).flatten());
                    if old != value {
                        modify!(self.heap.dict_mut(dict).entries[position].value = value);
                    }
                    discard!(3)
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
                Op::Is { .. } | Op::IsAndJumpIf(..) if heap.watch.is_some() => break,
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
                    top!(1) = Value::Bool(or_stop!(quick::contains(heap, top!(0), top!(1))) != negated);
                    discard!(1);
                }
                Op::InConstants(count, first) => {
                    let length = count as usize + 2;
                    // `ops` may end early, and the main loop would allocate a tuple. Single-stepping must allocate nothing extra.
                    let sequence = self.frame.code.ops.get(next_op..next_op + length);
                    let Some([_, others @ .., _, Op::In { negated }]) = sequence else { break };
                    let item = top!(0);
                    let equals = |constant| compare(heap, &self.program.names, Relation::Eq, item, constant);
                    let found = others.iter().try_fold(or_stop!(equals(first)), |found, op| match *op {
                        Op::Constant(constant) => Some(found || equals(constant)?),
                        _ => None,
                    });
                    top!(0) = Value::Bool(or_stop!(found) != *negated);
                    go!(after length)
                }
                Op::Swap(depth) => slots.swap(height - 1, height - 1 - depth as usize),
                Op::Reverse(count) => {
                    slots[height - count as usize..height].reverse();
                    go!(after 2)
                }
                Op::Other(OtherOp::Unpack { count: 2, star: None }) => {
                    let (Object::Tuple(items) | Object::List(items)) = heap.get(top!(0)) else { break };
                    let [first, second] = items[..] else { break };
                    push!(first);
                    top!(1) = second;
                }
                Op::Next(exhausted) => {
                    let iterator = top!(0);
                    let (item, position) = or_stop!(quick::next(heap, iterator));
                    match item {
                        Some(item) => push!(item),
                        None => discard!(1),
                    }
                    modify!(if let Some(Object::Iterator(state)) = self.heap.get_mut(iterator) {
                        state.position = position;
                        if item.is_none() {
                            state.kind = IterKind::Exhausted;
                        }
                    });
                    jump_if!(item.is_none(), exhausted, after 1)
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
                        || function.shortcut.is_some()
                        || lacks_receiver != receiver.is_set()
                        || !has_room_for!(code)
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
                    enter!(function, code, after 1)
                }
                Op::Return if self.callers.len() > entry && !self.frame.instance.is_set() => {
                    slots[base.wrapping_sub(1)] = or_stop!(top!(0).if_set());
                    height = base;
                    self.blocks.truncate(self.frame.first_block);
                    self.frame = or_stop!(self.callers.pop());
                    (base, first_instruction) = (self.frame.base, self.frame.code.first_instruction);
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
