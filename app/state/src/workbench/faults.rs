//! Maps a fault's key or button and the selection to a command. The same button injects a fault and heals it.
//!
//! `actions::fault_controls` defines the entries in the menus of the selection's card.

use std::sync::Arc;

use actions::Selection;
use actions::command::MenuCommand;
use actions::fault_controls::{self, Control, LabFaults};
pub use actions::fault_controls::{
    DEFAULT_CLOCK_DRIFT_PPB, DEFAULT_CLOCK_JUMP, DEFAULT_SLOWDOWN_FACTOR, message_selector,
};
use sim::command::{ActorSelector, ClockChange, Command, DiskFaultOrRepair};
use sim::view::{ActorStatus, ActorView, ClusterView, InFlightMessageView};
use sim::{ActorId, Lab};

/// The message shown when the user presses the shortcut for a fault with nothing selected.
pub const FAULT_NEEDS_SELECTION_MESSAGE: &str = "Select a node first by clicking it or pressing its number";

/// The selector that names this actor in a command.
pub fn actor_selector(actor: ActorId) -> ActorSelector {
    ActorSelector::Actor(actor)
}

/// Returns the simulator commands that inject or heal a fault on the selected actors or link. `key` is the UI command that names
/// the fault, such as `CrashNode`.
///
/// # Errors
/// A message for the user, if the fault applies to nothing in the selection.
pub fn commands_for_fault_key(
    key: MenuCommand,
    selection: &Selection,
    view: &ClusterView,
    lab: &dyn Lab,
) -> Result<Vec<Command>, String> {
    if key == MenuCommand::HealAllFaults {
        return Ok(vec![Command::Heal(Vec::new())]);
    }
    if let (MenuCommand::PartitionNodes, Selection::Link(from, to)) = (key, selection) {
        return Ok(vec![partition_link_command(*from, *to)]);
    }
    let actors = selection.actors();
    if actors.is_empty() {
        return Err(FAULT_NEEDS_SELECTION_MESSAGE.to_owned());
    }
    if key == MenuCommand::PartitionNodes {
        return Ok(vec![toggle_partition_command(actors, view)]);
    }
    let each = actors
        .iter()
        .filter_map(|actor| view.actor(*actor))
        .filter_map(|actor| toggle_fault_command(key, actor, lab));
    let commands: Vec<Command> = each.collect();
    if commands.is_empty() {
        Err(format!("“{}” does not apply to the current selection", key.entry().label))
    } else {
        Ok(commands)
    }
}

/// Returns the simulator command that applies `key`, a UI command such as `CrashNode`, to `actor`. If that crash, pause, slowdown
/// or disk fault is already active, the command undoes it instead. `None` if the fault does not apply to this actor.
pub fn toggle_fault_command(key: MenuCommand, actor: &ActorView, lab: &dyn Lab) -> Option<Command> {
    let who = actor_selector(actor.id);
    let is_down = matches!(actor.status, ActorStatus::Down | ActorStatus::NotStarted);
    Some(match key {
        MenuCommand::CrashNode if actor.id.is_client() => return None,
        MenuCommand::CrashNode if is_down => Command::Restart(who),
        MenuCommand::CrashNode => Command::Crash { who, keep: None, torn: false },
        MenuCommand::PauseNode if is_down => return None,
        MenuCommand::PauseNode if actor.status == ActorStatus::Paused => Command::Resume(who),
        MenuCommand::PauseNode => Command::Pause { who, span: None },
        MenuCommand::SlowDownNode => Command::Slow {
            who,
            factor: if actor.slow > 1 { 1 } else { DEFAULT_SLOWDOWN_FACTOR },
            span: None,
        },
        MenuCommand::InjectClockFault => {
            Command::Clock { who, change: ClockChange::Step(DEFAULT_CLOCK_JUMP.0 as i64), span: None }
        }
        MenuCommand::InjectDiskFault if actor.id.is_client() => return None,
        MenuCommand::InjectDiskFault if !actor.disk.is_empty() => {
            Command::Disk { who, change: DiskFaultOrRepair::Healthy, span: None }
        }
        MenuCommand::InjectDiskFault => {
            Command::Disk { who, change: DiskFaultOrRepair::Slow(DEFAULT_SLOWDOWN_FACTOR), span: None }
        }
        MenuCommand::FireTimer if is_down || actor.id.is_client() => return None,
        MenuCommand::FireTimer => Command::Fire { who, timer: Arc::from(*lab.timers().first()?) },
        _ => return None,
    })
}

/// Returns the button label for `key`, a UI command that injects a fault, such as `CrashNode`. The label says what the button
/// would do to `actor` now, such as "Restart" for a crashed node.
pub fn fault_button_label(key: MenuCommand, actor: &ActorView) -> &'static str {
    match key {
        MenuCommand::CrashNode if matches!(actor.status, ActorStatus::Down) => "Restart",
        MenuCommand::CrashNode if matches!(actor.status, ActorStatus::NotStarted) => "Start",
        MenuCommand::PauseNode if actor.status == ActorStatus::Paused => "Resume",
        MenuCommand::SlowDownNode if actor.slow > 1 => "Normal speed",
        _ => key.entry().label,
    }
}

