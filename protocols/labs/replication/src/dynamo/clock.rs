//! Vector clocks (§4.4) and the IDs of writes.
//!
//! A write is identified by its [`Dot`]: the actor that assigned the ID, and that actor's counter for the key. A [`VectorClock`] is a
//! set of dots, formatted as in the paper: `c1:2 c3:1`.
//!
//! In the paper, the coordinator assigns the ID (§4.4, figure 3; §4.5). A put retried through another coordinator then gets a
//! second ID, and deleting the first version does not affect the second. Here the *client* assigns it, as Riak's early clients
//! did, so a retry is the same write whichever node coordinates it. Two potholes switch back to IDs assigned by the coordinator.
//!
//! One of them uses a plain version vector with one counter per coordinator. Two concurrent writes through the same coordinator
//! then get the clocks `n1:1` and `n1:2`, and the second appears to supersede the first (Preguiça et al., “Dotted Version
//! Vectors”, 2010). The other keeps the gaps that a plain vector cannot express: a reader that saw a coordinator's third write
//! but not its second has the clock `n1:1,3`. A client's own writes leave no gaps, because it knows them all.

use sim::prelude::*;
use sim::trace::timeline_data::ToValue;
use smallvec::SmallVec;
use std::fmt;

/// The unique ID of a write to a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display)]
#[display("{who}:{count}")]
pub struct Dot {
    /// The actor that assigned the ID. It is the client, or the coordinator under the injected bugs `non_idempotent_retries` and `no_dots`.
    pub who: ActorId,
    /// The write's sequence number, starting at 1. The actor `who` keeps a separate counter for each key.
    pub count: u64,
}

/// One actor's entry in a clock: which of its writes the clock contains.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
struct ClockEntry {
    actor: ActorId,
    /// The entry contains all of the actor's writes numbered from 1 up to and including this number.
    contiguous_up_to: u64,
    /// The sequence numbers in the entry that are greater than `contiguous_up_to + 1`, in ascending order. For the writes 1, 2, 5
    /// and 7, these are 5 and 7.
    counters_past_gap: SmallVec<u64, 1>,
}

impl ClockEntry {
    fn contains(&self, counter: u64) -> bool {
        counter <= self.contiguous_up_to || self.counters_past_gap.binary_search(&counter).is_ok()
    }

    fn insert(&mut self, counter: u64) {
        if counter > self.contiguous_up_to
            && let Err(index) = self.counters_past_gap.binary_search(&counter)
        {
            self.counters_past_gap.insert(index, counter);
            self.absorb_contiguous_counters();
        }
    }

    fn include_up_to(&mut self, upto: u64) {
        self.contiguous_up_to = self.contiguous_up_to.max(upto);
        self.absorb_contiguous_counters();
    }

    /// Adds all the writes of another entry for the same actor.
    fn merge(&mut self, other: &ClockEntry) {
        // The lists can be long if a clock misses one write out of many. A stable sort merges two sorted runs in linear time.
        self.counters_past_gap.extend(&other.counters_past_gap);
        self.counters_past_gap.sort();
        self.counters_past_gap.dedup();
        self.include_up_to(other.contiguous_up_to);
    }

    fn absorb_contiguous_counters(&mut self) {
        let mut closed = 0;
        while let Some(&count) = self.counters_past_gap.get(closed)
            && count <= self.contiguous_up_to + 1
        {
            self.contiguous_up_to = self.contiguous_up_to.max(count);
            closed += 1;
        }
        self.counters_past_gap.drain(..closed);
    }
}

/// A vector clock that allows gaps: a set of writes to one key that have been seen, whether current or superseded.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, sim::Display)]
#[display("{}", join_or_fallback(all, " ", "nothing"))]
pub struct VectorClock {
    /// One entry per actor, sorted by actor.
    all: SmallVec<ClockEntry, 1>,
}

impl VectorClock {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    fn entry(&self, actor: ActorId) -> Option<&ClockEntry> {
        self.all.binary_search_by_key(&actor, |entry| entry.actor).ok().map(|index| &self.all[index])
    }

    fn entry_mut(&mut self, actor: ActorId) -> &mut ClockEntry {
        let index = self.all.partition_point(|entry| entry.actor < actor);
        if self.all.get(index).is_none_or(|entry| entry.actor != actor) {
            let empty = ClockEntry { actor, contiguous_up_to: 0, counters_past_gap: SmallVec::new() };
            self.all.insert(index, empty);
        }
        &mut self.all[index]
    }

    pub fn contains(&self, dot: Dot) -> bool {
        self.entry(dot.who).is_some_and(|entry| entry.contains(dot.count))
    }

    /// The number of `actor`'s writes in the clock, or `None` if they have a gap.
    pub(super) fn counter_of(&self, actor: ActorId) -> Option<u64> {
        let Some(entry) = self.entry(actor) else { return Some(0) };
        entry.counters_past_gap.is_empty().then_some(entry.contiguous_up_to)
    }

    pub fn insert(&mut self, dot: Dot) {
        self.entry_mut(dot.who).insert(dot.count);
    }

    /// Adds every earlier write of `dot`'s actor, but not `dot` itself. A client does this because it has seen all its own
    /// writes. The injected bug `no_dots` uses it to imitate a version vector with one counter per coordinator, which cannot
    /// represent gaps.
    pub fn fill_gaps_before(&mut self, dot: Dot) {
        if dot.count > 1 {
            self.entry_mut(dot.who).include_up_to(dot.count - 1);
        }
    }

    /// Adds every write in `other`.
    pub fn merge(&mut self, other: &VectorClock) {
        for theirs in &other.all {
            self.entry_mut(theirs.actor).merge(theirs);
        }
    }

