//! Validates a command against a lab: the actors and names that it mentions must exist. Lessons, links and scripts are
//! validated once, before they run. It is not an error if a valid command later has no effect.

use super::error::excerpt;
use super::{ActorSelector, Command, CommandError, TimedCommand};
use crate::command::moves::{self, ModeCommand};
use crate::environment::groups::{GroupPart, Groups};
use crate::ids::ActorId;
use crate::lab::code::ProgramTimers;
use crate::lab::info::{ActorCounts, CommandSpec};
use crate::lab::parameter::{ParameterError, Parameters};
use crate::names::{DisplayNames, NameKind};
use crate::protocol::{Protocol, Timer};
use std::sync::Arc;
use text::spelling::closest_match;

/// Validates a command against a lab with these parameters.
///
/// # Errors
/// Says what is missing and what exists instead: `there is no node n6 (this run has n1 to n5)`.
pub fn validate_command<P: Protocol>(command: &Command, parameters: &Parameters) -> Result<(), CommandError> {
    build_command_validator::<P>(parameters, None).check_command_with_former_names(command)
}

/// Like [`validate_command`], but also requires each site to be defined by the lab or by a command in `run_commands`, and refuses
/// a request that the lab's built-in program cannot serve.
///
/// Use this only for newly typed commands. A saved list stays valid if the command that defined a site is removed; commands
/// for that site then have no effect.
///
/// # Errors
/// As for [`validate_command`], or if a site does not exist.
pub fn validate_command_in_run<P: Protocol>(
    command: &Command,
    parameters: &Parameters,
    run_commands: &[TimedCommand],
) -> Result<(), CommandError> {
    let first = P::sites(&P::settings(parameters));
    let mut sites: Vec<&str> = first.iter().map(|(name, _)| &**name).collect();
    for command in run_commands.iter().map(|timed| &timed.command).chain([command]) {
        match command {
            Command::Site { name, .. } if !sites.contains(&&**name) => sites.push(name),
            _ => {}
        }
    }
    let validator = CommandValidator {
        lab_command_validator: |parameters, verb, words| {
            P::check_verb_under(&P::settings(parameters), verb, words)?;
            built_in_program_refusal::<P>(parameters, verb, words).map_or(Ok(()), Err)
        },
        may_be_move: run_commands.iter().any(|timed| ModeCommand::of(&timed.command).is_some()),
        ..build_command_validator::<P>(parameters, Some(&sites))
    };
    validator.check_command_with_former_names(command)
}

/// Returns why the lab's built-in program cannot serve a request, if the nodes run that program and it cannot. A learner's own
/// program receives every request, because it may know more of them.
pub(crate) fn built_in_program_refusal<P: Protocol>(
    parameters: &Parameters,
    verb: &str,
    words: &[Arc<str>],
) -> Option<String> {
    P::code(parameters).filter(|_| parameters.code().is_none() && !P::RUNS_SQL)?;
    P::unsupported_request(&P::settings(parameters), verb, words)
}

fn build_command_validator<'a, P: Protocol>(
    parameters: &'a Parameters,
    site_names: Option<&'a [&'a str]>,
) -> CommandValidator<'a> {
    CommandValidator {
        actor_counts: P::population(&P::settings(parameters)),
        parameters,
        display_names: crate::protocol::display_names_under::<P>(parameters),
        role_ids: P::roles(),
        timer_ids: P::timers(),
        all_timer_ids: P::Timer::all_names(),
        may_be_move: true,
        timers_of_user_program: P::program_timers,
        reason_client_cannot_send: |parameters, client| {
            P::reason_client_cannot_request(&P::settings(parameters), client)
        },
        byzantine_behaviours: P::lies(),
        lab_commands: P::variant(parameters).map_or(P::verbs(), |lab| lab.verbs),
        lab_command_validator: |parameters, verb, words| {
            P::check_verb_under(&P::settings(parameters), verb, words)
        },
        site_names,
        groups: |parameters| P::sites(&P::settings(parameters)).groups().clone(),
        are_groups_editable: |parameters| P::code(parameters).is_some() && P::variant(parameters).is_none(),
    }
}

type LabCommandValidator = fn(&Parameters, &str, &[Arc<str>]) -> Result<(), String>;

