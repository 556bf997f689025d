//! Writes the main module and the deferred ones. All keep the original's numbering of types, tables and globals, and the order of
//! its functions, which was chosen to compress well.

use std::collections::BTreeSet;
use std::convert::Infallible;

use wasm_encoder::reencode::{self, Reencode, RoundtripReencoder};
use wasm_encoder::{
    CodeSection, ConstExpr, DataSection, ElementSection, Elements, EntityType, ExportKind, ExportSection,
    Function, FunctionSection, GlobalSection, ImportSection, MemorySection, Module, StartSection,
    TableSection, TypeSection,
};
use wasmparser::ExternalKind;

use super::module::ParsedModule;
use super::plan::Plan;
use super::{Fallible, parts};
use crate::dist::{self, DistFile};

/// The index of the imported function `page.load` in the main module.
const LOAD_FUNCTION: u32 = 0;

/// Splits a module as `plan` says, with about `part_bytes` of code in each deferred module. Returns the main module, and the
/// deferred ones in the order in which they must be instantiated.
pub fn apply(plan: &Plan, bytes: &[u8], part_bytes: usize) -> Fallible<(Vec<u8>, Vec<Vec<u8>>)> {
    let module = ParsedModule::parse(bytes)?;
    let (deferred_slots, main_slots): (Vec<_>, Vec<_>) =
        module.slots.iter().copied().partition(|(slot, _)| plan.slots.contains(slot));
    let roots =
        (0..module.imports.len() as u32).chain(module.roots()).chain(main_slots.iter().map(|it| it.1));
    let main = with_callees(&module, roots.collect(), &BTreeSet::new())?;
    let used = with_callees(&module, deferred_slots.iter().map(|it| it.1).collect(), &main)?;
    let shared_functions: Vec<u32> = used.intersection(&main).copied().collect();
    let version = dist::content_hash(&[DistFile { name: format!("{plan:?}"), bytes: bytes.to_vec() }]);
    let shared = shared_items(&module, &shared_functions, version)?;
    let (main_data, deferred_data) = divide_data(&module, plan);

    let mut parts = Vec::new();
    for own in parts::divide(&module, &(&used - &main), part_bytes)? {
        let mut imported = BTreeSet::new();
        for &function in &own {
            imported.extend(module.callees(function)?.into_iter().filter(|callee| !own.contains(callee)));
        }
        parts.push(Part { imported, own, ..Part::default() });
    }

    // Only the last module changes the table and the memory, so the app never sees a partial installation.
    let imported = deferred_slots.iter().map(|&(_, function)| function).collect();
    parts.push(Part { imported, own: BTreeSet::new(), slots: deferred_slots, data: deferred_data });

    let writer = Writer { module: &module, plan, shared };
    let exported = parts.iter().flat_map(|part| part.imported.iter().copied()).collect();
    let deferred =
        parts.iter().map(|part| writer.deferred_module(part, &exported)).collect::<Fallible<_>>()?;
    Ok((writer.main_module(&Vec::from_iter(main), &main_data)?, deferred))
}

/// The contents of one deferred module.
#[derive(Default)]
struct Part {
    /// The functions that it needs from the main module and from earlier parts.
    imported: BTreeSet<u32>,
    own: BTreeSet<u32>,
    /// The `(slot, function)` pairs that it writes to the table.
    slots: Vec<(u32, u32)>,
    data: DataSection,
}

/// Returns `pending` and every function that they call, directly or not, without looking inside the functions of `boundary`.
fn with_callees(
    module: &ParsedModule<'_>,
    mut pending: Vec<u32>,
    boundary: &BTreeSet<u32>,
) -> Fallible<BTreeSet<u32>> {
    let mut found = BTreeSet::new();
    while let Some(function) = pending.pop() {
        if found.insert(function) && !boundary.contains(&function) {
            pending.extend(module.callees(function)?);
        }
    }
    Ok(found)
}

/// Something that the main module exports and a deferred module imports.
struct Shared {
    name: String,
    kind: ExternalKind,
    /// The index in the original module.
    index: u32,
    ty: EntityType,
}

