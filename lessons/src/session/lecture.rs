//! Turns a lesson into a presentation: the run of its recorded solution, with a stop at the end of each step.

use crate::library::handle::LessonHandle;
use crate::session::{LearnerAnswer, LessonSession, StepPhase};
use run::{Playback, Run};
use sim::Time;

/// A lesson prepared for presenting to an audience.
#[derive(Clone, Debug)]
pub struct Lecture {
    /// The run with every step's solution applied.
    pub run: Run,
    /// The times at which playback stops, each with the step's title as its caption.
    pub stops: Vec<(Time, String)>,
    /// The UI elements that the steps reveal with `show:`.
    pub shows: Vec<String>,
}

/// Replays a lesson and builds its presentation.
///
/// # Errors
/// Fails if a step cannot be completed. Also fails if a step rewinds the run and changes a part that an earlier step showed,
/// because a presentation must be one continuous run.
pub fn build_lecture(lesson: impl Into<LessonHandle>) -> Result<Lecture, String> {
    let (mut session, mut playback) = LessonSession::begin(lesson)?;
    let mut stops: Vec<(Time, String, Run)> = Vec::new();
    loop {
        session.play_until_learner_must_act(&mut playback).map_err(|stuck| stuck.to_string())?;
        if session.phase() == StepPhase::AwaitingPrediction {
            session.record_answer(LearnerAnswer::NotSure);
        }
        session.apply_recorded_step_solution(&mut playback).map_err(|stuck| stuck.to_string())?;
        let at = playback.shown_moment().at;
        // A transfer question does not advance the run, so it needs no stop.
        if stops.last().is_none_or(|(last, ..)| *last != at) {
            stops.push((at, session.step().title.clone(), playback.run().clone()));
        }
        if !session.advance_to_next_step(&mut playback).map_err(|stuck| stuck.to_string())? {
            break;
        }
    }
    let run = playback.run().clone();
    if let Some((_, title, _)) =
        stops.iter().find(|(at, _, earlier)| !is_same_run_until(&playback, earlier, *at))
    {
        return Err(format!(
            "a later step rewinds the run to before “{title}”, but a presentation must be one continuous run"
        ));
    }
    let panels = session.ui_elements_revealed_so_far().into_iter().map(str::to_owned).collect();
    let stops = stops.into_iter().map(|(at, title, _)| (at, title)).collect();
    Ok(Lecture { run, stops, shows: panels })
}

/// Whether the playback's run is identical to `earlier` up to time `until`.
fn is_same_run_until(playback: &Playback, earlier: &Run, until: Time) -> bool {
    let run = playback.run();
    let before =
        |run: &Run| run.commands.iter().filter(|timed| timed.at.at <= until).cloned().collect::<Vec<_>>();
    (run.seed, &run.parameters) == (earlier.seed, &earlier.parameters) && before(run) == before(earlier)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Lesson;

    const TEXT: &str = "---\ntitle: T\nlab: raft 2 seed=7 nodes=3 load=off\n---\n## n2 stops {#one}\nLook.\nshow: logs\n\
        first: wait 1s\ndo: crash n2\nuntil: down(n2)\n## It is back {#two}\nLook.\nfirst: wait 1s\ndo: restart n2\nuntil: up(n2)\n";

    #[test]
    fn each_step_is_a_stop_of_one_run() {
        let lecture = build_lecture(Lesson::parse("a.md", TEXT).unwrap()).unwrap();
        let stops: Vec<(u64, &str)> =
            lecture.stops.iter().map(|(at, words)| (at.0 / 1_000_000, words.as_str())).collect();
        assert_eq!(stops, [(1_000, "n2 stops"), (2_000, "It is back")]);
        assert_eq!((lecture.run.commands.len(), lecture.shows), (2, vec!["logs".to_owned()]));
        let back = TEXT.replace(
            "first: wait 1s\ndo: restart n2\nuntil: up(n2)",
            "do: back #one; crash n3\nuntil: down(n3)",
        );
        let wrong = build_lecture(Lesson::parse("a.md", &back).unwrap()).unwrap_err();
        assert!(wrong.contains("“n2 stops”"), "{wrong}");
    }
}
