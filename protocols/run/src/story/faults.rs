//! Tells the necessary faults and what each did: which messages it cost, what a node forgot, and what would have happened without it.
//!
//! Among many faults, most are necessary only because they set the timing. Those are summarised by the state that they leave.

use super::conditions::{Minimal, end_of_drastic_fault, is_request};
use super::failure::Failure;
use super::fix::Remedy;
use super::harm::Harm;
use super::links::{identities, identity};
use super::replay::Replay;
use super::reruns::Reruns;
use super::steps::{Beat, Narrator, Purpose};
use super::topic::MAX_FACTS_READ;
use crate::explanation::TraceExplainer;
use crate::loss_cause::MessageLossCauseFinder;
use crate::sorting::SharedSort;
use sim::command::{ActorSelector, Command, LinkSelector, TimedCommand};
use sim::ids::{ActorId, EventId, MessageId};
use sim::kit::{join_as_prose_list, pluralize};
use sim::names::NameKind;
use sim::ordered::SortedSet;
use sim::time::{Span, Time};
use sim::timeline_data::{ExecutedCommand, MessageArrow, RoleCategory, TimelineActorState};
use sim::trace::{FactRecord, Trace};

/// If more faults than this are necessary, only those that bear on the other steps are told, unless the run has no others.
const MAX_FAULTS_TOLD: usize = 5;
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
    /// The actors that it names, or that it crashes.
    actors: Vec<ActorId>,
    /// The most telling message that it cost, with that message's other copies.
    lost: Vec<(MessageId, MessageArrow)>,
    /// Whether that message is about the failure's own data.
    costs_data: bool,
    /// The senders and receivers of the messages that this fault dropped.
    cut_off: SortedSet<ActorId>,
    /// When a later command ends it, if that is before the harm.
    repaired_at: Option<Time>,
    /// The last time at which it is known to have had an effect.
    in_force_until: Time,
}

/// A bug may strike long before the harm, among the commands that the minimiser has left untested. Tests those that follow such a
/// strike closely and bear on it, so that the necessary ones can be told.
pub(super) async fn test_early_faults(
    reruns: &Reruns,
    narrator: &Narrator<'_>,
    original: &Harm,
    beats: &[Beat],
    minimal: &mut Minimal,
) {
    let failure = narrator.failure;
    let misfires = beats.iter().filter(|it| it.purpose == Purpose::Misfire).map(|it| it.event);
    let (strikes, outages) =
        (misfires.clone().map(|it| failure.time_of(it)), restarts(&failure.trace, failure.harm.event));
    let is_near = |timed: &TimedCommand| {
        let (start, end) = (timed.at.at, end_of_drastic_fault(timed).unwrap_or(timed.at.at));
        strikes.clone().any(|at| at <= end && start <= at + REACH)
    };
    // What a strike leaves unsynced or unwritten is lost in the node's next crash, however much later that is.
    let is_next_crash = |event: EventId| {
        misfires.clone().any(|strike| {
            let node = failure.trace.event(strike).and_then(|it| it.actor);
            outages.iter().find(|it| Some(it.0) == node && it.1 > strike).is_some_and(|it| it.1 == event)
        })
    };
    let early = failure.commands().filter(|(_, it, mark)| {
        (is_near(it) || is_next_crash(mark.event))
            && !is_request(&it.command)
            && minimal.untested.contains(it)
    });
    let mut faults =
        Vec::from_iter(early.map(|(index, timed, mark)| Fault::new(narrator, index, timed, mark)));
    keep_those_that_bear_on(narrator, beats, &mut faults);
    let reruns = Reruns { until: minimal.until, ..reruns.share(50) };
    for fault in faults {
        let mut without = minimal.run.clone();
        without.commands.retain(|it| it != fault.timed);
        if reruns
            .test(&without)
            .await
            .is_some_and(|it| it.harm.is_none_or(|harm| !original.is_same_incident(&harm)))
        {
            minimal.untested.retain(|it| it != fault.timed);
        }
    }
}

