//! The settings panel: the lab's potholes and settings, and the run's seed, chaos level and length.

use actions::{Action, RunEdit, ViolationSearchAction};
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::{self, Button};
use run::Playback;
use run::search::failure_search::describe_changed_settings;
use sim::Lab;
use sim::collections::ordered::SortedMap;
use sim::names::NameKind;
use state::State;

use eframe::egui::{Key, RichText, Ui};
use sim::command::chaos::ChaosLevel;
use sim::lab::parameter::{Parameter, ParameterKind, ParameterValue};

use super::{rules, source};
use crate::panels::failures::guarantees::describe_broken_guarantees;

/// The indent of the text below a checkbox, in points, which aligns it with the checkbox's label.
const CHECKBOX_LABEL_INDENT: f32 = 24.0;

/// The settings that a learner tries first, by lab ID. For any other lab, it is the first setting.
const MAIN_SETTINGS: &[(&str, &[&str])] = &[
    ("raft", &["nodes", "reads"]),
    ("dynamo", &["n", "r", "w"]),
    ("chain", &["nodes", "topology", "reads"]),
    ("log", &["brokers", "acks", "min_insync"]),
    ("regions", &["placement", "reads"]),
    ("derived", &["freshness", "max_staleness"]),
    ("sharding", &["servers", "placement"]),
    ("index", &["index_servers", "backoff"]),
    ("2pc", &["shards", "cooperative"]),
    ("isolation", &["script", "level"]),
    ("percolator", &["shards", "isolation"]),
    ("spanner", &["replicas", "uncertainty"]),
    ("resilience", &["services", "max_attempts", "guard"]),
    ("functions", &["instances", "scaling"]),
    ("scale", &["architecture", "nodes"]),
    ("clocks", &["servers", "order"]),
    ("lock", &["lock", "lock_ttl"]),
    ("blocks", &["ledger", "nodes", "confirmations"]),
    ("swim", &["nodes", "detector"]),
    ("training", &["workers", "exchange"]),
    ("yours", &["nodes"]),
];

/// Splits a lab's settings into those that come before its potholes, and the others.
fn split_settings(lab: &'static dyn Lab) -> (Vec<&'static Parameter>, Vec<&'static Parameter>) {
    let settings = lab.parameters().iter().filter(|parameter| !parameter.pothole);
    // Most labs declare the size of their cluster first.
    let first = settings.clone().next().map(|parameter| parameter.id);
    let listed = MAIN_SETTINGS.iter().find(|(id, _)| *id == lab.about().id);
    let main = listed.map_or(first.as_slice(), |(_, main)| *main);
    settings.partition(|parameter| main.contains(&parameter.id))
}

/// The state of the settings panel: the uncommitted text of each field.
#[derive(Default)]
pub struct SettingsPanel {
    uncommitted_text_by_setting: SortedMap<&'static str, String>,
}

const CHAOS_LEVELS: &[(ChaosLevel, &str)] = &[
    (ChaosLevel::None, "none"),
    (ChaosLevel::Low, "low"),
    (ChaosLevel::Medium, "medium"),
    (ChaosLevel::High, "high"),
];

impl SettingsPanel {
    /// Shows the panel in which the user edits the open lab's settings and toggles its potholes.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        widgets::heading(ui, 2, theme::title_text("Settings and planted bugs"));
        ui.add_space(spacing::STANDARD_GAP);
        if !state.is_program_challenge()
            && !state.playback.is_replaying_edit()
            && state.playback.own_setup().is_some()
            && let Some(changes) =
                describe_changed_settings(&state.playback.chosen_run(), state.playback.parameters())
        {
            let rule = "The next search starts from your own settings, including any that you change here.";
            ui.label(theme::body_text(format!("{changes} {rule}")));
            ui.add_space(spacing::STANDARD_GAP);
        }
        for note in run::verdict::warnings::setting_warnings(state.playback.run()) {
            ui.label(theme::body_text(format!("Note: {note}")));
            ui.add_space(spacing::STANDARD_GAP);
        }

        let (main, others) = split_settings(state.lab());
        for parameter in main {
            self.show_setting(ui, &state.playback, parameter, actions);
        }

        widgets::full_width_separator(ui);
        widgets::heading(ui, 3, theme::heading_text("Planted bugs"));
        ui.label(theme::secondary_text(ui, "A pothole is a classic bug, planted on purpose."));
        show_pothole_toggles(ui, state, actions);

        widgets::full_width_separator(ui);
        widgets::heading(ui, 3, theme::heading_text("More settings"));
        for parameter in others {
            self.show_setting(ui, &state.playback, parameter, actions);
        }

