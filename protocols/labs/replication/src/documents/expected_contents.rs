//! The count, tags and values that a device must show, given the changes that it has received.
//!
//! This is a specification in terms of what each author had seen. It does not use the document's merge rules.

use super::{Change, ChangeId, Edit, Invariant, Replica, VersionVector};
use sim::prelude::*;

/// A value for each change of one kind (such as the additions of one tag), grouped by the device that made the change, oldest
/// first.
#[derive(Clone, Debug)]
struct ChangesByAuthor<T>(SortedMap<ActorId, ChunkedVec<(ChangeId, T)>>);

impl<T> Default for ChangesByAuthor<T> {
    fn default() -> Self {
        Self(SortedMap::new())
    }
}

/// Returns how many of one author's changes the version vector `applied` includes.
fn count_applied_changes<T: Clone>(changes: &ChunkedVec<(ChangeId, T)>, applied: &VersionVector) -> u64 {
    changes.partition_point(|(id, _)| applied.contains(*id))
}

impl<T: Clone> ChangesByAuthor<T> {
    fn push(&mut self, id: ChangeId, value: T) {
        self.0.entry(id.device()).or_default().push((id, value));
    }

    /// Returns each author's latest change among those that the version vector `applied` includes. Callers need no earlier ones,
    /// because the latest supersedes them.
    fn latest_per_author(&self, applied: VersionVector) -> impl Iterator<Item = &(ChangeId, T)> {
        self.0.values().filter_map(move |all| all.get(count_applied_changes(all, &applied).checked_sub(1)?))
    }

    fn roll_back(&mut self, author: ActorId, applied: &VersionVector) {
        let Some(changes) = self.0.get_mut(&author) else { return };
        changes.truncate(count_applied_changes(changes, applied));
    }
}

#[derive(Clone, Debug, Default)]
struct TagHistory {
    additions: ChangesByAuthor<()>,
    /// The changes that removed this tag, each with the version vector of what its author had applied at the time.
    removals: ChangesByAuthor<VersionVector>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct ExpectedDocumentContents {
    /// For each increment of the counter, the sum of its author's increments up to and including it.
    counter_totals_by_author: ChangesByAuthor<u64>,
    tags: SortedMap<Arc<str>, TagHistory>,
    puts_by_key: SortedMap<Arc<str>, ChangesByAuthor<Arc<Change>>>,
}

impl ExpectedDocumentContents {
    fn tag_history(&mut self, tag: &Arc<str>) -> &mut TagHistory {
        self.tags.entry(Arc::clone(tag)).or_default()
    }

    pub fn record_change(&mut self, change: &Arc<Change>) {
        let id = change.id;
        match &change.edit {
            Edit::Count { by } => {
                let earlier = self.counter_totals_by_author.0.get(&id.device()).and_then(ChunkedVec::last);
                self.counter_totals_by_author.push(id, earlier.map_or(0, |(_, total)| *total) + by);
            }
            Edit::Tag { tag } => self.tag_history(tag).additions.push(id, ()),
            Edit::Untag { tag, .. } => self.tag_history(tag).removals.push(id, change.seen),
            Edit::Put { key, .. } => {
                self.puts_by_key.entry(Arc::clone(key)).or_default().push(id, Arc::clone(change))
            }
            Edit::Insert { .. } | Edit::Delete { .. } => {}
        }
    }

    /// Discards the changes that `device` lost in a crash, given that it restarted with `applied`. Their IDs will be reused.
    pub fn roll_back(&mut self, device: ActorId, applied: &VersionVector) {
        self.counter_totals_by_author.roll_back(device, applied);
        for tag in self.tags.values_mut() {
            tag.additions.roll_back(device, applied);
            tag.removals.roll_back(device, applied);
        }
        self.puts_by_key.values_mut().for_each(|puts| puts.roll_back(device, applied));
    }

    /// Checks that the counter, tags and registers in `replica` match the changes that `device` has applied, and adds any
    /// violation to `report`.
    pub fn check_document(&self, device: ActorId, replica: &Replica, report: &mut MonitorReport) {
        let shown = replica.document.counter_value();
        let totals = || self.counter_totals_by_author.latest_per_author(replica.have);
        let counted: u64 = totals().map(|it| it.1).sum();
        if shown < counted {
            let sentence = format!(
                "{device} shows a count of {shown}, but the increments that it has received add up to {counted}"
            );
            report.violation(Invariant::NoLostEdits, sentence);
            // The sum does not say whose increment was lost, so this names each author's latest one.
            report.concerns(&(device, totals().map(|it| it.0).collect::<Vec<_>>()));
        }
        self.check_tags(device, replica, report);
        self.check_registers(device, replica, report);
    }

    /// Checks that `replica` shows the right tags. A tag must be shown if and only if one of its additions has not been removed.
    /// A removal cancels only the additions that its author had seen.
    fn check_tags(&self, device: ActorId, replica: &Replica, report: &mut MonitorReport) {
        for (name, tag) in self.tags.iter() {
            let removals = || tag.removals.latest_per_author(replica.have);
            let is_removed = |id: ChangeId| removals().any(|(_, seen)| seen.contains(id));
            let added = tag.additions.latest_per_author(replica.have).find(|(id, ())| !is_removed(*id));
            let is_shown = replica.document.tags().any(|shown| shown == name);
            match (added, removals().next()) {
                (Some((id, ())), _) if !is_shown => {
                    let author = id.device();
                    let sentence = format!(
                        "{device} does not show the tag “{name}”, although {author} added it and no device has removed it since"
                    );
                    report.violation(Invariant::NoLostEdits, sentence);
                    report.concerns(&(device, name, id, author));
                }
                (None, Some((id, _))) if is_shown => {
                    let removal = match id.device() {
                        remover if remover == device => "it removed that tag itself".to_owned(),
                        remover => format!("it knows that {remover} removed that tag"),
                    };
                    let sentence = format!("{device} still shows the tag “{name}”, although {removal}");
                    report.violation(Invariant::NoResurrection, sentence);
                    report.concerns(&(device, name, id, id.device()));
                }
                _ => {}
            }
        }
    }

    /// Checks that every key that was set has a value, and never one that a causally later write replaced.
    fn check_registers(&self, device: ActorId, replica: &Replica, report: &mut MonitorReport) {
        for (id, put) in self.puts_by_key.values().flat_map(|puts| puts.latest_per_author(replica.have)) {
            let Edit::Put { key, value, .. } = &put.edit else { continue };
            let (author, entry) = (id.device(), replica.document.map.get(key));
            report.violation_if(entry.is_none(), Invariant::NoLostEdits, || {
                format!("{device} has no value for the key “{key}”, although {author} set it to {value}")
            });
            report.concerns(&(device, author, id, value));
            let Some(shown) = entry else { continue };
            report.violation_if(put.seen.contains(shown.id), Invariant::CausalOverwrites, || {
                format!("{device} shows {key}={}, although {author} had seen that value and replaced it with {value}", shown.value)
            });
            report.concerns(&(device, author, id, value, shown.id, &shown.value));
        }
    }
}