/// Adds a beat for each necessary fault that bears on `beats`. Also returns the number of the others.
pub(super) async fn add_faults(
    reruns: &Reruns,
    narrator: &Narrator<'_>,
    minimal: &Minimal,
    beats: &mut Vec<Beat>,
) -> (Vec<Counterfactual>, usize) {
    let failure @ Failure { run, harm, .. } = narrator.failure;
    let all = Vec::from_iter(
        failure
            .commands()
            .filter(|(_, timed, _)| !is_request(&timed.command) && minimal.run.commands.contains(timed)),
    );
    let tested = all.iter().filter(|(_, timed, _)| !minimal.untested.contains(timed));
    let mut faults =
        Vec::from_iter(tested.map(|&(index, timed, mark)| Fault::new(narrator, index, timed, mark)));
    if minimal.was_busy && all.len() > 2 || minimal.fails_without_faults_at.is_some() {
        keep_those_that_bear_on(narrator, beats, &mut faults);
    }
    let omitted = all.len() - faults.len();
    faults.dedup_by(|next, kept| {
        let is_copy = kept.dropped().zip(next.dropped()).is_some_and(|(one, other)| one == other);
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
        let request = |beat: &Beat| {
            beat.messages.iter().find_map(|id| narrator.request_in(narrator.evidence.message(*id)?))
        };
        let news = request(&beat).filter(|it| beats.iter().all(|other| request(other) != Some(it)));
        beat.clause.extend(news.map(|it| format!("; that message carries “{it}”")));
        beats.push(beat);
        let mut without = run.clone();
        without.commands.remove(fault.index);
        let rerun = if faults.len() <= 2 * MAX_FAULTS_TOLD && !failure.runs_program() {
            reruns.test(&without).await
        } else {
            None
        };
        let Some(rerun) = rerun.filter(|it| it.harm.is_none()) else { continue };
        let facts = identities(&rerun.trace, harm.at + SLACK);
        let first_effect = fault
            .facts_missing_from(&failure.trace, &facts, harm.at)
            .find(|it| it.matters)
            .map(|it| it.event);
        counterfactuals.push(Counterfactual { fault: fault.mark.event, facts, first_effect });
    }
    (counterfactuals, omitted)
}

fn is_repair(command: &Command) -> bool {
    matches!(
        command,
        Command::Heal(_) | Command::Mend(_) | Command::Restart(_) | Command::Release(_) | Command::Resume(_)
    )
}

/// When a later command ends `fault`, which was recorded as `mark`.
fn time_of_repair(failure: &Failure, fault: &Command, mark: &ExecutedCommand) -> Option<Time> {
    let mut later = failure.commands().filter(|(.., other)| other.event > mark.event);
    let repair = later.find(|(_, other, _)| match (fault, &other.command) {
        (Command::Cut { span: None, .. } | Command::CutOneWay { span: None, .. }, Command::Mend(which)) => {
            which.as_deref().is_none_or(|it| it == fault)
        }
        (Command::Hold(held), Command::Release(links)) => links == held || *links == LinkSelector::All,
        (Command::Pause { who, span: None }, Command::Resume(resumed)) => who == resumed,
        (
            Command::Cut { span: None, .. }
            | Command::CutOneWay { span: None, .. }
            | Command::Hold(_)
            | Command::Pause { span: None, .. },
            Command::Heal(only),
        ) => only.is_empty(),
        _ => false,
    });
    let restart = restarts(&failure.trace, failure.harm.event).into_iter().find(|it| it.1 == mark.event);
    repair.map(|(.., it)| it.at).or(restart.map(|(.., event)| failure.time_of(event)))
}

/// Keeps the faults that cost a message with the failure's data, or that hit one of the story's nodes while it goes on.
fn keep_those_that_bear_on(narrator: &Narrator<'_>, beats: &[Beat], faults: &mut Vec<Fault<'_>>) {
    let failure = narrator.failure;
    let begins = beats
        .iter()
        .map(|it| failure.time_of(it.event))
        .chain(narrator.witnesses.iter().map(|it| it.invoked));
    let begins = begins.min().unwrap_or(failure.harm.at);
    let told = beats.iter().filter_map(|it| failure.trace.event(it.event)?.actor);
    let named = beats.iter().flat_map(|it| it.actors.iter().copied());
    let nodes = SortedSet::from_iter(told.chain(named).chain(narrator.topic.actors.iter().copied()));
    let score = |fault: &Fault<'_>| {
        let is_told = |actor: &ActorId| nodes.contains(actor);
        let is_drastic = matches!(
            fault.timed.command,
            Command::Crash { .. }
                | Command::Cut { .. }
                | Command::CutOneWay { .. }
                | Command::Pause { .. }
                | Command::Lie { .. }
        );
        super::links::total([
            (fault.costs_data, 4),
            (beats.iter().any(|it| failure.time_of(it.event) == fault.mark.at), 3),
            (fault.actors.iter().any(is_told), 2),
            (fault.cut_off.iter().any(is_told), 1),
            (is_drastic, 2),
            (
                matches!(
                    fault.timed.command,
                    Command::Verb { .. } | Command::Clock { .. } | Command::Disk { .. } | Command::Restart(_)
                ),
                1,
            ),
            (fault.in_force_until + SLACK < begins, -1),
            (fault.in_force_until + REACH < begins, -2),
        ])
    };
    // Once an invariant has failed, later faults only decide when a client notices.
    let damage = beats.iter().filter(|it| it.purpose == Purpose::Evidence).map(|it| it.event).min();
    faults.retain(|fault| score(fault) >= 3 && damage.is_none_or(|it| fault.mark.event <= it));
    faults.order_by(|fault| std::cmp::Reverse((score(fault), fault.index)));
    faults.truncate(MAX_FAULTS_TOLD);
    faults.order_by(|fault| fault.index);
}

