//! Notes on settings that contradict each other or are overruled.

use super::Settings;
use sim::Parameters;

/// Returns a warning for each combination of settings in which one overrides or limits another. Each warning is a sentence that
/// says what the run will actually do.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let Settings { backoff, backoff_max, visibility_timeout, max_deliveries, .. } = settings;
    let hidden = settings.effective_visibility_timeout();
    sim::notes! {
        backoff > backoff_max =>
            "backoff={backoff} exceeds backoff_max={backoff_max}, so every backoff lasts {backoff_max}.",
        hidden != visibility_timeout =>
            "short_visibility=on overrides visibility_timeout={visibility_timeout}, so the visibility timeout is {hidden}.",
        settings.potholes.no_dead_letter_queue =>
            "no_dead_letter_queue=on overrides max_deliveries={max_deliveries}, so every task is redelivered forever.",
    }
}
