//! Says where a value came from, as far as one event can tell.

use super::PythonDebuggee;
use super::disk_search::{DiskSearch, Write};
use super::handler::Traced;
use super::parts::{Link, follow, key_of};
use super::watchpoint::{NodeWatchpoint, Target, timer_set_by};
use crate::actors::node::Input;
use crate::languages::python::host::DetachedHost;
use crate::languages::python::{PythonNode, python_limits, tree};
use python::trace::{self, HostCall, Origin, Place, Subject, Trace};
use python::{Machine, Value};
use sim::Message as _;
use sim::debug::{Anchor, Key, Operand, Path, Provenance, ReadId, SourceLine, Tree};
use std::any::Any;
use std::sync::Arc;

/// The host calls that send one message each, and those that make one write each.
const SEND_CALLS: [&str; 2] = ["send", "reply"];
pub(super) const DISK_CALLS: [&str; 3] = ["write", "disk_append", "disk_truncate"];
/// The position of the body or the value among the arguments of those calls, and of the disk among those of `_on_start`.
const DATA_ARGUMENT: usize = 1;

#[derive(Debug, PartialEq)]
struct Read {
    /// The handler's index within its event.
    handler: usize,
    subject: Subject,
}

impl ReadId for Read {
    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref() == Some(self)
    }
}

/// A part of a subject's value.
struct Resolved {
    /// The machine at the subject's moment.
    machine: Machine,
    whole: Value,
    links: Vec<Link>,
    value: Value,
    subject: Subject,
}

/// Starts the search for the event that last changed a part of an idle node's state.
pub(super) fn of_state(node: &PythonNode, path: &[Key]) -> Option<Provenance> {
    let links = follow(&node.machine, node.instance, path);
    let place = match links.last() {
        _ if links.len() < path.len() => return None,
        Some(link) => Place::of(&node.machine, link.container, &link.part)?,
        None => Place::contents(node.instance),
    };
    Some(Provenance::Earlier(NodeWatchpoint::boxed(Target::Place(place))))
}

impl PythonDebuggee {
    pub(super) fn of_local(
        &self,
        step: u32,
        frame: u32,
        name: &str,
        path: &[Key],
    ) -> (Option<Tree>, Provenance) {
        let local = self.find_step(step).and_then(|(traced, step)| {
            let pause = traced.pauses(&[step]).pop()?;
            let local = pause.frames.get(frame as usize)?.locals.iter().find(|local| *local.name == *name)?;
            self.of_subject(traced, &local.subject, path)
        });
        local.unwrap_or((None, Provenance::Unknown))
    }

    pub(super) fn of_read(&self, id: &dyn ReadId, path: &[Key]) -> (Option<Tree>, Provenance) {
        let read = (id as &dyn Any).downcast_ref::<Read>();
        let read =
            read.and_then(|read| self.of_subject(self.traced().nth(read.handler)?, &read.subject, path));
        read.unwrap_or((None, Provenance::Unknown))
    }

    fn of_subject(
        &self,
        traced: Traced<'_>,
        whole: &Subject,
        path: &[Key],
    ) -> Option<(Option<Tree>, Provenance)> {
        let resolved = traced.resolve(whole, path);
        // A key that `get` did not find has no value, but a line may have removed it.
        let subject = resolved.as_ref().map(|it| &it.subject).or(path.is_empty().then_some(whole))?;
        let provenance = self.convert(traced, traced.origin(subject)).unwrap_or(Provenance::Unknown);
        Some((resolved.map(|it| tree::to_tree(&it.machine, it.value)), provenance))
    }

    pub(super) fn of_step(&self, step: u32) -> Option<Provenance> {
        let (traced, step) = self.find_step(step)?;
        self.convert(traced, traced.explain_step(step))
    }

    /// Continues in an event that has changed `place`, or that started the node.
    pub(super) fn of_changed_place(&self, place: &Place) -> Option<Provenance> {
        let traced = self.traced().last()?;
        match traced.origin(&Subject::at_end(place.clone())) {
            // An earlier event would name a line whose value has been overwritten.
            Origin::Earlier(same) if same == *place && !self.is_start() => None,
            origin => self.convert(traced, origin),
        }
    }

    pub(super) fn of_sent(&self, number: u32, path: &[Key]) -> Option<Provenance> {
        self.traced().find_map(|traced| {
            let mut sends = traced.trace.host_calls.iter().filter(|call| SEND_CALLS.contains(&&*call.name));
            let call = sends.nth(number.wrapping_sub(traced.handler.first_send) as usize)?;
            traced.passing(call, "body", path)
        })
    }

    pub(super) fn of_stored(&self, write: &Write) -> Option<Provenance> {
        self.traced().find_map(|traced| {
            let index = write.number.checked_sub(traced.handler.disk.write_count())?;
            let mut writes = traced.trace.host_calls.iter().filter(|call| DISK_CALLS.contains(&&*call.name));
            traced.passing(writes.nth(index as usize)?, "value", &write.path)
        })
    }

