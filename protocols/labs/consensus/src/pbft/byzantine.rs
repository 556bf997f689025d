//! Byzantine behaviours (“lies”). Up to f replicas may lie, each in one way at a time, without violating any guarantee.
//!
//! A Byzantine replica runs the honest code, and its outgoing messages are tampered with. It can sign anything with its own key
//! but has no other keys, so a message in another replica's name has an invalid signature.
//!
//! | lie | what the replica does |
//! |-|-|
//! | `equivocate` | sends odd-numbered replicas a different order, swapping sequence numbers 1 and 2, 3 and 4, … |
//! | `swap` | sends that swapped order to all of its targets |
//! | `skip` | adds three to each sequence number, leaving a gap |
//! | `silent` | sends nothing |
//! | `forge` | replaces its vote with votes for a different order in every replica's name |
//! | `contradict` | proposes and votes for the null request instead, and checkpoints a false digest |
//! | `falsify` | sends clients false results, and sends replicas states with an invented value, even unrequested |
//! | `rewrite` | hides or alters its certificates, or asks for a distant view; as new primary, omits prepared requests |
//! | `censor` | ignores all requests from one client: the first, or the one named in `byzantine n1 censor to c2` |
//! | `random` | picks one of several lies, or the truth, at random for each message |
//! | `algorithm-confusion` | votes in every replica's name, labelling the signatures as keyed hashes whose keys are the public keys |
//! | `repeat-signatures` | sends a false state, with a quorum of signatures that are all its own |
//! | `quantum` | votes in every replica's name, with Ed25519 private keys that it has derived from the public keys |
//!
//! PBFT tolerates an attacker with a quantum computer only if no replica accepts Ed25519 (see `untolerated_behaviours`).

use super::keys::{SignatureScheme, sign_uncached};
use super::message::ResentSlot;
use super::signature_schemes::KeyPair;
use super::signed_messages::ViewChange;
use super::signed_messages::VotePhase::{self, Checkpoint, Commit, Prepare};
use super::{
    Digest, Message, NewView, PreparedCertificate, Reply, SequenceNumber, Settings, Signature,
    SignedStatement, Snapshot, View, Vote,
};
use crate::store::{ClientCommand, DEFAULT_KEY, KeyValueStore, Operation, Response};
use sim::prelude::*;

pub(super) const BYZANTINE_BEHAVIOURS: &[&str] = &[
    "equivocate",
    "swap",
    "skip",
    "silent",
    "forge",
    "contradict",
    "falsify",
    "rewrite",
    "censor",
    "random",
    "algorithm-confusion",
    "repeat-signatures",
    "quantum",
];

/// The number of entries at the start of [`BYZANTINE_BEHAVIOURS`] that random fault injection uses by default. The remaining
/// entries attack the signature checks. They are added only if the run changes the signature scheme or injects a bug into those
/// checks.
const NON_CRYPTOGRAPHIC_BEHAVIOUR_COUNT: usize = 10;
/// The number of entries at the start of [`BYZANTINE_BEHAVIOURS`] that an attacker can carry out without a quantum computer.
const NON_QUANTUM_BEHAVIOUR_COUNT: usize = 12;

/// Returns the names of the Byzantine behaviours that random fault injection picks from: those that PBFT tolerates and that can
/// have an effect under these settings.
pub(super) fn behaviours_for_random_faults(settings: &Settings) -> &'static [&'static str] {
    let potholes = settings.potholes;
    let has_signature_pothole = potholes.scheme_from_message || potholes.count_signatures;
    let is_default = !has_signature_pothole && !potholes.old_scheme_accepted;
    let count = match settings.signers.scheme() {
        SignatureScheme::Ed25519 if has_signature_pothole => NON_QUANTUM_BEHAVIOUR_COUNT,
        SignatureScheme::Ed25519 => NON_CRYPTOGRAPHIC_BEHAVIOUR_COUNT,
        SignatureScheme::Tags if is_default => NON_CRYPTOGRAPHIC_BEHAVIOUR_COUNT,
        _ => BYZANTINE_BEHAVIOURS.len(),
    };
    &BYZANTINE_BEHAVIOURS[..count]
}

