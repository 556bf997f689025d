//! Checks every order of moves from the moment shown, within a [`Scope`].
//!
//! The lab does the search. This module chooses its guarantees, judges its histories, and replays what it finds as ordinary runs.

pub mod document;
pub mod headless;
mod history;
mod passes;
mod wording;

pub use sim::lab::every_order::{
    Allowance, Answer, Counts, Ending, Failure, Goal, Limit, MAX_BYTES, Options, Outcome, Outlook, Refusal,
    Request, RequestResult, Response, Route, Scope,
};
pub use wording::with_commas;

use crate::moves::{Granularity, ModeCommand};
use crate::verdict::guarantee_status::GuaranteeOfferStatus;
use crate::{Playback, Run, on_demand};
use passes::{Pass, SecondPass};
use sim::command::Command;
use sim::ids::EventId;
use sim::lab::Lab;
use sim::lab::parameter::Parameters;
use sim::time::RunPosition;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord};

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
    marks.filter_map(|mark| mark.command.clone()).collect()
}

/// The coarsest moves that can show what `scope` allows. What a crash loses depends on which syncs have finished.
pub(crate) fn coarsest_granularity(scope: &Scope) -> Granularity {
    if scope.crashes.is_zero() { Granularity::Plain } else { Granularity::Syncs }
}

/// Enters move mode with moves that are at least this fine, unless the run already has them.
pub(crate) fn refine_moves(playback: &mut Playback, granularity: Granularity) -> Result<(), String> {
    if playback.board().is_some_and(|board| board.granularity >= granularity) {
        return Ok(());
    }
    playback.issue_command(ModeCommand::On(granularity).into()).map(drop).map_err(|error| error.to_string())
}

/// A check in progress, or its answer.
pub struct Check {
    scope: Scope,
    options: Options,
    guarantees: Vec<&'static str>,
    /// The first pass, until the second has found more.
    pass: Pass,
    second_pass: SecondPass,
    answer: Option<Answer>,
    outcomes: Vec<Outcome>,
    /// If the failure needs a fault that the guarantee does not tolerate, a sentence that says which.
    outside_fault_model: Option<String>,
}

impl Check {
    /// # Errors
    /// Says why the check cannot start. It may also find a reason later, which is then its [`Answer`].
    pub fn new(playback: &Playback, scope: &Scope, options: Options) -> Result<Self, Refusal> {
        on_demand::call(|| Self::begin(playback, scope.clone(), options))
    }

    fn begin(playback: &Playback, mut scope: Scope, options: Options) -> Result<Self, Refusal> {
        if !is_available(playback.run()) {
            return Err(passes::not_python());
        }
        let start = between_moves(playback, coarsest_granularity(&scope))?;
        let lab = start.lab();
        for request in &mut scope.requests {
            lab.names().update_names(request);
            check_request(&start, request)?;
        }

        let guarantees = safety_guarantees(lab, start.parameters());
        Ok(Self {
            pass: Pass::new(start, &scope, options, &guarantees)?,
            second_pass: SecondPass::Possible(Box::new(between_moves(playback, Granularity::All)?)),
            scope,
            options,
            guarantees,
            answer: None,
            outcomes: Vec::new(),
            outside_fault_model: None,
        })
    }

    /// Explores about `work` more states. Returns whether the check is over.
    pub fn advance(&mut self, work: u64) -> bool {
        self.current_search().advance(work);
        self.collect_answer();
        self.answer.is_some()
    }

    pub fn stop(&mut self) {
        while self.answer.is_none() {
            self.current_search().stop();
            self.collect_answer();
        }
    }

    fn collect_answer(&mut self) {
        if self.answer.is_some() {
            return;
        }
        self.answer = on_demand::call(|| {
            let answer = match self.answer_of_both_passes()? {
                Answer::Fails(failure) => self.confirm(failure),
                Answer::NoOrderFails if self.is_untested() => Answer::Unfinished(Limit::NoSuccess),
                other => other,
            };
            if !matches!(answer, Answer::Refused(_)) {
                self.outcomes = self.outcomes_with_earlier_results();
            }
            Some(answer)
        });
    }

    /// Reports a failure only if it happens in the simulator too.
    fn confirm(&mut self, failure: Failure) -> Answer {
        let replayed = self.replay(failure.route).ok();
        if let Some(error) =
            replayed.as_ref().filter(|playback| !playback.has_violation()).and_then(Playback::lab_error)
        {
            return Answer::Refused(error.into());
        }
        let Some(playback) =
            replayed.filter(|playback| playback.violation_time_and_event(failure.guarantee).is_some())
        else {
            return Answer::Refused(Refusal::new(
                "An order that fails in the check does not fail when its moves are replayed, so the program or its workload \
                 depends on something that moves cannot show, such as how long a message takes. Use the random search instead.",
            ));
        };

        let statuses = playback.guarantee_statuses();
        let status = statuses.iter().find(|status| status.guarantee == failure.guarantee);
        if let Some(GuaranteeOfferStatus::Outside(sentence)) = status.map(|status| &status.promised) {
            self.outside_fault_model = Some(sentence.clone());
        }
        Answer::Fails(failure)
    }

