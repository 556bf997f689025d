//! `potholes picture`: saves a screenshot of the window, without a display.

use std::path::Path;

use ::run::Playback;
use actions::{Action, Selection};
use console::{CliError, Console, atomic_write, truncate_for_error_message};
use drawing::raster::{self, ImageFormat, ScreenshotOptions};
use eframe::egui::{Theme, Vec2};
use sim::{ActorId, RunPosition};
use state::State;
use state::learning::lesson::ActiveLesson;
use state::links::link_params;
use state::storage::saved_state::SavedState;
use window::App;
use window::files::program_folder::{self, WatchedProgram};
use window::screenshot;

use crate::cli::EXIT_OK;
use crate::cli::desktop::{self, LaunchTarget};
use crate::cli::teaching::lessons;
use args::{ScreenshotArgs, SimulationOptions};

/// The smallest width or height that can show anything, in points.
const MIN_IMAGE_SIDE_POINTS: u16 = 64;
/// The maximum width or height of a screenshot, in points. A larger value is probably a typo.
const MAX_IMAGE_SIDE_POINTS: u16 = 8_192;
/// The limit on pixels in the image. A larger image is probably a typo, and could exhaust memory.
const MAX_IMAGE_PIXELS: f32 = 36e6;

/// Runs `potholes picture`: renders the window, or only its scene, and writes it to a PNG or SVG file.
pub(crate) fn run_screenshot_command(args: &ScreenshotArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    let shot = parse_screenshot_options(args)?;
    let format = image_format(&args.output)?;
    let mut state = build_app_state(args, out)?;
    if let Some(beside) = &args.beside {
        if args.lab.is_none() && args.open.is_none() {
            return Err(CliError::Other("--beside requires a lab or --open".to_owned()));
        }
        start_comparison(&mut state, beside)?;
    }
    if let Some(name) = &args.select {
        let actor: ActorId =
            name.parse().map_err(|wrong: sim::ids::ParseActorIdError| CliError::from_display(wrong))?;
        if state.playback.view().actor(actor).is_none() {
            return Err(CliError::Other(format!("--select: this run has no node or client named {actor}")));
        }
        state.apply_action(Action::Select(Selection::Actor(actor)));
    }
    if let Some(tab_name) = &args.strip {
        let tab = find_tab_id(&state, tab_name)?;
        state.apply_action(Action::ShowView(tab.to_owned()));
    }
    let file = match format {
        _ if args.scene => App::render_scene(state, shot, format)
            .map_err(|why| CliError::Other(format!("--scene: {why}")))?,
        ImageFormat::Png => {
            raster::encode_png(&App::render_screenshot_with_captions(state, shot, !args.no_captions))
        }
        ImageFormat::Svg => App::render_window_as_svg(state, shot, !args.no_captions).into_bytes(),
    };
    atomic_write::write_atomically(&args.output, file)?;
    Ok(EXIT_OK)
}

/// Shows a second run beside the open one, as `--beside` requests. `setting_or_lab_id` says how the second run differs: it is
/// either `SETTING=VALUE` or another lab's ID.
fn start_comparison(state: &mut State, setting_or_lab_id: &str) -> Result<(), CliError> {
    let wrong = || {
        CliError::Other(format!(
            "--beside {}: expected SETTING=VALUE or a lab's ID",
            truncate_for_error_message(setting_or_lab_id)
        ))
    };
    state.apply_action(Action::Comparison(actions::ComparisonAction::Compare(
        link_params::parse_compared_run_difference(setting_or_lab_id).ok_or_else(wrong)?,
    )));
    if state.beside.is_none() {
        let why = state.toasts.visible_toasts().last().map_or_else(String::new, |toast| toast.text.clone());
        return Err(CliError::Other(format!(
            "--beside {}: {why}",
            truncate_for_error_message(setting_or_lab_id)
        )));
    }
    state.run_frames_until_idle();
    Ok(())
}

/// Finds a tab by its ID or its title.
fn find_tab_id(state: &State, tab_name: &str) -> Result<&'static str, CliError> {
    let tabs = state.view_tab_ids();
    let by_id = tabs.iter().find(|id| **id == tab_name);
    by_id.copied().or_else(|| state.find_view(tab_name)).ok_or_else(|| {
        let titles: Vec<_> = tabs.iter().map(|id| state.view_title(id)).collect();
        let known = if titles.is_empty() {
            "This screen has no tabs".to_owned()
        } else {
            format!("Choose from {}", titles.join(", "))
        };
        CliError::Other(format!("--strip: unknown tab “{}”. {known}", truncate_for_error_message(tab_name)))
    })
}

/// The format that the output's name asks for.
fn image_format(path: &Path) -> Result<ImageFormat, CliError> {
    match path.extension() {
        Some(ending) if ending.eq_ignore_ascii_case("png") => Ok(ImageFormat::Png),
        Some(ending) if ending.eq_ignore_ascii_case("svg") => Ok(ImageFormat::Svg),
        _ => Err(CliError::Other(format!("-o {}: the file name must end in .png or .svg", path.display()))),
    }
}

