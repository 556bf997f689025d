//! Grades uploaded files against the teacher's assignment.

use std::collections::BTreeSet;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use args::GradeArgs;
use args::class::{ClassOptions, Shard};
use console::{CliError, Console, truncate_for_error_message};
use lessons::Assignment;
use lessons::assignment::format::deadline::Lateness;
use lessons::assignment::format::link;
use lessons::assignment::format::scheme::Scheme;
use lessons::assignment::marking::similarity::PublishedProgram;
use lessons::assignment::marking::similarity::solutions::PublishedSolution;
use run::format::pasted_link::extract_link;
use run::search::failure_search::GENERATOR_VERSION;
use sim::kit::{capitalized, pluralize};

use crate::batch::{Batch, Limits, Work, Worker};
use crate::candidates::Layout;
use crate::choice::{self, Choice};
use crate::download::Reader;
use crate::graded::GradedSubmission;
use crate::marking::{AssignmentFile, GradingResult, Marked};
use crate::results::ResultStore;
use crate::uploads::Upload;
use crate::{file_names, receipt};

/// The warning that students can edit the task in their own links. It is printed when grading without `--assignment`.
const NO_ASSIGNMENT_WARNING: &str = "potholes: warning: without --assignment FILE, each submission is graded against the task in its own \
     link, which a student can edit";
/// A program that earns points gets no automatic mark if this percentage of it comes with Potholes.
const MIN_PUBLISHED_PERCENT_FOR_REVIEW: usize = 97;
/// The limits of one submission, as `--help` gives them.
const DEFAULT_SECONDS: u32 = 600;
const DEFAULT_MEMORY_BYTES: u64 = 900_000_000;
/// Without `--time-limit`, a submission gets at least this much CPU time for each named test.
const SECONDS_PER_TEST: u32 = 200;
/// The default limits with `--gradescope`. Gradescope's own are ten minutes and 768 MB, and this process needs some of both.
const GRADESCOPE_SECONDS: u32 = 480;
const GRADESCOPE_MEMORY_BYTES: u64 = 600_000_000;

/// The command's options and the assignment to grade against.
pub struct Job<'a> {
    pub args: &'a GradeArgs,
    pub class: &'a ClassOptions,
    pub assignment: Option<AssignmentFile>,
    parsed: Assignment,
    pub scheme: Scheme,
    /// The programs that a student could hand in without writing them.
    published_programs: Vec<PublishedProgram>,
    published_solutions: Vec<PublishedSolution>,
    pub(crate) layout: Layout,
    store: Option<ResultStore>,
    worker: Worker,
}

impl<'a> Job<'a> {
    /// Prints what the teacher should know about grading with these options.
    pub fn new(
        args: &'a GradeArgs,
        assignment: Option<(AssignmentFile, Assignment)>,
        worker: Worker,
        out: &mut Console<'_>,
    ) -> Result<Self, CliError> {
        let class = &args.class;
        let store = ResultStore::open(class, out)?;
        let Some((file, parsed)) = assignment else {
            return Ok(Self {
                args,
                class,
                assignment: None,
                parsed: Assignment::default(),
                scheme: Scheme::default(),
                published_programs: Vec::new(),
                published_solutions: Vec::new(),
                layout: Layout::default(),
                store,
                worker,
            });
        };
        let scheme = parsed.scheme();
        if scheme.is_personal() && class.roster.is_none() && class.student.is_empty() {
            out.print_error("potholes: warning: without --roster or --student, nothing checks that students solved their own variants");
        }
        if parsed.tests_program() && !args.json && args.gradescope.is_none() && class.shard.is_none() {
            out.print_error(&format!(
                "Testing programs with version {GENERATOR_VERSION} of the test generator."
            ));
        }
        let published_programs = PublishedProgram::all_for(&parsed);
        let published_solutions = PublishedSolution::all_for(&parsed);
        let layout = Layout::of(&parsed);
        Ok(Self {
            args,
            class,
            assignment: Some(file),
            parsed,
            scheme,
            published_programs,
            published_solutions,
            layout,
            store,
            worker,
        })
    }

