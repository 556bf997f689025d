//! Checks of notes and pictures that the tests of several families share.

use crate::run_helpers::{build_run_setup, parameters_with_overrides, run_to_end};
use sim::command::chaos::ChaosLevel;
use sim::whiteboard::{ItemStyle, TraceSoFar, Violation};
use sim::{EventId, Lab, Time};

/// Asserts that the defaults get no note, and that each list of settings gets a note that names all of them.
pub fn assert_notes(lab: &dyn Lab, conflicts: &[&[&'static str]]) {
    assert_eq!(lab.setting_warnings(&parameters_with_overrides(lab, &[])), [""; 0]);
    for set in conflicts {
        let notes = lab.setting_warnings(&parameters_with_overrides(lab, set));
        let shown = |one: &&'static str| one.split('=').next().unwrap();
        let names_all = |note: &String| set.iter().map(shown).all(|name| note.contains(name));
        assert!(notes.iter().any(names_all), "{set:?}: {notes:?}");
    }
}

/// Everything that the picture marks as wrong after a run without load, given a violation with this ID at its end.
pub fn marked(
    lab: &'static dyn Lab,
    (seed, millis): (u64, u64),
    id: &'static str,
    set: &[&str],
    commands: &[&str],
) -> String {
    let at = Time::millis(millis);
    let played = run_to_end(
        lab,
        build_run_setup(lab, seed, ChaosLevel::None, at, &[&["load=off"], set].concat(), commands),
    );
    let events = EventId(played.trace.events.len().try_into().unwrap());
    let past = TraceSoFar::new(&played.trace, events, at, Some(Violation { id, at, operations: &[] }));
    let picture = played.simulation.whiteboard(&past).unwrap();
    let wrong = picture.items().into_iter().filter(|item| item.style == ItemStyle::Violation);
    wrong.map(|item| item.text.clone()).collect::<Vec<_>>().join(" | ")
}

/// Asserts that the result of [`marked`] has each expected text.
#[track_caller]
pub fn assert_says(marked: &str, expected: &[&str]) {
    assert!(expected.iter().all(|text| marked.contains(text)), "{marked}");
}
