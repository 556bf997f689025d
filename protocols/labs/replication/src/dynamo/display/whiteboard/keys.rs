//! What every node stores for each key, with the stale copies pointed out.

use crate::dynamo::display::view;
use crate::dynamo::{DynamoLab, Key, VersionSet};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Plain};

const MAX_KEYS: usize = 8;

pub(super) fn panel(cluster: &Cluster<'_, DynamoLab>) -> Panel {
    let stores = view::node_storage_views(cluster);
    let keys: Vec<Key> = view::stored_keys(&stores).into_iter().take(MAX_KEYS).collect();

    // A copy is stale if it differs from the merge of all copies.
    let merge_copies = |key: &Key| {
        let mut merged = VersionSet::default();
        for entry in stores.iter().filter_map(|store| store.durable.entries.get(key)) {
            merged.merge(entry, cluster.settings.conflicts);
        }
        merged
    };
    let newest: Vec<VersionSet> = keys.iter().map(merge_copies).collect();

    let mut grid = Grid::with_columns("key", &keys);
    for store in &stores {
        let cell = |(key, newest): (&Key, &VersionSet)| {
            let own = store.durable.entries.get(key);
            match (own, store.durable.hints_for_key(key).next()) {
                (Some(entry), _) if entry.is_deleted() => DiagramItem::new("tombstone", Faint),
                (Some(entry), _) if entry.has_same_versions(newest) => {
                    DiagramItem::new(&entry.to_string(), Plain)
                }
                (Some(entry), _) => DiagramItem::new(&format!("{entry}\nstale"), InTransition),
                (None, Some((owner, entry))) => {
                    DiagramItem::new(&format!("{entry}\nhint for {owner}"), ItemStyle::Pending)
                }
                (None, None) => DiagramItem::new("nothing", Faint).bare(),
            }
        };
        let heading = match cluster.actor_state(store.id) {
            Some(_) => DiagramItem::new(&store.id.to_string(), Plain),
            None => DiagramItem::new(&format!("{}, down", store.id), Down),
        };
        let cells = keys.iter().zip(&newest).map(cell).map(|item| item.with_words("copy"));
        grid.push_row(heading.selecting(store.id), cells);
    }
    Panel::new("What each node stores", Diagram::Grid(grid)).with_id("keys")
}
