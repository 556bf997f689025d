//! A cursor over the words of a command. Each parsing method reports what it expected if the next word does not match.

use super::error::excerpt;
use super::limits::{MAX_ACTORS_PER_COMMAND, MAX_COUNT_ARGUMENT, MAX_PARTITION_GROUPS, MAX_SLOWDOWN_FACTOR};
use super::{ActorSelector, CommandError, KERNEL_COMMAND_IDS};
use crate::environment::clock::MAX_DRIFT_PPB;
use crate::ids::ActorId;
use crate::names::{DisplayNames, NameKind};
use crate::time::Span;
use std::sync::Arc;
use text::spelling::closest_match;

/// The tokens that end a list of actors.
const ACTOR_LIST_TERMINATORS: [&str; 4] = ["|", "→", "for", "to"];

/// Keywords that occur inside commands, and so cannot be site names.
const RESERVED_WORDS: [&str; 22] = [
    "all",
    "at",
    "bandwidth",
    "by",
    "corrupt",
    "drift",
    "fail",
    "for",
    "from",
    "full",
    "in",
    "keep",
    "loss",
    "next",
    "off",
    "ok",
    "on",
    "reorder",
    "step",
    "to",
    "torn",
    "wipe",
];

/// A command's arguments and the current position in them.
pub(super) struct WordCursor<'a> {
    command_name: &'a str,
    words: Vec<&'a str>,
    next_index: usize,
    parsed_selector_count: usize,
}

impl ActorSelector {
    /// Parses an actor or a role: `n1`, `c2`, `@leader`, `@g1.leader`.
    pub(super) fn parse_actor_or_role(word: &str) -> Option<ActorSelector> {
        match word.strip_prefix('@') {
            None => word.parse().ok().map(ActorSelector::Actor),
            Some(role) if role.splitn(2, '.').all(is_valid_name) && !role.contains('-') => {
                Some(ActorSelector::Role(role.into()))
            }
            Some(_) => None,
        }
    }

    /// Parses an actor, a role or a site.
    pub(super) fn parse_actor_role_or_site(word: &str) -> Option<ActorSelector> {
        ActorSelector::parse_actor_or_role(word)
            .or_else(|| is_valid_site_name(word).then(|| ActorSelector::Site(word.into())))
    }

    /// Parses a leading `@leader` or `@leader in east`. Returns the selector and the number of words consumed.
    pub(crate) fn parse_role_prefix<T: AsRef<str>>(words: &[T]) -> Option<(ActorSelector, usize)> {
        let Some(ActorSelector::Role(role)) =
            words.first().and_then(|word| ActorSelector::parse_actor_or_role(word.as_ref()))
        else {
            return None;
        };
        match words {
            [_, within, site, ..] if within.as_ref() == "in" && is_valid_site_name(site.as_ref()) => {
                Some((ActorSelector::RoleAt(role, site.as_ref().into()), 3))
            }
            _ => Some((ActorSelector::Role(role), 1)),
        }
    }
}

/// Whether `word` is a valid name for a message kind, timer, Byzantine behaviour, parameter or lab-specific command. A name
/// starts with a letter and has at most 40 ASCII letters, digits, underscores and hyphens.
pub(crate) fn is_valid_name(word: &str) -> bool {
    word.len() <= 40
        && word.starts_with(|c: char| c.is_ascii_alphabetic())
        && word.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_' || b == b'-')
}

/// Parses a duration such as `300ms`. Returns `None` if it is malformed or longer than 1000 hours, the most that parsing a
/// [`Span`] allows.
fn parse_duration(word: &str) -> Option<Span> {
    word.parse().ok()
}

/// Whether `word` is a valid site name: neither a keyword nor similar to an actor's ID.
fn is_valid_site_name(word: &str) -> bool {
    let like_an_actor = matches!(word.as_bytes(), [b'n' | b'c'] | [b'n' | b'c', b'0'..=b'9', ..]);
    // Stored runs may have a site whose name has since been given to a command.
    let original = DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES.original_id(NameKind::LabCommand, word);
    let is_keyword = RESERVED_WORDS.contains(&word) || KERNEL_COMMAND_IDS.contains(&original);

    is_valid_name(word) && !word.contains('-') && !like_an_actor && !is_keyword
}

