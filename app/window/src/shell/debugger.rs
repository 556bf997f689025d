//! The debugger's layout: the cluster, the answer to the current question, the values and the code. Where they do not all fit, some
//! share an area as tabs.

use actions::command::MenuCommand;
use actions::icon::Icon;
use actions::within::Within;
use actions::{Action, Answer, DebugAction, Pane, SidePanelTab};
use drawing::diagram::DiagramView;
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::{Align, CentralPanel, Frame, Layout, Margin, Panel, Rect, Ui, UiBuilder, vec2};
use run::pictures::scene::FigureContent;
use state::State;

use super::divider::resize_handle_ui;
use super::phone_layout::bottom_bar_ui;
use super::{App, PHONE_BOTTOM_BAR_HEIGHT, WIDE_COLUMN_WIDTH, scrollable_tab_ui, with_clipped_ui};
use crate::panels::debugger::line_runs::LineRunsPane;
use crate::panels::debugger::origin::OriginPane;
use crate::panels::debugger::{failure, stack, values::ValuesPane};
use crate::panels::problems::named_tests;
use crate::panels::workbench::rules::RulesTab;

/// The least size of a window in which the code has a column of its own, in points.
const MIN_SIZE_FOR_CODE_COLUMN: [f32; 2] = [860.0, 500.0];
/// The least width of a window in which a lesson has a column of its own.
const MIN_WIDTH_FOR_LESSON_COLUMN: f32 = 1_240.0;
/// The least width in which the cluster fits beside the answer.
const MIN_WIDTH_FOR_CLUSTER_AND_ANSWER: f32 = 660.0;
/// The least height in which the values fit below the answer.
const MIN_HEIGHT_FOR_TWO_ROWS: f32 = 440.0;
/// Dragging a divider leaves the panes on both sides this much room: `[width, height]`.
const MIN_PANE_SIZE: [f32; 2] = [320.0, 140.0];
/// The code column's share of the width that a lesson leaves.
const CODE_SHARE: f32 = 0.44;
/// The rule card's share of that width.
const RULES_SHARE: f32 = 0.3;
/// The cluster's share of the width that it divides with the answer.
const CLUSTER_SHARE: f32 = 0.44;
/// The values' share of the height above the time bar.
const VALUES_SHARE: f32 = 0.46;
/// The values' share of that height below an enlarged answer.
const VALUES_SHARE_BELOW_LARGE_ANSWER: f32 = 0.25;
/// The answer's share of a phone's height.
const ANSWER_SHARE: f32 = 0.44;
const PANE_MARGIN: f32 = 12.0;

/// The transient state of the debugger's panes.
#[derive(Default)]
pub(super) struct DebuggerPanes {
    values: ValuesPane,
    origin: OriginPane,
    line_runs: LineRunsPane,
    rules: RulesTab,
    messages: DiagramView,
    /// The sizes to which the user has dragged the dividers.
    code_width: Option<f32>,
    /// The second applies while the answer is enlarged.
    values_heights: [Option<f32>; 2],
}

/// What a tab shows.
#[derive(Clone, Copy, PartialEq)]
enum Tab {
    Pane(Pane),
    Answer(Answer),
}

/// Whether there is a program's source or a rule card to show.
fn has_code(state: &State) -> bool {
    state.is_program_editable() || state.program_text().is_none() && state.has_rule_card()
}

/// The answers that have something to show, in a fixed order.
fn answers(state: &State) -> Vec<Answer> {
    let (debugger, tests) = (&state.debugger, Answer::Panel(SidePanelTab::ViolationSearch));
    let candidates = [
        (Answer::Failure, true),
        (tests, state.is_program_editable() && state.has_tests_tab()),
        (
            Answer::Stack,
            state.is_program_editable() && state.program_language() == sim::lab::code::Language::Python,
        ),
        (Answer::History, debugger.values.has_history()),
        (Answer::Origin, debugger.questions.has_origin()),
        (Answer::LineRuns, debugger.questions.has_line_runs()),
    ];
    let listed =
        candidates.into_iter().filter(|(answer, has_content)| *has_content || *answer == debugger.answer);
    let mut answers: Vec<Answer> = listed.map(|(answer, _)| answer).collect();
    if !answers.contains(&debugger.answer) {
        answers.push(debugger.answer);
    }
    answers
}

