//! What must hold after every action. No rule knows about any one lesson, lab or problem.

use std::collections::BTreeMap;
use std::fmt::Debug;

use lessons::library::editions;
use sim::lab::code::{Language, ProgramSource};

use super::action::{Input, notes_in};
use super::browser::raising_program;
use super::sight::{Explanation, Sight, Step, View};
use super::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rule {
    NothingPanics,
    StepStartsFromTheCheckedRun,
    ExplanationIsTrue,
    StepIsNoDeadEnd,
    ProgressIsHonest,
    TestKeepsItsTask,
    PassIsEarned,
    FixFixes,
    ScheduledCommandsStay,
    TypedCodeStays,
    OthersProgramIsNotAdopted,
    LinkShowsItsProgram,
    LinkShowsTheView,
    ReloadKeepsTheView,
}

#[derive(Debug)]
pub struct Breach {
    pub rule: Rule,
    pub detail: String,
}

pub type Verdict = Result<(), Breach>;

fn require(holds: bool, rule: Rule, detail: impl FnOnce() -> String) -> Verdict {
    if holds { Ok(()) } else { Err(Breach { rule, detail: detail() }) }
}

/// A step as its author checked it: after the recorded solutions of the steps before it, and then with its own.
struct CheckedStep {
    start: Run,
    end: Run,
    explanation: Explanation,
}

/// Judges a sequence of actions by what the window showed before and after each.
#[derive(Default)]
pub struct Rules {
    checked_steps: BTreeMap<(String, bool, usize), CheckedStep>,
    /// The run and the moment at which the current step was completed.
    completion: Option<(Run, RunPosition)>,
    /// The task of the latest search, for as long as the learner has only worked on the program since.
    task: Option<Run>,
    /// The notes in classmates' programs that the learner has neither edited nor asked for.
    foreign_notes: Vec<usize>,
}

impl Rules {
    pub fn check(&mut self, before: &Sight, action: &Input, after: &Sight) -> Verdict {
        self.check_step(before, after)?;
        self.check_task(action, after)?;
        self.check_ownership(action, after)?;
        check_typed_code(before, action, after)?;
        check_pass(after)?;
        check_fix(action, after)?;
        check_scheduled_commands(before, action, after)
    }

    fn checked(&mut self, step: &Step) -> &CheckedStep {
        let is_python = editions::language_of(&step.lesson) == Language::Python;
        self.checked_steps.entry((step.lesson.id.clone(), is_python, step.index)).or_insert_with(|| {
            let (lesson, playback) =
                ActiveLesson::open_at_step(step.lesson.clone(), step.index, true).unwrap();
            CheckedStep {
                start: lesson.session().run_at_step_start().unwrap().clone(),
                end: playback.run().clone(),
                explanation: Explanation::of(&lesson, &playback),
            }
        })
    }

    fn check_step(&mut self, before: &Sight, after: &Sight) -> Verdict {
        let Some(step) = &after.step else { return Ok(()) };
        let shown = &after.view.run;

        let start = without_program(&self.checked(step).start);
        require(without_program(&step.start) == start, Rule::StepStartsFromTheCheckedRun, || {
            format!("{} instead of {}", describe(&step.start), describe(&start))
        })?;

        let has = |word: &str| after.controls.iter().any(|name| name.contains(word));
        let has_way_back = ["Restart", "Start again", "Show the lesson's run"].into_iter().any(has);
        let is_dead_end = step.is_stuck && has("Skip") && !has_way_back;
        require(!is_dead_end, Rule::StepIsNoDeadEnd, || {
            "the run is over, and nothing restarts it".to_owned()
        })?;

        require(step.is_every_step_done == step.is_lesson_finished, Rule::ProgressIsHonest, || {
            format!("every step is done: {}", step.is_every_step_done)
        })?;

        let was_done = before.step.as_ref().is_some_and(|step| step.phase == StepPhase::Done);
        if !was_done || before.view.step != after.view.step || step.phase != StepPhase::Done {
            self.completion = (step.phase == StepPhase::Done).then(|| (shown.clone(), after.view.moment));
        }
        match &step.explanation {
            Some(explanation) => self.check_explanation(step, explanation, shown),
            None => Ok(()),
        }
    }

