//! What the debugger's queries cost on the sharded store in `tests/programs/store`, compared with a plain replay.
//!
//! `cargo bench -p potholes-run --bench debugger -- SECONDS` sets the length of the run. By default, it measures 30 and then 300.

#![allow(clippy::expect_used, reason = "what fails here fails the benchmark")]

use run::debug::{self, Key, Location, Query, Root, SourceLine, Stepper, Subject};
use run::{Playback, Run};
use sim::{ActorId, EventId, ProgramSource, RunPosition, Time, TraceRecorder};
use std::cell::Cell;
use std::hint::black_box;
use std::time::{Duration, Instant};

/// The number of events that one slice of a query may work for.
const SLICE_EVENTS: u64 = 2_000;
/// The number of rows of a history that fit in the window.
const SHOWN_ROWS: usize = 25;
/// The line that advances the commit index.
const COMMIT_LINE: &str = "self.commit_index = max(";

fn main() {
    let seconds = std::env::args().find_map(|argument| argument.parse().ok());
    for seconds in seconds.map_or(vec![30, 300], |seconds| vec![seconds]) {
        measure(&sharded_store(seconds));
    }
}

/// Joins the modules like `bundle.sh`.
fn sharded_store(seconds: u64) -> Run {
    const MODULES: [&str; 4] = ["raft", "store", "server", "shardkv"];
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/programs/store/src");
    let read = |module| std::fs::read_to_string(format!("{folder}/{module}.py")).expect("the module exists");
    let is_import = |line: &str| MODULES.iter().any(|it| line.starts_with(&format!("from {it} import")));
    let program: String =
        MODULES.map(read).concat().split_inclusive('\n').filter(|it| !is_import(it)).collect();
    let mut run = Run::new(catalog::lab("yours").expect("the catalogue has it"));
    for setting in
        ["workload=lin-kv", "nodes=9", "services=off", "fault_model=frequent-duplicates", "think_time=50ms"]
    {
        run.parameters.assign(setting).expect("the lab has this setting");
    }
    run.parameters.set_code(Some(ProgramSource::new(program.as_str())));
    run.end = Time::millis(seconds * 1_000);
    run
}

fn time<T>(work: impl FnOnce() -> T) -> (Duration, T) {
    let start = Instant::now();
    let result = black_box(work());
    (start.elapsed(), result)
}

/// The process's peak resident memory, on Linux.
fn peak_memory() -> String {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let kilobytes =
        status.lines().find_map(|line| line.strip_prefix("VmHWM:")?.strip_suffix("kB")?.trim().parse().ok());
    kilobytes.map_or_else(|| "unknown".to_owned(), |kilobytes: u64| format!("{} MB", kilobytes >> 10))
}

struct Table<'a> {
    playback: &'a Playback,
    /// Times a plain replay. A shared machine's speed drifts, so each row is compared with the replays just before and after it.
    replay: &'a dyn Fn() -> Duration,
    last_replay: Cell<Duration>,
}

impl Table<'_> {
    fn row(&self, name: &str, total: Duration, longest_slice: Duration) {
        let after = (self.replay)();
        let replay = (self.last_replay.replace(after) + after) / 2;
        let (replays, millis) = (total.div_duration_f64(replay), longest_slice.as_secs_f64() * 1e3);
        println!("| {name} | {replays:.3} | {millis:.1} ms | {} |", peak_memory());
    }

    /// Reports the slowest of the calls.
    fn calls<T>(&self, name: &str, events: &[EventId], work: impl Fn(EventId) -> T) {
        let slowest = events.iter().map(|event| time(|| work(*event)).0).max().unwrap_or_default();
        self.row(name, slowest, slowest);
    }

    /// Completes a query. Returns the time of each slice.
    fn slices<T>(&self, query: &mut dyn Query<Answer = T>) -> Vec<Duration> {
        let mut slices = Vec::new();
        loop {
            let (slice, is_complete) = time(|| query.advance(self.playback, SLICE_EVENTS));
            slices.push(slice);
            if is_complete {
                return slices;
            }
        }
    }

    fn sliced_row(&self, name: &str, found: usize, slices: &[Duration]) {
        let longest = slices.iter().max().copied().unwrap_or_default();
        self.row(&format!("{name} ({found} found)"), slices.iter().sum(), longest);
    }

    fn query<T>(&self, name: &str, mut query: Box<dyn Query<Answer = T>>, count: fn(&T) -> usize) {
        let slices = self.slices(&mut *query);
        self.sliced_row(name, count(query.answer()), &slices);
    }

    /// Like the window with its playhead at the end, it finds all the changes and then the lines of the last screenful.
    fn history(&self, name: &str, location: Location) {
        let mut query = debug::history(location);
        query.find_lines_of(0..0);
        let mut slices = self.slices(&mut *query);
        let count = query.answer().changes.len();
        query.find_lines_of(count.saturating_sub(SHOWN_ROWS)..count);
        slices.extend(self.slices(&mut *query));
        self.sliced_row(name, count, &slices);
    }
}

