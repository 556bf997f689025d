//! `potholes lesson`: checks, creates and links to lessons, both built-in ones and files.

use std::path::Path;

use ::lessons::assignment::audit;
use ::lessons::check::{self, guessability, warnings};
use ::lessons::format::link_encoding;
use ::lessons::library::folder::CourseManifest;
use ::lessons::{
    Assignment, CourseFileKind, Lesson, LessonFileError, LessonHandle, LessonStep, unknown_word_message,
};
use actions::WindowLayoutMode;
use console::{CliError, Console, atomic_write, truncate_for_error_message};
use serde_json::json;
use sim::kit::pluralize;
use state::learning::lecture;
use state::learning::lesson::find_lesson;
use state::pages::gallery::all_gallery_failures;
use window::files::local_lessons;

use super::handout::{self, CopyRate, CourseFile};
use crate::cli::runs::run_spec;
use crate::cli::{EXIT_OK, EXIT_VIOLATION};
use args::LessonCommand;
use text::spelling::closest_match;

/// Runs a `potholes lesson` subcommand and returns its exit code.
pub(crate) fn run_lesson_command(command: &LessonCommand, out: &mut Console<'_>) -> Result<u8, CliError> {
    match command {
        LessonCommand::Check { names, json } => check_and_report_lessons(names, *json, out),
        LessonCommand::New { from: file_or_link, output } => {
            write_draft_lesson(file_or_link, output.as_deref(), out)
        }
        LessonCommand::Link { file, page: page_url, present, embed } => {
            let layouts = [(*present, WindowLayoutMode::Presentation), (*embed, WindowLayoutMode::Embedded)];
            let lecture_layout = layouts.into_iter().find_map(|(asked, layout)| asked.then_some(layout));
            print_lesson_links(file, page_url.as_deref().unwrap_or_default(), lecture_layout, out)
        }
    }
}

