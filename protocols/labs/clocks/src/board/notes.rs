//! Notes on settings that contradict each other or are overruled.

use super::Settings;
use super::settings::PostSortOrder;
use sim::Parameters;

/// Returns a warning for each setting that another setting caps or overrides. The warning names both settings and gives the value
/// or behaviour that the run actually uses.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    // Unlike `Settings::of`, this leaves the rates in ppm and does not cap them.
    let Settings { drift, uncertainty_rate, order, potholes, .. } = Settings::read(parameters);
    let mut notes = Vec::new();
    if drift * 2 > uncertainty_rate {
        let limit = uncertainty_rate / 2;
        notes.push(format!(
            "drift={drift} exceeds half of uncertainty_rate={uncertainty_rate}, so clocks drift by at most {limit} \
             ppm."
        ));
    }
    if potholes.order_by_wall && order != PostSortOrder::Hybrid {
        notes.push(
            "order_by_wall=on overrides the order setting, so the message board is sorted by wall-clock time.".to_owned(),
        );
    }
    notes
}
