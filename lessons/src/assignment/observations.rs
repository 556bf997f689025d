//! What the person on call can see of an incident: charts, the clients' history, the nodes' logs and their state.
//!
//! This is the only filter. [`Observations`] keeps the run to itself, so nothing that shows it can reveal a fault, a setting or a
//! verdict.

use super::Assignment;
use crate::condition::{Condition, ConditionEventWindow};
use run::Playback;
use run::pictures::plot::{self, PlotDataCache};
use sim::names::NameKind;
use sim::trace::timeline_data::{MessageOutcome, OperationOutcome, OperationRecord};
use sim::view::{ActorStatus, ActorView};
use sim::{ActorId, Command, EventId, RunPosition, Span, Time, TimedCommand};

/// The run is simulated in one go, and the learner has to be able to read its log.
const MAX_EVENTS: u64 = 300_000;

/// A line of the clients' history or of a node's log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogLine {
    pub at: Time,
    pub event: EventId,
    pub actor: ActorId,
    pub text: String,
}

/// A chart over the whole run.
#[derive(Clone, Debug)]
pub struct ObservedChart {
    pub title: String,
    pub unit: String,
    pub curves: Vec<ObservedCurve>,
}

/// A curve, or several that are identical and would hide each other.
#[derive(Clone, Debug)]
pub struct ObservedCurve {
    pub name: String,
    /// The first actor that it describes, if the chart has a curve for each actor.
    pub actor: Option<ActorId>,
    /// Its `(seconds, value)` points.
    pub points: Vec<(f64, f64)>,
}

impl ObservedCurve {
    fn coincides_with(&self, other: &Self) -> bool {
        let bits = |(at, value): &(f64, f64)| (at.to_bits(), value.to_bits());
        self.points.iter().map(bits).eq(other.points.iter().map(bits))
    }
}

/// What a node reports about itself at one moment.
#[derive(Clone, Debug)]
pub struct NodeReport {
    pub node: ActorId,
    pub summary: String,
    /// Labels and values.
    pub fields: Vec<(String, String)>,
}

/// The visible parts of one run of an incident.
pub struct Observations {
    playback: Playback,
    /// The IDs of the facts, fields and charts that are left out.
    hidden: Vec<String>,
    log: Vec<LogLine>,
    charts: Vec<ObservedChart>,
}

impl Observations {
    /// Simulates the incident of `assignment`. `experiment` has the learner's own commands, which are added to the hidden ones.
    ///
    /// # Errors
    /// Returns a message if the run is too long, or if an operator could not give one of the commands.
    pub fn of_incident(assignment: &Assignment, experiment: &[TimedCommand]) -> Result<Self, String> {
        let scheme = assignment.scheme();
        let (given, scenario) =
            assignment.given.as_ref().zip(scheme.scenarios.all().first()).ok_or("this is not an incident")?;
        let mut run = scenario.run(&given.run, 0)?;
        for timed in experiment {
            if !is_open_to_operator(&timed.command, run.lab()) {
                return Err("you can only crash a node, restart one, or send a client's request".to_owned());
            }
            run.lab()
                .check_in(&timed.command, &run.parameters, &run.commands)
                .map_err(|error| error.to_string())?;
            run.commands.push(timed.clone());
        }
        run.commands.sort_by_key(|timed| timed.at);
        run.update_command_names();
        let end = RunPosition::end_of(run.end);
        let mut playback = Playback::new(run);
        playback.set_max_events(MAX_EVENTS);
        playback.jump_to(end);
        if playback.stop_reason().is_some() {
            return Err(format!(
                "the incident has more than {MAX_EVENTS} events. Shorten the run or reduce its load"
            ));
        }
        let mut observations = Self {
            charts: charts(&playback, &scheme.incident.hidden),
            playback,
            hidden: scheme.incident.hidden,
            log: Vec::new(),
        };
        observations.log = observations.read_log();
        Ok(observations)
    }

    /// The clients' history and the nodes' logs, in order of time.
    pub fn log(&self) -> &[LogLine] {
        &self.log
    }

