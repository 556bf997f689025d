//! Checkpoints (section 4.3) and state transfer (end of section 4.4).
//!
//! At regular sequence numbers, each replica broadcasts the digest of its state. 2f+1 matching messages make the checkpoint
//! stable: f+1 honest replicas then have that state on disk, so the log before it can be discarded. A replica that needs
//! discarded requests fetches the state instead. It can fetch from any replica, because the 2f+1 messages fix the digest.

use super::RejectionReason::{MalformedCertificate, StateDigestMismatch};
use super::{
    Context, Digest, DiskRecord, Fact, Message, Replica, Role, SequenceNumber, Settings, Snapshot, View,
    Vote, VotePhase,
};
use sim::prelude::*;

/// The maximum number of CHECKPOINT messages stored per sender. Beyond that, the sender's oldest one is dropped. With the default
/// settings, an honest replica never has more checkpoints waiting to become stable.
const MAX_CHECKPOINT_VOTES_PER_SENDER: usize = 4;
/// Whether `proof` consists of valid CHECKPOINT messages from 2f+1 replicas for this sequence number and digest.
fn is_checkpoint_proof_for_digest(
    proof: &[Vote],
    number: SequenceNumber,
    digest: Digest,
    settings: &Settings,
) -> bool {
    let claims = |it: &Vote| (it.phase, it.number, it.digest) == (VotePhase::Checkpoint, number, digest);
    // Every vote must be valid, because the number and digest are later read from the first. No signer may appear twice.
    let signer_count = settings.count_distinct_signers(proof.iter());
    settings.is_checkpoint_number(number)
        && signer_count == proof.len()
        && settings.is_or_was_valid(View(0), number, |settings| {
            proof.iter().all(|vote| claims(vote) && settings.is_signed_by_member(vote))
                && signer_count >= usize::from(settings.quorum_size())
        })
}

/// Whether `proof` shows that the checkpoint at sequence number `number` is stable: 2f+1 replicas have signed the same state
/// digest for it.
pub(super) fn is_checkpoint_proof(proof: &[Vote], number: SequenceNumber, settings: &Settings) -> bool {
    proof.first().is_some_and(|first| is_checkpoint_proof_for_digest(proof, number, first.digest, settings))
}

impl Replica {
    /// Persists a snapshot of the current state and broadcasts a CHECKPOINT for it.
    pub(super) fn take_checkpoint(&mut self, context: &mut Context<'_>) {
        let snapshot = Snapshot::new(self.last_executed, self.store.clone());
        let (number, digest) = (snapshot.number, snapshot.digest);
        self.persist(DiskRecord::Checkpoint(Arc::new(snapshot)), context);
        context.report_fact(Fact::Checkpointed { number, digest });
        let vote = self.sign_vote(VotePhase::Checkpoint, number, digest, context);
        self.broadcast_vote(vote, context);
    }

    /// Records a CHECKPOINT message whose signature has been verified. The checkpoint becomes stable once 2f+1 replicas have sent
    /// the same state digest for it.
    pub(super) fn on_checkpoint_vote(&mut self, vote: Vote, context: &mut Context<'_>) {
        if vote.number <= self.stable_checkpoint() {
            return;
        }
        self.checkpoint_votes.entry((vote.number, vote.by)).or_insert_with(|| vote.clone());
        let from_sender = |claims: &&(SequenceNumber, ActorId)| claims.1 == vote.by;
        if self.checkpoint_votes.keys().filter(from_sender).count() > MAX_CHECKPOINT_VOTES_PER_SENDER {
            let oldest = self.checkpoint_votes.keys().find(from_sender).copied();
            oldest.map(|oldest| self.checkpoint_votes.remove(&oldest));
        }
        let quorum = usize::from(context.settings().quorum_size());
        let range = (vote.number, ActorId::node(0))..=(vote.number, ActorId::client(u16::MAX));
        let alike = self.checkpoint_votes.range(range).map(|(_, other)| other);
        let proof: Arc<[_]> = alike.filter(|it| it.digest == vote.digest).take(quorum).cloned().collect();
        if proof.len() == quorum {
            context.rule("checkpoint", || {
                format!("has {quorum} matching CHECKPOINT messages for sequence number {}, so it discards its log up to there", vote.number)
            });
            self.adopt_stable_checkpoint(proof, context);
        }
    }

    /// Adopts a proven checkpoint: discards the log up to it and advances the watermarks.
    pub(super) fn adopt_stable_checkpoint(&mut self, proof: Arc<[Vote]>, context: &mut Context<'_>) {
        let number = proof.first().map(|vote| vote.number);
        let Some(number) = number.filter(|number| *number > self.stable_checkpoint()) else { return };
        if context.settings().potholes.count_signatures {
            let signers: SortedSet<ActorId> = proof.iter().map(|vote| vote.by).collect();
            if signers.len() < proof.len() {
                context.rule("verify", || {
                    let (count, signers) = (proof.len(), sim::kit::join_as_prose_list(signers));
                    format!("accepts a certificate for checkpoint {number} with {count} signatures, although only {signers} signed it")
                });
                context.concerns(&number);
            }
        }
        self.persist(DiskRecord::Stable(proof), context);
        self.votes_by_slot.retain(|other, _| *other > number);
        self.checkpoint_votes.retain(|(other, _), _| *other > number);
        context.report_fact(Fact::Stable { number });
        if self.last_executed < number {
            self.request_state_transfer(context);
        }
        if let Role::Primary(_) = self.role {
            self.propose_pending_requests(context);
        }
    }

