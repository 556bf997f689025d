//! Draws the sizes and the workload of each run, as in swarm testing (Groce et al., "Swarm Testing", 2012).

use super::{Draw, FoundViolation};
use crate::run::Run;

use sim::environment::random::KeyedRng;
use sim::kit::join_as_prose_list;
use sim::lab::parameter::{Parameter, ParameterKind, ParameterValue, Parameters};
use sim::names::NameKind;
use sim::time::Span;
use std::ops::RangeInclusive;

/// The cluster sizes that a search tries unless it is told otherwise, as far as the lab allows them.
const USUAL_NODE_COUNTS: RangeInclusive<i64> = 3..=5;
/// The percentages by which a run may scale the clients' think time.
const THINK_TIME_PERCENTAGES: [u64; 7] = [10, 10, 30, 30, 30, 100, 500];
/// A think time with which a client sends nothing during a drill unless it is prompted.
const SILENT_THINK_TIME: Span = Span::secs(600);
pub(super) const WORKLOAD_SETTINGS: [&str; 6] =
    ["clients", "think_time", "keys", "request_mix", "client_deadline", "timeout"];

/// Which of a run's settings a search may change.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Variation {
    /// The numbers of nodes to try, or `None` to keep the run's.
    pub nodes: Option<RangeInclusive<i64>>,
    /// The IDs of the workload's settings that must stay as they are.
    pub fixed: Vec<String>,
}

impl Variation {
    /// Changes no setting.
    pub(super) fn none() -> Self {
        Self { nodes: None, fixed: WORKLOAD_SETTINGS.map(str::to_owned).into() }
    }

    /// Varies every size and workload setting that `run` leaves at its default, except for those in `chosen`.
    pub fn around(run: &Run, chosen: &[&str]) -> Self {
        let default_of = |id: &str| {
            let (index, spec) = run.parameters.find(id).ok()?;
            (run.parameters.value_at(index) == Some(spec.default) && !chosen.contains(&id)).then_some(spec)
        };
        let nodes = default_of("nodes").and_then(|_| usual_node_counts(run));
        let fixed = WORKLOAD_SETTINGS.into_iter().filter(|id| default_of(id).is_none()).map(str::to_owned);
        // Commands and groups name nodes, and a real program may be written for one size.
        let is_resizable =
            run.commands.is_empty() && !run.has_external_program() && super::roles::groups(run).is_empty();
        Self { nodes: nodes.filter(|_| is_resizable), fixed: fixed.collect() }
    }

    /// The variation for a lesson's or an assignment's tests. A program may rely on the number of nodes that the task gives, unless
    /// the task sets `vary_nodes`.
    pub(super) fn for_challenge(run: &Run) -> Self {
        let varies_nodes = run.parameters.get("vary_nodes") == Some(ParameterValue::Switch(true));
        Self { nodes: usual_node_counts(run).filter(|_| varies_nodes), ..Self::around(run, &[]) }
    }

    /// Like [`Self::draw`], but with clients that wait to be prompted, and that are usually patient.
    pub(super) fn draw_for_drill(&self, base: &Run, rng: &mut KeyedRng) -> Run {
        let mut run = Self { nodes: self.nodes.clone(), ..Self::none() }.draw(base, rng);
        let mix = if rng.one_in(3) { 0 } else { 1 + rng.random_below(999) as i64 };
        for (id, value) in [
            (base.parameters.built_in_id("think_time"), ParameterValue::Span(SILENT_THINK_TIME)),
            (
                "timeout",
                ParameterValue::Span(base.parameters.get_span("timeout") * rng.pick(&[1, 10, 10, 10])),
            ),
            ("request_mix", ParameterValue::Count(mix)),
        ] {
            if !self.fixed.iter().any(|fixed| fixed == id) {
                set_if_equivalent(&mut run, id, value);
            }
        }
        run
    }

    /// Returns `base` with other sizes and another workload, under which the lab still offers the same guarantees.
    pub(super) fn draw(&self, base: &Run, rng: &mut KeyedRng) -> Run {
        let mut run = base.clone();
        if !has_automatic_load(base) {
            return run;
        }
        if let Some(range) = &self.nodes {
            // Most bugs show in the smallest cluster, which is also the cheapest. An even number of nodes tolerates no more failures
            // than the odd number below it, so it is drawn least often.
            let weight = |count: i64| if count == *range.start() { 6 } else { 1 + count as usize % 2 * 2 };
            let counts =
                Vec::from_iter(range.clone().flat_map(|count| std::iter::repeat_n(count, weight(count))));
            if !counts.is_empty() {
                let count = rng.pick(&counts);
                let has_client_per_node =
                    base.parameters.get_integer("clients") == base.parameters.get_integer("nodes");
                set_if_equivalent(&mut run, "nodes", ParameterValue::Count(count));
                if has_client_per_node {
                    let clients = run.parameters.get_integer("nodes").min(max_clients(&run));
                    set_if_equivalent(&mut run, "clients", ParameterValue::Count(clients));
                }
            }
        }
        // Some runs keep the usual load, because only they can show that a deadline is missed.
        if rng.one_in(4) {
            return run;
        }
        for setting in WORKLOAD_SETTINGS {
            let id = base.parameters.built_in_id(setting);
            if self.fixed.iter().any(|fixed| fixed == id) {
                continue;
            }
            let value = match (setting, run.parameters.get(id)) {
                ("think_time", Some(ParameterValue::Span(think))) => ParameterValue::Span(Span::millis(
                    (think.0 / 1_000_000 * rng.pick(&THINK_TIME_PERCENTAGES) / 100).max(1),
                )),
                ("clients", _) if run.commands.is_empty() && rng.one_in(2) => {
                    let max = max_clients(&run).max(1).unsigned_abs();
                    ParameterValue::Count(1 + rng.random_below(max).max(rng.random_below(max)) as i64)
                }
                // A patient client hears the outcome of a request that took several recoveries to finish. Where a lab has both
                // settings, `timeout` is only the time until a retry.
                ("client_deadline" | "timeout", Some(ParameterValue::Span(patience)))
                    if (id == "client_deadline" || run.parameters.get("client_deadline").is_none())
                        && rng.one_in(2) =>
                {
                    ParameterValue::Span(patience * rng.pick(&[2, 5]))
                }
                ("keys", _) if rng.one_in(2) => ParameterValue::Count(rng.pick(&[1, 2, 3])),
                ("request_mix", _) if !rng.one_in(4) => {
                    ParameterValue::Count(1 + rng.random_below(999) as i64)
                }
                _ => continue,
            };
            set_if_equivalent(&mut run, id, value);
        }
        run
    }
}

