//! The setup messages, `init` and `topology`, and the diagnosis of a node that does not reply to them.

use std::time::{Duration, Instant};

use serde_json::{Value, json};
use workload::Workload;

use super::{EventLoop, RunPhase, RunProgressEvent, truncated_body};
use crate::network::ParticipantIndex;
use crate::program::ProgramOutput;

/// The `msg_id` of every `init`, as in Maelstrom.
const INIT_MESSAGE_ID: u64 = 1;
const TOPOLOGY_MESSAGE_ID: u64 = 2;
/// How long a node may look stuck during setup (`init` or `topology`) before the run ends, in nanoseconds. A node looks stuck if
/// its first message lacks a newline, or if it waits for input without having written anything. This ends a hopeless run sooner
/// than the setup timeout would.
const SETUP_STALL_TIMEOUT_NS: u64 = 1_500_000_000;
/// How long to keep listening for a missing `init_ok` or `topology_ok`: after the time limit, and again after closing the node's
/// standard input.
const MISSING_REPLY_GRACE: Duration = Duration::from_secs(1);

/// A setup message that a node has not answered yet. Times are in nanoseconds since the start of the run.
#[derive(Clone, Copy)]
pub(super) struct AwaitedSetupReply {
    message_id: u64,
    reply_type: &'static str,
    sent_at: u64,
    /// When the node began to look unable to reply, in nanoseconds since the start of the run. That is the case if its first
    /// message lacks a newline, or if it is waiting for input without having written anything.
    unable_to_reply_since: Option<u64>,
}

