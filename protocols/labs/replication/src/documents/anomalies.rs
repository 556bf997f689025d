//! Finds the anomalies in each device's document after a violation, so that the whiteboard can highlight them.

use super::change::MAX_DEVICES;
use super::{Change, ChangeId, DocumentsLab, Edit, Fact, Invariant, Replica, view};
use AnomalyLocation::{AtListItem, ExtraRow};
use sim::prelude::*;
use sim::whiteboard::TraceSoFar;

/// How many of the latest changes are checked for anomalies, such as an edit that a device has applied but does not show.
const MAX_CHANGES_SCANNED_FOR_ANOMALIES: usize = 200;

/// Where an anomaly, such as a lost edit, is drawn in the diagram of a device's document.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum AnomalyLocation {
    /// In the diagram of the device's document, the anomaly replaces the list item with this ID.
    AtListItem(ChangeId),
    /// The anomaly is shown on a line of its own, instead of replacing a list item.
    ExtraRow,
}

/// An error in one device's document, such as a lost edit or a deleted item that reappeared. The lab's diagram highlights it.
pub(super) struct Anomaly {
    pub device: ActorId,
    pub location: AnomalyLocation,
    /// The change that was lost, undone or misplaced.
    pub change_id: ChangeId,
    /// The text that marks the anomaly in the diagram of the device's document, such as `milk (lost)`.
    pub label: String,
    /// A sentence that tells the user what went wrong.
    pub explanation: String,
}

impl Anomaly {
    fn shown_as_extra_row(device: ActorId, change_id: ChangeId, label: String, explanation: String) -> Self {
        Self { device, location: ExtraRow, change_id, label, explanation }
    }
}

/// Returns the errors in the devices' documents at the displayed time, starting with any that make up the run's first violation.
/// Returns an empty list if there has been no violation.
pub(super) fn find_anomalies(cluster: &Cluster<'_, DocumentsLab>, past: &TraceSoFar<'_>) -> Vec<Anomaly> {
    let Some(violation) = past.violation() else { return Vec::new() };
    let (changes, mut found) = (recent_changes(past), Vec::new());
    let violates = |it: Invariant| violation.id == it.name() && violation.at == past.time_in_view();
    let early = past.facts::<Fact>((violation.at, violation.at)).find_map(|(_, device, fact)| match fact {
        Fact::Takes { change, .. } if violates(Invariant::Causal) => Some((device, change)),
        _ => None,
    });
    if let Some((device, change)) = early {
        let (edit, author) = (change.edit.label(), change.id.device());
        let explanation = format!(
            "{device} applied {author}'s edit “{edit}” before it had received the edits that {author} had seen."
        );
        found.push(Anomaly::shown_as_extra_row(device, change.id, format!("too early: {edit}"), explanation));
    }
    for (device, replica) in view::device_replicas(cluster) {
        for change in changes.iter().filter(|change| replica.have.contains(change.id)) {
            found.extend(find_applied_but_invisible_change(device, replica, change, &changes));
        }
        let list = &replica.document.list;
        if let Some([before, intruder, after]) = list.find_interleaved_insertions()
            && let Some((id, _)) = list.in_list_order().find(|(_, item)| item.text == *intruder)
        {
            let explanation = format!(
                "Interleaving: one user added “{before}” and “{after}” next to each other, but the merge put “{intruder}” between them."
            );
            let label = format!("{intruder} (interleaved)");
            found.push(Anomaly { device, location: AtListItem(id), change_id: id, label, explanation });
        }
        if violates(Invariant::EventualDelivery)
            && let Some(change) = changes.iter().rfind(|change| !replica.have.contains(change.id))
            && has_had_time_to_propagate(past, change, violation.at)
        {
            let (edit, author) = (change.edit.label(), change.id.device());
            let explanation = format!(
                "{author}'s edit “{edit}” has still not reached {device}, long after all faults healed."
            );
            let label = format!("missing: {edit}");
            found.push(Anomaly::shown_as_extra_row(device, change.id, label, explanation));
        }
        let is_divergent = |it: &Replica| {
            it.have == replica.have && it.document.format_contents() != replica.document.format_contents()
        };
        if violates(Invariant::Convergent)
            && let Some((other, _)) = view::device_replicas(cluster).find(|(_, it)| is_divergent(it))
        {
            let explanation = format!(
                "{device} and {other} have applied the same change IDs, but they show different documents."
            );
            let label = format!("differs from {other}");
            found.push(Anomaly::shown_as_extra_row(device, ChangeId::default(), label, explanation));
        }
    }
    found
}

