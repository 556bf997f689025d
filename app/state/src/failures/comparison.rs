//! Side-by-side comparison of the open run with a variant that has the same seed and faults, but another lab or one changed
//! setting. The two play in step, and the comparison reports their first difference.
//!
//! The variant is rebuilt whenever the open run changes ([`derive_compared_run`]), so it gets every command that its lab supports.

use actions::ComparisonVariation;
use run::{Playback, Run};
use sim::names::NameKind;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord};
use sim::{ActorId, Command, EventId, Lab, RunPosition, Time, Trace};

use crate::{AppShellRequest, State};

/// The first difference between two runs, with a description of what happens in each.
#[derive(Clone, Debug, PartialEq)]
pub struct FirstDifferenceBetweenRuns {
    pub at: Time,
    /// A description of what happens at this point in the original run.
    pub here: String,
    /// A description of what happens at this point in the second (variant) run.
    pub there: String,
}

/// A comparison of the open run with a variant that has another lab or one changed setting. It holds the variant's playback and
/// the differences found so far.
pub struct SideBySideComparison {
    difference_from_original: ComparisonVariation,
    /// The run that the variant was derived from.
    original_run: Run,
    compared_run_playback: Playback,
    /// The number of the original run's commands that the second run leaves out because its lab does not support them.
    num_unsupported_commands: usize,
    /// The progress and result of comparing the two traces.
    trace_comparison: TraceComparison,
    first_client_difference: Option<FirstDifferenceBetweenRuns>,
    /// The inputs from which `first_client_difference` was last computed: each run's number of client operations, and the
    /// position to which both had been simulated.
    client_difference_cache_key: (usize, usize, RunPosition),
}

/// An incremental, event-by-event comparison of two traces.
#[derive(Default)]
struct TraceComparison {
    compared_event_count: u64,
    first_differing_event: Option<u64>,
    /// Whether the two runs reported different facts while their events were still identical. For example, a store may accept a
    /// write in one run and refuse it at the same time in the other. That is then the first difference, so the comparison stops.
    has_found_differing_fact: bool,
    first_difference: Option<FirstDifferenceBetweenRuns>,
}

/// The maximum number of events that the second run of a side-by-side comparison simulates per frame.
const SIM_EVENTS_PER_FRAME: u64 = 6_000;

impl SideBySideComparison {
    /// The setting or lab in which the second run differs from the original.
    pub fn difference_from_original(&self) -> &ComparisonVariation {
        &self.difference_from_original
    }

    pub fn compared_run_playback(&self) -> &Playback {
        &self.compared_run_playback
    }

    /// The titles of the original run and the variant run, in that order: for example "Without fencing" and "With fencing", or
    /// the titles of two labs.
    pub fn run_titles(&self) -> [String; 2] {
        let mut variant = self.compared_run_playback.run().clone();
        if let ComparisonVariation::LateSetting(assignment, _) = &self.difference_from_original {
            // It was validated when the variant was derived.
            let _ = variant.parameters.assign(assignment);
        }

        [&self.with_differing_values(), &variant].map(|run| {
            let setting = match &self.difference_from_original {
                ComparisonVariation::Setting(assignment)
                | ComparisonVariation::LateSetting(assignment, _) => {
                    resolve_setting_assignment(run, assignment)
                }
                ComparisonVariation::Lab(_) => None,
            };
            match setting {
                Some((id, value)) => run.lab().names().setting_heading(id, &value),
                None => run.lab().about().title.to_owned(),
            }
        })
    }

    /// The original run, starting with the values that its commands set and the variant's do not.
    fn with_differing_values(&self) -> Run {
        let mut run = self.original_run.clone();
        for (ours, theirs) in
            self.original_run.commands.iter().zip(&self.compared_run_playback.run().commands)
        {
            if let Command::Set { parameter, value } = &ours.command
                && ours != theirs
                && ours.at == theirs.at
            {
                // The command was validated when it joined the run.
                let _ = run.parameters.set(parameter, value);
            }
        }
        run
    }

    /// The number of the original run's commands that the second run leaves out because its lab does not support them.
    pub fn unsupported_command_count(&self) -> usize {
        self.num_unsupported_commands
    }

