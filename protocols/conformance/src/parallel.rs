//! Runs many seeds in parallel.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc;

/// Calls `run_seed` for each seed in `0..seed_count`, using all cores, and passes the results to `should_stop` in any order. No
/// new seed is started once `should_stop` has returned true.
pub fn run_seeds_in_parallel<T: Send>(
    seed_count: u64,
    run_seed: impl Fn(u64) -> T + Sync,
    mut should_stop: impl FnMut(T) -> bool,
) {
    let (next, stop) = (AtomicU64::new(0), AtomicBool::new(false));
    let threads = std::thread::available_parallelism().map_or(1, std::num::NonZero::get);
    std::thread::scope(|scope| {
        let (send, receive) = mpsc::channel();
        for _ in 0..threads {
            let (send, run_seed, next, stop) = (send.clone(), &run_seed, &next, &stop);
            scope.spawn(move || {
                while !stop.load(Ordering::Relaxed) {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    if seed >= seed_count || send.send(run_seed(seed)).is_err() {
                        break;
                    }
                }
            });
        }
        drop(send);
        for result in receive {
            if should_stop(result) {
                stop.store(true, Ordering::Relaxed);
            }
        }
    });
}
