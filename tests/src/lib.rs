//! Tests that span crates, and the stricter conformance tests for the built-in labs.
//!
//! The checks themselves are in the `conformance` crate. [`conformance!`] runs all of them, including the opt-in ones, against
//! the results that are recorded in this crate's folder.
//!
//! | module | checks that |
//! |-|-|
//! | `guide` | the manual's Rust examples are tested, and compile outside the workspace |
//! | `doc_examples` | the examples on the libraries' front pages run |
//! | `doc_links` | relative links in the Markdown files lead to a file or a heading |
//! | `hashes` | every lab has recorded trace hashes |
//! | `layers` | dependencies follow the tables in ARCHITECTURE.md |
//! | `features` | every selection of packages builds dependencies with the same features |
//! | `platforms` | functions for macOS and Windows are named like their Linux counterparts |
//! | `labs` | every lab has complete metadata, a lesson and conformance tests |
//! | `byzantine` | one Byzantine node breaks Raft, but not PBFT |
//! | `shrinking` | the search finds planted bugs, and shrinks them to about the size of a handwritten example |

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "a panic here is a test failure")]

pub use ::conformance;
pub use ::conformance::{parallel, run_helpers, script};

pub mod assertions;
#[cfg(test)]
mod byzantine;
#[cfg(any(test, doctest))]
mod doc_examples;
#[cfg(test)]
mod doc_links;
#[cfg(all(test, target_os = "linux"))]
mod features;
#[cfg(test)]
mod guide;
#[cfg(test)]
mod hashes;
#[cfg(test)]
mod labs;
#[cfg(test)]
mod layers;
#[cfg(test)]
mod platforms;
#[cfg(test)]
mod shrinking;
pub mod store;

/// The recorded seeds, trace hashes and text samples of the built-in labs.
pub const RECORDED_RUNS_FOLDER: conformance::GoldenFilesFolder =
    conformance::GoldenFilesFolder::in_folder(env!("CARGO_MANIFEST_DIR"));

/// Asserts that the running test executable has one set of [`conformance!`] tests for each lab of its family.
pub fn assert_every_lab_is_tested(lab_count: usize) {
    let mut list = std::process::Command::new(std::env::current_exe().unwrap());
    let output = list.args(["--list", "every_pothole_violates_only_what_it_declares"]).output().unwrap();
    let tested = String::from_utf8_lossy(&output.stdout);
    let count = tested.lines().filter(|line| line.ends_with(": test")).count();
    assert_eq!(count, lab_count, "each lab needs tests::conformance!(LAB). These have it:\n{tested}");
}

/// The tests that every built-in lab must pass. If no pothole makes the lab's scan fire under chaos, `scan_fires_with` gives settings and
/// commands that do.
#[macro_export]
macro_rules! conformance {
    ($lab:expr) => {
        $crate::conformance!($lab, scan_fires_with = (&[], &[]));
    };
    ($lab:expr, scan_fires_with = $example:expr) => {
        #[test]
        fn guarantees_hold_under_random_faults() {
            $crate::conformance::assert_guarantees_hold(&$lab);
        }

        #[test]
        fn guarantees_hold_with_random_settings() {
            $crate::conformance::assert_random_settings_safe(&$lab);
        }

        #[test]
        fn guarantees_hold_in_a_long_run() {
            $crate::conformance::assert_long_run_safe(&$lab);
        }

        #[test]
        fn every_pothole_violates_only_what_it_declares() {
            $crate::conformance::assert_planted_bugs_are_detected(&$lab, $crate::RECORDED_RUNS_FOLDER);
        }

        #[test]
        fn the_monitor_agrees_with_the_scan() {
            $crate::conformance::assert_monitor_matches_full_scan(
                &$lab,
                $crate::RECORDED_RUNS_FOLDER,
                $example,
            );
        }

        #[test]
        fn runs_are_deterministic_and_hashes_have_not_changed() {
            $crate::conformance::assert_deterministic(&$lab);
            $crate::conformance::hashes::assert_golden_trace_hashes_match(
                &$lab,
                $crate::RECORDED_RUNS_FOLDER,
            );
        }

        #[test]
        fn names_and_sentences() {
            $crate::conformance::generated_text::check_generated_text(&$lab, $crate::RECORDED_RUNS_FOLDER);
        }

        #[test]
        fn every_rule_fires_and_every_pothole_changes_a_rule() {
            $crate::conformance::rule_cards::check_rule_card(&$lab);
        }

        #[test]
        fn the_whiteboard_is_well_formed_and_shows_violations() {
            $crate::conformance::whiteboards::check_whiteboard(&$lab, $crate::RECORDED_RUNS_FOLDER);
        }

        #[test]
        fn panels_have_ids_and_their_arrows_are_traced_messages() {
            $crate::conformance::panels::check_panels(&$lab);
        }

        #[test]
        fn guarantees_hold_with_extreme_settings() {
            $crate::conformance::assert_extreme_settings_safe(&$lab);
        }
    };
}
