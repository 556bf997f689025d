//! A node that runs the learner's program: its state, timers and pending syncs.

pub(crate) mod alarms;

use super::budgets::RunBudgets;
use super::fact::{self, Fact};
use super::limits::OVERHEAD_INTERPRETER_STEPS_PER_EVENT;
use super::message::Message;
use super::storage::{Storage, WriteRecord};
use crate::display::whiteboard::{Labels, Recorder, Tail};
use crate::external::node::ExternalNode;
use crate::external::report::Reported;
use crate::languages::host::{Clocks, HostEffect, NodeHost};
use crate::languages::host_api::HandlerContext;
use crate::languages::program::Program;
use crate::languages::python::debugging::Arguments;
use crate::languages::python::{ALARM_TIMER, Environment, MIN_RPC_ID, PythonNode};
use crate::languages::rhai::{LineRecorder, Map, PerEventLimits, Value, format_bytes};
use crate::languages::value_conversion::SerializableValue;
use crate::settings::WorkloadKind;
use crate::{Context, Event, Timer};
use sim::lab::code::ProgramError;
use sim::prelude::*;
use std::io::Write;
use text::shorten;

/// The maximum number of distinct timer names per node.
const MAX_TIMER_NAMES: usize = 100;
/// The maximum number of keys on a disk.
const MAX_DISK_KEYS: usize = 10_000;
/// The maximum number of a node's `flush()` calls that may be waiting for the disk. One more is an error in the program.
const MAX_PENDING_SYNCS: usize = 20_000;
/// The number of interpreter steps that take about the CPU time of one typical simulator event. It converts a handler's steps to
/// the CPU cost that is reported to the simulator.
pub(crate) const INTERPRETER_STEPS_PER_COST_UNIT: u64 = 50;

#[derive(Clone, Debug, Serialize)]
pub struct Node {
    /// A Rhai program's `this`. It is empty for any other kind of program.
    pub state: SerializableValue,
    /// The timer names that the program has used. A timer is an index into this list.
    timer_names: Vec<Arc<str>>,
    /// The latest sync in progress. Messages sent after it started wait until it completes.
    latest_pending_sync: Option<SyncId>,
    /// The role that was last reported. It stays while the program declares none.
    role: Role,
    #[serde(skip)]
    unsynced_writes: UnsyncedWrites,
    /// The messages that the latest handler sent after it last logged a line.
    #[serde(skip)]
    pub(crate) interruptible_sends: u32,
    /// The number of messages that the program has sent since the node started.
    #[serde(skip)]
    send_count: u32,
    /// How many of the program's deadlines have a timer of their own, as they do in move mode.
    #[serde(skip)]
    separate_alarms: u16,
    /// The adapter for the external program that this node runs, if any. It handles every event in place of an interpreter.
    #[serde(skip)]
    external: Option<Box<ExternalNode>>,
    /// The program's `LABELS`.
    #[serde(skip)]
    pub(crate) labels: Option<Arc<Labels>>,
    /// Present if the program draws a timeline.
    #[serde(skip)]
    recorder: Option<Box<Recorder>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    python: Option<Box<PythonNode>>,
}

/// What a node's program is called with.
#[derive(Clone)]
pub(crate) enum Input {
    Start {
        disk: Value,
        incarnation: u32,
    },
    Message {
        message: Message,
        sender: Sender,
    },
    Timer(Value),
    /// [`ALARM_TIMER`] has fired.
    Alarm,
    /// A move has ended the `sleep` or `rpc` at this position among the pending ones.
    ChosenAlarm(u16),
    /// A disk sync that a handler awaits may have finished.
    Synced,
}

#[derive(Clone, Copy)]
pub(crate) struct Sender {
    pub id: ActorId,
    /// The service's name, if the sender is a Maelstrom service. Services have client IDs.
    service: Option<&'static str>,
}

impl Sender {
    pub fn is_client(self) -> bool {
        self.id.is_client() && self.service.is_none()
    }

