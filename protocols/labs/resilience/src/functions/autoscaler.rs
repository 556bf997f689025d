//! The autoscaler, which derives the number of instances from the measured load (Kubernetes, “Horizontal Pod Autoscaling”,
//! “Algorithm details” and “Stabilization window”).

use super::{Fact, Settings};
use sim::kit::monitor::push_bounded;
use sim::prelude::*;

/// The number of recent load samples that the autoscaler remembers. It uses the highest instance count that any of them called
/// for, so that a brief dip in load does not stop instances. Kubernetes uses 5 minutes of samples, taken every 15 seconds.
const SCALE_DOWN_WINDOW_SAMPLES: usize = 20;

/// The number of requests that are running or waiting for an instance, and when that number was recorded.
#[derive(Clone, Copy, Debug, Default, Serialize)]
struct ConcurrencyGauge {
    request_count: u64,
    recorded_at: Time,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Autoscaler {
    /// The number of instances to run: the highest count that any recent sample asked for.
    pub wanted: u32,
    /// When the autoscaler last measured the load.
    last_sample_at: Time,
    /// The time that requests have spent running or waiting since the last sample, summed over all of them, in
    /// nanoseconds. Dividing it by the elapsed time gives the mean concurrency.
    summed_request_nanos: u64,
    current_concurrency: ConcurrencyGauge,
    /// The CPU time that functions have used since the last sample.
    cpu_time_since_sample: Span,
    /// The number of instances that each recent load measurement called for, oldest first. The platform runs as many instances as
    /// the largest entry, so that a brief dip in load stops none.
    recent_desired_counts: VecDeque<u32>,
    /// The mean number of concurrent requests at each recent sample, oldest first. Each is multiplied by 100, so 250 means 2.5
    /// requests.
    recent_concurrency_hundredths: VecDeque<u64>,
}

/// Returns the number of instances to run under Kubernetes' scaling rule. That is `current_instances` × mean utilisation /
/// `target_percent`, rounded up. If the mean is within 10 % of the target, the count stays at `current_instances`.
///
/// The mean is `total_utilisation_percent` (100 for each fully busy instance) divided by `ready_instances`, the number that have
/// finished starting. `current_instances` normally equals `ready_instances`. The `count_starting` bug adds the instances that are
/// still starting.
pub fn desired_instance_count(
    current_instances: u64,
    ready_instances: u64,
    total_utilisation_percent: u64,
    target_percent: u64,
) -> u64 {
    let target_usage = ready_instances.max(1) * target_percent;
    // Usage within 10 % of the target causes no change.
    if (target_usage * 9..=target_usage * 11).contains(&(total_utilisation_percent * 10)) {
        return current_instances;
    }
    (current_instances.max(1) * total_utilisation_percent).div_ceil(target_usage)
}

impl Autoscaler {
    /// Creates an autoscaler that initially wants half the maximum number of instances, rounded up. It starts with one made-up
    /// load sample, at which that many instances would be at the target utilisation.
    pub fn new(settings: &Settings) -> Self {
        let wanted = u32::from(settings.instances).div_ceil(2);
        let recent_concurrency_hundredths = [u64::from(wanted) * settings.target_utilisation].into();
        let recent_desired_counts = [wanted].into();
        Self { wanted, recent_desired_counts, recent_concurrency_hundredths, ..Self::default() }
    }

    /// Records that the number of concurrent requests is `count` from `now` on.
    pub fn record_concurrency(&mut self, count: u64, now: Time) {
        let gauge = ConcurrencyGauge { request_count: count, recorded_at: now };
        let previous = std::mem::replace(&mut self.current_concurrency, gauge);
        let added = previous.request_count.saturating_mul(now.since(previous.recorded_at).0);
        self.summed_request_nanos = self.summed_request_nanos.saturating_add(added);
    }

    /// The number of instances that the latest load measurement alone called for. The platform runs more if another
    /// recent measurement called for more.
    pub(super) fn latest_desired_instances(&self) -> u32 {
        self.recent_desired_counts.back().copied().unwrap_or(self.wanted)
    }

    /// If a planted bug made the latest sample ask for the wrong number of instances, returns the right number.
    pub(super) fn corrected_count(&self, ready: u32, settings: &Settings) -> Option<u64> {
        let load = *self.recent_concurrency_hundredths.back()?;
        let needed = desired_instance_count(ready.into(), ready.into(), load, settings.target_utilisation)
            .clamp(1, settings.instances.into());
        let wanted = u64::from(self.wanted);
        let is_wrong = wanted < needed || wanted > needed && self.latest_desired_instances() == self.wanted;
        is_wrong.then_some(needed)
    }

    /// Adds a finished invocation's CPU time to the total since the last load measurement. Only the `scale_on_cpu` bug
    /// scales on this total.
    pub fn add_cpu_time(&mut self, cpu_time: Span) {
        self.cpu_time_since_sample = self.cpu_time_since_sample + cpu_time;
    }

    /// Measures the load since the previous sample and recomputes `self.wanted`, the number of instances to run. `ready` counts
    /// the instances that have finished their cold start, and `starting` those that have not. Returns a [`Fact::Scales`] that
    /// records the load and the decision, for the trace.
    pub fn recompute_desired_instances(
        &mut self,
        ready: u32,
        starting: u32,
        now: Time,
        settings: &Settings,
    ) -> Fact {
        self.record_concurrency(self.current_concurrency.request_count, now);
        let elapsed = now.since(self.last_sample_at).0.max(1);
        let load = self.summed_request_nanos.saturating_mul(100) / elapsed;
        let computed = self.cpu_time_since_sample.0.saturating_mul(100) / elapsed;
        (self.last_sample_at, self.summed_request_nanos, self.cpu_time_since_sample) = (now, 0, Span::ZERO);
        let potholes = settings.potholes;
        let counted = ready + if potholes.count_starting { starting } else { 0 };
        let measured = if potholes.scale_on_cpu { computed } else { load };
        let desired =
            desired_instance_count(counted.into(), ready.into(), measured, settings.target_utilisation);
        let clamped = u32::try_from(desired.clamp(1, settings.instances.into())).unwrap_or(1);
        push_bounded(&mut self.recent_desired_counts, clamped, SCALE_DOWN_WINDOW_SAMPLES);
        push_bounded(&mut self.recent_concurrency_hundredths, load, SCALE_DOWN_WINDOW_SAMPLES);
        self.wanted = self.recent_desired_counts.iter().copied().max().unwrap_or(1);
        let most = self.recent_concurrency_hundredths.iter().copied().max().unwrap_or(0);
        Fact::Scales { wanted: self.wanted, load, most }
    }
}

#[cfg(test)]
mod tests {
    use super::desired_instance_count;

    /// The documentation's examples: usage at twice the target doubles the count, half halves it, and within 10 % nothing
    /// changes.
    #[test]
    fn desired_count_matches_the_kubernetes_examples() {
        assert_eq!(desired_instance_count(4, 4, 4 * 200, 100), 8);
        assert_eq!(desired_instance_count(4, 4, 4 * 50, 100), 2);
        assert_eq!(desired_instance_count(4, 4, 4 * 109, 100), 4);
        assert_eq!(desired_instance_count(4, 4, 4 * 115, 100), 5);
    }
}
