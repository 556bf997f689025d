//! Writes a static page for each built-in lesson. `cargo web build --lessons` runs it.
//!
//! ```text
//! cargo run --example lesson_pages FOLDER [URL [LESSON…]]
//! ```

use std::path::Path;

use potholes::lesson_pages::{PageFile, index_page, lesson_page};
use rayon::prelude::*;

fn main() -> Result<(), String> {
    let mut arguments = std::env::args().skip(1);
    let folder = arguments.next().ok_or("usage: lesson_pages FOLDER [URL [LESSON…]]")?;
    let url = arguments.next().unwrap_or_default();
    let write = |(name, bytes): PageFile| {
        let path = Path::new(&folder).join(name);
        std::fs::write(&path, bytes).map_err(|error| format!("cannot write {}: {error}", path.display()))
    };
    let ids: Vec<String> = arguments.collect();
    let all: Vec<_> =
        lessons::all().iter().filter(|lesson| ids.is_empty() || ids.contains(&lesson.id)).collect();
    write(index_page(&all))?;
    all.par_iter().try_for_each(|lesson| lesson_page(lesson, &url)?.into_iter().try_for_each(write))
}
