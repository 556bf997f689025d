//! Tests of the command line's names, output formats and exit codes.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on has failed")]

mod adapter;
mod addresses;
pub(crate) mod authoring;
mod check;
mod check_reported;
mod every_order;
mod external;
mod faults;
mod former_names;
mod general;
pub(crate) mod gossip_glomers;
mod images;
mod inspect;
mod interleavings;
mod lab;
mod lesson_check;
pub(crate) mod libraries;
mod node;
pub(crate) mod notes;
mod overwrite;
mod process;
mod project;
mod random;
mod requirements;
pub(crate) mod runaways;
mod runs;
mod search;
mod semester;
mod sweep;
mod text;
pub(crate) mod verdicts;
mod wasi;
pub(crate) mod workloads;

use crate::support;

use std::cell::RefCell;
use std::io::{self, Write};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, LazyLock};

use potholes::cli::{
    CliEnvironment, EXIT_INCONCLUSIVE, EXIT_INVALID_REQUEST, EXIT_OK, EXIT_VIOLATION, LaunchTarget,
    run_with_environment,
};
use serde_json::Value;
use state::problems::assignment::assignment_link_params as words_of;
use support::{Folder, Said, say_if, say_to};

fn say(words: &[&str]) -> Said {
    say_if(words, false)
}

/// Splits a line into arguments as a shell does: at spaces, except inside quotes.
fn shell(line: &str) -> Vec<String> {
    let (mut words, mut word, mut quote) = (Vec::new(), None::<String>, None);
    for letter in line.chars() {
        match (quote, letter) {
            (None, '"' | '\'') => {
                quote = Some(letter);
                word.get_or_insert_default();
            }
            (Some(open), _) if open == letter => quote = None,
            (None, ' ') => words.extend(word.take()),
            _ => word.get_or_insert_default().push(letter),
        }
    }
    words.extend(word);
    words
}

fn json(words: &[&str]) -> (u8, Value) {
    let said = say(words);
    assert_eq!(said.err, "", "{words:?}");
    assert_eq!(said.out.lines().count(), 1, "{words:?}: {}", said.out);
    (said.code, serde_json::from_str(&said.out).unwrap())
}

fn lines(said: &Said) -> Vec<Value> {
    said.out.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// What one successful search printed, and the text of the run file that it saved.
static FOUND: LazyLock<(String, String)> = LazyLock::new(|| {
    let folder = Folder::new();
    let file = folder.file("small.potholes");
    let search = testkit::pick_by_test_depth(
        "break chain --set ack_before_replication=on --for 1s --guarantee linearizable",
        "break raft --set ack_before_majority=on --for 4s",
    );
    let said = say(&Vec::from_iter(search.split(' ').chain(["--save", file.as_str()])));
    assert_eq!(said.code, EXIT_VIOLATION, "{}{}", said.out, said.err);
    (said.out, std::fs::read_to_string(&file).unwrap())
});

/// The arguments of a sweep that quickly finds a violation.
const BREAKS: &[&str] =
    &["sweep", "raft", "--seeds", "0..2000", "--chaos", "high", "--set", "ack_before_majority=on", "--json"];
