//! The view “What your fault did”: the outcome of the latest fault, and the rule that saved the run.

use actions::text_format::bind_units;
use actions::{Action, ComparisonAction, LessonAction, OUTCOME_TAB_ID, SidePanelTab};
use drawing::diagram::DiagramView;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, view_tabs};
use eframe::egui::{ScrollArea, Sense, Ui, UiBuilder, vec2};
use run::pictures::scene::FigureContent;
use run::story::outcome::{Consistency, NearMiss, Outcome};
use state::State;
use state::failures::outcome::near_miss_variation;

use super::story::{current_step, plain};

/// Longer lines are hard to read.
const MAX_TEXT_WIDTH: f32 = 640.0;

#[derive(Default)]
pub(crate) struct OutcomeTab {
    diagram: DiagramView,
    /// Whether the steps are shown on a message diagram instead of as text.
    shows_diagram: bool,
}

impl OutcomeTab {
    pub fn for_picture(&self) -> Self {
        Self { diagram: self.diagram.for_picture(), shows_diagram: self.shows_diagram }
    }

    /// Shows the view below the menu of views, whose IDs are in `tabs`. On a phone there are none, and the sheet scrolls.
    pub fn show(&mut self, ui: &mut Ui, state: &State, tabs: &[&str], actions: &mut Vec<Action>) {
        if tabs.is_empty() {
            return self.show_text(ui, state, false, actions);
        }

        let (rect, _) = ui.allocate_exact_size(ui.available_size(), Sense::hover());
        let (head, body) = rect.split_top_bottom_at_y(rect.top() + view_tabs::header_height(ui, tabs.len()));
        let menu = view_tabs::ViewTabs {
            pictures_of: state.run_with_separate_pictures(),
            ..view_tabs::ViewTabs::new(state.lab().names(), tabs, OUTCOME_TAB_ID)
        };
        menu.show(ui, head, "", actions);

        let body = body.shrink2(vec2(spacing::WIDE_GAP, spacing::TIGHT_GAP));
        let ui = &mut ui.new_child(UiBuilder::new().id_salt("outcome").max_rect(body));
        if self.shows_diagram && self.show_diagram(ui, state, actions).is_some() {
            return;
        }
        widgets::scroll_with_bar_in_margin(ui, ScrollArea::vertical().auto_shrink(false), |ui| {
            ui.set_max_width(ui.available_width().min(MAX_TEXT_WIDTH));
            self.show_text(ui, state, true, actions);
        });
    }

    fn show_diagram(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) -> Option<()> {
        let scene = state.outcome()?.scene.as_ref()?;
        let FigureContent::Messages(spec) = &scene.figures.first()?.content else { return None };
        self.shows_diagram = !widgets::text_link(ui, "Back to the text").clicked();

        let rect = ui.available_rect_before_wrap();
        actions.extend(self.diagram.show(ui, rect, &state.playback, spec, &scene.marks, &state.selection));
        Some(())
    }

    fn show_text(&mut self, ui: &mut Ui, state: &State, offers_diagram: bool, actions: &mut Vec<Action>) {
        let Some(outcome) = state.outcome() else {
            ui.label(theme::secondary_text(ui, "Play on past the fault to see what it does."));
            return;
        };

        widgets::heading(ui, 2, theme::title_text(bind_units(&outcome.headline)));
        if !outcome.details.is_empty() {
            ui.label(theme::secondary_text(ui, bind_units(&outcome.details.join("\n"))));
        }
        ui.add_space(spacing::TIGHT_GAP);
        show_steps(ui, state, outcome, actions);
        ui.add_space(spacing::STANDARD_GAP);
        show_what_saved_it(ui, state, actions);
        if outcome.impact.disruption.is_some() {
            ui.label(theme::secondary_text(ui, drawing::requests::KEY));
        }

        if drawing::raster::is_export(ui.ctx()) {
            return;
        }
        ui.horizontal_wrapped(|ui| {
            ui.spacing_mut().item_spacing.x = spacing::WIDE_GAP;
            let is_violated =
                matches!(outcome.consistency, Consistency::Violated { .. } | Consistency::ViolatedEarlier);
            if is_violated && widgets::text_link(ui, "Why did it go wrong?").clicked() {
                actions.push(Action::ShowTab(SidePanelTab::Verdict));
            }
            if offers_diagram
                && outcome.scene.is_some()
                && widgets::text_link(ui, "Show on a diagram").clicked()
            {
                self.shows_diagram = true;
            }
            if state.assignment.is_some() {
                return;
            }
            if widgets::text_link(ui, "Try it on other systems").clicked() {
                actions.push(Action::TryFaultOnOtherSystems);
            }
            if widgets::text_link(ui, "What else can go wrong?").clicked() {
                actions.extend(actions::BREAK_IT);
            }
        });
    }
}

fn show_steps(ui: &mut Ui, state: &State, outcome: &Outcome, actions: &mut Vec<Action>) {
    let is_rewound = state.playback.is_showing_past();
    let current =
        current_step(&state.playback, outcome.steps.iter().map(|step| step.moment)).filter(|_| is_rewound);
    let marks = outcome.scene.as_ref().map_or(&[][..], |scene| &scene.marks);

    ui.scope(|ui| {
        ui.spacing_mut().item_spacing.y = 0.0;
        for (index, step) in outcome.steps.iter().enumerate() {
            let text = bind_units(&plain(&step.text));
            let Some(mark) = marks.iter().find(|mark| mark.index == index) else {
                ui.label(theme::secondary_text(ui, text));
                continue;
            };
            let row = widgets::marked_step_row(ui, mark, current == Some(index), &text);
            if row.on_hover_text(format!("Jump to {}", step.at)).clicked() {
                actions.push(Action::Seek(step.moment));
            }
        }
    });
}

fn show_what_saved_it(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let Some((result, lesson)) = state.near_miss() else { return };
    let Some(near_miss) = &result.found else {
        if let Some(sentence) = result.describe_absence() {
            ui.label(theme::secondary_text(ui, sentence));
        }
        return;
    };

    theme::card_frame(ui).show(ui, |ui| {
        ui.set_min_width(ui.available_width());
        widgets::heading(
            ui,
            3,
            theme::heading_text(format!("What saved it: {}", plain(&near_miss.safeguard))),
        );
        ui.label(theme::body_text(bind_units(&plain(&near_miss.sentence))));

        ui.horizontal_wrapped(|ui| {
            ui.spacing_mut().item_spacing.x = spacing::WIDE_GAP;
            if widgets::text_link(ui, "See both side by side").clicked() {
                actions.extend(compare_with(near_miss));
            }
            if let Some(lesson) = lesson
                && widgets::wrapped_link(ui, &format!("Lesson: {}", lesson.title)).clicked()
            {
                actions.push(Action::Lesson(LessonAction::Begin(lesson.id.clone())));
            }
        });
    });
    ui.add_space(spacing::TIGHT_GAP);
}

fn compare_with(near_miss: &NearMiss) -> [Action; 2] {
    [ComparisonAction::Compare(near_miss_variation(near_miss)), ComparisonAction::ToDifference(near_miss.at)]
        .map(Action::Comparison)
}
