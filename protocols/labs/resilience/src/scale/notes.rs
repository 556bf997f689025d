//! Notes on settings that contradict each other or are overruled.

use super::names::DISPLAY_NAMES;
use super::{Architecture, Settings};
use sim::Parameters;
use sim::names::DisplayNames;

/// Returns a warning for each setting that is overridden or ignored because of another setting, such as `nodes` with
/// microservices.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let (asked, settings) = (Settings::read(parameters), Settings::of(parameters));
    let Settings { potholes, batch, .. } = settings;
    let pothole = if potholes.call_per_item { "call_per_item" } else { "single_queue" };
    let mut notes = sim::notes! {
        asked.shape != settings.shape =>
            "{pothole}=on overrides architecture=monolith, so the shop runs as five services.",
        settings.shape == Architecture::Monolith && potholes.sync_each && batch > 1 =>
            "no_batching=on overrides batch_size={batch}, so each message carries one order.",
    };
    let monolith_only = ["nodes", "spares", "reads", "batch", "window", "beat", "threads", "thread_per_peer"];
    let (shape, unused): (&str, &[&str]) = match settings.shape {
        Architecture::Monolith => ("monolith", &["deadline", "partner"]),
        Architecture::Microservices => ("microservices", &monolith_only),
    };
    for assignment in parameters.non_default_assignments() {
        if assignment.split_once('=').is_some_and(|(id, _)| unused.contains(&id)) {
            let assignment = DisplayNames::new(DISPLAY_NAMES).format_setting_with_aliases(&assignment);
            notes.push(format!("{assignment} is ignored with architecture={shape}."));
        }
    }
    notes
}
