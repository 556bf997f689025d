//! Parses a lesson file, line by line.

use super::StepTask;
use super::action::CONTINUE_USAGE;
use super::history_step;
use super::history_step::HistoryLines;
use super::{
    AnswerChoice, Hint, HintKind, Lesson, LessonFileError, LessonStep, MAX_LESSON_FILE_BYTES,
    MAX_PROSE_WORDS_PER_STEP, MAX_RUNS_PER_SEARCH_ACTION, MAX_STEPS_PER_LESSON, PredictionQuestion,
    REVEALABLE_UI_ELEMENTS, StepAction, StepInstructionLineNumbers,
};
use crate::condition::Condition;
use crate::exercise::{Kind, Spec};
use crate::format::header::{
    ASSIGNMENT_HEADER_KEYS, ASSIGNMENT_REQUIREMENT_KEYS, LabRunSpec, display_file_name,
};
use crate::format::notes::Note;
use crate::format::prose::Paragraph;
use crate::format::suggestions::suggestion;
use crate::scene::{Passage, WrittenMark, parse_marked_paragraph, resembles_figure, split_choice_and_target};
use crate::task::{TASK_KEYS, resembles_controls};
use sim::Span;
use sim::collections::ordered::SortedSet;
use text::spelling::closest_match;

const LESSON_HEADER_KEYS: &[&str] = &["title", "path", "lab", "needs", "mistake", "source", "say", "next"];
/// The instructions of a step, in their required order.
const STEP_INSTRUCTION_KEYS: &[&str] = &[
    "show",
    "first",
    "exercise",
    "play",
    "meanwhile",
    "predict",
    "do",
    "button",
    "until",
    "waiting",
    "hint",
    "then",
];

impl Lesson {
    /// Parses a lesson.
    ///
    /// # Errors
    /// Returns the line number and what was expected there.
    pub fn parse(id: &str, text: &str) -> Result<Self, LessonFileError> {
        if text.len() > MAX_LESSON_FILE_BYTES {
            let reason = format!("the file is larger than the limit of {MAX_LESSON_FILE_BYTES} bytes");
            return Err(LessonFileError { file: display_file_name(id), line: 1, reason });
        }
        let text = crate::format::markdown::without_comments(text.trim_start_matches('\u{feff}'));
        let lines: Vec<&str> = text.lines().map(str::trim_end).collect();
        let has_scenes = lines.iter().any(|line| scene_value(line).is_some_and(resembles_figure));
        let mut reader = LessonParser { file_name: id, lines, has_scenes, ..LessonParser::default() };
        let mut lesson = reader.parse_header()?;
        while reader.seek_non_blank_line() && reader.parse_program_block(&mut lesson)? {}
        while reader.seek_non_blank_line() {
            if lesson.steps.len() == MAX_STEPS_PER_LESSON {
                return Err(reader.error(format!("a lesson is limited to {MAX_STEPS_PER_LESSON} steps")));
            }
            let mut step = reader.parse_step(&lesson.steps)?;
            reader.parse_notes(&mut step)?;
            lesson.steps.push(step);
        }
        if lesson.steps.is_empty() {
            return Err(reader.error("a lesson needs at least one step: “## Title {#id}”"));
        }
        let mut seen = SortedSet::new();
        for step in &lesson.steps {
            if !seen.insert(step.id.as_str()) {
                let reason = format!("two steps have the ID “{}”", step.id);
                return Err(LessonFileError { file: display_file_name(id), line: step.line, reason });
            }
        }
        let notes: Vec<&Note> = lesson.notes().map(|(_, note)| note).collect();
        for note in &notes {
            if let Some(taken) = note.ids.iter().find(|id| !seen.insert(id.as_str())) {
                let reason = format!("a step or another note already has the ID “{taken}”");
                return Err(LessonFileError { file: display_file_name(id), line: note.line, reason });
            }
        }
        Ok(lesson)
    }

    /// The index of the step with this ID.
    pub fn step_index(&self, id: &str) -> Option<usize> {
        self.steps.iter().position(|step| step.id == id)
    }
}

/// Removes `word` and the whitespace after it from the start of `text`. Returns `None` if `text` does not start with `word`
/// followed by whitespace.
fn strip_leading_word<'t>(text: &'t str, word: &str) -> Option<&'t str> {
    text.strip_prefix(word).filter(|rest| rest.starts_with(char::is_whitespace)).map(str::trim_start)
}

