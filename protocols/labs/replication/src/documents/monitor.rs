//! Checks the invariants during a run. It tracks every item that was inserted or deleted, and the changes that each device has
//! received.

use super::change::{Change, ChangeId, Edit, VersionVector};
use super::expected_contents::ExpectedDocumentContents;
use super::{Actor, Device, DeviceResponse, DocumentsLab, Fact, Invariant, Settings};
use sim::kit::monitor::DeadlineQueue;
use sim::prelude::*;

/// An actor's state, if it is running.
type ActorStateIfRunning<'a> = Option<&'a Actor>;

/// An inserted list item, and the changes that deleted it.
#[derive(Clone, Debug)]
struct TrackedListItem {
    text: Arc<str>,
    deleted_by: Vec<ChangeId>,
}

/// A device's version vector and visible document after its latest change.
#[derive(Clone, Debug, Default)]
struct ObservedDeviceState {
    applied_changes: VersionVector,
    formatted_document: Arc<str>,
}

/// The monitor's record of one user's pending request and latest acknowledged change, used to detect edits that a crash lost.
#[derive(Clone, Debug, Default)]
struct UserSession {
    /// The ID of the pending request.
    pending_request_id: u64,
    /// The change that the device made for the pending request, and a flag that is true if a crash has since rolled it back. It
    /// is not set for a change that deletes an item or removes a tag.
    pending_change: Option<(Arc<Change>, bool)>,
    /// The latest change, other than a removal, that the device has acknowledged to its user.
    last_acked_change: Option<Arc<Change>>,
}

#[derive(Clone, Debug)]
pub struct Monitor {
    settings: Settings,
    tracked_items: Arc<SortedMap<ChangeId, TrackedListItem>>,
    /// `(item, deletion)` pairs for the items that were dropped from `tracked_items` once every device had received their
    /// deletion. They are kept to detect an item that reappears.
    items_deleted_on_all_devices: ChunkedVec<(ChangeId, ChangeId)>,
    expected_contents: ExpectedDocumentContents,
    /// The pending request and latest acknowledged change of each device's user, by device ID.
    sessions: SortedMap<ActorId, UserSession>,
    device_states: SortedMap<ActorId, ObservedDeviceState>,
    /// The deadlines for eventual delivery, each with the changes that every device must have applied by then.
    delivery_deadlines: DeadlineQueue<VersionVector>,
}

impl sim::Monitor<DocumentsLab> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        Self {
            settings: settings.clone(),
            tracked_items: Arc::default(),
            items_deleted_on_all_devices: ChunkedVec::new(),
            expected_contents: ExpectedDocumentContents::default(),
            sessions: SortedMap::new(),
            device_states: SortedMap::new(),
            delivery_deadlines: DeadlineQueue::default(),
        }
    }

    fn due(&self) -> Option<Time> {
        self.delivery_deadlines.earliest_deadline()
    }

    fn on_due(&mut self, at: Time, report: &mut MonitorReport) {
        while let Some(all) = self.delivery_deadlines.pop_overdue(at) {
            let late = self.device_states.iter().find(|(_, last)| !last.applied_changes.dominates(&all));
            let Some((device, ObservedDeviceState { applied_changes: have, .. })) = late else { continue };
            let lacks = |author: &ActorId| all.sequence_of(*author) > have.sequence_of(*author);
            let author = self.settings.device_ids().find(lacks).unwrap_or(*device);
            let sentence =
                format!("{device} still lacks a change from {author}, long after all faults healed");
            report.violation(Invariant::EventualDelivery, sentence);
            report.concerns(&(device, author, self.first_missing_change(have, &all)));
        }
    }

    fn on_fact(
        &mut self,
        at: Time,
        id: ActorId,
        fact: &Fact,
        state: ActorStateIfRunning<'_>,
        report: &mut MonitorReport,
    ) {
        Invariant::report_coverage(fact, report);
        self.on_due(at, report);
        match (fact, state) {
            (Fact::Makes { change, .. }, _) => {
                self.on_local_change(change);
                self.applied_changes(id).mark_included(change.id);
                self.set_delivery_deadline(at, change.id);
            }
            (Fact::Takes { change, .. }, _) => self.on_remote_change(id, change, report),
            (Fact::RequestSent { node, .. }, Some(Actor::Person(user))) => {
                let session = self.sessions.entry(*node).or_default();
                (session.pending_request_id, session.pending_change) = (user.last_request_number(), None);
            }
            (Fact::ResponseReceived { answer, node, .. }, _) => self.on_user_response(*node, answer, report),
            _ => {}
        }
        // The remaining checks are for facts that change a device's document.
        let Some(Actor::Device(device)) = state else { return };
        match fact {
            Fact::Makes { change, .. } => check_register_write(change, device, report),
            Fact::Takes { change, .. } => {
                if let Edit::Untag { tag, .. } = &change.edit {
                    let survives = !device.replica().document.tag_addition_ids(tag).is_empty();
                    report.goal_reached_if(survives, Invariant::TagSurvivesConcurrentRemoval);
                }
            }
            Fact::Copied { .. } => *self.applied_changes(id) = device.replica().have,
            Fact::Collected { .. } => {}
            _ => return,
        }
        self.check_document(id, device, report);
    }

    fn on_start(&mut self, at: Time, actor: ActorId, state: Option<&Actor>, report: &mut MonitorReport) {
        let Some(Actor::Device(device)) = state else { return };
        self.on_device_started(actor, device, report);
        if !self.delivery_deadlines.is_suspended() {
            self.restart_change_propagation_deadlines(at);
        }
    }

    fn on_fault(&mut self) {
        self.delivery_deadlines.suspend();
    }

    fn on_heal(&mut self, at: Time) {
        if self.delivery_deadlines.is_suspended() {
            self.restart_change_propagation_deadlines(at);
        }
    }
}

