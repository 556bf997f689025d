//! Says when an external program's failure needs a fault that Maelstrom never injects.

use ::run::Run;
use ::run::report::execute_run;
use console::Console;
use sim::command::chaos::ChaosLevel;
use sim::command::{ActorSelector, Command};
use yours::settings::{Settings, WorkloadKind};

/// Reruns a failing run with only its partitions between nodes, and prints a note if it then passes.
pub(crate) fn note_if_beyond_maelstrom(run: &Run, out: &mut Console<'_>) {
    use WorkloadKind::{Election, LinKv, Lock};
    // Gossip Glomers has none of these workloads, and a Raft must tolerate more than partitions.
    if !run.has_external_program()
        || matches!(Settings::of(&run.parameters).workload, LinKv | Lock | Election)
    {
        return;
    }
    let mut milder = run.clone();
    milder.commands.extend_from_slice(run.lab().start(run.simulator_setup()).chaos());
    milder.chaos = ChaosLevel::None;
    milder.sort_commands();
    let all_commands = milder.commands.clone();
    milder.commands.retain_mut(|timed| match &mut timed.command {
        Command::Partition { groups, .. } => {
            // Services have client IDs too.
            let is_client =
                |who: &ActorSelector| matches!(who, ActorSelector::Actor(actor) if actor.is_client());
            let sides = groups.len();
            groups.iter_mut().for_each(|group| group.retain(|who| !is_client(who)));
            groups.retain(|group| !group.is_empty());
            groups.len() >= sides.min(2)
        }
        command => matches!(
            command,
            Command::Reconnect(_)
                | Command::Heal(_)
                | Command::LabCommand { .. }
                | Command::Moves(_)
                | Command::Set { .. }
                | Command::Site { .. }
                | Command::Reseed(_)
        ),
    });
    if milder.commands != all_commands && execute_run(&milder).exit_code() == 0 {
        out.print_error(&format!(
            "potholes: note: seed {} passes without the faults that Maelstrom never injects. Maelstrom only partitions nodes \
             from each other, and never loses a message to a service or a client. To test with its faults alone, use \
             `potholes node --virtual-time --nemesis partition --test-count 20`",
            run.seed
        ));
    }
}
