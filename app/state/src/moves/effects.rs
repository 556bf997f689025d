//! Says what a move does: the values that change on the cards, and a few sentences for the line below them and for screen readers.

use actions::moves::{Card, Change, Effects, SentMessage, Status, Table};
use run::moves::{Field, Message, Move, Preview};
use run::pictures::scene::BoardSpec;
use run::{Playback, PlaybackProgress};
use sim::kit::{capitalized, join_as_prose_list};
use sim::trace::timeline_data::RoleCategory;

use super::table::{describe_outcome, is_named, one_line, status_of, value_of};

/// How many facts, and how many kinds of message, the summary names.
const MAX_CLAUSES: usize = 3;
/// A further fact is left out if the facts would then have more bytes than this, because the summary has only two lines.
const MAX_FACTS_LENGTH: usize = 150;
/// The most events that a preview replays, or spends on checking the clients' history.
const CHECK_BUDGET: u64 = 20_000;

pub(super) fn of(made: &Move, preview: &Preview, table: &Table, spec: Option<&BoardSpec>) -> Effects {
    let sent = shown_messages(preview, spec).map(|message| SentMessage {
        from: message.from,
        to: message.to,
        label: message.label.clone(),
    });
    Effects {
        changes: table.cards.iter().filter_map(|card| change(card, preview)).collect(),
        sent: sent.collect(),
        summary: summarise(made, preview, spec),
        violation: preview.violations.first().map(|violation| violation.sentence.clone()),
        caveat: made.caveat.map(|caveat| caveat.to_string()),
    }
}

/// The messages that the move sends, without those that the board hides.
fn shown_messages<'a>(
    preview: &'a Preview,
    spec: Option<&'a BoardSpec>,
) -> impl Iterator<Item = &'a Message> {
    preview.sent.iter().filter(move |message| {
        spec.is_none_or(|spec| spec.shows_actor(message.to) && spec.shows_message(message.kind))
    })
}

fn change(card: &Card, preview: &Preview) -> Option<Change> {
    let after = preview.change(card.actor).map(|change| &change.after);
    let response = preview.responses.iter().find(|response| response.client == card.actor);
    if after.is_none() && response.is_none() && preview.actor != Some(card.actor) {
        return None;
    }

    // A running client's status is the progress of its request.
    let status = match response {
        Some(response) => Some(Status {
            text: describe_outcome(response.outcome).to_owned(),
            category: Some(RoleCategory::Client),
        }),
        None => after
            .map(status_of)
            .filter(|status| card.actor.is_node() || status.category != card.status.category),
    };
    let values = card.rows.iter().filter_map(|row| {
        let value = one_line(value_of(after?, &row.id)?);
        (value != row.value).then(|| (row.id.clone(), value))
    });
    Some(Change {
        actor: card.actor,
        status: status.filter(|status| *status != card.status),
        values: values.collect(),
    })
}

fn summarise(made: &Move, preview: &Preview, spec: Option<&BoardSpec>) -> String {
    let mut sentences =
        Vec::from_iter(preview.no_effect.iter().map(|reason| format!("It has no effect: {reason}")));

    // Routine facts are better than nothing.
    let has_significant = preview.facts.iter().any(|fact| fact.matters);
    let facts = preview.facts.iter().filter(|fact| fact.matters == has_significant && fact.actor.is_node());
    // A violation takes one of the lines.
    let fact_count = match spec {
        Some(spec) if spec.hides_facts => 0,
        _ if preview.violations.is_empty() => MAX_CLAUSES,
        _ => 1,
    };
    let mut length = 0;
    for (index, fact) in facts.take(fact_count).enumerate() {
        length += fact.sentence.len();
        if index == 0 || length <= MAX_FACTS_LENGTH {
            sentences.push(as_sentence(&fact.sentence));
        }
    }
    if sentences.is_empty() {
        // If the author has chosen the cards' fields, the others would only distract.
        let chosen = spec.filter(|spec| !spec.fields.is_empty());
        let is_relevant = |field: &&Field| {
            chosen.is_none_or(|spec| spec.labelled_fields().any(|(_, name)| is_named(field, name)))
        };
        let fields = preview.changes.iter().filter(|change| change.actor.is_node()).flat_map(|change| {
            change.new_fields().filter(is_relevant).map(|field| {
                format!("On {}, “{}” becomes {}", change.actor, field.title, one_line(&field.value))
            })
        });
        sentences.extend(fields.take(MAX_CLAUSES));
    }

    sentences.extend(
        preview.responses.iter().map(|response| format!("{} finishes {}", response.client, response.text)),
    );
    let sent = Vec::from_iter(shown_messages(preview, spec));
    let fans = sent.chunk_by(|one, other| (one.from, &one.label) == (other.from, &other.label));
    sentences.extend(fans.take(MAX_CLAUSES).filter(|_| preview.actor.is_some()).map(describe_fan));
    let is_uneventful = sentences.is_empty() && preview.changes.is_empty() && preview.sent.is_empty();
    if let Some(actor) = preview.actor.filter(|_| is_uneventful) {
        sentences.push(format!("{actor} sends nothing, and its fields stay the same"));
    }

    let all = std::iter::once(&made.sentence).chain(&sentences);
    Vec::from_iter(all.map(|sentence| format!("{}.", sentence.trim_end_matches('.')))).join(" ")
}

/// Capitalises a clause, unless it starts with an ID such as `n1`.
fn as_sentence(clause: &str) -> String {
    let starts_with_id = clause.as_bytes().get(1).is_some_and(u8::is_ascii_digit);
    if starts_with_id { clause.to_owned() } else { capitalized(clause) }
}

fn describe_fan(messages: &[&Message]) -> String {
    let Some(first) = messages.first() else { return String::new() };
    format!(
        "{} sends “{}” to {}",
        first.from,
        first.label,
        join_as_prose_list(messages.iter().map(|message| message.to))
    )
}

/// The anomaly that the clients' history has at the moment shown, if any.
fn history_violation(playback: &Playback) -> Option<String> {
    playback.counterexample().map(|evidence| evidence.headline.clone())
}

/// The anomaly that a move would add to the clients' history. Only a response can, so the run is seldom copied.
pub(super) fn new_history_violation(playback: &Playback, preview: &Preview) -> Option<String> {
    let is_too_long = playback.shown_event_count().0 > CHECK_BUDGET;
    if preview.responses.is_empty() || is_too_long || history_violation(playback).is_some() {
        return None;
    }
    let mut copy = playback.fork();
    copy.issue_command(preview.command.clone()).ok()?;
    (copy.advance_seek_and_checks(CHECK_BUDGET) == PlaybackProgress::Done)
        .then(|| history_violation(&copy))?
}
