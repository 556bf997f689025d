//! The syntax tree of a command, its selectors, and the keywords that commands start with.

use super::moves::{self, ModeCommand};
use crate::ids::ActorId;
use crate::time::{RunPosition, Span};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// Selects nodes or clients by ID, role or site.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ActorSelector {
    /// An actor by ID: `n1`, `c2`.
    Actor(ActorId),
    /// `@leader`: the actor that has this role when the command runs, as determined by the lab.
    Role(Arc<str>),
    /// `east`: every actor at this site ([`crate::environment::sites`]). Not allowed in a message selector or as the target of a lab's
    /// command.
    Site(Arc<str>),
    /// `@leader in east`: the actor with this role at this site, even if another site has one too.
    RoleAt(Arc<str>, Arc<str>),
}

/// Selects network links.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LinkSelector {
    /// `all`: every link.
    All,
    /// `n1`: all links to and from this actor.
    Of(ActorSelector),
    /// `n1→n2`: one direction.
    Directed(ActorSelector, ActorSelector),
    /// `n1-n2`: both directions.
    Both(ActorSelector, ActorSelector),
}

/// Selects a message in flight. `n1→n3 append #2` is the second oldest match; without a number, the oldest is selected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageSelector {
    /// The sender, or `None` for any (`*`).
    pub from: Option<ActorSelector>,
    /// The receiver, or `None` for any (`*`).
    pub to: Option<ActorSelector>,
    /// The message kind, or `None` for any.
    pub kind: Option<Arc<str>>,
    /// Which of the matching messages in flight to select: 1 is the oldest, 2 the second oldest, and so on.
    pub number: u32,
}

/// A disk fault, or its repair.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DiskFaultOrRepair {
    /// `slow 10x`: multiplies the sync latency by this factor.
    Slow(u32),
    /// `fail`: each write and sync fails.
    #[serde(rename = "Fail")]
    FailWritesAndSyncs,
    /// `full`: new writes are rejected, but earlier writes can still be synced.
    Full,
    /// `wipe`: crashes the node and erases its disk, so that it restarts empty.
    Wipe,
    /// `corrupt`: damages the latest durable write. The damage is reported to the node at recovery.
    #[serde(rename = "Corrupt")]
    CorruptLatestDurableWrite,
    /// `ok`: no longer slow, failing or full.
    #[serde(rename = "Ok")]
    Healthy,
}

/// Overrides for a link's network conditions. `None` leaves a property unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkQualityOverrides {
    /// Added to each message's latency.
    pub delay: Option<Span>,
    /// The probability of losing a message, in basis points (hundredths of a percent).
    pub loss: Option<u32>,
    /// The probability of delivering a message twice, in basis points.
    pub duplicate: Option<u32>,
    /// The probability of delaying a message so that later ones overtake it, in basis points.
    pub reorder: Option<u32>,
    /// The bandwidth in bytes per second; 0 is unlimited.
    pub bandwidth: Option<u64>,
}

/// A clock fault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClockChange {
    /// `step +200ms`: steps the wall clock by this many nanoseconds.
    Step(i64),
    /// `drift 200ppm`: sets the drift rate of the actor's wall clock and monotonic clock. The value is stored in parts per
    /// billion, so 200 ppm is 200,000.
    Drift(i64),
}

