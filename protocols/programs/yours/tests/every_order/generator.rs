//! Generates small programs and scopes. Every run ends, because a handler starts only handlers of a later stage.

use super::{program_run, scope, started};
use run::search::every_order::Scope;
use run::{Playback, Run};
use sim::command::moves::{Granularity, ModeCommand};
use sim::environment::random::{KeyedRng, RandomPurpose};
use std::fmt;

/// Values are below 3, so that many orders reach the same state.
const TEMPLATE: &str = "total = 0
class Node:
    def start(self, disk):
        self.x = disk.get('x', 0)
        self.y = len(disk.get('log', [])) % 3
        self.table = {}
        self.front, self.back = [0], [0]
    def value(self):
        return $value
    async def request(self, r):
        global total
        v = r.get('value', int(r['src'][1:]))
        $request
        $respond
    async def message(self, m):
        global total
        v = m['v']
        if m['type'] == 'first':
            $first
        else:
            $last
        if m['type'] == 'ask':
            reply(m, {'v': self.value()})
    def timer(self, name):
        global total
        v = len(name)
        $timer
";

const VALUES: &[&str] = &[
    "self.x",
    "self.x",
    "(self.x + self.y) % 3",
    "(self.x + total) % 3",
    "next(iter(self.table), self.x)",
    "(self.x + self.back[0]) % 3",
];

const UPDATES: &[&str] = &[
    "self.x = v % 3",
    "self.x = (2 * self.x + v) % 3",
    "self.x = max(self.x, v % 3)",
    "self.y = (self.y + 1) % 3",
    "total = (2 * total + v) % 3",
    "self.table[v % 3] = True",
    "self.back = self.front if v % 2 else list(self.front)",
    "self.front[0] = v % 3",
    "self.x = v % 3; write('x', self.x)",
    "self.x = v % 3; write('x', self.x); flush()",
    "disk_append('log', v); write('x', v % 3)",
    "cancel_timer('t')",
];

const SENDS: &[&str] = &[
    "send(others()[0], {'type': 'last', 'v': v})",
    "send(others()[-1], {'type': 'last', 'v': self.value()})",
    "if self.value() != 1: send('n1', {'type': 'last', 'v': v + 1})",
];

const TIMERS: &[&str] = &["set_timer('t', 20)", "set_timer('t' * (v % 2 + 1), 40)"];

const WAITS: &[&str] = &[
    "send(others()[0], {'type': 'first', 'v': v})",
    "send(others()[0], {'type': 'first', 'v': v})",
    "old = self.x; await sleep(30); self.x = (old + v) % 3",
    "write('x', v % 3); await flush(); self.x = v % 3",
    "try: self.x = (await rpc(others()[0], {'type': 'ask', 'v': v}, timeout_ms=60))['v']
        except TimeoutError: self.y = 2",
];

/// The workload, how the program responds, and the lists of requests to choose from.
const WORKLOADS: &[(&str, &str, &[&str])] = &[
    (
        "unique-ids",
        "reply(r, {'id': f\"{r['src']}-{r['msg_id']}-{self.value()}\"})",
        &["generate c1; generate c2", "generate c1; generate c1", "generate c1; generate c3"],
    ),
    (
        "unique-ids",
        "if self.y < 2: reply(r, {'id': f'{me()}-{self.value()}'})",
        &["generate c1; generate c3", "generate c2; generate c2", "generate c1"],
    ),
    (
        "lin-kv",
        "if r['type'] == 'write': self.x = v\n        reply(r, {'value': self.value() or None} if r['type'] == 'read' else {})",
        &["write c1 1 1; read c3 1", "write c1 1 2; read c1 1", "write c1 1 1; read c2 1"],
    ),
    (
        "lock",
        "fail(r, 11, 'taken') if self.value() == 1 else reply(r)",
        &["acquire c1; acquire c3", "acquire c1; acquire c2", "acquire c1; release c1"],
    ),
];

const INVARIANTS: &[&str] = &[
    "",
    "",
    "",
    "@invariant\ndef apart(cluster):\n    return [node.x for node in cluster.values()] != [2, 1]",
    "seen = {}\n@invariant\ndef never_falls(cluster):\n    for id, node in cluster.items():
        assert node.x or seen.get(id) != 2\n        seen[id] = node.x",
];

const FAULTS: &[&str] = &[
    "timeouts=0",
    "timeouts=1",
    "timeouts=1",
    "timeouts=2",
    "losses=1",
    "duplicates=1",
    "crashes=1",
    "crashes=1",
    "losses=1; timeouts=1",
];

/// A program, its workload and a scope.
pub struct Case {
    seed: u64,
    pub code: String,
    workload: &'static str,
    pub scope: Scope,
    pub random: KeyedRng,
}

pub fn pick<'a, T>(items: &'a [T], random: &mut KeyedRng) -> &'a T {
    &items[usize::try_from(random.random_below(items.len() as u64)).unwrap()]
}

impl Case {
    pub fn new(seed: u64) -> Self {
        let mut random = KeyedRng::new(seed, RandomPurpose::Workload, 0, 0, 0);
        let (workload, respond, requests) = *pick(WORKLOADS, &mut random);
        let mut code =
            TEMPLATE.replace("$value", pick::<&str>(VALUES, &mut random)).replace("$respond", respond);

        let handlers: [(&str, usize, &[&[&str]]); 4] = [
            ("$request", 8, &[UPDATES, SENDS, TIMERS, WAITS, WAITS, WAITS]),
            ("$first", 12, &[UPDATES, SENDS, TIMERS]),
            ("$timer", 8, &[UPDATES, SENDS]),
            ("$last", 12, &[UPDATES]),
        ];
        for (placeholder, indent, kinds) in handlers {
            let update = pick(UPDATES, &mut random);
            let action = pick::<&str>(pick::<&[&str]>(kinds, &mut random), &mut random);
            let lines = if random.random_below(2) == 0 { [*update, *action] } else { [*action, *update] };
            code = code.replace(placeholder, &lines.join(&format!("\n{}", " ".repeat(indent))));
        }
        code.push_str(pick::<&str>(INVARIANTS, &mut random));

        let scope = scope(&format!("{}; {}", pick(requests, &mut random), pick(FAULTS, &mut random)));
        Self { seed, code, workload, scope, random }
    }

    /// Two nodes, so c1 and c3 share n1.
    pub fn run(&self) -> Run {
        program_run(&self.code, &[&format!("workload={}", self.workload), "nodes=2", "clients=3"])
    }

    /// The start of the run, in move mode. Nodes are so slow that any move can overtake a message to oneself.
    pub fn board(&self) -> Playback {
        let mut run = self.run();
        run.parameters.assign("processing_time=10ms").unwrap();
        let mut playback = started(run);
        playback.issue_command(ModeCommand::On(Granularity::Plain).into()).unwrap();
        playback
    }
}

impl fmt::Display for Case {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "seed {}, {}, “{}”\n{}", self.seed, self.workload, self.scope, self.code)
    }
}
