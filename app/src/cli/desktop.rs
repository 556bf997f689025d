//! Opens the desktop window.

use std::path::{Path, PathBuf};

use console::{CliError, Console, truncate_for_error_message};
use eframe::egui::ViewportBuilder;
use eframe::icon_data::from_png_bytes;
use state::learning::user_lessons::UserLessonContent;
use state::pages::history::ImportedHistorySession;
use window::App;
use window::files::{local_lessons, program_folder};

use super::EXIT_OK;
use super::address::Address;
use super::runs::run_spec;
use args::ProgramOptions;

/// Help text that lists the commands that work without a display. It is printed when the window cannot be opened.
const HEADLESS_COMMANDS_HELP: &str = "\
These commands work without a display:
  potholes run raft --for 30s                       Run a lab and report which guarantees hold
  potholes sweep raft --seeds 0..200 --chaos high   Run a lab with many seeds
  potholes picture raft --for 12s -o raft.png       Save a screenshot of the window
  potholes lesson check                             Replay and check the lessons
  potholes serve                                    Use Potholes in a browser
  potholes --help                                   List all commands";

/// What the window shows when it opens.
pub enum LaunchTarget {
    /// A simulation run, given as the part of its link after the `#`, including any options.
    Run(String),
    /// An operation history that was imported from a file.
    History(Box<ImportedHistorySession>),
    /// A user-written lesson, course or assignment, and the path it was loaded from. The app reloads it whenever it changes on
    /// disk. The path can also be a Python program or its folder, which comes with its assignment or with no lessons.
    Own(Box<UserLessonContent>, PathBuf),
}

/// Opens the desktop window and returns the exit code once it closes. `file_or_link` optionally names what to show: a file, a
/// link, or the ID of a lab or lesson.
pub(crate) fn run_window_command(
    file_or_link: Option<&str>,
    program: &ProgramOptions,
    open_window: &dyn Fn(Option<LaunchTarget>) -> Result<(), String>,
    out: &mut Console<'_>,
) -> Result<u8, CliError> {
    // The program stays registered for as long as this run exists, which is until the window closes.
    let with_program =
        program.bin.as_ref().map(|_| open_run_with_program(file_or_link, program)).transpose()?;
    let target = match &with_program {
        Some(opened) => Some(LaunchTarget::Run(opened.run.to_link(opened.shown, None))),
        None => file_or_link.map(resolve_launch_target).transpose()?,
    };
    if let (Some(file_or_link), Some(LaunchTarget::Run(_))) = (file_or_link, &target) {
        run_spec::print_run_load_warning(file_or_link, out);
    }
    open_window(target).map_err(|wrong| CliError::Other(format!("{wrong}\n{HEADLESS_COMMANDS_HELP}")))?;
    Ok(EXIT_OK)
}

/// Loads a saved run and makes its nodes execute the `--bin` program. This replaces the program that the run was saved with, and
/// any recording of that program's output.
fn open_run_with_program(
    file_or_link: Option<&str>,
    program: &ProgramOptions,
) -> Result<::run::ParsedRun, CliError> {
    let file_or_link = file_or_link.ok_or_else(|| {
        CliError::Other(
            "--bin needs a run to open. Save one with `potholes run --bin PROGRAM -w WORKLOAD --save FILE`"
                .to_owned(),
        )
    })?;
    let mut opened = run_spec::load_run(file_or_link)?;
    super::programs::external::attach_external_program(program, &mut opened.run)?;
    Ok(opened)
}

/// Works out what the window should show for a command-line argument: a file, a link, or the ID of a lab or a lesson. A file in
/// no other known format is read as an operation history.
pub(super) fn resolve_launch_target(file_or_link: &str) -> Result<LaunchTarget, CliError> {
    let path = Path::new(file_or_link);
    if program_folder::is_program(path) {
        program_folder::read_program(path).map_err(CliError::Other)?;
        let assignment = program_folder::load_assignment(path).map_err(CliError::Other)?;
        return Ok(LaunchTarget::Own(Box::new(assignment), path.to_owned()));
    }
    if path.exists()
        && let Some(own) = local_lessons::load_lesson_content(path).map_err(CliError::Other)?
    {
        return Ok(LaunchTarget::Own(Box::new(own), path.to_owned()));
    }
    if !path.exists()
        && let Some(link) = link_to_lab_or_lesson(file_or_link)
    {
        return Ok(LaunchTarget::Run(link));
    }
    if let Some(address) = Address::parse(file_or_link)? {
        address.check_is_local()?;
        return Ok(LaunchTarget::Run(file_or_link.to_owned()));
    }
    let not_a_run = match run_spec::load_run_returning_link(file_or_link) {
        Ok((_, link)) => return Ok(LaunchTarget::Run(link)),
        Err(wrong) => wrong,
    };
    if !path.is_file() {
        let is_word = file_or_link.chars().all(|letter| letter.is_ascii_lowercase() || letter == '-');
        let hint = "Run `potholes --help` to list the commands";
        let neither = || {
            format!("“{}” is neither a command nor a file. {hint}", truncate_for_error_message(file_or_link))
        };
        return Err(if is_word { CliError::Other(neither()) } else { not_a_run });
    }
    let bytes = std::fs::read(path).map_err(|error| CliError::from_file_io(path, error))?;
    if bytes.starts_with(b"potholes") {
        return Err(not_a_run);
    }
    let name =
        path.file_name().map_or_else(|| file_or_link.to_owned(), |name| name.to_string_lossy().into_owned());
    let history = ImportedHistorySession::open(&name, &bytes).map_err(|wrong| {
        CliError::Other(format!(
            "{wrong}. The file is not a link or a run either (a run file starts with “potholes 1”)"
        ))
    })?;
    Ok(LaunchTarget::History(Box::new(history)))
}

