//! Building blocks for a lab's [`Monitor`](crate::Monitor) and its scan.
//!
//! Many guarantees apply only once all faults have healed. [`ClusterHealth`] tracks when that happened, and [`DeadlineQueue`]
//! holds the work that must then finish in time. The remaining helpers bound a monitor's memory in long runs, and
//! compare nodes pairwise.

pub use crate::protocol::monitor::ClusterHealth;

use crate::collections::ordered::SortedMap;
use crate::time::Time;
use std::collections::VecDeque;

/// A queue of things that must each have happened by a deadline, such as a write reaching every replica. Its owner calls
/// [`DeadlineQueue::suspend`] while a fault is active, because nothing is guaranteed to finish then.
#[derive(Clone, Debug)]
pub struct DeadlineQueue<T>(Option<VecDeque<(Time, T)>>);

impl<T> Default for DeadlineQueue<T> {
    /// An empty queue that is not suspended.
    fn default() -> Self {
        Self(Some(VecDeque::new()))
    }
}

impl<T> DeadlineQueue<T> {
    /// Drops all deadlines, and ignores new ones until [`DeadlineQueue::resume_with_backlog`].
    pub fn suspend(&mut self) {
        self.0 = None;
    }

    /// Whether new deadlines are being ignored.
    pub fn is_suspended(&self) -> bool {
        self.0.is_none()
    }

    /// Resumes the queue, with `backlog` as its only item, due at `deadline`. The caller uses that one item to represent all the
    /// work still outstanding. Any items already queued are dropped.
    pub fn resume_with_backlog(&mut self, deadline: Time, backlog: T) {
        self.0 = Some([(deadline, backlog)].into());
    }

    /// Queues `item` with its deadline, unless the queue is suspended. The deadline is postponed if necessary, so that `item` is
    /// never due before the items ahead of it.
    pub fn push(&mut self, deadline: Time, item: T) {
        if let Some(queue) = &mut self.0 {
            let previous = queue.back().map_or(Time::ZERO, |(deadline, _)| *deadline);
            queue.push_back((deadline.max(previous), item));
        }
    }

    /// The earliest deadline, or `None` if the queue is empty or suspended. A monitor can return it from
    /// [`Monitor::due`](crate::Monitor::due).
    pub fn earliest_deadline(&self) -> Option<Time> {
        self.0.as_ref()?.front().map(|(deadline, _)| *deadline)
    }

    /// Removes and returns the first item if its deadline is before `now`.
    pub fn pop_overdue(&mut self, now: Time) -> Option<T> {
        self.earliest_deadline().filter(|deadline| *deadline < now)?;
        self.0.as_mut()?.pop_front().map(|(_, item)| item)
    }
}

/// Appends `item`, and drops the oldest item if the queue then has more than `capacity`.
pub fn push_bounded<T>(queue: &mut VecDeque<T>, item: T, capacity: usize) {
    queue.push_back(item);
    if queue.len() > capacity {
        queue.pop_front();
    }
}

/// Removes the entries with the lowest keys until at most `capacity` remain.
pub fn keep_highest_keys<K: Ord, V>(map: &mut SortedMap<K, V>, capacity: usize) {
    while map.len() > capacity {
        map.pop_first();
    }
}

/// Every unordered pair of distinct items, with the earlier item first.
pub fn unordered_pairs<T>(items: &[T]) -> impl Iterator<Item = (&T, &T)> {
    items.iter().enumerate().flat_map(|(at, first)| items[at + 1..].iter().map(move |second| (first, second)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_deadline_is_never_earlier_than_the_one_before_it() {
        let mut deadlines = DeadlineQueue::default();
        deadlines.push(Time::millis(50), "milk");
        deadlines.push(Time::millis(20), "tea");
        assert_eq!(deadlines.pop_overdue(Time::millis(50)), None);
        assert_eq!(deadlines.pop_overdue(Time::millis(51)), Some("milk"));
        assert_eq!(deadlines.earliest_deadline(), Some(Time::millis(50)));
    }

    #[test]
    fn nothing_is_due_while_deadlines_are_suspended() {
        let mut deadlines = DeadlineQueue::default();
        deadlines.push(Time::millis(10), "milk");
        deadlines.suspend();
        deadlines.push(Time::millis(20), "tea");
        assert_eq!(deadlines.pop_overdue(Time::millis(100)), None);
        deadlines.resume_with_backlog(Time::millis(200), "both");
        assert_eq!(deadlines.pop_overdue(Time::millis(201)), Some("both"));
    }

    #[test]
    fn bounded_collections_keep_the_newest_items() {
        let mut queue = VecDeque::new();
        (1..=5).for_each(|item| push_bounded(&mut queue, item, 2));
        assert_eq!(queue, [4, 5]);
        let mut map: SortedMap<u8, ()> = (1..=5).map(|key| (key, ())).collect();
        keep_highest_keys(&mut map, 2);
        assert_eq!(map.into_keys().collect::<Vec<_>>(), [4, 5]);
    }

    #[test]
    fn each_pair_appears_once() {
        assert_eq!(unordered_pairs(&[1, 2, 3]).collect::<Vec<_>>(), [(&1, &2), (&1, &3), (&2, &3)]);
    }
}
