//! The signed messages of replicas and clients (sections 4.1 to 4.4).
//!
//! Only the signature matters, not which node sent the message over the network. Any replica can therefore relay another's
//! message ([`super::message::Message::Relay`], and the certificates in [`ViewChange`] and [`NewView`]), but none can forge it.

use super::keys::DigestBuilder;
use super::{Digest, Keyring, Signature, SignedStatement};
use crate::store::{KeyValueStore, Operation, Response};
use sim::prelude::*;
use std::fmt;

/// A view: a configuration in which one replica is the primary. The first is 1.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, sim::Display, sim::ToValue,
)]
#[display("{it}")]
#[value(self.0)]
pub struct View(pub u64);

impl View {
    pub fn next(self) -> Self {
        Self(self.0 + 1)
    }
}

/// A sequence number: a position in the order of requests. The first is 1.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, sim::Display, sim::ToValue,
)]
#[display("{it}")]
#[value(self.0)]
pub struct SequenceNumber(pub u64);

impl SequenceNumber {
    pub fn next(self) -> Self {
        Self(self.0 + 1)
    }
}

/// Domain separators. Each signed or hashed value starts with the constant for its kind.
mod kind {
    pub const REQUEST_DOMAIN_TAG: u64 = 16;
    pub const REPLY_DOMAIN_TAG: u64 = 17;
    pub const VIEW_CHANGE_DOMAIN_TAG: u64 = 18;
    pub const NEW_VIEW_DOMAIN_TAG: u64 = 19;
    pub const REPLY_PAYLOAD_DOMAIN_TAG: u64 = 20;
    pub const STATE_DOMAIN_TAG: u64 = 21;
}

/// The kind of a [`Vote`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum VotePhase {
    /// The primary assigns the sequence number to a request.
    PrePrepare,
    /// A backup accepts the primary's assignment of a sequence number to a request. It will accept no other request for that
    /// number in this view.
    Prepare,
    /// The sender has a prepared certificate for the request.
    Commit,
    /// The sender has taken a checkpoint after executing all requests up to the vote's sequence number. The vote carries the
    /// digest of that state.
    Checkpoint,
}

impl VotePhase {
    /// The phase's name in the paper.
    pub fn name(self) -> &'static str {
        match self {
            VotePhase::PrePrepare => "pre-prepare",
            VotePhase::Prepare => "prepare",
            VotePhase::Commit => "commit",
            VotePhase::Checkpoint => "checkpoint",
        }
    }
}

/// One replica's signed message about one sequence number, such as `⟨PREPARE, v, n, d, i⟩` (sections 4.2, 4.3).
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Vote {
    pub phase: VotePhase,
    /// The view of the vote. It is 0 for a checkpoint, which belongs to no view.
    pub view: View,
    pub number: SequenceNumber,
    /// The digest of the request or, for a checkpoint, of the state.
    pub digest: Digest,
    /// The replica that the vote names as its signer.
    pub by: ActorId,
    pub signature: Signature,
}

impl Vote {
    pub fn statement_to_sign(
        phase: VotePhase,
        view: View,
        number: SequenceNumber,
        digest: Digest,
    ) -> SignedStatement {
        let [a, b, c, d] = digest.0;
        SignedStatement([phase as u64, view.0, number.0, a, b, c, d, 0])
    }

    /// The statement that the signature covers.
    pub fn signed_statement(&self) -> SignedStatement {
        Self::statement_to_sign(self.phase, self.view, self.number, self.digest)
    }

    /// Whether the signature is valid for the replica that the vote names.
    pub(super) fn has_valid_signature(&self, keys: &Keyring) -> bool {
        keys.accepts_signature(self.by, &self.signed_statement(), &self.signature)
    }

    /// Whether both votes have the same view, sequence number and digest.
    pub fn matches_slot_and_digest(&self, other: &Vote) -> bool {
        (self.view, self.number, self.digest) == (other.view, other.number, other.digest)
    }

    fn hash_into(&self, hasher: &mut DigestBuilder) {
        hasher.update_u64s(&self.signed_statement().0);
        hasher.update_u64(u64::from(self.by.raw()));
        hasher.update_u64s(self.signature.as_u64s());
    }
}

