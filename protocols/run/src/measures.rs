//! Computes a run's metrics and records whether low or high values of each are bad.

use sim::lab::Lab;
use sim::names::{Name, NameKind};
use sim::time::Time;
use sim::trace::Trace;
use sim::trace::timeline_data::OperationOutcome;

/// The IDs of the measures for which higher values are better in every lab. A lab marks its own such measures with
/// [`Name::higher_is_better`].
const HIGHER_IS_BETTER_MEASURES: &[&str] =
    &["throughput", "availability", "committed", "goodput", "snapshots"];

/// The minimum number of responses needed to report each percentile. With fewer, the percentile would just be the
/// maximum.
const MIN_RESPONSES_PER_PERCENTILE: [(&str, usize); 2] = [("latency_p999", 200), ("latency_p99", 20)];

/// Whether higher values are better for the lab's measure with this ID, as they are for availability but not for latency.
pub fn is_higher_measure_better(lab: &dyn Lab, id: &str) -> bool {
    HIGHER_IS_BETTER_MEASURES.contains(&id)
        || lab.names().get(NameKind::Measure, id).is_some_and(Name::is_higher_value_better)
}

/// Computes the lab's metrics up to `end`, in the lab's order. A metric without enough data is NaN.
pub(crate) fn compute_measures(lab: &dyn Lab, trace: &Trace, end: Time) -> Vec<f64> {
    let mut values = lab.measure(trace, end);
    let is_answer = |outcome| matches!(outcome, OperationOutcome::Ok | OperationOutcome::Failed);
    let answers = trace.timeline.operations.iter().filter(|operation| is_answer(operation.outcome));
    let answers = answers.count();
    for (measure, value) in lab.measures().iter().zip(&mut values) {
        if MIN_RESPONSES_PER_PERCENTILE.iter().any(|(id, min)| *id == measure.id && answers < *min) {
            *value = f64::NAN;
        }
        // An empty sum of floats is -0.0, which would be printed with its sign.
        *value += 0.0;
    }
    values
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An ID that no lab uses means that a metric was renamed, and its best values would now be reported as its worst.
    #[test]
    fn every_listed_id_is_a_metric_of_some_lab() {
        for id in HIGHER_IS_BETTER_MEASURES {
            assert!(
                catalog::LABS.iter().any(|lab| lab.measures().iter().any(|measure| measure.id == *id)),
                "{id}"
            );
        }
    }

    #[test]
    fn a_lab_can_declare_that_higher_is_better() {
        let pbft = catalog::lab("pbft").unwrap();
        assert!(is_higher_measure_better(pbft, "executed") && !is_higher_measure_better(pbft, "latency_p50"));
    }

    #[test]
    fn more_throughput_is_better_in_every_lab() {
        for lab in catalog::LABS {
            for measure in lab.measures() {
                let title = lab.names().title(NameKind::Measure, measure.id).to_lowercase();
                assert!(
                    !title.contains("throughput") || is_higher_measure_better(*lab, measure.id),
                    "{title}"
                );
            }
        }
    }

    #[test]
    fn tail_percentiles_need_enough_responses() {
        let figures = |end: Time| {
            let mut run = crate::Run::new(catalog::lab("raft").unwrap());
            run.end = end;
            let report = crate::report::execute_run(&run);
            let figure = |id: &str| report.measures.0.iter().find(|(name, _)| *name == id).unwrap().1;
            (report.operations.ok, figure("latency_p50"), figure("latency_p99"))
        };
        let first = (1..100).map(|n| figures(Time::millis(n * 50))).find(|(ok, ..)| *ok > 0).unwrap();
        assert!(first.0 < 20 && first.1.is_finite() && first.2.is_nan(), "{first:?}");
        let later = figures(Time::millis(10_000));
        assert!(later.0 >= 20 && later.2.is_finite(), "{later:?}");
    }
}
