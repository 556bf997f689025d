//! The fault menu: every action available on a node, client, link or message, with default parameters.
//!
//! [`menu_rows`] arranges the controls from `action::fault_controls` in rows, and [`show_fault_menu`] paints them. Any fault takes
//! just two steps: open the menu and choose. Hovering over a choice previews it.

use crate::icons;
use crate::theme::{self, FontWeight, TextSize, spacing};
use actions::Action;
pub use actions::fault_controls::message_selector;
use actions::fault_controls::{self, Control, LabFaults};
use actions::icon::Icon;
use eframe::egui::{Align, Button, Layout, Popup, PopupCloseBehavior, Pos2, ScrollArea, Ui, vec2};
use sim::command::Command;
use sim::kit::capitalized;
use sim::names::{DisplayNames, NameKind};
use sim::{ActorId, ClusterView, MessageId};

/// The actor, link or message that the fault injection menu acts on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FaultMenuTarget {
    /// A node or client.
    Actor(ActorId),
    /// The link between two actors. If the user dragged between them, the order is the direction of the drag.
    Link(ActorId, ActorId),
    /// A message in flight.
    Message(MessageId),
}

/// A button in the menu.
#[derive(Debug, Clone, PartialEq)]
pub struct MenuButton {
    /// The text on the button, such as "slow" in the "Disk" row.
    pub words: String,
    /// The button's name for screen readers. It includes the row's label, as in "Disk: slow", so that it makes sense on its own.
    pub name: String,
    /// The command that the button issues.
    pub command: Command,
}

/// A row of the fault menu. It is either a single action, or a label such as "Disk" followed by a button for each option.
#[derive(Debug, Clone, PartialEq)]
pub struct MenuRow {
    /// The icon at the start of the row.
    pub icon: Option<Icon>,
    /// The label in front of the row's buttons, such as "Disk". It is empty if the row is a single action.
    pub word: &'static str,
    pub choices: Vec<MenuButton>,
}

/// The lab-specific choices in the fault menu: Byzantine behaviours to enable and timers to fire.
#[derive(Debug, Clone, Copy, Default)]
pub struct LabMenuEntries<'a> {
    /// The IDs of the lab's Byzantine behaviours.
    pub lies: &'a [&'static str],
    /// The IDs of the timers that can be fired manually.
    pub timers: &'a [&'static str],
}

/// The maximum width of the fault menu, in points. Longer rows wrap.
const MAX_MENU_WIDTH: f32 = 400.0;

/// Builds the menu for `target`. It is empty if the target no longer exists.
fn menu_rows(
    target: FaultMenuTarget,
    view: &ClusterView,
    lab_entries: LabMenuEntries<'_>,
    names: DisplayNames,
) -> Vec<MenuRow> {
    let lab = LabFaults { timers: lab_entries.timers, lies: lab_entries.lies, names };
    let controls = match target {
        FaultMenuTarget::Actor(id) => view.actor(id).map(|_| fault_controls::for_actor(id, Some(view), lab)),
        FaultMenuTarget::Link(a, b) => Some(fault_controls::for_link(a, b)),
        FaultMenuTarget::Message(id) => {
            let flight = view.in_flight.iter().find(|flight| flight.id == id);
            flight.map(|flight| fault_controls::for_message(flight, lab))
        }
    };
    let mut rows: Vec<MenuRow> = Vec::new();
    for Control { command, menu, .. } in controls.unwrap_or_default() {
        let Some((fault_controls::Row(icon, heading), words)) = menu else { continue };
        let name = if heading.is_empty() { words.clone() } else { format!("{heading}: {words}") };
        let button = MenuButton { words, name, command };
        match rows.iter_mut().find(|row| !heading.is_empty() && row.word == heading) {
            Some(row) => row.choices.push(button),
            None => rows.push(MenuRow { icon: Some(icon), word: heading, choices: vec![button] }),
        }
    }
    rows
}

/// The heading for a message: "Vote request from n1 to n2".
pub(crate) fn message_title(names: DisplayNames, kind: &str, from: ActorId, to: ActorId) -> String {
    format!("{} from {from} to {to}", capitalized(&names.title(NameKind::Message, kind)))
}

/// Returns the heading of the menu for `target`.
fn menu_title(target: FaultMenuTarget, view: &ClusterView, names: DisplayNames) -> String {
    match target {
        FaultMenuTarget::Actor(actor) => actor.to_string(),
        FaultMenuTarget::Link(a, b) => format!("Link between {a} and {b}"),
        FaultMenuTarget::Message(id) => view
            .in_flight
            .iter()
            .find(|flight| flight.id == id)
            .map(|flight| message_title(names, flight.kind, flight.from, flight.to))
            .unwrap_or_default(),
    }
}

