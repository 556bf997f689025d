//! `potholes grade --roster`: grades a whole class and writes the file that its gradebook imports.
//!
//! A mark is entered only if both the student and the result are certain. Everything else is listed for the teacher, and the
//! gradebook keeps what it had.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use args::class::ClassOptions;
use console::{CliError, Console, Table, atomic_write, punctuate_as_sentence};
use lessons::assignment::format::scheme::{describe_points, format_points};
use lessons::assignment::format::variants::normalize_id;
use sim::kit::pluralize;

use crate::batch::Work;
use crate::choice::{self, Choice};
use crate::file_names::parse_canvas_name;
use crate::graded::{GradedSubmission, most_similar_submission};
use crate::job::{Job, describe_lateness};
use crate::marking::Marked;
use crate::owners::{HandIn, Owners};
use crate::printable::one_line;
use crate::receipt;
use crate::roster::{Format, Roster, Student};
use crate::test_marks::{self, TestMark};
use crate::uploads::Upload;
use args::GradeArgs;

enum Outcome {
    Marked(f64),
    Missing,
    /// There is no submission, but the student still has time.
    Extension,
    Excused,
    Review,
}

/// One student's line of the report.
struct Entry {
    outcome: Outcome,
    /// The reasons for the outcome, which the student may see. For work under review, the student sees only the first.
    feedback: Vec<String>,
    /// What only the teacher sees.
    notes: Vec<String>,
    /// Whether the work is more like someone else's than chance would explain.
    is_similar: bool,
    /// The file for the student's feedback, if any work was graded.
    feedback_file: Option<FeedbackFile>,
    /// The mark for each named test.
    test_marks: Vec<String>,
}

struct FeedbackFile {
    name: String,
    /// Whether the work is a text entry or a URL in Canvas, whose “Re-Upload Submissions” takes feedback only for a file.
    is_ignored_by_canvas: bool,
}

impl Entry {
    fn new(outcome: Outcome, reason: &str) -> Self {
        Self {
            outcome,
            feedback: vec![reason.to_owned()],
            notes: Vec::new(),
            is_similar: false,
            feedback_file: None,
            test_marks: Vec::new(),
        }
    }

    fn points(&self) -> Option<f64> {
        if let Outcome::Marked(points) = self.outcome { Some(points) } else { None }
    }
}