impl fmt::Display for Vote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { phase, view, number, digest, by, .. } = self;
        let in_view =
            if *phase == VotePhase::Checkpoint { String::new() } else { format!(" in view {view}") };
        let phase = phase.name().to_uppercase();
        write!(f, "{phase} from {by} for sequence number {number}{in_view} (digest {digest})")
    }
}

/// A client's request: `⟨REQUEST, o, t, c⟩` (section 4.1).
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Request {
    pub client: ActorId,
    /// The client's number for the request, from 1. A retry has the same number.
    pub timestamp: u64,
    pub operation: Operation,
    /// Whether replicas answer from their executed state without ordering the request (section 5.1). Only for reads.
    pub direct: bool,
    pub signature: Signature,
}

impl Request {
    /// Computes the digest of a request with these fields.
    pub fn digest_of(client: ActorId, timestamp: u64, operation: &Operation) -> Digest {
        let mut hasher = DigestBuilder::new(kind::REQUEST_DOMAIN_TAG);
        hasher.update_u64s(&[u64::from(client.raw()), timestamp]);
        hasher.update_text(operation.kind());
        hasher.update_text(operation.key());
        match operation {
            Operation::Get { .. } => {}
            Operation::Put { value, .. } | Operation::AppendRequest { value, .. } => {
                hasher.update_text(value)
            }
            Operation::Cas { from, to, .. } => {
                hasher.update_u64(u64::from(from.is_some()));
                hasher.update_text(from.as_deref().unwrap_or_default());
                hasher.update_text(to);
            }
        }
        hasher.finish()
    }

    pub fn digest(&self) -> Digest {
        Self::digest_of(self.client, self.timestamp, &self.operation)
    }

    /// A short label, such as `milk` or `read`.
    pub fn short_label(&self) -> Arc<str> {
        if self.operation.is_read() { "read".into() } else { self.operation.short_label().into() }
    }

    /// Builds the statement that a client signs for a request. `digest` is the request's digest, and `is_unordered_read` marks a read that
    /// replicas answer without ordering it.
    pub fn statement_to_sign(
        client: ActorId,
        timestamp: u64,
        digest: Digest,
        is_unordered_read: bool,
    ) -> SignedStatement {
        let ([a, b, c, d], client) = (digest.0, u64::from(client.raw()));
        let direct = u64::from(is_unordered_read);
        SignedStatement([kind::REQUEST_DOMAIN_TAG, client, timestamp, a, b, c, d, direct])
    }
}

/// A replica's reply to a client: `⟨REPLY, v, t, c, i, r⟩` (section 4.1).
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Reply {
    /// The replica's view, from which the client learns the current primary.
    pub view: View,
    pub client: ActorId,
    pub timestamp: u64,
    pub response: Response,
    /// Whether this replies to a direct read, which a replica answers from its current state without assigning a sequence number.
    pub direct: bool,
    /// The sequence number at which the key was last written, if this replies to a read that was answered without being ordered.
    /// It distinguishes two writes of the same value.
    #[serde(skip_serializing_if = "is_zero")]
    pub written: u64,
    /// The replica that signed the reply.
    pub by: ActorId,
    pub signature: Signature,
}

fn is_zero(number: &u64) -> bool {
    *number == 0
}

impl Reply {
    /// The statement that the signature covers.
    pub fn signed_statement(&self) -> SignedStatement {
        let mut hasher = DigestBuilder::new(kind::REPLY_PAYLOAD_DOMAIN_TAG);
        hasher.update_u64(u64::from(self.direct));
        hash_response(&self.response, &mut hasher);
        if self.direct {
            hasher.update_u64(self.written);
        }
        let ([a, b, c, d], client) = (hasher.finish().0, u64::from(self.client.raw()));
        SignedStatement([kind::REPLY_DOMAIN_TAG, self.view.0, client, self.timestamp, a, b, c, d])
    }
}

fn hash_response(response: &Response, hasher: &mut DigestBuilder) {
    let (kind, value) = match response {
        Response::Done => (0, None),
        Response::Value(value) => (1, value.as_deref()),
        Response::Mismatch(value) => (2, value.as_deref()),
        Response::Superseded => (3, None),
    };
    hasher.update_u64s(&[kind, u64::from(value.is_some())]);
    hasher.update_text(value.unwrap_or_default());
}

/// The state of the store after executing all requests up to `number`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Snapshot {
    pub number: SequenceNumber,
    pub store: KeyValueStore,
    /// The digest of the snapshot's sequence number and store, as computed by the replica that created or verified the snapshot.
    pub digest: Digest,
}

