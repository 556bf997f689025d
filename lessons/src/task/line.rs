//! Parses `goal:`, `controls:` and `missed:` lines.

use sim::{ActorId, Command};

use crate::condition::Condition;
use crate::format::file::{LessonStep, Numbered, StepAction, parse_setup_actions};

pub(crate) const TASK_KEYS: [&str; 3] = ["goal", "controls", "missed"];

/// More choices do not fit side by side on a phone.
const MAX_CHOICES_PER_WORD: usize = 7;
const MAX_WORDS_WITH_CHOICES: usize = 3;
/// Where a label shows a word's choices.
const PLACEHOLDER: &str = "{}";
/// The commands that may contain a `|` of their own.
const PARTITION_KEYWORDS: [&str; 2] = ["partition", "reconnect"];

/// One control of a `controls:` line.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ControlLine {
    /// The label's text before, between and after the words that have choices.
    pub phrases: Vec<String>,
    /// The captions of each such word's choices.
    pub choices: Vec<Vec<String>>,
    /// One for each combination of choices. The last word's choice varies fastest.
    pub variants: Vec<Variant>,
}

/// A control with one choice for each word.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Variant {
    pub name: String,
    pub actions: Vec<StepAction>,
}

/// One alternative in braces: `n1`, or `Four replicas: off`.
struct Choice {
    caption: String,
    word: String,
}

impl LessonStep {
    /// Parses and adds the line with this number, whose `key` is one of [`TASK_KEYS`].
    pub(crate) fn add_task_line(&mut self, key: &str, line: usize, text: &str) -> Result<(), String> {
        match key {
            "controls" => self
                .controls
                .extend(ControlLine::parse_all(text)?.into_iter().map(|value| Numbered { line, value })),
            "missed" => self.misses.push(Numbered { line, value: Miss::parse(text)? }),
            _ if text.is_empty() => {
                return Err("“goal:” needs a sentence that says what to achieve".to_owned());
            }
            _ if self.goal.is_some() => return Err("a step can have only one “goal:” line".to_owned()),
            _ => self.goal = Some(text.to_owned()),
        }
        Ok(())
    }
}

/// Whether the text after `controls:` is meant as controls. A lesson written before there were any may have prose there.
pub(crate) fn resembles_controls(value: &str) -> bool {
    let Ok(controls) = ControlLine::parse_all(value) else { return false };
    let names_actor = value.split_whitespace().any(|word| word.parse::<ActorId>().is_ok());
    let has_choices = controls.iter().any(|control| control.variants.len() > 1);

    // Any sentence such as “only n1 can write” parses as a lab's command, so that alone is no evidence.
    let mut actions = controls.iter().flat_map(ControlLine::actions);
    let is_built_in = actions.any(|action| !matches!(action.command(), Some(Command::LabCommand { .. })));
    has_choices || names_actor && (is_built_in || value.contains('|'))
}

impl ControlLine {
    /// The actions of all variants.
    pub(crate) fn actions(&self) -> impl Iterator<Item = &StepAction> {
        self.variants.iter().flat_map(|variant| &variant.actions)
    }

    /// Parses the controls of one line, which are separated by `;`.
    pub(crate) fn parse_all(value: &str) -> Result<Vec<Self>, String> {
        let texts = value.split(';').map(str::trim).filter(|text| !text.is_empty());
        let controls: Vec<Self> = texts.map(Self::parse).collect::<Result<_, _>>()?;
        if controls.is_empty() {
            return Err("“controls:” needs a command, as in “controls: crash {n1..n3}”".to_owned());
        }
        Ok(controls)
    }

