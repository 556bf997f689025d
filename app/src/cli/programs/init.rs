//! `potholes init`: writes the folder in which a student works on an assignment.

use std::fs;
use std::path::{Path, PathBuf};

use ::lessons::Assignment;
use ::lessons::assignment::format::scheme::format_points;
use ::lessons::assignment::format::variants::personalize;
use ::lessons::library::project::STAGES;
use args::project::InitArgs;
use console::program_folder::{ASSIGNMENT_FILE, PYTHON_MODULE_FILE, read_file};
use console::{CliError, Console, Table, atomic_write};
use sim::lab::code::Language;
use sim::lab::code::files::{self, ProgramFile};

use super::assignment_source::{AssignmentSource, read_assignment};
use crate::cli::EXIT_OK;
use crate::cli::teaching::handout;
use crate::cli::wording::shell_quoted;

/// The subfolder for the starter files that a student's earlier work replaces.
const REPLACED_STARTERS_FOLDER: &str = "starter";

/// Keeps `mypy .` out of [`REPLACED_STARTERS_FOLDER`], whose modules have the same names as the student's.
const MYPY_SETTINGS: &str = "[mypy]\nexclude = ^starter/\n";

const README_COMMANDS: &str = "\
## Working in this folder

| command | effect |
|-|-|
| `potholes test` | Runs the tests, and prints a command that opens each failure in the debugger |
| `potholes test NAME` | Runs one test |
| `potholes test --list -v` | Describes what each test does |
| `potholes .` | Opens the window, which reruns your program whenever you save a file |
";

/// A file to write, and a remark about it for the student.
struct PlannedFile {
    path: PathBuf,
    text: String,
    remark: &'static str,
    /// Whether the file is the student's own work, rather than part of the assignment.
    is_own: bool,
}

impl PlannedFile {
    fn new(path: impl Into<PathBuf>, text: &str, remark: &'static str) -> Self {
        Self { path: path.into(), text: text.to_owned(), remark, is_own: false }
    }
}

/// Runs `potholes --python-module` and returns the exit code. Without a folder, it prints the module.
pub(crate) fn write_python_module(folder: Option<&PathBuf>, out: &mut Console<'_>) -> Result<u8, CliError> {
    match folder {
        Some(folder) if !folder.is_dir() => {
            return Err(CliError::Other(format!(
                "--python-module: {} is not a folder. Give the folder to write {PYTHON_MODULE_FILE} to, such as .",
                folder.display()
            )));
        }
        Some(folder) => {
            atomic_write::write_atomically(&folder.join(PYTHON_MODULE_FILE), yours::PYTHON_MODULE)?
        }
        None => yours::PYTHON_MODULE.lines().try_for_each(|line| out.print_line(line))?,
    }
    Ok(EXIT_OK)
}

/// Runs `potholes init` and returns the exit code.
pub(crate) fn run_init_command(args: &InitArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    let Some(argument) = &args.assignment else { return list_stages(out) };
    let open = if args.no_answers { AssignmentSource::open_without_answers } else { AssignmentSource::open };
    let source = open(argument)?;
    let assignment = students_copy(source.assignment, args.student.as_deref())?;
    let starters = starter_files(&assignment);
    if starters.is_empty() {
        return Err(CliError::Other(format!(
            "“{}” is not a programming assignment, so it needs no folder. Open it in the window instead",
            assignment.title
        )));
    }
    let own = match (&args.from, &source.program) {
        (Some(earlier), _) => earlier_work(earlier, &assignment, &starters, out)?,
        (None, Some(program)) => submitted_files(program.text(), &starters[0].name)?,
        (None, None) => Vec::new(),
    };
    let folder = args.folder.clone().unwrap_or_else(|| source.name.into());
    ensure_no_other_assignment(&folder, &assignment)?;

    let mut not_copied = Vec::new();
    for file in plan(&assignment, &starters, &own) {
        let path = folder.join(&file.path);
        let original = args.from.as_ref().filter(|_| file.is_own).map(|earlier| earlier.join(&file.path));
        if path.symlink_metadata().is_ok() {
            out.print_line(&format!("Kept  {}, which already exists", path.display()))?;
            if file.is_own && !read_file(&path).is_ok_and(|existing| existing.text == file.text) {
                let source = original.map_or_else(
                    || format!("the link's {}", file.path.display()),
                    |path| path.display().to_string(),
                );
                not_copied.push(format!(
                    "{source} was not copied, because {} already exists and differs",
                    path.display()
                ));
            }
            continue;
        }

        // A file may declare its encoding, so its bytes are copied as they are.
        let bytes = match original {
            Some(original) => {
                fs::read(&original).map_err(|error| CliError::from_file_io(&original, error))?
            }
            None => file.text.into_bytes(),
        };
        let parent = path.parent().unwrap_or(&folder);
        fs::create_dir_all(parent).map_err(|error| CliError::from_file_io(parent, error))?;
        atomic_write::write_atomically(&path, bytes)?;
        out.print_line(&format!("Wrote {} ({})", path.display(), file.remark))?;
    }
    if !not_copied.is_empty() {
        return Err(CliError::Other(format!(
            "{}. Delete the files that you want replaced and run this command again, or name a new folder",
            not_copied.join("; ")
        )));
    }

    out.print_line(&format!(
        "\nRead the handout, and then run:\n  cd {}\n  potholes test",
        shell_quoted(&folder)
    ))?;
    Ok(EXIT_OK)
}

