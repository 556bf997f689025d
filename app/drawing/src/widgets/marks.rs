//! The lettered badges that tie a phrase of a lesson or a story to an item in a figure.
//!
//! A phrase and its item have the text's colour at rest, because the figures use the other colours for actors and values. Pointing
//! at either one, or focusing it, lights both in the accent colour.

use std::fmt::Debug;
use std::hash::Hash;

use eframe::egui::{Align2, Color32, Context, CursorIcon, Id, Pos2, Rect, Response, Sense, Ui, Vec2};
use run::pictures::scene::Mark;

use crate::theme::{self, FontWeight, TextSize};

/// A badge's diameter, in points.
pub const BADGE_SIZE: f32 = 20.0;
/// How far the halo of a lit badge extends beyond it.
const HALO_WIDTH: f32 = 3.0;

/// The mark that was last lit, and the pass in which that happened.
#[derive(Clone, Copy)]
struct Lit {
    index: usize,
    pass: u64,
    is_by_focus: bool,
}

fn lit_id() -> Id {
    Id::unique("lit mark")
}

/// The index of the mark that the learner is pointing at or has focused.
pub fn lit(ctx: &Context) -> Option<usize> {
    current(ctx).map(|lit| lit.index)
}

fn current(ctx: &Context) -> Option<Lit> {
    let lit: Lit = ctx.data(|data| data.get_temp(lit_id()))?;
    let age = ctx.cumulative_pass_nr().saturating_sub(lit.pass);
    if age == 1 && ctx.input(|input| !input.events.is_empty()) {
        // The pointer or the focus may have left, and it takes another pass to put the light out.
        ctx.request_repaint();
    }
    (age <= 1).then_some(lit)
}

/// Lights a mark for this pass and the next, so that it is also lit in whatever was painted before this call.
pub fn light(ctx: &Context, index: usize) {
    set_lit(ctx, index, false);
}

/// Like [`light`], but gives way to a mark that the learner is pointing at.
pub fn light_by_focus(ctx: &Context, index: usize) {
    if current(ctx).is_none_or(|lit| lit.is_by_focus) {
        set_lit(ctx, index, true);
    }
}

fn set_lit(ctx: &Context, index: usize, is_by_focus: bool) {
    if lit(ctx) != Some(index) {
        ctx.request_repaint();
    }
    let pass = ctx.cumulative_pass_nr();
    ctx.data_mut(|data| data.insert_temp(lit_id(), Lit { index, pass, is_by_focus }));
}

/// The colour of a mark's phrase, its badge and the outline of its item.
pub fn colour(ui: &Ui, index: usize) -> Color32 {
    let palette = theme::palette(ui);
    if lit(ui.ctx()) == Some(index) { palette.accent } else { palette.text }
}

/// Shows a mark's badge in a figure. If it is clicked, the caller goes to the mark's moment.
///
/// The keyboard and screen readers reach a mark through its phrase, so the badge is no further stop for them.
pub fn badge(ui: &Ui, centre: Pos2, mark: &Mark, id_salt: impl Hash + Debug) -> Response {
    let rect = Rect::from_center_size(centre, Vec2::splat(BADGE_SIZE));
    let response = ui.interact(rect, ui.scope_id().with(("mark", mark.index, id_salt)), Sense::CLICK);
    if response.hovered() {
        light(ui.ctx(), mark.index);
    }
    paint_badge(ui, centre, mark);
    response.on_hover_cursor(CursorIcon::PointingHand)
}

pub fn paint_badge(ui: &Ui, centre: Pos2, mark: &Mark) {
    let painter = ui.painter();
    let fill = colour(ui, mark.index);
    if lit(ui.ctx()) == Some(mark.index) {
        painter.circle_filled(centre, BADGE_SIZE / 2.0 + HALO_WIDTH, fill.gamma_multiply(0.3));
    }
    painter.circle_filled(centre, BADGE_SIZE / 2.0, fill);

    let font = theme::text_font(TextSize::Label, FontWeight::Semibold);
    painter.text(centre, Align2::CENTER_CENTER, mark.letter(), font, theme::palette(ui).on_accent);
}
