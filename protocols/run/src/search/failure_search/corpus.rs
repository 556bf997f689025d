//! The states that earlier runs reached first, from which the search continues.

use super::novelty::Comparison;
use super::origin::BranchPoint;
use crate::sorting::SharedSort;
use sim::environment::random::KeyedRng;
use std::sync::Arc;

/// The size of the hash table that counts how many runs have reached each state feature. A collision only makes a feature look
/// more common than it is.
const FEATURE_COUNTER_SLOTS: usize = 1 << 18;
/// The maximum number of states in the corpus. It bounds memory use, because each may hold a snapshot of the simulation.
const MAX_CORPUS_ENTRIES: usize = 512;
/// A state feature counts as rare while at most this many runs have reached it.
const RARE_FEATURE_RUN_THRESHOLD: u32 = 6;
/// How many saved states are sampled at random when choosing one to continue from. The best-scoring one wins (tournament
/// selection).
const SELECTION_TOURNAMENT_SIZE: u64 = 128;
/// A state this far into its run scores a quarter as much as one at the start, because replaying and checking it cost more.
const COSTLY_DEPTH_MS: u64 = 8_000;
/// A saved state with this score is as likely to be passed over for a fresh run as to be chosen. A simple protocol soon runs out
/// of rare states, and new seeds and workloads then find more.
const FRESH_RUN_SCORE: u64 = 20 << 16;
/// The maximum number of coverage features that are stored with a saved state. The rarest are kept.
const MAX_RARE_FEATURES_PER_STATE: usize = 64;

#[derive(Clone, Copy, Default)]
struct FeatureCounter {
    /// The number of runs that have reached a state with this feature (a pattern of differences between two nodes).
    runs_reaching_feature: u32,
    last_run_reaching_feature: u32,
}

/// A position in a run, with the comparisons of states that are new to the run there.
#[derive(serde::Serialize, serde::Deserialize)]
pub(super) struct NovelStateVisit {
    pub run_position: sim::RunPosition,
    pub comparisons: Vec<Comparison>,
}

struct CorpusEntry {
    exploration_branch_point: Arc<BranchPoint>,
    /// The seed that determined the fault policy of the adversary that reached this state.
    adversary_policy_seed: u64,
    /// The state's rarest coverage features (hashes of how two nodes differ), rarest first. Rarity is measured by how many runs
    /// had reached a feature when this entry was added.
    rare_feature_hashes: Vec<u32>,
    /// How many runs have continued from here.
    times_explored_from: u32,
}

/// The states from earlier runs that are worth exploring further, as in a coverage-guided fuzzer, and a count of the runs that
/// have reached each state feature.
#[derive(Default)]
pub(super) struct ExplorationCorpus {
    feature_counters: Vec<FeatureCounter>,
    /// How many runs have yielded each whole comparison, in a hash table of the same size.
    comparison_counts: Vec<u8>,
    run_count: u32,
    entries: Vec<CorpusEntry>,
}

impl ExplorationCorpus {
    /// Scores how promising a saved state is as the start of another run. The score is high if the state has many features
    /// (patterns of differences between nodes) that few runs have reached. It falls with each run that continues from the state.
    fn rarity_score(&self, entry: &CorpusEntry) -> u64 {
        let rarity = |feature: &u32| {
            (1 << 24)
                / u64::from(
                    self.feature_counters[counter_slot_for_feature(*feature)].runs_reaching_feature
                        + entry.times_explored_from,
                )
                .pow(2)
                .max(1)
        };
        let depth_in_quarters = entry.exploration_branch_point.at.at.0 / 1_000_000 * 4 / COSTLY_DEPTH_MS;
        entry.rare_feature_hashes.iter().map(rarity).sum::<u64>()
            / (entry.rare_feature_hashes.len() as u64).isqrt().max(1)
            / (1 + depth_in_quarters.pow(2) / 16).pow(2)
    }

    /// Adds a finished run's results to the corpus. It counts the coverage features in `visits`, and saves the states that have
    /// rare ones so that later runs can continue from them. `branch_point_at` builds the branch point for a given position in
    /// that run.
    pub fn record_explored_run(
        &mut self,
        visits: Vec<NovelStateVisit>,
        adversary_policy_seed: u64,
        branch_point_at: impl Fn(sim::RunPosition) -> Arc<BranchPoint>,
    ) {
        self.feature_counters.resize(FEATURE_COUNTER_SLOTS, FeatureCounter::default());
        self.run_count += 1;
        self.comparison_counts.resize(FEATURE_COUNTER_SLOTS, 0);
        for NovelStateVisit { run_position, comparisons } in visits {
            let mut novelty_feature_hashes = Vec::new();
            for comparison in comparisons {
                // The features of a common comparison are common too, and there are hundreds of them.
                let count = &mut self.comparison_counts[counter_slot_for_feature(comparison.hash())];
                *count = count.saturating_add(1);
                if u32::from(*count) <= 4 * RARE_FEATURE_RUN_THRESHOLD {
                    comparison.add_features(&mut novelty_feature_hashes);
                }
            }
            novelty_feature_hashes.retain(|feature| {
                let counter = &mut self.feature_counters[counter_slot_for_feature(*feature)];
                let is_new_to_run = std::mem::replace(&mut counter.last_run_reaching_feature, self.run_count)
                    != self.run_count;
                counter.runs_reaching_feature += u32::from(is_new_to_run);
                is_new_to_run && counter.runs_reaching_feature <= RARE_FEATURE_RUN_THRESHOLD
            });
            if !novelty_feature_hashes.is_empty() {
                novelty_feature_hashes.sort_by_key(|feature| {
                    self.feature_counters[counter_slot_for_feature(*feature)].runs_reaching_feature
                });
                novelty_feature_hashes.truncate(MAX_RARE_FEATURES_PER_STATE);
                novelty_feature_hashes.shrink_to_fit();
                self.entries.push(CorpusEntry {
                    exploration_branch_point: branch_point_at(run_position),
                    adversary_policy_seed,
                    rare_feature_hashes: novelty_feature_hashes,
                    times_explored_from: 0,
                });
            }
        }
        if self.entries.len() > MAX_CORPUS_ENTRIES {
            let mut entries = std::mem::take(&mut self.entries);
            entries.order_by(|entry| std::cmp::Reverse(self.rarity_score(entry)));
            entries.truncate(MAX_CORPUS_ENTRIES * 3 / 4);
            self.entries = entries;
        }
    }

    /// Picks a promising saved state from which to continue, or returns `None` if a fresh run is preferable. The result is
    /// the state's branch point and the seed that determined the behaviour of the adversary that reached it.
    pub fn choose_state_to_explore(&mut self, draw: &mut KeyedRng) -> Option<(Arc<BranchPoint>, u64)> {
        let count = self.entries.len() as u64;
        let sample = (0..count.min(SELECTION_TOURNAMENT_SIZE)).map(|_| draw.random_below(count) as usize);
        let best = sample.max_by_key(|at| self.rarity_score(&self.entries[*at]))?;
        if draw.random_below(FRESH_RUN_SCORE + self.rarity_score(&self.entries[best])) < FRESH_RUN_SCORE {
            return None;
        }
        let entry = &mut self.entries[best];
        entry.times_explored_from += 1;
        Some((Arc::clone(&entry.exploration_branch_point), entry.adversary_policy_seed))
    }
}

fn counter_slot_for_feature(feature: u32) -> usize {
    feature as usize % FEATURE_COUNTER_SLOTS
}
