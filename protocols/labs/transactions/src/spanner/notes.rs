//! Notes on settings that contradict each other or are overruled.

use super::{ReadMode, Settings};
use sim::Parameters;

/// Returns a warning for each combination of settings that conflict, as a sentence that says how the run is affected.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let Settings { lease, uncertainty, heartbeat, read_mode, staleness, potholes, .. } =
        Settings::read(parameters);
    let defaults = Settings::read(&Parameters::defaults(Settings::PARAMETERS));
    let is_lease_unusable = lease <= uncertainty * 2 && !potholes.uncertainty_too_small;
    sim::notes! {
        is_lease_unusable =>
            "lease={lease} is not more than twice uncertainty={uncertainty}, so no leader can ever use its lease.",
        !is_lease_unusable && heartbeat >= lease =>
            "heartbeat={heartbeat} is not shorter than lease={lease}, so each lease expires before it is renewed.",
        read_mode == ReadMode::Strong && staleness != defaults.staleness =>
            "staleness={staleness} has no effect with read_mode=strong, because reads see the latest data.",
    }
}
