//! Grades one submission. That runs the student's program, so `potholes grade` calls it in a child process.

use std::cell::Cell;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use args::ProgramOptions;
use lessons::Assignment;
use lessons::assignment::format::link::{self, LinkError};
use lessons::assignment::format::scheme::Scheme;
use lessons::assignment::format::variants::{normalize_id, personalize};
use lessons::assignment::judge::failed_test::FailedTest;
use lessons::assignment::marking::score::Score;
use lessons::assignment::marking::similarity::SubmissionFingerprint;
use lessons::assignment::{Grade, Grader};
use run::format::pasted_link::{RunOrLink, parse_run_or_link};
use run::{ParsedRun, Run};
use serde::{Deserialize, Serialize};
use sim::RunPosition;
use sim::lab::code::files::{self, ProgramFile};

use crate::checkpoint::Checkpoint;
use crate::programs::{is_program, without_comments};

/// The number of events to simulate between checks for a finished test and for an external program's time limit.
const EVENTS_PER_SLICE: u64 = 4_000;

/// A student's parsed submission: the run, and the assignment embedded in its link, if any. An error in the embedded assignment
/// is kept for later, because it matters only if the teacher supplies no assignment file, or one with variants.
struct ParsedSubmission {
    submitted_run: ParsedRun,
    embedded_assignment: Result<Option<Assignment>, String>,
}

/// The name and contents of the teacher's assignment file, in a form that can be sent to the child process that grades a
/// submission.
#[derive(Clone, Serialize, Deserialize)]
pub struct AssignmentFile {
    pub name: String,
    pub text: String,
}

impl AssignmentFile {
    pub fn parse(&self) -> Result<Assignment, String> {
        Assignment::parse(&self.name, &self.text).map_err(|error| error.to_string())
    }
}

/// What a student handed in.
#[derive(Serialize, Deserialize)]
pub enum Submission {
    /// A link, a saved run or a program's source.
    Text(String),
    /// The student's own files, joined into one text.
    Program(String),
    /// A temporary file that holds a WebAssembly module, and the name that the student gave it.
    Module { path: PathBuf, name: String },
}

/// What the child process needs to grade one submission.
#[derive(Serialize, Deserialize)]
pub struct GradingRequest {
    #[serde(rename = "hand_in")]
    pub submission: Submission,
    pub assignment: Option<AssignmentFile>,
    /// The IDs of the student who submitted it, if they are known.
    pub ids: Vec<String>,
}

/// Makes the nodes of a run execute an external program.
pub type AttachProgram = fn(&ProgramOptions, &mut Run) -> Result<(), console::CliError>;

/// A submission that could be read, and its grade.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Marked {
    /// The assignment's title.
    pub title: String,
    /// The assignment's points.
    pub total: f64,
    pub score: Score,
    /// The percentage of the points that lateness costs.
    pub deduction: u64,
    /// The ID whose variant was graded.
    pub student: Option<String>,
    /// Whether that ID is not one of the submitting student's.
    pub is_foreign: bool,
    /// Whether the failure may not be the student's fault, so that it must not reach a gradebook. The first remark says why.
    pub needs_review: bool,
    /// Whether the work earns nothing until the teacher has looked at it, whatever its tests say. The first reason says why.
    pub is_withheld: bool,
    pub fingerprint: SubmissionFingerprint,
    /// A note for the teacher, if much of the program is in one that comes with Potholes.
    pub published_overlap: Option<String>,
}

impl Marked {
    pub(crate) fn withhold(&mut self, reason: String) {
        self.is_withheld = true;
        self.score.run.done = None;
        self.score.run.why.insert(0, reason);
    }

    /// The grade, with the remarks that students do not see.
    pub fn grade_for_teacher(&self) -> Grade {
        let mut grade = self.score.grade();
        grade.remarks.extend(self.published_overlap.clone());
        grade
    }

    /// The share of the points earned, from 0 to 1. It is a mark only if the grade is decided.
    pub fn credit(&self) -> f64 {
        self.score.credit() * (100 - self.deduction) as f64 / 100.0
    }
}

