//! The lesson panel: the learner's progress, the step's text, its question, what it is waiting for and the terms it uses.
//!
//! Each step has one primary action at a time, whose button stays in view however long the text is.

use actions::command::MenuCommand;
use actions::icon::Icon;
use actions::text_format::format_count_with_noun;
use actions::{Action, LessonAction, RunEdit};
use drawing::icons;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::style::ScrollAnimation;
use eframe::egui::{Align, Id, Label, Layout, Response, ScrollArea, Sense, Ui, vec2};
use lessons::condition::ConditionEventWindow;
use lessons::format::prose::{Paragraph, RenderedProseSpan};
use lessons::scene::{MarkedPhrase, Passage};
use lessons::session::{AnswerFeedback, Departure, LearnerAnswer};
use lessons::{HintKind, StepPhase};
use run::sorting::SharedSort;
use state::State;
use state::learning::lesson::ActiveLesson;
use state::learning::study::Status;
use state::pages::core_course;

use super::announcement::{Announcement, Part};
use super::keyboard_focus::{
    focus_on_first_tab_press, hold_focus_while_waiting, request_focus_after_keyboard_press,
};
use super::notice::{self, Reminder};
use super::prose::{self, Link, ProseStyle};
use super::task::{self, Goal};
use super::{
    ending, exercise, node_exercise, notes, pointing, recap, review, shopping_lists, step_dots, terms,
};

/// The height of the lesson panel, in points, below which it uses a compact layout that shows only the essentials.
const COMPACT_PANEL_HEIGHT_THRESHOLD: f32 = 440.0;

/// Shows the desktop's left column: the step's text, the primary button, and a footer with Leave, Back and Skip.
pub fn show_lesson_panel(
    ui: &mut Ui,
    state: &State,
    active_lesson: &ActiveLesson,
    actions: &mut Vec<Action>,
) {
    review::show_way_back(ui, state, actions);
    if let Some(reading) = &active_lesson.reading {
        return notes::show_page(ui, state, reading, actions);
    }
    if let Some(harm) = active_lesson.shown_harm() {
        return node_exercise::show_harm(ui, harm, actions);
    }
    let whole = ui.available_height();
    let is_compact = whole < COMPACT_PANEL_HEIGHT_THRESHOLD;
    let mut renderer = LessonStepRenderer::new(ui, state, active_lesson, is_compact);
    if is_compact {
        renderer.show(ui, whole, true, actions);
    } else {
        let height = whole - theme::control_height(ui) - spacing::STANDARD_GAP;
        ui.allocate_ui(vec2(ui.available_width(), height), |ui| {
            ui.set_min_height(height);
            renderer.show(ui, height, true, actions);
        });
        renderer.show_footer(ui, actions);
    }
    renderer.announce(ui);
}

/// Shows the lesson in the phone layout's bottom sheet. The title is omitted because the top bar shows it.
pub fn show_lesson_in_bottom_sheet(
    ui: &mut Ui,
    state: &State,
    active_lesson: &ActiveLesson,
    actions: &mut Vec<Action>,
) {
    review::show_way_back(ui, state, actions);
    if let Some(reading) = &active_lesson.reading {
        return notes::show_page(ui, state, reading, actions);
    }
    if let Some(harm) = active_lesson.shown_harm() {
        return node_exercise::show_harm(ui, harm, actions);
    }
    let height = ui.available_height();
    let mut renderer = LessonStepRenderer::new(ui, state, active_lesson, true);
    renderer.show(ui, height, false, actions);
    renderer.announce(ui);
}

/// Returns the height that a phone's bottom sheet needs to show the whole lesson step, in points. A step's content changes as it
/// moves through its [`StepPhase`]s, so this is the largest height measured so far. Returns `None` before the step is first
/// painted.
pub fn needed_bottom_sheet_height(ui: &Ui, active_lesson: &ActiveLesson) -> Option<f32> {
    if let Some(reading) = &active_lesson.reading {
        // A note takes all the height that it can get, unless there is a run to look at.
        return reading.shown_block.is_none().then_some(f32::MAX);
    }
    if active_lesson.shown_harm().is_some() {
        return None;
    }
    let phases = 0..=phase_ordinal(active_lesson.phase());
    ui.data(|data| {
        phases
            .filter_map(|phase| data.get_temp(bottom_sheet_height_id(active_lesson, phase)))
            .reduce(f32::max)
    })
}

fn bottom_sheet_height_id(active_lesson: &ActiveLesson, phase: u8) -> Id {
    Id::unique(("lesson height", active_lesson.lesson_id(), active_lesson.step_index(), phase))
}

