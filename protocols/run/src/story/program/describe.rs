//! Words a call of a handler as a step, and picks the lines that the step quotes.

use super::super::arrivals::Oddity;
use super::super::failure::Failure;
use super::super::steps::{Beat, Purpose};
use super::calls::{Call, Input, LOG_FACT, Message};
use super::changes::{Change, contains, field};
use super::inquiry::{Inquiry, Lead, Note};
use super::printer::{MAX_PARTS, Printer};
use crate::debug::{self, Tree};
use crate::sorting::SharedSort;
use sim::collections::ordered::SortedSet;
use sim::kit::join_as_prose_list;
use sim::rules::RuleFiring;
use sim::trace::timeline_data::OperationRecord;
use text::shorten;

const MAX_CHANGES_PER_CALL: usize = 2;
const MAX_LINES_PER_CALL: usize = 5;
/// A condition that governs a quoted line is quoted only while its step has fewer lines than this.
const MAX_LINES_WITH_CONDITIONS: usize = 3;
/// A call at which the trail starts may have this many lines more.
const EXTRA_LINES_AT_START: usize = 2;
const MAX_VALUES_PER_LINE: usize = 3;
const MAX_LOG_CHARS: usize = 72;
/// How Python, Java, Go and Rust begin to report an exception.
const EXCEPTION_MARKERS: [&str; 4] =
    ["Traceback (most recent", "Exception in thread", "panic: ", " panicked at "];

