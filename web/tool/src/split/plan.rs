//! Decides what the main module can do without, by following the linker's relocations from the exports.

use std::collections::hash_map::Entry;
use std::collections::{BTreeSet, HashMap, VecDeque};
use std::ops::Range;

use wasmparser::{KnownCustom, Linking, RelocationEntry, RelocationType, SymbolFlags, SymbolInfo};

use super::Fallible;
use super::module::ParsedModule;

/// The methods of `sim::Lab` that get a placeholder. Menus and search call the other methods for every lab, so those stay.
/// Every method that computes a lab's settings must be listed, because the settings of `yours` include its compiled program.
const DEFERRED_METHODS: [&str; 25] = [
    "arrangement",
    "by_hand",
    "cast",
    "check",
    "check_in",
    "claims",
    "default_scope",
    "fault_scripts",
    "faults",
    "figures",
    "history_guarantees",
    "initial_value",
    "load_limits",
    "measure",
    "model",
    "population",
    "read_code",
    "relations",
    "setting_warnings",
    "sites",
    "start",
    "trivial_programs",
    "unsupported_request",
    "with_definition",
    "write_quorums",
];
/// The method through which `run::on_demand` calls other code that the first lesson does not need.
const ON_DEMAND_METHOD: &str = "::run_on_demand";
/// The catalog's array of `&dyn Lab`. The first lesson uses the first lab, which therefore stays whole.
const LAB_ARRAY: &str = "BUILT_IN_LABS";
/// The size of a `&dyn Lab`.
const LAB_REFERENCE_BYTES: usize = 8;
/// The crates that must not end up in the main module, apart from a few helpers.
const INTERPRETERS: [&str; 2] = ["python", "rhai"];
/// The allowance for those helpers, in bytes of code per crate.
pub const MAX_INTERPRETER_BYTES: usize = 50_000;
/// The shortest run of constants that is worth a data segment of its own.
const MIN_DEFERRED_BYTES: usize = 32;

/// What the deferred module supplies.
#[derive(Debug, Default)]
pub struct Plan {
    /// The slots of the function table that the deferred module fills.
    pub slots: BTreeSet<u32>,
    /// Those of `slots` that the main module can call.
    pub placeholders: BTreeSet<u32>,
    /// The addresses of the constants that only the deferred module reads.
    pub constants: Vec<Range<usize>>,
}

impl Plan {
    pub fn from_linked(linked: &[u8]) -> Fallible<Self> {
        let graph = Graph::read(ParsedModule::parse(linked)?)?;
        let mut walk = Walk::default();
        walk.visit(&graph, graph.first_lab()?, |_| false);
        let roots = graph.module.roots().map(Item::Function).chain(graph.exported_data.iter().copied());
        walk.visit(&graph, roots.collect(), is_deferred_method);
        walk.check_interpreters(&graph)?;

        let mut plan = Self { constants: walk.unreached_constants(&graph), ..Self::default() };
        for &(slot, function) in &graph.module.slots {
            if !walk.reached.contains_key(&Item::Function(function)) {
                plan.slots.insert(slot);
                if walk.skipped.contains(&Item::Function(function)) {
                    plan.placeholders.insert(slot);
                }
            }
        }
        Ok(plan)
    }
}

fn is_deferred_method(name: &str) -> bool {
    let of_protocol =
        name.strip_prefix("<sim::lab::ProtocolLab<").and_then(|it| it.split_once(" as sim::lab::Lab>::"));
    // The two manglings spell an `impl` outside its type's module differently.
    let method = of_protocol
        .or_else(|| name.split_once("<yours::algorithms::Algorithm as sim::lab::Lab>::"))
        .or_else(|| name.split_once("<impl sim::lab::Lab for yours::algorithms::Algorithm>::"));
    name.ends_with(ON_DEMAND_METHOD) || method.is_some_and(|(_, method)| DEFERRED_METHODS.contains(&method))
}