/// Whether a line starts with a tab, or with two spaces of any kind.
pub(crate) fn is_indented(line: &str) -> bool {
    line.starts_with('\t') || line.chars().take_while(|c| c.is_whitespace()).count() >= 2
}

/// The key of the instruction on this line, if it is spelt exactly.
fn instruction_key(line: &str) -> Option<&str> {
    match line.split_once([':', '：'])?.0.split_whitespace().collect::<Vec<_>>()[..] {
        ["hint", delay] => delay.parse::<Span>().is_ok().then_some("hint"),
        [key] => (key != "hint" && STEP_INSTRUCTION_KEYS.contains(&key)).then_some(key),
        _ => None,
    }
}

pub(crate) fn starts_with_instruction(line: &str) -> bool {
    instruction_key(line).is_some()
}

/// Returns the value of a `scene:` line, or `None` for any other line.
fn scene_value(line: &str) -> Option<&str> {
    line.trim_start().strip_prefix("scene:").map(str::trim)
}

/// Returns the key and the value of a `goal:`, `controls:` or `missed:` line. Within a step's text, such a line may be prose.
fn task_line(line: &str, is_text_over: bool) -> Option<(&str, &str)> {
    let (key, value) = line.trim_start().split_once(':').filter(|(key, _)| TASK_KEYS.contains(key))?;
    let is_meant = is_text_over || key == "controls" && run::on_demand::call(|| resembles_controls(value));
    is_meant.then(|| (key, value.trim()))
}

/// Returns a line's key and the task's key that it resembles, unless it is another instruction's.
fn misspelt_task_key(line: &str) -> Option<(&str, &'static str)> {
    let (word, _) = line.split_once(':').filter(|_| !starts_with_instruction(line))?;
    Some((word, closest_match(word, TASK_KEYS)?))
}

/// Whether a line is the heading of a step or a note.
fn is_section_heading(line: &str) -> bool {
    ["##", "###"].iter().any(|marks| strip_leading_word(line, marks).is_some())
}

/// Parses actions as in a `first:` line.
pub(crate) fn parse_setup_actions(value: &str) -> Result<Vec<StepAction>, String> {
    let parser = LessonParser::default();
    parser.parse_actions(value, true).map_err(|error| error.reason)
}

/// Reads the other ways of marking the correct choice: a task list's `[x]`, and what Markdown formatters make of `*`.
fn read_alternative_marks(choices: &mut [AnswerChoice]) {
    for choice in choices {
        let marked =
            ["[x]", "[X]", "-", "\\*"].iter().find_map(|mark| strip_leading_word(&choice.text, mark));
        choice.right = marked.is_some();
        choice.text = marked.or(strip_leading_word(&choice.text, "[ ]")).unwrap_or(&choice.text).to_owned();
    }
}

/// Returns the text after the bullet if `line` is an item of a bulleted list, such as one of a question's choices.
fn strip_bullet(line: &str) -> Option<&str> {
    let rest = line.strip_prefix(crate::format::markdown::BULLET_CHARS)?;
    rest.starts_with(char::is_whitespace).then(|| rest.trim_start())
}

/// Splits an answer choice written as `TEXT | if CONDITION` into its text and its condition. Returns `None` if it has no
/// condition.
fn split_choice_and_condition(choice: &str) -> Option<(&str, &str)> {
    choice
        .match_indices('|')
        .find_map(|(at, _)| Some((&choice[..at], strip_leading_word(choice[at + 1..].trim_start(), "if")?)))
}

#[derive(Default)]
struct LessonParser<'a> {
    file_name: &'a str,
    lines: Vec<&'a str>,
    line_index: usize,
    /// The index of the first line of the current paragraph.
    paragraph_start_index: usize,
    /// Only a lesson with a scene has marks. In any other, text that looks like a mark or a `scene:` line is prose.
    has_scenes: bool,
    /// The marks of the current step so far.
    marks: Vec<WrittenMark>,
}