    fn check_explanation(&mut self, step: &Step, explanation: &Explanation, shown: &Run) -> Verdict {
        let completion = self.completion.clone();
        let definition = &step.lesson.steps[step.index];
        let checked = self.checked(step);

        // These explanations are about an exercise or a program, and not about the run.
        if !definition.is_about_run() || definition.is_programming_exercise() {
            return Ok(());
        }

        // Later commands cannot change what had happened when the step was completed.
        let is_continuation =
            |(run, moment): &(Run, RunPosition)| up_to(run, *moment) == up_to(shown, *moment);
        let is_about_shown_run = *shown == checked.end || completion.as_ref().is_none_or(is_continuation);
        require(is_about_shown_run, Rule::ExplanationIsTrue, || {
            format!("the step was not completed in {}", describe(shown))
        })?;

        let is_scripted = !definition.button.is_empty() || definition.solution.is_empty();
        let is_same_answer = explanation.correct_choice == checked.explanation.correct_choice;
        require(!is_scripted || is_same_answer, Rule::ExplanationIsTrue, || {
            format!("the correct choice is {:?} in {}", explanation.correct_choice, describe(shown))
        })
    }

    fn check_task(&mut self, action: &Input, after: &Sight) -> Verdict {
        let is_test = matches!(action, Input::Click(control) if control.name == "Test");
        let is_on_program = match action {
            Input::Click(control) => ["Run it", "Edit your program"].contains(&control.name.as_str()),
            other => matches!(other, Input::Type(..) | Input::Reload | Input::SendLink),
        };
        if !is_test {
            self.task.take_if(|_| !is_on_program);
            return Ok(());
        }

        let Some(task) = after.search.as_ref().map(|search| without_program(&search.base)) else {
            return Ok(());
        };
        let earlier = self.task.get_or_insert_with(|| task.clone());
        require(*earlier == task, Rule::TestKeepsItsTask, || {
            format!("{} became {}", describe(earlier), describe(&task))
        })
    }

    fn check_ownership(&mut self, action: &Input, after: &Sight) -> Verdict {
        match action {
            Input::OpenClassmatesLink(number) => self.foreign_notes.push(*number),
            Input::Type(..) => self.foreign_notes.clear(),
            Input::Click(control) if control.name.contains("mine") => self.foreign_notes.clear(),
            _ => {}
        }

        let adopted = after.draft_notes.iter().find(|note| self.foreign_notes.contains(note));
        require(adopted.is_none(), Rule::OthersProgramIsNotAdopted, || {
            format!("the draft has note {adopted:?}")
        })
    }
}

fn check_typed_code(before: &Sight, action: &Input, after: &Sight) -> Verdict {
    let expected = match action {
        // A supplied file cannot be edited.
        Input::Type(_, number) => after.editor_notes.iter().flatten().find(|note| *note == number),
        _ => before.draft_notes.iter().max(),
    };
    require(expected.is_none_or(|note| after.saved_notes.contains(note)), Rule::TypedCodeStays, || {
        format!("note {expected:?} is not saved anywhere")
    })
}

fn check_pass(after: &Sight) -> Verdict {
    let Some(search) = after.search.as_ref().filter(|search| search.is_shown_as_pass) else { return Ok(()) };
    let tested = program_of(&search.base);

    // A program that never responds does satisfy some guarantees.
    let raises = search.covers_every_guarantee && tested.starts_with(raising_program(Language::of(tested)));
    require(!raises, Rule::PassIsEarned, || "a program that always raises has passed".to_owned())?;

    let untested = after.editor_notes.iter().flatten().find(|note| !notes_in(tested).contains(note));
    require(untested.is_none(), Rule::PassIsEarned, || format!("note {untested:?} was not tested"))
}

