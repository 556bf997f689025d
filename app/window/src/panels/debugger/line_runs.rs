//! The times that a line ran.

use actions::Action;
use actions::text_format::format_count_with_noun;
use actions::{CodeAction, DebugAction};
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::{Key, Label, Popup, ProgressBar, ScrollArea, Ui, accesskit};
use run::debug::{LineRun, LineRuns, Position, SkipReason, SourceLine};
use sim::ActorId;
use state::State;
use state::debugger::questions::line_runs::LineQuestion;
use state::debugger::stepping::Handler;

use super::wording::{describe_event, format_values, line_title, source_text};

const MIN_VISIBLE_RUNS: usize = 3;
/// The number of lines over which the values of one run may wrap.
const MAX_LINES_PER_RUN: usize = 3;

#[derive(Default)]
pub(crate) struct LineRunsPane {
    /// The condition as it is being typed, and the line that it is for.
    condition: String,
    line: Option<SourceLine>,
    /// Whether the list has scrolled to the current event since the search was completed.
    has_scrolled: bool,
}

impl LineRunsPane {
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        let Some(question) = &state.debugger.questions.line else {
            ui.label(theme::muted_text(ui, "Click a line number to list every time that the line ran."));
            return;
        };
        // In a short pane, the explanation and the filters scroll away to make room for the list.
        let area = ScrollArea::vertical().id_salt("line").auto_shrink(false).min_scrolled_height(0.0);
        area.show(ui, |ui| self.show_answer(ui, state, question, actions));
    }

    fn show_answer(
        &mut self,
        ui: &mut Ui,
        state: &State,
        question: &LineQuestion,
        actions: &mut Vec<Action>,
    ) {
        ui.spacing_mut().item_spacing.y = spacing::TIGHT_GAP;
        ui.horizontal_top(|ui| {
            widgets::heading(ui, 3, theme::heading_text(line_title(state, question.line)));
            let code = source_text(state, question.line);
            ui.add(
                Label::new(widgets::highlight(&code, state.program_language(), theme::palette(ui))).wrap(),
            );
        });
        if let Some(handler) = state.stepped_handler()
            && let Some(reason) = question.why_skipped_in(handler.event)
        {
            show_skip_reason(ui, state, handler, reason, actions);
        }
        self.show_filters(ui, state, question, actions);
        self.has_scrolled &= question.progress().is_none();
        let summary = match (question.answer(), question.progress()) {
            (Err(error), _) => ui.label(theme::body_text(error.to_string())),
            (Ok(_), Some(share)) => ui.add(ProgressBar::new(share).desired_height(spacing::TIGHT_GAP)),
            (Ok(found), None) => ui.label(theme::secondary_text(ui, summarize(state, question, found))),
        };
        ui.ctx().accesskit_node_builder(summary.id, |node| node.set_live(accesskit::Live::Polite));
        if let Ok(found) = question.answer() {
            let scrolls = question.progress().is_none() && !std::mem::replace(&mut self.has_scrolled, true);
            show_runs(ui, state, &found.runs, scrolls, actions);
        }
    }

    fn show_filters(
        &mut self,
        ui: &mut Ui,
        state: &State,
        question: &LineQuestion,
        actions: &mut Vec<Action>,
    ) {
        let is_new_line = self.line.replace(question.line) != Some(question.line);
        self.has_scrolled &= !is_new_line;
        let mut filter = None;
        ui.horizontal(|ui| {
            let name = |node: Option<ActorId>| node.map_or("All nodes".to_owned(), |it| format!("Only {it}"));
            Popup::menu(&widgets::dropdown_button(ui, &name(question.node), "")).show(|ui| {
                let nodes = state.playback.view().actors.iter().map(|it| it.id).filter(|id| id.is_node());
                for node in [None].into_iter().chain(nodes.map(Some)) {
                    if ui.selectable_label(node == question.node, name(node)).clicked() {
                        filter = Some(node);
                    }
                }
            });
            let field =
                widgets::text_field(ui, &mut self.condition, "Only if … (Python)", "Condition for the runs");
            let is_entered = ui.input(|input| input.key_pressed(Key::Enter));
            if field.lost_focus() && (is_entered || self.condition != question.condition) {
                filter = filter.or(Some(question.node));
            } else if !field.has_focus() {
                self.condition.clone_from(&question.condition);
            }
        });
        if let Some(node) = filter {
            actions.push(CodeAction::FilterLineRuns { node, condition: self.condition.clone() }.into());
        }
    }
}

