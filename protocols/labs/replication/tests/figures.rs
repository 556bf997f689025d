//! Compares figures produced by simulating the lab with the published values and with the model behind them.

use replication::dynamo::LAB;
use replication::dynamo::display::staleness_model;
use sim::command::chaos::ChaosLevel;
use sim::figure::FigureReproductionMethod;
use sim::{Lab, Time};
use tests::run_helpers::{build_run_setup, run_to_end};

/// Returns the mean of `measure` over `seeds` runs with the settings `set`.
fn point(set: &[&str], measure: &str, seeds: u64, length: Time) -> f64 {
    let at = LAB.measures().iter().position(|known| known.id == measure).unwrap();
    let one = |seed| {
        LAB.measure(
            &run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::None, length, set, &[])).trace,
            length,
        )[at]
    };
    (0..seeds).map(one).sum::<f64>() / seeds as f64
}

/// A probe run simulates the WARS model with real messages, so it must match the model and any published values.
#[testkit::needs(deep)]
#[test]
fn reads_are_as_fresh_as_the_model_and_the_paper_say() {
    let figure = LAB.figures().iter().find(|figure| figure.id == "freshness").unwrap();
    let FigureReproductionMethod::Along { values, measure, settings, seeds, length, .. } = figure.simulated
    else {
        panic!()
    };
    for (setting, quorum) in settings.iter().zip([(1, 1), (1, 2), (2, 1), (2, 2)]) {
        let model = &staleness_model::simulate_staleness(0, &[quorum], 100_000)[0];
        let curve = figure.published.iter().find(|curve| curve.name == setting.name);
        for value in values.iter().step_by(2).chain(values.last()) {
            let after: f64 = value.trim_end_matches("ms").parse().unwrap();
            let lag = format!("lag={value}");
            let set = [setting.set, &[lag.as_str()]].concat();
            let ours = point(&set, measure, seeds.min(3), Time::ZERO + length);
            let exact = 100.0 * model.fresh_fraction_after(after);
            assert!(
                (ours - exact).abs() < 0.5,
                "{} after {value}: {ours}, the model says {exact}",
                setting.name
            );
            let published = curve.and_then(|c| c.points.iter().find(|(x, _)| (*x - after).abs() < 1e-9));
            if let Some((_, published)) = published {
                assert!(
                    (ours - published).abs() < 0.5,
                    "{} after {value}: {ours}, not {published}",
                    setting.name
                );
            }
        }
    }
}

#[test]
fn probes_find_stale_reads_unless_the_quorums_overlap() {
    let figure = LAB.figures().iter().find(|figure| figure.id == "freshness").unwrap();
    let FigureReproductionMethod::Along { measure, settings, .. } = figure.simulated else { panic!() };
    let fresh =
        |curve: usize| point(&[settings[curve].set, &["lag=0ms"]].concat(), measure, 1, Time::millis(500));
    let (disjoint, overlapping) = (fresh(0), fresh(3));
    assert!((90.0..100.0).contains(&disjoint) && overlapping == 100.0, "{disjoint}, {overlapping}");
}
