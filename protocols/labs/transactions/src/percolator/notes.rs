//! Notes on settings that contradict each other or are overruled.

use super::{Isolation, ReadMode, Settings};
use sim::Parameters;

/// Returns a warning for each setting that has no effect because of another one. Each warning is a sentence that names both
/// settings.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let Settings { potholes, isolation, read_mode, max_staleness, .. } = Settings::read(parameters);
    let defaults = Settings::read(&Parameters::defaults(Settings::PARAMETERS));
    sim::notes! {
        potholes.untracked_reads && isolation == Isolation::Snapshot =>
            "untracked_reads=on has no effect with isolation=snapshot, which does not track reads.",
        read_mode == ReadMode::Fresh && max_staleness != defaults.max_staleness =>
            "max_staleness={max_staleness} has no effect with read_mode=fresh, because every read gets a new timestamp.",
    }
}
