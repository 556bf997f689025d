//! Figures of batch retries, from runs of this lab, and of autoscaler overshoot, from the lab's scaling rule.

use super::autoscaler::desired_instance_count;
use super::measure::measure;
use sim::bars;
use sim::prelude::figures::*;

const POISON_ORDER_BAR_LABELS: &[&str] = &[
    "deliveries (whole batch fails)",
    "deliveries (one order fails)",
    "dead letters (whole batch fails)",
    "dead letters (one order fails)",
];
/// The longest instance start-up time that the “Autoscaler overshoot” figure plots, in autoscaler sampling intervals.
const MAX_SAMPLES_PER_COLD_START: u32 = 6;

sim::figures! {
    /// A function receives a batch of ten orders, one of which is malformed. An order is dead-lettered after
    /// five failed attempts. If the whole batch fails, all ten orders are delivered five times (50
    /// deliveries) and all ten are dead-lettered. With partial batch responses, only the malformed order is
    /// retried (14 deliveries) and dead-lettered. Our values come from runs of this lab.
    "one-bad": "One poison order in a batch of ten" {
        source: "Our own example of the behaviour described in AWS Prescriptive Guidance, “Benefits of using partial batch \
                 responses for Amazon SQS event sources”: by default, one failed message makes the whole batch run again",
        provenance: OwnMeasurement,
        x: Axis::categories("case", POISON_ORDER_BAR_LABELS),
        y: Axis::linear("orders", ""),
        published: &[bars!("orders" => 50.0, 14.0, 10.0, 1.0)],
        ours: FigureReproductionMethod::Computed { names: &["orders"], parts: 2, part: poison_batch_delivery_counts },
        tolerance: "equal",
    }

    /// Two instances are at their target utilisation when the load doubles, so four are needed. New instances
    /// become ready after L samples. If the autoscaler counts instances that are still starting, it doubles
    /// the count at every sample, to 2·2^L. If it counts only ready instances, it stays at four. This figure
    /// does not run the lab: it applies the lab's scaling rule to a constant load, with no limit on
    /// instances.
    "overshoot": "Autoscaler overshoot" {
        source: "Our own example of the scaling rule in Kubernetes' “Horizontal Pod Autoscaling”, “Algorithm details”, and \
                 of the bug in kubernetes/kubernetes #34821",
        provenance: OwnMeasurement,
        x: Axis::linear("start-up time in autoscaler intervals", ""),
        y: Axis::linear("instances", ""),
        published: &[
            ReferenceCurve {
                name: "starting instances counted",
                points: &[(1.0, 4.0), (2.0, 8.0), (3.0, 16.0), (4.0, 32.0), (5.0, 64.0), (6.0, 128.0)],
            },
            ReferenceCurve {
                name: "only ready instances counted",
                points: &[(1.0, 4.0), (2.0, 4.0), (3.0, 4.0), (4.0, 4.0), (5.0, 4.0), (6.0, 4.0)],
            },
        ],
        ours: FigureReproductionMethod::Computed {
            names: &["starting instances counted", "only ready instances counted"],
            parts: MAX_SAMPLES_PER_COLD_START,
            part: instances_after_load_doubles,
        },
        tolerance: "equal",
    }
}

/// Measures the effect of one malformed order at the end of a batch of ten. If `failure_mode_index` is 0, that order fails the
/// whole batch; if it is 1, it fails alone. Returns two chart points: the number of deliveries and the number of dead-lettered
/// orders.
fn poison_batch_delivery_counts(failure_mode_index: u32) -> Vec<CurvePoint> {
    let measures = Experiment::new(&super::LAB)
        .set("load=off max_attempts=5")
        .set(if failure_mode_index == 0 { "whole_batch=on" } else { "whole_batch=off" })
        .commands(["1ms order c1 milk"; 9])
        .command("1ms order c1 bad")
        .measure(Span::secs(40), measure);
    let bar = f64::from(failure_mode_index);
    vec![(0, bar, measures.deliveries), (0, bar + 2.0, measures.dead_lettered)]
}

/// Returns two chart points for the number of instances that the autoscaler asks for after the load doubles. In the first, the
/// autoscaler also counts instances that are still starting; in the second, only ready ones. New instances take
/// `startup_time_index + 1` sampling intervals to start.
fn instances_after_load_doubles(startup_time_index: u32) -> Vec<CurvePoint> {
    let ready = 2;
    let sample = |counted| desired_instance_count(counted, ready, 400, 100);
    let counting_starting = (0..=startup_time_index).fold(ready, |all, _| sample(all));
    let samples = f64::from(startup_time_index + 1);
    vec![(0, samples, counting_starting as f64), (1, samples, sample(ready) as f64)]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn computed_values_equal_the_reference_values() {
        for figure in FIGURES {
            let FigureReproductionMethod::Computed { names, parts, part } = figure.simulated else {
                panic!("{} is not computed", figure.id)
            };
            let ours: Vec<CurvePoint> = (0..parts).flat_map(part).collect();
            for curve in figure.published {
                for (x, y) in curve.points {
                    let found = ours.iter().find(|(of, at, _)| names[*of] == curve.name && at == x).unwrap();
                    assert_eq!(found.2, *y, "{}: {} at {x}", figure.id, curve.name);
                }
            }
        }
    }
}
