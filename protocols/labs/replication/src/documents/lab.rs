//! The lab's metadata: its description, commands, cast and claimed guarantees.

use super::Invariant::{self, *};
use super::Settings;
use crate::notes::SettingNotes;
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "documents",
    title: "CRDTs",
    subtitle: "shared documents that work offline",
    family: "replication",
    source: "Shapiro et al., “A comprehensive study of Convergent and Commutative Replicated Data Types”, INRIA RR-7506, 2011; \
             Weidner and Kleppmann, “The Art of the Fugue”, 2025",
    summary: "Each device edits its own copy of a shared document, even while offline, as in Automerge and Yjs. \
         Conflict-free replicated data types (CRDTs) merge the changes so that all copies converge. The document \
         has a Fugue list, last-write-wins registers, an add-wins set of tags and a grow-only counter.",
    revision: 2,
    lesson: "edited-on-the-train",
    model: "",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "add",
        "add c1 milk [top]",
        "The user adds an item at the end of the list, at the “top”, or after another item (“after tea”).",
    ),
    CommandSpec::request("delete", "delete c1 milk", "The user deletes an item from the list."),
    CommandSpec::request("read", "read c1", "The user reads the list on their own device."),
    CommandSpec::request(
        "put",
        "put c1 shop=corner",
        "The user sets a key to a value. Of two concurrent values, only one is kept.",
    ),
    CommandSpec::request("tag", "tag c1 party", "The user adds a tag to the document."),
    CommandSpec::request("untag", "untag c1 party", "The user removes a tag from the document."),
    CommandSpec::request(
        "count",
        "count c1 [2]",
        "The user increments the counter by the given amount (1 by default).",
    ),
];

/// Returns the faults that the lab tolerates, which random fault injection chooses from. It excludes Byzantine devices, and a
/// device that loses its disk but keeps its ID.
pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard().with_max_drift_ppb(100_000_000)
}

/// Returns the lab's actors and who talks to whom: devices sync with each other, and each user talks to one device.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let (devices, users) = (node_ids(1, settings.nodes), client_ids(settings.nodes));
    let cast = Roster::default().with_kind("device", ActorIcon::MobileDevice, &devices);
    let cast = cast.with_kind("user", ActorIcon::Client, &users).with_connections(&devices, &devices);
    users.iter().zip(&devices).fold(cast, |cast, (user, device)| cast.with_connections(&[*user], &[*device]))
}

pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let faults = &fault_model(settings);
    let always = |invariant: Invariant| GuaranteeClaim::always(invariant.name(), faults);
    let safety = [Convergent, Causal, NoLostEdits, CausalOverwrites, NonInterleaving, NoResurrection];
    let mut claims = Vec::from(safety.map(always));
    if settings.can_guarantee_progress() {
        claims.push(always(EventualDelivery));
        claims.push(GuaranteeClaim::liveness(settings.max_recovery_time(), false, faults));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if ["progress", Invariant::EventualDelivery.name()].contains(&guarantee) {
        settings.progress_relations().to_vec()
    } else {
        Vec::new()
    }
}

pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let mut notes = SettingNotes::new(parameters);
    if !settings.potholes.expire_tombstones {
        let behaviour = "a device keeps each tombstone until every device has received it";
        notes.note_if_overridden("tombstone_ttl", "expire_tombstones", behaviour);
    }
    notes.into_notes()
}
