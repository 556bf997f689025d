//! One running instance of a module. A WASI call that has to wait suspends the interpreter, and a later step resumes it.

use std::sync::Arc;

use supervisor::{ClockReadings, ProcessExit, StepOutput};
use wasmi::{
    Caller, Extern, Func, Instance, Memory, ResumableCall, ResumableCallHostTrap, Store, StoreLimits,
    StoreLimitsBuilder, Val,
};

use crate::host::{Call, CallOutcome, Host};
use crate::memory::GuestMemory;
use crate::{FUEL_PER_STEP, GO_FUEL_SCALE, LoadError, MAX_MEMORY_BYTES, Program, StopReason};

/// The fixed cost of a WASI call, so that a loop of calls runs out of fuel no later than any other loop.
const FUEL_PER_CALL: u64 = 2_000;
const MAX_TABLES: usize = 4;
const MAX_TABLE_ELEMENTS: usize = 1_000_000;

struct StoreData {
    host: Host,
    limits: StoreLimits,
    fuel_scale: u64,
    memory: Option<Memory>,
    /// The call that has just suspended the interpreter, and what came of it.
    interruption: Option<(Call, Result<CallOutcome, StopReason>)>,
}

enum State {
    NotStarted(Func),
    Blocked(Call, Box<ResumableCallHostTrap>),
    Ended,
}

/// A running module. It holds only memory: no thread, file or operating system process.
pub struct Process {
    store: Store<StoreData>,
    memory: Memory,
    state: State,
}

impl Process {
    /// Creates an instance of the program. It starts to run in the first [`Process::step`].
    pub fn spawn(program: &Program, seed: u64) -> Result<Self, LoadError> {
        let limits = StoreLimitsBuilder::new()
            .memories(1)
            .memory_size(MAX_MEMORY_BYTES)
            .tables(MAX_TABLES)
            .table_elements(MAX_TABLE_ELEMENTS)
            .trap_on_grow_failure(true)
            .build();
        let fuel_scale = if program.is_go { GO_FUEL_SCALE } else { 1 };
        let data = StoreData {
            host: Host::new(program, seed),
            limits,
            fuel_scale,
            memory: None,
            interruption: None,
        };
        let mut store = Store::new(program.module.engine(), data);
        store.limiter(|data| &mut data.limits);
        let mut imports = Vec::new();
        for (name, signature) in program.imports.iter().cloned() {
            imports.push(Extern::Func(Func::new(&mut store, signature, move |caller, args, results| {
                call_host(caller, &name, args, results)
            })));
        }
        let instance = Instance::new(&mut store, &program.module, &imports)
            .map_err(|error| LoadError::CannotInstantiate { reason: error.to_string() })?;
        let start = instance.get_func(&store, "_start").ok_or(LoadError::MissingExport("_start"))?;
        let memory = instance.get_memory(&store, "memory").ok_or(LoadError::MissingExport("memory"))?;
        store.data_mut().memory = Some(memory);
        Ok(Self { store, memory, state: State::NotStarted(start) })
    }

    /// Sets the clocks, adds `input` and a newline to standard input, and runs the module until it waits. Returns what it wrote,
    /// even if it then had to be stopped. A process that has exited or been stopped does nothing in later steps.
    pub fn step(&mut self, clocks: ClockReadings, input: Option<&str>) -> (StepOutput, Option<StopReason>) {
        let mut step = StepOutput::default();
        let result = self.store.data_mut().host.begin_step(clocks, input).and_then(|()| self.run(&mut step));
        let host = &mut self.store.data_mut().host;
        (step.stdout_lines, step.stderr) = host.output.take_output(step.exit.is_some());
        let wakeup = result
            .and_then(|()| Ok(host.output.next_wakeup_or_line_timeout(host.now_ns, step.next_wakeup_ns)?));
        match wakeup {
            Ok(next_wakeup_ns) => (StepOutput { next_wakeup_ns, ..step }, None),
            Err(reason) => {
                self.state = State::Ended;
                (StepOutput { next_wakeup_ns: None, ..step }, Some(reason))
            }
        }
    }

    /// Runs the module until it blocks or exits, and records which in `step`.
    fn run(&mut self, step: &mut StepOutput) -> Result<(), StopReason> {
        self.store.set_fuel(FUEL_PER_STEP * self.store.data().fuel_scale)?;
        let mut progress = match std::mem::replace(&mut self.state, State::Ended) {
            State::Ended => return Ok(()),
            State::NotStarted(start) => start.call_resumable(&mut self.store, &[], &mut [])?,
            State::Blocked(call, suspended) => {
                let (bytes, data) = self.memory.data_and_store_mut(&mut self.store);
                let outcome = data.host.execute(&call, &mut GuestMemory::new(bytes));
                data.interruption = Some((call, outcome));
                ResumableCall::HostTrap(*suspended)
            }
        };
        let status = loop {
            let (suspended, (call, outcome)) = match (progress, self.store.data_mut().interruption.take()) {
                (ResumableCall::HostTrap(suspended), Some(interruption)) => (suspended, interruption),
                (ResumableCall::HostTrap(suspended), None) => return Err(suspended.into_host_error().into()),
                (ResumableCall::OutOfFuel(_), _) => return Err(StopReason::OutOfFuel),
                (ResumableCall::Finished, _) => break 0,
            };
            match outcome? {
                CallOutcome::Returned(errno) => {
                    progress = suspended.resume(&mut self.store, &[Val::I32(errno as i32)], &mut [])?;
                }
                CallOutcome::Blocked { until_ns } => {
                    (self.state, step.next_wakeup_ns) = (State::Blocked(call, Box::new(suspended)), until_ns);
                    return Ok(());
                }
                CallOutcome::Exited(status) => break status,
            }
        };
        step.exit = Some(ProcessExit::Code(status));
        Ok(())
    }
}

/// Executes a WASI call and charges for it. If the call does not return at once, this suspends the interpreter with an error.
fn call_host(
    mut caller: Caller<'_, StoreData>,
    function: &Arc<str>,
    args: &[Val],
    results: &mut [Val],
) -> Result<(), wasmi::Error> {
    let linear_memory =
        caller.data().memory.ok_or_else(|| wasmi::Error::new("the module has not started"))?;
    let (bytes, data) = linear_memory.data_and_store_mut(&mut caller);
    let args = std::array::from_fn(|index| {
        u64::from(args.get(index).and_then(Val::i32).unwrap_or(0).cast_unsigned())
    });
    let call = Call { function: Arc::clone(function), args, started_ns: data.host.now_ns };
    let mut memory = GuestMemory::new(bytes);
    let outcome = data.host.execute(&call, &mut memory);
    let Ok(CallOutcome::Returned(errno)) = outcome else {
        data.interruption = Some((call, outcome));
        return Err(wasmi::Error::new("suspended"));
    };
    results.fill(Val::I32(errno as i32));
    let cost = (FUEL_PER_CALL + memory.bytes_accessed).saturating_mul(data.fuel_scale);
    let remaining = caller.get_fuel()?.checked_sub(cost).ok_or(wasmi::TrapCode::OutOfFuel)?;
    caller.set_fuel(remaining)
}
