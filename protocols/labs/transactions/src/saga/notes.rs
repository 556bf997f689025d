//! Notes on settings that contradict each other or are overruled.

use super::Settings;
use sim::Parameters;

/// Returns warnings about settings that conflict, such as a price above the initial balance. Each warning is a sentence that says
/// what the run will actually do.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let Settings { saga_deadline, price, initial_balance, .. } = Settings::of(parameters);
    let requested = Settings::read(parameters).saga_deadline;
    sim::notes! {
        requested != saga_deadline =>
            "forgets_compensation=on overrides saga_deadline={requested}, so an order is cancelled after {saga_deadline}.",
        price > initial_balance =>
            "price={price} exceeds initial_balance={initial_balance}, so every order is rejected.",
    }
}