    fn parse(text: &str) -> Result<Self, String> {
        let is_partition = text
            .split_whitespace()
            .next()
            .is_some_and(|word| PARTITION_KEYWORDS.contains(&sim::names::current_keyword(word)));
        let (label, commands) = match text.split_once('|') {
            Some((label, commands)) if !is_partition => (label.trim(), commands.trim()),
            _ => ("", text),
        };
        let (fragments, words) = split_at_choices(commands)?;

        let mut phrases: Vec<String> = match label {
            "" => fragments.iter().map(|fragment| (*fragment).to_owned()).collect(),
            label => label.split(PLACEHOLDER).map(str::to_owned).collect(),
        };
        if phrases.len() > fragments.len() {
            return Err(format!("the label “{label}” has more {PLACEHOLDER} than its command has choices"));
        }
        // Choices without a placeholder follow the label.
        while phrases.len() < fragments.len() {
            phrases.last_mut().into_iter().for_each(|phrase| phrase.push(' '));
            phrases.push(String::new());
        }
        if label.is_empty() {
            phrases[0] = sim::kit::capitalized(&phrases[0]);
        }

        let mut texts = vec![(phrases[0].clone(), fragments[0].to_owned())];
        for (index, choices) in words.iter().enumerate() {
            let phrase = &phrases[index + 1];
            let fragment = fragments[index + 1];
            let extend = |(name, commands): &(String, String), Choice { caption, word }: &Choice| {
                (format!("{name}{caption}{phrase}"), format!("{commands}{word}{fragment}"))
            };
            texts = texts
                .iter()
                .flat_map(|text| choices.iter().map(move |choice| extend(text, choice)))
                .collect();
        }

        let variant =
            |(name, commands): (String, String)| Ok(Variant { name, actions: parse_actions(&commands)? });
        Ok(Self {
            variants: texts.into_iter().map(variant).collect::<Result<_, String>>()?,
            phrases: phrases.iter().map(|phrase| phrase.trim().to_owned()).collect(),
            choices: words
                .into_iter()
                .map(|word| word.into_iter().map(|choice| choice.caption).collect())
                .collect(),
        })
    }
}

/// Returns the text around the pairs of braces, and the choices within each.
fn split_at_choices(commands: &str) -> Result<(Vec<&str>, Vec<Vec<Choice>>), String> {
    let unbalanced =
        || format!("the braces in “{commands}” do not match. Write choices as {{n1,n3}} or {{n1..n5}}");
    let mut parts = commands.split('{');
    let mut fragments = vec![parts.next().unwrap_or_default()];
    let mut words = Vec::new();
    for part in parts {
        let (list, fragment) = part.split_once('}').ok_or_else(unbalanced)?;
        words.push(parse_choices(list)?);
        fragments.push(fragment);
    }

    if fragments.iter().any(|fragment| fragment.contains('}')) {
        return Err(unbalanced());
    }
    if words.len() > MAX_WORDS_WITH_CHOICES {
        return Err(format!("a control can have choices for at most {MAX_WORDS_WITH_CHOICES} words"));
    }
    Ok((fragments, words))
}

fn parse_choices(list: &str) -> Result<Vec<Choice>, String> {
    let mut choices = Vec::new();
    for item in list.split(',').map(str::trim) {
        let (caption, word) = item.split_once(':').unwrap_or((item, item));
        if caption.is_empty() || word.is_empty() {
            return Err(format!("“{{{list}}}” has an empty choice"));
        }

        if caption == word && word.contains("..") {
            let names = crate::scene::parse_actors(word)?.into_iter().map(|actor| actor.to_string());
            choices.extend(names.map(|word| Choice { caption: word.clone(), word }));
        } else {
            choices.push(Choice { caption: caption.trim().to_owned(), word: word.trim().to_owned() });
        }
    }

    if choices.len() > MAX_CHOICES_PER_WORD {
        return Err(format!("“{{{list}}}” has more than {MAX_CHOICES_PER_WORD} choices"));
    }
    Ok(choices)
}

/// Parses the actions of one control, which are joined by `&`.
fn parse_actions(text: &str) -> Result<Vec<StepAction>, String> {
    let actions = parse_setup_actions(&text.replace('&', ";"))?;
    let is_allowed = |action: &&StepAction| {
        matches!(
            action,
            StepAction::Wait(_) | StepAction::Until(_) | StepAction::Command { .. } | StepAction::Orders(_)
        )
    };
    match actions.iter().find(|action| !is_allowed(action)) {
        Some(action) => Err(format!("a control can run a command, “wait” or “until”, but not “{action}”")),
        None if actions.is_empty() => Err("a control needs a command after its label".to_owned()),
        None => Ok(actions),
    }
}

/// A `missed:` line.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Miss {
    pub condition: Condition,
    pub reason: String,
}

impl Miss {
    pub(crate) fn parse(value: &str) -> Result<Self, String> {
        let parts = value.split_once('|').map(|(condition, reason)| (condition.trim(), reason.trim()));
        let (text, reason) = parts
            .filter(|(_, reason)| !reason.is_empty())
            .ok_or("“missed:” needs a condition and a reason, as in “missed: down(n1) | n1 has crashed.”")?;

        let condition = Condition::parse(text).map_err(|error| format!("in “{text}”: {error}"))?;
        condition.validate_as_boolean(None)?;
        Ok(Self { condition, reason: reason.to_owned() })
    }
}
