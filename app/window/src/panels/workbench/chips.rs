//! The row above the canvas: a chip for each active fault with a button that heals it, the branch menu and Undo.

use actions::command::MenuCommand;
use actions::{Action, Selection};
use drawing::theme;
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Layout, Popup, Role, Ui};
use run::Playback;
use state::State;

use sim::command::{ActorSelector, Command};
use sim::view::ActiveFault;

use super::branches::BranchMenu;
use super::mode_switch;

/// The width to leave for the button that lists the faults without a chip, in points.
const MORE_BUTTON_WIDTH: f32 = 84.0;
/// The same, if those faults are all planted bugs.
const BUGS_BUTTON_WIDTH: f32 = 140.0;
/// The width that the row needs for "Break it for me", in points.
const SEARCH_BUTTON_WIDTH: f32 = 132.0;

/// Shows the row above the canvas: a chip for each active fault, the branch menu and the Undo button. Chips that do
/// not fit go in a second row if `ui` is tall enough, and otherwise in a menu.
pub fn show_status_chip_row(
    ui: &mut Ui,
    state: &State,
    branch_menu: &mut BranchMenu,
    actions: &mut Vec<Action>,
) {
    let faults = visible_faults(state);
    let (has_two_rows, mut shown) = (ui.available_height() >= 2.0 * theme::control_height(ui), 0);
    ui.spacing_mut().item_spacing.y = theme::spacing::TIGHT_GAP;
    ui.horizontal(|ui| {
        ui.with_layout(Layout::right_to_left(Align::Min), |ui| {
            // The button stays after a win, or a further click would land on Undo.
            if state
                .assignment
                .as_ref()
                .is_some_and(|open| open.scheme.practice.par.is_some() && !open.takes_moves())
                && Button::secondary("Wait 1 s").show(ui).clicked()
            {
                actions.extend(state.wait_a_second_actions());
            }
            show_undo_button(ui, &state.playback, actions);
            branch_menu.show(ui, state, actions);
            ui.with_layout(Layout::left_to_right(Align::Min), |ui| {
                show_point_of_view_chip(ui, state, actions);

                // The chips give way to the button, because they can move to the second row or into their menu.
                let menu_width = if has_two_rows || faults.is_empty() { 0.0 } else { BUGS_BUTTON_WIDTH };
                let has_search = is_free_play(state)
                    && !state.is_debugging()
                    && ui.available_width() >= SEARCH_BUTTON_WIDTH + menu_width;
                let margin = if has_search { SEARCH_BUTTON_WIDTH + ui.spacing().item_spacing.x } else { 0.0 };
                shown = show_chips_that_fit(ui, &faults, 0, !has_two_rows, margin, actions);
                if has_search {
                    show_search_button(ui, actions);
                }
                if !mode_switch::is_in_top_bar(ui) && ui.available_width() >= mode_switch::WIDTH {
                    mode_switch::show_button(ui, state, actions);
                }
            });
        });
    });
    if has_two_rows && shown < faults.len() {
        ui.horizontal(|ui| show_chips_that_fit(ui, &faults, shown, true, 0.0, actions));
    }
}

/// Shows the chips alone, in one row.
pub(crate) fn show_fault_chips(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    show_chips_that_fit(ui, &visible_faults(state), 0, true, 0.0, actions);
}

fn visible_faults(state: &State) -> Vec<&ActiveFault> {
    // A puzzle's task names its pothole, which must stay on.
    let hides_potholes = state.unsolved_puzzle().is_some();
    state.playback.view().broken.iter().filter(|fault| !(fault.pothole && hides_potholes)).collect()
}

/// Whether no lesson or assignment decides what the learner does next.
fn is_free_play(state: &State) -> bool {
    state.lesson.is_none() && state.assignment.is_none()
}

fn show_search_button(ui: &mut Ui, actions: &mut Vec<Action>) {
    if Button::secondary("Break it for me").show(ui).clicked() {
        actions.extend(actions::BREAK_IT);
    }
}

