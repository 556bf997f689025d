//! Splits the WebAssembly module into a main module for the first screen, and a deferred module that runs every lab except the
//! first.
//!
//! The app reaches a lab only through `dyn Lab`, that is, through slots of the function table. [`plan`] finds the slots and the
//! constants that can be reached only through the methods that configure or start a lab. It reads the linker's output, where
//! relocations list every reference. `wasm-bindgen` and `wasm-opt` move neither slots nor constants, so [`emit`] can apply the plan
//! to the finished module.
//!
//! The deferred module imports the main module's memory and table, and instantiating it fills in what is missing. Until then,
//! each of those methods is a placeholder that asks `page.js` to load the module at once, and then repeats the call.

mod emit;
mod module;
mod plan;
#[cfg(test)]
mod tests;

use wasmparser::{Parser, Payload};

use crate::error::{Error, Result};

/// The largest module that Chromium compiles synchronously, as the placeholders require.
const MAX_DEFERRED_BYTES: usize = 8 << 20;

/// The result of a step whose errors [`split`] reports as [`Error::SplitFailed`].
type Fallible<T> = std::result::Result<T, Box<dyn std::error::Error>>;

/// The page's two WebAssembly modules.
pub struct Modules {
    pub main: Vec<u8>,
    pub deferred: Vec<u8>,
}

impl Modules {
    /// Leaves everything in the main module. The deferred module is empty.
    pub fn unsplit(main: Vec<u8>) -> Self {
        Self { main, deferred: wasm_encoder::Module::new().finish() }
    }
}

/// Splits `finished`, the module that `wasm-bindgen` and `wasm-opt` made from the linker's output, `linked`.
///
/// # Errors
/// Fails if `linked` has no relocations, if the main module would contain an interpreter, or if a result is invalid or too large.
pub fn split(linked: &[u8], finished: &[u8]) -> Result<Modules> {
    let modules = plan::Plan::from_linked(linked)
        .and_then(|plan| emit::apply(&plan, finished))
        .map_err(|error| Error::SplitFailed(error.to_string()))?;
    check_deferred_size(&modules.deferred).map_err(|error| Error::SplitFailed(error.to_string()))?;
    for module in [&modules.main, &modules.deferred] {
        crate::optimise::validate_wasm(module).map_err(Error::SplitFailed)?;
    }
    Ok(modules)
}

/// Checks both parts that `page.js` compiles synchronously: the module without its data, and the module without its code.
fn check_deferred_size(deferred: &[u8]) -> Fallible<()> {
    for payload in Parser::new(0).parse_all(deferred) {
        let (part, omitted) = match payload? {
            Payload::CodeSectionStart { range, .. } => ("data", range),
            Payload::DataSection(data) => ("code", data.range()),
            _ => continue,
        };
        let bytes = deferred.len() - omitted.len();
        if bytes > MAX_DEFERRED_BYTES {
            return Err(format!(
                "the deferred module's {part} takes {bytes} bytes, but Chromium compiles at most {MAX_DEFERRED_BYTES} synchronously. \
                 Make it smaller"
            )
            .into());
        }
    }
    Ok(())
}

/// Makes the JavaScript bindings export `pageImports`, the object in which `page.js` supplies the placeholders' `load` function.
///
/// # Errors
/// Fails if `wasm-bindgen` has changed how it collects the imports.
pub fn add_page_imports(bindings: &[u8]) -> Result<Vec<u8>> {
    const IMPORTS: &str = "const imports = __wbg_get_imports();";
    let bindings = String::from_utf8_lossy(bindings);
    if !bindings.contains(IMPORTS) {
        return Err(Error::SplitFailed(format!("the JavaScript bindings no longer contain `{IMPORTS}`")));
    }
    let bindings = bindings.replace(IMPORTS, &format!("{IMPORTS} imports.page = pageImports;"));
    Ok(format!("{bindings}\nexport const pageImports = {{}};\n").into_bytes())
}
