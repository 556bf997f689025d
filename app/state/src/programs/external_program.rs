//! What the window does differently when the nodes run an external program.

use yours::external;

use crate::State;

const MISSING_EXTERNAL_PROGRAM_MESSAGE: &str =
    "A search needs the program. Open the run with “potholes FILE --bin PROGRAM”";

impl State {
    /// Returns true, and shows a toast, if the run uses an external program of which only recorded output is available. A search
    /// for violations needs the program itself.
    pub(crate) fn warn_if_external_program_missing(&mut self) -> bool {
        let is_missing = self.playback.run().parameters.code().is_some_and(external::is_program_missing);
        if is_missing {
            self.toasts.show_message(MISSING_EXTERNAL_PROGRAM_MESSAGE);
        }
        is_missing
    }

    /// Like [`State::share_link`], but embeds the output of the running external program, so that the link replays without that
    /// program. Returns `None` if the output cannot be recorded or would exceed the size limit of a run.
    pub(crate) fn link_with_recorded_program_output(&self) -> Option<String> {
        let (link, mut run) = (self.share_link(), self.playback.run().clone());
        // The first condition keeps the recorder out of the web app, which never has a running program.
        let is_running = |source: &&sim::ProgramSource| {
            !cfg!(target_arch = "wasm32") && source.is_external() && !external::is_program_missing(source)
        };
        let Some(source) = run.parameters.code().filter(is_running) else { return Some(link) };
        let recorded =
            external::with_recording(source, &external::replay_incarnations(&run.simulator_setup()).ok()?)?;
        run.parameters.set_code(Some(recorded));
        let params = link.find('&').map_or("", |start| &link[start..]);
        let (shown, digest) = (self.playback.shown_moment(), self.playback.trace_digest());
        run.has_room_for_command(0).then(|| run.to_link(shown, Some(digest)) + params)
    }
}

#[cfg(test)]
mod tests {
    use sim::{RunPosition, Time};
    use yours::external::{Launcher, Process, ProcessInput, ProcessOutput, ProgramDescription};

    use super::*;

    /// A program that only logs its inputs.
    struct Logger;

    impl Launcher for Logger {
        fn launch(&self, _: u64) -> Result<Box<dyn Process>, String> {
            Ok(Box::new(Logger))
        }
    }

    impl Process for Logger {
        fn step(&mut self, input: &ProcessInput) -> ProcessOutput {
            ProcessOutput { stderr: input.stdin_line.iter().cloned().collect(), ..ProcessOutput::default() }
        }
    }

    #[test]
    fn a_copied_link_opens_without_the_program_and_says_when_that_is_needed() {
        let mut run = run::Run::new(&yours::LAB);
        let description = ProgramDescription { name: "logger".to_owned(), ..ProgramDescription::default() };
        run.parameters.set_code(Some(external::register_program(&description, Vec::new(), Box::new(Logger))));
        run.end = Time::millis(2_000);
        let mut sender =
            State::from_link(&run.to_link(RunPosition::end_of(run.end), None), u64::MAX).unwrap();
        assert!(!sender.warn_if_external_program_missing());
        let (link, digest) =
            (sender.link_with_recorded_program_output().unwrap(), sender.playback.trace_digest());
        drop((sender, run));

        let mut receiver = State::from_link(&link, u64::MAX).unwrap();
        assert_eq!((receiver.playback.trace_digest(), receiver.playback.stop_reason()), (digest, None));
        assert!(receiver.warn_if_external_program_missing());

        let branch = receiver.playback.run().with_seed(2);
        let mut branch =
            State::from_link(&branch.to_link(RunPosition::end_of(branch.end), None), u64::MAX).unwrap();
        branch.shown_alerts.warn_of_stopped_program(&branch.playback, &mut branch.toasts);
        assert!(branch.shown_alerts.has_warned_stopped_program);
    }
}
