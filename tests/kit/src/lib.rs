//! The switch between the two depths of testing. Every crate's tests depend on this crate.
//!
//! At quick depth, the default, every kind of check runs on a few seeds, cases or sizes. `POTHOLES_DEPTH=deep` runs the same
//! tests on all of them; `cargo deep` sets that variable and optimises the build.
//!
//! This crate's manifest has a second job: it makes every `cargo test -p CRATE` use the same features of shared dependencies.

use std::ffi::OsStr;

/// The environment variable that selects the depth.
const VARIABLE: &str = "POTHOLES_DEPTH";

/// Whether the tests run at full depth.
///
/// # Panics
/// If the variable is set to anything but `quick` or `deep`, so that a typo cannot pass for a deep run.
pub fn is_deep() -> bool {
    parse(std::env::var_os(VARIABLE).as_deref())
}

fn parse(value: Option<&OsStr>) -> bool {
    match value {
        None => false,
        Some(value) if value == "quick" => false,
        Some(value) if value == "deep" => true,
        Some(value) => panic!("{VARIABLE} is {value:?}; set it to “quick” or “deep”"),
    }
}

/// Picks the value for the current depth: `for seed in 0..by_depth(2, 30)`.
pub fn by_depth<T>(quick: T, deep: T) -> T {
    if is_deep() { deep } else { quick }
}

/// Yields all items at full depth, and every `stride`-th item at quick depth, starting with the first.
pub fn sample<I: IntoIterator>(items: I, stride: usize) -> impl Iterator<Item = I::Item> {
    items.into_iter().step_by(by_depth(stride, 1))
}

/// Pauses a loop that polls a background thread, so that polling does not take the processor from the work it waits for.
pub fn pause() {
    std::thread::sleep(std::time::Duration::from_millis(20));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_default_depth_is_quick() {
        assert!(!parse(None));
        assert!(!parse(Some("quick".as_ref())));
        assert!(parse(Some("deep".as_ref())));
    }

    #[test]
    #[should_panic(expected = "set it to “quick” or “deep”")]
    fn an_unknown_depth_is_refused() {
        parse(Some("full".as_ref()));
    }
}
