//! The program panel: the editor, its buttons and its status line, for labs whose nodes run the learner's program.

mod buttons;
pub(super) mod coverage;
mod definition;
mod line_map;
mod lines;
mod open_file;
pub(crate) mod reference;
mod stepping;
mod tabs;
mod typeahead;

use actions::icon::Icon;
use actions::text_format::format_count_with_noun;
use actions::verdict::Verdict;
use actions::{Action, ExtraPictureId, RunEdit, SidePanelTab, ViolationSearchAction, WorkAction};
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::code::EditorRequest;
use drawing::widgets::{self, CodeEditor};
use eframe::egui::text::LayoutJob;
use eframe::egui::{Align, Context, Id, Key, Layout, Modifiers, Popup, ScrollArea, Ui, UiBuilder};
use run::search::failure_search::SearchGoal;
use sim::kit::capitalized;
use sim::lab::code::files;
use sim::lab::code::{Language, ProgramError};
use state::State;
use state::programs::zip;

use crate::panels::debugger::origin::ReceivedResponse;
use crate::panels::debugger::wording::short_location;
use crate::panels::problems::linked_work;
use buttons::{
    checks_interleavings, show_debug_button, show_header_links, show_program_menu, show_program_run_buttons,
    show_python_menu, show_title_row,
};
use coverage::UntestedLines;
use line_map::LineMap;
use lines::ExecutedLineHighlights;
use open_file::{OpenFile, SplitProgram};
use stepping::StepMarks;
use tabs::FileTabs;
use typeahead::DeferredKeyBuffer;

/// The minimum height of the program panel, in points, at which it has a title row. In a shorter panel, the row's controls move
/// into the program menu.
const MIN_HEIGHT_FOR_TITLE: f32 = 260.0;
/// The width that the program's buttons need beside the step buttons, in points. With less, some move into the program menu.
const MIN_WIDTH_FOR_ALL_BUTTONS: f32 = 330.0;
/// The panel in which a lab that runs SQL reports on every interleaving of its script.
const INTERLEAVINGS_PANEL: &str = "interleavings";
const GO_BACK_LABEL: &str = "Back from the definition";

/// The program text that is being edited, with its syntax error and what it was loaded for.
struct EditorBuffer {
    /// The program that the nodes were running when this text was loaded.
    running_program_at_load: String,
    /// The key under which the text is saved as a draft. It identifies the open lesson step, assignment or lab.
    draft_storage_key: Option<String>,
    /// The draft in view as of the previous frame, which reveals a change from outside the editor.
    known_draft: Option<String>,
    /// The text of all the files, as [`files::join`] writes it.
    text: String,
    syntax_error: Option<ProgramError>,
}

/// An action requested by a button. It is carried out after the editor has handled the key presses of the same frame.
#[derive(Clone, Copy)]
enum EditorButtonAction {
    RunProgram,
    TestProgram,
    DiscardChanges,
    SaveToFile,
    SaveAsZip,
    Find,
    NewFile,
    RestoreFile,
    GoToDefinition,
    GoBack,
}

/// The state of the program panel.
#[derive(Default)]
pub struct ProgramPanel {
    buffer: Option<EditorBuffer>,
    open_file: OpenFile,
    tabs: FileTabs,
    /// The editor's text, if it was edited in this frame.
    text_edited_this_frame: Option<String>,
    executed_lines: ExecutedLineHighlights,
    step_marks: StepMarks,
    untested_lines: UntestedLines,
    /// The line of the whole program to scroll to in the next frame.
    line_to_scroll_to: Option<u32>,
    /// The source line of the program error that has stopped a node, if any. The editor scrolls to the line only when this value
    /// changes.
    runtime_error_line: Option<u32>,
    /// The first line that a hint has named, once the editor has scrolled to it.
    first_suspect_line: Option<u32>,
    deferred_keys: DeferredKeyBuffer,
}

fn scroll_request_id() -> Id {
    Id::unique("scroll the program")
}

/// Asks the editor to show this line of the running program, in whichever file it is.
pub(super) fn scroll_to_line(ui: &Ui, line: u32) {
    ui.data_mut(|data| data.insert_temp(scroll_request_id(), line));
}

impl ProgramPanel {
    /// Returns the editor's text if the learner has just edited it, so that it can be saved.
    pub fn take_edited_program_text(&mut self) -> Option<String> {
        self.text_edited_this_frame.take()
    }

