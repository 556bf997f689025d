//! The terminal output of `potholes lab`.

use ::run::format::api;
use ::run::verdict::guarantees;
use console::Table;
use lessons::condition::ObservedProtocolNames;
use sim::kit::{capitalized, join_as_prose_list};
use sim::lab::{FaultClass, GuaranteeClaim, InvariantMode};
use sim::names::{Name, NameKind};
use sim::rules::RuleCard;
use sim::whiteboard::Panel;
use sim::{Lab, Parameters};

/// Descriptions are wrapped at this many characters, not counting their indentation.
const WRAP_WIDTH_CHARS: usize = 94;

/// Formats the description that `potholes lab` prints. It covers the lab's settings, planted bugs, guarantees, commands, metrics
/// and rules, and the names of its roles, timers, messages and so on.
pub(super) fn format_lab(lab: &dyn Lab, observed: &ObservedProtocolNames, panels: &[Panel]) -> String {
    let about = lab.about();
    let defaults = Parameters::defaults(lab.parameters()).with_names(lab.names());
    let claims = lab.claims(&defaults);
    let separator = if about.subtitle.is_empty() { "" } else { ": " };
    let mut lines = vec![format!("{}{separator}{}", about.title, about.subtitle)];
    lines.extend(wrap_text(about.summary));
    if !about.source.is_empty() {
        lines.extend(wrap_text(&format!("Source: {}", about.source)));
    }
    let card = super::protocol_rule_summary(lab);
    if !card.differences_from_real_system.is_empty() {
        lines.push("\nHow this differs from the real system".to_owned());
    }
    for difference in &card.differences_from_real_system {
        let marks = ["  - "].into_iter().chain(std::iter::repeat("    "));
        lines.extend(marks.zip(wrap_text(difference)).map(|(mark, line)| format!("{mark}{line}")));
    }
    settings_table(lab).append_to(&mut lines, "Settings (change with --set NAME=VALUE)");
    planted_bugs_table(lab).append_to(&mut lines, "Potholes (planted bugs; enable with --set)");

    let common_faults = most_common_tolerated_faults(&claims);
    guarantee_table(lab, &claims, common_faults).append_to(&mut lines, "Guarantees");
    if !common_faults.is_empty() {
        lines.push("\nFaults tolerated with the default settings (exceptions are noted above)".to_owned());
        lines.extend(
            wrap_text(&capitalized(&format_faults(common_faults))).iter().map(|line| format!("  {line}")),
        );
    }
    coverage_goals_table(lab).append_to(&mut lines, "Coverage goals (situations that a sweep should reach)");
    commands_table(lab).append_to(&mut lines, "Lab commands (schedule with --at)");
    metric_definitions_table(lab).append_to(&mut lines, "Measures");

    rules_table(&card).append_to(&mut lines, "Rules (with the lines that each planted bug changes)");

    let all = |kind| super::lab_vocabulary_of_kind(lab, observed, kind);
    for (kind, ids, heading) in [
        (
            NameKind::ByzantineBehaviour,
            lab.lies().to_vec(),
            "Byzantine behaviours (use as in `byzantine n1 NAME`)",
        ),
        (NameKind::Role, lab.roles().to_vec(), "Roles (use as in `crash @NAME`)"),
        (NameKind::Timer, lab.timers().to_vec(), "Timers (use as in `fire n1 NAME`)"),
        (NameKind::Fact, all(NameKind::Fact), "Facts (use in lesson and assignment goals as `fact(NAME)`)"),
        (NameKind::Message, all(NameKind::Message), "Messages (use in goals as `sent(n1, n2, NAME)`)"),
        (NameKind::Field, all(NameKind::Field), "Fields (use in goals as `field(n1, NAME)`)"),
    ] {
        let mut table = Table::new();
        for id in ids {
            table.add_row([id, &lab.names().title(kind, id)]);
        }
        table.append_to(&mut lines, heading);
    }
    panels_table(panels)
        .append_to(&mut lines, "Panels (use in lessons as `scene: NAME`; some need other settings)");
    lines.join("\n")
}

fn panels_table(panels: &[Panel]) -> Table {
    let mut table = Table::new();
    for panel in panels {
        let subjects = panel.subjects.iter().map(|(name, _)| format!(" [{name}=…]"));
        table.add_row([&format!("{}{}", panel.id, String::from_iter(subjects)), &panel.title]);
    }
    table
}

fn rules_table(card: &RuleCard) -> Table {
    let mut table = Table::new();
    for rule in &card.rules {
        let section = if rule.citation_section.is_empty() {
            String::new()
        } else {
            format!(" ({})", rule.citation_section)
        };
        table.add_row([&*format!("{}{section}", rule.title)]);
        for line in &rule.pseudocode_lines {
            if !line.text.is_empty() {
                table.add_row([&*format!("    {}", line.text)]);
            }
            for change in &line.buggy_variants {
                let buggy = if change.buggy_line.is_empty() {
                    "(the line above is skipped)"
                } else {
                    change.buggy_line.trim_start()
                };
                table.add_row([&*format!("      with {}=on: {buggy}", change.pothole_id)]);
            }
        }
    }
    table
}

