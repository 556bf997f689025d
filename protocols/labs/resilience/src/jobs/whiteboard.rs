//! The lab's picture: one workflow's history above its replay and its side effects, the other open workflows, and what each
//! node did for that workflow over time.

use super::job::{Activity, ActivityResult, Job, JobId, PendingTask, RecordedActivity, WorkflowOutcome};
use super::message::{activity_label, task_label};
use super::service::TaskState;
use super::view::execution_count;
use super::{Actor, DurableJobStore, Fact, Invariant, JobsLab, WORKFLOW_SERVICE_NODE};
use crate::charts::{ChartTimeWindow, violation_style_if};
use ItemStyle::{Down, Faint, InTransition, Pending, Plain, Violation};
use WorkflowProblem::*;
use sim::kit::capitalized;
use sim::prelude::drawing::*;

type Cluster<'a> = sim::protocol::Cluster<'a, JobsLab>;
type TimedFacts<'a> = crate::charts::TimedFacts<'a, Fact>;

/// The maximum number of unfinished workflows that the overview diagram lists below the one that it shows in detail.
const MAX_UNFOCUSED_JOBS_SHOWN: usize = 3;
/// The minimum and maximum length of time that the timeline panel covers.
const TIMELINE_MIN_MAX_DURATION: [Span; 2] = [Span::secs(1), Span::secs(2)];

/// What has gone wrong with a workflow.
#[derive(Clone, Copy, PartialEq)]
enum WorkflowProblem {
    /// This activity took effect more than once.
    RepeatedActivity(Activity),
    /// On replay, the workflow code called the activity `replay_call` at a point where the history has the activity `recorded`.
    ReplayMismatch { recorded: Activity, replay_call: Activity },
    /// The workflow keeps crashing workers.
    PoisonJob,
    /// The workflow was dead-lettered although it took a payment.
    DeadLetteredAfterPayment,
    /// The workflow is stuck: it is still open long after it should have ended.
    NeverFinishes,
}

/// The inputs for drawing this lab's overview diagram: the cluster's state, the log of what the actors have reported so far, and
/// the workflow to show in detail.
struct WorkflowWhiteboard<'a> {
    cluster: &'a Cluster<'a>,
    facts: &'a TimedFacts<'a>,
    store: &'a DurableJobStore,
    /// The workflow that is shown in detail.
    focused_job: JobId,
    focused_job_problem: Option<WorkflowProblem>,
    /// When the workflow that is shown in detail went wrong, for example by charging twice. It is the current time if nothing
    /// went wrong, or if no single event marks the problem, as with a stuck workflow.
    focused_job_problem_at: Time,
}

pub(super) fn draw(cluster: &Cluster<'_>, past: &TraceSoFar<'_>) -> Whiteboard {
    let facts = &ChartTimeWindow::new(past, Span::secs(12)).facts::<Fact>();
    let empty = DurableJobStore::default();
    let store = cluster.latest_durable_state(WORKFLOW_SERVICE_NODE, Actor::store).unwrap_or(&empty);
    let mut scene = WorkflowWhiteboard {
        cluster,
        facts,
        store,
        focused_job: JobId(0),
        focused_job_problem: None,
        focused_job_problem_at: past.now(),
    };
    let is_empty = scene.try_choose_focused_job(past).is_none();
    let mut panels = vec![scene.histories_panel(is_empty, past.subject("replay") != Some("off"))];
    if !is_empty {
        panels.push(scene.timeline_panel(past));
    } else if past.is_requested("timeline") {
        let lanes = Swimlanes::new(past.timeline_window(Span::secs(1)));
        panels.push(Panel::new("No workflow has started", Diagram::Lanes(lanes)).with_id("timeline"));
    }
    Whiteboard { panels }
}

