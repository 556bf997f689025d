//! A learner's program: read once, then run for one event at a time.
//!
//! Its language is Rhai. It can do what [`super::turn`] offers and nothing else, and everything it does has a limit: steps,
//! depth, sizes. A program is read under the same limits.

use super::captured::Captured;
use super::data;
use super::turn::{self, Done, Turn};
use rhai::{AST, CallFnOptions, Dynamic, Engine, EvalAltResult, Module, ParseError, Position, Scope};
use sim::code::BadCode;
use sim::ordered::SortedSet;
use std::collections::BTreeSet;
use std::fmt;
use std::io::{self, Write};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

/// Steps for one event.
pub const STEPS: u64 = 20_000;
/// How deep functions may call each other.
const DEPTH: usize = 24;
/// How deep an expression may be.
const NESTED: usize = 48;
/// Items in a list or a map, those of what is in it included.
pub const ITEMS: usize = 2_000;
/// Letters in a text, or in all texts of a list or map together.
const LETTERS: usize = 64 * 1024;

/// What the kernel calls, and how many values each takes at least and at most.
const HANDLERS: [(&str, usize, usize); 4] =
    [("start", 0, 1), ("request", 1, 1), ("message", 1, 1), ("timer", 1, 1)];

pub struct Program {
    engine: Engine,
    ast: AST,
    captured: Captured,
    /// Where its handlers begin, in the order of [`HANDLERS`].
    lines: [u32; 4],
    /// Words that stand in the text: kinds of messages, and what a node calls its state.
    words: SortedSet<&'static str>,
    /// Steps that the last event took. Several runs may share a program, and only how long a slice of theirs gets depends on
    /// this.
    steps: Arc<AtomicU64>,
    false_start: OnceLock<FalseStart>,
}

/// A start from an empty disk that went wrong before it asked or did anything. It cannot go otherwise on another node or in a
/// replay, and one that runs into a limit is the dearest event there is, so it is computed once.
struct FalseStart {
    state: Dynamic,
    mistake: BadCode,
}

impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a program")
    }
}

impl Program {
    /// Reads a program.
    ///
    /// # Errors
    /// Says what is wrong, and in which line.
    pub fn read(text: &str) -> Result<Self, BadCode> {
        let steps = Arc::new(AtomicU64::new(0));
        let mut engine = engine(&steps);
        let ast = engine.compile(text).map_err(|wrong| unread(&wrong))?;
        check_functions(&ast, text)?;
        let constants = constants(&engine, &ast, text)?;
        let captured = Captured::by(constants.iter_var().map(|(_, value)| value));
        engine.register_global_module(constants.into());
        let words = sim::code::names(text).map(lasting).collect();
        let lines = HANDLERS.map(|(name, ..)| line_of(text, &format!("fn {name}")));
        Ok(Self { engine, ast, captured, lines, words, steps, false_start: OnceLock::new() })
    }

    /// Whether it handles this.
    fn has(&self, handler: &str) -> Option<usize> {
        self.ast.iter_functions().find(|function| function.name == handler).map(|it| it.params.len())
    }

    /// Runs a handler, with the node's state as `this`. What it did up to a mistake has happened, as it would have.
    ///
    /// # Errors
    /// Says what went wrong, and in which line.
    pub fn run(
        &self,
        handler: &'static str,
        given: Dynamic,
        state: &mut Dynamic,
        turn: Turn,
    ) -> (Vec<Done>, Result<(), BadCode>) {
        let Some(takes) = self.has(handler) else { return (Vec::new(), Ok(())) };
        let is_first_start = handler == "start" && given.as_map_ref().is_ok_and(|disk| disk.is_empty());
        if is_first_start && let Some(known) = self.false_start.get() {
            *state = known.state.clone();
            self.steps.store(0, Ordering::Relaxed);
            return (Vec::new(), Err(known.mistake.clone()));
        }
        let turn = Arc::new(Mutex::new(turn));
        let _alone = self.captured.reset();
        let options =
            CallFnOptions::new().eval_ast(false).bind_this_ptr(state).with_tag(turn::Tag(Arc::clone(&turn)));
        let given: Vec<Dynamic> = (takes > 0).then_some(given).into_iter().collect();
        let called: Result<Dynamic, _> =
            self.engine.call_fn_with_options(options, &mut Scope::new(), &self.ast, handler, given);
        let mut turn = turn.lock().unwrap_or_else(PoisonError::into_inner);
        let outcome = called.map_err(|wrong| failed(&wrong)).and_then(|_| data::check(state));
        // Of some mistakes nobody knows more than in which handler they were made.
        let begins = HANDLERS.iter().position(|(name, ..)| *name == handler).map_or(1, |at| self.lines[at]);
        let placed =
            |wrong: BadCode| BadCode { line: if wrong.line == 0 { begins } else { wrong.line }, ..wrong };
        let outcome = outcome.map_err(placed);
        if is_first_start
            && !turn.was_used
            && let Err(mistake) = &outcome
        {
            self.false_start.get_or_init(|| FalseStart { state: state.clone(), mistake: mistake.clone() });
        }
        (std::mem::take(&mut turn.done), outcome)
    }

    /// Steps that the last event took.
    pub fn steps(&self) -> u64 {
        self.steps.load(Ordering::Relaxed)
    }

    /// A word of the text, for as long as the program runs; nothing where the text does not have it.
    pub fn word(&self, word: &str) -> Option<&'static str> {
        self.words.get(word).copied()
    }
}

