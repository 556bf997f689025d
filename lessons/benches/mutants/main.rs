//! Measures how many one-line bugs the search finds: `cargo bench -p potholes-lessons --bench mutants -- SEED COUNT`.
//!
//! It draws mutants of the reference solutions of the Python challenges and find-the-bug problems, from each in turn. A mutant that survives a plain
//! run gets the challenge's tests, and then the search of `potholes break`. A third argument limits that search to so many events,
//! and 0 skips it. A fourth names a folder that receives each survivor's run file.
//!
//! A mutant that no search fails may be harmless, or a bug that both missed. Only reading it can tell.

mod challenge;
mod mutation;

use challenge::Challenge;
use rayon::iter::{ParallelBridge, ParallelIterator};
use run::Run;
use run::search::failure_search::{
    FailureSearch, SearchBudget, SearchGoal, Variation, is_excused_by_load, run_until_violation,
};
use sim::environment::random::{KeyedRng, RandomPurpose};
use sim::{ProgramSource, RunPosition};
use std::error::Error;
use std::path::Path;

struct Mutant<'a> {
    challenge: &'a Challenge,
    mutation: mutation::Mutation,
    run: Run,
}

/// The runs and events that a find needed, or `None` for a miss.
type Find = Option<(u64, u64)>;

fn draw(challenges: &[Challenge], seed: u64, count: usize) -> Vec<Mutant<'_>> {
    let mut rng = KeyedRng::new(seed, RandomPurpose::RandomFaultInjection, 0, 0, 0);
    let mut pools = Vec::from_iter(challenges.iter().map(mutants_of));
    let mut drawn = Vec::new();
    while drawn.len() < count && pools.iter().any(|pool| !pool.is_empty()) {
        for pool in pools.iter_mut().filter(|pool| !pool.is_empty()) {
            drawn.push(pool.swap_remove(rng.random_below(pool.len() as u64) as usize));
        }
    }
    drawn.truncate(count);
    drawn
}

fn mutants_of(challenge: &Challenge) -> Vec<Mutant<'_>> {
    let program = challenge.run.parameters.code().map_or("", ProgramSource::text);
    let mutant = |mutation: mutation::Mutation| {
        let (mut run, text) = (challenge.run.clone(), mutation.apply(program));
        run.lab().read_code(&text).ok()?;
        run.parameters.set_code(Some(ProgramSource::new(&text)));
        Some(Mutant { challenge, mutation, run })
    };
    mutation::mutations(program).into_iter().filter_map(mutant).collect()
}

/// A failure counts only if the reference solution passes the same run.
fn find(challenge: &Challenge, mut search: FailureSearch) -> Find {
    while !search.poll_verdict(u64::MAX) {}
    let (mut run, ..) = search.smallest_failure()?;
    run.parameters.set_code(challenge.run.parameters.code().cloned());
    let violation = run_until_violation(&run, SearchGoal::AnyViolation).0;
    if let Some(violation) = violation.filter(|it| !is_excused_by_load(&challenge.run.parameters, &run, it)) {
        eprintln!("the solution of {} fails too: {}", challenge.name, violation.sentence);
        return None;
    }
    Some(search.total_runs_and_events())
}

/// Returns the finds of the challenge's tests and of `break`, or `None` if a plain run already fails.
fn hunt(Mutant { run, challenge, .. }: &Mutant<'_>, events: Option<u64>) -> Option<[Find; 2]> {
    let budget = events.map_or_else(|| SearchBudget::default_for(run), SearchBudget::Events);
    run_until_violation(run, SearchGoal::AnyViolation).0.is_none().then(|| {
        [
            find(challenge, FailureSearch::for_challenge(run, SearchBudget::Tests(challenge.tests))),
            find(
                challenge,
                FailureSearch::within(run, SearchGoal::AnyViolation, Variation::around(run, &[]), budget),
            ),
        ]
    })
}

fn report(number: usize, mutant: &Mutant<'_>, finds: [Find; 2], folder: Option<&String>) {
    let cells =
        finds.map(|find| find.map_or("-\t-".to_owned(), |(runs, events)| format!("{runs}\t{events}")));
    let Mutant { challenge, mutation, run } = mutant;
    println!(
        "{number}\t{}\t{}\t{}\t{}",
        challenge.name,
        cells.join("\t"),
        mutation.line,
        mutation.text.trim()
    );
    if let Some(path) = folder.map(|folder| Path::new(folder).join(format!("{number}.txt")))
        && let Err(error) = std::fs::write(&path, run.to_text(Some(RunPosition::START), None))
    {
        eprintln!("cannot write {}: {error}", path.display());
    }
}

fn main() -> Result<(), Box<dyn Error>> {
    let arguments = Vec::from_iter(std::env::args().skip(1).filter(|argument| argument != "--bench"));
    let number = |index: usize| arguments.get(index).map(|text| text.parse::<u64>()).transpose();
    let (seed, count, events) = (number(0)?.unwrap_or(1), number(1)?.unwrap_or(32), number(2)?);
    let challenges = challenge::built_in()?;
    let mutants = draw(&challenges, seed, usize::try_from(count)?);
    println!("mutant\tchallenge\ttest runs\ttest events\tbreak runs\tbreak events\tline\tnew text");
    let numbered = mutants.iter().enumerate().par_bridge();
    let survivors: Vec<[Find; 2]> = numbered
        .filter_map(|(number, mutant)| {
            hunt(mutant, events).inspect(|finds| report(number, mutant, *finds, arguments.get(3)))
        })
        .collect();
    let count = |is_found: fn(&[Find; 2]) -> bool| survivors.iter().filter(|finds| is_found(finds)).count();
    println!(
        "{} mutants, of which {} survive a plain run. Of those, {} fail some search: {} the challenge's tests, and {} `break`.",
        mutants.len(),
        survivors.len(),
        count(|finds| finds.iter().any(Option::is_some)),
        count(|finds| finds[0].is_some()),
        count(|finds| finds[1].is_some()),
    );
    Ok(())
}
