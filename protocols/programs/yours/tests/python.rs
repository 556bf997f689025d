//! Python nodes: loading, the node API, `async` handlers, the inspector and the lab's limits.

use run::Run;
use run::report::RunExecution;
use run::story::{Harm, Story};
use sim::command::chaos::ChaosLevel;
use sim::lab::code::{Language, ProgramSource};
use sim::{ActorId, RunPosition, Time};
use tests::run_helpers::{FinishedRun, build_run_setup, high_chaos_run, run_to_end, violated_guarantees};
use yours::languages::program::Program;
use yours::{Fact, LAB};

const ASYNC_STORE: &str = include_str!("data/async_store.py");

/// Runs a program for one second without clients' load. Every message takes 10 ms, and every sync 5 ms.
pub fn play(code: &str, commands: &[&str]) -> FinishedRun {
    let settings = ["load=off", "latency_min=10ms", "latency_max=10ms", "sync_min=5ms", "sync_max=5ms"];
    let mut setup = build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(1_000), &settings, commands);
    setup.parameters.set_code(Some(ProgramSource::new(code)));
    // Unlike `run_to_end`, this allows the cluster to fall silent.
    let (end, mut trace) = (RunPosition::end_of(setup.end), sim::Trace::default());
    let mut simulation = sim::Lab::start(&LAB, setup);
    simulation.advance(end, u64::MAX, &mut sim::TraceRecorder::for_trace(&mut trace));
    FinishedRun { lab: &LAB, simulation, trace }
}

pub fn first_violation(played: &FinishedRun) -> String {
    played.trace.violations.first().map(|violation| violation.sentence.to_string()).unwrap_or_default()
}

fn logs(code: &str, commands: &[&str]) -> Vec<String> {
    let played = play(code, commands);
    assert_eq!(first_violation(&played), "");
    let facts = played.trace.facts.iter().filter_map(|fact| fact.downcast::<Fact>());
    facts
        .filter_map(|fact| if let Fact::Logs { text, .. } = fact { Some(text.to_string()) } else { None })
        .collect()
}

/// A program in which n1 runs `body` at every start, from line 4. Every node answers RPCs after `m["delay"]`.
fn on_start(body: &str) -> String {
    format!(
        "class Node:
    async def start(self, disk):
        if me() != 'n1': return
        {}
    async def message(self, m):
        await sleep(m['delay'])
        reply(m, m.get('response', {{}}))
",
        body.replace('\n', "\n        ")
    )
}

#[test]
fn a_packed_message_behaves_like_its_json() {
    // A key whose class is not exactly `str` keeps a message from being packed.
    let [packed, json] = ["str", "Key"].map(|key| {
        let code = on_start(&format!(
            "class Kind(enum.StrEnum): A = 'a'
gaps = {{str(7 * k % 40): k for k in range(30)}}
del gaps['14']
values = [-1, -0.0, True, None, 'é' * 70, (), [{{'b': [1], 'a': {{}}}}], gaps, Kind.A, collections.Counter('aba')]
for v, more in zip(values, [{{}}, {{'type': 'm'}}, {{'src': 'x'}}, {{'in_reply_to': 1}}, {{'a': [[1]], 'j': 2}}] * 2):
  body = {{'type': 'm', 'delay': 0, {key}('v'): v, 'more': more}}
  for r in await gather(rpc('n2', body), rpc('n3', body)): log(r)"
        ));
        let response = format!("{{**m['more'], {key}('v'): m['v']}}");
        let code = format!("import collections, enum\nclass Key(str): pass\n{code}").replace("m.get('response', {})", &response);
        let played = play(&code, &[]);
        (logs(&code, &[]), played.simulation.digest())
    });
    assert_eq!(packed.0.len(), 20);
    assert_eq!(packed, json);
}

#[test]
fn dicts_with_the_same_keys_keep_their_own_values_on_disk() {
    let code = on_start(
        "if disk: return log(disk['l'])
for d in [{'b': 1, 'a': 2}, {'b': 3, 'a': 4}, {'a': 5, 'b': 6}, {'b': 7}]: disk_append('l', d)
flush()",
    );
    let stored = "[{'a': 2, 'b': 1}, {'a': 4, 'b': 3}, {'a': 5, 'b': 6}, {'b': 7}]";
    assert_eq!(logs(&code, &["100ms crash n1", "200ms restart n1"]), [stored]);
}

