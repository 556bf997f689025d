//! The header lines that judge a choice of settings, called a design, by running it through fault scenarios on several seeds.
//!
//! ```text
//! require: durability                              a guarantee; before the first scenario, a requirement applies to all of them
//! require: param(nodes) <= 7 | At most 7 nodes     a condition at the end of the run, and its description
//! scenario: A normal day
//! require: latency_p99 <= 200                      a limit on one of the lab's measures
//! scenario: A node fails | 5s crash n1; 9s heal    commands that are added to the starting run
//! only: detector=phi | acceptable_pause            settings that the form offers only with another setting
//! charts: queues, latency                          the charts with which a run opens
//! seeds: 5                                         the number of runs of each scenario
//! ```

use super::header::header_entries;
use crate::assignment::{Assignment, find_id};
use crate::condition::{Condition, validation};
use run::Run;
use sim::command::chaos::ChaosLevel;
use sim::names::NameKind;
use sim::{Parameters, TimedCommand};

const DEFAULT_SEEDS: u64 = 5;
const MAX_SEEDS: u64 = 20;
const MAX_SCENARIOS: usize = 10;

/// An assignment's scenarios. Most assignments have none.
#[derive(Clone, Debug, Default)]
pub struct Scenarios {
    all: Vec<Scenario>,
    shared_requirements: Vec<Requirement>,
    seeds: Option<u64>,
    charts: Vec<String>,
    /// The IDs of settings, each with the assignments without which it has no effect.
    prerequisites: Vec<(&'static str, String)>,
}

/// A situation that a design must cope with.
#[derive(Clone, Debug)]
pub struct Scenario {
    pub title: String,
    pub requirements: Vec<Requirement>,
    commands: Vec<TimedCommand>,
    chaos: Option<ChaosLevel>,
}

/// Something that must be true at the end of every run of a scenario.
#[derive(Clone, Debug)]
pub struct Requirement {
    /// The requirement as the learner reads it.
    pub text: String,
    pub(crate) test: RequirementTest,
}

#[derive(Clone, Debug)]
pub(crate) enum RequirementTest {
    Guarantee(&'static str),
    Limit(MeasureLimit),
    Condition(Condition),
}

/// An upper or lower bound on one of the lab's measures.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MeasureLimit {
    /// The measure's position in the lab's list.
    pub index: usize,
    pub is_upper: bool,
    pub bound: f64,
}

impl MeasureLimit {
    /// How far `value` is on the wrong side of the bound. A measure without enough data misses by an infinite amount.
    pub fn excess(self, value: f64) -> f64 {
        match (value.is_nan(), self.is_upper) {
            (true, _) => f64::INFINITY,
            (false, true) => value - self.bound,
            (false, false) => self.bound - value,
        }
    }
}

impl Scenarios {
    pub fn all(&self) -> &[Scenario] {
        &self.all
    }

    /// The number of runs of each scenario.
    pub fn seeds(&self) -> u64 {
        self.seeds.unwrap_or(DEFAULT_SEEDS)
    }

    /// The IDs in the `charts:` line.
    pub fn charts(&self) -> &[String] {
        &self.charts
    }

    /// Whether the setting `id` can affect a design with these settings, according to the `only:` lines.
    pub fn is_relevant(&self, id: &str, design: &Parameters) -> bool {
        let mut own = self.prerequisites.iter().filter(|(setting, _)| *setting == id).peekable();
        own.peek().is_none()
            || own.any(|(_, needed)| with_settings(design, needed).is_ok_and(|it| it == *design))
    }