/// Describes the cluster just before the first of `beats`, which `count` faults that are not told have brought about.
pub(super) async fn summary_beat(reruns: &Reruns, failure: &Failure, beats: &[Beat], count: usize) -> Beat {
    let event = beats.iter().map(|it| it.event).min().unwrap_or(failure.harm.event);
    let mut replay = Replay::new(&reruns.quickened(&failure.run), &reruns.meter);
    replay.skip_to(event).await;
    let (view, names) = (replay.simulation.view(), failure.trace.names());
    let leaders = view
        .actors
        .iter()
        .filter_map(|it| Some((it.id, it.role.filter(|role| role.rank == RoleCategory::Leader)?)));
    let mut state = Vec::from_iter(
        leaders.take(2).map(|(id, role)| format!("{id} is the {}", names.title(NameKind::Role, role.label))),
    );
    state.extend(view.broken.iter().filter_map(|it| match &it.mend {
        Command::Restart(node) => Some(format!("{node} is down")),
        _ => None,
    }));
    let omitted = format!("the steps omit {}", pluralize(count as u64, "other fault"));
    let clause = if state.is_empty() {
        omitted
    } else {
        format!("{omitted}; at this point, {}", join_as_prose_list(state))
    };
    Beat::new(EventId(event.0.saturating_sub(1)), Purpose::Evidence, clause)
}

impl<'a> Fault<'a> {
    fn new(
        narrator: &Narrator<'_>,
        index: usize,
        timed: &'a TimedCommand,
        mark: &'a ExecutedCommand,
    ) -> Self {
        let failure @ Failure { trace, harm, .. } = narrator.failure;
        let mut actors = Vec::from_iter(
            trace.facts.iter_for_event(mark.event).filter(FactRecord::is_crash).map(|it| it.actor),
        );
        if actors.is_empty() {
            let words = mark.text.split(|letter: char| !letter.is_alphanumeric());
            actors.extend(words.filter_map(|word| word.parse::<ActorId>().ok()));
        }
        let finder = MessageLossCauseFinder::new(&trace.story.sites, &trace.story.marks);
        let sent = failure.sent_between(mark.at, harm.at);
        let lost = sent
            .filter(|(_, arrow)| arrow.end.is_lost() && (mark.event..=harm.event).contains(&arrow.end_event));
        let lost = lost
            .take(MAX_FACTS_READ)
            .filter(|(_, arrow)| finder.cause_of_loss(arrow).is_some_and(|it| it.event == mark.event));
        let lost = Vec::from_iter(lost);
        let has_data = |id: MessageId| {
            let message = narrator.evidence.message(id);
            message.is_some_and(|it| match it.body {
                Some(_) => narrator.request_in(it).is_some(),
                None => narrator.topic.is_central(&it.subjects),
            })
        };
        let rank = |(id, arrow): &&(MessageId, MessageArrow)| {
            // Nodes that stop hearing from their leader replace it, which explains more than the votes that are lost afterwards.
            let is_from_leader = arrow.rank == RoleCategory::Leader && arrow.to.is_node();
            (
                has_data(*id) && arrow.from.is_node(),
                is_from_leader,
                !arrow.routine,
                narrator.topic.actors.contains(&arrow.to),
            )
        };
        let best = lost.iter().rev().max_by_key(rank).copied();
        let is_copy = |(_, arrow): &(MessageId, MessageArrow)| {
            best.is_some_and(|(_, it)| (it.sent_by, it.kind) == (arrow.sent_by, arrow.kind))
        };
        let costs_data =
            best.is_some_and(|(id, arrow)| has_data(id) && (!arrow.routine || failure.runs_program()));
        Self {
            index,
            timed,
            mark,
            companions: Vec::new(),
            actors,
            repaired_at: time_of_repair(failure, &timed.command, mark),
            cut_off: lost.iter().flat_map(|(_, it)| [it.from, it.to]).collect(),
            in_force_until: end_of_drastic_fault(timed)
                .or(lost.last().map(|(_, arrow)| arrow.sent))
                .map_or(mark.at, |end| end.min(harm.at).max(mark.at)),
            lost: lost.into_iter().filter(is_copy).collect(),
            costs_data,
        }
    }

