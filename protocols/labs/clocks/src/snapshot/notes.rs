//! Notes on settings that contradict each other or are overruled.

use super::Settings;
use sim::Parameters;

/// Returns a warning for each setting that another setting makes ineffective.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let potholes = Settings::read(parameters).potholes;
    let mut notes = Vec::new();
    let marker_bugs =
        [("ignore_channels", potholes.ignore_channels), ("late_markers", potholes.late_markers)];
    for (planted_bug, on) in marker_bugs {
        if on && potholes.no_markers {
            notes.push(format!("{planted_bug}=on has no effect, because no_markers=on sends no markers."));
        }
    }
    notes
}
