//! Saves the learner's choices in each assignment and problem, and resumes from them.
//!
//! Choices are JSON in [`SavedState::programs`], written only when they change, so an idle tab never conflicts with a busy one. Results are
//! recomputed from them. A pass is not, because a program's tests take minutes: it holds while the run and the assignment match a
//! [`Fact::Pass`], and is graded again otherwise.

use actions::WorkAction;
use lessons::Assignment;
use lessons::assignment::format::variants::{normalize_id, personalize};
use run::{ParsedRun, Playback, Run};
use serde::{Deserialize, Serialize};
use sim::RunPosition;
use sim::kit::pluralize;

use super::assignment::ActiveAssignment;
use super::choices::{Choices, WorkTracker};
use super::record::{Fact, digest};
use crate::State;
use crate::storage::keys::{CopyKind, Key};
use crate::storage::saved_state::SavedState;

const MAX_UNDOABLE_COMMANDS: usize = 20;

#[derive(Serialize, Deserialize)]
struct Work {
    /// A digest of the starting run that the learner's run extends.
    start: String,
    /// The playback position at the last change.
    shown: RunPosition,
    choices: Choices,
    /// The ID of the teacher's key when the answers were given. Under another key, they are answers to other questions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    key_id: Option<String>,
}

/// A copy of the learner's work that differs from the open one.
pub struct OtherCopy<'a> {
    pub text: &'a str,
    pub summary: String,
}

fn student_key(assignment: &Assignment) -> Key {
    Key::Student(assignment.title.clone())
}

impl ActiveAssignment {
    /// Identifies this student's work on this assignment, even after its text has been corrected.
    pub fn work_name(&self) -> String {
        let title = &self.definition().title;
        match &self.scheme.student {
            Some(student) => format!("{title} by {}", normalize_id(student)),
            None => title.clone(),
        }
    }

    pub(crate) fn work_key(&self) -> Key {
        Key::Work(self.work_name())
    }

    fn starting_run(&self) -> Option<&Run> {
        self.definition().given.as_ref().map(|given| &given.run)
    }

    /// Leaves out the lab's revision, so that work outlives a new one.
    fn start_digest(&self) -> String {
        digest(&self.starting_run().map(|run| {
            let commands = run.commands.iter().zip(run.original_commands());
            let commands = Vec::from_iter(commands.map(|(timed, text)| format!("{} {text}", timed.at)));
            (run.lab_id(), run.seed, run.original_assignments(), commands)
        }))
    }

    fn key_id(&self) -> Option<String> {
        self.scheme.variants.key_id.map(|id| id.to_string())
    }

    /// The link parameter that opens this student's copy without their answers.
    pub(crate) fn unanswered_link_param(&self) -> String {
        match &self.scheme.student {
            Some(student) => self.link_param_for(student, &[]),
            None => self.link_params().trim_start_matches('&').to_owned(),
        }
    }

    /// The student's copy of the assignment, with their exercise answers removed.
    pub(super) fn unanswered_text(&self) -> String {
        let text = &self.definition.text;
        self.scheme.student.as_ref().map_or_else(|| text.clone(), |student| personalize(text, student, &[]))
    }

    /// The subject of the [`Fact::Pass`] for `run`.
    fn pass_subject(&self, run: &Run) -> String {
        self.unanswered_link_param() + run.identity().as_str()
    }

    pub(super) fn choices(&self, run: &Run) -> Choices {
        let is_own_run = self.attempt.is_none() && Some(run) != self.starting_run();
        let is_answered = self.scheme.answers.iter().any(|answer| !answer.is_empty());
        let attempt = self.attempt.as_ref().zip(self.starting_run());
        Choices {
            run: is_own_run.then(|| run.to_text(None, None)),
            attempt: attempt.map(|(attempt, start)| attempt.choices(start, &self.scheme)).unwrap_or_default(),
            passed: self.passed_run().map(|(run, shown)| run.to_text(Some(shown), None)),
            is_repeat: self.is_repeat,
            answers: if is_answered { self.scheme.answers.clone() } else { Vec::new() },
            submitter: self.submitter.clone(),
        }
    }

    fn mark_unchanged(&mut self, run: &Run) {
        self.work.seen = Some((run.clone(), self.choices(run)));
    }

    /// Whether it continues work that is saved on this device.
    pub(crate) fn continues_saved_work(&self) -> bool {
        self.work.base.is_some()
    }

    /// Whether the assignment was solved with other commands than those of `run`.
    pub fn is_solved_by_other_run(&self, run: &Run) -> bool {
        self.passed_run().is_some_and(|(passed, _)| passed.commands != run.commands)
    }

