//! Keeps a few messages of each kind in flight, so that a drill can deliver them when they are long out of date.

use super::super::{Draw, Situation, rng_for};
use crate::report::RunExecution;
use crate::run::Run;
use sim::collections::ordered::SortedMap;
use sim::command::{ActorSelector, Command, MessageSelector, TimedCommand};
use sim::environment::random::KeyedRng;
use sim::ids::ActorId;
use sim::lab::FaultClass;
use sim::time::{Span, Time};
use sim::trace::timeline_data::{MessageArrow, MessageOutcome};

/// Longer than any drill.
const FOREVER: Span = Span::secs(600);
const MAX_MESSAGES_PER_CHANNEL: u32 = 2;
/// A message is rare if its channel has been silent for this long.
const RARE_AFTER: Span = Span::secs(1);
/// One in this many of the other messages is stashed.
const ROUTINE_ODDS: u64 = 30;
/// A drill that is aimed at old messages stashes most messages between nodes, up to these limits.
const MAX_AIMED_MESSAGES_PER_CHANNEL: u32 = 4;
const MAX_AIMED_MESSAGES: u32 = 48;
const MAX_REVERSED_MESSAGES: usize = 64;

/// The sender, the receiver and the kind of a message.
type Channel = (ActorId, ActorId, u16);

fn channel_of(arrow: &MessageArrow) -> Channel {
    (arrow.from, arrow.to, arrow.kind)
}

/// Which stashed messages to deliver, and when.
#[derive(Clone, Copy)]
pub(super) struct Replay {
    /// `None` selects every node.
    pub to: Option<ActorId>,
    pub after: Span,
    /// Whether the stash keeps its copies, if the fault model allows duplicates.
    pub keeps_copies: bool,
}

#[derive(Default)]
struct ChannelState {
    /// The stashed messages are the oldest ones in flight, so their number identifies them.
    stashed: u32,
    routine_until: Time,
    /// When the latest stashed message was sent.
    last_stashed: Option<Time>,
}

pub(super) struct Stash {
    pub is_collecting: bool,
    is_enabled: bool,
    may_duplicate: bool,
    /// Whether to stash many messages, which is harmless only if their receivers get duplicates.
    is_greedy: bool,
    rng: KeyedRng,
    channels: SortedMap<Channel, ChannelState>,
    examined_messages: usize,
}

impl Stash {
    pub fn new(run: &Run, aim: Option<Situation>) -> Self {
        let (classes, mut rng) = (run.lab().faults(&run.parameters), rng_for(run.seed, "stash", 0));
        let is_allowed = classes.contains(&FaultClass::Delay) && classes.contains(&FaultClass::Reordering);
        let may_duplicate = classes.contains(&FaultClass::Duplication);
        // An old message can also repair the damage.
        let is_wanted = aim.map_or_else(|| !rng.one_in(4), |situation| situation == Situation::OldMessage);
        Self {
            is_collecting: aim.is_none(),
            is_enabled: is_allowed && is_wanted,
            may_duplicate,
            is_greedy: may_duplicate && aim.is_some(),
            rng,
            channels: SortedMap::new(),
            examined_messages: 0,
        }
    }

    /// Stashes some of the messages that the latest event sent.
    pub fn collect(&mut self, execution: &mut RunExecution) {
        let arrows = &execution.trace().timeline.arrows;
        let first = std::mem::replace(&mut self.examined_messages, arrows.len());
        if !self.is_enabled || !self.is_collecting {
            return;
        }
        let mut commands = Vec::new();
        for (index, arrow) in (first..).zip(arrows.range(first..)) {
            if !self.wants(&arrow) {
                continue;
            }
            let is_ahead = |it: &MessageArrow| {
                it.end == MessageOutcome::InFlight && channel_of(it) == channel_of(&arrow)
            };
            let number = 1 + arrows.range(0..index).filter(is_ahead).count() as u32;
            let which = selector(execution, channel_of(&arrow), number);
            commands.extend(self.may_duplicate.then(|| Command::Duplicate(which.clone())));
            commands.push(Command::Delay { which, by: FOREVER });
        }
        commands.retain(|command| !execution.simulation().refuses(command));
        if !commands.is_empty() {
            let at = execution.position_for_new_command();
            execution
                .add_commands(commands.into_iter().map(|command| TimedCommand::new(at, command)).collect());
        }
    }

