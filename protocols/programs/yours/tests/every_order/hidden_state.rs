//! Bugs that hide in state which a node's attributes do not show. A search that merged such states would give a false proof.

use super::{check_alone, failure, finish, moves_of, program_run, scope, shortest_failure, started};
use run::moves::Granularity;
use run::search::every_order::Goal;

/// The timers `a` and `b` fire in either order, and then `check` looks at what they have left behind.
const TWO_ORDERS: &str =
    "import collections, dataclasses, enum, functools, heapq, io, itertools, math, queue, re, types
$top
class Node:
    def request(self, r): pass
    def start(self, disk):
        self.left = 2
        set_timer('a', 10)
        set_timer('b', 10)
        $start
    def timer(self, name):
        global last
        if name == 'check':
            assert ($question) is not $forbidden
            return
        $step
        self.left -= 1
        if not self.left:
            set_timer('check', 10)
";

/// A program's top level, its start, its step for each timer, and a question whose answer depends on the order of the steps.
type HidingPlace = [&'static str; 4];

/// Asserts that the search finds the bug in whichever order it is planted, and so also in the order that it meets second.
fn assert_orders_are_told_apart([top, start, step, question]: HidingPlace) {
    let code = TWO_ORDERS.replace("$top", top).replace("$start", start).replace("$step", step);
    let code = code.replace("$question", question);
    let check = |forbidden| check_alone(&code.replace("$forbidden", forbidden), "timeouts=any");
    assert!(failure(&check("None")).is_none(), "the program has an error:\n{code}");

    let [one, other] = ["True", "False"].map(|forbidden| {
        let check = check(forbidden);
        let failure = failure(&check).unwrap_or_else(|| panic!("a false proof for {forbidden}:\n{code}"));
        moves_of(&check, failure)
    });
    assert_eq!((one.len(), other.len()), (3, 3), "{code}");
    assert_ne!(one, other, "{code}");
}

#[test]
fn a_global() {
    let places = [
        ["", "", "last = name", "last == 'a'"],
        ["order = []", "", "order.append(name)", "order[0] == 'a'"],
        ["", "", "Node.last = name", "Node.last == 'a'"],
        ["class Base: pass\nclass Child(Base): pass", "", "Base.last = name", "Child.last == 'a'"],
        ["def f(): pass", "", "f.last = name", "f.last == 'a'"],
        ["def f(seen=[]): return seen", "", "f().append(name)", "f()[0] == 'a'"],
        ["def f(*, seen=[]): return seen", "", "f().append(name)", "f()[0] == 'a'"],
        ["class Kind(enum.Enum): A = []", "", "Kind.A.value.append(name)", "Kind.A.value[0] == 'a'"],
        ["pair = ([], 1)", "", "pair[0].append(name)", "pair[0][0] == 'a'"],
        [
            "def make():\n  kept = None\n  def swap(new):\n    nonlocal kept\n    old, kept = kept, new\n    return old\n  return swap\nswap = make()",
            "",
            "swap(name)",
            "swap(0) == 'a'",
        ],
    ];
    places.into_iter().for_each(assert_orders_are_told_apart);
}

#[test]
fn an_alias() {
    let places = [
        ["", "self.x = []", "self.y = self.x if name == 'a' else []", "self.x.append(1) or self.y == [1]"],
        ["shared = {}", "", "self.y = shared if name == 'a' else {}", "shared.update(k=1) or 'k' in self.y"],
        ["", "", "self.y = [[]] * 2 if name == 'a' else [[], []]", "self.y[0].append(1) or self.y[1] == [1]"],
        ["", "self.x = set()", "self.y = (self.x if name == 'a' else set(),)", "self.x is self.y[0]"],
        ["", "self.x = []", "self.y = (self.x if name == 'a' else []).append", "self.y(1) or self.x == [1]"],
        [
            "",
            "self.x = {}",
            "self.y = (self.x if name == 'a' else {}).keys()",
            "self.x.update(k=1) or 'k' in self.y",
        ],
        ["", "self.x = object()", "self.y = self.x if name == 'a' else object()", "self.x == self.y"],
        [
            "",
            "self.x = tuple([1, 2])",
            "self.y = self.x if name == 'a' else tuple([1, 2])",
            "self.x is self.y",
        ],
    ];
    places.into_iter().for_each(assert_orders_are_told_apart);
}

#[test]
fn the_order_of_a_dictionary_or_a_set() {
    let places = [
        ["", "self.x = {}", "self.x[name] = 1", "next(iter(self.x)) == 'a'"],
        ["", "self.x = collections.Counter()", "self.x[name] += 1", "self.x.most_common(1)[0][0] == 'a'"],
        [
            "",
            "self.x = collections.OrderedDict(a=1, b=1)",
            "self.x.move_to_end(name)",
            "self.x.popitem()[0] == 'a'",
        ],
        ["", "", "setattr(self, name, 1)", "list(vars(self))[-1] == 'a'"],
        // 0 and 8 collide in a small table.
        ["", "self.x = set()", "self.x.add(0 if name == 'a' else 8)", "next(iter(self.x)) == 0"],
        // Only the size of the table differs.
        [
            "def grown():\n  s = set(range(100))\n  for i in range(100): s.discard(i)\n  return s",
            "",
            "self.x = grown() if name == 'a' else set()",
            "self.x.update([1, 8]) or next(iter(self.x)) == 1",
        ],
    ];
    places.into_iter().for_each(assert_orders_are_told_apart);
}

#[test]
fn the_order_of_a_set_of_instances() {
    let item = "class Item:\n  def __init__(self, name): self.name = name";
    assert_orders_are_told_apart([
        item,
        "self.x = set()",
        "self.x.add(Item(name))",
        "next(iter(self.x)).name == 'a'",
    ]);

    // The set is built later, from instances that differ only in when they were created.
    assert_orders_are_told_apart([
        item,
        "self.x = {'a': None, 'b': None}",
        "self.x[name] = Item(name)",
        "next(iter(set(self.x.values()))).name == 'a'",
    ]);
}

#[test]
fn values_that_are_equal_but_behave_differently() {
    let places = [
        ["", "", "self.x = 1 if name == 'a' else True", "str(self.x) == '1'"],
        ["", "", "self.x = {1 if name == 'a' else 1.0: 0}", "str(self.x) == '{1: 0}'"],
        ["", "", "self.x = 0.0 if name == 'a' else -0.0", "math.copysign(1, self.x) > 0"],
        ["", "", "self.x = [] if name == 'a' else ()", "isinstance(self.x, list)"],
        ["", "", "self.x = set() if name == 'a' else frozenset()", "isinstance(self.x, set)"],
        ["", "", "self.x = 2**80 + (name == 'a')", "self.x % 2 == 1"],
        ["class A: pass\nclass B: pass", "", "self.x = A() if name == 'a' else B()", "isinstance(self.x, A)"],
        ["class Tagged(list): pass", "self.x = Tagged()", "self.x.tag = name", "self.x.tag == 'a'"],
        ["class Slot: __slots__ = ['tag']", "self.x = Slot()", "self.x.tag = name", "self.x.tag == 'a'"],
        ["", "", "self.x = collections.defaultdict(int if name == 'a' else str)", "self.x[0] == 0"],
        ["", "", "self.x = collections.deque(maxlen=1 if name == 'a' else 2)", "self.x.maxlen == 1"],
        ["", "", "self.x = (lambda: True) if name == 'a' else (lambda: False)", "self.x()"],
        ["", "", "self.x = lambda: name", "self.x() == 'a'"],
        ["", "", "self.x = functools.partial(str, name)", "self.x() == 'a'"],
        ["", "", "self.x = ValueError(name)", "self.x.args[0] == 'a'"],
        ["", "self.x = ValueError()", "self.x.__cause__ = KeyError(name)", "self.x.__cause__.args[0] == 'a'"],
        ["", "", "self.x = re.compile(name)", "bool(self.x.match('a'))"],
        ["", "", "self.x = bytearray(name.encode())", "self.x == b'a'"],
    ];
    places.into_iter().for_each(assert_orders_are_told_apart);
}

#[test]
fn the_progress_of_an_iterator_or_a_cache() {
    let advance = "self.left == 2 and name == 'a' and next(self.x)";
    let places = [
        ["", "self.x = iter([0, 1])", advance, "next(self.x) == 1"],
        ["", "self.x = iter(range(2))", advance, "next(self.x) == 1"],
        ["", "self.x = iter({0: 0, 1: 0})", advance, "next(self.x) == 1"],
        ["", "self.x = iter('01')", advance, "next(self.x) == '1'"],
        ["", "self.x = reversed([1, 0])", advance, "next(self.x) == 1"],
        ["", "self.x = enumerate(itertools.repeat(0))", advance, "next(self.x)[0] == 1"],
        ["", "self.x = map(int, '01')", advance, "next(self.x) == 1"],
        ["", "self.x = itertools.count()", advance, "next(self.x) == 1"],
        ["", "self.x = itertools.cycle([0, 1])", advance, "next(self.x) == 1"],
        [
            "def f():\n  yield 0\n  yield 0\n  yield 1",
            "self.x = f(); next(self.x)",
            advance,
            "next(self.x) == 1",
        ],
        ["", "self.x = io.StringIO('01')", "self.x.seek(int(name == 'a'))", "self.x.read(1) == '1'"],
        ["", "self.x = queue.Queue()", "self.x.put(name)", "self.x.get() == 'a'"],
        [
            "box = []\n@functools.cache\ndef first(): return box[0]",
            "",
            "box.append(name); first(); box.clear()",
            "first() == 'a'",
        ],
    ];
    places.into_iter().for_each(assert_orders_are_told_apart);
}

/// Plants a bug in each of the two `variants` in turn. Both must be found, in `length` moves.
fn assert_both_fail(code: &str, variants: [&str; 2], scope_text: &str, length: usize) {
    for variant in variants {
        let check = check_alone(&code.replace("$bad", variant), scope_text);
        assert_eq!(shortest_failure(&check), Some(length), "{variant}:\n{code}");
    }
    assert!(failure(&check_alone(&code.replace("$bad", "neither"), scope_text)).is_none(), "{code}");
}

/// Whichever of the timers `a` and `b` fires first cancels the other, and calls `chosen`.
const ONE_OF_TWO: &str = "class Node:
    def request(self, r): pass
    def start(self, disk):
        assert disk.get('x') != '$bad'
        if not disk:
            set_timer('a', 10)
            set_timer('b', 10)
    async def timer(self, name):
        cancel_timer('a')
        cancel_timer('b')
        await self.chosen(name)
    async def chosen(self, name):
        ";

#[test]
fn a_local_of_a_coroutine() {
    let local = "await sleep(5); assert name != '$bad'";
    let operand = "box = [name]; del name; assert (box.pop(), await sleep(5))[0] != '$bad'";
    let position = "if name == 'a': del name; await sleep(5); assert '$bad' != 'a'
        else: del name; await sleep(5); assert '$bad' != 'b'";
    let exception = "try: raise KeyError(name)
        except KeyError as error: del name; await sleep(5); assert error.args[0] != '$bad'";

    // The caller must not keep the name either.
    let caller = ONE_OF_TWO.replace("await self.chosen(name)", "spawn(self.chosen(name))");
    for body in [local, operand, position, exception] {
        assert_both_fail(&format!("{caller}{body}"), ["a", "b"], "timeouts=any", 2);
    }
    assert_both_fail(&format!("{ONE_OF_TWO}{local}"), ["a", "b"], "timeouts=any", 2);
}

#[test]
fn an_unsynced_write() {
    // The timer fires, the node crashes and it restarts. The bad value survives only in a proper prefix of the writes.
    for body in [
        "write('x', name)",
        "write('x', name); write('x', 'c')",
        "write('x', name); write('x', 'c'); flush()",
    ] {
        let code = format!("{ONE_OF_TWO}{body}");
        assert_both_fail(&code, ["a", "b"], "timeouts=1; crashes=1", 3);
        assert!(failure(&check_alone(&code.replace("$bad", "a"), "timeouts=1")).is_none());
    }
}

#[test]
fn an_acknowledged_write_is_lost_unless_it_was_flushed() {
    let code = "class Node:
    def start(self, disk):
        self.value = disk.get('value')
    def request(self, r):
        if r['type'] == 'read':
            return reply(r, {'value': self.value})
        self.value = r['value']
        write('value', self.value)
        flush()
        reply(r)";
    let check = |code: &str| {
        let playback = started(program_run(code, &["workload=lin-kv", "nodes=1", "clients=1"]));
        finish(&playback, &scope("write c1 1 7; read c1 1; crashes=1"), Goal::FirstFailure)
    };

    assert!(failure(&check(code)).is_none());
    assert_eq!(shortest_failure(&check(&code.replace("flush()", "pass"))), Some(8));
}

#[test]
fn the_memory_of_an_invariant() {
    let code = "order = []
class Node:
    def request(self, r): pass
    def start(self, disk):
        self.fired, self.done = {'a': False, 'b': False}, False
        set_timer('a', 10)
        set_timer('b', 10)
    def timer(self, name):
        if name == 'check':
            self.done = True
            return
        self.fired[name] = True
        if all(self.fired.values()):
            set_timer('check', 10)
@invariant
def right_order(cluster):
    for node in cluster.values():
        order.extend([name for name in 'ab' if node.fired[name] and name not in order])
        assert not (node.done and order[0] == '$bad')";
    assert_both_fail(code, ["a", "b"], "timeouts=any", 3);
}

#[test]
fn a_later_deadline_can_fire_before_an_earlier_one() {
    let code = "class Node:
    async def start(self, disk):
        self.has_slept = False
        if me() == 'n1':
            spawn(self.nap())
            try:
                await rpc('n2', {'type': 'ping'}, timeout_ms=5000)
            except TimeoutError:
                assert self.has_slept
    async def nap(self):
        await sleep(50)
        self.has_slept = True
    def message(self, m):
        reply(m)";
    let playback = started(program_run(code, &["nodes=2", "clients=0"]));

    assert_eq!(shortest_failure(&finish(&playback, &scope("timeouts=1"), Goal::FirstFailure)), Some(1));
    assert!(failure(&finish(&playback, &scope("timeouts=0"), Goal::FirstFailure)).is_none());
}

#[test]
fn another_handler_can_run_during_an_awaited_flush() {
    let code = "class Node:
    def start(self, disk):
        self.count = 0
    async def request(self, r):
        id = self.count + 1
        write('count', id)
        await flush()
        self.count = id
        reply(r, {'id': id})";
    let check = |code: &str| {
        let playback = started(program_run(code, &["workload=unique-ids", "nodes=1", "clients=2"]));
        finish(&playback, &scope("generate c1; generate c2"), Goal::FirstFailure)
    };

    // Without crashes, only the await makes the syncs matter.
    let awaited = check(code);
    assert!(failure(&awaited).is_some());
    assert_eq!(awaited.granularity(), Granularity::Syncs);
    assert!(failure(&check(&code.replace("await ", ""))).is_none());
}

#[test]
fn an_invariant_that_only_a_crash_breaks_fails() {
    let code = "class Node:
    def request(self, r): pass
started = set()
@invariant
def nobody_leaves(cluster):
    started.update(cluster)
    return started == set(cluster)
";
    for nodes in ["nodes=1", "nodes=3"] {
        let playback = started(program_run(code, &[nodes, "clients=0"]));
        assert_eq!(shortest_failure(&finish(&playback, &scope("crashes=1"), Goal::FirstFailure)), Some(1));
    }
}

#[test]
fn a_value_that_a_label_cuts_short() {
    let code = "class Node:
    value = None
    def request(self, r):
        self.value = self.value or r.get('value')
        reply(r, {'value': self.value} if r['type'] == 'read' else {})";
    let playback = started(program_run(code, &["workload=lin-kv", "nodes=1", "clients=1"]));
    let requests = "write c1 1 the-same-first-words-1; write c1 1 the-same-first-words-2; read c1 1";

    assert_eq!(
        failure(&finish(&playback, &scope(requests), Goal::FirstFailure)).unwrap().guarantee,
        "linearizable"
    );
}