    pub fn charts(&self) -> &[ObservedChart] {
        &self.charts
    }

    pub fn end(&self) -> Time {
        self.playback.run().end
    }

    /// What each node reports at the end of the instant `at`.
    pub fn nodes_at(&mut self, at: Time) -> Vec<NodeReport> {
        self.playback.jump_to(RunPosition::end_of(at.min(self.end())));
        let nodes = self.playback.view().actors.iter().filter(|actor| actor.id.is_node());
        nodes.map(|node| self.report(node, at)).collect()
    }

    /// Whether `condition` holds just after `event`, if it sees no earlier event.
    pub(super) fn holds_for_event(&mut self, condition: &Condition, event: EventId) -> bool {
        let Some(position) = self.playback.position_after_event(event) else { return false };
        self.playback.jump_to(position);
        condition.holds(&self.playback, ConditionEventWindow { since: event })
    }

    /// The first name in the `hide:` line that is not a fact, a field or a chart of this run.
    pub(super) fn unknown_hidden_name(&self) -> Option<&str> {
        let fields = self.playback.view().actors.iter().flat_map(|actor| &actor.fields);
        let fields = fields.map(|field| (NameKind::Field, field.id));
        let facts = self.playback.trace().facts.iter().map(|fact| (NameKind::Fact, fact.name));
        let present: Vec<_> = fields.chain(facts).collect();
        let is_known = |name: &&String| present.iter().any(|(kind, id)| self.is_named(name, *kind, id));
        let plots = plot::default_plots(self.playback.lab());
        self.hidden
            .iter()
            .find(|name| !is_known(name) && plots.iter().all(|plot| plot.id != **name))
            .map(String::as_str)
    }

    fn is_named(&self, name: &str, kind: NameKind, id: &str) -> bool {
        self.playback.lab().names().current_id(kind, name) == id
    }

    fn is_hidden(&self, kind: NameKind, id: &str) -> bool {
        self.hidden.iter().any(|name| self.is_named(name, kind, id))
    }

    fn read_log(&self) -> Vec<LogLine> {
        let facts =
            self.playback.trace().facts.iter().filter(|fact| !self.is_hidden(NameKind::Fact, fact.name));
        let facts = facts.filter_map(|fact| {
            // The kernel's own sentences say what a crash or a wipe destroyed, which no log would.
            let text = match (fact.is_from_kernel(), fact.name) {
                (true, "crashed") => format!("{}'s process stops", fact.actor),
                (true, "started") if fact.actor.is_node() => format!("{}'s process starts", fact.actor),
                (true, "aborted") | (false, _) => fact.sentence.to_string(),
                (true, _) => return None,
            };
            Some(LogLine { at: fact.at, event: fact.event, actor: fact.actor, text })
        });
        // A client may send its next request in the event that completes the last.
        let mut log: Vec<LogLine> =
            self.playback.timeline().operations.iter().map(history_line).chain(facts).collect();
        log.sort_by_key(|line| line.event);
        log
    }

    fn report(&self, node: &ActorView, now: Time) -> NodeReport {
        let summary = match node.status {
            ActorStatus::Up => node.headline.clone(),
            ActorStatus::NotStarted => "Not started".to_owned(),
            // From outside, a paused process looks like a dead one.
            ActorStatus::Down | ActorStatus::Paused => {
                return NodeReport {
                    node: node.id,
                    summary: "Does not respond".to_owned(),
                    fields: Vec::new(),
                };
            }
        };
        let own = node.fields.iter().filter(|field| !self.is_hidden(NameKind::Field, field.id));
        // The fields that every node has come first, so that they line up.
        let mut fields = Vec::new();
        let mut add = |label: &str, value: String| fields.push((label.to_owned(), value));
        if let Some(site) = &node.site {
            add("site", site.name.to_string());
        }
        add("clock reads", Time(now.0.wrapping_add_signed(node.clock_offset)).to_string());
        add("writes awaiting fsync", node.unsynced.to_string());
        add("queued messages and timers", node.queue.to_string());
        own.for_each(|field| add(field.name, field.value.clone()));
        for (from, at) in self.last_heard_by(node.id, now) {
            add(&format!("last message from {from}"), format!("{:.2} s ago", now.since(at).seconds()));
        }
        NodeReport { node: node.id, summary, fields }
    }

