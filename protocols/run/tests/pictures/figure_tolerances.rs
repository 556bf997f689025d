//! Checks every figure against the tolerance that it states, and checks that the tolerance is tight enough to fail.
//!
//! The limits are looked up by the text of [`Figure::tolerance`], so a figure cannot state one tolerance and be tested against
//! another. Some labs' own tests check further claims of that text, such as the means of Raft's election times.

use crate::pictures::figures::{all_figures, compute, figure};
use run::pictures::figure::{SimulatedCurve, compare};
use sim::figure::{Figure, FigureReproductionMethod};
use std::ops::RangeInclusive;

/// Allows for floating-point rounding where values must be equal.
const ROUNDING: f64 = 1e-6;

/// One reference value of a figure.
#[derive(Clone, Copy, Debug)]
struct Reference {
    curve: &'static str,
    /// The point's index in its curve.
    index: usize,
    x: f64,
    value: f64,
}

/// Returns the values that a tolerance applies to: every point of a curve, or the median of a distribution.
fn references(figure: &Figure) -> Vec<Reference> {
    let mut all = Vec::new();
    for curve in figure.published {
        for (index, &(x, y)) in curve.points.iter().enumerate() {
            if !matches!(figure.simulated, FigureReproductionMethod::Distribution { .. }) {
                all.push(Reference { curve: curve.name, index, x, value: y });
            } else if y == 0.5 {
                all.push(Reference { curve: curve.name, index, x: y, value: x });
            }
        }
    }
    all
}

/// Returns the range of results that the stated tolerance accepts, or `None` if it requires that there is no result.
fn accepted(figure: &Figure, reference: Reference) -> Option<RangeInclusive<f64>> {
    let Reference { curve, index, value, .. } = reference;
    let around = |centre: f64, margin: f64| centre - margin - ROUNDING..=centre + margin + ROUNDING;
    let within = |margin: f64| around(value, margin);
    let percent = |margin: f64| within(value * margin / 100.0);
    let times = |low: f64, high: f64| value * low..=value * high;
    // What follows a colon is an explanation.
    let stated = figure.tolerance.split_once(": ").map_or(figure.tolerance, |(stated, _)| stated);
    Some(match stated {
        "equal" | "exactly equal" => within(0.0),
        "means and medians within 25%" => percent(25.0),
        "means and medians within 25%, except for 150–155 ms, whose median is 35% to 55% lower; no election with \
         150–150 ms ends within 10 s" => match curve {
            "150–150 ms" => return None,
            "150–155 ms" => times(0.45, 0.65),
            _ => percent(25.0),
        },
        "equal under a stable leader; exactly two fewer for its first value" => {
            around(value - [2.0, 0.0][index], 0.0)
        }
        "exactly one fewer for a head or tail, three fewer for a primary and one more for a standby" => {
            around(value - [1.0, 1.0, 3.0, -1.0][index], 0.0)
        }
        "within 10 %, or within 25 % for success rates below 10 %, which are noisier" => {
            percent(if value < 10.0 { 25.0 } else { 10.0 })
        }
        "within 0.1 ms at each corner, and each corner within 0.2 s" => within(0.1),
        "within 3 %; every wait must also be at least twice the measured ε" => percent(3.0),
        "within 3 %, and exact for the three nested layers" => percent([3.0, 3.0, 0.0][index]),
        "within 1 percentage point for the ring, whose virtual nodes are placed at random, and within 0.5 for the \
         other schemes" => within(if figure.x.categories[index] == "ring" { 1.0 } else { 0.5 }),
        "rendezvous between 36 % and 51 %; Maglev, for which the paper gives no number, between 0.5 % and 1 %" => {
            36.0..=51.0
        }
        "latencies within 10 %; time until reads are fresh at most 5 % lower or 33 % higher" => match curve {
            "fresh after" => times(0.95, 1.33),
            _ => percent(10.0),
        },
        _ => {
            let margin =
                stated.strip_prefix("within ").map(|rest| rest.split_once(' ').unwrap_or((rest, "")));
            match margin.map(|(number, unit)| (number.parse(), unit)) {
                Some((Ok(margin), "%")) => percent(margin),
                Some((Ok(margin), "percentage point" | "percentage points")) if figure.y.unit == "%" => {
                    within(margin)
                }
                Some((Ok(margin), unit)) if unit == figure.y.unit => within(margin),
                _ => panic!(
                    "{}: cannot read the tolerance “{stated}”. Write “equal” or “within 5 %”, or add a case here.",
                    figure.id
                ),
            }
        }
    })
}

