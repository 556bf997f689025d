//! Exports part of a run as a file. The timeline draws the images, and the other formats come from
//! [`run::format::export`].

use actions::causal_filter::CausalFilter;
use actions::{ExportRequest, Selection};
use drawing::raster::{self, ImageFormat, ScreenshotOptions, TextAlternative};
use drawing::theme::{self};
use drawing::timeline::{self, Timeline};
use eframe::egui::{Frame, Theme, vec2};
use run::Run;
use run::format::export::{
    ExportFormat, ExportSelection, ExportSource, TimeRange, mermaid, perfetto, shiviz,
};
use run::pictures::scene::FigureContent;
use sim::{RunPosition, TimelineData};
use state::State;
use state::storage::saved_state::ThemeChoice;

/// The width of SVG and PNG exports, in points.
const IMAGE_WIDTH_POINTS: f32 = 1280.0;
/// Pixels per point in PNG exports.
const PNG_PIXELS_PER_POINT: f32 = 2.0;
/// The maximum height of an image, in points. Taller images could exhaust memory.
const MAX_IMAGE_HEIGHT_POINTS: f32 = 4_000.0;

/// The title of an export, such as `Raft, seed 7`.
pub fn title_for_export(run: &Run) -> String {
    format!("{}, seed {}", run.lab().about().title, run.seed)
}

/// Exports the time range and actors in `selection` from a run, and returns the contents of a file in `format`.
///
/// # Errors
/// Returns a message that says why the part cannot be exported in this format and what to do instead.
pub fn render_export(
    source: &ExportSource<'_>,
    selection: &ExportSelection,
    format: ExportFormat,
    theme: Theme,
) -> Result<Vec<u8>, String> {
    let text = match format {
        ExportFormat::Svg => return render_timeline(source, selection, ImageFormat::Svg, theme),
        ExportFormat::Png => return render_timeline(source, selection, ImageFormat::Png, theme),
        ExportFormat::Shiviz => shiviz::export_shiviz(source, selection),
        ExportFormat::Perfetto => perfetto::export_perfetto(source, selection),
        ExportFormat::Mermaid => mermaid::export_mermaid(source, selection),
    };
    text.map(String::into_bytes).map_err(|refused| refused.to_string())
}

/// Exports part of the open run and returns the file's contents.
///
/// # Errors
/// Fails like [`render_export`], and also if the time range is invalid.
pub fn export_current_run(state: &State, export: &ExportRequest) -> Result<Vec<u8>, String> {
    let playback = &state.playback;
    let window = export.window.parse::<TimeRange>().map_err(|error| error.to_string())?;
    // While a prediction question is open, later events would give away the answer.
    let last =
        if state.is_prediction_pending() { playback.shown_moment().at } else { playback.timeline().end };
    let to = window.to.unwrap_or(last).min(last);
    if window.from > to {
        return Err(format!("This run has only been played up to {last}"));
    }
    let mut part = ExportSelection::time_range(window.from, to);
    part.actors = match &state.selection {
        Selection::Actors(selected) => selected.clone(),
        _ => Vec::new(),
    };
    part.cone = state.highlighted_causal_cone().filter(|_| export.causes).cloned();
    let evidence = playback.counterexample().filter(|evidence| evidence.at <= to);
    let title = title_for_export(playback.run());
    let source = ExportSource {
        version: playback.lab().about().version,
        proof: evidence.map_or(&[][..], |evidence| &evidence.operations[..]),
        broken_at: evidence.map(|evidence| evidence.at),
        ..ExportSource::new(playback.trace(), &title)
    };
    let theme = match state.saved.preferences.theme {
        ThemeChoice::Dark => Theme::Dark,
        ThemeChoice::System if state.is_dark => Theme::Dark,
        ThemeChoice::System | ThemeChoice::Light => Theme::Light,
    };
    render_export(&source, &part, export.format, theme)
}

