//! The lab's settings and potholes, and the values derived from them, such as quorum sizes.

use super::keys::SignatureScheme;
use super::message::UNSIGNED_VOTE_BYTES;
use super::{Invariant, Keyring, SequenceNumber, View, Vote};
use crate::requests::WorkloadMix;
use sim::prelude::*;

/// The maximum tolerated clock drift, in parts per billion. PBFT uses clocks only for timeouts.
pub const MAX_CLOCK_DRIFT_PPB: i64 = 100_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum ReadMode {
    /// Reads go through all three phases, like writes.
    Ordered,
    /// Replicas answer reads without ordering them, and the client waits for 2f+1 matching replies (section 5.1).
    Direct,
}

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of Byzantine replicas to tolerate. The cluster has 3f+1 replicas.
    #[count(1, 1..=3, "replicas")]
    pub f: u16,
    /// The number of clients of the key-value store.
    #[count(2, 0..=12, "clients")]
    pub clients: u16,
    /// How long a backup waits for a pending request to execute before it starts a view change. The timeout doubles after
    /// each failed view change.
    #[span(400ms, 5ms..=60s)]
    pub view_change_timeout: Span,
    /// The upper limit for the view-change timeout as it doubles.
    #[span(1600ms, 5ms..=600s)]
    pub view_change_timeout_max: Span,
    /// How often a replica that is missing messages reports its progress, so that other replicas can retransmit them.
    #[span(150ms, 2ms..=60s)]
    pub status_interval: Span,
    /// The number of requests between checkpoints. The log before a stable checkpoint is discarded.
    #[count(10, 1..=1_000, "requests")]
    pub checkpoint_every: u64,
    /// How far sequence numbers may run ahead of the last stable checkpoint. It is always at least one checkpoint interval.
    #[count(20, 1..=2_000, "requests")]
    pub window: u64,
    /// The signature scheme. “ed25519” and the post-quantum “ml-dsa-44” are computed for real. “ml-dsa-65” and
    /// “slh-dsa-128s” are post-quantum schemes that are simulated with hashes of the same size. “tags” is a fast,
    /// unforgeable stand-in for long sweeps.
    #[choice]
    pub signatures: SignatureScheme,
    /// The bandwidth of each link between replicas; 0 means unlimited. Excess messages are queued, and timeouts are
    /// extended by the time needed to transmit a view change.
    #[count(0, 0..=1_000_000, "kB/s")]
    pub bandwidth: u64,
    /// How reads are handled: “ordered” runs them through the protocol like writes, and “direct” lets replicas answer
    /// immediately. With “direct”, clients wait for 2f+1 matching replies, even for writes.
    #[choice]
    pub reads: ReadMode,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(30ms)]
    pub latency_max: Span,
    #[common(2ms)]
    pub sync_min: Span,
    #[common(8ms)]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    /// The number of keys that the background load uses. With a single key, that key is the shopping list.
    #[count(1, 1..=16, "keys")]
    pub keys: u16,
    #[common(200ms)]
    pub think_time: Span,
    #[common]
    pub reads_share: u64,
    /// The share of background requests that are compare-and-set operations.
    #[count(15, 0..=100, "%")]
    pub cas_share: u64,
    /// How long a client waits for a result before it resends its request to all replicas.
    #[span(500ms, 5ms..=60s)]
    pub timeout: Span,
    #[common]
    pub client_deadline: Span,
    /// The keys with which all actors sign and verify.
    #[derived]
    pub signers: Keyring,
    /// The bandwidth of a link between two replicas, in bytes per second. 0 means unlimited.
    #[derived]
    pub link: u64,
    /// Computes ML-DSA-44 signatures for real. If this is off, they are simulated with hashes of the same size, which gives the
    /// same run much faster.
    #[switch(on)]
    pub real_ml_dsa: bool,
    #[potholes]
    pub potholes: Potholes,
}

