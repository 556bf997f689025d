//! Draws a finished step for its lesson's page.

use drawing::raster::{self, ImageFormat, ScreenshotOptions, TextAlternative};
use eframe::egui::{Theme, Vec2, vec2};
use text::escape::escape_markup;
use window::files::export::describe_scene;
use window::shell::{App, SCREENSHOT_SETTLE_FRAMES};

use super::PageFile;

/// The size in points of a scene with one figure and with two, in a wide window and on a phone.
const WIDE_SIZES: [Vec2; 2] = [vec2(900.0, 480.0), vec2(900.0, 700.0)];
const NARROW_SIZES: [Vec2; 2] = [vec2(390.0, 520.0), vec2(390.0, 900.0)];
/// The size of a step that has no scene, and of the picture that previews a link to the page.
const WINDOW_SIZE: Vec2 = vec2(1_040.0, 560.0);

pub(super) struct Illustration {
    /// A `<picture>` or an `<img>`.
    pub html: String,
    pub files: Vec<PageFile>,
}

/// Draws the step that `app` shows, into files whose names begin with `stem`.
pub(super) fn illustrate(app: &mut App, stem: &str) -> Result<Illustration, String> {
    app.prepare_figure(options(WINDOW_SIZE));
    match describe_scene(app.state()).filter(|_| app.state().shown_scene().is_some()) {
        Some(alternative) => scene(app, stem, &alternative.description),
        None => Ok(window(app, stem)),
    }
}

/// A PNG file of the step, because previews of links do not take SVG.
pub(super) fn preview(app: &mut App) -> Vec<u8> {
    let shot = options(WINDOW_SIZE);
    app.scene_file(shot, ImageFormat::Png)
        .unwrap_or_else(|_| raster::encode_png(&app.take_screenshot(shot, false)))
}

/// A scene is laid out anew for a phone, where the wide one would be too small to read.
fn scene(app: &mut App, stem: &str, description: &str) -> Result<Illustration, String> {
    let has_two_figures = app.state().scene().is_some_and(|scene| scene.figures.len() > 1);
    let wide = WIDE_SIZES[usize::from(has_two_figures)];
    let narrow = NARROW_SIZES[usize::from(has_two_figures)];
    let wide_name = format!("{stem}.svg");
    let narrow_name = format!("{stem}-narrow.svg");

    let html = format!(
        "<picture><source media=\"screen and (max-width: 600px)\" srcset=\"{narrow_name}\" {}>{}</picture>",
        size_attributes(narrow),
        image(&wide_name, wide, description),
    );
    let files = vec![
        (wide_name, app.scene_file(options(wide), ImageFormat::Svg)?),
        (narrow_name, app.scene_file(options(narrow), ImageFormat::Svg)?),
    ];
    Ok(Illustration { html, files })
}

/// An exercise, or a step that needs the workbench.
fn window(app: &mut App, stem: &str) -> Illustration {
    let state = app.state();
    let step = state.lesson.as_ref().map(|open| open.current_step());
    let description = if step.is_some_and(|step| !step.is_about_run()) {
        "The diagram of the exercise, with its solution.".to_owned()
    } else {
        format!("The cluster after this step. {}", state.narration_line())
    };
    let title = step.map(|step| step.title.clone()).unwrap_or_default();

    let name = format!("{stem}.svg");
    let html = image(&name, WINDOW_SIZE, &description);
    let file = app.window_as_svg(options(WINDOW_SIZE), &TextAlternative { title, description });
    Illustration { html, files: vec![(name, file.into_bytes())] }
}

fn options(size: Vec2) -> ScreenshotOptions {
    ScreenshotOptions {
        size,
        theme: Theme::Light,
        frames: SCREENSHOT_SETTLE_FRAMES,
        ..ScreenshotOptions::default()
    }
}

fn image(name: &str, size: Vec2, description: &str) -> String {
    let alt = escape_markup(description.replace('\n', " ").trim_end());
    format!("<img src=\"{name}\" alt=\"{alt}\" {} loading=\"lazy\">", size_attributes(size))
}

fn size_attributes(size: Vec2) -> String {
    format!("width=\"{}\" height=\"{}\"", size.x, size.y)
}
