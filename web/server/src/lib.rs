//! A small web server for the web app. It serves static files ([`StaticFiles`]) and responses that its caller generates, and accepts
//! students' submissions.
//!
//! This crate is internal to Potholes, and a lab does not need it. Use it through `potholes serve`, which `web/manual/grading.md`
//! describes.
//!
//! It speaks HTTP/1.1 with one request per connection, and sends brotli or gzip to browsers that accept them. A file that is
//! requested with the page's current version (`?v=`) may be cached forever; everything else is revalidated by its `ETag`. The
//! number of connections and the time that each may take are limited.

mod connections;
mod files;
mod request;
mod utc;

pub use files::StaticFiles;
pub use request::MAX_POST_BYTES;
pub use utc::UtcDateTime;

use std::hash::{DefaultHasher, Hasher};
use std::io;
use std::io::{BufReader, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, JoinHandle};
use std::time::{Duration, SystemTime};

use connections::{ConnectionLimits, ConnectionPool, ConnectionSlot};
use files::GzipCache;
use request::{ErrorStatus, METHOD_NOT_ALLOWED, Request, read_line, read_request};

/// The pause after `accept` fails, as it does while the process is out of file descriptors.
const ACCEPT_BACKOFF: Duration = Duration::from_millis(50);

/// A request, as passed to a [`ResponseGenerator`].
#[derive(Clone, Copy, Debug)]
pub struct PageRequest<'a> {
    /// The URL's path, such as `/card.png`.
    pub path: &'a str,
    /// The query string after `?`, not decoded.
    pub query: &'a str,
    /// The `Host` header, such as `192.168.1.20:8080`. It contains only letters, digits and `.:-[]`.
    pub host: &'a str,
}

/// A page or file that a [`ResponseGenerator`] produced for a request, as opposed to a static file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GeneratedResponse {
    /// A file name that determines the media type, such as `index.html`.
    pub name: String,
    pub bytes: Vec<u8>,
}

/// A handler that generates a response, or returns `None` to fall back to the static files.
pub type ResponseGenerator = dyn Fn(PageRequest<'_>) -> Option<GeneratedResponse> + Send + Sync;

/// A POST request, such as a student handing in work, as passed to a [`SubmissionHandler`].
#[derive(Clone, Copy, Debug)]
pub struct SubmissionRequest<'a> {
    /// The URL's path, such as `/hand-in`.
    pub path: &'a str,
    /// The request body, which the client declared as JSON. It is at most [`MAX_POST_BYTES`] bytes long.
    pub body: &'a [u8],
}

/// The message for the student: `Ok` if the submission was accepted, and `Err` if it was rejected.
pub type SubmissionOutcome = Result<String, String>;

