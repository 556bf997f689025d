//! `potholes labs` and `potholes lab`.

mod text;

use ::run::format::api;
use ::run::{Playback, Run};
use console::{CliError, Console, Table};
use lessons::condition::{ObservedProtocolNames, collect_names_from_sample_runs};
use serde_json::{Value, json};
use sim::lab::parameter::ParameterKind;
use sim::names::{Name, NameKind};
use sim::rules::{PseudocodeLine, Rule, RuleCard};
use sim::whiteboard::Panel;
use sim::{Lab, Parameters, RunPosition, Time};

use super::run_spec;
use crate::cli::EXIT_OK;

/// The kinds of ID in the `names` array of `potholes lab --json`, with the value of their `kind` key.
const JSON_LABEL_BY_NAME_KIND: [(NameKind, &str); 9] = [
    (NameKind::Fact, "fact"),
    (NameKind::Field, "field"),
    (NameKind::Message, "message"),
    (NameKind::Role, "role"),
    (NameKind::StatePanel, "strip"),
    (NameKind::Timer, "timer"),
    (NameKind::ByzantineBehaviour, "lie"),
    (NameKind::LabCommand, "verb"),
    (NameKind::Choice, "choice"),
];

/// Runs `potholes labs`: prints the list of labs, as a table or JSON, and returns the exit code.
pub(crate) fn list_labs(json: bool, out: &mut Console<'_>) -> Result<u8, CliError> {
    if json {
        out.print_json(&api::labs_to_json(catalog::labs()))?;
        return Ok(EXIT_OK);
    }
    let mut table = Table::unindented();
    for lab in catalog::labs() {
        let about = lab.about();
        let family = if about.family.is_empty() { String::new() } else { format!("({})", about.family) };
        table.add_row([about.id, about.title, about.subtitle, &family]);
    }
    out.print_line(&table.format_lines().join("\n"))?;
    Ok(EXIT_OK)
}

/// Simulates sample runs of a lab and collects the IDs of the facts (reported events), messages and state fields that occur in
/// them. It samples the default settings of every version of the lab, because users' conditions may still name an ID that occurs
/// only with an old default.
fn trace_ids_from_sample_runs(lab: &'static dyn Lab) -> ObservedProtocolNames {
    let mut defaults: Vec<Parameters> = (1..=lab.about().revision.max(1))
        .map(|revision| Parameters::defaults_at_revision(lab.parameters(), revision))
        .collect();
    defaults.dedup();
    let mut all = ObservedProtocolNames::default();
    for parameters in defaults {
        let mut run = Run::new(lab);
        run.parameters = parameters;
        let ObservedProtocolNames { facts, messages, fields } = collect_names_from_sample_runs(&run);
        all.facts.extend(facts);
        all.messages.extend(messages);
        all.fields.extend(fields);
    }
    // A rare ID may be missing from the sample, but a lab that gives it a title still has it, and any node can abort.
    all.facts.insert("aborted");
    for name in lab.names().lab_specific_names() {
        match name.kind() {
            NameKind::Fact => _ = all.facts.insert(name.id()),
            NameKind::Message => _ = all.messages.insert(name.id()),
            NameKind::Field => _ = all.fields.insert(name.id()),
            _ => {}
        }
    }
    all
}

/// Runs `potholes lab`: prints a description of the lab with this ID, as text or JSON, and returns the exit code.
pub(crate) fn describe_lab(id: &str, json: bool, out: &mut Console<'_>) -> Result<u8, CliError> {
    let lab = run_spec::find_lab(id)?;
    let observed = trace_ids_from_sample_runs(lab);
    let panels = sample_panels(lab);
    if json {
        out.print_json(&lab_json(lab, &observed, &panels))?;
    } else {
        out.print_line(&text::format_lab(lab, &observed, &panels))?;
    }
    Ok(EXIT_OK)
}