/// Grades `uploads`, prints a line for each student on the roster, and writes the gradebook file to `output`. Returns whether
/// anything is left for the teacher to review. With `--shard`, it only stores results, and returns whether any are unfinished.
pub fn grade_class(
    job: &Job<'_>,
    uploads: &[Upload],
    roster_path: &Path,
    output: &Path,
    out: &mut Console<'_>,
) -> Result<bool, CliError> {
    let in_roster = |reason: &str| CliError::Other(format!("{}: {reason}", roster_path.display()));
    let mut roster = Roster::read(roster_path, job.class.column.as_deref().unwrap_or(job.title()))
        .map_err(|reason| in_roster(&reason))?;
    if job.scheme.is_personal() && roster.students.iter().all(|student| student.ids.is_empty()) {
        return Err(in_roster(
            "there are no usernames, email addresses or student numbers to tell whose variant is whose. Export the roster with one of them",
        ));
    }
    let total = roster.maximum.unwrap_or(job.total());
    if job.args.points.is_some_and(|points| points != total) {
        return Err(in_roster(&format!(
            "the assignment is worth {} here. Change that, or leave out --points",
            describe_points(total)
        )));
    }

    let Sorted { files, strays } = sort_by_student(job, uploads, &roster, out);
    if let Some(first) = strays.first().filter(|_| files.iter().all(Vec::is_empty)) {
        return Err(CliError::Other(format!("found no submission from a student on the roster. {first}")));
    }
    if let Some(shard) = job.class.shard {
        let chosen = Vec::from_iter(
            (0..files.len()).filter_map(|index| choose(job, &roster, &files, index).ok()).flatten(),
        );
        let work: Vec<_> = chosen.iter().map(|chosen| work_for(chosen, &roster)).collect();
        return job.batch().grade_shard(&work, shard, out);
    }

    let tests_output = path_for_test_marks(job, &roster, output);
    tests_output.iter().try_for_each(|path| job.ensure_not_an_input(path))?;
    let mut entries = grade_students(job, &roster, &files, &job.hidden_tests(uploads), total, out);
    let mut table = Table::unindented().with_right_aligned_columns(0..1);
    let zeroes_missing = job.class.zero_missing && strays.is_empty();
    for (index, entry) in entries.iter_mut().enumerate() {
        if !roster.students[index].is_test_student {
            let verdict = enter(entry, index, &mut roster, total, zeroes_missing, job.class)?;
            let details = sentences(&[&entry.notes[..], &entry.feedback].concat());
            table.add_row([verdict, one_line(&roster.students[index].label()), details]);
        }
    }
    for line in
        table.format_lines().into_iter().chain(strays.iter().map(|stray| format!("Not graded: {stray}.")))
    {
        out.print_line(&line)?;
    }
    let titles: Vec<String> = job.scheme.tests.iter().map(|it| test_marks::column_title(&it.name)).collect();
    let write = |path: &Path, titles: &[String]| {
        atomic_write::write_atomically(path, roster.to_csv(titles).map_err(CliError::from_display)?)
    };
    write(output, if roster.format == Format::Plain { &titles[..] } else { &[] })?;
    tests_output.iter().try_for_each(|path| write(path, &titles))?;
    let count = |is_counted: fn(&Entry) -> bool| {
        entries
            .iter()
            .zip(&roster.students)
            .filter(|(entry, student)| is_counted(entry) && !student.is_test_student)
            .count()
    };
    let counts = Counts {
        marked: count(|entry| matches!(entry.outcome, Outcome::Marked(_))),
        missing: count(|entry| matches!(entry.outcome, Outcome::Missing)),
        to_review: count(|entry| matches!(entry.outcome, Outcome::Review)),
        similar: count(|entry| entry.is_similar),
        unmatched: strays.len(),
    };
    out.print_line(&format!(
        "\nWrote {}, with marks out of {}: {} graded, {} missing, {} to review, {}.",
        output.display(),
        format_points(total),
        counts.marked,
        counts.missing,
        counts.to_review,
        pluralize(counts.unmatched as u64, "unmatched file")
    ))?;
    if let Some(path) = tests_output {
        out.print_line(&format!(
            "The marks per test are in {}, which is not for importing.",
            path.display()
        ))?;
    }
    advice(&counts, &roster, job.args).iter().try_for_each(|line| out.print_line(line))?;
    Ok(counts.to_review + counts.unmatched > 0)
}

/// The files of a download, by their owners.
struct Sorted<'a> {
    /// The files of each student, in the roster's order.
    files: Vec<Vec<HandIn<'a>>>,
    /// A line for each submission with an unknown owner, which names it and gives the reason.
    strays: Vec<String>,
}

fn sort_by_student<'u>(
    job: &Job<'_>,
    uploads: &'u [Upload],
    roster: &Roster,
    out: &mut Console<'_>,
) -> Sorted<'u> {
    let owners = Owners::new(uploads, roster, &job.scheme);
    let mut files: Vec<Vec<HandIn<'_>>> = roster.students.iter().map(|_| Vec::new()).collect();
    let mut unmatched = Vec::new();
    let mut reasons: BTreeMap<&str, String> = BTreeMap::new();
    for upload in uploads {
        let mut errors = Vec::new();
        for owner in owners.identify(upload) {
            match owner {
                Ok(hand_in) if roster.students[hand_in.student].is_test_student => {
                    let name = one_line(upload.file_name());
                    out.print_error(&format!(
                        "potholes: ignored {name}, which is from Canvas's Test Student"
                    ));
                }
                Ok(hand_in) => files[hand_in.student].push(hand_in),
                Err(reason) => errors.push(reason),
            }
        }
        if !errors.is_empty() {
            let unopened = upload.content.as_ref().err().filter(|_| upload.is_unopened);
            reasons.insert(&upload.source, unopened.cloned().unwrap_or_else(|| errors.join("; ")));
            unmatched.push(upload);
        }
    }

    // What cannot be opened comes first, because it may be why the rest is unmatched.
    unmatched.sort_by_key(|upload| !upload.is_unopened);
    let describe = |stray: &Choice| {
        let source = stray.upload.source.as_str();
        let others = stray.describe_others().map(|others| format!(". The same goes for {others}"));
        one_line(&format!("{source}: {}{}", reasons[source], others.unwrap_or_default()))
    };
    Sorted { files, strays: choice::separate(&unmatched, &job.layout).iter().map(describe).collect() }
}

