//! Explains why a command had no effect. This is called right after the command, while the state is unchanged.

use super::World;
use crate::command::moves::{ModeCommand, split_timer};
use crate::command::{ActorSelector, Command, built_in_program_refusal};
use crate::environment::groups::GroupPart;
use crate::kernel::partitions::MAX_PARTITIONS;
use crate::kernel::{ActorIndex, Kernel};
use crate::names::{DisplayNames, NameKind};
use crate::protocol::{Monitor as _, Protocol, display_names_for};
use crate::view::ActorStatus;

impl<P: Protocol> World<P> {
    /// Explains why `command` had no effect. `expanded_commands` is the same command with its sites and roles replaced by actor
    /// IDs.
    pub(super) fn explain_no_effect(&self, command: &Command, expanded_commands: &[Command]) -> String {
        let is_nobody = |who: &&ActorSelector| match who {
            ActorSelector::Site(name) => self.kernel.sites.members_of(name).is_empty(),
            ActorSelector::Role(role) => match GroupPart::parse(role) {
                Some((name, GroupPart::All)) => self.kernel.sites.groups().named(name).is_none(),
                Some((name, GroupPart::Followers)) => self.resolve_role(&format!("{name}.leader")).is_none(),
                _ => self.resolve_actor(who).is_none(),
            },
            who => self.resolve_actor(who).is_none(),
        };
        if let Some(who) = command.clone().selectors_mut().into_iter().map(|who| &*who).find(is_nobody) {
            return explain_unmatched_selector(&self.kernel, display_names_for::<P>(), command, who);
        }
        if let Some(reason) =
            expanded_commands.first().and_then(|first| explain_ineffective_move(&self.kernel, first))
        {
            return reason;
        }
        if let Some(reason) =
            expanded_commands.iter().find_map(|it| self.monitor.refusal(self.kernel.now(), it))
        {
            return reason;
        }
        match expanded_commands.first() {
            Some(Command::LabCommand { verb, who, words }) => {
                built_in_program_refusal::<P>(&self.parameters, verb, words)
                    .unwrap_or_else(|| self.explain_unhandled_lab_command(verb, who))
            }
            Some(Command::Set { parameter, value }) => match self.fixed_by_start(parameter, value) {
                Some(what) => {
                    format!("that would change {what} in mid-run. Change it at the start of the run instead")
                }
                None => "the setting already had that value".to_owned(),
            },
            Some(expanded_command) => {
                explain_ineffective_resolved_command(&self.kernel, display_names_for::<P>(), expanded_command)
            }
            None => NO_MATCHING_TARGET_TEXT.to_owned(),
        }
    }

    fn explain_unhandled_lab_command(&self, verb: &str, selector: &ActorSelector) -> String {
        let cluster = self.cluster();
        let does = self.resolve_actor(selector).and_then(|named| P::addressee(verb, named, &cluster));
        match does.and_then(|id| self.kernel.actor_index_of(id)) {
            Some(slot) => describe_actor_status(&self.kernel, slot),
            None => match P::roles().iter().find(|role| P::who(role, &cluster).is_none()) {
                Some(role) => {
                    format!(
                        "there was no {} to carry out the command",
                        display_names_for::<P>().title(NameKind::Role, role)
                    )
                }
                None => "no node could carry out the command".to_owned(),
            },
        }
    }
}

const NO_MATCHING_TARGET_TEXT: &str = "the command had nothing to act on";

/// Explains a command that had no effect because of the rules of move mode.
fn explain_ineffective_move(kernel: &Kernel, command: &Command) -> Option<String> {
    Some(match command {
        Command::Moves(ModeCommand::On { .. }) => "the run was already waiting for moves".to_owned(),
        Command::Moves(_) if kernel.move_mode.is_none() => "the run was not waiting for moves".to_owned(),
        Command::Moves(ModeCommand::Sync(node)) => format!("{node} had no sync in progress"),
        Command::Deliver(which) if kernel.move_mode.is_some() => kernel
            .obstacle_to(which)
            .map_or_else(|| "there was no such message".to_owned(), |obstacle| obstacle.to_string()),
        Command::Fire { who, .. } if kernel.move_mode.is_some() => {
            let actor = kernel.actor(kernel.resolve_actor(who)?);
            (actor.status == ActorStatus::Paused).then(|| format!("{} was paused", actor.id))?
        }
        _ => return None,
    })
}

