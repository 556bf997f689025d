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
/// How long to wait for buffered output after closing the standard input of a node that has not replied to `init` or `topology`.
const FLUSH_TIMEOUT_AFTER_STDIN_CLOSES: Duration = Duration::from_secs(1);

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
            if has_timed_out
                || awaited.unable_to_reply_since.is_some_and(|since| since + SETUP_STALL_TIMEOUT_NS <= now)
            {
                let reply_type = awaited.reply_type;
                self.report_missing_setup_reply(node_index, reply_type, has_timed_out, on_progress);
                return self.end_run_early("a node failed to start");
            }
        }
    }

    fn report_missing_setup_reply(
        &mut self,
        node_index: ParticipantIndex,
        reply_type: &str,
        has_timed_out: bool,
        on_progress: &mut dyn FnMut(RunProgressEvent<'_>),
    ) {
        if let Some(output) = self.nodes[node_index as usize].first_message_without_newline.take() {
            let sentence =
                "wrote a message without a newline after it. End every message with \\n".to_owned();
            return self.record_finding("noise", Some(node_index), sentence, Some(output));
        }
        let stderr = self.stderr_tail(node_index);
        let sentence = if self.try_flush_by_closing_stdin(node_index, reply_type, on_progress) {
            format!(
                "left {reply_type} in its output buffer until its standard input was closed. Flush standard \
                 output after every message"
            )
        } else if has_timed_out {
            format!("did not reply with {reply_type} within {} s", self.config.limits.start.as_secs_f64())
        } else {
            format!("did not reply with {reply_type}, and is waiting for its next message")
        };
        self.record_finding("hang", Some(node_index), sentence, stderr);
    }

    /// Closes a node's standard input, which makes most programs exit and flush their output. Returns true if a message of type
    /// `reply_type` then appears, which shows that the program had only failed to flush it. The run cannot continue afterwards.
    fn try_flush_by_closing_stdin(
        &mut self,
        node_index: ParticipantIndex,
        reply_type: &str,
        on_progress: &mut dyn FnMut(RunProgressEvent<'_>),
    ) -> bool {
        let Some(program) = &mut self.nodes[node_index as usize].program else { return false };
        program.close_stdin();
        let (incarnation, closed_at) = (self.nodes[node_index as usize].incarnation, Instant::now());
        while let Some(remaining) = FLUSH_TIMEOUT_AFTER_STDIN_CLOSES.checked_sub(closed_at.elapsed()) {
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
