//! Follows the nodes, clients and values that a violation names, so that a story shows both sides of a conflict.

use super::calls::Call;
use super::changes::{Change, How};
use super::inquiry::Inquiry;
use serde_json::Value as Json;
use sim::ids::{ActorId, EventId};
use sim::subject::Subject;
use sim::timeline_data::OperationOutcome;

/// Whether `text` is a value or a key anywhere in `json`.
fn mentions(json: &Json, text: &str) -> bool {
    match json {
        Json::String(own) => own == text,
        Json::Array(items) => items.iter().any(|item| mentions(item, text)),
        Json::Object(map) => map.iter().any(|(key, item)| key == text || mentions(item, text)),
        // A small number is as likely to be a counter.
        other => text.len() > 1 && other.as_i64().is_some_and(|number| text.parse() == Ok(number)),
    }
}

fn is_about(change: &Change<'_>, text: &str) -> bool {
    change.path[1..].contains(&text)
        || match change.how {
            How::Set { now, .. } => mentions(now, text),
            How::Items { lost, gained, .. } => lost.iter().chain(gained).any(|it| mentions(it, text)),
        }
}

impl Inquiry<'_> {
    pub(super) fn follow_subjects(&mut self) {
        let (trace, harm) = (&self.narrator.failure.trace, self.narrator.failure.harm.event);
        let named =
            trace.violations.iter().filter(|it| it.event == harm).flat_map(|it| trace.subjects_of(it));
        let values = Vec::from_iter(
            named.clone().filter_map(|it| if let Subject::Text(text) = it { Some(&**text) } else { None }),
        );
        for subject in named {
            match subject {
                Subject::Actor(client) if client.is_client() => _ = self.follow_client(*client),
                Subject::Actor(node) => self.follow_node(*node, &values),
                _ => {}
            }
        }
    }

    /// Flags the calls that receive the client's last request and that grant it.
    fn follow_client(&mut self, client: ActorId) -> Option<()> {
        let failure = self.narrator.failure;
        let last = failure
            .trace
            .story
            .operations
            .iter()
            .rfind(|it| it.client == client && it.invoked_by < failure.harm.event)?;
        let is_granted =
            |event: &EventId| last.outcome == OperationOutcome::Ok && *event <= failure.harm.event;
        if let Some(response) = self.narrator.response_event(last).filter(is_granted) {
            self.flag(response, 13, None);
        }
        let (_, request) = failure.sent_in(last.invoked_by).next()?;
        self.flag(self.call_at(request.end_event)?.event, 9, None);
        Some(())
    }

    /// Flags the node's last call that handles each of `values`. If the node misses a deadline, also flags its very last call.
    fn follow_node(&mut self, node: ActorId, values: &[&str]) {
        let failure = self.narrator.failure;
        let own = self.calls.iter().rev().filter(|call| call.node == node);
        for value in values {
            let field_of = |call: &Call| {
                call.entry_changes().iter().find(|it| is_about(it, value)).map(|it| it.field().to_owned())
            };
            let body_of = |call: &Call| self.body(failure.delivered(call.event)?.0);
            let receipt = own.clone().rfind(|call| body_of(call).is_some_and(|body| mentions(&body, value)));
            if let Some(call) = own.clone().find(|call| field_of(call).is_some()).or(receipt) {
                self.flag(call.event, 13, None);
                field_of(call).into_iter().for_each(|field| self.point_at(call.event, &field));
            }
        }
        if let Some(call) = own
            .clone()
            .next()
            .filter(|_| self.anchors().is_empty() || values.is_empty() && self.narrator.witnesses.is_empty())
        {
            self.flag(call.event, 10, None);
        }
    }
}
