//! Failure detection and dissemination.

use crate::{Term, define_term};

#[rustfmt::skip]
pub(super) const TERMS: &[Term] = &[
    define_term("failure detector", "swim",
        "A component that decides which nodes have probably crashed, usually because they have stopped responding.")
        .with_synonyms("failure detection, health check").with_lesson("slow-or-dead"),
    define_term("heartbeat", "swim raft paxos jobs",
        "A message that a node sends periodically to show that it is still running.")
        .with_synonyms("keepalive").with_lesson("slow-or-dead"),
    define_term("membership", "swim",
        "The list of nodes that currently belong to a cluster, together with whether each is believed to be alive.")
        .with_synonyms("group membership, cluster membership"),
    define_term("service discovery", "swim",
        "Finding the addresses of the healthy instances of a service."),
    define_term("SWIM", "swim",
        "A membership protocol in which each node periodically pings one other member and spreads what it learns by gossip.")
        .with_synonyms("memberlist, Serf").with_lesson("whom-will-it-bury"),
    define_term("ping", "swim",
        "A request whose only purpose is to check that the receiver responds.")
        .with_synonyms("probe"),
    define_term("indirect probe", "swim",
        "A ping sent through other members after a direct ping has failed, in case only the direct link is faulty.")
        .with_synonyms("ping-req, indirect ping").with_lesson("whom-will-it-bury"),
    define_term("suspicion", "swim dynamo",
        "The state of a member that has stopped responding but has not yet been declared dead, which gives it time to show that it is alive.")
        .with_synonyms("suspect, suspected").with_lesson("whom-will-it-bury"),
    define_term("incarnation number", "swim",
        "A counter that a member increments to refute a suspicion about itself. News with a higher incarnation number overrides older news.")
        .with_synonyms("incarnation, refutation").with_lesson("whom-will-it-bury"),
    define_term("false positive", "swim",
        "A failure detector's report that a node has failed when it is in fact healthy.")
        .with_synonyms("false alarm").with_lesson("whom-will-it-bury"),
    define_term("completeness", "swim",
        "The property of a failure detector that every crashed node is eventually suspected.")
        .with_lesson("slow-or-dead"),
    define_term("accuracy", "swim",
        "The property of a failure detector that healthy nodes are not suspected.")
        .with_lesson("slow-or-dead"),
    define_term("phi accrual detector", "swim",
        "A failure detector that turns the history of heartbeat intervals into a level of suspicion, instead of using a fixed timeout.")
        .with_synonyms("φ, accrual failure detector").with_lesson("whom-will-it-bury"),
    define_term("gray failure", "swim",
        "A failure in which a node passes its health checks but is too slow or too broken to do useful work.")
        .with_synonyms("grey failure, fail-slow"),
    define_term("gossip", "gossip swim dynamo yours",
        "A way of spreading information in which each node periodically passes what it knows to a few other nodes, often chosen at random.")
        .with_synonyms("gossip protocol, epidemic protocol").with_lesson("gossip"),
    define_term("rumour mongering", "gossip",
        "Gossip in which a node spreads a new update only until it has met enough peers that already know it.")
        .with_lesson("gossip"),
    define_term("uniform reliable broadcast", "reliable-broadcast",
        "Broadcast in which every correct node delivers any message that some node delivered, even a node that then crashed.")
        .with_lesson("reliable-broadcast"),
    define_term("reliable broadcast", "reliable-broadcast yours",
        "Sending a message so that if any correct node delivers it, every correct node eventually does, despite lost messages and crashes.")
        .with_synonyms("broadcast").with_lesson("reliable-broadcast"),
    define_term("ring heartbeating", "swim",
        "Failure detection in which each member sends heartbeats only to the next few members around a ring.")
        .with_lesson("whom-will-it-bury"),
];