    /// The name of the handler that gets this sender's messages.
    fn handler(self) -> &'static str {
        if self.is_client() { "request" } else { "message" }
    }

    /// The `src` field that the program sees.
    pub fn name(self) -> Value {
        self.service.map_or_else(|| crate::languages::host::actor_id_value(self.id), Value::from)
    }
}

impl Input {
    /// The name of the handler that gets this input.
    pub fn handler(&self) -> &'static str {
        match self {
            Self::Start { .. } => "start",
            Self::Message { sender, .. } => sender.handler(),
            Self::Timer(_) | Self::Alarm | Self::ChosenAlarm(_) | Self::Synced => "timer",
        }
    }

    fn into_rhai_argument(self) -> Value {
        match self {
            Self::Start { disk: value, .. } | Self::Timer(value) => value,
            Self::Message { message, sender } => {
                let (mut body, sender) = (message.to_map(), sender.name());
                match body.find_index("src") {
                    Ok(index) => body.update_value_at(index, |claimed| *claimed = sender),
                    Err(index) => body.insert_at(index, "src".into(), sender),
                }
                body.into()
            }
            Self::Alarm | Self::ChosenAlarm(_) | Self::Synced => Value::Unit,
        }
    }
}

/// Counts the bytes that a node has written but that are not yet durable. They must be limited, because the simulator keeps every
/// such write in memory.
#[derive(Clone, Debug, Default)]
struct UnsyncedWrites {
    written_bytes: u64,
    durable_bytes: u64,
    /// Each disk sync in progress, oldest first, with the value of `written_bytes` when it started.
    pending_syncs_with_byte_offsets: VecDeque<(SyncId, u64)>,
}

/// The program and the resource limits under which one event's effects are applied.
struct EffectEnvironment<'a> {
    program: &'a Program,
    run_budgets: RunBudgets,
    event_limits: PerEventLimits,
}

fn is_topology_response(body: &serde_json::Map<String, serde_json::Value>) -> bool {
    body.get("in_reply_to").is_some_and(|id| id == 0)
        && body.get("type").is_some_and(|kind| kind == "topology_ok")
}

impl Node {
    pub fn start(disk: &Storage, incarnation: u32, context: &mut Context<'_>) -> Self {
        let program = context.event_settings().program.get().ok();
        let mut node = Self {
            state: SerializableValue(Map::default().into()),
            timer_names: Vec::new(),
            latest_pending_sync: None,
            role: fact::DEFAULT_NODE_ROLE,
            unsynced_writes: UnsyncedWrites::default(),
            interruptible_sends: 0,
            send_count: 0,
            separate_alarms: 0,
            external: None,
            labels: program.and_then(|program| program.labels.clone()),
            recorder: program.and_then(|program| Recorder::new(program.drawing.as_ref()?)).map(Box::new),
            python: context.settings().program.python().map(|program| Box::new(PythonNode::new(program))),
        };
        if context.is_isolated() {
            node.forget_time(context.settings());
        }
        context.report_fact(Fact::Starts { time: incarnation });
        if let Some(program) = context.settings().program.external.clone() {
            node.external = Some(Box::new(ExternalNode::start(program, context)));
            node.report_role_if_changed(context);
            return node;
        }
        context.rule("start", || {
            format!("calls start(disk) with {} on its disk", pluralize(disk.key_count() as u64, "key"))
        });
        node.run_handler_reporting_errors(Input::Start { disk: disk.to_value(), incarnation }, context);
        node.send_topology_if_expected(context);
        node
    }