impl Tab {
    fn title(self, state: &State) -> &'static str {
        match self {
            Self::Pane(Pane::Lesson) => "Lesson",
            Self::Pane(Pane::Messages) => "Diagram",
            Self::Pane(Pane::Cluster) => "Cluster",
            Self::Pane(Pane::Code) if state.is_program_editable() => "Program",
            Self::Pane(Pane::Code) => "Rules",
            Self::Pane(Pane::Values) => "Values",
            Self::Pane(Pane::Answer) => Self::Answer(state.debugger.answer).title(state),
            Self::Answer(Answer::Failure)
                if failure::is_expected(state) || state.debugged_test().is_some() =>
            {
                "Failure"
            }
            Self::Answer(Answer::Failure) => "Verdict",
            Self::Answer(Answer::Stack) => "Locals",
            Self::Answer(Answer::History) => "History",
            Self::Answer(Answer::Origin) => "Origin",
            Self::Answer(Answer::LineRuns) => "Line",
            Self::Answer(Answer::Panel(tab)) => super::side_panel::tab_title(tab, state),
        }
    }
}

impl App {
    /// Shows the whole window in the debugger's layout. Returns the height of its bottom bar.
    pub(super) fn debugger_layout_ui(
        &mut self,
        ui: &mut Ui,
        is_phone: bool,
        actions: &mut Vec<Action>,
    ) -> f32 {
        let size = ui.available_size();
        if size.x < MIN_SIZE_FOR_CODE_COLUMN[0] || size.y < MIN_SIZE_FOR_CODE_COLUMN[1] {
            return self.small_debugger_ui(ui, is_phone, actions);
        }
        self.top_bar_ui(ui, false, actions);
        let has_lesson_column = self.state.lesson.is_some() && size.x >= MIN_WIDTH_FOR_LESSON_COLUMN;
        if has_lesson_column {
            let frame =
                theme::panel_frame(ui).inner_margin(Margin { left: 20, right: 16, top: 20, bottom: 8 });
            let column = Panel::left("lesson").exact_size(WIDE_COLUMN_WIDTH).resizable(false).frame(frame);
            column.show(ui, |ui| self.lesson_column_ui(ui, actions));
        }
        let whole = ui.available_rect_before_wrap();
        let code = has_code(&self.state).then(|| {
            let share = if self.state.is_program_editable() { CODE_SHARE } else { RULES_SHARE };
            let width = self.panel_states.debugger.code_width.unwrap_or(whole.width() * share);
            let width = width.within(MIN_PANE_SIZE[0], whole.width() - MIN_PANE_SIZE[0]).round();
            let column = Panel::right("code").exact_size(width).resizable(false).frame(Frame::new());
            column.show(ui, |ui| ui.expand_to_include_rect(ui.max_rect()));
            whole.with_min_x(whole.right() - width)
        });
        let bar = self.reserve_time_bar(ui);
        let lesson = (self.state.lesson.is_some() && !has_lesson_column).then_some(Pane::Lesson);
        CentralPanel::default().frame(theme::canvas_background_frame(ui)).show(ui, |ui| {
            self.debugger_stage_ui(ui, lesson, actions);
        });
        self.time_bar_ui(ui, bar, actions);
        if let Some(code) = code {
            self.pane_group_ui(ui, code, &[Pane::Code], actions);
            let width = &mut self.panel_states.debugger.code_width;
            resize_handle_ui(ui, "Resize the code", code.with_max_x(code.left()), code.width(), width);
        }
        bar.height()
    }

    /// Shows the cluster and the answer above the values, which need the whole width to put the nodes side by side.
    fn debugger_stage_ui(&mut self, ui: &mut Ui, lesson: Option<Pane>, actions: &mut Vec<Action>) {
        let stage = ui.max_rect();
        let messages = self.state.story_scene().map(|_| Pane::Messages);
        let with_optional =
            |panes: &[Pane]| Vec::from_iter(lesson.into_iter().chain(messages).chain(panes.iter().copied()));
        let is_wide = stage.width() >= MIN_WIDTH_FOR_CLUSTER_AND_ANSWER;
        if is_wide && stage.height() < MIN_HEIGHT_FOR_TWO_ROWS {
            let (left, right) = stage.split_left_right_at_x(stage.center().x.round());
            self.pane_group_ui(ui, left, &with_optional(&[Pane::Values, Pane::Cluster]), actions);
            return self.pane_group_ui(ui, right, &[Pane::Answer], actions);
        }
        let is_large = self.state.debugger.is_answer_large;
        let share = if is_large { VALUES_SHARE_BELOW_LARGE_ANSWER } else { VALUES_SHARE };
        let chosen = self.panel_states.debugger.values_heights[usize::from(is_large)];
        let height = chosen.unwrap_or(stage.height() * share);
        let min_height = MIN_PANE_SIZE[1].min(stage.height() / 2.0);
        let height = height.within(min_height, stage.height() - min_height).round();
        let (upper, lower) = stage.split_top_bottom_at_y(stage.bottom() - height);
        let (answer, panes) = if is_wide && !is_large {
            let edge = (upper.left() + upper.width() * CLUSTER_SHARE).round();
            let (cluster, answer) = upper.split_left_right_at_x(edge);
            self.pane_group_ui(ui, cluster, &with_optional(&[Pane::Cluster]), actions);
            (answer, vec![Pane::Answer])
        } else {
            (upper, with_optional(&[Pane::Cluster, Pane::Answer]))
        };
        self.pane_group_with_toggle_ui(ui, answer, &panes, true, actions);
        self.pane_group_ui(ui, lower, &[Pane::Values], actions);
        let chosen = &mut self.panel_states.debugger.values_heights[usize::from(is_large)];
        resize_handle_ui(ui, "Resize the values", lower.with_max_y(lower.top()), height, chosen);
    }

