//! The embedder's interface: a machine that runs one event at a time, and the host that it calls back.

use crate::builtins;
use crate::error::Error;
use crate::fault::{Fault, Outcome, value_error};
use crate::heap::{Dict, Handle, Heap, Object, Value};
use crate::limits::{DEFAULT_RECURSION_LIMIT, Limits, MAX_INT_DIGITS, Meter, Usage, format_bytes};
use crate::names::{Key, name};
use crate::program::Program;
use crate::trace::Attached;
use crate::vm::{Scratch, Vm};
use std::collections::BTreeSet;

/// Garbage is collected once this much has been allocated, or twice what is live if that is more.
const MIN_BYTES_BETWEEN_COLLECTIONS: u64 = 128 << 10;
/// The allowance for the standard library when the top level is checked against the limit on live memory.
const LIBRARY_BYTES: u64 = 2 << 20;

/// The innermost call in the learner's file, or an empty name and line 0 if there is none.
#[derive(Clone, Copy, Debug, Default)]
pub struct Location<'a> {
    pub function: &'a str,
    pub line: u32,
}

/// Everything outside the machine that a program can reach.
pub trait Host {
    /// Receives the text of one `print` or `write`, including any line ending.
    fn print(&mut self, text: &str, at: Location) -> Result<(), Error>;

    /// Supplies the `random` module, unless the program has seeded it.
    fn random(&mut self) -> u64;

    /// Supplies the time of a log record, in milliseconds since 1970.
    fn wall_clock_ms(&self) -> i64 {
        0
    }

    /// Handles `_host(name, *args)` in one of the embedder's modules. It must not run code on `machine` or end the event.
    fn call(
        &mut self,
        machine: &mut Machine,
        name: &str,
        args: &[Value],
        at: Location,
    ) -> Result<Value, Error>;
}

/// The host while the embedder builds a value, which runs code only if a key has its own `__hash__`.
struct Detached;

impl Host for Detached {
    fn print(&mut self, _: &str, _: Location) -> Result<(), Error> {
        Err(Error::refusal("printing while a key is hashed"))
    }

    fn random(&mut self) -> u64 {
        0
    }

    fn call(&mut self, _: &mut Machine, name: &str, _: &[Value], _: Location) -> Result<Value, Error> {
        Err(Error::refusal(&format!("calling {name} while a key is hashed")))
    }
}

/// Scratch buffers and a program handle that are reused between calls. Reusing the handle avoids contention between threads on
/// its reference count. A clone starts empty.
#[derive(Debug, Default)]
struct Spare(Option<(Program, Scratch)>);

impl Clone for Spare {
    fn clone(&self) -> Self {
        Self(None)
    }
}

/// A running program. Between events, a clone shares almost all of its memory with the original.
#[derive(Clone, Debug)]
pub struct Machine {
    pub(crate) program: Program,
    pub(crate) heap: Box<Heap>,
    /// The dictionary of the `builtins` module.
    pub(crate) builtins: Value,
    /// `sys.modules`
    pub(crate) modules: Value,
    pub(crate) recursion_limit: usize,
    pub(crate) coverage: Option<BTreeSet<u32>>,
    pub(crate) probe: Attached,
    /// See [`Machine::swap_reached`].
    pub(crate) reached: Vec<bool>,
    live_bytes: u64,
    /// What earlier events have allocated since the last collection.
    uncollected_bytes: u64,
    /// The part of this event's allocations that `end_event` has already counted.
    counted_bytes: u64,
    spare: Spare,
}

impl Machine {
    /// Makes a machine that has run nothing yet, and begins its first event.
    pub fn new(program: &Program, limits: Limits) -> Self {
        let (mut heap, module) = builtins::initial_heap(&program.0.names);
        let (builtins, modules) = (heap.attributes(module), heap.new_dict());
        heap.store(modules, name!("builtins"), module);
        heap.meter = Meter::new(limits);
        Self {
            program: program.clone(),
            heap: Box::new(heap),
            builtins,
            modules,
            recursion_limit: DEFAULT_RECURSION_LIMIT,
            coverage: None,
            probe: Attached::default(),
            reached: Vec::new(),
            live_bytes: 0,
            uncollected_bytes: 0,
            counted_bytes: 0,
            spare: Spare::default(),
        }
    }

