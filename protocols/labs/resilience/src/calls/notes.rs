//! Notes on settings that contradict each other or are overruled.

use super::{OverloadGuardKind, Settings};
use sim::{Parameters, Span};

/// Returns a warning for each setting that conflicts with another or has no effect. Each is a sentence that says what the run
/// does instead.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let defaults = Settings::read(&Parameters::defaults(Settings::PARAMETERS));
    let Settings {
        potholes,
        backoff,
        backoff_max,
        timeout,
        deadline,
        hedge_delay,
        retry_budget,
        bulkhead,
        ..
    } = settings;
    sim::notes! {
        backoff > backoff_max =>
            "backoff={backoff} exceeds backoff_max={backoff_max}, so no retry waits longer than {backoff_max}.",
        timeout > deadline =>
            "timeout={timeout} exceeds deadline={deadline}, so an attempt times out after {deadline}.",
        settings.services == 1 && hedge_delay > Span::ZERO && hedge_delay != defaults.hedge_delay =>
            "hedge_delay={hedge_delay} is ignored, because with services=1 there is no second service to call.",
        potholes.retry_without_budget =>
            "retry_without_budget=on overrides retry_budget={retry_budget} and guard, so callers use no retry \
             budget, circuit breaker or throttle.",
        potholes.late_response_closes && settings.guard != OverloadGuardKind::Breaker =>
            "late_response_closes=on has no effect, because it needs guard=breaker.",
        potholes.cache_stampede =>
            "cache_stampede=on overrides bulkhead={bulkhead}, so every cache miss reads from the store.",
    }
}
