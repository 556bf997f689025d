//! Takes a screenshot of a UI without a window, a real clock or a GPU.

use eframe::egui::{
    Color32, ColorImage, Context, FullOutput, Id, Pos2, RawInput, Rect, Theme, Ui, Vec2, ViewportId,
    epaint::ClippedShape,
};

use super::{SoftwareRenderer, TextAlternative, svg};
use crate::theme::{self, Palette};

/// The options for a screenshot.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct ScreenshotOptions {
    /// The window's size in points.
    pub size: Vec2,
    /// Pixels per point.
    pub scale: f32,
    pub theme: Theme,
    /// The number of frames to run; the last one is captured. egui uses the first frames to measure widgets, and most layouts are
    /// stable after three.
    pub frames: u32,
}

impl Default for ScreenshotOptions {
    fn default() -> Self {
        Self { size: Vec2::new(1280.0, 800.0), scale: 1.0, theme: Theme::Dark, frames: 3 }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImageFormat {
    Png,
    Svg,
}

/// The time between two frames, in seconds.
const FRAME_SECONDS: f64 = 1.0 / 60.0;

/// Runs `app` in a fresh context with the app's theme, and returns its last frame as an image.
pub fn take_screenshot(options: ScreenshotOptions, mut app: impl FnMut(&mut Ui)) -> ColorImage {
    let context = themed_context(options.theme);
    let mut renderer = SoftwareRenderer::default();
    let last = options.frames.max(1) - 1;
    for frame_index in 0..last {
        let output = context.run_ui(raw_input_for_frame(&options, frame_index), &mut app);
        apply_texture_changes(&mut renderer, output);
    }
    let mut output = context.run_ui(raw_input_for_frame(&options, last), &mut app);
    let shapes = std::mem::take(&mut output.shapes);
    let pixels_per_point = output.pixels_per_point;
    let primitives = context.tessellate(shapes, pixels_per_point);
    let size =
        [options.size.x, options.size.y].map(|points| (points * pixels_per_point).round().max(1.0) as usize);
    let background: Color32 = Palette::for_theme(options.theme == Theme::Dark).background;
    renderer.update_textures_and_draw(
        &mut output.textures_delta,
        &primitives,
        size,
        pixels_per_point,
        background,
    )
}

/// Like [`take_screenshot`], but returns an SVG file.
pub fn take_svg(
    options: ScreenshotOptions,
    alternative: &TextAlternative,
    app: impl FnMut(&mut Ui),
) -> String {
    let background = Palette::for_theme(options.theme == Theme::Dark).background;
    svg::document(&lay_out(options, app), options.size, background, alternative)
}

/// Returns the contents of an image file of `app`. Only an SVG file holds the `alternative`.
pub fn image_file(
    format: ImageFormat,
    options: ScreenshotOptions,
    alternative: &TextAlternative,
    app: impl FnMut(&mut Ui),
) -> Vec<u8> {
    match format {
        ImageFormat::Png => super::encode_png(&take_screenshot(options, app)),
        ImageFormat::Svg => take_svg(options, alternative, app).into_bytes(),
    }
}

/// Runs `app` as [`take_screenshot`] does, and returns the shapes of its last frame.
pub fn lay_out(options: ScreenshotOptions, mut app: impl FnMut(&mut Ui)) -> Vec<ClippedShape> {
    let context = themed_context(options.theme);
    let mut shapes = Vec::new();
    for frame_index in 0..options.frames.max(1) {
        let mut output = context.run_ui(raw_input_for_frame(&options, frame_index), &mut app);
        shapes = std::mem::take(&mut output.shapes);
        output.drop_without_applying_deltas();
    }
    shapes
}

fn themed_context(theme: Theme) -> Context {
    let context = Context::default();
    theme::install_theme(&context);
    theme::set_theme_preference(&context, theme.into());
    context
}

fn apply_texture_changes(renderer: &mut SoftwareRenderer, mut output: FullOutput) {
    renderer.update_textures(&mut output.textures_delta);
    renderer.free_textures(&mut output.textures_delta);
}

fn raw_input_for_frame(options: &ScreenshotOptions, frame_index: u32) -> RawInput {
    let mut input = RawInput {
        screen_rect: Some(Rect::from_min_size(Pos2::ZERO, options.size)),
        time: Some(f64::from(frame_index) * FRAME_SECONDS),
        predicted_dt: FRAME_SECONDS as f32,
        focused: true,
        ..RawInput::default()
    };
    if let Some(viewport) = input.viewports.get_mut(&ViewportId::ROOT) {
        viewport.native_pixels_per_point = Some(options.scale);
    }
    input
}

/// Whether this context draws a figure that is being saved, which has no use for buttons.
pub fn is_export(context: &Context) -> bool {
    context.data(|data| data.get_temp(export_id())).unwrap_or(false)
}

/// Makes [`is_export`] true, and hides scroll bars from the next frame on.
pub fn begin_export(context: &Context) {
    context.data_mut(|data| data.insert_temp(export_id(), true));
    context.all_styles_mut(|style| {
        let scroll = &mut style.spacing.scroll;
        (scroll.bar_width, scroll.floating_width, scroll.floating_allocated_width) = (0.0, 0.0, 0.0);
    });
}

fn export_id() -> Id {
    Id::unique("is export")
}
