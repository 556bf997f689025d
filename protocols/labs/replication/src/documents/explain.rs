//! Records which rules of the lab's card apply to a change, with the values that they compare.

use super::change::MAX_DEVICES;
use super::replica::DocumentSnapshot;
use super::{Change, ChangeId, ChildSide, Context, Document, Edit, Replica, VersionVector};
use sim::ActorId;
use sim::kit::join_as_prose_list;

/// Names the changes that are in `all` and not in `have`, or returns `None` if there are none.
pub(super) fn list_missing_changes(all: &VersionVector, have: &VersionVector) -> Option<String> {
    let ranges = (1..).take(MAX_DEVICES).map(ActorId::node).filter_map(|author| {
        let [first, last] =
            [have.sequence_of(author) + 1, all.sequence_of(author)].map(|it| ChangeId::new(author, it));
        (first <= last).then(|| if first == last { first.to_string() } else { format!("{first} to {last}") })
    });
    match all.count_changes_not_in(have) {
        0 => None,
        1 => Some(format!("change {}", join_as_prose_list(ranges))),
        _ => Some(format!("changes {}", join_as_prose_list(ranges))),
    }
}

/// Names the items and tags that `stale` shows, and that a device with `document` and `have` has removed without a trace.
fn list_forgotten(stale: &Document, document: &Document, have: &VersionVector) -> Option<String> {
    let items = stale.list.visible_items().into_iter();
    let items = items.filter(|(id, _)| have.contains(*id) && document.list.get(*id).is_none());
    let tags = stale.tags().filter(|tag| {
        document.tag_addition_ids(tag).is_empty()
            && stale.tag_addition_ids(tag).iter().all(|id| have.contains(*id))
    });
    let names =
        items.map(|(_, it)| format!("“{}”", it.text)).chain(tags.map(|tag| format!("the tag “{tag}”")));
    Some(join_as_prose_list(names)).filter(|list| !list.is_empty())
}

/// Describes a merge that keeps everything that is in either copy.
pub(super) fn describe_union(own: &Replica, from: ActorId, theirs: &DocumentSnapshot) -> String {
    let restored = list_forgotten(&theirs.document, &own.document, &own.have)
        .map(|it| format!("restores {it}, although it had applied the deletion"));
    let kept = list_forgotten(&own.document, &theirs.document, &theirs.have)
        .map(|it| format!("keeps {it}, although {from} had applied the deletion"));
    match restored.or(kept) {
        Some(lapse) => format!("merges {from}'s copy and {lapse}, because no tombstone records that"),
        None => format!("merges {from}'s copy, keeping every item that is in either copy"),
    }
}

/// Records, for display to the user, why a device applies (`applies_now`) or buffers another device's `change`. `applied_changes`
/// is the receiving device's version vector.
pub(super) fn explain_delivery(
    applied_changes: &VersionVector,
    change: &Change,
    applies_now: bool,
    context: &mut Context<'_>,
) {
    context.rule("deliver", || {
        let missing = list_missing_changes(&change.seen, applied_changes);
        let author = change.id.device();
        let change = format!("change {} (“{}”)", change.id, change.edit.label());
        let (verb, link) = if applies_now { ("applies", "although") } else { ("buffers", "because") };
        match missing {
            Some(missing) => format!("{verb} {change}, {link} it lacks {missing}, which {author} had seen"),
            None => format!("{verb} {change}, because it has every change that the author had seen"),
        }
    });
    context.concerns(&(change.id, &change.edit));
}

/// Records an explanation for the user of how `change` is about to be merged into `document`: which CRDT rule applies, and the
/// result. It does not modify the document.
pub(super) fn explain_merge(document: &Document, change: &Change, context: &mut Context<'_>) {
    let (potholes, is_author) = (context.settings().potholes, change.id.device() == context.me());
    if potholes.expire_tombstones
        && let Edit::Insert { text, spot, .. } = &change.edit
        && spot.parent.is_some_and(|id| document.list.get(id).is_none())
    {
        let author = change.id.device();
        context.rule("collect", || {
            let reason = format!("whose tombstone it discarded by age while {author} could still use it");
            format!("inserts “{text}” at the root instead of under its parent, {reason}")
        });
        context.concerns(&(change.id, &change.edit));
        return;
    }
    let clock = if potholes.winner_by_wall_clock { "wall-clock" } else { "Lamport" };
    let rule = match change.edit {
        Edit::Insert { .. } | Edit::Delete { .. } => "list",
        Edit::Put { .. } => "register",
        Edit::Tag { .. } | Edit::Untag { .. } => "set",
        Edit::Count { .. } => "counter",
    };
    context.rule(rule, || match &change.edit {
        Edit::Insert { text, spot, .. } => {
            let side = if spot.side == ChildSide::Left { "left" } else { "right" };
            let parent = match spot.parent.map(|id| document.list.get(id)) {
                None => "the root".to_owned(),
                Some(None) => {
                    return format!("inserts “{text}” at the root, because it lacks the item's parent");
                }
                Some(Some(item)) => match item.first_deleting_change() {
                    None => format!("“{}”", item.text),
                    Some(_) => format!("the tombstone “{}”", item.text),
                },
            };
            let order = if spot.newest_first {
                &format!("newest first (its timestamp is {})", change.time)
            } else {
                "by device"
            };
            let origin = if is_author { "its user's " } else { "" };
            format!("inserts {origin}“{text}” as a {side} child of {parent}, ordering siblings {order}")
        }
        Edit::Delete { item, text } if document.list.get(*item).is_some() => {
            format!("turns “{text}” into a tombstone")
        }
        Edit::Delete { text, .. } => format!("cannot delete “{text}”, because it does not have that item"),
        Edit::Put { key, value, stamp } => match document.map.get(key) {
            Some(old) => {
                let winner = if (old.stamp, old.id) > (*stamp, change.id) { &old.value } else { value };
                let is_undone = (old.stamp, old.id) > (*stamp, change.id) && change.seen.contains(old.id);
                let lapse =
                    if is_undone { &format!(", although {value} was written to replace it") } else { "" };
                let show = |stamp: u64| {
                    if potholes.winner_by_wall_clock {
                        sim::Time(stamp).to_string()
                    } else {
                        stamp.to_string()
                    }
                };
                let compared = format!("{value} ({}) and {} ({})", show(*stamp), old.value, show(old.stamp));
                format!("keeps {key} = {winner} after comparing the {clock} timestamps of {compared}{lapse}")
            }
            None => format!("sets {key} = {value}, because the key has no value yet"),
        },
        Edit::Tag { tag } => format!("adds the tag “{tag}” with the unique ID {}", change.id),
        Edit::Untag { tag, marks } => {
            match document.tag_addition_ids(tag).iter().find(|id| !marks.contains(id)) {
                Some(id) => {
                    format!("keeps the tag “{tag}”, because the removal had not observed addition {id}")
                }
                None => format!("removes the tag “{tag}”, because the removal had observed every addition"),
            }
        }
        Edit::Count { by } => format!("adds {by} to {}'s entry in the counter", change.id.device()),
    });
    context.concerns(&(change.id, &change.edit));
}