/// Validates commands against the actors and names that exist in a lab.
struct CommandValidator<'a> {
    actor_counts: ActorCounts,
    parameters: &'a Parameters,
    display_names: DisplayNames,
    role_ids: &'static [&'static str],
    timer_ids: &'static [&'static str],
    all_timer_ids: &'static [&'static str],
    /// Whether the command may run in move mode, in which any pending timer can be fired.
    may_be_move: bool,
    timers_of_user_program: fn(&Parameters) -> Option<ProgramTimers>,
    reason_client_cannot_send: fn(&Parameters, ActorId) -> Option<String>,
    byzantine_behaviours: &'static [&'static str],
    lab_commands: &'static [CommandSpec],
    lab_command_validator: LabCommandValidator,
    /// The names of the sites (locations, such as data centres) that the run defines. `None` when validating saved commands,
    /// which may name sites that no longer exist.
    site_names: Option<&'a [&'a str]>,
    groups: fn(&Parameters) -> Groups,
    /// Whether the learner's program declares the groups, so that a saved command may name one that no longer exists.
    are_groups_editable: fn(&Parameters) -> bool,
}

impl CommandValidator<'_> {
    fn check_command_with_former_names(&self, command: &Command) -> Result<(), CommandError> {
        let mut command = command.clone();
        self.display_names.update_names(&mut command);
        self.check_command(&command)
    }

    fn check_known_name(&self, kind: NameKind, name: &str, ids: &[&'static str]) -> Result<(), CommandError> {
        if ids.contains(&name) {
            return Ok(());
        }
        let what = match kind {
            NameKind::ByzantineBehaviour => "Byzantine behaviour",
            NameKind::Timer => "timer",
            _ => "role",
        };
        let near = closest_match(name, ids.iter().copied()).map(str::to_owned);
        Err(CommandError::NoSuch { what, name: excerpt(name), known: describe_what_lab_offers(ids), near })
    }

    fn check_command(&self, command: &Command) -> Result<(), CommandError> {
        match command {
            Command::Crash { who, .. } => self.check_is_node("crash", who),
            Command::Restart(who) => self.check_is_node("restart", who),
            Command::Disk { who, .. } => self.check_is_node("disk", who),
            Command::Byzantine { how, .. } if &**how == "off" => self.check_selectors(command),
            Command::Byzantine { how, .. } | Command::Tamper { how, .. } => {
                self.check_selectors(command)?;
                self.check_known_name(NameKind::ByzantineBehaviour, how, self.byzantine_behaviours)
            }
            Command::Fire { who, timer } => {
                self.check_selector(who)?;
                self.check_timer(moves::split_timer(timer).0)
            }
            Command::Set { parameter, value } => self.check_parameter_assignment(parameter, value),
            Command::Moves(command) => self.check_mode_command(*command),
            Command::LabCommand { verb, who, words } => self.check_lab_command(verb, who, words),
            Command::Site { name, who } => {
                if self.role_ids.contains(&&**name) {
                    let expected = "a site name that is not also a role, such as east";
                    let (command, found) = ("site".to_owned(), excerpt(name));
                    return Err(CommandError::Word { command, place: 2, found, expected, near: None });
                }
                who.iter().try_for_each(|who| self.check_actor_exists(*who))
            }
            Command::Apart { sites, .. } => sites.iter().try_for_each(|site| self.check_site(site)),
            Command::Drop(_)
            | Command::DropNext { .. }
            | Command::Delay { .. }
            | Command::Deliver(_)
            | Command::Duplicate(_) => self.check_message_ends(command),
            _ => self.check_selectors(command),
        }
    }

    fn check_mode_command(&self, command: ModeCommand) -> Result<(), CommandError> {
        if self.parameters.code().is_some_and(crate::ProgramSource::is_external) {
            let reason = "an external program or its recording cannot wait for moves. Use a built-in lab, or a program \
                          in Python or Rhai";
            return Err(CommandError::Verb { verb: moves::KEYWORD.to_owned(), reason: reason.to_owned() });
        }
        match command {
            ModeCommand::Sync(node) => self.check_is_node("moves sync", &ActorSelector::Actor(node)),
            ModeCommand::On { .. } | ModeCommand::Off => Ok(()),
        }
    }

    /// Checks that `name` is one of the lab's timers, or one that the learner's program sets. If the nodes run such a program,
    /// any name is accepted in a saved command, so that a saved run stays valid when the program renames a timer. Any name is
    /// also accepted if the program computes its timer names.
    fn check_timer(&self, name: &str) -> Result<(), CommandError> {
        if self.may_be_move && self.all_timer_ids.contains(&name) {
            return Ok(());
        }
        let Some(ProgramTimers { literal_timer_names, has_computed_timer_names }) =
            (self.timers_of_user_program)(self.parameters)
        else {
            return self.check_known_name(NameKind::Timer, name, self.timer_ids);
        };
        let literal_timer_names: Vec<&str> = literal_timer_names.iter().map(String::as_str).collect();
        if self.may_be_move
            || has_computed_timer_names
            || literal_timer_names.contains(&name)
            || self.timer_ids.contains(&name)
        {
            return Ok(());
        }
        let known = if literal_timer_names.is_empty() {
            "the program sets no timers".to_owned()
        } else {
            format!("the program's timers are {}", literal_timer_names.join(", "))
        };
        let near =
            closest_match(name, literal_timer_names.iter().chain(self.timer_ids).copied()).map(str::to_owned);
        Err(CommandError::NoSuch { what: "timer", name: excerpt(name), known, near })
    }

    fn check_selector(&self, selector: &ActorSelector) -> Result<(), CommandError> {
        match selector {
            ActorSelector::Actor(id) => self.check_actor_exists(*id),
            ActorSelector::Role(role) if let Some((group, part)) = role.split_once('.') => {
                self.check_group_selector(group, part)
            }
            ActorSelector::Role(role) => {
                self.check_known_name(NameKind::Role, role, self.role_ids).map_err(|error| {
                    self.group_hint(role).map_or(error, |known| CommandError::NoSuch {
                        what: "role",
                        name: excerpt(role),
                        known,
                        near: None,
                    })
                })
            }
            ActorSelector::Site(name) => self.check_site(name),
            ActorSelector::RoleAt(role, site) => self
                .check_known_name(NameKind::Role, role, self.role_ids)
                .and_then(|()| self.check_site(site)),
        }
    }

    fn check_group_selector(&self, group: &str, part: &str) -> Result<(), CommandError> {
        let parts = GroupPart::WORDS.map(|(word, _)| word);
        if !parts.contains(&part) {
            let (known, near) =
                (format!("a group has {}", parts.join(", ")), closest_match(part, parts).map(str::to_owned));
            return Err(CommandError::NoSuch { what: "role", name: excerpt(part), known, near });
        }
        let groups = (self.groups)(self.parameters);
        let is_excused = self.site_names.is_none() && (self.are_groups_editable)(self.parameters);
        if is_excused || groups.named(group).is_some() {
            return Ok(());
        }
        let names: Vec<&str> = groups.iter().map(|it| &*it.name).collect();
        let (known, near) = (
            describe_what_lab_offers(&names),
            closest_match(group, names.iter().copied()).map(str::to_owned),
        );
        Err(CommandError::NoSuch { what: "group", name: excerpt(group), known, near })
    }

    /// Says how to select a group's nodes, if `name` is a group's.
    fn group_hint(&self, name: &str) -> Option<String> {
        let is_group = (self.groups)(self.parameters).named(name).is_some();
        is_group.then(|| format!("{name} is a group, so write @{name}.all or @{name}.leader"))
    }

    /// A message has one sender and one receiver, so its selector cannot name several members of a group.
    fn check_message_ends(&self, command: &Command) -> Result<(), CommandError> {
        for who in command.actors() {
            if let ActorSelector::Role(role) = &who
                && let Some((group, _)) = GroupPart::parse(role).filter(|(_, part)| part.is_plural())
            {
                let known =
                    format!("a message is between two nodes, so use @{group}.leader or @{group}.follower");
                return Err(CommandError::NoSuch { what: "node", name: who.to_string(), known, near: None });
            }
        }
        self.check_selectors(command)
    }

    fn check_site(&self, name: &str) -> Result<(), CommandError> {
        let known = match self.site_names {
            _ if self.role_ids.contains(&name) => format!("{name} is a role, so write @{name}"),
            None => return Ok(()),
            Some(sites) if sites.contains(&name) => return Ok(()),
            Some(_) if let Some(hint) = self.group_hint(name) => hint,
            Some(_) if self.role_ids.contains(&self.display_names.current_id(NameKind::Role, name)) => {
                format!("{name} is a role, so write @{name}")
            }
            Some([]) => "there are no sites yet; “site east n1 n2” creates one".to_owned(),
            Some(sites) => describe_what_lab_offers(sites),
        };
        let near =
            closest_match(name, self.site_names.unwrap_or_default().iter().copied()).map(str::to_owned);
        Err(CommandError::NoSite { name: excerpt(name), known, near })
    }

    fn check_actor_exists(&self, actor: ActorId) -> Result<(), CommandError> {
        let ActorCounts { nodes, spares, clients } = self.actor_counts;
        let (first, most) =
            if actor.is_client() { ('c', clients) } else { ('n', nodes.saturating_add(spares)) };
        if (1..=most).contains(&actor.number()) {
            return Ok(());
        }
        let there = match most {
            0 => "this run has none".to_owned(),
            1 => format!("this run has only {first}1"),
            most => format!("this run has {first}1 to {first}{most}"),
        };
        Err(CommandError::Nobody { who: actor, there })
    }

    fn check_is_node(&self, command: &str, selector: &ActorSelector) -> Result<(), CommandError> {
        self.check_actor_kind(command, selector, false)
    }

    /// Checks that `selector` is valid and, if it is an actor ID, that it names a client when `expects_client` is true and a node
    /// otherwise. A role passes either way, because it is resolved only at run time. `command` is for the error message.
    fn check_actor_kind(
        &self,
        command: &str,
        selector: &ActorSelector,
        expects_client: bool,
    ) -> Result<(), CommandError> {
        self.check_selector(selector)?;
        match selector {
            ActorSelector::Actor(id) if id.is_client() != expects_client => {
                Err(CommandError::WrongKind { command: command.to_owned(), who: *id })
            }
            _ => Ok(()),
        }
    }

    fn check_selectors(&self, command: &Command) -> Result<(), CommandError> {
        command.actors().iter().try_for_each(|who| self.check_selector(who))
    }

    fn check_parameter_assignment(&self, parameter: &str, value: &str) -> Result<(), CommandError> {
        let (_, spec) = self.parameters.find(parameter)?;
        if !spec.live {
            return Err(ParameterError::Fixed(spec.id.to_owned()).into());
        }
        self.parameters.parse_value(spec, value)?;
        Ok(())
    }

    fn check_lab_command(
        &self,
        verb: &str,
        target: &ActorSelector,
        args: &[Arc<str>],
    ) -> Result<(), CommandError> {
        let Some(found) = self.lab_commands.iter().find(|known| known.name == verb) else {
            let own = self.lab_commands.iter().map(|known| known.name);
            let args: Vec<&str> = own.chain(super::KERNEL_COMMAND_IDS.iter().copied()).collect();
            let near = closest_match(verb, args.iter().copied()).map(str::to_owned);
            let known = describe_what_lab_offers(&args);
            return Err(CommandError::NoSuch { what: "command", name: excerpt(verb), known, near });
        };
        self.check_actor_kind(verb, target, found.client)?;
        let refused = |reason| CommandError::Verb { verb: verb.to_owned(), reason };
        if let ActorSelector::Actor(client) = target
            && let Some(reason) = (self.reason_client_cannot_send)(self.parameters, *client)
        {
            return Err(refused(reason));
        }
        // Roles in the arguments are resolved at run time, so validate with n1 as a placeholder.
        let resolved = super::resolve_roles_in_args(args, &|target| match target {
            ActorSelector::Role(role) if let Some((_, part)) = GroupPart::parse(role) => {
                (!part.is_plural() && self.check_selector(target).is_ok()).then_some(ActorId::node(1))
            }
            ActorSelector::Role(role) | ActorSelector::RoleAt(role, _) => {
                self.role_ids.contains(&&**role).then_some(ActorId::node(1))
            }
            _ => None,
        });
        (self.lab_command_validator)(self.parameters, verb, &resolved).map_err(refused)
    }
}

fn describe_what_lab_offers(names: &[&str]) -> String {
    if names.is_empty() {
        "this lab has none".to_owned()
    } else {
        format!("this lab has {}", names.join(", "))
    }
}