    pub(crate) fn run(
        &mut self,
        host: &mut dyn Host,
        task: &dyn Fn(&mut Vm) -> Outcome,
    ) -> Result<Value, Error> {
        let Spare(spare) = std::mem::take(&mut self.spare);
        let (program, scratch) = spare.unwrap_or_else(|| (self.program.clone(), Scratch::default()));
        let mut vm = Vm::new(&program.0, self, host, scratch);
        let result = task(&mut vm).and_then(|value| vm.charge(0).map(|()| value));
        vm.heap.note_observation();

        // An error that escapes is a failure whatever its message says.
        let result = result.map_err(|fault| {
            let dependence = vm.heap.dependence;
            let error = vm.report(*fault);
            vm.heap.dependence = dependence;
            error
        });
        let scratch = vm.finish();
        self.spare = Spare(Some((program, scratch)));
        result
    }

    /// A copy that records nothing and runs `program`, which must be an extension of its own.
    pub(crate) fn fork_for(&self, program: &Program) -> Self {
        let mut copy = self.clone();
        (copy.program, copy.coverage, copy.reached) = (program.clone(), None, Vec::new());
        copy
    }

    /// Runs every module, and the learner's main file as the module `name`. What they leave reachable stays valid in every clone.
    pub fn run_top_level(&mut self, host: &mut dyn Host, name: &str) -> Result<(), Error> {
        let globals = self.run(host, &|vm| vm.run_program(name))?;
        let constants = self.program.0.constant_count();
        let mut roots: Vec<_> = (0..constants as u32).map(|index| Handle(index).into()).collect();
        roots.extend([self.builtins, self.modules, globals]);
        let bytes = self.heap.arena.collect(&roots);
        self.heap.add_member_caches();
        self.heap.arena.make_permanent();
        self.cache_globals();
        self.counted_bytes = self.usage().allocated_bytes;
        // Each clone may copy what the top level made, so that is limited too.
        self.check_live_bytes(bytes.saturating_sub(LIBRARY_BYTES))
    }

    /// Looks up every name for each of the learner's files, so that its functions need not.
    fn cache_globals(&mut self) {
        let (program, heap) = (&*self.program.0, &*self.heap);
        let mut scopes = vec![Value::Unset; program.files.len()];
        for handle in heap.arena.handles() {
            let (code, globals) = match heap.arena.get(handle) {
                Object::Function(function) => (function.code, function.globals),
                Object::Generator(generator) => (generator.code, generator.globals),
                _ => continue,
            };
            if program.code(code).is_user {
                let earlier = std::mem::replace(&mut scopes[program.file_of(code)], globals);
                // A file that was run twice has functions with different globals.
                if earlier.is_set() && earlier != globals {
                    return;
                }
            }
        }
        let count = program.constant_count();
        let mut values = vec![Value::Unset; count * scopes.len()];
        for index in 0..count {
            let Some(name) = program.names.text_at(Handle(index as u32)).map(Key::new) else { continue };
            let builtin = heap.lookup_key(self.builtins, name);
            for (file, &scope) in scopes.iter().enumerate().filter(|(_, scope)| scope.is_set()) {
                values[file * count + index] =
                    heap.lookup_key(scope, name).or(builtin).unwrap_or(Value::Unset);
            }
        }
        let sources = scopes.into_iter().chain([self.builtins]).filter_map(|dict| match dict {
            Value::Object(handle) => Some(handle),
            _ => None,
        });
        self.heap.arena.cache_globals(sources.collect(), values);
    }

    pub fn begin_event(&mut self, limits: Limits) {
        self.count_allocations();
        (self.heap.meter, self.counted_bytes, self.coverage) = (Meter::new(limits), 0, None);

        // What the embedder has looked at between events does not affect the program.
        if let Some(watch) = &mut self.heap.watch {
            watch.observed.take();
        }
    }

    fn count_allocations(&mut self) {
        let allocated = self.usage().allocated_bytes;
        self.uncollected_bytes += allocated - std::mem::replace(&mut self.counted_bytes, allocated);
    }

    /// May collect garbage, after which only the values reachable from `roots` or from a module are valid.
    pub fn end_event(&mut self, roots: &[Value]) -> Result<(), Error> {
        if self.heap.arena.end_event(roots) {
            self.counted_bytes = self.usage().allocated_bytes;
        }
        self.count_allocations();
        let room = self.heap.meter.limits.max_live_bytes.saturating_sub(self.live_bytes);
        let interval =
            room.clamp(self.live_bytes / 8, 2 * self.live_bytes).max(MIN_BYTES_BETWEEN_COLLECTIONS);
        if self.uncollected_bytes > interval.max(self.heap.arena.overhead_bytes / 2) {
            self.live_bytes = self.heap.arena.collect(&[roots, &[self.builtins, self.modules]].concat());
            self.uncollected_bytes = 0;
        }

        self.check_live_bytes(self.live_bytes)
    }

