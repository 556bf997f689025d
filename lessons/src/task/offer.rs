//! Fits a control to the moment shown: whether it would do anything, and what it offers once its fault is active.

use run::Playback;
use sim::command::{ActorSelector, Command, LinkSelector, MessageSelector};
use sim::view::{ActiveFault, ActorStatus, ActorView, ClusterView};

use super::line::{ControlLine, Variant};
use crate::format::file::StepAction;

/// A button, or a label with a row of them.
#[derive(Clone, Debug, PartialEq)]
pub struct Control {
    /// The label's text before, between and after the words that have choices.
    pub phrases: Vec<String>,
    /// The captions of each such word's choices.
    pub choices: Vec<Vec<String>>,
    /// One for each combination of choices. The last word's choice varies fastest.
    pub offers: Vec<Offer>,
    /// They end the control's faults that are active.
    pub repairs: Vec<Offer>,
}

/// What one button does now.
#[derive(Clone, Debug, PartialEq)]
pub struct Offer {
    /// The whole label, such as `Buy the book at n3`.
    pub name: String,
    pub actions: Vec<StepAction>,
    pub availability: Availability,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Availability {
    Ready,
    /// Its fault is active, or its setting is the current one.
    InEffect,
    /// It would do nothing, for this reason.
    Blocked(String),
}

impl Control {
    pub(crate) fn new(line: ControlLine, playback: &Playback) -> Self {
        let mut offers = Vec::new();
        let mut repairs: Vec<Offer> = Vec::new();
        for Variant { name, actions } in line.variants {
            // What a later action finds depends on the earlier ones.
            let command = actions.first().and_then(|action| action.command_in(playback));
            let repair = command.as_ref().and_then(|command| repair(command, playback.view()));
            let availability = match (&command, &repair) {
                (Some(_), Some(_)) if actions.len() == 1 => Availability::InEffect,
                (Some(command), _) => availability(command, playback),
                (None, _) => Availability::Ready,
            };

            offers.push(Offer { name, actions, availability });
            let repair = repair.map(|command| Offer::of_command(&command));
            repairs.extend(repair.filter(|offer| !repairs.contains(offer)));
        }
        Self { phrases: line.phrases, choices: line.choices, offers, repairs }
    }

    pub fn all_offers(self) -> impl Iterator<Item = Offer> {
        self.offers.into_iter().chain(self.repairs)
    }
}

impl Offer {
    fn of_command(command: &Command) -> Self {
        let text = command.to_string();
        let name = sim::kit::capitalized(&text);
        Self {
            name,
            actions: vec![StepAction::Command { command: command.clone(), text }],
            availability: Availability::Ready,
        }
    }
}

impl StepAction {
    /// The simulator's command that this action issues, with current names.
    pub fn command_in(&self, playback: &Playback) -> Option<Command> {
        let mut command = self.command()?.clone();
        playback.lab().names().update_names(&mut command);
        Some(command)
    }
}

fn actor<'a>(who: &ActorSelector, view: &'a ClusterView) -> Option<&'a ActorView> {
    view.actor(who.actor()?)
}

/// The command that ends the fault that `command` injects, if that fault is active.
fn repair(command: &Command, view: &ClusterView) -> Option<Command> {
    let has_status = |who, status| actor(who, view).is_some_and(|actor| actor.status == status);
    let mend_of = |is_wanted: &dyn Fn(&ActiveFault) -> bool| {
        view.broken.iter().find(|fault| is_wanted(fault)).map(|fault| fault.mend.clone())
    };

    match command {
        Command::Crash { who, .. } if has_status(who, ActorStatus::Down) => {
            Some(Command::Restart(who.clone()))
        }
        Command::Pause { who, .. } if has_status(who, ActorStatus::Paused) => {
            Some(Command::Resume(who.clone()))
        }
        Command::Hold(links) => mend_of(&|fault| fault.mend == Command::Release(links.clone())),
        Command::Partition { groups, .. } => mend_of(&|fault| {
            let is_side = |group: &Vec<ActorSelector>| {
                fault.sides.iter().any(|side| {
                    side.len() == group.len()
                        && side.iter().all(|id| group.contains(&ActorSelector::Actor(*id)))
                })
            };
            matches!(fault.mend, Command::Reconnect(_)) && !fault.one_way && groups.iter().all(is_side)
        }),
        Command::PartitionOneWay { .. } => {
            mend_of(&|fault| matches!(&fault.mend, Command::Reconnect(Some(cut)) if **cut == *command))
        }
        _ => None,
    }
}

