//! Tries every placement of up to three faults in a run with one or two requests.
//!
//! Each run of a case lists the faults that could follow its last one, so the cases form trees, which are explored level by level. A
//! complete level is a stronger result than any sample, but it is not a proof: it covers one seed, and one duration for each fault.

use super::{Draw, messages, scenario};
use crate::report::RunExecution;
use crate::run::Run;
use serde::{Deserialize, Serialize};
use sim::command::{ActorSelector, Command, TimedCommand};
use sim::environment::random::KeyedRng;
use sim::ids::{ActorId, EventId};
use sim::kit::{join_as_prose_list, pluralize};
use sim::lab::FaultClass;
use sim::lab::parameter::ParameterValue;
use sim::time::{RunPosition, Span, Time};
use std::sync::Arc;

/// The run that a search starts from is itself a small case if it has at most this many events.
pub const MAX_EVENTS_FOR_EXHAUSTIVE_SEARCH: u64 = 1_000;
const MAX_FAULTS: usize = 3;
/// A level of a tree is tried only if it has at most this many runs.
const MAX_RUNS_PER_LEVEL: u64 = 5_000;
/// The same for the first level of a case that the search has made up. More would mean that the nodes are busy even without requests.
const MAX_SINGLE_FAULTS: u64 = 250;
/// How long an outage, a partition or a delay lasts.
const FAULT_DURATION: Span = Span::secs(1);
/// How many requests of the first run are looked at to make up cases.
const SAMPLED_REQUESTS: usize = 20;

/// The commands of one fault, which all start at the position of the first.
pub(super) type Fault = Vec<TimedCommand>;

/// The progress of injecting every possible fault into a run, one fault at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SingleFaultCoverage {
    /// The number of faults tried so far, each in a run of its own.
    pub tried_fault_count: u64,
    /// The number of faults that can be injected into the run, whether tried yet or not.
    pub total_fault_count: u64,
}

/// A sentence that says how many were tried, and what that does not show.
impl std::fmt::Display for SingleFaultCoverage {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { tried_fault_count, total_fault_count } = self;
        let count = if tried_fault_count == total_fault_count {
            format!("all {total_fault_count}")
        } else {
            format!("{tried_fault_count} of the {total_fault_count}")
        };
        write!(
            f,
            "The search tried {count} single faults of one short run. That is not a proof, because it covers one seed."
        )
    }
}

/// A small case in which every placement of some number of faults has passed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CoveredCase {
    pub nodes: u16,
    /// The case's requests, as commands. There are none if the case is the run that the search started from.
    pub requests: Vec<String>,
    pub max_faults: usize,
    pub runs: u64,
}

/// The faults that a small case can have, in a lab with this fault model.
fn fault_kinds(classes: &[FaultClass]) -> Vec<&'static str> {
    let kinds = [
        (FaultClass::Crash, "a node crashes after it sends or reports something, or between two sends"),
        (FaultClass::Partition, "a node is cut off for 1 s"),
        (FaultClass::Loss, "a message is lost"),
        (FaultClass::Delay, "a message is 1 s late"),
        (FaultClass::Duplication, "a message is duplicated"),
    ];
    kinds.into_iter().filter(|(class, _)| classes.contains(class)).map(|(_, text)| text).collect()
}

/// Says exactly what `cases` cover. `run` is the run that the search started from.
pub fn describe_coverage(run: &Run, cases: &[CoveredCase]) -> Option<String> {
    let describe = |case: &CoveredCase| {
        let faults = if case.max_faults == 1 {
            "one fault".to_owned()
        } else {
            format!("up to {} faults", case.max_faults)
        };
        let requests = join_as_prose_list(case.requests.iter().map(|request| format!("“{request}”")));
        let place = match case.requests.len() {
            0 => "in this run".to_owned(),
            _ => format!("around {requests} on {}", pluralize(case.nodes.into(), "node")),
        };
        format!("{faults} {place} ({})", pluralize(case.runs, "run"))
    };
    (!cases.is_empty()).then(|| {
        format!(
            "The search tried every placement of {}. The faults were: {}. That is not a proof, because it covers one set of \
             latencies.",
            join_as_prose_list(cases.iter().map(describe)),
            fault_kinds(&run.lab().faults(&run.parameters)).join("; ")
        )
    })
}

/// Asks a job to list the faults that could follow the last one of its run.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Listing {
    pub from: RunPosition,
    pub until: Time,
    /// Whether the run has no fault yet.
    pub is_root: bool,
}

