//! An assignment's marking scheme: its points, partial credit, exercises and deadline.

use super::deadline::{Penalty, parse_timestamp};
use super::feedback::Feedback;
use super::header::header_entries;
use super::incident::Incident;
use super::named_tests::{self, NamedTest};
use super::practice::Practice;
use super::scenarios::Scenarios;
use super::variants::{self, Variants};
use crate::assignment::judge::task::{Milestone, MilestoneTest, Task};
use crate::assignment::marking::key::Key;
use crate::assignment::{Assignment, LineError};
use crate::condition::Condition;
use crate::exercise::{Exercise, Mistake, Spec};
use run::pictures::scene::BoardSpec;
use run::story::hints::HintStage;
use serde::{Deserialize, Serialize};

/// What an assignment without a `points:` line is worth.
pub const DEFAULT_POINTS: f64 = 100.0;
const MAX_EXERCISES: usize = 20;
/// Points are shown with two decimals, so smaller differences are rounding errors.
const TOLERANCE: f64 = 0.001;

/// The parts of an assignment's header that concern marks. [`Assignment::scheme`] reads them from its text.
#[derive(Clone, Debug, Default)]
pub struct Scheme {
    /// The points for the whole assignment. The run is worth whatever the exercises leave.
    pub points: Option<f64>,
    /// The deadline as written, and in seconds since 1970.
    pub due: Option<(String, i64)>,
    pub penalty: Option<Penalty>,
    pub variants: Variants,
    /// The ID that the student entered, if this is a student's copy.
    pub student: Option<String>,
    /// The student's answer to each exercise, which is empty if there is none.
    pub answers: Vec<String>,
    /// The last stage of hints that students get, if the assignment limits them.
    pub last_hint: Option<HintStage>,
    pub practice: Practice,
    pub feedback: Feedback,
    /// What the board shows while the run takes moves.
    pub board: BoardSpec,
    pub scenarios: Scenarios,
    pub incident: Incident,
    /// The named tests, whose points are those of the run.
    pub tests: Vec<NamedTest>,
    figure: Option<String>,
    /// Whether the variants come from a key that the file does not have.
    is_locked: bool,
    exercises: Vec<(f64, Spec)>,
    pub(crate) milestones: Vec<Milestone>,
}

/// The value of `figure:` that stands for the message diagram, as in a lesson's `scene:` line.
pub const MESSAGES_FIGURE: &str = "messages";

/// The result of marking a student's exercises.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct ExerciseMarks {
    /// The share of the assignment's points that the exercises are worth, from 0 to 1.
    pub share: f64,
    /// The share of the assignment's points that the answers earn.
    pub credit: f64,
    /// What is wrong with the answers that earn nothing.
    pub mistakes: Vec<String>,
    /// Whether one of them could not be read or marked, and so may be right.
    pub needs_review: bool,
}

