//! Checks that every figure can be computed and declares where its numbers come from, and checks the shapes of some
//! figures. `figure_tolerances.rs` compares the values with the references.

#![allow(clippy::unwrap_used, reason = "helpers of tests: what fails here fails the test")]
use rayon::iter::{IntoParallelIterator, ParallelIterator};
use run::pictures::figure::distribution::EmpiricalDistribution;
use run::pictures::figure::{FigureComputation, FigurePlan, SimulatedCurve, provenance};
use sim::figure::{CurveDataSource, Figure, FigureReproductionMethod};
use sim::lab::Lab;
use testkit::pick_by_test_depth;

pub fn all_figures() -> impl Iterator<Item = (&'static dyn Lab, &'static Figure)> {
    catalog::LABS.iter().flat_map(|lab| lab.figures().iter().map(move |figure| (*lab, figure)))
}

pub fn figure(lab: &str, id: &str) -> (&'static dyn Lab, &'static Figure) {
    let lab = catalog::lab(lab).unwrap();
    (lab, lab.figures().iter().find(|figure| figure.id == id).unwrap())
}

/// Computes a figure on all cores, with `runs` runs per point or the figure's default number.
pub fn compute(lab: &'static dyn Lab, figure: &Figure, runs: Option<u64>) -> Vec<SimulatedCurve> {
    let mut making = FigureComputation::new(FigurePlan::for_figure(lab, figure, runs).unwrap());
    let plan = making.plan();
    let tasks = (0..plan.task_count()).into_par_iter();
    let parts: Vec<_> = tasks.map(|task| (task, plan.start_task(task).run_to_completion())).collect();
    for (piece, made) in parts {
        making.record_task_result(piece, made);
    }
    assert!(making.is_done());
    making.curves()
}

fn spread<'a>(curves: &'a [SimulatedCurve], name: &str) -> &'a EmpiricalDistribution {
    let curve = curves.iter().find(|curve| curve.name.starts_with(name));
    curve.and_then(|curve| curve.spread.as_ref()).unwrap_or_else(|| panic!("no curve {name}"))
}

/// Asserts that the named curve's mean and median are within 25 % of the published values.
fn assert_near_paper(curves: &[SimulatedCurve], name: &str, mean: f64, median: f64) {
    let spread = spread(curves, name);
    for (what, ours, paper) in [("mean", spread.mean(), mean), ("median", spread.quantile(0.5), median)] {
        let ours = ours.unwrap_or_else(|| panic!("{name}: a leader is missing"));
        assert!(
            (ours / paper - 1.0).abs() <= 0.25,
            "{name} ms: the {what} is {ours:.0} ms, {paper} in the paper"
        );
    }
}

/// The top half of Figure 16 in the extended Raft paper. The means are calculated from the same points.
#[testkit::needs(deep)]
#[test]
fn randomness_ends_elections_as_in_the_paper() {
    // At quick depth, the next test compares a curve from the other half of this figure.
    let (lab, figure) = figure("raft", "election-randomness");
    let curves = compute(lab, figure, Some(150));
    let mean = |name| spread(&curves, name).mean().unwrap();
    assert_near_paper(&curves, "150–151", 1_536.0, 1_199.0);
    assert_near_paper(&curves, "150–175", 164.0, 141.0);
    assert_near_paper(&curves, "150–200", 156.0, 147.0);
    assert_near_paper(&curves, "150–300", 181.0, 171.0);
    assert!(spread(&curves, "150–150").values().is_empty(), "nobody wins where all ask at the same time");
    assert!(mean("150–151") > 3.0 * mean("150–155") && mean("150–151") > 5.0 * mean("150–200"));
    let p95 = |name| spread(&curves, name).quantile(0.95).unwrap();
    assert!(p95("150–155") > 1.5 * p95("150–200"), "{} {}", p95("150–155"), p95("150–200"));
}