/// The same word for as long as the process runs: the kernel names messages by such. Each is kept once.
pub(super) fn lasting(word: &str) -> &'static str {
    static KEPT: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
    let mut kept = KEPT.lock().unwrap_or_else(PoisonError::into_inner);
    kept.get(word).copied().unwrap_or_else(|| {
        let word: &'static str = Box::leak(word.into());
        kept.insert(word);
        word
    })
}

fn engine(steps: &Arc<AtomicU64>) -> Engine {
    let mut engine = Engine::new();
    engine.set_max_operations(STEPS);
    engine.set_max_call_levels(DEPTH);
    engine.set_max_expr_depths(NESTED, NESTED);
    engine.set_max_string_size(LETTERS);
    engine.set_max_array_size(ITEMS);
    engine.set_max_map_size(ITEMS);
    engine.set_max_variables(200);
    engine.set_max_functions(200);
    engine.disable_symbol("eval");
    // Standard output is for results, which may be JSON.
    engine.on_print(aside);
    engine.on_debug(|text, _, _| aside(text));
    let steps = Arc::clone(steps);
    engine.on_progress(move |count| {
        steps.store(count, Ordering::Relaxed);
        None
    });
    turn::register(&mut engine);
    engine
}

fn aside(text: &str) {
    let _ = writeln!(io::stderr(), "{text}");
}

/// A handler with the wrong number of values would never be called.
fn check_functions(ast: &AST, text: &str) -> Result<(), BadCode> {
    for function in ast.iter_functions() {
        let wrong = HANDLERS.iter().find(|(name, least, most)| {
            *name == function.name && !(*least..=*most).contains(&function.params.len())
        });
        if let Some((name, _, most)) = wrong {
            let usage = match *name {
                "start" => "start(disk)",
                "request" => "request(r)",
                "message" => "message(m)",
                _ => "timer(name)",
            };
            return Err(BadCode {
                line: line_of(text, &format!("fn {name}")),
                column: 0,
                text: format!("“{name}” is given {most}: write fn {usage}"),
            });
        }
    }
    if ast.iter_functions().any(|function| matches!(function.name, "request" | "message")) {
        return Ok(());
    }
    let text = "nothing here handles what clients ask: write fn request(r) { … }".to_owned();
    Err(BadCode { line: 1, column: 0, text })
}

/// What stands outside of functions is done once, when the program is read: constants, which every function knows.
fn constants(engine: &Engine, ast: &AST, program: &str) -> Result<Module, BadCode> {
    let mut scope = Scope::new();
    engine.run_ast_with_scope(&mut scope, ast).map_err(|wrong| {
        let told = failed(&wrong);
        BadCode { line: told.line.max(1), ..told }
    })?;
    let mut constants = Module::new();
    for (name, is_constant, value) in scope.iter() {
        if !is_constant {
            let text = format!(
                "“{name}” would be forgotten: write “const {name} = …”, or keep it in “this.{name}” if it changes"
            );
            return Err(BadCode { line: line_of(program, &format!("let {name}")), column: 0, text });
        }
        constants.set_var(name, value);
    }
    Ok(constants)
}

/// The line in which this begins one, from 1.
fn line_of(text: &str, words: &str) -> u32 {
    let at = text.lines().position(|line| line.trim_start().starts_with(words));
    at.and_then(|at| u32::try_from(at + 1).ok()).unwrap_or(1)
}

// --- what went wrong ---

fn at(position: Position, text: String) -> BadCode {
    let number = |found: Option<usize>| found.and_then(|at| u32::try_from(at).ok()).unwrap_or_default();
    BadCode { line: number(position.line()), column: number(position.position()), text }
}

fn unread(wrong: &ParseError) -> BadCode {
    let told = at(wrong.position(), wrong.err_type().to_string());
    BadCode { line: told.line.max(1), ..told }
}

/// A mistake while the program ran, where it was made.
fn failed(wrong: &EvalAltResult) -> BadCode {
    // Of a call in a call, the innermost says what happened.
    let mut inner = wrong;
    let mut position = wrong.position();
    while let EvalAltResult::ErrorInFunctionCall(_, _, next, _) = inner {
        inner = next;
        if !inner.position().is_none() {
            position = inner.position();
        }
    }
    let text = match inner {
        EvalAltResult::ErrorVariableNotFound(name, _) => format!(
            "there is no “{name}” here: what a node remembers is “this.{name}”, and what never changes “const {name} = …”"
        ),
        EvalAltResult::ErrorFunctionNotFound(signature, _) => turn::no_such_function(signature),
        EvalAltResult::ErrorUnboundThis(_) => {
            "“this” is known only in a function that is called as “this.name()”".to_owned()
        }
        EvalAltResult::ErrorTooManyOperations(_) => {
            format!("more than {STEPS} steps for one event: is there a loop that does not end?")
        }
        EvalAltResult::ErrorStackOverflow(_) => {
            format!("functions call each other more than {DEPTH} deep: is there one that calls itself?")
        }
        EvalAltResult::ErrorDataTooLarge(..) => {
            format!("too large: a list or map has at most {ITEMS} items, a text {LETTERS} letters")
        }
        EvalAltResult::ErrorRuntime(said, _) => said.to_string(),
        other => {
            // The place is told apart from the words.
            let words = other.to_string();
            words.split(" (line ").next().unwrap_or_default().to_owned()
        }
    };
    at(position, text)
}
