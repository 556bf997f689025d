//! Checks the invariants incrementally from facts. When a node restarts, the monitor reads its state to learn what the crash
//! lost.
//!
//! Workflows must end within the recovery time after the last disturbance, which is either a fault healing or a poison order.

use super::{Activity, Actor, Fact, Invariant, JobId, JobsLab, Settings, WorkflowOutcome};
use sim::kit::monitor::ClusterHealth;
use sim::prelude::*;

/// The monitor remembers a finished workflow's payment and emails until at least this many other workflows have ended. By then
/// its own end is durable, so a crash cannot reopen it.
const ENDED_JOBS_BEFORE_EVICTION: u64 = 512;
/// The longest time between two checks for stuck workflows. The monitor also checks when an actor reports an event to it.
const STUCK_CHECK_INTERVAL: Span = Span::millis(250);

/// A workflow that has not ended.
#[derive(Clone, Copy, Debug)]
struct OpenJob {
    started_at: Time,
    /// How many times the workflow's latest task has been delivered to a worker.
    deliveries: u32,
    /// The index of the latest activity that a worker started, and that worker.
    latest_activity_index_with_worker: Option<(u32, ActorId)>,
}

impl OpenJob {
    fn new(started_at: Time, deliveries: u32) -> Self {
        Self { started_at, deliveries, latest_activity_index_with_worker: None }
    }
}

/// A workflow's side effects at the external services.
#[derive(Clone, Copy, Debug, Default)]
struct JobSideEffects {
    is_paid: bool,
    /// A bit mask of the recipients that the workflow has emailed. Bit `n` stands for `Activity::Mail(n)`; see
    /// [`email_recipient_bit`].
    emailed_recipient_mask: u8,
    is_dead_lettered: bool,
    /// How many workflows had ended when this record was last used. The monitor evicts the record once enough further workflows
    /// have ended.
    last_use_eviction_stamp: u64,
}

#[derive(Clone, Debug, Default)]
pub struct Monitor {
    /// Whether the settings let every job end within `max_job_completion_time`.
    can_jobs_finish_in_time: bool,
    max_job_completion_time: Span,
    max_deliveries: u32,
    emails_per_job: u8,
    open_jobs: SortedMap<JobId, OpenJob>,
    side_effects: SortedMap<JobId, JobSideEffects>,
    ended_job_count: u64,
    /// When the monitor last checked for stuck workflows.
    last_stuck_check_at: Time,
    health: ClusterHealth,
    /// When a poison order (one that crashes its worker) last arrived or crashed a worker.
    last_poison_job_at: Time,
}

/// Returns the bit in [`JobSideEffects::emailed_recipient_mask`] that stands for this email's recipient, or 0 if `call` is not an email.
fn email_recipient_bit(call: Activity) -> u8 {
    if let Activity::Mail(whom) = call { 1 << whom.min(7) } else { 0 }
}

/// Says that the violation just reported is about `job`. Facts carry the workflow's ID, whereas the client's request has its name.
fn concerns_job(job: JobId, report: &mut MonitorReport) {
    report.concerns(&(job, job.to_string()));
}

impl sim::Monitor<JobsLab> for Monitor {
    fn new(settings: &Settings, _: &Parameters) -> Self {
        Self {
            can_jobs_finish_in_time: settings.can_guarantee_completion(),
            max_job_completion_time: settings.max_client_recovery_time(),
            max_deliveries: settings.max_deliveries,
            emails_per_job: settings.emails,
            ..Self::default()
        }
    }

