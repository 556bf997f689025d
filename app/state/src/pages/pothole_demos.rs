//! Ready-made demonstrations of classic bugs, three per lab.
//!
//! Each is a run with one pothole turned on, paused where the user has to act, and a hint that says what to do. They are defined
//! in `mistakes.txt`, where a `# do:` line gives the hint as commands.

use std::sync::LazyLock;

use actions::SidePanelTab;
use run::search::failure_search::relevant_potholes;
use run::{ParsedRun, Run};
use sim::lab::Pothole;
use sim::{Command, Lab};

use crate::State;
use crate::downloads::{self, DownloadableText, text_file};

const INJECTED_BUG_DEMOS_FILE: DownloadableText = text_file!("reference/mistakes.txt");

/// A ready-made demonstration of one pothole.
pub struct InjectedBugDemo {
    pub pothole: &'static Pothole,
    /// Tells the user what to do and what to watch.
    pub hint: &'static str,
    /// The commands that a user who follows [`Self::hint`] would issue to trigger the bug.
    pub does: Vec<Command>,
    run_before_user_commands: ParsedRun,
}

impl InjectedBugDemo {
    fn parse(text: &'static str) -> Option<Self> {
        let mut lines = text.lines().filter_map(|line| line.strip_prefix("# "));
        let (hint, does) = (lines.next()?, lines.next()?.strip_prefix("do: ")?);
        let does = does.split("; ").map(sim::command::parse_command).collect::<Result<_, _>>().ok()?;
        let run_before_user_commands = Run::parse(&text[text.find("potholes ")?..], catalog::labs()).ok()?;
        let run = &run_before_user_commands.run;
        let pothole = run
            .lab()
            .potholes()
            .iter()
            .find(|pothole| relevant_potholes::is_pothole_enabled(run, pothole))?;
        Some(Self { pothole, hint, does, run_before_user_commands })
    }

    /// Whether `run` has the same lab, seed, end time and parameters as this demonstration. Commands are not compared, because
    /// the user adds their own.
    pub fn is_demo_run(&self, run: &Run) -> bool {
        let ready = &self.run_before_user_commands.run;
        (run.lab_id(), run.seed, run.end, &run.parameters)
            == (ready.lab_id(), ready.seed, ready.end, &ready.parameters)
    }

    /// Whether `run` has more commands than this demonstration started with, which means that the user has issued one, such as
    /// `crash n1`.
    pub fn has_user_added_command(&self, run: &Run) -> bool {
        run.commands.len() > self.run_before_user_commands.run.commands.len()
    }
}

/// The ready-made runs that demonstrate potholes (planted bugs), for all labs. They are parsed once, because a panel needs them
/// in every frame.
static ALL_DEMOS: LazyLock<Vec<InjectedBugDemo>> = LazyLock::new(|| {
    INJECTED_BUG_DEMOS_FILE.text().split("\n\n").filter_map(InjectedBugDemo::parse).collect()
});

/// Returns the ready-made runs that demonstrate `lab`'s potholes (planted bugs). The web app has none until it has downloaded
/// them.
pub fn demos_for_lab(lab: &dyn Lab) -> Vec<&'static InjectedBugDemo> {
    if !downloads::are_downloaded_texts_ready() {
        return Vec::new();
    }
    let id = lab.about().id;
    ALL_DEMOS.iter().filter(|demo| demo.run_before_user_commands.run.lab_id() == id).collect()
}

impl State {
    /// Opens the lab's demonstration with this index, paused where the user has to act.
    pub(crate) fn open_injected_bug_demo(&mut self, index: usize) {
        let Some(demo) = demos_for_lab(self.lab()).into_iter().nth(index) else { return };
        self.show_opened_run(demo.run_before_user_commands.clone());
        self.show_tab(SidePanelTab::ViolationSearch);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved_state::SavedState;
    use actions::Action;
    use run::search::failure_search::{SearchGoal, run_until_violation};
    use run::{PlaybackProgress, ViolationCause};

    #[test]
    fn each_lab_has_three_demonstrations_whose_hints_cause_a_violation() {
        let written = INJECTED_BUG_DEMOS_FILE.text().split("\n\n").count() - 1;
        assert_eq!(
            catalog::LABS.iter().map(|lab| demos_for_lab(*lab).len()).sum::<usize>(),
            written,
            "all can be read"
        );
        for lab in catalog::LABS {
            let id = lab.about().id;
            assert_eq!(
                demos_for_lab(*lab).len(),
                3,
                "{id}: write three into app/state/reference/mistakes.txt"
            );
            for mistake in demos_for_lab(*lab) {
                assert!(mistake.hint.ends_with(['.', '?']), "{}", mistake.hint);
            }
        }
        for lab in testkit::every_nth_unless_deep(catalog::LABS, 6) {
            let id = lab.about().id;
            let mut state = State::at_welcome_screen(SavedState::default());
            state.apply_action(Action::OpenLab(id));
            for (at, mistake) in demos_for_lab(*lab).iter().enumerate() {
                state.apply_action(Action::Search(actions::ViolationSearchAction::Ready(at)));
                while state.playback.advance_seek_and_checks(1_000_000) != PlaybackProgress::Done {}
                assert!(
                    mistake.is_demo_run(state.playback.run())
                        && !mistake.has_user_added_command(state.playback.run())
                );
                let (before, _) = run_until_violation(state.playback.run(), SearchGoal::AnyViolation);
                assert!(
                    before.is_none(),
                    "{id}, {}: it breaks without a hand: {before:?}",
                    mistake.pothole.id
                );
                mistake.does.iter().for_each(|command| state.apply_action(Action::Do(command.clone())));
                assert!(
                    mistake.has_user_added_command(state.playback.run()),
                    "{id}, {}: nothing is done",
                    mistake.pothole.id
                );
                let (broken, _) = run_until_violation(state.playback.run(), SearchGoal::AnyViolation);
                let broken = broken.unwrap_or_else(|| panic!("{id}, {}: nothing breaks", mistake.pothole.id));
                assert!(matches!(broken.blame, ViolationCause::Pothole { .. }), "{:?}", broken.blame);
            }
        }
    }
}
