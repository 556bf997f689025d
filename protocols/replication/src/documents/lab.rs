//! What the lab says about itself: what it is, its verbs, its words, what it promises.

use super::invariants::Invariant;
use super::settings::{Potholes, Settings};
use super::{Timer, figures, measure};
use crate::notes::Notes;
use sim::lab::{About, Claim, FaultClass, Verb};
use sim::{LabInfo, Parameters};

pub(super) const INFO: LabInfo = LabInfo {
    parameters: Settings::PARAMETERS,
    potholes: Potholes::ALL,
    invariants: Invariant::ALL,
    once_mended: Invariant::ONCE_MENDED,
    only_claimed: Invariant::ONLY_CLAIMED,
    verbs: VERBS,
    measures: measure::Measures::ALL,
    plots: measure::PLOTS,
    figures: figures::FIGURES,
    glossary: GLOSSARY,
    timers: Timer::NAMES,
    quiet: &["load=off"],
    ..LabInfo::of(ABOUT)
};

const ABOUT: About = About {
    id: "documents",
    title: "Shared documents",
    subtitle: "on devices that are often offline",
    family: "replication",
    source: "Shapiro et al., “A comprehensive study of Convergent and Commutative Replicated Data Types”, INRIA RR-7506, 2011; \
             Weidner and Kleppmann, “The Art of the Fugue”, 2025",
    summary: "Everybody edits their own copy, offline too, and nobody waits. If every change has a name and merging forgets \
              nothing, all end with one document.",
    revision: 1,
    lesson: "edited-on-the-train",
    model: "",
    version: "",
};

const VERBS: &[Verb] = &[
    Verb::request(
        "add",
        "add c1 milk [top]",
        "Puts an item on the list: at the end, on top, or “after tea”.",
    ),
    Verb::request("delete", "delete c1 milk", "Deletes an item."),
    Verb::request("look", "look c1", "Looks at the list."),
    Verb::request("put", "put c1 shop=corner", "Sets a value: of two, one stays."),
    Verb::request("tag", "tag c1 party", "Tags the document."),
    Verb::request("untag", "untag c1 party", "Takes a tag off."),
    Verb::request("count", "count c1 [2]", "Counts one more, or several."),
];

/// Words of the field, each explained.
const GLOSSARY: &[(&str, &str)] = &[
    ("device", "A phone or laptop with a copy of the document. It needs nobody's leave to change it."),
    ("offline", "Cut off from the other devices, not from the person who types."),
    ("local-first", "The copy on the device is the one that counts; others get its changes when they can."),
    (
        "change",
        "What somebody did, under a name that nobody else gives: the device, and a number of its own.",
    ),
    ("merge", "Make one document of two that were changed apart."),
    (
        "CRDT",
        "Data with a rule for merging, so that copies with the same changes are the same, in whatever order they came.",
    ),
    ("tombstone", "What is left of a deleted item, so that others learn that it is gone."),
    ("last writer wins", "Of two values the later one stays, and the other is gone. Later by which clock?"),
    ("convergent", "Devices that have the same changes show the same document."),
    ("causal", "Whoever sees a change sees all that its author had seen."),
];

/// The faults that it stands, and that chaos draws from: all but liars, and a wiped device that keeps its name.
pub(super) const FAULTS: &[FaultClass] = &[
    FaultClass::Crash,
    FaultClass::Partition,
    FaultClass::OneWay,
    FaultClass::Loss,
    FaultClass::Duplication,
    FaultClass::Reordering,
    FaultClass::Delay,
    FaultClass::Pause,
    FaultClass::Slow,
    FaultClass::ClockDrift { limit_ppb: 100_000_000 },
    FaultClass::ClockStep,
    FaultClass::SlowDisk,
    FaultClass::FailingDisk,
    FaultClass::FullDisk,
];

pub(super) fn claims(settings: &Settings) -> Vec<Claim> {
    let promised = [
        Invariant::Convergent,
        Invariant::Causal,
        Invariant::NothingLost,
        Invariant::LaterWins,
        Invariant::Whole,
        Invariant::Deleted,
    ];
    let mut claims: Vec<Claim> = promised.iter().map(|it| Claim::always(it.name(), FAULTS)).collect();
    if settings.is_timely() {
        claims.push(Claim::always(Invariant::Arrives.name(), FAULTS));
        claims.push(Claim::progress(settings.recovery(), false, FAULTS));
    }
    claims
}

pub(super) fn setting_notes(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let mut notes = Notes::new(parameters);
    notes.overruled(
        !settings.potholes.forget_deletes_by_age,
        "forget_after",
        "forget_deletes_by_age",
        "a device keeps each tombstone until every device has received it",
    );
    notes.finish()
}
