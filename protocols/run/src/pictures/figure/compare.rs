//! Compares simulated results with a figure's reference values, by pairing quantiles, table cells or points.

use super::SimulatedCurve;
use sim::figure::{self, Figure, FigureReproductionMethod};

/// The quantiles at which distributions are compared, with their labels.
pub const COMPARED_QUANTILES: &[(f64, &str)] = &[(0.05, "p5"), (0.5, "median"), (0.95, "p95"), (0.99, "p99")];

/// A simulated point is paired with a reference point if their x values differ by at most this fraction of the axis
/// range.
const X_MATCH_TOLERANCE_FRACTION: f64 = 0.01;

/// A reference value of a figure and the corresponding simulated value.
#[derive(Clone, Debug, PartialEq)]
pub struct ReferenceComparison {
    /// The name of the curve.
    pub curve: String,
    /// The label of the quantile, category or x value, such as `median`, `R=1, W=2` or `150`.
    pub what: String,
    /// The reference value, if there is one. [`super::provenance`] says whether it was published.
    pub published: Option<f64>,
    /// The simulated value. `None` if it has not been computed or depends on runs that produced no value.
    pub simulated: Option<f64>,
}

impl ReferenceComparison {
    /// The relative difference from the reference value: 0.1 means that the simulated value is 10 % larger.
    pub fn relative_difference(&self) -> Option<f64> {
        let (published, ours) = (self.published?, self.simulated?);
        (published != 0.0).then(|| ours / published - 1.0)
    }
}

/// Pairs the simulated values with the reference values, curve by curve.
///
/// Distributions are compared at the [`COMPARED_QUANTILES`] and tables cell by cell. For other curves every point is listed, and
/// a simulated point is paired with a reference point that has nearly the same x value.
pub fn pair_with_reference(figure: &Figure, simulated: &[SimulatedCurve]) -> Vec<ReferenceComparison> {
    let names = curve_names(figure, simulated);
    names.iter().flat_map(|name| pair_curve_with_reference(figure, name, simulated)).collect()
}

/// Returns the distinct names of all curves, reference curves first.
pub fn curve_names(figure: &Figure, simulated: &[SimulatedCurve]) -> Vec<String> {
    let mut names: Vec<String> = figure.published.iter().map(|curve| curve.name.to_owned()).collect();
    for curve in simulated {
        if !names.contains(&curve.name) {
            names.push(curve.name.clone());
        }
    }
    names
}

fn pair_curve_with_reference(
    figure: &Figure,
    name: &str,
    ours: &[SimulatedCurve],
) -> Vec<ReferenceComparison> {
    let published = figure.published.iter().find(|curve| curve.name == name);
    let simulated = ours.iter().find(|curve| curve.name == name);
    let pair = |what: String, published: Option<f64>, ours: Option<f64>| ReferenceComparison {
        curve: name.to_owned(),
        what,
        published,
        simulated: ours,
    };
    if matches!(figure.simulated, FigureReproductionMethod::Distribution { .. }) {
        let quantile = |(share, what): &(f64, &str)| {
            let ours = simulated.and_then(|curve| curve.spread.as_ref()?.quantile(*share));
            pair((*what).to_owned(), published.and_then(|curve| quantile_of_cdf(curve, *share)), ours)
        };
        return COMPARED_QUANTILES.iter().map(quantile).collect();
    }
    let theirs: &[(f64, f64)] = published.map_or(&[], |curve| curve.points);
    let ours: &[(f64, f64)] = simulated.map_or(&[], |curve| &curve.points);
    let ends = theirs.iter().chain(ours).map(|point| point.0);
    let (low, high) =
        ends.fold((f64::INFINITY, f64::NEG_INFINITY), |(low, high), x| (low.min(x), high.max(x)));
    let tolerance =
        if figure.x.categories.is_empty() { (high - low) * X_MATCH_TOLERANCE_FRACTION } else { 0.0 };
    let mut places: Vec<f64> = Vec::new();
    for (x, _) in theirs.iter().chain(ours) {
        // A reference curve may be flat or jump at some x, so only simulated points are snapped to a nearby x.
        let is_theirs = theirs.iter().any(|point| point.0 == *x);
        let taken = |place: &f64| place == x || !is_theirs && y_at_nearest_x(theirs, *x, tolerance).is_some();
        if !places.iter().any(taken) {
            places.push(*x);
        }
    }
    places.sort_by(f64::total_cmp);
    let point = |x: f64| {
        let (theirs, ours) = (y_at_nearest_x(theirs, x, 0.0), y_at_nearest_x(ours, x, tolerance));
        pair(x_value_label(figure, x), theirs, ours)
    };
    places.into_iter().map(point).collect()
}

