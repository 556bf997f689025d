//! Notes on settings that other settings override.

use super::Settings;
use crate::overrides::*;
use sim::Parameters;

pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let (set, used) = (Settings::read(parameters), Settings::of(parameters));
    let potholes = format_enabled_potholes(&[
        ("accept_without_promise", set.potholes.last_overwrites),
        ("stale_promises", set.potholes.stale_promises),
    ]);
    let changes = [
        format_span_if_changed("backoff", set.patience, used.patience),
        format_span_if_changed("think_time", set.think, used.think),
        format_switch_if_changed("thrifty", set.thrifty, used.thrifty),
        format_switch_if_changed("eager_announce", set.eager, used.eager),
        format_span_if_changed("heartbeat", set.heartbeat, used.heartbeat),
    ];
    let notes = [format_overrides_note(&potholes, changes), used.workload_mix().excess_share_warning()];
    notes.into_iter().flatten().collect()
}