fn parse_screenshot_options(args: &ScreenshotArgs) -> Result<ScreenshotOptions, CliError> {
    let said = truncate_for_error_message(&args.size);
    let wrong = || CliError::Other(format!("--size {said}: expected WIDTHxHEIGHT, such as 1280x800"));
    let (width, height) = args.size.split_once('x').ok_or_else(wrong)?;
    let (width, height): (u16, u16) =
        (width.parse().map_err(|_| wrong())?, height.parse().map_err(|_| wrong())?);
    let sides = MIN_IMAGE_SIDE_POINTS..=MAX_IMAGE_SIDE_POINTS;
    if !sides.contains(&width) || !sides.contains(&height) {
        return Err(CliError::Other(format!(
            "--size {said}: the width and height must be between {MIN_IMAGE_SIDE_POINTS} and {MAX_IMAGE_SIDE_POINTS}"
        )));
    }
    let scale: f32 =
        args.scale.parse().ok().filter(|scale| (1.0..=4.0).contains(scale)).ok_or_else(|| {
            CliError::Other(format!(
                "--scale {}: expected a number from 1 to 4",
                truncate_for_error_message(&args.scale)
            ))
        })?;
    let size = Vec2::new(f32::from(width), f32::from(height));
    if size.x * size.y * scale * scale > MAX_IMAGE_PIXELS {
        let most = MAX_IMAGE_PIXELS / 1e6;
        return Err(CliError::Other(format!(
            "the image would have more than {most} million pixels. Reduce --size or --scale"
        )));
    }
    let theme = match args.theme.as_str() {
        "dark" => Theme::Dark,
        "light" => Theme::Light,
        other => {
            return Err(CliError::Other(format!(
                "--theme {}: expected dark or light",
                truncate_for_error_message(other)
            )));
        }
    };
    Ok(ScreenshotOptions { size, scale, theme, frames: screenshot::SCREENSHOT_SETTLE_FRAMES })
}

/// Builds the app state to take a screenshot of. If `args` names a lab, its run is simulated and shown at its end. Otherwise the
/// state shows a lesson, a link or the start screen.
fn build_app_state(args: &ScreenshotArgs, out: &mut Console<'_>) -> Result<State, CliError> {
    let Some(lab) = &args.lab else { return build_lesson_or_link_state(args) };
    let run = super::run_spec::build_run(&args.how, lab)?;
    let end = run.end;
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(run), saved);
    state.show_default_figure();
    state.playback.jump_to(RunPosition::end_of(end));
    if let Some(stopped) = state.playback.stop_reason() {
        let told = format!("potholes: {stopped}");
        out.print_error(&told);
    }
    Ok(state)
}

/// Builds the app state for a screenshot of a lesson, a link or the start screen. These come with their own run, so this fails if
/// an option such as `--seed` or `--set` would change it. `--for` is allowed, and chooses the moment to show.
fn build_lesson_or_link_state(args: &ScreenshotArgs) -> Result<State, CliError> {
    let of_a_run = SimulationOptions { length: None, ..args.how.clone() };
    if of_a_run != SimulationOptions::default() {
        let own = "--seed, --set, --at, --script, --code and --chaos require a lab. The start screen, lessons and \
             links have fixed runs; use --for to choose which moment is shown";
        return Err(CliError::Other(own.to_owned()));
    }
    let length = args.how.length.as_deref().map(::run::format::text_format::parse_run_length).transpose();
    let length = length.map_err(|wrong| CliError::Other(format!("--for: {wrong}")))?;
    let mut state = match (&args.lesson, &args.open) {
        (Some(name), _) => build_lesson_state(args, name)?,
        (None, Some(from)) => match desktop::resolve_launch_target(from)? {
            LaunchTarget::Run(link) => {
                State::from_link(&link, ::run::playback::DEFAULT_MAX_EVENTS).map_err(CliError::Other)?
            }
            LaunchTarget::Own(own, path) => {
                let mut state = State::at_welcome_screen(SavedState::default());
                if program_folder::is_program(&path) {
                    WatchedProgram::open(&mut state, *own, path);
                } else {
                    state.open_user_lesson_content(*own);
                }
                state.pause_playback();
                state
            }
            LaunchTarget::History(mut history) => {
                if length.is_some() {
                    return Err(CliError::Other(
                        "--for cannot be used with a history, which is always shown at its end".to_owned(),
                    ));
                }
                history.run_check_to_completion();
                let mut state = State::at_welcome_screen(SavedState::default());
                state.show_history(*history);
                state
            }
        },
        (None, None) => {
            let mut state = State::at_welcome_screen(SavedState::default());
            state.pause_playback();
            state.playback.jump_to(RunPosition::end_of(screenshot::WELCOME_SCREENSHOT_SIMULATED_TIME));
            state
        }
    };
    if let Some(length) = length {
        let end = state.playback.run().end;
        if length > end {
            return Err(CliError::Other(format!(
                "--for {}: this run ends at {end}",
                sim::Span(length.0).to_command_syntax()
            )));
        }
        state.playback.jump_to(RunPosition::end_of(length));
    }
    Ok(state)
}

fn build_lesson_state(args: &ScreenshotArgs, name: &str) -> Result<State, CliError> {
    let found = lessons::load_lesson(name)?;
    let steps = found.steps.len();
    if args.step == 0 || args.step > steps {
        return Err(CliError::Other(format!("--step must be between 1 and {steps} for this lesson")));
    }
    let (course, playback) =
        ActiveLesson::open_at_step(found, args.step - 1, args.done).map_err(CliError::Other)?;
    let mut saved = SavedState::default();
    saved.layout.first = false;
    let mut state = State::new(playback, saved);
    state.lesson = Some(course);
    state.reveal_panels_for_lesson_step();
    Ok(state)
}