fn phase_ordinal(phase: StepPhase) -> u8 {
    match phase {
        StepPhase::AutoPlaying => 0,
        StepPhase::AwaitingPrediction => 1,
        StepPhase::AwaitingLearnerAction => 2,
        StepPhase::Done => 3,
    }
}

/// Returns the lesson's position in the core course or else on its learning path, such as `Getting started · Lesson 2 of 3`.
/// The text is empty if the lesson is on no path.
fn learning_path_position_text(active_lesson: &ActiveLesson) -> String {
    let lesson = active_lesson.lesson();
    if let Some(position) = core_course::position(lesson) {
        return position;
    }
    let path = lessons::lessons_on_learning_path(&lesson.path);
    let title = state::pages::home::learning_path_title(&lesson.path);
    match path.iter().position(|other| other.id == lesson.id) {
        // No-break spaces keep the position on one line when a long title wraps.
        Some(index) => format!("{title} · Lesson\u{a0}{}\u{a0}of\u{a0}{}", index + 1, path.len()),
        // An imported lesson.
        None if lesson.path.is_empty() => String::new(),
        None => format!("{title} · {}", lesson.number),
    }
}

/// Draws the current step of the open lesson.
struct LessonStepRenderer<'a> {
    state: &'a State,
    active_lesson: &'a ActiveLesson,
    /// Whether to use the layout for phones and short panels, which omits secondary text and puts Back and Skip in the same row
    /// as the primary button.
    is_compact: bool,
    style: ProseStyle,
    marked_phrases: Vec<MarkedPhrase>,
    announcement: Announcement,
    /// The goal of a step that the learner solves by hand.
    goal: Option<Goal>,
    /// Why the step's text does not apply to the run on screen, if it does not.
    departure: Option<Departure>,
    /// Whether the step's exercise is below its text, and not beside it.
    includes_exercise: bool,
    /// Whether the step or its phase changed in this frame.
    is_new_page: bool,
}

impl<'a> LessonStepRenderer<'a> {
    fn new(ui: &Ui, state: &'a State, active_lesson: &'a ActiveLesson, is_compact: bool) -> Self {
        Self {
            state,
            active_lesson,
            is_compact,
            style: ProseStyle::reading(ui, is_compact),
            marked_phrases: active_lesson.session().marked_phrases(&state.playback),
            announcement: Announcement::default(),
            goal: Goal::of(ui, state, active_lesson),
            departure: active_lesson.session().departure(&state.playback),
            includes_exercise: false,
            is_new_page: false,
        }
    }

    fn announce(self, ui: &Ui) {
        let step = Id::unique((self.active_lesson.lesson_id(), self.active_lesson.step_index()));
        self.announcement.speak(ui, step, phase_ordinal(self.active_lesson.phase()));
    }

    /// Whether the primary button is "Continue" and is in the footer, where it stays put from step to step. A beginner finds it
    /// more easily below the text.
    fn continues_from_footer(&self) -> bool {
        let is_between_steps =
            self.active_lesson.phase() == StepPhase::Done && !self.active_lesson.session().is_finished();
        is_between_steps && !self.is_compact && !self.state.is_beginner_mode()
    }

