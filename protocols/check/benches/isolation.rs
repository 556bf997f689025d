//! Benchmarks the isolation checker on histories from a serial store with twenty concurrent clients, and on whole
//! files from bytes to verdict. Run with `cargo bench -p potholes-check --bench isolation`.
//!
//! The allocator's "max alloc" is the memory that an examination needs in addition to the history, whose size is
//! printed.

#![allow(clippy::unwrap_used)]

#[path = "../tests/common/mod.rs"]
#[allow(dead_code)]
mod common;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use check::check::{HistoryCheck, HistoryCheckOptions};
use check::isolation::{
    EventPositionAndTimestamp, HistoryFormatAssumptions, IsolationCheck, IsolationReport, KeyDataType,
    MicroOpInput, Model, ModelStatus, RequestedModels, TransactionHistory, TransactionHistoryBuilder,
    TransactionInput,
};
use check::read::{HistoryReadOptions, read_history_from_bytes};
use check::{Outcome, Value};
use common::Random;
use divan::counter::ItemsCount;
use divan::{AllocProfiler, Bencher};

#[global_allocator]
static ALLOC: AllocProfiler = AllocProfiler::system();

fn main() {
    divan::main();
}

/// The number of concurrent clients.
const CLIENTS: u64 = 20;
/// A key is retired once its list is longer than this, as in Elle's generator.
const MAX_LIST_LEN: usize = 128;

/// A store of lists or registers that executes each transaction atomically at its completion.
struct Store {
    random: Random,
    lists: bool,
    /// The active keys and the values written to each.
    keys: Vec<(u64, Vec<Value>)>,
    value: i64,
}

impl Store {
    fn new(seed: u64, lists: bool) -> Self {
        Self { random: Random(seed), lists, keys: (0..16).map(|key| (key, Vec::new())).collect(), value: 0 }
    }

    fn step(&mut self) -> MicroOpInput {
        let at = self.random.below(self.keys.len() as u64) as usize;
        let writes = self.random.percent(50);
        let newest = self.keys.iter().map(|(key, _)| *key).max().unwrap_or(0);
        let (key, held) = &mut self.keys[at];
        let name = Value::Int(*key as i64);
        if !writes {
            let seen = match self.lists {
                true => Value::from(held.clone()),
                false => held.last().cloned().unwrap_or_default(),
            };
            return MicroOpInput::Read { key: name, seen: Some(seen) };
        }
        self.value += 1;
        let value = Value::Int(self.value);
        held.push(value.clone());
        if held.len() > MAX_LIST_LEN {
            (*key, *held) = (newest + 1, Vec::new());
        }
        match self.lists {
            true => MicroOpInput::Append { key: name, value },
            false => MicroOpInput::Write { key: name, value },
        }
    }
}

fn history(
    count: u64,
    lists: bool,
    conventions: HistoryFormatAssumptions,
    timed: bool,
) -> Arc<TransactionHistory> {
    let objects = if lists { KeyDataType::Lists } else { KeyDataType::Registers };
    let mut store = Store::new(count, lists);
    let mut builder = TransactionHistoryBuilder::new(objects, conventions);
    let mut begun: BTreeMap<u64, u64> = BTreeMap::new();
    let (mut at, mut done) = (0, 0);
    while done < count {
        at += 1;
        let process = store.random.below(CLIENTS);
        let Some(began) = begun.remove(&process) else {
            begun.insert(process, at);
            continue;
        };
        let steps = (0..1 + store.random.below(4)).map(|_| store.step()).collect();
        let moment = |at| timed.then(|| EventPositionAndTimestamp::at_position(at));
        let draft = TransactionInput {
            label: done,
            process,
            began: moment(began),
            ended: moment(at),
            outcome: Outcome::Ok,
            steps,
        };
        builder.add(&draft).unwrap();
        done += 1;
    }
    let history = builder.finish();
    eprintln!("{count} transactions, {} steps", history.total_micro_op_count());
    Arc::new(history)
}

fn judged(history: &Arc<TransactionHistory>, goal: RequestedModels) -> IsolationReport {
    IsolationCheck::run_to_completion(Arc::clone(history), goal, u64::MAX)
}

#[divan::bench(args = [10_000, 100_000, 1_000_000], sample_count = 1, sample_size = 1)]
fn list_append_all_levels(bencher: Bencher, count: u64) {
    let history = history(count, true, HistoryFormatAssumptions::jepsen(), true);
    bencher.counter(ItemsCount::new(count)).bench_local(|| {
        let report = judged(&history, RequestedModels::All);
        assert_eq!(report.statuses.get(Model::StrictSerializable), ModelStatus::Holds);
    });
}

#[divan::bench(args = [1_000_000], sample_count = 1, sample_size = 1)]
fn list_append_serializable(bencher: Bencher, count: u64) {
    let history = history(count, true, HistoryFormatAssumptions::jepsen(), true);
    bencher.counter(ItemsCount::new(count)).bench_local(|| {
        let report = judged(&history, RequestedModels::One(Model::Serializable));
        assert_eq!(report.statuses.get(Model::Serializable), ModelStatus::Holds);
    });
}

#[divan::bench(args = [10_000, 100_000], sample_count = 1, sample_size = 1)]
fn registers_all_levels(bencher: Bencher, count: u64) {
    let history = history(count, false, HistoryFormatAssumptions::jepsen(), true);
    bencher.counter(ItemsCount::new(count)).bench_local(|| {
        let report = judged(&history, RequestedModels::All);
        assert_eq!(report.statuses.get(Model::StrictSerializable), ModelStatus::Holds);
    });
}

/// Matches AWDIT's benchmarks: sessions without timestamps, and initially empty keys.
#[divan::bench(args = ["read-committed", "read-atomic", "causal"], sample_count = 1, sample_size = 1)]
fn registers_without_times_100_000(bencher: Bencher, level: &str) {
    let history = history(100_000, false, HistoryFormatAssumptions::dbcop(), false);
    let model = Model::from_guarantee_name(level, history.conventions()).unwrap();
    bencher.counter(ItemsCount::new(100_000_u64)).bench_local(|| {
        assert_eq!(judged(&history, RequestedModels::One(model)).statuses.get(model), ModelStatus::Holds);
    });
}

/// Checks all guarantees of the most expensive sample files, without a time limit.
#[divan::bench(
    args = [
        "jepsen-edn/cas-failure.edn",
        "jepsen-edn/set_full.edn",
        "porcupine/jepsen/etcd_044.log",
        "porcupine/kv/c50-bad.txt",
        "porcupine/kv/c10-ok.txt",
        "awdit/causal/l20e200sqrt.txt",
    ],
    sample_count = 3,
    sample_size = 1
)]
fn whole_files(bencher: Bencher, file: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/histories").join(file);
    let bytes = std::fs::read(path).unwrap();
    bencher.bench_local(|| {
        let imported = read_history_from_bytes(file, &bytes, &HistoryReadOptions::default()).unwrap();
        let mut checking = HistoryCheck::new(imported, &HistoryCheckOptions::default()).unwrap();
        while !checking.advance(100_000) {}
        checking.guarantee_results()
    });
}
