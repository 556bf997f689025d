//! The list of guarantees: each with its standard name, its definition and its status, followed by the coverage goals.

use actions::Action;
use actions::text_format::truncate_numbers_to_three_decimals;
use actions::verdict::Verdict;
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::{CollapsingHeader, Response, Ui};
use run::sorting::SharedSort;
use run::verdict::guarantee_status::{GuaranteeOfferStatus, GuaranteeStatus, InvariantGuaranteeStatus};
use run::verdict::guarantees::{self, GuaranteeDescription};
use run::{Playback, ViolationCause};
use sim::kit::{capitalized, join_as_prose_list};
use sim::lab::{Invariant, InvariantMode, InvariantStatus, Pothole};
use sim::{EventId, Lab, Time};

/// The indent of the text under a guarantee's name, in points. It aligns the text with the name.
const DETAIL_INDENT: f32 = 22.0;

/// Whether a guarantee applies to a run. Each variant is a section of the list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum GuaranteeApplicability {
    Guaranteed,
    GuaranteedOnceFaultsHeal,
    NotGuaranteed,
}

/// A guarantee and its status at the current time.
pub(super) struct GuaranteeRow {
    id: &'static str,
    description: GuaranteeDescription,
    applicability: GuaranteeApplicability,
    /// Whether the guarantee holds, or `None` while the check is undecided.
    is_satisfied: Option<bool>,
    violation: Option<GuaranteeViolation>,
    /// Why the guarantee does not apply to this run, or is undecided. It may be empty.
    why_not_guaranteed: String,
}

struct GuaranteeViolation {
    event: EventId,
    violated_at: Time,
    description: String,
}

impl GuaranteeRow {
    pub(super) fn from_status(status: &GuaranteeStatus, description: GuaranteeDescription) -> Self {
        let (applicability, why_not_guaranteed) = match &status.promised {
            GuaranteeOfferStatus::Offered => {
                let reason = status.doubt.as_ref().map(|doubt| doubt.reason.clone());
                (GuaranteeApplicability::Guaranteed, reason.unwrap_or_default())
            }
            GuaranteeOfferStatus::OfferedOnceFaultsHeal => {
                (GuaranteeApplicability::GuaranteedOnceFaultsHeal, String::new())
            }
            GuaranteeOfferStatus::No(why) | GuaranteeOfferStatus::Outside(why) => {
                (GuaranteeApplicability::NotGuaranteed, why.clone())
            }
        };
        let violation = status.broken.as_ref().map(|breach| GuaranteeViolation {
            event: breach.event,
            violated_at: breach.at,
            description: breach.sentence.clone(),
        });
        Self {
            id: status.guarantee,
            description,
            applicability,
            is_satisfied: status.holds.filter(|_| status.doubt.is_none()),
            violation,
            why_not_guaranteed,
        }
    }

    fn from_invariant(playback: &Playback, invariant: &Invariant, status: InvariantStatus) -> Self {
        let id = invariant.name;
        let violation = status.broken.map(|(event, violated_at, text)| GuaranteeViolation {
            event,
            violated_at,
            description: text.to_string(),
        });
        let (applicability, is_satisfied, why_not_guaranteed) = match violation
            .as_ref()
            .map(|_| playback.attribute_violation(id))
        {
            None => match playback.invariant_guarantee_status(id) {
                InvariantGuaranteeStatus::AppliesNow => {
                    (GuaranteeApplicability::Guaranteed, Some(true), String::new())
                }
                InvariantGuaranteeStatus::SuspendedUntilFaultsHeal => {
                    (GuaranteeApplicability::GuaranteedOnceFaultsHeal, None, String::new())
                }
                InvariantGuaranteeStatus::NotGuaranteed => {
                    (GuaranteeApplicability::NotGuaranteed, Some(true), String::new())
                }
            },
            Some(blame @ (ViolationCause::Outside { .. } | ViolationCause::NotPromised { .. })) => {
                (GuaranteeApplicability::NotGuaranteed, Some(false), clause_to_sentence(&blame.describe()))
            }
            Some(_) => (GuaranteeApplicability::Guaranteed, Some(false), String::new()),
        };
        Self {
            id,
            description: guarantees::describe_guarantee(playback.lab(), id),
            applicability,
            is_satisfied,
            violation,
            why_not_guaranteed,
        }
    }

