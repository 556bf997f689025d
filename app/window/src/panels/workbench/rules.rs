//! The Rules tab: a lab's rule card, with the rules that just fired highlighted and the lines that potholes change.

use actions::{Action, LessonAction, RULES_TAB_ID, Selection};
use drawing::canvas::labels::LabelCache;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets;
use drawing::widgets::view_tabs;
use eframe::egui::{
    Align, CornerRadius, Frame, Label, Layout, Margin, Rect, RichText, ScrollArea, Sense, Stroke, Ui,
    UiBuilder, vec2,
};
use run::Playback;
use sim::EventId;
use sim::kit::capitalized;
use sim::rules::{PseudocodeLine, Rule, RuleCard, RuleFiring};
use state::State;
use state::downloads::{self, LoadState};
use state::workbench::playback_speed::PlaybackDirection;

use super::source;

/// The minimum width of a column in the Rules tab, in points.
const MIN_CARD_COLUMN_WIDTH: f32 = 400.0;
/// The maximum number of rule firings shown for one event.
const MAX_FIRINGS_SHOWN: usize = 6;

/// The rules that fired during one event. Finding them replays part of the run, so they are kept until the event changes.
#[derive(Default)]
pub struct RuleFiringsCache {
    /// The cache key: the event whose rule firings are cached, and the [`Playback::trace_version`] at which they were looked up.
    event_and_trace_version: Option<(EventId, u64)>,
    firings: Vec<RuleFiring>,
}

impl RuleFiringsCache {
    /// Caches the rules that fired during `event`, unless the event and the trace are unchanged since the last call. Returns true
    /// if either has changed.
    pub fn refresh_if_event_changed(&mut self, playback: &Playback, event: Option<EventId>) -> bool {
        let of = event.map(|event| (event, playback.trace_version()));
        let is_new = std::mem::replace(&mut self.event_and_trace_version, of) != of;
        if is_new {
            self.firings = event.map(|event| playback.rules_fired_in(event)).unwrap_or_default();
            self.firings.truncate(MAX_FIRINGS_SHOWN);
        }
        is_new
    }
}

/// The event that corresponds to the selection. For a message, that is its delivery, or its sending while it is in flight.
pub fn selected_event(state: &State) -> Option<EventId> {
    let (playback, story) = (&state.playback, state.playback.timeline());
    match &state.selection {
        _ if state.why.is_some() => state.why,
        Selection::Event(event) => Some(*event),
        Selection::Message(id) => story.arrow(*id).map(|arrow| {
            let has_arrived = !arrow.end.is_lost() && arrow.ended <= playback.shown_moment().at;
            if has_arrived { arrow.end_event } else { arrow.sent_by }
        }),
        Selection::Violation(index) => Some(playback.trace().violations.get(*index)?.event),
        Selection::Operation(id) => {
            let operation = story.operations.iter().find(|operation| operation.id == *id)?;
            operation.completed_by.filter(|event| *event < playback.shown_event_count())
        }
        _ => None,
    }
}

