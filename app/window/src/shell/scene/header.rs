//! What goes above a scene's figure: its title and caption, the chips of the faults, and the switch between two figures.

use actions::Action;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets;
use eframe::egui::{Align, Label, Layout, Rect, RichText, Ui, UiBuilder, vec2};
use run::pictures::scene::{FigureContent, Scene};
use state::State;

use crate::panels::workbench::chips;

/// A stage narrower than this has small margins, and shows one figure at a time unless it is tall.
const MIN_ROOMY_WIDTH: f32 = 520.0;
/// The width that the first title leaves for the chips, on a `[narrow, roomy]` stage.
const CHIPS_WIDTHS: [f32; 2] = [132.0, 300.0];
/// The gap between a title and the caption beside it.
const CAPTION_GAP: f32 = 12.0;

pub(super) fn is_roomy(stage: Rect) -> bool {
    stage.width() >= MIN_ROOMY_WIDTH
}

/// Shows the switch between the scene's two figures, and the chips if `has_chips` is set. Returns the figure that was clicked.
pub(super) fn switch_ui(
    ui: &mut Ui,
    state: &State,
    scene: &Scene,
    front: usize,
    has_chips: bool,
    actions: &mut Vec<Action>,
) -> Option<usize> {
    let row = allocate_row(ui, theme::control_height(ui));
    let ui = &mut row_ui(ui, row, Layout::left_to_right(Align::Center));
    let clicked = widgets::segmented_control(ui, &switch_labels(scene), front);
    if has_chips {
        chips_ui(ui, state, row.with_min_x(ui.cursor().left()), actions);
    }
    clicked
}

/// Shows a title, with the caption beside it if that leaves room for the chips, and otherwise below it.
pub(super) fn title_ui(
    ui: &mut Ui,
    state: &State,
    title: &str,
    caption: Option<&str>,
    has_chips: bool,
    actions: &mut Vec<Action>,
) {
    let palette = theme::palette(ui);
    let whole = ui.max_rect();
    let width = whole.width() - if has_chips { CHIPS_WIDTHS[usize::from(is_roomy(whole))] } else { 0.0 };

    let title_font = theme::text_font(TextSize::Subtitle, FontWeight::Semibold);
    let title_size = ui.painter().layout(title.to_owned(), title_font.clone(), palette.text, width).size();
    let mut caption = caption.map(|caption| {
        let font = theme::text_font(TextSize::Secondary, FontWeight::Regular);
        ui.painter().layout(caption.to_owned(), font, palette.soft, whole.width())
    });

    let min_height = if has_chips { theme::control_height(ui) } else { spacing::CONTROL_HEIGHT };
    let row = allocate_row(ui, min_height.max(title_size.y));
    let line = Rect::from_center_size(row.center(), vec2(row.width(), title_size.y));
    let text_ui = &mut row_ui(ui, line.with_max_x(line.left() + width), Layout::top_down(Align::Min));
    let heading = widgets::heading(text_ui, 3, RichText::new(title).font(title_font).color(palette.text));

    let mut right = heading.rect.right();
    if let Some(beside) = caption.take_if(|text| title_size.x + spacing::WIDE_GAP + text.size().x <= width) {
        let ui = &mut row_ui(ui, row.with_min_x(right + CAPTION_GAP), Layout::left_to_right(Align::Center));
        right = ui.add(Label::new(beside)).rect.right();
    }
    if has_chips {
        chips_ui(ui, state, row.with_min_x(right + spacing::STANDARD_GAP), actions);
    }
    if let Some(below) = caption {
        ui.add(Label::new(below));
        ui.add_space(spacing::TIGHT_GAP);
    }
}

/// The names of the two figures in the switch, which has no room for their titles.
fn switch_labels(scene: &Scene) -> [&'static str; 2] {
    let labels = [0, 1].map(|index| match scene.figures[index].content {
        FigureContent::Cluster(_) => "Cluster",
        FigureContent::Messages(_) => "Messages",
        FigureContent::Panel(_) => "State",
        FigureContent::Code(_) => "Code",
        FigureContent::Moves(_) => "Moves",
        FigureContent::Orders { .. } => "Check",
        FigureContent::Systems(_) => "Systems",
    });
    if labels[0] == labels[1] { ["Figure 1", "Figure 2"] } else { labels }
}

fn allocate_row(ui: &mut Ui, height: f32) -> Rect {
    ui.allocate_space(vec2(ui.available_width(), height)).1
}

pub(super) fn row_ui(ui: &mut Ui, rect: Rect, layout: Layout) -> Ui {
    ui.new_child(UiBuilder::new().max_rect(rect).layout(layout))
}

fn chips_ui(ui: &mut Ui, state: &State, rect: Rect, actions: &mut Vec<Action>) {
    // A step's controls show their own faults and settings, and a chip's “turn off” could give the answer away.
    let has_controls = state.lesson.as_ref().is_some_and(|open| open.current_step().has_controls());
    if state.lesson_allows_ui_element("chips") && !has_controls {
        chips::show_fault_chips(&mut row_ui(ui, rect, Layout::right_to_left(Align::Center)), state, actions);
    }
}
