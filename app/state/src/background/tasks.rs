//! Runs numbered tasks in parallel, without blocking the caller.

use std::num::NonZero;
use std::sync::mpsc::{self, Receiver};

use rayon::ThreadPoolBuilder;
use rayon::iter::{ParallelBridge, ParallelIterator};

/// Starts `task` for each number in `0..count`, in order, and returns the results as they finish. There is one thread per core
/// unless `threads` says otherwise.
///
/// Dropping the receiver cancels the tasks that have not started. It does not wait for the others, which may be long. A task that
/// panics has no result.
pub fn spawn_tasks<T: Send + 'static>(
    count: u64,
    threads: Option<NonZero<usize>>,
    task: impl Fn(u64) -> T + Send + Sync + 'static,
) -> Receiver<T> {
    // In a shared pool, one computation would make no progress until another had finished.
    let pool = ThreadPoolBuilder::new()
        .num_threads(threads.map_or(0, NonZero::get))
        .panic_handler(drop)
        .build()
        .expect("the system can start threads");

    let (sender, results) = mpsc::channel();
    pool.spawn(move || {
        let _ = (0..count).par_bridge().try_for_each_with(sender, |sender, number| sender.send(task(number)));
    });
    results
}

#[cfg(test)]
mod tests {
    use std::sync::Barrier;

    use super::*;

    #[test]
    fn one_thread_runs_each_task_in_order() {
        let results = spawn_tasks(5, NonZero::new(1), |number| number * 10);
        assert_eq!(Vec::from_iter(results), [0, 10, 20, 30, 40]);
    }

    #[test]
    fn every_thread_takes_a_task() {
        let barrier = Barrier::new(7);
        let results = spawn_tasks(7, NonZero::new(7), move |_| barrier.wait().is_leader());
        assert_eq!(results.into_iter().count(), 7);
    }

    #[test]
    fn dropping_the_receiver_ends_the_work() {
        let (started, starts) = mpsc::channel();
        drop(spawn_tasks(u64::MAX, None, move |number| started.send(number)));
        // The channel closes when the pool drops the task.
        assert!(Vec::from_iter(starts).contains(&0));
    }
}
