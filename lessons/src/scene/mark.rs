//! Parses a mark: `[phrase](@ TARGET; TARGET | label)`.

use std::fmt;

use sim::ActorId;
use sim::kit::join_with;

use super::figure::parse_actors;
use super::{Passage, WrittenMark};
use crate::condition::{Condition, Expression};
use crate::format::prose::{Paragraph, ProseSpan, find_closing_parenthesis, parse_markup};
use crate::format::suggestions::unknown_word_message;

const TARGET_FUNCTIONS: &[&str] = &[
    "fact", "sent", "received", "lost", "asked", "answered", "failed", "gave_up", "did", "broken", "node",
    "item",
];
const ORDINALS: [&str; 5] = ["first", "second", "third", "fourth", "fifth"];
/// Limits the search for the end of a phrase, so that parsing takes linear time even if the text is all brackets.
const MAX_PHRASE_CHARS: usize = 300;

/// Which of a target's matches a mark points at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pick {
    Latest,
    /// The match with this index, from 0.
    Nth(usize),
    All,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum TargetSpec {
    /// A call of one of the condition language's event functions.
    Events(Pick, Condition),
    Actors(Vec<ActorId>),
    Items(Vec<String>),
}

impl fmt::Display for TargetSpec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Events(Pick::Nth(index), call) => write!(f, "{} {call}", ORDINALS[*index]),
            Self::Events(Pick::Latest | Pick::All, call) => write!(f, "{call}"),
            Self::Actors(actors) => write!(f, "node({})", join_with(actors, " ")),
            Self::Items(words) => write!(f, "item({})", words.join(", ")),
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct MarkSpec {
    pub targets: Vec<TargetSpec>,
    pub label: Option<String>,
}

impl MarkSpec {
    /// Parses what follows the `@`.
    pub(crate) fn parse(source: &str) -> Result<Self, String> {
        let targets = split_outside_quotes(source, '|').next().unwrap_or_default();
        let label = source.get(targets.len() + 1..).map(str::trim).filter(|label| !label.is_empty());

        let targets: Vec<_> =
            split_outside_quotes(targets, ';').map(parse_target).collect::<Result<_, _>>()?;
        if targets.iter().filter(|target| matches!(target, TargetSpec::Items(_))).count() > 1 {
            return Err("a mark can have only one “item(…)”".to_owned());
        }
        Ok(Self { targets, label: label.map(str::to_owned) })
    }
}

fn split_outside_quotes(text: &str, separator: char) -> impl Iterator<Item = &str> {
    let mut is_quoted = false;
    text.split(move |character| {
        is_quoted ^= character == '"';
        character == separator && !is_quoted
    })
}

fn parse_target(text: &str) -> Result<TargetSpec, String> {
    let text = text.trim();
    let (head, arguments) = text
        .strip_suffix(')')
        .and_then(|call| call.split_once('('))
        .ok_or_else(|| format!("“{text}” is not a target. Use a function, as in fact(leader, n1)"))?;

    let (quantifier, function) = head.rsplit_once(' ').unwrap_or(("", head));
    let pick = match quantifier.trim() {
        "" => Pick::Latest,
        "all" => Pick::All,
        word => Pick::Nth(ORDINALS.iter().position(|ordinal| *ordinal == word).ok_or_else(|| {
            format!("“{word}” cannot come before a target; use all, {}", ORDINALS.join(", "))
        })?),
    };

    match function {
        _ if !TARGET_FUNCTIONS.contains(&function) => {
            Err(unknown_word_message("target", function, TARGET_FUNCTIONS))
        }
        _ if arguments.trim_matches([' ', ',']).is_empty() => {
            Err(format!("“{function}()” needs an argument"))
        }
        "node" | "item" if pick != Pick::Latest => {
            Err(format!("“{quantifier}” cannot come before “{function}(…)”"))
        }
        "node" => {
            let words = arguments.split([' ', ',']).filter(|word| !word.is_empty());
            Ok(TargetSpec::Actors(words.map(parse_actors).collect::<Result<Vec<_>, _>>()?.concat()))
        }
        // Items are selected by their words, so without a word every item would be.
        "item" if !arguments.contains(char::is_alphanumeric) => {
            Err(format!("“item({arguments})” needs a word or a number"))
        }
        "item" => {
            let words = split_outside_quotes(arguments, ',').map(|word| word.trim().trim_matches('"'));
            Ok(TargetSpec::Items(words.map(str::to_owned).collect()))
        }
        _ => {
            let call =
                Condition::parse(&format!("{function}({arguments})")).map_err(|error| error.to_string())?;
            if !matches!(call.root, Expression::Call(..)) {
                return Err(format!("“{call}” is not one target. Join several with “;”"));
            }
            call.validate_as_value_expression(None)?;
            Ok(TargetSpec::Events(pick, call))
        }
    }
}

/// Like [`Paragraph::parse`], but also finds the marks. Each phrase becomes ordinary spans of its own, so that whatever reads the
/// paragraph need not know about marks.
pub(crate) fn parse_marked_paragraph(
    text: &str,
    passage: Passage,
) -> Result<(Paragraph, Vec<WrittenMark>), String> {
    let mut pieces = Vec::new();
    let mut marks = Vec::new();
    let mut unparsed = text;
    let mut rest = text;
    while let Some(character) = rest.chars().next() {
        let Some((phrase, after)) = split_off_phrase(rest) else {
            // Brackets in code or in a value do not start a mark.
            rest = parse_markup(rest)?.map_or(&rest[character.len_utf8()..], |(_, after)| after);
            continue;
        };

        let end = find_closing_parenthesis(after)
            .ok_or_else(|| format!("the mark “[{phrase}](@ …” has no closing parenthesis"))?;
        let source = after[..end].trim();
        MarkSpec::parse(source).map_err(|reason| format!("in the mark “{phrase}”: {reason}"))?;
        if phrase.trim().is_empty() {
            return Err(format!("the mark “(@ {source})” needs a phrase between its brackets"));
        }

        pieces.extend(Paragraph::parse(&unparsed[..unparsed.len() - rest.len()])?.pieces);
        let start = pieces.len();
        pieces.extend(Paragraph::parse(phrase)?.pieces);
        marks.push(WrittenMark { passage, spans: start..pieces.len(), source: source.to_owned() });
        rest = &after[end + 1..];
        unparsed = rest;
    }
    pieces.extend(Paragraph::parse(unparsed)?.pieces);

    let is_unread = |piece: &ProseSpan| match piece {
        ProseSpan::Plain(text) | ProseSpan::Strong(text) => text.contains("](@"),
        _ => false,
    };
    if pieces.iter().any(is_unread) {
        return Err("a mark needs its opening “[”, and cannot be inside bold text or another mark. \
            Write [**phrase**](@ TARGET)"
            .to_owned());
    }
    Ok((Paragraph { line: 0, pieces }, marks))
}

/// If `text` starts with `[phrase](@`, returns the phrase and the text after the `@`. A phrase may contain brackets in pairs.
fn split_off_phrase(text: &str) -> Option<(&str, &str)> {
    let inner = text.strip_prefix('[')?;
    let mut depth = 1;
    let (end, _) = inner.char_indices().take(MAX_PHRASE_CHARS).find(|(_, character)| {
        depth += i32::from(*character == '[') - i32::from(*character == ']');
        depth == 0
    })?;
    Some((&inner[..end], inner[end..].strip_prefix("](@")?))
}
