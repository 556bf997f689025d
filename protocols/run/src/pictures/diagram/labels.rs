//! The text beside an arrow.

use serde_json::{Map, Value as Json};
use sim::ids::MessageId;
use sim::names::NameKind;
use sim::trace::timeline_data::MessageArrow;
use text::shorten;

use super::Source;

pub(super) const MAX_LABEL_CHARS: usize = 28;
/// A program's message may take two lines, because its fields are all that tells it from the next.
const MAX_BODY_CHARS: usize = 44;
/// A field is left out if less of it than this would fit.
const MIN_FIELD_CHARS: usize = 12;

pub(super) fn label(source: &Source<'_>, id: MessageId, record: &MessageArrow) -> String {
    let is_brief = source.is_among(record, &source.spec.brief_kinds);
    let contents = source.replay.contents.get(&id).filter(|contents| !is_brief && !contents.label.is_empty());
    let label = match contents {
        Some(contents) => {
            let body = contents.body.as_deref().and_then(body_label);
            body.unwrap_or_else(|| shorten::to_fit(&contents.label, MAX_LABEL_CHARS))
        }
        None => source.trace.names().title(NameKind::Message, source.kind_of(record)).into_owned(),
    };

    // All of a program's responses are of one kind, so a kind can have several templates. The first that fits is used.
    let templates = source.spec.labels.iter();
    let mut templates =
        templates.filter(|template| source.is_among(record, std::slice::from_ref(&template.kind)));
    let value_of = |name: &str| match name {
        "" => Some(label.clone()),
        _ => source.replay.placeholders.get(&(id, name.to_owned())).cloned(),
    };
    if let Some(own) = templates.find_map(|template| template.fill(&value_of)) {
        return shorten::to_fit(&own, MAX_BODY_CHARS);
    }

    // A value that the label already has is not repeated.
    match source.spec.detail.as_ref().zip(source.replay.details.get(&id)) {
        Some((detail, value))
            if !label.split(|letter: char| !letter.is_alphanumeric()).any(|word| word == value) =>
        {
            format!("{label} ({} {})", detail.noun, shorten::to_fit(value, MAX_LABEL_CHARS))
        }
        _ => label,
    }
}

/// A program's message with as many of its fields as fit. Its usual label has only one value, and merely counts a collection's items.
///
/// Returns `None` if the program has labelled the message itself.
fn body_label(json: &str) -> Option<String> {
    let body: Map<String, Json> = serde_json::from_str(json).ok()?;
    if body.get("label").is_some_and(Json::is_string) {
        return None;
    }

    // The shortest fields come first, so that one long value cannot crowd out the rest.
    let payload = body.iter().filter(|(name, _)| !["type", "msg_id", "in_reply_to"].contains(&name.as_str()));
    let mut fields: Vec<String> =
        payload.map(|(name, value)| format!("{name}={}", value.to_string().replace('"', ""))).collect();
    fields.sort_by_key(String::len);

    let mut label = shorten::to_fit(body.get("type")?.as_str()?, MAX_LABEL_CHARS);
    for field in fields {
        let room = MAX_BODY_CHARS.saturating_sub(label.chars().count() + 1);
        if field.chars().count() > room {
            let rest = if room < MIN_FIELD_CHARS { "…".to_owned() } else { shorten::to_fit(&field, room) };
            label = format!("{label} {rest}");
            break;
        }
        label = format!("{label} {field}");
    }
    Some(label.replace(char::is_control, " "))
}

#[cfg(test)]
mod tests {
    use super::body_label;

    #[test]
    fn a_body_shows_as_many_values_as_fit() {
        let label = body_label(r#"{"type": "gossip", "counts": {"n1": 2}, "msg_id": 7}"#);
        assert_eq!(label.as_deref(), Some("gossip counts={n1:2}"));

        let long = r#"{"type": "gossip", "seen": [100, 101, 102, 103, 104, 105, 106, 107, 108], "ttl": 3}"#;
        let label = body_label(long).unwrap();
        assert!(label.starts_with("gossip ttl=3 seen=[100,101,") && label.ends_with('…'), "{label}");

        assert_eq!(body_label(r#"{"type": "update", "label": "insert a", "bytes": "AAEC"}"#), None);
    }
}