/// The panels that a scene can show with the lab's default settings, followed by those that another choice for one setting adds.
fn sample_panels(lab: &'static dyn Lab) -> Vec<Panel> {
    let panels_at = |run: Run, time: Time| {
        let mut playback = Playback::new(run);
        playback.jump_to(RunPosition::end_of(time));
        while playback.advance_seek_and_checks(100_000) != ::run::PlaybackProgress::Done {}
        playback.panels()
    };
    let mut panels = panels_at(Run::new(lab), Time::millis(1_000));
    for setting in lab.parameters() {
        let ParameterKind::Choice(choices) = setting.kind else { continue };
        for choice in choices {
            let mut run = Run::new(lab);
            if run.parameters.assign(&format!("{}={choice}", setting.id)).is_ok() {
                let mut added = panels_at(run, Time::ZERO);
                added.retain(|panel| panels.iter().all(|known| known.id != panel.id));
                panels.extend(added);
            }
        }
    }
    panels
}

fn lab_json(lab: &dyn Lab, observed: &ObservedProtocolNames, panels: &[Panel]) -> Value {
    let mut document = api::lab_to_json(lab);
    for (key, ids) in
        [("facts", &observed.facts), ("messages", &observed.messages), ("fields", &observed.fields)]
    {
        document[key] = ids.iter().copied().collect();
    }
    let names = lab.names();
    let mut entries = Vec::new();
    for (kind, word) in JSON_LABEL_BY_NAME_KIND {
        for id in lab_vocabulary_of_kind(lab, observed, kind) {
            entries.push(json!({ "kind": word, "id": id, "title": names.title(kind, id), "alias": null }));
        }
    }
    document["names"] = entries.into();
    let panel_json = |panel: &Panel| {
        let subjects: Value = panel.subjects.iter().map(|(name, _)| *name).collect();
        json!({ "id": panel.id, "title": panel.title, "subjects": subjects })
    };
    document["panels"] = panels.iter().map(panel_json).collect();
    let card = protocol_rule_summary(lab);
    document["rules"] = card.rules.iter().map(rule_json).collect();
    document["differences"] = card.differences_from_real_system.into();
    document
}

/// Returns the lab's rule card (a summary of its protocol's roles, state and rules), or an empty card if it has none.
fn protocol_rule_summary(lab: &dyn Lab) -> RuleCard {
    RuleCard::parse(lab.card()).unwrap_or_default()
}

fn rule_json(rule: &Rule) -> Value {
    let line = |line: &PseudocodeLine| {
        let changes = line
            .buggy_variants
            .iter()
            .map(|change| json!({ "pothole": change.pothole_id, "text": change.buggy_line }));
        json!({ "text": line.text, "changes": changes.collect::<Value>() })
    };
    let lines: Value = rule.pseudocode_lines.iter().map(line).collect();
    json!({ "id": rule.id, "title": rule.title, "section": rule.citation_section, "lines": lines })
}

/// Returns a lab's IDs of one `kind`, such as all its message types or all its timers, sorted and without duplicates. They come
/// from the lab's declarations, its table of display names, and the `observed` sample runs.
fn lab_vocabulary_of_kind(
    lab: &dyn Lab,
    observed: &ObservedProtocolNames,
    kind: NameKind,
) -> Vec<&'static str> {
    let mut ids: Vec<&'static str> = match kind {
        NameKind::Fact => observed.facts.iter().copied().collect(),
        NameKind::Field => observed.fields.iter().copied().collect(),
        NameKind::Message => observed.messages.iter().copied().collect(),
        NameKind::Role => lab.roles().to_vec(),
        NameKind::Timer => lab.timers().to_vec(),
        NameKind::ByzantineBehaviour => lab.lies().to_vec(),
        NameKind::LabCommand => lab.verbs().iter().map(|verb| verb.name).collect(),
        _ => Vec::new(),
    };
    ids.extend(lab.names().lab_specific_names().iter().filter(|name| name.kind() == kind).map(Name::id));
    ids.sort_unstable();
    ids.dedup();
    ids
}
