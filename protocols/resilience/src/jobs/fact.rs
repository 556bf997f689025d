//! What becomes so at the service, workers, tools and clients: feeds monitors, bands, measures, lesson conditions.

use super::job::{Answer, Call, End, JobId, Pending};
use serde::Serialize;
use sim::ActorId;
use sim::story::{Rank, Role};
use std::sync::Arc;

pub(super) const SERVICE: Role = Role { rank: Rank::Leader, label: "service", version: 0 };
pub(super) const WORKER: Role = Role { rank: Rank::Follower, label: "worker", version: 0 };
pub(super) const CRASHED: Role = Role { rank: Rank::Candidate, label: "restarting", version: 0 };
pub(super) const PAY: Role = Role { rank: Rank::Learner, label: "pay", version: 0 };
pub(super) const MAIL: Role = Role { rank: Rank::Learner, label: "mail", version: 0 };

/// Jobs are called by what is ordered: “milk”.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} keeps jobs{}", if *open > 0 { format!(", and finds {open} that are not over") } else { String::new() })]
    #[role(SERVICE)]
    Keeps { open: u64 },
    #[says("{me} is ready to work{}", if *life > 1 { ", and knows nothing of before" } else { "" })]
    #[role(WORKER)]
    Works { life: u32 },
    #[says("{me} {}", if *pays { "takes money" } else { "sends mails" })]
    #[values(if *pays { "pay" } else { "mail" })]
    #[role(if *pays { PAY } else { MAIL })]
    Serves { pays: bool },

    #[says("{me} has a new job: {job}")]
    #[matters(job.is_blank())]
    Begins { job: JobId },
    #[says("{me} gives {to} a task of {job}: {task}{}", again(*times))]
    #[values(job, to, task, times)]
    Gives { job: JobId, to: ActorId, task: Pending, times: u32 },
    /// It does not know whether the worker is dead or slow.
    #[says("{me} has heard nothing of {job} from {from}, and waits no longer")]
    #[matters]
    Silent { job: JobId, from: ActorId },
    /// Another may reach the tool.
    #[says("{me} has {job} back from {from}, whom a tool does not answer, and will give that out again")]
    #[matters]
    GivenBack { job: JobId, from: ActorId },
    /// Another has answered first, or the job is set aside.
    #[says("{me} no longer waits for that of {job}: the answer of {from} does not count")]
    Late { job: JobId, from: ActorId },
    #[says("{me} records for {job}: {call}{}", if *answer == Answer::Done { String::new() } else { format!(": {answer}") })]
    #[values(job, call)]
    Records { job: JobId, call: Call, answer: Answer },
    /// It was down when that was due.
    #[says("{me} goes on with {job}, which should have gone on while {me} was down")]
    #[matters]
    Overdue { job: JobId },
    #[says("{job} is {end}")]
    #[values(job, if *end == End::Done { "done" } else { "aside" }, events)]
    #[matters]
    Ends { job: JobId, end: End, events: u64 },
    #[says("from now on {me} begins jobs with version {version} of their code")]
    #[matters]
    Deploys { version: u32 },

    #[says("{me} begins for {job}: {call}")]
    Takes { job: JobId, call: Call, at: u32 },
    #[says("{me} stops {job}: its code asks to {asks}, and “{recorded}” is recorded")]
    #[matters]
    Stops { job: JobId, recorded: Call, asks: Call },
    #[says("{me} runs {job}, whose address is missing, and its program crashes")]
    #[role(CRASHED)]
    Dies { job: JobId },

    #[says("{me} takes the money for {job}{}", again(*times))]
    #[matters]
    Pays { job: JobId, times: u32 },
    #[says("{me} has done that for {job} before, says so, and takes no money")]
    #[matters]
    Knows { job: JobId },
    #[says("{me} sends a mail for {job} to {}{}", &whom.to_string()["mail ".len()..], again(*times))]
    #[values(job, whom, times)]
    #[matters(*times > 1)]
    Mails { job: JobId, whom: Call, times: u32 },

    #[says("{me} asks again: {what}")]
    AsksAgain { what: Arc<str> },
    #[says("{me} gives up: {what}")]
    #[matters]
    GivesUp { what: Arc<str> },

    /// A command did nothing.
    #[says("{me} declined: {reason}")]
    #[matters]
    Declined { reason: Arc<str> },
}

fn again(times: u32) -> String {
    match times {
        0 | 1 => String::new(),
        2 => ", for the second time".to_owned(),
        3 => ", for the third time".to_owned(),
        more => format!(", {more} times by now"),
    }
}
