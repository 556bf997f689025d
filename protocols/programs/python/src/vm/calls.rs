//! Calls functions and binds their arguments.
//!
//! A call starts with the callable on the stack at index `callee`, followed by the positional arguments and then the values of the
//! keyword arguments. For a Python function, those stack entries become its first local variables.

use super::interpreter::Exit;
use super::{Frame, Vm};
use crate::builtins::{Args, NativeId};
use crate::bytecode::{Code, CodeId, HostCall};
use crate::fault::{Outcome, limit, raise, type_error, unsupported};
use crate::heap::{Dict, Generator, GeneratorState, Object, Value};
use crate::limits::MAX_STACK_VALUES;
use crate::names::{Name, name};
use crate::types;

/// The result of a call that has finished, or `None` if the call has pushed a frame that is still to run.
pub type Begun = Outcome<Option<Value>>;

fn plural(count: usize) -> &'static str {
    if count == 1 { "" } else { "s" }
}

impl Vm<'_> {
    pub fn call(&mut self, callable: Value, args: &[Value]) -> Outcome {
        self.call_with(callable, Value::Unset, args, &[])
    }

    /// Calls with `receiver` as the first argument, unless it is unset. `keywords` names the last of `args`.
    pub fn call_with(
        &mut self,
        callable: Value,
        receiver: Value,
        args: &[Value],
        keywords: &[Name],
    ) -> Outcome {
        let callee = self.stack.len();
        self.push(callable);
        self.stack.extend(receiver.if_set());
        self.stack.extend_from_slice(args);
        let begun = self.nested(|vm| vm.begin_call(callee, keywords));
        self.finish_call(callee, begun)
    }

    pub(super) fn finish_call(&mut self, callee: usize, begun: Begun) -> Outcome {
        match begun.inspect_err(|_| self.stack.truncate(callee))? {
            Some(result) => {
                // The native caller may keep a generator that it made.
                if let Object::Generator(_) = self.heap.get(result) {
                    self.heap.generator_mut(result).is_temporary = false;
                }
                Ok(result)
            }
            None => self
                .nested(|vm| vm.run_frame(Ok(())))
                .map(|(Exit::Returned(result) | Exit::Yielded(result))| result),
        }
    }

    pub fn call_method(&mut self, object: Value, name: Name, args: &[Value]) -> Outcome {
        let (callable, receiver) = self.method(object, name)?;
        self.call_with(callable, receiver, args, &[])
    }

    /// Calls a special method, if the object's class has it.
    #[inline(never)]
    pub fn call_special(&mut self, object: Value, name: Name, args: &[Value]) -> Outcome<Option<Value>> {
        let Some(method) = self.heap.special(object, name).and_then(Value::if_given) else { return Ok(None) };
        let (callable, receiver) = self.bind(method, object, self.heap.class_of(object))?;
        self.call_with(callable, receiver, args, &[]).map(Some)
    }

    /// Calls a special method on a value whose class is not built in: an instance, a class or an unknown value.
    pub fn call_override(&mut self, object: Value, name: Name, args: &[Value]) -> Outcome<Option<Value>> {
        if self.can_override(object) { self.call_special(object, name, args) } else { Ok(None) }
    }

    #[inline]
    pub(super) fn can_override(&self, value: Value) -> bool {
        matches!(self.heap.get(value), Object::Instance(_) | Object::Class(_) | Object::Unknown(_))
    }

    #[inline(never)]
    pub(super) fn begin_unpacked_call(&mut self, has_keywords: bool) -> Begun {
        let (dict, list) = (has_keywords.then(|| self.pop()), self.pop());
        let callee = self.stack.len() - 1;
        let positional = self.collect(list)?;
        self.stack.extend(positional);
        let mut keywords = Vec::new();
        for entry in dict.iter().flat_map(|&dict| self.heap.dict(dict).iter()) {
            let Some(name) = self.heap.as_name(entry.key) else {
                return type_error("keywords must be strings");
            };
            keywords.push(name);
            self.stack.push(entry.value);
        }
        self.begin_call(callee, &keywords)
    }

    #[inline(never)]
    pub(super) fn begin_call(&mut self, callee: usize, keywords: &[Name]) -> Begun {
        loop {
            let callable = self.stack[callee];
            let target = match (callable, self.heap.get(callable)) {
                (Value::Native(native), _) => return self.call_native(native, callee, keywords).map(Some),
                (_, Object::Function(function)) => {
                    let (id, globals) = (function.code, function.globals);
                    if let Some(shortcut) = function.shortcut
                        && let Some(result) = self.try_shortcut(shortcut, callee, keywords)?
                    {
                        return Ok(Some(result));
                    }
                    let code = self.program.code(id);
                    return match code.host_call {
                        Some(call)
                            if keywords.is_empty() && self.stack.len() == callee + 1 + code.locals.len() =>
                        {
                            self.charge(code.ops.len() as u64)?;
                            self.forward_to_host(call, callee).map(Some)
                        }
                        _ => self.enter(id, globals, callee, keywords),
                    };
                }
                (_, &Object::Method { function, receiver }) => (function, receiver),
                (Value::Object(handle), Object::Class(class)) if class.metaclass == types::TYPE => {
                    return self.begin_instance(handle, callee, keywords);
                }
                _ => match self.heap.special(callable, name!("__call__")) {
                    Some(Value::Native(_)) if let Some(class) = self.heap.as_class(callable) => {
                        return self.begin_instance(class, callee, keywords);
                    }
                    Some(method) => self.bind(method, callable, self.heap.class_of(callable))?,
                    None => return self.wrong_type("'{}' object is not callable", &[callable]),
                },
            };
            self.redirect(callee, target)?;
        }
    }

    fn forward_to_host(&mut self, call: HostCall, callee: usize) -> Outcome {
        self.check_call_depth()?;
        let name = self.program.names.text(call.name);
        let result = self.pop_for(self.stack.len() - callee - 1, |vm, args| vm.call_host(name, args));
        self.stack.truncate(callee);
        result.map(|result| if call.returns_result { result } else { Value::None })
    }

    /// Replaces the callable of a call, and inserts its receiver if it has one.
    pub(super) fn redirect(&mut self, callee: usize, (callable, receiver): (Value, Value)) -> Outcome<()> {
        self.stack[callee] = callable;
        if receiver.is_set() {
            self.stack.insert(callee + 1, receiver);
        }
        self.charge(1 + (self.stack.len() - callee) as u64 / 8)
    }

    #[inline(never)]
    pub(super) fn call_native(&mut self, native: NativeId, callee: usize, keywords: &[Name]) -> Outcome {
        let given = &self.stack[callee + 1..];
        let (mut few, many) = ([Value::Unset; 5], given.get(5).map(|_| given.to_vec()));
        let values = many.as_deref().unwrap_or_else(|| {
            few[..given.len()].copy_from_slice(given);
            &few[..given.len()]
        });
        self.stack.truncate(callee);
        self.heap.meter.record_steps(values.len() as u64 / 4);

        if self.heap.watch.is_some()
            && keywords.is_empty()
            && let Some(result) = self.unknown_call(native, values)
        {
            return Ok(result);
        }
        self.nested(|vm| native.call(vm, Args::new(values, keywords)))
            .inspect_err(|_| self.observe_all(values))
    }

    #[inline(never)]
    fn enter(&mut self, id: CodeId, globals: Value, callee: usize, keywords: &[Name]) -> Begun {
        let (code, function, base) = (self.program.code(id), self.stack[callee], callee + 1);
        let (signature, given) = (&code.signature, self.stack.len() - base);
        let is_exact = given == signature.positional && given == signature.named && keywords.is_empty();
        if !is_exact || signature.has_rest || signature.has_keywords {
            self.bind_arguments(code, base, keywords)?;
        }
        self.heap.meter.record_steps(1 + code.locals.len() as u64 / 8);
        self.stack.resize(base + code.locals.len());
        for &slot in &code.cells {
            let local = &mut self.stack[base + slot as usize];
            *local = self.heap.add(Object::Cell(*local));
        }
        for (index, capture) in code.captures.iter().enumerate() {
            self.stack[base + capture.inner as usize] = self.heap.function(function).cells[index];
        }
        if !code.is_generator && !code.is_async {
            self.check_call_depth()?;
            self.push_frame(id, globals, base);
            return Ok(None);
        }
        let stack = self.stack.split_off(base);
        self.pop();
        let generator = Generator {
            code: id,
            globals,
            is_coroutine: code.is_async,
            is_temporary: self.is_starting_loop(),
            state: GeneratorState::Suspended,
            next_op: 0,
            stack,
            blocks: Vec::new(),
        };
        let generator = self.heap.add(Object::Generator(Box::new(generator)));
        if code.is_generator && code.is_async {
            return self.call_builtin(name!("_AsyncGenerator"), &[generator]).map(Some);
        }
        Ok(Some(generator))
    }

    pub(super) fn check_call_depth(&self) -> Outcome<()> {
        if self.callers.len() >= self.machine.recursion_limit {
            return raise(types::RECURSION_ERROR, "maximum recursion depth exceeded");
        }
        if self.stack.len() + self.blocks.len() > MAX_STACK_VALUES {
            return limit(format!(
                "too deeply nested: the active calls hold at most {MAX_STACK_VALUES} values"
            ));
        }
        Ok(())
    }

    #[inline]
    pub(super) fn push_frame(&mut self, id: CodeId, globals: Value, base: usize) {
        self.callers.push(self.frame);
        self.frame = Frame {
            code: self.program.code(id),
            globals,
            id,
            next_op: 0,
            base,
            first_block: self.blocks.len(),
            instance: Value::Unset,
        };
    }

    /// Rearranges the arguments from `base` up into the order of the parameters.
    #[inline(never)]
    fn bind_arguments(&mut self, code: &Code, base: usize, keywords: &[Name]) -> Outcome<()> {
        let (signature, function) = (code.signature, self.stack[base - 1]);
        self.charge(2 + (signature.named as u64 / 4 + 1) * (keywords.len() as u64 + 1))?;
        let keyword_values = self.pop_many(keywords.len() as u32);
        let given = self.stack.len() - base;

        let rest = self.stack.split_off(base + given.min(signature.positional));
        self.stack.resize(base + signature.named);
        self.stack.extend(signature.has_rest.then(|| self.heap.new_tuple(rest)));
        self.stack.extend(
            signature
                .has_keywords
                .then(|| self.heap.add(Object::Dict(Dict::with_capacity(keywords.len().min(8))))),
        );
        for (&keyword, value) in keywords.iter().zip(keyword_values) {
            let text = || self.heap.name_text(keyword);
            let is_keyword = |&name: &Name| {
                name.hash == keyword.hash && (name == keyword || self.heap.name_text(name) == text())
            };
            let problem = match code.locals[..signature.named].iter().position(is_keyword) {
                Some(slot) if slot >= signature.positional_only => {
                    if !std::mem::replace(&mut self.stack[base + slot], value).is_set() {
                        continue;
                    }
                    "multiple values for argument"
                }
                _ if signature.has_keywords => {
                    self.heap.store(self.peek(0), keyword, value);
                    continue;
                }
                Some(_) => return self.misplaced_keywords(code, keywords),
                None if code.is_library => {
                    return unsupported(&format!("the argument '{}' of {}", text(), code.qualified_name));
                }
                None => "an unexpected keyword argument",
            };
            return type_error(format!("{}() got {problem} '{}'", code.qualified_name, text()));
        }
        if given > signature.positional && !signature.has_rest {
            return self.too_many_arguments(code, function, given, keywords.len());
        }
        let parameters = &mut self.stack[base..base + signature.named];
        for (parameter, &default) in
            parameters.iter_mut().rev().zip(self.heap.function(function).defaults.iter().rev())
        {
            *parameter = parameter.or(default);
        }
        match parameters.iter().position(|parameter| !parameter.is_set()) {
            Some(first) => self.missing_arguments(code, base, first),
            None => Ok(()),
        }
    }

    #[cold]
    fn too_many_arguments(
        &self,
        code: &Code,
        function: Value,
        given: usize,
        by_keyword: usize,
    ) -> Outcome<()> {
        let (min, max) =
            (code.signature.named - self.heap.function(function).defaults.len(), code.signature.positional);
        let (count, ending) =
            if min < max { (format!("from {min} to {max}"), "s") } else { (max.to_string(), plural(max)) };
        let given = match (given, if code.signature.has_keywords { 0 } else { by_keyword }) {
            (1, 0) => "1 was".to_owned(),
            (_, 0) => format!("{given} were"),
            (_, more) => format!(
                "{given} positional argument{} (and {more} keyword-only argument{}) were",
                plural(given),
                plural(more)
            ),
        };
        type_error(format!(
            "{}() takes {count} positional argument{ending} but {given} given",
            code.qualified_name
        ))
    }

    #[cold]
    fn misplaced_keywords(&self, code: &Code, keywords: &[Name]) -> Outcome<()> {
        let misplaced = code.locals[..code.signature.positional_only]
            .iter()
            .filter(|name| keywords.iter().any(|keyword| keyword.hash == name.hash));
        let names: Vec<_> = misplaced.map(|&name| self.heap.name_text(name)).collect();
        type_error(format!(
            "{}() got some positional-only arguments passed as keyword arguments: '{}'",
            code.qualified_name,
            names.join(", ")
        ))
    }

    #[cold]
    fn missing_arguments(&self, code: &Code, base: usize, first: usize) -> Outcome<()> {
        let signature = code.signature;
        let (kind, end) = if first < signature.positional {
            ("positional", signature.positional)
        } else {
            ("keyword-only", signature.named)
        };
        let slots = (first..end).filter(|slot| !self.stack[base + slot].is_set());
        let names: Vec<_> =
            slots.map(|slot| format!("'{}'", self.heap.name_text(code.locals[slot]))).collect();
        let list = match &names[..] {
            [others @ .., last] if others.len() > 1 => format!("{}, and {last}", others.join(", ")),
            _ => names.join(" and "),
        };
        let count = names.len();
        type_error(format!(
            "{}() missing {count} required {kind} argument{}: {list}",
            code.qualified_name,
            plural(count)
        ))
    }
}