/// The state of the Rules tab.
#[derive(Default)]
pub struct RulesTab {
    label_cache: LabelCache,
    fired_rules: RuleFiringsCache,
    /// The IDs of the potholes (planted bugs) that were enabled when this tab was last shown. They are used to detect a newly
    /// enabled one, so that the tab can scroll to a rule that it changes.
    enabled_potholes: Vec<&'static str>,
    /// The number of the frame in which this tab was last shown. A gap since then means that the tab has just been opened.
    last_shown_frame: u64,
    /// The ID of the lab whose card was last shown, and the exercises on its rules.
    exercises: (&'static str, Vec<RuleExercise>),
}

/// A “be the node” exercise on a rule, and the lesson step that has it.
struct RuleExercise {
    rule_id: &'static str,
    label: String,
    step_reference: String,
}

fn find_rule_exercises(lab_id: &str) -> Vec<RuleExercise> {
    let steps = lessons::all().iter().flat_map(|lesson| lesson.steps.iter().map(move |step| (lesson, step)));
    let found = steps.filter_map(|(lesson, step)| {
        let exercise = step.node_exercise()?.exercise;
        (exercise.lab.about().id == lab_id).then(|| RuleExercise {
            rule_id: exercise.rule,
            label: format!("Exercise: {}", exercise.title),
            step_reference: lessons::library::step_references::format_step_reference(&lesson.id, &step.id),
        })
    });
    found.collect()
}

impl RulesTab {
    /// Shows the Rules tab, which summarises the lab's protocol, below a tab bar. `tabs` holds the IDs of the tabs in that bar.
    /// If the run is paused and nothing is selected, the rules that fired in the latest event are highlighted.
    pub fn show(&mut self, ui: &mut Ui, state: &State, tabs: &[&str], actions: &mut Vec<Action>) {
        let (rect, _) = ui.allocate_exact_size(ui.available_size(), Sense::hover());
        let head = rect.with_max_y(rect.top() + view_tabs::header_height(ui, tabs.len()));
        self.label_cache.begin_frame(ui.ctx());
        let tabs = view_tabs::ViewTabs {
            pictures_of: state.run_with_separate_pictures(),
            ..view_tabs::ViewTabs::new(state.lab().names(), tabs, RULES_TAB_ID)
        };
        let legend = match state.is_debugging() {
            true => "Step to see which rule fires.",
            false => "Select an event, or step through the run, to see which rule fires.",
        };
        tabs.show(ui, head, legend, actions);
        let body = rect.with_min_y(head.bottom()).shrink2(vec2(spacing::STANDARD_GAP, spacing::TIGHT_GAP));
        if !body.is_positive() {
            return;
        }
        let ui = &mut ui.new_child(UiBuilder::new().max_rect(body).id_salt(state.lab().about().id));
        let Some(card) = load_rule_card_showing_status(ui, &state.playback) else { return };
        let latest = match state.is_debugging() {
            true => state.debug_position().map(|position| position.event),
            false => state.playback.shown_event_count().0.checked_sub(1).map(EventId),
        };
        let latest = latest.filter(|_| state.pace.motion == PlaybackDirection::Paused);
        let is_new =
            self.fired_rules.refresh_if_event_changed(&state.playback, selected_event(state).or(latest));
        let target = self.rule_id_to_scroll_to(ui, state, card, is_new);
        let lab_id = state.lab().about().id;
        if self.exercises.0 != lab_id {
            self.exercises = (lab_id, run::on_demand::call(|| find_rule_exercises(lab_id)));
        }

        // A learner who is in a lesson should not be led into another.
        let mut show_exercise_link = |ui: &mut Ui, rule: &Rule| {
            if let Some(exercise) = self.exercises.1.iter().find(|exercise| exercise.rule_id == rule.id)
                && state.lesson.is_none()
                && widgets::text_link(ui, &exercise.label).clicked()
            {
                actions.push(Action::Lesson(LessonAction::Begin(exercise.step_reference.clone())));
            }
        };
        ScrollArea::vertical().min_scrolled_height(0.0).auto_shrink(false).show(ui, |ui| {
            show_rule_card(
                ui,
                &state.playback,
                card,
                &self.fired_rules.firings,
                target,
                &mut show_exercise_link,
            );
        });
    }

    /// Returns the ID of the rule to scroll into view, if any. In order of preference, it is a rule that fired in a newly
    /// selected event, a rule that a newly enabled pothole (planted bug) changes, or a rule that has just fired.
    ///
    /// When the tab has just been opened, every enabled pothole counts as new, and a fired rule counts only if an event is selected.
    fn rule_id_to_scroll_to(
        &mut self,
        ui: &Ui,
        state: &State,
        card: &'static RuleCard,
        is_new_event: bool,
    ) -> Option<&'static str> {
        let frame = ui.ctx().cumulative_pass_nr();
        let was_open = std::mem::replace(&mut self.last_shown_frame, frame) + 1 == frame;
        let potholes = state.lab().potholes().iter().map(|pothole| pothole.id);
        let before = std::mem::replace(
            &mut self.enabled_potholes,
            potholes.filter(|id| is_pothole_enabled(&state.playback, id)).collect(),
        );
        let added = self.enabled_potholes.iter().find(|id| !was_open || !before.contains(id));
        let changed = added.and_then(|id| card.rules.iter().find(|rule| rule.is_changed_by_pothole(id)));
        let fired = self.fired_rules.firings.first().map(|firing| firing.rule_id);
        let is_selected = selected_event(state).is_some();
        let fired = fired.filter(|_| if was_open { is_new_event } else { is_selected });
        fired.filter(|_| is_selected).or(changed.map(|rule| rule.id.as_str())).or(fired)
    }
}

fn is_pothole_enabled(playback: &Playback, pothole_id: &str) -> bool {
    let parameters = playback.parameters();
    let assignment = playback
        .lab()
        .potholes()
        .iter()
        .find(|known| known.id == pothole_id)
        .and_then(|it| it.set.split_once('='));
    assignment.is_some_and(|(id, value)| {
        parameters
            .find(id)
            .is_ok_and(|(index, spec)| parameters.value_at(index) == spec.parse_value(value).ok())
    })
}

/// Shows the rules that an enabled pothole changes, for the settings panel.
pub fn show_rules_changed_by_bug(ui: &mut Ui, state: &State, pothole_id: &str) {
    let Some(card) = load_rule_card_showing_status(ui, &state.playback) else { return };
    for rule in card.rules.iter().filter(|rule| rule.is_changed_by_pothole(pothole_id)) {
        show_boxed_section(ui, &rule_heading(rule), false, &mut |ui| {
            show_pseudocode(ui, &state.playback, rule, TextSize::Small)
        });
    }
}