/// The error says why the submission cannot be read.
pub type GradingResult = Result<Marked, String>;

/// The variant of an assignment that a submission is graded against.
struct Task {
    assignment: Assignment,
    is_foreign: bool,
    /// Why a failure would be for the teacher to judge.
    doubt: Option<&'static str>,
}

impl Task {
    /// Selects the variant. Only the student's ID and answers are taken from `linked`, the assignment in the submitted link. `ids`
    /// are the IDs that the student may use; if it is empty, any is accepted.
    fn select(
        file: &AssignmentFile,
        linked: Result<Option<Assignment>, String>,
        ids: &[String],
    ) -> Result<Self, String> {
        let assignment = file.parse()?;
        let scheme = assignment.scheme();
        if !scheme.is_personal() {
            let doubt = linked.ok().flatten().and_then(|linked| version_mismatch(&linked, &assignment));
            return Ok(Self { assignment, is_foreign: false, doubt });
        }
        let linked = linked?;
        let mut claimed = linked.as_ref().map(Assignment::scheme).unwrap_or_default();
        if claimed.student.is_none() && ids.is_empty() {
            // A file from `potholes variant` supplies the ID and the answers, so that a teacher can test a run on its own.
            claimed = scheme.clone();
        }
        let student = claimed.student.as_ref().or(ids.first());
        let student = student.ok_or("the submission does not say whose variant it solves. Use the link from “Submit”, or grade it with --student ID")?;
        if claimed.student.is_some() && !claimed.has_same_variants(&scheme) {
            return Err("this link is for another assignment, or for a version with other “key:”, “vary:”, “variants:” or “exercise:” lines".to_owned());
        }
        let text = personalize(&file.text, student, &claimed.answers);
        let assignment = AssignmentFile { name: file.name.clone(), text }.parse()?;
        let doubt = if claimed.student.is_some() {
            linked.and_then(|linked| version_mismatch(&linked, &assignment))
        } else {
            Some("this is not the whole link from “Submit”, which has the student's ID and answers")
        };
        let is_foreign = !ids.is_empty() && !ids.iter().any(|id| normalize_id(id) == normalize_id(student));
        Ok(Self { assignment, is_foreign, doubt })
    }

    fn mark(&self, run: &Run, shown: RunPosition, finish: &dyn Fn(&mut Grader)) -> Marked {
        let Self { assignment, is_foreign, doubt } = self;
        let mut score = assignment.score(run, shown, finish);
        let (has_failed, grade) = (score.grade().done == Some(false), &mut score.run);
        let scheme = assignment.scheme();
        let total = scheme.total();
        let Scheme { student, variants, .. } = scheme;
        let is_unsolvable =
            || variants.count() > 1 && assignment.grade_solution().is_some_and(|it| it.done != Some(true));
        let undecided = if *is_foreign {
            Some(format!(
                "this is the variant for “{}”, which is not this student's ID",
                student.as_deref().unwrap_or_default()
            ))
        } else if grade.done == Some(false) && is_unsolvable() {
            Some("the assignment's own solution fails in this variant".to_owned())
        } else {
            None
        };
        let is_withheld = undecided.is_some();
        if let Some(reason) = undecided {
            grade.done = None;
            grade.why.insert(0, reason);
        }
        let doubt = doubt.filter(|_| has_failed && grade.done.is_some());
        if let Some(doubt) = doubt {
            grade.remarks.insert(0, doubt.to_owned());
        }
        grade.remarks.extend(score.coverage.iter().map(|it| it.to_string().trim_end_matches('.').to_owned()));
        let fingerprint = if run.has_external_program() {
            SubmissionFingerprint::default()
        } else {
            SubmissionFingerprint::new(assignment, run)
        };
        Marked {
            title: assignment.title.clone(),
            total,
            score,
            deduction: 0,
            student,
            is_foreign: *is_foreign,
            needs_review: doubt.is_some(),
            is_withheld,
            fingerprint,
            published_overlap: None,
        }
    }

