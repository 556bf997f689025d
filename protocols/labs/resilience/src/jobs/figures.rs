//! Figures of a workflow's history length and of the redeliveries that lost results cause, measured against their formulas.

use super::Fact;
use super::measure::measure;
use sim::prelude::figures::*;

const HISTORY_EVENTS_CURVE_NAME: &str = "events";
const DELIVERIES_CURVE_NAME: &str = "deliveries";

sim::figures! {
    /// A workflow with n activities has 6n + 5 events: three for each of its n + 1 workflow tasks, three for
    /// each activity, one for its start and one for its end. Temporal terminates a workflow that exceeds
    /// 51,200 events, which allows 8,532 activities. Our values are counted in runs of a single workflow.
    "history": "Length of a workflow's event history" {
        source: "Temporal documentation, “Events and Event History” and “Limits”: the events that are recorded, \
             and the limit of 51,200",
        provenance: DerivedFromPublishedFormula,
        x: Axis::linear("activities", ""),
        y: Axis::linear("events", ""),
        published: &[ReferenceCurve { name: HISTORY_EVENTS_CURVE_NAME, points: &[(3.0, 23.0), (10.0, 65.0)] }],
        ours: FigureReproductionMethod::Computed { names: &[HISTORY_EVENTS_CURVE_NAME], parts: 8, part: history_length_points },
        tolerance: "equal",
    }

    /// If a fraction p of workers' messages is lost, each task is delivered 1 / (1 - p) times on average. Its
    /// side effects happen just as often, unless an idempotency key deduplicates them. Our values are counted
    /// in runs of a few thousand tasks.
    "lost-reports": "Redeliveries caused by lost results" {
        source: "The mean of the geometric distribution",
        provenance: DerivedFromPublishedFormula,
        x: Axis::linear("results lost", "%"),
        y: Axis::linear("deliveries per task", ""),
        published: &[ReferenceCurve {
            name: DELIVERIES_CURVE_NAME,
            points: &[
                (0.0, 1.0), (10.0, 1.111), (20.0, 1.25), (30.0, 1.429),
                (40.0, 1.667), (50.0, 2.0), (60.0, 2.5), (70.0, 3.333),
            ],
        }],
        ours: FigureReproductionMethod::Computed { names: &[DELIVERIES_CURVE_NAME], parts: 8, part: deliveries_per_task_points },
        tolerance: "within 10 %",
    }
}

/// Measures how long a workflow's history gets. Runs one workflow that has `email_count_index + 1` email activities and two
/// others (asking the AI model and paying). Returns one point, with the number of activities as x and the number of events in the
/// final history as y.
fn history_length_points(email_count_index: u32) -> Vec<CurvePoint> {
    let mails = email_count_index + 1;
    let experiment = Experiment::new(&super::LAB).set(&format!("load=off postponed_share=0 emails={mails}"));
    let trace = experiment.command("100ms order c1").run(Span::secs(5));
    let point = trace.facts_of_type().find_map(|(.., fact)| match fact {
        Fact::Ends { events, .. } => Some((0, f64::from(mails + 2), *events as f64)),
        _ => None,
    });
    point.into_iter().collect()
}

/// Measures how message loss affects redelivery. The lab runs with one worker, which loses `10 * loss_rate_index` percent of its
/// messages to the workflow service. Returns one point, with that percentage as x and the mean number of deliveries per task as
/// y.
fn deliveries_per_task_points(loss_rate_index: u32) -> Vec<CurvePoint> {
    let lost = loss_rate_index * 10;
    let measures = Experiment::new(&super::LAB)
        .set("workers=1 clients=8 postponed_share=0 model_latency=0s think_time=1ms reads_share=0 backoff=1ms backoff_max=1ms")
        .set("visibility_timeout=200ms max_deliveries=1000 client_deadline=600s timeout=60s")
        .commands((lost > 0).then(|| format!("1ms link n2→n1 loss {lost}%")))
        .measure(Span::secs(60), measure);
    vec![(0, f64::from(lost), measures.deliveries_per_task)]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_history_has_six_events_per_activity_plus_five() {
        for part in 0..8 {
            let [(_, steps, ours)] = history_length_points(part)[..] else { panic!("no job in part {part}") };
            assert_eq!(ours, 6.0 * steps + 5.0, "{steps} steps");
            let drawn = FIGURES[0].published[0].points.iter().find(|(at, _)| *at == steps);
            assert!(drawn.is_none_or(|(_, published)| *published == ours));
        }
    }

    #[test]
    fn redeliveries_follow_the_geometric_distribution() {
        for (part, (lost, published)) in
            testkit::every_nth_unless_deep((0..8).zip(FIGURES[1].published[0].points), 4)
        {
            let [(_, at, ours)] = deliveries_per_task_points(part)[..] else {
                panic!("no run in part {part}")
            };
            assert_eq!(at, *lost);
            assert!((ours / published - 1.0).abs() <= 0.1, "{lost} %: {ours}, {published} computed");
        }
    }
}
