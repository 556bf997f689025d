//! Notes on settings that other settings override.

use crate::overrides::*;
use crate::raft::{ReadMode, Settings};
use sim::Parameters;

pub(crate) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let (set, used) = (Settings::read(parameters), Settings::of(parameters));
    let slow_entries = format_enabled_bugs(&[
        ("commit_old_terms", set.potholes.commit_old_terms),
        ("early_reconfiguration", set.potholes.early_reconfiguration),
    ]);
    let lease = if set.reads == ReadMode::Lease { "reads=lease" } else { "lease_under_drift=on" };
    let election_max =
        format_span_if_overridden("election_max", parameters.get_span("election_max"), used.election_max);
    let for_drifting_lease = [
        (set.reads != used.reads).then(|| "reads=lease".to_owned()),
        format_bool_if_overridden("check_quorum", set.check_quorum, used.check_quorum),
        format_span_if_overridden("think_time", set.think_time, used.think_time),
        format_span_if_overridden("timeout", set.timeout, used.timeout),
        format_setting_if_overridden("reads_share", set.reads_share, used.reads_share),
    ];
    let for_slow_entries = [
        format_setting_if_overridden("batch", set.batch, used.batch),
        format_span_if_overridden("membership_churn", set.membership_churn, used.membership_churn),
        format_bool_if_overridden("eager_replication", set.eager_replication, used.eager_replication),
    ];
    let notes = [
        format_overridden_settings_note("the increased election_min setting", [election_max]),
        format_overridden_settings_note("lease_under_drift=on", for_drifting_lease),
        format_overridden_settings_note(lease, [format_bool_if_overridden("leader_stickiness", set.leader_stickiness, used.leader_stickiness)]),
        format_overridden_settings_note(&slow_entries, for_slow_entries),
        (set.trailing_logs > 0 && set.snapshot_every == 0)
            .then(|| "trailing_logs has no effect with snapshot_every=0, because the run keeps the whole log.".to_owned()),
        (set.heartbeat > used.election_min).then(|| {
            "heartbeat is longer than election_min, so followers can time out while the leader is healthy.".to_owned()
        }),
        used.workload_mix().percentages_over_100_warning(),
    ];
    notes.into_iter().flatten().collect()
}
