//! The header lines that define a programming assignment's named tests. The lines that belong to a test are indented.
//!
//! ```text
//! test: lost-replies | 2 | An append whose reply is lost is applied once.
//!   needs: basic, restart                               earlier tests, without which this one earns nothing
//!   set: clients=2 seed=5                               settings, on top of the `lab:` line
//!   for: 10s                                            the length of a run
//!   at: 1s crash n1                                     a command of the script (repeatable)
//!   chaos: low                                          random faults, in addition to the script
//!   seeds: 3                                            the number of runs of the script
//!   require: disk_bytes(*) <= 4000 | Disks stay small   what must hold at the end of each of those runs (repeatable)
//!   search: 200k                                        the events that a search for a violation may simulate
//!   survives: 10                                        or the number of that search's trials
//!   aim: catch-up                                       the situation that the search is spent on
//!   interleavings: safe                                 what must be true of an SQL script
//!   hidden: yes                                         students do not receive the test
//! ```

use super::header::{HeaderLine, header_entries, header_lines};
use super::scenarios::{Requirement, with_settings};
use crate::assignment::judge::Judge;
use crate::assignment::judge::interleavings::ScriptCheck;
use crate::assignment::judge::task::Task;
use crate::assignment::judge::test_result::{Prerequisite, TestOutcome, TestResult};
use crate::assignment::judge::verdict::Verdict;
use crate::assignment::{Assignment, AssignmentStartingRun, LineError};
use run::format::text_format::{parse_chaos_level, parse_run_length, parse_seed, parse_timed_command};
use run::search::failure_search::{SearchBudget, Situation};
use sim::command::chaos::ChaosLevel;
use sim::kit::{join_as_prose_list, pluralize};
use sim::{ProgramSource, Span};

/// The keys of a test's own lines.
const KEYS: &[&str] = &[
    "needs",
    "set",
    "for",
    "at",
    "chaos",
    "seeds",
    "require",
    "search",
    "survives",
    "aim",
    "interleavings",
    "hidden",
];
const MAX_TESTS: usize = 50;
const MAX_NAME_CHARS: usize = 40;
const MAX_SEEDS: u64 = 100;
const MAX_SEARCH_EVENTS: u64 = 20_000_000;
/// The limit on `survives:`. Each of those trials is simulated for every student.
const MAX_TRIALS: u64 = 1_000;

/// One test of a program. It passes if the program raises no error, every guarantee holds, and so does every requirement.
#[derive(Clone, Debug)]
pub struct NamedTest {
    /// Letters, digits, hyphens and underscores, so it can be a file's name too.
    pub name: String,
    pub points: f64,
    /// What the test checks, in the teacher's words.
    pub sentence: String,
    /// The number of its first line in the file, from 1.
    pub line: usize,
    /// The tests that must pass for this one to earn its points, including those that they need, in the assignment's order.
    pub needs: Vec<String>,
    /// What its `hidden:` line says, if it has one.
    pub is_hidden: Option<bool>,
    /// What the judge is asked, with the starter program.
    pub(crate) task: Task,
    pub(crate) start: AssignmentStartingRun,
    /// The names of the starter's modules that are added to a program that lacks them.
    pub(crate) default_modules: Vec<String>,
}

impl NamedTest {
    /// Starts testing `program`, together with the assignment's supplied files.
    pub fn judge(&self, program: &ProgramSource) -> Judge {
        match self.task_for(program) {
            Ok(task) => Judge::new(task),
            Err(message) => Judge::refusing(self.task.run.clone(), message),
        }
    }

    /// Tests `program` to the end. It does not run the tests that this one needs: see [`Self::apply_needs`].
    pub fn run(&self, program: &ProgramSource) -> TestResult {
        self.result_of(&self.judge(program).finish())
    }

    /// The test's result, given the final verdict of its [judge](Self::judge).
    pub fn result_of(&self, verdict: &Verdict) -> TestResult {
        TestResult {
            events: verdict.events,
            partial_points: verdict.partial_points(),
            ..self.result(verdict.outcome.clone())
        }
    }

    /// The test's result, if nothing was simulated.
    pub fn result(&self, outcome: TestOutcome) -> TestResult {
        TestResult {
            name: self.name.clone(),
            sentence: self.sentence.clone(),
            points: self.points,
            events: 0,
            outcome,
            partial_points: 0.0,
            blocked_by: None,
        }
    }

