//! Runs many seeds in parallel.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc;

use rayon::ThreadPoolBuilder;
use rayon::iter::{ParallelBridge, ParallelIterator};

/// Calls `run_seed` for each seed in `0..seed_count`, using all cores, and passes the results to `should_stop` in any order. No
/// new seed is started once `should_stop` has returned true.
pub fn run_seeds_in_parallel<T: Send>(
    seed_count: u64,
    run_seed: impl Fn(u64) -> T + Sync,
    mut should_stop: impl FnMut(T) -> bool,
) {
    let stop = AtomicBool::new(false);
    let seeds = (0..seed_count).take_while(|_| !stop.load(Ordering::Relaxed));
    let (sender, results) = mpsc::channel();

    // Each call has its own pool, because a thread's panic message goes to the output of the test that started the thread.
    let pool = ThreadPoolBuilder::new().build().expect("the system can start threads");
    pool.in_place_scope(|scope| {
        // The bridge starts the seeds in order, so a search finds the lowest one first.
        scope.spawn(|_| {
            let _ = seeds.par_bridge().try_for_each_with(sender, |sender, seed| sender.send(run_seed(seed)));
        });
        for result in results {
            if should_stop(result) {
                stop.store(true, Ordering::Relaxed);
            }
        }
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stopping_loses_no_result_of_a_lower_seed() {
        let mut seeds = Vec::new();
        let record = |seed| {
            seeds.push(seed);
            seed == 20
        };
        run_seeds_in_parallel(u64::MAX, |seed| seed, record);

        seeds.sort_unstable();
        assert!(seeds.len() > 20 && seeds.iter().copied().eq(0..seeds.len() as u64));
    }

    #[test]
    #[should_panic(expected = "seed 3 fails")]
    fn a_panic_in_one_seed_fails_the_caller() {
        run_seeds_in_parallel(5, |seed| assert!(seed != 3, "seed {seed} fails"), |()| false);
    }
}
