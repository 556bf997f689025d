//! Configures the Rhai engines that parse programs and provide the built-ins for scalars.

use rhai::packages::{Package, StandardPackage};
use rhai::{AST, Dynamic, Engine};
use std::sync::{Arc, LazyLock};

/// The longest string or blob, in bytes.
pub(super) const MAX_STRING_BYTES: usize = 64 * 1024;
/// The deepest nesting of expressions that the parser accepts.
const MAX_PARSED_EXPRESSION_DEPTH: usize = 48;
const MAX_FUNCTIONS: usize = 200;

/// Rhai functions that wrap indexing and iteration, which Rhai offers only as syntax and not as callable built-ins.
const RHAI_SYNTAX_WRAPPERS: &str = "
    fn index(value, index) { value[index] }
    fn with_index(value, index, part) { value[index] = part; value }
    fn first_items(source, count) {
        let items = [];
        for (item, index) in source { if index == count { break; } items.push(item); }
        items
    }
";

/// The two Rhai engines that all programs share.
pub(super) struct RhaiEngines {
    /// Parses programs and calls built-ins.
    engine: Engine,
    /// The engine that runs the helper functions in [`RHAI_SYNTAX_WRAPPERS`]. It has no size limits, because checking them after
    /// every `push` would make the helper `first_items` take quadratic time.
    pub engine_without_size_limits: Engine,
    pub syntax_wrappers_ast: AST,
}

pub(super) static RHAI_ENGINES: LazyLock<RhaiEngines> = LazyLock::new(|| {
    // A raw engine has no string interner, whose lock would make the threads of a sweep sleep.
    let package = StandardPackage::new().as_shared_module();
    let (mut engine, mut engine_without_size_limits) = (Engine::new_raw(), Engine::new_raw());
    engine.register_global_module(Arc::clone(&package));
    engine_without_size_limits.register_global_module(package);
    engine.set_max_expr_depths(MAX_PARSED_EXPRESSION_DEPTH, MAX_PARSED_EXPRESSION_DEPTH);
    engine.set_max_functions(MAX_FUNCTIONS);
    engine.set_max_string_size(MAX_STRING_BYTES);
    engine.set_max_array_size(MAX_STRING_BYTES);
    engine.disable_symbol("eval");
    let syntax_wrappers_ast = engine.compile(RHAI_SYNTAX_WRAPPERS).unwrap_or_default();
    RhaiEngines { engine, engine_without_size_limits, syntax_wrappers_ast }
});

/// The engine that parses programs and calls built-ins.
pub(super) fn rhai_engine() -> &'static Engine {
    &RHAI_ENGINES.engine
}

/// The name of a value's type, as `type_of` gives it.
pub(super) fn type_name(value: &Dynamic) -> &'static str {
    rhai_engine().map_type_name(value.type_name())
}
