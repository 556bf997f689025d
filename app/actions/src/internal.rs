//! Actions that the released [`Action`](super::Action) has no variant for. It is exhaustive, so new actions belong here.

use std::cell::RefCell;

pub enum InternalAction {
    Debug(super::DebugAction),
    Drag(HandleDrag),
    HistoryEditor(super::HistoryEditorAction),
    Orders(Box<super::orders::OrderAction>),
    Study(StudyAction),
    Test(TestAction),
    Work(WorkAction),
    /// Shows the next stage of the hints about a failing program.
    NextHint,
    /// Opens the smaller rerun that the story describes, at this moment.
    OpenRerun(sim::RunPosition),
    /// Replaces a failure that was opened while it was being shrunk with the result.
    OpenShrunkRun,
    /// Shows the scene of the lesson step or story in place of the workbench.
    OpenScene,
    OpenWorkbench,
    /// Shows the board of moves, and closes the verdict.
    OpenBoard,
    /// Performs the actions of one of a lesson step's controls.
    PressControl(Vec<lessons::format::file::StepAction>),
    /// Says why a control is disabled.
    ExplainControl(String),
}

/// A request to give one of a picture's handles a new value. It is repeated in every frame while the user holds the grip.
#[derive(Clone)]
pub struct HandleDrag {
    pub handle: sim::whiteboard::Handle,
    pub value: i64,
}

impl From<HandleDrag> for InternalAction {
    fn from(drag: HandleDrag) -> Self {
        Self::Drag(drag)
    }
}

/// An action on the learner's work: their program, or what they have done in the open assignment or problem.
pub enum WorkAction {
    /// Shows the clue with this index.
    RevealClue(usize),
    /// Returns to the run that solved the problem.
    ShowSolution,
    /// Sets the name on the submission form.
    SetSubmitter(String),
    /// Returns to the starting run and the starter program. Answers to exercises, clues and the count of attempts stay.
    Restart,
    /// Continues from this saved copy, and keeps the open one as a backup.
    Restore(String),
    /// Starts a stage of the project from the learner's files of the stage before it.
    CarryFilesForward,
    /// Returns the editor to the running program, and keeps its text as a backup.
    DiscardEdits,
    /// Leaves the work that came with a link for the learner's own.
    OpenOwn,
    /// Makes the work that came with a link the learner's own.
    AdoptLinked,
}

/// An action on the open assignment's named tests, each of which is given by its index.
#[derive(Clone, Copy)]
pub enum TestAction {
    /// Runs the tests that have no result for the current program, or else all of them.
    RunAll,
    Run(usize),
    Stop,
    /// Opens the test's failure in the debugger.
    Debug(usize),
}

impl From<super::HistoryEditorAction> for InternalAction {
    fn from(action: super::HistoryEditorAction) -> Self {
        Self::HistoryEditor(action)
    }
}

impl From<TestAction> for InternalAction {
    fn from(action: TestAction) -> Self {
        Self::Test(action)
    }
}

/// An action on the open lesson's exercise, notes or run.
#[derive(Clone, Debug)]
pub enum StudyAction {
    EditAnswer(String),
    CheckAnswer,
    ShowSolution,
    AnotherExercise,
    /// Answers a “be the node” case with the choice at this index.
    Choose(usize),
    /// Opens the run in which that choice does harm.
    OpenHarm,
    OpenNote(String),
    CloseNote,
    /// Opens the run of the proof's block with this index.
    OpenCounterexample(usize),
    /// Returns to the review whose link opened this lesson.
    ReturnToReview,
    /// Returns to the run and the moment that the step's text describes.
    ShowLessonsRun,
    /// Returns to the learner's changes that the lesson has set aside.
    OpenExperiment,
}

/// The actions that panels have requested in this frame. A panel has only a shared reference to the state that holds the queue.
#[derive(Default)]
pub struct ActionQueue(RefCell<Vec<InternalAction>>);

impl ActionQueue {
    pub fn push(&self, action: impl Into<InternalAction>) {
        self.0.borrow_mut().push(action.into());
    }

    pub fn take(&mut self) -> Vec<InternalAction> {
        self.0.take()
    }
}
