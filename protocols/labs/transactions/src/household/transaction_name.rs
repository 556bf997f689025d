//! The names by which people know Percolator's transactions.

use super::{LedgerEntries, LedgerEntry};
use sim::client::unique_value;

/// More than the number of distinct words among the purchases.
const MAX_PURCHASE_WORDS: u64 = 64;

/// Returns the name, such as `T2`, of the transaction that makes `purchase`, such as `rice`.
///
/// Messages and facts identify a transaction by its purchase. Any other text is returned unchanged.
pub(crate) fn transaction_name(purchase: &str) -> String {
    transaction_number(purchase).map_or_else(|| purchase.to_owned(), |number| format!("T{number}"))
}

/// Returns `entries` for display only, each labelled with its transaction's name: `milk-60` becomes `T1: -60`.
pub(crate) fn with_transaction_names(entries: &[LedgerEntry]) -> LedgerEntries {
    let rename = |entry: &LedgerEntry| LedgerEntry {
        what: format!("{}: ", transaction_name(&entry.what)).into(),
        amount: entry.amount,
    };
    entries.iter().map(rename).collect()
}

/// The position of `purchase` in the sequence of [`unique_value`], counting from 1.
pub(crate) fn transaction_number(purchase: &str) -> Option<u64> {
    let word = purchase.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let position = (0..MAX_PURCHASE_WORDS).find(|number| &*unique_value(*number) == word)?;
    let Ok(round) = purchase[word.len()..].parse::<u64>() else { return Some(position + 1) };

    let word_count = (0..MAX_PURCHASE_WORDS).find(|number| unique_value(*number).ends_with('2'))?;
    round.checked_sub(1)?.checked_mul(word_count)?.checked_add(position + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn purchases_are_numbered_in_order() {
        for number in 0..300 {
            assert_eq!(transaction_name(&unique_value(number)), format!("T{}", number + 1));
        }
        for other in ["", "7", "milk0", "caviar"] {
            assert_eq!(transaction_name(other), other);
        }
    }
}
