//! A replica's persistent state, built by applying a sequence of typed writes.
//!
//! The paper's replicas do not crash and recover: one that forgets its votes is simply one of the f faulty replicas. Here any
//! replica may crash without becoming Byzantine, so it persists the basis of every message before sending it: the view that it
//! asked for, the pre-prepares that it accepted, its prepared certificates, its checkpoint states and the view that it entered.
//!
//! Commits and executed requests need not be persisted. A committed request is prepared at f+1 honest replicas, and is executed
//! again from the last checkpoint. Only with direct reads must a replica persist how far it has executed, because a client may
//! have relied on that and must not later see an older state.

use super::{Digest, NewView, PreparedCertificate, Request, SequenceNumber, Snapshot, View, Vote};
use sim::prelude::*;

/// A change to a PBFT replica's persistent state, as written to its disk.
#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    /// The replica starts a view change to this view, and stops taking part in earlier views.
    Change(View),
    /// The replica accepts this pre-prepare and its request.
    Accept { vote: Vote, request: Arc<Request> },
    /// Stores a request that the replica previously knew only by its digest, and has now received from a peer.
    Body { number: SequenceNumber, digest: Digest, request: Arc<Request> },
    /// Stores a prepared certificate: a pre-prepare and the matching prepares that show that its request is prepared.
    Prepared(Arc<PreparedCertificate>),
    /// The replica enters this view, as its primary or as a backup.
    Enter(Arc<NewView>),
    /// Stores a snapshot of the replica's state at a checkpoint.
    Checkpoint(Arc<Snapshot>),
    /// The proof that a checkpoint is stable. The log up to the checkpoint is discarded.
    Stable(Arc<[Vote]>),
    /// Records the last sequence number that the replica has executed. It is written only if reads may skip consensus, so that a
    /// restarted replica does not answer such a read from an older state.
    Executed(SequenceNumber),
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Durable {
    /// The view that the replica is in or is changing to. Views count from 1, but this field is 0 until the first view change, so
    /// read it through `view()`.
    view: View,
    /// Whether the replica has asked for `view` but not yet entered it.
    pub changing: bool,
    /// The NEW-VIEW of the last view that the replica entered, or `None` in the first view.
    pub new_view: Option<Arc<NewView>>,
    /// Proof of the last stable checkpoint; empty before the first.
    pub proof: Arc<[Vote]>,
    /// The replica's states at the stable checkpoint and at later checkpoints.
    pub snapshots: SortedMap<SequenceNumber, Arc<Snapshot>>,
    /// The pre-prepares accepted in this view, by sequence number.
    pub accepted: Arc<SortedMap<SequenceNumber, Vote>>,
    /// The newest prepared certificate for each sequence number.
    pub prepared: Arc<SortedMap<SequenceNumber, Arc<PreparedCertificate>>>,
    /// The last sequence number that the replica has executed, recorded only if direct reads (reads that skip consensus) are on.
    /// After a restart, the replica must not serve such a read from an older state.
    pub reached: SequenceNumber,
    /// Requests by digest, each with the highest sequence number assigned to it.
    requests_by_digest: Arc<SortedMap<Digest, (SequenceNumber, Arc<Request>)>>,
}

impl Durable {
    /// The view that the replica is in or is changing to.
    pub fn view(&self) -> View {
        self.view.max(View(1))
    }

    /// The sequence number of the last stable checkpoint, or 0 before the first. The PBFT paper calls it h, the low watermark.
    pub fn stable_checkpoint_number(&self) -> SequenceNumber {
        self.proof.first().map_or(SequenceNumber(0), |vote| vote.number)
    }

    pub fn latest_snapshot(&self) -> Option<&Arc<Snapshot>> {
        self.snapshots.last_key_value().map(|(_, snapshot)| snapshot)
    }

    pub fn request_with_digest(&self, digest: Digest) -> Option<&Arc<Request>> {
        self.requests_by_digest.get(&digest).map(|(_, request)| request)
    }

    /// A short label for the request with this digest, or the digest itself if the request is not stored.
    pub fn request_label(&self, digest: Digest) -> Arc<str> {
        self.request_with_digest(digest).map_or_else(|| digest.to_string().into(), |it| it.short_label())
    }

    pub fn requests(&self) -> impl Iterator<Item = (Digest, &Arc<Request>)> {
        self.requests_by_digest.iter().map(|(digest, (_, request))| (*digest, request))
    }

    pub fn apply(&mut self, write: &DiskRecord) {
        match write {
            DiskRecord::Change(view) => (self.view, self.changing) = (*view, true),
            DiskRecord::Accept { vote, request } => {
                Arc::make_mut(&mut self.accepted).insert(vote.number, vote.clone());
                self.store_request(vote.number, vote.digest, request);
            }
            DiskRecord::Body { number, digest, request } => self.store_request(*number, *digest, request),
            DiskRecord::Prepared(certificate) => {
                let number = certificate.pre_prepare.number;
                Arc::make_mut(&mut self.prepared).insert(number, Arc::clone(certificate));
            }
            DiskRecord::Enter(new) => {
                (self.view, self.changing) = (new.view, false);
                self.accepted = Arc::new(new.proposals.iter().map(|it| (it.number, it.clone())).collect());
                self.new_view = Some(Arc::clone(new));
                self.collect_garbage();
            }
            DiskRecord::Checkpoint(snapshot) => {
                self.snapshots.insert(snapshot.number, Arc::clone(snapshot));
            }
            DiskRecord::Executed(number) => self.reached = self.reached.max(*number),
            DiskRecord::Stable(proof) => {
                self.proof = Arc::clone(proof);
                self.collect_garbage();
            }
        }
    }

