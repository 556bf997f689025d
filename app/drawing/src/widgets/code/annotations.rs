//! What the debugger adds to the code editor: values beside lines, and line numbers that can be clicked.

use eframe::egui::text_edit::TextEditOutput;
use eframe::egui::{
    CursorIcon, Id, Label, Rect, Response, Role, Sense, Stroke, StrokeKind, Ui, WidgetInfo, pos2,
};

use super::CodeEditor;
use crate::theme::{self, TextSize, spacing};
use crate::widgets::{layout_single_line, with_tooltip};

/// The room that an editor with annotations has to the right of its longest line, in characters.
pub(super) const EXTRA_COLUMNS: usize = 40;
/// An annotation with less room than this, in points, becomes a chip before the line's number.
const MIN_WIDTH: f32 = 24.0;
/// The width of the chips' column, in points. It includes the bar that marks the current line.
pub(super) const CHIP_COLUMN_WIDTH: f32 = 20.0;
const CHIP_WIDTH: f32 = 15.0;
const CHIP_TEXT: &str = "=";
const MAX_TOOLTIP_WIDTH: f32 = 480.0;

/// A line that has run, and the values that are shown beside it.
pub struct Annotation {
    pub line: u32,
    /// Each is like `index = 3`.
    pub values: Vec<String>,
    /// What the line assigned or decided, like `3`. It is shown alone if there is no room for a name and a value.
    pub result: Option<String>,
}

/// A question about a line of the program in the editor.
#[derive(Clone, Copy)]
pub enum LineRequest {
    /// When did it run?
    Runs(u32),
    /// What were its values?
    Values(u32),
}

impl CodeEditor<'_> {
    pub(super) fn annotation_of(&self, line: u32) -> Option<&Annotation> {
        let all = self.annotations?;
        all.get(all.binary_search_by_key(&line, |it| it.line).ok()?)
    }

    /// Shows the values after the end of each visible line, or else a chip that ends at x = `chips_right`.
    pub(super) fn show_annotations(
        &self,
        ui: &Ui,
        output: &TextEditOutput,
        viewport: Rect,
        chips_right: f32,
    ) -> Option<LineRequest> {
        let mut request = None;
        for annotation in self.annotations? {
            let Some(line) = self.line_in_text(annotation.line) else { continue };
            let row = output.galley.rows.get(line as usize - 1);
            let Some(text) = row.map(|row| row.rect().translate(output.galley_pos.to_vec2())) else {
                continue;
            };
            let left = (text.right() + spacing::STANDARD_GAP).max(viewport.left());
            let room = Rect::from_x_y_ranges(left..=viewport.right() - spacing::STANDARD_GAP, text.y_range());
            let is_chip = room.width() < MIN_WIDTH;
            let chip = Rect::from_x_y_ranges(chips_right - CHIP_WIDTH..=chips_right, text.y_range());
            let is_current = self.current_line == Some(annotation.line);
            if viewport.y_range().intersects(text.y_range())
                && annotation.show(ui, self.id, line, if is_chip { chip } else { room }, is_chip, is_current)
            {
                request = Some(LineRequest::Values(annotation.line));
            }
        }
        request
    }
}

impl Annotation {
    /// Shows the values in `room`, or only a chip that stands for them. Returns whether they were clicked.
    fn show(&self, ui: &Ui, editor: Id, line: u32, room: Rect, is_chip: bool, is_current: bool) -> bool {
        if self.values.is_empty() {
            return false;
        }
        let palette = theme::palette(ui);
        let colour = if is_current || is_chip { palette.accent } else { palette.soft };
        let text = self.values.join(", ");
        let width = if is_chip { CHIP_WIDTH } else { room.width() - 2.0 * spacing::TIGHT_GAP };
        let lay_out =
            |text: &str| layout_single_line(ui, text, theme::mono_font(TextSize::Small), colour, width);
        let galley = match &self.result {
            _ if is_chip => lay_out(CHIP_TEXT),
            Some(result) if lay_out(&format!("{}…", self.values[0])).elided => lay_out(result),
            _ => lay_out(&text),
        };
        let rect = room.with_max_x(room.left() + galley.size().x + 2.0 * spacing::TIGHT_GAP);
        // Sensing drags too keeps the text field beneath from taking the focus.
        let response = ui.interact(rect, editor.with(("values", self.line)), Sense::CLICK | Sense::DRAG);
        let name = format!("Values of line {line}: {text}");
        response.widget_info(|| WidgetInfo::labeled(Role::Button, true, &name));
        let face = rect.shrink(spacing::HAIRLINE_WIDTH);
        if is_chip {
            let outline = Stroke::new(spacing::HAIRLINE_WIDTH, colour);
            ui.painter().rect(face, 3, palette.panel, outline, StrokeKind::Outside);
        } else if !is_current {
            ui.painter().rect_filled(face, 3, palette.raised);
        }
        let top = rect.center().y - galley.size().y / 2.0;
        ui.painter().galley(pos2(rect.left() + spacing::TIGHT_GAP, top), galley, colour);
        let response = response.on_hover_cursor(CursorIcon::PointingHand).on_hover_ui(|ui| {
            ui.set_max_width(MAX_TOOLTIP_WIDTH);
            ui.add(Label::new(theme::mono_text(self.values.join("\n"))).wrap());
            ui.label(theme::secondary_text(ui, "Click to go to this step and see its variables in full."));
        });
        response.clicked()
    }
}

/// Makes the number of `line` in `rect` a button.
///
/// It is no tab stop, because the keyboard has a shortcut for the cursor's line. Screen readers list it only if `is_named`.
pub(super) fn line_number(ui: &Ui, editor: Id, rect: Rect, line: u32, is_named: bool) -> Response {
    let response = ui.interact(rect, editor.with(("number", line)), Sense::CLICK);
    if is_named {
        response.widget_info(|| WidgetInfo::labeled(Role::Button, true, format!("Runs of line {line}")));
    }
    with_tooltip(response, "When did this line run?", "F8").on_hover_cursor(CursorIcon::PointingHand)
}
