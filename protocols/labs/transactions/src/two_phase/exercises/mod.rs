//! The “be the node” exercise on recovery: a coordinator or a participant settles a transaction from its log.

mod harms;
mod scripts;

use super::log::{LogRecord, TransactionLog};
use super::{Actor, Message, Timer, TransactionId, Vote};
use harms::{
    ABORTS_IN_DOUBT, COMMITS_IN_DOUBT, FORGETS_COMMIT, GUESSES_ABORT, GUESSES_COMMIT, IGNORES_OWN_COMMIT,
    STAYS_SILENT,
};
use sim::lab::cases::{Call, NodeExercise, Question, Situation};
use sim::prelude::drawing::*;
use sim::protocol::Timer as _;
use sim::trace::EventKind;

pub static NODE_EXERCISES: &[NodeExercise] = &[NodeExercise {
    id: "2pc-recovery",
    title: "Be the recovering node",
    lab: &super::LAB,
    rule: "recover",
    situations: SITUATIONS,
    outcome,
    describe: |call| describe(call).expect("every situation has a transaction"),
}];

const COMMIT: usize = 0;
const ABORT: usize = 1;
/// A participant asks for the outcome, or a coordinator gives no answer yet.
const WAIT: usize = 2;

/// A longer log does not fit on a phone.
const MAX_RECORDS: usize = 4;

const SITUATIONS: &[Situation] = &[
    Situation {
        script: scripts::coordinator_crashes_after_deciding,
        matches: |call| is_case(call, |case| case.is_inquiry() && case.has_commit_record()),
        mistakes: &[(ABORT, &FORGETS_COMMIT), (WAIT, &STAYS_SILENT)],
    },
    Situation {
        script: scripts::coordinator_crashes_before_deciding,
        matches: |call| {
            is_case(call, |case| case.is_inquiry() && case.votes.is_none() && !case.has_commit_record())
        },
        mistakes: &[(COMMIT, &GUESSES_COMMIT), (WAIT, &STAYS_SILENT)],
    },
    // The log has no record here either, but the transaction may still commit.
    Situation {
        script: scripts::vote_is_missing,
        matches: |call| is_case(call, |case| case.is_inquiry() && case.votes.is_some()),
        mistakes: &[(COMMIT, &GUESSES_COMMIT), (ABORT, &GUESSES_ABORT)],
    },
    Situation {
        script: scripts::participant_crashes_in_doubt,
        matches: |call| is_case(call, |case| case.trigger == Trigger::Restart && !case.has_commit_record()),
        mistakes: &[(COMMIT, &COMMITS_IN_DOUBT), (ABORT, &ABORTS_IN_DOUBT)],
    },
    Situation {
        script: scripts::participant_crashes_after_committing,
        matches: |call| is_case(call, |case| case.trigger == Trigger::Restart && case.has_commit_record()),
        mistakes: &[(ABORT, &IGNORES_OWN_COMMIT), (WAIT, &IGNORES_OWN_COMMIT)],
    },
    Situation {
        script: scripts::coordinator_crashes_before_deciding,
        matches: |call| is_case(call, |case| case.trigger == Trigger::Timeout),
        mistakes: &[(COMMIT, &COMMITS_IN_DOUBT), (ABORT, &ABORTS_IN_DOUBT)],
    },
];

fn is_case(call: &Call<'_>, is_wanted: fn(&Recovery<'_>) -> bool) -> bool {
    Recovery::of(call).is_some_and(|case| case.records.len() <= MAX_RECORDS && is_wanted(&case))
}

/// What makes a node consider a transaction.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Trigger {
    /// This participant asks the coordinator for the outcome.
    Inquiry(ActorId),
    /// A participant restarts.
    Restart,
    /// A participant has waited for the decision in vain.
    Timeout,
}

/// What a node knows about the transaction in question.
struct Recovery<'a> {
    node: ActorId,
    trigger: Trigger,
    id: TransactionId,
    /// The records of all transactions in the node's log.
    records: Vec<&'a LogRecord>,
    /// Each participant's vote, if the node is a coordinator that is still collecting them.
    votes: Option<Vec<(ActorId, Option<Vote>)>>,
}

impl<'a> Recovery<'a> {
    fn of(call: &Call<'a>) -> Option<Self> {
        let trigger = match call.kind {
            EventKind::ActorStarted => Trigger::Restart,
            EventKind::Timer(timer) if timer == Timer::Inquiry.pack() => Trigger::Timeout,
            _ => Trigger::Inquiry(call.message::<Message>()?.0),
        };
        let log: &TransactionLog = match call.state_before::<Actor>() {
            Some(actor) => actor.log_with_durable_len()?.0,
            None => call.disk_before()?,
        };
        let records: Vec<_> =
            log.records().iter().filter(|record| record.transaction_id().is_some()).collect();

        let (id, votes) = if let Trigger::Inquiry(_) = trigger {
            let (_, &Message::Inquiry { id }) = call.message::<Message>()? else { return None };
            let open = call.state_before::<Actor>()?.coordinator()?.open_transactions().get(&id);
            let shares = open.filter(|open| open.is_undecided()).map(|open| open.shares.iter());
            (id, shares.map(|shares| shares.map(|(node, share)| (*node, share.vote)).collect()))
        } else {
            let prepare = records.iter().rfind(|record| matches!(record, LogRecord::Prepare { .. }))?;
            (prepare.transaction_id()?, None)
        };
        Some(Self { node: call.actor, trigger, id, records, votes })
    }

    fn is_inquiry(&self) -> bool {
        matches!(self.trigger, Trigger::Inquiry(_))
    }

