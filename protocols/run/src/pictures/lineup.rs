//! One fault, many systems: the same kind of fault strikes the node that takes writes, in several labs or settings.

use crate::report::{DEFAULT_CHECKER_STEP_BUDGET, RunExecution, run_checkers_to_completion};
use crate::run::Run;
use crate::story::outcome::{Baseline, Consistency, Outcome, Outcomes};
use crate::verdict::guarantees::describe_guarantee;
use crate::verdict::outage::is_read;
use sim::command::{ActorSelector, Command, TimedCommand};
use sim::ids::{ActorId, OperationId};
use sim::lab::Lab;
use sim::time::{RunPosition, Span, Time};
use sim::trace::timeline_data::{OperationRecord, RoleCategory};
use std::fmt;
use std::ops::Range;

/// When the fault is active.
pub const FAULT_PERIOD: Range<Time> = Time::millis(2_000)..Time::millis(4_000);
/// The period that the figure draws.
pub const SHOWN_PERIOD: Range<Time> = Time::millis(1_000)..Time::millis(6_000);
/// The runs go on for longer, so that guarantees which apply after a recovery get checked.
const RUN_LENGTH: Time = Time::millis(10_000);
/// A run that needs more events than this is too busy for the figure.
const MAX_EVENTS: u64 = 200_000;
/// The number of systems in one figure.
pub const MAX_SYSTEMS: usize = 12;

/// A fault that makes sense in every lab.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SharedFault {
    /// The node is cut off from the other nodes. Clients still reach everyone.
    #[default]
    Partition,
    /// The node and one client are cut off from everyone else.
    Split,
    /// The node crashes, and later restarts.
    Crash,
    /// The node pauses.
    Pause,
}

impl SharedFault {
    /// Every kind, in the order of a menu.
    pub const ALL: [Self; 4] = [Self::Partition, Self::Split, Self::Crash, Self::Pause];

    /// Its name in addresses and lessons.
    pub fn id(self) -> &'static str {
        match self {
            Self::Partition => "partition",
            Self::Split => "split",
            Self::Crash => "crash",
            Self::Pause => "pause",
        }
    }

    /// Says what happens, in a sentence.
    pub fn describe(self) -> &'static str {
        match self {
            Self::Partition => "The node that takes writes is partitioned from the other nodes for 2 s.",
            Self::Split => {
                "The node that takes writes and client c1 are partitioned from everyone else for 2 s."
            }
            Self::Crash => "The node that takes writes crashes, and restarts 2 s later.",
            Self::Pause => "The node that takes writes pauses for 2 s.",
        }
    }

    fn commands(self, node: ActorId, everyone: &[ActorId]) -> Vec<TimedCommand> {
        let who = ActorSelector::Actor(node);
        let span: Option<Span> = Some(FAULT_PERIOD.end.since(FAULT_PERIOD.start));
        let at = |time, command| TimedCommand::new(RunPosition { at: time, after: 0 }, command);

        let fault = match self {
            Self::Partition => Command::Partition { groups: vec![vec![who.clone()]], span },
            Self::Split => {
                let side = |is_cut_off| {
                    let members = everyone
                        .iter()
                        .filter(|actor| [node, ActorId::client(1)].contains(actor) == is_cut_off);
                    members.copied().map(ActorSelector::Actor).collect()
                };
                Command::Partition { groups: vec![side(true), side(false)], span }
            }
            Self::Crash => Command::Crash { who: who.clone(), keep: None, torn: false },
            Self::Pause => Command::Pause { who: who.clone(), span },
        };
        let restart = (self == Self::Crash).then(|| at(FAULT_PERIOD.end, Command::Restart(who)));
        [at(FAULT_PERIOD.start, fault)].into_iter().chain(restart).collect()
    }
}

/// A lab with some settings, written as `log:acks=1:min_insync=1`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct System {
    /// The lab's ID.
    pub lab: String,
    /// Each as `ID=VALUE`.
    pub settings: Vec<String>,
}

impl fmt::Display for System {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.lab)?;
        self.settings.iter().try_for_each(|setting| write!(f, ":{setting}"))
    }
}

impl System {
    /// The system that `run` simulates, without its program.
    pub fn of(run: &Run) -> Self {
        let mut settings = run.parameters.non_default_assignments();
        // The figure needs the clients' own requests.
        settings.retain(|setting| !run.lab().quiet().contains(&setting.as_str()));
        Self { lab: run.lab_id().to_owned(), settings }
    }

    /// Its run without the fault.
    ///
    /// # Errors
    /// If `labs` has no such lab, or the lab no such setting.
    pub fn to_run(&self, labs: &[&'static dyn Lab]) -> Result<Run, String> {
        let lab = labs.iter().find(|lab| lab.about().id == self.lab);
        let lab = lab.ok_or_else(|| {
            format!(
                "there is no lab called “{}”. `potholes labs` lists them",
                text::shorten::to_fit(&self.lab, 40)
            )
        })?;

        let mut run = Run::new(*lab);
        run.end = RUN_LENGTH;
        for setting in &self.settings {
            run.parameters.assign(setting).map_err(|error| error.to_string())?;
        }
        Ok(run)
    }
}

/// What the figure compares.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LineupSpec {
    /// The fault that strikes every system.
    pub fault: SharedFault,
    /// One for each row.
    pub systems: Vec<System>,
}

