//! Prints a failure's [`Story`] in the terminal.

use ::run::Run;
use ::run::report::RunExecution;
use ::run::story::Story;

use super::terminal::Console;

/// The width at which a story is wrapped, in characters.
const WIDTH: usize = 100;

/// Investigates what went wrong in a finished run. Returns `None` if nothing did.
pub(super) fn investigate(run: &Run, execution: &RunExecution, out: &mut Console<'_, '_>) -> Option<Story> {
    let harm = execution.harm()?;
    out.show_progress(&format!("{}. Rerunning to find the causes", harm.name));
    Some(Story::tell(run, harm))
}

/// Formats a story: its headline on the first line, then the verdict, the steps and the conclusions.
pub(super) fn format_story(story: &Story, verdict: &str) -> Vec<String> {
    let mut lines = vec![story.headline.clone(), verdict.to_owned()];
    if let Some(smaller) = &story.smaller_run {
        lines.push(String::new());
        lines.extend(wrap("", &smaller.sentence));
    }
    lines.extend(story.steps.first().map(|_| String::new()));
    for (number, step) in (1..).zip(&story.steps) {
        let mut prefix = format!("  {number}. {:>9}  ", step.at.to_string());
        for line in step.text.lines() {
            lines.extend(wrap(&prefix, line));
            prefix = " ".repeat(prefix.len());
        }
        lines.extend(step.code.iter().map(|(line, text)| format!("{line:>20} | {text}")));
    }
    lines.push(String::new());
    lines.extend(story.conclusions().flat_map(|paragraph| wrap("", paragraph)));
    lines
}

/// Wraps `text` with `prefix` before its first line, and the others indented to match.
fn wrap(prefix: &str, text: &str) -> Vec<String> {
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