    /// Whether starting again would change the run or the design.
    pub fn can_restart(&self) -> bool {
        let is_begun = |it: &Choices| it.run.is_some() || it.attempt.is_begun();
        self.starting_run().is_some()
            && !self.work.is_linked
            && self.work.seen.as_ref().is_some_and(|(_, it)| is_begun(it))
    }

    fn parse_run(&self, text: Option<&str>) -> Option<ParsedRun> {
        let parsed = Run::parse(text?, catalog::labs()).ok()?;
        self.starting_run().is_none_or(|start| start.has_same_lab(&parsed.run)).then_some(parsed)
    }

    /// Whether the assignment came with a run or answers that `saved` does not have, as a submission does.
    pub(super) fn contradicts(&self, run: &Run, saved: &Choices) -> bool {
        let own = self.choices(run);
        // A run from one of a brief's tests is not a design.
        let is_design = self.attempt.as_ref().is_some_and(|attempt| attempt.design == *run);
        own.run.is_some() && self.parse_run(saved.run.as_deref()).is_none_or(|it| it.run != *run)
            || is_design && own.attempt.design.is_some() && own.attempt.design != saved.attempt.design
            || own
                .answers
                .iter()
                .enumerate()
                .any(|(at, it)| it != saved.answers.get(at).map_or("", String::as_str))
    }

    /// Applies the parts of `work` that still fit to this newly started assignment. Returns the run to show, if it has one.
    fn load(&mut self, work: Work, saved: &SavedState) -> Option<ParsedRun> {
        let Work { start, shown, choices, key_id } = work;
        let answered = self.scheme.student.as_ref().filter(|_| key_id == self.key_id()).and_then(|student| {
            let answers = &choices.answers[..choices.answers.len().min(self.exercises.len())];
            Assignment::parse("assignment.md", &personalize(&self.definition.text, student, answers)).ok()
        });
        if let Some(answered) = answered {
            (self.scheme, self.definition) = (answered.scheme(), answered);
        }
        self.submitter = choices.submitter;
        if let Some(attempt) = &mut self.attempt {
            attempt.restore(&choices.attempt, &self.definition, &self.scheme);
        }
        let mut run = self.parse_run(choices.run.as_deref()).map(|it| ParsedRun { shown, ..it });
        if let Some(passed) = self.parse_run(choices.passed.as_deref()) {
            if saved.has_fact(&self.work_name(), Fact::Pass, &self.pass_subject(&passed.run)) {
                self.pass(passed.run, passed.shown, saved);
                self.is_repeat = choices.is_repeat;
            } else {
                run = Some(passed);
            }
        }
        match &self.attempt {
            // An incident's settings are part of its answer.
            Some(attempt) if attempt.investigation.is_some() => None,
            Some(attempt) => Some(ParsedRun {
                run: attempt.design.clone(),
                shown: RunPosition::START,
                digest: None,
                warning: None,
            }),
            None => run.filter(|_| start == self.start_digest()),
        }
    }

    fn summarize(&self, choices: &Choices) -> String {
        let [latest, passed] = [&choices.run, &choices.passed].map(|text| self.parse_run(text.as_deref()));
        let commands = passed.or(latest).map_or(0, |it| self.command_count(&it.run));
        let answers = choices.answers.iter().filter(|answer| !answer.is_empty()).count();
        let mut parts = vec![if choices.passed.is_some() { "solved" } else { "unfinished" }.to_owned()];
        parts.extend((commands > 0).then(|| pluralize(commands as u64, "command")));
        parts.extend((answers > 0).then(|| pluralize(answers as u64, "answer")));
        parts.join(", ")
    }
}

impl SavedState {
    fn work_text(&self, open: &ActiveAssignment) -> Option<&str> {
        self.text_of(&open.work_key())
    }

    /// The learner's saved choices in this assignment.
    pub(super) fn choices(&self, open: &ActiveAssignment) -> Choices {
        let work = self.work_text(open).and_then(|text| serde_json::from_str::<Work>(text).ok());
        work.map(|work| work.choices).unwrap_or_default()
    }

    /// The saved work, if `open` does not continue it: another tab has changed it, or `open` came from a link.
    fn unseen_work_text(&self, open: &ActiveAssignment) -> Option<&str> {
        self.work_text(open).filter(|text| Some(*text) != open.work.base.as_deref())
    }

    pub(super) fn store_work(&mut self, open: &mut ActiveAssignment, run: &Run, shown: RunPosition) {
        let work =
            Work { start: open.start_digest(), shown, choices: open.choices(run), key_id: open.key_id() };
        let Ok(text) = serde_json::to_string(&work) else { return };
        if let Some(unseen) = self.unseen_work_text(open).map(str::to_owned) {
            self.keep_copy(CopyKind::Conflict, &open.work_key(), &unseen);
        }
        self.store_text(&open.work_key(), text.clone());
        open.work =
            WorkTracker { base: Some(text), seen: Some((run.clone(), work.choices)), is_linked: false };
    }

