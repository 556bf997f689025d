//! Notes on settings that other settings override, or that the chosen detector ignores.

use super::{FailureDetector, Settings};
use sim::Parameters;

/// For each failure detector, the names of the settings that only it uses.
const DETECTOR_SPECIFIC_SETTINGS: [(FailureDetector, &[&str]); 3] = [
    (FailureDetector::Swim, &["ping_timeout", "indirect_probes", "suspicion_max", "suspicion_min"]),
    (FailureDetector::Timeout, &["heartbeat_timeout"]),
    (FailureDetector::Phi, &["phi_threshold", "acceptable_pause"]),
];

pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let (set, used) = (Settings::read(parameters), Settings::of(parameters));
    let is_changed = |id: &str| {
        // Runs from earlier revisions of the lab have its earlier defaults, which nobody chose.
        let is_set_to = |value| parameters.get(id) == Some(value);
        let Ok((_, spec)) = parameters.find(id) else { return true };
        !is_set_to(spec.default) && !is_set_to(spec.default_at_revision(1))
    };
    let is_swim = used.detector == FailureDetector::Swim;
    let others = u64::from(used.nodes).saturating_sub(2);
    let detector = if is_swim { "swim" } else { parameters.get_choice("detector") };
    let unused = DETECTOR_SPECIFIC_SETTINGS.iter().filter(|(reader, _)| *reader != used.detector);
    let ignored = unused.flat_map(|(_, ids)| *ids).filter(|id| is_changed(id));
    let ignored: Vec<_> = ignored.copied().collect();
    let notes = [
        (set.detector != used.detector).then(|| {
            "reset_incarnation, stale_gossip_revives and ping_as_health_check are bugs in SWIM, so the run uses \
             detector=swim."
                .to_owned()
        }),
        (!ignored.is_empty()).then(|| format!("With detector={detector}, the run ignores {}.", ignored.join(", "))),
        (is_swim && used.effective_ping_timeout() < used.ping_timeout).then(|| {
            format!("ping_timeout is longer than half of period, so the run uses ping_timeout={}.", used.effective_ping_timeout().to_command_syntax())
        }),
        (is_swim && used.suspicion_min > used.suspicion_max).then(|| {
            format!("suspicion_min is larger than suspicion_max, so the run uses suspicion_min={}.", used.suspicion_max)
        }),
        (is_swim && is_changed("indirect_probes") && used.indirect_probes > others)
            .then(|| format!("nodes={} leaves too few members to ask, \
                 so the run uses indirect_probes={others}.", used.nodes)),
        (used.detector == FailureDetector::Timeout && used.heartbeat_timeout < used.period).then(|| {
            "heartbeat_timeout is shorter than period, so members can be declared dead between two heartbeats.".to_owned()
        }),
    ];
    notes.into_iter().flatten().collect()
}