    /// Returns the open file's name if the editor has just switched to it, so that it can be saved.
    pub(crate) fn take_opened_file(&mut self) -> Option<&str> {
        self.open_file.take_switch()
    }

    /// The program lines that are highlighted because they ran in the selected event.
    pub fn highlighted_lines(&self) -> &[u32] {
        self.executed_lines.line_numbers()
    }

    /// The language of the editor's text, which may not have been run yet.
    pub(crate) fn language(&self, state: &State) -> Language {
        let buffer =
            self.buffer.as_ref().filter(|it| state.program_text() == Some(&it.running_program_at_load));
        buffer.and_then(|buffer| Language::detect(&buffer.text)).unwrap_or_else(|| state.program_language())
    }

    /// Defers key presses that follow a click in the editor to the next frame, so that they apply at the new cursor position.
    /// Call it before anything else reads the frame's input.
    pub(crate) fn defer_keys_after_editor_click(&mut self, context: &Context) {
        self.deferred_keys.delay_keys_typed_after_click(context);
    }

    /// Shows the program panel in the phone layout.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        self.show_editor(ui, state, true, actions);
    }

    /// Shows the program editor and its buttons. If `is_phone_layout` is true, there is a button that opens the debugger, and the
    /// button that hides the whole panel is left out.
    pub(crate) fn show_editor(
        &mut self,
        ui: &mut Ui,
        state: &State,
        is_phone_layout: bool,
        actions: &mut Vec<Action>,
    ) {
        let Some(running) = state.program_text() else {
            ui.label(theme::muted_text(
                ui,
                "The nodes in this lab run a built-in program that you cannot edit.",
            ));
            return;
        };
        if let Some(description) = running.strip_prefix(sim::lab::code::EXTERNAL_PROGRAM_HEADER) {
            widgets::heading(ui, 3, theme::heading_text("Your program"));
            ui.label("The nodes run an external program. The debugger shows its standard error.");
            ui.label(theme::muted_text(ui, description.replace("// ", "").trim()));
            if let Some(reason) = state.playback.stop_reason() {
                ui.label(sim::kit::capitalized(reason));
            }
            if is_phone_layout {
                show_debug_button(ui, state, actions);
            }
            return;
        }
        let mut buffer = self.take_current_editor_buffer(ui.ctx(), state, running);
        let language = Language::detect(&buffer.text).unwrap_or_else(|| state.program_language());
        let is_tall = ui.available_height() >= MIN_HEIGHT_FOR_TITLE;
        let has_title = is_tall && !state.is_debugging();
        let can_step = state.is_debugging() && state.can_trace_lines();
        if has_title {
            // A puzzle and the steps around an exercise run the lab's program, whatever the learner wrote.
            let is_puzzle = state.assignment.as_ref().is_some_and(|it| it.scheme.practice.par.is_some());
            let is_built_in =
                (state.lesson.is_some() || is_puzzle) && state.playback.run().parameters.code().is_none();
            let title = if language == Language::Sql {
                "Script"
            } else if state.is_work_from_link() {
                "Program"
            } else if is_built_in && !buffer.is_modified() {
                "Built-in program"
            } else {
                "Your program"
            };
            show_title_row(ui, state, title, language, is_phone_layout, actions);
        }
        if state.is_work_from_link() && !linked_work::has_bar(state) {
            linked_work::show_notice(ui, state, actions);
        }
        let mut request = None;
        ui.horizontal(|ui| {
            if can_step {
                stepping::show_buttons(ui, actions);
            }
            let is_narrow = can_step && ui.available_width() < MIN_WIDTH_FOR_ALL_BUTTONS;
            request = show_program_run_buttons(ui, state, &buffer, is_narrow);
            ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
                let more = widgets::icon_button(ui, Icon::More, "More program actions", "");
                Popup::menu(&more).show(|ui| {
                    widgets::show_scrollable_menu(ui, &more, |ui| {
                        if can_step {
                            stepping::show_menu_entries(ui, state, actions);
                        }
                        if is_narrow && buffer.is_modified() {
                            request = ui.button("Test").clicked().then_some(EditorButtonAction::TestProgram);
                            if ui.button("Discard my changes").clicked() {
                                request = Some(EditorButtonAction::DiscardChanges);
                            }
                        }
                        if is_narrow && self.open_file.can_go_back() && ui.button(GO_BACK_LABEL).clicked() {
                            request = Some(EditorButtonAction::GoBack);
                        }
                        if language == Language::Python {
                            request = show_python_menu(ui, self.tabs.deleted_file()).or(request);
                        }
                        request = show_program_menu(ui, state, &buffer, actions).or(request);
                        if !has_title {
                            show_header_links(ui, state, language, is_phone_layout, actions);
                        }
                    });
                });
                if !is_narrow
                    && self.open_file.can_go_back()
                    && widgets::icon_button(ui, Icon::ArrowLeft, GO_BACK_LABEL, "Shift+F12").clicked()
                {
                    request = Some(EditorButtonAction::GoBack);
                }
                if !is_narrow
                    && buffer.is_modified()
                    && widgets::text_link(ui, "Discard my changes").clicked()
                {
                    request = Some(EditorButtonAction::DiscardChanges);
                }
            });
        });
        ui.add_space(spacing::TIGHT_GAP);
        let has_focus = self.open_file.has_focus(ui.ctx());
        let is_pressed =
            |modifiers, key| has_focus && ui.input_mut(|input| input.consume_key(modifiers, key));
        if is_pressed(Modifiers::COMMAND, Key::Enter) {
            request = Some(EditorButtonAction::RunProgram);
        }
        let neighbour = [Key::PageUp, Key::PageDown].into_iter().find(|key| is_pressed(Modifiers::ALT, *key));
        let from_editor = self.show_editor_and_status_line(ui, state, &mut buffer, is_tall, actions);
        if let Some(key) = neighbour {
            self.open_file.open_neighbour(ui.ctx(), key == Key::PageDown);
        }
        if let Some(request) = request.or(from_editor) {
            self.carry_out(ui.ctx(), state, &mut buffer, request, actions);
        }
        self.buffer = Some(buffer);
    }

    fn carry_out(
        &mut self,
        context: &Context,
        state: &State,
        buffer: &mut EditorBuffer,
        request: EditorButtonAction,
        actions: &mut Vec<Action>,
    ) {
        context.request_repaint();
        match request {
            EditorButtonAction::RunProgram if buffer.can_run() => {
                actions.push(Action::Edit(RunEdit::Code(buffer.text.clone())))
            }
            EditorButtonAction::TestProgram if buffer.syntax_error.is_none() => {
                actions
                    .extend(buffer.is_modified().then(|| Action::Edit(RunEdit::Code(buffer.text.clone()))));
                if checks_interleavings(state) {
                    // Any other side panel would cover the answer.
                    actions.push(Action::ShowTab(SidePanelTab::CodeEditor));
                    actions.push(Action::ShowView(ExtraPictureId(INTERLEAVINGS_PANEL).to_view_id()));
                    return actions.push(Action::ShowTab(SidePanelTab::LabSpecificViews));
                }
                actions.push(Action::ShowTab(SidePanelTab::ViolationSearch));

                // A test covers every guarantee, whichever one the learner last searched for.
                let search = [
                    ViolationSearchAction::Choose(SearchGoal::AnyViolation),
                    ViolationSearchAction::StartSearch,
                ];
                actions.extend(search.map(Action::Search));
            }
            EditorButtonAction::DiscardChanges => {
                actions.push(Action::Work(WorkAction::DiscardEdits));
            }
            EditorButtonAction::SaveToFile => {
                let language = Language::detect(&buffer.text).unwrap_or_else(|| state.program_language());
                actions.push(Action::Save(
                    format!("program.{}", language.extension()),
                    buffer.text.clone().into_bytes(),
                ));
            }
            EditorButtonAction::TestProgram => {
                actions.push(Action::Toast(
                    "Nothing was tested. Fix the error below the program first".to_owned(),
                ));
            }
            EditorButtonAction::RunProgram => {}
            EditorButtonAction::SaveAsZip => {
                actions.push(Action::Save("program.zip".to_owned(), zip::pack(&files::spans(&buffer.text))));
            }
            EditorButtonAction::Find => widgets::code::find::open(context, self.open_file.editor_id(), None),
            EditorButtonAction::NewFile => self.tabs.ask_for_new_file(),
            EditorButtonAction::RestoreFile => {
                match self.tabs.restore_deleted_file(context, &buffer.text, &mut self.open_file) {
                    Ok(text) => self.set_text(context, state, buffer, text),
                    Err(error) => actions.push(Action::Toast(format!("Nothing was restored: {error}"))),
                }
            }
            EditorButtonAction::GoToDefinition => {
                let outcome = run::on_demand::call(|| self.open_file.go_to_definition(context, &buffer.text));
                actions.extend(outcome.err().map(Action::Toast));
            }
            EditorButtonAction::GoBack => self.open_file.go_back(context),
        }
    }

    /// Replaces the text of the whole program with the user's edit.
    fn set_text(&mut self, context: &Context, state: &State, buffer: &mut EditorBuffer, text: String) {
        buffer.text = text;
        buffer.syntax_error = state.lab().read_code(&buffer.text).err();
        self.text_edited_this_frame = Some(buffer.text.clone());
        self.open_file.update(context, &SplitProgram::new(&buffer.text));
        context.request_repaint();
    }

    /// Takes the editor's buffer out of `self`. If the running program or the exercise has changed, or the draft was replaced,
    /// returns a new buffer with the saved draft, or else with the running program.
    fn take_current_editor_buffer(
        &mut self,
        context: &Context,
        state: &State,
        running_program: &str,
    ) -> EditorBuffer {
        let draft_storage_key = state.editor_draft_storage_key();
        let known_draft = state.restorable_program_draft().map(str::to_owned);
        match self.buffer.take() {
            Some(buffer)
                if buffer.running_program_at_load == running_program
                    && buffer.draft_storage_key == draft_storage_key
                    && (known_draft == buffer.known_draft || known_draft.as_ref() == Some(&buffer.text)) =>
            {
                return EditorBuffer { known_draft, ..buffer };
            }
            // Undo must not bring back another exercise's program.
            Some(buffer) if buffer.draft_storage_key != draft_storage_key => {
                self.open_file.reset(context);
                self.tabs = FileTabs::default();
                self.line_to_scroll_to = (!self.open_file.restore(state)).then_some(1);
            }
            Some(_) => {}
            None => _ = self.open_file.restore(state),
        }
        let text = state.restorable_program_draft().unwrap_or(running_program).to_owned();
        let syntax_error = state.lab().read_code(&text).err();
        EditorBuffer {
            running_program_at_load: running_program.to_owned(),
            draft_storage_key,
            known_draft,
            text,
            syntax_error,
        }
    }

    /// Shows the program editor with a status line below it. The status line shows the current error, or else where and when the
    /// highlighted lines ran, or else a usage hint if `show_hint` is set. Returns what the user has asked for in the editor.
    fn show_editor_and_status_line(
        &mut self,
        ui: &mut Ui,
        state: &State,
        buffer: &mut EditorBuffer,
        show_hint: bool,
        actions: &mut Vec<Action>,
    ) -> Option<EditorButtonAction> {
        let can_step = state.is_debugging() && state.can_trace_lines();
        let mut program = SplitProgram::new(&buffer.text);
        self.open_file.update(ui.ctx(), &program);
        let line_map = LineMap::new(&buffer.running_program_at_load, &buffer.text);
        let new_step = self.step_marks.update(ui, state, line_map);
        let new_step = new_step.filter(|line| self.open_file.follows_debugger(state, &program, *line));
        let is_running = !buffer.is_modified();
        let stopped = state.program_error().filter(|_| is_running);
        let first_line = self.executed_lines.highlight_lines_of_selected_event(state, is_running);
        let stopped_at = stopped.as_ref().map(|error| error.line);
        let has_stopped = std::mem::replace(&mut self.runtime_error_line, stopped_at) != stopped_at;
        let suspects = if is_running { state.suspect_lines() } else { Vec::new() };
        let first_suspect = suspects.first().copied();
        let new_suspect = first_suspect
            .filter(|_| std::mem::replace(&mut self.first_suspect_line, first_suspect) != first_suspect);
        let first_untested = self.untested_lines.update(ui, state, is_running);
        // A replay must not take the learner out of the file that they are typing in.
        let first_line = first_line.filter(|line| {
            !self.open_file.has_focus(ui.ctx())
                || program.file_at_line(*line) == self.open_file.span(&program).name
        });
        let requested = ui.data_mut(|data| data.remove_temp::<u32>(scroll_request_id()));
        let reveal = requested
            .filter(|_| is_running)
            .or(self.line_to_scroll_to.take())
            .or(new_step)
            .or(first_untested)
            .or(stopped_at.filter(|_| has_stopped))
            .or(new_suspect)
            .or(first_line);
        if let Some(line) = reveal {
            self.open_file.open(ui.ctx(), program.file_at_line(line));
        }
        let reveal = reveal.or(self.open_file.finish_jump(ui.ctx(), &program));
        let error = buffer.syntax_error.clone().or(stopped);
        let error_line = error.as_ref().map(|error| error.line);
        if let Some(text) = self.tabs.show(ui, state, &program, &mut self.open_file, error_line, actions) {
            self.set_text(ui.ctx(), state, buffer, text);
            program = SplitProgram::new(&buffer.text);
        }
        let file = self.open_file.span(&program);
        let traceback = state.program_traceback().filter(|_| is_running && buffer.syntax_error.is_none());
        let callers = traceback.map_or(&[][..], |traceback| &traceback.callers);
        let has_untested = error.is_none() && !can_step && !self.untested_lines.line_numbers().is_empty();
        let response_here = (can_step && error.is_none()).then(|| ReceivedResponse::current(state)).flatten();
        let status = match (&error, self.executed_lines.caption()) {
            (Some(error), _) => traceback.map_or(&error.text, |traceback| &traceback.message).clone(),
            (None, _) if response_here.is_some() => String::new(),
            (None, _) if can_step => stepping::status_text(state, is_running),
            (None, _) if !suspects.is_empty() => {
                let places = suspects.iter().map(|line| short_location(state.locate_line(*line)));
                format!("Suspect lines: {}", sim::kit::join_as_prose_list(places))
            }
            (None, Some(caption)) => caption.to_owned(),
            (None, None) if has_untested => "The grey lines never ran during testing.".to_owned(),
            (None, None) if show_hint && file.is_supplied => format!("{}.", read_only_message(file.name)),
            (None, None) if show_hint => editor_hint_text(state, is_running),
            (None, None) => String::new(),
        };
        let (size, colour) = match error {
            Some(_) => (TextSize::Body, theme::palette(ui).text),
            None => (TextSize::Secondary, theme::palette(ui).soft),
        };
        let whole = ui.available_rect_before_wrap();
        let mut status =
            LayoutJob::simple(status, theme::text_font(size, FontWeight::Regular), colour, whole.width());
        if can_step && error.is_none() {
            status.wrap.max_rows = if show_hint { 2 } else { 1 };
        }
        let status = ui.painter().layout_job(status);
        // Room for two lines keeps the editor's height steady while the learner steps through events.
        let lines = status.size().y.max(if show_hint { 32.0 } else { 0.0 });
        let lines = if response_here.is_some() { lines.max(widgets::code_row_height(ui, 1)) } else { lines };
        let heading = if error.is_some() || has_untested {
            theme::control_height(ui) + spacing::TIGHT_GAP
        } else {
            0.0
        };
        let height = (heading * (1 + callers.len()) as f32 + lines + spacing::STANDARD_GAP)
            .min(whole.height() * 0.45)
            .max(0.0);
        let (text, foot) = whole.split_top_bottom_at_y(whole.bottom() - height);

        let editor = CodeEditor::new(self.open_file.editor_id(), "Your program")
            .file(&file)
            .default_language(state.program_language())
            .error_line(error_line)
            .highlighted_lines(self.executed_lines.line_numbers())
            .suspect_lines(&suspects)
            .untested_lines(self.untested_lines.line_numbers())
            .can_list_runs(state.can_trace_lines())
            .annotations(can_step.then_some(&self.step_marks.annotations), self.step_marks.current_line)
            .scroll_to_line(reveal);
        let mut text_ui = ui.new_child(UiBuilder::new().id_salt("text").max_rect(text));
        let mut file_text = file.text.to_owned();
        let (response, request) = editor.show_with_requests(&mut text_ui, &mut file_text);
        self.deferred_keys.set_editor_rect(response.rect);
        if std::mem::take(&mut self.open_file.wants_focus) {
            response.request_focus();
            ui.ctx().request_repaint();
        }
        if response.changed() {
            match replace_file(&buffer.text, &file, file_text) {
                Ok(text) => self.set_text(ui.ctx(), state, buffer, text),
                Err(message) => actions.push(Action::Toast(message)),
            }
        }

        let foot = foot.with_min_y((foot.top() + spacing::TIGHT_GAP).min(foot.bottom()));
        let ui = &mut ui.new_child(UiBuilder::new().id_salt("status").max_rect(foot));
        ScrollArea::vertical().min_scrolled_height(0.0).auto_shrink(false).show(ui, |ui| {
            if let Some(error) = &error {
                ui.horizontal(|ui| {
                    let place = files::locate(&buffer.text, error.line).to_string();
                    widgets::verdict_heading(ui, Verdict::Violated, &capitalized(&place));
                    if widgets::text_link(ui, "Go to the line").clicked() {
                        self.line_to_scroll_to = Some(error.line);
                    }
                });
            }
            if let Some(response) = &response_here {
                response.show(ui, state, actions);
            }
            if !status.is_empty() {
                let label = ui.label(status);
                if error.is_some() {
                    ui.ctx().accesskit_node_builder(label.id, |node| {
                        node.set_live(eframe::egui::accesskit::Live::Polite)
                    });
                }
            }
            if has_untested {
                self.line_to_scroll_to = self.untested_lines.show_link_to_next(ui, state);
            }
            for (function, line) in callers {
                let place = state.locate_line(*line);
                if widgets::text_link(ui, &format!("Called from {function} at {place}")).clicked() {
                    self.line_to_scroll_to = Some(*line);
                }
            }
        });
        match request? {
            EditorRequest::Line(request) => {
                stepping::ask(state, request, line_map, actions);
                None
            }
            EditorRequest::GoToDefinition => Some(EditorButtonAction::GoToDefinition),
            EditorRequest::GoBack => Some(EditorButtonAction::GoBack),
        }
    }
}