/// The file for the marks per test, if they need one. Canvas and Moodle import only one mark per assignment.
fn path_for_test_marks(job: &Job<'_>, roster: &Roster, output: &Path) -> Option<PathBuf> {
    let is_needed = roster.format != Format::Plain && !job.scheme.tests.is_empty();
    (is_needed && output.extension().is_some()).then(|| output.with_extension("tests.csv"))
}

struct Counts {
    marked: usize,
    missing: usize,
    to_review: usize,
    similar: usize,
    unmatched: usize,
}

/// What the teacher should know or do before importing the marks.
fn advice(counts: &Counts, roster: &Roster, args: &GradeArgs) -> Vec<String> {
    let options = &args.class;
    let similar = format!(
        "{} flagged as similar to another. Check these before you import the marks.",
        pluralize(counts.similar as u64, "submission")
    );
    let lines = [
        (counts.similar > 0, &*similar),
        (
            counts.missing > 0 && !options.zero_missing,
            "Missing submissions have no mark. To give them 0, add --zero-missing.",
        ),
        (
            counts.missing > 0 && options.zero_missing && counts.unmatched > 0,
            "Missing submissions have no mark yet, because an unmatched file could be one of them.",
        ),
        (
            counts.to_review > 0,
            "Submissions labelled REVIEW have no new mark. Enter those yourself, or fix the cause and grade again.",
        ),
        (
            counts.to_review > 0 && roster.format == Format::Moodle,
            "To grade again after an upload, first download the worksheet again. Moodle skips the rows of an older one.",
        ),
        (
            roster.format == Format::Canvas && roster.maximum.is_none() && args.points.is_none(),
            "The roster has no row “Points Possible”, so Canvas's maximum may differ. Use a new export, or pass it with --points.",
        ),
        (
            roster.format == Format::Canvas && options.feedback.is_none(),
            "Canvas imports no comments from this file. To give students the reasons for their marks, add --feedback FOLDER.",
        ),
    ];
    let encoding = roster.doubtful_encoding().map(|encoding| {
        format!("The roster is not UTF-8, and was read as {encoding}. If names or comments look wrong, save it as “CSV UTF-8” and grade again.")
    });
    lines
        .into_iter()
        .filter(|(applies, _)| *applies)
        .map(|(_, line)| line.to_owned())
        .chain(encoding)
        .collect()
}

/// Enters the mark and the feedback of the student at `index`, and returns the first cell of the report's line.
fn enter(
    entry: &mut Entry,
    index: usize,
    roster: &mut Roster,
    total: f64,
    zeroes_missing: bool,
    options: &ClassOptions,
) -> Result<String, CliError> {
    let describe = |points: &str| format!("{points} of {} points.", format_points(total));
    let written = &roster.students[index].mark;
    let old = roster.parse_mark(written).map_or_else(|| written.trim_matches('-').to_owned(), format_points);
    let mut points = match entry.outcome {
        Outcome::Marked(points) => Some(points),
        Outcome::Missing if zeroes_missing && old.is_empty() => Some(0.0),
        _ => None,
    };
    match points.map(format_points) {
        _ if old.is_empty() || matches!(entry.outcome, Outcome::Excused) => {}
        Some(new) if new == old => {}
        // Automatic feedback states its mark, so a mark that still agrees with it is not the teacher's.
        Some(_) if options.replace_marks || roster.has_feedback_starting_with(index, &describe(&old)) => {
            entry.notes.push(format!("replaces the gradebook's mark of {old}"));
        }
        Some(new) => {
            entry.notes.push(format!("the work earns {new}, but the gradebook has {old}, which stays unless you add --replace-marks"));
            (entry.outcome, points) = (Outcome::Review, None);
        }
        None => entry.notes.push(format!("keeps the gradebook's mark of {old}")),
    }
    let comment = match (points, &entry.feedback[..]) {
        (Some(points), []) => {
            Some(format!("{} Meets every requirement of the assignment.", describe(&format_points(points))))
        }
        (Some(points), reasons) => {
            Some(format!("{} {}", describe(&format_points(points)), sentences(reasons)))
        }
        // If there is a mark, the teacher has already reviewed the work.
        (None, [reason, ..]) if matches!(entry.outcome, Outcome::Review) && old.is_empty() => Some(format!(
            "This submission was referred to your teacher for marking. {}",
            sentences(std::slice::from_ref(reason))
        )),
        (None, _) => None,
    };
    if let Some(points) = points {
        roster.enter_mark(index, points);
        roster.students[index].test_marks = std::mem::take(&mut entry.test_marks);
    }
    if let Some(comment) = comment {
        if roster.enter_feedback(index, &comment) {
            entry.notes.push("the feedback is added to your existing comment".to_owned());
        }
        if let Some((folder, file)) = options.feedback.as_ref().zip(entry.feedback_file.as_ref()) {
            std::fs::create_dir_all(folder).map_err(|error| CliError::from_file_io(folder, error))?;
            atomic_write::write_atomically(&folder.join(&file.name), comment + "\n")?;
            entry.notes.extend(file.is_ignored_by_canvas.then(|| {
                format!(
                    "Canvas cannot attach feedback to a text entry or a URL, so paste {} into a comment",
                    file.name
                )
            }));
        }
    }
    Ok(match (points, &entry.outcome) {
        (Some(points), _) => format_points(points),
        (None, Outcome::Missing) => "missing".to_owned(),
        (None, Outcome::Extension) => "extension".to_owned(),
        (None, Outcome::Excused) => "excused".to_owned(),
        (None, _) => "REVIEW".to_owned(),
    })
}