    /// Gives a broadcast program the `topology` request that follows `init` in Maelstrom, with Maelstrom's default grid.
    fn send_topology_if_expected(&mut self, context: &mut Context<'_>) {
        let settings = context.settings();
        if settings.workload != WorkloadKind::Broadcast
            || !settings.program.get().is_ok_and(|program| program.expects_topology)
        {
            return;
        }
        let names: Vec<String> = node_ids(1, settings.nodes).iter().map(ToString::to_string).collect();
        let body = workload::Topology::default().topology_message_body(&names);
        let message = Message::client_request("topology", &body, 0);
        let sender = Sender { id: ActorId::client(1), service: None };
        context.rule("start", || {
            "calls request() with “topology”, which lists each node's neighbours".to_owned()
        });
        self.run_handler_reporting_errors(Input::Message { message, sender }, context);
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        self.interruptible_sends = 0;
        if let Some(external) = &mut self.external {
            external.handle(event, context);
            return self.report_role_if_changed(context);
        }
        match event {
            Event::Message { from, message } => {
                let sender = Sender { id: from, service: context.settings().service_name_of(from) };
                let handler = sender.handler();
                let rule = context.settings().algorithm().and_then(|it| it.rule_named(message.kind()));
                context.rule(rule.unwrap_or(handler), || {
                    match self.python.is_some() && message.in_reply_to() >= Some(MIN_RPC_ID) {
                        true => format!("receives the response “{}” from {from}", message.label()),
                        false => format!("calls {handler}() with “{}” from {from}", message.label()),
                    }
                });
                self.run_handler_reporting_errors(Input::Message { message, sender }, context);
            }
            Event::Timer(Timer::Timer(place)) => {
                let name = self.timer_names.get(usize::from(place)).map_or("", |name| name);
                let chosen = alarms::position(place);
                let input = if self.python.is_some() && name == ALARM_TIMER || chosen.is_some() {
                    context.rule("timer", || "wakes from a sleep or a timeout".to_owned());
                    chosen.map_or(Input::Alarm, Input::ChosenAlarm)
                } else {
                    let rule = context.settings().algorithm().and_then(|it| it.rule_named(name));
                    context.rule(rule.unwrap_or("timer"), || {
                        format!("calls timer(“{}”)", shorten::to_fit(name, 40))
                    });
                    Input::Timer(name.into())
                };
                self.run_handler_reporting_errors(input, context);
            }
            Event::Synced(sync) => {
                self.latest_pending_sync.take_if(|last| *last == sync);
                let writes = &mut self.unsynced_writes;
                let pending = &mut writes.pending_syncs_with_byte_offsets;
                while let Some((_, written)) = pending.pop_front_if(|(id, _)| id.0 <= sync.0) {
                    writes.durable_bytes = written;
                }
                if self.python.as_mut().is_some_and(|python| python.finish_syncs(pending.len())) {
                    context.rule("flush", || {
                        "finishes a flush, and resumes any handler that awaits it".to_owned()
                    });
                    self.run_handler_reporting_errors(Input::Synced, context);
                }
            }
            Event::DiskFailed { full } => sim::kit::abort_on_disk_failure(full, context),
            Event::Timer(_) | Event::LabCommand { .. } => {}
        }
    }

    /// Runs one handler of the program, applies its effects, and then reports any error.
    fn run_handler_reporting_errors(&mut self, input: Input, context: &mut Context<'_>) {
        context.simulate_processing_time(context.settings().processing_time);
        let outcome = context
            .event_settings()
            .program
            .get()
            .and_then(|program| self.run_handler_within_budget(program, input, context));
        self.report_role_if_changed(context);
        if outcome.is_ok() {
            self.record_fields(context);
            if context.is_taking_moves() || self.separate_alarms > 0 {
                self.arrange_alarms(context);
            }
        }
        if let Err(error) = outcome {
            let at = context.event_settings().program.locate(error.line);
            let shown = crate::languages::errors::error_for_display(&error);
            // The fact has no field for a file, so its text says where the error is.
            let fact = match at.file {
                Some(_) => Fact::Fails { line: 0, text: format!("{at}: {}", shown.text).into() },
                None => Fact::Fails { line: error.line, text: error.text.into() },
            };
            context.rule("error", || format!("stops, because its program failed at {at}"));
            context.abort_at(at, shown);
            context.report_fact(fact);
        }
    }

    fn record_fields(&mut self, context: &mut Context<'_>) {
        let Some(recorder) = &mut self.recorder else { return };
        let python = self.python.as_deref();
        let state = self.state.0.as_map();
        let read = |name: &str, skipped| match python {
            Some(python) => python.tail(name, skipped),
            None => state
                .and_then(|state| state.get(name))
                .map_or_else(Tail::default, |field| Tail::of(field, skipped)),
        };
        recorder.record_fields(python.map(PythonNode::version), read, context);
    }

