//! Remembers the user's own [setup](Run::to_setup) while a run that a search found is open.
//!
//! A search varies the settings and the seed, and shrinking turns the load off and shortens the run. The next search must not start
//! from those. Each branch has its own record, so undo and switching branches need no special care.

use super::Playback;
use crate::run::Run;
use sim::command::Command;

#[derive(Clone, Debug, PartialEq)]
pub(super) struct OwnSetup {
    /// The setup with which the branch began.
    initial: Run,
    /// The user's own at that time.
    own: Run,
}

impl OwnSetup {
    /// The user's own setup, including whatever they have changed in `run` since the branch began.
    fn updated_by(&self, run: &Run) -> Run {
        fn pick<T: PartialEq>(initial: T, current: T, own: T) -> T {
            if current == initial { own } else { current }
        }
        let Self { initial, own } = self;
        let current = run.to_setup();

        let mut updated = own.clone();
        updated.seed = pick(initial.seed, current.seed, own.seed);
        updated.chaos = pick(initial.chaos, current.chaos, own.chaos);
        updated.end = pick(initial.end, current.end, own.end);
        for index in 0..own.parameters.specs().len() {
            let value_in = |run: &Run| run.parameters.value_at(index);
            if let Some(value) = pick(value_in(initial), value_in(&current), value_in(own)) {
                updated.parameters.set_value(index, value);
            }
        }
        updated
    }
}

impl Playback {
    /// The user's own setup, or `None` unless the open run descends from one that a search found.
    pub fn own_setup(&self) -> Option<Run> {
        let record = self.branches[self.current_branch_index].own_setup.as_ref()?;
        record.own.has_same_lab(&self.run).then(|| record.updated_by(&self.run))
    }

    /// Records that the user's own setup is that of `own`. With `None`, it is the open run's.
    pub fn set_own_setup(&mut self, own: Option<&Run>) {
        let record = own.map(|own| OwnSetup { initial: self.run.to_setup(), own: own.to_setup() });
        self.branches[self.current_branch_index].own_setup = record;
    }

    /// The open run with the user's own setup, and without the commands that are invalid in that setup.
    pub fn own_run(&self) -> Run {
        let Some(mut own) = self.own_setup() else { return self.run.clone() };
        own.parameters.set_code(self.run.parameters.code().cloned());

        let mut commands = self.run.commands.clone();
        commands.retain(|timed| own.lab().check(&timed.command, &own.parameters).is_ok());
        own.set_commands_keeping_length(commands);
        own
    }

    /// What the user has chosen to test: [`Self::own_run`] without commands, starting with the settings of the moment shown.
    pub fn chosen_run(&self) -> Run {
        let mut chosen = self.own_setup().unwrap_or_else(|| self.run.to_setup());
        chosen.parameters.set_code(self.run.parameters.code().cloned());

        // After an edit, the simulation on display still has the old settings until the seek is over.
        let shown = self.seek_target.unwrap_or(self.shown_moment);
        for timed in self.enabled_commands.iter().take_while(|timed| timed.at <= shown) {
            if let Command::Set { parameter, value } = &timed.command {
                // The command was validated when it joined the run.
                let _ = chosen.parameters.set(parameter, value);
            }
        }
        chosen
    }
}