/// The bottom half of the same figure.
#[test]
fn short_timeouts_make_short_outages_as_in_the_paper() {
    let (lab, figure) = figure("raft", "election-timeout");
    // The quick test computes only the last curve, which has the fewest heartbeats.
    let (mut figure, first) = (*figure, pick_by_test_depth(4, 0));
    let FigureReproductionMethod::Distribution { settings, .. } = &mut figure.simulated else {
        panic!("a distribution")
    };
    *settings = &settings[first..];
    let curves = compute(lab, &figure, Some(150));
    let published = [
        ("12–24", 35.0, 30.0),
        ("25–50", 48.0, 43.0),
        ("50–100", 71.0, 67.0),
        ("100–200", 125.0, 120.0),
        ("150–300", 181.0, 171.0),
    ];
    for &(name, mean, median) in &published[first..] {
        assert_near_paper(&curves, name, mean, median);
    }
}

/// Checks that the paper's scenario is always set up correctly: two of the four remaining nodes cannot win the
/// election.
#[test]
fn the_election_scenario_matches_the_paper() {
    let (lab, figure) = figure("raft", "election-timeout");
    let FigureReproductionMethod::Distribution { settings, length, .. } = figure.simulated else {
        panic!("a distribution")
    };
    for (setting, seed) in
        settings.iter().flat_map(|setting| (0..pick_by_test_depth(2, 20)).map(move |seed| (setting, seed)))
    {
        let mut run = run::Run::new(lab);
        run.end = sim::Time(length.0);
        run.seed = seed;
        for set in setting.set {
            run.parameters.assign(set).unwrap();
        }
        // Schedule the crash at the latest time in its range.
        for at in setting.at {
            let (moment, rest) = at.split_once(' ').unwrap();
            let moment = moment.split_once("..").map_or(moment, |(_, to)| to);
            run.commands.push(sim::command::parse_timed_command(&format!("{moment} {rest}")).unwrap());
        }
        run.sort_commands();
        let mut execution = run::report::RunExecution::new(&run);
        while !execution.poll_run_ended(u64::MAX) {}
        let trace = execution.trace();
        let idle = trace.timeline.marks.iter().find(|mark| mark.nothing_to_do);
        assert_eq!(idle, None, "{} ms, seed {seed}", setting.name);
        let crash = trace.facts.iter().find(|fact| fact.name == "crashed").unwrap();
        let led: Vec<String> = trace
            .facts
            .iter()
            .filter(|fact| fact.name == "leader")
            .map(|fact| format!("{}{}", fact.actor, if fact.event < crash.event { "" } else { " later" }))
            .collect();
        assert_eq!(led[0], "n1", "{}, seed {seed}", setting.name);
        assert!(led[1..].iter().all(|who| ["n2 later", "n3 later"].contains(&who.as_str())), "{led:?}");
    }
}

/// As in ZooKeeper, each additional server raises read throughput and lowers write throughput.
#[testkit::needs(deep)]
#[test]
fn servers_add_reads_and_cost_writes_as_in_zookeeper() {
    // Every point needs a saturated cluster, so this figure has no small version.
    let (lab, figure) = figure("scale", "servers");
    let curves = compute(lab, figure, None);
    let at = |name: &str, servers: f64| {
        let curve = curves.iter().find(|curve| curve.name == name).unwrap();
        curve.points.iter().find(|(x, _)| *x == servers).unwrap().1
    };
    let mixed = |servers| at("nine reads to a write", servers);
    assert!(mixed(7.0) > 1.2 * mixed(3.0) && mixed(7.0) > 1.1 * mixed(13.0), "more, and then fewer");
}

