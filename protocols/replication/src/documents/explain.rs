//! Records which rules of the lab's card apply to a change, with the values that they compare.

use super::{Change, ChildSide, Context, Document, Edit, VersionVector};
use sim::kit::pluralize;

/// Records, for display to the user, why a device applies (`applies_now`) or buffers another device's `change`. `applied_changes`
/// is the receiving device's version vector.
pub(super) fn explain_delivery(
    applied_changes: &VersionVector,
    change: &Change,
    applies_now: bool,
    context: &mut Context<'_>,
) {
    context.rule("deliver", || {
        let missing = change.seen.count_changes_not_in(applied_changes);
        let change = format!("change {} (“{}”)", change.id, change.edit.label());
        let lacks = format!("it lacks {} that the author had seen", pluralize(missing, "change"));
        match (applies_now, missing) {
            (true, 0) => format!("applies {change}, because it has every change that the author had seen"),
            (true, _) => format!("applies {change}, although {lacks}"),
            (false, _) => format!("buffers {change}, because {lacks}"),
        }
    });
}

/// Records an explanation for the user of how `change` is about to be merged into `document`: which CRDT rule applies, and the
/// result. It does not modify the document.
pub(super) fn explain_merge(document: &Document, change: &Change, context: &mut Context<'_>) {
    let rule = match change.edit {
        Edit::Insert { .. } | Edit::Delete { .. } => "list",
        Edit::Put { .. } => "register",
        Edit::Tag { .. } | Edit::Untag { .. } => "set",
        Edit::Count { .. } => "counter",
    };
    let clock = if context.settings().potholes.winner_by_wall_clock { "wall-clock" } else { "Lamport" };
    context.rule(rule, || match &change.edit {
        Edit::Insert { text, spot, .. } => {
            let side = if spot.side == ChildSide::Left { "left" } else { "right" };
            let parent = spot.parent.and_then(|id| document.list.get(id));
            let root = if spot.parent.is_some() { "the root, because it lacks the item's parent" } else { "the root" };
 let parent = parent.map_or_else(|| root.to_owned(), |item| {
                let kind = if item.visible_text().is_some() { "" } else { "the tombstone " };
                format!("{kind}“{}”", item.text)
            });
            let order = if spot.newest_first { "newest first" } else { "by device" };
            format!("inserts “{text}” as a {side} child of {parent}, ordering siblings {order}")
        }
        Edit::Delete { item, text } if document.list.get(*item).is_some() => format!("turns “{text}” into a tombstone"),
        Edit::Delete { text, .. } => format!("cannot delete “{text}”, because it does not have that item"),
        Edit::Put { key, value, stamp } => match document.map.get(key) {
            Some(old) => {
                let winner = if (old.stamp, old.id) > (*stamp, change.id) { &old.value } else { value };
                // A wall-clock timestamp is shown relative to the start of the run.
                let [stamp, old_stamp] = [*stamp, old.stamp].map(|stamp| sim::Time(stamp).signed_nanos());
                format!("keeps {key} = {winner} after comparing the {clock} timestamps of {value} ({stamp}) and {} ({old_stamp})", old.value)
            }
            None => format!("sets {key} = {value}, because the key has no value yet"),
        },
        Edit::Tag { tag } => format!("adds the tag “{tag}” with the unique ID {}", change.id),
        Edit::Untag { tag, marks } => match document.tag_addition_ids(tag).iter().find(|id| !marks.contains(id)) {
            Some(id) => format!("keeps the tag “{tag}”, because the removal had not observed addition {id}"),
            None => format!("removes the tag “{tag}”, because the removal had observed every addition"),
        },
        Edit::Count { by } => format!("adds {by} to {}'s entry in the counter", change.id.device()),
    });
}
