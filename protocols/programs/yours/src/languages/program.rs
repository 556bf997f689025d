//! A learner's program: parsed once, then run for one event at a time.
//!
//! It is written in Python or Rhai, can call what [`super::host_api`] offers and nothing else, and runs under the limits that the crate's
//! documentation lists. The statements outside of functions run once, under the limits of one event.

use super::errors;
use super::host::{HostEffect, InvariantHost, NodeHost};
use super::host_api::{self, HandlerContext, SideEffectWithLine, unknown_function_message};
use super::python::PythonProgram;
use super::rhai as lang;
use super::rhai::{
    EvalInterrupt, Evaluator, Globals, LineRecorder, PerEventLimits, ResourceMeter, Script, Value,
};
use super::value_conversion::{describe_value, to_json};
use crate::actors::groups::GroupPlan;
use crate::actors::limits::EVENT_LIMITS_AT_RUN_START;
use crate::checks::own_invariants::Failure;
use crate::display::whiteboard::{Drawing, Labels};
use rhai::{Dynamic, EvalAltResult, ParseError, Position};
use sim::collections::ordered::SortedSet;
use sim::lab::code::{Language, ProgramError, TokenKind};
use std::collections::BTreeSet;
use std::fmt;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

/// The maximum number of interpreter steps for handling one event at the start of a run. The limit rises as virtual time passes.
pub const STEP_LIMIT_AT_RUN_START: u64 = EVENT_LIMITS_AT_RUN_START.max_steps;

/// Each handler's name, with its minimum and maximum number of parameters.
const HANDLER_ARITY_RANGES: [(&str, usize, usize); 4] =
    [("start", 0, 1), ("request", 1, 1), ("message", 1, 1), ("timer", 1, 1)];

/// The start of the name of a Rhai function that is an invariant.
const INVARIANT_PREFIX: &str = "invariant_";

enum Code {
    Rhai(Box<RhaiProgram>),
    Python(Box<PythonProgram>),
}

struct RhaiProgram {
    script: Script,
    globals: Globals,
    /// Whether the top level ran each line, indexed by its number.
    reached_at_top_level: Vec<bool>,
    /// The first line of each handler, in the order of [`HANDLER_ARITY_RANGES`].
    handler_start_line_numbers: [u32; 4],
    /// The name and the first line of each invariant's function.
    invariants: Vec<(String, u32)>,
}

pub struct Program {
    code: Code,
    /// The value of the program's `DRAW` constant.
    pub(crate) drawing: Option<Drawing>,
    /// The value of the program's `LABELS` constant.
    pub(crate) labels: Option<Arc<Labels>>,
    /// The groups in the program's `GROUPS` constant, or what is wrong with it.
    pub(crate) groups: Result<GroupPlan, String>,
    /// The identifiers in the source, and the string literals that look like identifiers, such as `"vote"`. They are interned as
    /// `'static` strings for use as message kinds and field names.
    interned_source_words: SortedSet<&'static str>,
    /// Whether the source has the string `"topology"`, and so expects Maelstrom's request of that type.
    pub(crate) expects_topology: bool,
    /// Whether the source seems to build Maelstrom's envelopes and print them, instead of calling `send`.
    pub(crate) prints_messages: bool,
    /// The steps that the last call of [`Program::run_handler_outside_simulation`] took.
    last_standalone_call_steps: AtomicU64,
}

/// The side effects, step count and outcome of one call of a program's handler.
pub(crate) struct HandlerResult {
    /// The side effects that the handler requested, each with the source line that requested it. They are applied even if the
    /// handler later failed.
    pub effects: Vec<(u32, HostEffect)>,
    pub steps_used: u64,
    pub has_read_wall_clock: bool,
    pub outcome: Result<(), ProgramError>,
    pub traceback: Option<Box<crate::Traceback>>,
    /// The error in `outcome`, if it is the assignment's and not the learner's.
    pub lab_error: Option<Box<sim::lab::LabError>>,
}

impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a program")
    }
}

