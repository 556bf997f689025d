//! Finds which parts of which containers an iterator will give next.

use super::Part;
use super::record::Item;
use crate::heap::{DictPart, Heap, Iter, IterKind, Object, Value};

/// `enumerate` and `zip` are followed through this many levels.
const MAX_NESTING: usize = 2;
const MAX_ZIPPED: usize = 8;

pub(super) fn next_items(heap: &Heap, iterator: Value) -> Vec<Item> {
    let mut items = Vec::new();
    collect(heap, iterator, &[], &mut items);
    items
}

fn collect(heap: &Heap, iterator: Value, path: &[i64], items: &mut Vec<Item>) {
    let Object::Iterator(Iter { kind, source, position }) = *heap.get(iterator) else { return };
    let (Ok(position), true) = (usize::try_from(position), path.len() <= MAX_NESTING) else { return };
    let mut add =
        |inner: &[i64], part| items.push(Item { path: [path, inner].concat(), container: source, part });
    match kind {
        IterKind::Sequence | IterKind::Deque { .. } | IterKind::Indexed { .. } => {
            add(&[], Part::Index(position))
        }
        IterKind::Set { .. } => {
            if let Some(&(_, key)) =
                heap.set(source).table.iter().skip(position).find(|(_, key)| key.is_set())
            {
                add(&[], Part::Member(key));
            }
        }
        IterKind::Dict { part, backwards, .. } => {
            let entries = &heap.dict(source).entries;
            let entry = match backwards {
                true => entries.iter().take(position + 1).rfind(|entry| entry.key.is_set()),
                false => entries.iter().skip(position).find(|entry| entry.key.is_set()),
            };
            let Some(key) = entry.map(|entry| entry.key) else { return };
            match part {
                DictPart::Keys => add(&[], Part::Member(key)),
                DictPart::Values => add(&[], Part::Key(key)),
                DictPart::Items => {
                    add(&[0], Part::Member(key));
                    add(&[1], Part::Key(key));
                }
            }
        }
        IterKind::Enumerate => collect(heap, source, &[path, &[1]].concat(), items),
        IterKind::Zip => {
            for (index, inner) in (0..).zip((0..MAX_ZIPPED).map_while(|index| heap.item(source, index))) {
                collect(heap, inner, &[path, &[index]].concat(), items);
            }
        }
        _ => {}
    }
}