impl<'a> WordCursor<'a> {
    /// Creates a cursor over `rest`, the text after the command's name. The text is split at whitespace, and each `→`, `->` or
    /// `|` becomes a word of its own. Fails if there are too many words.
    pub(super) fn new(command_name: &'a str, rest: &'a str) -> Result<Self, CommandError> {
        let mut words = Vec::new();
        for word in rest.split_whitespace() {
            let mut word = word;
            while let Some((at, length)) = find_arrow_or_pipe(word) {
                words.extend((at > 0).then(|| &word[..at]));
                words.push(if &word[at..at + length] == "|" { "|" } else { "→" });
                word = &word[at + length..];
            }
            words.extend((!word.is_empty()).then_some(word));
        }
        let words = Self { command_name, words, next_index: 0, parsed_selector_count: 0 };
        if words.words.len() > 3 * MAX_ACTORS_PER_COMMAND {
            Err(words.too_many_items_error("words", 3 * MAX_ACTORS_PER_COMMAND))
        } else {
            Ok(words)
        }
    }

    pub(super) fn peek(&self) -> Option<&'a str> {
        self.words.get(self.next_index).copied()
    }

    pub(super) fn remaining_word_count(&self) -> usize {
        self.words.len() - self.next_index
    }

    pub(super) fn skip_word(&mut self) {
        self.next_index += 1;
    }

    /// Consumes the next word if it equals `word`, and returns whether it did.
    pub(super) fn consume_if(&mut self, word: &str) -> bool {
        let next = self.peek() == Some(word);
        self.next_index += usize::from(next);
        next
    }

    pub(super) fn expect(
        &mut self,
        word: &str,
        description_for_error: &'static str,
    ) -> Result<(), CommandError> {
        if self.consume_if(word) { Ok(()) } else { Err(self.unexpected_word_error(description_for_error)) }
    }

    pub(super) fn expect_end(&self) -> Result<(), CommandError> {
        match self.peek() {
            None => Ok(()),
            Some(word) => Err(CommandError::Left {
                command: self.command_name.to_owned(),
                place: self.next_word_ordinal(),
                found: excerpt(word),
            }),
        }
    }

    /// The number of the next word within the command, for error messages. The command's name is word 1.
    fn next_word_ordinal(&self) -> u16 {
        (self.next_index + 2) as u16
    }

    fn unexpected_word_error(&self, expected: &'static str) -> CommandError {
        self.error_with_suggestion(expected, None)
    }

    fn error_with_suggestion(&self, expected: &'static str, suggestion: Option<String>) -> CommandError {
        let (command, place) = (self.command_name.to_owned(), self.next_word_ordinal());
        match self.peek() {
            None => CommandError::Missing { command, place: place - 1, expected },
            Some(word) => {
                CommandError::Word { command, place, found: excerpt(word), expected, near: suggestion }
            }
        }
    }

    pub(super) fn too_many_items_error(&self, noun: &'static str, limit: usize) -> CommandError {
        CommandError::TooMany { command: self.command_name.to_owned(), what: noun, most: limit }
    }

    /// Parses the next word with `parse` and consumes it. If there is no next word or `parse` returns `None`, returns an error
    /// that uses `expected` to describe what should be there.
    fn parse_next<T>(
        &mut self,
        expected: &'static str,
        parse: impl Fn(&'a str) -> Option<T>,
    ) -> Result<T, CommandError> {
        let value = self.peek().and_then(parse).ok_or_else(|| self.unexpected_word_error(expected))?;
        self.skip_word();
        Ok(value)
    }

    pub(super) fn parse_selector(&mut self) -> Result<ActorSelector, CommandError> {
        let who = self.parse_next(
            "a node, client, role or site, such as n1, c1, @leader or east",
            ActorSelector::parse_actor_role_or_site,
        )?;
        Ok(self.parse_optional_site_suffix(who))
    }

    /// If `selector` is a role followed by `in SITE`, consumes those words and restricts the role to that site.
    pub(super) fn parse_optional_site_suffix(&mut self, selector: ActorSelector) -> ActorSelector {
        match (selector, &self.words[self.next_index..]) {
            (ActorSelector::Role(role), ["in", site, ..]) if is_valid_site_name(site) => {
                self.next_index += 2;
                ActorSelector::RoleAt(role, (*site).into())
            }
            (selector, _) => selector,
        }
    }

    /// Parses an actor, a role or the wildcard `*`, which gives `None`.
    pub(super) fn parse_selector_or_wildcard(&mut self) -> Result<Option<ActorSelector>, CommandError> {
        let anyone =
            |word| if word == "*" { Some(None) } else { ActorSelector::parse_actor_or_role(word).map(Some) };
        let who =
            self.parse_next("a node, client, role or wildcard, such as n1, c1, @leader or *", anyone)?;
        Ok(who.map(|who| self.parse_optional_site_suffix(who)))
    }

    pub(super) fn parse_site(&mut self) -> Result<Arc<str>, CommandError> {
        let expected = "a site name that is not a node, a client or a command word, such as east";
        self.parse_next(expected, |word| is_valid_site_name(word).then(|| word.into()))
    }

    /// Parses two or more site names.
    pub(super) fn parse_sites(&mut self) -> Result<Vec<Arc<str>>, CommandError> {
        let mut sites = vec![self.parse_site()?, self.parse_site()?];
        while self.peek().is_some_and(is_valid_site_name) {
            sites.push(self.parse_site()?);
        }
        if sites.len() > MAX_PARTITION_GROUPS {
            Err(self.too_many_items_error("sites", MAX_PARTITION_GROUPS))
        } else {
            Ok(sites)
        }
    }

    /// Parses all remaining words as actor IDs. At least one is required.
    pub(super) fn parse_actor_ids(&mut self) -> Result<Vec<ActorId>, CommandError> {
        let mut actors = Vec::new();
        while actors.is_empty() || self.peek().is_some() {
            actors.push(self.parse_next("a node or client, such as n1 or c1", |word| word.parse().ok())?);
        }
        if actors.len() > MAX_ACTORS_PER_COMMAND {
            Err(self.too_many_items_error("names", MAX_ACTORS_PER_COMMAND))
        } else {
            Ok(actors)
        }
    }

    /// Parses one or more actors, roles or sites.
    pub(super) fn parse_selectors(&mut self) -> Result<Vec<ActorSelector>, CommandError> {
        let mut names = vec![self.parse_selector()?];
        while self.peek().is_some_and(|word| !ACTOR_LIST_TERMINATORS.contains(&word)) {
            names.push(self.parse_selector()?);
        }
        self.parsed_selector_count += names.len();
        if self.parsed_selector_count > MAX_ACTORS_PER_COMMAND {
            Err(self.too_many_items_error("names", MAX_ACTORS_PER_COMMAND))
        } else {
            Ok(names)
        }
    }

    pub(super) fn parse_name(&mut self, expected: &'static str) -> Result<Arc<str>, CommandError> {
        self.parse_next(expected, |word| is_valid_name(word).then(|| word.into()))
    }

    pub(super) fn parse_one_of(
        &mut self,
        words: &[&'static str],
        expected: &'static str,
    ) -> Result<&'static str, CommandError> {
        let found = self.peek().and_then(|word| words.iter().find(|known| **known == word));
        match found {
            Some(known) => {
                self.skip_word();
                Ok(known)
            }
            None => {
                let near = self
                    .peek()
                    .and_then(|word| closest_match(word, words.iter().copied()).map(str::to_owned));
                Err(self.error_with_suggestion(expected, near))
            }
        }
    }

    pub(super) fn parse_number<N: std::str::FromStr + PartialOrd>(
        &mut self,
        expected: &'static str,
        min: N,
        max: N,
    ) -> Result<N, CommandError> {
        self.parse_next(expected, |word| {
            as_digit_string(word)?.parse().ok().filter(|n| (&min..=&max).contains(&n))
        })
    }

    /// Parses an optional `#N`, which selects the Nth oldest matching message. Returns 1 if it is absent.
    pub(super) fn parse_message_ordinal(&mut self) -> Result<u32, CommandError> {
        if !self.peek().is_some_and(|word| word.starts_with('#')) {
            return Ok(1);
        }
        self.parse_next("a message's position, such as #2 (the oldest is #1)", |word| {
            as_digit_string(word.strip_prefix('#')?)?
                .parse()
                .ok()
                .filter(|n| (1..=MAX_COUNT_ARGUMENT).contains(n))
        })
    }

    pub(super) fn parse_duration(&mut self) -> Result<Span, CommandError> {
        self.parse_next("a duration, such as 1.5s or 200ms", parse_duration)
    }

    /// Parses an optional duration such as `for 2s`.
    pub(super) fn parse_optional_duration(&mut self) -> Result<Option<Span>, CommandError> {
        if self.consume_if("for") { self.parse_duration().map(Some) } else { Ok(None) }
    }

    pub(super) fn parse_signed_nanos(&mut self) -> Result<i64, CommandError> {
        self.parse_next("a signed duration, such as +200ms or -1s", |word| {
            let (negative, word) = strip_leading_sign(word);
            let nanos = i64::try_from(parse_duration(word)?.0).ok()?;
            Some(if negative { -nanos } else { nanos })
        })
    }

    pub(super) fn parse_slowdown_factor(&mut self) -> Result<u32, CommandError> {
        self.parse_next("a slowdown of at most 10000x, such as 10x", |word| {
            as_digit_string(word.strip_suffix('x')?)?
                .parse()
                .ok()
                .filter(|n| (1..=MAX_SLOWDOWN_FACTOR).contains(n))
        })
    }

    /// Parses a percentage into basis points.
    pub(super) fn parse_basis_points(&mut self) -> Result<u32, CommandError> {
        self.parse_next("a percentage with at most two decimals, such as 10% or 0.25%", |word| {
            let points = parse_fixed_point(word.strip_suffix('%')?, 2)?;
            u32::try_from(points).ok().filter(|n| *n <= 10_000)
        })
    }

    /// Parses a drift rate into parts per billion.
    pub(super) fn parse_drift_ppb(&mut self) -> Result<i64, CommandError> {
        self.parse_next("a drift rate of at most 50%, such as 200ppm, -50ppm, 5ppb or 1%", |word| {
            let (negative, word) = strip_leading_sign(word);
            let parts = if let Some(n) = word.strip_suffix("ppm") {
                parse_fixed_point(n, 3)?
            } else if let Some(n) = word.strip_suffix("ppb") {
                parse_fixed_point(n, 0)?
            } else {
                parse_fixed_point(word.strip_suffix('%')?, 7)?
            };
            let parts = i64::try_from(parts).ok().filter(|n| *n <= MAX_DRIFT_PPB)?;
            Some(if negative { -parts } else { parts })
        })
    }
}