/// Names a student's feedback file. If the work came from Canvas, it starts as the submission's name does, so that Canvas's
/// “Re-Upload Submissions” attaches it to that submission.
fn feedback_file(student: &Student, upload: &Upload) -> FeedbackFile {
    let own_name = |part| Some((part, parse_canvas_name(part).filter(|name| name.user_id == student.key)?));
    let in_canvas = upload.source.rsplit(['/', '\\']).find_map(own_name);
    let stem = match in_canvas {
        Some((name, _)) => name.rsplit_once('.').map_or(name, |(stem, _)| stem),
        None => &student.key,
    };
    let is_safe = |c: char| c.is_alphanumeric() || "_-@.".contains(c);
    let stem = stem.trim_start_matches('.').replace(|c| !is_safe(c), "-");

    // Canvas ignores a file if what follows its last underscore starts with “link”.
    let separator =
        if stem.rsplit_once('_').is_some_and(|(_, last)| last.starts_with("link")) { '_' } else { '-' };
    FeedbackFile {
        name: format!("{stem}{separator}feedback.txt"),
        is_ignored_by_canvas: in_canvas.is_some_and(|(_, name)| !name.is_attachment),
    }
}

/// Joins clauses, which may quote a student's text, into one line.
fn sentences(parts: &[String]) -> String {
    one_line(&parts.iter().map(|part| punctuate_as_sentence(part)).collect::<Vec<_>>().join(" "))
}

