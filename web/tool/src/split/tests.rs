//! Splits a miniature app with two labs. The browser scenarios run the real result.

use wasm_encoder::{
    CodeSection, ConstExpr, CustomSection, DataSection, DataSymbolDefinition, ElementSection, Elements,
    Encode, ExportKind, ExportSection, Function, FunctionSection, MemorySection, MemoryType, Module, RefType,
    SymbolTable, TableSection, TableType, TypeSection,
};
use wasmparser::RelocationType::{FunctionIndexLeb, MemoryAddrI32, MemoryAddrSleb, TableIndexI32};
use wasmparser::{Parser, Payload};

use super::module::ParsedModule;
use super::plan::{MAX_INTERPRETER_BYTES, Plan};
use super::*;

const START: &str = "<sim::lab::ProtocolLab<P> as sim::lab::Lab>::start";
/// The number of symbols in [`app`] that are functions. Function `n` is in slot `n`.
const FUNCTIONS: u32 = 5;
const DATA_BYTES: u32 = 40;

/// The name of each symbol, and the symbols that it refers to.
type Symbols = [(&'static str, Vec<u32>); 10];

fn app() -> Symbols {
    [
        ("main", vec![5]),
        (START, vec![3, 8]),
        (START, vec![3, 4, 8]),
        ("helper", vec![]),
        ("python::run", vec![9]),
        ("catalog::BUILT_IN_LABS", vec![6, 7]),
        ("first vtable", vec![1]),
        ("second vtable", vec![2]),
        ("shared text", vec![]),
        ("library text", vec![]),
    ]
}

/// Builds a module in which each constant consists of its symbol's index, repeated `data_bytes` times.
fn compile(symbols: &Symbols, data_bytes: u32) -> Module {
    let (mut types, mut functions, mut code) =
        (TypeSection::new(), FunctionSection::new(), CodeSection::new());
    types.ty().function([], []);
    for (name, targets) in &symbols[..FUNCTIONS as usize] {
        let mut function = Function::new([]);
        for target in targets.iter().filter(|target| **target < FUNCTIONS) {
            function.instructions().call(*target);
        }
        for _ in 0..if *name == "python::run" { MAX_INTERPRETER_BYTES } else { 30 } {
            function.instructions().nop();
        }
        function.instructions().end();
        functions.function(0);
        code.function(&function);
    }
    let table = TableType {
        element_type: RefType::FUNCREF,
        table64: false,
        minimum: 5,
        maximum: None,
        shared: false,
    };
    let memory =
        MemoryType { minimum: 200, maximum: None, memory64: false, shared: false, page_size_log2: None };
    let data = [5, 6, 7, 8, 9].map(|symbol| vec![symbol; data_bytes as usize]).concat();
    let slots = Elements::Functions((0..FUNCTIONS).collect());
    let mut module = Module::new();
    module
        .section(&types)
        .section(&functions)
        .section(TableSection::new().table(table))
        .section(MemorySection::new().memory(memory))
        .section(ExportSection::new().export("main", ExportKind::Func, 0))
        .section(ElementSection::new().active(None, &ConstExpr::i32_const(0), slots))
        .section(&code)
        .section(DataSection::new().active(0, &ConstExpr::i32_const(1000), data));
    module
}

/// Adds the symbol table and the relocations to the result of [`compile`].
fn link(symbols: &Symbols, size: u32) -> Vec<u8> {
    let mut module = compile(symbols, size);
    let parsed = ParsedModule::parse(module.as_slice()).unwrap();
    // A relocation section starts with the index of its target section and the number of entries.
    let (mut table, mut code, mut data) = (SymbolTable::new(), vec![6, 0], vec![7, 0]);
    for (symbol, (name, targets)) in (0..).zip(symbols) {
        let (section, start, to_function, to_data) = if let Some(body) = parsed.body(symbol) {
            table.function(0, symbol, Some(name));
            (&mut code, (body.range().start - parsed.code_start) as usize, FunctionIndexLeb, MemoryAddrSleb)
        } else {
            let offset = (symbol - FUNCTIONS) * size;
            table.data(0, name, Some(DataSymbolDefinition { index: 0, offset, size }));
            (&mut data, parsed.segments[0].section_offset + offset as usize, TableIndexI32, MemoryAddrI32)
        };
        for (offset, target) in (start..).step_by(8).zip(targets) {
            section[1] += 1;
            section.push(if *target < FUNCTIONS { to_function } else { to_data } as u8);
            offset.encode(section);
            target.encode(section);
            section.extend((*target >= FUNCTIONS).then_some(0));
        }
    }
    // Version 2, and a subsection that names the one segment.
    let mut linking = b"\x02\x05\x0b\x01\x07.rodata\0\0".to_vec();
    table.encode(&mut linking);
    for (name, bytes) in [("linking", linking), ("reloc.CODE", code), ("reloc.DATA", data)] {
        module.section(&CustomSection { name: name.into(), data: bytes.into() });
    }
    module.finish()
}

fn error(linked: &[u8]) -> String {
    split(linked, linked).err().unwrap().to_string()
}

#[test]
fn what_only_the_second_lab_reaches_is_deferred() {
    let linked = link(&app(), DATA_BYTES);
    let plan = Plan::from_linked(&linked).unwrap();
    assert_eq!((plan.slots, plan.placeholders), ([2, 4].into(), [2].into()));

    let Modules { main, deferred } = split(&linked, &linked).unwrap();
    let has_constant = |module: &[u8], symbol| module.windows(40).any(|bytes| bytes == [symbol; 40]);
    assert!(has_constant(&main, 8) && !has_constant(&deferred, 8));
    assert!(!has_constant(&main, 9) && has_constant(&deferred, 9));
    assert!(main.len() < 1000 && deferred.len() > MAX_INTERPRETER_BYTES);
    // Function 0 is now `page.load`, and the placeholder comes last.
    assert_eq!(ParsedModule::parse(&main).unwrap().slots, [(0, 1), (1, 2), (2, 4), (3, 3)]);
}

#[test]
fn an_on_demand_callback_is_deferred_like_a_labs_method() {
    let placeholders = |name| {
        let mut symbols = app();
        (symbols[2].0, symbols[4].0) = (name, "run::story::hints");
        Plan::from_linked(&link(&symbols, DATA_BYTES)).unwrap().placeholders.len()
    };
    assert_eq!(
        ["<F as run::on_demand::Callback>::run_on_demand", "<F as run::Other>::run"].map(placeholders),
        [1, 0]
    );
}

#[test]
fn a_method_that_is_called_directly_stays() {
    let mut symbols = app();
    symbols[0].1.push(2);
    symbols[4].0 = "paxos::run";
    let plan = Plan::from_linked(&link(&symbols, DATA_BYTES)).unwrap();
    assert!(plan.slots.is_empty() && plan.constants.is_empty(), "{plan:?}");
}

#[test]
fn an_interpreter_in_the_first_load_is_traced_to_its_user() {
    let mut symbols = app();
    symbols[0].1.push(4);
    assert!(error(&link(&symbols, DATA_BYTES)).ends_with("python::run\n  used by main"));
}

/// Splits an app with the smallest possible parts. Returns the number of functions that each deferred module exports, and of the
/// slots that it fills.
fn smallest_parts(symbols: &Symbols) -> Vec<(usize, usize)> {
    let linked = link(symbols, DATA_BYTES);
    let (main, parts) = emit::apply(&Plan::from_linked(&linked).unwrap(), &linked, 1).unwrap();
    let mut available: Vec<&str> =
        ParsedModule::parse(&main).unwrap().exports.iter().map(|export| export.name).collect();

    let mut counts = Vec::new();
    for part in &parts {
        crate::optimise::validate_wasm(part).unwrap();
        let earlier = available.len();
        let mut slots = 0;
        for payload in Parser::new(0).parse_all(part) {
            match payload.unwrap() {
                Payload::ImportSection(imports) => {
                    for import in imports.into_imports() {
                        assert!(available.contains(&import.unwrap().name));
                    }
                }
                Payload::ExportSection(exports) => {
                    available.extend(exports.into_iter().map(|export| export.unwrap().name));
                }
                Payload::ElementSection(elements) => slots += elements.count() as usize,
                _ => {}
            }
        }
        counts.push((available.len() - earlier, slots));
    }
    counts
}

#[test]
fn each_deferred_module_imports_from_earlier_ones_and_the_last_fills_the_table() {
    assert_eq!(smallest_parts(&app()), [(1, 0), (1, 0), (0, 2)]);
}

#[test]
fn mutually_recursive_functions_share_a_module() {
    let mut symbols = app();
    symbols[4].1.push(2);
    assert_eq!(smallest_parts(&symbols), [(2, 0), (0, 2)]);
}

#[test]
fn unsuitable_input_is_refused() {
    assert!(error(&compile(&app(), DATA_BYTES).finish()).contains("--emit-relocs"));
    let mut symbols = app();
    symbols[1].1.clear();
    assert!(error(&link(&symbols, MAX_DEFERRED_BYTES as u32 / 2)).contains("synchronously"));
    symbols[5].0 = "catalog::RENAMED";
    assert!(error(&link(&symbols, DATA_BYTES)).contains("BUILT_IN_LABS"));
    symbols[0].1.push(99);
    assert!(error(&link(&symbols, DATA_BYTES)).contains("missing symbol"));
    assert!(add_page_imports(b"export {}").is_err());
}
