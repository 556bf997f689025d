//! Checks every order of moves from the moment shown, within a [`Scope`].
//!
//! The lab does the search. This module chooses its guarantees, judges its histories, and replays what it finds as ordinary runs.

pub mod document;
pub mod headless;
mod history;
mod wording;

pub use sim::every_order::{
    Allowance, Answer, Counts, Ending, Failure, Goal, Limit, MAX_BYTES, Options, Outcome, Outlook, Refusal,
    Request, RequestResult, Response, Route, Scope,
};
pub use wording::with_commas;

use crate::guarantee_status::GuaranteeStatus;
use crate::moves::ModeCommand;
use crate::{Playback, Run, on_demand};
use sim::command::Command;
use sim::every_order::{Search, Task};
use sim::ids::{EventId, MessageId};
use sim::lab::Lab;
use sim::parameter::Parameters;
use sim::time::{RunPosition, Time};
use sim::timeline_data::{OperationOutcome, OperationRecord};
use sim::trace::Trace;

/// Whether the nodes run a Python program.
pub fn is_available(run: &Run) -> bool {
    run.lab().default_scope(&run.parameters).is_some()
}

/// A small scope that suits the run's workload, without the requests of clients that the run lacks.
pub fn default_scope(run: &Run) -> Scope {
    let text = run.lab().default_scope(&run.parameters).unwrap_or_default();
    let mut scope: Scope = text.parse().unwrap_or_default();
    scope.requests.retain(|request| run.lab().check(request, &run.parameters).is_ok());
    scope
}

/// The commands that have had an effect from the event `since` up to the moment shown.
pub fn moves_between(playback: &Playback, since: EventId) -> Vec<Command> {
    let events = since..playback.shown_event_count();
    let marks =
        playback.timeline().marks.iter().filter(|mark| events.contains(&mark.event) && !mark.nothing_to_do);
    marks.filter_map(|mark| mark.command()).collect()
}

/// A check in progress, or its answer.
pub struct Check {
    /// The run, in move mode at the position from which the check starts.
    start: Playback,
    scope: Scope,
    options: Options,
    guarantees: Vec<&'static str>,
    search: Box<dyn Search>,
    answer: Option<Answer>,
    outcomes: Vec<Outcome>,
}

impl Check {
    /// # Errors
    /// Says why the check cannot start. It may also find a reason later, which is then its [`Answer`].
    pub fn new(playback: &Playback, scope: &Scope, options: Options) -> Result<Self, Refusal> {
        on_demand::call(|| Self::start(playback, scope.clone(), options))
    }

    fn start(playback: &Playback, mut scope: Scope, options: Options) -> Result<Self, Refusal> {
        let not_python = || {
            Refusal::new(
                "Every order can be checked only for a program in Python that runs without errors at its top level.",
            )
        };
        if !is_available(playback.run()) {
            return Err(not_python());
        }
        let start = between_moves(playback)?;
        let lab = start.lab();
        for request in &mut scope.requests {
            lab.names().resolve_aliases(request);
            check_request(&start, request)?;
        }

        let guarantees = safety_guarantees(lab, start.parameters());
        let has_failed =
            |status: &GuaranteeStatus| status.holds == Some(false) && guarantees.contains(&status.guarantee);
        if start.guarantee_statuses().iter().any(has_failed) {
            return Err(Refusal::new(
                "This run has already violated a guarantee. Rewind to a moment before that.",
            ));
        }

        let past = history_so_far(&start);
        let is_pending = |operation: &&OperationRecord| operation.outcome == OperationOutcome::Pending;
        let checked = lab
            .invariants()
            .iter()
            .map(|invariant| Some(invariant.name).filter(|id| guarantees.contains(id)));
        let task = Task {
            scope: scope.clone(),
            options,
            is_at_start: is_at_start(&start),
            invariants: checked.collect(),
            pending: past.story.operations.iter().filter(is_pending).cloned().collect(),
            history_checker: history::checker(lab, start.parameters().clone(), past, guarantees.clone()),
        };
        let search = start
            .simulation_after_move()
            .and_then(|cluster| cluster.every_order(task))
            .ok_or_else(not_python)??;
        Ok(Self { start, scope, options, guarantees, search, answer: None, outcomes: Vec::new() })
    }

