//! The layouts without side panels: a run embedded in an article, and presentation mode.

use actions::command::MenuCommand;
use actions::{Action, LectureAction, WindowLayoutMode};
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::timeline;
use drawing::widgets;
use eframe::egui::{
    Align, CentralPanel, Context, Frame, Key, Label, Layout, Margin, Modifiers, Panel, RichText, Ui,
};
use state::failures::headline::VerdictHeadline;

use super::stage::{paint_divider, split_stage};
use super::{App, canvas_ui, with_clipped_ui};
use crate::panels::failures::run_summary;
use crate::panels::learning::lecture;
use crate::panels::top_bar;
use crate::shell::cluster_views::{preferred_timeline_height, timeline_ui, view_ui};

/// The zoom factor in presentation mode.
pub(super) const PRESENTATION_ZOOM: f32 = 1.5;
/// The height of the bottom bar, which holds the controls or the narration.
pub(super) const BOTTOM_BAR_HEIGHT: f32 = 52.0;
/// The timeline's height limits, as fractions of the available height: `[usual, absolute]`. The timeline exceeds the usual limit
/// only as far as it must to show every lane.
const TIMELINE_HEIGHT_FRACTION_RANGE: [f32; 2] = [0.42, 0.55];

impl App {
    /// Shows the layout for an embedded run or a presentation: the cluster diagram, a bottom bar and, if enabled, the lab's own
    /// view and the timeline. A lesson's scene takes the place of all but the bar.
    pub(super) fn embedded_or_presentation_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let bar = Frame::new().fill(theme::palette(ui).panel).inner_margin(Margin::symmetric(14, 0));
        let presents = self.state.stage == WindowLayoutMode::Presentation;
        Panel::bottom("stage").exact_size(BOTTOM_BAR_HEIGHT).frame(bar).show(ui, |ui| {
            ui.horizontal_centered(|ui| {
                if presents { self.narration_bar_ui(ui) } else { self.embedded_playback_bar_ui(ui, actions) }
            });
        });
        if self.state.has_lecture_stops() {
            let height = lecture::caption_bar_height(ui, &self.state);
            Panel::top("told")
                .exact_size(height)
                .frame(bar)
                .show(ui, |ui| lecture::show_caption_bar(ui, &self.state));
        } else if let Some(summary) = self.state.visible_summary() {
            Panel::top("told")
                .exact_size(BOTTOM_BAR_HEIGHT)
                .frame(bar)
                .show(ui, |ui| run_summary::show_summary_headline(ui, summary));
        }
        CentralPanel::default().frame(theme::canvas_background_frame(ui)).show(ui, |ui| {
            let whole = ui.max_rect();
            if self.state.beside.is_some() {
                return self.side_by_side_ui(ui, whole, actions);
            }
            if self.state.shown_scene().is_some() {
                return run::on_demand::call(|| self.scene_ui(ui, whole, actions));
            }

            let [has_strip, has_time] = self.state.lower_panel_visibility();
            let [usual, most] = TIMELINE_HEIGHT_FRACTION_RANGE.map(|share| share * whole.height());
            let least = timeline::min_height(self.state.playback.timeline()).ceil();
            let wanted = preferred_timeline_height(&self.state);
            let time = if has_time { wanted.min(usual).max(least.min(most)) } else { 0.0 };
            let (stage, lanes) = whole.split_top_bottom_at_y(whole.bottom() - time);
            let needed = self.panel_states.lower_panes.overview_tab().needed_width;
            let (cluster, picture) = if has_strip { split_stage(stage, needed) } else { (stage, stage) };
            let Self { state, panel_states, .. } = self;
            with_clipped_ui(ui, cluster, "canvas", |ui| {
                canvas_ui(ui, &mut panel_states.canvas, state, true, [0.0; 2], actions)
            });
            if has_strip {
                paint_divider(ui, cluster, picture);
                with_clipped_ui(ui, picture, "strip", |ui| {
                    view_ui(ui, &mut panel_states.lower_panes, state, &state.view_tab_ids(), actions)
                });
            }
            if has_time {
                ui.painter().hline(lanes.x_range(), lanes.top(), theme::divider_stroke(ui));
                with_clipped_ui(ui, lanes, "time", |ui| {
                    timeline_ui(ui, &mut panel_states.lower_panes, state, actions)
                });
            }
        });
    }

    /// Shows the bottom bar of an embedded run: playback controls, the verdict and a link to the full view.
    fn embedded_playback_bar_ui(&self, ui: &mut Ui, actions: &mut Vec<Action>) {
        top_bar::show_playback_controls(ui, &self.state, actions);
        ui.add_space(spacing::STANDARD_GAP);
        top_bar::show_clock(ui, &self.state, actions);
        if self.state.next_lecture_stop().is_some() {
            ui.add_space(spacing::STANDARD_GAP);
            if widgets::Button::primary("Next").tooltip("Continue to the next caption").show(ui).clicked() {
                actions.push(Action::Lecture(LectureAction::PlayToNextPausePoint));
            }
        }
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            if widgets::text_link(ui, "Open full view").on_hover_text("Show all panels").clicked() {
                actions.push(Action::SetLayout(WindowLayoutMode::AllPanels));
            }
            let wide = ui.available_width() > 190.0;
            top_bar::show_verdict_badge(ui, &self.state, wide, actions);
        });
    }

    /// Shows the bottom bar of a presentation: the time, the narration and the verdict. Playback is controlled by keyboard.
    fn narration_bar_ui(&self, ui: &mut Ui) {
        let now = self.state.playback.shown_moment().at.to_string();
        ui.label(RichText::new(now).font(theme::mono_medium_font(TextSize::Title)));
        ui.add_space(spacing::WIDE_GAP);
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            // A scene drops the alarms of earlier steps.
            let headline = match self.state.shown_scene() {
                Some(_) => self.state.is_headline_shown().then(|| self.state.verdict_headline()),
                None => Some(VerdictHeadline::for_playback(&self.state.playback)),
            };
            if let Some(headline) = headline {
                widgets::verdict_badge(ui, headline.verdict, &headline.words);
            }
            ui.with_layout(Layout::left_to_right(Align::Center), |ui| {
                let narration = if self.state.is_prediction_pending() {
                    String::new()
                } else {
                    self.state.narration_line()
                };
                let narration =
                    RichText::new(narration).font(theme::text_font(TextSize::Subtitle, FontWeight::Regular));
                ui.add(Label::new(narration).truncate());
            });
        });
    }

    /// Handles the keys of a presentation clicker, such as Page Up and Page Down. They go to the lecture's previous or next pause
    /// point or, if it has none, to the previous or next important event.
    pub(super) fn handle_presenter_remote_keys(&mut self, context: &Context) {
        const PRESENTER_FORWARD_KEYS: [Key; 4] = [Key::PageDown, Key::ArrowRight, Key::Space, Key::Enter];
        const PREVIOUS_LECTURE_STOP_KEYS: [Key; 2] = [Key::PageUp, Key::ArrowLeft];
        let stage = self.state.stage;
        let is_covered = self.state.overlay.is_some()
            || self.state.page.is_some()
            || self.panel_states.command_palette.is_open();
        if stage == WindowLayoutMode::AllPanels || is_covered || context.text_edit_focused() {
            return;
        }
        let has_stops = self.state.has_lecture_stops();
        // In an embedded run, a focused control keeps all keys but Page Up and Page Down.
        let is_free =
            stage == WindowLayoutMode::Presentation || context.memory(|memory| memory.focused().is_none());
        let pressed = |keys: &[Key]| {
            let keys = if has_stops && is_free { keys } else { &keys[..1] };
            context.input_mut(|input| keys.iter().any(|key| input.consume_key(Modifiers::NONE, *key)))
        };
        for (keys, action, event) in [
            (&PRESENTER_FORWARD_KEYS[..], LectureAction::PlayToNextPausePoint, MenuCommand::NextKeyEvent),
            (
                &PREVIOUS_LECTURE_STOP_KEYS[..],
                LectureAction::GoToPreviousPausePoint,
                MenuCommand::PreviousKeyEvent,
            ),
        ] {
            if pressed(keys) {
                self.state.apply_action(if has_stops {
                    Action::Lecture(action)
                } else {
                    Action::Menu(event)
                });
            }
        }
    }

    /// Leaves presentation mode when Escape is pressed.
    pub(super) fn exit_presentation_on_escape(&mut self, context: &Context) {
        if self.state.stage == WindowLayoutMode::Presentation
            && context.input(|input| input.key_pressed(Key::Escape))
        {
            self.state.set_window_mode(WindowLayoutMode::AllPanels);
        }
    }
}