    /// Shows the status icon and the name.
    pub(super) fn show_name_and_status(&self, ui: &mut Ui) -> Response {
        let (verdict, status) = match (self.applicability, self.is_satisfied) {
            (GuaranteeApplicability::Guaranteed, Some(true)) => (Verdict::Holds, ""),
            (GuaranteeApplicability::Guaranteed, Some(false)) => (Verdict::Violated, ""),
            (GuaranteeApplicability::Guaranteed, None) => (Verdict::Undecided, " (undecided)"),
            (_, Some(true)) => (Verdict::NotGuaranteed, " (holds so far)"),
            (_, Some(false)) => (Verdict::NotGuaranteed, " (violated)"),
            (_, None) => (Verdict::NotGuaranteed, ""),
        };
        widgets::guarantee_status_row(ui, verdict, &format!("{}{status}", self.description.title))
    }

    fn violation_text(&self) -> Option<String> {
        let GuaranteeViolation { violated_at, description: text, .. } = self.violation.as_ref()?;
        Some(format!("{} at {violated_at}. {}", self.description.violation_name, clause_to_sentence(text)))
    }

    /// Returns the guarantee's definition, how it was violated and why it does not apply, one per line. Empty lines are omitted.
    pub(super) fn details_text(&self) -> String {
        let violation = self.violation_text().unwrap_or_default();
        let lines = [self.description.definition, &violation, &self.why_not_guaranteed];
        lines.into_iter().filter(|line| !line.is_empty()).collect::<Vec<_>>().join("\n")
    }
}

/// Returns one row for each guarantee and safety invariant of the run. A property that is checked as both gets a single row. The
/// rows are grouped by whether the lab promises the property for this run, with violated ones first in each group.
pub(super) fn guarantee_rows(playback: &Playback) -> Vec<GuaranteeRow> {
    let promises = playback.guarantee_statuses();
    let claimed = promises.iter().map(|status| {
        let sentence = status.broken.as_ref().map_or("", |breach| &breach.sentence);
        let mut name = guarantees::describe_violated(playback.lab(), status.guarantee, sentence);
        let proof = status.broken.as_ref().map_or(&[][..], |breach| &breach.operations);
        if let Some(anomaly) = run::story::anomaly::anomaly_name_override(
            status.guarantee,
            &playback.timeline().operations,
            proof,
        ) {
            name.violation_name = anomaly.into();
        } else if let Some(anomaly) =
            status.broken.as_ref().and_then(|it| guarantees::basic_anomaly(&it.sentence))
        {
            name.violation_name = anomaly.to_owned().into();
        }
        GuaranteeRow::from_status(status, name)
    });
    let is_claimed = |id: &str| promises.iter().any(|status| status.guarantee == id);
    let invariants = playback
        .invariant_statuses()
        .into_iter()
        .filter(|(invariant, _)| invariant.mode == InvariantMode::Always && !is_claimed(invariant.name))
        .map(|(invariant, status)| GuaranteeRow::from_invariant(playback, invariant, status));
    let mut rows = dedup_by_title(claimed.chain(invariants));
    rows.order_by(|row| (row.applicability, row.violation.is_none()));
    rows
}

/// Keeps one row per title, preferring a row that is violated.
fn dedup_by_title(candidates: impl Iterator<Item = GuaranteeRow>) -> Vec<GuaranteeRow> {
    let mut rows: Vec<GuaranteeRow> = Vec::new();
    let priority =
        |row: &GuaranteeRow| (row.violation.is_none(), row.violation.as_ref().map(|_| row.applicability));
    for row in candidates {
        match rows.iter_mut().find(|known| known.description.title == row.description.title) {
            Some(known) if priority(&row) < priority(known) => *known = row,
            Some(_) => {}
            None => rows.push(row),
        }
    }
    rows
}

