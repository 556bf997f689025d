//! Explains a program in its own terms: which handler changed which entry of its state, and at which line. Python, Rhai and external
//! programs differ only in whether there is source code to quote.

mod calls;
mod changes;
mod data;
mod excerpt;
mod inquiry;
mod raft;
mod signs;
pub(super) mod source;
pub(super) mod syntax;

use super::arrivals::Oddity;
use super::conditions::without_faults;
use super::failure::Failure;
use super::mechanism::Misfire;
use super::replay::{MAX_EXPLAINED_EVENTS, Replay};
use super::reruns::Meter;
use super::steps::{Beat, Narrator, Purpose};
use crate::sorting::SharedSort;
use calls::{Call, Calls, Input, LOG_FACT, Message};
use changes::{Change, MAX_VALUE_CHARS, Printer};
use data::Datum;
use inquiry::{CLOSEST, Inquiry};
use serde_json::Value as Json;
use sim::ids::{EventId, MessageId};
use sim::kit::join_as_prose_list;
use sim::ordered::{SortedMap, SortedSet};
use sim::rules::RuleFiring;
use sim::subject::MessageContents;
use sim::timeline_data::{OperationRecord, Value};
use source::{Source, words};

const MAX_CHANGES_PER_CALL: usize = 2;
/// How many lines are quoted for each step, from the most telling one down.
const LINES_QUOTED: [usize; inquiry::MAX_CALLS_TOLD] = [5, 4, 3, 2, 2, 2];
const MAX_WITNESS_CHARS: usize = 160;
/// How many of the messages that follow a request are searched for its value.
const MAX_EARLIER_MESSAGES: usize = 400;
const MAX_LOG_CHARS: usize = 72;
/// How Python, Java, Go and Rust begin to report an exception.
const EXCEPTION_MARKERS: [&str; 4] =
    ["Traceback (most recent", "Exception in thread", "panic: ", " panicked at "];

fn body_of(message: &MessageContents) -> Option<Json> {
    serde_json::from_str(message.body.as_deref()?).ok()
}

impl Narrator<'_> {
    /// The witness whose value a program's message carries, unless its receiver has already seen that value.
    pub fn news_in(&self, id: MessageId) -> Option<&str> {
        let carries = |id: MessageId, data: &[Datum]| {
            let body = self.evidence.message(id).and_then(body_of);
            body.is_some_and(|body| data.iter().any(|datum| datum.is_in(&body)))
        };
        let arrow = self.failure.trace.story.arrow(id)?;
        let is_news = |witness: &&&OperationRecord| {
            let data = Datum::of(witness);
            let earlier = self.failure.sent_between(witness.invoked, arrow.ended).take(MAX_EARLIER_MESSAGES);
            let mut received = earlier
                .filter(|(_, it)| it.to == arrow.to && !it.end.is_lost() && it.end_event < arrow.end_event);
            carries(id, &data) && !received.any(|(other, _)| carries(other, &data))
        };
        Some(&self.witnesses.iter().find(is_news)?.label)
    }
}

/// The lines that run when the failing run's faults are removed, or `None` if that comparison would say nothing.
async fn fault_free_lines(meter: &Meter, failure: &Failure) -> Option<SortedSet<u32>> {
    let run = without_faults(&failure.run);
    if failure.fault_count() == 0 || failure.is_busy() || run.has_external_program() {
        return None;
    }
    let firings = Replay::new(&run, meter).rules_up_to(EventId(MAX_EXPLAINED_EVENTS), failure.harm.at).await;
    Some(firings.iter().flat_map(|it| it.executed_program_line_numbers.iter().copied()).collect())
}