    /// Explores about `work` more states. Returns whether the check is over.
    pub fn advance(&mut self, work: u64) -> bool {
        self.search.advance(work);
        self.collect_answer();
        self.answer.is_some()
    }

    pub fn stop(&mut self) {
        self.search.stop();
        self.collect_answer();
    }

    fn collect_answer(&mut self) {
        let Some(answer) = self.search.answer().filter(|_| self.answer.is_none()).cloned() else { return };
        let answer = on_demand::call(|| self.confirm(answer));
        if !matches!(answer, Answer::Refused(_)) {
            self.outcomes = on_demand::call(|| self.outcomes_with_earlier_results());
        }
        self.answer = Some(answer);
    }

    /// Reports a failure only if it happens in the simulator too.
    fn confirm(&self, answer: Answer) -> Answer {
        let Answer::Fails(failure) = &answer else { return answer };
        let replayed = self.replay(failure.route);
        if replayed.is_ok_and(|playback| playback.violation_time_and_event(failure.guarantee).is_some()) {
            return answer;
        }
        Answer::Refused(Refusal::new(
            "An order that fails in the check does not fail in the simulator, so the program or its workload depends on something \
             that the check cannot model. Look for a random number that does more than set a timer's length.",
        ))
    }

    /// Each outcome also lists the responses since the moves began, so that it stays the same from one move to the next.
    fn outcomes_with_earlier_results(&self) -> Vec<Outcome> {
        let first_move = self.start.played_moves().first().map_or(EventId(u64::MAX), |played| played.event);
        let events = first_move..self.start.shown_event_count();
        let operations = self.start.timeline().operations.iter();
        let completed = operations
            .filter(|operation| operation.completed_by.is_some_and(|event| events.contains(&event)));
        let earlier = Vec::from_iter(completed.map(|operation| RequestResult {
            client: operation.client,
            request: operation.label.to_string(),
            response: Response::of(operation, self.start.trace()),
        }));

        let mut outcomes = self.search.outcomes();
        for outcome in &mut outcomes {
            outcome.results.splice(0..0, earlier.iter().cloned());
            outcome.results.sort_by_key(|result| result.client);
        }
        outcomes
    }

    pub fn counts(&self) -> Counts {
        self.search.counts()
    }

    pub fn answer(&self) -> Option<&Answer> {
        self.answer.as_ref()
    }

    /// Why the check has no answer to report, if it has none. Finding no failure counts for nothing if there was no request.
    pub fn refusal(&self) -> Option<Refusal> {
        match self.answer.as_ref()? {
            Answer::Refused(refusal) => Some(refusal.clone()),
            Answer::Fails(_) => None,
            Answer::NoOrderFails | Answer::Unfinished(_) => {
                (!self.has_request()).then(|| Refusal::new(wording::ask_for_request(self.start.run())))
            }
        }
    }

    /// Whether a request is in the scope or in progress. A guide also follows those that the moves so far have completed.
    fn has_request(&self) -> bool {
        let first_move = self.start.played_moves().first().filter(|_| self.options.goal == Goal::Guide);
        let since = first_move.map_or(self.start.shown_event_count(), |played| played.event);
        let is_checked =
            |operation: &OperationRecord| operation.completed_by.is_none_or(|event| event >= since);
        !self.scope.requests.is_empty() || self.start.timeline().operations.iter().any(is_checked)
    }

    /// The IDs of the guarantees that are checked.
    pub fn guarantees(&self) -> &[&'static str] {
        &self.guarantees
    }

    /// The outcomes that were found, once the check is over. Those with the shortest routes come first.
    pub fn outcomes(&self) -> &[Outcome] {
        &self.outcomes
    }

    pub fn has_every_outcome(&self) -> bool {
        self.search.has_explored_everything() && !matches!(self.answer, None | Some(Answer::Refused(_)))
    }