#[test]
fn a_handler_can_rebind_globals_and_handlers() {
    let code = "LIMIT = 1
class Node:
    def start(self, disk):
        if me() == 'n1':
            for i, name in enumerate(['look', 'change', 'again']): set_timer(ms=10 * i, name=name)
    def timer(self, name):
        global LIMIT
        if name == 'change':
            LIMIT, globals()['len'] = 2, str
            self.timer = lambda name: log('replaced', LIMIT)
        log(LIMIT, len([]))
    def request(self, r): pass
import sys
sys.modules[__name__].__dict__ = {**globals(), 'LIMIT': 9}
";
    assert_eq!(logs(code, &[]), ["1 0", "2 []", "replaced 2"]);
}

#[test]
fn the_language_is_recognised_despite_errors_comments_and_strings() {
    for python in [
        "class Node\n  def request(self, r) {",
        "\u{feff}class\u{a0}Node:",
        "# it's like fn request(r) {}\n'''\nfn start() {}\n'''\nclass Node: pass",
        "// wrong comment\nconst WAIT = 1\nclass Node: pass",
        "ALL = [fn for fn in ()]\nclass Node: pass",
        "def request(r):",
        "# to do",
    ] {
        assert_eq!(Language::of(python), Language::Python, "{python}");
    }
    for rhai in [
        "/* /* */\nclass Node:\n*/ fn request(r) {}",
        "const A = `\nclass Node:`; const B = #{ a: 1 }; fn request(r) {}",
        "# wrong comment\nimport random\nfn request(r) {",
        "// to do",
    ] {
        assert_eq!(Language::detect(rhai), Some(Language::Rhai), "{rhai}");
    }
    assert_eq!(Language::detect(" (é'\\"), None);
}

#[test]
fn an_invalid_program_is_refused_with_its_line() {
    let node = "class Node:\n  def request(self, r): pass\n";
    for (code, line, words) in [
        ("class Node:\n  def request(self, r)\n    pass".to_owned(), 2, "SyntaxError"),
        ("def request(r): pass".to_owned(), 1, "needs a “class Node”"),
        (" \n".to_owned(), 1, "is empty"),
        ("print('hello')".to_owned(), 1, "needs a “class Node”"),
        (format!("{node}from wire.shapes import answer"), 3, "must be in one folder"),
        ("\nclass Node: pass".to_owned(), 2, "no handler for client requests"),
        (format!("{node}  def start(self): pass"), 3, "def start(self, disk):"),
        (format!("{node}  def on_timer(self, name): pass"), 3, "“on_timer” is never called"),
        (format!("{node}def timer(self, name): pass"), 3, "inside class Node"),
        (format!("{node}PEERS = others()"), 3, "top level"),
        (format!("{node}import random\nWAIT = random.randint(1, 9)"), 4, "same random number"),
        (format!("{node}import asyncio"), 3, "Use sleep(), rpc()"),
        (format!("{node}@invariant\ndef safe(): pass"), 3, "one parameter"),
        (on_start("sleep(5)"), 4, "unless it is awaited"),
        (on_start("x = [\n  sleep(5)\n]\nself.message(\n{})"), 7, "message() does nothing"),
    ] {
        let error = Program::validate(&code).unwrap_err();
        assert!(error.line == line && error.text.contains(words), "{code}\n{error}");
    }
}

