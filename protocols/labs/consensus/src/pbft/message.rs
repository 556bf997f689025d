//! The messages, each with a short label for its pill and a full description for its tooltip.

use super::signed_messages::ViewChange;
use super::{NewView, Reply, Request, SequenceNumber, Snapshot, View, Vote};
use sim::prelude::*;

/// A replica's progress, which it broadcasts so that others can retransmit what it lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ReplicaStatus {
    /// The view that the replica is in or is changing to.
    pub view: View,
    /// Whether the replica has asked for `view` but not yet entered it.
    pub changing: bool,
    /// The sequence number of the replica's last stable checkpoint.
    pub stable: SequenceNumber,
    /// The last sequence number that the replica has executed.
    pub executed: SequenceNumber,
}

/// Everything that a replica holds for one sequence number, retransmitted to a lagging replica.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ResentSlot {
    pub number: SequenceNumber,
    /// The pre-prepare that the sender has accepted.
    pub pre_prepare: Option<Vote>,
    pub request: Option<Arc<Request>>,
    /// The prepares and commits that the sender holds, from all replicas.
    pub votes: Arc<[Vote]>,
}

#[derive(Clone, Debug, Serialize, sim::Message)]
#[bytes(self.wire_size_bytes())]
pub enum Message {
    /// A client request, sent by the client or forwarded by a backup.
    #[named(it.operation.kind())]
    #[says("{}", it.operation.label())]
    #[detail("request {} from {}: {}{}", it.timestamp, it.client, it.operation.label(), match it.direct {
        true => " (read-only, not ordered)",
        false => "",
    })]
    #[asks]
    Request(Arc<Request>),
    /// The primary's pre-prepare, with the request attached.
    #[says("{}", pre_prepare_label(vote.number, &request.short_label()))]
    #[detail("{pre_prepare}, carrying the client request “{}”", request.operation.label(), pre_prepare = vote)]
    #[asks]
    PrePrepare { vote: Vote, request: Arc<Request> },
    /// A prepare, commit or checkpoint.
    #[named(it.phase.name())]
    #[says("{} {}", it.phase.name().to_uppercase(), it.number)]
    #[detail("{it}")]
    Vote(Vote),
    #[says("{}", it.response.label())]
    #[detail("{}'s reply to request {} in view {}: {}", it.by, it.timestamp, it.view, it.response.detail())]
    Reply(Arc<Reply>),
    #[says("VIEW-CHANGE {}", it.view)]
    #[detail("{it}")]
    #[asks]
    ViewChange(Arc<ViewChange>),
    #[says("NEW-VIEW {}", it.view)]
    #[detail("{it}")]
    NewView(Arc<NewView>),
    #[says("status {}", it.executed)]
    #[detail("the sender is {}, has a stable checkpoint at sequence number {} and has executed requests up to \
        sequence number {}", match it.changing {
        true => format!("changing to view {}", it.view),
        false => format!("in view {}", it.view),
    }, it.stable, it.executed)]
    #[asks]
    #[routine]
    Status(ReplicaStatus),
    /// Retransmitted votes and requests, possibly signed by other replicas.
    #[says("relay seq {}", describe_sequence_range(it, "–"))]
    #[detail("relays {} for {}", match it.iter().map(|one| one.votes.len()).sum::<usize>() {
        1 => "1 vote".to_owned(),
        many => format!("{many} votes"),
    }, match it.len() {
        1 => format!("sequence number {}", describe_sequence_range(it, " to ")),
        _ => format!("sequence numbers {}", describe_sequence_range(it, " to ")),
    })]
    Relay(Arc<[ResentSlot]>),
    /// The CHECKPOINT messages that prove a checkpoint stable.
    #[says("stable {}", it.first().map_or(SequenceNumber(0), |vote| vote.number))]
    #[detail("{}", match it.first() {
        Some(vote) => format!("proof that the checkpoint at sequence \
             number {} is stable, with {}", vote.number, sim::kit::pluralize(it.len() as u64, "signature")),
        None => "an empty checkpoint proof".to_owned(),
    })]
    Proof(Arc<[Vote]>),
    /// Requests the state of a checkpoint at this sequence number or later.
    #[says("fetch state {it}")]
    #[detail("request for the state at sequence number {it} or later")]
    #[asks]
    Fetch(SequenceNumber),
    /// The state at a stable checkpoint, with 2f+1 CHECKPOINT messages as proof.
    #[says("state {}", snapshot.number)]
    #[detail("the state at sequence number {}, with digest {}", snapshot.number, snapshot.digest)]
    State { proof: Arc<[Vote]>, snapshot: Arc<Snapshot> },
}

/// The size of a vote or request without its signature, in bytes.
pub const UNSIGNED_VOTE_BYTES: u32 = 64;
/// The size of a VIEW-CHANGE or NEW-VIEW without its votes and its signature, in bytes.
const HEADER_BYTES: u32 = 32;

