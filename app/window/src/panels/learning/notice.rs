//! What the lesson panel says when the run on screen is not the one that the step describes, and the ways back.

use actions::Action;
use actions::StudyAction;
use drawing::theme::{self, FontWeight, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Id, Ui};
use lessons::session::Departure;
use state::State;
use state::learning::lesson::ActiveLesson;

use super::announcement::{Announcement, Part};
use super::keyboard_focus::request_focus_after_keyboard_press;
use super::prose::ProseStyle;

/// Shows the card that takes the place of the step's question or explanation.
pub(super) fn show_departure(
    ui: &mut Ui,
    departure: Departure,
    style: ProseStyle,
    announcement: &mut Announcement,
    actions: &mut Vec<Action>,
) {
    let text = match departure {
        Departure::ChangedRun => "The run on screen is no longer the one that this step describes.",
        Departure::OtherSolution => {
            "You reached the goal in your own way. The explanation describes the lesson's run."
        }
        Departure::BrokenStep => "This step does not work in this run, so it has no result to show.",
    };
    announcement.add(Part::Departure, text);

    theme::card_frame(ui).fill(theme::palette(ui).panel).stroke(theme::divider_stroke(ui)).show(ui, |ui| {
        ui.set_width(ui.available_width());
        ui.label(style.text(ui, text, FontWeight::Regular));
        if departure == Departure::BrokenStep {
            return;
        }

        let button = Button::secondary("Show the lesson's run")
            .tooltip("You can return to your run afterwards")
            .show(ui);
        if button.clicked() {
            request_focus_after_keyboard_press(ui, &button);
            actions.push(Action::Study(StudyAction::ShowLessonsRun));
        }
    });
    ui.add_space(spacing::STANDARD_GAP);
}

/// A line below the step's text. It does not scroll, and does not move the marks that the learner is clicking.
pub(super) struct Reminder {
    text: String,
    link: &'static str,
    action: StudyAction,
}

impl Reminder {
    pub(super) fn of(state: &State, lesson: &ActiveLesson) -> Option<Self> {
        let session = lesson.session();
        // Moving through the run is what the debugger is for.
        let moment = session.moment_left(&state.playback).filter(|_| {
            !state.is_debugging() && !lesson.is_score_shown && session.departure(&state.playback).is_none()
        });

        match moment {
            Some(moment) => Some(Self {
                text: format!("The text describes time {}.", moment.at),
                link: "Go to that moment",
                action: StudyAction::ShowLessonsRun,
            }),
            None => lesson.experiment.is_some().then(|| Self {
                text: "Your changes are set aside.".to_owned(),
                link: "Back to your experiment",
                action: StudyAction::OpenExperiment,
            }),
        }
    }

    fn height_id(&self) -> Id {
        Id::unique(("lesson reminder", self.link))
    }

    /// The height that the line had when it was last shown.
    pub(super) fn height(&self, ui: &Ui) -> f32 {
        ui.data(|data| data.get_temp(self.height_id())).unwrap_or(theme::control_height(ui))
    }

    pub(super) fn show(self, ui: &mut Ui, announcement: &mut Announcement, actions: &mut Vec<Action>) {
        let top = ui.cursor().top();
        let is_clicked = ui
            .horizontal_wrapped(|ui| {
                ui.set_row_height(theme::control_height(ui));
                ui.label(theme::secondary_text(ui, &self.text));
                if ui.available_size_before_wrap().x < widgets::link_width(ui, self.link) {
                    ui.end_row();
                }
                widgets::text_link(ui, self.link).clicked()
            })
            .inner;

        let height = ui.cursor().top() - top;
        if height != self.height(ui) {
            ui.data_mut(|data| data.insert_temp(self.height_id(), height));
            ui.ctx().request_repaint();
        }
        // A learner who has moved through the run knows it.
        if matches!(self.action, StudyAction::OpenExperiment) {
            announcement.add(Part::Experiment, self.text);
        }
        if is_clicked {
            actions.push(Action::Study(self.action));
        }
    }
}
