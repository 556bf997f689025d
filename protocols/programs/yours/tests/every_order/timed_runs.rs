//! Whenever a timed run within a scope violates a safety guarantee, the check of that scope fails or refuses.
//!
//! The programs are generated, and the timed runs know nothing of moves.

use run::search::every_order::{Answer, Check, Options};
use run::{Playback, Run};
use sim::command::parse_command;
use sim::environment::random::{KeyedRng, RandomPurpose};
use sim::lab::code::ProgramSource;
use sim::{RunPosition, Span, Time, TimedCommand, Trace, TraceRecorder};
use testkit::pick_by_test_depth;

/// Each node hands out the numbers of a counter. A request passes through two hops, and so may overlap with another.
const TEMPLATE: &str = "class Node:
    def start(self, disk):
        self.count = disk.get('count', 0)
        self.epoch = 0
        self.open = 0
        self.timed = []
        $start
    async def request(self, r):
        self.open += 1
        v = self.count + 1
        $update
        await self.first_hop({'r': r, 'v': v})
    async def first_hop(self, job):
        then = 'second_hop'
        $first
    async def second_hop(self, job):
        then = 'finish'
        $second
    async def finish(self, job):
        v = job['v']
        self.count = max(self.count, v)
        self.open -= 1
        $random
        reply(job['r'], {'id': $id})
    async def message(self, m):
        if m['type'] == 'bounce':
            send(m['src'], {**m, 'type': 'hop'})
        else:
            await getattr(self, m['then'])(m['job'])
    async def timer(self, name):
        if self.timed:
            then, job = self.timed.pop(0)
            await getattr(self, then)(job)
";

const STARTS: &[&str] =
    &["pass", "self.epoch = disk.get('epoch', 0) + 1; write('epoch', self.epoch); flush()"];

const UPDATES: &[&str] = &[
    "pass",
    "self.count = v",
    "self.count = v; write('count', v)",
    "self.count = v; write('count', v); flush()",
    "write('count', v); flush()",
];

const HOPS: &[&str] = &[
    "await getattr(self, then)(job)",
    "await getattr(self, then)(job)",
    "send(me(), {'type': 'hop', 'then': then, 'job': job})",
    "send(me(), {'type': 'hop', 'then': then, 'job': job})",
    "flush(); send(me(), {'type': 'hop', 'then': then, 'job': job})",
    "await flush(); await getattr(self, then)(job)",
];

/// Hops that take longer, and multiply the states.
const SLOW_HOPS: &[&str] = &[
    "send(others()[0], {'type': 'bounce', 'then': then, 'job': job})",
    "self.timed.append((then, job)); set_timer(job['r']['src'], random.randint(0, 9))",
];

const RANDOM_USES: &[&str] = &[
    "if random.random() < 0.5: v = 1",
    "if isinstance(random.randint(1, 2), int): v = 1",
    "try: v = json.loads(json.dumps([random.randint(1, 2)]))[0]\n        except Exception: pass",
];

const IDS: &[&str] = &["f'{me()}-{self.epoch}-{v}'", "f\"{job['r']['src']}-{job['r']['msg_id']}\""];

const INVARIANTS: &[&str] = &[
    "def one_at_a_time(cluster):\n    assert sum(node.open > 0 for node in cluster.values()) <= 1",
    "def no_overlap(cluster):\n    assert all(node.open <= 1 for node in cluster.values())",
    "def never_falls(cluster):\n    for id, node in cluster.items():
        assert node.count >= seen.get(id, 0)\n        seen[id] = node.count",
    "def new_epoch(cluster):\n    for id in nodes():
        if id not in cluster: seen[id, 'old'] = seen.get(id)
        else: seen[id] = cluster[id].epoch or None; assert not seen[id] or seen[id] != seen.get((id, 'old'))",
    "def stays_up(cluster):\n    seen.update(dict.fromkeys(cluster))\n    assert len(cluster) == len(seen)",
];

/// c1 and c3 use n1, and c2 uses n2.
const CLIENTS: &[[&str; 2]] = &[["c1", "c3"], ["c1", "c3"], ["c1", "c2"], ["c1", "c1"]];

