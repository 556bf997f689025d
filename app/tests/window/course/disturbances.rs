//! Whatever the learner does to the run of a finished step, the next step gives the same result and text.
//!
//! These tests drive the state without painting it, so that they can cover every step.

use lessons::format::prose::RenderedProseSpan;
use lessons::session::AnswerFeedback;
use run::pictures::scene::Scene;

use super::*;

const QUICK_SAMPLE: &[&str] =
    &["log-repair", "lock-expired", "lost-write", "quorum-overlap", "first-program"];
/// More frames than any step plays for.
const MAX_FRAMES: usize = 20_000;
const FRAME_SECONDS: f64 = 0.1;

#[derive(Clone, Debug)]
enum Disturbance {
    PlayOn,
    /// An action of the window, such as a click on a chip or a mark.
    Action(Box<Action>),
}

/// What the learner sees of a step.
#[derive(Debug, PartialEq)]
struct Sight {
    /// The run, its moment and a digest of its events.
    link: String,
    phase: StepPhase,
    is_explained: bool,
    intro: Vec<Vec<RenderedProseSpan>>,
    feedback: Option<AnswerFeedback>,
    closing_text: Vec<Vec<RenderedProseSpan>>,
    scene: Option<Scene>,
}

impl Sight {
    fn of(state: &State) -> Self {
        let (session, playback) = (open(state).session(), &state.playback);
        Self {
            link: playback.shareable_link(),
            phase: session.phase(),
            is_explained: state.is_explanation_shown(),
            intro: session.render_intro(playback),
            feedback: session.answer_feedback(playback),
            closing_text: session.render_closing_text(playback),
            scene: session.scene(playback),
        }
    }
}

fn open(state: &State) -> &ActiveLesson {
    state.lesson.as_ref().expect("the lesson is open")
}

fn apply(state: &mut State, action: LessonAction) {
    state.apply_action(Action::Lesson(action));
}

fn play_while(state: &mut State, goes_on: impl Fn(&ActiveLesson) -> bool) {
    for _ in 0..MAX_FRAMES {
        if !goes_on(open(state)) || !state.tick(FRAME_SECONDS) {
            break;
        }
    }
}

/// A new state with a copy of the lesson and its run, which costs less than replaying the lesson.
fn state_at(lesson: &ActiveLesson, playback: &Playback) -> State {
    let mut saved = SavedState::default();
    saved.layout.first = false;
    let mut state = State::new(playback.fork(), saved);
    state.playback.set_order_check(playback.order_check().cloned());
    state.lesson = Some(lesson.clone());
    state.reveal_panels_for_lesson_step();
    state.apply_action(Action::Pace(16.0));
    state
}

/// Chooses the first answer, and watches the step. A task, or a check that needs other threads, is skipped instead.
fn solve(state: &mut State, watches: bool) {
    let step = open(state).current_step().clone();
    let is_watched = watches && !step.solution.iter().any(StepAction::is_about_orders);
    if is_watched && open(state).phase() == StepPhase::AutoPlaying {
        state.apply_action(Action::Menu(MenuCommand::Play));
        play_while(state, |open| open.phase() == StepPhase::AutoPlaying);
    }

    if open(state).is_prediction_pending() {
        apply(state, LessonAction::Choose(0));
        apply(state, LessonAction::SubmitAnswer);
    }
    if is_watched && !step.button.is_empty() {
        apply(state, LessonAction::PerformStepAutomatically);
    }
    if is_watched && step.until.is_some() && (!step.button.is_empty() || step.solution.is_empty()) {
        play_while(state, |open| open.phase() != StepPhase::Done);
    } else if open(state).phase() != StepPhase::Done {
        apply(state, LessonAction::NextStep);
    }
}

/// Every way to disturb the finished step that `state` shows.
fn disturbances(state: &State) -> Vec<Disturbance> {
    let playback = &state.playback;
    let view = playback.view();
    let mut actions =
        vec![Action::Seek(RunPosition::end_of(playback.run().end)), Action::Menu(MenuCommand::Undo)];

    actions.extend(view.broken.iter().map(|fault| Action::Do(fault.mend.clone())));
    let running = view.actors.iter().find(|actor| !actor.id.is_client() && actor.status == ActorStatus::Up);
    actions.extend(
        running.map(|node| Action::Do(sim::command::parse_command(&format!("crash {}", node.id)).unwrap())),
    );

    // The earliest mark takes the run furthest from the step's end.
    let phrases = open(state).session().marked_phrases(playback);
    actions.extend(phrases.iter().filter_map(|phrase| phrase.mark.moment).min().map(Action::Seek));

    actions
        .into_iter()
        .map(|action| Disturbance::Action(Box::new(action)))
        .chain([Disturbance::PlayOn])
        .collect()
}

