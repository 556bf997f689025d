//! Tells the necessary faults and what each did: which messages it cost, what a node forgot, and what would have happened without it.
//!
//! Among many faults, most are necessary only because they set the timing. Those are summarised by the state that they leave.

use super::conditions::{Minimal, end_of_fault, is_request};
use super::failure::Failure;
use super::fix::Remedy;
use super::harm::Harm;
use super::links::{identities, identity, total};
use super::replay::Replay;
use super::reruns::{Rerun, Reruns};
use super::steps::{Beat, Narrator, Purpose};
use super::topic::MAX_FACTS_READ;
use crate::explain::explanation::TraceExplainer;
use crate::explain::loss_cause::MessageLossCauseFinder;
use crate::sorting::SharedSort;
use sim::collections::ordered::SortedSet;
use sim::command::{ActorSelector, Command, LinkSelector, TimedCommand};
use sim::ids::{ActorId, EventId, MessageId};
use sim::kit::{join_as_prose_list, pluralize};
use sim::names::NameKind;
use sim::time::{Span, Time};
use sim::trace::timeline_data::{
    ActorStatePeriod, ExecutedCommand, MessageArrow, Role, RoleCategory, TimelineActorState,
};
use sim::trace::{FactRecord, Trace};

/// How many of a busy run's faults are told.
const MAX_FAULTS_TOLD: usize = 4;
/// A fault may bear on an event this much later.
pub(super) const REACH: Span = Span::secs(2);
/// How long after the harm a rerun's facts still count as having happened.
pub(super) const SLACK: Span = Span::millis(300);

/// How a rerun without one necessary fault differs.
pub(super) struct Counterfactual {
    pub fault: EventId,
    /// The [identities] of the rerun's facts.
    pub facts: Vec<u64>,
    /// The first significant fact of the failing run that the rerun lacks.
    pub first_effect: Option<EventId>,
}

/// A necessary fault.
struct Fault<'a> {
    index: usize,
    timed: &'a TimedCommand,
    mark: &'a ExecutedCommand,
    /// The commands that repair it, or that drop other copies of the message that it drops.
    companions: Vec<&'a TimedCommand>,
    /// The actors that it names, crashes or pauses.
    actors: Vec<ActorId>,
    /// The most telling message that it cost, with that message's other copies.
    lost: Vec<(MessageId, MessageArrow)>,
    /// Above 0 if that message is about the failure's own data, and highest if a misfire sent it.
    loss_weight: i32,
    /// When a later command ends it, if that is before the harm.
    repaired_at: Option<Time>,
}

/// A lost message, with the event of the command that cost it.
type Loss = (MessageId, MessageArrow, EventId);

/// The messages that commands have cost between `from` and the harm.
fn losses(failure @ Failure { trace, harm, .. }: &Failure, from: Time) -> Vec<Loss> {
    let finder = MessageLossCauseFinder::new(&trace.timeline.sites, &trace.timeline.marks);
    let lost = failure
        .trace
        .sent_between(from, harm.at)
        .filter(|(_, it)| it.end.is_lost() && it.end_event <= harm.event);
    lost.take(MAX_FACTS_READ)
        .filter_map(|(id, it)| Some((id, it, finder.cause_of_loss(&it)?.event)))
        .collect()
}

