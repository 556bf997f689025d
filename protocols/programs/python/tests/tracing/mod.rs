//! Tests the debugger's view of an event.

mod questions;
mod stepping;

use crate::support::AMPLE_LIMITS;
use python::trace::{Probe, Trace};
use python::{Error, Host, Location, Machine, Module, Program, Value, View};

const NETWORK: Module = Module {
    name: "network",
    source: "
def send(to, body):
    _host('send', to, body)
def rpc(to, body):
    _host('send', to, {**body, 'id': 1})
def fail(to, code):
    _host('send', to, {'type': 'error', 'code': code})
",
};

/// Accepts every call.
struct Obliging;

impl Host for Obliging {
    fn print(&mut self, _: &str, _: Location) -> Result<(), Error> {
        Ok(())
    }

    fn random(&mut self) -> u64 {
        0
    }

    fn call(&mut self, _: &mut Machine, _: &str, _: &[Value], _: Location) -> Result<Value, Error> {
        Ok(Value::None)
    }
}

/// A call of one of a program's functions. If it has a parameter, it gets `{"term": 2, "entries": [7, 8]}`.
struct Event {
    before: Machine,
    function: Value,
}

impl Event {
    fn load(source: &str) -> Machine {
        let program =
            Program::compile(source, &[NETWORK]).unwrap_or_else(|error| panic!("{error} in\n{source}"));
        let mut machine = Machine::new(&program, AMPLE_LIMITS);
        machine.run_top_level(&mut Obliging, "node").unwrap();
        machine
    }

    fn new(before: Machine, name: &str) -> Option<Self> {
        Some(Self { function: before.global("node", name)?, before })
    }

    /// Returns the machine afterwards. An exception is part of what is traced.
    fn run(&self, probe: Option<Probe>) -> Machine {
        let mut machine = self.before.clone();
        machine.begin_event(AMPLE_LIMITS);
        if let Some(probe) = probe {
            machine.attach(probe);
        }
        let mut arguments = Vec::new();
        if let View::Function { parameters: 1, .. } = machine.view(self.function) {
            let [term, entries] = ["term", "entries"].map(|key| machine.new_str(key).unwrap());
            let items = machine.new_list(vec![Value::Int(7), Value::Int(8)]).unwrap();
            arguments.push(machine.new_dict(&[(term, Value::Int(2)), (entries, items)]).unwrap());
        }
        _ = machine.call(&mut Obliging, self.function, &arguments);
        machine
    }

    fn replay(&self) -> impl Fn(Probe) -> Probe {
        |probe| self.run(Some(probe)).detach()
    }

    fn trace(&self) -> Trace {
        Trace::record(&self.replay()).unwrap()
    }
}

/// Writes a value as `show` in `settrace.py` does.
fn show(machine: &Machine, value: Value, depth: u32) -> String {
    let Some(depth) = depth.checked_sub(1) else { return "?".to_owned() };
    let inner = |value| show(machine, value, depth);
    let join = |parts: Vec<String>| parts.join(",");
    match machine.view(value) {
        View::None => "None".to_owned(),
        View::Bool(truth) => if truth { "True" } else { "False" }.to_owned(),
        View::Int(number) => number.to_string(),
        View::Str(text) => format!("'{}'", text.replace(' ', "_")),
        View::List(items) | View::Tuple(items) => {
            format!("[{}]", join(items.iter().map(|&it| inner(it)).collect()))
        }
        View::Dict(entries) => {
            format!(
                "{{{}}}",
                join(entries.iter().map(|&(key, it)| format!("{}:{}", inner(key), inner(it))).collect())
            )
        }
        View::Instance { class, fields } if class.starts_with(char::is_uppercase) => {
            format!(
                "{class}({})",
                join(fields.iter().map(|&(name, it)| format!("{name}:{}", inner(it))).collect())
            )
        }
        _ => "?".to_owned(),
    }
}