/// An action on a run: a fault, a repair, a setting change or a client request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Command {
    /// `partition n1 n2 | n3 n4 n5 [for 3s]`: partitions the network between the groups. If only one group is given, it is cut off from
    /// all other nodes. If that group is a site (`partition east`), it is also cut off from the clients at other sites.
    Partition {
        /// The sides of the partition.
        groups: Vec<Vec<ActorSelector>>,
        /// How long the partition lasts, or `None` if it lasts until another command ends it.
        span: Option<Span>,
    },
    /// `partition n1→n3 [for 3s]`: an asymmetric partition, which blocks messages in one direction only.
    PartitionOneWay {
        /// The senders whose messages are blocked.
        from: Vec<ActorSelector>,
        /// The receivers that the senders in `from` can no longer reach.
        to: Vec<ActorSelector>,
        /// How long the partition lasts, or `None` if it lasts until another command ends it.
        span: Option<Span>,
    },
    /// `reconnect` removes every partition. `reconnect n1 | n2 n3` and `reconnect n1→n3` remove the partition with those sides.
    Reconnect(Option<Box<Command>>),
    /// `crash n1 [keep 2] [torn]`: stops a node immediately. Only a prefix of its unsynced writes survives.
    Crash {
        /// The node to crash.
        who: ActorSelector,
        /// How many unsynced writes survive, or `None` for a random number.
        keep: Option<u32>,
        /// Whether the first of the unsynced writes that the crash loses is left partly written (torn). The node learns of a torn
        /// write when it recovers.
        torn: bool,
    },
    /// `restart n1`: starts a crashed node, which recovers only what is on its disk. It also starts a spare node, which is
    /// switched off when the run begins.
    Restart(ActorSelector),
    /// `pause n1 [for 300ms]`: freezes an actor. Its incoming events are queued.
    Pause {
        /// The actor to pause.
        who: ActorSelector,
        /// How long the pause lasts, or `None` if it lasts until another command ends it.
        span: Option<Span>,
    },
    /// `resume n1`: ends a pause.
    Resume(ActorSelector),
    /// `slow n1 10x [for 2s]`: multiplies an actor's processing times; `slow n1 1x` restores them.
    Slow {
        /// The actor to slow down.
        who: ActorSelector,
        /// How many times longer the actor's processing takes. 1 is normal speed.
        factor: u32,
        /// How long the slowdown lasts, or `None` if it lasts until another command ends it.
        span: Option<Span>,
    },
    /// `clock n1 step +200ms`, `clock n1 drift -50ppm [for 2s]`: steps a clock or makes it drift.
    Clock {
        /// The actor whose clock changes.
        who: ActorSelector,
        /// Whether to step the clock or set its drift, and by how much.
        change: ClockChange,
        /// How long a drift lasts. Unused for a step.
        span: Option<Span>,
    },
    /// `disk n1 slow 10x [for 2s]`, `disk n1 fail`, `full`, `wipe`, `corrupt`, `ok`: injects or repairs a disk fault.
    Disk {
        /// The node whose disk is affected.
        who: ActorSelector,
        /// The disk fault to inject, or `Healthy` to repair the disk.
        change: DiskFaultOrRepair,
        /// How long the disk fault lasts, or `None` if it lasts until another command ends it.
        span: Option<Span>,
    },
    /// `byzantine n1 equivocate [to n2 n3] [for 2s]`: makes an actor Byzantine, with one of the lab's behaviours; `byzantine n1 off` ends
    /// it.
    Byzantine {
        /// The Byzantine actor.
        who: ActorSelector,
        /// The ID of the Byzantine behaviour to start, or `off` to make the actor honest again.
        how: Arc<str>,
        /// The actors towards which the Byzantine actor misbehaves. Empty means all actors.
        to: Vec<ActorSelector>,
        /// How long the actor misbehaves, or `None` if it does until another command stops it.
        span: Option<Span>,
    },
    /// `link n1→n2 loss 10% delay 50ms duplicate 5% reorder 5% bandwidth 10000 [for 2s]`: degrades links. `link all ok`
    /// restores them.
    Link {
        /// The links to change.
        links: LinkSelector,
        /// The new conditions, or `None` (`ok`) to restore the lab's defaults.
        quality: Option<LinkQualityOverrides>,
        /// How long the links stay degraded, or `None` if they do until another command restores them.
        span: Option<Span>,
    },
    /// `drop n1→n3 append #2`: drops a message in flight.
    Drop(MessageSelector),
    /// `drop next 3 n1→n3 append`: drops the next matching messages to be sent.
    DropNext {
        /// How many messages to drop. 0 cancels the pending drops for this selector.
        count: u32,
        /// The messages to match. Its `number` is ignored.
        which: MessageSelector,
    },
    /// `delay n1→n3 append #2 by 50ms`: delays a message in flight.
    Delay {
        /// The message to delay.
        which: MessageSelector,
        /// The extra delay.
        by: Span,
    },
    /// `deliver n1→n3 append #2`: delivers a message now, even if its link is held.
    Deliver(MessageSelector),
    /// `duplicate n1→n3 append #2`: makes a second copy of a message in flight.
    Duplicate(MessageSelector),
    /// `tamper n1→n3 vote #1 BEHAVIOUR`: tampers with a message in flight, using the named Byzantine behaviour of the lab.
    Tamper {
        /// The message to tamper with.
        which: MessageSelector,
        /// The ID of the Byzantine behaviour that alters the message.
        how: Arc<str>,
    },
    /// `hold n1→n2`, `hold all`: stops messages on these links from arriving. They wait until a `deliver` or `release` command
    /// lets them through.
    Hold(LinkSelector),
    /// `release`, `release n1→n2`: ends a `hold`, and delivers the messages that it held back now, in their original arrival
    /// order.
    Release(LinkSelector),
    /// `fire n2 election`: fires a timer now.
    Fire {
        /// The actor that set the timer.
        who: ActorSelector,
        /// The timer's name in the lab. `retry #2` is the second oldest timer of that name.
        timer: Arc<str>,
    },
    /// `set PARAM=VALUE`, for a parameter that may change during a run.
    Set {
        /// The name of the setting to change.
        parameter: Arc<str>,
        /// The setting's new value, as the user typed it.
        value: Arc<str>,
    },
    /// `reseed 17`: reseeds all later random choices, such as latencies, timeouts and losses. Earlier choices are unaffected. The
    /// number is the new seed, so the same number always gives the same choices.
    Reseed(u32),
    /// `heal` ends all faults. `heal n1 n2 n3` ends only the faults of these nodes.
    Heal(Vec<ActorSelector>),
    /// A command that the lab defines, such as `transfer n2` or `add n6`. This includes requests that the user makes a client
    /// send, such as `put c1 x=1`.
    LabCommand {
        /// The command's first word.
        verb: Arc<str>,
        /// The target node or client.
        who: ActorSelector,
        /// The arguments after the target, such as `x=1` in `put c1 x=1`.
        words: Vec<Arc<str>>,
    },
    /// `site east n1 n2 c1`: defines a site (a location, such as a data centre) with exactly these members. Its name can then be
    /// used in place of an actor: `partition east | west`, `crash east`, `link east→west loss 10%`, `@leader in east`.
    Site {
        /// The site's name.
        name: Arc<str>,
        /// The site's members.
        who: Vec<ActorId>,
    },
    /// `apart east west 30ms`: adds one-way latency between sites, in both directions. This is not a fault, so `heal` keeps
    /// it; `apart east west 0s` removes it.
    Apart {
        /// The sites. The latency applies to every pair of them.
        sites: Vec<Arc<str>>,
        /// The extra one-way latency.
        by: Span,
    },
    /// `moves on`, `moves off` or `moves sync n1`.
    Moves(ModeCommand),
}

