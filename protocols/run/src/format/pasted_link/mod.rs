//! Finds a link in pasted text that mail or chat programs may have altered.
//!
//! The text may hold prose around the link, and the link may be bracketed, followed by punctuation, wrapped over quoted
//! lines, encoded as quoted-printable or HTML, or hidden in a redirect (see the `encodings` module). An encoded run is
//! self-delimiting, so nothing about the run is guessed: it either decodes completely or is reported as damaged.
//!
//! Both the command line and the UI read pasted links through [`extract_link`].

mod encodings;
mod run_or_link;

pub use run_or_link::{RunOrLink, parse_run_or_link};

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress, inflate_flags};

use crate::format::link::{DecodeLinkError, MAX_LINK_CHARS, decode_run_text};
use crate::format::text_format::MAX_RUN_TEXT_BYTES;

/// The link options that take no value, such as `&embed`.
const VALUELESS_LINK_OPTIONS: &[&str] = &["embed", "present", "play"];
/// The names of the link options that take a value, including the trailing `=`, as in `lesson=`.
const LINK_OPTIONS_TAKING_VALUES: &[&str] = &[
    "assignment=",
    "beside=",
    "faults=",
    "goal=",
    "lesson=",
    "say=",
    "show=",
    "step=",
    "stop=",
    "task=",
    "text=",
    "view=",
    "charts=",
    "select=",
    "why=",
    "pov=",
    "panel=",
    "range=",
    "lanes=",
    "explore=",
    "picture=",
    "debug=",
    "require=",
    "screen=",
    "summary=",
    "retry=",
    "played=",
    "done=",
    "all=",
    "card=",
    "sheet=",
    "answer=",
    "values=",
    "panes=",
    "watch=",
];
/// The link options whose value is a sentence. Punctuation at the end of such a value may be part of it rather than of the
/// surrounding text.
const LINK_OPTIONS_TAKING_SENTENCES: &[&str] = &["say=", "stop=", "task="];
/// The link options whose value may contain unescaped spaces, as it can in a hand-written link.
const LINK_OPTIONS_ALLOWING_SPACES: &[&str] = &["goal=", "say=", "show=", "stop=", "task="];
/// The minimum length of an encoded run, in characters.
const MIN_ENCODED_RUN_CHARS: usize = 12;
/// The maximum number of characters that one call to [`extract_link`] may parse. It bounds the running time for any input.
const MAX_CHARS_SCANNED_FOR_LINKS: usize = 16 * MAX_LINK_CHARS;

/// Why a text does not yield exactly one link.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum ExtractLinkError {
    /// Nothing in the text looks like a link to a run, an assignment or a lesson.
    #[error("the text does not contain a link to a run")]
    NoLinkFound,
    /// The text holds this many different links.
    #[error("the text contains {0} different links. Keep only one of them")]
    MultipleLinks(usize),
    /// The text contains a link to a run that cannot be decoded, for example because it was cut short.
    #[error(transparent)]
    Damaged(DecodeLinkError),
}

/// Returns the link in `text` as Potholes wrote it, starting with `#`.
///
/// Copies of one link count once. A link to a run wins over a link to an assignment or a lesson, because a student's reply
/// often quotes the teacher's message.
///
/// # Errors
/// When the text holds no link, only a damaged one, or several different ones.
pub fn extract_link(text: &str) -> Result<String, ExtractLinkError> {
    let mut search = LinkScanner {
        found_links: Vec::new(),
        first_decode_error: None,
        remaining_char_budget: MAX_CHARS_SCANNED_FOR_LINKS,
    };
    for reading in encodings::candidate_decodings(text) {
        let (first_decode_error, is_read) =
            (search.first_decode_error.clone(), !search.found_links.is_empty());
        search.collect_links(&reading, reading == text.trim());
        if is_read {
            // In a less likely reading, a link that is still encoded looks damaged.
            search.first_decode_error = first_decode_error;
        }
    }
    let LinkScanner { mut found_links, first_decode_error, .. } = search;
    let best = found_links.iter().map(|link| link.kind).max();
    found_links.retain(|link| Some(link.kind) == best);
    match (found_links.as_slice(), first_decode_error) {
        // Opening the quoted assignment instead of the damaged run would hide the damage.
        ([], Some(damage))
        | (
            [
                FoundLink {
                    kind:
                        PastedLinkKind::HomeworkAssignmentOrLesson | PastedLinkKind::DamagedHomeworkAssignment,
                    ..
                },
                ..,
            ],
            Some(damage),
        ) => Err(ExtractLinkError::Damaged(damage)),
        ([], None) => Err(ExtractLinkError::NoLinkFound),
        ([link], _) | ([link @ FoundLink { kind: PastedLinkKind::DamagedHomeworkAssignment, .. }, ..], _) => {
            Ok(format!("#{}", link.link_parts.join("&")))
        }
        (several, _) => Err(ExtractLinkError::MultipleLinks(several.len())),
    }
}