impl EditorBuffer {
    fn is_modified(&self) -> bool {
        self.text != self.running_program_at_load
    }

    fn can_run(&self) -> bool {
        self.is_modified() && self.syntax_error.is_none()
    }
}

fn read_only_message(file: &str) -> String {
    format!("The assignment supplies {file}, so you cannot change it")
}

/// Returns `program` with `text` in place of `file`. The error is a message for the user.
fn replace_file(program: &str, file: &files::FileSpan<'_>, text: String) -> Result<String, String> {
    if file.is_supplied {
        return Err(read_only_message(file.name));
    }
    let changed = tabs::change_files(program, |files| {
        if let Some(edited) = files.iter_mut().find(|it| it.name == file.name) {
            edited.text = text;
        }
    });
    changed.map_err(|error| format!("That edit was not made: {error}"))
}

pub(super) fn earlier_draft_label(state: &State, draft: &str) -> String {
    let lines = format_count_with_noun(draft.lines().count() as u64, "line");
    let note = if state.is_conflicting_draft(draft) { ", conflicting copy" } else { "" };
    let kind = if state.is_own_draft(draft) { "earlier draft" } else { "edited copy" };

    // Drafts of the same length need their versions, which results name too.
    let is_twin = |other: &&str| *other != draft && other.lines().count() == draft.lines().count();
    let version = match state.earlier_drafts().iter().any(is_twin) {
        true => format!(", {}", crate::panels::failures::tested_program::version_name(draft)),
        false => String::new(),
    };
    format!("Load my {kind} ({lines}{version}{note})")
}

fn editor_hint_text(state: &State, shows_running_program: bool) -> String {
    if state.lab().runs_sql() {
        let hint = match shows_running_program {
            true => "End a line with “-- T1” or “-- T2” to choose its connection.",
            false => "The picture is still about the previous script. Either button applies your changes.",
        };
        return hint.to_owned();
    }
    if !shows_running_program {
        return "The nodes are still running the previous version. “Test” and “Run it” both apply your changes."
            .to_owned();
    }
    let variable = state.program_language().state_variable();
    let mut text = format!("Every node runs this program and keeps its own state in “{variable}”.");
    let parameters = &state.playback.run().parameters;
    if parameters.get("timeout").is_some() {
        text += &format!(" Clients wait {} for a response and never retry.", parameters.get_span("timeout"));
    }
    text
}