#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// Replicas act on f+1 matching messages where the protocol requires 2f+1.
    #[breaks(
        "Quorums of f+1 instead of 2f+1",
        "linearizable",
        Invariant::Agreement,
        Invariant::UniquePrepare,
        Invariant::ViewChangeSafety,
        Invariant::CheckpointAgreement,
        Invariant::CorrectResults
    )]
    pub weak_quorums: bool,
    /// The last replica is excluded, so only 3f replicas try to tolerate f faults, with quorums of 2f.
    #[breaks(
        "Only 3f replicas for f faults",
        "linearizable",
        "progress",
        Invariant::Agreement,
        Invariant::UniquePrepare,
        Invariant::ViewChangeSafety,
        Invariant::CheckpointAgreement,
        Invariant::CorrectResults
    )]
    pub three_f: bool,
    /// Replicas do not verify the signatures on relayed votes, so one Byzantine replica can vote for all the others.
    #[breaks(
        "Relayed votes not verified",
        "linearizable",
        "progress",
        Invariant::Agreement,
        Invariant::UniquePrepare,
        Invariant::ViewChangeSafety,
        Invariant::CheckpointAgreement,
        Invariant::CorrectResults,
        Invariant::Authenticity
    )]
    pub unsigned_relay: bool,
    /// Replicas execute a request as soon as it is prepared, skipping the commit phase.
    #[breaks(
        "No commit phase",
        "linearizable",
        Invariant::Agreement,
        Invariant::ViewChangeSafety,
        Invariant::CheckpointAgreement,
        Invariant::CorrectResults
    )]
    pub execute_on_prepare: bool,
    /// Backups accept a NEW-VIEW message without checking that its pre-prepares follow from its certificates.
    #[breaks(
        "New view not verified",
        "linearizable",
        Invariant::Agreement,
        Invariant::UniquePrepare,
        Invariant::ViewChangeSafety,
        Invariant::CheckpointAgreement,
        Invariant::CorrectResults
    )]
    pub unchecked_new_view: bool,
    /// A lagging replica installs another replica's state without a proof from 2f+1 replicas.
    #[breaks(
        "State transfer not verified",
        "linearizable",
        "progress",
        Invariant::CheckpointAgreement,
        Invariant::CorrectResults
    )]
    pub unproven_state: bool,
    /// A client accepts the first reply instead of waiting for f+1 matching replies.
    #[breaks("Client trusts the first reply", "linearizable", Invariant::CorrectResults)]
    pub first_reply: bool,
    /// Replicas keep their votes only in memory, so they forget them in a crash.
    #[breaks(
        "Votes not persisted",
        "linearizable",
        Invariant::Agreement,
        Invariant::UniquePrepare,
        Invariant::ViewChangeSafety,
        Invariant::CheckpointAgreement,
        Invariant::CorrectResults
    )]
    pub votes_not_persisted: bool,
    /// Clients accept f+1 matching replies to a direct read instead of 2f+1. To expose the bug, clients read often.
    #[breaks("Direct reads with only f+1 replies", "linearizable")]
    pub weak_reads: bool,
    /// A backup resets its view-change timer whenever any request executes, so the primary can starve one client. To expose
    /// the bug, clients send requests often.
    #[breaks("Any request resets the view-change timer", "progress")]
    pub timer_reset_by_any_request: bool,
    /// Timeouts do not allow for the time needed to transmit large messages over slow links. Unless bandwidth is set, each
    /// link carries 50 votes per second.
    #[breaks("Timeouts ignore message size", "progress")]
    pub timers_for_small_messages: bool,
    /// Replicas sign with ML-DSA but still accept Ed25519 signatures, which a quantum computer can forge. When you fix this
    /// bug, also set signatures=ml-dsa-44, or the replicas go back to signing with Ed25519.
    #[breaks(
        "Legacy signatures still accepted",
        "linearizable",
        "progress",
        Invariant::Agreement,
        Invariant::UniquePrepare,
        Invariant::ViewChangeSafety,
        Invariant::CheckpointAgreement,
        Invariant::CorrectResults,
        Invariant::Authenticity
    )]
    pub old_scheme_accepted: bool,
    /// Replicas verify a message with whichever algorithm it names. An attacker can name a keyed hash, whose key is then
    /// the signer's public key.
    #[breaks(
        "Signature algorithm confusion",
        "linearizable",
        "progress",
        Invariant::Agreement,
        Invariant::UniquePrepare,
        Invariant::ViewChangeSafety,
        Invariant::CheckpointAgreement,
        Invariant::CorrectResults,
        Invariant::Authenticity
    )]
    pub scheme_from_message: bool,
    /// Replicas count distinct signatures instead of distinct signers, so one replica can form a quorum by signing
    /// repeatedly.
    #[breaks(
        "Count signatures instead of signers",
        "linearizable",
        "progress",
        Invariant::CheckpointAgreement,
        Invariant::CorrectResults,
        Invariant::OneVotePerReplica
    )]
    pub count_signatures: bool,
}

/// The default link bandwidth when [`Potholes::timers_for_small_messages`] is on and the user has set none. It is given in signed
/// votes per second, so that links are equally slow for every signature size. With ML-DSA-44 signatures, it corresponds to 125
/// kB/s.
const SLOW_LINK_VOTES_PER_SEC: u64 = 50;

