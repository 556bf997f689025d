//! The picture: the loss curve beside a single machine's, and the exchange of gradients in the current step.

mod steps;

use super::server::ParameterServer;
use super::store::ServerDurableState;
use super::worker::{GradientSumProgress, Worker};
use super::{Actor, DistributedTraining, Fact, GradientExchange, Invariant, Model, Settings, baseline};
use ItemStyle::{Down, Faint, InTransition, Leader, Pending, Plain, Violation};
use sim::prelude::drawing::*;

/// The loss after each of several steps, as (step, loss).
type LossCurve = Vec<(u64, u64)>;

/// How many of the latest training steps the chart of the loss covers.
const MAX_PLOTTED_STEPS: u64 = 120;

/// The workers' recent losses, and a starting point for computing the losses that a single machine would have.
struct LossHistory<'a> {
    /// The workers' loss after each recent training step, newest first.
    worker_losses: LossCurve,
    /// The checkpoint from which to compute a single machine's losses, taken no later than the first plotted step. `None` if
    /// there is none, or if it might differ from a single machine's model because gradients are stale or a guarantee has been
    /// violated.
    baseline_checkpoint: Option<&'a Model>,
}

/// One worker's state, as needed to draw it in the diagram of the gradient exchange.
struct WorkerSnapshot<'a> {
    id: ActorId,
    /// The worker's state, or `None` while it is down.
    state_if_running: Option<&'a Worker>,
    /// The worker's progress in summing gradients in the training step being drawn. `None` if it is down, has not joined the
    /// latest set of workers, or has no gradient for that step.
    gradient_sum_progress: Option<&'a GradientSumProgress>,
}

/// The state needed to draw how the workers sum their gradients in one training step.
struct GradientExchangeSnapshot<'a> {
    /// The training step being drawn, counting from 0.
    step_number: u64,
    /// The workers that take part, in ring order.
    ring_workers: Vec<WorkerSnapshot<'a>>,
}

pub(super) fn draw(cluster: &Cluster<'_, DistributedTraining>, past: &TraceSoFar<'_>) -> Whiteboard {
    let round = GradientExchangeSnapshot::from_cluster(cluster);
    let is_ring = cluster.settings.exchange == GradientExchange::Ring;
    let server = cluster.nodes_with_disks(Actor::server).next();
    let store = server.map(|(_, server, disk)| server.map_or(disk, ParameterServer::stored_state));
    let state = if cluster.actor_state(Settings::SERVER_NODE).is_some() { "" } else { " (down)" };
    let server = format!("server {}{state}", Settings::SERVER_NODE);
    let saved = store.map_or(0, ServerDurableState::checkpoint_step);
    let mut exchange =
        if is_ring { round.ring_panel(past) } else { round.parameter_server_panel(past, &server, saved) };
    let outside = cluster.settings.worker_ids().filter(|id| round.ring_workers.iter().all(|it| it.id != *id));
    if round.ring_workers.len() < usize::from(cluster.settings.workers) {
        exchange.add_note(&format!("Not taking part: {}.", join_as_prose_list(outside)), InTransition);
    }
    let problem = round.describe_bad_or_missing_gradient(past);
    exchange.notes.extend(problem.map(|it| DiagramItem::new(&it, Violation)));
    let mut panels = vec![loss_chart_panel(cluster.settings, past), exchange];
    if is_ring {
        let mut progress = round.gradient_sum_progress_panel();
        if past.scene_start().is_none() {
            progress.add_note(&format!("Parameter {server} has a checkpoint of step {saved}."), Plain);
        }
        panels.push(progress);
    }
    panels.extend(past.is_requested("steps").then(|| steps::timeline_panel(cluster.settings, past)));
    panels.extend(past.is_requested("updates").then(|| steps::updates_panel(past)));
    Whiteboard { panels }
}

/// Collects the workers' loss after each of the latest training steps, for the loss chart. It also looks for a checkpoint from
/// before those steps. Starting from it, the chart can compute a single machine's losses for comparison without training from
/// step 0.
fn recent_loss_history<'a>(settings: &Settings, past: &TraceSoFar<'a>) -> LossHistory<'a> {
    let mut curve = LossCurve::new();
    let is_exact = past.violation().is_none() && settings.staleness == 0;
    // Reading backwards skips the steps that were undone by a return to a checkpoint.
    for (.., fact) in past.facts::<Fact>((Time::ZERO, past.now())).rev() {
        let first = curve.first().map(|(last, _)| last.saturating_sub(MAX_PLOTTED_STEPS));
        match fact {
            Fact::Learns { step, .. } if !is_exact && first.is_some_and(|first| *step < first) => break,
            Fact::Learns { step, off } if Some(*step) >= first => {
                let index = curve.partition_point(|(later, _)| later > step);
                if curve.is_empty() || index > 0 && curve.get(index).is_none_or(|(known, _)| known != step) {
                    curve.insert(index, (*step, *off));
                }
            }
            Fact::Saves { model } if is_exact && Some(model.step) <= first => {
                return LossHistory { worker_losses: curve, baseline_checkpoint: Some(model) };
            }
            _ => {}
        }
    }
    LossHistory { worker_losses: curve, baseline_checkpoint: None }
}