/// Returns true if `change` was made more than one second before `time`, so that it cannot still be in flight.
fn has_had_time_to_propagate(past: &TraceSoFar<'_>, change: &Change, time: Time) -> bool {
    let since = Time(time.0.saturating_sub(sim::Span::secs(1).0));
    let mut facts = past.facts::<Fact>((since, past.now()));
    !facts.any(|(.., fact)| matches!(fact, Fact::Makes { change: it, .. } if it.id == change.id))
}

/// Returns the latest changes made on any device, newest first, up to `MAX_CHANGES_SCANNED_FOR_ANOMALIES`. Omits changes that a device lost in
/// a crash and whose IDs it then reused.
fn recent_changes<'a>(past: &TraceSoFar<'a>) -> Vec<&'a Change> {
    let mut lowest = [u64::MAX; MAX_DEVICES + 1];
    let made = past.facts::<Fact>((Time::ZERO, past.now())).rev().filter_map(|(_, author, fact)| {
        let Fact::Makes { change, .. } = fact else { return None };
        let lowest = lowest.get_mut(usize::from(author.number())).filter(|it| change.id.number < **it)?;
        *lowest = change.id.number;
        Some(&**change)
    });
    made.take(MAX_CHANGES_SCANNED_FOR_ANOMALIES).collect()
}

/// Returns an anomaly if `device` has applied `change` but its document does not reflect it, such as an inserted item that is
/// missing although nobody deleted it. `all_recent_changes` holds the recent changes of all devices.
fn find_applied_but_invisible_change(
    device: ActorId,
    replica: &Replica,
    change: &Change,
    all_recent_changes: &[&Change],
) -> Option<Anomaly> {
    use Edit::*;
    let (document, id, author) = (&replica.document, change.id, change.id.device());
    let shown = |id: ChangeId| document.list.get(id).and_then(|item| item.visible_text());
    let lost_because =
        |text: &str, why| Anomaly::shown_as_extra_row(device, id, format!("{text} (lost)"), why);
    let lost = |text: &str| {
        let edit = change.edit.label();
        let reason = format!(
            "Lost edit: “{edit}”, made on {author}, is missing from {device}'s document, although no user undid it."
        );
        lost_because(text, reason)
    };
    let edits = || all_recent_changes.iter().map(|it| &it.edit);
    let is_deleted = || edits().any(|edit| matches!(edit, Delete { item, .. } if *item == id));
    let is_untagged = || edits().any(|edit| matches!(edit, Untag { marks, .. } if marks.contains(&id)));
    let increments = || {
        let applied = all_recent_changes.iter().filter(|it| replica.have.contains(it.id));
        applied.map(|it| if let Count { by } = it.edit { by } else { 0 }).sum::<u64>()
    };
    let revived = |location, text: &str| {
        let explanation = format!(
            "“{text}” was deleted on {author}, but {device} shows it even after applying that deletion."
        );
        Anomaly { device, location, change_id: id, label: format!("{text} (was deleted)"), explanation }
    };
    Some(match &change.edit {
        Insert { text, .. } if shown(id) != Some(text) && !is_deleted() => lost(text),
        Delete { item, text } if shown(*item).is_some() => revived(AtListItem(*item), text),
        Tag { tag } if document.tag_addition_ids(tag).is_empty() && !is_untagged() => {
            lost(&format!("tag {tag}"))
        }
        Untag { tag, marks } if document.tag_addition_ids(tag).iter().any(|id| marks.contains(id)) => {
            revived(ExtraRow, tag)
        }
        Count { .. } if document.counter_value() < increments() => {
            let (shown, total) = (document.counter_value(), increments());
            let reason = format!(
                "Lost edit: {device}'s counter shows {shown}, but the increments that it has applied add up to at least {total}."
            );
            lost_because("increment", reason)
        }
        Put { key, value, .. } => match document.map.get(key) {
            None => lost(&format!("{key} = {value}")),
            Some(old) if change.seen.contains(old.id) => {
                let reason = format!(
                    "{author} saw {key} = {} and overwrote it with {value}, but {device} still shows the older value.",
                    old.value
                );
                lost_because(&format!("{key} = {value}"), reason)
            }
            Some(_) => return None,
        },
        _ => return None,
    })
}
