//! Logical clocks: Lamport clocks (CACM 21(7), 1978), vector clocks (Fidge 1988, Mattern 1989) and hybrid
//! logical clocks (Kulkarni et al., OPODIS 2014, figure 5).
//!
//! Event a *happens before* b, in Lamport's sense, if a precedes b at the same node, if a sends the message
//! that b receives, or by transitivity. In that case, all three clocks give a the smaller timestamp. They
//! differ in the converse:
//!
//! | Clock | If a has the smaller timestamp |
//! |-|-|
//! | [`LamportClock`] | b did not happen before a |
//! | [`VectorClock`] | a happened before b. Only vector clocks can detect concurrent events |
//! | [`HybridClock`] | b did not happen before a, and both timestamps are close to wall-clock time |

use sim::prelude::*;
use smallvec::SmallVec;
use std::cmp::Ordering;

/// A Lamport clock: a counter that increases along every happens-before chain.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display)]
#[display("{it}")]
pub struct LamportClock(pub u64);

impl LamportClock {
    /// Advances the clock for a local or send event, and returns the event's timestamp.
    pub fn tick(&mut self) -> Self {
        self.0 += 1;
        *self
    }

    /// Advances the clock past the timestamp of a received message.
    pub fn merge(&mut self, timestamp: Self) {
        self.0 = self.0.max(timestamp.0) + 1;
    }
}

/// A vector clock: for each node, the number of its events that this clock's owner knows of. Only events that need a timestamp
/// are counted, which is enough to order them. Unlike in the textbook version, receiving a message therefore merges the clocks
/// without incrementing a counter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, sim::Display)]
#[display("[{}]", join_with(it, ", "))]
pub struct VectorClock(pub SmallVec<u32, 6>);

impl VectorClock {
    /// An all-zero clock for `nodes` nodes.
    pub fn new(nodes: u16) -> Self {
        Self(SmallVec::from_elem(0, usize::from(nodes)))
    }

    /// The counter of the node at `index`.
    pub fn counter_at_index(&self, index: u16) -> u32 {
        self.0.get(usize::from(index)).copied().unwrap_or(0)
    }

    /// Increments the counter of the node at `index`, to record an event on that node.
    pub fn tick(&mut self, index: u16) {
        if let Some(count) = self.0.get_mut(usize::from(index)) {
            *count += 1;
        }
    }

    /// Merges the timestamp of a received message, by taking the element-wise maximum.
    pub fn merge(&mut self, timestamp: &Self) {
        for (mine, other) in self.0.iter_mut().zip(&timestamp.0) {
            *mine = (*mine).max(*other);
        }
    }
}

impl PartialOrd for VectorClock {
    /// Compares by happens-before. Returns `None` if the timestamps are concurrent.
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        let mut order = Ordering::Equal;
        for (mine, other) in self.0.iter().zip(&other.0) {
            match (order, mine.cmp(other)) {
                (_, Ordering::Equal) => {}
                (Ordering::Equal, differs) => order = differs,
                (before, differs) if before == differs => {}
                _ => return None,
            }
        }
        Some(order)
    }
}

/// A hybrid logical clock: the highest wall-clock time seen, and a counter of events since that time last advanced. Timestamps
/// are compared by time first, and then by counter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display)]
#[display("{latest}+{count}")]
pub struct HybridClock {
    /// The highest wall-clock time seen, locally or in a received timestamp. The hybrid logical clock paper calls it `l`.
    pub latest: Time,
    /// The logical counter, which orders events that have the same `latest`. The hybrid logical clock paper calls it `c`.
    pub count: u32,
}

impl HybridClock {
    /// Advances the clock for a local or send event at wall-clock time `wall_time`, and returns the event's
    /// timestamp.
    pub fn tick(&mut self, wall_time: Time) -> Self {
        if wall_time > self.latest {
            *self = Self { latest: wall_time, count: 0 };
        } else {
            self.count += 1;
        }
        *self
    }

