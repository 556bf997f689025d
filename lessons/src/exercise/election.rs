//! The election exercise: which Raft nodes can win with these logs?

use super::{Dice, Mistake, enumerate, node_name};

const NODES: usize = 5;
pub const MAX_ENTRIES: usize = 7;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Election {
    /// The term of each entry in each node's log.
    pub logs: Vec<Vec<usize>>,
}

impl Election {
    pub(super) const TASK: &str = "These are the logs of a Raft cluster, with the term of each entry. Pick every node that could win the next election.";

    /// Plays a few terms of Raft, so that the logs are ones that can really occur.
    pub(super) fn generate(dice: &mut Dice) -> Self {
        loop {
            let mut election = Election { logs: vec![vec![1]; NODES] };
            for term in 1..=4 {
                let winners = election.winners();
                let leader = winners[dice.below(winners.len())];
                election.logs[leader].extend(vec![term; dice.below(4)]);
                let log = election.logs[leader].clone();
                for follower in &mut election.logs {
                    let sent = &log[..log.len() - dice.below(2)];
                    if dice.below(3) == 0 && !follower.starts_with(sent) {
                        *follower = sent.to_vec();
                    }
                }
            }
            // Picking the longest logs must not be the answer.
            let (winners, logs) = (election.winners(), &election.logs);
            let is_long_loser = |node| {
                !winners.contains(&node)
                    && winners.iter().any(|winner| logs[*winner].len() < logs[node].len())
            };
            if (0..NODES).any(is_long_loser) && logs.iter().all(|log| log.len() <= MAX_ENTRIES) {
                return election;
            }
        }
    }

    pub(super) fn facts(&self) -> Vec<String> {
        let describe = |(node, log): (usize, &Vec<usize>)| {
            format!(
                "Terms in {}'s log: {}",
                node_name(node),
                super::answer::format_numbers(log).replace(',', ", ")
            )
        };
        self.logs.iter().enumerate().map(describe).collect()
    }

    /// The term and index of a node's last entry.
    fn last(&self, node: usize) -> (usize, usize) {
        (self.logs[node].last().copied().unwrap_or(0), self.logs[node].len())
    }

    /// The nodes that would grant a candidate their vote, and those that would refuse.
    pub fn votes(&self, candidate: usize) -> (Vec<usize>, Vec<usize>) {
        (0..self.logs.len()).partition(|voter| self.last(*voter) <= self.last(candidate))
    }

    pub(super) fn winners(&self) -> Vec<usize> {
        (0..self.logs.len()).filter(|node| 2 * self.votes(*node).0.len() > self.logs.len()).collect()
    }

    pub(super) fn mark(&self, picked: &[usize]) -> Result<(), Mistake> {
        let winners = self.winners();
        let wrong =
            picked.iter().chain(&winners).find(|node| picked.contains(node) != winners.contains(node));
        let Some(&node) = wrong else { return Ok(()) };
        let (name, (term, index), (granted, refused)) = (node_name(node), self.last(node), self.votes(node));
        let reason = if winners.contains(&node) {
            format!(
                "{name} can win with the votes of {}. Its log ends with term {term} at index {index}, and none of theirs is more up to date.",
                enumerate(&granted, node_name)
            )
        } else {
            format!(
                "{name} cannot get a majority, because {} refuse. Its log ends with term {term} at index {index}. Each of theirs ends with a later term, or with that term at a higher index.",
                enumerate(&refused, node_name)
            )
        };
        Err(Mistake::new(reason, [node]))
    }
}
