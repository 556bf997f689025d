//! Evaluates the debugger's watches and conditions on a copy of a node's machine.

use super::host::{new_group_dict, new_node_list, node_name, read_setting};
use super::program::module_at;
use super::{MAX_ERROR_CHARS, PYTHON_STEPS_PER_STEP, PythonNode, python_limits, tree};
use crate::Actor;
use crate::actors::limits::EVENT_LIMITS_AT_RUN_START;
use crate::actors::node::INTERPRETER_STEPS_PER_COST_UNIT;
use crate::settings::Settings;
use python::{Error, ErrorKind, Expression, Host, Location, Machine, Value, View};
use sim::ActorId;
use sim::debug::{CompiledExpression, EvaluationError, TreeWriter};
use std::any::Any;
use text::shorten;

/// A name that differs from a known one by at most this many edits is taken to be a misspelling of it.
const MAX_TYPO_EDITS: usize = 2;

/// A Python expression about the nodes of one run.
pub(crate) struct PythonWatch {
    expression: Expression,
    settings: Settings,
    /// The module in which a global name is looked up first.
    module: String,
    /// The latest exception and its description. A misspelt name raises the same one after every event.
    last_exception: Option<(Error, String)>,
}

impl PythonWatch {
    /// Returns `None` unless the nodes run Python.
    pub fn compile(source: &str, settings: &Settings) -> Option<CompiledExpression> {
        settings.program.python()?;
        Some(parse(source).map(|expression| Box::new(Self::new(expression, settings, 1)) as _))
    }

    /// Compiles an expression for [`Self::holds`], as a condition on a line of the program.
    pub fn condition(source: &str, settings: &Settings, line: u32) -> Result<Self, EvaluationError> {
        Ok(Self::new(parse(source)?.into_condition(), settings, line))
    }

    fn new(expression: Expression, settings: &Settings, line: u32) -> Self {
        let source = settings.program.python().map_or("", |program| program.source.as_str());
        let module = module_at(source, line).to_owned();
        Self { expression, settings: settings.clone(), module, last_exception: None }
    }

    /// Whether the condition is true on the node `me`, given a frame's local variables.
    pub fn holds(
        &mut self,
        machine: &Machine,
        me: ActorId,
        locals: &[(&str, Value)],
    ) -> Result<bool, EvaluationError> {
        self.run(machine, me, locals).map(|(_, value)| value == Value::Bool(true))
    }

    fn run(
        &mut self,
        machine: &Machine,
        me: ActorId,
        variables: &[(&str, Value)],
    ) -> Result<(Machine, Value), EvaluationError> {
        let mut host = WatchHost { me, settings: &self.settings, has_effect: false };
        let limits = python_limits(EVENT_LIMITS_AT_RUN_START);
        match self.expression.evaluate(machine, &self.module, variables, &mut host, limits) {
            _ if host.has_effect => Err(EvaluationError::Mutates),
            Ok(result) => Ok(result),
            Err(python::EvaluationError::Mutates) => Err(EvaluationError::Mutates),
            Err(python::EvaluationError::Failed(error)) if error.kind == ErrorKind::Limit => {
                Err(EvaluationError::Endless)
            }
            Err(python::EvaluationError::Failed(error)) => {
                self.last_exception.take_if(|(last, _)| *last != error);
                let (_, text) = self.last_exception.get_or_insert_with(|| {
                    let text = describe(&error, machine, &self.module, variables);
                    (error, text)
                });
                Err(EvaluationError::Raised(text.clone()))
            }
        }
    }
}

impl sim::debug::Expression for PythonWatch {
    fn evaluate(
        &mut self,
        node: ActorId,
        state: &dyn Any,
        writer: &mut TreeWriter<'_>,
    ) -> Result<(), EvaluationError> {
        let python = state.downcast_ref::<Actor>().and_then(|actor| actor.node()?.python());
        if let Some(PythonNode { machine, instance, .. }) = python {
            let (copy, value) = self.run(machine, node, &[("self", *instance)])?;
            tree::write(&copy, value, writer);
        }
        Ok(())
    }

    fn cost(&self) -> u64 {
        1 + self.expression.steps() / (PYTHON_STEPS_PER_STEP * INTERPRETER_STEPS_PER_COST_UNIT)
    }
}

fn parse(source: &str) -> Result<Expression, EvaluationError> {
    Expression::parse(source).map_err(|error| EvaluationError::Syntax(error.message))
}

/// The last line of an exception's traceback, with a suggestion if a name seems to be misspelt.
fn describe(error: &Error, machine: &Machine, module: &str, variables: &[(&str, Value)]) -> String {
    let summary = shorten::to_fit(&error.summary(), MAX_ERROR_CHARS);
    let node = variables.iter().find(|(name, _)| *name == "self").map(|(_, node)| machine.view(*node));
    let attributes = if let Some(View::Instance { fields, .. }) = node { fields } else { Vec::new() };
    let attributes = attributes.iter().map(|(name, _)| ("self.", *name));
    let known: Vec<(&str, &str)> = match error.type_name.as_str() {
        "AttributeError" => attributes.collect(),
        "NameError" => {
            let names = variables.iter().copied().chain(machine.globals(module));
            attributes.chain(names.map(|(name, _)| ("", name))).collect()
        }
        _ => return summary,
    };
    // Python quotes the missing name last in both messages.
    let missing = error.message.rsplit('\'').nth(1).unwrap_or_default();
    let distance = |(_, name): &(&str, &str)| strsim::osa_distance(name, missing);
    let max_edits = MAX_TYPO_EDITS.min(missing.len() / 3);
    match known.into_iter().filter(|it| distance(it) <= max_edits).min_by_key(distance) {
        Some((prefix, name)) => format!("{summary}. Did you mean {prefix}{name}?"),
        None => summary,
    }
}

/// Answers the calls whose results never change, and refuses the others.
struct WatchHost<'a> {
    me: ActorId,
    settings: &'a Settings,
    /// Whether the expression tried to send, write or print something, to set a timer or to draw a random number.
    has_effect: bool,
}

impl WatchHost<'_> {
    fn refuse(&mut self) -> Error {
        self.has_effect = true;
        Error::unsupported("an expression in the debugger cannot have effects")
    }
}

impl Host for WatchHost<'_> {
    fn print(&mut self, _: &str, _: Location<'_>) -> Result<(), Error> {
        Err(self.refuse())
    }

    fn random(&mut self) -> u64 {
        self.has_effect = true;
        0
    }

    fn call(
        &mut self,
        machine: &mut Machine,
        name: &str,
        args: &[Value],
        _: Location<'_>,
    ) -> Result<Value, Error> {
        let names = self.settings.program.python().map_or(&[][..], |program| &program.node_names);
        match (name, args) {
            ("me", _) => node_name(machine, names, self.me),
            ("nodes", _) => new_node_list(machine, names, self.settings.nodes, None),
            ("others", _) => new_node_list(machine, names, self.settings.nodes, Some(self.me)),
            ("groups", _) => new_group_dict(machine, &crate::actors::groups::declared(self.settings), false),
            ("setting" | "pothole", &[id]) => read_setting(machine, self.settings.algorithm(), id),
            ("monotonic_ns" | "wall_clock", _) => Err(Error::unsupported(
                "the debugger's expressions cannot read the clock. Each result is listed with its time",
            )),
            _ => Err(self.refuse()),
        }
    }
}