/// Returns the lab's rule card, a summary of its protocol like figure 2 of the Raft paper. If the card is still loading or failed
/// to download, shows a notice and returns `None`.
pub(super) fn load_rule_card_showing_status(ui: &mut Ui, playback: &Playback) -> Option<&'static RuleCard> {
    match downloads::rule_card(playback.lab()) {
        LoadState::Ready(card) => return Some(card),
        LoadState::Loading => drop(ui.label(theme::secondary_text(ui, "Loading the lab's rules …"))),
        LoadState::Failed => {
            ui.label(theme::secondary_text(ui, "The lab's rules could not be downloaded."));
            if widgets::text_link(ui, "Try again").clicked() {
                downloads::retry_text_bundle_download();
            }
        }
    }
    None
}

fn show_rule_card(
    ui: &mut Ui,
    playback: &Playback,
    card: &RuleCard,
    firings: &[RuleFiring],
    scroll_to: Option<&str>,
    show_exercise_link: &mut dyn FnMut(&mut Ui, &Rule),
) {
    let count = ((ui.available_width() / MIN_CARD_COLUMN_WIDTH) as usize).max(1);
    ui.spacing_mut().item_spacing.y = 3.0;
    ui.columns(count, |columns| {
        show_boxed_section(&mut columns[0], "Roles", false, &mut |ui| {
            for (role, text) in &card.roles {
                show_text_without_backticks(ui, &format!("{role}: {text}"));
            }
        });
        show_boxed_section(shortest_column(columns), "State", false, &mut |ui| {
            for variable in &card.state_variables {
                let durable = if variable.is_durable { " (durable)" } else { "" };
                show_text_without_backticks(
                    ui,
                    &format!("{}{durable}: {}", variable.owner_role, variable.description),
                );
            }
        });
        for rule in &card.rules {
            let ui = shortest_column(columns);
            let top = ui.cursor().min;
            show_rule(ui, playback, rule, firings, show_exercise_link);
            if scroll_to == Some(rule.id.as_str()) {
                ui.scroll_to_rect(Rect::from_min_max(top, ui.min_rect().max), Some(Align::Min));
            }
        }
        show_boxed_section(shortest_column(columns), REAL_SYSTEM_DIFFERENCES_HEADING, false, &mut |ui| {
            show_real_system_differences(ui, card)
        });
        let ui = shortest_column(columns);
        ui.label(theme::secondary_text(ui, format!("Section numbers refer to: {}", card.cited_document)));
    });
}

/// Returns the column with the least content so far, where the next section goes.
fn shortest_column(columns: &mut [Ui]) -> &mut Ui {
    let bottom = |index: &usize| columns[*index].cursor().top() as i32;
    &mut columns[(0..columns.len()).min_by_key(bottom).unwrap_or(0)]
}

/// The heading of the list of ways in which the lab differs from the real system.
pub const REAL_SYSTEM_DIFFERENCES_HEADING: &str = "How this differs from the real system";

fn show_real_system_differences(ui: &mut Ui, card: &RuleCard) {
    for difference in &card.differences_from_real_system {
        show_text_without_backticks(ui, &format!("• {difference}"));
    }
}

/// Shows the two links under "About this lab". One opens the Rules tab, which summarises the protocol. The other expands a list
/// of how the lab differs from the real system.
pub fn show_protocol_rules_links(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    if widgets::text_link(ui, "Show the rules").clicked() {
        actions.push(Action::ShowView(RULES_TAB_ID.to_owned()));
    }
    let id = ui.scope_id().with("differences");
    let mut is_open = ui.data(|data| data.get_temp(id)).unwrap_or(false);
    is_open ^= widgets::wrapped_link(ui, REAL_SYSTEM_DIFFERENCES_HEADING).clicked();
    ui.data_mut(|data| data.insert_temp(id, is_open));
    if is_open && let Some(card) = load_rule_card_showing_status(ui, &state.playback) {
        show_real_system_differences(ui, card);
    }
}

/// Shows the rules that fired during the selected event, for the inspector.
pub fn show_fired_rules(ui: &mut Ui, state: &State, fired: &mut RuleFiringsCache, actions: &mut Vec<Action>) {
    fired.refresh_if_event_changed(&state.playback, selected_event(state));
    if fired.firings.is_empty() {
        return;
    }
    widgets::full_width_separator(ui);
    widgets::heading(ui, 3, theme::heading_text("Rules that fired"));
    let Some(card) = load_rule_card_showing_status(ui, &state.playback) else { return };
    for rule in card.rules.iter().filter(|rule| fired.firings.iter().any(|firing| firing.rule_id == rule.id))
    {
        show_rule(ui, &state.playback, rule, &fired.firings, &mut |_, _| {});
    }
    if widgets::text_link(ui, "Show all the rules").clicked() {
        actions.push(Action::ShowView(RULES_TAB_ID.to_owned()));
    }
}

