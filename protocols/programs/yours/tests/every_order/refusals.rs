//! What the search cannot model is refused with its line, and what it can model is not.

use super::{algorithm_run, check_alone, failure, program_run, scope, shortest_failure, started};
use run::Playback;
use run::search::every_order::{Answer, Check, Options, Refusal, Scope, default_scope};
use sim::command::parse_command;

/// The line of [`on_timer`]'s body.
const BODY_LINE: u32 = 7;

/// A program that runs `body` in its first move. `body` may set the timer `next`.
fn on_timer(body: &str) -> String {
    format!(
        "import copy, json, logging, math, random, time, uuid
class Node:
    def start(self, disk):
        set_timer('first', 10)
    async def timer(self, name):
        if name != 'first': return
        {body}
    def message(self, m): pass
"
    )
}

/// The refusal, whether it comes at once or during the search.
fn refusal(playback: &Playback, scope: &Scope) -> Option<Refusal> {
    let mut check = match Check::new(playback, scope, Options::default()) {
        Ok(check) => check,
        Err(refusal) => return Some(refusal),
    };
    while !check.advance(10_000) {}
    match check.answer() {
        Some(Answer::Refused(refusal)) => {
            Some(Refusal { line: refusal.line, reason: refusal.reason.clone() })
        }
        _ => None,
    }
}

fn two_nodes(code: &str) -> Playback {
    started(program_run(code, &["workload=lin-kv", "nodes=2", "clients=2"]))
}

#[track_caller]
fn assert_refused_at(code: &str, line: u32) {
    let refusal =
        refusal(&two_nodes(code), &scope("timeouts=2")).unwrap_or_else(|| panic!("accepted:\n{code}"));
    assert_eq!(refusal.line, Some(line), "{refusal}\n{code}");
    assert!(refusal.reason.contains(&format!("ine {line}")), "{refusal}");
}

#[test]
fn clocks_and_addresses_are_refused() {
    let bodies = [
        "self.x = now()",
        "self.x = wall_clock()",
        "self.x = time.time()",
        "self.x = time.monotonic_ns()",
        "clock = [now][0]; self.x = clock()",
        "self.x = id(self)",
        "self.x = str(self)",
        "self.x = repr(lambda: 0)",
        "self.x = {lambda: 0, lambda: 1}",
    ];
    for body in bodies {
        assert_refused_at(&on_timer(body), BODY_LINE);
    }
}

#[test]
fn randomness_that_decides_anything_is_refused() {
    let bodies = [
        "self.x = random.choice(nodes())",
        "assert not random.randrange(100) == 42",
        "assert random.random() > 0.000001",
        "assert random.randint(0, 1000000)",
        "self.x = str(uuid.uuid4())",
        "self.x = nodes(); random.shuffle(self.x)",
        "self.x = random.sample(nodes(), 1)",
        "self.x = nodes()[random.randrange(2)]",
        "self.x = f'{random.randint(1, 9)}'",
        "self.x = random.randint(1, 9) in {4}",
        "self.x = list(range(random.randint(1, 9)))",
        "self.x = 1 // (random.randint(1, 1000) - 500); assert self.x < 1",
        "send('n2', {'type': 'm', 'n': random.randint(1, 9)})",
        "write('x', random.random())",
        // A few of these lengths are negative, which is an error.
        "set_timer('next', 100 + random.randint(-101, 101))",
        "await sleep(100 - 101 * random.random())",
        "assert (random.random(), 1) < (random.random(), 2)",
        "assert random.randint(1, 9) in [random.randint(1, 9)]",
        "self.x = '%d' % random.randint(1, 9)",
        "assert random.Random().random() > 0.000001",
        "set_timer(str(random.randint(1, 9)), 10)",
        "delay = random.randint(150, 300); set_timer('next', delay); assert delay != 222",
    ];
    for body in bodies {
        assert_refused_at(&on_timer(body), BODY_LINE);
    }
}

