//! Persistence in the browser's `localStorage`, which replaces each value atomically.

use super::Place;

/// The `localStorage` of the page's origin.
#[derive(Default)]
pub struct BrowserStorage;

fn local_storage() -> Option<web_sys::Storage> {
    web_sys::window()?.local_storage().ok()?
}

impl Place for BrowserStorage {
    fn read(&self, name: &str) -> Option<String> {
        local_storage()?.get_item(name).ok()?
    }

    fn before(&self, _: &str) -> Option<String> {
        None
    }

    fn write(&mut self, name: &str, text: &str) -> Result<(), String> {
        let storage = local_storage().ok_or("this browser does not allow the page to store data")?;
        storage.set_item(name, text).map_err(|_| "the browser's storage for this page is full".to_owned())
    }

    fn remove(&mut self, name: &str) {
        if let Some(storage) = local_storage() {
            // If removal fails, the value could not have been written in the first place.
            let _ = storage.remove_item(name);
        }
    }
}
