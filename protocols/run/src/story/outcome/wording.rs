//! Words an outcome's headline and details. Every number in them is one of the [`Impact`]'s, or a wait in one of the two histories.

use super::episode::Episode;
use super::impact::{Impact, Trouble, clients_of, requests_during};
use super::requests::{counterpart, ended, sent_by, waited};
use super::{Consistency, Observed};
use crate::format::history::find_operation;
use crate::story::Harm;
use crate::verdict::outage::is_read;
use sim::collections::ordered::SortedSet;
use sim::ids::ActorId;
use sim::kit::{capitalized, join_as_prose_list, pluralize};
use sim::time::Span;
use sim::trace::Trace;
use sim::trace::timeline_data::OperationRecord;

/// Longer lists of clients, keys or nodes are only counted.
const MAX_LISTED: usize = 4;

/// Formats a wait with two or three significant digits, such as "63 ms" or "1.05 s".
pub fn format_wait(wait: Span) -> String {
    match wait.milliseconds() {
        millis @ ..9.95 => format!("{millis:.1} ms"),
        millis @ ..999.5 => format!("{millis:.0} ms"),
        ..9_995.0 => format!("{:.2} s", wait.seconds()),
        _ => format!("{:.1} s", wait.seconds()),
    }
}

pub(super) struct Wording<'a> {
    pub observed: &'a Observed<'a>,
    pub episode: &'a Episode<'a>,
    pub twin: &'a Trace,
    pub impact: &'a Impact,
    /// Whether requests are still failing.
    pub is_failing: bool,
    /// Whether the nodes did anything that they do not do in the twin.
    pub has_reaction: bool,
}