    /// Runs a handler under the run's budgets, and applies its effects.
    fn run_handler_within_budget(
        &mut self,
        program: &Program,
        input: Input,
        context: &mut Context<'_>,
    ) -> Result<(), ProgramError> {
        let handler = input.handler();
        let in_handler = |text| ProgramError { line: program.line_of_handler(handler), column: 0, text };
        let budgets = RunBudgets::new(context.settings());
        let limits = budgets.per_event_limits(context).map_err(in_handler)?;
        let mut turn = HandlerContext {
            me: context.me(),
            nodes: context.node_count(),
            now: i64::try_from(context.monotonic_time().0 / 1_000_000).unwrap_or(i64::MAX),
            draw: context.new_rng(),
            done: Vec::new(),
            was_used: false,
        };
        let clocks = Clocks::read(context);
        let mut lines = context.is_replaying_for_explanation().then(SortedSet::new);
        let mut reached = std::mem::take(&mut context.coverage_mut().reached);
        if reached.is_empty() {
            reached.extend(program.reached_at_top_level());
        }
        let (handled, input_steps) = match self.python.as_mut().zip(program.python()) {
            Some((node, python)) => {
                let (event, settings) = (context.current_event(), context.event_settings());
                let (algorithm, probe) = (settings.algorithm(), context.take_probe());
                let environment = Environment {
                    context: &mut turn,
                    clocks,
                    limits,
                    algorithm,
                    program,
                    disk: context.disk_contents(),
                };
                if let Some(mut probe) = probe {
                    let (input, send_count) = (&input, self.send_count);
                    let arguments =
                        Arguments { event, settings, program: python, input, environment, send_count };
                    let handled = node.handle_probed(&mut probe, arguments);
                    context.restore_probe(probe);
                    (handled, 0)
                } else {
                    (node.handle(python, &input, environment, &mut reached, lines.as_mut()), 0)
                }
            }
            None => {
                let (argument, host) =
                    (input.into_rhai_argument(), NodeHost::new(Some(&mut turn)).with_clocks(clocks));
                let input_steps = argument.size().bytes / 256;
                let recorder = LineRecorder { reached: &mut reached, in_this_event: lines.as_mut() };
                (
                    program.call_handler(handler, argument, &mut self.state.0, host, limits, recorder),
                    input_steps,
                )
            }
        };
        let coverage = context.coverage_mut();
        coverage.reached = reached;
        coverage.has_read_wall_clock |= handled.has_read_wall_clock;
        if let Some(lines) = lines {
            context.record_executed_program_lines(lines.iter().copied().collect());
        }
        let steps = OVERHEAD_INTERPRETER_STEPS_PER_EVENT + input_steps + handled.steps_used;
        context.report_real_cpu_cost(steps / INTERPRETER_STEPS_PER_COST_UNIT);
        let within_budget = budgets.charge_steps(steps, context).map_err(in_handler);
        let run = EffectEnvironment { program, run_budgets: budgets, event_limits: limits };
        for (line, effect) in handled.effects {
            let on_line = |text| ProgramError { line, column: 0, text };
            self.apply_effect(effect, line, &run, context).map_err(on_line)?;
        }
        if let Some(mut traceback) = handled.traceback {
            traceback.message =
                crate::languages::errors::reword_error_with_hint(&traceback.message).into_owned();
            context.annotate(*traceback);
        }
        if let Some(error) = handled.lab_error {
            context.halt_for(*error);
        }
        handled.outcome.and(within_budget)
    }