    fn show(&mut self, ui: &mut Ui, available_height: f32, shows_header: bool, actions: &mut Vec<Action>) {
        let active_lesson = self.active_lesson;
        // Only a column, which has the header, has the exercise beside it.
        self.includes_exercise = !shows_header;
        let reminder = Reminder::of(self.state, active_lesson);
        let row = if self.continues_from_footer() { 0.0 } else { theme::control_height(ui) }
            + reminder.as_ref().map_or(0.0, |reminder| reminder.height(ui))
            + spacing::STANDARD_GAP;
        let id = bottom_sheet_height_id(active_lesson, phase_ordinal(active_lesson.phase()));
        let mut area = ScrollArea::vertical().id_salt(id);
        // Scroll to the top whenever the step or phase changes, even when returning to an earlier one.
        let page = Id::unique("lesson page");
        let contents = (id, active_lesson.is_score_shown, self.departure);
        self.is_new_page = ui.data_mut(|data| data.get_temp(page)) != Some(contents);
        if self.is_new_page {
            ui.data_mut(|data| data.insert_temp(page, contents));
            area = area.vertical_scroll_offset(0.0);
        }
        let area = area.max_height((available_height - row).max(40.0)).auto_shrink([false, true]);
        let text_size = widgets::scroll_with_bar_in_margin(ui, area, |ui| {
            if shows_header {
                self.show_header(ui, actions);
            }
            self.show_step_text(ui, actions);
        });
        let height = review::way_back_height(ui, self.state) + text_size.y + row + spacing::STANDARD_GAP;
        ui.data_mut(|data| data.insert_temp(id, height));
        if let Some(reminder) = reminder {
            reminder.show(ui, &mut self.announcement, actions);
        }
        ui.add_space(spacing::TIGHT_GAP);
        if self.is_compact {
            // Back and Skip share a row with the primary button.
            ui.horizontal(|ui| {
                if active_lesson.step_index() > 0
                    && widgets::icon_button(ui, Icon::ChevronLeft, "Back", "").clicked()
                {
                    actions.push(Action::Lesson(LessonAction::PreviousStep));
                }
                ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
                    show_skip_button(ui, active_lesson, actions);
                    ui.with_layout(Layout::left_to_right(Align::Center), |ui| {
                        self.show_primary_button_or_status(ui, actions)
                    });
                });
            });
        } else if !self.continues_from_footer() {
            self.show_primary_button_or_status(ui, actions);
        }
    }

    /// Shows the buttons Leave, Back, Skip and Continue. Skip is not in Continue's place, where a double click would hit both.
    fn show_footer(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        ui.horizontal(|ui| {
            if widgets::icon_button(ui, Icon::Close, "Leave the lesson", "").clicked() {
                actions.push(Action::Lesson(LessonAction::CloseLesson));
            }
            show_back_button(ui, self.active_lesson, actions);
            show_skip_button(ui, self.active_lesson, actions);

            if self.continues_from_footer() {
                ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
                    self.show_primary_button_or_status(ui, actions)
                });
            }
        });
    }

    fn show_header(&self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let (lesson, active_lesson) = (self.active_lesson.lesson(), self.active_lesson);
        if !self.is_compact {
            let place = learning_path_position_text(active_lesson);
            if !place.is_empty() {
                ui.label(theme::uppercase_label_text(ui, &place));
            }
            widgets::heading(ui, 2, theme::subtitle_text(lesson.title.as_str()));
            step_dots::show(ui, self.state, active_lesson, actions);
            ui.add_space(spacing::WIDE_GAP);
            return;
        }
        let line = vec2(ui.available_width(), spacing::ROW_HEIGHT);
        ui.allocate_ui_with_layout(line, Layout::right_to_left(Align::Center), |ui| {
            step_dots::show_menu_and_title(ui, self.state, active_lesson, actions)
        });
    }

    fn show_step_text(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let Self { state, active_lesson, is_compact, .. } = *self;
        if recap::is_learning_path_summary_shown(ui, active_lesson) {
            // A learner who returns to a finished review sees their last score.
            if state.saved.has_finished_lesson(active_lesson.lesson_id())
                && review::show_score(ui, state, active_lesson.lesson(), actions).is_some()
            {
                show_divider(ui);
            }
            return recap::show_learning_path_summary(ui, active_lesson.lesson(), actions);
        }
        if active_lesson.is_score_shown {
            let score = review::show_score(ui, state, active_lesson.lesson(), actions);
            self.announcement.add(Part::Score, score.unwrap_or_default());
            self.show_takeaway(ui, actions);
            return ending::show(ui, &state.saved, active_lesson, actions);
        }
        let phase = active_lesson.phase();
        let has_marks = self.marked_phrases.iter().any(|phrase| matches!(phrase.passage, Passage::Intro(_)));
        // Until the goal is reached, a button's commands can also be given by hand.
        let is_by_hand =
            phase == StepPhase::AwaitingLearnerAction && !active_lesson.current_step().button.is_empty();
        let shows_intro = match phase {
            _ if self.departure.is_some() => is_by_hand,
            // While the run plays towards an outcome, hide the text that describes that outcome.
            StepPhase::AutoPlaying => active_lesson.session().current_step_status_message().is_none(),
            StepPhase::AwaitingPrediction => true,
            // On a phone, the figure needs the room once the learner is at work, and the goal sums up the text.
            StepPhase::AwaitingLearnerAction => {
                let is_at_work = self.goal.as_ref().is_some_and(|goal| goal.has_begun);
                !(is_compact && is_at_work && active_lesson.current_step().goal.is_some())
            }
            // The compact and plain layouts hide instructions that have been carried out, unless the figure has their letters.
            StepPhase::Done => has_marks || !is_compact && !state.is_beginner_mode(),
        };

        let title = &active_lesson.current_step().title;
        let position =
            format!("Step {} of {}", active_lesson.step_index() + 1, active_lesson.lesson().steps.len());
        self.announcement.add(Part::Title, format!("{position}: {title}"));
        // When space is short, a question or its answer matters more than the title.
        let has_answer = phase == StepPhase::Done && active_lesson.session().current_answer().is_some();
        if !(is_compact && (phase == StepPhase::AwaitingPrediction || has_answer || self.departure.is_some()))
        {
            let text = if is_compact { theme::subtitle_text(title) } else { theme::title_text(title) };
            let heading = widgets::heading(ui, 3, text);
            ui.ctx().accesskit_node_builder(heading.id, |node| node.set_description(position));
            ui.add_space(if is_compact { 0.0 } else { spacing::TIGHT_GAP });
        }

        if let Some(departure) = self.departure {
            notice::show_departure(ui, departure, self.style, &mut self.announcement, actions);
        }
        if shows_intro {
            let style = self.style.muted_if(phase == StepPhase::Done);
            for (index, spans) in active_lesson.session().render_intro(&state.playback).iter().enumerate() {
                self.show_passage(ui, Passage::Intro(index), spans, style, actions);
            }
        }
        if let Some(shown) = state.shown_exercise().filter(|_| self.includes_exercise) {
            // Once the step is done, “Continue” has the place that the sheet keeps for “Check”.
            let show = if phase == StepPhase::Done { exercise::show } else { exercise::show_in_sheet };
            show(ui, shown, actions);
        }
        if self.departure.is_some() && !is_by_hand {
            return self.show_end_if_finished(ui, actions);
        }

        // A finished step opens at its outcome, which begins with the question that it answers.
        if phase == StepPhase::Done && (shows_intro || !is_compact) {
            show_divider(ui);
            // An outcome that begins high up is in view already, and a short scroll would only cut the lesson's title.
            let is_high_up = !is_compact && ui.cursor().top() < ui.clip_rect().center().y;
            if self.is_new_page && shows_intro && !is_high_up {
                ui.scroll_to_cursor_animation(Some(Align::TOP), ScrollAnimation::none());
            }
        }
        if let Some(prediction) = &active_lesson.current_step().predict
            && active_lesson.session().current_answer().is_some()
            && !is_compact
        {
            ui.label(self.style.muted_if(true).text(ui, &prediction.question, FontWeight::Regular));
        }

        match phase {
            StepPhase::AutoPlaying => {}
            StepPhase::AwaitingPrediction => {
                self.show_prediction_question(ui, actions);
                // In a short window, a list that ends between two choices would look complete.
                if self.is_new_page && !is_compact {
                    ui.scroll_to_cursor_animation(None, ScrollAnimation::none());
                }
            }
            StepPhase::AwaitingLearnerAction => self.show_task_and_hints(ui, actions),
            StepPhase::Done => self.show_step_outcome(ui, actions),
        }

        crate::panels::workbench::moves::show_played_moves(ui, state, actions);

        if active_lesson.lesson().is_review_lesson() {
            recap::show_learning_path_summary_toggle(ui, active_lesson);
        } else if !state.is_beginner_mode() {
            terms::show(ui, &state.playback, active_lesson);
        }
    }

    /// Shows one of the step's paragraphs with its marks, and announces it, followed by what they point at.
    fn show_passage(
        &mut self,
        ui: &mut Ui,
        passage: Passage,
        spans: &[RenderedProseSpan],
        style: ProseStyle,
        actions: &mut Vec<Action>,
    ) {
        let phrases = self.marked_phrases.iter().filter(|phrase| phrase.passage == passage);
        let links = phrases.map(|MarkedPhrase { spans, mark, .. }| Link {
            spans: spans.clone(),
            mark: Some(mark),
            moment: mark.moment,
        });
        let mut links: Vec<Link<'_>> = links.collect();
        links.order_by(|link| link.spans.start);
        actions.extend(prose::show_linked_paragraph(ui, spans, &links, style).map(Action::Seek));

        self.announcement.add(Part::Text(passage), prose::plain_text(ui, spans));
        // A mark's target can still change while the run plays.
        if !self.state.pace.is_playing() || self.active_lesson.phase() == StepPhase::Done {
            for mark in links.iter().filter_map(|link| link.mark) {
                let text =
                    format!("Mark {}, “{}”, points at: {}", mark.letter(), mark.phrase, mark.description);
                self.announcement.add(Part::Mark(mark.index), text);
            }
        }
    }

    fn show_prediction_question(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let Self { active_lesson, is_compact, style, .. } = *self;
        let Some(prediction) = &active_lesson.current_step().predict else { return };
        self.announcement.add(Part::Question, &prediction.question);
        if !is_compact {
            show_divider(ui);
            ui.label(theme::accent_text(ui, "Predict"));
        }
        ui.label(style.text(ui, &prediction.question, FontWeight::Semibold));
        ui.add_space(if is_compact { 0.0 } else { spacing::TIGHT_GAP });

        let mut order = lessons::check::guessability::choice_display_order(
            active_lesson.lesson(),
            active_lesson.current_step(),
        );
        order.push(prediction.choices.len());
        let in_figure = pointing::show_instruction(ui, self.state, active_lesson, style);
        order.retain(|choice| !in_figure.contains(choice));
        for (position, at) in order.into_iter().enumerate() {
            let text = prediction.choices.get(at).map_or("I am not sure", |choice| &choice.text);
            let is_selected = active_lesson.selected_answer_index() == Some(at);
            let row = widgets::sized_radio_row(ui, is_selected, text, TextSize::Subtitle);
            ui.add_space(if is_compact { 0.0 } else { spacing::TIGHT_GAP });
            if position == 0 && in_figure.is_empty() && active_lesson.selected_answer_index().is_none() {
                focus_on_first_tab_press(ui, &row);
                self.note_focus(&row);
            }
            if is_selected {
                self.announcement.add(Part::Choice(at), format!("You chose “{text}”"));
            }
            if row.clicked() {
                actions.push(Action::Lesson(LessonAction::Choose(at)));
                // After a choice made with the keyboard, move the focus to the primary button.
                request_focus_after_keyboard_press(ui, &row);
            }
        }
    }

    fn note_focus(&mut self, control: &Response) {
        if control.has_focus() {
            self.announcement.focused_control = Some(control.id);
        }
    }

    fn show_task_and_hints(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let active_lesson = self.active_lesson;
        if let Some(told) = format_learner_prediction(active_lesson) {
            ui.label(self.style.text(ui, &told, FontWeight::Medium));
        }
        if active_lesson
            .attempt
            .as_ref()
            .is_some_and(|it| matches!(it.status, Status::Wrong(_) | Status::Revealed))
        {
            review::show_revisit_link(ui, active_lesson.current_step(), actions);
        }
        if let Some(goal) = &self.goal {
            if !self.is_compact {
                show_divider(ui);
            }
            goal.show_open(ui, self.style, &mut self.announcement, actions);
            // Below a long text, the controls would be out of sight. A phone's sheet grows for them, and opens at the title.
            if self.is_new_page && !self.is_compact {
                ui.scroll_to_cursor_animation(None, ScrollAnimation::none());
            }
        }
        let has_button = !active_lesson.current_step().button.is_empty();
        self.show_saved_program_links(ui, actions);
        let mut lists = Vec::new();
        // Hints without a delay are the step's specification. The others wait until the learner asks.
        let session = active_lesson.session();
        let is_useful = |hint: &&HintKind| !has_button || **hint != HintKind::OfferSolution;
        let hints = Vec::from_iter(session.due_hints(sim::Span(u64::MAX)).filter(is_useful));
        let id = Id::unique(("hints shown", active_lesson.lesson_id(), active_lesson.step_index()));
        let asked_for: usize = ui.data(|data| data.get_temp(id)).unwrap_or(0);
        let is_asked_for =
            |index: usize| index < session.due_hints(sim::Span::ZERO).filter(is_useful).count() + asked_for;
        for (index, hint) in hints.into_iter().enumerate() {
            if !is_asked_for(index) {
                if widgets::text_link(ui, if asked_for == 0 { "Show a hint" } else { "Show another hint" })
                    .clicked()
                {
                    ui.data_mut(|data| data.insert_temp(id, asked_for + 1));
                }
                break;
            }
            match hint {
                HintKind::Words(words) => match words.split_once('\n') {
                    Some(list) => lists.push(list),
                    None => {
                        let text = self.show_hint_paragraph(ui, words, ProseStyle::REFERENCE.muted_if(true));
                        self.announcement.add(Part::Hint(index), text);
                    }
                },
                HintKind::Point(name) => {
                    let text = format!("Look for “{name}”.");
                    ui.label(theme::muted_text(ui, &text));
                    self.announcement.add(Part::Hint(index), text);
                }
                HintKind::OfferSolution => {
                    if Button::secondary("Do it for me").show(ui).clicked() {
                        actions.push(Action::Lesson(LessonAction::PerformStepAutomatically));
                    }
                }
            }
        }
        let has_begun = !active_lesson.session().is_run_unchanged_this_step(&self.state.playback);
        let is_challenge =
            active_lesson.session().base_run_for_testing_program(self.state.playback.run()).is_some();
        if !has_button
            && !is_challenge
            && !active_lesson.current_step().has_controls()
            && !active_lesson.current_step().offers_handles()
            && !self.state.playback.is_taking_moves()
            && !self.state.is_scene_draggable()
            && has_begun
            && !self.state.pace.is_playing()
            && !self.state.is_playback_at_end()
        {
            ui.label(theme::secondary_text(
                ui,
                "The run is paused. Make your next move, or press Play to see what happens.",
            ));
        }
        let tip = "Rewind to the start of this step. Your attempt is kept as a branch.";
        if self.goal.is_none()
            && !self.state.is_beginner_mode()
            && !active_lesson.session().is_solution_playback_in_progress()
            && has_begun
            && widgets::text_link(ui, "Restart this step").on_hover_text(tip).clicked()
        {
            actions.push(Action::Lesson(LessonAction::RestartStep));
        }
        // Specifications are long, so they come last and leave the hints in view.
        for (title, items) in lists {
            widgets::full_width_separator(ui);
            ui.label(theme::heading_text(title));
            for item in items.lines() {
                self.show_hint_paragraph(ui, item, ProseStyle::REFERENCE);
            }
        }
    }

    /// Shows one paragraph of a hint, with its code and bold spans formatted. Returns its words.
    fn show_hint_paragraph(&self, ui: &mut Ui, text: &str, style: ProseStyle) -> String {
        let spans = Paragraph::parse(text).map_or_else(
            |_| vec![RenderedProseSpan::Plain(text.to_owned())],
            |paragraph| paragraph.render(&self.state.playback, ConditionEventWindow::default()),
        );
        prose::show_styled_paragraph(ui, &spans, style);
        prose::plain_text(ui, &spans)
    }

    /// Shows links that load another program in a programming lesson: the learner's program from the previous stage, the lesson's
    /// starter program, or an earlier draft. On a step that supplies a starter program, may also say which program is in use.
    fn show_saved_program_links(&self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let Self { state, active_lesson, .. } = *self;
        let mut offer = |ui: &mut Ui, label: &str, program: &str| {
            if state.program_text() != Some(program) && widgets::wrapped_link(ui, label).clicked() {
                actions.push(Action::Edit(RunEdit::Code(program.to_owned())));
            }
        };
        if active_lesson.current_step().step_supplying_starting_program(active_lesson.lesson()).is_some() {
            let starter = active_lesson.session().run_at_step_start().and_then(|run| run.parameters.code());
            match (state.program_from_previous_step(), state.saved_program_draft()) {
                (Some(own), None) if state.program_text() == Some(own) => {
                    ui.label(theme::secondary_text(ui, "You are continuing with your own program."));
                    if let Some(starter) = starter {
                        offer(ui, "Use our program instead", starter.text());
                    }
                }
                (Some(own), _) => offer(ui, "Load my previous stage's program", own),
                (None, None) => {
                    ui.label(theme::secondary_text(
                        ui,
                        "You have no saved program to continue, so you start with ours.",
                    ));
                }
                (None, Some(_)) => {}
            }
        }
        for draft in state.earlier_drafts() {
            offer(ui, &crate::panels::code::earlier_draft_label(state, draft), draft);
        }
    }

    fn show_step_outcome(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let Self { state, active_lesson, .. } = *self;
        // A link to a finished step skips it too.
        let is_done_before = state.saved.is_step_done(active_lesson.lesson(), active_lesson.step_index());
        if active_lesson.is_step_skipped && !is_done_before {
            let text = "This step was completed for you, so it does not count as done.";
            ui.label(theme::secondary_text(ui, text));
            self.announcement.add(Part::Skipped, text);
        }

        if let Some(goal) = self.goal.as_ref().filter(|_| !active_lesson.is_step_skipped) {
            goal.show_success(ui, self.style, &mut self.announcement);
        }

        let survived = state.playback.violation_free_search_run_count();
        if let Some(feedback) = active_lesson.answer_feedback(&state.playback) {
            self.show_feedback(ui, &feedback, actions);
        } else if survived > 0 && state.is_program_challenge() && !active_lesson.is_step_skipped {
            let subject = match state.editor_text() {
                edited if edited != state.program_text() => "An earlier version of the program",
                _ if state.is_work_from_link() => "The link's program",
                _ => "Your program",
            };
            let passed = format!("{subject} passed {}", format_count_with_noun(survived, "trial"));
            widgets::verdict_heading(ui, actions::verdict::Verdict::Holds, &passed);
            self.announcement.add(Part::Outcome, passed);
        }
        for spans in active_lesson.session().render_closing_text(&state.playback) {
            self.show_passage(ui, Passage::Closing, &spans, self.style, actions);
        }

        let lists = state.shopping_lists();
        if !lists.is_empty() {
            self.announcement.add(
                Part::Lists,
                Vec::from_iter(lists.iter().map(shopping_lists::accessible_text)).join(". "),
            );
        }

        notes::show_links(ui, active_lesson, actions);
        self.show_end_if_finished(ui, actions);
    }

    fn show_end_if_finished(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let Self { state, active_lesson, .. } = *self;
        if active_lesson.session().is_finished() && !active_lesson.lesson().is_review_lesson() {
            self.show_takeaway(ui, actions);
            ending::show(ui, &state.saved, active_lesson, actions);
        }
    }

    /// Shows whether the learner's answer was correct, and the reply to it.
    fn show_feedback(&mut self, ui: &mut Ui, feedback: &AnswerFeedback, actions: &mut Vec<Action>) {
        let Self { state, active_lesson, style, .. } = *self;
        // A question about another system has a fixed answer, which does not come from the run.
        let predict = active_lesson.current_step().predict.as_ref();
        let is_about_run = predict.is_some_and(|asked| asked.choices.iter().all(|choice| !choice.right));
        let truth = format!("{}: {}", if is_about_run { "Result" } else { "Answer" }, feedback.truth);
        let predicted = format!("You predicted “{}”", feedback.chosen);
        let (heading, spoken) = match feedback.right {
            Some(true) => (format!("Correct: {}", feedback.chosen), format!("{predicted}. That is correct.")),
            Some(false) => (predicted.clone(), format!("{predicted}. That is not correct.")),
            None => (truth.clone(), truth.clone()),
        };
        self.show_outcome_heading(ui, feedback.right, &heading);
        self.announcement.add(Part::Prediction, spoken);

        if let Some(choice) = active_lesson.session().explained_choice(&state.playback) {
            self.show_passage(ui, Passage::Reply(choice), &feedback.words, style, actions);
        }
        if let Some(moment) = feedback.see {
            let phrase = [RenderedProseSpan::Plain(format!("See it at {}", moment.at))];
            let link = [Link { spans: 0..1, mark: None, moment: Some(moment) }];
            actions.extend(prose::show_linked_paragraph(ui, &phrase, &link, style).map(Action::Seek));
        }
        // The reply is about the learner's own choice, so the right answer must not come between them.
        if feedback.right == Some(false) && !feedback.truth.is_empty() {
            self.show_outcome_heading(ui, None, &truth);
            self.announcement.add(Part::Outcome, truth);
        }
        if feedback.right != Some(true) {
            review::show_revisit_link(ui, active_lesson.current_step(), actions);
        }
    }

    /// Shows a heading after a tick or a cross, or without either if it does not judge the learner.
    fn show_outcome_heading(&self, ui: &mut Ui, is_success: Option<bool>, text: &str) {
        let palette = theme::palette(ui);
        let text = self.style.text(ui, text, FontWeight::Semibold);
        ui.horizontal_top(|ui| {
            if let Some(is_success) = is_success {
                let (icon, colour) =
                    if is_success { (Icon::Check, palette.holds) } else { (Icon::Close, palette.broken) };
                let (rect, _) = ui
                    .allocate_exact_size(vec2(spacing::ICON_SIZE, spacing::LARGE_ICON_SIZE), Sense::hover());
                icons::paint_icon(ui.painter(), icon, rect.center(), spacing::ICON_SIZE, colour);
            }
            ui.vertical(|ui| widgets::heading(ui, 4, text));
        });
    }

    fn show_takeaway(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let lesson = self.active_lesson.lesson();
        show_divider(ui);
        if self.state.saved.has_finished_lesson(&lesson.id) {
            widgets::verdict_heading(ui, actions::verdict::Verdict::Holds, "Lesson complete");
            self.announcement.add(Part::Complete, "Lesson complete");
        } else if !lesson.is_review_lesson() {
            recap::show_steps_left(ui, &self.state.saved, lesson, actions);
        }
        if !lesson.say.is_empty() {
            ui.label(theme::accent_text(ui, "Takeaway"));
            ui.label(self.style.text(ui, &lesson.say, FontWeight::Medium));
            ui.add_space(spacing::STANDARD_GAP);
            self.announcement.add(Part::Takeaway, format!("Takeaway: {}", lesson.say));
        }
    }

    /// Shows the button that moves the lesson on. If the current step has no such button, shows a status line instead, such as
    /// "The simulation is running" or what the learner must do. If the learner has paused a step that plays by itself, shows
    /// "Resume".
    fn show_primary_button_or_status(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let Self { state, active_lesson, .. } = *self;
        if recap::is_learning_path_summary_shown(ui, active_lesson) {
            return recap::show_learning_path_summary_toggle(ui, active_lesson);
        }
        // The notice has the way back, and a hidden question cannot be answered.
        if self.departure.is_some()
            && matches!(active_lesson.phase(), StepPhase::AutoPlaying | StepPhase::AwaitingPrediction)
        {
            return;
        }

        let Some(main) = active_lesson.main(&state.saved) else {
            if let Some(attempt) = &active_lesson.attempt {
                if self.includes_exercise && !attempt.is_solved() {
                    exercise::show_check_button(ui, actions);
                }
                return;
            }

            let session = active_lesson.session();
            let is_under_way =
                active_lesson.phase() == StepPhase::AutoPlaying || session.is_solution_playback_in_progress();
            if is_under_way && !state.pace.is_playing() && !state.is_playback_at_end() {
                // The learner paused the run.
                if Button::primary("Resume").show(ui).clicked() {
                    actions.push(Action::Menu(MenuCommand::PlayOrPause));
                }
                return;
            }
            if let Some(goal) = self.goal.as_ref().filter(|_| !is_under_way) {
                return goal.show_restart_button(ui, actions);
            }
            // A program's trials do not need the run on screen.
            if state.is_playback_at_end() && !state.is_program_challenge() {
                self.announcement.add(Part::Miss, format!("{} Start again.", task::RUN_ENDED));
                ui.horizontal(|ui| {
                    task::show_restart_button(ui, true, actions);
                    ui.add(Label::new(theme::secondary_text(ui, task::RUN_ENDED)).truncate());
                });
                return;
            }

            let test = state.search.latest_search().filter(|search| search.is_running() && search.is_test());
            let words = match (active_lesson.phase(), session.current_step_status_message()) {
                _ if let Some(test) = test.filter(|test| test.smallest_failing_run().is_none()) => {
                    test.describe_progress()
                }
                (StepPhase::AutoPlaying, Some(meanwhile)) => meanwhile.to_owned(),
                (StepPhase::AutoPlaying, None) => "The simulation is running".to_owned(),
                (_, Some(waiting)) => format!("Waiting for: {waiting}"),
                (_, None) => return,
            };
            let row = widgets::lesson_waiting_hint_row(ui, &words);
            // A line that takes the focus is read out for that reason, and a test's progress changes too often to keep it.
            if !(is_under_way && test.is_none() && hold_focus_while_waiting(ui, &row, &words)) {
                self.announcement.add(Part::Status(phase_ordinal(active_lesson.phase())), words);
            }
            return;
        };
        // A fixed ID lets the button keep the focus from step to step.
        let button = ui.push_id("main", |ui| {
            ui.add_enabled_ui(main.ready, |ui| Button::primary(&main.words).show(ui)).inner
        });
        let button = button.inner;
        if main.ready {
            focus_on_first_tab_press(ui, &button);
            self.note_focus(&button);
        }
        if button.clicked() {
            request_focus_after_keyboard_press(ui, &button);
            actions.push(Action::Lesson(main.ask));
        }
        // The learner can also act manually, so show what the step is waiting for. The compact layout has no room for this.
        if let (false, true, StepPhase::AwaitingLearnerAction, Some(waiting)) = (
            self.is_compact,
            state.pace.is_playing(),
            active_lesson.phase(),
            active_lesson.session().current_step_status_message(),
        ) {
            widgets::lesson_waiting_hint_row(ui, &format!("Waiting for: {waiting}"));
        }
    }
}

