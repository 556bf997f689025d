//! Finds fields that a reader does not interpret, but that may decide an operation's outcome.
//!
//! Ignoring `"applied": false` would count a refused write as acknowledged. Guessing is no better, because the same field could
//! mean a timeout. So a file with such a field is refused, unless the field is empty or agrees with the recorded outcome.

use smallvec::SmallVec;

use crate::history::Outcome;
use text::shorten;

use super::error::{ReadError, ReadErrorCause};
use super::value_arena::{ParsedValueKind, ParsedValueRef};

/// What a field's name suggests that it holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Meaning {
    /// An error, or whether there was one.
    Error,
    /// Whether the operation succeeded.
    Success,
    /// Whether the key exists.
    Presence,
    /// A status or its code.
    Status,
    /// A status or a returned value.
    Reply,
    /// The version that the operation required or found.
    Version,
    /// Free text or a setting, which matters only if it names a failure.
    Remark,
    /// Whether the operation timed out, unless it is a duration.
    Timeout,
    Other,
}

impl Meaning {
    fn of(name: &str) -> Self {
        let words = words(name);
        let words: SmallVec<&str, 4> = words.split_whitespace().collect();
        match words.as_slice() {
            [
                "schema" | "format" | "api" | "app" | "client" | "server" | "protocol" | "go" | "log",
                "version",
            ] => Meaning::Other,
            [.., "version" | "ver" | "revision" | "rev" | "etag"] => Meaning::Version,
            [.., "timeout"] => Meaning::Timeout,
            ["err" | "error" | "exception" | "failure" | "fail" | "abort", ..]
            | [.., "timed", "out"]
            | ["wrong", "leader"]
            | ["rolled", "back"] => Meaning::Error,
            [.., last] if is_failure_word(last) => Meaning::Error,
            ["not", "found"] => Meaning::Error,
            [.., "ok" | "success" | "successful" | "succeeded" | "applied" | "committed" | "accepted"]
            | [.., "ack" | "acked" | "acknowledged" | "swapped"]
            | ["written" | "done" | "completed" | "commit"] => Meaning::Success,
            [.., "found" | "exists"] => Meaning::Presence,
            [.., "status" | "statuscode" | "outcome"]
            | ["code" | "rc" | "retcode" | "returncode" | "sqlstate"]
            | [.., "status" | "http" | "grpc" | "exit" | "return" | "response" | "result", "code"] => {
                Meaning::Status
            }
            [.., "result" | "results"] | ["res" | "ret" | "response" | "resp" | "reply"] => Meaning::Reply,
            ["type" | "kind" | "state" | "reason" | "message" | "msg" | "output"] => Meaning::Remark,
            _ => Meaning::Other,
        }
    }
}

/// Separates the words of a name in any style with spaces, so that `errCode` and `ERR_CODE` both give `err code`.
fn words(name: &str) -> String {
    let mut words = String::with_capacity(name.len() + 4);
    let mut previous = ' ';
    let mut letters = name.chars().peekable();
    while let Some(letter) = letters.next() {
        let ends_acronym = previous.is_uppercase() && letters.peek().is_some_and(|next| next.is_lowercase());
        if letter.is_uppercase() && (previous.is_lowercase() || ends_acronym) {
            words.push(' ');
        }
        words.push(if letter.is_alphanumeric() { letter.to_ascii_lowercase() } else { ' ' });
        previous = letter;
    }
    words
}

fn is_failure_word(word: &str) -> bool {
    matches!(word, "err" | "error" | "errors" | "errno" | "errmsg" | "errcode" | "errorcode" | "exception")
        || matches!(word, "fail" | "failed" | "failure" | "aborted" | "rejected" | "refused" | "denied")
        || matches!(word, "conflict" | "cancelled" | "canceled" | "timeout" | "timed" | "timedout")
        || matches!(word, "unknown" | "maybe" | "indeterminate" | "uncertain" | "ambiguous")
}

fn is_success(words: &[&str]) -> bool {
    match words {
        ["not", ..] => false,
        [.., "ok"] | ["no", "error"] | ["200" | "201" | "204", ..] => true,
        [word] => {
            matches!(
                *word,
                "okay" | "success" | "successful" | "succeeded" | "applied" | "committed" | "done"
            ) || matches!(*word, "completed" | "ack" | "acked" | "acknowledged" | "stored" | "created")
        }
        _ => false,
    }
}

/// What a reader understood of one event or operation, to compare its other fields with.
#[derive(Clone, Copy)]
pub(super) struct Understood<'t> {
    pub line: u64,
    /// [`Outcome::Pending`] for an invocation.
    pub outcome: Outcome,
    /// The value that was written or read.
    pub value: Option<ParsedValueRef<'t>>,
    /// How this format records an operation that did not succeed.
    pub advice: &'static str,
}

