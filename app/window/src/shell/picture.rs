//! Saves what the stage shows as a picture: the scene's figures, or the workbench's cluster, view and lanes.
//!
//! A picture is painted in a context of its own, where nothing is pointed at and controls are not drawn.

use actions::{ExportRequest, PictureSubject};
use drawing::raster::{self, ImageFormat, ScreenshotOptions};
use drawing::theme;
use eframe::egui::{Theme, Ui, Vec2, vec2};
use run::format::export::ExportFormat;

use super::cluster_views::{preferred_timeline_height, timeline_ui};
use super::{App, PanelStates, SCREENSHOT_SETTLE_FRAMES, with_clipped_ui};
use crate::files::export::{describe_scene, describe_workbench, why_there_is_no_scene};

/// The size in points of a scene with one figure, which is 16:9, and with two, which is 4:3.
const SLIDE_SIZES: [Vec2; 2] = [vec2(1024.0, 576.0), vec2(1024.0, 768.0)];
/// The size of the workbench's cluster and view, and of two compared runs.
const WORKBENCH_SIZES: [Vec2; 2] = [vec2(1280.0, 600.0), vec2(1280.0, 760.0)];
const MAX_LANES_HEIGHT: f32 = 600.0;
/// A picture grows to at most this size, so that figures which scroll in the window are shown whole.
const MAX_SIZE: Vec2 = vec2(3072.0, 1536.0);
/// A figure may get only a part of the added room, so it can take this many attempts to fit.
const MAX_ENLARGEMENTS: usize = 3;

impl PanelStates {
    /// A copy of what the user has unfolded or zoomed. It lacks the cached text, which belongs to the window's fonts.
    fn for_picture(&self) -> Self {
        Self {
            canvas: self.canvas.for_picture(),
            comparison_canvas: self.comparison_canvas.for_picture(),
            lower_panes: self.lower_panes.for_picture(),
            comparison_lower_panes: self.comparison_lower_panes.for_picture(),
            scene: self.scene.for_picture(),
            // The card consists of buttons.
            is_card_docked: true,
            ..Self::default()
        }
    }
}

impl App {
    pub(super) fn save_picture(&mut self, request: &ExportRequest, theme: Theme) {
        let Some(subject) = request.subject() else { return };
        let format = if request.format == ExportFormat::Png { ImageFormat::Png } else { ImageFormat::Svg };
        let mut shot =
            ScreenshotOptions { size: Vec2::ZERO, scale: 2.0, theme, frames: SCREENSHOT_SETTLE_FRAMES };
        shot.size = match subject {
            PictureSubject::Scene => self.size_of_whole_scene(shot),
            PictureSubject::Workbench => {
                WORKBENCH_SIZES[usize::from(self.state.beside.is_some())]
                    + vec2(0.0, self.pictured_lanes_height())
            }
        };

        match self.picture_file(subject, shot, format) {
            Ok(file) => self.save_file(&request.name, &file),
            Err(why) => self.state.toasts.show_message(sim::kit::capitalized(&why)),
        }
    }

    pub(super) fn save_picture_of_both_runs(&mut self, theme: Theme) {
        let run = self.state.playback.run();
        let name = format!("{}-{}-both.png", run.lab_id(), run.seed);
        self.save_picture(&PictureSubject::Workbench.request(ExportFormat::Png, name), theme);
    }

    /// Returns a file with only the scene, or says why there is none.
    #[cfg(not(target_arch = "wasm32"))]
    pub fn scene_file(&mut self, shot: ScreenshotOptions, format: ImageFormat) -> Result<Vec<u8>, String> {
        self.picture_file(PictureSubject::Scene, shot, format)
    }

    fn picture_file(
        &mut self,
        subject: PictureSubject,
        shot: ScreenshotOptions,
        format: ImageFormat,
    ) -> Result<Vec<u8>, String> {
        let alternative = match subject {
            PictureSubject::Scene => {
                describe_scene(&self.state).ok_or_else(|| why_there_is_no_scene(&self.state))?
            }
            PictureSubject::Workbench => describe_workbench(&self.state),
        };

        let window = self.begin_picture();
        let paint = |ui: &mut Ui| self.picture_ui(ui, subject);
        let file = raster::image_file(format, shot, &alternative, paint);
        self.panel_states = window;
        Ok(file)
    }

    /// The size of a slide, enlarged until no figure has to scroll.
    fn size_of_whole_scene(&mut self, shot: ScreenshotOptions) -> Vec2 {
        let has_two_figures = self.state.scene().is_some_and(|scene| scene.figures.len() > 1);
        let mut size = SLIDE_SIZES[usize::from(has_two_figures)];
        for _ in 0..MAX_ENLARGEMENTS {
            let window = self.begin_picture();
            raster::lay_out(ScreenshotOptions { size, ..shot }, |ui| {
                self.picture_ui(ui, PictureSubject::Scene)
            });
            let overflow = std::mem::replace(&mut self.panel_states, window).scene.overflow();

            // Two figures share the added height.
            let growth = overflow * vec2(1.0, if has_two_figures { 2.0 } else { 1.0 });
            let larger = (size + growth.ceil()).min(MAX_SIZE);
            if std::mem::replace(&mut size, larger) == larger {
                break;
            }
        }
        size
    }

    /// Gives the panels the states with which a picture is painted. Returns the window's, which the caller must put back.
    fn begin_picture(&mut self) -> PanelStates {
        let states = self.panel_states.for_picture();
        std::mem::replace(&mut self.panel_states, states)
    }

    /// Compared runs have their lanes within the stage.
    fn pictured_lanes_height(&self) -> f32 {
        let has_lanes = self.state.are_lanes_shown() && self.state.beside.is_none();
        if has_lanes { preferred_timeline_height(&self.state).min(MAX_LANES_HEIGHT) } else { 0.0 }
    }

    fn picture_ui(&mut self, ui: &mut Ui, subject: PictureSubject) {
        raster::begin_export(ui.ctx());
        let page = ui.max_rect();
        ui.painter().rect_filled(page, 0.0, theme::palette(ui).canvas);
        let actions = &mut Vec::new();
        if subject == PictureSubject::Scene {
            return self.scene_ui(ui, page, actions);
        }

        let (stage, lanes) = page.split_top_bottom_at_y(page.bottom() - self.pictured_lanes_height());
        with_clipped_ui(ui, stage, "stage", |ui| self.stage_ui(ui, false, actions));
        if lanes.is_positive() {
            ui.painter().hline(lanes.x_range(), lanes.top(), theme::divider_stroke(ui));
            let Self { state, panel_states, .. } = self;
            with_clipped_ui(ui, lanes, "time", |ui| {
                timeline_ui(ui, &mut panel_states.lower_panes, state, actions)
            });
        }
    }
}