    /// Withholds the points of `result`, this test's own, unless `others` has a pass for every test that it needs.
    pub fn apply_needs<'a>(
        &self,
        result: TestResult,
        others: impl IntoIterator<Item = &'a TestResult>,
    ) -> TestResult {
        let others = Vec::from_iter(others);
        let unmet = self.needs.iter().filter_map(|name| {
            let other = others.iter().find(|other| other.name == *name);
            let has_failed = other.is_some_and(|other| other.failure().is_some());
            other
                .is_none_or(|other| !other.is_passed())
                .then(|| Prerequisite { name: name.clone(), has_failed })
        });

        // A failure settles the points, whatever becomes of an undecided test.
        let blocked_by = unmet.min_by_key(|prerequisite| !prerequisite.has_failed);
        TestResult { blocked_by: blocked_by.filter(|_| result.is_passed()), ..result }
    }

    pub(crate) fn task_for(&self, program: &ProgramSource) -> Result<Task, String> {
        let mut task = self.task.clone();
        let defaults = Vec::from_iter(self.default_modules.iter().map(String::as_str));
        let program = super::supplied::add_defaults(self.start.run.parameters.code(), &defaults, program);
        task.run.parameters.set_code(Some(self.start.admit(&program.map_err(|error| error.to_string())?)?));
        Ok(task)
    }

    /// Describes how the test runs and what it requires, one sentence each.
    pub fn describe(&self) -> Vec<String> {
        let Task { run, seeds, goal, requirements, search, milestones, .. } = &self.task;
        let runs = (*seeds).max(u64::from(self.task.forbids_violations || goal.is_some()));
        let mut lines = Vec::new();
        if runs > 0 {
            let chaos = if run.chaos == ChaosLevel::None { "" } else { " with random faults" };
            lines.push(format!("{} of {}{chaos}", pluralize(runs, "run"), Span(run.end.0)));
            lines.extend(
                run.commands.iter().map(|timed| format!("At {}: {}", Span(timed.at.at.0), timed.command)),
            );
        }

        lines.extend(goal.iter().flat_map(|goal| goal.describe()));
        lines.extend(requirements.iter().map(|it| format!("Required at the end: {}", it.text)));
        lines.extend(self.task.interleavings.iter().map(ScriptCheck::describe));
        lines.extend(search.map(|budget| match budget {
            SearchBudget::Tests(trials) => {
                format!("A search for a violation, in {}", pluralize(trials, "trial"))
            }
            SearchBudget::Events(events) => {
                format!("A search for a violation, in {}", pluralize(events, "event"))
            }
            SearchBudget::Unlimited => "A search for a violation".to_owned(),
        }));
        lines.extend(
            self.task.aim.map(|situation| format!("The search is aimed at {}", situation.description())),
        );
        lines.extend(milestones.iter().map(|milestone| format!("Partial credit: {}", milestone.text)));
        if !self.needs.is_empty() {
            let names = join_as_prose_list(self.needs.iter().map(|name| format!("“{name}”")));
            lines.push(format!("It earns its points only if the program also passes {names}"));
        }
        lines
    }

    /// Reads a `test:` line and its own `lines`. `start` is the assignment's starting run.
    fn parse(
        first: &HeaderLine<'_>,
        lines: &[HeaderLine<'_>],
        start: &AssignmentStartingRun,
    ) -> Result<Self, LineError> {
        let mut test = Self::from_first_line(first, start).map_err(|reason| (first.number, reason))?;
        let has = |key: &str| lines.iter().any(|line| line.key == key);
        for (index, line) in lines.iter().enumerate() {
            let is_repeat = !matches!(&*line.key, "set" | "at" | "require")
                && lines[..index].iter().any(|earlier| earlier.key == line.key);
            if is_repeat {
                return Err((line.number, format!("this test has two “{}:” lines. Remove one", line.key)));
            }
            test.read_setup(&line.key, line.value).map_err(|reason| (line.number, reason))?;
        }
        let end = test.task.run.end;
        test.task.run.commands.retain(|timed| timed.at.at <= end);
        // Commands and conditions are checked against the settings, wherever those are given.
        for line in lines {
            test.read_script(&line.key, line.value).map_err(|reason| (line.number, reason))?;
        }
        test.task.run.update_command_names();
        test.task.run.sort_commands();
        if test.task.aim.is_some() && test.task.search.is_none() {
            let reason = "“aim:” directs a search, but this test has none. Add a line such as “search: 100k”";
            return Err((first.number, reason.to_owned()));
        }
        let has_script = has("at") || has("chaos") || has("require");
        if !has("seeds") {
            test.task.seeds = u64::from(has_script || test.task.search.is_none() && !has("interleavings"));
        } else if test.task.seeds == 0 && (has_script || test.task.search.is_none()) {
            let reason = "only a test that is just a search can have “seeds: 0”. Remove that line";
            return Err((first.number, reason.to_owned()));
        }
        Ok(test)
    }

    fn from_first_line(line: &HeaderLine<'_>, start: &AssignmentStartingRun) -> Result<Self, String> {
        let parts: Vec<&str> = line.value.splitn(3, '|').map(str::trim).collect();
        let usage = "“test:” needs a name, points and a sentence, as in “test: restart | 2 | Writes survive a restart.”";
        let [name, points, sentence] = parts[..] else { return Err(usage.to_owned()) };
        if sentence.is_empty() {
            return Err(usage.to_owned());
        }
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
        if !name.starts_with(|c: char| c.is_ascii_alphanumeric())
            || !name.chars().all(is_allowed)
            || name.len() > MAX_NAME_CHARS
        {
            return Err(format!(
                "“{name:.60}” cannot be a test's name. Use up to {MAX_NAME_CHARS} letters, digits, hyphens and underscores, \
                 as in “lost-replies”"
            ));
        }
        let points = points.parse().ok().filter(|points| (0.0..=1e6).contains(points));
        let points =
            points.ok_or_else(|| format!("“{:.60}” is not a number of points. {usage}", parts[1]))?;
        Ok(Self {
            name: name.to_owned(),
            points,
            sentence: sentence.to_owned(),
            line: line.number,
            needs: Vec::new(),
            is_hidden: None,
            task: Task::new(start.run.clone()),
            start: start.clone(),
            default_modules: Vec::new(),
        })
    }

    fn read_setup(&mut self, key: &str, value: &str) -> Result<(), String> {
        match key {
            "set" => {
                for assignment in value.split_whitespace() {
                    match assignment.strip_prefix("seed=") {
                        Some(seed) => {
                            self.task.run.seed = parse_seed(seed).map_err(|error| error.to_string())?
                        }
                        None => {
                            self.task.run.parameters = with_settings(&self.task.run.parameters, assignment)?
                        }
                    }
                }
            }
            "for" => self.task.run.end = parse_run_length(value).map_err(|error| error.to_string())?,
            "chaos" => {
                let wrong = || format!("“{value}” is not a chaos level. Use none, low, medium or high");
                self.task.run.chaos = parse_chaos_level(value).ok_or_else(wrong)?;
            }
            "seeds" => {
                let seeds = value.parse().ok().filter(|seeds| *seeds <= MAX_SEEDS);
                self.task.seeds =
                    seeds.ok_or_else(|| format!("“seeds: {value}” must be a number up to {MAX_SEEDS}"))?;
            }
            "search" | "survives" if self.task.search.is_some() => {
                return Err("a test has one search. Remove either “search:” or “survives:”".to_owned());
            }
            "search" => self.task.search = Some(SearchBudget::Events(parse_event_count(value)?)),
            "survives" => self.task.search = Some(SearchBudget::Tests(parse_survives(value)?)),
            "aim" => self.task.aim = Some(parse_situation(value)?),
            "interleavings" => self.task.interleavings = Some(ScriptCheck::parse(value, &self.task.run)?),
            "hidden" if matches!(value, "yes" | "no") => self.is_hidden = Some(value == "yes"),
            "hidden" => return Err(format!("“hidden: {value}” must be yes or no")),
            "at" | "require" | "needs" => {}
            _ => {
                let unknown = crate::unknown_word_message("key", key, KEYS);
                return Err(format!("an indented line belongs to the test above it: {unknown}"));
            }
        }
        Ok(())
    }

    fn read_script(&mut self, key: &str, value: &str) -> Result<(), String> {
        let run = &mut self.task.run;
        if key == "require" {
            self.task.requirements.push(Requirement::parse(value, run)?);
        } else if key == "at" {
            let timed = parse_timed_command(value).map_err(|error| error.to_string())?;
            if timed.at.at > run.end {
                return Err(format!("the command's time, {}, is after the end of the run", timed.at));
            }
            run.lab()
                .check_in(&timed.command, &run.parameters, &run.commands)
                .map_err(|it| it.to_string())?;
            run.commands.push(timed);
        }
        Ok(())
    }
}