impl Message {
    /// The message's size on the wire in bytes, most of which is signatures. Every signature in a message is assumed to use the
    /// same scheme as the first.
    fn wire_size_bytes(&self) -> u32 {
        let count = |some: usize| u32::try_from(some).unwrap_or(u32::MAX);
        let first = |votes: &[Vote]| votes.first().map(|vote| vote.signature.scheme());
        // Unsigned payload bytes, signed headers, signed statements, and the signature scheme.
        let (payload, headers, statements, scheme) = match self {
            Self::Request(it) => (0, 0, 1, Some(it.signature.scheme())),
            Self::PrePrepare { vote, .. } => (0, 0, 2, Some(vote.signature.scheme())),
            Self::Vote(it) => (0, 0, 1, Some(it.signature.scheme())),
            Self::Reply(it) => (0, 0, 1, Some(it.signature.scheme())),
            Self::ViewChange(it) => (0, 1, it.vote_count(), Some(it.signature.scheme())),
            Self::NewView(it) => (0, 1 + it.changes.len(), it.vote_count(), Some(it.signature.scheme())),
            Self::Status(_) | Self::Fetch(_) => return 48,
            Self::Relay(it) => {
                let statements = it.iter().map(|one| 2 + one.votes.len()).sum();
                (0, 0, statements, it.iter().find_map(|one| first(&one.votes)))
            }
            Self::Proof(it) => (0, 0, it.len(), first(it)),
            Self::State { proof, snapshot } => {
                (64 * snapshot.store.entry_count(), 0, proof.len(), first(proof))
            }
        };
        let signature = scheme.unwrap_or_default().signature_size_bytes();
        count(payload)
            .saturating_add(count(headers).saturating_mul(HEADER_BYTES + signature))
            .saturating_add(count(statements).saturating_mul(UNSIGNED_VOTE_BYTES + signature))
    }
}

/// The on-screen label of a pre-prepare message: "PRE-PREP 7: milk", or just "PRE-PREPARE 7" if the label `request` is too long
/// to fit.
fn pre_prepare_label(number: SequenceNumber, request: &str) -> String {
    const MAX_REQUEST_LABEL_CHARS: usize = 6;
    if request.chars().count() <= MAX_REQUEST_LABEL_CHARS {
        format!("PRE-PREP {number}: {request}")
    } else {
        format!("PRE-PREPARE {number}")
    }
}

fn describe_sequence_range(entries: &[ResentSlot], separator: &str) -> String {
    let (Some(first), Some(last)) = (entries.first(), entries.last()) else { return "nothing".to_owned() };
    let (first, last) = (first.number, last.number);
    if first < last { format!("{first}{separator}{last}") } else { first.to_string() }
}

#[cfg(test)]
mod tests {
    use super::super::keys::{Digest, Signature, SignatureScheme};
    use super::super::signed_messages::VotePhase;
    use super::*;
    use crate::store::Operation;
    use sim::ActorId;

    const NONE: Signature = Signature::Tag(0);

    fn vote(phase: VotePhase, number: u64) -> Vote {
        let (view, number) = (View(2), SequenceNumber(number));
        Vote { phase, view, number, digest: Digest::NULL, by: ActorId::node(3), signature: NONE }
    }

    /// With Ed25519, a signed statement has 128 bytes. Other schemes add the difference in signature size.
    #[test]
    fn messages_are_as_long_as_their_signatures() {
        let signed = |signature: Signature| {
            let vote = Vote { signature: signature.clone(), ..vote(VotePhase::Prepare, 7) };
            let change = ViewChange {
                view: View(2),
                stable: SequenceNumber(0),
                proof: [vote.clone(), vote.clone()].into(),
                prepared: [].into(),
                by: vote.by,
                signature,
            };
            (Message::Vote(vote).bytes(), Message::ViewChange(Arc::new(change)).bytes())
        };
        assert_eq!(signed(NONE), (128, 96 + 2 * 128));
        assert_eq!(
            signed(Signature::Played(SignatureScheme::MlDsa65, [0; 2])),
            (64 + 3_309, 32 + 3_309 + 2 * 3_373)
        );
        assert_eq!(Message::Fetch(SequenceNumber(1)).bytes(), 48);
    }

    #[test]
    fn messages_read_in_the_notation_of_the_field() {
        let prepare = Message::Vote(vote(VotePhase::Prepare, 7));
        assert_eq!(prepare.detail(), "PREPARE from n3 for sequence number 7 in view 2 (digest null)");
        assert_eq!(
            (prepare.label(), prepare.kind(), prepare.asks()),
            ("PREPARE 7".to_owned(), "prepare", false)
        );
        let operation = Operation::Put { key: "list".into(), value: "milk".into() };
        let client = ActorId::client(1);
        let request = Request { client, timestamp: 4, operation, direct: false, signature: NONE };
        let order = Message::PrePrepare { vote: vote(VotePhase::PrePrepare, 7), request: Arc::new(request) };
        assert_eq!((order.label(), order.asks()), ("PRE-PREP 7: milk".to_owned(), true));
        assert_eq!(
            order.detail(),
            "PRE-PREPARE from n3 for sequence number 7 in view 2 (digest null), carrying the client request “write milk”"
        );
    }
}