impl Listing {
    /// Adds the faults that could follow the latest event. Returns false once there are too many.
    pub fn add_faults_after_event(
        &self,
        execution: &RunExecution,
        classes: &[FaultClass],
        faults: &mut Vec<Fault>,
    ) -> bool {
        let (trace, at) = (execution.trace(), execution.simulation().moment());
        let Some(event) = execution.event_count().0.checked_sub(1).map(EventId) else { return true };
        let Some(actor) = trace.event(event).and_then(|record| record.actor) else { return true };
        let sent = messages::just_sent(execution);
        let has_reported = trace.facts.iter().next_back().is_some_and(|fact| fact.event == event);
        let mut add = |class, commands: Vec<Command>| {
            if classes.contains(&class) && !commands.iter().any(|it| execution.simulation().refuses(it)) {
                add_with_and_without_restart(
                    execution,
                    commands.into_iter().map(|it| TimedCommand::new(at, it)).collect(),
                    faults,
                );
            }
        };
        if actor.is_node() && (has_reported || !sent.is_empty()) {
            // A crash before all of a handler's sends is the same as one before the handler, unless it reported something first.
            let interruptible = (execution.simulation().interruptible_sends(actor) as usize)
                .min(sent.len().saturating_sub(usize::from(!has_reported)));
            for unsent in 0..=interruptible {
                add(FaultClass::Crash, messages::crash_between_sends(execution, actor, unsent));
            }
            add(FaultClass::Partition, vec![isolate(actor)]);
        }
        for which in sent.filter_map(|index| messages::selector(trace, index, at.at)) {
            add(FaultClass::Loss, vec![Command::Drop(which.clone())]);
            add(FaultClass::Duplication, vec![Command::Duplicate(which.clone())]);
            add(FaultClass::Delay, vec![Command::Delay { which, by: FAULT_DURATION }]);
        }
        faults.len() as u64 <= MAX_RUNS_PER_LEVEL
    }

    /// Adds the faults of nodes that have done nothing yet.
    pub fn add_initial_faults(
        &self,
        execution: &RunExecution,
        classes: &[FaultClass],
        faults: &mut Vec<Fault>,
    ) {
        if !self.is_root || self.from == RunPosition::START || !classes.contains(&FaultClass::Crash) {
            return;
        }
        for node in
            (1..=execution.run().lab().population(&execution.run().parameters).nodes).map(ActorId::node)
        {
            let crash = Command::Crash { who: ActorSelector::Actor(node), keep: Some(0), torn: false };
            if !execution.simulation().refuses(&crash) {
                add_with_and_without_restart(execution, vec![TimedCommand::new(self.from, crash)], faults);
            }
        }
    }
}

fn isolate(node: ActorId) -> Command {
    Command::Partition { groups: vec![vec![ActorSelector::Actor(node)]], span: Some(FAULT_DURATION) }
}

fn add_with_and_without_restart(execution: &RunExecution, fault: Fault, faults: &mut Vec<Fault>) {
    if let Some(TimedCommand { at, command: Command::Crash { who, .. }, .. }) = fault.last() {
        let restart =
            TimedCommand::new(RunPosition::at(at.at + FAULT_DURATION), Command::Restart(who.clone()));
        if !execution.simulation().refuses(&restart.command) {
            faults.push([&fault[..], &[restart]].concat());
        }
    }
    faults.push(fault);
}

/// The first requests of a finished run, as commands that would repeat them.
pub(super) fn sample_requests(execution: &RunExecution) -> Vec<TimedCommand> {
    let repeat = |operation: &sim::trace::timeline_data::OperationRecord| {
        let command = sim::command::parse_command(&execution.run().lab().by_hand(operation)?).ok()?;
        Some(TimedCommand::new(
            RunPosition::at(Time::millis(operation.invoked.0.div_ceil(1_000_000))),
            command,
        ))
    };
    execution.trace().timeline.operations.iter().take(SAMPLED_REQUESTS).filter_map(repeat).collect()
}

#[derive(Default)]
struct Level {
    /// Each run that has not been handed out, as the commands of its parent and its own fault.
    untried: Vec<(Arc<Vec<TimedCommand>>, Fault)>,
    total: u64,
    finished: u64,
    is_too_large: bool,
}

struct Case {
    run: Run,
    /// Whether this is the run that the search started from, whose length is fixed.
    is_base: bool,
    /// The runs with no fault, with one, and so on.
    levels: [Level; MAX_FAULTS + 1],
}

impl Case {
    fn complete_levels(&self) -> usize {
        self.levels.iter().take_while(|level| !level.is_too_large && level.finished == level.total).count()
    }
}

/// Identifies the run of a job.
pub(super) struct Placement {
    case: usize,
    depth: usize,
    commands: Arc<Vec<TimedCommand>>,
}

#[derive(Default)]
pub(super) struct SmallCases(Vec<Case>);

