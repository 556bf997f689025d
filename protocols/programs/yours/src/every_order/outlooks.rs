//! Finds how far each first move is from a failure, by searching backwards from the states that failed.

use std::collections::VecDeque;

/// The state that each move leads to, grouped by the state that it leaves.
#[derive(Default)]
pub(super) struct Edges {
    targets: Vec<u32>,
    /// Where each state's moves end in `targets`.
    ends: Vec<u32>,
    released_bytes: u64,
}

impl Edges {
    #[inline]
    pub fn add(&mut self, target: u32) {
        self.targets.push(target);
    }

    #[inline]
    pub fn end_state(&mut self) {
        self.ends.push(self.targets.len() as u32);
    }

    /// Includes the reversed copy that the backward search makes.
    pub fn size_bytes(&self) -> u64 {
        self.released_bytes + 8 * self.targets.len() as u64 + 12 * self.ends.len() as u64
    }

    /// Frees the edges. Their size still counts, as the most that the search used.
    pub fn release(&mut self) {
        *self = Self { released_bytes: self.size_bytes(), ..Self::default() };
    }

    /// For each move from the first state, the fewest further moves that reach one of the `failed` states.
    pub fn distances_of_first_moves(&self, failed: &[u32], state_count: u32) -> Vec<Option<u32>> {
        const UNREACHED: u32 = u32::MAX;
        let first_targets = &self.targets[..self.ends[0] as usize];
        if failed.is_empty() {
            return vec![None; first_targets.len()];
        }

        let (sources, starts) = self.reversed(state_count);
        let mut distances = vec![UNREACHED; state_count as usize];
        failed.iter().for_each(|state| distances[*state as usize] = 0);
        let mut queue = VecDeque::from(failed.to_vec());
        while let Some(state) = queue.pop_front() {
            let state = state as usize;
            for &source in &sources[starts[state] as usize..starts[state + 1] as usize] {
                if distances[source as usize] == UNREACHED {
                    distances[source as usize] = distances[state] + 1;
                    queue.push_back(source);
                }
            }
        }

        let distance_of =
            |target: &u32| Some(distances[*target as usize]).filter(|distance| *distance != UNREACHED);
        first_targets.iter().map(distance_of).collect()
    }

    /// The state that each move leaves, grouped by the state that it leads to, and where each group starts.
    fn reversed(&self, state_count: u32) -> (Vec<u32>, Vec<u32>) {
        let mut starts = vec![0; state_count as usize + 1];
        self.targets.iter().for_each(|target| starts[*target as usize] += 1);
        for state in 1..starts.len() {
            starts[state] += starts[state - 1];
        }

        // Each group is filled from its end, which leaves its entry in `starts` at its start.
        let mut sources = vec![0; self.targets.len()];
        let mut first = 0;
        for (source, &end) in (0..).zip(&self.ends) {
            for &target in &self.targets[first as usize..end as usize] {
                starts[target as usize] -= 1;
                sources[starts[target as usize] as usize] = source;
            }
            first = end;
        }
        (sources, starts)
    }
}