/// One input of `potholes lesson check`: a built-in lesson or a file.
enum LessonToCheck {
    /// A lesson that is compiled into the executable, whether it comes with Potholes or was added by another crate.
    BuiltIn(&'static Lesson),
    /// A file to check: its path as shown in the report, then its contents.
    File(String, String),
}

/// A problem in a file, with its line number.
struct LessonDiagnostic {
    line: usize,
    reason: String,
}

impl From<LessonFileError> for LessonDiagnostic {
    fn from(error: LessonFileError) -> Self {
        LessonDiagnostic { line: error.line, reason: error.reason }
    }
}

impl From<check::LessonProblem> for LessonDiagnostic {
    fn from(problem: check::LessonProblem) -> Self {
        LessonDiagnostic { line: problem.line, reason: problem.reason }
    }
}

/// The result of checking one lesson or assignment.
#[derive(Default)]
struct LessonCheckResult {
    lesson_step_count: usize,
    simulated_event_count: u64,
    errors: Vec<LessonDiagnostic>,
    /// Likely mistakes that do not make the file unusable.
    warnings: Vec<LessonDiagnostic>,
    /// The lesson's multiple-choice questions as JSON, each with the index of its correct choice. Filled in only when a lesson
    /// file is checked.
    questions_with_answers: Vec<serde_json::Value>,
    /// Text to print after `ok` for an assignment. It says that the teacher's solution passes, or that there is none.
    informational_note: Option<String>,
    /// How a copied answer fares, if the assignment differs between students.
    copies: Option<CopyRate>,
    /// How each solution, trap and remedy does in the assignment's scenarios.
    designs: Vec<audit::CheckedDesign>,
    /// The lines of an incident's log as JSON, each with whether it counts as evidence.
    incident_log: Vec<serde_json::Value>,
}

impl LessonCheckResult {
    fn from_optional_error(error: Option<LessonDiagnostic>) -> LessonCheckResult {
        LessonCheckResult { errors: error.into_iter().collect(), ..LessonCheckResult::default() }
    }
}

fn check_and_report_lessons(names: &[String], json: bool, out: &mut Console<'_>) -> Result<u8, CliError> {
    let mut code = EXIT_OK;
    for target in resolve_lessons_to_check(names)? {
        let (
            name,
            file,
            LessonCheckResult {
                lesson_step_count,
                simulated_event_count,
                errors,
                warnings,
                questions_with_answers,
                informational_note,
                copies,
                designs,
                incident_log,
            },
        ) = match &target {
            LessonToCheck::BuiltIn(lesson) => {
                (lesson.id.clone(), format!("{}.md", lesson.id), check_lesson((*lesson).into()))
            }
            LessonToCheck::File(path, text) => (path.clone(), path.clone(), check_lesson_file(path, text)),
        };
        if !errors.is_empty() {
            code = EXIT_VIOLATION;
        }
        if json {
            let located = |all: &[LessonDiagnostic]| -> Vec<_> {
                all.iter().map(|errors| json!({ "line": errors.line, "reason": errors.reason })).collect()
            };
            let reasons: Vec<&str> = errors.iter().map(|errors| errors.reason.as_str()).collect();
            let document = json!({
                "schema": ::run::report::JSON_SCHEMA_VERSION,
                "lesson": name,
                "holds": errors.is_empty(),
                "steps": lesson_step_count,
                "events": simulated_event_count,
                "wrong": reasons,
                "lines": located(&errors),
                "warnings": located(&warnings),
                "questions": questions_with_answers,
                "remark": informational_note,
                "copies": copies,
            "designs": designs.iter().map(design_json).collect::<Vec<_>>(),
            "log": incident_log,
            });
            out.print_json(&document)?;
        } else if errors.is_empty() {
            let lesson_step_count = if lesson_step_count > 0 {
                format!(", {}", pluralize(lesson_step_count as u64, "step"))
            } else {
                String::new()
            };
            let informational_note = informational_note
                .map(|informational_note| format!("; {informational_note}"))
                .unwrap_or_default();
            out.print_line(&format!("{name}: ok{lesson_step_count}{informational_note}"))?;
        }
        for errors in errors.iter().filter(|_| !json) {
            out.print_line(&format!("{file}:{}: {}", errors.line, errors.reason))?;
        }
        for warning in warnings.iter().filter(|_| !json) {
            out.print_line(&format!("{file}:{}: warning: {}", warning.line, warning.reason))?;
        }
    }
    Ok(code)
}

fn design_json(design: &audit::CheckedDesign) -> serde_json::Value {
    json!({ "line": design.line, "role": design.role, "passes": design.test.is_passed(), "scenarios": design.test.results() })
}

fn check_lesson(lesson: ::lessons::LessonHandle) -> LessonCheckResult {
    let checked = check::check_lesson(lesson);
    LessonCheckResult {
        lesson_step_count: checked.steps,
        simulated_event_count: checked.events,
        errors: checked.problems.into_iter().map(Into::into).collect(),
        warnings: checked.warnings.into_iter().map(Into::into).collect(),
        ..LessonCheckResult::default()
    }
}

/// Checks that an assignment takes work, can be solved and hides its solution, and measures what a copied answer earns.
fn check_assignment(assignment: &Assignment, text: &str) -> LessonCheckResult {
    let scheme = assignment.scheme();
    let (mut errors, mut warnings) = handout::inspect(assignment, text);
    if scheme.variants.count() == 1 {
        errors.extend(audit::check_solvable(assignment).err());
    }
    errors.extend(lessons::assignment::format::feedback::check(assignment, text));
    let designs = audit::check_designs(text);
    for design in &designs {
        let is_reported = errors.iter().any(|(line, _)| *line == design.line);
        errors.extend(design.error().filter(|_| !is_reported).map(|reason| (design.line, reason)));
    }
    let remedies: Vec<_> = designs.iter().filter(|design| design.role == audit::DesignRole::Remedy).collect();
    if let Some(first) = remedies.first().filter(|_| remedies.iter().all(|remedy| remedy.test.is_passed())) {
        errors.push((first.line, "every remedy passes. Offer one that is tempting but fails".to_owned()));
    }
    let log = audit::marked_incident_log(assignment).unwrap_or_default().into_iter();
    let incident_log = log.map(|(line, is_evidence)| json!({ "at": line.at.to_string(), "text": line.text, "evidence": is_evidence })).collect();
    let mut remark = match (&assignment.solution, scheme.variants.count()) {
        _ if scheme.is_students_copy() => "it is the students' copy".to_owned(),
        _ if !assignment.has_run_task() => "it has only exercises".to_owned(),
        (Some(_), 1) => "the solution passes".to_owned(),
        (Some(_), count) => format!("the solution passes in all {count} variants"),
        (None, _) => "there is no “solution:” block, so the assignment may not be solvable".to_owned(),
    };
    let is_measured = errors.is_empty() && (scheme.is_personal() || scheme.points.is_some());
    let copies = is_measured.then(|| CopyRate::measure(text)).flatten();
    if let Some(copies) = copies {
        remark = format!("{remark}; {}", copies.describe());
        warnings.extend(copies.warning(assignment).map(|warning| (1, warning)));
    }
    let located = |findings: Vec<(usize, String)>| {
        findings.into_iter().map(|(line, reason)| LessonDiagnostic { line, reason }).collect()
    };
    LessonCheckResult {
        informational_note: errors.is_empty().then_some(remark),
        errors: located(errors),
        warnings: located(warnings),
        copies,
        designs,
        incident_log,
        ..LessonCheckResult::default()
    }
}

/// Checks a file according to its kind: a lesson, an assignment or a course's list of lessons.
fn check_lesson_file(path: &str, text: &str) -> LessonCheckResult {
    let name = Path::new(path).file_name().unwrap_or_default().to_string_lossy().into_owned();
    match CourseFileKind::detect(&name, text) {
        Some(CourseFileKind::Assignment) => match Assignment::parse(&name, text) {
            Ok(assignment) => {
                let at = |key: &str, reasons: Vec<String>| {
                    let line = line_of_key(text, key);
                    reasons.into_iter().map(move |reason| LessonDiagnostic { line, reason })
                };
                let warnings = at("lab", warnings::trivial_program_warnings(&assignment))
                    .chain(at("goal", warnings::assignment_warnings(&assignment)));
                let mut outcome = check_assignment(&assignment, text);
                outcome.warnings.extend(warnings);
                outcome
            }
            Err(error) => LessonCheckResult::from_optional_error(Some(error.into())),
        },
        Some(CourseFileKind::Course) => LessonCheckResult::from_optional_error(
            CourseManifest::parse(text).err().map(LessonDiagnostic::from),
        ),
        Some(CourseFileKind::Lesson) | None => match Lesson::parse(&name, text) {
            Ok(lesson) => {
                let lesson = LessonHandle::from(lesson);
                let mut outcome = check_lesson(lesson.clone());
                let answers = guessability::correct_choices(lesson.clone());
                let warnings = warnings::lesson_warnings(lesson.clone())
                    .into_iter()
                    .chain(guessability::guessability_warnings(&lesson, &answers));
                let answer = |(step, correct): (&LessonStep, Option<usize>)| {
                    let choices: Vec<&str> =
                        step.predict.as_ref()?.choices.iter().map(|choice| &*choice.text).collect();
                    Some(json!({ "step": step.id, "choices": choices, "correct": correct? }))
                };
                outcome.questions_with_answers =
                    lesson.steps.iter().zip(answers).filter_map(answer).collect();
                outcome.warnings.extend(warnings.map(Into::into));
                outcome.warnings.sort_by_key(|warning| warning.line);

                let left = ::lessons::format::draft::remaining_placeholders(text).into_iter().map(
                    |(line, sentence)| {
                        let reason = format!("replace the placeholder “{sentence}” with your own text");
                        LessonDiagnostic { line, reason }
                    },
                );
                outcome.errors.extend(left);
                outcome.errors.extend(check::lesson_misspellings(&lesson, text).into_iter().map(Into::into));
                outcome.errors.extend(unknown_failures(&lesson, text));
                outcome.errors.sort_by_key(|wrong| wrong.line);
                outcome
            }
            Err(error) => LessonCheckResult::from_optional_error(Some(error.into())),
        },
    }
}

/// The number of the first line of `text` that has this key, or else 1.
fn line_of_key(text: &str, key: &str) -> usize {
    let has_key =
        |line: &str| line.split(':').next().is_some_and(|word| word.trim().eq_ignore_ascii_case(key));
    text.lines().position(has_key).map_or(1, |index| index + 1)
}

/// Returns an error for each failure in the lesson's `next:` line that the gallery lacks.
fn unknown_failures(lesson: &Lesson, text: &str) -> Vec<LessonDiagnostic> {
    let known = Vec::from_iter(all_gallery_failures().flat_map(|failure| failure.also.split(", ")));
    let names = lesson.next.iter().filter_map(|entry| entry.strip_prefix("failure "));
    let error = |name| LessonDiagnostic {
        line: line_of_key(text, "next"),
        reason: unknown_word_message("failure", name, &known),
    };
    names.filter(|name| !known.contains(name)).map(error).collect()
}

/// Resolves lesson IDs, files and folders, in the order given. With no names, returns all built-in lessons.
fn resolve_lessons_to_check(names: &[String]) -> Result<Vec<LessonToCheck>, CliError> {
    if names.is_empty() {
        return Ok(::lessons::all().iter().map(LessonToCheck::BuiltIn).collect());
    }
    let mut targets = Vec::new();
    for name in names {
        let path = Path::new(name);
        if let Some(lesson) = ::lessons::find(name) {
            targets.push(LessonToCheck::BuiltIn(lesson));
        } else if path.is_dir() {
            let files = CourseFile::read_all(path)?;
            if files.iter().any(|file| file.kind != CourseFileKind::Assignment) {
                // Loading the course checks that its list names only files that exist.
                local_lessons::load_lesson_content(path).map_err(CliError::Other)?;
            }
            let target =
                |file: CourseFile| LessonToCheck::File(file.path.to_string_lossy().into_owned(), file.text);
            targets.extend(files.into_iter().map(target));
        } else if path.exists() || ::run::format::pasted_link::looks_like_file_name(name) {
            let text = handout::read_lesson_text(path)?;
            let listed = lessons_listed_in(path, &text)?;
            targets.push(LessonToCheck::File(name.clone(), text));
            targets.extend(listed);
        } else {
            return Err(unknown_lesson_error(name));
        }
    }
    Ok(targets)
}

/// The lessons of a course, if the file at `path`, which has `text`, is its list.
fn lessons_listed_in(path: &Path, text: &str) -> Result<Vec<LessonToCheck>, CliError> {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let is_list = CourseFileKind::detect(&name, text) == Some(CourseFileKind::Course);
    let list = CourseManifest::parse(text).ok().filter(|_| is_list);

    let read = |(_, file): (usize, String)| {
        let path = path.with_file_name(file);
        Ok(LessonToCheck::File(path.to_string_lossy().into_owned(), handout::read_lesson_text(&path)?))
    };
    list.into_iter().flat_map(|list| list.files).map(read).collect()
}

fn unknown_lesson_error(name: &str) -> CliError {
    let shown = truncate_for_error_message(name);
    let known: Vec<&str> = ::lessons::all().iter().map(|lesson| lesson.id.as_str()).collect();
    CliError::Other(match closest_match(name, known.iter().copied()) {
        Some(meant) => format!("unknown lesson “{shown}”. Did you mean “{meant}”?"),
        None => format!("unknown lesson “{shown}”. Choose from {}", known.join(", ")),
    })
}

/// Loads a lesson by its ID or from a file.
pub(crate) fn load_lesson(name: &str) -> Result<LessonHandle, CliError> {
    let path = Path::new(name);
    if ::lessons::find(name).is_none() && path.is_file() {
        let file = path.file_name().unwrap_or_default().to_string_lossy();
        let lesson =
            Lesson::parse(&file, &handout::read_lesson_text(path)?).map_err(CliError::from_display)?;
        return Ok(lesson.into());
    }
    find_lesson(name, None).map_err(|_| unknown_lesson_error(name))
}

/// Writes a draft lesson with one step for each action in a run.
fn write_draft_lesson(
    file_or_link: &str,
    output: Option<&Path>,
    out: &mut Console<'_>,
) -> Result<u8, CliError> {
    let opened = run_spec::load_run(file_or_link)?;
    let name = output.and_then(Path::file_name).map(|name| name.to_string_lossy().into_owned());
    let text =
        ::lessons::format::draft::draft_lesson(&opened.run, name.as_deref().unwrap_or("My first lesson"))
            .map_err(CliError::Other)?;
    let Some(path) = output else {
        out.print_line(text.trim_end())?;
        return Ok(EXIT_OK);
    };
    if path.exists() {
        return Err(CliError::Other(format!("{} already exists. Choose another name", path.display())));
    }
    atomic_write::write_atomically(path, text)?;
    let shown = path.display();
    out.print_line(&format!(
        "Wrote {shown}. Run `potholes {shown}` to preview the lesson; it reloads whenever you save the file."
    ))?;
    out.print_line(&format!(
        "Next, replace the placeholder text. `potholes lesson check {shown}` lists any that remains."
    ))?;
    Ok(EXIT_OK)
}

/// Prints a link that contains the lesson or assignment at `path`. For a folder, it prints each file's name and link.
fn print_lesson_links(
    path: &Path,
    page_url: &str,
    lecture_layout: Option<WindowLayoutMode>,
    out: &mut Console<'_>,
) -> Result<u8, CliError> {
    let page = page_url.split('#').next().unwrap_or_default();
    let mut lines = Vec::new();
    for file in CourseFile::read_all(path)? {
        if !path.is_dir() {
            lines.push(format!("{page}#{}", link_fragment(&file, lecture_layout, out)?));
        } else if file.kind != CourseFileKind::Course {
            lines.push(format!("{}  {page}#{}", file.name, link_fragment(&file, lecture_layout, out)?));
        }
    }
    lines.iter().try_for_each(|line| out.print_line(line))?;
    Ok(EXIT_OK)
}

/// The part of a link after `#` that contains `file`. If `lecture_layout` is given, the link instead opens the lesson as a
/// presentation, which plays its run and pauses at each step.
fn link_fragment(
    file: &CourseFile,
    lecture_layout: Option<WindowLayoutMode>,
    out: &mut Console<'_>,
) -> Result<String, CliError> {
    let refuse = |reason: &str| CliError::Other(format!("{}: {reason}", file.path.display()));
    match (file.kind, lecture_layout) {
        (CourseFileKind::Course, _) => {
            Err(refuse("a link cannot contain a whole course. Name its folder instead"))
        }
        (CourseFileKind::Assignment, Some(_)) => {
            Err(refuse("only a lesson can be presented, and this file is an assignment"))
        }
        (CourseFileKind::Assignment, None) => {
            Ok(format!("assignment={}", link_encoding::encode_text_for_url(&file.students_text(out)?)))
        }
        (CourseFileKind::Lesson, Some(lecture_layout)) => {
            let lesson = Lesson::parse(&file.name, &file.text).map_err(CliError::from_display)?;
            let lecture = ::lessons::session::lecture::build_lecture(lesson)
                .map_err(|error| refuse(&error.to_string()))?;
            Ok(lecture::lecture_link(&lecture, lecture_layout))
        }
        (CourseFileKind::Lesson, None) => {
            let name = state::links::link_params::percent_encode(&file.name);
            Ok(format!(
                "lesson={name}&text={}",
                link_encoding::encode_text_for_url(&file.students_text(out)?)
            ))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_a_name_all_lessons_are_checked() {
        let ids = |names: &[&str]| -> Vec<String> {
            let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
            let id = |piece: &LessonToCheck| match piece {
                LessonToCheck::BuiltIn(lesson) => lesson.id.clone(),
                LessonToCheck::File(name, _) => name.clone(),
            };
            resolve_lessons_to_check(&names).map_or_else(|_| Vec::new(), |all| all.iter().map(id).collect())
        };
        let all: Vec<&str> = ::lessons::all().iter().map(|lesson| lesson.id.as_str()).collect();
        assert_eq!(ids(&[]), all);
        assert_eq!(ids(&[all[1], all[0]]), [all[1], all[0]]);
        assert!(ids(&[all[0], "nowhere"]).is_empty());
        assert!(unknown_lesson_error("lost-wrte").to_string().contains("“lost-write”"));
    }
}