impl Program {
    /// Parses a program and evaluates its constants.
    ///
    /// # Errors
    /// Describes the first error and gives its line.
    pub fn parse(text: &str) -> Result<Self, ProgramError> {
        let text = &*sim::lab::code::without_markdown_fence(text);
        match Language::of(text) {
            Language::Python => Ok(Self::new(Code::Python(Box::new(PythonProgram::load(text)?)), text)),
            Language::Sql => Err(ProgramError {
                line: 1,
                column: 0,
                text: "this is SQL, which only the lab “isolation” runs. Write the nodes' program in Python or Rhai".to_owned(),
            }),
            Language::Rhai => {
                Self::from_script(Script::parse(text).map_err(|error| syntax_error(&error))?, text)
            }
        }
    }

    /// Checks that `text` is a valid program: it parses, its handlers are well formed, and its constants can be evaluated.
    ///
    /// # Errors
    /// Returns the error in the wording that users see, with a hint if there is one. In contrast, [`Program::parse`] returns
    /// the internal error text.
    pub fn validate(text: &str) -> Result<(), ProgramError> {
        let text = &*sim::lab::code::without_markdown_fence(text);
        if text.trim().is_empty() {
            let text = "the program is empty. It needs at least a “request” handler for client requests";
            return Err(ProgramError { line: 1, column: 0, text: text.to_owned() });
        }

        match Language::detect(text) {
            Some(Language::Python) => return PythonProgram::load(text).map(|_| ()),
            // A fragment such as `x = 1` has no handler in either language. Without Rhai's punctuation, it gets Python's advice.
            None if !text.contains(';') && !text.contains(") {") => _ = PythonProgram::load(text)?,
            _ => {}
        }

        let script = Script::parse(text)
            .map_err(|wrong| errors::syntax_error_for_display(text, &syntax_error(&wrong)))?;
        Self::from_script(script, text).map(|_| ()).map_err(|error| errors::error_for_display(&error))
    }

    fn from_script(script: Script, text: &str) -> Result<Self, ProgramError> {
        validate_handler_signatures(&script, text)?;
        let mut reached_at_top_level = vec![false; text.lines().count() + 1];
        let globals = evaluate_constants(&script, text, &mut reached_at_top_level)?;
        let handler_start_line_numbers =
            HANDLER_ARITY_RANGES.map(|(name, ..)| find_line_number_by_prefix(text, &format!("fn {name}")));
        let invariants = find_invariants(&script, text);
        let program =
            RhaiProgram { script, globals, reached_at_top_level, handler_start_line_numbers, invariants };
        Ok(Self::new(Code::Rhai(Box::new(program)), text))
    }

    fn new(code: Code, text: &str) -> Self {
        let interned_source_words = sim::lab::code::identifier_like_words(text).map(intern_static).collect();
        let constant = |name: &str| {
            let value = match &code {
                Code::Rhai(program) => program.globals.get(&program.script, name).cloned(),
                Code::Python(program) => program.constant(name),
            };
            value.map(|value| to_json(&value).unwrap_or_default())
        };
        let drawing = constant("DRAW").map(|json| Drawing::from_json(&json));
        let labels = constant("LABELS").and_then(|json| Labels::from_json(&json)).map(Arc::new);
        let groups =
            constant("GROUPS").map_or_else(|| Ok(GroupPlan::default()), |json| GroupPlan::from_json(&json));
        let tokens = || Language::of(text).tokenize(text).map(|(range, kind)| (&text[range], kind));
        let has_string = |word| {
            tokens().any(|(token, kind)| {
                kind == TokenKind::StringLiteral && token.trim_matches(['"', '\'']) == word
            })
        };
        let has_name = |word| tokens().any(|token| token == (word, TokenKind::Identifier));
        Self {
            code,
            drawing,
            labels,
            groups,
            interned_source_words,
            expects_topology: has_string("topology"),
            prints_messages: has_string("dest")
                && has_string("body")
                && (has_name("print") || has_name("stdout")),
            last_standalone_call_steps: AtomicU64::new(0),
        }
    }

    pub(crate) fn python(&self) -> Option<&PythonProgram> {
        if let Code::Python(program) = &self.code { Some(program) } else { None }
    }

