//! Prints a failure's [`Story`] in the terminal.

use ::run::Run;
use ::run::report::RunExecution;
use ::run::story::hints::Hints;
use ::run::story::{Step, Story};
use console::{Console, one_line};

/// The width at which a story is wrapped, in characters.
const WIDTH: usize = 100;
const ABOUT_RERUN: &str = "The link, --watch and --state-at show the original run. To get the rerun's run file, use \
                           `potholes replay` with --export story.md.";

/// Investigates what went wrong in a finished run. Returns `None` if nothing did.
pub(crate) fn investigate(run: &Run, execution: &RunExecution, out: &mut Console<'_>) -> Option<Story> {
    let harm = execution.harm()?;
    out.show_progress(&format!("{}. Rerunning to find the causes", harm.name));
    Some(Story::tell(run, harm))
}

/// Formats a story: its headline on the first line, then the verdict, the steps and the conclusions.
pub(crate) fn format_story(story: &Story, verdict: &str) -> Vec<String> {
    let mut lines = vec![one_line(&story.headline), one_line(verdict)];
    lines.extend(story.introduction().next().map(|_| String::new()));
    lines.extend(story.introduction().flat_map(|paragraph| wrap("", paragraph)));
    lines.extend(story.smaller_run.iter().flat_map(|_| wrap("", ABOUT_RERUN)));
    lines.extend(story.steps.first().map(|_| String::new()));
    lines.extend(format_steps(&story.steps));
    lines.push(String::new());
    lines.extend(story.conclusions().flat_map(|paragraph| wrap("", paragraph)));
    lines
}

/// Formats numbered steps, each with its time and the lines of code that it quotes.
pub(crate) fn format_steps(steps: &[Step]) -> Vec<String> {
    let mut lines = Vec::new();
    for (number, step) in (1..).zip(steps) {
        lines.extend(wrap(&format!("{number:>3}. {:>9}  ", step.at.to_string()), &step.text));
        lines.extend(step.labelled_code().map(|(label, text)| format!("{label:>20} | {text}")));
    }
    lines
}

/// A line that points to `potholes hint`, if a learner's own program has broken a guarantee.
pub(crate) fn offer_of_hints(run: &Run, story: Option<&Story>) -> Option<String> {
    (Hints::apply_to(run) && story.is_some_and(|story| story.promised)).then(|| {
        "For help finding the bug, use `potholes hint` with the same program and settings.".to_owned()
    })
}

/// Wraps `text` with `prefix` before its first line, and the others indented to match.
pub(crate) fn wrap(prefix: &str, text: &str) -> Vec<String> {
    let indent = prefix.chars().count();
    let (mut lines, mut line) = (Vec::new(), prefix.to_owned());
    for word in text.split_whitespace() {
        let length = line.chars().count();
        if length > indent && length + word.chars().count() >= WIDTH {
            lines.push(std::mem::replace(&mut line, " ".repeat(indent)));
        } else if length > indent {
            line.push(' ');
        }
        line.extend(word.chars().filter(|letter| !letter.is_control()));
    }
    lines.push(line);
    lines
}
