//! Runs a design through an assignment's scenarios, a slice at a time, and reports how it did on each requirement.

use super::replay::{Replay, guarantee_holds};
use crate::assignment::format::scenarios::{Requirement, RequirementTest, Scenarios, with_unit};
use run::{Playback, Run};
use serde::Serialize;
use sim::{EventId, RunPosition};

/// A run that needs more events than this misses its requirements.
const MAX_EVENTS_PER_RUN: u64 = 1_000_000;

/// How a design did in the finished runs of one scenario.
#[derive(Clone, Debug, Serialize)]
pub struct ScenarioResult {
    pub title: String,
    pub runs: u64,
    pub requirements: Vec<RequirementResult>,
}

/// How a design did on one requirement of one scenario.
#[derive(Clone, Debug, Serialize)]
pub struct RequirementResult {
    pub text: String,
    pub missed_runs: u64,
    /// A measure's worst value, or what went wrong in the first run that missed. It may be empty.
    pub detail: String,
    /// The number that `detail` reports, with its unit.
    #[serde(skip)]
    pub worst_value: Option<String>,
    /// The failing run that `detail` describes, and the position at which to open it.
    #[serde(skip)]
    pub miss: Option<(Run, RunPosition)>,
    /// What the requirement limits in that run.
    #[serde(skip)]
    pub quantity: Option<Quantity>,
    /// By how much the worst run so far missed. It is zero or negative if none did.
    #[serde(skip)]
    worst_excess: f64,
    /// How many of the missed runs count as missed only because a checker could not decide them.
    #[serde(skip)]
    undecided_runs: u64,
}

/// A number that a requirement limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quantity {
    /// The lab's measure at this index.
    Measure(usize),
    /// A count of facts, with the events of the first and the last.
    Facts([EventId; 2]),
    /// The messages between nodes.
    Messages,
}

impl Quantity {
    fn limited_by(test: &RequirementTest, playback: &Playback) -> Option<Self> {
        match test {
            RequirementTest::Limit(limit) => Some(Self::Measure(limit.index)),
            RequirementTest::Condition(it) if it.calls_function("messages_per_request") => {
                Some(Self::Messages)
            }
            RequirementTest::Condition(it) => it.counted_events(playback).map(Self::Facts),
            RequirementTest::Guarantee(_) => None,
        }
    }

    pub fn measure(self) -> Option<usize> {
        if let Self::Measure(index) = self { Some(index) } else { None }
    }
}

/// The test of one design, finished or in progress.
pub struct DesignTest {
    scenarios: Scenarios,
    design: Run,
    results: Vec<ScenarioResult>,
    current: Option<Box<Replay>>,
}

/// How one run did on one requirement.
struct Outcome {
    /// Positive if the run missed.
    excess: f64,
    detail: String,
    value: Option<String>,
    /// The moment that shows the miss, unless the settings alone decide it.
    shown: Option<RunPosition>,
}

impl DesignTest {
    /// Starts testing `design`, which is the assignment's starting run with the learner's settings.
    pub fn new(scenarios: &Scenarios, design: Run) -> Self {
        let untested = |requirement: &Requirement| RequirementResult {
            text: requirement.text.clone(),
            missed_runs: 0,
            detail: String::new(),
            worst_value: None,
            miss: None,
            quantity: None,
            worst_excess: f64::NEG_INFINITY,
            undecided_runs: 0,
        };
        let results = scenarios.all().iter().map(|scenario| ScenarioResult {
            title: scenario.title.clone(),
            runs: 0,
            requirements: scenario.requirements.iter().map(untested).collect(),
        });
        Self { results: results.collect(), scenarios: scenarios.clone(), design, current: None }
    }

    /// Tests `design` to the end.
    pub fn completed(scenarios: &Scenarios, design: Run) -> Self {
        let mut test = Self::new(scenarios, design);
        while !test.advance(100_000) {}
        test
    }

    pub fn design(&self) -> &Run {
        &self.design
    }

    pub fn results(&self) -> &[ScenarioResult] {
        &self.results
    }

    /// The number of finished runs, and the number of all runs.
    pub fn progress(&self) -> (u64, u64) {
        (
            self.results.iter().map(|result| result.runs).sum(),
            self.results.len() as u64 * self.scenarios.seeds(),
        )
    }

    pub fn is_finished(&self) -> bool {
        self.results.iter().all(|result| result.runs == self.scenarios.seeds())
    }

    pub fn is_passed(&self) -> bool {
        self.is_finished() && self.misses().next().is_none()
    }

    /// Whether the design has passed or has certainly missed a requirement.
    pub(crate) fn is_decided(&self) -> bool {
        self.is_passed() || self.misses().any(|(_, missed)| missed.missed_runs > missed.undecided_runs)
    }

