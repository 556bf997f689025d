//! Notes on settings that contradict each other or are overruled.

use super::Settings;
use sim::Parameters;

/// Returns warnings about settings that conflict, such as a price above the initial balance. Each warning is a sentence that says
/// what the run will actually do.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let Settings { patience, price, opening, .. } = Settings::of(parameters);
    let requested = Settings::read(parameters).patience;
    sim::notes! {
        requested != patience =>
            "forgets_compensation=on overrides saga_deadline={requested}, so an order is cancelled after {patience}.",
        price > opening =>
            "price={price} exceeds initial_balance={opening}, so every order is rejected.",
    }
}
