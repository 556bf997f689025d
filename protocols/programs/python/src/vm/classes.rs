//! Makes classes and instances, and tests membership. The prelude has the rest of the `class` statement.

use super::Vm;
use super::calls::Begun;
use crate::fault::{Outcome, limit, type_error, unsupported};
use crate::heap::{Class, Deque, Handle, Object, Overrides, Value};
use crate::limits::{MAX_ANCESTORS, MAX_IDENTIFIER_BYTES};
use crate::names::{Name, name};
use crate::types;

impl Vm<'_> {
    pub fn expect_class(&self, value: Value) -> Outcome<Handle> {
        self.heap.as_class(value).map_or_else(|| self.wrong_type("expected a class, not '{}'", &[value]), Ok)
    }

    fn class_list(&mut self, classes: Value) -> Outcome<Vec<Handle>> {
        let classes = self.collect(classes)?;
        if classes.len() > MAX_ANCESTORS {
            return limit(format!(
                "too deeply nested: a class inherits from at most {MAX_ANCESTORS} classes"
            ));
        }
        classes.into_iter().map(|class| self.expect_class(class)).collect()
    }

    /// Makes a class that has no name or attributes yet.
    pub fn allocate_class(
        &mut self,
        metaclass: Value,
        bases: Value,
        ancestors: Value,
        slots: Value,
    ) -> Outcome {
        let (metaclass, bases, mro) =
            (self.expect_class(metaclass)?, self.class_list(bases)?, self.class_list(ancestors)?);
        if self.heap.class(metaclass).layout != types::TYPE {
            return type_error("a metaclass must be a subclass of 'type'");
        }
        let mut layout = types::OBJECT;
        for ancestor in mro
            .iter()
            .map(|&ancestor| self.heap.class(ancestor).layout)
            .filter(|&layout| layout != types::OBJECT)
        {
            if layout != types::OBJECT && layout != ancestor {
                return type_error("multiple bases have instance lay-out conflict");
            }
            layout = ancestor;
        }
        let slots = slots.if_given().unwrap_or(Value::Unset);
        let overrides = mro
            .iter()
            .map(|&ancestor| self.heap.class(ancestor).overrides)
            .fold(Overrides::default(), Overrides::union);
        let class = Class {
            name: String::new(),
            qualified_name: String::new(),
            metaclass,
            bases: bases.clone(),
            mro,
            subclasses: Vec::new(),
            attributes: self.heap.new_dict(),
            layout,
            constructor: None,
            slots,
            overrides,
            members: None,
        };
        let class = self.heap.allocate(Object::Class(Box::new(class)));
        self.heap.class_mut(class).mro.insert(0, class);
        for base in bases.into_iter().filter(|&base| !types::is_builtin(base)) {
            self.heap.class_mut(base).subclasses.push(class);
        }
        Ok(class.into())
    }

    /// Stores an attribute in a class, bypassing its metaclass.
    pub fn define(&mut self, class: Handle, name: Name, value: Value) -> Outcome<()> {
        let mut overrides = match self.heap.name_text(name) {
            "__del__" => return unsupported("the method __del__"),
            "__bases__" => return unsupported("assigning to __bases__"),
            key @ ("__name__" | "__qualname__") => {
                let is_qualified = key == "__qualname__";
                let text = self.expect_str(value)?.chars().take(MAX_IDENTIFIER_BYTES).collect();
                let class = self.heap.class_mut(class);
                *(if is_qualified { &mut class.qualified_name } else { &mut class.name }) = text;
                return Ok(());
            }
            key => Overrides::of_hook(key),
        };
        self.heap.store(self.heap.class(class).attributes, name, value);
        if self.is_data_descriptor(value) {
            overrides = overrides.union(Overrides::of_data_descriptor(name));
        }
        self.heap.note_changed_members(class, overrides);
        Ok(())
    }

    /// `type.__call__`
    pub fn instantiate(&mut self, class: Handle, args: &[Value], keywords: &[Name]) -> Outcome {
        let callee = self.stack.len();
        self.push(class.into());
        self.stack.extend_from_slice(args);
        let begun = self.nested(|vm| vm.begin_instance(class, callee, keywords));
        self.finish_call(callee, begun)
    }

    #[inline(never)]
    pub(super) fn begin_instance(&mut self, class: Handle, callee: usize, keywords: &[Name]) -> Begun {
        if let Some(constructor) = self.heap.class(class).constructor {
            return self.call_native(constructor, callee, keywords).map(Some);
        }
        let new = self.heap.inherited(class, 0, name!("__new__")).unwrap_or(Value::None);
        let is_plain = matches!(new, Value::Native(_)) && self.heap.class(class).layout == types::OBJECT;
        let instance = if is_plain {
            self.allocate_instance(class, &[], &[])?
        } else {
            let ((new, _), args) = (self.bind(new, Value::Unset, class)?, self.stack[callee + 1..].to_vec());
            self.call_with(new, class.into(), &args, keywords)?
        };
        let is_default = |init| matches!(init, Value::Native(native) if native.belongs_to(types::OBJECT));
        let init = self.heap.special(instance, name!("__init__"));
        let Some(init) = init.filter(|&init| !is_default(init) && self.heap.is_instance(instance, class))
        else {
            if is_plain && self.stack.len() > callee + 1 {
                return self.wrong_type("{}() takes no arguments", &[instance]);
            }
            self.stack.truncate(callee);
            return Ok(Some(instance));
        };
        let target = self.bind(init, instance, class)?;
        self.redirect(callee, target)?;
        match self.nested(|vm| vm.begin_call(callee, keywords))? {
            Some(returned) => self.result_of_call(returned, instance).map(Some),
            None => {
                self.frame.instance = instance;
                Ok(None)
            }
        }
    }

    /// What a call evaluates to. `instance` is set if the function was called as `__init__`.
    #[inline]
    pub(super) fn result_of_call(&self, returned: Value, instance: Value) -> Outcome {
        match (instance, returned) {
            (Value::Unset, result) | (result, Value::None) => Ok(result),
            _ => self.wrong_type("__init__() should return None, not '{}'", &[returned]),
        }
    }

    /// `__new__` of every built-in class except `type`.
    pub fn allocate_instance(&mut self, class: Handle, args: &[Value], keywords: &[Name]) -> Outcome {
        let &Class { layout, attributes, metaclass, .. } = self.heap.class(class);
        if metaclass != types::TYPE
            && let Some(methods) = self.heap.lookup(attributes, name!("__abstractmethods__"))
            && self.is_true(methods)?
        {
            return self.call_builtin(name!("_refuse_abstract"), &[class.into()]);
        }
        let payload = match layout {
            types::OBJECT => return Ok(self.heap.new_instance(class, Value::Unset)),
            types::BASE_EXCEPTION => {
                return Ok(self.heap.new_exception(class, &args[..args.len() - keywords.len()]));
            }
            types::LIST => self.heap.new_list(Vec::new()),
            types::DICT => self.heap.new_dict(),
            types::SET => self.heap.new_set(false),
            types::DEQUE => self.heap.add(Object::Deque(Deque::default())),
            types::INT | types::FLOAT | types::STR | types::BYTES | types::TUPLE | types::FROZENSET => {
                self.instantiate(layout, args, keywords)?
            }
            _ => return unsupported(&format!("creating an instance of '{}'", self.heap.class(class).name)),
        };
        if self.heap.class_of(payload) != layout {
            return self.wrong_type("__new__ made an object of the wrong type '{}'", &[payload]);
        }
        Ok(if class == layout { payload } else { self.heap.new_instance(class, payload) })
    }

    pub fn is_instance(&mut self, value: Value, classes: Value) -> Outcome<bool> {
        let problem = "isinstance() arg 2 must be a type, a tuple of types, or a union";
        self.belongs(value, self.heap.class_of(value), classes, name!("__instancecheck__"), problem)
    }

    pub fn is_subclass(&mut self, value: Value, classes: Value) -> Outcome<bool> {
        let Some(class) = self.heap.as_class(value) else {
            return type_error("issubclass() arg 1 must be a class");
        };
        let problem = "issubclass() arg 2 must be a class, a tuple of classes, or a union";
        self.belongs(value, class, classes, name!("__subclasscheck__"), problem)
    }

    fn belongs(
        &mut self,
        value: Value,
        class: Handle,
        classes: Value,
        hook: Name,
        problem: &str,
    ) -> Outcome<bool> {
        if let Object::Tuple(items) = self.heap.get(classes) {
            for index in 0..items.len() {
                let item = self.heap.item(classes, index).unwrap_or(Value::None);
                if self.nested(|vm| vm.belongs(value, class, item, hook, problem))? {
                    return Ok(true);
                }
            }
            return Ok(false);
        }
        match self.heap.as_class(classes) {
            Some(base) if base == class || self.heap.class(base).metaclass == types::TYPE => {
                Ok(self.heap.is_subclass(class, base))
            }
            _ => self
                .call_special(classes, hook, &[value])?
                .map_or_else(|| type_error(problem), |answer| self.is_true(answer)),
        }
    }
}