fn measure(run: &Run) {
    let end = RunPosition::end_of(run.end);
    let mut playback = Playback::new(run.clone());
    playback.jump_to(end);
    let replay =
        || run.lab().start(run.simulator_setup()).advance(end, u64::MAX, &mut TraceRecorder::discarding());
    let table =
        Table { playback: &playback, replay: &|| time(replay).0, last_replay: Cell::new(time(replay).0) };
    let events = EventId(playback.trace().events.len() as u64);
    println!(
        "\n{}: {events} events, replayed in {:.0?}; peak memory {}\n",
        run.end,
        table.last_replay.get(),
        peak_memory()
    );
    println!("| query | replays | longest slice | peak memory |\n|-|-|-|-|");

    let own_events = |node| {
        let records = (0..).map(EventId).zip(playback.trace().events.iter());
        Vec::from_iter(records.filter(|(_, record)| record.actor == Some(node)).map(|(event, _)| event))
    };
    let node =
        (1..=9).map(ActorId::node).max_by_key(|node| own_events(*node).len()).expect("there are nodes");
    let samples = own_events(node);
    let samples = Vec::from_iter(samples.iter().rev().step_by(samples.len().div_ceil(20)).copied());
    let location = |fields: &[&str]| Location {
        root: Root::State(node),
        path: fields.iter().map(|field| Key::Field((*field).into())).collect(),
    };
    let program = run.parameters.code().expect("the run has a program").text();
    let line =
        (1..).zip(program.lines()).find(|(_, text)| text.contains(COMMIT_LINE)).expect("it has the line").0;
    let runs = |runs: &Result<debug::LineRuns, _>| runs.as_ref().map_or(0, |it| it.runs.len());

    table.calls("all values", &samples, |event| debug::values_after(&playback, event));
    for fields in [&["raft", "commit_index"][..], &["raft", "log"], &[]] {
        let name = format!("history of `{}`", [&["self"], fields].concat().join("."));
        table.history(&name, location(fields));
    }
    table.history("history of the disk", Location { root: Root::Disk(node), path: Vec::new() });
    for expression in ["self.raft.commit_index", "len(self.raft.log)"] {
        let name = format!("watch `{expression}` on all nodes");
        table.query(&name, debug::watch(expression, None), |it| it.as_ref().map_or(0, |it| it.changes.len()));
    }
    let line = SourceLine::new(line);
    table.query("runs of a line", debug::line_runs(line, None, None), runs);
    table.query(
        "runs of a line, with a condition",
        debug::line_runs(line, None, Some("index % 50 == 0")),
        runs,
    );
    for fields in [&["raft", "commit_index"][..], &["gid"]] {
        let origin = debug::origin(Subject::at(location(fields), events));
        table.query(&format!("origin of `self.{}`", fields.join(".")), origin, |it| it.iter().len());
    }
    table.calls("step to another event", &samples, |event| {
        Stepper::new(&playback, event).map(|it| it.frames(0))
    });
    let steppers = samples.iter().filter_map(|event| Stepper::new(&playback, *event));
    let last_step = |it: Stepper| time(|| it.frames(it.execution().steps.len().saturating_sub(1) as u32)).0;
    let slowest = steppers.map(last_step).max().unwrap_or_default();
    table.row("step within an event", slowest, slowest);
}