/// Returns how many of the run's guarantees hold, and how many there are. Those that apply only once faults heal are not counted.
fn count_guarantees(rows: &[GuaranteeRow]) -> (usize, usize) {
    let guaranteed = rows.iter().filter(|row| row.applicability == GuaranteeApplicability::Guaranteed);
    (guaranteed.clone().filter(|row| row.is_satisfied == Some(true)).count(), guaranteed.count())
}

/// Shows the "Guarantees" list, with the status of each guarantee of the run at the playback position.
pub(super) fn show_guarantee_list(ui: &mut Ui, playback: &Playback, actions: &mut Vec<Action>) {
    let rows = guarantee_rows(playback);
    let (satisfied_count, total_count) = count_guarantees(&rows);
    let count = match (satisfied_count, total_count) {
        (_, 0) => "no guarantees apply to this run".to_owned(),
        (1, _) => format!("1 of {total_count} holds"),
        _ => format!("{satisfied_count} of {total_count} hold"),
    };
    widgets::heading_with_note(ui, "Guarantees", &count);
    if let Some(harm) = playback.harm().filter(|harm| harm.guarantee().is_some())
        && let Some(reason) = harm.promised.not_offered_reason()
    {
        ui.label(theme::body_text(format!("{} {reason}", harm.sentence)));
    }
    let (mut section, mut reason) = (GuaranteeApplicability::Guaranteed, "");
    for row in &rows {
        if row.applicability != section {
            section = row.applicability;
            ui.add_space(spacing::STANDARD_GAP);
            ui.label(theme::heading_text(match section {
                GuaranteeApplicability::GuaranteedOnceFaultsHeal => "Checked once all faults have healed",
                GuaranteeApplicability::Guaranteed | GuaranteeApplicability::NotGuaranteed => {
                    "Not guaranteed in this run"
                }
            }));
        }
        ui.scope(|ui| {
            ui.spacing_mut().item_spacing.y = 0.0;
            show_guarantee_row(ui, row, actions);
            if !row.why_not_guaranteed.is_empty() && row.why_not_guaranteed != reason {
                widgets::indented_label(
                    ui,
                    DETAIL_INDENT,
                    theme::secondary_text(ui, row.why_not_guaranteed.as_str()).color(theme::palette(ui).text),
                );
            }
        });
        ui.add_space(spacing::TIGHT_GAP);
        reason = &row.why_not_guaranteed;
    }
    show_coverage_goals(ui, playback);
}

fn show_guarantee_row(ui: &mut Ui, row: &GuaranteeRow, actions: &mut Vec<Action>) {
    let name = row.show_name_and_status(ui).on_hover_text(format!("ID: {}", row.id));
    if !row.description.definition.is_empty() {
        widgets::indented_label(ui, DETAIL_INDENT, theme::secondary_text(ui, row.description.definition));
    }
    let (Some(violation), Some(text)) = (&row.violation, row.violation_text()) else { return };
    let palette = theme::palette(ui);
    let colour =
        if row.applicability == GuaranteeApplicability::Guaranteed { palette.broken } else { palette.text };
    widgets::indented_label(ui, DETAIL_INDENT, theme::secondary_text(ui, text).color(colour));
    if name.clicked() {
        actions.push(Action::ShowEvent(violation.event));
        actions.push(Action::OpenWhy(violation.event));
    }
}