    /// The first difference in the nodes' behaviour. Always `None` for different labs, whose events are not comparable.
    pub fn first_trace_difference(&self) -> Option<&FirstDifferenceBetweenRuns> {
        self.trace_comparison.first_difference.as_ref()
    }

    /// The first difference that a client observes.
    pub fn first_client_difference(&self) -> Option<&FirstDifferenceBetweenRuns> {
        self.first_client_difference.as_ref()
    }
}

/// Returns the second run of a side-by-side comparison, which is `run` changed by `variation`, and the number of commands left
/// out because the new lab does not support them.
///
/// # Errors
/// A message for the user, if the change is invalid or changes nothing.
pub fn derive_compared_run(run: &Run, variation: &ComparisonVariation) -> Result<(Run, usize), String> {
    match variation {
        ComparisonVariation::Setting(assignment) => {
            let mut other = run.clone();
            // A fix may need a second setting, which follows a comma.
            for part in assignment.split(',') {
                assign_throughout(&mut other, part)?;
            }
            if other == *run {
                return Err(format!("This run already uses {assignment}, so there is nothing to compare"));
            }
            Ok((other, 0))
        }
        ComparisonVariation::LateSetting(assignment, time) => {
            let (parameter, value) = assignment.split_once('=').unwrap_or((assignment, ""));
            let command = Command::Set { parameter: parameter.into(), value: value.into() };
            run.lab().check(&command, &run.parameters).map_err(|error| error.to_string())?;

            let mut other = run.clone();
            other
                .commands
                .push(sim::TimedCommand::new(RunPosition { at: (*time).min(run.end), after: 0 }, command));
            other.update_command_names();
            other.sort_commands();
            Ok((other, 0))
        }
        ComparisonVariation::Lab(id) => {
            let lab = catalog::lab(id).ok_or_else(|| format!("There is no lab called “{id}”"))?;
            let mut other = Run::new(lab);
            (other.seed, other.chaos, other.end) = (run.seed, run.chaos, run.end);
            let known =
                run.commands.iter().filter(|timed| lab.check(&timed.command, &other.parameters).is_ok());
            other.commands = known.cloned().collect();
            let omitted_count = run.commands.len() - other.commands.len();
            Ok((other, omitted_count))
        }
    }
}

/// Applies `assignment` from the start of `run` to its end. A command that changes the same setting now sets this value, and is
/// not removed, so that both runs number their events alike.
fn assign_throughout(run: &mut Run, assignment: &str) -> Result<(), String> {
    run.parameters.assign(assignment).map_err(|error| error.to_string())?;
    let Some((id, assigned)) = resolve_setting_assignment(run, assignment) else { return Ok(()) };

    for timed in &mut run.commands {
        if let Command::Set { parameter, value } = &mut timed.command
            && **parameter == *id
        {
            *value = assigned.as_str().into();
        }
    }
    Ok(())
}

/// Returns the title of the second run in a side-by-side comparison: the changed setting, such as "With fencing", or the title of
/// the other lab. `variant_lab` is that run's lab.
pub fn compared_run_title(variation: &ComparisonVariation, variant_lab: &'static dyn Lab) -> String {
    match variation {
        ComparisonVariation::Setting(assignment) | ComparisonVariation::LateSetting(assignment, _) => {
            let names = variant_lab.names();
            let first = assignment.split(',').next().unwrap_or_default();
            let (setting, value) = first.split_once('=').unwrap_or((first, ""));
            let id = names.current_id(NameKind::Setting, setting.trim());
            names.setting_heading(id, names.current_choice(id, value.trim()))
        }
        ComparisonVariation::Lab(_) => variant_lab.about().title.to_owned(),
    }
}

/// Returns the ID of the setting named in `assignment`, which has the form `name=value`, and the value that the setting has in
/// `run`. `None` if there is no such setting.
fn resolve_setting_assignment(run: &Run, assignment: &str) -> Option<(&'static str, String)> {
    let (at, spec) = run.parameters.find(assignment.split('=').next()?.trim()).ok()?;
    Some((spec.id, spec.format_value(run.parameters.value_at(at)?)))
}

