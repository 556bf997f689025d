//! Seeded programs made from every built-in on offer. The list comes from Rhai itself, so a new built-in is tried too.

use crate::language::{difference, seeded, turn};
use allocation_counter::AllocationInfo;
use rhai::{Array, Blob, Dynamic, Engine, FnPtr, ImmutableString, Map};
use sim::environment::random::KeyedRng;
use sim::rand::RngExt;
use std::any::TypeId;
use std::ops::{Range, RangeInclusive};
use std::panic::{AssertUnwindSafe, catch_unwind};
use testkit::pick_by_test_depth;
use yours::languages::program::{Program, STEP_LIMIT_AT_RUN_START};

/// A function's name and the types of its parameters.
type Signature = (String, Vec<TypeId>);

const OPERATORS: [&str; 19] =
    ["+", "-", "*", "/", "%", "**", "<<", ">>", "&", "|", "^", "==", "!=", "<", "<=", ">", ">=", "in", ".."];

fn signatures(engine: &Engine) -> Vec<Signature> {
    let signature =
        |info: rhai::FuncInfo<'_>| Some((info.metadata.name.to_string(), info.metadata.param_types.to_vec()));
    let mut all = engine.collect_fn_metadata(None, signature, true);
    all.retain(|(name, _)| name.starts_with(char::is_alphabetic) && !name.starts_with("set$"));
    // The order must not depend on a hash map.
    all.sort_by_key(|(name, types)| (name.clone(), types.iter().map(|id| kind(*id)).collect::<Vec<_>>()));
    assert!(all.len() > 250, "only {} built-ins were found", all.len());
    all
}

/// The index of a parameter's type in the tables of values. Any other type is given a value of a random type.
fn kind(id: TypeId) -> Option<usize> {
    let text = [TypeId::of::<&str>(), TypeId::of::<String>()].contains(&id);
    let kinds = [
        TypeId::of::<i64>(),
        TypeId::of::<ImmutableString>(),
        TypeId::of::<char>(),
        TypeId::of::<bool>(),
        TypeId::of::<Array>(),
        TypeId::of::<Map>(),
        TypeId::of::<FnPtr>(),
        TypeId::of::<Blob>(),
        TypeId::of::<Range<i64>>(),
        TypeId::of::<RangeInclusive<i64>>(),
        TypeId::of::<()>(),
    ];
    if text { Some(1) } else { kinds.iter().position(|known| *known == id) }
}

type Values = [&'static [&'static str]; 11];

/// Values with which Rhai's own evaluator is safe to run.
const ORDINARY: Values = [
    &["0", "1", "2", "3", "7", "(-1)", "(-2)", "(-9)"],
    &["\"a\"", "\"b\"", "\"a,b, é\"", "\" 12\"", "\"12\""],
    &["'a'", "','", "'é'"],
    &["true", "false"],
    &["[]", "[1]", "[3, 1, 2, 2, 7]", "[\"b\", \"a\", \"a\"]", "[[1], 2, \"a\", (), #{ a: 1 }]"],
    &["#{}", "#{ a: 1 }", "#{ b: [2], a: 3, c: \"x\" }"],
    &[
        "(|x| x == 2)",
        "(|x, y| x == y)",
        "(|x, y| x < y)",
        "(|x, y, z| [x, y, z])",
        "(|| this == 1)",
        "(|x| if x == 2 { [x] })",
    ],
    &["blob()", "blob(9, 65)"],
    &["(0..2)", "(1..9)", "(2..1)", "((-1)..1)"],
    &["(0..=2)", "(1..=1)", "(3..=1)"],
    &["()"],
];