impl Command {
    /// Whether the command injects a fault, as opposed to a repair, a request or a setting change.
    pub fn is_fault(&self) -> bool {
        match self {
            Command::Partition { .. }
            | Command::PartitionOneWay { .. }
            | Command::Crash { .. }
            | Command::Pause { .. }
            | Command::Clock { .. }
            | Command::Drop(_)
            | Command::DropNext { .. }
            | Command::Delay { .. }
            | Command::Deliver(_)
            | Command::Duplicate(_)
            | Command::Tamper { .. }
            | Command::Hold(_)
            | Command::Fire { .. } => true,
            Command::Slow { factor, .. } => *factor > 1,
            Command::Disk { change, .. } => *change != DiskFaultOrRepair::Healthy,
            Command::Byzantine { how, .. } => &**how != "off",
            Command::Link { quality, .. } => quality.is_some(),
            Command::Reconnect(_)
            | Command::Restart(_)
            | Command::Resume(_)
            | Command::Release(_)
            | Command::Set { .. }
            | Command::Reseed(_)
            | Command::Heal(_)
            | Command::LabCommand { .. }
            | Command::Site { .. }
            | Command::Apart { .. }
            | Command::Moves(_) => false,
        }
    }

    /// Returns the selector of the actor that the command acts on, such as `n1` in `crash n1`. Returns `None` for commands that
    /// do not have a single target, such as partitions and link or message faults.
    pub(crate) fn single_target_mut(&mut self) -> Option<&mut ActorSelector> {
        match self {
            Command::Restart(who)
            | Command::Resume(who)
            | Command::Crash { who, .. }
            | Command::Pause { who, .. }
            | Command::Slow { who, .. }
            | Command::Clock { who, .. }
            | Command::Disk { who, .. }
            | Command::Byzantine { who, .. }
            | Command::Fire { who, .. }
            | Command::LabCommand { who, .. } => Some(who),
            _ => None,
        }
    }