    /// The requirements that some run has missed, each with its scenario.
    pub fn misses(&self) -> impl Iterator<Item = (&ScenarioResult, &RequirementResult)> {
        let all = self
            .results
            .iter()
            .flat_map(|scenario| scenario.requirements.iter().map(move |it| (scenario, it)));
        all.filter(|(_, requirement)| requirement.missed_runs > 0)
    }

    /// Describes each missed requirement in a clause.
    pub fn describe_misses(&self) -> Vec<String> {
        let describe =
            |(ScenarioResult { title, runs, .. }, requirement): (&ScenarioResult, &RequirementResult)| {
                let RequirementResult { text, missed_runs, detail, .. } = requirement;
                let detail = if detail.is_empty() {
                    String::new()
                } else {
                    format!(" ({})", detail.trim_end_matches('.'))
                };
                format!("in “{title}”, {missed_runs} of {runs} runs miss “{text}”{detail}")
            };
        self.misses().map(describe).collect()
    }

    /// Simulates about `event_budget` more events. Returns true when every run has finished.
    pub fn advance(&mut self, event_budget: u64) -> bool {
        let mut pairs = self.scenarios.all().iter().zip(&mut self.results);
        let Some((scenario, result)) = pairs.find(|(_, result)| result.runs < self.scenarios.seeds()) else {
            return true;
        };
        let mut replay = match self.current.take() {
            Some(current) => current,
            None => match scenario.run(&self.design, result.runs) {
                Ok(run) => Box::new(Replay::whole(run, MAX_EVENTS_PER_RUN)),
                Err(reason) => {
                    result.runs = self.scenarios.seeds();
                    for requirement in &mut result.requirements {
                        requirement.missed_runs = result.runs;
                        requirement.detail = format!("This design cannot run the scenario: {reason}");
                    }
                    return false;
                }
            },
        };
        if !replay.advance(event_budget) {
            self.current = Some(replay);
            return false;
        }

        let playback = replay.playback();
        result.runs += 1;
        for (requirement, result) in scenario.requirements.iter().zip(&mut result.requirements) {
            let Outcome { excess, detail, value, shown } = evaluate(&requirement.test, playback);
            result.missed_runs += u64::from(excess > 0.0);
            result.undecided_runs += u64::from(is_undecided(&requirement.test, playback));
            if excess > result.worst_excess {
                (result.worst_excess, result.detail, result.worst_value) = (excess, detail, value);
                result.quantity = Quantity::limited_by(&requirement.test, playback);
                result.miss = shown.filter(|_| excess > 0.0).map(|shown| (playback.run().clone(), shown));
            }
        }
        false
    }
}

/// Judges a finished run.
fn evaluate(test: &RequirementTest, playback: &Playback) -> Outcome {
    let end = playback.shown_moment();
    let verdict = |is_met: bool, detail: String| Outcome {
        excess: f64::from(u8::from(!is_met)),
        detail,
        value: None,
        shown: Some(end),
    };
    if let Some(reason) = playback.stop_reason() {
        return Outcome { excess: f64::INFINITY, ..verdict(false, sim::kit::capitalized(reason)) };
    }
    match test {
        // A setting is the same in every run, and the form already shows it.
        RequirementTest::Condition(condition)
            if !condition.calls_function("param")
                && let Some((count, limit)) = condition.count_and_limit(playback) =>
        {
            let lead = if condition.calls_function("count") { "Occurrences in" } else { "In" };
            Outcome {
                excess: count.saturating_sub(limit) as f64,
                detail: format!("{lead} the worst run: {count}"),
                value: Some(count.to_string()),
                shown: Some(end),
            }
        }
        RequirementTest::Condition(condition) => {
            let shown = (!condition.calls_function("param")).then_some(end);
            let (met, all) = condition.count_true_parts(playback);
            let detail = if met < all && all > 2 {
                format!("In the worst run: {met} of {all}")
            } else {
                String::new()
            };
            Outcome { excess: (all - met) as f64, detail, value: None, shown }
        }
        RequirementTest::Limit(limit) => {
            let (measure, value) = playback.measure_values()[limit.index];
            let text = value.is_finite().then(|| match measure.unit {
                "ms" if value >= 1_000.0 => with_unit(&(value.round() / 1_000.0), "s"),
                unit => with_unit(&round_for_display(value), unit),
            });
            let detail = match &text {
                None => "This could not be measured, because what it measures never completed".to_owned(),
                Some(text) if measure.unit.is_empty() => {
                    let title = playback.lab().names().title(sim::names::NameKind::Measure, measure.id);
                    format!("{title} in the worst run: {text}")
                }
                Some(text) => format!("In the worst run: {text}"),
            };
            Outcome { excess: limit.excess(value), detail, value: text, shown: Some(end) }
        }
        RequirementTest::Guarantee(id) => match guarantee_holds(playback, id) {
            Ok(Some(true)) => verdict(true, String::new()),
            Ok(Some(false)) => {
                let shown =
                    playback.violation_time_and_event(id).map_or(end, |(at, _)| RunPosition::end_of(at));
                Outcome {
                    shown: Some(shown),
                    ..verdict(false, describe_violation(playback, id).unwrap_or_default())
                }
            }
            // A run with a violation is the better example.
            Ok(None) => {
                Outcome { excess: 0.5, detail: explain_undecided(playback, id), value: None, shown: None }
            }
            Err(reason) => verdict(false, format!("This cannot be checked, because {reason}")),
        },
    }
}