#[test]
fn no_use_of_a_random_number_escapes_by_its_type_or_through_a_handler() {
    let uses = [
        "isinstance(n, int)",
        "type(n)",
        "n.__class__",
        "hasattr(n, 'real')",
        "getattr(n, 'low', None)",
        "callable(n)",
        "n is 1",
        "n is len(name)",
        "n is random.randint(1, 9)",
        "slice(n) == slice(1)",
        "not n",
        "n == 1",
        "[n] == [1]",
        "n in (1, 2)",
        "n in range(3)",
        "{n}",
        "{1: 2}.get(n)",
        "[1, 2].count(n)",
        "sorted([n, 5])",
        "max([n, 5])",
        "any([n])",
        "str([n])",
        "'{}'.format(n)",
        "json.dumps({'n': [n]})",
        "math.isfinite(n)",
        "'ab' * n",
        "'abc'[:n]",
        "bytes([n])",
        "n % 2",
        "1 / (n - 1)",
        "n / 2 << 1",
        "max(2, min(3, n / 2)) << 1",
        "random.seed(n)",
        "random.choice([1, 2]) == 1",
        "log(n)",
        "logging.error('%s', n)",
        "disk_append('x', {'n': [n]})",
        "disk_truncate('x', n)",
        "send(n, {'type': 'm'})",
        "set_timer('next', n - 2)",
    ];
    let guarded = |code: &str| {
        format!(
            "n = random.randint(1, 9)\n        try: {code}\n        except: pass\n        finally: return"
        )
    };
    for code in uses {
        assert_refused_at(&on_timer(&guarded(code)), BODY_LINE + 1);
    }

    for pattern in ["int()", "1"] {
        let body = format!("match random.randint(1, 9):\n            case {pattern}: pass");
        assert_refused_at(&on_timer(&body), BODY_LINE + 1);
    }
    let timed_out =
        "try: await rpc('n2', {'type': 'm'}, random.randint(1, 9))\n        except TimeoutError as e: str(e)";
    assert_refused_at(&on_timer(timed_out), BODY_LINE + 1);
}

#[test]
fn a_stored_random_number_is_refused_where_it_is_used() {
    let stored = on_timer("self.x = type(self.saved['n'][0])")
        .replace("set_timer(", "self.saved = {'n': [random.random()]}; set_timer(");
    assert_refused_at(&stored, BODY_LINE);

    let term = on_timer("self.role, self.term = 'leader', random.randint(1, 9)");
    assert!(refusal(&two_nodes(&term), &scope("timeouts=1")).unwrap().reason.contains("random"));
}

#[test]
fn the_time_of_a_log_record_may_only_be_printed() {
    let printed = "logging.basicConfig(format='%(asctime)s %(message)s'); logging.error('hello')";
    assert!(failure(&check_alone(&on_timer(printed), "timeouts=1")).is_none());

    let read = on_timer("logging.getLogger().addHandler(Reader()); logging.error('hello')")
        + "class Reader(logging.Handler):\n    def emit(self, record): assert record.created < 100";
    assert_refused_at(&read, BODY_LINE + 3);
}

#[test]
fn a_clock_or_a_random_choice_before_the_first_move_is_refused() {
    for value in ["now()", "random.choice('ab')"] {
        let code =
            on_timer("assert self.x != 'c'").replace("set_timer(", &format!("self.x = {value}; set_timer("));
        assert_refused_at(&code, 4);
    }
}

#[test]
fn an_invariant_that_reads_a_random_length_proves_nothing() {
    let invariant =
        "@invariant\ndef rare(cluster):\n    assert all(node.delay != 222 for node in cluster.values())";
    let code =
        on_timer("self.delay = random.randint(150, 300)").replace("set_timer(", "self.delay = 0; set_timer(");
    assert_refused_at(&(code + invariant), BODY_LINE + 4);

    // Here no move is needed.
    let at_start =
        on_timer("pass").replace("set_timer('first', 10)", "self.delay = random.randint(150, 300)");
    assert_refused_at(&(at_start + invariant), BODY_LINE + 4);
}