/// The kind of content in a link, from least to most preferred when a text has several links.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum PastedLinkKind {
    DamagedHomeworkAssignment,
    #[default]
    HomeworkAssignmentOrLesson,
    /// A link to a run that may have been cut short. Its text is uncompressed and lacks the usual last line, `shown …`, which
    /// gives the playback position.
    TruncatedRun,
    Run,
}

#[derive(Default)]
struct FoundLink {
    kind: PastedLinkKind,
    /// The part of the link that identifies it: the encoded run or, if there is none, the `assignment=` or `lesson=` option. Two
    /// links that agree on it count as copies of one link.
    dedup_key: Option<String>,
    /// The link's `&`-separated parts in their original order: the encoded run and options such as `view=…`.
    link_parts: Vec<String>,
    /// How many entries of `link_parts` were parsed intact. If the text has several copies of a link, the one with the
    /// highest count is kept.
    intact_link_part_count: usize,
}

struct LinkScanner {
    found_links: Vec<FoundLink>,
    first_decode_error: Option<DecodeLinkError>,
    remaining_char_budget: usize,
}

impl LinkScanner {
    /// Adds the links in `text`, which is one candidate decoding of the pasted input, to `found_links`. `is_original_text` is
    /// true if decoding left the input unchanged.
    fn collect_links(&mut self, text: &str, is_original_text: bool) {
        // A link that starts before any space or bracket is all there is on the line.
        let surrounds = |c: char| c.is_whitespace() || "<([{\"'`*“‘«".contains(c);
        let address_end =
            (is_original_text && !text.contains('\n')).then(|| text.find(surrounds).unwrap_or(text.len()));
        let mut at = 0;
        while let Some(offset) = text[at..].find(is_base64) {
            at += offset;
            let (before, rest) = text.split_at(at);
            let mut length = rest.find(|c: char| !c.is_ascii_alphanumeric()).unwrap_or(rest.len()).max(1);
            let introduction = before.trim_end();
            if self.remaining_char_budget == 0 {
                return;
            }
            if !introduction.ends_with('&') {
                let is_whole_input = address_end.is_some_and(|end| at < end);
                if let Some((link, used)) = self.parse_link(rest, is_whole_input) {
                    self.add_or_replace_link(link);
                    length = used;
                } else if ["#", "?r=", "&r="].iter().any(|marker| introduction.ends_with(marker)) {
                    self.record_decode_error(rest);
                }
            }
            at += length;
        }
    }

    fn add_or_replace_link(&mut self, link: FoundLink) {
        match self.found_links.iter_mut().find(|known| known.dedup_key == link.dedup_key) {
            Some(known) if known.intact_link_part_count < link.intact_link_part_count => *known = link,
            Some(_) => {}
            None => self.found_links.push(link),
        }
    }

    fn record_decode_error(&mut self, text: &str) {
        let word = leading_base64_chars(text);
        if self.first_decode_error.is_none()
            && word.starts_with(['1', '2'])
            && word.len() >= MIN_ENCODED_RUN_CHARS
        {
            self.first_decode_error = decode_run_text(word).err();
        }
    }

    /// Parses the link at the start of `text`. Returns the link and the number of bytes consumed, or `None` if no link starts
    /// there. `is_whole_input` is true if the user pasted only the link, with no prose around it.
    fn parse_link(&mut self, text: &str, is_whole_input: bool) -> Option<(FoundLink, usize)> {
        let mut link = FoundLink::default();
        let mut rest = self.consume_run_or_option(text, is_whole_input, &mut link)?;
        while let Some(next) = strip_prefix_across_line_breaks(rest, "&") {
            let next = skip_line_break(next);
            rest = match self.consume_run_or_option(next, is_whole_input, &mut link) {
                Some(rest) => rest,
                // A damaged run after an option must not leave a link that opens without it.
                None if link.kind <= PastedLinkKind::HomeworkAssignmentOrLesson
                    && next.starts_with(['1', '2']) =>
                {
                    self.record_decode_error(next);
                    return None;
                }
                // Tracking parameters, and options of later versions.
                None => next.trim_start_matches(|c: char| is_base64(c) || "=%.~+".contains(c)),
            };
        }
        link.dedup_key.is_some().then_some((link, text.len() - rest.len()))
    }

