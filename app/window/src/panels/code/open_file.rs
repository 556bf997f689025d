//! Which of the program's files the editor shows, and the way back from definitions.
//!
//! Each file has a text field of its own, so it keeps its cursor, its scroll position and its undo history.

use drawing::widgets::code::cursor;
use eframe::egui::text_edit::TextEditState;
use eframe::egui::{Context, Id};
use sim::lab::code::files::{self, FileSpan};
use state::State;

use super::definition;

#[derive(Default)]
pub(super) struct OpenFile {
    name: String,
    /// The files that the program had in the last frame.
    known: Vec<String>,
    /// The file and the offset from which each jump to a definition started.
    way_back: Vec<(String, usize)>,
    /// Whether the editor takes the focus once it has been shown.
    pub wants_focus: bool,
    /// The offset to which the cursor jumps in the next frame.
    jump: Option<usize>,
    /// Whether another file has been opened since the name was last saved.
    has_switched: bool,
    /// The debugger's position at which the restored file had been opened.
    restored_at: Option<String>,
}

fn editor_id(file: &str) -> Id {
    Id::unique("program").with(file)
}

/// A program and its files. Finding the files scans the whole text, so a frame does it once.
pub(super) struct SplitProgram<'a> {
    pub text: &'a str,
    pub files: Vec<FileSpan<'a>>,
}

impl<'a> SplitProgram<'a> {
    pub fn new(text: &'a str) -> Self {
        Self { text, files: files::spans(text) }
    }

    /// The file that contains this line of the whole program.
    pub fn file_at_line(&self, line: u32) -> &'a str {
        self.files.iter().rfind(|it| it.lines_before < line).unwrap_or(&self.files[0]).name
    }
}

impl OpenFile {
    /// The open file, or the main file if `program` has none of that name.
    pub fn span<'a>(&self, program: &SplitProgram<'a>) -> FileSpan<'a> {
        *program.files.iter().find(|it| it.name == self.name).unwrap_or(&program.files[0])
    }

    pub fn editor_id(&self) -> Id {
        editor_id(&self.name)
    }

    /// Forgets the files that `program` no longer has, so that a new file cannot inherit their undo history.
    pub fn update(&mut self, context: &Context, program: &SplitProgram<'_>) {
        let names: Vec<String> = program.files.iter().map(|it| it.name.to_owned()).collect();
        for gone in self.known.iter().filter(|it| !names.contains(it)) {
            TextEditState::default().store(context, editor_id(gone));
        }
        self.way_back.retain(|(file, _)| names.contains(file));
        self.known = names;
        self.open(context, self.span(program).name);
    }

    /// Forgets every file.
    pub fn reset(&mut self, context: &Context) {
        for file in std::mem::take(self).known {
            TextEditState::default().store(context, editor_id(&file));
        }
    }

    /// Opens the file that was open when the draft was last shown. Returns whether there is one.
    pub fn restore(&mut self, state: &State) -> bool {
        let Some((name, position)) = state.saved_open_file() else { return false };
        name.clone_into(&mut self.name);
        self.restored_at = Some(position.to_owned());
        true
    }

    /// Whether the debugger's arrival at `line` may switch files. It may not if a reload has only returned to a step that the user
    /// had left for the open file.
    pub fn follows_debugger(&mut self, state: &State, program: &SplitProgram<'_>, line: u32) -> bool {
        let has_returned =
            self.restored_at.take().is_some_and(|position| position == state.debug_link_value());
        !has_returned || program.file_at_line(line) == self.name
    }

    /// The open file's name, if it has changed since the last call.
    pub fn take_switch(&mut self) -> Option<&str> {
        std::mem::take(&mut self.has_switched).then_some(self.name.as_str())
    }

    /// Switches to the file `name`. The editor keeps the focus if it has it.
    pub fn open(&mut self, context: &Context, name: &str) {
        if self.name != name {
            self.wants_focus |= self.has_focus(context);
            self.has_switched = !self.name.is_empty();
            name.clone_into(&mut self.name);
            context.request_repaint();
        }
    }

    /// Switches to the next or the previous file.
    pub fn open_neighbour(&mut self, context: &Context, is_next: bool) {
        let Some(index) = self.known.iter().position(|it| *it == self.name) else { return };
        let step = if is_next { 1 } else { self.known.len() - 1 };
        let name = self.known[(index + step) % self.known.len()].clone();
        self.open(context, &name);
    }

    pub fn has_focus(&self, context: &Context) -> bool {
        context.memory(|memory| memory.has_focus(self.editor_id()))
    }

    /// Jumps to the definition of the name at the cursor. The error is a message for the user.
    pub fn go_to_definition(&mut self, context: &Context, program: &str) -> Result<(), String> {
        let split = SplitProgram::new(program);
        let file = self.span(&split);
        let from = cursor::selection(context, self.editor_id(), file.text).start;
        let name = definition::name_at(program, file.start + from).ok_or("Put the cursor on a name first")?;
        let found = definition::find(program, name.clone());
        let target = found.and_then(|at| Some((at, split.files.iter().rfind(|it| it.start <= at)?)));
        let Some((offset, target)) = target else {
            let word = program[name].rsplit('.').next().unwrap_or_default();
            return Err(format!("“{word}” is not defined in this program's files"));
        };
        self.way_back.push((file.name.to_owned(), from));
        self.jump_to(context, target.name, offset - target.start);
        Ok(())
    }

    pub fn can_go_back(&self) -> bool {
        !self.way_back.is_empty()
    }

    /// Returns to where the latest jump to a definition started.
    pub fn go_back(&mut self, context: &Context) {
        if let Some((file, offset)) = self.way_back.pop() {
            self.jump_to(context, &file, offset);
        }
    }

    fn jump_to(&mut self, context: &Context, file: &str, offset: usize) {
        self.open(context, file);
        (self.jump, self.wants_focus) = (Some(offset), true);
        context.request_repaint();
    }

    /// Moves the cursor if a jump is due, and returns its new line in the whole program.
    pub fn finish_jump(&mut self, context: &Context, program: &SplitProgram<'_>) -> Option<u32> {
        let (offset, file) = (self.jump.take()?, self.span(program));
        // The file may have been edited since the jump that this one reverses.
        let before = (0..=offset).rev().find_map(|end| file.text.get(..end))?;
        cursor::jump(context, self.editor_id(), file.text, before.len());
        Some(file.lines_before + before.matches('\n').count() as u32 + 1)
    }
}
