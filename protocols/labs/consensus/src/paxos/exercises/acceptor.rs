//! “Be the acceptor”: a Prepare or an Accept arrives, with a ballot below, at or above the acceptor's promise.

use super::super::{AcceptedValue, Ballot, Fact, Message, PaxosNode, ProposerRole, SlotValue};
use super::harms::{ACCEPTS_LOWER, KEEPS_LOW_PROMISE, PROMISES_LOWER, REJECTS_EQUAL, REJECTS_HIGHER};
use super::scripts::unreliable_ballots;
use super::{SLOT, actor_heading, ballot_cell, node_after, node_before, value_cell, vote_cells, vote_of};
use sim::lab::cases::{Call, Harm, Question, Situation};
use sim::prelude::drawing::*;
use std::cmp::Ordering::{self, Equal, Greater, Less};

const REJECT: usize = 0;
/// Promises the ballot of a Prepare, or accepts a value without changing the promise.
const SERVE: usize = 1;
const ACCEPT_AND_PROMISE: usize = 2;

pub(super) const SITUATIONS: &[Situation] = &[
    situation(|call| is_case(call, |request| request.is_prepare(Less)), &[(SERVE, &PROMISES_LOWER)]),
    // Having accepted a value does not stop an acceptor from promising.
    situation(
        |call| is_case(call, |request| request.is_prepare(Greater) && request.vote.is_some()),
        &[(REJECT, &REJECTS_HIGHER)],
    ),
    situation(|call| is_case(call, |request| request.is_accept(Less)), ACCEPTING_LOWER),
    // It is the promise that counts, and not the ballot of the accepted value.
    situation(
        |call| is_case(call, |request| request.is_accept(Less) && request.older_vote().is_some()),
        ACCEPTING_LOWER,
    ),
    situation(|call| is_case(call, |request| request.is_accept(Equal)), &[(REJECT, &REJECTS_EQUAL)]),
    // An acceptor does not stick to its first value.
    situation(
        |call| is_case(call, |request| request.is_accept(Equal) && request.other_value().is_some()),
        &[(REJECT, &REJECTS_EQUAL)],
    ),
    // The acceptor has missed this ballot's Prepare.
    situation(
        |call| is_case(call, |request| request.is_accept(Greater)),
        &[(REJECT, &REJECTS_HIGHER), (SERVE, &KEEPS_LOW_PROMISE)],
    ),
];

const ACCEPTING_LOWER: &[(usize, &Harm)] = &[(SERVE, &ACCEPTS_LOWER), (ACCEPT_AND_PROMISE, &ACCEPTS_LOWER)];

