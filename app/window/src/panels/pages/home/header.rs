//! The header of the home page and the pages beside it: the logo, the navigation, and buttons for search and preferences.

use actions::Page;
use actions::command::MenuCommand;
use actions::{Action, SidePanelTab};
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets;
use eframe::egui::{Align, CursorIcon, Frame, Layout, Panel, Role, Sense, Stroke, Ui, vec2};
use state::State;

use crate::panels::top_bar;

const NAVIGATION: [Page; 5] = [Page::LESSONS, Page::PRACTICE, Page::Labs, Page::Failures, Page::Project];
const WRITE_YOUR_OWN_LABEL: &str = "Write your own";
/// The ID of the lab whose nodes run a program that the learner writes.
const USER_PROGRAM_LAB_ID: &str = "yours";
/// In a window narrower than this many points, the navigation has a row of its own.
const MIN_ONE_ROW_WIDTH: f32 = 780.0;
/// The space on each side of a link in the navigation, in points.
const LINK_PADDING: f32 = 12.0;

pub(super) fn show(ui: &mut Ui, state: &State, page: Page, is_phone: bool, actions: &mut Vec<Action>) {
    let width = ui.available_width();
    let has_one_row = width >= MIN_ONE_ROW_WIDTH;
    top_bar::page_bar(ui, is_phone).show_separator_line(has_one_row).show(ui, |ui| {
        ui.horizontal_centered(|ui| {
            top_bar::show_logo(ui, width >= 380.0, actions);
            if has_one_row {
                show_navigation(ui, page, LINK_PADDING, actions);
            }
            ui.with_layout(Layout::right_to_left(Align::Center), |ui| show_tools(ui, state, page, actions));
        });
    });
    if has_one_row {
        return;
    }

    let frame = Frame::new().fill(theme::palette(ui).panel);
    Panel::top("navigation").exact_size(spacing::TOUCH_CONTROL_HEIGHT).frame(frame).show(ui, |ui| {
        let words: f32 = NAVIGATION.iter().map(|page| widgets::link_width(ui, page.title())).sum();
        let padding = ((width - words) / (2 * NAVIGATION.len()) as f32).floor().max(2.0);

        // With very large text, the links are wider than the window.
        eframe::egui::ScrollArea::horizontal().show(ui, |ui| {
            ui.horizontal_centered(|ui| show_navigation(ui, page, padding, actions));
        });
    });
}

/// Shows a link to each page, and underlines the one to `current`.
fn show_navigation(ui: &mut Ui, current: Page, padding: f32, actions: &mut Vec<Action>) {
    let palette = theme::palette(ui);
    ui.spacing_mut().item_spacing.x = 0.0;
    for page in NAVIGATION {
        let is_current = std::mem::discriminant(&page) == std::mem::discriminant(&current);
        let size = vec2(widgets::link_width(ui, page.title()) + 2.0 * padding, ui.available_height());
        let (rect, response) = ui.allocate_exact_size(size, Sense::click());
        widgets::set_accessible_name(ui, &response, Role::Link, page.title());

        let ink = if is_current || response.hovered() { palette.text } else { palette.soft };
        let font = theme::text_font(TextSize::Body, FontWeight::Semibold);
        let title = ui.painter().layout_no_wrap(page.title().to_owned(), font, ink);
        ui.painter().galley(rect.center() - title.size() / 2.0, title, ink);
        widgets::paint_focus_ring(
            ui,
            &response,
            rect.shrink2(vec2(3.0, 8.0)),
            spacing::CONTROL_CORNER_RADIUS,
        );
        if is_current {
            ui.ctx().accesskit_node_builder(response.id, |node| node.set_description("Current page"));
            let line = Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, palette.accent);
            ui.painter().hline(rect.x_range().shrink(padding / 2.0), rect.bottom() - line.width, line);
        }

        if response.on_hover_cursor(CursorIcon::PointingHand).clicked() {
            actions.push(Action::Navigate(page));
        }
    }
}

/// Shows the header's right end, from right to left.
fn show_tools(ui: &mut Ui, state: &State, page: Page, actions: &mut Vec<Action>) {
    ui.spacing_mut().item_spacing.x = spacing::TIGHT_GAP;
    let link_width = widgets::link_width(ui, WRITE_YOUR_OWN_LABEL) + spacing::STANDARD_GAP;
    let button_width = theme::control_height(ui) + spacing::TIGHT_GAP;

    // The home page has a search field of its own, and the preferences also offer the theme.
    let search = (page != Page::Home).then_some(MenuCommand::OpenCommandPalette);
    let has_room = ui.available_width() >= link_width + (2 + search.iter().count()) as f32 * button_width;
    let theme = has_room.then_some(MenuCommand::ToggleTheme);
    for command in [Some(MenuCommand::ShowPreferences), theme, search].into_iter().flatten() {
        if top_bar::command_icon_button(ui, command).clicked() {
            actions.push(Action::Menu(command));
        }
    }

    if ui.available_width() < link_width {
        return;
    }
    ui.add_space(spacing::STANDARD_GAP);
    if widgets::text_link(ui, WRITE_YOUR_OWN_LABEL).clicked() {
        // Reopening the lab would discard a run that is in progress there.
        let is_open = state.lab().about().id == USER_PROGRAM_LAB_ID && state.lesson.is_none();
        actions.push(if is_open { Action::Close } else { Action::OpenLab(USER_PROGRAM_LAB_ID) });
        actions.push(Action::ShowTab(SidePanelTab::CodeEditor));
        actions.push(Action::Menu(MenuCommand::EditProgram));
    }
}