/// A callback that accepts or rejects a POST request, such as a student's hand-in, and returns the message to show to the sender.
pub type SubmissionHandler = dyn Fn(SubmissionRequest<'_>) -> SubmissionOutcome + Send + Sync;

/// Everything that a [`Server`] serves: static files, generated pages and, optionally, a handler for POST requests.
pub struct Website {
    /// The files that are served when no response is generated for a path.
    pub files: StaticFiles,
    /// The handler that generates dynamic responses. If it returns `None` for a request, the server looks for a static file
    /// instead.
    pub maker: Box<ResponseGenerator>,
    /// The handler for POST requests, such as a student handing in work. If it is `None`, POST requests are rejected.
    pub taker: Option<Box<SubmissionHandler>>,
}

impl Website {
    /// A site that serves only static files.
    pub fn static_only(files: StaticFiles) -> Website {
        Website { files, maker: Box::new(|_| None), taker: None }
    }
}

/// A running server. Dropping it stops it.
pub struct Server {
    address: SocketAddr,
    stop_requested: Arc<AtomicBool>,
    accept_thread: Option<JoinHandle<()>>,
}

impl Server {
    /// Serves `folder` on localhost. Port 0 picks a free port.
    ///
    /// # Errors
    /// Fails if the port cannot be bound.
    pub fn start_on_localhost(folder: &Path, port: u16) -> io::Result<Self> {
        Self::start_on_address(
            Website::static_only(StaticFiles::in_folder(folder)),
            Ipv4Addr::LOCALHOST,
            port,
        )
    }

    /// Starts serving `site` on `bind_address` and `port`. Pass [`Ipv4Addr::UNSPECIFIED`] to listen on all interfaces.
    ///
    /// # Errors
    /// Fails if the port cannot be bound.
    pub fn start_on_address(site: Website, bind_address: Ipv4Addr, port: u16) -> io::Result<Self> {
        Self::start_with_limits(site, bind_address, port, ConnectionLimits::DEFAULT)
    }

    fn start_with_limits(
        site: Website,
        bind_address: Ipv4Addr,
        port: u16,
        limits: ConnectionLimits,
    ) -> io::Result<Self> {
        let connections = ConnectionPool::new(limits);
        let listener = TcpListener::bind((bind_address, port))?;
        let address = listener.local_addr()?;
        let stop_requested = Arc::new(AtomicBool::new(false));
        let site = Arc::new((site, GzipCache::default()));
        let stop = Arc::clone(&stop_requested);
        let thread = thread::spawn(move || {
            for stream in listener.incoming() {
                if stop.load(Ordering::SeqCst) {
                    return;
                }
                let Ok(stream) = stream else {
                    thread::sleep(ACCEPT_BACKOFF);
                    continue;
                };
                let Some(slot) = connections.wait_for_connection_slot(stream, &stop) else { return };
                let site = Arc::clone(&site);
                // A client that disconnects midway is not an error.
                let _ = thread::Builder::new().spawn(move || serve_connection(&slot, &site.0, &site.1));
            }
        });
        Ok(Self { address, stop_requested, accept_thread: Some(thread) })
    }

    /// The page's URL. It uses the name `localhost`, which browsers treat as a secure context.
    pub fn url(&self) -> String {
        format!("http://localhost:{}/", self.address.port())
    }

    /// The port that the server listens on.
    pub fn port(&self) -> u16 {
        self.address.port()
    }

    /// Serves until the process ends.
    pub fn serve_forever(mut self) {
        if let Some(thread) = self.accept_thread.take() {
            let _ = thread.join();
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.stop_requested.store(true, Ordering::SeqCst);
        // Connect once to wake the accepting thread, which checks the flag only after `accept` returns.
        let mut own = self.address;
        if own.ip().is_unspecified() {
            own.set_ip(Ipv4Addr::LOCALHOST.into());
        }
        let woken = TcpStream::connect(own);
        if let (Ok(_), Some(thread)) = (woken, self.accept_thread.take()) {
            let _ = thread.join();
        }
    }
}

/// An HTTP response. Its body is dropped later if the request was HEAD.
struct Response {
    status: &'static str,
    /// Header lines, each ending in CRLF.
    header_lines: String,
    /// The response body, or `None` for a status that never has one, such as 304.
    body: Option<Arc<[u8]>>,
}

impl Response {
    /// A plain-text response that must not be cached.
    fn plain_text(status: &'static str, text: &str) -> Response {
        let headers = "Content-Type: text/plain; charset=utf-8\r\nCache-Control: no-store\r\n".to_owned();
        Response { status, header_lines: headers, body: Some(text.as_bytes().into()) }
    }

    fn from_error_status(status: ErrorStatus, site: &Website) -> Response {
        let mut response = Response::plain_text(status, &format!("{status}\n"));
        if status == METHOD_NOT_ALLOWED {
            let post = if site.taker.is_some() { ", POST" } else { "" };
            response.header_lines.push_str(&format!("Allow: GET, HEAD{post}\r\n"));
        }
        response
    }

    /// Builds a response that carries a file, or a 304 if the client's cached copy is current. If `is_immutable` is set, clients
    /// may cache the file for a year; otherwise they must revalidate it on each use.
    fn file_or_not_modified(
        request: &Request,
        name: &str,
        (body, encoding): (Arc<[u8]>, Option<&str>),
        is_immutable: bool,
    ) -> Response {
        let mut hasher = DefaultHasher::new();
        hasher.write(&body);
        let tag = format!("\"{:016x}\"", hasher.finish());
        let cache = if is_immutable { "public, max-age=31536000, immutable" } else { "no-cache" };
        let caching = format!("Cache-Control: {cache}\r\nETag: {tag}\r\nVary: Accept-Encoding\r\n");
        let matches = |known: &str| known == "*" || known.trim_start_matches("W/") == tag;
        if request.if_none_match.split(',').map(str::trim).any(matches) {
            return Response { status: "304 Not Modified", header_lines: caching, body: None };
        }
        let encoding =
            encoding.map(|encoding| format!("Content-Encoding: {encoding}\r\n")).unwrap_or_default();
        let headers = format!("Content-Type: {}\r\n{encoding}{caching}", media_type(name));
        Response { status: "200 OK", header_lines: headers, body: Some(body) }
    }

    fn send(self, slot: &ConnectionSlot, head_only: bool) -> io::Result<()> {
        let Response { status, header_lines: headers, body } = self;
        let length =
            body.as_ref().map(|body| format!("Content-Length: {}\r\n", body.len())).unwrap_or_default();
        let date = UtcDateTime::from_system_time(SystemTime::now()).to_http_date();
        let head = format!(
            "HTTP/1.1 {status}\r\n{headers}{length}Date: {date}\r\nX-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n"
        );
        let body = body.as_deref().filter(|_| !head_only).unwrap_or_default();
        let mut writer = slot.response_writer(body.len());
        writer.write_all(head.as_bytes())?;
        writer.write_all(body)
    }
}

fn serve_connection(slot: &ConnectionSlot, site: &Website, gzip_cache: &GzipCache) -> io::Result<()> {
    let mut reader = BufReader::new(slot.request_reader());
    let line = read_line(&mut reader);
    let head_only = line.as_ref().is_ok_and(|line| line.starts_with("HEAD "));
    let response = line.and_then(|line| {
        let request = read_request(&line, &mut reader, site.taker.is_some())?;
        slot.mark_request_received();
        build_response(&request, site, gzip_cache)
    });
    response.unwrap_or_else(|status| Response::from_error_status(status, site)).send(slot, head_only)
}

fn build_response(
    request: &Request,
    site: &Website,
    gzip_cache: &GzipCache,
) -> Result<Response, ErrorStatus> {
    let Request { path, query, host, .. } = request;
    if let (Some(body), Some(handler)) = (&request.post_body, &site.taker) {
        return Ok(match handler(SubmissionRequest { path, body }) {
            Ok(message) => Response::plain_text("200 OK", &message),
            Err(message) => Response::plain_text("409 Conflict", &message),
        });
    }
    if let Some(generated) = (site.maker)(PageRequest { path, query, host }) {
        return Ok(Response::file_or_not_modified(
            request,
            &generated.name,
            (generated.bytes.into(), None),
            false,
        ));
    }
    // The manual's relative links need the slash.
    if *path == "/manual" {
        let header_lines = "Location: manual/\r\n".to_owned();
        return Ok(Response { status: "301 Moved Permanently", header_lines, body: Some(Arc::default()) });
    }
    let found = file_name_for_path(path).and_then(|name| {
        Some((name, gzip_cache.read_in_smallest_encoding(&site.files, name, request.accepted_encodings)?))
    });
    let (name, encoded) = found.ok_or("404 Not Found")?;
    // The page itself names the version, so it must always be fetched again.
    let version = query.strip_prefix("v=").filter(|_| name != "index.html");
    let is_immutable = version.is_some_and(|version| site.files.asset_version().as_deref() == Some(version));
    Ok(Response::file_or_not_modified(request, name, encoded, is_immutable))
}

/// The file for a URL path. Only the manual has subfolders. Names with a leading dot or an unusual character are rejected, so
/// nothing needs to be decoded and no path leaves the web app's folder.
fn file_name_for_path(path: &str) -> Option<&str> {
    let is_plain = |name: &str| {
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
        !name.is_empty() && !name.starts_with('.') && name.chars().all(is_allowed)
    };
    match path.strip_prefix('/')? {
        "" => Some("index.html"),
        "manual/" => Some("manual/index.html"),
        name if name.starts_with("manual/") => name.split('/').all(is_plain).then_some(name),
        name => is_plain(name).then_some(name),
    }
}

/// The media type of a file by its name.
fn media_type(name: &str) -> &'static str {
    match name.rsplit_once('.').map(|(_, extension)| extension) {
        Some("html") => "text/html; charset=utf-8",
        Some("js") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("woff2") => "font/woff2",
        Some("wasm") => "application/wasm",
        Some("svg") => "image/svg+xml",
        Some("webmanifest") => "application/manifest+json",
        Some("json") => "application/json",
        Some("md") => "text/markdown; charset=utf-8",
        Some("txt") => "text/plain; charset=utf-8",
        Some("png") => "image/png",
        _ => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::io::Read;
    use std::sync::atomic::AtomicU32;

    use super::*;

    /// A server on a temporary folder, with a secret file just outside that folder.
    struct Website {
        server: Server,
        base: tempfile::TempDir,
    }

    impl Website {
        fn new() -> Self {
            let base = tempfile::tempdir().unwrap();
            let folder = base.path().join("dist");
            fs::create_dir_all(&folder).unwrap();
            fs::write(base.path().join("secret.txt"), "secret").unwrap();
            fs::write(folder.join("index.html"), "<p>page").unwrap();
            fs::write(folder.join("a.wasm"), "plain").unwrap();
            fs::write(folder.join("a.wasm.br"), "small").unwrap();
            fs::write(folder.join(".hidden"), "hidden").unwrap();
            let server = Server::start_on_localhost(&folder, 0).unwrap();
            Self { server, base }
        }

        fn ask(&self, request: &str) -> String {
            let mut stream = TcpStream::connect(self.server.address).unwrap();
            stream.write_all(request.as_bytes()).unwrap();
            let mut answer = String::new();
            stream.read_to_string(&mut answer).unwrap();
            answer
        }

        fn get(&self, target: &str, headers: &str) -> String {
            self.ask(&format!("GET {target} HTTP/1.1\r\nHost: localhost\r\n{headers}\r\n"))
        }
    }

    #[test]
    fn the_page_is_served_with_its_type() {
        let site = Website::new();
        let answer = site.get("/", "");
        assert!(answer.starts_with("HTTP/1.1 200 OK\r\nContent-Type: text/html"), "{answer}");
        assert!(answer.ends_with("<p>page"));
        assert!(answer.contains("Cache-Control: no-cache"));
        let wasm = site.get("/a.wasm?v=0123", "");
        assert!(wasm.contains("application/wasm"), "{wasm}");
        assert!(wasm.ends_with("plain"));
        let head = site.ask("HEAD / HTTP/1.1\r\n\r\n");
        assert!(head.contains("Content-Length: 7") && head.ends_with("\r\n\r\n"), "{head}");
    }

    #[test]
    fn only_the_manual_has_subfolders() {
        let site = Website::new();
        for file in ["manual/index.html", "manual/css/a.css", "manual/.hidden", "other/a.css"] {
            let path = site.base.path().join("dist").join(file);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, file).unwrap();
        }
        assert!(site.get("/manual", "").contains("\r\nLocation: manual/\r\n"));
        assert!(site.get("/manual/", "").ends_with("manual/index.html"));
        assert!(site.get("/manual/css/a.css", "").contains("text/css"));
        for target in [
            "/other/a.css",
            "/manual/.hidden",
            "/manual/../../secret.txt",
            "/manual//css/a.css",
            "/manual/css",
        ] {
            assert!(site.get(target, "").starts_with("HTTP/1.1 404"), "{target}");
        }
    }

    #[test]
    fn only_the_current_version_is_cached_forever() {
        let site = Website::new();
        fs::write(site.base.path().join("dist/index.html"), "<script src=\"page.js?v=0123\"></script>")
            .unwrap();
        assert!(site.get("/a.wasm?v=0123", "").contains("immutable"));
        for target in
            ["/a.wasm?v=012", "/a.wasm?v=01234", "/a.wasm?v=", "/a.wasm", "/?v=0123", "/index.html?v=0123"]
        {
            assert!(site.get(target, "").contains("Cache-Control: no-cache"), "{target}");
        }
    }

    #[test]
    fn an_unchanged_file_is_not_sent_again() {
        let site = Website::new();
        let first = site.get("/a.wasm", "");
        let tag = first.lines().find_map(|line| line.strip_prefix("ETag: ")).unwrap();
        let condition = format!("If-None-Match: \"other\", W/{tag}\r\n");
        let again = site.get("/a.wasm", &condition);
        assert!(again.starts_with("HTTP/1.1 304") && again.ends_with("\r\n\r\n"), "{again}");
        let other_coding = site.get("/a.wasm", &format!("{condition}Accept-Encoding: br\r\n"));
        assert!(other_coding.ends_with("small"), "{other_coding}");
        fs::write(site.base.path().join("dist/a.wasm"), "newer").unwrap();
        assert!(site.get("/a.wasm", &condition).ends_with("newer"));
    }

    #[test]
    fn refusals_follow_http() {
        let site = Website::new();
        for (request, status) in
            [("HEAD /none HTTP/1.1\r\n\r\n", "404"), ("HEAD none HTTP/1.1\r\n\r\n", "400")]
        {
            let answer = site.ask(request);
            assert!(
                answer.starts_with(&format!("HTTP/1.1 {status}")) && answer.ends_with("\r\n\r\n"),
                "{answer}"
            );
        }
        let put = site.ask("PUT / HTTP/1.1\r\n\r\n");
        assert!(put.contains("\r\nAllow: GET, HEAD\r\n"), "{put}");
        for answer in [put, site.get("/", ""), site.get("/none", "")] {
            assert!(
                answer.lines().any(|line| line.starts_with("Date: ") && line.ends_with(" GMT")),
                "{answer}"
            );
        }
    }

    fn limited(maker: Box<ResponseGenerator>, limits: ConnectionLimits) -> Server {
        let site = super::Website { maker, ..super::Website::static_only(StaticFiles::in_folder("none")) };
        Server::start_with_limits(site, Ipv4Addr::LOCALHOST, 0, limits).unwrap()
    }

    fn connect(server: &Server, request: &str) -> TcpStream {
        let mut stream = TcpStream::connect(server.address).unwrap();
        stream.write_all(request.as_bytes()).unwrap();
        stream
    }

    #[test]
    fn no_more_requests_than_the_limit_are_served_at_once() {
        static ACTIVE: AtomicU32 = AtomicU32::new(0);
        static PEAK: AtomicU32 = AtomicU32::new(0);
        let maker = |_: PageRequest<'_>| {
            PEAK.fetch_max(ACTIVE.fetch_add(1, Ordering::SeqCst) + 1, Ordering::SeqCst);
            thread::sleep(Duration::from_millis(10));
            ACTIVE.fetch_sub(1, Ordering::SeqCst);
            None
        };
        let server =
            limited(Box::new(maker), ConnectionLimits { max_connections: 2, ..ConnectionLimits::DEFAULT });
        let visitors: Vec<_> = (0..8).map(|_| connect(&server, "GET / HTTP/1.1\r\n\r\n")).collect();
        for visitor in visitors {
            assert!(
                io::read_to_string(visitor).unwrap().starts_with("HTTP/1.1 404"),
                "everyone is served in turn"
            );
        }
        assert!(PEAK.load(Ordering::SeqCst) <= 2);
    }

    #[test]
    fn an_idle_connection_gives_way_when_the_server_is_full() {
        let limits = ConnectionLimits {
            max_connections: 1,
            request_timeout_when_full: Duration::ZERO,
            ..ConnectionLimits::DEFAULT
        };
        let server = limited(Box::new(|_| None), limits);
        let idle = connect(&server, "");
        let visitor = connect(&server, "GET / HTTP/1.1\r\n\r\n");
        assert!(io::read_to_string(visitor).unwrap().starts_with("HTTP/1.1 404"));
        assert_eq!(io::read_to_string(idle).unwrap_or_default(), "", "it was closed before its timeout");
    }

    #[test]
    fn a_request_that_trickles_in_meets_its_deadline() {
        let limits =
            ConnectionLimits { request_timeout: Duration::from_millis(50), ..ConnectionLimits::DEFAULT };
        let server = limited(Box::new(|_| None), limits);
        let mut slow = connect(&server, "GET /");
        let is_cut_off = (0..1_000).any(|_| {
            thread::sleep(Duration::from_millis(5));
            slow.write_all(b"a").is_err()
        });
        assert!(is_cut_off);
        assert!(io::read_to_string(connect(&server, "GET /")).unwrap().starts_with("HTTP/1.1 408"));
    }

    #[test]
    fn brotli_goes_to_whoever_takes_it() {
        let site = Website::new();
        let small = site.get("/a.wasm", "Accept-Encoding: gzip, deflate, br\r\n");
        assert!(small.contains("Content-Encoding: br") && small.ends_with("small"), "{small}");
        assert!(!site.get("/", "Accept-Encoding: br\r\n").contains("Content-Encoding"));
        assert!(!site.get("/a.wasm", "Accept-Encoding: gzip\r\n").contains("Content-Encoding"), "too short");
    }

    #[test]
    fn gzip_goes_to_whoever_takes_no_brotli() {
        let site = Website::new();
        let text = "let a = 1;\n".repeat(500);
        fs::write(site.base.path().join("dist/a.js"), &text).unwrap();
        for _ in 0..2 {
            let mut stream = TcpStream::connect(site.server.address).unwrap();
            stream.write_all(b"GET /a.js HTTP/1.1\r\nAccept-Encoding: gzip, deflate\r\n\r\n").unwrap();
            let mut answer = Vec::new();
            stream.read_to_end(&mut answer).unwrap();
            let begin = answer.windows(4).position(|four| four == b"\r\n\r\n").unwrap() + 4;
            assert!(String::from_utf8_lossy(&answer[..begin]).contains("Content-Encoding: gzip"));
            assert!(answer.len() < text.len() / 4);
            let mut plain = String::new();
            flate2::read::GzDecoder::new(&answer[begin..]).read_to_string(&mut plain).unwrap();
            assert_eq!(plain, text);
        }
        assert!(site.get("/a.js", "").ends_with(&text));
    }

    #[test]
    fn what_is_handed_in_is_taken_within_limits_and_from_the_page_alone() {
        let taker = |handed_in: SubmissionRequest<'_>| match handed_in.body {
            b"{}" => Ok(format!("taken at {}", handed_in.path)),
            _ => Err("not that".to_owned()),
        };
        let site = super::Website {
            taker: Some(Box::new(taker)),
            ..super::Website::static_only(StaticFiles::in_folder("none"))
        };
        let server = Server::start_on_address(site, Ipv4Addr::LOCALHOST, 0).unwrap();
        let post = |headers: &str, body: &str| {
            let mut stream = TcpStream::connect(server.address).unwrap();
            let length = body.len();
            write!(
                stream,
                "POST /hand-in HTTP/1.1\r\nHost: here:80\r\nContent-Length: {length}\r\n{headers}\r\n{body}"
            )
            .unwrap();
            let mut answer = String::new();
            // A request that is rejected early may reset the connection before the response is fully read.
            let _ = stream.read_to_string(&mut answer);
            answer
        };
        let json = "Content-Type: application/json\r\n";
        let taken = post(json, "{}");
        assert!(taken.starts_with("HTTP/1.1 200") && taken.ends_with("taken at /hand-in"), "{taken}");
        assert!(post(&format!("{json}Origin: http://here:80\r\n"), "{}").starts_with("HTTP/1.1 200"));
        assert!(post(json, "[]").starts_with("HTTP/1.1 409"));
        assert!(post("Content-Type: text/plain\r\n", "{}").starts_with("HTTP/1.1 403"));
        assert!(post(&format!("{json}Origin: http://elsewhere\r\n"), "{}").starts_with("HTTP/1.1 403"));
        let long = format!("{json}Content-Length: {}\r\n", MAX_POST_BYTES + 1);
        assert!(post(&long, "").starts_with("HTTP/1.1 413"));
    }

    #[test]
    fn what_is_made_for_a_request_comes_before_files() {
        let site = Website::new();
        let maker = |asked: PageRequest<'_>| {
            let said = format!("{} {} {}", asked.path, asked.query, asked.host);
            let made = GeneratedResponse { name: "made.html".to_owned(), bytes: said.into_bytes() };
            asked.query.starts_with("r=2").then_some(made)
        };
        let files = StaticFiles::in_folder(site.base.path().join("dist"));
        let made = super::Website { maker: Box::new(maker), ..super::Website::static_only(files) };
        let server = Server::start_on_address(made, Ipv4Addr::LOCALHOST, 0).unwrap();
        let get = |target: &str| {
            let mut stream = TcpStream::connect(server.address).unwrap();
            write!(stream, "GET {target} HTTP/1.1\r\nHost: here:80\"><x\r\n\r\n").unwrap();
            let mut answer = String::new();
            stream.read_to_string(&mut answer).unwrap();
            answer
        };
        let made = get("/?r=2abc");
        assert!(made.ends_with("\r\n\r\n/ r=2abc here:80") && made.contains("text/html"), "{made}");
        assert!(get("/?r=none").ends_with("<p>page"), "else the file");
        assert!(get("/").ends_with("<p>page"));
    }

    #[test]
    fn nothing_outside_the_folder_is_served() {
        let site = Website::new();
        for target in [
            "/../secret.txt",
            "/..%2fsecret.txt",
            "/%2e%2e/secret.txt",
            "//secret.txt",
            "/.hidden",
            "/..",
            "/dist/../../secret.txt",
            "/..\\secret.txt",
        ] {
            let answer = site.get(target, "");
            assert!(answer.starts_with("HTTP/1.1 404"), "{target}: {answer}");
        }
    }

    #[test]
    fn what_is_no_request_is_refused() {
        let site = Website::new();
        for (request, status) in [
            ("POST / HTTP/1.1\r\n\r\n", "405"),
            ("GET index.html HTTP/1.1\r\n\r\n", "400"),
            ("GET /\r\n\r\n", "400"),
            ("GET\r\n\r\n", "400"),
            ("GET / nonsense\r\n\r\n", "400"),
            ("GET /none HTTP/1.0\nnot a header\n\n", "404"),
            ("\r\n\r\n", "405"),
        ] {
            let answer = site.ask(request);
            assert!(answer.starts_with(&format!("HTTP/1.1 {status}")), "{request:?}: {answer}");
        }
        let many = "X: y\r\n".repeat(request::MAX_HEADER_LINES);
        assert!(site.get("/", &many).starts_with("HTTP/1.1 431"));
        let long = read_line(&mut "G".repeat(100_000).as_bytes()).unwrap_err();
        assert_eq!(long, "400 Bad Request");
    }

    #[test]
    fn a_stopped_server_is_gone_and_another_takes_its_place() {
        let site = Website::new();
        let folder = site.base.path().join("dist");
        let server = Server::start_on_localhost(&folder, 0).unwrap();
        let (address, port) = (server.address, server.port());
        drop(server);
        assert!(TcpStream::connect(address).is_err());
        let again = Server::start_on_localhost(&folder, port).unwrap();
        assert_eq!(again.url(), format!("http://localhost:{port}/"));
    }
}