fn show_skip_reason(
    ui: &mut Ui,
    state: &State,
    handler: &Handler,
    reason: &SkipReason,
    actions: &mut Vec<Action>,
) {
    let (because, step) = match reason {
        SkipReason::Condition(test) => {
            (format!("this line {}:", super::origin::describe_outcome(state, test)), Some(test.step))
        }
        SkipReason::Raised { step } => ("this line raised an exception:".to_owned(), Some(*step)),
        SkipReason::Suspended { step } => ("the handler is waiting here:".to_owned(), Some(*step)),
        SkipReason::NoException { step } => ("this block raised no exception:".to_owned(), Some(*step)),
        SkipReason::ResumedPast { step } => ("the handler resumed past it, here:".to_owned(), Some(*step)),
        SkipReason::Truncated => {
            ui.label(theme::body_text("This event ran too many lines to tell whether this was one of them."));
            return;
        }
        SkipReason::NotCalled(function) => (format!("nothing called {function}."), None),
        SkipReason::NoCode => {
            ui.label(theme::body_text("This line has no code that an event can run."));
            return;
        }
    };
    let event = describe_event(state, handler.event);
    ui.label(theme::body_text(format!("It did not run on {event}, because {because}")));
    let Some((index, step)) = step.and_then(|index| Some((index, handler.step_at(index)?))) else { return };
    let is_current = !handler.has_finished && handler.step == index;
    if widgets::wrapped_code_row(ui, &line_title(state, step.at), &source_text(state, step.at), is_current)
        .clicked()
    {
        actions.push(DebugAction::GoTo(handler.position_of(index)).into());
    }
    let values = if let SkipReason::Condition(test) = reason { &test.values } else { &step.values };
    if !values.is_empty() {
        let text = theme::mono_text(format_values(values).join(", ")).color(theme::palette(ui).soft);
        widgets::indented_label(ui, spacing::TIGHT_GAP, text);
        ui.add_space(spacing::TIGHT_GAP);
    }
}

fn summarize(state: &State, question: &LineQuestion, found: &LineRuns) -> String {
    let until = state.playback.latest_simulated_moment().at;
    let is_filtered = question.node.is_some() || !question.condition.trim().is_empty();
    let listed = found.runs.len() as u64;
    let runs = format_count_with_noun(listed, if is_filtered { "matching run" } else { "run" });
    match (listed, found.omitted) {
        (0, _) if !is_filtered => format!("It has not run on any node up to {until}."),
        (_, 0) => format!("{runs} up to {until}"),
        _ => format!("These are the first {runs}. Use a filter to find later ones."),
    }
}

fn show_runs(
    ui: &mut Ui,
    state: &State,
    runs: &[LineRun],
    scrolls_to_current: bool,
    actions: &mut Vec<Action>,
) {
    let current = state.debug_position();
    let describe =
        |run: &LineRun| (format!("{}, {}", run.at, run.actor), format_values(&run.values).join(", "));
    // Only the visible rows are laid out, so all have the height of the longest.
    let length =
        |run: &&LineRun| run.values.iter().map(|it| it.expression.len() + it.preview.len()).sum::<usize>();
    let Some((place, values)) = runs.iter().max_by_key(length).map(describe) else { return };
    let lines = widgets::code_row_lines(ui, &place, &values, MAX_LINES_PER_RUN);
    let height = widgets::code_row_height(ui, lines);
    let min_height = runs.len().min(MIN_VISIBLE_RUNS) as f32 * height;
    ui.spacing_mut().item_spacing.y = 0.0;
    let mut area = ScrollArea::vertical().id_salt("runs").auto_shrink(false).min_scrolled_height(min_height);
    if scrolls_to_current {
        let earlier = runs.partition_point(|run| current.is_some_and(|it| run.position.event < it.event));
        let hidden = (earlier + MIN_VISIBLE_RUNS - 1).min(runs.len()) as f32 * height
            - ui.available_height().max(min_height);
        area = area.vertical_scroll_offset(hidden.max(0.0));
    }
    let is_current =
        |run: Position| current.is_some_and(|it| it == run || it == Position { step: None, ..run });
    area.show_rows(ui, height, runs.len(), |ui, visible| {
        for run in &runs[visible] {
            let (place, values) = describe(run);
            if widgets::code_row(ui, &place, &values, lines, is_current(run.position)).clicked() {
                actions.push(DebugAction::GoTo(run.position).into());
            }
        }
    });
}
