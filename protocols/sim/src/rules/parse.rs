//! Reads a rule card. The parent module describes the format.

use super::{BuggyLineVariant, PotholeEntry, PseudocodeLine, Rule, RuleCard, StateVariable};

use std::fmt;

/// A syntax error in a rule card.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseCardError {
    /// The number of the line that has the error, counted from 1.
    pub line_number: usize,
    /// A description of the syntax that was expected on that line.
    pub expected: &'static str,
}

impl fmt::Display for ParseCardError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {} of the rule card should be {}", self.line_number, self.expected)
    }
}

impl std::error::Error for ParseCardError {}

type LineParseResult = Result<(), &'static str>;

impl RuleCard {
    /// Parses a rule card from its Markdown text.
    ///
    /// # Errors
    /// Names the first line that does not fit the format.
    pub fn parse(text: &str) -> Result<RuleCard, ParseCardError> {
        let mut card = RuleCard::default();
        let (mut heading, mut in_code) = ("", false);
        for (index, line) in text.trim_start_matches('\u{feff}').lines().enumerate() {
            let line = line.trim_end();
            let parsed = match line.strip_prefix("## ") {
                _ if line.is_empty() => Ok(()),
                _ if line == "```" && heading == "Rules" => {
                    in_code = !in_code;
                    Ok(())
                }
                _ if in_code => card.last_rule().and_then(|rule| parse_pseudocode_line(rule, line)),
                Some(next @ ("Roles" | "State" | "Rules" | "Potholes" | "Differences")) => {
                    heading = next;
                    Ok(())
                }
                Some(_) => Err("one of the headings Roles, State, Rules, Potholes and Differences"),
                None => card.parse_section_line(heading, line),
            };
            parsed.map_err(|expected| ParseCardError { line_number: index + 1, expected })?;
        }
        match (card.lab_id.is_empty(), in_code) {
            (true, _) => Err(ParseCardError { line_number: 1, expected: "“# ” and the lab's ID" }),
            (_, true) => Err(ParseCardError {
                line_number: text.lines().count(),
                expected: "the end of the code block",
            }),
            _ => Ok(card),
        }
    }

    fn last_rule(&mut self) -> Result<&mut Rule, &'static str> {
        self.rules.last_mut().ok_or("a rule's heading, “### ID: title”")
    }

    fn parse_section_line(&mut self, section_heading: &str, line: &str) -> LineParseResult {
        if section_heading == "Rules" {
            return self.parse_rule_line(line);
        }
        if section_heading.is_empty() {
            match (line.strip_prefix("# "), line.strip_prefix("Source: ")) {
                (Some(lab), _) => self.lab_id = lab.to_owned(),
                (_, Some(source)) => self.cited_document = source.to_owned(),
                _ => return Err("the lab's ID or its source"),
            }
            return Ok(());
        }
        if section_heading == "Potholes" && (line.starts_with("  - Tell") || line.starts_with("  - Blame")) {
            return Ok(());
        }
        let item = line.strip_prefix("- ").ok_or("a list item on a single line")?;
        if section_heading == "Differences" {
            self.differences_from_real_system.push(item.to_owned());
            return Ok(());
        }
        if section_heading == "Potholes" {
            let (id, text) = item.split_once(": ").ok_or("“- POTHOLE: explanation”")?;
            let (id, safeguard) =
                id.strip_suffix(')').and_then(|head| head.split_once(" (")).unwrap_or((id, ""));
            self.potholes.push(PotholeEntry {
                id: id.to_owned(),
                safeguard: safeguard.to_owned(),
                explanation: text.to_owned(),
            });
            return Ok(());
        }
        let (role, text) = item.split_once(": ").ok_or("“- Role: description”")?;
        if section_heading == "Roles" {
            self.roles.push((role.to_owned(), text.to_owned()));
        } else {
            let durable = role.strip_suffix(", durable");
            let owner_role = durable.unwrap_or(role).to_owned();
            self.state_variables.push(StateVariable {
                owner_role,
                is_durable: durable.is_some(),
                description: text.to_owned(),
            });
        }
        Ok(())
    }

    fn parse_rule_line(&mut self, line: &str) -> LineParseResult {
        const EXPECTED_RULE_SYNTAX: &str = "“### ID: title”, “Section: …”, “Example: …” or a code block";
        match line.split_once(": ").ok_or(EXPECTED_RULE_SYNTAX)? {
            ("Section", section) => self.last_rule()?.citation_section = section.to_owned(),
            ("Example", example) => {
                self.last_rule()?.example_setup =
                    example.split(';').map(|part| part.trim().to_owned()).collect();
            }
            (heading, title) => {
                let id = heading.strip_prefix("### ").ok_or(EXPECTED_RULE_SYNTAX)?;
                if self.rule(id).is_some() {
                    return Err("a rule with an ID of its own");
                }
                self.rules.push(Rule { id: id.to_owned(), title: title.to_owned(), ..Rule::default() });
            }
        }
        Ok(())
    }
}