    pub fn title(&self) -> &str {
        &self.parsed.title
    }

    pub fn has_points(&self) -> bool {
        self.args.points.or(self.scheme.points).is_some() || !self.scheme.tests.is_empty()
    }

    /// What grading one submission may take.
    pub fn limits(&self) -> Limits {
        let is_on_gradescope = self.args.gradescope.is_some();
        let (usual_seconds, usual_bytes) = match is_on_gradescope {
            true => (GRADESCOPE_SECONDS, GRADESCOPE_MEMORY_BYTES),
            false => {
                (DEFAULT_SECONDS.max(self.scheme.tests.len() as u32 * SECONDS_PER_TEST), DEFAULT_MEMORY_BYTES)
            }
        };
        let seconds = self.args.time_limit.unwrap_or(usual_seconds);
        let memory_bytes = self.args.memory_limit.unwrap_or(usual_bytes);
        Limits { seconds, counts_elapsed_time: is_on_gradescope, memory_bytes }
    }

    /// The names of the tests that students do not have, going by the copies of the assignment among their `uploads`.
    pub(crate) fn hidden_tests(&self, uploads: &[Upload]) -> Vec<String> {
        if self.scheme.tests.is_empty() {
            return Vec::new();
        }
        let copy_in = |upload: &Upload| match file_names::has_extension(&upload.source, "md") {
            true => Some(upload.text().to_owned()),
            false => link::text(&extract_link(upload.text()).ok()?),
        };
        self.parsed.hidden_test_names(uploads.iter().filter_map(copy_in))
    }

    pub fn total(&self) -> f64 {
        self.args.points.unwrap_or(self.scheme.total())
    }

    /// Reads the files that the command names.
    pub fn read_uploads(&self) -> Vec<Upload> {
        let reader = Reader {
            is_teachers_file: &|path| self.is_teachers_file(path),
            are_arguments_uploaded: self.args.gradescope.is_some(),
        };
        reader.read_all(&self.args.handed_in)
    }

    fn is_teachers_file(&self, path: &Path) -> bool {
        let mut own = self.args.assignment.iter().chain(&self.class.roster);
        path.canonicalize()
            .is_ok_and(|path| own.any(|file| file.canonicalize().is_ok_and(|file| file == path)))
    }

    /// Fails if `output` would replace the assignment, the roster, a submitted file or anything in a submitted folder.
    pub fn ensure_not_an_input(&self, output: &Path) -> Result<(), CliError> {
        let Some(existing) = output.canonicalize().ok().filter(|path| path.is_file()) else { return Ok(()) };
        let inputs = self.args.handed_in.iter().map(Path::new).chain(self.args.program.bin.as_deref());
        if self.is_teachers_file(output)
            || inputs.filter_map(|input| input.canonicalize().ok()).any(|input| existing.starts_with(input))
        {
            return Err(CliError::Other(format!(
                "{} is an input of this command, so Potholes will not overwrite it. Choose another name for the output",
                output.display()
            )));
        }
        Ok(())
    }

    /// Grades the submissions in `uploads`, without knowing whose they are.
    pub fn grade_each(&self, uploads: &[Upload], out: &mut Console<'_>) -> Vec<GradedSubmission> {
        if self.assignment.is_none() {
            out.print_error(NO_ASSIGNMENT_WARNING);
        }
        let choices = choice::separate(&Vec::from_iter(uploads), &self.layout);
        let mut graded = self.grade(&self.work_for_each(&choices), out);
        let resubmitted = receipt::resubmission_notes_by_path(
            uploads.iter().filter_map(|it| Some((it.receipt()?, it.source.as_str()))),
        );
        for (choice, GradedSubmission { receipt, result, .. }) in choices.iter().zip(&mut graded) {
            let Ok(marked) = result else { continue };
            let run = &mut marked.score.run;
            // With `--student`, the teacher is checking one piece of work, and reads its remarks.
            if marked.needs_review && (choice.doubt.is_some() || self.class.student.is_empty()) {
                run.done = None;
                run.why.splice(..0, run.remarks.drain(..1));
            }
            run.remarks.extend(choice.describe_ignored());

            let upload = &choice.upload;
            let lateness = receipt.as_ref().map(|receipt| receipt.lateness(&self.scheme));
            let lateness = lateness.or(upload.canvas_lateness()).unwrap_or(Lateness::Unknown);
            let deduction = self.scheme.penalty.map_or(Some(0), |penalty| penalty.percent_for(lateness));
            marked.deduction = deduction.unwrap_or(0);
            marked.score.run.remarks.extend(resubmitted.get(upload.source.as_str()).cloned());
            let lateness_note = describe_lateness(lateness, deduction);
            match lateness_note.clone().filter(|_| lateness == Lateness::Late && deduction.is_none()) {
                Some(reason) => marked.withhold(reason),
                None => marked.score.run.remarks.extend(lateness_note),
            }
        }
        receipt::withhold_conflicting_marks(&choices, &mut graded, self.total());
        graded
    }

