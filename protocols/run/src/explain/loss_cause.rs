//! Finds the command that caused a message to be lost.
//!
//! A lost message records its sender, its receiver and how it was lost. The cause is the most recent matching command
//! that was still in effect, such as an unhealed partition between the two, a crash of the receiver or a lossy link. If
//! a command names a role (`partition @leader`), the role is not resolved again and is assumed to match any node.

use sim::command::{ActorSelector, Command, DiskFaultOrRepair, LinkSelector, MessageSelector};
use sim::environment::sites::Sites;
use sim::ids::ActorId;
use sim::time::{Span, Time};
use sim::trace::timeline_data::{ExecutedCommand, MessageArrow, MessageOutcome};

/// The commands of a run that start or end message loss, parsed once and then queried for each lost message.
pub struct MessageLossCauseFinder<'a> {
    fault_commands: Vec<(Command, &'a ExecutedCommand)>,
}

impl<'a> MessageLossCauseFinder<'a> {
    /// Creates a finder from the run's executed commands, `marks`, keeping those that start or end message loss. `initial_sites`
    /// says which nodes are at each site (data centre) when the run starts, and is used to resolve commands that name a site.
    pub fn new(initial_sites: &Sites, marks: &'a [ExecutedCommand]) -> Self {
        let matters = |mark: &&ExecutedCommand| {
            !mark.nothing_to_do && MESSAGE_LOSS_COMMAND_KEYWORDS.contains(&&*mark.word)
        };
        Self {
            fault_commands: sim::environment::sites::expand_sites_in_recorded_commands(
                initial_sites,
                marks.iter().filter(matters),
            ),
        }
    }

    /// Returns the command that caused the message `arrow` to be lost, or `None` if no command did, as on a link that is lossy by
    /// default.
    pub fn cause_of_loss(&self, arrow: &MessageArrow) -> Option<&'a ExecutedCommand> {
        let before = &self.fault_commands
            [..self.fault_commands.partition_point(|(_, mark)| mark.event < arrow.end_event)];
        let mut mended: Vec<Option<&Command>> = Vec::new();
        for (command, mark) in before.iter().rev() {
            match command {
                Command::Reconnect(which) => mended.push(which.as_deref()),
                // Any earlier fault had ended by this point.
                _ if clears_faults_affecting_message(command, arrow) => return None,
                _ => {
                    let ended = |of: &Option<&Command>| of.is_none_or(|of| is_same_partition(command, of));
                    let cuts = matches!(command, Command::Partition { .. } | Command::PartitionOneWay { .. });
                    if could_cause_loss(command, mark.at, arrow) && !(cuts && mended.iter().any(ended)) {
                        return Some(mark);
                    }
                }
            }
        }
        None
    }
}

/// The keywords of the commands that start or end message loss, plus `site`, which assigns nodes to sites.
const MESSAGE_LOSS_COMMAND_KEYWORDS: [&str; 11] =
    ["partition", "reconnect", "heal", "crash", "restart", "disk", "pause", "slow", "link", "drop", "site"];

/// Whether `command`, such as `heal`, ends every earlier fault that could have caused the message `arrow` to be lost.
fn clears_faults_affecting_message(command: &Command, arrow: &MessageArrow) -> bool {
    match command {
        Command::Heal(these) => {
            these.is_empty()
                || these.iter().any(|who| {
                    selector_may_match_actor(who, arrow.from) || selector_may_match_actor(who, arrow.to)
                })
        }
        Command::Restart(ActorSelector::Actor(node)) => {
            arrow.end == MessageOutcome::ReceiverDown && *node == arrow.to
        }
        Command::Link { links, quality: None, .. } => {
            arrow.end == MessageOutcome::LostOnLink && may_include_link(links, arrow.from, arrow.to)
        }
        _ => false,
    }
}

/// Whether two `partition` commands describe the same network partition, ignoring their durations. If so, a `reconnect` command that names
/// `other` ends `partition`.
fn is_same_partition(partition: &Command, other: &Command) -> bool {
    match (partition, other) {
        (Command::Partition { groups, .. }, Command::Partition { groups: named, .. }) => groups == named,
        (
            Command::PartitionOneWay { from, to, .. },
            Command::PartitionOneWay { from: named, to: also, .. },
        ) => from == named && to == also,
        _ => false,
    }
}

