//! Stores a step's exercise, notes, scene, marks and demo.
//!
//! [`LessonStep`] is a released, exhaustive struct, so it cannot gain fields. Its `show` list names what the step puts on screen,
//! and these are further entries in that list. They contain a space, which no name in a `show:` line can. Only this module knows
//! their form.

use crate::exercise::Spec;
use crate::exercise::node::NodeSpec;
use crate::format::file::{Lesson, LessonStep, StepAction};
use crate::format::notes::Note;
use crate::history_editor::Task;
use crate::scene::WrittenMark;

impl LessonStep {
    /// The step's `exercise:` line.
    pub fn exercise(&self) -> Option<Spec> {
        self.show.iter().find_map(|entry| entry.strip_prefix("exercise ")?.parse().ok())
    }

    /// The step's `exercise:` line, if it names a “be the node” exercise.
    pub fn node_exercise(&self) -> Option<NodeSpec> {
        self.show.iter().find_map(|entry| entry.strip_prefix("node-exercise ")?.parse().ok())
    }

    /// Whether the step has an `exercise:` line of either kind.
    pub fn has_exercise(&self) -> bool {
        self.show.iter().any(|entry| entry.starts_with("exercise ") || entry.starts_with("node-exercise "))
    }

    /// Whether the step has an `exercise: history` line.
    pub fn has_history_task(&self) -> bool {
        self.show.iter().any(|entry| entry.starts_with("history "))
    }

    /// Parses the step's `exercise: history` line, with its `do:` and `until:` lines.
    pub fn history_task(&self) -> Option<Task> {
        let line =
            |key: &str| self.show.iter().find_map(|entry| entry.strip_prefix("history ")?.strip_prefix(key));
        Some(Task {
            setup: line("exercise ")?.parse().ok()?,
            goal: line("until ")?.parse().ok()?,
            solution: line("do ")?.parse().ok()?,
        })
    }

    pub(crate) fn add_history_line(&mut self, key: &str, text: &str) {
        self.show.push(format!("history {key} {text}"));
    }

    /// Parses the notes and proofs that follow this step.
    pub fn notes(&self) -> impl Iterator<Item = Note> {
        self.show.iter().filter_map(|entry| {
            let (line, text) = entry.strip_prefix("note ")?.split_once(' ')?;
            Note::parse(line.parse().ok()?, text).ok()
        })
    }

    /// The names in the step's `show:` line.
    pub(crate) fn ui_elements(&self) -> impl Iterator<Item = &str> {
        self.show.iter().map(String::as_str).filter(|entry| !entry.contains(' '))
    }

    /// The number and the text of each of the step's `scene:` lines.
    pub(crate) fn scene_lines(&self) -> impl Iterator<Item = (usize, &str)> {
        self.numbered_lines("scene ")
    }

    /// The marks in the step's text, its replies and its `then:` line, in that order.
    pub(crate) fn marks(&self) -> impl Iterator<Item = WrittenMark> {
        self.show.iter().filter_map(|entry| {
            let mut parts = entry.strip_prefix("mark ")?.splitn(4, ' ');
            let passage = parts.next()?.parse().ok()?;
            let spans = parts.next()?.parse().ok()?..parts.next()?.parse().ok()?;
            Some(WrittenMark { passage, spans, source: parts.next()?.to_owned() })
        })
    }

    /// The index of each choice that has a target, and what follows its `@`.
    pub(crate) fn choice_targets(&self) -> impl Iterator<Item = (usize, &str)> {
        self.show.iter().filter_map(|entry| {
            let (choice, source) = entry.strip_prefix("candidate ")?.split_once(' ')?;
            Some((choice.parse().ok()?, source))
        })
    }

    pub(crate) fn add_choice_target(&mut self, choice: usize, source: &str) {
        self.show.push(format!("candidate {choice} {source}"));
    }

    pub(crate) fn has_scene_or_marks(&self) -> bool {
        self.show.iter().any(|entry| entry.starts_with("scene ") || entry.starts_with("mark "))
    }

    /// The actions of the step's `first:` line, and those of its `demo:` line.
    pub(crate) fn setup_and_demo(&self) -> (&[StepAction], &[StepAction]) {
        let start = self.show.iter().find_map(|entry| entry.strip_prefix("demo ")?.parse().ok());
        start.and_then(|start| self.setup.split_at_checked(start)).unwrap_or((&self.setup, &[]))
    }

    pub(crate) fn has_demo(&self) -> bool {
        !self.setup_and_demo().1.is_empty()
    }

    /// The actions go at the end of `first`, and the entry says where they start.
    pub(crate) fn set_demo(&mut self, actions: Vec<StepAction>) {
        self.show.push(format!("demo {}", self.setup.len()));
        self.setup.extend(actions);
    }

    /// The step's `goal:` line.
    pub fn goal(&self) -> Option<&str> {
        self.numbered_lines("goal ").next().map(|(_, text)| text)
    }

    pub fn has_controls(&self) -> bool {
        self.control_lines().next().is_some()
    }

    /// The number and the text of each of the step's `controls:` lines.
    pub(crate) fn control_lines(&self) -> impl Iterator<Item = (usize, &str)> {
        self.numbered_lines("controls ")
    }

    /// The number and the text of each of the step's `missed:` lines.
    pub(crate) fn miss_lines(&self) -> impl Iterator<Item = (usize, &str)> {
        self.numbered_lines("missed ")
    }

    /// Whether the step has a `goal:`, `controls:` or `missed:` line.
    pub(crate) fn has_task_lines(&self) -> bool {
        self.goal().is_some() || self.has_controls() || self.miss_lines().next().is_some()
    }

    pub(crate) fn add_task_line(&mut self, key: &str, line: usize, text: &str) {
        self.show.push(format!("{key} {line} {text}"));
    }

    fn numbered_lines(&self, prefix: &'static str) -> impl Iterator<Item = (usize, &str)> {
        self.show.iter().filter_map(move |entry| {
            let (line, text) = entry.strip_prefix(prefix)?.split_once(' ')?;
            Some((line.parse().ok()?, text))
        })
    }

    pub(crate) fn add_scene_line(&mut self, line: usize, text: &str) {
        self.show.push(format!("scene {line} {text}"));
    }

    pub(crate) fn add_mark(&mut self, WrittenMark { passage, spans, source }: &WrittenMark) {
        self.show.push(format!("mark {passage} {} {} {source}", spans.start, spans.end));
    }

    pub(crate) fn set_exercise(&mut self, spec: Spec) {
        self.show.push(format!("exercise {spec}"));
    }

    pub(crate) fn set_node_exercise(&mut self, spec: NodeSpec) {
        self.show.push(format!("node-exercise {spec}"));
    }

    /// Adds the note whose source `text` starts at `line`.
    pub(crate) fn add_note(&mut self, line: usize, text: &str) {
        self.show.push(format!("note {line} {text}"));
    }
}

impl Lesson {
    /// All notes and proofs, each with the index of the step that it follows.
    pub fn notes(&self) -> impl Iterator<Item = (usize, Note)> {
        self.steps.iter().enumerate().flat_map(|(index, step)| step.notes().map(move |note| (index, note)))
    }

    /// The note or proof with this ID, and the index of the step that it follows.
    pub fn note(&self, id: &str) -> Option<(usize, Note)> {
        self.notes().find(|(_, note)| note.ids.iter().any(|known| known == id))
    }
}
