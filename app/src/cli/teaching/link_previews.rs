//! Link previews (cards) for chat apps: a title and a picture. A URL's fragment never reaches the server, so a link can be given
//! after `?r=` instead. The server then adds meta tags for that run to the page, which accepts both forms.
//!
//! Anybody can send a link, and a link can carry a program, so the server opens links only in a child process.

use std::sync::{Mutex, PoisonError};
use text::escape::escape_markup;

use server::{GeneratedResponse, PageRequest, ResponseGenerator, StaticFiles};

use super::card_content::LinkPreview;
use super::worker::{self, ResourceLimits, WorkerJob};

/// Marks the start of the preview tags in `index.html`.
const PREVIEW_TAGS_START_MARKER: &str = "<!-- card -->";
const PREVIEW_TAGS_END_MARKER: &str = "<!-- /card -->";
/// An HTML tag that tells the web app that this server generates link previews. The app then copies links with the run in the
/// query string (`?r=…`), because a server never sees the part after `#`.
const PREVIEWS_SUPPORTED_HTML_TAG: &str = "<meta name=\"potholes-cards\" content=\"\">";
/// The maximum length of a link that gets a preview, in bytes. Chat apps would truncate a longer one.
const MAX_LINK_LENGTH: usize = 4_000;
/// The maximum number of previews in one cache. They are cached because every chat client that displays a link requests its
/// preview.
const MAX_CACHED_PREVIEWS: usize = 32;
/// The time and memory limits for making one preview. If they are exceeded, the page is sent without a preview.
const PREVIEW_WORKER_LIMITS: ResourceLimits =
    ResourceLimits { cpu_seconds: 5, counts_elapsed_time: false, memory_bytes: 900_000_000 };

/// Caches the most recent link previews of one kind (descriptions or images), keyed by link. A failure is cached as an empty
/// result, so it is not retried.
#[derive(Default)]
struct PreviewCache {
    previews_by_link: Mutex<Vec<(String, Vec<u8>)>>,
    /// Held while a preview is generated, so that the machine is not overloaded when many students open links at once.
    preview_generation_lock: Mutex<()>,
}

impl PreviewCache {
    fn cached_preview(&self, link: &str) -> Option<Vec<u8>> {
        let results = self.previews_by_link.lock().unwrap_or_else(PoisonError::into_inner);
        results.iter().find(|(known, _)| known == link).map(|(_, bytes)| bytes.clone())
    }

    /// Returns the cached result for `link`, or else runs `job` and caches its result. Returns `None` if the job fails, or if
    /// another job is running and `wait_if_busy` is false.
    fn get_or_generate_preview(&self, link: &str, job: WorkerJob, wait_if_busy: bool) -> Option<Vec<u8>> {
        let result = self.cached_preview(link).or_else(|| {
            let _running = if wait_if_busy {
                self.preview_generation_lock.lock().ok()?
            } else {
                self.preview_generation_lock.try_lock().ok()?
            };
            self.cached_preview(link).or_else(|| {
                let bytes = worker::run_job_with_limits(job, PREVIEW_WORKER_LIMITS).unwrap_or_default();
                let mut results = self.previews_by_link.lock().unwrap_or_else(PoisonError::into_inner);
                let excess = (results.len() + 1).saturating_sub(MAX_CACHED_PREVIEWS);
                results.drain(..excess);
                results.push((link.to_owned(), bytes.clone()));
                Some(bytes)
            })
        });
        result.filter(|bytes| !bytes.is_empty())
    }
}

/// Returns a request handler that serves link previews: for a query `?r=LINK`, it generates `index.html` with preview tags, and
/// the image `card.png`. It leaves other requests to the static file server.
pub(crate) fn preview_handler(files: StaticFiles) -> Box<ResponseGenerator> {
    let (cards, pictures) = (PreviewCache::default(), PreviewCache::default());
    Box::new(move |request: PageRequest<'_>| {
        let link = request.query.strip_prefix("r=").filter(|link| is_html_safe_link(link))?;
        match request.path {
            "/" | "/index.html" => {
                let page = String::from_utf8(files.read("index.html")?).ok()?;
                // A person may be waiting for this page, and needs no card.
                let card = cards.get_or_generate_preview(
                    link,
                    WorkerJob::DescribeLink { link: link.to_owned() },
                    false,
                )?;
                let bytes =
                    insert_preview_tags(&page, &serde_json::from_slice(&card).ok()?, link, request.host)?
                        .into_bytes();
                Some(GeneratedResponse { name: "index.html".to_owned(), bytes })
            }
            "/card.png" => {
                let bytes = pictures.get_or_generate_preview(
                    link,
                    WorkerJob::RenderPreview { link: link.to_owned() },
                    true,
                )?;
                Some(GeneratedResponse { name: "card.png".to_owned(), bytes })
            }
            _ => None,
        }
    })
}