    /// Whether there are requests, but none of them puts the clients' guarantees to the test. An error does so only after some
    /// request has succeeded, as when a lock is taken.
    fn is_untested(&self) -> bool {
        let mut results = self.pass.search.best_results();
        if self.options.goal == Goal::Guide {
            results.extend(self.earlier_results());
        }

        let has_succeeded = |operation: &OperationRecord| {
            operation.outcome == OperationOutcome::Ok
                && operation.completed_by < Some(self.start().shown_event_count())
        };
        let is_tested = |result: &RequestResult| match result.response {
            Response::Answered(_) => true,
            Response::Failed(_) => self.start().timeline().operations.iter().any(has_succeeded),
            Response::NotSent | Response::Waiting | Response::TimedOut => false,
        };
        !results.is_empty() && !results.iter().any(is_tested)
    }

    /// The responses since the moves began.
    fn earlier_results(&self) -> Vec<RequestResult> {
        let start = self.start();
        let first_move = start.played_moves().first().map_or(EventId(u64::MAX), |played| played.event);
        let events = first_move..start.shown_event_count();
        let operations = start.timeline().operations.iter();
        let completed = operations
            .filter(|operation| operation.completed_by.is_some_and(|event| events.contains(&event)));
        let describe = |operation: &OperationRecord| RequestResult {
            client: operation.client,
            request: operation.label.to_string(),
            response: Response::of(operation, start.trace()),
        };
        completed.map(describe).collect()
    }

    /// Each outcome also lists the earlier results, so that it stays the same from one move to the next.
    fn outcomes_with_earlier_results(&self) -> Vec<Outcome> {
        let earlier = self.earlier_results();
        let mut outcomes = self.pass.search.outcomes();
        for outcome in &mut outcomes {
            outcome.results.splice(0..0, earlier.iter().cloned());
            outcome.results.sort_by_key(|result| result.client);
        }
        outcomes
    }

    /// The run, in move mode at the position from which the routes start.
    pub fn start(&self) -> &Playback {
        &self.pass.start
    }

    /// The counts of the pass that is running, or that the answer comes from.
    pub fn counts(&self) -> Counts {
        match &self.second_pass {
            SecondPass::Running(pass) => pass.search.counts(),
            SecondPass::Unfinished(Some(counts)) => *counts,
            _ => self.pass.search.counts(),
        }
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
                (!self.has_request()).then(|| Refusal::new(wording::ask_for_request(self.start().run())))
            }
        }
    }

    /// Whether a request is in the scope or in progress. A guide also follows those that the moves so far have completed.
    fn has_request(&self) -> bool {
        let first_move = self.start().played_moves().first().filter(|_| self.options.goal == Goal::Guide);
        let since = first_move.map_or(self.start().shown_event_count(), |played| played.event);
        let is_checked =
            |operation: &OperationRecord| operation.completed_by.is_none_or(|event| event >= since);
        !self.scope.requests.is_empty() || self.start().timeline().operations.iter().any(is_checked)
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
        self.pass.search.has_explored_everything()
            && !matches!(self.second_pass, SecondPass::Unfinished(_))
            && !matches!(self.answer, None | Some(Answer::Refused(_)))
    }

    /// What can follow each first move, as far as that is known. That needs [`Goal::Guide`].
    fn outlooks(&self) -> impl Iterator<Item = &(Command, Outlook)> {
        self.pass.search.outlooks().iter().filter(|(_, outlook)| match outlook {
            Outlook::Safe => self.has_every_outcome(),
            Outlook::CanFail { .. } => matches!(self.answer, Some(Answer::Fails(_))),
        })
    }

    /// What can follow `command` as the first move, if it is within the scope.
    pub fn outlook(&self, command: &Command) -> Option<Outlook> {
        self.outlooks().find(|(known, _)| known == command).map(|(_, outlook)| *outlook)
    }

    /// That of the moves in the routes.
    pub fn granularity(&self) -> Granularity {
        self.pass.search.granularity()
    }

    /// The moves of `route`, from the position at which the check started.
    pub fn commands(&self, route: Route) -> Vec<Command> {
        self.pass.search.commands(route)
    }

    /// Returns a playback at the end of `route`.
    ///
    /// # Errors
    /// Fails if the simulator does not accept one of the moves, or if the run would be too long.
    pub fn replay(&self, route: Route) -> Result<Playback, String> {
        let commands = self.commands(route);
        if commands.len() < route.length() as usize {
            return Err(format!(
                "move {} of this order is not possible in the simulator",
                commands.len() + 1
            ));
        }

        let mut playback = self.start().fork();
        refine_moves(&mut playback, self.granularity())?;
        for command in commands {
            playback.issue_command(command).map_err(|error| error.to_string())?;
        }

        // The checkers of transactions reach no verdict until they are given time.
        playback.advance_seek_and_checks(history::MAX_CHECKER_STEPS);
        Ok(playback)
    }
}

/// A copy of `playback` at the end of the move that is shown, with moves that are at least this fine.
fn between_moves(playback: &Playback, granularity: Granularity) -> Result<Playback, Refusal> {
    let mut copy = playback.fork();
    if copy.is_taking_moves() {
        copy.jump_to(RunPosition::end_of(copy.shown_moment().at));
    }
    refine_moves(&mut copy, granularity)
        .map_err(|error| Refusal::new(format!("The run cannot wait for moves: {error}.")))?;
    Ok(copy)
}

fn check_request(start: &Playback, command: &Command) -> Result<(), Refusal> {
    let problem = match Request::of(command) {
        None => Some("it is not a client's request".to_owned()),
        Some(Request { client, verb, words }) => {
            let who = sim::command::ActorSelector::Actor(client);
            let request = Command::LabCommand { verb: verb.into(), who, words: words.to_vec() };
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
        .filter(|id| !timely.contains(id) && !lab.after_healing().contains(id))
        .collect()
}