    /// The copies that the learner can restore in place of `open`, newest first.
    pub fn other_copies(&self, open: &ActiveAssignment) -> Vec<OtherCopy<'_>> {
        let (mut copies, mut listed) = (Vec::new(), vec![Choices::default()]);
        for text in self.unseen_work_text(open).into_iter().chain(self.backups_of(&open.work_key())) {
            if let Ok(Work { start, choices, .. }) = serde_json::from_str::<Work>(text)
                && start == open.start_digest()
                && !listed.contains(&choices)
                && open.work.seen.as_ref().is_none_or(|(_, own)| *own != choices)
            {
                copies.push(OtherCopy { text, summary: open.summarize(&choices) });
                listed.push(choices);
            }
        }
        copies
    }

    /// The ID that was last entered for `assignment`.
    pub fn last_student(&self, assignment: &Assignment) -> Option<&str> {
        self.text_of(&student_key(assignment))
    }

    pub(super) fn remember_student(&mut self, open: &ActiveAssignment) {
        if let Some(student) = &open.scheme.student
            && self.last_student(open.definition()) != Some(student.as_str())
        {
            self.settle_draft_owner(&open.definition().title);
            self.store_text(&student_key(open.definition()), student.clone());
        }
    }
}

impl State {
    /// Continues the saved work on the assignment that has just been opened, unless it came with other work.
    pub(crate) fn resume_work(&mut self) {
        let Some(open) = self.assignment.as_mut().filter(|open| open.work.seen.is_none()) else { return };
        open.work.is_linked = self.linked_work.as_ref().is_some_and(|linked| linked.is_assignment);

        let (saved, playback) = (&self.saved, &mut self.playback);
        run::on_demand::call(|| {
            if !open.work.is_linked
                && let Some(text) = saved.work_text(open)
                && let Ok(work) = serde_json::from_str::<Work>(text)
                && !open.contradicts(playback.run(), &work.choices)
            {
                let is_same_task = work.start == open.start_digest() && work.key_id == open.key_id();
                open.work.base = is_same_task.then(|| text.to_owned());
                let latest = open.parse_run(work.choices.run.as_deref());
                if let Some(run) = open.load(work, saved) {
                    // If an earlier pass is shown instead of the latest run, that run becomes a copy.
                    open.work.base.take_if(|_| latest.is_some_and(|it| it.run != run.run));
                    show_run(playback, run, open);
                }
            }
            open.mark_unchanged(playback.run());
        });
    }

    /// Saves the restored run and answers as work, if there is none. Earlier releases saved only the open assignment.
    pub(crate) fn migrate_restored_work(&mut self) {
        let shown = self.position_after_pending_seek();
        if let Some(open) = &mut self.assignment
            && !open.work.is_linked
            && open.work.seen.as_ref().is_some_and(|(_, choices)| *choices != Choices::default())
            && self.saved.work_text(open).is_none()
        {
            run::on_demand::call(|| self.saved.store_work(open, self.playback.run(), shown));
        }
    }

    /// Saves the work on the open assignment if it has changed.
    pub(crate) fn save_work(&mut self) {
        let shown = self.position_after_pending_seek();
        let Some(open) =
            self.assignment.as_mut().filter(|open| !open.needs_student() && !open.work.is_linked)
        else {
            return;
        };
        let (saved, run) = (&mut self.saved, self.playback.run());
        run::on_demand::call(|| {
            if let Some(failure) = open.attempt.as_mut().and_then(|attempt| attempt.new_failure.take()) {
                saved.record_fact(&open.work_name(), Fact::Failure, &failure);
            }
            match open.work.seen.as_ref().map(|(_, seen)| *seen != open.choices(run)) {
                Some(true) => saved.store_work(open, run, shown),
                _ => open.mark_unchanged(run),
            }
        });
    }

    /// Saves what changes without an action: a search replaces the run, and a test fails.
    pub(super) fn save_work_after_frame(&mut self) {
        if let Some(open) = self.assignment.as_ref().filter(|open| !open.work.is_linked)
            && (open.work.seen.as_ref().is_none_or(|(run, _)| run != self.playback.run())
                || open.attempt.as_ref().is_some_and(|attempt| attempt.new_failure.is_some()))
        {
            self.save_work();
        }
    }

    pub(super) fn save_pass(&mut self) {
        let Some(open) = self.assignment.as_mut().filter(|open| !open.work.is_linked) else { return };
        if open.work.base.is_none() && !open.scheme.practice.is_problem() {
            // The run passed as it was opened, so the learner has done no work.
            open.work.seen = None;
        } else if let Some((run, _)) = open.passed_run() {
            self.saved.record_fact(&open.work_name(), Fact::Pass, &open.pass_subject(run));
        }
        self.save_work();
    }

