//! A check of every order as the window and the lessons use it: what was asked, and the answer as plain data.
//!
//! The [`Playback`] holds it, so that a lesson's conditions can read the answer. The search itself is dropped as soon as it is over,
//! because its states can fill hundreds of megabytes.

use std::sync::Arc;

use sim::command::moves::Granularity;
use sim::{ActorId, Command, EventId, RunPosition};

use crate::search::every_order::{
    self, Answer, Check, Counts, Ending, Goal, Options, Outlook, Response, Scope,
};
use crate::sorting::SharedSort;
use crate::{Playback, Run};

const ALREADY_FAILED: &str = "This run has violated a guarantee.";

/// A moment of a run.
#[derive(Clone)]
pub struct Position {
    pub run: Run,
    pub moment: RunPosition,
}

impl Position {
    pub fn shown_by(playback: &Playback) -> Self {
        Self { run: playback.run().clone(), moment: playback.shown_moment() }
    }

    /// The start of a run that has the program and the settings of `run`, but none of its commands or faults.
    pub fn start_of(run: &Run) -> Self {
        let mut fresh = Run::new(run.lab());
        fresh.parameters = run.parameters.clone();
        fresh.seed = run.seed;
        Self { run: fresh, moment: RunPosition::START }
    }

    fn playback(&self) -> Playback {
        let mut playback = Playback::new(self.run.clone());
        playback.jump_to(self.moment);
        playback
    }
}

/// Moves that the search found, and where they begin.
pub struct Path {
    from: Arc<Position>,
    granularity: Granularity,
    pub moves: Vec<Command>,
}

impl PartialEq for Path {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.from, &other.from) && self.moves == other.moves
    }
}

impl std::fmt::Debug for Path {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Path").field("moves", &self.moves).finish_non_exhaustive()
    }
}

impl Path {
    fn new(check: &Check, from: Arc<Position>, route: every_order::Route) -> Arc<Self> {
        Arc::new(Self { from, granularity: check.granularity(), moves: check.commands(route) })
    }

    /// The position after the last move.
    ///
    /// # Errors
    /// Fails if the run has no room for the moves.
    pub fn end(&self) -> Result<Position, String> {
        let mut playback = self.from.playback();
        every_order::refine_moves(&mut playback, self.granularity)?;
        for command in &self.moves {
            playback.issue_command(command.clone()).map_err(|error| error.to_string())?;
        }
        Ok(Position::shown_by(&playback))
    }
}

pub struct Request {
    pub scope: Scope,
    /// Whether the check follows the learner's moves, and goes on past failures.
    pub is_guided: bool,
    pub start: Arc<Position>,
    since: EventId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    Fails,
    Passes,
    Unfinished,
    Refused,
}

pub struct Report {
    pub status: Status,
    pub headline: String,
    pub summary: String,
    pub counts: Option<Counts>,
    /// A shortest failing run.
    pub failure: Option<Arc<Path>>,
    /// Whether the check knows every outcome.
    pub has_every_outcome: bool,
    /// The outlooks of the board's moves and of the requests, if the check is guided.
    pub outlooks: Vec<(Command, Outlook)>,
    /// The next request of each client that has one left, if the check is guided.
    pub next_requests: Vec<Command>,
    /// The moment that a guided check began at.
    moment: Moment,
}

impl Report {
    pub fn outlook(&self, command: &Command) -> Option<Outlook> {
        self.outlooks.iter().find(|(known, _)| known == command).map(|(_, outlook)| *outlook)
    }
}

/// An outcome that is possible, or that was before the learner's latest moves.
#[derive(Clone)]
pub struct ListedOutcome {
    pub results: Vec<ListedResult>,
    pub is_failure: bool,
    pub is_stuck: bool,
    pub is_possible: bool,
    pub path: Arc<Path>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct ListedResult {
    pub client: ActorId,
    pub request: String,
    pub response: String,
    pub is_answered: bool,
}

/// A trace's version and the number of events shown.
type Moment = (u64, EventId);

fn moment_of(playback: &Playback) -> Moment {
    (playback.trace_version(), playback.shown_event_count())
}

/// The latest check that was asked for.
#[derive(Clone)]
pub struct OrderCheck {
    pub request: Arc<Request>,
    /// In a guided check, this may be from before the latest move. See [`Playback::order_report`].
    pub latest_report: Option<Arc<Report>>,
    /// An outcome keeps its place when it becomes impossible.
    pub outcomes: Vec<ListedOutcome>,
}

impl std::fmt::Debug for OrderCheck {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("OrderCheck").finish_non_exhaustive()
    }
}

impl OrderCheck {
    pub fn possible_outcomes(&self) -> impl Iterator<Item = &ListedOutcome> {
        self.outcomes.iter().filter(|outcome| outcome.is_possible)
    }

