//! Generates a draft lesson from a run that was played manually. It has one step for each time at which commands were issued, and
//! a final question about the outcome. The draft passes the lesson check, and the teacher replaces its placeholder text.

use run::{Playback, Run};
use sim::command::chaos::ChaosLevel;
use sim::{Command, RunPosition, Span, Time, TimedCommand};
use std::fmt::Write as _;

/// The maximum number of steps in a generated lesson, not counting the final question. Each time at which commands were issued
/// becomes one step.
const MAX_DRAFTED_STEPS: usize = 20;
/// The simulated time between the run's last command and the draft's final question, which asks whether a guarantee held. The
/// wait is shorter if the run ends first.
const WAIT_AFTER_LAST_COMMAND: Span = Span::secs(5);
/// The maximum number of calls to `Playback::advance_seek_and_checks` while waiting for the consistency checkers to decide whether
/// the run violated a guarantee.
const MAX_CONSISTENCY_CHECKER_POLLS: u32 = 200;
/// The event budget for each call to `Playback::advance_seek_and_checks` while waiting for the consistency checkers.
const EVENTS_PER_CHECKER_POLL: u64 = 100_000;

/// The placeholder sentences that the teacher should replace.
const PLACEHOLDER_SENTENCES: [&str; 4] =
    [TAKEAWAY_PLACEHOLDER, INTRO_PLACEHOLDER, STEP_OUTCOME_PLACEHOLDER, WRONG_ANSWER_PLACEHOLDER];
const TAKEAWAY_PLACEHOLDER: &str = "Write the lesson's one-sentence takeaway here.";
const INTRO_PLACEHOLDER: &str = "Describe what the learner sees and why this step matters.";
const STEP_OUTCOME_PLACEHOLDER: &str = "Describe the result here.";
const WRONG_ANSWER_PLACEHOLDER: &str = "Explain why this answer is tempting but wrong.";

/// Finds the placeholder sentences that remain in a lesson, each with its line number.
pub fn remaining_placeholders(text: &str) -> Vec<(usize, &'static str)> {
    let found = |line: &str| PLACEHOLDER_SENTENCES.into_iter().find(|template| line.contains(template));
    (1..).zip(text.lines()).filter_map(|(at, line)| Some((at, found(line)?))).collect()
}

/// Generates the text of a draft lesson in which the learner repeats the commands of `run`. The title is derived from
/// `file_name`.
///
/// # Errors
/// Fails if the run uses chaos, has no effective commands or needs too many steps.
pub fn draft_lesson(run: &Run, file_name: &str) -> Result<String, String> {
    if run.chaos != ChaosLevel::None {
        return Err("lessons cannot use chaos. Turn it off and try again".to_owned());
    }
    let mut steps: Vec<(Time, Vec<&TimedCommand>)> = Vec::new();
    for timed in run.commands.iter().filter(|timed| !timed.disabled) {
        match steps.last_mut() {
            Some((at, commands)) if *at == timed.at.at => commands.push(timed),
            _ => steps.push((timed.at.at, vec![timed])),
        }
    }
    if steps.is_empty() {
        return Err(
            "this run has no commands. Inject a fault or send a request, then copy the link again".to_owned()
        );
    }
    if steps.len() > MAX_DRAFTED_STEPS {
        return Err(format!(
            "this run has {} steps, but a lesson is limited to {MAX_DRAFTED_STEPS}. Remove some commands first",
            steps.len()
        ));
    }
    let mut text = draft_lesson_front_matter(run, file_name);
    let mut untouched = run.clone();
    untouched.commands.clear();
    let mut playback = Playback::new(untouched);
    let mut number = 0;
    for (at, commands) in steps {
        if let Some(step) = draft_step(&mut playback, at, &commands, number + 1) {
            number += 1;
            text.push_str(&step);
        }
    }
    if number == 0 {
        return Err("none of this run's commands had any effect".to_owned());
    }
    text.push_str(&draft_closing_question_step(&mut playback));
    Ok(text)
}

fn draft_lesson_front_matter(run: &Run, file_name: &str) -> String {
    let about = run.lab().about();
    let title = file_name.trim_end_matches(".md").replace(['-', '_'], " ");
    let mut text = format!("---\ntitle: {title}\nlab: {} {} seed={}", about.id, about.revision, run.seed);
    for set in run.parameters.non_default_assignments() {
        let _ = write!(text, " {set}");
    }
    let _ = write!(text, "\nsay: {TAKEAWAY_PLACEHOLDER}\nsource: {}\n---\n", about.source);
    if let Some(code) = run.parameters.code() {
        let _ = write!(text, "```program begin\n{}\n```\n", code.text().trim_end());
    }
    text
}

/// Generates the step for the commands issued at time `at`. Returns `None` if none of them has any effect.
fn draft_step(
    playback: &mut Playback,
    at: Time,
    commands: &[&TimedCommand],
    step_number: usize,
) -> Option<String> {
    let from = playback.shown_moment().at;
    let first =
        if step_number == 1 && playback.run().parameters.code().is_some() { "program begin; " } else { "" };
    playback.advance_to(at.max(from));
    let mut done: Vec<&Command> = Vec::new();
    for timed in commands {
        let idle = playback.ineffective_commands().len();
        let known = done.contains(&&timed.command);
        if !known
            && playback.issue_command(timed.command.clone()).is_ok()
            && playback.ineffective_commands().len() == idle
        {
            done.push(&timed.command);
        }
    }
    let names = playback.lab().names();
    let descriptions: Vec<String> = done.iter().map(|command| names.describe_command(command)).collect();
    let title = sim::kit::capitalized(descriptions.first()?);
    let words: Vec<String> = done.iter().map(|command| command.to_string()).collect();
    let until: Vec<String> = words.iter().map(|words| condition_matching_issued_command(words)).collect();
    let mut text = format!("## {title} {{#step-{step_number}}}\n{INTRO_PLACEHOLDER}\n");
    if at > from || !first.is_empty() {
        let wait = if at > from {
            format!("wait {}", Span(at.0 - from.0).to_command_syntax())
        } else {
            String::new()
        };
        let _ = writeln!(text, "first: {}", format!("{first}{wait}").trim_end_matches("; "));
    }
    let _ = write!(
        text,
        "do: {}\nuntil: {}\nwaiting: {title}\nhint 30s: offer\nthen: {STEP_OUTCOME_PLACEHOLDER}\n",
        words.join("; "),
        until.join(" and ")
    );
    Some(text)
}

