//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (assignment) => { sim::renamed! {
        struct Given => AssignmentStartingRun;
        use alike => similarity;
        use ASKS => ASSIGNMENT_REQUIREMENT_KEYS;
        use Judging => Grader;
        use Mark => Grade;
        use faults_of => fault_count;
        struct Solution => ReferenceSolution;
        impl Assignment {
            fn of_words(task: &str, goal: &str, max_faults: Option<u32>, run: Option<&Run>) -> Result<Self, String> => from_legacy_link_fields;
            fn write(run: &Run, task: &str, goal: &str, max_faults: Option<u32>) -> String => generate_assignment_file_text;
            fn asks(&self) -> Vec<String> => describe_requirements;
        }
    } };
    (assignment::grading) => { sim::renamed! {
        impl Grader { fn mark(&self) -> &Grade => grade; fn judge(self) -> Grade => grade_to_completion; }
        impl Assignment {
            fn seems_done(&self, playback: &run::Playback) -> bool => appears_to_meet_requirements;
            fn check_goal(&self) -> Result<(), String> => check_not_already_solved;
            fn mark_of_the_solution(&self) -> Option<Grade> => grade_solution;
        }
    } };
    (assignment::similarity) => { sim::renamed! {
        struct Substance => SubmissionFingerprint;
        struct Alike => SubmissionSimilarity;
        impl SubmissionFingerprint {
            fn of(assignment: &Assignment, submitted: &Run) -> Self => new;
            fn like(&self, earlier: &Self, submission_count: usize) -> Option<SubmissionSimilarity> => similarity_to;
        }
    } };
    (check) => { sim::renamed! {
        struct Checked => LessonCheckReport;
        struct Wrong => LessonProblem;
        fn check(lesson: impl Into<LessonHandle>) -> LessonCheckReport => check_lesson;
        fn names(lesson: &Lesson) -> Vec<LessonProblem> => check_referenced_names;
        impl LessonCheckReport { fn holds(&self) -> bool => has_passed; }
    } };
    (condition) => { sim::renamed! {
        use Scope => ConditionEventWindow;
        use Seen => ObservedProtocolNames;
        use seen => collect_names_from_sample_runs;
        use BadCondition => ConditionSyntaxError;
        use Value => ConditionValue;
        impl Condition {
            fn value(&self, playback: &Playback, scope: ConditionEventWindow) -> ConditionValue => evaluate;
            fn check(&self, run: Option<&Run>) -> Result<(), String> => validate_as_boolean;
            fn check_value(&self, run: Option<&Run>) -> Result<(), String> => validate_as_value_expression;
        }
    } };
    (condition::value) => { sim::renamed! { impl ConditionValue { Nothing => Missing; fn truth(&self) -> bool => is_truthy; } } };
    (crate) => { sim::renamed! {
        fn of_path(path: &str) -> Vec<&'static Lesson> => lessons_on_learning_path;
        use packed => link_encoding;
        use text => text_decoding;
        use write => draft;
        use BadLesson => LessonFileError;
        use Choice => AnswerChoice;
        use Prediction => PredictionQuestion;
        use Step => LessonStep;
        use Folder => LessonFolder;
        use Form => CourseFileKind;
        use Held => LessonHandle;
        use meant => closest_match;
        use unknown => unknown_word_message;
        use Phase => StepPhase;
        use Session => LessonSession;
        use Signal => StepPhaseChange;
    } };
    (draft) => { sim::renamed! {
        fn unwritten(text: &str) -> Vec<(usize, &'static str)> => remaining_placeholders;
        fn lesson(run: &Run, file_name: &str) -> Result<String, String> => draft_lesson;
    } };
    (file) => { sim::renamed! {
        const WORDS_LIMIT: usize => MAX_PROSE_WORDS_PER_STEP;
        const SIZE_LIMIT: usize => MAX_LESSON_FILE_BYTES;
        const PARTS: &[&str] => REVEALABLE_UI_ELEMENTS;
        struct Step => LessonStep;
        struct Lines => StepInstructionLineNumbers;
        struct Prediction => PredictionQuestion;
        struct Choice => AnswerChoice;
        use Action => StepAction;
        struct BadLesson => LessonFileError;
        impl HintKind { Offer => OfferSolution; }
        impl Lesson { fn step(&self, id: &str) -> Option<usize> => step_index; }
    } };
    (folder) => { sim::renamed! {
        const LIST: &str => COURSE_FILE_NAME;
        const MOST_FILES: usize => MAX_COURSE_LESSONS;
        const LONGEST: usize => MAX_COURSE_BYTES;
        use Form => CourseFileKind;
        fn is_beside(name: &str) -> bool => is_sibling_markdown_name;
        struct File => LessonFile;
        struct Folder => LessonFolder;
        struct List => CourseManifest;
        impl CourseFileKind { fn of(name: &str, text: &str) -> Option<CourseFileKind> => detect; }
        impl LessonFile { fn lesson(&self) -> Result<Lesson, LessonFileError> => parse; }
        impl LessonFolder {
            fn alone(name: &str, text: &str) -> LessonFolder => from_single_lesson;
            fn course(folder_name: &str, files: &[(String, String)]) -> Result<LessonFolder, LessonFileError> => from_course_files;
            fn file(&self, name: &str) -> Option<&LessonFile> => find_file;
            fn after(&self, name: &str) -> Option<&LessonFile> => file_after;
        }
        impl CourseManifest { fn read(text: &str) -> Result<CourseManifest, LessonFileError> => parse; }
    } };
    (lecture) => { sim::renamed! { fn of(lesson: impl Into<LessonHandle>) -> Result<Lecture, String> => build_lecture; } };
    (link_encoding) => { sim::renamed! {
        fn pack(text: &str) -> String => encode_text_for_url;
        fn unpack(encoded: &str) -> Result<String, String> => decode_text_from_url;
    } };
    (prose) => { sim::renamed! {
        use Piece => ProseSpan;
        use Shown => RenderedProseSpan;
        impl Paragraph {
            fn words(&self) -> usize => word_count;
            fn plain(&self) -> String => plain_text;
            fn shown(&self, playback: &Playback, scope: ConditionEventWindow) -> Vec<RenderedProseSpan> => render;
            fn values(&self) -> impl Iterator<Item = (&str, &Condition)> => embedded_expressions;
        }
    } };
    (session) => { sim::renamed! {
        use Phase => StepPhase;
        use Signal => StepPhaseChange;
        use Answer => LearnerAnswer;
        struct Reply => AnswerFeedback;
        struct Session => LessonSession;
        struct Stuck => SolutionReplayError;
        fn run_of(lesson: &Lesson) -> Result<Run, String> => starting_run;
        impl StepPhase {
            Playing => AutoPlaying;
            Predicting => AwaitingPrediction;
            Acting => AwaitingLearnerAction;
        }
        impl StepPhaseChange { Ask => AwaitingLearner; Done => StepDone; }
        impl LearnerAnswer { Unknown => NotSure; }
        impl LessonSession {
            fn finished(&self) -> bool => is_finished;
            fn asks(&self) -> bool => is_awaiting_prediction;
            fn shows(&self, element: &str) -> bool => is_ui_element_visible;
            fn panels(&self) -> Vec<&str> => ui_elements_revealed_so_far;
            fn press(&mut self, playback: &mut Playback) => queue_solution;
            fn is_untouched(&self, playback: &Playback) -> bool => is_run_unchanged_this_step;
            fn is_doing(&self) -> bool => is_solution_playback_in_progress;
            fn wants_search(&self) -> bool => is_waiting_for_program_tests;
            fn observe(&mut self, playback: &Playback) -> Option<StepPhaseChange> => update_phase;
            fn answer(&mut self, answer: LearnerAnswer) => record_answer;
            fn answered(&self) -> Option<LearnerAnswer> => current_answer;
            fn reply(&self, playback: &Playback) -> Option<AnswerFeedback> => answer_feedback;
            fn next(&mut self, playback: &mut Playback) -> Result<bool, SolutionReplayError> => advance_to_next_step;
            fn back(&mut self, playback: &mut Playback) -> bool => try_return_to_previous_step;
            fn take_back(&mut self, playback: &mut Playback) => restart_step;
            fn hints(&self, idle_time: Span) -> impl Iterator<Item = &HintKind> => due_hints;
            fn prose(&self, playback: &Playback) -> Vec<Vec<RenderedProseSpan>> => render_intro;
            fn then(&self, playback: &Playback) -> Vec<Vec<RenderedProseSpan>> => render_closing_text;
            fn waiting_for(&self) -> Option<&str> => current_step_status_message;
            fn do_it(&mut self, playback: &mut Playback) -> Result<(), SolutionReplayError> => apply_recorded_step_solution;
            fn skip(&mut self, playback: &mut Playback) => skip_step;
            fn play_up(&mut self, playback: &mut Playback) -> Result<(), SolutionReplayError> => play_until_learner_must_act;
            fn back_to(&mut self, step_id: &str, playback: &mut Playback) -> Result<(), SolutionReplayError> => rewind_to_step;
            fn advance(&mut self, playback: &mut Playback, until: Time) -> Option<StepPhaseChange> => play_until_phase_change;
        }
    } };
    (text_decoding) => { sim::renamed! { fn read(bytes: &[u8]) -> Result<String, String> => decode_text_file; } };
}

pub(crate) use aliases;