/// Lists the settings in which `found` differs from `base`, from which a search started. Returns `None` if there are none.
pub fn describe_changed_settings(base: &Run, found: &Parameters) -> Option<String> {
    let names = base.lab().names();
    let describe = |spec: &Parameter| {
        let value_in = |parameters: &Parameters| {
            let value = spec.format_value(parameters.get(spec.id)?);
            Some(names.choice_title(spec.id, &value).to_owned())
        };
        let (before, after) = (value_in(&base.parameters)?, value_in(found)?);
        (before != after)
            .then(|| format!("“{}” from {before} to {after}", names.title(NameKind::Setting, spec.id)))
    };

    let changes = Vec::from_iter(base.parameters.specs().iter().filter_map(describe));
    (!changes.is_empty()).then(|| format!("The search changed {}.", join_as_prose_list(&changes)))
}

/// The usual cluster sizes and the run's own, as far as the lab allows them.
fn usual_node_counts(run: &Run) -> Option<RangeInclusive<i64>> {
    let ParameterKind::Count { min, max } = run.parameters.find("nodes").ok()?.1.kind else { return None };
    let own = run.parameters.get_integer("nodes");
    Some(min.max(own.min(*USUAL_NODE_COUNTS.start()))..=max.min(own.max(*USUAL_NODE_COUNTS.end())))
}

/// Whether the run's clients send requests without being told to.
pub fn has_automatic_load(run: &Run) -> bool {
    run.lab().quiet().is_empty() || without_automatic_load(run).parameters != run.parameters
}

pub(super) fn without_automatic_load(run: &Run) -> Run {
    let mut quiet = run.clone();
    for assignment in run.lab().quiet() {
        // A lab's own assignments are valid.
        let _ = quiet.parameters.assign(assignment);
    }
    quiet
}

fn max_clients(run: &Run) -> i64 {
    let one_per_node = || run.parameters.get_integer("nodes").max(run.parameters.get_integer("clients"));
    run.lab().load_limits(&run.parameters).max_clients.map_or_else(one_per_node, i64::from)
}

/// Changes a setting, unless the value is out of range or the lab would then offer less.
pub(super) fn set_if_equivalent(run: &mut Run, id: &str, value: ParameterValue) {
    let (lab, mut changed) = (run.lab(), run.parameters.clone());
    let Ok((_, spec)) = run.parameters.find(id) else { return };
    if run.parameters.get(id) == Some(value) || changed.set(id, &spec.format_value(value)).is_err() {
        return;
    }
    let offer = |parameters: &Parameters| {
        Vec::from_iter(lab.claims(parameters).into_iter().map(|claim| claim.guarantee))
    };
    if offer(&changed) == offer(&run.parameters) {
        run.parameters = changed;
    }
}

/// Whether the clients may ask more of the cluster with `parameters` than with `base`.
pub(super) fn is_heavier_load(base: &Parameters, parameters: &Parameters) -> bool {
    let per_node = |it: &Parameters| {
        it.get_integer("clients").unsigned_abs().div_ceil(it.get_integer("nodes").max(1).unsigned_abs())
    };
    let think_time = base.built_in_id("think_time");
    parameters.get_span(think_time) < base.get_span(think_time)
        || per_node(parameters) > per_node(base)
        || ["keys", "request_mix"].iter().any(|id| parameters.get(id) != base.get(id))
}

/// Whether `violation` is only a missed deadline under a load that is heavier than that of `base`, which proves nothing.
pub fn is_excused_by_load(base: &Parameters, run: &Run, violation: &FoundViolation) -> bool {
    let guarantee = violation.goal.guarantee_id(run.lab());
    is_heavier_load(base, &run.parameters)
        && (guarantee == "progress"
            || run.lab().load_limits(&run.parameters).timely_guarantees.contains(&guarantee))
}

/// How long the cluster may take to recover from a fault, plus the time that it takes to notice that it has not.
pub(super) fn recovery_time(run: &Run) -> Span {
    const USUAL: Span = Span::secs(2);
    const MARGIN: Span = Span::secs(1);
    match run.parameters.get(run.parameters.built_in_id("convergence_time")) {
        Some(ParameterValue::Span(settle)) => settle + MARGIN,
        _ => USUAL + MARGIN,
    }
}
