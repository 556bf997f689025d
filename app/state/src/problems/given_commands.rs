//! Protects the commands of an assignment's starting run, because grading fails a run that lacks one.

use sim::TimedCommand;

use crate::State;

impl State {
    /// The starting run's commands, if the learner's run is what gets graded. Tests of a program or a design make their own runs.
    fn given_commands(&self) -> &[TimedCommand] {
        let open = self.assignment.as_ref();
        let graded = open.filter(|open| open.suite.is_none() && open.attempt.is_none() && !open.is_repair());
        graded.and_then(|open| open.definition.given.as_ref()).map_or(&[], |given| &given.run.commands)
    }

    /// Makes the starting run's later commands survive the next command that the learner issues.
    pub(crate) fn fix_given_commands(&mut self) {
        let given = self.assignment.as_ref().and_then(|open| open.definition.given.as_ref());
        self.playback.set_fixed_commands(given.map(|given| given.run.commands.clone()).unwrap_or_default());
    }

    /// Returns true, and says why, if the starting run has a command in the open run that `is_kept` rejects.
    pub(crate) fn refuses_to_drop_given_command(
        &mut self,
        is_kept: impl Fn(&TimedCommand) -> bool,
        advice: &str,
    ) -> bool {
        let commands = &self.playback.run().commands;
        let dropped = self.given_commands().iter().find(|given| commands.contains(given) && !is_kept(given));
        let Some(dropped) = dropped else { return false };

        let command = dropped.command.to_string();
        let message = format!("“{} {command}” is part of the task, so it has to stay. {advice}", dropped.at);
        self.toasts.show_message(message);
        true
    }
}