#[test]
fn randomness_that_only_sets_the_length_of_a_timer_is_accepted() {
    let bodies = [
        "set_timer('next', random.randint(150, 300))",
        "set_timer('next', 150 + random.random() * 150)",
        "set_timer('next', 2**3 * random.randrange(10, 20))",
        "set_timer('next', round(100 * (1 + random.uniform(-0.2, 0.2))))",
        "set_timer('next', 100 - random.randint(0, 100))",
        "await sleep(int(random.uniform(1, 9)))",
        "self.delay = random.randint(150, 300); set_timer('next', self.delay)",
        "set_timer('next', min(1000, 50 * 2 ** random.randint(0, 8)))",
        "set_timer('next', math.ceil(random.Random().uniform(1, 2)) + random.getrandbits(4))",
        "set_timer('next', random.choice([100, 200]) << 2)",
        "self.delays = copy.deepcopy({'a': [random.random()]}); set_timer('next', self.delays.get('a').pop())",
        "delay = random.random(); delay += 1; set_timer('next', 5 if delay is None else delay)",
    ];
    for body in bodies {
        assert!(failure(&check_alone(&on_timer(body), "timeouts=any")).is_none(), "{body}");

        // The timer does fire, and a route through it replays.
        let failing = on_timer(&body.replace("9)))", "9))); assert False"))
            .replace("if name != 'first': return", "assert name == 'first'");
        assert_eq!(shortest_failure(&check_alone(&failing, "timeouts=any")), Some(2), "{body}");
    }
}

#[test]
fn an_rpc_may_have_a_random_timeout() {
    let call = "await rpc('n1', {'type': 'm'}, random.randint(1, 9))";
    let caught = format!("try: {call}\n        except TimeoutError: pass");
    assert!(failure(&check_alone(&on_timer(&caught), "timeouts=any")).is_none());
    assert!(failure(&check_alone(&on_timer(call), "timeouts=any")).is_some());
}

#[test]
fn a_timer_that_repeats_with_random_lengths_has_few_states() {
    let code = on_timer("self.delay = random.randint(150, 300); set_timer('first', self.delay)");
    let check = check_alone(&code, "timeouts=any");
    assert!(failure(&check).is_none());
    assert!(check.counts().states <= 3, "{}", check.summary());
}

#[test]
fn an_algorithm_that_assumes_bounded_delays_is_refused() {
    for id in ["bully", "three-phase-commit", "chord", "nfs-and-afs", "zookeeper-lock"] {
        let playback = started(algorithm_run(id));
        let refusal = refusal(&playback, &default_scope(playback.run())).expect(id);
        assert!(refusal.reason.contains("delay"), "{id}: {refusal}");
    }
}

#[test]
fn a_position_that_the_search_cannot_model_is_refused() {
    for command in ["pause n1", "disk n1 fail", "drop next 1 n1->n2"] {
        let mut playback = two_nodes(&on_timer("pass"));
        playback.issue_command(parse_command(command).unwrap()).unwrap();
        assert!(refusal(&playback, &scope("timeouts=1")).is_some(), "{command}");
    }

    let failed = "class Node:\n    def start(self, disk): assert False\n    def request(self, r): pass";
    let weak_service = on_timer("await rpc('seq-kv', {'type': 'read', 'key': 1})");
    for code in [failed, &weak_service, "fn start(disk) {}\nfn request(r) {}"] {
        assert!(refusal(&two_nodes(code), &scope("timeouts=1")).is_some(), "{code}");
    }
}

#[test]
fn a_bad_scope_is_rejected() {
    let playback = two_nodes(&on_timer("pass"));
    let texts = [
        "timeouts=-1",
        "timeouts=many",
        "timeouts=256",
        "crashes=",
        "partitions=1",
        "crash n1",
        "moves off",
        "read c9 1",
        "read n1 1",
        "write c1",
        "dance c1",
    ];
    for text in texts {
        let is_rejected = text.parse::<Scope>().map_or(true, |scope| refusal(&playback, &scope).is_some());
        assert!(is_rejected, "{text}");
    }
}