impl Settings {
    /// Builds the settings from the lab's parameters and computes the derived values. If an enabled pothole (a deliberate bug)
    /// needs a particular setting to take effect, that setting is overridden.
    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        let potholes = settings.potholes;
        if potholes.old_scheme_accepted && settings.signatures == SignatureScheme::Ed25519 {
            settings.signatures = SignatureScheme::MlDsa44;
        }
        settings.signers = Keyring::new(settings.signatures)
            .with_other_schemes_accepted(potholes.old_scheme_accepted, potholes.scheme_from_message);
        settings.signers.simulates_ml_dsa = !settings.real_ml_dsa;
        settings.view_change_timeout_max = settings.view_change_timeout_max.max(settings.view_change_timeout);
        // A window smaller than the checkpoint interval would stall the protocol forever.
        settings.window = settings.window.max(settings.checkpoint_every);
        settings.link = match settings.bandwidth {
            0 if potholes.timers_for_small_messages => SLOW_LINK_VOTES_PER_SEC * settings.vote_size_bytes(),
            kilobytes => kilobytes * 1_000,
        };
        // A status message may be answered with a NEW-VIEW, so the interval must allow for transmitting one.
        let (change, all) = settings.max_view_change_transmission_times();
        settings.view_change_timeout = settings.view_change_timeout + change * 2;
        settings.view_change_timeout_max = settings.view_change_timeout_max + all * 3;
        settings.status_interval = settings.status_interval + all;
        if potholes.weak_reads {
            settings.reads = ReadMode::Direct;
            settings.reads_share = settings.reads_share.max(60);
        }
        // A primary can starve one client only while the other clients keep sending requests.
        if potholes.weak_reads || potholes.timer_reset_by_any_request {
            settings.think_time = settings.think_time.min(Span::millis(60));
        }
        settings
    }

    pub fn workload_mix(&self) -> WorkloadMix {
        WorkloadMix { clients: self.clients, keys: self.keys, reads: self.reads_share, swaps: self.cas_share }
    }

    /// Whether replicas answer reads without ordering them.
    pub fn uses_unordered_reads(&self) -> bool {
        self.reads == ReadMode::Direct
    }

    /// The size of a signed vote, in bytes.
    fn vote_size_bytes(&self) -> u64 {
        u64::from(UNSIGNED_VOTE_BYTES + self.signatures.signature_size_bytes())
    }

    /// Returns how long one link takes to transmit `(VIEW-CHANGE, VIEW-CHANGE + NEW-VIEW)`, with each message at its maximum
    /// size. The largest VIEW-CHANGE holds a checkpoint proof and a certificate for each sequence number between the watermarks.
    /// The largest NEW-VIEW holds 2f+1 of those and the new view's pre-prepares.
    fn max_view_change_transmission_times(&self) -> (Span, Span) {
        let quorum = u64::from(self.quorum_size());
        let change = quorum * (1 + self.window);
        let all = change * (1 + quorum) + self.window;
        (self.transmission_time(change), self.transmission_time(all))
    }

    /// The time that timeouts must allow for one link to transmit `vote_count` signed votes. Returns zero if bandwidth is
    /// unlimited, or with the deliberate bug `timers_for_small_messages`, which makes timeouts ignore message size.
    pub fn transmission_time(&self, vote_count: u64) -> Span {
        if self.link == 0 || self.potholes.timers_for_small_messages {
            return Span::ZERO;
        }
        let nanos = u128::from(vote_count * self.vote_size_bytes()) * 1_000_000_000 / u128::from(self.link);
        Span(u64::try_from(nanos).unwrap_or(u64::MAX))
    }

    /// Counts the distinct replicas that signed `votes`. With the deliberate bug `count_signatures`, it counts distinct
    /// signatures instead, so a replica that signs a vote in several ways counts several times.
    pub fn count_distinct_signers<'a>(&self, votes: impl Iterator<Item = &'a Vote>) -> usize {
        if self.potholes.count_signatures {
            let mut signatures: Vec<&[u64]> = votes.map(|vote| vote.signature.as_u64s()).collect();
            signatures.sort_unstable();
            signatures.dedup();
            return signatures.len();
        }
        votes.map(|vote| vote.by).collect::<SortedSet<ActorId>>().len()
    }

    /// The number of nodes, 3f+1.
    pub fn node_count(&self) -> u16 {
        3 * self.f + 1
    }

    pub fn replica_count(&self) -> u16 {
        if self.potholes.three_f { 3 * self.f } else { self.node_count() }
    }

    pub fn replica_ids(&self) -> impl Iterator<Item = ActorId> + use<> {
        (1..=self.replica_count()).map(ActorId::node)
    }

    pub fn is_member(&self, id: ActorId) -> bool {
        id.is_node() && (1..=self.replica_count()).contains(&id.number())
    }

    /// Whether the vote names a member of the group and carries that member's valid signature.
    pub(super) fn is_signed_by_member(&self, vote: &Vote) -> bool {
        self.is_member(vote.by) && vote.has_valid_signature(&self.signers)
    }

    /// The quorum size: all replicas except the f that may never respond. That is 2f+1 out of 3f+1, so any two quorums share
    /// f+1 replicas, at least one of which is honest (section 3).
    pub fn quorum_size(&self) -> u16 {
        if self.potholes.weak_quorums { self.f + 1 } else { self.replica_count() - self.f }
    }

    /// The quorum size that PBFT requires, 2f+1, whichever potholes are enabled.
    pub(super) fn safe_quorum_size(&self) -> usize {
        usize::from(2 * self.f + 1)
    }

    /// The number of prepares that a prepared certificate needs besides the pre-prepare, 2f.
    pub fn required_prepares(&self) -> u16 {
        self.quorum_size() - 1
    }

    /// The smallest number of replicas that must include an honest one, f+1.
    pub fn weak_quorum_size(&self) -> u16 {
        self.f + 1
    }

    /// The number of matching replies that a client waits for: f+1, or 2f+1 if replicas answer reads without ordering them. Such
    /// a read consults only a quorum, so a write must reach a quorum before it completes (Castro and Liskov 2002, section 5.1.3).
    /// The deliberate bugs `first_reply` and `weak_reads` lower the number.
    pub fn required_replies(&self) -> u16 {
        if self.potholes.first_reply {
            1
        } else if self.uses_unordered_reads() && !self.potholes.weak_reads {
            self.quorum_size()
        } else {
            self.weak_quorum_size()
        }
    }

    /// The primary of `view`. Replicas take turns: n1 in view 1, n2 in view 2, and so on, wrapping around. This is the paper's v
    /// mod n (section 4), with the last replica as number 0.
    pub fn primary(&self, view: View) -> ActorId {
        let count = u64::from(self.replica_count());
        let index = (view.0 + count - 1) % count;
        ActorId::node(1 + u16::try_from(index).unwrap_or_default())
    }

    /// Whether `number` lies between the watermarks h and H, where h is `stable` (section 4.2).
    pub fn is_within_watermarks(&self, stable: SequenceNumber, number: SequenceNumber) -> bool {
        number > stable && number.0 <= stable.0.saturating_add(self.window)
    }

    /// Whether replicas take a checkpoint after executing `number`.
    pub fn is_checkpoint_number(&self, number: SequenceNumber) -> bool {
        number.0.is_multiple_of(self.checkpoint_every)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn settings(set: &[&str]) -> Settings {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        set.iter().for_each(|assignment| parameters.assign(assignment).unwrap());
        Settings::of(&parameters)
    }

    #[test]
    fn quorums_are_those_of_the_paper() {
        for f in 1..=3 {
            let settings = settings(&[&format!("f={f}")]);
            assert_eq!((settings.replica_count(), settings.quorum_size()), (3 * f + 1, 2 * f + 1));
            assert_eq!(
                (settings.required_prepares(), settings.weak_quorum_size(), settings.required_replies()),
                (2 * f, f + 1, f + 1)
            );
            // Any two quorums share an honest replica, and a quorum remains if f replicas are silent.
            assert!(2 * settings.quorum_size() - settings.replica_count() > f);
            assert!(settings.replica_count() - f >= settings.quorum_size());
        }
    }

    #[test]
    fn with_3f_or_weak_quorums_two_quorums_may_share_no_honest_replica() {
        for pothole in ["three_f=on", "weak_quorums=on"] {
            let settings = settings(&[pothole]);
            assert!(2 * settings.quorum_size() <= settings.replica_count() + settings.f, "{pothole}");
        }
    }

    #[test]
    fn the_primary_rotates_with_the_view() {
        let settings = settings(&[]);
        let primaries: Vec<String> = (1..=6).map(|view| settings.primary(View(view)).to_string()).collect();
        assert_eq!(primaries, ["n1", "n2", "n3", "n4", "n1", "n2"]);
        assert_eq!(settings.primary(View(0)), ActorId::node(4));
    }

    #[test]
    fn direct_reads_need_a_quorum_for_writes_too() {
        assert_eq!(settings(&["reads=direct"]).required_replies(), 3);
        let weak = settings(&["weak_reads=on"]);
        assert_eq!((weak.uses_unordered_reads(), weak.required_replies()), (true, 2));
    }

    #[test]
    fn the_window_holds_a_checkpoint() {
        let settings = settings(&["checkpoint_every=50", "window=3"]);
        assert_eq!(settings.window, 50);
        assert!(
            settings.is_within_watermarks(SequenceNumber(100), SequenceNumber(150))
                && !settings.is_within_watermarks(SequenceNumber(100), SequenceNumber(151))
        );
        assert!(!settings.is_within_watermarks(SequenceNumber(100), SequenceNumber(100)));
    }
}
