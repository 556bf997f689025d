//! Keeps calls with many arguments out of the WebAssembly interpreter of WebKitGTK 2.50, where they can corrupt memory.
//!
//! After a call, that interpreter pops the arguments and only then reloads its own registers from below the stack pointer. If they
//! lie beyond the red zone of x86-64, a signal can overwrite them, and WebKit's compiler thread sends one for every function that
//! it compiles. WebKitGTK 2.52 does not have this bug.
//!
//! The interpreter does not support SIMD, so a function that has a `v128` local goes straight to the baseline compiler.

use wasm_encoder::{CodeSection, Encode, Module, RawSection, ValType};
use wasmparser::{BinaryReaderError, FuncType, FunctionBody, Operator, Parser, Payload, TypeRef};

/// The most values that a call can remove from the stack safely. Each takes 16 bytes and the registers take 24, of 128.
const MAX_POPPED_VALUES: usize = 6;

type Parsed<T> = Result<T, BinaryReaderError>;

/// Returns a copy of the module in which every function that makes a wide call has an unused `v128` local.
///
/// # Errors
/// Fails if `module` cannot be parsed as WebAssembly.
pub fn mark_callers_as_simd(module: &[u8]) -> Parsed<Vec<u8>> {
    let mut signatures = Signatures::default();
    let mut output = Module::new();
    let (mut code, mut body_count) = (CodeSection::new(), 0);

    for payload in Parser::new(0).parse_all(module) {
        match payload? {
            Payload::CodeSectionStart { count, .. } => body_count = count,
            Payload::CodeSectionEntry(body) => {
                if signatures.has_wide_call(&body)? {
                    code.raw(&with_vector_local(&body)?);
                } else {
                    code.raw(body.as_bytes());
                }
                if code.len() == body_count {
                    output.section(&code);
                }
            }
            other => {
                signatures.read(&other)?;
                if let Some((id, range)) = other.as_section() {
                    output.section(&RawSection { id, data: &module[range] });
                }
            }
        }
    }
    Ok(output.finish())
}

/// Declares the new local last, so that the others keep their indices.
fn with_vector_local(body: &FunctionBody<'_>) -> Parsed<Vec<u8>> {
    let locals = body.get_locals_reader()?;
    let locals_start = locals.original_position() - body.range().start;
    let code_start = body.get_operators_reader()?.original_position() - body.range().start;

    let mut marked = Vec::new();
    (locals.get_count() + 1).encode(&mut marked);
    marked.extend(&body.as_bytes()[locals_start..code_start]);
    1_u32.encode(&mut marked);
    ValType::V128.encode(&mut marked);
    marked.extend(&body.as_bytes()[code_start..]);
    Ok(marked)
}

#[derive(Default)]
struct Signatures {
    types: Vec<FuncType>,
    /// The type index of every function. Imported functions come first.
    function_types: Vec<u32>,
}

impl Signatures {
    fn read(&mut self, payload: &Payload<'_>) -> Parsed<()> {
        match payload {
            Payload::TypeSection(types) => {
                self.types = types.clone().into_iter_err_on_gc_types().collect::<Parsed<_>>()?;
            }
            Payload::ImportSection(imports) => {
                for import in imports.clone().into_imports() {
                    if let TypeRef::Func(ty) = import?.ty {
                        self.function_types.push(ty);
                    }
                }
            }
            Payload::FunctionSection(types) => {
                for ty in types.clone() {
                    self.function_types.push(ty?);
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn has_wide_call(&self, body: &FunctionBody<'_>) -> Parsed<bool> {
        for operator in body.get_operators_reader()? {
            let type_index = match operator? {
                Operator::Call { function_index } => self.function_types[function_index as usize],
                Operator::CallIndirect { type_index, .. } => type_index,
                _ => continue,
            };
            let callee = &self.types[type_index as usize];
            if callee.params().len() > callee.results().len() + MAX_POPPED_VALUES {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

#[cfg(test)]
mod tests {
    use wasm_encoder::{
        EntityType, Function, FunctionSection, ImportSection, RefType, TableSection, TableType, TypeSection,
    };

    use super::*;

    #[derive(Clone, Copy)]
    enum Call {
        Direct,
        Indirect,
    }

    /// Builds a module whose only function has these locals, and calls an import with this many arguments and results.
    fn module(call: Call, arguments: usize, results: usize, locals: &[ValType]) -> Vec<u8> {
        let mut types = TypeSection::new();
        types.ty().function([], vec![ValType::I32; results]);
        types.ty().function(vec![ValType::I32; arguments], vec![ValType::I32; results]);

        let mut caller = Function::new_with_locals_types(locals.iter().copied());
        for _ in 0..arguments {
            caller.instructions().local_get(0);
        }
        match call {
            Call::Direct => caller.instructions().call(0).end(),
            Call::Indirect => caller.instructions().i32_const(0).call_indirect(0, 1).end(),
        };

        let table = TableType {
            element_type: RefType::FUNCREF,
            table64: false,
            minimum: 1,
            maximum: None,
            shared: false,
        };
        let mut module = Module::new();
        module
            .section(&types)
            .section(ImportSection::new().import("page", "callee", EntityType::Function(1)))
            .section(FunctionSection::new().function(0))
            .section(TableSection::new().table(table))
            .section(CodeSection::new().function(&caller));
        module.finish()
    }

    #[test]
    fn a_wide_call_adds_a_last_local() {
        for call in [Call::Direct, Call::Indirect] {
            for (arguments, results) in [(7, 0), (8, 1), (20, 0)] {
                let marked =
                    mark_callers_as_simd(&module(call, arguments, results, &[ValType::I32])).unwrap();

                assert_eq!(marked, module(call, arguments, results, &[ValType::I32, ValType::V128]));
                assert_eq!(crate::optimise::validate_wasm(&marked), Ok(()));
            }
        }
    }

    #[test]
    fn a_narrow_call_changes_nothing() {
        for call in [Call::Direct, Call::Indirect] {
            for (arguments, results) in [(0, 1), (6, 0), (7, 1)] {
                let original = module(call, arguments, results, &[ValType::I32]);

                assert_eq!(mark_callers_as_simd(&original).unwrap(), original);
            }
        }
    }

    #[test]
    fn a_truncated_module_is_refused() {
        let whole = module(Call::Direct, 7, 0, &[ValType::I32]);

        assert!(mark_callers_as_simd(&whole[..whole.len() - 1]).is_err());
    }
}
