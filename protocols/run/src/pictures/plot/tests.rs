//! Tests that each curve agrees with the run's facts, operations or metrics, and that every lab's plots are documented.

use super::*;
use sim::command::chaos::ChaosLevel;

fn playback(seed: u64, chaos: ChaosLevel) -> Playback {
    let mut run = Run::new(catalog::lab("raft").unwrap());
    (run.seed, run.chaos) = (seed, chaos);
    Playback::new(run)
}

fn at(millis: u64) -> RunPosition {
    RunPosition::end_of(Time::millis(millis))
}

/// Formats the points of every curve of the `wanted` plots, for comparison.
fn format_curves(plots: &PlotDataCache, wanted: &[Plot]) -> String {
    let mut text = String::new();
    for line in wanted.iter().flat_map(|plot| plots.lines(plot)) {
        text.push_str(&format!(
            "{} {:?} {:?} {:?}\n",
            line.name,
            line.actor,
            line.series.points(),
            line.tail
        ));
    }
    text
}

fn wanted(playback: &Playback) -> Vec<Plot> {
    let lab = playback.lab();
    let mut plots = default_plots(lab);
    plots.push(Plot::for_fact_field("committed", 0));
    let sum = PlottedQuantity::Fact { name: "committed", value: 0, sum: true };
    plots.push(Plot::new("sum", "Sum", "", "", &[("sum", sum)]));
    plots.extend(Plot::for_measure(lab, 0));
    plots
}

/// Computes and formats all curves from scratch in one step.
fn from_scratch(playback: &Playback) -> String {
    let (mut plots, wanted) = (PlotDataCache::default(), wanted(playback));
    assert!(!plots.update_incrementally(playback, &wanted, u64::MAX));
    format_curves(&plots, &wanted)
}

#[test]
fn window_lengths_are_round_numbers() {
    for (end, window_) in
        [(30_000, 1_000), (10_000, 500), (60_000, 2_000), (1_000, 50), (36_000_000, 2_000_000)]
    {
        assert_eq!(sliding_window_length(Time::millis(end)), Span::millis(window_), "{end}");
    }
    assert_eq!(sliding_window_length(Time::ZERO).0 % POINTS_PER_SLIDING_WINDOW, 0);
}

#[test]
fn incremental_curves_match_curves_from_scratch() {
    let mut playback = playback(3, ChaosLevel::Medium);
    let (mut plots, wanted) = (PlotDataCache::default(), wanted(&playback));
    for step in 0..400 {
        playback.jump_to(at(step * 37));
        plots.update_incrementally(&playback, &wanted, 500);
    }
    while plots.update_incrementally(&playback, &wanted, 500) {}
    assert_eq!(format_curves(&plots, &wanted), from_scratch(&playback));
    assert!(format_curves(&plots, &wanted).len() > 5_000);
}

#[test]
fn curves_follow_branching_and_undo() {
    let mut playback = playback(3, ChaosLevel::None);
    let (mut plots, wanted) = (PlotDataCache::default(), wanted(&playback));
    let keep_up = |plots: &mut PlotDataCache, playback: &Playback| {
        while plots.update_incrementally(playback, &wanted, 9_000) {}
    };
    playback.jump_to(at(9_000));
    keep_up(&mut plots, &playback);
    let before = format_curves(&plots, &wanted);
    // Seeking into the past changes nothing.
    playback.jump_to(at(2_000));
    keep_up(&mut plots, &playback);
    assert_eq!(format_curves(&plots, &wanted), before);
    // A command in the past creates a branch, which is then computed to the same time.
    playback.issue_command(sim::command::parse_command("crash @leader").unwrap()).unwrap();
    playback.jump_to(at(9_000));
    keep_up(&mut plots, &playback);
    let branch = format_curves(&plots, &wanted);
    assert_ne!(branch, before);
    assert_eq!(branch, from_scratch(&playback));
    // Undo restores the original curves.
    playback.undo().unwrap();
    playback.jump_to(at(9_000));
    keep_up(&mut plots, &playback);
    assert_eq!(format_curves(&plots, &wanted), before);
}

#[test]
fn rates_count_what_happened_in_the_window() {
    let mut playback = playback(1, ChaosLevel::None);
    playback.jump_to(at(12_345));
    let (mut plots, wanted) = (PlotDataCache::default(), default_plots(playback.lab()));
    plots.update_incrementally(&playback, &wanted, 0);
    let plot = wanted.iter().find(|plot| plot.id == "operations").unwrap();
    let lines = plots.lines(plot);
    let asked = lines.iter().find(|line| line.name == "sent").unwrap();
    assert_eq!(asked.series.points().len(), 1 + 123, "one each tenth of a second");
    let operations = &playback.trace().timeline.operations;
    for (seconds, rate) in asked.series.points() {
        let until = (seconds * 1e9).round() as u64;
        let within = |at: Time| at.0 <= until && at.0 + 1_000_000_000 > until;
        let count = operations.iter().filter(|operation| within(operation.invoked)).count();
        assert_eq!(*rate, count as f64, "at {seconds}");
    }
    assert_eq!(asked.tail.map(|tail| (tail.0 * 1e3).round()), Some(12_345.0));
}