impl Wording<'_> {
    pub fn headline(&self, consistency: &Consistency, harm: Option<&Harm>) -> String {
        let verdict = match (consistency, harm) {
            (_, Some(harm)) => format!("{}{}", harm.name, harm.qualifier()),
            (Consistency::ViolatedEarlier, _) => "A guarantee had already been violated".to_owned(),
            (Consistency::Undecided, _) => "No violation was found, but a check is undecided".to_owned(),
            _ => "No guarantee was violated".to_owned(),
        };
        format!("{}. {verdict}.", self.what_clients_saw(harm.is_some()))
    }

    fn harmed(&self) -> impl Iterator<Item = &OperationRecord> + Clone {
        let ids = self.impact.disruption.iter().flat_map(|disruption| &disruption.requests);
        ids.filter_map(|id| find_operation(self.observed.trace, *id))
    }

    fn worst(&self) -> Option<&OperationRecord> {
        find_operation(self.observed.trace, self.impact.worst?)
    }

    fn everyone(&self) -> Vec<ActorId> {
        clients_of(sent_by(self.observed.trace, self.impact.until).iter())
    }

    /// Names `clients` in the middle of a sentence.
    fn name(&self, clients: &[ActorId]) -> String {
        let total = self.everyone().len();
        match clients.len() {
            1 => format!("client {}", clients[0]),
            2 if total == 2 => "both clients".to_owned(),
            count if count == total => format!("all {count} clients"),
            ..=MAX_LISTED => format!("clients {}", join_as_prose_list(clients)),
            count => format!("{count} of {total} clients"),
        }
    }

    fn the_faults(&self) -> &'static str {
        if self.episode.faults.len() + self.episode.earlier_faults == 1 { "the fault" } else { "any faults" }
    }

    fn what_clients_saw(&self, has_violation: bool) -> String {
        let Impact { requests, twin_requests, until, .. } = *self.impact;
        let Some(worst) = self.worst() else {
            return match self.impact {
                _ if !self.episode.has_effect() && self.episode.earlier_faults == 0 => {
                    "The fault had no effect".to_owned()
                }
                _ if requests.total() + twin_requests.total() == 0 => {
                    "No client has sent a request since the fault".to_owned()
                }
                impact if impact.has_shortfall() => {
                    format!(
                        "Clients were served {} instead of {}",
                        pluralize(requests.served as u64, "time"),
                        twin_requests.served
                    )
                }
                _ if requests.total() == requests.open => "No request has ended since the fault".to_owned(),
                impact if impact.is_unchanged && !has_violation => "No client noticed".to_owned(),
                impact if impact.has_longer_waits() => {
                    let [usual, wait] =
                        [twin_requests, requests].map(|tally| format_wait(tally.longest_wait));
                    format!("The longest wait rose from {usual} to {wait}")
                }
                _ => "No client waited much longer than usual".to_owned(),
            };
        };

        // The sentence is about the requests that fared as the worst one did.
        let troubles = self.impact.disruption.iter().flat_map(|disruption| &disruption.troubles);
        let all = self.harmed().zip(troubles);
        let fate = all.clone().find(|(request, _)| request.id == worst.id).map(|(_, trouble)| *trouble);
        let alike = all.filter(|(_, trouble)| Some(**trouble) == fate).map(|(request, _)| request);
        let clients = clients_of(alike.clone());
        let who = self.name(&clients);
        let count = alike.count() as u64;
        let total = if clients.len() > 1 { "a total of " } else { "" };
        let requests = format!("{total}{}", pluralize(count, "request"));
        let wait = format_wait(waited(worst, until));

        capitalized(&match fate {
            Some(Trouble::Waiting) if clients.len() == 1 => format!("{who} has been waiting for {wait}"),
            Some(Trouble::Waiting) => format!("{who} have been waiting, for up to {wait}"),
            Some(Trouble::NoResult) => format!("{who} got no result for {requests}"),
            Some(Trouble::Refused) => format!("{who} had {requests} refused"),
            _ if count == 1 => format!("{who} waited {wait}"),
            _ => format!("{who} waited up to {wait}"),
        })
    }

    pub fn details(&self, consistency: &Consistency) -> Vec<String> {
        let unavailable = self.observed.unavailable.filter(|_| self.episode.as_of == self.observed.now);
        let mut sentences = Vec::from_iter(
            unavailable.map(|part| format!("{part} are unavailable, because no running node holds them.")),
        );
        sentences.extend(self.extent());
        sentences.extend(self.compare_waits());
        sentences.extend(self.compare_counts());
        sentences.extend(self.compare_refusals());
        sentences.extend(self.why_spared());
        if !self.has_reaction && self.episode.has_effect() {
            sentences.push("The nodes sent only their usual kinds of message.".to_owned());
        }

        if let Consistency::Violated { also_in_twin: true, .. } = consistency {
            sentences.push(format!("The same guarantee is also violated without {}.", self.the_faults()));
        }
        if let count @ 1.. = self.episode.earlier_faults {
            sentences.push(format!("The run also has {} from before.", pluralize(count as u64, "fault")));
        }
        sentences
    }

    /// Says when the disruption was, whom it reached, and whether it was limited to writes or to a few keys.
    fn extent(&self) -> Option<String> {
        let disruption = self.impact.disruption.as_ref()?;
        let is_ongoing =
            self.is_failing || self.harmed().any(|request| ended(request, self.impact.until).is_none());
        let who = self.name(&disruption.clients);
        let start = disruption.from;
        let end = if is_ongoing { self.impact.until } else { disruption.until };
        let length = format_wait(end.since(start));
        let mut sentence = match is_ongoing {
            true => format!("The trouble has lasted {length} so far, since {start}, and has reached {who}."),
            false => format!("The trouble lasted {length}, from {start} to {end}, and reached {who}."),
        };

        let is_within = |request: &&OperationRecord| {
            request.invoked >= disruption.from
                && ended(request, disruption.until).is_some()
                && request.is_ok()
        };
        let meanwhile =
            requests_during(self.observed.trace, disruption.from, disruption.until).filter(is_within);
        let mut spared = meanwhile.filter(|request| disruption.requests.binary_search(&request.id).is_err());
        let keys = SortedSet::from_iter(self.harmed().map(|request| &*request.key));
        let other_keys = SortedSet::from_iter(
            spared.clone().map(|request| &*request.key).filter(|key| !keys.contains(key)),
        );

        if other_keys.len() > keys.len().max(2) && !keys.contains(&"") {
            let names = match keys.len() {
                1 => format!("the key {}", join_as_prose_list(&keys)),
                ..=MAX_LISTED => format!("the keys {}", join_as_prose_list(&keys)),
                count => format!("{count} keys"),
            };
            sentence += &format!(" It hit {names}, while {} others were served.", other_keys.len());
        } else if self.harmed().count() > 1 && !self.harmed().any(is_read) && spared.any(is_read) {
            sentence += " Reads were still served.";
        }
        Some(sentence)
    }

    fn compare_waits(&self) -> Option<String> {
        let Impact { requests, twin_requests, until, is_unchanged, .. } = *self.impact;
        let without = self.the_faults();
        if twin_requests.total() == 0 {
            return None;
        }
        if is_unchanged {
            return Some(format!("Every request goes exactly as it does without {without}."));
        }

        let same = self.worst().and_then(|worst| counterpart(self.twin, worst, until));
        Some(match same {
            Some(same) => {
                let wait = format_wait(waited(same, until));
                format!("Without {without}, {}'s “{}” takes {wait}.", same.client, same.label)
            }
            None => {
                let [wait, usual] = [requests, twin_requests].map(|tally| format_wait(tally.longest_wait));
                format!("The longest wait was {wait}, against {usual} without {without}.")
            }
        })
    }

    fn compare_counts(&self) -> Option<String> {
        let Impact { requests, twin_requests, from, until, .. } = *self.impact;
        if self.impact.disruption.is_none() && !self.impact.has_shortfall() {
            return None;
        }

        let served = pluralize(requests.served as u64, "request");
        let were = if requests.served == 1 { "was" } else { "were" };
        Some(format!(
            "From {from} to {until}, {served} {were} served, against {} without {}.",
            twin_requests.served,
            self.the_faults(),
        ))
    }

    /// Workloads with refusals of their own vary by chance, so a rise is mentioned only beside other harm.
    fn compare_refusals(&self) -> Option<String> {
        let (refused, usual) = (self.impact.requests.refused, self.impact.twin_requests.refused);
        let is_news = refused > usual && (usual == 0 || self.impact.disruption.is_some());
        is_news.then(|| format!("Refusals rose from {usual} to {refused}."))
    }

    /// If no client was held up, says which nodes served them.
    fn why_spared(&self) -> Option<String> {
        let Impact { from, until, .. } = *self.impact;
        if self.impact.disruption.is_some() || !self.episode.has_effect() {
            return None;
        }

        let end = self.episode.healed.map(|(_, at)| at).filter(|at| *at > from).unwrap_or(until);
        let during =
            requests_during(self.observed.trace, from, end).filter(|request| request.invoked >= from);
        let nodes = SortedSet::from_iter(
            during.filter(|request| ended(request, end).is_some()).filter_map(|request| request.answered_by),
        );
        let who = match nodes.len() {
            0 => return None,
            1..=MAX_LISTED => join_as_prose_list(&nodes),
            count => format!("{count} different nodes"),
        };
        Some(format!("Meanwhile, {who} went on answering."))
    }
}