/// Whether `command`, issued at `issued_at`, could have caused the message `arrow` to be lost.
fn could_cause_loss(command: &Command, issued_at: Time, arrow: &MessageArrow) -> bool {
    let (from, to) = (arrow.from, arrow.to);
    let in_effect = |span: Option<Span>| span.is_none_or(|span| issued_at + span >= arrow.ended);
    match (arrow.end, command) {
        (MessageOutcome::LostToPartition, Command::Partition { groups, span }) => {
            let side = |actor| {
                groups.iter().position(|group| group.iter().any(|who| selector_may_match_actor(who, actor)))
            };
            let (one, other) = (side(from), side(to));
            // A single group is isolated from everyone else. With several groups, actors in no group are unaffected.
            let apart = if groups.len() == 1 {
                one != other
            } else {
                one.is_some() && other.is_some() && one != other
            };
            let role = groups
                .iter()
                .flatten()
                .any(|who| matches!(who, ActorSelector::Role(_) | ActorSelector::RoleAt(..)));
            in_effect(*span) && (apart || role)
        }
        (MessageOutcome::LostToPartition, Command::PartitionOneWay { from: these, to: those, span }) => {
            let among =
                |all: &[ActorSelector], actor| all.iter().any(|who| selector_may_match_actor(who, actor));
            in_effect(*span) && among(these, from) && among(those, to)
        }
        (
            MessageOutcome::ReceiverDown,
            Command::Crash { who, .. } | Command::Disk { who, change: DiskFaultOrRepair::Wipe, .. },
        ) => selector_may_match_actor(who, to),
        (
            MessageOutcome::NeverSent,
            Command::Crash { who, .. } | Command::Disk { who, change: DiskFaultOrRepair::Wipe, .. },
        ) => selector_may_match_actor(who, from),
        (MessageOutcome::QueueFull, Command::Pause { who, .. }) => selector_may_match_actor(who, to),
        (MessageOutcome::QueueFull, Command::Slow { who, span, .. }) => {
            in_effect(*span) && selector_may_match_actor(who, to)
        }
        (MessageOutcome::LostOnLink, Command::Link { links, quality: Some(quality), span }) => {
            in_effect(*span) && quality.loss.is_some_and(|loss| loss > 0) && may_include_link(links, from, to)
        }
        (MessageOutcome::DroppedByCommand, Command::Drop(which)) => {
            issued_at == arrow.ended && matches_message(which, from, to)
        }
        // It applies to the messages that are sent after it, and not to those already in flight.
        (MessageOutcome::DroppedByCommand, Command::DropNext { which, .. }) => {
            issued_at <= arrow.sent && matches_message(which, from, to)
        }
        _ => false,
    }
}

fn selector_may_match_actor(selector: &ActorSelector, actor: ActorId) -> bool {
    match selector {
        ActorSelector::Actor(named) => *named == actor,
        ActorSelector::Role(_) | ActorSelector::RoleAt(..) => actor.is_node(),
        ActorSelector::Site(_) => false,
    }
}

/// Whether `links` could select the link from `from` to `to`. A role such as `@leader` is assumed to match any node, since its
/// holder is not known here.
pub fn may_include_link(links: &LinkSelector, from: ActorId, to: ActorId) -> bool {
    match links {
        LinkSelector::All => true,
        LinkSelector::Of(who) => selector_may_match_actor(who, from) || selector_may_match_actor(who, to),
        LinkSelector::Directed(one, other) => {
            selector_may_match_actor(one, from) && selector_may_match_actor(other, to)
        }
        LinkSelector::Both(one, other) => {
            (selector_may_match_actor(one, from) && selector_may_match_actor(other, to))
                || (selector_may_match_actor(one, to) && selector_may_match_actor(other, from))
        }
    }
}

