//! Double spending and selfish mining: measured in runs and compared with published formulas.

use sim::Span;
use sim::figure::{Axis, CurveScenario, FigureReproductionMethod, ReferenceCurve, Statistic};

/// How often a double spend succeeds for an attacker with 30 % of the hash rate, according to Rosenfeld (2014). Each pair is
/// (confirmations that the shop waits for, success rate in percent).
const ROSENFELD_SUCCESS_RATES: &[(f64, f64)] =
    &[(1.0, 60.0), (2.0, 43.2), (3.0, 32.616), (4.0, 25.207), (5.0, 19.762), (6.0, 15.645), (10.0, 6.511)];
/// The fault script for the double-spending figure's runs: miner n1 attempts double spends from the start.
const DOUBLE_SPEND_SCRIPT: &[&str] = &["0s byzantine n1 double-spend"];

sim::figures! {
    /// How often a double spend succeeds, by the number of confirmations that the shop waits for. The
    /// attacker has mined one secret block when it pays, as in Rosenfeld's formula. Nakamoto's approximation
    /// gives lower values for most depths: 17.7 % instead of 19.8 % for five confirmations and 30 % of the
    /// hash rate. Success rates below 1 % are too rare to measure in these runs, so they have no reference
    /// values.
    "double-spend": "Double spending by confirmation depth" {
        source: "Rosenfeld, “Analysis of Hashrate-Based Double Spending”, 2014, which refines Nakamoto, “Bitcoin”, 2008, \
                 section 11",
        provenance: DerivedFromPublishedFormula,
        x: Axis::linear("confirmations required", "blocks"),
        y: Axis::linear("successful double spends", "%"),
        published: &[
            ReferenceCurve { name: "10% of the hash rate", points: &[(1.0, 20.0), (2.0, 5.6), (3.0, 1.712)] },
            ReferenceCurve { name: "30% of the hash rate", points: ROSENFELD_SUCCESS_RATES },
        ],
        ours: FigureReproductionMethod::Along {
            parameter: "confirmations",
            values: &["1", "2", "3", "4", "5", "6", "10"],
            measure: "double_spend_rate",
            summary: Statistic::Mean,
            settings: &[
                CurveScenario { name: "10% of the hash rate", set: &["hash_rate=10", "load=off", "clients=0"], at: DOUBLE_SPEND_SCRIPT },
                CurveScenario { name: "30% of the hash rate", set: &["hash_rate=30", "load=off", "clients=0"], at: DOUBLE_SPEND_SCRIPT },
            ],
            seeds: 48,
            length: Span::secs(300),
        },
        tolerance: "within 10 %, or within 25 % for success rates below 10 %, which are noisier",
    }

    /// The share of main-chain blocks that go to a selfish miner, which withholds its blocks until the honest
    /// miners are about to catch up. With more than a third of the hash rate, it earns more than its fair
    /// share. In these runs, honest blocks always arrive first, so the selfish miner loses every tie unless
    /// it mines the next block itself (γ = 0).
    "selfish": "Revenue from selfish mining" {
        source: "Eyal and Sirer, “Majority is not Enough”, Financial Cryptography 2014, section 4",
        provenance: DerivedFromPublishedFormula,
        x: Axis::linear("share of the hash rate", "%"),
        y: Axis::linear("share of the main chain", "%"),
        published: &[
            ReferenceCurve {
                name: "selfish mining",
                points: &[(10.0, 3.56), (20.0, 12.97), (30.0, 27.31), (35.0, 36.65), (40.0, 48.37)],
            },
        ],
        ours: FigureReproductionMethod::Along {
            parameter: "hash_rate",
            values: &["10", "20", "30", "35", "40"],
            measure: "n1_block_share",
            summary: Statistic::Mean,
            settings: &[
                CurveScenario { name: "selfish mining", set: &["load=off", "clients=0"], at: &["0s byzantine n1 selfish"] },
                CurveScenario { name: "honest mining", set: &["load=off", "clients=0"], at: &[] },
            ],
            seeds: 48,
            length: Span::secs(300),
        },
        tolerance: "within 12 %",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Rosenfeld's probability that an attacker with share `q` of the hash rate reverses `depth` confirmations.
    fn reversal(q: f64, depth: u32) -> f64 {
        let power = |base: f64, exponent: u32| (0..exponent).map(|_| base).product::<f64>();
        let p = 1.0 - q;
        let term = |found: u32| {
            let ways: f64 = (1..=found).map(|k| f64::from(depth - 1 + k) / f64::from(k)).product();
            ways * (power(p, depth) * power(q, found) - power(p, found) * power(q, depth))
        };
        1.0 - (0..=depth).map(term).sum::<f64>()
    }

    #[test]
    fn the_reference_values_follow_from_the_formulas() {
        for (curve, q) in FIGURES[0].published.iter().zip([0.1, 0.3]) {
            for &(depth, percent) in curve.points {
                assert!((100.0 * reversal(q, depth as u32) - percent).abs() < 0.001, "{q}, depth {depth}");
            }
        }
        // Eyal and Sirer's relative revenue for γ = 0.
        for &(share, percent) in FIGURES[1].published[0].points {
            let a = share / 100.0;
            let revenue =
                (4.0 * a * a * (1.0 - a) * (1.0 - a) - a * a * a) / (1.0 - a * (1.0 + (2.0 - a) * a));
            assert!((100.0 * revenue - percent).abs() < 0.01, "{share} % of the hash rate");
        }
    }
}
