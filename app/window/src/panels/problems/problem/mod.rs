//! The page of a design brief or an incident, which takes the place of the workbench.
//!
//! It receives the open assignment and the saved progress, but not the window's run.

mod console;
mod diagnosis;
mod results;

use actions::icon::Icon;
use actions::text_format::bind_units;
use actions::verdict::Verdict;
use actions::{Action, Overlay, ProblemAction, ProblemView};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, CentralPanel, Frame, Layout, Margin, Panel, ScrollArea, Ui, accesskit};
use lessons::assignment::format::scenarios::Scenario;
use run::Playback;
use run::sorting::SharedSort;
use sim::lab::parameter::{Parameter, ParameterKind};
use sim::names::NameKind;
use sim::{Lab, RunPosition};
use state::problems::assignment::ActiveAssignment;
use state::problems::attempt::Attempt;
use state::problems::investigation::Investigation;
use state::storage::saved_state::SavedState;

use super::{linked_work, practice, submission};
use crate::panels::top_bar;
use crate::panels::workbench::settings::SettingsPanel;
use console::{Console, ConsoleTab};

/// In a window at least this wide, the task goes beside the evidence or the results. Otherwise they are tabs.
const MIN_WIDTH_FOR_TWO_COLUMNS: f32 = 820.0;
/// In a window at least this wide, a brief's settings have a column of their own.
const MIN_WIDTH_FOR_THREE_COLUMNS: f32 = 1_200.0;
const COLUMN_WIDTH: f32 = 420.0;
const BRIEF_COLUMN_WIDTH: f32 = 330.0;
const MAX_FORM_WIDTH: f32 = 640.0;
const MAX_PANE_WIDTH: f32 = 900.0;

/// What the page shows.
#[derive(Clone, Copy)]
pub(crate) struct ProblemInputs<'a> {
    pub open: &'a ActiveAssignment,
    pub attempt: &'a Attempt,
    pub saved: &'a SavedState,
    /// The run from which the task's text takes any values that it quotes.
    pub quoted_run: &'a Playback,
}

impl ProblemInputs<'_> {
    /// The settings that the learner may change, and that apply to their design.
    fn settings(self) -> Vec<&'static Parameter> {
        let mut all = self.open.definition().changeable_settings();
        all.retain(|it| self.open.scheme.scenarios.is_relevant(it.id, &self.attempt.design.parameters));
        all
    }

    /// The part of the page that has the form and the button that submits it.
    fn form_tab(self, ui: &Ui) -> Tab {
        let is_designing = self.attempt.investigation.is_none() && !self.open.is_passed();
        if is_designing && ui.ctx().content_rect().width() >= MIN_WIDTH_FOR_THREE_COLUMNS {
            Tab::Design
        } else {
            Tab::Task
        }
    }
}

/// What the learner asked for in this frame.
struct Requests<'a> {
    window: &'a mut Vec<Action>,
    problem: Vec<ProblemAction>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Tab {
    #[default]
    Task,
    Design,
    Console(ConsoleTab),
    Results,
}

#[derive(Default)]
pub(crate) struct ProblemPage {
    tab: Tab,
    console: Console,
    settings: SettingsPanel,
}

