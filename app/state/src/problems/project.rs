//! The semester's project: its stages, the learner's progress in them, and the files that one stage takes over from the last.
//!
//! A stage is an assignment. Its title identifies it, as it does the learner's draft.

use std::sync::OnceLock;

use lessons::Assignment;
use lessons::library::project::{STAGES, Stage};
use sim::lab::code::files::{self, FilesError, ProgramFile};

use super::assignment::ActiveAssignment;
use crate::State;
use crate::storage::keys::Key;
use crate::storage::saved_state::SavedState;

pub const PROJECT_SUMMARY: &str = "Build a distributed store in Python, stage by stage: from one server, through Raft, to \
    shards and transactions. Each stage has a handout, starter code and tests.";

const RAFT_MODULE: &str = "raft.py";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StageProgress {
    NotStarted,
    Begun,
    /// The most tests that one version of the program has passed.
    Tested {
        passed: usize,
        total: usize,
    },
    Done,
}

/// The open stage's starter program, with the learner's files from the stage before it.
pub struct CarriedFiles {
    pub from: &'static Stage,
    pub names: Vec<String>,
    pub(super) program: String,
}

/// The stage as an assignment, which is parsed on first use. It is `None` until the web app has downloaded the text.
pub(crate) fn assignment_of(stage: &Stage) -> Option<&'static Assignment> {
    static PARSED: [OnceLock<Assignment>; STAGES.len()] = [const { OnceLock::new() }; STAGES.len()];
    let slot = &PARSED[STAGES.iter().position(|it| it == stage)?];
    slot.get().or_else(|| {
        let assignment = Assignment::parse(&format!("{}.md", stage.name()), &stage.text()?).ok()?;
        Some(slot.get_or_init(|| assignment))
    })
}

pub fn stage_after(stage: &Stage) -> Option<&'static Stage> {
    STAGES.iter().find(|next| next.number == stage.number + 1)
}

fn progress_key(stage: &Stage) -> String {
    format!("stage {}", stage.id)
}

/// Replaces files of `starter` with the learner's `earlier` files of the same names, and returns the names of those that it took.
/// Every stage has a main file, so that file is taken only if the stage `continues` the last. Otherwise a file that the learner
/// added is taken only if the new program imports it.
fn carry_forward(starter: &mut Vec<ProgramFile>, earlier: Vec<ProgramFile>, continues: bool) -> Vec<String> {
    let mut names = Vec::new();
    let mut added = Vec::new();
    for file in earlier.into_iter().filter(|file| !file.is_supplied) {
        let name = file.name.clone();
        match starter.iter().position(|it| it.name == name) {
            Some(index) if starter[index].is_supplied || starter[index] == file => continue,
            Some(0) if !continues => continue,
            None if !continues => {
                added.push(file);
                continue;
            }
            Some(index) => starter[index] = file,
            None => starter.push(file),
        }
        names.push(name);
    }

    let read = |name: &str| Ok(starter.iter().chain(&added).find(|file| file.name == name).cloned());
    let imported = files::follow_imports::<FilesError>(starter[0].clone(), read).unwrap_or_default();
    added.retain(|file| imported.contains(file));
    names.extend(added.iter().map(|file| file.name.clone()));
    starter.extend(added);
    names
}

impl ActiveAssignment {
    /// The stage of the project that this assignment is, if any.
    pub fn stage(&self) -> Option<&'static Stage> {
        STAGES.iter().find(|stage| stage.title == self.definition.title)
    }
}

impl SavedState {
    /// The draft of `student` or, without one, of the ID that was last entered for the stage.
    fn stage_draft(&self, stage: &Stage, student: Option<&str>) -> Option<&str> {
        let student = student.or_else(|| self.text_of(&Key::Student(stage.title.to_owned())));
        self.text_of(&Key::Draft(self.assignment_draft_id(stage.title, student)))
    }

    /// A stage's completed "steps" are its scores, such as `3/7`, so that tabs merge them.
    pub(super) fn record_stage_progress(&mut self, stage: &Stage, passed: usize, total: usize) {
        let progress = self.progress.entry(progress_key(stage)).or_default();
        progress.finished |= passed == total;
        progress.done.insert(format!("{passed}/{total}"));
    }

    pub fn stage_progress(&self, stage: &Stage) -> StageProgress {
        let parse = |score: &String| -> Option<(usize, usize)> {
            let (passed, total) = score.split_once('/')?;
            Some((passed.parse().ok()?, total.parse().ok()?))
        };
        let progress = self.progress.get(&progress_key(stage));
        match progress.and_then(|it| it.done.iter().filter_map(parse).max()) {
            _ if progress.is_some_and(|it| it.finished) => StageProgress::Done,
            Some((passed, total)) => StageProgress::Tested { passed, total },
            None if self.stage_draft(stage, None).is_some() => StageProgress::Begun,
            None => StageProgress::NotStarted,
        }
    }

    /// The first stage that the learner has not finished.
    pub fn next_stage(&self) -> Option<&'static Stage> {
        STAGES.iter().find(|stage| self.stage_progress(stage) != StageProgress::Done)
    }
}