/// An open fault menu: what it acts on and where it is on the screen.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct OpenFaultMenu {
    pub target: FaultMenuTarget,
    /// The screen position at which the menu was opened.
    pub at: Pos2,
}

/// Shows an open fault menu, and appends the command that the user chooses or previews to `actions`. Returns whether the menu
/// stays open.
pub(super) fn show_fault_menu(
    ui: &mut Ui,
    menu: OpenFaultMenu,
    view: &ClusterView,
    lab_entries: LabMenuEntries<'_>,
    names: DisplayNames,
    is_allowed: &dyn Fn(&Command) -> bool,
    actions: &mut Vec<Action>,
) -> bool {
    let mut rows = menu_rows(menu.target, view, lab_entries, names);
    rows.iter_mut().for_each(|row| row.choices.retain(|choice| is_allowed(&choice.command)));
    rows.retain(|row| !row.choices.is_empty());
    let title = menu_title(menu.target, view, names);
    if rows.is_empty() {
        return false;
    }
    let mut stays_open = true;
    let mut hovered_command: Option<Command> = None;
    let id = ui.scope_id().with("faults");
    Popup::new(id, ui.ctx().clone(), menu.at, ui.layer_id())
        .kind(eframe::egui::PopupKind::Menu)
        .layout(Layout::top_down_justified(Align::Min))
        .close_behavior(PopupCloseBehavior::CloseOnClickOutside)
        .open_bool(&mut stays_open)
        .accessible_name(format!("Actions: {title}"))
        .show(|ui| {
            ui.set_min_width(220.0);
            ui.set_max_width(
                MAX_MENU_WIDTH.min(ui.content_rect().width() - 2.0 * spacing::WIDE_GAP).max(220.0),
            );
            ui.label(theme::secondary_text(ui, title.as_str()));
            let height = (ui.content_rect().height() - 2.0 * spacing::TOUCH_CONTROL_HEIGHT)
                .max(spacing::TOUCH_CONTROL_HEIGHT);
            ScrollArea::vertical().max_height(height).min_scrolled_height(height).show(ui, |ui| {
                for row in &rows {
                    show_menu_row(ui, row, &mut hovered_command, actions);
                }
            });
        });
    let chosen = actions.iter().any(|action| matches!(action, Action::Do(_)));
    if chosen || ui.input(|input| input.key_pressed(eframe::egui::Key::Escape)) {
        stays_open = false;
    }
    // Report the preview only when it changes, not in every frame.
    let hovered_command = hovered_command.filter(|_| stays_open);
    let preview_id = id.with("preview");
    let before: Option<Command> = ui.data(|data| data.get_temp(preview_id).unwrap_or_default());
    if hovered_command != before {
        ui.data_mut(|data| data.insert_temp(preview_id, hovered_command.clone()));
        actions.push(Action::Preview(hovered_command));
    }
    stays_open
}

