//! Runs and imports modules, and looks up global names.

use super::Vm;
use crate::bytecode::CodeId;
use crate::fault::{Outcome, raise, unsupported};
use crate::heap::{Function, Object, Value};
use crate::names::{Name, name};
use crate::program::{CompiledFile, import_error};
use crate::{library, types};

impl Vm<'_> {
    /// Library modules run ahead of the learner's files, so that their classes are the same objects in every clone of the machine.
    /// Returns the globals of the main file.
    pub fn run_program(&mut self, main_name: &str) -> Outcome {
        for &part in &self.program.prelude {
            self.run_in(part, self.machine.builtins)?;
        }
        for &(name, _) in &self.program.modules {
            self.import(name)?;
        }
        // The library has done all its importing, so only the learner's code sees a file in place of one of its modules.
        for &(name, _) in &self.program.modules {
            if self.program.file_named(self.program.names.text(name)).is_some() {
                self.heap.remove(self.machine.modules, name);
            }
        }
        // Serial numbers decide the order of a set of instances, which must not change when the library does.
        self.heap.instances_made = 0;
        let name = self.heap.new_str(main_name)?;
        self.run_module(self.attribute_name(name)?, self.program.files[0].code).map(|(_, globals)| globals)
    }

    pub fn run_in(&mut self, code: CodeId, globals: Value) -> Outcome {
        let function = Function {
            code,
            globals,
            defaults: Vec::new(),
            cells: Vec::new(),
            annotator: Value::Unset,
            shortcut: None,
            shortcut_data: Value::Unset,
            attributes: Value::Unset,
        };
        let function = self.heap.add(Object::Function(Box::new(function)));
        self.call(function, &[])
    }

    /// Returns the module and the globals of its functions. A program can give the module another `__dict__`.
    fn run_module(&mut self, name: Name, code: CodeId) -> Outcome<(Value, Value)> {
        let module = self.heap.new_instance(types::MODULE, Value::Unset);
        let globals = self.heap.attributes(module);
        self.heap.store(globals, name!("__name__"), name.value());
        self.heap.store(self.machine.modules, name, module);
        self.run_in(code, globals).map(|_| (module, globals))
    }

    pub(super) fn import(&mut self, name: Name) -> Outcome {
        if let Some(module) = self.heap.lookup(self.machine.modules, name)
            && !(self.frame.code.is_user && name == name!("builtins"))
        {
            return Ok(module);
        }
        let (program, text) = (self.program, self.heap.name_text(name));
        match (program.file_named(text).filter(|_| self.frame.code.is_user), program.module(text)) {
            (Some(file), _) => self.import_file(name, file.code),
            (None, Some(code)) => self.run_module(name, code).map(|(module, _)| module),
            (None, None) => {
                let exists =
                    |name: &str| program.file_named(name).is_some() || program.module(name).is_some();
                Err(import_error(text, exists).into())
            }
        }
    }

    /// Runs one of the learner's files. If that fails, the next `import` tries again.
    #[cold]
    fn import_file(&mut self, name: Name, code: CodeId) -> Outcome {
        // If a handler is the first to import the file, the cache does not have its globals.
        self.heap.arena.globals = None;
        let outcome = self.run_module(name, code);
        if outcome.is_err() {
            self.heap.remove(self.machine.modules, name);
        }
        outcome.map(|(module, _)| module)
    }

    /// The learner's file that `value` is the module of.
    pub(super) fn file_of_module(&self, value: Value) -> Option<&CompiledFile> {
        let is_module = self.heap.class_of(value) == types::MODULE;
        is_module.then(|| self.program.file_named(self.text_attribute(value, "__name__")))?
    }

    pub(super) fn import_from(&mut self, module: Value, name: Name) -> Outcome {
        self.optional_attribute(module, name)?.map_or_else(
            || {
                let is_running = |file: &CompiledFile| self.user_frames().any(|frame| frame.id == file.code);
                let text = self.text_attribute(module, "__name__");
                let source = if self.file_of_module(module).is_some_and(is_running) {
                    format!("partially initialized module '{text}' (most likely due to a circular import)")
                } else {
                    format!("'{text}'")
                };
                let name = self.heap.name_text(name);
                raise(types::IMPORT_ERROR, format!("cannot import name '{name}' from {source}"))
            },
            Ok,
        )
    }

    #[inline]
    pub(super) fn global(&mut self, name: Name) -> Outcome {
        self.heap.lookup(self.frame.globals, name).map_or_else(|| self.builtin(name), Ok)
    }

    pub(super) fn builtin(&mut self, name: Name) -> Outcome {
        self.heap.lookup(self.machine.builtins, name).map_or_else(|| self.undefined(name), Ok)
    }

    /// Calls a function of the prelude.
    pub fn call_builtin(&mut self, name: Name, args: &[Value]) -> Outcome {
        let function = self.builtin(name)?;
        self.call(function, args)
    }

    #[cold]
    pub(super) fn undefined(&self, name: Name) -> Outcome {
        let name = self.heap.name_text(name);
        if library::owners_lacking(name).contains(&"builtins") {
            return unsupported(&format!("the built-in '{name}'"));
        }
        let imported = self.heap.lookup_text(self.frame.globals, "__star_imports__").unwrap_or(Value::None);
        let mut modules = (0..).map_while(|index| self.heap.as_str(self.heap.item(imported, index)?));
        if let Some(module) = modules.find(|module| library::owners_lacking(name).contains(module)) {
            return unsupported(&format!("{module}.{name}"));
        }
        raise(types::NAME_ERROR, format!("name '{name}' is not defined"))
    }
}
