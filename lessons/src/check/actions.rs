//! Finds the actions of a step that the run accepts, but that cannot do what they say.

use run::Playback;
use sim::command::ActorSelector;
use sim::command::moves::ModeCommand;
use sim::{ActorId, Command};

use super::LessonProblem;
use crate::condition::vocabulary::{KnownLabNames, LabNameCategory};
use crate::format::file::StepAction;
use crate::session::LessonSession;

/// Returns the problems of the current step's actions, which must be done. `was_taking_moves` says whether the previous step ended in move mode.
pub(super) fn check_actions(
    session: &LessonSession,
    was_taking_moves: bool,
    playback: &Playback,
) -> Vec<LessonProblem> {
    let step = session.step();
    let setup = step.setup.iter().map(|action| (step.line, action));
    let solution = step.solution.iter().map(|action| (step.lines.solution, action));

    let mut problems = Vec::new();
    let mut is_taking_moves = was_taking_moves;
    let mut known = KnownLabNames::new(playback.run());
    known.add_names_from_playback(playback);
    session.lesson().programs.iter().for_each(|(_, text)| known.append_node_program_text(text));

    for (line, action) in setup.chain(solution) {
        let command = action.command_in(playback);
        is_taking_moves = match command.as_ref().and_then(ModeCommand::of) {
            Some(ModeCommand::On(_)) => true,
            Some(ModeCommand::Off) => false,
            // We do not know the mode of an earlier step's run, so we give it the benefit of the doubt.
            _ => is_taking_moves && !action.starts_new_run() && !matches!(action, StepAction::Back(_)),
        };

        let reason = match command.as_ref().and_then(|command| message_kind(command, playback)) {
            Some(kind) => known.check_name(LabNameCategory::MessageType, kind).err(),
            None => (is_taking_moves && matches!(action, StepAction::Wait(_))).then(|| {
                "time stands still after “moves on”. Remove the wait, or put “moves off” before it".to_owned()
            }),
        };
        problems.extend(
            reason.map(|reason| LessonProblem::in_step(step, line, &format!("in “{action}”: {reason}"))),
        );
    }
    problems
}

/// The kind of message that `command` acts on, if it names one that we can verify.
fn message_kind<'a>(command: &'a Command, playback: &Playback) -> Option<&'a str> {
    let which = match command {
        Command::Deliver(which)
        | Command::Drop(which)
        | Command::Duplicate(which)
        | Command::DropNext { which, .. }
        | Command::Delay { which, .. }
        | Command::Tamper { which, .. } => which,
        _ => return None,
    };

    // A workload's requests and responses can also be selected by their `type`, which the trace does not record.
    let is_node = |end: &Option<ActorSelector>| {
        end.as_ref().and_then(ActorSelector::actor).is_some_and(ActorId::is_node)
    };
    let has_workload = playback.lab().code(playback.parameters()).is_some();
    which.kind.as_deref().filter(|_| !has_workload || is_node(&which.from) && is_node(&which.to))
}
