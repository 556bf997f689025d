//! Loads a Python program: compiles it, runs its top level, and checks its `class Node`.

use super::host::DetachedHost;
use super::invariants::Invariants;
use super::traceback::program_error_in;
use super::{PYTHON_MODULE, program_error, python_limits, scan};
use crate::actors::limits::EVENT_LIMITS_AT_RUN_START;
use crate::languages::host::{CLIENT_NAMES, NODE_NAMES};
use python::{Machine, Module, Value, View};
use sim::lab::code::ProgramError;
use sim::lab::code::files::{self, FileSpan};
use std::sync::LazyLock;

/// The `__name__` of a single-file program. It is not `__main__`, so a block of local tests does not run.
pub(super) const MODULE_NAME: &str = "node";
pub(super) const TEXTBOOK_MODULE: Module<'static> =
    Module { name: "textbook", source: include_str!("textbook.py") };
const CPYTHON_ONLY_MARKER: &str = "# The rest of this file is for CPython only.";
/// Each handler, with the usual name of its parameter.
const HANDLERS: [(&str, &str); 4] =
    [("start", "disk"), ("request", "r"), ("message", "m"), ("timer", "name")];

/// A valid Python program.
pub(crate) struct PythonProgram {
    /// The text of all its files.
    pub source: String,
    pub compiled: python::Program,
    /// Whether the top level ran each instruction.
    pub reached_at_top_level: Vec<bool>,
    /// The state after the top level has run.
    pub(super) machine: Machine,
    pub(super) class: Value,
    /// The handlers that are plain methods of the class.
    pub(super) methods: Vec<Value>,
    /// The IDs of the first nodes, as strings that are valid in every clone of the machine.
    pub(super) node_names: Vec<Value>,
    /// The string `"src"`, which is valid in every clone too.
    pub(super) source_key: Value,
    pub(super) entry_points: EntryPoints,
    pub(super) invariants: Invariants,
}

/// The globals of `potholes.py` that the lab uses.
pub(super) struct EntryPoints {
    pub start: Value,
    pub request: Value,
    pub message: Value,
    pub timer: Value,
    pub alarm: Value,
    pub sync: Value,
    pub copy_node: Value,
    pub run_task: Value,
    pub run_ready: Value,
    /// These two are in `moves.py`.
    pub wake: Value,
    pub forget_time: Value,
    /// The list of callbacks that are waiting to run.
    pub ready: Value,
}

impl PythonProgram {
    pub fn load(source: &str) -> Result<Self, ProgramError> {
        // An error without a line of its own belongs at the start of the main file.
        Self::build(source)
            .map_err(|error| ProgramError { line: error.line.max(first_line(source)), ..error })
    }

    fn build(source: &str) -> Result<Self, ProgramError> {
        let compiled = compile(source)?;
        let (mut machine, reached_at_top_level) = run_top_level(&compiled, source)?;
        let node_names = NODE_NAMES.iter().map_while(|name| machine.new_str(name).ok()).collect();
        let source_key = machine.new_str("src").map_err(|error| program_error(&error, 1))?;
        let is_class = |value: &Value| matches!(machine.view(*value), View::Class { .. });
        let class = machine.global(module_at(source, 1), "Node").filter(is_class);
        let class = class.ok_or_else(|| match files::has_headers(source) {
            true => error_at(1, "the main file must define or import a “class Node”"),
            false => error_at(
                1,
                "a Python program needs a “class Node” with handlers such as “def request(self, r):”",
            ),
        })?;
        let global = |name| machine.global("potholes", name).unwrap_or(Value::None);
        let entry_points = EntryPoints {
            start: global("_on_start"),
            request: global("_on_request"),
            message: global("_on_message"),
            timer: global("_on_timer"),
            alarm: global("_on_alarm"),
            sync: global("_on_sync"),
            run_task: global("_run_task"),
            run_ready: global("_run_ready"),
            ready: global("_ready"),
            copy_node: global("_copy_node"),
            wake: machine.global("_moves", "wake").unwrap_or(Value::None),
            forget_time: machine.global("_moves", "forget_time").unwrap_or(Value::None),
        };
        let invariants = Invariants::new(&machine, global("_invariants"), source)?;
        let methods = HANDLERS.iter().filter_map(|(name, _)| machine.attribute(class, name));
        let methods = methods.filter(|method| machine.type_name(*method) == "function").collect();
        let program = Self {
            source: source.to_owned(),
            compiled,
            reached_at_top_level,
            machine,
            class,
            methods,
            node_names,
            source_key,
            entry_points,
            invariants,
        };
        program.check_handlers(source)?;
        match scan::find_missing_await(source) {
            Some((line, name)) => Err(error_at(
                line,
                &format!(
                    "this call of {name}() does nothing unless it is awaited. Use “await” in an “async def”, or spawn(…)"
                ),
            )),
            None => Ok(program),
        }
    }

    /// The line on which a handler begins, for errors that have no line of their own.
    pub fn line_of_handler(&self, handler: &str) -> u32 {
        match self.machine.attribute(self.class, handler).map(|it| self.machine.view(it)) {
            Some(View::Function { line, .. }) if line > 0 => line,
            _ => first_line(&self.source),
        }
    }

    /// The `__name__` of the main file.
    pub(super) fn main_module(&self) -> &str {
        module_at(&self.source, 1)
    }