impl ProblemPage {
    pub fn show(&mut self, ui: &mut Ui, inputs: ProblemInputs<'_>, actions: &mut Vec<Action>) {
        let mut requests = Requests { window: actions, problem: Vec::new() };
        show_header(ui, inputs, requests.window);
        let margin = Margin { left: 16, right: 8, top: 8, bottom: 0 };
        let is_wide = ui.available_width() >= MIN_WIDTH_FOR_TWO_COLUMNS;
        let (tabs, view) = (available_tabs(inputs.attempt, is_wide), &inputs.attempt.view);
        let saved_tab = tabs.iter().find(|(_, title)| *title == view.tab).unwrap_or(&tabs[0]).0;
        (self.tab, self.console.filters) = (saved_tab, view.filters.clone());
        let columns: &[_] = match inputs.form_tab(ui) {
            // A wide form needs fewer lines for its help, so more of its settings are in view.
            Tab::Design => &[
                ("task", Tab::Task, BRIEF_COLUMN_WIDTH),
                (
                    "design",
                    Tab::Design,
                    ((ui.available_width() - BRIEF_COLUMN_WIDTH) / 2.0).min(MAX_FORM_WIDTH),
                ),
            ],
            _ if is_wide => &[("task", Tab::Task, COLUMN_WIDTH)],
            _ => &[],
        };
        for &(id, tab, width) in columns {
            let column = Panel::left(id).exact_size(width).resizable(false);
            column.frame(theme::panel_frame(ui).inner_margin(margin)).show(ui, |ui| {
                self.show_tab(ui, tab, inputs, &mut requests);
            });
        }
        let frame = if is_wide { theme::canvas_background_frame(ui) } else { theme::panel_frame(ui) };
        CentralPanel::default().frame(frame.inner_margin(margin)).show(ui, |ui| {
            let mut active = tabs.iter().position(|(tab, _)| *tab == self.tab).unwrap_or(0);
            if tabs.len() > 1 {
                let titles: Vec<&str> = tabs.iter().map(|(_, title)| *title).collect();
                active = widgets::tab_bar(ui, &titles, active).unwrap_or(active);
                ui.add_space(spacing::TIGHT_GAP);
            }
            self.tab = tabs[active].0;
            self.show_tab(ui, self.tab, inputs, &mut requests);
        });
        if is_wide && requests.problem.iter().any(|action| matches!(action, ProblemAction::Test)) {
            self.tab = Tab::Results;
        }
        if (self.tab != saved_tab || self.console.filters != view.filters)
            && let Some(&(_, title)) = tabs.iter().find(|(tab, _)| *tab == self.tab)
        {
            let filters = self.console.filters.clone();
            requests.problem.push(ProblemAction::Show(ProblemView { tab: title.to_owned(), filters }));
        }
        // The click on the button also commits the value that was being typed, in a field that is drawn later.
        requests.problem.order_by(|action| matches!(action, ProblemAction::Test));
        requests.window.extend(requests.problem.into_iter().map(Action::Problem));
    }

    fn show_tab(&mut self, ui: &mut Ui, tab: Tab, inputs: ProblemInputs<'_>, requests: &mut Requests<'_>) {
        let investigation = inputs.attempt.investigation.as_ref().and_then(|it| it.as_ref().ok());
        // Each stage of the problem starts at the top of its own text.
        let stage = (investigation.is_some_and(Investigation::is_diagnosed), inputs.open.is_passed());
        let position = (
            &inputs.open.definition().title,
            tab,
            (tab == Tab::Task).then_some(stage),
            self.console.page_key().filter(|_| tab != Tab::Task),
        );
        if tab == inputs.form_tab(ui) && !inputs.open.is_passed() {
            // The button and the reply to it stay in view, however long the task is.
            let frame = Frame::new().inner_margin(Margin { right: 8, bottom: 8, ..Margin::ZERO });
            Panel::bottom("submit").resizable(false).frame(frame).show(ui, |ui| match investigation {
                Some(open) if !open.is_diagnosed() => {
                    diagnosis::show_submission(ui, open, &mut requests.problem)
                }
                _ => self.show_test_controls(ui, inputs.attempt, &mut requests.problem),
            });
        }
        theme::keep_scroll_bars_visible(ui);
        ScrollArea::vertical().id_salt(position).auto_shrink(false).show(ui, |ui| {
            ui.set_max_width((ui.available_width() - spacing::WIDE_GAP).min(MAX_PANE_WIDTH));
            match (tab, investigation) {
                (Tab::Task, _) => {
                    self.show_task(ui, inputs, requests);
                    if inputs.open.winning_score().is_none() && inputs.open.can_restart() {
                        practice::show_restart_link(ui, requests.window);
                    }
                }
                (Tab::Design, _) => self.show_design_form(ui, inputs, &mut requests.problem),
                (Tab::Console(tab), Some(investigation)) => {
                    self.console.show(ui, tab, inputs.attempt, investigation, &mut requests.problem);
                }
                _ => results::show(ui, &inputs.open.scheme.scenarios, inputs.attempt, &mut requests.problem),
            }
            ui.add_space(spacing::SECTION_GAP);
        });
    }

