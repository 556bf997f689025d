//! Files that are dropped onto the window, or chosen in the browser's file picker. The desktop app reads them immediately, and
//! the web app receives them asynchronously.

use eframe::egui::{Context, DroppedFile};

/// A dropped file and its contents.
pub struct DroppedFileContents {
    /// The file name, without its directory.
    pub name: String,
    /// The file's contents, or the reason it could not be read.
    pub bytes: Result<Vec<u8>, String>,
}

fn display_name(file: &dyn DroppedFile) -> String {
    file.path().file_name().map_or_else(|| "this file".to_owned(), |name| name.to_string_lossy().into_owned())
}

/// Reads the files dropped since the last frame.
#[cfg(not(target_arch = "wasm32"))]
pub fn take_dropped_files(context: &Context) -> Vec<DroppedFileContents> {
    let files = context.input(|input| input.raw.dropped_files.clone());
    files
        .iter()
        .map(|file| DroppedFileContents { name: display_name(file.as_ref()), bytes: file.bytes() })
        .collect()
}

#[cfg(target_arch = "wasm32")]
thread_local! {
    static FINISHED_READS: std::cell::RefCell<Vec<DroppedFileContents>> = const { std::cell::RefCell::new(Vec::new()) };
}

/// Opens the browser's file picker, because a phone cannot drop files. [`take_dropped_files`] returns the chosen files later.
/// Returns false if there is no picker, as on the desktop.
#[cfg_attr(not(target_arch = "wasm32"), expect(unused_variables, reason = "only a browser has a picker"))]
pub(crate) fn try_open_file_picker(context: &Context) -> bool {
    #[cfg(target_arch = "wasm32")]
    return open_file_picker(context).is_some();
    #[cfg(not(target_arch = "wasm32"))]
    false
}

#[cfg(target_arch = "wasm32")]
fn open_file_picker(context: &Context) -> Option<()> {
    use wasm_bindgen::JsCast;
    const INPUT_ID: &str = "file-picker";
    let document = web_sys::window()?.document()?;
    if let Some(previous) = document.get_element_by_id(INPUT_ID) {
        previous.remove();
    }
    let input = document.create_element("input").ok()?.dyn_into::<web_sys::HtmlInputElement>().ok()?;
    for (name, value) in [("id", INPUT_ID), ("type", "file"), ("multiple", ""), ("hidden", "")] {
        input.set_attribute(name, value).ok()?;
    }
    // Safari reports the choice only to an element that is in the document.
    document.body()?.append_child(&input).ok()?;
    let (context, chosen) = (context.clone(), input.clone());
    let on_change = wasm_bindgen::closure::Closure::once_into_js(move || {
        let Some(files) = chosen.files() else { return };
        wasm_bindgen_futures::spawn_local(async move {
            let mut read = Vec::new();
            for file in (0..files.length()).filter_map(|index| files.get(index)) {
                let bytes = match wasm_bindgen_futures::JsFuture::from(file.array_buffer()).await {
                    Ok(buffer) => Ok(js_sys::Uint8Array::new(&buffer).to_vec()),
                    Err(_) => Err("the browser could not read this file. Choose it again".to_owned()),
                };
                read.push(DroppedFileContents { name: file.name(), bytes });
            }
            FINISHED_READS.with_borrow_mut(|all| all.extend(read));
            context.request_repaint();
        });
    });
    input.set_onchange(Some(on_change.unchecked_ref()));
    input.click();
    Some(())
}

/// Starts reading newly dropped files, and returns those that the browser has finished reading.
#[cfg(target_arch = "wasm32")]
pub fn take_dropped_files(context: &Context) -> Vec<DroppedFileContents> {
    let files = context.input(|input| input.raw.dropped_files.clone());
    if !files.is_empty() {
        let context = context.clone();
        wasm_bindgen_futures::spawn_local(async move {
            // The files of one drop arrive together, because they may be one program.
            let mut read = Vec::new();
            for file in files {
                let bytes = file.bytes_async().await;
                read.push(DroppedFileContents { name: display_name(file.as_ref()), bytes });
            }
            FINISHED_READS.with_borrow_mut(|all| all.extend(read));
            context.request_repaint();
        });
    }
    FINISHED_READS.with_borrow_mut(std::mem::take)
}
