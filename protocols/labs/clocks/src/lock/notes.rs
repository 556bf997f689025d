//! Notes on settings that contradict each other or are overruled.

use super::names::DISPLAY_NAMES;
use super::{LockAlgorithm, Settings, StoreTokenCheck};
use sim::names::{DisplayNames, NameKind};
use sim::{Parameters, Span};

/// Returns a warning for each conflict between settings. The warning says how the run is affected, as in "…overrides
/// lock=redlock, so the run uses lock=service".
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let (asked, settings) = (Settings::read(parameters), Settings::of(parameters));
    let Settings { potholes, edit, ttl, lock_delay, .. } = settings;
    let needing_the_service = [
        ("trust_the_network", potholes.trust_the_network),
        ("caveats_unread", potholes.caveats_unread),
        ("no_numbers", potholes.no_numbers),
        ("reads_unchecked", potholes.reads_unchecked),
        ("grant_after_expiry", potholes.grant_after_expiry),
        ("expire_by_wall_clock", potholes.expire_by_wall_clock),
    ];
    let store = |checks| match checks {
        StoreTokenCheck::FencingToken => "store=fencing",
        StoreTokenCheck::SignedToken => "store=signed-token",
        StoreTokenCheck::Unchecked => "store=unchecked",
    };
    let mut notes = Vec::new();
    if let Some((planted_bug, _)) = needing_the_service.iter().find(|(_, on)| *on) {
        let planted_bug = DisplayNames::new(DISPLAY_NAMES).alias_or_id(NameKind::Setting, planted_bug);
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

    if edit >= ttl {
        notes.push(format!(
            "edit_time={edit} is not shorter than lock_ttl={ttl}, so no client ever has time to write."
        ));
    }
    notes
}