#[test]
fn percentiles_cover_the_trailing_window() {
    let mut playback = playback(5, ChaosLevel::Low);
    playback.jump_to(at(20_000));
    let (mut plots, wanted) = (PlotDataCache::default(), default_plots(playback.lab()));
    plots.update_incrementally(&playback, &wanted, 0);
    let plot = wanted.iter().find(|plot| plot.id == "latency").unwrap();
    let lines = plots.lines(plot);
    let mut gaps = 0;
    for (line, of) in lines.iter().zip([50.0, 99.0]) {
        for (seconds, value) in line.series.points() {
            let until = (seconds * 1e9).round() as u64;
            let mut took: Vec<f64> = playback
                .trace()
                .timeline
                .operations
                .iter()
                .filter(|operation| operation.outcome == sim::trace::timeline_data::OperationOutcome::Ok)
                .filter_map(|operation| Some((operation.completed?, operation.invoked)))
                .filter(|(at, _)| at.0 <= until && at.0 + 1_000_000_000 > until)
                .map(|(at, invoked)| at.since(invoked).0 as f64 / 1e6)
                .collect();
            took.sort_by(f64::total_cmp);
            let rank = (took.len() as f64 * of / 100.0).ceil().max(1.0) as usize - 1;
            match took.get(rank) {
                Some(expected) => assert_eq!(value, expected, "{} at {seconds}", line.name),
                None => {
                    assert!(value.is_nan());
                    gaps += 1;
                }
            }
        }
    }
    assert!(gaps > 0, "before the first leader nothing is answered");
}

#[test]
fn facts_are_plotted_per_actor_or_summed() {
    let mut playback = playback(1, ChaosLevel::None);
    playback.jump_to(at(8_000));
    let (mut plots, wanted) = (PlotDataCache::default(), wanted(&playback));
    plots.update_incrementally(&playback, &wanted, 0);
    let each = plots.lines(&Plot::for_fact_field("committed", 0));
    assert_eq!(
        each.iter().map(|line| line.name.as_str()).collect::<Vec<_>>(),
        ["n1", "n2", "n3", "n4", "n5"]
    );
    let last: f64 = each.iter().filter_map(|line| line.series.value_at(8.0)).sum();
    let sum = wanted.iter().find(|plot| plot.id == "sum").unwrap();
    assert_eq!(plots.lines(sum)[0].series.value_at(8.0), Some(last));
    assert!(last > 20.0);
}

#[test]
fn a_metric_covers_the_run_up_to_each_point() {
    let mut playback = playback(2, ChaosLevel::Low);
    playback.jump_to(at(15_100));
    let lab = playback.lab();
    let plot = Plot::for_measure(lab, 0).unwrap();
    let mut plots = PlotDataCache::default();
    let mut slices = 0;
    while plots.update_incrementally(&playback, std::slice::from_ref(&plot), 300) {
        slices += 1;
    }
    assert!(slices > 3, "{slices}");
    let points = plots.lines(&plot)[0].series.points().to_vec();
    assert_eq!(points.len(), 75, "up to the frontier, each 200 ms");
    for (seconds, value) in points.iter().step_by(25) {
        let mut run = playback.run().clone();
        run.seed = 2;
        let mut alone = Playback::new(run);
        alone.jump_to(at((seconds * 1e3).round() as u64));
        let whole = lab.measure(alone.trace(), alone.latest_simulated_moment().at);
        assert_eq!(*value, whole[0], "at {seconds}");
    }
}

#[test]
fn every_plot_is_documented_and_has_a_unique_id() {
    for lab in catalog::LABS {
        let plots = default_plots(*lab);
        for (at, plot) in plots.iter().enumerate() {
            assert!(!plot.title.is_empty() && !plot.doc.is_empty() && !plot.lines.is_empty(), "{plot:?}");
            assert!(plots[..at].iter().all(|other| other.id != plot.id), "{} is there twice", plot.id);
        }
    }
    let mut playback = playback(1, ChaosLevel::None);
    playback.jump_to(at(5_000));
    let all = available_plots(playback.lab(), playback.trace());
    for plot in &all {
        assert_eq!(find_plot_by_id(playback.lab(), playback.trace(), &plot.id).as_ref(), Some(plot));
    }
    for wrong in ["", "joy", "measure joy", "fact joy 0", "fact committed x", "fact committed"] {
        assert_eq!(find_plot_by_id(playback.lab(), playback.trace(), wrong), None, "{wrong}");
    }
    assert!(all.iter().any(|plot| plot.id == "fact committed 0"));
    assert!(all.iter().any(|plot| plot.id == "measure leaderless"));
}

#[test]
fn a_fact_that_reports_only_changes_starts_at_its_initial_value() {
    let text = "potholes 1\nlab log 2\nset partitions=2\nseed 1\nchaos none\nfor 2s\nat 1s crash n3\n";
    let mut playback = Playback::new(Run::parse(text, catalog::LABS).unwrap().run);
    playback.jump_to(at(2_000));
    let (mut plots, wanted) = (PlotDataCache::default(), default_plots(playback.lab()));
    plots.update_incrementally(&playback, &wanted[..1], u64::MAX);
    let in_sync: Vec<f64> = plots.lines(&wanted[0])[0].series.points().iter().map(|point| point.1).collect();
    assert_eq!(in_sync, [3.0, 2.0]);
}
