//! Maps a fault's key or button and the selection to a command. The same button injects a fault and heals it.

use std::sync::Arc;

use sim::command::{ActorSelector, ClockChange, Command, DiskFaultOrRepair, LinkSelector, MessageSelector};
use sim::names::NameKind;
use sim::view::{ActorStatus, ActorView, ClusterView, InFlightMessageView};
use sim::{ActorId, Lab, Span};

use crate::action::Selection;
use crate::command::Command as Key;

/// The default slowdown factor for a node or a disk.
pub const DEFAULT_SLOWDOWN_FACTOR: u32 = 10;
/// The default size of a clock jump.
pub const DEFAULT_CLOCK_JUMP: Span = Span::millis(200);
/// The default clock drift, in parts per billion.
pub const DEFAULT_CLOCK_DRIFT_PPB: i64 = 200_000;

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
    key: Key,
    selection: &Selection,
    view: &ClusterView,
    lab: &dyn Lab,
) -> Result<Vec<Command>, String> {
    if key == Key::HealAllFaults {
        return Ok(vec![Command::Heal(Vec::new())]);
    }
    if let (Key::PartitionNodes, Selection::Link(from, to)) = (key, selection) {
        return Ok(vec![partition_link_command(*from, *to)]);
    }
    let actors = selection.actors();
    if actors.is_empty() {
        return Err(FAULT_NEEDS_SELECTION_MESSAGE.to_owned());
    }
    if key == Key::PartitionNodes {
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
pub fn toggle_fault_command(key: Key, actor: &ActorView, lab: &dyn Lab) -> Option<Command> {
    let who = actor_selector(actor.id);
    let is_down = matches!(actor.status, ActorStatus::Down | ActorStatus::NotStarted);
    Some(match key {
        Key::CrashNode if actor.id.is_client() => return None,
        Key::CrashNode if is_down => Command::Restart(who),
        Key::CrashNode => Command::Crash { who, keep: None, torn: false },
        Key::PauseNode if is_down => return None,
        Key::PauseNode if actor.status == ActorStatus::Paused => Command::Resume(who),
        Key::PauseNode => Command::Pause { who, span: None },
        Key::SlowDownNode => Command::Slow {
            who,
            factor: if actor.slow > 1 { 1 } else { DEFAULT_SLOWDOWN_FACTOR },
            span: None,
        },
        Key::InjectClockFault => {
            Command::Clock { who, change: ClockChange::Step(DEFAULT_CLOCK_JUMP.0 as i64), span: None }
        }
        Key::InjectDiskFault if actor.id.is_client() => return None,
        Key::InjectDiskFault if !actor.disk.is_empty() => {
            Command::Disk { who, change: DiskFaultOrRepair::Healthy, span: None }
        }
        Key::InjectDiskFault => {
            Command::Disk { who, change: DiskFaultOrRepair::Slow(DEFAULT_SLOWDOWN_FACTOR), span: None }
        }
        Key::FireTimer if is_down || actor.id.is_client() => return None,
        Key::FireTimer => Command::Fire { who, timer: Arc::from(*lab.timers().first()?) },
        _ => return None,
    })
}

/// Returns the button label for `key`, a UI command that injects a fault, such as `CrashNode`. The label says what the button
/// would do to `actor` now, such as "Restart" for a crashed node.
pub fn fault_button_label(key: Key, actor: &ActorView) -> &'static str {
    match key {
        Key::CrashNode if matches!(actor.status, ActorStatus::Down) => "Restart",
        Key::CrashNode if matches!(actor.status, ActorStatus::NotStarted) => "Start",
        Key::PauseNode if actor.status == ActorStatus::Paused => "Resume",
        Key::SlowDownNode if actor.slow > 1 => "Normal speed",
        _ => key.entry().label,
    }
}

/// The command that partitions these actors from all other nodes, or heals exactly that partition if it exists.
pub fn toggle_partition_command(actors: &[ActorId], view: &ClusterView) -> Command {
    let mut wanted = actors.to_vec();
    wanted.sort_unstable();
    let existing = view.broken.iter().find(|broken| {
        let mut side = broken.sides.first().cloned().unwrap_or_default();
        side.sort_unstable();
        matches!(broken.mend, Command::Mend(_)) && !broken.one_way && side == wanted
    });
    match existing {
        Some(broken) => broken.mend.clone(),
        None => Command::Cut { groups: vec![wanted.into_iter().map(actor_selector).collect()], span: None },
    }
}

/// The command that blocks one link in both directions.
pub fn partition_link_command(from: ActorId, to: ActorId) -> Command {
    Command::Cut { groups: vec![vec![actor_selector(from)], vec![actor_selector(to)]], span: None }
}

/// An item of a fault menu.
pub struct FaultMenuItem {
    /// The item's text.
    pub label: String,
    /// The simulator command to run when the user chooses this item.
    pub command: Command,
}

fn menu_item(label: impl Into<String>, command: Command) -> FaultMenuItem {
    FaultMenuItem { label: label.into(), command }
}

/// The menu of clock faults.
pub fn clock_fault_menu(actor: ActorId) -> Vec<FaultMenuItem> {
    let step = |nanos: i64| Command::Clock {
        who: actor_selector(actor),
        change: ClockChange::Step(nanos),
        span: None,
    };
    let drift =
        |ppb: i64| Command::Clock { who: actor_selector(actor), change: ClockChange::Drift(ppb), span: None };
    vec![
        menu_item("Jump forward 200 ms", step(DEFAULT_CLOCK_JUMP.0 as i64)),
        menu_item("Jump back 200 ms", step(-(DEFAULT_CLOCK_JUMP.0 as i64))),
        menu_item("Jump forward 5 s", step(5_000_000_000)),
        menu_item("Jump back 5 s", step(-5_000_000_000)),
        menu_item("Drift 200 ppm fast", drift(DEFAULT_CLOCK_DRIFT_PPB)),
        menu_item("Drift 200 ppm slow", drift(-DEFAULT_CLOCK_DRIFT_PPB)),
        menu_item("Drift 10 % fast", drift(100_000_000)),
        menu_item("Drift 10 % slow", drift(-100_000_000)),
        menu_item("Stop drifting", drift(0)),
    ]
}

/// The menu of disk faults.
pub fn disk_fault_menu(actor: ActorId) -> Vec<FaultMenuItem> {
    let disk = |change| Command::Disk { who: actor_selector(actor), change, span: None };
    vec![
        menu_item("10 times slower", disk(DiskFaultOrRepair::Slow(DEFAULT_SLOWDOWN_FACTOR))),
        menu_item("100 times slower", disk(DiskFaultOrRepair::Slow(100))),
        menu_item("Fail every write", disk(DiskFaultOrRepair::FailWritesAndSyncs)),
        menu_item("Fill the disk", disk(DiskFaultOrRepair::Full)),
        menu_item("Corrupt the latest write", disk(DiskFaultOrRepair::CorruptLatestDurableWrite)),
        menu_item("Wipe the disk", disk(DiskFaultOrRepair::Wipe)),
        menu_item("Repair the disk", disk(DiskFaultOrRepair::Healthy)),
    ]
}

/// Returns the menu of an actor's less common faults. Examples are a crash in the middle of a write, firing a timer, a timed
/// pause, holding back messages, and Byzantine behaviour. Clock and disk faults have their own menus.
pub fn advanced_actor_fault_menu(actor: ActorId, lab: &dyn Lab) -> Vec<FaultMenuItem> {
    let mut choices = Vec::new();
    let me = || actor_selector(actor);
    if actor.is_node() {
        choices.push(menu_item(
            "Crash and lose unsynced writes",
            Command::Crash { who: me(), keep: Some(0), torn: false },
        ));
        choices.push(menu_item(
            "Crash in the middle of a write",
            Command::Crash { who: me(), keep: None, torn: true },
        ));
        for timer in lab.timers() {
            let command = Command::Fire { who: me(), timer: Arc::from(*timer) };
            choices.push(menu_item(
                format!("Fire the {} timer", lab.names().title(NameKind::Timer, timer)),
                command,
            ));
        }
    }
    let span = Some(Span::millis(300));
    choices.push(menu_item("Pause for 300 ms", Command::Pause { who: me(), span }));
    choices.push(menu_item(
        "Slow down for 2 s",
        Command::Slow { who: me(), factor: DEFAULT_SLOWDOWN_FACTOR, span: Some(Span::secs(2)) },
    ));
    choices.push(menu_item("Hold messages", Command::Hold(LinkSelector::Of(me()))));
    choices.push(menu_item("Release held messages", Command::Release(LinkSelector::Of(me()))));
    if actor.is_node() {
        for lie in lab.lies() {
            let command = Command::Lie { who: me(), how: Arc::from(*lie), to: Vec::new(), span: None };
            choices.push(menu_item(
                format!("Turn Byzantine ({})", lab.names().title(NameKind::ByzantineBehaviour, lie)),
                command,
            ));
        }
        choices.push(menu_item("Heal this node", Command::Heal(vec![me()])));
    }
    choices
}

/// The menu of faults for a link.
pub fn link_fault_menu(from: ActorId, to: ActorId) -> Vec<FaultMenuItem> {
    let (a, b) = (|| actor_selector(from), || actor_selector(to));
    let one_way = |from, to| Command::CutOneWay { from: vec![from], to: vec![to], span: None };
    let quality = |quality| Command::Link { links: LinkSelector::Both(a(), b()), quality, span: None };
    let loss = |loss| Some(sim::command::LinkQualityOverrides { loss: Some(loss), ..Default::default() });
    let delay =
        Some(sim::command::LinkQualityOverrides { delay: Some(Span::millis(100)), ..Default::default() });
    let twice = Some(sim::command::LinkQualityOverrides { duplicate: Some(5_000), ..Default::default() });
    let reorder = Some(sim::command::LinkQualityOverrides { reorder: Some(5_000), ..Default::default() });
    vec![
        menu_item("Partition", partition_link_command(from, to)),
        menu_item(format!("Block only {from} to {to}"), one_way(a(), b())),
        menu_item(format!("Block only {to} to {from}"), one_way(b(), a())),
        menu_item("Drop 10 % of messages", quality(loss(1_000))),
        menu_item("Drop 50 % of messages", quality(loss(5_000))),
        menu_item("Add 100 ms of latency", quality(delay)),
        menu_item("Duplicate 50 % of messages", quality(twice)),
        menu_item("Reorder messages", quality(reorder)),
        menu_item("Hold messages", Command::Hold(LinkSelector::Both(a(), b()))),
        menu_item("Release held messages", Command::Release(LinkSelector::Both(a(), b()))),
        menu_item("Restore link quality", quality(None)),
    ]
}

/// The selector that names this in-flight message in a command.
pub fn message_selector(flight: &InFlightMessageView) -> MessageSelector {
    MessageSelector {
        from: Some(actor_selector(flight.from)),
        to: Some(actor_selector(flight.to)),
        kind: Some(Arc::from(flight.kind)),
        number: flight.number,
    }
}

/// The menu of faults for an in-flight message.
pub fn message_fault_menu(flight: &InFlightMessageView, lab: &dyn Lab) -> Vec<FaultMenuItem> {
    let which = || message_selector(flight);
    let mut choices = vec![
        menu_item("Drop", Command::Drop(which())),
        menu_item("Deliver now", Command::Deliver(which())),
        menu_item("Delay by 50 ms", Command::Delay { which: which(), by: Span::millis(50) }),
        menu_item("Delay by 500 ms", Command::Delay { which: which(), by: Span::millis(500) }),
        menu_item("Duplicate", Command::Duplicate(which())),
        menu_item("Drop the next 3 messages of this type", Command::DropNext { count: 3, which: which() }),
    ];
    for how in lab.lies() {
        let label = format!("Tamper ({})", lab.names().title(NameKind::ByzantineBehaviour, how));
        choices.push(menu_item(label, Command::Bend { which: which(), how: Arc::from(*how) }));
    }
    choices
}

crate::deprecated::aliases!(state::faults);