    fn update_outcomes(&mut self, mut possible: Vec<ListedOutcome>) {
        possible.order_with(|one, other| one.key().cmp(&other.key()));

        self.outcomes.iter_mut().for_each(|outcome| outcome.is_possible = false);
        for outcome in possible {
            match self.outcomes.iter_mut().find(|listed| listed.key() == outcome.key()) {
                Some(listed) => *listed = outcome,
                None => self.outcomes.push(outcome),
            }
        }
    }
}

impl ListedOutcome {
    /// Identifies the outcome, and sorts failures first and unanswered requests last.
    fn key(&self) -> (bool, bool, &[ListedResult]) {
        (!self.is_failure, self.is_stuck, &self.results)
    }
}

/// The search for the answer that a playback is waiting for.
pub struct OrderSearch {
    request: Arc<Request>,
    moment: Moment,
    next_requests: Vec<Command>,
    check: Result<Check, (Status, String)>,
}

impl OrderSearch {
    /// Returns `None` if no answer is needed.
    pub fn begin(playback: &Playback) -> Option<Self> {
        let request = playback.order_check().filter(|_| playback.is_awaiting_order_report())?.request.clone();
        let moment = moment_of(playback);
        let refused = |refusal: every_order::Refusal| (Status::Refused, refusal.reason);

        if !request.is_guided {
            let check = Check::new(&request.start.playback(), &request.scope, Options::default());
            return Some(Self { request, moment, next_requests: Vec::new(), check: check.map_err(refused) });
        }

        let scope = playback.remaining_order_scope()?;
        let check = match playback.has_violation() {
            true => Err((Status::Fails, ALREADY_FAILED.to_owned())),
            false => Check::new(playback, &scope, guided_options()).map_err(refused),
        };
        Some(Self { request, moment, next_requests: first_of_each_client(&scope.requests), check })
    }

    /// Whether `playback` is still waiting for this search's answer.
    pub fn is_needed_by(&self, playback: &Playback) -> bool {
        playback.order_check().is_some_and(|check| Arc::ptr_eq(&check.request, &self.request))
            && (!self.request.is_guided || self.moment == moment_of(playback))
    }

    /// Visits about `work` states. Returns whether the search is over.
    pub fn advance(&mut self, work: u64) -> bool {
        self.check.as_mut().map_or(true, |check| check.advance(work))
    }

    pub fn counts(&self) -> Option<Counts> {
        self.check.as_ref().ok().map(Check::counts)
    }

    /// Stops the search if it is not over, and gives `playback` its answer.
    pub fn conclude(mut self, playback: &mut Playback) {
        if let Ok(check) = &mut self.check
            && check.answer().is_none()
        {
            check.stop();
        }
        if self.refine_guided_board(playback) {
            return;
        }
        let report = self.report(playback);
        let outcomes = self.outcomes();

        let Some(check) = &mut playback.order_check else { return };
        match report.status {
            _ if report.has_every_outcome => check.update_outcomes(outcomes),
            // The run has already failed.
            Status::Fails if self.check.is_err() => {
                check.outcomes.iter_mut().for_each(|outcome| outcome.is_possible &= outcome.is_failure);
            }
            _ => check.outcomes.clear(),
        }
        check.latest_report = Some(Arc::new(report));
    }

    /// If the learner could not play the orders that a guide has found, makes the board's moves finer and asks again. Returns
    /// whether it did.
    fn refine_guided_board(&self, playback: &mut Playback) -> bool {
        let (Ok(check), Some(scope)) = (&self.check, playback.remaining_order_scope()) else { return false };
        let is_too_coarse = playback.board().is_some_and(|board| board.granularity < check.granularity());
        is_too_coarse && !playback.is_showing_past() && playback.guide_at(check.granularity(), scope).is_ok()
    }

    fn report(&self, playback: &Playback) -> Report {
        let mut report = Report {
            status: Status::Unfinished,
            headline: String::new(),
            summary: String::new(),
            counts: self.counts(),
            failure: None,
            has_every_outcome: false,
            outlooks: Vec::new(),
            next_requests: Vec::new(),
            moment: self.moment,
        };
        let check = match &self.check {
            Ok(check) => check,
            Err((status, reason)) => return Report { status: *status, headline: reason.clone(), ..report },
        };

        if let Some(refusal) = check.refusal() {
            return Report { status: Status::Refused, headline: refusal.reason, ..report };
        }

        report.headline = check.headline().unwrap_or_default();
        report.summary = check.summary();
        report.has_every_outcome = check.has_every_outcome();
        match check.answer() {
            Some(Answer::Fails(failure)) => {
                report.status = Status::Fails;
                report.failure =
                    Some(Path::new(check, Arc::new(Position::shown_by(check.start())), failure.route));
            }
            Some(Answer::NoOrderFails) => report.status = Status::Passes,
            Some(Answer::Unfinished(_) | Answer::Refused(_)) | None => {}
        }

        if self.request.is_guided {
            let moves = playback.board().into_iter().flat_map(|board| board.moves());
            let commands = moves.map(|offered| &offered.command).chain(&self.next_requests);
            report.outlooks =
                commands.filter_map(|command| Some((command.clone(), check.outlook(command)?))).collect();
            report.next_requests.clone_from(&self.next_requests);
        }
        report
    }

