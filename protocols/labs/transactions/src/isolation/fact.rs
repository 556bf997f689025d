//! The events that the server and the connections report. `number` identifies one of a client's statements.

use sim::prelude::*;

/// How many statements and disconnections the engine had been given when it responded. A story finds a violation's statements by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ExchangeNumber(pub u64);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} sends “{text}”")]
    Sends { text: Arc<str>, number: u32 },
    #[says("{me} takes the snapshot for the whole of {client}'s transaction")]
    #[minor]
    TakesSnapshot { client: ActorId, number: u32 },
    #[says("{me} makes {client} wait for {holder}'s transaction")]
    #[matters]
    Waits { client: ActorId, holder: ActorId, number: u32 },
    /// `reason` is empty, or a clause that can follow the result.
    #[says("{me} answers {client}'s “{text}” with “{result}”{reason}")]
    #[values(client, result)]
    #[minor]
    Responds {
        client: ActorId,
        text: Arc<str>,
        result: Arc<str>,
        reason: Arc<str>,
        exchange: ExchangeNumber,
        number: u32,
    },
    #[says("{me} receives “{result}”")]
    #[matters]
    Receives { result: Arc<str>, number: u32 },
    #[says("{me} receives error {code}: {message}")]
    #[matters]
    ReceivesError { code: Arc<str>, message: Arc<str>, number: u32 },
    #[says("{me} loses its connection")]
    #[matters]
    LosesConnection,
    #[says("{me} rolls back {client}'s transaction, because its session has ended")]
    #[matters]
    RollsBack { client: ActorId },
    #[says("{me} has no more statements in the script")]
    #[minor]
    Finishes,
    #[says("{me} stops at line {line} of the script: {message}")]
    #[matters]
    ScriptFails { line: u32, message: Arc<str> },
}