/// Rewrites a changed setting (`name=value`) to use the stable IDs that links contain, instead of the alternative names that
/// users may type. `variant_run` is the run with that change applied. A change of lab is returned as it is.
fn with_current_names(variation: ComparisonVariation, variant_run: &Run) -> ComparisonVariation {
    let ComparisonVariation::Setting(assignment) = &variation else { return variation };
    let resolve =
        |part| resolve_setting_assignment(variant_run, part).map(|(id, value)| format!("{id}={value}"));
    let parts: Option<Vec<String>> = assignment.split(',').map(resolve).collect();
    parts.map_or(variation, |parts| ComparisonVariation::Setting(parts.join(",")))
}

impl State {
    pub(crate) fn apply_comparison_action(&mut self, action: actions::ComparisonAction) {
        match action {
            actions::ComparisonAction::Compare(variation) => {
                match SideBySideComparison::new(&self.playback, variation) {
                    Ok(beside) => {
                        self.beside = Some(beside);
                        // Two runs, a story and the inspector do not fit side by side.
                        let inspector = self.saved.layout.inspector || self.visible_summary().is_none();
                        self.saved.layout.reveal_all_panels();
                        self.saved.layout.inspector = inspector;
                    }
                    Err(error) => self.toasts.show_message(error),
                }
            }
            actions::ComparisonAction::ToDifference(at) => self.seek(RunPosition::end_of(at)),
            actions::ComparisonAction::SavePicture => {
                self.requests.push(AppShellRequest::SaveComparisonScreenshot)
            }
            actions::ComparisonAction::EndComparison => self.beside = None,
        }
    }

    /// Does one frame's work on the comparison, and ends it if the variant can no longer be derived. Returns whether more work
    /// remains.
    pub(crate) fn poll_side_by_side_comparison(&mut self) -> bool {
        let Some(beside) = &mut self.beside else { return false };
        beside.sync_compared_run(&self.playback).unwrap_or_else(|error| {
            self.toasts.show_message(error);
            self.beside = None;
            false
        })
    }
}

impl SideBySideComparison {
    fn new(playback: &Playback, variation: ComparisonVariation) -> Result<Self, String> {
        let (run, omitted_count) = derive_compared_run(playback.run(), &variation)?;
        let variation = with_current_names(variation, &run);
        let mut compared_run_playback = Playback::new(run);
        compared_run_playback.seek(playback.shown_moment());
        let (trace_comparison, first_client_difference, client_difference_cache_key) =
            (TraceComparison::default(), None, (0, 0, RunPosition::START));
        Ok(Self {
            difference_from_original: variation,
            original_run: playback.run().clone(),
            compared_run_playback,
            num_unsupported_commands: omitted_count,
            trace_comparison,
            first_client_difference,
            client_difference_cache_key,
        })
    }

    /// Applies any edits of the original run to the variant run, and moves the variant to the same playback time. Returns whether
    /// more work remains, or an error message if the variant can no longer be derived.
    fn sync_compared_run(&mut self, playback: &Playback) -> Result<bool, String> {
        if *playback.run() != self.original_run {
            self.rebuild_compared_run(playback.run())?;
        }
        let to = RunPosition::end_of(playback.shown_moment().at.min(self.compared_run_playback.run().end));
        if self.compared_run_playback.shown_moment() != to
            && self.compared_run_playback.seek_target() != Some(to)
        {
            self.compared_run_playback.seek(to);
        }
        let working = self.compared_run_playback.advance_seek_and_checks(SIM_EVENTS_PER_FRAME)
            != run::PlaybackProgress::Done;
        if matches!(self.difference_from_original, ComparisonVariation::Setting(_)) {
            let known =
                self.compared_run_playback.latest_simulated_moment().min(playback.latest_simulated_moment());
            self.trace_comparison.compare_up_to(playback.trace(), self.compared_run_playback.trace(), known);
        }
        self.compare_operations(playback);
        Ok(working)
    }

    /// Recreates the variant run from `run`, the edited original, and discards the differences found so far.
    fn rebuild_compared_run(&mut self, run: &Run) -> Result<(), String> {
        let (other, omitted_count) = derive_compared_run(run, &self.difference_from_original)?;
        (self.original_run, self.num_unsupported_commands) = (run.clone(), omitted_count);
        let mut with_commands = self.compared_run_playback.run().clone();
        with_commands.commands.clone_from(&other.commands);
        if with_commands == other {
            // Only the commands differ, so the common prefix need not be simulated again.
            self.compared_run_playback.set_commands(other.commands);
        } else {
            self.compared_run_playback = Playback::new(other);
        }
        (self.trace_comparison, self.first_client_difference, self.client_difference_cache_key) =
            (TraceComparison::default(), None, (0, 0, RunPosition::START));
        Ok(())
    }

