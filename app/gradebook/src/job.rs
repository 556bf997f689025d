//! Grades uploaded files against the teacher's assignment.

use std::collections::BTreeSet;
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

use args::GradeArgs;
use args::class::ClassOptions;
use console::{CliError, Console, escape_control_chars, truncate_for_error_message};
use lessons::Assignment;
use lessons::assignment::deadline::Lateness;
use lessons::assignment::scheme::Scheme;
use lessons::assignment::similarity::PublishedProgram;
use rayon::prelude::*;
use run::failure_search::GENERATOR_VERSION;
use sim::kit::pluralize;

use crate::graded::GradedSubmission;
use crate::marking::{AssignmentFile, GradingRequest, GradingResult, Marked, Submission};
use crate::uploads::{Content, Upload};
use crate::{file_names, receipt};

/// The warning that students can edit the task in their own links. It is printed when grading without `--assignment`.
const NO_ASSIGNMENT_WARNING: &str = "potholes: warning: without --assignment FILE, each submission is graded against the task in its own \
     link, which a student can edit";
/// A passing program gets no automatic mark if this percentage of it comes with Potholes.
const MIN_PUBLISHED_PERCENT_FOR_REVIEW: usize = 97;

/// Grades one submission in a child process, within the limits that the options set.
pub type Worker = fn(GradingRequest, &GradeArgs) -> GradingResult;

/// The command's options and the assignment to grade against.
pub struct Job<'a> {
    pub args: &'a GradeArgs,
    pub class: &'a ClassOptions,
    pub assignment: Option<AssignmentFile>,
    pub title: String,
    pub scheme: Scheme,
    /// The programs that a student could hand in without writing them.
    published_programs: Vec<PublishedProgram>,
    worker: Worker,
}

impl<'a> Job<'a> {
    /// Prints what the teacher should know about grading with these options.
    pub fn new(
        args: &'a GradeArgs,
        class: &'a ClassOptions,
        assignment: Option<(AssignmentFile, Assignment)>,
        worker: Worker,
        out: &mut Console<'_>,
    ) -> Self {
        let Some((file, parsed)) = assignment else {
            return Self {
                args,
                class,
                assignment: None,
                title: String::new(),
                scheme: Scheme::default(),
                published_programs: Vec::new(),
                worker,
            };
        };
        let scheme = parsed.scheme();
        if scheme.is_personal() && class.roster.is_none() && class.student.is_empty() {
            out.print_error("potholes: warning: without --roster or --student, nothing checks that students solved their own variants");
        }
        if parsed.survives > 0 && !args.json && args.gradescope.is_none() {
            out.print_error(&format!(
                "Testing programs with version {GENERATOR_VERSION} of the test generator."
            ));
        }
        let published_programs = PublishedProgram::all_for(&parsed);
        Self { args, class, assignment: Some(file), title: parsed.title, scheme, published_programs, worker }
    }

    pub fn has_points(&self) -> bool {
        self.class.points.or(self.scheme.points).is_some()
    }

    pub fn total(&self) -> f64 {
        self.class.points.unwrap_or(self.scheme.total())
    }

