//! The operator console, which performs rolling restarts of the index servers.
//!
//! It has the safeguard that S3 added after 2017: capacity is removed slowly, and never below a safe minimum. An index server is
//! restarted only when all the others have reported serving since the last restart command. Each command has a sequence number,
//! persisted before it is sent, that distinguishes stale reports from new ones.

use super::Message::{Report, Restart};
use super::{Context, DurableRestartState, Event, Fact, RestartCommand, Settings, Timer};
use sim::command::GoalOutcome;
use sim::prelude::*;

/// A goal of a `planned-restart` command: this index server restarts.
pub(super) struct PlannedRestart(pub ActorId);

/// How often index servers report their status to the console, and how often the console resends a restart command that has not
/// completed.
pub(super) const STATUS_REPORT_INTERVAL: Span = Span::millis(200);

#[derive(Clone, Debug, Default, Serialize)]
pub struct OperatorConsole {
    /// The index servers that are queued for a restart.
    restart_queue: VecDeque<ActorId>,
    /// The last restart command, which may not be durable yet.
    last_restart: Option<RestartCommand>,
    unsynced_writes: UnsyncedWrites,
    /// Whether the most recent restart is finished: the index server has executed the command and reported that it is serving
    /// again. Also true if there has been no restart.
    is_last_restart_done: bool,
    /// When each index server last reported that it is serving. Cleared whenever a restart command is issued, so that older
    /// reports do not count.
    last_serving_report_at: SortedMap<ActorId, Time>,
    /// When each index server sent its newest report: on its own clock, and at the latest on the console's.
    newest_report_times: SortedMap<ActorId, (Time, Time)>,
}

impl OperatorConsole {
    /// Starts the console from its durable state. If that holds a restart command, the restart counts as unfinished until its
    /// index server reports otherwise.
    pub fn start(durable: &DurableRestartState, context: &mut Context<'_>) -> Self {
        context.report_fact(Fact::ConsoleStarted { unsure: durable.last_command.is_some() });
        context.set_timer(Timer::Status, STATUS_REPORT_INTERVAL);
        let last_restart = durable.last_command;
        context.settle_goals(|&PlannedRestart(node): &PlannedRestart| {
            last_restart
                .is_none_or(|command| command.target_server != node)
                .then(|| GoalOutcome::Failed(format!("the console crashed before it restarted {node}")))
        });
        Self { last_restart, is_last_restart_done: last_restart.is_none(), ..Self::default() }
    }

    pub fn restart_queue(&self) -> &VecDeque<ActorId> {
        &self.restart_queue
    }

