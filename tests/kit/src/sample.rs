//! Chooses the items of a list that the quick tests check.

use std::ffi::OsStr;

/// The environment variable that adds further items to each sample.
const SEED_ENV_VAR: &str = "POTHOLES_SAMPLE_SEED";

/// Returns all items at full depth, and those that `sample` names at quick depth.
///
/// `POTHOLES_SAMPLE_SEED=N` adds one further item for each name, and consecutive seeds go through the whole list. The named
/// items always stay, because a test may rely on what they contain.
///
/// # Panics
/// If a name matches no item, so that renaming one cannot empty a test, or if the seed is not a whole number.
pub fn sample_unless_deep<T>(
    items: impl IntoIterator<Item = T>,
    sample: &[&str],
    has_name: impl Fn(&T, &str) -> bool,
) -> Vec<T> {
    let items = Vec::from_iter(items);
    for name in sample {
        assert!(items.iter().any(|item| has_name(item, name)), "no item is named “{name}”");
    }
    if crate::is_deep_test_run() {
        return items;
    }

    let seed = std::env::var_os(SEED_ENV_VAR).map(|value| parse_seed(&value));
    if let Some(seed) = seed {
        // The test harness shows this only if the test fails.
        eprintln!("To repeat this sample, set {SEED_ENV_VAR}={seed}");
    }
    select(items, sample, has_name, seed)
}

fn parse_seed(value: &OsStr) -> u64 {
    let seed = value.to_str().and_then(|text| text.parse().ok());
    seed.unwrap_or_else(|| panic!("{SEED_ENV_VAR} is {value:?}; set it to a whole number"))
}

/// Returns the named items and those that `seed` adds, in their original order.
fn select<T>(
    items: Vec<T>,
    names: &[&str],
    has_name: impl Fn(&T, &str) -> bool,
    seed: Option<u64>,
) -> Vec<T> {
    let is_named = |item: &T| names.iter().any(|name| has_name(item, name));
    let mut others = Vec::from_iter((0..items.len()).filter(|&index| !is_named(&items[index])));

    let added = match seed {
        Some(seed) if !others.is_empty() => {
            // The names shift the start, so that tests which share a list get different parts of it.
            let shift: u128 = names.iter().flat_map(|name| name.bytes()).map(u128::from).sum();
            let start = (shift + u128::from(seed) * names.len() as u128) % others.len() as u128;
            others.rotate_left(start as usize);
            others.truncate(names.len());
            others
        }
        _ => Vec::new(),
    };

    let numbered = items.into_iter().enumerate();
    numbered.filter(|(index, item)| is_named(item) || added.contains(index)).map(|(_, item)| item).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    fn sample(letters: &str, names: &[&str], seed: Option<u64>) -> String {
        select(letters.chars().collect(), names, |letter, name| name.starts_with(*letter), seed)
            .into_iter()
            .collect()
    }

    #[test]
    fn without_a_seed_the_sample_is_the_named_items() {
        assert_eq!(sample("abcdefgh", &["e", "b"], None), "be");
    }

    #[test]
    fn consecutive_seeds_keep_the_named_items_and_cover_the_others() {
        for first in [0, 7, u64::MAX - 2] {
            let samples = [0, 1, 2].map(|step| sample("abcdefgh", &["e", "b"], Some(first + step)));
            assert!(
                samples
                    .iter()
                    .all(|sample| sample.len() == 4 && sample.contains('b') && sample.contains('e'))
            );
            assert_eq!(BTreeSet::from_iter(samples.concat().chars()).len(), 8, "{samples:?}");
        }
    }

    #[test]
    fn a_short_list_is_taken_whole() {
        assert_eq!(sample("ab", &["a", "b"], Some(1)), "ab");
        assert_eq!(sample("abc", &["a", "b"], Some(1)), "abc");
    }

    #[test]
    #[should_panic(expected = "no item is named “c”")]
    fn a_sample_cannot_name_a_missing_item() {
        sample_unless_deep(["a", "b"], &["a", "c"], |item, name| *item == name);
    }

    #[test]
    #[should_panic(expected = "set it to a whole number")]
    fn an_unreadable_seed_is_refused() {
        parse_seed("random".as_ref());
    }
}