/// The y value of the point nearest to `x`, if that point is within `tolerance`.
fn y_at_nearest_x(points: &[(f64, f64)], x: f64, tolerance: f64) -> Option<f64> {
    let distance = |point: &&(f64, f64)| (point.0 - x).abs();
    let within = points.iter().filter(|point| distance(point) <= tolerance);
    within.min_by(|one, other| distance(one).total_cmp(&distance(other))).map(|point| point.1)
}

/// The label for a position on the x axis: the category name or the rounded number.
fn x_value_label(figure: &Figure, x: f64) -> String {
    let at = if x >= 0.0 && x.fract() == 0.0 { figure.x.categories.get(x as usize) } else { None };
    at.map_or_else(|| format!("{}", round_to_four_digits(x)), |name| (*name).to_owned())
}

/// Rounds to four significant digits, but never rounds away integer digits.
fn round_to_four_digits(x: f64) -> f64 {
    if x == 0.0 || !x.is_finite() {
        return x;
    }
    let power = 10f64.powi((3 - x.abs().log10().floor() as i32).max(0));
    (x * power).round() / power
}

/// Returns the x value at which a reference CDF reaches `probability`, interpolating linearly between its points.
pub fn quantile_of_cdf(curve: &figure::ReferenceCurve, probability: f64) -> Option<f64> {
    let at = curve.points.iter().position(|point| point.1 >= probability)?;
    let (x, y) = curve.points[at];
    let Some((x0, y0)) = at.checked_sub(1).map(|before| curve.points[before]) else {
        return (y == probability).then_some(x);
    };
    if y == y0 { Some(x) } else { Some(x0 + (x - x0) * (probability - y0) / (y - y0)) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reference_quantiles_are_interpolated() {
        let curve = figure::ReferenceCurve { name: "a", points: &[(10.0, 0.05), (20.0, 0.5), (40.0, 1.0)] };
        assert_eq!(quantile_of_cdf(&curve, 0.5), Some(20.0));
        assert_eq!(quantile_of_cdf(&curve, 0.05), Some(10.0));
        assert_eq!(quantile_of_cdf(&curve, 0.75), Some(30.0));
        assert_eq!(quantile_of_cdf(&curve, 0.01), None, "nothing is known below the first point");
        let cut = figure::ReferenceCurve { name: "a", points: &[(10.0, 0.05), (20.0, 0.5)] };
        assert_eq!(quantile_of_cdf(&cut, 0.95), None);
    }

    #[test]
    fn simulated_points_pair_with_nearby_reference_points() {
        let axis = |name| figure::Axis { name, unit: "", log: false, categories: &[] };
        let figure = Figure {
            id: "saw",
            title: "",
            source: "",
            doc: "",
            x: axis("time"),
            y: axis("doubt"),
            published: &[figure::ReferenceCurve {
                name: "a",
                points: &[(0.0, 1.0), (30.0, 7.0), (60.0, 7.0)],
            }],
            simulated: FigureReproductionMethod::Computed { names: &["a"], parts: 1, part: |_| Vec::new() },
            tolerance: "",
        };
        let points = vec![(0.102_000_001, 1.1), (20.0, 5.0), (30.1, 7.1)];
        let ours = SimulatedCurve { name: "a".to_owned(), points, spread: None };
        let told: Vec<_> = pair_with_reference(&figure, &[ours])
            .into_iter()
            .map(|pair| (pair.what, pair.published, pair.simulated))
            .collect();
        let expected = [
            ("0", Some(1.0), Some(1.1)),
            ("20", None, Some(5.0)),
            ("30", Some(7.0), Some(7.1)),
            ("60", Some(7.0), None),
        ];
        assert_eq!(told, expected.map(|(what, published, ours)| (what.to_owned(), published, ours)));
        assert_eq!(round_to_four_digits(1.967_846_903), 1.968);
        assert_eq!((round_to_four_digits(123_456.0), round_to_four_digits(0.0)), (123_456.0, 0.0));
    }

    #[test]
    fn differences_are_relative_to_the_reference() {
        let pair = |published, ours| ReferenceComparison {
            curve: String::new(),
            what: String::new(),
            published,
            simulated: ours,
        };
        assert_eq!(
            pair(Some(100.0), Some(110.0)).relative_difference().map(|by| (by * 100.0).round()),
            Some(10.0)
        );
        assert_eq!(pair(Some(0.0), Some(1.0)).relative_difference(), None);
        assert_eq!(pair(None, Some(1.0)).relative_difference(), None);
    }
}