impl Monitor {
    fn applied_changes(&mut self, device: ActorId) -> &mut VersionVector {
        &mut self.device_states.entry(device).or_default().applied_changes
    }

    /// Returns the earliest change by some author that `wanted` includes and `have` lacks, with its text if it adds a list item.
    fn first_missing_change(
        &self,
        have: &VersionVector,
        wanted: &VersionVector,
    ) -> Option<(ChangeId, Option<&Arc<str>>)> {
        let next_change = |author: ActorId| ChangeId::new(author, have.sequence_of(author) + 1);
        let id = self.settings.device_ids().map(next_change).find(|id| wanted.contains(*id))?;
        Some((id, self.tracked_items.get(&id).map(|item| &item.text)))
    }

    /// Updates the monitor when a device starts or restarts. It forgets the device's changes that did not survive the crash,
    /// because their IDs will be reused, and checks whether an acknowledged change was lost.
    fn on_device_started(&mut self, actor: ActorId, device: &Device, report: &mut MonitorReport) {
        let applied_changes = device.replica().have;
        let is_rolled_back = |id: ChangeId| id.device() == actor && !applied_changes.contains(id);
        self.expected_contents.roll_back(actor, &applied_changes);
        let tombstones = &mut self.items_deleted_on_all_devices;
        if tombstones.iter().any(|(_, by)| is_rolled_back(*by)) {
            *tombstones = tombstones.iter().filter(|(_, by)| !is_rolled_back(*by)).copied().collect();
        }
        Arc::make_mut(&mut self.tracked_items).retain(|id, tracked| {
            tracked.deleted_by.retain(|by| !is_rolled_back(*by));
            !is_rolled_back(*id)
        });
        let formatted_document = device.replica().document.format_contents().into();
        self.device_states.insert(actor, ObservedDeviceState { applied_changes, formatted_document });
        let session = self.sessions.entry(actor).or_default();
        if let Some((change, undone)) = &mut session.pending_change {
            *undone |= is_rolled_back(change.id);
        }
        if let Some(change) = session.last_acked_change.take_if(|change| is_rolled_back(change.id)) {
            self.report_if_lost_in_restart(&change, report);
        }
    }

    /// Handles a response from `device` to its user. `answer` is the response's label, such as "ok". If it acknowledges a change
    /// that a crash has rolled back, this checks whether any device still has the change.
    fn on_user_response(&mut self, device: ActorId, answer: &str, report: &mut MonitorReport) {
        let session = self.sessions.entry(device).or_default();
        let is_done = answer == DeviceResponse::Done { list: Arc::default() }.label();
        match session.pending_change.take().filter(|_| is_done) {
            Some((change, true)) => self.report_if_lost_in_restart(&change, report),
            Some((change, false)) => session.last_acked_change = Some(change),
            None => {}
        }
    }