    fn show_task(&mut self, ui: &mut Ui, inputs: ProblemInputs<'_>, requests: &mut Requests<'_>) {
        let ProblemInputs { open, attempt, .. } = inputs;
        ui.add_space(spacing::STANDARD_GAP);
        linked_work::show_assignment_notice(ui, inputs.saved, open, requests.window);
        practice::show_other_copies(ui, inputs.saved, open, requests.window);
        if open.is_passed() {
            return show_win(ui, inputs, requests);
        }
        match &attempt.investigation {
            Some(Err(error)) => {
                return drop(ui.label(theme::body_text(format!("Cannot open this incident: {error}."))));
            }
            Some(Ok(investigation)) if !investigation.is_diagnosed() => {
                submission::show_task_text(ui, open, inputs.quoted_run);
                diagnosis::show_form(ui, &open.scheme.incident, investigation, &mut requests.problem);
                return practice::show_clues(ui, inputs.saved, open, requests.window);
            }
            Some(Ok(investigation)) => {
                diagnosis::show_remedies(ui, &open.scheme.incident, investigation, &mut requests.problem);
                show_requirements(ui, open.scheme.scenarios.all());
                show_step_heading(ui, "The complaint");
                submission::show_task_text(ui, open, inputs.quoted_run);
            }
            None => {
                submission::show_task_text(ui, open, inputs.quoted_run);
                if ui.ctx().content_rect().width() < MIN_WIDTH_FOR_TWO_COLUMNS {
                    show_requirements(ui, open.scheme.scenarios.all());
                }
                if inputs.form_tab(ui) == Tab::Task {
                    self.show_design_form(ui, inputs, &mut requests.problem);
                }
            }
        }
        if attempt.investigation.is_none() {
            practice::show_clues(ui, inputs.saved, open, requests.window);
        }
    }

    fn show_design_form(&mut self, ui: &mut Ui, inputs: ProblemInputs<'_>, actions: &mut Vec<ProblemAction>) {
        let design = &inputs.attempt.design;
        let settings = inputs.settings();
        // The last of them is often below the fold.
        show_step_heading(
            ui,
            &format!("Your design: {}", sim::kit::pluralize(settings.len() as u64, "setting")),
        );
        for setting in settings {
            let value = design.parameters.get(setting.id).unwrap_or(setting.default);
            let chosen = self.settings.show_control(ui, design.lab(), setting, value);
            actions.extend(chosen.map(|value| ProblemAction::Set(setting.id, value)));
            ui.label(theme::secondary_text(ui, help_text(design.lab(), setting)));
            ui.add_space(spacing::STANDARD_GAP);
        }
        show_setting_notes(ui, inputs);
    }

    fn show_test_controls(&mut self, ui: &mut Ui, attempt: &Attempt, actions: &mut Vec<ProblemAction>) {
        let (label, is_chosen) = match &attempt.investigation {
            Some(investigation) => {
                ("Test the remedy", investigation.as_ref().is_ok_and(|it| it.remedy.is_some()))
            }
            None => ("Test the design", true),
        };
        // The button comes last, so that it stays in place when the reply comes and goes.
        ui.scope(|ui| self.show_test_reply(ui, attempt));
        ui.add_space(spacing::TIGHT_GAP);
        if ui.add_enabled_ui(is_chosen, |ui| Button::primary(label).show(ui)).inner.clicked() {
            actions.push(ProblemAction::Test);
        }
    }

