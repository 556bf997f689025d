//! Notes on settings that contradict each other or are overruled.

use super::settings::Settings;
use sim::{Parameters, Span};

/// Returns one sentence per conflict, which says what the run does instead.
pub(super) fn setting_notes(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let Settings { cost, timeout, backoff, .. } = settings;
    let mut notes = Vec::new();
    if settings.on_path {
        for assignment in parameters.changed() {
            if let Some(("lease" | "backoff" | "no_backoff" | "timer_trusted", _)) =
                assignment.split_once('=')
            {
                notes.push(format!(
                    "{assignment} is ignored: with on_path=on storage servers have no lease to renew."
                ));
            }
        }
        return notes;
    }
    if settings.potholes.no_backoff && backoff > Span::ZERO {
        notes.push(format!("no_backoff=on overrules backoff={backoff}: storage servers retry at once."));
    }
    if cost >= timeout {
        notes.push(format!(
            "cost={cost} is not below timeout={timeout}, so every reply from the index arrives too late."
        ));
    }
    notes
}
