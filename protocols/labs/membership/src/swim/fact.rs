//! The events that members and clients report. Monitors, timeline bands, measures and lesson conditions read them.

use sim::prelude::*;

pub(super) fn role_at_incarnation(incarnation: u64) -> Role {
    Role::new(RoleCategory::Follower, "member", incarnation)
}

/// An event that a member or client records in the run's trace. `number` is an incarnation number, except in events about a
/// client's request, where it is the request's ID.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} starts with incarnation {number}")]
    #[role(role_at_incarnation(*number))]
    #[minor]
    Begins { number: u64 },
    /// This member starts a protocol period. `alive` counts the members that it does not consider dead, including itself. `phi`
    /// is the highest suspicion level that the φ accrual failure detector gives any of them.
    #[says("{me} starts a protocol period and considers {} alive", sim::kit::pluralize(*alive, "member"))]
    #[minor]
    PeriodStarts { alive: u64, phi: u64 },
    #[says("{me} pings {about}")]
    #[minor]
    Pings { about: ActorId },
    /// This member noticed that it was paused or overloaded. `late` is how long after its deadline the timer fired.
    #[says("{me} notices that it was paused, so it does not suspect the members that seemed silent")]
    #[values()]
    #[matters]
    PauseDetected { late: Span },
    #[says("{me} gets no ack from {about} and asks other members to ping it")]
    ProbesIndirectly { about: ActorId },
    /// An ack arrived in time. `helped` is true if it came through an indirect probe.
    #[says("{me} receives an ack from {about}{}", if *helped { " through another member" } else { "" })]
    #[values(about)]
    #[minor]
    AckReceived { about: ActorId, helped: bool },
    #[says("{me} suspects {about}, because its probe was not acknowledged in time")]
    #[matters]
    Suspects { about: ActorId, number: u64 },
    /// This member declares `about` dead, because its own timeout for it has expired.
    #[says("{me} declares {about} dead after a timeout")]
    #[matters]
    DeclaresDead { about: ActorId, number: u64 },
    #[says("{me} learns that {about} is suspected")]
    HearsSuspect { about: ActorId, number: u64 },
    #[says("{me} learns that {about} has been declared dead")]
    HearsDead { about: ActorId, number: u64 },
    /// This member already considered `about` dead, and learns that it has also been declared dead at the higher incarnation
    /// `number`.
    #[says(
        "{me} learns that {about}, which it already considers dead, has also been declared dead at \
         incarnation {number}"
    )]
    #[minor]
    HearsAgain { about: ActorId, number: u64 },
    /// This member learns that `about`, which it suspected or considered dead, is alive with incarnation `number`.
    #[says("{me} learns that {about} is alive after all, with incarnation {number}")]
    #[matters]
    Returns { about: ActorId, number: u64 },
    /// This member learns that `about`, which it already considered alive, has the higher incarnation `number`.
    #[says("{me} learns that {about} is alive, with incarnation {number}")]
    #[minor]
    Renews { about: ActorId, number: u64 },
    #[says(
        "{me} refutes {by}'s report that {me} is suspected or dead, and announces its new incarnation number, {number}"
    )]
    #[role(role_at_incarnation(*number))]
    Refutes { number: u64, by: ActorId },
    #[says("{me} accepts a job from {client}")]
    #[minor]
    Takes { client: ActorId, number: u64 },
    #[says("{me} finishes a job for {client}")]
    #[minor]
    Works { client: ActorId, number: u64 },
    #[says("{me} gets a disk error and drops the work that was waiting for the disk")]
    #[values()]
    DiskFails,
    #[says("{me} sends a job to {node}")]
    RequestSent { node: ActorId },
    #[says("{me} times out and resends its job to {node}")]
    Retried { node: ActorId },
    #[says("{me} receives the result of its job from {node}")]
    #[matters]
    ResponseReceived { node: ActorId },
    #[says("{me} gives up on its job without knowing whether it ran")]
    #[values()]
    #[matters]
    GaveUp,
}