/// Draws a chart of the workers' loss after each recent step, beside the loss that a single machine would have.
fn loss_chart_panel(settings: &Settings, past: &TraceSoFar<'_>) -> Panel {
    let (violation, initial) = (past.violation(), Model::default().loss());
    let LossHistory { worker_losses: mut curve, baseline_checkpoint } = recent_loss_history(settings, past);
    let (last, actual) = curve.first().copied().unwrap_or((0, initial));
    let first = last.saturating_sub(MAX_PLOTTED_STEPS);
    curve.extend((first == 0).then_some((0, initial)));
    curve.reverse();
    let expected = baseline::single_machine_losses(first..=last.max(10), baseline_checkpoint, settings);
    let alone = expected.iter().find(|(step, _)| *step == last).map_or(actual, |(_, loss)| *loss);
    // Stale gradients are meant to give another model, so only a loss that is far higher counts as wrong.
    let differs = violation.is_some_and(|it| match settings.staleness {
        0 => it.id == Invariant::SingleMachineEquivalence.name() || alone != actual,
        _ => it.id == Invariant::DelayedGradientEquivalence.name() || actual > alone.max(initial),
    });
    let points = |curve: &LossCurve| curve.iter().map(|&(x, y)| (x as f64, y.max(1) as f64)).collect();
    let mut chart = Chart::new("training step", "loss");
    chart.y_axis.log = true;
    let highest = curve.iter().chain(&expected).fold(initial, |highest, (_, loss)| highest.max(*loss));
    chart.y_axis.range = Some((1.0, highest as f64 * 1.5));
    let style = if differs { Violation } else { ItemStyle::SeriesColour(0) };
    let workers = DiagramItem::new(&pluralize(settings.workers.into(), "worker"), style);
    chart.add_curve(workers, SeriesStyle::Line, points(&curve));
    chart.add_curve(DiagramItem::new("single machine", Plain), SeriesStyle::Dashed, points(&expected));
    if past.scene_start().is_some() {
        // A linear axis shows how far the loss swings.
        chart.y_axis.log = false;
        chart.y_axis.range = Some((0.0, highest as f64 * 1.15));
        chart.series[0].label = DiagramItem::new(&format!("workers: {actual}"), ItemStyle::SeriesColour(0));
        return Panel::new("Training loss", Diagram::Chart(chart)).with_id("loss");
    }

    let mut panel = Panel::new("Training loss", Diagram::Chart(chart)).with_id("loss");
    let stale = if settings.staleness > 0 { ", with stale gradients," } else { "" };
    let text = match (alone == actual, differs) {
        (false, _) => {
            format!("After step {last}{stale} the loss is {actual}. On a single machine it would be {alone}.")
        }
        (true, true) => {
            "The weights differ from a single machine's, although the loss is similar.".to_owned()
        }
        (true, false) => format!("After step {last} the loss is {actual}, as on a single machine."),
    };
    let usual_style = if alone == actual { Faint } else { InTransition };
    panel.add_note(&text, if differs { Violation } else { usual_style });
    panel.notes.extend(describe_lost_checkpoint(past).map(|text| DiagramItem::new(&text, Violation)));
    panel
}

/// If the violation being shown is a lost checkpoint, returns a note that gives the training step of that checkpoint and the
/// earlier step that the server fell back to. Otherwise returns `None`.
fn describe_lost_checkpoint(past: &TraceSoFar<'_>) -> Option<String> {
    let is_meant = |id| id == Invariant::CheckpointDurability.name() || id == "interval-counter";
    let violation = past.shown_violation().filter(|it| is_meant(it.id))?;
    let mut found = None;
    for (at, _, fact) in past.facts::<Fact>((Time::ZERO, violation.at)).rev() {
        match (fact, found) {
            (Fact::ServerStarts { step }, None) => found = Some((*step, "restarted from")),
            (Fact::ResponseReceived { step, .. }, _) if at == violation.at => {
                found = Some((*step, "then reported"))
            }
            (Fact::Saves { model }, Some((step, verb))) if step < model.step => {
                let saved = model.step;
                return Some(format!(
                    "Checkpoint lost: the server had saved step {saved}, but {verb} step {step}."
                ));
            }
            _ => {}
        }
    }
    None
}

