//! The summary measures of a run, and its plots over time.

use super::Fact;
use sim::figure::PlottedQuantity;
use sim::kit::ResponseStats;
use sim::{Trace, count_facts};

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_successes(trace, end);
    let (saved, loss) = last_checkpoint_step_and_loss(trace).unwrap_or((0.0, f64::NAN));

    /// Training steps saved per second.
    steps in "1/s" = saved / end.seconds();
    /// The final loss: the root mean square error of the predicted prices, in thousands.
    loss = loss;
    /// The number of finished steps that were lost because no checkpoint included them.
    steps_lost = count_rolled_back_steps(trace) as f64;
    /// How many times a worker timed out waiting for a gradient and asked for it again.
    gradient_timeouts = count_facts!(trace, Fact::Waits { .. });
    /// Requests completed per second.
    throughput in "1/s" = answers.successes_per_second();
    /// The median latency of completed requests.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// Messages sent per saved step.
    messages = trace.timeline.arrows.len() as f64 / saved;
}

/// Returns the (step, loss) of the run's last checkpoint, or `None` if none was saved.
fn last_checkpoint_step_and_loss(trace: &Trace) -> Option<(f64, f64)> {
    let saved = trace.facts_of_type().filter_map(|(.., fact)| match fact {
        Fact::Saves { model } => Some(model),
        _ => None,
    });
    saved.last().map(|model| (model.step as f64, model.loss() as f64))
}

fn count_rolled_back_steps(trace: &Trace) -> u64 {
    let (mut reached, mut lost) = (0u64, 0);
    for (.., fact) in trace.facts_of_type() {
        match fact {
            Fact::Learns { step, .. } => reached = reached.max(*step),
            Fact::Begins { step, .. } => (lost, reached) = (lost + reached.saturating_sub(*step), *step),
            _ => {}
        }
    }
    lost
}

sim::plots! {
    /// The root mean square error of the prices that the model predicts for flats, in thousands, as training progresses.
    "off": "Loss" in "" {
        "loss" => PlottedQuantity::fact_value_per_actor("learns", 1),
    }

    /// Requests completed per second, and requests that were rejected or abandoned.
    "answers": "Requests" in "1/s" {
        "answered" => PlottedQuantity::SuccessRate,
        "rejected or abandoned" => PlottedQuantity::FailureRate,
    }

    /// The number of workers in the current generation.
    "workers": "Active workers" in "workers" {
        "workers" => PlottedQuantity::fact_value_total("begins", 0),
    }
}