#[test]
fn every_figure_can_be_computed_and_compared() {
    for lab in catalog::LABS {
        for (at, figure) in lab.figures().iter().enumerate() {
            let name = format!("{}: {}", lab.about().id, figure.id);
            assert!(lab.figures()[..at].iter().all(|other| other.id != figure.id), "{name} is there twice");
            for words in [figure.title, figure.source, figure.doc] {
                assert!(!words.is_empty(), "{name} says too little");
            }
            assert_eq!(
                figure.published.is_empty(),
                figure.tolerance.is_empty(),
                "{name}: tolerance of what?"
            );
            let plan = FigurePlan::for_figure(*lab, figure, Some(1))
                .unwrap_or_else(|wrong| panic!("{name}: {wrong}"));
            // Quick depth plans every figure, but makes only the first figure of two labs.
            let is_sampled = at == 0 && ["raft", "clocks"].contains(&lab.about().id);
            if !testkit::is_deep_test_run() && !is_sampled {
                continue;
            }
            let mut making = FigureComputation::new(plan);
            while !making.advance_and_check_done(100_000) {}
            let curves = making.curves();
            assert!(!curves.is_empty(), "{name} has no curve");
            for curve in &curves {
                // In a distribution, a run without a value is a result too: Raft with equal timeouts elects no leader.
                let has_results =
                    curve.spread.as_ref().map_or(!curve.points.is_empty(), |spread| spread.run_count() == 1);
                assert!(has_results, "{name}: {} is empty", curve.name);
                let is_finite = curve.points.iter().all(|(x, y)| x.is_finite() && y.is_finite());
                assert!(is_finite, "{name}: {} is {:?}", curve.name, curve.points);
            }
            let value = |curve: &SimulatedCurve, point: &(f64, f64)| {
                if curve.spread.is_some() { point.0 } else { point.1 }
            };
            let is_nonzero =
                |curve: &SimulatedCurve| curve.points.iter().any(|point| value(curve, point) != 0.0);
            assert!(curves.iter().any(is_nonzero), "{name}: every result is zero or missing");
            for curve in figure.published {
                assert!(
                    curve.points.is_sorted_by(|a, b| a.0 <= b.0),
                    "{name}: {} is not in order",
                    curve.name
                );
                assert!(
                    curves.iter().any(|ours| ours.name == curve.name),
                    "{name}: nobody makes {}",
                    curve.name
                );
            }
        }
    }
}

#[test]
fn every_reference_curve_declares_its_provenance() {
    for (lab, figure) in all_figures() {
        for curve in figure.published {
            assert!(
                lab.provenance(figure.id, curve.name).is_some(),
                "{} {}: add “{}” to the lab's CURVE_SOURCES",
                lab.about().id,
                figure.id,
                curve.name
            );
        }
    }
}

#[test]
fn numbers_that_no_source_reports_are_not_called_published() {
    for (lab, id, expected) in [
        ("derived", "herd", CurveDataSource::OwnMeasurement),
        ("functions", "overshoot", CurveDataSource::OwnMeasurement),
        ("functions", "one-bad", CurveDataSource::OwnMeasurement),
        ("blocks", "double-spend", CurveDataSource::DerivedFromPublishedFormula),
    ] {
        let (lab, figure) = figure(lab, id);
        for curve in figure.published {
            assert_eq!(
                provenance::curve_provenance(lab, figure, curve.name),
                Some(expected),
                "{id}: {}",
                curve.name
            );
        }
    }
    assert!(figure("functions", "overshoot").1.doc.contains("does not run the lab"));
}

#[test]
fn notes_name_the_curves_only_if_their_provenance_differs() {
    let notes = |lab, id| {
        let (lab, figure) = figure(lab, id);
        provenance::provenance_notes(lab, figure)
    };
    assert_eq!(
        notes("raft", "election-timeout"),
        ["The reference values are published: the numbers appear in the cited source."]
    );
    let mixed = notes("percolator", "trips");
    assert!(mixed[0].starts_with("The reference values for “sequential” are derived"), "{mixed:?}");
    assert!(mixed[1].starts_with("The reference values for “parallel” are ours"), "{mixed:?}");
    assert_eq!(
        notes("2pc", "doubt"),
        ["This figure has no reference values. Every curve comes from the simulation."]
    );
}

/// The comparison table interpolates between a distribution's points, and an interpolated quantile was never published.
#[test]
fn published_quantiles_are_points_of_the_source() {
    for (_, figure) in all_figures()
        .filter(|(_, figure)| matches!(figure.simulated, FigureReproductionMethod::Distribution { .. }))
    {
        for pair in run::pictures::figure::compare::pair_with_reference(figure, &[]) {
            let curve = figure.published.iter().find(|curve| curve.name == pair.curve).unwrap();
            let is_a_point = |value: f64| curve.points.iter().any(|point| (point.0 - value).abs() < 1e-6);
            assert!(pair.published.is_none_or(is_a_point), "{}: {pair:?}", figure.id);
        }
    }
}