    /// If it drops one message, the event in which that was sent, and its kind.
    fn dropped(&self) -> Option<(EventId, u16)> {
        let is_drop = matches!(self.timed.command, Command::Drop(_) | Command::DropNext { .. });
        let (_, arrow) =
            self.lost.first().filter(|_| is_drop && self.lost.len() == 1 + self.companions.len())?;
        Some((arrow.sent_by, arrow.kind))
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
            (Command::Crash { torn: false, .. }, &[node]) => {
                let mut replay = Replay::new(&reruns.quickened(&failure.run), &reruns.meter);
                replay.skip_to(self.mark.event).await;
                let unsynced = replay.simulation.unsynced_writes(node).into();
                let writes = if unsynced > 0 {
                    format!(" with {} not yet synced", pluralize(unsynced, "write"))
                } else {
                    String::new()
                };
                format!("{} crashes{writes}", self.name_with_role(trace, node))
            }
            (Command::Restart(_), &[node]) => {
                let crash = restarts(trace, failure.harm.event)
                    .into_iter()
                    .find(|it| it.0 == node && it.2 > self.mark.event);
                format!(
                    "{node} restarts{}",
                    crash
                        .map(|it| format!(" after its crash at {}", failure.time_of(it.1)))
                        .unwrap_or_default()
                )
            }
            (Command::Pause { span: Some(span), .. }, &[node]) => {
                format!("{} pauses for {span}", self.name_with_role(trace, node))
            }
            (Command::Cut { groups, span: None }, &[node, ..])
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
            (_, Some(at)) => format!(" until {at}"),
        };
        let is_drop = self.dropped().is_some();
        // What a crashed node misses matters less than the state that it loses, and what a partition cuts off is easily guessed.
        let is_news = is_drop || self.costs_data || count == 1 && !matches!(command, Command::Crash { .. });
        let (lost, mut event) = (if is_news { &self.lost[..] } else { &[] }, self.mark.event);
        if let [(_, first), ..] = lost {
            let noun = TraceExplainer::new(trace).message_type_noun(first);
            let receivers = join_as_prose_list(SortedSet::from_iter(lost.iter().map(|(_, arrow)| arrow.to)));
            let when =
                if first.sent > self.mark.at + SLACK { format!(" at {}", first.sent) } else { String::new() };
            if is_drop {
                clause = format!("the network drops {}'s {noun} to {receivers}", first.from);
                event = first.end_event;
            } else {
                let fails = if when.is_empty() { "never reaches" } else { "will not reach" };
                clause += &format!(", so {}'s {noun}{when} {fails} {receivers}", first.from);
            }
        }
        let (actors, messages) = (self.actors.clone(), lost.iter().map(|(id, _)| *id).collect());
        Beat {
            actors,
            messages,
            faults: [self.timed].into_iter().chain(self.companions.iter().copied()).cloned().collect(),
            ..Beat::new(event, Purpose::Fault, clause)
        }
    }

    /// “The leader, n1,” if `node` leads just before the fault, and otherwise “n1”.
    fn name_with_role(&self, trace: &Trace, node: ActorId) -> String {
        match trace.story.state_period_at(node, Time(self.mark.at.0.saturating_sub(1))).map(|it| it.state) {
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
    for lane in &trace.story.lanes {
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
    let aborts =
        Vec::from_iter(aborts.map(|it| {
            Beat::new(it.event, Purpose::Fault, format!("{} crashes because of its disk", it.actor))
        }));
    beats.extend(aborts);
    let Some(remedy) = remedy.filter(|_| !failure.runs_program()) else { return };
    let mut all = restarts(&failure.trace, failure.harm.event);
    // A buggy recovery says for itself what it gets wrong.
    let is_blamed =
        |event: EventId| beats.iter().any(|it| it.event == event && it.purpose == Purpose::Misfire);
    let is_told = |node, crash| {
        beats
            .iter()
            .any(|it| failure.time_of(it.event) == failure.time_of(crash) && it.actors.contains(&node))
    };
    all.retain(|(node, crash, restart)| is_told(*node, *crash) && !is_blamed(*restart));
    for (node, crash, restart) in all.into_iter().take_while(|_| !reruns.is_exhausted()) {
        let mut same = restarts(&remedy.rerun.trace, EventId(u64::MAX)).into_iter();
        let is_same = |(other, _, event): &(ActorId, EventId, EventId)| {
            *other == node
                && remedy.rerun.trace.event(*event).map(|record| record.at) == Some(failure.time_of(restart))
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
            beats.push(Beat::new(restart, Purpose::Fault, clause));
        }
    }
}
