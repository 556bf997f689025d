//! The lab-specific inspector fields, and tables that show the model's weights and the progress of the current gradient sum.

use super::message::format_step_count;
use super::model::{FIXED_POINT_SCALE, GROUND_TRUTH_WEIGHTS, WEIGHT_NAMES};
use super::{
    Actor, DistributedTraining, Model, ParameterServer, ServerDurableState as Disk, Settings, Worker, fact,
};
use sim::kit::inspector::*;

pub(super) fn describe_actor(me: ActorId, state: Option<&Actor>, _: &Disk, view: &mut ActorView) {
    match state {
        Some(Actor::Server(server)) => fill_server_view(server, view),
        Some(Actor::Worker(worker)) => fill_worker_view(me, worker, view),
        Some(Actor::Client(client)) => client.fill_view(view, |ask| ask.label()),
        None => {}
    }
}

fn fill_server_view(server: &ParameterServer, view: &mut ActorView) {
    let store = server.stored_state();
    let saved = store.checkpoint_step();
    view.role = Some(fact::SERVER_ROLE);
    view.headline = format!("Parameter server, checkpointed after {}", format_step_count(saved));
    view.badge = format!("saved {saved}");
    view.add_field("saved", "steps saved", saved, "saves");
    view.add_field("loss", "loss", store.checkpoint_loss(), "saves");
    view.add_field("goal", "target step", store.goal, "goal");
    if let Some(step) = server.pending_checkpoint_step() {
        view.subline = format!("Writing the checkpoint for step {step}");
        view.add_field("writes", "checkpoint in progress", step, "");
    }

    view.add_field("workers", "active workers", join_with(server.active_workers(), ", "), "begins");
    view.add_field("generation", "generation", store.generation, "begins");
}

fn fill_worker_view(me: ActorId, worker: &Worker, view: &mut ActorView) {
    let (step, has_joined) = (worker.model.step, worker.has_joined_training());
    view.role = Some(if has_joined { fact::WORKER_ROLE } else { fact::JOINING_WORKER_ROLE });
    view.headline = match (has_joined, worker.is_idle()) {
        (false, _) => "Waiting to join the training".to_owned(),
        (true, true) => format!("Idle after {}", format_step_count(step)),
        (true, false) => format!("Working on step {}", step + 1),
    };
    view.badge = format!("{step} done");
    view.add_field("step", "steps finished", step, "learns");
    view.add_field("loss", "loss", worker.model.loss(), "learns");
    if has_joined && worker.previous_in_ring(me) != me {
        view.add_field("predecessor", "previous worker in the ring", worker.previous_in_ring(me), "joins");
    }
}

// --- state panels ---

pub(super) fn state_panels(cluster: &Cluster<'_, DistributedTraining>) -> Vec<StatePanel> {
    vec![model_weights_table(cluster), gradient_sum_progress_table(cluster)]
}

/// Returns a table with a row per worker and a column per chunk of the gradient that it will apply next. Each cell counts the
/// workers whose gradients have been added into that chunk so far.
fn gradient_sum_progress_table(cluster: &Cluster<'_, DistributedTraining>) -> StatePanel {
    let chunk_counts = cluster.running(Actor::worker).map(|(_, it)| it.workers_summed_per_chunk().count());
    let all = chunk_counts.max().unwrap_or_default();
    let columns = ["steps done".to_owned()].into_iter().chain((1..=all).map(|part| format!("chunk {part}")));
    let rows = cluster.running(Actor::worker).map(|(id, worker)| {
        let mut entries = vec![TableEntry::new(worker.model.step.to_string())];
        for count in worker.workers_summed_per_chunk() {
            let tone = if count == 1 { Emphasis::Faint } else { Emphasis::InTransition };
            entries
                .push(TableEntry::new(format!("{count} of {}", cluster.settings.workers)).emphasised(tone));
        }
        entries.resize(all + 1, TableEntry::default());
        TableRow::for_actor(id, entries)
    });
    let legend = "How many workers have contributed to each chunk of the next gradient sum. Coloured chunks include \
        other workers' gradients.";
    StatePanel::table("Sums", legend, columns, rows)
}

/// Builds a table that compares three sets of model weights. They are those of the latest checkpoint, those of the worker that
/// has finished the most steps, and those that generated the training data.
fn model_weights_table(cluster: &Cluster<'_, DistributedTraining>) -> StatePanel {
    let row = |name: &str, model: &Model, actor: Option<ActorId>| {
        let weights = model.weights().iter().map(|it| TableEntry::new((it / FIXED_POINT_SCALE).to_string()));
        TableRow::with_label(actor, name, weights.chain([TableEntry::new(model.loss().to_string())]))
    };
    let saved = cluster.running(Actor::server).find_map(|(_, server)| server.stored_state().saved.clone());
    let mut rows = vec![row("saved", &saved.unwrap_or_default(), Some(Settings::SERVER_NODE))];
    let ahead = cluster.running(Actor::worker).max_by_key(|(id, it)| (it.model.step, std::cmp::Reverse(*id)));
    rows.extend(ahead.map(|(id, worker)| row(&id.to_string(), &worker.model, Some(id))));
    let truth = GROUND_TRUTH_WEIGHTS.map(|it| TableEntry::new(it.to_string()).emphasised(Emphasis::Faint));
    rows.push(TableRow::with_label(None, "true values", truth.into_iter().chain([TableEntry::default()])));
    let legend = "The model's weights, in thousands: the base price of a flat, and how much each feature adds or subtracts.";
    StatePanel::table("Model", legend, WEIGHT_NAMES.into_iter().chain(["loss"]), rows)
}