struct Case {
    code: String,
    processing_time: &'static str,
    run: Run,
    clients: [&'static str; 2],
    has_timers: bool,
    has_crash: bool,
    random: KeyedRng,
}

fn pick<T: Copy>(items: &[T], random: &mut KeyedRng) -> T {
    items[usize::try_from(random.random_below(items.len() as u64)).unwrap()]
}

/// The latency is fixed, so that the times of the commands decide which events meet.
fn new_run(code: &str, processing_time: &str) -> Run {
    let mut run = Run::new(&yours::LAB);
    run.parameters.set_code(Some(ProgramSource::new(code)));
    let settings =
        "workload=unique-ids nodes=2 clients=3 load=off timeout=10s latency_min=10ms latency_max=10ms";
    for setting in settings.split(' ') {
        run.parameters.assign(setting).unwrap();
    }
    run.parameters.assign(&format!("processing_time={processing_time}")).unwrap();
    run
}

impl Case {
    fn new(seed: u64) -> Self {
        let mut random = KeyedRng::new(seed, RandomPurpose::Workload, 0, 0, 0);
        let second_hops = if random.random_below(5) == 0 { SLOW_HOPS } else { HOPS };
        let random_uses = if random.random_below(6) == 0 { RANDOM_USES } else { &["pass"] };

        let mut code = TEMPLATE.to_owned();
        for (placeholder, choices) in [
            ("$start", STARTS),
            ("$update", UPDATES),
            ("$first", HOPS),
            ("$second", second_hops),
            ("$random", random_uses),
            ("$id", IDS),
        ] {
            code = code.replace(placeholder, pick(choices, &mut random));
        }
        if random.random_below(2) == 0 {
            code += &format!("seen = {{}}\n@invariant\n{}\n", pick(INVARIANTS, &mut random));
        }

        for module in ["json", "random"] {
            if code.contains(module) {
                code = format!("import {module}\n{code}");
            }
        }

        let processing_time = pick(&["0s", "20us", "20us", "3ms"], &mut random);
        Self {
            run: new_run(&code, processing_time),
            processing_time,
            clients: pick(CLIENTS, &mut random),
            has_timers: code.contains("set_timer"),
            has_crash: random.random_below(3) == 0,
            code,
            random,
        }
    }

    /// Each request sets at most one timer, and no client gives up within a timed run.
    fn scope(&self) -> String {
        let [first, second] = self.clients;
        let timeouts = if self.has_timers { 2 } else { 0 };
        format!(
            "generate {first}; generate {second}; timeouts={timeouts}; crashes={}",
            u8::from(self.has_crash)
        )
    }

    fn timed_commands(&mut self) -> Vec<TimedCommand> {
        let random = &mut self.random;
        let first_request = 20_000;
        let second_request = first_request + pick(&[0, 0, 10, 1_000, 3_000, 12_000, 60_000], random);
        let mut commands = vec![
            (first_request, format!("generate {}", self.clients[0])),
            (second_request, format!("generate {}", self.clients[1])),
        ];

        // The crash hits the start of the node, or the first request, or comes after it.
        if self.has_crash {
            let crash =
                pick(&[0, 30_000, 30_000, 55_000], random) + pick(&[10, 30, 500, 2_000, 5_000], random);
            commands.push((crash, "crash n1".to_owned()));
            commands.push((crash + pick(&[1, 5_000], random), "restart n1".to_owned()));
        }

        let timed = |(micros, text): &(u64, String)| {
            TimedCommand::new(
                RunPosition::at(Time::ZERO + Span::micros(*micros)),
                parse_command(text).unwrap(),
            )
        };
        commands.iter().map(timed).collect()
    }

    /// Plays a timed run, and describes it if it violates a guarantee. It ends before any guarantee's deadline.
    fn timed_violation(&mut self) -> Option<String> {
        let mut run = self.run.clone();
        run.seed = self.random.random_below(1 << 40);
        run.commands = self.timed_commands();
        run.sort_commands();

        let mut trace = Trace::default();
        let end = RunPosition::end_of(Time::millis(500));
        run.lab().start(run.simulator_setup()).advance(
            end,
            u64::MAX,
            &mut TraceRecorder::for_trace(&mut trace),
        );

        let commands =
            Vec::from_iter(run.commands.iter().map(|timed| format!("{} {}", timed.at, timed.command)));
        Some(format!("{} (seed {}, {commands:?})", trace.violations.first()?.sentence, run.seed))
    }

    fn check(&self) -> Answer {
        let mut playback = Playback::new(self.run.clone());
        playback.jump_to(RunPosition::START);
        match Check::new(&playback, &self.scope().parse().unwrap(), Options::default()) {
            Ok(mut check) => {
                while !check.advance(10_000) {}
                check.answer().unwrap().clone()
            }
            Err(refusal) => Answer::Refused(refusal),
        }
    }
}

#[test]
fn a_violation_in_a_timed_run_is_never_proved_impossible() {
    let seeds: u64 = pick_by_test_depth(60, 3_000);
    let mut confirmed = 0;
    let mut refused = 0;
    let mut proved = 0;

    for seed in 0..seeds {
        let mut case = Case::new(seed);
        let violation = (0..pick_by_test_depth(16, 60)).find_map(|_| case.timed_violation());
        let answer = case.check();
        let context = format!(
            "case {seed}, “{}”, processing_time={}\n{}",
            case.scope(),
            case.processing_time,
            case.code
        );

        match (&answer, violation) {
            (Answer::Fails(_), violation) => confirmed += u64::from(violation.is_some()),
            (Answer::Refused(refusal), _) => {
                let has_reason = RANDOM_USES.iter().any(|line| case.code.contains(line));
                assert!(has_reason, "needlessly refused: {refusal}\n{context}");
                refused += 1;
            }
            (Answer::NoOrderFails, None) => proved += 1,
            (_, violation) => {
                panic!("the answer is {answer:?}, and a timed run has {violation:?}\n{context}")
            }
        }
    }

    let counts = format!(
        "of {seeds} cases, {confirmed} violate in both, {proved} are proved and {refused} are refused"
    );
    println!("{counts}");
    assert!(confirmed >= seeds / 6 && proved >= seeds / 4 && refused >= seeds / 20, "{counts}");
}
