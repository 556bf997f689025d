//! Describes where a figure's reference values come from, in the same words for the window, the terminal and exports.

use sim::figure::{CurveDataSource, Figure};
use sim::lab::Lab;

/// Returns where the named curve's data comes from. A curve without reference values counts as our own measurement. Returns
/// `None` for a reference curve whose lab declares no source.
pub fn curve_provenance(lab: &dyn Lab, figure: &Figure, curve: &str) -> Option<CurveDataSource> {
    if figure.published.iter().any(|reference| reference.name == curve) {
        lab.provenance(figure.id, curve)
    } else {
        Some(CurveDataSource::OwnMeasurement)
    }
}

/// Returns the one-word label of a provenance: `published`, `derived`, `ours` or `undeclared`.
pub fn provenance_label(provenance: Option<CurveDataSource>) -> &'static str {
    match provenance {
        Some(CurveDataSource::Published) => "published",
        Some(CurveDataSource::DerivedFromPublishedFormula) => "derived",
        Some(CurveDataSource::OwnMeasurement) => "ours",
        None => "undeclared",
    }
}

fn provenance_explanation(provenance: Option<CurveDataSource>) -> &'static str {
    match provenance {
        Some(CurveDataSource::Published) => "the numbers appear in the cited source",
        Some(CurveDataSource::DerivedFromPublishedFormula) => {
            "we calculated the numbers from a formula or rule in the source"
        }
        Some(CurveDataSource::OwnMeasurement) => {
            "we calculated the numbers ourselves, and no source reports them"
        }
        None => "the lab does not say where the numbers come from",
    }
}

/// Groups curve names by provenance, in order of first appearance.
pub fn group_by_provenance<'a>(
    curves: impl IntoIterator<Item = (&'a str, Option<CurveDataSource>)>,
) -> Vec<(Option<CurveDataSource>, Vec<&'a str>)> {
    let mut groups: Vec<(Option<CurveDataSource>, Vec<&str>)> = Vec::new();
    for (name, provenance) in curves {
        match groups.iter_mut().find(|(known, _)| *known == provenance) {
            Some((_, names)) => names.push(name),
            None => groups.push((provenance, vec![name])),
        }
    }
    groups
}

/// Returns sentences that tell the reader where a figure's reference values come from, one per kind of source. They name the
/// curves if there is more than one kind.
pub fn provenance_notes(lab: &dyn Lab, figure: &Figure) -> Vec<String> {
    let groups = group_by_provenance(
        figure.published.iter().map(|curve| (curve.name, lab.provenance(figure.id, curve.name))),
    );
    if groups.is_empty() {
        return vec![
            "This figure has no reference values. Every curve comes from the simulation.".to_owned(),
        ];
    }
    let note = |(provenance, names): &(Option<CurveDataSource>, Vec<&str>)| {
        let scope =
            if groups.len() > 1 { format!(" for “{}”", names.join("”, “")) } else { String::new() };
        format!(
            "The reference values{scope} are {provenance}: {explanation}.",
            provenance = provenance_label(*provenance),
            explanation = provenance_explanation(*provenance)
        )
    };
    groups.iter().map(note).collect()
}