    /// Merges the timestamp of a message received at wall-clock time `wall_time`.
    pub fn merge(&mut self, timestamp: Self, wall_time: Time) {
        let latest = self.latest.max(timestamp.latest).max(wall_time);
        let count = match (latest == self.latest, latest == timestamp.latest) {
            (true, true) => self.count.max(timestamp.count) + 1,
            (true, false) => self.count + 1,
            (false, true) => timestamp.count + 1,
            (false, false) => 0,
        };
        *self = Self { latest, count };
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn hybrid_clocks_follow_figure_5() {
        let at = |latest, count| HybridClock { latest: Time(latest), count };
        // Local or send: l' = l; l = max(l', pt); c = c + 1 where l = l', else 0.
        for (before, wall, after) in
            [(at(10, 2), 11, at(11, 0)), (at(10, 2), 10, at(10, 3)), (at(10, 2), 3, at(10, 3))]
        {
            let mut clock = before;
            assert_eq!(clock.tick(Time(wall)), after);
        }
        // Receive: the four cases in the figure's order.
        for (before, stamp, wall, after) in [
            (at(10, 2), at(10, 5), 9, at(10, 6)),
            (at(10, 7), at(10, 5), 9, at(10, 8)),
            (at(10, 2), at(8, 5), 9, at(10, 3)),
            (at(10, 2), at(12, 5), 11, at(12, 6)),
            (at(10, 2), at(12, 5), 13, at(13, 0)),
            // If all three times are equal, the larger counter is incremented.
            (at(10, 2), at(10, 1), 10, at(10, 3)),
        ] {
            let mut clock = before;
            clock.merge(stamp, Time(wall));
            assert_eq!(clock, after, "{before:?} hears {stamp:?} at {wall}");
        }
    }

    #[test]
    fn vector_clocks_detect_concurrency() {
        let vector = |counts: &[u32]| VectorClock(counts.iter().copied().collect());
        assert!(vector(&[1, 0]) < vector(&[1, 1]));
        assert!(vector(&[2, 1]) > vector(&[1, 1]));
        assert_eq!(vector(&[2, 0]).partial_cmp(&vector(&[1, 1])), None);
        assert_eq!(vector(&[2, 1]).partial_cmp(&vector(&[2, 1])), Some(Ordering::Equal));
    }

    /// A step in a generated history: a node timestamps an event, or receives the event with the given index.
    #[derive(Clone, Debug)]
    enum Step {
        Stamp(u16),
        Hear(u16, usize),
    }

    const NODES: u16 = 3;

    fn steps() -> impl Strategy<Value = Vec<(Step, u64)>> {
        let step = prop_oneof![
            (0..NODES).prop_map(Step::Stamp),
            (0..NODES, 0usize..40).prop_map(|(node, which)| Step::Hear(node, which)),
        ];
        // Wall clocks are off by up to 50, and advance by 10 per step.
        prop::collection::vec((step, 0u64..50), 1..60)
    }

    proptest! {
        /// All three clocks respect happens-before, vector clocks also satisfy the converse, and a hybrid
        /// clock never exceeds the highest wall-clock reading.
        #[test]
        fn happens_before_implies_a_smaller_timestamp(steps in steps()) {
            let mut clocks = vec![(LamportClock::default(), VectorClock::new(NODES), HybridClock::default()); usize::from(NODES)];
            // Each node's causal past as an explicit set, straight from the definition.
            let mut known: Vec<Vec<usize>> = vec![Vec::new(); usize::from(NODES)];
            let (mut stamps, mut pasts, mut latest) = (Vec::new(), Vec::new(), Time::ZERO);
            for (at, (step, wrong)) in steps.into_iter().enumerate() {
                let wall = Time(at as u64 * 10 + wrong);
                latest = latest.max(wall);
                match step {
                    Step::Stamp(node) => {
                        let (lamport, vector, hybrid) = &mut clocks[usize::from(node)];
                        vector.tick(node);
                        stamps.push((lamport.tick(), vector.clone(), hybrid.tick(wall)));
                        pasts.push(known[usize::from(node)].clone());
                        known[usize::from(node)].push(stamps.len() - 1);
                    }
                    Step::Hear(node, which) if which < stamps.len() => {
                        let (lamport, vector, hybrid) = &mut clocks[usize::from(node)];
                        lamport.merge(stamps[which].0);
                        vector.merge(&stamps[which].1);
                        hybrid.merge(stamps[which].2, wall);
                        let past = pasts[which].iter().copied().chain([which]);
                        known[usize::from(node)].extend(past);
                    }
                    Step::Hear(..) => {}
                }
                prop_assert!(clocks.iter().all(|(_, _, hybrid)| hybrid.latest <= latest));
            }
            for (b, past) in pasts.iter().enumerate() {
                for a in 0..stamps.len() {
                    let before = past.contains(&a);
                    let smaller = (stamps[a].0 < stamps[b].0, stamps[a].1 < stamps[b].1, stamps[a].2 < stamps[b].2);
                    prop_assert_eq!(smaller.1, before);
                    prop_assert!(!before || (smaller.0 && smaller.2), "{:?} before {:?}", stamps[a], stamps[b]);
                }
            }
        }
    }
}