    /// Reports a lost edit if no device has `change`. Call this when a device has acknowledged the change but lost it in a
    /// restart.
    fn report_if_lost_in_restart(&self, change: &Change, report: &mut MonitorReport) {
        let is_lost = self.device_states.values().all(|last| !last.applied_changes.contains(change.id));
        report.violation_if(is_lost, Invariant::NoLostEdits, || {
            let (device, edit) = (change.id.device(), change.edit.label());
            format!("{device} acknowledged the change “{edit}” but lost it in a restart, and no other device has received it")
        });
        report.concerns(&(change.id.device(), change.id, &change.edit));
    }

    fn on_local_change(&mut self, change: &Arc<Change>) {
        self.expected_contents.record_change(change);
        let session = self.sessions.entry(change.id.device()).or_default();
        // A removal that is retried after a crash may find nothing to remove, and is then acknowledged without a change.
        let is_removal = matches!(change.edit, Edit::Delete { .. } | Edit::Untag { .. });
        if change.request == session.pending_request_id && !is_removal {
            session.pending_change = Some((Arc::clone(change), false));
        }
        let heard = |id: ChangeId| {
            self.device_states.len() >= self.settings.nodes.into()
                && self.device_states.values().all(|it| it.applied_changes.contains(id))
        };
        let items = Arc::make_mut(&mut self.tracked_items);
        items.retain(|id, TrackedListItem { deleted_by, .. }| {
            let is_collected = !deleted_by.is_empty() && deleted_by.iter().all(|by| heard(*by));
            if is_collected {
                self.items_deleted_on_all_devices.push((*id, deleted_by[0]));
            }
            !is_collected
        });
        if let Edit::Insert { text, .. } = &change.edit {
            items.insert(change.id, TrackedListItem { text: Arc::clone(text), deleted_by: Vec::new() });
        } else if let Edit::Delete { item, .. } = &change.edit
            && let Some(tracked) = items.get_mut(item)
        {
            tracked.deleted_by.push(change.id);
        }
    }

    fn on_remote_change(&mut self, actor: ActorId, change: &Change, report: &mut MonitorReport) {
        let have = *self.applied_changes(actor);
        if !have.dominates(&change.seen) {
            let (author, edit) = (change.id.device(), change.edit.label());
            let sentence = format!(
                "{actor} applied {author}'s change “{edit}” before receiving all the changes that {author} had seen"
            );
            report.violation(Invariant::Causal, sentence);
            let missing = self.first_missing_change(&have, &change.seen);
            report.concerns(&(actor, author, change.id, &change.edit, missing));
        }
        let is_concurrent = have.sequence_of(actor) > change.seen.sequence_of(actor);
        report.goal_reached_if(is_concurrent, Invariant::TwoDevicesEditConcurrently);
        self.applied_changes(actor).mark_included(change.id);
    }

    // --- eventual delivery ---

    /// Sets a deadline, once all faults have healed, by which every device must have every existing change.
    fn restart_change_propagation_deadlines(&mut self, at: Time) {
        let have = self.device_states.values().map(|last| last.applied_changes);
        let all = have.clone().fold(VersionVector::default(), |all, have| all.union(&have));
        let lacks = have.map(|have| all.count_changes_not_in(&have)).max().unwrap_or_default();
        self.delivery_deadlines.resume_with_backlog(at + self.settings.max_convergence_time(lacks), all);
    }

    fn set_delivery_deadline(&mut self, at: Time, id: ChangeId) {
        let mut change = VersionVector::default();
        change.mark_included(id);
        self.delivery_deadlines.push(at + self.settings.max_convergence_time(0), change);
    }