    /// Like [`Self::grade_each`], but only stores the results of one shard. Returns whether any are unfinished.
    pub fn grade_shard_of_each(
        &self,
        uploads: &[Upload],
        shard: Shard,
        out: &mut Console<'_>,
    ) -> Result<bool, CliError> {
        let choices = choice::separate(&Vec::from_iter(uploads), &self.layout);
        self.batch().grade_shard(&self.work_for_each(&choices), shard, out)
    }

    pub(crate) fn work_for_each<'w>(&'w self, choices: &'w [Choice]) -> Vec<Work<'w>> {
        let named = choices.iter().zip(unique_display_names(choices));
        named.map(|(choice, name)| Work { choice, name, ids: &self.class.student }).collect()
    }

    /// Notes how much of the program is in one that comes with Potholes. If nearly all of it is, any points are left to the teacher.
    fn compare_with_published_programs(&self, marked: &mut Marked) {
        let shares = self.published_programs.iter().rev();
        let shares = shares.filter_map(|it| Some((marked.fingerprint.percent_shared_with(it)?, &it.origin)));
        let Some((percent, origin)) = shares.max_by_key(|(percent, _)| *percent) else { return };

        let note = format!("{percent}% of the program is also in {origin}, apart from names and comments");
        if marked.score.run_credit > 0.0 && percent >= MIN_PUBLISHED_PERCENT_FOR_REVIEW {
            marked.withhold(note);
        } else {
            marked.published_overlap = Some(note);
        }
    }

    /// Leaves the mark to the teacher if the program contains our own answer, and otherwise notes which solutions it resembles.
    fn compare_with_published_solutions(&self, marked: &mut Marked) {
        let copies = self.published_solutions.iter().rev();
        let copies =
            copies.filter_map(|solution| Some((marked.fingerprint.percent_copied_from(solution)?, solution)));
        if let Some((percent, PublishedSolution { origin, .. })) = copies.max_by_key(|(percent, _)| *percent)
        {
            marked.withhold(format!(
                "the program contains {percent}% of {origin}, apart from names and comments"
            ));
            return;
        }

        let matches = Vec::from_iter(self.published_solutions.iter().filter_map(|solution| {
            let percent = marked.fingerprint.percent_shared_with_solution(solution)?;
            Some(format!("{} ({percent}%)", solution.origin))
        }));
        if matches.is_empty() {
            return;
        }

        let note =
            format!("the program is similar to {}, apart from names and comments", matches.join(" and "));
        let notes = Vec::from_iter(marked.published_overlap.take().into_iter().chain([note]));
        marked.published_overlap = Some(notes.join("; "));
    }

