//! Finds what goes wrong in a lesson's run without the lesson saying so: an error in the nodes' program, or a violation.
//!
//! A violation is followed through the steps that continue its run, and there is a warning if none of them mentions it.

use run::Playback;
use run::story::Harm;
use run::verdict::guarantee_status::GuaranteeOfferStatus;
use run::verdict::guarantees::describe_guarantee;
use sim::{EventId, ParameterValue, Time};

use super::{LessonProblem, step_expressions};
use crate::format::file::LessonStep;
use crate::format::prose::Paragraph;
use crate::scene::Passage;
use crate::session::LessonSession;

/// The ID of the guarantee that a program raises no error.
const NO_PROGRAM_ERRORS: &str = "no-program-errors";
/// Words that begin with this many equal letters count as the same, as “linearizable” and “linearizability” do.
const STEM_CHARS: usize = 6;

/// The violations that a learner has seen in the steps so far.
#[derive(Default)]
pub(super) struct Violations(Vec<Incident>);

/// A violation and its consequences. It lasts for as long as later steps continue its run, and any of them may mention it.
struct Incident {
    guarantee: &'static str,
    moment: Option<(Time, EventId)>,
    /// `None` once a step has mentioned it.
    warning: Option<LessonProblem>,
}

impl Violations {
    /// Looks at the run with which the current step ends.
    pub fn observe(&mut self, session: &LessonSession, playback: &Playback) {
        let step = session.step();
        let found = program_error(step, playback).or_else(|| violation(session, playback));
        let Some((guarantee, reason)) = found.filter(|_| step.is_about_run()) else { return };

        // A violation that the lesson explains does not excuse an error.
        let continues = |incident: &&mut Incident| {
            (incident.guarantee == NO_PROGRAM_ERRORS) == (guarantee == NO_PROGRAM_ERRORS)
                && playback.violation_time_and_event(incident.guarantee) == incident.moment
        };
        match self.0.iter_mut().find(continues) {
            Some(incident) => drop(incident.warning.take_if(|_| reason.is_none())),
            None => self.0.push(Incident {
                guarantee,
                moment: playback.violation_time_and_event(guarantee),
                warning: reason.map(|reason| LessonProblem::in_step(step, step.line, &reason)),
            }),
        }
    }

    pub fn into_warnings(self) -> impl Iterator<Item = LessonProblem> {
        self.0.into_iter().filter_map(|incident| incident.warning)
    }
}

/// The ID of a violated guarantee, and a warning unless the step mentions the violation.
type Finding = (&'static str, Option<String>);

fn program_error(step: &LessonStep, playback: &Playback) -> Option<Finding> {
    let index =
        playback.lab().invariants().iter().position(|invariant| invariant.name == NO_PROGRAM_ERRORS)?;
    let mut errors = playback.trace().violations.iter().filter(|violation| violation.invariant == index);
    let error = match errors.find(|error| error.event < playback.shown_event_count()) {
        Some(error) => format!("raises an error at {}: {}", error.at, error.sentence),
        // The nodes may not have started yet.
        None => {
            let text = playback.parameters().code().filter(|code| !code.is_external())?.text();
            format!("has an error: {}", playback.lab().read_code(text).err()?.describe_in(text))
        }
    };

    let is_meant = tested_guarantees(step, playback).iter().any(|id| id == NO_PROGRAM_ERRORS);
    let warning = format!(
        "the program {}. Fix the program or, if the error is meant, add broken(no-program-errors) \
         to a condition or a mark",
        error.trim_end_matches('.')
    );
    Some((NO_PROGRAM_ERRORS, (!is_meant).then_some(warning)))
}

fn violation(session: &LessonSession, playback: &Playback) -> Option<Finding> {
    let harm = playback.harm().filter(|harm| harm.is_failure())?;
    let guarantee = harm.guarantee()?;
    let warning = format!(
        "learners see the violation “{}” at {}, but the lesson does not mention it: {}. Avoid the violation, or explain it \
         and add broken({}) to a condition or a mark",
        harm.name,
        harm.at,
        harm.sentence.trim_end_matches('.'),
        guarantee
    );
    Some((guarantee, (!mentions(session, playback, harm)).then_some(warning)))
}

/// Whether the current step tests for a violation that its run has, marks it, opens its story, or names it in the text.
/// A step that has staged the violation may also explain it in its own words, which we assume if that explanation has a mark.
fn mentions(session: &LessonSession, playback: &Playback, harm: &Harm) -> bool {
    let step = session.step();
    let is_tested =
        tested_guarantees(step, playback).iter().any(|id| playback.violation_time_and_event(id).is_some());
    let is_marked = || {
        session.marked_phrases(playback).iter().any(|phrase| phrase.mark.target.events.contains(&harm.event))
    };
    let is_explained =
        is_staged(playback, harm) && step.marks.iter().any(|mark| !matches!(mark.passage, Passage::Intro(_)));
    if is_tested || is_explained || step.show.iter().any(|element| element == "story") || is_marked() {
        return true;
    }

    let said = stems(&text_of(step));
    let description = describe_guarantee(playback.lab(), harm.guarantee().unwrap_or_default());
    let names = ["violation", &harm.name, &description.title, &description.violation_name];
    names.into_iter().any(|name| stems(name).iter().all(|stem| said.contains(stem)))
}

/// Whether the author has asked for trouble: with a pothole, a fault outside the fault model, or the recording of a real bug.
fn is_staged(playback: &Playback, harm: &Harm) -> bool {
    let parameters = playback.parameters();
    let is_on = |id| parameters.get(id) == Some(ParameterValue::Switch(true));
    playback.lab().potholes().iter().any(|pothole| is_on(pothole.id))
        || matches!(harm.promised, GuaranteeOfferStatus::Outside(_))
        || playback.run().has_external_program()
}

/// The IDs of the guarantees that the step's conditions and marks pass to `broken` or `holds`.
fn tested_guarantees(step: &LessonStep, playback: &Playback) -> Vec<String> {
    let marks = Vec::from_iter(step.marked_calls());
    let expressions = step_expressions(step).into_iter().map(|(_, expression, _)| expression);
    expressions.chain(&marks).flat_map(|expression| expression.guarantees(playback.lab())).collect()
}

fn text_of(step: &LessonStep) -> String {
    let mut parts = vec![step.title.clone(), step.goal.as_deref().unwrap_or(&step.waiting).to_owned()];
    parts.extend(step.predict.iter().map(|prediction| prediction.question.clone()));
    parts.extend(step.paragraphs().map(Paragraph::plain_text));
    parts.join(" ")
}

fn stems(text: &str) -> Vec<String> {
    let words = text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty());
    words.map(|word| word.to_lowercase().trim_end_matches('s').chars().take(STEM_CHARS).collect()).collect()
}
