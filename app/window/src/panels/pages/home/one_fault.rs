//! The page “One fault, many systems”: the figure, and the controls that choose its fault and its rows.

use actions::Action;
use drawing::requests::lineup::LineupView;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Popup, Ui};
use run::pictures::lineup::{LineupSpec, MAX_SYSTEMS, SharedFault, System};
use state::State;

use super::show_introduction;

pub(super) fn show(ui: &mut Ui, state: &State, view: &mut LineupView, actions: &mut Vec<Action>) {
    let spec = &state.lineups.spec;
    show_introduction(ui, &format!("{} Each row is a run; select one to open it.", spec.fault.describe()));
    ui.horizontal_wrapped(|ui| {
        ui.spacing_mut().item_spacing.y = spacing::STANDARD_GAP;
        show_faults(ui, spec, actions);
        ui.add_space(spacing::WIDE_GAP);
        show_row_menus(ui, state, actions);
    });
    ui.add_space(spacing::WIDE_GAP);

    let rows = spec.systems.iter().map(|system| (system, state.lineups.row(system, spec.fault)));
    ui.scope(|ui| view.show(ui, spec.fault, rows, true, actions));
    ui.add_space(spacing::WIDE_GAP);
    ui.label(theme::secondary_text(ui, drawing::requests::KEY));
}

fn show_faults(ui: &mut Ui, spec: &LineupSpec, actions: &mut Vec<Action>) {
    for fault in SharedFault::ALL {
        let title = match fault {
            SharedFault::Partition => "Partition",
            SharedFault::Split => "Partition with a client",
            SharedFault::Crash => "Crash",
            SharedFault::Pause => "Pause",
        };
        if Button::secondary(title).selected(fault == spec.fault).show(ui).clicked() {
            actions.push(Action::SetLineup(LineupSpec { fault, ..spec.clone() }));
        }
    }
}

fn show_row_menus(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let spec = &state.lineups.spec;
    let with = |systems| Action::SetLineup(LineupSpec { fault: spec.fault, systems });

    if spec.systems.len() < MAX_SYSTEMS {
        let button = widgets::dropdown_button(ui, "Add a system", "");
        Popup::menu(&button).show(|ui| {
            widgets::show_scrollable_menu(ui, &button, |ui| {
                let open = System::of(state.playback.run());
                let own = (!open.settings.is_empty()).then(|| (format!("Your settings ({open})"), open));
                let labs = catalog::labs().iter().map(|lab| lab.about());
                let labs = labs.map(|about| {
                    (about.title.to_owned(), System { lab: about.id.to_owned(), settings: Vec::new() })
                });
                for (title, system) in
                    own.into_iter().chain(labs).filter(|(_, system)| !spec.systems.contains(system))
                {
                    if ui.button(title).clicked() {
                        actions.push(with([&spec.systems[..], &[system]].concat()));
                    }
                }
            });
        });
    }

    if spec.systems.len() > 1 {
        Popup::menu(&widgets::dropdown_button(ui, "Remove a system", "")).show(|ui| {
            for system in &spec.systems {
                if ui.button(system.to_string()).clicked() {
                    actions
                        .push(with(spec.systems.iter().filter(|other| *other != system).cloned().collect()));
                }
            }
        });
    }
}
