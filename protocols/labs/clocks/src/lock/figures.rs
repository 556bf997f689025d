//! The lab's figure: how many request interleavings lose a write with and without fencing, computed with the
//! store's own code.

use super::store::FencingDecision;
use super::{Durable, LockCredential, SHOPPING_LIST_DAYS, Settings, ShoppingList, StoreRequest};
use sim::bars;
use sim::prelude::figures::*;

const LOST_WRITES_CURVE_NAME: &str = "interleavings that lose a write";

/// The three cases that the "Fencing with two lock holders" chart compares, as `(label, setting)`. The label names the requests
/// on which the store checks the fencing token, and the setting selects that behaviour.
const TOKEN_CHECK_SCENARIOS: [(&str, &str); 3] =
    [("none", "no_fencing=on"), ("writes only", "unfenced_reads=on"), ("reads and writes", "no_fencing=off")];
const TOKEN_CHECK_SCENARIO_LABELS: &[&str] =
    &[TOKEN_CHECK_SCENARIOS[0].0, TOKEN_CHECK_SCENARIOS[1].0, TOKEN_CHECK_SCENARIOS[2].0];

sim::figures! {
    /// Two clients both believe that they hold the lock. Each reads the shopping list and writes it back with
    /// its own change, so their four requests can interleave in six ways. Without fencing, four interleavings
    /// lose an acknowledged write. Fencing only writes reduces that to two, and fencing reads as well reduces
    /// it to none. This figure does not run the lab: it passes each interleaving directly to the lab's store.
    "orders": "Fencing with two lock holders" {
        source: "Our own example of the sequencers (fencing tokens) in Burrows, OSDI 2006, section 2.4",
        provenance: OwnMeasurement,
        x: Axis::categories("request types checked for a fencing token", TOKEN_CHECK_SCENARIO_LABELS),
        y: Axis::linear("request interleavings (out of six)", ""),
        published: &[bars!(LOST_WRITES_CURVE_NAME => 4.0, 2.0, 0.0)],
        ours: FigureReproductionMethod::Computed { names: &[LOST_WRITES_CURVE_NAME], parts: 3, part: lost_write_curve_points },
        tolerance: "equal",
    }
}

/// The interleavings of four requests from the old holder (0) and the new holder (1). Each holder reads and
/// then writes.
const TWO_HOLDER_REQUEST_INTERLEAVINGS: [[usize; 4]; 6] =
    [[0, 0, 1, 1], [0, 1, 0, 1], [0, 1, 1, 0], [1, 0, 0, 1], [1, 0, 1, 0], [1, 1, 0, 0]];

fn lost_write_curve_points(case_index: u32) -> Vec<CurvePoint> {
    let (_, fencing) = TOKEN_CHECK_SCENARIOS[case_index as usize];
    let settings = Settings::of(Experiment::new(&super::LAB).set(fencing).parameters());
    let orders = TWO_HOLDER_REQUEST_INTERLEAVINGS.iter();
    let losing = orders.filter(|order| interleaving_loses_write(order, &settings)).count();
    vec![(0, f64::from(case_index), losing as f64)]
}

/// Whether the store loses an accepted write when the requests of two lock holders arrive in `order`. Each element names the
/// sender of the next request: 0 for the old holder and 1 for the new one. Each holder reads and then writes.
fn interleaving_loses_write(order: &[usize; 4], settings: &Settings) -> bool {
    let line: Arc<str> = "milk".into();
    let mut store = Durable::default();
    let mut read: [Option<ShoppingList>; 2] = [None, None];
    let mut accepted_days = Vec::new();
    let mut request_counts = [0; 2];
    for &index in order {
        let (client, day) = (ActorId::client(index as u16 + 1), index as u8);
        request_counts[index] += 1;
        let number = request_counts[index];
        let ask = match (number, &read[index]) {
            (1, _) => StoreRequest::Read,
            (_, Some(list)) => StoreRequest::Write { day, list: list.with_entry(day, &line) },
            // Its read was rejected, so it has nothing to write.
            (_, None) => continue,
        };
        let pass = LockCredential::Number(33 + index as u64);
        if store.book.fencing_decision(client, number, &pass, &ask, settings) != FencingDecision::Serve {
            continue;
        }
        match ask {
            StoreRequest::Read => read[index] = Some(store.book.list.clone()),
            StoreRequest::Write { .. } => accepted_days.push(day),
        }
        store.apply(&store.book.disk_record_for(client, number, &pass, &ask, settings));
    }
    debug_assert!(accepted_days.len() <= SHOPPING_LIST_DAYS.len());
    accepted_days.iter().any(|day| store.book.list.get(*day).is_none())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fencing_all_requests_loses_no_write() {
        for (part, published) in (0..).zip(FIGURES[0].published[0].points) {
            assert_eq!(lost_write_curve_points(part), [(0, published.0, published.1)]);
        }
    }
}