/// Explains to the user why `selector`, the role, site or ID that `command` names as a target, matched no actor.
fn explain_unmatched_selector(
    kernel: &Kernel,
    names: DisplayNames,
    command: &Command,
    selector: &ActorSelector,
) -> String {
    let down = || kernel.actor_indices().find(|slot| kernel.actor(*slot).status == ActorStatus::Down);
    match selector {
        ActorSelector::Site(name) => format!("there was no site called {name} at that time"),
        ActorSelector::Role(role) if let Some((name, part)) = GroupPart::parse(role) => match part {
            _ if kernel.sites.groups().named(name).is_none() => format!("there was no group called {name}"),
            _ if matches!(command, Command::Restart(_)) => {
                format!("a crashed node has no role, so use its ID, or “restart @{name}.all”")
            }
            GroupPart::Follower => format!("{name} had no running follower at that time"),
            _ => format!("{name} had no leader at that time"),
        },
        ActorSelector::Role(_) | ActorSelector::RoleAt(..) if matches!(command, Command::Restart(_)) => {
            match down() {
                Some(slot) => {
                    format!(
                        "a crashed node has no role, so use its ID, as in “restart {}”",
                        kernel.actor_id(slot)
                    )
                }
                None => "no node was down".to_owned(),
            }
        }
        ActorSelector::Role(role) => {
            format!("there was no {} at that time", names.title(NameKind::Role, role))
        }
        ActorSelector::RoleAt(role, site) => {
            format!("there was no {} at site {site} at that time", names.title(NameKind::Role, role))
        }
        ActorSelector::Actor(id) => format!("there was no {id}"),
    }
}

fn describe_actor_status(kernel: &Kernel, slot: ActorIndex) -> String {
    let id = kernel.actor_id(slot);
    match kernel.actor(slot).status {
        ActorStatus::NotStarted => format!("{id} had not been started"),
        ActorStatus::Down => format!("{id} was down"),
        ActorStatus::Up | ActorStatus::Paused => format!("{id} was running"),
    }
}

fn explain_ineffective_resolved_command(
    kernel: &Kernel,
    names: DisplayNames,
    expanded_command: &Command,
) -> String {
    let of = |who: &ActorSelector, what: &str| {
        let id = kernel.resolve_actor(who).map(|slot| kernel.actor_id(slot).to_string());
        format!("{} {what}", id.unwrap_or_default())
    };
    let about = |who: &ActorSelector| {
        kernel
            .resolve_actor(who)
            .map_or_else(|| NO_MATCHING_TARGET_TEXT.to_owned(), |slot| describe_actor_status(kernel, slot))
    };
    match expanded_command {
        Command::Crash { who, .. } | Command::Pause { who, .. } | Command::Restart(who) => about(who),
        Command::Resume(who) => of(who, "was not paused"),
        Command::Slow { who, .. } => of(who, "was already running at that speed"),
        Command::Byzantine { who, .. } => of(who, "was not Byzantine"),
        Command::Fire { who, timer } => match split_timer(timer) {
            (name, 1) => of(who, &format!("had no {} timer running", names.title(NameKind::Timer, name))),
            (name, number) => of(
                who,
                &format!("had fewer than {number} {} timers running", names.title(NameKind::Timer, name)),
            ),
        },
        Command::Partition { groups, .. }
            if kernel.resolve_partition_sides(groups).iter().any(Vec::is_empty) =>
        {
            "one side of the partition was empty".to_owned()
        }
        Command::Partition { .. } | Command::PartitionOneWay { .. }
            if kernel.links.partitions.len() >= MAX_PARTITIONS =>
        {
            format!("there were already {MAX_PARTITIONS} partitions, which is the limit")
        }
        Command::Partition { .. } | Command::PartitionOneWay { .. } => {
            "that partition already existed".to_owned()
        }
        Command::Reconnect(None) => "there was no partition".to_owned(),
        Command::Reconnect(Some(_)) => "there was no such partition".to_owned(),
        Command::Release(_) => "no messages were being held".to_owned(),
        Command::Drop(_)
        | Command::Delay { .. }
        | Command::Deliver(_)
        | Command::Duplicate(_)
        | Command::DropNext { .. } => "there was no such message".to_owned(),
        Command::Tamper { which, .. } => match kernel.resolve_message_handle(which) {
            Some(_) => "that message cannot be tampered with in that way".to_owned(),
            None => "there was no such message".to_owned(),
        },
        Command::Site { name, .. } => format!("those nodes were already at site {name}"),
        Command::Apart { sites, .. } => {
            match sites.iter().find(|site| kernel.sites.members_of(site).is_empty()) {
                Some(name) => format!("there was no site called {name} at that time"),
                None => "the sites already had that latency".to_owned(),
            }
        }
        _ => NO_MATCHING_TARGET_TEXT.to_owned(),
    }
}