    fn show_test_reply(&mut self, ui: &mut Ui, attempt: &Attempt) {
        if let Some(error) = attempt.input_error.as_ref().filter(|_| attempt.investigation.is_none()) {
            return announce(ui, Verdict::Violated, "That value was not accepted", error);
        }
        let Some(test) = attempt.test.as_ref().filter(|_| attempt.is_design_tested()) else { return };
        ui.add_space(spacing::STANDARD_GAP);
        if let Some((scenario, requirement)) = test.misses().next().filter(|_| test.is_finished()) {
            let missed = sim::kit::pluralize(test.misses().count() as u64, "requirement");
            let first = format!("{}: “{}” is not met.", scenario.title, requirement.text);
            announce(ui, Verdict::Violated, &format!("Not yet: {missed} missed"), &first);
            if self.tab != Tab::Results && widgets::text_link(ui, "Show the results").clicked() {
                self.tab = Tab::Results;
            }
        } else {
            let (done, all) = test.progress();
            ui.label(theme::body_text(format!("Testing: {done} of {all} runs done")));
        }
    }
}

fn show_setting_notes(ui: &mut Ui, inputs: ProblemInputs<'_>) {
    // The form hides the settings that the design ignores, so no note may mention them.
    let mut design = inputs.attempt.design.clone();
    for (index, setting) in design.lab().parameters().iter().enumerate() {
        if !inputs.open.scheme.scenarios.is_relevant(setting.id, &inputs.attempt.design.parameters) {
            design.parameters.set_value(index, setting.default);
        }
    }
    for note in run::verdict::warnings::setting_warnings(&design) {
        ui.label(theme::body_text(format!("Note: {}", with_setting_titles(design.lab(), &note))));
    }
}

/// Replaces the settings that `text` names as on the command line with the labels that the form gives them.
fn with_setting_titles(lab: &dyn Lab, text: &str) -> String {
    let names = lab.names();
    let titled = |word: &str| {
        let name = word.trim_end_matches([',', '.', ';', ':']);
        let (written, value) = name.split_once('=').unwrap_or((name, ""));
        let id = names.current_id(NameKind::Setting, written);
        // A plain word, such as "nodes", is not meant as a setting's name.
        if !name.contains(['_', '=']) || lab.parameters().iter().all(|other| other.id != id) {
            return word.to_owned();
        }
        let title = match value {
            "" => names.title(NameKind::Setting, id).into_owned(),
            _ => names.setting_heading(id, names.current_choice(id, value)),
        };
        format!("“{title}”{}", &word[name.len()..])
    };
    Vec::from_iter(text.split(' ').map(titled)).join(" ")
}

/// Returns a setting's description, in which options and other settings have the labels that the form gives them.
fn help_text(lab: &dyn Lab, setting: &Parameter) -> String {
    let text = with_setting_titles(lab, setting.doc);
    let ParameterKind::Choice(choices) = setting.kind else { return text };
    // Each option starts a line.
    let text = text.replace(". “", ".\n“").replace(". With “", ".\nWith “");
    choices.iter().fold(text, |text, choice| {
        let title = format!("“{}”", lab.names().choice_title(setting.id, choice));
        text.replace(&format!("“{choice}”"), &title)
    })
}

fn available_tabs(attempt: &Attempt, is_task_beside: bool) -> Vec<(Tab, &'static str)> {
    let mut tabs = Vec::from_iter((!is_task_beside).then_some((Tab::Task, "Task")));
    let investigation = attempt.investigation.as_ref().and_then(|it| it.as_ref().ok());
    if investigation.is_some() {
        tabs.extend(ConsoleTab::ALL.map(|(tab, title)| (Tab::Console(tab), title)));
    }
    // The scenarios' titles describe the incident.
    if investigation.is_none_or(Investigation::is_diagnosed) {
        tabs.push((Tab::Results, "Tests"));
    }
    tabs
}

fn show_header(ui: &mut Ui, ProblemInputs { open, saved, .. }: ProblemInputs<'_>, actions: &mut Vec<Action>) {
    let frame = Frame::new().fill(theme::palette(ui).panel).inner_margin(Margin::symmetric(12, 0));
    let height = spacing::TOP_BAR_HEIGHT.max(theme::control_height(ui) + spacing::STANDARD_GAP);
    Panel::top("top").exact_size(height).frame(frame).show(ui, |ui| {
        ui.horizontal_centered(|ui| {
            top_bar::show_logo(ui, false, actions);
            ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
                if widgets::icon_button(ui, Icon::Close, "Leave the problem", "").clicked() {
                    practice::leave(open, actions);
                }
                practice::show_status(ui, saved, open, open.is_passed());
                ui.with_layout(Layout::left_to_right(Align::Center), |ui| {
                    top_bar::show_two_line_title(ui, &open.definition().title);
                });
            });
        });
    });
}