    pub(crate) fn batch(&self) -> Batch<'_> {
        let jobs = self.class.jobs.or_else(|| std::thread::available_parallelism().ok());
        Batch {
            assignment: self.assignment.as_ref(),
            is_personal: self.scheme.is_personal(),
            store: self.store.as_ref(),
            worker: self.worker,
            limits: self.limits(),
            jobs: jobs.map_or(1, NonZeroUsize::get),
        }
    }

    /// Returns a graded submission for each item of `work`.
    pub(crate) fn grade(&self, work: &[Work<'_>], out: &mut Console<'_>) -> Vec<GradedSubmission> {
        let finish = |(Work { choice, name, .. }, mut result): (&Work<'_>, GradingResult)| {
            if let Ok(marked) = &mut result {
                self.compare_with_published_programs(marked);
                self.compare_with_published_solutions(marked);
            }
            explain_choice(choice, &mut result);
            let upload = &choice.upload;
            GradedSubmission {
                receipt: upload.receipt(),
                submitters: upload.exported.as_ref().map(|exported| exported.names()),
                remarks_on_files: choice.remarks(),
                doubt: choice.doubt.clone(),
                ..GradedSubmission::new(name.clone(), upload.source.clone(), result)
            }
        };
        work.iter().zip(self.batch().grade(work, out)).map(finish).collect()
    }
}

/// Adds to `result` what was skipped. If the choice is in doubt, anything but a pass needs review.
fn explain_choice(choice: &Choice, result: &mut GradingResult) {
    let remarks = choice.remarks();
    match result {
        Ok(marked) => {
            let run = &mut marked.score.run;
            run.remarks.extend(remarks.iter().cloned());
            if let Some(doubt) =
                choice.doubt.as_ref().filter(|_| run.done != Some(true) && !marked.is_withheld)
            {
                // The first remark is the reason for a review.
                marked.needs_review = true;
                run.remarks.insert(0, doubt.clone());
            } else if choice.is_for_other_assignment {
                run.remarks.extend(choice.doubt.clone());
            }
        }
        Err(reason) => {
            for remark in choice.doubt.iter().chain(&remarks) {
                *reason = format!("{}. {}", reason.trim_end_matches('.'), capitalized(remark));
            }
        }
    }
}

/// A display name for each submission: its file name, with as many folders as it takes to make it unique and to say whose it is.
fn unique_display_names(sources: &[Choice]) -> Vec<String> {
    const MAX_PATH_COMPONENTS: usize = 20;
    let last = |Choice { upload, is_project, .. }: &Choice, parts: usize| -> String {
        if upload.is_link {
            return format!("{}…", truncate_for_error_message(&upload.source));
        }
        let path: Vec<_> = Path::new(&upload.source).iter().map(|part| part.to_string_lossy()).collect();
        let owner = path.iter().position(|part| file_names::parse_moodle_name(part).is_some());
        let owner = owner.or_else(|| path.iter().rposition(|part| part.ends_with(".zip")));
        // Every project's main file has the same name, so only its folders say whose it is.
        let parts = if *is_project || upload.exported.is_some() {
            parts.max(upload.depth_in_download())
        } else {
            parts
        };
        let start = path.len().saturating_sub(parts).min(owner.unwrap_or(usize::MAX));
        path[start..].iter().map(|part| &**part).collect::<PathBuf>().to_string_lossy().into_owned()
    };
    let mut names: Vec<String> = sources.iter().map(|source| last(source, 1)).collect();
    for parts in 2..MAX_PATH_COMPONENTS {
        let mut once = BTreeSet::new();
        let twice: BTreeSet<String> = names.iter().filter(|name| !once.insert(*name)).cloned().collect();
        if twice.is_empty() {
            break;
        }
        for (name, source) in names.iter_mut().zip(sources).filter(|(name, _)| twice.contains(*name)) {
            *name = last(source, parts);
        }
    }
    names
}

/// Says how late a submission was and what that cost. `deduction` is a percentage, or `None` if it cannot be computed.
pub fn describe_lateness(lateness: Lateness, deduction: Option<u64>) -> Option<String> {
    let late = match lateness {
        Lateness::Days(days) => format!("{} late", pluralize(days, "day")),
        Lateness::Late if deduction.is_none() => "late by an unknown number of days".to_owned(),
        Lateness::Late => "late".to_owned(),
        Lateness::Unknown if deduction.is_none() => "it is not known whether this was on time".to_owned(),
        Lateness::Unknown | Lateness::OnTime => return None,
    };
    Some(match deduction {
        Some(percent @ 1..) => format!("{late}; {percent}% deducted"),
        _ => format!("{late}; nothing deducted"),
    })
}
