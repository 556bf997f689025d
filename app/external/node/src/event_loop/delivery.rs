//! Sends messages and delivers them to nodes, services and clients.

use serde_json::{Value, json};

use super::EventLoop;
use crate::message_log::MessageOutcome;
use crate::network::{DeliveryOutcome, Message, ParticipantIndex};

impl EventLoop<'_> {
    fn is_client(&self, participant: ParticipantIndex) -> bool {
        participant as usize >= self.nodes.len() + self.built_in_services.len()
    }

    pub(super) fn send_message(&mut self, from: ParticipantIndex, to: ParticipantIndex, body: Value) {
        let now = self.elapsed_ns();
        let involves_client = self.is_client(from) || self.is_client(to);
        let kind = body["type"].as_str().map(str::to_owned);
        let line = self
            .config
            .overhears
            .sent
            .then(|| self.format_message(self.network.sent_message_count(), from, to, &body));
        self.message_log.record_next_message_body(&body);
        let id = self.network.send(now, from, to, body, involves_client);
        self.message_traces_to_flush.extend(line.map(|line| (true, now, line)));
        self.message_log.record_send(now, id, from, to, kind.as_deref(), involves_client);
        if self.network.in_flight_count() > self.config.limits.waiting {
            let busiest = (0..self.nodes.len() as ParticipantIndex)
                .max_by_key(|node| self.nodes[*node as usize].sent_message_count);
            let limit = self.config.limits.waiting;
            let cause = format!("More than {limit} messages were in flight at once");
            self.abort_on_message_flood(busiest.unwrap_or(0), &cause);
        }
    }

    /// Formats a message as a line of Maelstrom's protocol.
    fn format_message(&self, id: u64, from: ParticipantIndex, to: ParticipantIndex, body: &Value) -> String {
        let (src, dest) = (&self.participant_names[from as usize], &self.participant_names[to as usize]);
        json!({"id": id, "src": src, "dest": dest, "body": body}).to_string()
    }

    pub(super) fn deliver_or_drop_due_message(
        &mut self,
        now: u64,
        message: Message,
        delivery: DeliveryOutcome,
    ) {
        let (from, to) = (message.from, message.to);
        let with_client = self.is_client(from) || self.is_client(to);
        let mut end = match delivery {
            DeliveryOutcome::Arrives => MessageOutcome::Arrived,
            DeliveryOutcome::Partitioned => MessageOutcome::Partitioned,
            DeliveryOutcome::Lost => MessageOutcome::Lost,
        };
        let is_node = (to as usize) < self.nodes.len();
        let node = self.nodes.get(to as usize);
        if end == MessageOutcome::Arrived && node.is_some_and(|node| node.program.is_none()) {
            end = MessageOutcome::ReceiverDown;
        }
        self.message_log.record_outcome(now, &message, end, with_client);
        if end != MessageOutcome::Arrived {
            return;
        }
        let is_traced = self.config.overhears.received;
        let line = if is_traced || is_node {
            self.format_message(message.id, from, to, &message.body)
        } else {
            String::new()
        };
        if is_traced {
            self.message_traces_to_flush.push((false, now, line.clone()));
        }
        if let Some(program) = self.nodes.get_mut(to as usize).and_then(|node| node.program.as_mut()) {
            let line = format!("{line}\n").into_bytes();
            let is_setup_message = from as usize + 1 == self.participant_names.len();
            let unread = if is_setup_message {
                program.enqueue_stdin_line(line)
            } else {
                program.enqueue_line_after_init(line)
            };
            if unread > self.config.limits.waiting {
                let (limit, receiver) = (self.config.limits.waiting, &self.participant_names[to as usize]);
                if self.is_client(from) {
                    let sentence = format!("left more than {limit} messages unread");
                    self.record_finding("hang", Some(to), sentence, self.stderr_tail(to));
                    return self.end_run_early("a node fell too far behind its input");
                }
                let cause = format!("More than {limit} messages were waiting to be read by {receiver}");
                self.abort_on_message_flood(from, &cause);
            }
        } else if let Some(service) =
            (to as usize).checked_sub(self.nodes.len()).and_then(|at| self.built_in_services.get_mut(at))
        {
            let mut reply =
                service.handle_request(&self.participant_names[from as usize], &message.body, &mut self.rng);
            reply["in_reply_to"] = message.body["msg_id"].clone();
            self.send_message(to, from, reply);
        } else {
            self.on_client_message(to, from, &message.body);
        }
    }

    /// Reports that node `from` is flooding the network, and ends the run. `cause` is a sentence that says which limit was
    /// exceeded.
    pub(super) fn abort_on_message_flood(&mut self, from: ParticipantIndex, cause: &str) {
        let wrote = self.nodes.get(from as usize).map_or(0, |node| node.sent_message_count);
        let sentence = format!("had sent {wrote} messages when the run was stopped. {cause}");
        let last = self.message_log.records.iter().rev().find(|sent| sent.from == from);
        let line = last.map(|last| {
            let (kind, to) = (
                &self.message_log.type_names[last.type_index as usize],
                &self.participant_names[last.to as usize],
            );
            format!("{kind} to {to}")
        });
        self.record_finding("flood", Some(from), sentence, line);
        self.end_run_early("a node flooded the network");
    }
}
