//! Two replicas' Merkle trees side by side, along the path from the root to one key.

use crate::dynamo::display::view;
use crate::dynamo::merkle_tree::{MerkleTree, TREE_DEPTH};
use crate::dynamo::ring::key_ring_position;
use crate::dynamo::{Durable, DynamoLab, Key, Ring, RingRange};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, InTransition, Plain};

/// The columns in which a tree is drawn. A child that would fall outside them goes straight below its parent.
const LAST_COLUMN: u16 = 2;
const MAX_LISTED_KEYS: usize = 3;

/// A node of the tree, and its place in the picture.
struct Branch {
    range: RingRange,
    level: u8,
    column: u16,
    parent: Option<usize>,
}

pub(super) fn panel(
    cluster: &Cluster<'_, DynamoLab>,
    past: &TraceSoFar<'_>,
    ring: &Ring,
    key: &Key,
) -> Panel {
    let position = key_ring_position(key);
    let stores = view::node_storage_views(cluster);
    let owners = ring.replicas_at(position, cluster.settings.n);
    let mut replicas: Vec<_> = stores.iter().filter(|store| owners.contains(&store.id)).collect();

    // The first replica is compared with the one that a scene names, or else with the second.
    let named =
        replicas.iter().skip(1).position(|store| past.subject("peer") == Some(&*store.id.to_string()));
    if let Some(index) = named {
        replicas.swap(1, index + 1);
    }
    replicas.truncate(2);
    let ids: Vec<ActorId> = replicas.iter().map(|store| store.id).collect();
    let trees: Vec<_> =
        replicas.iter().map(|store| MerkleTree::from_entries(&store.durable.entries)).collect();

    let follows_comparison = past.subject("levels") == Some("compared");
    let depth = if follows_comparison { compared_depth(past, &ids) } else { TREE_DEPTH };
    let root = ring.token_ranges().find(|range| range.contains(position));
    let branches = root.map_or_else(Vec::new, |root| branches_towards(root, position, depth));

    let frames = replicas.iter().zip(&trees).map(|(store, tree)| Frame {
        caption: DiagramItem::new(&format!("{}'s tree", store.id), Plain),
        diagram: Diagram::Graph(draw_tree(store.durable, tree, &trees, &branches)),
    });
    Panel::new(&format!("The Merkle trees that cover key “{key}”"), Diagram::Frames(frames.collect()))
        .with_id("merkle")
        .with_subject("key", key)
        .with_subject("peer", &ids.last().map(ToString::to_string).unwrap_or_default())
        .with_subject("levels", &if follows_comparison { "compared" } else { "all" })
        .with_note(
            "Each box has a hash and the keys that it covers. Subtrees off the key's path are folded.",
            Faint,
        )
}

/// How far the two replicas have descended in the scene's period. Each comparison message carries one level.
fn compared_depth(past: &TraceSoFar<'_>, replicas: &[ActorId]) -> u8 {
    let messages = past.messages((past.scene_start().unwrap_or(Time::ZERO), past.now()));
    let comparisons = messages.iter().filter(|(message, kind)| {
        *kind == "compare" && replicas.contains(&message.from) && replicas.contains(&message.to)
    });
    comparisons.skip(1).take(usize::from(TREE_DEPTH)).count() as u8
}

/// The root, and both children of each node that covers `position`, down to `depth`.
fn branches_towards(root: RingRange, position: u32, depth: u8) -> Vec<Branch> {
    let mut branches = vec![Branch { range: root, level: 0, column: LAST_COLUMN / 2, parent: None }];
    let mut parent = 0;
    for level in 1..=depth {
        let Some(halves) = branches[parent].range.split_in_half() else { break };
        let above = branches[parent].column;
        let columns = [above.saturating_sub(1), (above + 1).min(LAST_COLUMN)];

        let next = branches.len() + usize::from(halves[1].contains(position));
        for (range, column) in halves.into_iter().zip(columns) {
            branches.push(Branch { range, level, column, parent: Some(parent) });
        }
        parent = next;
    }
    branches
}

fn draw_tree(store: &Durable, tree: &MerkleTree, both: &[MerkleTree], branches: &[Branch]) -> Graph {
    let mut graph = Graph { layout: GraphLayout::FixedGrid, ..Graph::default() };
    for (index, branch) in branches.iter().enumerate() {
        let hash = tree.node_for_range(branch.range, branch.level).hash;
        let differs = both.iter().any(|other| other.node_for_range(branch.range, branch.level).hash != hash);
        let (sign, style, word) =
            if differs { ("≠", InTransition, "differs") } else { ("=", Faint, "equal") };

        let covered = store.entries.iter().filter(|(key, _)| branch.range.contains(key_ring_position(key)));
        let covered: Vec<_> = covered.collect();
        let contents = match covered[..] {
            [(key, entry)] if branch.level == TREE_DEPTH => format!("{key}: {entry}"),
            _ if covered.len() > MAX_LISTED_KEYS => format!("{} keys", covered.len()),
            _ => join_or_fallback(covered.iter().map(|(key, _)| key), " ", "no keys"),
        };
        let place = match branch.level {
            0 => "root",
            TREE_DEPTH => "leaf",
            _ => "inner",
        };

        let heading = DiagramItem::new(&format!("{sign} {:04x}\n{contents}", hash >> 48), style);
        let heading = heading.with_words(&format!("{word} {place} level{}", branch.level));
        graph.cards.push(GraphCard::new(heading).placed_at(branch.column, branch.level.into()));
        if let Some(parent) = branch.parent {
            graph.add_edge(parent, index, DiagramItem::new("", style).bare());
        }
    }
    graph
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_level_has_one_branch_on_the_path_and_one_beside_it() {
        let branches = branches_towards(RingRange { after: 17, upto: 17 }, 1_000_000_007, TREE_DEPTH);
        assert_eq!(branches.len(), 1 + 2 * usize::from(TREE_DEPTH));

        for pair in branches[1..].chunks(2) {
            assert!(pair[0].column < pair[1].column);
            assert_ne!(pair[0].range.contains(1_000_000_007), pair[1].range.contains(1_000_000_007));
        }
    }
}
