//! The header of the view beside the cluster: the menu of views, and the legend of the current one.

use std::borrow::Cow;

use actions::{Action, CHARTS_TAB_ID, ExtraPictureId, OUTCOME_TAB_ID, OVERVIEW_TAB_ID, PictureId};
use eframe::egui::{Align, Label, Layout, Popup, Rect, Ui, UiBuilder, vec2};
use run::Playback;
use sim::names::{DisplayNames, NameKind};

use crate::theme;
use crate::widgets;

/// The height of the header (the title and legend, or the tabs), in points.
pub const HEADER_HEIGHT: f32 = 30.0;
/// The margin on either side of the header, in points.
const SIDE_MARGIN: f32 = 12.0;
/// The minimum width of the legend, in points. With less space than this, the legend is omitted.
const MIN_LEGEND_WIDTH: f32 = 90.0;
/// The panel that only supplies the first lessons' figure of lists with its rows, and is no picture by itself.
const LISTS_PANEL_ID: &str = "lists";

/// The height of the panel's header in points. On a touch screen, a header with two or more tabs is as tall as a touch target.
pub fn header_height(ui: &Ui, tab_count: usize) -> f32 {
    if tab_count > 1 { theme::control_height(ui) + 12.0 } else { HEADER_HEIGHT }
}

pub fn tab_title(names: DisplayNames, id: &str) -> Cow<'static, str> {
    match id {
        CHARTS_TAB_ID => Cow::Borrowed("Charts"),
        OUTCOME_TAB_ID => Cow::Borrowed("What your fault did"),
        _ => names.title(NameKind::StatePanel, id),
    }
}

/// The menu for switching between the views beside the cluster.
pub struct ViewTabs<'a> {
    pub lab_display_names: DisplayNames,
    /// The IDs of the views. With fewer than two, the header shows the active view's title instead of a menu.
    pub view_ids: &'a [&'a str],
    /// The ID of the view that is shown.
    pub active_view_id: &'a str,
    /// The picture that is shown, with its title, if the overview shows only one.
    pub active_picture: Option<(PictureId, &'a str)>,
    /// The run whose pictures the menu lists in place of “Overview”.
    pub pictures_of: Option<&'a Playback>,
}

impl<'a> ViewTabs<'a> {
    pub fn new(lab_display_names: DisplayNames, view_ids: &'a [&'a str], active_view_id: &'a str) -> Self {
        Self { lab_display_names, view_ids, active_view_id, active_picture: None, pictures_of: None }
    }

    /// Shows the menu's button and the legend. A legend that does not fit is elided, and shown in full on hover.
    pub fn show(&self, ui: &mut Ui, header_rect: Rect, legend: &str, actions: &mut Vec<Action>) {
        let builder = UiBuilder::new().id_salt("views").max_rect(header_rect.shrink2(vec2(SIDE_MARGIN, 0.0)));
        let ui = &mut ui.new_child(builder.layout(Layout::left_to_right(Align::Center)));
        let title = match self.active_picture {
            Some((_, title)) => Cow::Borrowed(title),
            None => tab_title(self.lab_display_names, self.active_view_id),
        };
        if self.view_ids.len() < 2 || crate::raster::is_export(ui.ctx()) {
            ui.add(Label::new(theme::heading_text(title)).truncate());
        } else {
            let button = widgets::dropdown_button(ui, &title, "");
            ui.ctx().accesskit_node_builder(button.id, |node| node.set_label(format!("View: {title}")));
            Popup::menu(&button).show(|ui| self.show_entries(ui, actions));
        }
        if !legend.is_empty() && ui.available_width() > MIN_LEGEND_WIDTH {
            ui.add(Label::new(theme::secondary_text(ui, legend)).truncate());
        }
    }

    pub fn show_entries(&self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let mut entry = |id: &str, title: &str, is_active: bool| {
            if ui.selectable_label(is_active, title).clicked() {
                actions.push(Action::ShowView(id.to_owned()));
                ui.close();
            }
        };
        let pictures =
            self.pictures_of.and_then(Playback::overview_diagrams).map_or(&[][..], |it| &it.panels);
        for (index, picture) in pictures.iter().enumerate() {
            let id = PictureId(index);
            entry(
                &id.to_view_id(),
                &picture.title,
                self.active_picture.is_some_and(|(active, _)| active == id),
            );
        }
        let mut extras = self.pictures_of.map(Playback::extra_pictures).unwrap_or_default();
        extras.retain(|(id, _)| id != LISTS_PANEL_ID);
        for (id, title) in &extras {
            let is_active = self.active_picture.is_some_and(|(_, active)| active == title);
            entry(&ExtraPictureId(id).to_view_id(), title, is_active);
        }

        for id in self.view_ids.iter().filter(|id| pictures.is_empty() || **id != OVERVIEW_TAB_ID) {
            let title = tab_title(self.lab_display_names, id);
            let is_replaced = pictures.iter().any(|picture| picture.title == title)
                || extras.iter().any(|(_, extra)| *extra == title);
            if !is_replaced {
                entry(id, &title, *id == self.active_view_id);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tabs_show_titles() {
        const NAMES: &[sim::names::Name] = &[sim::names::Name::state_panel("Group", "Consumer group")];
        let titles = ["Group", "Logs", CHARTS_TAB_ID, "Reads/node/s"]
            .map(|id| tab_title(DisplayNames::new(NAMES), id));
        assert_eq!(titles, ["Consumer group", "Logs", "Charts", "Reads/node/s"]);
    }
}