/// Finds the first `→`, `->` or `|` in `word`, and returns its offset and length in bytes.
fn find_arrow_or_pipe(word: &str) -> Option<(usize, usize)> {
    // Fast path: most words contain neither.
    if !word.bytes().any(|byte| matches!(byte, b'|' | b'-' | 0xe2)) {
        return None;
    }
    ["→", "->", "|"].iter().filter_map(|sign| word.find(sign).map(|at| (at, sign.len()))).min()
}

fn as_digit_string(word: &str) -> Option<&str> {
    (!word.is_empty() && word.bytes().all(|b| b.is_ascii_digit())).then_some(word)
}

/// Strips a leading sign. Returns whether it was a minus, and the rest.
fn strip_leading_sign(word: &str) -> (bool, &str) {
    match word.strip_prefix('-') {
        Some(rest) => (true, rest),
        None => (false, word.strip_prefix('+').unwrap_or(word)),
    }
}

/// Parses a fixed-point number with up to `decimal_places` decimals: `2.25` with two places gives 225.
fn parse_fixed_point(word: &str, decimal_places: usize) -> Option<u64> {
    let (whole, fraction) = match word.split_once('.') {
        Some((whole, fraction)) => (whole, as_digit_string(fraction)?),
        None => (word, ""),
    };
    if fraction.len() > decimal_places {
        return None;
    }
    let scale = 10u64.pow(decimal_places as u32);
    let fraction = format!("{fraction:0<decimal_places$}");
    let fraction: u64 = if decimal_places == 0 { 0 } else { fraction.parse().ok()? };
    as_digit_string(whole)?.parse::<u64>().ok()?.checked_mul(scale)?.checked_add(fraction)
}
