//! Answers the debugger's questions about a Python node, with the interpreter's [`python::trace`].
//!
//! The interpreter knows one event's lines and objects. This module adds what lies outside it: messages, the disk and other events.

mod changes;
mod copies;
mod disk_search;
mod handler;
mod parts;
mod provenance;
mod visits;
mod watchpoint;

use super::watch::PythonWatch;
use super::{PythonNode, tree};
use crate::languages::program::HandlerResult;
use crate::settings::Settings;
use crate::{Actor, Storage};
use copies::Copies;
use disk_search::DiskSearch;
pub(crate) use handler::Arguments;
use handler::{Handler, Traced};
use python::trace::{self, Pause, Place};
use sim::debug::*;
use std::any::Any;
use std::cell::Cell;
use watchpoint::{NodeWatchpoint, Target};

/// A copy of a Python node for the debugger to query, either between events or during one.
pub(crate) struct PythonDebuggee {
    settings: Settings,
    /// The node, if it is up and between events.
    idle_node: Option<PythonNode>,
    /// The number of durable writes, between events.
    durable_write_count: u64,
    /// A start may be followed by the `topology` request. Any other event has one handler.
    handlers: Vec<Handler>,
    /// The work done so far, apart from running `handlers`.
    other_cost: Cell<u64>,
}

impl PythonDebuggee {
    /// Returns `None` unless the actor is a Python node, or is down.
    pub fn between_events(settings: &Settings, actor: Option<&Actor>, durable: &Storage) -> Option<Self> {
        settings.program.python()?;
        let idle_node = match actor {
            Some(actor) => Some(actor.node()?.python()?.clone()),
            None => None,
        };
        Some(Self { idle_node, durable_write_count: durable.write_count(), ..Self::new(settings) })
    }

    fn new(settings: &Settings) -> Self {
        Self {
            settings: settings.clone(),
            idle_node: None,
            durable_write_count: 0,
            handlers: Vec::new(),
            other_cost: Cell::new(0),
        }
    }

    /// The handlers with their traces, each of which is recorded when it is first needed.
    fn traced(&self) -> impl Iterator<Item = Traced<'_>> {
        self.handlers.iter().enumerate().scan((0, 0), |(steps, calls), (index, handler)| {
            let trace = handler.trace()?;
            let traced = Traced { handler, trace, index, first_step: *steps, first_call: *calls };
            (*steps, *calls) = (*steps + trace.steps.len() as u32, *calls + trace.calls.len() as u32);
            Some(traced)
        })
    }

    /// The handler that ran one of the event's steps, and the step's index in its trace.
    fn find_step(&self, step: u32) -> Option<(Traced<'_>, u32)> {
        self.traced().find_map(|traced| {
            let index = step.checked_sub(traced.first_step)?;
            ((index as usize) < traced.trace.steps.len()).then_some((traced, index))
        })
    }
}

impl PythonNode {
    /// Like [`Self::handle`], in a replay that the debugger observes.
    #[cold]
    pub fn handle_probed(&mut self, probe: &mut Probe, arguments: Arguments<'_>) -> HandlerResult {
        let me = arguments.environment.context.me;
        match probe {
            Probe::Capture { event, debuggee } if *event == arguments.event => {
                let debuggee =
                    debuggee.get_or_insert_with(|| Box::new(PythonDebuggee::new(arguments.settings)));
                if let Some(PythonDebuggee { handlers, .. }) =
                    (&mut **debuggee as &mut dyn Any).downcast_mut()
                {
                    handlers.push(Handler::new(self, &arguments));
                }
            }
            Probe::Watch { node, events, watchpoint }
                if node.is_none_or(|node| node == me) && events.contains(&arguments.event) =>
            {
                if let Some(watchpoint) = (&mut **watchpoint as &mut dyn Any).downcast_mut::<NodeWatchpoint>()
                {
                    return watchpoint.observe(self, arguments);
                }
            }
            _ => {}
        }
        self.handle(arguments.program, arguments.input, arguments.environment, &mut Vec::new(), None)
    }
}

impl Debuggee for PythonDebuggee {
    fn execution(&self) -> Execution {
        let mut execution = Execution::default();
        for Traced { trace, first_call, .. } in self.traced() {
            execution.is_truncated |= trace.is_truncated;
            execution.steps.extend(trace.steps.iter().map(|step| LineStep {
                at: SourceLine::new(step.line),
                function: trace.calls[step.call as usize].function.clone(),
                depth: step.depth,
                call: first_call + step.call,
                values: line_values(step),
                outcome: step.outcome,
            }));
        }
        execution
    }

    fn frames(&self, step: u32) -> Vec<Frame> {
        let Some((traced, step)) = self.find_step(step) else { return Vec::new() };
        let Some(Pause { machine, frames }) = traced.pauses(&[step]).pop() else { return Vec::new() };
        // Most frames share `self`, which may be large.
        let mut trees: Vec<(python::Value, Tree)> = Vec::new();
        let mut to_tree = |value| {
            let known = trees.iter().find(|(other, _)| *other == value).map(|(_, tree)| tree.clone());
            known.unwrap_or_else(|| {
                let tree = tree::to_tree(&machine, value);
                trees.push((value, tree.clone()));
                tree
            })
        };
        let to_frame = |frame: trace::Frame| {
            let step = &traced.trace.steps[frame.step as usize];
            Frame {
                function: traced.trace.calls[step.call as usize].function.clone(),
                at: SourceLine::new(step.line),
                step: traced.first_step + frame.step,
                locals: frame.locals.into_iter().map(|local| (local.name, to_tree(local.value))).collect(),
            }
        };
        frames.into_iter().map(to_frame).collect()
    }

