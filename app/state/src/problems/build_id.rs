//! Identifies the running build, so that test results which another build has saved do not count.

use std::sync::LazyLock;

pub(super) static BUILD_ID: LazyLock<String> = LazyLock::new(identify);

/// A build that cannot be identified trusts only the results of this process.
#[cfg(not(target_arch = "wasm32"))]
fn identify() -> String {
    gradebook::build_id().unwrap_or_else(|_| format!("started at {:?}", std::time::SystemTime::now()))
}

/// The page carries a hash of all its files.
#[cfg(target_arch = "wasm32")]
fn identify() -> String {
    let page = web_sys::window().and_then(|window| window.document()?.document_element());
    let version = page.and_then(|page| page.get_attribute("data-version"));
    version.unwrap_or_else(|| format!("started at {}", js_sys::Date::now()))
}