/// Returns the text that reminds the learner how they answered the current step's question, such as `Your prediction: ok`.
/// Returns `None` if the step has no question or it is unanswered.
fn format_learner_prediction(active_lesson: &ActiveLesson) -> Option<String> {
    let prediction = active_lesson.current_step().predict.as_ref()?;
    match active_lesson.session().current_answer()? {
        LearnerAnswer::Choice(at) => Some(format!("Your prediction: {}", prediction.choices.get(at)?.text)),
        LearnerAnswer::NotSure => Some("You made no prediction. Watch what happens.".to_owned()),
    }
}

/// Shows a line between two parts of a step, as wide as the text.
fn show_divider(ui: &mut Ui) {
    let (rect, _) = ui.allocate_exact_size(vec2(ui.available_width(), spacing::WIDE_GAP), Sense::hover());
    ui.painter().hline(rect.x_range(), rect.center().y.round(), theme::divider_stroke(ui));
}

fn show_back_button(ui: &mut Ui, active_lesson: &ActiveLesson, actions: &mut Vec<Action>) {
    if active_lesson.step_index() == 0 {
        return;
    }
    if Button::secondary("Back").tooltip("Go to the previous step").show(ui).clicked() {
        actions.push(Action::Lesson(LessonAction::PreviousStep));
    }
}

fn show_skip_button(ui: &mut Ui, active_lesson: &ActiveLesson, actions: &mut Vec<Action>) {
    let is_last = active_lesson.step_index() + 1 >= active_lesson.lesson().steps.len();
    if is_last || active_lesson.phase() == StepPhase::Done {
        return;
    }

    // In a narrow panel, the second click on Continue may still land here.
    let button =
        Button::secondary("Skip").tooltip("Complete this step automatically and show the result").show(ui);
    if button.clicked() && !button.double_clicked() && !button.triple_clicked() {
        actions.push(Action::Lesson(LessonAction::NextStep));
    }
}