/// The command that partitions these actors from all other nodes, or heals a partition of which they are one side.
pub fn toggle_partition_command(actors: &[ActorId], view: &ClusterView) -> Command {
    let mut wanted = actors.to_vec();
    wanted.sort_unstable();
    let is_wanted =
        |side: &Vec<ActorId>| side.len() == wanted.len() && side.iter().all(|it| wanted.contains(it));
    let existing = view.broken.iter().find(|broken| {
        matches!(broken.mend, Command::Reconnect(_)) && !broken.one_way && broken.sides.iter().any(is_wanted)
    });
    match existing {
        Some(broken) => broken.mend.clone(),
        None => {
            Command::Partition { groups: vec![wanted.into_iter().map(actor_selector).collect()], span: None }
        }
    }
}

/// The command that blocks one link in both directions.
pub fn partition_link_command(from: ActorId, to: ActorId) -> Command {
    fault_controls::partition_command(vec![vec![from], vec![to]])
}

/// An item of a fault menu.
pub struct FaultMenuItem {
    /// The item's text.
    pub label: String,
    /// The simulator command to run when the user chooses this item.
    pub command: Command,
}

fn card_items(controls: Vec<Control>) -> Vec<FaultMenuItem> {
    controls
        .into_iter()
        .filter_map(|it| Some(FaultMenuItem { label: it.card?, command: it.command }))
        .collect()
}

/// The menu of clock faults.
pub fn clock_fault_menu(actor: ActorId) -> Vec<FaultMenuItem> {
    card_items(fault_controls::for_clock(actor))
}

/// The menu of disk faults.
pub fn disk_fault_menu(actor: ActorId) -> Vec<FaultMenuItem> {
    card_items(fault_controls::for_disk(actor, true))
}

/// Returns the menu of an actor's administrative commands and less common faults. Examples are a crash in the middle of a write, firing a timer, a timed
/// pause, holding back messages, and Byzantine behaviour. Clock and disk faults have their own menus.
pub fn advanced_actor_fault_menu(actor: ActorId, lab: &dyn Lab) -> Vec<FaultMenuItem> {
    let mut items = card_items(fault_controls::for_actor(actor, None, LabFaults::of(lab)));
    items.retain(|item| !matches!(item.command, Command::Clock { .. } | Command::Disk { .. }));
    operator_commands(actor, lab).chain(items).collect()
}

/// The lab's own commands that need no argument but the node, such as `leave n3`.
fn operator_commands(actor: ActorId, lab: &dyn Lab) -> impl Iterator<Item = FaultMenuItem> {
    let specs = lab
        .verbs()
        .iter()
        .filter(move |it| actor.is_node() && !it.client && it.usage.split(' ').count() == 2);
    specs.map(move |spec| FaultMenuItem {
        label: sim::kit::capitalized(&lab.names().title(sim::names::NameKind::LabCommand, spec.name)),
        command: Command::LabCommand {
            verb: spec.name.into(),
            who: actor_selector(actor),
            words: Default::default(),
        },
    })
}

impl crate::State {
    /// Whether menus list `command`. They leave out what a puzzle forbids, and repairs for a kind of fault that is not active.
    pub fn offers_command(&self, command: &Command) -> bool {
        let mut faults = self.playback.view().broken.iter().filter(|fault| !fault.pothole);
        match command {
            Command::Release(_)
            | Command::Link { quality: None, .. }
            | Command::Disk { change: DiskFaultOrRepair::Healthy, .. } => {
                faults.any(|fault| std::mem::discriminant(&fault.mend) == std::mem::discriminant(command))
            }
            Command::Hold(links)
                if faults.clone().any(|fault| fault.mend == Command::Release(links.clone())) =>
            {
                false
            }
            Command::Partition { .. } | Command::PartitionOneWay { .. }
                if faults.clone().any(
                    |fault| matches!(&fault.mend, Command::Reconnect(Some(cut)) if **cut == *command),
                ) =>
            {
                false
            }
            Command::PartitionOneWay { from, to, .. }
                if let ([ActorSelector::Actor(from)], [ActorSelector::Actor(to)]) = (&from[..], &to[..])
                    && faults.clone().any(|fault| !fault.one_way && separates(fault, *from, *to)) =>
            {
                false
            }
            Command::Heal(_) => faults.next().is_some(),
            Command::LabCommand { .. } | Command::Moves(_) => self.playback.validate_command(command).is_ok(),
            _ => !self.is_forbidden_by_puzzle(command),
        }
    }
}

/// Whether `fault` is a partition with `a` and `b` on different sides.
pub fn separates(fault: &sim::view::ActiveFault, a: ActorId, b: ActorId) -> bool {
    let sides_of = |id| (0..fault.sides.len()).filter(move |side| fault.sides[*side].contains(&id));
    matches!(fault.mend, Command::Reconnect(_))
        && sides_of(a).any(|one| sides_of(b).any(|other| one != other))
}

/// The menu of faults for a link.
pub fn link_fault_menu(from: ActorId, to: ActorId) -> Vec<FaultMenuItem> {
    card_items(fault_controls::for_link(from, to))
}

/// The menu of faults for an in-flight message.
pub fn message_fault_menu(flight: &InFlightMessageView, lab: &dyn Lab) -> Vec<FaultMenuItem> {
    card_items(fault_controls::for_message(flight, LabFaults::of(lab)))
}