/// What a symbol stands for. Several symbols may stand for the same item.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Item {
    Function(u32),
    /// Bytes of the data section.
    Data {
        start: usize,
        end: usize,
    },
}

/// The references between the items of a linked module.
#[derive(Default)]
struct Graph<'a> {
    module: ParsedModule<'a>,
    /// Each symbol's item. Globals and zero-initialised data refer to nothing, so they have none.
    symbols: Vec<Option<Item>>,
    names: HashMap<Item, String>,
    exported_data: Vec<Item>,
    /// The index of the read-only data segment.
    constants_segment: Option<usize>,
    code_relocations: Vec<RelocationEntry>,
    data_relocations: Vec<RelocationEntry>,
}

impl<'a> Graph<'a> {
    fn read(mut module: ParsedModule<'a>) -> Fallible<Self> {
        let sections = std::mem::take(&mut module.custom_sections);
        let mut graph = Self { module, ..Self::default() };
        for section in sections {
            match (section.name(), section.as_known()) {
                (_, KnownCustom::Linking(subsections)) => {
                    for subsection in subsections {
                        graph.read_linking(subsection?)?;
                    }
                }
                (name @ ("reloc.CODE" | "reloc.DATA"), KnownCustom::Reloc(section)) => {
                    let mut entries = section.entries().into_iter().collect::<Result<Vec<_>, _>>()?;
                    // These are the only relocations whose index is not that of a symbol.
                    entries.retain(|entry| entry.ty != RelocationType::TypeIndexLeb);
                    entries.sort_by_key(|entry| entry.offset);
                    match name {
                        "reloc.CODE" => graph.code_relocations = entries,
                        _ => graph.data_relocations = entries,
                    }
                }
                _ => {}
            }
        }
        if graph.code_relocations.is_empty() || graph.data_relocations.is_empty() {
            return Err("it has no relocations. Link it with --emit-relocs, as web/build.rs does".into());
        }
        let mut relocations = graph.code_relocations.iter().chain(&graph.data_relocations);
        if relocations.any(|entry| entry.index as usize >= graph.symbols.len()) {
            return Err("a relocation refers to a missing symbol. Do not strip the module's symbols".into());
        }
        Ok(graph)
    }

    fn read_linking(&mut self, subsection: Linking<'_>) -> Fallible<()> {
        match subsection {
            Linking::SymbolTable(symbols) => {
                for symbol in symbols {
                    let item = self.add_item(symbol?);
                    self.symbols.push(item);
                }
            }
            Linking::SegmentInfo(segments) => {
                self.constants_segment =
                    segments.into_iter().position(|it| it.is_ok_and(|it| it.name == ".rodata"));
            }
            _ => {}
        }
        Ok(())
    }

    fn add_item(&mut self, symbol: SymbolInfo<'_>) -> Option<Item> {
        let (item, name) = match symbol {
            SymbolInfo::Func { index, name, .. } => (Item::Function(index), name.unwrap_or_default()),
            SymbolInfo::Data { flags, name, symbol: Some(data) } => {
                let start =
                    self.module.segments.get(data.index as usize)?.section_offset + data.offset as usize;
                let item = Item::Data { start, end: start + data.size as usize };
                if flags.contains(SymbolFlags::EXPORTED) {
                    self.exported_data.push(item);
                }
                (item, name)
            }
            _ => return None,
        };
        self.names.insert(item, format!("{:#}", rustc_demangle::demangle(name)));
        Some(item)
    }

    fn name(&self, item: Item) -> &str {
        self.names.get(&item).map_or("", String::as_str)
    }

    /// Returns the position of an item in the code section or the data section.
    fn extent(&self, item: Item) -> Range<usize> {
        match item {
            Item::Function(function) => self.module.body(function).map_or(0..0, |body| {
                let start = (body.range().start - self.module.code_start) as usize;
                start..start + body.as_bytes().len()
            }),
            Item::Data { start, end } => start..end,
        }
    }

