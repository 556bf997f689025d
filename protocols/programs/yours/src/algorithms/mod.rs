//! The textbook algorithms: labs that are defined by three text files instead of by Rust code.
//!
//! Each [`Algorithm`] is a [`sim::Lab`] with its own settings, potholes, requests and guarantees, but all of them run this crate's
//! protocol. `web/manual/algorithms.md` describes the files. An assignment can define such a lab too ([`own`]).

pub(crate) mod assumptions;
pub(crate) mod client;
mod definition;
pub(crate) mod errors;
mod exercises;
pub(crate) mod history;
mod lab;
pub(crate) mod monitor;
pub mod own;
mod registry;

pub use errors::undefined_names;
pub use exercises::node_exercises;

use self::errors::WorkloadError;
use crate::languages::program::Program;
use crate::languages::python::WorkloadScript;
use serde_json::Value as Json;
use sim::lab::code::ProgramError;
use sim::lab::{Invariant, Pothole};
use sim::names::Name;
use sim::prelude::*;
use sim::rules::RuleCard;
use sim::{Parameter, ParameterValue, ProgramSource};
use std::sync::{OnceLock, PoisonError, RwLock};
use text::shorten;

/// The [family](LabDescription::family) of every algorithm.
pub const FAMILY: &str = "textbook";

/// The ID of every lab that an assignment defines.
pub const OWN_LAB_ID: &str = "own";

/// Two IDs of guarantees that differ by at most this many edits are taken to mean the same one.
const MAX_TYPO_EDITS: usize = 2;

/// Every algorithm that has been loaded, so that a run's parameters can be traced back to theirs.
static LOADED: RwLock<Vec<&'static Algorithm>> = RwLock::new(Vec::new());

/// The contents of an algorithm's files.
#[derive(Clone, Copy, Debug)]
pub struct Files {
    /// A header followed by a rule card.
    pub definition: &'static str,
    pub program: &'static str,
    pub workload: &'static str,
}

/// A lab whose nodes run one textbook algorithm.
pub struct Algorithm {
    about: &'static LabDescription,
    files: Files,
    /// The text that travels with each run, if an assignment defines this lab.
    own_text: Option<&'static str>,
    card_text: &'static str,
    card: RuleCard,
    program: ProgramSource,
    workload: ProgramSource,
    /// The values of this crate's own parameters, including those that the algorithm does not show.
    base: Parameters,
    parameters: &'static [Parameter],
    potholes: &'static [Pothole],
    invariants: &'static [Invariant],
    only_claimed: &'static [&'static str],
    verbs: &'static [CommandSpec],
    names: &'static [Name],
    header: definition::Header,
}

/// Returns the built-in algorithms, in the order in which menus show them.
pub fn built_in() -> &'static [&'static Algorithm] {
    static ALL: OnceLock<Vec<&'static Algorithm>> = OnceLock::new();
    // A test checks that they all load.
    ALL.get_or_init(|| registry::FILES.iter().filter_map(|files| Algorithm::load(*files).ok()).collect())
}

/// Returns the name that a definition gives in its `workload:` line.
pub fn workload_name(definition: &str) -> Option<&str> {
    definition.lines().find_map(|line| line.strip_prefix("workload:")).map(str::trim)
}

impl Algorithm {
    /// Reads a definition, and keeps it for the rest of the process. The Python files are compiled when they are first needed.
    ///
    /// # Errors
    /// Says what is wrong with the definition.
    pub fn load(files: Files) -> Result<&'static Self, String> {
        Ok(definition::parse(files)?.register())
    }

    fn register(self) -> &'static Self {
        let algorithm: &'static Self = Box::leak(Box::new(self));
        LOADED.write().unwrap_or_else(PoisonError::into_inner).push(algorithm);
        algorithm
    }

    /// Compiles the program and the workload.
    ///
    /// # Errors
    /// Gives the first error and its line.
    pub fn compile(&self) -> Result<(), String> {
        self.program().as_ref().as_ref().map_err(|error| format!("the program, {error}"))?;
        match self.script() {
            Ok(_) => Ok(()),
            Err(WorkloadError { line: 0, text, .. }) => Err(text),
            Err(WorkloadError { line, text, .. }) => Err(format!("the workload, line {line}: {text}")),
        }
    }

    pub fn files(&self) -> Files {
        self.files
    }

    /// The algorithm whose lab these parameters belong to.
    pub(crate) fn of(parameters: &Parameters) -> Option<&'static Self> {
        let loaded = LOADED.read().unwrap_or_else(PoisonError::into_inner);
        loaded.iter().copied().find(|algorithm| std::ptr::eq(algorithm.parameters, parameters.specs()))
    }

    /// The declared guarantees that no history checker knows and neither the workload nor `program` names, so that nothing can violate them.
    fn unchecked_guarantees(&self, program: Option<&ProgramSource>) -> impl Iterator<Item = &'static str> {
        let (program, workload) = (program.unwrap_or(&self.program).clone(), self.files.workload);
        let has_standard_history = self.header.history.is_some();
        let is_named = move |id: &str| {
            has_standard_history && id.parse::<check::names::Guarantee>().is_ok()
                || [format!("\"{id}\""), format!("'{id}'")].iter().any(|literal| workload.contains(literal))
                || program.text().contains(&format!("def {}(", id.replace('-', "_")))
        };
        self.header.guarantees.iter().map(|guarantee| guarantee.id).filter(move |id| !is_named(id))
    }

    /// Decides whether to ignore the workload's report on a guarantee that the definition does not declare. Algorithms that share
    /// a workload need not all have the same guarantees, but a misspelt ID must not make a guarantee hold forever.
    fn check_undeclared(&self, id: &str) -> Result<(), WorkloadError> {
        let declared = self.header.guarantees.iter().map(|guarantee| guarantee.id);
        let is_typo = |declared: &&str| strsim::osa_distance(declared, id) <= MAX_TYPO_EDITS;
        match declared.into_iter().find(is_typo).or_else(|| self.unchecked_guarantees(None).next()) {
            Some(meant) => Err(WorkloadError {
                line: self
                    .workload_line_with(&format!("\"{id}\""))
                    .max(self.workload_line_with(&format!("'{id}'"))),
                text: format!(
                    "it reports a violation of “{}”, but the definition declares “{meant}”. Use the same ID in both",
                    shorten::to_fit(id, 60)
                ),
                can_come_from_data: false,
            }),
            None => Ok(()),
        }
    }

    fn program(&self) -> Arc<Result<Program, ProgramError>> {
        self.program.parse_cached(Program::parse)
    }

    fn script(&self) -> Result<WorkloadScript, WorkloadError> {
        Ok(self.workload.parse_cached(WorkloadScript::load).as_ref().as_ref()?.clone())
    }

    fn is_built_in(&self) -> bool {
        built_in().iter().any(|other| std::ptr::eq(*other, self))
    }
}

