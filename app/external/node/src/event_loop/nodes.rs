//! The life cycle of nodes: starting them, collecting standard error, and detecting exits and hangs.

use std::time::Duration;

use super::{EventLoop, NodeState, RunPhase, RunProgressEvent};
use crate::config::RunConfig;
use crate::network::ParticipantIndex;
use crate::program::{RunningProgram, SpawnOptions};

/// How many of a node's last lines on standard error are quoted when its misbehaviour is reported.
const STDERR_LINES_PER_FINDING: usize = 12;

impl EventLoop<'_> {
    pub(super) fn start_node(&mut self, node_index: ParticipantIndex) -> std::io::Result<()> {
        let incarnation = self.nodes[node_index as usize].incarnation + 1;
        let RunConfig { program, arguments, limits, .. } = self.config;
        let mark = self.node_cleanup_tag(node_index);
        let start = SpawnOptions {
            node: node_index,
            incarnation,
            program,
            arguments,
            max_line_bytes: limits.line,
            cleanup_tag: &mark,
        };
        let program = RunningProgram::spawn(&start, &self.program_event_channel.0)?;
        let node = &mut self.nodes[node_index as usize];
        (node.program, node.incarnation) = (Some(program), incarnation);
        node.first_message_without_newline = None;
        self.send_init(node_index);
        Ok(())
    }

    /// Returns this node's cleanup tag: the value of the environment variable by which its process and descendants can be found
    /// and killed. It has the form `PID.RUN.NODE.`, including the final dot.
    pub(super) fn node_cleanup_tag(&self, node_index: ParticipantIndex) -> String {
        format!("{}{}.", self.cleanup_tag_prefix, self.participant_names[node_index as usize])
    }

    pub(super) fn on_stderr_line(
        &mut self,
        node_index: ParticipantIndex,
        line: String,
        on_progress: &mut dyn FnMut(RunProgressEvent<'_>),
    ) {
        let at = self.elapsed_ns();
        on_progress(RunProgressEvent::Said {
            node: &self.participant_names[node_index as usize],
            at: Duration::from_nanos(at),
            line: &line,
        });
        if let Some((name, text)) = workload::parse_violation(&line) {
            let sentence = format!("reported a violation of {name}");
            self.record_finding("violation", Some(node_index), sentence, Some(text.to_owned()));
        }
        self.nodes[node_index as usize].stderr.push(at, line);
    }

    /// Adds a warning for each node whose standard error was too long to keep in full.
    pub(super) fn warn_of_truncated_stderr(&mut self) {
        for node_index in 0..self.nodes.len() as ParticipantIndex {
            let omitted = self.nodes[node_index as usize].stderr.omitted_line_count;
            if omitted > 0 {
                let sentence = format!(
                    "wrote so much to standard error that {omitted} lines are missing from the middle of its log. \
                     Use --log-stderr to see every line"
                );
                self.record_warning("log", Some(node_index), sentence, None);
            }
        }
    }

    /// Adds a warning for each running node that has let a request time out and has sent nothing since.
    pub(super) fn warn_of_hung_nodes(&mut self) {
        for node_index in 0..self.nodes.len() as ParticipantIndex {
            let NodeState { program, last_sent_at, timed_out_request_count, .. } =
                &self.nodes[node_index as usize];
            if program.is_some() && *timed_out_request_count > 0 {
                let since = *last_sent_at as f64 / 1e9;
                let sentence = format!(
                    "appears to hang. It sent no message after {since:.1} s and did not respond to \
                     {timed_out_request_count} of its requests"
                );
                let line = self.stderr_tail(node_index);
                self.record_warning("hang", Some(node_index), sentence, line);
            }
        }
    }

    /// Returns a node's last lines on standard error.
    pub(super) fn stderr_tail(&self, node_index: ParticipantIndex) -> Option<String> {
        let last = self.nodes[node_index as usize].stderr.last_lines(STDERR_LINES_PER_FINDING);
        (!last.is_empty()).then(|| last.join("\n"))
    }

    /// Detects and reports programs that have exited.
    pub(super) fn detect_exited_programs(&mut self, on_progress: &mut dyn FnMut(RunProgressEvent<'_>)) {
        for node_index in 0..self.nodes.len() as ParticipantIndex {
            let node = &mut self.nodes[node_index as usize];
            let Some(status) = node.program.as_mut().and_then(RunningProgram::exit_status) else { continue };
            drop(node.program.take());
            // Its last output may still be queued behind that of other nodes.
            for _ in 0..1_000 {
                let Ok(event) = self.program_event_channel.1.recv_timeout(Duration::from_millis(5)) else {
                    break;
                };
                self.on_program_event(event, on_progress);
            }
            let status = status.to_string();
            let sentence = format!(
                "exited unexpectedly ({status}). A node must keep handling messages until it is killed"
            );
            let line = self.stderr_tail(node_index);
            self.record_finding("exit", Some(node_index), sentence, line);
            if self.phase == RunPhase::SendingInit || self.nodes.iter().all(|node| node.program.is_none()) {
                self.end_run_early("a node exited");
            }
        }
    }
}