    /// Grades `run` until `is_out_of_time`, and reports each named test to `checkpoint`. Also returns the trial that failed, if any.
    fn mark_with_checkpoints(
        &self,
        run: &Run,
        shown: RunPosition,
        checkpoint: &dyn Fn(Checkpoint),
        is_out_of_time: &dyn Fn() -> bool,
    ) -> (Marked, Option<Box<FailedTest>>) {
        if self.assignment.has_named_tests() {
            checkpoint(Checkpoint::Started(Box::new(self.mark(run, shown, &|_| {}))));
        }

        let failed_test = Cell::new(None);
        let marked = self.mark(run, shown, &|grader| {
            let mut reported = 0;
            while !grader.advance(EVENTS_PER_SLICE) && !is_out_of_time() {
                for result in &grader.finished_tests()[reported..] {
                    checkpoint(Checkpoint::Tested(Box::new(result.clone())));
                    reported += 1;
                }
            }
            failed_test.set(grader.take_failed_test());
        });
        (marked, failed_test.take())
    }
}

/// Returns a remark if the assignment in a link has another starting run or other requirements than the teacher's. Wording,
/// points and deadlines may differ.
fn version_mismatch(linked: &Assignment, current: &Assignment) -> Option<&'static str> {
    let rules = |assignment: &Assignment| Assignment {
        title: String::new(),
        task: Vec::new(),
        waiting: String::new(),
        solution: None,
        text: String::new(),
        hidden_tests: String::new(),
        key: None,
        ..assignment.clone()
    };
    (linked.given.is_some() && rules(linked) != rules(current)).then_some(
        "this link is for a different version of the task, with another starting run or other requirements",
    )
}

/// Grades a submission. This runs the submitted program, so it is called in a child process.
pub fn grade_submission(
    request: &GradingRequest,
    attach: AttachProgram,
    checkpoint: &dyn Fn(Checkpoint),
) -> GradingResult {
    let (file, ids) = (request.assignment.as_ref(), &request.ids);
    let as_program = |text: &str| submit_program(text, &task_for_program(file, ids)?.assignment);
    let parsed = match &request.submission {
        Submission::Text(text) => match parse_submission(&without_comments(text)) {
            Err(_) if is_program(text) => as_program(text),
            parsed => parsed,
        },
        Submission::Program(text) => as_program(text),
        Submission::Module { path, name } => {
            let program = ProgramOptions { bin: Some(path.clone()), ..ProgramOptions::default() };
            return grade_external(&program, attach, file, ids, None, checkpoint)
                .map_err(|reason| reason.replace(&*path.to_string_lossy(), name));
        }
    };
    let ParsedSubmission { submitted_run, embedded_assignment } = parsed?;
    let may_be_truncated = submitted_run.may_be_truncated();
    let ParsedRun { run, shown, warning, .. } = submitted_run;
    if run.has_external_program() {
        return Err("this run holds only the recorded output of a program, which can be forged. Grade the program with --bin".to_owned());
    }
    let task = match file {
        Some(file) => Task::select(file, embedded_assignment, ids)?,
        None => {
            let assignment = embedded_assignment?
                .ok_or("this link does not include an assignment. Specify one with --assignment FILE")?;
            Task { assignment, is_foreign: false, doubt: None }
        }
    };
    let (mut marked, failed_test) = task.mark_with_checkpoints(&run, shown, checkpoint, &|| false);
    if may_be_truncated && marked.score.run.done == Some(false) {
        marked.needs_review = true;
        marked.score.run.remarks.splice(..0, warning);
    } else {
        marked.score.run.remarks.extend(warning);
    }
    if let Some(goal) = task.assignment.goal.as_ref().filter(|_| file.is_none()) {
        marked
            .score
            .run
            .remarks
            .extend(lessons::check::warnings::unknown_name_warnings_for_condition(goal, &run));
    }
    if let Some(test) = failed_test {
        checkpoint(Checkpoint::Graded(Box::new(marked.clone())));
        test.shrink_feedback(&mut marked.score.run);
    }
    Ok(marked)
}