    /// Parses the encoded run or the option at the start of `text` and adds it to `link`. Returns the remaining text, or `None`
    /// if `text` starts with neither.
    fn consume_run_or_option<'t>(
        &mut self,
        text: &'t str,
        is_whole_input: bool,
        link: &mut FoundLink,
    ) -> Option<&'t str> {
        if link.kind <= PastedLinkKind::HomeworkAssignmentOrLesson
            && let Some((word, run, rest)) = self.parse_encoded_run(text)
            && run.contains("potholes")
        {
            let is_whole = word.starts_with('2') || crate::format::text_format::has_saved_playhead_line(&run);
            link.kind = if is_whole { PastedLinkKind::Run } else { PastedLinkKind::TruncatedRun };
            link.dedup_key = Some(word.clone());
            link.link_parts.push(word);
            link.intact_link_part_count += 1;
            return Some(rest);
        }
        let (name, rest) = parse_option_name(text)?;
        let may_be_packed = matches!(name, "assignment=" | "text=");
        let packed = if may_be_packed { self.parse_encoded_run(skip_line_break(rest)) } else { None };
        let (value, rest, intact) = match packed {
            Some((word, _, rest)) => (word, rest, true),
            None if VALUELESS_LINK_OPTIONS.contains(&name) => (String::new(), rest, true),
            None => {
                self.remaining_char_budget = self.remaining_char_budget.saturating_sub(rest.len());
                let (value, rest) = parse_option_value(name, rest, is_whole_input);
                let intact = !may_be_packed || value.ends_with(".md");
                (value, rest, intact)
            }
        };
        let part = format!("{name}{value}");
        if matches!(name, "assignment=" | "lesson=") && link.dedup_key.is_none() {
            link.dedup_key = Some(part.clone());
            link.kind = if intact {
                PastedLinkKind::HomeworkAssignmentOrLesson
            } else {
                PastedLinkKind::DamagedHomeworkAssignment
            };
        }
        link.link_parts.push(part);
        link.intact_link_part_count += usize::from(intact);
        Some(rest)
    }

    /// Parses the base64-encoded run or text at the start of `text`, even if it is wrapped over several lines. Returns the
    /// encoded form without line breaks, the decoded text and the rest of `text`.
    fn parse_encoded_run<'t>(&mut self, text: &'t str) -> Option<(String, String, &'t str)> {
        if !text.starts_with(['1', '2']) {
            return None;
        }
        let (mut letters, mut rest) = (String::new(), text);
        while rest.starts_with(is_base64) && letters.len() <= MAX_LINK_CHARS {
            let piece = leading_base64_chars(rest);
            letters.push_str(piece);
            rest = skip_line_break(&rest[piece.len()..]);
        }
        if letters.len() < MIN_ENCODED_RUN_CHARS {
            return None;
        }
        self.remaining_char_budget = self.remaining_char_budget.saturating_sub(letters.len() + 1_000);
        let first_piece = leading_base64_chars(text);
        let length = encoded_run_len(&letters).filter(|length| *length <= letters.len());
        // A hand-made undeflated link may have lines after “shown”, or no such line.
        let unwrapped = text.starts_with('1') && length.is_none_or(|length| length < first_piece.len());
        let word =
            if unwrapped && decode_run_text(first_piece).is_ok() { first_piece } else { &letters[..length?] };
        let unpacked = decode_run_text(word).ok()?;
        self.remaining_char_budget = self.remaining_char_budget.saturating_sub(unpacked.len());
        Some((word.to_owned(), unpacked, strip_prefix_across_line_breaks(text, word)?))
    }
}

/// Returns how many characters at the start of `base64_text` make up one encoded run, since unrelated text may follow it. Returns
/// `None` if the end of the run cannot be found.
fn encoded_run_len(base64_text: &str) -> Option<usize> {
    let (version, body) = base64_text.split_at(1);
    let padding = "A".repeat(body.len().next_multiple_of(4) - body.len());
    let bytes = URL_SAFE_NO_PAD.decode(format!("{body}{padding}")).ok()?;
    let used = if version == "2" {
        let flags = inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
        let mut output = vec![0; MAX_RUN_TEXT_BYTES + 1];
        let (status, used, _) = decompress(&mut DecompressorOxide::new(), &bytes, &mut output, 0, flags);
        (status == TINFLStatus::Done).then_some(used)?
    } else {
        const SHOWN_MOMENT_LINE_PREFIX: &[u8] = b"\nshown ";
        let start = bytes
            .windows(SHOWN_MOMENT_LINE_PREFIX.len())
            .position(|window| window == SHOWN_MOMENT_LINE_PREFIX)?
            + 1;
        start + bytes[start..].iter().position(|byte| *byte == b'\n')? + 1
    };
    Some(1 + (used * 4).div_ceil(3))
}