/// Shows `contents` in a framed box under a heading. The frame is in the accent colour if `is_highlighted` is set.
fn show_boxed_section(ui: &mut Ui, heading: &str, is_highlighted: bool, contents: &mut dyn FnMut(&mut Ui)) {
    let palette = theme::palette(ui);
    let stroke =
        if is_highlighted { Stroke::new(2.0, palette.accent) } else { Stroke::new(2.0, palette.raised) };
    let frame = Frame::new().fill(palette.panel).stroke(stroke).corner_radius(CornerRadius::same(6));
    frame.inner_margin(Margin::symmetric(8, 6)).show(ui, |ui| {
        ui.with_layout(Layout::top_down(Align::Min), |ui| {
            ui.set_width(ui.available_width());
            ui.spacing_mut().item_spacing.y = 2.0;
            ui.add(
                Label::new(
                    RichText::new(heading).font(theme::text_font(TextSize::Secondary, FontWeight::Semibold)),
                )
                .wrap(),
            );
            contents(ui);
        });
    });
    ui.add_space(spacing::TIGHT_GAP);
}

fn show_text_without_backticks(ui: &mut Ui, text: &str) {
    ui.add(Label::new(theme::secondary_text(ui, text.replace('`', ""))).wrap());
}

fn show_rule(
    ui: &mut Ui,
    playback: &Playback,
    rule: &Rule,
    firings: &[RuleFiring],
    show_footer: &mut dyn FnMut(&mut Ui, &Rule),
) {
    let own = || firings.iter().filter(|firing| firing.rule_id == rule.id);
    show_boxed_section(ui, &rule_heading(rule), own().next().is_some(), &mut |ui| {
        show_pseudocode(ui, playback, rule, TextSize::Small);
        for firing in own() {
            let text = RichText::new(describe_firing(playback, firing))
                .font(theme::text_font(TextSize::Secondary, FontWeight::Medium));
            let source = format!("{}, line {}", firing.source_location.file(), firing.source_location.line());
            ui.add(Label::new(text.color(theme::palette(ui).accent)).wrap()).on_hover_text(source);
        }
        source::show_rule_code_link(ui, playback, rule, firings);
        show_footer(ui, rule);
    });
}

fn rule_heading(rule: &Rule) -> String {
    if rule.citation_section.is_empty() {
        rule.title.clone()
    } else {
        format!("{} ({})", rule.title, rule.citation_section)
    }
}

pub(super) fn show_pseudocode(ui: &mut Ui, playback: &Playback, rule: &Rule, size: TextSize) {
    for line in &rule.pseudocode_lines {
        show_pseudocode_line(ui, playback, line, size);
    }
}

/// Describes why a rule fired, as a sentence that starts with the actor's name.
pub fn describe_firing(playback: &Playback, firing: &RuleFiring) -> String {
    format!("{} {}.", capitalized(&playback.actor_roles().kind_prefixed_id(firing.actor)), firing.explanation)
}

/// Shows a line of pseudocode. If an enabled pothole changes it, the correct line is struck out above the buggy one.
fn show_pseudocode_line(ui: &mut Ui, playback: &Playback, line: &PseudocodeLine, size: TextSize) {
    let palette = theme::palette(ui);
    let code = |text: &str| RichText::new(text).font(theme::mono_font(size));
    let mut changes = line
        .buggy_variants
        .iter()
        .filter(|change| is_pothole_enabled(playback, &change.pothole_id))
        .peekable();
    if !line.text.is_empty() {
        let text = if changes.peek().is_some() {
            code(&line.text).color(palette.faint).strikethrough()
        } else {
            code(&line.text)
        };
        ui.add(Label::new(text).wrap());
    }
    for change in changes {
        if !change.buggy_line.is_empty() {
            ui.add(
                Label::new(
                    code(&change.buggy_line)
                        .color(palette.broken)
                        .background_color(palette.broken_background),
                )
                .wrap(),
            );
        }
        let pothole = playback.lab().potholes().iter().find(|pothole| pothole.id == change.pothole_id);
        let verb = if change.buggy_line.is_empty() { "Removed" } else { "Changed" };
        let note = format!("{verb} by the planted bug “{}”", pothole.map_or("", |pothole| pothole.title));
        ui.add(
            Label::new(
                RichText::new(note)
                    .font(theme::text_font(TextSize::Small, FontWeight::Medium))
                    .color(palette.broken),
            )
            .wrap(),
        );
    }
}
