//! The variables that closures in a program's constants have captured.
//!
//! All nodes of all runs of a program share them: what one wrote there the others would read, past the network and past time
//! travel. So each event finds them as they were when the program was read. To mark them read-only would not do: Rhai lets a
//! new key into such a map, and refuses `get` on such a list.

use rhai::{Dynamic, FnPtr};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Each variable, and its first value.
type Variables = Vec<(Dynamic, Dynamic)>;

/// Nothing for most programs, whose events then need not wait for each other.
pub struct Captured(Option<Mutex<Variables>>);

impl Captured {
    pub fn by<'a>(constants: impl Iterator<Item = &'a Dynamic>) -> Self {
        let mut found = Vec::new();
        constants.for_each(|constant| search(constant, &mut found));
        // Each is left empty, so one that is reached twice, or from itself, is searched once.
        let mut variables = Variables::new();
        while let Some(mut variable) = found.pop() {
            let value = variable.write_lock::<Dynamic>().map(|mut value| value.take()).unwrap_or_default();
            search(&value, &mut found);
            variables.push((variable, value));
        }
        // Only the first visit saw the value, so it is the last to be put back.
        variables.reverse();
        Self((!variables.is_empty()).then(|| Mutex::new(variables)))
    }

    /// Gives each its first value. Other runs of a sweep wait for as long as the answer is held.
    pub fn reset(&self) -> Option<MutexGuard<'_, Variables>> {
        let mut variables = self.0.as_ref()?.lock().unwrap_or_else(PoisonError::into_inner);
        for (variable, first) in variables.iter_mut() {
            if let Some(mut value) = variable.write_lock::<Dynamic>() {
                *value = first.clone();
            }
        }
        Some(variables)
    }
}

fn search(value: &Dynamic, found: &mut Vec<Dynamic>) {
    if value.is_shared() {
        found.push(value.clone());
    } else if let Ok(list) = value.as_array_ref() {
        list.iter().for_each(|item| search(item, found));
    } else if let Ok(map) = value.as_map_ref() {
        map.values().for_each(|item| search(item, found));
    } else if let Some(closure) = value.read_lock::<FnPtr>() {
        closure.iter_curry().for_each(|item| search(item, found));
    }
}