fn parse_pseudocode_line(rule: &mut Rule, line: &str) -> LineParseResult {
    let Some(change) = line.strip_prefix("! ").or_else(|| line.strip_prefix("+ ")) else {
        rule.pseudocode_lines.push(PseudocodeLine { text: line.to_owned(), buggy_variants: Vec::new() });
        return Ok(());
    };
    let (pothole, text) = change.split_once(':').ok_or("“! POTHOLE: changed line”")?;
    let above =
        rule.pseudocode_lines.iter().rfind(|line| !line.text.is_empty()).map_or("", |line| &line.text);
    let indent = if text.is_empty() { "" } else { &above[..above.len() - above.trim_start().len()] };
    let change = BuggyLineVariant {
        pothole_id: pothole.to_owned(),
        buggy_line: format!("{indent}{}", text.trim_start()),
    };
    if line.starts_with('+') {
        rule.pseudocode_lines.push(PseudocodeLine { text: String::new(), buggy_variants: Vec::new() });
    }
    rule.pseudocode_lines
        .last_mut()
        .ok_or("preceded by the line that it changes")?
        .buggy_variants
        .push(change);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const CARD: &str = "# toy\nSource: a paper\n\n## Roles\n- Voter: votes.\n\n## State\n- Voter, durable: `vote`\n- Voter: `timer`\n\n\
        ## Rules\n### vote: Voter is asked\nSection: §2\nExample: nodes=3; 1s crash n1\n```\nif free:\n  fsync\n! hasty:\n\
        ! lazy: flush\n+ noisy: shout\n```\n\n## Differences\n- It is small.\n";

    #[test]
    fn a_card_is_read_with_either_line_ending() {
        let card = RuleCard::parse(CARD).unwrap();
        assert_eq!(RuleCard::parse(&format!("\u{feff}{}", CARD.replace('\n', "\r\n"))).unwrap(), card);
        assert_eq!(
            (&*card.lab_id, &*card.cited_document, &*card.differences_from_real_system[0]),
            ("toy", "a paper", "It is small.")
        );
        assert_eq!(card.state_variables.iter().map(|it| it.is_durable).collect::<Vec<_>>(), [true, false]);
        let rule = card.rule("vote").unwrap();
        assert_eq!(rule.example_setup, ["nodes=3", "1s crash n1"]);
        let changes = |line: &PseudocodeLine| {
            line.buggy_variants.iter().map(|it| it.buggy_line.clone()).collect::<Vec<_>>()
        };
        assert_eq!(changes(&rule.pseudocode_lines[1]), ["", "  flush"]);
        assert_eq!(
            (&*rule.pseudocode_lines[2].text, changes(&rule.pseudocode_lines[2])),
            ("", vec!["  shout".to_owned()])
        );
        assert!(rule.is_changed_by_pothole("lazy") && !rule.is_changed_by_pothole("other"));
    }

    #[test]
    fn a_card_may_explain_its_potholes() {
        let card = RuleCard::parse(&format!("{CARD}## Potholes\n- lazy: It flushes: too late.\n")).unwrap();
        assert_eq!(card.pothole_explanation("lazy"), Some("It flushes: too late."));
        assert_eq!(card.pothole_explanation("hasty"), None);
    }

    #[test]
    fn the_tell_and_blame_lines_of_an_older_card_are_ignored() {
        let parse = |lines: &str| {
            RuleCard::parse(&format!("{CARD}## Potholes\n- lazy: It flushes.\n{lines}")).unwrap()
        };
        assert_eq!(parse("  - Tell last before: {culprit} … votes\n  - Blame: flushes\n"), parse(""));
    }

    #[test]
    fn a_mistake_is_reported_with_its_line() {
        let mistakes = [
            ("# toy\n", "", 1),
            ("## Roles", "## Rolls", 4),
            ("- Voter: votes.", "Voter: votes.", 5),
            ("### vote: Voter is asked\n", "", 12),
            ("if free:\n  fsync\n", "", 16),
            ("shout\n```", "shout", 23),
            ("## Differences", "### vote: Again", 23),
        ];
        for (right, wrong, line) in mistakes {
            assert_eq!(
                RuleCard::parse(&CARD.replace(right, wrong)).unwrap_err().line_number,
                line,
                "{right}"
            );
        }
    }
}