    fn outcomes(&self) -> Vec<ListedOutcome> {
        let Some(check) = self.check.as_ref().ok().filter(|check| check.has_every_outcome()) else {
            return Vec::new();
        };

        let list_result = |result: &every_order::RequestResult| ListedResult {
            client: result.client,
            request: result.request.clone(),
            response: result.response.to_string(),
            is_answered: matches!(result.response, Response::Answered(_)),
        };
        let from = Arc::new(Position::shown_by(check.start()));
        let list = |outcome: &every_order::Outcome| ListedOutcome {
            results: outcome.results.iter().map(list_result).collect(),
            is_failure: matches!(outcome.ending, Ending::Fails(_)),
            is_stuck: matches!(outcome.ending, Ending::Stuck { .. }),
            is_possible: true,
            path: Path::new(check, from.clone(), outcome.route),
        };
        check.outcomes().iter().map(list).collect()
    }
}

fn guided_options() -> Options {
    Options { goal: Goal::Guide, ..Options::default() }
}

fn first_of_each_client(requests: &[Command]) -> Vec<Command> {
    let client = |request: &Command| match request {
        Command::LabCommand { who, .. } => who.actor(),
        _ => None,
    };

    let mut first: Vec<Command> = Vec::new();
    for request in requests {
        if first.iter().all(|earlier| client(earlier) != client(request)) {
            first.push(request.clone());
        }
    }
    first
}

impl Playback {
    /// Asks for a check that stops at the first failure. An [`OrderSearch`] carries it out.
    pub fn request_order_check(&mut self, scope: Scope, start: Position) {
        self.set_order_request(scope, start, false);
    }

    /// Enters move mode, and asks for a check from the moment shown and after each move.
    ///
    /// # Errors
    /// Fails if the run cannot take moves.
    pub fn request_order_guide(&mut self, scope: Scope) -> Result<(), String> {
        self.guide_at(every_order::coarsest_granularity(&scope), scope)
    }

    fn guide_at(&mut self, granularity: Granularity, scope: Scope) -> Result<(), String> {
        every_order::refine_moves(self, granularity)?;
        self.set_order_request(scope, Position::shown_by(self), true);
        Ok(())
    }

    fn set_order_request(&mut self, scope: Scope, start: Position, is_guided: bool) {
        let request = Request { scope, is_guided, start: Arc::new(start), since: self.shown_event_count() };
        self.order_check =
            Some(OrderCheck { request: Arc::new(request), latest_report: None, outcomes: Vec::new() });
    }

    /// The latest check, unless the program or one of the user's settings has changed. A guided check also ends when the run no longer leads
    /// through its start.
    pub fn order_check(&self) -> Option<&OrderCheck> {
        let check = self.order_check.as_ref()?;
        let Request { start, since, is_guided, .. } = &*check.request;
        let run = self.run();

        let is_on_its_way = || {
            let earlier = start.run.commands.partition_point(|timed| timed.at <= start.moment);
            self.is_taking_moves()
                && self.shown_event_count() >= *since
                && run.seed == start.run.seed
                && run.commands.starts_with(&start.run.commands[..earlier])
        };
        let has_same_settings = run.parameters == start.run.parameters
            || !is_guided && self.own_setup().is_some() && self.own_run().parameters == start.run.parameters;
        let is_same_system = run.has_same_lab(&start.run) && has_same_settings;
        (is_same_system && (!is_guided || is_on_its_way())).then_some(check)
    }

    /// The scope of the latest check, even if its answer no longer applies.
    pub fn latest_order_scope(&self) -> Option<&Scope> {
        self.order_check.as_ref().map(|check| &check.request.scope)
    }

    /// What is left of a guided check's scope after the learner's moves.
    pub fn remaining_order_scope(&self) -> Option<Scope> {
        let request = &self.order_check().filter(|check| check.request.is_guided)?.request;
        Some(request.scope.after(&every_order::moves_between(self, request.since)))
    }

    /// Replaces the latest check, as when a lesson returns to an earlier step.
    pub fn set_order_check(&mut self, check: Option<OrderCheck>) {
        self.order_check = check;
    }

    /// The answer of the latest check. That of a guided check must be for the moment shown.
    pub fn order_report(&self) -> Option<&Report> {
        let check = self.order_check()?;
        check
            .latest_report
            .as_deref()
            .filter(|report| !check.request.is_guided || report.moment == moment_of(self))
    }

    pub fn is_awaiting_order_report(&self) -> bool {
        self.order_check().is_some() && self.order_report().is_none()
    }

    /// Computes the answer that is awaited, if any, however long that takes.
    pub fn finish_order_check(&mut self) {
        if !self.is_awaiting_order_report() {
            return;
        }
        crate::on_demand::call(|| {
            while let Some(mut search) = OrderSearch::begin(self) {
                while !search.advance(1 << 20) {}
                search.conclude(self);
            }
        });
    }
}