        widgets::full_width_separator(ui);
        self.show_run_options(ui, &state.playback, actions);
    }

    fn show_setting(
        &mut self,
        ui: &mut Ui,
        playback: &Playback,
        parameter: &'static Parameter,
        actions: &mut Vec<Action>,
    ) {
        if let Some(text) =
            self.show_control(ui, playback.lab(), parameter, current_value(playback, parameter))
        {
            actions.push(Action::Edit(RunEdit::Parameter(format!("{}={text}", parameter.id))));
        }
        let indent =
            if matches!(parameter.kind, ParameterKind::Switch) { CHECKBOX_LABEL_INDENT } else { 0.0 };
        let usage = format!("{}: {}", parameter.id, valid_range_text(parameter));
        let description = widgets::indented_label(ui, indent, theme::secondary_text(ui, parameter.doc));
        if !parameter.live {
            description.on_hover_text("Changing this setting restarts the run in a new branch.");
        }
        show_setting_syntax_help(ui, playback, indent, parameter.id, usage);
        ui.add_space(spacing::STANDARD_GAP);
    }

    /// Shows a setting's title and its checkbox, picker or text field. Returns the new value as text, if the user changed it.
    pub(in crate::panels) fn show_control(
        &mut self,
        ui: &mut Ui,
        lab: &dyn Lab,
        parameter: &'static Parameter,
        value: ParameterValue,
    ) -> Option<String> {
        let names = lab.names();
        let name = names.title(NameKind::Setting, parameter.id);
        if let ParameterValue::Switch(on) = value {
            return widgets::checkbox_row(ui, on, &name)
                .clicked()
                .then(|| if on { "off" } else { "on" }.to_owned());
        }
        ui.label(theme::body_text(&*name));
        let (ParameterKind::Choice(choices), ParameterValue::Choice(index)) = (parameter.kind, value) else {
            return self.show_value_field(ui, parameter.id, &name, &parameter.format_value(value));
        };
        let titles: Vec<&str> =
            choices.iter().map(|choice| names.choice_title(parameter.id, choice)).collect();
        widgets::responsive_option_picker(ui, &titles, usize::from(index))
            .map(|chosen| choices[chosen].to_owned())
    }

    /// Shows a text field for a value. Returns the new text when the field loses the focus, unless it is unchanged or the user
    /// pressed Escape.
    fn show_value_field(
        &mut self,
        ui: &mut Ui,
        id: &'static str,
        name: &str,
        current: &str,
    ) -> Option<String> {
        let mut text = self.uncommitted_text_by_setting.remove(id).unwrap_or_else(|| current.to_owned());
        let field = widgets::text_field(ui, &mut text, current, name);
        if field.lost_focus() {
            let escaped = ui.input(|input| input.key_pressed(Key::Escape));
            return (!escaped && text.trim() != current).then(|| text.trim().to_owned());
        }
        if field.has_focus() {
            self.uncommitted_text_by_setting.insert(id, text);
        }
        None
    }

    fn show_run_options(&mut self, ui: &mut Ui, playback: &Playback, actions: &mut Vec<Action>) {
        let shown = playback.run();
        widgets::heading(ui, 3, theme::heading_text("This run"));
        ui.label(theme::body_text("Seed")).on_hover_text(
            "The seed determines every random choice, so the same seed always produces the same run.",
        );
        if let Some(text) = self.show_value_field(ui, "seed", "Seed", &shown.seed.to_string()) {
            actions.push(match run::format::text_format::parse_seed(&text) {
                Ok(seed) => Action::Edit(RunEdit::Seed(seed)),
                Err(error) => Action::Toast(error.to_string()),
            });
        }
        if Button::secondary("Next seed").show(ui).clicked() {
            actions.push(Action::Edit(RunEdit::Seed((shown.seed + 1) % run::run::SEED_UPPER_BOUND)));
        }
        ui.add_space(spacing::STANDARD_GAP);
        ui.label(theme::body_text("Chaos (random faults)")).on_hover_text(
            "Injects random faults of the kinds that this lab is designed to tolerate. All of them heal 80 % of \
             the way through the run.",
        );
        let names: Vec<&str> = CHAOS_LEVELS.iter().map(|(_, name)| *name).collect();
        let chosen = CHAOS_LEVELS.iter().position(|(level, _)| *level == shown.chaos).unwrap_or(0);
        if let Some(index) = widgets::responsive_option_picker(ui, &names, chosen) {
            actions.push(Action::Edit(RunEdit::Chaos(CHAOS_LEVELS[index].0)));
        }
        ui.add_space(spacing::STANDARD_GAP);
        ui.label(theme::body_text("Run length"));
        let length = sim::Span(shown.end.0).to_command_syntax();
        if let Some(text) = self.show_value_field(ui, "for", "Run length", &length) {
            actions.push(Action::Edit(RunEdit::Length(text)));
        }
        show_run_branch_list(ui, playback, actions);
    }
}

