//! Notes on settings that contradict each other or are overruled.

use super::{Architecture, Settings};
use sim::Parameters;

/// Returns a warning for each setting that is overridden or ignored because of another setting, such as `nodes` with
/// microservices.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let (asked, settings) = (Settings::read(parameters), Settings::of(parameters));
    let Settings { potholes, batch_size, .. } = settings;
    let pothole = if potholes.call_per_item { "call_per_item" } else { "single_queue" };
    let mut notes = sim::notes! {
        asked.architecture != settings.architecture =>
            "{pothole}=on overrides architecture=monolith, so the shop runs as five services.",
        settings.architecture == Architecture::Monolith && potholes.no_batching && batch_size > 1 =>
            "no_batching=on overrides batch_size={batch_size}, so each message carries one order.",
    };
    let monolith_only = [
        "nodes",
        "spares",
        "reads",
        "batch_size",
        "window",
        "heartbeat_interval",
        "max_threads",
        "thread_per_peer",
    ];
    let (shape, unused): (&str, &[&str]) = match settings.architecture {
        Architecture::Monolith => ("monolith", &["deadline", "partner_latency"]),
        Architecture::Microservices => ("microservices", &monolith_only),
    };
    for assignment in parameters.non_default_assignments() {
        if assignment.split_once('=').is_some_and(|(id, _)| unused.contains(&id)) {
            notes.push(format!("{assignment} is ignored with architecture={shape}."));
        }
    }
    notes
}
