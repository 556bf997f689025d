//! Measures what a challenge's tests cost: `cargo bench -p potholes-lessons --bench challenges -- SEEDS TESTS NAME[=PROGRAM]...`.
//!
//! A name is an assignment's file, or the start of the IDs of built-in challenges, such as `bug-`. Each is tested with its reference
//! solution or the given program, under its own seed and `SEEDS - 1` others. If `TESTS` is 0, each challenge keeps its own budget.

#[path = "mutants/challenge.rs"]
mod challenge;

use challenge::Challenge;
use run::search::failure_search::{FailureSearch, SearchBudget};
use std::error::Error;

/// A search uses the seeds that follow its own, so independent searches need distant ones.
const SEED_SPACING: u64 = 100_000;

fn measure(Challenge { name, run, tests }: &Challenge) {
    let mut search = FailureSearch::for_challenge(run, SearchBudget::Tests(*tests));
    while !search.poll_verdict(u64::MAX) {}
    let (runs, events) = search.total_runs_and_events();
    let outcome = search.smallest_failure().map_or("passed".to_owned(), |(run, violation, _)| {
        format!("{}\t{}", violation.sentence, run.to_link(sim::RunPosition::START, None))
    });
    println!("{name}\t{}\t{}\t{runs}\t{events}\t{outcome}", run.seed, search.passed_test_count());
}

fn main() -> Result<(), Box<dyn Error>> {
    let arguments = Vec::from_iter(std::env::args().skip(1).filter(|argument| argument != "--bench"));
    let number = |index: usize| arguments.get(index).map(|text| text.parse::<u64>()).transpose();
    let (seeds, tests) = (number(0)?.unwrap_or(1), number(1)?.filter(|tests| *tests > 0));
    let built_in = challenge::built_in()?;
    println!("challenge\tseed\ttests passed\truns\tevents\toutcome\tlink");
    for argument in arguments.iter().skip(2) {
        let (name, program) = match argument.split_once('=') {
            Some((name, path)) => (name, Some(sim::ProgramSource::new(&std::fs::read_to_string(path)?))),
            None => (argument.as_str(), None),
        };
        let mut chosen = Vec::from_iter(built_in.iter().filter(|it| it.name.starts_with(name)).cloned());
        if chosen.is_empty() {
            chosen.extend(challenge::from_file(name.as_ref())?);
        }
        for mut challenge in chosen {
            challenge.tests = tests.unwrap_or(challenge.tests);
            if program.is_some() {
                challenge.run.parameters.set_code(program.clone());
            }
            for _ in 0..seeds {
                measure(&challenge);
                challenge.run.seed += SEED_SPACING;
            }
        }
    }
    Ok(())
}