    fn compare_operations(&mut self, original: &Playback) {
        let both =
            original.latest_simulated_moment().min(self.compared_run_playback.latest_simulated_moment());
        let (ours, theirs) =
            (&original.timeline().operations, &self.compared_run_playback.timeline().operations);
        let of = (ours.len(), theirs.len(), both);
        if of != self.client_difference_cache_key {
            self.client_difference_cache_key = of;
            self.first_client_difference = first_client_difference(ours, theirs, both.at);
        }
    }
}

impl TraceComparison {
    /// Continues the comparison up to `simulated_until`, the moment to which both runs have been simulated.
    fn compare_up_to(&mut self, original: &Trace, variant: &Trace, simulated_until: RunPosition) {
        if (original.events.len() as u64) < self.compared_event_count
            || (variant.events.len() as u64) < self.compared_event_count
        {
            *self = Self::default();
        }
        if self.has_found_differing_fact {
            return;
        }
        let (mut found, compared) = (self.first_differing_event, EventId(self.compared_event_count));
        while found.is_none() {
            let (ours, theirs) = (
                original.event(EventId(self.compared_event_count)),
                variant.event(EventId(self.compared_event_count)),
            );
            match (ours, theirs) {
                (Some(ours), Some(theirs)) if ours == theirs => self.compared_event_count += 1,
                (None, None) => break,
                // A missing event is not a difference until both runs have been simulated past its time.
                (Some(one), None) | (None, Some(one)) if one.at >= simulated_until.at => break,
                _ => found = Some(self.compared_event_count),
            }
        }
        if let Some(fact) = run::explain::compare::first_different_fact(
            original,
            variant,
            compared..EventId(self.compared_event_count),
        ) {
            let (original, variant) = (fact.here.unwrap_or_default(), fact.there.unwrap_or_default());
            (self.has_found_differing_fact, self.first_difference) =
                (true, Some(FirstDifferenceBetweenRuns { at: fact.at, here: original, there: variant }));
            return;
        }
        let Some(first) = found.map(EventId) else { return };
        self.first_differing_event = Some(first.0);
        let at = [original, variant]
            .into_iter()
            .filter_map(|trace| trace.event(first))
            .map(|event| event.at)
            .min();
        let at = at.unwrap_or(Time::ZERO);
        self.first_difference = Some(FirstDifferenceBetweenRuns {
            at,
            here: describe_next_significant_event(original, first),
            there: describe_next_significant_event(variant, first),
        });
    }
}

/// Describes the first significant fact, such as a node becoming leader, that was reported at or after the event `from`. The text
/// includes the fact's time. Returns "no further events yet" if there is none.
fn describe_next_significant_event(trace: &Trace, from: EventId) -> String {
    let fact = trace.facts.next_significant_fact_index(trace.facts.first_fact_index_from_event(from));
    let fact = fact.and_then(|index| trace.facts.get(index));
    fact.map_or_else(
        || "no further events yet".to_owned(),
        |fact| format!("{} (at {})", fact.sentence, fact.at),
    )
}

/// The earliest operation of any client whose request or response differs between the runs, up to the time `simulated_until`.
fn first_client_difference(
    ours: &[OperationRecord],
    theirs: &[OperationRecord],
    simulated_until: Time,
) -> Option<FirstDifferenceBetweenRuns> {
    let clients: sim::collections::ordered::SortedSet<ActorId> =
        ours.iter().chain(theirs).map(|operation| operation.client).collect();
    let mut first: Option<FirstDifferenceBetweenRuns> = None;
    for client in clients {
        let mut original = ours.iter().filter(|operation| operation.client == client);
        let mut variant = theirs.iter().filter(|operation| operation.client == client);
        loop {
            let pair = (original.next(), variant.next());
            if pair == (None, None) {
                break;
            }
            let (one, other) = (
                describe_operation_status(pair.0, simulated_until),
                describe_operation_status(pair.1, simulated_until),
            );
            if one.as_ref().map(|one| &one.0) == other.as_ref().map(|other| &other.0) {
                continue;
            }
            let times = [&one, &other].into_iter().flatten().map(|(_, at)| *at);
            let at = times.max().unwrap_or(simulated_until);
            let tell = |side: Option<(String, Time)>| {
                side.map_or_else(
                    || format!("{client} has not sent this request"),
                    |(description, _)| format!("{client} {description}"),
                )
            };
            if first.as_ref().is_none_or(|first| at < first.at) {
                first = Some(FirstDifferenceBetweenRuns { at, here: tell(one), there: tell(other) });
            }
            break;
        }
    }
    first
}

