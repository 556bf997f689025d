//! Decides when a picture that is kept between frames must be laid out again.

use eframe::egui::{Ui, Vec2};
use run::Playback;
use sim::RunPosition;

use crate::theme;

/// The minimum time between two layouts while playback is moving.
const REDRAW_INTERVAL_SECONDS: f64 = 0.14;

/// What a layout depends on, apart from the moment shown.
#[derive(PartialEq)]
struct Conditions {
    view_size: Vec2,
    pixels_per_point: f32,
    is_dark_theme: bool,
    /// The value of [`Playback::trace_version`], which changes when the run is replaced, edited or branched.
    history_revision: u64,
    /// The number of guarantees known to be violated. It can change while playback is paused, because a checker may reach its
    /// verdict late.
    violation_count: usize,
}

/// A playback position, with a hash of the events up to it.
type Moment = (RunPosition, u64);

#[derive(Default)]
pub(super) struct Freshness {
    /// The conditions of the last layout, the moment that it shows, and egui's clock time then, in seconds.
    last_layout: Option<(Conditions, Moment, f64)>,
    /// The moment shown in the previous frame. A change means that playback is moving.
    previous_moment: Option<Moment>,
    /// The font atlas's fill ratio in the last frame. If it drops, the atlas was rebuilt and cached text shapes are invalid.
    font_atlas_fill_ratio: f32,
}

impl Freshness {
    /// The size of the view at the last layout.
    pub fn view_size(&self) -> Option<Vec2> {
        self.last_layout.as_ref().map(|(conditions, ..)| conditions.view_size)
    }

    /// Returns whether the caller must lay out its picture now, and assumes that it does. `is_changed` says that the caller wants
    /// another picture.
    pub fn renew(&mut self, ui: &Ui, playback: &Playback, view_size: Vec2, is_changed: bool) -> bool {
        // Until an edited run has been replayed, its trace does not go with the state shown.
        if playback.is_replaying_edit() && !is_changed && self.view_size() == Some(view_size) {
            return false;
        }

        let statuses = playback.guarantee_statuses();
        let conditions = Conditions {
            view_size,
            pixels_per_point: ui.pixels_per_point(),
            is_dark_theme: theme::palette(ui).dark,
            history_revision: playback.trace_version(),
            violation_count: statuses.iter().filter(|status| status.broken.is_some()).count(),
        };
        let shown = (playback.shown_moment(), playback.trace_digest());
        let now = ui.input(|input| input.time);
        let is_moving = self.previous_moment.replace(shown) != Some(shown);

        let fill = ui.fonts(|fonts| fonts.font_atlas_fill_ratio());
        let is_atlas_new = fill < std::mem::replace(&mut self.font_atlas_fill_ratio, fill);

        let is_reusable = !is_atlas_new && !is_changed;
        let reusable = self.last_layout.as_ref().filter(|(before, ..)| is_reusable && *before == conditions);
        match reusable {
            Some((_, moment, _)) if *moment == shown => false,
            Some((.., at)) if is_moving && now - at < REDRAW_INTERVAL_SECONDS => {
                ui.ctx().request_repaint();
                false
            }
            _ => {
                self.last_layout = Some((conditions, shown, now));
                true
            }
        }
    }
}
