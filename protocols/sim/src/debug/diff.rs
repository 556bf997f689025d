//! Finds where two trees differ.

use super::{Key, Path, Tree};
use std::collections::BTreeMap;

/// The paths of the deepest parts that differ, were added or were removed, up to `max` of them. Items are compared by position and
/// entries by key. The parts of `new` come in order, each container's removed parts after its others. A set that lost
/// a member differs as a whole.
pub fn changed_paths(old: &Tree, new: &Tree, max: usize) -> Vec<Path> {
    let mut diff = Diff { path: Path::new(), found: Vec::new(), max };
    diff.compare(old, new);
    diff.found
}

struct Diff {
    path: Path,
    found: Vec<Path>,
    max: usize,
}

impl Diff {
    fn compare(&mut self, old: &Tree, new: &Tree) {
        match (old, new) {
            _ if old.is_same_as(new) => {}
            (Tree::List(old), Tree::List(new)) => {
                for index in 0..old.len().max(new.len()) {
                    self.compare_part(|| Key::Index(index as u64), old.get(index), new.get(index));
                }
            }
            (Tree::Set(old), Tree::Set(new)) => self.compare_members(old, new),
            (Tree::Map(old), Tree::Map(new)) => self.compare_entries(old, new),
            (Tree::Record { name: old_name, fields: old }, Tree::Record { name, fields: new })
                if old_name == name =>
            {
                self.compare_entries(old, new);
            }
            _ => self.report(),
        }
    }

    fn compare_members(&mut self, old: &[Tree], new: &[Tree]) {
        let mut unmatched = old.iter().peekable();
        let mut is_new =
            |member: &Tree| unmatched.next_if(|old| old.is_same_as(member) || *old == member).is_none();
        let added = Vec::from_iter((0..).zip(new).filter(|(_, member)| is_new(member)));
        if unmatched.next().is_some() {
            return self.report();
        }
        for (index, member) in added {
            self.compare_part(|| Key::Index(index), None, Some(member));
        }
    }

    fn compare_entries(&mut self, old: &[(Key, Tree)], new: &[(Key, Tree)]) {
        let aligned = old.iter().zip(new).take_while(|(old, new)| old.0 == new.0).count();
        let mut others = BTreeMap::new();
        for (key, part) in &old[aligned..] {
            others.insert(key, part);
        }
        for (index, (key, part)) in new.iter().enumerate() {
            let before = if index < aligned { Some(&old[index].1) } else { others.remove(key) };
            self.compare_part(|| key.clone(), before, Some(part));
        }
        for (key, part) in others {
            self.compare_part(|| key.clone(), Some(part), None);
        }
    }

    fn compare_part(&mut self, key: impl FnOnce() -> Key, old: Option<&Tree>, new: Option<&Tree>) {
        let both = old.zip(new);
        if self.found.len() >= self.max || both.is_some_and(|(old, new)| old.is_same_as(new)) {
            return;
        }
        self.path.push(key());
        match both {
            Some((old, new)) => self.compare(old, new),
            None => self.report(),
        }
        self.path.pop();
    }

    fn report(&mut self) {
        if self.found.len() < self.max {
            self.found.push(self.path.clone());
        }
    }
}