/// Parses the name of a known link option at the start of `text`. Returns the name, including the `=` if the option takes a
/// value, and the remaining text.
fn parse_option_name(text: &str) -> Option<(&'static str, &str)> {
    let key = LINK_OPTIONS_TAKING_VALUES
        .iter()
        .find_map(|key| Some((*key, strip_prefix_across_line_breaks(text, key)?)));
    key.or_else(|| {
        let (flag, rest) = VALUELESS_LINK_OPTIONS
            .iter()
            .find_map(|flag| Some((*flag, strip_prefix_across_line_breaks(text, flag)?)))?;
        (!rest.starts_with(|c: char| c.is_alphanumeric())).then_some((flag, rest))
    })
}

/// Parses the value of the link option `name` from the start of `text`, and returns it with the remaining text. A value has no
/// end marker, so its end may have to be guessed. `is_whole_input` is true if the user pasted only the link, with no prose around
/// it.
fn parse_option_value<'t>(name: &str, text: &'t str, is_whole_input: bool) -> (String, &'t str) {
    let (stretch, next) = text.split_at(text.find('&').unwrap_or(text.len()));
    let leaves_link = stretch.contains(['#', '"']) || stretch.contains("://") || stretch.contains("\n\n");
    let has_next =
        next.strip_prefix('&').is_some_and(|next| parse_option_name(skip_line_break(next)).is_some());
    let (value, rest) = if has_next && (is_whole_input || !leaves_link) {
        return (stretch.replace('\n', "").replace('#', "%23"), next);
    } else if is_whole_input && LINK_OPTIONS_ALLOWING_SPACES.contains(&name) && !stretch.contains("<http") {
        (stretch.trim_end_matches('#').replace('#', "%23"), next)
    } else {
        parse_unterminated_option_value(text)
    };
    if is_whole_input && LINK_OPTIONS_TAKING_SENTENCES.contains(&name) {
        return (value, rest);
    }
    (trim_trailing_punctuation(&value).to_owned(), rest)
}

/// Parses the value of a link's last option, which no `&` terminates, and returns it with the remaining text. The value continues
/// across a line break only if the next line looks like part of a URL.
fn parse_unterminated_option_value(text: &str) -> (String, &str) {
    let piece_length = |text: &str| {
        text.find(|c: char| c.is_whitespace() || "&#<>\"[]{}|`“”«»".contains(c)).unwrap_or(text.len())
    };
    let (first, mut rest) = text.split_at(piece_length(text));
    let mut value = first.to_owned();
    while let Some(line) = rest.strip_prefix('\n') {
        let (piece, after) = line.split_at(piece_length(line));
        let in_escape = value.bytes().rev().take(2).any(|byte| byte == b'%');
        let bare = trim_trailing_punctuation(piece);
        let is_word = bare.starts_with(char::is_uppercase) && bare.chars().all(char::is_alphabetic);
        let fills_line = !is_word && !bare.is_empty() && bare != "--" && !after.starts_with(' ');
        if piece.is_empty() || !(value.is_empty() || in_escape || piece.contains('%') || fills_line) {
            break;
        }
        value.push_str(piece);
        rest = after;
    }
    (value, rest)
}

/// Removes the punctuation and the closing brackets that the surrounding sentence put after a value.
fn trim_trailing_punctuation(mut value: &str) -> &str {
    let mut unmatched = value.matches(')').count().saturating_sub(value.matches('(').count());
    loop {
        value = value.trim_end_matches(['.', ',', ';', ':', '!', '?', '\'', '’', '*', '_', '…', '。']);
        match value.strip_suffix(')') {
            Some(shorter) if unmatched > 0 => (value, unmatched) = (shorter, unmatched - 1),
            _ => return value,
        }
    }
}

fn is_base64(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '-' || c == '_'
}

fn leading_base64_chars(text: &str) -> &str {
    &text[..text.find(|c| !is_base64(c)).unwrap_or(text.len())]
}

/// Skips any leading whitespace in `text`, with the `>` quote markers that follow it. Spaces count as line breaks, because a
/// single-line text field turns a pasted line break into a space.
fn skip_line_break(text: &str) -> &str {
    if text.starts_with(char::is_whitespace) {
        text.trim_start_matches(|c: char| c.is_whitespace() || c == '>')
    } else {
        text
    }
}

/// Returns the rest of `text` after `prefix`, or `None` if it does not start with `prefix`. Whitespace and email quote markers
/// are skipped, so a line break may fall anywhere in the prefix.
fn strip_prefix_across_line_breaks<'t>(text: &'t str, prefix: &str) -> Option<&'t str> {
    prefix.chars().try_fold(text, |rest, c| skip_line_break(rest).strip_prefix(c))
}
/// Whether a command-line argument must be a file name rather than a link. That is so if it contains a dot, a slash or a
/// backslash, but no `#` and nothing that is recognised as a link.
pub fn looks_like_file_name(file_or_link: &str) -> bool {
    !file_or_link.contains('#')
        && file_or_link.contains(['.', '/', '\\'])
        && extract_link(file_or_link) == Err(ExtractLinkError::NoLinkFound)
}