    fn wants(&mut self, arrow: &MessageArrow) -> bool {
        if !arrow.to.is_node() || arrow.from == arrow.to {
            return false;
        }
        if self.is_greedy
            && self.channels.iter().map(|(_, state)| state.stashed).sum::<u32>() >= MAX_AIMED_MESSAGES
        {
            return false;
        }
        let state = self.channels.entry(channel_of(arrow)).or_default();
        // The duplicate of a stashed message would only take the place of another message.
        if self.is_greedy && state.last_stashed == Some(arrow.sent) {
            return false;
        }
        let is_rare = std::mem::replace(&mut state.routine_until, arrow.sent + RARE_AFTER) <= arrow.sent;
        let odds = match is_rare {
            true if self.may_duplicate && arrow.from.is_node() => 1,
            // Every drill's requests are rare, and without a duplicate the receiver must do without the message.
            true => 6,
            false if self.is_greedy && arrow.from.is_node() => self.rng.pick(&[1, 2]),
            false => ROUTINE_ODDS,
        };
        let limit = if self.is_greedy { MAX_AIMED_MESSAGES_PER_CHANNEL } else { MAX_MESSAGES_PER_CHANNEL };
        let is_wanted = state.stashed < limit && self.rng.one_in(odds);
        if is_wanted {
            state.stashed += 1;
            state.last_stashed = Some(arrow.sent);
        }
        is_wanted
    }

    pub fn replay(&mut self, execution: &RunExecution, replay: Replay) -> Vec<Command> {
        let (keeps_copies, mut commands) = (replay.keeps_copies && self.may_duplicate, Vec::new());
        for (channel, state) in self.channels.iter_mut() {
            if replay.to.is_some_and(|node| node != channel.1) {
                continue;
            }
            for number in 1..=state.stashed {
                let which = selector(execution, *channel, number);
                commands.extend(keeps_copies.then(|| Command::Duplicate(which.clone())));
                commands.extend(deliver_after(which, replay.after));
            }
            if !keeps_copies {
                state.stashed = 0;
            }
        }
        commands
    }
}

/// Delivers every message that is in flight to a node. The network is not healthy until the last stashed message has arrived.
pub(super) fn deliver_all(execution: &RunExecution) -> Vec<Command> {
    let mut counts = SortedMap::<Channel, u32>::new();
    let mut commands = Vec::new();
    for arrow in execution.trace().timeline.arrows.iter() {
        if arrow.end == MessageOutcome::InFlight && arrow.to.is_node() {
            let count = counts.entry(channel_of(&arrow)).or_default();
            *count += 1;
            commands.push(Command::Deliver(selector(execution, channel_of(&arrow), *count)));
        }
    }

    // Going backwards keeps the numbers in the selectors valid.
    commands.reverse();
    commands
}

/// Makes the messages that are in flight on one link arrive in reverse order.
pub(super) fn reverse(execution: &RunExecution, from: ActorId, to: ActorId) -> Vec<Command> {
    let is_on_link = |it: &MessageArrow| it.end == MessageOutcome::InFlight && (it.from, it.to) == (from, to);
    let count =
        execution.trace().timeline.arrows.iter().filter(is_on_link).take(MAX_REVERSED_MESSAGES).count()
            as u32;
    let delay = |number| Command::Delay {
        which: MessageSelector { kind: None, ..selector(execution, (from, to, 0), number) },
        by: Span::millis(u64::from(2 + count - number)),
    };
    (1..=count).map(delay).collect()
}

/// A `deliver` command is a fault, and restarts the time that the nodes have to converge. The end of a delay does not.
fn deliver_after(which: MessageSelector, by: Span) -> impl Iterator<Item = Command> {
    [Command::Deliver(which.clone())]
        .into_iter()
        .chain((by > Span::ZERO).then_some(Command::Delay { which, by }))
}

fn selector(execution: &RunExecution, (from, to, kind): Channel, number: u32) -> MessageSelector {
    MessageSelector {
        from: Some(ActorSelector::Actor(from)),
        to: Some(ActorSelector::Actor(to)),
        kind: execution.trace().timeline.kinds.get(usize::from(kind)).map(|name| (*name).into()),
        number,
    }
}
