//! The switch between quick and deep tests.
//!
//! The workspace's `testkit` crate reads the same variable, but it is not published, so this crate cannot depend on it.

/// Whether `POTHOLES_DEPTH` asks for deep tests. An unknown value panics, so that a typo cannot pass for a deep run.
pub(crate) fn are_deep_tests_requested() -> bool {
    match std::env::var_os("POTHOLES_DEPTH") {
        None => false,
        Some(depth) if depth == "quick" => false,
        Some(depth) if depth == "deep" => true,
        Some(depth) => panic!("POTHOLES_DEPTH is {depth:?}; set it to “quick” or “deep”"),
    }
}

/// Returns `deep` if the environment variable `POTHOLES_DEPTH` asks for deep (longer, more thorough) tests, and otherwise
/// `quick`.
pub(crate) fn select_by_test_depth<T>(quick: T, deep: T) -> T {
    if are_deep_tests_requested() { deep } else { quick }
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_depth_matches_the_rest_of_the_workspace() {
        assert_eq!(super::select_by_test_depth(1, 2), testkit::pick_by_test_depth(1, 2));
    }
}
