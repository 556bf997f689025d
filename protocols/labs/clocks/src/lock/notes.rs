//! Notes on settings that contradict each other or are overruled.

use super::{LockAlgorithm, Settings, StoreTokenCheck};
use sim::{Parameters, Span};

/// Returns a warning for each conflict between settings. The warning says how the run is affected, as in "…overrides
/// lock=redlock, so the run uses lock=service".
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let (asked, settings) = (Settings::read(parameters), Settings::of(parameters));
    let Settings { potholes, edit_time, lock_ttl, lock_delay, .. } = settings;
    let needing_the_service = [
        ("trust_the_network", potholes.trust_the_network),
        ("ignore_caveats", potholes.ignore_caveats),
        ("no_fencing", potholes.no_fencing),
        ("unfenced_reads", potholes.unfenced_reads),
        ("grant_after_expiry", potholes.grant_after_expiry),
        ("expire_by_wall_clock", potholes.expire_by_wall_clock),
    ];
    let store = |checks| match checks {
        StoreTokenCheck::Fencing => "store=fencing",
        StoreTokenCheck::SignedToken => "store=signed-token",
        StoreTokenCheck::Unchecked => "store=unchecked",
    };
    let mut notes = Vec::new();
    if let Some((planted_bug, _)) = needing_the_service.iter().find(|(_, on)| *on) {
        if asked.lock != settings.lock {
            notes.push(format!("{planted_bug}=on overrides lock=redlock, so the run uses lock=service."));
        }
        if asked.store != settings.store {
            let (asked, used) = (store(asked.store), store(settings.store));
            notes.push(format!("{planted_bug}=on overrides {asked}, so the run uses {used}."));
        }
    }
    if settings.lock == LockAlgorithm::Redlock {
        if asked.store != StoreTokenCheck::Unchecked {
            notes.push(format!(
                "lock=redlock overrides {}. Redlock has no fencing tokens, so the store checks nothing.",
                store(asked.store)
            ));
        }
        if lock_delay > Span::ZERO {
            notes.push(format!(
                "lock_delay={lock_delay} is ignored, because with lock=redlock an expired lock is free at once."
            ));
        }
        if settings.durable_leases {
            let note =
                "durable_leases=on is ignored, because with lock=redlock the lock nodes have no disks.";
            notes.push(note.to_owned());
        }
    }

    if edit_time >= lock_ttl {
        notes.push(format!(
            "edit_time={edit_time} is not shorter than lock_ttl={lock_ttl}, so no client ever has time to write."
        ));
    }
    notes
}
