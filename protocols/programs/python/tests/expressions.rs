//! Expressions that a debugger evaluates on a running machine.

use python::{ErrorKind, EvaluationError, Expression, Limits, Machine, Program, Value, View};

use crate::support::{NODE_LIMITS, Recorder};

const PROGRAM: &str = r#"
import json, re
from collections import defaultdict
LIMIT = 2
calls = 0

class Node:
    def __init__(self):
        self.log = [{"term": 1}, {"term": 3}]
        self.votes = defaultdict(int)
        self.ids = iter([1, 2])

    @property
    def last(self):
        return self.log[-1]

    def term_at(self, index):
        return self.log[index]["term"]

    def count(self):
        global calls
        calls += 1

    def grow(self):
        self.log += [{"term": term} for term in range(20_000)]
"#;

fn start() -> (Machine, Value) {
    let mut machine = Machine::new(&Program::compile(PROGRAM, &[]).unwrap(), NODE_LIMITS);
    machine.run_top_level(&mut Recorder::default(), "node").unwrap();
    let class = machine.global("node", "Node").unwrap();
    let node = machine.call(&mut Recorder::default(), class, &[]).unwrap();
    (machine, node)
}

fn evaluate(expression: &mut Expression, machine: &Machine, node: Value) -> Result<String, EvaluationError> {
    let variables = [("self", node), ("LIMIT_OF_A_LOCAL", Value::Int(7)), ("calls", Value::Int(9))];
    let (host, limits) = (&mut Recorder::default(), Limits { max_steps: 200_000, ..NODE_LIMITS });
    let (mut copy, value) = expression.evaluate(machine, "node", &variables, host, limits)?;
    let text = copy.call(host, copy.global("builtins", "repr").unwrap(), &[value]).unwrap();
    let View::Str(text) = copy.view(text) else { panic!("repr returns a string") };
    Ok(text.to_owned())
}

fn value_of(source: &str) -> Result<String, EvaluationError> {
    let (machine, node) = start();
    evaluate(&mut Expression::parse(source).unwrap(), &machine, node)
}

#[test]
fn an_expression_sees_its_variables_the_module_and_the_built_ins() {
    let (machine, node) = start();
    for (source, expected) in [
        (" self.term_at(0) + self.last['term']", "4"),
        ("LIMIT, LIMIT_OF_A_LOCAL, calls", "(2, 7, 9)"),
        ("[unheard_of['term'] for unheard_of in self.log if unheard_of['term'] > LIMIT]", "[3]"),
        ("(entry['term'] * LIMIT for entry in self.log)", "[2, 6]"),
        ("self.last.keys()", "['term']"),
        ("f'{len(self.log):>3} brand new entries'", "'  2 brand new entries'"),
        ("sorted(self.log, key=lambda zzz: -zzz['term'], reverse=False)[0]", "{'term': 3}"),
        ("len((lambda qqq: lambda: qqq)(1).__closure__)", "1"),
        ("'xyzzy' == 'xy' + 'zzy', {'xy' + 'zzy': divmod(7, 2)}['xyzzy']", "(True, (3, 1))"),
        ("(LIMIT := 5) + LIMIT", "10"),
        ("re.match('a+', 'aab').group(), json.dumps(self.last)", "('aa', '{\"term\": 3}')"),
    ] {
        let value = evaluate(&mut Expression::parse(source).unwrap(), &machine, node);
        assert_eq!(value.as_deref(), Ok(expected), "{source}");
    }
    let mut condition = Expression::parse("self.log").unwrap().into_condition();
    assert_eq!(evaluate(&mut condition, &machine, node).as_deref(), Ok("True"));
}

#[test]
fn an_expression_with_new_names_still_works_after_the_heap_has_grown() {
    let (mut machine, node) = start();
    let mut expression = Expression::parse("('never seen before', self.log[-1])").unwrap();
    assert_eq!(evaluate(&mut expression, &machine, node).unwrap(), "('never seen before', {'term': 3})");
    machine.call_method(&mut Recorder::default(), node, "grow", &[]).unwrap();
    assert_eq!(evaluate(&mut expression, &machine, node).unwrap(), "('never seen before', {'term': 19999})");
}

#[test]
fn a_change_of_state_is_refused_and_does_not_reach_the_machine() {
    let (machine, node) = start();
    for source in [
        "self.log.pop()",
        "self.last.update(term=4)",
        "self.votes['n1']",
        "self.count()",
        "next(self.ids)",
        "setattr(self, 'other', 1)",
        "self.log.clear() or 1 / 0",
    ] {
        let value = evaluate(&mut Expression::parse(source).unwrap(), &machine, node);
        assert_eq!(value, Err(EvaluationError::Mutates), "{source}");
    }
    let mut state = Expression::parse("self.log, len(self.votes), self.last.setdefault('term', 0)").unwrap();
    assert_eq!(evaluate(&mut state, &machine, node).unwrap(), "([{'term': 1}, {'term': 3}], 0, 3)");
}

#[test]
fn an_expression_is_metered_and_reports_its_exceptions() {
    for (source, kind) in [
        ("sum(1 for _ in iter(int, 1))", ErrorKind::Limit),
        ("iter(int, 1)", ErrorKind::Limit),
        ("[0] * 10**9", ErrorKind::Limit),
        ("self.log[5]", ErrorKind::Exception),
        ("_host('send')", ErrorKind::Exception),
    ] {
        let value = value_of(source);
        assert!(
            matches!(&value, Err(EvaluationError::Failed(error)) if error.kind == kind),
            "{source}: {value:?}"
        );
    }
}

#[test]
fn only_an_expression_parses() {
    for source in ["", "self.x = 1", "self.x += 1", "1; 2", "import os", "self.", "await x", "yield"] {
        assert_eq!(
            Expression::parse(source).err().map(|error| error.kind),
            Some(ErrorKind::Syntax),
            "{source}"
        );
    }
}