/// Returns an entry for each student, in the roster's order.
fn grade_students(
    job: &Job<'_>,
    roster: &Roster,
    files: &[Vec<HandIn<'_>>],
    hidden_tests: &[String],
    total: f64,
    out: &mut Console<'_>,
) -> Vec<Entry> {
    let (mut entries, mut chosen, mut earlier) = (Vec::new(), Vec::new(), Vec::new());
    for index in 0..files.len() {
        match choose(job, roster, files, index) {
            Ok(mut work) => {
                chosen.extend(work.pop());
                earlier.extend(work);
            }
            Err(entry) => entries.push((index, entry)),
        }
    }

    let work: Vec<_> = chosen.iter().chain(&earlier).map(|chosen| work_for(chosen, roster)).collect();
    let mut graded = job.grade(&work, out);
    let graded_earlier = graded.split_off(chosen.len());
    for (graded, Chosen { hand_in, .. }) in graded.iter_mut().zip(&chosen) {
        graded.receipt.clone_from(&hand_in.receipt);
    }

    for (index, Chosen { hand_in, choice }) in chosen.iter().enumerate() {
        let mut entry = assess(job, hand_in, &graded[index], hidden_tests, total);
        let earlier =
            earlier.iter().zip(&graded_earlier).filter(|(other, _)| other.hand_in.student == hand_in.student);
        let mut claims = Vec::from_iter(earlier.map(|(other, graded)| {
            (other.hand_in.upload, assess(job, other.hand_in, graded, hidden_tests, total).points())
        }));
        claims.push((hand_in.upload, entry.points()));
        let is_contested =
            claims.len() > 1 && !receipt::are_full_marks(claims.iter().map(|(_, points)| *points), total);
        if is_contested {
            entry = contested(&claims);
        }

        entry.feedback_file = Some(feedback_file(&roster.students[hand_in.student], hand_in.upload));
        let marked = graded[index].result.as_ref().ok();
        if let Some(owner) = marked.and_then(|marked| variant_owner(roster, marked)) {
            entry.notes.push(format!("this is the variant of {}", owner.label()));
        }
        entry.notes.extend(marked.and_then(|marked| marked.published_overlap.clone()));
        let count = files[hand_in.student].len();
        let name = hand_in.upload.file_name();
        if count > 1 && hand_in.receipt.is_some() && !is_contested {
            entry.notes.push(format!("graded {name}, the latest of {count} files"));
        } else if let Some(ignored) = choice.describe_ignored() {
            entry.notes.push(format!("graded {name}, one of {count} files, and {ignored}"));
        }
        entry.notes.extend(hand_in.is_matched_by_name.then(|| "matched by name only".to_owned()));
        let similar = most_similar_submission(index, &graded);
        entry.is_similar = similar.as_ref().is_some_and(|it| !it.similarity.may_be_coincidence())
            || marked.is_some_and(|marked| marked.published_overlap.is_some());
        entry.notes.extend(similar.map(|similar| similar.describe()));
        entries.push((hand_in.student, entry));
    }
    entries.sort_by_key(|(student, _)| *student);
    entries.into_iter().map(|(_, entry)| entry).collect()
}

/// The entry of a student under whose name different work was collected.
fn contested(claims: &[(&Upload, Option<f64>)]) -> Entry {
    let marks = claims.iter().map(|(upload, points)| receipt::describe_earnings(upload.file_name(), *points));
    let advice = "ask the student which to keep, and remove the others".to_owned();
    let notes = vec![format!("in order of arrival, {}", Vec::from_iter(marks).join(", ")), advice];
    Entry { notes, ..Entry::new(Outcome::Review, receipt::CONFLICT) }
}

fn work_for<'a>(Chosen { hand_in, choice }: &'a Chosen<'_>, roster: &'a Roster) -> Work<'a> {
    let student = &roster.students[hand_in.student];
    let ids = if student.ids.is_empty() { std::slice::from_ref(&student.key) } else { &student.ids[..] };
    Work { choice, name: student.label(), ids }
}

/// The classmate whose ID is in a submission, if any.
fn variant_owner<'r>(roster: &'r Roster, marked: &Marked) -> Option<&'r Student> {
    let id = normalize_id(marked.student.as_deref().filter(|_| marked.is_foreign)?);
    roster.students.iter().find(|student| student.ids.iter().any(|it| normalize_id(it) == id))
}

/// A student's work, and the file that stands for it.
struct Chosen<'a> {
    hand_in: &'a HandIn<'a>,
    choice: Choice,
}