/// Adds a beat for each call of a handler that explains the harm.
pub(super) async fn add_handlers(
    meter: &Meter,
    narrator: &Narrator<'_>,
    misfire: &Misfire,
    beats: &mut Vec<Beat>,
) {
    let strikes = &misfire.firings[..];
    let (failure, source) = (narrator.failure, &Source::of(&narrator.failure.run));
    let calls = &Calls::record(narrator, source, meter).await;
    let mut inquiry = Inquiry::new(narrator, source, calls);
    inquiry.usual_lines = fault_free_lines(meter, failure).await;
    let told = inquiry.rank(&Vec::from_iter(strikes.iter().map(|it| it.event)));
    for request in inquiry.victim.iter().chain(&inquiry.requests) {
        let beat = narrator.request_beat(request, failure.harm.event);
        beats.extend(beats.iter().all(|it| it.event != beat.event).then_some(beat));
    }
    // A call's step says which request it handles or responds to.
    beats.retain_mut(|beat| {
        let is_its =
            |it: &&OperationRecord| Some(beat.event) == it.completed_by || beat.event == it.invoked_by;
        let Some(request) =
            failure.trace.story.operations.iter().find(is_its).filter(|_| beat.purpose == Purpose::Request)
        else {
            return true;
        };
        let is_end = Some(beat.event) == request.completed_by;
        let call = if is_end { inquiry.responder(request) } else { inquiry.receiver(request) };
        // The client's own sentence has only the start of a text. After a crash, it would suggest that a dead node responded.
        let has_text = request.output.iter().any(|it| matches!(it, Value::Text(_)));
        let has_crashed = failure.outlives_its_sender(beat.event);
        if let Some(index) = call.filter(|_| is_end && (has_text || has_crashed))
            && let Some(response) = inquiry.describe_response(index, request, false)
        {
            beat.clause = format!("{} {response}", inquiry.call(index).node);
            if has_crashed {
                beat.event = inquiry.call(index).event;
            }
        }
        call.is_none_or(|index| !told.contains(&index))
    });
    for (rank, &index) in told.iter().enumerate() {
        let Call { event, ref lines, .. } = *inquiry.call(index);
        let strike = strikes.iter().find(|it| it.event == event);
        let is_repeat = told[..rank].iter().any(|it| inquiry.call(*it).lines == *lines)
            && inquiry.notes[index].lines.is_empty();
        // If the bug is known, only its own line is quoted.
        let lines = match strikes {
            // A service has no code of its own.
            [] if inquiry.call(index).node.is_client() => {
                Vec::from_iter(inquiry.line_of_request(index, &told))
            }
            [] if is_repeat => inquiry.deciding_lines(index),
            [] => inquiry.excerpt(index, &told, LINES_QUOTED[rank]),
            _ => Vec::from_iter(
                lines
                    .iter()
                    .copied()
                    .filter(|it| strike.is_some() && words(source.line(*it)).any(|it| it == misfire.entry)),
            ),
        };
        beats.retain(|it| (it.event, it.purpose) != (event, Purpose::Misfire));
        beats.retain(|it| (it.event, it.purpose) != (event, Purpose::Fault) || !it.faults.is_empty());
        let purpose = if strike.is_some() { Purpose::Misfire } else { Purpose::Link };
        let actors = Vec::from_iter(inquiry.call(index).message().map(|it| it.arrow.from));
        let clause = inquiry.describe(index, &told, strike);
        let code = source.excerpt(&lines, inquiry.call(index));
        beats.push(Beat { actors, code, ..Beat::new(event, purpose, clause) });
    }
    beats.extend(inquiry.untold_duplicate(&told).and_then(|it| narrator.odd_arrival_beat(it.event)));
    beats.extend(inquiry.logged_exception());
}

/// The evidence against a line that comes from the failure's story.
#[derive(Clone, Default)]
pub(super) struct Involvement {
    pub points: i32,
    /// What it does there, as a sentence.
    pub evidence: Option<String>,
}