/// Parses the value of a `needs:` line, and adds the tests that those tests need. `earlier` are the tests above it.
fn parse_needs(value: &str, earlier: &[NamedTest]) -> Result<Vec<String>, String> {
    let mut needed = Vec::new();
    for name in value.split(',').map(str::trim) {
        if name.is_empty() || name.contains(char::is_whitespace) {
            return Err("“needs:” takes the names of earlier tests, as in “needs: basic, restart”".to_owned());
        }
        let Some(test) = earlier.iter().find(|test| test.name == name) else {
            let known = Vec::from_iter(earlier.iter().map(|test| test.name.as_str()));
            let advice = match known.is_empty() {
                true => "Move that test above this one, or remove the line".to_owned(),
                false => format!("Move that test above this one, or name one of these: {}", known.join(", ")),
            };
            return Err(format!(
                "a test can need only earlier tests, and none of them is called “{name:.60}”. {advice}"
            ));
        };
        needed.push(&test.name);
        needed.extend(&test.needs);
    }
    Ok(earlier.iter().map(|test| &test.name).filter(|name| needed.contains(name)).cloned().collect())
}

/// Parses a number such as `5000`, `200k` or `2M`.
fn parse_event_count(text: &str) -> Result<u64, String> {
    let scaled =
        |(suffix, unit): (&str, u64)| text.strip_suffix(suffix)?.parse::<u64>().ok()?.checked_mul(unit);
    let events = [("k", 1_000), ("M", 1_000_000), ("", 1)].into_iter().find_map(scaled);
    events.filter(|events| (1..=MAX_SEARCH_EVENTS).contains(events)).ok_or_else(|| {
        format!(
            "“search: {text}” must be a number of events up to {}M, such as 200k",
            MAX_SEARCH_EVENTS / 1_000_000
        )
    })
}