/// Keeps the few faults that touch `beats` most directly. The minimiser leaves most faults of a busy run untested, so a rerun tests these.
async fn keep_direct_faults(
    reruns: &Reruns,
    narrator: &Narrator<'_>,
    (original, minimal): (&Harm, &mut Minimal),
    beats: &[Beat],
    faults: &mut Vec<Fault<'_>>,
) {
    let contacts = faults.drain(..).map(|it| (it.contact(narrator, beats), it));
    let mut direct =
        Vec::from_iter(contacts.filter(|(contact, it)| *contact > 0 && !is_repair(&it.timed.command)));
    direct.order_by(|(contact, it)| std::cmp::Reverse((*contact, it.index)));
    let reruns = Reruns { until: minimal.until, ..reruns.share(50) };
    for (rank, (contact, fault)) in direct.into_iter().take(MAX_FAULTS_TOLD).enumerate() {
        let mut without = minimal.run.clone();
        without.commands.retain(|it| it != fault.timed);
        let is_another = |it: Rerun| it.harm.is_none_or(|harm| !original.is_same_incident(&harm));
        let is_kept = minimal.run.commands.contains(fault.timed);
        if is_kept
            && (!minimal.untested.contains(fault.timed)
                || reruns.test(&without).await.is_some_and(is_another))
        {
            minimal.untested.retain(|it| it != fault.timed);
            faults.push(fault);
        } else if rank == 0 && contact > 1 {
            // Another fault would have done the same damage, so this one is told without being blamed.
            faults.push(fault);
        }
    }
    faults.order_by(|fault| fault.index);
}

/// Adds a beat for each necessary fault that bears on `beats`. Also returns the number of the others. `original` is the harm that the
/// user saw.
pub(super) async fn add_faults(
    reruns: &Reruns,
    narrator: &Narrator<'_>,
    (original, minimal): (&Harm, &mut Minimal),
    beats: &mut Vec<Beat>,
) -> (Vec<Counterfactual>, usize) {
    let failure @ Failure { run, harm, .. } = narrator.failure;
    let all = failure.commands().filter(|(_, timed, _)| !is_request(&timed.command));
    let all =
        Vec::from_iter(all.filter(|(_, timed, _)| failure.is_busy() || minimal.run.commands.contains(timed)));
    let is_busy = failure.is_busy() || minimal.was_busy && all.len() > MAX_FAULTS_TOLD;
    let first = beats
        .iter()
        .min_by_key(|it| (it.purpose != Purpose::Misfire, it.event))
        .filter(|_| is_busy && !failure.is_deadline());
    let losses = losses(
        failure,
        Time(first.map_or(0, |it| failure.trace.time_of(it.event).0.saturating_sub(SLACK.0))),
    );
    let mut faults = Vec::from_iter(all.iter().map(|command| Fault::new(narrator, *command, &losses, beats)));
    if is_busy {
        keep_direct_faults(reruns, narrator, (original, minimal), beats, &mut faults).await;
    }
    let omitted = all.len() - faults.len();
    faults.dedup_by(|next, kept| {
        let is_copy = kept.dropped().zip(next.dropped()).is_some_and(|(one, other)| {
            let is_repeat =
                (one.from, one.to) == (other.from, other.to) && kept.loss_weight == next.loss_weight;
            one.kind == other.kind
                && (one.sent_by == other.sent_by || is_repeat && kept.lost.iter().all(|it| it.1.to == one.to))
        });
        if is_copy {
            kept.companions.push(next.timed);
            kept.lost.append(&mut next.lost);
        }
        is_copy
    });
    // One step tells a fault and its repair.
    for index in (0..faults.len()).rev() {
        let Fault { timed, mark, .. } = faults[index];
        let ended = faults[..index]
            .iter_mut()
            .rfind(|it| it.repaired_at == Some(mark.at) && is_repair(&timed.command));
        if let Some(ended) = ended {
            ended.companions.push(timed);
            faults.remove(index);
        }
    }
    let (mut counterfactuals, reruns) = (Vec::new(), reruns.until_soon_after(harm));
    for fault in &faults {
        let mut beat = fault.beat(&reruns, narrator, faults.len()).await;
        let request = |beat: &Beat| beat.messages.iter().find_map(|id| narrator.news_in(*id));
        let news = request(&beat).filter(|it| beats.iter().all(|other| request(other).as_ref() != Some(it)));
        beat.clause.extend(news.map(|it| format!("; that message contains the value `{it}`")));
        beat.faults.retain(|it| minimal.run.commands.contains(it) && !minimal.untested.contains(it));
        beats.push(beat);
        let mut without = run.clone();
        without.commands.remove(fault.index);
        let rerun = if faults.len() <= 2 * MAX_FAULTS_TOLD && !is_busy && !failure.runs_program() {
            reruns.test(&without).await
        } else {
            None
        };
        let Some(rerun) = rerun.filter(|it| it.harm.is_none()) else { continue };
        let facts = identities(&rerun.trace, harm.at + SLACK);
        let first_effect = fault
            .facts_missing_from(&failure.trace, &facts, harm.at)
            .find(|it| it.is_key_event)
            .map(|it| it.event);
        counterfactuals.push(Counterfactual { fault: fault.mark.event, facts, first_effect });
    }
    (counterfactuals, omitted)
}