    fn on_fact(&mut self, at: Time, id: ActorId, fact: &Fact, _: Option<&Actor>, report: &mut MonitorReport) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::Begins { job } => {
                if job.is_poison() {
                    self.last_poison_job_at = at;
                }
                self.open_jobs.insert(*job, OpenJob::new(at, 0));
                self.clear_dead_letter_mark(*job);
            }
            Fact::Delivered { job, times, .. } => self.update_open_job(job, |open| open.deliveries = *times),
            Fact::ActivityStarted { job, at, .. } => self.update_open_job(job, |open| {
                let before = open.latest_activity_index_with_worker.replace((*at, id));
                let is_shared = before.is_some_and(|(step, other)| step == *at && other != id);
                report.goal_reached_if(is_shared, Invariant::TwoWorkersRunSameActivity);
            }),
            Fact::Requeued { job, .. } => {
                self.update_open_job(job, |open| open.latest_activity_index_with_worker = None)
            }
            Fact::Ends { job, end, .. } => self.on_job_ended(*job, *end, report),
            Fact::Pays { job, times } if *times > 1 => {
                let often = if *times == 2 { "twice".to_owned() } else { format!("{times} times") };
                report.violation(Invariant::AtMostOncePayment, format!("order “{job}” was paid for {often}"));
                concerns_job(*job, report);
            }
            Fact::Pays { job, .. } => {
                let effects = self.side_effects_of(*job);
                effects.is_paid = true;
                if effects.is_dead_lettered {
                    self.report_missing_email(*job, "took its payment after it was dead-lettered", report);
                }
            }
            Fact::Mails { job, whom, times } => {
                self.side_effects_of(*job).emailed_recipient_mask |= email_recipient_bit(*whom);
                if *times > 1 {
                    self.check_duplicate_email(at, *job, *whom, report);
                }
            }
            Fact::ReplayMismatch { job, recorded, asks } => {
                let sentence =
                    format!("on replay, workflow “{job}” called “{asks}” where its history has “{recorded}”");
                report.violation(Invariant::DeterministicReplay, sentence);
                concerns_job(*job, report);
                report.concerns(&id);
            }
            Fact::Dies { .. } => {
                self.last_poison_job_at = at;
                self.on_crash(id);
            }
            _ => {}
        }
        self.check_stuck_jobs(at, report);
    }

    /// Updates the monitor from a restarted node's state. Writes that were not durable are lost, and were never revealed.
    fn on_start(&mut self, at: Time, _: ActorId, state: Option<&Actor>, _: &mut MonitorReport) {
        match state {
            Some(Actor::Service(service)) => {
                let recovered = service.store().open_jobs().map(|(id, job)| {
                    let new = OpenJob::new(at, job.given);
                    (id, self.open_jobs.get(&id).copied().unwrap_or(new))
                });
                self.open_jobs = recovered.collect();
                for job in self.open_jobs.keys().copied().collect::<Vec<_>>() {
                    self.clear_dead_letter_mark(job);
                }
            }
            Some(Actor::Tool(tool)) => {
                for (job, effects) in self.side_effects.iter_mut() {
                    let page = tool.store().ledger_page(job.ledger_page());
                    let mut calls = page.iter().filter(|line| line.key.job == *job).map(|line| line.call);
                    if tool.is_payment_service() {
                        effects.is_paid = calls.next().is_some();
                    } else {
                        effects.emailed_recipient_mask =
                            calls.fold(0, |bits, call| bits | email_recipient_bit(call));
                    }
                }
            }
            _ => {}
        }
    }

    /// Forgets the activities that a crashed worker was running.
    fn on_crash(&mut self, worker: ActorId) {
        for (_, open) in self.open_jobs.iter_mut() {
            open.latest_activity_index_with_worker.take_if(|(_, node)| *node == worker);
        }
    }

    fn health(&mut self) -> Option<&mut ClusterHealth> {
        Some(&mut self.health)
    }

    fn looks_around(&self) -> bool {
        self.health.is_faulty()
    }

    /// Keeps the most lenient bounds, because open workflows may have started under the previous settings.
    fn set(&mut self, settings: &Settings) {
        self.can_jobs_finish_in_time &= settings.can_guarantee_completion();
        self.max_job_completion_time = self.max_job_completion_time.max(settings.max_client_recovery_time());
        self.max_deliveries = self.max_deliveries.max(settings.max_deliveries);
    }

    fn due(&self) -> Option<Time> {
        Some(self.last_stuck_check_at + STUCK_CHECK_INTERVAL)
    }

    fn on_due(&mut self, at: Time, report: &mut MonitorReport) {
        self.check_stuck_jobs(at, report);
    }
}