    /// Shows the answer beside one of the other panes. The values have the whole window until one of them is clicked.
    fn small_debugger_ui(&mut self, ui: &mut Ui, is_phone: bool, actions: &mut Vec<Action>) -> f32 {
        let is_short = super::is_short_landscape(ui.available_size());
        if is_short {
            self.landscape_bar_ui(ui, actions);
        } else {
            self.top_bar_ui(ui, is_phone, actions);
            let frame = Frame::new().fill(theme::palette(ui).raised).inner_margin(Margin::symmetric(16, 0));
            let bar = Panel::bottom("controls").exact_size(PHONE_BOTTOM_BAR_HEIGHT).frame(frame);
            bar.show(ui, |ui| bottom_bar_ui(ui, &self.state, actions));
        }
        CentralPanel::default().frame(theme::canvas_background_frame(ui)).show(ui, |ui| {
            let whole = ui.max_rect();
            let lesson = self.state.lesson.is_some().then_some(Pane::Lesson);
            let code = has_code(&self.state).then_some(Pane::Code);
            let panes: Vec<Pane> =
                lesson.into_iter().chain(code).chain([Pane::Values, Pane::Cluster]).collect();
            let has_answer = !self.state.debugger.was_raised_last(Pane::Values);
            let (first, second) = match is_short {
                _ if !has_answer => (whole, Rect::NOTHING),
                true => whole.split_left_right_at_x(whole.center().x.round()),
                false => {
                    whole.split_top_bottom_at_y((whole.bottom() - whole.height() * ANSWER_SHARE).round())
                }
            };
            let close = Rect::from_min_size(first.min, vec2(first.width(), tab_row_height(ui)));
            self.pane_group_ui(ui, first, &panes, actions);
            if is_phone || is_short {
                let close = close.with_min_x(close.right() - close.height());
                with_clipped_ui(ui, close, "close", |ui| {
                    if widgets::icon_button(ui, Icon::Close, "Close the debugger", "").clicked() {
                        actions.push(Action::Menu(MenuCommand::ToggleDebugger));
                    }
                });
            }
            if has_answer {
                self.pane_group_ui(ui, second, &[Pane::Answer], actions);
            }
        });
        if is_short { 0.0 } else { PHONE_BOTTOM_BAR_HEIGHT }
    }

    /// Shows the one of `panes` that was last brought to the front, below tabs for all of them.
    fn pane_group_ui(&mut self, ui: &mut Ui, rect: Rect, panes: &[Pane], actions: &mut Vec<Action>) {
        self.pane_group_with_toggle_ui(ui, rect, panes, false, actions);
    }

    /// Like [`Self::pane_group_ui`]. If `has_toggle` is true, the tabs are followed by a control that enlarges the answer.
    fn pane_group_with_toggle_ui(
        &mut self,
        ui: &mut Ui,
        rect: Rect,
        panes: &[Pane],
        has_toggle: bool,
        actions: &mut Vec<Action>,
    ) {
        let state = &self.state;
        let Some(front) = state.debugger.frontmost(panes) else { return };
        if !matches!(front, Pane::Cluster | Pane::Messages) {
            ui.painter().rect_filled(rect, 0.0, theme::palette(ui).panel);
        }
        let mut body = rect;
        if panes.len() > 1 || front == Pane::Answer {
            let tabs_of = |pane: &Pane| match pane {
                Pane::Answer => answers(state).into_iter().map(Tab::Answer).collect(),
                _ => vec![Tab::Pane(*pane)],
            };
            let tabs: Vec<Tab> = panes.iter().flat_map(tabs_of).collect();
            let active =
                if front == Pane::Answer { Tab::Answer(state.debugger.answer) } else { Tab::Pane(front) };
            let head;
            (head, body) = rect.split_top_bottom_at_y(rect.top() + tab_row_height(ui));
            with_clipped_ui(
                ui,
                head.shrink2(vec2(PANE_MARGIN, 0.0)),
                &format!("{:?} tabs", panes[0]),
                |ui| {
                    tabs_ui(ui, state, &tabs, active, has_toggle, actions);
                },
            );
        }
        self.pane_ui(ui, body, front, actions);
        let corners = [rect.left_bottom(), rect.left_top(), rect.right_top()];
        ui.painter().line(corners.to_vec(), theme::divider_stroke(ui));
    }