    /// The event's last call of `set_timer` with this name.
    pub(super) fn of_timer(&self, name: &str) -> Option<Provenance> {
        let last_call = |traced: Traced<'_>| {
            let (_, effects) = traced.handler.run();
            let names = effects.iter().filter_map(|(_, effect)| timer_set_by(effect));
            let calls = traced.trace.host_calls.iter().filter(|call| call.name == "set_timer");
            let (_, call) = names.zip(calls).filter(|(other, _)| *other == name).last()?;
            self.convert(traced, traced.explain_step(call.step?))
        };
        self.traced().filter_map(last_call).last()
    }

    fn is_start(&self) -> bool {
        self.handlers.first().is_some_and(|handler| matches!(handler.input, Input::Start { .. }))
    }

    fn convert(&self, traced: Traced<'_>, origin: Origin) -> Option<Provenance> {
        match origin {
            Origin::Line { step, inputs, conditions } => {
                Some(traced.line(step, traced.operands(&inputs), &conditions))
            }
            Origin::Argument { index, path, machine } => {
                let path: Path = path.iter().map(|part| key_of(&machine, part)).collect::<Option<_>>()?;
                match &traced.handler.input {
                    Input::Message { message, .. } => Some(Provenance::Received(path, message.send_call())),
                    Input::Start { .. } if index == DATA_ARGUMENT => {
                        let search = DiskSearch::new(&path, traced.handler.disk.write_count());
                        Some(Provenance::Recovered(NodeWatchpoint::boxed(Target::Disk(search))))
                    }
                    Input::Timer(name) => {
                        Some(Provenance::Earlier(NodeWatchpoint::boxed(Target::Timer(name.as_str()?.into()))))
                    }
                    _ => None,
                }
            }
            Origin::Earlier(place) => match traced.index.checked_sub(1) {
                Some(index) => {
                    let previous = self.traced().nth(index)?;
                    self.convert(previous, previous.origin(&Subject::at_end(place)))
                }
                None if self.is_start() => Some(Provenance::TopLevel(self.top_level_line(place))),
                None => Some(Provenance::Earlier(NodeWatchpoint::boxed(Target::Place(place)))),
            },
            Origin::Unknown => None,
        }
    }

    /// The line at which the top level of a file last changed `place`.
    fn top_level_line(&self, place: Place) -> Option<SourceLine> {
        let program = self.settings.program.python()?;
        let replay = |probe| {
            let limits = python_limits(crate::actors::limits::EVENT_LIMITS_AT_RUN_START);
            let mut machine = Machine::new(&program.compiled, limits);
            machine.attach(probe);
            // It succeeded when the program was loaded.
            let _ = machine.run_top_level(&mut DetachedHost::at_top_level(), program.main_module());
            machine.detach()
        };
        let (_, line) = Trace::last_changes(&[place], &replay).pop()??;
        Some(SourceLine::new(line))
    }
}

impl Traced<'_> {
    fn resolve(self, whole: &Subject, path: &[Key]) -> Option<Resolved> {
        let (machine, root) = self.trace.value(whole, &|probe| self.handler.replay(probe))?;
        let root = root?;
        let links = Some(follow(&machine, root, path)).filter(|links| links.len() == path.len())?;
        let (value, subject) = match links.last() {
            Some(link) => (link.value, whole.part(link.container, link.part.clone())),
            None => (root, whole.clone()),
        };
        Some(Resolved { machine, whole: root, links, value, subject })
    }

    /// The line of a call that sent or stored its argument, with the part at `path` as its input. `name` stands for an argument
    /// that the program has not named.
    fn passing(self, call: &HostCall, name: &str, path: &[Key]) -> Option<Provenance> {
        let Origin::Line { step, inputs, conditions } = self.explain_step(call.step?) else { return None };
        let argument = call.arguments.get(DATA_ARGUMENT).filter(|_| !path.is_empty());
        // The lab adds fields such as "src", which are in no argument.
        let Some((argument, part)) = argument.and_then(|it| Some((it, self.resolve(it, path)?))) else {
            return Some(self.line(step, self.operands(&inputs), &conditions));
        };
        if let Origin::Line { step: writer, inputs, .. } = self.origin(&part.subject)
            && is_same_statement(self.trace, writer, step)
        {
            return Some(self.line(step, self.operands(&inputs), &conditions));
        }
        // The part is named after the outermost object around it that the line mentions.
        let containers = std::iter::once(part.whole).chain(part.links.iter().map(|link| link.value));
        let named = containers.enumerate().find_map(|(depth, container)| {
            let is_container = |input: &&trace::Input| input.value == container && depth < path.len();
            Some((&*inputs.iter().find(is_container)?.expression, &path[depth..]))
        });
        let (name, rest) = named.unwrap_or((name, path));
        let operand = Operand {
            expression: rest.iter().fold(name.to_owned(), |text, key| format!("{text}{key}")).into(),
            value: tree::to_tree(&part.machine, part.value),
            anchor: self.anchor(argument),
            path: path.to_vec(),
        };
        Some(self.line(step, vec![operand], &conditions))
    }

    fn line(self, step: u32, inputs: Vec<Operand>, conditions: &[trace::Condition]) -> Provenance {
        let convert =
            |it: &trace::Condition| (self.condition(it.step, it.outcome), self.operands(&it.inputs));
        Provenance::Line {
            step: self.first_step + step,
            line: SourceLine::new(self.trace.steps[step as usize].line),
            inputs,
            conditions: conditions.iter().map(convert).collect(),
        }
    }

    fn operands(self, inputs: &[trace::Input]) -> Vec<Operand> {
        let convert = |input: &trace::Input| Operand {
            expression: input.expression.clone(),
            value: tree::to_tree(&input.machine, input.value),
            anchor: self.anchor(&input.subject),
            path: Path::new(),
        };
        inputs.iter().map(convert).collect()
    }

    fn anchor(self, subject: &Subject) -> Anchor {
        Anchor::Read(Arc::new(Read { handler: self.index, subject: subject.clone() }))
    }
}

/// Whether the step `earlier` evaluated an argument of the call in the step `call`. A call is made on its statement's first line.
fn is_same_statement(trace: &Trace, earlier: u32, call: u32) -> bool {
    let Some([first, .., last] | [first @ last]) = trace.steps.get(earlier as usize..=call as usize) else {
        return false;
    };
    let between = &trace.steps[earlier as usize..call as usize];
    first.call == last.call && between.iter().all(|step| step.call != last.call || step.line >= last.line)
}
