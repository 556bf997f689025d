//! Measures every lab's events per second under load, with and without chaos. Tracing, hashing and invariant checks are on.

use divan::Bencher;
use divan::counter::ItemsCount;
use run::Run;
use sim::command::chaos::ChaosLevel;
use sim::trace::TraceRecorder;
use sim::{RunPosition, Time, Trace};

fn main() {
    divan::main();
}

/// The settings that a lab is measured with, one string for each case.
fn loads(lab_id: &str) -> &'static [&'static str] {
    match lab_id {
        "blocks" => &["clients=12 block_time=100ms"],
        "documents" => &["nodes=8 think_time=20ms"],
        "dynamo" => {
            &["clients=12 think_time=20ms", "clients=12 think_time=20ms quorum=strict read_repair=before"]
        }
        "functions" => &["clients=8 period=60ms instances=24"],
        "jobs" => &["clients=12 think_time=20ms workers=4"],
        "log" => &["partitions=3 think_time=20ms"],
        "pbft" => {
            &["clients=8 think_time=20ms signatures=tags", "clients=8 think_time=20ms signatures=ed25519"]
        }
        "raft" => &["clients=12 think_time=20ms reads=index", "clients=12 think_time=20ms reads=lease"],
        "resilience" => {
            &["services=6 clients=8 devices=100 service_time=10ms front_time=1ms store_time=10ms"]
        }
        "scale" => &["nodes=5 clients=24"],
        "training" => {
            &["clients=12 think_time=20ms", "clients=12 think_time=20ms exchange=server staleness=2"]
        }
        "yours" => &["nodes=5 clients=10 think_time=20ms"],
        _ => &["clients=12 think_time=20ms"],
    }
}

/// Each case is a lab's ID followed by its settings.
fn cases() -> impl Iterator<Item = String> {
    let ids = catalog::LABS.iter().map(|lab| lab.about().id);
    ids.flat_map(|id| loads(id).iter().map(move |load| format!("{id} {load}")))
}

fn measure(bencher: Bencher<'_, '_>, case: &str, chaos: ChaosLevel) {
    let mut words = case.split(' ');
    let mut run = Run::new(words.next().and_then(catalog::lab).expect("a lab's ID"));
    words.for_each(|set| run.parameters.assign(set).expect("give this lab its own entry in `loads`"));
    (run.chaos, run.end) = (chaos, Time::millis(60_000));
    let simulate = || {
        let (mut running, mut trace) = (run.lab().start(run.simulator_setup()), Trace::default());
        running.advance(RunPosition::end_of(run.end), u64::MAX, &mut TraceRecorder::for_trace(&mut trace));
        running.events().0
    };
    bencher.counter(ItemsCount::new(simulate())).bench_local(simulate);
}

#[divan::bench(args = cases(), sample_count = 20, max_time = 5)]
fn healthy(bencher: Bencher<'_, '_>, case: &str) {
    measure(bencher, case, ChaosLevel::None);
}

#[divan::bench(args = cases(), sample_count = 20, max_time = 5)]
fn high_chaos(bencher: Bencher<'_, '_>, case: &str) {
    measure(bencher, case, ChaosLevel::High);
}