/// The lines that run in the calls which a story would tell.
pub(super) async fn involved_lines(meter: &Meter, narrator: &Narrator<'_>) -> SortedMap<u32, Involvement> {
    let source = &Source::of(&narrator.failure.run);
    let calls = &Calls::record(narrator, source, meter).await;
    let (mut inquiry, mut lines) =
        (Inquiry::new(narrator, source, calls), SortedMap::<_, Involvement>::new());
    inquiry.usual_lines = fault_free_lines(meter, narrator.failure).await;
    let told = inquiry.rank(&[]);
    for (rank, &index) in told.iter().enumerate() {
        let (call, note) = (inquiry.call(index), &inquiry.notes[index]);
        let at = narrator.failure.time_of(call.event);
        let change = inquiry.changes_to_tell(index).into_iter().next();
        let request = inquiry.line_of_request(index, &[]).filter(|_| call.node.is_client());
        let writer = change.and_then(|it| inquiry.writer(call, it)).or(request);
        let quoted = inquiry.excerpt(index, &told, LINES_QUOTED[rank]);
        for &line in call.lines.iter().chain(&request).chain(&note.lines) {
            let is_decisive = note.lines.contains(&line) || Some(line) == writer;
            let (is_error, tests) = (
                inquiry.error_line(call) == Some(line),
                call.telling_tests(line).find(|it| it.right.is_some()).map(source::describe_test),
            );
            let points = super::links::total([
                (true, 6),
                (quoted.contains(&line), 4),
                (note.lines.contains(&line), 8),
                (is_decisive, 3 + 5 * note.points / 2),
                (tests.is_some(), 4),
                (is_error, 40),
            ]);
            let what = match change.filter(|_| Some(line) == writer) {
                _ if is_error => Some(format!("an error stops {}", call.node)),
                Some(change) => Some(inquiry.print(|it| it.describe(change))),
                None if let Some(tests) = tests => Some(format!("{} evaluates `{tests}`", call.node)),
                None => {
                    (quoted.contains(&line) && call.lines.contains(&line)).then(|| inquiry.opening(index))
                }
            };
            let known = lines.entry(line).or_default();
            if points > known.points {
                *known = Involvement { points, evidence: what.map(|it| format!("Here, at {at}, {it}.")) };
            }
        }
    }
    lines
}

/// Describes what the handler does in `event`, as a story would.
pub(super) async fn describe_call(meter: &Meter, narrator: &Narrator<'_>, event: EventId) -> Option<String> {
    let source = &Source::of(&narrator.failure.run);
    let calls = &Calls::record(narrator, source, meter).await;
    Some(Inquiry::new(narrator, source, calls).describe(calls.at(event)?, &[], None))
}

impl<'a> Inquiry<'a> {
    pub(super) fn print(&self, write: impl FnOnce(&Printer<'_>) -> String) -> String {
        write(&Printer {
            language: self.source.language,
            room: MAX_VALUE_CHARS,
            is_wanted: &|json| self.has_data(json) || self.has_data(&vec![json.clone()].into()),
        })
    }

    fn show(&self, message: &Message) -> String {
        self.print(|it| it.show(&message.body))
    }

    fn handles_duplicate(&self, call: &Call) -> bool {
        self.narrator.failure.oddity_of(call.event) == Some(Oddity::Duplicate)
    }

    /// The arrival of a duplicated write that leads to one of the `told` calls, if it is not among them.
    fn untold_duplicate(&self, told: &[usize]) -> Option<&Call> {
        let roots = told.iter().map(|it| self.call(*it).root).filter(|root| !told.contains(root));
        roots.map(|root| self.call(root)).find(|call| {
            self.handles_duplicate(call) && call.message().is_some_and(|it| self.has_data(&it.body))
        })
    }

    /// The few changes of the call at `index` that bear most on the harm.
    fn changes_to_tell(&self, index: usize) -> Vec<&'a Change> {
        let (call, note) = (self.call(index), &self.notes[index]);
        let weight = |it: &Change| {
            super::links::total([
                (note.paths.contains(&it.path), 3),
                (
                    note.paths.first() == Some(&it.path) && note.points > 0,
                    if (5..CLOSEST).contains(&note.points) { 8 } else { 2 },
                ),
                (self.moves_data(it), 3),
                (it.is_regression(), 1),
                (self.is_reported(index, it), 6),
                (self.concerns_bystander(it), -1),
                // Its peers can tell a restarted node their entries again, but nobody else keeps its own up to date.
                (matches!(call.input, Input::Restart) && it.path.get(1) == Some(&call.node.to_string()), 5),
                (self.is_transient(it) && note.points < 5, -11),
                (self.is_routine(call, it), -3),
                // Most programs keep each client's last request, to detect duplicates.
                (
                    it.path.last().is_some_and(|key| key.parse().is_ok_and(sim::ActorId::is_client)),
                    if self.handles_duplicate(call) { 3 } else { -2 },
                ),
            ])
        };
        let mut changes = Vec::from_iter(call.changes.iter().map(|it| (weight(it), it)));
        changes.order_by(|(weight, _)| -weight);
        changes.dedup_by(|next, kept| (&next.1.was, &next.1.now) == (&kept.1.was, &kept.1.now));
        // The first change is told unless the call has something better to show.
        let best = changes.first().map_or(0, |it| it.0).min(7) - 1;
        let least = if call.sends.is_empty() && call.log.is_none() { best } else { best.max(0) };
        // A number or a name that changes along with it, such as a cursor or a primary, costs few words.
        let is_brief = |it: &Change| it.was.is_number() || it.was.is_string() && it.now.is_string();
        // An external program has no lines to quote in place of a change.
        let is_only_evidence =
            |it: &Change| self.narrator.failure.run.has_external_program() && note.paths.contains(&it.path);
        changes
            .into_iter()
            .filter(|(weight, it)| {
                *weight >= least
                    || *weight >= 0 && (is_brief(it) && call.sends.is_empty() || is_only_evidence(it))
            })
            .take(MAX_CHANGES_PER_CALL)
            .map(|it| it.1)
            .collect()
    }

