//! Every entry of the fault menus: its command, and where and under what label it is offered.
//!
//! The selection's card, the command palette and the canvas's context menu are all built from these lists, in this order.

use std::sync::Arc;

use sim::command::{
    ActorSelector, ClockChange, Command, DiskFaultOrRepair, LinkQualityOverrides, LinkSelector,
    MessageSelector,
};
use sim::names::{DisplayNames, NameKind};
use sim::view::{ActorStatus, ActorView, InFlightMessageView};
use sim::{ActorId, ClusterView, Lab, Span};

use crate::icon::Icon;

/// The default slowdown factor for a node or a disk.
pub const DEFAULT_SLOWDOWN_FACTOR: u32 = 10;
/// The default size of a clock jump.
pub const DEFAULT_CLOCK_JUMP: Span = Span::millis(200);
/// The default clock drift, in parts per billion.
pub const DEFAULT_CLOCK_DRIFT_PPB: i64 = 200_000;

/// A command that injects or heals a fault, and the menus that offer it.
pub struct Control {
    pub command: Command,
    /// Its label on the selection's card, if it is there.
    pub card: Option<String>,
    /// Its row and label in the context menu, if it is there.
    pub menu: Option<(Row, String)>,
}

/// The icon and heading of a row in the context menu. Controls with the same heading share a row.
#[derive(Clone, Copy)]
pub struct Row(pub Icon, pub &'static str);

const CRASH: Row = Row(Icon::Lightning, "Crash");
const PAUSE: Row = Row(Icon::Pause, "Pause");
const SITE: Row = Row(Icon::Scissors, "All nodes at this site");
const CLOCK: Row = Row(Icon::Clock, "Clock");
const DISK: Row = Row(Icon::Disk, "Disk");
const TIMERS: Row = Row(Icon::NextEvent, "Fire timer now");
const BYZANTINE: Row = Row(Icon::Question, "Byzantine");
const QUALITY: Row = Row(Icon::Lightning, "Link quality");
const MESSAGES: Row = Row(Icon::Hand, "Messages");
const TAMPER: Row = Row(Icon::Question, "Tamper");

/// A row with no heading, which a control has to itself.
fn alone(icon: Icon) -> Row {
    Row(icon, "")
}

fn control(command: Command) -> Control {
    Control { command, card: None, menu: None }
}

impl Control {
    fn card(self, label: &str) -> Self {
        Self { card: Some(label.to_owned()), ..self }
    }

    fn menu(self, row: Row, label: &str) -> Self {
        self.menu_if(true, row, label)
    }

    fn menu_if(self, applies: bool, row: Row, label: &str) -> Self {
        Self { menu: applies.then(|| (row, label.to_owned())), ..self }
    }

    fn card_and_menu(self, icon: Icon, label: &str) -> Self {
        self.card(label).menu(alone(icon), label)
    }
}

/// The IDs of a lab's timers and Byzantine behaviours, and their titles.
#[derive(Clone, Copy)]
pub struct LabFaults<'a> {
    pub timers: &'a [&'static str],
    pub lies: &'a [&'static str],
    pub names: DisplayNames,
}

impl<'a> LabFaults<'a> {
    pub fn of(lab: &'a dyn Lab) -> Self {
        Self { timers: lab.timers(), lies: lab.lies(), names: lab.names() }
    }
}