/// Whether a link is at most [`MAX_LINK_LENGTH`] long and has only the characters that our links use, so that it cannot inject
/// HTML.
fn is_html_safe_link(link: &str) -> bool {
    let plain = |c: char| c.is_ascii_alphanumeric() || "-_.~%&=".contains(c);
    link.len() <= MAX_LINK_LENGTH && link.chars().all(plain)
}

/// Returns the HTML `page` with its default preview tags replaced by tags that describe `link`. Returns `None` if the page lacks
/// the markers around those tags.
fn insert_preview_tags(
    page: &str,
    LinkPreview { title, description }: &LinkPreview,
    link: &str,
    host: &str,
) -> Option<String> {
    let (head, rest) = page.split_once(PREVIEW_TAGS_START_MARKER)?;
    let (_, tail) = rest.split_once(PREVIEW_TAGS_END_MARKER)?;
    let picture = format!("http://{host}/card.png?r={link}");
    let tag = |kind: &str, name: &str, text: &str| {
        format!("<meta {kind}=\"{name}\" content=\"{}\">\n", escape_markup(text))
    };
    let mut tags = format!("{PREVIEWS_SUPPORTED_HTML_TAG}\n");
    for (name, text) in [
        ("og:type", "website"),
        ("og:site_name", "Potholes"),
        ("og:title", title),
        ("og:description", description),
        ("og:image", &picture),
        ("og:image:width", "1200"),
        ("og:image:height", "630"),
    ] {
        tags.push_str(&tag("property", name, text));
    }
    for (name, text) in [
        ("twitter:card", "summary_large_image"),
        ("twitter:title", title),
        ("twitter:description", description),
        ("twitter:image", &picture),
    ] {
        tags.push_str(&tag("name", name, text));
    }
    Some(format!("{head}{tags}{tail}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::teaching::card_content::build_link_preview;

    const PAGE: &str = "<head><!-- card --><meta property=\"og:title\" content=\"any\"><!-- /card --></head>";

    fn link() -> String {
        let text = "potholes 1\nlab raft\nset nodes=3\nfor 2s\nat 1s crash n2\nshown 2s\n";
        let opened = ::run::Run::parse(text, catalog::LABS).unwrap();
        opened.run.to_link(opened.shown, None)
    }

    #[test]
    fn a_page_speaks_of_its_run_and_only_text_comes_from_outside() {
        let link = format!("{}&say=Ouch%22%3E%3Cscript%3E", link());
        let page =
            insert_preview_tags(PAGE, &build_link_preview(&link).unwrap(), &link, "here:8080").unwrap();
        assert!(page.contains("property=\"og:title\" content=\"Ouch&quot;&gt;&lt;script&gt;\""), "{page}");
        assert!(
            page.contains("n2 crashes") && !page.contains("content=\"any\"") && !page.contains("<script"),
            "{page}"
        );
        assert!(
            page.contains(&format!("http://here:8080/card.png?r={}", link.replace('&', "&amp;"))),
            "{page}"
        );
        assert!(build_link_preview("2nonsense").is_none());
        assert!(!is_html_safe_link("2abc\"><x") && !is_html_safe_link(&"2".repeat(MAX_LINK_LENGTH + 1)));
    }

    #[test]
    fn a_picture_is_made_for_a_link() {
        let maker = preview_handler(StaticFiles::in_folder("none"));
        let ask = |query: &str| maker(PageRequest { path: "/card.png", query, host: "here" });
        let made = ask(&format!("r={}", link())).unwrap();
        assert!(made.bytes.starts_with(b"\x89PNG") && made.name == "card.png");
        assert_eq!(ask(&format!("r={}", link())), Some(made), "the same again");
        assert_eq!((ask("r=2nonsense"), ask("v=1")), (None, None));
    }
}