    /// Reads one header line, and ignores it unless it is about scenarios. `start` is the assignment's starting run.
    pub(crate) fn read(&mut self, key: &str, value: &str, start: &Run) -> Result<(), String> {
        match key {
            "scenario" if self.all.len() == MAX_SCENARIOS => {
                return Err(format!("an assignment can have at most {MAX_SCENARIOS} scenarios"));
            }
            "scenario" => self.all.push(Scenario::parse(value, start, self.shared_requirements.clone())?),
            "require" => {
                let latest = self.all.last_mut().map(|scenario| &mut scenario.requirements);
                latest.unwrap_or(&mut self.shared_requirements).push(Requirement::parse(value, start)?);
            }
            "only" => {
                let (needed, settings) = value.split_once('|').ok_or(
                    "“only:” needs a choice and its settings, as in “only: detector=phi | acceptable_pause”",
                )?;
                with_settings(&start.parameters, needed)?;
                for name in settings.split(',').map(str::trim) {
                    let (_, setting) = start.parameters.find(name).map_err(|error| error.to_string())?;
                    self.prerequisites.push((setting.id, needed.to_owned()));
                }
            }
            "charts" => {
                let known = Vec::from_iter(
                    run::pictures::plot::default_plots(start.lab()).into_iter().map(|it| it.id),
                );
                for id in value.split(',').map(|id| id.trim().to_owned()) {
                    if !known.contains(&id) {
                        return Err(format!(
                            "this lab has no chart “{id}”. Choose from: {}",
                            known.join(", ")
                        ));
                    }
                    if !self.charts.contains(&id) {
                        self.charts.push(id);
                    }
                }
            }
            "seeds" => {
                let seeds = value.parse().ok().filter(|seeds| (1..=MAX_SEEDS).contains(seeds));
                self.seeds = Some(
                    seeds
                        .ok_or_else(|| format!("“seeds: {value}” must be a number from 1 to {MAX_SEEDS}"))?,
                );
            }
            _ => {}
        }
        Ok(())
    }

    /// Checks that the lines make sense together.
    pub(crate) fn validate(&self) -> Result<(), String> {
        if self.all.is_empty() && (self.seeds.is_some() || !self.shared_requirements.is_empty()) {
            return Err("“require:” and “seeds:” need a “scenario:” line, such as “scenario: A normal day”"
                .to_owned());
        }
        match self.all.iter().find(|scenario| scenario.requirements.is_empty()) {
            Some(Scenario { title, .. }) => {
                Err(format!("the scenario “{title}” has no requirement. Put a “require:” line after it"))
            }
            None => Ok(()),
        }
    }
}

impl Scenario {
    fn parse(value: &str, start: &Run, requirements: Vec<Requirement>) -> Result<Self, String> {
        let (title, script) = value.split_once('|').unwrap_or((value, ""));
        let title = title.trim().to_owned();
        if title.is_empty() {
            return Err("“scenario:” needs a title, as in “scenario: A node fails | 5s crash n1”".to_owned());
        }
        Self::with_script(title, script, start, requirements)
    }

    fn with_script(
        title: String,
        script: &str,
        start: &Run,
        requirements: Vec<Requirement>,
    ) -> Result<Self, String> {
        let mut scenario = Self { title, requirements, commands: Vec::new(), chaos: None };
        for item in script.split(';').map(str::trim).filter(|item| !item.is_empty()) {
            if let Some(level) = item.strip_prefix("chaos ") {
                let wrong = || format!("“{level}” is not a chaos level. Use none, low, medium or high");
                scenario.chaos =
                    Some(run::format::text_format::parse_chaos_level(level.trim()).ok_or_else(wrong)?);
                continue;
            }
            let earlier = [&start.commands[..], &scenario.commands].concat();
            let timed = run::moves::parse_script_command(item, &earlier)
                .map_err(|error| format!("in “{item}”: {error}"))?;
            if timed.at.at > start.end {
                return Err(format!("“{item}” comes after the end of the run"));
            }
            scenario.commands.push(timed);
        }
        scenario.run(start, 0)?;
        Ok(scenario)
    }

