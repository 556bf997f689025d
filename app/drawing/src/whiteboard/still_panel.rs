//! Shows a panel that does not come from the open run, such as the picture of an exercise.

use std::sync::Arc;

use eframe::egui::mutex::Mutex;
use eframe::egui::{Id, Role, ScrollArea, Sense, Ui, Vec2, WidgetInfo, vec2};
use sim::whiteboard::Panel;

use super::figure::{Figure, lay_out};
use crate::canvas::labels::LabelCache;
use crate::theme;

/// The height of a diagram that would fill any height, such as a timeline.
const DEFAULT_HEIGHT: f32 = 260.0;

#[derive(Default)]
struct Cache {
    /// The panel that `figure` shows, with the width and least height, the pixels per point and whether the theme is dark.
    inputs: Option<(Panel, (Vec2, f32, bool))>,
    /// If this drops, the font atlas has been rebuilt, and the figure's text is invalid.
    font_atlas_fill_ratio: f32,
    figure: Figure,
}

/// Shows `panel` at the available width and its natural height, or `min_height` if that is more. Its layout is kept under `id`.
pub fn show_still_panel(ui: &mut Ui, id: Id, panel: &Panel, min_height: f32) {
    let cache = ui.data_mut(|data| Arc::clone(data.get_temp_mut_or_default::<Arc<Mutex<Cache>>>(id)));
    let cache = &mut *cache.lock();

    let width = ui.available_width();
    let conditions = (vec2(width, min_height), ui.pixels_per_point(), theme::palette(ui).dark);
    let fill = ui.fonts(|fonts| fonts.font_atlas_fill_ratio());
    let is_atlas_new = fill < std::mem::replace(&mut cache.font_atlas_fill_ratio, fill);
    if is_atlas_new || cache.inputs.as_ref().is_none_or(|(shown, old)| shown != panel || *old != conditions) {
        let mut labels = LabelCache::default();
        labels.begin_frame(ui.ctx());
        let trial = lay_out(ui, &mut labels, panel, vec2(width, DEFAULT_HEIGHT), false, None);
        cache.figure = match trial.natural_height {
            Some(height) => lay_out(ui, &mut labels, panel, vec2(width, height.max(min_height)), false, None),
            None => trial,
        };
        cache.inputs = Some((panel.clone(), conditions));
    }

    let figure = &mut cache.figure;
    ScrollArea::horizontal().id_salt(id).min_scrolled_width(0.0).show(ui, |ui| {
        let (place, response) = ui.allocate_exact_size(figure.size, Sense::hover());
        response.widget_info(|| WidgetInfo::labeled(Role::Image, true, &figure.title));
        ui.ctx().accesskit_node_builder(response.id, |node| node.set_description(&*figure.description));
        _ = super::paint_layer(ui, &mut figure.layer, place.min);
    });
}
