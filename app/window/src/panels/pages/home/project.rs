//! The Project page: the stages, as cards that show the learner's progress.

use actions::Action;
use actions::verdict::Verdict;
use drawing::icons;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::{self, layout_limited_lines};
use eframe::egui::{Id, Rect, Stroke, StrokeKind, Ui, pos2, vec2};
use lessons::library::project::{STAGES, Stage};
use state::State;
use state::problems::project::{PROJECT_SUMMARY, StageProgress};
use state::storage::saved_state::SavedState;

use super::thumbnail::{ThumbnailCache, ThumbnailSubject};
use super::{show_introduction, tile};
use crate::panels::pages::progress_file;

const MIN_CARD_WIDTH: f32 = 256.0;
const THUMBNAIL_HEIGHT: f32 = 120.0;
/// The height of a card's text, in points: four lines of title and summary, and the progress.
const TEXT_HEIGHT: f32 = 120.0;
const CARD_PADDING: f32 = 12.0;

/// The ID of the lesson whose figure stands for each stage.
const COVER_LESSONS: [&str; STAGES.len()] = [
    "lost-answer",
    "build-raft-election",
    "build-raft-log",
    "build-raft-persistence",
    "build-raft-store",
    "raft-snapshots",
    "which-shard",
    "coordinator-gone",
];

pub(super) fn show(ui: &mut Ui, state: &State, thumbnails: &mut ThumbnailCache, actions: &mut Vec<Action>) {
    show_introduction(ui, PROJECT_SUMMARY);
    let done = STAGES.iter().filter(|stage| state.saved.stage_progress(stage) == StageProgress::Done);
    ui.label(theme::secondary_text(ui, format!("{} of {} stages done", done.count(), STAGES.len())));
    ui.add_space(spacing::TIGHT_GAP);

    let cards = tile::allocate_cards(ui, STAGES.len(), MIN_CARD_WIDTH, THUMBNAIL_HEIGHT + TEXT_HEIGHT);
    for ((rect, stage), cover) in cards.into_iter().zip(STAGES).zip(COVER_LESSONS) {
        show_card(ui, rect, &state.saved, stage, actions);
        let figure = rect.with_max_y(rect.top() + THUMBNAIL_HEIGHT).shrink(spacing::TIGHT_GAP);
        ui.painter().rect_filled(figure, spacing::CONTROL_CORNER_RADIUS, theme::palette(ui).canvas);
        thumbnails.paint(ui, figure, ThumbnailSubject::Lesson(cover));
    }
    progress_file::show_links(ui, state, actions);
}

/// Shows a card's frame and text, with the learner's progress at its foot.
fn show_card(ui: &Ui, rect: Rect, saved: &SavedState, stage: &Stage, actions: &mut Vec<Action>) {
    let palette = theme::palette(ui);
    let progress = saved.stage_progress(stage);
    let is_next = saved.next_stage() == Some(stage);
    let note = match progress {
        StageProgress::Done => "Done".to_owned(),
        StageProgress::Tested { passed, total } => format!("{passed} of {total} tests passed"),
        StageProgress::Begun => "In progress".to_owned(),
        StageProgress::NotStarted if is_next => "Next".to_owned(),
        StageProgress::NotStarted => "Not started".to_owned(),
    };

    let description = format!("{note}. {}", stage.summary);
    if tile::show_card(ui, rect, Id::unique(("stage", stage.id)), stage.title, &description).clicked() {
        actions.push(Action::OpenStage(stage.id));
    }
    if is_next {
        let line = Stroke::new(spacing::LINE_WIDTH, palette.accent);
        ui.painter().rect_stroke(rect, spacing::CARD_CORNER_RADIUS, line, StrokeKind::Inside);
    }

    let text = rect.shrink(CARD_PADDING).with_min_y(rect.top() + THUMBNAIL_HEIGHT + spacing::TIGHT_GAP);
    let font = (TextSize::Body, FontWeight::Semibold);
    let title = layout_limited_lines(ui, stage.title, font, palette.text, (text.width(), 2));
    let font = (TextSize::Secondary, FontWeight::Regular);
    let summary =
        layout_limited_lines(ui, stage.summary, font, palette.soft, (text.width(), 4 - title.rows.len()));
    ui.painter().galley(text.min + vec2(0.0, title.size().y), summary, palette.soft);
    ui.painter().galley(text.min, title, palette.text);

    let mut foot = pos2(text.left(), text.bottom() - TextSize::Secondary.line_height());
    if progress == StageProgress::Done {
        let size = spacing::ICON_SIZE;
        let centre = foot + vec2(size, TextSize::Secondary.line_height()) / 2.0;
        let icon = widgets::verdict_icon(Verdict::Holds);
        icons::paint_icon_on_background(ui.painter(), icon, centre, size, palette.holds, palette.panel);
        foot.x += size + spacing::TIGHT_GAP;
    }
    let ink = if is_next { palette.accent } else { palette.soft };
    let font = (TextSize::Secondary, FontWeight::Medium);
    ui.painter().galley(foot, layout_limited_lines(ui, &note, font, ink, (text.width(), 1)), ink);
}
