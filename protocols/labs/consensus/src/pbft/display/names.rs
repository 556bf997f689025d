//! Titles and aliases for the IDs of the PBFT lab.

use crate::names::with_store_names;
use sim::names::Name;

pub(crate) const DISPLAY_NAMES: &[Name] = with_store_names![
    Name::setting("f", "Faults tolerated (f)").with_real_world_equivalent("PBFT paper: f"),
    Name::setting("patience", "View-change timeout")
        .with_alias("view_change_timeout")
        .with_real_world_equivalent("PBFT paper: T"),
    Name::setting("patience_max", "Maximum view-change timeout").with_alias("view_change_timeout_max"),
    Name::setting("status", "Status message interval").with_alias("status_interval"),
    Name::setting("checkpoint_every", "Checkpoint interval"),
    Name::setting("window", "Watermark window").with_real_world_equivalent("PBFT paper: k in H = h + k"),
    Name::setting("signatures", "Signature scheme"),
    Name::switch("real_ml_dsa", "Real ML-DSA signatures", "With simulated ML-DSA", "With real ML-DSA"),
    Name::choice("signatures=ed25519", "Ed25519"),
    Name::choice("signatures=tags", "Fast simulated signatures"),
    Name::choice("signatures=ml-dsa-44", "ML-DSA-44"),
    Name::choice("signatures=ml-dsa-65", "ML-DSA-65"),
    Name::choice("signatures=slh-dsa-128s", "SLH-DSA-128s"),
    Name::setting("bandwidth", "Link bandwidth"),
    Name::setting("reads", "Read mode"),
    Name::choice("reads=ordered", "Ordered like writes"),
    Name::choice("reads=direct", "Direct (read-only optimisation)"),
    Name::pothole("weak_quorums", "Quorums of 2f+1", "Quorums of f+1"),
    Name::pothole("three_f", "With 3f+1 replicas", "With 3f replicas"),
    Name::pothole("unsigned_relay", "Relayed votes verified", "Relayed votes not verified"),
    Name::pothole("execute_on_prepare", "With the commit phase", "Without the commit phase"),
    Name::pothole("unchecked_new_view", "New view verified", "New view not verified"),
    Name::pothole("unproven_state", "State transfer verified", "State transfer not verified"),
    Name::pothole("first_reply", "Client waits for matching replies", "Client trusts the first reply"),
    Name::pothole("votes_not_persisted", "Votes persisted", "Votes not persisted"),
    Name::pothole("weak_reads", "Direct reads need 2f+1 replies", "Direct reads need f+1 replies"),
    Name::pothole(
        "any_progress_calms",
        "View-change timer tracks the oldest request",
        "Any request resets the timer"
    )
    .with_alias("timer_reset_by_any_request"),
    Name::pothole(
        "timers_for_small_messages",
        "Timeouts allow for message size",
        "Timeouts ignore message size"
    ),
    Name::pothole("old_scheme_accepted", "Only one signature scheme accepted", "Legacy signatures accepted"),
    Name::pothole(
        "scheme_from_message",
        "Fixed signature algorithm",
        "Message picks the signature algorithm"
    ),
    Name::pothole("count_signatures", "Count signers", "Count signatures"),
    Name::guarantee("agreement", "Agreement", "Replicas executed different requests"),
    Name::guarantee(
        "no two requests prepare under one number of one view",
        "Unique prepared request",
        "Conflicting requests prepared"
    )
    .with_alias("unique-prepare"),
    Name::guarantee(
        "a new view keeps what was executed",
        "View-change safety",
        "New view lost an executed request"
    )
    .with_alias("view-change-safety"),
    Name::guarantee(
        "states after the same number are the same",
        "Checkpoint agreement",
        "Replica states diverged"
    )
    .with_alias("checkpoint-agreement"),
    Name::guarantee(
        "what a client believes was executed",
        "Correct results",
        "Client accepted a false result"
    )
    .with_alias("correct-results"),
    Name::guarantee("nobody speaks for another", "Authenticity", "Forged message accepted")
        .with_alias("authenticity"),
    Name::guarantee("one vote each", "One vote per replica", "Vote counted twice")
        .with_alias("one-vote-per-replica"),
    Name::coverage("a view is changed", "A view change completes"),
    Name::coverage("a new view takes over an order", "A new view carries over prepared requests")
        .with_alias("requests-carried-over"),
    Name::coverage("a null request fills a gap", "A null request fills a gap"),
    Name::coverage("a view is joined", "A replica joins a view change"),
    Name::coverage("a view is waited for in vain", "A view change times out")
        .with_alias("view-change-timeout"),
    Name::coverage("a checkpoint becomes stable", "A checkpoint becomes stable"),
    Name::coverage("a state is taken over", "A replica catches up by state transfer")
        .with_alias("state-transfer"),
    Name::coverage("a liar contradicts itself", "The primary is caught equivocating")
        .with_alias("equivocation-detected"),
    Name::coverage("a forged signature is refused", "A forged signature is rejected"),
    Name::coverage("a false certificate is refused", "An invalid certificate is rejected"),
    Name::coverage("a false new view is refused", "An invalid NEW-VIEW is rejected"),
    Name::coverage("a false state is refused", "An invalid state transfer is rejected"),
    Name::coverage("a client hears replies that differ", "A client receives conflicting replies")
        .with_alias("conflicting-replies"),
    Name::coverage("a request has two numbers", "A request gets two sequence numbers"),
    Name::coverage(
        "a replica recovers with less than it had executed",
        "A replica recovers from an older state"
    ),
    Name::measure("views", "Highest view"),
    Name::measure("view_change", "Longest view change"),
    Name::measure("executed", "Execution rate").higher_is_better(),
    Name::measure("refused", "Invalid messages rejected").with_alias("rejected"),
    Name::fact("primary", "Became the primary"),
    Name::fact("backup", "Became a backup"),
    Name::fact("changing", "View change started"),
    Name::fact("entered", "View entered"),
    Name::fact("pre-prepared", "Request pre-prepared"),
    Name::fact("prepared", "Request prepared"),
    Name::fact("committed", "Request committed"),
    Name::fact("executed", "Request executed"),
    Name::fact("checkpointed", "Checkpoint taken"),
    Name::fact("stable", "Checkpoint stable"),
    Name::fact("installed", "State installed"),
    Name::fact("equivocation", "Equivocation detected"),
    Name::fact("refused", "Invalid message rejected").with_alias("rejected"),
    Name::fact("repeated", "Duplicate request detected"),
    Name::fact("recovered", "State recovered"),
    Name::fact("differ", "Conflicting replies").with_alias("conflicting-reply"),
    Name::field("view", "View"),
    Name::field("executed", "Last executed sequence number"),
    Name::field("committed", "Last committed sequence number"),
    Name::field("prepared", "Prepared certificates"),
    Name::field("stable", "Stable checkpoint"),
    Name::field("pending", "Pending requests"),
    Name::field("patience", "View-change timeout").with_alias("view-change-timeout"),
    Name::field("replies", "Replies"),
    Name::field("believes", "Last known view").with_alias("known-view"),
    Name::message("pre-prepare", "PRE-PREPARE message"),
    Name::message("prepare", "PREPARE message"),
    Name::message("commit", "COMMIT message"),
    Name::message("checkpoint", "CHECKPOINT message"),
    Name::message("view-change", "VIEW-CHANGE message"),
    Name::message("new-view", "NEW-VIEW message"),
    Name::message("status", "status message"),
    Name::message("relay", "batch of relayed votes"),
    Name::message("proof", "checkpoint proof"),
    Name::message("fetch", "state transfer request"),
    Name::message("state", "state transfer"),
    Name::role("primary", "primary"),
    Name::role("backup", "backup"),
    Name::role("changing view", "replica in a view change"),
    Name::role("left out", "non-member"),
    Name::state_panel("Requests", "Requests"),
    Name::state_panel("Who says what", "Votes received"),
    Name::state_panel("Waiting to leave", "Send queues"),
    Name::timer("suspect", "view-change").with_alias("view-change"),
    Name::timer("status", "status"),
    Name::byzantine_behaviour("equivocate", "equivocation"),
    Name::byzantine_behaviour("swap", "swapped sequence numbers"),
    Name::byzantine_behaviour("skip", "skipped sequence numbers"),
    Name::byzantine_behaviour("silent", "silence"),
    Name::byzantine_behaviour("forge", "forged votes"),
    Name::byzantine_behaviour("contradict", "conflicting votes"),
    Name::byzantine_behaviour("falsify", "false results and states"),
    Name::byzantine_behaviour("rewrite", "false view-change messages"),
    Name::byzantine_behaviour("ignore", "censorship of one client").with_alias("censor"),
    Name::byzantine_behaviour("whim", "random misbehaviour").with_alias("random"),
    Name::byzantine_behaviour("relabel", "signature algorithm confusion").with_alias("algorithm-confusion"),
    Name::byzantine_behaviour("repeat", "duplicate signatures").with_alias("repeat-signatures"),
    Name::byzantine_behaviour("quantum", "quantum signature forgery"),
    Name::command("suspect", "Start a view change", "{who} suspects the primary and starts a view change"),
    // The names of a figure's curves, which are IDs.
    Name::reworded("Raft differs", "Raft: runs that diverge"),
    Name::reworded("Raft answers", "Raft: requests answered"),
    Name::reworded("PBFT differs", "PBFT: runs that diverge"),
    Name::reworded("PBFT answers", "PBFT: requests answered"),
];
