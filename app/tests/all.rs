//! Integration tests of the GUI and the command line. They form one test binary, because each binary takes seconds to link. A
//! file that is not listed here does not run, and a workspace test reports such files.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "what fails here fails the test")]

#[path = "../../protocols/sim/tests/support/fuzz.rs"]
mod random;
mod support;

mod authoring;
mod class;
mod cli;
mod controls;
mod first_lesson;
mod fonts;
mod gossip_glomers;
mod gradescope;
mod headline;
mod icon;
mod instruments;
mod lesson_text;
mod libraries;
mod notes;
mod one_judge;
mod pages;
mod pasted;
mod recording;
mod released;
mod runaways;
mod saved;
mod sentences;
mod sizes;
mod startup;
mod stories;
mod tour;
mod verdicts;
mod window;
mod workloads;