    /// The flags with which a run's coverage starts. Python has one per instruction, and Rhai one per line.
    pub(crate) fn reached_at_top_level(&self) -> &[bool] {
        match &self.code {
            Code::Rhai(program) => &program.reached_at_top_level,
            Code::Python(program) => &program.reached_at_top_level,
        }
    }

    pub(crate) fn lines_never_reached(&self, reached: &[bool]) -> Vec<u32> {
        match &self.code {
            Code::Rhai(program) => program.script.lines_never_reached(reached),
            Code::Python(program) => {
                // No run calls a function that only draws.
                let mut lines = program.compiled.lines_never_reached(reached);
                let functions = self.drawing.iter().flat_map(Drawing::functions);
                for drawn in functions.filter_map(|name| program.lines_of_function(name)) {
                    lines.retain(|line| !drawn.contains(line));
                }
                lines
            }
        }
    }

    pub(crate) fn has_invariants(&self) -> bool {
        match &self.code {
            Code::Rhai(program) => !program.invariants.is_empty(),
            Code::Python(program) => program.has_invariants(),
        }
    }

    /// Calls each invariant with `cluster`, a map of the nodes' states. Returns the steps that this took.
    pub(crate) fn check_rhai_invariants(
        &self,
        cluster: lang::Map,
        node_count: u16,
        limits: PerEventLimits,
        reached: &mut [bool],
    ) -> Result<u64, Failure> {
        let Code::Rhai(program) = &self.code else { return Ok(0) };
        let max_value_bytes = limits.max_value_bytes * u64::from(node_count);
        let (mut host, mut meter) =
            (InvariantHost { node_count }, ResourceMeter::new(PerEventLimits { max_value_bytes, ..limits }));
        let is_empty = cluster.keys().is_empty();
        let cluster = Value::from(cluster);

        for (function, first_line) in &program.invariants {
            let violated = |line, reason| Failure::Violated {
                name: function[INVARIANT_PREFIX.len()..].to_owned(),
                line,
                reason,
            };
            let evaluator = Evaluator::new(&program.script, &program.globals, &mut host, &mut meter);
            let evaluator = evaluator.with_line_recorder(LineRecorder::new(reached));
            return Err(match evaluator.run_function(function, cluster.clone()) {
                Ok(Value::Unit | Value::Bool(true)) => continue,
                Ok(Value::Bool(false)) => violated(*first_line, String::new()),
                Ok(other) => {
                    let text = format!(
                        "{function} must return true, false or nothing, not a value of type {}",
                        other.type_name()
                    );
                    Failure::Error(ProgramError { line: *first_line, column: 0, text })
                }
                Err(interrupt) => {
                    let error = runtime_error(&interrupt);
                    let line = if error.line == 0 { *first_line } else { error.line };
                    match *interrupt {
                        EvalInterrupt::Thrown(reason, _) => violated(line, describe_value(&reason)),
                        // An invariant may assume that some node is up.
                        _ if is_empty => continue,
                        _ => Failure::Error(ProgramError { line, ..error }),
                    }
                }
            });
        }
        Ok(meter.steps_used())
    }

    /// Calls a Rhai program's function `handler` with `argument`, and with the node's `state` as `this`.
    pub(crate) fn call_handler(
        &self,
        handler: &str,
        argument: Value,
        state: &mut Value,
        mut host: NodeHost<'_>,
        limits: PerEventLimits,
        lines: LineRecorder<'_>,
    ) -> HandlerResult {
        let Code::Rhai(program) = &self.code else {
            let error = ProgramError {
                line: 1,
                column: 0,
                text: "a Python program runs only in a simulation".to_owned(),
            };
            return HandlerResult {
                effects: Vec::new(),
                steps_used: 0,
                has_read_wall_clock: false,
                outcome: Err(error),
                lab_error: None,
                traceback: None,
            };
        };
        let mut meter = ResourceMeter::new(limits);
        let evaluator = Evaluator::new(&program.script, &program.globals, &mut host, &mut meter);
        let evaluator = evaluator.with_line_recorder(lines);
        let outcome = match evaluator.run_handler(handler, argument, state) {
            Err(interrupt) => Err(runtime_error(&interrupt)),
            Ok(()) if state.size().unserializable_count > 0 => {
                let text = "“this” holds something that is no number, text, list or map";
                Err(error_at(Position::NONE, text.to_owned()))
            }
            Ok(()) => Ok(()),
        };
        let placed = |error: ProgramError| match error.line {
            0 => ProgramError { line: self.line_of_handler(handler), ..error },
            _ => error,
        };
        let outcome = outcome.map_err(placed);
        HandlerResult {
            effects: host.effects,
            steps_used: meter.steps_used(),
            has_read_wall_clock: host.has_read_wall_clock,
            outcome,
            lab_error: None,
            traceback: None,
        }
    }