impl EventLoop<'_> {
    pub(super) fn send_init(&mut self, node_index: ParticipantIndex) {
        let name = &self.participant_names[node_index as usize];
        let body = json!({"type": "init", "node_id": name, "node_ids": self.config.nodes});
        self.send_setup_message(node_index, body, INIT_MESSAGE_ID, "init_ok");
    }

    pub(super) fn send_topology(&mut self, node_index: ParticipantIndex) {
        let body = self.config.topology.topology_message_body(&self.config.nodes);
        self.send_setup_message(node_index, body, TOPOLOGY_MESSAGE_ID, "topology_ok");
    }

    fn send_setup_message(
        &mut self,
        node_index: ParticipantIndex,
        mut body: Value,
        message_id: u64,
        reply_type: &'static str,
    ) {
        body["msg_id"] = message_id.into();
        self.nodes[node_index as usize].awaited_setup_reply = Some(AwaitedSetupReply {
            message_id,
            reply_type,
            sent_at: self.elapsed_ns(),
            unable_to_reply_since: None,
        });
        let setup_client = self.participant_names.len() as ParticipantIndex - 1;
        self.send_message(setup_client, node_index, body);
    }

    /// Checks a node's reply to `init` or `topology`, and ends the run if the reply is malformed. During setup, the next phase
    /// starts once every node has replied.
    pub(super) fn on_setup_reply(&mut self, node_index: ParticipantIndex, body: &Value) {
        let Some(node) = self.nodes.get_mut(node_index as usize) else { return };
        let Some(AwaitedSetupReply { message_id, reply_type, .. }) = node.awaited_setup_reply else { return };
        let problem = match (body["in_reply_to"] == message_id, body["type"] == reply_type) {
            (false, false) => return,
            (true, true) => None,
            (true, false) => Some(format!("replied with the wrong message type instead of {reply_type}")),
            (false, true) => Some(format!(
                "sent {reply_type} without \"in_reply_to\": {message_id}. A reply must copy the request's msg_id \
                 into in_reply_to"
            )),
        };
        node.awaited_setup_reply = None;
        if let Some(sentence) = problem {
            self.record_finding("answer", Some(node_index), sentence, Some(truncated_body(body)));
            return self.end_run_early("a node failed to start");
        }
        if matches!(self.phase, RunPhase::SendingInit | RunPhase::SendingTopology) {
            if self.nodes.iter().all(|node| node.awaited_setup_reply.is_none()) {
                self.enter_next_phase();
            }
        } else if message_id == INIT_MESSAGE_ID && self.config.workload == Workload::Broadcast {
            // A restarted node needs the topology again.
            self.send_topology(node_index);
        }
    }

    /// Ends the run if a node has not replied to `init` or `topology` in time, or has appeared stuck for [`SETUP_STALL_TIMEOUT_NS`].
    pub(super) fn detect_failed_setup(&mut self, on_progress: &mut dyn FnMut(RunProgressEvent<'_>)) {
        let now = self.elapsed_ns();
        for (node_index, node) in (0..).zip(&mut self.nodes) {
            let (Some(awaited), Some(program)) = (&mut node.awaited_setup_reply, &node.program) else {
                continue;
            };
            let is_stuck =
                node.first_message_without_newline.is_some() || program.is_blocked_before_first_message();
            awaited.unable_to_reply_since = is_stuck.then(|| awaited.unable_to_reply_since.unwrap_or(now));
            let has_timed_out =
                Duration::from_nanos(now.saturating_sub(awaited.sent_at)) >= self.config.limits.start;
            let has_stalled =
                awaited.unable_to_reply_since.is_some_and(|since| since + SETUP_STALL_TIMEOUT_NS <= now);
            if has_timed_out || has_stalled {
                let awaited = *awaited;
                self.report_missing_setup_reply(node_index, awaited, has_stalled, on_progress);
                return self.end_run_early("a node failed to start");
            }
        }
    }

    fn report_missing_setup_reply(
        &mut self,
        node_index: ParticipantIndex,
        AwaitedSetupReply { reply_type, sent_at, .. }: AwaitedSetupReply,
        has_stalled: bool,
        on_progress: &mut dyn FnMut(RunProgressEvent<'_>),
    ) {
        if let Some(output) = self.nodes[node_index as usize].first_message_without_newline.take() {
            let sentence =
                "wrote a message without a newline after it. End every message with \\n".to_owned();
            return self.record_finding("noise", Some(node_index), sentence, Some(output));
        }
        let limit = self.config.limits.start.as_secs_f64();
        let is_late = !has_stalled && self.await_missing_reply(node_index, reply_type, on_progress);
        // What the node logs about its closed input says nothing about the missing reply.
        let stderr = self.stderr_tail(node_index);
        if is_late {
            let delay = self.elapsed_ns().saturating_sub(sent_at) as f64 / 1e9;
            let sentence =
                format!("was late: its {reply_type} came after {delay:.2} s, and the limit is {limit} s");
            return self.record_finding("hang", Some(node_index), sentence, stderr);
        }
        // This makes most programs exit and flush their output.
        if let Some(program) = &mut self.nodes[node_index as usize].program {
            program.close_stdin();
        }
        let sentence = match (has_stalled, self.await_missing_reply(node_index, reply_type, on_progress)) {
            (true, true) => format!(
                "waited for more input, and sent {reply_type} only when its standard input was closed. Flush \
                 standard output after every message, and handle each line as it arrives"
            ),
            (true, false) => format!("did not reply with {reply_type}, and is waiting for its next message"),
            (false, true) => format!(
                "did not reply with {reply_type} within {limit} s. The reply came after its standard input was \
                 closed, so the node may be slow, or may be holding its output back. Flush standard output after \
                 every message"
            ),
            (false, false) => format!("did not reply with {reply_type} within {limit} s"),
        };
        self.record_finding("hang", Some(node_index), sentence, stderr);
    }

    /// Returns true if the node writes a message of type `reply_type` within [`MISSING_REPLY_GRACE`]. All other messages are
    /// discarded, so the run cannot continue afterwards.
    fn await_missing_reply(
        &mut self,
        node_index: ParticipantIndex,
        reply_type: &str,
        on_progress: &mut dyn FnMut(RunProgressEvent<'_>),
    ) -> bool {
        let (incarnation, started_at) = (self.nodes[node_index as usize].incarnation, Instant::now());
        while let Some(remaining) = MISSING_REPLY_GRACE.checked_sub(started_at.elapsed()) {
            let Ok(event) = self.program_event_channel.1.recv_timeout(remaining) else { break };
            match event.output {
                ProgramOutput::StderrLine(line) => self.on_stderr_line(event.node, line, on_progress),
                _ if (event.node, event.incarnation) != (node_index, incarnation) => {}
                ProgramOutput::StdoutLine(Ok(message)) if message.body["type"] == reply_type => return true,
                ProgramOutput::StdoutClosed => break,
                _ => {}
            }
        }
        false
    }
}
