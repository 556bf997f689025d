//! Notes on settings that other settings override.

use super::Settings;
use crate::overrides::*;
use sim::Parameters;

pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let (set, used) = (Settings::read(parameters), Settings::of(parameters));
    let potholes = format_enabled_bugs(&[
        ("accept_without_promise", set.potholes.accept_without_promise),
        ("stale_promises", set.potholes.stale_promises),
    ]);
    let changes = [
        format_span_if_overridden("backoff", set.backoff, used.backoff),
        format_span_if_overridden("think_time", set.think_time, used.think_time),
        format_bool_if_overridden("thrifty", set.thrifty, used.thrifty),
        format_bool_if_overridden("eager_announce", set.eager_announce, used.eager_announce),
        format_span_if_overridden("heartbeat", set.heartbeat, used.heartbeat),
    ];
    let notes = [
        format_overridden_settings_note(&potholes, changes),
        used.workload_mix().percentages_over_100_warning(),
    ];
    notes.into_iter().flatten().collect()
}