    /// Run number `index`, from 0, of this scenario with the settings of `design`.
    ///
    /// # Errors
    /// Returns a message if a command is impossible with these settings, such as crashing a node that the design does not have.
    pub fn run(&self, design: &Run, index: u64) -> Result<Run, String> {
        let mut run = design.with_seed((design.seed + index) % run::run::SEED_UPPER_BOUND);
        run.chaos = self.chaos.unwrap_or(run.chaos);
        for timed in &self.commands {
            run.lab()
                .check_in(&timed.command, &run.parameters, &run.commands)
                .map_err(|error| error.to_string())?;
            run.commands.push(timed.clone());
        }
        run.update_command_names();
        run.sort_commands();
        Ok(run)
    }
}

/// Adds the commands in `script`, such as `5s crash n1; 9s heal`, to the run `start`.
pub(crate) fn run_with_script(start: &Run, script: &str) -> Result<Run, String> {
    let mut run = Scenario::with_script(String::new(), script, start, Vec::new())?.run(start, 0)?;
    run::moves::place_moves(&mut run);
    Ok(run)
}

impl Requirement {
    /// Reads the value of a `require:` line for runs like `start`.
    pub fn parse(value: &str, start: &Run) -> Result<Self, String> {
        let (test, text) =
            value.split_once('|').map_or((value, ""), |(test, text)| (test.trim(), text.trim()));
        let (lab, names) = (start.lab(), start.lab().names());
        let limit = [("<=", true), (">=", false)].into_iter().find_map(|(operator, is_upper)| {
            test.split_once(operator).map(|(name, bound)| (name.trim(), is_upper, bound.trim()))
        });
        let (test, default_text) = match limit {
            _ if test.contains('(') => {
                let condition = Condition::parse(test).map_err(|error| format!("in “{test}”: {error}"))?;
                condition.validate_as_boolean(Some(start))?;
                if text.is_empty() {
                    return Err(format!(
                        "describe the condition for the learner, as in “require: {test} | At most 7 nodes”"
                    ));
                }
                (RequirementTest::Condition(condition), String::new())
            }
            Some((name, is_upper, bound)) => {
                let ids: Vec<&str> = lab.measures().iter().map(|measure| measure.id).collect();
                let id = find_id("measure", name, &ids, (names, NameKind::Measure))?;
                let index = ids.iter().take_while(|other| **other != id).count();
                let wrong = || {
                    format!(
                        "“{bound}” is not a number. Give the limit in the measure's own unit, and omit the unit"
                    )
                };
                let bound = bound.parse().ok().filter(|bound: &f64| bound.is_finite()).ok_or_else(wrong)?;
                let (title, side) =
                    (names.title(NameKind::Measure, id), if is_upper { "most" } else { "least" });
                let text = format!("{title}: at {side} {}", with_unit(&bound, lab.measures()[index].unit));
                (RequirementTest::Limit(MeasureLimit { index, is_upper, bound }), text)
            }
            None if test.contains(['<', '>', '=']) => {
                return Err(format!(
                    "in “{test}”: limit a measure with <= or >=, as in “latency_p99 <= 200”"
                ));
            }
            None => {
                let ids = validation::guarantee_ids_usable_in_conditions(start);
                let id = find_id("guarantee", test, &ids, (names, NameKind::Guarantee))?;
                (
                    RequirementTest::Guarantee(id),
                    run::verdict::guarantees::describe_guarantee(lab, id).title.into_owned(),
                )
            }
        };
        Ok(Self { text: if text.is_empty() { default_text } else { text.to_owned() }, test })
    }

    /// The value of a `require:` line that means the same in `lab`.
    pub fn to_line(&self, lab: &dyn sim::Lab) -> String {
        let test = match &self.test {
            RequirementTest::Guarantee(id) => (*id).to_owned(),
            RequirementTest::Condition(condition) => condition.text().to_owned(),
            RequirementTest::Limit(MeasureLimit { index, is_upper, bound }) => {
                format!("{} {} {bound}", lab.measures()[*index].id, if *is_upper { "<=" } else { ">=" })
            }
        };
        format!("{test} | {}", self.text)
    }
}

/// Applies `assignments`, such as `w=2 r=2`, to a copy of `parameters`.
pub(crate) fn with_settings(parameters: &Parameters, assignments: &str) -> Result<Parameters, String> {
    let mut changed = parameters.clone();
    for assignment in assignments.split_whitespace() {
        changed.assign(assignment).map_err(|error| format!("in “{assignment}”: {error}"))?;
    }
    Ok(changed)
}

impl Assignment {
    /// Whether the assignment is judged by scenarios, and not by the learner's own run.
    pub fn has_scenarios(&self) -> bool {
        header_entries(&self.text).iter().any(|(_, key, _)| key == "scenario")
    }

    /// The settings that the learner may change, in the lab's order.
    pub fn changeable_settings(&self) -> Vec<&'static sim::Parameter> {
        let Some(given) = &self.given else { return Vec::new() };
        let all = given.run.lab().parameters().iter();
        all.filter(|setting| {
            crate::assignment::judge::rules::may_student_change_setting(&given.run, setting.id, &given.change)
        })
        .collect()
    }

    /// The starting run with the settings of `run`, which is all that scenarios judge. `None` if the assignment has no scenarios,
    /// or `run` is from another lab.
    pub fn design_of(&self, run: &Run) -> Option<Run> {
        let given =
            self.given.as_ref().filter(|given| given.run.has_same_lab(run) && self.has_scenarios())?;
        let mut design = given.run.clone();
        design.parameters = run.parameters.clone();
        Some(design)
    }
}

pub(crate) fn with_unit(value: &dyn std::fmt::Display, unit: &str) -> String {
    match unit {
        "" | "%" => format!("{value}{unit}"),
        "1/s" => format!("{value} per second"),
        _ => format!("{value} {unit}"),
    }
}