    /// Returns the items that `item` calls or points to.
    fn references(&self, item: Item) -> impl Iterator<Item = Item> {
        let relocations = match item {
            Item::Function(_) => &self.code_relocations,
            Item::Data { .. } => &self.data_relocations,
        };
        let index = |offset: usize| relocations.partition_point(|entry| (entry.offset as usize) < offset);
        let Range { start, end } = self.extent(item);
        relocations[index(start)..index(end)].iter().filter_map(|entry| self.symbols[entry.index as usize])
    }

    /// Returns the first lab's value and vtable.
    fn first_lab(&self) -> Fallible<Vec<Item>> {
        match self.names.iter().find(|(_, name)| name.ends_with(LAB_ARRAY)) {
            Some((&Item::Data { start, .. }, _)) => {
                Ok(self.references(Item::Data { start, end: start + LAB_REFERENCE_BYTES }).collect())
            }
            _ => Err(format!("it has no static called {LAB_ARRAY}. Update LAB_ARRAY in {}", file!()).into()),
        }
    }
}

/// A breadth-first search for the items that the main module needs.
#[derive(Default)]
struct Walk {
    /// Each item that is needed, with the item through which it was found.
    reached: HashMap<Item, Option<Item>>,
    /// The functions at which the search stopped.
    skipped: BTreeSet<Item>,
}

impl Walk {
    /// Adds everything that `roots` reach, without following the vtable entries whose names satisfy `should_skip`.
    fn visit(&mut self, graph: &Graph<'_>, roots: Vec<Item>, should_skip: fn(&str) -> bool) {
        let mut queue: VecDeque<_> = roots.into_iter().map(|root| (root, None)).collect();
        while let Some((item, referrer)) = queue.pop_front() {
            let Entry::Vacant(entry) = self.reached.entry(item) else { continue };
            entry.insert(referrer);
            for target in graph.references(item) {
                let is_pointer = matches!((item, target), (Item::Data { .. }, Item::Function(_)));
                if is_pointer && should_skip(graph.name(target)) {
                    self.skipped.insert(target);
                } else {
                    queue.push_back((target, Some(item)));
                }
            }
        }
    }

    /// Fails if an interpreter was reached. The message shows the chain of references that leads to it.
    fn check_interpreters(&self, graph: &Graph<'_>) -> Fallible<()> {
        for name in INTERPRETERS {
            let is_inside =
                |item: &Item| graph.name(*item).trim_start_matches('<').split("::").next() == Some(name);
            let sizes =
                self.reached.keys().copied().filter(is_inside).map(|item| (graph.extent(item).len(), item));
            let bytes: usize = sizes.clone().map(|(bytes, _)| bytes).sum();
            if bytes > MAX_INTERPRETER_BYTES {
                let chain =
                    std::iter::successors(sizes.max().map(|(_, item)| item), |item| self.reached[item]);
                let chain: Vec<&str> = chain.map(|item| graph.name(item)).collect();
                return Err(format!(
                    "the first load would include {bytes} bytes of the crate `{name}`. Use it only behind one of the \
                     DEFERRED_METHODS in {}. The largest piece is\n  {}",
                    file!(),
                    chain.join("\n  used by ")
                )
                .into());
            }
        }
        Ok(())
    }

    fn unreached_constants(&self, graph: &Graph<'_>) -> Vec<Range<usize>> {
        let Some(segment) = graph.constants_segment.and_then(|index| graph.module.segments.get(index)) else {
            return Vec::new();
        };
        let length = segment.bytes.len();
        let within = |offset: usize| offset.saturating_sub(segment.section_offset).min(length);
        let mut is_needed = vec![false; length];
        for item in self.reached.keys() {
            if let Item::Data { start, end } = *item {
                is_needed[within(start)..within(end)].fill(true);
            }
        }
        let (mut address, mut ranges) = (segment.address, Vec::new());
        for run in is_needed.chunk_by(bool::eq) {
            if !run[0] && run.len() >= MIN_DEFERRED_BYTES {
                ranges.push(address..address + run.len());
            }
            address += run.len();
        }
        ranges
    }
}