    fn has_commit_record(&self) -> bool {
        let is_commit =
            |record: &LogRecord| matches!(record, LogRecord::Commit { .. } | LogRecord::Committed(_));
        self.records.iter().any(|record| is_commit(record) && record.transaction_id() == Some(self.id))
    }

    fn prompt(&self) -> String {
        let Self { node, id, .. } = self;
        match self.trigger {
            Trigger::Inquiry(participant) => format!(
                "You are the coordinator {node}, and have crashed and restarted. {participant} has voted yes on \
                 transaction {id}, and asks for the outcome. What do you do?"
            ),
            Trigger::Restart => format!(
                "You are the participant {node}, and are restarting after a crash. What do you do about transaction {id}?"
            ),
            Trigger::Timeout => format!(
                "You are the participant {node}. The coordinator has gone silent, and your timer for transaction {id} \
                 expires. What do you do?"
            ),
        }
    }

    fn choices(&self) -> [&'static str; 3] {
        match self.is_inquiry() {
            true => ["Answer COMMIT", "Answer ABORT", "Give no answer"],
            false => ["Apply its changes", "Discard its changes", "Ask for the outcome"],
        }
    }

    /// The log, and what a coordinator has in memory. `dims_others` singles out the transaction in question.
    fn panel(&self, dims_others: bool) -> Panel {
        let cell = |record: &LogRecord| {
            let id = record.transaction_id()?;
            let style = match dims_others && id != self.id {
                true => ItemStyle::Faint,
                false => ItemStyle::series_colour_for(id.log_record_colour_index()),
            };
            Some(DiagramItem::new(&format!("{}\n{id}", record_kind(record)), style))
        };
        let mut cells: Vec<_> = self.records.iter().filter_map(|record| cell(record)).collect();
        if dims_others && !self.has_commit_record() {
            cells.push(DiagramItem::new(&format!("no commit\n{}", self.id), ItemStyle::InTransition).bare());
        } else if cells.is_empty() {
            cells.push(DiagramItem::new("no records", ItemStyle::Faint).bare());
        }

        let mut grid = Grid::with_columns("", 1..=self.records.len());
        grid.column_headings.resize(cells.len(), String::new());
        let heading = DiagramItem::new(&format!("{}'s log", self.node), ItemStyle::Plain);
        grid.push_row(heading.selecting(self.node), cells);
        let panel = Panel::new(&format!("{}'s log on disk", self.node), Diagram::Grid(grid));
        if self.is_inquiry() { panel.with_note(&self.describe_memory(), ItemStyle::Plain) } else { panel }
    }

    fn describe_memory(&self) -> String {
        let Some(votes) = &self.votes else {
            return "In memory: no votes are being collected.".to_owned();
        };
        let describe_vote = |(node, vote): &(ActorId, Option<Vote>)| match vote {
            Some(vote) => format!("{node} has voted {vote}"),
            None => format!("{node}'s vote has not arrived"),
        };
        format!(
            "In memory: votes on {} are being collected. {}.",
            self.id,
            join_as_prose_list(votes.iter().map(describe_vote))
        )
    }

    fn explanation(&self, choice: usize) -> String {
        let Self { node, id, .. } = self;
        match (self.is_inquiry(), choice) {
            (true, COMMIT) => format!(
                "The log has a commit record for {id}. That record is the decision, and a crash does not undo it, so \
                 {node} answers COMMIT."
            ),
            (true, ABORT) => format!(
                "The log has no commit record for {id}, so no node was told to commit. {node} is not collecting votes \
                 on it either, so {id} can never commit. {node} answers ABORT (presumed abort)."
            ),
            (true, _) => format!(
                "{id} has no record because it is not decided yet. The missing vote may be yes or no, so either answer \
                 could turn out wrong. The participant will ask again."
            ),
            (false, COMMIT) => format!(
                "The log has a commit record for {id}, so {node} applies the changes from its prepare record. It must \
                 not ask, because the coordinator may have forgotten {id}, and would then answer ABORT."
            ),
            (false, _) => format!(
                "The log has a prepare record for {id} but no outcome, so {node} may have voted yes, and is in doubt. \
                 The coordinator may have decided either way. {node} holds its locks and asks."
            ),
        }
    }
}

fn record_kind(record: &LogRecord) -> &'static str {
    match record {
        LogRecord::Life(_) => "incarnation",
        LogRecord::Prepare { .. } => "prepare",
        LogRecord::Commit { .. } | LogRecord::Committed(_) => "commit",
        LogRecord::Abort(_) | LogRecord::Aborted(_) => "abort",
        LogRecord::End(_) => "end",
    }
}

fn outcome(call: &Call<'_>) -> Option<usize> {
    let case = Recovery::of(call)?;
    let sent_choice = call.sent::<Message>().into_iter().find_map(|(_, message)| match *message {
        Message::Outcome { id, commit } if id == case.id => Some(if commit { COMMIT } else { ABORT }),
        Message::Inquiry { id } if id == case.id => Some(WAIT),
        _ => None,
    });
    match call.state_after::<Actor>()? {
        Actor::Shard(shard) => {
            sent_choice.or(Some(if shard.log().committed.contains(&case.id) { COMMIT } else { ABORT }))
        }
        _ => sent_choice.or(Some(WAIT)),
    }
}

fn describe(call: &Call<'_>) -> Option<Question> {
    let case = Recovery::of(call)?;
    Some(Question {
        prompt: case.prompt(),
        before: vec![case.panel(false)],
        choices: case.choices().map(str::to_owned).into(),
        after: vec![case.panel(true)],
        explanation: case.explanation(outcome(call)?),
    })
}
