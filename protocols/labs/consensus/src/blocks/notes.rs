//! Notes on settings that other settings override, or that the chosen ledger ignores.

use super::{LedgerKind, Settings};
use crate::overrides::{
    format_enabled_bugs, format_on_off, format_overridden_settings_note, format_setting_if_overridden,
};
use sim::Parameters;

/// The names of the settings and potholes that have no effect when the ledger is a signed log.
const BLOCKCHAIN_ONLY_SETTINGS: [&str; 10] = [
    "hash_rate",
    "block_time",
    "confirmations",
    "retarget",
    "rebroadcast",
    "count_blocks",
    "forget_reorged_payments",
    "inconsistent_rules",
    "deliver_too_soon",
    "unfiltered_peers",
];

pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let (set, used) = (Settings::read(parameters), Settings::of(parameters));
    let potholes = set.potholes;
    let notes = match used.ledger {
        LedgerKind::Log => {
            let log_potholes =
                [("sign_before_fsync", potholes.sign_before_fsync), ("no_witnesses", potholes.no_witnesses)];
            let cause = format_enabled_bugs(&log_potholes);
            let mut ignored = parameters.non_default_assignments();
            let is_for_chain = |(id, _): (&str, &str)| BLOCKCHAIN_ONLY_SETTINGS.contains(&id);
            ignored.retain(|set| set.split_once('=').is_some_and(is_for_chain));
            let ledger = (set.ledger != used.ledger).then(|| "ledger=log".to_owned());
            vec![
                format_overridden_settings_note(&cause, [ledger]),
                (!ignored.is_empty())
                    .then(|| format!("ledger=log has no blocks, so the run ignores {}.", ignored.join(", "))),
            ]
        }
        LedgerKind::Chain => {
            let cause = format_enabled_bugs(&[
                ("count_blocks", potholes.count_blocks),
                ("forget_reorged_payments", potholes.forget_reorged_payments),
                ("inconsistent_rules", potholes.inconsistent_rules),
                ("deliver_too_soon", potholes.deliver_too_soon),
                ("unfiltered_peers", potholes.unfiltered_peers),
            ]);
            let [requested, actual] = [set.retarget, used.retarget].map(format_on_off);
            let retarget = format_setting_if_overridden("retarget", requested, actual);
            let depth = format_setting_if_overridden("confirmations", set.confirmations, used.confirmations);
            let ledger = (set.ledger != used.ledger).then(|| "ledger=chain".to_owned());
            vec![
                format_overridden_settings_note(&cause, [ledger]),
                format_overridden_settings_note("count_blocks=on", [retarget]),
                format_overridden_settings_note("deliver_too_soon=on", [depth]),
            ]
        }
    };
    notes.into_iter().flatten().collect()
}
