//! The embedder's interface: host functions, views, copies, clones and garbage collection.

use std::panic::{RefUnwindSafe, UnwindSafe};

use python::{Error, ErrorKind, Machine, Module, Program, Usage, Value, View};

use crate::support::{AMPLE_LIMITS, NODE_LIMITS, Recorder, programs};

const API: Module = Module { name: "api", source: "def host(name): return _host(name)" };

#[derive(Clone)]
struct Node {
    machine: Machine,
    state: Value,
    host: Recorder,
}

impl Node {
    fn new() -> Self {
        let program = Program::compile(include_str!("data/node.py"), &[API]).unwrap();
        let (mut machine, mut host) = (Machine::new(&program, NODE_LIMITS), Recorder::default());
        machine.run_top_level(&mut host, "node").unwrap();
        let state = machine.call(&mut host, machine.global("node", "Node").unwrap(), &[]).unwrap();
        Self { machine, state, host }
    }

    fn event(&mut self, method: &str, args: &[Value]) -> Result<Value, Error> {
        self.machine.begin_event(NODE_LIMITS);
        let result = self.machine.call_method(&mut self.host, self.state, method, args)?;
        self.machine.end_event(&[self.state, result]).map(|()| result)
    }

    fn play(&mut self, events: usize) -> Vec<Usage> {
        (0..events).map(|_| self.event("tick", &[]).map(|_| self.machine.usage()).unwrap()).collect()
    }

    fn field(&self, name: &str) -> View<'_> {
        self.machine.view(self.machine.attribute(self.state, name).unwrap())
    }
}

fn keyframe<T: Clone + Send + Sync + UnwindSafe + RefUnwindSafe>(value: &T) -> T {
    value.clone()
}

#[test]
fn a_clone_replays_exactly_and_cloning_changes_nothing() {
    let (mut original, mut never_cloned) = (Node::new(), Node::new());
    original.play(300);
    let mut rewound = keyframe(&original);
    let usage = original.play(700);
    assert_eq!(rewound.field("term"), View::Int(300));
    assert_eq!(rewound.play(700), usage);
    assert_eq!(never_cloned.play(1000)[300..], usage);
    assert_eq!([&rewound.host.output, &never_cloned.host.output], [&original.host.output; 2]);
}

#[test]
fn garbage_cycles_are_collected_but_growing_state_is_limited() {
    let mut node = Node::new();
    let allocated: u64 = node.play(5000).iter().map(|usage| usage.allocated_bytes).sum();
    assert!(allocated > NODE_LIMITS.max_live_bytes && (1..20_000).contains(&node.machine.live_bytes()));
    let error = (0..60).find_map(|_| node.event("hoard", &[]).err()).unwrap();
    assert_eq!(error.summary(), "too large: the program's state holds at most 4 MB");
}

#[test]
fn a_copy_keeps_classes_enum_members_cycles_and_suspended_coroutines() {
    let mut source = Node::new();
    let mut checker = source.clone();
    source.play(5);
    let parcel = source.machine.export(source.state);
    source.play(1);
    checker.state = checker.machine.import(&parcel).unwrap();
    assert_eq!(checker.event("is_intact", &[]), Ok(Value::Bool(true)));
    checker.play(3);
    assert_eq!([source.field("term"), checker.field("term")], [View::Int(6), View::Int(8)]);
}

#[test]
fn values_can_be_built_and_viewed() {
    let mut node = Node::new();
    assert_eq!(node.field("role"), View::Enum { class: "Role", name: "LEADER", value: Value::Int(1) });
    assert_eq!([node.field("recent"), node.field("votes")], [View::Deque(vec![]), View::Dict(vec![])]);
    assert!(
        matches!(node.field("me"), View::Instance { class: "Node", fields } if fields[0] == ("term", Value::Int(0)))
    );
    assert!(matches!(node.field("count"), View::Function { parameters: 1, is_async: true, .. }));
    let machine = &mut node.machine;
    let (text, big) = (machine.new_str("milk").unwrap(), machine.new_int("18446744073709551616").unwrap());
    let (tuple, list) = (machine.new_tuple(vec![text]).unwrap(), machine.new_list(vec![big]).unwrap());
    let dict = machine.new_dict(&[(text, Value::None), (tuple, list)]).unwrap();
    let shown = machine.call(&mut node.host, machine.global("builtins", "repr").unwrap(), &[dict]).unwrap();
    assert_eq!(machine.view(shown), View::Str("{'milk': None, ('milk',): [18446744073709551616]}"));
    assert_eq!(
        machine.new_dict(&[(list, list)]).unwrap_err().summary(),
        "TypeError: unhashable type: 'list'"
    );
}

#[test]
fn a_host_function_sees_the_learners_line_and_can_raise_or_abort() {
    let mut node = Node::new();
    node.machine.record_coverage();
    let error =
        node.machine.call(&mut node.host, node.machine.global("node", "use_host").unwrap(), &[]).unwrap_err();
    assert_eq!(node.host.output, "use_host:13\nValueError('no such node')\n");
    assert_eq!((error.kind, error.line), (ErrorKind::Limit, 13));
    assert_eq!(Vec::from_iter(node.machine.take_coverage()), [11, 12, 13, 14, 15]);
}

/// Runs `source` with or without recording, and returns the machine and what the program printed.
fn run_recording(source: &str, is_recording: bool) -> (Machine, String) {
    let (mut machine, mut host) =
        (Machine::new(&Program::compile(source, &[]).unwrap(), AMPLE_LIMITS), Recorder::default());
    if is_recording {
        machine.record_coverage();
    }
    machine.run_top_level(&mut host, "__main__").unwrap();
    (machine, host.output)
}

#[test]
fn recording_changes_neither_a_programs_output_nor_its_cost() {
    for (path, source) in
        testkit::every_nth_unless_deep(["tests/language", "tests/corpus"].into_iter().flat_map(programs), 5)
    {
        let [plain, recorded] =
            [false, true].map(|it| run_recording(&source, it)).map(|it| (it.0.usage(), it.1));
        assert_eq!(plain.0, recorded.0, "{}", path.display());
        assert!(plain.1 == recorded.1, "{}", path.display());
    }
}

#[test]
fn an_event_that_changes_nothing_leaves_no_garbage_but_its_roots_survive() {
    let source = "kept = []\ndef make(n): return [[n]]\ndef keep(n): kept.append(make(n))\ndef show(x): print(kept, x)";
    let mut machine = Machine::new(&Program::compile(source, &[]).unwrap(), NODE_LIMITS);
    let mut host = Recorder::default();
    machine.run_top_level(&mut host, "node").unwrap();
    machine.end_event(&[]).unwrap();
    let mut event = |name, argument, root: Option<Value>| {
        machine.begin_event(NODE_LIMITS);
        let result = machine.call(&mut host, machine.global("node", name).unwrap(), &[argument]).unwrap();
        machine.end_event(&[root.unwrap_or(result)]).map(|()| result).unwrap()
    };
    let root = event("make", Value::Int(1), None);
    event("keep", Value::Int(2), Some(root));
    let addresses = [3, 4].map(|number| event("make", Value::Int(number), Some(root)));
    assert_eq!(addresses[0], addresses[1]);
    event("show", root, Some(root));
    assert_eq!(host.output, "[[[2]]] [[1]]\n");
}
