//! Notes on settings that contradict each other or are overruled.

use super::Settings;
use sim::Parameters;

/// Returns a warning for each combination of settings that conflict, as a sentence that says how the run is affected.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let Settings { inquiry_interval, shards, accounts, .. } = Settings::of(parameters);
    let requested = Settings::read(parameters).inquiry_interval;
    sim::notes! {
        requested != inquiry_interval =>
            "presume_while_deciding=on overrides inquiry_interval={requested}, so an in-doubt participant \
             inquires after {inquiry_interval}.",
        shards > u16::from(accounts) =>
            "shards={shards} exceeds accounts={accounts}, so only {accounts} participants store an account.",
    }
}
