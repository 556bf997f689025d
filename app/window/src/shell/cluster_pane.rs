//! The cluster diagram, with the status chips above it and the narration line below it.

use actions::Action;
use drawing::canvas::menu::LabMenuEntries;
use drawing::canvas::{self, Canvas};
use drawing::theme::{self, FontWeight, TextSize, spacing};
use eframe::egui::{self, Rect, Ui, vec2};
use sim::ActorId;
use state::State;

use super::{App, fault_status_row_height, with_clipped_ui};
use crate::panels::learning::shopping_lists;
use crate::panels::workbench::{chips, things_to_try};

/// The height of one line of the narration below the cluster.
const NARRATION_LINE_HEIGHT: f32 = 15.0;
/// The width of a long sentence of narration, in points. The narration gets as many lines as that needs.
const LONG_NARRATION_WIDTH: f32 = 900.0;
/// The minimum height of the cluster diagram, in points, at which the status chips may take a second row.
const TWO_CHIP_ROWS_HEIGHT_BREAKPOINT: f32 = 400.0;
/// The minimum height of the cluster diagram, in points, at which the narration line is shown below it. A shorter diagram also
/// reserves no space for an empty row of status chips.
const NARRATION_HEIGHT_BREAKPOINT: f32 = 190.0;
/// The minimum height of the cluster diagram, in points, at which the row of status chips above it has its full margins.
const STATUS_MARGINS_HEIGHT_BREAKPOINT: f32 = 300.0;
/// The room for the checklist's button, to the left of the narration, in points.
const CHECKLIST_BUTTON_WIDTH: f32 = 92.0;

impl App {
    /// Shows the cluster diagram, with the row of status chips above it and the narration line below it. Those two shrink or
    /// disappear if `rect` is short.
    pub(super) fn cluster_ui(&mut self, ui: &mut Ui, rect: Rect, actions: &mut Vec<Action>) {
        let Self { state, panel_states, .. } = self;
        let (plain, lists) = (state.is_beginner_mode(), state.shopping_lists());
        let area = if plain { shopping_lists::capped_drawing_area(rect) } else { rect };
        let canvas_area = if state.lesson_allows_ui_element("lists") {
            shopping_lists::area_left_of_shopping_lists(area)
        } else {
            area
        };
        let low = rect.height() < NARRATION_HEIGHT_BREAKPOINT;
        // With very large text, the chips would squeeze the actors together. Faults can still be healed from the menu and the
        // inspector, but a lesson may refer to a chip.
        let has_room = !low || state.lesson.is_some();
        let has_controls = !drawing::raster::is_export(ui.ctx());
        let has_chips = has_room
            && has_controls
            && state.lesson_allows_ui_element("chips")
            && !panel_states.hides_spoilers;
        let no_chips = state.displayed_view().broken.is_empty() && state.playback.next_undo_label().is_none();
        let is_tight = rect.height() < STATUS_MARGINS_HEIGHT_BREAKPOINT;
        let chips = if is_tight {
            theme::control_height(ui) + if low { spacing::TIGHT_GAP } else { spacing::STANDARD_GAP }
        } else {
            fault_status_row_height(ui)
        };
        let second_row = if rect.height() < TWO_CHIP_ROWS_HEIGHT_BREAKPOINT {
            0.0
        } else {
            theme::control_height(ui) + spacing::TIGHT_GAP
        };
        let all_chips = chips + if panel_states.has_second_chip_row { second_row } else { 0.0 };
        let above = if !has_chips || low && no_chips { 0.0 } else { all_chips };
        let has_checklist = has_controls && !is_tight && !state.things_to_try().is_empty();
        let checklist = if has_checklist {
            vec2(CHECKLIST_BUTTON_WIDTH, theme::control_height(ui))
        } else {
            egui::Vec2::ZERO
        };
        let text_width = rect.width() - 2.0 * spacing::WIDE_GAP - checklist.x;
        let max_lines = if rect.height() < NARRATION_HEIGHT_BREAKPOINT + 60.0 { 1.0 } else { 3.0 };
        let lines = (LONG_NARRATION_WIDTH / text_width.max(1.0)).ceil().min(max_lines);
        let no_story = low || plain || panel_states.hides_spoilers;
        let below = if no_story { 0.0 } else { (lines * NARRATION_LINE_HEIGHT).max(checklist.y) + 6.0 };
        with_clipped_ui(ui, canvas_area, "canvas", |ui| {
            canvas_ui(ui, &mut panel_states.canvas, state, plain, [above, below], actions)
        });
        shopping_lists::show_shopping_lists(ui, &lists, area, |actor| {
            panel_states.canvas.actor_centre_and_radius(actor, canvas_area)
        });
        let around = vec2(14.0, (chips - theme::control_height(ui)) / 2.0);
        let chips_rect =
            Rect::from_min_size(rect.min, vec2(rect.width(), chips + second_row)).shrink2(around);
        if has_chips {
            with_clipped_ui(ui, chips_rect, "chips", |ui| {
                chips::show_status_chip_row(ui, state, &mut panel_states.run_branch_menu, actions);
                if second_row > 0.0
                    && ui.min_rect().height() > 1.5 * second_row
                    && !std::mem::replace(&mut panel_states.has_second_chip_row, true)
                {
                    ui.ctx().request_repaint();
                }
            });
        }
        if no_story {
            return;
        }
        let foot = rect.shrink2(vec2(spacing::WIDE_GAP, 0.0)).with_min_y(rect.bottom() - below);
        let (button, line) = foot.split_left_right_at_x(foot.left() + checklist.x);
        if has_checklist {
            with_clipped_ui(
                ui,
                button.with_min_y(foot.bottom() - checklist.y - 5.0),
                "things to try",
                |ui| things_to_try::show_button(ui, state.things_to_try()),
            );
        }
        // The first thing to try has the narration's place until the learner does something.
        let suggestion = state.next_thing_to_try().filter(|_| {
            has_checklist && state.playback.run().commands.is_empty() && state.point_of_view_actor().is_none()
        });
        with_clipped_ui(ui, line, "story", |ui| {
            let message = match state.preview.as_ref().filter(|(_, message)| !message.is_empty()) {
                Some((_, message)) => format!("Preview: {message}"),
                None if state.is_prediction_pending() || is_told_by_story(state) => String::new(),
                None if let Some(line) = state.debugged_event_line() => line,
                None if let Some(text) = suggestion => text.to_owned(),
                None => state.isolated_leader_hint().unwrap_or_else(|| state.narration_line()),
            };
            let font = theme::text_font(TextSize::Label, FontWeight::Regular);
            let mut job = egui::text::LayoutJob::simple(message, font, theme::palette(ui).soft, text_width);
            job.wrap.max_rows = lines as usize;
            let mut galley = ui.painter().layout_job(job.clone());
            if galley.elided {
                job.sections.iter_mut().for_each(|it| {
                    it.format.font_id = theme::text_font(TextSize::Small, FontWeight::Regular)
                });
                galley = ui.painter().layout_job(job);
            }
            let height = galley.size().y;
            ui.add_space((below - height.midpoint(height.max(checklist.y)) - 5.0).max(0.0));
            let label = ui.label(galley);
            // While the run plays, the line changes too fast to be read aloud.
            if !state.pace.is_playing() {
                ui.ctx()
                    .accesskit_node_builder(label.id, |node| node.set_live(egui::accesskit::Live::Polite));
            }
        });
    }
}

