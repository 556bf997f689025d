//! Notes on settings that contradict each other or are overruled.

use super::settings::{Checks, Locks, Settings};
use sim::{Parameters, Span};

/// Returns one sentence per conflict, which says what the run does instead.
pub(super) fn setting_notes(parameters: &Parameters) -> Vec<String> {
    let (asked, settings) = (Settings::read(parameters), Settings::of(parameters));
    let potholes = settings.potholes;
    let needing_the_service = [
        ("trust_the_network", potholes.trust_the_network),
        ("caveats_unread", potholes.caveats_unread),
        ("no_numbers", potholes.no_numbers),
        ("reads_unchecked", potholes.reads_unchecked),
        ("grant_after_expiry", potholes.grant_after_expiry),
        ("expire_by_wall_clock", potholes.expire_by_wall_clock),
    ];
    let store = |checks| match checks {
        Checks::Numbers => "store=numbers",
        Checks::Token => "store=token",
        Checks::Blind => "store=blind",
    };
    let mut notes = Vec::new();
    if let Some((pothole, _)) = needing_the_service.iter().find(|(_, on)| *on) {
        if asked.lock != settings.lock {
            notes.push(format!("{pothole}=on overrules lock=redlock: the run uses lock=service."));
        }
        if asked.store != settings.store {
            notes.push(format!(
                "{pothole}=on overrules {}: the run uses {}.",
                store(asked.store),
                store(settings.store)
            ));
        }
    }
    if settings.lock == Locks::Redlock {
        if asked.store != Checks::Blind {
            notes.push(format!(
                "lock=redlock overrules {}: Redlock has no fencing tokens, so the store checks nothing.",
                store(asked.store)
            ));
        }
        if settings.lock_delay > Span::ZERO {
            notes.push(format!(
                "lock_delay={} is ignored: with lock=redlock an expired lock is free at once.",
                settings.lock_delay
            ));
        }
        if settings.durable_leases {
            notes.push("durable_leases=on is ignored: with lock=redlock the nodes have no disks.".to_owned());
        }
    }
    let Settings { edit, ttl, .. } = settings;
    if edit >= ttl {
        notes.push(format!("edit={edit} is not below ttl={ttl}, so no client ever has time to write."));
    }
    notes
}