pub(super) fn is_repair(command: &Command) -> bool {
    matches!(
        command,
        Command::Heal(_)
            | Command::Reconnect(_)
            | Command::Restart(_)
            | Command::Release(_)
            | Command::Resume(_)
    )
}

/// The time at which a later command repairs this fault, unless the fault expires first.
fn time_of_repair(failure: &Failure, timed: &TimedCommand, mark: &ExecutedCommand) -> Option<Time> {
    let (fault, end) = (&timed.command, end_of_fault(timed));
    let mut later = failure
        .commands()
        .filter(|(.., other)| other.event > mark.event && end.is_none_or(|end| other.at < end));
    let repair = later.find(|(_, other, _)| match (fault, &other.command) {
        (Command::Partition { .. } | Command::PartitionOneWay { .. }, Command::Reconnect(which)) => {
            which.as_deref().is_none_or(|it| it == fault)
        }
        (Command::Hold(held), Command::Release(links)) => links == held || *links == LinkSelector::All,
        (Command::Pause { who, .. }, Command::Resume(resumed)) => who == resumed,
        (
            Command::Partition { .. }
            | Command::PartitionOneWay { .. }
            | Command::Hold(_)
            | Command::Pause { .. }
            | Command::Slow { .. },
            Command::Heal(only),
        ) => only.is_empty(),
        _ => false,
    });
    let restart = restarts(&failure.trace, failure.harm.event).into_iter().find(|it| it.1 == mark.event);
    repair.map(|(.., it)| it.at).or(restart.map(|(.., event)| failure.trace.time_of(event)))
}

/// Describes the cluster just before the first of `beats`, which `count` faults that are not told have brought about.
pub(super) async fn summary_beat(reruns: &Reruns, failure: &Failure, beats: &[Beat], count: usize) -> Beat {
    let event = beats.iter().map(|it| it.event).min().unwrap_or(failure.harm.event);
    let mut replay = Replay::new(&reruns.quickened(&failure.run), &reruns.meter);
    replay.skip_to(event).await;
    let (view, names) = (replay.simulation.view(), failure.trace.names());
    let is_told = |actor: ActorId| {
        let own = |beat: &Beat| failure.trace.event(beat.event).and_then(|it| it.actor);
        beats.iter().any(|beat| own(beat) == Some(actor) || beat.actors.contains(&actor))
    };
    // A role that never changes hands, such as that of a coordinator service, goes without saying.
    let is_elected = |role: &Role| role.rank == RoleCategory::Leader && role.version > 0;
    let leaders = view.actors.iter().filter(|it| is_told(it.id) && !it.stale);
    let leaders = leaders.filter_map(|it| Some((it.id, it.role.filter(is_elected)?)));
    let mut state = Vec::from_iter(
        leaders.take(2).map(|(id, role)| format!("{id} is the {}", names.title(NameKind::Role, role.label))),
    );
    state.extend(view.broken.iter().filter_map(|it| match &it.mend {
        Command::Restart(ActorSelector::Actor(node)) if is_told(*node) => Some(format!("{node} is down")),
        _ => None,
    }));
    let omitted = format!("the steps omit {}", pluralize(count as u64, "other fault"));
    let clause = if state.is_empty() {
        omitted
    } else {
        format!("{omitted}; at this point, {}", join_as_prose_list(state))
    };
    Beat { is_summary: true, ..Beat::new(EventId(event.0.saturating_sub(1)), Purpose::Evidence, clause) }
}