impl Understood<'_> {
    /// Checks the fields of `map`, except those named in `known` in any letter case.
    pub(super) fn check_fields(self, map: ParsedValueRef<'_>, known: &[&str]) -> Result<(), ReadError> {
        for (name, item) in map.map_entries() {
            let name = name.as_keyword_name().unwrap_or_default();
            if !known.iter().any(|known| known.eq_ignore_ascii_case(name)) {
                self.check_field(name, Meaning::of(name), item)?;
            }
        }
        Ok(())
    }

    /// Checks one field, and everything that is nested in it.
    pub(super) fn check_field(
        self,
        name: &str,
        meaning: Meaning,
        item: ParsedValueRef<'_>,
    ) -> Result<(), ReadError> {
        let Some((path, found)) = self.find_conflict(meaning, item) else { return Ok(()) };
        let message = format!(
            "the field “{}” is {}, which may decide this operation's outcome, but Potholes does not know what it means. {}. \
             Then remove the field, or rename it to “note”",
            shorten::after(&format!("{name}{path}"), 60),
            found.excerpt_for_error(),
            self.advice
        );
        Err(ReadError::on_line(self.line, ReadErrorCause::BadDocument(message)))
    }

    /// Returns the path within `item` to a value that casts doubt on the outcome, and that value.
    fn find_conflict<'v>(
        self,
        meaning: Meaning,
        item: ParsedValueRef<'v>,
    ) -> Option<(String, ParsedValueRef<'v>)> {
        // The details of a failure can hold anything.
        let explains_failure = meaning == Meaning::Error && self.outcome != Outcome::Ok;
        let repeats_value =
            meaning == Meaning::Reply && self.value.is_some_and(|value| are_equal(value, item));
        match item.kind() {
            _ if explains_failure || repeats_value => None,
            ParsedValueKind::Map => item.map_entries().find_map(|(name, inner)| {
                let name = name.as_keyword_name().unwrap_or_default();
                let inherits = meaning == Meaning::Error || name.eq_ignore_ascii_case("value");
                let (path, found) =
                    self.find_conflict(if inherits { meaning } else { Meaning::of(name) }, inner)?;
                Some((format!(".{name}{path}"), found))
            }),
            ParsedValueKind::List | ParsedValueKind::Set => {
                item.children().find_map(|inner| self.find_conflict(meaning, inner))
            }
            _ => (meaning != Meaning::Other && self.conflicts_with(meaning, item))
                .then(|| (String::new(), item)),
        }
    }

    fn conflicts_with(self, meaning: Meaning, scalar: ParsedValueRef<'_>) -> bool {
        let text = scalar
            .as_int()
            .map_or_else(|| words(scalar.as_text().unwrap_or_default()), |number| number.to_string());
        let words: SmallVec<&str, 4> = text.split_whitespace().collect();
        let words = words.as_slice();
        if matches!(words, [] | [.., "nil" | "null" | "none"]) {
            return false;
        }
        let (is_true, is_false) = (matches!(words, ["true" | "yes"]), matches!(words, ["false" | "no"]));
        let is_zero = matches!(words, ["0"]);
        let has_no_value = self.value.is_none_or(|value| value.is_nil() || value.as_text() == Some(""));
        let says_absent = matches!(words, [.., "no", "key"] | [.., "not", "found" | "exist"] | ["404"]);
        match (self.outcome, meaning) {
            // A version with dots is that of a program.
            (Outcome::Ok | Outcome::Pending, Meaning::Version) => {
                !is_zero && !scalar.as_text().is_some_and(|text| text.contains('.'))
            }
            (Outcome::Failed, Meaning::Success) => is_true,
            (Outcome::Failed | Outcome::Unknown | Outcome::Pending, _) | (_, Meaning::Other) => false,
            _ if is_success(words) || says_absent && has_no_value => false,
            (_, Meaning::Error) => !is_false && !is_zero,
            // A positive number is a count, an index or a time.
            (_, Meaning::Success) => !is_true && !text.starts_with(|first: char| matches!(first, '1'..='9')),
            (_, Meaning::Presence) => (is_false || is_zero) && !has_no_value,
            (_, Meaning::Status) => !is_true && !is_zero,
            (_, Meaning::Reply) => !is_true,
            (_, Meaning::Timeout) => is_true,
            (_, Meaning::Remark) => {
                matches!(words, [.., "false"]) || words.iter().any(|word| is_failure_word(word))
            }
        }
    }
}

fn are_equal(one: ParsedValueRef<'_>, other: ParsedValueRef<'_>) -> bool {
    (one.kind(), one.as_int(), one.as_text()) == (other.kind(), other.as_int(), other.as_text())
        && one.children().count() == other.children().count()
        && one.children().zip(other.children()).all(|(one, other)| are_equal(one, other))
}
