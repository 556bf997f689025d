//! Splits the WebAssembly module into a main module for the first screen, and deferred modules that run every lab except the first.
//!
//! The app reaches a lab only through `dyn Lab`, that is, through slots of the function table. [`plan`] finds the slots and the
//! constants that can be reached only through the methods that configure or start a lab. It reads the linker's output, where
//! relocations list every reference. `wasm-bindgen` and `wasm-opt` move neither slots nor constants, so [`emit`] can apply the plan
//! to the finished module.
//!
//! The deferred modules import the main module's memory and table, and instantiating them fills in what is missing. Until then,
//! each of those methods is a placeholder that asks `page.js` to load them at once, and then repeats the call. Chromium limits the
//! size of a module that is compiled in this way, so [`parts`] divides the code among as many modules as it needs.

mod emit;
mod module;
mod parts;
mod plan;
#[cfg(test)]
mod tests;

use wasm_encoder::{CustomSection, Module};

use crate::error::{Error, Result};

/// The largest module that Chromium compiles synchronously, as the placeholders require.
const MAX_DEFERRED_BYTES: usize = 8 << 20;
/// The amount of code after which a new deferred module begins. The rest of the limit is for recursion, imports and exports.
const PART_BYTES: usize = MAX_DEFERRED_BYTES / 2;

/// The result of a step whose errors [`split`] reports as [`Error::SplitFailed`].
type Fallible<T> = std::result::Result<T, Box<dyn std::error::Error>>;

/// The page's two WebAssembly files.
pub struct Modules {
    pub main: Vec<u8>,
    /// A module that only contains the deferred modules, each in a custom section without a name.
    pub deferred: Vec<u8>,
}

impl Modules {
    /// Leaves everything in the main module. There are no deferred modules.
    pub fn unsplit(main: Vec<u8>) -> Self {
        Self { main, deferred: Module::new().finish() }
    }
}

/// Splits `finished`, the module that `wasm-bindgen` and `wasm-opt` made from the linker's output, `linked`.
///
/// # Errors
/// Fails if `linked` has no relocations, if the main module would contain an interpreter, or if a result is invalid or too large.
pub fn split(linked: &[u8], finished: &[u8]) -> Result<Modules> {
    let (main, parts) = plan::Plan::from_linked(linked)
        .and_then(|plan| emit::apply(&plan, finished, PART_BYTES))
        .map_err(|error| Error::SplitFailed(error.to_string()))?;
    for module in parts.iter().chain([&main]) {
        crate::optimise::validate_wasm(module).map_err(Error::SplitFailed)?;
    }

    let mut deferred = Module::new();
    for part in parts {
        if part.len() > MAX_DEFERRED_BYTES {
            return Err(Error::SplitFailed(format!(
                "a deferred module takes {} bytes, but Chromium compiles at most {MAX_DEFERRED_BYTES} synchronously. \
                 Reduce the deferred constants, or PART_BYTES in {}",
                part.len(),
                file!()
            )));
        }
        deferred.section(&CustomSection { name: "".into(), data: part.into() });
    }
    Ok(Modules { main, deferred: deferred.finish() })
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
