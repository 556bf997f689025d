//! Notes on settings that contradict each other or are overruled.

use super::Settings;
use sim::Parameters;

/// Returns a warning for each combination of settings in which one overrides or limits another. Each warning is a sentence that
/// says what the run will actually do.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let Settings { rest, rest_most, hide, deliveries, .. } = settings;
    let hidden = settings.effective_visibility_timeout();
    sim::notes! {
        rest > rest_most =>
            "backoff={rest} exceeds backoff_max={rest_most}, so every backoff lasts {rest_most}.",
        hidden != hide =>
            "short_visibility=on overrides visibility_timeout={hide}, so the visibility timeout is {hidden}.",
        settings.potholes.poison =>
            "no_dead_letter_queue=on overrides max_deliveries={deliveries}, so every task is redelivered forever.",
    }
}
