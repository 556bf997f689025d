//! A scene's figure of code: one function of the nodes' program, or one rule of the lab's card.

use drawing::theme::{self, TextSize, spacing};
use drawing::widgets;
use eframe::egui::{Label, ScrollArea, Ui};
use sim::rules::Rule;
use state::State;
use state::downloads::{self, LoadState};

use super::rules;

pub(crate) fn default_title(state: &State, name: &str) -> String {
    match find_rule(state, name) {
        Some(rule) if program_function(state, name).is_none() => rule.title.clone(),
        _ => format!("The code of {name}"),
    }
}

pub(crate) fn show(ui: &mut Ui, state: &State, name: &str) {
    ui.add_space(spacing::STANDARD_GAP);
    ScrollArea::vertical().id_salt(name).auto_shrink(false).show(ui, |ui| {
        if let Some(function) = program_function(state, name) {
            let mut job = widgets::highlight(&function, state.program_language(), theme::palette(ui));
            for section in &mut job.sections {
                section.format.font_id = theme::mono_font(TextSize::Body);
                section.format.line_height = Some(TextSize::Body.line_height());
            }
            ui.add(Label::new(job).wrap());
        } else if let Some(rule) = find_rule(state, name) {
            rules::show_pseudocode(ui, &state.playback, rule, TextSize::Body);
        } else if rules::load_rule_card_showing_status(ui, &state.playback).is_some() {
            ui.label(theme::secondary_text(ui, format!("There is no function or rule called “{name}”.")));
        }
    });
}

fn find_rule(state: &State, id: &str) -> Option<&'static Rule> {
    let LoadState::Ready(card) = downloads::rule_card(state.lab()) else { return None };
    card.rule(id)
}

fn program_function(state: &State, name: &str) -> Option<String> {
    function_text(state.program_text()?, name)
}

/// The first Python or Rhai function with this name, without its indentation. It ends where the indentation does.
fn function_text(program: &str, name: &str) -> Option<String> {
    let indent_of = |line: &str| line.len() - line.trim_start_matches([' ', '\t']).len();
    let is_header = |line: &&str| {
        let line = line.trim_start().trim_start_matches("async ");
        let rest = line.strip_prefix("def ").or_else(|| line.strip_prefix("fn "));
        rest.and_then(|rest| rest.split_once('(')).is_some_and(|(found, _)| found.trim() == name)
    };
    let mut lines = program.lines().skip_while(|line| !is_header(line));
    let header = lines.next()?;
    let indent = indent_of(header);

    let is_inside = |line: &&str| {
        line.trim().is_empty()
            || indent_of(line) > indent
            || indent_of(line) == indent && line.trim_start().starts_with(['}', ')'])
    };
    let all = std::iter::once(header).chain(lines.take_while(is_inside));
    let unindented: Vec<&str> = all.map(|line| line.get(indent..).unwrap_or_default()).collect();
    Some(unindented.join("\n").trim_end().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_function_ends_with_its_indentation() {
        let python = "class N:\n    def on_read_ok(self):\n        pass\n    def on_read(self):\n        a()\n\n        b()\n\n    def c(self):\n";
        assert_eq!(function_text(python, "on_read").unwrap(), "def on_read(self):\n    a()\n\n    b()");
        let rhai = "fn on_read(m) {\n    a();\n}\n\nfn b() {}\n";
        assert_eq!(function_text(rhai, "on_read").unwrap(), "fn on_read(m) {\n    a();\n}");
        assert_eq!(function_text(rhai, "a"), None);
    }
}