    /// The line on which a handler begins, for errors that have no line of their own.
    pub(crate) fn line_of_handler(&self, handler: &str) -> u32 {
        let index = HANDLER_ARITY_RANGES.iter().position(|(name, ..)| *name == handler);
        match &self.code {
            Code::Rhai(program) => index.map_or(1, |index| program.handler_start_line_numbers[index]),
            Code::Python(program) => program.line_of_handler(handler),
        }
    }

    /// Calls a Rhai program's function `handler` directly, without a simulated cluster. The step and memory limits are those that
    /// apply at the start of a run. Returns the side effects that the handler requested, even if it then failed, and any error
    /// with its line.
    pub fn run_handler_outside_simulation(
        &self,
        handler: &'static str,
        argument: Dynamic,
        state: &mut Dynamic,
        mut handler_context: HandlerContext,
    ) -> (Vec<SideEffectWithLine>, Result<(), ProgramError>) {
        let (mut value, argument) = (lang::from_dynamic(state), lang::from_dynamic(&argument));
        let handled = self.call_handler(
            handler,
            argument,
            &mut value,
            NodeHost::new(Some(&mut handler_context)),
            EVENT_LIMITS_AT_RUN_START,
            LineRecorder::default(),
        );
        *state = lang::to_dynamic(&value);
        self.last_standalone_call_steps.store(handled.steps_used, Ordering::Relaxed);
        handler_context.done.extend(host_api::to_side_effects_with_lines(handled.effects));
        (handler_context.done, handled.outcome)
    }

    /// Returns the number of interpreter steps that the last call of [`Program::run_handler_outside_simulation`] used.
    pub fn last_standalone_call_steps(&self) -> u64 {
        self.last_standalone_call_steps.load(Ordering::Relaxed)
    }

    /// Returns a `'static` copy of `word`, for use as a message kind, if the program's source contains it. It must appear there
    /// as an identifier or as a whole string literal, such as `"vote"`, of at most 24 bytes.
    pub fn find_interned_source_word(&self, word: &str) -> Option<&'static str> {
        self.interned_source_words.get(word).copied()
    }
}

/// Returns a `'static` copy of `word`, leaking each distinct word once. The simulator requires message kinds to be `'static`.
pub(crate) fn intern_static(word: &str) -> &'static str {
    static INTERNED_STRINGS: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
    let mut interned = INTERNED_STRINGS.lock().unwrap_or_else(PoisonError::into_inner);
    interned.get(word).copied().unwrap_or_else(|| {
        let word: &'static str = Box::leak(word.into());
        interned.insert(word);
        word
    })
}

/// Checks that a request or message handler exists, and that no handler has the wrong arity, which would never be called.
fn validate_handler_signatures(script: &Script, text: &str) -> Result<(), ProgramError> {
    for (function, arity) in script.signatures() {
        if let Some((name, min_arity, max_arity)) = HANDLER_ARITY_RANGES.iter().find(|it| it.0 == function)
            && !(*min_arity..=*max_arity).contains(&arity)
        {
            let usage = match *name {
                "start" => "start(disk)",
                "request" => "request(r)",
                "message" => "message(m)",
                _ => "timer(name)",
            };
            let line = find_line_number_by_prefix(text, &format!("fn {name}"));
            let text = format!("“{name}” is given {max_arity}: write fn {usage}");
            return Err(ProgramError { line, column: 0, text });
        }
    }
    if script.signatures().any(|(name, _)| matches!(name, "request" | "message")) {
        return Ok(());
    }
    let text = "nothing here handles what clients ask: write fn request(r) { … }".to_owned();
    Err(ProgramError { line: 1, column: 0, text })
}