fn show_menu_row(
    ui: &mut Ui,
    row: &MenuRow,
    hovered_command: &mut Option<Command>,
    actions: &mut Vec<Action>,
) {
    let height = theme::control_height(ui);
    let mut choice_ui = |ui: &mut Ui, choice: &MenuButton, wide: bool| {
        let words = eframe::egui::RichText::new(&choice.words)
            .font(theme::text_font(TextSize::Secondary, FontWeight::Medium));
        let button = Button::new(words).frame(!wide).min_size(vec2(0.0, height));
        let response = ui.add(button);
        let response = if choice.words == choice.name {
            response
        } else {
            response.accessible_name(choice.name.clone())
        };
        if response.hovered() || response.has_focus() {
            *hovered_command = Some(choice.command.clone());
        }
        if response.clicked() {
            actions.push(Action::Do(choice.command.clone()));
        }
    };
    ui.horizontal_wrapped(|ui| {
        ui.style_mut().wrap_mode = Some(eframe::egui::TextWrapMode::Extend);
        ui.spacing_mut().item_spacing.x = spacing::TIGHT_GAP;
        ui.spacing_mut().button_padding.x = 7.0;
        if let Some(icon) = row.icon {
            icons::show_icon(ui, icon, spacing::SMALL_ICON_SIZE, theme::palette(ui).soft);
        }
        if let ("", [only]) = (row.word, row.choices.as_slice()) {
            choice_ui(ui, only, true);
            return;
        }
        ui.add_space(7.0);
        ui.label(
            eframe::egui::RichText::new(row.word)
                .font(theme::text_font(TextSize::Secondary, FontWeight::Medium)),
        );
        for choice in &row.choices {
            choice_ui(ui, choice, false);
        }
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::sample;

    fn menu_text(target: FaultMenuTarget, view: &ClusterView, extras: LabMenuEntries<'_>) -> String {
        let rows = menu_rows(target, view, extras, DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES);
        let row = |row: &MenuRow| {
            row.choices.iter().map(|choice| choice.name.clone()).collect::<Vec<_>>().join(", ")
        };
        rows.iter().map(row).collect::<Vec<_>>().join("\n")
    }

    #[test]
    fn a_node_offers_every_fault_at_once() {
        let (view, _) = sample::desk();
        let extras = LabMenuEntries { lies: &["equivocate"], timers: &["election"] };
        assert_eq!(
            menu_text(FaultMenuTarget::Actor(sample::n(2)), &view, extras),
            "Crash\nPause: for 300 ms, Pause: until resumed\nSlow down 10×\nIsolate\n\
             Clock: +200 ms, Clock: −200 ms, Clock: runs fast, Clock: runs slow\n\
             Disk: slow, Disk: fail, Disk: full, Disk: corrupt, Disk: wipe\nFire timer now: election\nByzantine: equivocate"
        );
    }

    #[test]
    fn a_menu_shows_titles_and_issues_ids() {
        const NAMES: &[sim::names::Name] = &[sim::names::Name::timer("stand", "election")];
        let (view, _) = sample::desk();
        let extras = LabMenuEntries { lies: &[], timers: &["stand"] };
        let rows = menu_rows(FaultMenuTarget::Actor(sample::n(2)), &view, extras, DisplayNames::new(NAMES));
        let choice = &rows.last().unwrap().choices[0];
        assert_eq!(
            (choice.words.as_str(), choice.command.to_string().as_str()),
            ("election", "fire n2 stand")
        );
    }

    #[test]
    fn a_faulty_node_offers_recovery() {
        let (view, _) = sample::broken_desk();
        assert_eq!(
            menu_text(FaultMenuTarget::Actor(sample::n(2)), &view, LabMenuEntries::default()),
            "Restart\nWipe disk"
        );
        assert!(
            menu_text(FaultMenuTarget::Actor(sample::n(4)), &view, LabMenuEntries::default())
                .contains("Resume")
        );
        assert!(
            menu_text(FaultMenuTarget::Actor(sample::n(3)), &view, LabMenuEntries::default())
                .contains("Restore normal speed")
        );
        let troubled = menu_text(FaultMenuTarget::Actor(sample::n(5)), &view, LabMenuEntries::default());
        assert!(
            troubled.contains("Disk: repair") && troubled.contains("Crash: lose unsynced writes"),
            "{troubled}"
        );
    }

    #[test]
    fn clients_links_and_messages() {
        let (view, _) = sample::desk();
        let client = menu_text(
            FaultMenuTarget::Actor(sample::c(1)),
            &view,
            LabMenuEntries { timers: &["election"], lies: &[] },
        );
        assert!(
            client.contains("Isolate") && !client.contains("Crash") && !client.contains("election"),
            "{client}"
        );
        let link =
            menu_text(FaultMenuTarget::Link(sample::n(1), sample::n(3)), &view, LabMenuEntries::default());
        assert!(link.starts_with("Block both directions\nBlock n1→n3 only\nBlock n3→n1 only"), "{link}");
        assert!(
            link.ends_with("duplicates, Link quality: normal\nMessages: hold, Messages: release"),
            "{link}"
        );
        let message =
            menu_text(FaultMenuTarget::Message(view.in_flight[0].id), &view, LabMenuEntries::default());
        assert_eq!(message, "Drop\nDeliver now\nDelay by 50 ms\nDuplicate");
        assert_eq!(
            menu_text(FaultMenuTarget::Message(MessageId(123_456)), &view, LabMenuEntries::default()),
            ""
        );
    }

    #[test]
    fn names_in_a_menu_are_unique() {
        let (view, _) = sample::broken_desk();
        let extras = LabMenuEntries { lies: &["equivocate", "forge"], timers: &["election", "heartbeat"] };
        for target in [
            FaultMenuTarget::Actor(sample::n(5)),
            FaultMenuTarget::Link(sample::n(1), sample::n(2)),
            FaultMenuTarget::Message(view.in_flight[0].id),
        ] {
            let names: Vec<String> =
                menu_rows(target, &view, extras, DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES)
                    .into_iter()
                    .flat_map(|row| row.choices)
                    .map(|choice| choice.name)
                    .collect();
            let once: std::collections::BTreeSet<&String> = names.iter().collect();
            assert_eq!(once.len(), names.len(), "{names:?}");
        }
    }
}
