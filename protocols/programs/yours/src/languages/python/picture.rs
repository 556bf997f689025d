//! Calls a function that draws a picture. Like an invariant, it runs on a machine of its own, which has a copy of each node.

use super::host::{DetachedHost, node_name};
use super::invariants::ReadableAttributes;
use super::{MAX_ERROR_CHARS, PythonNode, PythonProgram, python_limits, snapshot};
use crate::actors::limits::EVENT_LIMITS_AT_RUN_START;
use crate::languages::rhai as lang;
use python::{Error, Limits, Machine, Value, View};
use sim::ActorId;
use sim::environment::groups::Groups;
use std::ops::RangeInclusive;
use text::shorten;

/// A picture is redrawn in every frame.
const MAX_STEPS: u64 = 50_000;

impl PythonProgram {
    /// Calls the global function `name` with a dictionary of the running nodes, and returns its result or why there is none.
    pub fn call_with_cluster(
        &self,
        name: &str,
        nodes: &[(ActorId, &PythonNode)],
        node_count: u16,
        groups: &Groups,
    ) -> Result<lang::Value, String> {
        let shown = shorten::to_fit(name, 40);
        let function = self.global(name).ok_or_else(|| format!("the program has no function “{shown}”"))?;

        let mut machine = self.machine.clone();
        let mut host = DetachedHost::for_invariants(node_count, groups.clone());
        machine.begin_event(Limits { max_steps: MAX_STEPS, ..python_limits(EVENT_LIMITS_AT_RUN_START) });

        let readable = ReadableAttributes::of(&self.source, &[name]);
        let result = self
            .copy_cluster(&mut machine, &mut host, nodes, &readable)
            .and_then(|cluster| machine.call(&mut host, function, &[cluster]));
        match result {
            Ok(value) => Ok(snapshot::small_value(&machine, value)),
            Err(error) => {
                let reason = shorten::to_fit(&self.error(&error, 1).text, MAX_ERROR_CHARS);
                Err(format!("“{shown}” failed: {}", reason.trim_end_matches('.')))
            }
        }
    }

    fn copy_cluster(
        &self,
        machine: &mut Machine,
        host: &mut DetachedHost,
        nodes: &[(ActorId, &PythonNode)],
        readable: &ReadableAttributes,
    ) -> Result<Value, Error> {
        let mut cluster = Vec::new();
        for (id, node) in nodes {
            let mut attributes = node.attributes();
            attributes.retain(|(name, _)| readable.contains(name));
            let copy = node.copy_into(machine, host, self, &attributes)?;
            cluster.push((node_name(machine, &self.node_names, *id)?, copy));
        }
        machine.new_json_object(&cluster)
    }

    /// The lines of the global function `name`.
    pub fn lines_of_function(&self, name: &str) -> Option<RangeInclusive<u32>> {
        let View::Function { line, .. } = self.machine.view(self.global(name)?) else { return None };
        let rest = self.source.lines().skip(line as usize);
        let body = rest.take_while(|text| text.is_empty() || text.starts_with([' ', '\t', ')']));
        Some(line..=line + body.count() as u32)
    }
}
