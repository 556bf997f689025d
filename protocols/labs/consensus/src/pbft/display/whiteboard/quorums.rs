//! The votes for each request at one sequence number, with its quorum outlined, above what the honest replicas executed.

use super::{RecentFacts, RequestColours, is_byzantine_at};
use crate::pbft::{Actor, Digest, Fact, Pbft, Replica, SequenceNumber, View, Vote};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Pending, Plain, Violation};

/// The maximum number of requests that get a row of votes.
const MAX_SHOWN_CANDIDATES: usize = 3;

/// The replicas that have signed a pre-prepare, a prepare or a commit for each request in each view.
type Voters = SortedMap<(View, Digest), SortedSet<ActorId>>;

pub(super) struct QuorumFigure<'a> {
    pub cluster: &'a Cluster<'a, Pbft>,
    pub past: &'a TraceSoFar<'a>,
    pub facts: &'a RecentFacts<'a>,
    pub colours: &'a RequestColours,
    pub number: SequenceNumber,
}

/// If only one of two requests has a quorum, returns members of that quorum whose votes would complete the other's.
fn needed_voters(first: &SortedSet<ActorId>, second: &SortedSet<ActorId>, quorum: usize) -> Vec<ActorId> {
    let (winner, loser) = if first.len() >= second.len() { (first, second) } else { (second, first) };
    if winner.len() < quorum {
        return Vec::new();
    }

    let others = Vec::from_iter(winner.iter().copied().filter(|id| !loser.contains(id)));
    others.into_iter().rev().take(quorum.saturating_sub(loser.len())).collect()
}

/// The vote that the request with this `label` needs from `replica` and cannot get.
fn refusal_cell(replica: ActorId, label: &str) -> DiagramItem {
    let tooltip =
        format!("A quorum for “{label}” needs a replica such as {replica}, which has already voted.");
    DiagramItem::new(&format!("{label}?\nrefuses"), Pending).with_words("overlap").tooltip(&tooltip)
}