#[test]
fn misuse_and_excess_stop_the_node_with_a_sentence() {
    for (body, words) in [
        (
            "def f(): return {}['x']\nf()",
            "line 4 of its program: KeyError: 'x' (in f, called from start at line 5)",
        ),
        ("send('n2', {'type': 'x', 'v': {1}})", "set is not JSON serializable. Convert it with sorted"),
        ("from enum import Enum\nclass E(Enum): A = 1\nwrite('k', E.A)", "Use its .name"),
        ("write('k', {1: 2})", "must be strings, not int"),
        ("write('k', 2**64)", "fit in 64 bits"),
        ("write('k', float('nan'))", "must be finite"),
        ("send(None, {'type': 'x'})", "must be a string, not NoneType"),
        ("send('n7', {'type': 'x'})", "nodes are n1 to n3"),
        ("send('n2', {})", "needs a \"type\""),
        ("send('n2', 'x')", "must be a dict, not str"),
        ("reply({'src': 'n2'})", "must be a request"),
        ("set_timer('t', -1)", "a delay must be"),
        ("await sleep(1e99)", "a delay must be"),
        ("disk_truncate('k', -1)", "at least 0"),
        ("spawn(self.message)", "cannot be awaited"),
        ("spawn(self.message({}))", "line 6 of its program: KeyError: 'delay'"),
        ("import time; time.sleep(1)", "would block the node"),
        ("self.message = 1; send('n1', {'type': 'x'})", "hides the handler"),
        (
            "await rpc('n2', {'type': 'x', 'delay': 99}, 50)",
            "line 4 of its program: TimeoutError: n2 did not respond",
        ),
        ("a = []; a.append(a); write('k', a)", "contain itself"),
        ("a = [1]\nfor i in range(60): a = [a, a]\nsend('n2', {'type': 'x', 'a': a})", "too large"),
        ("while True: send('n2', {'type': 'x', 'delay': 0, 's': 'x' * 60000})", "may send at most 4 MB"),
        ("for i in range(900): write(str(i), 'x' * 6000)", "the disk is full"),
        ("for i in range(200): set_timer(str(i), 1)", "at most 100 timers"),
        ("set_timer('x' * 2000, 1)", "at most 1000 bytes"),
        ("while True:\n  try: print(1)\n  except BaseException: pass", "more than 1000"),
        ("s = set(range(20000))\nwhile True:\n  try: write('k', s)\n  except TypeError: pass", "steps"),
        ("while True: await gather()", "steps"),
        ("self.a = []\nwhile True: self.a.append('x' * 10**6); await sleep(1)", "8 MB"),
    ] {
        let sentence = first_violation(&play(&on_start(body), &[]));
        assert!(sentence.contains(words), "{body}\n{sentence}");
    }
}

#[test]
fn handlers_wait_for_rpcs_sleeps_and_syncs() {
    let body = "def lap(what):
  log(what, now() - self.since); self.since = now()
def call(node, delay, **response):
  return rpc(node, {'type': 'get', 'delay': delay, 'response': response}, timeout_ms=100)
self.since = now()
lap(await sleep(30))
write('k', 1); lap(await flush())
lap((await call('n2', 0))['type'])
lap([it['src'] for it in await gather(call('n2', 40), call('n3', 10))])
try: await call('n2', 150)
except TimeoutError: lap('timeout')
try: await gather(call('n2', 0, type='error', code=22), sleep(500))
except RpcError as error: lap(error.code)
lap(await gather(spawn(self.message({})), return_exceptions=True))
lap((await rpc('lin-tso', {'type': 'ts'}))['type'])";
    let expected = [
        ("None", 30),
        ("None", 5),
        ("get_ok", 20),
        ("['n2', 'n3']", 60),
        ("timeout", 100),
        ("22", 20),
        ("[KeyError('delay')]", 0),
        ("ts_ok", 20),
    ];
    // A late or duplicated response would raise a KeyError in `message`.
    let laps = logs(&on_start(body), &["0ms link n2->n1 duplicate 100%"]);
    assert_eq!(laps.len(), expected.len(), "{laps:?}");
    for (lap, (result, ms)) in laps.iter().zip(expected) {
        assert!([ms, ms + 1].iter().any(|ms| *lap == format!("{result} {ms}")), "{laps:?}");
    }
}

#[test]
fn a_plain_handler_can_spawn_or_return_a_coroutine() {
    for statement in ["spawn(self.work())", "return self.work()"] {
        let methods =
            format!("    def timer(self, name): {statement}\n    async def work(self): log(await sleep(1))");
        assert_eq!(logs(&format!("{}{methods}", on_start("set_timer('t', 1)")), &[]), ["None"]);
    }
}

