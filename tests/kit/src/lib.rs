//! The switch between the two depths of testing. Every crate's tests depend on this crate.
//!
//! At quick depth, the default, every kind of check runs on a few seeds, cases or sizes. `POTHOLES_DEPTH=deep` runs the same
//! tests on all of them; `cargo deep` sets that variable and optimises the build. A test that runs only at full depth, or
//! needs another program, says so with [`macro@needs`].
//!
//! This crate's manifest has a second job: it makes every `cargo test -p CRATE` use the same features of shared dependencies.

mod sample;

use std::ffi::OsStr;

pub use sample::sample_unless_deep;
pub use test_needs::needs;

/// The environment variable that selects the depth.
const TEST_DEPTH_ENV_VAR: &str = "POTHOLES_DEPTH";

/// Whether the tests run at full depth.
///
/// # Panics
/// If the variable is set to anything but `quick` or `deep`, so that a typo cannot pass for a deep run.
pub fn is_deep_test_run() -> bool {
    env_value_selects_deep_tests(std::env::var_os(TEST_DEPTH_ENV_VAR).as_deref())
}

fn env_value_selects_deep_tests(value: Option<&OsStr>) -> bool {
    match value {
        None => false,
        Some(value) if value == "quick" => false,
        Some(value) if value == "deep" => true,
        Some(value) => panic!("{TEST_DEPTH_ENV_VAR} is {value:?}; set it to “quick” or “deep”"),
    }
}

/// Picks the value for the current depth: `for seed in 0..pick_by_test_depth(2, 30)`.
pub fn pick_by_test_depth<T>(quick: T, deep: T) -> T {
    if is_deep_test_run() { deep } else { quick }
}

/// Yields all items at full depth, and every `stride`-th item at quick depth, starting with the first.
pub fn every_nth_unless_deep<I: IntoIterator>(items: I, stride: usize) -> impl Iterator<Item = I::Item> {
    items.into_iter().step_by(pick_by_test_depth(stride, 1))
}

/// Pauses a loop that polls a background thread, so that polling does not take the processor from the work it waits for.
pub fn sleep_between_polls() {
    std::thread::sleep(std::time::Duration::from_millis(20));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_default_depth_is_quick() {
        assert!(!env_value_selects_deep_tests(None));
        assert!(!env_value_selects_deep_tests(Some("quick".as_ref())));
        assert!(env_value_selects_deep_tests(Some("deep".as_ref())));
    }

    #[test]
    #[should_panic(expected = "set it to “quick” or “deep”")]
    fn an_unknown_depth_is_refused() {
        env_value_selects_deep_tests(Some("full".as_ref()));
    }
}
