//! For each wrong choice, a run in which that mistake does harm.

use sim::Time;
use sim::lab::cases::Harm;

const SETTINGS: &str = "coordinators=1 shards=2 accounts=2 clients=1 load=off latency_min=10ms latency_max=10ms \
                        sync_min=2ms sync_max=2ms inquiry_interval=100ms cooperative=off";

const fn half_a_transfer(mistake: &'static str, commands: &'static str, story: &'static str) -> Harm {
    Harm {
        mistake,
        settings: SETTINGS,
        commands,
        seed: 1,
        end: Time::millis(2_000),
        violates: "atomic",
        story,
    }
}

/// n3 never gets the PREPARE, so the coordinator times out and aborts.
const MISSING_VOTE: &str = "50ms drop next 1 n1->n3 prepare; 100ms transfer c1 rent->food 20";
const LOST_COMMIT: &str = "50ms drop next 1 n1->n3 commit; 100ms transfer c1 rent->food 20";

pub(super) const FORGETS_COMMIT: Harm = half_a_transfer(
    "forget_before_acks=on",
    LOST_COMMIT,
    "n2 commits, but n3 misses the COMMIT and asks. The coordinator disregards its commit record and answers ABORT. The \
     money leaves one account and never reaches the other.",
);

pub(super) const GUESSES_COMMIT: Harm = half_a_transfer(
    "commit_without_record=on",
    MISSING_VOTE,
    "n2 votes yes and asks, and the coordinator answers COMMIT without a commit record. n3's vote never comes, so the \
     transfer aborts. n2 has already paid the money.",
);

pub(super) const GUESSES_ABORT: Harm = half_a_transfer(
    "presume_while_deciding=on",
    "100ms transfer c1 rent->food 20; 135ms delay n1->n3 prepare by 200ms",
    "n2 asks while n3's vote is still missing, and is told to abort. Then n3's yes vote arrives, and the coordinator \
     commits. Only n3 applies the transfer.",
);

pub(super) const STAYS_SILENT: Harm = Harm {
    mistake: "silent_after_restart=on",
    settings: SETTINGS,
    commands: "100ms transfer c1 rent->food 20; 147ms crash n1; 300ms restart n1",
    seed: 1,
    end: Time::millis(6_000),
    violates: "termination",
    story: "The coordinator restarts, and its log is enough to settle the transfer, but it gives no answer. Every node is \
            up, yet both participants stay in doubt and hold their locks forever.",
};

pub(super) const COMMITS_IN_DOUBT: Harm = half_a_transfer(
    "commit_in_doubt=on",
    MISSING_VOTE,
    "n2 has voted yes, gets no decision, and commits on its own. But n3 never voted, so the coordinator aborts. The money \
     leaves one account and never reaches the other.",
);

pub(super) const ABORTS_IN_DOUBT: Harm = half_a_transfer(
    "abort_in_doubt=on",
    LOST_COMMIT,
    "n3 has voted yes, gets no decision, and aborts on its own. But the coordinator has committed, and n2 has already \
     paid. The money never arrives.",
);

pub(super) const IGNORES_OWN_COMMIT: Harm = half_a_transfer(
    "ack_before_durable=on",
    "100ms transfer c1 rent->food 20; 165ms crash n3 keep 0; 200ms restart n3",
    "n3 acknowledges the COMMIT, so the coordinator forgets the transfer. Here a crash erases n3's commit record, so n3 \
     acts as if it had none: it asks, is told ABORT, and discards its half of a committed transfer.",
);