impl State {
    /// What the open stage can take over from the previous one, while the editor still has the starter program.
    pub fn files_to_carry_forward(&self) -> Option<CarriedFiles> {
        let open = self.assignment.as_ref().filter(|open| !open.shows_outside_work())?;
        let stage = open.stage()?;
        let from = STAGES.iter().find(|previous| previous.number + 1 == stage.number)?;
        let starter = open.definition.given.as_ref()?.run.parameters.code()?.text();
        let earlier = self.saved.stage_draft(from, open.scheme.student.as_deref());
        let earlier = earlier.filter(|_| self.edited_program() == starter)?;
        let mut all = files::split(starter);
        let mut earlier = files::split(earlier);
        // A stage with a new main file shares only `raft.py` with the one before it. Another file may just have the same name.
        earlier.retain(|file| {
            stage.continues || file.name == RAFT_MODULE || all.iter().all(|starter| starter.name != file.name)
        });
        let names = carry_forward(&mut all, earlier, stage.continues);
        let program = files::join(&all).ok().filter(|_| !names.is_empty())?;
        Some(CarriedFiles { from, names, program })
    }

    pub(super) fn carry_files_forward(&mut self) {
        let Some(CarriedFiles { program, .. }) = self.files_to_carry_forward() else { return };
        self.load_program(&program);
        self.pause_playback();
        self.overlay = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use actions::Action;
    use actions::WorkAction;

    fn open(state: &mut State, id: &str) -> &'static Stage {
        let stage = lessons::library::project::find(id).unwrap();
        state.apply_action(Action::OpenStage(stage.id));
        assert_eq!(state.assignment.as_ref().and_then(ActiveAssignment::stage), Some(stage));
        stage
    }

    #[test]
    fn only_the_learners_own_files_are_carried_forward() {
        let (own, supplied) = (ProgramFile::new, ProgramFile::supplied);
        let earlier = ["main.py", "shard.py", "log.py", "same.py", "extra.py"].map(|name| own(name, "mine"));
        for (continues, expected) in
            [(false, &["shard.py"][..]), (true, &["main.py", "shard.py", "extra.py"])]
        {
            let mut starter = vec![own("main.py", ""), own("shard.py", ""), own("same.py", "mine")];
            starter.extend([supplied("log.py", ""), own("clerk.py", "")]);
            let earlier = [&earlier[..], &[supplied("clerk.py", "theirs")]].concat();
            assert_eq!(carry_forward(&mut starter, earlier, continues), expected);
            for file in starter.iter().filter(|file| file.name != "same.py") {
                assert_eq!(file.text, if expected.contains(&file.name.as_str()) { "mine" } else { "" });
            }
        }
    }

    #[test]
    fn a_carried_module_brings_the_files_that_it_imports() {
        let own = ProgramFile::new;
        let mut starter = vec![own("main.py", "import raft"), own("raft.py", "")];
        let earlier = vec![
            own("main.py", "import kv"),
            own("raft.py", "import wal"),
            own("wal.py", ""),
            own("kv.py", ""),
        ];
        assert_eq!(carry_forward(&mut starter, earlier, false), ["raft.py", "wal.py"]);
    }

    #[test]
    fn each_stage_keeps_its_draft_and_offers_the_one_before() {
        let mut state = State::at_welcome_screen(SavedState::default());
        let election = open(&mut state, "election");
        let mine = state.edited_program().replace("HEARTBEAT_MS = 100", "HEARTBEAT_MS = 90");
        state.save_program_draft(&mine);
        assert_eq!(state.saved.stage_progress(election), StageProgress::Begun);

        open(&mut state, "log");
        assert_ne!(state.edited_program(), mine);
        assert_eq!(state.files_to_carry_forward().unwrap().names, ["raft.py"]);
        state.apply_work_action(WorkAction::CarryFilesForward);
        assert_eq!(state.program_text(), Some(mine.as_str()));
        assert!(state.files_to_carry_forward().is_none());
        let longer = format!("{mine}# and more\n");
        state.save_program_draft(&longer);

        state.run_frames_until_idle();
        let address = state.remember_url_fragment().unwrap();
        assert_eq!(address, "stage=log");
        let mut reloaded = State::restore(state.to_saved_state());
        reloaded.open_startup_link(&address, true);
        assert_eq!((reloaded.edited_program(), reloaded.page), (longer.as_str(), None));
        open(&mut reloaded, "election");
        assert_eq!(reloaded.edited_program(), mine);
        assert!(reloaded.open_link_or_run_text("#stage=ninth").is_err());
    }

    #[test]
    fn the_best_score_is_kept_and_the_next_stage_is_an_unfinished_one() {
        let (mut saved, first) = (SavedState::default(), &STAGES[0]);
        [2, 10, 9].into_iter().for_each(|passed| saved.record_stage_progress(first, passed, 11));
        assert_eq!(saved.stage_progress(first), StageProgress::Tested { passed: 10, total: 11 });
        assert_eq!(saved.next_stage(), Some(first));
        [11, 0].into_iter().for_each(|passed| saved.record_stage_progress(first, passed, 11));
        assert_eq!(
            (saved.stage_progress(first), saved.next_stage()),
            (StageProgress::Done, Some(&STAGES[1]))
        );
    }
}
