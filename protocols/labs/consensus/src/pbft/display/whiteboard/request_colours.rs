//! Gives a colour to each of the requests that compete for a sequence number.

use super::RecentFacts;
use crate::pbft::{Actor, Digest, Fact, Pbft, Replica, SequenceNumber};
use sim::prelude::drawing::*;

/// The order in which a message diagram hands out its colours, so that a request has the same one in both figures.
const SERIES: [u8; 6] = [1, 4, 2, 3, 0, 5];

/// The requests from one sequence number on, in the order in which their primary proposed them.
pub(super) struct RequestColours(Vec<Digest>);

impl RequestColours {
    pub fn new(cluster: &Cluster<'_, Pbft>, facts: &RecentFacts<'_>, first: SequenceNumber) -> Self {
        let is_primary = |replica: ActorId, view| cluster.settings.primary(view) == replica;

        let mut proposals = SortedSet::new();
        for (id, replica, disk) in cluster.nodes_with_disks(Actor::replica) {
            let accepted = replica.map_or(disk, Replica::durable_state).accepted.range(first..);
            proposals
                .extend(accepted.map(|(number, vote)| (!is_primary(id, vote.view), *number, vote.digest)));
        }
        for (_, id, fact) in facts {
            if let Fact::Prepared { view, number, digest, .. } = fact
                && *number >= first
            {
                proposals.insert((!is_primary(*id, *view), *number, *digest));
            }
        }

        let mut seen = SortedSet::new();
        Self(proposals.into_iter().map(|(.., digest)| digest).filter(|digest| seen.insert(*digest)).collect())
    }

    /// The request's position in the order. Requests that nobody has accepted come last.
    pub fn rank(&self, digest: Digest) -> usize {
        self.0.iter().position(|other| *other == digest).unwrap_or(self.0.len())
    }

    /// The colour of the request with this label, if a replica still has that request.
    pub fn style_of_label(&self, cluster: &Cluster<'_, Pbft>, label: &str) -> Option<ItemStyle> {
        let has_label = |digest: &&Digest| {
            cluster.nodes_with_disks(Actor::replica).any(|(_, replica, disk)| {
                let request = replica.map_or(disk, Replica::durable_state).request_with_digest(**digest);
                request.is_some_and(|request| &*request.short_label() == label)
            })
        };
        self.0.iter().find(has_label).map(|digest| self.style(*digest))
    }

    pub fn style(&self, digest: Digest) -> ItemStyle {
        ItemStyle::SeriesColour(SERIES[self.rank(digest) % SERIES.len()])
    }
}
