//! Notes on settings that contradict each other or are overruled.

use super::Settings;
use sim::{Parameters, Span};

/// Returns a warning for each setting that conflicts with another or is overridden by it. Each is one sentence that says what the
/// run will actually do.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let Settings { lookup_time, timeout, backoff, .. } = settings;
    let mut notes = Vec::new();
    if settings.on_path {
        for change in parameters.non_default_assignments() {
            if let Some(("lease" | "backoff" | "no_backoff" | "timer_trusted", _)) = change.split_once('=') {
                notes.push(format!(
                    "{change} has no effect with on_path=on, because storage servers have no lease to renew."
                ));
            }
        }
        return notes;
    }
    if settings.potholes.no_backoff && backoff > Span::ZERO {
        notes.push(format!(
            "no_backoff=on overrides backoff={backoff}, so storage servers retry immediately."
        ));
    }
    if lookup_time >= timeout {
        notes.push(format!(
            "lookup_time={lookup_time} is not shorter than timeout={timeout}, so every response from the index \
             arrives too late."
        ));
    }
    notes
}