impl Monitor {
    fn update_open_job(&mut self, job: &JobId, update: impl FnOnce(&mut OpenJob)) {
        if let Some(open) = self.open_jobs.get_mut(job) {
            update(open);
        }
    }

    fn on_job_ended(&mut self, job: JobId, end: WorkflowOutcome, report: &mut MonitorReport) {
        self.open_jobs.remove(&job);
        let effects = self.side_effects_of(job);
        effects.is_dead_lettered = end != WorkflowOutcome::Completed;
        let paid = effects.is_paid;
        self.ended_job_count += 1;
        if self.ended_job_count.is_multiple_of(ENDED_JOBS_BEFORE_EVICTION) {
            self.side_effects.retain(|job, effects| {
                effects.last_use_eviction_stamp + ENDED_JOBS_BEFORE_EVICTION >= self.ended_job_count
                    || self.open_jobs.contains_key(job)
            });
        }
        if end == WorkflowOutcome::Completed {
            self.report_missing_email(job, "completed", report);
        } else if paid {
            self.report_missing_email(job, "was dead-lettered after charging the customer", report);
        }
    }

    /// Returns the record of a workflow's payment and emails, creating it if needed. Also marks the record as recently used,
    /// which postpones its eviction.
    fn side_effects_of(&mut self, job: JobId) -> &mut JobSideEffects {
        let effects = self.side_effects.entry(job).or_default();
        effects.last_use_eviction_stamp = self.ended_job_count;
        effects
    }

    /// Forgets that the workflow `job` was dead-lettered. This is needed when a crash of the workflow service has erased that
    /// decision.
    fn clear_dead_letter_mark(&mut self, job: JobId) {
        if let Some(effects) = self.side_effects.get_mut(&job) {
            effects.is_dead_lettered = false;
        }
    }

    /// Reports a violation that names the first email that the workflow has not sent, if there is one. `status`, such as
    /// "completed", goes into the violation's text to say why all emails should have been sent by now.
    fn report_missing_email(&self, job: JobId, status: &str, report: &mut MonitorReport) {
        let mailed = self.side_effects.get(&job).map_or(0, |effects| effects.emailed_recipient_mask);
        let mut emails = (0..self.emails_per_job).map(Activity::Mail);
        if let Some(missing) = emails.find(|call| mailed & email_recipient_bit(*call) == 0) {
            let sentence = format!("workflow “{job}” {status}, and its activity “{missing}” never ran");
            report.violation(Invariant::AtLeastOnceEmail, sentence);
            // The activity is not named, because every workflow sends the same emails.
            concerns_job(job, report);
        }
    }

    /// Reports a violation for an email that was sent twice. A recent fault or poison order (one that crashes its worker) can
    /// legitimately cause a task to be redelivered, so nothing is reported after either.
    fn check_duplicate_email(&mut self, at: Time, job: JobId, email: Activity, report: &mut MonitorReport) {
        let Some(open) = self.open_jobs.get(&job) else { return };
        let Some(healed_since) = self.health.healthy_since() else { return };
        let disturbed_at = healed_since.max(self.last_poison_job_at);
        // A disturbance excuses duplicates until the recovery time has passed. Time zero means that there has been none.
        if disturbed_at == Time::ZERO || disturbed_at + self.max_job_completion_time <= open.started_at {
            let ago = at.since(open.started_at).rounded();
            let sentence = format!(
                "the activity “{email}” ran more than once within {ago} of the start of workflow “{job}”, \
                 although there was no fault"
            );
            report.violation(Invariant::NoNeedlessDuplicates, sentence);
            concerns_job(job, report);
        }
    }

