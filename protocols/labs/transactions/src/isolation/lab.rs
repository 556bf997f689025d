//! The lab's metadata: its description, commands, fault model and guarantees.

use super::connection::Order;
use super::{DATABASE, Invariant, Settings, client_of};
use sim::command::{ActorSelector, Command};
use sim::lab::relation::Relation;
use sim::prelude::*;
use sim::{RunPosition, TimedCommand};
use sql::syntax::IsolationLevel;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "isolation",
    title: "Isolation levels",
    subtitle: "SQL as PostgreSQL runs it",
    family: "transactions",
    source: "The PostgreSQL manual, chapter 13; Ports and Grittner, VLDB 2012",
    summary: "Several connections send SQL to one database, which isolates them as PostgreSQL does at read committed, \
         repeatable read and serializable. Run a script one statement at a time, see every row version and lock, and \
         check whether any interleaving breaks your invariant.",
    revision: 1,
    lesson: "lost-updates",
    model: "sql",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request("next", "next c1", "The connection sends its next statement in the script."),
    CommandSpec::request(
        "sql",
        "sql c1 select * from accounts",
        "The connection sends one statement, which is the rest of the line.",
    ),
    CommandSpec::request(
        "disconnect",
        "disconnect c1",
        "The client crashes, which closes its connection and ends its part of the script.",
    ),
];

pub(super) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    match operation.function {
        "sql" => Some(format!("sql {} {}", operation.client, operation.label)),
        verb => Some(format!("{verb} {}", operation.client)),
    }
}

pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard()
}

pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let level = settings.weakest_level();
    let mut claimed = vec![Invariant::NoDirtyReads, Invariant::CursorStability];
    if level >= IsolationLevel::RepeatableRead {
        claimed.extend([
            Invariant::NoLostUpdates,
            Invariant::RepeatableReads,
            Invariant::NoReadSkew,
            Invariant::NoPhantoms,
        ]);
    }
    if level == IsolationLevel::Serializable {
        claimed.extend([Invariant::NoWriteSkew, Invariant::SerialOrder]);
    }

    // The examples are meant to fail at the weaker levels. The learner's script is meant to work.
    let is_meant_to_hold = settings.has_own_script() || level == IsolationLevel::Serializable;
    if is_meant_to_hold && !settings.workload().invariants.is_empty() {
        claimed.push(Invariant::ScriptInvariant);
    }

    let faults = fault_model(settings);
    claimed.into_iter().map(|invariant| GuaranteeClaim::always(invariant.name(), &faults)).collect()
}

pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    let count = settings.workload().invariants.len() as u64;
    let has_invariant = Relation::at_least("the number of invariants in the script", count, "one", 1);
    Vec::from_iter((guarantee == Invariant::ScriptInvariant.name()).then_some(has_invariant))
}

/// Says so if a typed statement chooses a weaker level than the lab's guarantees assume.
pub(super) fn weakens_isolation(settings: &Settings, verb: &str, words: &[Arc<str>]) -> Option<String> {
    let Ok(Order::Type(_, statement)) = Order::parse(verb, words) else { return None };
    let level = statement.level().filter(|level| *level < settings.weakest_level())?;
    Some(format!("a transaction chose {level}, which is weaker than {}", settings.weakest_level()))
}

/// The commands that play the first interleaving that is broken at the run's level, if any is.
pub(super) fn first_broken_interleaving(settings: &Settings) -> Option<Vec<TimedCommand>> {
    let broken = settings.tally(settings.level).ok()?.interleavings.iter().find(|one| one.is_broken)?;
    let pace = settings.latency_max * 2 + Span::millis(30);

    let takes_over = Command::Set { parameter: "load".into(), value: "off".into() };
    let next = |connection: &u8| Command::LabCommand {
        verb: "next".into(),
        who: ActorSelector::Actor(client_of(*connection)),
        words: Vec::new(),
    };
    let commands = [takes_over].into_iter().chain(broken.order.iter().map(next));
    Some(
        (0..)
            .zip(commands)
            .map(|(index, command)| TimedCommand::new(RunPosition::at(Time::ZERO + pace * index), command))
            .collect(),
    )
}

pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let clients = client_ids(settings.connection_count().into());
    Roster::default().with_kind("database", ActorIcon::Database, &[DATABASE]).with_kind(
        "connection",
        ActorIcon::Client,
        &clients,
    )
}

pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    ClusterLayout::Columns(vec![client_ids(settings.connection_count().into()), vec![DATABASE]])
}
