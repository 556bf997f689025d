//! Decides whether a failure's story has a diagram, and labels its marks.

use super::staging::{MAX_HOPS, MAX_LABEL_CHARS, Staging};
use super::steps::{Beat, Narrator, Purpose};
use super::{HarmKind, Step};
use crate::pictures::scene::Scene;
use sim::command::Command;
use sim::ids::MessageId;
use sim::names::NameKind;
use sim::trace::timeline_data::OperationRecord;

/// Each step needs a letter of its own.
const MAX_MARKS: usize = 26;

impl Narrator<'_> {
    /// The scene for `steps`, each of which was made from one of `beats`. A story that is not about messages has none.
    ///
    /// `has_planted_bug` says whether the rule that misfired is a bug, and not the effect of a setting.
    pub(super) fn scene(&self, beats: &[Beat], steps: &[Step], has_planted_bug: bool) -> Option<Scene> {
        let staging = Staging {
            trace: &self.failure.trace,
            requests: self.told_requests().collect(),
            witnesses: self.witnesses.iter().map(|witness| witness.id).collect(),
            last_event: self.failure.harm.event,
            deciding_event: &|event| self.deciding_event(event),
        };
        if !self.is_about_messages(&staging, beats) || beats.len() > MAX_MARKS {
            return None;
        }

        staging.scene(&self.failure.harm.name, beats, steps, |beat| self.label(beat, beats, has_planted_bug))
    }

    /// Whether a message is lost, leads from one step to another, or gives a client the evidence of the harm.
    fn is_about_messages(&self, staging: &Staging<'_>, beats: &[Beat]) -> bool {
        // Overload and instability build up over thousands of messages, none of which is the cause. A program that is stuck, on the
        // other hand, is waiting for one in particular.
        let failure = self.failure;
        if failure.is_gradual() && !failure.runs_program() || failure.harm.kind == HarmKind::Churn {
            return false;
        }

        // A lab that misses a deadline without losing any message is slow or down, which its own picture shows better.
        let has_loss = beats.iter().any(|beat| !beat.messages.is_empty());
        if has_loss || failure.is_deadline() && !failure.runs_program() {
            return has_loss;
        }

        let is_from_step = |id: MessageId| {
            let sent_by = failure.trace.timeline.arrow(id).map(|arrow| self.deciding_event(arrow.sent_by));
            beats.iter().any(|beat| Some(beat.event) == sent_by)
        };
        let is_connected = |beat: &Beat| staging.causes(beat.event).take(MAX_HOPS).any(is_from_step);
        let is_answered = |witness: &&OperationRecord| {
            witness.completed_by.and_then(|event| failure.trace.delivered(event)).is_some()
        };
        beats.iter().any(is_connected) || !beats.is_empty() && self.witnesses.iter().any(is_answered)
    }

    /// A few words for the mark of `beat`, which is one of `beats`.
    fn label(&self, beat: &Beat, beats: &[Beat], has_planted_bug: bool) -> Option<String> {
        let trace = &self.failure.trace;
        let harm = &self.failure.harm;
        if beat.purpose == Purpose::Misfire && has_planted_bug {
            return Some("The bug".to_owned());
        }

        let at_harm =
            beats.iter().rfind(|other| other.event == harm.event && other.purpose != Purpose::Fault);
        if at_harm.is_some_and(|last| std::ptr::eq(last, beat)) && !self.failure.is_deadline() {
            // The figure's title has the full name.
            let is_short = harm.name.chars().count() <= MAX_LABEL_CHARS * 2 / 3;
            return Some(if is_short { harm.name.clone() } else { "Violation".to_owned() });
        }

        let reported_fact = || {
            let facts = trace.facts.iter_for_event(beat.event).filter(|fact| !fact.is_from_kernel());
            facts.rev().max_by_key(|fact| fact.is_key_event).map(|fact| fact.name)
        };
        let fact = beat.fact.or_else(|| {
            // The diagram labels a request itself, and a program's facts are only its log.
            reported_fact().filter(|_| beat.purpose != Purpose::Request && !self.failure.runs_program())
        });
        let title = || Some(trace.names().get(NameKind::Fact, fact?)?.title().to_owned());
        beat.label.clone().or_else(title)
    }
}

/// What a fault is called beside its mark. The diagram itself names a fault that lasts, and shows a loss.
pub(super) fn fault_label(command: &Command) -> Option<&'static str> {
    Some(match command {
        Command::Reconnect(_) | Command::Heal(_) => "Healed",
        Command::Crash { .. } => "Crash",
        Command::Restart(_) => "Restart",
        Command::Resume(_) => "Resumes",
        Command::Delay { .. } => "Delayed",
        Command::Deliver(_) => "Delivered",
        Command::Duplicate(_) => "Duplicated",
        Command::Tamper { .. } => "Tampered with",
        Command::Release(_) => "Messages released",
        Command::Fire { .. } => "Timer fires early",
        _ => return None,
    })
}