    /// Returns every actor selector in the command.
    pub(crate) fn selectors_mut(&mut self) -> Vec<&mut ActorSelector> {
        match self {
            Command::Partition { groups, .. } => groups.iter_mut().flatten().collect(),
            Command::PartitionOneWay { from, to, .. } => from.iter_mut().chain(to).collect(),
            Command::Reconnect(Some(cut)) => cut.selectors_mut(),
            Command::Heal(names) => names.iter_mut().collect(),
            Command::Byzantine { who, to, .. } => std::iter::once(who).chain(to).collect(),
            Command::Link { links, .. } | Command::Hold(links) | Command::Release(links) => match links {
                LinkSelector::All => Vec::new(),
                LinkSelector::Of(who) => vec![who],
                LinkSelector::Directed(one, other) | LinkSelector::Both(one, other) => vec![one, other],
            },
            Command::Drop(which)
            | Command::DropNext { which, .. }
            | Command::Delay { which, .. }
            | Command::Deliver(which)
            | Command::Duplicate(which)
            | Command::Tamper { which, .. } => which.from.iter_mut().chain(&mut which.to).collect(),
            _ => Vec::from_iter(self.single_target_mut()),
        }
    }

    /// Calls `visit` for everyone that the command names: its selectors, a site's members, and the IDs and roles among a lab
    /// command's arguments. `visit` may replace them.
    pub fn visit_actors(&mut self, visit: &mut dyn FnMut(&mut ActorSelector)) {
        self.selectors_mut().into_iter().for_each(&mut *visit);
        match self {
            Command::Site { who, .. } => {
                for member in who {
                    let mut selector = ActorSelector::Actor(*member);
                    visit(&mut selector);
                    *member = selector.actor().unwrap_or(*member);
                }
            }
            Command::Moves(ModeCommand::Sync(node)) => {
                let mut selector = ActorSelector::Actor(*node);
                visit(&mut selector);
                *node = selector.actor().unwrap_or(*node);
            }
            Command::LabCommand { words, .. } => {
                for word in words {
                    // `@n2` is the node to which a client sends its request.
                    let (prefix, name) = word.split_at(usize::from(word.starts_with('@')));
                    let (prefix, original) = match name.parse() {
                        Ok(id) => (prefix, ActorSelector::Actor(id)),
                        Err(_) if prefix.is_empty() => continue,
                        Err(_) => ("", ActorSelector::Role(name.into())),
                    };
                    let mut selector = original.clone();
                    visit(&mut selector);
                    if selector != original {
                        *word = format!("{prefix}{selector}").into();
                    }
                }
            }
            _ => {}
        }
    }