/// Formats points with at most two decimals.
pub fn format_points(points: f64) -> String {
    // Adding zero turns the negative zero of an empty sum into a positive one.
    format!("{:.2}", points + 0.0).trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// Formats points with their unit, as in “2.5 points”.
pub fn describe_points(points: f64) -> String {
    let number = format_points(points);
    format!("{number} point{}", if number == "1" { "" } else { "s" })
}

fn parse_points(text: &str) -> Result<f64, String> {
    let points = text.parse().ok().filter(|points| (0.01..=1e6).contains(points));
    points.ok_or_else(|| {
        format!("“{text}” is not a number of points. Start the line with a number such as 2 or 2.5")
    })
}

impl Scheme {
    /// Reads the scheme of `assignment` from `text`, and checks that its points add up.
    pub(crate) fn parse(text: &str, assignment: &Assignment) -> Result<Self, LineError> {
        let mut scheme = Self { variants: Variants::parse(text)?, ..Self::default() };
        scheme.is_locked = scheme.variants.key_id.is_some_and(|id| Some(id) != assignment.key.map(Key::id));
        let (mut last, mut header_end) = (1, 1);
        let text = variants::expand(text)?;
        for (line, key, value) in header_entries(&text) {
            let located = |reason| (line, reason);
            scheme.read(&key, value, assignment).map_err(located)?;
            if let Some(given) = &assignment.given {
                scheme.scenarios.read(&key, value, &given.run).map_err(located)?;
                scheme.feedback.read((line, &key, value), &given.run).map_err(located)?;
                if matches!(&*key, "board" | "request") {
                    run::on_demand::call(|| super::board::read(&mut scheme.board, &key, value, &given.run))
                        .map_err(located)?;
                }
                scheme.incident.read((line, &key, value), &given.run).map_err(located)?;
            }
            header_end = line + 1;
            if matches!(&*key, "points" | "partial" | "exercise") {
                last = line;
            }
        }
        if let Some(line) = scheme.feedback.first_line().filter(|_| scheme.practice.par.is_none()) {
            return Err((line, "only a puzzle shows “feedback:”. Add a “par:” line".to_owned()));
        }
        let has_scenarios = !scheme.scenarios.all().is_empty();
        scheme
            .scenarios
            .validate()
            .and(scheme.incident.validate(has_scenarios))
            .map_err(|reason| (header_end, reason))?;
        if let Some(given) = &assignment.given {
            scheme.tests = named_tests::parse_all(&text, given)?;
        }
        scheme
            .add_up_tests()
            .map_err(|reason| (scheme.tests.first().map_or(last, |it| it.line).max(last), reason))?;
        let left = scheme.run_points() - scheme.milestones.iter().map(|it| it.points).sum::<f64>();
        let reason = if scheme.points.is_none() && scheme.has_parts() {
            "“partial:” and “exercise:” need a “points:” line with the assignment's total"
        } else if assignment.has_run_task() && left < TOLERANCE {
            "the points for “partial:” and “exercise:” must add up to less than “points:”"
        } else if !assignment.has_run_task() && (left.abs() > TOLERANCE || !scheme.milestones.is_empty()) {
            "the assignment has only exercises, so their points must add up to “points:”"
        } else {
            return Ok(scheme);
        };
        Err((last, reason.to_owned()))
    }

    /// The figure on which the run opens: the ID of one of the lab's panels, or `messages`.
    pub fn figure(&self) -> Option<&str> {
        self.figure.as_deref()
    }

    /// Makes the total the sum of the tests and the exercises, if there are tests.
    fn add_up_tests(&mut self) -> Result<(), String> {
        if self.tests.is_empty() {
            return Ok(());
        }
        let for_tests: f64 = self.tests.iter().map(|test| test.points).sum();
        let sum = for_tests + self.exercises.iter().map(|(points, _)| points).sum::<f64>();
        if for_tests < TOLERANCE {
            Err("no test is worth any points. Give some of them a number above 0".to_owned())
        } else if self.points.replace(sum).is_some_and(|total| (total - sum).abs() > TOLERANCE) {
            Err(format!(
                "the tests and exercises add up to {}. Correct “points:”, or remove it",
                describe_points(sum)
            ))
        } else {
            Ok(())
        }
    }

    fn read(&mut self, key: &str, value: &str, assignment: &Assignment) -> Result<(), String> {
        let (first, rest) = value.split_once(char::is_whitespace).unwrap_or((value, ""));
        match key {
            "figure" => self.figure = Some(value.to_owned()),
            "points" => self.points = Some(parse_points(value)?),
            "due" => {
                let value = crate::format::header::unquote(value);
                let time = parse_timestamp(&value).ok_or("“due:” needs a date, a time and a zone, as in 2027-01-15 17:00 +01:00 or 2027-01-15 16:00 UTC")?;
                self.due = Some((value, time));
            }
            "late" => {
                self.penalty = Some(
                    Penalty::parse(value)
                        .ok_or("“late:” must be a deduction, such as “20%” or “10% per day”")?,
                )
            }
            "partial" if assignment.has_scenarios() => {
                return Err("an assignment with scenarios has no partial credit".to_owned());
            }
            "partial" if assignment.has_named_tests() => {
                return Err("each test has its own points, so remove “partial:”".to_owned());
            }
            "partial" => {
                let points = parse_points(first)?;
                let (test, text) = rest.rsplit_once('|').ok_or("“partial:” needs points, a condition and a description, as in “partial: 2 down(n1) | n1 crashes”")?;
                let test = MilestoneTest::parse(test.trim(), assignment)?;
                self.milestones.push(Milestone { points, test, text: text.trim().to_owned() });
            }
            "exercise" if self.exercises.len() == MAX_EXERCISES => {
                return Err(format!("an assignment can have at most {MAX_EXERCISES} exercises"));
            }
            "exercise" => {
                self.exercises.push((parse_points(first)?, rest.trim().parse()?));
                self.answers.push(String::new());
            }
            "hints" => {
                let wrong = || {
                    format!(
                        "“hints: {value}” must be the last stage that students get: question, function or lines"
                    )
                };
                self.last_hint = Some(HintStage::from_id(value).ok_or_else(wrong)?);
            }
            "student" => self.student = Some(value.to_owned()),
            "answer" => {
                let index = first.parse::<usize>().ok().and_then(|number| number.checked_sub(1));
                let slot =
                    index.filter(|_| self.student.is_some()).and_then(|index| self.answers.get_mut(index));
                let answer = rest.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
                let (slot, answer) = slot.zip(answer).ok_or(
                    "“answer:” is only for a student's copy. Put your own answer in “solution:” lines",
                )?;
                answer.clone_into(slot);
            }
            _ => self.practice.read(key, value)?,
        }
        Ok(())
    }

    /// Whether the task depends on who the student is.
    pub fn is_personal(&self) -> bool {
        self.variants.count() > 1 || !self.exercises.is_empty()
    }

    /// Whether this is the students' copy of an assignment that has a teacher's key. It must not print or mark any answer.
    pub fn is_students_copy(&self) -> bool {
        self.is_locked
    }

    /// Whether there are graded exercises, but no key that keeps their answers from students.
    pub fn needs_key(&self) -> bool {
        !self.exercises.is_empty() && self.variants.key_id.is_none() && !self.practice.is_problem()
    }

    /// Whether a submission can earn points without a run that passes.
    pub fn has_parts(&self) -> bool {
        !self.exercises.is_empty() || !self.milestones.is_empty() || !self.tests.is_empty()
    }

    /// Whether both schemes give every student the same values and exercises.
    pub fn has_same_variants(&self, other: &Self) -> bool {
        self.variants == other.variants
            && self.exercises.iter().map(|it| it.1).eq(other.exercises.iter().map(|it| it.1))
    }

    pub fn total(&self) -> f64 {
        self.points.unwrap_or(DEFAULT_POINTS)
    }

    pub(crate) fn run_points(&self) -> f64 {
        self.total() - self.exercises.iter().map(|(points, _)| points).sum::<f64>()
    }

    /// Generates the student's exercises, each with its points.
    pub fn exercises(&self) -> Vec<(f64, Exercise)> {
        let student = variants::normalize_id(self.student.as_deref().unwrap_or_default());
        let generate = |(number, (points, spec)): (u64, &(f64, Spec))| {
            let seed = variants::hash(
                sim::environment::random::mix_u64(
                    sim::environment::random::mix_u64(self.variants.salt, spec.seed),
                    number,
                ),
                &student,
            );
            let exercise = match self.variants.key_id {
                Some(key_id) => Exercise::generate_keyed(spec.kind, key_id.derive_seed(seed)),
                None => Exercise::generate(spec.kind, seed),
            };
            (*points, exercise)
        };
        (1..).zip(&self.exercises).map(generate).collect()
    }

    /// A correct answer to each exercise, or `None` in the students' copy.
    pub(crate) fn correct_answers(&self) -> Option<Vec<String>> {
        (!self.is_locked).then(|| self.exercises().iter().map(|(_, exercise)| exercise.solution()).collect())
    }

    /// Marks a student's `answers` to the exercises. The students' copy reports only those that are missing or malformed.
    pub(crate) fn mark_exercises(&self, answers: &[String]) -> ExerciseMarks {
        let mut marks = ExerciseMarks::default();
        for (number, ((points, exercise), answer)) in (1..).zip(self.exercises().iter().zip(answers)) {
            marks.share += points / self.total();
            match exercise.mark(answer) {
                _ if answer.trim().is_empty() => {
                    marks.mistakes.push(format!("exercise {number} has no answer"))
                }
                Ok(()) | Err(Mistake { is_unreadable: false, .. }) if self.is_locked => {}
                Ok(()) => marks.credit += points / self.total(),
                Err(mistake) if mistake.has_unknown_word => {
                    marks.needs_review = true;
                    let reason = mistake.reason;
                    marks.mistakes.push(format!(
                        "the answer to exercise {number}, “{answer:.80}”, cannot be read. {reason}"
                    ));
                }
                Err(mistake) => marks.mistakes.push(format!("exercise {number}: {}", mistake.reason)),
            }
        }

        if self.is_locked && !self.exercises.is_empty() {
            marks.needs_review = true;
            marks.mistakes.push(
                "only the teacher's own file can mark the exercises, because it has the key".to_owned(),
            );
        }
        marks
    }

    /// Describes the points and the deadline for students, one sentence each.
    pub fn describe(&self) -> Vec<String> {
        let mut lines = Vec::new();
        if !self.tests.is_empty() {
            lines.push(format!(
                "Each test earns its own points, {} in all",
                describe_points(self.run_points())
            ));
        } else if self.points.is_some() && self.run_points() > TOLERANCE {
            lines.push(format!(
                "A run that meets every requirement earns {}",
                describe_points(self.run_points())
            ));
        }
        lines.extend(
            self.milestones
                .iter()
                .map(|it| format!("Partial credit, {}: {}", describe_points(it.points), it.text)),
        );
        lines.extend(self.due.iter().map(|(due, _)| format!("Due {due}")));
        lines.extend(self.penalty.map(|it| {
            format!("Late work loses {}%{}", it.percent, if it.is_daily { " per day" } else { "" })
        }));
        lines
    }
}

impl MilestoneTest {
    fn parse(text: &str, assignment: &Assignment) -> Result<Self, String> {
        if let Some(runs) = text.strip_prefix("survives") {
            let runs = runs.trim().parse().ok().filter(|runs| (1..assignment.survives).contains(runs));
            return runs
                .map(Self::Survives)
                .ok_or_else(|| format!("“{text}” needs a “survives:” line with a larger number"));
        }
        let condition = Condition::parse(text).map_err(|error| format!("in “{text}”: {error}"))?;
        condition.validate_as_boolean(assignment.given.as_ref().map(|given| &given.run))?;
        Ok(Self::Holds(condition))
    }
}

impl Assignment {
    /// The assignment's marking scheme.
    pub fn scheme(&self) -> Scheme {
        // Parsing the assignment has validated its text. A legacy link has no text, and no scheme.
        Scheme::parse(&self.text_with_hidden_tests(), self).unwrap_or_default()
    }

    /// The assignment's tests. With a `survives:` line outside any test, all that it asks of a bare program counts as one test.
    pub fn tests(&self) -> Vec<NamedTest> {
        let scheme = self.scheme();
        let Some(given) = self.given.as_ref().filter(|_| self.survives > 0) else { return scheme.tests };
        let sentence = match self.goal.is_some() || !self.breaks.is_empty() {
            true => "The program meets the goal, and violates no guarantee in any trial.",
            false => "The program violates no guarantee, whatever faults are injected.",
        };
        vec![NamedTest {
            default_modules: Vec::new(),
            name: "survives".to_owned(),
            points: scheme.run_points(),
            sentence: sentence.to_owned(),
            line: 1,
            needs: Vec::new(),
            is_hidden: None,
            task: Task { milestones: scheme.milestones, ..self.task(given.run.clone()) },
            start: given.clone(),
        }]
    }

    /// Whether the assignment asks for a run or a program, and not only for answers to exercises.
    pub fn has_run_task(&self) -> bool {
        self.has_goal() || self.has_scenarios() || self.has_named_tests()
    }

    /// Whether the assignment sets a goal for the learner's own run or program.
    pub(crate) fn has_goal(&self) -> bool {
        self.goal.is_some() || !self.breaks.is_empty() || !self.keeps.is_empty() || self.survives > 0
    }
}