/// Returns a cell of the workflow history grid that shows the activity's name, with `remark` on a second line. The result is
/// always `Some`; it is an `Option` only because grid rows may have empty cells.
fn activity_cell(call: Activity, remark: &str, style: ItemStyle) -> Option<DiagramItem> {
    let name = match call {
        Activity::Mail(0) => "email customer".to_owned(),
        Activity::Mail(1) => "email store".to_owned(),
        Activity::Mail(recipient) => format!("email {recipient}"),
        _ => activity_label(call).to_owned(),
    };
    Some(DiagramItem::new(&format!("{name}\n{remark}"), style))
}

fn grid_row(heading: &str, cells: Vec<Option<DiagramItem>>) -> GridRow {
    GridRow { cells, ..GridRow::new(DiagramItem::new(heading, Plain)) }
}

impl WorkflowWhiteboard<'_> {
    /// Chooses the workflow to show in detail: one with a problem, or else the oldest open one, or else the newest. Stores the
    /// choice in `self`, and returns `None` if there is no workflow to show.
    fn try_choose_focused_job(&mut self, past: &TraceSoFar<'_>) -> Option<()> {
        let violation = past.violation();
        let is = |guarantee| violation.is_some_and(|violation| violation.id == guarantee);
        let is_duplicate = is(Invariant::NoNeedlessDuplicates.name());
        let is_unsent = is(Invariant::AtLeastOnceEmail.name());
        let is_paid = |job| execution_count(self.cluster, job, Activity::Pay) > 0;
        let event = self.facts.iter().find_map(|&(at, _, fact)| {
            let (job, problem) = match *fact {
                _ if at < violation?.at && (is_duplicate || is_unsent) => return None,
                Fact::Pays { job, times: 2.. } => (job, RepeatedActivity(Activity::Pay)),
                Fact::Mails { job, whom, times: 2.. } if is_duplicate => (job, RepeatedActivity(whom)),
                Fact::ReplayMismatch { job, recorded, asks: called } => {
                    (job, ReplayMismatch { recorded, replay_call: called })
                }
                Fact::Ends { end: WorkflowOutcome::Completed, .. } => return None,
                Fact::Ends { job, .. } if is_paid(job) => (job, DeadLetteredAfterPayment),
                _ => return None,
            };
            Some((job, Some(problem), at))
        });
        let limit = self.cluster.settings.max_deliveries;
        let poison = self.store.open_jobs().find(|(id, job)| id.is_poison() && job.given > limit);
        let is_late = is(Invariant::Termination.name()) || is_unsent || is("progress");
        let is_later = |at: Time| violation.is_some_and(|it| at + TIMELINE_MIN_MAX_DURATION[0] > it.at);
        let began_later =
            |job| self.facts.iter().any(|(at, _, fact)| **fact == Fact::Begins { job } && is_later(*at));
        let stuck = self.store.open_jobs().filter(|(id, _)| is_late && !began_later(*id));
        let stuck = stuck.min_by_key(|(_, job)| !job.acknowledged);
        let now = |problem| move |(id, _): (JobId, &Job)| (id, problem, past.now());
        let usual = self.store.open_jobs().next().or_else(|| self.store.jobs().next_back());
        let fallback = poison.map(now(Some(PoisonJob))).or(stuck.map(now(Some(NeverFinishes))));
        (self.focused_job, self.focused_job_problem, self.focused_job_problem_at) =
            event.or(fallback).or(usual.map(now(None)))?;
        Some(())
    }

    /// Returns a workflow's completed activities with their results. If the workflow service has already evicted the workflow
    /// from its store, they are rebuilt from the `Fact::Records` entries in the trace.
    fn completed_activities(&self, id: JobId) -> Vec<RecordedActivity> {
        if let Some(job) = self.store.job(id) {
            return job.completed_activities().collect();
        }
        let mut steps = Vec::new();
        for (.., fact) in self.facts {
            if let Fact::Records { job, call, answer } = **fact
                && job == id
            {
                steps.push((call, answer));
                let slept = answer == ActivityResult::BuyLater;
                steps.extend(slept.then_some((Activity::Sleep, ActivityResult::Succeeded)));
            }
        }
        steps
    }

    /// Returns the grid row that shows a workflow's history: its completed activities, followed by its pending task if it is
    /// still open.
    fn history_row(&self, id: JobId) -> GridRow {
        let recorded = |(call, answer)| activity_cell(call, &format!("{answer}"), Plain);
        let mut cells: Vec<_> = self.completed_activities(id).into_iter().map(recorded).collect();
        let job = self.store.job(id);
        let status = match job.map(|job| job.outcome()) {
            Some(None) => "open",
            Some(Some(WorkflowOutcome::Completed)) => "completed",
            Some(_) => "dead-lettered",
            None => "ended",
        };
        if let Some(job) = job.filter(|job| job.outcome().is_none()) {
            let problem = self.focused_job_problem;
            let service = self.cluster.actor_state(WORKFLOW_SERVICE_NODE).and_then(Actor::service);
            let place = match service.and_then(|service| service.task_state(id)) {
                _ if problem == Some(PoisonJob) && id.is_poison() => format!("delivery {}", job.given),
                Some(TaskState::With(worker)) => format!("on {worker}"),
                Some(TaskState::Acknowledged(worker)) => format!("acked by {worker}"),
                Some(TaskState::Queued) => "queued".to_owned(),
                Some(TaskState::BackingOff) => "backoff".to_owned(),
                Some(TaskState::Sleeping) => "sleeping".to_owned(),
                None => "service down".to_owned(),
            };
            let is_blamed = id == self.focused_job && matches!(problem, Some(PoisonJob | NeverFinishes));
            let style = violation_style_if(is_blamed, Pending);
            cells.push(match job.pending_task() {
                PendingTask::Step(call) => activity_cell(call, &place, style),
                task => Some(DiagramItem::new(&format!("{}\n{place}", task_label(task)), style)),
            });
        }
        grid_row(&format!("“{id}” history\n{status}"), cells)
    }

    fn pending_task(&self) -> PendingTask {
        self.store.job(self.focused_job).map_or(PendingTask::NoTask, |job| job.pending_task())
    }

    /// Returns the grid row for the latest replay of the workflow that is shown in detail. The row lists the `steps` whose
    /// results came from the history, and then how the replay ended: with a new call, a mismatch or a crash.
    fn replay_row(&self, steps: &[RecordedActivity]) -> GridRow {
        let worker = self.facts.iter().rev().find_map(|&(at, _, fact)| match *fact {
            Fact::Delivered { job, to, task: PendingTask::ReplayWorkflow, .. } => {
                (job == self.focused_job && at <= self.focused_job_problem_at).then_some(to)
            }
            _ => None,
        });
        let replayed = steps.iter().map(|(call, _)| activity_cell(*call, "from history", Faint));
        let mut cells: Vec<_> = replayed.collect();
        let new_call = |call| activity_cell(call, "new call", InTransition);
        match (self.focused_job_problem, self.pending_task()) {
            (Some(ReplayMismatch { recorded, replay_call: called }), _) => {
                cells.truncate(steps.iter().position(|(call, _)| *call == recorded).unwrap_or(steps.len()));
                cells.push(activity_cell(called, "mismatch", Violation));
            }
            (Some(PoisonJob), _) => cells.push(Some(DiagramItem::new("crashes\nblank address", Violation))),
            (_, PendingTask::Step(call)) => cells.push(new_call(call)),
            (_, PendingTask::WaitForTimer) => cells.push(new_call(Activity::Sleep)),
            _ => {}
        }
        let worker = worker.map(|worker| format!("\non worker {worker}")).unwrap_or_default();
        grid_row(&format!("its replay{worker}"), cells)
    }

    /// Returns the grid row that counts the payments or emails made for each activity of the workflow shown in detail. The counts
    /// come from the external services' ledgers. The row covers the completed `steps` and any pending activity.
    fn side_effects_row(&self, steps: &[RecordedActivity]) -> GridRow {
        let pending = if let PendingTask::Step(call) = self.pending_task() { Some(call) } else { None };
        let effect = |call: Activity| {
            let noun = if call == Activity::Pay { "payment" } else { "email" };
            let times = execution_count(self.cluster, self.focused_job, call);
            let style = if times > 1 { InTransition } else { Plain };
            let style = violation_style_if(self.focused_job_problem == Some(RepeatedActivity(call)), style);
            (times > 0).then(|| DiagramItem::new(&pluralize(times.into(), noun), style))
        };
        grid_row("its side effects", steps.iter().map(|(call, _)| *call).chain(pending).map(effect).collect())
    }

    fn histories_panel(&self, has_no_jobs: bool, shows_replay: bool) -> Panel {
        let mut rows = Vec::new();
        if !has_no_jobs {
            let steps = self.completed_activities(self.focused_job);
            rows.push(self.history_row(self.focused_job));
            rows.extend(shows_replay.then(|| self.replay_row(&steps)));
            rows.extend((!self.focused_job.is_poison()).then(|| self.side_effects_row(&steps)));
        }
        let others = self.store.open_jobs().map(|(id, _)| id).filter(|id| *id != self.focused_job);
        rows.extend(others.take(MAX_UNFOCUSED_JOBS_SHOWN).map(|id| self.history_row(id)));
        let min_width = 2 + usize::from(self.cluster.settings.emails);
        let width = rows.iter().map(|row| row.cells.len()).fold(min_width, usize::max);
        let is_wrong = |cell: &_| matches!(cell, Some(DiagramItem { style: Violation, .. }));
        let wrong = rows.iter().find_map(|row| row.cells.iter().position(is_wrong));
        let focus = wrong.unwrap_or(rows.first().map_or(0, |row| row.cells.len().saturating_sub(1)));
        let grid = Grid { rows, focused_column: Some(focus), ..Grid::with_columns("activity", 1..=width) };
        let panel = Panel::new("Workflow histories and replay", Diagram::Grid(grid))
            .with_id("histories")
            .with_subject("replay", &if shows_replay { "on" } else { "off" });
        match self.focused_job_problem {
            Some(problem) => panel.with_note(&self.describe_problem(problem), Violation),
            None if has_no_jobs => panel.with_note("No workflow has started yet.", Faint),
            None if !shows_replay => panel,
            None => panel.with_note("A replay reruns the code, takes recorded results from the history, and stops at the first new call.", Faint),
        }
    }

    fn describe_problem(&self, problem: WorkflowProblem) -> String {
        let (id, job) = (self.focused_job, self.store.job(self.focused_job));
        let what = match problem {
            RepeatedActivity(Activity::Pay) => {
                "charged the customer again, because its retry had a new idempotency key".to_owned()
            }
            RepeatedActivity(call) => {
                format!("ran “{call}” again without any fault, because its task was redelivered too early")
            }
            ReplayMismatch { recorded, replay_call: called } => {
                let is_newer =
                    self.cluster.settings.potholes.no_versioning && self.store.workflow_code_version() > 1;
                let code = if is_newer { "the newly deployed code" } else { "the code" };
                format!("failed a replay: {code} called “{called}” where the history has “{recorded}”")
            }
            PoisonJob => {
                let waiting = self.store.open_jobs().filter(|(id, _)| !id.is_poison()).count() as u64;
                let (given, waiting) = (job.map_or(0, |job| job.given), pluralize(waiting, "valid workflow"));
                format!(
                    "crashes every worker that runs it. It has been delivered {given} times and never dead-lettered, with {waiting} waiting"
                )
            }
            DeadLetteredAfterPayment => {
                "took its payment but was dead-lettered, so it will never finish".to_owned()
            }
            NeverFinishes => match job.and_then(|job| job.to.filter(|_| job.acknowledged)) {
                Some(worker) => format!(
                    "is stuck: worker {worker} acknowledged its task but never delivered a result, so nobody will retry it"
                ),
                None => "has not finished in time".to_owned(),
            },
        };
        format!("{} {what}.", capitalized(&id.describe()))
    }

    /// Returns the timeline label for `fact`, something that an actor reported, such as "charged" or "timeout". Returns `None` if
    /// it is not about the workflow that is shown in detail, or is of a kind that the timeline omits.
    fn timeline_label_for_fact(&self, fact: &Fact) -> Option<DiagramItem> {
        let problem = self.focused_job_problem;
        let repeated = |call| violation_style_if(problem == Some(RepeatedActivity(call)), Plain);
        let dead_letter_style = violation_style_if(problem.is_some(), InTransition);
        let (job, text, style) = match *fact {
            Fact::Begins { job } => (job, "start", Plain),
            Fact::Records { job, .. } => (job, "recorded", Faint),
            Fact::TimedOut { job, .. } => (job, "timeout", InTransition),
            Fact::Ends { job, end: WorkflowOutcome::Completed, .. } => (job, "completed", Plain),
            Fact::Ends { job, .. } => (job, "dead-lettered", dead_letter_style),
            Fact::ActivityStarted { job, call, .. } => (job, activity_label(call), Plain),
            Fact::ReplayMismatch { job, .. } => (job, "mismatch", Violation),
            Fact::Pays { job, times: 2.. } => (job, "charged again", repeated(Activity::Pay)),
            Fact::Pays { job, .. } => (job, "charged", Plain),
            Fact::Deduplicated { job } => (job, "duplicate ignored", InTransition),
            Fact::Mails { job, whom, times: 2.. } => (job, "sent again", repeated(whom)),
            Fact::Mails { job, .. } => (job, "sent", Plain),
            _ => return None,
        };
        (job == self.focused_job).then(|| DiagramItem::new(text, style))
    }

    fn timeline_panel(&self, past: &TraceSoFar<'_>) -> Panel {
        let settings = self.cluster.settings;
        let point = |&(at, node, fact)| Some((at, node, self.timeline_label_for_fact(fact)?));
        let points: Vec<(Time, ActorId, DiagramItem)> = self.facts.iter().filter_map(point).collect();
        let [first, last] =
            [points.first(), points.last()].map(|it| it.map_or(self.focused_job_problem_at, |it| it.0));
        let to = last.min(self.focused_job_problem_at) + Span::millis(300);
        let earliest = to.0.saturating_sub(TIMELINE_MIN_MAX_DURATION[1].0);
        let from = Time(first.min(to).0.saturating_sub(Span::millis(50).0).max(earliest));
        let period = (from, to.max(from + TIMELINE_MIN_MAX_DURATION[0]));
        let mut lanes = Swimlanes::new(period);
        for node in (1..=settings.node_count()).map(ActorId::node) {
            let part = match node {
                WORKFLOW_SERVICE_NODE => "service",
                _ if settings.is_worker(node) => "worker",
                _ if node == settings.external_service_node(true) => "payments",
                _ => "email",
            };
            let mut lane = past.lane_with_downtime(&format!("{part} {node}"), node, period);
            let is_shown = |at: Time, actor: ActorId| actor == node && (period.0..=period.1).contains(&at);
            let own = points.iter().filter(|(at, actor, _)| is_shown(*at, *actor));
            lane.points.extend(own.map(|(at, _, label)| (*at, label.clone())));
            let crashes = self.facts.iter().filter(|(.., fact)| matches!(fact, Fact::Dies { .. }));
            for &(at, ..) in crashes.filter(|(at, actor, _)| is_shown(*at, *actor)) {
                let style = violation_style_if(self.focused_job_problem == Some(PoisonJob), Down);
                lane.add_bar(
                    at,
                    (at + settings.restart_time).min(past.now()),
                    DiagramItem::new("crash", style),
                );
            }
            lanes.lanes.push(lane);
        }
        Panel::new(&capitalized(&format!("{} over time", self.focused_job.describe())), Diagram::Lanes(lanes))
            .with_id("timeline")
    }
}
