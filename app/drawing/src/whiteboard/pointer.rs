//! Hover and click handling for the items on a whiteboard.

use actions::{Action, RunEdit, Selection};
use eframe::egui::{
    CornerRadius, CursorIcon, Key, Popup, PopupCloseBehavior, Rect, Response, Role, Sense, StrokeKind,
    Tooltip, Ui, WidgetInfo,
};
use run::Playback;
use sim::whiteboard::{ClickAction, DiagramItem};

use crate::theme;
use crate::widgets;

/// Wide enough for a short SQL statement, and narrow enough for a phone.
const PROMPT_WIDTH: f32 = 330.0;

/// The popup in which the user types the argument of a [`ClickAction::PromptForCommand`] command.
struct CommandArgumentPrompt {
    command_template: String,
    question: String,
    anchor_rect: Rect,
    typed_text: String,
    /// Why the command was refused.
    error: Option<String>,
    was_just_opened: bool,
}

/// The whiteboard's input state, which holds the prompt for a command's argument while one is open.
#[derive(Default)]
pub(super) struct WhiteboardInteraction {
    argument_prompt: Option<CommandArgumentPrompt>,
}

/// An item's label on one line.
pub(super) fn single_line_label(item: &DiagramItem) -> String {
    item.text.replace('\n', ", ")
}

/// Parses and validates a command. Returns the action that runs it, or the reason why it cannot run.
fn parse_command_action(playback: &Playback, text: &str) -> Result<Action, String> {
    let mut command = sim::command::parse_command(text).map_err(|error| error.to_string())?;
    playback.lab().names().update_names(&mut command);
    playback.validate_command(&command).map_err(|error| error.to_string())?;
    Ok(Action::Do(command))
}

impl WhiteboardInteraction {
    /// Handles hovering and clicking on one panel's diagram. `item_rects` lists the diagram's items with their rectangles, relative to
    /// the top-left corner of `panel`. Only items that run a command become widgets, because a whiteboard can have hundreds of
    /// items.
    pub fn handle_panel_input(
        &mut self,
        ui: &Ui,
        panel: &Response,
        item_rects: &[(Rect, DiagramItem)],
        playback: &Playback,
        actions: &mut Vec<Action>,
    ) {
        let item_rects =
            || item_rects.iter().map(|(rect, item)| (rect.translate(panel.rect.min.to_vec2()), item));
        let is_button = |item: &DiagramItem| item.click_action.is_button();
        for (index, (rect, item)) in item_rects().filter(|(_, item)| is_button(item)).enumerate() {
            let button = ui.interact(rect, panel.id.with(index), Sense::click());
            let name = if item.tooltip.is_empty() { &item.text } else { &item.tooltip };
            button.widget_info(|| WidgetInfo::labeled(Role::Button, true, name));
            if button.has_focus() || button.hovered() {
                ui.painter().rect_stroke(
                    rect,
                    CornerRadius::same(3),
                    theme::focus_ring_stroke(ui),
                    StrokeKind::Inside,
                );
            }
            if button.on_hover_cursor(CursorIcon::PointingHand).on_hover_text(name).clicked() {
                self.handle_click(rect, item, playback, actions);
            }
        }
        let Some(at) = panel.hover_pos().or(panel.interact_pointer_pos()) else { return };
        let Some((rect, item)) = item_rects().rfind(|(rect, _)| rect.contains(at)) else { return };
        if panel.clicked() {
            self.handle_click(rect, item, playback, actions);
        }
        if matches!(item.click_action, ClickAction::SelectActor(_)) {
            ui.ctx().set_cursor_icon(CursorIcon::PointingHand);
        }
        let text = if item.tooltip.is_empty() { single_line_label(item) } else { item.tooltip.clone() };
        if !text.is_empty() && !is_button(item) {
            Tooltip::always_open(ui.ctx().clone(), ui.layer_id(), panel.id.with("tip"), rect).show(|ui| {
                ui.set_max_width(320.0);
                ui.label(theme::body_text(text));
            });
        }
    }

    fn handle_click(
        &mut self,
        anchor_rect: Rect,
        item: &DiagramItem,
        playback: &Playback,
        actions: &mut Vec<Action>,
    ) {
        match &item.click_action {
            ClickAction::SelectActor(actor) => actions.push(Action::Select(Selection::Actor(*actor))),
            ClickAction::RunCommand(command_template) => {
                actions.push(parse_command_action(playback, command_template).unwrap_or_else(Action::Toast))
            }
            ClickAction::PromptForCommand(command_template) => {
                let (command_template, question) = (command_template.clone(), item.tooltip.clone());
                self.argument_prompt = Some(CommandArgumentPrompt {
                    command_template,
                    question,
                    anchor_rect,
                    typed_text: String::new(),
                    error: None,
                    was_just_opened: true,
                });
            }
            ClickAction::ChangeSetting(assignment) => {
                actions.push(Action::Edit(RunEdit::Parameter(assignment.clone())))
            }
            ClickAction::RestartWith(assignments) => {
                actions.push(Action::Edit(RunEdit::RestartWith(assignments.clone())))
            }
            ClickAction::Nothing => {}
        }
    }

    /// Shows the prompt, if one is open. If the command is rejected, the typed text stays in the field with the error below
    /// it.
    pub fn show_command_prompt(&mut self, ui: &Ui, playback: &Playback, actions: &mut Vec<Action>) {
        let Some(prompt) = &mut self.argument_prompt else { return };
        let (mut is_open, mut is_done) = (true, false);
        let is_new = std::mem::take(&mut prompt.was_just_opened);
        let closes =
            if is_new { PopupCloseBehavior::IgnoreClicks } else { PopupCloseBehavior::CloseOnClickOutside };
        let popup =
            Popup::new(ui.scope_id().with("prompt"), ui.ctx().clone(), prompt.anchor_rect, ui.layer_id());
        popup.open_bool(&mut is_open).close_behavior(closes).show(|ui| {
            ui.set_width(PROMPT_WIDTH);
            ui.label(theme::body_text(prompt.question.as_str()));
            let field =
                widgets::text_field(ui, &mut prompt.typed_text, "Type, then press Enter", &prompt.question);
            if field.lost_focus() && ui.input(|input| input.key_pressed(Key::Enter)) {
                match parse_command_action(
                    playback,
                    &prompt.command_template.replace("{}", prompt.typed_text.trim()),
                ) {
                    Ok(action) => {
                        actions.push(action);
                        is_done = true;
                    }
                    Err(error) => prompt.error = Some(error),
                }
            }
            if !is_done && !field.has_focus() {
                field.request_focus();
            }
            if let Some(error) = &prompt.error {
                ui.label(theme::secondary_text(ui, error.as_str()));
            }
        });
        if is_done || !is_open {
            self.argument_prompt = None;
        }
    }
}