fn availability(command: &Command, playback: &Playback) -> Availability {
    let is_in_effect = match command {
        Command::Set { parameter, value } => {
            let mut changed = playback.parameters().clone();
            if let Err(error) = changed.assign(&format!("{parameter}={value}")) {
                return Availability::Blocked(error.to_string());
            }
            changed == *playback.parameters()
        }
        _ if let Err(error) = playback.validate_command(command) => {
            return Availability::Blocked(error.to_string());
        }
        Command::Byzantine { who, how, to, .. } if to.is_empty() => {
            let behaviour = if &**how == "off" { "" } else { &**how };
            actor(who, playback.view()).is_some_and(|actor| actor.lies == behaviour)
        }
        _ => false,
    };

    match obstacle(command, playback.view()) {
        _ if is_in_effect => Availability::InEffect,
        Some(reason) => Availability::Blocked(reason),
        None => Availability::Ready,
    }
}

/// Why a valid command would do nothing now.
fn obstacle(command: &Command, view: &ClusterView) -> Option<String> {
    let unless = |is_possible: bool, reason: &str| (!is_possible).then(|| reason.to_owned());
    let has_fault = |is_wanted: &dyn Fn(&Command) -> bool| {
        view.broken.iter().any(|fault| !fault.pothole && is_wanted(&fault.mend))
    };
    let is_running = |actor: &ActorView| matches!(actor.status, ActorStatus::Up | ActorStatus::Paused);

    match command {
        Command::Restart(who) => unless(!is_running(actor(who, view)?), &format!("{who} is already running")),
        Command::Resume(who) => {
            unless(actor(who, view)?.status == ActorStatus::Paused, &format!("{who} is not paused"))
        }
        Command::LabCommand { who, .. } if who.actor()?.is_client() => {
            unless(actor(who, view)?.waiting.is_none(), &format!("{who} is still waiting for a response"))
        }
        // Another node carries out a membership change, which is often about a node that is down.
        Command::LabCommand { verb, .. } if matches!(&**verb, "add" | "remove") => None,
        Command::Crash { who, .. }
        | Command::Pause { who, .. }
        | Command::Fire { who, .. }
        | Command::LabCommand { who, .. } => unless(is_running(actor(who, view)?), &format!("{who} is down")),
        Command::Drop(which)
        | Command::Deliver(which)
        | Command::Duplicate(which)
        | Command::Delay { which, .. }
        | Command::Tamper { which, .. } => unless(is_in_flight(which, view), "no such message is in flight"),
        Command::Release(links) => {
            let is_released = |held: &LinkSelector| held == links || *links == LinkSelector::All;
            let is_held = has_fault(&|mend| matches!(mend, Command::Release(held) if is_released(held)));
            unless(is_held || view.in_flight.iter().any(|flight| flight.held), "no messages are being held")
        }
        Command::Reconnect(_) => {
            unless(has_fault(&|mend| matches!(mend, Command::Reconnect(_))), "there is no partition")
        }
        Command::Heal(_) => unless(has_fault(&|_| true), "there is no fault to heal"),
        _ => None,
    }
}

/// Whether `which` may select a message. A role could be anyone's, so it matches every actor.
fn is_in_flight(which: &MessageSelector, view: &ClusterView) -> bool {
    let is_end = |end: &Option<ActorSelector>, id| {
        end.as_ref().and_then(ActorSelector::actor).is_none_or(|named| named == id)
    };
    let matches = view.in_flight.iter().filter(|flight| {
        !flight.waiting
            && is_end(&which.from, flight.from)
            && is_end(&which.to, flight.to)
            && which.kind.as_deref().is_none_or(|name| {
                run::format::request_types::recorded_kinds(name).any(|kind| kind == flight.kind)
            })
    });
    matches.count() as u64 >= u64::from(which.number)
}