    fn store_request(&mut self, number: SequenceNumber, digest: Digest, request: &Arc<Request>) {
        let kept = Arc::make_mut(&mut self.requests_by_digest);
        let entry = kept.entry(digest).or_insert_with(|| (number, Arc::clone(request)));
        entry.0 = entry.0.max(number);
    }

    /// Discards the pre-prepares, certificates and requests up to the stable checkpoint, and the snapshots before it (PBFT paper,
    /// section 4.3).
    fn collect_garbage(&mut self) {
        let stable = self.stable_checkpoint_number();
        self.snapshots.retain(|number, _| *number >= stable);
        Arc::make_mut(&mut self.accepted).retain(|number, _| *number > stable);
        Arc::make_mut(&mut self.prepared).retain(|number, _| *number > stable);
        Arc::make_mut(&mut self.requests_by_digest).retain(|_, (number, _)| *number > stable);
    }
}

#[cfg(test)]
mod tests {
    use super::super::keys::Signature;
    use super::super::signed_messages::VotePhase;
    use super::*;
    use crate::store::{KeyValueStore, Operation};
    use sim::ActorId;

    const NONE: Signature = Signature::Tag(0);

    fn vote(phase: VotePhase, view: u64, number: u64, digest: Digest) -> Vote {
        let by = ActorId::node(1);
        Vote { phase, view: View(view), number: SequenceNumber(number), digest, by, signature: NONE }
    }

    fn request(value: &str) -> Arc<Request> {
        let operation = Operation::Put { key: "list".into(), value: value.into() };
        let client = ActorId::client(1);
        Arc::new(Request { client, timestamp: 1, operation, direct: false, signature: NONE })
    }

    fn accept(number: u64, value: &str) -> DiskRecord {
        let request = request(value);
        DiskRecord::Accept { vote: vote(VotePhase::PrePrepare, 1, number, request.digest()), request }
    }

    #[test]
    fn a_stable_checkpoint_truncates_the_log() {
        let mut disk = Durable::default();
        for (number, value) in [(1, "milk"), (2, "tea"), (3, "rice")] {
            disk.apply(&accept(number, value));
        }
        // A request that also has a later sequence number is kept until that number is discarded.
        disk.apply(&accept(4, "milk"));
        for number in [2, 4] {
            let snapshot = Snapshot::new(SequenceNumber(number), KeyValueStore::default());
            disk.apply(&DiskRecord::Checkpoint(Arc::new(snapshot)));
        }
        disk.apply(&DiskRecord::Stable(Arc::new([vote(VotePhase::Checkpoint, 0, 2, Digest::NULL)])));
        assert_eq!(disk.stable_checkpoint_number(), SequenceNumber(2));
        assert_eq!(disk.accepted.keys().map(|n| n.0).collect::<Vec<_>>(), [3, 4]);
        assert!(
            disk.request_with_digest(request("tea").digest()).is_none()
                && disk.request_with_digest(request("milk").digest()).is_some()
        );
        assert_eq!(disk.snapshots.keys().map(|n| n.0).collect::<Vec<_>>(), [2, 4]);
    }

    #[test]
    fn a_new_view_replaces_what_was_accepted_and_keeps_what_prepared() {
        let mut disk = Durable::default();
        assert_eq!((disk.view(), disk.changing), (View(1), false));
        disk.apply(&accept(1, "milk"));
        disk.apply(&accept(2, "tea"));
        let pre_prepare = vote(VotePhase::PrePrepare, 1, 1, request("milk").digest());
        disk.apply(&DiskRecord::Prepared(Arc::new(PreparedCertificate { pre_prepare, prepares: [].into() })));
        disk.apply(&DiskRecord::Change(View(2)));
        assert_eq!((disk.view(), disk.changing, disk.accepted.len()), (View(2), true, 2));
        let proposals = [vote(VotePhase::PrePrepare, 2, 1, request("milk").digest())];
        let (by, view) = (ActorId::node(2), View(2));
        let new = NewView { view, changes: [].into(), proposals: proposals.into(), by, signature: NONE };
        disk.apply(&DiskRecord::Enter(Arc::new(new)));
        assert_eq!((disk.view(), disk.changing), (View(2), false));
        assert_eq!(disk.accepted.iter().map(|(n, v)| (n.0, v.view.0)).collect::<Vec<_>>(), [(1, 2)]);
        assert_eq!(disk.prepared.len(), 1);
        assert!(disk.request_with_digest(request("tea").digest()).is_some());
    }
}