fn matches_message(selector: &MessageSelector, from: ActorId, to: ActorId) -> bool {
    let is = |who: &Option<ActorSelector>, actor| {
        who.as_ref().is_none_or(|who| selector_may_match_actor(who, actor))
    };
    is(&selector.from, from) && is(&selector.to, to)
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::EventId;
    use sim::trace::timeline_data::RoleCategory;

    fn marks(texts: &[&str]) -> Vec<ExecutedCommand> {
        let mark = |(at, text): (u64, &&str)| {
            ExecutedCommand::new(
                Time::millis(100 * at),
                EventId(10 * at),
                sim::command::parse_command(text).unwrap(),
            )
        };
        (0..).zip(texts).map(mark).collect()
    }

    /// A message from n1 to n2 that is lost at 1 s in the given way.
    fn lost(end: MessageOutcome) -> MessageArrow {
        MessageArrow {
            sent: Time::millis(990),
            ended: Time::millis(1_000),
            sent_by: EventId(900),
            end_event: EventId(1_000),
            from: ActorId::node(1),
            to: ActorId::node(2),
            kind: 0,
            routine: false,
            is_request: true,
            end,
            rank: RoleCategory::Leader,
        }
    }

    #[test]
    fn a_loss_is_attributed_to_the_matching_fault() {
        for (end, texts, wanted) in [
            (
                MessageOutcome::LostToPartition,
                &["partition n1", "pause n5 for 10ms", "crash n3"][..],
                Some("partition n1"),
            ),
            (
                MessageOutcome::LostToPartition,
                &["partition n1 | n2 n3", "partition n3 | n4"],
                Some("partition n1 | n2 n3"),
            ),
            (
                MessageOutcome::LostToPartition,
                &["partition n1→n2", "partition n2→n1"],
                Some("partition n1→n2"),
            ),
            (
                MessageOutcome::LostToPartition,
                &["partition n1", "partition n2", "reconnect n2"],
                Some("partition n1"),
            ),
            (
                MessageOutcome::LostToPartition,
                &["partition n1", "partition n2 for 10ms"],
                Some("partition n1"),
            ),
            (MessageOutcome::LostToPartition, &["partition n1", "reconnect", "partition n4"], None),
            (MessageOutcome::LostToPartition, &["partition @leader"], Some("partition @leader")),
            (
                MessageOutcome::LostToPartition,
                &["site a n1", "site b n2 n3", "partition a | b", "partition n3 | n4"],
                Some("partition a | b"),
            ),
            (
                MessageOutcome::LostToPartition,
                &["site a n1", "partition a", "site a n3"],
                Some("partition a"),
            ),
            (
                MessageOutcome::LostToPartition,
                &["site a n1", "site b n2", "partition a | b", "reconnect n1 | n2"],
                None,
            ),
            (MessageOutcome::ReceiverDown, &["site a n2 n3", "crash a", "crash n3"], Some("crash a")),
            (MessageOutcome::ReceiverDown, &["crash n2", "crash n1", "partition n2"], Some("crash n2")),
            (MessageOutcome::ReceiverDown, &["crash n2", "restart n2"], None),
            (MessageOutcome::ReceiverDown, &["crash n2", "crash n1", "restart n1"], Some("crash n2")),
            (MessageOutcome::NeverSent, &["crash n1", "crash n2"], Some("crash n1")),
            (
                MessageOutcome::DroppedByCommand,
                &["drop next 1 n1→n2", "drop n1→n2"],
                Some("drop next 1 n1→n2"),
            ),
            (
                MessageOutcome::DroppedByCommand,
                &["drop next 1 n1→n2", "drop n2→n1"],
                Some("drop next 1 n1→n2"),
            ),
            (
                MessageOutcome::LostOnLink,
                &["link n1 loss 10%", "link n3 loss 50%", "link all delay 5ms"],
                Some("link n1 loss 10%"),
            ),
            (MessageOutcome::LostOnLink, &["partition n1", "heal", "crash n2"], None),
            (MessageOutcome::LostOnLink, &["link n1 loss 10%", "link n1 ok"], None),
            (MessageOutcome::LostOnLink, &["link n1 loss 10%", "link n3 ok"], Some("link n1 loss 10%")),
            (MessageOutcome::LostToPartition, &["partition n1", "heal n3 n4"], Some("partition n1")),
            (MessageOutcome::LostToPartition, &["partition n1", "heal n2"], None),
        ] {
            let marks = marks(texts);
            assert_eq!(
                MessageLossCauseFinder::new(&Sites::default(), &marks)
                    .cause_of_loss(&lost(end))
                    .map(|mark| &*mark.text),
                wanted,
                "{end:?} {texts:?}"
            );
        }
    }
}
