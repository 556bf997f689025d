//! Notes on settings that contradict each other or have no effect.

use super::{GradientExchange, Settings};
use sim::Parameters;

pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let batch = u64::from(settings.batch);
    let sets_bandwidth = parameters.non_default_assignments().iter().any(|set| set.starts_with("bandwidth="));
    let notes = [
        (batch > settings.samples).then(|| {
            format!("batch is larger than samples, \
                 so each step uses only {} and its update is scaled down.", sim::kit::pluralize(settings.samples, "sample_time"))
        }),
        (batch < u64::from(settings.workers))
            .then(|| "The batch size is smaller than the number of workers, so some workers get no samples.".to_owned()),
        (settings.workers == 1 && settings.exchange == GradientExchange::Server).then(|| {
            "exchange=server has no effect with workers=1, because a single worker exchanges no gradients.".to_owned()
        }),
        (sets_bandwidth && settings.gradient_size == 0)
            .then(|| "bandwidth has no effect with gradient_size=0, because gradients take no time to transmit.".to_owned()),
        (settings.worker_timeout <= settings.heartbeat).then(|| {
            "worker_timeout is no longer than heartbeat, \
                 so the server can remove healthy workers between heartbeats.".to_owned()
        }),
    ];
    notes.into_iter().flatten().collect()
}