    /// Checks that a device's visible document matches the changes that it has applied, and has no interleaved insertions. If the
    /// device applied several changes at once, the check is skipped until the monitor has seen the last of them.
    fn check_document(&mut self, actor: ActorId, device: &Device, report: &mut MonitorReport) {
        let (document, have) = (&device.replica().document, device.replica().have);
        if self.device_states.get(&actor).is_none_or(|last| last.applied_changes != have) {
            return;
        }
        // Both sequences are in ID order.
        let mut items = document.list.in_id_order().peekable();
        for (id, tracked) in self.tracked_items.iter().filter(|(id, _)| have.contains(**id)) {
            while items.next_if(|(it, _)| it < id).is_some() {}
            let shown = items.next_if(|(it, _)| it == id).and_then(|(_, item)| item.visible_text());
            let text = &tracked.text;
            let deleted = tracked.deleted_by.iter().find(|by| have.contains(**by));
            if let (Some(_), Some(by)) = (shown, deleted) {
                let reason = match by.device() {
                    deleter if deleter == actor => "it was deleted on that device".to_owned(),
                    deleter => format!("{actor} knows that {deleter} deleted it"),
                };
                let sentence = format!("“{text}” is still on {actor}'s list, although {reason}");
                report.violation(Invariant::NoResurrection, sentence);
                report.concerns(&(actor, text, id, by, by.device()));
            } else if tracked.deleted_by.is_empty() && shown != Some(text) {
                let origin = match id.device() {
                    author if author == actor => "it was added on that device".to_owned(),
                    author => format!("{author} added it, {actor} received it"),
                };
                let sentence = format!(
                    "“{text}” is missing from {actor}'s list, although {origin} and no device deleted it"
                );
                report.violation(Invariant::NoLostEdits, sentence);
                report.concerns(&(actor, text, id, id.device()));
            }
        }
        let untracked = document.list.in_list_order().filter(|(id, _)| !self.tracked_items.contains_key(id));
        for (id, text) in untracked.filter_map(|(id, item)| Some((id, item.visible_text()?))) {
            let is_deletion = |(item, by): &&(ChangeId, ChangeId)| *item == id && have.contains(*by);
            let deletion = self.items_deleted_on_all_devices.iter().rev().find(is_deletion);
            let Some((_, by)) = deletion else { continue };
            let sentence = format!(
                "“{text}” has reappeared on {actor}'s list, although every device had received {}'s deletion of it",
                by.device()
            );
            report.violation(Invariant::NoResurrection, sentence);
            report.concerns(&(actor, text, id, by, by.device()));
        }
        self.expected_contents.check_document(actor, device.replica(), report);
        if let Some([one, stranger, other]) = document.list.find_interleaved_insertions() {
            let sentence = format!(
                "“{stranger}” was inserted concurrently between “{one}” and “{other}”, which one user had added \
                 next to each other"
            );
            report.violation(Invariant::NonInterleaving, sentence);
            report.concerns(&(actor, one, stranger, other));
        }
        let contents: Arc<str> = document.format_contents().into();
        let mut twins =
            self.device_states.iter().filter(|(id, it)| **id != actor && it.applied_changes == have);
        if let Some((other, last)) = twins.find(|(_, it)| it.formatted_document != contents) {
            let [ours, theirs] = abridge_to_difference([&contents, &last.formatted_document]);
            let sentence = format!(
                "{actor} and {other} have the same version vector, but {actor} shows “{ours}” and {other} shows “{theirs}”"
            );
            report.violation(Invariant::Convergent, sentence);
            report.concerns(&(actor, other, first_difference([&contents, &last.formatted_document])));
        }
        self.device_states.entry(actor).or_default().formatted_document = contents;
    }
}

/// Returns the item, key, value or tag that each of two formatted documents has where they first differ, or `None` for a document
/// that ends there.
fn first_difference(documents: [&str; 2]) -> [Option<&str>; 2] {
    let [one, other] = documents.map(|it| it.split([',', ';', ':']).map(str::trim).collect::<Vec<_>>());
    let common = one.iter().zip(&other).take_while(|(a, b)| a == b).count();
    [one.get(common).copied(), other.get(common).copied()]
}