fn show_run_branch_list(ui: &mut Ui, playback: &Playback, actions: &mut Vec<Action>) {
    let branches = playback.branches();
    if branches.len() < 2 {
        return;
    }
    ui.add_space(spacing::STANDARD_GAP);
    widgets::heading(ui, 3, theme::heading_text("Branches"));
    for (index, branch) in branches.iter().enumerate() {
        ui.horizontal(|ui| {
            if widgets::text_link(ui, &branch.name).clicked() {
                actions.push(Action::Edit(RunEdit::Branch(index)));
            }
            let name = format!("Delete {}", branch.name);
            if widgets::icon_button(ui, actions::icon::Icon::Close, &name, "").clicked() {
                actions.push(Action::Edit(RunEdit::ForgetBranch(index)));
            }
        });
    }
}

fn show_pothole_toggles(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    for pothole in state.lab().potholes() {
        let Some((assignment, on)) = setting_to_toggle_pothole(&state.playback, pothole.set) else {
            continue;
        };
        let breaks = describe_broken_guarantees(state.lab(), pothole);
        if widgets::checkbox_row(ui, on, pothole.title).on_hover_text(breaks.as_str()).clicked() {
            actions.push(Action::Edit(RunEdit::Parameter(assignment)));
        }
        // A pothole that is only a bad value of an ordinary setting is described with that setting.
        if let Some(parameter) =
            state.lab().parameters().iter().find(|spec| spec.pothole && spec.id == pothole.id)
        {
            widgets::indented_label(ui, CHECKBOX_LABEL_INDENT, theme::secondary_text(ui, parameter.doc));
        }
        show_setting_syntax_help(
            ui,
            &state.playback,
            CHECKBOX_LABEL_INDENT,
            pothole.id,
            pothole.set.to_owned(),
        );
        if on && widgets::text_link(ui, "Break it for me").on_hover_text(breaks).clicked() {
            actions.extend(
                pothole.breaks.first().map(|name| Action::Search(ViolationSearchAction::BeginWith(name))),
            );
        }
        if on {
            source::show_pothole_code_link(ui, &state.playback, pothole);
            rules::show_rules_changed_by_bug(ui, state, pothole.id);
        }
        ui.add_space(spacing::TIGHT_GAP);
    }
}

/// Shows `usage`, the syntax for the setting `id` in commands and run files, followed by the equivalent setting in a real system
/// if there is one.
fn show_setting_syntax_help(ui: &mut Ui, playback: &Playback, indent: f32, id: &str, usage: String) {
    let soft = theme::palette(ui).soft;
    widgets::indented_label(
        ui,
        indent,
        RichText::new(usage).font(theme::mono_font(TextSize::Small)).color(soft),
    )
    .on_hover_text("Use this name in commands, run files and on the command line.");
    if let Some(counterpart) =
        playback.lab().names().get(NameKind::Setting, id).and_then(|name| name.real_world_equivalent())
    {
        let text = match counterpart.split_once(": ") {
            Some((system, setting)) => format!("Corresponds to {setting} ({system})"),
            None => format!("Corresponds to {counterpart}"),
        };
        widgets::indented_label(
            ui,
            indent,
            RichText::new(text).font(theme::text_font(TextSize::Small, FontWeight::Regular)).color(soft),
        );
    }
}

/// Returns the change to the run that toggles a pothole (a planted bug). `pothole_setting` is the assignment that enables it,
/// such as `ack_before_fsync=on`. Returns `None` if that names no setting of the open lab.
pub fn edit_to_toggle_pothole(state: &State, pothole_setting: &str) -> Option<RunEdit> {
    setting_to_toggle_pothole(&state.playback, pothole_setting)
        .map(|(assignment, _)| RunEdit::Parameter(assignment))
}

/// Returns the `name=value` assignment that toggles a pothole, and whether the pothole is currently on. `pothole_setting` is the
/// assignment that enables it, such as `ack_before_fsync=on`. Returns `None` if it names no setting of the open lab.
fn setting_to_toggle_pothole(playback: &Playback, pothole_setting: &str) -> Option<(String, bool)> {
    let (id, value) = pothole_setting.split_once('=')?;
    let parameter = playback.lab().parameters().iter().find(|parameter| parameter.id == id)?;
    let on = parameter.format_value(current_value(playback, parameter)) == value;
    let other = if on { parameter.format_value(parameter.default) } else { value.to_owned() };
    Some((format!("{id}={other}"), on))
}

/// Returns the value that a setting has at the playback position, or its default if it is not set.
fn current_value(playback: &Playback, parameter: &Parameter) -> ParameterValue {
    playback.parameters().get(parameter.id).unwrap_or(parameter.default)
}

/// Describes the values that the user may type for a setting, such as `1 to 9` or `on or off`, followed by the unit if it has
/// one.
fn valid_range_text(parameter: &Parameter) -> String {
    let range = parameter.describe_range();
    if parameter.unit.is_empty() { range } else { format!("{range} {}", parameter.unit) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_main_setting_exists() {
        for (id, listed) in MAIN_SETTINGS {
            let (main, _) = split_settings(catalog::lab(id).unwrap());
            assert_eq!(main.len(), listed.len(), "{id}");
        }
    }
}