fn check_fix(action: &Input, after: &Sight) -> Verdict {
    let is_fix = matches!(action, Input::Click(control) if control.name.contains("Run the fix"));
    require(!is_fix || after.does_comparison_fail != Some(true), Rule::FixFixes, || {
        format!("both sides fail in {}", describe(&after.view.run))
    })
}

fn check_scheduled_commands(before: &Sight, action: &Input, after: &Sight) -> Verdict {
    let (old, new) = (&before.view.run.commands, &after.view.run.commands);

    // Only the list of commands, in which they are named, may change the assignment's.
    let is_edit = matches!(action, Input::Fill(..)) || before.scheduled != after.scheduled;
    let has_acted = new.iter().any(|timed| !old.contains(timed) && timed.at.at == before.view.moment.at);
    let is_kept = |timed: &sim::TimedCommand| new.iter().any(|other| other.command == timed.command);
    let lost = after.scheduled.iter().find(|timed| old.contains(timed) && !is_kept(timed));
    require(is_edit || !has_acted || lost.is_none(), Rule::ScheduledCommandsStay, || {
        format!("{lost:?} is gone")
    })
}

fn require_same<T: Debug>(what: &str, sent: T, seen: T, rule: Rule) -> Verdict {
    let (sent, seen) = (format!("{sent:?}"), format!("{seen:?}"));
    require(sent == seen, rule, || format!("the {what} was {sent:.500}, and is {seen:.500}"))
}

/// Checks that `seen`, after a reload or at the other end of a link, has the step or the run that `sent` had.
pub fn check_same_run(sent: &View, seen: &View, rule: Rule) -> Verdict {
    if sent.is_covered {
        return require_same("page", sent.is_covered, seen.is_covered, rule);
    }
    if sent.is_problem_page || seen.is_problem_page {
        return require(seen.is_problem_page || seen.is_covered, rule, || "the problem is gone".to_owned());
    }
    require_same("step", &sent.step, &seen.step, rule)?;
    if sent.step.is_some() {
        return require_same("page", sent.is_covered, seen.is_covered, rule);
    }

    require_same("run", describe(&sent.run), describe(&seen.run), rule)?;
    require_same("program", program_of(&sent.run), program_of(&seen.run), rule)
}

/// Like [`check_same_run`], but `seen` must also show the run in the same way.
pub fn check_same_view(sent: &View, seen: &View, rule: Rule) -> Verdict {
    check_same_run(sent, seen, rule)?;
    if sent.is_covered || sent.step.is_some() || seen.is_problem_page {
        return Ok(());
    }

    require_same("page", sent.is_covered, seen.is_covered, rule)?;
    require_same("moment", sent.moment, seen.moment, rule)?;
    require_same("scene", &sent.figures, &seen.figures, rule)?;
    require_same("view", sent.tab, seen.tab, rule)?;
    require_same("selection", &sent.selection, &seen.selection, rule)?;
    require_same("link", &sent.options, &seen.options, rule)
}

/// Checks that the editor shows no text that `linked`, the run in the link that was just opened, lacks.
pub fn check_linked_program(linked: &Run, after: &Sight) -> Verdict {
    let held = notes_in(program_of(linked));
    let extra = after.editor_notes.iter().flatten().find(|note| !held.contains(note));
    require(extra.is_none(), Rule::LinkShowsItsProgram, || format!("the link does not have note {extra:?}"))
}

fn program_of(run: &Run) -> &str {
    run.parameters.code().map_or("", ProgramSource::text)
}

fn without_program(run: &Run) -> Run {
    let mut run = run.clone();
    run.parameters.set_code(None);
    run
}

/// The part of `run` that determines what happens before `moment`.
fn up_to(run: &Run, moment: RunPosition) -> Run {
    let mut run = run.clone();
    run.commands.retain(|timed| timed.at.at < moment.at);
    run.end = moment.at;
    run
}

fn describe(run: &Run) -> String {
    format!("[{}]", without_program(run).to_text(None, None).trim().replace('\n', "; "))
}
