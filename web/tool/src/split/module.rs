//! Reads the parts of a WebAssembly module that splitting needs.

use wasmparser::{
    ConstExpr, CustomSectionReader, DataKind, ElementItems, ElementKind, Export, ExternalKind, FuncType,
    FunctionBody, Global, Import, MemoryType, Operator, Parser, Payload, TableType, TypeRef,
};

use super::Fallible;

/// A data segment, which is copied into memory when the module is instantiated.
pub struct Segment<'a> {
    pub address: usize,
    /// The position of `bytes` in the data section, by which relocations refer to them.
    pub section_offset: usize,
    pub bytes: &'a [u8],
}

/// A module as the Rust toolchain writes it: it imports only functions, and has one function table and only active segments.
#[derive(Default)]
pub struct ParsedModule<'a> {
    pub types: Vec<FuncType>,
    pub imports: Vec<Import<'a>>,
    /// The type index of every function. Imported functions come first.
    pub function_types: Vec<u32>,
    pub tables: Vec<TableType>,
    pub memories: Vec<MemoryType>,
    pub globals: Vec<Global<'a>>,
    pub exports: Vec<Export<'a>>,
    pub start: Option<u32>,
    /// The index of the table that holds function pointers.
    pub function_table: u32,
    /// That table's contents, as `(slot, function)` pairs.
    pub slots: Vec<(u32, u32)>,
    /// The position of the code section in the file.
    pub code_start: u64,
    bodies: Vec<FunctionBody<'a>>,
    pub segments: Vec<Segment<'a>>,
    pub custom_sections: Vec<CustomSectionReader<'a>>,
}

impl<'a> ParsedModule<'a> {
    pub fn parse(bytes: &'a [u8]) -> Fallible<Self> {
        let mut module = Self::default();
        for payload in Parser::new(0).parse_all(bytes) {
            module.read(payload?)?;
        }
        Ok(module)
    }

    /// Returns a function's code, or `None` if the function is imported.
    pub fn body(&self, function: u32) -> Option<&FunctionBody<'a>> {
        self.bodies.get((function as usize).checked_sub(self.imports.len())?)
    }

    /// Returns the functions that `function` calls or refers to directly.
    pub fn callees(&self, function: u32) -> Fallible<Vec<u32>> {
        let mut callees = Vec::new();
        if let Some(body) = self.body(function) {
            for operator in body.get_operators_reader()? {
                if let Operator::Call { function_index }
                | Operator::ReturnCall { function_index }
                | Operator::RefFunc { function_index } = operator?
                {
                    callees.push(function_index);
                }
            }
        }
        Ok(callees)
    }

    /// Returns the functions that the browser can call: the exports and the start function.
    pub fn roots(&self) -> impl Iterator<Item = u32> {
        let exported = self.exports.iter().filter(|export| export.kind == ExternalKind::Func);
        exported.map(|export| export.index).chain(self.start)
    }

    fn read(&mut self, payload: Payload<'a>) -> Fallible<()> {
        match payload {
            Payload::TypeSection(types) => {
                self.types = types.into_iter_err_on_gc_types().collect::<Result<_, _>>()?;
            }
            Payload::ImportSection(imports) => {
                for import in imports.into_imports() {
                    let import = import?;
                    let TypeRef::Func(ty) = import.ty else {
                        return Err(format!("the import `{}` is not a function", import.name).into());
                    };
                    self.function_types.push(ty);
                    self.imports.push(import);
                }
            }
            Payload::FunctionSection(types) => {
                for ty in types {
                    self.function_types.push(ty?);
                }
            }
            Payload::TableSection(tables) => {
                for table in tables {
                    self.tables.push(table?.ty);
                }
            }
            Payload::MemorySection(all) => self.memories = all.into_iter().collect::<Result<_, _>>()?,
            Payload::GlobalSection(all) => self.globals = all.into_iter().collect::<Result<_, _>>()?,
            Payload::ExportSection(all) => self.exports = all.into_iter().collect::<Result<_, _>>()?,
            Payload::StartSection { func, .. } => self.start = Some(func),
            Payload::ElementSection(elements) => {
                for element in elements {
                    let element = element?;
                    let (
                        ElementKind::Active { table_index, offset_expr },
                        ElementItems::Functions(functions),
                    ) = (element.kind, element.items)
                    else {
                        return Err("an element segment is not an active list of functions".into());
                    };
                    self.function_table = table_index.unwrap_or(0);
                    for (slot, function) in (constant(&offset_expr)?..).zip(functions) {
                        self.slots.push((slot, function?));
                    }
                }
            }
            Payload::CodeSectionStart { unchecked_range, .. } => self.code_start = unchecked_range.start,
            Payload::CodeSectionEntry(body) => self.bodies.push(body),
            Payload::DataSection(segments) => {
                let section_start = segments.range().start;
                for segment in segments {
                    let segment = segment?;
                    let DataKind::Active { offset_expr, .. } = segment.kind else {
                        return Err("a data segment is passive".into());
                    };
                    self.segments.push(Segment {
                        address: constant(&offset_expr)? as usize,
                        section_offset: (segment.range.end - section_start) as usize - segment.data.len(),
                        bytes: segment.data,
                    });
                }
            }
            Payload::CustomSection(section) => self.custom_sections.push(section),
            _ => {}
        }
        Ok(())
    }
}

fn constant(expression: &ConstExpr<'_>) -> Fallible<u32> {
    match expression.get_operators_reader().read()? {
        Operator::I32Const { value } => Ok(value.cast_unsigned()),
        _ => Err("a segment's offset is not a constant".into()),
    }
}