impl QuorumFigure<'_> {
    pub fn panel(&self) -> Panel {
        let settings = self.cluster.settings;
        let replicas = Vec::from_iter(settings.replica_ids());
        let quorum = usize::from(settings.quorum_size());
        let byzantine = SortedSet::from_iter(settings.replica_ids().filter(|id| self.was_byzantine(*id)));

        let headings = replicas.iter().map(ToString::to_string).chain(["result".to_owned()]);
        let mut grid = Grid::with_columns("", headings);

        let mut candidates = Vec::from_iter(self.voters());
        candidates.sort_by_key(|((view, digest), _)| (*view, self.colours.rank(*digest)));
        candidates.drain(..candidates.len().saturating_sub(MAX_SHOWN_CANDIDATES));
        let has_several_views = candidates.windows(2).any(|pair| pair[0].0.0 != pair[1].0.0);

        let detail = self.past.subject("show").filter(|detail| ["votes", "overlap"].contains(detail));
        let needed = match (detail, &candidates[..]) {
            (Some("overlap"), [(_, first), (_, second)]) if !has_several_views => {
                needed_voters(first, second, quorum)
            }
            _ => Vec::new(),
        };

        let kinds = replicas.iter().map(|id| {
            let supported = candidates.iter().filter(|(_, voters)| voters.contains(id));
            let quorum_count = supported.filter(|(_, voters)| voters.len() >= quorum).count();
            self.replica_cell(*id, byzantine.contains(id), quorum_count == 2 && !has_several_views)
        });
        grid.push_row(DiagramItem::new("replica", Faint), kinds);

        let mut outlines = Vec::new();
        for (row, ((view, digest), voters)) in candidates.iter().enumerate() {
            let label = self.label(*digest);
            let style = self.colours.style(*digest);
            let group = format!("row{row}");
            let cell = |id: &ActorId| {
                let is_needed = needed.contains(id);
                if !voters.contains(id) {
                    return is_needed.then(|| refusal_cell(*id, &label));
                }

                let kind = if byzantine.contains(id) { "Byzantine" } else { "honest" };
                let overlap = if is_needed { "overlap" } else { "" };
                let tooltip = format!("{id} voted for “{label}” in view {view}.");
                let vote = DiagramItem::new(&label, style).tooltip(&tooltip);
                Some(vote.with_words(&format!("vote {kind} {group} {overlap}")))
            };

            let count = replicas.iter().filter(|id| voters.contains(id)).count();
            let votes = pluralize(count as u64, "vote");
            let result = match count >= quorum {
                true => DiagramItem::new(&format!("{votes}\na quorum"), style).bare(),
                false => DiagramItem::new(&format!("{votes}\n{quorum} needed"), Plain).bare(),
            };
            let remark = if has_several_views { format!("\nview {view}") } else { String::new() };
            let heading = DiagramItem::new(&format!("for {label}{remark}"), style);
            grid.push_row(heading, replicas.iter().map(cell).chain([Some(result)]));

            if count >= quorum {
                outlines.push((group, DiagramItem::new("", style)));
            }
        }
        if detail != Some("votes") {
            grid.push_row(DiagramItem::new("executes", Plain), self.execution_cells(&replicas, &byzantine));
        }

        let title = format!("Votes for sequence number {}", self.number);
        let mut panel = Panel::new(&title, Diagram::Grid(grid))
            .with_id("quorums")
            .with_subject("number", &self.number)
            .with_subject("show", &detail.unwrap_or("executions"));
        if !needed.is_empty() {
            let size = replicas.len();
            let shared = (2 * quorum).saturating_sub(size);
            let note = format!(
                "Two quorums of {quorum} among {size} replicas share at least {quorum} + {quorum} − {size} = {shared}."
            );
            panel = panel.with_note(&note, Plain);
        }
        for (group, label) in outlines {
            panel.add_outline(&group, label);
        }
        panel
    }

    /// Whether a replica was Byzantine when the voting on this sequence number began or ended.
    fn was_byzantine(&self, replica: ActorId) -> bool {
        let is_about_number = |fact: &Fact| match fact {
            Fact::PrePrepared { number, .. } | Fact::Prepared { number, .. } => *number == self.number,
            _ => false,
        };
        let mut times = self.facts.iter().filter(|(.., fact)| is_about_number(fact)).map(|(at, ..)| *at);
        let last = times.next().unwrap_or(self.past.now());
        let first = times.next_back().unwrap_or(last);

        [first, last].into_iter().any(|at| is_byzantine_at(self.past, replica, at))
    }

    fn replica_cell(&self, replica: ActorId, is_byzantine: bool, is_in_both_quorums: bool) -> DiagramItem {
        let mut cell = match self.cluster.actor_state(replica) {
            _ if is_byzantine => DiagramItem::new("Byzantine", InTransition),
            None => DiagramItem::new("down", Down),
            Some(_) => DiagramItem::new("honest", Plain).bare(),
        };
        if is_in_both_quorums {
            cell.text.push_str("\nin both");
            cell = cell.with_words("quorums").tooltip(&format!("{replica} is in both quorums."));
        }
        cell.selecting(replica)
    }

    /// Collects the signed votes that any replica holds. A Byzantine replica's own records would not show its second vote.
    fn voters(&self) -> Voters {
        let mut voters = Voters::new();
        for (_, replica, disk) in self.cluster.nodes_with_disks(Actor::replica) {
            let durable = replica.map_or(disk, Replica::durable_state);
            let mut votes: Vec<&Vote> = Vec::from_iter(durable.accepted.get(&self.number));
            if let Some(certificate) = durable.prepared.get(&self.number) {
                votes.push(&certificate.pre_prepare);
                votes.extend(certificate.prepares.iter());
            }
            if let Some(slot) = replica.and_then(|replica| replica.votes_by_slot().get(&self.number)) {
                votes.extend(slot.prepares.values().chain(slot.commits.values()));
            }

            for vote in votes {
                voters.entry((vote.view, vote.digest)).or_default().insert(vote.by);
            }
        }

        // The replicas discard their votes at a checkpoint, but the trace still says who prepared what.
        for (_, replica, fact) in self.facts {
            if let Fact::Prepared { view, number, digest, .. } = fact
                && *number == self.number
            {
                let primary = self.cluster.settings.primary(*view);
                voters.entry((*view, *digest)).or_default().extend([*replica, primary]);
            }
        }
        voters
    }

    fn label(&self, digest: Digest) -> String {
        if digest == Digest::NULL {
            return "null".to_owned();
        }

        let stored = self.cluster.nodes_with_disks(Actor::replica).find_map(|(_, replica, disk)| {
            Some(replica.map_or(disk, Replica::durable_state).request_with_digest(digest)?.short_label())
        });
        let reported = || {
            self.facts.iter().find_map(|(.., fact)| match fact {
                Fact::Prepared { digest: other, text, .. } if *other == digest => Some(Arc::clone(text)),
                _ => None,
            })
        };
        stored.or_else(reported).map_or_else(|| digest.to_string(), |label| label.to_string())
    }

    /// What each honest replica executed, and then whether they agree.
    fn execution_cells(
        &self,
        replicas: &[ActorId],
        byzantine: &SortedSet<ActorId>,
    ) -> Vec<Option<DiagramItem>> {
        let execution = |replica: &ActorId| {
            let mut own = self.facts.iter().filter(|(_, actor, _)| actor == replica);
            let executed = own.find_map(|(.., fact)| match fact {
                Fact::Executed { number, digest, .. } if *number == self.number => Some(*digest),
                _ => None,
            });
            executed.filter(|_| !byzantine.contains(replica))
        };
        let digests = Vec::from_iter(replicas.iter().map(execution));

        let verdict = match SortedSet::from_iter(digests.iter().flatten()).len() {
            0 => None,
            1 => Some(DiagramItem::new("agree", Plain).bare().with_icon(ItemIcon::Yes)),
            _ => Some(DiagramItem::new("disagree", Violation)),
        };
        let cell = |digest: Digest| {
            DiagramItem::new(&self.label(digest), self.colours.style(digest)).with_words("executed")
        };
        digests.iter().map(|digest| digest.map(cell)).chain([verdict]).collect()
    }
}