impl Snapshot {
    pub fn new(number: SequenceNumber, store: KeyValueStore) -> Self {
        let digest = Self::digest_of(number, &store);
        Self { number, store, digest }
    }

    /// Computes the digest that CHECKPOINT messages for this state must carry.
    pub fn digest_of(number: SequenceNumber, store: &KeyValueStore) -> Digest {
        let mut hasher = DigestBuilder::new(kind::STATE_DOMAIN_TAG);
        hasher.update_u64(number.0);
        for (key, value) in store.values() {
            hasher.update_text(key);
            hasher.update_text(value);
        }
        for (client, session) in store.sessions() {
            hasher.update_u64s(&[u64::from(client.raw()), session.sequence]);
            hash_response(&session.response, &mut hasher);
        }
        for (key, number) in store.last_write_sequence_numbers() {
            hasher.update_text(key);
            hasher.update_u64(*number);
        }
        hasher.finish()
    }
}

/// Proof that a request was prepared: its pre-prepare and 2f matching prepares (the set P_m of section 4.4).
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PreparedCertificate {
    /// The primary's pre-prepare.
    pub pre_prepare: Vote,
    /// The backups' prepares.
    pub prepares: Arc<[Vote]>,
}

/// A replica's signed request to move to a new view, with its last stable checkpoint and the requests that it has prepared since.
/// The paper writes it as `⟨VIEW-CHANGE, v+1, n, C, P, i⟩` (section 4.4).
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ViewChange {
    pub view: View,
    /// The sequence number of the sender's last stable checkpoint (n in the paper).
    pub stable: SequenceNumber,
    /// The 2f+1 CHECKPOINT messages that prove the checkpoint `stable` (C in the paper). None are needed if `stable` is 0.
    pub proof: Arc<[Vote]>,
    /// A certificate for each request that the sender has prepared after the checkpoint `stable`, in order of sequence number (P
    /// in the paper).
    pub prepared: Arc<[Arc<PreparedCertificate>]>,
    /// The replica that asks for the view.
    pub by: ActorId,
    pub signature: Signature,
}

impl ViewChange {
    /// Builds the statement that a replica signs for a VIEW-CHANGE to `view`. It covers the stable checkpoint, that checkpoint's
    /// proof and the prepared certificates.
    pub fn statement_to_sign(
        view: View,
        stable: SequenceNumber,
        proof: &[Vote],
        prepared: &[Arc<PreparedCertificate>],
    ) -> SignedStatement {
        let mut hasher = DigestBuilder::new(kind::VIEW_CHANGE_DOMAIN_TAG);
        hasher.update_u64(proof.len() as u64);
        proof.iter().for_each(|vote| vote.hash_into(&mut hasher));
        for certificate in prepared {
            certificate.pre_prepare.hash_into(&mut hasher);
            hasher.update_u64(certificate.prepares.len() as u64);
            certificate.prepares.iter().for_each(|vote| vote.hash_into(&mut hasher));
        }
        let [a, b, c, d] = hasher.finish().0;
        SignedStatement([kind::VIEW_CHANGE_DOMAIN_TAG, view.0, stable.0, a, b, c, d, 0])
    }

    /// The number of signed votes inside this message: those in the checkpoint proof and in the prepared certificates. It is used
    /// to compute the message's size.
    pub fn vote_count(&self) -> usize {
        self.proof.len() + self.prepared.iter().map(|proof| 1 + proof.prepares.len()).sum::<usize>()
    }

    /// The statement that the signature covers.
    pub fn signed_statement(&self) -> SignedStatement {
        Self::statement_to_sign(self.view, self.stable, &self.proof, &self.prepared)
    }
}

/// The message with which a primary starts its view: 2f+1 VIEW-CHANGE messages and the pre-prepares that follow from them. The
/// paper writes it as `⟨NEW-VIEW, v+1, V, O⟩` (section 4.4).
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct NewView {
    pub view: View,
    /// The 2f+1 VIEW-CHANGE messages for this view (V in the paper).
    pub changes: Arc<[Arc<ViewChange>]>,
    /// The new view's pre-prepares for the requests carried over from earlier views, in order of sequence number (O in the
    /// paper).
    pub proposals: Arc<[Vote]>,
    /// The new view's primary.
    pub by: ActorId,
    pub signature: Signature,
}

