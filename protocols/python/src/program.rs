//! A compiled program: the learner's file together with every module that it can import.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::bytecode::{ANNOTATOR_NAME, Code, CodeId, Op};
use crate::compiler::{Import, compile};
use crate::error::Error;
use crate::library;
use crate::limits::{MAX_SOURCE_BYTES, format_bytes};
use crate::names::{Interner, Name};
use crate::syntax::ast::Tree;
use crate::syntax::parse;

/// A module that the embedder supplies. It takes the place of a library module with the same name.
#[derive(Clone, Copy, Debug)]
pub struct Module<'a> {
    pub name: &'a str,
    pub source: &'a str,
}

impl Module<'_> {
    fn parse(self) -> Result<ParsedModule, Error> {
        let tree = parse(self.source).map_err(|error| error_in(self.name, &error))?;
        Ok(ParsedModule { name: self.name.to_owned(), tree })
    }
}

struct ParsedModule {
    name: String,
    tree: Tree,
}

fn error_in(module: &str, error: &Error) -> Error {
    Error::new(
        error.kind,
        &error.type_name,
        format!("{} (module {module}, line {})", error.message, error.line),
    )
}

/// The built-ins and the embedder's modules, parsed once for any number of programs. They are far longer than most programs.
pub struct Environment {
    prelude: Vec<ParsedModule>,
    modules: Vec<ParsedModule>,
}

impl Environment {
    pub fn new(modules: &[Module]) -> Result<Self, Error> {
        let prelude = library::PRELUDE.iter().map(|source| Module { name: "builtins", source }.parse());
        let modules = modules.iter().map(|module| module.parse());
        Ok(Self { prelude: prelude.collect::<Result<_, _>>()?, modules: modules.collect::<Result<_, _>>()? })
    }
}

/// Immutable bytecode, shared by all the machines that run it.
#[derive(Clone, Debug)]
pub struct Program(pub(crate) Arc<Compiled>);

#[derive(Clone, Debug)]
pub(crate) struct Compiled {
    pub names: Interner,
    /// The learner's come first.
    pub codes: Vec<Code>,
    /// The parts of the `builtins` module.
    pub prelude: Vec<CodeId>,
    /// The embedder's modules, followed by the library's.
    pub modules: Vec<(Name, CodeId)>,
    pub main: CodeId,
}

impl Program {
    /// Compiles the learner's source, all of `modules`, and the library modules that any of them import.
    pub fn compile(source: &str, modules: &[Module]) -> Result<Self, Error> {
        Self::compile_in(source, &Environment::new(modules)?)
    }

    /// Like [`Program::compile`], with modules that have already been parsed.
    pub fn compile_in(source: &str, Environment { prelude, modules }: &Environment) -> Result<Self, Error> {
        if source.len() > MAX_SOURCE_BYTES {
            return Err(Error::limit(format!(
                "too large: a program has at most {}",
                format_bytes(MAX_SOURCE_BYTES as u64)
            )));
        }
        let (mut names, mut codes) = (Interner::new(), Vec::new());
        let (main, mut imports) = parse(source)
            .and_then(|tree| compile(&tree, true, &mut names, &mut codes))
            .map_err(|error| *error)?;
        let exists =
            |name: &str| library::source(name).is_some() || modules.iter().any(|module| module.name == name);
        if let Some(import) = imports.iter().find(|import| import.is_unconditional && !exists(&import.module))
        {
            return Err(*import.at.locate(Error::refusal(&format!("the module '{}'", import.module))));
        }
        let mut compiled = Compiled { names, codes, prelude: Vec::new(), modules: Vec::new(), main };
        for part in prelude {
            let (_, code) = compiled.add(part, &mut imports)?;
            compiled.prelude.push(code);
        }
        for module in modules {
            let module = compiled.add(module, &mut imports)?;
            compiled.modules.push(module);
        }
        while let Some(Import { module: name, .. }) = imports.pop() {
            if compiled.module(&name).is_none()
                && let Some(source) = library::source(&name)
            {
                let module @ (_, CodeId(first)) =
                    compiled.add(&Module { name: &name, source }.parse()?, &mut imports)?;
                compiled.codes[first as usize..].iter_mut().for_each(|code| code.is_library = true);
                compiled.modules.push(module);
            }
        }
        compiled.names.finish();
        let mut count = 0;
        for code in &mut compiled.codes {
            code.first_instruction = count;
            count += code.ops.len();
        }
        Ok(Self(Arc::new(compiled)))
    }

    /// The number of instructions in the learner's file.
    pub fn instruction_count(&self) -> usize {
        self.0.code(self.0.prelude[0]).first_instruction
    }

    /// The lines of the learner's file that have instructions, none of which is flagged in `reached`, in order.
    pub fn lines_never_reached(&self, reached: &[bool]) -> Vec<u32> {
        let mut has_run = BTreeMap::<u32, bool>::new();
        for code in self.0.codes.iter().filter(|code| code.is_user && code.name != ANNOTATOR_NAME) {
            for (index, &line) in code.lines.iter().enumerate() {
                // The jump that ends a block belongs to its header, such as `case _:`, and is skipped if the block returns.
                let ends_block =
                    matches!(code.ops[index], Op::Jump(_)) && code.lines[..index].last() > Some(&line);
                if !ends_block {
                    *has_run.entry(line).or_default() |=
                        reached.get(code.first_instruction + index) == Some(&true);
                }
            }
        }
        has_run.into_iter().filter(|(_, has_run)| !has_run).map(|(line, _)| line).collect()
    }
}

impl Compiled {
    fn add(&mut self, module: &ParsedModule, imports: &mut Vec<Import>) -> Result<(Name, CodeId), Error> {
        let (code, more) = compile(&module.tree, false, &mut self.names, &mut self.codes)
            .map_err(|error| error_in(&module.name, &error))?;
        imports.extend(more);
        Ok((self.names.intern(&module.name), code))
    }

    #[inline]
    pub fn code(&self, id: CodeId) -> &Code {
        &self.codes[id.0 as usize]
    }

    pub fn module(&self, name: &str) -> Option<CodeId> {
        self.modules.iter().find(|module| self.names.text(module.0) == name).map(|module| module.1)
    }
}
