//! Formats the checker's verdicts and proofs for `potholes check` and `potholes node`.

mod locations;

use ::check::check::{Counterexample, GuaranteeResult};
use ::check::names::Guarantee;
use ::run::verdict::guarantees;
use actions::text_format::{is_read_of_unwritten_value, violation_name};
use console::Table;
use sim::kit::{join_as_prose_list, pluralize};

use crate::cli::wording;
use text::shorten;

/// The maximum number of operations printed for a counterexample. The same limit applies separately to its lines of reasoning.
const MAX_PRINTED_COUNTEREXAMPLE_ENTRIES: usize = 16;
/// The maximum length of an operation's label in a printed counterexample, in characters. A longer label is shortened in the
/// middle.
const MAX_OPERATION_LABEL_CHARS: usize = 72;

/// Returns the display title of the guarantee that a result is about.
pub(crate) fn guarantee_title(claim: &GuaranteeResult) -> String {
    guarantees::describe_standard_guarantee(claim.guarantee.name()).title.into_owned()
}

/// Formats a one-line verdict for the checked guarantees. If several are violated, it reports the weakest, which names the most
/// specific anomaly. `claims` must be ordered from strongest to weakest.
pub(crate) fn format_verdict(claims: &[GuaranteeResult]) -> String {
    let violated = || claims.iter().filter(|claim| claim.holds == Some(false));
    let find = |guarantee| violated().find(|claim| claim.guarantee == guarantee);
    // A value that nobody wrote violates every model, but is neither lost nor stale.
    if let Some(mut claim) =
        violated().find(|claim| is_read_of_unwritten_value(claim)).or_else(|| violated().next_back())
    {
        // A reader that goes back in time also sees writes out of order, although no write was reordered.
        if matches!(claim.guarantee, Guarantee::MonotonicWrites | Guarantee::WritesFollowReads) {
            claim = find(Guarantee::MonotonicReads).unwrap_or(claim);
        }
        return format!("Violation: {}", violation_name(claim));
    }
    let undecided: Vec<String> =
        claims.iter().filter(|claim| claim.holds.is_none()).map(guarantee_title).collect();
    if undecided.is_empty() {
        wording::NO_VIOLATION_MESSAGE.to_owned()
    } else {
        wording::format_inconclusive_verdict(&undecided)
    }
}

/// Builds a table with one row per checked guarantee: its status, its name, and the reason why it holds or could not be decided.
pub(crate) fn guarantee_results_table(claims: &[GuaranteeResult]) -> Table {
    let mut table = Table::new();
    for claim in claims {
        let witness = claim.witness.as_ref().map(|witness| witness.sentence.as_str());
        let (status, why) = match claim.holds {
            Some(true) => ("holds", witness),
            Some(false) => ("violated", None),
            None => ("undecided", claim.undecided.as_deref()),
        };
        table.add_row([status, &guarantee_title(claim), claim.guarantee.name(), why.unwrap_or_default()]);
    }
    table
}

/// Appends each distinct counterexample to `lines`, under a heading that names the guarantees that it violates.
pub(crate) fn append_counterexample_lines(claims: &[GuaranteeResult], lines: &mut Vec<String>) {
    let mut proofs: Vec<(&Counterexample, Vec<String>)> = Vec::new();
    for claim in claims {
        let Some(evidence) = &claim.evidence else { continue };
        match proofs.iter_mut().find(|(known, _)| *known == evidence) {
            Some((_, titles)) => titles.push(guarantee_title(claim)),
            None => proofs.push((evidence, vec![guarantee_title(claim)])),
        }
    }
    for (evidence, titles) in proofs {
        lines.push(format!("\nProof that the history violates {}", join_as_prose_list(titles)));
        lines.extend(format_counterexample(evidence).iter().map(|line| format!("  {line}")));
    }
}

/// Formats a counterexample as lines of text: a one-sentence summary, a table of the operations involved, and the reasoning.
fn format_counterexample(evidence: &Counterexample) -> Vec<String> {
    let omitted = |count: usize, noun: &str| {
        (count > MAX_PRINTED_COUNTEREXAMPLE_ENTRIES).then(|| {
            format!(
                "… and {} (use --json to see them all)",
                pluralize((count - MAX_PRINTED_COUNTEREXAMPLE_ENTRIES) as u64, noun)
            )
        })
    };
    let mut operations = Table::new();
    let shown = &evidence.operations[..evidence.operations.len().min(MAX_PRINTED_COUNTEREXAMPLE_ENTRIES)];
    for (operation, [position, times]) in shown.iter().zip(locations::locate(shown)) {
        let name = operation.name.as_deref().unwrap_or_default();
        operations.add_row([
            name,
            &operation.client,
            &elide_label_middle(&operation.label),
            &position,
            &times,
        ]);
    }
    let mut lines = vec![console::punctuate_as_sentence(&evidence.sentence)];
    lines.extend(operations.format_lines());
    lines.extend(omitted(evidence.operations.len(), "more operation"));
    lines.extend(evidence.because.iter().take(MAX_PRINTED_COUNTEREXAMPLE_ENTRIES).cloned());
    lines.extend(omitted(evidence.because.len(), "more reason"));
    lines
}

/// Shortens a long operation label by replacing its middle with `…`. The ends are kept because that is where growing values, such
/// as lists, differ.
fn elide_label_middle(label: &str) -> String {
    shorten::middle(label, MAX_OPERATION_LABEL_CHARS, " … ")
}
