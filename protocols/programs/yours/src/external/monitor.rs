//! Turns an external program's reports into violations of named guarantees.

use super::raft::RaftChecker;
use crate::checks::invariants::Invariant;
use crate::settings::Settings;
use crate::{Actor, Fact};
use sim::prelude::*;
use sim::protocol::Doubt;

#[derive(Clone, Debug, Default)]
pub(crate) struct ReportMonitor {
    /// It is `None` for a single node, which commits entries before they are durable, and may lose them unnoticed.
    raft: Option<RaftChecker>,
    has_violation: bool,
    /// The reason in the first `check skipped` line.
    skipped_check: Option<Arc<str>>,
    /// The first node that had a `state` line ignored, and why.
    ignored_line: Option<(ActorId, Arc<str>)>,
    /// Whether any node has printed `check raft`.
    is_raft: bool,
    /// The nodes that have reported a state since they last started, but have not printed `check raft`.
    unchecked_nodes: SortedSet<ActorId>,
}

impl ReportMonitor {
    /// Returns `None` unless the nodes run a program that can make reports.
    pub fn new(settings: &Settings) -> Option<Self> {
        settings.program.external.as_ref().filter(|program| program.makes_reports())?;
        Some(Self { raft: (settings.nodes > 1).then(RaftChecker::default), ..Self::default() })
    }

    pub fn on_state(&mut self, id: ActorId, actor: &Actor, report: &mut MonitorReport) {
        let Some(reported) = actor.node().and_then(|node| node.reported()) else { return };
        self.is_raft |= reported.is_raft;
        self.skipped_check = self.skipped_check.take().or_else(|| reported.skipped_check.clone());

        // After an ignored line, the reported state may be one that the node never had.
        if let Some(reason) = &reported.problem {
            self.ignored_line.get_or_insert_with(|| (id, Arc::clone(reason)));
            return;
        }
        if !reported.is_raft {
            if !reported.state.fields().keys().is_empty() {
                self.unchecked_nodes.insert(id);
            }
            return;
        }

        self.unchecked_nodes.remove(&id);
        if let Some(raft) = self.raft.as_mut().filter(|_| !self.has_violation)
            && let Err((name, text)) = raft.check(id, &reported.state)
        {
            self.violate(id, name, &text, report);
        }
    }

    pub fn doubt(&self) -> Option<Doubt> {
        let reason = self.skipped_check.as_deref().map(str::to_owned).or_else(|| self.raft_doubt())?;
        Some(Doubt::unchecked(Invariant::OwnInvariants, reason))
    }

    /// Why `check raft` may have missed a violation, if the program has asked for that check.
    fn raft_doubt(&self) -> Option<String> {
        let raft = self.raft.as_ref().filter(|_| self.is_raft)?;
        let reason = match (&self.ignored_line, self.unchecked_nodes.iter().next()) {
            (Some((node, reason)), _) => {
                format!(
                    "“check raft” had to skip {node}. One of its state lines was ignored, because {reason}."
                )
            }
            (None, Some(node)) => {
                format!(
                    "“check raft” had to skip {node}, which has not printed that line. Print it after every start."
                )
            }
            (None, None) => format!("“check raft” cannot read the nodes' state: {}.", raft.missing_input()?),
        };
        Some(reason)
    }

    /// Returns whether `fact` needs no further checks. Once a guarantee is violated, it is no news that the program exits or that
    /// requests fail.
    pub fn absorbs(&mut self, actor: ActorId, fact: &Fact, report: &mut MonitorReport) -> bool {
        if let Fact::Logs { text, .. } = fact
            && let Some((name, text)) = workload::parse_violation(text)
        {
            self.violate(actor, name, text, report);
        }
        self.has_violation && matches!(fact, Fact::Fails { .. } | Fact::Refused { .. } | Fact::GaveUp { .. })
    }

    /// `run::verdict::guarantees::reported_name` reads the name back from this sentence.
    fn violate(&mut self, node: ActorId, name: &str, text: &str, report: &mut MonitorReport) {
        self.has_violation = true;
        let separator = if text.is_empty() { "" } else { ": " };
        report
            .violation(Invariant::OwnInvariants, format!("“{name}” is violated at {node}{separator}{text}"));
    }
}