fn disturb(state: &mut State, disturbance: Disturbance) {
    if let Disturbance::Action(action) = disturbance {
        let is_seek = matches!(*action, Action::Seek(_));
        state.apply_action(*action);
        while state.playback.seek_target().is_some() {
            state.tick(0.0);
        }
        if is_seek {
            return;
        }
    }

    state.apply_action(Action::Menu(MenuCommand::PlayOrPause));
    for _ in 0..5 {
        state.tick(FRAME_SECONDS);
    }
    state.pause_playback();
}

/// Continues, and returns the next step as it opens and once it is solved.
fn next_step(state: &mut State) -> [Sight; 2] {
    apply(state, LessonAction::NextStep);
    state.pause_playback();
    let opening = Sight::of(state);
    solve(state, false);
    [opening, Sight::of(state)]
}

fn check_step(start: &ActiveLesson, playback: &Playback) -> Result<(), String> {
    let finished = |watches| {
        let mut state = state_at(start, playback);
        solve(&mut state, watches);
        state
    };

    // Watching the step must end where the recorded solution does.
    let mut undisturbed = finished(false);
    let ending = Sight::of(&undisturbed);
    let watched = Sight::of(&finished(true));
    if !watched.is_explained || (&watched.link, &watched.closing_text) != (&ending.link, &ending.closing_text)
    {
        return Err(format!("watching gives {watched:?}, but skipping gives {ending:?}"));
    }

    let ending_lesson = open(&undisturbed).clone();
    let ending_playback = undisturbed.playback.fork();
    let disturbances = disturbances(&undisturbed);
    let is_last = open(&undisturbed).session().is_finished();
    let expected = (!is_last).then(|| next_step(&mut undisturbed));

    for disturbance in disturbances {
        // A copy is cheaper than solving the step again, but has nothing to undo.
        let mut state = match &disturbance {
            Disturbance::Action(action) if **action == Action::Menu(MenuCommand::Undo) => finished(false),
            _ => state_at(&ending_lesson, &ending_playback),
        };
        disturb(&mut state, disturbance.clone());

        let step = start.current_step();
        let is_about_run = step.is_about_run();
        let has_changed = is_about_run && state.playback.run() != ending_playback.run();
        if state.is_explanation_shown() == has_changed {
            return Err(format!(
                "after {disturbance:?}, the explanation does not follow the run (changed: {has_changed})"
            ));
        }

        let Some(expected) = &expected else { continue };
        let found = next_step(&mut state);
        if found != *expected {
            return Err(format!(
                "after {disturbance:?}, the next step gives {found:?} instead of {expected:?}"
            ));
        }
    }
    Ok(())
}

/// Checks the sampled lessons whose position has this remainder modulo 2, so that two tests share the work.
fn check_half(remainder: usize) {
    let has_id = |lesson: &&Lesson, id: &str| lesson.id == id;
    let lessons =
        chosen_lessons().unwrap_or_else(|| testkit::sample_unless_deep(lessons::all(), QUICK_SAMPLE, has_id));

    let mut failures = Vec::new();
    for lesson in lessons.into_iter().skip(remainder).step_by(2) {
        let (start, playback) = ActiveLesson::begin(lesson.into()).unwrap();
        let mut state = state_at(&start, &playback);
        for step in &lesson.steps {
            let result = check_step(open(&state), &state.playback);
            failures.extend(result.err().map(|reason| format!("{}~{}: {reason}", lesson.id, step.id)));
            solve(&mut state, false);
            apply(&mut state, LessonAction::NextStep);
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn no_disturbance_changes_the_next_step_of_odd_lessons() {
    check_half(0);
}

#[test]
fn no_disturbance_changes_the_next_step_of_even_lessons() {
    check_half(1);
}