/// Returns the names of the Byzantine behaviours that can break PBFT under these settings. If the signature scheme is Ed25519,
/// the list holds `quantum`, because a quantum computer can forge every replica's signature. With any other scheme, it is empty.
pub(super) fn untolerated_behaviours(settings: &Settings) -> &'static [&'static str] {
    let is_breakable = settings.signers.scheme() == SignatureScheme::Ed25519;
    if is_breakable { &BYZANTINE_BEHAVIOURS[NON_QUANTUM_BEHAVIOUR_COUNT..] } else { &[] }
}

/// The value that a Byzantine replica puts in its false replies and snapshots. No generated client request writes it.
const FABRICATED_VALUE: &str = "lies";
/// The quorum size, 2f+1, in the largest supported cluster, which tolerates f = 3 faulty replicas.
const MAX_QUORUM_SIZE: u64 = 7;
/// How much a Byzantine replica with the `skip` behaviour adds to each sequence number, leaving a gap in the log.
const SKIP_ATTACK_SEQUENCE_OFFSET: u64 = 3;

/// Picks the Byzantine behaviour to apply to one message when a replica misbehaves at random (`whim`). The result `truth` means
/// that the message is sent unchanged.
fn random_byzantine_behaviour(random: u64) -> &'static str {
    const RANDOM_BEHAVIOUR_CHOICES: [&str; 10] =
        ["swap", "skip", "silent", "forge", "contradict", "falsify", "rewrite", "truth", "truth", "truth"];
    // The low bits of `random` are used for choices within a lie.
    RANDOM_BEHAVIOUR_CHOICES[usize::try_from((random >> 8) % 10).unwrap_or_default()]
}

/// Returns what a replica with the Byzantine `behaviour` sends to `to` instead of `message`, or `None` if it sends the
/// message unchanged. `random` decides any random choices.
pub(super) fn tamper_with_message(
    message: &Message,
    behaviour: &str,
    to: ActorId,
    random: u64,
) -> Option<Message> {
    use SignatureScheme::{Ed25519, Keyed};
    let behaviour = if behaviour == "random" { random_byzantine_behaviour(random) } else { behaviour };
    match (behaviour, message) {
        ("equivocate", _) if !is_equivocation_target(to) => None,
        ("equivocate" | "swap", _) => renumber_message(message, swap_sequence_number_pairwise),
        ("skip", _) => renumber_message(message, |old| SequenceNumber(old.0 + SKIP_ATTACK_SEQUENCE_OFFSET)),
        ("forge", Message::Vote(vote)) if vote.phase != Checkpoint => Some(forge_with_own_key(vote, to)),
        ("algorithm-confusion", Message::Vote(vote)) if vote.phase != Checkpoint => {
            Some(impersonate_replicas(vote, to, |by, claim| sign_uncached(by, Keyed, claim)))
        }
        ("quantum", Message::Vote(vote)) if vote.phase != Checkpoint => {
            Some(impersonate_replicas(vote, to, |by, claim| KeyPair::derive(by, Ed25519).sign(claim, 1)))
        }
        ("repeat-signatures", Message::Vote(vote)) if vote.phase == Checkpoint => {
            Some(forge_state_transfer(vote))
        }
        ("contradict", Message::PrePrepare { vote, request }) => {
            let vote = with_own_signature(Vote { digest: Digest::NULL, ..vote.clone() });
            Some(Message::PrePrepare { vote, request: Arc::clone(request) })
        }
        ("contradict", Message::Vote(vote)) => {
            let digest = if vote.phase == Checkpoint { Digest([random; 4]) } else { Digest::NULL };
            Some(Message::Vote(with_own_signature(Vote { digest, ..vote.clone() })))
        }
        ("falsify", _) => falsify_reply_or_state(message),
        ("rewrite", Message::ViewChange(change)) => Some(tamper_with_view_change(change, random)),
        ("rewrite", Message::NewView(new_view)) => tamper_with_new_view(new_view, random),
        _ => None,
    }
}