    /// Everyone that the command names, in order.
    pub fn actors(&self) -> Vec<ActorSelector> {
        let mut all = Vec::new();
        self.clone().visit_actors(&mut |who| all.push(who.clone()));
        all
    }

    /// The command's first word in a run file: one of [`KERNEL_COMMAND_IDS`], or a lab's verb.
    pub fn keyword(&self) -> &str {
        match self {
            Command::Partition { .. } | Command::PartitionOneWay { .. } => "partition",
            Command::Reconnect(_) => "reconnect",
            Command::Crash { .. } => "crash",
            Command::Restart(_) => "restart",
            Command::Pause { .. } => "pause",
            Command::Resume(_) => "resume",
            Command::Slow { .. } => "slow",
            Command::Clock { .. } => "clock",
            Command::Disk { .. } => "disk",
            Command::Byzantine { .. } => "byzantine",
            Command::Link { .. } => "link",
            Command::Drop(_) | Command::DropNext { .. } => "drop",
            Command::Delay { .. } => "delay",
            Command::Deliver(_) => "deliver",
            Command::Duplicate(_) => "duplicate",
            Command::Tamper { .. } => "tamper",
            Command::Hold(_) => "hold",
            Command::Release(_) => "release",
            Command::Fire { .. } => "fire",
            Command::Set { .. } => "set",
            Command::Reseed(_) => "reseed",
            Command::Heal(_) => "heal",
            Command::Site { .. } => "site",
            Command::Apart { .. } => "apart",
            Command::Moves(_) => moves::KEYWORD,
            Command::LabCommand { verb, .. } => verb,
        }
    }
}

impl ActorSelector {
    /// The actor's ID, unless this names a role or a site.
    pub fn actor(&self) -> Option<ActorId> {
        if let Self::Actor(id) = self { Some(*id) } else { None }
    }
}

/// Returns a lab command's arguments with each role, such as `@leader` or `@leader in east`, replaced by the actor ID that
/// `resolve` returns for it. A role is left as it is if `resolve` returns `None`.
pub(crate) fn resolve_roles_in_args(
    args: &[Arc<str>],
    resolve: &dyn Fn(&ActorSelector) -> Option<ActorId>,
) -> Vec<Arc<str>> {
    let mut found = Vec::with_capacity(args.len());
    let mut rest = args;
    while let [word, after @ ..] = rest {
        let role =
            ActorSelector::parse_role_prefix(rest).and_then(|(role, length)| Some((resolve(&role)?, length)));
        rest = match role {
            Some((actor, length)) => {
                found.push(actor.to_string().into());
                &rest[length..]
            }
            None => {
                found.push(Arc::clone(word));
                after
            }
        };
    }
    found
}

/// A scheduled command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimedCommand {
    /// When the command runs: a virtual time, and the number of events at that same time that are processed before it.
    pub at: RunPosition,
    /// The command to run.
    pub command: Command,
    /// Whether the command is kept in the list but skipped.
    pub disabled: bool,
}

impl TimedCommand {
    /// Sorts commands into execution order. The sort is stable.
    pub fn sort(commands: &mut [TimedCommand]) {
        commands.sort_by_key(|timed| timed.at);
    }

    /// Creates an enabled command scheduled for `at`.
    pub fn new(at: RunPosition, command: Command) -> Self {
        Self { at, command, disabled: false }
    }
}

/// The IDs of the simulator's built-in commands, which are also their first words. A lab must not use one as the name of its own
/// command.
pub const KERNEL_COMMAND_IDS: &[&str] = &[
    "partition",
    "reconnect",
    "crash",
    "restart",
    "pause",
    "resume",
    "slow",
    "clock",
    "disk",
    "byzantine",
    "link",
    "drop",
    "delay",
    "deliver",
    "duplicate",
    "tamper",
    "hold",
    "release",
    "fire",
    "set",
    "reseed",
    "heal",
    "site",
    "apart",
];
