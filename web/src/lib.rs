//! The web app: the same application as on the desktop, in one self-contained page.
//!
//! This crate depends on the app (`potholes`), on `run` and on the page's elements. It knows nothing about individual protocols,
//! panels or lessons.
//!
//! # From source to page
//! `cargo web build` compiles this crate for `wasm32-unknown-unknown`, generates the JavaScript bindings, optimises the module
//! and writes `web/dist`. That folder holds static files with relative URLs, so any web server can host it under any path.
//! `cargo web serve` serves it locally, and `cargo web test` tests it in a real browser.
//!
//! # On the page (`web/page`)
//! - `index.html`: the canvas, a progress bar and the error messages. The theme is applied before the first paint.
//! - `page.js`: loads the app, reports missing WebGL or WebAssembly support, shows a crash with a link that reopens the run, and
//!   provides `window.potholes`. After the first screen, it downloads `reading.txt`, which holds the lessons, rule cards and
//!   other text that is left out of the program (`state::downloads`), and `labs.wasm`, which runs every lab except the first. It
//!   downloads a lab's Rust code, `source-LAB.txt`, when the user asks to see it.
//! - `search-worker.js`: runs jobs of the search for failures, in one web worker per core.
//! - `sw.js`: caches the files, so that the page works offline once loaded. The cache is named after the content's hash, and a
//!   new version arrives with the next online visit.
//!
//! # In this crate
//! - [`accessibility`]: the accessibility tree of what is on screen, which egui does not pass to the browser.
//! - [`full_url`]: turns copied links into full URLs.
//! - [`json_responses`]: the JSON responses of `window.potholes`.
//! - [`shell`]: wraps the app so that the page can read its link and its state.
//! - [`workbench`]: the adapter to the concrete app, and headless runs.
//! - `page` (browser only): the functions that `page.js` calls, including those for the DOM mirror of [`accessibility`].
//!
//! # `window.potholes`
//! - `run(json)`: performs a headless run. It takes `{"lab","seed","for","set":{},"at":[],"chaos","code"}` as text or as an
//!   object, and responds in the same form. An invalid request returns `{"schema":1,"error":".."}`. With
//!   `"every_order":{"scope","outcomes"}`, it checks every order instead, and responds as `potholes every-order --json` does.
//! - `locate(name)`: the `{x, y, w, h}` in CSS pixels of the element with this accessible name, or null.
//! - `state()`: the run, the moment, the selection and the verdicts, as JSON text.

pub mod accessibility;
pub mod full_url;
pub mod json_responses;
pub mod shell;
pub mod workbench;

#[cfg(target_arch = "wasm32")]
mod page;

/// A learner's program makes many small allocations, which the default allocator serves more slowly.
#[cfg(target_arch = "wasm32")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();