impl LessonParser<'_> {
    fn error(&self, reason: impl Into<String>) -> LessonFileError {
        LessonFileError {
            file: display_file_name(self.file_name),
            line: self.line_index + 1,
            reason: reason.into(),
        }
    }

    fn current_line(&self) -> Option<&str> {
        self.lines.get(self.line_index).copied()
    }

    /// Skips blank lines. Returns whether any lines remain.
    fn seek_non_blank_line(&mut self) -> bool {
        while self.current_line().is_some_and(|line| line.trim().is_empty()) {
            self.line_index += 1;
        }
        self.current_line().is_some()
    }

    /// Consumes a `# Title` line, if one comes next.
    fn parse_title_line(&mut self) -> Option<String> {
        self.seek_non_blank_line();
        let title =
            strip_leading_word(self.current_line()?, "#").filter(|title| !title.contains("{#"))?.to_owned();
        self.line_index += 1;
        Some(title)
    }

    fn parse_header(&mut self) -> Result<Lesson, LessonFileError> {
        let title_above = self.parse_title_line();
        self.seek_non_blank_line();
        if self.current_line() != Some("---") {
            return Err(self.error("a lesson must start with a header between two “---” lines"));
        }
        self.line_index += 1;
        let mut lesson = Lesson {
            id: self.file_name.to_owned(),
            title: String::new(),
            path: String::new(),
            number: 1,
            lab: String::new(),
            revision: 1,
            seed: 1,
            set: Vec::new(),
            needs: Vec::new(),
            mistake: String::new(),
            source: String::new(),
            say: String::new(),
            next: Vec::new(),
            programs: Vec::new(),
            steps: Vec::new(),
        };
        let mut seen = SortedSet::new();
        loop {
            self.seek_non_blank_line();
            let Some(line) = self.current_line() else {
                return Err(self.error("the header is not closed. End it with a “---” line"));
            };
            if line == "---" {
                break;
            }
            let Some((key, value)) = line.split_once(':') else {
                return Err(self.error("expected “key: value” or “---”"));
            };
            let (key, value) = (key.trim().to_lowercase(), crate::format::header::unquote(value));
            if !seen.insert(key.clone()) {
                return Err(self.error(format!("“{key}” appears twice. Remove one of the lines")));
            }
            self.parse_header_line(&mut lesson, &key, &value)?;
            self.line_index += 1;
        }
        let line = self.line_index + 1;
        self.line_index += 1;
        if let Some(title) = title_above.or_else(|| self.parse_title_line())
            && seen.insert("title".to_owned())
        {
            lesson.title = title;
        }
        for needed in ["title", "lab"] {
            if !seen.contains(needed) {
                return Err(LessonFileError {
                    line,
                    ..self.error(format!("the header has no “{needed}:” line"))
                });
            }
        }
        Ok(lesson)
    }

    fn parse_header_line(&self, lesson: &mut Lesson, key: &str, value: &str) -> Result<(), LessonFileError> {
        let listed = |separator: char| {
            value
                .split(separator)
                .map(|part| part.trim().to_owned())
                .filter(|part| !part.is_empty())
                .collect()
        };
        match key {
            "title" => lesson.title = value.to_owned(),
            "path" => {
                let (path, number) = value.rsplit_once(char::is_whitespace).unwrap_or((value, "1"));
                lesson.path = path.trim_end().replace('-', " ");
                lesson.number = number
                    .parse()
                    .map_err(|_| self.error("“path:” needs a path's name and a position, as in “first 1”"))?;
            }
            "lab" => {
                let lab_spec = LabRunSpec::parse(value).map_err(|e| self.error(e))?;
                lab_spec.to_run().map_err(|e| self.error(e))?;
                let LabRunSpec { lab_id, revision, seed, setting_assignments } = lab_spec;
                (lesson.lab, lesson.seed, lesson.set) = (lab_id, seed, setting_assignments);
                lesson.revision = revision.unwrap_or(1);
            }
            "needs" => lesson.needs = listed(';'),
            "next" => lesson.next = listed(';'),
            "mistake" => lesson.mistake = value.to_owned(),
            "source" => lesson.source = value.to_owned(),
            "say" => lesson.say = value.to_owned(),
            _ if ASSIGNMENT_HEADER_KEYS.contains(&key) => {
                let asks = ASSIGNMENT_REQUIREMENT_KEYS.join(":”, “");
                return Err(self.error(format!(
                    "“{key}:” is only valid in an assignment, which needs one of these header keys: “{asks}:”"
                )));
            }
            _ => {
                return Err(self.error(match closest_match(key, LESSON_HEADER_KEYS.iter().copied()) {
                    Some(meant) => format!("unknown header key “{key}:”; did you mean “{meant}:”?"),
                    None => {
                        format!("unknown header key “{key}:”; the keys are {}", LESSON_HEADER_KEYS.join(", "))
                    }
                }));
            }
        }
        Ok(())
    }

    /// Parses a fenced code block marked `program NAME`, if one starts at the current line, and adds its code to
    /// `lesson.programs`. Returns whether there was such a block.
    fn parse_program_block(&mut self, lesson: &mut Lesson) -> Result<bool, LessonFileError> {
        let Some(name) = self.current_line().and_then(|line| strip_leading_word(line, "```program")) else {
            return Ok(false);
        };
        let name = name.trim().to_owned();
        let rest = &self.lines[self.line_index + 1..];
        let Some(length) = rest.iter().position(|line| *line == "```") else {
            return Err(self.error(format!("the program “{name}” is not closed. End it with ```")));
        };
        lesson.programs.push((name, rest[..length].join("\n") + "\n"));
        self.line_index += length + 2;
        Ok(true)
    }

    fn parse_step(&mut self, earlier: &[LessonStep]) -> Result<LessonStep, LessonFileError> {
        let line = self.current_line().unwrap_or_default();
        let heading = strip_leading_word(line, "##").and_then(|rest| rest.strip_suffix('}'));
        let Some((title, id)) = heading.and_then(|rest| rest.split_once("{#")) else {
            return Err(self.error("expected a step: “## Title {#id}”"));
        };
        let (title, id) = (title.trim().to_owned(), id.to_owned());
        let mut step = LessonStep { id, title, line: self.line_index + 1, ..LessonStep::default() };
        self.line_index += 1;
        let mut history: Option<HistoryLines> = None;
        let mut last = 0;
        let mut paragraph = String::new();
        while let Some(line) = self.current_line().map(str::to_owned) {
            // Before the instructions, a subheading is part of the text.
            let is_text_over = last > 0 || !step.scene.is_empty() || step.has_controls();
            if strip_leading_word(&line, "##").is_some() || is_text_over && is_section_heading(&line) {
                break;
            }
            if let Some(value) = scene_value(&line).filter(|_| self.has_scenes) {
                self.end_paragraph(&mut paragraph, &mut step.prose)?;
                step.add_scene_line(self.line_index + 1, value, earlier)
                    .map_err(|reason| self.error(reason))?;
                self.line_index += 1;
                continue;
            }
            if let Some((key, value)) = task_line(&line, is_text_over) {
                self.end_paragraph(&mut paragraph, &mut step.prose)?;
                run::on_demand::call(|| step.add_task_line(key, self.line_index + 1, value))
                    .map_err(|reason| self.error(reason))?;
                self.line_index += 1;
                continue;
            }
            if is_text_over && let Some(value) = line.strip_prefix("demo:") {
                if !step.is_challenge() || !step.demo.is_empty() {
                    return Err(
                        self.error("a step can have one “demo:”, after an “until:” that calls survived()")
                    );
                }
                step.demo = self.parse_actions(value, false)?;
                self.line_index += 1;
                continue;
            }
            if is_text_over && let Some((word, known)) = misspelt_task_key(&line) {
                return Err(self.error(format!("unknown instruction “{word}:”; did you mean “{known}:”?")));
            }
            let Some((key, value)) = self.split_instruction_key_value(&line)? else {
                if is_text_over {
                    if line.trim().is_empty() {
                        self.line_index += 1;
                        continue;
                    }
                    let key = line.split_once(':').and_then(|(key, _)| key.split_whitespace().next());
                    let advice = suggestion(key.unwrap_or_default(), ["hint", "scene", "demo"]);
                    return Err(self.error(format!(
                        "a step's text must come before its instructions; to continue after “then:”, indent the line{advice}"
                    )));
                }
                self.append_prose_line(&line, &mut paragraph, &mut step.prose)?;
                self.line_index += 1;
                continue;
            };
            let order =
                STEP_INSTRUCTION_KEYS.iter().position(|k| *k == key.split(' ').next().unwrap_or_default());
            let order = order.unwrap_or(0) + 1;
            if order < last || (order == last && !key.starts_with("hint")) {
                return Err(self.error(format!(
                    "the parts of a step must be in this order: text, {}",
                    STEP_INSTRUCTION_KEYS.join(", ")
                )));
            }
            self.end_paragraph(&mut paragraph, &mut step.prose)?;
            last = order;
            if history_step::is_history_instruction(history.is_some(), &key, &value) {
                run::on_demand::call(|| {
                    history.get_or_insert_default().add(&mut step, self.line_index + 1, &key, &value)
                })
                .map_err(|reason| self.error(reason))?;
                self.line_index += 1;
            } else {
                self.parse_instruction(&mut step, &key, &value)?;
            }
        }
        self.end_paragraph(&mut paragraph, &mut step.prose)?;
        step.marks = std::mem::take(&mut self.marks);
        let words: usize = step.prose.iter().map(Paragraph::word_count).sum();
        if words > MAX_PROSE_WORDS_PER_STEP {
            return Err(LessonFileError {
                file: display_file_name(self.file_name),
                line: step.line,
                reason: format!(
                    "step “{}” has {words} words; the limit is {MAX_PROSE_WORDS_PER_STEP}",
                    step.id
                ),
            });
        }
        if history.is_none()
            && step.has_task_lines()
            && (step.until.is_none() || step.solution.is_empty() || !step.button.is_empty())
        {
            let reason = "a step with “goal:”, “controls:” or “missed:” needs “do:” and “until:”, and cannot have “button:”";
            return Err(LessonFileError { line: step.line, ..self.error(reason) });
        }
        if let Some(history) = history {
            let task = history
                .finish(&step)
                .map_err(|reason| LessonFileError { line: step.line, ..self.error(reason) })?;
            step.task = StepTask::History(Box::new(task));
        } else if step.has_exercise() {
            let has_control = !step.button.is_empty()
                || step.hints.iter().any(|hint| !matches!(hint.kind, HintKind::Words(_)));
            if has_control || step.lines != StepInstructionLineNumbers::default() {
                let reason = "a step with “exercise:” can otherwise have only “show:”, “first:”, text hints and “then:”";
                return Err(LessonFileError { line: step.line, ..self.error(reason) });
            }
        } else if step.predict.is_none() && step.until.is_none() {
            return Err(self.error(format!(
                "step “{}” gives the learner nothing to do. Add “predict:”, “until:” or “exercise:”",
                step.id
            )));
        }
        Ok(step)
    }

    /// Parses the notes and proofs that follow a step.
    fn parse_notes(&mut self, step: &mut LessonStep) -> Result<(), LessonFileError> {
        while self.current_line().is_some_and(|line| line.starts_with("###")) {
            let line = self.line_index + 1;
            let end = line + self.lines[line..].iter().take_while(|line| !is_section_heading(line)).count();
            let text = self.lines[self.line_index..end].join("\n");
            let note = Note::parse(line, &text)
                .map_err(|problem| LessonFileError { line: problem.line, ..self.error(problem.reason) })?;
            step.notes.push(note);
            self.line_index = end;
        }
        Ok(())
    }

    /// Whether the rest of the current step has a question or a goal.
    fn has_task_ahead(&self) -> bool {
        let mut rest =
            self.lines[self.line_index..].iter().take_while(|line| strip_leading_word(line, "##").is_none());
        rest.any(|line| matches!(instruction_key(line), Some("predict" | "until")))
    }

    /// Splits a line into its key and value if it is an instruction. Fails if the key looks like a misspelt instruction.
    fn split_instruction_key_value(&self, line: &str) -> Result<Option<(String, String)>, LessonFileError> {
        let Some((key, value)) = line.split_once([':', '：']) else { return Ok(None) };
        let words: Vec<&str> = key.split_whitespace().collect();
        let (key, word) = (words.join(" "), words.first().copied().unwrap_or_default());
        if words.len() > 2 || !key.is_ascii() {
            return Ok(None);
        }
        // The text of an ordinary step may begin with “Exercise:”.
        let resembles_exercise = closest_match(&word.to_lowercase(), ["exercise"]).is_some();
        if resembles_exercise
            && history_step::history_setup(value).is_none()
            && value.parse::<Spec>().is_err()
            && self.has_task_ahead()
        {
            return Ok(None);
        }
        if STEP_INSTRUCTION_KEYS.contains(&word) && (word == "hint" || key == word) {
            return Ok(Some((key, value.trim().to_owned())));
        }
        // Indented prose, and prose with a space before its colon as in French, may resemble an instruction.
        let is_plain = line.strip_prefix(word).is_some_and(|rest| rest.starts_with(':'));
        if !is_plain && !STEP_INSTRUCTION_KEYS.contains(&word.to_lowercase().as_str()) {
            return Ok(None);
        }
        let keys = STEP_INSTRUCTION_KEYS.iter().copied().chain(self.has_scenes.then_some("scene"));
        match closest_match(word, keys).filter(|_| key == word) {
            Some(known) => {
                Err(self.error(format!("unknown instruction “{word}:”; did you mean “{known}:”?")))
            }
            None => Ok(None),
        }
    }

    fn append_prose_line(
        &mut self,
        line: &str,
        paragraph: &mut String,
        prose: &mut Vec<Paragraph>,
    ) -> Result<(), LessonFileError> {
        if line.trim().is_empty() {
            return self.end_paragraph(paragraph, prose);
        }
        if paragraph.is_empty() {
            self.paragraph_start_index = self.line_index;
        } else {
            paragraph.push(' ');
        }
        paragraph.push_str(line.trim());
        Ok(())
    }

    fn end_paragraph(
        &mut self,
        paragraph: &mut String,
        prose: &mut Vec<Paragraph>,
    ) -> Result<(), LessonFileError> {
        if !paragraph.is_empty() {
            let passage = Passage::Intro(prose.len());
            prose.push(self.parse_paragraph(
                &std::mem::take(paragraph),
                self.paragraph_start_index,
                passage,
            )?);
        }
        Ok(())
    }

    /// Parses a paragraph that starts at line index `line_index`.
    fn parse_paragraph(
        &mut self,
        text: &str,
        line_index: usize,
        passage: Passage,
    ) -> Result<Paragraph, LessonFileError> {
        let wrong = |reason| LessonFileError {
            file: display_file_name(self.file_name),
            line: line_index + 1,
            reason,
        };
        let parsed = match self.has_scenes {
            true => parse_marked_paragraph(text, passage),
            false => Paragraph::parse(text).map(|paragraph| (paragraph, Vec::new())),
        };
        let (paragraph, marks) = parsed.map_err(wrong)?;
        self.marks.extend(marks);
        Ok(Paragraph { line: line_index + 1, ..paragraph })
    }

    fn parse_condition(&self, text: &str) -> Result<Condition, LessonFileError> {
        let condition = Condition::parse(text).map_err(|e| self.error(format!("in “{text}”: {e}")))?;
        condition.validate_as_boolean(None).map_err(|e| self.error(e))?;
        Ok(condition)
    }

    /// Parses an expression that evaluates to a time.
    fn parse_time_expression(&self, text: &str) -> Result<Condition, LessonFileError> {
        let moment = Condition::parse(text).map_err(|e| self.error(format!("in “{text}”: {e}")))?;
        moment.validate_as_value_expression(None).map_err(|e| self.error(e))?;
        Ok(moment)
    }

    fn parse_instruction(
        &mut self,
        step: &mut LessonStep,
        key: &str,
        value: &str,
    ) -> Result<(), LessonFileError> {
        match key {
            "show" => {
                let part = |part: &str| match part.split_once('=') {
                    Some(("strip", title)) => {
                        step.strip = Some(title.to_lowercase().replace('-', " "));
                        "strip".to_owned()
                    }
                    _ => part.to_owned(),
                };
                let parts: Vec<String> = value.split_whitespace().map(part).collect();
                if let Some(unknown) =
                    parts.iter().find(|part| !REVEALABLE_UI_ELEMENTS.contains(&part.as_str()))
                {
                    let name = unknown.split('=').next().unwrap_or_default();
                    let advice = suggestion(name, REVEALABLE_UI_ELEMENTS.iter().copied());
                    let reason = format!(
                        "“{unknown}” is not a UI element that a step can show; use one of {}{advice}",
                        REVEALABLE_UI_ELEMENTS.join(", ")
                    );
                    return Err(self.error(reason));
                }
                step.show.extend(parts);
            }
            "play" => {
                (step.play, step.lines.play) = (Some(self.parse_condition(value)?), self.line_index + 1);
            }
            "exercise" if Kind::named(value).is_none() => {
                step.task = StepTask::NodeExercise(value.parse().map_err(|error: String| self.error(error))?);
            }
            "exercise" => step.task = StepTask::Exercise(value.parse::<Spec>().map_err(|e| self.error(e))?),
            "meanwhile" => step.meanwhile = value.to_owned(),
            "first" => step.setup = self.parse_actions(value, true)?,
            "button" => step.button = value.to_owned(),
            "until" => {
                (step.until, step.lines.until) = (Some(self.parse_condition(value)?), self.line_index + 1);
            }
            "waiting" => step.waiting = value.to_owned(),
            "do" => {
                (step.solution, step.lines.solution) =
                    (self.parse_actions(value, false)?, self.line_index + 1)
            }
            "predict" => {
                self.line_index += 1;
                step.lines.predict = self.line_index;
                let mut choices = self.parse_choices()?;
                if self.has_scenes {
                    self.take_targets(&mut choices, step.lines.predict)?;
                }
                step.predict = Some(PredictionQuestion { question: value.to_owned(), choices });
                return Ok(());
            }
            "then" => {
                let (mut text, began) = (value.to_owned(), self.line_index);
                while let Some(more) = self.peek_continuation_line() {
                    text.push(' ');
                    text.push_str(more.trim());
                    self.line_index += 1;
                }
                step.then = vec![self.parse_paragraph(&text, began, Passage::Closing)?];
            }
            hint => {
                let after = hint.strip_prefix("hint ").and_then(|span| span.parse().ok());
                let after = after.ok_or_else(|| self.error("a hint needs a delay, as in “hint 20s: …”"))?;
                let kind = match strip_leading_word(value, "point") {
                    Some(name) => HintKind::Point(name.trim().to_owned()),
                    None if value == "offer" => HintKind::OfferSolution,
                    None => HintKind::Words(self.append_following_bullets_to_hint(value)),
                };
                step.hints.push(Hint { after, kind });
            }
        }
        self.line_index += 1;
        Ok(())
    }

    /// Consumes the bulleted list that follows a hint, if there is one. Returns `text` followed by the list's items, one per
    /// line.
    fn append_following_bullets_to_hint(&mut self, text: &str) -> String {
        let mut lines = vec![text.to_owned()];
        while let Some(next) = (self.line_index + 1..self.lines.len()).find(|at| !self.lines[*at].is_empty())
            && let Some(item) = strip_bullet(self.lines[next])
        {
            lines.push(item.to_owned());
            self.line_index = next;
        }
        lines.join("\n")
    }

    /// The next line, if it is an indented continuation of this one.
    fn peek_continuation_line(&self) -> Option<&str> {
        self.lines.get(self.line_index + 1).copied().filter(|line| is_indented(line))
    }

    fn parse_actions(&self, value: &str, is_setup: bool) -> Result<Vec<StepAction>, LessonFileError> {
        let mut actions = Vec::new();
        for part in value.split(';').map(str::trim).filter(|part| !part.is_empty()) {
            let words = part.split_once(char::is_whitespace).map(|(verb, rest)| (verb, rest.trim_start()));
            let action = match words {
                Some(("wait", span)) => StepAction::Wait(
                    span.parse().map_err(|e: sim::time::ParseSpanError| self.error(e.to_string()))?,
                ),
                Some(("until", condition)) => StepAction::Until(self.parse_condition(condition)?),
                Some(("back", step)) => StepAction::Back(step.trim_start_matches('#').to_owned()),
                Some(("look", moment)) => StepAction::Look(self.parse_time_expression(moment)?),
                Some(("program", name)) => StepAction::Program(name.to_owned()),
                Some(("continue", _)) if !is_setup => return Err(self.error(CONTINUE_USAGE)),
                Some(("search", runs)) => {
                    let wrong =
                        |_| self.error(format!("“search {runs}” needs a number of runs, as in “search 100”"));
                    let runs = runs.parse().map_err(wrong)?;
                    if runs > MAX_RUNS_PER_SEARCH_ACTION {
                        return Err(
                            self.error(format!("a search is limited to {MAX_RUNS_PER_SEARCH_ACTION} runs"))
                        );
                    }
                    StepAction::Search(runs)
                }
                Some((verb @ ("lab" | "replay"), _)) if !(is_setup && actions.is_empty()) => {
                    let reason =
                        format!("“{verb}” starts a new run, so it must come at the start of a “first:” line");
                    return Err(self.error(reason));
                }
                _ => StepAction::parse_command(part).map_err(|reason| self.error(reason))?,
            };
            actions.push(action);
        }
        Ok(actions)
    }

    fn parse_choices(&mut self) -> Result<Vec<AnswerChoice>, LessonFileError> {
        let mut choices = Vec::new();
        let is_choice = |line: &&str| strip_bullet(line).is_some();
        // Choices may be separated by blank lines.
        let skip = |reader: &mut Self| {
            let blank = reader.lines[reader.line_index..].iter().take_while(|line| line.is_empty()).count();
            let goes_on = reader.lines.get(reader.line_index + blank).is_some_and(&is_choice);
            reader.line_index += if goes_on { blank } else { 0 };
        };
        skip(self);
        while let Some(rest) = self.current_line().and_then(strip_bullet).map(str::to_owned) {
            let (text, when) = match split_choice_and_condition(&rest) {
                Some((text, condition)) => (text.to_owned(), Some(self.parse_condition(condition)?)),
                None => (rest.clone(), None),
            };
            let (right, text) = match strip_leading_word(&text, "*") {
                Some(text) => (true, text.trim().to_owned()),
                None => (false, text.trim().to_owned()),
            };
            let (mut reply, line) = (String::new(), self.line_index + 1);
            // Markdown formatters indent the instructions that follow the last choice, as if they were part of its reply.
            let is_reply = |line: &&str| {
                !matches!(
                    instruction_key(line),
                    Some("do" | "button" | "until" | "waiting" | "hint" | "then")
                )
            };
            while let Some(more) = self.peek_continuation_line().filter(is_reply) {
                reply.push_str(if reply.is_empty() { "" } else { " " });
                reply.push_str(more.trim());
                self.line_index += 1;
            }
            let (reply, see) = match reply.split_once("see: ") {
                Some((reply, moment)) => (reply.trim().to_owned(), self.parse_feedback_jump_time(moment)?),
                None => (reply, None),
            };
            if reply.is_empty() {
                return Err(self.error(format!(
                    "the choice “{text}” has no reply. Add one on an indented line below it"
                )));
            }
            let reply = self.parse_paragraph(&reply, line, Passage::Reply(choices.len()))?;
            choices.push(AnswerChoice { line, text, target: None, when, right, reply, see });
            self.line_index += 1;
            skip(self);
        }
        if choices.len() < 2 {
            return Err(self.error("a question needs at least two choices: “- text | if condition”"));
        }
        if choices.iter().all(|choice| !choice.right && choice.when.is_none()) {
            read_alternative_marks(&mut choices);
        }
        let starred = choices.iter().filter(|choice| choice.right).count();
        let asked = choices.iter().filter(|choice| choice.when.is_some()).count();
        match (starred, asked) {
            (0, n) if n == choices.len() => Ok(choices),
            (1, 0) => Ok(choices),
            _ => Err(self.error(
                "either give every choice an “if” condition, or mark the one correct choice with “*” or “[x]”",
            )),
        }
    }

    /// Moves the targets of the choices that have one out of their text. The question is on `line`.
    fn take_targets(&self, choices: &mut [AnswerChoice], line: usize) -> Result<(), LessonFileError> {
        for choice in choices.iter_mut() {
            let (text, target) = split_choice_and_target(&choice.text)
                .map_err(|reason| LessonFileError { line: choice.line, ..self.error(reason) })?;
            if let Some(source) = target {
                choice.target = Some(source.to_owned());
                choice.text = text.to_owned();
            }
        }

        if choices.iter().filter(|choice| choice.target.is_some()).count() == 1 {
            let reason =
                "only one choice has a target, which singles it out. Give another choice a target too";
            return Err(LessonFileError { line, ..self.error(reason) });
        }
        Ok(())
    }

    /// Parses the text after `see:` in an answer's feedback, as an expression for the time that its link jumps to. Returns
    /// `None` for text such as `lab raft`, which names a lab instead of a time.
    fn parse_feedback_jump_time(&self, text: &str) -> Result<Option<Condition>, LessonFileError> {
        if text.starts_with("lab ") { Ok(None) } else { self.parse_time_expression(text).map(Some) }
    }
}