/// Whether the run is paused after a failure whose story is open, so that narrating the latest event would only distract.
fn is_told_by_story(state: &State) -> bool {
    !state.pace.is_playing() && state.playback.harm().is_some() && state.is_story_beside_picture()
}

/// Shows the cluster diagram. `top_inset` and `bottom_inset` are the heights, in points, to keep clear for the status
/// chips and the narration line.
pub(super) fn canvas_ui(
    ui: &mut Ui,
    canvas: &mut Canvas,
    state: &State,
    is_beginner_mode: bool,
    [top_inset, bottom_inset]: [f32; 2],
    actions: &mut Vec<Action>,
) {
    let lab = state.lab();
    let you = ActorId::client(1);
    // The card of a row's only client is about “your” writes.
    let is_only_client_in_row =
        canvas.row_contents.is_some() && state.displayed_view().actor(ActorId::client(2)).is_none();
    let columns = match lab.arrangement(state.playback.parameters()) {
        sim::lab::ClusterLayout::Columns(columns) => columns,
        sim::lab::ClusterLayout::Circle => Vec::new(),
    };
    let shown = canvas::CanvasInputs {
        columns: &columns,
        extras: LabMenuEntries { lies: lab.lies(), timers: lab.timers() },
        preview: state.preview.as_ref().map(|(command, _)| command),
        you: (is_only_client_in_row || state.actor_display_name(you) == "you").then_some(you),
        plain: is_beginner_mode,
        lists: state.lesson_allows_ui_element("lists"),
        keys: state.saved.preferences.letter_keys,
        reserved: top_inset,
        below: bottom_inset,
        version_word: state.lab().about().version,
        lens: state.causal_filter(),
        ..canvas::CanvasInputs::new(state.displayed_view(), state.playback.timeline(), &state.selection)
    };
    canvas.set_display_names(lab.names());
    canvas.are_messages_moving = state.pace.is_playing();
    // Omit the name plates on a newcomer's screen, which stays plain and has its lists in their place.
    let no_cast = sim::lab::roster::Roster::default();
    canvas.set_actor_descriptions(if is_beginner_mode || shown.lists {
        &no_cast
    } else {
        state.playback.actor_roles()
    });
    actions.extend(canvas.show_with_menu_filter(ui, shown, &|command| state.offers_command(command)));
}