    /// Looks for a global variable in the main file, and then in the others.
    pub(super) fn global(&self, name: &str) -> Option<Value> {
        files::spans(&self.source).iter().find_map(|file| self.machine.global(module_of(file), name))
    }

    /// Converts an error to one line of text. `default_line` is used if none of the learner's code was running.
    pub(super) fn error(&self, error: &python::Error, default_line: u32) -> ProgramError {
        program_error_in(&self.source, error, default_line)
    }

    pub fn has_invariants(&self) -> bool {
        !self.invariants.is_empty()
    }

    /// Rejects handlers that would never be called, or that would fail on their first call.
    fn check_handlers(&self, source: &str) -> Result<(), ProgramError> {
        let method = |name: &str| self.machine.attribute(self.class, name);
        let view = |value| self.machine.view(value);
        for (name, parameter) in HANDLERS {
            let usage = format!("“def {name}(self, {parameter}):”");
            let misplaced = || {
                let renamed = ["on_", "handle_"].iter().find_map(|prefix| method(&format!("{prefix}{name}")));
                renamed.or_else(|| self.machine.global(self.main_module(), name))
            };
            match (method(name).map(view), misplaced().map(view)) {
                // A decorator's wrapper has another name, and may take `*args`.
                (Some(View::Function { line, parameters: ..2, .. }), _)
                    if scan::has_plain_def(source, line, name) =>
                {
                    return Err(error_at(
                        line,
                        &format!("the handler “{name}” takes two parameters. Write {usage}"),
                    ));
                }
                (None, Some(View::Function { name: found, line, .. }))
                    if scan::count_word(source, found) == 1 =>
                {
                    return Err(error_at(
                        line,
                        &format!("“{found}” is never called. Write {usage} inside class Node"),
                    ));
                }
                _ => {}
            }
        }
        match method("request").or(method("message")) {
            Some(_) => Ok(()),
            None => Err(error_at(
                scan::first_line_with(source, "class Node"),
                "class Node has no handler for client requests. Add “def request(self, r):”",
            )),
        }
    }
}

fn parse_modules() -> Result<python::Environment, python::Error> {
    let shared = PYTHON_MODULE.split(CPYTHON_ONLY_MARKER).next().unwrap_or_default();
    // Strings that occur in the source are interned, which makes them quick to pass and to look up.
    let prelude = format!(
        "import potholes\npotholes._add_builtins(potholes)\n_ids = 'src', {:?}\n",
        [NODE_NAMES, CLIENT_NAMES]
    );
    let modules = [
        Module { name: "potholes", source: shared },
        Module { name: "_prelude", source: &prelude },
        Module { name: "time", source: include_str!("simulated_time.py") },
        TEXTBOOK_MODULE,
        Module { name: "_moves", source: include_str!("moves.py") },
    ];
    python::Environment::new(&modules)
}

fn compile(source: &str) -> Result<python::Program, ProgramError> {
    static MODULES: LazyLock<Result<python::Environment, python::Error>> = LazyLock::new(parse_modules);
    let modules = MODULES.as_ref().map_err(|error| program_error(error, 1))?;
    let compiled = if files::has_headers(source) {
        let files = files::spans(source);
        // A link can hold any text, so the names have not been checked yet.
        files::check_names(files.iter().map(|file| file.name))
            .map_err(|error| error_at(1, &error.to_string()))?;
        let files =
            files.iter().map(|file| (Module { name: file.module(), source: file.text }, file.lines_before));
        python::Program::compile_files(&Vec::from_iter(files), modules)
    } else {
        python::Program::compile_in(source, modules)
    };
    compiled.map_err(|error| program_error(&error, 1))
}

/// The first line of the main file, which follows any header.
fn first_line(source: &str) -> u32 {
    1 + u32::from(files::has_headers(source))
}

fn module_of<'a>(file: &FileSpan<'a>) -> &'a str {
    if file.lines_before == 0 { MODULE_NAME } else { file.module() }
}

/// The `__name__` of the file that has this line of `source`. Line 1 stands for the main file.
pub(super) fn module_at(source: &str, line: u32) -> &str {
    files::spans(source).iter().rfind(|file| file.lines_before <= line).map_or(MODULE_NAME, module_of)
}

/// Returns the resulting machine, and whether each instruction ran.
fn run_top_level(compiled: &python::Program, source: &str) -> Result<(Machine, Vec<bool>), ProgramError> {
    let mut machine = Machine::new(compiled, python_limits(EVENT_LIMITS_AT_RUN_START));
    let mut host = DetachedHost::at_top_level();
    let mut reached = vec![false; compiled.instruction_count()];
    machine.swap_reached(&mut reached);
    machine
        .run_top_level(&mut host, module_at(source, 1))
        .map_err(|error| program_error_in(source, &error, 1))?;
    machine.swap_reached(&mut reached);
    if host.has_drawn_random_number() {
        let text = "the top level runs only once, so every node would get the same random number. Choose it in start()";
        return Err(error_at(scan::first_line_with(source, "random."), text));
    }
    Ok((machine, reached))
}

pub(super) fn error_at(line: u32, text: &str) -> ProgramError {
    ProgramError { line: line.max(1), column: 0, text: text.to_owned() }
}
