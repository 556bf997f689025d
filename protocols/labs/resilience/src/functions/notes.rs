//! Notes on settings that contradict each other or are overruled.

use super::Settings;
use super::settings::ScalingMode;
use sim::Parameters;

/// Returns a warning for each setting that is ignored, overridden or in conflict with another. Each warning is a sentence that
/// says what the run will actually do.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let defaults = Settings::read(&Parameters::defaults(Settings::PARAMETERS));
    let Settings { potholes, visibility_timeout, function_timeout, backoff, compute_time, .. } = settings;
    let pothole = if potholes.scale_on_cpu { "scale_on_cpu" } else { "count_starting" };
    sim::notes! {
        settings.uses_autoscaler() && settings.scaling == ScalingMode::Requests =>
            "{pothole}=on overrides scaling=requests, so an autoscaler starts the instances.",
        potholes.whole_batch && potholes.swallowed_error =>
            "whole_batch=on overrides swallowed_error=on, so an error fails the whole batch.",
        compute_time > function_timeout =>
            "compute_time={compute_time} exceeds function_timeout={function_timeout}, so every invocation times out.",
        settings.uses_sqs() && backoff != defaults.backoff =>
            "backoff={backoff} is ignored, because an SQS queue retries after visibility_timeout={visibility_timeout}.",
        settings.uses_sqs() && visibility_timeout < function_timeout =>
            "visibility_timeout={visibility_timeout} is shorter than function_timeout={function_timeout}, which AWS does not \
             allow. Here an order stays hidden until its function ends.",
        !settings.uses_sqs() && visibility_timeout != defaults.visibility_timeout =>
            "visibility_timeout={visibility_timeout} is ignored, because with queue=backoff the retry delay comes \
             from backoff={backoff}.",
    }
}