/// Grades an executable or a WebAssembly module by making every node run it. `time_limit` is in seconds.
pub fn grade_external(
    program: &ProgramOptions,
    attach: AttachProgram,
    file: Option<&AssignmentFile>,
    ids: &[String],
    time_limit: Option<u32>,
    checkpoint: &dyn Fn(Checkpoint),
) -> GradingResult {
    let task = task_for_program(file, ids)?;
    let mut run = run_for_program(&task.assignment)?;
    attach(program, &mut run).map_err(|error| error.to_string())?;
    let started = Instant::now();
    let exceeded = || time_limit.filter(|seconds| started.elapsed() > Duration::from_secs((*seconds).into()));
    let (mut marked, _) =
        task.mark_with_checkpoints(&run, RunPosition::end_of(run.end), checkpoint, &|| exceeded().is_some());
    if let Some(seconds) = exceeded().filter(|_| marked.score.run.done.is_none()) {
        marked
            .score
            .run
            .why
            .push(format!("grading took more than {seconds} s; raise --time-limit and try again"));
    }
    Ok(marked)
}

fn task_for_program(file: Option<&AssignmentFile>, ids: &[String]) -> Result<Task, String> {
    Task::select(
        file.ok_or("this is a program, not a run. Specify its assignment with --assignment FILE")?,
        Ok(None),
        ids,
    )
}

/// The run in which a bare program is graded.
pub fn run_for_program(assignment: &Assignment) -> Result<Run, String> {
    let given = assignment.given.as_ref().filter(|given| given.change.iter().any(|it| it == "program"));
    Ok(given.ok_or("this is a program, but the assignment asks for a run")?.run.clone())
}

/// Puts a bare program into the assignment's starting run.
fn submit_program(text: &str, assignment: &Assignment) -> Result<ParsedSubmission, String> {
    let mut run = run_for_program(assignment)?;
    let code = assignment.with_supplied_files(&sim::ProgramSource::new(text)).map_err(|it| it.to_string())?;
    if code.text().len() > sim::lab::code::MAX_PROGRAM_BYTES {
        return Err(run::format::text_format::ParseRunErrorKind::ProgramTooLong.to_string());
    }
    // Checking it here gives an error the line number that it has in the student's file.
    run.lab().read_code(code.text()).map_err(|error| error.describe_in(code.text()))?;
    run.parameters.set_code(Some(code));
    parse_submission(&run.to_text(Some(RunPosition::end_of(run.end)), None))
}

/// The files of the program in a link or a saved run, which is parsed but not simulated. There are none if that fails.
pub(crate) fn program_in_run(text: &str) -> Vec<ProgramFile> {
    let parsed = match parse_run_or_link(&without_comments(text), catalog::labs()) {
        Ok(RunOrLink::Run(parsed)) => Some(*parsed),
        Ok(RunOrLink::Link(link)) => Run::from_link(&link, catalog::labs()).ok(),
        Err(_) => None,
    };
    parsed.and_then(|parsed| Some(files::split(parsed.run.parameters.code()?.text()))).unwrap_or_default()
}

fn parse_submission(text: &str) -> Result<ParsedSubmission, String> {
    let link = match parse_run_or_link(text, catalog::labs())? {
        RunOrLink::Run(submitted_run) => {
            return Ok(ParsedSubmission { submitted_run: *submitted_run, embedded_assignment: Ok(None) });
        }
        RunOrLink::Link(link) => link,
    };
    if run::format::link::encoded_run_without_options(&link).is_empty() && link.starts_with("#assignment=") {
        return Err(
            "this is the link to the assignment, not to a solution. Use “Submit” to get the link to your run"
                .to_owned(),
        );
    }
    let submitted_run = Run::from_link(&link, catalog::labs()).map_err(|wrong| wrong.to_string())?;
    let embedded_assignment = link::read(&link).map_err(|error| match error {
        // The report already says that the submission is unreadable.
        LinkError::Damaged(reason) => reason,
        other => other.to_string(),
    });
    Ok(ParsedSubmission { submitted_run, embedded_assignment })
}