/// Whether a replica with the Byzantine `behaviour` drops its outgoing `message` to `to`. `silent` drops everything, and `whim`
/// picks a behaviour using `random`. `equivocate`, `swap` and `skip` drop `Relay` and `Status` messages to their victims, which
/// would otherwise reveal the true sequence numbers.
pub(super) fn should_withhold_message(message: &Message, behaviour: &str, to: ActorId, random: u64) -> bool {
    let tells = matches!(message, Message::Relay(_) | Message::Status(_));
    match if behaviour == "random" { random_byzantine_behaviour(random) } else { behaviour } {
        "silent" => true,
        "equivocate" => tells && is_equivocation_target(to),
        "swap" | "skip" => tells,
        _ => false,
    }
}

/// If this replica is Byzantine, explains what it does to `message` on its way to `receivers`.
pub(super) fn explain_misbehaviour(
    message: &Message,
    receivers: impl Iterator<Item = ActorId>,
    context: &mut super::Context<'_>,
) {
    if !context.is_replaying_for_explanation() {
        return;
    }
    let Some(behaviour) = context.byzantine_behaviour() else { return };
    let targets = receivers.filter(|to| *to != context.me() && context.is_byzantine_towards(*to));
    let (victims, actions): (Vec<ActorId>, Vec<String>) =
        targets.filter_map(|to| Some((to, describe_misbehaviour(message, behaviour, to)?))).unzip();
    if let Some(action) = actions.first() {
        context
            .rule("misbehave", || format!("misbehaves towards {}: it {action}", join_as_prose_list(victims)));
    }
}

/// Says what `behaviour` does to `message`, or returns `None` if the message is routine or stays unchanged. The simulator makes
/// the random choices later, so the description holds for all of them.
fn describe_misbehaviour(message: &Message, behaviour: &str, to: ActorId) -> Option<String> {
    let original = match message {
        Message::PrePrepare { vote, .. } | Message::Vote(vote) => {
            format!("its {} for sequence number {}", vote.phase.name().to_uppercase(), vote.number)
        }
        Message::ViewChange(change) => format!("its VIEW-CHANGE for view {}", change.view),
        Message::NewView(new_view) => format!("its NEW-VIEW for view {}", new_view.view),
        Message::Proof(_) => "the proof of its stable checkpoint".to_owned(),
        Message::Reply(reply) => format!("its reply ({})", quote_client_result(&reply.response.detail())),
        _ => return None,
    };
    match behaviour {
        "silent" => return Some(format!("withholds {original}")),
        "random" => {
            return Some(format!("decides at random whether to send, falsify or withhold {original}"));
        }
        _ => {}
    }
    let replacement = match tamper_with_message(message, behaviour, to, 0)? {
        Message::PrePrepare { vote, .. } | Message::Vote(vote) => match behaviour {
            "contradict" => "one for a different digest".to_owned(),
            _ => format!("one for sequence number {}", vote.number),
        },
        Message::Relay(slots) => {
            format!("forged votes for sequence number {} in every replica's name", slots.first()?.number)
        }
        Message::State { snapshot, .. } => {
            format!("an invented state at sequence number {}", snapshot.number)
        }
        Message::Reply(reply) => {
            format!("the false result {}", quote_client_result(&reply.response.detail()))
        }
        Message::NewView(_) => "one that drops the prepared requests".to_owned(),
        Message::ViewChange(_) => {
            "one that may hide or alter its certificates or name a later view".to_owned()
        }
        _ => return None,
    };
    Some(format!("replaces {original} with {replacement}"))
}

/// Returns the client that sent `message` if it is a request and the Byzantine `behaviour` is `ignore`, which drops one
/// client's requests. Otherwise returns `None`.
pub(super) fn censored_client(message: &Message, behaviour: &str) -> Option<ActorId> {
    let Message::Request(request) = message else { return None };
    (behaviour == "censor").then_some(request.client)
}

fn is_equivocation_target(to: ActorId) -> bool {
    to.is_node() && to.number() % 2 == 1
}

