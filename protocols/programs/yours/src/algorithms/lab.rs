//! Presents an algorithm as a lab. Its definition supplies the metadata, and the `yours` lab does the rest.

use super::definition::{ELECTION_SAFETY, Guarantee, OWN_INVARIANTS, SHARED_GUARANTEES};
use super::{Algorithm, assumptions, own};
use crate::LAB;
use crate::actors::groups;
use crate::checks::invariants::Invariant::ElectionSafety;
use crate::languages::program::Program;
use crate::settings::Settings;
use sim::command::{Command, CommandError, TimedCommand};
use sim::environment::sites::Sites;
use sim::figure::{Figure, Plot};
use sim::lab::code::{ProgramError, TrivialProgram};
use sim::lab::{Invariant, MeasureSpec, Pothole, RunSetup, Simulation};
use sim::names::DisplayNames;
use sim::prelude::*;
use sim::protocol::ActorCounts;
use sim::{Lab, Parameter, ParameterValue};

/// Implements methods by calling those of the `yours` lab.
macro_rules! delegate {
    ($($name:ident($($argument:ident: $kind:ty),*) -> $result:ty;)*) => {
        $(fn $name(&self, $($argument: $kind),*) -> $result {
            LAB.$name($($argument),*)
        })*
    };
}

impl Algorithm {
    /// The definition's `scope:`, or else the example of each of the first two requests.
    pub(crate) fn default_scope(&self) -> String {
        let forms = self.header.requests.iter().filter(|form| !form.is_admin);
        let examples = forms
            .zip(1..=2)
            .map(|(form, client)| format!("{} c{client} {}", form.spec.name, form.example.join(" ")));
        self.header.scope.map_or_else(|| join_with(examples, "; "), str::to_owned)
    }

    /// Whether the settings are within what `guarantee` assumes. The program's timeouts and the workload's deadlines are chosen
    /// for the default latency.
    fn offers(&self, guarantee: &Guarantee, parameters: &Parameters) -> bool {
        let change = |id| parameters.get_span(parameters.built_in_id(id)).cmp(&self.base.get_span(id));
        let max_latency = parameters.get_span("latency_min").max(parameters.get_span("latency_max"));
        let is_slower = max_latency > self.base.get_span("latency_max");
        let is_timely = if guarantee.is_liveness {
            !is_slower && change("timeout").is_ge() && change("convergence_time").is_ge()
        } else {
            !is_slower || self.header.assumptions.faults.contains(&FaultClass::Delay)
        };
        let is_set = |assignment| {
            let mut same = parameters.clone();
            same.assign(assignment).is_ok() && same == *parameters
        };
        is_timely
            && parameters.get(assumptions::SWITCH) != Some(ParameterValue::Switch(false))
            && guarantee.condition.unwrap_or_default().split_whitespace().all(is_set)
    }
}

