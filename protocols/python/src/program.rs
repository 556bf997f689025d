//! A compiled program: the learner's file together with every module that it can import.

use std::sync::Arc;

use crate::bytecode::{Code, CodeId};
use crate::compiler::{Import, compile};
use crate::error::Error;
use crate::library;
use crate::limits::{MAX_SOURCE_BYTES, format_bytes};
use crate::names::{Interner, Name};

/// A module that the embedder supplies. It takes the place of a library module with the same name.
#[derive(Clone, Copy, Debug)]
pub struct Module<'a> {
    pub name: &'a str,
    pub source: &'a str,
}

/// Immutable bytecode, shared by all the machines that run it.
#[derive(Clone, Debug)]
pub struct Program(pub(crate) Arc<Compiled>);

#[derive(Debug)]
pub(crate) struct Compiled {
    pub names: Interner,
    codes: Vec<Code>,
    /// The parts of the `builtins` module.
    pub prelude: Vec<CodeId>,
    /// The embedder's modules, followed by the library's.
    pub modules: Vec<(Name, CodeId)>,
    pub main: CodeId,
}

impl Program {
    /// Compiles the learner's source, all of `modules`, and the library modules that any of them import.
    pub fn compile(source: &str, modules: &[Module]) -> Result<Self, Error> {
        if source.len() > MAX_SOURCE_BYTES {
            return Err(Error::limit(format!(
                "too large: a program has at most {}",
                format_bytes(MAX_SOURCE_BYTES as u64)
            )));
        }
        let (mut names, mut codes) = (Interner::new(), Vec::new());
        let (main, mut imports) = compile(source, true, &mut names, &mut codes).map_err(|error| *error)?;
        let exists =
            |name: &str| library::source(name).is_some() || modules.iter().any(|module| module.name == name);
        if let Some(import) = imports.iter().find(|import| import.is_unconditional && !exists(&import.module))
        {
            return Err(*import.at.locate(Error::refusal(&format!("the module '{}'", import.module))));
        }
        let mut compiled = Compiled { names, codes, prelude: Vec::new(), modules: Vec::new(), main };
        for source in library::PRELUDE {
            let (_, code) = compiled.add(Module { name: "builtins", source }, &mut imports)?;
            compiled.prelude.push(code);
        }
        for &module in modules {
            let module = compiled.add(module, &mut imports)?;
            compiled.modules.push(module);
        }
        while let Some(Import { module: name, .. }) = imports.pop() {
            if compiled.module(&name).is_none()
                && let Some(source) = library::source(&name)
            {
                let module @ (_, CodeId(first)) =
                    compiled.add(Module { name: &name, source }, &mut imports)?;
                compiled.codes[first as usize..].iter_mut().for_each(|code| code.is_library = true);
                compiled.modules.push(module);
            }
        }
        compiled.names.finish();
        Ok(Self(Arc::new(compiled)))
    }
}

impl Compiled {
    fn add(&mut self, module: Module, imports: &mut Vec<Import>) -> Result<(Name, CodeId), Error> {
        let (code, more) =
            compile(module.source, false, &mut self.names, &mut self.codes).map_err(|error| {
                let message = format!("{} (module {}, line {})", error.message, module.name, error.line);
                Error::new(error.kind, &error.type_name, message)
            })?;
        imports.extend(more);
        Ok((self.names.intern(module.name), code))
    }

    #[inline]
    pub fn code(&self, id: CodeId) -> &Code {
        &self.codes[id.0 as usize]
    }

    pub fn module(&self, name: &str) -> Option<CodeId> {
        self.modules.iter().find(|module| self.names.text(module.0) == name).map(|module| module.1)
    }
}
