//! The less frequent instructions.

use super::Vm;
use crate::bytecode::{Access, CodeId, MatchStep, Op, OtherOp};
use crate::fault::{Fault, Outcome, raise, type_error, value_error};
use crate::heap::{Block, Dict, Entry, Function, Object, Value};
use crate::names::{Name, name};
use crate::syntax::ast::{Collection, Literal};
use crate::types;

impl Vm<'_> {
    #[inline(never)]
    pub(super) fn execute(&mut self, op: &OtherOp) -> Outcome<()> {
        match *op {
            OtherOp::DeleteLocal(slot) => {
                let old = std::mem::replace(self.local(slot), Value::Unset);
                self.bound(old, slot)?;
            }
            OtherOp::StoreCell(slot) => {
                let cell = *self.local(slot);
                *self.heap.cell_mut(cell) = self.pop();
            }
            OtherOp::DeleteCell(slot) => {
                let cell = *self.local(slot);
                let old = std::mem::replace(self.heap.cell_mut(cell), Value::Unset);
                self.bound(old, slot)?;
            }
            OtherOp::Global(access, name) => self.access_global(access, name)?,
            OtherOp::ClassVariable(access, name) => self.access_class_variable(access, name)?,
            OtherOp::DeleteAttribute(name) => {
                let object = self.pop();
                self.set_attribute(object, name, Value::Unset)?;
            }
            OtherOp::DeleteItem => {
                let (container, key) = self.pop_pair();
                self.delete_item(container, key)?;
            }
            OtherOp::Append(depth) => match (self.pop(), self.peek(depth)) {
                (item, set) if self.heap.class_of(set) == types::SET => self.set_add(set, item)?,
                (item, list) => self.append(list, item),
            },
            OtherOp::Extend => match (self.pop(), self.peek(0)) {
                (items, set) if self.heap.class_of(set) == types::SET => {
                    self.nested(|vm| vm.set_update(set, items))?
                }
                (scalar @ (Value::None | Value::Bool(_) | Value::Int(_) | Value::Float(_)), _) => {
                    return self.not_spreadable(scalar);
                }
                (items, list) => self.nested(|vm| vm.extend(list, items))?,
            },
            OtherOp::Insert(depth) => {
                let (key, value) = self.pop_pair();
                self.dict_insert(self.peek(depth), key, value)?;
            }
            OtherOp::Merge { in_call } => self.merge(in_call)?,
            OtherOp::Unpack { count, star } => {
                self.unpack(count as usize, star.map(|index| index as usize))?
            }
            OtherOp::Try { handler, consumed } => {
                self.blocks.push(Block::Try {
                    handler,
                    height: self.stack.len() - self.frame.base - consumed as usize,
                });
            }
            OtherOp::Annotate => {
                let (annotator, function) = (self.pop(), self.peek(0));
                self.heap.function_mut(function).annotator = annotator;
            }
            OtherOp::DropIterator => self.drop_iterator()?,
            OtherOp::PopBlock => _ = self.blocks.pop(),
            OtherOp::Raise { has_cause } => {
                let (cause, raised) = (has_cause.then(|| self.pop()), self.pop());
                return self.raise_from(raised, cause);
            }
            OtherOp::Reraise => {
                return match self.handled_exception() {
                    Some(exception) => Err(Box::new(Fault::Reraised(exception))),
                    None => raise(types::RUNTIME_ERROR, "No active exception to reraise"),
                };
            }
            OtherOp::Match(step, failed) => {
                if !self.match_step(step)? {
                    self.jump(failed);
                }
            }
            OtherOp::Literal(index) => {
                self.produce(|vm| vm.literal(&vm.frame.code.literals[index as usize]))?
            }
            OtherOp::LoadBuiltin(name) => self.produce(|vm| vm.builtin(name))?,
            OtherOp::Unary(op) => self.transform(|vm, operand| vm.unary(op, operand))?,
            OtherOp::Build(kind, count) => self.produce(|vm| vm.build(kind, count))?,
            OtherOp::BuildDict(count) => self.produce(|vm| vm.build_dict(count as usize))?,
            OtherOp::BuildString(count) => {
                self.produce(|vm| vm.pop_for(count as usize, |vm, parts| vm.join("", parts)))?
            }
            OtherOp::BuildSlice => self.transform(|vm, step| {
                let (start, stop) = vm.pop_pair();
                Ok(vm.heap.add(Object::Slice([start, stop, step])))
            })?,
            OtherOp::Format { conversion, has_spec } => {
                let spec = if has_spec { self.pop() } else { name!("").value() };
                self.transform(|vm, value| {
                    vm.convert(value, conversion).and_then(|value| vm.format(value, spec))
                })?;
            }
            OtherOp::Iterate => self.transform(Self::iterate)?,
            OtherOp::Await => self.transform(Self::awaitable)?,
            OtherOp::MakeFunction(code, defaults) => {
                self.produce(|vm| Ok(vm.make_function(code, defaults)))?
            }
            OtherOp::MatchException => {
                self.transform(|vm, class| vm.catches(class, vm.peek(0)).map(Value::Bool))?
            }
            OtherOp::Import(name) => self.produce(|vm| vm.import(name))?,
            OtherOp::ImportFrom(name) => self.produce(|vm| vm.import_from(vm.peek(0), name))?,
        }
        Ok(())
    }

    /// Pushes the result of an operation.
    #[inline(never)]
    fn produce(&mut self, operation: impl FnOnce(&mut Self) -> Outcome) -> Outcome<()> {
        operation(self).map(|value| self.push(value))
    }

    /// Replaces the top of the stack with the result of an operation on it.
    fn transform(&mut self, operation: impl FnOnce(&mut Self, Value) -> Outcome) -> Outcome<()> {
        let operand = self.pop();
        self.produce(|vm| operation(vm, operand))
    }

    fn literal(&mut self, literal: &Literal) -> Outcome {
        match literal {
            Literal::Int(number) => self.heap.new_int(number.clone()),
            Literal::Bytes(bytes) => {
                self.charge_scan(bytes.len())?;
                self.heap.new_bytes(&bytes.iter().copied().map(char::from).collect::<String>())
            }
            _ => unreachable!("the other literals are constants"),
        }
    }

    fn access_global(&mut self, access: Access, name: Name) -> Outcome<()> {
        let globals = self.frame.globals;
        let found = match access {
            Access::Load => self.heap.lookup(globals, name).map(|value| self.push(value)),
            Access::Delete => self.heap.remove(globals, name).map(drop),
            Access::Store => self.stack.pop().map(|value| self.heap.store(globals, name, value)),
        };
        found.map_or_else(|| self.undefined(name).map(drop), Ok)
    }

    fn access_class_variable(&mut self, access: Access, name: Name) -> Outcome<()> {
        let namespace = *self.local(0);
        match access {
            Access::Load => self.produce(|vm| match vm.heap.lookup(vm.heap.payload(namespace), name) {
                Some(value) => Ok(value),
                None if vm.heap.name_text(name).starts_with('_') => {
                    vm.access_global(access, name).map(|()| vm.pop())
                }
                None => vm.global(name),
            }),
            Access::Store => {
                let value = self.pop();
                self.set_item(namespace, name.value(), value)
            }
            Access::Delete => self.delete_item(namespace, name.value()),
        }
    }

    pub(super) fn build(&mut self, kind: Collection, count: u32) -> Outcome {
        let items = self.pop_many(count);
        match kind {
            Collection::List => Ok(self.heap.new_list(items)),
            Collection::Tuple => Ok(self.heap.new_tuple(items)),
            Collection::Set => {
                let set = self.heap.new_set(false);
                items.into_iter().try_for_each(|item| self.set_add(set, item)).map(|()| set)
            }
        }
    }

    fn build_dict(&mut self, count: usize) -> Outcome {
        let first = self.stack.len() - 2 * count;
        if let Some(entries) = self.distinct_entries(&self.stack[first..]) {
            self.stack.truncate(first);
            self.charge(count as u64)?;
            let dict = Dict::of_distinct(entries, &mut self.heap.meter);
            return Ok(self.heap.add(Object::Dict(dict)));
        }
        let dict = self.heap.add(Object::Dict(Dict::with_capacity(count)));
        for key in (first..self.stack.len()).step_by(2) {
            self.dict_insert(dict, self.stack[key], self.stack[key + 1])?;
        }
        self.stack.truncate(first);
        Ok(dict)
    }

    /// The entries of a short display such as `{"a": 1, "b": 2}`, unless a key may be repeated or is slow to hash.
    fn distinct_entries(&self, keys_and_values: &[Value]) -> Option<Vec<Entry>> {
        const MAX_ENTRIES: usize = 16;
        let pairs = Some(keys_and_values.as_chunks().0).filter(|pairs| pairs.len() <= MAX_ENTRIES)?;
        let mut entries: Vec<Entry> = Vec::with_capacity(pairs.len());
        // A one-word Bloom filter spares most keys the comparison with all earlier ones.
        let mut seen = 0_u64;
        for &[key, value] in pairs {
            let hash = self.heap.quick_hash(key)?;
            let bit = 1 << (hash & 63);
            if seen & bit != 0 && entries.iter().any(|it| it.hash == hash) {
                return None;
            }
            seen |= bit;
            entries.push(Entry { hash, key, value });
        }
        Some(entries)
    }

    #[cold]
    fn not_spreadable(&mut self, value: Value) -> Outcome<()> {
        if matches!(self.frame.code.ops[self.frame.next_op], Op::CallUnpacked { .. })
            && self.heap.list(self.peek(0)).is_empty()
        {
            return self.call_builtin(name!("_bad_star_argument"), &[self.peek(1), value]).map(drop);
        }
        self.wrong_type("Value after * must be an iterable, not {}", &[value])
    }

    fn merge(&mut self, in_call: bool) -> Outcome<()> {
        let (mapping, dict) = (self.pop(), self.peek(0));
        if self.heap.merge_quickly(dict, mapping) {
            return Ok(());
        }
        let Some(entries) = self.mapping_entries(mapping)? else {
            return self.wrong_type("'{}' object is not a mapping", &[mapping]);
        };
        for (key, value) in entries {
            if in_call && self.dict_get(dict, key)?.is_some() {
                return self.call_builtin(name!("_repeated_keyword"), &[self.peek(2), key]).map(drop);
            }
            self.dict_insert(dict, key, value)?;
        }
        Ok(())
    }

    fn make_function(&mut self, code: CodeId, defaults: u32) -> Value {
        let cells =
            self.program.code(code).captures.iter().map(|capture| *self.local(capture.outer)).collect();
        let function = Function {
            code,
            globals: self.frame.globals,
            defaults: self.pop_many(defaults),
            cells,
            annotator: Value::Unset,
            shortcut: None,
            shortcut_data: Value::Unset,
            attributes: Value::Unset,
        };
        self.heap.add(Object::Function(Box::new(function)))
    }

    fn unpack(&mut self, count: usize, star: Option<usize>) -> Outcome<()> {
        let source = self.pop();
        if let Object::Tuple(items) | Object::List(items) = self.heap.get(source)
            && items.len() == count
            && star.is_none()
        {
            self.stack.extend(items.iter().rev().copied());
            return Ok(());
        }
        let Some(iterator) = self.try_iterate(source)? else {
            return self.wrong_type("cannot unpack non-iterable {} object", &[source]);
        };
        let mut items =
            self.nested(|vm| vm.take(iterator, if star.is_some() { usize::MAX } else { count + 1 }))?;
        let (got, needed) = (items.len(), count - usize::from(star.is_some()));
        if got < needed {
            let at_least = if star.is_some() { "at least " } else { "" };
            return value_error(format!(
                "not enough values to unpack (expected {at_least}{needed}, got {got})"
            ));
        }
        if let Some(star) = star {
            let rest = self.heap.new_list(items.drain(star..star + got - needed).collect());
            items.insert(star, rest);
        } else if got > count {
            return value_error(format!("too many values to unpack (expected {count})"));
        }
        self.stack.extend(items.iter().rev().copied());
        Ok(())
    }

    #[inline(never)]
    fn match_step(&mut self, step: MatchStep) -> Outcome<bool> {
        let top = self.pop();
        let found = match step {
            MatchStep::Mapping => return Ok(self.heap.special(top, name!("__match_mapping__")).is_some()),
            MatchStep::Sequence { .. } if self.heap.special(top, name!("__match_sequence__")).is_none() => {
                None
            }
            MatchStep::Sequence { length, has_star: true } => {
                return Ok(self.length(top)? >= i64::from(length) - 1);
            }
            MatchStep::Sequence { length, .. } => return Ok(self.length(top)? == i64::from(length)),
            MatchStep::Instance if self.heap.as_class(top).is_none() => {
                return type_error("called match pattern must be a type");
            }
            MatchStep::Instance => {
                let subject = self.pop();
                return self.is_instance(subject, top);
            }
            MatchStep::Key => {
                let subject = self.pop();
                if self.contains(subject, top)? { Some(self.item(subject, top)?) } else { None }
            }
            MatchStep::Field => {
                let (subject, class) = self.pop_pair();
                let field = if let Value::Int(_) = top {
                    self.call_builtin(name!("_match_field"), &[class, top])?
                } else {
                    top
                };
                match self.heap.as_name(field) {
                    Some(name) => self.optional_attribute(subject, name)?,
                    None => Some(subject),
                }
            }
        };
        self.stack.extend(found);
        Ok(found.is_some())
    }
}