fn round_for_display(value: f64) -> f64 {
    let scale = if value.abs() < 100.0 { 100.0 } else { 10.0 };
    (value * scale).round() / scale
}

fn describe_violation(playback: &Playback, id: &str) -> Option<String> {
    let of_guarantee = playback.guarantee_statuses().iter().find(|status| status.guarantee == id);
    of_guarantee.and_then(|status| Some(status.broken.as_ref()?.sentence.clone())).or_else(|| {
        let (_, status) =
            playback.invariant_statuses().into_iter().find(|(invariant, _)| invariant.name == id)?;
        Some(status.broken?.2.to_string())
    })
}

/// Whether `test` is a guarantee that the design offers, and that its checker could not decide in this finished run.
fn is_undecided(test: &RequirementTest, playback: &Playback) -> bool {
    let RequirementTest::Guarantee(id) = test else { return false };
    let status = playback.guarantee_statuses().iter().find(|status| status.guarantee == *id);
    playback.stop_reason().is_none()
        && status.is_some_and(|status| status.holds.is_none() && status.counts_toward_run_failure())
}

fn explain_undecided(playback: &Playback, id: &str) -> String {
    let status = playback.guarantee_statuses().iter().find(|status| status.guarantee == id);
    let reason = status.and_then(|status| status.promised.not_offered_reason());
    reason.unwrap_or("The checker could not tell whether this holds.").to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Assignment;
    use crate::assignment::Grader;
    use crate::assignment::audit::check_designs;
    use crate::assignment::format::scenarios::with_settings;

    const BRIEF: &str = "---\ntitle: T\nlab: regions\nfor: 12s\nchange: placement, clients\nseeds: 2\n\
        require: param(clients) >= 2 | Two clients\n\
        scenario: Normal\nrequire: write_east <= 20\n\
        scenario: Zone fails | 3s crash n1\nrequire: lost <= 0\nrequire: write_outage <= 6000\nrequire: bounded-staleness\n\
        solution: placement=zones\ntrap: placement=regions\n---\nChoose.\n";

    fn test(text: &str, settings: &str) -> DesignTest {
        let assignment = Assignment::parse("b.md", text).unwrap();
        let mut design = assignment.given.as_ref().unwrap().run.clone();
        design.parameters = with_settings(&design.parameters, settings).unwrap();
        DesignTest::completed(&assignment.scheme().scenarios, design)
    }

    #[test]
    fn a_limit_on_a_count_shows_the_count() {
        let brief = BRIEF.replace(
            "require: lost <= 0",
            "require: count(crashed) <= 0 | A\nrequire: count(crashed) <= 1 | B",
        );
        let test = test(&brief, "placement=zones");
        let result = |text| {
            let found = test.results()[1].requirements.iter().find(|it| it.text == text).unwrap();
            (found.missed_runs, &*found.detail)
        };
        assert_eq!(["A", "B"].map(result), [2, 0].map(|missed| (missed, "Occurrences in the worst run: 1")));
    }

    #[test]
    fn a_condition_with_many_parts_shows_how_many_hold() {
        let brief = BRIEF.replace(
            "lost <= 0",
            "fact(crashed, n1) and fact(crashed, n2) and fact(crashed, n3) | All crash",
        );
        let test = test(&brief, "placement=zones");
        assert_eq!(Vec::from_iter(test.misses().map(|it| &*it.1.detail)), ["In the worst run: 1 of 3"]);
    }

    #[test]
    fn a_setting_is_relevant_only_with_its_choice() {
        let brief =
            Assignment::parse("b.md", &BRIEF.replace("seeds: 2", "only: placement=zones | clients")).unwrap();
        let (scenarios, start) = (brief.scheme().scenarios, &brief.given.as_ref().unwrap().run.parameters);
        let zones = with_settings(start, "placement=zones").unwrap();
        assert_eq!([start, &zones].map(|it| scenarios.is_relevant("clients", it)), [false, true]);
        assert!(scenarios.is_relevant("placement", start));
    }

    fn missed(test: &DesignTest) -> Vec<&str> {
        test.misses().map(|(_, requirement)| requirement.text.as_str()).collect()
    }

    #[test]
    fn each_kind_of_requirement_can_be_missed() {
        let passed = test(BRIEF, "placement=zones");
        assert!(passed.is_passed() && passed.progress() == (4, 4), "{:?}", passed.describe_misses());
        assert_eq!(missed(&test(BRIEF, "")), ["Write latency from the east: at most 20 ms"]);
        assert_eq!(missed(&test(BRIEF, "placement=zones clients=1")), ["Two clients"; 2]);
        let isolated = BRIEF.replace("3s crash n1", "1s partition west | east europe");
        assert!(
            missed(&test(&isolated, "placement=zones unbounded_staleness=on")).contains(&"Bounded staleness")
        );
    }

    #[test]
    fn a_measure_without_data_is_a_miss() {
        assert!(
            missed(&test(BRIEF, "placement=zones load=off"))
                .contains(&"Write latency from the east: at most 20 ms")
        );
    }

    #[test]
    fn a_miss_is_a_run_that_reproduces_it() {
        let failed = test(BRIEF, "");
        let (_, requirement) = failed.misses().next().unwrap();
        let (run, shown) = requirement.miss.clone().unwrap();
        let mut playback = Playback::new(run);
        playback.jump_to(shown);
        let (_, value) = playback.measure_values().into_iter().find(|(it, _)| it.id == "write_east").unwrap();
        assert_eq!(requirement.detail, format!("In the worst run: {} ms", round_for_display(value)));
    }

    #[test]
    fn a_miss_that_the_settings_decide_has_no_run_to_open() {
        let failed = test(BRIEF, "placement=zones clients=1");
        assert!(failed.misses().next().unwrap().1.miss.is_none());
    }

    #[test]
    fn a_design_cannot_dodge_a_fault_by_leaving_its_node_out() {
        let text = "---\ntitle: T\nlab: raft\nfor: 2s\nseeds: 1\nscenario: S | 1s crash n5\nrequire: linearizable\n---\n";
        assert!(test(text, "").is_passed() && !test(text, "nodes=3").is_passed());
    }

    #[test]
    fn grading_looks_only_at_the_settings_and_enforces_the_locked_ones() {
        let assignment = Assignment::parse("b.md", BRIEF).unwrap();
        assert!(!assignment.text.contains("placement="), "{}", assignment.text);
        let grade = |settings: &str| {
            let mut run = assignment.given.as_ref().unwrap().run.with_seed(99);
            run.commands.push(run::format::text_format::parse_timed_command("1s crash east").unwrap());
            run.parameters = with_settings(&run.parameters, settings).unwrap();
            Grader::new(&assignment, &run, RunPosition::START).grade_to_completion()
        };
        assert_eq!(grade("placement=zones").done, Some(true));
        assert_eq!(grade("").done, Some(false));
        assert!(grade("east_west=0s east_europe=0s").why[0].contains("east_west"));
    }

    #[test]
    fn a_check_finds_a_solution_that_fails_and_a_trap_that_passes() {
        let lines = |text: &str| {
            Vec::from_iter(check_designs(text).iter().filter(|it| it.error().is_some()).map(|it| it.line))
        };
        assert_eq!(lines(BRIEF), [0; 0]);
        assert_eq!(lines(&BRIEF.replace("trap: placement=regions", "solution: placement=regions")), [15]);
        assert_eq!(lines(&BRIEF.replace("trap: placement=regions", "trap: placement=zones")), [15]);
    }

    #[test]
    fn a_wrong_line_is_named() {
        for (from, to, line, hint) in [
            ("write_east <= 20", "write_eest <= 20", 9, "“write_east”"),
            ("write_east <= 20", "write_east <= 20ms", 9, "omit the unit"),
            ("write_east <= 20", "write_east < 20", 9, "<= or >="),
            (" | Two clients", "", 7, "describe the condition"),
            ("3s crash n1", "13s crash n1", 10, "after the end"),
            ("3s crash n1", "3s crash n99", 10, "n99"),
            ("seeds: 2", "only: clients", 6, "needs a choice"),
            ("seeds: 2", "only: placement=zones | clientz", 6, "clientz"),
            ("seeds: 2", "charts: latency, copys", 6, "copies"),
            ("seeds: 2", "seeds: 2000", 6, "from 1 to 20"),
            ("solution: placement=zones", "solution: placement=zonez", 14, "zonez"),
            ("trap: placement=regions", "trap: placement", 15, "placement"),
        ] {
            let error = Assignment::parse("b.md", &BRIEF.replace(from, to)).unwrap_err();
            assert!(error.line == line && error.reason.contains(hint), "{to}: {error}");
        }
    }
}