fn show_win(ui: &mut Ui, inputs: ProblemInputs<'_>, requests: &mut Requests<'_>) {
    let ProblemInputs { open, attempt, saved, .. } = inputs;
    match open.winning_score() {
        Some(score) => practice::show_debrief(ui, saved, open, (score, None), requests.window),
        None => {
            announce(ui, Verdict::Holds, "Every requirement is met", "Submit your work when you are ready.");
            if Button::primary("Submit").show(ui).clicked() {
                requests.window.push(Action::Open(Overlay::SubmitAssignment));
            }
        }
    }
    if attempt.investigation.is_none() {
        show_step_heading(ui, "Your design");
        let (names, chosen) = (attempt.design.lab().names(), &attempt.design.parameters);
        for setting in inputs.settings() {
            let value = setting.format_value(chosen.get(setting.id).unwrap_or(setting.default));
            ui.label(theme::body_text(names.setting_heading(setting.id, &value)));
        }
        show_setting_notes(ui, inputs);
    }
    let chosen = attempt.investigation.iter().flatten().find_map(|it| it.remedy);
    if let Some(remedy) = chosen.and_then(|index| open.scheme.incident.remedies.get(index)) {
        show_step_heading(ui, "Your remedy");
        ui.label(theme::body_text(bind_units(&remedy.text)));
    }
    let incident = open.definition().given.as_ref().filter(|_| attempt.investigation.is_some());
    let first_run = |(given, scenario): (&lessons::assignment::AssignmentStartingRun, &Scenario)| {
        scenario.run(&given.run, 0).ok()
    };
    if let Some(run) = incident.zip(open.scheme.scenarios.all().first()).and_then(first_run) {
        ui.add_space(spacing::STANDARD_GAP);
        if widgets::text_link(ui, "Replay the incident with nothing hidden").clicked() {
            let end = RunPosition::end_of(run.end);
            requests.problem.push(ProblemAction::OpenRun {
                run: Box::new(run),
                shown: end,
                caption: String::new(),
                missed: None,
            });
        }
    }
}

fn show_requirements(ui: &mut Ui, scenarios: &[Scenario]) {
    show_step_heading(ui, "Requirements");
    for scenario in scenarios {
        ui.add_space(spacing::TIGHT_GAP);
        ui.label(theme::secondary_text(ui, format!("Scenario: {}", bind_units(&scenario.title))));
        for requirement in &scenario.requirements {
            widgets::indented_label(ui, spacing::WIDE_GAP, theme::body_text(bind_units(&requirement.text)));
        }
    }
}

fn show_step_heading(ui: &mut Ui, text: &str) {
    ui.add_space(spacing::WIDE_GAP);
    widgets::heading(ui, 3, theme::heading_text(bind_units(text)));
}

/// Shows a reply to the learner, which screen readers announce. It is scrolled into view when it first appears.
fn announce(ui: &mut Ui, verdict: Verdict, heading: &str, text: &str) {
    let heading = widgets::verdict_heading(ui, verdict, heading);
    let text = ui.label(theme::body_text(text));
    for id in [heading.id, text.id] {
        ui.ctx().accesskit_node_builder(id, |node| node.set_live(accesskit::Live::Polite));
    }
    let pass = ui.ctx().cumulative_pass_nr();
    let last_shown = ui.data_mut(|data| data.get_temp_mut_or_default::<Option<u64>>(text.id).replace(pass));
    if last_shown.is_none_or(|last| last + 1 < pass) {
        ui.scroll_to_rect(heading.rect.union(text.rect), None);
    }
}