    fn apply_effect(
        &mut self,
        effect: HostEffect,
        line: u32,
        env: &EffectEnvironment<'_>,
        context: &mut Context<'_>,
    ) -> Result<(), String> {
        let settings = context.event_settings();
        let place = || crate::languages::errors::program_line_phrase(settings.program.locate(line));
        match effect {
            // No client is waiting for the response to `topology`.
            HostEffect::Send { body, .. } if env.program.expects_topology && is_topology_response(&body) => {
                self.send_count = self.send_count.wrapping_add(1);
            }
            HostEffect::Send { to, body, size_bytes, cached_body_value: cached_value } => {
                let message = Message::from_body(body, env.program).with_cached_body_value(cached_value);
                self.apply_effect(HostEffect::SendMessage { to, message, size_bytes }, line, env, context)?;
            }
            HostEffect::SendMessage { to, mut message, size_bytes } => {
                message.set_send_call(context.current_event(), self.send_count);
                message.labels.clone_from(&self.labels);
                self.send_count = self.send_count.wrapping_add(1);
                env.run_budgets.charge_message(size_bytes, context)?;
                if context.settings().is_workload_client(to) {
                    env.run_budgets.charge_reply(message.heap_bytes().into(), context)?;
                }
                let sync = self.latest_pending_sync;
                context.rule("send", || {
                    let when = if sync.is_some() { " once its flush has finished" } else { "" };
                    format!("sends “{}” to {to}{when} ({})", message.label(), place())
                });
                if line > 0 && context.is_replaying_for_explanation() {
                    context.record_executed_program_lines(vec![line]);
                }
                if let Some(recorder) = &mut self.recorder {
                    recorder.record_send(to, &message, context);
                }
                context.send_when_synced(sync, to, message);
                self.interruptible_sends += u32::from(sync.is_none());
            }
            HostEffect::CallService { name, body, size_bytes } => {
                if !context.settings().services {
                    return Err(format!("{name} cannot be used, because this run forbids services"));
                }
                let to = context.settings().service_actor(name).ok_or_else(|| {
                    format!("{name} is not running. A service starts only if the program contains its name as a string: \"{name}\"")
                })?;
                let send = HostEffect::Send { to, body, size_bytes, cached_body_value: None };
                self.apply_effect(send, line, env, context)?;
            }
            HostEffect::SetTimer { name, delay } => {
                let Some(timer) = self.intern_timer(&name) else {
                    return Err(format!(
                        "a node has at most {MAX_TIMER_NAMES} timers: is there one with a new name each time?"
                    ));
                };
                context.set_timer(timer, delay);
            }
            HostEffect::CancelTimer { name } => {
                if let Some(timer) = self.intern_timer(&name) {
                    context.cancel_timer(timer);
                }
            }
            HostEffect::Write(record) => self.write_to_disk(record, env, context)?,
            HostEffect::Sync => {
                let writes = &mut self.unsynced_writes;
                if writes.pending_syncs_with_byte_offsets.len() >= MAX_PENDING_SYNCS {
                    return Err(format!(
                        "more than {MAX_PENDING_SYNCS} calls of flush() are waiting for the disk: flush less often"
                    ));
                }
                context.rule("flush", || format!("starts to flush its writes to disk ({})", place()));
                let sync = context.sync();
                writes.pending_syncs_with_byte_offsets.push_back((sync, writes.written_bytes));
                self.latest_pending_sync = Some(sync);
            }
            HostEffect::Pothole { rule, explanation } => {
                context.rule(rule, || format!("{explanation} ({})", place()));
            }
            HostEffect::Log { text, whole } => {
                env.run_budgets.charge_log_line(&text, context)?;
                context.record_output(line, || {
                    whole.as_ref().map_or_else(|| text.clone(), crate::display::tree::to_text)
                });
                self.interruptible_sends = 0;
                context.report_fact(Fact::Logs { text: text.into(), line });
            }
            HostEffect::Print(text) => {
                env.run_budgets.charge_log_line(&text, context)?;
                // Standard output is reserved for results, which may be JSON.
                let _ = writeln!(std::io::stderr(), "{text}");
            }
        }
        Ok(())
    }

