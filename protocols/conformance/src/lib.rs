//! The tests that every lab should pass, as a library for the lab's own crate.
//!
//! [`tests!`] expands to the standard set. Each check is also a function that panics with an explanation if the lab fails it.
//! The checks use a few seeds by default, and hundreds with `POTHOLES_DEPTH=deep`. `SEEDS=2000` sets the number of seeds in the
//! sweeps at either depth.
//!
//! Two more checks are opt-in, because they require optional parts of a lab: [`assert_monitor_matches_full_scan`] needs a scan, and
//! [`generated_text::check_generated_text`] needs a complete table of names.
//!
#![doc = include_str!("example.md")]
//!
//! # Modules by topic
//!
//! | module | contents |
//! |-|-|
//! | [`rule_cards`], [`whiteboards`] | Checks of a lab's rule card, picture and roster. |
//! | [`hashes`], [`generated_text`] | Snapshot tests of trace hashes and generated text, which are stored in [`GoldenFilesFolder`]. |
//! | [`run_helpers`], [`script`], [`parallel`] | Helpers for a lab's own tests: single runs, scenario scripts and parallel seeds. |

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "a panic here is a test failure")]

pub mod generated_text;
mod golden_files;
pub mod hashes;
mod names;
pub mod panels;
pub mod parallel;
pub mod rule_cards;
pub mod run_helpers;
pub mod script;
mod suite;
mod test_depth;
pub mod whiteboards;

pub use golden_files::GoldenFilesFolder;
pub use suite::{
    assert_deterministic, assert_extreme_settings_safe, assert_full_scan_detects_violations,
    assert_guarantees_hold, assert_long_run_safe, assert_monitor_matches_full_scan,
    assert_planted_bugs_are_detected, assert_random_settings_safe, boundary_value_assignments,
    check_rule_card_and_whiteboard,
};

/// Defines the conformance tests of one lab. For several labs, invoke it in one module per lab.
///
/// ```ignore
/// conformance::tests!(my_lab::LAB);
/// ```
///
/// With `records = "tests/records"`, the tests also check that the lab's trace hashes have not changed, and remember a seed
/// that triggers each planted bug. The folder is relative to the crate's manifest, and `UPDATE=1 cargo test` writes it.
#[macro_export]
macro_rules! tests {
    ($lab:expr) => {
        $crate::tests!(@with $lab, $crate::GoldenFilesFolder::NONE);
    };
    ($lab:expr, records = $folder:literal) => {
        $crate::tests!(@with $lab, $crate::GoldenFilesFolder::in_folder(concat!(env!("CARGO_MANIFEST_DIR"), "/", $folder)));

        #[test]
        fn trace_hashes_have_not_changed() {
            let records = $crate::GoldenFilesFolder::in_folder(concat!(env!("CARGO_MANIFEST_DIR"), "/", $folder));
            $crate::hashes::update_trace_hashes_if_requested(&[&$lab], records);
            $crate::hashes::assert_golden_trace_hashes_match(&$lab, records);
        }
    };
    (@with $lab:expr, $records:expr) => {
        #[test]
        fn guarantees_hold_under_random_faults() {
            $crate::assert_guarantees_hold(&$lab);
        }

        #[test]
        fn guarantees_hold_with_random_settings() {
            $crate::assert_random_settings_safe(&$lab);
        }

        #[test]
        fn guarantees_hold_with_extreme_settings() {
            $crate::assert_extreme_settings_safe(&$lab);
        }

        #[test]
        fn guarantees_hold_in_a_long_run() {
            $crate::assert_long_run_safe(&$lab);
        }

        #[test]
        fn each_pothole_violates_only_what_it_declares() {
            $crate::assert_planted_bugs_are_detected(&$lab, $records);
        }

        #[test]
        fn runs_are_deterministic() {
            $crate::assert_deterministic(&$lab);
        }

        #[test]
        fn any_card_and_picture_match_the_code() {
            $crate::check_rule_card_and_whiteboard(&$lab, $records);
        }
    };
}