/// Returns the name and line of each invariant, in source order. A function that the program itself uses is an ordinary helper,
/// whatever its name.
fn find_invariants(script: &Script, text: &str) -> Vec<(String, u32)> {
    let named = script.signatures().filter(|(name, arity)| *arity == 1 && name.starts_with(INVARIANT_PREFIX));
    let code = sim::lab::code::tokenize(text).filter(|(_, kind)| *kind != TokenKind::Comment);
    let mentions: Vec<&str> = code
        .map(|(range, _)| text[range].trim_matches('"'))
        .filter(|word| word.starts_with(INVARIANT_PREFIX))
        .collect();
    let unused = named.filter(|(name, _)| mentions.iter().filter(|word| *word == name).count() == 1);
    let by_line: BTreeSet<_> =
        unused.map(|(name, _)| (find_line_number_by_prefix(text, &format!("fn {name}(")), name)).collect();
    by_line.into_iter().map(|(line, name)| (name.to_owned(), line)).collect()
}

/// Evaluates the top-level statements once, at load time. They may define only constants, which all functions can read.
fn evaluate_constants(script: &Script, program: &str, reached: &mut [bool]) -> Result<Globals, ProgramError> {
    let (mut host, mut meter) = (NodeHost::new(None), ResourceMeter::new(EVENT_LIMITS_AT_RUN_START));
    let globals = Evaluator::new(script, &Globals::default(), &mut host, &mut meter)
        .with_line_recorder(LineRecorder::new(reached))
        .run_top_level()
        .map_err(|error| with_default_line_number(runtime_error(&error)))?;
    let Some(name) = globals.first_non_constant_name(script) else { return Ok(globals) };
    let text = format!(
        "“{name}” would be forgotten: write “const {name} = …”, or keep it in “this.{name}” if it changes"
    );
    Err(ProgramError { line: find_line_number_by_prefix(program, &format!("let {name}")), column: 0, text })
}

/// Returns the number of the first line that starts with `prefix`, counting from 1. Defaults to 1.
fn find_line_number_by_prefix(text: &str, prefix: &str) -> u32 {
    let at = text.lines().position(|line| line.trim_start().starts_with(prefix));
    at.and_then(|at| u32::try_from(at + 1).ok()).unwrap_or(1)
}

// --- errors ---

fn error_at(position: Position, text: String) -> ProgramError {
    let number = |found: Option<usize>| found.and_then(|at| u32::try_from(at).ok()).unwrap_or_default();
    ProgramError { line: number(position.line()), column: number(position.position()), text }
}

/// Sets the error's line to 1 if it has no line number.
fn with_default_line_number(error: ProgramError) -> ProgramError {
    ProgramError { line: error.line.max(1), ..error }
}

fn syntax_error(error: &ParseError) -> ProgramError {
    with_default_line_number(error_at(error.position(), error.err_type().to_string()))
}

/// Converts an interpreter error to a [`ProgramError`], with a message for the learner and the source position.
fn runtime_error(error: &EvalInterrupt) -> ProgramError {
    use {EvalAltResult::*, EvalInterrupt::Error};
    let text = match error {
        Error(ErrorVariableNotFound(name, _)) => format!(
            "there is no “{name}” here: what a node remembers is “this.{name}”, and what never changes “const {name} = …”"
        ),
        Error(ErrorFunctionNotFound(call, _)) if call.contains('(') => unknown_function_message(call),
        Error(ErrorFunctionNotFound(why, _)) => why.clone(),
        Error(ErrorUnboundThis(_)) => {
            "“this” is known only in a function that is called as “this.name()”".to_owned()
        }
        other => other.message(),
    };
    error_at(error.position(), text)
}
