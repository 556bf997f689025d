//! For each mistake in the exercises, a run in which it does harm.

use sim::Time;
use sim::lab::cases::Harm;

const ELECTION_SAFETY: &str = "election-safety";
const LEADER_COMPLETENESS: &str = "leader-completeness";
const STATE_MACHINE_SAFETY: &str = "state-machine-safety";

/// Plain figure 2 with fixed latencies, in which only the script starts elections and requests.
macro_rules! scripted {
    ($more:literal) => {
        concat!(
            "load=off prevote=off leader_stickiness=off check_quorum=off election_min=60s election_max=120s latency_min=20ms \
             latency_max=20ms sync_min=2ms sync_max=2ms timeout=60s client_deadline=120s ",
            $more
        )
    };
}

// --- voting ---

pub(super) const STALE_LEADER_ELECTED: Harm = Harm {
    mistake: "vote_ignores_log=on",
    settings: scripted!("nodes=3 clients=1"),
    commands: "10ms fire n1 election; 300ms partition n3; 310ms put c1 list=milk to n1; 500ms crash n1; \
         500ms reconnect; 510ms fire n3 election",
    seed: 1,
    end: Time::millis(1_500),
    violates: LEADER_COMPLETENESS,
    story: "Here servers vote for logs that are behind their own. n1 and n2 commit “milk” while n3 is isolated, and \
         then n1 crashes. n2 votes for n3, which becomes the leader without “milk”.",
};

pub(super) const DOUBLE_VOTE: Harm = Harm {
    mistake: "vote_twice=on",
    settings: scripted!("nodes=3 clients=0"),
    commands: "5ms partition n1 | n3; 10ms fire n1 election; 20ms fire n3 election",
    seed: 1,
    end: Time::millis(500),
    violates: ELECTION_SAFETY,
    story: "Here servers vote more than once in a term. n1 and n3 are both candidates in term 1, and n2 votes for each \
         of them. Both have a majority, so term 1 has two leaders.",
};

pub(super) const OLD_TERM_VOTE: Harm = Harm {
    mistake: "obey_old_terms=on",
    settings: scripted!("nodes=3 clients=0"),
    commands: "5ms partition n1 | n3; 10ms fire n1 election; 10ms fire n3 election; 20ms delay n3->n2 by 270ms; \
         60ms partition n1 | n2; 200ms drop next 1 n2->n3; 210ms fire n2 election",
    seed: 1,
    end: Time::millis(800),
    violates: ELECTION_SAFETY,
    story: "Here servers obey requests from older terms. n2 elects n1 in term 1 and later moves to term 2, which clears \
         its vote. Then n3's delayed request for term 1 arrives. n2 grants it, so term 1 has two leaders.",
};

pub(super) const NO_LEADER: Harm = Harm {
    mistake: "vote_needs_newer_log=on",
    settings: "nodes=3 clients=1 prevote=off",
    commands: "",
    seed: 1,
    end: Time::millis(8_000),
    violates: "progress",
    story: "Here servers deny some candidates that deserve their vote: those whose log only equals their own. All \
         three logs are equal, so every election fails. No data is lost, but no request is ever served.",
};

// --- AppendEntries ---

pub(super) const DEPOSED_LEADER_OBEYED: Harm = Harm {
    mistake: "obey_old_terms=on",
    settings: scripted!("nodes=3 clients=1"),
    commands: "10ms fire n1 election; 300ms partition n1; 310ms put c1 list=milk to n1; 310ms fire n3 election; \
         445ms reconnect; 445ms partition n3",
    seed: 1,
    end: Time::millis(1_500),
    violates: STATE_MACHINE_SAFETY,
    story: "Here servers obey requests from older terms. n3 wins term 2 and commits entry 2 with n2's help. Then n1, the \
         deposed leader of term 1, reaches n2, which accepts “milk” in that entry's place. n1 commits it at the same index.",
};

pub(super) const LOGS_DIVERGE: Harm = Harm {
    mistake: "skip_consistency_check=on",
    settings: scripted!("nodes=3 clients=1"),
    commands: "10ms fire n1 election; 300ms partition n1; 310ms put c1 list=milk to n1; 310ms fire n2 election; \
         600ms fire n3 election; 900ms reconnect",
    seed: 1,
    end: Time::millis(1_500),
    violates: STATE_MACHINE_SAFETY,
    story: "Here followers accept requests that fail the consistency check. The isolated n1 has “milk” at index 2, where \
         the others have committed a no-op. n1 appends the new leader's entries after it, and so applies “milk” instead.",
};

