//! What the window shows and has saved at one moment, as plain data for the rules to judge.

use egui_kittest::kittest::NodeT;
use lessons::format::prose::RenderedProseSpan;
use run::pictures::scene::Figure;

use super::action::notes_in;
use super::browser::Browser;
use super::*;

/// A shorter piece of an explanation could be on screen by chance.
const MIN_DISTINCTIVE_CHARS: usize = 20;
const PASS_HEADINGS: [&str; 2] = ["No violation found", "No violation of that guarantee found"];

#[derive(Clone)]
pub struct Sight {
    pub view: View,
    /// The names of the enabled controls.
    pub controls: Vec<String>,
    pub step: Option<Step>,
    /// The commands that the open assignment schedules.
    pub scheduled: Vec<sim::TimedCommand>,
    /// The notes in the editor, if it is on screen.
    pub editor_notes: Option<Vec<usize>>,
    /// The notes in the learner's own work on the open task.
    pub draft_notes: Vec<usize>,
    /// The notes in everything that is saved.
    pub saved_notes: Vec<usize>,
    /// The latest search of the open lab.
    pub search: Option<Search>,
    /// Whether a side-by-side comparison is open, and if so, whether its other run violates a guarantee.
    pub does_comparison_fail: Option<bool>,
}

/// What a link or a reload has to bring back.
#[derive(Clone, Debug, PartialEq)]
pub struct View {
    /// Whether a page, such as the list of labs, covers the run.
    pub is_covered: bool,
    /// Whether the page of a design brief or an incident is shown. Their addresses lead there, and not to a run from their tests.
    pub is_problem_page: bool,
    /// The lesson's step. A link opens a step at its start, so the fields below then do not apply.
    pub step: Option<String>,
    pub run: Run,
    pub moment: RunPosition,
    pub selection: Selection,
    /// The figures of the scene, or `None` in the workbench.
    pub figures: Option<Vec<Figure>>,
    /// The workbench's view beside the cluster.
    pub tab: Option<&'static str>,
    /// The options of the link that “Copy link” gives, which name every other part of the view.
    pub options: String,
}

#[derive(Clone)]
pub struct Step {
    pub lesson: lessons::LessonHandle,
    pub index: usize,
    pub phase: StepPhase,
    pub start: Run,
    /// Whether the run has stopped for good, while the step is still waiting for it.
    pub is_stuck: bool,
    /// The explanation, if it is on screen.
    pub explanation: Option<Explanation>,
    pub is_every_step_done: bool,
    pub is_lesson_finished: bool,
}

/// What a finished step says about its run.
#[derive(Clone, Debug, PartialEq)]
pub struct Explanation {
    pub correct_choice: Option<usize>,
    pub closing_text: Vec<Vec<RenderedProseSpan>>,
}

#[derive(Clone)]
pub struct Search {
    /// The run to which it adds faults.
    pub base: Run,
    /// Whether the window presents it as a pass.
    pub is_shown_as_pass: bool,
    pub covers_every_guarantee: bool,
}

impl Explanation {
    pub fn of(lesson: &ActiveLesson, playback: &Playback) -> Self {
        let session = lesson.session();
        Self {
            correct_choice: session.correct_choice(playback),
            closing_text: session.render_closing_text(playback),
        }
    }

    fn is_in(&self, screen_text: &str) -> bool {
        self.closing_text.iter().flatten().any(|span| match span {
            RenderedProseSpan::Plain(text) => {
                text.len() >= MIN_DISTINCTIVE_CHARS && screen_text.contains(text.trim())
            }
            _ => false,
        })
    }
}

impl View {
    pub fn of(browser: &Browser) -> Self {
        let state = browser.state();
        let is_scene = browser.window.state().scene_rect().is_some();
        Self {
            is_covered: state.page.is_some() || state.is_welcome_screen(),
            is_problem_page: state.is_problem_page_shown(),
            step: state.lesson.as_ref().map(ActiveLesson::step_permalink_id),
            run: state.playback.run().clone(),
            moment: state.playback.shown_moment(),
            selection: state.selection.clone(),
            figures: state.scene().filter(|_| is_scene).map(|scene| scene.figures.clone()),
            tab: (!is_scene).then(|| state.active_view_id()),
            options: state
                .share_link()
                .split_once('&')
                .map(|(_, options)| options.to_owned())
                .unwrap_or_default(),
        }
    }
}

impl Sight {
    pub fn of(browser: &Browser) -> Self {
        let state = browser.state();
        let screen_text = screen_text(browser);

        let given = state.assignment.as_ref().and_then(|open| open.definition().given.as_ref());
        let search = state.search.latest_search().map(|search| Search {
            base: search.base_run().clone(),
            is_shown_as_pass: PASS_HEADINGS.iter().any(|heading| screen_text.contains(heading)),
            covers_every_guarantee: search.goal() == run::search::failure_search::SearchGoal::AnyViolation,
        });
        let saved_texts = state.saved.programs.values().map(|saved| saved.run.as_str());

        Self {
            view: View::of(browser),
            controls: browser.controls().into_iter().map(|(control, _)| control.name).collect(),
            step: state.lesson.as_ref().and_then(|lesson| Step::of(lesson, state, &screen_text)),
            scheduled: given.map(|given| given.run.commands.clone()).unwrap_or_default(),
            editor_notes: browser.editor().and_then(|editor| editor.value()).map(|text| notes_in(&text)),
            draft_notes: notes_in(state.saved_program_draft().unwrap_or_default()),
            saved_notes: saved_texts.flat_map(notes_in).collect(),
            search,
            does_comparison_fail: state.beside.as_ref().map(|it| it.compared_run_playback().has_violation()),
        }
    }
}

impl Step {
    fn of(open: &ActiveLesson, state: &State, screen_text: &str) -> Option<Self> {
        let progress = state.saved.progress.get(open.lesson_id());
        let is_done = |step: &lessons::LessonStep| progress.is_some_and(|it| it.done.contains(&step.id));
        let is_waiting = matches!(open.phase(), StepPhase::AutoPlaying | StepPhase::AwaitingLearnerAction);

        // A challenge waits for its trials, and a step's button rewinds the run first.
        let is_challenge = open.session().base_run_for_testing_program(state.playback.run()).is_some();
        let has_button = open.main(&state.saved).is_some_and(|button| button.ready);
        let has_goal_in_run = open.current_step().until.is_some() && !is_challenge && !has_button;
        let explanation = (open.phase() == StepPhase::Done).then(|| Explanation::of(open, &state.playback));

        Some(Self {
            lesson: open.lesson().clone().into(),
            index: open.step_index(),
            phase: open.phase(),
            start: open.session().run_at_step_start()?.clone(),
            is_stuck: is_waiting && has_goal_in_run && state.is_playback_at_end(),
            explanation: explanation.filter(|explanation| explanation.is_in(screen_text)),
            is_every_step_done: open.lesson().steps.iter().all(is_done),
            is_lesson_finished: state.saved.has_finished_lesson(open.lesson_id()),
        })
    }
}

/// All the text in the window, except for announcements, which repeat what was on screen earlier.
fn screen_text(browser: &Browser) -> String {
    let mut text = String::new();
    for node in browser.nodes() {
        let data = node.accesskit_node();
        if data.data().live().is_none() && data.role() != Role::TextRun {
            text.extend([data.label(), data.value()].into_iter().flatten());
            text.push('\n');
        }
    }
    text
}