    /// The line that sends the message which the call at `index` handles, unless one of the `told` calls quotes it.
    fn line_of_request(&self, index: usize, told: &[usize]) -> Option<u32> {
        let sender = self.call(index).cause.filter(|it| !told.contains(it))?;
        self.call(sender).sent_to(self.call(index))?.line
    }

    /// The message of the call at `index` that another of the `told` calls handles.
    fn message_to_tell(&self, index: usize, told: &[usize]) -> Option<&'a Message> {
        let receivers = told.iter().map(|it| self.call(*it)).filter(|it| it.cause == Some(index));
        receivers.into_iter().find_map(|it| self.call(index).sent_to(it))
    }

    /// Says what the call at `index` is given.
    fn opening(&self, index: usize) -> String {
        let (call, node) = (self.call(index), self.call(index).node);
        // The order of a call's lines is not known, so any of these may be the one at which it resumes.
        let mut waits = call.lines.iter().filter(|it| {
            self.source.line(**it).contains("await ")
                && call.cause.is_none_or(|cause| self.call(cause).lines.contains(it))
        });
        match &call.input {
            Input::Start => format!("{node} starts"),
            Input::Restart => format!("{node} restarts"),
            Input::Message(message @ Message { arrow, .. }) => {
                let from = if arrow.from == node { "itself".to_owned() } else { arrow.from.to_string() };
                let verb = match (arrow.asks && !call.lines.is_empty(), arrow.from.is_client()) {
                    (true, true) => "'s request() handles",
                    (true, false) => "'s message() handles",
                    (false, _) => " receives",
                };
                // Any field of a decisive message may matter.
                let is_ignored = call.changes.is_empty() && call.sends.is_empty();
                let is_decisive = is_ignored || (5..CLOSEST).contains(&self.notes[index].points);
                let room = MAX_VALUE_CHARS * if is_decisive { 2 } else { 1 };
                let body = self.print(|it| Printer { room, ..*it }.show(&message.body));
                let oddity = match self.narrator.failure.oddity_of(call.event) {
                    Some(Oddity::Duplicate) => format!(" a second time (sent at {})", arrow.sent),
                    Some(Oddity::Late) => format!(" only now (sent at {})", arrow.sent),
                    Some(Oddity::LateAndOvertaken) => format!(" out of order (sent at {})", arrow.sent),
                    Some(Oddity::Byzantine) | None => String::new(),
                };
                let body = if message.body.is_null() { "a long message" } else { &body };
                let article = if node.is_client() { "the service " } else { "" };
                format!("{article}{node}{verb} {body} from {from}{oddity}")
            }
            _ if let Some(request) = self.timed_out_request(call) => {
                format!("{node} times out waiting for {} to answer {}", request.arrow.to, self.show(request))
            }
            Input::Synced => format!("{node} resumes after flush()"),
            Input::Alarm
                if waits.clone().next().is_some() && waits.all(|it| self.source.calls(*it, &["sleep"])) =>
            {
                format!("{node} resumes after sleep()")
            }
            Input::Timer | Input::Alarm | Input::Timeout(_) => {
                let rule = self.narrator.evidence.rules_in(call.event).first();
                format!("{node} {}", rule.map_or("wakes up", |it| &it.explanation))
            }
        }
    }

    /// Says how the call at `index` responds to `request`. `is_known` says whether the step has already named that request.
    fn describe_response(&self, index: usize, request: &OperationRecord, is_known: bool) -> Option<String> {
        let mut responses = self.call(index).sends.iter().filter(|it| it.arrow.to == request.client);
        let response = responses.clone().find(|it| Some(it.arrow.end_event) == request.completed_by)?;
        let rival = responses
            .find(|it| it.body["in_reply_to"] == response.body["in_reply_to"] && it.body != response.body);
        // A transaction's response repeats its request, and any part of a witness's may be the one that is wrong.
        let name = if request.function == "txn" {
            "transaction".to_owned()
        } else {
            format!("“{}”", request.label)
        };
        let whose = format!("{}'s {name}", request.client);
        let is_witness = self.narrator.witnesses.iter().any(|it| it.id == request.id);
        let room = if is_witness { MAX_WITNESS_CHARS } else { MAX_VALUE_CHARS };
        let body = self.print(|it| Printer { room, ..*it }.show(&response.body));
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

    /// Says how the call at `index` responds to a client. Another message is told if the call does nothing else, or if it carries the
    /// failure's data to a call that is not among the `told`.
    fn describe_sends(&self, index: usize, told: &[usize], is_idle: bool) -> Option<String> {
        let call = self.call(index);
        if call.node.is_client() {
            return Some(format!("it responds with {}", self.show(call.sends.first().filter(|_| is_idle)?)));
        }
        let mut requests = self.requests.iter().copied().chain(&self.narrator.failure.trace.story.operations);
        if let Some(request) = requests.find(|it| self.responder(it) == Some(index)) {
            let is_known = call.message().is_some_and(|it| it.arrow.from == request.client);
            return Some(format!("it {}", self.describe_response(index, request, is_known)?));
        }
        let is_told = self.message_to_tell(index, told).is_some();
        let best = call
            .sends
            .iter()
            .rev()
            .filter(|it| !it.body.is_null())
            .max_by_key(|it| (self.has_data(&it.body), it.arrow.asks))
            .filter(|it| is_idle || !is_told && self.has_data(&it.body))?;
        let receivers = SortedSet::from_iter(
            call.sends.iter().filter(|it| self.show(it) == self.show(best)).map(|it| it.arrow.to),
        );
        Some(format!("it sends {} to {}", self.show(best), join_as_prose_list(receivers)))
    }

    /// Words the call at `index` as a clause. `strike` is what a pothole makes it do.
    fn describe(&self, index: usize, told: &[usize], strike: Option<&RuleFiring>) -> String {
        let (call, failure) = (self.call(index), self.narrator.failure);
        let changes = self.changes_to_tell(index);
        let mut results = Vec::from_iter(changes.iter().map(|change| self.print(|it| it.describe(change))));
        results.truncate(MAX_CHANGES_PER_CALL - usize::from(call.log.is_some()));
        results
            .extend(call.log.iter().map(|line| format!("it logs “{}”", shorten::after(line, MAX_LOG_CHARS))));
        if self.fails(call) {
            let error = failure.trace.facts.iter_for_event(call.event).rfind(|it| it.matters);
            results.extend(error.map(|fact| fact.sentence.to_string()));
        }
        results.extend(self.describe_sends(index, told, results.is_empty()));
        let mut clause = self.opening(index);
        // An event's first rule only names the handler.
        let handler = self.narrator.evidence.rules_in(call.event).first().map(|it| it.source_location);
        clause.extend(
            strike
                .filter(|it| Some(it.source_location) != handler)
                .map(|it| format!(", and {}", it.explanation)),
        );
        if !results.is_empty() {
            clause += &format!(": {}", join_as_prose_list(results));
        } else if strike.is_none()
            && call.changes.is_empty()
            && call.message().is_some()
            && !call.state.is_empty()
        {
            let waits =
                call.lines.iter().any(|it| self.source.line(*it).contains("await ")) && !call.is_resumed();
            clause += if waits { ", and begins to wait" } else { ", and changes nothing" };
        }
        clause.extend(self.notes[index].remark.iter().map(|it| format!("; {it}")));
        clause
    }

    /// Tells the first uncaught exception in the program's own log. A thread can die of one while the process carries on.
    fn logged_exception(&self) -> Option<Beat> {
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
        let input = self.calls.at(event).map(|it| self.opening(it) + ", and ").unwrap_or_default();
        let clause = format!(
            "{input}{node} logs an uncaught exception{again}: “{}”",
            shorten::after(&name, MAX_LOG_CHARS)
        );
        Some(Beat::new(event, Purpose::Link, clause))
    }
}