/// Puts the open scene into words, for the readers of a saved picture who cannot see it.
pub fn describe_scene(state: &State) -> Option<TextAlternative> {
    let scene = state.scene()?;
    let run = title_for_export(state.playback.run());
    let title = match scene.figures.iter().find_map(|figure| figure.title.as_ref()) {
        Some(title) => format!("{title} ({run})"),
        None => run,
    };

    let figures = scene.figures.iter().map(|figure| {
        let kind = match &figure.content {
            FigureContent::Cluster(_) => "The cluster",
            FigureContent::Messages(_) => "A message diagram",
            FigureContent::Panel(_) => "A panel of the lab",
            FigureContent::Code(_) => "Code",
            FigureContent::Systems(_) => "One fault in several systems",
            FigureContent::Orders { .. } => "The result of checking every order",
            FigureContent::Moves(_) => "Each actor's state, and the messages that wait for it",
        };
        let texts = figure.title.iter().chain(&figure.caption).map(String::as_str);
        Vec::from_iter(std::iter::once(kind).chain(texts)).join(". ")
    });
    let marks = scene.marks.iter().map(|mark| {
        format!("{}: {} ({})", mark.letter(), mark.phrase.trim_end_matches('.'), mark.description)
    });
    Some(TextAlternative { title, description: figures.chain(marks).map(|line| line + ".\n").collect() })
}

/// Does the same for the workbench.
pub(crate) fn describe_workbench(state: &State) -> TextAlternative {
    let actors =
        state.displayed_view().actors.iter().map(|actor| format!("{}: {}.\n", actor.id, actor.headline));
    let moment = format!("The cluster at {}.\n", state.playback.shown_moment().at);
    TextAlternative {
        title: title_for_export(state.playback.run()),
        description: std::iter::once(moment).chain(actors).collect(),
    }
}

/// Says why there is no scene to save, and what to do instead.
pub(crate) fn why_there_is_no_scene(state: &State) -> String {
    let reason = match state.story().map(|builder| builder.story()) {
        _ if state.lesson.is_some() => "this lesson step has no scene. Save the whole window instead",
        Some(story) if story.smaller_run.is_some() => {
            "this story's steps describe a smaller rerun. Select a step in the window to open that run"
        }
        Some(_) => "this story has no message diagram. Save the whole window instead",
        None => "there is no scene. Open a lesson step that has one, or the story of a failure",
    };
    reason.to_owned()
}

/// Renders the selected part of a run as an image of the app's timeline (its space-time diagram), without the rest of the
/// window.
fn render_timeline(
    source: &ExportSource<'_>,
    selection: &ExportSelection,
    format: ImageFormat,
    theme: Theme,
) -> Result<Vec<u8>, String> {
    let story = &source.trace.timeline;
    let chosen;
    let story = if selection.actors.is_empty() {
        story
    } else {
        let mut filtered: TimelineData = story.clone();
        filtered.lanes.retain(|lane| selection.actors.contains(&lane.actor));
        chosen = filtered;
        &chosen
    };
    if story.lanes.is_empty() {
        return Err("there is nothing to draw, because none of the selected nodes or clients is in this run"
            .to_owned());
    }
    let size = vec2(IMAGE_WIDTH_POINTS, timeline::preferred_height(story).min(MAX_IMAGE_HEIGHT_POINTS));
    let shown = timeline::TimelineInputs {
        proof: source.proof,
        broken_at: source.broken_at,
        version_word: source.version,
        lens: selection.cone.as_ref().map(CausalFilter::Causes),
        bare: true,
        ..timeline::TimelineInputs::new(
            story,
            RunPosition::end_of(selection.to),
            selection.to,
            &Selection::None,
        )
    };
    let mut timeline = Timeline::default();
    timeline.set_display_names(source.trace.names());

    let options = ScreenshotOptions { size, scale: PNG_PIXELS_PER_POINT, theme, frames: 3 };
    let description = format!("A space-time diagram from {} to {}.", selection.from, selection.to);
    let alternative = TextAlternative { title: source.title.to_owned(), description };
    Ok(raster::image_file(format, options, &alternative, |ui| {
        Frame::new().fill(theme::palette(ui).canvas).show(ui, |ui| {
            timeline.zoom_to_range(&shown, selection.from, selection.to);
            timeline.show(ui, shown);
        });
    }))
}