    /// Reports a violation if a workflow has been open for longer than `max_job_completion_time`. That time counts from the
    /// latest of three moments: the workflow's start, the healing of the last fault, and the last arrival of or crash by a poison
    /// order (one that crashes its worker). Nothing is reported during a fault.
    fn check_stuck_jobs(&mut self, at: Time, report: &mut MonitorReport) {
        self.last_stuck_check_at = at;
        let Some(healed_since) = self.health.healthy_since() else { return };
        let time_limit = self.max_job_completion_time;
        let is_due = |open: &OpenJob, since| open.started_at.max(healed_since).max(since) + time_limit < at;
        // A poison workflow past its delivery limit keeps crashing workers, so those crashes must not extend the deadline.
        let jobs = || self.open_jobs.iter();
        let poison = jobs().find(|(job, open)| job.is_poison() && open.deliveries > self.max_deliveries);
        let since = if poison.is_some() { Time::ZERO } else { self.last_poison_job_at };
        let Some((&job, _)) = jobs().find(|(job, open)| !job.is_poison() && is_due(open, since)) else {
            let is_alone = self.open_jobs.len() == 1;
            if let Some((job, open)) = poison.filter(|(_, open)| is_alone && is_due(open, Time::ZERO)) {
                let (poison, times) = (job.describe(), open.deliveries);
                let sentence =
                    format!("{poison} has been delivered {times} times and is still not dead-lettered");
                report.violation(Invariant::Termination, sentence);
                concerns_job(*job, report);
            }
            return;
        };
        if let Some((&poison_job, open)) = poison {
            let (poison, times) = (poison_job.describe(), open.deliveries);
            let sentence =
                format!("workflow “{job}” is still waiting, while {poison} has been delivered {times} times");
            report.violation(Invariant::PoisonIsolation, sentence);
            concerns_job(poison_job, report);
        } else {
            let sentence = format!(
                "workflow “{job}” has neither completed nor been dead-lettered, long after all faults have healed"
            );
            report.violation(Invariant::Termination, sentence);
        }
        concerns_job(job, report);
        if self.can_jobs_finish_in_time && self.side_effects_of(job).is_paid {
            self.report_missing_email(job, "got stuck after charging the customer", report);
        }
        self.open_jobs.remove(&job);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::jobs::job::PendingTask;
    use sim::Monitor as _;
    use sim::protocol::MonitorEvent;

    const MILK: JobId = JobId(0);
    const CUSTOMER: Activity = Activity::Mail(0);

    /// Returns the invariants that these facts violate. Each fact is paired with its time in seconds.
    fn violations_after(facts: &[(u64, Fact)]) -> Vec<&'static str> {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        let mut monitor = Monitor::new(&Settings::read(&parameters), &parameters);
        let mut report = MonitorReport::default();
        for (seconds, fact) in facts {
            let happening = MonitorEvent::Fact(fact);
            monitor.observe(Time::millis(seconds * 1_000), ActorId::node(4), &happening, None, &mut report);
        }
        report.all_violations().map(|(place, _)| Invariant::ALL[place].name).collect()
    }

    fn mail(whom: Activity, times: u32) -> Fact {
        Fact::Mails { job: MILK, whom, times }
    }

    fn ends() -> Fact {
        Fact::Ends { job: MILK, end: WorkflowOutcome::Completed, events: 29 }
    }

    #[test]
    fn a_missing_email_is_a_violation() {
        let begun = [(0, Fact::Begins { job: MILK }), (1, mail(CUSTOMER, 1))];
        let told = [&begun[..], &[(1, mail(Activity::Mail(1), 1)), (1, ends())]].concat();
        assert!(violations_after(&told).is_empty());
        assert_eq!(
            violations_after(&[&begun[..], &[(1, ends())]].concat()),
            [Invariant::AtLeastOnceEmail.name()]
        );
    }

