//! A compiled program: the learner's files together with every module that they can import.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::bytecode::{ANNOTATOR_NAME, Code, CodeId, Op};
use crate::compiler::{Import, Size, compile, compile_further};
use crate::error::Error;
use crate::library;
use crate::limits::{MAX_SOURCE_BYTES, format_bytes};
use crate::names::{Interner, Name};
use crate::syntax::ast::Tree;
use crate::syntax::parse;
use crate::types;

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

/// One of the learner's files.
#[derive(Clone, Debug)]
pub(crate) struct CompiledFile {
    pub module: String,
    /// The top level. The file's other code objects follow it.
    pub code: CodeId,
    lines_before: u32,
}

fn shift_line(error: Error, lines_before: u32) -> Error {
    Error { line: error.line + lines_before, ..error }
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

/// Why `import name` fails. If CPython would fail too, this is an exception that a program can catch. A standard module is refused
/// instead, because catching that would hide a difference from CPython.
pub(crate) fn import_error(name: &str, exists: impl Fn(&str) -> bool) -> Error {
    let not_found = |message: String| Error::exception("ModuleNotFoundError", message);
    match name.split('.').next().unwrap_or(name) {
        "" => Error::exception(
            "ImportError",
            "attempted relative import with no known parent package. Import the file by its name, without a dot",
        ),
        top if library::is_standard_module(top) => Error::refusal(&format!("the module '{name}'")),
        top if exists(top) => not_found(format!("No module named '{name}'; '{top}' is not a package")),
        top => not_found(format!("No module named '{top}'")),
    }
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
    /// The learner's files in order, starting with the main one.
    pub files: Vec<CompiledFile>,
}

impl Program {
    /// Compiles the learner's source, all of `modules`, and the library modules that any of them import.
    pub fn compile(source: &str, modules: &[Module]) -> Result<Self, Error> {
        Self::compile_in(source, &Environment::new(modules)?)
    }

    /// Like [`Program::compile`], with modules that have already been parsed.
    pub fn compile_in(source: &str, environment: &Environment) -> Result<Self, Error> {
        Self::compile_files(&[(Module { name: "", source }, 0)], environment)
    }

    /// Like [`Program::compile_in`], for files that can import each other. The first is the main file.
    ///
    /// Every line number that the interpreter reports counts the lines of one text that holds all the files, so each comes with
    /// the number of lines that precede it. A file hides a library module with the same name, but only from the learner's code.
    pub fn compile_files(
        files: &[(Module, u32)],
        Environment { prelude, modules }: &Environment,
    ) -> Result<Self, Error> {
        if files.is_empty() {
            return Err(Error::refusal("a program without a file"));
        } else if files.iter().map(|(file, _)| file.source.len()).sum::<usize>() > MAX_SOURCE_BYTES {
            return Err(Error::limit(format!(
                "too large: a program has at most {}",
                format_bytes(MAX_SOURCE_BYTES as u64)
            )));
        }
        let mut compiled = Compiled {
            names: Interner::new(),
            codes: Vec::new(),
            prelude: Vec::new(),
            modules: Vec::new(),
            files: Vec::new(),
        };
        let (mut size, mut imports) = (Size::default(), Vec::new());
        for &(file, lines_before) in files {
            imports.push(compiled.add_file(file, lines_before, &mut size)?);
        }
        let exists = |name: &str| {
            library::source(name).is_some()
                || modules.iter().any(|module| module.name == name)
                || compiled.file_named(name).is_some()
        };
        // Only the main file is certain to run.
        if let Some(import) = imports[0].iter().find(|it| it.is_unconditional && !exists(&it.module)) {
            return Err(shift_line(*import.at.locate(import_error(&import.module, exists)), files[0].1));
        }
        let mut imports: Vec<Import> = imports.into_iter().flatten().collect();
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
        for id in 0..compiled.prelude[0].0 {
            let start = compiled.file_of(CodeId(id)) * compiled.constant_count();
            compiled.codes[id as usize].first_cached_global = start as u32;
        }
        let mut count = 0;
        for code in &mut compiled.codes {
            code.first_instruction = count;
            count += code.ops.len();
        }
        Ok(Self(Arc::new(compiled)))
    }

    /// The number of instructions in the learner's files.
    pub fn instruction_count(&self) -> usize {
        self.0.code(self.0.prelude[0]).first_instruction
    }

    /// The lines of the learner's files that have instructions, none of which is flagged in `reached`, in order.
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
    /// Compiles one of the learner's files, and returns what it imports.
    fn add_file(&mut self, file: Module, lines_before: u32, size: &mut Size) -> Result<Vec<Import>, Error> {
        // The lines are renumbered afterwards, because a syntax error's message may mention one.
        let (code, imports) = parse(file.source)
            .and_then(|tree| compile_further(&tree, true, &mut self.names, &mut self.codes, size))
            .map_err(|error| shift_line(*error, lines_before))?;
        self.codes[code.0 as usize..].iter_mut().for_each(|code| code.shift_lines(lines_before));
        self.files.push(CompiledFile { module: file.name.to_owned(), code, lines_before });
        Ok(imports)
    }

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

    /// The number of built-in classes and interned names. They have the lowest addresses in every heap.
    pub fn constant_count(&self) -> usize {
        types::ALL.len() + self.names.texts.len()
    }

    /// The index of the file that has this code object of the learner's.
    pub fn file_of(&self, id: CodeId) -> usize {
        self.files.iter().rposition(|file| file.code.0 <= id.0).unwrap_or_default()
    }

    /// The file that the learner's `import name` runs. As in CPython, no file can hide `builtins` or `sys`.
    pub fn file_named(&self, name: &str) -> Option<&CompiledFile> {
        self.files
            .iter()
            .find(|file| file.module == name)
            .filter(|_| !matches!(name, "" | "builtins" | "sys"))
    }

    /// A line's number within its own file.
    pub fn line_in_file(&self, line: u32) -> u32 {
        line - self.files.iter().map(|file| file.lines_before).rfind(|before| *before < line).unwrap_or(0)
    }

    pub fn module(&self, name: &str) -> Option<CodeId> {
        self.modules.iter().find(|module| self.names.text(module.0) == name).map(|module| module.1)
    }
}