impl<'a> GradientExchangeSnapshot<'a> {
    /// Captures the gradient exchange among the current set of workers. It uses the oldest training step that one of them has not
    /// finished. If none of them has begun that step, it uses the one before.
    fn from_cluster(cluster: &'a Cluster<'_, DistributedTraining>) -> Self {
        let worker = |id| cluster.actor_state(id).and_then(Actor::worker);
        let all: Vec<ActorId> = cluster.settings.worker_ids().collect();
        let newest = all.iter().filter_map(|id| worker(*id)).max_by_key(|it| it.membership_generation);
        let joined = newest.filter(|it| it.has_joined_training());
        let (generation, ring) =
            joined.map_or((0, &all[..]), |it| (it.membership_generation, &it.ring_members));
        let current = |id| worker(id).filter(|it| it.membership_generation == generation);
        let active = || ring.iter().filter_map(|id| current(*id));
        let next = active().map(|it| it.model.step).min().unwrap_or(0);
        let has_started = active().any(|it| it.steps.contains_key(&next));
        let step_number = if has_started { next } else { next.saturating_sub(1) };
        let member = |id: &ActorId| {
            let exchange = current(*id).and_then(|it| it.steps.get(&step_number));
            let gradient_sum_progress = exchange.filter(|it| !it.parts.is_empty());
            WorkerSnapshot { id: *id, state_if_running: worker(*id), gradient_sum_progress }
        };
        Self { step_number, ring_workers: ring.iter().map(member).collect() }
    }

    fn worker_card(worker: &WorkerSnapshot<'_>, past: &TraceSoFar<'_>) -> GraphCard {
        let (state, style) = match (worker.state_if_running, worker.gradient_sum_progress) {
            (None, _) => ("down", Down),
            _ if past.is_paused(worker.id) => ("paused", Down),
            (_, Some(step)) if step.complete_sum.is_some() => ("has the sum", Plain),
            (_, Some(_)) => ("exchanging", InTransition),
            _ => ("no gradient", Faint),
        };
        let id = worker.id;
        GraphCard::new(DiagramItem::new(&format!("worker {id}\n{state}"), style).selecting(id))
    }

    /// Each worker, paired with the next worker in the ring.
    fn ring_links(&self) -> impl Iterator<Item = (&WorkerSnapshot<'a>, &WorkerSnapshot<'a>)> {
        self.ring_workers.iter().zip(self.ring_workers.iter().cycle().skip(1))
    }

    /// Draws the workers in a ring. Each link shows the chunk that has been sent over it and not yet processed.
    fn ring_panel(&self, past: &TraceSoFar<'_>) -> Panel {
        let count = self.ring_workers.len();
        let mut graph = Graph { layout: GraphLayout::Ring, ..Graph::default() };
        for (index, (member, next)) in self.ring_links().enumerate() {
            graph.cards.push(Self::worker_card(member, past));
            let hop = next.gradient_sum_progress.map_or(0, |step| usize::from(step.merged_chunk_count));
            let item = match member.gradient_sum_progress.and_then(|step| step.sent_chunks.get(hop)) {
                _ if is_corrupting_link(member, next) => DiagramItem::new("corrupt", Violation),
                Some(_) => {
                    let chunk = (index + 2 * count - hop) % count;
                    let colour = ItemStyle::series_colour_for(chunk as u64);
                    DiagramItem::new(&format!("chunk {}", chunk + 1), colour)
                }
                None => DiagramItem::new("", Faint),
            };
            graph.add_edge(index, (index + 1) % count, item);
        }
        Panel::new(&format!("Ring all-reduce of step {}", self.step_number + 1), Diagram::Graph(graph))
            .with_id("exchange")
    }

    /// Draws the workers around the parameter server. A worker's arrow points to the server while it waits for the sum of all
    /// gradients, and from the server once it has received the sum.
    fn parameter_server_panel(
        &self,
        past: &TraceSoFar<'_>,
        server_label: &str,
        checkpoint_step: u64,
    ) -> Panel {
        const POSITIONS: [(u16, u16); 8] = [(0, 0), (2, 0), (2, 2), (0, 2), (1, 0), (1, 2), (0, 1), (2, 1)];
        let mut graph = Graph { layout: GraphLayout::FixedGrid, ..Graph::default() };
        let text = format!("parameter {server_label}\ncheckpoint of step {checkpoint_step}");
        let head = DiagramItem::new(&text, Leader);
        graph.cards.push(GraphCard::new(head.selecting(Settings::SERVER_NODE)).placed_at(1, 1));
        for (index, (member, (column, row))) in (1..).zip(self.ring_workers.iter().zip(POSITIONS)) {
            graph.cards.push(Self::worker_card(member, past).placed_at(column, row));
            let progress = member.gradient_sum_progress;
            match progress.map(|it| it.complete_sum.as_ref().map(|sum| sum.has_valid_checksum())) {
                Some(Some(false)) => graph.add_edge(0, index, DiagramItem::new("corrupt", Violation)),
                Some(Some(true)) => graph.add_edge(0, index, DiagramItem::new("sum", Plain)),
                Some(None) => graph.add_edge(index, 0, DiagramItem::new("gradient", InTransition)),
                None => graph.add_edge(index, 0, DiagramItem::new("", Faint)),
            }
        }
        Panel::new(&format!("Gradient exchange of step {}", self.step_number + 1), Diagram::Graph(graph))
            .with_id("exchange")
    }

