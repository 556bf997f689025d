//! How long a story takes: for each run of the gallery, and for each pothole in a 30 s run with many random faults. Also how long
//! the outcome of a pause takes in each lab, beside a plain replay.

use divan::Bencher;
use run::Run;
use run::report::RunExecution;
use run::story::outcome::{NearMissSearch, Outcomes};
use run::story::{Harm, Story};
use sim::rules::RuleCard;
use std::path::{Path, PathBuf};

fn main() {
    divan::main();
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

fn finish(run: &Run) -> RunExecution {
    let mut execution = RunExecution::new(run);
    execution.poll_run_ended(u64::MAX);
    while !execution.poll_checkers_done(1_000_000) {}
    execution
}

fn harm_of(run: &Run) -> Option<Harm> {
    finish(run).harm()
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

fn lab_ids() -> impl Iterator<Item = &'static str> {
    catalog::labs().iter().map(|lab| lab.about().id)
}

fn paused_run(lab: &str) -> Run {
    let text = format!("potholes 2\nlab {lab}\nfor 30s\nat 2s pause n1 for 2s\n");
    Run::parse(&text, catalog::labs()).expect("the text is a run").run
}

#[divan::bench(args = lab_ids(), sample_count = 5)]
fn plain_replay(bencher: Bencher<'_, '_>, lab: &str) {
    let run = paused_run(lab);
    bencher.bench_local(|| finish(&run));
}

#[divan::bench(args = lab_ids(), sample_count = 5)]
fn outcome_with_twin(bencher: Bencher<'_, '_>, lab: &str) {
    let execution = finish(&paused_run(lab));
    bencher.bench_local(|| Outcomes::of_finished(&execution));
}

#[divan::bench(args = lab_ids(), sample_count = 1)]
fn near_miss(bencher: Bencher<'_, '_>, lab: &str) {
    let run = paused_run(lab);
    let outcomes = Outcomes::of_finished(&finish(&run)).expect("the run has a fault");
    let card = RuleCard::parse(run.lab().card()).expect("the card is valid");
    bencher.bench_local(|| {
        NearMissSearch::new(&run, &outcomes.episodes[0], card.clone()).advance(u64::MAX).cloned()
    });
}