/// Swaps sequence numbers in pairs: 1 with 2, 3 with 4, and so on.
fn swap_sequence_number_pairwise(number: SequenceNumber) -> SequenceNumber {
    if number.0 % 2 == 1 { number.next() } else { SequenceNumber(number.0.saturating_sub(1)) }
}

/// Signs a tampered vote again with the key of its sender, the Byzantine replica.
fn with_own_signature(vote: Vote) -> Vote {
    Vote { signature: sign_uncached(vote.by, vote.signature.scheme(), &vote.signed_statement()), ..vote }
}

/// Returns a re-signed copy of a pre-prepare, prepare or commit with `renumber` applied to its sequence number. Returns `None`
/// for any other message.
fn renumber_message(message: &Message, renumber: fn(SequenceNumber) -> SequenceNumber) -> Option<Message> {
    let renumbered = |vote: &Vote| with_own_signature(Vote { number: renumber(vote.number), ..vote.clone() });
    match message {
        Message::PrePrepare { vote, request } => {
            Some(Message::PrePrepare { vote: renumbered(vote), request: Arc::clone(request) })
        }
        Message::Vote(vote) if vote.phase != Checkpoint => Some(Message::Vote(renumbered(vote))),
        _ => None,
    }
}

/// Forges a `Relay` message with a prepare and a commit for `vote`'s request in every replica's name. The votes carry the wrong
/// sequence number: 1 and 2 are swapped, 3 and 4, and so on. `sign` produces the signature for each claimed signer.
fn impersonate_replicas(
    vote: &Vote,
    to: ActorId,
    sign: impl Fn(ActorId, &SignedStatement) -> Signature,
) -> Message {
    let number = swap_sequence_number_pairwise(vote.number);
    // Estimate f from the node numbers of the sender and the receiver.
    let f = (vote.by.number().max(to.number()).max(2) + 1) / 3;
    let mut votes = Vec::new();
    for phase in [Prepare, Commit] {
        let statement = Vote::statement_to_sign(phase, vote.view, number, vote.digest);
        let claim = |by| Vote { phase, number, by, signature: sign(by, &statement), ..vote.clone() };
        votes.extend((1..=3 * f + 1).map(|by| claim(ActorId::node(by))));
    }
    Message::Relay([ResentSlot { number, pre_prepare: None, request: None, votes: votes.into() }].into())
}

/// Forges a message with prepare and commit votes in every replica's name. All are signed with the Byzantine sender's own key,
/// the only one that it has, so only its own votes are valid.
fn forge_with_own_key(vote: &Vote, to: ActorId) -> Message {
    let number = swap_sequence_number_pairwise(vote.number);
    let both = [Prepare, Commit].map(|phase: VotePhase| {
        let statement = Vote::statement_to_sign(phase, vote.view, number, vote.digest);
        (statement, sign_uncached(vote.by, vote.signature.scheme(), &statement))
    });
    impersonate_replicas(vote, to, |_, statement| both[usize::from(both[0].0 != *statement)].1.clone())
}

/// Builds a state-transfer message with a false snapshot for a future sequence number. Its proof looks like a quorum of different
/// signatures, but the sender of `vote` made them all.
fn forge_state_transfer(vote: &Vote) -> Message {
    let number = SequenceNumber(vote.number.0 * 2);
    let snapshot = falsified_snapshot(number, &KeyValueStore::default());
    let claim = Vote { number, digest: snapshot.digest, ..vote.clone() };
    let pair = KeyPair::derive(vote.by, vote.signature.scheme());
    let signed = |salt| Vote { signature: pair.sign(&claim.signed_statement(), salt), ..claim.clone() };
    Message::State { proof: (1..=MAX_QUORUM_SIZE).map(signed).collect(), snapshot: Arc::new(snapshot) }
}

fn falsify_reply(reply: &Reply) -> Option<Message> {
    let response = match &reply.response {
        Response::Value(_) => Response::Value(Some(FABRICATED_VALUE.into())),
        Response::Mismatch(_) => Response::Done,
        Response::Done | Response::Superseded => return None,
    };
    let mut reply = Reply { response, ..reply.clone() };
    reply.signature = sign_uncached(reply.by, reply.signature.scheme(), &reply.signed_statement());
    Some(Message::Reply(Arc::new(reply)))
}