pub(super) const CONFLICT_KEPT: Harm = Harm {
    mistake: "keep_conflicts=on",
    settings: scripted!("nodes=3 clients=1"),
    commands: "10ms fire n1 election; 300ms partition n1; 310ms put c1 list=milk to n1; 310ms fire n2 election; \
         600ms reconnect",
    seed: 1,
    end: Time::millis(1_500),
    violates: STATE_MACHINE_SAFETY,
    story: "Here followers keep entries that conflict with the leader's. The isolated n1 has “milk” at index 2, where n2 \
         commits a no-op. n1 keeps its own entry, learns that index 2 is committed, and applies “milk”.",
};

pub(super) const MATCH_DELETED: Harm = Harm {
    mistake: "always_truncate=on",
    settings: scripted!("nodes=3 clients=2 heartbeat=5s"),
    commands: "10ms fire n1 election; 300ms partition n3; 310ms push c1 list=milk to n1; 340ms duplicate n1->n2; \
         341ms delay n1->n2 #2 by 300ms; 400ms push c2 list=eggs to n1; 750ms crash n1; 750ms reconnect; \
         760ms fire n2 election",
    seed: 1,
    end: Time::millis(1_500),
    violates: LEADER_COMPLETENESS,
    story: "Here followers delete entries that do not conflict. n1 and n2 commit “milk” and then “eggs”. A late copy of the \
         request with “milk” makes n2 delete “eggs”. n1 crashes, and n2 becomes the leader without that entry.",
};

pub(super) const REPLICATION_STALLS: Harm = Harm {
    mistake: "reject_overlap=on",
    settings: "nodes=3 clients=1 load=off client_deadline=10s",
    commands: "10ms fire n1 election; 1s partition n1; 1.01s put c1 list=milk; 1.45s fire n2 election; \
         1.6s crash n3; 1.7s heal n1 n2",
    seed: 1,
    end: Time::millis(12_000),
    violates: "progress",
    story: "Here followers reject requests that pass the consistency check: they accept entries only at the very end of \
         their logs. The isolated n1 gets an uncommitted entry. After n3 crashes, n2 needs n1 for a majority, but n1 \
         rejects every attempt to replace that entry.",
};

// --- committing ---

pub(super) const MINORITY_TRUSTED: Harm = Harm {
    mistake: "ack_before_majority=on",
    settings: scripted!("nodes=5 clients=1"),
    commands: "10ms fire n1 election; 300ms partition n1 n2 | n3 n4 n5; 310ms put c1 list=milk to n1; \
         500ms fire n5 election",
    seed: 1,
    end: Time::millis(1_500),
    violates: "durability",
    story: "Here the leader treats a write as done before a majority has it. n1 acknowledges “milk”, which reaches only \
         n2. The other three servers elect n5, which has never seen it.",
};

pub(super) const FIGURE_8: Harm = Harm {
    mistake: "commit_old_terms=on",
    settings: scripted!("nodes=5 clients=1 batch=1 eager_replication=off"),
    commands: "10ms fire n1 election; 400ms partition n1 n2 | n3 n4 n5; 410ms put c1 list=milk to n1; \
         600ms fire n5 election; 660ms reconnect; 660ms partition n5; 750ms fire n1 election; \
         900ms reconnect; 900ms partition n1; 1300ms fire n5 election",
    seed: 1,
    end: Time::millis(2_000),
    violates: LEADER_COMPLETENESS,
    story: "Here leaders commit old entries by counting replicas, as in figure 8 of the paper. In term 3, n1 copies \
         “milk” from term 1 to a majority and commits it. But n5's log ends in term 2, so n5 wins the next election without it.",
};

pub(super) const COMMITS_STALL: Harm = Harm {
    mistake: "never_commit_old_terms=on",
    settings: "nodes=3 clients=1 load=off client_deadline=10s latency_min=20ms latency_max=20ms",
    commands: "10ms fire n1 election; 1s put c1 list=milk; 1.085s crash n1; 2s restart n1",
    seed: 1,
    end: Time::millis(10_000),
    violates: "progress",
    story: "Here a leader holds back entries of its own term that a majority has, if an older entry is still \
         uncommitted. n1 replicates “milk” and crashes. Its successor commits neither “milk” nor anything after it.",
};
