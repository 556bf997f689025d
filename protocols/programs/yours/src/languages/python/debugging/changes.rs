//! Finds the step and the line at which a handler last changed a value, for the value's history.

use super::disk_search::writes_to;
use super::handler::Handler;
use super::parts::{Link, follow};
use super::provenance::DISK_CALLS;
use python::trace::{Part, Place, Trace};
use python::{Machine, Value, View};
use sim::debug::{Key, Path};

/// The number of a value's nested objects that are compared to find those that changed.
const MAX_COMPARED_OBJECTS: usize = 10_000;

/// The last step that changed each path within `self`, and its line.
pub(super) fn in_state(handler: &Handler, paths: &[Path]) -> Vec<Option<(u32, u32)>> {
    let (before, (after, _)) = (&handler.node.machine, handler.run());
    let (old, new) = (handler.node.instance, after.global("potholes", "_node").unwrap_or(Value::None));
    let places = Vec::from_iter(paths.iter().map(|path| changed_places((before, old), (&after, new), path)));
    let mut writes = Trace::last_changes(&places.concat(), &|probe| handler.replay(probe)).into_iter();
    places.iter().map(|places| writes.by_ref().take(places.len()).flatten().max()).collect()
}

/// The places through which the value at `path` can have changed.
fn changed_places(
    (before, old): (&Machine, Value),
    (after, new): (&Machine, Value),
    path: &[Key],
) -> Vec<Place> {
    let (old_links, new_links) = (follow(before, old, path), follow(after, new, path));
    let shared = old_links.iter().zip(&new_links).take_while(|(old, new)| old.value == new.value).count();
    let place = |machine, link: &Link| Place::of(machine, link.container, &link.part);
    match (old_links.get(shared), &new_links[shared..]) {
        (None, []) if shared < path.len() => Vec::new(),
        (None, []) => changed_objects(before, after, new_links.last().map_or(new, |link| link.value)),
        (Some(removed), []) => Vec::from_iter(place(before, removed)),
        (_, replaced) => {
            // A change to another part of an enclosing object does not count.
            let is_enclosing = |index| shared + index + 1 < path.len();
            let places = replaced.iter().enumerate().filter_map(|(index, link)| {
                place(after, link).map(|place| if is_enclosing(index) { place.shallow() } else { place })
            });
            places.collect()
        }
    }
}

/// The nearest containers and attributes within `root` whose contents differ.
fn changed_objects(before: &Machine, after: &Machine, root: Value) -> Vec<Place> {
    let (mut objects, mut changed) = (vec![root], Vec::new());
    let mut has_changed = |place: Place| {
        let differs = before.read(&place) != after.read(&place);
        // An alias or a cycle leads to a place again.
        if differs && !changed.contains(&place) {
            changed.push(place);
        }
        differs
    };
    for index in 0..MAX_COMPARED_OBJECTS {
        let Some(&object) = objects.get(index) else { break };
        // An instance has no contents of its own.
        let view = after.view(object);
        if !matches!(view, View::Instance { .. }) && has_changed(Place::contents(object)) {
            continue;
        }
        let parts = match view {
            View::List(items) | View::Tuple(items) => items.to_vec(),
            View::Deque(items) => items,
            View::Dict(entries) => entries.into_iter().map(|(_, value)| value).collect(),
            View::Instance { fields, .. } => {
                let place = |name: &str| Place::of(after, object, &Part::Attribute(name.into()));
                let unchanged =
                    fields.into_iter().filter(|(name, _)| !place(name).is_some_and(&mut has_changed));
                unchanged.map(|(_, value)| value).collect()
            }
            _ => continue,
        };
        let room = MAX_COMPARED_OBJECTS - objects.len();
        let is_object =
            |part: &Value| matches!(part, Value::Object(_)) && after.as_exact_str(*part).is_none();
        objects.extend(parts.into_iter().filter(is_object).take(room));
    }
    changed
}

/// The last step that wrote each path on the disk, and its line.
pub(super) fn on_disk(handler: &Handler, paths: &[Path]) -> Vec<Option<(u32, u32)>> {
    let (_, effects) = handler.run();
    let last_write = |path: &Path| {
        // An item that is gone was removed by the last write to its key.
        let last_to = |path| writes_to(path, &handler.disk, &effects).pop();
        let write = last_to(path).or_else(|| last_to(path.get(..1)?))?;
        let trace = handler.trace()?;
        let mut calls = trace.host_calls.iter().filter(|call| DISK_CALLS.contains(&&*call.name));
        let step = calls.nth((write.number - handler.disk.write_count()) as usize)?.step?;
        Some((step, trace.steps[step as usize].line))
    };
    paths.iter().map(last_write).collect()
}