fn shared_items(module: &ParsedModule<'_>, functions: &[u32], version: u64) -> Fallible<Vec<Shared>> {
    let mut shared = Vec::new();
    let mut share = |kind, index, ty| {
        // A site can be updated between the two downloads. With this name, modules of different builds fail to link.
        let name = if kind == ExternalKind::Memory {
            format!("memory-{version:016x}")
        } else {
            shared.len().to_string()
        };
        shared.push(Shared { name, kind, index, ty });
    };
    for (index, memory) in (0..).zip(&module.memories) {
        share(ExternalKind::Memory, index, EntityType::Memory(RoundtripReencoder.memory_type(*memory)?));
    }
    for (index, table) in (0..).zip(&module.tables) {
        share(ExternalKind::Table, index, EntityType::Table(RoundtripReencoder.table_type(*table)?));
    }
    for (index, global) in (0..).zip(&module.globals) {
        share(ExternalKind::Global, index, EntityType::Global(RoundtripReencoder.global_type(global.ty)?));
    }
    for &function in functions {
        share(ExternalKind::Func, function, EntityType::Function(module.function_types[function as usize]));
    }
    Ok(shared)
}

/// Returns the data of the main and of the deferred module. Deferred constants leave zeros behind, which compress to almost nothing.
fn divide_data(module: &ParsedModule<'_>, plan: &Plan) -> (DataSection, DataSection) {
    let (mut main, mut deferred) = (DataSection::new(), DataSection::new());
    for segment in &module.segments {
        let mut bytes = segment.bytes.to_vec();
        for range in &plan.constants {
            let (start, end) =
                (range.start.max(segment.address), range.end.min(segment.address + bytes.len()));
            if start < end {
                let moved = &mut bytes[start - segment.address..end - segment.address];
                deferred.active(0, &ConstExpr::i32_const(start as i32), moved.iter().copied());
                moved.fill(0);
            }
        }
        main.active(0, &ConstExpr::i32_const(segment.address as i32), bytes);
    }
    (main, deferred)
}

/// Maps the original function indices to those of a new module.
struct Numbering(Vec<u32>);

impl Numbering {
    /// Numbers `functions` from `first`. Any other function gets an invalid index, which validation would report.
    fn new(module: &ParsedModule<'_>, first: u32, functions: &[u32]) -> Self {
        let mut indices = vec![u32::MAX; module.function_types.len()];
        for (index, function) in (first..).zip(functions) {
            indices[*function as usize] = index;
        }
        Self(indices)
    }

    fn of(&self, function: u32) -> u32 {
        self.0[function as usize]
    }
}

impl Reencode for Numbering {
    type Error = Infallible;

    fn function_index(&mut self, function: u32) -> Result<u32, reencode::Error> {
        Ok(self.of(function))
    }
}

struct Writer<'a> {
    module: &'a ParsedModule<'a>,
    plan: &'a Plan,
    shared: Vec<Shared>,
}