    /// Returns true if this clock contains every write in `other`. In other words, `other` is equal to this clock or happened
    /// before it.
    pub fn dominates(&self, other: &VectorClock) -> bool {
        other.dots_missing_from(self).next().is_none()
    }

    /// Lazily yields the writes in this clock that `other` lacks.
    pub fn dots_missing_from<'a>(&'a self, other: &'a VectorClock) -> impl Iterator<Item = Dot> + 'a {
        self.all.iter().flat_map(move |ours| {
            let theirs = other.entry(ours.actor);
            let reached = theirs.map_or(0, |theirs| theirs.contiguous_up_to);
            let counts = (reached + 1..=ours.contiguous_up_to).chain(ours.counters_past_gap.iter().copied());
            let missing = counts.filter(move |count| theirs.is_none_or(|theirs| !theirs.contains(*count)));
            missing.map(|count| Dot { who: ours.actor, count })
        })
    }

    /// The inverse of [`VectorClock::to_value`]. Returns `None` if `value` is not an encoded clock.
    pub fn from_value(value: &Value) -> Option<Self> {
        let Value::List(all) = value else { return None };
        let mut clock = Self::new();
        for one in all.iter() {
            let Value::List(one) = one else { return None };
            let [Value::Actor(actor), counts @ ..] = &one[..] else { return None };
            let count = |it: &Value| if let Value::Int(n) = it { u64::try_from(*n).ok() } else { None };
            let counts: Option<Vec<u64>> = counts.iter().map(count).collect();
            let [upto, beyond @ ..] = &counts?[..] else { return None };
            let entry = clock.entry_mut(*actor);
            entry.include_up_to(*upto);
            beyond.iter().for_each(|count| entry.insert(*count));
        }
        Some(clock)
    }

    /// Returns the number of writes in the clock. Views use this number to pick a colour for a version.
    pub fn write_count(&self) -> u64 {
        self.all.iter().map(|entry| entry.contiguous_up_to + entry.counters_past_gap.len() as u64).sum()
    }
}

/// Encodes the clock for a fact, with one list per actor: the actor, its contiguous count, then the numbers beyond a gap.
impl ToValue for VectorClock {
    fn to_value(&self) -> Value {
        let one = |entry: &ClockEntry| {
            let start = [Value::Actor(entry.actor), Value::from(entry.contiguous_up_to)];
            let past_gap = entry.counters_past_gap.iter().copied().map(Value::from);
            Value::List(start.into_iter().chain(past_gap).collect())
        };
        Value::List(self.all.iter().map(one).collect())
    }
}

impl fmt::Display for ClockEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let contiguous = (self.contiguous_up_to > 0).then_some(&self.contiguous_up_to);
        write!(f, "{}:{}", self.actor, join_with(contiguous.into_iter().chain(&self.counters_past_gap), ","))
    }
}

impl FromIterator<Dot> for VectorClock {
    fn from_iter<I: IntoIterator<Item = Dot>>(dots: I) -> Self {
        let mut clock = Self::new();
        dots.into_iter().for_each(|dot| clock.insert(dot));
        clock
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use sim::collections::ordered::SortedSet;

    fn dot(node: u16, count: u64) -> Dot {
        Dot { who: ActorId::node(node), count }
    }

    fn clock(dots: &SortedSet<Dot>) -> VectorClock {
        dots.iter().copied().collect()
    }

    fn dots() -> impl Strategy<Value = SortedSet<Dot>> {
        prop::collection::vec((1u16..4, 1u64..6).prop_map(|(node, count)| dot(node, count)), 0..10)
            .prop_map(SortedSet::from_iter)
    }

    #[test]
    fn clocks_are_formatted_as_in_the_paper() {
        assert_eq!(VectorClock::new().to_string(), "nothing");
        let clock: VectorClock = [dot(3, 1), dot(1, 1), dot(1, 2)].into_iter().collect();
        assert_eq!(clock.to_string(), "n1:2 n3:1");
        let gap: VectorClock = [dot(1, 1), dot(1, 3), dot(2, 2)].into_iter().collect();
        assert_eq!(gap.to_string(), "n1:1,3 n2:2");
    }

    #[test]
    fn claiming_hides_a_gap() {
        let mut clock: VectorClock = [dot(1, 3)].into_iter().collect();
        assert!(!clock.contains(dot(1, 2)));
        clock.fill_gaps_before(dot(1, 3));
        assert_eq!(clock.to_string(), "n1:3");
        let mut first = VectorClock::new();
        first.fill_gaps_before(dot(1, 1));
        assert!(first.is_empty());
    }

    proptest! {
        #[test]
        fn it_is_a_set_of_dots(a in dots(), b in dots()) {
            let (one, two) = (clock(&a), clock(&b));
            for node in 1..5 {
                for count in 1..8 {
                    prop_assert_eq!(one.contains(dot(node, count)), a.contains(&dot(node, count)));
                }
            }
            prop_assert_eq!(one.write_count(), a.len() as u64);
            prop_assert_eq!(VectorClock::from_value(&one.to_value()), Some(one.clone()));
            prop_assert_eq!(one.dominates(&two), a.is_superset(&b));
            prop_assert_eq!(one.dots_missing_from(&two).collect::<SortedSet<_>>(), &a - &b);
            let mut joined = one.clone();
            joined.merge(&two);
            prop_assert_eq!(&joined, &clock(&(&a | &b)), "the same set is the same clock, however it came about");
            let mut other_way = two;
            other_way.merge(&one);
            prop_assert_eq!(other_way, joined);
        }
    }
}