    fn check_live_bytes(&self, bytes: u64) -> Result<(), Error> {
        let max = self.heap.meter.limits.max_live_bytes;
        if bytes > max {
            return Err(Error::limit(format!(
                "too large: the program's state holds at most {}",
                format_bytes(max)
            )));
        }
        Ok(())
    }

    /// Whether an object from before the last [`Machine::end_event`] may have been modified since.
    pub fn is_dirty(&self) -> bool {
        self.heap.arena.is_dirty
    }

    pub fn usage(&self) -> Usage {
        self.heap.meter.usage()
    }

    /// The reachable memory at the last collection, not counting what the top level made.
    pub fn live_bytes(&self) -> u64 {
        self.live_bytes
    }

    /// The memory that a clone holds on to once the original has moved on. Garbage counts too, so this is often many times
    /// [`Machine::live_bytes`]. It scans the heap.
    pub fn footprint_bytes(&self) -> u64 {
        self.heap.arena.footprint_bytes()
    }

    /// Records which lines of the learner's file run, until the next event begins.
    pub fn record_coverage(&mut self) {
        self.coverage = Some(BTreeSet::new());
    }

    /// Lends the machine a flag for each instruction of the learner's file, or takes the flags back. Running an instruction sets its
    /// flag. Unlike [`Machine::record_coverage`], this costs almost nothing.
    pub fn swap_reached(&mut self, reached: &mut Vec<bool>) {
        std::mem::swap(&mut self.reached, reached);
    }

    pub fn take_coverage(&mut self) -> BTreeSet<u32> {
        self.coverage.take().unwrap_or_default()
    }

    pub fn call(&mut self, host: &mut dyn Host, callable: Value, args: &[Value]) -> Result<Value, Error> {
        if self.probe.0.is_some() {
            self.probe_call(args);
        }
        self.run(host, &|vm| vm.call(callable, args))
    }

    pub fn call_method(
        &mut self,
        host: &mut dyn Host,
        object: Value,
        name: &str,
        args: &[Value],
    ) -> Result<Value, Error> {
        let name = self.new_str(name)?;
        self.run(host, &|vm| vm.call_method(object, vm.attribute_name(name)?, args))
    }

    /// Builds a value and checks the limits.
    pub(crate) fn build(&mut self, build: impl FnOnce(&mut Heap) -> Outcome) -> Result<Value, Error> {
        let built = build(&mut self.heap).and_then(|value| self.heap.meter.charge(0).map(|()| value));
        built.map_err(|fault| self.report(*fault))
    }

    #[cold]
    fn report(&mut self, fault: Fault) -> Error {
        let (program, host) = (self.program.clone(), &mut Detached);
        let mut vm = Vm::new(&program.0, self, host, Scratch::default());
        let error = vm.report(fault);
        vm.finish();
        error
    }

    #[inline]
    pub fn charge_steps(&mut self, steps: u64) -> Result<(), Error> {
        self.heap.meter.charge(steps).map_err(|fault| self.report(*fault))
    }

    pub fn new_str(&mut self, text: &str) -> Result<Value, Error> {
        match self.program.0.names.get(text) {
            Some(name) => Ok(name.value()),
            None => self.build(|heap| heap.new_str(text)),
        }
    }

    pub fn new_int(&mut self, decimal: &str) -> Result<Value, Error> {
        self.build(|heap| {
            heap.meter.charge(decimal.len() as u64)?;
            match (decimal.len() <= MAX_INT_DIGITS).then(|| decimal.parse()) {
                Some(Ok(number)) => heap.new_int(number),
                _ => value_error(format!("expected an integer of at most {MAX_INT_DIGITS} digits")),
            }
        })
    }

    pub fn new_list(&mut self, items: Vec<Value>) -> Result<Value, Error> {
        self.build(|heap| Ok(heap.new_list(items)))
    }

    pub fn new_tuple(&mut self, items: Vec<Value>) -> Result<Value, Error> {
        self.build(|heap| Ok(heap.new_tuple(items)))
    }

    pub fn new_dict(&mut self, entries: &[(Value, Value)]) -> Result<Value, Error> {
        let dict = self.heap.add(Object::Dict(Dict::with_capacity(entries.len())));
        for &(key, value) in entries {
            match self.heap.as_name(key).filter(|name| name.value() == key) {
                Some(name) => self.heap.store(dict, name, value),
                None => _ = self.run(&mut Detached, &|vm| vm.dict_insert(dict, key, value).map(|()| dict))?,
            }
            self.charge_steps(1)?;
        }
        Ok(dict)
    }
}