const fn situation(matches: fn(&Call<'_>) -> bool, mistakes: &'static [(usize, &'static Harm)]) -> Situation {
    Situation { script: unreliable_ballots, matches, mistakes }
}

fn is_case(call: &Call<'_>, is_wanted: fn(&Request<'_>) -> bool) -> bool {
    Request::of(call).is_some_and(|request| is_wanted(&request))
}

/// A proposer's request, with the state of the acceptor that is about to handle it.
struct Request<'a> {
    proposer: ActorId,
    ballot: Ballot,
    /// The value of an Accept. A Prepare has none.
    value: Option<&'a SlotValue>,
    promised: Ballot,
    vote: Option<&'a AcceptedValue>,
}

impl<'a> Request<'a> {
    fn of(call: &Call<'a>) -> Option<Self> {
        let (proposer, message) = call.message::<Message>()?;
        let (ballot, value) = match message {
            Message::Prepare { ballot, from: SLOT } => (*ballot, None),
            Message::Accept { ballot, slot: SLOT, payload } => (*ballot, Some(payload)),
            _ => return None,
        };

        let node = node_before(call)?;
        let promised = node.durable_state.promised;
        let vote = vote_of(node);
        // No-ops belong to Multi-Paxos, and the exercise is about a single value.
        if [value, vote.map(|vote| &vote.payload)].contains(&Some(&SlotValue::NoOp)) {
            return None;
        }

        // A first promise is no decision, and a ballot of the node's own or a chosen value would distract from the rule.
        let is_plain = matches!(node.role, ProposerRole::Acceptor) && !vote.is_some_and(|vote| vote.chosen);
        (is_plain && promised != Ballot(0)).then_some(Self { proposer, ballot, value, promised, vote })
    }

    fn is_prepare(&self, order: Ordering) -> bool {
        self.value.is_none() && self.ballot.cmp(&self.promised) == order
    }

    fn is_accept(&self, order: Ordering) -> bool {
        self.value.is_some() && self.ballot.cmp(&self.promised) == order
    }

    /// The acceptor's vote, if it is from a lower ballot than the request.
    fn older_vote(&self) -> Option<&'a AcceptedValue> {
        self.vote.filter(|vote| vote.ballot < self.ballot)
    }

    /// The accepted value, if the request does not carry it.
    fn other_value(&self) -> Option<&'a SlotValue> {
        self.vote.map(|vote| &vote.payload).filter(|accepted| Some(*accepted) != self.value)
    }

    fn choices(&self) -> Vec<String> {
        let Self { ballot, promised, .. } = self;
        let reject = format!("Reject ballot {ballot}");
        match self.value.map(SlotValue::short_label) {
            None => vec![reject, format!("Promise ballot {ballot}")],
            Some(value) if ballot == promised => vec![reject, format!("Accept the {value}")],
            Some(_) => vec![
                reject,
                format!("Accept, and leave the promise at {promised}"),
                format!("Accept, and set the promise to {ballot}"),
            ],
        }
    }

    /// The acceptor's state, above the request.
    fn panel(&self, acceptor: ActorId, state: &PaxosNode, title: &str) -> Panel {
        let mut grid = Grid::with_columns("", ["ballot", "value"]);
        let promised = ballot_cell(state.durable_state.promised);
        grid.push_row(actor_heading(&format!("{acceptor} promised"), acceptor), [promised]);
        grid.push_row(actor_heading(&format!("{acceptor} accepted"), acceptor), vote_cells(vote_of(state)));

        let kind = if self.value.is_some() { "Accept" } else { "Prepare" };
        let value = self.value.map(|value| value_cell(Some((self.ballot, value))));
        let heading = actor_heading(&format!("{}'s {kind}", self.proposer), self.proposer);
        grid.push_row(heading, [Some(ballot_cell(self.ballot)), value]);
        Panel::new(title, Diagram::Grid(grid))
    }

    fn explanation(&self, acceptor: ActorId, choice: usize) -> String {
        let Self { ballot, promised, .. } = self;
        let old_value = self.other_value().map(SlotValue::short_label);
        match (choice, self.value.map(SlotValue::short_label)) {
            (REJECT, _) => {
                let trap = self.older_vote().map_or_else(String::new, |vote| {
                    format!(" Being above the accepted ballot, {}, is not enough.", vote.ballot)
                });
                format!("Ballot {ballot} is below the promise, {promised}, so {acceptor} rejects it.{trap}")
            }
            (_, None) => format!(
                "Ballot {ballot} is above the promise, {promised}, so {acceptor} promises it. Its reply reports {}.",
                old_value.map_or_else(
                    || "no value".to_owned(),
                    |old| format!("the {old}, which may have been chosen")
                )
            ),
            (SERVE, Some(value)) => {
                format!(
                    "A promise of {promised} rules out only lower ballots, so {acceptor} accepts the {value}{}.",
                    old_value.map_or_else(String::new, |old| format!(" in place of the {old}"))
                )
            }
            (_, Some(value)) => format!(
                "Ballot {ballot} is above the promise, {promised}, so {acceptor} accepts the {value}, even though it \
                 missed the Prepare. It stores only the last value that it accepted, so it must raise its promise too. \
                 Otherwise a lower ballot could replace the {value}."
            ),
        }
    }
}

pub(super) fn outcome(call: &Call<'_>) -> Option<usize> {
    let has_accepted = call.facts().any(|fact| matches!(fact, Fact::Accepts { .. }));
    let has_promised = call.facts().any(|fact| matches!(fact, Fact::Promised { .. }));
    Some(match (has_accepted, has_promised) {
        (false, false) => REJECT,
        (true, true) => ACCEPT_AND_PROMISE,
        _ => SERVE,
    })
}

pub(super) fn describe(call: &Call<'_>) -> Option<Question> {
    let acceptor = call.actor;
    let request = Request::of(call)?;
    let Request { proposer, ballot, promised, .. } = request;
    let wish = match request.value {
        Some(value) => format!("accept the {} in ballot {ballot}", value.short_label()),
        None => format!("promise ballot {ballot}"),
    };

    let sign = match ballot.cmp(&promised) {
        Less => "<",
        Equal => "=",
        Greater => ">",
    };
    let comparison = format!("ballot {ballot} {sign} promise {promised}");
    let after = request.panel(acceptor, node_after(call)?, &format!("{acceptor} after the request"));

    Some(Question {
        prompt: format!("You are the acceptor {acceptor}. {proposer} asks you to {wish}. What do you do?"),
        before: vec![request.panel(acceptor, node_before(call)?, &format!("{acceptor} and the request"))],
        choices: request.choices(),
        after: vec![after.with_note(&comparison, ItemStyle::Leader)],
        explanation: request.explanation(acceptor, outcome(call)?),
    })
}