    /// What can follow `command` as the first move. That needs [`Goal::Guide`], and a move within the scope.
    pub fn outlook(&self, command: &Command) -> Option<Outlook> {
        let (_, outlook) = self.search.outlooks().iter().find(|(known, _)| known == command)?;
        (!matches!(self.answer, Some(Answer::Refused(_)))).then_some(*outlook)
    }

    /// Whether each disk sync is a move, as after `moves on syncs`.
    pub fn are_syncs_moves(&self) -> bool {
        self.search.are_syncs_moves()
    }

    /// The moves of `route`, from the position at which the check started.
    pub fn commands(&self, route: Route) -> Vec<Command> {
        self.search.commands(route)
    }

    /// Returns a playback at the end of `route`.
    ///
    /// # Errors
    /// Fails if the simulator does not accept one of the moves, or if the run would be too long.
    pub fn replay(&self, route: Route) -> Result<Playback, String> {
        let mut commands = self.commands(route);
        if commands.len() < route.length() as usize {
            return Err(format!(
                "move {} of this order is not possible in the simulator",
                commands.len() + 1
            ));
        }
        if self.start.board().is_some_and(|board| board.are_syncs_moves != self.are_syncs_moves()) {
            commands.insert(0, ModeCommand::On { are_syncs_moves: self.are_syncs_moves() }.into());
        }

        let mut playback = self.start.fork();
        for command in commands {
            playback.issue_command(command).map_err(|error| error.to_string())?;
        }

        // The checkers of transactions reach no verdict until they are given time.
        playback.advance_seek_and_checks(history::MAX_CHECKER_STEPS);
        Ok(playback)
    }
}

/// A copy of `playback` in move mode, at the end of the move that is shown.
fn between_moves(playback: &Playback) -> Result<Playback, Refusal> {
    let mut copy = playback.fork();
    if copy.is_taking_moves() {
        copy.jump_to(RunPosition::end_of(copy.shown_moment().at));
    } else {
        let entry = copy.issue_command(ModeCommand::On { are_syncs_moves: false }.into());
        entry.map_err(|error| Refusal::new(format!("The run cannot wait for moves: {error}.")))?;
    }
    Ok(copy)
}

fn check_request(start: &Playback, command: &Command) -> Result<(), Refusal> {
    let problem = match Request::of(command) {
        None => Some("it is not a client's request".to_owned()),
        Some(Request { client, verb, words }) => {
            let who = sim::command::ActorSelector::Actor(client);
            let request = Command::Verb { verb: verb.into(), who, words: words.to_vec() };
            start.validate_command(&request).err().map(|error| error.to_string())
        }
    };
    problem.map_or(Ok(()), |problem| {
        Err(Refusal::new(format!("The scope cannot include “{command}”: {problem}.")))
    })
}

/// The guarantees on offer that a violation at any moment breaks, however long the moves take.
fn safety_guarantees(lab: &dyn Lab, parameters: &Parameters) -> Vec<&'static str> {
    let timely = lab.load_limits(parameters).timely_guarantees;
    let untimed = lab.claims(parameters).into_iter().filter(|claim| claim.within.is_none());
    untimed
        .map(|claim| claim.guarantee)
        .filter(|id| !timely.contains(id) && !lab.once_mended().contains(id))
        .collect()
}

/// Whether the run has waited for moves since it began, and none has been made.
fn is_at_start(start: &Playback) -> bool {
    let mut marks =
        start.timeline().marks.iter().filter(|mark| mark.event < start.shown_event_count()).peekable();

    // A command that is issued just after the actors have started gets a later time than zero.
    let start_count = start.view().actors.len() as u64;
    marks.peek().is_some_and(|entry| entry.at == Time::ZERO || entry.event.0 <= start_count)
        && marks.all(|mark| {
            matches!(mark.command().as_ref().and_then(ModeCommand::of), Some(ModeCommand::On { .. }))
        })
}

/// A trace with only the clients' operations up to the moment shown.
fn history_so_far(playback: &Playback) -> Trace {
    let mut past = Trace { history: playback.trace().history.clone(), ..Trace::default() };
    past.story.operations.clone_from(&playback.timeline().operations);
    past.truncate(playback.shown_event_count(), MessageId(0), playback.shown_moment().at);
    past
}
