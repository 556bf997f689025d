//! Undoes the encodings that mail programs, chat programs and link scanners apply to an address.

use std::iter::successors;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

/// How many redirects may be nested in each other.
const MAX_NESTED_REDIRECTS: usize = 3;

/// The `(markup, replacement)` pairs that undo HTML, JSON and Markdown escaping in a pasted link, and remove invisible
/// characters. They are applied in order.
const MARKUP_REPLACEMENTS: &[(&str, &str)] = &[
    ("\\u0026", "&"),
    ("\\u003d", "="),
    ("&amp;", "&"),
    // HTML that was escaped twice.
    ("&amp;", "&"),
    ("&#38;", "&"),
    ("&#x26;", "&"),
    ("&#35;", "#"),
    ("&#x23;", "#"),
    ("&#61;", "="),
    ("&#x3D;", "="),
    ("&#45;", "-"),
    ("&#95;", "_"),
    ("&#39;", "'"),
    ("&quot;", "\""),
    ("&lt;", "<"),
    ("&gt;", ">"),
    ("&nbsp;", " "),
    ("&shy;", ""),
    ("<wbr>", ""),
    ("<wbr/>", ""),
    ("<wbr />", ""),
    ("<br>\n", "\n"),
    ("<br>", "\n"),
    ("<br/>", "\n"),
    ("<br />", "\n"),
    ("\\\n", "\n"),
    ("\\_", "_"),
    ("\\-", "-"),
    ("\\&", "&"),
    ("\\=", "="),
    // Soft hyphens, zero-width spaces and direction marks.
    ("\u{ad}", ""),
    ("\u{200b}", ""),
    ("\u{200e}", ""),
    ("\u{2060}", ""),
    ("\u{feff}", ""),
    // Typographic and non-breaking hyphens.
    ("\u{2010}", "-"),
    ("\u{2011}", "-"),
];

/// Returns the ways in which `text` can be decoded (quoted-printable, HTML, redirect URLs), the most likely first. A text does
/// not say how it was encoded, so the caller tries them all.
pub(super) fn candidate_decodings(text: &str) -> Vec<String> {
    let text = text.trim().replace("\r\n", "\n").replace('\r', "\n");
    let may_be_quoted_printable = text.contains("=3D") || text.contains("=\n");
    let decoded = may_be_quoted_printable
        .then(|| decode_hex_escapes(&strip_email_quoting(&text).replace("=\n", ""), b'='));
    let mut readings = Vec::new();
    for text in decoded.into_iter().chain([text]) {
        let outermost = Some(strip_email_quoting(&without_markup(text)));
        let layers = successors(outermost, |outer| {
            unwrap_proofpoint_v3(outer).or_else(|| decode_redirect_parameters(outer))
        });
        let layers: Vec<String> = layers.take(1 + MAX_NESTED_REDIRECTS).collect();
        readings.extend(layers.into_iter().rev());
    }
    readings
}

fn without_markup(text: String) -> String {
    MARKUP_REPLACEMENTS
        .iter()
        .fold(text, |text, (from, to)| if text.contains(from) { text.replace(from, to) } else { text })
}

/// Removes the leading whitespace, the `>` quote markers and the trailing whitespace from each line of `text`.
fn strip_email_quoting(text: &str) -> String {
    let lines = text.lines().map(|line| line.trim_start_matches(|c: char| c.is_whitespace() || c == '>'));
    lines.map(str::trim_end).collect::<Vec<_>>().join("\n")
}

/// Decodes each `escape_byte` that is followed by two hexadecimal digits.
fn decode_hex_escapes(text: &str, escape_byte: u8) -> String {
    let digit = |byte: &u8| char::from(*byte).to_digit(16);
    let (mut rest, mut bytes) = (text.as_bytes(), Vec::with_capacity(text.len()));
    while let [first, after @ ..] = rest {
        rest = after;
        if let [high, low, after @ ..] = after
            && *first == escape_byte
            && let (Some(high), Some(low)) = (digit(high), digit(low))
        {
            bytes.push((high * 16 + low) as u8);
            rest = after;
        } else {
            bytes.push(*first);
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

fn without_whitespace(text: &str) -> String {
    text.split_whitespace().collect()
}

/// Decodes each query parameter that holds a percent-encoded link, as in Outlook's Safe Links, Google's redirects and version 2
/// of Proofpoint's URL Defense. Returns `None` if there is no such parameter.
fn decode_redirect_parameters(text: &str) -> Option<String> {
    const ENCODED_LINK_MARKERS: &[&str] = &["%23", "%2523", "%3fr", "%253fr", "?r%3d", "%26r%3d"];
    let decode = |parameter: &str| {
        let joined = without_whitespace(parameter);
        if let Some((_, address)) = joined.split_once("/v2/url?u=") {
            return decode_hex_escapes(&address.replace('-', "%").replace('_', "/"), b'%');
        }
        let lower = joined.to_ascii_lowercase();
        let is_option = super::parse_option_name(parameter).is_some();
        let holds_link = !is_option && ENCODED_LINK_MARKERS.iter().any(|marker| lower.contains(marker));
        if holds_link { decode_hex_escapes(&joined, b'%') } else { parameter.to_owned() }
    };
    let decoded = text.split('&').map(decode).collect::<Vec<_>>().join("&");
    (decoded != text).then_some(decoded)
}

/// Extracts the original URLs from links rewritten by version 3 of Proofpoint's URL Defense, which have the form
/// `…/v3/__ADDRESS__;REPLACED!!…`. Returns them separated by blank lines, or `None` if there are none.
fn unwrap_proofpoint_v3(text: &str) -> Option<String> {
    let joined = without_whitespace(text);
    let addresses = joined.split("/v3/__").skip(1).filter_map(|wrapped| {
        let (address, tail) = wrapped.split_once("__;")?;
        let replaced = URL_SAFE_NO_PAD.decode(super::leading_base64_chars(tail)).ok()?;
        Some(restore_chars_masked_by_proofpoint(address, &String::from_utf8_lossy(&replaced)))
    });
    let addresses: Vec<String> = addresses.collect();
    (!addresses.is_empty()).then(|| addresses.join("\n\n"))
}

/// Restores the characters that Proofpoint's URL Defense replaced with asterisks in `address`, taking them in order from
/// `original_chars`. `*` stands for one character, `**A` for two, `**B` for three, and so on.
fn restore_chars_masked_by_proofpoint(address: &str, original_chars: &str) -> String {
    const PROOFPOINT_RUN_LENGTH_ALPHABET: &str =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    let (mut restored, mut original_chars) = (String::new(), original_chars.chars());
    let mut letters = address.chars().peekable();
    while let Some(letter) = letters.next() {
        if letter != '*' {
            restored.push(letter);
            continue;
        }
        let run = letters.next_if_eq(&'*').and_then(|_| PROOFPOINT_RUN_LENGTH_ALPHABET.find(letters.next()?));
        restored.extend(original_chars.by_ref().take(run.map_or(1, |index| index + 2)));
    }
    restored
}