    /// Handles `proof`, a set of CHECKPOINT messages that replica `from` has forwarded. If it proves a newer stable checkpoint,
    /// adopts that checkpoint.
    pub(super) fn on_checkpoint_proof(
        &mut self,
        from: ActorId,
        proof: Arc<[Vote]>,
        context: &mut Context<'_>,
    ) {
        let Some(first) = proof.first().filter(|vote| vote.number > self.stable_checkpoint()) else { return };
        if is_checkpoint_proof(&proof, first.number, context.settings()) {
            self.adopt_stable_checkpoint(proof, context);
        } else {
            Self::report_invalid_message(MalformedCertificate, from, from, context);
        }
    }

    // --- state transfer ---

    /// Asks one other replica for a snapshot of the state at the stable checkpoint. Successive calls ask the replicas in turn.
    pub(super) fn request_state_transfer(&mut self, context: &mut Context<'_>) {
        let others: Vec<ActorId> = context.settings().replica_ids().filter(|to| *to != self.id).collect();
        let turn = usize::from(self.state_transfer_peer_cursor) % others.len().max(1);
        let Some(&to) = others.get(turn) else { return };
        self.state_transfer_peer_cursor = self.state_transfer_peer_cursor.wrapping_add(1);
        context.send(to, Message::Fetch(self.stable_checkpoint()));
    }

    /// Handles a request for a state transfer: sends `from` the snapshot and proof of this replica's stable checkpoint. Sends
    /// nothing if it lacks that snapshot, or if the checkpoint is before sequence number `number`.
    pub(super) fn on_state_transfer_request(
        &mut self,
        from: ActorId,
        number: SequenceNumber,
        context: &mut Context<'_>,
    ) {
        let (disk, stable) = (&self.durable_state, self.stable_checkpoint());
        if let Some(snapshot) = disk.snapshots.get(&stable).filter(|_| stable >= number).cloned() {
            context.send(from, Message::State { proof: Arc::clone(&disk.proof), snapshot });
        }
    }

    /// Installs `snapshot` as this replica's state if it is newer and `proof` shows that 2f+1 replicas signed its digest. Because
    /// of that proof, the sender need not be trusted.
    pub(super) fn on_state_transfer(
        &mut self,
        from: ActorId,
        proof: &Arc<[Vote]>,
        snapshot: &Snapshot,
        context: &mut Context<'_>,
    ) {
        let number = snapshot.number;
        if number <= self.last_executed {
            return;
        }
        // Recompute the digest, because the sender's claim proves nothing.
        let snapshot = Snapshot::new(number, snapshot.store.clone());
        let digest = snapshot.digest;
        let unchecked = context.settings().potholes.unproven_state;
        if !unchecked && !is_checkpoint_proof_for_digest(proof, number, digest, context.settings()) {
            context.rule("state-transfer", || {
                format!("rejects the state at sequence number {number}, because its digest, {digest}, is not backed by \
                     2f+1 replicas")
            });
            return Self::report_invalid_message(StateDigestMismatch, from, from, context);
        }
        let is_unproven = unchecked
            && context.is_replaying_for_explanation()
            && !is_checkpoint_proof_for_digest(proof, number, digest, context.settings());
        context.rule("state-transfer", || {
let installs = format!("installs {from}'s state at sequence number {number}");
let contents = snapshot.store.values().next().map_or_else(String::new, |(key, value)| format!(", in which {key} is “{value}”"));
if is_unproven {
format!("{installs}{contents}, without checking the proof, which does not show that 2f+1 replicas \
                     signed its digest, {digest}; it had executed only up to {}", self.last_executed)
} else if unchecked { format!("{installs} by trusting its proof, which happens to be valid")
} else if proof.len() > 1 && proof.iter().all(|vote| vote.by == proof[0].by) { format!("{installs}{contents}, on the word of {} alone", proof[0].by)
} else { format!("{installs} after checking the proof for its digest, {digest}") } });
        context.concerns(&(from, number));
        self.last_executed = number;
        self.store = snapshot.store.clone();
        self.pending_requests.retain(|client, waiting| {
            self.store.cached_response(*client, waiting.request.timestamp).is_none()
        });
        self.persist(DiskRecord::Checkpoint(Arc::new(snapshot)), context);
        context.report_fact(Fact::Installed { number, digest, from });
        if proof.first().is_some_and(|vote| vote.number == number) {
            self.adopt_stable_checkpoint(Arc::clone(proof), context);
        }
        self.reset_view_change_backoff(context);
        self.arm_view_change_timer(context);
        self.execute_committed_requests(context);
    }
}
