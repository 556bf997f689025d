//! A figure of how two words typed concurrently at the same position interleave, computed with the lab's list CRDT.

use super::list::ListItem;
use super::{ChangeId, ChildSide, ListCrdt, TreePosition, VersionVector};
use sim::figure::{Axis, CurvePoint, FigureReproductionMethod};
use sim::{ActorId, bars};

const SPLIT_LETTER_PAIRS_CURVE_NAME: &str = "adjacent letters split by interleaving";
const LIST_CRDT_ALGORITHM_LABELS: [&str; 2] = ["newest first (RGA)", "separate subtrees (Fugue)"];
/// The words that two devices type concurrently in the interleaving figure. Each is typed backwards, with every letter inserted
/// in front of the previous one.
const CONCURRENTLY_TYPED_WORDS: [&str; 2] = ["milk", "RICE"];

sim::figures! {
    /// While offline, one user types “milk” and another types “RICE” at the same position, each inserting
    /// every letter in front of the previous one. RGA puts the newest insertion first, which gives “RmIiClEk”
    /// and separates all six pairs of adjacent letters. Fugue keeps each word in its own subtree, which gives
    /// “milkRICE”. This figure does not run the lab; it inserts the letters directly into the lab's list
    /// CRDT.
    "words": "Interleaving of concurrent insertions" {
        source: "Our own example of the anomaly in Kleppmann et al., “Interleaving anomalies in collaborative text editors”, \
                 2019, and Weidner and Kleppmann, “The Art of the Fugue”, 2025",
        provenance: OwnMeasurement,
        x: Axis::categories("ordering rule", &LIST_CRDT_ALGORITHM_LABELS),
        y: Axis::linear("letter pairs split by interleaving (of 6)", ""),
        published: &[bars!(SPLIT_LETTER_PAIRS_CURVE_NAME => 6.0, 0.0)],
        ours: FigureReproductionMethod::Computed { names: &[SPLIT_LETTER_PAIRS_CURVE_NAME], parts: 2, part: measure_interleaving },
        tolerance: "exactly equal",
    }
}

/// Returns the text that results when two devices each type one of `CONCURRENTLY_TYPED_WORDS` and their lists are merged. Orders
/// the letters as the RGA list CRDT does if `newest_first` is true, and otherwise as Fugue does.
fn merge_concurrently_typed_words(newest_first: bool) -> String {
    let mut all = ListCrdt::default();
    for (device, word) in (1..).map(ActorId::node).zip(CONCURRENTLY_TYPED_WORDS) {
        let (mut own, mut seen) = (ListCrdt::default(), VersionVector::default());
        for (number, letter) in (1..).zip(word.chars().rev()) {
            let spot = if newest_first {
                TreePosition { parent: None, side: ChildSide::Right, newest_first }
            } else {
                own.position_after(None, &VersionVector::default())
            };
            let id = ChangeId::new(device, number);
            let item = ListItem::new(id, letter.to_string().into(), spot, number, seen, number > 1);
            own.insert(id, item.clone());
            all.insert(id, item);
            seen.mark_included(id);
        }
    }
    all.visible_items().iter().map(|(_, item)| &*item.text).collect()
}

fn measure_interleaving(rule_index: u32) -> Vec<CurvePoint> {
    let text = merge_concurrently_typed_words(rule_index == 0);
    let pairs = CONCURRENTLY_TYPED_WORDS.iter().flat_map(|word| (1..word.len()).map(|at| &word[at - 1..=at]));
    vec![(0, f64::from(rule_index), pairs.filter(|pair| !text.contains(pair)).count() as f64)]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rga_interleaves_words_and_fugue_does_not() {
        assert_eq!(
            (&*merge_concurrently_typed_words(true), &*merge_concurrently_typed_words(false)),
            ("RmIiClEk", "milkRICE")
        );
        for (part, published) in (0..).zip(FIGURES[0].published[0].points) {
            assert_eq!(measure_interleaving(part), [(0, published.0, published.1)]);
        }
    }
}