impl std::fmt::Debug for Algorithm {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.about.id)
    }
}

/// An algorithm with the current values of its parameters.
#[derive(Clone, Debug)]
pub(crate) struct Configured {
    pub algorithm: &'static Algorithm,
    parameters: Parameters,
}

impl Configured {
    pub fn of(parameters: &Parameters) -> Option<Self> {
        Algorithm::of(parameters).map(|algorithm| Self { algorithm, parameters: parameters.clone() })
    }

    /// Translates the algorithm's parameters to those of the `yours` lab.
    pub fn base_parameters(&self) -> Parameters {
        let mut base = self.algorithm.base.clone();
        for &id in &self.algorithm.header.shared_settings {
            if let (Ok((index, _)), Some(value)) =
                (base.find(id), self.parameters.get(self.parameters.built_in_id(id)))
            {
                base.set_value(index, value);
            }
        }
        base.set_code(Some(self.parameters.code().unwrap_or(&self.algorithm.program).clone()));
        base
    }

    /// A setting's value as Python sees it, with durations in milliseconds. The prefix `built-in:` skips a setting of the lab's own
    /// that has the same name.
    pub fn setting(&self, id: &str) -> Option<Json> {
        let id = id.strip_prefix("built-in:").map_or(id, |id| self.parameters.built_in_id(id));
        Some(match self.parameters.value_at(self.parameters.find(id).ok()?.0)? {
            ParameterValue::Switch(is_on) => is_on.into(),
            ParameterValue::Count(count) => count.into(),
            ParameterValue::Span(span) => (span.0 / 1_000_000).into(),
            ParameterValue::Choice(_) => self.parameters.get_choice(id).into(),
        })
    }

    /// The rule that a pothole changes, and what a node does when the pothole strikes.
    pub fn strike(&self, pothole: &str) -> Option<(&'static str, &'static str)> {
        let algorithm = self.algorithm;
        let bug = algorithm.header.bugs.iter().find(|bug| bug.pothole.id == pothole)?;
        let rule = algorithm.card.rules.iter().find(|rule| rule.is_changed_by_pothole(pothole));
        // An assignment's lab has no card.
        Some((rule.map_or(bug.pothole.id, |rule| rule.id.as_str()), bug.strike))
    }

    /// The ID of the card's rule for a type of message or the name of a timer.
    pub fn rule_named(&self, name: &str) -> Option<&'static str> {
        let algorithm = self.algorithm;
        algorithm.card.rule(name).map(|rule| rule.id.as_str())
    }

    /// What the definition calls a node, if it has a `kind:` line for it.
    pub fn kind_name(&self, node: ActorId) -> Option<&'static str> {
        let kind = self.algorithm.header.roster.kind_of(node);
        (kind != sim::lab::roster::ActorKind::NODE).then_some(kind.name)
    }

    pub fn group_plan(&self) -> &'static crate::actors::groups::GroupPlan {
        &self.algorithm.header.groups
    }

    pub fn assumptions(&self) -> &'static assumptions::Assumptions {
        &self.algorithm.header.assumptions
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_is_registered_with_the_workload_that_it_names() {
        for files in registry::FILES {
            let (id, name) =
                (Algorithm::load(*files).unwrap().about.id, workload_name(files.definition).unwrap());
            let path = format!("{}/algorithms/workloads/{name}.py", env!("CARGO_MANIFEST_DIR"));
            assert!(std::fs::read_to_string(path).unwrap() == files.workload, "{id}");
        }
    }
}
