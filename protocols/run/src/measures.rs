//! The figures of a run, and on which side each is bad.

use sim::lab::Lab;
use sim::story::Outcome;
use sim::time::Time;
use sim::trace::Trace;

/// Figures of which less is worse, by the names that the labs share. Of all others more is.
const LOW_IS_BAD: &[&str] = &[
    "answered",
    "availability",
    "committed",
    "executed",
    "fresh",
    "good",
    "good_late",
    "goodput",
    "snapshots",
];

/// Of how many answers a percentile may be told. Of fewer the slowest of a hundred is the slowest of all by another name.
const FEWEST: [(&str, usize); 2] = [("latency_p999", 200), ("latency_p99", 20)];

/// Whether less of a figure is worse.
pub fn low_is_bad(id: &str) -> bool {
    LOW_IS_BAD.contains(&id)
}

/// The lab's figures of a run up to a time, in its order; not a number where a run says nothing about one.
pub(crate) fn of(lab: &dyn Lab, trace: &Trace, end: Time) -> Vec<f64> {
    let mut values = lab.measure(trace, end);
    let is_answer = |outcome| matches!(outcome, Outcome::Ok | Outcome::Failed);
    let answers = trace.story.operations.iter().filter(|operation| is_answer(operation.outcome));
    let answers = answers.count();
    for (measure, value) in lab.measures().iter().zip(&mut values) {
        if FEWEST.iter().any(|(id, fewest)| *id == measure.id && answers < *fewest) {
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

    /// A name that no lab has would be a figure that was renamed, and is then shown by its good side.
    #[test]
    fn every_name_is_that_of_a_figure() {
        for id in LOW_IS_BAD {
            assert!(
                catalog::LABS.iter().any(|lab| lab.measures().iter().any(|measure| measure.id == *id)),
                "{id}"
            );
        }
    }

    #[test]
    fn the_slowest_of_a_few_answers_is_no_percentile() {
        let figures = |end: Time| {
            let mut run = crate::Run::new(catalog::lab("raft").unwrap());
            run.end = end;
            let report = crate::report::execute(&run);
            let figure = |id: &str| report.measures.0.iter().find(|(name, _)| *name == id).unwrap().1;
            (report.operations.ok, figure("latency_p50"), figure("latency_p99"))
        };
        let first = (1..100).map(|n| figures(Time::millis(n * 50))).find(|(ok, ..)| *ok > 0).unwrap();
        assert!(first.0 < 20 && first.1.is_finite() && first.2.is_nan(), "{first:?}");
        let later = figures(Time::millis(10_000));
        assert!(later.0 >= 20 && later.2.is_finite(), "{later:?}");
    }
}
