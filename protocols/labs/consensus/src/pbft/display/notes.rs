//! Notes on settings that other settings override.

use crate::overrides::{
    format_enabled_bugs, format_overridden_settings_note, format_setting_if_overridden,
    format_span_if_overridden,
};
use crate::pbft::Settings;
use sim::Parameters;

pub(crate) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let (set, used) = (Settings::read(parameters), Settings::of(parameters));
    let potholes = set.potholes;
    let busy_clients = format_enabled_bugs(&[
        ("weak_reads", potholes.weak_reads),
        ("timer_reset_by_any_request", potholes.timer_reset_by_any_request),
    ]);
    let max_timeout = set.view_change_timeout_max.max(set.view_change_timeout);
    let max_timeout =
        format_span_if_overridden("view_change_timeout_max", set.view_change_timeout_max, max_timeout);
    let signatures = (set.signatures != used.signatures).then(|| "signatures=ml-dsa-44".to_owned());
    let for_busy_clients = [
        (set.reads != used.reads).then(|| "reads=direct".to_owned()),
        format_setting_if_overridden("reads_share", set.reads_share, used.reads_share),
        format_span_if_overridden("think_time", set.think_time, used.think_time),
    ];
    let notes = [
        format_overridden_settings_note("the increased view_change_timeout setting", [max_timeout]),
        format_overridden_settings_note("the increased checkpoint_every setting", [format_setting_if_overridden("window", set.window, used.window)]),
        format_overridden_settings_note("old_scheme_accepted=on", [signatures]),
        format_overridden_settings_note(&busy_clients, for_busy_clients),
        (set.bandwidth == 0 && used.link > 0).then(|| {
            format!(
                "Because of timers_for_small_messages=on, bandwidth=0 is not unlimited. Links carry {} bytes per \
                 second.",
                used.link
            )
        }),
        potholes.three_f.then(|| {
            format!("With only 3f replicas (three_f=on), n{} takes no part in the \
                 protocol and ignores the “suspect” command.", set.node_count())
        }),
        used.workload_mix().percentages_over_100_warning(),
    ];
    notes.into_iter().flatten().collect()
}