/// Extreme values, and the variables of [`HOSTILE_START`].
const HOSTILE: Values = [
    &[
        "0",
        "1",
        "(-1)",
        "63",
        "64",
        "(-64)",
        "60000",
        "4294967296",
        "9223372036854775807",
        "(-9223372036854775807 - 1)",
    ],
    &["\"\"", "\"é\"", "\"x\"", "text", "text", "\"n1\"", "\"start\""],
    &["'x'", "'ß'", "'😀'"],
    &["true", "false"],
    &["[]", "list", "list", "[list, list]", "[text]", "[f, f]", "[3, 1, 2]"],
    &["#{}", "map", "this", "#{ type: text, src: \"c1\", msg_id: list }"],
    &[
        "f",
        "(|x| list)",
        "(|| { this = [this, this]; })",
        "(|x, y| random(3) - 1)",
        "(|x, y| [x, x, y])",
        "(|x| { list.push(x); true })",
        "(|x| { loop {} })",
        "Fn(\"push\")",
        "Fn(\"start\")",
    ],
    &["blob()", "bytes", "blob(3)"],
    &[
        "(0..0)",
        "(1..9223372036854775807)",
        "((-9223372036854775807 - 1)..9223372036854775807)",
        "(9223372036854775807..0)",
        "(3..70)",
    ],
    &[
        "(0..=9223372036854775807)",
        "((-9223372036854775807 - 1)..=9223372036854775807)",
        "(5..=0)",
        "(0..=63)",
    ],
    &["()", "text.chars()", "range(0, 9223372036854775807, 9223372036854775806)", "(-1).bits()"],
];

const HOSTILE_START: &str = "let text = \"\"; text.pad(30000, 'é'); let list = []; list.pad(3000, 1); \
                             let map = #{ a: list, type: \"x\" }; let f = |x| x; let bytes = blob(20000, 255);";

fn pick<'a, T>(items: &'a [T], draw: &mut KeyedRng) -> &'a T {
    &items[usize::try_from(draw.random_range(0..items.len() as u64)).unwrap()]
}

fn value(values: &Values, kind: Option<usize>, draw: &mut KeyedRng) -> &'static str {
    let of_kind = kind.map_or_else(|| *pick(values, draw), |kind| values[kind]);
    pick::<&str>(of_kind, draw)
}

/// Calls a built-in. Returns the value of the variable `x`, which is its first argument, and the call.
fn call((name, types): &Signature, values: &Values, draw: &mut KeyedRng) -> (&'static str, String) {
    let arguments: Vec<&str> = types.iter().map(|id| value(values, kind(*id), draw)).collect();
    let Some((first, rest)) = arguments.split_first() else { return ("()", format!("{name}()")) };
    let call = match name.strip_prefix("get$") {
        Some(property) => format!("x.{property}"),
        None if draw.random_range(0..3) > 0 => format!("x.{name}({})", rest.join(", ")),
        None => format!("{name}({})", [&["x"], rest].concat().join(", ")),
    };
    (first, call)
}