impl<'a> Fault<'a> {
    fn new(
        narrator: &Narrator<'_>,
        (index, timed, mark): (usize, &'a TimedCommand, &'a ExecutedCommand),
        losses: &[Loss],
        beats: &[Beat],
    ) -> Self {
        let failure @ Failure { trace, .. } = narrator.failure;
        let mut actors = Vec::from_iter(
            trace.facts.iter_for_event(mark.event).filter(FactRecord::is_crash).map(|it| it.actor),
        );
        let is_paused =
            |band: &ActorStatePeriod| band.event == mark.event && band.state == TimelineActorState::Paused;
        actors.extend(
            trace.timeline.lanes.iter().filter(|it| it.bands.iter().any(is_paused)).map(|it| it.actor),
        );
        if actors.is_empty() {
            actors.extend(timed.command.actors().iter().filter_map(ActorSelector::actor));
        }
        let lost = Vec::from_iter(losses.iter().filter(|it| it.2 == mark.event).map(|it| (it.0, it.1)));
        let is_misfired = |arrow: &MessageArrow| {
            beats.iter().any(|it| {
                it.purpose == Purpose::Misfire && it.event == narrator.deciding_event(arrow.sent_by)
            })
        };
        let has_data = |id: MessageId| {
            let message = narrator.evidence.message(id);
            message.is_some_and(|it| match it.body {
                Some(_) => narrator.news_in(id).is_some(),
                None => narrator.topic.is_central(&it.subjects),
            })
        };
        let strikes = beats.iter().filter(|it| it.purpose == Purpose::Misfire && it.event > mark.event);
        let struck_links = Vec::from_iter(
            strikes.filter_map(|it| failure.trace.delivered(it.event)).map(|(_, it)| (it.from, it.to)),
        );
        let rank = |(id, arrow): &&(MessageId, MessageArrow)| {
            // Nodes that stop hearing from their leader replace it, which explains more than the votes that are lost afterwards.
            let is_from_leader = arrow.rank == RoleCategory::Leader && arrow.to.is_node();
            (
                is_misfired(arrow),
                has_data(*id) && arrow.from.is_node(),
                // The bug may be a reaction to the gap that this loss leaves on its link.
                !arrow.routine && struck_links.contains(&(arrow.from, arrow.to)),
                is_from_leader,
                !arrow.routine,
                narrator.topic.actors.contains(&arrow.to),
            )
        };
        let best = lost.iter().rev().max_by_key(rank).copied();
        let is_copy = |(_, arrow): &(MessageId, MessageArrow)| {
            best.is_some_and(|(_, it)| (it.sent_by, it.kind) == (arrow.sent_by, arrow.kind))
        };
        let loss_weight = best.map_or(0, |(id, arrow)| {
            total([(is_misfired(&arrow), 5), (has_data(id) && (!arrow.routine || failure.runs_program()), 2)])
        });
        Self {
            index,
            timed,
            mark,
            companions: Vec::new(),
            actors,
            repaired_at: time_of_repair(failure, timed, mark),
            lost: lost.into_iter().filter(is_copy).collect(),
            loss_weight,
        }
    }