impl Writer<'_> {
    fn main_module(&self, functions: &[u32], data: &DataSection) -> Fallible<Vec<u8>> {
        let module = self.module;
        let mut numbering = Numbering::new(module, LOAD_FUNCTION + 1, functions);
        let (mut types, mut imports) = (self.types()?, ImportSection::new());
        imports.import("page", "load", EntityType::Function(types.len()));
        types.ty().function([], []);
        for import in &module.imports {
            imports.import(import.module, import.name, numbering.entity_type(import.ty)?);
        }

        let (mut declarations, mut code) = self.copy_functions(functions, &mut numbering)?;
        let mut slots = Vec::new();
        for &(slot, function) in &module.slots {
            if self.plan.placeholders.contains(&slot) {
                let ty = module.function_types[function as usize];
                slots.push((slot, imports.len() + code.len()));
                declarations.function(ty);
                code.function(&self.placeholder(slot, ty));
            } else if !self.plan.slots.contains(&slot) {
                slots.push((slot, numbering.of(function)));
            }
        }

        let (mut tables, mut memories, mut globals) =
            (TableSection::new(), MemorySection::new(), GlobalSection::new());
        for table in &module.tables {
            tables.table(numbering.table_type(*table)?);
        }
        for memory in &module.memories {
            memories.memory(numbering.memory_type(*memory)?);
        }
        for global in &module.globals {
            numbering.parse_global(&mut globals, global.clone())?;
        }
        let mut exports = ExportSection::new();
        let original = module.exports.iter().map(|it| (it.name, it.kind, it.index));
        for (name, kind, index) in
            original.chain(self.shared.iter().map(|it| (it.name.as_str(), it.kind, it.index)))
        {
            let kind = numbering.export_kind(kind)?;
            exports.export(name, kind, if kind == ExportKind::Func { numbering.of(index) } else { index });
        }

        let mut output = Module::new();
        output.section(&types).section(&imports).section(&declarations);
        output.section(&tables).section(&memories).section(&globals).section(&exports);
        if let Some(start) = module.start {
            output.section(&StartSection { function_index: numbering.of(start) });
        }
        output.section(&self.elements(&slots)).section(&code).section(data);
        Ok(output.finish())
    }

    /// Writes `part` as a module that exports those of its functions that are in `exported`.
    fn deferred_module(&self, part: &Part, exported: &BTreeSet<u32>) -> Fallible<Vec<u8>> {
        let export_name = |function: u32| format!("f{function}");
        let mut imports = ImportSection::new();
        let mut functions = Vec::new();
        let mut from_earlier_parts = part.imported.clone();
        for shared in &self.shared {
            if shared.kind == ExternalKind::Func {
                if !from_earlier_parts.remove(&shared.index) {
                    continue;
                }
                functions.push(shared.index);
            }
            imports.import("main", &shared.name, shared.ty);
        }
        for function in from_earlier_parts {
            let ty = self.module.function_types[function as usize];
            imports.import("main", &export_name(function), EntityType::Function(ty));
            functions.push(function);
        }

        let own = Vec::from_iter(part.own.iter().copied());
        functions.extend(&own);
        let mut numbering = Numbering::new(self.module, 0, &functions);
        let (declarations, code) = self.copy_functions(&own, &mut numbering)?;
        let slots: Vec<_> =
            part.slots.iter().map(|&(slot, function)| (slot, numbering.of(function))).collect();
        let mut exports = ExportSection::new();
        for &function in part.own.intersection(exported) {
            exports.export(&export_name(function), ExportKind::Func, numbering.of(function));
        }

        let mut output = Module::new();
        output.section(&self.types()?).section(&imports).section(&declarations).section(&exports);
        output.section(&self.elements(&slots)).section(&code).section(&part.data);
        Ok(output.finish())
    }

    fn types(&self) -> Fallible<TypeSection> {
        let mut types = TypeSection::new();
        for ty in &self.module.types {
            types.ty().func_type(&RoundtripReencoder.func_type(ty.clone())?);
        }
        Ok(types)
    }

    fn copy_functions(
        &self,
        functions: &[u32],
        numbering: &mut Numbering,
    ) -> Fallible<(FunctionSection, CodeSection)> {
        let (mut declarations, mut code) = (FunctionSection::new(), CodeSection::new());
        for &function in functions {
            if let Some(body) = self.module.body(function) {
                declarations.function(self.module.function_types[function as usize]);
                numbering.parse_function_body(&mut code, body.clone())?;
            }
        }
        Ok((declarations, code))
    }

    /// Returns a function that loads the deferred module, and passes its arguments to the function that has replaced it in `slot`.
    fn placeholder(&self, slot: u32, ty: u32) -> Function {
        let mut function = Function::new([]);
        let mut code = function.instructions();
        code.call(LOAD_FUNCTION);
        for parameter in 0..self.module.types[ty as usize].params().len() as u32 {
            code.local_get(parameter);
        }
        code.i32_const(slot.cast_signed()).call_indirect(self.module.function_table, ty).end();
        function
    }

    /// Encodes `(slot, function)` pairs, with one segment for each run of adjacent slots.
    fn elements(&self, slots: &[(u32, u32)]) -> ElementSection {
        let mut elements = ElementSection::new();
        for run in slots.chunk_by(|a, b| a.0 + 1 == b.0) {
            let functions = Elements::Functions(run.iter().map(|it| it.1).collect());
            elements.active(
                Some(self.module.function_table),
                &ConstExpr::i32_const(run[0].0.cast_signed()),
                functions,
            );
        }
        elements
    }
}