#[test]
fn built_ins_give_the_same_results_as_in_rhai() {
    let (mut draw, mut differences) = (seeded(1), Vec::new());
    // These differ on purpose, or block.
    let excluded = ["tag", "get$tag", "set_tag", "parse_json", "sleep", "get_fn_metadata_list"];
    for signature in signatures(&Engine::new()).iter().filter(|(name, _)| !excluded.contains(&name.as_str()))
    {
        let bodies = (0..pick_by_test_depth(3, 200)).map(|_| call(signature, &ORDINARY, &mut draw));
        // When a comparison fails, Rhai orders mixed types by an ID that differs between builds.
        let sorts = signature.0.starts_with("sort") || signature.0.starts_with("order");
        let bodies = bodies.filter(|(x, _)| !(sorts && x.contains("()")));
        let mut bodies = bodies.map(|(x, call)| format!("let x = {x}; let result = {call}; [result, x]"));
        differences.extend(bodies.find_map(|body| difference(&body)));
    }
    for operator in OPERATORS {
        let bodies = (0..pick_by_test_depth(15, 1_500)).map(|_| {
            let (left, right) = (value(&ORDINARY, None, &mut draw), value(&ORDINARY, None, &mut draw));
            let assigns = "+ - * / % ** << >> & | ^".split(' ').any(|it| it == operator)
                && draw.random_range(0..2) == 0;
            format!(
                "let x = {left}; x {} {right}; x",
                if assigns { format!("{operator}=") } else { format!("= x {operator}") }
            )
        });
        differences.extend(bodies.filter_map(|body| difference(&body)).take(3));
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

/// One statement that uses a built-in, an operator or an index with extreme values, and keeps the result.
fn hostile_statement(signature: &Signature, draw: &mut KeyedRng) -> String {
    let (x, call) = call(signature, &HOSTILE, draw);
    let other = value(&HOSTILE, None, draw);
    let then = match draw.random_range(0..8) {
        0 => format!("x = x {} {other};", pick(&OPERATORS, draw)),
        1 => format!("x[{other}] = {};", value(&HOSTILE, None, draw)),
        2 => format!("x = x[{other}];"),
        3 => "for item in result { x += item; }".to_owned(),
        4 => format!("{} = result;", pick(&["list", "map.a", "f", "text"], draw)),
        5 => "this[`${this.len()}`] = [result, x];".to_owned(),
        _ => String::new(),
    };
    format!(
        "{{ let x = {x}; for i in 0..{} {{ try {{ let result = {call}; {then} }} catch {{}} }} }}",
        pick(&[1, 3, 100_000], draw)
    )
}

/// Runs a program's `start`. Returns whether it finished, the steps that it took, and what it allocated.
fn measure(code: &str) -> Option<(bool, u64, AllocationInfo)> {
    // A few combinations are syntax errors, such as calling a keyword as a method.
    let program = Program::parse(code).ok()?;
    let mut finished = false;
    let start = || {
        finished = program
            .run_handler_outside_simulation("start", Dynamic::UNIT, &mut Map::new().into(), turn())
            .1
            .is_ok()
    };
    let allocated = catch_unwind(AssertUnwindSafe(|| allocation_counter::measure(start)));
    Some((
        finished,
        program.last_standalone_call_steps(),
        allocated.unwrap_or_else(|_| panic!("this panics: {code}")),
    ))
}

/// Whatever a program does, one event ends without a panic, within its steps and in bounded memory. Allocations are bounded
/// per step as well, which would reveal work that steps fail to count.
#[test]
fn no_generated_program_escapes_the_limits() {
    const MAX_LIVE_BYTES: u64 = 128 << 20;
    const MAX_ALLOCATIONS_PER_STEP: u64 = 16;
    const MAX_BYTES_PER_STEP: u64 = 1_024;
    let mut engine = Engine::new();
    for (name, arity) in yours::languages::host_api::HOST_FUNCTION_ARITIES {
        engine.register_raw_fn(name, vec![TypeId::of::<rhai::Dynamic>(); arity], |_, _| Ok(()));
    }
    let all = signatures(&engine);
    let mut outcomes = Vec::new();
    for (seed, signature) in
        (0..).zip((0..pick_by_test_depth(1, 30)).flat_map(|_| testkit::every_nth_unless_deep(&all, 5)))
    {
        let mut draw = seeded(seed);
        let second = if seed % 2 == 0 { signature } else { pick(&all, &mut draw) };
        let body = [hostile_statement(signature, &mut draw), hostile_statement(second, &mut draw)].join(" ");
        let code = format!("fn request(r) {{}} fn start() {{ {HOSTILE_START} {body} }}");
        let Some((finished, steps, allocated)) = measure(&code) else { continue };
        let context = format!("seed {seed}: {allocated:?} in {steps} steps: {code}");
        assert!(steps <= STEP_LIMIT_AT_RUN_START && allocated.bytes_max <= MAX_LIVE_BYTES, "{context}");
        assert!(allocated.count_total <= steps * MAX_ALLOCATIONS_PER_STEP, "{context}");
        // Rhai reallocates a string in place for each character that it appends, and the counter adds the whole length each
        // time. The total is therefore meaningful only for arrays and maps, where it would reveal an uncounted copy.
        let containers = [TypeId::of::<Array>(), TypeId::of::<Map>()];
        if [signature, second]
            .iter()
            .all(|(_, types)| types.first().is_some_and(|it| containers.contains(it)))
        {
            assert!(allocated.bytes_total <= steps * MAX_BYTES_PER_STEP, "{context}");
        }
        outcomes.push(finished);
    }
    let finished = outcomes.iter().filter(|finished| **finished).count();
    let stopped = outcomes.len() - finished;
    assert!(stopped >= 10 && finished >= 10, "{stopped} were stopped, {finished} finished");
}