/// Parses the value of an `aim:` line.
fn parse_situation(value: &str) -> Result<Situation, String> {
    let known = Situation::ALL.iter().copied().find(|situation| situation.name() == value);
    known.ok_or_else(|| {
        let names = Vec::from_iter(Situation::ALL.iter().map(|situation| situation.name()));
        format!("“{value:.60}” is not a situation that a search can aim at. Use one of {}", names.join(", "))
    })
}

/// Parses the value of a `survives:` line.
pub(crate) fn parse_survives(value: &str) -> Result<u64, String> {
    let tests = value.parse().ok().filter(|tests| (1..=MAX_TRIALS).contains(tests));
    tests.ok_or_else(|| format!("“survives: {value}” must be a number of trials from 1 to {MAX_TRIALS}"))
}

/// Reads the tests in `text`, whose variables have been filled in. `start` is the assignment's starting run.
pub(crate) fn parse_all(text: &str, start: &AssignmentStartingRun) -> Result<Vec<NamedTest>, LineError> {
    let header = header_lines(text);
    let mut tests = Vec::<NamedTest>::new();
    for lines in header.chunk_by(|_, next| next.is_in_test) {
        let Some((first, own)) = lines.split_first().filter(|(first, _)| first.key == "test") else {
            continue;
        };
        if tests.len() == MAX_TESTS {
            return Err((first.number, format!("an assignment can have at most {MAX_TESTS} tests")));
        }
        let mut test = NamedTest::parse(first, own, start)?;
        test.default_modules =
            super::programs::default_module_names(text).into_iter().map(str::to_owned).collect();
        if let Some(line) = own.iter().find(|line| line.key == "needs") {
            test.needs = parse_needs(line.value, &tests).map_err(|reason| (line.number, reason))?;
        }
        if tests.iter().any(|other| other.name.eq_ignore_ascii_case(&test.name)) {
            return Err((first.number, format!("two tests are called “{}”. Rename one of them", test.name)));
        }
        tests.push(test);
    }
    validate_hidden_tests(&tests)?;
    Ok(tests)
}

/// Checks that the students' copy still works without the hidden ones among `tests`.
fn validate_hidden_tests(tests: &[NamedTest]) -> Result<(), LineError> {
    let (hidden, visible): (Vec<&NamedTest>, Vec<&NamedTest>) =
        tests.iter().partition(|test| test.is_hidden == Some(true));
    for NamedTest { name, line, .. } in &hidden {
        if let Some(test) = visible.iter().find(|test| test.needs.contains(name)) {
            let reason = format!(
                "this test is hidden, but “{}” needs it and would give its result away. Hide that test too, or remove \
                 “{name}” from its “needs:”",
                test.name
            );
            return Err((*line, reason));
        }
    }

    match hidden.first() {
        Some(first) if visible.iter().all(|test| test.points == 0.0) => Err((
            first.line,
            "students would have no test that earns points. Remove “hidden: yes” from at least one"
                .to_owned(),
        )),
        _ => Ok(()),
    }
}

impl Assignment {
    /// Whether the header has `test:` lines.
    pub fn has_named_tests(&self) -> bool {
        header_entries(&self.text).iter().any(|(_, key, _)| key == "test")
    }

    /// Whether the assignment tests a program, with named tests or `survives:`.
    pub fn tests_program(&self) -> bool {
        self.survives > 0 || self.has_named_tests()
    }

    /// Whether this is a practice problem that asks only for a repaired program. It reads the header, so keep the result.
    pub fn is_repair(&self) -> bool {
        let header = header_entries(&self.text);
        let is_problem = header
            .iter()
            .any(|(_, key, value)| key == "debrief" && !crate::format::header::unquote(value).is_empty());
        is_problem && self.tests_program()
    }
}