/// Returns a phrase for a client operation's status at `now`, such as "is waiting for a response to …", and the time at which it
/// reached that status. `None` if the operation is absent or has not been invoked yet.
fn describe_operation_status(operation: Option<&OperationRecord>, now: Time) -> Option<(String, Time)> {
    let operation = operation.filter(|operation| operation.invoked <= now)?;
    let done = operation.completed.filter(|at| *at <= now);
    let label = &operation.label;
    let description = match (operation.outcome, done) {
        (OperationOutcome::Ok, Some(_)) => match operation.result_text() {
            Some(result) => format!("gets “{result}” in response to “{label}”"),
            None => format!("gets an acknowledgement for “{label}”"),
        },
        (OperationOutcome::Failed, Some(_)) => format!("gets an error in response to “{label}”"),
        (OperationOutcome::Unknown, Some(_)) => format!("gives up on “{label}”"),
        _ => format!("is waiting for a response to “{label}”"),
    };
    Some((description, done.unwrap_or(operation.invoked)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved_state::SavedState;
    use actions::Action;

    fn state(lab: &str, seconds: u64) -> State {
        let mut run = Run::new(catalog::lab(lab).unwrap());
        run.end = Time::millis(seconds * 1_000);
        let mut saved = SavedState::default();
        saved.layout.reveal_all_panels();
        State::new(Playback::new(run), saved)
    }

    fn settle(state: &mut State) {
        while state.tick(0.05) {}
    }

    #[test]
    fn commands_apply_to_both_runs_and_the_first_difference_is_reported() {
        let mut state = state("raft", 8);
        state.apply_action(Action::Comparison(actions::ComparisonAction::Compare(
            ComparisonVariation::Setting("unconfirmed_reads=on".to_owned()),
        )));
        state.playback.jump_to(RunPosition::end_of(Time::millis(1_500)));
        settle(&mut state);
        state.apply_action(Action::Do(sim::command::parse_command("partition @leader").unwrap()));
        state.apply_action(Action::Seek(RunPosition::end_of(Time::millis(8_000))));
        settle(&mut state);
        let beside = state.beside.as_ref().unwrap();
        assert_eq!(beside.compared_run_playback().run().commands, state.playback.run().commands);
        assert_eq!(beside.compared_run_playback().shown_moment().at, state.playback.shown_moment().at);
        let difference = beside.first_trace_difference().expect("reads go another way");
        let first = (0..).find(|at| {
            state.playback.trace().event(EventId(*at))
                != beside.compared_run_playback().trace().event(EventId(*at))
        });
        // The leader answers a read at once, which is a different fact just before the first different event.
        let (here, there) = (state.playback.trace(), beside.compared_run_playback().trace());
        let fact =
            run::explain::compare::first_different_fact(here, there, EventId(0)..EventId(first.unwrap()));
        assert_eq!(Some(difference.at), fact.map(|fact| fact.at));
        assert_ne!(difference.here, difference.there);
        state.apply_action(Action::Comparison(actions::ComparisonAction::EndComparison));
        assert!(state.beside.is_none());
    }

    #[test]
    fn a_refused_write_is_a_difference_and_a_setting_changes_both_runs() {
        let opened = Run::parse(include_str!("../../gallery/etcd-lock.txt"), catalog::LABS).unwrap();
        let mut state = State::from_link(&opened.run.to_link(opened.shown, None), u64::MAX).unwrap();
        state.apply_action(Action::Comparison(actions::ComparisonAction::Compare(
            ComparisonVariation::Setting("no_fencing=off".to_owned()),
        )));
        state.run_frames_until_idle();
        let difference =
            state.beside.as_ref().unwrap().first_trace_difference().expect("fencing refuses the late write");
        assert!(difference.here != difference.there && difference.there.contains("c1"), "{difference:?}");
        assert!(!state.saved.layout.inspector, "the story and both runs need the room");

        state.apply_action(Action::Edit(actions::RunEdit::Parameter("latency_max=30ms".to_owned())));
        state.run_frames_until_idle();
        let latency = |playback: &Playback| playback.parameters().get("latency_max");
        let other = state.beside.as_ref().unwrap().compared_run_playback();
        assert!(latency(other) == latency(&state.playback) && latency(other).is_some());
    }

    #[test]
    fn another_lab_gets_the_same_seed_and_the_commands_it_knows() {
        let mut state = state("raft", 4);
        state.apply_action(Action::Edit(actions::RunEdit::Seed(7)));
        state.apply_action(Action::Do(sim::command::parse_command("crash n2").unwrap()));
        state.apply_action(Action::Comparison(actions::ComparisonAction::Compare(ComparisonVariation::Lab(
            "pbft",
        ))));
        state.apply_action(Action::Seek(RunPosition::end_of(Time::millis(4_000))));
        settle(&mut state);
        let beside = state.beside.as_ref().unwrap();
        let other = beside.compared_run_playback().run();
        assert_eq!((other.lab_id(), other.seed, other.commands.len()), ("pbft", 7, 1));
        assert_eq!(beside.unsupported_command_count(), 0);
        assert!(beside.first_trace_difference().is_none(), "events of different labs are never alike");
        assert_eq!(beside.compared_run_playback().shown_moment().at, Time::millis(4_000));
    }

    #[test]
    fn panes_are_titled_by_the_setting_and_links_use_its_id() {
        let mut state = state("raft", 1);
        let compare = |state: &mut State, assignment: &str| {
            state.apply_action(Action::Comparison(actions::ComparisonAction::Compare(
                ComparisonVariation::Setting(assignment.to_owned()),
            )));
            state.beside.as_ref().unwrap().run_titles()
        };
        assert_eq!(compare(&mut state, "load=off"), ["With background load", "Without background load"]);
        let [_, title] = compare(&mut state, "think_time=2s");
        assert!(title.ends_with(": 2s"), "{title}");
        assert_eq!(
            title,
            compared_run_title(&ComparisonVariation::Setting("think_time=2s".to_owned()), state.lab())
        );
        assert!(state.share_link().contains("&beside=think_time%3D2s&"), "{}", state.share_link());
    }

    #[test]
    fn a_second_setting_reaches_the_variant_and_its_link() {
        let mut state = state("raft", 1);
        let both = ComparisonVariation::Setting("load=off,think_time=2s".to_owned());
        state.apply_action(Action::Comparison(actions::ComparisonAction::Compare(both)));
        let beside = State::from_link(&state.share_link(), u64::MAX).unwrap().beside.unwrap();
        assert_eq!(beside.compared_run_playback().parameters().non_default_assignments().len(), 2);
        assert_eq!(beside.run_titles()[1], "Without background load");
    }

    #[test]
    fn an_invalid_or_empty_change_is_reported() {
        let mut state = state("raft", 4);
        for wrong in ["no_such_thing=3", "nodes=5", "nodes=many"] {
            state.apply_action(Action::Comparison(actions::ComparisonAction::Compare(
                ComparisonVariation::Setting(wrong.to_owned()),
            )));
            assert!(state.beside.is_none(), "{wrong}");
        }
        assert!(!state.toasts.visible_toasts().is_empty());
    }

    #[test]
    fn identical_runs_have_no_difference() {
        let state = state("raft", 4);
        let mut here = state.playback;
        here.jump_to(RunPosition::end_of(Time::millis(4_000)));
        let mut there = here.fork();
        there.jump_to(RunPosition::end_of(Time::millis(4_000)));
        let mut compared = TraceComparison::default();
        compared.compare_up_to(here.trace(), there.trace(), here.latest_simulated_moment());
        assert!(compared.first_difference.is_none() && compared.compared_event_count > 100);
        assert_eq!(
            first_client_difference(
                &here.timeline().operations,
                &there.timeline().operations,
                here.latest_simulated_moment().at
            ),
            None
        );
    }
}