    /// Whether the saved work on the open assignment is newer than what it shows.
    pub(crate) fn has_unseen_work(&self) -> bool {
        self.assignment
            .as_ref()
            .is_some_and(|open| !open.work.is_linked && self.saved.unseen_work_text(open).is_some())
    }

    /// Whether the learner can start the open assignment again, because they have changed its run or its program.
    pub fn can_restart_work(&self) -> bool {
        self.assignment.as_ref().is_some_and(|open| {
            open.can_restart()
                || open.starting_run().is_some()
                    && !open.work.is_linked
                    && self.editor_text() != self.starter_program()
        })
    }

    pub(crate) fn apply_work_action(&mut self, action: WorkAction) {
        match (action, &mut self.assignment) {
            (WorkAction::DiscardEdits, _) => self.discard_edits(),
            (WorkAction::OpenOwn, _) => self.open_own_work(),
            (WorkAction::AdoptLinked, _) => self.adopt_linked_work(),
            (_, None) => {}
            (WorkAction::RevealClue(index), Some(open)) => {
                self.saved.record_fact(&open.work_name(), Fact::Clue, &index.to_string())
            }
            (WorkAction::ShowSolution, Some(open)) => {
                let Some((run, shown)) = open.passed_run() else { return };
                self.playback.open_on_new_branch(run.clone(), shown, "your solution");
            }
            (WorkAction::SetSubmitter(name), Some(open)) => open.submitter = name,
            // The other actions replace the learner's own work.
            (_, Some(open)) if open.work.is_linked => {}
            (WorkAction::CarryFilesForward, _) => self.carry_files_forward(),
            (WorkAction::Restart, Some(open)) => {
                if let Some(text) = &open.work.base {
                    self.saved.keep_copy(CopyKind::Backup, &open.work_key(), text);
                }
                let mut new = ActiveAssignment::new(open.definition().clone());
                (new.submitter, new.work.base) = (open.submitter.clone(), open.work.base.clone());
                let is_edited = self.editor_text() != self.starter_program();
                self.replace_work(new, None);
                if is_edited {
                    self.toasts.show_message("Your program is in the editor's menu, as an earlier draft");
                }
            }
            (WorkAction::Restore(text), Some(open)) => {
                let Ok(work) = serde_json::from_str::<Work>(&text) else { return };
                // Storing each copy in turn backs up the one before it.
                self.saved.store_work(open, self.playback.run(), self.playback.shown_moment());
                let mut new = ActiveAssignment::new(open.definition().clone());
                let mut run = new.load(work, &self.saved);
                // A copy is called solved after the program that passed, which the learner may have replaced since.
                if let Some((passed, shown)) = new.passed_run().filter(|_| new.attempt.is_none())
                    && run.as_ref().and_then(|latest| latest.run.parameters.code())
                        != passed.parameters.code()
                {
                    run = Some(ParsedRun { run: passed.clone(), shown, digest: None, warning: None });
                }
                self.replace_work(new, run);
                self.show_assignment_task();
            }
        }
        self.save_work();
    }

    /// Replaces the run, the choices and the draft.
    fn replace_work(&mut self, mut new: ActiveAssignment, run: Option<ParsedRun>) {
        self.show_starting_run(&new);
        if let Some(run) = run {
            show_run(&mut self.playback, run, &new);
        }
        let shown = self.position_after_pending_seek();
        self.saved.store_work(&mut new, self.playback.run(), shown);
        self.assignment = Some(new);
        self.reset_draft();
    }
}

/// Opens the learner's run, and adds their last commands one by one so that Undo can take them back. If the run is open already, it
/// keeps its playback position.
fn show_run(playback: &mut Playback, mut opened: ParsedRun, open: &ActiveAssignment) {
    let is_open = opened.run == *playback.run();
    let shown = if is_open {
        playback.seek_target().unwrap_or(playback.shown_moment())
    } else {
        opened.shown.min(RunPosition::end_of(opened.run.end))
    };
    let mut undone = Vec::new();
    while undone.len() < MAX_UNDOABLE_COMMANDS
        && let Some(start) = open.starting_run()
        && let Some(last) = opened.run.commands.iter().rposition(|it| !start.commands.contains(it))
    {
        let mut commands = opened.run.commands.clone();
        undone.push(commands.clone());
        commands.remove(last);
        opened.run.set_commands_keeping_length(commands);
    }
    if !is_open || !undone.is_empty() {
        *playback = Playback::open(opened);
        undone.into_iter().rev().for_each(|commands| playback.set_commands(commands));
        playback.seek(shown);
    }
}

#[cfg(test)]
mod tests;
