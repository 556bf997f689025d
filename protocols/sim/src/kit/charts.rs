//! Declares a lab's plots and figures. As with settings and measures, each doc comment is the description that users see.

use crate::figure::{Axis, PlottedQuantity};

/// Declares a lab's plots over time, as the constant `PLOTS`.
///
/// Each plot has a description, an ID, a title, a unit and its named curves.
///
/// ```
/// use sim::figure::PlottedQuantity;
///
/// sim::plots! {
///     /// Requests per second that completed, and requests that clients gave up on.
///     "answers": "Throughput" in "1/s" {
///         "answered" => PlottedQuantity::SuccessRate,
///         "given up" => PlottedQuantity::FailureRate,
///     }
/// }
/// ```
#[macro_export]
macro_rules! plots {
    ($(
        $(#[doc = $doc:literal])+
        $id:literal: $title:literal in $unit:literal { $($name:literal => $quantity:expr,)+ }
    )+) => {
        /// The lab's plots over the time of a run.
        pub const PLOTS: &[$crate::figure::Plot] = &[$($crate::figure::Plot {
            id: $id,
            title: $title,
            unit: $unit,
            doc: concat!($($doc),+).trim_ascii(),
            lines: &[$($crate::figure::PlotSeries { name: $name, quantity: $quantity }),+],
        }),+];
    };
}

/// Declares a lab's figures, as the constants `FIGURES` and `CURVE_SOURCES`.
///
/// Each figure has a description, an ID, a title and the other fields of [`Figure`](crate::figure::Figure). `provenance`
/// names the [`CurveDataSource`](crate::figure::CurveDataSource) of its reference curves, and `provenance[NAME]` that of one curve. A
/// figure without reference curves needs neither.
///
/// ```
/// use sim::figure::{Axis, CurvePoint, FigureReproductionMethod};
///
/// sim::figures! {
///     /// A majority is more than half of the nodes.
///     "majority": "Quorum sizes" {
///         source: "Thomas, ACM TODS 4(2), 1979",
///         provenance: DerivedFromPublishedFormula,
///         x: Axis::categories("nodes", &["3", "5"]),
///         y: Axis::linear("votes", ""),
///         published: &[sim::bars!("majority" => 2.0, 3.0)],
///         ours: FigureReproductionMethod::Computed { names: &["majority"], parts: 2, part: majority },
///         tolerance: "equal",
///     }
/// }
///
/// fn majority(part: u32) -> Vec<CurvePoint> {
///     let nodes = 2 * part + 3;
///     vec![(0, f64::from(part), f64::from(nodes / 2 + 1))]
/// }
/// ```
#[macro_export]
macro_rules! figures {
    ($(
        $(#[doc = $doc:literal])+
        $id:literal: $title:literal {
            source: $source:expr,
            $(provenance $([$curve:expr])?: $provenance:ident,)*
            x: $x:expr,
            y: $y:expr,
            published: $published:expr,
            ours: $ours:expr,
            tolerance: $tolerance:expr,
        }
    )+) => {
        /// The lab's figures.
        pub const FIGURES: &[$crate::figure::Figure] = &[$($crate::figure::Figure {
            id: $id,
            title: $title,
            source: $source,
            doc: concat!($($doc),+).trim_ascii(),
            x: $x,
            y: $y,
            published: $published,
            simulated: $ours,
            tolerance: $tolerance,
        }),+];

        /// Where the reference curves of [`FIGURES`] come from.
        pub const CURVE_SOURCES: &[$crate::figure::CurveProvenance] = &[$($($crate::figure::CurveProvenance {
            figure_id: $id,
            // The curve's name if there is one, or else the empty name that stands for every curve.
            curve_name: [$($curve,)? ""][0],
            provenance: $crate::figure::CurveDataSource::$provenance,
        },)*)+];
    };
}

/// A reference [`ReferenceCurve`](crate::figure::ReferenceCurve) with one value for each category of the x axis: `bars!("writes" => 5.0, 1.0)`.
#[macro_export]
macro_rules! bars {
    ($name:expr => $($value:literal),+) => {
        $crate::figure::ReferenceCurve { name: $name, points: &const { $crate::kit::points_with_index_as_x([$($value),+]) } }
    };
}

/// Turns y values into `(x, y)` points with x = 0, 1, 2 and so on. Used by [`bars!`](crate::bars).
pub const fn points_with_index_as_x<const N: usize>(values: [f64; N]) -> [(f64, f64); N] {
    let mut points = [(0.0, 0.0); N];
    let mut index = 0;
    while index < N {
        points[index] = (index as f64, values[index]);
        index += 1;
    }
    points
}

impl Axis {
    /// An axis with a linear scale.
    pub const fn linear(name: &'static str, unit: &'static str) -> Self {
        Self { name, unit, log: false, categories: &[] }
    }

    /// An axis with a logarithmic scale.
    pub const fn logarithmic(name: &'static str, unit: &'static str) -> Self {
        Self { log: true, ..Self::linear(name, unit) }
    }

    /// The x axis of a bar chart, with a label for each group of bars.
    pub const fn categories(name: &'static str, categories: &'static [&'static str]) -> Self {
        Self { categories, ..Self::linear(name, "") }
    }
}

impl PlottedQuantity {
    /// Plots one curve per actor, showing a value that the actor reports. The value is at `value_index` in the
    /// [`Fact::values`](crate::Fact::values) of its latest fact named `fact`.
    pub const fn fact_value_per_actor(fact: &'static str, value_index: u8) -> Self {
        Self::Fact { name: fact, value: value_index, sum: false }
    }

    /// Plots a single curve: the sum over all actors of a value that they report. The value is at `value_index` in the
    /// [`Fact::values`](crate::Fact::values) of each actor's latest fact named `fact`.
    pub const fn fact_value_total(fact: &'static str, value_index: u8) -> Self {
        Self::Fact { name: fact, value: value_index, sum: true }
    }
}

#[cfg(test)]
mod tests {
    use crate::figure::{Axis, CurveDataSource, FigureReproductionMethod, PlottedQuantity};

    plots! {
        /// The requests that wait
        /// at each node.
        "queues": "Queue length" in "requests" {
            "waiting" => PlottedQuantity::fact_value_per_actor("queue", 1),
        }
    }

    figures! {
        /// Forced writes
        /// per commit.
        "writes": "Forced writes" {
            source: "A paper",
            provenance["basic"]: Published,
            provenance: OwnMeasurement,
            x: Axis::categories("role", &["coordinator", "participant"]),
            y: Axis::logarithmic("writes", ""),
            published: &[bars!("basic" => 1.0, 2.0)],
            ours: FigureReproductionMethod::Computed { names: &["basic"], parts: 0, part: |_| Vec::new() },
            tolerance: "equal",
        }
    }

    #[test]
    fn doc_comments_become_descriptions() {
        assert_eq!(PLOTS[0].doc, "The requests that wait at each node.");
        assert_eq!(FIGURES[0].doc, "Forced writes per commit.");
    }

    #[test]
    fn bars_are_numbered_and_provenance_is_listed_by_curve() {
        assert_eq!(FIGURES[0].published[0].points, [(0.0, 1.0), (1.0, 2.0)]);
        let sources =
            CURVE_SOURCES.iter().map(|source| (source.figure_id, source.curve_name, source.provenance));
        assert!(sources.eq([
            ("writes", "basic", CurveDataSource::Published),
            ("writes", "", CurveDataSource::OwnMeasurement)
        ]));
    }
}