    /// How directly it touches `beats`. It is 0 if the fault can only have shifted their timing.
    fn contact(&self, narrator: &Narrator<'_>, beats: &[Beat]) -> i32 {
        let (failure, command, start) = (narrator.failure, &self.timed.command, self.mark.at);
        let end = self.repaired_at.or(end_of_fault(self.timed)).unwrap_or(start);
        let is_drastic = matches!(
            command,
            Command::Crash { .. }
                | Command::Partition { .. }
                | Command::PartitionOneWay { .. }
                | Command::Pause { .. }
                | Command::Byzantine { .. }
        );
        let ends = self.lost.iter().flat_map(|(_, it)| [it.from, it.to]).filter(|_| is_drastic);
        let hit = Vec::from_iter(self.actors.iter().copied().chain(ends));
        let touches = |beat: &Beat| {
            let (at, node) =
                (failure.trace.time_of(beat.event), failure.trace.event(beat.event).and_then(|it| it.actor));
            let is_hit = node.iter().chain(&beat.actors).any(|it| it.is_node() && hit.contains(it));
            let is_strike =
                beat.purpose == Purpose::Misfire && node.is_some_and(|it| self.actors.contains(&it));
            // What a strike leaves unsynced or undone is lost in the node's next crash, however much later that is.
            let next_crash = || {
                let crashes = failure.trace.facts_by_name_up_to(failure.harm.event, "crashed");
                crashes.filter(|it| Some(it.actor) == node && it.event > beat.event).last().map(|it| it.event)
            };
            total([
                (
                    is_hit && (start..=end).contains(&at) && (is_drastic || is_strike),
                    3 + i32::from(is_strike),
                ),
                (is_hit && is_drastic && end < at && at <= end + SLACK, 2),
                (
                    is_hit
                        && is_drastic
                        && beat.purpose == Purpose::Misfire
                        && (at..=at + SLACK).contains(&start),
                    4,
                ),
                (
                    is_strike
                        && matches!(command, Command::Crash { .. })
                        && next_crash() == Some(self.mark.event),
                    5,
                ),
                (
                    is_hit && at == start
                        || matches!(command, Command::LabCommand { .. } | Command::Moves(_))
                            && (start..=start + REACH).contains(&at),
                    3,
                ),
            ])
        };
        // Once an invariant has failed, later faults only decide when a client notices.
        let is_late = beats.iter().any(|it| it.purpose == Purpose::Evidence && it.event < self.mark.event);
        if is_late { 0 } else { self.loss_weight + beats.iter().map(touches).max().unwrap_or(0) }
    }

    /// The first message that it drops, if each of its commands drops one.
    fn dropped(&self) -> Option<&MessageArrow> {
        let is_drop = matches!(self.timed.command, Command::Drop(_) | Command::DropNext { .. });
        self.lost.first().filter(|_| is_drop && self.lost.len() == 1 + self.companions.len()).map(|it| &it.1)
    }