impl LineupSpec {
    /// Sets the option `fault` or `rows`, as an address or a lesson writes it.
    ///
    /// # Errors
    /// Says what the option or its value should be.
    pub fn set_option(&mut self, name: &str, value: &str) -> Result<(), String> {
        match name {
            "fault" => {
                let fault = SharedFault::ALL.into_iter().find(|fault| fault.id() == value);
                self.fault = fault.ok_or("“fault=” must be partition, split, crash or pause")?;
            }
            "rows" => {
                let rows = value.split(',').filter(|row| !row.is_empty());
                if rows.clone().count() > MAX_SYSTEMS {
                    return Err(format!("“rows=” is limited to {MAX_SYSTEMS} systems"));
                }
                let parse = |row: &str| {
                    let mut words = row.split(':').map(str::to_owned);
                    System { lab: words.next().unwrap_or_default(), settings: words.collect() }
                };
                self.systems = rows.map(parse).collect();
            }
            _ => {
                return Err(
                    "the options are “fault=” and “rows=”, as in fault=crash rows=raft,log:acks=1".to_owned()
                );
            }
        }
        Ok(())
    }

    /// The value of the option `rows`.
    pub fn rows(&self) -> String {
        sim::kit::join_with(&self.systems, ",")
    }
}

/// What the fault did to one system.
#[derive(Clone, Debug, PartialEq)]
pub struct LineupRow {
    /// The run with the fault.
    pub run: Run,
    /// Its requests.
    pub requests: Vec<OperationRecord>,
    /// What they are measured against.
    pub baseline: Baseline,
    /// The request that got a wrong response, if any.
    pub wrong: Option<OperationId>,
    /// What the fault did.
    pub outcome: Outcome,
    /// The anomaly's name, or else the main guarantee that held.
    pub verdict: String,
}

impl LineupRow {
    /// Runs `system` with `fault`.
    ///
    /// # Errors
    /// Says why the system cannot be shown.
    pub fn new(system: &System, fault: SharedFault, labs: &[&'static dyn Lab]) -> Result<Self, String> {
        let mut run = system.to_run(labs)?;
        let mut execution = RunExecution::new(&run);
        execution.poll_reached(RunPosition::end_of(Time(FAULT_PERIOD.start.0 - 1)), MAX_EVENTS);
        let node = node_that_takes_writes(&execution);
        let everyone = Vec::from_iter(execution.trace().timeline.lanes.iter().map(|lane| lane.actor));
        run.commands = fault.commands(node, &everyone);

        let mut execution = RunExecution::new(&run);
        if !execution.poll_run_ended(MAX_EVENTS) || execution.stop_reason().is_some() {
            return Err(
                "this system is too busy to run here. Lower its load or its number of nodes".to_owned()
            );
        }
        run_checkers_to_completion(&mut execution, DEFAULT_CHECKER_STEP_BUDGET / 10);

        let Outcomes { mut episodes, baseline, .. } =
            Outcomes::of_finished(&execution).ok_or("the fault could not be injected")?;
        let outcome = episodes.swap_remove(0);
        let mut statuses = execution.guarantee_statuses().into_iter();
        let verdict = match (
            &outcome.consistency,
            statuses.find(|status| status.is_offered() && status.guarantee != "progress"),
        ) {
            (Consistency::Violated { anomaly, .. }, _) => anomaly.clone(),
            (Consistency::Kept, Some(main)) => {
                describe_guarantee(run.lab(), main.guarantee).title.into_owned()
            }
            (Consistency::Kept, None) => "No violation".to_owned(),
            (Consistency::Undecided, _) => "Undecided".to_owned(),
            (Consistency::ViolatedEarlier, _) => "Violated before the fault".to_owned(),
        };

        let wrong = execution.harm().and_then(|harm| harm.wrong_request(execution.trace()));
        Ok(Self {
            requests: execution.into_trace().timeline.operations,
            run,
            baseline,
            wrong,
            outcome,
            verdict,
        })
    }
}

/// A leader to which writes have been sent or, failing that, the node to which the latest was sent, any leader, or n1.
fn node_that_takes_writes(execution: &RunExecution) -> ActorId {
    let view = execution.simulation().view();
    let leaders = view.actors.iter().filter(|actor| {
        actor.id.is_node() && !actor.stale && actor.role.is_some_and(|role| role.rank == RoleCategory::Leader)
    });
    let leaders = Vec::from_iter(leaders.map(|actor| actor.id));

    let trace = execution.trace();
    let writes = trace.timeline.operations.iter().rev().filter(|request| !is_read(request));
    let receivers = writes.flat_map(|request| {
        trace.sent_in(request.invoked_by).map(|(_, arrow)| arrow.to).chain(request.answered_by)
    });
    let receivers = Vec::from_iter(receivers.filter(|actor| actor.is_node()));

    let leading = receivers.iter().find(|node| leaders.contains(node));
    leading.or(receivers.first()).or(leaders.first()).copied().unwrap_or(ActorId::node(1))
}