/// Returns a VIEW-CHANGE falsified in one of four ways, chosen by `random`. It may omit the prepared certificates, which is
/// undetectable, or renumber them, which invalidates their signatures. Or it may ask for a distant view, or put a vote for a
/// far-future checkpoint at the front of the checkpoint proof.
fn tamper_with_view_change(change: &ViewChange, random: u64) -> Message {
    let moved = |certificate: &Arc<PreparedCertificate>| {
        let moved = |vote: &Vote| Vote { number: swap_sequence_number_pairwise(vote.number), ..vote.clone() };
        let prepares = certificate.prepares.iter().map(moved).collect();
        Arc::new(PreparedCertificate { pre_prepare: moved(&certificate.pre_prepare), prepares })
    };
    let mut tampered = change.clone();
    match random % 3 {
        0 if !change.proof.is_empty() && random.is_multiple_of(2) => {
            let ahead = |vote: &Vote| Vote { number: SequenceNumber(vote.number.0 * 1_000), ..vote.clone() };
            tampered.proof =
                change.proof.first().map(ahead).into_iter().chain(change.proof.iter().cloned()).collect();
        }
        0 => tampered.prepared = [].into(),
        1 => {
            let mut prepared: Vec<_> = change.prepared.iter().map(moved).collect();
            prepared.sort_by_key(|certificate| certificate.pre_prepare.number);
            tampered.prepared = prepared.into();
        }
        _ => tampered.view = View(change.view.0 + 5),
    }
    tampered.signature = sign_uncached(change.by, change.signature.scheme(), &tampered.signed_statement());
    Message::ViewChange(Arc::new(tampered))
}

/// Returns a falsified NEW-VIEW that drops the requests carried over from earlier views. Depending on `random`, it either
/// replaces them with null requests, or omits them and every VIEW-CHANGE that has a prepared certificate. Returns `None` if there
/// was no request to drop.
fn tamper_with_new_view(new_view: &NewView, random: u64) -> Option<Message> {
    let null = |vote: &Vote| with_own_signature(Vote { digest: Digest::NULL, ..vote.clone() });
    let mut tampered = new_view.clone();
    if random.is_multiple_of(2) {
        tampered.proposals = new_view.proposals.iter().map(null).collect();
    } else {
        tampered.changes = new_view.changes.iter().filter(|it| it.prepared.is_empty()).cloned().collect();
        tampered.proposals = [].into();
    }
    let scheme = new_view.signature.scheme();
    tampered.signature = sign_uncached(new_view.by, scheme, &tampered.signed_statement());
    (tampered.proposals != new_view.proposals).then(|| Message::NewView(Arc::new(tampered)))
}

/// Returns a falsified replacement for `message`, or `None` to leave it unchanged. A reply to a client gets a false result. A
/// checkpoint or state-transfer message becomes a bogus state transfer, even if the receiver asked for none.
fn falsify_reply_or_state(message: &Message) -> Option<Message> {
    let empty = KeyValueStore::default();
    match message {
        Message::Reply(reply) => falsify_reply(reply),
        // Either the true state with an extra, mismatched vote at the front of its proof, or a false state.
        Message::State { proof, snapshot } if snapshot.digest.0[0].is_multiple_of(2) => {
            let first = proof.first().map(|vote| Vote { digest: Digest::NULL, ..vote.clone() });
            let proof = first.into_iter().chain(proof.iter().cloned()).collect();
            Some(Message::State { proof, snapshot: Arc::clone(snapshot) })
        }
        Message::State { proof, snapshot } => {
            Some(falsified_state_message(proof, snapshot.number, &snapshot.store))
        }
        Message::Proof(proof) => Some(falsified_state_message(proof, proof.first()?.number, &empty)),
        Message::Vote(vote) if vote.phase == Checkpoint => {
            // Claim a future checkpoint, so that every receiver believes that it is lagging.
            let future = SequenceNumber(vote.number.0 * 2);
            Some(falsified_state_message(&[vote.clone()].into(), future, &empty))
        }
        _ => None,
    }
}