    /// The facts that nodes report in `trace` between this fault and `until`, except for those whose identity is among `others`.
    fn facts_missing_from<'t>(
        &self,
        trace: &'t Trace,
        others: &[u64],
        until: Time,
    ) -> impl Iterator<Item = FactRecord<'t>> {
        let facts = trace.facts.range(trace.facts.first_fact_index_from_event(self.mark.event)..);
        let facts = facts.take_while(move |it| it.at <= until).take(MAX_FACTS_READ);
        facts.filter(|it| {
            it.actor.is_node() && !it.is_from_kernel() && others.binary_search(&identity(it)).is_err()
        })
    }

    /// Tells this fault, which is one of `count`.
    async fn beat(&self, reruns: &Reruns, narrator: &Narrator<'_>, count: usize) -> Beat {
        let (failure, command) = (narrator.failure, &self.timed.command);
        let trace = &failure.trace;
        let mut clause = match (command, &self.actors[..]) {
            (Command::Crash { torn: false, keep, .. }, &[node]) => {
                let mut replay = Replay::new(&reruns.quickened(&failure.run), &reruns.meter);
                replay.skip_to(self.mark.event).await;
                // A write that the crash keeps has reached the disk.
                let unsynced = u64::from(replay.simulation.unsynced_writes(node))
                    .saturating_sub(keep.unwrap_or(0).into());
                let writes = if let Some(kept @ 1..) = *keep
                    && unsynced > 0
                {
                    format!(
                        " after {kept} of its {} unsynced writes reached the disk",
                        u64::from(kept) + unsynced
                    )
                } else if unsynced > 0 {
                    format!(" with {} not yet synced", pluralize(unsynced, "disk write"))
                } else {
                    String::new()
                };
                format!("{} crashes{writes}", self.name_with_role(trace, node))
            }
            (Command::Restart(_), &[node]) => format!("{node} restarts"),
            // All of a program's timers have one kind, so only the rule can say which of them fired.
            (Command::Fire { .. }, &[node])
                if failure.runs_program()
                    && !failure.run.has_external_program()
                    && let Some(rule) =
                        narrator.evidence.rules_in(EventId(self.mark.event.0 + 1)).first()
                    && rule.actor == node
                    && trace
                        .event(rule.event)
                        .is_some_and(|it| matches!(it.kind, sim::trace::EventKind::Timer(_))) =>
            {
                format!("a timer fires early, so {node} {}", rule.explanation)
            }
            (Command::Pause { span: Some(span), .. }, &[node]) => {
                format!("{} pauses for {span}", self.name_with_role(trace, node))
            }
            (Command::Partition { groups, span: None }, &[node, ..])
                if groups.len() <= 2
                    && groups.first().is_some_and(|it| it[..] == [ActorSelector::Actor(node)]) =>
            {
                let others = Vec::from_iter(self.actors[1..].iter().map(ToString::to_string));
                let others =
                    if others.is_empty() { "the other nodes".to_owned() } else { join_as_prose_list(others) };
                format!("{} is partitioned from {others}", self.name_with_role(trace, node))
            }
            _ => trace.names().describe_command(command),
        };
        clause += &match (command, self.repaired_at) {
            (_, None) => String::new(),
            (Command::Crash { .. }, Some(at)) if at == self.mark.at => ", and restarts at once".to_owned(),
            (Command::Crash { .. }, Some(at)) => format!(", and is down until {at}"),
            (_, Some(at)) if end_of_fault(self.timed).is_some() => format!(" (cut short at {at})"),
            (Command::PartitionOneWay { .. }, Some(at)) => format!(" (until {at})"),
            (_, Some(at)) => format!(" until {at}"),
        };
        let is_drop = self.dropped().is_some();
        // What a crashed node misses matters less than the state that it loses, and what a partition cuts off is easily guessed.
        let is_notable = self.lost.iter().any(|(_, it)| !it.routine || it.rank == RoleCategory::Leader);
        let is_news = is_drop
            || self.loss_weight > 0
            || count == 1 && is_notable && !matches!(command, Command::Crash { .. });
        let (lost, mut event) = (if is_news { &self.lost[..] } else { &[] }, self.mark.event);
        if let [(_, first), ..] = lost {
            let noun = TraceExplainer::new(trace).message_type_noun(first);
            let receivers = join_as_prose_list(SortedSet::from_iter(lost.iter().map(|(_, arrow)| arrow.to)));
            let when =
                if first.sent > self.mark.at + SLACK { format!(" at {}", first.sent) } else { String::new() };
            if is_drop {
                clause = format!("the network drops {}'s {noun} to {receivers}", first.from);
                let later = Vec::from_iter(lost.iter().filter(|(_, it)| it.sent_by != first.sent_by));
                clause.extend(
                    later.last().map(|(_, last)| format!(", and {} more by {}", later.len(), last.ended)),
                );
                event = first.end_event;
            } else {
                let fails = if first.sent > self.mark.at { "will not reach" } else { "never reaches" };
                clause += &format!(", so {}'s {noun}{when} {fails} {receivers}", first.from);
            }
        }
        let (actors, messages) = (self.actors.clone(), lost.iter().map(|(id, _)| *id).collect());
        Beat {
            actors,
            messages,
            label: super::scene::fault_label(command).map(str::to_owned),
            faults: [self.timed].into_iter().chain(self.companions.iter().copied()).cloned().collect(),
            ..Beat::new(event, Purpose::Fault, clause)
        }
    }

    /// “The leader, n1,” if `node` leads just before the fault, and otherwise “n1”.
    fn name_with_role(&self, trace: &Trace, node: ActorId) -> String {
        match trace.timeline.state_period_at(node, Time(self.mark.at.0.saturating_sub(1))).map(|it| it.state)
        {
            Some(TimelineActorState::Role(role)) if role.rank == RoleCategory::Leader => {
                format!("the {}, {node},", trace.names().title(NameKind::Role, role.label))
            }
            _ => node.to_string(),
        }
    }
}

