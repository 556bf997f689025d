//! Actions on what a lesson's step gives the learner to work with.

/// An action on the open lesson's exercise, notes or run.
#[derive(Clone, Debug, PartialEq)]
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

/// A request to give one of a picture's handles a new value. It is repeated in every frame while the user holds the grip.
#[derive(Clone, Debug, PartialEq)]
pub struct HandleDrag {
    pub handle: sim::whiteboard::Handle,
    pub value: i64,
}