/// Returns the text of a condition that holds once the learner has issued this command. For example, `crash n1` gives `did(crash,
/// n1)`. Words that are not plain identifiers are quoted.
fn condition_matching_issued_command(command_text: &str) -> String {
    let plain = |word: &&str| word.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '@' | '_'));
    let quoted = command_text.split(' ').map(|word| match word {
        word if plain(&word) => word.to_owned(),
        word => format!("\"{word}\""),
    });
    format!("did({})", quoted.collect::<Vec<_>>().join(", "))
}

/// Generates the last step, which asks whether a guarantee held.
fn draft_closing_question_step(playback: &mut Playback) -> String {
    let from = playback.shown_moment().at;
    let end = (from + WAIT_AFTER_LAST_COMMAND).min(playback.run().end);
    playback.seek(RunPosition::end_of(end));
    for _ in 0..MAX_CONSISTENCY_CHECKER_POLLS {
        if playback.advance_seek_and_checks(EVENTS_PER_CHECKER_POLL) == run::PlaybackProgress::Done {
            break;
        }
    }
    let broken = playback
        .first_violated_guarantee()
        .map(|(promise, breach)| (promise.guarantee, breach.sentence.clone()));
    let (guarantee, sentence) = broken.unwrap_or_else(|| {
        let promise = playback.guarantee_statuses().iter().find(|promise| promise.is_offered());
        (promise.map_or("progress", |promise| promise.guarantee), "The guarantee held.".to_owned())
    });
    let is_broken = playback.violation_time_and_event(guarantee).is_some();
    let title = run::verdict::guarantees::describe_guarantee(playback.lab(), guarantee).title;
    let see = if is_broken { format!(" see: broken({guarantee})") } else { String::new() };
    let (yes, no) = if is_broken {
        (WRONG_ANSWER_PLACEHOLDER, sentence.as_str())
    } else {
        (sentence.as_str(), WRONG_ANSWER_PLACEHOLDER)
    };
    let wait = if end > from {
        format!("first: wait {}\n", Span(end.0 - from.0).to_command_syntax())
    } else {
        String::new()
    };
    format!(
        "## The outcome {{#outcome}}\n{wait}predict: Did the guarantee “{title}” hold?\n- Yes | if not \
         broken({guarantee})\n  {yes}\n- No | if broken({guarantee})\n  {no}{see}\n"
    )
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::Lesson;
    use crate::check::check_lesson;

    /// Commands that make Raft lose an acknowledged write if it acknowledges before fsync.
    pub(crate) const LOST: [&str; 7] = [
        "1s partition n2 for 1.5s",
        "1s disk n1 slow 100x",
        "2s put c1 list=tea",
        "2.3s crash n1 keep 0",
        "2.5s restart n1",
        "2.6s partition n3",
        "5s get c2 list",
    ];

    fn written(lab: &str, set: &[&str], commands: &[&str]) -> Result<String, String> {
        let mut run = Run::new(catalog::lab(lab).unwrap());
        set.iter().for_each(|set| run.parameters.assign(set).unwrap());
        run.commands = commands
            .iter()
            .map(|text| run::format::text_format::parse_timed_command(text).unwrap())
            .collect();
        draft_lesson(&run, "my-first.md")
    }

    #[test]
    fn a_generated_lesson_passes_the_check() {
        let runs = [
            ("raft", &["nodes=3", "load=off", "ack_before_fsync=on"][..], &LOST[..]),
            ("raft", &[], &["1.5s partition n1 n2 | n3 n4 n5", "1.5s crash n5", "4s heal"]),
            ("2pc", &[], &["500ms crash n1", "2s restart n1"]),
            ("dynamo", &[], &["0.5s partition n1→n2", "1s link n3→n4 loss 10%", "2s pause n5 for 1s"]),
        ];
        for (lab, set, commands) in testkit::every_nth_unless_deep(runs, 2) {
            let text = written(lab, set, commands).unwrap();
            let lesson =
                Lesson::parse("my-first.md", &text).unwrap_or_else(|wrong| panic!("{wrong}\n{text}"));
            assert_eq!(lesson.title, "my first");
            let checked = check_lesson(lesson);
            assert!(checked.has_passed() && checked.steps > 1, "{lab}: {:?}\n{text}", checked.problems);
            assert!(remaining_placeholders(&text).len() > checked.steps, "what is left to write is known");
        }
    }

    #[test]
    fn runs_with_no_commands_or_too_many_are_rejected() {
        assert!(written("raft", &[], &[]).unwrap_err().contains("has no commands"));
        let many: Vec<String> = (1..=21).map(|at| format!("{at}s reseed {at}")).collect();
        let many: Vec<&str> = many.iter().map(String::as_str).collect();
        assert!(written("raft", &[], &many).unwrap_err().contains("21 steps"));
    }
}
