//! Titles and aliases for the IDs of the Paxos lab.

use crate::names::with_store_names;
use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = with_store_names![
    Name::setting("patience", "Proposer backoff").with_alias("backoff"),
    Name::setting("heartbeat", "Heartbeat interval"),
    Name::switch("thrifty", "Thrifty quorums", "Contact every acceptor", "Contact only a majority"),
    Name::switch(
        "eager",
        "Announce chosen values immediately",
        "Announce with heartbeats",
        "Announce immediately"
    )
    .with_alias("eager_announce"),
    Name::pothole("last_overwrites", "Promise raised on accept", "Promise not raised on accept")
        .with_alias("accept_without_promise"),
    Name::pothole("stale_promises", "Ignore stale promises", "Count stale promises"),
    Name::pothole("first_report", "Adopt the highest-ballot value", "Adopt the first reported value"),
    Name::pothole("forget_promise", "Promises persisted", "Promises not persisted"),
    Name::pothole("no_waiting", "With backoff", "Without backoff").with_alias("no_backoff"),
    Name::pothole("serve_lower_ballot", "Lower ballots rejected", "Lower ballots served"),
    Name::pothole("reject_equal_ballot", "Promised ballot served", "Promised ballot rejected"),
    Name::pothole("reject_higher_ballot", "Higher ballots served", "Higher ballots rejected"),
    Name::pothole("ignore_reports", "Adopt a reported value", "Ignore reported values"),
    Name::pothole("most_reported", "Compare the reports' ballots", "Count the reports"),
    Name::pothole("wait_for_report", "A majority is enough", "Wait for a reported value"),
    Name::guarantee("one value a slot", "Agreement", "Two values chosen for one slot")
        .with_alias("agreement"),
    Name::guarantee(
        "learned-values-are-chosen",
        "Learned values are chosen",
        "Value learned without a majority"
    ),
    Name::guarantee("promises only rise", "Acceptors keep their promises", "Acceptor broke its promise")
        .with_alias("promises-kept"),
    Name::coverage("a dead leader's value is finished", "A crashed leader's value is proposed again")
        .with_alias("value-recovered"),
    Name::coverage("a hole gets a no-op", "A gap is filled with a no-op"),
    Name::coverage("two lead at once", "Two nodes act as leader at once").with_alias("two-leaders"),
    Name::coverage("a leader starts with an incomplete log", "A leader starts with an incomplete log"),
    Name::coverage("a leader gives way", "A leader is preempted").with_alias("leader-preempted"),
    Name::measure("ballots", "Ballots started"),
    Name::measure("led", "Ballots won").with_alias("ballots_won"),
    Name::measure("kept", "Values proposed again").with_alias("values_adopted"),
    Name::measure("filled", "Gaps filled").with_alias("gaps_filled"),
    Name::fact("starts", "Acceptor started"),
    Name::fact("begins", "Ballot started").with_alias("ballot-started"),
    Name::fact("promised", "Promise made"),
    Name::fact("granted", "Promise received"),
    Name::fact("leads", "Ballot won"),
    Name::fact("gives-way", "Proposer preempted").with_alias("preempted"),
    Name::fact("proposes", "Value proposed"),
    Name::fact("keeps", "Earlier value adopted").with_alias("adopts"),
    Name::fact("fills", "Gap filled"),
    Name::fact("accepts", "Value accepted"),
    Name::fact("chosen", "Value chosen"),
    Name::fact("recognised", "Duplicate request detected").with_alias("deduplicated"),
    Name::field("promised", "Promised ballot"),
    Name::field("last", "Last slot with a value"),
    Name::field("accepted", "Accepted in the last slot"),
    Name::field("promises", "Promises received"),
    Name::field("open", "Slots awaiting a majority"),
    Name::field("ballot", "Current ballot"),
    Name::field("applied", "Last applied slot"),
    Name::field("hears", "Last ballot seen").with_alias("last-seen"),
    Name::field("wants", "Pending requests").with_alias("pending"),
    Name::message("prepare", "Prepare request").with_paper_name("Prepare"),
    Name::message("promise", "Promise message").with_paper_name("Promise"),
    Name::message("accept", "Accept request").with_paper_name("Accept"),
    Name::message("accepted", "Accepted message").with_paper_name("Accepted"),
    Name::message("refused", "rejection").with_alias("rejected"),
    Name::message("chosen", "announcement of chosen values"),
    Name::message("heartbeat", "heartbeat"),
    Name::message("lacks", "catch-up request").with_alias("catch-up"),
    Name::message("pass", "forwarded request").with_alias("forward"),
    Name::role("leader", "leader"),
    Name::role("proposer", "proposer"),
    Name::role("acceptor", "acceptor"),
    Name::state_panel("Slots", "Slots"),
    Name::timer("propose", "proposer-backoff"),
    Name::timer("heartbeat", "heartbeat"),
    Name::command("push", "Add to list", "{who} sends the list append {1}"),
    // A hashed response.
    Name::reworded("no: {}", "failed, the value is {}"),
];