/// The crashes before `until` after which a node came back, as the node and the events of its crash and its restart.
fn restarts(trace: &Trace, until: EventId) -> Vec<(ActorId, EventId, EventId)> {
    let mut all = Vec::new();
    for lane in &trace.timeline.lanes {
        let pairs = lane.bands.windows(2).skip(1).filter(|pair| pair[0].state == TimelineActorState::Down);
        all.extend(
            pairs
                .filter(|pair| pair[1].event <= until)
                .map(|pair| (lane.actor, pair[0].event, pair[1].event)),
        );
    }
    all.order_by(|(_, _, restart)| *restart);
    all
}

/// Says which nodes a disk fault brought down, and what a node forgot in a crash but would have remembered with the fix.
pub(super) async fn add_crashes(
    reruns: &Reruns,
    failure: &Failure,
    remedy: Option<&Remedy>,
    beats: &mut Vec<Beat>,
) {
    let is_disk =
        |it: &TimedCommand| matches!(it.command, Command::Disk { .. }) && !failure.run.has_external_program();
    let is_hit = |node: ActorId| {
        beats.iter().any(|beat| beat.faults.iter().any(is_disk) && beat.actors.contains(&node))
    };
    let aborts = failure.trace.facts_by_name_up_to(failure.harm.event, "aborted");
    let aborts = aborts.filter(|it| it.is_from_kernel() && is_hit(it.actor)).take(MAX_FAULTS_TOLD);
    let aborts = Vec::from_iter(aborts.map(|it| {
        Beat::new(it.event, Purpose::Fault, format!("{} crashes because of its disk", it.actor))
            .labelled("Crash")
    }));
    beats.extend(aborts);
    let Some(remedy) = remedy.filter(|_| !failure.runs_program()) else { return };
    let mut all = restarts(&failure.trace, failure.harm.event);
    // A buggy recovery says for itself what it gets wrong.
    let is_blamed =
        |event: EventId| beats.iter().any(|it| it.event == event && it.purpose == Purpose::Misfire);
    let is_told = |node, crash| {
        beats.iter().any(|it| {
            failure.trace.time_of(it.event) == failure.trace.time_of(crash) && it.actors.contains(&node)
        })
    };
    all.retain(|(node, crash, restart)| is_told(*node, *crash) && !is_blamed(*restart));
    for (node, crash, restart) in all.into_iter().take_while(|_| !reruns.is_exhausted()) {
        let mut same = restarts(&remedy.rerun.trace, EventId(u64::MAX)).into_iter();
        let is_same = |(other, _, event): &(ActorId, EventId, EventId)| {
            *other == node
                && remedy.rerun.trace.event(*event).map(|record| record.at)
                    == Some(failure.trace.time_of(restart))
        };
        let Some((.., fixed_restart)) = same.find(is_same) else { continue };
        let mut replay = Replay::new(&reruns.quickened(&failure.run), &reruns.meter);
        replay.skip_to(crash).await;
        let before = replay.fields(node);
        replay.skip_to(EventId(restart.0 + 1)).await;
        let after = replay.fields(node);
        let mut replay = Replay::new(&reruns.quickened(&remedy.run), &reruns.meter);
        replay.skip_to(EventId(fixed_restart.0 + 1)).await;
        let fixed = replay.fields(node);
        let forgotten = after.iter().filter_map(|now| {
            let was =
                before.iter().find(|it| it.id == now.id && it.value != now.value && fixed.contains(it))?;
            let [new, old] =
                [now, was].map(|field| if field.value.is_empty() { "empty" } else { &field.value });
            Some(format!("“{}” is {new} instead of {old}", now.name))
        });
        let forgotten = Vec::from_iter(forgotten.take(2));
        if !forgotten.is_empty() {
            let clause = format!("after {node}'s restart, {}", join_as_prose_list(forgotten));
            beats.push(Beat::new(restart, Purpose::Fault, clause).labelled("State lost"));
        }
    }
}