/// The address of the lab or the lesson with this ID.
fn link_to_lab_or_lesson(id: &str) -> Option<String> {
    let lab = catalog::lab(id).map(|_| format!("lab={id}"));
    lab.or_else(|| ::lessons::lesson_exists(id).then(|| format!("lesson={id}.1")))
}

/// Opens the window.
///
/// # Errors
/// Fails if there is no display, or if it cannot be drawn on.
pub(crate) fn open_native_window(target: Option<LaunchTarget>) -> Result<(), String> {
    if !has_display() {
        return Err("there is no display, so the window cannot be opened.".to_owned());
    }
    let (mut link, mut history, mut written) = (None, None, None);
    match target {
        Some(LaunchTarget::Run(run)) => link = Some(run),
        Some(LaunchTarget::History(found)) => history = Some(*found),
        Some(LaunchTarget::Own(own, path)) => written = Some((*own, path)),
        None => {}
    }
    let icon = from_png_bytes(assets::ICON)
        .map_err(|error| format!("cannot load the application icon: {error}."))?;
    let options = eframe::NativeOptions {
        renderer: eframe::Renderer::Glow,
        viewport: ViewportBuilder::default()
            .with_icon(icon)
            .with_app_id("potholes")
            .with_title("Potholes")
            .with_inner_size([1280.0, 800.0])
            .with_min_inner_size([320.0, 400.0]),
        #[cfg(windows)]
        event_loop_builder: Some(Box::new(super::win32::allow_any_thread)),
        ..Default::default()
    };
    let create: eframe::AppCreator<'_> = Box::new(move |cc| {
        // Until now, an error could have needed the console.
        #[cfg(windows)]
        super::win32::close_own_console();
        let mut app = App::new(cc, link.as_deref());
        if let Some(history) = history {
            app.state_mut().show_history(history);
        }
        if let Some((own, path)) = written {
            app.open_lesson_and_watch_file(own, path);
        }
        Ok(Box::new(app))
    });
    eframe::run_native("potholes", options, create)
        .map_err(|error| format!("cannot open the window: {}.", strip_source_location(&error.to_string())))
}

/// Removes a library's source location, such as `os error at …/mod.rs:788: `, from an error message.
fn strip_source_location(message: &str) -> &str {
    let behind = message.split_once(".rs:").and_then(|(_, rest)| rest.split_once(": "));
    behind.map_or(message, |(_, reason)| reason).trim_end_matches('.')
}

/// Whether there is a display. Only X11 and Wayland can be checked in advance, so other platforms are assumed to have one.
fn has_display() -> bool {
    let unix_desktop = cfg!(all(unix, not(target_os = "macos"), not(target_os = "android")));
    let set = |name: &str| std::env::var_os(name).is_some_and(|value| !value.is_empty());
    !unix_desktop || set("WAYLAND_DISPLAY") || set("WAYLAND_SOCKET") || set("DISPLAY")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lab_opens_playing_with_its_things_to_try() {
        let mut state = state::State::at_welcome_screen(Default::default());
        state.open_startup_link(&link_to_lab_or_lesson("raft").unwrap(), false);
        (0..3).for_each(|_| _ = state.tick(0.1));
        assert_eq!((state.pace.is_playing(), state.things_to_try().len()), (true, 3));
    }

    #[test]
    fn a_reason_omits_the_source_location() {
        let told =
            "winit EventLoopError: os error at /x/winit-0.30.13/src/linux/mod.rs:788: A library is missing.";
        assert_eq!(strip_source_location(told), "A library is missing");
        assert_eq!(strip_source_location("No suitable display"), "No suitable display");
    }
}