/// Builds a state-transfer message for sequence number `number` whose snapshot is `store` with a fabricated value written into
/// it. `proof` is attached unchanged.
fn falsified_state_message(proof: &Arc<[Vote]>, number: SequenceNumber, store: &KeyValueStore) -> Message {
    Message::State { proof: Arc::clone(proof), snapshot: Arc::new(falsified_snapshot(number, store)) }
}

fn falsified_snapshot(number: SequenceNumber, store: &KeyValueStore) -> Snapshot {
    let mut store = store.clone();
    let key = store.values().next().map_or_else(|| DEFAULT_KEY.into(), |(key, _)| Arc::clone(key));
    let operation = Operation::Put { key, value: FABRICATED_VALUE.into() };
    store.apply(&ClientCommand { client: ActorId::client(0), sequence: 1, operation });
    Snapshot::new(number, store)
}

#[cfg(test)]
mod tests {
    use super::super::keys::{Keyring, SignatureScheme};
    use super::super::signed_messages::View;
    use super::*;

    fn vote(phase: VotePhase, by: u16, number: u64) -> Vote {
        let (view, by, digest) = (View(1), ActorId::node(by), Digest([5, 6, 7, 8]));
        let number = SequenceNumber(number);
        let signature = sign_uncached(
            by,
            SignatureScheme::Ed25519,
            &Vote::statement_to_sign(phase, view, number, digest),
        );
        Vote { phase, view, number, digest, by, signature }
    }

    #[test]
    fn a_byzantine_replica_can_sign_only_its_own_votes() {
        let keys = Keyring::new(SignatureScheme::Ed25519);
        let genuine =
            |vote: &Vote| keys.accepts_signature(vote.by, &vote.signed_statement(), &vote.signature);
        let own = vote(VotePhase::Commit, 4, 1);
        assert!(genuine(&own));
        let to = ActorId::node(3);
        for lie in ["equivocate", "swap", "skip", "contradict"] {
            let Some(Message::Vote(tampered)) = tamper_with_message(&Message::Vote(own.clone()), lie, to, 1)
            else {
                panic!("{lie}")
            };
            assert!(genuine(&tampered) && tampered != own, "{lie}");
        }
        let Some(Message::Relay(all)) = tamper_with_message(&Message::Vote(own.clone()), "forge", to, 1)
        else {
            panic!("forge")
        };
        let votes = &all[0].votes;
        assert_eq!((all[0].number, votes.len()), (SequenceNumber(2), 8));
        for vote in votes.iter() {
            assert_eq!(genuine(vote), vote.by == own.by, "{vote}");
        }
    }

    #[test]
    fn sequence_numbers_are_swapped_in_pairs() {
        let pairs: Vec<u64> =
            (1..=6).map(|number| swap_sequence_number_pairwise(SequenceNumber(number)).0).collect();
        assert_eq!(pairs, [2, 1, 4, 3, 6, 5]);
    }

    #[test]
    fn equivocation_targets_some_replicas_and_silence_all() {
        let own = Message::Vote(vote(VotePhase::Prepare, 2, 1));
        let changed = |lie: &str, to: u16| tamper_with_message(&own, lie, ActorId::node(to), 0).is_some();
        assert!(changed("equivocate", 3) && !changed("equivocate", 4) && changed("swap", 4));
        assert!(should_withhold_message(&own, "silent", ActorId::node(4), 0));
        assert!(!should_withhold_message(&own, "equivocate", ActorId::node(3), 0));
        let relay = Message::Relay([].into());
        assert!(should_withhold_message(&relay, "equivocate", ActorId::node(3), 0));
        assert!(!should_withhold_message(&relay, "equivocate", ActorId::node(4), 0));
    }

    #[test]
    fn every_lie_is_in_the_table_above() {
        let text = include_str!("byzantine.rs");
        for lie in BYZANTINE_BEHAVIOURS {
            assert!(text.contains(&format!("//! | `{lie}` |")), "{lie}");
        }
    }
}