    fn why_skipped(&self, line: SourceLine) -> Option<SkipReason> {
        let reasons: Vec<_> = self.traced().map(|it| it.why_skipped(line.line)).collect::<Option<_>>()?;
        reasons.into_iter().min_by_key(|reason| matches!(reason, SkipReason::NotCalled(_)))
    }

    fn watch_task(&self, step: u32, forwards: bool) -> Option<Box<dyn Watchpoint>> {
        let (Traced { trace, .. }, step) = self.find_step(step)?;
        let outermost = trace.steps[..=step as usize].iter().rfind(|step| step.depth == 0)?.call;
        let crossing = |call: &trace::Call| {
            call.generator.filter(|_| if forwards { call.is_suspended } else { call.is_resumed })
        };
        let coroutine = crossing(&trace.calls[outermost as usize])?;
        // The outermost coroutine does not change while an inner one goes from one `await` to the next.
        let places = trace.calls.iter().filter_map(crossing).map(Place::contents).collect();
        Some(NodeWatchpoint::boxed(Target::Task { coroutine, places }))
    }

    fn steps_of_task(&self, task: &dyn Watchpoint) -> Option<(u32, u32)> {
        let Target::Task { coroutine, .. } = NodeWatchpoint::target_of(task)? else { return None };
        let mut is_within = false;
        let mut range = None;
        for Traced { trace, first_step, .. } in self.traced() {
            for (index, step) in (first_step..).zip(&trace.steps) {
                if step.depth == 0 {
                    is_within = trace.calls[step.call as usize].generator == Some(*coroutine);
                }
                if is_within {
                    range.get_or_insert((index, index)).1 = index;
                }
            }
        }
        range
    }

    fn watch_line(
        &self,
        line: SourceLine,
        condition: Option<&str>,
    ) -> Result<Box<dyn Watchpoint>, EvaluationError> {
        let compile = |source| PythonWatch::condition(source, &self.settings, line.line).map(Box::new);
        let condition = condition.map(compile).transpose()?;
        Ok(NodeWatchpoint::boxed(Target::Line { line, condition, copies: Copies::default() }))
    }

    /// Between events, it answers for the oldest hit that it has not been asked about, if the watchpoint has a copy of its handler.
    fn visits(&self, line: &mut dyn Watchpoint) -> Vec<LineVisit> {
        let Some(NodeWatchpoint { target: Target::Line { line, condition, copies }, .. }) =
            (line as &mut dyn Any).downcast_mut()
        else {
            return Vec::new();
        };
        if !self.handlers.is_empty() {
            return self.visits_of(&self.handlers, line.line, condition.as_deref_mut());
        }
        let Some(handler) = copies.take_oldest() else { return Vec::new() };
        let visits = self.visits_of(std::slice::from_ref(&handler), line.line, condition.as_deref_mut());
        self.other_cost.update(|cost| cost + handler.cost());
        visits
    }

    fn provenance(&self, anchor: &Anchor, path: &[Key]) -> (Option<Tree>, Provenance) {
        let on_disk = |limit| {
            Some(Provenance::Earlier(NodeWatchpoint::boxed(Target::Disk(DiskSearch::new(path, limit)))))
        };
        let provenance = match anchor {
            Anchor::Local { step, frame, name } => return self.of_local(*step, *frame, name, path),
            Anchor::Read(id) => return self.of_read(&**id, path),
            Anchor::State => self.idle_node.as_ref().and_then(|node| provenance::of_state(node, path)),
            Anchor::Disk if self.idle_node.is_some() => on_disk(u64::MAX),
            Anchor::Disk | Anchor::Durable => on_disk(self.durable_write_count),
            Anchor::Sent(number) => self.of_sent(*number, path),
            Anchor::Step(step) => self.of_step(*step),
        };
        (None, provenance.unwrap_or(Provenance::Unknown))
    }

    fn provenance_at_hit(&self, watchpoint: &dyn Watchpoint) -> Provenance {
        let provenance = match NodeWatchpoint::target_of(watchpoint) {
            Some(Target::Place(place)) => self.of_changed_place(place),
            Some(Target::Timer(name)) => self.of_timer(name),
            Some(Target::Disk(search)) => search.found().and_then(|write| self.of_stored(write)),
            _ => None,
        };
        provenance.unwrap_or(Provenance::Unknown)
    }

    fn last_changes(&self, anchor: &Anchor, paths: &[Path]) -> Vec<Option<(u32, SourceLine)>> {
        let mut last = vec![None; paths.len()];
        for (index, handler) in self.handlers.iter().enumerate() {
            let first_step = self.traced().take(index).map(|it| it.trace.steps.len() as u32).sum::<u32>();
            let changes = match anchor {
                Anchor::State => changes::in_state(handler, paths),
                _ => changes::on_disk(handler, paths),
            };
            for (last, change) in last.iter_mut().zip(changes) {
                *last = change.map(|(step, line)| (first_step + step, SourceLine::new(line))).or(*last);
            }
        }
        last
    }

    fn cost(&self) -> u64 {
        self.other_cost.get() + self.handlers.iter().map(Handler::cost).sum::<u64>()
    }
}

fn line_values(step: &trace::Step) -> Vec<LineValue> {
    let convert =
        |trace::Shown { expression, preview, is_assigned }| LineValue { expression, preview, is_assigned };
    step.values.iter().cloned().map(convert).collect()
}