impl<'a> Inquiry<'a> {
    pub(super) fn printer(&self) -> Printer<'_> {
        Printer { language: self.source.language, max_parts: MAX_PARTS, wanted: &self.values }
    }

    fn show(&self, message: &Message) -> String {
        let body = Some(&message.body).filter(|it| **it != Tree::Null);
        body.map_or_else(|| "a long message".to_owned(), |it| self.printer().show(it))
    }

    /// The changes that bear on the failure. If none is known to, these are the call's first changes, or what a restart takes away.
    pub(super) fn relevant_changes(&self, note: &Note) -> Vec<&'a Change> {
        let call = self.call(note.call);
        let rank = |change: &Change| note.paths.iter().position(|it| *it == change.path);
        let mut changes =
            Vec::from_iter(call.changes.iter().filter(|it| note.paths.is_empty() || rank(it).is_some()));
        let has_value = |change: &Change| self.values.iter().any(|it| change.holds(it, false) != [false; 2]);
        changes.order_by(|it| {
            (rank(it), !has_value(it), matches!(call.input, Input::Restart) && !it.is_regression())
        });
        // An external program has no lines to quote in place of a change.
        changes.truncate(MAX_CHANGES_PER_CALL + usize::from(call.lines.is_empty()));
        changes
    }

    /// The numbered lines that the step of `note` quotes, and the index of the nearest in its event. Each has a comment, or an empty one.
    pub(super) fn lines_to_quote(&self, note: &Note) -> (Vec<(u32, String)>, Option<u32>) {
        let (call, mut quotes) = (
            self.call(note.call),
            Vec::from_iter(note.quotes.iter().filter(|it| !it.is_dull || it.uses_message)),
        );
        let controls = quotes.iter().map(|it| it.distance.controls).min().unwrap_or(0);
        // A line that combines the message with the node's state shows what the message did, however far it is from the first line.
        quotes.order_by(|it| {
            (it.distance.controls, it.distance.lines > 0 && !it.uses_message, it.distance.lines)
        });
        let is_start = self.source.has_dataflow() && note.leads.iter().any(|(_, is_followed)| *is_followed);
        let (extra, mut lines) =
            (if is_start { EXTRA_LINES_AT_START } else { 0 }, Vec::<(u32, String)>::new());
        for quote in &quotes {
            let has_room =
                quote.distance.controls == controls || lines.len() < MAX_LINES_WITH_CONDITIONS + extra;
            if has_room && lines.iter().all(|it| it.0 != quote.line) {
                lines.push((quote.line, quote.comment.clone()));
            }
        }
        if !self.source.has_dataflow() {
            // Without dataflow, the lines that say most about a call are those that the fewest other calls run.
            let count =
                |line| self.calls.all.iter().filter(|it| it.lines.binary_search(line).is_ok()).count();
            let code = call.lines.iter().filter(|it| self.source.line(**it).contains(char::is_alphabetic));
            let counted = SortedSet::from_iter(code.map(|line| (count(line), *line)));
            lines.extend(counted.into_iter().map(|(_, line)| (line, String::new())));
        }
        lines.truncate(MAX_LINES_PER_CALL + extra);
        (lines, quotes.first().map(|it| it.step))
    }

    /// A comment for `line`, with the values of its longest expressions, and its outcome if it is a condition.
    pub(super) fn comment(&self, line: u32, inputs: &[debug::Input], outcome: Option<bool>) -> String {
        let code = self.source.line(line).replace('\'', "\"");
        let printer = Printer { max_parts: MAX_VALUES_PER_LINE + 1, ..self.printer() };
        // The step shows the message, and an object or a function would say nothing.
        let is_shown = |it: &&debug::Input| {
            code.contains(&*it.expression)
                && !matches!(it.value, Tree::Record { .. })
                && field(&it.value, "type").is_none()
        };
        let inputs = Vec::from_iter(inputs.iter().filter(is_shown));
        let mut values = Vec::new();
        for (at, input) in inputs.iter().enumerate() {
            let is_part = inputs.iter().any(|it| {
                it.expression.split_once(&*input.expression).is_some_and(|(before, after)| {
                    before.ends_with(['[', '(', ' ']) && after.starts_with([']', ')', ','])
                        || before.is_empty() && after.starts_with(['[', '.'])
                })
            });
            if !is_part && inputs[..at].iter().all(|it| it.expression != input.expression) {
                values.push(format!("{} = {}", input.expression, printer.plain(&input.value)));
            }
        }
        values.truncate(MAX_VALUES_PER_LINE);
        let parts = [values.join(", ")].into_iter().chain(outcome.map(|it| Tree::Bool(it).to_string()));
        Vec::from_iter(parts.filter(|it| !it.is_empty())).join(" → ")
    }

    /// Says what `call` is given.
    fn opening(&self, call: &Call) -> String {
        let node = call.node;
        match &call.input {
            Input::Start => format!("{node} starts"),
            Input::Restart => format!("{node} restarts"),
            Input::Message(message @ Message { arrow, .. }) => {
                let from = if arrow.from == node { "itself".to_owned() } else { arrow.from.to_string() };
                let verb = match (arrow.is_request && !call.lines.is_empty(), arrow.from.is_client()) {
                    (true, true) => "'s request() handles",
                    (true, false) => "'s message() handles",
                    (false, _) => " receives",
                };
                let oddity = match self.narrator.failure.oddity_of(call.event) {
                    Some(Oddity::Duplicate) => format!(" a second time (sent at {})", arrow.sent),
                    Some(Oddity::Late) => format!(" only now (sent at {})", arrow.sent),
                    Some(Oddity::LateAndOvertaken) => format!(" out of order (sent at {})", arrow.sent),
                    Some(Oddity::Byzantine) | None => String::new(),
                };
                let article = if node.is_client() { "the service " } else { "" };
                format!("{article}{node}{verb} {} from {from}{oddity}", self.show(message))
            }
            Input::Synced => format!("{node} resumes after flush()"),
            Input::Timer => {
                let rule = self.narrator.evidence.rules_in(call.event).first();
                format!("{node} {}", rule.map_or("wakes up", |it| &it.explanation))
            }
        }
    }

    /// Says how the call at `index` responds to `request`. `is_known` says whether the step has already named that request.
    pub(super) fn describe_response(
        &self,
        index: usize,
        request: &OperationRecord,
        is_known: bool,
    ) -> Option<String> {
        let mut responses = self.call(index).sends.iter().filter(|it| it.arrow.to == request.client);
        let response = responses.clone().find(|it| Some(it.arrow.end_event) == request.completed_by)?;
        let rival = responses.find(|it| {
            field(&it.body, "in_reply_to") == field(&response.body, "in_reply_to") && it.body != response.body
        });
        // A transaction's response repeats its request, and any part of a witness's may be the one that is wrong.
        let whose = match request.function {
            "txn" => format!("{}'s transaction", request.client),
            _ => format!("{}'s “{}”", request.client, request.label),
        };
        let is_witness = self.narrator.witnesses.iter().any(|it| it.id == request.id);
        let max_parts = if is_witness { 4 * MAX_PARTS } else { MAX_PARTS };
        let body = Printer { max_parts, ..self.printer() }.show(&response.body);
        Some(match (response.is_plain_ack(), is_known) {
            _ if let Some(rival) = rival => {
                format!("responds twice to {whose}, and {body} arrives before {}", self.show(rival))
            }
            (true, true) => "acknowledges the request".to_owned(),
            (true, false) => format!("acknowledges {whose}"),
            (false, true) => format!("responds with {body}"),
            (false, false) => format!("responds to {whose} with {body}"),
        })
    }

    /// Says what the call at `index` sends. Anything but a response to a client is mentioned only if `with_peers` is set.
    fn describe_sends(&self, index: usize, with_peers: bool) -> Vec<String> {
        let call = self.call(index);
        let mut requests =
            self.requests.iter().copied().chain(&self.narrator.failure.trace.timeline.operations);
        let answered = requests.find(|it| self.responder(it) == Some(index));
        let response =
            answered.and_then(|it| self.describe_response(index, it, call.sender() == Some(it.client)));
        let has_value = |message: &Message| self.values.iter().any(|it| contains(&message.body, it, false));
        let others =
            call.sends.iter().filter(|it| with_peers && answered.is_none_or(|own| own.client != it.arrow.to));
        let best = others.clone().rev().max_by_key(|it| (has_value(it), it.arrow.is_request));
        let other = best.filter(|it| response.is_none() || has_value(it)).map(|best| {
            let receivers = others.filter(|it| self.show(it) == self.show(best)).map(|it| it.arrow.to);
            format!("sends {} to {}", self.show(best), join_as_prose_list(SortedSet::from_iter(receivers)))
        });
        other.into_iter().chain(response).map(|it| format!("it {it}")).collect()
    }

    /// Names what the call of `note` does in a few words, if it does more than send messages.
    pub(super) fn label(&self, note: &Note) -> Option<String> {
        let call = self.call(note.call);
        let change = self.relevant_changes(note).into_iter().find_map(|change| self.printer().label(change));
        match change {
            _ if self.fails(call) => Some("Error".to_owned()),
            _ if note.timeout.is_some() => Some("Timeout".to_owned()),
            Some(change) => Some(change),
            None => matches!(call.input, Input::Restart).then(|| "Restart".to_owned()),
        }
    }

    /// Words the call of `note` as a clause. `strike` is what a pothole makes it do.
    pub(super) fn describe(&self, note: &Note, strike: Option<&RuleFiring>) -> String {
        let (call, failure) = (self.call(note.call), self.narrator.failure);
        let mut results =
            Vec::from_iter(self.relevant_changes(note).into_iter().map(|it| self.printer().describe(it)));
        results
            .extend(call.log.iter().map(|line| format!("it logs “{}”", shorten::after(line, MAX_LOG_CHARS))));
        if self.fails(call) {
            let error = failure.trace.facts.iter_for_event(call.event).rfind(|it| it.is_key_event);
            results.extend(error.map(|fact| fact.sentence.to_string()));
        }
        let is_lead =
            |it: &Message| it.arrow.to.is_node() && note.leads.contains(&(Lead::Response(it.id), true));
        results.extend(self.describe_sends(note.call, results.is_empty() || call.sends.iter().any(is_lead)));
        let timeout = note.timeout.and_then(|id| Some((id, failure.trace.timeline.arrow(id)?)));
        let mut clause = match timeout.map(|it| (it.1.to, self.show(&Message::new(self.narrator, it)))) {
            Some((peer, request)) => {
                format!("{} times out waiting for {peer} to answer {request}", call.node)
            }
            None => self.opening(call),
        };
        // An event's first rule only names the handler.
        let handler = self.narrator.evidence.rules_in(call.event).first().map(|it| it.source_location);
        let strike_rule = strike.filter(|it| Some(it.source_location) != handler);
        clause.extend(strike_rule.map(|it| format!(", and {}", it.explanation)));
        if !results.is_empty() {
            clause += &format!(": {}", join_as_prose_list(results));
        } else if strike.is_none() && call.message().is_some() && call.is_compared {
            clause += ", and its state does not change";
        }
        clause.extend(note.remark.iter().map(|it| format!("; {it}")));
        clause
    }

    /// Describes the first uncaught exception in the program's own log. A thread can die of one while the process carries on.
    pub(super) fn logged_exception(&self) -> Option<Beat> {
        let Failure { trace, harm, .. } = self.narrator.failure;
        let lines = trace.facts.range(..trace.facts.first_fact_index_from_event(harm.event));
        let mut lines = lines
            .filter(|it| it.name == LOG_FACT)
            .filter_map(|it| Some((it.event, it.actor, it.values.first()?.to_string())));
        let is_opening = |line: &str| EXCEPTION_MARKERS.iter().any(|marker| line.contains(marker));
        let (event, node, opening) = lines.find(|(.., line)| is_opening(line))?;
        // Python names the exception after the stack, whose lines are indented.
        let mut rest = lines.clone().take_while(|(other, ..)| *other == event).map(|(.., line)| line);
        let name = rest.find(|line| line.contains("Error") && !line.starts_with(' ')).unwrap_or(opening);
        let times = 1 + lines.filter(|(.., line)| is_opening(line)).count();
        let again = if times > 1 { format!(", the first of {times}") } else { String::new() };
        let input = self.calls.at(event).map(|it| self.opening(self.call(it)) + ", and ").unwrap_or_default();
        let name = shorten::after(&name, MAX_LOG_CHARS);
        let clause = format!("{input}{node} logs an uncaught exception{again}: “{name}”");
        Some(Beat::new(event, Purpose::Link, clause))
    }
}
