//! The header of the view under the canvas: its tabs, and the legend of the current view.

use std::borrow::Cow;

use eframe::egui::{
    Align, Align2, CornerRadius, CursorIcon, Layout, Popup, Rect, Role, Sense, Shape, Stroke, StrokeKind, Ui,
    UiBuilder, WidgetInfo, pos2, vec2,
};
use sim::names::{DisplayNames, NameKind};

use crate::action::{CHARTS_TAB_ID, UiAction};
use crate::canvas::labels::{LabelCache, LabelStyle};
use crate::chart_painter::ChartPainter;
use crate::theme::{self, FontWeight, TextSize};
use crate::widgets;

/// The margins before the first tab and after the last, in points.
const TAB_BAR_SIDE_MARGINS: [f32; 2] = [17.0, 10.0];
/// The gap between two tabs, in points.
const TAB_GAP: f32 = 18.0;
/// The narrowest width, in points, to which tab titles may be truncated. If the tabs still do not fit, a dropdown menu replaces
/// them.
const MIN_TAB_WIDTH: f32 = 90.0;
/// The minimum width of the legend text beside the tabs, in points. With less space than this, the legend is omitted.
const MIN_LEGEND_WIDTH: f32 = 90.0;

/// The title that a view's tab shows.
pub(super) fn tab_title(names: DisplayNames, id: &str) -> Cow<'static, str> {
    if id == CHARTS_TAB_ID { Cow::Borrowed("Charts") } else { names.title(NameKind::StatePanel, id) }
}

/// The row of tabs for switching between the views below the cluster diagram.
pub(crate) struct ViewTabs<'a> {
    pub lab_display_names: DisplayNames,
    /// The IDs of the views, one per tab. With fewer than two, the header shows the active view's title instead of tabs.
    pub view_ids: &'a [&'a str],
    /// The ID of the view that is shown.
    pub active_view_id: &'a str,
}

impl ViewTabs<'_> {
    /// Paints the tabs and the legend. Text that does not fit is elided, and shown in full on hover.
    pub(crate) fn show(
        &self,
        ui: &mut Ui,
        labels: &mut LabelCache,
        header_rect: Rect,
        legend: &str,
        actions: &mut Vec<UiAction>,
    ) {
        let palette = theme::palette(ui);
        let mut paint = ChartPainter::new(ui.painter_at(header_rect), palette, labels);
        let style = LabelStyle::proportional(TextSize::Body, FontWeight::Semibold);
        let several = self.view_ids.len() > 1;
        let ids = if several { self.view_ids } else { std::slice::from_ref(&self.active_view_id) };
        let titles: Vec<_> = ids.iter().map(|id| tab_title(self.lab_display_names, id)).collect();
        let widths: Vec<f32> = titles.iter().map(|title| paint.text_width(style, title)).collect();
        let limit = widgets::max_tab_width_to_fit(
            &widths,
            header_rect.width()
                - TAB_BAR_SIDE_MARGINS[0]
                - TAB_BAR_SIDE_MARGINS[1]
                - TAB_GAP * (ids.len() - 1) as f32,
        );
        if several && limit < MIN_TAB_WIDTH {
            return self.show_as_menu(ui, header_rect, actions);
        }
        let middle = header_rect.top() + if several { header_rect.height() / 2.0 } else { 16.0 };
        let mut left = header_rect.left() + TAB_BAR_SIDE_MARGINS[0];
        let mut rects = Vec::with_capacity(ids.len());
        for (id, title) in ids.iter().zip(&titles) {
            let is_shown = *id == self.active_view_id;
            let colour = if is_shown { palette.text } else { palette.soft };
            let rect = paint.draw_truncated_text(
                pos2(left, middle),
                Align2::LEFT_CENTER,
                style,
                title,
                colour,
                limit,
            );
            if several && is_shown {
                paint.shapes.push(Shape::hline(
                    rect.x_range(),
                    header_rect.bottom() - 3.0,
                    Stroke::new(2.0, palette.act),
                ));
            }
            rects.push(rect);
            left = rect.right() + TAB_GAP;
        }
        let room = header_rect.right() - TAB_BAR_SIDE_MARGINS[1] - left;
        if room > MIN_LEGEND_WIDTH {
            let style = LabelStyle::proportional(TextSize::Label, FontWeight::Regular);
            let rect = paint.draw_truncated_text(
                pos2(left - 8.0, middle),
                Align2::LEFT_CENTER,
                style,
                legend,
                palette.soft,
                room,
            );
            if paint.text_width(style, legend) > room {
                ui.interact(rect, ui.scope_id().with("legend"), Sense::hover()).on_hover_text(legend);
            }
        }
        paint.flush_shapes();
        if !several {
            return;
        }
        for (at, rect) in rects.into_iter().enumerate() {
            let (id, title) = (ids[at], &*titles[at]);
            let target = Rect::from_x_y_ranges(rect.x_range().expand(TAB_GAP / 2.0), header_rect.y_range());
            let response = ui.interact(target, ui.scope_id().with(("strip tab", id)), Sense::click());
            let is_shown = id == self.active_view_id;
            response.widget_info(|| WidgetInfo::selected(Role::Tab, true, is_shown, title));
            if response.has_focus() {
                let around = target.shrink2(vec2(2.0, 3.0));
                ui.painter().rect_stroke(
                    around,
                    CornerRadius::same(4),
                    theme::focus_ring_stroke(ui),
                    StrokeKind::Inside,
                );
            } else if response.hovered() && !is_shown {
                ui.painter().hline(
                    rect.x_range(),
                    header_rect.bottom() - 3.0,
                    Stroke::new(2.0, palette.hairline),
                );
            }
            let response = if widths[at] > limit { response.on_hover_text(title) } else { response };
            if response.on_hover_cursor(CursorIcon::PointingHand).clicked() {
                actions.push(UiAction::ShowStrip(id.to_owned()));
            }
        }
    }

    /// Shows a dropdown menu of the views, for a header that is too narrow for tabs.
    fn show_as_menu(&self, ui: &mut Ui, header_rect: Rect, actions: &mut Vec<UiAction>) {
        let rect = header_rect.shrink2(vec2(TAB_BAR_SIDE_MARGINS[1], 0.0));
        let mut ui = ui.new_child(
            UiBuilder::new().id_salt("views").max_rect(rect).layout(Layout::left_to_right(Align::Center)),
        );
        let picker =
            widgets::dropdown_button(&mut ui, &tab_title(self.lab_display_names, self.active_view_id), "");
        Popup::menu(&picker).show(|ui| {
            for id in self.view_ids {
                if ui
                    .selectable_label(*id == self.active_view_id, &*tab_title(self.lab_display_names, id))
                    .clicked()
                {
                    actions.push(UiAction::ShowStrip((*id).to_owned()));
                    ui.close();
                }
            }
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tabs_show_titles() {
        const NAMES: &[sim::names::Name] = &[sim::names::Name::state_panel("Group", "Consumer group")];
        let titles = ["Group", "Logs", CHARTS_TAB_ID].map(|id| tab_title(DisplayNames::new(NAMES), id));
        assert_eq!(titles, ["Consumer group", "Logs", "Charts"]);
    }
}