    /// When `node` last received a message from each other node, up to `now`.
    fn last_heard_by(&self, node: ActorId, now: Time) -> Vec<(ActorId, Time)> {
        let mut latest = std::collections::BTreeMap::new();
        for arrow in self.playback.timeline().arrows.iter().take_while(|arrow| arrow.sent <= now) {
            let is_from_peer = arrow.to == node && arrow.from != node && arrow.from.is_node();
            if is_from_peer && arrow.end == MessageOutcome::Delivered && arrow.ended <= now {
                let at = latest.entry(arrow.from).or_insert(arrow.ended);
                *at = arrow.ended.max(*at);
            }
        }
        latest.into_iter().collect()
    }
}

/// Whether an experiment may use `command`. A repair or a changed setting would let the learner find the cause by elimination.
fn is_open_to_operator(command: &Command, lab: &dyn sim::Lab) -> bool {
    match command {
        Command::Crash { .. } | Command::Restart(_) => true,
        Command::LabCommand { verb, .. } => {
            let verb = lab.names().current_id(NameKind::LabCommand, verb);
            lab.verbs().iter().any(|spec| spec.client && spec.name == verb)
        }
        _ => false,
    }
}

fn history_line(operation: &OperationRecord) -> LogLine {
    let at = operation.completed.unwrap_or(operation.invoked);
    // The lines show their times rounded down, and this must be their difference.
    let took = Span(at.0).milliseconds().floor() - Span(operation.invoked.0).milliseconds().floor();
    let from = operation.answered_by.map(|node| format!(" from {node}")).unwrap_or_default();
    let outcome = match operation.outcome {
        OperationOutcome::Ok => format!("ok{from} after {took:.0} ms"),
        OperationOutcome::Failed => format!("error{from} after {took:.0} ms"),
        OperationOutcome::Unknown => format!("no response, gave up after {took:.0} ms"),
        OperationOutcome::Pending => "no response by the end".to_owned(),
    };
    let is_key_named = operation.key.is_empty() || operation.function == "txn";
    let key = if is_key_named { String::new() } else { format!(" [{}]", operation.key) };
    LogLine {
        at,
        event: operation.completed_by.unwrap_or(operation.invoked_by),
        actor: operation.client,
        text: format!("{}{key} {} ({outcome})", operation.client, operation.result_label()),
    }
}

fn charts(playback: &Playback, hidden: &[String]) -> Vec<ObservedChart> {
    let (plots, mut cache) = (plot::distinct_plots(playback.lab()), PlotDataCache::default());
    while cache.update_incrementally(playback, &plots, MAX_EVENTS) {}
    let chart = |plot: &plot::Plot| {
        let curve = |line: plot::PlotLine<'_>| {
            // Two points without a value give every chart the same time axis.
            let mut points = vec![(playback.run().end.seconds(), f64::NAN), (0.0, f64::NAN)];
            for point in line.series.points().iter().copied().chain(line.tail) {
                let previous = points.last().filter(|_| line.series.is_step_function());
                points.extend(previous.map(|(_, value)| (point.0, *value)).into_iter().chain([point]));
            }

            points.iter().any(|(_, value)| value.is_finite()).then_some(ObservedCurve {
                name: line.name,
                actor: line.actor,
                points,
            })
        };
        let mut curves: Vec<ObservedCurve> = Vec::new();
        for curve in cache.lines(plot).into_iter().filter_map(curve) {
            match curves.iter_mut().find(|earlier| earlier.coincides_with(&curve)) {
                Some(earlier) => earlier.name += &format!(" = {}", curve.name),
                None => curves.push(curve),
            }
        }
        (!curves.is_empty()).then(|| ObservedChart {
            title: plot.title.clone(),
            unit: plot.unit.clone(),
            curves,
        })
    };
    plots.iter().filter(|plot| !hidden.contains(&plot.id)).filter_map(chart).collect()
}