fn show_coverage_goals(ui: &mut Ui, playback: &Playback) {
    let mut goals = playback.invariant_statuses();
    goals.retain(|(invariant, _)| invariant.mode == InvariantMode::Sometimes);
    if goals.is_empty() {
        return;
    }
    widgets::full_width_separator(ui);
    let reached = goals.iter().filter(|(_, standing)| standing.reached.is_some()).count();
    let heading = format!("Coverage goals: {reached} of {} reached", goals.len());
    CollapsingHeader::new(theme::secondary_text(ui, heading)).id_salt("reached").show(ui, |ui| {
        ui.label(theme::secondary_text(
            ui,
            "A thorough test should reach each of these situations in some run.",
        ));
        for (invariant, standing) in goals {
            let title = guarantees::describe_guarantee(playback.lab(), invariant.name).title;
            let text = match standing.reached {
                Some((_, at)) => {
                    theme::secondary_text(ui, format!("{title} (at {at})")).color(theme::palette(ui).text)
                }
                None => theme::secondary_text(ui, format!("{title} (not reached)")),
            };
            ui.label(text).on_hover_text(invariant.doc);
        }
    });
}

/// Names the guarantees that a pothole can violate, in a sentence.
pub(in crate::panels) fn describe_broken_guarantees(lab: &dyn Lab, pothole: &Pothole) -> String {
    let mut titles = Vec::new();
    for title in pothole.breaks.iter().map(|id| guarantees::describe_guarantee(lab, id).title) {
        if !titles.contains(&title) {
            titles.push(title);
        }
    }
    if titles.is_empty() {
        "Does not violate any guarantee.".to_owned()
    } else {
        format!("Can violate {}.", join_as_prose_list(titles))
    }
}

/// Turns a sentence fragment, such as the description of a violation, into a sentence. Capitalises it, shortens its numbers to
/// three decimals and adds a full stop.
pub(in crate::panels) fn clause_to_sentence(clause: &str) -> String {
    let stop = if clause.is_empty() || clause.ends_with(['.', '?', '!']) { "" } else { "." };
    format!("{}{stop}", capitalized(&truncate_numbers_to_three_decimals(clause)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use run::Run;
    use sim::RunPosition;

    fn row(id: &'static str, promised: GuaranteeOfferStatus, violated_at: Option<u64>) -> GuaranteeRow {
        let broken = violated_at.map(|event| run::verdict::guarantee_status::GuaranteeViolation {
            at: Time::millis(1_500),
            event: EventId(event),
            sentence: "the write of tea is missing".to_owned(),
            operations: Vec::new(),
        });
        let promise =
            GuaranteeStatus { guarantee: id, holds: Some(broken.is_none()), broken, promised, doubt: None };
        GuaranteeRow::from_status(&promise, guarantees::describe_standard_guarantee(id))
    }

    #[test]
    fn every_lab_lists_each_guarantee_once_with_a_definition() {
        for lab in catalog::LABS {
            let mut playback = Playback::new(Run::new(*lab));
            playback.jump_to(RunPosition::end_of(Time::millis(100)));
            let rows = guarantee_rows(&playback);
            for (index, row) in rows.iter().enumerate() {
                let place = format!("{}: {}", lab.about().id, row.id);
                assert!(!row.description.definition.is_empty(), "{place}");
                assert!(
                    rows[..index].iter().all(|other| other.description.title != row.description.title),
                    "{place}"
                );
                let is_coverage_goal =
                    |goal: &Invariant| goal.name == row.id && goal.mode == InvariantMode::Sometimes;
                assert!(!lab.invariants().iter().any(is_coverage_goal), "{place}");
            }
        }
    }

    #[test]
    fn merging_keeps_a_violation_and_the_tally_counts_only_what_is_guaranteed() {
        let all = [
            row("no-lost-write", GuaranteeOfferStatus::Offered, None),
            row("progress", GuaranteeOfferStatus::Offered, None),
            row("no-lost-write", GuaranteeOfferStatus::Offered, Some(7)),
            row("linearizable", GuaranteeOfferStatus::No("Not with w=1.".to_owned()), Some(3)),
        ];
        let rows = dedup_by_title(all.into_iter());
        assert_eq!(rows.len(), 3);
        assert_eq!(count_guarantees(&rows), (1, 2));
        assert_eq!(
            rows[0].details_text(),
            "An acknowledged write is never lost.\nLost write at 1.500 s. The write of tea is missing."
        );
    }
}