/// The controls for a node or client. Those in the context menu depend on its state in `view`. The card's lists never change, so
/// it passes `None`.
pub fn for_actor(id: ActorId, view: Option<&ClusterView>, lab: LabFaults<'_>) -> Vec<Control> {
    let who = || ActorSelector::Actor(id);
    let state = view.and_then(|view| view.actor(id));
    let is = |test: fn(&ActorView) -> bool| state.is_some_and(test);
    let restart = |label| control(Command::Restart(who())).menu(alone(Icon::Restart), label);
    if is(|it| it.status == ActorStatus::NotStarted) {
        return vec![restart("Start")];
    }
    if is(|it| it.status == ActorStatus::Down) {
        let wipe = control(Command::Disk { who: who(), change: DiskFaultOrRepair::Wipe, span: None });
        return vec![restart("Restart"), wipe.menu_if(id.is_node(), alone(Icon::Disk), "Wipe disk")];
    }

    let mut controls = Vec::new();
    if id.is_node() {
        let crash = |keep, torn| control(Command::Crash { who: who(), keep, torn });
        let is_writing = is(|it| it.unsynced > 0);
        controls.extend([
            crash(None, false).menu(alone(Icon::Lightning), "Crash"),
            crash(Some(0), false).card("Crash and lose unsynced writes").menu_if(
                is_writing,
                CRASH,
                "lose unsynced writes",
            ),
            crash(None, true).card("Crash in the middle of a write").menu_if(
                is_writing,
                CRASH,
                "leave a torn write",
            ),
        ]);
    }
    let pause = |span| control(Command::Pause { who: who(), span });
    let slow = |factor, span| control(Command::Slow { who: who(), factor, span });
    let (is_paused, is_slow) = (is(|it| it.status == ActorStatus::Paused), is(|it| it.slow > 1));
    controls.extend([
        pause(Some(Span::millis(300))).card("Pause for 300 ms").menu_if(!is_paused, PAUSE, "for 300 ms"),
        pause(None).menu_if(!is_paused, PAUSE, "until resumed"),
        control(Command::Resume(who())).menu_if(is_paused, alone(Icon::Play), "Resume"),
        slow(DEFAULT_SLOWDOWN_FACTOR, None).menu_if(!is_slow, alone(Icon::Snail), "Slow down 10×"),
        slow(DEFAULT_SLOWDOWN_FACTOR, Some(Span::secs(2))).card("Slow down for 2 s"),
        slow(1, None).menu_if(is_slow, alone(Icon::Snail), "Restore normal speed"),
        control(Command::Hold(LinkSelector::Of(who()))).card("Hold messages"),
        control(Command::Release(LinkSelector::Of(who()))).card("Release held messages"),
    ]);
    let everyone: Vec<ActorId> = view.iter().flat_map(|view| &view.actors).map(|actor| actor.id).collect();
    if let Some(isolate) = isolate_command(&[id], &everyone) {
        controls.push(control(isolate).menu(alone(Icon::Scissors), "Isolate"));
    }
    if let Some(site) = state.and_then(|it| it.site.as_ref()) {
        let all = || ActorSelector::Site(Arc::clone(&site.name));
        controls.extend([
            control(Command::Partition { groups: vec![vec![all()]], span: None }).menu(SITE, "isolate"),
            control(Command::Crash { who: all(), keep: None, torn: false }).menu(SITE, "crash"),
        ]);
    }
    controls.extend(for_clock(id));
    if id.is_node() {
        controls.extend(for_disk(id, is(|it| !it.disk.is_empty())));
        controls.extend(from_lab(id, is(|it| !it.lies.is_empty()), lab));
        controls.push(control(Command::Heal(vec![who()])).card("Heal this node"));
    }
    controls
}

pub fn for_clock(id: ActorId) -> Vec<Control> {
    let clock = |change| control(Command::Clock { who: ActorSelector::Actor(id), change, span: None });
    let step = |nanos| clock(ClockChange::Step(nanos));
    let drift = |ppb| clock(ClockChange::Drift(ppb));
    let jump = DEFAULT_CLOCK_JUMP.0 as i64;
    vec![
        step(jump).card("Jump forward 200 ms").menu(CLOCK, "+200 ms"),
        step(-jump).card("Jump back 200 ms").menu(CLOCK, "−200 ms"),
        step(5_000_000_000).card("Jump forward 5 s"),
        step(-5_000_000_000).card("Jump back 5 s"),
        drift(DEFAULT_CLOCK_DRIFT_PPB).card("Drift 200 ppm fast").menu(CLOCK, "runs fast"),
        drift(-DEFAULT_CLOCK_DRIFT_PPB).card("Drift 200 ppm slow").menu(CLOCK, "runs slow"),
        drift(100_000_000).card("Drift 10% fast"),
        drift(-100_000_000).card("Drift 10% slow"),
        drift(0).card("Stop drifting"),
    ]
}

pub fn for_disk(id: ActorId, is_faulty: bool) -> Vec<Control> {
    use DiskFaultOrRepair::{CorruptLatestDurableWrite, FailWritesAndSyncs, Full, Healthy, Slow, Wipe};
    let disk = |change| control(Command::Disk { who: ActorSelector::Actor(id), change, span: None });
    vec![
        disk(Slow(DEFAULT_SLOWDOWN_FACTOR)).card("10 times slower").menu(DISK, "slow"),
        disk(Slow(100)).card("100 times slower"),
        disk(FailWritesAndSyncs).card("Fail every write").menu(DISK, "fail"),
        disk(Full).card("Fill the disk").menu(DISK, "full"),
        disk(CorruptLatestDurableWrite).card("Corrupt the latest write").menu(DISK, "corrupt"),
        disk(Wipe).card("Crash and wipe the disk").menu(DISK, "wipe"),
        disk(Healthy).card("Repair the disk").menu_if(is_faulty, DISK, "repair"),
    ]
}

fn from_lab(id: ActorId, is_byzantine: bool, lab: LabFaults<'_>) -> Vec<Control> {
    let who = || ActorSelector::Actor(id);
    let mut controls = Vec::new();
    for &timer in lab.timers {
        let title = lab.names.title(NameKind::Timer, timer);
        let fire = control(Command::Fire { who: who(), timer: timer.into() });
        controls.push(fire.card(&format!("Fire the {title} timer")).menu(TIMERS, &title));
    }
    let lie =
        |how: &str| control(Command::Byzantine { who: who(), how: how.into(), to: Vec::new(), span: None });
    controls.push(lie("off").menu_if(is_byzantine && !lab.lies.is_empty(), BYZANTINE, "off"));
    for &how in lab.lies {
        let title = lab.names.title(NameKind::ByzantineBehaviour, how);
        controls.push(lie(how).card(&format!("Turn Byzantine ({title})")).menu(BYZANTINE, &title));
    }
    controls
}