#[test]
fn a_response_from_before_a_crash_is_not_taken_for_a_new_one() {
    let body = "n = disk.get('n', 0) + 1; write('n', n); flush()
log((await rpc('n2', {'type': 'get', 'delay': 200, 'response': {'n': n}}))['n'])";
    assert_eq!(logs(&on_start(body), &["50ms crash n1", "60ms restart n1"]), ["2"]);
}

#[test]
fn a_restart_keeps_only_what_was_synced() {
    let body = "log(disk, SEEN); SEEN.append(1)
value = [(0.5, None), Kind.A]; write('v', value); value.clear()
for item in 'abc': disk_append('log', item)
disk_truncate('log', 2); await flush(); write('lost', 1)";
    let code = format!("{}import enum\nclass Kind(str, enum.Enum): A = 'a'\nSEEN = []", on_start(body));
    let logged = logs(&code, &["10ms crash n1 keep 0", "60ms restart n1"]);
    assert_eq!(logged, ["{} []", "{'log': ['a', 'b'], 'v': [[0.5, None], 'a']} []"]);
}

#[test]
fn rewriting_a_list_stores_every_change() {
    for new in [
        "[{'a': 1}, [2], 3]",
        "[{'a': 1}]",
        "[{'a': True}, [2]]",
        "[{'b': 1}, [2]]",
        "[{}, [2]]",
        "[{'a': 1}, [2, 2]]",
        "7",
    ] {
        let body = format!(
            "if disk: return log(disk['k'])\nwrite('k', {{'log': [{{'a': 1}}, [2]], 'x': 0}}); await flush()\nwrite('k', {{'log': {new}}}); flush()"
        );
        assert_eq!(
            logs(&on_start(&body), &["50ms crash n1", "60ms restart n1"]),
            [format!("{{'log': {new}}}")]
        );
    }
}

#[test]
fn a_clock_step_moves_only_the_wall_clock_in_both_languages() {
    let python =
        on_start("wall, ms = wall_clock(), now()\nawait sleep(100)\nlog(wall_clock() - wall - (now() - ms))");
    let rhai = r#"fn start(disk) { this.offset = wall_clock() - now(); if me() == "n1" { set_timer("t", 100); } }
        fn timer(name) { log(wall_clock() - now() - this.offset); } fn request(r) {}"#;
    for code in [&python, rhai] {
        assert_eq!(logs(code, &["50ms clock n1 step -2s"]), ["-2000"]);
    }
}

#[test]
fn the_inspector_and_the_search_see_the_attributes() {
    let code = "from enum import Enum
class Role(Enum):
    LEADER = 1
    FOLLOWER = 2
class Node:
    def __init__(self):
        self.role, self.term = Role.FOLLOWER, 3
        self.votes, self.store, self.cycle, self.log = {'n2', 'n1'}, {1: 0.5}, [self], list(range(20))
        set_timer('election', 5000)
    def timer(self, name):
        self.role = Role.LEADER
        self.log.append(1)
        self.wide = []
        for i in range(99): self.wide = [self.wide] * 9
    def request(self, r): pass";
    let world = play(code, &["10ms fire n2 election"]).simulation;
    assert_eq!(world.who("leader"), Some(ActorId::node(2)));
    let view = world.view();
    let fields: Vec<_> =
        view.actors[1].fields.iter().map(|it| format!("{} = {}", it.name, it.value)).collect();
    for field in ["cycle = […]", "role = LEADER", "store = 1: 0.5", "votes = [n1 n2]"] {
        assert!(fields.iter().any(|it| it == field), "{fields:?}");
    }
    let longer_log =
        (sim::trace::digest::hash_of("log"), sim::lab::compare::FieldComparison::FirstValueAhead);
    assert!(world.compare_nodes(ActorId::node(2), ActorId::node(1)).unwrap().contains(&longer_log));
}

fn async_store_run(code: &str) -> Run {
    let mut run = high_chaos_run(&LAB);
    run.parameters.assign("workload=lin-kv").unwrap();
    run.parameters.set_code(Some(ProgramSource::new(code)));
    run
}

