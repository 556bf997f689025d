//! The web app's requests to its server: downloading files hosted next to the page, and submitting assignments. The desktop app
//! has no server, so there each request returns an explanatory message.

use std::cell::RefCell;

use eframe::egui::Context;
use state::storage::deferred;
use state::storage::saved_state::{STATE_STORAGE_KEY, SavedState};

use crate::files::persistence::{Here, Place};

/// The result of a request to the server that hosts the web app: a file download or an assignment submission.
pub enum ServerResponse {
    /// A downloaded file, or the reason the download failed.
    File { name: String, bytes: Result<Vec<u8>, String> },
    /// The message to show after submitting an assignment.
    Said(String),
}

thread_local! {
    static PENDING_RESULTS: RefCell<Vec<ServerResponse>> = const { RefCell::new(Vec::new()) };
}

/// Returns the results that have arrived since the last call.
pub fn take_fetch_results() -> Vec<ServerResponse> {
    PENDING_RESULTS.with_borrow_mut(std::mem::take)
}

fn push_fetch_result(context: &Context, result: ServerResponse) {
    PENDING_RESULTS.with_borrow_mut(|all| all.push(result));
    context.request_repaint();
}

/// Whether the web app must finish downloading the lessons and labs (see [`state::downloads`]) before it starts. It must if
/// `startup_link` or the saved state opens anything but the first lesson. Starting without them would lose the learner's place.
pub fn must_await_lesson_download(startup_link: &str) -> bool {
    let saved = Here::default()
        .read(STATE_STORAGE_KEY)
        .and_then(|text| SavedState::from_json(&text).ok())
        .unwrap_or_default();
    deferred::is_saved_state_awaiting_download(&saved) || deferred::is_link_awaiting_download(startup_link)
}

pub use inner::{fetch_hosted_file, submit_assignment};

#[cfg(not(target_arch = "wasm32"))]
mod inner {
    use super::{Context, ServerResponse, push_fetch_result};

    /// The desktop stub, which downloads nothing. It queues a [`ServerResponse`] with an error that tells the user to use a
    /// browser.
    pub fn fetch_hosted_file(context: &Context, file_name: &str) {
        let message = "this file is hosted with the web page. Open the link in a browser, or download the file and open it here";
        push_fetch_result(
            context,
            ServerResponse::File { name: file_name.to_owned(), bytes: Err(message.to_owned()) },
        );
    }

    /// The desktop stub, which submits nothing. It queues a [`ServerResponse`] that tells the user to submit from a browser.
    pub fn submit_assignment(context: &Context, _student_name: &str, _solution_link: &str) {
        push_fetch_result(
            context,
            ServerResponse::Said(
                "To submit, open the assignment in a browser from your teacher's server".to_owned(),
            ),
        );
    }
}

#[cfg(target_arch = "wasm32")]
mod inner {
    use super::{Context, ServerResponse, push_fetch_result};
    use wasm_bindgen::{JsCast, JsValue};
    use wasm_bindgen_futures::{JsFuture, spawn_local};
    use web_sys::{Headers, RequestInit, Response};

    /// Starts downloading a file hosted next to the page.
    pub fn fetch_hosted_file(context: &Context, name: &str) {
        let (context, name) = (context.clone(), name.to_owned());
        spawn_local(async move {
            let address = String::from(js_sys::encode_uri_component(&name));
            let bytes = match send_request(&address, None).await {
                Ok((true, bytes)) => Ok(bytes),
                Ok((false, _)) => Err("the file was not found on the server".to_owned()),
                Err(_) => Err("the server is not responding".to_owned()),
            };
            push_fetch_result(&context, ServerResponse::File { name, bytes });
        });
    }

    /// Submits a solution link under the student's name.
    pub fn submit_assignment(context: &Context, student_name: &str, solution_link: &str) {
        let context = context.clone();
        let body = serde_json::json!({ "name": student_name, "link": solution_link }).to_string();
        spawn_local(async move {
            let said = match send_request("hand-in", Some(body)).await {
                Ok((_, said)) => String::from_utf8_lossy(&said).into_owned(),
                Err(_) => {
                    "Your submission was not sent, because your teacher's server is not responding. Try again, or \
                     show your teacher the link"
                        .to_owned()
                }
            };
            push_fetch_result(&context, ServerResponse::Said(said));
        });
    }

    /// Sends a GET, or a POST if there is a body. Returns whether the status is 2xx, and the response body.
    async fn send_request(address: &str, body: Option<String>) -> Result<(bool, Vec<u8>), JsValue> {
        let window = web_sys::window().ok_or(JsValue::NULL)?;
        let asked = match body {
            Some(body) => {
                let (init, headers) = (RequestInit::new(), Headers::new()?);
                headers.append("Content-Type", "application/json")?;
                init.set_method("POST");
                init.set_headers(&headers);
                init.set_body(&JsValue::from_str(&body));
                window.fetch_with_str_and_init(address, &init)
            }
            None => {
                // Without revalidation, the browser's cache could hide a teacher's correction for days.
                let init = RequestInit::new();
                js_sys::Reflect::set(&init, &JsValue::from_str("cache"), &JsValue::from_str("no-cache"))?;
                window.fetch_with_str_and_init(address, &init)
            }
        };
        let response: Response = JsFuture::from(asked).await?.dyn_into()?;
        let buffer = JsFuture::from(response.array_buffer()?).await?;
        Ok((response.ok(), js_sys::Uint8Array::new(&buffer).to_vec()))
    }
}
