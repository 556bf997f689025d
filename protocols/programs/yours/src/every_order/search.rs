//! The breadth-first search. States are numbered as they are found, so the table of states is also the queue.

use super::actors::Move;
use super::model::{Model, State};
use super::outlooks::Edges;
use super::table::Table;
use super::{Interruption, Precision, World, replay};
use sim::command::Command;
use sim::command::moves::Granularity;
use sim::lab::every_order::{
    Answer, Counts, Ending, Failure, Goal, Limit, Outcome, Outlook, Refusal, RequestResult, Response, Route,
    Search, Task,
};
use std::collections::BTreeSet;

/// Keys are addressed with 32 bits.
const MAX_ADDRESSABLE_BYTES: u64 = 3 << 30;

pub(super) struct BreadthFirst {
    /// The real cluster at the start of the search.
    world: World,
    task: Task,
    precision: Precision,
    progress: Progress,
    answer: Option<Answer>,
    outlooks: Vec<(Command, Outlook)>,
}

/// What a search has found at one [`Precision`].
struct Progress {
    model: Model,
    states: Table,
    /// For each state, the state from which it was first reached, and the position of that move in the list of moves.
    parents: Vec<u32>,
    choices: Vec<u16>,
    /// The number of states whose moves have been tried.
    expanded: u32,
    /// The distance of the next state to expand, and the first state that is further away.
    depth: u32,
    layer_end: u32,
    move_count: u64,
    edges: Edges,
    failed_states: Vec<u32>,
    first_failure: Option<Failure>,
    outcomes: Vec<Outcome>,
    /// The endings that have been listed, by the judge's record and by what the clients saw.
    known_records: BTreeSet<(u32, Ending)>,
    known_results: BTreeSet<(Vec<RequestResult>, Ending)>,
}

/// Buffers that are reused from state to state.
#[derive(Default)]
struct Scratch {
    state: State,
    next: State,
    moves: Vec<Move>,
    key: Vec<u8>,
}

impl Progress {
    /// Starts a search, at a higher precision if even its first state needs that.
    fn new(world: &World, task: &Task, precision: &mut Precision) -> Result<Self, Refusal> {
        let (model, first) = loop {
            match Model::new(world, task, *precision) {
                Ok(start) => break start,
                Err(interruption) => precision.raise(interruption)?,
            }
        };
        let mut progress = Self {
            model,
            states: Table::default(),
            parents: Vec::new(),
            choices: Vec::new(),
            expanded: 0,
            depth: 0,
            layer_end: 1,
            move_count: 0,
            edges: Edges::default(),
            failed_states: Vec::new(),
            first_failure: None,
            outcomes: Vec::new(),
            known_records: BTreeSet::new(),
            known_results: BTreeSet::new(),
        };
        progress.reach(&first, &mut Vec::new(), 0, 0);
        Ok(progress)
    }

    fn size_bytes(&self) -> u64 {
        self.model.size_bytes()
            + self.states.size_bytes()
            + 6 * u64::from(self.states.len())
            + self.edges.size_bytes()
    }

    fn is_exhausted(&self) -> bool {
        self.expanded == self.states.len()
    }

    /// Tries every move from the next state. Returns the work that this took.
    fn expand(&mut self, world: &World, task: &Task, scratch: &mut Scratch) -> Result<u64, Interruption> {
        let Scratch { state, next, moves, key } = scratch;
        if self.expanded == self.layer_end {
            self.depth += 1;
            self.layer_end = self.states.len();
        }
        state.read(self.states.key(self.expanded));
        self.model.list_moves(state, moves);

        let is_fault = |chosen: &Move| matches!(chosen, Move::Drop(_) | Move::Duplicate(_) | Move::Crash(..));
        let record = &self.model.judge.records[state.record() as usize];
        if record.violation.is_none() && !record.is_complete && moves.iter().all(is_fault) {
            let ending = Ending::Stuck { needs_timeout: self.model.has_waiting_timer(state) };
            self.add_outcome(state, ending, Route { state: self.expanded, moves: self.depth });
        }

        for (choice, chosen) in moves.iter().enumerate() {
            self.model.apply((world, task), state, *chosen, next)?;
            let number = self.reach(next, key, choice, self.depth + 1);
            if task.options.goal == Goal::Guide {
                self.edges.add(number);
            }
        }
        if task.options.goal == Goal::Guide {
            self.edges.end_state();
        }

        self.expanded += 1;
        self.move_count += moves.len() as u64;
        Ok(1 + self.model.take_cost())
    }

    /// Returns the number of `state`, which the move at position `choice` has just led to.
    #[inline]
    fn reach(&mut self, state: &State, key: &mut Vec<u8>, choice: usize, distance: u32) -> u32 {
        state.write(key);
        let (number, is_new) = self.states.insert(key);
        if !is_new {
            return number;
        }
        self.parents.push(self.expanded);
        self.choices.push(u16::try_from(choice).unwrap_or(u16::MAX));

        let route = Route { state: number, moves: distance };
        let record = &self.model.judge.records[state.record() as usize];
        if let Some(guarantee) = record.violation {
            self.failed_states.push(number);
            self.first_failure.get_or_insert(Failure { guarantee, route });
            self.add_outcome(state, Ending::Fails(guarantee), route);
        } else if record.is_complete {
            self.add_outcome(state, Ending::Answered, route);
        }
        number
    }

