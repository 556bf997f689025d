//! Programs mean what they mean in Rhai: each one here is run by the lab and by Rhai's own evaluator.

use rhai::{CallFnOptions, Dynamic, Engine, Map, Scope};
use sim::ActorId;
use sim::environment::random::{KeyedRng, RandomPurpose};
use sim::lab::code::ProgramError;
use std::sync::LazyLock;
use yours::languages::host_api::HandlerContext;
use yours::languages::program::Program;

static RHAI: LazyLock<Engine> = LazyLock::new(|| {
    let mut engine = Engine::new();
    engine.on_print(|_| {}).on_debug(|_, _, _| {});
    engine
});

pub fn seeded(seed: u64) -> KeyedRng {
    KeyedRng::new(seed, RandomPurpose::ProtocolChoice, 0, 0, 0)
}

pub fn turn() -> HandlerContext {
    let draw = seeded(1);
    HandlerContext { me: ActorId::node(1), nodes: 3, now: 0, draw, done: Vec::new(), was_used: false }
}

const PRELUDE: &str = "
    fn request(r) {}
    fn double(x) { x * 2 }
    fn odd(x) { x % 2 == 1 }
    fn add(x, y) { x + y }
    fn bump() { this += 1; this }
    fn note(x) { this.notes += `${x};`; x }
    fn int.kind() { \"number\" }
    fn kind() { \"other\" }
    fn grown(list) { list.push(2); list }
    fn sees() { seen += 1; }
    fn fib(n) { if n < 2 { return n; } fib(n - 1) + fib(n - 2) }
";

/// The text of a body's value, in the lab.
fn ours(code: &str) -> Result<String, ProgramError> {
    let mut state = Dynamic::from_map(Map::new());
    Program::parse(code)?.run_handler_outside_simulation("start", Dynamic::UNIT, &mut state, turn()).1?;
    Ok(state.cast::<Map>().get("result").map(ToString::to_string).unwrap_or_default())
}

fn rhais(code: &str) -> Result<String, String> {
    let ast = RHAI.compile(code).map_err(|error| error.to_string())?;
    let mut state = Dynamic::from_map(Map::new());
    let options = CallFnOptions::new().eval_ast(false).bind_this_ptr(&mut state);
    let result = RHAI.call_fn_with_options::<Dynamic>(options, &mut Scope::new(), &ast, "start", ());
    drop(result.map_err(|error| error.to_string())?);
    Ok(state.cast::<Map>().get("result").map(ToString::to_string).unwrap_or_default())
}

fn program(body: &str) -> String {
    format!(
        "{PRELUDE} fn start() {{ this.notes = \"\"; let r = {{ {body} }}; this.result = [r, this.notes].to_debug(); }}"
    )
}

fn without_closure_names(text: &str) -> String {
    text.split("anon$").map(|part| part.trim_start_matches(|it: char| it.is_ascii_hexdigit())).collect()
}

/// Describes how the two evaluators differ on a body, if they do. Their error messages may differ.
pub fn difference(body: &str) -> Option<String> {
    let code = program(body);
    match (ours(&code), rhais(&code)) {
        // Closures have different generated names.
        (Ok(ours), Ok(theirs)) if without_closure_names(&ours) == without_closure_names(&theirs) => None,
        (Err(_), Err(_)) => None,
        // Values of different types are unequal. Rhai makes an error of a few such comparisons.
        (Ok(_), Err(error))
            if ["= (range, range=)", "= (range=, range)", "= (blob, char)"]
                .iter()
                .any(|it| error.contains(it)) =>
        {
            None
        }
        (ours, theirs) => Some(format!("{body}\n    the lab: {ours:?}\n    Rhai:    {theirs:?}")),
    }
}

#[test]
fn syntax_gives_the_same_results() {
    let mut differences = Vec::new();
    for line in
        include_str!("data/syntax.txt").lines().filter(|line| !line.is_empty() && !line.starts_with("//"))
    {
        let (fails, body) = line.strip_prefix("fails: ").map_or((false, line), |body| (true, body));
        let result = ours(&program(body));
        if result.is_err() != fails {
            differences.push(format!("{line}\n    the lab: {result:?}"));
        }
        differences.extend(difference(body));
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn a_difference_is_noticed() {
    assert!(difference("let x = 1; x.tag = 2; x.tag").is_some());
}