    /// Draws a grid with a row per worker and a column per gradient chunk. Each cell counts the gradients summed so
    /// far.
    fn gradient_sum_progress_panel(&self) -> Panel {
        let count = self.ring_workers.len();
        let mut grid = Grid::with_columns("chunk", 1..=count);
        for &WorkerSnapshot { id, gradient_sum_progress, .. } in &self.ring_workers {
            let mut row = GridRow::new(DiagramItem::new(&format!("worker {id}"), Plain).selecting(id));
            let sums = gradient_sum_progress.iter().flat_map(|step| &step.parts).take(count);
            for (chunk, sum) in (0..).zip(sums) {
                let text = format!("{}/{count}", sum.of);
                row.cells.push(Some(match usize::from(sum.of) {
                    _ if !sum.has_valid_checksum() => {
                        DiagramItem::new("bad", Violation).tooltip("This sum does not match its checksum.")
                    }
                    all if all == count => DiagramItem::new(&text, ItemStyle::series_colour_for(chunk)),
                    1 => DiagramItem::new(&text, Faint),
                    _ => DiagramItem::new(&text, Pending),
                }));
            }
            grid.rows.push(row);
        }
        let key = "Each cell counts the workers whose gradients have been summed.";
        Panel::new("Gradient chunks", Diagram::Grid(grid)).with_id("chunks").with_note(key, Faint)
    }

    /// Returns a sentence for the diagram that says what went wrong with the gradient exchange. It recognises a corrupt gradient
    /// that was accepted, two workers that trained on the same samples, and a worker that never sends its gradient. Returns
    /// `None` if it finds none of these.
    fn describe_bad_or_missing_gradient(&self, past: &TraceSoFar<'_>) -> Option<String> {
        if let Some((member, next)) = self.ring_links().find(|(from, to)| is_corrupting_link(from, to)) {
            let (from, to) = (member.id, next.id);
            return Some(format!("Worker {from} sent corrupt sums, and {to} accepted them unchecked."));
        }
        let violation = past.violation()?;
        if violation.id == "progress" {
            let workers = || self.ring_workers.iter();
            let id =
                workers().find(|it| it.gradient_sum_progress.is_none() && it.state_if_running.is_some())?.id;
            let is_current = violation.at == past.time_in_view();
            let sentence = || format!("The others wait forever for worker {id}, which sends no gradient.");
            return (is_current && workers().any(|it| it.gradient_sum_progress.is_some())).then(sentence);
        }
        let computed = past.facts::<Fact>((Time::ZERO, past.now())).rev().take(200);
        let shares = computed.filter_map(|(_, worker, fact)| {
            let Fact::Computes { step, generation, share, .. } = *fact else { return None };
            (share != 0).then_some((worker, (generation, step, share)))
        });
        let mut pairs = shares.clone().zip(shares.skip(1));
        let ((one, (_, step, _)), (other, _)) = pairs.find(|(a, b)| a.1 == b.1 && a.0 != b.0)?;
        Some(format!("Workers {other} and {one} trained on the same samples in step {}.", step + 1))
    }
}

/// Returns true if a gradient chunk was corrupted on its way from `sender` to `receiver`, the next worker in the ring, and
/// `receiver` accepted it. The evidence is that the sender's copy matches its checksum, but the chunk that the receiver then
/// forwarded does not.
fn is_corrupting_link(sender: &WorkerSnapshot<'_>, receiver: &WorkerSnapshot<'_>) -> bool {
    let progress = sender.gradient_sum_progress.zip(receiver.gradient_sum_progress);
    let Some((sender, receiver)) = progress else { return false };
    let mut hops = sender.sent_chunks.iter().zip(receiver.sent_chunks.iter().skip(1));
    hops.any(|(sent, next)| sent.has_valid_checksum() && !next.has_valid_checksum())
}