/// Picks the work of the student at `index`, or says why there is none. `all` has the files of each student. If `serve`
/// collected the work, this returns every version of it, and the latest comes last.
#[expect(clippy::result_large_err, reason = "the error is the student's row in the report, and is made once")]
fn choose<'a>(
    job: &Job<'_>,
    roster: &Roster,
    all: &'a [Vec<HandIn<'a>>],
    index: usize,
) -> Result<Vec<Chosen<'a>>, Entry> {
    let (student, files) = (&roster.students[index], &all[index]);
    let review = |reason: &str| Entry::new(Outcome::Review, reason);
    // The student sees the reason for a review, so only the note names the classmate.
    let is_whose = |file: &HandIn<'_>, classmate: usize| {
        let labels = [file.student, classmate].map(|index| roster.students[index].label());
        let note = format!("{} could be from {}", file.upload.source, labels.join(" or "));
        Entry { notes: vec![note], ..review("the path of the file names two students") }
    };

    if ["ex", "n/a"].contains(&&*student.mark.to_lowercase()) {
        return Err(Entry::new(Outcome::Excused, "the gradebook exempts this student"));
    }
    if student.status.starts_with("reopened") {
        return Err(review("the submission was reopened, so an earlier attempt may have a mark"));
    }
    let Some(latest) = files.iter().max_by_key(|file| &file.receipt) else {
        let now = SystemTime::UNIX_EPOCH.elapsed().map_or(0, |since| since.as_secs().cast_signed());
        return Err(if let Some(file) = all.iter().flatten().find(|file| file.classmate == Some(index)) {
            is_whose(file, index)
        } else if student.status.starts_with("submitted") {
            review("the worksheet lists a submission, but the download has none")
        } else if student.has_running_extension(now) {
            Entry::new(Outcome::Extension, "no submission yet, but the student's extension has not ended")
        } else {
            Entry::new(Outcome::Missing, "no submission")
        });
    };
    if files.iter().all(|file| file.receipt.is_some()) {
        // Handing in the same work again does not make it late.
        let mut arrivals = Vec::from_iter(files);
        arrivals.sort_by_key(|file| &file.receipt);
        let mut versions = Vec::<Chosen<'_>>::new();
        for hand_in in arrivals {
            if !versions.iter().any(|known| known.hand_in.upload.has_same_work(hand_in.upload)) {
                versions.push(Chosen { hand_in, choice: Choice::of_file(hand_in.upload) });
            }
        }
        return Ok(versions);
    }
    if student.status.starts_with("draft") {
        return Err(review("this is a draft that was never submitted"));
    }

    let uploads = Vec::from_iter(files.iter().map(|file| file.upload));
    let choice = choice::choose(&uploads, &job.layout).map_err(|reason| review(&reason))?;
    let hand_in = files.iter().find(|file| file.upload.source == choice.upload.source).unwrap_or(latest);
    match hand_in.classmate {
        Some(classmate) => Err(is_whose(hand_in, classmate)),
        None => Ok(vec![Chosen { hand_in, choice }]),
    }
}

/// Turns a result into a mark, unless the teacher has to decide.
fn assess(
    job: &Job<'_>,
    hand_in: &HandIn<'_>,
    graded: &GradedSubmission,
    hidden_tests: &[String],
    total: f64,
) -> Entry {
    let marked = match &graded.result {
        Ok(marked) => marked,
        Err(reason) => {
            return Entry::new(
                Outcome::Review,
                &format!("cannot read {}: {reason}", hand_in.upload.file_name()),
            );
        }
    };
    let (mut grade, earned) = (marked.score.grade(), marked.credit() * total);
    let marks = test_marks::test_marks(marked, Some(total));
    let cells = job.scheme.tests.iter().map(|test| test_marks::cell(&marks, &test.name)).collect();

    // Only the teacher sees what a hidden test is, and why it fails.
    let (hidden, visible): (Vec<_>, Vec<_>) =
        marks.into_iter().partition(|mark| hidden_tests.contains(&mark.result.name));
    let notes = Vec::from_iter(hidden.iter().filter_map(|mark| mark.result.explain()));
    grade.why.retain(|reason| !notes.contains(reason));

    let feedback = match marked.needs_review {
        true => [&grade.remarks[..], &grade.why].concat(),
        false => [&grade.why[..], &grade.remarks].concat(),
    };
    let mut entry = Entry { feedback, notes, test_marks: cells, ..Entry::new(Outcome::Review, "") };
    if marked.is_foreign {
        entry
            .feedback
            .push(format!("if the ID is only mistyped, the work is worth {}", describe_points(earned)));
    }
    let deduction = job.scheme.penalty.map_or(Some(0), |penalty| penalty.percent_for(hand_in.lateness));
    entry.feedback.extend(describe_lateness(hand_in.lateness, deduction));
    match (grade.done.filter(|_| !marked.needs_review), deduction) {
        (Some(_), Some(percent)) => entry.outcome = Outcome::Marked(earned * (100 - percent) as f64 / 100.0),
        (Some(_), None) => entry
            .feedback
            .push(format!("before any deduction, the work is worth {}", describe_points(earned))),
        (None, _) => {}
    }
    if let Some(summary) = test_marks::describe_for_student(&visible, &hidden) {
        // The feedback on work under review must start with the reason.
        let at = if matches!(entry.outcome, Outcome::Review) { entry.feedback.len() } else { 0 };
        entry.feedback.insert(at, summary);
        entry.feedback.extend(visible.iter().find_map(TestMark::how_to_see_failure));
    }
    entry
}