    pub fn is_teachers_file(&self, path: &Path) -> bool {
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

    /// Grades every file as a submission of its own.
    pub fn grade_each(&self, uploads: &[Upload], out: &mut Console<'_>) -> Vec<GradedSubmission> {
        if self.assignment.is_none() {
            out.print_error(NO_ASSIGNMENT_WARNING);
        }
        let named: Vec<(&Upload, String)> = uploads.iter().zip(unique_display_names(uploads)).collect();
        let mut graded =
            grade_in_parallel(&named, out, |(upload, name)| self.grade(upload, name, &self.class.student));
        let resubmitted = receipt::resubmission_notes_by_path(
            uploads.iter().filter_map(|it| Some((it.receipt()?, it.source.as_str()))),
        );
        for (upload, GradedSubmission { receipt, result, .. }) in uploads.iter().zip(&mut graded) {
            let Ok(marked) = result else { continue };
            let lateness = receipt.as_ref().map(|receipt| receipt.lateness(&self.scheme));
            let lateness = lateness.or(upload.canvas_lateness()).unwrap_or(Lateness::Unknown);
            let deduction = self.scheme.penalty.map_or(Some(0), |penalty| penalty.percent_for(lateness));
            marked.deduction = deduction.unwrap_or(0);
            marked
                .score
                .run
                .remarks
                .extend(resubmitted.get(upload.source.as_str()).map(|note| escape_control_chars(note)));
            marked.score.run.remarks.extend(describe_lateness(lateness, deduction));
        }
        graded
    }

    /// Notes how much of the program is in one that comes with Potholes. If nearly all of it is, a pass is left to the teacher.
    fn compare_with_published_programs(&self, marked: &mut Marked) {
        let shares = self.published_programs.iter().rev();
        let shares = shares.filter_map(|it| Some((marked.fingerprint.percent_shared_with(it)?, &it.origin)));
        let Some((percent, origin)) = shares.max_by_key(|(percent, _)| *percent) else { return };
        let (run, note) = (
            &mut marked.score.run,
            format!("{percent}% of the program is also in {origin}, apart from names and comments"),
        );
        if run.done == Some(true) && percent >= MIN_PUBLISHED_PERCENT_FOR_REVIEW {
            run.done = None;
            run.why.push(format!("the program passes, but {note}"));
        } else {
            marked.published_overlap = Some(note);
        }
    }

    /// Grades one file in a child process. `ids` are the IDs of the student who handed it in, if they are known.
    pub fn grade(&self, upload: &Upload, name: &str, ids: &[String]) -> GradedSubmission {
        let in_worker = |submission| {
            let request =
                GradingRequest { submission, assignment: self.assignment.clone(), ids: ids.to_vec() };
            (self.worker)(request, self.args)
        };
        let mut result = match &upload.content {
            Ok(Content::Text(text)) => in_worker(Submission::Text(text.clone())),
            Ok(Content::Module(bytes)) => with_module_file(bytes, |path| {
                in_worker(Submission::Module(path.to_owned()))
                    .map_err(|reason| reason.replace(&*path.to_string_lossy(), upload.file_name()))
            }),
            Err(reason) => Err(reason.clone()),
        };
        result.iter_mut().for_each(|marked| self.compare_with_published_programs(marked));
        GradedSubmission {
            name: name.to_owned(),
            source: upload.source.clone(),
            receipt: upload.receipt(),
            result,
        }
    }
}

/// Calls `grade` with a temporary file that holds `module`. Its name ends in `.wasm`, so it is never executed natively.
fn with_module_file(module: &[u8], grade: impl FnOnce(&Path) -> GradingResult) -> GradingResult {
    static NEXT: AtomicU64 = AtomicU64::new(0);
    let path = std::env::temp_dir().join(format!(
        "potholes-{}-{}.wasm",
        std::process::id(),
        NEXT.fetch_add(1, Ordering::Relaxed)
    ));
    let cannot_write = |error: std::io::Error| format!("cannot write {}: {error}", path.display());
    let written = fs::File::create_new(&path).map_err(cannot_write)?.write_all(module);
    let result = written.map_err(cannot_write).and_then(|()| grade(&path));
    // A leftover temporary file is no reason to lose the grade.
    let _ = fs::remove_file(&path);
    result
}

/// Grades on all cores and shows progress, because a class can take minutes.
pub fn grade_in_parallel<T: Sync>(
    items: &[T],
    out: &mut Console<'_>,
    grade: impl Fn(&T) -> GradedSubmission + Sync,
) -> Vec<GradedSubmission> {
    let mut graded = Vec::new();
    for batch in items.chunks(8 * rayon::current_num_threads()) {
        out.show_progress(&format!("Graded {} of {}", graded.len(), items.len()));
        graded.par_extend(batch.par_iter().map(&grade));
    }
    graded
}

/// A display name for each submission: its file name, with as many folders as it takes to make it unique and to say whose it is.
pub fn unique_display_names(sources: &[Upload]) -> Vec<String> {
    const MAX_PATH_COMPONENTS: usize = 20;
    let last = |upload: &Upload, parts: usize| -> String {
        if upload.is_link {
            return format!("{}…", truncate_for_error_message(&upload.source));
        }
        let path: Vec<_> = Path::new(&upload.source).iter().map(|part| part.to_string_lossy()).collect();
        let owner = path.iter().position(|part| file_names::parse_moodle_name(part).is_some());
        let owner = owner.or_else(|| path.iter().rposition(|part| part.ends_with(".zip")));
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
