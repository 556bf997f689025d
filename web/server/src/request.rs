//! Reads and validates one HTTP request. Each line is passed to `httparse` as it arrives, so a connection never buffers more
//! than one line of the request's head.

use std::io::{self, BufRead, Read};

use crate::files::AcceptedEncodings;

/// The maximum length of the request line or a header, in bytes. It is large because a shared link can encode a whole run in its
/// URL.
const MAX_LINE_BYTES: u64 = 64 * 1024;
/// The maximum number of lines after the request line, including the blank line that ends the headers.
pub(crate) const MAX_HEADER_LINES: usize = 100;
/// The maximum size of a POST request's body, in bytes.
pub const MAX_POST_BYTES: usize = 128 * 1024;

/// The status code and reason phrase with which a request is rejected.
pub(crate) type ErrorStatus = &'static str;

const BAD_REQUEST: ErrorStatus = "400 Bad Request";
pub(crate) const METHOD_NOT_ALLOWED: ErrorStatus = "405 Method Not Allowed";

/// The parts of an HTTP request that this server uses.
pub(crate) struct Request {
    pub(crate) path: String,
    pub(crate) query: String,
    pub(crate) host: String,
    pub(crate) accepted_encodings: AcceptedEncodings,
    /// The entity tags of the copies that the client has cached, separated by commas.
    pub(crate) if_none_match: String,
    /// The body of a POST request, or `None` for GET and HEAD.
    pub(crate) post_body: Option<Vec<u8>>,
}

/// The values of the headers that this server uses. If a header is repeated, its last value counts.
#[derive(Default)]
struct RequestHeaders {
    /// The `Host` header, cut off at the first character that cannot be part of an address.
    host: String,
    accepted_encodings: AcceptedEncodings,
    if_none_match: String,
    content_length: Option<usize>,
    has_json_content_type: bool,
    origin: Option<String>,
}

/// Reads one line of the request's head, without its line ending.
pub(crate) fn read_line(reader: &mut impl BufRead) -> Result<String, ErrorStatus> {
    let mut line = Vec::new();
    reader.take(MAX_LINE_BYTES).read_until(b'\n', &mut line).map_err(status_for_read_error)?;
    if line.pop() != Some(b'\n') {
        return Err(BAD_REQUEST);
    }
    String::from_utf8(line).map(|line| line.trim_end().to_owned()).map_err(|_| BAD_REQUEST)
}

/// Parses the request line, and reads the headers and the body that follow it. A POST is allowed only if `accepts_posts`, and
/// only from this server's own origin.
pub(crate) fn read_request(
    request_line: &str,
    reader: &mut impl BufRead,
    accepts_posts: bool,
) -> Result<Request, ErrorStatus> {
    let head = format!("{request_line}\r\n\r\n");
    let mut no_headers = [];
    let mut parsed = httparse::Request::new(&mut no_headers);
    let is_well_formed = parsed.parse(head.as_bytes()).is_ok_and(|status| status.is_complete());
    // An unknown method takes precedence over any other error. `httparse` finds no method in a line of one word.
    let is_post = match parsed.method.unwrap_or(request_line) {
        "GET" | "HEAD" => false,
        "POST" if accepts_posts => true,
        _ => return Err(METHOD_NOT_ALLOWED),
    };
    let target = parsed.path.filter(|target| is_well_formed && target.starts_with('/')).ok_or(BAD_REQUEST)?;
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    let headers = RequestHeaders::read(reader)?;
    let post_body = is_post.then(|| read_post_body(reader, &headers)).transpose()?;
    let RequestHeaders { host, accepted_encodings, if_none_match, .. } = headers;
    Ok(Request {
        path: path.to_owned(),
        query: query.to_owned(),
        host,
        accepted_encodings,
        if_none_match,
        post_body,
    })
}

impl RequestHeaders {
    /// Reads up to and including the blank line. Lines that are not valid headers are ignored.
    fn read(reader: &mut impl BufRead) -> Result<Self, ErrorStatus> {
        let mut headers = Self::default();
        for _ in 0..MAX_HEADER_LINES {
            let line = read_line(reader)?;
            if line.is_empty() {
                return Ok(headers);
            }
            let block = format!("{line}\r\n\r\n");
            let mut storage = [httparse::EMPTY_HEADER];
            if let Ok(httparse::Status::Complete((_, [header]))) =
                httparse::parse_headers(block.as_bytes(), &mut storage)
            {
                headers.record_header(header.name, &String::from_utf8_lossy(header.value));
            }
        }
        Err("431 Request Header Fields Too Large")
    }

    fn record_header(&mut self, header_name: &str, value: &str) {
        match header_name.to_ascii_lowercase().as_str() {
            "accept-encoding" => self.accepted_encodings = AcceptedEncodings::parse_header(value),
            "content-length" => self.content_length = value.parse().ok(),
            "content-type" => self.has_json_content_type = value.starts_with("application/json"),
            "if-none-match" => self.if_none_match = value.to_owned(),
            "origin" => self.origin = Some(value.to_owned()),
            "host" => {
                let is_address_char = |c: &char| c.is_ascii_alphanumeric() || ".:-[]".contains(*c);
                self.host = value.chars().take_while(is_address_char).collect();
            }
            _ => {}
        }
    }
}

/// Validates a POST request and reads its body. To block cross-site requests, any `Origin` header must be this server's own, and
/// the content type must be JSON. A browser sends JSON to another site only after a CORS preflight, which this server never
/// approves.
fn read_post_body(reader: &mut impl Read, headers: &RequestHeaders) -> Result<Vec<u8>, ErrorStatus> {
    let own_origin = format!("http://{}", headers.host);
    if !headers.has_json_content_type || headers.origin.as_ref().is_some_and(|origin| *origin != own_origin) {
        return Err("403 Forbidden");
    }
    let length = headers.content_length.ok_or("411 Length Required")?;
    if length > MAX_POST_BYTES {
        return Err("413 Content Too Large");
    }
    let mut body = vec![0; length];
    reader.read_exact(&mut body).map_err(status_for_read_error)?;
    Ok(body)
}

fn status_for_read_error(error: io::Error) -> ErrorStatus {
    match error.kind() {
        io::ErrorKind::TimedOut | io::ErrorKind::WouldBlock => "408 Request Timeout",
        _ => BAD_REQUEST,
    }
}
