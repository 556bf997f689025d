//! Integration tests of the lessons. They form one test binary, because each binary takes seconds to link. A file that is not
//! listed here does not run, and a workspace test reports such files.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

#[path = "../../protocols/sim/tests/support/fuzz.rs"]
mod random;

#[path = "support/project.rs"]
mod project_programs;

#[path = "support/repairs.rs"]
mod repairs;

mod aimed_search;
mod assignments;
mod blame;
mod board;
mod briefs;
mod checking;
mod controls;
mod copying;
mod departures;
mod dodging;
mod exercises;
mod former_names;
mod fuzz;
mod history_editor;
mod lessons;
mod named_tests;
mod node_exercises;
mod notes;
mod orders;
mod pointing;
mod project;
mod requirements;
mod scenes;
mod sql_repairs;
mod staged_challenges;
mod teaching;
mod typed;
mod wrong_repairs;