fn list_stages(out: &mut Console<'_>) -> Result<u8, CliError> {
    let (mut table, mut lines) = (Table::new(), Vec::new());
    for stage in STAGES {
        table.add_row([stage.number.to_string(), stage.id.to_owned(), stage.summary.to_owned()]);
    }
    table.append_to(&mut lines, "The stages of the project");
    out.print_line(lines.join("\n").trim_start())?;
    out.print_line("\nTo start one, run `potholes init` with its number or its ID.")?;
    Ok(EXIT_OK)
}

/// The assignment without anything that only its teacher may have, in the student's variant if it has variants.
fn students_copy(assignment: Assignment, student: Option<&str>) -> Result<Assignment, CliError> {
    let scheme = assignment.scheme();
    match student {
        Some(student) => Assignment::parse(ASSIGNMENT_FILE, &personalize(&assignment.text, student, &[]))
            .map_err(CliError::from_display),
        None if scheme.variants.count() > 1 && scheme.student.is_none() => Err(CliError::Other(
            "this assignment differs between students. Add --student with your ID on the class roster"
                .to_owned(),
        )),
        None if assignment.hidden_tests.is_empty() => Ok(assignment),
        None => Assignment::parse(ASSIGNMENT_FILE, &assignment.text).map_err(CliError::from_display),
    }
}

/// The assignment's program, as it is named on disk.
fn starter_files(assignment: &Assignment) -> Vec<ProgramFile> {
    let mut files = assignment.starter_files();
    if let [only] = &mut files[..]
        && Language::detect(&only.text) == Some(Language::Rhai)
    {
        only.name = Path::new(&only.name).with_extension("rhai").to_string_lossy().into_owned();
    }
    files
}

/// The student's own files in a submitted program.
fn submitted_files(program: &str, main_file: &str) -> Result<Vec<ProgramFile>, CliError> {
    if !files::has_headers(program) {
        return Ok(vec![ProgramFile::new(main_file, program)]);
    }
    let mut own = files::split(program);
    // The names come from a link, and become paths.
    files::check_names(own.iter().map(|file| file.name.as_str())).map_err(CliError::from_display)?;
    own.retain(|file| !file.is_supplied);
    Ok(own)
}

/// The student's programs in `folder`, including unit tests. A starter file that was never changed yields to one of `starters`.
fn earlier_work(
    folder: &Path,
    assignment: &Assignment,
    starters: &[ProgramFile],
    out: &mut Console<'_>,
) -> Result<Vec<ProgramFile>, CliError> {
    let earlier = read_assignment(&folder.join(ASSIGNMENT_FILE)).ok();
    let given = earlier.as_ref().map(starter_files).unwrap_or_default();
    let mut own = Vec::new();
    for entry in fs::read_dir(folder).map_err(|error| CliError::from_file_io(folder, error))? {
        let path = entry.map_err(|error| CliError::from_file_io(folder, error))?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let is_program = [".py", ".rhai", ".sql"].iter().any(|ending| name.ends_with(ending));
        if is_program && path.is_file() && !name.starts_with('.') && name != PYTHON_MODULE_FILE {
            own.push(read_file(&path)?);
        }
    }
    own.retain(|file| !given.iter().any(|it| it.is_supplied && it.name == file.name));
    if own.is_empty() {
        return Err(CliError::Other(format!("--from: {} contains no program of yours", folder.display())));
    }
    own.retain(|file| !given.contains(file) || starters.iter().all(|it| it.name != file.name));
    own.sort_by(|a, b| a.name.cmp(&b.name));
    if !earlier.is_some_and(|earlier| needs_new_main_file(&earlier, assignment)) {
        return Ok(own);
    }

    // The requests have changed, so only a module that both stages have can stand in for a starter file.
    let is_outdated = |file: &ProgramFile| {
        let position = starters.iter().position(|starter| starter.name.eq_ignore_ascii_case(&file.name));
        position.is_some_and(|index| index == 0 || given.iter().all(|starter| starter.name != file.name))
    };
    let (outdated, own): (Vec<_>, Vec<_>) = own.into_iter().partition(is_outdated);
    for file in outdated {
        let path = folder.join(&file.name);
        out.print_line(&format!("Left  {}, because this stage needs its own {}", path.display(), file.name))?;
    }
    Ok(own)
}