fn show_point_of_view_chip(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let Some(actor) = state.point_of_view_actor() else { return };
    let text = format!("showing only what {} can know", state.actor_display_name(actor));
    if widgets::fault_chip(ui, &text, "show all", ui.available_width()).mend.clicked() {
        actions.push(Action::Menu(MenuCommand::ToggleNodePointOfView));
    }
}

/// Fills a row with chips, starting at `faults[next]`, and returns the index of the first fault that did not fit. The last row
/// ends with a menu of the remaining faults. `margin` points at the end of the row stay free.
fn show_chips_that_fit(
    ui: &mut Ui,
    faults: &[&ActiveFault],
    mut next: usize,
    is_last_row: bool,
    margin: f32,
    actions: &mut Vec<Action>,
) -> usize {
    while let Some(fault) = faults.get(next) {
        let reserved = match &faults[next + 1..] {
            rest if !is_last_row || rest.is_empty() => 0.0,
            rest if rest.iter().all(|fault| fault.pothole) => BUGS_BUTTON_WIDTH,
            _ => MORE_BUTTON_WIDTH,
        };
        if widgets::fault_chip_width(ui, &chip_text(fault), fault.verb) + reserved + margin
            > ui.available_width()
        {
            break;
        }
        show_fault_chip(ui, fault, f32::INFINITY, actions);
        next += 1;
    }
    let rest = &faults[next..];
    if is_last_row && !rest.is_empty() {
        let label = match next {
            _ if rest.iter().all(|fault| fault.pothole) => {
                actions::text_format::format_count_with_noun(rest.len() as u64, "planted bug")
            }
            0 => actions::text_format::format_count_with_noun(
                rest.iter().filter(|it| !it.pothole).count() as u64,
                "active fault",
            ),
            _ => format!("{} more", rest.len()),
        };
        let width = ui.ctx().content_rect().width() - 2.0 * theme::spacing::STANDARD_GAP;
        Popup::menu(&Button::secondary(&label).tooltip("List the active faults").show(ui))
            .show(|ui| rest.iter().for_each(|fault| show_fault_chip(ui, fault, width, actions)));
    }
    next
}

/// Describes a fault. A partition is put into words, because a learner may not know the notation of its command.
fn chip_text(fault: &ActiveFault) -> String {
    let Command::Reconnect(Some(partition)) = &fault.mend else { return fault.text.clone() };
    let list = |side: &[ActorSelector]| Vec::from_iter(side.iter().map(ToString::to_string)).join(", ");
    match &**partition {
        Command::Partition { groups, .. } => match &groups[..] {
            [one, other] => format!("{} cannot reach {}", list(one), list(other)),
            _ => format!("partition: {}", fault.text),
        },
        Command::PartitionOneWay { from, to, .. } => format!("{} cannot send to {}", list(from), list(to)),
        _ => fault.text.clone(),
    }
}

fn show_fault_chip(ui: &mut Ui, fault: &ActiveFault, max_width: f32, actions: &mut Vec<Action>) {
    let chip = widgets::fault_chip(ui, &chip_text(fault), fault.verb, max_width);
    // The button is named after its command, which reads better than a verb before a sentence.
    widgets::set_accessible_name(ui, &chip.mend, Role::Button, &format!("{} {}", fault.verb, fault.text));
    if chip.mend.clicked() {
        actions.push(Action::Do(fault.mend.clone()));
    }
    if chip.mend.hovered() {
        actions.push(Action::Preview(Some(fault.mend.clone())));
    }
    if let (true, Some([actor])) = (chip.body.clicked(), fault.sides.first().map(Vec::as_slice)) {
        actions.push(Action::Select(Selection::Actor(*actor)));
    }
}

pub(super) fn show_undo_button(ui: &mut Ui, playback: &Playback, actions: &mut Vec<Action>) {
    let Some(what) = playback.next_undo_label() else { return };
    let tip = format!("Undo “{what}”. The current run is kept as a branch.");
    if Button::secondary("Undo").tooltip(&tip).show(ui).clicked() {
        actions.push(Action::Menu(MenuCommand::Undo));
    }
}
