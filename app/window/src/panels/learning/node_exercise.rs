//! A “be the node” exercise: its case, choices and feedback, and the text beside the run that shows a mistake's harm.

use actions::Action;
use actions::StudyAction;
use actions::icon::Icon;
use actions::verdict::Verdict;
use drawing::icons;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::whiteboard::show_still_panel;
use drawing::widgets::{self, Button};
use eframe::egui::accesskit::Live;
use eframe::egui::{
    Align, Id, Label, Layout, Response, Role, ScrollArea, Sense, Stroke, StrokeKind, Ui, vec2,
};
use sim::lab::cases::{Case, Harm};
use state::learning::node_exercise::{Answer, NodeAttempt};

use super::exercise::{show_task, stage_height};
use super::keyboard_focus::{focus_on_first_tab_press, request_focus_after_keyboard_press};
use super::prose::ProseStyle;

/// The least width of a choice that stands beside the others.
const MIN_CHOICE_WIDTH: f32 = 200.0;
const CHOICE_PADDING: f32 = 12.0;
const ICON_SIZE: f32 = 18.0;

/// Shows the current case.
pub(super) fn show_attempt(ui: &mut Ui, attempt: &NodeAttempt, actions: &mut Vec<Action>) {
    let style = ProseStyle::reading(ui, false);
    let case = match &attempt.case {
        Ok(case) => case,
        Err(error) => {
            ui.label(style.text(ui, &format!("{error}."), FontWeight::Regular));
            return show_buttons(ui, attempt, actions);
        }
    };
    let question = &case.question;
    let is_pending = attempt.answer == Answer::Pending;

    // In a short window, a new case or its feedback would be out of sight.
    let page = (attempt.spec.seed, attempt.answer);
    let previous =
        ui.data_mut(|data| std::mem::replace(data.get_temp_mut_or(Id::unique("node case"), page), page));

    let prompt = show_task(ui, &question.prompt);
    if previous != page && is_pending {
        prompt.scroll_to_me(None);
    }

    ui.add_space(spacing::STANDARD_GAP);
    let panels = if is_pending { &question.before } else { &question.after };
    // A lone picture has the same room before and after the answer, so the choices stay in place.
    let min_height = stage_height(ui).filter(|_| panels.len() == 1).map_or(0.0, |height| 0.75 * height);
    for (index, panel) in panels.iter().enumerate() {
        show_still_panel(ui, Id::unique(("node picture", index)), panel, min_height);
    }

    ui.add_space(spacing::TIGHT_GAP);
    show_choices(ui, attempt, case, actions);
    ui.add_space(spacing::TIGHT_GAP);
    if is_pending {
        show_score(ui, attempt);
        return;
    }
    let outcome = ui.scope(|ui| {
        show_feedback(ui, attempt, case);
        ui.add_space(spacing::TIGHT_GAP);
        show_buttons(ui, attempt, actions);
    });
    if previous != page {
        outcome.response.scroll_to_me(None);
    }
}

fn announce(ui: &Ui, label: &Response) {
    ui.ctx().accesskit_node_builder(label.id, |node| node.set_live(Live::Polite));
}

/// Shows the choices side by side if they fit, and otherwise one below the other.
fn show_choices(ui: &mut Ui, attempt: &NodeAttempt, case: &Case, actions: &mut Vec<Action>) {
    let choices = &case.question.choices;
    let count = choices.len() as f32;
    let shared_width = ((ui.available_width() - (count - 1.0) * spacing::STANDARD_GAP) / count).floor();
    let (width, layout) = if shared_width >= MIN_CHOICE_WIDTH {
        (shared_width, Layout::left_to_right(Align::Min))
    } else {
        (ui.available_width(), Layout::top_down(Align::Min))
    };

    let font = theme::text_font(TextSize::Subtitle, FontWeight::Medium);
    let wrap_width = width - 3.0 * CHOICE_PADDING - ICON_SIZE;
    let palette = theme::palette(ui);
    let texts = Vec::from_iter(
        choices.iter().map(|text| ui.painter().layout(text.clone(), font.clone(), palette.text, wrap_width)),
    );
    let height = texts
        .iter()
        .map(|text| text.size().y + 2.0 * CHOICE_PADDING)
        .fold(spacing::TOUCH_CONTROL_HEIGHT, f32::max);

    ui.allocate_ui_with_layout(vec2(ui.available_width(), height), layout, |ui| {
        ui.spacing_mut().item_spacing = vec2(spacing::STANDARD_GAP, spacing::STANDARD_GAP);
        for (index, text) in texts.into_iter().enumerate() {
            let is_pending = attempt.answer == Answer::Pending;
            let sense = if is_pending { Sense::click() } else { Sense::hover() };
            let (rect, response) = ui.allocate_exact_size(vec2(width, height), sense);
            let (verdict, remark) = match attempt.answer {
                Answer::Pending => (None, ""),
                _ if index == case.answer => (Some((Verdict::Holds, Icon::Check)), " (right)"),
                answer if answer == Answer::Chosen(index) => {
                    (Some((Verdict::Violated, Icon::Close)), " (wrong)")
                }
                _ => (None, ""),
            };
            let role = if is_pending { Role::Button } else { Role::Group };
            widgets::set_accessible_name(ui, &response, role, &format!("{}{remark}", choices[index]));

            let (fill, outline) = match verdict {
                Some((verdict, _)) => (palette.verdict_background(verdict), palette.verdict_colour(verdict)),
                None if is_pending => {
                    (widgets::hover_or_press_fill(ui, &response, palette.panel), palette.accent)
                }
                None => (palette.canvas, palette.hairline),
            };
            let radius = spacing::CARD_CORNER_RADIUS;
            ui.painter().rect(rect, radius, fill, Stroke::new(1.0, outline), StrokeKind::Inside);
            ui.painter().galley(
                rect.left_center() + vec2(CHOICE_PADDING, -text.size().y / 2.0),
                text,
                palette.text,
            );
            if let Some((_, icon)) = verdict {
                let centre = rect.right_center() - vec2(CHOICE_PADDING + ICON_SIZE / 2.0, 0.0);
                icons::paint_icon(ui.painter(), icon, centre, ICON_SIZE, outline);
            }
            widgets::paint_focus_ring(ui, &response, rect, radius);

            if is_pending && index == 0 {
                focus_on_first_tab_press(ui, &response);
            }
            if response.clicked() {
                request_focus_after_keyboard_press(ui, &response);
                actions.push(Action::Study(StudyAction::Choose(index)));
            }
        }
    });
}

