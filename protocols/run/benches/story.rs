//! How long a story takes: for each run of the gallery, and for each pothole in a 30 s run with many random faults.

use divan::Bencher;
use run::Run;
use run::report::RunExecution;
use run::story::{Harm, Story};
use std::path::{Path, PathBuf};

fn main() {
    divan::main();
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

fn harm_of(run: &Run) -> Option<Harm> {
    let mut execution = RunExecution::new(run);
    execution.poll_run_ended(u64::MAX);
    while !execution.poll_checkers_done(1_000_000) {}
    execution.harm()
}

fn bench_story(bencher: Bencher<'_, '_>, run: &Run) {
    let harm = harm_of(run).expect("the run fails");
    bencher.bench_local(|| Story::tell(run, harm.clone()));
}

fn gallery_files() -> Vec<String> {
    let files = std::fs::read_dir(root().join("app/state/gallery")).expect("the gallery exists");
    files.flatten().map(|file| file.file_name().to_string_lossy().into_owned()).collect()
}

#[divan::bench(args = gallery_files(), sample_count = 3)]
fn gallery(bencher: Bencher<'_, '_>, name: &str) {
    let text =
        std::fs::read_to_string(root().join("app/state/gallery").join(name)).expect("the file can be read");
    bench_story(bencher, &Run::parse(&text, catalog::LABS).expect("the file is a run").run);
}

fn pothole_seeds() -> Vec<String> {
    let text = std::fs::read_to_string(root().join("tests/potholes.txt")).expect("the file exists");
    text.lines().map(str::to_owned).collect()
}

#[divan::bench(args = pothole_seeds(), sample_count = 1)]
fn chaos(bencher: Bencher<'_, '_>, line: &str) {
    let [lab, set, seed] = line.split(' ').collect::<Vec<_>>()[..] else { panic!("{line}") };
    let text = format!("potholes 1\nlab {lab}\nset {set}\nseed {seed}\nchaos high\nfor 30s\n");
    let run = Run::parse(&text, catalog::LABS).expect("the text is a run").run;
    // The seeds were recorded with the lab's speedups, without which a run may not fail.
    let mut runs = (run.seed..run.seed + 100).map(|seed| run.clone().with_seed(seed));
    bench_story(bencher, &runs.find(|run| harm_of(run).is_some()).expect("a nearby seed fails"));
}
