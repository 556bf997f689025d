//! Checks the `election` workload: all responses for a term must name the same leader.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::Value;

/// The first leader that was reported for each term.
#[derive(Clone, Debug, Default)]
pub struct LeaderByTerm(BTreeMap<i64, Arc<str>>);

impl LeaderByTerm {
    /// Records the leader and term in `output`, the result of a `leader` request. If an earlier response named a different leader
    /// for that term, returns `(term, this leader, earlier leader)`.
    pub fn record_leader_returning_conflict<'a>(
        &mut self,
        output: &'a [Value],
    ) -> Option<(i64, &'a str, Arc<str>)> {
        let leader = named_leader(output)?;
        let term = output.get(1)?.as_i64()?;
        let first = self.0.entry(term).or_insert_with(|| leader.into());
        (**first != *leader).then(|| (term, leader, Arc::clone(first)))
    }
}

/// The leader that the result of a `leader` request names. Like null, an empty string names none.
pub fn named_leader(output: &[Value]) -> Option<&str> {
    output.first()?.as_str().filter(|name| !name.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_leader_in_a_term_is_a_conflict() {
        let mut leaders = LeaderByTerm::default();
        for (leader, term) in
            [("n1".into(), 1), (Value::Null, 1), ("".into(), 1), ("n1".into(), 1), ("n2".into(), 2)]
        {
            assert_eq!(leaders.record_leader_returning_conflict(&[leader, term.into()]), None);
        }
        assert_eq!(
            leaders.record_leader_returning_conflict(&["n3".into(), 1.into()]),
            Some((1, "n3", "n1".into()))
        );
    }
}
