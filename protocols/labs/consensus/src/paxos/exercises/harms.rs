//! For each wrong choice, a run in which that mistake does harm.

use sim::Time;
use sim::lab::cases::Harm;

const THREE_NODES: &str = "nodes=3 clients=2 load=off latency_min=10ms latency_max=10ms sync_min=2ms sync_max=2ms \
                           backoff=20ms heartbeat=60s timeout=60s client_deadline=600s";
const FIVE_NODES: &str = "nodes=5 load=off latency_min=10ms latency_max=10ms sync_min=2ms sync_max=2ms backoff=20ms \
                          heartbeat=60s timeout=60s client_deadline=600s";

const fn two_values_chosen(
    mistake: &'static str,
    settings: &'static str,
    commands: &'static str,
    story: &'static str,
) -> Harm {
    Harm { mistake, settings, commands, seed: 1, end: Time::millis(1_000), violates: "agreement", story }
}

const fn no_progress(mistake: &'static str, commands: &'static str, story: &'static str) -> Harm {
    let settings = "nodes=3 clients=1";
    Harm { mistake, settings, commands, seed: 1, end: Time::millis(10_000), violates: "progress", story }
}

pub(super) const PROMISES_LOWER: Harm = two_values_chosen(
    "serve_lower_ballot=on",
    THREE_NODES,
    "50ms partition n1 | n3; 100ms put c2 list=book to n3; 139ms delay n3->n2 accept by 100ms; \
     150ms put c1 list=bike to n1",
    "n2 promises ballot 3, and then the lower ballot 1. Neither proposer hears of the other's value. n2 accepts the bike \
     and then the book, and both are chosen.",
);

pub(super) const ACCEPTS_LOWER: Harm = two_values_chosen(
    "serve_lower_ballot=on",
    THREE_NODES,
    "50ms partition n1 | n3; 100ms put c1 list=bike to n1; 139ms delay n1->n2 accept by 100ms; \
     150ms put c2 list=book to n3",
    "n2 promises ballot 3 and reports nothing, so n3 gets the book chosen. Then n2 breaks its promise and accepts the \
     bike from ballot 1, which is chosen as well.",
);

pub(super) const KEEPS_LOW_PROMISE: Harm = two_values_chosen(
    "accept_without_promise=on",
    FIVE_NODES,
    "100ms put c1 list=bike to n1; 139ms drop n1->n3 accept; 139ms drop n1->n4 accept; 139ms drop n1->n5 accept; \
     139ms delay n1->n2 accept by 200ms; 200ms put c2 list=book to n5; 217ms drop n5->n1 prepare; \
     217ms drop n5->n2 prepare; 239ms drop n5->n1 accept; 239ms drop n5->n3 accept; 250ms crash n4; 250ms crash n5; \
     400ms put c3 list=kite to n3",
    "n2 helps to choose the book in ballot 5, but keeps its promise at 1. A late Accept from ballot 1 then replaces the \
     book with the bike. The next proposer hears only of the bike, and gets it chosen too.",
);

pub(super) const REJECTS_EQUAL: Harm = no_progress(
    "reject_equal_ballot=on",
    "",
    "An Accept has the same ballot as the Prepare before it. Every acceptor that has promised the ballot rejects its \
     proposals, so nothing is ever chosen.",
);

pub(super) const REJECTS_HIGHER: Harm = no_progress(
    "reject_higher_ballot=on",
    "1s crash n1; 1001ms heal n2 n3",
    "The acceptors stay loyal to the first ballot after its proposer has crashed. They reject every higher ballot, so \
     nothing more is chosen, although a majority is up.",
);

pub(super) const PROPOSES_OWN: Harm = two_values_chosen(
    "ignore_reports=on",
    THREE_NODES,
    "100ms put c1 list=bike to n1; 139ms drop n1->n3 accept; 150ms crash n1; 200ms put c2 list=book to n3",
    "n1 and n2 accept the bike, so it is chosen, although no node knows that yet. n2 reports the bike, but n3 proposes \
     its own value. The book is chosen as well.",
);

/// n1 and n2 accept the bike in ballot 1, the others choose the book in ballot 5, and then n2 hears from n1 and n3.
const OUTNUMBERED_REPORT: &str = "100ms put c1 list=bike to n1; 139ms drop n1->n3 accept; 139ms drop n1->n4 accept; \
     139ms drop n1->n5 accept; 150ms partition n1 n2; 150ms crash n1; 160ms restart n1; \
     200ms put c2 list=book to n5; 250ms crash n4; 250ms crash n5; 260ms reconnect; 300ms put c3 list=kite to n2";

pub(super) const ADOPTS_OLDER: Harm = two_values_chosen(
    "first_report=on",
    FIVE_NODES,
    OUTNUMBERED_REPORT,
    "Ballot 1 fails to choose the bike, and ballot 5 chooses the book. n2 hears of both, but adopts the bike from the \
     lower ballot. The bike is chosen as well.",
);

pub(super) const ADOPTS_COMMONEST: Harm = two_values_chosen(
    "most_reported=on",
    FIVE_NODES,
    OUTNUMBERED_REPORT,
    "n3, n4 and n5 choose the book in ballot 5, but only n3 is left to report it. n1 and n2 still hold the bike from \
     ballot 1. The bike wins the count, and is chosen as well.",
);

pub(super) const WAITS_FOR_REPORT: Harm = no_progress(
    "wait_for_report=on",
    "",
    "No acceptor has accepted anything, so there is no value to hear of. Every proposer waits for one, and none is \
     ever the first to propose.",
);