/// Whether both assignments are stages of the project, and the main file of `earlier` cannot serve the requests of `next`.
fn needs_new_main_file(earlier: &Assignment, next: &Assignment) -> bool {
    let stage_of = |assignment: &Assignment| STAGES.iter().find(|stage| stage.title == assignment.title);
    stage_of(earlier).zip(stage_of(next)).is_some_and(|(earlier, next)| !next.shares_main_file_with(earlier))
}

fn ensure_no_other_assignment(folder: &Path, assignment: &Assignment) -> Result<(), CliError> {
    let path = folder.join(ASSIGNMENT_FILE);
    if path.exists() && handout::read_lesson_text(&path)?.trim_end() != assignment.text.trim_end() {
        return Err(CliError::Other(format!(
            "{} holds another assignment, or another version of this one. Name a new folder, and add --from {} to copy your work",
            folder.display(),
            shell_quoted(folder)
        )));
    }
    Ok(())
}

fn plan(assignment: &Assignment, starters: &[ProgramFile], own: &[ProgramFile]) -> Vec<PlannedFile> {
    let mut planned = vec![
        PlannedFile::new("README.md", &readme(assignment), "the handout"),
        PlannedFile::new(ASSIGNMENT_FILE, &assignment.text, "the tests"),
    ];
    let is_supplied =
        |name: &str| starters.iter().any(|it| it.is_supplied && it.name.eq_ignore_ascii_case(name));
    let own = Vec::from_iter(own.iter().filter(|file| !is_supplied(&file.name)));
    planned.extend(own.iter().map(|file| PlannedFile {
        is_own: true,
        ..PlannedFile::new(&file.name, &file.text, "your own file")
    }));
    for ProgramFile { name, text, is_supplied } in starters {
        match own.iter().find(|file| file.name.eq_ignore_ascii_case(name)) {
            Some(file) if file.text == *text => {}
            Some(_) => {
                let path = Path::new(REPLACED_STARTERS_FOLDER).join(name);
                planned.push(PlannedFile::new(path, text, "the starter, to compare with your file"));
            }
            None if *is_supplied => planned.push(PlannedFile::new(name, text, "supplied; do not change it")),
            None => planned.push(PlannedFile::new(name, text, "starter code")),
        }
    }
    if starters.iter().any(|file| file.name.ends_with(".py")) {
        if planned.iter().any(|file| file.path.starts_with(REPLACED_STARTERS_FOLDER)) {
            planned.push(PlannedFile::new("mypy.ini", MYPY_SETTINGS, "so that mypy skips the starters"));
        }
        planned.push(PlannedFile::new(
            PYTHON_MODULE_FILE,
            &format!("# mypy: ignore-errors\n{}", yours::PYTHON_MODULE),
            "for your editor and pytest",
        ));
    }
    planned
}

fn readme(assignment: &Assignment) -> String {
    let mut text = format!("# {}\n\n{}\n\n", assignment.title, assignment.handout().trim());
    let tests = assignment.tests();
    if !tests.is_empty() {
        text += "## The tests\n\n| test | points | what it checks |\n|-|-|-|\n";
        for test in &tests {
            let sentence = test.sentence.replace('|', "\\|");
            text += &format!("| `{}` | {} | {sentence} |\n", test.name, format_points(test.points));
        }
        text.push('\n');
    }
    text + README_COMMANDS
}