fn show_feedback(ui: &mut Ui, attempt: &NodeAttempt, case: &Case) {
    let (verdict, judgement) = match attempt.answer {
        Answer::Chosen(choice) if choice == case.answer => (Verdict::Holds, "Correct. "),
        Answer::Chosen(_) => (Verdict::Violated, "Not this time. "),
        Answer::Pending | Answer::Revealed => (Verdict::Undecided, ""),
    };
    theme::verdict_frame(ui, verdict).show(ui, |ui| {
        ui.set_min_width(ui.available_width());
        let style = ProseStyle::reading(ui, true);
        let mut paragraphs = case.question.explanation.lines();
        let first = format!("{judgement}{}", paragraphs.next().unwrap_or_default());
        let label = ui.label(style.text(ui, &first, FontWeight::Regular));
        announce(ui, &label);
        for paragraph in paragraphs {
            ui.label(theme::muted_text(ui, paragraph));
        }
    });
}

fn show_buttons(ui: &mut Ui, attempt: &NodeAttempt, actions: &mut Vec<Action>) {
    let harm = attempt.harm().map(|_| ("See what goes wrong", StudyAction::OpenHarm));
    let buttons = harm.into_iter().chain([("Another case", StudyAction::AnotherExercise)]);
    ui.horizontal_wrapped(|ui| {
        for (position, (label, action)) in buttons.enumerate() {
            // Once the step is complete, the lesson's own button is the primary one.
            let is_primary = position == 0 && !attempt.is_complete() && attempt.answer != Answer::Revealed;
            let button = if is_primary { Button::primary(label) } else { Button::secondary(label) }.show(ui);
            if is_primary {
                focus_on_first_tab_press(ui, &button);
            }
            if button.clicked() {
                request_focus_after_keyboard_press(ui, &button);
                actions.push(Action::Study(action));
            }
        }
        show_score(ui, attempt);
    });
}

fn show_score(ui: &mut Ui, NodeAttempt { spec, correct_count, answer, .. }: &NodeAttempt) {
    // Next to the tick on a revealed answer, the score would seem to be about that answer.
    if spec.required > 1 && *answer != Answer::Revealed {
        let score = format!("{} of {} correct", correct_count.min(&spec.required), spec.required);
        ui.add(Label::new(theme::secondary_text(ui, score)).extend());
    }
}

/// Shows what happens in the open run, which is that of `harm`, and below it the button that returns to the case.
pub(super) fn show_harm(ui: &mut Ui, harm: &Harm, actions: &mut Vec<Action>) {
    let height = ui.available_height() - theme::control_height(ui) - spacing::WIDE_GAP;
    let area = ScrollArea::vertical().id_salt("harm").max_height(height.max(40.0));
    area.auto_shrink([false, true]).show(ui, |ui| {
        widgets::heading(ui, 2, theme::title_text("What goes wrong"));
        // One run serves several wrong choices, so it must not pass for the sequel of the learner's case.
        ui.label(theme::muted_text(ui, "This is a separate run, with a mistake of the same kind as yours."));

        let style = ProseStyle::reading(ui, false);
        let story = ui.label(style.text(ui, harm.story, FontWeight::Regular));
        announce(ui, &story);
    });

    ui.add_space(spacing::TIGHT_GAP);
    let back = Button::primary("Back to the exercise").show(ui);
    focus_on_first_tab_press(ui, &back);
    if back.clicked() {
        request_focus_after_keyboard_press(ui, &back);
        actions.push(Action::Study(StudyAction::CloseNote));
    }
}
