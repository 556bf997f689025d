//! The menu of a run's branches, where the user can switch to, rename, compare or delete a branch.

use actions::icon::Icon;
use actions::{Action, RunEdit, WhatIfAnalysisAction};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Key, Popup, PopupCloseBehavior, ScrollArea, Ui};
use run::Playback;
use state::State;

/// The state of the menu that lists a run's branches. A branch is an alternative version of the run, such as the one that an undo
/// leaves behind.
#[derive(Default)]
pub struct BranchMenu {
    pending_rename: Option<PendingRename>,
}

/// A rename in progress.
struct PendingRename {
    /// The index of the branch being renamed.
    branch_index: usize,
    new_name: String,
    /// Whether the text field has just opened and should take the focus.
    wants_focus: bool,
}

impl BranchMenu {
    /// Shows a button that opens the list of the run's branches (its alternative versions). Shows nothing if there is only one
    /// branch.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        let branches = state.playback.branches();
        if branches.len() < 2 {
            self.pending_rename = None;
            return;
        }
        let name = format!("{} branches", branches.len());
        let button = widgets::icon_button(ui, Icon::Branch, &name, "");
        let popup = Popup::menu(&button).close_behavior(PopupCloseBehavior::CloseOnClickOutside);
        popup.show(|ui| {
            ui.set_max_width(340.0);
            widgets::heading(ui, 3, theme::heading_text("Branches of this run"));
            ScrollArea::vertical().id_salt("branches").max_height(320.0).show(ui, |ui| {
                for index in 0..branches.len() {
                    self.show_branch_row(ui, &state.playback, index, actions);
                }
            });
            show_branch_divergence(ui, state, actions);
        });
    }

    fn show_branch_row(&mut self, ui: &mut Ui, playback: &Playback, index: usize, actions: &mut Vec<Action>) {
        let branch = &playback.branches()[index];
        if let Some(PendingRename { mut new_name, wants_focus, .. }) =
            self.pending_rename.take_if(|rename| rename.branch_index == index)
        {
            let field = widgets::text_field(ui, &mut new_name, "New name", "Branch name");
            if wants_focus {
                field.request_focus();
            }
            let done = Button::secondary("Save name").show(ui).clicked();
            if done || field.lost_focus() && ui.input(|input| input.key_pressed(Key::Enter)) {
                actions.push(Action::Edit(RunEdit::NameBranch(index, new_name)));
            } else {
                self.pending_rename =
                    Some(PendingRename { branch_index: index, new_name, wants_focus: false });
            }
            return;
        }
        let current = index == playback.current_branch_index();
        ui.horizontal_wrapped(|ui| {
            let row = Button::secondary(&branch.name).selected(current);
            let tip = match branch.left {
                Some(left) => {
                    format!("Branched off at {}; last viewed at {}", left.at, branch.shown.at)
                }
                None => "The original run".to_owned(),
            };
            if row.tooltip(&tip).show(ui).clicked() && !current {
                actions.push(Action::Edit(RunEdit::Branch(index)));
                ui.close();
            }
            if widgets::text_link(ui, "Rename").on_hover_text(format!("Rename “{}”", branch.name)).clicked()
            {
                self.pending_rename = Some(PendingRename {
                    branch_index: index,
                    new_name: branch.name.clone(),
                    wants_focus: true,
                });
            }
            if current {
                return;
            }
            if widgets::text_link(ui, "Compare")
                .on_hover_text("Show where this branch diverges from the current one")
                .clicked()
            {
                actions.push(Action::WhatIf(WhatIfAnalysisAction::Compare(Some(index))));
            }
            if widgets::icon_button(ui, Icon::Close, &format!("Delete {}", branch.name), "").clicked() {
                actions.push(Action::Edit(RunEdit::ForgetBranch(index)));
            }
        });
    }
}

/// Shows the first event at which the current branch of the run differs from the branch that the user chose to compare it with.
/// Shows nothing if no comparison is active.
fn show_branch_divergence(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let Some((name, difference)) = state.branch_comparison_status() else { return };
    widgets::full_width_separator(ui);
    let Some(difference) = difference else {
        ui.label(theme::secondary_text(ui, format!("No difference from “{name}” so far")));
        return;
    };
    ui.label(theme::heading_text(format!("This branch diverges from “{name}” at {}", difference.at)));
    for (which, description) in [("This branch", &difference.here), ("Other branch", &difference.there)] {
        let description = description.as_deref().unwrap_or("no further events");
        ui.label(theme::body_text(format!("{which}: {description}")));
    }
    ui.add_space(spacing::TIGHT_GAP);
    ui.horizontal_wrapped(|ui| {
        if Button::primary("Go to the first difference").show(ui).clicked() {
            actions.push(Action::ShowEvent(difference.event));
            ui.close();
        }
        if Button::secondary("Stop comparing").show(ui).clicked() {
            actions.push(Action::WhatIf(WhatIfAnalysisAction::Compare(None)));
        }
    });
}
