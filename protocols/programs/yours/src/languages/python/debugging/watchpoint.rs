//! Tests each handler of a replay, without tracing it, to find the few events that are worth tracing.

use super::copies::Copies;
use super::disk_search::DiskSearch;
use super::handler::Arguments;
use crate::actors::node::Input;
use crate::languages::host::HostEffect;
use crate::languages::program::HandlerResult;
use crate::languages::python::watch::PythonWatch;
use crate::languages::python::{ALARM_TIMER, PythonNode};
use python::Value;
use python::trace::Place;
use sim::EventId;
use sim::debug::{SourceLine, Watchpoint};
use std::any::Any;
use std::sync::Arc;

pub(super) struct NodeWatchpoint {
    pub target: Target,
    hits: Vec<EventId>,
}

pub(super) enum Target {
    /// It is hit when the place changes, and by each start, because an address means nothing in another incarnation.
    Place(Place),
    /// An `async` handler. It is hit when one of `places` changes, which are the coroutines that may run on its behalf.
    Task {
        coroutine: Value,
        places: Vec<Place>,
    },
    /// It is hit when the line runs, whether or not the condition holds.
    Line {
        line: SourceLine,
        condition: Option<Box<PythonWatch>>,
        copies: Copies,
    },
    /// It is hit when the program sets the timer with this name.
    Timer(Arc<str>),
    Disk(DiskSearch),
}

impl NodeWatchpoint {
    pub fn boxed(target: Target) -> Box<dyn Watchpoint> {
        Box::new(Self { target, hits: Vec::new() })
    }

    pub fn target_of(watchpoint: &dyn Watchpoint) -> Option<&Target> {
        (watchpoint as &dyn Any).downcast_ref::<Self>().map(|it| &it.target)
    }

    /// Runs the handler, and records whether it is a hit.
    pub fn observe(&mut self, node: &mut PythonNode, arguments: Arguments<'_>) -> HandlerResult {
        let copy = match &self.target {
            Target::Line { copies, .. } => copies.before_handler(node, &arguments),
            _ => None,
        };
        let Arguments { event, program, input, environment, .. } = arguments;
        let disk = environment.disk;
        let places = match &self.target {
            Target::Place(place) => std::slice::from_ref(place),
            Target::Task { places, .. } => places,
            Target::Line { .. } | Target::Timer(_) | Target::Disk(_) => &[],
        };
        let before = Vec::from_iter(places.iter().map(|place| node.machine.read(place)));
        let has_changed = |node: &PythonNode| !places.iter().map(|place| node.machine.read(place)).eq(before);
        let is_line = matches!(self.target, Target::Line { .. });
        let mut reached = vec![false; if is_line { program.compiled.instruction_count() } else { 0 }];
        let result = node.handle(program, input, environment, &mut reached, None);
        let is_start = matches!(input, Input::Start { .. });
        let is_hit = match &self.target {
            Target::Place(_) | Target::Task { .. } => is_start || has_changed(node),
            Target::Line { line, .. } => program.compiled.may_have_run(line.line, &reached),
            Target::Timer(name) => {
                result.effects.iter().any(|(_, effect)| timer_set_by(effect) == Some(name))
            }
            Target::Disk(_) => false,
        };
        match &mut self.target {
            Target::Disk(search) => search.observe(event, disk, &result.effects),
            Target::Line { copies, .. } => copies.after_handler(event, input, copy, is_hit),
            _ => {}
        }
        if is_hit && self.hits.last() != Some(&event) {
            self.hits.push(event);
        }
        result
    }
}

impl Watchpoint for NodeWatchpoint {
    fn take_hits(&mut self) -> Vec<EventId> {
        match &mut self.target {
            Target::Disk(search) => Vec::from_iter(search.end_stretch()),
            _ => std::mem::take(&mut self.hits),
        }
    }
}

/// The name of the program's own timer that an effect sets.
pub(super) fn timer_set_by(effect: &HostEffect) -> Option<&str> {
    match effect {
        HostEffect::SetTimer { name, .. } if **name != *ALARM_TIMER => Some(name),
        _ => None,
    }
}