impl SmallCases {
    /// Makes up the cases, given the length of `base` in events and its first requests.
    pub fn new(base: &Run, variation: &scenario::Variation, events: u64, requests: &[TimedCommand]) -> Self {
        let mut cases = Self::default();
        if fault_kinds(&base.lab().faults(&base.parameters)).is_empty()
            || base.chaos != sim::command::chaos::ChaosLevel::None
        {
            return cases;
        }
        let is_scripted = !base.commands.is_empty() || !scenario::has_automatic_load(base);
        let Some(first) = requests.first().filter(|_| !is_scripted && !base.has_external_program()) else {
            cases
                .0
                .extend((events <= MAX_EVENTS_FOR_EXHAUSTIVE_SEARCH).then(|| Self::case(base.clone(), true)));
            return cases;
        };
        let parts = |timed: &TimedCommand| match &timed.command {
            Command::LabCommand { verb, who, .. } => Some((verb.clone(), who.clone())),
            _ => None,
        };
        let differs_in = |part: &dyn Fn(&TimedCommand) -> Option<String>| {
            let other = requests.iter().find(|other| part(other) != part(first))?;
            Some(TimedCommand::new(first.at, other.command.clone()))
        };
        let other_verb = differs_in(&|timed| Some(parts(timed)?.0.to_string()));
        let other_client = differs_in(&|timed| Some(format!("{:?}", parts(timed)?.1)));
        let scripts = [
            Some(vec![first.clone()]),
            other_verb.map(|it| vec![it]),
            other_client.map(|it| vec![first.clone(), it]),
        ];
        for commands in scripts.into_iter().flatten() {
            let mut run = scenario::without_automatic_load(base);
            run.commands = commands;
            let mut smallest = run.clone();
            if let Some(range) = &variation.nodes {
                scenario::set_if_equivalent(
                    &mut smallest,
                    "nodes",
                    ParameterValue::Count(*range.start().max(&4).min(&run.parameters.get_integer("nodes"))),
                );
            }
            let fits =
                smallest.commands.iter().all(|it| run.lab().check(&it.command, &smallest.parameters).is_ok());
            cases.0.push(Self::case(if fits { smallest } else { run }, false));
        }
        cases
    }

    fn case(run: Run, is_base: bool) -> Case {
        let mut levels: [Level; MAX_FAULTS + 1] = Default::default();
        levels[0] = Level {
            untried: vec![(Arc::new(run.commands.clone()), Vec::new())],
            total: 1,
            ..Level::default()
        };
        Case { run, is_base, levels }
    }

    /// Takes a run to try, from the shallowest level that has one. The first case goes one level deeper than the others.
    pub fn take(&mut self, rng: &mut KeyedRng) -> Option<(Placement, Run, Option<Listing>)> {
        let open = self.0.iter().enumerate().filter_map(|(index, case)| {
            // A level waits until it is known not to be too large.
            let depth = case.complete_levels();
            (!case.levels.get(depth)?.untried.is_empty()).then_some((
                depth + usize::from(index > 0),
                index,
                depth,
            ))
        });
        let (_, index, depth) = open.min()?;
        let case = &mut self.0[index];
        let (parent, fault) = rng.take(&mut case.levels[depth].untried);
        let mut run = case.run.clone();
        let first_position = if case.is_base { RunPosition::START } else { run.commands.first()?.at };
        let from = fault.first().map_or(first_position, |timed| timed.at);
        run.commands = [&parent[..], &fault].concat();
        run.sort_commands();
        let recovery = scenario::recovery_time(&run);
        if !case.is_base {
            run.end = from.at + recovery + if depth > 0 { FAULT_DURATION } else { Span::ZERO };
        }
        let until = if case.is_base { run.end } else { from.at + recovery };
        let lists = case.levels.get(depth + 1).is_some_and(|next| !next.is_too_large);
        let placement = Placement { case: index, depth, commands: Arc::new(run.commands.clone()) };
        Some((placement, run, lists.then_some(Listing { from, until, is_root: depth == 0 })))
    }

    /// Records a passing run and the faults to try after its last one. The faults are `None` if they were not enumerated.
    pub fn record(&mut self, placement: &Placement, next_faults: Option<Vec<Fault>>) {
        let case = &mut self.0[placement.case];
        case.levels[placement.depth].finished += 1;
        let max = if placement.depth == 0 && !case.is_base { MAX_SINGLE_FAULTS } else { MAX_RUNS_PER_LEVEL };
        let Some(next) = case.levels.get_mut(placement.depth + 1) else { return };
        match next_faults.filter(|faults| !next.is_too_large && next.total + faults.len() as u64 <= max) {
            Some(faults) => {
                next.total += faults.len() as u64;
                next.untried.extend(faults.into_iter().map(|fault| (Arc::clone(&placement.commands), fault)));
            }
            None => *next = Level { is_too_large: true, ..Level::default() },
        }
    }

    pub fn single_fault_coverage(&self) -> Option<SingleFaultCoverage> {
        let level = Some(&self.0.first()?.levels[1]).filter(|level| level.total > 0)?;
        Some(SingleFaultCoverage { tried_fault_count: level.finished, total_fault_count: level.total })
    }

    pub fn covered(&self) -> Vec<CoveredCase> {
        let describe = |case: &Case| {
            let levels = &case.levels[..case.complete_levels()];
            let max_faults = levels.iter().rposition(|level| level.total > 0).filter(|depth| *depth > 0)?;
            let (lab, requests) = (case.run.lab(), case.run.commands.iter().filter(|_| !case.is_base));
            Some(CoveredCase {
                nodes: lab.population(&case.run.parameters).nodes,
                requests: requests.map(|timed| timed.command.to_string()).collect(),
                max_faults,
                runs: levels.iter().map(|level| level.total).sum(),
            })
        };
        self.0.iter().filter_map(describe).collect()
    }
}