#[test]
fn an_async_store_holds_under_chaos_unless_it_forgets_to_flush() {
    let (correct, buggy) =
        (async_store_run(ASYNC_STORE), async_store_run(&ASYNC_STORE.replace("await flush()", "")));
    for seed in testkit::every_nth_unless_deep(0..40, 20) {
        assert_eq!(violated_guarantees(&correct, seed), [].into(), "seed {seed}");
    }
    assert!((0..100).any(|seed| violated_guarantees(&buggy, seed).contains("linearizable")));
}

#[test]
fn rewinding_restores_waiting_handlers() {
    let mut setup =
        build_run_setup(&LAB, 1, ChaosLevel::High, Time::millis(4_000), &["workload=lin-kv"], &[]);
    setup.parameters.set_code(Some(ProgramSource::new(ASYNC_STORE)));
    let straight = run_to_end(&LAB, setup.clone()).simulation;
    let mut world = sim::Lab::start(&LAB, setup);
    for ms in (100..=4_000).step_by(100) {
        let until = RunPosition::end_of(Time::millis(ms));
        let keyframe = world.fork();
        world.advance_collecting_rules(until, u64::MAX);
        world = keyframe;
        world.advance_collecting_rules(until, u64::MAX);
    }
    assert_eq!((world.digest(), world.state_digest()), (straight.digest(), straight.state_digest()));
}

#[test]
fn links_and_run_files_keep_white_space() {
    let code = "# c\nclass Node:\n\tdef request(self, r):\n\n\t\tlog('''a  \n | b''')\nif 1:\n  pass\n";
    let run = async_store_run(code);
    let from_link = Run::from_link(&run.to_link(RunPosition::START, None), &[&LAB]).unwrap();
    let from_file = Run::parse(&run.to_text(None, None).replace('\n', "\r\n"), &[&LAB]).unwrap();
    for parsed in [from_link, from_file] {
        assert_eq!(parsed.run.parameters.code().unwrap().text(), code);
    }
}

fn harm_of(run: &Run) -> Option<Harm> {
    let mut execution = RunExecution::new(run);
    execution.poll_run_ended(u64::MAX);
    while !execution.poll_checkers_done(1_000_000) {}
    execution.harm()
}

#[test]
fn a_story_names_the_handler_and_quotes_its_lines() {
    let code = "class Node:
    def start(self, disk):
        self.term, self.owner = 0, None
    def request(self, r):
        self.term, self.owner = 1, r['src']
@invariant
def unowned(cluster):
    return all(node.owner is None for node in cluster.values())";
    let mut run = async_store_run(code);
    (run.chaos, run.end) = (ChaosLevel::None, Time::millis(1_000));
    let story = Story::tell(&run, harm_of(&run).unwrap());
    let step = story.steps.iter().find(|step| step.text.contains("request() handles")).unwrap();
    assert!(step.text.contains("`owner` becomes `c1`"), "{step:#?}");
    assert_eq!(step.code, [(5, "self.term, self.owner = 1, r['src']".to_owned())]);
}

#[test]
fn a_task_can_be_polled_and_cancelled() {
    let code = "
async def work(ms):
    try:
        await sleep(ms)
        return ms
    except CancelledError:
        log('cancelled', ms)
        raise

class Node:
    async def start(self, disk):
        if me() != 'n1': return
        quick, slow, unstarted = spawn(work(10)), spawn(work(50)), spawn(work(1))
        unstarted.cancel()
        await sleep(20)
        log(quick.done(), quick.result(), quick.cancel(), slow.done(), slow.cancel())
        await sleep(100)
        log(slow.done(), slow.cancelled(), unstarted.cancelled())

    def request(self, r): pass
";
    assert_eq!(logs(code, &[]), ["True 10 False False True", "cancelled 50", "True True True"]);
}

#[test]
fn a_program_pasted_with_its_markdown_fence_keeps_its_language_and_line_numbers() {
    let fenced = |body: &str| format!("\n```python\nclass Node:\n    def request(self, r): {body}\n```\n");
    assert_eq!(
        (Language::of(&fenced("pass")), Program::validate(&fenced("pass"))),
        (Language::Python, Ok(()))
    );
    assert_eq!(Program::validate(&fenced("if")).unwrap_err().line, 4);
}