impl Lab for Algorithm {
    fn about(&self) -> &'static LabDescription {
        self.about
    }

    fn names(&self) -> DisplayNames {
        DisplayNames::new(self.names).of_lab("yours").with_potholes(self.potholes)
    }

    fn card(&self) -> &'static str {
        self.card_text
    }

    fn definition(&self) -> Option<&'static str> {
        self.own_text
    }

    fn with_definition(&self, text: &str) -> Option<Result<&'static dyn Lab, String>> {
        Some(own::load_whole(text).map(|lab| lab as &'static dyn Lab).map_err(|error| error.to_string()))
    }

    fn cast(&self, parameters: &Parameters) -> Roster {
        let settings = Settings::of(parameters);
        let mut roster = groups::with_groups(self.header.roster.clone(), &settings);
        let Some(configured) = settings.algorithm() else { return roster };
        let nodes = node_ids(1, configured.node_count());
        for (node, next) in nodes.iter().zip(nodes.iter().cycle().skip(1)) {
            let peers = if self.header.is_ring { std::slice::from_ref(next) } else { &nodes[..] };
            if self.header.is_ring || settings.groups().is_empty() {
                roster = roster.with_connections(&[*node], peers);
            }
        }
        for client in client_ids(u16::try_from(parameters.get_integer("clients")).unwrap_or_default()) {
            roster = roster.with_connections(&[client], &[configured.contact(client)]);
        }
        roster
    }

    fn setting_warnings(&self, parameters: &Parameters) -> Vec<String> {
        let settings = Settings::of(parameters);
        let drawing = settings.program.get().ok().and_then(|program| program.drawing.as_ref()?.warning());
        // Only the learner's program can have the invariants of an assignment's lab.
        let program = parameters.code().filter(|_| self.own_text.is_some());
        let unchecked = self.unchecked_guarantees(program).map(|id| {
            format!("The guarantee “{id}” may never be checked, because the workload does not contain that ID. Check its spelling.")
        });
        drawing.into_iter().chain(unchecked).chain(groups::warning(&settings)).collect()
    }

    fn arrangement(&self, parameters: &Parameters) -> ClusterLayout {
        let is_default = |id| parameters.get(id) == self.base.get(id);
        if is_default("nodes") && is_default("clients") && self.header.layout != ClusterLayout::Circle {
            self.header.layout.clone()
        } else {
            LAB.arrangement(parameters)
        }
    }

    fn parameters(&self) -> &'static [Parameter] {
        self.parameters
    }

    fn potholes(&self) -> &'static [Pothole] {
        self.potholes
    }

    fn invariants(&self) -> &'static [Invariant] {
        self.invariants
    }

    fn only_claimed(&self) -> &'static [&'static str] {
        self.only_claimed
    }

    fn verbs(&self) -> &'static [CommandSpec] {
        self.verbs
    }

    fn claims(&self, parameters: &Parameters) -> Vec<GuaranteeClaim> {
        let has_invariants = Settings::of(parameters).program.get().is_ok_and(Program::has_invariants);
        let own = self.header.guarantees.iter().filter(|it| self.offers(it, parameters)).map(|it| it.id);
        let shared = SHARED_GUARANTEES.into_iter().filter(|id| *id != OWN_INVARIANTS || has_invariants);
        let faults = self.header.assumptions.tolerated_faults();
        let elections = Some(ElectionSafety.name())
            .filter(|id| self.header.has_election_guarantee(id) && parameters.get_switch(ELECTION_SAFETY));
        own.chain(elections).chain(shared).map(|id| GuaranteeClaim::always(id, &faults)).collect()
    }

    fn code(&self, _: &Parameters) -> Option<&'static str> {
        Some(self.files.program)
    }

    fn fault_scripts(&self, parameters: &Parameters) -> Vec<Vec<TimedCommand>> {
        let fits = |timed: &TimedCommand| self.check(&timed.command, parameters).is_ok();
        self.header.scripts.iter().filter(|script| script.iter().all(fits)).cloned().collect()
    }

    fn load_limits(&self, parameters: &Parameters) -> sim::lab::search_support::LoadLimits {
        let count = |id| u16::try_from(self.base.get_integer(id)).unwrap_or_default();
        let has_client_per_node = count("clients") == count("nodes");
        let usual = u16::try_from(parameters.get_integer("clients")).ok().filter(|_| !has_client_per_node);
        let timely_guarantees =
            self.header.guarantees.iter().filter(|it| it.is_liveness).map(|it| it.id).collect();
        sim::lab::search_support::LoadLimits {
            max_clients: self.header.max_clients.or(usual),
            timely_guarantees,
        }
    }

    fn trivial_programs(&self, _: &Parameters) -> Vec<TrivialProgram> {
        let source = "class Node:\n    def request(self, r: dict) -> None:\n        pass\n";
        vec![TrivialProgram::new("never responds", source, "Require a liveness guarantee")]
    }

    fn by_hand(&self, operation: &OperationRecord) -> Option<String> {
        let (verb, arguments) = operation.label.split_once(' ').unwrap_or((&operation.label, ""));
        Some(format!("{verb} {} {arguments}", operation.client).trim_end().to_owned())
    }

    fn glossary(&self) -> &'static [(&'static str, &'static str)] {
        &[]
    }

    delegate! {
        has_whiteboard() -> bool;
        default_scope(parameters: &Parameters) -> Option<String>;
        measures() -> &'static [MeasureSpec];
        faults(parameters: &Parameters) -> Vec<FaultClass>;
        code_words() -> &'static [(&'static str, &'static str)];
        read_code(text: &str) -> Result<(), ProgramError>;
        lies() -> &'static [&'static str];
        lies_beyond(parameters: &Parameters) -> &'static [&'static str];
        timers() -> &'static [&'static str];
        roles() -> &'static [&'static str];
        population(parameters: &Parameters) -> ActorCounts;
        start(setup: RunSetup) -> Box<dyn Simulation>;
        measure(trace: &Trace, end: Time) -> Vec<f64>;
        quick() -> &'static [&'static str];
        quiet() -> &'static [&'static str];
        write_quorums(parameters: &Parameters) -> Vec<Quorum>;
        sites(parameters: &Parameters) -> Sites;
        plots() -> &'static [Plot];
        figures() -> &'static [Figure];
        check(command: &Command, parameters: &Parameters) -> Result<(), CommandError>;
        check_in(command: &Command, parameters: &Parameters, run: &[TimedCommand]) -> Result<(), CommandError>;
    }
}