    fn pane_ui(&mut self, ui: &mut Ui, rect: Rect, pane: Pane, actions: &mut Vec<Action>) {
        let inside = rect.shrink2(vec2(PANE_MARGIN, spacing::TIGHT_GAP));
        let salt = format!("{pane:?}");
        match pane {
            Pane::Cluster => self.cluster_ui(ui, rect, actions),
            Pane::Messages => with_clipped_ui(ui, rect, &salt, |ui| {
                let (state, view) = (&self.state, &mut self.panel_states.debugger.messages);
                if let Some(scene) = state.story_scene()
                    && let Some(FigureContent::Messages(spec)) = scene.figures.first().map(|it| &it.content)
                {
                    let body = rect.shrink(spacing::TIGHT_GAP);
                    actions.extend(view.show(
                        ui,
                        body,
                        &state.playback,
                        spec,
                        &scene.marks,
                        &state.selection,
                    ));
                }
            }),
            Pane::Lesson => with_clipped_ui(ui, inside, &salt, |ui| {
                self.side_panel_tab_ui(ui, SidePanelTab::Lesson, actions);
            }),
            Pane::Code if self.state.is_program_editable() => {
                with_clipped_ui(ui, inside, &salt, |ui| {
                    self.panel_states.code_editor.show_editor(ui, &self.state, false, actions);
                });
                self.save_editor_draft_if_changed();
            }
            Pane::Code => with_clipped_ui(ui, rect, &salt, |ui| {
                self.panel_states.debugger.rules.show(ui, &self.state, &[], actions);
            }),
            Pane::Values => with_clipped_ui(ui, inside, &salt, |ui| {
                self.panel_states.debugger.values.show(ui, &self.state, actions);
            }),
            Pane::Answer => with_clipped_ui(ui, inside, &salt, |ui| self.answer_ui(ui, actions)),
        }
    }

    fn answer_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let (state, panes) = (&self.state, &mut self.panel_states.debugger);
        let run = state.run_navigation_index();
        match state.debugger.answer {
            Answer::Failure => {
                scrollable_tab_ui(ui, (SidePanelTab::Verdict, run), |ui| {
                    if !named_tests::show_debugged_test(ui, state) {
                        failure::show(ui, state, actions);
                    }
                });
            }
            Answer::Stack => stack::show(ui, state, actions),
            Answer::History => panes.values.show_history(ui, state, actions),
            Answer::Origin => panes.origin.show(ui, state, actions),
            Answer::LineRuns => panes.line_runs.show(ui, state, actions),
            Answer::Panel(tab) => {
                scrollable_tab_ui(ui, (tab, run), |ui| self.side_panel_tab_ui(ui, tab, actions))
            }
        }
    }
}

fn tab_row_height(ui: &Ui) -> f32 {
    theme::control_height(ui) + spacing::TIGHT_GAP
}

fn tabs_ui(
    ui: &mut Ui,
    state: &State,
    tabs: &[Tab],
    active: Tab,
    has_toggle: bool,
    actions: &mut Vec<Action>,
) {
    let titles: Vec<&str> = tabs.iter().map(|tab| tab.title(state)).collect();
    let active = tabs.iter().position(|tab| *tab == active).unwrap_or_default();
    ui.add_space(spacing::TIGHT_GAP / 2.0);
    let row = ui.available_rect_before_wrap();
    let (label, icon) = if state.debugger.is_answer_large {
        ("Shrink", Icon::ChevronRight)
    } else {
        ("Enlarge", Icon::ChevronLeft)
    };
    let link_width = widgets::link_width(ui, label) + spacing::STANDARD_GAP;
    let has_link = widgets::tab_bar_min_width(ui, &titles) + link_width <= row.width();
    let toggle_width = if has_link { link_width } else { theme::square_control_size(ui).x };
    let (bar, toggle) = row.split_left_right_at_x(row.right() - if has_toggle { toggle_width } else { 0.0 });
    if let Some(index) = widgets::tab_bar(&mut ui.new_child(UiBuilder::new().max_rect(bar)), &titles, active)
    {
        actions.push(match tabs[index] {
            Tab::Pane(pane) => DebugAction::BringToFront(pane).into(),
            Tab::Answer(answer) => DebugAction::Show(answer).into(),
        });
    }
    if has_toggle {
        let ui =
            &mut ui.new_child(UiBuilder::new().max_rect(toggle).layout(Layout::right_to_left(Align::Center)));
        let name = format!("{label} this pane");
        let toggle = match has_link {
            true => widgets::text_link(ui, label).accessible_name(name),
            false => widgets::icon_button(ui, icon, &name, ""),
        };
        if toggle.clicked() {
            actions.push(DebugAction::ToggleLargeAnswer.into());
        }
    }
}