    fn write_to_disk(
        &mut self,
        mut record: WriteRecord,
        env: &EffectEnvironment<'_>,
        context: &mut Context<'_>,
    ) -> Result<(), String> {
        let disk = context.disk_contents();
        if disk.key_count() >= MAX_DISK_KEYS && !disk.contains(&record.key) {
            return Err(format!("a disk has room for {MAX_DISK_KEYS} keys, and this would be one more"));
        }
        disk.validate_array_write(&record)?;
        self.unsynced_writes.written_bytes += disk.deduplicate_against_stored_value(&mut record);
        if disk.used_bytes_after(&record) > env.event_limits.max_value_bytes {
            let capacity = format_bytes(env.event_limits.max_value_bytes);
            return Err(format!("the disk is full: it holds at most {capacity} at this point in the run"));
        }
        let limit = env.run_budgets.max_unsynced_bytes(&env.event_limits);
        if self.unsynced_writes.written_bytes - self.unsynced_writes.durable_bytes > limit {
            let limit = format_bytes(limit);
            return Err(format!("more than {limit} are written but not synced: call flush(), or write less"));
        }
        context.write(record);
        Ok(())
    }

    /// The timer with this name, which is added if it is new. Returns `None` if the node has too many timer names.
    fn intern_timer(&mut self, name: &Arc<str>) -> Option<Timer> {
        let known = self.timer_named(name);
        if known.is_some() || self.timer_names.len() >= MAX_TIMER_NAMES {
            return known;
        }
        self.timer_names.push(Arc::clone(name));
        self.timer_named(name)
    }

    /// Looks up a timer by the name that the program gave it. Returns `None` if the program has not used that name.
    pub(crate) fn timer_named(&self, name: &str) -> Option<Timer> {
        let index = self.timer_names.iter().position(|known| **known == *name)?;
        u16::try_from(index).ok().map(Timer::Timer)
    }

    /// The name that the program gave to `Timer::Timer(index)`.
    pub(crate) fn timer_name(&self, index: u16) -> Option<&Arc<str>> {
        self.timer_names.get(usize::from(index))
    }

    /// Reports a [`Fact::Becomes`] if the node's role or term has changed. The program declares them by setting the fields `role`
    /// and `term` of its state.
    fn report_role_if_changed(&mut self, context: &mut Context<'_>) {
        if let Some(now) = self.declared_role().filter(|now| *now != self.role) {
            self.role = now;
            context.report_fact(Fact::Becomes { role: now });
        }
    }

    fn declared_role(&self) -> Option<Role> {
        if let Some(reported) = self.reported() {
            return reported.state.role();
        }
        if let Some(python) = &self.python {
            return python.role();
        }
        let state = self.state.0.as_map()?;
        let term = state.get("term").and_then(Value::as_int).unwrap_or_default();
        Some(fact::role_from_name(state.get("role")?.as_str()?, term.unsigned_abs()))
    }

    pub(crate) fn python(&self) -> Option<&PythonNode> {
        self.python.as_deref()
    }

    /// See [`PythonNode::forget_time`].
    pub(crate) fn forget_time(&mut self, settings: &crate::settings::Settings) {
        if let Some((node, program)) = self.python.as_mut().zip(settings.program.python()) {
            node.forget_time(program);
        }
    }

    /// What the node has reported, if it runs an external program.
    pub(crate) fn reported(&self) -> Option<&Reported> {
        self.external.as_ref().map(|external| &external.reported)
    }

    /// Where an external program has just panicked, as a phrase such as " at line 12 of raft.go".
    pub(crate) fn panic_location(&self) -> Option<String> {
        self.external.as_ref()?.panic_location()
    }

    /// The program's in-memory state as a map, in any language.
    pub(crate) fn fields(&self) -> Value {
        if let Some(reported) = self.reported() {
            return Value::Map(Arc::clone(reported.state.fields()));
        }
        self.python().map_or_else(|| self.state.0.clone(), PythonNode::state)
    }

    pub(crate) fn heap_bytes(&self) -> u64 {
        self.python().map_or_else(|| self.fields().size().bytes, PythonNode::heap_bytes)
    }

    pub fn role(&self) -> Role {
        self.role
    }
}
