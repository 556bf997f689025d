//! Loads a module and checks that it is a WASI command.

use std::path::Path;
use std::sync::Arc;

use wasmi::{
    CompilationMode, Config, CustomFuelCosts, Engine, ExternType, FuncType, ImportType, Module, OperatorCost,
    ValType,
};

use crate::{LoadError, MAX_MODULE_BYTES, Process};

/// The first bytes of every WebAssembly file.
pub const MAGIC: [u8; 4] = *b"\0asm";

/// The interpreter keeps its call stack on the heap, so these limits do not depend on the size of a thread's stack.
const MAX_CALL_DEPTH: usize = 100_000;
const MAX_STACK_BYTES: usize = 64 << 20;
/// A name in the function table of every Go program, even a stripped one.
const GO_MARKER: &[u8] = b"runtime.goexit";

/// A module with its arguments and environment. All of its processes share its compiled code.
pub struct Program {
    pub(crate) module: Module,
    pub(crate) imports: Vec<(Arc<str>, FuncType)>,
    pub(crate) args: Vec<String>,
    pub(crate) env: Vec<String>,
    pub(crate) is_go: bool,
}

impl Program {
    /// Loads the module at `path` without running any of it. Each entry of `env` has the form `NAME=value`.
    pub fn load(path: &Path, args: &[String], env: Vec<String>) -> Result<Self, LoadError> {
        let bytes = read_module(path)?;
        let is_go = bytes.windows(GO_MARKER.len()).any(|window| window == GO_MARKER);
        let module =
            Module::new(&engine(is_go), &bytes).map_err(|error| LoadError::Invalid(error.to_string()))?;
        let program = Self {
            imports: module.imports().map(|import| check_import(&import)).collect::<Result<_, _>>()?,
            module,
            // The program's name is fixed, so that a run does not depend on where the file is.
            args: [&["node".to_owned()], args].concat(),
            env,
            is_go,
        };
        Process::spawn(&program, 0)?;
        Ok(program)
    }
}

fn read_module(path: &Path) -> Result<Vec<u8>, LoadError> {
    let metadata = path.metadata()?;
    if !metadata.is_file() {
        return Err(LoadError::NotWebAssembly);
    }
    if metadata.len() > MAX_MODULE_BYTES {
        return Err(LoadError::TooLarge);
    }
    let bytes = std::fs::read(path)?;
    match bytes.strip_prefix(&MAGIC) {
        None => Err(LoadError::NotWebAssembly),
        // Two bytes of version are followed by the layer, which is 1 for a component.
        Some([_, _, 1, 0, ..]) => Err(LoadError::Component),
        Some(_) => Ok(bytes),
    }
}

fn engine(is_go: bool) -> Engine {
    let mut config = Config::default();
    // Most of a module never runs, so a function is validated and compiled on its first call. That must cost no fuel, or the
    // first process would have less fuel than its replay.
    config
        .compilation_mode(CompilationMode::Lazy)
        .consume_fuel(true)
        .fuel_cost(CustomFuelCosts {
            bytes_copied_per_fuel: 1,
            fuel_per_bytes_translated: 0,
            fuel_per_bytes_validated: 0,
        })
        .allow_start_fn(false)
        .ignore_custom_sections(true)
        .set_max_recursion_depth(MAX_CALL_DEPTH)
        .set_max_stack_height(MAX_STACK_BYTES);
    if is_go {
        // A fixed cost per jump keeps a loop in a tiny function from running for minutes on Go's larger allowance.
        config.operator_cost(OperatorCost { br_table: u8::MAX, ..OperatorCost::default() });
    }
    Engine::new(&config)
}

fn check_import(import: &ImportType<'_>) -> Result<(Arc<str>, FuncType), LoadError> {
    let results: &[ValType] = if import.name() == "proc_exit" { &[] } else { &[ValType::I32] };
    match (import.module(), import.ty()) {
        ("wasi_snapshot_preview1", ExternType::Func(signature)) if signature.results() == results => {
            Ok((import.name().into(), signature.clone()))
        }
        (module, _) if matches!(module, "go" | "gojs") || import.name().starts_with("__wb") => {
            Err(LoadError::BuiltForJavaScript)
        }
        (module, _) => Err(LoadError::UnknownImport(format!("{module:.40}.{:.40}", import.name()))),
    }
}