    fn add_outcome(&mut self, state: &State, ending: Ending, route: Route) {
        if !self.known_records.insert((state.record(), ending)) {
            return;
        }
        let results = self.model.judge.results(state.record());
        if self.known_results.insert((results.clone(), ending)) {
            self.outcomes.push(Outcome { results, ending, route });
        }
    }

    fn state(&self, number: u32) -> State {
        let mut state = State::default();
        state.read(self.states.key(number));
        state
    }

    /// The moves that first led to a state, each with the state before it.
    fn path_to(&self, mut number: u32) -> Vec<(State, Move)> {
        let mut path = Vec::new();
        let mut moves = Vec::new();
        while number != 0 {
            let choice = usize::from(self.choices[number as usize]);
            number = self.parents[number as usize];
            let before = self.state(number);
            self.model.list_moves(&before, &mut moves);
            path.push((before, moves[choice]));
        }
        path.reverse();
        path
    }
}

impl BreadthFirst {
    pub fn new(world: World, task: Task, mut precision: Precision) -> Result<Self, Refusal> {
        let progress = Progress::new(&world, &task, &mut precision)?;
        Ok(Self { world, task, precision, progress, answer: None, outlooks: Vec::new() })
    }

    fn explore(&mut self, mut work: u64) -> Result<(), Refusal> {
        let mut scratch = Scratch::default();
        let max_bytes = self.task.options.max_bytes.min(MAX_ADDRESSABLE_BYTES);
        while work > 0 && self.answer.is_none() {
            match self.progress.expand(&self.world, &self.task, &mut scratch) {
                Ok(cost) => work = work.saturating_sub(cost),
                Err(interruption) => {
                    // States that were taken for one may have differed.
                    self.precision.raise(interruption)?;
                    self.progress = Progress::new(&self.world, &self.task, &mut self.precision)?;
                    continue;
                }
            }

            let has_enough =
                self.task.options.goal == Goal::FirstFailure && self.progress.first_failure.is_some();
            if has_enough || self.progress.is_exhausted() {
                self.finish(Answer::NoOrderFails);
            } else if self.progress.size_bytes() > max_bytes {
                self.finish(Answer::Unfinished(Limit::Memory));
            }
        }
        Ok(())
    }

    /// Ends the search with its first failure, or else with `otherwise`.
    fn finish(&mut self, otherwise: Answer) {
        self.answer = Some(self.progress.first_failure.map_or(otherwise, Answer::Fails));
        if self.task.options.goal == Goal::Guide && self.progress.expanded > 0 {
            self.outlooks = self.find_outlooks();
            self.progress.edges.release();
        }
    }

    fn find_outlooks(&self) -> Vec<(Command, Outlook)> {
        let progress = &self.progress;
        let first = progress.state(0);
        let mut moves = Vec::new();
        progress.model.list_moves(&first, &mut moves);
        let distances =
            progress.edges.distances_of_first_moves(&progress.failed_states, progress.states.len());

        let outlook_of = |chosen: Move| match distances[moves.iter().position(|known| *known == chosen)?] {
            Some(distance) if progress.is_exhausted() || distance < progress.depth => {
                Some(Outlook::CanFail { moves: distance + 1 })
            }
            _ => progress.is_exhausted().then_some(Outlook::Safe),
        };
        let offered = replay::offered_moves(&self.world, &progress.model.actors, &first);
        offered.into_iter().filter_map(|(command, chosen)| Some((command, outlook_of(chosen)?))).collect()
    }
}

impl Search for BreadthFirst {
    fn advance(&mut self, work: u64) {
        if let Err(refusal) = self.explore(work) {
            self.answer = Some(Answer::Refused(refusal));
        }
    }

    fn stop(&mut self) {
        if self.answer.is_none() {
            self.finish(Answer::Unfinished(Limit::Stopped));
        }
    }

    fn counts(&self) -> Counts {
        let progress = &self.progress;
        Counts {
            states: progress.states.len().into(),
            moves: progress.move_count,
            depth: progress.depth,
            handler_calls: progress.model.actors.handler_calls,
            bytes: progress.size_bytes(),
        }
    }

    fn answer(&self) -> Option<&Answer> {
        self.answer.as_ref()
    }

    fn outcomes(&self) -> Vec<Outcome> {
        self.progress.outcomes.clone()
    }

    fn has_explored_everything(&self) -> bool {
        self.progress.is_exhausted()
    }

    fn outlooks(&self) -> &[(Command, Outlook)] {
        &self.outlooks
    }

    fn best_results(&self) -> Vec<RequestResult> {
        let judge = &self.progress.model.judge;
        let mut best = judge.results(0);
        for record in 1..judge.records.len() as u32 {
            for (best, result) in best.iter_mut().zip(judge.results(record)) {
                if !matches!(best.response, Response::Answered(_))
                    && (matches!(result.response, Response::Answered(_)) || result.response > best.response)
                {
                    *best = result;
                }
            }
        }
        best
    }

    fn granularity(&self) -> Granularity {
        self.precision.granularity
    }

    fn needs_finer_moves(&self) -> bool {
        self.progress.model.needs_finer_moves()
    }

    fn commands(&self, route: Route) -> Vec<Command> {
        let path = self.progress.path_to(route.state);
        replay::commands(&self.world, &self.progress.model.actors, &path, self.precision)
    }
}