    /// The index server that is being restarted, if any.
    pub fn restarting_server(&self) -> Option<ActorId> {
        self.last_restart.filter(|_| !self.is_last_restart_done).map(|command| command.target_server)
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message: Report { serving, order, sent } } => {
                if let Some(sent_by) = self.date_report(from, sent, context.monotonic_time()) {
                    self.on_status_report(from, serving, order, sent_by, context);
                }
            }
            Event::Timer(_) => self.on_status_timer(context),
            Event::Synced(sync) => self.unsynced_writes.on_synced(sync),
            Event::LabCommand { words, .. } => {
                let Some(Ok(node)) = words.first().map(|word| word.parse()) else { return };
                self.on_planned_restart(node, context);
            }
            _ => {}
        }
    }

    /// Handles a user's planned restart of `node`, or of all index servers if `node` is the console itself.
    fn on_planned_restart(&mut self, node: ActorId, context: &mut Context<'_>) {
        if node != Settings::CONSOLE_NODE && !context.settings().is_index_server(node) {
            context.refuse_command(&format!("{node} is not an index server"));
            context.rule("plan", || {
                format!("ignores the planned restart because {node} is not an index server")
            });
        }
        let is_wanted = |index: &ActorId| node == Settings::CONSOLE_NODE || *index == node;
        for index in context.settings().index_server_ids().filter(is_wanted) {
            context.await_goal(PlannedRestart(index), format!("{index} has not been restarted"));
            if context.settings().potholes.restart_all_at_once {
                context.rule("plan", || {
                    format!("restarts {index} without checking that the other index servers are serving")
                });
                context.concerns(&index);
                self.issue_restart(index, context);
            } else if !self.restart_queue.contains(&index) {
                self.restart_queue.push_back(index);
            }
        }
        self.try_start_next_restart(context);
        if let Some(node) = self.restart_queue.front() {
            context.report_fact(Fact::Waits { node: *node, waiting: self.restart_queue.len() as u64 });
        }
    }

    /// Returns the latest time on the console's clock at which a report with the timestamp `sent` can have left `from`, or `None`
    /// if a newer report has overtaken it. The clocks are not synchronised, so this counts from the previous report.
    fn date_report(&mut self, from: ActorId, sent: Time, now: Time) -> Option<Time> {
        let (previous, sent_by) = self.newest_report_times.entry(from).or_insert((sent, now));
        if sent < *previous {
            return None;
        }
        // An eighth covers two clocks that drift by 5 % in opposite directions.
        let gap = sent.since(*previous);
        (*previous, *sent_by) = (sent, now.min(*sent_by + gap + Span(gap.0 / 8)));
        Some(*sent_by)
    }

    /// Records index server `from`'s report of whether it is `serving`, and starts the next restart if that is now safe.
    /// `last_executed_number` is the sequence number of the last restart command that the server executed.
    fn on_status_report(
        &mut self,
        from: ActorId,
        serving: bool,
        last_executed_number: u64,
        sent_by: Time,
        context: &mut Context<'_>,
    ) {
        if let Some(command) = self.last_restart.filter(|command| command.target_server == from) {
            // The report predates the restart command.
            if last_executed_number < command.command_number {
                return;
            }
            self.is_last_restart_done |= serving;
        }
        if serving {
            self.last_serving_report_at.insert(from, sent_by);
        } else {
            self.last_serving_report_at.remove(&from);
        }
        self.try_start_next_restart(context);
    }

    /// Resends the last restart command if it has not completed, and tries to start the next restart.
    fn on_status_timer(&mut self, context: &mut Context<'_>) {
        if let Some(command) = self.last_restart.filter(|_| !self.is_last_restart_done) {
            self.send_restart_command(command, context);
        }
        self.try_start_next_restart(context);
        context.set_timer(Timer::Status, STATUS_REPORT_INTERVAL);
    }

    /// Starts the next queued restart if the previous one has completed and all other index servers are serving.
    fn try_start_next_restart(&mut self, context: &mut Context<'_>) {
        let Some(&next) = self.restart_queue.front().filter(|_| self.is_last_restart_done) else { return };
        // A server that has not reported recently may be down.
        let max_age = STATUS_REPORT_INTERVAL * 4 + context.settings().latency_max;
        let is_recent = |at: &Time| context.monotonic_time().since(*at) <= max_age;
        let serves = |index: &ActorId| self.last_serving_report_at.get(index).is_some_and(is_recent);
        if let Some(missing) = context.settings().index_server_ids().find(|id| *id != next && !serves(id)) {
            return context.rule("plan", || {
                format!(
                    "delays the restart of {next} because index server {missing} has not reported that it \
                 is serving"
                )
            });
        }
        self.restart_queue.pop_front();
        context.rule("plan", || {
            format!("restarts {next}, because every other index server has reported that it is serving")
        });
        self.issue_restart(next, context);
    }

    fn issue_restart(&mut self, target_server: ActorId, context: &mut Context<'_>) {
        let command_number = self.last_restart.map_or(0, |command| command.command_number) + 1;
        let command = RestartCommand { command_number, target_server };
        (self.last_restart, self.is_last_restart_done) = (Some(command), false);
        // Only reports received after this command count.
        self.last_serving_report_at.clear();
        self.unsynced_writes.write_and_sync(command, context);
        context.report_fact(Fact::RestartSent { node: target_server, order: command.command_number });
        self.send_restart_command(command, context);
    }

    fn send_restart_command(&self, command: RestartCommand, context: &mut Context<'_>) {
        let restart = Restart { order: command.command_number };
        self.unsynced_writes.send_after_sync(command.target_server, restart, context);
    }
}