impl NewView {
    /// Builds the statement that the new primary signs for a NEW-VIEW: the view, and a digest of the VIEW-CHANGE messages
    /// (`changes`) and the pre-prepares (`proposals`).
    pub fn statement_to_sign(view: View, changes: &[Arc<ViewChange>], proposals: &[Vote]) -> SignedStatement {
        let mut hasher = DigestBuilder::new(kind::NEW_VIEW_DOMAIN_TAG);
        for change in changes {
            hasher.update_u64(u64::from(change.by.raw()));
            hasher.update_u64s(&change.signed_statement().0);
            hasher.update_u64s(change.signature.as_u64s());
        }
        hasher.update_u64(proposals.len() as u64);
        proposals.iter().for_each(|vote| vote.hash_into(&mut hasher));
        let [a, b, c, d] = hasher.finish().0;
        SignedStatement([kind::NEW_VIEW_DOMAIN_TAG, view.0, 0, a, b, c, d, 0])
    }

    /// The number of signed votes inside this message: its pre-prepares, plus the votes in its VIEW-CHANGE messages. It is used
    /// to compute the message's size.
    pub fn vote_count(&self) -> usize {
        self.proposals.len() + self.changes.iter().map(|change| change.vote_count()).sum::<usize>()
    }

    /// The statement that the signature covers.
    pub fn signed_statement(&self) -> SignedStatement {
        Self::statement_to_sign(self.view, &self.changes, &self.proposals)
    }
}

impl fmt::Display for ViewChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { view, stable, prepared, by, .. } = self;
        let prepared = prepared.iter().map(|certificate| {
            let Vote { number, view, digest, .. } = &certificate.pre_prepare;
            format!("sequence number {number} in view {view} (digest {digest})")
        });
        let prepared = join_or_fallback(prepared, "nothing");
        write!(
            f,
            "VIEW-CHANGE from {by} for view {view}, with a stable checkpoint at {stable}; {by} has prepared {prepared}"
        )
    }
}

impl fmt::Display for NewView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let from = join_or_fallback(self.changes.iter().map(|change| change.by.to_string()), "no replicas");
        let describe = |vote: &Vote| format!("digest {} at sequence number {}", vote.digest, vote.number);
        let order = join_or_fallback(self.proposals.iter().map(describe), "nothing");
        let Self { by, view, .. } = self;
        write!(f, "NEW-VIEW from {by} for view {view}, requested by {from}; it carries over {order}")
    }
}

/// Joins `items` into a phrase such as "n1, n2 and n3", or returns `fallback` if there are none.
fn join_or_fallback(items: impl Iterator<Item = String>, fallback: &str) -> String {
    let list = sim::kit::join_as_prose_list(items);
    if list.is_empty() { fallback.to_owned() } else { list }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NONE: Signature = Signature::Tag(0);

    fn vote(phase: VotePhase, number: u64) -> Vote {
        let (view, number) = (View(2), SequenceNumber(number));
        Vote { phase, view, number, digest: Digest::NULL, by: ActorId::node(3), signature: NONE }
    }

    #[test]
    fn a_statement_covers_every_field() {
        let base = vote(VotePhase::Prepare, 7);
        let others = [
            Vote { phase: VotePhase::Commit, ..base.clone() },
            Vote { view: View(3), ..base.clone() },
            Vote { number: SequenceNumber(8), ..base.clone() },
            Vote { digest: Digest([0, 0, 0, 1]), ..base.clone() },
        ];
        assert!(others.iter().all(|other| other.signed_statement() != base.signed_statement()));
        let (view, client, by) = (View(1), ActorId::client(1), ActorId::node(1));
        let reply = |response, direct, written| {
            Reply { view, client, timestamp: 1, response, direct, written, by, signature: NONE }
                .signed_statement()
        };
        let replies = [
            reply(Response::Done, false, 0),
            reply(Response::Done, true, 0),
            reply(Response::Done, true, 1),
            reply(Response::Value(None), false, 0),
            reply(Response::Value(Some("".into())), false, 0),
            reply(Response::Mismatch(None), false, 0),
        ];
        for (at, one) in replies.iter().enumerate() {
            assert!(replies[..at].iter().all(|other| other != one), "{at}");
        }
    }
}