/// Returns our result for a reference value.
fn result(figure: &Figure, curves: &[SimulatedCurve], reference: Reference) -> Option<f64> {
    let ours = curves.iter().find(|curve| curve.name == reference.curve)?;
    if let Some(spread) = &ours.spread {
        return spread.quantile(reference.x);
    }
    let points = figure.published.iter().find(|curve| curve.name == reference.curve)?.points;
    // Some x values are measured too, so they can be off by up to 1 % of a linear axis.
    let slack = if figure.x.log { 0.0 } else { (points.last()?.0 - points.first()?.0) / 100.0 };
    // A sawtooth has two points at the same x.
    let earlier = points[..reference.index].iter().filter(|point| point.0 == reference.x).count();
    ours.points
        .iter()
        .filter(|point| (point.0 - reference.x).abs() <= slack)
        .nth(earlier)
        .map(|point| point.1)
}

fn accepts(figure: &Figure, reference: Reference, result: Option<f64>) -> bool {
    match (accepted(figure, reference), result) {
        (Some(range), Some(result)) => range.contains(&result),
        (range, result) => range.is_none() && result.is_none(),
    }
}

/// Checks that our results are within the tolerance, and that each would fail if it were missing, zero, halved or doubled.
fn check(figure: &Figure, curves: &[SimulatedCurve]) {
    for reference in references(figure) {
        let ours = result(figure, curves, reference);
        let context = format!("{}: {ours:?} for {reference:?}, tolerance “{}”", figure.id, figure.tolerance);
        assert!(accepts(figure, reference, ours), "{context}");
        let Some(ours) = ours.filter(|_| reference.value != 0.0) else { continue };
        for wrong in [None, Some(0.0), Some(ours / 2.0), Some(ours * 2.0)] {
            assert!(!accepts(figure, reference, wrong), "{wrong:?} would pass too; {context}");
        }
    }
    // The table that users see must show a result beside every reference value of a curve.
    if !matches!(figure.simulated, FigureReproductionMethod::Distribution { .. }) {
        for pair in compare::pair_with_reference(figure, curves) {
            assert!(pair.published.is_none() || pair.simulated.is_some(), "{}: {pair:?}", figure.id);
        }
    }
}

/// At quick depth, the labs' own tests cover most of these figures.
#[test]
fn computed_figures_are_within_their_stated_tolerance() {
    let quick = ["herd", "one-bad", "overshoot", "forced-writes", "saw", "outages", "fresh-at-once"];
    for (lab, figure) in all_figures()
        .filter(|(_, figure)| matches!(figure.simulated, FigureReproductionMethod::Computed { .. }))
    {
        if testkit::is_deep_test_run() || quick.contains(&figure.id) {
            check(figure, &compute(lab, figure, None));
        }
    }
}

/// Fewer runs than a figure asks for are too noisy for its tolerance, so this test has no quick version.
#[testkit::needs(deep)]
#[test]
fn figures_of_many_runs_are_within_their_stated_tolerance() {
    for (lab, figure) in all_figures()
        .filter(|(_, figure)| !matches!(figure.simulated, FigureReproductionMethod::Computed { .. }))
    {
        if !figure.published.is_empty() {
            check(figure, &compute(lab, figure, None));
        }
    }
}

/// This holds for any result that a tolerance accepts, so it needs no runs.
#[test]
fn no_tolerance_accepts_a_zero_halved_or_doubled_result() {
    for (_, figure) in all_figures().filter(|(_, figure)| !figure.published.is_empty()) {
        let references = references(figure);
        let largest = references.iter().map(|reference| reference.value).fold(0.0, f64::max);
        assert!(largest > 0.0, "{}: all-zero curves would pass", figure.id);
        for reference in references {
            let Some(range) = accepted(figure, reference) else { continue };
            let (low, high) = (*range.start(), *range.end());
            let is_tight =
                if reference.value == 0.0 { high < largest / 20.0 } else { low > 0.0 && high < 2.0 * low };
            assert!(is_tight, "{}: {reference:?} accepts {range:?}", figure.id);
        }
    }
}

#[test]
fn wrong_double_spend_rates_fail_at_every_point() {
    let (_, figure) = figure("blocks", "double-spend");
    let passing = |factor: f64| {
        let scaled = |curve: &sim::figure::ReferenceCurve| SimulatedCurve {
            name: curve.name.to_owned(),
            points: curve.points.iter().map(|&(x, y)| (x, y * factor)).collect(),
            spread: None,
        };
        let curves: Vec<SimulatedCurve> = figure.published.iter().map(scaled).collect();
        let passes = |reference: &Reference| accepts(figure, *reference, result(figure, &curves, *reference));
        references(figure).into_iter().filter(passes).count()
    };
    assert_eq!([1.0, 0.0, 0.5, 2.0].map(passing), [10, 0, 0, 0]);
}