    #[test]
    fn a_dead_lettered_job_must_send_its_emails_only_if_it_was_paid_for() {
        let begun = (0, Fact::Begins { job: MILK });
        let pays = (1, Fact::Pays { job: MILK, times: 1 });
        let aside = (1, Fact::Ends { job: MILK, end: WorkflowOutcome::TaskTimedOut, events: 9 });
        assert!(violations_after(&[begun.clone(), aside.clone()]).is_empty());
        assert_eq!(
            violations_after(&[begun.clone(), pays.clone(), aside.clone()]),
            [Invariant::AtLeastOnceEmail.name()]
        );
        assert_eq!(violations_after(&[begun, aside, pays]), [Invariant::AtLeastOnceEmail.name()]);
    }

    #[test]
    fn a_duplicate_email_without_a_fault_is_a_violation() {
        let twice = [(20, Fact::Begins { job: MILK }), (20, mail(CUSTOMER, 1)), (21, mail(CUSTOMER, 2))];
        assert_eq!(violations_after(&twice), [Invariant::NoNeedlessDuplicates.name()]);
        let early = twice.clone().map(|(_, fact)| (1, fact));
        assert_eq!(violations_after(&early), [Invariant::NoNeedlessDuplicates.name()]);
        let dies = (19, Fact::Dies { job: JobId::nth_poison_job(0) });
        assert!(violations_after(&[&[dies], &twice[..]].concat()).is_empty());
    }

    #[test]
    fn a_worker_that_crashes_or_returns_a_task_no_longer_runs_it() {
        let (parameters, mut report) = (Parameters::defaults(Settings::PARAMETERS), MonitorReport::default());
        let mut monitor = Monitor::new(&Settings::read(&parameters), &parameters);
        let mut worker_after = |who: u16, happening: MonitorEvent<'_, JobsLab>| {
            monitor.observe(Time::millis(1), ActorId::node(who), &happening, None, &mut report);
            monitor
                .open_jobs
                .get(&MILK)
                .and_then(|open| open.latest_activity_index_with_worker)
                .map(|(_, who)| who.number())
        };
        let takes = Fact::ActivityStarted { job: MILK, call: CUSTOMER, at: 2 };
        worker_after(1, MonitorEvent::Fact(&Fact::Begins { job: MILK }));
        assert_eq!(worker_after(2, MonitorEvent::Fact(&takes)), Some(2));
        assert_eq!(worker_after(3, MonitorEvent::Crashed), Some(2));
        assert_eq!(worker_after(2, MonitorEvent::Crashed), None);
        assert_eq!(worker_after(3, MonitorEvent::Fact(&takes)), Some(3));
        assert_eq!(worker_after(3, MonitorEvent::Fact(&Fact::Dies { job: JobId::nth_poison_job(0) })), None);
        assert_eq!(worker_after(4, MonitorEvent::Fact(&takes)), Some(4));
        let back = Fact::Requeued { job: MILK, from: ActorId::node(4) };
        assert_eq!(worker_after(1, MonitorEvent::Fact(&back)), None);
    }

    #[test]
    fn stuck_jobs_and_blocking_poison_jobs_are_reported() {
        let begun = (0, Fact::Begins { job: MILK });
        let later = (60, Fact::Deploys { version: 2 });
        assert_eq!(violations_after(&[begun.clone(), later.clone()]), [Invariant::Termination.name()]);
        assert!(
            violations_after(&[
                begun.clone(),
                (1, mail(CUSTOMER, 1)),
                (1, mail(Activity::Mail(1), 1)),
                (1, ends()),
                later.clone()
            ])
            .is_empty()
        );
        let (job, to, task) = (JobId::nth_poison_job(0), ActorId::node(2), PendingTask::ReplayWorkflow);
        let poison = [
            (1, Fact::Begins { job }),
            (59, Fact::Delivered { job, to, task, times: 40 }),
            (59, Fact::Dies { job }),
        ];
        let all = [&[begun], &poison[..], &[later]].concat();
        let mut broken = violations_after(&all);
        broken.dedup();
        assert_eq!(
            broken,
            [Invariant::PoisonIsolation.name(), Invariant::Termination.name()],
            "nor is the blank one set aside"
        );
    }
}