fn settings_table(lab: &dyn Lab) -> Table {
    let names = lab.names();
    let mut table = Table::new();
    for setting in lab.parameters().iter().filter(|setting| !setting.pothole) {
        let default = setting.format_value(setting.default);
        let range = format!("{} {}", setting.describe_range(), setting.unit);
        table.add_row([
            &*names.title(NameKind::Setting, setting.id),
            setting.id,
            &format!("{} [default: {}]", range.trim_end(), default),
        ]);
        add_paragraph(&mut table, setting.doc);
        if let Some(counterpart) =
            names.get(NameKind::Setting, setting.id).and_then(Name::real_world_equivalent)
        {
            let joint = if counterpart.contains(": ") { " in" } else { ":" };
            add_paragraph(&mut table, &format!("Counterpart{joint} {counterpart}"));
        }
    }
    table
}

fn planted_bugs_table(lab: &dyn Lab) -> Table {
    let mut table = Table::new();
    for pothole in lab.potholes() {
        table.add_row([pothole.title, pothole.set]);
        if let Some(setting) =
            lab.parameters().iter().find(|setting| setting.pothole && setting.id == pothole.id)
        {
            add_paragraph(&mut table, setting.doc);
        }
        if !pothole.breaks.is_empty() {
            let titles = pothole.breaks.iter().map(|id| guarantees::describe_guarantee(lab, id).title);
            add_paragraph(&mut table, &format!("Can violate {}.", join_as_prose_list(titles)));
        }
    }
    table
}

/// Each guarantee lists the faults that it tolerates. Returns the list that occurs most often among `claims`.
fn most_common_tolerated_faults(claims: &[GuaranteeClaim]) -> &[FaultClass] {
    let sharing =
        |claim: &&GuaranteeClaim| claims.iter().filter(|other| other.tolerates == claim.tolerates).count();
    claims.iter().rev().max_by_key(sharing).map_or(&[], |claim| &claim.tolerates)
}

/// Builds a table of the lab's guarantees: those in `claims`, then any other invariants that must always hold. A row mentions the
/// faults that its guarantee tolerates only if they differ from `common_faults`.
fn guarantee_table(lab: &dyn Lab, claims: &[GuaranteeClaim], common_faults: &[FaultClass]) -> Table {
    let invariants = lab.invariants().iter().filter(|invariant| invariant.mode == InvariantMode::Always);
    let unclaimed = invariants
        .map(|invariant| invariant.name)
        .filter(|id| claims.iter().all(|claim| claim.guarantee != *id));
    let all = claims
        .iter()
        .map(|claim| (claim.guarantee, &claim.tolerates[..]))
        .chain(unclaimed.map(|id| (id, common_faults)));
    let mut table = Table::new();
    for (id, tolerated) in all {
        let name = guarantees::describe_guarantee(lab, id);
        table.add_row([
            name.title.into_owned(),
            id.to_owned(),
            format!("violation: {}", name.violation_name),
        ]);
        add_paragraph(&mut table, name.definition);
        let missing =
            common_faults.iter().filter(|fault| !tolerated.contains(fault)).cloned().collect::<Vec<_>>();
        let extra =
            tolerated.iter().filter(|fault| !common_faults.contains(fault)).cloned().collect::<Vec<_>>();
        let differences = if tolerated.is_empty() && !common_faults.is_empty() {
            table.add_detail_line("Guaranteed only when there are no faults.");
            Vec::new()
        } else if missing.len() > tolerated.len() {
            vec![("Tolerates only", tolerated)]
        } else {
            vec![("Does not tolerate", &missing[..]), ("Also tolerates", &extra[..])]
        };
        for (label, list) in differences.into_iter().filter(|(_, list)| !list.is_empty()) {
            add_paragraph(&mut table, &format!("{label}: {}", format_faults(list)));
        }
    }
    table
}

fn format_faults(faults: &[FaultClass]) -> String {
    let describe = |fault: &FaultClass| match fault {
        FaultClass::Loss => "message loss".to_owned(),
        FaultClass::Duplication => "message duplication".to_owned(),
        FaultClass::Reordering => "message reordering".to_owned(),
        FaultClass::Delay => "message delay".to_owned(),
        FaultClass::Verb { text: command, .. } => {
            format!("`{}`", command.replace("{node}", "n1"))
        }
        other => api::fault_class_name(other),
    };
    faults.iter().map(describe).collect::<Vec<_>>().join(", ")
}

fn coverage_goals_table(lab: &dyn Lab) -> Table {
    let mut table = Table::new();
    for goal in lab.invariants().iter().filter(|invariant| invariant.mode == InvariantMode::Sometimes) {
        table.add_row([
            guarantees::describe_guarantee(lab, goal.name).title.into_owned(),
            goal.name.to_owned(),
        ]);
    }
    table
}

fn commands_table(lab: &dyn Lab) -> Table {
    let mut table = Table::new();
    for verb in lab.verbs() {
        table.add_row([verb.usage]);
        add_paragraph(&mut table, verb.doc);
    }
    table
}

fn metric_definitions_table(lab: &dyn Lab) -> Table {
    let names = lab.names();
    let mut table = Table::new();
    for measure in lab.measures() {
        let title = names.title(NameKind::Measure, measure.id);
        table.add_row([&*title, measure.id, actions::number_format::spell_out_rate_unit(measure.unit)]);
        add_paragraph(&mut table, measure.doc);
    }
    table
}

fn add_paragraph(table: &mut Table, text: &str) {
    wrap_text(text).into_iter().for_each(|line| table.add_detail_line(line));
}

fn wrap_text(text: &str) -> Vec<String> {
    let options = textwrap::Options::new(WRAP_WIDTH_CHARS)
        .break_words(false)
        .word_splitter(textwrap::WordSplitter::NoHyphenation);
    textwrap::wrap(text, options).into_iter().filter(|line| !line.is_empty()).map(String::from).collect()
}