pub fn for_link(a: ActorId, b: ActorId) -> Vec<Control> {
    let who = ActorSelector::Actor;
    let both = || LinkSelector::Both(who(a), who(b));
    let block = |from: ActorId, to: ActorId| {
        control(Command::PartitionOneWay { from: vec![who(from)], to: vec![who(to)], span: None })
            .card(&format!("Block only {from} to {to}"))
            .menu(alone(Icon::Scissors), &format!("Block {from}→{to} only"))
    };
    let quality = |quality| control(Command::Link { links: both(), quality, span: None });
    let degrade = |change: fn(&mut LinkQualityOverrides)| {
        let mut overrides = LinkQualityOverrides::default();
        change(&mut overrides);
        quality(Some(overrides))
    };
    vec![
        control(partition_command(vec![vec![a], vec![b]]))
            .card("Partition")
            .menu(alone(Icon::Scissors), "Block both directions"),
        block(a, b),
        block(b, a),
        degrade(|it| it.loss = Some(1_000)).card("Drop 10% of messages").menu(QUALITY, "10% loss"),
        degrade(|it| it.loss = Some(5_000)).card("Drop 50% of messages"),
        degrade(|it| it.delay = Some(Span::millis(50))).menu(QUALITY, "50 ms delay"),
        degrade(|it| it.delay = Some(Span::millis(100))).card("Add 100 ms of latency"),
        degrade(|it| it.duplicate = Some(500)).menu(QUALITY, "5 % duplicates"),
        degrade(|it| it.duplicate = Some(5_000)).card("Duplicate 50% of messages"),
        degrade(|it| it.reorder = Some(5_000)).card("Reorder messages"),
        control(Command::Hold(both())).card("Hold messages").menu(MESSAGES, "hold"),
        control(Command::Release(both())).card("Release held messages").menu(MESSAGES, "release"),
        quality(None).card("Restore link quality").menu(QUALITY, "normal"),
    ]
}

/// A short and a long delay for a message. The long one is at least twice its `latency`, so that later messages can overtake it.
fn delays_for(latency: Span) -> [Span; 2] {
    let scales = [50, 500, 5_000].map(Span::millis);
    let short = scales.into_iter().find(|delay| *delay * 5 >= latency).unwrap_or(scales[2]);
    [short, short * 10]
}

pub fn for_message(flight: &InFlightMessageView, lab: LabFaults<'_>) -> Vec<Control> {
    let which = || message_selector(flight);
    let delay = |by| control(Command::Delay { which: which(), by });
    let [short, long] = delays_for(Span(flight.arrives.0.saturating_sub(flight.sent.0)));
    let link = LinkSelector::Directed(ActorSelector::Actor(flight.from), ActorSelector::Actor(flight.to));
    let mut controls = vec![
        control(Command::Drop(which())).card_and_menu(Icon::Close, "Drop"),
        control(Command::Deliver(which())).card_and_menu(Icon::NextEvent, "Deliver now"),
        delay(short).card_and_menu(Icon::Clock, &format!("Delay by {short}")),
        delay(long).card(&format!("Delay by {long}")),
        match flight.held {
            true => control(Command::Release(link)).card("Release held messages"),
            false => {
                control(Command::Hold(link)).card(&format!("Hold all from {} to {}", flight.from, flight.to))
            }
        },
        control(Command::Duplicate(which())).card_and_menu(Icon::Copy, "Duplicate"),
        control(Command::DropNext { count: 3, which: which() }).card("Drop the next 3 messages of this type"),
    ];
    for &how in lab.lies {
        let title = lab.names.title(NameKind::ByzantineBehaviour, how);
        let tamper = control(Command::Tamper { which: which(), how: how.into() });
        controls.push(tamper.card(&format!("Tamper ({title})")).menu(TAMPER, &title));
    }
    controls
}

/// Returns the command that isolates `actors` from all other nodes, or `None` if either side would be empty.
pub fn isolate_command(actors: &[ActorId], all_actors: &[ActorId]) -> Option<Command> {
    let inside: Vec<ActorId> = all_actors.iter().copied().filter(|actor| actors.contains(actor)).collect();
    let outside: Vec<ActorId> =
        all_actors.iter().copied().filter(|actor| actor.is_node() && !actors.contains(actor)).collect();
    (!inside.is_empty() && !outside.is_empty()).then(|| partition_command(vec![inside, outside]))
}

/// Returns the command that partitions these groups from each other until the partition is healed.
pub fn partition_command(groups: Vec<Vec<ActorId>>) -> Command {
    let groups =
        groups.into_iter().map(|group| group.into_iter().map(ActorSelector::Actor).collect()).collect();
    Command::Partition { groups, span: None }
}

/// Returns the selector that identifies this in-flight message in a command.
pub fn message_selector(flight: &InFlightMessageView) -> MessageSelector {
    MessageSelector {
        from: Some(ActorSelector::Actor(flight.from)),
        to: Some(ActorSelector::Actor(flight.to)),
        kind: Some(flight.kind.into()),
        number: flight.number,
    }
}