/// If two documents are long, replaces the words that both begin or end with by an ellipsis.
fn abridge_to_difference(documents: [&str; 2]) -> [String; 2] {
    const MAX_WORDS: usize = 8;
    let [one, other] = documents.map(|it| it.split(' ').collect::<Vec<_>>());
    let shortest = one.len().min(other.len());
    if shortest <= MAX_WORDS {
        return documents.map(str::to_owned);
    }
    // One common word stays in front, since it may be the name of a key.
    let start = one.iter().zip(&other).take_while(|(a, b)| a == b).count().saturating_sub(1);
    let end = one
        .iter()
        .rev()
        .zip(other.iter().rev())
        .take_while(|(a, b)| a == b)
        .count()
        .min(shortest - start - 1);
    let (before, after) = (if start > 0 { "… " } else { "" }, if end > 0 { " …" } else { "" });
    [one, other].map(|words| format!("{before}{}{after}", words[start..words.len() - end].join(" ")))
}

/// Checks that a local write to a register replaced the value that its author had seen.
fn check_register_write(change: &Change, device: &Device, report: &mut MonitorReport) {
    let Edit::Put { key, value, .. } = &change.edit else { return };
    let Some(shown) = device.replica().document.map.get(key) else { return };
    report.violation_if(shown.id != change.id, Invariant::CausalOverwrites, || {
        let (me, old, other) = (change.id.device(), &shown.value, shown.id.device());
        format!(
            "{me} set the key “{key}” to {value}, but still shows {old}, the older value that {other} had set"
        )
    });
    report.concerns(&(change.id.device(), change.id, value, shown.id.device(), shown.id, &shown.value));
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Monitor as _;
    use sim::protocol::MonitorEvent;

    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);

    fn change(number: u64) -> Arc<Change> {
        let (seen, edit) = (VersionVector::default(), Edit::Count { by: 1 });
        Change { id: ChangeId::new(N1, number), seen, time: 1, wall: Time::ZERO, request: 1, edit }.into()
    }

    /// Returns the names of the invariants that these events violate. Their times are in seconds.
    fn violations_after(happenings: &[(u64, ActorId, MonitorEvent<'_, DocumentsLab>)]) -> Vec<&'static str> {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        let mut watch = Monitor::new(&Settings::read(&parameters), &parameters);
        let mut broken = Vec::new();
        for (at, actor, happening) in happenings {
            let (at, mut report) = (Time::millis(at * 1_000), MonitorReport::default());
            watch.observe(at, *actor, happening, None, &mut report);
            broken.extend(report.all_violations().map(|(place, _)| Invariant::ALL[place].name));
        }
        broken
    }

    #[test]
    fn long_documents_are_abridged_to_their_difference() {
        assert_eq!(abridge_to_difference(["a, b", "a, c"]), ["a, b", "a, c"]);
        assert_eq!(
            abridge_to_difference(["a b c d e f g h i", "a b c e d f g h i"]),
            ["… c d e …", "… c e d …"]
        );
        assert_eq!(abridge_to_difference(["a a a a a a a a a", "a a a a a a a a a a"]), ["… a", "… a a"]);
    }

    #[test]
    fn every_change_must_reach_every_device_in_time() {
        let makes = |number| Fact::Makes { change: change(number), has: number };
        let takes = |number| Fact::Takes { change: change(number), has: number };
        let (first, second, heard, too) = (makes(1), makes(2), takes(1), takes(2));
        let both = [(0, N1, MonitorEvent::Fact(&first)), (0, N2, MonitorEvent::Fact(&heard))];
        let then = |more: &[_]| violations_after(&[&both[..], more].concat());
        let look = Fact::DuplicateDetected { number: 1 };
        let (makes, look) = (MonitorEvent::Fact(&second), MonitorEvent::Fact(&look));
        let arrives = (2, N2, MonitorEvent::Fact(&too));
        assert_eq!(then(&[(1, N1, makes.clone()), arrives, (20, N1, look.clone())]), [""; 0]);
        assert_eq!(then(&[(1, N1, makes.clone()), (20, N1, look.clone())]), ["eventual-delivery"]);
        let cut = [(0, N1, MonitorEvent::Disturbed), (1, N1, makes), (20, N1, look.clone())];
        assert_eq!(then(&cut), [""; 0]);
        let mended = [(21, N1, MonitorEvent::Healed), (22, N1, look.clone()), (40, N1, look)];
        assert_eq!(then(&[&cut[..], &mended].concat()), ["eventual-delivery"]);
    }
}
