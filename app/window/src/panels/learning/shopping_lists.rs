//! The shopping lists drawn on the canvas: beside each node, the items it has stored, and beside the client, the response to each
//! write. They let a beginner see an item exist on only one node and then get lost.

use actions::within::Within;
use drawing::theme::{self, TextSize, spacing};
use eframe::egui::text::{LayoutJob, TextFormat};
use eframe::egui::{Pos2, Rect, Role, Sense, Stroke, Ui, Vec2, WidgetInfo, pos2, vec2};
use sim::ActorId;
use state::learning::shopping_lists::ShoppingList;

/// The width reserved to the right of the cluster for the shopping lists of the rightmost nodes, in points.
const RIGHT_MARGIN: f32 = 64.0;
/// The gap between a node and its shopping list, in points. It leaves room for the ring that pulses when the node's state
/// changes.
const NODE_TO_LIST_GAP: f32 = 15.0;
/// The maximum size of the area for the cluster and its shopping lists, in points, so that everything can be seen at a glance.
const MAX_CLUSTER_AND_LISTS_SIZE: Vec2 = vec2(860.0, 500.0);
/// The maximum number of items shown in a shopping list. Only the newest are shown.
const MAX_ITEMS_SHOWN: usize = 5;

/// Returns the centred part of `area` in which the cluster and its shopping lists are drawn. Its size is capped so that
/// everything can be seen at a glance.
pub fn capped_drawing_area(area: Rect) -> Rect {
    Rect::from_center_size(area.center(), area.size().min(MAX_CLUSTER_AND_LISTS_SIZE))
}

/// Returns `area` without the margin on its right that is reserved for shopping lists. The cluster is drawn in the result.
pub fn area_left_of_shopping_lists(area: Rect) -> Rect {
    area.with_max_x((area.right() - RIGHT_MARGIN).max(area.left() + 80.0))
}

/// Paints each shopping list next to the actor that holds it, within `area`. `locate_actor` returns an actor's centre and radius
/// on the screen.
pub fn show_shopping_lists(
    ui: &mut Ui,
    lists: &[ShoppingList],
    area: Rect,
    locate_actor: impl Fn(ActorId) -> Option<(Pos2, f32)>,
) {
    let middle = area.center().x;
    for list in lists {
        let Some((at, radius)) = locate_actor(list.actor) else { continue };
        let galley = ui.fonts_mut(|fonts| fonts.layout_job(layout_list(ui, list)));
        let size = galley.size();
        // A client's list goes above it. Nodes on the right have theirs beside them, and the other nodes below.
        let corner = if list.actor.is_client() {
            at - vec2(radius, radius + spacing::STANDARD_GAP + size.y)
        } else if at.x > middle {
            at + vec2(radius + NODE_TO_LIST_GAP, -size.y / 2.0)
        } else {
            at + vec2(-size.x / 2.0, radius + NODE_TO_LIST_GAP)
        };
        let left =
            corner.x.within(area.left() + spacing::TIGHT_GAP, area.right() - size.x - spacing::TIGHT_GAP);
        let top =
            corner.y.within(area.top() + spacing::TIGHT_GAP, area.bottom() - size.y - spacing::TIGHT_GAP);
        let rect = Rect::from_min_size(pos2(left, top), size);
        let palette = theme::palette(ui);
        ui.painter().rect_filled(rect.expand2(vec2(4.0, 1.0)), 3.0, palette.canvas.gamma_multiply(0.85));
        ui.painter().galley(rect.min, galley, palette.text);
        let id = ui.scope_id().with(("list", list.actor));
        let spoken = accessible_text(list);
        ui.interact(rect, id, Sense::hover()).widget_info(|| WidgetInfo::labeled(Role::Label, true, &spoken));
    }
}

/// Lays out the text of a shopping list, one item per line, with lost items struck through.
fn layout_list(ui: &Ui, list: &ShoppingList) -> LayoutJob {
    let palette = theme::palette(ui);
    let mut job = LayoutJob::default();
    let shown = &list.words[list.words.len().saturating_sub(MAX_ITEMS_SHOWN)..];
    for (at, word) in shown.iter().enumerate() {
        let colour = if word.gone { palette.broken } else { palette.text };
        let strikethrough = if word.gone { Stroke::new(spacing::LINE_WIDTH, colour) } else { Stroke::NONE };
        let font_id = theme::mono_font(TextSize::Secondary);
        let format =
            TextFormat { font_id: font_id.clone(), color: colour, strikethrough, ..TextFormat::default() };
        job.append(if at == 0 { "" } else { "\n" }, 0.0, format.clone());
        job.append(&word.text, 0.0, format);
        if !word.response.is_empty() {
            let told = TextFormat { font_id, color: palette.soft, ..TextFormat::default() };
            job.append(word.response, 8.0, told);
        }
    }
    job
}

/// The list as text for screen readers, such as `n1's list: rice, milk, tea (lost)`.
pub(super) fn accessible_text(list: &ShoppingList) -> String {
    let word = |word: &state::learning::shopping_lists::ShoppingListItem| {
        let told = if word.response.is_empty() { String::new() } else { format!(" {}", word.response) };
        format!("{}{told}{}", word.text, if word.gone { " (lost)" } else { "" })
    };
    let words: Vec<String> = list.words.iter().map(word).collect();
    let whose = if list.actor.is_client() {
        "Responses you received".to_owned()
    } else {
        format!("{}'s list", list.actor)
    };
    format!("{whose}: {}", if words.is_empty() { "empty".to_owned() } else { words.join(", ") })
}
