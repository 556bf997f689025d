//! Exports a story as Markdown, with a Mermaid sequence diagram of the messages that its steps depend on.

use super::Story;
use crate::format::export::mermaid::escape_mermaid_text;
use crate::run::Run;
use crate::sorting::SharedSort;
use sim::collections::ordered::SortedSet;
use sim::ids::ActorId;
use sim::time::RunPosition;
use std::fmt::Write as _;

/// The maximum length of a step's note in the diagram, in characters.
const MAX_NOTE_CHARS: usize = 60;

impl Story {
    /// Formats the story of `run` for a bug report or a homework answer.
    pub fn to_markdown(&self, run: &Run) -> String {
        let mut page = format!("# {}\n\n", escape(&self.headline));
        for paragraph in self.introduction() {
            let _ = writeln!(page, "{}\n", escape(paragraph));
        }
        for (number, step) in (1..).zip(&self.steps) {
            let _ = writeln!(page, "{number}. **{}.** {}", step.at, escape(&step.text));
            let width = step.labelled_code().map(|(label, _)| label.chars().count()).fold(4, usize::max);
            let code: Vec<String> =
                step.labelled_code().map(|(label, text)| format!("{label:>width$}  {text}")).collect();
            if !code.is_empty() {
                page.extend(fenced("text", &code.join("\n")).lines().map(|line| format!("   {line}\n")));
            }
        }
        for paragraph in self.conclusions() {
            let _ = write!(page, "\n{}\n", escape(paragraph));
        }
        if let Some(rule) = &self.mechanism {
            let _ = write!(
                page,
                "\n## Rule: {}\n\n{}",
                escape(&rule.title),
                fenced("diff", &rule.pseudocode.join("\n"))
            );
        }
        if !self.steps.is_empty() {
            let _ = write!(page, "\n## Messages\n\n{}", fenced("mermaid", &self.sequence_diagram()));
        }
        page = escape_controls(&page);

        // The nodes of an external program cannot be rebuilt from a run file alone.
        if !run.has_external_program() {
            let text = self.smaller_run.as_ref().map_or_else(|| run.to_text(None, None), |it| it.run.clone());
            // An escape would change the program, so a run that needs one is given as a link.
            let (how, text) = if text.contains(is_control) {
                let link = run.to_link(RunPosition::end_of(run.end), None);
                ("Pass this link to the original run, in quotes, to `potholes replay`.", format!("#{link}"))
            } else {
                ("Save this run as a file, and pass it to `potholes replay` or drop it on the window.", text)
            };
            let _ = write!(page, "\n## To reproduce it\n\n{how}\n\n{}", fenced("text", &text));
        }
        page
    }

    fn sequence_diagram(&self) -> String {
        let ends = self.messages.iter().flat_map(|message| [message.from, message.to]);
        let actors: SortedSet<ActorId> =
            ends.chain(self.steps.iter().filter_map(|it| it.actors.first().copied())).collect();
        let mut lines = vec!["sequenceDiagram".to_owned()];
        lines.extend(actors.iter().map(|actor| format!("    participant {actor}")));
        let mut events = Vec::new();
        for message in &self.messages {
            let arrow = match (message.is_lost, message.is_request) {
                (true, _) => "-x",
                (false, true) => "->>",
                (false, false) => "-->>",
            };
            let lost = if message.is_lost { " (lost)" } else { "" };
            let label = escape_mermaid_text(&message.label);
            events.push((message.event, format!("    {}{arrow}{}: {label}{lost}", message.from, message.to)));
        }
        for (number, step) in (1..).zip(&self.steps) {
            let Some(actor) = step.actors.first().or(actors.first()) else { continue };
            let clause = step.text.trim_end_matches('.');
            let mut note: String = clause.chars().take(MAX_NOTE_CHARS).collect();
            if let Some(end) = note.rfind(' ').filter(|_| note.len() < clause.len()) {
                note.replace_range(end.., " …");
            }
            events.push((
                step.event,
                format!("    Note over {actor}: {number}. {}", escape_mermaid_text(&note)),
            ));
        }
        events.order_by(|(event, _)| *event);
        lines.extend(events.into_iter().map(|(_, line)| line));
        lines.join("\n")
    }
}

/// Whether a character can command a terminal, or change the direction of the text after it.
fn is_control(letter: char) -> bool {
    (letter.is_control() && !matches!(letter, '\n' | '\t'))
        || matches!(letter, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Replaces each such character with an escape such as `\u{202e}`.
fn escape_controls(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for letter in text.chars() {
        if is_control(letter) { safe.extend(letter.escape_unicode()) } else { safe.push(letter) }
    }
    safe
}

/// Puts `text` in a code block whose fence is longer than any run of backticks in it.
fn fenced(language: &str, text: &str) -> String {
    let longest = text.split(|letter| letter != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest.max(2) + 1);
    format!("{fence}{language}\n{}\n{fence}\n", text.trim_end())
}

/// Escapes a sentence, which may quote anything that a user typed. Text in backticks stays code, in which nothing is markup.
fn escape(text: &str) -> String {
    let parts: Vec<&str> = text.split('`').collect();
    let mut safe = String::new();
    let mut index = 0;
    while let Some(part) = parts.get(index) {
        for letter in part.chars() {
            if "\\*_[]<>&#|~$!".contains(letter) {
                safe.push('\\');
            }
            safe.push(if letter.is_control() { ' ' } else { letter });
        }
        let is_name = |name: &&&str| !name.is_empty() && !name.contains(char::is_control);
        match parts.get(index + 1).filter(is_name).filter(|_| index + 2 < parts.len()) {
            Some(name) => (safe, index) = (format!("{safe}`{name}`"), index + 1),
            None if index + 1 < parts.len() => safe.push_str("\\`"),
            None => {}
        }
        index += 1;
    }
    safe
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_users_text_stays_text() {
        assert_eq!(
            escape("With `acks=all`, “<b>*x*</b>” is lost"),
            r"With `acks=all`, “\<b\>\*x\*\</b\>” is lost"
        );
        assert_eq!(escape("a ` b\n# [c](d)"), r"a \` b \# \[c\](d)");
        assert_eq!(fenced("text", "```\nx"), "````text\n```\nx\n````\n");
    }
}
